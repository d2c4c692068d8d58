//! Programs generated from LAbS. They match their snapshots, compile without warnings and follow the
//! reference semantics. The output for CADP is well formed.

use insta::assert_snapshot;
use itertools::Itertools;
use paramcheck_backends::writers::c::{Liveness, Options, Shape, Target, Verifier, c};
use paramcheck_backends::writers::chc::{Encoding, Options as Clauses, chc};
use paramcheck_backends::writers::promela::promela;
use paramcheck_backends::writers::smv::smv;
use paramcheck_base::limits::Budget;
use paramcheck_labs::program::emulation::{AgentProgram, Goal, cadp, program};
use paramcheck_labs::semantics::evaluate::holds_in;
use paramcheck_labs::semantics::step::{Rules, Schedule as Turns, Stepper};
use paramcheck_labs::syntax::model::System;
use paramcheck_labs::syntax::{Parameters, load};
use paramcheck_program::evolution::State;
use paramcheck_program::program::Program;
use paramcheck_reference::Schedule;
use paramcheck_test_support::program::triple;
use paramcheck_test_support::scale::is_sampled;
use paramcheck_test_support::tools::{Scratch, output, program as tool};

use crate::suite::labs::known::{each_run, folders, rules, stores};

/// Two agents: one publishes a number, and the other reads it.
const RUMOR: &str = "system { spawn = A: 2 }
stigmergy S { link = true  v: 0 }
agent A { interface = heard: [0, 1]  stigmergies = S
  Behavior = (id = 0 -> v <~ 5) ++ (v > 0 -> heard <- v + 1; Nil) }
check { Few = always forall A a, heard of a < 6 }
";

/// A model that eventually indexes outside its array.
const FAULTY: &str = "system { environment = a[3]: 0..2  spawn = A: 2 }
agent A { interface = i: undef; j: 0  Behavior = (i <- j ++ a[j] <-- j / 2); j <- j + [0..3]; Behavior }
";

fn system(text: &str) -> System {
    load(text, &Parameters::new()).system.unwrap()
}

fn generate(system: &System, text: &str, rules: Rules, goal: Goal<'_>) -> AgentProgram {
    program(system, text, rules, goal, None, &Budget::unlimited()).unwrap()
}

fn written<'a>(own: &'a AgentProgram) -> Program<'a> {
    let AgentProgram { structure, query, .. } = own;
    Program { model: "rumor.labs", structure, query, schedule: Schedule::Any }
}

#[test]
fn programs_of_agents_are_as_shown() {
    let system = system(RUMOR);
    let own = generate(&system, RUMOR, Rules::default(), Goal::Property(&system.properties[0]));
    let budget = Budget::unlimited();
    let own = written(&own);
    assert_snapshot!("agents-promela", promela(&own, &budget).unwrap());
    assert_snapshot!("agents-smv", smv(&own, &budget).unwrap());
    let verifier = Target::Verifier(Verifier::Esbmc);
    let options = Options { target: verifier, shape: Shape::Loop, liveness: Liveness::Termination };
    assert_snapshot!("agents-c", c(&own, options, &budget).unwrap());
    let clauses = Clauses { encoding: Encoding::OneHot, with_proof: false };
    assert_snapshot!("agents-chc", chc(&own, clauses, &budget).unwrap());
    assert_snapshot!(
        "agents-lnt",
        cadp::lnt(&system, RUMOR, "rumor.labs", Rules::default(), &budget).unwrap()
    );
    let mcl = cadp::mcl(&system, "rumor.labs", &system.properties[0], Rules::default()).unwrap();
    assert_snapshot!("agents-mcl", mcl);
}

const STANDALONE: Options =
    Options { target: Target::Standalone, shape: Shape::Loop, liveness: Liveness::Termination };

/// Replays the run that a program prints, including its end, in the reference semantics. Returns its length.
fn replay(what: &str, system: &System, rules: Rules, own: &AgentProgram, printed: &str) -> usize {
    let mut shown = printed.lines().filter_map(|line| line.strip_prefix("   ")).map(|line| {
        let values = line.split(", ").map(|value| value.split_once(" = ").unwrap().1.parse().unwrap());
        own.store(system, &State { values: values.collect(), ..State::default() })
    });
    // A program without variables prints no values.
    let plain = || own.store(system, &State::default());
    let initial = shown.next().unwrap_or_else(plain).cells;
    assert!(initial.iter().zip_eq(&system.initial).all(|(value, allowed)| allowed.has(*value)), "{what}");
    for assumption in &system.assumptions {
        assert_eq!(holds_in(system, &assumption.formula, &initial, &rules), Ok(true), "{what}");
    }

    let mut stepper = Stepper::new(system, rules);
    let mut states = vec![stepper.initial(initial)];
    let mut length = 0;
    for (number, _) in printed.lines().filter_map(|line| line.split_once(". [")?.1.split_once(']')) {
        let (label, is_fault) = own.meaning(triple(number.parse().unwrap())).unwrap();
        let store = (!is_fault).then(|| shown.next().unwrap_or_else(plain));
        let mut outcomes = Vec::new();
        for state in &states {
            outcomes.extend(stepper.outcomes(state, label, &|next| {
                next.as_ref().ok().map(|next| &next.store) == store.as_ref()
            }));
        }
        assert!(!outcomes.is_empty(), "{what}: no run\n{printed}");
        if is_fault {
            return length;
        }
        states = outcomes.into_iter().flatten().unique().collect();
        length += 1;
    }

    if printed.contains("stuck after") || printed.contains("terminated after") {
        assert!(states.iter().any(|state| stepper.successors(state).is_empty()), "{what}: no end\n{printed}");
    }
    length
}

