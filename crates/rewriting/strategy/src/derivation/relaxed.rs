//! A model with fewer conditions on its instances and initial states.
//!
//! A lock may be correct for any number of clients, although the model says `assume #Client >= 50`. No such instance is
//! small enough to sample. So this derivation drops the assumption. That only adds instances, so a proof carries over to
//! the model, and a counterexample does not.

use std::sync::Arc;

use paramcheck_rewriting_certificate::relaxation::Relaxation;
use paramcheck_rewriting_logic::cube::MAX_ELEMENTS;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::bounds::Population;

use super::Derivation;

/// The greatest size of the smallest instance with which one that has three more components can be sampled.
const MAX_SMALLEST: usize = MAX_ELEMENTS - 3;

/// Returns the relaxations that omit more than the earlier ones, given the size of the `smallest` instance. Large numbers
/// alone are omitted only if they leave too few instances to sample.
pub(crate) fn relaxations(original: &Protocol, smallest: usize) -> Vec<Arc<Derivation>> {
    let computed: usize = original.architecture.start_bounds(Population::Size(3)).iter().sum();
    let mut all = Vec::new();
    let mut remaining = condition_count(original);
    for relaxation in Relaxation::ALL {
        let is_needed = relaxation != Relaxation::LargeNumbers || smallest + computed > MAX_SMALLEST;
        if remaining == 0 || !is_needed {
            continue;
        }

        let protocol = relaxation.apply(original);
        if condition_count(&protocol) < remaining {
            remaining = condition_count(&protocol);
            all.push(Arc::new(Derivation::Relaxed(relaxation, protocol.into())));
        }
    }
    all
}

/// Returns the number of initial conditions. The large initial values count as one.
fn condition_count(protocol: &Protocol) -> usize {
    let conjuncts: usize = protocol.initial.iter().map(|condition| condition.conjuncts().len()).sum();
    conjuncts + usize::from(protocol.value_sorts.small_architecture.is_some())
}
