//! The ways in which a prover gets a model without the searches that would find a counterexample before a wrong proof.

use std::time::Duration;

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Request, select};
use paramcheck_interface::{Bounds, Certified, CheckResult, Failure, Model, Options, Selection, Verdict};
use paramcheck_rewriting_clauses::{Depth, Outcome, Property};
use paramcheck_rewriting_logic::proof::Inference;
use paramcheck_rewriting_protocol::goal::{LiveGoal, SafetyGoal};
use paramcheck_rewriting_rules::bounds::DEFAULT_BOUND;
use paramcheck_rewriting_strategy::methods::clauses::prover::search;
use paramcheck_rewriting_strategy::views::theory::Claim;
use paramcheck_rewriting_translation::expansion::LiveExpansion;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_test_support::scale::is_fresh;

use super::harness::{Case, Finding, Findings};
use super::models;
use crate::suite::protocols::{
    SEARCHES, caps, check_watched, clauses, expansion, induction, rankings, sized, temporal,
};

/// The time for the model of a fresh seed, since checking a certificate about numbers can take minutes within the
/// work limit. The thresholds hold without these models, so they do not depend on the machine.
const MAX_FRESH_TIME: Duration = Duration::from_secs(30);

/// The rules, each with a part of the certificates that use it, without white space.
const RULES: [(&str, &str); 10] = [
    ("counter", r#""equations""#),
    ("history", r#""definitions":[""#),
    ("least element", r#""least""#),
    ("lemma", r#""lemmas":[{"property""#),
    ("induction", r#""induction":""#),
    ("order", r#""order":{"names""#),
    ("split", r#""split""#),
    ("set of numbers", r#"innat""#),
    ("dropped actions", r#""dropped":["#),
    ("cases", r#""kind":"cases""#),
];

/// Decides the named properties, or the default ones if there is no name.
pub(super) fn decide(
    model: &mut dyn Model,
    names: &[&str],
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<CheckResult>, Failure> {
    let requests: Vec<_> =
        names.iter().map(|name| Request { text: (*name).to_owned(), kind: None }).collect();
    let properties = select(model, &requests).properties;
    check_watched(model, &properties, options, budget)
}

/// Returns the rules that a proof uses.
fn rules(model: &dyn Model, result: &CheckResult) -> Vec<&'static str> {
    let mut rules = Vec::new();
    if result.details.iter().any(|detail| detail.key == "clauses") {
        rules.push("clauses");
    }

    if let Some(certificate) = model.family().and_then(|family| family.certificate(result)) {
        let compact: String = certificate.split_whitespace().collect();
        rules.push("certificate");
        rules.extend(RULES.iter().filter(|(_, mark)| compact.contains(mark)).map(|(rule, _)| rule));
    }
    rules
}

fn findings(model: &dyn Model, results: impl IntoIterator<Item = CheckResult>) -> Findings {
    let mut findings = Findings::new();
    for result in results {
        let finding = match result.trace() {
            Some(trace) => Finding::Violated(Box::new(trace.clone())),
            None if result.verdict() == Verdict::Proved => Finding::Proved(rules(model, &result)),
            None => Finding::Open,
        };
        findings.insert(result.property.name, finding);
    }
    findings
}

/// Runs all methods on the default properties. The search of instances stops at once.
pub(super) fn safety(case: &Case) -> Findings {
    let mut model = case.model();
    let results = clauses::prove(&mut *model, &Budget::unlimited().with_work(2_000));
    findings(&*model, results)
}

/// Like [`safety`], for the properties of a voting protocol.
pub(super) fn voting(case: &Case) -> Findings {
    let mut model = case.model();
    let options = Options { max_states: Some(1), ..Options::default() };
    let budget = Budget::unlimited().with_work(2_000);
    let results = decide(&mut *model, &["agreement", "validity", "supported"], &options, &budget).unwrap();
    findings(&*model, results)
}

/// Tries traps and mutexes on the expansion for each safety property.
pub(super) fn expansions(case: &Case) -> Findings {
    let model = case.model();
    let mut results = Vec::new();
    for (name, _) in expansion::goals(&case.protocol()) {
        results.extend(expansion::check_one(&*model, name, 100));
    }
    findings(&*model, results)
}

/// Proves the invariants that are inductive as written, without samples.
pub(super) fn without_samples(case: &Case) -> Findings {
    let mut findings = Findings::new();
    for mut certificate in induction::prove_without_samples(&case.text) {
        let proof = certificate.induction.as_mut().unwrap();
        let has_split = induction::refutations(proof).flatten().any(|step| induction::is_split(step));
        findings.insert(certificate.error, Finding::Proved(Vec::from_iter(has_split.then_some("split"))));
    }
    findings
}

/// Proves `claim` from the invariants as written.
pub(super) fn along_links(case: &Case) -> Findings {
    let protocol = &case.protocol();
    let budget = &Budget::unlimited();
    let mut translation = Translation::new(protocol, budget).unwrap();
    let mut claims = Vec::new();
    for declared in &protocol.properties {
        let source = SafetyGoal::Condition(&declared.error);
        let goal = translation.goal(source).unwrap();
        let property = Property { source, goal, is_wanted: declared.name == "claim", is_obligation: false };
        claims.push(Claim { property, name: &declared.name });
    }

    // The first pass over the invariants is never interrupted.
    let one_pass = budget.with_work(2);
    let position = claims.iter().position(|claim| claim.property.is_wanted).unwrap();
    let mut outcomes = search(&translation, &claims, Depth::Broad, &one_pass).unwrap().outcomes.outcomes;
    let Outcome::Proved(proof) = outcomes.swap_remove(position) else { return Findings::new() };

    let mut inferences = proof.induction.iter().flat_map(|induction| induction.inferences());
    let has_links = inferences.any(|inference| matches!(inference, Inference::Links(_)));
    Findings::from([("claim".to_owned(), Finding::Proved(Vec::from_iter(has_links.then_some("links"))))])
}

fn time_limit(case: &Case) -> Budget {
    if is_fresh(case.seed) { Budget::for_duration(MAX_FRESH_TIME) } else { Budget::unlimited() }
}

/// Selects the instances with one component and this bound.
fn bounded(model: &dyn Model, bound: usize) -> Result<Box<dyn Model>, Failure> {
    let instances = Some(Box::new(Selection::Sizes(1..=1)));
    let selection = Selection::Bounded { instances, bounds: Bounds::All(bound) };
    model.family().unwrap().select(&selection, None, &Budget::unlimited())
}

/// Runs all provers on the default properties of a model with numbers.
pub(super) fn numbers(case: &Case) -> Findings {
    let mut model = case.model();
    let options = Options { skip: Some(SEARCHES), max_states: Some(2_000), ..Options::default() };
    let results = decide(&mut *model, &[], &options, &time_limit(case).with_work(20_000)).unwrap();
    findings(&*model, results)
}

/// Like [`numbers`], for one component and the default bound.
pub(super) fn bounded_numbers(case: &Case) -> Findings {
    let model = case.model();
    let mut instance = bounded(&*model, DEFAULT_BOUND).or_else(|_| sized(&*model, 1..=1)).unwrap();
    let options = Options { max_states: Some(2_000), ..Options::default() };
    let results = decide(&mut *instance, &[], &options, &time_limit(case).with_work(160_000)).unwrap();
    findings(&*instance, results)
}

/// Tries the provers for a short time, since much of a model with arithmetic is beyond them.
pub(super) fn arithmetic(case: &Case) -> Findings {
    let mut model = case.model();
    let options = Options { skip: Some(SEARCHES), max_states: Some(200), ..Options::default() };
    let results = decide(&mut *model, &[], &options, &Budget::unlimited().with_work(600)).unwrap();
    findings(&*model, results)
}

/// Like [`bounded_numbers`], and asserts that no symbolic engine contradicts the explicit one.
pub(super) fn each_engine(case: &Case) -> Findings {
    let mut instance = bounded(&*case.model(), DEFAULT_BOUND).unwrap();
    let names = ["first", "second", "deadlock", "fault"];
    let requests = names.map(|name| Request { text: name.to_owned(), kind: None });
    let properties = select(&mut *instance, &requests).properties;

    let [explicit, symbolic @ ..] = ["explicit", "bdd", "ic3"].map(|engine| {
        let mut checker = instance.checker(engine, &Options::default()).unwrap();
        let results = checker.decide(&properties, &Budget::unlimited().with_work(2_000)).unwrap();
        Vec::from_iter(results.into_iter().map(Result::unwrap))
    });

    for results in symbolic {
        for (expected, found) in explicit.iter().zip(results) {
            let is_open = expected.stop().is_some() || found.stop().is_some();
            assert!(is_open || expected.verdict() == found.verdict(), "{}", found.property.name);
        }
    }
    findings(&*instance, explicit)
}

/// Proves the invariant of [`models::capped`].
pub(super) fn cap(case: &Case) -> Findings {
    let mut model = case.model();
    let options = Options { skip: Some(SEARCHES), ..Options::default() };
    let results =
        decide(&mut *model, &["it"], &options, &Budget::unlimited().with_work(caps::MAX_WORK)).unwrap();
    findings(&*model, results)
}

/// Decides the invariant of [`models::capped`] within its bound, unless the bound is rejected.
pub(super) fn bounded_cap(case: &Case) -> Findings {
    let Ok(mut instance) = bounded(&*case.model(), models::capped(case.seed).1) else {
        return Findings::new();
    };
    let results = decide(&mut *instance, &["it"], &Options::default(), &Budget::unlimited()).unwrap();

    // This search has no limit, so it must find every violation.
    let mut findings = findings(&*instance, results);
    if matches!(findings["it"], Finding::Open) {
        findings.insert("it".to_owned(), Finding::Proved(Vec::new()));
    }
    findings
}

/// Decides the named properties, and returns the result for the first. The certificate of its proof must be accepted.
pub(super) fn certified(case: &Case, names: &[&str], skip: &str, work: u64) -> Findings {
    let mut model = case.model();
    let options = Options { skip: Some(skip), max_states: Some(200), ..Options::default() };
    let results = decide(&mut *model, names, &options, &Budget::unlimited().with_work(work)).unwrap();
    let result = results.into_iter().find(|result| result.property.name == names[0]).unwrap();

    if result.verdict() == Verdict::Proved {
        let certificate = model.family().unwrap().certificate(&result).unwrap();
        match expansion::certify(&*model, &certificate) {
            Certified::Accepted(claim) => assert_eq!(claim.verdict(), Verdict::Proved),
            Certified::Rejected(reason) => panic!("{reason}"),
        }
    }
    findings(&*model, [result])
}

/// Runs the provers that use counter equations, orders from history, hinted sets or liveness lemmas.
pub(super) fn progress(case: &Case) -> Findings {
    let mut skip = format!("{SEARCHES},sets,recurrent-sets");

    // A ranking without the lemmas would often come first.
    if case.protocol().hints.values().any(|hints| !hints.lemmas.is_empty()) {
        skip += ",ranking/plain";
    }
    certified(case, &["it", "fault"], &skip, 3_000)
}

/// Runs the ranking prover alone on the two liveness properties of a random protocol.
pub(super) fn ranking(case: &Case) -> Findings {
    let mut findings = Findings::new();
    for name in ["l0", "l1"] {
        if rankings::Subject::new(&case.text, name).prove(None, 3_000).is_some() {
            findings.insert(name.to_owned(), Finding::Proved(Vec::new()));
        }
    }
    findings
}

/// Proves the properties of [`models::liveness`] on expansions. For every other seed, these omit some variables.
pub(super) fn live_expansions(case: &Case) -> Findings {
    let budget = Budget::unlimited();
    let (_, mut random) = models::liveness(case.seed);
    let protocol = case.protocol();
    let states = protocol.architecture.lives.iter().map(|live| (&live.name, LiveGoal::States(&live.form)));
    let responses = protocol.responses.iter().map(|response| (&response.name, LiveGoal::Response(response)));

    let mut findings = Findings::new();
    for (name, goal) in states.chain(responses) {
        let mut omitted = LiveExpansion::omissible(&protocol, goal, &budget).unwrap();
        if case.seed % 2 == 1 {
            let percent = if goal.is_possibility() { 20 } else { 80 };
            omitted.retain(|_| random.chance(percent));
        } else {
            omitted.clear();
        }
        let Ok(expansion) = LiveExpansion::omitting(&protocol, goal, &omitted, &budget.with_work(20)) else {
            continue;
        };

        let rule = if omitted.is_empty() { "whole" } else { "projected" };
        let is_proved = temporal::is_proved(&protocol, &expansion);
        findings.insert(name.clone(), if is_proved { Finding::Proved(vec![rule]) } else { Finding::Open });
    }
    findings
}
