//! Compares the verdicts on the repository's models with exhaustive exploration of all instances, up to a
//! state limit. Exploration must agree with both the verdicts and the expected results.

mod comparison;

use std::fs;
use std::path::Path;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_strategy::{EngineChoice, Reach, Status, Tuning};
#[cfg(feature = "mona")]
use paramcheck_rewriting_test_support::case;
use paramcheck_rewriting_test_support::oracle::{Observation, Plan, Seen, sweep};
use paramcheck_rewriting_test_support::{NetModel, errors, expected, system};
use paramcheck_rewriting_test_verdicts::{Verdict, decide};
use paramcheck_test_support::root;
use paramcheck_test_support::scale::every;

use self::comparison::compare;

/// The maximum number of states per model, summed over all instances.
const STATES: usize = 20_000;
/// The maximum instance size.
const SIZES: usize = 16;

const PLAN: Plan = Plan { max_size: SIZES, max_states: STATES, threads: 1 };

/// A model with its verdicts and the results of exploration.
struct Checked {
    name: String,
    errors: Vec<NamedError>,
    sweep: Observation,
    agreements: Vec<Seen>,
    verdicts: Vec<Verdict>,
}

impl Checked {
    /// Checks and explores one model. Panics on a contradiction.
    fn new(folder: &str, file: &str, engine: EngineChoice) -> Checked {
        let name = format!("{folder}/{file}");
        let path = root().join(&name);
        let model: NetModel = system(&fs::read_to_string(path).unwrap());
        let errors = errors(&model);
        let sweep = sweep(&model, &errors, &PLAN, &Budget::unlimited());
        let options = Tuning { engine, max_states: 10_000, ..Tuning::default() };
        let verdicts: Vec<Verdict> =
            errors.iter().map(|error| decide(&model, error, &options).unwrap()).collect();
        let compare = |(position, verdict): (usize, &Verdict)| {
            compare(&model, verdict, &sweep, position, &PLAN, &Budget::unlimited())
                .unwrap_or_else(|contradiction| panic!("{name}: {contradiction:?}"))
        };
        let agreements = verdicts.iter().enumerate().map(compare).collect();
        Checked { name, errors, sweep, agreements, verdicts }
    }

    /// Asserts the conditions that hold for every model.
    fn check(&self) {
        let Checked { name, errors, sweep, agreements, verdicts } = self;
        // At least one instance was explored.
        let explored: usize = sweep.sizes.iter().map(|seen| seen.instances).sum();
        assert!(explored > 0, "{name}: {:?}", sweep.end);
        for (error, (agreement, verdict)) in errors.iter().zip(agreements.iter().zip(verdicts)) {
            match (&verdict.status, agreement.smallest) {
                (Status::Proved(_) | Status::Unknown(_), None) => {}
                (Status::Violated(violated), Some((size, _))) if violated.tree.size() == size => {}
                // All smallest counterexamples are small enough for exploration to find.
                other => panic!("{name}: {}: {other:?}", error.name),
            }
        }
    }
}

/// The models in a folder of the repository.
fn models(folder: &str) -> Vec<String> {
    let path = root().join(folder);
    let names = fs::read_dir(path).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut names: Vec<String> = names.filter(|name| is_model(Path::new(name))).collect();
    names.sort();
    assert!(!names.is_empty(), "{folder}");
    names
}

/// Checks a folder of models; in the short mode, every `step`th.
fn examples(folder: &str, step: u64) {
    for file in every(step, 1, models(folder)) {
        Checked::new(folder, &file, EngineChoice::Direct).check();
    }
}

/// Like [`examples`], and checks that exploration found what `expected.toml` states.
fn cases(folder: &str, step: u64, engine: &EngineChoice) {
    let folder_name = format!("tests/cases/rewriting/{folder}");
    let expected = expected(folder);
    for file in every(step, 1, models(&folder_name)) {
        let checked = Checked::new(&folder_name, &file, engine.clone());
        checked.check();
        let sweep = &checked.sweep;
        let model = format!("{folder}/{file}");
        let entries: Vec<_> = expected.iter().filter(|entry| entry.0 == model).collect();
        assert!(!entries.is_empty(), "{model}");
        for (_, name, entry) in entries {
            let place = format!("{model}: {name}");
            let position = checked.errors.iter().position(|error| error.name == *name).expect(&place);
            let reached = sweep.smallest[position].as_ref().map(|reached| reached.tree.size());
            if let Some(size) = entry.outcome.size {
                assert_eq!(reached, Some(size), "{place}");
                assert_eq!(sweep.seen(position).holds_up_to, size - 1, "{place}");
            } else {
                assert_eq!(reached, None, "{place}");
            }
            if let Some(up_to) = entry.notes["explored-up-to"].as_u64() {
                let sizes = sweep.sizes.iter().take_while(|seen| seen.size as u64 <= up_to);
                for seen in sizes {
                    assert_eq!(seen.reached[position], Reach::Unreached, "{place}: {}", seen.size);
                }
            }
        }
    }
}

#[test]
fn the_ring() {
    examples("examples", 1);
}

