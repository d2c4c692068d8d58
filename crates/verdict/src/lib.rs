//! From property to verdict. This crate rechecks the results of the engines before they are reported.
//!
//! [`decide`] decides a safety property of a rewriting system for all sizes: it runs an engine, then checks
//! the certificate or explores the potential counterexample. [`live::decide`] does the same for liveness
//! properties. [`process`], [`labs`], [`rcheck`] and [`instance`] decide the properties of concrete systems,
//! with the built-in engines or with other [`verifiers`]. [`crosscheck`] compares verdicts with exploration.
//!
//! The result is a [`Status`] with its evidence:
//!
//! - *proved*: a certificate accepted by the independent checker (none if only MONA was used);
//! - *violated*: a trace replayed on the reference semantics;
//! - *unknown*: the potential counterexample and the extent of the exploration.
//!
//! This crate contains no proof search, reads no file and starts no process. Other verifiers run on the host
//! that the caller provides.
//!
//! # Example
//!
//! ```
//! use paramcheck_interface::Options;
//! use paramcheck_process::semantics::check::Schedule;
//! use paramcheck_process::{Language, load};
//! use paramcheck_text::limits::Budget;
//! use paramcheck_verdict::Status;
//! use paramcheck_verdict::process::{ProcessChecker, ProcessChecks};
//!
//! let text = "A = a.b.A; system A | A; check order = always !(did b & can b); check ends = deadlock;";
//! let system = load(text, Language::Ccs).system.expect("the model is valid");
//! let process = ProcessChecks { name: "two", system: &system, checks: &system.checks };
//! let found = ProcessChecker::new(process, Schedule::Any, &Options::default(), &Budget::unlimited()).decide();
//! let status = |check: usize| found.checks[check].status.as_ref().ok();
//! // After a, a, b, a second `b` is enabled.
//! assert!(matches!(status(0), Some(Status::Violated(run)) if run.steps.len() == 3));
//! // There is no deadlock.
//! assert!(matches!(status(1), Some(Status::Proved(_))));
//! ```

pub mod advice;
mod bounded_exploration;
mod clauses;
pub mod comparison;
pub mod crosscheck;
pub mod export;
mod finding;
pub mod instance;
pub mod labs;
pub mod live;
mod potential_counterexamples;
pub mod process;
pub mod protocol;
pub mod rcheck;
mod recheck;
mod reconcile;
mod rewriting;
mod shared;
mod tuning;
mod vacuity;
pub mod verifiers;

pub use clauses::{ClauseProof, obligations};
pub use finding::{Finding, Proof, Rechecked};
pub use paramcheck_invariants::strategy::InvariantChoice;
pub use paramcheck_nets::system::Reach;
pub use recheck::recheck;
pub use reconcile::reconcile;
pub use rewriting::{decide, proof_by, proof_by_counting};
pub use shared::Decider;
#[cfg(feature = "wsks")]
pub use tuning::MonaSetup;
pub use tuning::{EngineChoice, INVARIANTS, Tuning, parse_invariants};
pub use vacuity::{UpTo, Vacuous};

use paramcheck_certificate::data::Certificate;
use paramcheck_certificate::data::network::Behaviors;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_invariants::firing::InteractionFiring;
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_invariants::record::QueryRecord;
use paramcheck_model::error::NamedError;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::marking::Marking;
use paramcheck_nets::instance::net::Net;
use paramcheck_nets::sweep::ReachedError;
use paramcheck_text::limits::{Budget, Outcome};

/// The verdict on one safety property, with its evidence.
#[derive(Clone, Debug)]
pub struct Verdict {
    /// The error condition.
    pub error: NamedError,
    /// The result.
    pub status: Status,
    /// The invariants that the engine was allowed to use.
    pub allowed: InvariantChoice,
    /// The smallest instance of the system (fewest components).
    pub smallest: RewritingTree,
    /// The formulas that MONA has decided.
    pub queries: Vec<QueryRecord>,
}

/// The three verdicts, each with its evidence. The default type parameters are for rewriting systems;
/// concrete systems, as in [`process`], use others.
#[derive(Clone, Debug)]
pub enum Status<P = Proved, V = ReachedError, U = Unresolved> {
    /// The property holds. For a rewriting system, it holds for all sizes.
    Proved(P),
    /// The property has this counterexample.
    Violated(V),
    /// Neither a proof nor a counterexample was found.
    Unknown(U),
}

