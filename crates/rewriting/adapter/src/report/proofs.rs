//! The result for a proof: its method, its details, and the lines that `--why` prints.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_driver::text::time;
use paramcheck_interface::{CheckResult, CheckedBy, Detail, Proof, Property, Status};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::record::{Finding, QueryRecord};
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_certificate::data::document::{AnyProof, ProvedLemma};
use paramcheck_rewriting_certificate::data::live::LivenessCertificate;
use paramcheck_rewriting_certificate::generalization::Generalization;
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::fairness::level;
use paramcheck_rewriting_strategy::Proved;
use paramcheck_rewriting_strategy::task::{self, Exhaustive, RecurrenceProof, Task};
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_text::counts::{grouped, plural};
use serde_json::json;

use super::{counters, fairness, smt};
use crate::analysis::fairness::{WeakerLevels, assumed};
use crate::evidence::Evidence;
use crate::model::{RewritingModel, words};

/// The maximum number of MONA's automata that are listed per formula.
const MAX_AUTOMATA: usize = 8;

/// The method of a proof of `fault` that needs no invariant.
const BY_TYPES: &str = "by the types";

/// The method of a proof that no state violates the property. It may use `init` for the variables that no step changes.
pub(super) const NO_INVARIANT: &str = "no invariant needed";

/// The method of a proof that no combination of the local states that steps can produce violates the property.
const LOCAL_STATES: &str = "reachable local states";

/// Returns the result for a proof for all sizes, and completes its `evidence`.
pub(crate) fn result(
    model: &RewritingModel,
    task: &Task<'_>,
    proof: task::Proof,
    weaker: &WeakerLevels,
    evidence: &mut Evidence,
) -> CheckResult {
    let new = |method: Proof| model.result(task.property, task.goal, method.into());
    let mut result = match &proof {
        task::Proof::Types => {
            let reason = "no step reads through an optional reference and every assigned value and every index is in its type";
            evidence.explanation.push(reason.to_owned());
            new(by_types())
        }

        task::Proof::Counters { equations, proof: reduced, .. } => {
            let mut result = result(model, task, (**reduced).clone(), weaker, evidence);
            if let Status::Proved { proof } = &mut result.status {
                let is_ranking = matches!(reduced.innermost(), task::Proof::Ranking { .. });
                *proof = counters::method(proof.clone(), is_ranking);
            }
            evidence.explanation.splice(0..0, counters::explanation(model, equations));
            result
        }

        task::Proof::Relaxed(_, relaxed) => result(model, task, (**relaxed).clone(), weaker, evidence),
        task::Proof::Generalized { generalization, fault, proof: general } => {
            let mut result = result(model, task, (**general).clone(), weaker, evidence);
            if let Status::Proved { proof } = &mut result.status
                && proof.checked_by == CheckedBy::Certificate
                && fault.certificate().is_none()
            {
                proof.method += &format!("; `{FAULT}` by Z3");
                proof.checked_by = CheckedBy::OtherVerifier;
            }
            evidence.explanation.splice(0..0, explain_generalization(model, generalization));
            result
        }
        task::Proof::GivenSmt(lemmas, given) => {
            let mut result = result(model, task, (**given).clone(), weaker, evidence);
            if let Status::Proved { proof } = &mut result.status {
                *proof = smt::given(proof, lemmas);
            }
            let premises = format!(
                "the proof assumes {}, which Z3 has proved; there is no certificate",
                smt::quoted(lemmas)
            );
            evidence.explanation.insert(0, premises);
            result
        }
        task::Proof::Smt { stated, inferred, facts } => {
            evidence.explanation = smt::explanation(model, stated, inferred, facts);
            new(smt::proof())
        }
        task::Proof::Exhaustive(proof) => {
            let reason = "the model has finitely many instances and all their reachable states were visited";
            evidence.explanation.push(reason.to_owned());
            exhaustive(model, task.property, task.goal, proof)
        }

        task::Proof::Invariant(proved, expansion) => {
            let method = by_invariant(proved, expansion.as_deref());
            let mut details = invariant_details(proved);
            details.extend(expansion.as_ref().map(|expansion| words::expansion_size(&expansion.system)));
            evidence.explanation = match expansion {
                Some(expansion) => explain_expansion(model, expansion),
                None => explain_clauses(model, proved),
            };
            CheckResult { details, ..new(method) }
        }

        task::Proof::Recurrence(RecurrenceProof { certificate, expansion, .. }) => {
            let sets = safety_proofs(certificate);
            let mut details =
                vec![certificate_size(sets, certificate.configurations.len(), certificate.sets.len())];
            if let Some(expansion) = expansion {
                let projection = words::projection(&model.protocol, expansion);
                evidence.explanation.extend(projection.as_ref().map(|detail| detail.text.clone()));
                details.push(words::expansion_size(&expansion.system));
                details.extend(projection);
            }
            CheckResult { details, ..new(by_recurrent_sets([&**certificate])) }
        }

        task::Proof::Cases(cases) if cases.is_empty() => {
            evidence.explanation.push("every state of every component that can change is final".to_owned());
            new(certified(&AnyProof::Cases { proofs: Vec::new() }))
        }
        task::Proof::Cases(cases) => {
            let heading = "A stuck component would keep its values forever. Recurrent sets show that in every reachable state:";
            evidence.explanation.push(heading.to_owned());
            evidence.explanation.extend(cases.iter().map(|case| format!("- {}", case.certificate.property)));
            new(by_recurrent_sets(cases.iter().map(|case| &*case.certificate)))
        }

        task::Proof::Ranking { certificate, argument, .. } => {
            evidence.explanation = argument.clone();
            new(certified(&AnyProof::Ranking(certificate.clone())))
        }
    };

    if let Some(strength) = assumed(task.goal, &proof) {
        result.scope.settings.fairness = Some(level(strength));
        add_weaker_levels(model, weaker, &mut result);
    }
    evidence.proof = Some(proof);
    result
}

