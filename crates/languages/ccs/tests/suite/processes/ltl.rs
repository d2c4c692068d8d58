//! LTL properties of processes: they agree with `always` and `eventually` under every scheduler, and
//! counterexamples replay.

use paramcheck_base::limits::Budget;
use paramcheck_ccs::semantics::explore::explore;
use paramcheck_ccs::syntax::Language::{Ccs, Chor};
use paramcheck_ccs::syntax::model::System;
use paramcheck_ccs::syntax::{Language, load};
use paramcheck_interface::Verdict;
use paramcheck_reference::Schedule;
use paramcheck_test_support::models::ccs::Generator;
use paramcheck_test_support::verdicts::{all_by_reference, reference};

use crate::suite::support::scheduled;

const SCHEDULES: [Schedule; 4] =
    [Schedule::Any, Schedule::WeaklyFair, Schedule::StronglyFair, Schedule::RoundRobin];

/// A random system with each property stated twice: with `always` or `eventually`, and in LTL.
fn system(seed: u64) -> Option<(System, String, Language)> {
    let mut random = Generator::new(seed);
    let (text, language, a) = match seed % 3 {
        2 => (format!("system {}; a@x;\n", random.choreography(3)), Chor, "a"),
        _ => (random.file(), Ccs, "'b"),
    };
    let checks = format!(
        "check one = eventually did {a}; check one_ltl = ltl F did {a};
         check two = always !did {a} | did tau; check two_ltl = ltl G (did {a} -> did tau);
         check three = always !did {a}; check three_ltl = ltl (!did {a}) & G [[{a}]] false;
         check four = eventually can {a} | terminated; check four_ltl = ltl true U (can {a} | terminated);
         check five = always can {a}; check five_ltl = ltl false R can {a};
         check six = always terminated; check six_ltl = ltl terminated W false;"
    );
    let text = text + &checks;
    Some((load(&text, language).system?, text, language))
}

#[test]
fn always_and_eventually_are_cases_of_temporal_logic() {
    let mut violated = 0;
    let mut held = 0;
    for seed in 0..240 {
        let Some((system, text, language)) = system(seed) else { continue };
        let is_small = explore(&system, 3_000, &Budget::unlimited()).lts.incomplete.is_none();
        for schedule in SCHEDULES {
            let results = all_by_reference(
                &*scheduled(&text, language, schedule),
                if is_small { 100_000 } else { 3_000 },
            );
            for pair in results[..system.checks.len()].chunks(2) {
                let verdicts = [0, 1].map(|at| pair[at].verdict());
                if is_small || !verdicts.contains(&Verdict::Unknown) {
                    assert_eq!(verdicts[0], verdicts[1], "{seed}: {} {schedule:?}", pair[0].property.name);
                }
                violated += usize::from(verdicts[0] == Verdict::Violated);
                held += usize::from(verdicts[0] == Verdict::Proved);
            }
        }
    }
    assert!(violated > 500 && held > 500, "{violated} violated, {held} hold");
}

/// Returns, for each scheduler, whether the formula holds in the system.
fn holds(text: &str, formula: &str, language: Language) -> [bool; 4] {
    let text = format!("{text} check it = ltl {formula};");
    SCHEDULES.map(|schedule| {
        let verdict = reference(&*scheduled(&text, language, schedule), "it").verdict();
        assert_ne!(verdict, Verdict::Unknown, "{formula}");
        verdict == Verdict::Proved
    })
}

#[test]
fn formulas_have_the_right_results() {
    let ends = "system a.b.0;";
    let round = "P = a.P; Q = b.Q; system P | Q;";
    let rows = [
        (ends, "X did a", [true; 4]),
        (ends, "X X (did b & terminated)", [true; 4]),
        // The last state repeats, and so does the last action.
        (ends, "F G did b", [true; 4]),
        (ends, "G <<true>> true", [false; 4]),
        (ends, "<<a>> <<b>> [[true]] false", [true; 4]),
        (ends, "[[b]] false", [true; 4]),
        (ends, "!did b W did a", [true; 4]),
        (ends, "did b R !did a", [false; 4]),
        (round, "G F did a", [false, true, true, true]),
        (round, "(G F did a) | F G did b", [true; 4]),
        (round, "G (did a -> X did b)", [false, false, false, true]),
        // Only the agent whose turn it is can take a step.
        (round, "G !(can a & can b)", [false, false, false, true]),
        (round, "G (can a & can b)", [true, true, true, false]),
        (round, "F (did a & !did a)", [false; 4]),
        (round, "G (did a | !did a)", [true; 4]),
    ];
    for (text, formula, expected) in rows {
        assert_eq!(holds(text, formula, Ccs), expected, "{text} {formula}");
    }
    let chor = "system *(a@[x, y]); check@y;";
    let rows = [
        ("[[check@y]] false", [true; 4]),
        ("G [[a@[x, y]]] !did check", [true; 4]),
        ("F (did check U did a)", [false; 4]),
    ];
    for (formula, expected) in rows {
        assert_eq!(holds(chor, formula, Chor), expected, "{formula}");
    }
}

#[test]
fn an_incomplete_search_proves_nothing() {
    let text = "P = a.b.c.d.P; system P ^ 4; check live = ltl G F did a; check first = ltl X !did a;";
    let results = all_by_reference(&*scheduled(text, Ccs, Schedule::Any), 20);
    assert_eq!(results[0].verdict(), Verdict::Unknown);
    // A violation in the known part counts.
    assert_eq!(results[1].verdict(), Verdict::Violated);
}
