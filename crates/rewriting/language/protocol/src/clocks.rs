//! Finds the clocks whose instants matter only by their distance from the present, so that a cycle can repeat at later times.
//!
//! A *clock* is a shared natural number that steps only increase. Its *instants* are the variables to which they assign
//! its value, perhaps with an offset or by way of another instant. The steps and some given conditions may use these in
//! the following ways only, where `x` is an instant or the clock, and `b` is bounded by constants, parameters and types:
//!
//! | use | forms |
//! | --- | --- |
//! | by the distance | comparing `now - x` with `b`; `x := now + e`, where `e` is not negative; copying an instant |
//! | by the time itself | comparing `x` with `b`; storing `b` in an instant |
//!
//! Let K exceed each `b` of the first row, and A each of the second. No comparison distinguishes the times from A to
//! `now - K`. [`Clock::normalize`] merges them into one, and moves the later times so that `now` is A + K. That keeps the
//! result of each comparison, and commutes with each assignment. Time does not go back, so merged times stay merged.
//! Hence states with the same normal form are bisimilar, with the same steps and runtime errors. A cycle between
//! two of them can be repeated forever, and is as fair in each round.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_text::source::Span;

use crate::instance::{Instance, SlotId, State};
use crate::lower::values::numbers::is_nonnegative;
use crate::model::build::{self, constant_truth};
use crate::model::{
    Arithmetic, Evaluation, Expr, ExprKind, NONE, Place, Protocol, Statement, UNBOUNDED, VariableId, is_same,
};
use crate::semantics::Interpreter;

/// A clock whose instants matter only up to a bounded distance.
#[derive(Clone, Debug)]
pub struct Clock {
    /// The clock itself.
    pub now: VariableId,
    /// The clock and its instants.
    pub times: BTreeSet<VariableId>,
    /// The comparisons of distances, each with its two sides.
    distances: Vec<Vec<Expr>>,
    /// Likewise, the comparisons of times, and the fixed times that are stored.
    dates: Vec<Vec<Expr>>,
}

/// A use of a clock or an instant that depends on more than a bounded distance.
#[derive(Clone, Copy, Debug)]
pub struct Irregularity {
    /// The clock.
    pub now: VariableId,
    /// The position of the use.
    pub span: Span,
}

/// The factors of the times in a sum. It has at most one instant.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Factors {
    now: i64,
    instant: i64,
}

/// The factors of the clock alone.
const NOW: Factors = Factors { now: 1, instant: 0 };

/// The result of checking a part of the model. The error is the position of an [`Irregularity`].
type Checked<T = ()> = Result<T, Span>;

impl Protocol {
    /// Returns the clocks of the steps and the `conditions`, which should be ideal: the encoding of a time is irregular. No
    /// two of them share an instant.
    pub fn clocks(&self, conditions: Vec<&Expr>) -> Vec<Clock> {
        let mut clocks: Vec<Clock> = Vec::new();
        for clock in self.analyze_counters(conditions).into_iter().flatten() {
            if clocks.iter().all(|other| other.times.is_disjoint(&clock.times)) {
                clocks.push(clock);
            }
        }
        clocks
    }

    /// Returns the reasons why the other shared numbers that steps count in are no [clocks](Protocol::clocks).
    pub fn irregular_clocks(&self, conditions: Vec<&Expr>) -> Vec<Irregularity> {
        self.analyze_counters(conditions).into_iter().filter_map(Result::err).collect()
    }

    /// Checks each shared natural number that some step computes from its own value.
    fn analyze_counters(&self, conditions: Vec<&Expr>) -> Vec<Result<Clock, Irregularity>> {
        let Some(bodies) = &self.value_sorts.ideal else { return Vec::new() };
        let mut assignments = Vec::new();
        for body in bodies.iter() {
            Statement::visit(&body.block, &mut |statement| {
                if let Statement::Assign { place, value: Some(value) } = statement {
                    assignments.push((place, value));
                }
            });
        }

        let mut counters = BTreeSet::new();
        for (place, value) in &assignments {
            let is_number = self.natural(&self.variables[place.variable].ty).is_some();
            if is_number && place.operands().next().is_none() && carries(value, &[place.variable].into()) {
                counters.insert(place.variable);
            }
        }

        let analyze = |now| {
            let times = self.times(now, &assignments);
            let mut clock = Clock { now, times, distances: Vec::new(), dates: Vec::new() };
            for body in bodies.iter() {
                clock.check_expression(self, &body.guard)?;
                if constant_truth(&body.guard) != Some(false) {
                    clock.check_block(self, &body.block)?;
                }
            }
            clock.check_operands(self, conditions.iter().copied())?;
            Ok(clock)
        };
        counters.into_iter().map(|now| analyze(now).map_err(|span| Irregularity { now, span })).collect()
    }

