//! The reachable marking nearest to a potential counterexample.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_successors::nets::system::search::reachable;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::ComponentId;

use crate::PotentialCounterexample;

/// The maximum number of markings visited.
const MAX_STATES: usize = 20_000;

/// A reachable marking in the instance of a potential counterexample.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Nearest {
    /// The first marking found that differs from the potential counterexample in the fewest components.
    pub marking: Marking,
    /// The components in which it differs; at least one.
    pub differing: Vec<ComponentId>,
    /// Whether all reachable markings were visited.
    pub is_of_all: bool,
}

/// Finds the nearest reachable marking. Returns `None` if none was visited or the potential counterexample
/// itself is reachable.
pub fn nearest(potential_counterexample: &PotentialCounterexample, budget: &Budget) -> Option<Nearest> {
    let PotentialCounterexample { net, marking: wanted, .. } = potential_counterexample;
    let mut best: Option<(usize, Marking)> = None;
    let is_of_all = reachable(net, MAX_STATES, budget, |marking| {
        let differences =
            marking.iter().zip(wanted.iter()).filter(|(reached, wanted)| reached != wanted).count();
        if best.as_ref().is_none_or(|(fewest, _)| differences < *fewest) {
            best = Some((differences, marking.clone()));
        }
    });
    let (_, marking) = best?;
    let differing: Vec<ComponentId> =
        net.components().indices().filter(|&id| marking[id] != wanted[id]).collect();
    // Without a difference, this is a real counterexample.
    (!differing.is_empty()).then_some(Nearest { marking, differing, is_of_all })
}
