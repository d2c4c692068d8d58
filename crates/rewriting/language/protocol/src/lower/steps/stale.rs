//! Excludes *stale reads*, so that a block has the result of executing its statements in order.
//!
//! Every expression of a lowered block reads the state before the step. That differs from an execution in order only if
//! a statement reads a place that an earlier one has assigned. For each such pair of accesses to one variable, this pass
//! computes the condition that both happen, and to the same place. If the places are evidently the same, `forwarding`
//! supplies the assigned value. Otherwise, it adds a test that makes the condition a runtime error, unless that is evidently false.
//!
//! The iterations of a loop are simultaneous, so two accesses in one loop are compared within one iteration.

use std::{ptr, slice};

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::forwarding::forward;
use crate::codes;
use crate::lower::encoding::beyond::may_fault;
use crate::lower::encoding::confinement::confines;
use crate::lower::values::expression::{Lowering, MAX_DEPTH, Scope, too_large};
use crate::lower::values::sequences::unchecked_position;
use crate::model::{
    Domain, Evaluation, Expr, ExprKind, FLAG, Local, LocalId, Place, Protocol, Reads, Statement, Type,
    Variable, VariableId, build, is_same,
};

/// The maximum number of tests in one block.
const MAX_TESTS: usize = 1_000;

/// The runtime error of a stale read.
const STALE_READ: &str =
    "this variable is read after it is assigned; name the old or the new value with `let`";

/// A construct around an access.
#[derive(Clone, Copy)]
enum Frame<'b> {
    /// A condition that has this value.
    If(&'b Expr, bool),
    /// A loop, a quantifier or a count.
    For(&'b Local),
}

/// An assignment, with the constructs around it, outermost first.
struct Write<'b> {
    frames: Vec<Frame<'b>>,
    place: &'b Place,
}

/// A part of a [`Conflict`].
enum Part {
    /// An existential quantifier over all later parts.
    Exists(Local),
    /// A condition for one of the accesses to happen.
    Condition(Expr),
    /// The equation between an operand of the assigned place and that of the place that is read.
    Equation(Box<[Expr; 2]>),
}

/// The condition that a read is stale. Its parts are in the order in which the block evaluates them, so it has a fault
/// only if the block has one.
struct Conflict {
    parts: Vec<Part>,
    /// The position of the read.
    span: Span,
}

/// The traversal of a block in the order of its text.
struct Traversal<'s, 'a, 'b> {
    scope: &'s mut Scope<'a>,
    initialized: &'b Protocol,
    guard: &'b Expr,
    /// The constructs around the current position.
    frames: Vec<Frame<'b>>,
    /// The names of the quantifiers and counts among them.
    quantified: Vec<&'b Local>,
    /// The value of each `let` so far.
    lets: Vec<(LocalId, &'b Expr)>,
    /// The assignments that can be executed on the way to the current position.
    writes: Vec<Write<'b>>,
    conflicts: Vec<Conflict>,
    /// The variable with the evidently stale read that has ended the traversal.
    evident: Option<VariableId>,
}

/// Returns the `written` block of a step with this `guard`, with a test before each statement that may have a stale read.
/// `initialized` is the protocol of `scope` with its initial values.
///
/// # Errors
/// A stale read can neither be given its value nor be tested, or the tests are too large.
pub(crate) fn with_tests(
    scope: &mut Scope<'_>,
    initialized: &Protocol,
    guard: &Expr,
    written: &[Statement],
) -> Lowering<Vec<Statement>> {
    let mut written = written.to_vec();
    discard_unused(scope, &mut written, &mut FxHashSet::default());

    let mut block = written.clone();
    let mut forwarded = Vec::new();

    // No read of a forwarded variable is stale, so the loop ends.
    loop {
        let mut traversal = Traversal {
            scope,
            initialized,
            guard,
            frames: Vec::new(),
            quantified: Vec::new(),
            lets: Vec::new(),
            writes: Vec::new(),
            conflicts: Vec::new(),
            evident: None,
        };
        let tested = traversal.tested(&block);
        let Some(variable) = traversal.evident else { return tested };

        forwarded.push(variable);
        block.clone_from(&written);
        if !forward(scope, &forwarded, &mut block)? {
            return tested;
        }
    }
}

