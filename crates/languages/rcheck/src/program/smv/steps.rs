//! The steps of the module: their enabling conditions, and their effect on each instance.

use super::names::Names;
use super::observed::Observed;
use super::terms::{FALSE, TRUE, all, any, compared, not};
use super::{View, Writer, lacks};
use crate::syntax::model::{Action, Command, Comparison, InstanceId, LocalId};

impl Writer<'_> {
    /// Writes the definitions of the enabling conditions.
    pub(super) fn define(&self, text: &mut String) {
        let mut possible = Vec::new();
        for ((id, position), command, channel, to) in self.sends() {
            let name = |what: &str| self.names.of_command(id, position, what);
            let mut define = |name: &str, value: &str| *text += &format!("DEFINE {name} := {value};\n");
            let send = name("send");
            let is_possible = name("can");
            let on = self.number(View::of(id), channel);
            define(&send, &all(&[self.at(id, command), self.admits(View::of(id), command)]));

            let mut free = vec![send.clone()];
            for other in self.instances().into_iter().filter(|other| *other != id) {
                let of_pair = |what: &str| self.names.of_pair(id, position, other, what);
                let is_connected = of_pair("connected");
                let is_addressed = of_pair("addressed");
                let takes = of_pair("takes");
                let guard = View { channel: Some(&on), ..View::of(other) };
                let receive_guard = self.condition(guard, &self.system.agent_of(other).receive_guard);
                define(&is_connected, &any(&[compared(Comparison::Equal, &on, "0"), receive_guard]));

                let view = View {
                    data: Some((id, command)),
                    addressed: Some(other),
                    channel: Some(&on),
                    ..View::of(id)
                };
                define(&is_addressed, &self.condition(view, to));

                let ready: Vec<String> =
                    self.receives(other, id, command, &on).into_iter().map(|(_, _, ready)| ready).collect();
                define(&takes, &all(&[is_connected.clone(), is_addressed, any(&ready)]));
                free.push(any(&[compared(Comparison::Equal, &on, "0"), not(&is_connected), takes]));
            }

            define(&is_possible, &all(&free));
            possible.push(is_possible);
        }

        for ((supplier, position), command, (getter, other), getting) in self.exchanges() {
            let name = self.names.of_pair(supplier, position, getter, &format!("gives{other}$"));
            let give = View { data: Some((getter, getting)), ..View::of(supplier) };
            let get = View { data: Some((supplier, command)), ..View::of(getter) };
            let parts = [
                self.at(supplier, command),
                self.at(getter, getting),
                self.selects(getter, getting, supplier),
                self.admits(give, command),
                self.admits(get, getting),
            ];
            *text += &format!("DEFINE {name} := {};\n", all(&parts));
            possible.push(name);
        }

        *text += &format!("DEFINE {} := {};\n", Names::PROGRESS, any(&possible));
    }

    /// The condition that a `GET` asks for this supplier.
    pub(super) fn selects(&self, getter: InstanceId, getting: &Command, supplier: InstanceId) -> String {
        match &getting.action {
            Action::GetFrom(partner) => {
                let partner = self.number(View::of(getter), partner);
                compared(Comparison::Equal, &partner, &supplier.number().to_string())
            }
            Action::GetBy(condition) => {
                self.condition(View { addressed: Some(supplier), ..View::of(getter) }, condition)
            }
            _ => TRUE.to_owned(),
        }
    }

    /// Returns the guard of a command. If exceeding a range disables the command, the range checks are
    /// included.
    fn admits(&self, view: View<'_>, command: &Command) -> String {
        let mut parts = vec![self.condition(view, &command.guard)];
        if self.system.as_rcheck {
            parts.extend(self.data(TRUE, view.instance, command).iter().map(|leaves| not(leaves)));
            parts.extend(self.updates(TRUE, view.instance, command, view).iter().map(|leaves| not(leaves)));
        }
        all(&parts)
    }

    /// Whether a local may have several values in a run.
    fn changes(&self, id: InstanceId, local: LocalId) -> bool {
        !self.is_frozen(id, local) && self.constant(id, local).is_none()
    }

    /// Whether nothing is ever assigned to a local.
    pub(super) fn is_frozen(&self, id: InstanceId, local: LocalId) -> bool {
        let updated = self.commands(id).flat_map(|(_, command)| &command.update);
        !updated.map(|(updated, _)| updated).any(|updated| *updated == local)
    }

    /// Returns the receives of an instance that may accept the message of `sent`, each with the condition
    /// that it is ready.
    pub(super) fn receives(
        &self,
        id: InstanceId,
        sender: InstanceId,
        sent: &Command,
        on: &str,
    ) -> Vec<(usize, &Command, String)> {
        let ready = |(position, command): (usize, &'_ Command)| {
            let Action::Receive { channel } = &command.action else { return None };
            if lacks(command, sent) {
                return None;
            }
            let view = View { data: Some((sender, sent)), ..View::of(id) };
            let parts = [
                self.at(id, command),
                compared(Comparison::Equal, &self.number(View::of(id), channel), on),
                self.admits(view, command),
            ];
            Some((position, all(&parts)))
        };
        let found = self
            .commands(id)
            .filter_map(|command| ready(command).map(|(position, text)| (position, command.1, text)));
        found.collect()
    }

    /// Returns the effect of a command on an instance and on its label bits.
    fn executes(&self, id: InstanceId, position: usize, command: &Command, view: View<'_>) -> String {
        let agent = self.system.agent_of(id);
        let mut parts = vec![format!("(next({}) = {})", self.names.location(id), command.target)];
        for local in agent.locals.indices().filter(|local| self.changes(id, *local)) {
            let name = self.names.local(id, local);
            // The last assignment counts.
            let assigned = command.update.iter().rev().find(|(updated, _)| *updated == local);
            let value = assigned.map_or_else(|| name.clone(), |(_, term)| self.number(view, term));
            parts.push(format!("(next({name}) = {value})"));
        }
        parts.extend(self.labels(id, Some(position)));
        all(&parts)
    }

    /// Returns the constraint that an instance does not change.
    fn stays(&self, id: InstanceId) -> String {
        let locals = self.system.agent_of(id).locals.indices().filter(|local| self.changes(id, *local));
        let names =
            std::iter::once(self.names.location(id)).chain(locals.map(|local| self.names.local(id, local)));
        let mut parts: Vec<String> = names.map(|name| format!("(next({name}) = {name})")).collect();
        parts.extend(self.labels(id, None));
        all(&parts)
    }

    /// Returns the constraints on the label bits of an instance: only the bit of `executed` is set.
    fn labels(&self, id: InstanceId, executed: Option<usize>) -> Vec<String> {
        let labeled = self.commands(id).filter(|(position, _)| self.labels.contains(&(id, *position)));
        let bit = |(position, _): (usize, &Command)| {
            let sign = if executed == Some(position) { "" } else { "!" };
            format!("{sign}next({})", self.names.label(id, position))
        };
        labeled.map(bit).collect()
    }

    /// Writes the steps, and the input variable that selects among them. If the system `may_fault`, it also stutters at
    /// a runtime error.
    pub(super) fn steps(&self, observed: &Observed<'_>, may_fault: bool, text: &mut String) {
        let mut steps: Vec<Vec<String>> = Vec::new();
        for ((id, position), command, channel, to) in self.sends() {
            let on = self.number(View::of(id), channel);
            let mut parts = vec![self.names.of_command(id, position, "can")];
            parts.push(self.executes(id, position, command, View::of(id)));

            for other in self.instances().into_iter().filter(|other| *other != id) {
                let takes = self.names.of_pair(id, position, other, "takes");
                let view = View { data: Some((id, command)), ..View::of(other) };
                let receives = self.receives(other, id, command, &on);
                let options = receives.into_iter().map(|(receive, receiving, ready)| {
                    all(&[ready, self.executes(other, receive, receiving, view)])
                });
                let options: Vec<String> = options.filter(|option| option != FALSE).collect();
                parts.push(match options.as_slice() {
                    [] => self.stays(other),
                    options => format!("({takes} ? {} : {})", any(options), self.stays(other)),
                });
            }
            parts.extend(observed.of_send(id, command, to, &on));
            steps.push(parts);
        }

        for ((supplier, position), command, (getter, other), getting) in self.exchanges() {
            let name = self.names.of_pair(supplier, position, getter, &format!("gives{other}$"));
            let give = View { data: Some((getter, getting)), ..View::of(supplier) };
            let get = View { data: Some((supplier, command)), ..View::of(getter) };
            let mut parts = vec![
                name,
                self.executes(supplier, position, command, give),
                self.executes(getter, other, getting, get),
            ];
            let others = self.instances().into_iter().filter(|id| *id != supplier && *id != getter);
            parts.extend(others.map(|id| self.stays(id)));
            parts.extend(observed.of_exchange(supplier, command, getter));
            steps.push(parts);
        }

        let mut reasons = vec![format!("!{}", Names::PROGRESS)];
        reasons.extend(may_fault.then(|| Names::FAULT.to_owned()));
        let mut idle = vec![any(&reasons)];
        idle.extend(self.instances().into_iter().map(|id| self.stays(id)));
        idle.extend(observed.of_nothing());
        steps.push(idle);

        *text += &format!("IVAR {} : 0..{};\n", Names::STEP, steps.len() - 1);
        for (number, parts) in steps.into_iter().enumerate() {
            for part in parts.iter().filter(|part| *part != TRUE) {
                *text += &format!("TRANS {} = {number} -> {part};\n", Names::STEP);
            }
        }
    }
}
