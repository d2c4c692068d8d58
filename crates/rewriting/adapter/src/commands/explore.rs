//! The state spaces of the selected instances.

use std::time::Duration;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Instant, Phase};
use paramcheck_checker::{counting, export};
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Detail, Failure, Options, Scope, StateSpace, Unknown};
use paramcheck_program::Structure;
use paramcheck_rewriting_search::encoded::{Encoded, reduction, search_limits, withdraw};
use paramcheck_rewriting_search::initial::has_initial_fault;
use paramcheck_rewriting_search::subject::Invalid;
use paramcheck_rewriting_search::sweep::Observations;
use paramcheck_rewriting_successors::export::instance::encode;
use paramcheck_rewriting_successors::ground;
use paramcheck_rewriting_successors::nets::system::symmetry::Family;
use paramcheck_rewriting_successors::triples::Triples;
use paramcheck_rewriting_unfolding::net::Net;

use crate::model::instance::{Selected, scope};
use crate::model::{RewritingModel, not_built, sizes};

/// Reports the state space of each selected instance. Stops after the first incomplete one.
pub(crate) fn explore(
    model: &RewritingModel,
    selected: &Selected,
    options: &Options<'_>,
    budget: &Budget,
    each: &mut dyn FnMut(StateSpace),
) -> Result<(), Failure> {
    let core = &model.core;
    let mut instances = selected.all(&model.core.system, model.subject().signature([]));

    while let Some(next) = instances.next(budget).transpose() {
        let start = Instant::now();
        budget.progress.enter(Phase::Exploring);

        let space = match next {
            Ok(unfolded) if model.subject().excludes(&unfolded, budget) => continue,
            Ok(unfolded) => {
                let scope = scope(&core.system, unfolded.tree(), &core.settings);
                let explicit = |options: &Options<'_>| {
                    let limits = search_limits(options, &unfolded, budget);
                    Ok(
                        match model
                            .subject()
                            .encode_for_search(&unfolded, &[], options, &mut Observations::default(), &limits)
                            .map_err(|invalid| model.failure(invalid))?
                        {
                            Ok(encoded) => state_space(&encoded, scope.clone(), options, &limits),
                            Err(limit) => unexplored(scope.clone(), limit, options, budget),
                        },
                    )
                };
                counting::state_space(unfolded.tree().size(), options, explicit, |options| {
                    counting::of_triples(&triples(model, &unfolded, budget)?, options, budget)
                })?
            }

            Err(limit) if model.protocol.has_value_sorts() => {
                unexplored(selected.scope(&core.system, &core.settings), limit, options, budget)
            }
            Err(limit) => {
                let extent = sizes::extent(&core.system, instances.size..=instances.size);
                unexplored(Scope::new(extent, &core.settings), limit, options, budget)
            }
        };

        let is_incomplete = space.incomplete.is_some();
        each(StateSpace { elapsed: start.elapsed(), ..space });
        if is_incomplete {
            break;
        }
    }
    Ok(())
}

fn triples(model: &RewritingModel, net: &Net, budget: &Budget) -> Result<Structure, Failure> {
    if let Some(expansion) = model.subject().nets() {
        let shown = model.shown_instance(net.tree(), budget)?;
        return encode(&expansion.system, &shown.net).map_err(export::not_encoded);
    }
    let instance = &model.subject().instance(net, budget).map_err(not_built)?;
    if has_initial_fault(instance, budget).map_err(not_built)? {
        return Err(model.failure(Invalid::InitialFault(None)));
    }

    let (commands, labels) = ground::commands(instance, budget).map_err(not_built)?;
    Ok(Triples::new(instance, &commands, &labels, budget).map_err(not_built)?.structure)
}

/// The state space of an instance whose search could not start because of `limit`.
fn unexplored(scope: Scope, limit: Unknown, options: &Options<'_>, budget: &Budget) -> StateSpace {
    withdraw(options, &limit, budget);
    StateSpace {
        scope,
        states: "0".to_owned(),
        transitions: None,
        deadlocks: None,
        depth: None,
        incomplete: Some(limit),
        details: Vec::new(),
        elapsed: Duration::ZERO,
    }
}

fn state_space(
    encoded: &Encoded<'_>,
    scope: Scope,
    options: &Options<'_>,
    limits: &Limits<'_>,
) -> StateSpace {
    let found = encoded.search(&[], reduction(options), limits);

    let ended = if scope.bounds.is_empty() {
        "terminated-states"
    } else {
        "states-terminated-or-stuck-at-the-bounds"
    };
    let counts = [(ended, found.terminated), ("states-with-faults", found.faulty)];
    let counts = counts.into_iter().filter(|(_, count)| *count > 0);
    let mut details: Vec<_> =
        counts.map(|(key, count)| Detail::new(key, count.to_string()).with_value(count)).collect();

    if let Some(mut detail) = symmetry_detail(encoded.net, &found.families) {
        if found.is_partially_reduced {
            detail.key = "partial-symmetry";
            detail.text = "some symmetric states may be counted more than once".to_owned();
        }
        details.push(detail);
    }
    if encoded.is_interned() && options.reduction == Some("all") {
        details.push(Detail::new("reduction", "not available for numbers this large"));
    }

    details.push(Detail::verbose("bits-per-state", found.bits.to_string()).with_value(found.bits));
    if let Some(bytes) = found.peak_bytes {
        let bytes = bytes as f64 / found.states.max(1) as f64;
        details.push(Detail::verbose("bytes-per-state", format!("{bytes:.1}")).with_value(bytes));
    }

    StateSpace {
        scope,
        states: found.states.to_string(),
        transitions: Some(found.transitions.to_string()),
        deadlocks: Some(found.deadlocks.to_string()),
        depth: Some(found.depth),
        incomplete: found.incomplete,
        details,
        elapsed: Default::default(),
    }
}

/// The detail that lists the interchangeable components, if symmetry was used.
fn symmetry_detail(net: &Net, families: &[Family]) -> Option<Detail> {
    let names = |group: &Vec<_>| group.iter().map(|&id| net.components()[id].name.clone()).collect_vec();
    let families = families.iter().map(|family| family.groups.iter().map(names).collect_vec()).collect_vec();
    (!families.is_empty())
        .then(|| Detail::new("symmetry", "symmetric states are counted once").with_value(families))
}
