//! The conformance suite: what every language must do, tested on every example through the interface alone.
//!
//! [`commands`] does the same through the program, on one model per language, including a toy language.

mod commands;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use paramcheck::cli::expected::{self, Case, Outcome};
use paramcheck::{
    Answer, Budget, Failure, Language, Model, Options, Plan, Request, Selection, Settings, SourceFile, Trace,
};
use paramcheck_driver::{ReplayError, Replayed, prepare, replay_on, with_simulator};
use paramcheck_interface::{About, Change, End, Needs, Truth, Value};
use paramcheck_languages::ALL;
use paramcheck_picture::{ChartStyle, chart};

/// A model with its expected results under one configuration.
struct Example {
    language: &'static dyn Language,
    source: Arc<SourceFile>,
    case: Case,
}

fn folders(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    entries.filter(|path| path.is_dir()).flat_map(|path| folders(&path)).chain([folder.to_owned()]).collect()
}

fn read(path: &Path) -> SourceFile {
    SourceFile::new(path.display().to_string(), fs::read_to_string(path).unwrap())
}

/// The examples in the language with this name.
fn examples(name: &str) -> Vec<Example> {
    let mut examples = Vec::new();
    for folder in folders(&Path::new(env!("CARGO_MANIFEST_DIR")).join("examples")) {
        for case in expected::read(&read(&folder.join(expected::FILE_NAME))).unwrap().cases {
            let language = paramcheck::language_of(ALL, &case.file, None).unwrap();
            if language.info().name == name {
                examples.push(Example { language, source: Arc::new(read(&folder.join(&case.file))), case });
            }
        }
    }
    assert!(examples.len() >= 3, "{name} has too few examples");
    examples.sort_by(|first, second| first.source.name.cmp(&second.source.name));
    examples
}

impl Example {
    fn load(&self, settings: &Settings) -> Box<dyn Model> {
        let loaded =
            paramcheck::load(ALL, self.language, Arc::clone(&self.source), settings, &Budget::unlimited());
        loaded.model.unwrap_or_else(|| panic!("{}: {:?}", self.source.name, loaded.diagnostics))
    }

    fn answers(&self) -> Vec<Answer> {
        let configuration = &self.case.configuration;
        let mut model = self.load(&configuration.settings);
        let requests: Vec<_> = self
            .case
            .results
            .iter()
            .map(|result| Request { text: result.property.clone(), kind: None })
            .collect();
        let selected = paramcheck::select(&mut *model, &requests);
        assert!(!selected.has_errors(), "{}: {:?}", self.source.name, selected.problems);
        let (max_states, invariants) = (configuration.max_states, configuration.invariants.as_deref());
        let options = Options { max_states, invariants, ..Options::default() };
        let results = paramcheck::check_all(
            &*model,
            &selected.properties,
            &Plan::default(),
            &options,
            &Budget::unlimited(),
        );
        results.unwrap().into_iter().map(|result| result.unwrap()).collect()
    }

    /// Checks that a counterexample survives JSON, replays, steps and draws, and that its forgeries do not replay.
    fn examine(&self, found: &Trace) {
        let (budget, name) = (&Budget::unlimited(), format!("{}: {:?}", self.source.name, found.property));
        let trace: Trace = serde_json::from_str(&serde_json::to_string(found).unwrap()).unwrap();
        let model = prepare(self.load(&trace.settings), &trace, budget).unwrap();
        let Replayed { trace: replayed, truth } =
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
        for (forgery, forged) in forgeries(&trace) {
            let result = replay_on(&*model, &forged, budget);
            assert!(matches!(result, Err(ReplayError::Invalid { .. })), "{name}: {forgery}: {result:?}");
        }
    }
}

/// Variants of a trace that are no runs of its model.
fn forgeries(trace: &Trace) -> Vec<(&'static str, Trace)> {
    let mut all = Vec::new();
    let mut forge = |name, edit: &dyn Fn(&mut Trace)| {
        let mut forged = trace.clone();
        edit(&mut forged);
        all.push((name, forged));
    };
    let value = || Value::Text("forged".to_owned());
    forge("another language", &|trace| trace.language.push('x'));
    forge("an initial value", &|trace| trace.initial[0] = value());
    forge("a missing variable", &|trace| drop((trace.variables.pop(), trace.initial.pop())));
    forge("an empty cycle", &|trace| trace.end = End::Loop { from: trace.steps.len() });
    forge("a runtime error", &|trace| trace.end = End::Fault { message: "forged".to_owned() });
    for position in [0, trace.steps.len().saturating_sub(1)].into_iter().filter(|_| !trace.steps.is_empty()) {
        forge("a label", &|trace| trace.steps[position].event.label.push('x'));
        forge("a change", &|trace| {
            trace.steps[position].changes.push(Change { variable: 0, value: value() })
        });
        if !trace.steps[position].changes.is_empty() {
            forge("a missing change", &|trace| drop(trace.steps[position].changes.pop()));
        }
    }
    all
}