/// Removes each `let` that has no fault and whose name is unused, since its reads would count as stale. `used` has the
/// names that occur after the block, and gets those in it.
fn discard_unused(scope: &Scope<'_>, block: &mut Vec<Statement>, used: &mut FxHashSet<LocalId>) {
    for position in (0..block.len()).rev() {
        match &mut block[position] {
            Statement::Let(name, value) if !used.contains(&name.id) => {
                if !may_fault(scope.protocol, value, &scope.signed) {
                    block.remove(position);
                    continue;
                }

                // The fault of a read depends only on its operands.
                if let ExprKind::Read(place) = &mut value.kind {
                    place.time = 0;
                }
            }
            Statement::If(_, then, otherwise) => {
                discard_unused(scope, then, used);
                discard_unused(scope, otherwise, used);
            }
            Statement::For(_, body) => discard_unused(scope, body, used),
            Statement::Let(..) | Statement::Assign { .. } | Statement::Fail(..) => {}
        }

        for expression in block[position].expressions() {
            used.extend(expression.free_names().into_keys());
        }
    }
}

/// Whether a lowered block tests for a stale read.
pub(crate) fn has_tests(block: &[Statement]) -> bool {
    let mut is_found = false;
    Statement::visit(block, &mut |statement| is_found |= matches!(statement, Statement::Fail(_, STALE_READ)));
    is_found
}

/// Whether two lowered blocks evidently make the same tests for stale reads. Their ids must have the same meanings.
pub(crate) fn have_same_tests(left: &[Statement], right: &[Statement]) -> bool {
    let [left, right] =
        [left, right].map(|block| block.chunks(1).filter(|part| has_tests(part)).collect_vec());
    let is_same_test =
        |pair: (&&[Statement], &&[Statement])| match (condition_of(pair.0), condition_of(pair.1)) {
            (Some(left), Some(right)) => is_same(left, right, &[]),
            _ => false,
        };
    left.len() == right.len() && left.iter().zip(&right).all(is_same_test)
}

/// Returns the condition of a block that consists of one test.
fn condition_of(test: &[Statement]) -> Option<&Expr> {
    let [Statement::If(condition, then, otherwise)] = test else { return None };
    matches!((&then[..], &otherwise[..]), ([Statement::Fail(..)], [])).then_some(condition)
}

impl<'b> Traversal<'_, '_, 'b> {
    fn tested(&mut self, block: &'b [Statement]) -> Lowering<Vec<Statement>> {
        let mut tested = Vec::new();
        for statement in block {
            let known = self.conflicts.len();
            self.statement(statement)?;
            tested.extend(self.conflicts[known..].iter().map(Conflict::test));
            tested.push(statement.clone());
        }
        Ok(tested)
    }

    fn block(&mut self, frame: Frame<'b>, block: &'b [Statement]) -> Lowering<()> {
        self.frames.push(frame);
        block.iter().try_for_each(|statement| self.statement(statement))?;
        self.frames.pop();
        Ok(())
    }

    fn statement(&mut self, statement: &'b Statement) -> Lowering<()> {
        for expression in statement.expressions() {
            self.expression(expression)?;
        }

        match statement {
            Statement::Assign { place, .. } => {
                // Every use of a sequence reads its length, which therefore stands for the cells that change with it.
                if let Some(cells) = self.scope.protocol.cells(place.variable) {
                    self.writes.retain(|write| {
                        write.place.time != place.time || !cells.contains(&write.place.variable)
                    });
                }
                self.writes.push(Write { frames: self.frames.clone(), place });
            }
            Statement::Let(name, value) => self.lets.push((name.id, value)),
            Statement::If(condition, then, otherwise) => {
                // One branch does not see the assignments of the other.
                let earlier = self.writes.len();
                self.block(Frame::If(condition, true), then)?;
                let in_then = self.writes.split_off(earlier);
                self.block(Frame::If(condition, false), otherwise)?;
                self.writes.extend(in_then);
            }
            Statement::For(name, body) => self.block(Frame::For(name), body)?,
            Statement::Fail(..) => {}
        }
        Ok(())
    }

    fn expression(&mut self, expression: &'b Expr) -> Lowering<()> {
        let outer = self.frames.len();
        match expression.kind.evaluation() {
            Evaluation::Strict => {
                for operand in expression.operands() {
                    self.expression(operand)?;
                }
            }
            Evaluation::Until(decisive, operands) => {
                for operand in operands {
                    self.expression(operand)?;
                    self.frames.push(Frame::If(operand, !decisive));
                }
            }
            Evaluation::Branch([condition, then, otherwise]) => {
                self.expression(condition)?;
                for (value, branch) in [(true, then), (false, otherwise)] {
                    self.frames.push(Frame::If(condition, value));
                    self.expression(branch)?;
                    self.frames.pop();
                }
            }
            Evaluation::ForEach(name, body) => {
                self.frames.push(Frame::For(name));
                self.quantified.push(name);
                self.expression(body)?;
                self.quantified.pop();
            }
        }
        self.frames.truncate(outer);

        if let ExprKind::Read(place) = &expression.kind {
            return self.read(place);
        }
        assert_eq!(expression.kind.reads(), Reads::Nothing, "a step reads only places");
        Ok(())
    }

