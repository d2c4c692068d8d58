//! Lets each statement of a block see the assignments before it.
//!
//! Every expression of a lowered block reads the state before the step. So a read of an assigned variable becomes a
//! conditional expression, which yields the value of the last assignment to the same place, if there has been one:
//!
//! ```text
//! a.n -= 1; b.n += 1;    becomes    a.n := a.n - 1; b.n := (if a == b then a.n - 1 else b.n) + 1;
//! ```
//!
//! Such an expression repeats only evaluations that the block has made by then, so it adds no runtime error.
//!
//! This file goes through the statements and their expressions. It records each assignment in a *portable* form, which has
//! the same value later in the block. `history` looks a place up in these records, and `names` binds large values by `let`,
//! so that a long block stays small. `folding` simplifies portable expressions, and `widening` adjusts the types of numbers.

mod folding;
mod history;
mod names;
mod unused;
mod widening;

use std::mem;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use rustc_hash::{FxHashMap, FxHashSet};

use self::history::{Entry, Event};
use self::names::Definition;
use crate::lower::values::expression::{Lowering, Scope};
use crate::lower::values::value::Measure;
use crate::model::{Expr, ExprKind, Local, LocalId, Place, Statement, Type, VariableId, build};

/// The reason why a nested block is executed.
enum Frame {
    /// A portable condition holds. For the outermost block, it is `true`.
    Branch(Expr),
    /// It is the body of the loop over this name.
    Loop(LocalId),
}

/// A block around the current statement.
struct Level {
    /// Its address identifies the block.
    frame: Rc<Frame>,
    /// The finished statements.
    statements: Vec<Statement>,
    /// Their effects on each variable, in order.
    history: FxHashMap<VariableId, Vec<Entry>>,
    /// The `let` among them for each [`Definition`] that has one.
    bound: FxHashMap<LocalId, Expr>,
}

/// The fact that two portable expressions have different values at the current position.
struct Difference {
    sides: [Expr; 2],
    /// The number of outermost levels in which it holds throughout, or [`IN_EXPRESSION`].
    depth: usize,
}

/// The depth of something that exists only in a part of an expression, where no statement can be inserted.
const IN_EXPRESSION: usize = usize::MAX;

struct Forwarding<'s, 'a> {
    scope: &'s mut Scope<'a>,
    /// The variables that may be read after an assignment, each with the time of its latest one so far.
    variables: FxHashMap<VariableId, usize>,
    /// The optional values to which `any` is assigned: the flag of each, with the time.
    chosen: FxHashSet<(VariableId, usize)>,
    /// The blocks around the current statement, outermost first.
    levels: Vec<Level>,
    /// The names of the quantifiers and sums around the current subexpression.
    quantified: Vec<LocalId>,
    differences: Vec<Difference>,
    /// The portable value of each `let` of the text.
    lets: FxHashMap<LocalId, Expr>,
    /// The new type of each such `let` whose value has got a wider one.
    widened: FxHashMap<LocalId, Type>,
    definitions: FxHashMap<LocalId, Definition>,
}

/// Returns a block whose expressions read the state before the step, and which has the result of executing the `written`
/// one in order. The step has this `guard`.
///
/// # Errors
/// A read may see a value that `any` has chosen, or the result is too large.
pub(crate) fn in_order(
    scope: &mut Scope<'_>,
    guard: &Expr,
    mut written: Vec<Statement>,
) -> Lowering<Vec<Statement>> {
    unused::discard(scope, &mut written, &mut FxHashSet::default());
    let variables = read_after_assignment(&written);
    scope.forwarded.extend(variables.keys());
    if variables.is_empty() {
        return Ok(written);
    }

    let mut chosen = FxHashSet::default();
    Statement::visit(&written, &mut |statement| {
        if let Statement::Assign { place, value: None } = statement {
            chosen.extend(scope.protocol.enclosing_flag(place.variable).map(|flag| (flag, place.time)));
        }
    });

    let mut forwarding = Forwarding {
        scope,
        variables,
        chosen,
        levels: Vec::new(),
        quantified: Vec::new(),
        differences: Vec::new(),
        lets: FxHashMap::default(),
        widened: FxHashMap::default(),
        definitions: FxHashMap::default(),
    };
    Ok(forwarding.branch(build::truth(true), guard, true, written)?.statements)
}

/// Returns the variables with a read that follows an assignment in the text, each with the time of the first one.
fn read_after_assignment(block: &[Statement]) -> FxHashMap<VariableId, usize> {
    let mut assigned = FxHashMap::default();
    let mut found = FxHashMap::default();
    Statement::visit(block, &mut |statement| {
        for expression in statement.expressions() {
            expression.visit(&mut |part| {
                if let ExprKind::Read(read) = &part.kind
                    && let Some(&time) = assigned.get(&read.variable)
                    && time < read.time
                {
                    found.insert(read.variable, time);
                }
            });
        }
        if let Statement::Assign { place, .. } = statement {
            let first = assigned.entry(place.variable).or_insert(place.time);
            *first = place.time.min(*first);
        }
    });
    found
}

