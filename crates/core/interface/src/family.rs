//! The operations that only parameterized models have.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use paramcheck_base::limits::Budget;
use paramcheck_text::source::SourceFile;
use serde::Serialize;

use crate::{CheckResult, Detail, Extent, Failure, Model, Options, Picture, Unknown, Verdict};

/// A parameterized model, viewed as the family of its instances. Every [`CheckResult`] passed to a method
/// must be a result for this model.
///
/// A method returns a [`Failure`] if the request is invalid for the model or a limit is reached.
pub trait Family {
    /// Restricts the model to some instances. The properties and their ids stay the same.
    ///
    /// `marking` is a state of a single instance, such as `Phil#1=eat, Fork#2=busy`. Simulation starts in
    /// that state, and pictures show it.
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

    /// Returns the certificate of a proof in its file format, if the result has one.
    fn certificate(&self, result: &CheckResult) -> Option<String>;

    /// Checks a certificate against this model. The certificate names the property that it proves.
    fn certify(&self, certificate: &SourceFile, budget: &Budget) -> Result<Certified, Failure>;

    /// Recomputes the refutations of a certificate that [`Family::certify`] rejects. The result is not trusted.
    fn repair(&self, certificate: &SourceFile, budget: &Budget) -> Result<Repair, Failure>;

    /// Adds advice to an unknown result.
    fn advise(&self, result: &mut CheckResult, options: &Options<'_>);

    /// Explains a proof, or the potential counterexample of an unknown result, in the instance `shown`.
    fn explain(
        &self,
        result: &CheckResult,
        shown: &Selection,
        with_pictures: bool,
        budget: &Budget,
    ) -> Result<Explanation, Failure>;

    /// Compares results for all sizes with an exhaustive exploration of each instance of up to `max_size`
    /// components, and with the verdicts of `engines`, which are installed engines for fixed sizes. If there are none,
    /// the language may choose a built-in one.
    fn crosscheck(
        &self,
        results: &[CheckResult],
        max_size: usize,
        engines: &[&str],
        options: &Options<'_>,
        budget: &Budget,
    ) -> Crosscheck;
}

/// A set of instances. An operation that needs a single instance uses a balanced instance of the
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
    /// Instances of a model with infinite types, under other bounds than the default ones.
    Bounded {
        /// The instances. They may be omitted if the model has only one size.
        instances: Option<Box<Selection>>,
        /// The bounds.
        bounds: Bounds,
    },
}

/// Bounds on infinite types: the greatest natural number, or the number of opaque values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Bounds {
    /// The same bound for all types.
    All(usize),
    /// The bounds of some types, by name. The others keep their default.
    PerType(BTreeMap<String, usize>),
}

/// The result of [`Family::instances`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Instances {
    /// The number of instances of each size, in ascending order of size.
    pub counts: Vec<SizeCount>,
    /// The first instances, up to the requested limit.
    pub listed: Vec<ListedInstance>,
    /// The limit that stopped the enumeration, if any.
    pub incomplete: Option<Unknown>,
}

/// Statistics for the instances of one size.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct SizeCount {
    /// The number of components.
    pub size: usize,
    /// The number of instances, as a decimal string.
    pub instances: String,
    /// The total number of states of these instances, as a decimal string, if they were explored.
    pub states: Option<String>,
}

/// An instance of a parameterized model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct ListedInstance {
    /// The rewriting tree, as accepted by `--tree`.
    pub instance: String,
    /// The number of components.
    pub size: usize,
    /// Descriptions of the instance's components and interactions.
    pub details: Vec<Detail>,
}

/// The result of [`Family::certify`].
#[derive(Clone, Debug)]
pub enum Certified {
    /// The certificate is valid and proves this result.
    Accepted(Box<CheckResult>),
    /// The certificate is invalid, for this reason.
    Rejected(String),
}

/// The result of [`Family::repair`].
#[derive(Clone, Debug)]
pub enum Repair {
    /// The text of a new certificate, which may still be invalid.
    Done(String),
    /// No refutations can make the certificate valid, or none were found, for this reason.
    Failed(String),
}

/// The explanation of a result in terms of the model.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Invariant {
    /// The kind of invariant, such as `trap`.
    pub kind: String,
    /// The statement of the invariant. It may have several lines.
    pub summary: String,
    /// The reason why the invariant is inductive.
    pub because: String,
    /// The first members of the family in the example instance.
    pub members: Vec<InvariantMember>,
}

/// One invariant of an instance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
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
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Crosscheck {
    /// The sizes that were explored completely, in ascending order.
    pub sizes: Vec<SizeCount>,
    /// One comparison for each result.
    pub comparisons: Vec<Comparison>,
    /// The actions, transitions and ports that are not enabled in any explored state of a rewriting system.
    pub never_fired: Vec<String>,
    /// The comparison of a lowered rewriting system with an interpreter of its text; absent if a limit stopped it.
    pub lowering: Option<Validation>,
    /// The validation of the translations; absent if a limit stopped it, or the model has no translation.
    pub validation: Option<Validation>,
    /// The limit that stopped the exploration, if any.
    pub incomplete: Option<Unknown>,
}

