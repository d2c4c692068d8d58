//! The settings that, together with the source, determine the meaning of a model.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// The settings that affect verdicts. Traces and `expected.toml` store them in the same form.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Settings {
    /// The values of the model's parameters, as in `n=3`.
    pub parameters: BTreeMap<String, i64>,
    /// The agent types that have any number of instances, as in `Client=any`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub replicated: BTreeSet<String>,
    /// The order in which agents act.
    pub schedule: Schedule,
    /// The fairness assumption. If it is absent, the model's own fairness declarations apply.
    pub fairness: Option<Fairness>,
    /// The values of the language-specific options, by name. A flag that is set has the value `true`.
    pub options: BTreeMap<String, String>,
}

impl Settings {
    /// Returns the value of the language-specific option `name`, if it is set.
    pub fn option(&self, name: &str) -> Option<&str> {
        self.options.get(name).map(String::as_str)
    }

    /// Whether the language-specific flag `name` is set.
    pub fn flag(&self, name: &str) -> bool {
        self.option(name) == Some("true")
    }
}

/// The order in which agents act.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Schedule {
    /// Any enabled agent may act next.
    #[default]
    Any,
    /// Agents take turns; an agent that cannot act is skipped.
    RoundRobin,
    /// Agents take turns; an agent that cannot act blocks the others.
    StrictTurns,
}

impl Schedule {
    /// All schedules.
    pub const ALL: [Self; 3] = [Self::Any, Self::RoundRobin, Self::StrictTurns];

    /// Returns the name used on the command line and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Any => "any",
            Self::RoundRobin => "round-robin",
            Self::StrictTurns => "strict-turns",
        }
    }
}

/// The fairness assumption, which restricts the infinite runs on which liveness properties are checked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Fairness {
    /// No fairness: all runs are considered.
    #[default]
    None,
    /// Weak fairness: an action that stays enabled is eventually taken.
    Weak,
    /// Strong fairness: an action that is enabled infinitely often is eventually taken.
    Strong,
}

impl Fairness {
    /// All fairness levels, from weakest to strongest.
    pub const ALL: [Self; 3] = [Self::None, Self::Weak, Self::Strong];

    /// Returns the name used on the command line and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Weak => "weak",
            Self::Strong => "strong",
        }
    }
}
