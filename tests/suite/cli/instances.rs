//! Commands on instances of rewriting systems under limits, signals and hostile input. Their ordinary output is in
//! `tests/transcripts/instances*.md`.

use paramcheck_test_support::process::Watched;
use serde_json::Value;

use super::{HERMAN, command, run, run_with, with_enough_time};

const PHILOSOPHERS: &str = "examples/philosophers/alt-philo-sym.rws";
const GENERIC: &str = "examples/rings/token-ring-generic.rws";

/// A model with 2^n instances of size n.
const CHOICES: &str = "component N { states a, b; init a; a -p-> b; b -p-> a; }
     S() <- new x . C(x);
     C(x) <- N(x) | new y . <p(x) p(y)> (N(x), C(y)) | new y . <p(x) p(y)> (N[b](x), C(y));";

fn document(arguments: &[&str]) -> Value {
    serde_json::from_str(&run(&[arguments, &["--json"]].concat()).output).unwrap()
}

#[test]
fn threads_do_not_change_counts_or_traces() {
    for command in ["check", "explore"] {
        let call = |threads| run(&[command, PHILOSOPHERS, "--size", "16", "--threads", threads]).output;
        let expected = call("1");
        assert!(expected.contains("8 Phil and 8 Fork"), "{expected}");
        assert_eq!([call("2"), call("5")], [expected.as_str(); 2]);
    }
}

#[test]
fn an_instance_has_the_same_number_in_every_command() {
    let all = document(&["instances", GENERIC, "--size", "5"]);
    let listed = all["instances"][0]["listed"].as_array().unwrap();
    assert!(listed.len() > 1);
    for (number, instance) in (1..).zip(listed) {
        let number = format!("{number}");
        let select = |command| document(&[command, GENERIC, "--size", "5", "--instance", &number]);
        assert_eq!(select("instances")["instances"][0]["listed"][0]["instance"], instance["instance"]);
        assert_eq!(select("explore")["state_spaces"][0]["scope"]["instance"], instance["instance"]);
        assert_eq!(select("check")["results"][0]["scope"]["instance"], instance["instance"]);
    }
}

#[test]
fn the_time_limit_is_checked_before_a_large_instance_is_unfolded() {
    for command in ["check", "explore", "instances"] {
        let tree = "Ring.1(Chain.2^300000(Chain.1))";
        let stopped = run(&[command, "examples/ring.rs", "--tree", tree, "--time-limit", "0"]);
        assert!(stopped.code == 3 && (stopped.output + &stopped.errors).contains("time limit"), "{command}");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn searches_end_at_the_limits_on_memory_and_time() {
    let ends = |arguments: &[&str], input, limit| {
        let stopped = run_with(arguments, input);
        assert!(stopped.code == 3 && stopped.output.contains(limit), "{arguments:?}: {stopped:?}");
    };
    let large = [PHILOSOPHERS, "--size", "60"];
    for command in [
        &["explore", "--max-states", "100000000"][..],
        &["check", "--error", "forbidden", "--engine", "explicit"],
    ] {
        ends(&[command, &large, &["--memory-limit", "40"]].concat(), "", "memory limit");
        let call = |limit: &str| run(&[command, &large, &["--time-limit", limit]].concat());
        let late = with_enough_time(call, |run| !run.output.is_empty());
        assert!(late.code == 3 && late.output.contains("time limit"), "{command:?}: {late:?}");
    }
    ends(
        &["instances", "-", "--size", "25", "--limit", "100000000", "--memory-limit", "10"],
        CHOICES,
        "memory limit",
    );
    ends(&["crosscheck", HERMAN, "--max-size", "20", "--memory-limit", "10"], "", "memory limit");
}

#[cfg(target_os = "linux")]
#[test]
fn an_interrupt_keeps_the_partial_result() {
    let model = super::file(&super::folder("instances-interrupt"), "choices.rs", CHOICES);
    for (call, list) in [
        (&["instances", &model, "--max-size", "40", "--limit", "1000000000"][..], "instances"),
        (&["crosscheck", HERMAN, "--max-size", "1000", "--max-states", "1000000000"], "crosschecks"),
    ] {
        let child = command(&[call, &["--json"]].concat()).spawn_watched().unwrap();
        super::limits::wait_until_busy(&child);
        super::limits::press(&child);
        let output = child.wait_with_output().unwrap();
        assert_eq!(output.status.code(), Some(130));
        let document: Value = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(document[list][0]["incomplete"]["reason"], "interrupted");
    }
}

#[test]
fn a_closed_pipe_is_no_error() {
    let mut child =
        command(&["instances", GENERIC, "--size", "12", "--limit", "100000"]).spawn_watched().unwrap();
    drop(child.stdout.take());
    let output = child.wait_with_output().unwrap();
    assert_eq!((output.status.code(), output.stderr.as_slice()), (Some(0), &b""[..]));
}

#[test]
fn the_simulator_survives_any_input() {
    let long = b"x".repeat(1 << 20);
    for (input, code) in [
        (&b""[..], 0),
        (b"\n\n\n", 0),
        (b"\xff\xfe\x00\n1\n", 2),
        (&long, 2),
        (b"r 5\nb 5\r\nl", 0),
        (b"\x1b[31m", 2),
    ] {
        let session = run_with(&["step", HERMAN, "--size", "2"], input);
        assert!(session.code == code && session.output.len() < 10_000, "{session:?}");
        assert!(session.output.chars().all(|letter| letter == '\n' || !letter.is_control()), "{session:?}");
    }
}

#[test]
fn an_architecture_has_a_row_per_quantified_interaction() {
    let text = run(&["draw", "examples/classic/burns.rws", "--size", "3"]).output_of(0);
    let document = roxmltree::Document::parse(&text).unwrap();
    let x = |row: roxmltree::Node, words: &str| {
        let text = row.descendants().find(|node| node.has_tag_name("text") && node.text() == Some(words))?;
        text.attribute("x")?.parse::<f64>().ok()
    };
    let rows: Vec<_> =
        document.descendants().filter(|node| node.attribute("class") == Some("collective")).collect();
    // The first process has no left neighbor to give way to.
    assert_eq!(rows.len(), 11);
    let is_left_of = |port| -> Vec<bool> {
        rows.iter().filter_map(|&row| Some(x(row, "all noflag")? < x(row, port)?)).collect()
    };
    assert_eq!([is_left_of("up"), is_left_of("enter")], [[true; 2], [false; 2]]);
}
