//! Compares the circuit and both engines with the reference semantics of triples, on random programs.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_program::Structure;
use paramcheck_program::evolution::{Evolution, State};
use paramcheck_program::expression::{Array, Expression, Operator, Reference, Variable, VariableId};
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::replay::replay;
use paramcheck_program::triple::{Action, Triple};
use paramcheck_reference::Schedule;

use crate::bdd::{self, Goal};
use crate::order::Order;
use crate::{Circuit, Outcome, Sequential, check, ic3};

const WORK: u64 = 1 << 18;

const OPERATORS: [Operator; 10] = [
    Operator::Add,
    Operator::Subtract,
    Operator::Multiply,
    Operator::Divide,
    Operator::Remainder,
    Operator::Equal,
    Operator::Less,
    Operator::LessOrEqual,
    Operator::Greater,
    Operator::GreaterOrEqual,
];

fn number(random: &mut Random) -> i64 {
    match random.below(12) {
        0 => *random.choose(&[i64::MIN, i64::MAX, 1 << 40]).unwrap(),
        _ => random.below(9) as i64 - 4,
    }
}

fn expression(random: &mut Random, depth: u32) -> Expression {
    let kind = if depth == 0 { random.below(3) } else { 3 + random.below(13) };
    let low = random.below(6) as i64 - 4;
    let operator = *random.choose(&OPERATORS).unwrap();
    let mut part = || {
        let depth = random.below(depth.into()) as u32;
        expression(random, depth)
    };
    match kind {
        0 => Expression::Constant(number(random)),
        1 | 2 => Expression::Atom(Reference::Variable(VariableId::new(random.below(3) as usize))),
        3 => Expression::Atom(Reference::Element(0, Box::new(part()))),
        4 => Expression::Not(Box::new(part())),
        5 => Expression::Negate(Box::new(part())),
        6 => Expression::All([part(), part(), part()].into()),
        7 => Expression::Any([part(), part()].into()),
        8 => Expression::If(Box::new([part(), part(), part()])),
        9 => Expression::Within(low, low + 4, Box::new(part())),
        _ => Expression::Binary(operator, Box::new([part(), part()])),
    }
}

/// Three variables with different ranges, and `steps` random assignments.
fn structure(random: &mut Random, steps: usize) -> Structure {
    let mut structure = Structure::default();
    for (position, (least, greatest)) in [(-3, 2), (0, 4), (-2, -1)].into_iter().enumerate() {
        let initial = (least..=greatest).filter(|value| *value == greatest || random.below(6) == 0).collect();
        structure.variables.push(Variable::shared(format!("x{position}"), (least, greatest), initial));
    }
    structure.arrays.push(Array { name: "x".to_owned(), first: VariableId::new(0), count: 3 });
    let label = structure.labels.push("step".to_owned());
    for _ in 0..steps {
        let mut targets = Vec::new();
        for at in 0..3 {
            if random.below(5) < 2 {
                targets.push(at);
            }
        }
        let assignments =
            targets.into_iter().map(|at| (VariableId::new(at), expression(random, 2))).collect();
        let triple =
            Triple { agents: Vec::new(), ..Triple::new(0, Vec::new(), Action::Step(label), Vec::new()) };
        structure.triples.push(triple.with_data(expression(random, 1), assignments));
    }
    structure
}

fn never(condition: Expression) -> Query {
    Query { name: "it".to_owned(), demand: Demand::Never(Condition::Holds(condition)) }
}

fn program<'a>(structure: &'a Structure, query: &'a Query) -> Program<'a> {
    Program { model: "random", structure, query, schedule: Schedule::Any }
}

#[test]
fn the_circuit_computes_the_value_of_every_expression() {
    let random = &mut Random::new(1);
    let structure = structure(random, 0);
    for _ in 0..1_500 {
        let own = expression(random, 3);
        let states = structure.variables.iter().map(|it| it.least..=it.greatest).multi_cartesian_product();
        let states = states.map(|values| State { counters: Vec::new(), values }).collect_vec();
        let wanted = structure.value(&own, random.choose(&states).unwrap()).unwrap_or(0);
        let query =
            never(Expression::Binary(Operator::Equal, Box::new([own.clone(), Expression::Constant(wanted)])));
        let circuit = Circuit::new(&program(&structure, &query), &Budget::unlimited()).unwrap();
        for state in &states {
            let gates = circuit.graph.evaluate(&circuit.encode(state, 0, None), |_| false);
            assert_eq!(
                circuit.condition.value(&gates),
                structure.value(&own, state) == Some(wanted),
                "{own:?}, {state:?}"
            );
        }
    }
}

