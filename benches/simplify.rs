//! The cost of simplification and its benefit for MONA: `cargo bench --features mona --bench simplify`.
//!
//! Each formula is decided three times: unchanged, with the default simplification (none if it is not
//! expected to pay off), and fully simplified. Because the machine may be shared, times are the fastest of
//! several interleaved runs. The sizes of the automata are deterministic.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

use std::fs;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use paramcheck_base::limits::Budget;
use paramcheck_bench::{families, measure};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_translation::product::load;
use paramcheck_rewriting_wsks::encoding::Encoder;
use paramcheck_rewriting_wsks::formula::{FormulaId, Store};
use paramcheck_rewriting_wsks::mona::{Means, Query, Worker, decide};
use paramcheck_rewriting_wsks::normalize::normalize;
use paramcheck_rewriting_wsks::query::query;
use paramcheck_rewriting_wsks::simplify::rules::Rule;
use paramcheck_rewriting_wsks::simplify::{Effort, pays, simplify};

#[allow(dead_code, reason = "tests use the rest of it")]
#[path = "../crates/rewriting/check/tests/suite/support/flow.rs"]
mod flow;

use flow::Flow;

const RUNS: usize = 7;
/// Runs longer than this are not repeated.
const SHORT: Duration = Duration::from_secs(1);

/// A formula to be decided.
struct Task {
    name: String,
    store: Store,
    formula: FormulaId,
    kappa: u8,
}

/// The cost of deciding a formula.
#[derive(Clone, Copy)]
struct Measured {
    simplification: Duration,
    mona: Duration,
    /// The size of the largest automaton.
    states: u32,
    nodes: u32,
    /// The total over all automata.
    all_nodes: u64,
    steps: usize,
}

fn cases(folder: &str) -> PathBuf {
    measure::root().join(folder)
}

fn system(text: &str) -> System {
    load(text).system.expect("the model is valid")
}

fn task(name: String, system: &System, error: &str, kinds: &[InvariantKind]) -> Task {
    let error = system.error_named(error).expect("the model has the error");
    let query = query(system, &error.formula, kinds).expect("a formula");
    Task { name, store: query.store, formula: query.formula, kappa: query.kappa }
}

fn table1(kinds: &[InvariantKind]) -> Vec<Task> {
    let folder = cases("tests/cases/rewriting/table1");
    let expected = measure::expected(&folder);
    let mut tasks = Vec::new();
    for (model, errors) in &expected {
        let system = system(&fs::read_to_string(folder.join(model)).expect("a model"));
        for error in errors {
            let name = format!("{} {error}", model.trim_end_matches(".rws"));
            tasks.push(task(name, &system, error, kinds));
        }
    }
    tasks
}

fn growth(kinds: &[InvariantKind]) -> Vec<Task> {
    let texts = [
        ("16 states", families::ring_with_states(16), "deadlock"),
        ("32 states", families::ring_with_states(32), "exclusion"),
        ("4 parameters", families::symmetric_group_with_locks(4), "deadlock"),
        ("5 parameters", families::symmetric_group_with_locks(5), "deadlock"),
        ("6 parameters", families::symmetric_group_with_locks(6), "critical"),
        ("16 rules", families::ring_with_rules(16), "deadlock"),
        ("32 rules", families::ring_with_rules(32), "exclusion"),
    ];
    texts.map(|(name, text, error)| task(format!("{name} {error}"), &system(&text), error, kinds)).into()
}

/// The paper's own formulas, about rewriting trees.
fn paper() -> Vec<Task> {
    let mut tasks = Vec::new();
    for model in ["token-ring", "star", "tree-back-root"] {
        let text = fs::read_to_string(cases("tests/cases/rewriting/table1").join(format!("{model}.rws")));
        let system = system(&text.expect("a model"));
        let normalized = normalize(&system);
        for what in ["trap", "mutex", "deadlock"] {
            let mut encoder = Encoder::new(&normalized).expect("a formula");
            let theta = encoder.theta.clone();
            let formula = match what {
                "trap" => Flow::new(&mut encoder).trap(&theta),
                "mutex" => Flow::new(&mut encoder).mutex(&theta),
                _ => Flow::new(&mut encoder).deadlock(),
            };
            let parts = [encoder.rtree(), encoder.inst(&theta), encoder.mark(), formula.expect("a formula")];
            let formula = encoder.store.and(parts);
            let store = encoder.store;
            let kappa = encoder.kappa;
            tasks.push(Task { name: format!("{model} {what}"), store, formula, kappa });
        }
    }
    tasks
}

