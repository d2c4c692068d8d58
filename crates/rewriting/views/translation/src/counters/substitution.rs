//! Replaces the reads of some variables by their definitions, and removes the assignments to them.
//!
//! In a state that satisfies the equations, the result has the same value and the same faults. Integer types are
//! computed again, because in other states a count can exceed the range of its variable.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_rewriting_protocol::lower::compare_count;
use paramcheck_rewriting_protocol::model::build::{choice, constant, equal};
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Body, Domain, Expr, ExprKind, ExprOrigin, Local, LocalId, Protocol, Response, Statement,
    Type, VariableId,
};
use paramcheck_text::source::Span;

use super::Equation;
use super::naturals::Decoder;
use crate::monitor::{Condition, Inexpressible, Rewriter};

type Replaced = Result<(), Inexpressible>;

/// Equations, by their variables. No value reads one of these variables.
#[derive(Clone, Debug)]
pub(super) struct Definitions(pub(super) BTreeMap<VariableId, Equation>);

impl Definitions {
    /// Whether a statement assigns one of the variables. The reduced protocol omits it, with the test of its bounds.
    pub(super) fn drops(&self, statement: &Statement) -> bool {
        matches!(statement, Statement::Assign { place, .. } if self.0.contains_key(&place.variable))
    }

    /// Rewrites a condition whose free names are among `names`.
    pub(super) fn condition(&self, protocol: &Protocol, names: &[Local], condition: &mut Expr) -> Replaced {
        self.avoiding(protocol, &bound_names(names, [&*condition])).expression(condition)
    }

    /// Rewrites both sides of a liveness property.
    pub(super) fn response(&self, protocol: &Protocol, response: &mut Response) -> Replaced {
        let Response { locals, from, to, .. } = response;
        let mut substitution = self.avoiding(protocol, &bound_names(locals, from.iter().chain([&*to])));
        from.iter_mut().chain([to]).try_for_each(|side| substitution.expression(side))
    }

    /// Rewrites the guard and the block of an action.
    pub(super) fn body(&self, protocol: &Protocol, parameters: &[Local], body: &mut Body) -> Replaced {
        let mut taken = bound_names(parameters, [&body.guard]);
        Statement::visit(&body.block, &mut |statement| {
            taken.extend(bound_names(&[], statement.expressions()));
            if let Statement::Let(name, _) | Statement::For(name, _) = statement {
                taken.push(name.clone());
            }
        });

        let mut substitution = self.avoiding(protocol, &taken);
        substitution.expression(&mut body.guard)?;
        substitution.block(&mut body.block)
    }

    fn avoiding<'a>(&'a self, protocol: &'a Protocol, taken: &[Local]) -> Substitution<'a> {
        let rewriter = Rewriter::avoiding(protocol, taken);
        Substitution { definitions: self, protocol, rewriter, types: BTreeMap::new() }
    }
}

/// Returns `names`, and all names that are bound in `expressions`.
pub(super) fn bound_names<'a>(
    names: &[Local],
    expressions: impl IntoIterator<Item = &'a Expr>,
) -> Vec<Local> {
    let mut names = names.to_vec();
    for expression in expressions {
        expression.visit(&mut |part| names.extend(part.kind.bound_name().cloned()));
    }
    names
}

/// Returns a computation, with a type that contains its results.
pub(super) fn arithmetic(
    operator: Arithmetic,
    operands: [Expr; 2],
    span: Span,
) -> Result<Expr, Inexpressible> {
    let [Some(left), Some(right)] = operands.each_ref().map(|operand| operand.ty.ends()) else {
        return Err(Inexpressible);
    };
    let ty = Type::of_results(operator, left, right);
    Ok(Expr::new(ExprKind::Arithmetic(operator, Box::new(operands)), ty, span))
}

/// The rewriting of one step or condition.
struct Substitution<'a> {
    definitions: &'a Definitions,
    protocol: &'a Protocol,
    rewriter: Rewriter<'a>,
    /// The new types of the names that `let` binds to a value with a count. The update of a history variable may bind
    /// their ids again.
    types: BTreeMap<LocalId, Type>,
}

