use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_program::Structure;
use paramcheck_program::expression::Expression;
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::triple::{
    Action, Agent, Counter, CounterId, Location, LocationId, OfferId, Triple, TripleId,
};
use paramcheck_reference::{LabelId, Schedule};

use super::Esbmc;
use crate::backend::induction::STEPS;
use crate::backend::{Backend, BackendResult, Counterexample, Next, Output, Unknown};

/// Returns one agent that cycles through three locations.
pub(in crate::backend) fn round() -> Structure {
    let mut structure = Structure::default();
    structure.labels.push("tau".to_owned());
    let counter = CounterId::new(0);
    structure.agents.push(Agent { name: "A".to_owned(), counter });
    let place =
        |number: u32| Location { offers: vec![OfferId(number)], is_final: false, name: number.to_string() };
    structure.counters.push(Counter {
        name: "A".to_owned(),
        agent: 0,
        parent: None,
        locations: (1..=3).map(place).collect(),
        initial: LocationId::new(0),
    });
    for number in 0..3 {
        structure.triples.push(Triple {
            entry: vec![(counter, OfferId(number + 1))],
            guard: Expression::TRUE,
            action: Action::Step(LabelId::new(0)),
            assignments: Vec::new(),
            exit: vec![(counter, LocationId::new((number as usize + 1) % 3))],
            agents: vec![0],
            cases: Vec::new(),
            via: None,
        });
    }
    structure
}

/// Returns the property that `location` is unreachable if `is_never`, and otherwise an unsatisfiable liveness
/// property.
pub(in crate::backend) fn query(is_never: bool, location: usize) -> Query {
    let at = Condition::At(CounterId::new(0), vec![LocationId::new(location)]);
    let demand = if is_never {
        Demand::Never(at)
    } else {
        Demand::Eventually(Condition::And(vec![at.clone(), Condition::Not(Box::new(at))]))
    };
    Query { name: "last".to_owned(), demand }
}

fn printed(stderr: &str, code: i32) -> Output {
    Output {
        code: Some(code),
        stdout: "ESBMC version 8.4.0 64-bit x86_64 linux\n".to_owned(),
        stderr: stderr.to_owned(),
        ..Output::default()
    }
}

fn result(query: &Query, done: &[Output]) -> Next {
    let structure = round();
    let program = Program { model: "round", structure: &structure, query, schedule: Schedule::Any };
    Esbmc.next(&program, done, &Budget::unlimited())
}

const SUCCESS: &str =
    "Runtime decision procedure: 0.002s\n** 0 of 1 properties failed, 1 passed\n\nVERIFICATION SUCCESSFUL\n";

/// Output of ESBMC 8.4.0.
const TRACE: &str = "[Counterexample]

State 1 file base2.c line 101 column 5 function next thread 0
----------------------------------------------------
  choice = 0 (00000000 00000000 00000000 00000000)

State 2 file base2.c line 101 column 5 function next thread 0
----------------------------------------------------
  choice = 1 (00000000 00000000 00000000 00000001)

State 3 file base2.c line 12 column 26 function reach_error thread 0
----------------------------------------------------
Violated property:
  file base2.c line 12 column 26 function reach_error
  reach_error
  0

VERIFICATION FAILED
";

#[test]
fn base_and_step_together_are_a_proof() {
    let never = query(true, 2);
    let Next::Run(base) = result(&never, &[]) else { panic!() };
    assert_eq!(base.arguments[..2], ["base2.c", "--boolector"]);
    assert!(base.files[0].1.contains("step_number < 2"));
    let Next::Run(step) = result(&never, &[printed(SUCCESS, 0)]) else { panic!() };
    assert_eq!(step.arguments[0], "step2.c");
    assert_eq!(
        result(&never, &[printed(SUCCESS, 0), printed(SUCCESS, 0)]),
        Next::Done(BackendResult::Proved)
    );
}

#[test]
fn reachable_states_are_a_proof_only_if_the_tool_accepts_them() {
    let never = query(true, 2);
    let (safe, failed) = (printed(SUCCESS, 0), printed(TRACE, 1));
    let next_file = |query, done: &[Output]| match result(query, done) {
        Next::Run(job) => job.arguments[0].clone(),
        Next::Done(result) => format!("{result:?}"),
    };
    assert_eq!(next_file(&never, &[safe.clone(), failed.clone()]), "invariant.c");
    assert_eq!(next_file(&never, &[safe.clone(), failed.clone(), safe.clone()]), "Proved");
    assert_eq!(next_file(&never, &[safe.clone(), failed.clone(), failed.clone()]), "base4.c");
    assert_eq!(next_file(&never, &[safe.clone(), failed.clone(), failed.clone(), safe.clone()]), "step4.c");

    // An invariant cannot prove liveness, so the third job is a base case.
    let eventually = query(false, 2);
    assert_eq!(next_file(&eventually, &[safe.clone(), failed, safe]), "step4.c");
}

#[test]
fn traces_are_read() {
    let never = query(true, 2);
    let steps = [0, 1].map(TripleId::new).to_vec();
    let expected =
        BackendResult::Violated(Some(Counterexample { initial: Some(Vec::new()), steps, loop_start: None }));
    assert_eq!(result(&never, &[printed(TRACE, 1)]), Next::Done(expected));
    // A lasso: the state was saved after the first step.
    let round = [
        "saves = 7",
        "choice = 0",
        "saves = 1",
        "choice = 1",
        "saves = 1",
        "choice = 2",
        "saves = 0",
        "choice = 0",
    ];
    let round: String = round.iter().map(|line| format!("  {line} (00000000)\n")).collect();
    let steps = [0, 1, 2, 0].map(TripleId::new).to_vec();
    let expected = BackendResult::Violated(Some(Counterexample {
        initial: Some(Vec::new()),
        steps,
        loop_start: Some(1),
    }));
    let outputs = [printed(&format!("{round}VERIFICATION FAILED\n"), 1)];
    assert_eq!(result(&query(false, 2), &outputs), Next::Done(expected));
}

#[test]
fn output_without_a_verdict_is_unknown() {
    let never = query(true, 2);
    for (words, code) in [
        ("error: unknown type name\nERROR: PARSING ERROR\n", 6),
        ("VERIFICATION SUCCESSFUL\n", 1),
        ("VERIFICATION FAILED\n", 0),
        ("VERIFICATION SUCCESSFUL\nVERIFICATION FAILED\n", 0),
        ("VERIFICATION UNKNOWN\n", 0),
        ("", 139),
    ] {
        let result = result(&never, &[printed(words, code)]);
        assert!(
            matches!(result, Next::Done(BackendResult::Unknown(Unknown::Failed(_)))),
            "{words}: {result:?}"
        );
    }
    let mut open: Vec<Output> = STEPS.iter().flat_map(|_| [printed(SUCCESS, 0), printed(TRACE, 1)]).collect();
    open.insert(2, printed(TRACE, 1));
    let result = result(&never, &open);
    assert!(matches!(result, Next::Done(BackendResult::Unknown(Unknown::Inconclusive(_)))), "{result:?}");
}
