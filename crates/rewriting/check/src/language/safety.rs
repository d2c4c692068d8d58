//! Conversion of a safety verdict for all sizes to a [`CheckResult`].

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_dispatch::concrete::relevant_scope;
use paramcheck_driver::text::{grouped, plural, time};
use paramcheck_interface::{Bug, CheckResult, CheckedBy, Detail, Extent, Proof, Property, Scope};
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_direct::record::{Finding, QueryRecord};
use paramcheck_rewriting_direct::strategy::Subject;
use paramcheck_rewriting_engine::nets::system::goal::implies_dead;
use paramcheck_rewriting_instance::net::{ComponentId, Marking, Net};
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::system::System;
use serde_json::json;

use super::model::RewritingModel;
use super::pictures::Scene;
use super::{sizes, words};
use paramcheck_rewriting_strategy::{
    PotentialCounterexample, Proved, Reach, Status, Unresolved, UpTo, Vacuous, Verdict,
};

/// The maximum number of MONA's automata that are listed per formula.
const MAX_AUTOMATA: usize = 8;

pub(super) fn to_result(
    model: &RewritingModel,
    property: &Property,
    verdict: &Verdict,
) -> Result<CheckResult, Bug> {
    let core = &model.core;
    let system = &*core.system;
    let new = |extent, status| {
        CheckResult::new(
            property.clone(),
            relevant_scope(Scope::new(extent, &core.settings), property),
            status,
        )
    };
    let mut result = match &verdict.status {
        Status::Proved(proved) => CheckResult {
            remarks: proved.vacuous.iter().flat_map(|vacuous| vacuity(system, vacuous)).collect(),
            details: proof_details(proved),
            ..new(Extent::AllSizes, proof(proved).into())
        },
        Status::Violated(violated) => {
            let net = &violated.net;
            let mut remarks = Vec::from_iter(idle_components(net));
            let dead = violated.trace.markings.last().filter(|_| implies_dead(&verdict.error.formula));
            remarks.extend(dead.and_then(|marking| not_final(system, net, marking)));
            if !violated.is_shortest {
                remarks.push("a shorter counterexample may exist".to_owned());
            }
            CheckResult {
                remarks,
                ..model.violated_on_net(property, Some(&verdict.error), net, &violated.trace)?
            }
        }
        Status::Unknown(unresolved) => CheckResult {
            details: unknown_details(system, unresolved),
            ..new(Extent::AllSizes, words::unknown(system, &unresolved.why, unresolved.explored).into())
        },
    };
    result.details.push(words::smallest(system, &verdict.smallest));
    result.details.extend(verdict.queries.iter().map(|query| formula(system, &property.name, query)));
    Ok(result)
}

/// A phrase such as `trap invariant` or `trap and mutex invariants`, or `None` if `invariants` is empty.
pub(super) fn invariants_phrase(invariants: &[String]) -> Option<String> {
    let names = invariants.iter().map(|name| if name == "clauses" { "clause" } else { name }).collect_vec();
    let noun = if names.len() == 1 { "invariant" } else { "invariants" };
    (!names.is_empty()).then(|| format!("{} {noun}", words::listed(&names)))
}

/// The names of these kinds in `--invariants`.
pub(super) fn kind_names(kinds: &[InvariantKind], has_clauses: bool) -> Vec<String> {
    kinds.iter().map(InvariantKind::to_string).chain(has_clauses.then(|| "clauses".to_owned())).collect()
}

pub(super) fn proof(proved: &Proved) -> Proof {
    let mut invariants = kind_names(&proved.invariants, proved.uses_clauses());
    invariants.extend((!proved.network().is_empty()).then(|| "network".to_owned()));
    let method = invariants_phrase(&invariants).unwrap_or_else(|| "no invariant needed".to_owned());
    match proved.certificate.is_some() || proved.clauses.is_some() {
        true => Proof { method, invariants, checked_by: CheckedBy::Certificate },
        false => Proof { method: format!("{method}, by MONA"), invariants, checked_by: CheckedBy::None },
    }
}

