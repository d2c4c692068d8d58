//! Processes that die, stall or reach a limit, and runs that are resumed.
//!
//! The tests synchronize on checkpoint files, not on the clock.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, Instant};

use paramcheck_test_support::process::{Process, Watched};
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale;
use rustix::process::{Pid, Signal, kill_process};

use super::super::{Run, file, folder, run};
use super::{Hosts, other_executable, together, wait};

/// Nine levels, and a deadlock in the last.
const SMALL: [&str; 6] =
    ["check", "examples/philosophers/alt-philo-sym.rws", "--size", "16", "--error", "deadlock"];
/// A state space too large for any machine.
const ENDLESS: [&str; 6] =
    ["check", "examples/philosophers/alt-philo-asym.rws", "--size", "64", "--error", "deadlock"];

/// Polls until the condition holds, and panics after five minutes.
#[track_caller]
pub(super) fn until(mut has_happened: impl FnMut() -> bool) {
    let begin = Instant::now();
    while !has_happened() {
        assert!(begin.elapsed() < Duration::from_secs(300));
        sleep(Duration::from_micros(500));
    }
}

#[track_caller]
pub(super) fn assert_reports(runs: &[Run], code: i32, text: &str) {
    for run in runs {
        assert!(
            run.code == code && run.errors.contains(text) && !run.errors.contains("panicked"),
            "{runs:#?}"
        );
    }
}

#[track_caller]
fn assert_undecided(runs: &[Run], code: i32, text: &str) {
    assert_reports(runs, code, text);
    assert!(runs.iter().all(|run| run.output.contains("unknown   deadlock")), "{runs:#?}");
    assert!(runs.iter().all(|run| !run.output.contains("proved")), "{runs:#?}");
}

/// Asserts that every run has the same output for [`SMALL`] as a single process.
#[track_caller]
fn assert_decided(runs: &[Run]) {
    assert_reports(runs, 1, ", level 8");
    let expected = run(&SMALL).output;
    runs.iter().for_each(|run| assert_eq!(run.output, expected));
}

fn resuming<'a>(call: &[&'a str], folder: &'a Path) -> Vec<&'a str> {
    [call, &["--checkpoint", folder.to_str().unwrap(), "--resume"]].concat()
}

/// The checkpoint file of a level, written by the first worker of a process.
fn kept(folder: &Path, process: usize, level: usize) -> Option<PathBuf> {
    let files = fs::read_dir(folder.join(format!("process-{process}"))).ok()?;
    files
        .flatten()
        .map(|file| file.path())
        .find(|path| path.to_str().unwrap().ends_with(&format!("-{level}-0.level")))
}

/// Starts three processes, and signals one once it has saved the given level. Returns that process and the
/// others.
fn disturbed(
    call: &[&str],
    folder: &Path,
    (process, level): (usize, usize),
    signal: Signal,
) -> (Process, Vec<Process>) {
    let hosts = Hosts::new(3);
    let mut children = hosts.start_all(&resuming(call, folder));
    until(|| kept(folder, process, level).is_some());
    sleep(Duration::from_micros(Random::new(u64::from(children[process].id())).below(2000) as u64));
    kill_process(Pid::from_child(&children[process]), signal).unwrap();
    (children.remove(process), children)
}

#[test]
fn a_process_that_dies_leaves_the_others_without_a_verdict() {
    let (victim, others) = disturbed(&ENDLESS, &folder("cluster-dies"), (1, 2), Signal::KILL);
    let runs = wait(others);
    wait([victim]);
    assert_undecided(&runs, 3, "aborted at level ");
    assert_reports(&runs, 3, "the connection to process 1 was lost");
    assert!(runs.iter().all(|run| run.output.contains("a process of the run was lost")), "{runs:#?}");
}

#[test]
fn a_run_killed_at_any_moment_is_resumed_to_the_same_result() {
    let mut random = Random::new(std::process::id().into());
    for attempt in 0..scale::count(1, 12) as usize {
        let folder = folder("cluster-killed");
        let moment = (attempt % 3, random.below(9));
        let (victim, others) = disturbed(&SMALL, &folder, moment, Signal::KILL);
        for run in wait(others) {
            // The kill may have come too late.
            if run.code == 1 { assert_decided(&[run]) } else { assert_undecided(&[run], 3, "aborted") }
        }
        wait([victim]);
        assert_decided(&together(&resuming(&SMALL, &folder), 3, 1));
    }
}

#[test]
fn a_killed_run_is_resumed_to_the_exact_count_in_each_language() {
    let models: [&[&str]; 6] = [
        &["examples/philosophers/alt-philo-sym.rws", "--size", "16", "--reduction", "none"],
        &["tests/cases/rewriting/cubicle/debts.cub", "--size", "4", "--reduction", "none"],
        &["examples/ccs/peterson.ccs"],
        &["examples/chor/meeting.chor"],
        &["tests/cases/labs/models/meeting.labs", "n=4"],
        &["tests/cases/rcheck/models/harbor.rcp"],
    ];
    let counts = |run: &Run| {
        let document: serde_json::Value = serde_json::from_str(&run.output).unwrap();
        let space = &document["state_spaces"][0];
        assert!(run.code == 0 && space["states"].is_string() && space["incomplete"].is_null(), "{run:?}");
        ["states", "transitions", "deadlocks"].map(|key| space[key].clone())
    };

    for model in models {
        let call = [&["explore", "--json"], model].concat();
        let folder = folder("cluster-languages");
        let (victim, others) = disturbed(&call, &folder, (1, 1), Signal::KILL);
        wait(others.into_iter().chain([victim]));

        let expected = counts(&run(&call));
        for resumed in together(&resuming(&call, &folder), 3, 1) {
            assert_eq!(counts(&resumed), expected, "{model:?}");
        }
    }
}

