//! Replay of the traces of rewriting systems: an altered trace is rejected, or is still a counterexample.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, Request, check_all, prepare, replay_on, select};
use paramcheck_interface::{
    CheckResult, End, Failure, Fairness, Model, Options, Selection, Settings, Trace, Truth, Verdict,
};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support::{expected, system};
use paramcheck_rewriting_unfolding::marking::{Marking, evaluate};
use paramcheck_rewriting_unfolding::term::parse_term;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{assert_enough, every};
use paramcheck_text::source::SourceFile;
use serde_json::Value;

/// The text of a file in `tests/cases`.
pub(super) fn case_text(name: &str) -> String {
    std::fs::read_to_string(format!("{}/tests/cases/rewriting/{name}", root().display())).unwrap()
}

/// The model of all sizes.
pub(super) fn model(text: &str, settings: &Settings) -> Box<dyn Model> {
    let language = paramcheck_driver::language_of(crate::suite::ALL, "model.rs", None).unwrap();
    let source = Arc::new(SourceFile::new("model.rs", text));
    language.load(source, settings, &Budget::unlimited()).model.unwrap()
}

/// The model of all instances of one size, if there are any.
pub(super) fn instances(model: &dyn Model, size: usize) -> Option<Box<dyn Model>> {
    model.family().unwrap().select(&Selection::Sizes(size..=size), None, &Budget::unlimited()).ok()
}

/// Like [`instances`], but only if a search finds that one of them has an initial state.
pub(super) fn initialized_instances(model: &dyn Model, size: usize) -> Option<Box<dyn Model>> {
    let mut searched = instances(model, size)?;
    let selected = select(&mut *searched, &[Request { text: "deadlock".to_owned(), kind: None }]);
    let options = Options { max_states: Some(1), ..Options::default() };

    match check_all(&*searched, &selected.properties, &Plan::default(), &options, &Budget::unlimited()) {
        Err(Failure::Input(error)) if error.message.ends_with("has an initial state") => None,
        _ => instances(model, size),
    }
}

/// The result for a property, given by name or by declaration.
pub(super) fn check(model: &mut dyn Model, property: &str) -> CheckResult {
    let selected = select(model, &[Request { text: property.to_owned(), kind: None }]);
    let results =
        check_all(model, &selected.properties, &Plan::default(), &Options::default(), &Budget::unlimited());
    results.unwrap().remove(0).unwrap()
}

/// Whether a trace is a run of the model, and if so the truth of its property.
pub(super) fn replayed(text: &str, trace: &Trace) -> Option<Option<Truth>> {
    let model = prepare(model(text, &trace.settings), trace, &Budget::unlimited()).ok()?;
    Some(replay_on(&*model, trace, &Budget::unlimited()).ok()?.truth)
}

pub(super) fn is_counterexample(text: &str, trace: &Trace) -> bool {
    replayed(text, trace) == Some(Some(Truth::Violated))
}

/// Whether a trace reaches its error, according to a replay that lists all steps and shares no code with ours.
fn reaches_error(system: &System, trace: &Trace) -> bool {
    let net = unfold(system, &parse_term(system, trace.instance.as_deref().unwrap()).unwrap());
    let names = |marking: &Marking| -> Vec<String> {
        let states = net.components().iter().zip(marking);
        states
            .map(|(component, &state)| system.types[component.component_type].states[state].name.clone())
            .collect()
    };
    let claimed = |steps| trace.values_after(steps).iter().map(ToString::to_string).collect::<Vec<_>>();
    let mut markings = vec![net.initial()];
    for (position, step) in trace.steps.iter().enumerate() {
        let before = &markings[position];
        let participants = || step.event.participants.iter().map(|participant| &participant.agent);
        let taken = net.steps(before).find(|known| {
            known.moves.iter().map(|taken| &net.components()[taken.component].name).eq(participants())
                && names(&known.after(before)) == claimed(position + 1)
        });
        let Some(after) = taken.map(|taken| taken.after(before)) else { return false };
        markings.push(after);
    }
    let error = system.error_named(&trace.property.as_ref().unwrap().name).unwrap();
    names(&markings[0]) == claimed(0)
        && markings.iter().any(|marking| evaluate(system, &net, &error.formula, marking) == Some(true))
}

/// The JSON pointers to all values in `value`.
fn pointers(value: &Value, here: &str) -> Vec<String> {
    let below: Vec<_> = match value {
        Value::Array(items) => {
            items.iter().enumerate().map(|(index, item)| (index.to_string(), item)).collect()
        }
        Value::Object(items) => items.iter().map(|(key, item)| (key.clone(), item)).collect(),
        _ => Vec::new(),
    };
    let below = below.into_iter().flat_map(|(key, item)| pointers(item, &format!("{here}/{key}")));
    std::iter::once(here.to_owned()).chain(below).collect()
}

/// Values that could replace `value`.
fn replacements(value: &Value, strings: &[&str]) -> Vec<Value> {
    let mut all = vec![Value::Null];
    match value {
        Value::String(text) => {
            all.extend(
                strings.iter().map(|&other| Value::from(other)).chain([format!("{text}x").into(), 1.into()]),
            );
        }
        Value::Number(_) => all.extend((0..8).chain([u64::MAX]).map(Value::from)),
        Value::Array(items) => {
            for index in 0..items.len() {
                let [mut without, mut twice, mut swapped] = [(); 3].map(|()| items.clone());
                without.remove(index);
                twice.insert(index, items[index].clone());
                swapped.swap(index, 0);
                all.extend([without, twice, swapped].map(Value::Array));
            }
        }
        Value::Null | Value::Object(_) | Value::Bool(_) => {}
    }
    all.retain(|other| other != value);
    all
}

