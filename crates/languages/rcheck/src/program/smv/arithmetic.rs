//! Checks that NuSMV computes every term of a system and its properties exactly.
//!
//! NuSMV wraps silently at 32 bits, and aborts on a divisor that may be 0. Interval analysis excludes both for every
//! intermediate result.

use paramcheck_program::expression::bounds::{BOOLEAN, Bounds, hull, is_within};

use super::{NotWritten, Writer};
use crate::syntax::model::{
    Action, Arithmetic, Atom, Expr, InstanceId, LocalId, MessageAtom, MessageId, Observation, PropertyId,
    Proposition, Spec, StateAtom, Term,
};

/// The integers of NuSMV. The minimum is excluded because it has no literal.
const INTEGERS: Bounds = (-(i32::MAX as i64), i32::MAX as i64);

/// The bounds of a channel, an instance or a location. They are never operands of arithmetic.
const IDENTIFIERS: Bounds = (0, i32::MAX as i64);

/// The bounds of a value that is missing, which the translation writes as 0.
const MISSING: Bounds = (0, 0);

/// Checks the terms of the system and of `specs`. Every local must have a range.
pub(super) fn check(writer: &Writer<'_>, specs: &[(usize, &Spec)]) -> Result<(), NotWritten> {
    let analysis = Analysis { writer };
    // The checks for runtime errors mention the range of every variable that is sent.
    for variable in writer.system.messages.indices() {
        analysis.message(variable)?;
    }
    for variable in writer.system.properties.indices() {
        analysis.property(variable)?;
    }
    for id in writer.system.instances.indices() {
        for term in analysis.terms(id) {
            estimate(term, &|atom| analysis.atom(id, atom))?;
        }
    }

    for (_, spec) in specs {
        for proposition in spec.formula.atoms() {
            if let Proposition::State(term) = proposition {
                estimate(term, &|atom| Ok(analysis.state_atom(atom)))?;
            }
        }
        for observation in &spec.observations {
            analysis.check_observation(observation)?;
        }
    }
    Ok(())
}

/// The bounds of atoms. The translation replaces a message or property variable by the term that defines it.
struct Analysis<'a> {
    writer: &'a Writer<'a>,
}

impl<'a> Analysis<'a> {
    /// Lists all terms of an instance.
    fn terms(&self, id: InstanceId) -> Vec<&'a Expr> {
        let system = self.writer.system;
        let agent = system.agent_of(id);
        let mut terms = vec![&agent.init, &system.instances[id].init, &agent.receive_guard];
        terms.extend(agent.relabels.iter().flatten());
        for command in &agent.commands {
            terms.push(&command.guard);
            terms.extend(command.values());
            match &command.action {
                Action::Send { channel, to } => terms.extend([channel, to]),
                Action::Receive { channel } => terms.push(channel),
                Action::GetFrom(term) | Action::GetBy(term) => terms.push(term),
                Action::Supply { .. } => {}
            }
        }
        terms
    }

    fn atom(&self, id: InstanceId, atom: Atom) -> Result<Bounds, NotWritten> {
        match atom {
            Atom::Local(local) => Ok(self.local(id, local)),
            Atom::Message(variable) => self.message(variable),
            Atom::Property(variable) => self.property(variable),
            Atom::Channel | Atom::Myself => Ok(IDENTIFIERS),
        }
    }

    fn state_atom(&self, atom: StateAtom) -> Bounds {
        match atom {
            StateAtom::Local(id, local) => self.local(id, local),
            StateAtom::Location(id) => (0, self.writer.system.agent_of(id).locations as i64),
            StateAtom::Label(..) | StateAtom::Progress => BOOLEAN,
        }
    }

    fn message_atom(&self, atom: MessageAtom) -> Result<Bounds, NotWritten> {
        match atom {
            MessageAtom::Message(variable) => self.message(variable),
            MessageAtom::SupplierProperty(variable) | MessageAtom::Property(variable) => {
                self.property(variable)
            }
            MessageAtom::PointToPoint => Ok(BOOLEAN),
            MessageAtom::Channel
            | MessageAtom::Sender
            | MessageAtom::Supplier
            | MessageAtom::Getter
            | MessageAtom::Producer
            | MessageAtom::Initiator => Ok(IDENTIFIERS),
        }
    }

    /// Bounds a local by the values with which it is declared to NuSMV.
    fn local(&self, id: InstanceId, local: LocalId) -> Bounds {
        if let Some(values) = self.writer.values.of(id, local)
            && let (Some(least), Some(greatest)) = (values.first(), values.last())
        {
            return (*least, *greatest);
        }
        self.writer.bounds(self.writer.system.agent_of(id).locals[local].ty)
    }

    /// Bounds all values that are sent in a message variable.
    fn message(&self, variable: MessageId) -> Result<Bounds, NotWritten> {
        let system = self.writer.system;
        let mut bounds = declared(system.bounds(system.messages[variable].ty))?;
        for id in system.instances.indices() {
            let data = system.agent_of(id).commands.iter().flat_map(|command| &command.data);
            for (_, term) in data.filter(|(sent, _)| *sent == variable) {
                bounds = hull(bounds, self.definition(id, term)?);
            }
        }
        Ok(bounds)
    }

    /// Bounds a property variable. An observation also ranges over its whole type.
    fn property(&self, variable: PropertyId) -> Result<Bounds, NotWritten> {
        let system = self.writer.system;
        let mut bounds = declared(system.bounds(system.properties[variable].ty))?;
        for id in system.instances.indices() {
            if let Some(Some(term)) = system.agent_of(id).relabels.get(variable) {
                bounds = hull(bounds, self.definition(id, term)?);
            }
        }
        Ok(bounds)
    }

    /// Bounds the term that gives a message or property variable its value. It can read no other such variable.
    fn definition(&self, id: InstanceId, term: &Expr) -> Result<Bounds, NotWritten> {
        estimate(term, &|atom| match atom {
            Atom::Message(_) | Atom::Property(_) => Ok(MISSING),
            other => self.atom(id, other),
        })
    }

    /// Checks the terms of an observation. The recursion is bounded by the height of observations.
    fn check_observation(&self, observation: &Observation) -> Result<(), NotWritten> {
        match observation {
            Observation::Truth(_) => Ok(()),
            Observation::Atom(term) => estimate(term, &|atom| self.message_atom(atom)).map(drop),
            Observation::Not(inner) | Observation::Addressed { body: inner, .. } => {
                self.check_observation(inner)
            }
            Observation::All(parts) | Observation::Any(parts) => {
                parts.iter().try_for_each(|part| self.check_observation(part))
            }
            Observation::Iff(left, right) => {
                self.check_observation(left)?;
                self.check_observation(right)
            }
        }
    }
}

