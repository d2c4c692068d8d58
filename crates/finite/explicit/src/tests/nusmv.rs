//! Differential tests against NuSMV. The graph of all runs is encoded as one variable that ranges over its
//! nodes. Under weak fairness, each unit is a `JUSTICE` constraint.

#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_temporal::formula::{Atom, Binary, Formula, Modality, Unary};
use paramcheck_temporal::letter::holds;
use paramcheck_test_support::models::formulas::{ATOMS, formula};
use paramcheck_test_support::process::Watched;
use paramcheck_test_support::scale::seeds;

use super::explicit::{Graph, Node};
use super::tiny::Tiny;
use crate::labeled::Strength;
use crate::ltl::ltl;
use crate::result::{Limits, SearchResult};

/// The number of formulas per system.
const FORMULAS: usize = 8;

fn program() -> PathBuf {
    let own = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../target/tools");
    let paths = std::env::var_os("PATH").unwrap_or_default();
    let mut folders = std::iter::once(own).chain(std::env::split_paths(&paths));
    let found = folders.find_map(|folder| Some(folder.join("NuSMV")).filter(|path| path.is_file()));
    found.expect("this test runs NuSMV, which is not installed: see tests/tools/install")
}

fn nodes(graph: &Graph, is_one: impl Fn(&Node) -> bool) -> String {
    let found = graph.nodes.iter().enumerate().filter(|(_, node)| is_one(node));
    found.fold("FALSE".to_owned(), |text, (number, _)| text + &format!(" | s = {number}"))
}

fn spelled(formula: &Formula<Atom>) -> String {
    let list = |parts: &[Formula<Atom>], sign: &str| {
        let parts: Vec<String> = parts.iter().map(spelled).collect();
        format!("({})", parts.join(sign))
    };
    match formula {
        Formula::True => "TRUE".to_owned(),
        Formula::False => "FALSE".to_owned(),
        Formula::Atom(atom) => format!("p{}", atom.0),
        Formula::Not(inner) => format!("!{}", spelled(inner)),
        Formula::And(parts) => list(parts, " & "),
        Formula::Or(parts) => list(parts, " | "),
        Formula::Implies(left, right) => format!("({} -> {})", spelled(left), spelled(right)),
        Formula::Iff(left, right) => format!("({} <-> {})", spelled(left), spelled(right)),
        Formula::Unary(operator, inner) => {
            let operator = match operator {
                Unary::Next => "X",
                Unary::Finally => "F",
                Unary::Globally => "G",
            };
            format!("({operator} {})", spelled(inner))
        }
        Formula::Binary(operator, left, right) => {
            let left = spelled(left);
            let right = spelled(right);
            match operator {
                Binary::Until => format!("({left} U {right})"),
                Binary::Release => format!("({left} V {right})"),
                Binary::WeakUntil => format!("(({left} U {right}) | G {left})"),
            }
        }
        Formula::Observation(Modality::Diamond, observation, inner) => {
            format!("(p{} & X {})", observation.0, spelled(inner))
        }
        Formula::Observation(Modality::Box, observation, inner) => {
            format!("(p{} -> X {})", observation.0, spelled(inner))
        }
    }
}

fn model(graph: &Graph, units: usize, formulas: &[Formula<Atom>]) -> String {
    let mut text = format!("MODULE main\nVAR s : 0..{};\n", graph.nodes.len().max(2) - 1);
    let initial = graph.initial.iter().map(|node| format!("s = {node}"));
    let _ = writeln!(text, "INIT {};", initial.collect::<Vec<_>>().join(" | "));
    for (number, node) in graph.nodes.iter().enumerate() {
        let next: Vec<String> = node.next.iter().map(|next| format!("next(s) = {next}")).collect();
        let _ = writeln!(text, "TRANS s = {number} -> ({});", next.join(" | "));
    }
    for atom in 0..ATOMS.len() as u32 {
        let _ = writeln!(text, "DEFINE p{atom} := {};", nodes(graph, |node| holds(&node.letter, Atom(atom))));
    }
    for unit in 0..units {
        let is_due = |node: &Node| node.acts >> unit & 1 == 1 || node.able >> unit & 1 == 0;
        let _ = writeln!(text, "JUSTICE {};", nodes(graph, is_due));
    }
    for (number, formula) in formulas.iter().enumerate() {
        let _ = writeln!(text, "LTLSPEC NAME f{number} := {};", spelled(formula));
    }
    text
}

#[test]
#[ignore = "runs NuSMV"]
fn engine_and_nusmv_agree() {
    let folder = std::env::temp_dir().join(format!("paramcheck-temporal-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    let mut violated = 0;
    let mut count = 0;
    for seed in seeds(20, 60) {
        let mut random = Random::new(seed);
        let fairness = if random.below(2) == 0 { Strength::Unfair } else { Strength::Weak };
        let system = Tiny::random(&mut random, 6, &[fairness]);
        let units = if fairness == Strength::Unfair { 0 } else { system.strengths.len() };
        let graph = Graph::new(&system);
        let formulas: Vec<Formula<Atom>> = (0..FORMULAS).map(|_| formula(&mut random, 4)).collect();
        let text = model(&graph, units, &formulas);
        let file = folder.join("graph.smv");
        std::fs::write(&file, &text).unwrap();
        // Check the formulas one by one, by name: NuSMV would otherwise report them in its own order.
        let queries: String = (0..FORMULAS).map(|number| format!("check_ltlspec -P f{number}\n")).collect();
        let commands = format!("read_model -i {}\ngo\n{queries}quit\n", file.display());
        let script = folder.join("commands");
        std::fs::write(&script, commands).unwrap();
        let mut command = Command::new(program());
        let output =
            command.args(["-dcx", "-source"]).arg(&script).stdin(Stdio::null()).output_watched().unwrap();
        let report = String::from_utf8_lossy(&output.stdout).into_owned();
        let results = report.lines().filter(|line| line.starts_with("-- specification"));
        let results: Vec<bool> = results.map(|line| line.ends_with("is true")).collect();
        assert_eq!(results.len(), FORMULAS, "seed {seed}: {report}{text}");
        for (formula, expected) in formulas.iter().zip(results) {
            let result = ltl(&system, formula, &Limits::new(&Budget::unlimited())).result;
            assert_eq!(result == SearchResult::Holds, expected, "seed {seed}: {}\n{text}", spelled(formula));
            violated += usize::from(!expected);
            count += 1;
        }
    }
    std::fs::remove_dir_all(&folder).unwrap();
    assert!(violated * 10 > count && violated * 10 < count * 9 && count > 0, "{violated} of {count}");
}
