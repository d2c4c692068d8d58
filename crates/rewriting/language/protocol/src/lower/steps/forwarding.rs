//! Lets the statements of a block read what earlier ones have assigned to a variable.
//!
//! Every expression of a lowered block reads the state before the step. So a read becomes a conditional expression, which
//! yields the value of the last assignment to the same place, if there has been one. It repeats only evaluations that the
//! block has made by then, so it adds no runtime error.
//!
//! A value outside the variable's type has been a runtime error, so it no longer matters what a read yields. Still, no
//! expression may leave its type. So most reads test the value. The provers could not decide that test for a counter,
//! whose read gets a wider type instead, like a name that `let` binds to the value.

use itertools::Itertools;
use rustc_hash::FxHashMap;

use crate::lower::values::expression::{Lowering, Scope};
use crate::model::{
    Expr, ExprKind, FLAG, Local, LocalId, Place, Protocol, Statement, Type, VariableId, build, is_same,
};

/// A construct around a statement.
#[derive(Clone)]
struct Frame {
    /// A number that identifies the construct. Both branches of an `if` have the same.
    id: usize,
    kind: FrameKind,
}

#[derive(Clone)]
enum FrameKind {
    /// A condition that has this value.
    If(Expr, bool),
    For(Local),
}

/// An assignment, whose expressions can be evaluated anywhere within its loops.
#[derive(Clone)]
struct Write {
    frames: Vec<Frame>,
    place: Place,
    value: Option<Expr>,
}

struct Forwarding<'s, 'a> {
    scope: &'s mut Scope<'a>,
    variables: Vec<VariableId>,
    frames: Vec<Frame>,
    constructs: usize,
    lets: FxHashMap<LocalId, Expr>,
    /// The new type of each `let` whose value has got a wider one.
    widened: FxHashMap<LocalId, Type>,
    writes: Vec<Write>,
    /// Whether every read so far has an exact replacement.
    is_exact: bool,
}

/// Replaces the reads of the `wanted` variables in `block`, and of the other parts of their sequences. Returns `false` if some value is
/// chosen by `any`, or by an iteration that the place does not determine. The block is then useless.
///
/// # Errors
/// The result is too large.
pub(crate) fn forward(
    scope: &mut Scope<'_>,
    wanted: &[VariableId],
    block: &mut [Statement],
) -> Lowering<bool> {
    let protocol = scope.protocol;
    let mut variables = Vec::new();
    for whole in wanted.iter().map(|variable| protocol.length_of(*variable).unwrap_or(*variable)) {
        variables.push(whole);
        variables.extend(protocol.cells(whole).unwrap_or_default());
    }
    let is_exact =
        !variables.iter().any(|id| guards_reference(protocol, *id) || is_chosen(protocol, block, *id));

    let mut forwarding = Forwarding {
        scope,
        variables,
        frames: Vec::new(),
        constructs: 0,
        lets: FxHashMap::default(),
        widened: FxHashMap::default(),
        writes: Vec::new(),
        is_exact,
    };
    forwarding.block(block)?;
    Ok(forwarding.is_exact)
}

/// Whether `variable` is the flag of a record with a reference. Each test of that flag also reads the old reference.
fn guards_reference(protocol: &Protocol, variable: VariableId) -> bool {
    let Some(record) = protocol.variables[variable].name.strip_suffix(FLAG) else { return false };
    protocol
        .variables
        .iter()
        .any(|field| field.ty.is_optional && field.name.starts_with(&format!("{record}.")))
}

/// Whether `variable` is part of an optional value to which `block` assigns `any`.
fn is_chosen(protocol: &Protocol, block: &[Statement], variable: VariableId) -> bool {
    let flag = protocol.enclosing_flag(variable).unwrap_or(variable);
    let mut is_chosen = false;
    Statement::visit(block, &mut |statement| {
        if let Statement::Assign { place, value: None } = statement {
            is_chosen |= protocol.enclosing_flag(place.variable) == Some(flag);
        }
    });
    is_chosen
}

/// Marks the reads of a copy as reads of the state before the step. Those of the original are tested where they are.
fn backdate(expression: &mut Expr) {
    if let ExprKind::Read(place) = &mut expression.kind {
        place.time = 0;
    }
    expression.operands_mut().into_iter().for_each(backdate);
}

