//! Executes the table of attempts, for any engine.
//!
//! An engine ([`Prover`]) decides one query at a time. [`run`] selects the next query, calls the
//! [`BoundedExplorer`] between queries, and collects the findings.

use paramcheck_rewriting_rules::tree::{RewritingTree, TreeMarking};

use super::{Attempt, SHALLOW_STATES};
use crate::kind::InvariantKind;
use crate::outcome::{BoundedExplorer, Outcome, Unfinished};

/// The result of one query.
#[derive(Debug)]
pub enum QueryResult<P> {
    /// A proof that no instance has an error marking that satisfies the invariants.
    Proved(P),
    /// An instance with an error marking that satisfies the invariants.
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

    /// Decides whether some instance has an error marking that satisfies every invariant of these kinds.
    /// `effort` bounds the work, if the engine supports this.
    ///
    /// # Errors
    /// The engine cannot continue.
    fn prove(
        &mut self,
        kinds: &[InvariantKind],
        effort: u64,
    ) -> Result<QueryResult<Self::Proof>, Self::Failure>;
}

/// The intermediate results of the attempts. A run that was stopped can resume from them.
#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// The number of attempts that are finished.
    finished: usize,
    /// The last potential counterexample.
    potential_counterexample: Option<(RewritingTree, TreeMarking)>,
    /// The sets of kinds that left a potential counterexample. Their subsets cannot yield a proof either.
    failed: Vec<Vec<InvariantKind>>,
}

impl Findings {
    /// Returns the outcome when all attempts ended without a proof.
    pub fn without_proof<E>(self) -> Outcome<E> {
        let kinds = self.tried();
        match self.potential_counterexample {
            Some((tree, marking)) => Outcome::PotentialCounterexample { tree, marking, kinds },
            // An error was found before any stage ended, or there is no stage at all.
            None => Outcome::Unsettled,
        }
    }

    /// Returns the outcome when the engine was stopped.
    pub fn unfinished<E>(self, reason: Unfinished) -> Outcome<E> {
        let tried = self.tried();
        Outcome::Stopped { reason, potential_counterexample: self.potential_counterexample, tried }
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
    attempts: &[Attempt],
    findings: &mut Findings,
    bounded_exploration: &mut dyn BoundedExplorer,
) -> Result<Option<Proved<P>>, P::Failure> {
    while let Some(attempt) = attempts.get(findings.finished) {
        match attempt {
            Attempt::NoInvariant => {
                if let QueryResult::Proved(proof) = prover.prove(&[], u64::MAX)? {
                    return Ok(Some((Vec::new(), proof)));
                }
            }
            Attempt::Prove { kinds, .. } if findings.have_failed(kinds) => {}
            Attempt::Prove { kinds, effort } => match prover.prove(kinds, *effort)? {
                QueryResult::Proved(proof) => return Ok(Some((kinds.clone(), proof))),
                QueryResult::PotentialCounterexample(tree, marking) => {
                    let is_reached = bounded_exploration.confirms(&tree, &marking, SHALLOW_STATES);
                    findings.potential_counterexample = Some((tree, marking));
                    findings.failed.push(kinds.clone());
                    if is_reached {
                        return Ok(None);
                    }
                }
                QueryResult::Exhausted => {}
            },
        }
        findings.finished += 1;
    }
    Ok(None)
}
