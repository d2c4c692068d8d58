//! The counterexamples of all LAbS cases replay and violate their properties. Forged ones are rejected at the right
//! step, also if only a pending message or a timestamp differs.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, ReplayError, Request, check_all, language_of, load, replay_on, select};
use paramcheck_expected::Case;
use paramcheck_interface::{End, Model, Options, Settings, Trace, Truth, Value};
use paramcheck_labs::semantics::step::{Rules, Semantics};
use paramcheck_test_support::{corpus, scale};

use super::known::{POINTS, each_run, folders, rules, until};
use crate::suite::support::ALL;

fn settings(case: &Case, rules: Rules) -> Settings {
    let semantics = if rules.semantics == Semantics::Sliver { "sliver" } else { "paper" };
    let mut settings = case.configuration.settings.clone();
    settings.options.insert("semantics".to_owned(), semantics.to_owned());
    settings
}

/// Passes each counterexample of a folder to `examine`, after a round trip through JSON.
fn each_trace(name: &str, max_steps: Option<usize>, mut examine: impl FnMut(&str, &dyn Model, Trace)) {
    let language = language_of(ALL, "", Some("labs")).unwrap();
    let budget = Budget::unlimited();
    each_run(name, |what, system, run| {
        let source = Arc::new(corpus::read(&format!("{name}/{}", run.file)));
        let names = system.properties.iter().map(|property| property.name.as_str());
        // The search for a deadlock would not end in an infinite system.
        let names = names.chain(until(run, system).is_none().then_some("deadlock"));
        let request = |text: &str| Request { text: text.to_owned(), kind: None };
        let requests: Vec<_> = names.map(request).collect();
        for rules in rules(run) {
            let mut model =
                load(ALL, language, Arc::clone(&source), &settings(run, rules), &budget).model.unwrap();
            for declaration in &run.configuration.properties {
                select(&mut *model, &[request(declaration)]);
            }
            let properties = select(&mut *model, &requests).properties;
            assert_eq!(properties.len(), requests.len(), "{what}");
            let options = Options { max_steps, ..Options::default() };
            for result in check_all(&*model, &properties, &Plan::for_truth(), &options, &budget).unwrap() {
                let Some(json) = result.unwrap().trace().map(|trace| serde_json::to_string(trace).unwrap())
                else {
                    continue;
                };
                examine(what, &*model, serde_json::from_str(&json).unwrap());
            }
        }
    });
}

/// The number of steps that are replayed before a trace is rejected.
fn rejected_after(model: &dyn Model, trace: &Trace) -> Option<usize> {
    match replay_on(model, trace, &Budget::unlimited()) {
        Err(ReplayError::Invalid { replayed, .. }) => Some(replayed),
        other => other.map(|_| None).unwrap(),
    }
}

/// Unlike the group `corpus::`, this includes deadlocks, bounded runs and both semantics.
#[test]
fn counterexamples_replay_and_violate() {
    let unbounded = if scale::is_long() { folders() } else { vec![POINTS] };
    for (name, max_steps) in unbounded.into_iter().map(|name| (name, None)).chain([(POINTS, Some(2))]) {
        let mut count = 0;
        each_trace(name, max_steps, |what, model, trace| {
            let what = format!("{what}: {:?}", trace.property);
            let replayed = replay_on(model, &trace, &Budget::unlimited()).expect(&what);
            assert_eq!(
                (replayed.truth, replayed.trace.steps),
                (Some(Truth::Violated), trace.steps),
                "{what}"
            );
            count += 1;
        });
        assert!(count > 15, "{name}: {count}");
    }
}

#[test]
fn forged_steps_are_rejected() {
    let mut internal = 0;
    each_trace(POINTS, None, |what, model, trace| {
        for (position, step) in trace.steps.iter().enumerate() {
            let expect = |how: &str, forge: &dyn Fn(&mut paramcheck_interface::Step)| {
                let mut forged = trace.clone();
                forge(&mut forged.steps[position]);
                assert_eq!(rejected_after(model, &forged), Some(position), "{what}: {how}");
            };
            for (number, change) in step.changes.iter().enumerate() {
                expect("a value", &|step| step.changes[number].value = Value::Int(12_345));
                if trace.variables[change.variable].internal {
                    expect("an internal change", &|step| drop(step.changes.remove(number)));
                    internal += 1;
                }
            }
            expect("an agent", &|step| step.event.participants[0].agent = "A 99".to_owned());
            expect("an action", &|step| step.event.label.push('x'));
        }
    });
    assert!(internal > 30, "{internal}");
}

#[test]
fn forged_beginnings_and_ends_are_rejected() {
    let mut stuck = 0;
    each_trace(POINTS, None, |what, model, trace| {
        let length = trace.steps.len();
        let with_end = |end| rejected_after(model, &Trace { end, ..trace.clone() });
        assert_eq!(with_end(End::Loop { from: length }), Some(length), "{what}");
        assert_eq!(with_end(End::Fault { message: "overflow".to_owned() }), Some(length), "{what}");
        // A run that violates an invariant may be stuck by chance.
        stuck += usize::from(trace.end == End::Open && with_end(End::Deadlock).is_some());
        for variable in 0..trace.initial.len() {
            let mut forged = trace.clone();
            forged.initial[variable] = Value::Int(12_345);
            assert_eq!(rejected_after(model, &forged), Some(0), "{what}");
        }
    });
    assert!(stuck > 0);
}
