//! The reference semantics of an instance: an interpreter of the lowered model, on unpacked states.
//!
//! It replays counterexamples, and is also the search engine of interned instances. So it has optimizations of its
//! own, such as an interval analysis of the values that a step can choose. The crate `interpreter` checks it.
//!
//! A state gives a concrete number to every opaque or ordered value, so a value keeps its identity along a run.
//! Two states are equivalent if [`Interpreter::canonical`] maps them to the same state. A step that chooses such a
//! value tries the values in use, and one new value for each way in which it can relate to them.

mod arguments;
mod arithmetic;
mod conjuncts;
mod data;
mod disabled;
mod entries;
mod evaluate;
mod footprint;
mod intervals;
mod logged;
mod names;
mod obstacles;
mod open;
mod relevant;
mod value_sets;

use std::borrow::Cow;
use std::cell::Cell;
use std::ops::ControlFlow;

pub use arguments::Selection;
pub use disabled::Unmet;
pub use entries::Entry;
use evaluate::{Evaluator, Write};
pub use footprint::Footprint;
use itertools::Itertools;
pub use logged::{Found, Misfit};
pub use obstacles::{Cause, Disabled, Involved, Need, Obstacle, Readiness};
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::source::Span;
use paramcheck_text::value::Witness;
pub use value_sets::ValueSets;

use crate::instance::{Instance, InteractionId, Participant, SlotId, State, reference};
use crate::model::Protocol;
use crate::model::{ActionId, Body, Expr, Initial, NONE, PortTransitionId, SortId, Type};
use crate::temporal::{Division, Label};

/// The distance between the first values of a sort. The values between them are fractions.
pub const UNIT: i64 = 1 << 32;

/// The value of a slot whose initial value has not been chosen.
pub const UNSET: i64 = i64::MIN;

/// The number of operations after which the interpreter checks its budget.
pub const OPERATIONS_PER_CHECK: u64 = 4_096;

/// The maximum number of steps from one state, and of values for one choice.
const MAX_STEPS: usize = 1 << 20;

/// A runtime error of the model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The position of the variable that is read or assigned.
    pub span: Span,
    /// The problem, as a phrase such as `Thread#1.next is none`.
    pub problem: String,
}

/// The reason why an expression has no value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The expression has a fault.
    Fault(Fault),
    /// The expression depends on a slot that is [`UNSET`].
    Unset,
    /// The expression needs a name whose values are still being determined.
    Unbound,
    /// The budget is exhausted. [`Stop::Work`] also means that there are too many steps to list.
    Stopped(Stop),
}

impl From<Stop> for Halt {
    fn from(stop: Stop) -> Self {
        Halt::Stopped(stop)
    }
}

/// The declaration that a step comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Origin {
    /// An action, or a transition without a port.
    Action(ActionId),
    /// An interaction of a rule.
    Interaction(InteractionId),
}

impl Origin {
    /// Returns the action, unless the origin is an interaction.
    pub fn action(self) -> Option<ActionId> {
        match self {
            Origin::Action(action) => Some(action),
            Origin::Interaction(_) => None,
        }
    }
}

/// An enabled step with one of its outcomes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The action or the interaction.
    pub origin: Origin,
    /// The value of each parameter of an action.
    pub arguments: Vec<i64>,
    /// The participants, each with the transition that it takes. Empty for an action.
    pub moves: Vec<(Participant, PortTransitionId)>,
    /// The next state, or the fault that prevents the step from firing.
    pub target: Result<State, Fault>,
}

impl Step {
    /// Returns the identity of the step.
    pub fn label(&self, instance: &Instance<'_>) -> Label {
        let (participants, transitions) =
            self.moves.iter().map(|&(participant, id)| (participant, Some(id))).unzip();
        let label = Label::new(instance, self.origin, &self.dividing(instance.protocol, Division::Values));
        Label { participants, transitions, ..label }
    }

