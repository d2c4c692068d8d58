//! The reduction of idle messages: a pending message that can never have an effect counts as already sent.
//!
//! [`messages`] maps the fields of a state to those of its representative. [`unfold`] turns a run of
//! representatives back into a run of the system.
//!
//! The reduction preserves the truth of formulas and whether a run ends. It also preserves the successors of a
//! state, apart from steps that send idle messages. Reduced runs omit those, so it does not apply if steps are
//! counted. Nor does it apply under fairness, because a message is a step of its agent.

pub(crate) mod messages;
pub(crate) mod unfold;

/// The enabled reductions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Reductions {
    /// Every message is a step.
    None,
    /// States that differ only in idle messages are merged.
    #[default]
    All,
}
