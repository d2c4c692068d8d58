//! The state space of a system as a labeled transition system, computed with the reference semantics.
//!
//! A label is the line of a step in a trace. If there are several initial states, an extra first state has a
//! transition to each. A state with a runtime error has a loop.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::export;
use paramcheck_interface::{About, Failure, Semantics};
use paramcheck_rcheck_model::semantics::explore::{self, explore};
use paramcheck_rcheck_model::semantics::step::{Halt, Step};
use paramcheck_reference::graph::Numbering;
use paramcheck_reference::lts::{Lts, Transition};
use paramcheck_reference::{Incomplete, LabelId};
use paramcheck_text::diagnostic::codes::calls::TOO_LARGE;

use super::model::RcheckModel;
use super::semantics::Rules;
use crate::runs::no_start;

/// Explores all states of a model.
pub(super) fn state_space(model: &RcheckModel, about: &About<'_>, budget: &Budget) -> Result<Lts, Failure> {
    let limit = about.options.max_states.unwrap_or(export::DEFAULT_LTS_STATES);
    let space = explore(&model.system, limit, budget).map_err(|reason| match reason {
        explore::Incomplete::TooManyStates => export::incomplete(Incomplete::States(limit)),
        explore::Incomplete::TooManySteps => {
            Failure::input(&TOO_LARGE, Halt::TooMany.to_string(), "use fewer instances")
        }
        explore::Incomplete::Initial(reason) => no_start(Some(reason)),
        explore::Incomplete::Stopped(stop) => stop.into(),
    })?;

    let has_root = space.initial > 1;
    let mut labels = Numbering::from_iter(["tau".to_owned()]);
    let mut transition = |label: &str, target: usize| {
        let (position, _) = labels.insert_full(label.to_owned());
        Transition::new(LabelId::new(position), target as u32 + u32::from(has_root))
    };
    let mut lts = Lts::default();
    if has_root {
        lts.push(false, (0..space.initial).map(|state| transition("begin", state)));
    }

    let rules = Rules::new(model);
    for (source, state) in space.states.iter().enumerate() {
        budget.check()?;
        let mut transitions = Vec::new();
        for (message, target) in &space.transitions[source] {
            let step = Step { message: message.clone(), target: space.states[*target].clone() };
            transitions.push(transition(&rules.event(state, &step).label, *target));
        }
        if space.faulty.contains(&source) {
            transitions.push(transition("fault", source));
        }
        lts.push(false, transitions);
    }

    lts.labels = labels.into_iter().collect();
    Ok(lts)
}
