//! The order of methods, the time at which verdicts are reported, and the default reductions.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::{CheckEvent, Plan, check_truth};
use paramcheck_interface::{CheckResult, Options, Reason, Status, Verdict};
use paramcheck_test_support::{corpus, scale};

use super::{check, load, sized, source, try_load};

fn method(result: &CheckResult) -> &str {
    let Status::Proved { proof } = &result.status else { panic!("{result:?}") };
    &proof.method
}

/// Interrupts the check of a model at the verdict for `trigger`. Returns the results in the order of their reports.
fn interrupted_after(text: &str, trigger: &str) -> Vec<CheckResult> {
    let mut model = load(&source(text));
    let properties = paramcheck_driver::select(&mut *model, &[]).properties;
    let budget = Budget::unlimited();
    let mut results = Vec::new();
    let events = &mut |event: CheckEvent<'_>| {
        if let CheckEvent::Verdict(_, result) = event {
            results.push(result.clone());
            if result.property.name == trigger {
                budget.switch.stop(Stop::Interrupted);
            }
        }
    };
    paramcheck_driver::check(&*model, &properties, &Plan::default(), &Options::default(), &budget, events)
        .unwrap();
    assert_eq!(results.len(), properties.len());
    results
}

#[test]
fn a_proof_is_reported_before_the_next_method_begins() {
    let text = "var held: bool = false; system many P; fair strong *;
        component P { states wait, inside; init wait;
            wait -> inside when !held { held := true; } inside -> wait { held := false; } }
        live served = wait ~> inside; invariant mutex = #inside <= 1;";
    let results = interrupted_after(text, "mutex");
    let verdict = |name| results.iter().find(|result| result.property.name == name).unwrap().verdict();
    assert_eq!(["mutex", "served"].map(verdict), [Verdict::Proved, Verdict::Unknown]);
}

#[test]
#[ignore = "it uses up the work of a first attempt"]
fn slow_an_easy_property_overtakes_a_hard_one() {
    let text = corpus::read("tests/cases/rewriting/liveness/fifo.rws").text
        + "live easy = possible some Sender.none;";
    let results = interrupted_after(&text, "easy");
    let position = |name| results.iter().position(|result| result.property.name == name).unwrap();
    assert!(position("easy") < position("order"));
}

#[test]
fn a_large_symmetric_instance_is_reduced_by_default() {
    for guard in ["", "when true"] {
        let text = format!("component P {{ states a, b; init a; final b; a -> b {guard}; }} system many P;");
        let model = load(&source(&text));
        let small = check(&mut *sized(&*model, 5..=5).unwrap(), None).unwrap();
        assert_eq!(method(&small[0]), "32 states");
        let mut large = sized(&*model, 16..=16).unwrap();
        assert_eq!(method(&check(&mut *large, None).unwrap()[0]), "17 states up to symmetry");
        let options = Options { reduction: Some("none"), max_states: Some(11_000), ..Options::default() };
        let properties = paramcheck_driver::select(&mut *large, &[]).properties;
        let unreduced = check_truth(&*large, &properties, &options, &Budget::unlimited()).unwrap();
        assert!(
            matches!(&unreduced[0].status, Status::Unknown { unknown } if unknown.reason == Reason::StateLimit)
        );
    }
}

fn assert_unused_declarations_change_nothing(path: &str) {
    let outcomes = |text: &str| {
        let mut model = try_load(&source(text)).model?;
        let results = check(&mut *model, Some(2_000)).ok()?;
        let family = model.family().unwrap();
        Some(results.iter().map(|result| (result.status.clone(), family.certificate(result))).collect_vec())
    };
    let text = corpus::read(path).text;
    let mut padded =
        format!("{text}\ntype Unused = 0..1; const UNUSED = 2; def unused_test(bit: Unused) = bit == 0;");
    let expected = outcomes(&text);
    assert_eq!(outcomes(&padded), expected, "{path}");

    // A trace shows the values of all variables, and the samples that guide the choice of clauses have them too.
    if paramcheck_rewriting_translation::expansion::load(&text).system.is_some() {
        padded += "var unused: Unused = 0; var undecided: bool = any;";
        let mut both = [outcomes(&padded), expected];
        for (status, certificate) in both.iter_mut().flatten().flatten() {
            if matches!(status, Status::Proved { proof } if proof.method.contains("clause") || proof.method.contains("the proof of"))
            {
                *certificate = None;
            } else if let Status::Violated { trace } = status {
                trace.variables.clear();
                trace.initial.clear();
                trace.steps.iter_mut().for_each(|step| step.changes.clear());
            }
        }
        assert_eq!(both[0], both[1], "{path}");
    }
}

