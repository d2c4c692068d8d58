//! The reasons for rejecting a certificate.
//!
//! The types identify the failing part of the certificate and the kind of failure. The messages are for
//! people and are not stable.

use std::fmt;

use paramcheck_base::limits::Stop;
use thiserror::Error;

use crate::data::ErrorState;

/// The reason why a certificate was not accepted.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum Rejection {
    /// The check was cut short: nothing is known about the certificate.
    #[error("the check was not finished: {0}")]
    Stopped(Stop),
    /// Certificates for such errors cannot be checked.
    #[error("the checker does not support {what}")]
    Unsupported {
        /// The unsupported feature.
        what: &'static str,
    },
    /// The certificate is about something else.
    #[error("the certificate's {field} is `{found}`, but it should be `{expected}`")]
    Header {
        /// The name of the field that differs.
        field: &'static str,
        /// The actual value.
        found: String,
        /// The expected value.
        expected: String,
    },
    /// Neither the model nor the user has defined the property with this name.
    #[error(
        "the certificate is about `{0}`, which the model does not define; a property from the command line needs its whole definition again, after `-p`"
    )]
    UndefinedProperty(String),
    /// The kind of proof does not apply to the model or the property, for this reason.
    #[error("the certificate does not apply: {0}")]
    Inapplicable(String),
    /// The certificate does not show that an instance has an initial state.
    #[error("the initial state: {0}")]
    InitialState(String),
    /// The model itself is ill-formed. The parser never produces such a model.
    #[error("the model is not well-formed at rule {rule}: {problem}")]
    Model {
        /// The rule's label.
        rule: String,
        /// A description of the problem.
        problem: String,
    },
    /// The cases do not cover the error, or one of them is malformed.
    #[error("case {index}: {problem}")]
    Case {
        /// Its position in the certificate.
        index: usize,
        /// The reason.
        problem: String,
    },
    /// The proof of an assumed property fails.
    #[error("lemma `{property}`: {reason}")]
    Lemma {
        /// The name of the property.
        property: String,
        /// The failure.
        reason: Box<Rejection>,
    },
    /// One of the proofs fails.
    #[error("{section}: {fault}")]
    Proof {
        /// The failing proof.
        section: Section,
        /// The failure.
        fault: Box<Fault>,
    },
    /// A proof by clauses is malformed or fails.
    #[error("{0}")]
    Clauses(String),
    /// A proof by clauses in a certificate file fails for this reason, although its invariants may still be inductive.
    #[error("{0}")]
    Unfitting(Box<Rejection>),
    /// A proof by rankings is malformed or fails.
    #[error("{0}")]
    Ranking(String),
    /// A liveness proof assumes more fairness for a net transition than is granted.
    #[error("the certificate assumes more fairness than is granted, for {transition} in rule {rule}")]
    Fairness {
        /// The rule's label.
        rule: String,
        /// The transitions of the participants.
        transition: String,
    },
    /// A safety proof that another proof depends on fails.
    #[error("{field}: {reason}")]
    Safety {
        /// `never_proof`, `ending`, `start` or `links`.
        field: &'static str,
        /// The failure.
        reason: Box<Rejection>,
    },
    /// A rule produces a part of a recurrent set that no configuration covers.
    #[error("the proof does not fit rule `{rule}`; the model may have changed")]
    RecurrentSetNotCovered {
        /// The rule's label.
        rule: String,
    },
    /// A configuration of the root is a whole recurrent set, and nothing rules it out.
    #[error(
        "configurations[{configuration}] is a recurrent set at the root, and none of its sets refutes it"
    )]
    RecurrentSetNotRefuted {
        /// Its position.
        configuration: usize,
    },
}

impl Rejection {
    /// Whether new refutations might make the certificate valid.
    pub fn may_be_repaired(&self) -> bool {
        match self {
            Rejection::Lemma { reason, .. } | Rejection::Safety { reason, .. } => reason.may_be_repaired(),
            _ => matches!(self, Rejection::Unfitting(_)),
        }
    }
}

impl From<Stop> for Rejection {
    fn from(stop: Stop) -> Self {
        Rejection::Stopped(stop)
    }
}

/// One of the proofs of a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Section {
    /// The proof that the error is not reached.
    Main,
    /// The proof that a case of the error (by position) is not reached.
    Case(usize),
}

impl Section {
    /// The rejection of this proof.
    pub(super) fn reject(self, fault: Fault) -> Rejection {
        Rejection::Proof { section: self, fault: Box::new(fault) }
    }

    /// Reads each item of the list called `list`, and rejects the proof at the first malformed one.
    pub(super) fn read_each<T, U>(
        self,
        list: &str,
        items: impl IntoIterator<Item = T>,
        mut read: impl FnMut(T) -> Result<U, String>,
    ) -> Result<Vec<U>, Rejection> {
        let malformed =
            |at, problem| self.reject(Fault::Malformed { item: format!("{list}[{at}]"), problem });
        items
            .into_iter()
            .enumerate()
            .map(|(at, item)| read(item).map_err(|problem| malformed(at, problem)))
            .collect()
    }
}

impl fmt::Display for Section {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Section::Main => f.write_str("the proof"),
            Section::Case(index) => write!(f, "the proof of case {index}"),
        }
    }
}

/// The failure of a proof.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Fault {
    /// An item is malformed for this model.
    #[error("{item}: {problem}")]
    Malformed {
        /// The item, such as `configurations[3]`.
        item: String,
        /// A description of the problem.
        problem: String,
    },
    /// A rule produces a marking that no configuration covers.
    #[error("it does not fit rule `{rule}`; the model may have changed")]
    NotClosed {
        /// The rule's label.
        rule: String,
        /// Its head.
        predicate: String,
        /// The places of the head's parameters, as in `Node.busy`.
        places: Vec<String>,
        /// The error state.
        error: ErrorState,
        /// A configuration with these places and this error state, together with its invalid claims.
        nearest: Option<Nearest>,
    },
    /// A configuration of the root is an error, and no set rules it out.
    #[error("configurations[{configuration}] is an error at the root, and none of its sets refutes it")]
    NotRefuted {
        /// Its position.
        configuration: usize,
    },
}

/// The first of the configurations that came close to covering a marking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Nearest {
    /// Its position.
    pub configuration: usize,
    /// The positions in its `refuting` of the claims that do not follow; at least one.
    pub unfounded: Vec<usize>,
}