    /// Compares a read at the current position with each earlier assignment.
    fn read(&mut self, read: &Place) -> Lowering<()> {
        let protocol = self.scope.protocol;
        for position in 0..self.writes.len() {
            let Write { frames, place: written } = &self.writes[position];
            let written = *written;
            if written.variable != read.variable || written.time >= read.time {
                continue;
            }
            let pairs =
                operands(protocol, written).into_iter().zip_eq(operands(protocol, read)).collect_vec();
            if pairs.iter().any(|(left, right)| are_different_constants(left, right)) {
                continue;
            }

            let common = frames.iter().zip(&self.frames).take_while(|(left, right)| left.is(right)).count();
            let mut free = self.quantified.clone();
            for frame in &frames[common..] {
                if let Frame::For(finished) = frame {
                    free.push(finished);
                }
            }

            let frames = [&frames[..], &self.frames[common..]].concat();
            let mut conflict = self.conflict(&frames, &pairs, read.span)?;
            if conflict.is_evident(&free, &protocol.variables[read.variable]) {
                self.evident = Some(read.variable);
                return Err(read_after_write(protocol, written, read));
            }

            conflict.simplify(self.scope)?;
            if conflict.contradicts(self.guard)
                || self.conflicts.iter().any(|known| known.subsumes(&conflict))
            {
                continue;
            }
            if !conflict.is_finite(self.initialized) {
                return Err(read_after_write(protocol, written, read));
            }
            if self.conflicts.len() == MAX_TESTS || conflict.names().count() > MAX_DEPTH {
                let message = "the block reads too many variables that it may have assigned";
                return Err(too_large(message, read.span));
            }
            self.conflicts.push(conflict);
        }
        Ok(())
    }

    /// Returns the condition that all `frames` are entered, and that the expressions of each pair are then equal.
    fn conflict(&mut self, frames: &[Frame<'b>], pairs: &[(&Expr, &Expr)], span: Span) -> Lowering<Conflict> {
        let mut parts = Vec::new();
        for frame in frames {
            match *frame {
                Frame::For(name) => parts.push(Part::Exists(name.clone())),
                Frame::If(condition, value) => {
                    let condition = self.without_lets(condition, span)?;
                    parts.extend(conjuncts(condition, value).into_iter().map(Part::Condition));
                }
            }
        }

        for (left, right) in pairs {
            let sides = [self.without_lets(left, span)?, self.without_lets(right, span)?];
            parts.push(Part::Equation(Box::new(sides)));
        }
        Ok(Conflict { parts, span })
    }

    /// Returns a copy of `expression` that can be evaluated anywhere in the block. Its binders have new names.
    fn without_lets(&mut self, expression: &Expr, span: Span) -> Lowering<Expr> {
        let mut copy = self.scope.copy(expression, span)?;
        for &(name, value) in self.lets.iter().rev() {
            if copy.uses(&[name]) {
                self.scope.substitute(&mut copy, &mut FxHashMap::from_iter([(name, value.clone())]), span)?;
                // This bounds the depth of the result.
                copy = self.scope.copy(&copy, span)?;
            }
        }
        self.scope.substitute(&mut copy, &mut FxHashMap::default(), span)?;
        Ok(copy)
    }
}

impl Frame<'_> {
    /// Whether both are the same occurrence of a construct.
    fn is(&self, other: &Self) -> bool {
        match (*self, *other) {
            (Frame::If(left, first), Frame::If(right, second)) => ptr::eq(left, right) && first == second,
            (Frame::For(left), Frame::For(right)) => ptr::eq(left, right),
            _ => false,
        }
    }
}

impl Part {
    fn expressions(&self) -> &[Expr] {
        match self {
            Part::Exists(_) => &[],
            Part::Condition(condition) => slice::from_ref(condition),
            Part::Equation(sides) => &sides[..],
        }
    }

    fn expressions_mut(&mut self) -> &mut [Expr] {
        match self {
            Part::Exists(_) => &mut [],
            Part::Condition(condition) => slice::from_mut(condition),
            Part::Equation(sides) => &mut sides[..],
        }
    }

    /// Whether this is an equation whose sides are the same.
    fn is_trivial(&self) -> bool {
        matches!(self, Part::Equation(sides) if is_same(&sides[0], &sides[1], &[]))
    }