#[test]
fn every_alteration_is_rejected_or_leaves_a_counterexample() {
    let internal = "component A { states a, b, c; init a, c; a -go-> b; b -> c; c -stay-> c; c -go-> a; }
         S() <- new x, y . <go(x) go(y) + stay(x)> (A(x), B(y)); B(x) <- <stay(x)> (A(x));
         error late = #b == 1 & #c == 1;";
    let mut rejected = 0;
    for (text, error) in [
        (case_text("table1/alt-philo-sym.rws"), "deadlock"),
        (case_text("classic/swimming-pool.rws"), "deadlock"),
        (case_text("classic/tree-termination-bug.rws"), "early"),
        (case_text("quantified/coin-toss.rws"), "differ"),
        (internal.to_owned(), "late"),
    ] {
        let system = system(&text);
        let result = check(&mut *model(&text, &Settings::default()), error);
        let trace = result.trace().unwrap();
        assert!(reaches_error(&system, trace) && is_counterexample(&text, trace), "{text}");
        let document = serde_json::to_value(trace).unwrap();
        let pointers = pointers(&document, "");
        let mut strings: Vec<_> = pointers.iter().filter_map(|at| document.pointer(at)?.as_str()).collect();
        strings.sort_unstable();
        strings.dedup();
        // The rest of a trace describes the run, but is not part of it.
        let of_run = ["/instance", "/variables", "/initial", "/steps", "/end"];
        let places = pointers.iter().filter(|at| of_run.iter().any(|part| at.starts_with(part)));
        let alterations = places.flat_map(|at| {
            replacements(document.pointer(at).unwrap(), &strings).into_iter().map(move |other| (at, other))
        });
        for (at, other) in every(11, 1, alterations) {
            let mut altered = document.clone();
            *altered.pointer_mut(at).unwrap() = other.clone();
            match serde_json::from_value::<Trace>(altered) {
                Ok(altered) if is_counterexample(&text, &altered) => {
                    // Without an instance, a trace is replayed on the typical one.
                    let altered = Trace { instance: altered.instance.or(trace.instance.clone()), ..altered };
                    assert!(reaches_error(&system, &altered), "{at} became {other}");
                    assert!(["/steps", "/instance"].contains(&at.as_str()), "{at} became {other}");
                }
                _ => rejected += 1,
            }
        }
    }
    assert_enough!(rejected > 360, "{rejected}");
}

/// A lasso is a counterexample under its own fairness, and under none that makes the property true.
#[test]
fn lassos_are_judged_under_the_fairness_of_the_trace() {
    let mut unfair = 0;
    for (file, property, _) in expected("liveness") {
        let text = case_text(&file);
        for size in 2..=4 {
            let results = Fairness::ALL.map(|fairness| {
                let settings = Settings { fairness: Some(fairness), ..Settings::default() };
                let mut selected = instances(&*model(&text, &settings), size)?;
                Some((settings, check(&mut *selected, &property)))
            });
            for trace in results.iter().flatten().filter_map(|(_, result)| result.trace()) {
                assert!(is_counterexample(&text, trace), "{file}: {property}, size {size}");
                for (settings, _) in
                    results.iter().flatten().filter(|(_, result)| result.verdict() == Verdict::Proved)
                {
                    let truth = replayed(&text, &Trace { settings: settings.clone(), ..trace.clone() });
                    assert!(
                        matches!(truth, Some(Some(Truth::NotViolated(_)))),
                        "{file}: {property}, size {size}"
                    );
                    unfair += 1;
                }
            }
        }
    }
    assert!(unfair > 10, "{unfair}");
}

#[test]
fn lassos_of_every_form_replay_and_need_their_cycle() {
    for (file, property) in [
        ("liveness/ends-in-waiting.rws", "works"),
        ("liveness/ends-in-waiting.rws", "it = possible Worker.works"),
        ("liveness/ends-in-waiting.rws", "it = possible some waits"),
        ("liveness/ends-in-waiting.rws", "it = true ~> some waits"),
        ("liveness/root-lock.rws", "it = terminates"),
        ("liveness/root-lock.rws", "it = F G Worker#1.queue"),
    ] {
        let text = case_text(file);
        let result = check(&mut *instances(&*model(&text, &Settings::default()), 4).unwrap(), property);
        let trace = result.trace().unwrap();
        assert!(is_counterexample(&text, trace), "{property}");
        if let End::Loop { from } = trace.end {
            for end in
                [End::Open, End::Deadlock, End::Loop { from: from + 1 }, End::Loop { from: usize::MAX }]
            {
                assert!(!is_counterexample(&text, &Trace { end, ..trace.clone() }), "{property}");
            }
        }
    }
}

#[test]
fn a_trace_from_an_unreachable_state_is_no_counterexample() {
    let text = case_text("../../../examples/ring.rs");
    let budget = Budget::unlimited();
    let ring = model(&text, &Settings::default());
    let marking = Some("Node#1=busy, Node#2=busy");
    let marked = ring.family().unwrap().select(&Selection::Sizes(3..=3), marking, &budget).unwrap();
    let two_tokens = marked.properties().iter().find(|property| property.name == "two_tokens");
    let saved =
        paramcheck_driver::with_simulator(&*marked, &budget, |simulator| simulator.save(two_tokens, &budget));
    let trace = saved.unwrap().unwrap();
    assert_eq!(replayed(&text, &trace), None);
    assert!(matches!(replay_on(&*marked, &trace, &budget).unwrap().truth, Some(Truth::NotViolated(_))));
}
