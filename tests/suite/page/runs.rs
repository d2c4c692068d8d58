//! Runs on the page: they fit their pictures, and choices, traces and the plain replay agree.

use std::collections::BTreeSet;
use std::fs;
use std::sync::Mutex;

use itertools::Itertools;
use paramcheck::page::{
    self, AskEvent, AskRequest, Evidence, Model, Picture, RandomSteps, Run, Schedule, Selection, StepAnswer,
    StepRequest, Subject,
};
use paramcheck_text::limits::Budget;
use serde_json::json;

/// Operands in operands, a definition that is called twice, and values to choose.
const OPERANDS: &str = "system { spawn = A: 2 }
agent A {
    interface = x: 0..2; y: 0
    Flip = x <- 1 - x
    Behavior = ((Flip; y <- 1) || (Flip; (y <- 2 || y <- 3)); y <- 0) ; Behavior
}";
/// The agent that acts first in the violation is not the first one.
const SECOND_FIRST: &str = "system { spawn = A: 1, B: 1 }
agent A { interface = x: 0 Behavior = x <- 1; x <- 2; x <- 3 }
agent B { interface = y: 0..2 Behavior = y <- 5; y <- 6; y <- 1 / (y - 6) }
check { Low = always forall B b, y of b < 6 }";

pub(super) fn read(path: &str) -> Model {
    Model::new(path, fs::read_to_string(path).unwrap())
}

/// The keys in pictures, as often as they occur.
pub(super) fn keys(pictures: &[Picture]) -> Vec<String> {
    let mut keys = Vec::new();
    for svg in pictures.iter().flat_map(|picture| &picture.svg) {
        let document = roxmltree::Document::parse(svg).unwrap();
        let found = document.descendants().filter_map(|node| node.attribute("data-key"));
        keys.extend(found.flat_map(str::split_whitespace).map(str::to_owned));
    }
    keys
}

fn request(model: &Model) -> StepRequest {
    StepRequest { model: model.clone(), ..StepRequest::default() }
}

fn random(model: &Model, steps: usize) -> StepRequest {
    StepRequest { random: Some(RandomSteps { steps, seed: 7 }), ..request(model) }
}

fn step(request: &StepRequest) -> StepAnswer {
    page::step(request, &Budget::unlimited()).unwrap_or_else(|why| panic!("{}: {why}", request.model.name))
}

fn violations(model: &Model) -> Vec<Run> {
    let runs = Mutex::new(Vec::new());
    let request = AskRequest { model: model.clone(), questions: None, evidence: None, time_limit: None };
    let keep = |event| {
        if let AskEvent::Evidence { evidence: Evidence::Violated { run }, id } = event {
            runs.lock().unwrap().push(run.unwrap_or_else(|| panic!("{}: {id} has no run", model.name)));
        }
    };
    page::ask(&request, &Budget::unlimited, &keep).unwrap();
    runs.into_inner().unwrap()
}

/// Every key is drawn once, everybody stands somewhere, arrows leave from there, and a loop closes.
fn assert_fits(name: &str, run: &Run) {
    let drawn = keys(&run.pictures);
    assert!(drawn.iter().all_unique(), "{name}");
    let has = |kind| drawn.iter().any(|key| key.starts_with(kind));
    let mut named = run.culprits.clone();
    named.extend(run.cells.iter().filter_map(|cell| cell.key.clone()));
    let mut states = vec![run.start.clone()];
    for (number, frame) in (1..).zip(&run.frames) {
        let mut values = states[number - 1].clone();
        let edges = frame.step.keys.iter().filter_map(|key| key.strip_prefix("edge")).collect_vec();
        for edge in &edges {
            let from = format!("state{}", edge.rsplit_once('-').unwrap().0);
            assert!(values.iter().any(|value| value.locations.contains(&from)), "{name}: {frame:?}");
        }
        let moves = frame.changes.iter().any(|change| !change.value.locations.is_empty());
        let acts = has("state") && frame.step.line.is_some() && frame.wrong != ["fault"];
        assert!(!edges.is_empty() || !(moves || acts), "{name}: {frame:?}");
        frame.changes.iter().for_each(|change| values[change.cell] = change.value.clone());
        states.push(values);
        named.extend(frame.step.keys.iter().chain(&frame.step.handles).cloned());
        named.extend(run.pictures.last().unwrap().svg.as_ref().map(|_| format!("step-{number}")));
    }
    for (cell, value) in states.iter().flat_map(|values| run.cells.iter().zip_eq(values)) {
        assert_eq!(!value.locations.is_empty(), cell.variable.is_none() && has("state"), "{name}: {value:?}");
        named.extend(value.locations.clone());
    }
    assert_eq!(BTreeSet::from_iter(&named).into_iter().find(|key| !drawn.contains(key)), None, "{name}");
    assert!(run.loop_start.is_none_or(|start| states.get(start) == states.last()), "{name}");
}

