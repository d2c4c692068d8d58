//! The settings that, together with its text, determine the meaning of a model.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Everything apart from the text that affects verdicts. Traces and `expected.toml` store the same value.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Settings {
    /// The values of the model's parameters, as in `n=3`.
    pub parameters: BTreeMap<String, i64>,
    /// The order in which agents act.
    pub schedule: Schedule,
    /// The fairness assumption; absent for the one that the model declares, if any.
    pub fairness: Option<Fairness>,
    /// The values of the language's own options, by name. A flag that is set has the value `true`.
    pub options: BTreeMap<String, String>,
}

impl Settings {
    /// The value of the language's option `name`, if it is set.
    pub fn option(&self, name: &str) -> Option<&str> {
        self.options.get(name).map(String::as_str)
    }

    /// Whether the language's flag `name` is set.
    pub fn flag(&self, name: &str) -> bool {
        self.option(name) == Some("true")
    }
}

/// The order in which agents act.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Schedule {
    /// Any enabled agent acts next.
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

    /// The spelling on the command line and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Any => "any",
            Self::RoundRobin => "round-robin",
            Self::StrictTurns => "strict-turns",
        }
    }
}

/// The assumption that restricts the infinite runs on which liveness is checked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Fairness {
    /// All runs count.
    #[default]
    None,
    /// Whatever is continuously enabled eventually happens.
    Weak,
    /// Whatever is enabled infinitely often eventually happens.
    Strong,
}

impl Fairness {
    /// All levels, the weakest assumption first.
    pub const ALL: [Self; 3] = [Self::None, Self::Weak, Self::Strong];

    /// The spelling on the command line and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Weak => "weak",
            Self::Strong => "strong",
        }
    }
}
