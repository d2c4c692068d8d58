//! Turns expressions and blocks into gates. A name may have an unknown value, so a step is encoded once for all its arguments.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::Stop;

use super::circuit::{Cases, Circuit, FALSE, TRUE, Wire, fixed, has, lifted};
use super::state::{Member, Unknown};
use crate::model::fields::FieldId;
use crate::model::node::{Binder, Choice, Node, Pattern, SLOTS, Statement, compare, compute};
use crate::model::types::{TypeRef, Value};
use crate::model::{Model, size_position};
use crate::tuning::obligations::MAX_GATES;

/// The effort of looking up one gate.
const GATE_EFFORT: usize = 2;

/// The maximum number of pairs of values in one computation.
const MAX_CASES: usize = 2_000;

/// An assignment that a step may make.
pub(super) struct Write {
    pub(super) field: FieldId,
    pub(super) is_taken: Wire,
    pub(super) operands: Vec<Cases>,
    pub(super) value: Cases,
}

/// The encoder of one step or one condition. Its methods take the `path`: the condition under which they are evaluated.
pub(super) struct Encoder<'e> {
    model: &'e Model<'e>,
    pub(super) circuit: &'e mut Circuit,
    state: &'e Unknown,
    /// The assignments that the expressions see.
    writes: &'e [Write],
    pub(super) names: Vec<Cases>,
    /// The condition under which there has been a runtime error.
    pub(super) fault: Wire,
    /// The limit that was reached, if any. The results are then incomplete.
    stopped: Result<(), Stop>,
}

impl<'e> Encoder<'e> {
    pub(super) fn new(
        model: &'e Model<'e>,
        circuit: &'e mut Circuit,
        state: &'e Unknown,
        writes: &'e [Write],
    ) -> Self {
        Encoder {
            model,
            circuit,
            state,
            writes,
            names: vec![Cases::new(); SLOTS],
            fault: FALSE,
            stopped: Ok(()),
        }
    }

    /// Counts the work so far.
    ///
    /// # Errors
    /// A limit has been reached, now or earlier.
    pub(super) fn check(&mut self) -> Result<(), Stop> {
        self.stopped = self
            .stopped
            .and(self.model.effort.spend(1 + GATE_EFFORT * std::mem::take(&mut self.circuit.lookups)));
        if self.circuit.gates.len() > MAX_GATES { Err(Stop::Work) } else { self.stopped }
    }

    fn fails(&mut self, path: Wire, condition: Wire) {
        let both = self.circuit.and(path, condition);
        self.fault = self.circuit.or(self.fault, both);
    }

