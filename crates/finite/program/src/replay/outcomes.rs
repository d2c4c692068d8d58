//! Replay of triples with several outcomes. A back end reports only the triples, so a search finds the
//! outcomes.

use paramcheck_base::limits::Budget;
use rustc_hash::FxHashSet;

use super::{Mismatch, Moment, Replayed};
use crate::evolution::{Evolution, State};
use crate::program::Program;
use crate::query::Condition;
use crate::triple::TripleId;

/// Searches depth first for a run from `initial` that follows a prefix of `steps` and reaches `condition`.
pub(super) fn search(
    program: &Program<'_>,
    evolution: &Evolution<'_>,
    initial: State,
    steps: &[TripleId],
    condition: &Condition,
    budget: &Budget,
) -> Result<Replayed, Mismatch> {
    let structure = program.structure;
    let mut seen = FxHashSet::default();
    // For each step taken: the state before it, the turn after it, and its untried outcomes.
    let mut path = Vec::new();
    let mut moment = Moment::new(program, evolution, initial, None, 0);
    let mut furthest = 0;

    while !moment.holds(structure, condition) {
        if let Some(&step) = steps.get(path.len())
            && moment.successors.iter().any(|(id, _)| *id == step)
            && let Some(turn) = moment.turn_after(structure, step)
        {
            path.push((moment.state.clone(), turn, evolution.outcomes(moment.state, step)));
        }
        furthest = furthest.max(path.len());

        moment = loop {
            budget.check().map_err(Mismatch::Stopped)?;
            let taken = path.len();
            let Some((_, turn, outcomes)) = path.last_mut() else {
                return Err(if furthest < steps.len() {
                    Mismatch::Impossible(furthest + 1)
                } else {
                    Mismatch::NotReached
                });
            };
            let Some(next) = outcomes.next() else {
                path.pop();
                continue;
            };
            if seen.insert((taken, *turn, next.clone())) {
                let label = structure.triples[steps[taken - 1]].label();
                break Moment::new(program, evolution, next, label, *turn);
            }
        };
    }

    let steps = steps[..path.len()].to_vec();
    let states = path.into_iter().map(|(state, ..)| state).chain([moment.state]).collect();
    Ok(Replayed { states, steps, loop_start: None })
}
