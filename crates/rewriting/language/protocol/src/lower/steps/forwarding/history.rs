//! Finds the value that the statements so far have given to a place.
//!
//! The [`Effect`] of a statement on a place is the condition that it has assigned the place, and the value if so. A read
//! is `if hit then value else earlier`, from the last statement back to one that surely has assigned the place. Both
//! branches of an `if` make one effect, so that `earlier` occurs only once.

use std::collections::BTreeSet;
use std::rc::Rc;
use std::{mem, slice};

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_text::diagnostic::Diagnostic;
use rustc_hash::FxHashMap;

use super::folding::{self, always_faults, choice};
use super::names::{check_size, too_long};
use super::widening::widen;
use super::{Difference, Forwarding, IN_EXPRESSION, different_pairs};
use crate::codes;
use crate::lower::encoding::beyond::may_fault;
use crate::lower::values::expression::Lowering;
use crate::lower::values::value::Measure;
use crate::model::{Expr, ExprKind, FLAG, Local, LocalId, Place, Protocol, build, is_same};

/// The assignments of one statement to one variable. All expressions are portable.
pub(super) enum Event {
    /// The value is `None` for `any`.
    Write {
        place: Place,
        value: Option<Expr>,
    },
    If {
        condition: Rc<Expr>,
        branches: [Vec<Entry>; 2],
    },
    For {
        name: Local,
        body: Vec<Entry>,
    },
}

/// An event in the history of a variable.
pub(super) struct Entry {
    event: Event,
    /// The latest [time](Place::time) of an assignment to the variable, up to and including this event.
    time: usize,
    /// The places whose values after this event have a name.
    known: Vec<Known>,
}

/// A name for the value of the place with these operands.
struct Known {
    operands: Vec<Expr>,
    name: Local,
}

/// The effect of some statements on a place.
struct Effect {
    /// The condition that they have assigned it.
    hit: Expr,
    /// Its value if so. It may have a runtime error otherwise.
    value: Expr,
}

/// The search for the value of a place.
struct Query {
    /// The place. Its operands use no `let`, but may have a runtime error.
    read: Place,
    /// The iteration that may have assigned the place, for each loop that the search has entered.
    iterations: FxHashMap<LocalId, Expr>,
    /// The facts that follow from the conditions that the search has entered.
    differences: Vec<Difference>,
    /// The number of outermost levels within which the findings so far are valid.
    depth: usize,
}

/// The effect of an entry, with the position of that in the history.
struct Found {
    level: usize,
    position: usize,
    effect: Effect,
}

impl Entry {
    pub(super) fn new(event: Event, time: usize) -> Self {
        Entry { event, time, known: Vec::new() }
    }
}

/// Returns the effect of some statements, given theirs from the last to the first.
fn in_sequence(effects: Vec<Effect>) -> Option<Effect> {
    let hit = build::any(effects.iter().map(|effect| effect.hit.clone()));
    let mut effects = effects.into_iter().rev();
    let mut value = effects.next()?.value;
    for later in effects {
        value = choice(later.hit, later.value, value);
    }
    Some(Effect { hit, value })
}

/// Adds a position at which each assignment of `body` has the name of its loop as an operand. Returns whether all have one.
fn add_positions(body: &[Entry], name: LocalId, positions: &mut BTreeSet<usize>) -> bool {
    body.iter().all(|entry| match &entry.event {
        Event::Write { place, .. } => {
            let position = place.operands().position(|operand| operand.is_local(name));
            positions.extend(position);
            position.is_some()
        }
        Event::If { branches, .. } => branches.iter().all(|branch| add_positions(branch, name, positions)),
        Event::For { body, .. } => add_positions(body, name, positions),
    })
}

