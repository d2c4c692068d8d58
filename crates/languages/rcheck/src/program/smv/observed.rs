//! Observations of steps: the conditions on the source state under which a command's message satisfies them.

use itertools::Itertools;
use paramcheck_base::index::Idx;

use super::terms::{FALSE, TRUE, Terms, all, any, not};
use super::{MAX_CASES, NotWritten, View, Writer};
use crate::syntax::model::{
    Atom, Command, Expr, InstanceId, MessageAtom, Observation, PropertyId, Spec, Term,
};

/// The observations of the properties that are written.
pub(super) struct Observed<'a> {
    writer: &'a Writer<'a>,
    specs: &'a [(usize, &'a Spec)],
}

/// The message that a command produces.
#[derive(Clone, Copy)]
struct Message<'a> {
    producer: InstanceId,
    command: &'a Command,
    /// The send guard and the channel; `None` for a point-to-point exchange.
    on: Option<(&'a Expr, &'a str)>,
    /// The getter; `None` for a send on a channel.
    getter: Option<InstanceId>,
    /// The values of property variables within a quantifier over them, `None` where they are not mentioned.
    properties: Option<&'a [Option<i64>]>,
}

impl<'a> Observed<'a> {
    pub(super) fn new(writer: &'a Writer<'a>, specs: &'a [(usize, &'a Spec)]) -> Result<Self, NotWritten> {
        for observation in specs.iter().flat_map(|(_, spec)| &spec.observations) {
            // This bounds the number of cases for any send guard. A send guard mentions no `int`.
            if mentions(observation) {
                let bounds =
                    writer.system.properties.iter().filter_map(|declared| writer.system.bounds(declared.ty));
                let sizes = bounds.map(|(low, high)| low.abs_diff(high).saturating_add(1));
                if sizes.fold(1_u64, u64::saturating_mul) > MAX_CASES {
                    return Err(NotWritten::Cases);
                }
            }
        }
        Ok(Observed { writer, specs })
    }

    /// The bits after a command has sent on a channel.
    pub(super) fn of_send(
        &self,
        producer: InstanceId,
        command: &Command,
        to: &Expr,
        on: &str,
    ) -> Vec<String> {
        let message = Message { producer, command, on: Some((to, on)), getter: None, properties: None };
        self.bits(|observation| self.holds(message, observation))
    }

    /// The bits after a command has supplied.
    pub(super) fn of_exchange(
        &self,
        producer: InstanceId,
        command: &Command,
        getter: InstanceId,
    ) -> Vec<String> {
        let message = Message { producer, command, on: None, getter: Some(getter), properties: None };
        self.bits(|observation| self.holds(message, observation))
    }

    /// The bits after a stutter.
    pub(super) fn of_nothing(&self) -> Vec<String> {
        self.bits(|_| FALSE.to_owned())
    }

    fn bits(&self, holds: impl Fn(&Observation) -> String) -> Vec<String> {
        let mut bits = Vec::new();
        for (position, spec) in self.specs {
            for (number, observation) in spec.observations.iter().enumerate() {
                let bit = self.writer.names.observation(*position, number);
                bits.push(match holds(observation).as_str() {
                    TRUE => format!("next({bit})"),
                    FALSE => format!("!next({bit})"),
                    condition => format!("(next({bit}) <-> {condition})"),
                });
            }
        }
        bits
    }

    /// Returns the condition that `message` satisfies `observation`. The recursion is bounded by the height
    /// of observations.
    fn holds(&self, message: Message<'_>, observation: &Observation) -> String {
        let part = |observation: &Observation| self.holds(message, observation);
        match observation {
            Observation::Truth(truth) => if *truth { TRUE } else { FALSE }.to_owned(),
            Observation::Not(inner) => not(&part(inner)),
            Observation::All(parts) => all(&parts.iter().map(part).collect::<Vec<_>>()),
            Observation::Any(parts) => any(&parts.iter().map(part).collect::<Vec<_>>()),
            Observation::Iff(left, right) => format!("({} <-> {})", part(left), part(right)),
            Observation::Atom(term) => self.atom(message, term),
            Observation::Addressed { is_universal, body } => self.addressed(message, *is_universal, body),
        }
    }

    /// Translates an atomic observation, which is false if the message lacks a value that it mentions.
    fn atom(&self, message: Message<'_>, term: &Term<MessageAtom>) -> String {
        let mut is_lacking = false;
        term.atoms(&mut |atom| is_lacking |= self.value(message, atom).is_none());
        if is_lacking {
            return FALSE.to_owned();
        }
        let number = |atom| self.value(message, atom).expect("no atom is missing");
        Terms { number: &number }.condition(term)
    }

    fn value(&self, message: Message<'_>, atom: MessageAtom) -> Option<String> {
        let producer = message.producer.number().to_string();
        let getter = || message.getter.map(|getter| getter.number().to_string());
        match atom {
            MessageAtom::Channel => message.on.map(|(_, on)| on.to_owned()),
            MessageAtom::Sender => message.on.map(|_| producer),
            MessageAtom::Supplier => message.getter.map(|_| producer),
            MessageAtom::Getter => getter(),
            MessageAtom::Producer => Some(producer),
            MessageAtom::Initiator => getter().or(Some(producer)),
            MessageAtom::PointToPoint => Some(u8::from(message.getter.is_some()).to_string()),
            MessageAtom::Message(id) => {
                let (_, term) = message.command.data.iter().find(|(variable, _)| *variable == id)?;
                Some(self.writer.number(View::of(message.producer), term))
            }
            MessageAtom::SupplierProperty(id) if message.getter.is_some() => self.of_producer(message, id),
            MessageAtom::SupplierProperty(_) => None,
            MessageAtom::Property(id) => match message.properties {
                Some(values) => values.get(id.index()).copied().flatten().map(|value| format!("({value})")),
                // In a point-to-point exchange, both quantifiers refer to the supplier.
                None if message.getter.is_some() => self.of_producer(message, id),
                None => None,
            },
        }
    }

    /// A property variable of the producer.
    fn of_producer(&self, message: Message<'_>, id: PropertyId) -> Option<String> {
        let term = self.writer.system.agent_of(message.producer).relabels.get(id)?.as_ref()?;
        Some(self.writer.number(View::of(message.producer), term))
    }

    /// Expands a quantifier over all values of the property variables that are mentioned.
    fn addressed(&self, message: Message<'_>, is_universal: bool, body: &Observation) -> String {
        let Some((to, _)) = message.on else { return self.holds(message, body) };
        let properties = &self.writer.system.properties;
        let mentioned = [to.properties(), body.properties()].concat();
        let values = properties.enumerate().map(|(id, declared)| {
            let bounds = mentioned.contains(&id).then(|| self.writer.bounds(declared.ty));
            bounds.map_or(vec![None], |(low, high)| (low..=high).map(Some).collect())
        });
        let case = |values: Vec<Option<i64>>| {
            let to = self.send_guard(message, to, &values);
            let body = self.holds(Message { properties: Some(&values), ..message }, body);
            if is_universal { any(&[not(&to), body]) } else { all(&[to, body]) }
        };
        let cases: Vec<String> = values.multi_cartesian_product().map(case).collect();
        if is_universal { all(&cases) } else { any(&cases) }
    }

    /// Whether the send guard holds of these values.
    fn send_guard(&self, message: Message<'_>, to: &Expr, values: &[Option<i64>]) -> String {
        let view = View {
            data: Some((message.producer, message.command)),
            channel: message.on.map(|(_, on)| on),
            ..View::of(message.producer)
        };
        let number = |atom| match atom {
            Atom::Property(id) => {
                let Some(value) = values[id.index()] else { unreachable!("mentioned variables have values") };
                format!("({value})")
            }
            atom => self.writer.atom(view, atom),
        };
        Terms { number: &number }.condition(to)
    }
}

/// Whether an observation quantifies over the addressees.
fn mentions(observation: &Observation) -> bool {
    match observation {
        Observation::Truth(_) | Observation::Atom(_) => false,
        Observation::Not(inner) => mentions(inner),
        Observation::All(parts) | Observation::Any(parts) => parts.iter().any(mentions),
        Observation::Iff(left, right) => mentions(left) || mentions(right),
        Observation::Addressed { .. } => true,
    }
}
