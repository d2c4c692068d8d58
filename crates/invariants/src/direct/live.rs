//! Liveness proofs for all sizes.
//!
//! A fair run that violates a property is either finite, which is a [`safety`] problem, or has a *limit*. A
//! limit consists of the components that stay in one state forever, the transitions that fire infinitely
//! often, and a recurring marking. It is refuted if a moving component follows no cycle, if it is unfair, if
//! it has mutually exclusive places, if an invariant excludes its marking, or if a ranking decreases in it.
//! Like markings, the limits of all instances are computed by a [`fixpoint`] over the grammar, using
//! invariants and rankings [learned](learn) from single instances.
//!
//! The input is a system, a property and a fairness assumption. The output is a certificate or an unrefuted
//! limit. This module does not search for counterexamples. `docs/internals/engine.md` describes the method.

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
pub use query::{Limit, LivenessOutcome, WithLemmas};

/// The maximum number of net transitions that the interactions of one rule may expand to.
const MAX_STEPS: usize = 4_096;

impl Direct<'_> {
    /// Tries to prove that every instance satisfies a liveness property under `fairness`, using `invariants`.
    /// Each unrefuted limit is passed to `is_real`; if that confirms a violation, the attempt ends.
    pub fn decide_live(
        &self,
        live: &NamedLiveness,
        fairness: &Fairness,
        invariants: &InvariantChoice,
        with_lemmas: WithLemmas<'_>,
        is_real: &mut dyn FnMut(&Limit) -> bool,
        budget: &Budget,
    ) -> LivenessOutcome {
        let graphs = match graphs(self.system) {
            Ok(graphs) => graphs,
            Err(why) => return LivenessOutcome::Unsupported(why),
        };
        budget.progress.enter(Phase::Proving);
        // If the goal becomes unreachable, then some strongly fair run avoids it.
        let fairness = match live.form.is_possibility() {
            true => Fairness::default().throughout(Strength::Strong),
            false => fairness.clone(),
        };
        // Patterns would keep variables in the interfaces of symbols.
        let system = safety::with_patterns(self.system, &[], []);
        let outcome = Direct::within(&system, budget).and_then(|engine| {
            let engine = &engine.with_effort(self.max_effort);
            let contexts = context::contexts(engine, &graphs, budget)?;
            Ok(strategy::run(
                &Query { engine, live, fairness, invariants, with_lemmas, graphs, contexts, budget },
                is_real,
            ))
        });
        outcome.unwrap_or_else(|stop| LivenessOutcome::Open { limit: None, stopped: Some(stop) })
    }
}

/// Returns the graphs of all component types, or the reason why the system is not supported.
fn graphs(system: &System) -> Result<IndexVec<TypeId, Graph>, String> {
    if system.has_quantified_interactions() {
        return Err(
            "in systems with `all` or `some`, liveness is checked only for individual instances".to_owned()
        );
    }
    for rule in system.rules.iter() {
        let transition_count = |&(port, variable): &_| {
            menu(system, rule.variables[variable].types.iter().copied(), port).len().max(1)
        };
        let steps = rule.interactions.iter().map(|interaction| {
            interaction.participants.iter().map(transition_count).fold(1, usize::saturating_mul)
        });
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
