//! Runs one command in one state: enumerates its choices, and builds the canonical successor for each.

pub(super) mod draw;

use std::ops::ControlFlow;

use paramcheck_base::index::Idx;
use paramcheck_emulation::expression::Expression;
use paramcheck_explicit::pack::FieldId;
use paramcheck_explicit::system::{Halt, Packed, State};
use paramcheck_rewriting_protocol::model::NONE;

use super::{Compiled, ProtocolSystem, SortSlots, evaluate};
use crate::ground::{Command, Effect, Values};

/// The distance between consecutive ordered values while a command runs. New values bisect the gaps.
const GAP: i64 = 1 << 40;

/// The number of tries between two checks of the budget.
const TRIES_PER_CHECK: usize = 1 << 8;

/// The buffers of one thread.
#[derive(Clone, Default)]
pub struct Scratch {
    /// The value of each slot, and then of each choice.
    values: Vec<i64>,
    /// For the slots of a sort, their values after the step.
    next: Vec<i64>,
    /// For each choice that has been made, the values that remain.
    remaining: Vec<Remaining>,
    /// The values of a sort in some order, while they are renamed.
    order: Vec<i64>,
}

impl Scratch {
    /// Creates the buffers for a command that reads none of the `slots`.
    pub(super) fn unset(slots: usize) -> Self {
        Scratch { values: vec![NONE; slots], ..Scratch::default() }
    }
}

/// The values that a choice has yet to try: those of a range, and then the listed ones from last to first.
#[derive(Clone, Default)]
struct Remaining {
    range: std::ops::Range<i64>,
    listed: Vec<i64>,
}

/// Either all outcomes have been listed, or the listing ends: with a halt, or because the caller has seen enough.
type Flow = ControlFlow<Option<Halt>>;

fn holds(conjuncts: &[Expression], values: &[i64]) -> bool {
    conjuncts.iter().all(|conjunct| evaluate(conjunct, |variable| values[variable]) != 0)
}

impl SortSlots {
    /// Numbers opaque values by their first occurrence, and ordered values by their rank. `order` is a buffer.
    #[inline]
    pub(super) fn renumber(&self, values: &mut [i64], order: &mut Vec<i64>) {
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

impl ProtocolSystem {
    /// Unpacks `state` into the buffers.
    pub(super) fn enter(&self, state: &Packed, scratch: &mut Scratch) {
        self.layout.unpack_values(state.words(), &mut scratch.values);
        for slot in self.sorts.iter().filter(|sort| sort.is_ordered).flat_map(|sort| &sort.slots) {
            let value = &mut scratch.values[slot.index()];
            *value = if *value == NONE { NONE } else { (*value + 1) * GAP };
        }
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
        each: &mut impl FnMut(Option<Packed>) -> ControlFlow<()>,
    ) -> Flow {
        let slots = self.layout.field_count();
        let count = command.choices.len();
        if !holds(&compiled.checks[0], &scratch.values) {
            return Flow::Continue(());
        } else if count == 0 {
            return each(self.fire(command, compiled, from, scratch)).map_break(|()| None);
        }
        scratch.values.resize(scratch.values.len().max(slots + count), NONE);
        scratch.remaining.resize_with(scratch.remaining.len().max(count), Remaining::default);
        let mut depth = 0;
        let mut operations = 0;
        self.offer(command, depth, scratch)?;
        for tries in 1..compiled.max_tries {
            if tries % TRIES_PER_CHECK == 0
                && let Err(stop) = self.budget.check()
            {
                return Flow::Break(Some(Halt::Stopped(stop)));
            }
            let remaining = &mut scratch.remaining[depth];
            let Some(value) = remaining.range.next().or_else(|| remaining.listed.pop()) else {
                if depth == 0 {
                    return Flow::Continue(());
                }
                depth -= 1;
                continue;
            };
            scratch.values[slots + depth] = value;

            if let Some(pruning) = &compiled.pruning {
                match pruning.admits(&scratch.values[..=slots + depth], &mut operations, &self.budget) {
                    Ok(true) => {}
                    Ok(false) => continue,
                    Err(stop) => return Flow::Break(Some(Halt::Stopped(stop))),
                }
            }
            if !holds(&compiled.checks[depth + 1], &scratch.values) {
                continue;
            } else if depth + 1 == count {
                each(self.fire(command, compiled, from, scratch)).map_break(|()| None)?;
            } else {
                depth += 1;
                self.offer(command, depth, scratch)?;
            }
        }
        Flow::Break(Some(Halt::TooManySteps))
    }

    /// Lists the values that the choice at `depth` has to try.
    fn offer(&self, command: &Command, depth: usize, scratch: &mut Scratch) -> Flow {
        let Scratch { values, remaining, order, .. } = scratch;
        let choice = &command.choices[depth];
        let Remaining { range, listed } = &mut remaining[depth];
        *range = 0..0;
        listed.clear();
        if evaluate(&choice.is_needed, |variable| values[variable]) == 0 {
            // No effect that is executed reads the value.
            listed.push(NONE);
            return Flow::Continue(());
        }
        match &choice.values {
            Values::Range(low, high) => *range = *low..*high + 1,
            Values::Listed(all) => listed.extend(all.iter().rev()),
            Values::Sort { sort, is_optional } => {
                let is_same_sort = |earlier: &usize| matches!(command.choices[*earlier].values, Values::Sort { sort: own, .. } if own == *sort);
                let earlier =
                    (0..depth).filter(is_same_sort).map(|earlier| self.layout.field_count() + earlier);
                let used = self.sorts[*sort].slots.iter().map(|slot| slot.index()).chain(earlier);
                order.clear();
                order.extend(used.map(|variable| values[variable]).filter(|value| *value != NONE));
                order.sort_unstable();
                order.dedup();
                listed.extend(is_optional.then_some(NONE));
                listed.extend(&*order);
                if !self.sorts[*sort].is_ordered {
                    listed.push(order.last().map_or(0, |last| last + 1));
                    return Flow::Continue(());
                }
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
        let Scratch { values, next, order, .. } = scratch;
        if evaluate(&command.fault, |variable| values[variable]) != 0 {
            return None;
        }
        let mut target = from.clone();
        if compiled.renames {
            next.clone_from(values);
        }
        self.apply(&command.effects, values, next, target.words_mut());
        for sort in self.sorts.iter().filter(|_| compiled.renames) {
            sort.renumber(next, order);
            sort.slots.iter().for_each(|slot| self.set(target.words_mut(), slot.index(), next[slot.index()]));
        }
        Some(target)
    }

    fn apply(&self, effects: &[Effect], values: &[i64], next: &mut [i64], target: &mut [u64]) {
        for effect in effects {
            match effect {
                Effect::Set(slot, value) => match evaluate(value, |variable| values[variable]) {
                    value if self.is_sorted[*slot] => next[slot.index()] = value,
                    value => self.set(target, slot.index(), value),
                },
                Effect::If(condition, then, otherwise) => {
                    let branch =
                        if evaluate(condition, |variable| values[variable]) != 0 { then } else { otherwise };
                    self.apply(branch, values, next, target);
                }
            }
        }
    }

    #[inline]
    fn set(&self, target: &mut [u64], slot: usize, value: i64) {
        let fits = self.layout.set_value(target, FieldId::new(slot), value);
        assert!(fits, "a step without a fault assigns only values of the slot's type");
    }
}
