//! The synchronous product of a labeled system and a monitor.
//!
//! A state of the product, a *pair*, is a packed state with more fields: the monitor's state, and one bit for each
//! atom about the last step. They use the state's spare bits if they fit, and further words otherwise. An edge is a
//! step together with a transition that reads its letter. A dead state repeats, by an edge without an action.

use std::ops::Range;
use std::sync::{Mutex, PoisonError};

use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::{self, Letter, holds};
use paramcheck_temporal::system::End;
use rustc_hash::FxHashSet;

use crate::labeled::{AnyLabeled, AtomKind, FairUnit, Labeled, Stepper, Strength};
use crate::monitor::{Marks, Monitor};
use crate::novelty::Feature;
use crate::result::Run;
use crate::system::{Action, Halt, Hints, Packed, State};
use crate::units::{Assumption, IN_WORD, IS_EDGE, Label, Summary, value};

/// The product of a system and a monitor.
pub struct Product<'a> {
    system: &'a dyn AnyLabeled,
    pub(crate) monitor: &'a dyn Monitor,
    /// They are the first units; at most [`IN_WORD`].
    pub(crate) assumptions: &'a [Assumption],
    /// The targets of the steps that the monitor did not follow, if they are recorded.
    pub(crate) frontier: Option<Mutex<FxHashSet<Packed>>>,
    keeps_last: bool,
    step_atoms: Letter,
    last_atoms: Vec<Atom>,
    /// The number of words of the system's states.
    state_words: usize,
    /// The word of a pair in whose lowest bits the further fields start.
    first_word: usize,
    monitor_bits: usize,
    pub(crate) hints: Hints,
}

/// The letter of the atoms about the step that is taken.
pub(crate) fn step_atoms(kinds: &[AtomKind]) -> Letter {
    let mut atoms = vec![0; letter::words(kinds.len())];
    for atom in of_kind(kinds, AtomKind::Step) {
        letter::set(&mut atoms, atom);
    }
    atoms
}

fn of_kind(kinds: &[AtomKind], kind: AtomKind) -> impl Iterator<Item = Atom> {
    (0..).map(Atom).zip(kinds).filter(move |(_, other)| **other == kind).map(|(atom, _)| atom)
}

/// A word with its lowest `bits` bits set.
fn low_bits(bits: usize) -> u64 {
    if bits >= 64 { u64::MAX } else { (1 << bits) - 1 }
}

impl<'a> Product<'a> {
    /// The product of `system` and `monitor`, which reads the system's atoms.
    pub fn new(system: &'a impl Labeled, monitor: &'a dyn Monitor) -> Self {
        Product::of_any(system, system.atoms(), system.keeps_last(), monitor)
    }

    pub(crate) fn of_any(
        system: &'a dyn AnyLabeled,
        kinds: &[AtomKind],
        keeps_last: bool,
        monitor: &'a dyn Monitor,
    ) -> Self {
        let Hints { words, spare_bits, weight } = system.any_hints();
        let last_atoms: Vec<Atom> = of_kind(kinds, AtomKind::Last).collect();
        let monitor_bits = (u32::BITS - monitor.states().saturating_sub(1).leading_zeros()) as usize;
        let bits = monitor_bits + last_atoms.len();
        let first_word = if bits <= spare_bits as usize { words - 1 } else { words };
        Product {
            system,
            monitor,
            assumptions: &[],
            frontier: None,
            keeps_last,
            step_atoms: step_atoms(kinds),
            last_atoms,
            state_words: words,
            first_word,
            monitor_bits,
            hints: Hints {
                words: words.max(first_word + bits.div_ceil(64)),
                spare_bits: 0,
                weight: weight + 1,
            },
        }
    }

    /// Calls `each` with every initial pair.
    pub(crate) fn initial_pairs(&self, mut each: impl FnMut(&[u64])) {
        let mut pair = Vec::new();
        self.system.any_initial(&mut |state| {
            for &at in self.monitor.initial() {
                pair.clear();
                self.push_pair(&mut pair, state, at, &[]);
                each(&pair);
            }
        });
    }

