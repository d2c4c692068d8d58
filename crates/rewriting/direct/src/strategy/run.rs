//! Executes the table of attempts, for any engine.
//!
//! An engine ([`Prover`]) decides one query at a time. [`run`] selects the next query, calls the
//! [`BoundedExplorer`] between queries, and collects the findings.

use std::ops::ControlFlow::{self, Break, Continue};

use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::{RewritingTree, TreeMarking};

use super::{Attempt, SHALLOW_STATES};
use crate::firing::{InteractionFiring, suspects};
use crate::kind::InvariantKind;
use crate::outcome::{BoundedExplorer, Outcome, Unfinished};

/// The markings that a query is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// The markings that satisfy the error condition.
    Error,
    /// The markings that enable an interaction.
    Enabled(InteractionFiring),
}

/// The result of one query.
#[derive(Debug)]
pub enum QueryResult<P> {
    /// A proof that no instance has such a marking.
    Proved(P),
    /// An instance with such a marking.
    PotentialCounterexample(RewritingTree, TreeMarking),
    /// The effort limit was reached.
    Exhausted,
}

/// The interface between the strategy and an engine.
pub trait Prover {
    /// The engine's proof object.
    type Proof;
    /// A fatal failure: a limit was reached, or a query cannot be decided.
    type Failure;

    /// Decides whether some instance has a marking of `subject` that satisfies every invariant of these kinds
    /// and enables no dropped interaction. `effort` bounds the work, if the engine supports this.
    ///
    /// # Errors
    /// The engine cannot continue.
    fn check_subject(
        &mut self,
        subject: &Subject,
        kinds: &[InvariantKind],
        effort: u64,
    ) -> Result<QueryResult<Self::Proof>, Self::Failure>;

    /// Drops an interaction that was proved never to fire, for all later queries.
    fn drop_dead(&mut self, firing: InteractionFiring, proof: Self::Proof);
}

/// The intermediate results of the attempts. A run that was stopped can resume from them.
#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// The number of attempts that are finished.
    finished: usize,
    /// The interactions that may be dead; `None` before dead-interaction analysis.
    suspects: Option<Vec<InteractionFiring>>,
    /// The number of these that the current pass has tested.
    tested: usize,
    /// Whether an interaction has been dropped since the last query about the error.
    has_dropped: bool,
    /// Whether a query of the last [`Attempt::DropDead`] reached its effort limit.
    is_exhausted: bool,
    /// Whether the next attempt was stopped halfway.
    has_begun: bool,
    /// The last potential counterexample.
    potential_counterexample: Option<(RewritingTree, TreeMarking)>,
    /// The sets of kinds that left a potential counterexample. Their subsets cannot yield a proof either.
    failed: Vec<Vec<InvariantKind>>,
}

impl Findings {
    /// Returns the outcome when all attempts ended without a proof. `dropped` lists the dropped interactions.
    pub fn without_proof<E>(self, dropped: Vec<InteractionFiring>) -> Outcome<E> {
        let kinds = self.tried();
        match self.potential_counterexample {
            Some((tree, marking)) => Outcome::PotentialCounterexample { tree, marking, kinds, dropped },
            // An error was found before any stage ended, or there is no stage at all.
            None => Outcome::Unsettled { dropped },
        }
    }

    /// Returns the outcome when the engine was stopped.
    pub fn unfinished<E>(self, reason: Unfinished, dropped: Vec<InteractionFiring>) -> Outcome<E> {
        let tried = self.tried();
        Outcome::Stopped { reason, potential_counterexample: self.potential_counterexample, tried, dropped }
    }

    /// Records a potential counterexample.
    fn note(&mut self, tree: RewritingTree, marking: TreeMarking) {
        self.potential_counterexample = Some((tree, marking));
    }

    fn tried(&self) -> Vec<InvariantKind> {
        InvariantKind::sorted(self.failed.iter().flatten().copied())
    }

    /// Whether these kinds, or a superset, left a potential counterexample.
    fn have_failed(&self, kinds: &[InvariantKind]) -> bool {
        self.failed.iter().any(|failed| kinds.iter().all(|kind| failed.contains(kind)))
    }
}

/// The kinds of the successful query, and its proof.
pub(crate) type Proved<P> = (Vec<InvariantKind>, <P as Prover>::Proof);

