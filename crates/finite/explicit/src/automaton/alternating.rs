//! The very weak alternating automaton of a formula: what must hold now, and what is left for the next
//! position.
//!
//! Gastin and Oddoux, *Fast LTL to Büchi automata translation*, CAV 2001, Definition 1 and section 3. Its
//! states are the formulas whose outermost operator is neither `&` nor `|`; sets of states are conjunctions.

use paramcheck_base::limits::Budget;
use rustc_hash::FxHashMap;

use super::{MAX_MOVES, Rejected};
use crate::automaton::cube::Cube;
use crate::automaton::normal::{Arena, Node, NormalId, always};

/// A conjunction of states, ascending.
pub(super) type Set = Box<[NormalId]>;

/// A transition: a guard on the current letter, and the obligations for the rest of the run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Move {
    pub(super) cube: Cube,
    pub(super) rest: Set,
}

/// The moves of formulas, computed on demand.
pub(super) struct Alternating<'a> {
    arena: &'a Arena,
    budget: &'a Budget,
    moves: FxHashMap<NormalId, Vec<Move>>,
}

impl<'a> Alternating<'a> {
    pub(super) fn new(arena: &'a Arena, budget: &'a Budget) -> Self {
        Alternating { arena, budget, moves: FxHashMap::default() }
    }

    /// The formula as a disjunction of conjunctions of states (Gastin and Oddoux write a bar above it).
    pub(super) fn sets(&self, formula: NormalId) -> Result<Vec<Set>, Rejected> {
        let mut sets = match self.arena.node(formula) {
            Node::True => vec![Set::default()],
            Node::False => Vec::new(),
            Node::Or(parts) => {
                let mut all = Vec::new();
                for part in parts {
                    all.extend(self.sets(*part)?);
                    self.allows(all.len(), 1)?;
                }
                all
            }
            Node::And(parts) => {
                let mut all = vec![Set::default()];
                for part in parts {
                    let part = self.sets(*part)?;
                    self.allows(all.len(), part.len())?;
                    all = all.iter().flat_map(|set| part.iter().map(|other| union(set, other))).collect();
                    self.keep_least(&mut all)?;
                }
                all
            }
            _ => vec![[formula].into()],
        };
        self.keep_least(&mut sets)?;
        Ok(sets)
    }

    /// The moves of a formula as defined by Gastin and Oddoux, except those subsumed by another move.
    pub(super) fn moves(&mut self, formula: NormalId) -> Result<Vec<Move>, Rejected> {
        if let Some(moves) = self.moves.get(&formula) {
            return Ok(moves.clone());
        }

        let mut moves = match self.arena.node(formula).clone() {
            Node::True => vec![Move { cube: Cube::all(), rest: Set::default() }],
            Node::False => Vec::new(),
            Node::Literal { atom, holds } => {
                vec![Move { cube: Cube::literal(atom, holds), rest: Set::default() }]
            }
            Node::Next(inner) => {
                let sets = self.sets(inner)?.into_iter();
                sets.map(|rest| Move { cube: Cube::all(), rest }).collect()
            }
            Node::Or(parts) => {
                let mut all = Vec::new();
                for part in &parts {
                    all.extend(self.moves(*part)?);
                    self.allows(all.len(), 1)?;
                }
                all
            }
            Node::And(parts) => {
                let mut all = self.moves(always())?;
                for part in &parts {
                    let part = self.moves(*part)?;
                    all = self.both(&all, &part)?;
                }
                all
            }
            // Either `goal` holds now, or `hold` does and the formula is postponed.
            Node::Until(hold, goal) => {
                let again = [Move { cube: Cube::all(), rest: [formula].into() }];
                let hold = self.moves(hold)?;
                let mut all = self.both(&hold, &again)?;
                all.extend(self.moves(goal)?);
                all
            }
            // `kept` holds now, and either `goal` releases it or the formula is postponed.
            Node::Release(goal, kept) => {
                let mut either = self.moves(goal)?;
                either.push(Move { cube: Cube::all(), rest: [formula].into() });
                let kept = self.moves(kept)?;
                self.both(&kept, &either)?
            }
        };

        moves.sort_unstable();
        moves.dedup();
        let mut pace = self.budget.pace();
        let mut kept: Vec<Move> = Vec::with_capacity(moves.len());
        for one in &moves {
            pace()?;
            let is_needless = moves.iter().any(|other| {
                other != one && one.cube.implies(&other.cube) && is_subset(&other.rest, &one.rest)
            });
            if !is_needless {
                kept.push(one.clone());
            }
        }

        self.moves.insert(formula, kept.clone());
        Ok(kept)
    }

    /// The pairwise conjunctions of two lists of moves.
    pub(super) fn both(&self, left: &[Move], right: &[Move]) -> Result<Vec<Move>, Rejected> {
        self.allows(left.len(), right.len())?;
        let mut all = Vec::with_capacity(left.len() * right.len());
        let mut pace = self.budget.pace();
        for one in left {
            for other in right {
                pace()?;
                if let Some(cube) = one.cube.and(&other.cube) {
                    all.push(Move { cube, rest: union(&one.rest, &other.rest) });
                }
            }
        }
        all.sort_unstable();
        all.dedup();
        Ok(all)
    }

    /// Removes the conjunctions that are supersets of others.
    fn keep_least(&self, sets: &mut Vec<Set>) -> Result<(), Rejected> {
        sets.sort_unstable_by(|left, right| left.len().cmp(&right.len()).then_with(|| left.cmp(right)));
        sets.dedup();
        let mut pace = self.budget.pace();
        let mut least: Vec<Set> = Vec::with_capacity(sets.len());
        for set in sets.drain(..) {
            pace()?;
            if !least.iter().any(|other| is_subset(other, &set)) {
                least.push(set);
            }
        }
        *sets = least;
        Ok(())
    }

    /// Checks the budget, and that a product of lists with these lengths is not too large.
    fn allows(&self, left: usize, right: usize) -> Result<(), Rejected> {
        self.budget.check()?;
        if left.saturating_mul(right) > MAX_MOVES { Err(Rejected::TooLarge) } else { Ok(()) }
    }
}

/// Whether the first conjunction is part of the second.
pub(super) fn is_subset(part: &[NormalId], whole: &[NormalId]) -> bool {
    part.len() <= whole.len() && part.iter().all(|element| whole.binary_search(element).is_ok())
}

fn union(left: &[NormalId], right: &[NormalId]) -> Set {
    let mut all = [left, right].concat();
    all.sort_unstable();
    all.dedup();
    all.into()
}
