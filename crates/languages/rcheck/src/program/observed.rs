//! Compiles observations separately for each command that sends or supplies, so that the sender and the
//! message variables are known.
//!
//! The result is code over the fields of the source state, the getter, and the quantifiers over the
//! addressees of a send guard. A quantifier is then expanded over all values of the property variables.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::expression::Expression;
use rustc_hash::FxHashSet;

use super::code::{ANY, Bounds, Code, compile};
use super::machine::{FieldId, Machine, Unit, number, property};
use crate::semantics::observe::MAX_ASSIGNMENTS;
use crate::syntax::model::{
    Action, Atom, Command, Expr, InstanceId, MessageAtom, MessageId, Observation, PropertyId, System, Term,
};

paramcheck_base::define_index! {
    /// A quantifier over property variables, among those of an [`Observer`].
    pub(super) struct AddressedId;
}

/// The position of a part of an observation.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Scope {
    /// Outside all quantifiers.
    Message,
    /// Within a quantifier over property variables.
    Addressed,
}

/// The values of a property variable.
#[derive(Clone, Copy, Debug)]
pub(super) struct PropertyRange {
    pub(super) property: PropertyId,
    pub(super) low: i64,
    pub(super) high: i64,
}

/// An input of an observation.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Seen {
    /// A field of the state.
    Field(FieldId),
    Getter,
    /// A property variable, within a quantifier over them.
    Property(PropertyId),
    /// The value of a quantifier over the addressees.
    Addressed(AddressedId),
}

/// A universal or existential quantifier over the addressees of a send guard.
#[derive(Debug)]
pub(super) struct Addressed {
    pub(super) is_universal: bool,
    pub(super) to: Code<Seen>,
    pub(super) body: Code<Seen>,
    /// The ranges of the relevant property variables; `None` if there are too many combinations.
    pub(super) ranges: Option<Vec<PropertyRange>>,
}

/// The compiler for observations. It holds their quantifiers.
#[derive(Debug, Default)]
pub(super) struct Observer {
    pub(super) addressed: IndexVec<AddressedId, Addressed>,
}

/// A command that sends or supplies.
#[derive(Clone, Copy)]
pub(super) struct Producer<'a> {
    pub(super) system: &'a System,
    pub(super) machine: &'a Machine,
    pub(super) instance: InstanceId,
    pub(super) command: &'a Command,
}

impl Producer<'_> {
    fn unit(self) -> Unit {
        self.machine.units[self.instance]
    }

    fn is_send(self) -> bool {
        matches!(self.command.action, Action::Send { .. })
    }

    fn bounds(self) -> impl Fn(Seen) -> Bounds {
        move |seen| match seen {
            Seen::Field(field) => self.machine.bounds[field],
            Seen::Getter => (0, number(self.machine.units.len())),
            Seen::Property(_) => ANY,
            Seen::Addressed(_) => (0, 1),
        }
    }

    /// Compiles an expression over the producer's locals and message. In a send guard, it may also read the
    /// property variables of an addressee.
    fn own(self, expr: &Expr) -> Code<Seen> {
        compile(expr, &|atom| match atom {
            Atom::Local(at) => Code::Atom(Seen::Field(self.unit().local(*at))),
            Atom::Myself => Code::Constant(number(self.instance.index())),
            Atom::Message(id) => self.data(*id).unwrap_or(Code::Nothing),
            Atom::Channel => self.channel().unwrap_or(Code::Nothing),
            Atom::Property(id) => Code::Atom(Seen::Property(*id)),
        })
    }

    /// Compiles the value that the command sends in a message variable, if any.
    fn data(self, id: MessageId) -> Option<Code<Seen>> {
        // If a message variable is assigned twice, the last value counts.
        self.command.data.iter().rfind(|(to, _)| *to == id).map(|(_, value)| self.own(value))
    }

    fn channel(self) -> Option<Code<Seen>> {
        match &self.command.action {
            Action::Send { channel, .. } => Some(self.own(channel)),
            _ => None,
        }
    }

    /// Its property variable.
    fn property(self, id: PropertyId) -> Option<Code<Seen>> {
        let agent = self.system.agent_of(self.instance);
        let myself = Code::Constant(number(self.instance.index()));
        property(self.system, agent, id, &|at| Seen::Field(self.unit().local(at)), &myself, &self.bounds())
    }

    /// Compiles an atom; `None` if the message lacks it.
    fn atom(self, atom: MessageAtom, scope: Scope) -> Option<Code<Seen>> {
        let producer = Code::Constant(number(self.instance.index()));
        let is_send = self.is_send();
        let is_addressed = scope == Scope::Addressed;
        match atom {
            MessageAtom::Channel => self.channel(),
            MessageAtom::Sender => is_send.then_some(producer),
            MessageAtom::Supplier => (!is_send).then_some(producer),
            MessageAtom::Getter => (!is_send).then_some(Code::Atom(Seen::Getter)),
            MessageAtom::Producer => Some(producer),
            MessageAtom::Initiator => Some(if is_send { producer } else { Code::Atom(Seen::Getter) }),
            MessageAtom::PointToPoint => Some(Code::Constant(i64::from(!is_send))),
            MessageAtom::Message(id) => self.data(id),
            MessageAtom::SupplierProperty(_) if is_send => None,
            MessageAtom::SupplierProperty(id) => self.property(id),
            MessageAtom::Property(id) if is_send => is_addressed.then_some(Code::Atom(Seen::Property(id))),
            MessageAtom::Property(id) if is_addressed => self.property(id),
            MessageAtom::Property(_) => None,
        }
    }
}

