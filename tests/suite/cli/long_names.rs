//! Every command prints its complete output, even for extremely long names and terms.

use itertools::{Itertools, iproduct};
use paramcheck_test_support::scale;

use super::{file, folder, run, run_with};

/// A length above the maximum width of `format!`.
const LENGTH: usize = 70_000;

#[test]
fn names_in_rewriting_systems_may_be_long() {
    let [component, state, port, predicate, error] =
        ["T", "b", "p", "S", "e"].map(|letter| letter.repeat(LENGTH));
    let text = format!(
        "component {component} {{ states a, {state}; init a; a -{port}-> {state}; }}\n\
         {predicate}() <- new x, y . <{port}(x) {port}(y)> ({component}(x), {component}(y));\n\
         error {error} = #{state} >= 2;"
    );
    let path = file(&folder("long-names"), "long.rs", text);
    for call in [&[&path[..]][..], &[&path, "--size", "2"]] {
        run(call).output_of(1);
    }
    for call in [
        &["crosscheck", &path, "--max-size", "2"][..],
        &["explore", &path, "--size", "2"],
        &[&path, "--list"],
        &["instances", &path, "--size", "2"],
        &["draw", &path, "--size", "2"],
        &["emit", &path, "--size", "2", "--as", "triples"],
        &["emit", &path, "--size", "2", "--as", "smv"],
    ] {
        run(call).output_of(0);
    }
    run_with(&["step", &path, "--size", "2"], "1\nlist\nstate\nproperties\nback\n").output_of(0);
}

/// The calls that accept process files, with the exit code if a property is violated.
const PROCESS_CALLS: [(&[&str], i32); 10] = [
    (&["emit", "--as", "triples"], 0),
    (&["draw", "--what", "triples", "--as", "dot"], 0),
    (&["emit", "--as", "lts", "--engine", "mcrl2"], 0),
    (&["emit", "--as", "c"], 0),
    (&["emit", "--as", "chc"], 0),
    (&["emit", "--as", "promela"], 0),
    (&["emit", "--as", "smv"], 0),
    (&["check"], 1),
    (&["check", "--quiet"], 1),
    (&["check", "--schedule", "round-robin"], 1),
];

#[test]
fn names_in_processes_may_be_long() {
    let folder = folder("long-process-names");
    let [constant, action, peer, check] = ["P", "a", "x", "e"].map(|letter| letter.repeat(LENGTH));
    let check = format!("check {check} = always !did {action};");
    let process = format!("{constant} = {action}.b.0; system {constant} | '{action}.c.0; {check}");
    let process = file(&folder, "long.ccs", process);
    let choreography = file(&folder, "long.chor", format!("system {action}@[{peer}, y]; b@{peer}; {check}"));
    for (path, (call, code)) in scale::every(3, 1, iproduct!([&process, &choreography], PROCESS_CALLS)) {
        run(&[call, &[path]].concat()).output_of(code);
    }
    run(&["emit", &choreography, "--as", "peers"]).output_of(0);
}

#[test]
fn terms_of_processes_may_be_long() {
    let folder = folder("long-terms");
    let sum = (0..LENGTH / 4).map(|number| format!("a{number}.0")).join(" + ");
    let restrictions = " \\ {a}".repeat(LENGTH / 5);
    let paths = [
        file(&folder, "restricted.ccs", format!("system (a.0){restrictions}; check deadlock;")),
        file(&folder, "sum.ccs", format!("system {sum}; check e = always !did a7;")),
    ];
    for (path, (call, code)) in scale::every(9, 1, iproduct!(&paths, PROCESS_CALLS)) {
        run(&[call, &[path]].concat()).output_of(code);
    }
}

#[test]
fn projections_are_written_whole_or_not_at_all() {
    // Each definition is twice as large as the previous one.
    let definition = |number: usize| format!("P{number} = P{0}; P{0};\n", number - 1);
    let definitions: String = (1..=40).map(definition).collect();
    let text = format!("P0 = {}@x + b@[x, y];\n{definitions}system P40;", "a".repeat(LENGTH));
    let path = file(&folder("long-peers"), "doubling.chor", text);
    let rejected = run(&["emit", &path, "--as", "peers"]);
    assert_eq!((rejected.code, rejected.output.as_str()), (3, ""));
    assert!(rejected.errors.contains("longer than 64 MiB"), "{}", rejected.errors);
}

#[test]
fn names_beyond_the_limit_are_rejected_in_every_language() {
    let folder = folder("huge-names");
    for extension in ["rs", "ccs", "chor", "labs", "rcp"] {
        let path = file(
            &folder,
            &format!("huge.{extension}"),
            "x".repeat(scale::count(129 << 10, 1 << 20) as usize),
        );
        assert!(run(&["check", &path]).errors_of(2).contains("longer than 128 KiB"), "{extension}");
    }
}
