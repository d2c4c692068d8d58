//! The tables of attempts, printed.

use std::cell::RefCell;
use std::rc::Rc;

use insta::assert_snapshot;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeMarking};

use super::*;
use crate::outcome::BoundedExplorer;

/// The table, one attempt per line.
fn print(table: &[Attempt]) -> String {
    let lines = table.iter().map(|attempt| match attempt {
        Attempt::NoInvariant => "prove without any invariant".to_owned(),
        Attempt::Prove { kinds, effort } => format!("prove with {}", query(kinds, *effort)),
    });
    lines.collect::<Vec<_>>().join("\n")
}

fn query(kinds: &[InvariantKind], effort: u64) -> String {
    let kinds: Vec<String> = kinds.iter().map(InvariantKind::to_string).collect();
    let effort = match effort {
        u64::MAX => "any effort".to_owned(),
        joins => format!("{joins} joins"),
    };
    format!("{}; {effort}", kinds.join(", "))
}

#[test]
fn the_default_table() {
    assert_snapshot!(print(&InvariantChoice::default().attempts()), @r"
    prove with trap; 100000 joins
    prove with mutex; 100000 joins
    prove with trap, mutex; 100000 joins
    prove with trap, mutex, siphon, at-most-one; 100000 joins
    prove with trap, mutex, siphon, at-most-one, parity, at-least:2, exactly:2, at-most:2; 100000 joins
    prove with trap; 2000000 joins
    prove with mutex; 2000000 joins
    prove with trap, mutex; 2000000 joins
    prove with trap, mutex, siphon, at-most-one; 2000000 joins
    prove with trap, mutex, siphon, at-most-one, parity, at-least:2, exactly:2, at-most:2; 2000000 joins
    prove with trap; any effort
    prove with mutex; any effort
    prove with trap, mutex; any effort
    prove with trap, mutex, siphon, at-most-one; any effort
    prove with trap, mutex, siphon, at-most-one, parity, at-least:2, exactly:2, at-most:2; any effort
    prove with trap, mutex, siphon, at-most-one, parity, at-least:2, exactly:2, at-most:2, linear:4, modulo:3; 2000000 joins
    ");
}

#[test]
fn the_table_up_to_a_bound() {
    let default = InvariantChoice::default().attempts();
    let up_to_3 = InvariantChoice::up_to(3).attempts();
    assert_eq!(default.len(), up_to_3.len());
    let differ: Vec<Attempt> =
        up_to_3.into_iter().zip(default).filter(|(one, other)| one != other).map(|(one, _)| one).collect();
    assert_snapshot!(print(&differ), @r"
    prove with trap, mutex, siphon, at-most-one, parity, at-least:2, exactly:2, at-most:2, at-least:3, exactly:3, at-most:3; 100000 joins
    prove with trap, mutex, siphon, at-most-one, parity, at-least:2, exactly:2, at-most:2, at-least:3, exactly:3, at-most:3; 2000000 joins
    prove with trap, mutex, siphon, at-most-one, parity, at-least:2, exactly:2, at-most:2, at-least:3, exactly:3, at-most:3; any effort
    prove with trap, mutex, siphon, at-most-one, parity, at-least:2, exactly:2, at-most:2, at-least:3, exactly:3, at-most:3, linear:4, modulo:3; 2000000 joins
    ");
}

#[test]
fn the_table_of_chosen_kinds() {
    let only = InvariantChoice::only([InvariantKind::MUTEX, InvariantKind::TRAP]);
    assert_snapshot!(print(&only.attempts()), @r"
    prove with trap, mutex; 100000 joins
    prove with trap, mutex; 2000000 joins
    prove with trap, mutex; any effort
    ");
}

#[test]
fn the_tables_for_formulas() {
    assert_snapshot!(print(&InvariantChoice::default().attempts_by_formulas()), @r"
    prove without any invariant
    prove with trap; any effort
    prove with mutex; any effort
    prove with trap, mutex; any effort
    prove with trap, mutex, siphon, at-most-one; any effort
    prove with trap, mutex, siphon, at-most-one, parity, at-least:2, exactly:2, at-most:2; any effort
    ");
    let only = InvariantChoice::only([InvariantKind::TRAP]);
    assert_snapshot!(print(&only.attempts_by_formulas()), @r"
    prove without any invariant
    prove with trap; any effort
    ");
    assert!(InvariantChoice { stages: vec![], ..only }.attempts_by_formulas().is_empty());
}

/// A prover that returns the same result for every query and logs its calls. `Listener` is the matching
/// explorer, which finds nothing.
struct Script {
    expected: fn() -> QueryResult<()>,
    log: Rc<RefCell<Vec<String>>>,
}

struct Listener(Rc<RefCell<Vec<String>>>);

impl Prover for Script {
    type Proof = ();
    type Failure = ();

    fn prove(&mut self, kinds: &[InvariantKind], effort: u64) -> Result<QueryResult<()>, ()> {
        self.log.borrow_mut().push(query(kinds, effort));
        Ok((self.expected)())
    }
}

impl BoundedExplorer for Listener {
    fn confirms(&mut self, _: &RewritingTree, _: &TreeMarking, states: usize) -> bool {
        self.0.borrow_mut().push(format!("confirm: {states} states"));
        false
    }
}

/// Returns the log of the strategy's calls when every query has the result `expected`.
fn log(expected: fn() -> QueryResult<()>) -> String {
    let choice = InvariantChoice {
        stages: vec![vec![InvariantKind::TRAP], vec![InvariantKind::TRAP, InvariantKind::MUTEX]],
        ..InvariantChoice::default()
    };
    let log = Rc::new(RefCell::new(Vec::new()));
    let mut prover = Script { expected, log: Rc::clone(&log) };
    let result =
        run(&mut prover, &choice.attempts(), &mut Findings::default(), &mut Listener(Rc::clone(&log)));
    assert_eq!(result.map(|proved| proved.is_some()), Ok(matches!(expected(), QueryResult::Proved(()))));
    log.take().join("\n")
}

#[test]
fn the_first_proof_ends_the_run() {
    assert_snapshot!(log(|| QueryResult::Proved(())), @"trap; 100000 joins");
}

#[test]
fn potential_counterexamples_skip_retries() {
    let candidate = || {
        let tree = RewritingTree::new(vec![]);
        QueryResult::PotentialCounterexample(tree, TreeMarking::default())
    };
    assert_snapshot!(log(candidate), @r"
    trap; 100000 joins
    confirm: 5000 states
    trap, mutex; 100000 joins
    confirm: 5000 states
    trap, mutex, linear:4, modulo:3; 2000000 joins
    confirm: 5000 states
    ");
}

#[test]
fn every_stage_is_tried_before_effort_grows() {
    assert_snapshot!(log(|| QueryResult::Exhausted), @r"
    trap; 100000 joins
    trap, mutex; 100000 joins
    trap; 2000000 joins
    trap, mutex; 2000000 joins
    trap; any effort
    trap, mutex; any effort
    trap, mutex, linear:4, modulo:3; 2000000 joins
    ");
}
