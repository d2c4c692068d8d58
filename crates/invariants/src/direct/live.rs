//! Liveness for every size.
//!
//! A fair run that violates a property ends, which is a matter of [`safety`], or it has a *limit*: who stays where
//! forever, which transitions fire again and again, and a marking that recurs. A limit is refuted if a component
//! that moves does not go round in circles, if fairness forbids it, if it has places that are never together,
//! if an invariant excludes its marking, or if a ranking falls in it. Limits of all instances are computed as
//! markings are: by a [`fixpoint`] over the grammar, with what is [learned](learn) from single instances.
//!
//! A system, a property and a fairness come in; a certificate goes out, or a limit that is left. No violation is
//! looked for here. `docs/internals/engine.md` has the method.

mod cells;
mod certify;
mod context;
mod fixpoint;
mod graph;
mod junction;
mod learn;
mod never;
mod outline;
mod query;
mod ranks;
mod safety;
mod strategy;

use paramcheck_model::component::TypeId;
use paramcheck_model::live::{Fairness, NamedLiveness, Strength};
use paramcheck_model::system::System;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Phase};

use super::Direct;
use crate::firing::menu;
use crate::strategy::InvariantChoice;
use graph::{Edges, Graph, States};
use query::Query;

pub use super::refute::rank::{MAX_WEIGHT, ranking};
pub use query::{Limit, LivenessOutcome};

/// How many net transitions the interactions of one rule may stand for.
const MAX_STEPS: usize = 4_096;

impl Direct<'_> {
    /// Tries to prove that every instance has a live property under `fairness`, with the help of `invariants`.
    /// Each limit that is left is shown to `is_real`; if that finds a violation, nothing more is tried.
    pub fn decide_live(
        &self,
        live: &NamedLiveness,
        fairness: &Fairness,
        invariants: &InvariantChoice,
        is_real: &mut dyn FnMut(&Limit) -> bool,
        budget: &Budget,
    ) -> LivenessOutcome {
        let graphs = match graphs(self.system) {
            Ok(graphs) => graphs,
            Err(why) => return LivenessOutcome::Unsupported(why),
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
                &Query { engine, live, fairness, invariants, graphs, contexts, budget },
                is_real,
            ))
        });
        outcome.unwrap_or_else(|stop| LivenessOutcome::Open { limit: None, stopped: Some(stop) })
    }
}

/// The graphs of all types, or why limits of this system can't be followed.
fn graphs(system: &System) -> Result<IndexVec<TypeId, Graph>, String> {
    if system.has_quantified_interactions() {
        return Err(
            "in systems with `all` or `some`, liveness is checked only for individual instances".to_owned()
        );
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
            return Err(format!("rule {} expands to more than {MAX_STEPS} transitions", rule.label));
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