#[test]
fn an_unused_declaration_changes_no_result_but_must_be_valid() {
    assert_unused_declarations_change_nothing("examples/rings/railway.rws");
    assert_unused_declarations_change_nothing("examples/trees/raymond.rws");
    let text = corpus::read("examples/rings/railway.rws").text + "type Unused = 0..Undefined;";
    assert!(try_load(&source(&text)).model.is_none());
}

#[test]
fn sets_of_states_come_first_if_no_step_uses_variables() {
    let text = corpus::read("examples/rings/railway.rws").text
        + "var padding: bool = false; def is_padded = padding;";
    for result in check(&mut *load(&source(&text)), Some(2_000)).unwrap() {
        assert!(!method(&result).contains("clause"), "{}", result.property.name);
    }
}

#[test]
#[ignore = "it uses up the default work"]
fn slow_a_hard_liveness_proof_ends_at_its_work_limit() {
    let mut model = load(&Arc::new(corpus::read("tests/workloads/refcount.rws")));
    assert!(
        check(&mut *model, Some(2_000)).unwrap().iter().all(|result| result.verdict() == Verdict::Proved)
    );

    // Every proof for this model needs its counter equation, so add an easy property, and a guard against underflow.
    let easy = "invariant easy = #dropped == 0;\nlive no_leak";
    let text = corpus::read("tests/workloads/refcount.rws").text.replace("live no_leak", easy);
    let text = text.replace("when t.state == holding", "when t.state == holding & count > 0");
    let mut model = load(&source(&text));
    let properties = paramcheck_driver::select(&mut *model, &[]).properties;
    let options = Options { max_states: Some(2_000), skip: Some("equations"), ..Options::default() };
    let results =
        paramcheck_driver::check_truth(&*model, &properties, &options, &Budget::unlimited()).unwrap();
    let easy = results.iter().find(|result| result.property.name == "easy").unwrap();
    assert_eq!(easy.verdict(), Verdict::Proved);

    let hard = results.last().unwrap();
    assert_eq!(hard.stop(), Some(paramcheck_base::limits::Stop::Work), "{hard:?}");
}

#[test]
#[ignore = "it checks all examples twice"]
fn slow_an_unused_declaration_changes_no_result_of_an_example() {
    let models = corpus::folders("examples").into_iter().flat_map(|folder| corpus::entries(&folder));
    let paths = models.map(|entry| entry.source.name.clone()).unique();
    for path in scale::every(1, 20, paths.filter(|path| path.ends_with(".rws"))) {
        assert_unused_declarations_change_nothing(&path);
    }
}

#[test]
fn linear_invariants_are_within_the_share_of_sets() {
    let mut model = load(&Arc::new(corpus::read("examples/variables/majority.rws")));
    assert_eq!(method(check(&mut *model, Some(2_000)).unwrap().last().unwrap()), "linear:4 invariant");
}

#[test]
fn a_counterexample_to_induction_comes_early_and_survives_an_interrupt() {
    let has_state = |result: &CheckResult| {
        result.details.iter().any(|detail| detail.key == "counterexample-to-induction")
    };

    // Inference proves all of these in the end.
    for name in ["quorums/paxos-no-lemma", "relational/shard-pull", "variables/ewd840"] {
        let mut model = load(&Arc::new(corpus::read_case(&format!("rewriting/{name}.rws"))));
        let properties = paramcheck_driver::select(&mut *model, &[]).properties;
        let budget = Budget::unlimited();
        let mut early = None;
        let mut results = Vec::new();
        let events = &mut |event: CheckEvent<'_>| match event {
            CheckEvent::Interim(result) => {
                early.get_or_insert(result.clone());
                budget.switch.stop(Stop::Interrupted);
            }
            CheckEvent::Verdict(_, result) => results.push(result.clone()),
            _ => {}
        };
        paramcheck_driver::check(
            &*model,
            &properties,
            &Plan::default(),
            &Options { shows_interim: true, ..Options::default() },
            &budget,
            events,
        )
        .unwrap();

        let early = early.expect(name);
        let last = results.iter().find(|result| result.property.name == early.property.name).unwrap();
        assert_eq!(last.stop(), Some(Stop::Interrupted), "{name}");
        assert!(has_state(&early) && has_state(last), "{name}");
    }
}

