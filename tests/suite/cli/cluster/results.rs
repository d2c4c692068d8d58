//! Instances, processes and choreographies: a cluster gives the same counts, depths, verdicts and traces as
//! one machine.

use std::path::Path;

use itertools::{Itertools, iproduct};
use paramcheck_rewriting_test_support::random;
use paramcheck_test_support::models::ccs::Generator;
use paramcheck_test_support::scale;
use serde_json::Value;

use super::super::{Run, file, folder, run};
use super::{decided_alone, together};

const PHILOSOPHERS: &str = "examples/philosophers/alt-philo-sym.rws";

/// The exit code, and the document without measurements. A cluster rechecks some proofs that one machine does not.
fn result(run: &Run) -> (i32, Value) {
    fn strip(value: &mut Value) {
        match value {
            Value::Object(entries) => {
                entries.retain(|key, _| !["time_ms", "checked_by", "cluster"].contains(&key.as_str()));
                entries.values_mut().for_each(strip);
            }
            Value::Array(items) => {
                items.retain(|item| {
                    !["not-distributed", "bytes-per-state"].iter().any(|key| item["key"] == *key)
                });
                // No process of a cluster sees all steps, so none warns that an action never fires.
                items.retain(|item| item["code"] != "W1104");
                items.iter_mut().for_each(strip);
            }
            _ => {}
        }
    }
    let mut document = serde_json::from_str(&run.output).unwrap_or_else(|_| panic!("{run:?}"));
    strip(&mut document);
    (run.code, document)
}

/// Compares a call in 1, 2 and 3 processes with the call without a cluster. Returns the minimum number of
/// rounds, or `None` if the call is rejected.
fn compare(arguments: &[&str]) -> Option<u64> {
    let arguments = [arguments, &["--json"]].concat();
    let plain = Some(result(&run(&arguments))).filter(|(code, _)| *code != 2)?;
    // The short mode tries one shape per call.
    let shapes =
        [(2, 2), (3, 1)].into_iter().cycle().skip(arguments.concat().len()).take(scale::count(1, 2) as usize);
    let runs = shapes.flat_map(|(processes, workers)| together(&arguments, processes, workers));
    let one = run(&[&arguments[..], &["--workers", "3"]].concat());
    let rounds = runs.chain([one]).map(|run| {
        let found = result(&run);
        assert!(found == plain, "{arguments:?}: {}\n{}\n{}\n{}", run.code, run.errors, found.1, plain.1);
        serde_json::from_str::<Value>(&run.output).unwrap()["cluster"]["rounds"].as_u64().unwrap()
    });
    rounds.min()
}

fn is_shared(arguments: &[&str]) -> bool {
    compare(arguments) > Some(0)
}

/// The files below `path` with the given extension.
fn models(path: &Path, extension: &str) -> Vec<String> {
    match path.read_dir() {
        Ok(entries) => entries.flat_map(|entry| models(&entry.unwrap().path(), extension)).sorted().collect(),
        Err(_) => {
            path.to_str().filter(|name| name.ends_with(extension)).map(str::to_owned).into_iter().collect()
        }
    }
}

/// A value for `--max-size`, near 4, that selects at least one instance and only small state spaces.
fn small_size(model: &str) -> Option<String> {
    let mut sizes = (1..=4).rev().chain(5..20).map(|size| size.to_string());
    sizes.find(|size| run(&["explore", model, "--max-size", size, "--max-states", "20000"]).code == 0)
}

#[test]
fn examples_of_rewriting_systems() {
    let models = [".rs", ".rws"].map(|extension| models(Path::new("examples"), extension)).concat();
    assert!(models.len() > 80);
    // Each instance takes its own rounds, and some examples have many instances.
    let mut sample = Vec::new();
    if scale::is_long() {
        sample.extend(scale::every(8, 8, models.iter().map(String::as_str)));
    }
    sample.push("examples/rings/sole-owner.rws");
    for model in sample {
        let Some(size) = small_size(model) else {
            assert!(model.ends_with("multi-paxos.rws"), "{model} has no small instance");
            continue;
        };
        for command in ["explore", "check"] {
            assert!(is_shared(&[command, model, "--max-size", &size]), "{command} {model}");
        }
    }
}

#[test]
fn examples_of_processes_and_choreographies() {
    let models = [".ccs", ".chor"].map(|extension| models(Path::new("examples"), extension)).concat();
    let sample = scale::every(30, 2, &models).collect_vec();
    let least = scale::count(1, 3) as usize;
    assert!(sample.iter().filter(|model| compare(&["check", model]).unwrap() > 0).count() >= least);
    assert!(is_shared(&["check", "examples/ccs/peterson.ccs", "--fairness", "weak"]));
    let in_turn = |model: &str| is_shared(&["check", model, "--schedule", "round-robin"]);
    assert!(sample.iter().filter(|model| in_turn(model)).count() >= least);
    assert!(in_turn("tests/cases/ccs/searches/round-robin-once.ccs"));
}

