//! Results for the properties of a document.
//!
//! A [`Subject`] and the index of a property go to an engine, and an [`Answer`] comes back: a title for the line
//! above the property, the full text, and the steps of a counterexample with their places in the model.

use paramcheck_labs::model::System as LabsSystem;
use paramcheck_model::error::NamedError;
use paramcheck_model::system::System;
use paramcheck_process::model::System as ProcessSystem;
use paramcheck_rcheck::model::System as RcheckSystem;
use paramcheck_text::source::Span;
use serde::{Deserialize, Serialize};

/// What questions are about.
#[derive(Clone, Copy, Debug)]
pub enum Subject<'a> {
    /// A rewriting system and its errors: `deadlock`, then those of the text. Its live properties come after them.
    Rewriting {
        /// The system.
        system: &'a System,
        /// The errors.
        errors: &'a [NamedError],
    },
    /// A process and its checks.
    Process {
        /// The document's name.
        name: &'a str,
        /// The system, with its checks.
        system: &'a ProcessSystem,
    },
    /// A system of agents and its properties.
    Agents {
        /// The document's name.
        name: &'a str,
        /// Its text.
        text: &'a str,
        /// The system, with its properties.
        system: &'a LabsSystem,
    },
    /// A system in R-CHECK and its properties.
    Rcheck {
        /// The document's name.
        name: &'a str,
        /// Its text.
        text: &'a str,
        /// The system, with its properties.
        system: &'a RcheckSystem,
    },
}

/// The answer to a question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// `proved`, `violated` or `unknown`.
    pub verdict: String,
    /// The answer in a few words, which begin with the verdict.
    pub title: String,
    /// The whole answer, as the command line prints it.
    pub text: String,
    /// The steps to the violation, if there is one.
    pub steps: Vec<Step>,
}

impl Answer {
    /// Creates the verdict `unknown` with this reason.
    pub fn unknown(reason: &str) -> Self {
        let title = format!("unknown: {reason}");
        Answer { verdict: "unknown".to_owned(), text: format!("{title}\n"), title, steps: Vec::new() }
    }
}

/// A step of a trace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// What happens.
    pub text: String,
    /// Where the model says that it may.
    pub place: Place,
}

/// A place in a model, by names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Place {
    /// An interaction of a rule.
    Interaction {
        /// The rule's label, as in `Chain.2`.
        rule: String,
        /// The interaction, links inserted: `out(x1) in(y)`.
        text: String,
    },
    /// A transition of a component type.
    Transition {
        /// The component type.
        component: String,
        /// The state left.
        from: String,
        /// The state entered.
        to: String,
    },
    /// An action of agents.
    Action {
        /// The action, as in `vote` or `'vote`; `None` for `tau`.
        action: Option<String>,
        /// The agents that take part.
        agents: Vec<String>,
    },
    /// This part of the text.
    Text(#[serde(with = "SpanFields")] Span),
    /// It is written nowhere.
    Nowhere,
}

/// The serialized form of a [`Span`].
#[derive(Serialize, Deserialize)]
#[serde(remote = "Span")]
struct SpanFields {
    start: usize,
    end: usize,
}