fn assert_choices_repeat(model: &Model, run: &Run) {
    let instance = Selection { tree: run.instance.clone(), size: None };
    let again = step(&StepRequest { instance, choices: run.choices.clone().unwrap(), ..request(model) });
    assert_eq!((&again.run.start, &again.run.frames), (&run.start, &run.frames), "{}", model.name);
}

/// The models of folders of the examples; agents also in turns.
fn examples(folders: &[&str]) -> Vec<Model> {
    let files = folders.iter().flat_map(|folder| fs::read_dir(format!("examples/{folder}")).unwrap());
    let paths = files.map(|file| file.unwrap().path().to_str().unwrap().to_owned());
    let mut models = paths
        .filter(|path| !path.ends_with(".toml") && !path.ends_with(".md"))
        .sorted()
        .map(|path| read(&path))
        .collect_vec();
    for path in ["examples/ccs/flags-only.ccs", "examples/labs/heaters.labs"] {
        models.push(Model { schedule: Some(Schedule::RoundRobin), ..read(path) });
    }
    models.extend([Model::new("operands.labs", OPERANDS), Model::new("second.labs", SECOND_FIRST)]);
    models
}

#[test]
fn random_walks_fit_their_pictures_and_their_traces_replay() {
    let mut steps = 0;
    for model in examples(&["ccs", "chor", "labs", "rcheck", "philosophers", "classic"]) {
        let run = step(&random(&model, 30)).run;
        assert_fits(&model.name, &run);
        assert_choices_repeat(&model, &run);
        let subject = Subject::read(&model).unwrap();
        let replayed = page::run::of_trace(&subject, run.trace.as_ref().unwrap(), &Budget::unlimited());
        let replayed = replayed.unwrap_or_else(|why| panic!("{}: {why}", model.name));
        // Steps that a trace can't tell apart may lead to other locations.
        let wrong = |run: &Run| run.frames.iter().map(|frame| frame.wrong.clone()).collect_vec();
        assert_eq!((wrong(&replayed), &replayed.trace), (wrong(&run), &run.trace), "{}", model.name);
        steps += run.frames.len();
    }
    assert!(steps > 1_000, "{steps}");
}

#[test]
fn the_choices_of_a_violation_take_its_steps() {
    let (mut lassos, mut culprits, mut collectives) = (BTreeSet::new(), 0, 0);
    let mut models = examples(&["ccs", "chor", "labs", "rcheck"]);
    models.push(read("examples/philosophers/alt-philo-sym.rs"));
    models.extend(["tests/cases/liveness/root-lock.rs", "tests/cases/collectives/msi-no-kill.rs"].map(read));
    for model in models {
        for run in violations(&model) {
            assert_fits(&model.name, &run);
            assert_choices_repeat(&model, &run);
            lassos.extend(run.loop_start.map(|_| format!("{:?}", model.language())));
            culprits += run.culprits.len();
            collectives += run
                .frames
                .iter()
                .flat_map(|frame| &frame.step.handles)
                .filter(|key| key.starts_with("collective"))
                .count();
        }
    }
    assert!(lassos.len() == 5 && culprits > 0 && collectives > 0, "{lassos:?} {culprits} {collectives}");
}