    /// Returns a clock and its instants. These have its type, and a fixed number of elements.
    fn times(&self, now: VariableId, assignments: &[(&Place, &Expr)]) -> BTreeSet<VariableId> {
        let mut times = BTreeSet::from([now]);
        loop {
            let known = times.len();
            for (place, value) in assignments {
                let variable = &self.variables[place.variable];
                if variable.ty.domain == self.variables[now].ty.domain
                    && !variable.indices.iter().any(|index| self.is_value_sort(index))
                    && carries(value, &times)
                {
                    times.insert(place.variable);
                }
            }
            if times.len() == known {
                return times;
            }
        }
    }
}

/// Whether the value of a number is computed from one of the `times`, other than through a condition or an index.
fn carries(number: &Expr, times: &BTreeSet<VariableId>) -> bool {
    match &number.kind {
        ExprKind::Read(place) => times.contains(&place.variable),
        ExprKind::Arithmetic(_, both) => both.iter().any(|operand| carries(operand, times)),
        ExprKind::If(parts) => parts[1..].iter().any(|branch| carries(branch, times)),
        _ => false,
    }
}

/// Whether the slot of a time holds a number, rather than `none`.
pub fn is_present(instance: &Instance<'_>, id: SlotId, state: &State) -> bool {
    let slot = &instance.slots[id];
    let Some(flag) = instance.protocol.enclosing_flag(slot.variable) else { return state[id] != NONE };
    state[instance.slot(flag, slot.owner, &slot.indices).expect("a flag has the indices of its content")] != 0
}

/// Whether a statement marks the optional value whose content is `place` as absent.
fn clears(protocol: &Protocol, statement: &Statement, place: &Place) -> bool {
    let Statement::Assign { place: flag, value: Some(value) } = statement else { return false };
    protocol.enclosing_flag(place.variable) == Some(flag.variable)
        && flag.indices.len() == place.indices.len()
        && build::is(value, false)
        && flag.operands().zip_eq(place.operands()).all(|(left, right)| is_same(left, right, &[]))
}

/// Returns the branches that a test may select. A constant such as `BUG` may switch one off.
fn possible_branches<T>(test: &Expr, [then, otherwise]: [T; 2]) -> Vec<T> {
    match constant_truth(test) {
        Some(true) => vec![then],
        Some(false) => vec![otherwise],
        None => vec![then, otherwise],
    }
}

impl Clock {
    /// Replaces `state` by its normal form, which may exceed the bounds of the instance.
    pub fn normalize(&self, instance: &Instance<'_>, state: &mut State) {
        let protocol = instance.protocol;
        let value_of = |variable| state[instance.slot(variable, None, &[]).expect("the variable is shared")];
        let beyond = |uses: &[Vec<Expr>]| {
            let bounds = uses.iter().map(|numbers| self.bound(protocol, numbers, &value_of));
            bounds.map(|bound| bound.expect("the use has been checked").saturating_add(1)).max().unwrap_or(0)
        };
        let horizon = beyond(&self.distances);
        let early = beyond(&self.dates);
        if horizon.saturating_add(early) >= UNBOUNDED {
            return;
        }

        // If the time itself matters, it can only be turned back.
        let zero = instance.zero(&protocol.variables[self.now].ty);
        let mut shift = value_of(self.now) - zero - horizon - early;
        if !self.dates.is_empty() {
            shift = shift.max(0);
        }
        for (id, slot) in instance.slots.enumerate() {
            if self.times.contains(&slot.variable) && is_present(instance, id, state) {
                let time = state[id] - zero;
                state[id] = zero + time.min(early).max(time - shift);
            }
        }
    }