fn results_are_as_expected_and_counterexamples_replay(name: &str) {
    let mut counterexamples = 0;
    for example in examples(name) {
        for (answer, expected) in example.answers().iter().zip(&example.case.results) {
            let found = Outcome::of(answer);
            assert!(
                expected.outcome.admits(&found),
                "{}: {}: {found}",
                example.source.name,
                expected.property
            );
            if let Some(trace) = answer.trace() {
                example.examine(trace);
                counterexamples += 1;
            }
        }
    }
    assert!(counterexamples > 0);
}

fn formatting_is_idempotent_and_keeps_the_properties(name: &str) {
    for example in examples(name) {
        let settings = &example.case.configuration.settings;
        let format = |source: &SourceFile| {
            SourceFile::new(&source.name, example.language.format(source, settings).unwrap())
        };
        let once = format(&example.source);
        pretty_assertions::assert_eq!(format(&once), once);
        let formulas = |model: Box<dyn Model>| {
            model.properties().iter().map(|it| it.formula.clone()).collect::<Vec<_>>()
        };
        let formatted = Example { source: Arc::new(once), case: example.case.clone(), ..example };
        assert_eq!(
            formulas(formatted.load(settings)),
            formulas(example.load(settings)),
            "{}",
            example.source.name
        );
    }
}

/// Whether a format or picture is produced, for the whole model or for the property of `answer`.
fn is_produced(example: &Example, answer: &Answer, name: &str, is_picture: bool) -> bool {
    let (info, budget) = (example.language.info(), &Budget::unlimited());
    let outputs = if is_picture { info.pictures } else { info.formats };
    let needs = outputs.iter().find(|output| output.name == name).unwrap().needs;
    let mut model = example.load(&example.case.configuration.settings);
    if let (Needs::Instance, Some(family)) = (needs, model.family()) {
        model = family.select(&Selection::Typical, None, budget).unwrap();
    }
    let request = Request { text: answer.property.name.clone(), kind: None };
    let selected = paramcheck::select(&mut *model, &[request]).properties;
    let trace = answer.trace().filter(|_| needs == Needs::Trace);
    let random_runs = Options { simulate: Some(1), max_steps: Some(3), ..Options::default() };
    let about = About { properties: &selected, trace, answer: Some(answer), ..About::default() };
    [about, About::default(), About { options: random_runs, ..About::default() }].iter().any(|about| {
        match if is_picture { model.draw(name, about, budget) } else { model.emit(name, about, budget) } {
            Ok(text) => {
                assert!(!text.is_empty() && (!is_picture || roxmltree::Document::parse(&text).is_ok()))
            }
            Err(Failure::Input(_)) => return false,
            Err(failure) => panic!("{}: {name}: {failure}", example.source.name),
        }
        true
    })
}

/// Each declared format and picture is produced for some example. For the others, it may be rejected with a message.
fn every_declared_output_works(name: &str) {
    let examples = examples(name);
    let info = examples[0].language.info();
    let formats = info.formats.iter().map(|format| (format.name, false));
    let mut missing: BTreeSet<_> =
        formats.chain(info.pictures.iter().map(|picture| (picture.name, true))).collect();
    // It shows an unknown liveness property, which no example has; `tests/transcripts` draws one.
    missing.remove(&("limit", true));
    for example in &examples {
        for answer in &example.answers() {
            missing.retain(|&(name, is_picture)| !is_produced(example, answer, name, is_picture));
        }
        if missing.is_empty() {
            return;
        }
    }
    panic!("never produced: {missing:?}");
}

macro_rules! conformance {
    ($($language:ident),*) => {
        $(mod $language {
            #[test]
            fn results() {
                super::results_are_as_expected_and_counterexamples_replay(stringify!($language));
            }

            #[test]
            fn formatting() {
                super::formatting_is_idempotent_and_keeps_the_properties(stringify!($language));
            }

            #[test]
            fn outputs() {
                super::every_declared_output_works(stringify!($language));
            }
        })*

        #[test]
        fn every_language_is_covered() {
            let names: Vec<_> = ALL.iter().map(|language| language.info().name).collect();
            assert_eq!(names, [$(stringify!($language)),*]);
        }
    };
}

conformance!(rewriting, ccs, chor, labs, rcheck);
