//! Why a proof holds, in terms of the model.
//!
//! A system, an error and the certificate of a proof come in; an [`Explanation`] goes out: the sets of places
//! that the proof rests on, each by rule and variable ([`pattern`]), in a sentence, and spelled out in one
//! instance; what they say about the error there; and what never happens for reasons of its own. Everything
//! is plain data with names.
//!
//! A certificate describes its sets by shapes, and lists more than it needs. Here its grammar is read
//! (`grammar`), instances are made (`instances`, `telling`), and few families of sets are chosen that exclude every
//! error marking of these (`choose`, `family`). So an explanation says less than the certificate: that these
//! sets suffice is shown only for the instances that were looked at. That each set is
//! an invariant in *every* instance is checked again here, rule by rule. That the error is never reached,
//! whatever the size, is what the checker of the certificate has accepted. Nothing is proved here, and nothing
//! is printed.

mod choose;
mod family;
mod fixpoint;
mod goal;
mod grammar;
mod instances;
mod kinds;
mod large;
pub mod live;
pub mod pattern;
mod possible;
mod search;
mod sentence;
mod shown;
mod starts;
mod telling;
mod writer;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use paramcheck_certificate::data::Certificate;
use paramcheck_invariants::pairs::view::View;
use paramcheck_model::error::NamedError;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::net::Net;
use paramcheck_nets::instance::term::print_term;
use paramcheck_text::limits::{Budget, Stop};

pub use family::{Set, weight};
pub use sentence::term;
pub use shown::{Explanation, NeverFires, Reason, ShownPair, ShownSet};

use goal::Goal;
use grammar::Dropped;
use instances::Instance;
use writer::{Writer, used_views};

/// Why there is no explanation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotExplained {
    /// The certificate is about another system.
    Foreign,
    /// No instance is small enough to look at all its markings, or the proof has too many sets.
    TooLarge,
    /// A limit ended it.
    Stopped(Stop),
}

impl std::fmt::Display for NotExplained {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            NotExplained::Foreign => f.write_str("the certificate is about another system"),
            NotExplained::TooLarge => {
                f.write_str("the proof has too many sets, or every instance too many markings")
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

/// An explanation, and the instance that it is spelled out in.
#[derive(Clone, Debug)]
pub struct Explained {
    /// The explanation.
    pub explanation: Explanation,
    /// The instance's tree.
    pub tree: RewritingTree,
    /// The instance.
    pub net: Net,
}

/// How much work may be spent on an explanation, in looks at the budget. So what is said of a proof does not depend on
/// how quick a machine is; only a time limit of the caller ends it before.
const MAX_WORK: u64 = 400_000;

/// The explanation of `certificate`, which the checker has accepted as a proof of `error`, in the smallest
/// instance that has nodes by all rules, if it can be read; or else in a small one.
///
/// # Errors
/// Why there is none.
pub fn explain(
    system: &System,
    error: &NamedError,
    certificate: &Certificate,
    budget: &Budget,
) -> Result<Explained, NotExplained> {
    // An instance that is too large to look at all its markings may take long: then smaller ones must do. Of the
    // time that is left it takes half, so that they have the other.
    let left = budget.deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()));
    let half = left.map_or_else(|| budget.clone(), |left| budget.within(left / 2));
    let query = (system, error, certificate);
    match explained(query, true, &half.with_work(MAX_WORK)) {
        Err(NotExplained::Stopped(Stop::Time | Stop::Work) | NotExplained::TooLarge) => {
            explained(query, false, &budget.with_work(MAX_WORK))
        }
        result => result,
    }
}

/// In which instances a proof is looked at.
struct LookedAt {
    instances: Vec<Instance>,
    checked: Vec<Instance>,
    /// The instance that sets are shown in, if it has too many markings to look at each.
    large: Option<Instance>,
    /// Whether one of them has a marking in the error.
    has_error: bool,
}

