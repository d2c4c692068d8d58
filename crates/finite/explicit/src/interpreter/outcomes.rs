//! Runs one command in one state: enumerates its choices, and builds the canonical successor for each.

pub(super) mod draw;

use std::ops::ControlFlow;

use paramcheck_base::index::Idx;
use paramcheck_program::command::{Command, Effect, NONE, Values};

use super::{Compiled, Frame, Interpreter, SortSlots};
use crate::pack::FieldId;
use crate::system::{Halt, Packed, State};

/// The distance between consecutive ordered values while a command runs. New values bisect the gaps.
const GAP: i64 = 1 << 40;

/// The number of tries between two checks of the budget.
const TRIES_PER_CHECK: usize = 1 << 8;

/// The buffers of one thread.
#[derive(Clone, Default)]
pub struct Scratch {
    /// The state before the step.
    pub(super) frame: Frame,
    /// The state before a join.
    joining: Frame,
    /// Whether the budget is ignored.
    is_unmetered: bool,
    /// The values after the step, if they are needed unpacked.
    next: Vec<i64>,
    /// For each choice that has been made, the values that remain.
    remaining: Vec<Remaining>,
    /// The values of a sort in some order, while they are renamed.
    order: Vec<i64>,
}

impl Scratch {
    /// Creates the buffers for a command that reads no slot.
    pub(super) fn unset(system: &Interpreter) -> Self {
        let mut scratch = Scratch::default();
        scratch.frame.values = vec![NONE; system.layout.field_count()];
        scratch.frame.renew(system);
        scratch
    }

    /// Creates the buffers for repeating steps that a search has already paid for.
    pub(super) fn unmetered() -> Self {
        Scratch { is_unmetered: true, ..Scratch::default() }
    }

    /// Makes room for `count` choices after the `slots`.
    #[inline]
    pub(super) fn reserve(&mut self, slots: usize, count: usize) {
        self.frame.values.resize(self.frame.values.len().max(slots + count), NONE);
        self.remaining.resize_with(self.remaining.len().max(count), Remaining::default);
    }

    /// Sets the variables of a command's choices.
    #[inline]
    pub(super) fn choose_all(&mut self, system: &Interpreter, choices: &[i64]) {
        let slots = system.layout.field_count();
        self.reserve(slots, choices.len());
        for (variable, value) in (slots..).zip(choices) {
            self.frame.choose(variable, *value);
        }
    }
}

/// The values that a choice has yet to try: those of a range, and then the listed ones from last to first.
#[derive(Clone, Default)]
struct Remaining {
    range: std::ops::Range<i64>,
    listed: Vec<i64>,
}

/// Either all outcomes have been listed, or the listing ends: with a halt, or because the caller has seen enough.
pub(super) type Flow = ControlFlow<Option<Halt>>;

impl SortSlots {
    /// Numbers opaque values by their first occurrence, and ordered values by their rank. `order` is a buffer.
    #[inline]
    pub fn renumber(&self, values: &mut [i64], order: &mut Vec<i64>) {
        order.clear();
        if self.is_ordered {
            order.extend(self.slots.iter().map(|slot| values[slot.index()]).filter(|value| *value != NONE));
            order.sort_unstable();
            order.dedup();
        }
        for slot in &self.slots {
            let value = &mut values[slot.index()];
            if *value != NONE {
                *value = order.iter().position(|known| known == value).unwrap_or_else(|| {
                    order.push(*value);
                    order.len() - 1
                }) as i64;
            }
        }
    }
}

impl Interpreter {
    /// Unpacks `state` into the buffers.
    pub(super) fn enter(&self, state: &Packed, scratch: &mut Scratch) {
        self.layout.unpack_values(state.words(), &mut scratch.frame.values);
        for slot in self.sorts.iter().filter(|sort| sort.is_ordered).flat_map(|sort| &sort.slots) {
            let value = &mut scratch.frame.values[slot.index()];
            *value = if *value == NONE { NONE } else { (*value + 1) * GAP };
        }
        scratch.frame.renew(self);
    }

