//! Explanations of proofs for all sizes, in terms of the model.
//!
//! [`explain`] takes a system, an error condition and a certificate, and returns an [`Explanation`]. That has
//! the invariants that the proof rests on, the dead transitions that it assumes, and an example
//! instance. Each invariant comes as a sentence or formula, and as data ([`pattern`]). [`live`] explains
//! liveness proofs.
//!
//! A certificate describes its invariants by shapes, and lists more than it needs. This crate converts it to
//! a tree grammar (`grammar`), builds small instances (`instances`, `representative`), and selects a few
//! families of invariants that exclude every error marking of these instances (`choose`, `family`). It
//! prefers invariants of one link or rule (`local`), and checks its selection on these instances (`validate`).
//!
//! An explanation therefore claims less than the certificate. Each invariant is rechecked here, rule by rule,
//! and holds in *every* instance. But the selected invariants are only known to exclude the error in the
//! examined instances. For all sizes, that follows from the certificate, which the checker has accepted. This
//! crate decides no property and prints nothing.

mod choose;
mod family;
mod fixpoint;
mod goal;
mod grammar;
mod instances;
mod large;
pub mod live;
mod local;
pub mod pattern;
mod possible;
mod profiles;
mod representative;
mod search;
mod sentence;
mod shown;
mod starts;
mod validate;
mod writer;

use std::collections::{BTreeMap, BTreeSet};

pub use family::{Set, weight};
use goal::Goal;
use grammar::Dropped;
use instances::Instance;
pub use local::Links;
use local::Scope;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::{Budget, Instant, Stop};
pub use sentence::{Claim, Term};
pub use shown::{Explanation, NeverFires, Reason, ShownSet};
use writer::Writer;

/// The reason why there is no explanation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotExplained {
    /// The certificate is about another system.
    Foreign,
    /// No instance is small enough to examine, or the proof has too many sets.
    TooLarge,
    /// A limit was reached.
    Stopped(Stop),
}

impl std::fmt::Display for NotExplained {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            NotExplained::Foreign => f.write_str("the certificate is about another system"),
            NotExplained::TooLarge => {
                f.write_str("the proof has too many invariants, or every instance has too many states")
            }
            NotExplained::Stopped(stop) => write!(f, "{stop}"),
        }
    }
}

impl From<Stop> for NotExplained {
    fn from(stop: Stop) -> Self {
        NotExplained::Stopped(stop)
    }
}

/// An explanation, and its example instance.
#[derive(Clone, Debug)]
pub struct Explained {
    /// The explanation.
    pub explanation: Explanation,
    /// The rewriting tree of the instance.
    pub tree: RewritingTree,
    /// The net of the instance.
    pub net: Net,
}

/// The maximum work for an explanation, in work units of the budget. With a work limit, the explanation does
/// not depend on the speed of the machine, unless the caller's time limit is reached first.
const MAX_WORK: u64 = 400_000;

/// Explains `certificate`, which the checker must have accepted as a proof that `error` is unreachable. The
/// example is the smallest instance that uses all rules if that is small enough to read, and otherwise
/// another small instance. Invariants are stated per link of `links` or per rule where possible, and have only
/// kinds that occur in the certificate.
///
/// # Errors
/// The certificate does not match `system`, the proof or the instances are too large, or the budget is
/// exhausted.
pub fn explain(
    system: &System,
    links: &Links,
    error: &NamedError,
    certificate: &Certificate,
    budget: &Budget,
) -> Result<Explained, NotExplained> {
    // An instance with too many markings to enumerate may take long. Give it half of the remaining time, and
    // keep the other half for a second attempt with small instances.
    let left = budget.deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()));
    let half = left.map_or_else(|| budget.clone(), |left| budget.within(left / 2));
    let query = (system, error, certificate);
    match explained(query, links, true, &half.with_work(MAX_WORK)) {
        Err(NotExplained::Stopped(Stop::Time | Stop::Work) | NotExplained::TooLarge) => {
            explained(query, links, false, &budget.with_work(MAX_WORK))
        }
        result => result,
    }
}

/// The instances on which a proof is examined.
struct Examined {
    instances: Vec<Instance>,
    checked: Vec<Instance>,
    /// The example instance, if it has too many markings to enumerate.
    large: Option<Instance>,
    /// Whether one of the instances has an error marking.
    has_error: bool,
}

