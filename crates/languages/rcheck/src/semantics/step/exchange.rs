//! Point-to-point communication: decides whether a supplier and a getter can exchange data, and if not, why.

use super::{Executed, Fault, Message, Now, State, Step, View, lacks};
use crate::syntax::model::{Action, Command, InstanceId, MessageId, System};

/// The reason why a `SUPPLY` does not serve a `GET`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotServed {
    /// The getter names another instance, or the supplier does not satisfy the getter's condition.
    NotAddressed,
    /// The supplier serves only getters that name it.
    NotNamed,
    /// One side reads this message variable, and the other does not send it.
    Lacks(MessageId),
    /// The precondition of this instance's command does not hold.
    Condition(InstanceId),
    /// This instance would send or assign a value that is out of range. This occurs only with
    /// [`System::as_rcheck`].
    OutOfRange(InstanceId),
}

/// A `SUPPLY` and a `GET` at the current locations of two instances.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exchange {
    /// The `SUPPLY` command.
    pub supplier: Executed,
    /// The `GET` command.
    pub getter: Executed,
    /// The resulting step, or the reason why there is none.
    pub step: Result<Step, NotServed>,
}

/// Returns all exchanges with `supplier` as the supplier, including the disabled ones.
///
/// # Errors
/// A runtime error occurs.
pub fn exchanges(system: &System, state: &State, supplier: InstanceId) -> Result<Vec<Exchange>, Fault> {
    let now = Now { system, state };
    let mut all = Vec::new();
    for (position, command) in now.commands(supplier) {
        let Action::Supply { is_myself } = &command.action else { continue };
        for getter in system.instances.indices().filter(|getter| *getter != supplier) {
            for (other, getting) in now.commands(getter).filter(|(_, command)| command.action.gets()) {
                let step =
                    now.exchange([(supplier, position, command), (getter, other, getting)], *is_myself)?;
                all.push(Exchange { supplier: (supplier, position), getter: (getter, other), step });
            }
        }
    }
    Ok(all)
}

impl Now<'_> {
    /// Computes the step in which a supplier and a getter exchange data, or the reason why they cannot.
    fn exchange(
        self,
        [(supplier, position, command), (getter, other, getting)]: [(InstanceId, usize, &Command); 2],
        is_myself: bool,
    ) -> Result<Result<Step, NotServed>, Fault> {
        let meets = match &getting.action {
            Action::GetFrom(provider) => {
                let provider = self.view(getter, &[]).value(provider);
                provider.map_err(|reason| self.fault(getter, getting, reason))?
                    == i64::from(supplier.number())
            }
            Action::GetBy(condition) if !is_myself => {
                let addressed = Some((supplier, self.locals(supplier)));
                let view = View { addressed, ..self.view(getter, &[]) };
                view.value(condition).map_err(|reason| self.fault(getter, getting, reason))? != 0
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

        for (id, received, command) in [(supplier, &reply, command), (getter, &data, getting)] {
            let view = self.view(id, received);
            if view.value(&command.guard).map_err(|reason| self.fault(id, command, reason))? == 0 {
                return Ok(Err(NotServed::Condition(id)));
            }
            if view.update_disables(command) {
                return Ok(Err(NotServed::OutOfRange(id)));
            }
        }

        let mut target = self.state.clone();
        self.execute(&mut target, (supplier, position), &reply)?;
        self.execute(&mut target, (getter, other), &data)?;
        let producer = (supplier, position);
        let receivers = vec![(getter, other)];
        Ok(Ok(Step { message: Message { producer, receivers, channel: None, data, reply }, target }))
    }
}
