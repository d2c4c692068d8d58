//! The work on one obligation: each counterexample to it brings a new lemma, until none is left, or its claim is given up.

use itertools::Itertools;
use log::{debug, info};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use rustc_hash::FxHashMap;

use super::Inference;
use super::attempt::{Attempt, Encoded, Outcome, Setting};
use super::claims::{ClaimId, Status};
use crate::model::evaluate::Evaluator;
use crate::model::shapes::ShapeId;
use crate::samples::SampleId;
use crate::separation::{Separation, Situation};
use crate::slice::Slice;
use crate::symbolic::state::Coverage;
use crate::symbolic::{Counterexample, Encoding};
use crate::tuning::obligations::{FIRST_CONFLICTS, LATER_CONFLICTS, QUERY_WORK, SEPARATION_WORK};

/// One obligation in one instance.
#[derive(Clone, Copy)]
pub(super) struct Task {
    pub(super) claim: ClaimId,
    /// The position of the obligation, and that of the instance.
    pub(super) position: usize,
    pub(super) instance: usize,
}

/// The instance that an encoding belongs to, and whether it is about the initial states.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct EncodingKey {
    instance: usize,
    is_initial: bool,
}

impl Inference<'_> {
    /// Works on an obligation until it holds in its instance, or until something changes that it has relied on.
    pub(super) fn discharge(&mut self, task: Task, roots: &[ClaimId]) -> Result<(), Stop> {
        let needed = self.claims.support(roots);
        self.separator.model.effort.allow(QUERY_WORK);
        let attempt =
            self.setting(task).and_then(|setting| Attempt::new(setting, task.claim, task.position, needed));
        let Some(mut attempt) = self.separator.model.effort.unless_spent(attempt)? else {
            self.skip(task);
            return Ok(());
        };

        loop {
            self.separator.model.effort.allow(QUERY_WORK);
            let conflicts = if task.instance == 0 { FIRST_CONFLICTS } else { LATER_CONFLICTS };
            let outcome = attempt.run(self.setting(task)?, conflicts);
            let outcome = self.separator.model.effort.unless_spent(outcome)?;
            let Some(Outcome::Step(counterexample)) = outcome else {
                self.conclude(task, outcome);
                return Ok(());
            };

            let Some(lemma) = self.exclude(task, counterexample)? else { return Ok(()) };
            self.separator.model.effort.allow(QUERY_WORK);
            let is_excluded = attempt.assume(&mut self.setting(task)?, lemma);
            if self.separator.model.effort.unless_spent(is_excluded)? != Some(true) {
                self.give_up(lemma, Status::Abandoned, None);
            }

            self.sample()?;
            self.separator.model.effort.pay()?;
            if attempt
                .assumed()
                .chain([task.claim])
                .any(|claim| self.claims.all[claim].status != Status::Open)
            {
                return Ok(());
            }
        }
    }

    /// Records the end of an attempt. Without an `outcome`, its work has run out.
    fn conclude(&mut self, task: Task, outcome: Option<Outcome>) {
        match outcome {
            Some(Outcome::Start(state)) => {
                let sample = self.separator.samples.add(&state);
                self.refute_by(sample);
                self.give_up(task.claim, Status::Abandoned, None);
            }
            Some(Outcome::Holds(premises)) => self.pass(task, premises),
            // The proof for all sizes decides. It gets no premises from a later instance, whose search has added most claims.
            Some(Outcome::Undecided(premises)) if task.instance == 0 => self.pass(task, premises),
            Some(Outcome::Undecided(_)) | None => self.skip(task),
            Some(Outcome::Step(_)) => unreachable!("the attempt goes on after a step"),
        }
    }

    fn setting(&mut self, task: Task) -> Result<Setting<'_>, Stop> {
        let model = &self.separator.model;
        let is_initial = self.claims.all[task.claim].obligations[task.position].step.is_none();
        let key = EncodingKey { instance: task.instance, is_initial };
        if !self.encodings.contains_key(&key) {
            let (shape, bounds) = self.instances[task.instance];
            let random = &mut Random::new(0);
            let encoding = Encoding::new(
                model,
                shape,
                if is_initial { Coverage::Initial(random) } else { Coverage::Any(bounds) },
            )?;
            self.encodings.insert(key, Encoded { encoding, premises: FxHashMap::default() });
        }
        Ok(Setting {
            model,
            claims: &self.claims,
            encoded: self.encodings.get_mut(&key).expect("it was just added"),
        })
    }

    fn pass(&mut self, task: Task, premises: Vec<ClaimId>) {
        let obligation = &mut self.claims.all[task.claim].obligations[task.position];
        obligation.premises.extend(premises);
        obligation.passed += 1;
    }

    /// Ends an obligation that is too hard. If it is so in the first instance, it is not worth a proof for all sizes.
    fn skip(&mut self, task: Task) {
        debug!(
            "slices: an obligation of claim {} is too hard in instance {}",
            task.claim.index(),
            task.instance
        );
        if task.instance == 0 {
            self.give_up(task.claim, Status::Abandoned, None)
        } else {
            self.pass(task, Vec::new())
        }
    }

    /// Adds a lemma that excludes a counterexample. If there is none, it gives up the claim.
    fn exclude(&mut self, task: Task, counterexample: Counterexample) -> Result<Option<ClaimId>, Stop> {
        let error = self.claims.all[task.claim].error.as_ref();
        let slice = Slice::new(&self.separator.model, &counterexample, error);
        self.separator.model.effort.allow(SEPARATION_WORK);
        let separation =
            self.separator.separate(Situation { slice: &slice, state: &counterexample.before }, error);

        let model = &self.separator.model;
        let step = &model.steps[counterexample.step].name;
        match model.effort.unless_spent(separation)? {
            Some(Separation::Lemma(found, error)) => {
                let number = self.claims.all.len();
                info!(
                    "slices: claim {} on `{step}` needs claim {number}: {}",
                    task.claim.index(),
                    found.lemma.text
                );
                return Ok(Some(self.claims.add(model, Some(error), Some(*found))));
            }
            Some(Separation::Refuted(sample)) => self.refute_by(sample),
            Some(Separation::Impossible) | None => {
                info!("slices: no lemma helps claim {} on `{step}`", task.claim.index());
                self.give_up(task.claim, Status::Stuck, Some(counterexample.after));
            }
        }
        Ok(None)
    }

    /// Withdraws a claim. If it is a lemma, it is not proposed again, nor are those that the same `obstacle` violates.
    pub(super) fn give_up(&mut self, claim: ClaimId, status: Status, obstacle: Option<Vec<i8>>) {
        if let Some(found) = &self.claims.all[claim].found {
            self.separator.ban(found, obstacle);
        }
        self.claims.withdraw(claim, status);
    }

    /// Withdraws the claims that a sample violates.
    pub(super) fn refute_by(&mut self, sample: SampleId) {
        let mut evaluator = Evaluator::new(&self.separator.model, self.separator.samples.state(sample));
        let violated = self
            .claims
            .invariants()
            .filter(|(_, error)| evaluator.finds(error))
            .map(|(id, _)| id)
            .collect_vec();
        drop(evaluator);

        self.separator.samples.telling.push(sample);
        for claim in violated {
            info!("slices: a sample refutes claim {}", claim.index());
            self.claims.withdraw(claim, Status::Abandoned);
            if let Some(property) = self.properties.get_mut(claim.index()) {
                property.violated_in = Some(ShapeId::of(self.separator.samples.state(sample)));
            }
        }
    }
}
