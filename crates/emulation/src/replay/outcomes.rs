//! Runs whose triples have several outcomes. A back end names the triples only, so the outcomes are searched.

use rustc_hash::FxHashSet;

use paramcheck_text::limits::Budget;

use super::{Mismatch, Moment, Replayed};
use crate::evolution::{Evolution, State};
use crate::program::Program;
use crate::query::Condition;
use crate::triple::TripleId;

/// A run from `initial` by `steps`, or the first of them, to where `condition` holds. Depth first.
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
    // Per step taken: the state before it, the turn after it, and the outcomes that were not tried.
    let mut way = Vec::new();
    let mut moment = Moment::new(program, evolution, initial, None, 0);
    let mut furthest = 0;
    while !moment.holds(structure, condition) {
        if let Some(&step) = steps.get(way.len())
            && moment.successors.iter().any(|(id, _)| *id == step)
            && let Some(turn) = moment.turn_after(structure, step)
        {
            way.push((moment.state.clone(), turn, evolution.outcomes(moment.state, step)));
        }
        furthest = furthest.max(way.len());
        moment = loop {
            budget.check().map_err(Mismatch::Stopped)?;
            let taken = way.len();
            let Some((_, turn, outcomes)) = way.last_mut() else {
                return Err(if furthest < steps.len() {
                    Mismatch::Impossible(furthest + 1)
                } else {
                    Mismatch::NotReached
                });
            };
            let Some(next) = outcomes.next() else {
                way.pop();
                continue;
            };
            if seen.insert((taken, *turn, next.clone())) {
                let label = structure.triples[steps[taken - 1]].label();
                break Moment::new(program, evolution, next, label, *turn);
            }
        };
    }
    let steps = steps[..way.len()].to_vec();
    let states = way.into_iter().map(|(state, ..)| state).chain([moment.state]).collect();
    Ok(Replayed { states, steps, loop_start: None })
}
