//! Tests of whether a [random](crate::random) or [lifted](crate::lift) run is a counterexample.
//!
//! They use the system's own steps and atoms, so they select runs and do not replace a replay. An action must have
//! only one outcome.

use paramcheck_temporal::evaluate::Word;
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::letter::{self, Letter};
use paramcheck_temporal::system::{End, Run};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::labeled::{AtomKind, Labeled, Strength};
use crate::system::Action;

/// The atoms that a step makes true; `None` if there is no such step.
pub(crate) fn step_letter<T: Labeled>(system: &T, from: &T::State, action: Action) -> Option<Letter> {
    let mut letter = None;
    system.steps(from, &mut T::Scratch::default(), &mut |step| {
        if step.action == action && step.target.is_some() {
            letter = Some(step.atoms.to_vec());
        }
    });
    letter
}

/// Whether a run is known to be fair. One without a cycle is.
pub fn is_fair<T: Labeled>(system: &T, run: &Run<T::State, Action>) -> bool {
    let End::Loop(begin) = run.end else { return true };
    let cycle = &run.positions[begin..];
    let mut scratch = T::Scratch::default();
    let mut times_enabled = FxHashMap::<T::Unit, usize>::default();
    let mut taken = FxHashSet::default();
    for (state, action) in cycle {
        let mut enabled = FxHashSet::default();
        let expanded = system.steps(state, &mut scratch, &mut |step| {
            enabled.extend(step.units.iter().cloned());
            if Some(step.action) == *action {
                taken.extend(step.units.iter().cloned());
            }
        });
        if expanded.is_cut() {
            return false;
        }
        for unit in enabled {
            *times_enabled.entry(unit).or_default() += 1;
        }
    }
    times_enabled.iter().all(|(unit, times)| match system.strength(unit) {
        Strength::Unfair => true,
        Strength::Weak => taken.contains(unit) || *times < cycle.len(),
        Strength::Strong => taken.contains(unit),
    })
}

/// Whether a lasso, or a run to a dead state, satisfies a formula; `None` if an atom has no value on it.
pub fn satisfies<T: Labeled>(
    system: &T,
    formula: &Formula<Atom>,
    run: &Run<T::State, Action>,
) -> Option<bool> {
    let mut letters = Vec::new();
    let mut scratch = T::Scratch::default();
    for (state, action) in &run.positions {
        let mut letter = vec![0; letter::words(system.atoms().len())];
        system.state_atoms(state, &mut scratch, &mut letter).ok()?;
        let step = match action {
            Some(action) => Some(step_letter(system, state, *action)?),
            None => None,
        };
        letters.push((letter, step));
    }

    // The cycle is unrolled once, so that the atoms about the last step repeat too.
    let begin = if let End::Loop(begin) = run.end { begin } else { letters.len() - 1 };
    let mut word = Word { letters: Vec::new(), back: letters.len(), is_step: Vec::new() };
    let mut last: &[u64] = &[];
    for (state, step) in letters.iter().chain(&letters[begin..]) {
        let mut letter = state.clone();
        let next = step.as_deref().unwrap_or(&[]);
        for (atom, kind) in (0..).map(Atom).zip(system.atoms()) {
            if letter::holds(if *kind == AtomKind::Last { last } else { next }, atom) {
                letter::set(&mut letter, atom);
            }
        }
        if step.is_some() || !system.keeps_last() {
            last = next;
        }
        word.letters.push(letter);
        word.is_step.push(step.is_some());
    }

    Some(word.satisfies(formula))
}
