//! An interned instance as a transition system, whose steps are those of the reference semantics.
//!
//! A packed state has one word for each slot, and one more that marks an *ended* copy: a run may end where only unfair steps
//! are enabled. The action of a step is its position among the steps of its state.

use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering};

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::labeled::{self, AtomKind, Labeled, OnStep};
use paramcheck_explicit::novelty::Feature;
use paramcheck_explicit::result::Limits;
use paramcheck_explicit::system::{
    Action, Expanded, FaultId, Halt, Hints, Packed, State as _, TransitionSystem,
};
use paramcheck_rewriting_protocol::clocks::Abstraction;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, State};
use paramcheck_rewriting_protocol::model::{ActionId, Expr, Type};
use paramcheck_rewriting_protocol::semantics::{self, Interpreter, Step};
use paramcheck_rewriting_protocol::temporal::{Atom, Unit, action_of, is_unfair};
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_temporal::formula::Atom as AtomId;
use paramcheck_temporal::letter::{set, words};

use crate::system::NoSystem;

/// The last word of an ended state.
const ENDED: u64 = 1 << 63;

/// A function that receives a step with its action and, unless it has a runtime error, its target.
type OnTarget<'f> = &'f mut dyn FnMut(Action, &Step, Option<Packed>) -> ControlFlow<()>;

/// The initial states of an interned instance, and what its searches have seen.
pub struct Interpreted {
    /// The initial states.
    pub initial: Vec<Packed>,
    /// The differences between states that a search ignores. By default, there are none.
    pub abstraction: Abstraction,
    was_enabled: IndexVec<ActionId, AtomicBool>,
}

/// Packs the canonical form of a state.
pub fn pack(interpreter: &Interpreter<'_>, state: &State) -> Packed {
    let mut packed = Packed::zero(state.len() + 1);
    for (word, value) in packed.words_mut().iter_mut().zip(&interpreter.canonical(state)) {
        *word = value.cast_unsigned();
    }
    packed
}

/// Returns a state whose canonical form is `packed`.
pub fn unpack(interpreter: &Interpreter<'_>, packed: &Packed) -> State {
    let state =
        packed.words()[..interpreter.instance.slots.len()].iter().map(|word| word.cast_signed()).collect();
    if interpreter.instance.protocol.sorts.is_empty() { state } else { interpreter.spread(&state) }
}

/// Returns the steps from a packed state, in the order of their actions.
///
/// # Errors
/// There are too many steps, or the budget is exhausted.
pub fn steps(interpreter: &Interpreter<'_>, packed: &Packed) -> Result<Vec<Step>, Stop> {
    let state = unpack(interpreter, packed);
    interpreter.steps(&state, &interpreter.known(&state))
}

impl Interpreted {
    /// Enumerates the initial states, of which there may be at most `max_states`.
    ///
    /// # Errors
    /// See [`NoSystem`].
    pub fn new(instance: &Instance<'_>, max_states: usize, budget: &Budget) -> Result<Self, NoSystem> {
        let interpreter = &Interpreter::new(instance, budget);
        let mut initial = Vec::new();
        let listed = interpreter.initial_states(&interpreter.partial(), &mut |state| {
            initial.push(pack(interpreter, &state));
            initial.len() <= max_states
        });
        match listed {
            Err(semantics::Halt::Stopped(_)) if budget.check().is_ok() => {
                Err(NotBuilt::TooLarge("initial values").into())
            }
            Err(semantics::Halt::Stopped(stop)) => Err(NotBuilt::Stopped(stop).into()),
            Err(_) => Err(NoSystem::InitialFault),
            Ok(()) if initial.len() > max_states => Err(NoSystem::StateLimit),
            Ok(()) => Ok(Interpreted {
                initial,
                abstraction: Abstraction::default(),
                was_enabled: instance.protocol.actions.iter().map(|_| false.into()).collect(),
            }),
        }
    }

    /// Returns the actions that have been enabled in some state that was expanded.
    pub fn enabled_so_far(&self) -> impl Iterator<Item = ActionId> {
        self.was_enabled.indices().filter(|id| self.was_enabled[*id].load(Ordering::Relaxed))
    }