/// Returns a conditional expression with the type of its last branch.
fn choice(tests: Vec<Expr>, then: Expr, otherwise: Expr) -> Expr {
    let Expr { ty, span, .. } = otherwise.clone();
    let kind = if tests.is_empty() {
        then.kind
    } else {
        ExprKind::If(Box::new([Expr::all(tests, span), then, otherwise]))
    };
    Expr::new(kind, ty, span)
}

/// Extends the type of a number, so that it includes the range `other`.
fn widen(ty: &mut Type, other: &Type) {
    *ty = ty.join(other).expect("both types are ranges");
}

impl Forwarding<'_, '_> {
    fn block(&mut self, block: &mut [Statement]) -> Lowering<()> {
        for statement in block {
            self.constructs += 1;
            let id = self.constructs;
            match statement {
                Statement::Assign { place, value } => {
                    let mut write =
                        Write { frames: self.frames.clone(), place: place.clone(), value: value.clone() };
                    for (original, copy) in place
                        .operands_mut()
                        .chain(value)
                        .zip_eq(write.place.operands_mut().chain(&mut write.value))
                    {
                        *copy = self.forwarded(original)?;
                    }
                    if self.variables.contains(&write.place.variable) {
                        self.writes.push(write);
                    }
                }
                Statement::Let(name, value) => {
                    let former = value.ty.clone();
                    let value = self.forwarded(value)?;
                    if value.ty != former {
                        widen(&mut name.ty, &value.ty);
                        self.widened.insert(name.id, name.ty.clone());
                    }
                    self.lets.insert(name.id, value);
                }
                Statement::If(condition, then, otherwise) => {
                    let condition = self.forwarded(condition)?;
                    self.within(Frame { id, kind: FrameKind::If(condition.clone(), true) }, then)?;
                    self.within(Frame { id, kind: FrameKind::If(condition, false) }, otherwise)?;
                }
                Statement::For(name, body) => {
                    self.within(Frame { id, kind: FrameKind::For(name.clone()) }, body)?
                }
                Statement::Fail(..) => {}
            }
        }
        Ok(())
    }

    fn within(&mut self, frame: Frame, block: &mut [Statement]) -> Lowering<()> {
        self.frames.push(frame);
        self.block(block)?;
        self.frames.pop();
        Ok(())
    }

    /// Replaces the reads in an expression, and returns a [portable](Self::portable) copy.
    fn forwarded(&mut self, expression: &mut Expr) -> Lowering<Expr> {
        self.replace_reads(expression)?;
        self.portable(expression)
    }

    /// Returns a copy of `expression` that has the same value later in the block.
    fn portable(&mut self, expression: &Expr) -> Lowering<Expr> {
        let mut copy = expression.clone();
        self.scope.substitute(&mut copy, &mut self.lets, expression.span)?;
        backdate(&mut copy);
        self.scope.copy(&copy, expression.span)
    }

    /// Replaces the reads in an expression. If its type is a range, that may get wider.
    fn replace_reads(&mut self, expression: &mut Expr) -> Lowering<()> {
        // The operand of a conversion to `nat` keeps its range, which shows that the result is not negative.
        let is_conversion = matches!(expression.kind, ExprKind::Arithmetic(..))
            && self.scope.protocol.natural(&expression.ty).is_some();
        let admits_any_number = !is_conversion
            && matches!(
                expression.kind,
                ExprKind::Compare(..) | ExprKind::Arithmetic(..) | ExprKind::If(_) | ExprKind::Read(_)
            );
        let mut has_wider_operand = false;
        for operand in expression.operands_mut() {
            let former = operand.ty.clone();
            self.replace_reads(operand)?;
            if operand.ty != former && !admits_any_number {
                self.narrow(operand, former)?;
            } else {
                has_wider_operand |= operand.ty != former;
            }
        }
        self.update_type(expression, has_wider_operand);

        let ExprKind::Read(place) = &mut expression.kind else { return Ok(()) };
        if !self.variables.contains(&place.variable) {
            return Ok(());
        }

        let read = place.clone();
        place.time = 0;
        let old = expression.clone();
        let earlier = self
            .writes
            .iter()
            .filter(|write| write.place.variable == read.variable && write.place.time < read.time);
        for write in earlier.cloned().collect_vec() {
            if let Some((tests, value)) = self.effect(write, &read, &old)? {
                if self.scope.protocol.counters.bounds.contains_key(&read.variable) {
                    widen(&mut expression.ty, &value.ty);
                }
                *expression = choice(tests, value, self.scope.copy(expression, read.span)?);
            }
        }
        Ok(())
    }