/// Returns the pairs of expressions that differ if `condition` has this `truth`.
pub(super) fn different_pairs(condition: &Expr, truth: bool) -> Vec<&[Expr; 2]> {
    match (&condition.kind, truth) {
        (ExprKind::Not(inner), _) => different_pairs(inner, !truth),
        (ExprKind::And(operands), true) | (ExprKind::Or(operands), false) => {
            operands.iter().flat_map(|operand| different_pairs(operand, truth)).collect()
        }
        (ExprKind::Compare(Comparison::NotEqual | Comparison::Less | Comparison::Greater, sides), true)
        | (ExprKind::Compare(Comparison::Equal, sides), false) => vec![sides],
        _ => Vec::new(),
    }
}

impl Forwarding<'_, '_> {
    /// Goes through a block that runs if `test` has this `truth`. `condition` is a portable form of the test.
    fn branch(
        &mut self,
        condition: Expr,
        test: &Expr,
        truth: bool,
        block: Vec<Statement>,
    ) -> Lowering<Level> {
        let outer = self.differences.len();
        let differences = self.differences_if(test, truth, self.levels.len() + 1)?;
        self.differences.extend(differences);
        let level = self.block(Frame::Branch(build::having(truth, condition)), block)?;
        self.differences.truncate(outer);
        Ok(level)
    }

    /// Goes through a block inside the current one, and returns the result.
    fn block(&mut self, frame: Frame, block: Vec<Statement>) -> Lowering<Level> {
        self.levels.push(Level {
            frame: Rc::new(frame),
            statements: Vec::new(),
            history: FxHashMap::default(),
            bound: FxHashMap::default(),
        });
        for statement in block {
            let forwarded = self.statement(statement)?;
            self.innermost().statements.push(forwarded);
        }
        Ok(self.levels.pop().expect("the level was added above"))
    }

    fn innermost(&mut self) -> &mut Level {
        self.levels.last_mut().expect("every statement is in a block")
    }

    fn statement(&mut self, statement: Statement) -> Lowering<Statement> {
        match statement {
            Statement::Assign { place, value } => self.assignment(place, value),
            Statement::Let(name, value) => self.let_statement(name, value),
            Statement::If(condition, then, otherwise) => self.conditional(condition, then, otherwise),
            Statement::For(name, body) => {
                let Level { statements, history, .. } = self.block(Frame::Loop(name.id), body)?;
                for (variable, body) in history {
                    self.record(variable, Event::For { name: name.clone(), body });
                }
                Ok(Statement::For(name, statements))
            }
            Statement::Fail(..) => Ok(statement),
        }
    }

    fn assignment(&mut self, mut place: Place, mut value: Option<Expr>) -> Lowering<Statement> {
        for expression in place.operands_mut().chain(&mut value) {
            self.expression(expression)?;
        }

        if let Some(latest) = self.variables.get_mut(&place.variable) {
            *latest = place.time.max(*latest);
            let mut target = place.clone();
            for operand in target.operands_mut() {
                *operand = self.portable(operand)?;
            }

            // A parameter decides whether an optional `any` is present, but in the text, that is part of the choice.
            let flag = self.scope.protocol.enclosing_flag(place.variable).unwrap_or(place.variable);
            let stored = match &value {
                Some(value) if !self.chosen.contains(&(flag, place.time)) => {
                    Some(self.stored(&target, value)?)
                }
                Some(_) | None => None,
            };
            self.record(place.variable, Event::Write { place: target, value: stored });
        }

        for expression in place.operands_mut().chain(&mut value) {
            self.bind_names(expression)?;
        }
        Ok(Statement::Assign { place, value })
    }

    /// Returns the portable value that the portable `target` has once `value` is assigned to it.
    ///
    /// A value outside the type of the variable is a runtime error, so it does not matter what a later read yields. Still,
    /// no expression may leave its type, which needs a test. An unbounded number needs none, since its type includes all
    /// integers until it is encoded. The provers could not decide it for a counter, whose read gets a wider type instead.
    fn stored(&mut self, target: &Place, value: &Expr) -> Lowering<Expr> {
        let protocol = self.scope.protocol;
        let ty = &protocol.variables[target.variable].ty;
        let value = self.portable(value)?;
        let value = self.abbreviated(value);
        if protocol.is_unbounded_number(ty) || protocol.counters.bounds.contains_key(&target.variable) {
            return Ok(value);
        }

        let placeholder = names::placeholder(ty).unwrap_or_else(|| Expr::read(target.clone(), ty.clone()));
        let tested = build::choice(build::fits(&value, ty), value, placeholder, ty);
        Ok(if ty.includes(&tested.ty) { tested } else { Expr { ty: ty.clone(), ..tested } })
    }

