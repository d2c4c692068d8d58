//! The format of a proof by induction: lemmas, and a refutation of each of their obligations.
//!
//! Names are positions. In a formula, each binder binds the next position. Fields and literals are written as in a
//! [cube](super::clauses::Cube). `docs/internals/induction.md` gives the rules and the soundness argument.

use serde::{Deserialize, Serialize};

use super::Certificate;

/// Lemmas that are inductive together, given the clauses, and that exclude the error.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Induction {
    /// The threshold variables that the lemmas and the splits name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub thresholds: Vec<Threshold>,
    /// The lemmas.
    pub lemmas: Vec<Lemma>,
    /// A refutation of each case of the error.
    #[serde(default)]
    pub error: Vec<Refutation>,
}

/// A derived Boolean, which says `scale * (weighted sum of the counts) + coefficients · unknowns + constant >= 0`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Threshold {
    /// The name.
    pub name: String,
    /// The types of the arguments.
    pub anchors: Vec<String>,
    /// The type of the counted components.
    pub over: String,
    /// Each weight with its condition, which is about the arguments and then the counted component.
    pub counts: Vec<(i64, Formula)>,
    /// The factor of the counts.
    pub scale: i64,
    /// The factor of each parameter, and then of the size of each component type.
    pub coefficients: Vec<i64>,
    /// The constant.
    pub constant: i64,
}

/// A formula in negation normal form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Formula {
    /// A conjunction.
    And(Vec<Formula>),
    /// A disjunction.
    Or(Vec<Formula>),
    /// A literal.
    Test(Vec<String>),
    /// Two names, and whether they are equal.
    Same(usize, usize, bool),
    /// This reference has a target, which satisfies the body.
    Target(String, Box<Formula>),
    /// Some element of this type satisfies the body.
    Exists(String, Box<Formula>),
    /// Every element of this type satisfies the body.
    Forall(String, Box<Formula>),
}

/// A formula that holds in every reachable state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lemma {
    /// The formula.
    pub formula: Formula,
    /// The refutation of an initial state that violates it.
    #[serde(default)]
    pub start: Refutation,
    /// A refutation for each step that changes one of its fields, in the order of the steps.
    #[serde(default)]
    pub steps: Vec<Refutation>,
    /// The refutation of a state that violates it, but satisfies the earlier lemmas. It replaces `start` and `steps`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub derivation: Option<Refutation>,
}

/// Inferences whose results contradict an obligation.
///
/// *Quantifiers* are numbered in the order in which they appear outside other quantifiers: in the obligation, and then
/// in each result. A `target` counts as one. *Constants* are the step's parameters, and then the witnesses.
pub type Refutation = Vec<Inference>;

/// A step of a [`Refutation`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "snake_case")]
pub enum Inference {
    /// Assumes the part of the initial condition that no step changes.
    Axiom,
    /// Assumes the background axiom at this position.
    #[serde(rename = "law")]
    Background(usize),
    /// Assumes the clause at this position.
    Clause(usize),
    /// Assumes the lemma at this position.
    Lemma(usize),
    /// Applies a `forall` or a `target` to a constant.
    Instance(usize, usize),
    /// Names the element of an `exists` or a `target` by a new constant.
    #[serde(rename = "witness")]
    Skolemize(usize),
    /// If all bounds hold, then some component has a combined weight greater than `above`.
    Split {
        /// The type of the component.
        over: String,
        /// The bounds.
        bounds: Vec<Bound>,
        /// The weight that is exceeded.
        above: i32,
    },
    /// If a set of components is not empty, and a relation is irreflexive and transitive on it, it has a minimal member.
    Least {
        /// The type of the components.
        over: String,
        /// The condition that the name 0 is a member.
        set: Formula,
        /// The condition that the name 0 precedes the name 1.
        order: Formula,
    },
    /// Ends the refutation by an induction along links.
    Links(Box<Links>),
}

/// A proof that no instance satisfies an abstraction of the obligation, the axiom, and the clauses and the lemmas that have
/// been assumed. `docs/internals/links.md` defines the abstraction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Links {
    /// The pivots, at most one of each type.
    pub pivots: Vec<Pivot>,
    /// The link that defines parents, and whether the parent is its first argument.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent: Option<(String, bool)>,
    /// The proof, about the skeleton of the model.
    pub certificate: Certificate,
}

/// An element with which the others of its type are compared.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Pivot {
    /// The element of this type that the outer `exists` or `target` with this number binds.
    Witness(String, usize),
    /// The value of this variable in the first component that has one, or the value of a shared variable.
    First(String),
    /// The least value of this variable.
    Least(String),
    /// The greatest value of this variable.
    Greatest(String),
}

/// A lower bound on a total weight. The weights are negated if the Boolean is false.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Bound {
    /// A threshold variable at some constants has this value before the step.
    Before(String, bool),
    /// It has this value after the step.
    After(String, bool),
    /// Exactly one component equals this constant.
    Singleton(usize, bool),
}
