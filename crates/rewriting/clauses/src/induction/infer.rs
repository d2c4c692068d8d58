//! Works on the obligations of the claims: tests them in instances, guesses clauses, and calls the refuter.

mod testing;

use itertools::Itertools;
use paramcheck_rewriting_logic::proof::Refutation;
use paramcheck_rewriting_logic::theory::FieldId;
use paramcheck_rewriting_logic::threshold::Time;
use paramcheck_text::limits::Stop;

use super::finite::Finite;
use super::topology::{impossible_shape, shape_relations};
use super::views::{Template, Unwanted, Views};
use super::{
    Claim, Claims, Diagnosis, Duty, Endings, Failure, GENERATION, Source, Task, counts, instances, lemmas_of,
};
use crate::cube::{Cube, Pattern};
use crate::refute::Refuter;
use crate::samples::{Hit, Standing};
use crate::search::{Ending, Search};
use crate::witnesses;

/// The ratio of the other work to that of the walks. It doubles whenever they refute no guess.
const PATIENCE: u64 = 2;
/// The number of setbacks at which a guess is given up.
const MAX_SETBACKS: usize = 2;
/// The number of open properties that get a diagnosis.
const MAX_DIAGNOSES: usize = 20;

/// The limits of the refuter.
struct Limits {
    generation: usize,
    work: u64,
}

/// The conflicts of the solver in one instance: for a new claim, before a guess from a structure, and before a long
/// refutation.
const CONFLICTS: [usize; 3] = [100, 400, 2_000];
const BRIEF: Limits = Limits { generation: GENERATION, work: 2_000_000 };
const LONG: Limits = Limits { generation: 2 * GENERATION, work: 20_000_000 };

/// The result of the refuter.
enum Refuted {
    Yes(Refutation),
    /// It may succeed once no instance is known to have this shape.
    Unless(Cube),
    /// It may succeed with a guess that excludes this cube.
    With(Cube),
    No,
}

/// An instance that has an initial state.
pub(super) struct Encoded {
    /// Its position among the samples.
    pub(super) instance: usize,
    pub(super) finite: Finite,
}

pub(super) struct Prover<'s, 'a> {
    pub(super) search: &'s mut Search<'a>,
    pub(super) endings: &'s mut Endings,
    pub(super) claims: Claims,
    /// The instances, by ascending size.
    pub(super) encoded: Vec<Encoded>,
    /// The number of sampled instances that have been considered for `encoded`.
    considered: usize,
    /// The amount of spent work at which more samples are due.
    next_walk: u64,
    patience: u64,
    pub(super) views: Views,
    /// The guesses that were given up although no sample refutes them.
    rejected: Vec<Pattern>,
    /// Each guess, once for each claim that it has relied on and that was given up.
    setbacks: Vec<usize>,
    /// The relations that shape clauses may use, and the same with their witness variables.
    relations: Vec<FieldId>,
    topology: Vec<FieldId>,
}

/// Tries to prove the open properties, with this much work for all rounds together.
/// Returns the diagnosis for each property.
pub(crate) fn infer(
    search: &mut Search<'_>,
    endings: &mut Endings,
    work: u64,
) -> Result<Vec<Option<Diagnosis>>, Stop> {
    search.effort.allow(work);
    let mut prover = Prover::new(search, endings)?;
    let sampled = prover.sample();
    prover.search.effort.unless_spent(sampled)?;
    prover.search.effort.allow(work);
    let templates = prover.templates()?;
    for template in &templates {
        let ended = prover.round(template.clone());
        prover.claims.conclude(prover.search, prover.endings);
        let is_spent = prover.search.effort.unless_spent(ended)?.is_none();
        if is_spent || prover.open().is_empty() {
            break;
        }
    }
    let mut diagnoses = vec![None; prover.endings.len()];
    for position in prover.open().into_iter().take(MAX_DIAGNOSES) {
        diagnoses[position] = Some(prover.diagnose(position, &templates[0])?);
    }
    Ok(diagnoses)
}

impl<'s, 'a> Prover<'s, 'a> {
    fn new(search: &'s mut Search<'a>, endings: &'s mut Endings) -> Result<Self, Stop> {
        let relations = shape_relations(search);
        let witnesses = witnesses::topological(&mut search.theory, &search.effort, &relations)?;
        Ok(Prover {
            claims: Claims::new(search, endings),
            encoded: Vec::new(),
            considered: 0,
            next_walk: 0,
            patience: PATIENCE,
            views: Views::default(),
            rejected: Vec::new(),
            setbacks: Vec::new(),
            topology: [&relations[..], &witnesses].concat(),
            relations,
            search,
            endings,
        })
    }

