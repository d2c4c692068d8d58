//! Classes of interchangeable instances.
//!
//! Instances of one agent behave identically unless the model uses their identity, through `myself` or a
//! `GET` that names its supplier. Permuting their values then maps steps to steps, so a state is bisimilar to
//! the state in which these values are sorted (Ip and Dill, *Better verification through symmetry*, FMSD 9,
//! 1996).
//!
//! [`parts`](super::parts) handles the instances that a property distinguishes.

use crate::semantics::initial::InitialStates;
use crate::syntax::model::{Action, Agent, Atom, Expr, InstanceId, System};

/// The minimum class size for which quotients are used.
const LEAST_ALIKE: usize = 4;

/// Classes of interchangeable instances. Each is sorted and has at least two members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Classes {
    pub(super) members: Vec<Vec<InstanceId>>,
}

impl Classes {
    /// Groups the instances of one agent that have the same initial values and whose identity the model does not use. Returns no
    /// class unless one has [`LEAST_ALIKE`] members.
    pub(super) fn new(system: &System, initial: &InitialStates) -> Classes {
        let mut classes: Vec<(_, Vec<InstanceId>)> = Vec::new();
        for (id, instance) in system.instances.enumerate() {
            if has_identity(system, system.agent_of(id)) {
                continue;
            }
            let key = (instance.agent, &instance.bounds, initial.of(id));
            match classes.iter_mut().find(|(other, _)| *other == key) {
                Some((_, members)) => members.push(id),
                None => classes.push((key, vec![id])),
            }
        }

        let pays = classes.iter().any(|(_, members)| members.len() >= LEAST_ALIKE);
        let members = classes.into_iter().map(|(_, members)| members);
        Classes { members: members.filter(|class| pays && class.len() > 1).collect() }
    }
}

/// Whether a step may depend on which instance of an agent takes part.
fn has_identity(system: &System, agent: &Agent) -> bool {
    let mut all_commands = system.agents.iter().flat_map(|agent| &agent.commands);
    let are_suppliers_named = all_commands.any(|command| matches!(command.action, Action::GetFrom(_)));
    let mut terms: Vec<&Expr> = agent.relabels.iter().flatten().chain([&agent.receive_guard]).collect();
    let mut found = false;
    for command in &agent.commands {
        terms.push(&command.guard);
        terms.extend(command.values());
        match &command.action {
            Action::Send { channel, to } => terms.extend([channel, to]),
            Action::Receive { channel: term } | Action::GetFrom(term) | Action::GetBy(term) => {
                terms.push(term)
            }
            Action::Supply { .. } => found |= are_suppliers_named,
        }
    }
    for term in terms {
        term.atoms(&mut |atom| found |= atom == Atom::Myself);
    }
    found
}
