//! Which fairness a question is asked under, and the *rungs* on the way up to it: none, weak, all of it.

use paramcheck_model::live::{Fairness, Strength};

/// Which runs count, given what the model says.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FairnessChoice {
    /// As written, but less is tried first.
    #[default]
    Weakest,
    /// As the model says.
    AsWritten,
    /// Without its `fair` lines.
    None,
    /// Everything that is not unfair is weakly fair.
    Weak,
    /// Everything that is not unfair is strongly fair.
    Strong,
}

impl FairnessChoice {
    /// All of them.
    pub const ALL: [Self; 5] = [Self::Weakest, Self::AsWritten, Self::None, Self::Weak, Self::Strong];

    /// Its word, as behind `--fairness`.
    pub fn word(self) -> &'static str {
        match self {
            Self::Weakest => "weakest",
            Self::AsWritten => "as-written",
            Self::None => "none",
            Self::Weak => "weak",
            Self::Strong => "strong",
        }
    }

    /// The fairness that an answer is about, where the model has `written`.
    pub fn of(self, written: &Fairness) -> Fairness {
        match self {
            Self::Weakest | Self::AsWritten => written.clone(),
            Self::None => written.at_most(Strength::Progress),
            Self::Weak => written.throughout(Strength::Weak),
            Self::Strong => written.throughout(Strength::Strong),
        }
    }

    /// The rungs below that one which are tried before it, the least first.
    pub(super) fn below(self, written: &Fairness) -> Vec<Fairness> {
        let less = [Strength::Progress, Strength::Weak].map(|most| written.at_most(most));
        less.into_iter().filter(|rung| self == Self::Weakest && rung != written).collect()
    }
}

/// The most that any transition is owed, and at least progress. It gives a rung its name.
pub fn strongest(fairness: &Fairness) -> Strength {
    fairness.named.values().chain([&fairness.otherwise]).copied().fold(Strength::Progress, Strength::max)
}
