//! Handwritten triple structures with variables, guards and assignments.

use paramcheck_backends::backend::{Backend, BackendResult, Next, Unknown, nusmv, spin, z3};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_program::Structure;
use paramcheck_program::expression::{Assignment, Expression, Operator, Reference, Variable, VariableId};
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::triple::{Action, Agent, Counter, CounterId, Location, LocationId, OfferId, Triple};
use paramcheck_reference::Schedule;
use paramcheck_test_support::dialogue::holds;

fn number(value: i64) -> Expression {
    Expression::Constant(value)
}

fn variable(id: usize) -> Expression {
    Expression::Atom(Reference::Variable(VariableId::new(id)))
}

fn binary(left: Expression, operator: Operator, right: Expression) -> Expression {
    Expression::Binary(operator, Box::new([left, right]))
}

fn and(left: Expression, right: Expression) -> Expression {
    Expression::All(Box::new([left, right]))
}

fn or(left: Expression, right: Expression) -> Expression {
    Expression::Any(Box::new([left, right]))
}

/// Builds a structure with one agent. Its locations 0, 1, … have one offer each, and the last is final.
struct Builder(Structure);

impl Builder {
    fn new(locations: usize, labels: &[&str]) -> Builder {
        let mut structure = Structure::default();
        for label in labels {
            structure.labels.push((*label).to_owned());
        }
        structure.agents.push(Agent { name: "A".to_owned(), counter: CounterId::new(0) });
        let location = |position: usize| Location {
            offers: vec![OfferId(position as u32 + 1)],
            is_final: position + 1 == locations,
            name: format!("l{position}"),
        };
        structure.counters.push(Counter {
            name: "A".to_owned(),
            agent: 0,
            parent: None,
            locations: (0..locations).map(location).collect(),
            initial: LocationId::new(0),
        });
        Builder(structure)
    }

    fn variable(mut self, (least, greatest): (i64, i64), initial: &[i64]) -> Builder {
        let name = format!("v{}", self.0.variables.len());
        self.0.variables.push(Variable::shared(name, (least, greatest), initial.to_vec()));
        self
    }

    fn step(
        mut self,
        (from, to): (usize, usize),
        label: usize,
        guard: Expression,
        assignments: &[(usize, Expression)],
    ) -> Builder {
        let assign = |(id, value): &(usize, Expression)| Assignment {
            variable: VariableId::new(*id),
            value: value.clone(),
        };
        self.0.triples.push(Triple {
            entry: vec![(CounterId::new(0), OfferId(from as u32 + 1))],
            guard,
            action: Action::Step(Idx::new(label)),
            assignments: assignments.iter().map(assign).collect(),
            exit: vec![(CounterId::new(0), LocationId::new(to))],
            agents: vec![0],
            cases: Vec::new(),
            via: None,
        });
        self
    }
}

/// Asserts that all `backends` give the expected verdict.
fn assert_verdict(backends: &[&dyn Backend], expected: bool, structure: &Structure, demand: Demand) {
    let query = Query { name: "q".to_owned(), demand };
    for backend in backends {
        let found = holds(*backend, "data", structure, &query, Schedule::Any);
        assert_eq!(found, expected, "{backend:?}: {query:?}");
    }
}

/// Asserts that Spin, NuSMV and Z3 give the expected verdict. Other back ends may give up.
fn assert_all(expected: bool, structure: &Structure, demand: Demand) {
    assert_verdict(&[&spin::Spin, &nusmv::NuSmv, &z3::Z3], expected, structure, demand);
}

/// Asserts that Spin and NuSMV give the expected verdict. Spacer may give up on division.
fn assert_all_but_z3(expected: bool, structure: &Structure, demand: Demand) {
    assert_verdict(&[&spin::Spin, &nusmv::NuSmv], expected, structure, demand);
}

fn at(location: usize) -> Condition {
    Condition::At(CounterId::new(0), vec![LocationId::new(location)])
}

#[test]
#[ignore = "runs Spin, NuSMV and Z3"]
fn assignments_are_simultaneous() {
    // x, y := y, x. The final location can be entered when x is 2.
    let structure = Builder::new(2, &["swap", "stop"])
        .variable((0, 3), &[1])
        .variable((0, 3), &[2])
        .step((0, 0), 0, Expression::TRUE, &[(0, variable(1)), (1, variable(0))])
        .step(
            (0, 1),
            1,
            and(
                binary(variable(0), Operator::Equal, number(2)),
                binary(variable(1), Operator::Equal, number(1)),
            ),
            &[],
        )
        .0;
    assert_all(false, &structure, Demand::Never(at(1)));
    // Swapping may go on forever.
    assert_all(false, &structure, Demand::Eventually(at(1)));
    assert_all(true, &structure, Demand::Eventually(Condition::Can(vec![Idx::new(1)])));
}

