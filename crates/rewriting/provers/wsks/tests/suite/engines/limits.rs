//! Queries that are too hard for MONA: each ends with the correct reason, and no process remains.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::time::Duration;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::outcome::{MonaFailure, NoExplorer, Outcome, Unfinished};
use paramcheck_rewriting_automata::record::Finding;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_test_support::{large_ring, system};
use paramcheck_rewriting_wsks::engine::Wsks;
use paramcheck_rewriting_wsks::mona::{Means, Worker};
use paramcheck_test_support::process::Watched;

/// A wrapper script that records its process ID and then executes the worker.
struct Recorded {
    folder: PathBuf,
}

impl Recorded {
    fn new(name: &str) -> Recorded {
        let folder = std::env::temp_dir().join(format!("paramcheck-{name}-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        let recorded = Recorded { folder };
        let process = recorded.process().display().to_string();
        let program = env!("CARGO_BIN_EXE_mona-worker");
        // The script renames the file, so that it is never read half written.
        let text = format!(
            "#!/bin/sh\necho $$ >{process}.new && mv {process}.new {process}\nexec {program} \"$@\"\n"
        );
        fs::write(recorded.program(), text).unwrap();
        fs::set_permissions(recorded.program(), fs::Permissions::from_mode(0o755)).unwrap();
        recorded
    }

    fn program(&self) -> PathBuf {
        self.folder.join("worker")
    }

    /// The file with the ID of the most recent process.
    fn process(&self) -> PathBuf {
        self.folder.join("process")
    }

    /// Returns the ID of the most recent process. Waits if none has started yet.
    fn last(&self) -> String {
        loop {
            if let Ok(text) = fs::read_to_string(self.process()) {
                return text.trim().to_owned();
            }
            std::thread::sleep(Duration::from_millis(5));
        }
    }

    fn means(&self) -> Means {
        Means { worker: Worker { program: self.program() }, budget: Budget::unlimited(), memory: None }
    }
}

impl Drop for Recorded {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// Queries whether two components of a ring with the given number of states are in one state. Returns
/// MONA's failure, the subformula where it occurred, and the finding.
fn failure(states: usize, recorded: &Recorded, means: &Means) -> (Unfinished, Finding) {
    let system = system(&large_ring(states));
    let error = system.error_named("two").unwrap();
    let mut engine = Wsks::new(&system, means);
    let invariants = InvariantChoice::only([InvariantKind::TRAP, InvariantKind::MUTEX]);
    let outcome = engine.decide(&error, &invariants, &mut NoExplorer).unwrap();
    let Outcome::Stopped { reason, potential_counterexample: candidate, tried } = outcome else {
        panic!("{outcome:?}")
    };
    assert_eq!(tried, [], "the only stage was not finished");
    assert!(candidate.is_none());
    let last = recorded.last();
    assert!(!PathBuf::from(format!("/proc/{last}")).exists(), "process {last} is still there");
    (reason, engine.into_queries().pop().unwrap().finding)
}

/// Returns MONA's failure, which must have occurred in a subformula.
#[track_caller]
fn at_work(reason: Unfinished) -> MonaFailure {
    let Unfinished::Mona { what, at: Some(_) } = reason else { panic!("{reason:?}") };
    what
}

#[test]
fn time() {
    let recorded = Recorded::new("time");
    let budget = Budget::for_duration(Duration::from_secs(1));
    let (reason, finding) = failure(20, &recorded, &Means { budget, ..recorded.means() });
    // If the time runs out before the first subformula, the reason is the plain time limit.
    assert!(
        matches!(&reason, Unfinished::Stopped(Stop::Time) | Unfinished::Mona { what: MonaFailure::Time, .. }),
        "{reason:?}"
    );
    assert_eq!(finding, Finding::Failed(MonaFailure::Time));
}

#[test]
fn memory() {
    let recorded = Recorded::new("memory");
    let (reason, finding) = failure(20, &recorded, &Means { memory: Some(32 << 20), ..recorded.means() });
    assert_eq!((at_work(reason), finding), (MonaFailure::Memory, Finding::Failed(MonaFailure::Memory)));
}

#[test]
fn interruption() {
    let recorded = Recorded::new("interruption");
    let means = recorded.means();
    let switch = means.budget.switch.clone();
    std::thread::scope(|scope| {
        scope.spawn(|| {
            recorded.last();
            switch.stop(Stop::Interrupted);
        });
        let (_, finding) = failure(20, &recorded, &means);
        assert_eq!(finding, Finding::Failed(MonaFailure::Interrupted));
    });
}

/// MONA may decide the first formula, which has no invariants, before the signal arrives. The second takes
/// hours.
#[test]
fn a_signal_from_outside() {
    let recorded = Recorded::new("signal");
    let means = recorded.means();
    std::thread::scope(|scope| {
        let asker = scope.spawn(|| failure(20, &recorded, &means));
        recorded.last();
        while !asker.is_finished() {
            let _ = std::process::Command::new("kill").args(["-KILL", &recorded.last()]).output_watched();
            std::thread::sleep(Duration::from_millis(20));
        }
        let (_, finding) = asker.join().unwrap();
        let Finding::Failed(MonaFailure::Died(how)) = finding else { panic!("{finding:?}") };
        assert!(how.starts_with("signal 9"), "{how}");
    });
}

#[test]
fn a_system_too_large() {
    // The system is rejected before any process starts, so this is not a failure of MONA.
    let system = system(&large_ring(300));
    let error = system.error_named("two").unwrap();
    let means = Means {
        worker: Worker { program: "/nonexistent".into() },
        budget: Budget::unlimited(),
        memory: None,
    };
    let invariants = InvariantChoice::only([InvariantKind::TRAP]);
    let outcome = Wsks::new(&system, &means).decide(&error, &invariants, &mut NoExplorer).unwrap();
    let Outcome::Unsupported(why) = outcome else { panic!("{outcome:?}") };
    assert!(why.contains("too large for a formula") || why.contains("tracks"), "{why}");
}