    /// Returns the conjunction of some conditions.
    pub(super) fn all<'n>(&mut self, parts: impl IntoIterator<Item = &'n Node>, path: Wire) -> Wire {
        self.until(false, parts, path)
    }

    /// Returns the condition that no part has the `decisive` value. A part is evaluated only if no earlier one has it.
    fn until<'n>(&mut self, decisive: bool, parts: impl IntoIterator<Item = &'n Node>, path: Wire) -> Wire {
        let mut is_open = TRUE;
        for part in parts {
            if is_open == FALSE {
                break;
            }
            let path = self.circuit.and(path, is_open);
            let holds = self.test(part, path);
            is_open = self.circuit.and(is_open, if decisive { !holds } else { holds });
        }
        is_open
    }

    fn test(&mut self, node: &Node, path: Wire) -> Wire {
        self.circuit.lookups += 1;
        match node {
            Node::Not(inner) => !self.test(inner, path),
            Node::All(parts) => self.all(parts, path),
            Node::Any(parts) => !self.until(true, parts, path),
            Node::Compare(comparison, sides) => {
                let [left, right] = [self.value(&sides[0], path), self.value(&sides[1], path)];
                match comparison {
                    Comparison::Equal => self.circuit.equal(&left, &right),
                    Comparison::NotEqual => !self.circuit.equal(&left, &right),
                    _ => self.circuit.related(&left, &right, |left, right| compare(left, *comparison, right)),
                }
            }
            Node::Member(ty, sides) => {
                let [mask, value] = [self.value(&sides[0], path), self.value(&sides[1], path)];
                self.circuit.related(&mask, &value, |mask, value| {
                    self.model.is_member(*ty, &self.state.frame, mask, value)
                })
            }
            Node::Exists(binder) => {
                let mut exists = FALSE;
                self.bindings(binder, Repeats::Allowed, path, &mut |encoder, applies| {
                    exists = encoder.circuit.or(exists, applies);
                });
                exists
            }
            Node::Defined(defined) => self.test(&defined.condition, path),
            _ => has(&self.value(node, path), 1),
        }
    }

    fn value(&mut self, node: &Node, path: Wire) -> Cases {
        match node {
            Node::Constant(value) => fixed(*value),
            Node::Name(slot) => self.names[usize::from(*slot)].clone(),
            Node::Size(ty) => fixed(self.state.frame[size_position(*ty)].into()),
            Node::Fault => {
                self.fails(path, TRUE);
                fixed(0)
            }
            Node::Read(field, operands) => {
                let operands = self.operands(*field, operands, path);
                self.read(*field, &operands)
            }
            Node::Arithmetic(operator, sides) => {
                let [left, right] = [self.value(&sides[0], path), self.value(&sides[1], path)];
                if operator.divides() {
                    let is_invalid = self.circuit.passes(&right, |divisor| divisor <= 0);
                    self.fails(path, is_invalid);
                }
                self.combined(&left, &right, |left, right| compute(left, *operator, right).unwrap_or(0))
            }
            Node::If(parts) => {
                let test = self.test(&parts[0], path);
                let paths = [self.circuit.and(path, test), self.circuit.and(path, !test)];
                let [then, otherwise] = [self.value(&parts[1], paths[0]), self.value(&parts[2], paths[1])];
                self.circuit.either(test, &then, &otherwise)
            }
            Node::Sum(binder, summand) => {
                let mut total = fixed(0);
                self.bindings(binder, Repeats::Excluded, path, &mut |encoder, applies| {
                    let path = encoder.circuit.and(path, applies);
                    let summand = encoder.value(summand, path);
                    let summand = encoder.circuit.either(applies, &summand, &fixed(0));
                    total = encoder.combined(&total, &summand, Value::saturating_add);
                });
                total
            }
            _ => lifted(self.test(node, path)),
        }
    }

    /// Applies an `operation` to two values, unless they have too many cases.
    fn combined(&mut self, left: &Cases, right: &Cases, operation: impl Fn(Value, Value) -> Value) -> Cases {
        if left.len() * right.len() > MAX_CASES {
            self.stopped = self.stopped.and(Err(Stop::Work));
            return fixed(0);
        }
        self.circuit.combined(left, right, operation)
    }

    /// Returns a value, which has a runtime error unless it is in a type.
    fn checked(&mut self, node: &Node, ty: TypeRef, path: Wire) -> Cases {
        let value = self.value(node, path);
        if path != FALSE {
            let is_outside = self.circuit.passes(&value, |value| !self.model.types[ty].contains(value));
            self.fails(path, is_outside);
        }
        value
    }

    fn operands(&mut self, field: FieldId, operands: &[Node], path: Wire) -> Vec<Cases> {
        let types = &self.model.fields[field].operands;
        operands.iter().zip_eq(types).map(|(operand, ty)| self.checked(operand, *ty, path)).collect()
    }

    fn read(&mut self, field: FieldId, operands: &[Cases]) -> Cases {
        let mut value = Cases::new();
        if let Some(members) = self.state.members.get(&field) {
            let mut is_member = FALSE;
            for member in members {
                let is_same = self.circuit.same(member.is_present, &member.fields, operands);
                is_member = self.circuit.or(is_member, is_same);
            }
            value = lifted(is_member);
        } else {
            self.select(field, operands, &mut Vec::new(), TRUE, &mut value);
        }

        for write in self.writes.iter().filter(|write| write.field == field) {
            let is_same = self.circuit.same(write.is_taken, &write.operands, operands);
            value = self.circuit.either(is_same, &write.value, &value);
        }
        value
    }

    /// Adds the elements whose first operands are `known` to a `value`.
    fn select(
        &mut self,
        field: FieldId,
        operands: &[Cases],
        known: &mut Vec<Value>,
        applies: Wire,
        value: &mut Cases,
    ) {
        let Some(next) = operands.get(known.len()) else {
            for (own, has_it) in self.state.cell(self.model, field, known) {
                let both = self.circuit.and(applies, has_it);
                self.circuit.include(value, own, both);
            }
            return;
        };
        for &(operand, has_it) in next {
            let both = self.circuit.and(applies, has_it);
            known.push(operand);
            self.select(field, operands, known, both, value);
            known.pop();
        }
    }

    /// Calls `each` for all bindings, with the condition that the binding satisfies the conjuncts.
    pub(super) fn bindings(
        &mut self,
        binder: &Binder,
        repeats: Repeats,
        path: Wire,
        each: &mut dyn FnMut(&mut Self, Wire),
    ) {
        self.bind(&mut Binding { binder, repeats, path, each }, 0, TRUE);
    }

    fn bind(&mut self, binding: &mut Binding<'_, Self>, stage: usize, applies: Wire) {
        let binder = binding.binder;
        if applies == FALSE || self.check().is_err() {
            return;
        }
        let Some(current) = binder.stages.get(stage) else { return (binding.each)(self, applies) };

        let repeats = binding.repeats;
        let mut go_on = |encoder: &mut Self, applies: Wire| {
            let path = encoder.circuit.and(binding.path, applies);
            let passes = encoder.all(current.tests.iter().map(|test| &binder.conjuncts[*test]), path);
            let applies = encoder.circuit.and(applies, passes);
            encoder.bind(binding, stage + 1, applies);
        };
        match &current.choice {
            Choice::Nothing => go_on(self, applies),
            Choice::Value(name) => {
                for value in self.model.values(name.ty, &self.state.frame).iter() {
                    self.names[usize::from(name.slot)] = fixed(value);
                    go_on(self, applies);
                }
            }
            Choice::Member { set, pattern, .. } => {
                for member in self.members(*set, repeats) {
                    let mut applies = self.circuit.and(applies, member.is_present);
                    for (part, value) in pattern.iter().zip_eq(member.fields) {
                        let is_match = self.matches(*part, value);
                        applies = self.circuit.and(applies, is_match);
                    }
                    go_on(self, applies);
                }
            }
        }
    }

    fn matches(&mut self, pattern: Pattern, value: Cases) -> Wire {
        match pattern {
            Pattern::Binds(name) => {
                self.names[usize::from(name.slot)] = value;
                TRUE
            }
            Pattern::SameAs(slot) => self.circuit.equal(&value, &self.names[usize::from(slot)]),
            Pattern::Constant(constant) => has(&value, constant),
        }
    }

    /// Lists the possible members of a set after the assignments.
    fn members(&mut self, set: FieldId, repeats: Repeats) -> Vec<Member> {
        let mut members = self.state.members[&set].clone();
        let writes = self.writes.iter().filter(|write| write.field == set).collect_vec();
        for write in writes.iter().filter(|write| has(&write.value, 1) != FALSE) {
            members.push(Member { is_present: write.is_taken, fields: write.operands.clone() });
        }
        if writes.iter().any(|write| write.value != fixed(1)) {
            for member in &mut members {
                let stays = has(&self.read(set, &member.fields), 1);
                member.is_present = self.circuit.and(member.is_present, stays);
            }
        }

        if repeats == Repeats::Excluded {
            for position in (0..members.len()).rev() {
                let (earlier, [member, ..]) = members.split_at_mut(position) else {
                    unreachable!("it is there")
                };
                for other in earlier {
                    let is_repeated = self.circuit.same(other.is_present, &other.fields, &member.fields);
                    member.is_present = self.circuit.and(member.is_present, !is_repeated);
                }
            }
        }
        members
    }

    /// Appends the assignments of a block to `writes`.
    pub(super) fn block(&mut self, block: &[Statement], path: Wire, writes: &mut Vec<Write>) {
        if path == FALSE {
            return;
        }
        for statement in block {
            match statement {
                Statement::Assign { field, operands, value } => {
                    let ty = self.model.fields[*field].ty;
                    let operands = self.operands(*field, operands, path);
                    let value = match value {
                        Some(value) => self.checked(value, ty, path),
                        None => self
                            .circuit
                            .unknown(&self.model.stored_values(ty, &self.state.frame).iter().collect_vec()),
                    };
                    writes.push(Write { field: *field, is_taken: path, operands, value });
                }
                Statement::Let(slot, value) => self.names[usize::from(*slot)] = self.value(value, path),
                Statement::If(test, then, otherwise) => {
                    let test = self.test(test, path);
                    let paths = [self.circuit.and(path, test), self.circuit.and(path, !test)];
                    self.block(then, paths[0], writes);
                    self.block(otherwise, paths[1], writes);
                }
                Statement::For(binder, body) => {
                    self.bindings(binder, Repeats::Allowed, path, &mut |encoder, applies| {
                        let path = encoder.circuit.and(path, applies);
                        encoder.block(body, path, writes);
                    })
                }
                Statement::Fail => self.fails(path, TRUE),
            }
        }
    }
}

/// Whether two slots with the same member may both give a binding. A sum must not count it twice.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Repeats {
    Allowed,
    Excluded,
}

/// The parts of a search for bindings that all its stages share.
struct Binding<'b, E> {
    binder: &'b Binder,
    repeats: Repeats,
    path: Wire,
    each: &'b mut dyn FnMut(&mut E, Wire),
}
