use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_program::program::Program;
use paramcheck_program::query::Query;
use paramcheck_program::triple::TripleId;
use paramcheck_reference::Schedule;

use super::{ATTEMPTS, Z3};
use crate::backend::esbmc::tests::{query, round};
use crate::backend::{Backend, BackendResult, Counterexample, Next, Output, Unknown};

fn result(query: &Query, stdout: &str) -> Next {
    result_with_code(query, stdout, 0)
}

fn result_with_code(query: &Query, stdout: &str, code: i32) -> Next {
    let structure = round();
    let program = Program { model: "round", structure: &structure, query, schedule: Schedule::Any };
    let Next::Run(job) = Z3.next(&program, &[], &Budget::unlimited()) else { panic!() };
    assert_eq!(job.arguments.last().unwrap(), "program.smt2");
    let output = Output { code: Some(code), stdout: stdout.to_owned(), ..Output::default() };
    Z3.next(&program, &[output], &Budget::unlimited())
}

/// Output of Z3 4.8.12, in its original order.
const REFUTATION: &str = "unsat
((set-logic HORN)
(declare-fun query!0 (Int) Bool)
(proof
(let (($x921 (query!0 false false true)))
 (let (($x109 (reach false false true)))
 (let (($x112 (forall ((A Bool) (B Bool) (C Bool) (D Bool) (E Bool) (F Bool) )(let (($x33 (reach A B C)))
 (=> $x33 (reach D E F)))) ))
 (let ((@x946 ((_ hyper-res 0 0 0 1) (asserted $x112) ((_ hyper-res 0 0 0 1) (asserted $x112) ((_ hyper-res 0 0) (asserted (reach true false false)) (reach true false false)) (reach false true false)) $x109)))
 (mp ((_ hyper-res 0 0 0 1) (asserted $x120) @x946 $x921) (asserted (=> $x921 false)) false))))))
";

#[test]
fn refutations_are_read() {
    let steps = [0, 1].map(TripleId::new).to_vec();
    let expected =
        BackendResult::Violated(Some(Counterexample { initial: Some(Vec::new()), steps, loop_start: None }));
    assert_eq!(result(&query(true, 2), REFUTATION), Next::Done(expected));
    // The search also recovers a lasso.
    let states =
        "unsat\n(reach 1 false 0) (reach 0 false 0) (reach 2 true 1) (reach 0 true 1) (reach 1 true 1)";
    let steps = [0, 1, 2].map(TripleId::new).to_vec();
    let expected = BackendResult::Violated(Some(Counterexample {
        initial: Some(Vec::new()),
        steps,
        loop_start: Some(0),
    }));
    assert_eq!(result(&query(false, 2), states), Next::Done(expected));
    // Without the states there are no steps.
    for text in [
        "unsat\n",
        "unsat\n(reach A B C)\n(reach true false",
        "unsat\n(reach true false false) (reach false false true)",
        // A one-hot encoding with zero or two true bits is not a state.
        "unsat\n(reach true false false) (reach false false false) (reach true true false) (reach false false true)",
    ] {
        assert_eq!(result(&query(true, 2), text), Next::Done(BackendResult::Violated(None)), "{text}");
    }
}

#[test]
fn the_only_state_of_a_program_needs_no_arguments() {
    let mut structure = round();
    structure.triples = Default::default();
    for counter in structure.counters.iter_mut() {
        counter.locations = counter.locations.iter().take(1).cloned().collect();
    }
    let query = query(true, 0);
    let program = Program { model: "point", structure: &structure, query: &query, schedule: Schedule::Any };

    let stdout = "unsat\n(proof ((_ hyper-res 0 0) (asserted reach) reach))\n".to_owned();
    let output = Output { code: Some(0), stdout, ..Output::default() };
    let expected = BackendResult::Violated(Some(Counterexample::finite(Vec::new(), Vec::new())));
    assert_eq!(Z3.next(&program, &[output], &Budget::unlimited()), Next::Done(expected));
}

#[test]
fn verdicts_are_read() {
    let never = query(true, 2);
    let proof = "sat\n(error \"line 40 column 10: proof is not available\")\n";
    assert_eq!(result_with_code(&never, proof, 1), Next::Done(BackendResult::Proved));
    // Any other error, before or after the verdict, invalidates it.
    for invalid in [
        "sat\n",
        "sat\n(error \"out of memory\")\n",
        "sat\n(error \"line 40 column 10: out of memory\")\n",
        &format!("{proof}(error \"out of memory\")\n"),
        &format!("(error \"line 3 column 1: overflow\")\n{proof}"),
    ] {
        for code in [0, 1] {
            let result = result_with_code(&never, invalid, code);
            assert!(
                matches!(result, Next::Done(BackendResult::Unknown(Unknown::Failed(_)))),
                "{invalid}: {result:?}"
            );
        }
    }
    for text in ["", "(error \"line 1 column 2: unexpected\")\nsat\n"] {
        let result = result(&never, text);
        assert!(matches!(result, Next::Done(BackendResult::Unknown(Unknown::Failed(_)))), "{text}");
    }
}

#[test]
fn inconclusive_runs_are_retried_with_another_seed() {
    let structure = round();
    let query = query(true, 2);
    let program = Program { model: "round", structure: &structure, query: &query, schedule: Schedule::Any };
    let printed = |stdout: &str| Output { code: Some(1), stdout: stdout.to_owned(), ..Output::default() };
    let unknown = printed("unknown\n(error \"line 40 column 10: proof is not available\")\n");
    let mut done = Vec::new();
    for number in 0..ATTEMPTS {
        let Next::Run(job) = Z3.next(&program, &done, &Budget::unlimited()) else { panic!("{done:?}") };
        let has = |word: &str| job.arguments.iter().any(|argument| argument.starts_with(word));
        assert!(has(&format!("fp.spacer.random_seed={number}")), "{job:?}");
        // Only the caller's budget limits the last attempt.
        assert_eq!((has("rlimit="), has("-T:")), (number + 1 < ATTEMPTS, number + 1 < ATTEMPTS), "{job:?}");
        assert_eq!(job.files.is_empty(), number > 1);
        done.push(if number % 2 == 0 { unknown.clone() } else { printed("timeout\n") });
    }
    let given_up = Z3.next(&program, &done, &Budget::unlimited());
    assert!(matches!(given_up, Next::Done(BackendResult::Unknown(Unknown::Inconclusive(_)))), "{given_up:?}");
    // The result of the last attempt counts.
    done[ATTEMPTS - 1] = printed("sat\n(error \"line 40 column 10: proof is not available\")\n");
    assert_eq!(Z3.next(&program, &done, &Budget::unlimited()), Next::Done(BackendResult::Proved));
}