/// Executes the remaining attempts until one proves the error unreachable or `bounded_exploration` finds an instance
/// that reaches it.
///
/// # Errors
/// The engine cannot continue.
pub fn run<P: Prover>(
    prover: &mut P,
    system: &System,
    attempts: &[Attempt],
    findings: &mut Findings,
    bounded_exploration: &mut dyn BoundedExplorer,
) -> Result<Option<Proved<P>>, P::Failure> {
    let mut run = Run { prover, system, bounded_exploration, findings };
    while let Some(attempt) = attempts.get(run.findings.finished) {
        if run.findings.has_begun || run.is_due(attempt) {
            run.findings.is_exhausted &= run.findings.has_begun;
            run.findings.has_begun = true;
            if let Break(end) = run.attempt(attempt)? {
                return Ok(end);
            }
        }
        run.findings.has_begun = false;
        run.findings.finished += 1;
    }
    Ok(None)
}

/// Whether the run ends, and with which proof.
type Step<P> = Result<ControlFlow<Option<Proved<P>>>, <P as Prover>::Failure>;

struct Run<'r, P> {
    prover: &'r mut P,
    system: &'r System,
    bounded_exploration: &'r mut dyn BoundedExplorer,
    findings: &'r mut Findings,
}

impl<P: Prover> Run<'_, P> {
    /// Whether an attempt is worth making.
    fn is_due(&self, attempt: &Attempt) -> bool {
        match attempt {
            Attempt::Prove { kinds, .. } | Attempt::LastResort { kinds, .. } => {
                !self.findings.have_failed(kinds)
            }
            Attempt::DropDead { .. } => self.findings.suspects.is_none() || self.findings.is_exhausted,
            Attempt::NoInvariant => true,
        }
    }

    fn attempt(&mut self, attempt: &Attempt) -> Step<P> {
        match attempt {
            Attempt::NoInvariant => self.no_invariant(),
            Attempt::Prove { kinds, effort } => self.prove(kinds, *effort),
            Attempt::DropDead { kinds, effort } => {
                self.findings
                    .suspects
                    .get_or_insert_with(|| suspects(self.system, &self.bounded_exploration.alive()));
                self.drop_dead(kinds, *effort)
            }
            Attempt::LastResort { kinds, effort } => self.last_resort(kinds, *effort),
        }
    }

    fn no_invariant(&mut self) -> Step<P> {
        Ok(match self.prover.check_subject(&Subject::Error, &[], u64::MAX)? {
            QueryResult::Proved(proof) => Break(Some((Vec::new(), proof))),
            QueryResult::PotentialCounterexample(..) | QueryResult::Exhausted => Continue(()),
        })
    }

    fn prove(&mut self, kinds: &[InvariantKind], effort: u64) -> Step<P> {
        Ok(match self.prover.check_subject(&Subject::Error, kinds, effort)? {
            QueryResult::Proved(proof) => Break(Some((kinds.to_vec(), proof))),
            QueryResult::PotentialCounterexample(tree, marking) => {
                let is_reached = self.bounded_exploration.confirms(&tree, &marking, SHALLOW_STATES);
                self.findings.note(tree, marking);
                self.findings.failed.push(kinds.to_vec());
                if is_reached { Break(None) } else { Continue(()) }
            }
            QueryResult::Exhausted => Continue(()),
        })
    }

    /// Drops the suspects that never fire and repeats the query, until nothing changes.
    fn drop_dead(&mut self, kinds: &[InvariantKind], effort: u64) -> Step<P> {
        let findings = &mut *self.findings;
        while let Some(suspects) = &mut findings.suspects {
            while let Some(suspect) = suspects.get(findings.tested) {
                match self.prover.check_subject(&Subject::Enabled(suspect.clone()), kinds, effort)? {
                    QueryResult::Proved(proof) => {
                        self.prover.drop_dead(suspects.remove(findings.tested), proof);
                        findings.has_dropped = true;
                    }
                    open => {
                        findings.is_exhausted |= matches!(open, QueryResult::Exhausted);
                        findings.tested += 1;
                    }
                }
            }
            if !findings.has_dropped {
                findings.tested = 0;
                break;
            }

            match self.prover.check_subject(&Subject::Error, kinds, effort)? {
                QueryResult::Proved(proof) => return Ok(Break(Some((kinds.to_vec(), proof)))),
                QueryResult::PotentialCounterexample(tree, marking) => findings.note(tree, marking),
                QueryResult::Exhausted => findings.is_exhausted = true,
            }
            findings.tested = 0;
            findings.has_dropped = false;
        }
        Ok(Continue(()))
    }

    fn last_resort(&mut self, kinds: &[InvariantKind], effort: u64) -> Step<P> {
        if !self.findings.have_failed(kinds)
            && let end @ Break(_) = self.prove(kinds, effort)?
        {
            return Ok(end);
        }
        if self.findings.have_failed(kinds) { self.drop_dead(kinds, effort) } else { Ok(Continue(())) }
    }
}
