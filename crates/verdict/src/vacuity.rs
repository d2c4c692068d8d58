//! Whether a proof is vacuous: which states that its error speaks of are never entered, and which
//! interactions never fire.
//!
//! A proof comes in; what [`Vacuous`] lists goes out, or nothing. The smallest instances are explored until
//! everything was seen, which takes a few markings in most systems. What was not seen is put to the direct
//! engine with little effort; its proofs are rechecked as those of verdicts are. What it does not prove is
//! reported as not seen in the instances that were explored, never as more.
//!
//! A state whose mere presence is an error (`#broken >= 1`) is left out: that it is never entered is what the
//! verdict says.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use paramcheck_certificate::check::{self};
use paramcheck_certificate::data::Certificate;
use paramcheck_interface::Bug;
use paramcheck_invariants::direct::Direct;
use paramcheck_invariants::firing::firings;
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_invariants::outcome::{NoExplorer, Outcome};
use paramcheck_invariants::strategy::InvariantChoice;
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::error::{Comparison, Count, ErrorFormula, NamedError};
use paramcheck_model::rule::{InteractionId, RuleId};
use paramcheck_model::system::System;
use paramcheck_nets::instance::net::Net;
use paramcheck_reference::graph::depth_first;
use paramcheck_text::limits::Budget;

use super::bounded_exploration::each_net;
use super::recheck::accepted;
use super::shared::Decider;
use spoken::{spoken_of, suffices};

mod spoken;
#[cfg(test)]
mod tests;

/// How much work the exploration may take: looks at a component of a marking, or at a transition.
const MAX_WORK: usize = 200_000;

/// The work that an instance counts for, however few markings it has.
const WORK_PER_INSTANCE: usize = 500;

/// Systems with more rules, or with a larger smallest instance, are not explored: even the smallest instances
/// would take longer than the proof.
const MAX_RULES: usize = 1_000;
const MAX_SMALLEST: usize = 200;

/// How many joins of the direct engine a question may take.
const MAX_EFFORT: u64 = 10_000;

/// How many states and how many interactions are put to the engine one by one.
const MAX_QUERIES: usize = 16;

/// Up to what something was found never to happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum UpTo {
    /// In every instance with at most this many components, which were explored.
    Size(usize),
    /// In every instance, which the direct engine proved.
    EverySize,
}

/// What makes a proof look vacuous; not both lists are empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Vacuous {
    /// States that the error speaks of and no component enters, ascending.
    pub states: Vec<((TypeId, StateId), UpTo)>,
    /// Interactions that never fire, ascending.
    pub interactions: Vec<((RuleId, InteractionId), UpTo)>,
    /// Whether these are all interactions that the system has.
    pub all_interactions: bool,
}

type LocalState = (TypeId, StateId);
type Interaction = (RuleId, InteractionId);

/// What makes the proof that `error` is never reached look vacuous. `smallest` is the size of the smallest
/// instance.
///
/// # Errors
/// The checker refuses a proof that something never happens.
pub(super) fn vacuous(
    shared: &Decider<'_>,
    error: &NamedError,
    smallest: usize,
    budget: &Budget,
) -> Result<Option<Vacuous>, Bug> {
    let system = shared.system;
    if system.rules.len() > MAX_RULES || smallest > MAX_SMALLEST {
        return Ok(None);
    }
    let mut open = Open::new(system, &error.formula);
    if shared.unseen(budget).is_some_and(|unseen| open.is_seen_despite(unseen)) {
        return Ok(None);
    }
    let all = open.interactions.len();
    let Some(size) = open.explore(system, budget) else { return Ok(None) };
    if open.is_empty() {
        return Ok(None);
    }
    let prover = Prover { system, engine: Direct::new(system).with_effort(MAX_EFFORT), budget };
    let up_to = |is_proved| if is_proved { UpTo::EverySize } else { UpTo::Size(size) };
    let states: BTreeSet<LocalState> = open.states.into_iter().flatten().collect();
    let states: Vec<LocalState> = states.into_iter().collect();
    let never_entered = prover.never_entered(&states)?;
    let mut interactions = Vec::new();
    for (position, interaction) in open.interactions.into_iter().enumerate() {
        let is_proved = position < MAX_QUERIES && prover.never_fires(interaction)?;
        interactions.push((interaction, up_to(is_proved)));
    }
    Ok(Some(Vacuous {
        states: states.into_iter().zip(never_entered.into_iter().map(up_to)).collect(),
        all_interactions: interactions.len() == all,
        interactions,
    }))
}

/// What was not seen to happen.
pub(super) struct Open {
    /// Those together of which one is enough.
    states: BTreeSet<BTreeSet<LocalState>>,
    interactions: BTreeSet<Interaction>,
}

impl Open {
    fn new(system: &System, formula: &ErrorFormula) -> Self {
        let sufficient = suffices(system, formula);
        let spoken = spoken_of(system, formula);
        let mut states: BTreeSet<_> = spoken.iter().map(|states| states - &sufficient).collect();
        states.remove(&BTreeSet::new());
        let reachable =
            system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
        let interactions =
            reachable.flat_map(|(id, rule)| rule.interactions.indices().map(move |one| (id, one)));
        Open { states, interactions: interactions.collect() }
    }

    /// What is left of all states, each by itself, and all interactions. `None` if `budget` ended.
    pub(super) fn of_all(system: &System, budget: &Budget) -> Option<Self> {
        let mut open = Open::new(system, &ErrorFormula::Or(Vec::new()));
        for (component, definition) in system.types.enumerate() {
            open.states.extend(definition.states.indices().map(|state| BTreeSet::from([(component, state)])));
        }
        open.explore(system, budget);
        budget.check().is_ok().then_some(open)
    }