    /// Returns a bound on the absolute value of any sum or difference of some `numbers`, apart from their times.
    fn bound(
        &self,
        protocol: &Protocol,
        numbers: &[Expr],
        parameter: &impl Fn(VariableId) -> i64,
    ) -> Option<i64> {
        let mut total: i64 = 0;
        for number in numbers {
            let of = |operands| self.bound(protocol, operands, parameter);
            total = total.saturating_add(match &number.kind {
                ExprKind::Constant(value) => value.saturating_abs(),
                ExprKind::Read(place) if self.times.contains(&place.variable) => 0,
                ExprKind::Read(place) if protocol.parameters.variables.contains(&place.variable) => {
                    parameter(place.variable)
                }
                ExprKind::Arithmetic(Arithmetic::Add | Arithmetic::Subtract, both) => of(&both[..])?,
                ExprKind::Arithmetic(Arithmetic::Multiply, both) => {
                    of(&both[..1])?.saturating_mul(of(&both[1..])?)
                }
                ExprKind::Arithmetic(Arithmetic::Divide, both) => of(&both[..1])?,
                ExprKind::If(parts) => of(&parts[1..2])?.max(of(&parts[2..])?),
                _ => {
                    let [low, high] = number.ty.ends()?;
                    let greatest = high.max(low.saturating_neg());
                    (greatest < UNBOUNDED).then_some(greatest)?
                }
            });
        }
        Some(total)
    }

    /// Checks an ideal block.
    fn check_block(&mut self, protocol: &Protocol, block: &[Statement]) -> Checked {
        for (position, statement) in block.iter().enumerate() {
            match statement {
                // No expression depends on the content of `none`.
                Statement::Assign { place, value: Some(Expr { kind: ExprKind::Constant(_), .. }) }
                    if position > 0 && clears(protocol, &block[position - 1], place) => {}
                Statement::Assign { place, value } => {
                    self.check_operands(protocol, place.operands())?;
                    match value {
                        _ if !self.times.contains(&place.variable) => self.check_operands(protocol, value)?,
                        Some(value) => self.check_stored(protocol, place, value)?,
                        None => return Err(place.span),
                    }
                }
                Statement::Let(name, value) if Statement::uses(&block[position + 1..], name.id) => {
                    self.check_expression(protocol, value)?;
                }
                // Only its runtime errors remain.
                Statement::Let(_, value) => {
                    self.factors(protocol, value)?;
                }
                Statement::If(test, then, otherwise) => {
                    self.check_expression(protocol, test)?;
                    for branch in possible_branches(test, [then, otherwise]) {
                        self.check_block(protocol, branch)?;
                    }
                }
                Statement::For(_, body) => self.check_block(protocol, body)?,
                Statement::Fail(..) => {}
            }
        }
        Ok(())
    }

    /// Checks a value that is stored in the clock or in an instant.
    fn check_stored(&mut self, protocol: &Protocol, target: &Place, value: &Expr) -> Checked {
        if let ExprKind::If(parts) = &value.kind {
            self.check_expression(protocol, &parts[0])?;
            for branch in possible_branches(&parts[0], [&parts[1], &parts[2]]) {
                self.check_stored(protocol, target, branch)?;
            }
            return Ok(());
        }

        let is_later = self.factors(protocol, value)? == [NOW].into() && is_nonnegative(protocol, value, &[]);
        if is_later {
            return Ok(());
        } else if target.variable == self.now {
            return Err(target.span);
        }

        if !carries(value, &self.times) {
            self.dates.push(self.bounded(protocol, std::slice::from_ref(value), target.span)?);
            return Ok(());
        }
        let is_copy = matches!(value.kind, ExprKind::Read(_));
        if is_copy { Ok(()) } else { Err(target.span) }
    }

