//! Runs on the page: they fit their pictures, and choices and traces repeat them.

use std::collections::BTreeSet;
use std::fs;
use std::sync::Mutex;

use itertools::Itertools;
use paramcheck::languages::ALL;
use paramcheck::page::{
    CheckRequest, InstanceChoice, ModelText, RandomSteps, Run, StepRequest, StepResponse, StreamEvent,
};
use paramcheck::{Budget, Schedule, page};
use paramcheck_interface::{End, Picture, Trace};
use paramcheck_test_support::scale;
use serde_json::json;

use super::calls::{call, read};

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

fn request(model: &ModelText) -> StepRequest {
    StepRequest { model: model.clone(), ..StepRequest::default() }
}

fn random(model: &ModelText, steps: usize) -> StepRequest {
    StepRequest { random: Some(RandomSteps { steps, seed: 7 }), ..request(model) }
}

fn step(request: &StepRequest) -> StepResponse {
    page::step(ALL, request, &Budget::unlimited())
        .unwrap_or_else(|why| panic!("{}: {why}", request.model.name))
}

fn of_size(size: usize) -> InstanceChoice {
    InstanceChoice { size: Some(size), ..InstanceChoice::default() }
}

fn violations(model: &ModelText) -> Vec<Run> {
    let runs = Mutex::new(Vec::new());
    let request = CheckRequest {
        also: None,
        model: model.clone(),
        properties: None,
        evidence: None,
        steps: None,
        size: None,
        counts: None,
        bounds: None,
        time_limit: None,
    };
    let keep = |event| {
        if let StreamEvent::Evidence { evidence, .. } = event {
            runs.lock().unwrap().extend(evidence.run.map(|run| *run));
        }
    };
    page::check(ALL, &request, &Budget::unlimited(), &keep)
        .unwrap_or_else(|why| panic!("{}: {why}", model.name));
    runs.into_inner().unwrap()
}

/// Asserts that every key is drawn once, that agents have locations, and that edges leave from there.
fn assert_fits(name: &str, run: &Run) {
    let drawn = keys(&run.pictures);
    assert!(drawn.iter().all_unique(), "{name}");
    assert_eq!(run.frames.len(), run.trace.steps.len() + 1, "{name}");
    if run.pictures.iter().any(|picture| picture.svg.is_none()) {
        return;
    }
    let mut named = run.boxes.iter().map(|painted| painted.key.clone()).collect_vec();
    for (number, (before, frame)) in (1..).zip(run.frames.iter().tuple_windows()) {
        for edge in frame.keys.iter().filter_map(|key| key.strip_prefix("edge")) {
            let from = format!("state{}", edge.rsplit_once('-').unwrap().0);
            assert!(before.locations.contains(&from), "{name}: {before:?} {frame:?}");
        }
        assert!(!frame.locations.is_empty(), "{name}: {frame:?}");
        named.extend(frame.keys.iter().chain(&frame.locations).cloned().chain([format!("step-{number}")]));
    }
    assert_eq!(named.iter().find(|key| !drawn.contains(key)), None, "{name}");
}

/// The models of folders of the examples; agents also in turns.
fn examples(folders: &[&str]) -> Vec<ModelText> {
    let files = folders.iter().flat_map(|folder| fs::read_dir(format!("examples/{folder}")).unwrap());
    let paths = files.map(|file| file.unwrap().path().to_str().unwrap().to_owned());
    let mut models = paths
        .filter(|path| !path.ends_with(".toml") && !path.ends_with(".md"))
        .sorted()
        .map(|path| read(&path))
        .collect_vec();
    for path in ["examples/ccs/flags-only.ccs", "examples/labs/heaters.labs"] {
        let mut model = read(path);
        model.settings.schedule = Schedule::RoundRobin;
        models.push(model);
    }
    models.extend([ModelText::new("operands.labs", OPERANDS), ModelText::new("second.labs", SECOND_FIRST)]);
    models
}