    /// Takes the states of the frontier that were recorded so far.
    pub(crate) fn take_frontier(&self) -> FxHashSet<Packed> {
        let Some(frontier) = &self.frontier else { return FxHashSet::default() };
        std::mem::take(&mut *frontier.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn field_bits(&self) -> usize {
        self.monitor_bits + self.last_atoms.len()
    }

    /// Appends a pair to `words`. `last` is the letter of the step that leads to it.
    #[inline]
    fn push_pair(&self, words: &mut Vec<u64>, state: &[u64], at: u32, last: &[u64]) {
        let begin = words.len();
        // Most states have one word, for which `memcpy` is slow.
        match &state[..self.state_words] {
            &[word] => words.push(word),
            state => words.extend_from_slice(state),
        }
        if self.field_bits() == 0 {
            return;
        }
        words.resize(begin + self.hints.words, 0);
        let fields = &mut words[begin + self.first_word..];
        assert!(fields[0] & low_bits(self.field_bits()) == 0, "a state uses its spare bits");
        fields[0] |= u64::from(at);
        for (bit, atom) in (self.monitor_bits..).zip(&self.last_atoms) {
            fields[bit / 64] |= u64::from(holds(last, *atom)) << (bit % 64);
        }
    }

    /// The state of the system in a pair.
    #[inline]
    pub(crate) fn state(&self, pair: &[u64]) -> Packed {
        let mut state = Packed::from_words(&pair[..self.state_words]);
        if let Some(word) = state.words_mut().get_mut(self.first_word) {
            *word &= !low_bits(self.field_bits());
        }
        state
    }

    /// Appends the features of a pair: those of the system's state, and the monitor's state.
    pub(crate) fn pair_features(&self, pair: &[u64], features: &mut Vec<Feature>) {
        self.system.any_features(self.state(pair).words(), features);
        if self.monitor_bits > 0 {
            features.push(Feature::Value { slot: usize::MAX, value: self.at(pair).into() });
        }
    }

    /// The monitor's state in a pair.
    fn at(&self, pair: &[u64]) -> u32 {
        (pair[self.first_word] & low_bits(self.monitor_bits)) as u32
    }

    /// Whether a pair differs from its state by more than the monitor's first initial state. If none does, there
    /// are as many states as pairs.
    pub(crate) fn has_history(&self, pair: &[u64]) -> bool {
        self.monitor.initial().first() != Some(&self.at(pair)) || self.last(pair).next().is_some()
    }

    /// The atoms about the last step that hold in a pair.
    fn last(&self, pair: &[u64]) -> impl Iterator<Item = Atom> {
        let is_set = move |bit: usize| pair[self.first_word + bit / 64] >> (bit % 64) & 1 == 1;
        (self.monitor_bits..)
            .zip(&self.last_atoms)
            .filter(move |(bit, _)| is_set(*bit))
            .map(|(_, atom)| *atom)
    }

    /// The system's run in a run of the product, without the repetitions that only the monitor needs.
    pub(crate) fn project(&self, run: &Run) -> Run {
        let mut positions = Vec::with_capacity(run.positions.len());
        for (index, (pair, action)) in run.positions.iter().enumerate() {
            positions.push((self.state(pair.words()), *action));
            let is_open_end = run.end == End::Open && index + 1 == run.positions.len();
            if action.is_none() && !is_open_end {
                return Run { positions, end: End::Stops };
            }
        }
        let End::Loop(mut begin) = run.end else { return Run { positions, end: run.end } };
        let cycle = &positions[begin..];
        let is_period = |period: &usize| {
            cycle.len().is_multiple_of(*period) && cycle[*period..] == cycle[..cycle.len() - period]
        };
        positions.truncate(begin + (1..cycle.len()).find(is_period).unwrap_or(cycle.len()));
        while begin > 0 && Some(&positions[begin - 1]) == positions.last() {
            begin -= 1;
            positions.pop();
        }
        Run { positions, end: End::Loop(begin) }
    }

    /// A cursor for one thread.
    pub(crate) fn cursor(&self) -> Cursor<'_> {
        let edges = Edges { words: self.hints.words, ..Edges::default() };
        let letter = vec![0; self.step_atoms.len()];
        Cursor {
            product: self,
            stepper: self.system.stepper(),
            step_letter: letter.clone(),
            letter,
            edges,
            moves: Vec::new(),
        }
    }
}

/// An edge of the product.
#[derive(Clone, Debug)]
pub(crate) struct Edge {
    /// `None` if a dead state repeats.
    pub action: Option<Action>,
    summary: Summary,
    /// Its part of [`Edges::taken`].
    taken: Range<usize>,
}

/// The edges of one pair.
#[derive(Default)]
pub(crate) struct Edges {
    pub list: Vec<Edge>,
    /// The reason why edges are missing. After anything but a fault there are none, because it would not be known
    /// which units they enable.
    pub halt: Option<Halt>,
    /// The listed units that the state enables.
    pub enabled: Vec<FairUnit>,
    taken: Vec<FairUnit>,
    targets: Vec<u64>,
    words: usize,
}

impl Edges {
    /// The pair that an edge leads to.
    #[inline]
    pub(crate) fn target(&self, edge: usize) -> &[u64] {
        &self.targets[edge * self.words..][..self.words]
    }

