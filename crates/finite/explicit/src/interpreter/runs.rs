//! Guarded commands with the atoms and the units of fairness of one property, optionally up to symmetry.
//!
//! The action of a step is its position among the steps of its state, because atoms can depend on the choices.
//!
//! A run may end where only optional commands are enabled. Such a state has an *ended* copy, which satisfies the same atoms
//! but has no steps. Each step into the state can also lead to the copy. A separate step for ending would be visible to
//! `X` and to atoms about steps.

use std::ops::ControlFlow;

use paramcheck_base::limits::Stop;
use paramcheck_program::command::{Firing, Symmetry};
use paramcheck_program::expression::Expression;
use paramcheck_program::goal::{Assumptions, Atom, StateCondition};
use paramcheck_temporal::formula::Atom as AtomId;
use paramcheck_temporal::letter::{Letter, set, words};

use super::cache::{CachedCondition, Visit};
use super::sorting::Sorting;
use super::{Fired, Frame, Interpreter, Scratch};
use crate::labeled::{AtomKind, Labeled, OnStep, Step, Strength};
use crate::novelty::Feature;
use crate::result::Run;
use crate::system::{Action, Expanded, FaultId, Halt, Hints, Packed, State, TransitionSystem};

/// The fault of a state or a step in which an atom has no value.
pub const NO_VALUE: FaultId = FaultId(1);

/// The additional last word of an ended state. In other states, that word is zero.
const ENDED: u64 = 1 << 63;

/// The evaluation of an atom about states that has no expression. It returns `None` if that is too much work.
pub type Test<'a> = Box<dyn Fn(&Packed) -> Option<bool> + Sync + 'a>;

/// The runs of guarded commands.
pub struct Runs<'a> {
    /// The states in which runs begin.
    pub initial: &'a [Packed],
    /// The maximum number of steps of one state. A search for cycles stores them all at once.
    pub max_steps: usize,
    /// Further ways in which atoms about states can be true.
    pub tests: Vec<(AtomId, Test<'a>)>,
    system: &'a Interpreter,
    sorting: Sorting,
    /// Whether some command is optional. Only then do states have the word for [`ENDED`].
    has_endings: bool,
    keeps_last: bool,
    kinds: Vec<AtomKind>,
    conditions: Vec<StateAtom>,
    /// Whether some condition depends on whether the state is dead.
    reads_deadness: bool,
    /// Whether some atom is about enabled steps.
    reads_guards: bool,
    /// The annotation of each command.
    commands: Vec<Annotation>,
    /// The fairness of each unit.
    strengths: Vec<Strength>,
    /// The work of evaluating the atoms about a state.
    weight: usize,
}

/// An atom with a [`StateCondition`].
struct StateAtom {
    id: AtomId,
    if_live: CachedCondition,
    /// The condition for dead states, if it differs.
    if_dead: Option<Expression>,
}

/// The atoms and units that select a command, each with its condition.
#[derive(Clone, Default)]
struct Annotation {
    if_enabled: Vec<(AtomId, Expression)>,
    if_taken: Vec<(AtomId, Expression)>,
    units: Vec<(usize, Expression)>,
    is_optional: bool,
}

/// The buffers of one thread.
#[derive(Default)]
pub struct Buffers {
    source: Source,
    /// The buffers for testing whether a run may end in a target.
    target: Scratch,
    letter: Letter,
    units: Vec<usize>,
}

/// The buffers for expanding a state.
#[derive(Default)]
struct Source {
    scratch: Scratch,
    /// For each command, whether symmetry makes its steps redundant.
    repeats: Vec<bool>,
    keys: Vec<u128>,
}

