//! The conditions under which a step exceeds a range. This is a runtime error, after which NuSMV has no next
//! state.

use super::terms::{all, within};
use super::{View, Writer};
use crate::syntax::model::{Command, Expr, InstanceId, LocalId, MessageId, PropertyId, Term, Type};

impl Writer<'_> {
    /// Returns the conditions under which a step would exceed a range.
    pub(super) fn faults(&self) -> Vec<String> {
        let mut faults = Vec::new();
        for ((id, position), command, channel, to) in self.sends() {
            let send = self.names.of_command(id, position, "send");
            let can = self.names.of_command(id, position, "can");
            let on = self.number(View::of(id), channel);
            faults.extend(self.data(&send, id, command));
            faults.extend(self.updates(&can, id, command, View::of(id)));

            let mentioned = to.properties();
            for other in self.instances().into_iter().filter(|other| *other != id) {
                let is_connected = self.names.of_pair(id, position, other, "connected");
                for property in &mentioned {
                    faults.extend(self.relabels(
                        &all(&[send.clone(), is_connected.clone()]),
                        other,
                        *property,
                    ));
                }

                let takes = self.names.of_pair(id, position, other, "takes");
                let view = View { data: Some((id, command)), ..View::of(other) };
                for (_, receiving, ready) in self.receives(other, id, command, &on) {
                    let when = all(&[can.clone(), takes.clone(), ready]);
                    faults.extend(self.updates(&when, other, receiving, view));
                }
            }
        }

        for ((supplier, position), command, (getter, other), getting) in self.exchanges() {
            let name = self.names.of_pair(supplier, position, getter, &format!("gives{other}$"));
            let give = View { data: Some((getter, getting)), ..View::of(supplier) };
            let get = View { data: Some((supplier, command)), ..View::of(getter) };
            faults.extend(self.updates(&name, supplier, command, give));
            faults.extend(self.updates(&name, getter, getting, get));

            if !self.system.as_rcheck {
                let selects = self.selects(getter, getting, supplier);
                let meet = all(&[self.at(supplier, command), self.at(getter, getting), selects]);
                faults.extend(self.data(&meet, supplier, command));
                faults.extend(self.data(&meet, getter, getting));
            }
        }

        faults
    }

    /// Returns, for each message variable, the condition that `when` holds and the command sends a value
    /// outside its range.
    pub(super) fn data(&self, when: &str, id: InstanceId, command: &Command) -> Vec<String> {
        let one = |(variable, term): &(MessageId, Expr)| {
            self.out_of_range(when, View::of(id), term, self.system.messages[*variable].ty)
        };
        command.data.iter().filter_map(one).collect()
    }

    /// Like [`Writer::data`], for the locals that the command assigns.
    pub(super) fn updates(
        &self,
        when: &str,
        id: InstanceId,
        command: &Command,
        view: View<'_>,
    ) -> Vec<String> {
        let locals = &self.system.agent_of(id).locals;
        let one = |(local, term): &(LocalId, Expr)| self.out_of_range(when, view, term, locals[*local].ty);
        command.update.iter().filter_map(one).collect()
    }

    fn relabels(&self, when: &str, of: InstanceId, property: PropertyId) -> Option<String> {
        let term = self.system.agent_of(of).relabels.get(property)?.as_ref()?;
        self.out_of_range(when, View::of(of), term, self.system.properties[property].ty)
    }

    /// Returns the condition that `when` holds and a value is outside the range of its type; `None` if it
    /// cannot be.
    fn out_of_range(&self, when: &str, view: View<'_>, term: &Expr, ty: Type) -> Option<String> {
        let Type::Range(..) = ty else { return None };
        let bounds = self.bounds(ty);
        if let Term::Constant(value) = term
            && bounds.0 <= *value
            && *value <= bounds.1
        {
            return None;
        }
        Some(format!("({when} & !{})", within(&self.number(view, term), bounds)))
    }
}