pub(super) fn proof_details(proved: &Proved) -> Vec<Detail> {
    let mut details = Vec::from_iter(dropped(proved.dropped));
    let lemmas =
        proved.certificate.iter().map(|own| ("lemmas", own.lemmas.len())).filter(|(_, count)| *count > 0);
    let clauses = proved.clauses.iter().map(|own| ("clauses", own.certificate.size()));
    details.extend(
        lemmas.chain(clauses).map(|(key, count)| Detail::verbose(key, grouped(count)).with_value(count)),
    );
    let by_sets = proved.certificate.iter().filter(|certificate| certificate.network.is_empty());
    details.extend(by_sets.map(|certificate| certificate_size([certificate], 0, 0)));
    details
}

fn dropped(count: usize) -> Option<Detail> {
    let text = format!("{} that provably never fire", plural(count, "transition"));
    (count > 0).then(|| Detail::verbose("dropped", text).with_value(count))
}

/// The total size of `certificates`, plus additional `configurations` and `sets`.
pub(super) fn certificate_size<'a>(
    certificates: impl IntoIterator<Item = &'a Certificate>,
    mut configurations: usize,
    mut sets: usize,
) -> Detail {
    let mut parts = 0;
    for proof in certificates.into_iter().flat_map(Certificate::proofs) {
        configurations += proof.configurations.len();
        sets += proof.sets.len();
        parts += proof.parts.len();
    }
    let text =
        [plural(configurations, "configuration"), plural(sets, "set"), plural(parts, "part")].join(", ");
    Detail::verbose("certificate", text)
        .with_value(json!({ "configurations": configurations, "sets": sets, "parts": parts }))
}

/// The remarks that explain why a proof may be vacuous.
fn vacuity(system: &System, vacuous: &Vacuous) -> Vec<String> {
    let extent = |up_to| match up_to {
        UpTo::EverySize => "in any instance".to_owned(),
        UpTo::Size(size) => format!("in any instance with {}", sizes::up_to(system, size)),
    };
    // One remark per range of sizes. Facts that are proved for all sizes come first.
    let remarks = |items: Vec<(UpTo, String)>, singular: &str, plural: &str| {
        let remarks = items.iter().map(|(up_to, _)| *up_to).sorted().rev().dedup().map(|up_to| {
            let names = items.iter().filter(|item| item.0 == up_to).map(|(_, name)| name).collect_vec();
            let verb = if names.len() == 1 { singular } else { plural };
            format!("{} {verb} {}", words::listed(&names), extent(up_to))
        });
        remarks.collect_vec()
    };
    let states = vacuous.states.iter();
    let states =
        states.map(|&((owner, state), up_to)| (up_to, format!("`{}`", system.state_name(owner, state))));
    let mut all = remarks(states.collect(), "is never entered", "are never entered");
    if vacuous.all_interactions {
        let up_to = vacuous.interactions.iter().map(|&(_, up_to)| up_to).min();
        all.extend(up_to.map(|up_to| format!("no interaction ever fires {}", extent(up_to))));
    } else {
        let idle = vacuous.interactions.iter();
        let idle = idle.map(|&((rule, id), up_to)| (up_to, words::interaction(system, rule, id)));
        all.extend(remarks(idle.collect(), "never fires", "never fire"));
    }
    all.into_iter().map(|remark| format!("possibly vacuous: {remark}")).collect()
}

/// The remark that an instance may be unintended, because some of its components can never move.
fn idle_components(net: &Net) -> Option<String> {
    if net.transitions().is_empty() && net.roles().is_empty() {
        return Some("this instance has no transitions; the rules may allow it by mistake".to_owned());
    }
    let members: BTreeSet<_> =
        net.roles().iter().flat_map(|roles| &roles.members).map(|member| member.component).collect();
    let is_idle = |&id: &ComponentId| net.transitions_of(id).is_empty() && !members.contains(&id);
    let idle = net.components().indices().filter(is_idle).map(|id| &net.components()[id].name).collect_vec();
    let names = (!idle.is_empty()).then(|| words::listed(&idle))?;
    Some(format!("no transition involves {names}; the rules may allow this instance by mistake"))
}

