//! An instance as a transition system on packed states.
//!
//! Each slot is a field. Opaque values are numbered by their first occurrence and ordered values by their rank, so
//! equivalent states are equal. The conjuncts of a guard that test one small field are compiled into [`Cubes`], which
//! finds the candidate commands 64 at a time. The action of a step is the number of its command.

mod outcomes;
mod pruning;
pub mod symmetry;

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering};

use itertools::Itertools;
pub use outcomes::Scratch;
pub use outcomes::draw::{Drawn, Draws};
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_emulation::expression::terms::{FALSE, TRUE};
use paramcheck_emulation::expression::{Expression, Reference};
use paramcheck_explicit::pack::{Condition, Cubes, FieldId, Layout, Value, ValueSet};
use paramcheck_explicit::system::{
    Action, Expanded, FaultId, Goal, Halt, Hints, Packed, State as _, TransitionSystem,
};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, SlotId, State};
use paramcheck_rewriting_protocol::model::{NONE, SortId};
use paramcheck_rewriting_protocol::semantics::UNIT;
use pruning::Pruning;

use crate::ground::{
    Command, Effect, ErrorCondition, Values, {self},
};

/// The maximum number of values of a field that [`Cubes`] tests.
const MAX_TESTED: usize = 64;

/// The maximum number of words of all initial states together.
const MAX_INITIAL_WORDS: usize = 1 << 26;

/// The maximum number of values that one command tries in one state.
const MAX_TRIES: usize = 1 << 22;

/// The number of initial values that may be tried for each state that a search may visit, and the bounds on their total.
const TRIES_PER_STATE: usize = 32;
const MIN_INITIAL_TRIES: usize = 1 << 18;
const MAX_INITIAL_TRIES: usize = 1 << 26;

/// The reason why an instance has no transition system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoSystem {
    /// The instance is too large, or the budget is exhausted.
    NotBuilt(NotBuilt),
    /// There are more initial states than the limit allows.
    StateLimit,
    /// An `init` condition has a fault.
    InitialFault,
}

impl From<NotBuilt> for NoSystem {
    fn from(reason: NotBuilt) -> Self {
        NoSystem::NotBuilt(reason)
    }
}

/// The transition system of an instance.
pub struct ProtocolSystem {
    /// The position of each slot in a packed state. Field `i` is slot `i`.
    pub layout: Layout,
    /// The commands. The number of a command is its action.
    pub commands: Vec<Command>,
    /// The condition under which a state without steps is not a deadlock.
    pub is_terminated: Expression,
    /// The commands in the form in which they run.
    compiled: Vec<Compiled>,
    cubes: Cubes,
    sorts: IndexVec<SortId, SortSlots>,
    /// For each slot, whether it holds an opaque or ordered value.
    is_sorted: IndexVec<SlotId, bool>,
    initial: Vec<Packed>,
    budget: Budget,
}

/// The slots that hold the values of one sort.
struct SortSlots {
    is_ordered: bool,
    slots: Vec<SlotId>,
}

/// The part of a command's guard that [`Cubes`] does not test.
struct Compiled {
    /// Entry `k` has the conjuncts that can be evaluated once `k` choices are made.
    checks: Vec<Vec<Expression>>,
    /// For the initial command, the test of the conjuncts that also read later choices.
    pruning: Option<Box<Pruning>>,
    /// Whether the command assigns an opaque or ordered value.
    renames: bool,
    /// The maximum number of values that the command tries in one state.
    max_tries: usize,
    /// Whether the command has been enabled in some state.
    was_enabled: AtomicBool,
}

impl ProtocolSystem {
    /// Grounds `instance`, and enumerates its initial states, of which there may be at most `max_states`.
    ///
    /// # Errors
    /// See [`NoSystem`].
    pub fn new(instance: &Instance<'_>, max_states: usize, budget: &Budget) -> Result<Self, NoSystem> {
        let mut system = ProtocolSystem::without_initial_states(instance, budget)?;
        system.initial = system.initial_states(&ground::initial(instance, budget)?, max_states)?;
        Ok(system)
    }

