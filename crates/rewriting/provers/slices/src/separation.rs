//! Finds the cheapest lemma that holds in all samples, and excludes the slice of a counterexample to induction.
//!
//! Each `binding` gives a few names to the things in the slice, and gets a `vocabulary` of literals that are true of them. A
//! `table` has the values of these `terms` in some samples, and a `hitting_set` of the literals distinguishes the counterexample
//! from all its rows. `counts` may add a conclusion. The resulting `candidate` is tested on all samples, and on runs from those
//! that almost violate it. If it survives, it gets a `generalization`.

mod binding;
mod candidate;
mod counts;
mod generalization;
mod hitting_set;
mod table;
mod terms;
mod vocabulary;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer};
use rustc_hash::{FxHashMap, FxHashSet};

use self::binding::{Binding, Priced};
use self::candidate::{Candidate, Scope};
use self::table::{Rows, Source, Table, is_empty, positions};
use self::terms::Terms;
use crate::Lemma;
use crate::model::compile::{Compiler, Origin};
use crate::model::evaluate::Evaluator;
use crate::model::fields::FieldId;
use crate::model::node::Binder;
use crate::model::{Model, State};
use crate::samples::{SampleId, Samples};
use crate::slice::Slice;
use crate::tuning::costs::{Cost, DOUBTFUL, GREATEST, LEAST, LITERAL};
use crate::tuning::tables::MAX_TABLE_BYTES;
use crate::tuning::testing::{FIRST_SAMPLES, HUNT_STEPS, NEAR_MISSES};

/// The model, its samples, and all that is kept from one counterexample to the next.
pub(crate) struct Separator<'a> {
    pub(crate) model: Model<'a>,
    pub(crate) samples: Samples,
    terms: Terms,
    tables: FxHashMap<Scope, Table>,
    /// The candidates that were given up, in their normal form.
    banned: FxHashSet<Candidate>,
    /// The states after the counterexamples that no lemma has excluded, by the fields of the lemma that they violate. They may
    /// well be reachable, so they refute further candidates about the same fields.
    obstacles: FxHashMap<Vec<FieldId>, Vec<Vec<i8>>>,
    random: Random,
}

/// The slice of a counterexample, and its first state.
#[derive(Clone, Copy)]
pub(crate) struct Situation<'s> {
    pub(crate) slice: &'s Slice,
    pub(crate) state: &'s State,
}

/// A lemma that has survived its tests.
pub(crate) struct Found {
    pub(crate) lemma: Lemma,
    pub(crate) cost: Cost,
    /// The candidates that have led to it, with itself as the last.
    history: Vec<Candidate>,
}

/// The result of a search for a lemma.
pub(crate) enum Separation {
    /// A lemma, with its error condition.
    Lemma(Box<Found>, Binder),
    /// This new sample violates the claim that the counterexample is about.
    Refuted(SampleId),
    Impossible,
}

impl<'a> Separator<'a> {
    pub(crate) fn new(model: Model<'a>, samples: Samples, random: Random) -> Self {
        let (terms, tables, banned, obstacles) = Default::default();
        Separator { model, samples, terms, tables, banned, obstacles, random }
    }

    /// Searches for a lemma that excludes a counterexample to the claim with this `error` condition, or to `fault`.
    pub(crate) fn separate(
        &mut self,
        situation: Situation<'_>,
        error: Option<&Binder>,
    ) -> Result<Separation, Stop> {
        if self.tables.values().map(Table::bytes).sum::<usize>() > MAX_TABLE_BYTES {
            self.tables.clear();
        }

        let mut bindings = binding::bindings(&self.model, situation);
        for bound in (LEAST..=GREATEST).step_by(LITERAL as usize) {
            if let Some(Priced { candidate, cost }) =
                self.cheapest_survivor(&mut bindings, situation, bound)?
            {
                let history = self.generalizations(candidate)?;
                return Ok(self.lemma(history, cost).unwrap_or(Separation::Impossible));
            }

            // If no cheap lemma helps, the samples that resemble the slice most may lead to a violation of the claim.
            if let Some(error) = error
                && [DOUBTFUL, GREATEST].contains(&bound)
                && let Some(sample) =
                    self.samples.hunt(&self.model, &self.lookalikes(&bindings), error, 2 * HUNT_STEPS)?
            {
                return Ok(Separation::Refuted(sample));
            }
        }
        Ok(Separation::Impossible)
    }

    fn cheapest_survivor(
        &mut self,
        bindings: &mut [Binding],
        situation: Situation<'_>,
        bound: Cost,
    ) -> Result<Option<Priced>, Stop> {
        let mut offers = Vec::new();
        for (position, binding) in bindings.iter_mut().enumerate() {
            // Each name occurs in some literal.
            if binding.cost + LITERAL * binding.scope.len().max(1) as Cost <= bound {
                offers.extend(self.cheapest(binding, situation, bound).map(|offer| (position, offer)));
                self.model.effort.spend(0)?;
            }
        }

        while let Some(best) = offers.iter().position_min_by_key(|(position, offer)| (offer.cost, *position))
        {
            let (position, offer) = offers.swap_remove(best);
            if self.survives(&offer.candidate)? {
                return Ok(Some(offer));
            }
            offers.extend(
                self.cheapest(&mut bindings[position], situation, bound).map(|offer| (position, offer)),
            );
            self.model.effort.spend(0)?;
        }
        Ok(None)
    }

