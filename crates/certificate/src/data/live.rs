//! The certificate of a live property.
//!
//! A fair run that violates the property ends, or has a *limit*: who stays where forever, which transitions
//! fire again and again, and a marking that recurs. Runs that end are excluded by a certificate of safety.
//! Limits are described from the leaves up, and none is left at the root. Only the document is here;
//! `docs/internals/certificates.md` says what is checked of it.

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
    /// What the proof assumes; nothing for `possible`.
    pub fairness: Option<Fairness>,
    /// Places that are never marked together.
    pub never: Vec<Together>,
    /// The proof of that, if there are any.
    pub never_proof: Option<Certificate>,
    /// The proof that no run ends in violation; none for `terminates`.
    pub ending: Option<Certificate>,
    /// How much is known of a limit.
    pub precision: Precision,
    /// Pre-places of transitions. The marking of a limit is one at which the last of these fires that goes on firing.
    pub preferred: Vec<Together>,
    /// In which order the parts of each rule are joined.
    pub cuts: Vec<Cut>,
    /// What invariants and rankings show of themselves.
    pub sets: Vec<Set>,
    /// What limits of subtrees show their context.
    pub configurations: Vec<Configuration>,
}

/// What tells a [`LivenessCertificate`] from a [`Certificate`]; any object can be read as this.
#[derive(Debug, Deserialize)]
pub struct Heading {
    /// There if the document is about a live property.
    pub live: Option<serde::de::IgnoredAny>,
}

/// Which runs count.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fairness {
    /// Transitions of component types with a word of their own.
    pub named: Vec<FairItem>,
    /// The word of a net transition that has none of these.
    pub otherwise: Word,
}

/// A transition of a component type, and its word.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FairItem {
    /// The transition.
    pub transition: Move,
    /// Its port; none if it is internal.
    pub port: Option<String>,
    /// Its word.
    pub word: Word,
}

/// How much a run owes a transition; the least first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Word {
    /// Not even progress.
    Unfair,
    /// Progress alone.
    None,
    /// Weak fairness.
    Weak,
    /// Strong fairness.
    Strong,
}

/// How much is known of a limit; each has all of those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Precision {
    /// Who stays where, and who moves how.
    Moves,
    /// A marking that recurs, which invariants can refute.
    Marking,
    /// Which states of several components recur together.
    Tuples,
}

/// Places of the components that some variables of one node are bound to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Together {
    /// The rule's label.
    pub rule: String,
    /// In the order of the rule's variables, each at most once.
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
    /// A borrowed parameter that no atom has, by its position from 0.
    Parameter(usize),
}

/// A kind of pieces of instances. Its *slots* are the components that the context may know.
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
    /// The first parts of a cut. The slots are those of their variables that are parameters, or belong to a
    /// later part, or to an interaction that has a variable which these parts lack; in the rule's order.
    Prefix {
        /// The rule's label.
        rule: String,
        /// How many: at least two, and not all.
        parts: usize,
    },
}

/// What an invariant or a ranking shows at a symbol.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Set {
    /// Where.
    pub at: Symbol,
    /// A kind of invariant, or [`RANK`].
    pub kind: String,
    /// Its part at each slot. A ranking has none where the context can't change the weight.
    pub slots: Vec<Option<ParameterSet>>,
    /// As [`PredicateSet::initial`](super::PredicateSet::initial); 0 for a ranking.
    pub initial: u64,
}

/// What the limit of a subtree shows its context.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Configuration {
    /// The predicate at the subtree's root.
    pub predicate: String,
    /// Per parameter.
    pub places: Vec<Slot>,
    /// Whether the component that waits in vain may be created here.
    pub waits: bool,
    /// 0 if nothing goes on firing here. Else the greatest 2p + e of what does: p is 2 + its position in
    /// `preferred`, or 1; e is 1 if the marking enables it, or none is followed.
    pub activity: u32,
    /// States of two or more moving parameters (by position) that are marked together again and again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub seen: Vec<Vec<(usize, String)>>,
    /// Those that, from some point on, never are.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub owed: Vec<Vec<(usize, String)>>,
    /// The sets and rankings that may still refute it.
    pub claims: Vec<Claim>,
}

/// What one component does in a limit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Slot {
    /// The component type.
    pub component: String,
    /// Whether it moves.
    pub motion: Motion,
    /// States that it visits again and again, as far as the subtree shows; only if it moves.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub visited: Vec<String>,
    /// States that it does not, at least; only if it moves.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub avoided: Vec<String>,
    /// From where to where else the subtree takes it again and again, at most.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub touched: Vec<(String, String)>,
    /// For `possible`: other states to which steps of the subtree lead it from the marking, at least, while the
    /// other parameters that are not closed end where they were.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ahead: Vec<String>,
}

/// Whether a component moves in a limit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Motion {
    /// It stays in this state forever.
    Stays(String),
    /// It moves forever; its state in the marking, if that is followed.
    Moves(Option<String>),
    /// No context has anything to do with it.
    Closed,
}

/// What a configuration claims of a set of its predicate: a position in [`LivenessCertificate::sets`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged, deny_unknown_fields)]
pub enum Claim {
    /// Of an invariant.
    Marked {
        /// The set.
        set: usize,
        /// As [`Refuting::marked`](super::Refuting::marked).
        marked: i64,
    },
    /// Of a ranking: nothing that goes on firing in the subtree raises it.
    Falls {
        /// The ranking.
        set: usize,
        /// Whether something lowers it.
        strict: bool,
    },
}
