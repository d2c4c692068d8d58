//! The operations that only parameterized models have.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{CheckResult, Detail, Failure, Model, Options, Picture, Unknown, Verdict};

/// A parameterized model, viewed as the family of its instances. Every [`CheckResult`] passed to a method
/// must be a result for this model.
///
/// A method returns a [`Failure`] if the request is invalid for the model or a limit is reached.
pub trait Family {
    /// Restricts the model to some instances. The properties and their ids stay the same.
    ///
    /// `marking` is a state of a single instance, such as `Phil#1=eat, Fork#2=busy`. Simulation starts in
    /// that state, pictures show it, and an added error condition named `marking` checks whether it is
    /// reachable.
    fn select(
        &self,
        which: &Selection,
        marking: Option<&str>,
        budget: &Budget,
    ) -> Result<Box<dyn Model>, Failure>;

    /// Returns the sizes up to `max_size` that have an instance, in ascending order, without enumerating
    /// instances.
    fn sizes(&self, max_size: usize, budget: &Budget) -> Result<Vec<usize>, Failure>;

    /// Counts the selected instances, and lists at most `limit` of them.
    fn instances(&self, which: &Selection, limit: usize, budget: &Budget) -> Result<Instances, Failure>;

    /// Extends a partial rewriting tree to a smallest complete tree.
    fn grow(&self, partial: &Growth, budget: &Budget) -> Result<Grown, Failure>;

    /// Returns the certificate of a proof in its file format, if the result has one.
    fn certificate(&self, result: &CheckResult) -> Option<String>;

    /// Checks a certificate against this model. The certificate names the property that it proves.
    fn certify(&self, certificate: &SourceFile, budget: &Budget) -> Result<Certified, Failure>;

    /// Adds advice, and details that are expensive to compute, to a violated or unknown result.
    fn advise(&self, result: &mut CheckResult, options: &Options<'_>, budget: &Budget);

    /// Explains a proof, or the potential counterexample of an unknown result, in the instance `shown`.
    fn explain(
        &self,
        result: &CheckResult,
        shown: &Selection,
        with_pictures: bool,
        budget: &Budget,
    ) -> Result<Explanation, Failure>;

    /// Compares results for all sizes with an exhaustive exploration of each instance of up to `max_size`
    /// components.
    fn crosscheck(
        &self,
        results: &[CheckResult],
        max_size: usize,
        options: &Options<'_>,
        budget: &Budget,
    ) -> Crosscheck;
}

/// A set of instances. An operation that needs a single instance uses the most balanced instance of the
/// largest size.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Selection {
    /// A small instance that shows the structure of the model.
    #[default]
    Typical,
    /// All instances whose number of components is in the range.
    Sizes(RangeInclusive<usize>),
    /// All instances with these numbers of components, by type. They must determine the numbers of the other types.
    PerType(BTreeMap<String, usize>),
    /// One instance, identified by its position among the instances of its size.
    Numbered {
        /// The number of components.
        size: usize,
        /// The position, starting at 1.
        number: usize,
    },
    /// The instance with this rewriting tree, as in `Ring.1(Chain.2(Chain.1))`.
    Tree(String),
}

/// The result of [`Family::instances`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Instances {
    /// The number of instances of each size, in ascending order of size.
    pub counts: Vec<SizeCount>,
    /// The first instances, up to the requested limit.
    pub listed: Vec<Instance>,
    /// The limit that stopped the enumeration, if any.
    pub incomplete: Option<Unknown>,
}

/// Statistics for the instances of one size.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct SizeCount {
    /// The number of components.
    pub size: usize,
    /// The number of instances, as a decimal string.
    pub instances: String,
    /// The total number of states of these instances, as a decimal string, if they were explored.
    pub states: Option<String>,
}

/// An instance of a parameterized model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Instance {
    /// The rewriting tree, as accepted by `--tree`.
    pub instance: String,
    /// The number of components.
    pub size: usize,
    /// Descriptions of the instance's components and interactions.
    pub details: Vec<Detail>,
}

/// A node of a partial rewriting tree, as given in a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
pub struct Growth {
    /// The name of the chosen rule; absent if no rule has been chosen yet.
    pub rule: Option<String>,
    /// The subtrees.
    pub children: Vec<Growth>,
}

