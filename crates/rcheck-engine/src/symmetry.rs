//! Instances that can change places, and one state for all that differ by such an exchange.
//!
//! Instances of one agent behave alike unless the model uses their identity: by `myself`, or by a `GET` that
//! names its supplier. Exchanging their values then maps steps to steps, so a state is bisimilar to the one in
//! which these values are sorted (Ip and Dill, *Better verification through symmetry*, FMSD 9, 1996).
//!
//! In: a system and its packed form. Out: [`Classes`]. What a property tells apart is in [`reduce`](super::reduce).

use paramcheck_rcheck::model::{Action, Agent, Atom, Expr, InstanceId, System};
use paramcheck_rcheck::semantics::initial::InitialStates;
use paramcheck_text::index::{Idx, IndexVec};

use super::machine::Machine;

/// Sets of instances that can change places: each ascending, of two at least.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Classes {
    pub(super) members: Vec<Vec<InstanceId>>,
    /// Per instance the one before it in its class.
    before: IndexVec<InstanceId, Option<InstanceId>>,
}

impl Classes {
    /// Instances of one agent with the same initial values, whose identity the model does not use.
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

    /// What is left if these instances keep their places.
    pub(super) fn without(&self, named: &[InstanceId]) -> Classes {
        let left =
            |class: &Vec<InstanceId>| class.iter().copied().filter(|one| !named.contains(one)).collect();
        Classes::of(self.members.iter().map(left), self.before.len())
    }

    /// Whether an instance has the values of the one before it: its steps then lead to the same sorted states.
    #[inline]
    pub(super) fn repeats(&self, machine: &Machine, values: &[i64], instance: InstanceId) -> bool {
        let of = |instance: InstanceId| {
            let fields = machine.units[instance].fields();
            &values[fields.start.index()..fields.end.index()]
        };
        self.before.get(instance).copied().flatten().is_some_and(|before| of(before) == of(instance))
    }

    /// Sorts the values of each class in a state; `keys` is room to do so.
    #[inline]
    pub(super) fn sort(&self, machine: &Machine, state: &mut [u64], keys: &mut Vec<u128>) {
        let Machine { layout, units, .. } = machine;
        for class in &self.members {
            keys.clear();
            keys.extend(class.iter().map(|one| layout.codes(state, units[*one].fields())));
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
