//! Proves the invariants that are inductive as they are written, without guesses and without reachable states.
//!
//! Most sets of invariants are not inductive, and must reach the search at little cost. So each obligation first gets a
//! brief attempt. If that settles nothing, a counterexample to induction in a small instance may. Only without one does
//! the refuter persist: with elements of any generation, and with the facts about the topology that it lacks.

use itertools::Itertools;
use paramcheck_rewriting_logic::proof::Refutation;
use paramcheck_rewriting_logic::theory::FieldId;
use paramcheck_text::limits::Stop;

use super::finite::Finite;
use super::topology::{impossible_shape, shape_relations};
use super::{Claims, ENCODING_WORK, Endings, GENERATION, Task};
use crate::cube::{Cube, Pattern};
use crate::refute::Refuter;
use crate::search::Search;
use crate::{Depth, witnesses};

/// The work for one obligation. Each gets its own, so the number of invariants and steps is not limited.
const WORK: u64 = 300_000_000;
/// The part of that for the brief attempt.
const BRIEF_WORK: u64 = 1_000_000;
/// The part for the generations beyond [`GENERATION`], which may never end.
const DEEP_WORK: u64 = 20_000_000;
/// The work on failed obligations after which the others get only the brief attempt. An inductive set has none.
const MAX_WASTED: u64 = 2 * DEEP_WORK;
/// The conflicts of the solver in one instance.
const CONFLICTS: usize = 2_000;

/// The result of one run of the refuter.
enum Refuted {
    Yes(Refutation),
    /// It may succeed once no instance is known to have this shape.
    Unless(Cube),
    No,
}

struct Prover<'s, 'a> {
    search: &'s mut Search<'a>,
    claims: Claims,
    /// The encodings of the first sampled instances, unless they are too large.
    encoded: Vec<Option<Finite>>,
    /// The relations that shape clauses may use.
    relations: Vec<FieldId>,
    /// The shapes that the direct engine has not decided.
    rejected: Vec<Pattern>,
}

/// Proves the wanted invariants that are inductive together with some of the others, and the other properties that
/// these easily imply. If a search follows at this `depth`, it proves all wanted invariants or none, because the search
/// finds better lemmas when it sees them together.
pub(crate) fn as_written(search: &mut Search<'_>, endings: &mut Endings, depth: Depth) -> Result<(), Stop> {
    if !search.properties.iter().any(|property| property.is_invariant()) {
        return Ok(());
    }
    let claims = Claims::new(search, endings);
    let is_invariant = |root: &usize| {
        claims.all[*root].property().is_some_and(|position| search.properties[position].is_invariant())
    };
    let mut invariants = claims.roots().filter(is_invariant).collect_vec();
    let relations = shape_relations(search);
    let mut prover = Prover { search, claims, encoded: Vec::new(), relations, rejected: Vec::new() };
    let mut wasted = 0;
    loop {
        let claims = &prover.claims;
        let needed = claims.task(&claims.support(invariants.clone()));
        let Some(task) = needed.or_else(|| claims.task(&claims.support(claims.roots()))) else { break };
        prover.search.effort.allow(WORK);
        let before = prover.search.effort.spent();
        let may_persist = needed.is_some() && depth != Depth::Broad && wasted < MAX_WASTED;
        let refuted = prover.refute(task, may_persist);
        match prover.search.effort.unless_spent(refuted)?.flatten() {
            Some(refutation) => prover.claims.record(task, refutation),
            None => {
                wasted += prover.search.effort.spent() - before;
                prover.claims.drop(task.claim);
            }
        }
        let failed = invariants.extract_if(.., |root| prover.claims.all[*root].is_dropped).count();
        if failed > 0 && depth != Depth::Written {
            return Ok(());
        }
    }
    prover.claims.conclude(prover.search, endings);
    Ok(())
}