impl Observer {
    /// Compiles an observation of the message that `producer` sends.
    pub(super) fn code(
        &mut self,
        producer: Producer<'_>,
        observation: &Observation,
        scope: Scope,
    ) -> Code<Seen> {
        match observation {
            Observation::Truth(truth) => Code::Constant(i64::from(*truth)),
            Observation::Not(inner) => self.code(producer, inner, scope).negated(),
            Observation::All(all) => {
                let parts: Vec<_> = all.iter().map(|part| self.code(producer, part, scope)).collect();
                Code::all(parts)
            }
            Observation::Any(all) => {
                let parts: Vec<_> = all.iter().map(|part| self.code(producer, part, scope)).collect();
                Code::any(parts)
            }
            Observation::Iff(left, right) => {
                let [left, right] = [left, right].map(|operand| self.code(producer, operand, scope));
                Code::same(left, right)
            }
            Observation::Atom(term) => atom(producer, term, scope),
            Observation::Addressed { is_universal, body } => {
                let body = self.code(producer, body, Scope::Addressed);
                self.addressed(producer, *is_universal, body)
            }
        }
    }

    fn addressed(&mut self, producer: Producer<'_>, is_universal: bool, body: Code<Seen>) -> Code<Seen> {
        // In a point-to-point exchange, the body refers to the supplier's actual values.
        let Action::Send { to, .. } = &producer.command.action else { return body };
        let to = producer.own(to);
        if to == Code::Constant(0) {
            return Code::Constant(i64::from(is_universal));
        }
        let mut mentioned = vec![false; producer.system.properties.len()];
        for code in [&to, &body] {
            code.atoms(&mut |seen| {
                if let Seen::Property(id) = seen {
                    mentioned[id.index()] = true;
                }
            });
        }

        let mut ranges = Some(Vec::new());
        let mut size: u64 = 1;
        for (id, variable) in producer.system.properties.enumerate().filter(|(id, _)| mentioned[id.index()]) {
            match (producer.system.bounds(variable.ty), &mut ranges) {
                (Some((low, high)), Some(ranges)) => {
                    size = size.saturating_mul(low.abs_diff(high).saturating_add(1));
                    ranges.push(PropertyRange { property: id, low, high });
                }
                _ => ranges = None,
            }
        }
        let ranges = if size <= MAX_ASSIGNMENTS { ranges } else { None };
        let id = self.addressed.push(Addressed { is_universal, to, body, ranges });
        Code::Atom(Seen::Addressed(id))
    }
}

/// The translation of the observations of one message to conditions on slots.
pub(super) struct Expansion<'a> {
    pub(super) observer: &'a Observer,
    pub(super) getter: Option<InstanceId>,
    pub(super) fields: &'a IndexVec<FieldId, Expression>,
    /// The expansions of the quantifiers so far.
    pub(super) addressed: IndexVec<AddressedId, Expression>,
}

impl Expansion<'_> {
    /// Translates an observation. The result has no value where the observation has none.
    pub(super) fn condition(mut self, code: &Code<Seen>, budget: &Budget) -> Result<Expression, Stop> {
        // Inner quantifiers come first.
        for addressed in &self.observer.addressed {
            let expanded = self.quantifier(addressed, budget)?;
            self.addressed.push(expanded);
        }
        Ok(self.instance(code, &[]))
    }

    /// Translates a part of an observation, where property variables have these values.
    fn instance(&self, code: &Code<Seen>, properties: &[i64]) -> Expression {
        let constant = |value: Option<i64>| value.map_or(Expression::Nothing, Expression::Constant);
        code.substituted(&mut |&seen| match seen {
            Seen::Field(field) => self.fields[field].clone(),
            Seen::Getter => constant(self.getter.map(|getter| number(getter.index()))),
            Seen::Property(id) => constant(properties.get(id.index()).copied()),
            Seen::Addressed(at) => self.addressed[at].clone(),
        })
    }

    /// Expands a quantifier over all values of the property variables, the first one fastest.
    fn quantifier(&self, addressed: &Addressed, budget: &Budget) -> Result<Expression, Stop> {
        let Some(ranges) = &addressed.ranges else { return Ok(Expression::Nothing) };
        let mut values = Vec::new();
        for range in ranges {
            values.resize(range.property.index() + 1, range.low);
        }

        // A witness is an addressee that satisfies an existential body, or violates a universal one.
        let signed =
            |condition: Expression| if addressed.is_universal { condition.negated() } else { condition };
        let mut witnesses = Vec::new();
        let mut seen = FxHashSet::default();
        let mut pace = budget.pace();
        while witnesses.last() != Some(&Expression::TRUE) {
            pace()?;
            let witness = Expression::all([
                self.instance(&addressed.to, &values),
                signed(self.instance(&addressed.body, &values)),
            ]);
            if seen.insert(witness.clone()) {
                witnesses.push(witness);
            }

            let Some(next) = ranges.iter().position(|range| values[range.property.index()] < range.high)
            else {
                break;
            };
            values[ranges[next].property.index()] += 1;
            for range in &ranges[..next] {
                values[range.property.index()] = range.low;
            }
        }
        Ok(signed(Expression::any(witnesses)))
    }
}

/// Compiles an atomic observation, which is false if the message lacks a value that it mentions.
fn atom(producer: Producer<'_>, term: &Term<MessageAtom>, scope: Scope) -> Code<Seen> {
    let mut is_lacking = false;
    term.atoms(&mut |atom| is_lacking |= producer.atom(atom, scope).is_none());
    if is_lacking {
        return Code::Constant(0);
    }
    compile(term, &|atom| producer.atom(*atom, scope).unwrap_or(Code::Nothing))
}