#[test]
#[ignore = "takes 11 s in a debug build"]
fn slow_processes_in_turn_or_with_too_many_steps_for_tables_are_shared_and_resumed() {
    // There are 257 × 257 synchronizations, and a table holds only 65,536.
    let sum = |action, name| (0..257).map(|way| format!("{action}.w{way}.{name}")).join(" + ");
    let wide =
        format!(r"P = {}; Q = {}; system (e.P | Q) \ {{a, e}} | b.c.0 | d.0;", sum("a", "P"), sum("'a", "Q"));
    // Under round-robin, there are too many states to store with their transitions.
    let many = "P = a.P + b.Q; Q = c.P; system P ^ 11 | d.0 | (e.0 + f.0) ^ 4;".to_owned();
    for (text, schedule) in [(wide, &[][..]), (many, &["--schedule", "round-robin"])] {
        let folder = folder("cluster-interpreted");
        let model =
            file(&folder, "model.ccs", text + "check deadlock; check once = always !(did d & can d);");
        let call = [&["check", &model, "--json"], schedule].concat();
        let plain = result(&run(&call));
        let levels = folder.join("levels");
        let resume = |limit: &[&str]| {
            together(
                &[&call[..], &["--checkpoint", levels.to_str().unwrap(), "--resume"], limit].concat(),
                2,
                1,
            )
        };
        assert!(resume(&["--max-states", "3"]).iter().all(|run| run.code == 3));
        assert!(!models(&levels, "-1-0.level").is_empty());
        for run in resume(&[]) {
            assert_eq!(result(&run), plain);
        }
        assert!(!models(&levels, "-3-0.level").is_empty());
    }
}

#[test]
fn one_instance_with_reductions() {
    let instances = [(PHILOSOPHERS, "10"), ("examples/classic/mesi.rws", "5")];
    let options: [&[&str]; 2] =
        [&["--error", "deadlock", "--reduction", "all"], &["--max-states", "50_000_000_000"]];
    for ((model, size), options) in scale::every(7, 1, iproduct!(instances, options)) {
        assert!(is_shared(&[&["check", model, "--size", size], options].concat()), "{model} {options:?}");
    }
    let size = scale::count(12, 20).to_string();
    assert!(is_shared(&["check", PHILOSOPHERS, "--size", &size, "--error", "deadlock"]));
}

#[test]
fn random_systems() {
    let folder = folder("cluster-random");
    let mut shared = [0; 2];
    for (seed, text, _) in random::mixed(scale::seeds(scale::count(2, 16), 2)) {
        let model = file(&folder, &format!("{seed}.rs"), text);
        let reduction = ["none", "all"][usize::from(seed % 3 == 1)];
        shared[0] += usize::from(is_shared(&["check", &model, "--max-size", "4", "--reduction", reduction]));
    }
    for seed in scale::seeds(scale::count(2, 16), 2) {
        let (extension, text) = match seed % 3 {
            2 => ("chor", format!("system {}; a@x;\n", Generator::new(seed).choreography(4))),
            _ => ("ccs", Generator::new(seed).file()),
        };
        let checks = "check deadlock; check on = always !terminated; check once = always !(did a & can a);";
        shared[1] +=
            usize::from(is_shared(&["check", &file(&folder, &format!("{seed}.{extension}"), text + checks)]));
    }
    scale::assert_enough!(shared.iter().all(|count| *count as u64 > scale::count(0, 2)), "{shared:?}");
}

#[test]
fn undistributed_properties_are_named() {
    let text = "P = a.b.P; system P; check deadlock; check soon = eventually did b;";
    let model = file(&folder("cluster-alone-processes"), "loop.ccs", text);
    assert_eq!(decided_alone(&["check", &model]), ["soon"]);
    assert!(decided_alone(&["check", &model, "-p", "deadlock"]).is_empty());
    assert_eq!(decided_alone(&["check", "examples/philosophers/everybody-eats.rws", "--size", "4"]).len(), 1);
}

#[test]
fn the_checkpoints_of_several_inputs_are_kept_apart() {
    let folder = folder("cluster-inputs");
    let counter = |bound| {
        let text = "system { extern = _n  spawn = A: _n } agent A { interface = x: 0
            Behavior = x < BOUND -> x <- x + 1; Behavior }";
        file(&folder, &format!("{bound}.labs"), text.replace("BOUND", bound))
    };
    let call = ["explore", &counter("3"), &counter("5"), "n=1..2", "--json"];
    let levels = folder.join("levels");
    for _ in 0..2 {
        let resumed = run(&[&call[..], &["--checkpoint", levels.to_str().unwrap(), "--resume"]].concat());
        assert_eq!(result(&resumed), result(&run(&call)));
    }
}

#[test]
fn a_cluster_keeps_the_default_symmetry_reduction() {
    let model = "tests/cases/rewriting/searches/lamps.rws";
    let call = ["check", model, "--size", "16", "-p", "deadlock", "--max-states", "20000"];
    assert_eq!(run(&call).code, 0);
    assert!(is_shared(&call));
}
