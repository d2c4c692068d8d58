//! Tests claims in instances: on samples, and with the SAT solver.

use itertools::Itertools;
use log::debug;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::threshold::Time;

use super::{Encoded, Failure, Prover};
use crate::cube::Elements;
use crate::induction::finite::Finite;
use crate::induction::{Source, instances};
use crate::samples::algebra::Setting;
use crate::samples::{Among, Focus, Hit, Standing};
use crate::search::{Ending, Search};
use crate::tuning::inference_walks::{PATIENCE, STEPS, WALKS};
use crate::tuning::screening::{CONFLICTS, ENCODING_WORK};

/// The number of samples of an instance in which the reference semantics tests a property.
const MAX_SUSPECTS: usize = 20;
/// The work of testing an obligation in one instance, beyond which it is tested in no larger one. That work is
/// exponential in the depth of the formula.
const MAX_TEST_WORK: u64 = 1_000_000;

impl Prover<'_, '_> {
    /// Adds samples to the instance at this position, and postpones the next walks in proportion to that work.
    pub(super) fn walk_in(&mut self, instance: usize) -> Result<(), Stop> {
        let ordered = instances::ordered_sorts(self.search);
        let Search { samples, effort, .. } = &mut *self.search;
        let before = effort.spent();

        let instance = &mut samples.instances[instance];
        instance.swarm(samples.translation, &ordered, 2 * STEPS, &mut samples.random, effort)?;
        instance.explore(samples.translation, STEPS, Focus::RareActions, &mut samples.random, effort)?;

        self.course.until_walk += self.course.patience * (1 + effort.spent() - before);
        Ok(())
    }

    /// Adds samples to all instances, and drops the candidates that they refute.
    pub(super) fn walk(&mut self) -> Result<(), Stop> {
        self.course.until_walk = self.course.patience;
        for instance in 0..self.search.samples.instances.len() {
            self.walk_in(instance)?;
        }

        let count = self.claims.lemmas().count();
        self.purge();
        self.course.patience =
            if self.claims.lemmas().count() < count { PATIENCE } else { 2 * self.course.patience };
        Ok(())
    }

    /// Encodes the new instances. The solver finds an initial state where random choices have not.
    pub(in crate::induction) fn encode_instances(&mut self) -> Result<(), Stop> {
        let Search { theory, samples, effort, .. } = &mut *self.search;
        for (position, instance) in samples.instances.iter_mut().enumerate().skip(self.course.considered) {
            self.course.considered = position + 1;
            let setting = Setting { theory, instance, effort };
            let Some(mut finite) = effort.at_most(ENCODING_WORK, || Finite::new(setting))? else { continue };
            let is_initial = finite.encode(setting, &self.claims.start, Time::Before)?;
            if instance.count() == 0 && finite.sat.solve(&[is_initial], CONFLICTS[1], effort)? == Some(true) {
                instance.adopt(
                    samples.translation,
                    &finite.assignment(instance, Time::Before),
                    Standing::Initial,
                    effort,
                )?;
            }
            if instance.count() > 0 {
                self.encoded.push(Encoded { instance: position, finite });
            }
        }
        self.encoded.sort_by_key(|encoded| samples.instances[encoded.instance].size());
        Ok(())
    }

    /// Ends the properties that a reachable sample violates.
    pub(super) fn find_violations(&mut self) -> Result<(), Stop> {
        let Search { theory, samples, effort, .. } = &*self.search;
        let mut expensive = Vec::new();
        for (instance, sampled) in
            samples.instances.iter().enumerate().sorted_by_key(|(_, sampled)| sampled.size())
        {
            for position in 0..self.claims.all.len() {
                let claim = &self.claims.all[position];
                let is_open = |property: &usize| Ending::is_open(self.endings[*property].as_ref());
                let Some(property) = claim.property().filter(is_open) else { continue };
                if claim.is_case() || expensive.contains(&position) {
                    continue;
                }

                let before = effort.spent();
                let suspects = sampled.satisfying(theory, &claim.formula.negated(), effort);
                if self.search.properties[property].is_obligation && effort.spent() - before > MAX_TEST_WORK {
                    expensive.push(position);
                }

                for sample in suspects.into_iter().take(MAX_SUSPECTS) {
                    let hit = Hit { instance, sample, image: Elements::new() };
                    if self.search.violates(property, &hit)? {
                        self.endings[property] = Some(Ending::violated(samples, &hit));
                        self.claims.drop(position);
                        break;
                    }
                }
            }
        }
        Ok(())
    }

    /// Whether the solver finds a counterexample in an instance. It is then the last model.
    pub(super) fn has_counterexample(
        &mut self,
        encoded: usize,
        claim: usize,
        failure: Failure,
        conflicts: usize,
    ) -> Result<bool, Stop> {
        let Encoded { instance, finite } = &mut self.encoded[encoded];
        self.claims.has_counterexample(finite, self.search.setting(*instance), claim, failure, conflicts)
    }

    /// Adds a state of the last model of an instance to the samples.
    pub(super) fn adopt(
        &mut self,
        encoded: usize,
        time: Time,
        standing: Standing,
    ) -> Result<Option<Hit>, Stop> {
        let Search { samples, effort, .. } = &mut *self.search;
        let Encoded { instance, finite } = &self.encoded[encoded];
        let sampled = &mut samples.instances[*instance];
        let assignment = finite.assignment(sampled, time);
        let Some(sample) = sampled.adopt(samples.translation, &assignment, standing, effort)? else {
            return Ok(None);
        };
        if standing != Standing::Unlisted {
            sampled.retest(sample);
            for _ in 0..WALKS {
                sampled.walk(sample, &mut samples.random, effort);
            }
        }
        Ok(Some(Hit { instance: *instance, sample, image: Elements::new() }))
    }

    /// Drops the candidates that new samples refute.
    pub(in crate::induction) fn purge(&mut self) {
        let Search { theory, samples, effort, .. } = &mut *self.search;
        for instance in &mut samples.instances {
            let rows = instance.rows(Among::Untested);
            instance.set_tested();
            let refuted = self.claims.lemmas().filter(|(_, lemma)| {
                matches!(&lemma.source, Source::Candidate(_, pattern) if instance.contains(theory, pattern, &rows, effort))
            });
            for claim in refuted.map(|(position, _)| position).collect_vec() {
                debug!("inference: a sample refutes candidate {claim}");
                self.claims.drop(claim);
            }
        }
    }
}
