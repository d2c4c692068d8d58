//! Evaluates observations on messages.

use itertools::Itertools;
use paramcheck_base::index::Idx;

use super::evaluate::{NoValue, evaluate};
use super::step::{Message, State, property};
use crate::syntax::model::{Action, Atom, Expr, MessageAtom, Observation, PropertyId, System, Term};

/// The maximum number of valuations of the property variables that a quantifier enumerates.
pub(crate) const MAX_ASSIGNMENTS: u64 = 1_000_000;

/// The context in which an observation is evaluated.
#[derive(Clone, Copy)]
pub(crate) struct Environment<'a> {
    /// The system.
    pub system: &'a System,
    /// The state in which the message is sent.
    pub state: &'a State,
    /// The message.
    pub message: &'a Message,
}

impl<'a> Environment<'a> {
    /// Whether the message satisfies `observation`.
    ///
    /// # Errors
    /// A runtime error occurs, or the property variables have too many valuations.
    pub(crate) fn satisfies(self, observation: &Observation) -> Result<bool, NoValue> {
        self.holds(observation, None)
    }

    /// Evaluates `observation`. Inside a quantifier, `properties` contains the values of the property
    /// variables.
    fn holds(self, observation: &Observation, properties: Option<&[Option<i64>]>) -> Result<bool, NoValue> {
        Ok(match observation {
            Observation::Truth(truth) => *truth,
            Observation::Not(inner) => !self.holds(inner, properties)?,
            Observation::All(all) => {
                for operand in all {
                    if !self.holds(operand, properties)? {
                        return Ok(false);
                    }
                }
                true
            }
            Observation::Any(all) => {
                for operand in all {
                    if self.holds(operand, properties)? {
                        return Ok(true);
                    }
                }
                false
            }
            Observation::Iff(left, right) => {
                self.holds(left, properties)? == self.holds(right, properties)?
            }
            Observation::Atom(term) => self.atom(term, properties)?,
            Observation::Addressed { is_universal, body } => self.addressed(*is_universal, body)?,
        })
    }

    /// Evaluates an atom. It is false if the message lacks any value that it mentions, even if that value
    /// would not affect the result.
    fn atom(self, term: &Term<MessageAtom>, properties: Option<&[Option<i64>]>) -> Result<bool, NoValue> {
        let mut is_lacking = false;
        term.atoms(&mut |atom| {
            is_lacking |= matches!(self.value(atom, properties), Err(NoValue::Missing));
        });
        if is_lacking {
            return Ok(false);
        }
        Ok(evaluate(term, &mut |atom| self.value(atom, properties))? != 0)
    }

    fn value(self, atom: MessageAtom, properties: Option<&[Option<i64>]>) -> Result<i64, NoValue> {
        let message = self.message;
        let is_point_to_point = message.channel.is_none();
        let producer = i64::from(message.producer.0.number());
        let getter = if is_point_to_point { message.receivers.first() } else { None };
        let getter = getter.map(|(getter, _)| i64::from(getter.number()));
        let found = match atom {
            MessageAtom::Channel => message.channel,
            MessageAtom::Sender => (!is_point_to_point).then_some(producer),
            MessageAtom::Supplier => is_point_to_point.then_some(producer),
            MessageAtom::Getter => getter,
            MessageAtom::Producer => Some(producer),
            MessageAtom::Initiator if is_point_to_point => getter,
            MessageAtom::Initiator => Some(producer),
            MessageAtom::PointToPoint => Some(i64::from(is_point_to_point)),
            MessageAtom::Message(id) => message.data.get(id.index()).copied().flatten(),
            MessageAtom::SupplierProperty(id) if is_point_to_point => return self.of_supplier(id),
            MessageAtom::SupplierProperty(_) => None,
            MessageAtom::Property(id) => properties.and_then(|all| all.get(id.index()).copied().flatten()),
        };
        found.ok_or(NoValue::Missing)
    }

    /// Returns the value of a property variable of the supplier.
    fn of_supplier(self, id: PropertyId) -> Result<i64, NoValue> {
        let supplier = self.message.producer.0;
        property(self.system, supplier, self.locals(), id)
    }

    /// Returns the locals of the producer.
    fn locals(self) -> &'a [i64] {
        &self.state.locals[self.message.producer.0.index()]
    }

    fn addressed(self, is_universal: bool, body: &Observation) -> Result<bool, NoValue> {
        let count = self.system.properties.len();
        if self.message.channel.is_none() {
            let mut actual = Vec::with_capacity(count);
            for id in self.system.properties.indices() {
                actual.push(match self.of_supplier(id) {
                    Ok(value) => Some(value),
                    Err(NoValue::Missing) => None,
                    Err(other) => return Err(other),
                });
            }
            return self.holds(body, Some(&actual));
        }
        let Some(to) = self.send_guard() else { return Ok(is_universal) };
        // Variables that neither the send guard nor the body mentions are irrelevant, and are not enumerated.
        let mentioned = [to.properties(), body.properties()].concat();
        let mut ranges = Vec::new();
        let mut size = 1_u64;
        // The first variable varies fastest.
        for id in self.system.properties.indices().rev().filter(|id| mentioned.contains(id)) {
            let (low, high) = self.system.bounds(self.system.properties[id].ty).ok_or(NoValue::TooMany)?;
            size = size.saturating_mul(low.abs_diff(high).saturating_add(1));
            ranges.push((low..=high).map(move |value| (id, value)));
        }
        if size > MAX_ASSIGNMENTS {
            return Err(NoValue::TooMany);
        }
        let mut values = vec![None; count];
        for assignment in ranges.into_iter().multi_cartesian_product() {
            for (id, value) in assignment {
                values[id.index()] = Some(value);
            }
            if self.addresses(to, &values)? && self.holds(body, Some(&values))? != is_universal {
                return Ok(!is_universal);
            }
        }
        Ok(is_universal)
    }

    fn send_guard(self) -> Option<&'a Expr> {
        let (producer, command) = self.message.producer;
        match &self.system.agent_of(producer).commands.get(command)?.action {
            Action::Send { to, .. } => Some(to),
            _ => None,
        }
    }

    /// Whether the send guard `to` holds for these values of the property variables.
    fn addresses(self, to: &Expr, values: &[Option<i64>]) -> Result<bool, NoValue> {
        let value = evaluate(to, &mut |atom| match atom {
            Atom::Local(local) => self.locals().get(local.index()).copied().ok_or(NoValue::Missing),
            Atom::Message(id) => self.message.data.get(id.index()).copied().flatten().ok_or(NoValue::Missing),
            Atom::Channel => self.message.channel.ok_or(NoValue::Missing),
            Atom::Myself => Ok(i64::from(self.message.producer.0.number())),
            Atom::Property(id) => values.get(id.index()).copied().flatten().ok_or(NoValue::Missing),
        });
        Ok(value? != 0)
    }
}
