//! `replay` accepts a cycle that advances a clock only if it can repeat forever.

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Request, check_with_defaults, prepare, replay_on, select};
use paramcheck_interface::{Options, Trace, Truth};

use super::{load, source};

/// A timer that never fires.
const MODEL: &str = "var now, since: nat = 0; var waiting, fired: bool = false; var delay: nat = 9;
    action tick() { now += 1; }
    action start() when !waiting { waiting := true; since := now; }
    action fire() when waiting & now < since { fired := true; }
    fair weak *;
    live it = waiting ~> fired;";

/// Edits of the model that keep the run and its fairness, although the timer fires in a later round.
const EDITS: [(&str, &str); 11] = [
    ("now < since", "now - since >= 9"),
    ("now < since", "since + 9 == now"),
    ("now < since", "now - since > 3 * 3"),
    ("now < since", "now - since > delay"),
    ("now < since", "now > 9"),
    ("now < since", "now > 2 * since + 9"),
    ("now < since", "now % 10 == 9"),
    ("now < since", "now + now > since + 19"),
    ("now < since", "max(now, since) > since + 9"),
    ("~> fired", "~> fired | now - since > 9"),
    ("~> fired", "~> fired | now > 9"),
];

/// Replays `trace` on the model `text`, and describes the result unless it is a counterexample.
fn replay(text: &str, trace: &Trace) -> Result<(), String> {
    let budget = &Budget::unlimited();
    let model = prepare(load(&source(text)), trace, budget).unwrap();
    match replay_on(&*model, trace, budget).map(|replayed| replayed.truth) {
        Ok(Some(Truth::Violated)) => Ok(()),
        other => Err(format!("{other:?}")),
    }
}

#[test]
fn a_cycle_must_leave_no_comparison_that_a_later_round_changes() {
    let mut model = load(&source(MODEL));
    let id = select(&mut *model, &[Request { text: "it".to_owned(), kind: None }]).properties[0];
    let result =
        check_with_defaults(&*model, &[id], &Options::default(), &Budget::unlimited()).unwrap().remove(0);
    let trace = result.trace().unwrap();
    assert_eq!(replay(MODEL, trace), Ok(()));

    for (old, new) in EDITS {
        let mut forged = trace.clone();
        let formula = &mut forged.property.as_mut().unwrap().formula;
        *formula = formula.replace(old, new);

        let reason = replay(&MODEL.replace(old, new), &forged).expect_err(new);
        assert!(reason.contains("does not return"), "{new}: {reason}");
    }
}