#[test]
fn random_walks_fit_their_pictures_and_can_be_repeated() {
    let mut steps = 0;
    for model in scale::every(4, 1, examples(&["ccs", "chor", "labs", "rcheck", "philosophers"])) {
        let walked = step(&random(&model, 30));
        let run = walked.run.as_ref().unwrap();
        assert_fits(&model.name, run);
        let again = step(&StepRequest { choices: walked.choices.clone(), ..request(&model) });
        assert_eq!(
            (&again.run.unwrap().frames, &again.enabled),
            (&run.frames, &walked.enabled),
            "{}",
            model.name
        );
        let loaded = call("step", json!({ "model": model, "trace": run.trace })).unwrap();
        assert_eq!(loaded["run"]["trace"], json!(run.trace), "{}", model.name);
        steps += run.trace.steps.len();
    }
    assert!(steps as u64 > scale::count(100, 700), "{steps}");
}

#[test]
fn counterexamples_fit_their_pictures_and_open_in_the_simulator() {
    let mut lassos = BTreeSet::new();
    let mut witnesses = 0;
    let mut quantified_interactions = 0;
    let mut models = examples(&["ccs", "chor", "labs", "rcheck"]);
    models.push(read("examples/philosophers/alt-philo-sym.rws"));
    models.extend(
        ["tests/cases/rewriting/liveness/root-lock.rws", "tests/cases/rewriting/quantified/msi-no-kill.rws"]
            .map(read),
    );
    for model in models {
        for run in violations(&model) {
            assert_fits(&model.name, &run);
            let opened =
                step(&StepRequest { trace: Some(run.trace.clone()), ..request(&model) }).run.unwrap();
            assert_eq!(json!(opened.trace), json!(run.trace), "{}", model.name);
            lassos.extend(matches!(run.trace.end, End::Loop { .. }).then_some(run.trace.language));
            witnesses += run.trace.witnesses.len();
            let keys = run.frames.iter().flat_map(|frame| &frame.keys);
            quantified_interactions += keys.filter(|key| key.starts_with("collective")).count();
        }
    }
    assert!(
        lassos.len() == 5 && witnesses > 0 && quantified_interactions > 0,
        "{lassos:?} {witnesses} {quantified_interactions}"
    );
}

#[test]
fn a_step_of_the_ring_names_its_line_its_boxes_and_its_edges() {
    let model = read("examples/ring.rs");
    let start = StepRequest { instance: of_size(30), ..request(&model) };
    let result = step(&start);
    let [only] = &result.enabled[..] else { panic!("{:?}", result.enabled) };
    assert_eq!(only.keys, ["interaction-0-29", "edge-0-1-0", "edge-0-0-1", "component-29", "component-0"]);
    assert_eq!(only.step.changes.len(), 2);
    let run = step(&StepRequest { choices: vec![0], ..start }).run.unwrap();
    assert!(model.text.lines().nth(run.frames[1].line.unwrap() - 1).unwrap().starts_with("Ring()"));
    let architecture = run.pictures[0].svg.as_ref().unwrap();
    assert_eq!((architecture.matches("<text class=\"state\"").count(), run.boxes.len()), (30, 30));
    assert!(!architecture.contains("stroke-width=\"2.4\""), "the enabled interactions must not be marked");
}

#[test]
fn an_operand_of_a_process_moves_in_its_own_automaton() {
    let model = ModelText::new("fork.ccs", "X = (a.b.0 | c.0); d.X; system X;");
    let run = step(&StepRequest { choices: vec![0; 4], ..request(&model) }).run.unwrap();
    let lit = run.frames[1..].iter().map(|frame| frame.keys.join(" ")).collect_vec();
    assert_eq!(lit, ["edge-1-0-1", "edge-1-1-2", "edge-2-0-1", "edge-0-1-0"]);
    assert_eq!(run.frames[1].locations, ["state-0-0", "state-1-1", "state-2-0"]);
}

#[test]
fn initial_values_are_chosen_first() {
    for model in [ModelText::new("operands.labs", OPERANDS), read("examples/rcheck/market.rcp")] {
        let StepResponse { run, enabled_count, .. } = step(&request(&model));
        assert!(run.is_none() && enabled_count > 1);
        let chosen =
            [0, 1].map(|choice| step(&StepRequest { choices: vec![choice], ..request(&model) }).chosen);
        assert!(chosen[0].len() == 1 && chosen[0] != chosen[1], "{chosen:?}");
    }
}