    /// Grounds `instance` for a caller that brings its own initial states.
    ///
    /// # Errors
    /// The instance is too large, or the budget is exhausted.
    pub fn without_initial_states(instance: &Instance<'_>, budget: &Budget) -> Result<Self, NotBuilt> {
        let values: IndexVec<SlotId, Values> =
            instance.slots.indices().map(|slot| Values::of(instance, instance.slot_type(slot))).collect();
        let mut sorts: IndexVec<SortId, _> = instance
            .protocol
            .sorts
            .iter()
            .map(|sort| SortSlots { is_ordered: sort.is_ordered, slots: Vec::new() })
            .collect();
        for slot in instance.slots.indices() {
            instance.slot_type(slot).sort().into_iter().for_each(|sort| sorts[sort].slots.push(slot));
        }
        let layout = Layout::new(values.enumerate().map(|(slot, values)| match values {
            Values::Range(low, high) => ValueSet::range((*low, *high)),
            // Such a slot has no initial value, so the instance has no state.
            Values::Listed(listed) if listed.is_empty() => ValueSet::range((NONE, NONE)),
            Values::Listed(listed) => {
                let runs = listed.chunk_by(|left, right| left + 1 == *right);
                ValueSet::of_ranges(&runs.map(|run| (run[0], run[run.len() - 1])).collect_vec())
            }
            Values::Sort { sort, is_optional } => {
                // The number of an opaque value is at most that of the earlier slots of its sort.
                let SortSlots { is_ordered, slots } = &sorts[*sort];
                let last =
                    if *is_ordered { slots.len() - 1 } else { slots.partition_point(|own| *own < slot) };
                // Unpacking skips a field with one value, so there must be at least two.
                ValueSet::range((if *is_optional { NONE } else { 0 }, last.max(1) as i64))
            }
        }));
        let is_sorted = values.iter().map(|values| matches!(values, Values::Sort { .. })).collect();
        let mut commands = Vec::new();
        let mut compiled = Vec::new();
        let mut conditions = Vec::new();
        for command in ground::commands(instance, budget)? {
            budget.check()?;
            let (condition, rest) = split_guard(&command.guard, &values);
            if condition.iter().all(|(_, allowed)| !allowed.is_empty()) {
                compiled.push(Compiled::new(&command, rest, &is_sorted));
                conditions.push(condition);
                commands.push(command);
            }
        }
        let cubes = Cubes::new(&layout, &conditions, budget)?;
        let cubes = cubes.unwrap_or_else(|| unreachable!("only small fields are tested"));
        Ok(ProtocolSystem {
            layout,
            commands,
            compiled,
            cubes,
            sorts,
            is_sorted,
            is_terminated: ground::is_terminated(instance, budget)?,
            initial: Vec::new(),
            budget: budget.clone(),
        })
    }

    fn initial_states(&self, command: &Command, max_states: usize) -> Result<Vec<Packed>, NoSystem> {
        let max_tries =
            max_states.saturating_mul(TRIES_PER_STATE).clamp(MIN_INITIAL_TRIES, MAX_INITIAL_TRIES);
        let pruning = Some(Box::new(Pruning::new(command, self.layout.field_count())));
        let compiled =
            Compiled { max_tries, pruning, ..Compiled::new(command, command.guard.clone(), &self.is_sorted) };
        let mut states = Vec::new();
        let mut scratch = Scratch::unset(self.layout.field_count());
        let limit = max_states.min(MAX_INITIAL_WORDS / (self.layout.words() + 4));
        let is_hopeless = least_outcomes(command, self.layout.field_count()) > limit;
        let mut failure = None;
        let flow = self.outcomes(
            command,
            &compiled,
            &Packed::zero(self.layout.words()),
            &mut scratch,
            &mut |state| {
                failure = match state {
                    None => Some(NoSystem::InitialFault),
                    Some(_) if is_hopeless || states.len() == limit => Some(NoSystem::StateLimit),
                    Some(state) => {
                        states.push(state);
                        return ControlFlow::Continue(());
                    }
                };
                ControlFlow::Break(())
            },
        );
        match (flow, failure) {
            (_, Some(failure)) => Err(failure),
            (ControlFlow::Break(Some(Halt::Stopped(stop))), _) => Err(NotBuilt::Stopped(stop).into()),
            (ControlFlow::Break(_), _) => Err(NotBuilt::TooLarge("combinations of initial values").into()),
            (ControlFlow::Continue(()), _) => Ok(states),
        }
    }