/// See [`LookedAt`]: those that are small, the most telling one first, and a larger one where these
/// show too little.
fn looked_at(
    system: &System,
    error: &NamedError,
    may_be_large: bool,
    budget: &Budget,
) -> Result<LookedAt, NotExplained> {
    let error = &error.formula;
    let found = instances::instances(system, budget)?;
    let (mut instances, mut checked) = (found.chosen_for, found.checked);
    let mut put_first = |shown: Instance, instances: &mut Vec<Instance>| {
        instances.retain(|(tree, _)| *tree != shown.0);
        checked.retain(|(tree, _)| *tree != shown.0);
        instances.insert(0, shown);
    };
    let (mut large, mut has_error) = (None, true);
    if let Some(shown) = telling::with_all_rules(system, error, budget)? {
        put_first(shown, &mut instances);
    } else {
        has_error = telling::put_telling_first(system, error, &mut instances, budget)?
            || telling::have_error(system, &instances, error, budget)?;
        let missing = instances::missing_rules(system, instances.iter().map(|(tree, _)| tree));
        if may_be_large && (!has_error || !missing.is_empty()) {
            large = telling::telling_large(system, error, budget)?;
            has_error |= large.is_some();
        }
    }
    if !has_error && let Some(shown) = telling::smallest_with_error(system, error, budget)? {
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
    Ok(LookedAt { instances, checked, large, has_error })
}

/// As [`explain`]; `may_be_large` is whether the instance may have too many markings to look at each.
fn explained(
    (system, error, certificate): (&System, &NamedError, &Certificate),
    may_be_large: bool,
    budget: &Budget,
) -> Result<Explained, NotExplained> {
    let dropped = certificate.dropped.iter().map(|one| Dropped::resolve(system, one));
    let LookedAt { mut instances, checked, large, has_error } =
        looked_at(system, error, may_be_large, budget)?;
    let goal = match has_error {
        true => Goal::Error(&error.formula),
        // What the proof says is shown in one instance that is small enough to look at everything.
        false => {
            instances.truncate(1);
            Goal::Anything
        }
    };
    let tables =
        certificate.pairs.iter().chain(certificate.cases.iter().filter_map(|case| case.pairs.as_ref()));
    let mut writer = Writer {
        system,
        large,
        dropped: dropped.collect::<Option<_>>().ok_or(NotExplained::Foreign)?,
        pairs: used_views(system, certificate).ok_or(NotExplained::Foreign)?,
        all_pairs: tables.map(|all| all.exclusive.len()).sum(),
        instances,
        checked,
        budget,
    };
    let everything = certificate.dropped.len();
    let proofs: Vec<_> = certificate.error_proofs().collect();
    let found = writer.choice(goal, &proofs, everything)?;
    let covered = found.covered.iter().filter_map(|at| Some(writer.checked.get(*at)?.0.clone()));
    let covered: Vec<RewritingTree> = covered.filter(|_| has_error).collect();
    writer.instances.extend(found.added.iter().filter_map(|at| writer.checked.get(*at).cloned()));
    let mut main = writer.reason(goal, found, everything)?;
    let has_sets = proofs.iter().any(|(proof, _)| !proof.sets.is_empty());
    let is_trivial = !has_error && !has_sets && everything == 0 && writer.pairs.is_empty();
    if is_trivial {
        main.contradiction = vec![sentence::nowhere_an_error()];
    }
    // What never fires may rest on others that never fire: those before it.
    let mut needed: BTreeSet<usize> = main.needs();
    let mut open: Vec<usize> = needed.iter().copied().collect();
    let mut never_fires = BTreeMap::new();
    while let Some(position) = open.pop() {
        let (Some(claim), Some(suspect)) = (certificate.dropped.get(position), writer.dropped.get(position))
        else {
            return Err(NotExplained::Foreign);
        };
        let table = certificate.dropped[..=position].iter().rev().find_map(|one| one.pairs.as_ref());
        let table = table.map_or(&[][..], |table| &table.exclusive);
        let views = claim.views.iter().map(|&at| View::resolve(system, table.get(at)?));
        writer.pairs = views.collect::<Option<_>>().ok_or(NotExplained::Foreign)?;
        writer.all_pairs = table.len();
        let goal = Goal::Fires(suspect);
        let found = writer.choice(goal, &[(&claim.proof, position)], position)?;
        let reason = writer.reason(goal, found, position)?;
        open.extend(reason.needs().into_iter().filter(|one| needed.insert(*one)));
        let (rule, text) = (claim.rule.clone(), sentence::interaction(system, suspect));
        never_fires.insert(position, NeverFires { rule, text, reason });
    }
    let looked_at = writer.instances.iter().map(|(tree, _)| tree).chain(&covered);
    let has_large = main.is_enough == Some(true);
    let large = writer.large.as_ref().filter(|_| has_large).map(|(tree, _)| tree);
    let missing = instances::missing_rules(system, looked_at.chain(large));
    let missing = if is_trivial { BTreeSet::new() } else { missing };
    let all = if missing.is_empty() { None } else { telling::smallest_with_all(system, budget)? };
    let (tree, net) =
        writer.large.or_else(|| writer.instances.into_iter().next()).ok_or(NotExplained::TooLarge)?;
    let views = certificate.tables().last().into_iter().flat_map(|pairs| &pairs.exclusive);
    let explanation = Explanation {
        missing_rules: missing.iter().map(|rule| system.rules[*rule].label.clone()).collect(),
        no_error_up_to: (!has_error && !is_trivial).then_some(telling::MAX_FAR),
        smallest_with_all: all.map(|tree| print_term(system, &tree)),
        reason: main,
        never_fires: never_fires.into_values().collect(),
        facts: sentence::facts(
            system,
            &views.filter_map(|view| View::resolve(system, view)).collect::<Vec<_>>(),
        ),
        instead: None,
    };
    Ok(Explained { explanation, tree, net })
}
