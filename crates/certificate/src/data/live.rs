//! The certificate format for liveness properties.
//!
//! A fair run that violates the property is either finite or has a *limit*. A limit records the components
//! that stay in one state forever, the transitions that fire infinitely often, and a recurring marking. A
//! safety certificate excludes the finite runs. Limits are described bottom-up, and none remains at the root.
//! `docs/internals/certificates.md` lists the checked conditions.

use serde::{Deserialize, Serialize};

use super::{Certificate, Move, ParameterSet};

/// The `kind` of a ranking.
pub const RANK: &str = "rank";

/// A certificate: every instance has the property under this fairness.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LivenessCertificate {
    /// Always `paramcheck-certificate`.
    pub format: String,
    /// [`VERSION`](super::VERSION).
    pub version: u32,
    /// The system's name.
    pub system: String,
    /// The property's name.
    pub live: String,
    /// Its definition, printed.
    pub property: String,
    /// The fairness that the proof assumes; `None` for `possible`.
    pub fairness: Option<Fairness>,
    /// Places that are never marked together.
    pub never: Vec<Together>,
    /// The proof of `never`, unless that list is empty.
    pub never_proof: Option<Certificate>,
    /// The proof that no run ends in violation; none for `terminates`.
    pub ending: Option<Certificate>,
    /// The level of detail of limits.
    pub precision: Precision,
    /// Pre-places of transitions. The marking of a limit enables the last of these transitions that fires
    /// infinitely often.
    pub preferred: Vec<Together>,
    /// The order in which the parts of each rule are joined.
    pub cuts: Vec<Cut>,
    /// The projections of invariants and rankings.
    pub sets: Vec<Set>,
    /// The summaries of the limits of subtrees.
    pub configurations: Vec<Configuration>,
}

/// The field that distinguishes a [`LivenessCertificate`] from a [`Certificate`]. Any JSON object
/// deserializes to this type.
#[derive(Debug, Deserialize)]
pub struct Heading {
    /// Present if the certificate is for a liveness property.
    pub live: Option<serde::de::IgnoredAny>,
    /// Present if the certificate is a proof by clauses.
    pub clauses: Option<serde::de::IgnoredAny>,
}

/// A fairness assumption.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fairness {
    /// Transitions of component types that have an explicit fairness level.
    pub named: Vec<FairItem>,
    /// The level of a net transition that involves none of the `named` transitions.
    pub otherwise: Word,
}

/// A transition of a component type, with its fairness level.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FairItem {
    /// The transition.
    pub transition: Move,
    /// Its port; none if it is internal.
    pub port: Option<String>,
    /// Its fairness level.
    pub word: Word,
}

/// The fairness level of a transition, from weakest to strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Word {
    /// No fairness, and not even progress.
    Unfair,
    /// Progress alone.
    None,
    /// Weak fairness.
    Weak,
    /// Strong fairness.
    Strong,
}

/// The level of detail of a limit. Each level includes the previous ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Precision {
    /// The states of the components that stay, and the edges of those that move.
    Moves,
    /// A marking that recurs, which invariants can refute.
    Marking,
    /// The states of several components that recur together.
    Tuples,
}

/// Places of the components that some variables of one node are bound to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Together {
    /// The rule's label.
    pub rule: String,
    /// The places, in the order of the rule's variables. Each variable occurs at most once.
    pub places: Vec<BoundPlace>,
}

/// A variable of a rule, the type of its component, and a state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BoundPlace {
    /// The variable.
    pub variable: String,
    /// The component type.
    pub component: String,
    /// The state.
    pub state: String,
}

/// The order in which the parts of a rule are joined, one after the other. Any order is sound.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Cut {
    /// The rule's label.
    pub rule: String,
    /// Each part once.
    pub order: Vec<RulePart>,
}

/// A part of a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RulePart {
    /// An atom, by its position from 0.
    Atom(usize),
    /// A borrowed parameter that occurs in no atom, by its position from 0.
    Parameter(usize),
}

/// A nonterminal of the cut grammar, which denotes a class of pieces of instances. Its *slots* are the
/// components that the context may refer to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Symbol {
    /// The subtrees of a predicate; the slots are its parameters.
    Predicate(String),
    /// The component of an instance atom, or of a borrowed parameter that no atom has; one slot.
    Leaf {
        /// The rule's label.
        rule: String,
        /// The variable.
        variable: String,
    },
    /// The first parts of a cut. The slots are the variables of these parts that are parameters, occur in a
    /// later part, or occur in an interaction with a variable outside these parts. They are in the rule's
    /// order.
    Prefix {
        /// The rule's label.
        rule: String,
        /// The number of parts: at least two, and not all.
        parts: usize,
    },
}

/// The projection of an invariant or a ranking to a symbol.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Set {
    /// The symbol.
    pub at: Symbol,
    /// A kind of invariant, or [`RANK`].
    pub kind: String,
    /// Its part at each slot. A ranking has no part where the context cannot change the weight.
    pub slots: Vec<Option<ParameterSet>>,
    /// As [`PredicateSet::initial`](super::PredicateSet::initial); 0 for a ranking.
    pub initial: u64,
}

/// The summary of a subtree's limit, as seen by its context.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Configuration {
    /// The predicate at the subtree's root.
    pub predicate: String,
    /// One slot per parameter.
    pub places: Vec<Slot>,
    /// Whether the starving component may be created in the subtree.
    pub waits: bool,
    /// 0 if no transition of the subtree fires infinitely often. Otherwise, the maximum of 2p + e over those
    /// that do: p is 2 plus the position in `preferred`, or 1 if the transition is not listed; e is 1 if the
    /// marking enables the transition or no marking is tracked.
    pub activity: u32,
    /// States of two or more moving parameters (by position) that are marked together infinitely often.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub seen: Vec<Vec<(usize, String)>>,
    /// Tuples of states that, from some point on, are never marked together.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub owed: Vec<Vec<(usize, String)>>,
    /// The sets and rankings that may still refute it.
    pub claims: Vec<Claim>,
}

/// The behavior of one component in a limit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Slot {
    /// The component type.
    pub component: String,
    /// Whether it moves.
    pub motion: Motion,
    /// A subset of the states that it visits infinitely often. Empty unless it moves.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub visited: Vec<String>,
    /// A subset of the states that it visits only finitely often. Empty unless it moves.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub avoided: Vec<String>,
    /// A superset of the edges (source, target) that the subtree makes it take infinitely often.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub touched: Vec<(String, String)>,
    /// For `possible`: a subset of the other states that steps of the subtree can take it to from the
    /// marking, while the other non-closed parameters end in their original states.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ahead: Vec<String>,
}

/// Whether a component moves in a limit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Motion {
    /// It stays in this state forever.
    Stays(String),
    /// It moves forever. The payload is its state in the marking, if the marking is tracked.
    Moves(Option<String>),
    /// No context can affect it.
    Closed,
}

/// A configuration's claim about a set of its predicate. `set` is a position in
/// [`LivenessCertificate::sets`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged, deny_unknown_fields)]
pub enum Claim {
    /// A claim about an invariant.
    Marked {
        /// The set.
        set: usize,
        /// As [`Refuting::marked`](super::Refuting::marked).
        marked: i64,
    },
    /// A claim about a ranking: no transition that fires infinitely often in the subtree increases it.
    Falls {
        /// The ranking.
        set: usize,
        /// Whether some such transition decreases it.
        strict: bool,
    },
}
