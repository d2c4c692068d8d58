//! Classes of interchangeable instances, and the representative of states that differ by a permutation of
//! them.
//!
//! Instances of one agent behave identically unless the model uses their identity, through `myself` or a
//! `GET` that names its supplier. Permuting their values then maps steps to steps, so a state is bisimilar to
//! the state in which these values are sorted (Ip and Dill, *Better verification through symmetry*, FMSD 9,
//! 1996).
//!
//! [`Classes`] are computed from a system and its compiled form. [`reduce`](super::reduce) handles the
//! instances that a property distinguishes.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rcheck_model::model::{Action, Agent, Atom, Expr, InstanceId, System};
use paramcheck_rcheck_model::semantics::initial::InitialStates;

use super::machine::Machine;

/// Classes of interchangeable instances. Each is sorted and has at least two members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Classes {
    pub(super) members: Vec<Vec<InstanceId>>,
    /// The predecessor of each instance in its class.
    before: IndexVec<InstanceId, Option<InstanceId>>,
}

impl Classes {
    /// Groups the instances of one agent that have the same initial values and whose identity the model does
    /// not use.
    pub(super) fn new(system: &System, machine: &Machine, initial: &InitialStates) -> Classes {
        let mut classes: Vec<(_, Vec<InstanceId>)> = Vec::new();
        for ((id, instance), unit) in system.instances.enumerate().zip(&machine.units) {
            if has_identity(system, system.agent_of(id)) || machine.layout.width(unit.fields()) > u128::BITS {
                continue;
            }
            let key = (instance.agent, &instance.bounds, initial.of(id));
            match classes.iter_mut().find(|(other, _)| *other == key) {
                Some((_, members)) => members.push(id),
                None => classes.push((key, vec![id])),
            }
        }
        Classes::of(classes.into_iter().map(|(_, members)| members), machine.units.len())
    }

    fn of(members: impl Iterator<Item = Vec<InstanceId>>, instances: usize) -> Classes {
        let members: Vec<Vec<InstanceId>> = members.filter(|class| class.len() > 1).collect();
        let mut before: IndexVec<InstanceId, _> = (0..instances).map(|_| None).collect();
        for pair in members.iter().flat_map(|class| class.windows(2)) {
            before[pair[1]] = Some(pair[0]);
        }
        Classes { members, before }
    }

    /// Returns the classes without the `named` instances.
    pub(super) fn without(&self, named: &[InstanceId]) -> Classes {
        let left = |class: &Vec<InstanceId>| {
            class.iter().copied().filter(|member| !named.contains(member)).collect()
        };
        Classes::of(self.members.iter().map(left), self.before.len())
    }

    /// Whether an instance has the same values as its predecessor, so that their steps lead to the same
    /// sorted states.
    #[inline]
    pub(super) fn repeats(&self, machine: &Machine, values: &[i64], instance: InstanceId) -> bool {
        let of = |instance: InstanceId| {
            let fields = machine.units[instance].fields();
            &values[fields.start.index()..fields.end.index()]
        };
        self.before.get(instance).copied().flatten().is_some_and(|before| of(before) == of(instance))
    }

    /// Sorts the values of each class in a state. `keys` is a scratch buffer.
    #[inline]
    pub(super) fn sort(&self, machine: &Machine, state: &mut [u64], keys: &mut Vec<u128>) {
        let Machine { layout, units, .. } = machine;
        for class in &self.members {
            keys.clear();
            keys.extend(class.iter().map(|member| layout.codes(state, units[*member].fields())));
            if !keys.is_sorted() {
                keys.sort();
                for (one, key) in class.iter().zip(keys.iter()) {
                    layout.set_codes(state, units[*one].fields(), *key);
                }
            }
        }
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