    /// Returns the runs that `assumption` allows, with `atoms`. The tables may take half of the memory of `limits`.
    pub fn runs<'a>(
        &'a self,
        instance: &'a Instance<'a>,
        atoms: &'a [Atom],
        assumption: &'a Fairness,
        limits: &Limits<'a>,
    ) -> Runs<'a> {
        let kinds = atoms.iter().map(Atom::kind).collect();
        let max_bytes = limits.memory.map_or(usize::MAX, |bytes| bytes / 2);
        let has_endings = assumption.strengths().any(|strength| strength == Strength::Unfair);
        Runs {
            system: self,
            instance,
            atoms,
            kinds,
            assumption,
            has_endings,
            max_bytes,
            budget: limits.budget,
        }
    }
}

/// The runs of an interned instance, with the atoms and the fairness of one property.
pub struct Runs<'a> {
    system: &'a Interpreted,
    instance: &'a Instance<'a>,
    atoms: &'a [Atom],
    kinds: Vec<AtomKind>,
    assumption: &'a Fairness,
    /// Whether some step may be unfair.
    has_endings: bool,
    max_bytes: usize,
    budget: &'a Budget,
}

impl Runs<'_> {
    fn interpreter(&self) -> Interpreter<'_> {
        Interpreter::new(self.instance, self.budget)
    }

    /// Tells an exhausted budget from a state that the reference semantics has given up on.
    fn halt(&self, stop: Stop) -> Halt {
        if stop == Stop::Work && self.budget.check().is_ok() {
            Halt::TooManySteps
        } else {
            Halt::Stopped(stop)
        }
    }

    /// Whether a condition holds or has a runtime error.
    ///
    /// # Errors
    /// The evaluation is too long, or the budget is exhausted.
    pub fn satisfies(&self, condition: &Expr, state: &Packed) -> Result<bool, Halt> {
        let interpreter = &self.interpreter();
        let holds =
            interpreter.holds(condition, &unpack(interpreter, state)).map_err(|stop| self.halt(stop))?;
        Ok(holds != Ok(false))
    }

    /// Returns the ended copy of a state, if it has one. If that is unknown, the search stops in the state itself.
    fn ended(&self, interpreter: &Interpreter<'_>, packed: &Packed) -> Option<Packed> {
        let state = &self.has_endings.then(|| unpack(interpreter, packed))?;
        let is_required =
            |step: &Step| !is_unfair(self.assumption, self.instance, &step.label(self.instance));
        if interpreter.first_step(state, &is_required).ok()?.is_some() {
            return None;
        }
        interpreter.first_step(state, &|_| true).ok()??;

        let mut ended = packed.clone();
        ended.words_mut()[state.len()] = ENDED;
        Some(ended)
    }

    /// Packs the state that stands for the `target` of a step. Its unobserved variables keep their values.
    fn representative(&self, interpreter: &Interpreter<'_>, from: &Packed, target: &State) -> Packed {
        let abstraction = &self.system.abstraction;
        if abstraction.clocks.is_empty() && abstraction.unobserved.is_empty() {
            return pack(interpreter, target);
        }
        let normal = abstraction.normalized(self.instance, target.clone());
        let source = unpack(interpreter, from);
        pack(interpreter, &self.instance.with_values_of(normal, &abstraction.unobserved, &source))
    }

    /// Calls `each` with the action and each copy of the target of every step.
    fn expand(&self, from: &Packed, each: OnTarget<'_>) -> Expanded {
        let interpreter = &self.interpreter();
        let listed = match from.words()[self.instance.slots.len()] {
            ENDED => Ok(Vec::new()),
            _ if self.instance.table_bytes() > self.max_bytes => Err(Stop::Memory),
            _ => steps(interpreter, from),
        };
        let steps = match listed {
            Ok(steps) => steps,
            Err(stop) => return Expanded { halt: Some(self.halt(stop)), ..Expanded::default() },
        };

        let mut halt = None;
        for (action, step) in (0..).zip(&steps) {
            if let Some(id) = step.origin.action() {
                self.system.was_enabled[id].store(true, Ordering::Relaxed);
            }
            let target =
                step.target.as_ref().ok().map(|target| self.representative(interpreter, from, target));
            if target.is_none() {
                halt.get_or_insert(Halt::Fault(Some(action), FaultId(0)));
            }

            let ended = target.as_ref().and_then(|target| self.ended(interpreter, target));
            if ended.is_some() && each(action, step, ended).is_break()
                || each(action, step, target).is_break()
            {
                break;
            }
        }
        Expanded { enabled: steps.len(), halt, extra_work: interpreter.uncharged_work() }
    }
}

