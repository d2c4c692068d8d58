//! Liveness for every size.
//!
//! A fair run that violates a property ends, which is a matter of [`safety`], or it has a *limit*: who stays where
//! for ever, which transitions fire again and again, and a marking that recurs. A limit is refuted if a component
//! that moves does not go round in circles, if fairness forbids it, if it has places that are never together,
//! if an invariant excludes its marking, or if a ranking falls in it. Limits of all instances are computed as
//! markings are: by a [`fixpoint`] over the grammar, with what is [learnt](learn) from single instances.
//!
//! A system, a property and a fairness come in; a certificate goes out, or a limit that is left. No violation is
//! looked for here. `docs/engine-live.md` has the method.

mod cells;
mod certify;
mod context;
mod fixpoint;
mod graph;
mod junction;
mod learn;
mod never;
mod outline;
mod ranks;
mod safety;
mod strategy;

use paramcheck_certificate::data::live::{LiveCertificate, Precision};
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::live::{Fairness, Live, NamedLive, Strength};
use paramcheck_model::rule::{Rule, RuleId};
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::net::{ComponentId, Marking, Net, NetTransitionId};
use paramcheck_nets::instance::unfold::{NotUnfolded, try_unfold};
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Phase, Stop};

use super::Direct;
use crate::firing::menu;
use crate::outcome::Halt;
use crate::strategy::InvariantChoice;
use context::Contexts;
use graph::{Edges, Graph, States};
use never::Together;

pub use super::refute::rank::{MAX_WEIGHT, ranking};

/// How many net transitions the interactions of one rule may stand for.
const MAX_STEPS: usize = 4_096;

/// The size of the largest instance that is learnt from.
const MAX_INSTANCE: usize = 100_000;

/// What the engine found about a live property.
#[derive(Clone, Debug)]
pub enum LiveOutcome {
    /// Every instance has it.
    Proved(Box<LiveCertificate>),
    /// There is no proof.
    Open {
        /// The last limit that nothing refuted; none if there were too many to find one.
        limit: Option<Limit>,
        /// What ended the run, if anything did.
        stopped: Option<Stop>,
    },
    /// The engine proves nothing of this system; why.
    Unsupported(String),
}

/// What a run that violates the property might look like in the end. Numbers are those of the tree's net.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limit {
    /// The instance.
    pub tree: RewritingTree,
    /// A marking that recurs, or the last one.
    pub marking: Marking,
    /// The transitions that fire again and again, ascending; none if the run ends.
    pub recurring: Vec<NetTransitionId>,
    /// Who waits in vain, if the property is about each component by itself.
    pub waiting: Option<ComponentId>,
}

impl Limit {
    /// Per component the states that it is in again and again: ascending, and at least one.
    pub fn visited(&self, net: &Net) -> IndexVec<ComponentId, Vec<StateId>> {
        let mut visited: IndexVec<_, States> = self.marking.iter().map(|_| 0).collect();
        for one in self.recurring.iter().flat_map(|&id| &net.transitions()[id].moves) {
            visited[one.component] |= graph::bit(one.from);
        }
        let states =
            |(id, &all)| if all == 0 { vec![self.marking[id]] } else { graph::members(all).collect() };
        visited.enumerate().map(states).collect()
    }
}

impl Direct<'_> {
    /// Tries to prove that every instance has a live property under `fairness`, with the help of `invariants`.
    /// Each limit that is left is shown to `is_real`; if that finds a violation, nothing more is tried.
    pub fn decide_live(
        &self,
        live: &NamedLive,
        fairness: &Fairness,
        invariants: &InvariantChoice,
        is_real: &mut dyn FnMut(&Limit) -> bool,
        budget: &Budget,
    ) -> LiveOutcome {
        let graphs = match graphs(self.system) {
            Ok(graphs) => graphs,
            Err(why) => return LiveOutcome::Unsupported(why),
        };
        budget.progress.enter(Phase::Proving);
        // Where something is no longer possible, a run that is fair to everything does without it.
        let fairness = match live.form.is_possibility() {
            true => Fairness::default().throughout(Strength::Strong),
            false => fairness.clone(),
        };
        // Patterns would keep variables in sight.
        let system = safety::with_patterns(self.system, &[], []);
        let outcome = Direct::within(&system, budget).and_then(|engine| {
            let engine = &engine.with_effort(self.max_effort);
            let contexts = context::contexts(engine, &graphs, budget)?;
            Ok(strategy::run(
                &Question { engine, live, fairness, invariants, graphs, contexts, budget },
                is_real,
            ))
        });
        outcome.unwrap_or_else(|stop| LiveOutcome::Open { limit: None, stopped: Some(stop) })
    }
}

/// The graphs of all types, or why limits of this system can't be followed.
fn graphs(system: &System) -> Result<IndexVec<TypeId, Graph>, String> {
    if system.has_collectives() {
        return Err("live properties of systems with `all` or `some` are decided for single instances only"
            .to_owned());
    }
    for rule in system.rules.iter() {
        let ways = |&(port, variable): &_| {
            menu(system, rule.variables[variable].types.iter().copied(), port).len().max(1)
        };
        let steps = rule
            .interactions
            .iter()
            .map(|one| one.participants.iter().map(ways).fold(1, usize::saturating_mul));
        if steps.fold(0, usize::saturating_add) > MAX_STEPS {
            return Err(format!("rule {} stands for more than {MAX_STEPS} transitions", rule.label));
        }
    }
    let too_large = |name| {
        format!(
            "`{name}` has more than {} states, or more than {} edges between them",
            States::BITS,
            Edges::BITS
        )
    };
    system
        .types
        .iter()
        .map(|component| Graph::new(component).ok_or_else(|| too_large(&component.name)))
        .collect()
}

/// What all attempts at one property have in common.
struct Question<'a> {
    engine: &'a Direct<'a>,
    live: &'a NamedLive,
    fairness: Fairness,
    invariants: &'a InvariantChoice,
    graphs: IndexVec<TypeId, Graph>,
    contexts: Contexts,
    budget: &'a Budget,
}

impl Question<'_> {
    /// Whether a violation has a component that waits in vain.
    fn is_about_each(&self) -> bool {
        matches!(self.live.form, Live::Response { .. } | Live::PossibleEach(_))
    }

    /// The rules that occur in some tree.
    fn rules(&self) -> impl Iterator<Item = (RuleId, &Rule)> {
        let system = self.engine.system;
        system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable)
    }

    fn unfold(&self, system: &System, tree: &RewritingTree) -> Result<Net, Halt> {
        try_unfold(system, tree, MAX_INSTANCE, self.budget).map_err(|why| match why {
            NotUnfolded::Stopped(stop) => Halt::Stopped(stop),
            NotUnfolded::TooLarge => Halt::Effort,
        })
    }
}

/// What one attempt knows of limits; see [`LiveCertificate`].
struct Setting {
    precision: Precision,
    never: Vec<Together>,
    preferred: Vec<Together>,
}
