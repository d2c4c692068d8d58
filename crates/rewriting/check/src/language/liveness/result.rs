//! Conversion of a liveness verdict for all sizes to a [`CheckResult`].

use std::collections::BTreeSet;

use paramcheck_interface::{
    Bug, CheckResult, CheckedBy, Detail, Extent, Fairness as Level, Proof, Property, Reason, Scope, Settings,
};
use paramcheck_rewriting_certificate::data::live::LivenessCertificate;
use paramcheck_rewriting_certificate::data::{Certificate, LemmaProof};
use paramcheck_rewriting_direct::direct::live::Limit;
use paramcheck_rewriting_direct::strategy::InvariantChoice;
use paramcheck_rewriting_instance::unfold::unfold;
use paramcheck_rewriting_model::live::{NamedLiveness, Strength, print};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::Budget;
use serde_json::json;

use crate::language::model::{Core, RewritingModel};
use crate::language::pictures::Scene;
use crate::language::safety::{certificate_size, invariants_phrase, kind_names, potential_counterexample};
use crate::language::temporal::{Refuted, Temporal};
use crate::language::{sizes, words};
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_strategy::live::{LivenessVerdict, MoreFairness, granted, level, strongest};

/// The maximum number of steps that are listed for a potential counterexample.
const MAX_RECURRING: usize = 12;

/// The scope of a result that assumes fairness up to `strength`.
fn scope(core: &Core, live: &NamedLiveness, extent: Extent, strength: Strength) -> Scope {
    let fairness = (!live.form.is_possibility()).then(|| level(strength));
    Scope::new(extent, &Settings { fairness, ..core.settings.clone() })
}

pub(in crate::language) fn to_result(
    model: &RewritingModel,
    property: &Property,
    verdict: &LivenessVerdict,
    budget: &Budget,
) -> Result<CheckResult, Bug> {
    let core = &model.core;
    let system = &*core.system;
    let live = &verdict.live;
    let granted = granted(core.settings.fairness, &system.fairness);
    let new = |extent, fairness, status| {
        CheckResult::new(property.clone(), scope(core, live, extent, strongest(fairness)), status)
    };
    let mut result = match &verdict.status {
        Status::Proved(proved) => {
            let mut result = new(Extent::AllSizes, &proved.fairness, proof(&proved.certificate).into());
            if let Some(&(strength, None)) = verdict.fairness_levels.last() {
                let under = under(strength);
                result.remarks.push(format!(
                    "the property may also hold {under}; a brief proof attempt was inconclusive"
                ));
            }
            result.details.push(size(&proved.certificate));
            result
        }
        Status::Violated(violated) => {
            // The search has laid out this instance before, and a counterexample must not be lost.
            let instance = model
                .instance(&violated.net, &Budget::unlimited())
                .map_err(|why| Bug::new(why.to_string()))?;
            let temporal = Temporal::Liveness(live.clone());
            let Refuted { mut result, blames_declaration } =
                model.refuted(property, &temporal, &instance, violated.refutation.clone(), budget)?;
            // `--fairness` affects neither `unfair` steps nor `each`, so "fairness does not help" would mislead.
            let more = violated.more.as_ref();
            let more =
                more.filter(|more| !blames_declaration || !matches!(more, MoreFairness::DoesNotHelp(_)));
            result.remarks.extend(more.map(|more| more_fairness(system, more)));
            result
        }
        Status::Unknown(unresolved) => {
            let unknown = words::unknown(system, &unresolved.why, unresolved.explored);
            let mut result = new(Extent::AllSizes, &granted, unknown.into());
            let is_spurious = unresolved.why.reason == Reason::Inconclusive;
            result.details.extend(unresolved.limit.iter().map(|found| limit(system, found, is_spurious)));
            result.details.push(words::explored(unresolved.explored));
            result
        }
    };
    let is_verbose = matches!(verdict.status, Status::Violated(_));
    result.details.extend(
        weaker_levels(system, &verdict.fairness_levels).map(|detail| Detail { is_verbose, ..detail }),
    );
    // The scope states only the strongest fairness, which the model may assume for just some actions.
    if !live.form.is_possibility() && granted != granted.throughout(strongest(&granted)) {
        let is_verbose = matches!(verdict.status, Status::Proved(_));
        result
            .details
            .push(Detail { is_verbose, ..Detail::new("fairness", print::fairness(system, &granted)) });
    }
    result.details.push(words::smallest(system, &verdict.smallest));
    Ok(result)
}