    /// Gives a `number` its `former` range again, which it leaves only after a runtime error.
    fn narrow(&mut self, number: &mut Expr, former: Type) -> Lowering<()> {
        let [low, high] = former.ends().expect("only a range gets wider");
        let tests = self.scope.is_of_type(number, &former)?;
        let placeholder = Expr::constant(0.clamp(low, high), former, number.span);
        *number = choice(tests, number.clone(), placeholder);
        Ok(())
    }

    /// Extends the type of an expression by the values that result from a wider operand, or from a wider `let`.
    fn update_type(&self, expression: &mut Expr, has_wider_operand: bool) {
        let Expr { kind, ty, .. } = expression;
        match kind {
            ExprKind::Local(id) if let Some(wider) = self.widened.get(id) => widen(ty, wider),
            ExprKind::Arithmetic(operator, both) if has_wider_operand => {
                // Otherwise, the result has an unbounded type, which includes all integers until it is encoded.
                if let [Some(left), Some(right)] = [both[0].ty.ends(), both[1].ty.ends()] {
                    widen(ty, &Type::of_results(*operator, left, right));
                }
            }
            ExprKind::If(parts) if has_wider_operand => {
                widen(ty, &parts[1].ty);
                widen(ty, &parts[2].ty);
            }
            _ => {}
        }
    }

    /// Returns the conditions under which `write` has assigned the place of `read`, and the value. `old` is the value before the step.
    fn effect(&mut self, write: Write, read: &Place, old: &Expr) -> Lowering<Option<(Vec<Expr>, Expr)>> {
        let protocol = self.scope.protocol;
        let common = write
            .frames
            .iter()
            .zip(&self.frames)
            .take_while(|(theirs, ours)| theirs.id == ours.id)
            .collect_vec();
        if common.iter().any(|(theirs, ours)| matches!((&theirs.kind, &ours.kind), (FrameKind::If(_, left), FrameKind::If(_, right)) if left != right)) {
return Ok(None);
}
        let finished = &write.frames[common.len()..];
        let operands: Vec<_> = read.operands().map(|operand| self.portable(operand)).try_collect()?;

        // The place determines the iteration of each loop that has ended.
        let mut tests = Vec::new();
        let mut iterations = FxHashMap::default();
        for frame in finished {
            match &frame.kind {
                FrameKind::If(condition, truth) => tests.push(build::having(*truth, condition.clone())),
                FrameKind::For(name) => {
                    let Some(position) = write.place.operands().position(|operand| operand.is_local(name.id))
                    else {
                        self.is_exact = false;
                        return Ok(None);
                    };
                    let operand = &operands[position];
                    if protocol.may_be_outside(operand, &name.ty, &self.scope.signed) {
                        tests.extend(self.scope.is_of_type(operand, &name.ty)?);
                    }
                    iterations.insert(name.id, operand.clone());
                }
            }
        }

        for (written, operand, original) in
            itertools::izip!(write.place.operands(), &operands, read.operands())
        {
            let is_plain = !original.contains(&|part| matches!(part.kind, ExprKind::Read(_)));
            match (&written.kind, &operand.kind) {
                (ExprKind::Constant(left), ExprKind::Constant(right)) if left != right => return Ok(None),
                _ if is_plain && is_same(written, operand, &[]) => {}
                // The original operand stays, since it may have a stale read.
                _ => tests.push(build::equal(written.clone(), original.clone())),
            }
        }

        let Some(mut value) = write.value else {
            self.is_exact = false;
            return Ok(None);
        };
        for part in tests.iter_mut().chain([&mut value]) {
            self.scope.substitute(part, &mut iterations, read.span)?;
        }

        let ty = &protocol.variables[read.variable].ty;
        if !protocol.counters.bounds.contains_key(&read.variable)
            && protocol.may_be_outside(&value, ty, &self.scope.signed)
        {
            value = choice(self.scope.is_of_type(&value, ty)?, value, old.clone());
        }
        Ok(Some((tests, value)))
    }
}