/// Checks the range of a type, if it has one, and adds the value that is written for a missing variable.
fn declared(range: Option<Bounds>) -> Result<Bounds, NotWritten> {
    fitting(hull(range.unwrap_or(MISSING), MISSING))
}

/// Returns `bounds` if NuSMV has all those numbers.
fn fitting(bounds: Bounds) -> Result<Bounds, NotWritten> {
    if is_within(bounds, INTEGERS) { Ok(bounds) } else { Err(NotWritten::Overflow) }
}

/// Bounds a term, and checks it and all its parts. The recursion is bounded by the height of terms.
fn estimate<A: Copy>(
    term: &Term<A>,
    atom: &dyn Fn(A) -> Result<Bounds, NotWritten>,
) -> Result<Bounds, NotWritten> {
    let bounds = match term {
        Term::Constant(value) => (*value, *value),
        Term::Atom(one) => atom(*one)?,
        Term::Negative(inner) => {
            let (least, greatest) = estimate(inner, atom)?;
            (-greatest, -least)
        }
        Term::Compute(operation, left, right) => {
            apply(*operation, estimate(left, atom)?, estimate(right, atom)?)?
        }
        Term::Not(inner) => {
            estimate(inner, atom)?;
            BOOLEAN
        }
        Term::All(parts) | Term::Any(parts) => {
            for part in parts {
                estimate(part, atom)?;
            }
            BOOLEAN
        }
        Term::Implies(left, right) | Term::Iff(left, right) | Term::Compare(_, left, right) => {
            estimate(left, atom)?;
            estimate(right, atom)?;
            BOOLEAN
        }
    };
    fitting(bounds)
}

/// Bounds the result of an operation. The operands have 32 bits, so nothing here overflows.
fn apply(operation: Arithmetic, left: Bounds, right: Bounds) -> Result<Bounds, NotWritten> {
    if operation == Arithmetic::Divide && is_within((0, 0), right) {
        return Err(NotWritten::Division);
    }

    // With one operand fixed, the result is monotonic in the other.
    let corner = |left: i64, right: i64| {
        let value = match operation {
            Arithmetic::Add => left + right,
            Arithmetic::Subtract => left - right,
            Arithmetic::Multiply => left * right,
            Arithmetic::Divide => left / right,
        };
        (value, value)
    };
    let edge = |left| hull(corner(left, right.0), corner(left, right.1));
    Ok(hull(edge(left.0), edge(left.1)))
}
