//! The state spaces of instances, and conversions between the options and results of the explorer and of the
//! interface.

use std::time::Duration;

use itertools::Itertools;
use paramcheck_dispatch::{counting, export};
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::cluster::Job;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Choice, Detail, Failure, Options, Reason, Scope, StateSpace, Unknown};
use paramcheck_rewriting_engine::export::instance::encode;
use paramcheck_rewriting_engine::nets::system::search::{NetExploration, Reduction, Until, explore_net};
use paramcheck_rewriting_engine::nets::system::symmetry::Family;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_instance::structure::Signature;
use paramcheck_rewriting_instance::unfold::NotUnfolded;
use paramcheck_text::limits::{Budget, Instant, Phase};

use super::select::not_enumerated;
use super::{Instance, InstanceModel};
use crate::language::sizes;

/// The values of `--reduction`.
pub(in crate::language) const REDUCTIONS: &[Choice] = &[
    Choice { name: "none", help: "visit every reachable state" },
    Choice { name: "stubborn", help: "partial-order reduction by stubborn sets; preserves deadlocks only" },
    Choice { name: "symmetry", help: "identify states that differ by a permutation of symmetric components" },
    Choice { name: "all", help: "every reduction that is sound for the properties" },
];

/// Reports the state space of each selected instance. Stops after the first incomplete one.
pub(super) fn explore(
    model: &InstanceModel,
    options: &Options<'_>,
    budget: &Budget,
    each: &mut dyn FnMut(StateSpace),
) -> Result<(), Failure> {
    let core = &model.core;
    let system = &model.core.system;
    let mut instances = model.selected.all(system, Signature::default());
    loop {
        let start = Instant::now();
        let instance = match instances.next(budget) {
            Ok(Some(instance)) => instance,
            Ok(None) => return Ok(()),
            Err(limit) => {
                withdraw(options, &limit, budget);
                let extent = sizes::extent(system, instances.size..=instances.size);
                each(StateSpace {
                    elapsed: start.elapsed(),
                    ..unexplored(Scope::new(extent, &core.settings), limit)
                });
                return Ok(());
            }
        };
        let explicit = |options: &Options<'_>| {
            budget.progress.enter(Phase::Exploring);
            let limits = search_limits(options, &instance, budget);
            let found =
                explore_net(system, &instance.net, &[], reduction(options), &limits, Until::Exhausted);
            Ok(StateSpace {
                scope: instance.scope(core),
                states: found.states.to_string(),
                transitions: Some(found.transitions.to_string()),
                deadlocks: Some(found.dead.saturating_sub(found.terminated).to_string()),
                depth: Some(found.depth),
                incomplete: limit(found.end, limits.max_states),
                details: details(&instance.net, &found),
                elapsed: Duration::ZERO,
            })
        };
        let space = counting::state_space(instance.tree.size(), options, explicit, |options| {
            counting::of_triples(
                &encode(system, &instance.net).map_err(export::not_encoded)?,
                options,
                budget,
            )
        })?;
        let is_incomplete = space.incomplete.is_some();
        each(StateSpace { elapsed: start.elapsed(), ..space });
        if is_incomplete {
            return Ok(());
        }
    }
}

/// The state space of an instance whose search could not start because of `limit`.
pub(in crate::language) fn unexplored(scope: Scope, limit: Unknown) -> StateSpace {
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

fn details(net: &Net, found: &NetExploration) -> Vec<Detail> {
    let mut details = Vec::new();
    if found.terminated > 0 {
        let text = found.terminated.to_string();
        details.push(Detail::new("terminated-states", text).with_value(found.terminated));
    }
    if found.reduction.stubborn {
        details.push(
            Detail::new("stubborn-sets", "all deadlocks are counted, but not all states").with_value(true),
        );
    }
    details.extend(symmetry_detail(net, &found.families));
    let bytes = found.peak_bytes as f64 / found.states.max(1) as f64;
    details.push(Detail::verbose("bits-per-state", found.bits.to_string()).with_value(found.bits));
    details.push(Detail::verbose("bytes-per-state", format!("{bytes:.1}")).with_value(bytes));
    details
}

/// The detail that lists the interchangeable components, if symmetry was used.
pub(in crate::language) fn symmetry_detail(net: &Net, families: &[Family]) -> Option<Detail> {
    let names = |group: &Vec<_>| group.iter().map(|&id| net.components()[id].name.clone()).collect_vec();
    let families = families.iter().map(|family| family.groups.iter().map(names).collect_vec()).collect_vec();
    (!families.is_empty())
        .then(|| Detail::new("symmetry", "symmetric states are counted once").with_value(families))
}

/// The limits of a search in one instance.
pub(in crate::language) fn search_limits<'a>(
    options: &Options<'a>,
    instance: &Instance,
    budget: &'a Budget,
) -> Limits<'a> {
    Limits {
        threads: options.threads,
        max_states: options.state_limit(),
        memory: options.memory.and_then(|bytes| usize::try_from(bytes).ok()),
        job: options.cluster.map(|cluster| Job::of(cluster).part(&instance.tree)),
        ..Limits::new(budget)
    }
}

pub(in crate::language) fn reduction(options: &Options<'_>) -> Reduction {
    Reduction {
        stubborn: matches!(options.reduction, Some("stubborn" | "all")),
        symmetry: matches!(options.reduction, Some("symmetry" | "all")),
    }
}

/// The number of states up to which a check uses no symmetry by default, so that it reports their exact number.
const UNREDUCED_STATES: usize = 10_000;

/// The limits of the unreduced search with which a check begins, if it may then switch to symmetry reduction.
pub(in crate::language) fn unreduced_limits<'a>(
    options: &Options<'_>,
    limits: &Limits<'a>,
) -> Option<Limits<'a>> {
    let may_switch =
        options.reduction.is_none() && options.cluster.is_none() && limits.max_states > UNREDUCED_STATES;
    may_switch.then_some(Limits { max_states: UNREDUCED_STATES, ..*limits })
}

/// Notifies the other processes of the cluster that this process will not join their next search.
pub(in crate::language) fn withdraw(options: &Options<'_>, limit: &Unknown, budget: &Budget) {
    if let (Some(cluster), Some(stop)) = (options.cluster, limit.reason.stop()) {
        Job::of(cluster).withdraw(stop, budget);
    }
}

/// The reason why a search did not visit all states, or `None` if it did.
pub(super) fn limit(end: End, max_states: usize) -> Option<Unknown> {
    match end {
        End::Exhausted => None,
        End::Reached | End::Undecided => Some(undecided()),
        End::StateLimit => Some(Unknown::state_limit(max_states)),
        End::TooLarge => Some(not_enumerated(NotUnfolded::TooLarge)),
        End::Stopped(stop) => Some(stop.into()),
    }
}

/// The reason why a search ended early, for searches that do not report one.
pub(super) fn stop_or_state_limit(budget: &Budget, max_states: usize) -> Unknown {
    budget.check().map_or_else(Unknown::from, |()| Unknown::state_limit(max_states))
}

pub(super) fn undecided() -> Unknown {
    Unknown::new(Reason::Inconclusive, "the error condition is too expensive to evaluate in some states")
}