    /// Returns the wanted properties that are undecided.
    fn open(&self) -> Vec<usize> {
        let all = self.search.properties.iter().zip(self.endings.iter());
        all.positions(|(property, ending)| property.is_wanted && Ending::is_open(ending.as_ref())).collect()
    }

    /// Returns the template of each round.
    fn templates(&mut self) -> Result<Vec<Template>, Stop> {
        let original = &self.search.samples.translation.theory;
        let fields = original.fields.indices().filter(|field| !original.fields[*field].is_topological());
        let (thresholds, variables): (Vec<_>, Vec<_>) =
            fields.partition(|field| original.fields[*field].is_threshold());
        let derived = counts::derive(&mut self.search.theory, &thresholds);
        let holders = witnesses::holders(
            self.search.samples.translation,
            &mut self.search.theory,
            &self.search.effort,
        )?;
        let mut ordered = instances::ordered_sorts(self.search);
        if ordered.is_empty() {
            ordered.extend(original.sorts.indices());
        }
        let template = |witnesses: &[FieldId], max_elements, max_literals| Template {
            fields: [&variables[..], &self.search.relations].concat(),
            derived: [&thresholds, &derived, witnesses].concat(),
            ordered: ordered.clone(),
            max_elements,
            max_literals,
        };
        let with_holders = (!holders.is_empty()).then(|| template(&holders, 4, 4));
        Ok([template(&[], 4, 4)].into_iter().chain(with_holders).chain([template(&[], 5, 6)]).collect())
    }

    /// Works until each property is proved, or the clauses of `template` are too weak for it.
    fn round(&mut self, template: Template) -> Result<(), Stop> {
        self.search.samples.instances.iter_mut().for_each(|instance| instance.forget_ghosts());
        self.views = Views::new(template);

        for claim in &mut self.claims.all {
            if let Some(position) = claim.property() {
                claim.is_dropped = matches!(self.endings[position], Some(Ending::Violated(_)));
            }
        }
        self.find_violations()?;
        while let Some(task) = self.claims.task(&self.claims.support(self.claims.roots())) {
            self.search.effort.spend(100 * self.claims.all.len())?;
            self.work_on(task)?;
            if self.search.effort.spent() > self.next_walk {
                self.walk()?;
            }
        }
        if self.claims.all.iter().any(|claim| claim.is_dropped && !claim.is_lemma()) {
            self.find_violations()?;
        }
        Ok(())
    }

    /// Refutes an obligation, or adds a guess or a shape clause, or drops a claim.
    fn work_on(&mut self, task: Task) -> Result<(), Stop> {
        let failure = self.claims.duty(task).failure();
        let screened = match *self.claims.duty(task) {
            Duty::Error(position, _) if self.search.properties[position].is_invariant() => &[][..],
            Duty::Error(..) => &[Failure::Allowed],
            Duty::Start => &[Failure::Initial],
            Duty::Step(_) => &[Failure::Initial, Failure::After(None)],
        };
        for encoded in self.claims.all[task.claim].tested..self.encoded.len() {
            for &failure in screened {
                if self.has_counterexample(encoded, task.claim, failure, CONFLICTS[0])? {
                    return self.learn(encoded, task.claim, failure);
                }
            }
            self.claims.all[task.claim].tested += 1;
        }
        let brief = self.refute(task, &BRIEF)?;
        // Only a concrete state can give a guess about counts.
        let has_failed = matches!(brief, Refuted::With(_) | Refuted::No);
        let has_counts = self.search.theory.fields.iter().any(|field| field.is_threshold());
        if has_failed && has_counts && self.test(task.claim, failure, CONFLICTS[1])?
            || self.advance(task, brief)?
            || self.test(task.claim, failure, CONFLICTS[2])?
        {
            return Ok(());
        }
        let long = self.refute(task, &LONG)?;
        if !self.advance(task, long)? {
            self.give_up(task.claim);
        }
        Ok(())
    }

    /// Looks for a counterexample in all instances, and learns from it. Returns whether there is one.
    fn test(&mut self, claim: usize, failure: Failure, conflicts: usize) -> Result<bool, Stop> {
        for encoded in 0..self.encoded.len() {
            if self.has_counterexample(encoded, claim, failure, conflicts)? {
                return self.learn(encoded, claim, failure).map(|()| true);
            }
        }
        Ok(false)
    }

    /// Acts on a result of the refuter. Returns whether that has made progress.
    fn advance(&mut self, task: Task, refuted: Refuted) -> Result<bool, Stop> {
        match refuted {
            Refuted::Yes(refutation) => self.claims.record(task, refutation),
            Refuted::Unless(shape) => {
                if !self.search.decide_shape(&shape)? {
                    self.rejected.push(Pattern::new(&self.search.theory, &shape));
                }
                self.claims.import_clauses(self.search);
                self.encode_instances()?;
                self.purge();
            }
            Refuted::With(cube) => return Ok(self.guess(cube)),
            Refuted::No => return Ok(false),
        }
        Ok(true)
    }

