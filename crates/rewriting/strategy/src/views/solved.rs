//! The results of Z3, on which other methods may build.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_rewriting_lemmas::inference::Lemma;

use crate::task::{Proof, SmtGap};

/// The results of Z3 on one problem.
#[derive(Default)]
pub(crate) struct Solved {
    /// The latest result for each property, whether or not it is selected.
    pub(crate) results: BTreeMap<String, Result<Proof, SmtGap>>,
    /// The inferred lemmas that have been proved.
    pub(crate) lemmas: Vec<Lemma>,
    /// The requests so far, each with the number of the invariants that were proved after it.
    pub(crate) requests: BTreeSet<(Request, usize)>,
}

/// The names of the properties for one run.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Request {
    pub(crate) wanted: Vec<String>,
    /// Those among them for which lemmas are inferred.
    pub(crate) inferring: Vec<String>,
}

impl Solved {
    pub(crate) fn has_proved(&self, name: &str) -> bool {
        matches!(self.results.get(name), Some(Ok(_)))
    }

    pub(crate) fn has_failed_on(&self, name: &str) -> bool {
        matches!(self.results.get(name), Some(Err(SmtGap::Open(..))))
    }
}