/// Says what is known about less fairness than a proof assumes.
fn add_weaker_levels(model: &RewritingModel, levels: &WeakerLevels, result: &mut CheckResult) {
    if let Some((&strength, None)) = levels.last_key_value() {
        let under = fairness::under(strength);
        result
            .remarks
            .push(format!("the property may also hold {under}; that was neither proved nor refuted"));
    }

    let refuted: BTreeMap<_, _> =
        levels.iter().filter_map(|(strength, tree)| Some((*strength, tree.clone()?))).collect();
    result.details.extend(fairness::refuted_levels(&model.core.system, &refuted));
    result.details.extend(fairness::declared(model).map(|detail| Detail { is_verbose: true, ..detail }));
}

/// Returns the result for a search that has visited all reachable states.
pub(crate) fn exhaustive(
    model: &RewritingModel,
    property: &Property,
    goal: &Goal,
    proof: &Exhaustive,
) -> CheckResult {
    let tally = proof.tally;
    let mut method = plural(tally.states, "state");
    if tally.instances > 1 {
        method = format!("{}, {method}", plural(tally.instances, "instance"));
    }
    if tally.is_incomplete {
        method = "exhaustive search".to_owned();
    } else if tally.is_partially_reduced {
        method += " under partial symmetry reduction";
    } else if tally.is_reduced {
        method += " up to symmetry";
    }

    let mut result = model.result(property, goal, Proof::new(method, CheckedBy::None).into());
    if let (Goal::Temporal(temporal), Some(weakest)) = (goal, &proof.assumption) {
        result.scope.settings.fairness = model.level_of(temporal, weakest);
    }
    result
}

pub(crate) fn by_types() -> Proof {
    Proof::new(BY_TYPES, CheckedBy::None)
}

/// Describes the method of an accepted certificate.
pub(crate) fn certified(proof: &AnyProof) -> Proof {
    match proof {
        AnyProof::Types => Proof::new(BY_TYPES, CheckedBy::Certificate),
        AnyProof::Extended { proof, .. }
        | AnyProof::Relaxed { proof, .. }
        | AnyProof::Generalized { proof, .. }
        | AnyProof::Expansion { proof, .. } => certified(proof),
        AnyProof::Counters { proof, .. } => counters::method(certified(proof), is_ranking(proof)),
        AnyProof::Assuming { lemmas, proof } => with_lemmas(certified(proof), lemmas),
        AnyProof::Sets(sets) => {
            let kinds = sets.proofs().flat_map(|proof| &proof.sets).filter_map(|set| set.kind.parse().ok());
            with_invariants(kind_names(&InvariantChoice::only(kinds).kinds(), false), "certificate")
        }
        AnyProof::Clauses(clauses) => with_invariants(kind_names(&[], clauses.size() > 0), NO_INVARIANT),
        AnyProof::Liveness(certificate) => by_recurrent_sets([&**certificate]),
        AnyProof::Cases { proofs } if proofs.is_empty() => Proof::new(NO_INVARIANT, CheckedBy::Certificate),
        AnyProof::Cases { proofs } => by_recurrent_sets(proofs.iter().filter_map(recurrence_in)),
        AnyProof::Ranking(certificate) => {
            let mut proofs = certificate.rankings.iter().flat_map(|ranking| &ranking.proofs);
            let invariants = kind_names(&[], proofs.any(|proof| proof.size() > 0));
            Proof { invariants, ..Proof::new("ranking", CheckedBy::Certificate) }
        }
    }
}