impl Forwarding<'_, '_> {
    /// Replaces a read by its value at the current position. The reads in its operands have been replaced.
    pub(super) fn read(&mut self, expression: &mut Expr) -> Lowering<()> {
        let ExprKind::Read(written) = &expression.kind else { unreachable!("the expression is a read") };
        let span = written.span;
        let mut read = written.clone();
        for operand in read.operands_mut() {
            *operand = self.without_lets(operand)?;
        }

        // The test that a sequence has a position moves outward, so that it occurs only once.
        let mut check = None;
        if let Some(Expr { kind: ExprKind::If(parts), .. }) = read.indices.last()
            && always_faults(&parts[2])
        {
            let [test, position, fault] = *parts.clone();
            let last = read.indices.len() - 1;
            read.indices[last] = fault;
            check = Some((test, Expr::read(read.clone(), expression.ty.clone())));
            read.indices[last] = position;
        }

        let Some(mut value) = self.value_of(read).map_err(too_long)? else { return Ok(()) };
        if let Some((test, fault)) = check {
            let ty = value.ty.join(&fault.ty).expect("both are values of one variable");
            value = Expr::new(ExprKind::If(Box::new([test, value, fault])), ty, span);
        }

        // This renames the binders, which may also occur around the read.
        self.scope.substitute(&mut value, &mut FxHashMap::default(), span)?;
        if self.scope.protocol.counters.bounds.contains_key(&written.variable) {
            widen(&mut expression.ty, &value.ty);
        }
        expression.kind = value.kind;
        Ok(())
    }

    /// Returns the value of a place, unless no statement can have assigned it. The result has the runtime errors of the place.
    fn value_of(&mut self, read: Place) -> Lowering<Option<Expr>> {
        let protocol = self.scope.protocol;
        let Place { variable, time, span, .. } = read;
        let operands = read.operands().cloned().collect_vec();
        let mut value = Expr::read(read.clone(), protocol.variables[variable].ty.clone());

        let depth = self.depth_for_name(&value);
        let mut query = Query { read, iterations: FxHashMap::default(), differences: Vec::new(), depth };

        let mut found = Vec::new();
        match self.search(&mut query, &mut found)? {
            Some(known) => value = Expr::local(&known, span),
            None if found.is_empty() => return Ok(None),
            None => {}
        }

        for Found { level, position, effect } in found.into_iter().rev() {
            value = Expr { span, ..choice(effect.hit, effect.value, value) };
            let is_complete = self.levels[level].history[&variable][position].time < time;
            if is_complete && query.depth != IN_EXPRESSION && self.needs_name(&value) {
                self.scope.charge_copy(Measure::of(&value), span)?;
                let name = self.define(value, query.depth.max(level + 1));
                value = Expr::local(&name, span);
                let history = self.levels[level].history.get_mut(&variable).expect("the entry is there");
                history[position].known.push(Known { operands: operands.clone(), name });
            }
        }

        check_size(&value)?;
        self.scope.charge_copy(Measure::of(&value), span)?;
        Ok(Some(value))
    }

    /// Returns the number of outermost levels within which a `let` may evaluate the `read` of a place, since it cannot fail there.
    fn depth_for_name(&self, read: &Expr) -> usize {
        if may_fault(self.scope.protocol, read, &[]) {
            return IN_EXPRESSION;
        }

        // A portable operand may have lost the test that keeps it within its type, as that of `head(s)` for an unused cell.
        let has_computed_operand = read.operands().iter().any(|operand| operand.mentions(|_| true));
        let least = if has_computed_operand { self.levels.len() } else { 1 };
        read.free_names().into_keys().map(|name| self.depth_of(name)).fold(least, usize::max)
    }

    /// Adds the effects on the place to `found`, from the last one back to one that is certain. If it reaches a named value
    /// of the place first, it returns that.
    fn search(&mut self, query: &mut Query, found: &mut Vec<Found>) -> Lowering<Option<Local>> {
        let variable = query.read.variable;
        for level in (0..self.levels.len()).rev() {
            // The search changes the scope, so it cannot borrow the history from `self`.
            let Some(history) = self.levels[level].history.get_mut(&variable).map(mem::take) else {
                continue;
            };
            let mut ending = None;
            for (position, entry) in history.iter().enumerate().rev() {
                if let Some(known) = self.known(entry, query) {
                    ending = Some(Some(known));
                    break;
                }
                let Some(effect) = self.effect(&entry.event, query)? else { continue };
                let is_certain = build::is(&effect.hit, true);
                found.push(Found { level, position, effect });
                if is_certain {
                    ending = Some(None);
                    break;
                }
            }

            self.levels[level].history.insert(variable, history);
            if let Some(known) = ending {
                return Ok(known);
            }
        }
        Ok(None)
    }

