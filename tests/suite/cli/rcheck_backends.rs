//! R-CHECK for other verifiers: `emulate`, and `verify --backend` with the real ones.

use super::backends::run_with_all;
use super::json::document_of;
use super::schema::assert_valid;
use super::{file, folder, run};

/// A sender, and a receiver that has the choice.
const CHOICE: &str = "enum channel {c}
agent A local: n : 0..1 init: n = 0 repeat: ( ping: {true} c! (true)()[n := 1] )
agent B local: on : bool init: !on repeat: ( yes: {true} c? [on := true] + no: {true} c? [] )
system = A(a, true) || B(b, true)
SPEC G (b-yes -> b-on);
SPEC F b-on;
";

#[test]
fn a_system_is_written_as_triples_and_programs() {
    let path = file(&folder("rcheck-emulate"), "choice.rcp", CHOICE);
    insta::assert_snapshot!("rcheck-triples", run(&["emulate", &path, "--as", "triples"]).output_of(0));
    assert!(run(&["emulate", &path, "--as", "dot"]).output_of(0).contains("digraph"));
    for format in ["c", "chc", "promela", "smv"] {
        for (check, name) in [("2", "spec_2"), ("deadlock", "deadlock")] {
            let program = run(&["emulate", &path, "--as", format, "--check", check]).output_of(0);
            assert!(program.contains(&format!("{name}: a condition that must never hold")), "{program}");
        }
    }
}

#[test]
fn what_has_no_program_is_refused() {
    let text = CHOICE.replace("0..1", "int").replace("n := 1", "n := n + 1");
    let path = file(&folder("rcheck-no-program"), "unbounded.rcp", &text);
    for (options, message) in [
        (&["--as", "lts"][..], "is written as `triples`"),
        (&["--as", "c"], "a program asks one question"),
        (&["--as", "c", "--check", "3"], "the file has 2"),
        (&["--as", "c", "--check", "1"], "`a.n` is an `int` that is computed"),
        (&["--as", "triples", "--size", "3"], "not about R-CHECK"),
    ] {
        let errors = run(&[&["emulate", &path], options].concat()).errors_of(2);
        assert!(errors.contains(message), "{errors}");
    }
}

#[test]
#[cfg_attr(not(long_tests), ignore = "runs Spin, NuSMV, ESBMC and Z3: PARAMCHECK_LONG=1")]
fn each_verifier_proves_and_finds_a_loop() {
    let path = file(&folder("rcheck-backends"), "choice.rcp", CHOICE);
    for backend in ["spin", "nusmv", "esbmc", "z3"] {
        let call = ["verify", &path, "--backend", backend, "--json"];
        let document = document_of("verify", &run_with_all(&call), 1);
        assert_valid(&document);
        let [safe, live] = [0, 1].map(|at| &document["results"][at]);
        assert_eq!([&safe["verdict"], &live["verdict"], &live["backend"]], ["proved", "violated", backend]);
        assert!(live["run"]["loop_start"].is_number(), "{document:#}");
        assert_eq!(live["run"]["steps"][0]["receivers"][0]["label"], "no");
    }
}