/// Whether a certificate is a proof by rankings alone, possibly about a changed model.
fn is_ranking(proof: &AnyProof) -> bool {
    match proof {
        AnyProof::Extended { proof, .. }
        | AnyProof::Relaxed { proof, .. }
        | AnyProof::Generalized { proof, .. }
        | AnyProof::Expansion { proof, .. } => is_ranking(proof),
        AnyProof::Assuming { lemmas, proof } => lemmas.is_empty() && is_ranking(proof),
        other => matches!(other, AnyProof::Ranking(_)),
    }
}

/// Whether a certificate shows the safety property of `result` without relating the states of different components.
pub(super) fn needs_no_invariant(result: &CheckResult) -> bool {
    let Status::Proved { proof: method } = &result.status else { return false };
    let proof = Evidence::of(result).and_then(|evidence| evidence.proof.as_ref());
    method.checked_by != CheckedBy::OtherVerifier
        && method.invariants.is_empty()
        && proof.is_some_and(assumes_nothing)
}

/// Whether `proof` has a certificate, and relies on neither lemmas nor counter equations.
fn assumes_nothing(proof: &task::Proof) -> bool {
    match proof {
        task::Proof::Relaxed(_, proof) | task::Proof::Generalized { proof, .. } => assumes_nothing(proof),
        task::Proof::Invariant(proved, _) => {
            proved.lemmas.is_empty() && (proved.certificate.is_some() || proved.clauses.is_some())
        }
        _ => false,
    }
}

/// Describes a proof with a certificate by its kinds of invariants, if it has any.
fn with_invariants(invariants: Vec<String>, otherwise: &str) -> Proof {
    let method = invariants_phrase(&invariants).unwrap_or_else(|| otherwise.to_owned());
    Proof { method, invariants, checked_by: CheckedBy::Certificate }
}

/// Adds the names of the assumed properties to the method of a proof.
fn with_lemmas(mut proof: Proof, lemmas: &[ProvedLemma]) -> Proof {
    if !lemmas.is_empty() {
        let names = lemmas.iter().map(|lemma| format!("`{}`", lemma.property)).collect_vec();
        proof.method += &format!(", using the proof of {}", words::listed(&names));
    }
    proof
}

fn by_invariant(proved: &Proved, expansion: Option<&Expansion>) -> Proof {
    let has_clauses = proved.clauses.as_ref().is_some_and(|clauses| clauses.size > 0);
    let invariants = kind_names(&proved.invariants, has_clauses);

    let omits_local_states = expansion.is_some_and(|expansion| expansion.valuations.is_some());
    let otherwise = if omits_local_states { LOCAL_STATES } else { NO_INVARIANT };
    let proof = with_lemmas(with_invariants(invariants, otherwise), &proved.lemmas);
    if proved.certificate.is_some() || proved.clauses.is_some() {
        return proof;
    }
    Proof { method: format!("{}, by MONA", proof.method), checked_by: CheckedBy::None, ..proof }
}

/// Describes a proof by recurrent sets, with the kinds of invariants that it uses.
fn by_recurrent_sets<'a>(certificates: impl IntoIterator<Item = &'a LivenessCertificate>) -> Proof {
    let mut names = BTreeSet::new();
    for certificate in certificates {
        let proofs = safety_proofs(certificate).flat_map(Certificate::proofs);
        names.extend(proofs.flat_map(|proof| &proof.sets).map(|set| &set.kind));
        names.extend(certificate.sets.iter().map(|set| &set.kind));
    }

    let kinds = InvariantChoice::only(names.iter().filter_map(|name| name.parse().ok())).kinds();
    let invariants = kind_names(&kinds, false);
    let method = ["recurrent sets".to_owned()].into_iter().chain(invariants_phrase(&invariants)).join(", ");
    Proof { method, invariants, checked_by: CheckedBy::Certificate }
}

/// Returns the certificate of a proof by recurrent sets.
fn recurrence_in(proof: &AnyProof) -> Option<&LivenessCertificate> {
    match proof {
        AnyProof::Liveness(certificate) => Some(certificate),
        AnyProof::Expansion { proof, .. } => recurrence_in(proof),
        _ => None,
    }
}

/// Returns the proofs of the safety properties that a certificate relies on.
fn safety_proofs(certificate: &LivenessCertificate) -> impl Iterator<Item = &Certificate> {
    certificate.lemmas.iter().map(|lemma| &lemma.proof).chain(&certificate.ending)
}

