//! The failing steps, and the interim results of all kinds of properties.

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::{CheckEvent, Plan};
use paramcheck_interface::{CheckResult, Detail, Options, Verdict};
use paramcheck_test_support::corpus;
use serde_json::{Value, json};

use super::clauses::named;
use super::induction::read;
use super::{load, source};

/// A lock whose invariants are true, but lack the lemmas about `ready` and `called`. Only `rung` is inductive.
const LOCK: &str = "
    component Proc { var inside, ready, called: bool = false; }
    system many Proc;
    var locked, bell, heard: bool = false;
    action prepare(p: Proc) when !locked { p.ready := true; locked := true; }
    action enter(p: Proc) when p.ready { p.inside := true; p.ready := false; }
    action call(p: Proc) when !locked { p.called := true; locked := true; }
    action answer(p: Proc) when p.called { p.inside := true; p.called := false; }
    action leave(p: Proc) when p.inside { locked := false; p.inside := false; bell := true; }
    action hear() when bell { heard := true; }
    invariant mutex = forall p, q in Proc: p.inside & q.inside => p == q;
    invariant held = forall p in Proc: p.inside => locked;
    invariant rung = heard => bell;";

/// The methods that would find the missing lemmas, or only take time.
const INFERENCE: &str = "search,swarm,probe,sets,z3,relaxed,equations,clauses/orders,clauses/inference,\
    clauses/backward,clauses/backward-long,clauses/backward-narrow,clauses/backward-witness";

/// The results of one check.
#[derive(Default)]
struct Checked {
    interim: Vec<CheckResult>,
    last: Vec<CheckResult>,
}

/// Checks some properties. If there is a reason to `stop`, the first interim result triggers it.
fn run(text: &str, names: &[&str], options: Options<'_>, stop: Option<Stop>) -> Checked {
    let model = load(&source(text));
    let properties = names.iter().flat_map(|name| named(&*model, name)).collect_vec();
    let budget = &Budget::unlimited();
    let mut checked = Checked::default();
    let events = &mut |event: CheckEvent<'_>| match event {
        CheckEvent::Interim(result) => {
            checked.interim.push(result.clone());
            if let Some(reason) = stop {
                budget.switch.stop(reason);
            }
        }
        CheckEvent::Verdict(_, result) => checked.last.push(result.clone()),
        _ => {}
    };
    paramcheck_driver::check(&*model, &properties, &Plan::default(), &options, budget, events).unwrap();
    checked
}

fn watched(skip: &str) -> Options<'_> {
    Options { skip: Some(skip), shows_interim: true, ..Options::default() }
}

fn detail<'r>(result: &'r CheckResult, key: &str) -> Option<&'r Detail> {
    result.details.iter().find(|detail| detail.key == key)
}

fn failing_steps(results: &[CheckResult], name: &str) -> Value {
    let result = results.iter().find(|result| result.property.name == name).unwrap();
    let mut entries = detail(result, "failing-steps").map_or(Value::Null, |detail| detail.value.clone());

    // `table` tests the other cells.
    for entry in entries.as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut) {
        entry.retain(|key, _| key != "proved" && key != "needs");
    }
    entries
}

#[test]
fn each_failing_step_is_listed_once() {
    let mutex = json!({ "property": "mutex", "steps": ["enter", "answer"] });
    let held = json!({ "property": "held", "steps": ["enter", "answer"] });

    let alone = run(LOCK, &["mutex"], watched(INFERENCE), None).last;
    assert_eq!(failing_steps(&alone, "mutex"), json!([mutex, held]));

    let all = run(LOCK, &["mutex", "held", "rung"], watched(INFERENCE), None).last;
    assert_eq!(failing_steps(&all, "mutex"), json!([mutex]));
    assert_eq!(failing_steps(&all, "held"), json!([held]));
    assert_eq!(failing_steps(&all, "rung"), Value::Null);
}

#[test]
fn each_step_that_may_have_a_runtime_error_is_listed() {
    let text = LOCK.replace("p.ready := false;", "p.ready := false; assert locked;");
    let text = text.replace("p.called := false;", "p.called := false; assert !p.ready;");
    let results = run(&text, &["fault"], watched(INFERENCE), None).last;
    let listed = failing_steps(&results, "fault");
    assert!(
        listed.as_array().unwrap().contains(&json!({ "property": "fault", "steps": ["enter", "answer"] })),
        "{listed}"
    );
}