    /// Returns the arguments that a `division` includes.
    pub fn dividing(&self, protocol: &Protocol, division: Division) -> Vec<i64> {
        let Origin::Action(action) = self.origin else { return Vec::new() };
        let pairs = protocol.actions[action].parameters.iter().zip(&self.arguments);
        pairs
            .filter(|(parameter, _)| division.includes(protocol, &parameter.ty))
            .map(|(_, value)| *value)
            .collect()
    }

    /// Returns the arguments that are components.
    pub fn components(&self, instance: &Instance<'_>) -> Vec<ComponentId> {
        let Origin::Action(action) = self.origin else { return Vec::new() };
        let pairs = instance.protocol.actions[action].parameters.iter().zip(&self.arguments);
        pairs.filter_map(|(parameter, value)| instance.referent(&parameter.ty, *value)).collect()
    }
}

/// The interpreter of an instance.
pub struct Interpreter<'a> {
    /// The instance.
    pub instance: &'a Instance<'a>,
    budget: Budget,
    /// The number of operations so far.
    work: Cell<u64>,
    /// See [`Interpreter::with_numbers`].
    has_numbers: bool,
    selection: Selection,
}

/// The values of each sort that a choice must take into account, with repetitions.
pub type Known = IndexVec<SortId, Vec<i64>>;

impl<'a> Interpreter<'a> {
    /// Creates an interpreter whose operations stop once `budget` is exhausted.
    pub fn new(instance: &'a Instance<'a>, budget: &Budget) -> Self {
        Interpreter {
            instance,
            budget: budget.clone(),
            work: Cell::new(0),
            has_numbers: false,
            selection: Selection::All,
        }
    }

    /// Returns the number of operations that the budget has not been charged for yet.
    pub fn uncharged_work(&self) -> usize {
        (self.work.get() % OPERATIONS_PER_CHECK) as usize
    }

    /// Returns the number of operations so far.
    pub fn operations(&self) -> u64 {
        self.work.get()
    }