    /// Whether exploration would strike out everything, given what it leaves [of all](Open::of_all).
    fn is_seen_despite(&self, unseen: &Open) -> bool {
        let is_seen = |&state: &LocalState| !unseen.states.contains(&BTreeSet::from([state]));
        unseen.interactions.is_empty() && self.states.iter().all(|states| states.iter().any(is_seen))
    }

    fn is_empty(&self) -> bool {
        self.states.is_empty() && self.interactions.is_empty()
    }

    /// Strikes out what happens in small instances, until nothing is left or the work is done. The size up to
    /// which all instances were explored, and everything that can happen in none of them struck out too;
    /// `None` if not even the smallest were.
    fn explore(&mut self, system: &System, budget: &Budget) -> Option<usize> {
        let mut left = MAX_WORK;

        let (mut rules, mut types) = (BTreeSet::new(), BTreeSet::new());
        let explored = each_net(system, budget, |tree, net| {
            left = left.saturating_sub(WORK_PER_INSTANCE + net.member_count());
            if left == 0 || !self.see(net, &mut left) {
                return false;
            }
            rules.extend(tree.nodes.iter().map(|node| node.rule));
            types.extend(net.components().iter().map(|component| component.component_type));
            !self.is_empty()
        });
        // What could have happened in an instance with these rules and component types only.
        self.states.retain(|states| states.iter().all(|(component, _)| types.contains(component)));
        self.interactions.retain(|(rule, _)| rules.contains(rule));
        explored
    }

    /// Strikes out what happens in an instance; false if that was too much work.
    fn see(&mut self, net: &Net, left: &mut usize) -> bool {
        // Depth-first search sees more than breadth-first search does with as many markings.
        let ended = depth_first(net.initial(), |marking, each| {
            *left = left.saturating_sub(net.components().len() + net.roles().len());
            for (component, &state) in net.components().iter().zip(marking.iter()) {
                self.states.retain(|states| !states.contains(&(component.component_type, state)));
            }
            for transition in net.steps(marking) {
                if *left == 0 {
                    break;
                }
                *left = left.saturating_sub(if net.roles().is_empty() { 1 } else { transition.moves.len() });
                if let Some(interaction) = transition.interaction {
                    self.interactions.remove(&(transition.rule, interaction));
                }
                each(transition.after(marking));
            }
            if self.is_empty() || *left == 0 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        ended.is_continue() || self.is_empty()
    }
}

/// The direct engine, with the checker behind it.
struct Prover<'a> {
    system: &'a System,
    engine: Direct<'a>,
    budget: &'a Budget,
}

impl Prover<'_> {
    /// Per state, whether it is proved that no component of any instance enters it.
    fn never_entered(&self, states: &[LocalState]) -> Result<Vec<bool>, Bug> {
        // Mostly all of them or none can be proved, and one question is cheaper than several.
        if states.is_empty() || self.is_proved(states)? {
            return Ok(vec![true; states.len()]);
        }
        let alone = |(position, state): (usize, &LocalState)| {
            Ok(states.len() > 1 && position < MAX_QUERIES && self.is_proved(std::slice::from_ref(state))?)
        };
        states.iter().enumerate().map(alone).collect()
    }

    /// Whether it is proved that no component of any instance enters any of these states.
    fn is_proved(&self, states: &[LocalState]) -> Result<bool, Bug> {
        let error = entered(states.iter().copied());
        let invariants = simple_after(vec![InvariantKind::SIPHON]);
        match self.engine.decide(&error, &invariants, &mut NoExplorer, self.budget) {
            Outcome::Proved { evidence, .. } => self.is_accepted(&error, &evidence),
            _ => Ok(false),
        }
    }

    /// Whether it is proved that an interaction fires in no instance.
    fn never_fires(&self, (rule, interaction): Interaction) -> Result<bool, Bug> {
        let firings = firings(self.system, rule, interaction);
        // Each is a question.
        if firings.len() > MAX_QUERIES {
            return Ok(false);
        }
        let found = self.engine.never_fire(firings, &simple_kinds(), self.budget);
        found.map_or(Ok(false), |(error, certificate)| self.is_accepted(&error, &certificate))
    }

    fn is_accepted(&self, error: &NamedError, certificate: &Certificate) -> Result<bool, Bug> {
        Ok(accepted(&error.name, check::check(self.system, error, certificate, self.budget))?.is_ok())
    }
}

/// The error condition that some component is in one of `states`.
pub(super) fn entered(states: impl Iterator<Item = LocalState>) -> NamedError {
    let weights = states.map(|(component, state)| (component, state, 1)).collect();
    let formula = ErrorFormula::Count(Count { weights, comparison: Comparison::AtLeast, bound: 1 });
    NamedError { name: "entered".to_owned(), formula }
}

fn simple_kinds() -> Vec<InvariantKind> {
    vec![InvariantKind::TRAP, InvariantKind::MUTEX, InvariantKind::SIPHON, InvariantKind::AtMost(1)]
}

/// The choice that tries `first`, then the simple kinds, and nothing else.
pub(super) fn simple_after(first: Vec<InvariantKind>) -> InvariantChoice {
    let stages = vec![first, simple_kinds()];
    InvariantChoice { stages, dead_interactions: false, last_resort: Vec::new(), exclusive: false }
}
