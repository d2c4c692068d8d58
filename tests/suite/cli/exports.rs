//! An export describes the system and the property that a check with the same arguments decides, or it is rejected.

use paramcheck::languages::ALL;
use paramcheck_test_support::corpus;
use paramcheck_test_support::tools::Session;

use super::{Run, file, folder, run};

const LEVELS: &str = "tests/cases/labs/commands/levels.labs";
const IDLE: &str = "tests/cases/ccs/syntax/idle-action.ccs";

/// Agents whose behavior depends on every option of LAbS.
const AGENTS: &str = "system { extern = _n  spawn = A: 2 }
stigmergy S { link = true  s: 0 }
agent A { interface = x: 0  stigmergies = S
  Behavior = s = id -> s <~ _n; x <- 200 + s; x <- x * 200 }
check { Live = finally forall A a, x of a > 0  Safe = always forall A a, x of a < 100 }";

/// Agents whose second step leaves a range.
const COUNTERS: &str = "message-structure: V : 0..1
agent A local: n : 0..1 init: n = 0 repeat: ( up: {true} *! (true)(V := n)[n := n + 1] )
system = A(a, true)
SPEC F a-n = 1;";

/// The formats in which an instance of a rewriting system has properties.
const PROGRAMS: [&str; 6] = ["promela", "smv", "c", "c-standalone", "chc", "aiger"];

/// The words in the header of a program that fails on runtime errors.
const FAULT_NOTE: &str = "runtime error also counts as a violation";

fn formats(path: &str) -> impl Iterator<Item = &'static str> + use<> {
    let language = paramcheck_driver::language_of(ALL, path, None).unwrap();
    language.info().formats.iter().map(|format| format.name)
}

/// Returns an export, or `None` if it is rejected.
fn exported(path: &str, format: &str, options: &str) -> Option<Vec<u8>> {
    let output = format!("{path}.out");
    let mut call = vec!["emit", path, "--as", format, "--output", &output];
    call.extend(options.split_whitespace());
    let emitted = run(&call);
    if emitted.code == 2 {
        return None;
    }

    assert_eq!(emitted.code, 0, "{call:?}: {emitted:?}");
    Some(std::fs::read(output).unwrap())
}

/// Like [`exported`], without the lines of the header that merely name the options.
fn contents(path: &str, format: &str, options: &str) -> Option<Vec<u8>> {
    let mut kept = Vec::new();
    for line in exported(path, format, options)?.split_inclusive(|byte| *byte == b'\n') {
        let text = String::from_utf8_lossy(line);
        if !text.contains("schedule:") && !text.contains("caution:") {
            kept.extend(line);
        }
    }
    Some(kept)
}

/// Asserts that each option changes each export, or is rejected. Each format gets the first of `bases` that it accepts.
fn assert_honored(name: &str, text: &str, bases: &[&str], options: &[&str], exempt: &[&str]) {
    let path = file(&folder(&format!("exports-{name}")), name, text);
    let mut compared = 0;
    let mut ignored = Vec::new();
    for format in formats(&path).filter(|format| !exempt.contains(format)) {
        let Some((base, plain)) = bases.iter().find_map(|base| Some((base, contents(&path, format, base)?)))
        else {
            continue;
        };
        compared += 1;
        for option in options {
            if contents(&path, format, &format!("{base} {option}")).as_ref() == Some(&plain) {
                ignored.push((format, option));
            }
        }
    }
    assert!(compared >= 4 && ignored.is_empty(), "{name}, {compared} formats: {ignored:?}");
}

#[test]
fn fairness_is_honored_or_rejected() {
    let options = ["--fairness weak", "--fairness strong"];
    // One finite run is neither fair nor unfair.
    let exempt = ["c-standalone"];
    assert_honored("fair.ccs", &corpus::read(IDLE).text, &["-p e", ""], &options, &exempt);
    assert_honored("fair.labs", AGENTS, &["n=1 -p Live", "n=1"], &options, &exempt);
    assert_honored("fair.rcp", COUNTERS, &["-p 1", ""], &options, &exempt);
}

#[test]
fn the_options_of_processes_are_honored_or_rejected() {
    let bases = ["-p deadlock", "-p e", ""];
    let options = ["--schedule round-robin", "--max-steps 2"];
    assert_honored("m.ccs", "system a.0 | b.0; check e = eventually did b;", &bases, &options, &[]);
    assert_honored("m.chor", "system a@x || b@y; check e = eventually did b;", &bases, &options, &[]);
}