    /// Calls `each` with the successor for each choice that satisfies the guard, or with `None` if it has a fault.
    /// The buffers must hold `from`.
    #[inline]
    pub(super) fn outcomes(
        &self,
        command: &Command,
        compiled: &Compiled,
        from: &Packed,
        scratch: &mut Scratch,
        each: &mut impl FnMut(Option<Packed>, &mut Frame) -> ControlFlow<()>,
    ) -> Flow {
        let slots = self.layout.field_count();
        let count = command.choices.len();
        if !scratch.frame.all_hold(self, &compiled.checks[0]) {
            return Flow::Continue(());
        } else if count == 0 {
            return each(self.fire(command, compiled, from, scratch), &mut scratch.frame)
                .map_break(|()| None);
        }

        scratch.reserve(slots, count);
        if let Some(cases) = compiled.unrolled.cases(self, command, &compiled.checks[1..]) {
            for case in cases {
                if !scratch.frame.all_hold(self, &case.command.guard) {
                    continue;
                }
                for (variable, value) in (slots..).zip(&case.values) {
                    scratch.frame.choose(variable, *value);
                }
                let target = self.fire(&case.command, compiled, from, scratch);
                each(target, &mut scratch.frame).map_break(|()| None)?;
            }
            return Flow::Continue(());
        }

        // Unrolling can save work, so hits must not delay it.
        if compiled.unrolled.is_warming_up() {
            scratch.frame.log = None;
        }

        let mut depth = 0;
        let mut operations = 0;
        self.offer(command, depth, scratch)?;
        for tries in 1..compiled.max_tries {
            if tries % TRIES_PER_CHECK == 0 {
                // A hit would not charge this work.
                scratch.frame.log = None;
                if !scratch.is_unmetered
                    && let Err(stop) = self.budget.check()
                {
                    return Flow::Break(Some(Halt::Stopped(stop)));
                }
            }
            let remaining = &mut scratch.remaining[depth];
            let Some(value) = remaining.range.next().or_else(|| remaining.listed.pop()) else {
                if depth == 0 {
                    return Flow::Continue(());
                }
                depth -= 1;
                continue;
            };
            scratch.frame.choose(slots + depth, value);

            if let Some(pruning) = &compiled.pruning {
                match pruning.admits(&scratch.frame.values[..=slots + depth], &mut operations, &self.budget) {
                    Ok(true) => {}
                    Ok(false) => continue,
                    Err(stop) => return Flow::Break(Some(Halt::Stopped(stop))),
                }
            }
            if !scratch.frame.all_hold(self, &compiled.checks[depth + 1]) {
                continue;
            } else if depth + 1 == count {
                each(self.fire(command, compiled, from, scratch), &mut scratch.frame).map_break(|()| None)?;
            } else {
                depth += 1;
                self.offer(command, depth, scratch)?;
            }
        }
        Flow::Break(Some(Halt::TooManySteps))
    }