/// Returns the proofs of the safety properties that a certificate relies on.
fn safety_proofs(certificate: &LivenessCertificate) -> impl Iterator<Item = &LemmaProof> {
    certificate.lemmas.iter().map(|lemma| &lemma.proof).chain(&certificate.ending)
}

fn by_sets(proof: &LemmaProof) -> Option<&Certificate> {
    if let LemmaProof::Sets(own) = proof { Some(own) } else { None }
}

/// Describes the size of a certificate.
pub(super) fn size(certificate: &LivenessCertificate) -> Detail {
    certificate_size(
        safety_proofs(certificate).filter_map(by_sets),
        certificate.configurations.len(),
        certificate.sets.len(),
    )
}

/// Describes the method of a proof, omitting the reasoning that all liveness proofs share.
pub(in crate::language) fn proof(certificate: &LivenessCertificate) -> Proof {
    let sets = safety_proofs(certificate)
        .filter_map(by_sets)
        .flat_map(|certificate| certificate.proofs())
        .flat_map(|proof| &proof.sets)
        .map(|set| set.kind.as_str());
    let names: BTreeSet<&str> = sets.chain(certificate.sets.iter().map(|set| set.kind.as_str())).collect();
    let kinds = InvariantChoice::only(names.iter().filter_map(|name| name.parse().ok())).kinds();
    let has_clauses =
        safety_proofs(certificate).any(|proof| by_sets(proof).is_none_or(|own| !own.lemmas.is_empty()));
    let invariants = kind_names(&kinds, has_clauses);
    let method = invariants_phrase(&invariants).unwrap_or_else(|| "cycle analysis".to_owned());
    Proof { method, invariants, checked_by: CheckedBy::Certificate }
}

fn under(strength: Strength) -> String {
    match level(strength) {
        Level::None => "without fairness".to_owned(),
        level => format!("under {} fairness", level.name()),
    }
}

/// The fairness levels at which a counterexample was found.
pub(super) fn weaker_levels(system: &System, levels: &[(Strength, Option<RewritingTree>)]) -> Option<Detail> {
    let violated = || levels.iter().filter_map(|(strength, tree)| Some((*strength, tree.as_ref()?)));
    let text =
        violated().map(|(strength, tree)| format!("{} ({})", under(strength), sizes::of_tree(system, tree)));
    let text = itertools::join(text, " and ");
    let value: serde_json::Map<_, _> =
        violated().map(|(strength, tree)| (level(strength).name().to_owned(), tree.size().into())).collect();
    (!value.is_empty()).then(|| Detail::new("needs-fairness", format!("violated {text}")).with_value(value))
}

fn more_fairness(system: &System, more: &MoreFairness) -> String {
    match more {
        MoreFairness::MayHelp(strength) => {
            format!(
                "stronger fairness may help: the property holds in this instance with `--fairness {}`",
                level(*strength).name()
            )
        }
        MoreFairness::DoesNotHelp(tree) => {
            format!(
                "fairness does not help: the property fails with {}, even under `--fairness strong`",
                sizes::of_tree(system, tree)
            )
        }
    }
}

/// Describes a potential counterexample: long-run behavior that no invariant excludes.
fn limit(system: &System, limit: &Limit, is_spurious: bool) -> Detail {
    let net = unfold(system, &limit.tree);
    let starving = limit.waiting.map(|id| &net.components()[id].name);
    let mut lines = Vec::from_iter(starving.map(|name| format!("{name} starves")));
    let state = words::marking(system, &net, &limit.marking);
    lines.push(match limit.recurring.len() {
        0 => format!("the run ends in {state}"),
        _ => format!("from {state}, these steps repeat forever, in some order:"),
    });
    let steps = &limit.recurring;
    lines.extend(steps.iter().take(MAX_RECURRING).map(|step| format!("  {step}")));
    if steps.len() > MAX_RECURRING {
        lines.push(format!("  and {} more", steps.len() - MAX_RECURRING));
    }
    let scene = Scene::new(system, &net, &limit.marking);
    let mut detail =
        potential_counterexample(scene, is_spurious.then_some("the property holds in this instance"), &lines);
    detail.value["starving"] = json!(starving);
    detail.value["recurring"] = json!(steps);
    detail
}