#[test]
fn the_options_of_labs_are_honored_or_rejected() {
    let options = [
        "--schedule round-robin",
        "--schedule strict-turns",
        "--semantics sliver",
        "--sync",
        "--int-bits 32",
        "--wrap",
        "--max-steps 2",
    ];
    // These have only the property, or only the behavior of each agent type.
    let exempt = ["mcl", "triples"];
    assert_honored("m.labs", AGENTS, &["n=1 -p Safe", "n=1 -p Live", "n=1"], &options, &exempt);
}

#[test]
fn the_options_of_rcheck_are_honored_or_rejected() {
    assert_honored("m.rcp", COUNTERS, &["-p 1", ""], &["--as-rcheck", "A=2", "A=any"], &[]);
}

#[test]
fn the_options_of_rewriting_systems_are_honored_or_rejected() {
    let text = "const N = 1; component P { var n: 0..3 = 0; } action up(p: P) when p.n < N { p.n += 1; }
        system many P; invariant low = forall p in P: p.n < 2;";
    assert_honored("m.rws", text, &["-p low", ""], &["N=2", "--size 1"], &[]);

    let text = text.replace("0..3", "nat").replace("N = 1", "N = 2");
    let path = file(&folder("exports-bounded"), "bounded.rws", text);
    let mut compared = 0;
    for format in formats(&path) {
        for base in ["--size 1 -p low", "--size 1"] {
            let within = |bound| exported(&path, format, &format!("{base} --bound {bound}"));
            let Some(larger) = within(3) else { continue };
            assert_ne!(within(1), Some(larger), "{format}");
            compared += 1;
        }
    }
    assert!(compared >= PROGRAMS.len());
}

#[test]
fn no_program_has_a_default_bound() {
    let text =
        "component P { } system many P; var x: nat = 0; action up() { x += 1; } invariant low = x < 9;";
    let path = file(&folder("exports-default-bound"), "m.rws", text);
    for format in PROGRAMS {
        for size in [&[][..], &["--size", "1"]] {
            let errors = run(&[&["emit", &path, "--as", format, "-p", "low"], size].concat()).errors_of(2);
            assert!(errors.contains("--bound nat=10"), "{format}: {errors}");
        }
        let bytes = exported(&path, format, "-p low --size 1 --bound nat=10").unwrap();
        assert!(
            String::from_utf8_lossy(&bytes).contains("only about the runs within `--bound nat=10`"),
            "{format}"
        );
    }
}

#[test]
fn a_program_says_if_it_fails_on_runtime_errors() {
    let folder = folder("exports-fault");
    for (body, property, expected) in [
        ("x += 1;", "low", true),
        ("assert x < 2; x := 2;", "low", true),
        ("x += 1;", "fault", true),
        ("x := 2;", "low", false),
    ] {
        let items = "component P { } system many P; var x: 0..2 = 0; invariant low = x <= 2;";
        let path = file(&folder, "m.rws", format!("{items} action up() {{ {body} }}"));
        for format in PROGRAMS {
            let bytes = exported(&path, format, &format!("--size 1 -p {property}")).unwrap();
            assert_eq!(String::from_utf8_lossy(&bytes).contains(FAULT_NOTE), expected, "{format}: {body}");
        }
    }
}

#[test]
fn a_program_of_agents_says_if_it_fails_on_runtime_errors() {
    let folder = folder("exports-fault-agents");
    for (name, text, options, expected) in [
        ("m.labs", AGENTS, "n=1 -p Safe", true),
        ("m.labs", AGENTS, "n=1 -p fault", false),
        ("m.labs", AGENTS, "n=1 -p Safe --wrap", false),
        ("m.rcp", COUNTERS, "-p deadlock", true),
        ("m.rcp", COUNTERS, "-p fault", true),
        ("m.rcp", &COUNTERS.replace("n + 1", "1"), "-p deadlock", false),
        ("m.ccs", "system a.0;", "-p deadlock", false),
    ] {
        let path = file(&folder, name, text);
        for format in PROGRAMS {
            let bytes = exported(&path, format, options).unwrap();
            assert_eq!(
                String::from_utf8_lossy(&bytes).contains(FAULT_NOTE),
                expected,
                "{name} {format} {options}"
            );
        }
    }
}

#[test]
fn a_program_states_its_bound_on_steps() {
    let folder = folder("exports-steps");
    for (name, text, options) in [
        ("m.labs", AGENTS, "n=1 -p Safe"),
        ("m.rcp", COUNTERS, "-p deadlock"),
        ("m.ccs", "system a.0;", "-p deadlock"),
    ] {
        let path = file(&folder, name, text);
        for format in PROGRAMS {
            let bytes = exported(&path, format, &format!("{options} --max-steps 2")).unwrap();
            assert!(String::from_utf8_lossy(&bytes).contains("`--max-steps 2`"), "{name} {format}");
        }
    }
}