#[test]
fn a_slow_process_does_no_harm() {
    let (slow, others) = disturbed(&SMALL, &folder("cluster-slow"), (2, 0), Signal::STOP);
    sleep(Duration::from_millis(scale::count(300, 1000)));
    kill_process(Pid::from_child(&slow), Signal::CONT).unwrap();
    assert_decided(&wait(others.into_iter().chain([slow])));
}

#[test]
fn a_silent_process_is_given_up() {
    // On a slow machine, a short `--patience` may expire before the processes connect.
    assert!(["1", "8", "64"].into_iter().any(is_given_up_after));
}

fn is_given_up_after(seconds: &str) -> bool {
    let hosts = Hosts::new(2);
    let folder = folder("cluster-silent");
    let call = resuming(&ENDLESS, &folder);
    let silent = hosts.start(&call, 0);
    let mut impatient = hosts.start(&[&call[..], &["--patience", seconds]].concat(), 1);
    until(|| kept(&folder, 0, 0).is_some() || impatient.try_wait().unwrap().is_some());
    let have_met = kept(&folder, 0, 0).is_some();
    kill_process(Pid::from_child(&silent), Signal::STOP).unwrap();
    let runs = wait([impatient]);
    kill_process(Pid::from_child(&silent), if have_met { Signal::CONT } else { Signal::KILL }).unwrap();
    let late = wait([silent]);
    if have_met {
        assert_undecided(&runs, 3, &format!("process 0 was silent for {seconds} s"));
        assert_undecided(&late, 3, "aborted");
    }
    have_met
}

#[test]
fn an_interrupt_in_one_process_ends_all() {
    let (one, others) = disturbed(&ENDLESS, &folder("cluster-interrupt"), (0, 1), Signal::INT);
    let runs = wait([one].into_iter().chain(others));
    assert_undecided(&runs[..1], 130, "level");
    for run in runs.chunks(1) {
        // The others have received no signal themselves.
        assert_undecided(run, if run[0].code == 130 { 130 } else { 3 }, "level");
    }
}

#[test]
fn a_limit_in_one_process_ends_all() {
    let limited = |limit: [&str; 2]| {
        let hosts = Hosts::new(2);
        wait([hosts.start(&ENDLESS, 0), hosts.start(&[&ENDLESS[..], &limit].concat(), 1)])
    };
    assert_undecided(&limited(["--memory-limit", "48"]), 3, "level");
    // On a slow machine, the time is up before the search has reached a level.
    assert_reports(&limited(["--time-limit", "0.3"]), 3, "");
}

#[test]
fn a_run_resumes_with_a_higher_limit() {
    let folder = folder("cluster-limit");
    let call = resuming(&SMALL, &folder);
    assert_undecided(&together(&[&call[..], &["--max-states", "300", "--quiet"]].concat(), 2, 2), 3, "");
    let written = || kept(&folder, 1, 2).unwrap().metadata().unwrap().modified().unwrap();
    let before = written();
    assert_decided(&together(&call, 2, 2));
    assert_eq!(written(), before);
}

#[test]
fn a_damaged_checkpoint_is_named_and_can_be_removed() {
    let folder = folder("cluster-damaged");
    let call = resuming(&SMALL, &folder);
    assert_decided(&together(&call, 2, 1));
    let damaged = kept(&folder, 1, 4).unwrap();
    let mut bytes = fs::read(&damaged).unwrap();
    bytes[200] ^= 1;
    fs::write(&damaged, bytes).unwrap();
    let runs = together(&call, 2, 1);
    let message = format!("`{}` is damaged", damaged.display());
    assert_undecided(&runs[..1], 3, &message);
    assert_undecided(&runs[1..], 2, &message);
    fs::remove_file(damaged).unwrap();
    assert_decided(&together(&call, 2, 1));
    fs::write(folder.join("process-0/manifest.json"), "{").unwrap();
    assert_reports(&together(&call, 2, 1), 2, "manifest.json` is damaged");
}

#[test]
fn the_checkpoints_of_another_run_are_rejected_and_kept() {
    let folder = folder("cluster-another");
    let call = resuming(&SMALL, &folder);
    assert_decided(&[run(&call)]);
    assert_reports(&[run(&call[..call.len() - 1])], 2, "checkpoints of an earlier run");
    let model = file(&folder, "model.rs", fs::read_to_string(SMALL[1]).unwrap() + "\n");
    for (index, other, what) in [(1, &*model, "the model"), (3, "12", "--size")] {
        let mut call = call.clone();
        call[index] = other;
        assert_reports(&[run(&call)], 2, &format!("differs in: {what}\n"));
    }
    assert_reports(&together(&call, 2, 2), 2, "differs in: --workers, the number of processes\n");
    assert!(kept(&folder, 0, 8).is_some());
    assert_decided(&[run(&call)]);
}

#[test]
fn another_executable_rejects_checkpoints_and_leaves_them_intact() {
    let folder = folder("cluster-another-executable");
    let call = resuming(&SMALL, &folder);
    assert_decided(&[run(&call)]);
    let contents = || {
        let paths = fs::read_dir(folder.join("process-0")).unwrap().map(|entry| entry.unwrap().path());
        BTreeMap::from_iter(paths.map(|path| (path.clone(), fs::read(path).unwrap())))
    };
    let before = contents();

    let mut other = other_executable(&folder);
    let runs = wait([other.args(&call).spawn_watched().unwrap()]);
    fs::remove_file(other.get_program()).unwrap();
    assert_reports(&runs, 2, "belongs to a run that differs in: the program\n");
    assert_reports(&runs, 2, "start afresh in another folder");
    assert_eq!(runs[0].output, "");

    assert!(contents() == before);
    assert_decided(&[run(&call)]);
}