/// Collects the small instances, with the most representative one first. Adds a large instance if the small
/// ones have no error marking or miss a rule.
fn examined(
    system: &System,
    error: &NamedError,
    may_be_large: bool,
    budget: &Budget,
) -> Result<Examined, NotExplained> {
    let error = &error.formula;
    let found = instances::instances(system, budget)?;
    let mut instances = found.chosen_for;
    let mut checked = found.checked;
    let mut put_first = |shown: Instance, instances: &mut Vec<Instance>| {
        instances.retain(|(tree, _)| *tree != shown.0);
        checked.retain(|(tree, _)| *tree != shown.0);
        instances.insert(0, shown);
    };
    let mut large = None;
    let mut has_error = true;
    if let Some(shown) = representative::with_all_rules(system, error, budget)? {
        put_first(shown, &mut instances);
    } else {
        has_error = representative::put_representative_first(system, error, &mut instances, budget)?
            || representative::have_error(system, &instances, error, budget)?;
        let missing = instances::missing_rules(system, instances.iter().map(|(tree, _)| tree));
        if may_be_large && (!has_error || !missing.is_empty()) {
            large = representative::large_representative(system, error, budget)?;
            has_error |= large.is_some();
        }
    }
    if !has_error && let Some(shown) = representative::smallest_with_error(system, error, budget)? {
        match goal::marking_count(&shown.1) <= goal::MAX_MARKINGS {
            true => put_first(shown, &mut instances),
            false if may_be_large => large = Some(shown),
            false => return Err(NotExplained::TooLarge),
        }
        has_error = true;
    }
    if instances.is_empty() && large.is_none() {
        return Err(NotExplained::TooLarge);
    }
    Ok(Examined { instances, checked, large, has_error })
}

/// Like [`explain`]. Unless `may_be_large`, the example must be small enough to enumerate its markings.
fn explained(
    (system, error, certificate): (&System, &NamedError, &Certificate),
    links: &Links,
    may_be_large: bool,
    budget: &Budget,
) -> Result<Explained, NotExplained> {
    let dropped = certificate.dropped.iter().map(|dead| Dropped::resolve(system, dead));
    let Examined { mut instances, checked, large, has_error } =
        examined(system, error, may_be_large, budget)?;
    let goal = match has_error {
        true => Goal::Error(&error.formula),
        // Without an error marking, show the invariants of the proof in one small instance.
        false => {
            instances.truncate(1);
            Goal::Anything
        }
    };
    let mut writer = Writer {
        system,
        scopes: Scope::all(system, links),
        large,
        dropped: dropped.collect::<Option<_>>().ok_or(NotExplained::Foreign)?,
        instances,
        checked,
        budget,
    };
    let dead_count = certificate.dropped.len();
    let proofs: Vec<_> = certificate.error_proofs().collect();
    let found = writer.choice(goal, &proofs, dead_count)?;
    let covered = found.covered.iter().filter_map(|at| Some(writer.checked.get(*at)?.0.clone()));
    let covered: Vec<RewritingTree> = covered.filter(|_| has_error).collect();
    writer.instances.extend(found.added.iter().filter_map(|at| writer.checked.get(*at).cloned()));
    let main = writer.reason(goal, found)?;
    let has_sets = proofs.iter().any(|(proof, _)| !proof.sets.is_empty());
    let is_trivial = !has_error && !has_sets && dead_count == 0;
    // The proof that a transition is dead may rely on the dead transitions that precede it.
    let mut needed: BTreeSet<usize> = main.needs();
    let mut open: Vec<usize> = needed.iter().copied().collect();
    let mut never_fires = BTreeMap::new();
    while let Some(position) = open.pop() {
        let (Some(claim), Some(suspect)) = (certificate.dropped.get(position), writer.dropped.get(position))
        else {
            return Err(NotExplained::Foreign);
        };
        let goal = Goal::Fires(suspect);
        let found = writer.choice(goal, &[(&claim.proof, position)], position)?;
        let reason = writer.reason(goal, found)?;
        open.extend(reason.needs().into_iter().filter(|position| needed.insert(*position)));
        let rule = claim.rule.clone();
        let text = sentence::interaction(system, suspect);
        never_fires.insert(position, NeverFires { rule, text, reason });
    }
    let examined = writer.instances.iter().map(|(tree, _)| tree).chain(&covered);
    let has_large = main.is_sufficient == Some(true);
    let large = writer.large.as_ref().filter(|_| has_large).map(|(tree, _)| tree);
    let missing = instances::missing_rules(system, examined.chain(large));
    let missing = if is_trivial { BTreeSet::new() } else { missing };
    let all = if missing.is_empty() { None } else { representative::smallest_with_all(system, budget)? };
    let (tree, net) =
        writer.large.or_else(|| writer.instances.into_iter().next()).ok_or(NotExplained::TooLarge)?;
    let explanation = Explanation {
        missing_rules: missing.iter().map(|rule| system.rules[*rule].label.clone()).collect(),
        no_error_up_to: (!has_error && !is_trivial).then_some(representative::MAX_SEARCH_SIZE),
        smallest_with_all: all.map(|tree| print_term(system, &tree)),
        reason: main,
        never_fires: never_fires.into_values().collect(),
        is_trivial,
    };
    Ok(Explained { explanation, tree, net })
}
