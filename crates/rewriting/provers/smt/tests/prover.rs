//! Calls the prover directly: a protocol and its invariants go in, and an outcome for each comes out.
#![cfg(test)]

use std::cell::Cell;
use std::io::Write;
use std::process::{Command, Stdio};

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_architecture::Table;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_smt::{Export, Moment, Outcome, Property, Solver, SolverFailure};
use paramcheck_test_support::process::Watched;

const STOCK: &str = "
    component Shop { var stock, sold: 0..9 = 0; }
    system many Shop;
    var made: 0..9 = 0;
    action make(s: Shop) when made < 9 & s.stock < 9 { made += 1; s.stock += 1; }
    action sell(s: Shop) when s.stock > 0 & s.sold < 9 { s.stock -= 1; s.sold += 1; }
";
const BOUNDED: &str = "invariant bounded = sum(s in Shop: s.sold) <= made;";
const CONSERVED: &str = "invariant conserved = sum(s in Shop: s.sold) + sum(s in Shop: s.stock) == made;";

/// A solver whose output is a function of the script.
struct Replies {
    reply: fn(&str) -> String,
    allowance: Cell<u64>,
}

impl Solver for Replies {
    fn run(&self, script: &str) -> Result<String, SolverFailure> {
        Ok((self.reply)(script))
    }

    fn allowance(&self) -> &Cell<u64> {
        &self.allowance
    }
}

fn z3(script: &str) -> String {
    let mut child =
        Command::new("z3").arg("-in").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn_watched().unwrap();
    let mut input = child.stdin.take().unwrap();
    std::thread::scope(|scope| {
        scope.spawn(move || input.write_all(script.as_bytes()).unwrap());
        String::from_utf8(child.wait_with_output().unwrap().stdout).unwrap()
    })
}

fn with_export<T>(invariants: &[&str], task: impl FnOnce(Export<'_>) -> T) -> T {
    let loaded = load(&format!("{STOCK}{}", invariants.concat()));
    let protocol = loaded.protocol.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let properties = protocol.properties.iter().map(|invariant| Property {
        name: &invariant.name,
        goal: SafetyGoal::Condition(&invariant.error),
        ideal: Some(&invariant.error),
        is_proved: false,
    });
    task(Export::new(&protocol, &Table::default(), &properties.collect_vec(), &Budget::unlimited()).unwrap())
}

/// Returns the outcome for the first of `invariants`.
fn prove(invariants: &[&str], reply: fn(&str) -> String) -> Result<Outcome, SolverFailure> {
    let solver = Replies { reply, allowance: Cell::new(100_000_000) };
    with_export(invariants, |mut export| Ok(export.prove(&[0], &solver)?.remove(0)))
}

#[test]
fn the_export_agrees_with_the_reference_semantics() {
    let steps = with_export(&[BOUNDED, CONSERVED], |mut export| export.validate(10));
    assert!(steps.is_ok_and(|steps| steps >= 10));
}

#[test]
fn incomplete_or_unexpected_output_proves_nothing() {
    let replies: [fn(&str) -> String; 3] = [
        |_| String::new(),
        |_| "unsat\n".repeat(1_000),
        |script| format!("(error \"line 1\")\n{}", "unsat\n".repeat(script.matches("(check-sat").count())),
    ];
    for reply in replies {
        let outcome = prove(&[CONSERVED], reply);
        assert!(matches!(outcome, Err(SolverFailure::Failed(_))), "{outcome:?}");
    }
}

#[test]
#[ignore = "runs Z3"]
fn a_proof_names_the_lemmas_that_it_assumes() {
    let outcome = prove(&[BOUNDED, CONSERVED], z3);
    assert!(matches!(&outcome, Ok(Outcome::Proved(premises)) if premises.properties == [1]), "{outcome:?}");
}

#[test]
#[ignore = "runs Z3"]
fn a_missing_lemma_gives_a_counterexample_to_induction() {
    let Ok(Outcome::Open(gap)) = prove(&[BOUNDED], z3) else { panic!("the invariant is not inductive") };
    assert!(matches!(gap.moment, Moment::Step(_)));
    assert!(gap.counterexample.is_some());
}
