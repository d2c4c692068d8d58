//! The search for a counterexample to one obligation in one instance.
//!
//! It begins without premises. It adds an instance of a claim only once the solver's model violates that, so a query stays small
//! although there may be a hundred lemmas.

use std::collections::BTreeSet;
use std::collections::hash_map::Entry;

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_clauses::sat::Lit;
use rustc_hash::FxHashMap;

use super::claims::{ClaimId, Claims};
use crate::model::evaluate::Evaluator;
use crate::model::{Model, StepId};
use crate::symbolic::circuit::Wire;
use crate::symbolic::query::Query;
use crate::symbolic::{Counterexample, Encoding};
use crate::tuning::obligations::LATER_CONFLICTS;

/// The encoding of an instance, with the instances of the claims that were assumed in it.
pub(super) struct Encoded {
    pub(super) encoding: Encoding,
    pub(super) premises: FxHashMap<ClaimId, Vec<Wire>>,
}

/// The state of one search.
pub(super) struct Attempt {
    claim: ClaimId,
    step: Option<StepId>,
    query: Query,
    /// The literal that switches on the instances of each claim.
    selectors: IndexMap<ClaimId, Lit>,
    /// The premises in earlier instances, and all claims that some property relies on. Assuming them brings no new obligations.
    earlier: BTreeSet<ClaimId>,
    needed: BTreeSet<ClaimId>,
}

/// All that an attempt works with.
pub(super) struct Setting<'s> {
    pub(super) model: &'s Model<'s>,
    pub(super) claims: &'s Claims,
    pub(super) encoded: &'s mut Encoded,
}

/// The result of a search.
pub(super) enum Outcome {
    /// The obligation holds, given these claims.
    Holds(Vec<ClaimId>),
    /// The solver has given up. It had assumed these claims.
    Undecided(Vec<ClaimId>),
    /// This initial state violates the claim.
    Start(Vec<i8>),
    /// This step violates it, from a state that satisfies all claims.
    Step(Counterexample),
}

impl Attempt {
    /// Encodes the obligation of a claim at a position.
    pub(super) fn new(
        setting: Setting<'_>,
        claim: ClaimId,
        position: usize,
        needed: BTreeSet<ClaimId>,
    ) -> Result<Attempt, Stop> {
        let Setting { model, claims, encoded: Encoded { encoding, .. } } = setting;
        let obligation = &claims.all[claim].obligations[position];
        let violation = match &claims.all[claim].error {
            Some(error) => encoding.violation(model, obligation.step, error)?,
            None => encoding.fault(model, obligation.step.expect("`fault` is about steps"))?,
        };

        let mut query = Query::default();
        query.require(encoding, violation, None);
        query.require(encoding, encoding.axiom, None);
        Ok(Attempt {
            claim,
            step: obligation.step,
            query,
            selectors: IndexMap::new(),
            earlier: obligation.premises.clone(),
            needed,
        })
    }

    /// Lists the claims that it has assumed.
    pub(super) fn assumed(&self) -> impl Iterator<Item = ClaimId> {
        self.selectors.keys().copied()
    }

    /// Orders the claims by how welcome they are as premises.
    fn rank(&self, claim: ClaimId) -> [bool; 3] {
        [claim != self.claim, !self.earlier.contains(&claim), !self.needed.contains(&claim)]
    }

    fn solve(
        &mut self,
        model: &Model<'_>,
        premises: &[ClaimId],
        conflicts: usize,
    ) -> Result<Option<bool>, Stop> {
        let selectors = premises.iter().map(|premise| self.selectors[premise]).collect_vec();
        self.query.solve(&selectors, conflicts, &model.effort)
    }

    /// Returns those of some `premises` that the last refutation has used.
    fn core(&self, mut premises: Vec<ClaimId>) -> Vec<ClaimId> {
        premises.retain(|premise| self.query.sat.has_used(self.selectors[premise]));
        premises
    }

    /// Goes on until there is a result. Each call of the solver may have this many `conflicts`.
    pub(super) fn run(&mut self, mut setting: Setting<'_>, conflicts: usize) -> Result<Outcome, Stop> {
        let Setting { model, claims, .. } = setting;
        'solving: loop {
            let premises = self.assumed().sorted_by_key(|claim| self.rank(*claim)).collect_vec();
            match self.solve(model, &premises, conflicts)? {
                Some(true) => {}
                Some(false) => return Ok(Outcome::Holds(self.minimized(&mut setting, self.core(premises))?)),
                None => return Ok(Outcome::Undecided(premises)),
            }

            let Ok(state) = setting.encoded.encoding.state(model, &mut self.query) else {
                return Ok(Outcome::Undecided(premises));
            };
            let Some(step) = self.step else { return Ok(Outcome::Start(state)) };

            let mut evaluator = Evaluator::new(model, &state);
            for (claim, error) in claims.invariants().sorted_by_cached_key(|(claim, _)| self.rank(*claim)) {
                if evaluator.finds(error) && self.assume(&mut setting, claim)? {
                    continue 'solving;
                }
            }
            drop(evaluator);
            return Ok(Outcome::Step(setting.encoded.encoding.counterexample(
                model,
                &mut self.query,
                step,
                state,
            )));
        }
    }

    /// Adds the instances of a claim that the last model violates, and returns whether there are any.
    pub(super) fn assume(&mut self, setting: &mut Setting<'_>, claim: ClaimId) -> Result<bool, Stop> {
        let Encoded { encoding, premises } = &mut *setting.encoded;
        if let Entry::Vacant(entry) = premises.entry(claim) {
            let error = setting.claims.all[claim].error.as_ref().expect("`fault` is no premise");
            entry.insert(encoding.instances(setting.model, error)?);
        }

        let violated =
            premises[&claim].iter().filter(|instance| !self.query.holds(encoding, **instance)).collect_vec();
        for instance in &violated {
            let selector = *self.selectors.entry(claim).or_insert_with(|| self.query.sat.fresh(false));
            self.query.require(encoding, **instance, Some(selector));
        }
        Ok(!violated.is_empty())
    }

    /// Omits the lemmas of a `core` that nothing else needs, as far as possible, and the most expensive first. Otherwise an
    /// accidental lemma would stay, with all its obligations.
    fn minimized(&mut self, setting: &mut Setting<'_>, mut core: Vec<ClaimId>) -> Result<Vec<ClaimId>, Stop> {
        let cost = |claim: &ClaimId| setting.claims.all[*claim].found.as_ref().map_or(0, |found| found.cost);
        let optional = core.iter().copied().filter(|claim| !self.needed.contains(claim));
        for omitted in optional.sorted_by_key(|claim| -cost(claim)) {
            let is_kept =
                |claim: &ClaimId| *claim != omitted && (self.needed.contains(claim) || core.contains(claim));
            let others = self.assumed().filter(is_kept).collect_vec();

            let mut is_open = core.contains(&omitted);
            while is_open {
                is_open = false;
                match self.solve(setting.model, &others, LATER_CONFLICTS)? {
                    Some(true) => {
                        for &claim in &others {
                            is_open = is_open || self.assume(setting, claim)?;
                        }
                    }
                    Some(false) => core = self.core(others.clone()),
                    None => {}
                }
            }
        }
        Ok(core)
    }
}
