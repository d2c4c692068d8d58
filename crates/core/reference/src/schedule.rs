//! Schedulers for systems of agents, and the fairness of a given cycle.

use std::collections::BTreeSet;

use paramcheck_temporal::system::Fairness;

/// The assumption about the order in which agents act.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Default)]
pub enum Schedule {
    /// No assumption: all runs are considered.
    #[default]
    Any,
    /// Weak fairness: an agent that is continuously enabled eventually acts.
    WeaklyFair,
    /// Strong fairness: an agent that is enabled infinitely often acts infinitely often.
    StronglyFair,
    /// The agent that has the turn takes any step of its own, or passes if it has none.
    RoundRobin,
}

impl Schedule {
    /// The fairness assumption on the runs that this schedule allows.
    pub fn fairness(self) -> Fairness {
        match self {
            Schedule::Any | Schedule::RoundRobin => Fairness::None,
            Schedule::WeaklyFair => Fairness::Weak,
            Schedule::StronglyFair => Fairness::Strong,
        }
    }

    /// Describes the assumption, for use in a verdict.
    pub fn words(self) -> &'static str {
        match self {
            Schedule::Any => "in any order",
            Schedule::WeaklyFair => "under weak fairness",
            Schedule::StronglyFair => "under strong fairness",
            Schedule::RoundRobin => "round-robin",
        }
    }
}

/// The first unit to which a cycle is unfair. `enabled` has the enabled units of each state of the cycle, and `acting`
/// has those that take part in one of its steps.
pub fn starved<U: Copy + Ord>(
    fairness: Fairness,
    enabled: &[BTreeSet<U>],
    acting: &BTreeSet<U>,
) -> Option<U> {
    let sometimes_enabled: BTreeSet<U> = enabled.iter().flatten().copied().collect();
    sometimes_enabled.difference(acting).copied().find(|unit| match fairness {
        Fairness::None => false,
        Fairness::Weak => enabled.iter().all(|units| units.contains(unit)),
        Fairness::Strong => true,
    })
}
