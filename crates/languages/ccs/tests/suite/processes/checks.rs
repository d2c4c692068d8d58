//! Properties of random processes: counterexamples replay, verdicts under different schedulers are
//! consistent, and `eventually` under free scheduling agrees with a fixpoint definition.

use std::collections::BTreeSet;

use paramcheck_base::limits::Budget;
use paramcheck_ccs::semantics::explore::explore;
use paramcheck_ccs::syntax::Language::{Ccs, Chor};
use paramcheck_ccs::syntax::model::{Atom, Formula, Goal, LabelId, System};
use paramcheck_ccs::syntax::{Language, load, show};
use paramcheck_interface::Verdict;
use paramcheck_reference::Schedule;
use paramcheck_reference::lts::Lts;
use paramcheck_test_support::models::ccs::Generator;
use paramcheck_test_support::verdicts::all_by_reference;

use crate::suite::support::scheduled;

/// A random system with properties. Returns `None` if a property names an action that does not occur.
fn system(seed: u64) -> Option<(System, String, Language)> {
    let mut random = Generator::new(seed);
    let (text, language, action) = match seed % 3 {
        2 => (format!("system {}; a@x;\n", random.choreography(3)), Chor, "a"),
        _ => (random.file(), Ccs, "'b"),
    };
    let checks = format!(
        "check one = eventually did {action};\n\
         check two = eventually (did {action} | terminated);\n\
         check three = always (!did {action} | did tau);\n\
         check four = eventually (did tau & !did {action});\n\
         check five = always !terminated;\n\
         check six = eventually (can {action} | terminated);\n\
         check deadlock;\n"
    );
    let text = text + &checks;
    Some((load(&text, language).system?, text, language))
}

#[test]
fn results_bound_each_other_and_violations_replay() {
    let mut violated = 0;
    let mut held = 0;
    for seed in 0..240 {
        let Some((system, text, language)) = system(seed) else { continue };
        let lts = explore(&system, 5_000, &Budget::unlimited()).lts;
        let results = [Schedule::Any, Schedule::WeaklyFair, Schedule::StronglyFair, Schedule::RoundRobin]
            .map(|schedule| {
                let max_states = if lts.incomplete.is_some() { 5_000 } else { 100_000 };
                all_by_reference(&*scheduled(&text, language, schedule), max_states)
            });
        if lts.incomplete.is_some() {
            continue;
        }

        for (position, check) in system.checks.iter().enumerate() {
            let context = format!("{seed}: {}", check.name);
            let [any, weak, strong, turns] = results.each_ref().map(|results| {
                let verdict = results[position].verdict();
                assert_ne!(verdict, Verdict::Unknown, "{context}");
                *if verdict == Verdict::Proved { &mut held } else { &mut violated } += 1;
                verdict == Verdict::Proved
            });
            assert!(any <= weak && weak <= strong, "{context}");
            // Under round-robin scheduling, `can` holds in fewer states.
            assert!(any <= turns || check.name == "six", "{context}");
            match &check.goal {
                Goal::Eventually(formula) => assert_eq!(any, naive_eventually(&lts, formula), "{context}"),
                // Fairness excludes no finite prefix of a run.
                _ => assert_eq!((any, any), (weak, strong), "{context}"),
            }
        }
    }
    assert!(violated > 300 && held > 300, "{violated} violated, {held} hold");
}

#[test]
fn reserved_words_ask_for_actions_of_any_place() {
    let text = "system check@x; check@[x,y]; tau@x; check c = always did check; check d = always did tau;";
    let system = load(text, Chor).system.unwrap();
    let asked: Vec<Vec<String>> = system
        .checks
        .iter()
        .map(|check| match &check.goal {
            Goal::Always(Formula::Atom(Atom::Did(labels))) => {
                labels.iter().map(|label| show::label(&system, *label)).collect()
            }
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!(asked, [vec!["check@x", "check@[x,y]"], vec!["tau"]]);
}

/// Whether every maximal run satisfies the formula at some point. Computes, as a greatest fixpoint, the
/// points from which a maximal run can avoid the formula.
fn naive_eventually(lts: &Lts, formula: &Formula) -> bool {
    let holds = |moment: &(Option<LabelId>, u32)| naive_holds(lts, formula, moment.0, moment.1);
    let mut moments: BTreeSet<(Option<LabelId>, u32)> = BTreeSet::from([(None, 0)]);
    for state in 0..lts.states() as u32 {
        moments.extend(
            lts.transitions(state).iter().map(|transition| (Some(transition.label), transition.target)),
        );
    }
    moments.retain(|moment| !holds(moment));
    loop {
        let goes_on = |moment: &(Option<LabelId>, u32)| {
            let next = lts.transitions(moment.1);
            next.is_empty()
                || next
                    .iter()
                    .any(|transition| moments.contains(&(Some(transition.label), transition.target)))
        };
        let remaining: BTreeSet<_> = moments.iter().copied().filter(goes_on).collect();
        if remaining.len() == moments.len() {
            return !moments.contains(&(None, 0));
        }
        moments = remaining;
    }
}

fn naive_holds(lts: &Lts, formula: &Formula, last: Option<LabelId>, state: u32) -> bool {
    match formula {
        Formula::Atom(Atom::Did(labels)) => last.is_some_and(|last| labels.contains(&last)),
        Formula::Atom(Atom::Can(labels)) => {
            lts.transitions(state).iter().any(|one| labels.contains(&one.label))
        }
        Formula::Atom(Atom::Terminated) => lts.is_terminated(state),
        Formula::Not(inner) => !naive_holds(lts, inner, last, state),
        Formula::And(parts) => parts.iter().all(|part| naive_holds(lts, part, last, state)),
        Formula::Or(parts) => parts.iter().any(|part| naive_holds(lts, part, last, state)),
        other => panic!("{other:?}"),
    }
}