#[test]
fn a_step_of_the_ring_names_its_line_its_boxes_and_its_arrows() {
    let model = read("examples/ring.rs");
    let instance = Selection { size: Some(30), tree: None };
    let answer = step(&StepRequest { instance, ..request(&model) });
    let [only] = &answer.enabled[..] else { panic!("{:?}", answer.enabled) };
    assert_eq!(only.keys, ["interaction-0-29", "edge-0-1-0", "edge-0-0-1", "component-29", "component-0"]);
    assert!(model.text.lines().nth(only.line.unwrap() - 1).unwrap().starts_with("Ring()"));
    let architecture = answer.run.pictures[0].svg.as_ref().unwrap();
    assert_eq!(architecture.matches("<text class=\"state\"").count(), 30);
    assert!(!architecture.contains("stroke-width=\"2.4\""), "what is enabled at the start does not stay so");
}

#[test]
fn an_operand_of_a_process_moves_in_its_own_automaton() {
    let model = Model::new("fork.ccs", "X = (a.b.0 | c.0); d.X; system X;");
    let run = step(&StepRequest { choices: vec![0; 4], ..request(&model) }).run;
    let lit = run.frames.iter().map(|frame| frame.step.keys.join(" ")).collect_vec();
    assert_eq!(lit, ["edge-1-0-1", "edge-1-1-2", "edge-2-0-1", "edge-0-1-0"]);
    assert_eq!(run.frames[0].changes[0].value.locations, ["state-0-0", "state-1-1", "state-2-0"]);
}

#[test]
fn initial_values_are_chosen_by_the_first_steps() {
    for model in [Model::new("operands.labs", OPERANDS), read("examples/rcheck/market.rcp")] {
        let StepAnswer { run, enabled_count, .. } = step(&request(&model));
        assert!(run.trace.is_none() && enabled_count > 1);
        let changes = [0, 1].map(|choice| {
            step(&StepRequest { choices: vec![choice], ..request(&model) }).run.frames[0].changes[0].clone()
        });
        assert_eq!(run.start[changes[0].cell].text, "?");
        assert_ne!(changes[0].value, changes[1].value);
    }
}

#[test]
fn a_loaded_run_of_agents_goes_on_where_it_ends() {
    let model = Model::new("second.labs", SECOND_FIRST);
    let walked = step(&StepRequest { choices: vec![0, 1, 1], ..request(&model) });
    assert_eq!(step(&StepRequest { trace: walked.run.trace.clone(), ..request(&model) }), walked);
}

#[test]
fn what_is_too_large_to_draw_is_missing_and_has_no_keys() {
    let model = read("examples/ring.rs");
    let run =
        step(&StepRequest { instance: Selection { size: Some(150), tree: None }, ..random(&model, 400) }).run;
    assert!(run.pictures[0].missing.is_some() && run.frames.len() == 400);
    assert_fits("large", &run);
}

#[test]
fn hostile_requests_are_refused() {
    let paths = ["ring.rs", "ccs/peterson.ccs", "chor/news.chor", "labs/heaters.labs", "rcheck/lock.rcp"];
    let models = paths.map(|path| read(&format!("examples/{path}")));
    let traces = models.each_ref().map(|model| step(&random(model, 5)).run.trace.unwrap());
    let refused = |request: StepRequest| {
        let refusal = page::step(&request, &Budget::unlimited()).expect_err(&request.model.name);
        assert!(!format!("{refusal:?}").contains("--"), "{refusal:?}");
    };
    for (model, own) in models.iter().zip(&traces) {
        refused(random(model, 1_000_000));
        refused(StepRequest { choices: vec![0], ..random(model, usize::MAX) });
        refused(StepRequest { choices: vec![0, usize::MAX], ..request(model) });
        let open_loop = own.to_string().replace("\"loop_start\":null", "\"loop_start\":99").parse().unwrap();
        for trace in traces.iter().chain(&[json!({}), json!([1]), open_loop]).filter(|trace| *trace != own) {
            refused(StepRequest { trace: Some(trace.clone()), ..request(model) });
        }
        assert!(page::step(&random(model, 100), &Budget::unlimited().with_work(1)).is_err());
    }
    for (size, tree) in [(Some(usize::MAX), None), (None, Some("Ring.1(Chain.2^5000(Chain.1))".to_owned()))] {
        refused(StepRequest { instance: Selection { size, tree }, ..request(&models[0]) });
    }
}
