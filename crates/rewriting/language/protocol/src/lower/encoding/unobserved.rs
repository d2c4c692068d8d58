//! Finds the variables that affect no guard, no runtime error and no given condition, such as a statistic.
//!
//! If such an *unobserved* variable grows, no state repeats. But two states that differ only in unobserved variables have
//! the same steps, whose targets again differ only in those. So a search for lassos can ignore them.

use std::collections::BTreeSet;

use itertools::Itertools;

use super::beyond::{may_fault, unsafe_operands};
use super::steps;
use crate::model::build::{read, values};
use crate::model::notation::DataType;
use crate::model::{Evaluation, Expr, OwnFault, Place, Protocol, Statement, VariableId};

impl Protocol {
    /// Returns the variables that some step assigns, but that affect no guard, no runtime error and none of `conditions`.
    /// The result is empty unless one of them may exceed the bounds.
    pub fn unobserved<'e>(&'e self, conditions: impl IntoIterator<Item = &'e Expr>) -> Vec<VariableId> {
        if self.value_sorts.open.is_none() {
            return Vec::new();
        }
        let unobserved = self.outside_cone(conditions);
        if unobserved.iter().any(|id| self.may_exceed_bounds(*id)) { unobserved } else { Vec::new() }
    }

    /// Returns the *statistics*: the unbounded numbers, and arrays of them, that some step assigns, but that affect no guard,
    /// no runtime error and no `final when`.
    pub fn statistics(&self) -> Vec<VariableId> {
        let mut statistics = self.outside_cone([]);
        statistics.retain(|id| {
            matches!(self.names.declared.get(id), Some(DataType::Scalar(ty)) if self.is_unbounded_number(ty))
        });
        statistics
    }

    /// Like [`Protocol::unobserved`], even if none of the variables may exceed the bounds.
    fn outside_cone<'e>(&'e self, conditions: impl IntoIterator<Item = &'e Expr>) -> Vec<VariableId> {
        let Some(bodies) = &self.value_sorts.ideal else { return Vec::new() };

        // The control states are observed, and so is everything that a guard or a condition reads.
        let observed = self.variables.indices().filter(|id| self.is_state(*id)).collect();
        let mut cone = Cone { protocol: self, observed, assigned: BTreeSet::new() };
        let guards = bodies.iter().map(|body| &body.guard);
        for condition in guards.chain(&self.termination).chain(conditions) {
            cone.observe(condition);
        }

        // An assignment to an observed variable makes its operands observed.
        loop {
            let known = cone.observed.len();
            for body in bodies.iter() {
                cone.block(&body.block);
            }
            if cone.observed.len() == known {
                break;
            }
        }

        cone.assigned.difference(&cone.observed).copied().collect()
    }

    /// Like [`Protocol::unobserved`], for a property that also observes the changes of some `variables`.
    pub fn unobserved_besides(&self, condition: &Expr, variables: &[VariableId]) -> Vec<VariableId> {
        let element = |id: &VariableId| read(self, *id, values(&self.operand_names(*id)));
        let elements = variables.iter().map(element).collect_vec();
        self.unobserved(elements.iter().chain([condition]))
    }

    /// Whether the values or the indices of a variable have a type that instances bound.
    fn may_exceed_bounds(&self, id: VariableId) -> bool {
        let variable = &self.variables[id];
        variable.indices.iter().chain([&variable.ty]).any(|ty| self.is_value_sort(ty))
    }

    /// Returns the protocol in which the [`unobserved`](Protocol::unobserved) variables keep their initial values, so that
    /// they cut no step. Returns `None` if there are none, or if the result is too large.
    pub fn freezing(&self, unobserved: &[VariableId]) -> Option<Protocol> {
        if unobserved.is_empty() {
            return None;
        }

        // Restore the bodies, in order to encode them again.
        let ideal = self.value_sorts.ideal.as_ref()?;
        let mut frozen = self.clone();
        let actions = frozen.actions.iter_mut().map(|action| &mut action.body);
        let ports = frozen.port_transitions.iter_mut().map(|transition| &mut transition.body);
        for (body, ideal) in actions.chain(ports).zip_eq(ideal.iter()) {
            body.clone_from(ideal);
        }

        steps::encode(&mut frozen, unobserved).ok()?;
        frozen.value_sorts.frozen = unobserved.to_vec();
        Some(frozen)
    }
}

