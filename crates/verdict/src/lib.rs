//! From question to verdict: what an engine finds is rechecked here, and only then believed.
//!
//! [`decide`] answers a question about a rewriting system for every size: engine, recheck of its certificate,
//! search of its candidate. [`process`], [`labs`], [`rcheck`] and [`instance`] decide the properties of concrete
//! systems, with the built-in engines or with other [`verifiers`].
//! [`crosscheck`] holds verdicts against exploration. A system and a question
//! come in, a [`Status`] with its evidence goes out: *proved* a certificate that the independent checker has
//! accepted (or MONA's word, where MONA alone was queried), *violated* a firing sequence that was replayed by
//! the plain semantics, *unknown* the candidate and what was explored. Nothing is proved here, no file is
//! read and no process started: other verifiers run on the host that the caller provides.
//!
//! [`live::decide`] answers about a live property for every size, in the same way.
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
//! let system = load(text, Language::Ccs).system.expect("the process has a meaning");
//! let process = ProcessChecks { name: "two", system: &system, checks: &system.checks };
//! let found = ProcessChecker::new(process, Schedule::Any, &Options::default(), &Budget::unlimited()).decide();
//! let status = |check: usize| found.checks[check].status.as_ref().ok();
//! // Two steps `b` in a row take place after a, a.
//! assert!(matches!(status(0), Some(Status::Violated(run)) if run.steps.len() == 3));
//! // Nothing ever stops.
//! assert!(matches!(status(1), Some(Status::Proved(_))));
//! ```

pub mod advice;
mod bounded_exploration;
pub mod crosscheck;
pub mod export;
mod finding;
mod further_candidates;
pub mod instance;
pub mod labs;
pub mod live;
pub mod process;
pub mod rcheck;
mod recheck;
mod reconcile;
mod rewriting;
mod shared;
mod tuning;
mod vacuity;
pub mod verifiers;

pub use finding::{Finding, Proof, Rechecked};
pub use paramcheck_invariants::strategy::InvariantChoice;
pub use paramcheck_nets::system::Reach;
pub use recheck::recheck;
pub use reconcile::reconcile;
pub use rewriting::{decide, proof_by};
pub use shared::Decider;
#[cfg(feature = "wsks")]
pub use tuning::MonaSetup;
pub use tuning::{EngineChoice, INVARIANTS, Tuning, parse_invariants};
pub use vacuity::{UpTo, Vacuous};

use paramcheck_certificate::data::Certificate;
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

/// The answer to one question, with its evidence.
#[derive(Clone, Debug)]
pub struct Verdict {
    /// The error in question.
    pub error: NamedError,
    /// The answer.
    pub status: Status,
    /// The invariants that the engine was allowed to use.
    pub allowed: InvariantChoice,
    /// The smallest instance of the system (fewest components).
    pub smallest: RewritingTree,
    /// The formulas that MONA has decided.
    pub queries: Vec<QueryRecord>,
}

/// The three answers, each with its evidence: about rewriting systems by default, about systems of one size
/// in [`process`].
#[derive(Clone, Debug)]
pub enum Status<P = Proved, V = ReachedError, U = Unresolved> {
    /// It can't be violated: no instance, of whatever size, reaches the error.
    Proved(P),
    /// This instance, or run, violates it.
    Violated(V),
    /// Neither was found, and why.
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

/// Evidence of *proved*.
#[derive(Clone, Debug)]
pub struct Proved {
    /// The kinds of invariants that were needed, cheapest first. Empty where no marking at all is an
    /// error.
    pub invariants: Vec<InvariantKind>,
    /// How many interactions were dropped because they provably never fire.
    pub dropped: usize,
    /// How many pairs of states were left out of account because they exclude each other.
    pub exclusive: usize,
    /// Accepted by `certificate::check`. `None` where MONA alone proved it: there is its word, and nothing
    /// that could be rechecked.
    pub certificate: Option<Certificate>,
    /// What the error speaks of and never happens, if there is such a thing: no part of the evidence.
    pub vacuous: Option<Vacuous>,
}

/// What is known where the answer is *unknown*.
#[derive(Clone, Debug)]
pub struct Unresolved {
    /// Why there is no answer.
    pub why: Unknown,
    /// The subformula that MONA was working on when it failed.
    pub subformula: Option<String>,
    /// The smallest instance and marking that no invariant refutes, if one was found.
    pub candidate: Option<Candidate>,
    /// Candidates in which other states occur, looked for where the first is not reached.
    pub others: Vec<Candidate>,
    /// The kinds of invariants that were tried to the end, cheapest first.
    pub tried: Vec<InvariantKind>,
    /// Whether states that exclude each other were looked for with all these kinds.
    pub exclusive: bool,
    /// The interactions that were dropped because they provably never fire.
    pub dropped: Vec<InteractionFiring>,
    /// What was explored without reaching the error.
    pub explored: Explored,
}

impl Unresolved {
    /// No answer for this reason; nothing was found, tried or explored.
    fn because(why: impl Into<Unknown>) -> Self {
        Unresolved {
            why: why.into(),
            subformula: None,
            candidate: None,
            others: Vec::new(),
            tried: Vec::new(),
            exclusive: false,
            dropped: Vec::new(),
            explored: Explored::default(),
        }
    }

    /// Whether the engine has tried all its invariants, and they leave a potential counterexample.
    pub fn is_beyond_invariants(&self) -> bool {
        matches!(self.why.reason, Reason::Inconclusive | Reason::StateLimit)
    }
}

/// A marking in every invariant and in the error set.
#[derive(Clone, Debug)]
pub struct Candidate {
    /// The instance's rewriting tree.
    pub tree: RewritingTree,
    /// The instance.
    pub net: Net,
    /// The marking.
    pub marking: Marking,
    /// Whether its instance reaches the error.
    pub reach: Reach,
}

/// What was explored exhaustively, the error not being reached.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Explored {
    /// Every instance with at most this many components.
    pub up_to_size: usize,
    /// How many instances that were.
    pub instances: usize,
    /// How many states were visited.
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
