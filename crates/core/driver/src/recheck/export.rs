//! The states of a semantics as a labeled transition system, for other tools.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Phase};
use paramcheck_reference::graph::{Graph, Numbering};
use paramcheck_reference::lts::Transition;
use paramcheck_reference::{Incomplete, LabelId, Lts};

use super::{Observable, incomplete};
use crate::replay::unless_faulty;

/// A state of the labeled transition system.
#[derive(Clone, PartialEq, Eq, Hash)]
enum Node<State> {
    /// The state before one of several initial states is chosen.
    Begin,
    At(State),
    /// The state after a step that causes a runtime error.
    Fault,
}

/// Explores all states of `semantics`. A state whose steps cannot be listed because of a runtime error has a loop.
///
/// # Errors
/// There are more than `max_states` states, or a limit is reached.
pub fn lts<S: Observable>(semantics: &mut S, max_states: usize, budget: &Budget) -> Result<Lts, Incomplete> {
    budget.progress.enter(Phase::Exploring);
    let initial = semantics.initial_states(max_states, budget).map_err(incomplete)?;
    let first = if let [only] = initial.as_slice() { Node::At(only.clone()) } else { Node::Begin };

    let mut labels = Numbering::from_iter(["tau".to_owned()]);
    let mut expanded = 0;
    let graph = Graph::explore([first], max_states, |node, each| {
        budget.progress.set(expanded);
        expanded += 1;
        let mut add = |label: String, target| {
            each(LabelId::new(labels.insert_full(label).0), target);
            budget.check()
        };

        match node {
            Node::Fault => {}
            Node::Begin => {
                for state in &initial {
                    add(semantics.initial_label(state), Node::At(state.clone()))?;
                }
            }
            Node::At(state) => {
                let Some(steps) =
                    unless_faulty(semantics.all_steps(state, max_states)).map_err(incomplete)?
                else {
                    return Ok(add("fault".to_owned(), node.clone())?);
                };
                for step in steps {
                    let target = unless_faulty(semantics.apply(state, &step)).map_err(incomplete)?;
                    add(semantics.step_label(state, &step), target.map_or(Node::Fault, Node::At))?;
                }
            }
        }
        Ok(())
    });
    let graph = graph.map_err(|cut| cut.into_error(Incomplete::States(max_states)))?;

    let mut lts = Lts::new(labels.into_iter().collect(), Vec::new());
    for (node, steps) in graph.states.iter().zip(graph.transitions) {
        let is_terminated =
            steps.is_empty() && matches!(node, Node::At(state) if semantics.is_terminated(state));
        lts.push(
            is_terminated,
            steps.into_iter().map(|(label, target)| Transition::new(label, target as u32)),
        );
    }
    Ok(lts)
}
