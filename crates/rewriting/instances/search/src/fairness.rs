//! The fairness under which a property is checked, and the weaker levels that are tried before it.

use paramcheck_interface::Fairness as Level;
use paramcheck_rewriting_rules::live::{Fairness, Strength};

/// The fairness of each action, if the model declares `written` and the user asks for `choice`. Actions that
/// are declared `unfair` stay so.
pub fn granted(choice: Option<Level>, written: &Fairness) -> Fairness {
    written.granted(choice.map(strength))
}

/// The strength that corresponds to a fairness level.
pub fn strength(level: Level) -> Strength {
    match level {
        Level::None => Strength::Progress,
        Level::Weak => Strength::Weak,
        Level::Strong => Strength::Strong,
    }
}

/// The levels that are tried before [`granted`], the weakest first. An explicit choice has none.
pub fn below(choice: Option<Level>, written: &Fairness) -> Vec<Fairness> {
    let weaker = [Strength::Progress, Strength::Weak].map(|most| written.at_most(most));
    weaker.into_iter().filter(|level| choice.is_none() && level != written).collect()
}

/// The greatest strength of any action, and at least progress.
pub fn strongest(fairness: &Fairness) -> Strength {
    fairness.strengths().fold(Strength::Progress, Strength::max)
}

/// The fairness level that corresponds to a strength.
pub fn level(strength: Strength) -> Level {
    match strength {
        Strength::Unfair | Strength::Progress => Level::None,
        Strength::Weak => Level::Weak,
        Strength::Strong => Level::Strong,
    }
}
