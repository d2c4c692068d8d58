//! The export for Z3: its proofs, and its comparison with the reference semantics.

use std::cell::Cell;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_architecture::Table;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::signature;
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_protocol::model::{Expr, Protocol};
use paramcheck_rewriting_smt::{Export, Outcome, Property, Solver, SolverFailure};
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_test_support::{Context, random};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_test_support::tools::{Scratch, output, program};

use super::harness::{Case, Finding, Findings};

/// The real program, with its allowance.
struct Z3(Cell<u64>);

impl Solver for Z3 {
    fn run(&self, script: &str) -> Result<String, SolverFailure> {
        let folder = Scratch::new();
        let path = folder.path().join("queries.smt2");
        std::fs::write(&path, script).unwrap();

        // Nonlinear arithmetic can ignore the limit on work.
        let answers = output(program("z3").arg("-T:10").arg(path));
        let mut errors = answers.lines().filter(|line| line.contains("(error"));
        assert!(errors.all(|line| line.contains("model is not available")), "{answers}");
        Ok(answers)
    }

    fn allowance(&self) -> &Cell<u64> {
        &self.0
    }
}

/// Returns the declared properties, and then `fault` and the `deadlock` of the protocol.
fn properties<'a>(protocol: &'a Protocol, deadlock: &'a Expr) -> Vec<Property<'a>> {
    let mut properties = Vec::new();
    for declared in &protocol.properties {
        let ideal = declared.ideal.as_ref().or(Some(&declared.error));
        properties.push(Property {
            name: &declared.name,
            goal: SafetyGoal::Condition(&declared.error),
            ideal,
            is_proved: false,
        });
    }
    properties.push(Property { name: "fault", goal: SafetyGoal::Fault, ideal: None, is_proved: false });
    let ideal = protocol.value_sorts.ideal_deadlock.as_ref().or(Some(deadlock));
    properties.push(Property {
        name: "deadlock",
        goal: SafetyGoal::Condition(deadlock),
        ideal,
        is_proved: false,
    });
    properties
}

fn table(protocol: &Protocol) -> Table {
    let signature = signature(protocol, protocol.properties.iter().map(|property| &property.error));
    Table::new(protocol, &signature, &Budget::unlimited()).unwrap()
}

/// Gives all properties to Z3, also those that a search would refute at once.
pub(super) fn prove(case: &Case) -> Findings {
    let protocol = case.protocol();
    let deadlock = protocol.deadlock();
    let properties = properties(&protocol, &deadlock);
    let budget = Budget::unlimited();
    let wanted = (0..properties.len()).collect_vec();
    let outcomes = Export::new(&protocol, &table(&protocol), &properties, &budget)
        .unwrap()
        .prove(&wanted, &Z3(Cell::new(100_000)));

    let mut label = Some("models with a proved invariant");
    let mut findings = Findings::new();
    for (property, outcome) in properties.iter().zip(outcomes.into_iter().flatten()) {
        let finding = match outcome {
            Outcome::Proved(_) if property.name == "deadlock" => Finding::Proved(vec!["free of deadlock"]),
            Outcome::Proved(_) => {
                let label = label.take();
                Finding::Proved(if property.ideal.is_some() { Vec::from_iter(label) } else { Vec::new() })
            }
            Outcome::Open(_) | Outcome::Declined(_) => Finding::Open,
        };
        findings.insert(property.name.to_owned(), finding);
    }
    findings
}

/// Returns the number of steps in which the export of a model was evaluated.
fn validate(text: &str, length: usize) -> usize {
    let Some(protocol) = lower::load(text).protocol else { return 0 };
    let deadlock = protocol.deadlock();
    let properties = properties(&protocol, &deadlock);
    let budget = Budget::unlimited();
    let table = table(&protocol);
    Export::new(&protocol, &table, &properties, &budget)
        .map_or(0, |mut export| export.validate(length).unwrap())
}

#[test]
fn the_exports_of_the_examples_hold_in_real_states() {
    for name in ["bank", "credit", "lease", "safra"] {
        assert!(validate(&corpus::read(&format!("examples/variables/{name}.rws")).text, 8) >= 20, "{name}");
    }
}

/// The guards of these give sets of positions, which may be empty or have all components.
#[test]
fn the_borders_of_sets_hold_in_real_states() {
    for name in ["line", "buffer-ring-lemmas"] {
        let path = format!("tests/cases/rewriting/conservation/{name}.rws");
        assert!(validate(&corpus::read(&path).text, 30) > 0, "{name}");
    }
    let idle = "component N { var on: bool = false; } link next(x, y); system ring many N by next;
        action pass(s, t: N) when next(s, t) & s.on { t.on := true; } action wake(s: N) { s.on := !s.on; }";
    assert!(validate(idle, 30) > 0);
}

/// These have marked components, paths, two types on two links, and a deadlock with a least clock.
#[test]
fn the_facts_about_architectures_hold_in_real_states() {
    for name in
        ["depth-lemmas", "digests-lemmas", "multicast-lemmas", "pins", "roles", "credits-lemmas", "unison"]
    {
        let path = format!("tests/cases/rewriting/architectures/{name}.rws");
        assert!(validate(&corpus::read(&path).text, 30) >= 20, "{name}");
    }
}

/// These have two names for one component, negative values, and negative dividends.
#[test]
fn the_exports_of_the_edge_cases_hold_in_real_states() {
    for name in ["alias", "debts", "rounding"] {
        let path = format!("tests/cases/rewriting/arithmetic/{name}.rws");
        assert!(validate(&corpus::read(&path).text, 30) >= 20, "{name}");
    }
}

#[test]
fn the_exports_of_random_models_hold_in_real_states() {
    let generators: [fn(u64) -> String; 8] = [
        random::credits::text,
        random::arithmetic::text,
        random::unbounded::small_text,
        random::optional::small_text,
        random::links::text,
        random::neighbors::text,
        random::idioms::text,
        |seed| random::protocol::text(seed, Fragment::Progress),
    ];
    for (position, generate) in generators.into_iter().enumerate() {
        let mut steps = 0;
        for seed in seeds(15, 100) {
            let text = generate(seed);
            let _context = Context(seed, &text);
            steps += validate(&text, 6);
        }
        assert_enough!(steps >= 20, "generator {position}: {steps}");
    }
}