/// Compiles all programs with strict gcc options, and runs them with tcc, which is faster.
#[test]
#[ignore = "runs gcc and tcc"]
fn c_programs_follow_the_reference_semantics() {
    let folder = Scratch::new();
    let mut files = Vec::new();
    let mut steps = 0;
    let mut check = |what: &str, system: &System, rules: Rules| {
        let generate = program(system, "", rules, Goal::Fault, None, &Budget::unlimited());
        let Ok(own) = generate else { return };
        let text = c(&written(&own), STANDALONE, &Budget::unlimited()).unwrap();
        let file = format!("program{}.c", files.len());
        std::fs::write(folder.path().join(&file), text).unwrap();
        // With `is_sync`, messages are part of the steps, so the output alone cannot be replayed.
        if !rules.is_sync {
            for seed in 1..4 {
                let mut tcc = tool("tcc");
                let call = tcc.current_dir(folder.path()).args(["-run", &file, &seed.to_string(), "40"]);
                steps += replay(what, system, rules, &own, &output(call));
            }
        }
        files.push(file);
    };
    check("faulty", &system(FAULTY), Rules::default());
    for models in folders() {
        each_run(models, |what, system, run| {
            // Very large programs compile slowly and add no coverage.
            if stores(run) < 3_000 && is_sampled(what, 16) {
                let rules = rules(run)[0];
                check(what, system, rules);
                // Round-robin programs have additional conditions.
                check(what, system, Rules { schedule: Turns::RoundRobin, ..rules });
            }
        });
    }
    assert!(files.len() > 5 && steps > 100, "{} {steps}", files.len());
    let strict = ["-std=c11", "-Wall", "-Wextra", "-Wpedantic", "-Wconversion", "-Werror", "-S"];
    for some in files.chunks(20) {
        assert_eq!(output(tool("gcc").current_dir(folder.path()).args(strict).args(some)), "");
    }
}

/// Splits a text for CADP into tokens, without comments.
fn words(text: &str) -> Vec<String> {
    let text: String =
        text.lines().filter(|line| !line.trim_start().starts_with("--")).collect::<Vec<_>>().join("\n");
    let text = text.split("(*").map(|part| part.split_once("*)").map_or(part, |(_, rest)| rest));
    let mut words = Vec::new();
    let mut word = String::new();
    for letter in text.collect::<String>().chars() {
        if letter.is_alphanumeric() || letter == '_' {
            word.push(letter);
            continue;
        }
        if !word.is_empty() {
            words.push(std::mem::take(&mut word));
        }
        if !letter.is_whitespace() {
            words.push(letter.to_string());
        }
    }
    words.push(word);
    words
}

/// Checks that the blocks of an LNT module are balanced. Returns, for each branch of `MAIN`, its number of
/// signals and whether `DONE` or `FAULT` follows them.
fn read_lnt(text: &str) -> Vec<(usize, bool)> {
    let words = words(text);
    let mut open: Vec<&str> = Vec::new();
    let mut branches: Vec<(usize, bool)> = Vec::new();
    let mut at = 0;
    while at < words.len() {
        let word = words[at].as_str();
        let is_end = at > 0 && words[at - 1] == "end";
        match word {
            "end" => {
                let opened = open.pop().expect("`end` too many");
                assert_eq!(words[at + 1], opened, "the block is closed");
            }
            "module" | "type" | "function" | "channel" | "process" | "var" | "loop" | "select" if !is_end => {
                open.push(word);
            }
            // `only if … then` is a branch of its own.
            "if" if !is_end => {
                open.push("if");
                if at > 0 && words[at - 1] == "only" && open.contains(&"select") {
                    branches.push((0, false));
                }
            }
            "ASSIGN" if open.contains(&"select") => {
                let branch = branches.last_mut().unwrap();
                assert!(!branch.1, "a signal behind DONE");
                assert_eq!(words[at + 1..at + 3], ["(", "!"]);
                branch.0 += 1;
            }
            "DONE" | "FAULT" if open.contains(&"select") => branches.last_mut().unwrap().1 = true,
            _ => {}
        }
        at += 1;
    }
    assert_eq!(open, Vec::<&str>::new());
    branches
}

