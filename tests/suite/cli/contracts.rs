//! The limits and habits of the programs around us: other verifiers, and GitHub's runner.

use std::path::Path;

use serde_json::Value;

use super::backends::{add_fake, fake, run_with_all, run_with_tools};
use super::json::document_of;
use super::{RING, Run, command, file, finish, folder};

/// A model whose invariant is violated after 25 steps.
const LATE: &str = "var n: 0..30 = 0; action tick() when n < 30 { n += 1; } invariant early = n < 25;";

fn first_result(run: &Run, code: i32) -> Value {
    document_of("check", run, code)["results"][0].take()
}

#[test]
#[ignore = "runs Spin"]
fn spin_searches_depth_first_if_breadth_first_search_does_not_compile() {
    let tools =
        fake("tcc", r#"case "$*" in *-DBFS*) echo "undefined symbol" >&2; exit 1;; esac; exec gcc "$@" -O0"#);
    let model = file(&folder("contracts-depth-first"), "m.rws", LATE);
    let check =
        |property| run_with_tools(tools.path(), &[&model, "--size=1", "--engine=spin", "-p", property]);

    let output = check("early").output_of(1);
    assert!(
        output.contains("in 25 steps") && output.contains("a shorter counterexample may exist"),
        "{output}"
    );
    check("invariant low = n < 31").output_of(0);
}

#[test]
fn spin_is_not_installed_without_gcc() {
    let tools = fake("spin", "exit 1");
    add_fake(&tools, "tcc", "exit 1");
    let mut call = command(&["examples/ccs/2pc.ccs", "--engine=spin", "--quiet"]);
    call.env_remove("PARAMCHECK_TOOLS").env("PATH", tools.path());
    let errors = finish(call).errors_of(2);
    assert!(errors.contains("the engine spin is not installed") && errors.contains("needs gcc"), "{errors}");
}

#[test]
#[ignore = "runs Spin"]
fn spin_reports_that_it_is_out_of_memory() {
    let tools = fake("tcc", r#"exec gcc -DMEMLIM=6 "$@" -O0"#);
    let text = "var x, y, z: 0..99 = 0;
        action a() when x < 99 { x += 1; } action b() when y < 99 { y += 1; } action c() when z < 99 { z += 1; }
        error full = x + y + z == 297;";
    let model = file(&folder("contracts-memory"), "m.rws", text);
    let run = run_with_tools(tools.path(), &[&model, "--size=1", "--engine=spin", "-p", "full", "--json"]);
    assert_eq!(first_result(&run, 3)["unknown"]["reason"], "memory-limit");
}

/// As macros, the values of this step would expand to terabytes.
#[test]
#[ignore = "runs Spin"]
fn spin_takes_a_long_chain_of_updates() {
    let text = "var wanted[0..19]: bool = false; var credit: 0..3 = 3; var asked: 0..4 = 0;
        action ask() when asked < 4 { wanted[5 * asked] := true; asked += 1; }
        action serve() { for i in 0..19 { if wanted[i] & credit > 0 { credit -= 1; wanted[i] := false; } } }
        invariant Paid = credit + asked >= 3; invariant Left = credit > 0;";
    let model = file(&folder("contracts-long-chain"), "credit.rws", text);
    for (property, code) in [("Paid", 0), ("Left", 1)] {
        let run = run_with_all(&[&model, "--engine=spin", "--size=1", "-p", property]);
        assert_eq!(run.code, code, "{property}: {run:?}");
    }
}

#[test]
#[ignore = "runs Spin"]
fn spin_takes_a_long_step_at_once() {
    let folder = folder("contracts-long-steps");
    let table = "const K = 900; var seen[0..K]: bool = false;
        action fill() { for i in 0..K { seen[i] := true; } }
        invariant Uniform = seen[0] == seen[K]; error Filled = seen[K];";
    let broadcast = "component P { states a, b, c; init a; a -go-> b; b -go-> c; }
        S() <- new x . <all go> (R(x));
        R(x) <- P(x) | new y . (P(x), R(y));
        invariant Uniform = #a == 0 | #b == 0; error Filled = #c >= 1;";
    let array = "system { environment = a[1100]: 0  spawn = A: 1 }
        agent A { interface = i: 0  Behavior = i < 2 -> a[i * 1000] <-- 1; i <- i + 1; Behavior }
        check { Uniform = always forall A x, i of x < 3  Filled = always forall A x, i of x < 2 }";
    for (name, text, size) in [
        ("table.rws", table, &["--size=1"][..]),
        ("broadcast.rws", broadcast, &["--size=400"]),
        ("a.labs", array, &[]),
    ] {
        let model = file(&folder, name, text);
        for (property, code) in [("Uniform", 0), ("Filled", 1)] {
            let run = run_with_all(&[&[&model, "--engine=spin", "-p", property], size].concat());
            assert_eq!(run.code, code, "{name}, {property}: {run:?}");
        }
    }
}

#[test]
#[ignore = "runs NuSMV"]
fn the_settings_of_nusmv_do_not_change_a_result() {
    let home = folder("contracts-home");
    file(&home, ".nusmvrc", "unset counter_examples\n");
    let mut call = command(&[&file(&home, "m.rws", LATE), "--size=1", "--engine=nusmv", "-p", "early"]);
    call.env("HOME", &home)
        .env("PARAMCHECK_TOOLS", Path::new(env!("CARGO_MANIFEST_DIR")).join("target/tools"));
    assert!(finish(call).output_of(1).contains("in 25 steps"));
}

#[test]
#[ignore = "runs Z3"]
fn spacer_says_why_it_gives_up() {
    let tools = fake("z3", r#"echo >> "$(dirname "$0")/calls"; exec z3 "$@""#);
    let text = "var x: 1..9 = 1; var y: 0..9 = 9;
        action halve() when x < 9 { x += 1; y := 9 / x; } invariant positive = y >= 1;";
    let model = file(&folder("contracts-spacer"), "m.rws", text);
    let run = run_with_tools(tools.path(), &[&model, "--size=1", "--engine=z3", "-p", "positive", "--json"]);
    assert_eq!(first_result(&run, 3)["unknown"]["text"], "Spacer gives up: Uninterpreted 'div'");
    assert_eq!(std::fs::read_to_string(tools.path().join("calls")).unwrap().lines().count(), 2);
}

#[test]
fn an_annotation_has_an_absolute_path() {
    let folder = folder("contracts-annotations").canonicalize().unwrap();
    std::fs::create_dir(folder.join("below")).unwrap();
    let model = file(&folder, "ring.rws", RING);
    for (directory, path) in [(".", "ring.rws"), ("below", "../ring.rws")] {
        let mut call = command(&[path, "--annotations", "--quiet", "-p", "moved"]);
        call.current_dir(folder.join(directory));
        let run = finish(call);
        assert!(
            format!("{}{}", run.output, run.errors).contains(&format!("::error file={model},line=")),
            "{run:?}"
        );
    }
}