    /// Returns the name for the value of the place after `entry`, if there is one that applies.
    fn known(&self, entry: &Entry, query: &mut Query) -> Option<Local> {
        if entry.time >= query.read.time {
            return None;
        }
        for Known { operands, name } in &entry.known {
            if operands.iter().zip_eq(query.read.operands()).all(|(left, right)| is_same(left, right, &[]))
                && let Some(depth) = self.depth_if_open(name.id)
            {
                query.depth = query.depth.max(depth);
                return Some(name.clone());
            }
        }
        None
    }

    /// Returns the effect of an event on the place, unless it evidently has none.
    fn effect(&mut self, event: &Event, query: &mut Query) -> Lowering<Option<Effect>> {
        let effect = match event {
            Event::Write { place, value } => self.effect_of_write(place, value.as_ref(), query)?,
            Event::If { condition, branches } => self.effect_of_branches(condition, branches, query)?,
            Event::For { name, body } => self.effect_of_loop(name, body, query)?,
        };
        Ok(effect.filter(|effect| !build::is(&effect.hit, false)))
    }

    fn effect_of_block(&mut self, block: &[Entry], query: &mut Query) -> Lowering<Option<Effect>> {
        let mut effects: Vec<Effect> = Vec::new();
        for entry in block.iter().rev() {
            effects.extend(self.effect(&entry.event, query)?);
            if effects.last().is_some_and(|effect| build::is(&effect.hit, true)) {
                break;
            }
        }
        Ok(in_sequence(effects))
    }

    fn effect_of_write(
        &mut self,
        place: &Place,
        value: Option<&Expr>,
        query: &mut Query,
    ) -> Lowering<Option<Effect>> {
        if place.time >= query.read.time {
            return Ok(None);
        }

        // After `p == q`, the rest speaks of `q` as the read does. The provers then need not relate the two.
        let span = query.read.span;
        let mut synonyms = FxHashMap::default();
        let mut equations = Vec::new();
        for (written, operand) in place.operands().zip_eq(query.read.operands().cloned().collect_vec()) {
            let mut written = self.instance(written, query)?;
            self.scope.substitute(&mut written, &mut synonyms, span)?;
            if let (ExprKind::Local(name), ExprKind::Local(_)) = (&written.kind, &operand.kind)
                && written.ty == operand.ty
            {
                synonyms.insert(*name, operand.clone());
            }
            equations.push(self.equation(written, operand, query));
        }

        let hit = build::all(equations);
        if build::is(&hit, false) {
            return Ok(None);
        }
        let value = value.ok_or_else(|| read_after_choice(self.scope.protocol, place, &query.read))?;
        let mut value = self.instance(value, query)?;
        self.scope.substitute(&mut value, &mut synonyms, span)?;
        Ok(Some(Effect { hit, value }))
    }

    /// Returns the condition that an operand of an assigned place equals that of the place that is read.
    fn equation(&self, written: Expr, read: Expr, query: &mut Query) -> Expr {
        if let Some(are_equal) = folding::are_equal(&written, &read) {
            return build::truth(are_equal);
        }

        let is_about = |left: &Expr, right: &Expr| is_same(left, &written, &[]) && is_same(right, &read, &[]);
        for Difference { sides: [left, right], depth } in query.differences.iter().chain(&self.differences) {
            if is_about(left, right) || is_about(right, left) {
                query.depth = query.depth.max(*depth);
                return build::truth(false);
            }
        }
        Expr::compare(written, Comparison::Equal, read, query.read.span)
    }

    fn effect_of_branches(
        &mut self,
        condition: &Expr,
        branches: &[Vec<Entry>; 2],
        query: &mut Query,
    ) -> Lowering<Option<Effect>> {
        let condition = self.instance(condition, query)?;
        let mut effects = [None, None];
        for ((truth, branch), effect) in [true, false].into_iter().zip(branches).zip(&mut effects) {
            if !build::is(&condition, !truth) {
                let outer = query.differences.len();
                let pairs = different_pairs(&condition, truth).into_iter();
                query.differences.extend(pairs.map(|sides| Difference { sides: sides.clone(), depth: 1 }));
                *effect = self.effect_of_block(branch, query)?;
                query.differences.truncate(outer);
            }
        }

        Ok(match effects {
            [None, None] => None,
            [Some(then), None] => Some(Effect { hit: build::all([condition, then.hit]), ..then }),
            [None, Some(otherwise)] => {
                Some(Effect { hit: build::all([build::not(condition), otherwise.hit]), ..otherwise })
            }
            [Some(then), Some(otherwise)] => Some(Effect {
                hit: choice(condition.clone(), then.hit, otherwise.hit),
                value: choice(condition, then.value, otherwise.value),
            }),
        })
    }

