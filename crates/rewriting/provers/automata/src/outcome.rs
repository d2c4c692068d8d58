//! The results of an engine, and its interface to bounded exploration.
//!
//! An engine searches for an error marking that satisfies every invariant. If there is none, the property is
//! proved. Otherwise a smallest such marking is a *potential counterexample*, and crate `strategy` checks
//! whether it is reachable. Two engines share this module and the [strategy](crate::strategy):
//!
//! - [`direct`](crate::direct): tree automata over rewriting trees, with a certificate for every proof;
//! - crate `wsks`: Bozga and Iosif's formulas, decided by MONA.

use paramcheck_base::limits::Stop;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeMarking};

use crate::kind::InvariantKind;

/// The result of an engine. `P` is its evidence for a proof.
#[derive(Clone, Debug)]
pub enum Outcome<P> {
    /// No instance has an error marking that satisfies all invariants.
    Proved {
        /// The kinds of invariants that the proof uses, cheapest first.
        invariants: Vec<InvariantKind>,
        /// The evidence.
        evidence: P,
    },
    /// An instance and a marking that no invariant excludes; a smallest one, if the engine is
    /// [`direct`](crate::direct).
    PotentialCounterexample {
        /// The instance.
        tree: RewritingTree,
        /// The marking.
        marking: TreeMarking,
        /// The kinds of invariants that the marking satisfies, cheapest first.
        kinds: Vec<InvariantKind>,
    },
    /// The engine was stopped. The best potential counterexample so far, if any, satisfies every invariant of
    /// the completed stages.
    Stopped {
        /// The reason for stopping.
        reason: Unfinished,
        /// A potential counterexample from an earlier stage.
        potential_counterexample: Option<(RewritingTree, TreeMarking)>,
        /// The kinds of the stages that were finished without a proof, cheapest first.
        tried: Vec<InvariantKind>,
    },
    /// No result: bounded exploration reached the error first, or no invariants were allowed.
    Unsettled,
    /// The engine does not support this error condition, for the given reason.
    Unsupported(String),
}

/// The reason why MONA returned no result.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MonaFailure {
    /// MONA is not in this build.
    #[error("this build does not include MONA; run mona/vendor, then build with --features mona")]
    NotBuilt,
    /// MONA supports only one or two successors.
    #[error("MONA decides formulas over 1 or 2 successors, not {0}")]
    Successors(u8),
    /// A subformula has more variables than this maximum.
    #[error("a subformula has more than {0} free variables")]
    Tracks(usize),
    /// A BDD grew too large.
    #[error("a BDD exceeds MONA's limit of 2^24 nodes")]
    Nodes,
    /// The memory limit was reached.
    #[error("the memory limit was reached")]
    Memory,
    /// The time limit passed.
    #[error("the time limit was reached")]
    Time,
    /// The user interrupted the run.
    #[error("interrupted")]
    Interrupted,
    /// The child process terminated for another reason, which is given.
    #[error("the MONA process terminated: {0}")]
    Died(String),
    /// The child process could not be started, for the given reason.
    #[error("cannot start the MONA process: {0}")]
    NoChild(String),
    /// The child process did not understand the request. This is a bug.
    #[error("the MONA process rejected the request (this is a bug): {0}")]
    Rejected(String),
}

impl MonaFailure {
    /// The limit, if it is one that the caller set.
    pub fn stop(&self) -> Option<Stop> {
        match self {
            MonaFailure::Memory => Some(Stop::Memory),
            MonaFailure::Time => Some(Stop::Time),
            MonaFailure::Interrupted => Some(Stop::Interrupted),
            _ => None,
        }
    }
}

/// The reason why an engine ended without a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unfinished {
    /// A limit was reached, or the user interrupted the run.
    Stopped(Stop),
    /// MONA failed.
    Mona {
        /// The failure.
        what: MonaFailure,
        /// The subformula that it was working on, if work had begun.
        at: Option<String>,
    },
}

impl From<Stop> for Unfinished {
    fn from(stop: Stop) -> Self {
        Unfinished::Stopped(stop)
    }
}

/// The reason why a fixpoint was abandoned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Halt {
    /// The budget is exhausted.
    Stopped(Stop),
    /// The effort limit of the current attempt was reached.
    Effort,
}

impl From<Stop> for Halt {
    fn from(stop: Stop) -> Self {
        Halt::Stopped(stop)
    }
}

/// Explores concrete instances while an engine works on all sizes. Its findings save time but are never part
/// of the engine's proof. The default methods find nothing.
pub trait BoundedExplorer {
    /// Whether the instance of `tree` reaches the error within about `states` explored states, in which case
    /// no proof exists. `marking` is the potential counterexample.
    fn confirms(&mut self, _tree: &RewritingTree, _marking: &TreeMarking, _states: usize) -> bool {
        false
    }
}

/// An explorer that finds nothing.
pub struct NoExplorer;

impl BoundedExplorer for NoExplorer {}
