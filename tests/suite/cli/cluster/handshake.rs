//! The handshake between processes, and the calls that are rejected before a run begins.

use std::io::Write;
use std::net::TcpStream;

use paramcheck_test_support::process::Watched;

use super::super::{RING, file, folder, run, run_with};
use super::faults::{assert_reports, until};
use super::{Hosts, other_executable, together, wait};

const CALL: [&str; 4] = ["explore", "examples/ring.rs", "--size", "4"];

fn call<'a>(more: &[&'a str]) -> Vec<&'a str> {
    [&CALL, more].concat()
}

#[test]
fn the_document_describes_the_cluster() {
    for (process, run) in together(&call(&["--json"]), 3, 2).into_iter().enumerate() {
        let document: serde_json::Value = serde_json::from_str(&run.output_of(0)).unwrap();
        let number = |key: &str| document["cluster"][key].as_u64().unwrap();
        assert_eq!(["process", "processes", "workers", "level"].map(number), [process as u64, 3, 2, 3]);
        assert!(
            number("rounds") > 3 && number("bytes_sent") > 0 && document["cluster"]["abort_reason"].is_null()
        );
    }
}

#[test]
fn either_may_come_first_and_strangers_are_ignored() {
    for first in [0, 1] {
        let hosts = Hosts::new(2);
        let early = hosts.start(&CALL, first);
        let connect = || TcpStream::connect(&hosts.addresses[first]);
        until(|| connect().is_ok());
        let _strangers = ["", "GET / HTTP/1.1\r\n\r\n", "paramcheck 1\x02\0{}"].map(|text| {
            let mut stranger = connect().unwrap();
            stranger.write_all(text.as_bytes()).unwrap();
            stranger
        });
        assert_reports(&wait([early, hosts.start(&CALL, 1 - first)]), 0, "level 3");
    }
}

#[test]
fn all_reject_one_that_differs() {
    let model = file(&folder("cluster-differs"), "ring.rs", RING);
    for (odd, what) in [
        (vec!["explore", &model, "--size", "4"], "the model"),
        (
            call(&["--schedule", "round-robin", "--sync", "-q", "--time-limit", "900"]),
            "--schedule, --sync, the parameters or settings",
        ),
        (
            call(&["--reduction", "none", "--max-states", "9", "--workers", "2"]),
            "--max-states, --reduction, --workers",
        ),
    ] {
        let hosts = Hosts::new(3);
        let runs = wait([hosts.start(&CALL, 0), hosts.start(&odd, 1), hosts.start(&CALL, 2)]);
        assert_reports(&runs, 2, &format!("differs from this one in: {what}\n"));
    }
    let hosts = Hosts::new(2);
    let others = Hosts::of([&hosts.addresses[..1], &Hosts::new(1).addresses].concat());
    assert_reports(&wait([hosts.start(&CALL, 0), others.start(&CALL, 1)]), 2, "in: the hosts\n");
}

#[test]
fn another_executable_is_rejected() {
    let hosts = Hosts::new(2);
    let mut copy = other_executable(&folder("cluster-executable"));
    let other = copy.args(hosts.command(&CALL, 1).get_args()).spawn_watched().unwrap();
    assert_reports(&wait([hosts.start(&CALL, 0), other]), 2, "in: the program\n");
    std::fs::remove_file(copy.get_program()).unwrap();
}

#[test]
fn a_number_given_twice_is_rejected() {
    // The second process cannot listen. It spends only part of its `--patience` trying to notify the first.
    let hosts = Hosts::new(2);
    let call = call(&["--patience", "3600"]);
    let first = hosts.start(&call, 0);
    until(|| TcpStream::connect(&hosts.addresses[0]).is_ok());
    assert_reports(&wait([first, hosts.start(&call, 0)]), 2, "started with --process 0");
}

#[test]
fn the_wait_for_the_others_ends() {
    let hosts = Hosts::new(2);
    let missing = format!("no response from process 1 ({})", hosts.addresses[1]);
    assert_reports(&wait([hosts.start(&call(&["--patience", "1"]), 0)]), 3, &missing);
}

#[test]
fn wrong_calls_are_rejected() {
    let folder = folder("cluster-calls");
    let good = file(&folder, "good", "127.0.0.1:1\n127.0.0.1:2\n");
    let bad = file(&folder, "bad", "a:1\nb\n");
    for (call, message) in [
        (call(&["--hosts", &bad, "--process", "0"]), "bad:2:1"),
        (call(&["--hosts", &good, "--process", "2"]), "at most 1"),
        (call(&["--hosts", &good]), "--process"),
        (call(&["--workers", "1024"]), "from 1 to 128"),
        (call(&["--resume"]), "--checkpoint"),
        (call(&["--checkpoint", &good]), "cannot write"),
        (vec![CALL[1], "--workers", "2", "--watch"], "cannot be used with"),
        (vec![CALL[1], "--workers", "2", "--engine", "all"], "cannot be used with --engine"),
    ] {
        assert_reports(&[run(&call)], 2, message);
    }
}

#[test]
fn parameters_must_agree_but_not_their_order() {
    let call = |one, other| ["explore", "tests/cases/labs/models/workshop.labs", one, other];
    for (other, code, text) in [
        (call("painters=2", "joiners=1"), 0, "level"),
        (call("painters=1", "joiners=2"), 2, "the parameters"),
    ] {
        let hosts = Hosts::new(2);
        assert_reports(
            &wait([hosts.start(&call("joiners=1", "painters=2"), 0), hosts.start(&other, 1)]),
            code,
            text,
        );
    }
}

#[test]
fn replicated_types_must_agree() {
    let call = ["check", "examples/rcheck/lock.rcp", "User=any"];
    let hosts = Hosts::new(2);
    assert_reports(&wait([hosts.start(&call, 0), hosts.start(&call[..2], 1)]), 2, "the parameters");
}

#[test]
fn an_edit_during_the_wait_has_no_effect() {
    let folder = folder("cluster-edited");
    let text = "system a.b.0; check p = always !did b;";
    let hosts = Hosts::new(2);
    let early = hosts.start(&[&file(&folder, "early.ccs", text)], 0);
    until(|| TcpStream::connect(&hosts.addresses[0]).is_ok());

    file(&folder, "early.ccs", "not a model");
    let late = hosts.start(&[&file(&folder, "late.ccs", text)], 1);
    assert_reports(&wait([early, late]), 1, "level");
}

#[test]
fn the_model_may_come_from_a_pipe() {
    assert_reports(&[run_with(&["explore", "-", "--size", "4", "--workers", "2"], RING)], 0, "level 3");
}