    /// Lists the values that the choice at `depth` has to try.
    fn offer(&self, command: &Command, depth: usize, scratch: &mut Scratch) -> Flow {
        let Scratch { frame, remaining, order, .. } = scratch;
        let choice = &command.choices[depth];
        let Remaining { range, listed } = &mut remaining[depth];
        *range = 0..0;
        listed.clear();

        if !frame.holds(self, &choice.is_needed) {
            // No effect that is executed reads the value.
            listed.push(NONE);
            return Flow::Continue(());
        }

        match &choice.values {
            Values::Range(low, high) => *range = *low..*high + 1,
            Values::Listed(all) => listed.extend(all.iter().rev()),
            Values::Among(conditions) => {
                for (position, condition) in conditions.iter().enumerate().rev() {
                    if frame.holds(self, condition) {
                        listed.push(position as i64);
                    }
                }
                if listed.is_empty() {
                    listed.push(NONE);
                }
            }
            Values::Sort { sort, is_optional } => {
                for slot in &self.sorts[*sort].slots {
                    frame.log_read(*slot);
                }

                let is_same_sort = |earlier: &usize| command.choices[*earlier].values.sort() == Some(*sort);
                let earlier =
                    (0..depth).filter(is_same_sort).map(|earlier| self.layout.field_count() + earlier);
                let used = self.sorts[*sort].slots.iter().map(|slot| slot.index()).chain(earlier);
                order.clear();
                order.extend(used.map(|variable| frame.values[variable]).filter(|value| *value != NONE));
                order.sort_unstable();
                order.dedup();

                listed.extend(is_optional.then_some(NONE));
                listed.extend(&*order);
                if !self.sorts[*sort].is_ordered {
                    listed.push(order.last().map_or(0, |last| last + 1));
                    return Flow::Continue(());
                }

                // Only the order matters, so one new value in each gap represents all others.
                listed.push(order.last().unwrap_or(&0) + GAP);
                for (below, above) in [0].iter().chain(&*order).zip(&*order) {
                    if above - below < 2 {
                        return Flow::Break(Some(Halt::TooManySteps));
                    }
                    listed.push(below.midpoint(*above));
                }
            }
        }
        Flow::Continue(())
    }

    /// Returns the successor for the current choices, or `None` if the step has a fault.
    #[inline]
    fn fire(
        &self,
        command: &Command,
        compiled: &Compiled,
        from: &Packed,
        scratch: &mut Scratch,
    ) -> Option<Packed> {
        let Scratch { frame, joining, next, order, .. } = scratch;
        if frame.holds(self, &command.fault) {
            return None;
        }

        let mut target = from.clone();
        next.clear();
        if compiled.renames || !command.joins.is_empty() {
            next.extend_from_slice(&frame.values);
        }
        let mut fits = self.apply(&command.effects, frame, next, target.words_mut());

        for join in &command.joins {
            joining.values.clone_from(next);
            joining.renew(self);
            // A slot that a join reads has either its old value, or one that follows from the slots logged so far.
            joining.log = frame.log.take();
            fits &= self.apply(&self.program.joins[*join], joining, next, target.words_mut());
            frame.log = joining.log.take();
        }

        if compiled.renames {
            for sort in &self.sorts {
                sort.renumber(next, order);
                for slot in &sort.slots {
                    // The new number of a value depends on all slots of its sort.
                    frame.log_read(*slot);
                    frame.log_write(*slot);
                    fits &= self.set(target.words_mut(), slot.index(), next[slot.index()]);
                }
            }
        }

        assert!(
            fits || compiled.is_weakened,
            "a step without a fault assigns only values of the slot's type"
        );
        fits.then_some(target)
    }

    /// Writes to `next` unless it is empty, and to `target` unless the slot holds a sort. Returns whether the values fit.
    fn apply(&self, effects: &[Effect], frame: &mut Frame, next: &mut [i64], target: &mut [u64]) -> bool {
        let mut fits = true;
        for effect in effects {
            match effect {
                Effect::Set(slot, value) => {
                    let value = frame.value(self, value);
                    if let Some(unpacked) = next.get_mut(slot.index()) {
                        *unpacked = value;
                    }
                    if !self.is_sorted[*slot] {
                        frame.log_write(*slot);
                        fits &= self.set(target, slot.index(), value);
                    }
                }
                Effect::If(condition, then, otherwise) => {
                    let branch = if frame.holds(self, condition) { then } else { otherwise };
                    if !branch.is_empty() {
                        fits &= self.apply(branch, frame, next, target);
                    }
                }
            }
        }
        fits
    }

    #[inline]
    fn set(&self, target: &mut [u64], slot: usize, value: i64) -> bool {
        self.layout.set_value(target, FieldId::new(slot), value)
    }
}