/// Returns the states that are reachable from `open`, without leaving those that `stops` accepts.
fn reachable(
    evolution: &Evolution<'_>,
    mut open: Vec<State>,
    stops: impl Fn(&State) -> bool,
) -> BTreeSet<State> {
    let mut seen = BTreeSet::new();
    while let Some(state) = open.pop() {
        if seen.insert(state.clone()) && !stops(&state) {
            open.extend(evolution.successors(&state).into_iter().map(|(_, next)| next));
        }
    }
    seen
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn the_engines_agree_with_an_enumeration() {
    let budget = &Budget::unlimited();
    let mut verdicts = Vec::new();
    for seed in 0..150 {
        let random = &mut Random::new(seed);
        let structure = &structure(random, 8);
        let own = Expression::All([0, 1].map(|_| expression(random, 2)).into());
        let query = never(own.clone());

        let evolution = &Evolution::new(structure);
        let program = &program(structure, &query);
        let holds = |state: &State| structure.value(&own, state) == Some(1);
        let is_lost = |state: &State| !reachable(evolution, vec![state.clone()], holds).iter().any(holds);
        let all = reachable(evolution, evolution.initial(), |_| false);
        let goals = [
            (Goal::Never, !all.iter().any(holds)),
            (Goal::AlwaysReachable, !all.iter().any(is_lost)),
            (
                Goal::ReachableUntilReached,
                !reachable(evolution, evolution.initial(), holds).iter().any(is_lost),
            ),
        ];

        let circuit = &Circuit::new(program, budget).unwrap();
        let order = &Order::ALL[seed as usize % 4].bits(structure, circuit);
        let observed = all.iter().unique_by(|state| state.values[1]).count();
        let counts = bdd::count(circuit, &[VariableId::new(1)], order, WORK, budget).unwrap();
        assert_eq!(
            [counts.states.all, counts.matching.all, counts.states.observed],
            [all.len(), all.iter().filter(|it| holds(it)).count(), observed].map(Into::into)
        );

        for (goal, is_true) in goals {
            match bdd::decide(circuit, goal, order, WORK, budget).unwrap() {
                Outcome::Holds(set) if goal == Goal::Never => {
                    assert_eq!(
                        (is_true, check::diagram(program, circuit, &set, WORK, budget)),
                        (true, Ok(())),
                        "seed {seed}"
                    );
                }
                Outcome::Holds(_) => assert!(is_true, "seed {seed}, {goal:?}"),
                Outcome::Violated(run) => {
                    let take =
                        |state, id| evolution.successors(&state).into_iter().find(|it| it.0 == id).unwrap().1;
                    let last = run
                        .path
                        .steps
                        .into_iter()
                        .fold(evolution.start(run.path.initial.unwrap()).unwrap(), take);
                    assert!(
                        !is_true && if goal == Goal::Never { holds(&last) } else { is_lost(&last) },
                        "seed {seed}"
                    );
                }
            }
        }

        let mut waiting = reachable(evolution, evolution.initial(), holds);
        waiting.retain(|state| !holds(state));
        let is_left = |waiting: &BTreeSet<State>, state: &State| {
            let next = evolution.successors(state);
            !next.is_empty() && next.iter().all(|(_, next)| !waiting.contains(next))
        };
        while let Some(state) = waiting.iter().find(|state| is_left(&waiting, state)).cloned() {
            waiting.remove(&state);
        }
        match bdd::decide(circuit, Goal::Inevitable, order, WORK, budget).unwrap() {
            Outcome::Holds(_) => assert!(waiting.is_empty(), "seed {seed}"),
            Outcome::Violated(run) => {
                let query =
                    &Query { demand: Demand::Eventually(Condition::Holds(own.clone())), ..query.clone() };
                replay(&Program { query, ..*program }, &run.path, budget).unwrap();
            }
        }
        verdicts.push((Goal::Inevitable, waiting.is_empty()));

        let machine = &Sequential::new(circuit);
        match ic3::decide(circuit, machine, WORK, budget).unwrap() {
            Outcome::Holds(cubes) => {
                assert_eq!(
                    (goals[0].1, check::cubes(program, circuit, machine, &cubes, WORK, budget)),
                    (true, Ok(())),
                    "seed {seed}"
                );
            }
            Outcome::Violated(run) => {
                replay(program, &run.path, budget).unwrap();
            }
        }
        verdicts.extend(goals);
    }

    assert!(
        verdicts
            .iter()
            .map(|(goal, is_true)| (*goal as u8, is_true))
            .counts()
            .values()
            .filter(|it| **it > 10)
            .count()
            == 8
    );
}

/// A counter that steps by 2 from 0 to 14, and the error that it equals `bad`.
fn even_counter(bad: i64) -> (Structure, Query) {
    let mut structure = Structure::default();
    let value = Expression::Atom(Reference::Variable(VariableId::new(0)));
    let id = structure.variables.push(Variable::shared("x".to_owned(), (0, 15), vec![0]));
    let step = Action::Step(structure.labels.push("step".to_owned()));
    let next = Expression::binary(Operator::Add, value.clone(), Expression::Constant(2));
    let triple = Triple { agents: Vec::new(), ..Triple::new(0, Vec::new(), step, Vec::new()) };
    structure.triples.push(triple.with_data(Expression::TRUE, vec![(id, next)]));
    (structure, never(Expression::same(value, Expression::Constant(bad))))
}

#[test]
fn a_changed_diagram_is_accepted_only_if_it_is_an_invariant() {
    let (structure, query) = &even_counter(7);
    let budget = &Budget::unlimited();
    let random = &mut Random::new(1);
    let program = &program(structure, query);
    let circuit = &Circuit::new(program, budget).unwrap();
    let mut accepted = 0;
    for _ in 0..300 {
        let mut members: Vec<bool> = (0..16).map(|value| value % 2 == 0 || value > 8).collect();
        members[random.below(16) as usize] ^= true;
        let is_invariant =
            members[0] && !members[7] && (0..14).all(|value| !members[value] || members[value + 2]);
        // The complete decision tree, with the most significant bit at the root.
        let mut nodes = Vec::new();
        let mut layer = members.into_iter().map(u32::from).collect_vec();
        for position in (0..4).rev() {
            nodes.extend(layer.chunks(2).map(|both| bdd::Test { position, children: [both[0], both[1]] }));
            layer = (nodes.len() + 2 - layer.len() / 2..nodes.len() + 2).map(|node| node as u32).collect();
        }
        let set = bdd::Diagram { order: vec![3, 2, 1, 0], nodes, root: layer[0], states: 0_u8.into() };
        assert_eq!(check::diagram(program, circuit, &set, WORK, budget).is_ok(), is_invariant, "{set:?}");
        accepted += usize::from(is_invariant);
    }
    assert!(accepted > 0);
}

#[test]
fn changed_clauses_are_rejected() {
    let (structure, query) = &even_counter(7);
    let budget = &Budget::unlimited();
    let program = &program(structure, query);
    let circuit = &Circuit::new(program, budget).unwrap();
    let accepts = |cubes: &[ic3::Cube]| {
        check::cubes(program, circuit, &Sequential::new(circuit), cubes, WORK, budget).is_ok()
    };
    assert!(accepts(&[vec![(0, true)]]));
    let wrong = [
        vec![],
        vec![vec![(0, false)]],
        vec![vec![(1, true)]],
        vec![vec![(0, true), (1, true)]],
        vec![vec![(9, true)]],
    ];
    for cubes in wrong {
        assert!(!accepts(&cubes), "{cubes:?}");
    }
}

#[test]
fn the_circuit_of_another_program_is_rejected() {
    let (structure, odd) = &even_counter(7);
    let (_, even) = &even_counter(6);
    let budget = &Budget::unlimited();
    let circuit = &Circuit::new(&program(structure, odd), budget).unwrap();
    let result = check::cubes(
        &program(structure, even),
        circuit,
        &Sequential::new(circuit),
        &[vec![(0, true)]],
        WORK,
        budget,
    );
    assert_eq!(result, Err(check::Rejection::Invalid("the circuit has another condition".to_owned())));
}
