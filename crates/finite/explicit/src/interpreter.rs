//! The interpreter of guarded commands: a transition system on packed states.
//!
//! Each slot is a field. Opaque values are numbered by their first occurrence and ordered values by their rank, so
//! equivalent states are equal. The conjuncts of a guard that test one small field are compiled into [`Cubes`], which
//! finds the candidate commands 64 at a time. The action of a step is the number of its command. The module `cache`
//! saves most evaluations of the candidates.

mod cache;
pub mod decide;
mod frame;
mod outcomes;
mod pruning;
pub mod runs;
pub mod sliced;
mod sorting;
mod unrolled;

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use cache::{CachedCondition, Memory, Outcome, Tree, Visit};
use frame::Frame;
use itertools::Itertools;
pub use outcomes::Scratch;
pub use outcomes::draw::{Drawn, Draws, Walk, Walker};
use paramcheck_base::bits::ones;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::command::{Command, Commands, Effect, Firing, NONE, Sort, SortId, Values};
use paramcheck_program::expression::terms::{FALSE, TRUE};
use paramcheck_program::expression::{DefinitionId, Expression, Operator, Reference, VariableId};
use paramcheck_program::goal::StateCondition;
use pruning::Pruning;
use unrolled::Unrolled;

use crate::novelty::Feature;
use crate::pack::{Condition, Cubes, FieldId, Layout, Value, ValueSet};
use crate::system::{
    Action, Expanded, FaultId, Halt, Hints, Packed, State as _, StateGoal, TransitionSystem,
};

/// A run of packed states, with the choices of each step.
pub type Fired = paramcheck_temporal::system::Run<Packed, Firing>;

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

/// The fault of a command or a state.
const RUNTIME_ERROR: FaultId = FaultId(0);

/// The reason why the initial states are not known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoStart {
    /// There are more than the limit allows.
    StateLimit,
    /// Too many combinations of initial values had to be tried.
    TooManyTries,
    /// The initial command has a fault.
    Fault,
    /// The budget is exhausted.
    Stopped(Stop),
}

/// The transition system of guarded commands.
pub struct Interpreter {
    /// The commands. The number of a command is its action.
    pub program: Arc<Commands>,
    /// The position of each slot in a packed state. Field `i` is slot `i`.
    pub layout: Layout,
    /// The states in which searches begin. There are none until the caller [lists](Interpreter::initial_states) them.
    pub initial: Vec<Packed>,
    /// The slots of each sort.
    pub sorts: IndexVec<SortId, SortSlots>,
    /// The budget for commands with many choices.
    pub budget: Budget,
    /// Whether a miss of the cache counts as work. That work is the same in every run only if one thread fills the cache.
    pub counts_misses: bool,
    /// The commands in the form in which they run.
    compiled: Vec<Compiled>,
    cubes: Cubes,
    /// The cached outcomes of each command.
    trees: Vec<Tree<Box<[Outcome]>>>,
    /// The condition under which a state itself has a fault.
    fault: CachedCondition,
    /// The memory of the cache.
    memory: Arc<Memory>,
    /// For each slot, whether it holds an opaque or ordered value.
    is_sorted: IndexVec<VariableId, bool>,
    /// The number of choices that each definition needs.
    levels: IndexVec<DefinitionId, usize>,
}

/// The slots that hold the values of one sort.
pub struct SortSlots {
    /// Whether the values are ordered.
    pub is_ordered: bool,
    /// The slots, in ascending order.
    pub slots: Vec<VariableId>,
}

/// The part of a command's guard that [`Cubes`] does not test.
struct Compiled {
    /// Entry `k` has the conjuncts that can be evaluated once `k` choices are made.
    checks: Vec<Vec<Expression>>,
    /// For the initial command, the test of the conjuncts that also read later choices.
    pruning: Option<Box<Pruning>>,
    /// The copies of the command for the values of its choices.
    unrolled: Unrolled,
    /// Whether the command assigns an opaque or ordered value.
    renames: bool,
    /// Whether the guard may lack a conjunct, such as the one that keeps an assigned value within its type.
    is_weakened: bool,
    /// The maximum number of values that the command tries in one state.
    max_tries: usize,
    /// Whether the command has been enabled in some state.
    was_enabled: AtomicBool,
}

