//! The part of a state that one step uses, and the members of sets on which it relies.
//!
//! In `when ack {client: c} in net & !c.done`, the step relies on the member `ack {client: c}`, and uses `net` and `c.done`. A
//! member counts only if its presence makes the step happen: `#net < 3` relies on none. Only sequence charts need this.

use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::Stop;
use paramcheck_text::value::Value;

use super::evaluate::Evaluator;
use super::intervals::Intervals;
use super::{Interpreter, Origin, Step, UNSET};
use crate::instance::{SlotId, State, Storage, reference};
use crate::model::{Body, Expr, ExprKind, Local, Place, Quantifier, Statement, Type};

/// The footprint of a step. Both lists may have repetitions.
#[derive(Clone, Debug, Default)]
pub struct Footprint {
    /// The slots that the step reads or assigns, except by a quantified name.
    pub slots: Vec<SlotId>,
    /// The members on which it relies, each with its slot.
    pub members: Vec<(SlotId, Value)>,
}

impl Interpreter<'_> {
    /// Returns the footprint of an enabled step.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn footprint(&self, state: &State, step: &Step) -> Result<Footprint, Stop> {
        let protocol = self.instance.protocol;
        let mut footprint = Footprint::default();
        let mut add = |body: &Body, arguments: &[i64]| {
            let mut tracer =
                Tracer { evaluator: Evaluator::new(self, state, arguments), footprint: &mut footprint };
            tracer.expression(&body.guard)?;
            tracer.block(&body.block).map(drop)
        };

        if let Origin::Action(id) = step.origin {
            add(&protocol.actions[id].body, &step.arguments)?;
        }
        for (participant, transition) in &step.moves {
            add(&protocol.port_transitions[*transition].body, &[reference(participant.component)])?;
        }
        Ok(footprint)
    }
}

/// An evaluator that records a footprint. It skips each part that has a runtime error.
struct Tracer<'a> {
    evaluator: Evaluator<'a>,
    footprint: &'a mut Footprint,
}

impl Tracer<'_> {
    /// Records the statements that run. Returns whether any of them is an assignment.
    fn block(&mut self, block: &[Statement]) -> Result<bool, Stop> {
        let mut has_assigned = false;
        for statement in block {
            match statement {
                Statement::Assign { place, value } => {
                    has_assigned = true;
                    self.place(place);
                    // Copying a set receives none of its members.
                    match value {
                        Some(value) if self.is_set(place) => self.places(value),
                        Some(value) => self.expression(value)?,
                        None => {}
                    }
                }
                Statement::Let(name, value) => {
                    self.expression(value)?;
                    let value = self.evaluator.closed(value)?;
                    self.evaluator.bind(name, value.unwrap_or(UNSET));
                }
                Statement::If(condition, then, otherwise) => {
                    let Some(value) = self.evaluator.closed(condition)? else { continue };
                    self.places(condition);
                    // A loop over a set has such a test for each member, also for those that it ignores.
                    if self.block(if value == 0 { otherwise } else { then })? {
                        has_assigned = true;
                        self.members(condition)?;
                    }
                }
                Statement::For(name, body) => {
                    for value in self.evaluator.rounds(name, body, &[])? {
                        self.evaluator.bind(name, value);
                        has_assigned |= self.block(body)?;
                    }
                }
                Statement::Fail(..) => {}
            }
        }
        Ok(has_assigned)
    }

    fn expression(&mut self, expression: &Expr) -> Result<(), Stop> {
        self.places(expression);
        self.members(expression)
    }

    fn is_set(&self, place: &Place) -> bool {
        self.evaluator.interpreter.instance.protocol.is_set(place.variable)
    }

    /// Records the slots that an expression names.
    fn places(&mut self, expression: &Expr) {
        if let Some(name) = expression.kind.bound_name() {
            self.evaluator.bind(name, UNSET);
        }
        for operand in expression.operands() {
            self.places(operand);
        }
        if let ExprKind::Read(place) = &expression.kind {
            self.place(place);
        }
    }

    fn place(&mut self, place: &Place) {
        let is_stored =
            !matches!(self.evaluator.interpreter.instance.storage[place.variable], Storage::Computed);
        if is_stored && let Ok((slot, _)) = self.evaluator.address(place) {
            self.footprint.slots.push(slot);
        }
    }

    /// Records the members whose presence gives an expression its value.
    fn members(&mut self, expression: &Expr) -> Result<(), Stop> {
        let instance = self.evaluator.interpreter.instance;
        if !expression.mentions(|variable| instance.protocol.is_set(variable)) {
            return Ok(());
        }
        let Some(value) = self.evaluator.closed(expression)? else { return Ok(()) };

        match &expression.kind {
            ExprKind::Read(place) => {
                if value != 0
                    && self.is_set(place)
                    && let Ok((slot, key)) = self.evaluator.address(place)
                {
                    self.footprint.members.push((slot, instance.member(slot, &key)));
                }
            }
            ExprKind::And(operands) | ExprKind::Or(operands) => {
                let needs_all = (value != 0) == matches!(expression.kind, ExprKind::And(_));
                for operand in operands {
                    if self.evaluator.closed(operand)? == Some(value) {
                        self.members(operand)?;
                        if !needs_all {
                            break;
                        }
                    }
                }
            }
            ExprKind::If(parts) => {
                self.members(&parts[0])?;
                let is_false = self.evaluator.closed(&parts[0])? == Some(0);
                self.members(&parts[if is_false { 2 } else { 1 }])?;
            }

            // A claim about all members would also hold without them.
            ExprKind::Quantified(quantifier, name, body) => {
                let is_exists = *quantifier == Quantifier::Exists;
                if (value != 0) == is_exists {
                    if let Ok(Some(_)) = self.evaluator.choose(name, body, is_exists) {
                        self.members(body)?;
                    }
                } else if instance.protocol.is_actor(&name.ty) && !is_exists {
                    self.each_instance(name, instance.intervals(&name.ty), body)?;
                }
            }
            ExprKind::Sum(name, body) => {
                let values = self.evaluator.range(name, body, 0)?;
                self.each_instance(name, values, body)?;
            }

            // Only the greater side of a comparison needs its members.
            ExprKind::Compare(comparison, sides) if sides[0].ty != Type::BOOL => {
                let is_left_greater = match comparison {
                    Comparison::Greater | Comparison::AtLeast => Some(value != 0),
                    Comparison::Less | Comparison::AtMost => Some(value == 0),
                    Comparison::Equal | Comparison::NotEqual => None,
                };
                match is_left_greater {
                    Some(is_left) => self.members(&sides[usize::from(!is_left)])?,
                    None => sides.iter().try_for_each(|side| self.members(side))?,
                }
            }
            _ => expression.operands().into_iter().try_for_each(|operand| self.members(operand))?,
        }
        Ok(())
    }

    /// Records the members of `body` for each of the `values` of `name` that makes it true or positive.
    fn each_instance(&mut self, name: &Local, values: Intervals, body: &Expr) -> Result<(), Stop> {
        for value in values {
            self.evaluator.bind(name, value);
            if self.evaluator.closed(body)?.is_some_and(|value| value != 0) {
                self.members(body)?;
            }
        }
        Ok(())
    }
}
