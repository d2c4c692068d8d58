//! Properties in the form that the translations and the provers for all sizes take.

use paramcheck_rewriting_rules::live::Liveness;

use crate::local_deadlock::LocalDeadlock;
use crate::model::{Expr, Response};

/// A safety property, as its error condition.
#[derive(Clone, Copy, Debug)]
pub enum SafetyGoal<'a> {
    /// The condition is true or has a fault.
    Condition(&'a Expr),
    /// Some step has a fault.
    Fault,
}

/// A liveness property of a protocol.
#[derive(Clone, Copy, Debug)]
pub enum LiveGoal<'a> {
    /// A property about states.
    States(&'a Liveness),
    /// A property about conditions.
    Response(&'a Response),
    /// The property that no component is stuck.
    LocalDeadlock(&'a LocalDeadlock),
}

impl<'a> LiveGoal<'a> {
    /// Returns the conditions in the property.
    pub fn conditions(self) -> Vec<&'a Expr> {
        match self {
            LiveGoal::States(_) => Vec::new(),
            LiveGoal::Response(response) => response.from.iter().chain([&response.to]).collect(),
            LiveGoal::LocalDeadlock(local) => local.types.iter().map(|watched| &watched.may_stop).collect(),
        }
    }

    /// Whether the property is of the form `possible`, to which fairness does not apply.
    pub fn is_possibility(self) -> bool {
        match self {
            LiveGoal::States(live) => live.is_possibility(),
            LiveGoal::Response(response) => response.is_possibility,
            LiveGoal::LocalDeadlock(_) => true,
        }
    }
}