#[test]
fn a_formula_or_a_net_mentions_runtime_errors() {
    let folder = folder("exports-fault-formulas");
    for (body, expected) in [("x += 1;", true), ("x := 2;", false)] {
        let items = "component P { } system many P; var x: 0..2 = 0; invariant low = x <= 2;";
        let path = file(&folder, "m.rws", format!("{items} action up() {{ {body} }}"));
        for (format, options, words) in [
            ("smt", "-p low", "no runtime error either"),
            ("mona", "-p low", "fault or low"),
            ("formula", "-p low", "fault or low"),
            ("pnml", "", "`-p fault`"),
        ] {
            let bytes = exported(&path, format, options).unwrap();
            assert_eq!(String::from_utf8_lossy(&bytes).contains(words), expected, "{format}: {body}");
        }
    }
}

#[test]
fn a_state_space_has_the_invisible_action_of_its_reader() {
    let folder = folder("exports-aut");
    let labels = |text: &str, options| {
        let bytes = exported(&file(&folder, "m.ccs", text), "lts", options)?;
        let text = String::from_utf8(bytes).unwrap();
        Some(text.split('"').skip(1).step_by(2).collect::<Vec<_>>().join(" "))
    };

    let hidden = "system i.tau.größe.0;";
    assert_eq!(labels(hidden, ""), None);
    assert_eq!(labels(hidden, "--engine spin"), None);
    assert_eq!(labels(hidden, "--engine mcrl2").unwrap(), "i tau größe");
    assert_eq!(labels(hidden, "--engine cadp").unwrap(), "<U+0069> i gr<U+00F6><U+00DF>e");

    let visible = "system i.in.0;";
    assert_eq!(labels(visible, "").unwrap(), "<U+0069> in");
    assert_eq!(labels(visible, "--hide in"), None);
}

#[test]
fn a_model_without_an_initial_state_is_not_exported() {
    let folder = folder("exports-start");
    let labs = corpus::read("tests/cases/labs/commands/no-initial-state.labs").text;
    let paths = [
        file(&folder, "empty.labs", &labs),
        file(
            &folder,
            "faulty.labs",
            labs.replace("0..2\n", "0..9\n").replace("x of a = 2", "8 / (8 - x of a) > 0"),
        ),
        file(&folder, "empty.rcp", COUNTERS.replace("A(a, true)", "A(a, n = 1)")),
    ];
    let error = |run: Run| run.errors.lines().find(|line| line.starts_with("error")).map(str::to_owned);
    for path in &paths {
        let expected = error(run(&[path]));
        assert!(expected.is_some(), "{path}");
        for format in formats(path).filter(|format| *format != "triples") {
            assert_eq!(error(run(&["emit", path, "--as", format])), expected, "{path} as {format}");
        }
    }
}

#[test]
#[ignore = "runs CBMC"]
fn synchronous_messages_are_no_steps_of_a_bounded_program() {
    for (steps, code, result) in [("2", 3, "VERIFICATION SUCCESSFUL"), ("3", 1, "VERIFICATION FAILED")] {
        let check = [LEVELS, "--sync", "--max-steps", steps];
        assert_eq!(run(&check).code, code);

        let program = run(&[&["emit", "--as", "c", "--engine", "cbmc"], &check[..]].concat()).output_of(0);
        let mut session = Session::new();
        session.write("program.c", &program);
        let printed = session.output("cbmc", &["program.c", "--unwind", "20", "--no-standard-checks"]);
        assert!(printed.contains(result), "{printed}");
    }
}

#[test]
#[ignore = "runs a C compiler"]
fn no_action_takes_the_name_of_a_generated_variable() {
    let folder = folder("exports-names");
    for name in ["idle", "acted", "able", "able_in_loop"] {
        let path = file(&folder, "m.ccs", corpus::read(IDLE).text.replace("idle", name));
        for fairness in ["weak", "strong"] {
            let program = run(&["emit", &path, "--as", "c-lasso", "--fairness", fairness]).output_of(0);
            let mut session = Session::new();
            session.write("program.c", &program);
            let printed = session.output("gcc", &["-fsyntax-only", "-w", "program.c"]);
            assert_eq!(printed, "", "{name}");
        }
    }
}
