//! Explicit search of processes under limits, on several threads and on a cluster.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{check_with_defaults, select};
use paramcheck_interface::{
    CheckResult, CheckedBy, Fairness, Options, Schedule, Settings, Status, Unknown, Verdict,
};
use paramcheck_test_support::{corpus, load};

use super::processes::scheduler;
use super::support::ALL;

mod together;

fn decide(text: &str, settings: &Settings, options: &Options<'_>, budget: &Budget) -> Vec<CheckResult> {
    let mut model = load(ALL, "model.ccs", text, settings);
    let properties = select(&mut *model, &[]).properties;
    check_with_defaults(&*model, &properties, options, budget).unwrap()
}

fn within(text: &str, settings: &Settings, max_states: usize) -> Vec<CheckResult> {
    decide(
        text,
        settings,
        &Options { max_states: Some(max_states), ..Options::default() },
        &Budget::unlimited(),
    )
}

fn in_turn() -> Settings {
    Settings { schedule: Schedule::RoundRobin, ..Settings::default() }
}

#[test]
fn a_state_limit_keeps_fair_cycles_and_makes_no_unfair_one_look_fair() {
    let text = "A = a.A; system A | b.b.b.b.c.0; check c = eventually did c; check d = ltl F did c;";
    for (fairness, max_states) in Fairness::ALL.into_iter().cartesian_product(1..8) {
        let expected = match fairness {
            Fairness::None => Verdict::Violated,
            _ if max_states >= 6 => Verdict::Proved,
            _ => Verdict::Unknown,
        };
        for result in within(text, &Settings { fairness: Some(fairness), ..Settings::default() }, max_states)
        {
            assert_eq!(result.verdict(), expected, "{fairness:?}, {max_states}");
        }
    }
}

#[test]
fn a_cycle_beyond_the_state_limit_is_not_found() {
    let text = "A = a.A; system b.b.b.A; check c = eventually terminated;";
    let verdicts = [3, 4].map(|max_states| within(text, &Settings::default(), max_states)[0].verdict());
    assert_eq!(verdicts, [Verdict::Unknown, Verdict::Violated]);
}

#[test]
fn a_violation_among_the_states_found_counts() {
    let text = "A = a.b.c.d.A; system A ^ 14 | e.0; check x = always !did e; check y = always !did d;";
    let results = within(text, &Settings::default(), 20);
    assert_eq!(results[0].trace().unwrap().steps.len(), 1);
    assert_eq!(results[1].status, Unknown::state_limit(20).into());
}

#[test]
fn results_do_not_depend_on_threads() {
    let text = scheduler(8)
        + "check order = always !(did a1 & can a1); check deadlock; check none = always !did b3;";
    let [one, two] = [1, 2].map(|threads| {
        let results = decide(
            &text,
            &Settings::default(),
            &Options { threads, ..Options::default() },
            &Budget::unlimited(),
        );
        results.into_iter().map(|result| result.status).collect_vec()
    });
    assert!(matches!(one[..], [Status::Proved { .. }, Status::Proved { .. }, Status::Violated { .. }]));
    assert_eq!(one, two);
}

/// Round-robin may reach few states even if the unscheduled system has too many.
#[test]
fn turns_are_taken_while_exploring() {
    let text = corpus::read_case("ccs/searches/round-robin-once.ccs").text;
    assert_eq!(within(&text, &in_turn(), 1_000)[0].trace().unwrap().steps.len(), 20);

    let stays = text.replace("always !did a19", "always (!terminated | did a19)");
    let status = within(&stays, &in_turn(), 1_000).remove(0).status;
    assert!(matches!(status, Status::Proved { proof } if proof.checked_by == CheckedBy::ReferenceSemantics));
    assert_eq!(within(&stays, &in_turn(), 20)[0].verdict(), Verdict::Unknown);
}

#[test]
fn a_long_process_is_explored() {
    let text = format!("system {}0; check deadlock;", "a.".repeat(30_000));
    let status = within(&text, &Settings::default(), 30_001).remove(0).status;
    assert!(matches!(status, Status::Proved { proof } if proof.method == "30,001 states"));
}

#[test]
fn a_proof_names_the_actions_that_no_state_offers() {
    let text = "P = get.get.enter.P; L = 'get.0; Q = a.b.Q;
        system (P | L | Q) \\ {get};
        check never = always !(did enter | can enter) & !(can a & can b);
        check both = always !did enter & !(can a & can b) | did get;
        check offered = always !(did a & can a);";
    for settings in [Settings::default(), in_turn()] {
        let remarks =
            within(text, &settings, 100).into_iter().map(|result| result.remarks.concat()).collect_vec();
        assert_eq!(
            remarks,
            ["", "the property mentions `get`, `enter`, which no reachable state offers", ""]
        );
    }
}
