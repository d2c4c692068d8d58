//! Point to point: whether a supplier and a getter can exchange their data, and why not.

use super::{Executed, Fault, Message, Now, State, Step, View, lacks};
use crate::model::{Action, Command, InstanceId, MessageId, System};

/// Why a `SUPPLY` does not serve a `GET`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotServed {
    /// The getter names another instance, or asks for properties that the supplier has not.
    NotAddressed,
    /// It serves only those who name it.
    NotNamed,
    /// One of them needs this message variable, and the other does not send it.
    Lacks(MessageId),
    /// The condition of this instance's command does not hold.
    Condition(InstanceId),
    /// This instance would send or assign a value outside its range; only with [`System::as_rcheck`].
    OutOfRange(InstanceId),
}

/// A `SUPPLY` and a `GET` at whose locations two instances are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exchange {
    /// Who would supply.
    pub supplier: Executed,
    /// Who would get.
    pub getter: Executed,
    /// Their step.
    pub step: Result<Step, NotServed>,
}

/// All exchanges in which an instance would supply, possible or not.
///
/// # Errors
/// An error of the model.
pub fn exchanges(system: &System, state: &State, supplier: InstanceId) -> Result<Vec<Exchange>, Fault> {
    let now = Now { system, state };
    let mut all = Vec::new();
    for (position, command) in now.commands(supplier) {
        let Action::Supply { is_myself } = &command.action else { continue };
        for getter in system.instances.indices().filter(|getter| *getter != supplier) {
            for (other, getting) in now.commands(getter).filter(|(_, one)| one.action.gets()) {
                let step =
                    now.exchange([(supplier, position, command), (getter, other, getting)], *is_myself)?;
                all.push(Exchange { supplier: (supplier, position), getter: (getter, other), step });
            }
        }
    }
    Ok(all)
}

impl Now<'_> {
    /// The step in which a supplier and a getter exchange their data, if they can.
    fn exchange(
        self,
        [(supplier, position, command), (getter, other, getting)]: [(InstanceId, usize, &Command); 2],
        is_myself: bool,
    ) -> Result<Result<Step, NotServed>, Fault> {
        let meets = match &getting.action {
            Action::GetFrom(whom) => {
                let whom = self.view(getter, &[]).value(whom);
                whom.map_err(|why| self.fault(getter, getting, why))? == i64::from(supplier.number())
            }
            Action::GetBy(condition) if !is_myself => {
                let addressed = Some((supplier, self.locals(supplier)));
                let view = View { addressed, ..self.view(getter, &[]) };
                view.value(condition).map_err(|why| self.fault(getter, getting, why))? != 0
            }
            _ => return Ok(Err(NotServed::NotNamed)),
        };
        if !meets {
            return Ok(Err(NotServed::NotAddressed));
        }
        for (id, command) in [(supplier, command), (getter, getting)] {
            if self.view(id, &[]).data_disables(command) {
                return Ok(Err(NotServed::OutOfRange(id)));
            }
        }
        let data = self.data(supplier, command)?;
        let reply = self.data(getter, getting)?;
        if let Some(variable) = lacks(command, &reply).or_else(|| lacks(getting, &data)) {
            return Ok(Err(NotServed::Lacks(variable)));
        }
        for (id, heard, command) in [(supplier, &reply, command), (getter, &data, getting)] {
            let view = self.view(id, heard);
            if view.value(&command.guard).map_err(|why| self.fault(id, command, why))? == 0 {
                return Ok(Err(NotServed::Condition(id)));
            }
            if view.update_disables(command) {
                return Ok(Err(NotServed::OutOfRange(id)));
            }
        }
        let mut target = self.state.clone();
        self.execute(&mut target, (supplier, position), &reply)?;
        self.execute(&mut target, (getter, other), &data)?;
        let (producer, receivers) = ((supplier, position), vec![(getter, other)]);
        Ok(Ok(Step { message: Message { producer, receivers, channel: None, data, reply }, target }))
    }
}