#[test]
#[ignore = "runs Spin, NuSMV and Z3"]
fn values_out_of_bounds_disable_a_step() {
    // x counts from -1 to 3, and then blocks.
    let next = binary(variable(0), Operator::Add, number(1));
    let structure = Builder::new(2, &["count"])
        .variable((-1, 3), &[-1])
        .step((0, 0), 0, Expression::TRUE, &[(0, next)])
        .0;
    assert_all(false, &structure, Demand::Never(Condition::Stuck));
    assert_all(true, &structure, Demand::Eventually(Condition::Stuck));
}

#[test]
#[ignore = "runs Spin, NuSMV and Z3"]
fn guards_read_the_values_before_the_step() {
    // x counts from 0 to 4, and y sums the previous values of x. At the end, x is 4 and y is 6.
    let less = binary(variable(0), Operator::Less, number(4));
    let next = binary(variable(0), Operator::Add, number(1));
    let sum = binary(variable(1), Operator::Add, variable(0));
    let ends = |right| {
        let is_sum = binary(variable(1), Operator::Equal, number(right));
        let at_end = binary(variable(0), Operator::Equal, number(4));
        Builder::new(3, &["add", "end"])
            .variable((0, 9), &[0])
            .variable((0, 9), &[0])
            .step((0, 0), 0, less.clone(), &[(0, next.clone()), (1, sum.clone())])
            .step((0, 1), 1, and(at_end, is_sum), &[(0, number(0))])
            .step((1, 2), 1, Expression::Not(Box::new(less.clone())), &[])
            .0
    };
    assert_all(false, &ends(6), Demand::Never(at(1)));
    assert_all(true, &ends(6), Demand::Eventually(at(1)));
    // By then, x is 0 again.
    assert_all(true, &ends(6), Demand::Never(at(2)));
    for wrong in [5, 7] {
        assert_all(true, &ends(wrong), Demand::Never(at(1)));
        assert_all(false, &ends(wrong), Demand::Eventually(at(1)));
    }
}

#[test]
#[ignore = "runs Spin and NuSMV"]
fn division_by_zero_is_undefined() {
    // x is 0, 7 or -7. So 10 / x is 1, -1 or undefined, and an undefined value disables the step.
    let quotient = || binary(number(10), Operator::Divide, variable(0));
    let remainder = || binary(variable(0), Operator::Remainder, number(4));
    let structure = Builder::new(5, &["a"])
        .variable((-7, 7), &[-7, 0, 7])
        .step((0, 1), 0, binary(quotient(), Operator::Equal, number(1)), &[])
        .step((0, 2), 0, binary(quotient(), Operator::Equal, number(-1)), &[])
        .step((0, 3), 0, binary(remainder(), Operator::Equal, number(-3)), &[])
        // The disjunction short-circuits: its right side is not evaluated.
        .step(
            (0, 4),
            0,
            or(
                binary(variable(0), Operator::Equal, number(0)),
                binary(quotient(), Operator::Less, number(-5)),
            ),
            &[],
        )
        .0;
    for location in 1..=4 {
        assert_all_but_z3(false, &structure, Demand::Never(at(location)));
    }
    let never = Builder::new(3, &["a"])
        .variable((0, 7), &[0])
        .step((0, 1), 0, binary(quotient(), Operator::Less, number(100)), &[])
        .step((0, 1), 0, Expression::TRUE, &[(0, quotient())])
        .step((0, 2), 0, Expression::Not(Box::new(binary(quotient(), Operator::Less, number(100)))), &[])
        .0;
    assert_all_but_z3(true, &never, Demand::Never(Condition::Or(vec![at(1), at(2)])));
}

#[test]
fn possible_overflow_is_rejected() {
    let square = binary(variable(0), Operator::Multiply, variable(0));
    let structure = Builder::new(2, &["a"])
        .variable((0, 100_000), &[0])
        .step((0, 1), 0, binary(square, Operator::Less, number(5)), &[])
        .0;
    let query = Query { name: "q".to_owned(), demand: Demand::Never(at(1)) };
    for name in ["spin", "nusmv"] {
        let backend = paramcheck_backends::backend::named(name).unwrap();
        let program = paramcheck_program::program::Program {
            model: "data",
            structure: &structure,
            query: &query,
            schedule: Schedule::Any,
        };
        let first = backend.next(&program, &[], &Budget::unlimited());
        let Next::Done(BackendResult::Unknown(Unknown::Rejected(reason))) = first else {
            panic!("{first:?}")
        };
        assert!(reason.contains("32 bits"), "{name}: {reason}");
    }
}
