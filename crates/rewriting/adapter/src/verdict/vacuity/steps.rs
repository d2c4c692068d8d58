//! Tests whether a system has steps in its text, but none is ever enabled.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::model::{ExprKind, build};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_search::enumeration::Enumeration;
use paramcheck_rewriting_search::sizes::searched_sizes;
use paramcheck_rewriting_strategy::Tuning;

use crate::further::conditions::{are_unreachable, may_be_enabled};
use crate::model::RewritingModel;

/// The number of instances whose first state is tested for a step, and the work for all of them.
const TESTED_INSTANCES: usize = 12;
const TEST_WORK: u64 = 200;

/// The work for the proof that there is no step, and the number of states that are searched before it.
const PROOF_WORK: u64 = 1_500;
const STATES: usize = 200;

/// Implements [`paramcheck_interface::Model::takes_no_step`].
pub(crate) fn takes_no_step(model: &RewritingModel, budget: &Budget) -> bool {
    // A model without steps can only be meant to say something about its initial states.
    let protocol = &model.protocol;
    if protocol.actions.is_empty() && protocol.port_transitions.is_empty() || starts_with_step(model, budget)
    {
        return false;
    }

    let can_move = if protocol.port_transitions.is_empty() {
        build::any(protocol.actions.iter().map(may_be_enabled))
    } else {
        build::not(build::condition(ExprKind::Deadlock))
    };
    // A step beyond the bounds is still a step of the model.
    let can_move = build::any([can_move].into_iter().chain(protocol.value_sorts.cut.clone()));
    let tuning = Tuning { sweep_states: Some(STATES), ..Tuning::default() };
    are_unreachable(model, vec![can_move], &tuning, &budget.with_work(PROOF_WORK)) == [true]
}

/// Whether a step is enabled in the first state of a small instance. That settles the question for almost every model. It
/// is also true if even the first instance takes too much work, since a proof would take more.
fn starts_with_step(model: &RewritingModel, budget: &Budget) -> bool {
    let budget = &budget.with_work(TEST_WORK);
    let subject = model.subject();
    let signature = subject.signature([]);
    let mut instances = match &model.selected {
        Some(selected) => selected.all(&model.core.system, signature),
        None => Enumeration::new(subject.architecture(), searched_sizes(subject.protocol), signature),
    };

    let mut has_tested = false;
    for _ in 0..TESTED_INSTANCES {
        let Ok(Some(net)) = instances.next(budget) else { break };
        let Ok(instance) = subject.represented(&net, None, budget) else { break };
        let interpreter = Interpreter::new(&instance, budget);
        if let Ok(Some(state)) = interpreter.first_initial_state()
            && let Ok(Some(_)) = interpreter.first_step(&interpreter.spread(&state), &|_| true)
        {
            return true;
        }
        has_tested |= budget.check().is_ok();
    }
    !has_tested && budget.check().is_err()
}
