//! State space reductions, which replace equivalent states by one representative.
//!
//! [`Reduction::settle`] maps the fields of a state to those of its representative. [`unfold`] turns a run of
//! representatives back into a run of the system.
//!
//! - *Idle messages* ([`messages`]): a pending message that can never have an effect counts as already sent.
//! - *Symmetry* ([`symmetry`]): states that differ by a permutation of agents are merged.
//!
//! Both reductions preserve the truth of formulas and whether a run ends. They also preserve the successors
//! of a state, apart from steps that send idle messages. Reduced runs omit idle messages, so no reduction
//! applies if steps are counted. None applies under fairness either, because a message is a step of its
//! agent.

use paramcheck_labs_model::semantics::step::Fairness;

use self::messages::Messages;
use self::symmetry::Symmetry;
use super::machine::{Machine, Pending};
use super::step::Scratch;

mod messages;
pub mod symmetry;
pub(crate) mod unfold;

/// The enabled reductions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Reductions {
    /// Merges states that differ only in idle messages.
    pub messages: bool,
    /// Merges states that differ by a permutation of interchangeable agents.
    pub symmetry: bool,
}

impl Reductions {
    /// No reduction.
    pub const NONE: Reductions = Reductions { messages: false, symmetry: false };
}

impl Default for Reductions {
    fn default() -> Self {
        Reductions { messages: true, symmetry: false }
    }
}

/// The mapping from states to their representatives.
pub(crate) struct Reduction {
    messages: Option<Messages>,
    symmetry: Option<Symmetry>,
}

impl Reduction {
    /// Returns `None` if no reduction applies.
    pub(crate) fn new(machine: &Machine<'_>, reductions: Reductions) -> Option<Reduction> {
        // Both reductions break fairness: a message is a step of its agent, and a permutation changes which
        // agent moves.
        if machine.rules.fairness != Fairness::None {
            return None;
        }
        let messages = Messages::new(machine).filter(|_| reductions.messages);
        let symmetry = reductions.symmetry.then(|| Symmetry::new(machine));
        (messages.is_some() || symmetry.is_some()).then_some(Reduction { messages, symmetry })
    }

    /// Replaces the state in `scratch` by its representative.
    #[inline]
    pub(crate) fn settle(&self, machine: &Machine<'_>, scratch: &mut Scratch) {
        if let Some(messages) = &self.messages {
            messages.settle(machine, scratch);
        }
        if let Some(symmetry) = &self.symmetry {
            symmetry.settle(scratch);
        }
    }

    /// Returns an idle message, if there is one.
    pub(crate) fn idle(&self, machine: &Machine<'_>, fields: &[i64]) -> Option<Pending> {
        self.messages.as_ref().and_then(|messages| messages.idle(machine, fields))
    }
}
