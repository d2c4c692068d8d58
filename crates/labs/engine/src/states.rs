//! The state space of a system of agents as an [`Lts`], computed with the reference semantics.
//!
//! A label names the step and the values that it changes, as in `Node 0: leader = 0`. If there are several
//! initial states, an extra first state has a transition to each. A step that causes a runtime error leads to
//! a special state.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_labs_model::model::{AgentId, System};
use paramcheck_labs_model::semantics::evaluate::Value;
use paramcheck_labs_model::semantics::explore::{NoSpace, initial_values};
use paramcheck_labs_model::semantics::run::changes;
use paramcheck_labs_model::semantics::step::{Label, Outcome, Rules, State, Stepper};
use paramcheck_reference::graph::{Cut, Graph, Numbering};
use paramcheck_reference::lts::{Lts, Transition};
use paramcheck_reference::{Incomplete, LabelId};

use super::Unsupported;

/// A state of the labeled transition system.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Node {
    /// Before the initial values are chosen.
    Begin,
    /// A state of the system.
    At(State),
    /// The state after a runtime error.
    Fault,
}

/// Explores the state space, up to `max_states` states.
///
/// # Errors
/// There is no initial state, or the initial states cannot be computed.
pub fn states(system: &System, rules: Rules, max_states: usize, budget: &Budget) -> Result<Lts, Unsupported> {
    budget.progress.enter(Phase::Exploring);
    let mut stepper = Stepper::limited(system, rules, max_states).within(budget);
    let initial = initial_values(system, &rules, max_states, budget).map_err(unsupported)?;
    let mut pace = budget.pace();
    let initial = initial.into_iter().map(|cells| pace().map(|()| stepper.initial(cells)));
    let initial: Vec<State> = initial.collect::<Result<_, _>>()?;
    let first = match initial.as_slice() {
        [] => return Err(Unsupported::NoInitialState),
        [only] => Node::At(only.clone()),
        _ => Node::Begin,
    };
    let mut labels = Numbering::from_iter(["tau".to_owned()]);
    let mut expanded = 0;
    let (graph, cut) = Graph::explore_partly([first], max_states, |node, each| {
        budget.check().map_err(Incomplete::Stopped)?;
        budget.progress.set(expanded);
        expanded += 1;
        let mut step = |label: String, agent: Option<u32>, target: Node| -> Result<(), Stop> {
            pace()?;
            each((LabelId::new(labels.insert_full(label).0), agent), target);
            Ok(())
        };
        let listed = match node {
            Node::Fault => Ok(()),
            Node::Begin => initial.iter().try_for_each(|state| {
                step(chosen(system, &state.store.cells), None, Node::At(state.clone()))
            }),
            Node::At(state) => stepper.successors(state).into_iter().try_for_each(|(label, outcome)| {
                let words = words(system, state, &label, &outcome);
                step(words, Some(label.agent().index() as u32), outcome.map_or(Node::Fault, Node::At))
            }),
        };
        match listed.err().or(stepper.stop()) {
            Some(stop) => Err(Incomplete::Stopped(stop)),
            None if stepper.is_cut() => Err(Incomplete::States(max_states)),
            None => Ok(()),
        }
    });
    let agents = system.agents.indices().map(|agent| system.agent_name(agent));
    let mut lts = Lts::new(labels.into_iter().collect(), agents.collect());
    for node in &graph.states {
        lts.add_state(has_ended(system, &mut stepper, node));
    }
    for (source, steps) in graph.transitions.iter().enumerate().take(graph.expanded + 1) {
        let transitions = steps.iter().map(|((label, agent), target)| Transition {
            label: *label,
            target: *target as u32,
            agents: lts.agent_set(agent.as_slice()),
        });
        let transitions = transitions.collect();
        if source < graph.expanded { lts.expand(transitions) } else { lts.expand_partly(transitions) }
    }
    lts.incomplete = cut.map(|cut| match cut {
        Cut::States => Incomplete::States(max_states),
        Cut::Failed(incomplete) => incomplete,
    });
    Ok(lts)
}

fn unsupported(reason: NoSpace) -> Unsupported {
    match reason {
        NoSpace::TooMany => Unsupported::TooLarge,
        NoSpace::Stopped(stop) => Unsupported::Stopped(stop),
        NoSpace::Fault(fault) => Unsupported::Assumption(fault),
        NoSpace::Foreign => Unsupported::Foreign,
    }
}

/// Whether all agents have terminated and no message is pending.
fn has_ended(system: &System, stepper: &mut Stepper<'_>, node: &Node) -> bool {
    let Node::At(state) = node else { return false };
    let is_done = |stepper: &mut Stepper<'_>, agent: AgentId| {
        stepper.control().is_done(state.terms[agent.index()]) && !state.store.is_pending(system, agent)
    };
    system.agents.indices().all(|agent| is_done(stepper, agent))
}

/// Describes a step and the values that it changes. The acting agent's variables are not prefixed with its
/// name.
fn words(system: &System, before: &State, label: &Label, outcome: &Outcome) -> String {
    let name = system.agent_name(label.agent());
    let subject = match label {
        Label::Act(_) => name,
        Label::Propagate(_, sent) => format!("{name} propagates {}", system.tuple_names(*sent)),
        Label::Confirm(_, sent) => format!("{name} confirms {}", system.tuple_names(*sent)),
    };
    let what = match outcome {
        Err(fault) => format!("fault: {fault}"),
        Ok(after) => {
            let changes = changes(&before.store, &after.store);
            let changes = changes.iter().map(|(at, value)| cell(system, Some(label.agent()), *at, *value));
            itertools::join(changes, ", ")
        }
    };
    if what.is_empty() { subject } else { format!("{subject}: {what}") }
}

fn cell(system: &System, actor: Option<AgentId>, at: usize, value: Value) -> String {
    let (owner, variable) = system.cell_name(at);
    let value = value.map_or_else(|| "undef".to_owned(), |value| value.to_string());
    match owner {
        Some(agent) if Some(agent) != actor => format!("{} {variable} = {value}", system.agent_name(agent)),
        _ => format!("{variable} = {value}"),
    }
}

/// Describes the initial values of the cells that have several.
fn chosen(system: &System, cells: &[Value]) -> String {
    let choices =
        system.initial.iter().zip(cells).enumerate().filter(|(_, (initial, _))| initial.count() > 1);
    let values = choices.map(|(at, (_, value))| cell(system, None, at, *value));
    format!("begin: {}", itertools::join(values, ", "))
}