    fn let_statement(&mut self, mut name: Local, mut value: Expr) -> Lowering<Statement> {
        let former = value.ty.clone();
        self.expression(&mut value)?;
        if value.ty != former {
            widening::widen(&mut name.ty, &value.ty);
            self.widened.insert(name.id, name.ty.clone());
        }

        let mut portable = self.portable(&value)?;
        self.bind_names(&mut value)?;
        if self.needs_name(&portable) {
            let defined = self.define(portable, self.levels.len());
            self.innermost().bound.insert(defined.id, Expr::local(&name, value.span));
            portable = Expr::local(&defined, value.span);
        }
        self.lets.insert(name.id, portable);
        Ok(Statement::Let(name, value))
    }

    fn conditional(
        &mut self,
        mut test: Expr,
        then: Vec<Statement>,
        otherwise: Vec<Statement>,
    ) -> Lowering<Statement> {
        self.expression(&mut test)?;
        let condition = self.portable(&test)?;
        let condition = self.abbreviated(condition);

        // One branch does not see the assignments of the other.
        let mut then = self.branch(condition.clone(), &test, true, then)?;
        let mut otherwise = self.branch(condition.clone(), &test, false, otherwise)?;
        self.bind_names(&mut test)?;

        let condition = Rc::new(condition);
        for variable in then.history.keys().chain(otherwise.history.keys()).copied().unique().collect_vec() {
            let branches =
                [&mut then, &mut otherwise].map(|it| it.history.remove(&variable).unwrap_or_default());
            self.record(variable, Event::If { condition: Rc::clone(&condition), branches });
        }
        Ok(Statement::If(test, then.statements, otherwise.statements))
    }

    /// Adds the effect of the current statement on `variable` to the history.
    fn record(&mut self, variable: VariableId, event: Event) {
        let entry = Entry::new(event, self.variables[&variable]);
        self.innermost().history.entry(variable).or_default().push(entry);
    }

    /// Replaces the reads in an expression. If its type is a range, that may get wider.
    fn expression(&mut self, expression: &mut Expr) -> Lowering<()> {
        let differences = self.differences.len();
        let quantified = self.quantified.len();
        self.quantified.extend(expression.kind.bound_name().map(|name| name.id));

        let admits_any_number = widening::admits_any_number(self.scope.protocol, expression);
        let is_choice = matches!(expression.kind, ExprKind::If(_));
        let continues_if = match expression.kind {
            ExprKind::And(_) => Some(true),
            ExprKind::Or(_) => Some(false),
            _ => None,
        };

        let mut has_wider_operand = false;
        let mut in_last_branch = Vec::new();
        for (position, operand) in expression.operands_mut().into_iter().enumerate() {
            let former = operand.ty.clone();
            self.expression(operand)?;
            if operand.ty != former && !admits_any_number {
                widening::narrow(operand, &former);
            }
            has_wider_operand |= operand.ty != former;

            // The later operands are evaluated only if this one has a certain value.
            let learned = match (continues_if, position) {
                (Some(truth), _) => self.differences_if(operand, truth, IN_EXPRESSION)?,
                (None, 0) if is_choice => {
                    in_last_branch = self.differences_if(operand, false, IN_EXPRESSION)?;
                    self.differences_if(operand, true, IN_EXPRESSION)?
                }
                (None, _) => {
                    self.differences.truncate(differences);
                    mem::take(&mut in_last_branch)
                }
            };
            self.differences.extend(learned);
        }
        self.differences.truncate(differences);
        self.quantified.truncate(quantified);

        widening::update_type(expression, has_wider_operand, &self.widened);
        if expression.kind.variable().is_some_and(|variable| self.variables.contains_key(&variable)) {
            self.read(expression)?;
        }
        Ok(())
    }

    /// Returns the facts that hold within `depth` levels if `condition` has this `truth`.
    fn differences_if(&mut self, condition: &Expr, truth: bool, depth: usize) -> Lowering<Vec<Difference>> {
        let mut differences = Vec::new();
        for [left, right] in different_pairs(condition, truth) {
            if !left.is_large() && !right.is_large() {
                differences.push(Difference { sides: [self.portable(left)?, self.portable(right)?], depth });
            }
        }
        Ok(differences)
    }

    /// Returns the portable form of an expression that has been evaluated without a runtime error.
    fn portable(&mut self, expression: &Expr) -> Lowering<Expr> {
        let mut copy = self.without_lets(expression)?;
        folding::fold(self.scope.protocol, &mut copy);
        Ok(copy)
    }

    /// Returns a copy of `expression` that uses no `let` of the text, and so remains valid after the end of its block.
    fn without_lets(&mut self, expression: &Expr) -> Lowering<Expr> {
        let mut copy = expression.clone();
        self.scope.substitute(&mut copy, &mut self.lets, expression.span).map_err(names::too_long)?;
        self.scope.charge_copy(Measure::of(&copy), expression.span).map_err(names::too_long)?;
        Ok(copy)
    }
}
