//! Standalone C programs compile without warnings, and print runs of their structures.

use std::fs;
use std::process::Command;

use paramcheck_backends::writers::c::{Liveness, Options, Shape, Target, c};
use paramcheck_base::limits::Budget;
use paramcheck_program::query::Demand;
use paramcheck_reference::Schedule;

use super::nothing;
use crate::process::Watched;
use crate::program::{Plain, Subject, triple};
use crate::tools::{Scratch, output, program};

const STANDALONE: Options =
    Options { target: Target::Standalone, shape: Shape::Loop, liveness: Liveness::Termination };

/// Compiles all files in one call, and asserts that there are no warnings.
fn compile(folder: &Scratch, files: &[String]) {
    let mut gcc = program("gcc");
    gcc.current_dir(folder.path()).args([
        "-std=c11",
        "-Wall",
        "-Wextra",
        "-Wpedantic",
        "-Wconversion",
        "-Werror",
    ]);
    // gcc reports unused functions only if it generates code.
    let printed = output(gcc.args(["-S"]).args(files));
    assert_eq!(printed, "");
}

/// Runs a program, and returns its output and exit code.
fn run(folder: &Scratch, file: &str, seed: u32, steps: u32) -> (String, i32) {
    let mut tcc: Command = program("tcc");
    let numbers = [seed.to_string(), steps.to_string()];
    let ran = tcc.current_dir(folder.path()).args(["-run", file]).args(numbers).output_watched().unwrap();
    assert!(ran.stderr.is_empty(), "{file}: {}", String::from_utf8_lossy(&ran.stderr));
    (String::from_utf8(ran.stdout).unwrap(), ran.status.code().unwrap())
}

/// Replays a printed run on the structure, and checks the end that it reports.
fn replay(plain: &Plain<'_>, demand: &Demand, asks: bool, steps: u32, printed: &str, code: i32) {
    let mut taken = Vec::new();
    let mut lines = printed.lines();
    let mut end = Vec::new();
    let mut shown = Vec::new();

    for line in &mut lines {
        if let Some(values) = line.strip_prefix("   ") {
            let values = values.split(", ").map(|value| value.split_once(" = ").unwrap().1.parse().unwrap());
            shown.push(values.collect::<Vec<i64>>());
            continue;
        }
        let Some((number, rest)) = line.split_once(". [") else {
            end.push(line);
            break;
        };
        let (id, words) = rest.split_once("] ").unwrap();
        taken.push(triple(id.parse().unwrap()));
        assert_eq!(number, taken.len().to_string());
        let label = plain.structure.triples[taken[taken.len() - 1]].label().unwrap();
        assert!(words.starts_with(&plain.structure.labels[label]), "{line}");
    }

    end.extend(lines);
    let moments = plain.follow(&taken, shown.first()).unwrap_or_else(|| panic!("no run: {printed}"));
    if !plain.structure.variables.is_empty() {
        let values: Vec<&Vec<i64>> = moments.iter().map(|moment| &moment.state.values).collect();
        assert_eq!(values, shown.iter().collect::<Vec<_>>(), "{printed}");
    }

    let last = &moments[taken.len()];
    let (Demand::Never(condition) | Demand::Eventually(condition)) = demand else {
        panic!("{demand:?} is not a query for C")
    };
    let holds: Vec<bool> = moments.iter().map(|moment| plain.holds(condition, moment)).collect();
    assert!(!holds[..taken.len()].contains(&true), "it went on: {printed}");

    let (words, expected) = match (demand, holds[taken.len()]) {
        (Demand::Never(_), true) => (vec![format!("violated at step {}", taken.len())], 1),
        (Demand::Eventually(_), true) => (vec![format!("holds at step {}", taken.len())], 0),
        _ if taken.len() == steps as usize => (vec![format!("{steps} steps used up")], 0),
        _ => {
            assert_eq!(plain.steps(last).len(), 0, "{printed}");
            let how = if plain.structure.is_terminated(&last.state) { "terminated" } else { "stuck" };
            let mut words = vec![format!("{how} after {} steps", taken.len())];
            let is_violated = asks && matches!(demand, Demand::Eventually(_));
            if is_violated {
                words.push(format!("violated at step {}", taken.len()));
            }
            (words, i32::from(is_violated))
        }
    };

    assert_eq!(end.len(), words.len(), "{printed}");
    for (line, words) in end.iter().zip(words) {
        assert!(line.ends_with(&words), "{printed}");
    }
    assert_eq!(code, expected, "{printed}");
}

/// Generates, compiles and runs all programs of the subjects. Returns the number of runs.
pub fn run_standalone(subjects: &[Subject], seeds: u32, steps: u32) -> usize {
    let folder = Scratch::new();
    let mut files = Vec::new();
    let mut cases = Vec::new();
    let nothing = nothing();
    for subject in subjects {
        for (position, query) in subject.queries.iter().chain([&nothing]).enumerate() {
            for schedule in [Schedule::Any, Schedule::RoundRobin] {
                let text = c(&subject.program(query, schedule), STANDALONE, &Budget::unlimited()).unwrap();
                let file = format!("p{}.c", files.len());
                fs::write(folder.path().join(&file), text).unwrap();
                files.push(file);
                cases.push((subject, query, schedule, position < subject.queries.len()));
            }
        }
    }
    compile(&folder, &files);
    let mut runs = 0;
    for (file, (subject, query, schedule, asks)) in files.iter().zip(cases) {
        let plain = Plain::new(&subject.structure, schedule);
        for seed in 0..seeds {
            let (printed, code) = run(&folder, file, seed, steps);
            replay(&plain, &query.demand, asks, steps, &printed, code);
            runs += 1;
        }
    }
    runs
}