    /// Calls `each` on every enabled step, with its target or with `None` for a fault.
    #[inline]
    pub fn expand(
        &self,
        from: &Packed,
        scratch: &mut Scratch,
        each: &mut impl FnMut(Action, Option<Packed>) -> ControlFlow<()>,
    ) -> Expanded {
        self.enter(from, scratch);
        let mut expanded = Expanded::default();
        for group in 0..self.cubes.groups() {
            let mut candidates = self.cubes.holding_in(group, from);
            while candidates != 0 {
                let number = group * 64 + candidates.trailing_zeros() as usize;
                candidates &= candidates - 1;
                let compiled = &self.compiled[number];
                let before = expanded.enabled;
                let flow = self.outcomes(&self.commands[number], compiled, from, scratch, &mut |target| {
                    expanded.enabled += 1;
                    if target.is_none() {
                        expanded.halt =
                            expanded.halt.or(Some(Halt::Fault(Some(number as Action), FaultId(0))));
                    }
                    each(number as Action, target)
                });
                // Reading first keeps the threads from contending for the flag.
                if expanded.enabled > before && !compiled.was_enabled.load(Ordering::Relaxed) {
                    compiled.was_enabled.store(true, Ordering::Relaxed);
                }
                if let ControlFlow::Break(halt) = flow {
                    return Expanded { halt: halt.or(expanded.halt), ..expanded };
                }
            }
        }
        expanded
    }

    /// Calls `each` on the targets of a command, without the conjuncts of its guard that `is_ignored` selects.
    pub fn force(
        &self,
        from: &Packed,
        action: Action,
        is_ignored: impl Fn(&[SlotId]) -> bool,
        each: &mut impl FnMut(Packed) -> ControlFlow<()>,
    ) {
        let command = &self.commands[action as usize];
        let mut scratch = Scratch::default();
        let slots = |conjunct: &Expression| {
            variables(conjunct)
                .into_iter()
                .filter(|own| *own < self.is_sorted.len())
                .map(SlotId::new)
                .collect_vec()
        };
        let kept = command.guard.iter().filter(|conjunct| !is_ignored(&slots(conjunct)));
        let compiled = Compiled::new(command, kept.cloned().collect(), &self.is_sorted);
        self.enter(from, &mut scratch);
        let _ = self.outcomes(command, &compiled, from, &mut scratch, &mut |target| {
            target.map_or(ControlFlow::Continue(()), &mut *each)
        });
    }

    /// Whether the instance has an initial state.
    pub fn has_initial_state(&self) -> bool {
        !self.initial.is_empty()
    }

    /// Returns one of the initial states, if there is any.
    pub fn first_initial_state(&self) -> Option<State> {
        self.initial.first().map(|state| self.unpack(state))
    }

    /// Returns the commands that have been enabled in some state that was expanded.
    pub fn enabled_so_far(&self) -> impl Iterator<Item = &Command> {
        let pairs = self.commands.iter().zip(&self.compiled);
        pairs.filter(|(_, compiled)| compiled.was_enabled.load(Ordering::Relaxed)).map(|(command, _)| command)
    }

    /// Packs a state that is canonical in the sense of the reference semantics. Returns `None` if a value does not fit.
    pub fn pack(&self, state: &State) -> Option<Packed> {
        self.layout.pack_values(state.as_slice())
    }

    /// Returns a state of the reference semantics whose canonical form is `state`.
    pub fn unpack(&self, state: &Packed) -> State {
        let value = |slot: SlotId| match self.layout.value(state.words(), FieldId::new(slot.index())) {
            rank if self.is_sorted[slot] && rank != NONE => (rank + 1) * UNIT,
            value => value,
        };
        self.is_sorted.indices().map(value).collect()
    }

    /// Whether a condition on slots holds in `state`.
    pub fn holds(&self, condition: &Expression, state: &Packed) -> bool {
        evaluate(condition, |slot| self.layout.value(state.words(), FieldId::new(slot))) != 0
    }

    /// Returns the goal of reaching a state that satisfies `error`.
    pub fn goal<'a>(&'a self, error: &'a ErrorCondition) -> Goal<'a, Packed> {
        if error.if_live == FALSE {
            return Goal::of_dead(|state| self.holds(&error.if_dead, state));
        }
        let holds = |state: &Packed, is_dead| {
            Some(self.holds(if is_dead { &error.if_dead } else { &error.if_live }, state))
        };
        Goal::new(holds).weighing(error.if_live.size() / 8)
    }
}

impl TransitionSystem for ProtocolSystem {
    type State = Packed;
    type Scratch = Scratch;

