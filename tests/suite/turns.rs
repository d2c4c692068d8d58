//! The heuristics that divide the work on a selected instance among the engines. Each must save work on some model.

use paramcheck::{Bounds, Budget, Check, Options, Selection, Verdict};
use paramcheck_driver::BRIEF_NOVELTY_SWITCH;

/// With numbers up to 8, it has 450,000 states. The first 200,000 are at most 42 steps deep.
const WINDOW: &str = include_str!("../cases/rewriting/arithmetic/window.rws");

fn work_to_prove_window(skip: Option<&str>) -> u64 {
    let budget = Budget::unlimited();
    let check = Check::new("window.rws", WINDOW)
        .property("safe")
        .instances(Selection::Bounded { instances: None, bounds: Bounds::All(8) })
        .options(Options { skip, ..Options::default() })
        .budget(budget.clone());
    assert_eq!(check.run().unwrap().verdict(), Verdict::Proved);
    budget.total_work.get()
}

#[test]
fn a_deep_search_shortens_the_first_search_by_novelty() {
    let usual = work_to_prove_window(None);
    let without = work_to_prove_window(Some(BRIEF_NOVELTY_SWITCH));
    assert!(usual < without, "{usual} with the heuristic, and {without} without it");
}
