//! `--live` and `--fairness`, for all commands that ask about live properties.

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};

use paramcheck_verdict::live::FairnessChoice;

/// Which live properties are asked about, and under which fairness.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct LiveArguments {
    /// Ask about this live property only: a name, or a definition as in 'served = waits ~> holds' (repeatable)
    #[arg(long = "live", value_name = "PROPERTY")]
    pub lives: Vec<String>,

    /// Which runs count for live properties: weakest (the default), as-written, none, weak or strong
    #[arg(
        long,
        value_name = "WHICH",
        value_parser = fairness(),
        hide_possible_values = true,
        long_help = "\
Which runs count for live properties:
  weakest     as written; a proof names the least of it that it needs (the default)
  as-written  as the `fair` and `unfair` lines of the model say
  none        without the `fair` lines
  weak        everything that is not `unfair` is weakly fair
  strong      everything that is not `unfair` is strongly fair"
    )]
    pub fairness: Option<FairnessChoice>,
}

/// Reads the word behind `--fairness`.
pub(super) fn fairness() -> impl TypedValueParser<Value = FairnessChoice> {
    PossibleValuesParser::new(FairnessChoice::ALL.map(FairnessChoice::word)).map(choice)
}

impl LiveArguments {
    /// Whether the call has one of the two options.
    pub(crate) fn is_given(&self) -> bool {
        !self.lives.is_empty() || self.fairness.is_some()
    }
}

fn choice(word: String) -> FairnessChoice {
    FairnessChoice::ALL.into_iter().find(|choice| choice.word() == word).unwrap_or_default()
}
