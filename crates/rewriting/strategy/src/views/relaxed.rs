//! The views of a problem without some of its conditions on instances and initial states: a further problem for each.

use paramcheck_rewriting_certificate::relaxation::Relaxation;
use paramcheck_rewriting_logic::cube::MAX_ELEMENTS;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_search::subject::Subject;

use super::{Problem, Storage};

/// The greatest size of the smallest instance with which one that has three more components can be sampled.
const MAX_SMALLEST: usize = MAX_ELEMENTS - 3;

/// The data that a [`RelaxedView`] borrows.
pub(super) struct Relaxed {
    relaxation: Relaxation,
    protocol: Protocol,
    storage: Storage,
}

/// A model with more instances or initial states.
pub(crate) struct RelaxedView<'s> {
    pub(crate) relaxation: Relaxation,
    pub(crate) problem: Problem<'s>,
}

impl<'s> Problem<'s> {
    /// Returns the relaxations that omit more than the earlier ones. Large numbers alone are omitted only if they leave
    /// too few instances to sample.
    pub(crate) fn relaxations(&self) -> &[RelaxedView<'s>] {
        let view = |Relaxed { relaxation, protocol, storage }: &'s Relaxed| RelaxedView {
            relaxation: *relaxation,
            problem: Problem::new(Subject { protocol, ..self.subject }, self.tuning, storage),
        };
        self.relaxed
            .get_or_init(|| self.storage.relaxed.get_or_init(|| self.relax()).iter().map(view).collect())
    }

    fn relax(&self) -> Vec<Relaxed> {
        let original = self.subject.protocol;
        let computed: usize = original.architecture.start_bounds(Population::Size(3)).iter().sum();
        let mut all = Vec::new();
        let mut remaining = condition_count(original);
        for relaxation in Relaxation::ALL {
            let is_needed =
                relaxation != Relaxation::LargeNumbers || self.sizes().start() + computed > MAX_SMALLEST;
            if remaining == 0 || !is_needed {
                continue;
            }

            let protocol = relaxation.apply(original);
            if condition_count(&protocol) < remaining {
                remaining = condition_count(&protocol);
                all.push(Relaxed { relaxation, protocol, storage: Storage::default() });
            }
        }
        all
    }
}

/// Returns the number of initial conditions. The large initial values count as one.
fn condition_count(protocol: &Protocol) -> usize {
    let conjuncts: usize = protocol.initial.iter().map(|condition| condition.conjuncts().len()).sum();
    conjuncts + usize::from(protocol.value_sorts.small_architecture.is_some())
}
