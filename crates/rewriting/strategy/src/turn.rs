//! One turn of a method: what it gets, and what it returns.
//!
//! In round 2, `sets` may get `mutex` as its open property, the facts so far, and 1,024 units of work. If those do not
//! suffice, its report has the fact `Obstacle(mutex, …)` with the state that it has not excluded yet, and the ending
//! `Paused`. The method keeps its automata, and goes on with them in round 3.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::Bug;
use paramcheck_rewriting_search::subject::Invalid;
use paramcheck_rewriting_translation::expansion::NoExpansion;
use paramcheck_rewriting_translation::theory::NoTheory;

use crate::facts::{Fact, Facts};
use crate::task::{Decision, Obstacle, Target};
use crate::tuning::rounds::LAST_ROUND;

/// One method on one problem. It owns its state, and changes nothing else.
pub(crate) trait Method<'s> {
    /// Works on the `open` properties until it has decided them, or the budget of the `turn` is exhausted.
    fn resume(&mut self, open: &[Target<'s>], known: &Facts<'s>, turn: &Turn<'_>) -> Report;
}

/// The limits of one turn.
#[derive(Clone, Copy)]
pub(crate) struct Turn<'a> {
    /// The budget. Its work limit is the part of the method's share that it has not spent yet.
    pub(crate) budget: &'a Budget,
    /// The round, from 0.
    pub(crate) round: usize,
    /// Whether the method is left to its own limits.
    pub(crate) is_unlimited: bool,
}

impl Turn<'_> {
    /// Whether the method may get no further turn, so that it should say why it has failed.
    pub(crate) fn is_last(&self) -> bool {
        self.round >= LAST_ROUND
    }
}

/// The results of one turn.
pub(crate) struct Report {
    /// What the method has found out on its way.
    pub(crate) facts: Vec<Fact>,
    /// The result for each open property, in their order.
    pub(crate) attempts: Vec<Attempt>,
}

// The input and the output of a turn can cross threads, although a method itself cannot.
const _: () = {
    const fn is_sendable<T: Send + Sync>() {}
    is_sendable::<(Target<'_>, Facts<'_>, Turn<'_>, Report)>();
};

/// The result of a method's turn on one property.
pub(crate) type Attempt = Result<Decision, Ending>;

/// The end of a turn without a decision.
#[derive(Clone)]
pub(crate) enum Ending {
    /// The method has nothing to work on yet.
    Postponed,
    /// The method waits for another, as for the proof of a lemma.
    Waiting,
    /// The allowance has ended. The method can go on in its next turn.
    Paused,
    /// The method has interrupted its turn, because the user should see its diagnosis. It is called again at once.
    Diagnosed,
    /// The method has nothing left to try.
    Exhausted,
    /// The method does not apply. The obstacle says why, if that is of interest.
    Declined(Option<Obstacle>),
    /// Evidence has failed its recheck.
    Bug(Bug),
    /// The model cannot be checked at all.
    Invalid(Invalid),
}

impl Ending {
    /// Ranks the ends of a turn by how much remains to be tried.
    pub(crate) fn prospect(&self) -> u8 {
        match self {
            Ending::Bug(_) | Ending::Invalid(_) | Ending::Declined(None) => 0,
            Ending::Declined(Some(_)) => 1,
            Ending::Exhausted => 2,
            Ending::Postponed => 3,
            Ending::Waiting => 4,
            Ending::Paused | Ending::Diagnosed => 5,
        }
    }
}

/// Declines unless `condition` holds.
pub(crate) fn require(condition: bool) -> Result<(), Ending> {
    if condition { Ok(()) } else { Err(Ending::Declined(None)) }
}

impl From<Stop> for Ending {
    fn from(_: Stop) -> Self {
        Ending::Paused
    }
}

impl From<Bug> for Ending {
    fn from(bug: Bug) -> Self {
        Ending::Bug(bug)
    }
}

impl From<Invalid> for Ending {
    fn from(invalid: Invalid) -> Self {
        Ending::Invalid(invalid)
    }
}

impl From<NoExpansion> for Ending {
    fn from(reason: NoExpansion) -> Self {
        match reason {
            NoExpansion::Stopped(stop) => stop.into(),
            _ => Ending::Declined(Some(Obstacle::NoExpansion(reason))),
        }
    }
}

impl From<NoTheory> for Ending {
    fn from(reason: NoTheory) -> Self {
        match reason {
            NoTheory::Stopped(stop) => stop.into(),
            _ => Ending::Declined(Some(Obstacle::NoTheory(reason))),
        }
    }
}
