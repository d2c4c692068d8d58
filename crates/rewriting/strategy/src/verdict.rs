//! The verdict on a safety property of a system without variables, with its evidence.

use paramcheck_base::limits::Stop;
use paramcheck_interface::{Bug, Reason, Unknown};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_certificate::data::document::{Extension, ProvedLemma};
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::rule::{InteractionId, RuleId};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_successors::nets::system::Reach;
use paramcheck_rewriting_successors::nets::system::trace::ReachedError;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::Net;

/// A verdict with its evidence, by default that of a safety property for all sizes.
pub type Status<P = Proved, V = ReachedError, U = Unresolved> = paramcheck_checker::Status<P, V, U>;

/// The evidence for *proved*.
#[derive(Clone, Debug, Default)]
pub struct Proved {
    /// The kinds of invariants that were needed, cheapest first. Empty if no marking satisfies the error
    /// condition.
    pub invariants: Vec<InvariantKind>,
    /// The proof, if it consists of clauses alone.
    pub clauses: Option<Box<ClauseProof>>,
    /// The certificate, accepted by `certificate::check`. `None` for a proof by clauses alone, and for one by MONA,
    /// which cannot be rechecked.
    pub certificate: Option<Certificate>,
    /// The other properties that `certificate` assumes. Its error condition excludes their violations.
    pub lemmas: Vec<ProvedLemma>,
}

impl Proved {
    /// The evidence of a proof by sets, with this accepted certificate.
    pub(crate) fn by_sets(certificate: Certificate) -> Proved {
        let kinds =
            certificate.proofs().flat_map(|proof| &proof.sets).filter_map(|set| set.kind.parse().ok());
        let invariants = InvariantChoice::only(kinds).kinds();
        Proved { invariants, certificate: Some(certificate), ..Proved::default() }
    }

    /// Whether the proof needs clauses or lemmas.
    pub fn uses_clauses(&self) -> bool {
        self.clauses.is_some() || !self.lemmas.is_empty()
    }
}

/// The model's own invariants that a proof uses.
#[derive(Clone, Debug)]
pub struct StatedLemmas {
    /// Their names. There is at least one.
    pub names: Vec<String>,
    /// Those of which the proof establishes only some conjuncts.
    pub partial: Vec<String>,
    /// Whether the proof needs no inferred clause, except about the topology.
    pub are_inductive: bool,
}

/// Interprets the certificate checker's result for `property`: accepted, or stopped by a limit.
///
/// # Errors
/// The checker has rejected the certificate.
pub(crate) fn accepted(property: &str, checked: Result<(), Rejection>) -> Result<Result<(), Stop>, Bug> {
    match checked {
        Ok(()) => Ok(Ok(())),
        Err(Rejection::Stopped(stop)) => Ok(Err(stop)),
        Err(why) => Err(Bug::new(format!("the checker rejects the certificate of `{property}`: {why}"))),
    }
}

/// The reason for an unknown result that more work would not change.
pub(crate) fn not_proved() -> Unknown {
    Unknown::new(Reason::Inconclusive, "not proved")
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
    /// The kinds of invariants whose search finished, cheapest first.
    pub tried: Vec<InvariantKind>,
}

impl Unresolved {
    /// An unknown result with only a reason.
    pub fn because(why: impl Into<Unknown>) -> Self {
        Unresolved { why: why.into(), subformula: None, potential_counterexample: None, tried: Vec::new() }
    }

    /// Whether the engine has tried all its invariants, and they leave a potential counterexample.
    pub fn is_beyond_invariants(&self) -> bool {
        matches!(self.why.reason, Reason::Inconclusive | Reason::StateLimit)
    }

    /// Records whether the potential counterexample is reachable. If the final search cannot tell, its limit on states is
    /// what the user may raise.
    pub(crate) fn record_search(&mut self, reach: Reach, is_final: bool) {
        let Some(found) = &mut self.potential_counterexample else { return };
        found.reach = reach;

        let is_spurious = reach == Reach::Unreached;
        if is_final && !is_spurious && self.is_beyond_invariants() {
            self.why = Unknown::new(Reason::StateLimit, "not proved within --max-states");
        } else if is_spurious && self.why.reason == Reason::StateLimit {
            self.why = not_proved();
        }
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
    /// The number of states visited.
    pub states: usize,
}

/// A proof by clauses alone.
#[derive(Clone, Debug)]
pub struct ClauseProof {
    /// The certificate, which the checker has accepted.
    pub certificate: ClauseCertificate,
    /// The additions to the model that it is about.
    pub extension: Extension,
    /// The number of clauses and lemmas that this property needs.
    pub size: usize,
    /// The clauses, as lines of text in the model's language.
    pub invariant: Vec<String>,
    /// The model's own invariants that the proof uses.
    pub stated: Option<StatedLemmas>,
}

/// The signs that a property holds vacuously. At least one list is nonempty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Vacuous {
    /// The size up to which all instances were explored. The lists say nothing about larger ones.
    pub size: usize,
    /// The states that the error condition mentions and no component enters, in ascending order.
    pub states: Vec<(TypeId, StateId)>,
    /// Interactions that never fire, ascending.
    pub interactions: Vec<(RuleId, InteractionId)>,
    /// Whether these are all interactions that the system has.
    pub all_interactions: bool,
}