    #[inline]
    pub(crate) fn label(&self, edge: usize) -> Label<'_> {
        let Edge { summary, taken, .. } = &self.list[edge];
        Label { summary: *summary, enabled: &self.enabled, taken: &self.taken[taken.clone()] }
    }

    fn clear(&mut self) {
        self.list.clear();
        self.enabled.clear();
        self.taken.clear();
        self.targets.clear();
    }
}

/// Computes the edges of pairs.
pub(crate) struct Cursor<'a> {
    pub product: &'a Product<'a>,
    stepper: Box<dyn Stepper + Send + 'a>,
    /// The letter of the current pair, without the atoms about the next step.
    pub letter: Letter,
    step_letter: Letter,
    /// The monitor's transitions for the current letter.
    moves: Vec<(u32, Marks)>,
    /// The edges of the current pair.
    pub edges: Edges,
}

impl Cursor<'_> {
    /// Moves to a pair and computes its letter. Returns `false` if it has none; `edges` then has the reason.
    pub(crate) fn enter(&mut self, pair: &[u64]) -> bool {
        self.edges.clear();
        self.letter.fill(0);
        self.edges.halt = self.stepper.state_atoms(self.product.state(pair).words(), &mut self.letter).err();
        for atom in self.product.last(pair) {
            letter::set(&mut self.letter, atom);
        }
        self.edges.halt.is_none()
    }

    /// Advances a [history variable](Monitor::is_history) by the letter of the pair's own state. A pair without a
    /// letter or a transition is left for its expansion to judge.
    pub(crate) fn arrive(&mut self, pair: &mut [u64]) {
        let Cursor { product, stepper, letter, .. } = self;
        letter.fill(0);
        if stepper.state_atoms(product.state(pair).words(), letter).is_ok() {
            product.monitor.read(product.at(pair), letter, &mut |to, _| {
                let word = &mut pair[product.first_word];
                *word = *word & !low_bits(product.monitor_bits) | u64::from(to);
            });
        }
    }

    /// Calls [`Cursor::arrive`] with the target of each edge.
    pub(crate) fn arrive_at_targets(&mut self) {
        let mut targets = std::mem::take(&mut self.edges.targets);
        for target in targets.chunks_mut(self.edges.words) {
            self.arrive(target);
        }
        self.edges.targets = targets;
    }

    /// Whether the monitor has accepted at the pair that was entered.
    pub(crate) fn is_violated(&self, pair: &[u64]) -> bool {
        self.product.monitor.is_violated(self.product.at(pair), &self.letter)
    }

    /// Computes the edges of the pair that was entered.
    pub(crate) fn expand(&mut self, pair: &[u64]) {
        let Cursor { product, stepper, letter, step_letter, moves, edges } = self;
        let state = product.state(pair);
        let at = product.at(pair);
        let has_step_atoms = product.step_atoms.iter().any(|word| *word != 0);
        let mut assumed = read(product, at, letter, moves);
        if moves.is_empty() && !has_step_atoms && product.frontier.is_none() {
            return;
        }

        let mut enabled = Summary { marks: IS_EDGE, weak: 0, ..Summary::EMPTY };
        let expanded = stepper.steps(state.words(), &mut |step| {
            let mut taken = 0;
            let begin = edges.taken.len();
            for unit in step.units {
                let number = unit.number + product.assumptions.len() as u32;
                if number >= IN_WORD {
                    edges.taken.push(*unit);
                    continue;
                }
                taken |= 1 << number;
                *(if unit.strength == Strength::Weak { &mut enabled.weak } else { &mut enabled.strong }) |=
                    1 << number;
            }

            let Some(target) = step.target else { return };
            if has_step_atoms {
                step_letter.copy_from_slice(letter);
                for ((word, atoms), mask) in step_letter.iter_mut().zip(step.atoms).zip(&product.step_atoms) {
                    *word |= atoms & mask;
                }
                assumed = read(product, at, step_letter, moves);
            }
            if let Some(frontier) = product.frontier.as_ref()
                && moves.is_empty()
            {
                let target = Packed::from_words(&target[..product.state_words]);
                frontier.lock().unwrap_or_else(PoisonError::into_inner).insert(target);
            }

            for &(to, marks) in moves.iter() {
                product.push_pair(&mut edges.targets, target, to, step.atoms);
                let summary = Summary { marks, taken: taken | assumed.taken, ..assumed };
                edges.list.push(Edge { action: Some(step.action), summary, taken: begin..edges.taken.len() });
            }
        });

        edges.halt = expanded.halt;
        if expanded.is_cut() {
            return edges.clear();
        }

        // A finite run is extended by stuttering in its last state.
        if expanded.is_dead() {
            for &(to, marks) in moves.iter() {
                product.push_pair(
                    &mut edges.targets,
                    state.words(),
                    to,
                    if product.keeps_last { letter } else { &[] },
                );
                edges.list.push(Edge { action: None, summary: Summary { marks, ..assumed }, taken: 0..0 });
            }
        }

        edges.enabled.extend_from_slice(&edges.taken);
        edges.enabled.sort_unstable_by_key(|unit| unit.number);
        edges.enabled.dedup_by_key(|unit| unit.number);
        for Edge { summary, .. } in &mut edges.list {
            summary.marks |= enabled.marks;
            summary.weak |= enabled.weak;
            summary.strong |= enabled.strong;
            summary.has_listed = !edges.enabled.is_empty();
        }
    }

    /// The letter of a position of a run of the product; `next` is the action and the pair that follow.
    pub(crate) fn letter_at(&mut self, pair: &[u64], next: Option<(Action, &[u64])>) -> Letter {
        self.enter(pair);
        let product = self.product;
        let mut letter = self.letter.clone();
        if let Some((action, next)) = next {
            let next = product.state(next);
            self.stepper.steps(product.state(pair).words(), &mut |step| {
                if step.action == action && step.target.is_some_and(|target| target.starts_with(next.words()))
                {
                    for ((word, atoms), mask) in letter.iter_mut().zip(step.atoms).zip(&product.step_atoms) {
                        *word |= atoms & mask;
                    }
                }
            });
        }
        letter
    }
}

/// Sets `moves` to the monitor's transitions for a letter. Returns the assumptions that the letter enables and takes.
fn read(product: &Product<'_>, at: u32, letter: &[u64], moves: &mut Vec<(u32, Marks)>) -> Summary {
    moves.clear();
    product.monitor.read(at, letter, &mut |to, marks| moves.push((to, marks)));
    let mut summary = Summary { weak: 0, ..Summary::EMPTY };
    for (number, assumption) in product.assumptions.iter().enumerate() {
        summary.taken |= u64::from(value(&assumption.response, letter)) << number;
        match &assumption.request {
            None => summary.weak |= 1 << number,
            Some(request) => summary.strong |= u64::from(value(request, letter)) << number,
        }
    }
    summary
}