impl<'a> Runs<'a> {
    /// Prepares the runs from the initial states of `system`.
    pub fn new(system: &'a Interpreter, atoms: &[Atom], assumptions: &Assumptions) -> Self {
        let mut commands = vec![Annotation::default(); system.program.commands.len()];
        let mut conditions = Vec::new();
        let mut size = atoms.len();
        for (id, atom) in (0..).map(AtomId).zip(atoms) {
            match atom {
                Atom::State(StateCondition { if_dead, if_live }) => {
                    let if_dead = (if_dead != if_live).then(|| if_dead.clone());
                    conditions.push(StateAtom { id, if_live: system.cached(if_live), if_dead });
                    size = size.saturating_add(if_live.size());
                }
                Atom::Enabled(steps) => {
                    for (command, condition) in steps {
                        commands[*command].if_enabled.push((id, condition.clone()));
                    }
                }
                Atom::Takes(steps) | Atom::Took(steps) => {
                    for (command, condition) in steps {
                        commands[*command].if_taken.push((id, condition.clone()));
                    }
                }
            }
        }

        for (number, unit) in assumptions.units.iter().enumerate() {
            for (command, condition) in &unit.steps {
                commands[*command].units.push((number, condition.clone()));
            }
        }
        for command in &assumptions.optional {
            commands[*command].is_optional = true;
        }

        Runs {
            initial: &system.initial,
            max_steps: usize::MAX,
            tests: Vec::new(),
            system,
            sorting: Sorting::default(),
            has_endings: !assumptions.optional.is_empty(),
            keeps_last: assumptions.keeps_last,
            kinds: atoms.iter().map(Atom::kind).collect(),
            reads_deadness: conditions.iter().any(|atom| atom.if_dead.is_some()),
            reads_guards: commands.iter().any(|command| !command.if_enabled.is_empty()),
            weight: size / 8,
            conditions,
            commands,
            strengths: assumptions.units.iter().map(|unit| unit.fairness.into()).collect(),
        }
    }

    /// Returns the quotient under a symmetry that preserves the atoms. Its runs must be [lifted](crate::lift).
    #[must_use]
    pub fn up_to(self, symmetry: &Symmetry) -> Self {
        assert!(self.strengths.is_empty(), "a quotient cannot show which agent starves");
        Runs { sorting: Sorting::new(&self.system.layout, symmetry), ..self }
    }

    /// Returns the representative of a state.
    pub(crate) fn representative(&self, mut state: Packed) -> Packed {
        self.sorting.sort(&self.system.layout, state.words_mut(), &mut Vec::new());
        state
    }

    /// Converts one of these runs to a run of the commands.
    pub fn fired(&self, run: &Run) -> Fired {
        let mut source = Source { scratch: Scratch::unmetered(), ..Source::default() };
        let mut positions = Vec::new();
        for (state, wanted) in &run.positions {
            let mut firing = None;
            if wanted.is_some() {
                self.expand(state, &mut source, &mut |action, command, _, frame| {
                    if Some(action) != *wanted {
                        return ControlFlow::Continue(());
                    }
                    firing = Some(frame.firing(self.system, command));
                    ControlFlow::Break(())
                });
                assert!(firing.is_some(), "the steps of a state are the same each time");
            }
            positions.push((self.system_state(state), firing));
        }
        Fired { positions, end: run.end }
    }

    /// Returns the atoms that hold in a state of the commands, and those that a step from there makes true.
    ///
    /// # Errors
    /// An atom has no value, or a limit is reached.
    pub fn letters(
        &self,
        state: &Packed,
        step: Option<&Firing>,
        buffers: &mut Buffers,
    ) -> Result<(Letter, Option<Letter>), Halt> {
        let mut in_state = vec![0; words(self.kinds.len())];
        let mut of_step = in_state.clone();
        self.state_atoms(state, buffers, &mut in_state)?;
        let Some(Firing { command, choices }) = step else { return Ok((in_state, None)) };

        let scratch = &mut buffers.source.scratch;
        self.system.enter(state, scratch);
        scratch.choose_all(self.system, choices);
        self.select(&self.commands[*command].if_taken, &mut scratch.frame, &mut of_step)?;
        Ok((in_state, Some(of_step)))
    }

