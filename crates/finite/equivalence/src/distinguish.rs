//! Builds a formula that distinguishes two states that are not bisimilar (Cleaveland, CAV 1990; Korver, CAV 1991).
//!
//! The system must be minimal. It is refined once more, in plain rounds that are all kept. The formula follows the round
//! in which two states first differ, so its depth is small. A conjunct is added only if the others do not suffice.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Stop;
use paramcheck_reference::graph::Numbering;
use paramcheck_reference::lts::{TAU, Transition};
use paramcheck_reference::modal::{Formula, Part, PartId};
use paramcheck_reference::relation::Equivalence;
use paramcheck_reference::{LabelId, Lts};
use rustc_hash::FxHashMap;

use crate::{Error, Meter, Size};

/// The maximum number of rounds. It bounds the depth of the recursion.
const MAX_ROUNDS: usize = 500;

/// Returns a formula that holds in the first state and not in the second. For weak bisimilarity, `lts` is saturated.
pub(crate) fn formula(
    lts: &Lts,
    [one, other]: [u32; 2],
    logic: Equivalence,
    meter: &mut Meter<'_>,
) -> Result<Formula, Error> {
    let (parts, values, known) = Default::default();
    let mut builder =
        Builder { lts, logic, rounds: vec![vec![0; lts.states()]], parts, values, known, meter };
    for round in 0.. {
        if builder.rounds[round][one as usize] != builder.rounds[round][other as usize] {
            break;
        } else if round == MAX_ROUNDS {
            return Err(Stop::Work.into());
        }
        let mut numbers = Numbering::default();
        let mut blocks = Vec::new();
        for (state, block) in (0..).zip(&builder.rounds[round]) {
            let signature = builder.signature(round, state);
            builder.meter.spend(1 + signature.len(), Size::default())?;
            blocks.push(numbers.insert_full((*block, signature)).0 as u32);
        }
        builder.rounds.push(blocks);
    }
    let root = builder.between(one, other)?;
    Ok(Formula { parts: builder.parts.into_iter().collect(), root })
}

struct Builder<'a, 'b> {
    lts: &'a Lts,
    logic: Equivalence,
    /// For each round, the block of each state.
    rounds: Vec<Vec<u32>>,
    parts: Numbering<Part>,
    values: IndexVec<PartId, Vec<bool>>,
    known: FxHashMap<(u32, u32), PartId>,
    meter: &'a mut Meter<'b>,
}

impl<'a> Builder<'a, '_> {
    fn is_branching(&self) -> bool {
        matches!(self.logic, Equivalence::Branching | Equivalence::Divbranching)
    }

    /// A `tau` loop stands for divergence, so it is not inert.
    fn is_inert(&self, round: usize, state: u32, step: &Transition) -> bool {
        let block = |state: u32| self.rounds[round][state as usize];
        self.is_branching() && step.label == TAU && step.target != state && block(state) == block(step.target)
    }

    /// Returns the states that inert steps lead to, including `state`.
    fn near(&self, round: usize, state: u32) -> Vec<u32> {
        let inert =
            |state| self.lts.transitions(state).iter().filter(move |step| self.is_inert(round, state, step));
        reachable([state], |state| inert(state).map(|step| step.target)).into_iter().sorted().collect()
    }

    /// Returns the steps that are not inert, from some states.
    fn exits(&self, round: usize, states: &[u32]) -> Vec<&'a Transition> {
        let leaving = |&state: &u32| {
            self.lts.transitions(state).iter().filter(move |step| !self.is_inert(round, state, step))
        };
        states.iter().flat_map(leaving).collect()
    }

    fn signature(&self, round: usize, state: u32) -> BTreeSet<(LabelId, u32)> {
        let exits = self.exits(round, &self.near(round, state));
        exits.into_iter().map(|step| (step.label, self.rounds[round][step.target as usize])).collect()
    }

    fn add(&mut self, part: Part) -> Result<PartId, Error> {
        let (position, is_new) = match part {
            Part::And(ref parts) if parts.len() == 1 => return Ok(parts[0]),
            part => self.parts.insert_full(part),
        };
        if is_new {
            self.meter.spend(self.lts.states(), Size::default())?;
            self.values.push(self.parts[position].values(self.lts, &self.values));
        }
        Ok(PartId::new(position))
    }

    /// Returns a formula that holds in all of `inside` and in none of `outside`.
    fn separating(&mut self, inside: &[u32], outside: &[u32]) -> Result<PartId, Error> {
        let mut conjuncts = Vec::new();
        for &excluded in outside {
            if conjuncts.iter().any(|part| !self.values[*part][excluded as usize]) {
                continue;
            }
            let mut negated = Vec::new();
            for &included in inside {
                if negated.iter().all(|part| self.values[*part][included as usize]) {
                    let disjunct = self.between(included, excluded)?;
                    negated.push(self.add(Part::Not(disjunct))?);
                }
            }
            let none = self.add(Part::And(negated))?;
            conjuncts.push(self.add(Part::Not(none))?);
        }
        self.add(Part::And(conjuncts))
    }

    /// Returns a formula that holds in `one` and not in `other`. Some round must separate them.
    fn between(&mut self, one: u32, other: u32) -> Result<PartId, Error> {
        if let Some(known) = self.known.get(&(one, other)) {
            return Ok(*known);
        }

        let round = self.rounds.partition_point(|blocks| blocks[one as usize] == blocks[other as usize]) - 1;
        let near = self.near(round, one);
        let far = self.near(round, other);
        let matched = self.signature(round, other);
        let answers = self.exits(round, &far);

        let is_unmatched =
            |step: &&Transition| !matched.contains(&(step.label, self.rounds[round][step.target as usize]));
        let targets = |label| answers.iter().filter(move |step| step.label == label).map(|step| step.target);
        let unmatched = self.exits(round, &near).into_iter().filter(is_unmatched);
        let Some(&Transition { label, target, .. }) =
            unmatched.min_by_key(|step| targets(step.label).count())
        else {
            let converse = self.between(other, one)?;
            return self.add(Part::Not(converse));
        };

        let part = if self.is_branching() {
            let left = targets(TAU).filter(|state| !far.contains(state)).collect_vec();
            let hold = self.separating(&near, &left)?;
            if label == TAU && near.contains(&target) {
                Part::Diverges(hold)
            } else {
                let mut answered = targets(label).collect_vec();
                if label == TAU {
                    answered.extend(far.iter().copied());
                }
                Part::Until(hold, label, self.separating(&[target], &answered)?)
            }
        } else {
            let modality = if self.logic == Equivalence::Weak { Part::WeakStep } else { Part::Step };
            modality(label, self.separating(&[target], &targets(label).collect_vec())?)
        };

        let id = self.add(part)?;
        Ok(*self.known.entry((one, other)).or_insert(id))
    }
}