#[test]
fn a_loaded_run_continues_where_it_ends() {
    let model = ModelText::new("second.labs", SECOND_FIRST);
    let [walked, longer] =
        [vec![0, 1, 0], vec![0, 1, 0, 1]].map(|choices| step(&StepRequest { choices, ..request(&model) }));
    let loaded =
        step(&StepRequest { trace: walked.run.map(|run| run.trace), choices: vec![1], ..request(&model) });
    assert_eq!((loaded.run, loaded.enabled), (longer.run, longer.enabled));
}

#[test]
fn a_picture_that_is_too_large_is_missing() {
    let run =
        step(&StepRequest { instance: of_size(150), ..random(&read("examples/ring.rs"), 400) }).run.unwrap();
    assert!(run.pictures[0].missing.is_some() && run.trace.steps.len() == 400);
}

#[test]
fn hostile_requests_are_rejected() {
    let paths = ["ring.rs", "ccs/peterson.ccs", "chor/news.chor", "labs/heaters.labs", "rcheck/lock.rcp"];
    let models = paths.map(|path| read(&format!("examples/{path}")));
    let traces = models.each_ref().map(|model| step(&random(model, 5)).run.unwrap().trace);
    let rejected = |request: StepRequest| {
        let failure = page::step(ALL, &request, &Budget::unlimited()).expect_err(&request.model.name);
        assert!(matches!(failure, paramcheck_interface::Failure::Input(_)), "{failure}");
    };
    for (model, own) in models.iter().zip(&traces) {
        rejected(random(model, 1_000_000));
        rejected(StepRequest { choices: vec![0], ..random(model, usize::MAX) });
        rejected(StepRequest { choices: vec![0, u64::MAX], ..request(model) });
        let open_loop = Trace { end: End::Loop { from: 99 }, ..own.clone() };
        for trace in traces.iter().chain([&open_loop]).filter(|trace| *trace != own) {
            rejected(StepRequest { trace: Some(trace.clone()), ..request(model) });
        }
        assert!(page::step(ALL, &random(model, 100), &Budget::unlimited().with_work(1)).is_err());
    }
    for (size, tree) in [(Some(usize::MAX), None), (None, Some("Ring.1(Chain.2^5000(Chain.1))".to_owned()))] {
        rejected(StepRequest {
            instance: InstanceChoice { size, tree, ..InstanceChoice::default() },
            ..request(&models[0])
        });
    }
}

#[test]
fn runs_of_protocols_fit_their_pictures() {
    let mut references = 0;
    for name in [
        "variables/mcs.rws",
        "variables/directory.rws",
        "variables/shapes-star.rws",
        "variables/fifo-ports.rws",
        "cubicle/checkout.cub",
    ] {
        let model = read(&format!("tests/cases/rewriting/{name}"));
        let run = step(&StepRequest { instance: of_size(3), ..random(&model, 20) }).run.unwrap();
        assert!(
            run.pictures.iter().all(|picture| picture.svg.is_some()) && !run.trace.steps.is_empty(),
            "{name}"
        );
        assert_eq!(run.boxes.len(), run.trace.variables.len(), "{name}");
        let drawn = keys(&run.pictures);
        let used =
            run.frames.iter().flat_map(|frame| frame.keys.iter().chain(&frame.locations)).collect_vec();
        references += used.iter().filter(|key| key.starts_with("reference")).count();
        let painted = run.boxes.iter().flat_map(|painted| [&painted.key, &painted.owner]);
        assert_eq!(used.into_iter().chain(painted).find(|key| !drawn.contains(key)), None, "{name}");
    }
    assert!(references > 0);
}

#[test]
fn the_steps_of_a_shape_point_to_its_line() {
    let run = step(&random(&read("tests/cases/rewriting/variables/shapes-ring.rws"), 1)).run.unwrap();
    assert_eq!(run.frames[1].line, Some(11));
}

#[test]
fn constants_are_optional_parameters() {
    let about =
        call("model", json!({ "model": read("tests/cases/rewriting/variables/semaphore.rws") })).unwrap();
    assert_eq!((&about["parameters"], &about["constants"]), (&json!([]), &json!({ "PERMITS": 3 })));

    let about = call("model", json!({ "model": read("examples/variables/deadline.rws") })).unwrap();
    assert_eq!((&about["parameters"], &about["constants"]), (&json!([]), &json!({ "TTL": null })));
}