/// Checks one property, and returns the word `verdict` and the codes of the warnings, in the order of their events.
fn order_of_events(text: &str, property: &str, shows_late_warnings: bool) -> Vec<&'static str> {
    let mut model = load(&source(text));
    let mut properties = paramcheck_driver::select(&mut *model, &[]).properties;
    properties.retain(|id| paramcheck_driver::property(&*model, *id).unwrap().name == property);

    let mut order = Vec::new();
    let events = &mut |event: CheckEvent<'_>| match event {
        CheckEvent::Verdict(_, result) => {
            order.extend(result.warnings.iter().map(|warning| warning.code.id));
            order.push("verdict");
        }
        CheckEvent::Warning(warning) => order.push(warning.code.id),
        _ => {}
    };
    let options = Options { shows_late_warnings, ..Options::default() };
    paramcheck_driver::check(&*model, &properties, &Plan::default(), &options, &Budget::unlimited(), events)
        .unwrap();
    order
}

/// A model without a deadlock, in which a second client waits forever.
const STUCK_CLIENT: &str = "component Clock { states tick, tock; init tick; tick -> tock; tock -> tick; }
    component Client { states idle, waiting; init idle; } var sent: bool = false; system Clock, many Client;
    action ask(c: Client) when c.state == idle { c.state := waiting; }
    action reply(c: Client) when c.state == waiting & !sent { sent := true; c.state := idle; }";

#[test]
fn a_late_warning_survives_a_limit_that_another_property_reaches() {
    let hard = "var x: nat = 0; action grow() { x := x + 1; } invariant hard = x != 1000000007;";
    let mut model = load(&source(&format!("{STUCK_CLIENT} {hard}")));
    let properties = paramcheck_driver::select(&mut *model, &[]).properties;

    // The work suffices for `deadlock`, and `hard` uses up the rest.
    let budget = &Budget::unlimited().with_work(3_000);
    let mut codes = Vec::new();
    let events = &mut |event: CheckEvent<'_>| {
        if let CheckEvent::Warning(warning) = event {
            codes.push(warning.code.id);
        }
    };
    let options = Options { shows_late_warnings: true, ..Options::default() };
    paramcheck_driver::check(&*model, &properties, &Plan::default(), &options, budget, events).unwrap();
    assert_eq!((codes, budget.work.left()), (vec!["W1110"], 0));
}

#[test]
fn the_last_verdict_waits_for_a_warning_only_if_it_has_to_carry_it() {
    let idle_action = "component P { var on: bool = false; var done: bool = false; } system many P;
        action rest(p: P) { p.on := false; } action finish(p: P) when p.on { p.done := true; }
        invariant safe = forall p in P: !p.done;";

    for (text, property, code) in [(idle_action, "safe", "W1104"), (STUCK_CLIENT, "deadlock", "W1110")] {
        assert_eq!(order_of_events(text, property, false), [code, "verdict"]);
        assert_eq!(order_of_events(text, property, true), ["verdict", code]);
    }
}

#[test]
fn an_early_result_does_not_skip_the_search_within_bounds() {
    // No prover shows that `a` never is 7, so the proof of `safe` is left with an open `fault`.
    let mut model = load(&source(
        "component P { var a: nat = 1; var b: nat = 1; var k: nat = 0; var x: 0..1 = 0; var ok: bool = true; }
        system P; action grow(p: P) when p.k < 2 { p.k += 1; p.a += p.b; p.b := p.a; }
        action fail(p: P) when p.a == 7 { p.x += 1; } action keep(p: P) { p.ok := p.ok; }
        invariant safe = forall p in P: p.ok;",
    ));
    let mut properties = paramcheck_driver::select(&mut *model, &[]).properties;
    properties.retain(|id| paramcheck_driver::property(&*model, *id).unwrap().name == "safe");

    let options = Options { shows_late_warnings: true, ..Options::default() };
    let results = check_truth(&*model, &properties, &options, &Budget::unlimited()).unwrap();
    assert_eq!(results[0].verdict(), Verdict::Proved);
}

#[test]
fn a_finite_family_is_searched_to_its_end_but_a_certificate_is_preferred() {
    let mut model = load(&source(
        "component P { states a, b; init a; a -> b; b -> a; } var on: bool = false;
        action flip() { on := !on; } system P, P; invariant few = on => #b <= 2;",
    ));
    let properties = paramcheck_driver::select(&mut *model, &[]).properties;
    for (skip, has_certificate) in [(None, true), (Some("clauses,sets"), false)] {
        let options = Options { skip, ..Options::default() };
        let results = check_truth(&*model, &properties, &options, &Budget::unlimited()).unwrap();
        let result = results.iter().find(|result| result.property.name == "few").unwrap();
        assert_eq!(result.verdict(), Verdict::Proved);
        assert_eq!(model.family().unwrap().certificate(result).is_some(), has_certificate);
    }
}
