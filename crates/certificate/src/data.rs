//! The certificate document. All references are by name, so that a person can read it.
//!
//! **Meaning.** A *set* θ of places of an instance is described from the leaves of the rewriting
//! tree upwards: [`Part`]s say which states of each instantiated component may be in θ, a
//! [`PredicateSet`] what of θ shows at the parameters of a predicate. A [`Configuration`] is what a
//! marking of a subtree shows its context: the places of the parameters, the [`ErrorState`], and for
//! some sets how many of their places the subtree marks. The claim: for every rewriting tree of a
//! predicate and every marking of it whose error can still come true, some configuration of the
//! predicate has its places and its error state, and each of its `refuting` entries is a set of that
//! tree with that count (unless a dropped transition is enabled, which never happens). At the root, every
//! configuration whose error is true has an entry that refutes: so no marking that is in all invariants is
//! an error. Parts and sets claim nothing; configurations do. `docs/internals/certificates.md` has an example, what
//! the checker verifies, and why that proves the claim.

pub mod live;
pub mod pairs;
pub mod terms;

use serde::{Deserialize, Serialize};

/// The version of the document described here.
pub const VERSION: u32 = 2;

/// Among the [`Values`] of a linear sum: a change of any size.
pub const UNBOUNDED: i16 = 1000;

/// As the state of a [`Place`]: any state of the component type that no pattern of the error names.
pub const UNOBSERVED: &str = "*";

/// A certificate: the system never reaches the error, in any instance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Certificate {
    /// Always `paramcheck-certificate`.
    pub format: String,
    /// [`VERSION`], or an earlier one.
    pub version: u32,
    /// The system's name.
    pub system: String,
    /// The error's name.
    pub error: String,
    /// Its definition, printed, with the names of other errors replaced by what they mean
    /// (`deadlock`, `#Node.busy >= 2`, `pattern forbidden`).
    pub formula: String,
    /// Interactions that never fire, each proved with those before it already dropped.
    pub dropped: Vec<DroppedInteraction>,
    /// Views that no reachable marking has, proved with all these interactions dropped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pairs: Option<pairs::Pairs>,
    /// The proof for the error itself, the dropped interactions gone, for markings without exclusive views.
    /// Empty in a proof by cases.
    pub proof: Proof,
    /// The cases of the error, if it is proved by cases. Then `pairs` and `proof` are empty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cases: Vec<Case>,
}

impl Certificate {
    /// All its tables of exclusive views, in the order in which they are proved.
    pub fn tables(&self) -> impl Iterator<Item = &pairs::Pairs> {
        let of_cases = self.cases.iter().filter_map(|case| case.pairs.as_ref());
        self.dropped.iter().filter_map(|dropped| dropped.pairs.as_ref()).chain(&self.pairs).chain(of_cases)
    }

    /// All its proofs: those of the dropped interactions, then that of the error or those of its cases.
    pub fn proofs(&self) -> impl Iterator<Item = &Proof> {
        self.dropped.iter().map(|dropped| &dropped.proof).chain(self.error_proofs().map(|(proof, _)| proof))
    }

    /// The proof of the error, or those of its cases, each with the number of dropped interactions that it assumes.
    pub fn error_proofs(&self) -> impl Iterator<Item = (&Proof, usize)> {
        let whole = self.cases.is_empty().then_some((&self.proof, self.dropped.len()));
        whole.into_iter().chain(self.cases.iter().map(|case| (&case.proof, case.dropped)))
    }
}

/// One disjunct of an error, with the proof that it is unreachable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// The disjunct, printed like [`Certificate::formula`].
    pub formula: String,
    /// The number of dropped interactions that `pairs` and `proof` assume, counted from the first.
    pub dropped: usize,
    /// A new table of views that no reachable marking has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pairs: Option<pairs::Pairs>,
    /// The views that `proof` uses: positions in this case's table, or else in that of the last case with one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub views: Vec<usize>,
    /// The proof. Its error states are those of the disjunct.
    pub proof: Proof,
}