impl Prover<'_, '_> {
    /// Tries to refute an obligation, only briefly unless it `may_persist`.
    fn refute(&mut self, task: Task, may_persist: bool) -> Result<Option<Refutation>, Stop> {
        let search = &*self.search;
        let obligation = self.claims.obligation(search, task);
        let premises = self.claims.premises(search, task, &obligation.formula);
        let mut refuter = Refuter::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;
        let is_satisfiable = match search.effort.at_most(BRIEF_WORK, || refuter.run(GENERATION))? {
            Some(Ok(refutation)) => return Ok(Some(refutation)),
            Some(Err(_)) => refuter.is_saturated(GENERATION) && self.relations.is_empty(),
            None => false,
        };
        drop(refuter);
        if is_satisfiable || !may_persist || self.has_counterexample(task)? {
            return Ok(None);
        }
        self.persist(task)
    }

    /// Whether the obligation is satisfiable in one of the sampled instances.
    fn has_counterexample(&mut self, task: Task) -> Result<bool, Stop> {
        let failure = self.claims.duty(task).failure();
        for position in 0..self.search.samples.instances.len() {
            let setting = self.search.setting(position);
            if position == self.encoded.len() {
                self.encoded.push(setting.effort.at_most(ENCODING_WORK, || Finite::new(setting))?);
            }
            // The assumptions may exclude an instance that has no sample.
            if let Some(finite) = &mut self.encoded[position]
                && setting.instance.count() > 0
                && self.claims.has_counterexample(finite, setting, task.claim, failure, CONFLICTS)?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Alternates between the refuter and the direct engine, which proves the shape clauses that the refuter lacks.
    fn persist(&mut self, task: Task) -> Result<Option<Refutation>, Stop> {
        let Search { theory, effort, .. } = &mut *self.search;
        let witnesses = witnesses::topological(theory, effort, &self.relations)?;
        let topology = [&self.relations[..], &witnesses].concat();
        let mut deep_work = DEEP_WORK;
        loop {
            let shape = match self.deepen(task, &topology, &mut deep_work)? {
                Refuted::Yes(refutation) => return Ok(Some(refutation)),
                Refuted::Unless(shape) => shape,
                Refuted::No => return Ok(None),
            };
            if !self.search.decide_shape(&shape)? {
                self.rejected.push(Pattern::new(&self.search.theory, &shape));
            }
            self.claims.import_clauses(self.search);
            // If the shape is possible, its instance has been opened.
            if self.encoded.len() < self.search.samples.instances.len() && self.has_counterexample(task)? {
                return Ok(None);
            }
        }
    }

    /// Runs the refuter with more and more generations. The deep ones use up `deep_work`. `topology` has the relations
    /// and their witness variables.
    fn deepen(&self, task: Task, topology: &[FieldId], deep_work: &mut u64) -> Result<Refuted, Stop> {
        let search = &*self.search;
        let effort = &search.effort;
        let obligation = self.claims.obligation(search, task);
        let premises = self.claims.premises(search, task, &obligation.formula);
        let mut refuter = Refuter::new(&obligation, &premises, &self.claims.arithmetic, effort)?;
        for generation in 0.. {
            let before = effort.spent();
            let work = if generation > GENERATION { *deep_work } else { WORK };
            let structure = match effort.at_most(work, || refuter.run(generation))? {
                Some(Ok(refutation)) => return Ok(Refuted::Yes(refutation)),
                Some(Err(structure)) => structure,
                None => break,
            };
            if generation > GENERATION {
                *deep_work = deep_work.saturating_sub(effort.spent() - before);
            }
            // Clauses that say that a component exists make later refutations longer, so they come second.
            let fields = if generation < GENERATION { &self.relations } else { topology };
            if !fields.is_empty()
                && let Some(shape) = impossible_shape(search, &structure, fields, &self.rejected)?
            {
                return Ok(Refuted::Unless(shape));
            }
            if refuter.is_saturated(generation) {
                break;
            }
        }
        Ok(Refuted::No)
    }
}