/// The remark that a deadlock may be intended termination, because no transition leaves any of its non-final
/// states.
fn not_final(system: &System, net: &Net, marking: &Marking) -> Option<String> {
    let states =
        net.components().iter().map(|component| component.component_type).zip(marking.iter().copied());
    let states: BTreeSet<_> =
        states.filter(|&(id, state)| !system.types[id].states[state].is_final).collect();
    let has_outgoing = |&(id, state): &(TypeId, StateId)| {
        system.types[id].transitions.iter().any(|transition| transition.from == state)
    };
    if states.is_empty() || states.iter().any(has_outgoing) {
        return None;
    }
    let names = states.iter().map(|&(id, state)| format!("`{}`", system.state_name(id, state))).collect_vec();
    let names = words::listed(&names);
    let them = if states.len() == 1 { "it" } else { "them" };
    Some(format!(
        "no transition leaves {names}; declare {them} `final` if this is termination and not a deadlock"
    ))
}

fn unknown_details(system: &System, unresolved: &Unresolved) -> Vec<Detail> {
    let mut details =
        Vec::from_iter(unresolved.subformula.iter().map(|text| Detail::new("subformula", text)));
    for (position, PotentialCounterexample { net, marking, reach, .. }) in
        unresolved.potential_counterexample.iter().chain(&unresolved.others).enumerate()
    {
        let scene = Scene::new(system, net, marking);
        let lines = [words::marking(system, net, marking)];
        let spurious = (*reach == Reach::Unreached).then_some("this state is unreachable");
        details
            .push(Detail { is_verbose: position > 0, ..potential_counterexample(scene, spurious, &lines) });
    }
    let tried = kind_names(&unresolved.tried, unresolved.clauses);
    if !tried.is_empty() {
        details.push(Detail::new("tried", tried.join(", ")).with_value(tried));
    }
    details.extend(dropped(unresolved.dropped.len()));
    details.push(words::explored(unresolved.explored));
    details
}

/// The detail for a state that no invariant excludes. `lines` describe the state, and `spurious` is the
/// reason why it is not a real counterexample, if that is known.
pub(super) fn potential_counterexample(scene: Scene<'_>, spurious: Option<&str>, lines: &[String]) -> Detail {
    let Scene { system, tree, net, marking, .. } = scene;
    let status =
        spurious.map_or("not explored completely".to_owned(), |reason| format!("spurious: {reason}"));
    let text = format!("with {} ({status})\n{}", sizes::of_tree(system, tree), lines.join("\n"));
    Detail::new("potential-counterexample", text).with_value(json!({
        "instance": print_term(system, tree),
        "size": tree.size(),
        "marking": words::marking_argument(system, net, marking),
        "spurious": spurious.is_some(),
    }))
}

/// The detail for a formula that MONA has decided, with the automata that took longest to build.
fn formula(system: &System, error: &str, query: &QueryRecord) -> Detail {
    let subject = match &query.subject {
        Subject::Error => error.to_owned(),
        Subject::Enabled(firing) => format!("{} is enabled", words::combination(system, firing)),
    };
    let kinds = kind_names(&query.kinds, false);
    let result = match query.finding {
        Finding::Unsatisfiable => "unsatisfiable",
        Finding::Satisfiable => "satisfiable",
        Finding::Failed(_) => "failed",
    };
    let invariants = invariants_phrase(&kinds).unwrap_or_else(|| "no invariant".to_owned());
    let size = plural(query.subformulas, "subformula");
    let mut lines = vec![format!("{subject}, with {invariants}: {result} ({size}, {})", time(query.time))];
    let slowest = query.automata.iter().sorted_by_key(|automaton| std::cmp::Reverse(automaton.time));
    lines.extend(slowest.take(MAX_AUTOMATA).map(|automaton| {
        let subformula = automaton.subformula.as_deref().unwrap_or("conjuncts so far");
        let states = automaton.states;
        let nodes = automaton.nodes;
        format!("{states:>6} states {nodes:>7} nodes {:>7}  {subformula}", time(automaton.time))
    }));
    Detail::verbose("formula", lines.join("\n")).with_value(json!({
        "subject": subject,
        "invariants": kinds,
        "dropped": query.dropped,
        "subformulas": query.subformulas,
        "automata": query.automata.len(),
        "result": result,
    }))
}