    fn refute(&mut self, task: Task, limits: &Limits) -> Result<Refuted, Stop> {
        let search = &*self.search;
        let obligation = self.claims.obligation(search, task);
        let premises = self.claims.premises(search, task, &obligation.formula);
        let mut refuter = Refuter::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;
        let mut last = None;
        let end = search.effort.spent() + limits.work;
        for generation in 0..=limits.generation {
            let work = end.saturating_sub(search.effort.spent());
            let structure = match search.effort.at_most(work, || refuter.run(generation))? {
                Some(Ok(refutation)) => return Ok(Refuted::Yes(refutation)),
                Some(Err(structure)) => last.insert(structure),
                None => {
                    // The elements that have been named so far may suggest a guess.
                    let latest = search.effort.at_most(BRIEF.work, || refuter.run(0))?;
                    last = latest.and_then(Result::err).or(last);
                    break;
                }
            };
            if !self.relations.is_empty()
                && let Some(shape) = impossible_shape(search, structure, &self.relations, &self.rejected)?
            {
                return Ok(Refuted::Unless(shape));
            }
        }
        let Some(structure) = last else { return Ok(Refuted::No) };
        // Clauses that say that a component exists make later refutations longer, so they come last.
        if limits.generation > GENERATION
            && let Some(shape) = impossible_shape(search, &structure, &self.topology, &self.rejected)?
        {
            return Ok(Refuted::Unless(shape));
        } else if matches!(self.claims.duty(task), Duty::Start) {
            return Ok(Refuted::No);
        }
        // The lemmas may have only large or infinite models that satisfy the obligation, so that no instance shows one.
        let cube = self.views.separate(search, Unwanted::Structure(&structure), &self.rejected)?;
        Ok(cube.map_or(Refuted::No, Refuted::With))
    }

    /// Excludes the last model of an instance by a guess, or else drops the claim that it is a counterexample to.
    fn learn(&mut self, encoded: usize, claim: usize, failure: Failure) -> Result<(), Stop> {
        if failure == Failure::Initial {
            self.adopt(encoded, Time::Before, Standing::Initial)?;
        } else if self.exclude(encoded)? {
            return Ok(());
        } else if self.claims.all[claim].property().is_none() {
            // No clause excludes the first state, so no inductive set of clauses excludes the second.
            self.adopt(encoded, Time::After, Standing::Ghost)?;
        }
        self.purge();
        if !self.claims.all[claim].is_dropped {
            self.reject(claim);
        }
        Ok(())
    }

    /// Tries to add a guess that excludes the first state of the last model of an instance.
    pub(super) fn exclude(&mut self, encoded: usize) -> Result<bool, Stop> {
        let Some(Hit { instance, sample, .. }) = self.adopt(encoded, Time::Before, Standing::Unlisted)?
        else {
            return Ok(false);
        };
        let cube = self.views.separate(self.search, Unwanted::Sample { instance, sample }, &self.rejected)?;
        Ok(cube.is_some_and(|cube| self.guess(cube)))
    }

    /// Adds the guess that no reachable state is in `cube`. Returns whether it is new.
    fn guess(&mut self, cube: Cube) -> bool {
        let formula = self.search.theory.clause(&cube.export());
        let is_new = self.claims.lemmas().all(|(_, lemma)| lemma.formula != formula);
        if is_new {
            let pattern = Box::new(Pattern::new(&self.search.theory, &cube));
            self.claims.add_lemma(self.search, Source::Guess(cube, pattern), formula);
        }
        is_new
    }

    /// Rejects a claim that has neither a counterexample nor a proof. It may need an induction along a chain. So may a
    /// guess that keeps relying on such claims, and there are many variants of them to try.
    fn give_up(&mut self, claim: usize) {
        let relies = |other: &Claim| {
            other.property().is_none() && other.refutations().flat_map(lemmas_of).contains(&claim)
        };
        let users = self.claims.all.iter().positions(relies).collect_vec();
        self.reject(claim);
        for user in users {
            self.setbacks.push(user);
            let count = self.setbacks.iter().filter(|other| **other == user).count();
            if count >= MAX_SETBACKS && !self.claims.all[user].is_dropped {
                self.give_up(user);
            }
        }
    }

    /// Drops a claim, and prevents that it is guessed again.
    fn reject(&mut self, claim: usize) {
        if let Source::Guess(_, pattern) = &self.claims.all[claim].source {
            self.rejected.push(Pattern::clone(pattern));
        }
        self.claims.drop(claim);
    }
}
