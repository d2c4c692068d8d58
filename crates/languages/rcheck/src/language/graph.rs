//! The state space of a system as a labeled transition system, computed with the reference semantics.
//!
//! A label is the line of a step in a trace. If there are several initial states, an extra first state has a
//! transition to each. A state with a runtime error has a loop.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_checker::export;
use paramcheck_driver::recheck;
use paramcheck_interface::{About, Failure};
use paramcheck_reference::{Incomplete, Lts};
use paramcheck_text::diagnostic::codes::calls::TOO_LARGE;

use super::model::RcheckModel;
use super::semantics::Rules;
use crate::runs::no_start;
use crate::semantics::initial::initial_states;
use crate::semantics::step::Halt;

/// Explores all states of a model.
pub(super) fn state_space(model: &RcheckModel, about: &About<'_>, budget: &Budget) -> Result<Lts, Failure> {
    let limit = about.options.max_states.unwrap_or(export::DEFAULT_LTS_STATES);
    if initial_states(&model.system, budget).map_err(|reason| no_start(Some(reason)))?.len() > limit {
        return Err(export::incomplete(Incomplete::States(limit)));
    }
    recheck::lts(&mut Rules::new(model), limit, budget).map_err(|reason| match reason {
        Incomplete::Stopped(Stop::Work) => {
            Failure::input(&TOO_LARGE, Halt::TooMany.to_string(), "use fewer instances")
        }
        _ => export::incomplete(reason),
    })
}
