//! The order of attempts for a liveness property: coarse limits first, then finer ones while a limit remains.

use paramcheck_certificate::data::Certificate;
use paramcheck_certificate::data::live::{LivenessCertificate, Precision};
use paramcheck_model::live::{Liveness, Strength};
use paramcheck_text::limits::Stop;

use super::learn;
use super::query::{Limit, LivenessOutcome, Query, Setting};
use crate::kind::InvariantKind;
use crate::meter::within_effort;
use crate::strategy::InvariantChoice;

/// The maximum number of joins before computing mutually exclusive places, which reduce the number of limits.
const MAX_FIRST: u64 = 20_000;
/// The maximum number of joins afterward, for each precision.
const MAX_JOINS: u64 = 10_000_000;
/// The maximum number of joins for a safety query.
const MAX_SAFETY: u64 = 2_000_000;
/// The maximum number of preferred transitions.
const MAX_PREFERRED: usize = 6;

/// The state of a query in progress.
struct Attempts<'q> {
    query: &'q Query<'q>,
    is_real: &'q mut dyn FnMut(&Limit) -> bool,
    setting: Setting,
    never_proof: Option<Certificate>,
    /// The last limit that nothing refuted.
    left: Option<Limit>,
    is_violated: bool,
}

pub(super) fn run(query: &Query<'_>, is_real: &mut dyn FnMut(&Limit) -> bool) -> LivenessOutcome {
    let setting = Setting { precision: Precision::Moves, never: Vec::new(), preferred: Vec::new() };
    let mut attempts =
        Attempts { query, is_real, setting, never_proof: None, left: None, is_violated: false };
    match attempts.all() {
        Ok(Some(certificate)) => LivenessOutcome::Proved(Box::new(certificate)),
        Ok(None) => LivenessOutcome::Open { limit: attempts.left, stopped: None },
        Err(stop) => LivenessOutcome::Open { limit: attempts.left, stopped: Some(stop) },
    }
}

impl Attempts<'_> {
    fn all(&mut self) -> Result<Option<LivenessCertificate>, Stop> {
        let chosen = self.query.invariants;
        let is_simple = |kind: &InvariantKind| kind.cost() < InvariantKind::Parity.cost();
        let simple = InvariantChoice::only(chosen.kinds().into_iter().filter(is_simple));
        let mut proof = self.limits(MAX_FIRST)?.flatten();
        if self.complete(&mut proof, &simple)? {
            return Ok(proof);
        }
        let all = InvariantChoice::only(chosen.kinds().into_iter().chain(chosen.last_resort.iter().copied()));
        for (round, invariants) in [&simple, &all].into_iter().enumerate() {
            if self.is_violated {
                break;
            }
            match within_effort(self.query.never_together(invariants, MAX_SAFETY))?.flatten() {
                Some((never, proof)) if never != self.setting.never => {
                    (self.setting.never, self.never_proof) = (never, Some(proof));
                }
                _ if round > 0 => break,
                _ => {}
            }
            let mut proof = self.refine_limits()?;
            if self.complete(&mut proof, &simple)? || self.complete(&mut proof, chosen)? {
                return Ok(proof);
            }
        }
        Ok(None)
    }

    fn refine_limits(&mut self) -> Result<Option<LivenessCertificate>, Stop> {
        let fairness = &self.query.fairness;
        let has_strong = fairness
            .named
            .values()
            .chain([&fairness.otherwise])
            .any(|candidate| *candidate == Strength::Strong);
        (self.setting.precision, self.setting.preferred) = (Precision::Moves, Vec::new());
        while let Some(proof) = self.limits(MAX_JOINS)? {
            let Some(limit) = self.left.as_ref().filter(|_| proof.is_none() && !self.is_violated) else {
                return Ok(proof);
            };
            let Setting { precision, preferred, .. } = &mut self.setting;
            if *precision == Precision::Moves {
                *precision = Precision::Marking;
                continue;
            }
            let mut unlikely = within_effort(self.query.unlikely(limit))?.into_iter().flatten();
            match unlikely.find(|candidate| !preferred.contains(candidate)) {
                Some(one) if preferred.len() < MAX_PREFERRED => preferred.push(one),
                _ if has_strong && *precision == Precision::Marking => {
                    (*precision, *preferred) = (Precision::Tuples, Vec::new());
                }
                _ => break,
            }
        }
        Ok(None)
    }

    /// Returns the proof that no infinite run violates the property, if there is one. The outer `None` means
    /// that `joins` was not enough.
    fn limits(&mut self, joins: u64) -> Result<Option<Option<LivenessCertificate>>, Stop> {
        let settled = within_effort(learn::settle(self.query, &self.setting, joins))?;
        Ok(settled.map(|settled| settled.map_err(|limit| self.note(limit)).ok()))
    }

    /// Adds the safety proofs to a proof about infinite runs. Returns whether the proof is then complete.
    fn complete(
        &mut self,
        proof: &mut Option<LivenessCertificate>,
        invariants: &InvariantChoice,
    ) -> Result<bool, Stop> {
        let Some(certificate) = proof.as_mut().filter(|_| !self.is_violated) else { return Ok(false) };
        certificate.never_proof = self.never_proof.clone();
        if self.query.live.form == Liveness::Terminates {
            return Ok(true);
        }
        let ending = within_effort(self.query.ending(&self.setting.never, invariants, MAX_SAFETY))?;
        certificate.ending = ending.and_then(|ending| ending.map_err(|limit| self.note(limit)).ok());
        Ok(certificate.ending.is_some())
    }

    fn note(&mut self, limit: Limit) {
        self.is_violated = (self.is_real)(&limit);
        self.left = Some(limit);
    }
}
