//! The format of a liveness proof by rankings. `docs/internals/rankings.md` gives the rule and its soundness argument.
//!
//! The lemmas are about a fair run in which some subjects wait forever, and each holds from some point on. Kinds of
//! steps and fair actions are given by their positions in the property's monitor.

use serde::{Deserialize, Serialize};

use super::clauses::ClauseCertificate;

/// A certificate: no fair run of any instance has a wait that never ends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RankingCertificate {
    /// A proof for each monitor of the property, or for each of its cases.
    pub rankings: Vec<Ranking>,
}

/// An argument with the proofs of its obligations.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ranking {
    /// For `local_deadlock`, the case that it is about: `idle`, and then `busy`. Together they replace one monitor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub case: Option<String>,
    /// The kinds of steps that the argument drops. Only a proof of `possible` may have any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dropped: Vec<usize>,
    /// The argument. Its fair actions are those of the monitor without the dropped steps.
    pub argument: Argument,
    /// A proof of each obligation. They share their witness variables, clauses and start cubes, which only the first
    /// one lists.
    pub proofs: Vec<ClauseCertificate>,
}

/// Lemmas that lead to a contradiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Argument {
    /// The lemmas. Each may rely on the earlier ones.
    pub lemmas: Vec<RankingLemma>,
    /// The positions of some [`EventualClaim::Disabled`] lemmas, of which one is false in each state of a wait.
    pub helpful: Vec<usize>,
}

/// A claim with the earlier lemmas that its obligations assume.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RankingLemma {
    /// The claim.
    pub claim: EventualClaim,
    /// The assumptions.
    pub premises: Vec<Premise>,
    /// The kinds of steps whose obligations do not assume that the subjects wait.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unconditional: Vec<usize>,
}

/// A statement that holds from some point on. `S` is the form of its sets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "snake_case")]
pub enum EventualClaim<S = Set> {
    /// No step of this kind fires.
    Stops(usize),
    /// The ranks are constant, because a step that raises one lowers an earlier one. This combines the lexicographic and
    /// domain-lexicographic rankings of Lotan and Shoham (*Implicit rankings for verifying liveness properties in
    /// first-order logic*, TACAS 2025).
    Settles {
        /// The ranks. With an order, each has a value for each *owner*: the first component of the tuples of its set.
        ranks: Vec<Rank<S>>,
        /// A strict order on the owners. All ranks of an owner are earlier than those of the owners that it precedes.
        order: Option<S>,
    },
    /// A fair action is disabled for the components in a set.
    Disabled {
        /// The action.
        action: usize,
        /// The set.
        set: S,
        /// The fairness by which the action would fire otherwise.
        by: Assumed,
    },
}

/// A quantity that cannot fall forever. A natural number `a` is given as the set of all `k` with `k < a`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rank<S = Set> {
    /// The set.
    pub set: S,
    /// The quantity.
    pub measure: Measure,
}

/// The way in which a set serves as a [`Rank`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Measure {
    /// A step raises the rank if it adds a member, and lowers it if it removes one. It may do both.
    Members,
    /// The reverse. The tuples must not contain unbounded values.
    Complement,
    /// A step raises the rank if it adds two members, or adds one and removes none. It lowers the rank if it removes one
    /// and adds none.
    Size,
}

/// The fairness that an [`EventualClaim::Disabled`] relies on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Assumed {
    /// All steps stop, so the run ends.
    Progress,
    /// The action does not fire for a member of the set. Once it is enabled for a member, both remain so.
    Weak,
    /// The action does not fire for a member of the set, and no step removes a member.
    Strong,
}

/// A set of tuples of components, in the model's language. If it is finite, they may also contain unbounded values.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Set {
    /// The names of the subjects that are components, and then those of a tuple, as in `y in Node`.
    pub names: Vec<String>,
    /// The condition for membership. A fault counts as false.
    pub condition: String,
}

/// The assumption of an earlier lemma in the obligation for one kind of steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Premise {
    /// The kind of steps.
    pub step: usize,
    /// The position of the lemma.
    pub lemma: usize,
    /// Whether an [`EventualClaim::Disabled`] is assumed after the step, and not before it.
    pub is_after: bool,
}

impl<S> EventualClaim<S> {
    /// Returns the claim that one rank settles, because no step raises it.
    pub fn monotone(set: S, measure: Measure) -> Self {
        EventualClaim::Settles { ranks: vec![Rank { set, measure }], order: None }
    }

    /// Converts the sets.
    ///
    /// # Errors
    /// The error of `convert`.
    pub fn try_map<T, E>(&self, mut convert: impl FnMut(&S) -> Result<T, E>) -> Result<EventualClaim<T>, E> {
        Ok(match self {
            EventualClaim::Stops(step) => EventualClaim::Stops(*step),
            EventualClaim::Settles { ranks, order } => {
                let mut converted = Vec::new();
                for Rank { set, measure } in ranks {
                    converted.push(Rank { set: convert(set)?, measure: *measure });
                }
                EventualClaim::Settles { ranks: converted, order: order.as_ref().map(convert).transpose()? }
            }
            EventualClaim::Disabled { action, set, by } => {
                EventualClaim::Disabled { action: *action, set: convert(set)?, by: *by }
            }
        })
    }
}