/// A cone of influence in ideal blocks.
struct Cone<'a> {
    protocol: &'a Protocol,
    observed: BTreeSet<VariableId>,
    assigned: BTreeSet<VariableId>,
}

impl Cone<'_> {
    /// Adds the variables that the value of an expression depends on.
    fn observe(&mut self, expression: &Expr) {
        expression.visit(&mut |part| {
            let Some(variable) = part.kind.variable() else { return };

            // A sequence is observed as a whole, so that its cells always match its length.
            let whole = self.protocol.length_of(variable).unwrap_or(variable);
            self.observed.insert(whole);
            self.observed.extend(self.protocol.cells(whole).unwrap_or_default());
        });
    }

    /// Adds the variables that decide whether an expression has a fault. Returns whether it may have one.
    fn observe_faults(&mut self, expression: &Expr) -> bool {
        if !may_fault(self.protocol, expression, &[]) {
            return false;
        }

        match expression.kind.own_fault() {
            OwnFault::Never => {}
            OwnFault::Absent(flag) => self.observe(flag),
            OwnFault::Division(divisor) => self.observe(divisor),
            OwnFault::Access(place) => {
                for operand in unsafe_operands(self.protocol, place, &[]) {
                    self.observe(operand);
                }
            }
        }

        // The value of one operand may decide whether another is evaluated.
        match expression.kind.evaluation() {
            Evaluation::Strict | Evaluation::ForEach(..) => {}
            Evaluation::Until(..) => self.observe(expression),
            Evaluation::Branch([test, ..]) => self.observe(test),
        }
        for operand in expression.operands() {
            self.observe_faults(operand);
        }
        true
    }

    /// Adds the variables that the faults of a block depend on, or its effect on those that are observed. Returns whether
    /// it may have a fault or such an effect.
    fn block(&mut self, block: &[Statement]) -> bool {
        let mut matters = false;
        for (position, statement) in block.iter().enumerate() {
            matters |= match statement {
                Statement::Let(name, value) if Statement::uses(&block[position + 1..], name.id) => {
                    self.observe(value);
                    true
                }
                Statement::Assign { place, value } => self.assignment(place, value.as_ref()),
                Statement::Let(_, value) => self.observe_faults(value),
                Statement::If(test, then, otherwise) => {
                    let branches = [then, otherwise].map(|branch| self.block(branch));
                    if branches.contains(&true) {
                        self.observe(test);
                        true
                    } else {
                        self.observe_faults(test)
                    }
                }
                Statement::For(_, body) => self.block(body),
                Statement::Fail(..) => true,
            };
        }
        matters
    }

    /// Like [`Cone::block`], for one assignment.
    fn assignment(&mut self, place: &Place, value: Option<&Expr>) -> bool {
        let ty = &self.protocol.variables[place.variable].ty;
        let target = Expr::read(place.clone(), ty.clone());
        self.assigned.insert(place.variable);

        // `any` disables the step if the type has no value.
        let Some(value) = value else {
            self.observe(&target);
            return true;
        };
        if self.observed.contains(&place.variable) {
            self.observe(value);
            self.observe(&target);
            return true;
        }

        // The variable is unobserved so far, so only the faults of the assignment matter.
        let mut can_fault = self.protocol.may_be_outside(value, ty, &[]);
        if can_fault {
            self.observe(value);
        }
        can_fault |= self.observe_faults(&target);
        can_fault |= self.observe_faults(value);
        can_fault
    }
}
