//! Relaxes a model by omitting conditions on its instances and its initial states.
//!
//! The result has the same steps, and all initial states of the model. So it has all its runs, and a proof of any
//! property carries over. A prover may find that proof more easily, as it has smaller instances to sample.

use paramcheck_rewriting_protocol::model::Protocol;
use serde::{Deserialize, Serialize};

/// The greatest constant in a lower bound that is not [large](Relaxation::LargeNumbers).
const MAX_SMALL_BOUND: i128 = 4;

/// The conditions that are omitted. Each value includes the earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Relaxation {
    /// The large initial values of unbounded numbers, and the assumptions that a size or a parameter is large.
    LargeNumbers,
    /// The assumptions that are only about sizes.
    Sizes,
    /// The `init` conditions that have no runtime error.
    Init,
}

impl Relaxation {
    /// All relaxations, from the weakest.
    pub const ALL: [Relaxation; 3] = [Relaxation::LargeNumbers, Relaxation::Sizes, Relaxation::Init];

    /// Returns the relaxed protocol.
    pub fn apply(self, protocol: &Protocol) -> Protocol {
        let mut relaxed = protocol.clone();
        relaxed.forget_large_starts();

        let parameters = protocol.parameters.variables.len();
        relaxed.omit_assumptions(|row| {
            let is_about_sizes = row.coefficients[..parameters].iter().all(|factor| *factor == 0);
            row.constant < -MAX_SMALL_BOUND || self >= Relaxation::Sizes && is_about_sizes
        });

        if self == Relaxation::Init {
            // The conditions on history variables and counters only define their values.
            let is_defined = |id| protocol.is_history(id) || protocol.counters.bounds.contains_key(&id);
            let mut conditions = relaxed.initial.split_off(relaxed.parameters.conditions);
            conditions
                .retain(|it| it.mentions(is_defined) || it.contains(&|part| protocol.has_own_fault(part)));
            relaxed.initial.extend(conditions);
        }
        relaxed
    }
}
