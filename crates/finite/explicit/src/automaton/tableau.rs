//! Converts an alternating automaton into a generalized Büchi automaton whose states are conjunctions of
//! formulas.
//!
//! Gastin and Oddoux, CAV 2001, Definition 2 and Theorem 2. There is a mark for each `φ U ψ`. A transition
//! has the mark if it does not postpone that formula, or if it could have fulfilled ψ now. A run that
//! postpones the formula forever therefore sees the mark only finitely often.
//!
//! In a conjunction with `G F φ`, a postponed `F φ` is tracked by the marks and needs no state (as in
//! Couvreur, FM 1999). So n fairness assumptions need one state, not 2ⁿ.

use paramcheck_base::limits::Budget;
use rustc_hash::FxHashMap;

use super::alternating::{Alternating, Move, Set, is_subset};
use super::{Automaton, MAX_MARKS, MAX_STATES, MAX_TRANSITIONS, Rejected, Transition};
use crate::automaton::cube::Cube;
use crate::automaton::normal::{Arena, Node, NormalId};

/// The automaton of `formula`, not yet reduced.
pub(super) fn build(arena: &Arena, formula: NormalId, budget: &Budget) -> Result<Automaton, Rejected> {
    let mut alternating = Alternating::new(arena, budget);
    let mut sets = Sets { numbers: FxHashMap::default(), all: Vec::new() };
    let initial: Vec<Set> = alternating.sets(formula)?;
    let initial = initial.into_iter().map(|set| sets.number(set)).collect::<Result<Vec<u32>, _>>()?;

    let mut raw: Vec<Vec<Move>> = Vec::new();
    let mut count = 0;
    while let Some(set) = sets.all.get(raw.len()).cloned() {
        budget.check()?;
        let mut moves = vec![Move { cube: Cube::all(), rest: Set::default() }];
        for part in &set {
            let part = alternating.moves(*part)?;
            moves = alternating.both(&moves, &part)?;
        }
        for alternative in &moves {
            sets.number(without_renewed(arena, &alternative.rest))?;
        }
        count += moves.len();
        if count > MAX_TRANSITIONS {
            return Err(Rejected::TooLarge);
        }
        raw.push(moves);
    }

    // Only formulas that are put off can be put off forever.
    let rests = raw.iter().flatten().map(|alternative| &alternative.rest);
    let mut untils: Vec<NormalId> =
        sets.all.iter().chain(rests).flat_map(|set| set.iter().copied()).collect();
    untils.sort_unstable();
    untils.dedup();
    untils.retain(|id| matches!(arena.node(*id), Node::Until(..)));
    if untils.len() > MAX_MARKS {
        return Err(Rejected::TooLarge);
    }

    let mut pace = budget.pace();
    let mut states = Vec::with_capacity(raw.len());
    for moves in raw {
        let mut transitions = Vec::with_capacity(moves.len());
        for alternative in moves {
            pace()?;
            let mut marks = 0;
            for (bit, until) in untils.iter().enumerate() {
                let is_put_off = is_subset(&[*until], &alternative.rest)
                    && !alternating.moves(*until)?.iter().any(|other| {
                        alternative.cube.implies(&other.cube)
                            && !is_subset(&[*until], &other.rest)
                            && is_subset(&other.rest, &alternative.rest)
                    });
                marks |= u64::from(!is_put_off) << bit;
            }
            let target = sets.number(without_renewed(arena, &alternative.rest))?;
            transitions.push((Transition { target, marks, cube: alternative.cube }, alternative.rest));
        }

        let kept = transitions.iter().filter(|(one, rest)| {
            // Drop a transition with a stronger guard, more obligations and fewer marks than another (the
            // ≼ of Gastin and Oddoux).
            !transitions.iter().any(|(other, other_rest)| {
                other != one
                    && one.cube.implies(&other.cube)
                    && one.marks & !other.marks == 0
                    && is_subset(other_rest, rest)
            })
        });
        let mut kept: Vec<Transition> = kept.map(|(one, _)| one.clone()).collect();
        kept.sort_unstable();
        kept.dedup();
        states.push(kept);
    }

    let marks = (1u64 << untils.len()) - 1;
    Ok(Automaton { initial, states, marks })
}

/// A conjunction without each `F φ` that a `G` in it demands anew at every position.
fn without_renewed(arena: &Arena, set: &Set) -> Set {
    let renews = |always: &NormalId, id: &NormalId| match arena.node(*always) {
        Node::Release(goal, kept) if matches!(arena.node(*goal), Node::False) => {
            kept == id || matches!(arena.node(*kept), Node::And(parts) if parts.contains(id))
        }
        _ => false,
    };
    let is_finally =
        |id| matches!(arena.node(id), Node::Until(hold, _) if matches!(arena.node(*hold), Node::True));
    set.iter()
        .copied()
        .filter(|id| !(is_finally(*id) && set.iter().any(|always| renews(always, id))))
        .collect()
}

/// The conjunctions found so far, numbered.
struct Sets {
    numbers: FxHashMap<Set, u32>,
    all: Vec<Set>,
}

impl Sets {
    fn number(&mut self, set: Set) -> Result<u32, Rejected> {
        if let Some(number) = self.numbers.get(&set) {
            return Ok(*number);
        }
        if self.all.len() >= MAX_STATES {
            return Err(Rejected::TooLarge);
        }
        let number = self.all.len() as u32;
        self.all.push(set.clone());
        self.numbers.insert(set, number);
        Ok(number)
    }
}