/// Error conditions as a user might write them. A and B stand for states, and T for a type.
const WRITTEN: [&str; 12] = [
    "ex1 x, y, z: x in A & y in A & z in A & x != y & y != z & x != z",
    "!(all1 x: !(x in A & all1 y: !(y in B)))",
    "ex1 x, y: x = y & x in A & y in T & all1 z: z in A => z = x",
    "ex2 G: G = A & ex1 x: x in G & all1 y: y in G => y = x",
    "ex1 x, y: x in A & y in B | x in B & y in A | x in B & y in B & x != y",
    "ex2 G: G sub A & (ex1 x: x in G & (all1 y: y in G => y = x) | (ex1 y: y in B & all1 z: z in G <=> z = y))",
    "ex2 G, H: G sub A & H sub B & (ex1 x: x in G) & (ex1 y: y in H) & ex1 z: z in A & !(z in G)",
    "ex1 x: x in A & (x in A | x in B) & (x in B | !(x in A) | x in T)",
    "(ex1 x: x in A) & (ex1 y: y in B & y in T) | (ex1 x: x in A) & (ex1 y: y in B & !(y in T))",
    "ex2 G: (all1 x: !(x in G) <=> !(x in A)) & all1 x: x in G => x in T",
    "all1 x: ex1 y: all1 z: y in A & !(y in B)",
    "all2 G: (all1 x: x in G => x in A) & (ex1 x: x in G) => ex1 x: x in G & x in T",
];

/// The written errors alone, without invariants.
fn written() -> Vec<Task> {
    let mut tasks = Vec::new();
    let names = [
        ("token-ring", ["busy", "hbusy", "Node"]),
        ("star-ring", ["crit", "hcrit", "Node"]),
        ("tree-linked-leaves", ["c", "tc", "Leaf"]),
    ];
    for (model, [a, b, t]) in names {
        let text = fs::read_to_string(cases("tests/cases/rewriting/table1").join(format!("{model}.rws")));
        let text = text.expect("a model");
        for (number, formula) in WRITTEN.iter().enumerate() {
            let words = formula.split(' ').map(|word| word.replace('A', a).replace('B', b).replace('T', t));
            let formula = words.collect::<Vec<_>>().join(" ");
            let system = system(&format!("{text}\nerror asked = wsks {{ {formula} }};\n"));
            tasks.push(task(format!("{model} {}", number + 1), &system, "asked", &[]));
        }
    }
    tasks
}

/// Decides a formula with each effort, in interleaved runs.
fn measure(task: &Task, efforts: &[Option<Effort>], runs: usize) -> Vec<Measured> {
    let means =
        Means { worker: Worker { program: measure::program() }, budget: Budget::unlimited(), memory: None };
    let mut all: Vec<Option<Measured>> = vec![None; efforts.len()];
    for _ in 0..runs {
        for (effort, best) in efforts.iter().zip(&mut all) {
            if best.is_some_and(|best| best.mona > SHORT) {
                continue;
            }
            let mut store = task.store.clone();
            let begin = Instant::now();
            let formula = match effort {
                Some(effort) => simplify(&mut store, task.formula, effort).formula,
                None => task.formula,
            };
            let simplification = begin.elapsed();
            let begin = Instant::now();
            let query = Query { store: &store, formula, successors: task.kappa };
            let decision = decide(&query, &means).expect("a result");
            let mona = begin.elapsed();
            let built = &decision.built;
            let before = best.unwrap_or(Measured {
                simplification,
                mona,
                states: built.iter().map(|built| built.states).max().unwrap_or(0),
                nodes: built.iter().map(|built| built.nodes).max().unwrap_or(0),
                all_nodes: built.iter().map(|built| u64::from(built.nodes)).sum(),
                steps: built.len(),
            });
            *best = Some(Measured {
                simplification: before.simplification.min(simplification),
                mona: before.mona.min(mona),
                ..before
            });
        }
    }
    all.into_iter().flatten().collect()
}