    /// Returns the effect of a loop that has ended. At most one iteration has assigned the place, unless all assign the same
    /// constant; see [`Statement::For`](crate::model::Statement::For).
    fn effect_of_loop(
        &mut self,
        name: &Local,
        body: &[Entry],
        query: &mut Query,
    ) -> Lowering<Option<Effect>> {
        let mut positions = BTreeSet::new();
        if !add_positions(body, name.id, &mut positions) {
            let any = self.scope.fresh(name.name.clone(), name.ty.clone());
            let effect = self.effect_of_iteration(name, Expr::local(&any, query.read.span), body, query)?;
            return Ok(effect.map(|Effect { hit, value }| {
                assert!(matches!(value.kind, ExprKind::Constant(_)), "lowering has checked the loop");
                Effect { hit: build::exists(slice::from_ref(&any), hit), value }
            }));
        }

        // The place determines the iteration.
        let protocol = self.scope.protocol;
        let mut effects = Vec::new();
        for position in positions {
            let operand = query.read.operands().nth(position).expect("both places are alike").clone();
            let mut tests = Vec::new();
            if let ExprKind::Constant(value) = operand.kind
                && name.ty.ends().is_some()
            {
                tests.push(build::truth(name.ty.contains(value)));
            } else if protocol.may_be_outside(&operand, &name.ty, &[]) {
                tests = self.scope.is_of_type(&operand, &name.ty)?;
            } else if may_fault(protocol, &operand, &[]) {
                // The value need not evaluate the operand, whose runtime error must remain.
                tests.push(Expr::compare(operand.clone(), Comparison::Equal, operand.clone(), operand.span));
            }

            let is_iteration = build::all(tests);
            if !build::is(&is_iteration, false)
                && let Some(effect) = self.effect_of_iteration(name, operand, body, query)?
            {
                effects.push(Effect { hit: build::all([is_iteration, effect.hit]), ..effect });
            }
        }
        Ok(in_sequence(effects))
    }

    fn effect_of_iteration(
        &mut self,
        name: &Local,
        value: Expr,
        body: &[Entry],
        query: &mut Query,
    ) -> Lowering<Option<Effect>> {
        query.iterations.insert(name.id, value);
        let effect = self.effect_of_block(body, query);
        query.iterations.remove(&name.id);
        effect
    }

    /// Returns a copy of a recorded expression, for the iterations of the query.
    fn instance(&mut self, recorded: &Expr, query: &mut Query) -> Lowering<Expr> {
        let span = query.read.span;
        let mut copy = self.scope.copy(recorded, span)?;
        if !query.iterations.is_empty() {
            self.expand_within(&mut copy, &query.iterations.keys().copied().collect_vec())?;
            self.scope.substitute(&mut copy, &mut query.iterations, span)?;
            folding::fold(self.scope.protocol, &mut copy);
        }
        Ok(copy)
    }
}

fn read_after_choice(protocol: &Protocol, chosen: &Place, read: &Place) -> Diagnostic {
    let name = protocol.variables[read.variable].name.replace("[]", "").replace(FLAG, "");
    let mut help =
        "choose the value with a parameter, or read the old one with `let` above the assignment".to_owned();
    if !read.operands().zip_eq(chosen.operands()).all(|(left, right)| is_same(left, right, &[])) {
        help += "; if the two places always differ, say so in the guard, as in `p != q`";
    }

    let message = format!("`{name}` is read after `any` has chosen its value");
    let error = Diagnostic::new(&codes::READ_AFTER_CHOICE, message, read.span, "read here");
    error.label(chosen.span, "chosen here").help(help)
}
