//! The operations that only parameterized models have.

use std::ops::RangeInclusive;

use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{CheckResult, Detail, Failure, Model, Options, Picture, Unknown, Verdict};

/// A model of every size. The [`CheckResult`]s passed to these methods are results about this model.
///
/// Every method that returns a [`Failure`] fails if the request does not fit the model, or if a limit is reached.
pub trait Family {
    /// A model of some instances, with the same properties under the same ids. A `marking`, as in
    /// `Phil#1=eat, Fork#2=busy`, is a state of a single instance: simulation starts there, pictures show it, and
    /// the added error condition `marking` asks whether it is reachable.
    fn select(
        &self,
        which: &Selection,
        marking: Option<&str>,
        budget: &Budget,
    ) -> Result<Box<dyn Model>, Failure>;

    /// The sizes up to `max_size` that have an instance, in ascending order. It enumerates no instances.
    fn sizes(&self, max_size: usize, budget: &Budget) -> Result<Vec<usize>, Failure>;

    /// Counts the selected instances, and lists at most `limit` of them.
    fn instances(&self, which: &Selection, limit: usize, budget: &Budget) -> Result<Instances, Failure>;

    /// Completes a partial rewriting tree in the smallest way.
    fn grow(&self, partial: &Growth, budget: &Budget) -> Result<Grown, Failure>;

    /// The certificate of a proof, as the text of a file.
    fn certificate(&self, result: &CheckResult) -> Option<String>;

    /// Checks a certificate against the property of the model that it names.
    fn certify(&self, certificate: &SourceFile, budget: &Budget) -> Result<Certified, Failure>;

    /// Adds advice, and details that take long to compute, to a result that is not a proof.
    fn advise(&self, result: &mut CheckResult, options: &Options<'_>, budget: &Budget);

    /// Explains a proof, or the potential counterexample of an unknown result, in the instance `shown`.
    fn explain(
        &self,
        result: &CheckResult,
        shown: &Selection,
        with_pictures: bool,
        budget: &Budget,
    ) -> Result<Explanation, Failure>;

    /// Compares results for all sizes with the exhaustive exploration of all instances up to `max_size`.
    fn crosscheck(
        &self,
        results: &[CheckResult],
        max_size: usize,
        options: &Options<'_>,
        budget: &Budget,
    ) -> Crosscheck;
}

/// A set of instances. An operation that needs one instance takes the most balanced of the largest ones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Selection {
    /// A small instance that shows the structure of the model.
    #[default]
    Typical,
    /// All instances whose number of components is in the range.
    Sizes(RangeInclusive<usize>),
    /// One instance, by its position in the list of those of its size.
    Numbered {
        /// The number of components.
        size: usize,
        /// The position, from 1.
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
    /// The first instances.
    pub listed: Vec<Instance>,
    /// The limit that ended the enumeration, if one did.
    pub incomplete: Option<Unknown>,
}

/// The instances of one size.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct SizeCount {
    /// The number of components.
    pub size: usize,
    /// The number of instances, in decimal.
    pub instances: String,
    /// The total number of their states, in decimal, if they were explored.
    pub states: Option<String>,
    /// The number of their nets up to isomorphism, in decimal, if it was computed.
    pub nets: Option<String>,
}

/// An instance of a parameterized model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Instance {
    /// The rewriting tree, as accepted by `--tree`.
    pub instance: String,
    /// The number of components.
    pub size: usize,
    /// Its components and interactions.
    pub details: Vec<Detail>,
}

/// A node of a rewriting tree under construction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
pub struct Growth {
    /// The rule; absent while the node is open.
    pub rule: Option<String>,
    /// The subtrees.
    pub children: Vec<Growth>,
}

/// The result of [`Family::grow`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Grown {
    /// The partial tree, with the rules that apply at each node.
    pub root: GrownNode,
    /// Whether no node is open.
    pub is_complete: bool,
    /// The completed tree.
    pub instance: String,
    /// Its number of components.
    pub size: usize,
    /// The picture keys of the components that the completion adds.
    pub pending: Vec<String>,
}

/// A node of a partial rewriting tree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct GrownNode {
    /// The predicate to rewrite.
    pub predicate: String,
    /// The chosen rule; absent while the node is open.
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
    /// The rule as written.
    pub text: String,
    /// The number of subtrees.
    pub calls: usize,
}

/// The result of [`Family::certify`].
#[derive(Clone, Debug)]
pub enum Certified {
    /// The certificate proves this result.
    Accepted(Box<CheckResult>),
    /// It proves nothing, for this reason.
    Rejected(String),
}

/// The explanation of a result in terms of the model.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Explanation {
    /// The instance in which the invariants are spelled out.
    pub instance: Option<String>,
    /// Its number of components.
    pub size: Option<usize>,
    /// The invariants of the proof. They have the same order and meaning in every instance.
    pub invariants: Vec<Invariant>,
    /// The rest of the argument, one sentence each.
    pub remarks: Vec<String>,
    /// Pictures that the remarks refer to.
    pub pictures: Vec<Picture>,
}

/// A family of invariants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Invariant {
    /// The kind, as in `trap`.
    pub kind: String,
    /// The statement. It may have several lines.
    pub summary: String,
    /// The statements of similar families, whose members are included.
    pub alike: Vec<String>,
    /// The reason why it is inductive.
    pub because: String,
    /// Its first members in the instance.
    pub members: Vec<InvariantMember>,
}

/// One invariant of an instance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct InvariantMember {
    /// The local states that it counts, as in `Node#1 busy`.
    pub places: Vec<String>,
    /// The statement, as in `[Node#1 busy] + [Node#2 busy] = 1`. A bracket is 1 if the component is in that state.
    pub formula: String,
    /// The instance with these states highlighted.
    pub picture: Option<Picture>,
}

/// The result of [`Family::crosscheck`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Crosscheck {
    /// The sizes that were explored completely, in ascending order.
    pub sizes: Vec<SizeCount>,
    /// One comparison for each result.
    pub comparisons: Vec<Comparison>,
    /// The limit that ended the exploration, if one did.
    pub incomplete: Option<Unknown>,
}

/// A verdict for all sizes, compared with exploration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Comparison {
    /// The property's name.
    pub property: String,
    /// The verdict for all sizes.
    pub verdict: Verdict,
    /// The verdict of exploration for each explored size; absent for a size without instances.
    pub by_size: Vec<Option<Verdict>>,
    /// Whether they are consistent. If not, this is a bug.
    pub agrees: bool,
    /// The outcome as a phrase.
    pub text: String,
}