impl Interpreter {
    /// Prepares commands for searches.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn new(program: Arc<Commands>, budget: &Budget) -> Result<Self, Stop> {
        let guards = split_guards(&program, budget)?;
        Interpreter::with_guards(program, guards, budget)
    }

    /// Like [`Interpreter::new`], but drops the commands that are obviously never enabled, and their `labels`.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn without_impossible<L>(
        mut program: Commands,
        labels: &mut Vec<L>,
        budget: &Budget,
    ) -> Result<Self, Stop> {
        let guards = split_guards(&program, budget)?;
        let mut kept = Vec::new();
        for (guard, command, label) in
            itertools::izip!(guards, std::mem::take(&mut program.commands), std::mem::take(labels))
        {
            if !guard.rest.contains(&FALSE) {
                kept.push(guard);
                program.commands.push(command);
                labels.push(label);
            }
        }
        Interpreter::with_guards(Arc::new(program), kept, budget)
    }

    fn with_guards(program: Arc<Commands>, guards: Vec<Guard>, budget: &Budget) -> Result<Self, Stop> {
        let mut sorts = IndexVec::new();
        for (id, sort) in program.sorts.enumerate() {
            sorts.push(SortSlots { is_ordered: *sort == Sort::Ordered, slots: program.slots_of(id) });
        }
        let layout = layout(&program, &sorts);
        let memory = Memory::new(cache::MAX_BYTES);
        let mut system = Interpreter {
            trees: program.commands.iter().map(|_| Tree::new(&memory)).collect(),
            fault: CachedCondition::new(&program.fault, &layout, &memory),
            memory,
            layout,
            initial: Vec::new(),
            sorts,
            budget: budget.clone(),
            counts_misses: false,
            compiled: Vec::new(),
            cubes: Cubes::default(),
            is_sorted: program.slots.iter().map(|values| values.sort().is_some()).collect(),
            levels: program.definition_levels(),
            program,
        };

        let mut conditions = Vec::new();
        for (command, Guard { tests, rest }) in system.program.commands.iter().zip_eq(guards) {
            system.compiled.push(Compiled::new(&system, command, rest));
            conditions.push(tests);
        }
        let cubes = Cubes::new(&system.layout, &conditions, budget)?;
        system.cubes = cubes.expect("a large field is tested for one value only");
        Ok(system)
    }

    /// Lists the outcomes of an [initial command](Commands::initial), of which there may be at most `max_states`.
    ///
    /// # Errors
    /// See [`NoStart`].
    pub fn initial_states(&self, command: &Command, max_states: usize) -> Result<Vec<Packed>, NoStart> {
        let max_tries =
            max_states.saturating_mul(TRIES_PER_STATE).clamp(MIN_INITIAL_TRIES, MAX_INITIAL_TRIES);
        let compiled = Compiled { max_tries, ..Compiled::initial(self, command) };
        let mut states = Vec::new();
        let mut scratch = Scratch::unset(self);
        let limit = max_states.min(MAX_INITIAL_WORDS / (self.layout.words() + 4));
        let is_hopeless = least_outcomes(command, self.layout.field_count()) > limit;

        let mut failure = None;
        let flow = self.outcomes(
            command,
            &compiled,
            &Packed::zero(self.layout.words()),
            &mut scratch,
            &mut |state, _| {
                failure = match state {
                    None => Some(NoStart::Fault),
                    Some(_) if is_hopeless || states.len() == limit => Some(NoStart::StateLimit),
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
            (ControlFlow::Break(Some(Halt::Stopped(stop))), _) => Err(NoStart::Stopped(stop)),
            (ControlFlow::Break(_), _) => Err(NoStart::TooManyTries),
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
        let visit = Visit::new(self, from, scratch);
        self.run_commands(visit, |_| true, &mut |command, target, _| each(command as Action, target))
    }

    /// Like [`Interpreter::expand`], for the commands that are `wanted`. `each` also gets the values of slots and choices.
    #[inline]
    fn expand_some(
        &self,
        from: &Packed,
        scratch: &mut Scratch,
        wanted: impl Fn(usize) -> bool,
        each: &mut impl FnMut(usize, Option<Packed>, &mut Frame) -> ControlFlow<()>,
    ) -> Expanded {
        let mut visit = Visit::new(self, from, scratch);
        visit.unpack();
        self.run_commands(visit, wanted, each)
    }

    /// Runs the commands that are `wanted`. `each` gets a frame as in [`Visit::outcomes`].
    #[inline]
    fn run_commands(
        &self,
        mut visit: Visit<'_>,
        wanted: impl Fn(usize) -> bool,
        each: &mut impl FnMut(usize, Option<Packed>, &mut Frame) -> ControlFlow<()>,
    ) -> Expanded {
        if self.fault.holds(&mut visit) {
            return Expanded::halted(Halt::Fault(None, RUNTIME_ERROR));
        }

        let mut expanded = Expanded::default();
        for group in 0..self.cubes.groups() {
            for bit in ones(self.cubes.holding_in(group, visit.state())) {
                let number = group * 64 + bit;
                if !wanted(number) {
                    continue;
                }
                let compiled = &self.compiled[number];
                let before = expanded.enabled;
                let flow = visit.outcomes(number, &mut |target, frame| {
                    expanded.enabled += 1;
                    if target.is_none() {
                        expanded.halt =
                            expanded.halt.or(Some(Halt::Fault(Some(number as Action), RUNTIME_ERROR)));
                    }
                    each(number, target, frame)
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
        Expanded { extra_work: visit.extra_work(), ..expanded }
    }

    /// Calls `each` on the targets of a command, without the conjuncts of its guard that `is_ignored` selects.
    pub fn force<Slot: Idx>(
        &self,
        from: &Packed,
        action: Action,
        is_ignored: impl Fn(&[Slot]) -> bool,
        each: &mut impl FnMut(Packed) -> ControlFlow<()>,
    ) {
        let command = &self.program.commands[action as usize];
        let mut scratch = Scratch::default();
        let slots = |conjunct: &Expression| {
            variables(conjunct)
                .into_iter()
                .filter(|slot| *slot < self.is_sorted.len())
                .map(Slot::new)
                .collect_vec()
        };
        let kept = command.guard.iter().filter(|conjunct| !is_ignored(&slots(conjunct)));
        let compiled =
            Compiled { is_weakened: true, ..Compiled::new(self, command, kept.cloned().collect()) };
        self.enter(from, &mut scratch);
        let _ = self.outcomes(command, &compiled, from, &mut scratch, &mut |target, _| {
            target.map_or(ControlFlow::Continue(()), &mut *each)
        });
    }

    /// Whether there is an initial state.
    pub fn has_initial_state(&self) -> bool {
        !self.initial.is_empty()
    }

    /// Whether the command at a position has been enabled in some state that was expanded.
    pub fn was_enabled(&self, command: usize) -> bool {
        self.compiled[command].was_enabled.load(Ordering::Relaxed)
    }

    /// Packs the values of all slots, after renumbering those of sorts. Returns `None` if a value does not fit.
    pub fn pack_values(&self, values: &[i64]) -> Option<Packed> {
        let mut values = values.to_vec();
        for sort in &self.sorts {
            sort.renumber(&mut values, &mut Vec::new());
        }
        self.layout.pack_values(&values)
    }

    /// Returns the values of all slots.
    pub fn values(&self, state: &Packed) -> Vec<i64> {
        let mut values = Vec::new();
        self.layout.unpack_values(state.words(), &mut values);
        values
    }

    /// Whether a condition on slots holds in `state`.
    pub fn holds(&self, condition: &Expression, state: &Packed) -> bool {
        if self.program.definitions.is_empty() {
            return evaluate(condition, |slot| self.layout.value(state.words(), FieldId::new(slot))) != 0;
        }
        let mut scratch = Scratch::default();
        self.enter(state, &mut scratch);
        scratch.frame.holds(self, condition)
    }

    /// Returns the goal of reaching a state that satisfies `error`.
    pub fn goal<'a>(&'a self, error: &'a StateCondition) -> StateGoal<'a, Packed> {
        if error.if_live == FALSE {
            return StateGoal::of_dead(|state| self.holds(&error.if_dead, state));
        }
        let if_live = self.cached(&error.if_live);
        let holds = move |state: &Packed, is_dead| {
            if is_dead {
                return Some(self.holds(&error.if_dead, state));
            }
            Some(if_live.holds(&mut Visit::new(self, state, &mut Scratch::default())))
        };
        StateGoal::new(holds).weighing(error.if_live.size() / 8)
    }

    /// Prepares a condition on slots that is evaluated in many states.
    fn cached(&self, condition: &Expression) -> CachedCondition {
        CachedCondition::new(condition, &self.layout, &self.memory)
    }
}

impl TransitionSystem for Interpreter {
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

    fn features(&self, words: &[u64], features: &mut Vec<Feature>) {
        self.layout.features(words, features);
    }

    fn hints(&self) -> Hints {
        let weight = 4 + self.layout.field_count() / 4 + self.program.commands.len() / 4;
        Hints { words: self.layout.words(), spare_bits: self.layout.spare_bits(), weight }
    }
}

impl Compiled {
    fn initial(system: &Interpreter, command: &Command) -> Self {
        let pruning = Some(Box::new(Pruning::new(command, system.layout.field_count())));
        Compiled { pruning, ..Compiled::new(system, command, command.guard.clone()) }
    }

    fn new(system: &Interpreter, command: &Command, conjuncts: Vec<Expression>) -> Self {
        fn renames(effects: &[Effect], is_sorted: &IndexVec<VariableId, bool>) -> bool {
            effects.iter().any(|effect| match effect {
                Effect::Set(slot, _) => is_sorted[*slot],
                Effect::If(_, then, otherwise) => renames(then, is_sorted) || renames(otherwise, is_sorted),
            })
        }
        let mut checks = vec![Vec::new(); command.choices.len() + 1];
        for conjunct in conjuncts {
            let needed = system.program.level(&conjunct, &system.levels);
            checks[needed].push(conjunct);
        }
        let joins = command.joins.iter().map(|join| &system.program.joins[*join]);
        Compiled {
            checks,
            pruning: None,
            unrolled: Unrolled::default(),
            renames: joins.chain([&command.effects]).any(|effects| renames(effects, &system.is_sorted)),
            max_tries: MAX_TRIES,
            is_weakened: false,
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
            Values::Among(_) => 1,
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

/// Evaluates an expression without definitions, given the value of each variable by its number.
#[inline]
fn evaluate(expression: &Expression, value: impl Fn(usize) -> i64) -> i64 {
    let atom = &mut |atom: &Reference| {
        if let Reference::Variable(id) = atom { Some(value(id.index())) } else { None }
    };
    expression.value(atom).expect("the expressions of commands always have a value")
}

/// Returns the numbers of the variables in `expression`, in ascending order.
fn variables(expression: &Expression) -> Vec<usize> {
    let mut variables = Vec::new();
    expression.atoms(&mut |atom| {
        variables.extend(if let Reference::Variable(id) = atom { Some(id.index()) } else { None })
    });
    variables.into_iter().sorted().dedup().collect()
}

fn layout(program: &Commands, sorts: &IndexVec<SortId, SortSlots>) -> Layout {
    Layout::new(program.slots.enumerate().map(|(slot, values)| match values {
        Values::Range(low, high) => ValueSet::range((*low, *high)),
        // Such a slot has no initial value, so the system has no state.
        Values::Listed(listed) if listed.is_empty() => ValueSet::range((NONE, NONE)),
        Values::Listed(listed) => {
            let runs = listed.chunk_by(|left, right| left + 1 == *right);
            ValueSet::of_ranges(&runs.map(|run| (run[0], run[run.len() - 1])).collect_vec())
        }
        Values::Among(_) => unreachable!("only a choice is among conditions"),
        Values::Sort { sort, is_optional } => {
            // The number of an opaque value is at most that of the earlier slots of its sort.
            let SortSlots { is_ordered, slots } = &sorts[*sort];
            let last =
                if *is_ordered { slots.len() - 1 } else { slots.partition_point(|other| *other < slot) };
            // Unpacking skips a field with one value, so there must be at least two.
            ValueSet::range((if *is_optional { NONE } else { 0 }, last.max(1) as i64))
        }
    }))
}

/// The conjuncts of a guard.
struct Guard {
    /// Those that [`Cubes`] can test.
    tests: Condition,
    /// The others. One is `false` if some test is unsatisfiable.
    rest: Vec<Expression>,
}

fn split_guards(program: &Commands, budget: &Budget) -> Result<Vec<Guard>, Stop> {
    let mut guards = Vec::new();
    for command in &program.commands {
        budget.check()?;
        let mut guard = Guard { tests: Condition::new(), rest: Vec::new() };
        for conjunct in &command.guard {
            match test_of(conjunct, &program.slots) {
                Some((_, allowed)) if allowed.is_empty() => guard.rest.push(FALSE),
                Some(test) => guard.tests.push(test),
                None => guard.rest.push(conjunct.clone()),
            }
        }
        guards.push(guard);
    }
    Ok(guards)
}

/// Returns the codes that a condition allows, if it reads only one small field or equates a field with a constant.
fn test_of(condition: &Expression, slots: &IndexVec<VariableId, Values>) -> Option<(FieldId, Vec<Value>)> {
    let mut has_definition = false;
    condition.atoms(&mut |atom| has_definition |= !matches!(atom, Reference::Variable(_)));
    if has_definition {
        return None;
    }
    let slot = variables(condition).into_iter().exactly_one().ok()?;

    let is_allowed = |value| evaluate(condition, |_| value) != 0;
    let codes = match (slots.get(VariableId::new(slot))?, condition) {
        (Values::Range(low, high), _) if high.abs_diff(*low) < MAX_TESTED as u64 => {
            (*low..=*high).positions(is_allowed).collect()
        }
        (Values::Listed(listed), _) if listed.len() <= MAX_TESTED => {
            listed.iter().copied().positions(is_allowed).collect()
        }
        (Values::Range(low, high), Expression::Binary(Operator::Equal, both)) => {
            let [Expression::Atom(_), Expression::Constant(value)] = &**both else { return None };
            if !(low..=high).contains(&value) {
                return None;
            }
            let code = u32::try_from(value.abs_diff(*low)).ok()?;
            vec![code as usize]
        }
        _ => return None,
    };
    Some((FieldId::new(slot), codes.into_iter().map(Value::new).collect()))
}
