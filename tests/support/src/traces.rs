//! Every counterexample survives a JSON round trip, and can be replayed, stepped through and drawn. Forged
//! variants do not replay.

use std::sync::Arc;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::{ReplayError, Replayed, prepare, replay_on, with_simulator};
use paramcheck_interface::{Change, End, Failure, Kind, Language, Model, Participant, Trace, Truth, Value};
use paramcheck_picture::{ChartStyle, chart};
use paramcheck_text::source::SourceFile;

/// Replays, steps through and draws a counterexample of the model in `source`. Returns the model of its instance.
pub fn replay(languages: &[&dyn Language], source: &Arc<SourceFile>, found: &Trace) -> Box<dyn Model> {
    let budget = &Budget::unlimited();
    let name = format!("{}: {:?}", source.name, found.property);
    let trace: Trace = serde_json::from_str(&serde_json::to_string(found).unwrap()).unwrap();
    let language = paramcheck_driver::language_of(languages, &source.name, None).unwrap();
    let loaded = paramcheck_driver::load(languages, language, Arc::clone(source), &trace.settings, budget);
    let model = prepare(loaded.model.unwrap(), &trace, budget).unwrap();
    let Replayed { trace: replayed, truth, .. } =
        replay_on(&*model, &trace, budget).unwrap_or_else(|error| panic!("{name}: {error:?}"));
    assert_eq!(truth, Some(Truth::Violated), "{name}");
    assert_eq!((&replayed.initial, &replayed.steps), (&trace.initial, &trace.steps), "{name}");
    with_simulator(&*model, budget, |simulator| {
        simulator.load(&trace, budget).unwrap();
        for position in (0..=trace.steps.len()).rev() {
            simulator.go_to(position).unwrap();
            assert_eq!(simulator.values(), Some(trace.values_after(position)), "{name}");
        }
    })
    .unwrap();
    roxmltree::Document::parse(&chart(&replayed, &ChartStyle::default()).unwrap()).unwrap();
    model
}

/// Like [`replay`], and checks that forged variants are rejected.
pub fn examine(languages: &[&dyn Language], source: &Arc<SourceFile>, trace: &Trace) {
    let model = replay(languages, source, trace);
    let name = format!("{}: {:?}", source.name, trace.property);
    // A nondeterministic assignment may also keep the value. Cubicle has two spellings for it.
    let is_nondeterministic = [":= any", ":= .", ":= ?"].iter().any(|text| source.text.contains(text));
    let is_run = |forgery| forgery == "a missing change" && is_nondeterministic;
    for (forgery, forged) in forgeries(trace).into_iter().filter(|(forgery, _)| !is_run(*forgery)) {
        let result = replay_on(&*model, &forged, &Budget::unlimited());
        let is_rejected = match result {
            Err(ReplayError::Invalid { .. }) => true,
            // Ruling out a runtime error takes all steps of the last state, which may be too many.
            Err(ReplayError::Failed(Failure::Stopped(Stop::Work))) => forgery == "a runtime error",
            _ => false,
        };
        assert!(is_rejected, "{name}: {forgery}: {result:?}");
    }
}

/// Variants of a trace that replay must reject.
fn forgeries(trace: &Trace) -> Vec<(&'static str, Trace)> {
    let mut all = Vec::new();
    let mut forge = |name, edit: &dyn Fn(&mut Trace)| {
        let mut forged = trace.clone();
        edit(&mut forged);
        all.push((name, forged));
    };
    let value = || Value::Text("forged".to_owned());
    forge("another language", &|trace| trace.language.push('x'));
    // A new field of `Trace` needs a forgery. The settings and the instance select the model.
    let Trace {
        language: _,
        settings: _,
        instance: _,
        property: _,
        max_steps: _,
        variables: _,
        initial: _,
        steps: _,
        end: _,
        witnesses: _,
        // Replay computes these fields again.
        false_conjunct: _,
        stuck: _,
    } = trace;
    forge("an instance", &|trace| trace.instance = trace.instance.take().xor(Some("A.1".to_owned())));
    forge("a formula", &|trace| trace.property.as_mut().unwrap().formula.push('x'));
    forge("a kind", &|trace| {
        let kind = &mut trace.property.as_mut().unwrap().kind;
        *kind = if *kind == Kind::Error { Kind::Invariant } else { Kind::Error };
    });
    if trace.language != "labs" {
        forge("a bound", &|trace| trace.max_steps = Some(1_000));
    }
    forge("an unknown witness", &|trace| {
        trace.witnesses = vec![paramcheck_interface::Witness::agent("Ghost#9")]
    });
    if let Some(first) = trace.witnesses.first() {
        forge("a repeated witness", &|trace| trace.witnesses.push(first.clone()));
        forge("witnesses without a property", &|trace| trace.property = None);
    }
    if !trace.variables.is_empty() {
        forge("an initial value", &|trace| trace.initial[0] = value());
        forge("a missing variable", &|trace| drop((trace.variables.pop(), trace.initial.pop())));
    }
    forge("an empty cycle", &|trace| trace.end = End::Loop { from: trace.steps.len() });
    forge("a runtime error", &|trace| trace.end = End::Fault { message: "forged".to_owned() });
    if !trace.steps.is_empty() {
        for position in [0, trace.steps.len() - 1] {
            forge("a participant", &|trace| {
                let participant = Participant { agent: "Ghost#9".to_owned(), action: String::new() };
                trace.steps[position].event.participants.push(participant);
            });
            forge("a label", &|trace| trace.steps[position].event.label.push('x'));
            forge("a change", &|trace| {
                trace.steps[position].changes.push(Change { variable: 0, value: value() })
            });
            if !trace.steps[position].changes.is_empty() {
                forge("a missing change", &|trace| drop(trace.steps[position].changes.pop()));
            }
        }
    }
    all
}
