//! Compares minimization with MERC.

use merc_lts::LTS;
use paramcheck_base::limits::Budget;
use paramcheck_ccs::semantics::explore::explore;
use paramcheck_ccs::syntax::{Language, load};
use paramcheck_equivalence::refine::minimize;
use paramcheck_reference::Lts;
use paramcheck_reference::bisimulation::Bisimulation;
use paramcheck_test_support::models::scalable;

use crate::timed;

/// Returns the least CPU time of three runs in seconds, and a result.
fn fastest<I, T>(input: impl Fn() -> I, work: impl Fn(I) -> T) -> (f64, T) {
    let runs = (0..3).map(|_| {
        let input = input();
        timed(|| work(input))
    });
    runs.min_by(|one, other| one.0.total_cmp(&other.0)).expect("there are runs")
}

pub(crate) fn print() {
    let budget = &Budget::unlimited();
    let system = load(&scalable::scheduler(14), Language::Ccs).system;
    let whole = explore(&system.expect("the model is valid"), usize::MAX, budget).lts;
    println!(
        "| Scheduler of 14 cells | Classes | Ours, with the check | MERC | Ratio |\n| --- | ---: | ---: | ---: | ---: |"
    );
    for (title, hides_ends) in [("all actions", false), ("only the starts", true)] {
        let mut lts = Lts::default();
        lts.append(&whole, |label| if hides_ends && label.starts_with('b') { "tau" } else { label });
        let colors = vec![0; lts.states()];
        let text = lts.to_aut(budget).expect("there is no limit");
        let (own, minimal) = fastest(|| (), |()| minimize(&lts, &colors, Bisimulation::Branching, budget));
        let (peer, reduced) = fastest(
            || merc_lts::read_mcrl2_aut(text.as_bytes()).expect("MERC reads it"),
            |graph| {
                merc_reduction::reduce_lts(
                    graph,
                    merc_reduction::Equivalence::BranchingBisim,
                    true,
                    &merc_utilities::Timing::new(),
                )
            },
        );
        let classes = minimal.expect("it is accepted").lts.states();
        assert_eq!(classes, reduced.num_of_states());
        println!("| {title} | {classes} | {own:.2} s | {peer:.2} s | {:.2} |", own / peer);
    }
}
