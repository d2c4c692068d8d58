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

/// The intermediate results of the attempts.
#[derive(Debug, Default)]
pub struct Findings {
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

/// Executes the attempts until one proves the error unreachable or `bounded_exploration` finds an instance
/// that reaches it.
pub fn run<P: Prover>(
    prover: &mut P,
    system: &System,
    attempts: &[Attempt],
    bounded_exploration: &mut dyn BoundedExplorer,
) -> (Result<Option<Proved<P>>, P::Failure>, Findings) {
    let findings = Findings::default();
    let mut run = Run {
        prover,
        system,
        bounded_exploration,
        findings,
        explored: 0,
        suspects: None,
        is_exhausted: false,
    };
    let result = run.all(attempts);
    (result, run.findings)
}

/// Whether the run ends, and with which proof.
type Step<P> = Result<ControlFlow<Option<Proved<P>>>, <P as Prover>::Failure>;

struct Run<'r, P> {
    prover: &'r mut P,
    system: &'r System,
    bounded_exploration: &'r mut dyn BoundedExplorer,
    findings: Findings,
    /// The largest state limit used so far for exploring small instances.
    explored: usize,
    /// The interactions that may be dead; `None` outside dead-interaction analysis.
    suspects: Option<Vec<InteractionFiring>>,
    /// Whether a query of the last [`Attempt::DropDead`] reached its effort limit.
    is_exhausted: bool,
}

impl<P: Prover> Run<'_, P> {
    fn all(&mut self, attempts: &[Attempt]) -> Result<Option<Proved<P>>, P::Failure> {
        for (position, attempt) in attempts.iter().enumerate() {
            if self.is_due(&attempts[position..])
                && let Break(end) = self.attempt(attempt)?
            {
                return Ok(end);
            }
        }
        Ok(None)
    }

    /// Whether the first attempt is worth making.
    fn is_due(&self, attempts: &[Attempt]) -> bool {
        let Some((attempt, later)) = attempts.split_first() else { return false };
        match attempt {
            Attempt::Try { kinds, .. } => self.explored == 0 && !self.findings.have_failed(kinds),
            Attempt::Prove { kinds, .. } | Attempt::LastResort { kinds, .. } => {
                !self.findings.have_failed(kinds)
            }
            Attempt::Explore { states } => self.explored < *states && self.is_due(later),
            Attempt::DropDead { .. } => self.suspects.is_none() || self.is_exhausted,
            Attempt::NoInvariant | Attempt::Confirm { .. } | Attempt::Clauses(_) => true,
        }
    }

    fn attempt(&mut self, attempt: &Attempt) -> Step<P> {
        match attempt {
            Attempt::NoInvariant => self.no_invariant(),
            Attempt::Try { kinds, effort } | Attempt::Prove { kinds, effort } => self.prove(kinds, *effort),
            Attempt::Explore { states } => {
                self.explored = *states;
                Ok(end_if(self.bounded_exploration.finds(*states)))
            }
            Attempt::Confirm { states } => {
                let potential_counterexample = self.findings.potential_counterexample.as_ref();
                Ok(end_if(potential_counterexample.is_some_and(|(tree, marking)| {
                    self.bounded_exploration.confirms(tree, marking, *states)
                })))
            }
            Attempt::DropDead { kinds, effort } => {
                let suspects = match self.suspects.take() {
                    Some(left) => left,
                    None => suspects(self.system, &self.bounded_exploration.alive()),
                };
                self.drop_dead(suspects, kinds, *effort)
            }
            Attempt::LastResort { kinds, effort } => self.last_resort(kinds, *effort),
            Attempt::Clauses(search) => Ok(end_if(self.bounded_exploration.proves_by_clauses(*search))),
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
                end_if(is_reached)
            }
            QueryResult::Exhausted => Continue(()),
        })
    }

    /// Drops the `suspects` that never fire and repeats the query, until nothing changes.
    fn drop_dead(
        &mut self,
        mut suspects: Vec<InteractionFiring>,
        kinds: &[InvariantKind],
        effort: u64,
    ) -> Step<P> {
        self.is_exhausted = false;
        loop {
            let before = suspects.len();
            let mut open = Vec::new();
            for suspect in suspects {
                match self.prover.check_subject(&Subject::Enabled(suspect.clone()), kinds, effort)? {
                    QueryResult::Proved(proof) => self.prover.drop_dead(suspect, proof),
                    QueryResult::PotentialCounterexample(..) => open.push(suspect),
                    QueryResult::Exhausted => {
                        self.is_exhausted = true;
                        open.push(suspect);
                    }
                }
            }
            if open.len() == before {
                self.suspects = Some(open);
                return Ok(Continue(()));
            }
            suspects = open;
            match self.prover.check_subject(&Subject::Error, kinds, effort)? {
                QueryResult::Proved(proof) => return Ok(Break(Some((kinds.to_vec(), proof)))),
                QueryResult::PotentialCounterexample(tree, marking) => self.findings.note(tree, marking),
                QueryResult::Exhausted => self.is_exhausted = true,
            }
        }
    }

    fn last_resort(&mut self, kinds: &[InvariantKind], effort: u64) -> Step<P> {
        match self.prover.check_subject(&Subject::Error, kinds, effort)? {
            QueryResult::Proved(proof) => return Ok(Break(Some((kinds.to_vec(), proof)))),
            QueryResult::PotentialCounterexample(tree, marking) => {
                self.findings.note(tree, marking);
                self.findings.failed.push(kinds.to_vec());
            }
            QueryResult::Exhausted => return Ok(Continue(())),
        }
        match self.suspects.take() {
            Some(suspects) => self.drop_dead(suspects, kinds, effort),
            None => Ok(Continue(())),
        }
    }
}

/// Ends the run without a proof if the property has been decided in another way.
fn end_if<T>(is_decided: bool) -> ControlFlow<Option<T>> {
    if is_decided { Break(None) } else { Continue(()) }
}