    fn initial(&self) -> Vec<Packed> {
        self.initial.clone()
    }

    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        self.expand(from, scratch, &mut |action, target| {
            target.map_or(ControlFlow::Continue(()), |target| each(action, target))
        })
    }

    fn hints(&self) -> Hints {
        let weight = 4 + self.layout.field_count() / 4 + self.commands.len() / 4;
        Hints { words: self.layout.words(), spare_bits: self.layout.spare_bits(), weight }
    }
}

impl Compiled {
    fn new(command: &Command, conjuncts: Vec<Expression>, is_sorted: &IndexVec<SlotId, bool>) -> Self {
        fn renames(effects: &[Effect], is_sorted: &IndexVec<SlotId, bool>) -> bool {
            effects.iter().any(|effect| match effect {
                Effect::Set(slot, _) => is_sorted[*slot],
                Effect::If(_, then, otherwise) => renames(then, is_sorted) || renames(otherwise, is_sorted),
            })
        }
        let mut checks = vec![Vec::new(); command.choices.len() + 1];
        for conjunct in conjuncts {
            let needed =
                variables(&conjunct).last().map_or(0, |last| (last + 1).saturating_sub(is_sorted.len()));
            checks[needed].push(conjunct);
        }
        Compiled {
            checks,
            pruning: None,
            renames: renames(&command.effects, is_sorted),
            max_tries: MAX_TRIES,
            was_enabled: AtomicBool::new(false),
        }
    }
}

/// Returns a lower bound on the number of outcomes of the initial command, assuming that there is one. The bound is 1
/// for a command that can have a fault, so that the enumeration can still find the fault.
fn least_outcomes(command: &Command, slots: usize) -> usize {
    if command.fault != FALSE {
        return 1;
    }

    let constrained: BTreeSet<_> = command.guard.iter().flat_map(variables).collect();
    let mut inhabited = BTreeSet::new();
    let mut outcomes = 1_usize;
    for (position, choice) in command.choices.iter().enumerate() {
        assert!(choice.is_needed == TRUE, "each choice is the value of a slot");
        let options = match &choice.values {
            Values::Range(low, high) => (*low..=*high).size_hint().0,
            Values::Listed(values) => values.len(),
            // Besides a new value, there is `none` or an earlier value.
            Values::Sort { sort, is_optional } if *is_optional || inhabited.contains(sort) => 2,
            Values::Sort { sort, .. } => {
                inhabited.insert(*sort);
                1
            }
        };
        if !constrained.contains(&(slots + position)) {
            outcomes = outcomes.saturating_mul(options);
        }
    }
    outcomes
}

/// Evaluates a ground expression, given the value of each variable by its number.
#[inline]
fn evaluate(expression: &Expression, value: impl Fn(usize) -> i64) -> i64 {
    let atom = &mut |atom: &Reference| {
        if let Reference::Variable(id) = atom { Some(value(id.index())) } else { None }
    };
    expression.value(atom).unwrap_or_else(|| unreachable!("ground expressions always have a value"))
}

/// Returns the numbers of the variables in `expression`, in ascending order.
fn variables(expression: &Expression) -> Vec<usize> {
    let mut variables = Vec::new();
    expression.atoms(&mut |atom| {
        variables.extend(if let Reference::Variable(id) = atom { Some(id.index()) } else { None })
    });
    variables.into_iter().sorted().dedup().collect()
}

/// Splits a guard into the tests of single small fields, and the other conjuncts.
fn split_guard(guard: &[Expression], values: &IndexVec<SlotId, Values>) -> (Condition, Vec<Expression>) {
    let mut condition = Condition::new();
    let mut rest = Vec::new();
    for conjunct in guard {
        let tested = variables(conjunct).into_iter().exactly_one().ok().and_then(|slot| {
            match values.get(SlotId::new(slot))? {
                Values::Range(low, high) if high - low < MAX_TESTED as i64 => {
                    Some((slot, (*low..=*high).collect()))
                }
                Values::Listed(listed) if listed.len() <= MAX_TESTED => Some((slot, listed.clone())),
                _ => None,
            }
        });
        match tested {
            Some((slot, all)) => {
                let allowed = all.into_iter().positions(|value| evaluate(conjunct, |_| value) != 0);
                condition.push((FieldId::new(slot), allowed.map(Value::new).collect()));
            }
            None => rest.push(conjunct.clone()),
        }
    }
    (condition, rest)
}