impl TransitionSystem for Runs<'_> {
    type State = Packed;
    type Scratch = ();

    fn initial(&self) -> Vec<Packed> {
        let interpreter = &self.interpreter();
        let ended = self.system.initial.iter().filter_map(|state| self.ended(interpreter, state));
        ended.chain(self.system.initial.iter().cloned()).collect()
    }

    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        (): &mut (),
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        self.expand(from, &mut |action, _, target| {
            target.map_or(ControlFlow::Continue(()), |target| each(action, target))
        })
    }

    fn features(&self, words: &[u64], features: &mut Vec<Feature>) {
        let instance = self.instance;
        let state: State = words[..instance.slots.len()].iter().map(|word| word.cast_signed()).collect();
        for (id, slot) in instance.slots.enumerate() {
            // A handle says nothing about which members two sets share.
            if instance.has_tables(slot.variable) {
                features
                    .extend(instance.table(&state, id).rows().map(|row| Feature::member(id.index(), row)));
            } else if *instance.slot_type(id) != Type::BOOL {
                features.push(Feature::Value { slot: id.index(), value: words[id.index()] });
            } else if state[id] != 0 {
                features.push(Feature::member(id.index(), &[]));
            }
        }
    }

    fn hints(&self) -> Hints {
        let words = self.instance.slots.len() + 1;
        Hints { words, spare_bits: ENDED.trailing_zeros(), weight: 10 * words }
    }
}

impl Labeled for Runs<'_> {
    /// A unit that gets fairness, and whether that is strong.
    type Unit = (Unit, bool);

    fn atoms(&self) -> &[AtomKind] {
        &self.kinds
    }

    fn strength(&self, (_, is_strong): &Self::Unit) -> labeled::Strength {
        if *is_strong { labeled::Strength::Strong } else { labeled::Strength::Weak }
    }

    fn state_atoms(&self, state: &Packed, (): &mut (), letter: &mut [u64]) -> Result<(), Halt> {
        let interpreter = &self.interpreter();
        for (id, atom) in (0..).map(AtomId).zip(self.atoms) {
            let holds = match atom {
                Atom::Condition(condition) => self.satisfies(condition, state)?,
                Atom::Step(AtomKind::State, selector) => {
                    let is_selected =
                        |step: &Step| self.instance.selects(*selector, &step.label(self.instance));
                    interpreter
                        .first_step(&unpack(interpreter, state), &is_selected)
                        .map_err(|stop| self.halt(stop))?
                        .is_some()
                }
                Atom::Target(target) => {
                    self.satisfies(&target.condition, state)? || {
                        let state = &unpack(interpreter, state);
                        let steps =
                            target.continuation.steps(interpreter, state).map_err(|stop| self.halt(stop))?;
                        target.is_changed(state, &steps)
                    }
                }
                Atom::Step(..) => false,
                Atom::State(..) => unreachable!("an obligation has resolved its components"),
            };
            if holds {
                set(letter, id);
            }
        }
        Ok(())
    }

    fn steps(&self, from: &Packed, (): &mut (), each: OnStep<'_, Packed, Self::Unit>) -> Expanded {
        self.expand(from, &mut |action, step, target| {
            let label = step.label(self.instance);
            let mut letter = vec![0; words(self.atoms.len())];
            for (id, atom) in (0..).map(AtomId).zip(self.atoms) {
                if let Atom::Step(AtomKind::Step | AtomKind::Last, selector) = atom
                    && self.instance.selects(*selector, &label)
                {
                    set(&mut letter, id);
                }
            }

            // No fairness is owed to a step with a runtime error.
            let mut units = Vec::new();
            let (unit, strength) = action_of(self.assumption, self.instance, &label);
            if target.is_some() && matches!(strength, Strength::Weak | Strength::Strong) {
                units.push((unit, strength == Strength::Strong));
            }

            each(labeled::Step { action, target: target.as_ref(), atoms: &letter, units: &units });
            ControlFlow::Continue(())
        })
    }

    fn keeps_last(&self) -> bool {
        true
    }
}