    fn system_state(&self, state: &Packed) -> Packed {
        Packed::from_words(&state.words()[..self.system.layout.words()])
    }

    /// Sets the atoms whose conditions hold.
    #[inline]
    fn select(
        &self,
        atoms: &[(AtomId, Expression)],
        frame: &mut Frame,
        letter: &mut [u64],
    ) -> Result<(), Halt> {
        for (atom, condition) in atoms {
            if frame.partial(self.system, condition).ok_or(Halt::Fault(None, NO_VALUE))? != 0 {
                set(letter, *atom);
            }
        }
        Ok(())
    }

    /// Calls `each` with the ended copy of a state if it has one, and then with the state. This order favors short
    /// counterexamples.
    #[inline]
    fn copies(
        &self,
        state: Packed,
        scratch: &mut Scratch,
        mut each: impl FnMut(Packed) -> ControlFlow<()>,
    ) -> ControlFlow<()> {
        if !self.has_endings {
            return each(state);
        }
        let count = state.words().len();
        let mut copy = Packed::zero(count + 1);
        copy.words_mut()[..count].copy_from_slice(state.words());

        // If an expansion is cut, the search notices that in the other copy.
        let is_required = |command: usize| !self.commands[command].is_optional;
        if self.first_step(&state, scratch, &is_required).is_dead()
            && self.first_step(&state, scratch, &|_| true).enabled > 0
        {
            let mut ended = copy.clone();
            ended.words_mut()[count] = ENDED;
            each(ended)?;
        }
        each(copy)
    }

    /// Expands a state of the commands up to the first step of a command that is `wanted`.
    fn first_step(&self, state: &Packed, scratch: &mut Scratch, wanted: &dyn Fn(usize) -> bool) -> Expanded {
        self.system.expand_some(state, scratch, wanted, &mut |_, _, _| ControlFlow::Break(()))
    }

    /// Calls `each` with the action, the command, the sorted target and the values of every step.
    #[inline]
    fn expand(
        &self,
        from: &Packed,
        Source { scratch, repeats, keys }: &mut Source,
        each: &mut impl FnMut(Action, usize, Option<Packed>, &mut Frame) -> ControlFlow<()>,
    ) -> Expanded {
        if self.has_endings && from.words().last() == Some(&ENDED) {
            return Expanded::complete(0);
        }
        let layout = &self.system.layout;
        repeats.resize(self.commands.len(), false);
        self.sorting.mark_repeats(layout, from.words(), repeats);

        let mut count = 0;
        let wanted = |command: usize| !repeats[command];
        let expanded = self.system.expand_some(
            &self.system_state(from),
            scratch,
            wanted,
            &mut |command, mut target, frame| {
                count += 1;
                if count > self.max_steps {
                    return ControlFlow::Break(());
                }
                if let Some(target) = &mut target {
                    self.sorting.sort(layout, target.words_mut(), keys);
                }
                each(count as Action - 1, command, target, frame)
            },
        );
        if count > self.max_steps { Expanded::halted(Halt::TooManySteps) } else { expanded }
    }

    /// Sets the atoms about enabled steps.
    fn enabled_atoms(&self, state: &Packed, scratch: &mut Scratch, letter: &mut [u64]) -> Result<(), Halt> {
        let mut result = Ok(());
        let wanted = |command: usize| !self.commands[command].if_enabled.is_empty();
        let expanded = self.system.expand_some(state, scratch, wanted, &mut |command, _, frame| {
            result = result.and(self.select(&self.commands[command].if_enabled, frame, letter));
            ControlFlow::Continue(())
        });
        unless_cut(expanded).and(result)
    }
}

fn unless_cut(expanded: Expanded) -> Result<Expanded, Halt> {
    match expanded.halt {
        Some(halt) if expanded.is_cut() => Err(halt),
        _ => Ok(expanded),
    }
}