#[test]
fn a_proof_that_waits_for_fault_shows_its_diagnosis() {
    let text = LOCK.replace("p.ready := false;", "p.ready := false; assert locked;");
    let interim = run(&text, &["rung"], watched(INFERENCE), None).interim;
    let listed = failing_steps(&interim, "rung");
    assert!(
        listed.as_array().unwrap().contains(&json!({ "property": "fault", "steps": ["enter"] })),
        "{listed}"
    );
    assert!(detail(&interim[0], "note").unwrap().text.ends_with("`fault` is still open"));
}

#[test]
fn an_invariant_that_is_proved_meanwhile_is_not_listed() {
    let text = read("quorums/read-write-no-lemma")
        + "var first, second, third: bool = false;
        action start() { first := true; } action relay() { second := first; } action end() { third := second; }
        invariant relayed = third => first;";
    let checked =
        run(&text, &["fresh"], watched("search,swarm,probe,z3,relaxed,clauses/orders,slices"), None);
    let last = failing_steps(&checked.last, "fresh");
    assert_eq!(last.as_array().unwrap().iter().map(|line| &line["property"]).collect_vec(), ["fresh"]);
    assert!(failing_steps(&checked.interim, "fresh").to_string().contains("relayed"));
}

#[test]
fn a_variable_is_omitted_only_if_it_cannot_affect_the_violation() {
    let results = run(LOCK, &["mutex"], watched(INFERENCE), None).last;
    let text = &detail(&results[0], "counterexample-to-induction").unwrap().text;

    // Neither the step nor the invariant reads `locked`, but the missing lemma does.
    assert!(text.contains("shared: locked = true\n"), "{text}");
    assert!(text.ends_with("not shown: `bell` and `heard`, which cannot affect this violation"), "{text}");
}

#[test]
fn a_check_that_a_limit_ends_keeps_the_steps_and_the_state() {
    for reason in [Stop::Time, Stop::Interrupted] {
        let checked = run(&read("quorums/read-write-no-lemma"), &["fresh"], watched("z3"), Some(reason));
        assert_eq!(checked.last[0].stop(), Some(reason));
        for key in ["failing-steps", "counterexample-to-induction"] {
            let early = detail(&checked.interim[0], key).expect(key);
            assert_eq!(detail(&checked.last[0], key).expect(key).text, early.text);
        }
    }
}

#[test]
fn a_better_diagnosis_replaces_the_first_and_changes_no_work() {
    let text = &read("quorums/read-write-no-lemma");
    let options = watched("search,swarm,probe,z3,relaxed,clauses/orders,slices");
    let shown = run(text, &["fresh"], options, None);
    let state = |result| detail(result, "counterexample-to-induction").unwrap().text.clone();
    let states = shown.interim.iter().map(state).dedup().collect_vec();
    assert!(states.len() >= 2, "{states:?}");
    assert_eq!(states.last(), Some(&state(&shown.last[0])));

    let unseen = run(text, &["fresh"], Options { shows_interim: false, ..options }, None);
    assert!(unseen.interim.is_empty());
    for key in ["attempts", "failing-steps", "counterexample-to-induction"] {
        let texts = [&shown, &unseen].map(|checked| &detail(&checked.last[0], key).expect(key).text);
        assert_eq!(texts[0], texts[1]);
    }
}

#[test]
fn a_deadlock_and_a_liveness_property_get_an_early_diagnosis() {
    let lock = corpus::read("examples/variables/clh.rws");
    let lock = lock.text.split_once("invariant").unwrap().0;
    let tree = &read("rankings/spanning-tree");

    for (text, name, key) in [(lock, "deadlock", "note"), (tree, "ends", "ranking")] {
        let options = watched("search,probe,recurrent-sets,z3,clauses/orders,ranking/orders");
        let checked = run(text, &[name], options, Some(Stop::Interrupted));
        assert!(detail(&checked.interim[0], key).is_some(), "{:?}", checked.interim);
        assert_eq!(checked.last[0].verdict(), Verdict::Unknown);
        assert_eq!(checked.last[0].stop(), Some(Stop::Interrupted));
    }
}
