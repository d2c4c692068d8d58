//! The results of Z3, on which other methods may build.

use std::collections::BTreeMap;

use paramcheck_interface::PropertyId;
use paramcheck_rewriting_lemmas::inference::Lemma;
use paramcheck_rewriting_smt::Property;

use super::Facts;
use crate::task::{Proof, SmtGap};

/// The first major version of Z3 that counts as current.
const CURRENT_MAJOR_VERSION: u32 = 5;

/// The results of Z3 on one problem.
#[derive(Clone, Default)]
pub(crate) struct Solved {
    /// The latest result for each property, whether or not it is selected.
    pub(crate) results: BTreeMap<PropertyId, Result<Proof, SmtGap>>,
    /// The inferred lemmas that have been proved.
    pub(crate) lemmas: Vec<Lemma>,
    /// The work of all its turns.
    pub(crate) work: u64,
    /// The version of the program, once it has replied.
    pub(crate) version: Option<String>,
    /// The requests that a check as written would only repeat, each with the number of lemmas that the check had.
    pub(crate) checked: BTreeMap<Request, usize>,
    /// The reason why the program is not started again.
    pub(crate) unavailable: Option<SmtGap>,
}

/// The task of one run of Z3.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Request {
    /// The names of the properties to prove.
    pub(crate) wanted: Vec<String>,
    /// The number of invariants that are proved already.
    pub(crate) premises: usize,
}

impl Request {
    pub(crate) fn wants(&self, property: &Property<'_>) -> bool {
        self.wanted.iter().any(|name| name == property.name)
    }
}

impl Solved {
    pub(crate) fn has_proved(&self, id: PropertyId) -> bool {
        matches!(self.results.get(&id), Some(Ok(_)))
    }

    pub(crate) fn has_failed_on(&self, id: PropertyId) -> bool {
        matches!(self.results.get(&id), Some(Err(SmtGap::Open(..))))
    }
}

impl Facts<'_> {
    /// Returns the version of Z3, as in `4.8.12`, if it has run and a current version proves more.
    pub fn outdated_solver(&self) -> Option<String> {
        let version = self.solved.version.clone()?;
        let major: u32 = version.split('.').next()?.parse().ok()?;
        (major < CURRENT_MAJOR_VERSION).then_some(version)
    }
}
