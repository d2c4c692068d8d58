//! The loop of inference: take an obligation that a property relies on, and exclude its counterexamples by lemmas.
//!
//! `claims` has the obligations, and `instances` chooses where they are tested. `discharge` works on one of them, with an
//! `attempt` for the counterexamples. Once all hold in all these instances, the lemmas are *proposed* for a proof for all sizes.

mod attempt;
mod claims;
mod discharge;
mod instances;

use itertools::Itertools;
use log::info;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::tree::RewritingTree;
use rustc_hash::FxHashMap;

use self::attempt::Encoded;
use self::claims::{ClaimId, Claims, Status};
use self::discharge::{EncodingKey, Task};
use crate::model::Model;
use crate::model::compile::{Compiler, Origin};
use crate::model::shapes::ShapeId;
use crate::samples::{SampleId, Samples};
use crate::separation::Separator;
use crate::symbolic::Bounds;
use crate::tuning::obligations::{CHANCES, QUERY_WORK};
use crate::tuning::runs::{FIRST_WORK, PATIENCE, SHARE};
use crate::{Cell, Property, Proposal, Row, Unsupported};

/// The state of one search for lemmas. It works in turns.
pub struct Inference<'a> {
    separator: Separator<'a>,
    claims: Claims,
    properties: Vec<Progress>,
    instances: Vec<(ShapeId, Bounds)>,
    encodings: FxHashMap<EncodingKey, Encoded>,
    /// The work on the runs that begin anywhere.
    sampling: u64,
    /// That work at the time when they last found a sample.
    fruitful: u64,
    /// The number of the samples that all claims were tested on.
    tested: usize,
}

/// The effort so far on one property.
#[derive(Clone, Default)]
struct Progress {
    work: u64,
    /// How often it was stuck.
    failures: usize,
    /// The shape of a sample that violates it.
    violated_in: Option<ShapeId>,
}

