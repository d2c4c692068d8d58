//! The certificate format. All references are by name, so that a person can read a certificate.
//!
//! A *set* θ of places of an instance is described bottom-up along the rewriting tree. [`Part`]s list the
//! states of each instantiated component that may be in θ, and a [`PredicateSet`] is the projection of θ to
//! the parameters of a predicate. A [`Configuration`] summarizes a marking of a subtree for its context: the
//! places of the parameters, the [`ErrorState`], and the number of marked places of some sets.
//!
//! Only configurations make claims. Take any rewriting tree of a predicate, and any marking of it in which
//! the error can still become true. The certificate claims that some
//! configuration of the predicate has the same places and error state, and that each of its `refuting`
//! entries is a set of that tree with that count.
//!
//! At the root, every configuration that satisfies the error has an entry that refutes it. Hence no marking
//! that satisfies all invariants is an error. `docs/internals/certificates.md` gives an example, the checked
//! conditions and the soundness argument.

pub mod clauses;
pub mod document;
pub mod induction;
pub mod live;
pub mod ranking;
pub mod terms;

use serde::{Deserialize, Serialize};

/// Among the [`Values`] of a linear sum: a change of any size.
pub const UNBOUNDED: i16 = 1000;

/// As the state of a [`Place`]: any state of the component type that no pattern of the error names.
pub const UNOBSERVED: &str = "*";

/// A certificate: the system never reaches the error, in any instance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Certificate {
    /// The system's name.
    pub system: String,
    /// The error's name.
    pub error: String,
    /// The error's printed definition, with references to other errors expanded (`deadlock`,
    /// `#Node.busy >= 2`, `pattern forbidden`).
    pub formula: String,
    /// The proof of the error. Empty in a proof by cases.
    pub proof: Proof,
    /// The cases of the error, if it is proved by cases. Then `proof` is empty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cases: Vec<Case>,
}

impl Certificate {
    /// The proof of the error, or those of its cases.
    pub fn proofs(&self) -> impl Iterator<Item = &Proof> {
        let whole = self.cases.is_empty().then_some(&self.proof);
        whole.into_iter().chain(self.cases.iter().map(|case| &case.proof))
    }
}

/// One disjunct of an error, with the proof that it is unreachable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// The disjunct, printed like [`Certificate::formula`].
    pub formula: String,
    /// The proof. Its error states are those of the disjunct.
    pub proof: Proof,
}

/// The possible contributions of a subtree's components to the choices of quantified interactions. Unlisted
/// terms have no value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Values {
    /// The quantified participants, as in `some(1) answer` (with its bit) or `all rest left within Cluster`.
    pub terms: Vec<String>,
    /// The borrowed parameters that a pending quantified interaction names, by position.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub named: Vec<usize>,
    /// The values. Each starts with the bits of the picked `some` participants. For a set, the numbers of
    /// places consumed and produced follow, or the change for kinds that compare with the initial marking.
    /// For a marking, 1 follows if any component takes part, and 0 otherwise.
    pub values: Vec<Vec<i64>>,
}

/// A closed set of configurations with the sets that refute their errors.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Proof {
    /// The parts of the sets at components that rules instantiate, and at borrowed parameters that a rule
    /// passes to no predicate.
    pub parts: Vec<Part>,
    /// The projections of the sets to the parameters of predicates.
    pub sets: Vec<PredicateSet>,
    /// The terms of structural formulas that error states name, and their parts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub terms: Vec<terms::Term>,
    /// The summaries of the markings of subtrees.
    pub configurations: Vec<Configuration>,
}

/// In rule `rule`, a set of kind `kind` may contain exactly `states` of the component bound to
/// `variable` when that is a `component`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Part {
    /// The rule's label.
    pub rule: String,
    /// The variable.
    pub variable: String,
    /// The invariant kind, as in `trap` or `exactly:2`.
    pub kind: String,
    /// The component type.
    pub component: String,
    /// The states in the set, ascending in the order of the component type.
    pub states: Vec<String>,
    /// The weight of each of the states; given for weighted kinds only.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub weights: Option<Vec<i64>>,
}

/// The projection of a set to the parameters of a predicate.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PredicateSet {
    /// The predicate.
    pub predicate: String,
    /// The invariant kind.
    pub kind: String,
    /// Per parameter, the component type and those of its states that are in the set.
    pub parameters: Vec<ParameterSet>,
    /// The number of the set's places that the subtree's components mark initially. It saturates at c for
    /// `at-least:c` (1 for `trap`), and at c + 1 for `exactly:c` and `at-most:c`. It is always 0 for
    /// `parity`, `linear:b` and `modulo:m`.
    pub initial: u64,
    /// An upper bound on the effect of the non-parameter components on the set, in a quantified interaction
    /// outside the subtree.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub interior: Vec<Values>,
    /// An upper bound on the effect so far of the subtree's quantified interactions whose regions extend
    /// beyond it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending: Vec<Values>,
}

/// The part of a set that belongs to one parameter.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ParameterSet {
    /// The component type.
    pub component: String,
    /// The states in the set, ascending.
    pub states: Vec<String>,
    /// The weight of each of the states; given for weighted kinds only.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub weights: Option<Vec<i64>>,
}

/// The summary of a subtree's marking, as seen by its context.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Configuration {
    /// The predicate at the subtree's root.
    pub predicate: String,
    /// Per parameter, the component type and its current state.
    pub places: Vec<Place>,
    /// The information needed to evaluate the error.
    pub error: ErrorState,
    /// Sets that may still refute the marking. A configuration with fewer sets is easier to justify but less
    /// useful. An entry whose counts rule out any refutation (a marked trap, or a mutex that starts with two
    /// places) claims nothing and is ignored.
    pub refuting: Vec<Refuting>,
}

/// A component type and a state of it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Place {
    /// The component type.
    pub component: String,
    /// The state, or [`UNOBSERVED`].
    pub state: String,
}

/// The information about a subtree's marking that is needed to evaluate an error formula.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ErrorState {
    /// Some transition of the subtree is enabled (an interaction of one of its rules, or an internal
    /// transition of a component instantiated in it). Always false where the formula does not
    /// mention `deadlock`.
    pub live: bool,
    /// Some component instantiated in the subtree is in a state that is not final. Always false where
    /// the formula does not mention `deadlock`.
    pub unfinished: bool,
    /// Per group of patterns in the formula, in the order of first occurrence from left to right:
    /// whether one has occurred in the subtree.
    pub patterns: Vec<bool>,
    /// Per different sum in the formula, in the order of first occurrence from left to right: its value for
    /// the components instantiated in the subtree, saturated above the largest number it is compared with.
    pub counts: Vec<u64>,
    /// Per different structural formula, in the same order: a position in [`Proof::terms`]. The marking's own
    /// term is at most that one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub terms: Vec<usize>,
    /// The readiness of the non-parameter components for a quantified interaction outside the subtree.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub interior: Vec<Values>,
    /// The subtree's quantified interactions that are enabled so far and whose regions extend beyond it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending: Vec<Values>,
}

/// A set, with the number of its places that the subtree marks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Refuting {
    /// The set: a position in [`Proof::sets`], of the configuration's predicate.
    pub set: usize,
    /// The number of the set's places that the subtree's components mark, saturated like
    /// [`PredicateSet::initial`]. For `parity`, it is the sum of the marked and the initially marked places,
    /// modulo 2. For weighted kinds, it is the marked weight minus the initial weight: modulo m for
    /// `modulo:m`, and a lower bound for `linear:b`.
    pub marked: i64,
}