    /// Counts some work of the caller as this number of `operations`.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn spend(&self, operations: usize) -> Result<(), Stop> {
        let before = self.work.replace(self.work.get() + operations as u64);
        let checks = self.work.get() / OPERATIONS_PER_CHECK - before / OPERATIONS_PER_CHECK;
        if checks > 0 { self.budget.spend(checks - 1) } else { Ok(()) }
    }

    #[inline]
    fn tick(&self) -> Result<(), Stop> {
        self.work.set(self.work.get() + 1);
        if self.work.get().is_multiple_of(OPERATIONS_PER_CHECK) { self.budget.check() } else { Ok(()) }
    }

    /// Returns the values of each sort in `state`.
    pub fn known(&self, state: &State) -> Known {
        let mut known: Known = self.instance.protocol.sorts.iter().map(|_| Vec::new()).collect();
        if known.is_empty() {
            return known;
        }
        for (slot, &value) in state.enumerate() {
            note(&mut known, self.instance.slot_type(slot), value);
        }
        known
    }

    /// Returns the representative of a state's equivalence class. It numbers opaque values by their first
    /// occurrence and ordered values by their rank, starting at 0.
    pub fn canonical(&self, state: &State) -> State {
        if self.has_numbers || self.instance.protocol.sorts.is_empty() {
            return state.clone();
        }
        let order = |(sort, values): (SortId, &Vec<i64>)| match self.instance.protocol.sorts[sort].is_ordered
        {
            true => values.iter().copied().sorted().dedup().collect_vec(),
            false => values.iter().copied().unique().collect_vec(),
        };
        let orders: Known = self.known(state).enumerate().map(order).collect();
        let rank = |slot, value| {
            orders[self.instance.slot_type(slot).sort()?].iter().position(|other| *other == value)
        };
        state.enumerate().map(|(slot, &value)| rank(slot, value).map_or(value, |rank| rank as i64)).collect()
    }

    /// Returns an equivalent state whose opaque and ordered values are the first multiples of [`UNIT`].
    pub fn spread(&self, state: &State) -> State {
        let is_sorted = |slot, rank| self.instance.slot_type(slot).sort().is_some() && rank != NONE;
        self.canonical(state)
            .enumerate()
            .map(|(slot, &rank)| if is_sorted(slot, rank) { (rank + 1) * UNIT } else { rank })
            .collect()
    }

    /// Returns the values that a choice of type `ty` tries.
    fn choices(&self, ty: &Type, known: &Known) -> Result<Vec<i64>, Stop> {
        if self.has_numbers
            && let Some(sort) = ty.sort()
            && let Some(numbers) = self.instance.number_type(sort)
        {
            return Ok(self.nearby_numbers(numbers, &known[sort]));
        }
        let mut values = self.selected(self.instance.intervals(ty))?;
        if let Some(sort) = ty.sort() {
            let used = known[sort].iter().copied().sorted().dedup().collect_vec();
            for (below, &value) in [0].iter().chain(&used).zip(&used) {
                if self.instance.protocol.sorts[sort].is_ordered {
                    // After 32 bisections of the same interval, there is no room for a new value.
                    values.push(
                        Some(below.midpoint(value)).filter(|between| between != below).ok_or(Stop::Work)?,
                    );
                }
                values.push(value);
            }
            values.push((used.last().unwrap_or(&0) / UNIT + 1) * UNIT);
            self.shuffle(&mut values);
        }
        if values.len() > MAX_STEPS { Err(Stop::Work) } else { Ok(values) }
    }

    /// Calls `each` with every way to choose a value for each of `types`, and with the values known then.
    fn choose(
        &self,
        types: &[&Type],
        known: &Known,
        each: &mut impl FnMut(&[i64], &Known) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        let mut open = vec![(Vec::new(), Cow::Borrowed(known))];
        while let Some((chosen, known)) = open.pop() {
            self.tick()?;
            let Some(ty) = types.get(chosen.len()) else {
                each(&chosen, &known)?;
                if let Selection::Random(_) = self.selection {
                    break;
                }
                continue;
            };
            for value in self.choices(ty, &known)?.into_iter().rev() {
                let mut known = known.clone();
                if ty.sort().is_some() {
                    note(known.to_mut(), ty, value);
                }
                open.push(([&chosen[..], &[value]].concat(), known));
            }
            if open.len().saturating_mul(chosen.len()) > 16 * MAX_STEPS {
                return Err(Stop::Work);
            }
        }
        Ok(())
    }

    /// Returns the state in which every slot is [`UNSET`], unless it has only one initial value.
    pub fn partial(&self) -> State {
        let only = |initial: &Initial| match initial {
            Initial::OneOf(values) if values.len() == 1 => values[0],
            _ => UNSET,
        };
        let value = |slot| match self.instance.constant(slot) {
            Some(number) if self.has_numbers => number.encoded(),
            _ => only(&self.instance.slots[slot].initial),
        };
        self.instance.slots.indices().map(value).collect()
    }

    /// Returns the initial values that `slot` can have in `partial`, regardless of the `init` conditions.
    ///
    /// # Errors
    /// There are too many values.
    pub fn initial_values(&self, slot: SlotId, partial: &State) -> Result<Vec<i64>, Stop> {
        let instance = self.instance;
        let computed = instance.protocol.value_sorts.computed_starts.get(&instance.slots[slot].variable);
        match &instance.slots[slot].initial {
            Initial::OneOf(values) => {
                let mut values = values.clone();
                self.shuffle(&mut values);
                Ok(values)
            }
            _ if let Some(Ok(number)) =
                computed.map(|value| Evaluator::new(self, partial, &[]).value(value)) =>
            {
                Ok(Vec::from_iter(instance.reference_to(instance.slot_type(slot), number)))
            }
            _ => self.choices(self.instance.slot_type(slot), &self.known(partial)),
        }
    }

    /// Whether the slots of `partial` that are set leave room for the `init` conditions to hold.
    ///
    /// # Errors
    /// An `init` condition has a fault, or the budget is exhausted.
    pub fn may_be_initial(&self, partial: &State) -> Result<bool, Halt> {
        match Evaluator::new(self, partial, &[]).conjunction(&self.instance.protocol.initial) {
            Err(Halt::Unset) => Ok(true),
            other => other,
        }
    }

    /// Calls `each` with every initial state that completes `partial`, until it returns `false`. Equivalent states
    /// may be repeated.
    ///
    /// # Errors
    /// An `init` condition has a fault, or the budget is exhausted.
    pub fn initial_states(&self, partial: &State, each: &mut dyn FnMut(State) -> bool) -> Result<(), Halt> {
        let unset = partial.indices().filter(|slot| partial[*slot] == UNSET).collect_vec();
        let protocol = self.instance.protocol;
        let computed = &protocol.value_sorts.computed_starts;
        // The order of the slots decides which runtime errors are met, so it is fixed if there can be any.
        let can_fault = protocol.initial.iter().any(|it| it.contains(&|part| protocol.has_own_fault(part)));
        let can_advance =
            |slot: &SlotId| !can_fault && !computed.contains_key(&self.instance.slots[*slot].variable);

        let mut state = partial.clone();
        // Each slot that has been set, with its remaining values.
        let mut chosen = Vec::new();
        loop {
            let mut evaluator = Evaluator::new(self, &state, &[]);
            let is_possible = match evaluator.conjunction(&protocol.initial) {
                Err(Halt::Unset) => true,
                other => other?,
            };

            // If a condition gets its slots one after another, a wrong value shows at once. But a computed value needs the
            // slots before it.
            let wanted = evaluator.first_unset.filter(can_advance);
            drop(evaluator);
            match wanted.or_else(|| unset.iter().copied().find(|slot| state[*slot] == UNSET)) {
                _ if !is_possible => {}
                Some(slot) => chosen.push((slot, self.initial_values(slot, &state)?.into_iter())),
                None if !each(state.clone()) => return Ok(()),
                None => {}
            }

            loop {
                self.tick()?;
                let Some((slot, values)) = chosen.last_mut() else { return Ok(()) };
                let next = values.next();
                state[*slot] = next.unwrap_or(UNSET);
                if next.is_some() {
                    break;
                }
                chosen.pop();
            }
        }
    }

    /// Returns the first of the [initial states](Interpreter::initial_states), if there is any.
    ///
    /// # Errors
    /// An `init` condition has a fault, or the budget is exhausted.
    pub fn first_initial_state(&self) -> Result<Option<State>, Halt> {
        self.first_completion(&self.partial())
    }

    /// Returns the first initial state that completes `partial`, if there is any.
    ///
    /// # Errors
    /// An `init` condition has a fault, or the budget is exhausted.
    pub fn first_completion(&self, partial: &State) -> Result<Option<State>, Halt> {
        let mut first = None;
        self.initial_states(partial, &mut |state| {
            first = Some(state);
            false
        })?;
        Ok(first)
    }

    /// Whether `state`, whose values have the types of their slots, is an initial state.
    ///
    /// # Errors
    /// An `init` condition has a fault, or the budget is exhausted.
    pub fn is_initial(&self, state: &State) -> Result<bool, Halt> {
        // A pinned parameter may have any value that the assumptions allow, even if no search starts with it.
        let is_pinned = |slot: SlotId| self.instance.pinned.contains_key(&self.instance.slots[slot].variable);
        let fits = |(slot, value): (SlotId, &i64)| match &self.instance.slots[slot].initial {
            Initial::OneOf(values) if !is_pinned(slot) => values.contains(value),
            _ => self.instance.slot_type(slot).contains(*value),
        };
        Ok(state.enumerate().all(fits)
            && Evaluator::new(self, state, &[]).conjunction(&self.instance.protocol.initial)?)
    }

    /// Returns the enabled steps, including those that have a fault. Choices of opaque and ordered values take
    /// `known` into account, which must include [`Interpreter::known`] of `state`.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub fn steps(&self, state: &State, known: &Known) -> Result<Vec<Step>, Stop> {
        self.list_steps(state, known, None)
    }

    /// Like [`Interpreter::steps`], but where a step assigns `any`, it returns only the outcome that is most like `guide`. So
    /// it also works if the outcomes are too many to list.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub fn steps_toward(&self, state: &State, known: &Known, guide: &State) -> Result<Vec<Step>, Stop> {
        self.list_steps(state, known, Some(guide))
    }

    /// Returns each enabled step with one of its outcomes. That suffices to find deadlocks and faults.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub fn enabled_steps(&self, state: &State) -> Result<Vec<Step>, Stop> {
        self.steps_toward(state, &self.known(state), state)
    }

    fn list_steps(&self, state: &State, known: &Known, guide: Option<&State>) -> Result<Vec<Step>, Stop> {
        let instance = self.instance;
        let mut steps = Vec::new();
        for id in instance.protocol.actions.indices() {
            self.add_steps_of(id, state, known, guide, &mut steps)?;
        }
        for (id, interaction) in instance.interactions.enumerate() {
            let attempt =
                Attempt { origin: Origin::Interaction(id), arguments: &[], body: None, state, known, guide };
            self.attempt(&attempt, &interaction.participants, &mut steps)?;
        }
        Ok(steps)
    }

    /// Appends the [steps](Interpreter::steps) of one action, or those [toward](Interpreter::steps_toward) a guide.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub fn add_steps_of(
        &self,
        id: ActionId,
        state: &State,
        known: &Known,
        guide: Option<&State>,
        steps: &mut Vec<Step>,
    ) -> Result<(), Stop> {
        let protocol = self.instance.protocol;
        let action = &protocol.actions[id];
        let sums = if self.has_numbers { protocol.numbers.sums_of(&action.name) } else { &[] };
        if self.instance.is_interned() {
            return self.arguments(action, &[], state, known, &mut |arguments, known| {
                let attempt = Attempt {
                    origin: Origin::Action(id),
                    arguments,
                    body: Some(&action.body),
                    state,
                    known,
                    guide,
                };
                self.attempt(&attempt, &[], steps).map(ControlFlow::Continue)
            });
        }

        let types = action.parameters.iter().dropping_back(sums.len()).map(|parameter| &parameter.ty);
        self.choose(&types.collect_vec(), known, &mut |chosen, known| {
            let mut arguments = Cow::Borrowed(chosen);
            for sum in sums {
                arguments.to_mut().push(self.sum(sum, chosen, state)?);
            }
            let attempt = Attempt {
                origin: Origin::Action(id),
                arguments: &arguments,
                body: Some(&action.body),
                state,
                known,
                guide,
            };
            self.attempt(&attempt, &[], steps)
        })
    }

    /// Adds the steps of one choice of arguments.
    fn attempt(
        &self,
        attempt: &Attempt<'_>,
        participants: &[Participant],
        steps: &mut Vec<Step>,
    ) -> Result<(), Stop> {
        let Attempt { origin, arguments, body, state, known, guide } = *attempt;
        let mut add = |moves: &[(Participant, PortTransitionId)], target| {
            steps.push(Step { origin, arguments: arguments.to_vec(), moves: moves.to_vec(), target });
            let is_too_large =
                steps.len() > MAX_STEPS || steps.len().saturating_mul(state.len()) > 64 * MAX_STEPS;
            if is_too_large { Err(Stop::Work) } else { Ok(()) }
        };

        let guard = |body: &Body, arguments: &[i64]| {
            faulty(Evaluator::new(self, state, arguments).holds(&body.guard))
        };
        match body.map_or(Ok(Ok(true)), |body| guard(body, arguments))? {
            Ok(true) => {}
            Ok(false) => return Ok(()),
            Err(fault) => return add(&[], Err(fault)),
        }

        // A transition whose guard has a fault counts as ready, so that the fault appears once its partners are.
        let mut ready = Vec::new();
        for &participant in participants {
            let mut moves = Vec::new();
            for (id, transition) in self
                .instance
                .protocol
                .transitions_on(self.instance.type_of(participant.component), participant.port)
            {
                if guard(&transition.body, &[reference(participant.component)])? != Ok(false) {
                    moves.push((participant, id));
                }
            }
            ready.push(moves);
        }
        if ready.iter().map(Vec::len).fold(1, usize::saturating_mul) > MAX_STEPS {
            return Err(Stop::Work);
        }

        for moves in ready.into_iter().multi_cartesian_product() {
            let writes = match faulty(self.writes(attempt, &moves))? {
                Ok(writes) => writes,
                Err(fault) => {
                    add(&moves, Err(fault))?;
                    continue;
                }
            };

            let (mut target, open) = self.written(state, writes);
            if open.is_empty() {
                add(&moves, Ok(target))?;
                continue;
            }
            if let Some(guide) = guide {
                self.imitate(guide, &open, known, &mut target)?;
                add(&moves, Ok(target))?;
                continue;
            }

            // Each value of the slots that are assigned `any` yields a step.
            let types = open.iter().map(|slot| self.instance.slot_type(*slot)).collect_vec();
            self.choose(&types, known, &mut |values, _| {
                open.iter().zip(values).for_each(|(slot, value)| target[*slot] = *value);
                add(&moves, Ok(target.clone()))
            })?;
        }
        Ok(())
    }

    /// Returns `state` after some assignments, of which the last to each place takes effect, and the slots that get `any`.
    fn written(&self, state: &State, mut writes: Vec<Write>) -> (State, Vec<SlotId>) {
        let mut target = state.clone();
        let mut open = Vec::new();
        for Write { slot, value, .. } in writes.extract_if(.., |write| write.key.is_empty()) {
            if target[slot] == UNSET {
                open.retain(|earlier| *earlier != slot);
            }
            open.extend(value.is_none().then_some(slot));
            target[slot] = value.unwrap_or(UNSET);
        }

        writes.sort_by_key(|write| write.slot);
        for changes in writes.chunk_by(|left, right| left.slot == right.slot) {
            let slot = changes[0].slot;
            let table = self.instance.table(state, slot);
            let old = table.rows().filter_map(<[i64]>::split_last).map(|(value, key)| (key, *value));
            let new = changes.iter().map(|write| (&write.key[..], write.value.expect("no table gets `any`")));
            target[slot] = self.instance.handle(slot, old.chain(new));
        }
        (target, open)
    }

    /// Gives the `open` slots of `target` their values in `guide`, which must be a state of the instance, or leave them
    /// [`UNSET`]. An opaque or ordered value is only chosen to compare with the others as it does there.
    fn imitate(&self, guide: &State, open: &[SlotId], known: &Known, target: &mut State) -> Result<(), Stop> {
        let mut known = Cow::Borrowed(known);
        for (position, &slot) in open.iter().enumerate() {
            let ty = self.instance.slot_type(slot);
            target[slot] = guide[slot];
            let Some(sort) = ty.sort() else { continue };
            if guide[slot] == NONE || guide[slot] == UNSET {
                continue;
            }

            let is_ordered = self.instance.protocol.sorts[sort].is_ordered;
            let compare = |left: i64, right: i64| (left == right, is_ordered && left < right);
            let mut settled =
                target.indices().filter(|other| !open[position..].contains(other)).collect_vec();
            settled.retain(|other| self.instance.slot_type(*other).sort() == Some(sort));

            let mut least = (true, usize::MAX, true);
            self.choose(&[ty], &known, &mut |values, _| {
                let value = values[0];
                let differs =
                    |other: &&SlotId| compare(value, target[**other]) != compare(guide[slot], guide[**other]);
                let distance = (value == NONE, settled.iter().filter(differs).count(), value != guide[slot]);
                if distance < least {
                    least = distance;
                    target[slot] = value;
                }
                Ok(())
            })?;
            note(known.to_mut(), ty, target[slot]);
        }
        Ok(())
    }

    /// Returns the assignments of an interaction's transitions, or those of an action.
    fn writes(
        &self,
        attempt: &Attempt<'_>,
        moves: &[(Participant, PortTransitionId)],
    ) -> Result<Vec<Write>, Halt> {
        let mut writes = Vec::new();
        for (participant, transition) in moves {
            let body = &self.instance.protocol.port_transitions[*transition].body;
            let mut evaluator = Evaluator::new(self, attempt.state, &[reference(participant.component)]);
            evaluator.holds(&body.guard)?;
            evaluator.execute(&body.block, &mut writes)?;
        }
        if let Some(body) = attempt.body {
            Evaluator::new(self, attempt.state, attempt.arguments).execute(&body.block, &mut writes)?;
        }
        Ok(writes)
    }

    /// Whether every component is in a final state. A type without states is final if the model uses
    /// `final` at all.
    pub fn is_final(&self, state: &State) -> bool {
        let protocol = self.instance.protocol;
        self.instance.marking(state).enumerate().all(|(component, &control)| {
            let ty = self.instance.type_of(component);
            protocol.architecture.types[ty].states[control].is_final
        })
    }

    /// Whether a run may end in `state`: it [is final](Interpreter::is_final), or satisfies `final when`.
    pub fn is_terminated(&self, state: &State) -> bool {
        // The result must not depend on the time that is left.
        let unlimited = Interpreter::new(self.instance, &Budget::unlimited());
        let termination = self.instance.protocol.termination.as_ref();
        self.is_final(state)
            || termination.is_some_and(|condition| unlimited.holds(condition, state) == Ok(Ok(true)))
    }

    /// Evaluates a condition without free names.
    ///
    /// # Errors
    /// The budget is exhausted. The inner error is the condition's fault, which counts as a violation of a property.
    pub fn holds(&self, condition: &Expr, state: &State) -> Result<Result<bool, Fault>, Stop> {
        self.holds_for(condition, &[], state)
    }

    /// Like [`Interpreter::holds_for`], for an expression of any type.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn value_for(
        &self,
        expression: &Expr,
        arguments: &[i64],
        state: &State,
    ) -> Result<Result<i64, Fault>, Stop> {
        faulty(Evaluator::new(self, state, arguments).value(expression))
    }

    /// Like [`Interpreter::holds`], with these values for the first local names.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn holds_for(
        &self,
        condition: &Expr,
        arguments: &[i64],
        state: &State,
    ) -> Result<Result<bool, Fault>, Stop> {
        faulty(Evaluator::new(self, state, arguments).holds(condition))
    }

    /// Returns the values of the quantified names that make an error condition true, as in `i = Cache#1`, and the
    /// components that it counts.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn witnesses(&self, error: &Expr, state: &State) -> Result<Vec<Witness>, Stop> {
        let mut witnesses = Vec::new();
        let found = faulty(Evaluator::new(self, state, &[]).witnesses(error, true, &mut witnesses))?;
        Ok(found.map_or(Vec::new(), |()| witnesses.into_iter().unique_by(Witness::to_string).collect()))
    }
}

/// One choice of arguments for an action, or an interaction, in a state.
struct Attempt<'a> {
    origin: Origin,
    arguments: &'a [i64],
    /// The guard and the block of an action.
    body: Option<&'a Body>,
    /// The state that selects the values for `any`. Without one, all are tried.
    guide: Option<&'a State>,
    state: &'a State,
    known: &'a Known,
}

/// Adds `value` to the known values, if it is a value of a sort.
fn note(known: &mut Known, ty: &Type, value: i64) {
    if let Some(sort) = ty.sort()
        && value > NONE
    {
        known[sort].push(value);
    }
}

/// Separates a limit from a fault, for an evaluation in a complete state.
fn faulty<T>(result: Result<T, Halt>) -> Result<Result<T, Fault>, Stop> {
    match result {
        Ok(value) => Ok(Ok(value)),
        Err(Halt::Fault(fault)) => Ok(Err(fault)),
        Err(Halt::Stopped(stop)) => Err(stop),
        Err(Halt::Unset | Halt::Unbound) => unreachable!("every slot and every name has a value"),
    }
}