/// Returns the clauses of a proof, and the model's own invariants that it uses.
fn explain_clauses(model: &RewritingModel, proved: &Proved) -> Vec<String> {
    let Some(clauses) = &proved.clauses else { return Vec::new() };
    let mut lines = Vec::new();
    if model.dialect.is_imported {
        lines.push("// in terms of the model that `paramcheck emit --as rws` writes".to_owned());
    }
    lines.extend_from_slice(&clauses.invariant);

    if let Some(stated) = &clauses.stated {
        let quoted = |name| {
            if stated.partial.contains(name) { format!("a part of `{name}`") } else { format!("`{name}`") }
        };
        let listed = words::listed(&stated.names.iter().map(quoted).collect_vec());
        lines.push(format!(
            "// {} {listed}",
            if stated.are_inductive { "inductive as written:" } else { "together with" }
        ));
    } else if clauses.invariant.is_empty() && !model.protocol.type_lemmas.is_empty() {
        lines.push("the proof needs no invariant but the declared types".to_owned());
    }
    lines
}

/// Describes the model that a proof is about, and declares the names that its lemmas may use.
fn explain_generalization(model: &RewritingModel, generalization: &Generalization) -> Vec<String> {
    let Generalization { parameters, assumptions, ranges } = generalization;
    let mut lines = Vec::new();
    for (name, number) in parameters.iter().filter(|(name, _)| !model.protocol.declares(name)) {
        lines.push(format!("const {name} = {number};"));
    }
    if !parameters.is_empty() {
        lines.push(format!("// the proof treats constants as parameters, with {}", assumptions.join(" & ")));
    }
    if !ranges.is_empty() {
        lines.push(format!("// the proof gives the type `nat` to {}", smt::quoted(ranges)));
    }
    lines
}

/// Returns notes on the local states of an expansion, unless they are the declared ones.
fn explain_expansion(model: &RewritingModel, expansion: &Expansion) -> Vec<String> {
    if expansion.valuations.is_none() {
        return Vec::new();
    }

    let variables =
        if expansion.is_coarse { "that the property reads" } else { "that can affect the property" };
    let mut lines = vec![format!(
        "note: the argument considers only the local states that steps can produce, and the variables {variables}"
    )];
    if model.dialect.is_imported {
        lines
            .push("note: the names are those of the model that `paramcheck emit --as rws` writes".to_owned());
    }
    lines
}

/// A phrase such as `trap invariant` or `trap and mutex invariants`, or `None` if `invariants` is empty.
pub(crate) fn invariants_phrase(invariants: &[String]) -> Option<String> {
    let names = invariants.iter().map(|name| if name == "clauses" { "clause" } else { name }).collect_vec();
    let noun = if names.len() == 1 { "invariant" } else { "invariants" };
    (!names.is_empty()).then(|| format!("{} {noun}", words::listed(&names)))
}

/// The names of these kinds in `--invariants`.
pub(crate) fn kind_names(kinds: &[InvariantKind], has_clauses: bool) -> Vec<String> {
    kinds.iter().map(InvariantKind::to_string).chain(has_clauses.then(|| "clauses".to_owned())).collect()
}

fn invariant_details(proved: &Proved) -> Vec<Detail> {
    let counted = |key, count: usize| Detail::verbose(key, grouped(count)).with_value(count);
    let mut details = Vec::from_iter(proved.clauses.as_ref().map(|clauses| counted("clauses", clauses.size)));

    if let Some(certificate) = &proved.certificate {
        details.push(certificate_size([certificate], 0, 0));
    }
    details
}

/// The total size of `certificates`, plus additional `configurations` and `sets`.
pub(crate) fn certificate_size<'a>(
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

/// The detail for a formula that MONA has decided, with the automata that took longest to build.
pub(crate) fn formula(error: &str, query: &QueryRecord) -> Detail {
    let kinds = kind_names(&query.kinds, false);
    let result = match query.finding {
        Finding::Unsatisfiable => "unsatisfiable",
        Finding::Satisfiable => "satisfiable",
        Finding::Failed(_) => "failed",
    };
    let invariants = invariants_phrase(&kinds).unwrap_or_else(|| "no invariant".to_owned());
    let size = plural(query.subformulas, "subformula");
    let mut lines = vec![format!("{error}, with {invariants}: {result} ({size}, {})", time(query.time))];
    let slowest = query.automata.iter().sorted_by_key(|automaton| std::cmp::Reverse(automaton.time));
    lines.extend(slowest.take(MAX_AUTOMATA).map(|automaton| {
        let subformula = automaton.subformula.as_deref().unwrap_or("conjuncts so far");
        let states = automaton.states;
        let nodes = automaton.nodes;
        format!("{states:>6} states {nodes:>7} nodes {:>7}  {subformula}", time(automaton.time))
    }));
    Detail::verbose("formula", lines.join("\n")).with_value(json!({
        "subject": error,
        "invariants": kinds,
        "subformulas": query.subformulas,
        "automata": query.automata.len(),
        "result": result,
    }))
}