    /// Checks an expression whose value must be the same in a state and in its normal form.
    fn check_expression(&mut self, protocol: &Protocol, expression: &Expr) -> Checked {
        let span = expression.span;
        match &expression.kind {
            ExprKind::Compare(_, sides) if sides.iter().any(|side| carries(side, &self.times)) => {
                let numbers = self.bounded(protocol, &sides[..], span)?;
                for Factors { now, instant } in self.sum(protocol, sides, -1, span)? {
                    if now + instant == 0 {
                        self.distances.push(numbers.clone());
                    } else if now.abs() + instant.abs() == 1 {
                        self.dates.push(numbers.clone());
                    } else {
                        return Err(span);
                    }
                }
                Ok(())
            }
            ExprKind::Read(place) if self.times.contains(&place.variable) => Err(span),
            kind if let Evaluation::Until(last, operands) = kind.evaluation() => {
                let evaluated =
                    operands.iter().take_while_inclusive(|operand| constant_truth(operand) != Some(last));
                self.check_operands(protocol, evaluated)
            }
            _ => self.check_operands(protocol, expression.operands()),
        }
    }

    fn check_operands<'e>(
        &mut self,
        protocol: &Protocol,
        operands: impl IntoIterator<Item = &'e Expr>,
    ) -> Checked {
        operands.into_iter().try_for_each(|operand| self.check_expression(protocol, operand))
    }

    /// Returns a copy of the `numbers` at `span`, provided that they have a [bound](Clock::bound).
    fn bounded(&self, protocol: &Protocol, numbers: &[Expr], span: Span) -> Checked<Vec<Expr>> {
        self.bound(protocol, numbers, &|_| 0).ok_or(span)?;
        Ok(numbers.to_vec())
    }

    /// Checks that a number is a sum of times and other numbers. Returns the factors for each outcome of its conditions.
    fn factors(&mut self, protocol: &Protocol, number: &Expr) -> Checked<BTreeSet<Factors>> {
        if !carries(number, &self.times) {
            self.check_expression(protocol, number)?;
            return Ok([Factors::default()].into());
        }

        match &number.kind {
            ExprKind::Read(place) => {
                self.check_operands(protocol, place.operands())?;
                Ok([if place.variable == self.now { NOW } else { Factors { now: 0, instant: 1 } }].into())
            }
            ExprKind::Arithmetic(Arithmetic::Add, both) => self.sum(protocol, both, 1, number.span),
            ExprKind::Arithmetic(Arithmetic::Subtract, both) => self.sum(protocol, both, -1, number.span),
            ExprKind::If(parts) => {
                self.check_expression(protocol, &parts[0])?;
                let mut cases = self.factors(protocol, &parts[1])?;
                cases.extend(self.factors(protocol, &parts[2])?);
                Ok(cases)
            }
            _ => Err(number.span),
        }
    }

    /// Like [`Clock::factors`], for the first operand plus `sign` times the second.
    fn sum(
        &mut self,
        protocol: &Protocol,
        both: &[Expr; 2],
        sign: i64,
        span: Span,
    ) -> Checked<BTreeSet<Factors>> {
        let left = self.factors(protocol, &both[0])?;
        let right = self.factors(protocol, &both[1])?;

        let mut cases = BTreeSet::new();
        for (left, right) in left.iter().cartesian_product(&right) {
            // The order of two old instants is lost.
            if left.instant != 0 && right.instant != 0 {
                return Err(span);
            }
            cases.insert(Factors {
                now: left.now + sign * right.now,
                instant: left.instant + sign * right.instant,
            });
        }
        Ok(cases)
    }
}

/// The differences between states that affect neither the steps nor some property.
#[derive(Clone, Debug, Default)]
pub struct Abstraction {
    /// The clocks.
    pub clocks: Vec<Clock>,
    /// The [unobserved](Protocol::unobserved) variables.
    pub unobserved: Vec<VariableId>,
}

impl Abstraction {
    /// Returns `state` in the normal form of each clock.
    pub fn normalized(&self, instance: &Instance<'_>, mut state: State) -> State {
        for clock in &self.clocks {
            clock.normalize(instance, &mut state);
        }
        state
    }

    /// Returns a key for comparisons. States with the same key are bisimilar.
    pub fn key(&self, interpreter: &Interpreter<'_>, state: &State) -> State {
        interpreter.observation(&self.normalized(interpreter.instance, state.clone()), &self.unobserved)
    }
}