impl Substitution<'_> {
    fn block(&mut self, block: &mut Vec<Statement>) -> Replaced {
        // The test of a counter's bounds directly follows its assignment.
        let mut is_dropped = false;
        block.retain(|statement| {
            is_dropped = self.definitions.drops(statement) || is_dropped && statement.is_counter_check();
            !is_dropped
        });

        for statement in block {
            match statement {
                Statement::Assign { place, value } => {
                    place.operands_mut().chain(value).try_for_each(|part| self.expression(part))?;
                }
                Statement::Let(name, value) if self.affects(value) => {
                    self.expression(value)?;
                    name.ty = value.ty.clone();
                    self.types.insert(name.id, value.ty.clone());
                }
                Statement::If(test, then, otherwise) => {
                    self.expression(test)?;
                    self.block(then)?;
                    self.block(otherwise)?;
                }
                Statement::For(name, body) => {
                    self.types.remove(&name.id);
                    self.block(body)?;
                }
                Statement::Let(name, _) => {
                    self.types.remove(&name.id);
                }
                Statement::Fail(..) => {}
            }
        }
        Ok(())
    }

    fn decoded(&self, expression: &Expr) -> Option<Expr> {
        Decoder { protocol: self.protocol, definitions: self.definitions }.decoded(expression)
    }

    fn affects(&self, expression: &Expr) -> bool {
        // After `n := 0`, the equation of a natural number converts a constant.
        let is_conversion =
            |part: &Expr| matches!(part.kind, ExprKind::Value(_)) && self.decoded(part).is_some();
        expression.mentions(|variable| self.definitions.0.contains_key(&variable))
            || expression.contains(&is_conversion)
            || self.types.keys().any(|name| expression.contains(&|part| part.is_local(*name)))
    }

    fn expression(&mut self, expression: &mut Expr) -> Replaced {
        // A computed initial value reads no counter, so only a bound can lose its origin.
        let is_bound = expression.origin == ExprOrigin::Bound;
        self.rewrite(expression)?;
        if is_bound {
            expression.mark_as_bound();
        }
        Ok(())
    }

    fn rewrite(&mut self, expression: &mut Expr) -> Replaced {
        if let Some(name) = expression.kind.bound_name() {
            self.types.remove(&name.id);
        }
        if !self.affects(expression) {
            return Ok(());
        }
        if let Some(decoded) = self.decoded(expression) {
            *expression = decoded;
            return self.expression(expression);
        }
        expression.operands_mut().into_iter().try_for_each(|operand| self.expression(operand))?;

        let span = expression.span;
        match &expression.kind {
            ExprKind::Read(place) if let Some(equation) = self.definitions.0.get(&place.variable) => {
                *expression = self.read(expression, equation)?;
            }
            ExprKind::Compare(comparison, sides) => {
                let [left, right] = (**sides).clone();
                *expression = compare_count(left, *comparison, right, span);
            }

            // The types of these forms depend on those of their operands.
            ExprKind::Local(name) => expression.ty = self.types[name].clone(),
            ExprKind::Arithmetic(operator, operands) => {
                *expression = arithmetic(*operator, (**operands).clone(), span)?;
            }
            ExprKind::If(parts) if matches!(expression.ty.domain, Domain::Range { .. }) => {
                expression.ty = parts[1].ty.join(&parts[2].ty).ok_or(Inexpressible)?;
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the replacement for a `read` of the variable of `equation`.
    fn read(&mut self, read: &Expr, equation: &Equation) -> Result<Expr, Inexpressible> {
        // A natural number that has not been decoded is an index, or meets the number of another variable.
        if read.ty.ends().is_none() {
            return Err(Inexpressible);
        }

        let operands = read.operands().into_iter().cloned().collect_vec();
        let definition = Condition { names: equation.names.clone(), body: equation.value.clone() };
        let mut value = self.rewriter.apply(&definition, &operands)?;
        relocate(&mut value, read.span);
        if !read.contains(&|part| self.protocol.has_own_fault(part)) {
            return Ok(value);
        }

        // The variable is now always 0, but reading it still has the fault of an invalid owner or index.
        let zero = constant(0, &Type::range(0, 0));
        let is_valid = equal(Expr { ty: zero.ty.clone(), ..read.clone() }, zero.clone());
        let ty = value.ty.join(&zero.ty).ok_or(Inexpressible)?;
        Ok(choice(is_valid, value, zero, &ty))
    }
}

/// Gives all parts of an expression one position. Those of an equation are not in the model's text.
pub(super) fn relocate(expression: &mut Expr, span: Span) {
    expression.span = span;
    expression.operands_mut().into_iter().for_each(|operand| relocate(operand, span));
}