impl<'a> Inference<'a> {
    /// Prepares the search. The `properties` serve each other as lemmas. `least` has the number of components of each of the
    /// user's types in the least instance that the assumptions allow.
    ///
    /// # Errors
    /// The model is too large, or has a construct that is not supported.
    pub fn new(
        protocol: &'a Protocol,
        properties: &[Property<'_>],
        least: &[usize],
        seed: u64,
        budget: &Budget,
    ) -> Result<Self, Unsupported> {
        let mut model = Model::new(protocol, budget)?;
        let mut errors = Vec::new();
        for property in properties {
            errors.push(match property {
                Property::Invariant { error } => {
                    Compiler::new(&mut model, Origin::Model).error(error).map(Some)
                }
                Property::Fault => Ok(None),
            });
        }

        let mut random = Random::new(seed);
        let instances = instances::choose(&mut model, least, &mut random, &budget.with_work(u64::MAX))?;
        let mut claims = Claims::default();
        for error in errors {
            let is_supported = error.is_ok();
            let id = claims.add(&model, error.unwrap_or(None), None);
            if !is_supported {
                claims.withdraw(id, Status::Abandoned);
            }
        }

        let samples = Samples::new(&model, instances.sampled, Random::new(random.number()));
        Ok(Inference {
            separator: Separator::new(model, samples, random),
            claims,
            properties: vec![Progress::default(); properties.len()],
            instances: instances.tested,
            encodings: FxHashMap::default(),
            sampling: 0,
            fruitful: 0,
            tested: 0,
        })
    }

    /// Works on the properties at the `wanted` positions, until some are inductive in the small instances. Returns `None` once
    /// all of them are given up.
    ///
    /// # Errors
    /// The budget has ended the turn. Its work limit may be exceeded by the search for one lemma, and the next turn pays for that.
    pub fn advance(&mut self, wanted: &[usize], budget: &Budget) -> Result<Option<Proposal>, Stop> {
        let roots = wanted.iter().copied().map(ClaimId::new).collect_vec();
        self.separator.model.effort.begin_turn(budget);
        self.sample()?;

        // The properties tend to share most lemmas, so one that is finished waits a little for the others.
        let mut reserve = None;
        loop {
            self.separator.model.effort.pay()?;
            let mut finished = Vec::new();
            let mut tasks = Vec::new();
            for &root in &roots {
                self.revive(root);
                match self.next_task(root) {
                    _ if self.claims.all[root].status != Status::Open => {}
                    Some(task) => tasks.push((root, task)),
                    None => finished.push(root),
                }
            }

            let left = budget.work.left();
            let spent = self.separator.model.effort.spent_checks();
            if !finished.is_empty()
                && (tasks.is_empty() || left <= *reserve.get_or_insert(left - spent.min(left / 2)))
            {
                return Ok(Some(self.proposal(&finished)));
            }

            // A hard property must not starve the others.
            let Some(&(root, task)) = tasks.iter().min_by_key(|(root, _)| self.properties[root.index()].work)
            else {
                return Ok(None);
            };
            let before = self.separator.model.effort.spent();
            self.separator.model.effort.count(50 * self.claims.all.len());
            let discharged = self.discharge(task, &roots);
            self.properties[root.index()].work += self.separator.model.effort.spent() - before;
            discharged?;
        }
    }

    /// Notes that the proof for all sizes has failed on the [row](Row::number) with this number.
    pub fn reject(&mut self, number: usize) {
        info!("slices: claim {number} has no proof for all sizes");
        self.give_up(ClaimId::new(number), Status::Abandoned, None);
    }

    /// Whether the property at a position gets no further work.
    pub fn has_given_up(&self, position: usize) -> bool {
        self.claims.all[ClaimId::new(position)].status == Status::Abandoned
    }

    /// Returns an instance in which a run has violated the property at a position. The run may need larger numbers.
    pub fn violating_instance(&self, position: usize) -> Option<&RewritingTree> {
        Some(&self.separator.model.shapes[self.properties[position].violated_in?].tree)
    }

    fn next_task(&self, root: ClaimId) -> Option<Task> {
        let (claim, position) = self.claims.least_advanced(root)?;
        let instance = self.claims.all[claim].obligations[position].passed;
        (instance < self.instances.len()).then_some(Task { claim, position, instance })
    }

    /// Gives a property that is stuck another chance. There are more samples by now, and more lemmas.
    fn revive(&mut self, root: ClaimId) {
        if self.claims.all[root].status != Status::Stuck {
            return;
        }
        self.properties[root.index()].failures += 1;
        if self.properties[root.index()].failures == CHANCES {
            self.claims.all[root].status = Status::Abandoned;
            return;
        }

        self.separator.forgive();
        for claim in self.claims.all.iter_mut().take(self.properties.len()) {
            if claim.status == Status::Stuck {
                claim.status = Status::Open;
            }
        }
    }

    /// Gives the runs their share of the work, and withdraws the claims that their states violate.
    fn sample(&mut self) -> Result<(), Stop> {
        let Separator { model, samples, .. } = &mut self.separator;
        while self.sampling < FIRST_WORK.max(model.effort.spent() / SHARE)
            && self.sampling < PATIENCE + 2 * self.fruitful
            && !samples.is_full()
        {
            model.effort.pay()?;
            model.effort.allow(QUERY_WORK);
            let before = model.effort.spent();
            let known = samples.count();
            let has_started = model.effort.unless_spent(samples.run(model))?;
            self.sampling += model.effort.spent() - before;
            if samples.count() > known {
                self.fruitful = self.sampling;
            }

            if has_started != Some(true) {
                info!("slices: the small instances have no runs");
                self.claims.all.iter_mut().for_each(|claim| claim.status = Status::Abandoned);
                return Ok(());
            }
        }

        model.effort.allow(u64::MAX);
        let untested = self.tested..samples.count();
        let mut refuting = Vec::new();
        for (_, error) in self.claims.invariants() {
            refuting.extend(samples.first_violation(model, error, untested.clone().map(SampleId::new))?);
        }
        self.tested = untested.end;
        refuting.into_iter().unique().for_each(|sample| self.refute_by(sample));
        Ok(())
    }

    fn proposal(&self, finished: &[ClaimId]) -> Proposal {
        let mut rows = Vec::new();
        for id in self.claims.support(finished) {
            let claim = &self.claims.all[id];
            let mut cells = Vec::new();
            for obligation in &claim.obligations {
                let premises = obligation.premises.iter().map(|premise| premise.index()).collect();
                cells.extend(
                    obligation
                        .step
                        .map(|step| Cell { step: self.separator.model.steps[step].name.clone(), premises }),
                );
            }
            rows.push(Row {
                number: id.index(),
                lemma: claim.found.as_ref().map(|found| found.lemma.clone()),
                cells,
            });
        }
        info!(
            "slices: proposes {} claims, which {} samples satisfy",
            rows.len(),
            self.separator.samples.count()
        );
        Proposal { properties: finished.iter().map(|root| root.index()).collect(), rows }
    }
}
