//! From property to verdict. This crate rechecks the results of the engines before they are reported.
//!
//! [`decide`] decides a safety property of a rewriting system for all sizes: it runs an engine, then checks
//! the certificate or explores the potential counterexample. [`live::decide`] does the same for liveness
//! properties. [`protocol`] decides the properties of one instance, and [`net`] is its faster counterpart for the
//! safety properties of a system without variables. `order` has the order of the methods for all sizes.
//!
//! The result is a [`Status`] with its evidence:
//!
//! - *proved*: a certificate accepted by the independent checker (none if only MONA was used);
//! - *violated*: a trace replayed on the reference semantics;
//! - *unknown*: the potential counterexample and the extent of the exploration.
//!
//! This crate contains no proof search, reads no file and starts no process. Other verifiers run on the host
//! that the caller provides.

mod bounded_exploration;
mod clauses;
pub mod live;
mod mona_program;
pub mod nearest;
pub mod net;
pub mod order;
mod potential_counterexamples;
pub mod protocol;
mod recheck;
mod reconcile;
mod rewriting;
mod shared;
mod tuning;
mod vacuity;

pub use clauses::{ClauseProof, obligations};
pub use mona_program::MonaProgram;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_certificate::data::network::Behaviors;
use paramcheck_rewriting_direct::firing::InteractionFiring;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_direct::record::QueryRecord;
pub use paramcheck_rewriting_direct::strategy::InvariantChoice;
use paramcheck_rewriting_engine::nets::sweep::ReachedError;
pub use paramcheck_rewriting_engine::nets::system::Reach;
use paramcheck_rewriting_instance::marking::Marking;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::tree::RewritingTree;
pub use recheck::recheck;
pub use reconcile::reconcile;
pub use rewriting::{decide, proof_by_counting};
pub use shared::Decider;
pub use tuning::{EngineChoice, INVARIANTS, MonaSetup, Tuning, parse_invariants};
pub use vacuity::{UpTo, Vacuous};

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

/// A verdict with its evidence, by default that of a safety property for all sizes.
pub type Status<P = Proved, V = ReachedError, U = Unresolved> = paramcheck_dispatch::Status<P, V, U>;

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
        let invariants = InvariantChoice::only(kinds).kinds();
        let dropped = certificate.dropped.len();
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