impl<P, V, U> Status<P, V, U> {
    /// Records a final verdict on `property` in the progress of `budget`; see
    /// [`Progress::record`](paramcheck_text::limits::Progress::record). If verifiers disagree, a replayed
    /// counterexample takes precedence over a proof.
    pub fn record(&self, property: &str, budget: &Budget) {
        match self {
            Status::Proved(_) if budget.progress.outcome(property) == Some(Outcome::Violated) => {}
            Status::Proved(_) => budget.progress.record(property, Outcome::Proved),
            Status::Violated(_) => budget.progress.record(property, Outcome::Violated),
            Status::Unknown(_) => {}
        }
    }
}

/// The evidence for *proved*.
#[derive(Clone, Debug)]
pub struct Proved {
    /// The kinds of invariants that were needed, cheapest first. Empty if no marking satisfies the error
    /// condition.
    pub invariants: Vec<InvariantKind>,
    /// The number of interactions that were dropped because they provably never fire.
    pub dropped: usize,
    /// The proof, if it consists of clauses alone.
    pub clauses: Option<Box<ClauseProof>>,
    /// The certificate, accepted by `certificate::check`. `None` for a proof by clauses alone, and for one by MONA,
    /// which cannot be rechecked.
    pub certificate: Option<Certificate>,
    /// Signs that the property holds vacuously, if any. They are not part of the evidence.
    pub vacuous: Option<Vacuous>,
}

impl Proved {
    /// The evidence of a proof by sets, with this accepted certificate.
    fn by_sets(certificate: Certificate) -> Proved {
        let kinds =
            certificate.proofs().flat_map(|proof| &proof.sets).filter_map(|set| set.kind.parse().ok());
        let (invariants, dropped) = (InvariantChoice::only(kinds).kinds(), certificate.dropped.len());
        Proved { invariants, dropped, clauses: None, certificate: Some(certificate), vacuous: None }
    }

    /// Whether the proof needs clauses or lemmas.
    pub fn uses_clauses(&self) -> bool {
        self.clauses.is_some() || self.certificate.as_ref().is_some_and(|own| !own.lemmas.is_empty())
    }

    /// Returns the network invariant, which is empty unless it is the proof.
    pub fn network(&self) -> &[Behaviors] {
        self.certificate.as_ref().map_or(&[], |own| &own.network)
    }
}

/// The details of an *unknown* verdict.
#[derive(Clone, Debug)]
pub struct Unresolved {
    /// The reason why the property is undecided.
    pub why: Unknown,
    /// The subformula that MONA was working on when it failed.
    pub subformula: Option<String>,
    /// The smallest potential counterexample, if one was found.
    pub potential_counterexample: Option<PotentialCounterexample>,
    /// Potential counterexamples with other local states, which are sought if the first is not reached.
    pub others: Vec<PotentialCounterexample>,
    /// The kinds of invariants whose search finished, cheapest first.
    pub tried: Vec<InvariantKind>,
    /// Whether the clause engine was tried too.
    pub clauses: bool,
    /// The interactions that were dropped because they provably never fire.
    pub dropped: Vec<InteractionFiring>,
    /// The instances that were explored without reaching the error.
    pub explored: Explored,
}

impl Unresolved {
    /// An unknown result with only a reason.
    fn because(why: impl Into<Unknown>) -> Self {
        Unresolved {
            why: why.into(),
            subformula: None,
            potential_counterexample: None,
            others: Vec::new(),
            tried: Vec::new(),
            clauses: false,
            dropped: Vec::new(),
            explored: Explored::default(),
        }
    }

    /// Whether the engine has tried all its invariants, and they leave a potential counterexample.
    pub fn is_beyond_invariants(&self) -> bool {
        matches!(self.why.reason, Reason::Inconclusive | Reason::StateLimit)
    }
}

/// A marking that satisfies the error condition and every invariant found. It may be unreachable.
#[derive(Clone, Debug)]
pub struct PotentialCounterexample {
    /// The instance's rewriting tree.
    pub tree: RewritingTree,
    /// The instance.
    pub net: Net,
    /// The marking.
    pub marking: Marking,
    /// Whether its instance reaches the error.
    pub reach: Reach,
}

/// The instances that were explored exhaustively without reaching the error.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Explored {
    /// Every instance with at most this many components.
    pub up_to_size: usize,
    /// The number of these instances.
    pub instances: usize,
    /// The number of states visited.
    pub states: usize,
}

/// The same fairness assumption for the crate `temporal`.
pub fn temporal_fairness(fairness: paramcheck_interface::Fairness) -> paramcheck_temporal::system::Fairness {
    use paramcheck_temporal::system::Fairness;
    match fairness {
        paramcheck_interface::Fairness::None => Fairness::None,
        paramcheck_interface::Fairness::Weak => Fairness::Weak,
        paramcheck_interface::Fairness::Strong => Fairness::Strong,
    }
}
