//! The trusted part of the adapter: everything that can change a verdict.
//!
//! Take `paramcheck counter.rws --size 2 -p low`, for a model with a `nat`. The engine visits all states in which that
//! number is at most 3, and finds no violation. That is only a provisional proof. It becomes `proved` if there is an
//! initial state, no runtime error is reachable, and no run exceeds the bound. Even then it is withdrawn if it is
//! vacuous.
//!
//! | module | purpose |
//! | --- | --- |
//! | `engine` | the events in which an engine sends its results |
//! | `conclusion` | the only step from a proof to `proved`; it also fixes the scope |
//! | `judge` | establishes the premises of that step, with `admitted` and `default_bounds` |
//! | `vacuity` | finds the reasons to withdraw a proof |
//! | `violation` | replays a counterexample, which gives `violated` |
//! | `idle_components` | withdraws a doubtful counterexample to `local_deadlock` |
//! | `fallbacks` | replaces `unknown` by the verdict of another check |
//!
//! These modules use neither [`analysis`](crate::analysis) nor [`report`](crate::report). They word only the reasons
//! why they withdraw a result.

mod admitted;
pub(crate) mod conclusion;
pub(crate) mod default_bounds;
pub(crate) mod engine;
pub(crate) mod fallbacks;
pub(crate) mod idle_components;
pub(crate) mod judge;
pub(crate) mod vacuity;
pub(crate) mod violation;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Options, PropertyId};

use crate::model::RewritingModel;

/// The check that the user has asked for.
#[derive(Clone, Copy)]
pub(crate) struct Request<'a> {
    pub(crate) model: &'a RewritingModel,
    pub(crate) properties: &'a [PropertyId],
    /// The name of the engine.
    pub(crate) engine: &'a str,
    pub(crate) options: &'a Options<'a>,
    pub(crate) budget: &'a Budget,
}