    fn is_same(&self, other: &Part) -> bool {
        match (self, other) {
            (Part::Exists(left), Part::Exists(right)) => left.id == right.id,
            (Part::Condition(left), Part::Condition(right)) => is_same(left, right, &[]),
            (Part::Equation(left), Part::Equation(right)) => are_same_sides(left, right),
            _ => false,
        }
    }
}

impl Conflict {
    /// Returns the quantified names, outermost first.
    fn names(&self) -> impl Iterator<Item = &Local> {
        self.parts.iter().filter_map(|part| if let Part::Exists(name) = part { Some(name) } else { None })
    }

    fn equations(&self) -> impl Iterator<Item = &[Expr; 2]> {
        self.parts
            .iter()
            .filter_map(|part| if let Part::Equation(sides) = part { Some(&**sides) } else { None })
    }

    /// Returns the number of conditions and sides of equations in which `name` occurs.
    fn uses_of(&self, name: &Local) -> usize {
        self.parts.iter().flat_map(Part::expressions).filter(|expression| expression.uses(&[name.id])).count()
    }

    /// Whether `part` is an equation between `name`, which nothing else constrains, and a value of its type.
    fn can_satisfy(&self, name: &Local, part: &Part) -> bool {
        let Part::Equation(sides) = part else { return false };
        self.is_unconstrained(name, sides) && sides.iter().all(|side| name.ty.includes(&side.ty))
    }

    /// Whether `name` is one of the `sides` of an equation, and occurs nowhere else.
    fn is_unconstrained(&self, name: &Local, sides: &[Expr; 2]) -> bool {
        sides.iter().any(|side| side.is_local(name.id)) && self.uses_of(name) == 1
    }

    /// Whether each equation holds in every state, if necessary by the choice of a `free` name: that of a quantifier
    /// around the read, or of a finished loop around the assignment.
    fn is_evident(&self, free: &[&Local], variable: &Variable) -> bool {
        let owner = variable.owner.map(|owner| Type::from(Domain::Component(owner)));
        let declared = owner.iter().chain(&variable.indices);

        self.equations().zip(declared).all(|(sides, declared)| {
            // An operand outside its declared type is a fault in any case.
            let covers = |name: &Local| {
                name.ty.includes(declared) || sides.iter().all(|side| name.ty.includes(&side.ty))
            };
            is_same(&sides[0], &sides[1], &[])
                || free.iter().any(|name| self.is_unconstrained(name, sides) && covers(name))
        })
    }

    /// Removes the quantifiers and equations that are not needed. Some provers accept few quantifiers in a step.
    fn simplify(&mut self, scope: &mut Scope<'_>) -> Lowering<()> {
        self.parts.retain(|part| !part.is_trivial());

        // The inner names come first, so that each is replaced by one whose scope includes its own.
        let mut inner = Vec::new();
        for position in (0..self.parts.len()).rev() {
            let Part::Exists(name) = &self.parts[position] else { continue };
            inner.push(name.id);

            if let Some(value) = self.value_of(name, &inner) {
                let values = &mut FxHashMap::from_iter([(name.id, value.clone())]);
                self.parts.remove(position);
                for expression in self.parts[position..].iter_mut().flat_map(Part::expressions_mut) {
                    scope.substitute(expression, values, self.span)?;
                }
                self.parts.retain(|part| !part.is_trivial());
            } else if let Some(equation) = self.parts.iter().position(|part| self.can_satisfy(name, part)) {
                self.parts.remove(equation);
                self.parts.remove(position);
            } else if self.uses_of(name) == 0 && !scope.protocol.is_actor(&name.ty) {
                // Only a component type can be empty.
                self.parts.remove(position);
            }
        }
        Ok(())
    }

    /// Whether a step can test the condition, because none of its quantifiers needs infinitely many values.
    fn is_finite(&self, protocol: &Protocol) -> bool {
        self.parts.iter().enumerate().all(|(position, part)| match part {
            Part::Exists(name) => confines(protocol, &self.condition_from(position + 1), name),
            Part::Condition(_) | Part::Equation(_) => true,
        })
    }

    /// Returns a name other than the `inner` ones that an equation gives as the value of `name`. Any other expression
    /// could have a fault where `name` is used.
    fn value_of(&self, name: &Local, inner: &[LocalId]) -> Option<&Expr> {
        for [left, right] in self.equations() {
            for (side, value) in [(left, right), (right, left)] {
                let is_outer = matches!(value.kind, ExprKind::Local(id) if !inner.contains(&id));
                if side.is_local(name.id) && is_outer && name.ty.includes(&value.ty) {
                    return Some(value);
                }
            }
        }
        None
    }