/// One interaction of a rule, in one combination of component types and transitions: in no instance
/// are all its pre-places ever marked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DroppedInteraction {
    /// The rule's label, as in `Chain.2`.
    pub rule: String,
    /// The interaction's position in the rule, from 0.
    pub interaction: usize,
    /// The transition of each named participant, in the order of the interaction.
    pub combination: Vec<Move>,
    /// The transition of each `some`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub picked: Vec<Move>,
    /// In place of both: whatever the others do, somebody whom an `all` covers does this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub choice: Option<DroppedChoice>,
    /// A new table: views that no reachable marking has, proved with the interactions before this one dropped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pairs: Option<pairs::Pairs>,
    /// The views that its proof uses: positions in its own table, or else in the last one before it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub views: Vec<usize>,
    /// The proof that its pre-places are never all marked: one pattern, `patterns == [true]` where it
    /// occurred.
    pub proof: Proof,
}

/// One transition on the menu of an `all`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DroppedChoice {
    /// The position of the `all` among the quantified participants, from 0.
    pub quantified: usize,
    /// The transition.
    pub transition: Move,
}

/// What the components of a subtree can contribute to choices of collectives. Terms that are not listed have no value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Values {
    /// Which choices, if not the steps of the system.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub of: Option<Choices>,
    /// The quantified participants, as in `some(1) answer` (with its bit) or `all rest left within Cluster`.
    pub terms: Vec<String>,
    /// The borrowed parameters that a pending collective names, by position.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub named: Vec<usize>,
    /// Each begins with the bits of the `some` that are picked. Then, of a set, the places taken and given, or the
    /// change for kinds that compare with the initial marking; of a marking, 1 if anybody takes part.
    pub values: Vec<Vec<i64>>,
}

/// Choices that a proof follows for a reason of their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Choices {
    /// Those that it shows never to fire.
    Suspect,
    /// Those that earlier proofs have dropped.
    Dropped,
}

/// A transition of a component type.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Move {
    /// The component type.
    pub component: String,
    /// The state left.
    pub from: String,
    /// The state entered.
    pub to: String,
}

/// A closed set of configurations with the sets that refute their errors.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Proof {
    /// What the sets contain of components that rules instantiate, and of borrowed parameters that a
    /// rule passes to no predicate.
    pub parts: Vec<Part>,
    /// What the sets show at the parameters of predicates.
    pub sets: Vec<PredicateSet>,
    /// The terms of structural formulas that error states name, and their parts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub terms: Vec<terms::Term>,
    /// What markings show their context.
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

/// What a set of some kind shows at the parameters of a predicate.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PredicateSet {
    /// The predicate.
    pub predicate: String,
    /// The invariant kind.
    pub kind: String,
    /// Per parameter, the component type and those of its states that are in the set.
    pub parameters: Vec<ParameterSet>,
    /// How many of the set's places the components instantiated below mark initially, saturated:
    /// at c for `at-least:c` (`trap`: 1), at c + 1 for `exactly:c` and `at-most:c`; always 0 for
    /// `parity`, `linear:b` and `modulo:m`.
    pub initial: u64,
    /// At most what the components at no parameter do to the set in a collective elsewhere.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub interior: Vec<Values>,
    /// At most what the collectives below, whose regions go on, do to it so far.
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

/// What a marking of a subtree shows its context.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Configuration {
    /// The predicate at the subtree's root.
    pub predicate: String,
    /// Per parameter, the component type and its current state.
    pub places: Vec<Place>,
    /// What the error needs to know.
    pub error: ErrorState,
    /// Pieces of used views that the marking has, at least.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub seen: Vec<pairs::Piece>,
    /// Sets that may still refute the marking; the fewer, the easier the configuration follows, and the
    /// less it is worth. An entry whose counts rule out a refutation forever (a marked trap; a mutex that
    /// starts with two places) claims nothing and is ignored.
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

/// What an error formula needs to know of a subtree's marking.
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
    /// How the components at no parameter are ready for a collective elsewhere.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub interior: Vec<Values>,
    /// The collectives below, whose regions go on, that are enabled so far.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending: Vec<Values>,
}

/// A set, and how many of its places the subtree marks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Refuting {
    /// The set: a position in [`Proof::sets`], of the configuration's predicate.
    pub set: usize,
    /// How many of the set's places the components instantiated below mark, saturated as
    /// [`PredicateSet::initial`]; for `parity`, the sum of marked and initially marked places modulo 2. For
    /// weighted kinds how much more the marked places weigh than the initially marked ones: modulo m for
    /// `modulo:m`, at least that much for `linear:b`.
    pub marked: i64,
}