/// A comparison of translations that proofs trust with their source, state by state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Validation {
    /// Whether they agree in all compared states; absent if there are none. A mismatch is a bug in paramcheck.
    pub agrees: Option<bool>,
    /// The extent of the comparison, or the mismatch with its state.
    pub text: String,
}

/// A comparison of one verdict for all sizes with exhaustive exploration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Comparison {
    /// The property's name.
    pub property: String,
    /// The verdict for all sizes.
    pub verdict: Verdict,
    /// The verdict of each engine for all sizes.
    pub provers: Vec<ProverVerdict>,
    /// The verdict of the exploration for each explored size; absent for a size without instances.
    pub by_size: Vec<Option<Verdict>>,
    /// The verdicts of each engine that ran the sequential emulation of the instances.
    pub emulations: Vec<Emulated>,
    /// Whether the verdicts are consistent; absent if nothing could have contradicted `verdict`. An inconsistency is a
    /// bug in paramcheck.
    pub agrees: Option<bool>,
    /// The outcome of the comparison, as a phrase.
    pub text: String,
}

/// The verdict of one engine for all sizes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct ProverVerdict {
    /// The engine's name.
    pub engine: String,
    /// Its verdict.
    pub verdict: Verdict,
    /// The reason, if the verdict is unknown.
    pub unknown: Option<Unknown>,
}

/// The verdicts of one engine on the sequential emulation of the explored instances, for one property.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Emulated {
    /// The engine's name, or `emulation` for the default choice of built-in engines.
    pub engine: String,
    /// The verdict for each explored size; absent for a size without instances.
    pub by_size: Vec<Option<Verdict>>,
    /// The reason for the first unknown verdict. The engine is not run on later instances.
    pub unknown: Option<Unknown>,
}

impl Emulated {
    /// Creates a column without sizes.
    pub fn new(engine: &str) -> Self {
        Emulated { engine: engine.to_owned(), by_size: Vec::new(), unknown: None }
    }

    /// Adds the verdict that `decide` gives for an instance of the last size, unless the engine has given up before.
    /// Returns it if it contradicts `explored`, the verdict of the exploration.
    pub fn compare(
        &mut self,
        explored: Verdict,
        decide: impl FnOnce() -> Result<Verdict, Unknown>,
    ) -> Option<Verdict> {
        let verdict = self.unknown.take().map_or_else(decide, Err).unwrap_or_else(|unknown| {
            self.unknown = Some(unknown);
            Verdict::Unknown
        });

        let Some(of_size) = self.by_size.last_mut() else { unreachable!("the column has a size") };
        if matches!(of_size, None | Some(Verdict::Proved)) {
            *of_size = Some(verdict);
        }
        (verdict != explored && ![verdict, explored].contains(&Verdict::Unknown)).then_some(verdict)
    }
}

impl Comparison {
    /// Compares a result for all sizes with the verdicts of the exploration for the sizes 1, 2 and so on.
    pub fn new(
        result: &CheckResult,
        by_size: Vec<Option<Verdict>>,
        emulations: Vec<Emulated>,
        text: String,
    ) -> Self {
        let has = |verdict| by_size.contains(&Some(verdict));
        let agrees = match (result.verdict(), &result.scope.extent) {
            (Verdict::Proved, _) if has(Verdict::Violated) => Some(false),
            (Verdict::Violated, Extent::Instance { size, .. })
                if by_size.get(size - 1) == Some(&Some(Verdict::Proved)) =>
            {
                Some(false)
            }
            (verdict @ (Verdict::Proved | Verdict::Violated), _) => has(verdict).then_some(true),
            (Verdict::Unknown, _) => None,
        };

        let runs = result.engines.iter().cloned();
        let provers = runs
            .map(|run| ProverVerdict { engine: run.engine, verdict: run.verdict, unknown: run.unknown })
            .collect();
        Comparison {
            property: result.property.name.clone(),
            verdict: result.verdict(),
            provers,
            by_size,
            emulations,
            agrees,
            text,
        }
    }

    /// Replaces the outcome by a contradiction, if there is one.
    #[must_use]
    pub fn unless(self, contradiction: Option<String>) -> Self {
        match contradiction {
            Some(text) => Comparison { agrees: Some(false), text, ..self },
            None => self,
        }
    }

    /// Returns the engines that have given no verdict, each with its reason. A sole prover is omitted, since its reason
    /// is that of the result.
    pub fn gaps(&self) -> impl Iterator<Item = (&str, &Unknown)> {
        let listed: &[_] = if self.provers.len() > 1 { &self.provers } else { &[] };
        let provers = listed.iter().map(|prover| (&prover.engine, &prover.unknown));
        let engines =
            provers.chain(self.emulations.iter().map(|emulation| (&emulation.engine, &emulation.unknown)));
        engines.filter_map(|(engine, unknown)| Some((engine.as_str(), unknown.as_ref()?)))
    }
}