#[test]
fn chains() {
    examples("examples/chains", 1);
}

#[test]
fn classic_examples() {
    examples("examples/classic", 6);
}

#[test]
fn hierarchies() {
    examples("examples/hierarchies", 1);
}

#[test]
fn modeling() {
    examples("examples/modeling", 3);
}

#[test]
fn tricky() {
    examples("examples/tricky", 9);
}

#[test]
fn philosophers() {
    examples("examples/philosophers", 1);
}

#[test]
fn rings() {
    examples("examples/rings", 2);
}

#[test]
fn stars() {
    examples("examples/stars", 2);
}

#[test]
fn examples_of_structure() {
    examples("examples/structure", 3);
}

#[test]
fn trees() {
    examples("examples/trees", 3);
}

#[test]
fn table1() {
    cases("table1", 1, &EngineChoice::Direct);
}

#[test]
fn more() {
    cases("topologies", 1, &EngineChoice::Direct);
}

#[test]
fn classic() {
    cases("classic", 6, &EngineChoice::Direct);
}

/// The expected results of these models need more than [`STATES`] states.
#[test]
fn quantified_interactions() {
    examples("tests/cases/rewriting/quantified", 13);
}

#[cfg(feature = "mona")]
#[test]
fn table1_by_mona() {
    use paramcheck_rewriting_strategy::MonaSetup;
    use paramcheck_rewriting_wsks::mona::Worker;

    let worker = Worker { program: env!("CARGO_BIN_EXE_strategy-mona-worker").into() };
    let engine = EngineChoice::Mona(MonaSetup { worker, memory: None });
    cases("table1", 6, &engine);
    table1_by(&engine);
}

/// Compares the verdicts of `engine` on Table 1 with the expected ones. A long run takes every row.
#[cfg(feature = "mona")]
fn table1_by(engine: &EngineChoice) {
    let tuning = Tuning { engine: engine.clone(), ..Tuning::default() };
    let mut decided = 0;
    for (file, name, entry) in every(6, 1, expected("table1")) {
        let system = case(&file);
        let verdict = decide(&system, &system.error_named(&name).unwrap(), &tuning).unwrap();
        let found = match &verdict.status {
            Status::Proved(_) => "proved",
            Status::Violated(_) => "violated",
            Status::Unknown(_) => "unknown",
        };
        assert_eq!(found, entry.outcome.verdict.name(), "{file}: {name}");
        assert!(verdict.has_run_mona, "{file}: {name}");
        decided += 1;
    }
    assert!(decided >= 3, "{decided}");
}

/// Exploration alone exposes a wrong proof by MONA.
#[cfg(all(feature = "mona", unix))]
#[test]
fn a_wrong_proof_is_detected() {
    use std::os::unix::fs::PermissionsExt;

    use paramcheck_rewriting_strategy::MonaSetup;
    use paramcheck_rewriting_wsks::mona::Worker;

    let liar = Path::new(env!("CARGO_TARGET_TMPDIR")).join("crosscheck-denies.sh");
    fs::write(&liar, "#!/bin/sh\nread question\necho '\"Unsatisfiable\"'\n").unwrap();
    fs::set_permissions(&liar, fs::Permissions::from_mode(0o755)).unwrap();
    let setup = MonaSetup { worker: Worker { program: liar }, memory: None };
    let options = Tuning { engine: EngineChoice::Mona(setup), ..Tuning::default() };
    let model = case("table1/alt-philo-sym.rws");
    let error = model.error_named("deadlock").unwrap();
    let verdict = decide(&model, &error, &options).unwrap();
    assert!(matches!(verdict.status, Status::Proved(_)));
    let plan = Plan { max_size: 6, ..PLAN };
    let seen = sweep(&model, std::slice::from_ref(&error), &plan, &Budget::unlimited());
    let found = compare(&model, &verdict, &seen, 0, &plan, &Budget::unlimited());
    assert_eq!(
        found.unwrap_err().message,
        "`deadlock` is proved, but exploration finds a counterexample of size 6"
    );
}

/// Whether a file is a rewriting system.
fn is_model(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "rws" || extension == "rs")
}

/// Every model is in one of the folders above.
#[test]
fn no_folder_of_examples_is_left_out() {
    let path = root().join("examples");
    let entries = fs::read_dir(path).unwrap().map(|entry| entry.unwrap());
    let mut folders: Vec<String> = entries
        .filter(|entry| entry.path().is_dir())
        // Other folders hold processes.
        .filter(|entry| fs::read_dir(entry.path()).unwrap().any(|file| is_model(&file.unwrap().path())))
        .map(|entry| entry.file_name().into_string().unwrap())
        .collect();
    folders.sort();
    let checked = [
        "chains",
        "classic",
        // The tests of `corpus::` cross-check this folder.
        "deadlocks",
        "hierarchies",
        "modeling",
        "philosophers",
        "rings",
        "stars",
        "structure",
        "trees",
        "tricky",
        // The tests of `corpus::` cross-check this folder.
        "variables",
    ];
    assert_eq!(folders, checked);
}
