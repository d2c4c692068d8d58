//! Explanations of proofs for all sizes, in terms of the model.
//!
//! The invariants of a certificate follow the rewriting tree, which makes them hard to read. So [`explain`] takes only their
//! kinds, and searches afresh. It selects a few invariants (`choose`) that exclude every error marking of some small
//! `instances`. They are about a link, a rule or a type (`local`), or about any few components (`group`). Where these do
//! not suffice, it adds invariants of one instance. If the [`Subject`] is a finite-state expansion, they are stated in terms
//! of variables. [`live`] explains liveness proofs.
//!
//! An explanation therefore claims less than the certificate. Each general invariant is checked here, rule by rule,
//! and holds in *every* instance. But the selected invariants are only known to exclude the error in the
//! example. For all sizes, the error is excluded by the certificate. This crate decides no property and prints nothing.
//!
//! A local invariant has weights for the states of a few related components. These are the parameters of a link, the variables of
//! a rule, a shared component and its partners, or the component types. The search follows the parameters through the rules, to
//! list every step that can move them in any instance. With quantified interactions, a trap or mutex of one instance is also
//! generalized to any few components. Before an invariant is printed, it is evaluated in reachable markings of the small instances.

mod choose;
mod grammar;
mod group;
mod instances;
mod invariant;
pub mod live;
mod local;
mod search;
mod sentence;
mod set;
mod shown;
mod subject;
mod validate;

use choose::{Choice, choose};
pub use local::Links;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_unfolding::net::Net;
use sentence::Claim;
pub use set::Set;
pub use shown::ShownSet;
pub use subject::Subject;

/// The reason why there is no explanation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotExplained {
    /// No instance with an error marking was found.
    NoErrorState,
    /// An instance is too large to examine.
    TooLarge,
    /// A limit was reached.
    Stopped(Stop),
}

impl std::fmt::Display for NotExplained {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            NotExplained::NoErrorState => {
                f.write_str("no error state, reachable or not, was found in small instances")
            }
            NotExplained::TooLarge => f.write_str("the instances are too large"),
            NotExplained::Stopped(stop) => write!(f, "{stop}"),
        }
    }
}

impl From<Stop> for NotExplained {
    fn from(stop: Stop) -> Self {
        NotExplained::Stopped(stop)
    }
}

/// The explanation of a safety proof for all sizes.
#[derive(Clone, Debug)]
pub struct Explained {
    /// The general invariants, followed by those of the example alone.
    pub sets: Vec<ShownSet>,
    /// The example instance, which has an error marking.
    pub net: Net,
    /// Whether the invariants exclude every error marking of the example.
    pub is_sufficient: bool,
    /// The labels of the rules that no examined instance uses.
    pub missing_rules: Vec<String>,
}

/// The maximum work for an explanation, in work units of the budget. With a work limit, the explanation does
/// not depend on the speed of the machine, unless the caller's time limit is reached first.
const MAX_WORK: u64 = 4_000_000;

/// Explains why `error` is unreachable, by invariants of these `kinds`. They are stated per link of `links` where possible.
///
/// # Errors
/// No small instance has an error marking, or the budget is exhausted.
pub fn explain(
    subject: Subject<'_>,
    links: &Links,
    error: &ErrorFormula,
    kinds: &[InvariantKind],
    budget: &Budget,
) -> Result<Explained, NotExplained> {
    let system = subject.system;
    let budget = &budget.with_work(MAX_WORK);
    let nets = instances::with_errors(subject, error, budget)?;
    if nets.is_empty() {
        return Err(NotExplained::NoErrorState);
    }

    let Choice { invariants, example, is_sufficient } = choose(system, links, error, kinds, &nets, budget)?;
    for net in &nets {
        budget.check()?;
        validate::assert_hold(system, &invariants, net);
    }

    Ok(Explained {
        sets: invariants
            .into_iter()
            .map(|invariant| ShownSet::new(subject, invariant, example, &nets))
            .collect(),
        net: example.clone(),
        is_sufficient,
        missing_rules: instances::missing_rules(system, &nets),
    })
}