impl TransitionSystem for Runs<'_> {
    type State = Packed;
    type Scratch = Buffers;

    fn initial(&self) -> Vec<Packed> {
        let mut states = Vec::new();
        let mut scratch = Scratch::default();
        // The representative of an initial state is initial too.
        for state in self.initial.iter().filter(|state| self.representative((*state).clone()) == **state) {
            let _ = self.copies(state.clone(), &mut scratch, |copy| {
                states.push(copy);
                ControlFlow::Continue(())
            });
        }
        states
    }

    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        buffers: &mut Buffers,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        self.expand(from, &mut buffers.source, &mut |action, _, target, _| match target {
            Some(target) => self.copies(target, &mut buffers.target, |copy| each(action, copy)),
            None => ControlFlow::Continue(()),
        })
    }

    fn features(&self, words: &[u64], features: &mut Vec<Feature>) {
        self.system.features(words, features);
    }

    fn hints(&self) -> Hints {
        let mut hints = self.system.hints();
        hints.weight += self.weight;
        if self.has_endings {
            hints.words += 1;
            hints.spare_bits = ENDED.trailing_zeros();
        }
        hints
    }
}

impl Labeled for Runs<'_> {
    type Unit = usize;

    fn atoms(&self) -> &[AtomKind] {
        &self.kinds
    }

    fn strength(&self, unit: &usize) -> Strength {
        self.strengths[*unit]
    }

    fn state_atoms(&self, state: &Packed, buffers: &mut Buffers, letter: &mut [u64]) -> Result<(), Halt> {
        let state = &self.system_state(state);
        let scratch = &mut buffers.source.scratch;
        if self.reads_guards {
            self.enabled_atoms(state, scratch, letter)?;
        }
        for (atom, test) in &self.tests {
            if test(state).ok_or(Halt::Stopped(Stop::Work))? {
                set(letter, *atom);
            }
        }
        if self.conditions.is_empty() {
            return Ok(());
        }

        let is_dead =
            self.reads_deadness && unless_cut(self.first_step(state, scratch, &|_| true))?.is_dead();
        let mut visit = Visit::new(self.system, state, scratch);
        for atom in &self.conditions {
            let truth = match &atom.if_dead {
                Some(if_dead) if is_dead => {
                    visit.unpack().frame.partial(self.system, if_dead).map(|value| value != 0)
                }
                _ => atom.if_live.truth(&mut visit),
            };
            if truth.ok_or(Halt::Fault(None, NO_VALUE))? {
                set(letter, atom.id);
            }
        }
        Ok(())
    }

    fn steps(&self, from: &Packed, buffers: &mut Buffers, each: OnStep<'_, Packed, usize>) -> Expanded {
        let Buffers { source, target: scratch, letter, units } = buffers;
        letter.resize(words(self.kinds.len()), 0);
        let mut fault = None;
        let expanded = self.expand(from, source, &mut |action, command, mut target, frame| {
            let annotation = &self.commands[command];
            // A step with a fault cannot fire, so fairness to it would exclude every run that passes it.
            units.clear();
            for (unit, condition) in &annotation.units {
                if target.is_some() && frame.holds(self.system, condition) {
                    units.push(*unit);
                }
            }

            letter.fill(0);
            if self.select(&annotation.if_taken, frame, letter).is_err() {
                fault.get_or_insert(Halt::Fault(Some(action), NO_VALUE));
                target = None;
            }

            let mut give = |target: Option<&Packed>| {
                each(Step { action, target, atoms: letter, units });
                ControlFlow::Continue(())
            };
            match target {
                Some(target) => self.copies(target, scratch, |copy| give(Some(&copy))),
                None => give(None),
            }
        });
        Expanded { halt: expanded.halt.or(fault), ..expanded }
    }

    fn keeps_last(&self) -> bool {
        self.keeps_last
    }
}