fn most() -> Effort {
    Effort { least: 0, ..Effort::default() }
}

fn ratios(name: &str, pairs: impl Iterator<Item = (f64, f64)>) {
    let mut ratios: Vec<f64> = pairs.map(|(before, after)| after / before).collect();
    ratios.sort_by(f64::total_cmp);
    if let (Some(least), Some(most)) = (ratios.first(), ratios.last()) {
        let median = ratios[ratios.len() / 2];
        println!("  {name}: median {median:.2}, min {least:.2}, max {most:.2}");
    }
}

fn millis(time: Duration) -> f64 {
    time.as_secs_f64() * 1e3
}

/// Prints one row for each formula: unchanged, with default simplification, and fully simplified.
fn rows(title: &str, tasks: &[Task]) {
    println!("\n{title}\n");
    println!(
        "| formula | ms | states | nodes | usual ms | with MONA ms | states | nodes | all ms | with MONA ms | states | nodes |"
    );
    println!("| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
    let mut all: Vec<Vec<Measured>> = Vec::new();
    for task in tasks {
        let usual = pays(&task.store, task.formula, task.kappa).then(Effort::default);
        let measured = measure(task, &[None, usual, Some(most())], RUNS);
        let mut row = format!("| {} |", task.name);
        for (number, m) in measured.iter().enumerate() {
            if number > 0 {
                row += &format!(" {:.1} |", millis(m.simplification));
            }
            row += &format!(" {:.1} | {} | {} |", millis(m.simplification + m.mona), m.states, m.nodes);
        }
        println!("{row}");
        all.push(measured);
    }
    for (number, name) in [(1, "as usual"), (2, "everything")] {
        println!("\n{name}:");
        type Value = fn(&Measured) -> f64;
        let values: [(&str, Value); 5] = [
            ("MONA's time", |m| millis(m.mona)),
            ("with simplification", |m| millis(m.mona + m.simplification)),
            ("nodes of the largest automaton", |m| f64::from(m.nodes)),
            ("nodes of all automata", |m| m.all_nodes as f64),
            ("automata", |m| m.steps as f64),
        ];
        for (what, value) in values {
            ratios(what, all.iter().map(|m| (value(&m[0]), value(&m[number]))));
        }
    }
}

/// Measures the effect of omitting each rule: the nodes of all automata, relative to no simplification.
fn rules(title: &str, tasks: &[Task]) {
    println!("\n{title}, everything simplified but without one rule: nodes of all automata");
    let mut efforts = vec![None, Some(Effort { rules: Rule::ALL.to_vec(), ..most() })];
    efforts.push(Some(Effort { rules: Vec::new(), ..most() }));
    for rule in Rule::ALL {
        let rules = Rule::ALL.into_iter().filter(|&other| other != rule).collect();
        efforts.push(Some(Effort { rules, ..most() }));
    }
    let all: Vec<Vec<Measured>> = tasks.iter().map(|task| measure(task, &efforts, 1)).collect();
    let names = ["all rules".to_owned(), "no rule, only the order of conjuncts".to_owned()];
    let names = names.into_iter().chain(Rule::ALL.map(|rule| format!("without {rule:?}")));
    for (number, name) in names.enumerate() {
        let nodes = |m: &Measured| m.all_nodes as f64;
        let sum = |at: usize| all.iter().map(|m| nodes(&m[at])).sum::<f64>();
        println!("  {name}: {:.3} of those without simplification", sum(number + 1) / sum(0));
        ratios(&name, all.iter().map(|m| (nodes(&m[0]), nodes(&m[number + 1]))));
    }
}

fn main() {
    let pair = [InvariantKind::TRAP, InvariantKind::MUTEX];
    let table = table1(&pair);
    rows("Table 1 by traps and mutexes", &table);
    rows("Table 1 by all kinds", &table1(&InvariantKind::all_up_to(2)));
    rows("Growing systems", &growth(&pair));
    rows("The paper's own formulas", &paper());
    let written = written();
    rows("Written errors", &written);
    rules("Table 1", &table);
    rules("Written errors", &written);
}