/// Checks that an MCL formula has balanced brackets, and that each name refers to an earlier fixpoint with
/// the right arity. Returns the fixpoints in order, with their depths.
fn read_mcl(text: &str) -> Vec<(String, String, usize)> {
    let words = words(text);
    let mut fixpoints: Vec<(String, String, usize)> = Vec::new();
    let mut arities: Vec<(String, usize)> = Vec::new();
    let mut open: Vec<&str> = Vec::new();

    let count = |from: usize| {
        if words[from] != "(" {
            return 0;
        }
        let mut depth = 0;
        let mut commas = 0;
        for word in &words[from..] {
            match word.as_str() {
                "(" => depth += 1,
                ")" => depth -= 1,
                "," if depth == 1 => commas += 1,
                _ => {}
            }
            if depth == 0 {
                break;
            }
        }
        commas + 1
    };

    for (at, word) in words.iter().enumerate() {
        match word.as_str() {
            "(" => open.push(")"),
            "[" => open.push("]"),
            "{" => open.push("}"),
            ")" | "]" | "}" => assert_eq!(open.pop(), Some(word.as_str())),
            "nu" | "mu" => {
                let name = words[at + 1].clone();
                arities.push((name.clone(), count(at + 2)));
                fixpoints.push((word.clone(), name, arities.len()));
            }
            "Inv" | "R" | "F" if !matches!(words[at - 1].as_str(), "nu" | "mu") => {
                let arity = arities.iter().rev().find(|(name, _)| name == word).unwrap().1;
                assert!(arity == 0 || count(at + 1) == arity, "{word} with other values");
            }
            _ => {}
        }
    }

    assert_eq!(open, Vec::<&str>::new());
    fixpoints
}

#[test]
fn output_for_cadp_is_well_formed() {
    let mut modules = 0;
    let mut formulas = 0;
    for models in folders() {
        each_run(models, |what, system, run| {
            let rules = rules(run)[0];
            // Very large modules are slow to generate in a debug build and add no coverage.
            let is_small = stores(run) < 3_000;
            if is_small && let Ok(text) = cadp::lnt(system, "", what, rules, &Budget::unlimited()) {
                assert!(text.contains("-- not tested with CADP"), "{what}");
                let branches = read_lnt(&text);
                assert!(branches.iter().all(|(_, is_done)| *is_done), "{what}: {branches:?}");
                modules += 1;
            }
            for property in &system.properties {
                let Ok(text) = cadp::mcl(system, what, property, rules) else { continue };
                let found = read_mcl(&text);
                let shape: Vec<(&str, &str)> =
                    found.iter().map(|(sign, name, _)| (sign.as_str(), name.as_str())).collect();
                use paramcheck_labs::syntax::model::Modality;
                let expected: &[(&str, &str)] = match property.modality {
                    Modality::Always => &[("nu", "Inv")],
                    Modality::Eventually { .. } => &[("mu", "F")],
                    Modality::Fairly | Modality::FairlyInfinite => &[("nu", "Inv"), ("mu", "R")],
                    Modality::Scope { .. } | Modality::Ltl(_) => panic!("{what}: these are rejected"),
                };
                assert_eq!(shape, expected, "{what}: {text}");
                formulas += 1;
            }
        });
    }
    assert!(modules > 40 && formulas > 40, "{modules} {formulas}");
}

/// Without a pragma, CADP's integers have 8 bits.
#[test]
fn lnt_integers_are_wide_enough() {
    let pragmas = |interface: &str, behavior: &str| {
        let text =
            format!("system {{ spawn = A: 1 }} agent A {{ interface = {interface} Behavior = {behavior} }}");
        let module = cadp::lnt(&system(&text), "", "", Rules::default(), &Budget::unlimited()).unwrap();
        module.lines().filter(|line| line.starts_with('!')).join(", ")
    };
    assert_eq!(pragmas("x: [-128, 127]", "x <- 0"), "");
    assert_eq!(pragmas("x: [0, 128]", "x <- 0"), "!int_bits 9");
    assert_eq!(pragmas("x: [-129, 0]", "x <- 0"), "!int_bits 9");
    assert_eq!(pragmas("x: [0, 100]", "x <- (x * x) % 3"), "!int_bits 15");
    assert_eq!(pragmas("x: undef", "x <- 0"), "!int_bits 17");
    assert!(pragmas("x[300]: [0, 1]", "x[0] <- 0").ends_with("!nat_bits 9"));
}