    /// Whether a condition or the `guard` says that two equal expressions differ.
    fn contradicts(&self, guard: &Expr) -> bool {
        let mut conditions = guard.conjuncts();
        for part in &self.parts {
            if let Part::Condition(condition) = part {
                conditions.push(condition);
            }
        }

        conditions.into_iter().filter_map(different_sides).any(|sides| {
            is_same(&sides[0], &sides[1], &[]) || self.equations().any(|equal| are_same_sides(equal, sides))
        })
    }

    /// Whether this condition evidently holds whenever `other` does.
    fn subsumes(&self, other: &Conflict) -> bool {
        self.parts.iter().rev().all(|part| other.parts.iter().any(|candidate| part.is_same(candidate)))
    }

    /// Returns the statement that fails if the condition holds.
    fn test(&self) -> Statement {
        Statement::If(self.condition_from(0), vec![Statement::Fail(self.span, STALE_READ)], Vec::new())
    }

    /// Returns the parts from this position on as an expression.
    fn condition_from(&self, position: usize) -> Expr {
        let span = self.span;
        let mut condition = build::truth(true);
        for part in self.parts[position..].iter().rev() {
            condition = match part {
                Part::Exists(name) => build::exists(slice::from_ref(name), condition),
                Part::Condition(first) => build::all([first.clone(), condition]),
                Part::Equation(sides) => build::all([
                    Expr::condition(ExprKind::Compare(Comparison::Equal, sides.clone()), span),
                    condition,
                ]),
            };
            condition.span = span;
        }
        condition
    }
}

/// Returns the operands that identify a place. A set is one place, whichever member is accessed.
fn operands<'e>(protocol: &Protocol, place: &'e Place) -> Vec<&'e Expr> {
    let mut operands = place.operands().collect_vec();
    if protocol.is_set(place.variable) {
        operands.truncate(usize::from(place.owner.is_some()) + protocol.dimensions(place.variable));
    }

    // A position that the sequence lacks is a fault in any case, so its test is not needed here.
    if protocol.length_of(place.variable).is_some()
        && let Some(position) = operands.last_mut()
        && let Some(unchecked) = unchecked_position(protocol, position)
    {
        *position = unchecked;
    }
    operands
}

/// Splits the claim that `condition` has this `value` into conjuncts, in the order of their evaluation.
pub(crate) fn conjuncts(condition: Expr, value: bool) -> Vec<Expr> {
    match (condition.kind, value) {
        (ExprKind::Not(inner), _) => conjuncts(*inner, !value),
        (ExprKind::And(operands), true) | (ExprKind::Or(operands), false) => {
            operands.into_iter().flat_map(|operand| conjuncts(operand, value)).collect()
        }
        (kind, _) => vec![build::having(value, Expr { kind, ..condition })],
    }
}

/// Returns two expressions that differ if `condition` holds.
pub(crate) fn different_sides(condition: &Expr) -> Option<&[Expr; 2]> {
    match &condition.kind {
        ExprKind::Compare(Comparison::NotEqual | Comparison::Less | Comparison::Greater, sides) => {
            Some(sides)
        }
        ExprKind::Not(inner) if let ExprKind::Compare(Comparison::Equal, sides) = &inner.kind => Some(sides),
        _ => None,
    }
}

fn are_different_constants(left: &Expr, right: &Expr) -> bool {
    matches!((&left.kind, &right.kind), (ExprKind::Constant(left), ExprKind::Constant(right)) if left != right)
}

/// Whether two pairs have the same expressions, in either order.
fn are_same_sides([first, second]: &[Expr; 2], [left, right]: &[Expr; 2]) -> bool {
    is_same(first, left, &[]) && is_same(second, right, &[])
        || is_same(first, right, &[]) && is_same(second, left, &[])
}

fn read_after_write(protocol: &Protocol, written: &Place, read: &Place) -> Diagnostic {
    let name = protocol.variables[read.variable].name.replace("[]", "").replace(FLAG, "");
    let mut help = format!(
        "choose the value with a parameter, or name it above the assignment, as in `let {}' = …;`",
        name.replace('.', "_")
    );
    if protocol.cells(read.variable).is_some() {
        help += ", or combine two changes, as in `s := append(tail(s), x);`";
    }

    let message = format!("`{name}` is read after it is assigned");
    let error = Diagnostic::new(&codes::READ_AFTER_WRITE, message, read.span, "read here");
    error.label(written.span, "assigned here").help(help)
}