    /// Returns the samples that satisfy all literals of the bindings with the most.
    fn lookalikes(&self, bindings: &[Binding]) -> Vec<SampleId> {
        let with_lookalikes = bindings.iter().filter(|binding| !binding.lookalikes.is_empty());
        let richest = with_lookalikes.k_largest_by_key(4, |binding| binding.literals.len());
        richest
            .flat_map(|binding| {
                binding.lookalikes.iter().map(|row| self.tables[&binding.scope].samples[*row])
            })
            .collect()
    }

    fn table(&mut self, scope: &Scope) -> (Source<'_>, &mut Table) {
        let Separator { model, terms, samples, tables, random, .. } = self;
        if !tables.contains_key(scope) {
            tables.insert(scope.clone(), Table::new(model, samples, scope, random));
        }
        (Source { model, terms, samples }, tables.get_mut(scope).expect("it was just added"))
    }

    /// Returns the rows of its table that refute a candidate.
    fn matching(&mut self, candidate: &Candidate) -> Rows {
        let (source, table) = self.table(&candidate.scope);
        table.matching(source, &candidate.cube, candidate.shortage.as_ref())
    }

    /// Returns the lemma of a candidate and its error condition, unless the language or the provers cannot express it.
    fn expressed(&mut self, candidate: &Candidate, origin: Origin) -> Option<(Lemma, Binder)> {
        let protocol = self.model.protocol;
        let invariant = candidate.invariant(&self.model, &self.terms);
        self.model.effort.count(100 * invariant.size());

        let text = Printer::new(protocol, &[]).text(&invariant, Precedence::Binder)?;
        let ideal = invariant.negated();
        let lemma = Lemma { text, error: protocol.encoded_error(&ideal)? };
        Some((lemma, Compiler::new(&mut self.model, origin).error(&ideal).ok()?))
    }

    fn lemma(&mut self, history: Vec<Candidate>, cost: Cost) -> Option<Separation> {
        let (lemma, error) = self.expressed(history.last()?, Origin::Lemma)?;
        Some(Separation::Lemma(Found { lemma, cost, history }.into(), error))
    }

    /// Tests a candidate. If it fails, its table gets a row that refutes it, or else it is banned.
    fn survives(&mut self, candidate: &Candidate) -> Result<bool, Stop> {
        if !is_empty(&self.matching(candidate)) {
            return Ok(false);
        }

        if let Some((_, error)) = self.expressed(candidate, Origin::Candidate)
            && !self.has_obstacle(candidate, &error)
        {
            let Some(sample) = self.violation(candidate, &error)? else { return Ok(true) };
            if !self.samples.telling.contains(&sample) {
                self.samples.telling.push(sample);
            }

            let mut evaluator = Evaluator::new(&self.model, self.samples.state(sample));
            evaluator.finds(&error);
            let binding =
                error.names.iter().map(|name| evaluator.names[usize::from(name.slot)]).collect_vec();
            let has_fault = evaluator.has_fault;
            drop(evaluator);
            if !has_fault {
                self.table(&candidate.scope).1.add(sample, &binding);
            }
        }

        if is_empty(&self.matching(candidate)) {
            self.banned.insert(candidate.normalized());
        }
        Ok(false)
    }

    fn has_obstacle(&self, candidate: &Candidate, error: &Binder) -> bool {
        let obstacles = self.obstacles.get(&candidate.fields(&self.terms));
        obstacles.into_iter().flatten().any(|state| Evaluator::new(&self.model, state).finds(error))
    }

    /// Searches for a reachable state that violates a candidate.
    fn violation(&mut self, candidate: &Candidate, error: &Binder) -> Result<Option<SampleId>, Stop> {
        // Random samples refute most false candidates soon. All samples in a row are read much faster.
        let samples = &self.samples;
        let likely = samples.telling.iter().chain(samples.shuffled.iter().take(FIRST_SAMPLES)).copied();
        if let Some(sample) = samples.first_violation(
            &self.model,
            error,
            likely.chain((0..samples.count()).map(SampleId::new)),
        )? {
            return Ok(Some(sample));
        }

        let mut near_misses = Vec::new();
        for omitted in 0..candidate.cube.len() {
            let mut weaker = candidate.clone();
            weaker.cube.remove(omitted);
            let rows = self.matching(&weaker);
            near_misses.extend(
                positions(&rows).take(NEAR_MISSES).map(|row| self.tables[&candidate.scope].samples[row]),
            );
        }
        self.samples.hunt(&self.model, &near_misses, error, HUNT_STEPS)
    }

    /// Gives up a lemma. If it is violated by an `obstacle` that no lemma excludes, so are the others about its fields.
    pub(crate) fn ban(&mut self, found: &Found, obstacle: Option<Vec<i8>>) {
        self.banned.extend(found.history.iter().map(Candidate::normalized));
        let fields = found.history[found.history.len() - 1].fields(&self.terms);
        self.obstacles.entry(fields).or_default().extend(obstacle);
    }

    /// Allows all candidates again.
    pub(crate) fn forgive(&mut self) {
        self.banned.clear();
        self.obstacles.clear();
    }
}