/// A partial rewriting tree together with its smallest completion.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Grown {
    /// The partial tree, with the rules that apply at each node.
    pub root: GrownNode,
    /// Whether every node of the partial tree has a rule.
    pub is_complete: bool,
    /// The completed tree, as accepted by `--tree`.
    pub instance: String,
    /// The number of components of the completed instance.
    pub size: usize,
    /// The picture keys of the components that the completion adds.
    pub pending: Vec<String>,
}

/// A node of a partial rewriting tree, with the rules that apply to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct GrownNode {
    /// The predicate to rewrite.
    pub predicate: String,
    /// The name of the chosen rule; absent if no rule has been chosen yet.
    pub rule: Option<String>,
    /// The rules of the predicate.
    pub rules: Vec<OfferedRule>,
    /// The subtrees.
    pub children: Vec<GrownNode>,
    /// The picture keys of the components that the node creates.
    pub keys: Vec<String>,
}

/// A rewriting rule that applies at a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct OfferedRule {
    /// The name, as in `Chain.2`.
    pub name: String,
    /// The source text of the rule.
    pub text: String,
    /// The number of subtrees that the rule requires.
    pub calls: usize,
}

/// The result of [`Family::certify`].
#[derive(Clone, Debug)]
pub enum Certified {
    /// The certificate is valid and proves this result.
    Accepted(Box<CheckResult>),
    /// The certificate is invalid, for this reason.
    Rejected(String),
}

/// The explanation of a result in terms of the model.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Explanation {
    /// The instance used to illustrate the invariants.
    pub instance: Option<String>,
    /// The number of components of that instance.
    pub size: Option<usize>,
    /// The invariants of the proof. Their order and meaning are the same in every instance.
    pub invariants: Vec<Invariant>,
    /// The rest of the argument, one sentence per entry.
    pub remarks: Vec<String>,
    /// Pictures that the remarks refer to.
    pub pictures: Vec<Picture>,
}

/// A family of invariants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Invariant {
    /// The kind of invariant, such as `trap`.
    pub kind: String,
    /// The statement of the invariant. It may have several lines.
    pub summary: String,
    /// The statements of similar families that have been merged into this one.
    pub similar: Vec<String>,
    /// The reason why the invariant is inductive.
    pub because: String,
    /// The first members of the family in the example instance.
    pub members: Vec<InvariantMember>,
}

/// One invariant of an instance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct InvariantMember {
    /// The local states that the invariant counts, such as `Node#1 busy`.
    pub places: Vec<String>,
    /// The formula, such as `[Node#1 busy] + [Node#2 busy] = 1`. A bracketed term is 1 if the component is in
    /// that state, and 0 otherwise.
    pub formula: String,
    /// The instance with these states highlighted.
    pub picture: Option<Picture>,
}

/// A comparison of verdicts for all sizes with the exhaustive exploration of small instances.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Crosscheck {
    /// The sizes that were explored completely, in ascending order.
    pub sizes: Vec<SizeCount>,
    /// One comparison for each result.
    pub comparisons: Vec<Comparison>,
    /// The validation of the translations; absent if a limit stopped it, or the model has no translation.
    pub validation: Option<Validation>,
    /// The limit that stopped the exploration, if any.
    pub incomplete: Option<Unknown>,
}

/// A comparison of the translations that proofs trust with the reference semantics, state by state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Validation {
    /// Whether they agree in all compared states. A mismatch is a bug in paramcheck.
    pub agrees: bool,
    /// The extent of the comparison, or the mismatch with its state.
    pub text: String,
}

/// A comparison of one verdict for all sizes with exhaustive exploration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Comparison {
    /// The property's name.
    pub property: String,
    /// The verdict for all sizes.
    pub verdict: Verdict,
    /// The verdict of the exploration for each explored size; absent for a size without instances.
    pub by_size: Vec<Option<Verdict>>,
    /// Whether the verdicts are consistent. An inconsistency is a bug in paramcheck.
    pub agrees: bool,
    /// The outcome of the comparison, as a phrase.
    pub text: String,
}
