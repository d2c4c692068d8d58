//! Declares the [numerals](crate::model::value_sorts::ValueSorts::numerals) of a protocol, before it is encoded.
//!
//! The choice of the numerals affects no verdict's truth: a constant without one is encoded exactly too.

use std::collections::BTreeSet;

use paramcheck_text::source::Span;

use super::MAX_WORK;
use super::facts::{Difference, cases, compares_numbers};
use super::numbers::MAX_CHAIN;
use crate::lower::values::expression::MAX_DEPTH;
use crate::lower::values::value::Measure;
use crate::model::value_sorts::Numeral;
use crate::model::{Domain, Expr, Initial, Protocol, Statement, Type, Variable};

/// Declares a numeral for each large constant that the ideal `protocol` stores, or compares a number with.
pub(super) fn declare(protocol: &mut Protocol) {
    let mut survey = Survey { protocol, numerals: BTreeSet::new(), work: 0 };
    for variable in protocol.variables.iter() {
        if let Initial::Number(number) = variable.initial {
            survey.note(&variable.ty, number);
        }
    }
    for expression in expressions(protocol) {
        survey.visit(expression, 0);
    }

    for numeral @ Numeral { ty, value } in survey.numerals {
        let variable = protocol.variables.push(Variable {
            name: format!("{}.{value}", protocol.architecture.types[ty].name),
            owner: None,
            indices: Vec::new(),
            ty: Type { domain: Domain::Component(ty), is_optional: true },
            initial: Initial::Number(value),
            span: Span::default(),
        });
        protocol.value_sorts.numerals.insert(numeral, variable);
    }
}

/// Returns the outermost expressions of the steps, the conditions and the properties.
fn expressions(protocol: &Protocol) -> Vec<&Expr> {
    let mut expressions = Vec::new();
    for body in protocol.bodies() {
        expressions.push(&body.guard);
        Statement::visit(&body.block, &mut |statement| expressions.extend(statement.expressions()));
    }
    expressions.extend(protocol.initial.iter().chain(&protocol.termination));
    expressions.extend(protocol.properties.iter().map(|property| &property.error));
    for response in &protocol.responses {
        expressions.extend(response.from.iter().chain([&response.to]));
    }
    expressions
}

/// The large constants found so far.
struct Survey<'a> {
    protocol: &'a Protocol,
    numerals: BTreeSet<Numeral>,
    /// The number of subexpressions that have been copied.
    work: usize,
}

impl Survey<'_> {
    fn note(&mut self, ty: &Type, value: i64) {
        if value > MAX_CHAIN
            && !self.protocol.is_signed(ty)
            && let Some(ty) = ty.component()
        {
            self.numerals.insert(Numeral { ty, value });
        }
    }

    /// Notes the constants of an expression that lies within `depth` cases.
    fn visit(&mut self, ideal: &Expr, depth: usize) {
        let is_comparison = compares_numbers(self.protocol, ideal);
        if !is_comparison && self.protocol.natural(&ideal.ty).is_none() {
            return self.visit_operands(ideal, depth);
        }

        if let Some(parts) = cases(ideal) {
            self.work += Measure::of(ideal).size;
            if self.work <= MAX_WORK && depth < MAX_DEPTH {
                parts.iter().for_each(|part| self.visit(part, depth + 1));
            }
            return;
        }

        // The fault of a sequence is a read through `none`, which is not a number.
        if ideal.ty.is_optional {
            return;
        }

        // Any other arithmetic computes with its constants.
        let Some(difference) = Difference::of(self.protocol, ideal) else { return };
        let atoms = Vec::from_iter(difference.plus.into_iter().chain(difference.minus));
        if is_comparison && let Some(root) = difference.root() {
            self.note(&atoms[0].ty, root);
        } else if !is_comparison && atoms.is_empty() {
            self.note(&ideal.ty, difference.offset);
        }
        atoms.iter().for_each(|atom| self.visit_operands(atom, depth));
    }

    fn visit_operands(&mut self, ideal: &Expr, depth: usize) {
        ideal.operands().into_iter().for_each(|operand| self.visit(operand, depth));
    }
}
