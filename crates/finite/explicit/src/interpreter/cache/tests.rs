use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_program::command::{Choice, Command, Commands, Effect, Sort, Values, conditional};
use paramcheck_program::expression::terms::{FALSE, TRUE, number, variable};
use paramcheck_program::expression::{Definition, Expression, Operator, Reference, VariableId};

use super::tree::MAX_CREDIT;
use super::{MAX_BYTES, MEMORY_FRACTION, Visit};
use crate::interpreter::{Interpreter, Scratch};
use crate::result::Limits;
use crate::system::{Action, Packed};

fn read(slot: usize) -> Expression {
    variable(VariableId::new(slot))
}

fn set(slot: usize, value: Expression) -> Effect {
    Effect::Set(VariableId::new(slot), value)
}

/// Creates a system whose slots range from 0 to these bounds.
fn program(bounds: &[i64], commands: Vec<Command>) -> Commands {
    let slots = bounds.iter().map(|bound| Values::Range(0, *bound)).collect();
    Commands::new(slots, Command::new(FALSE, Vec::new()), commands)
}

fn interpreter(program: &Commands, memory: Option<usize>) -> Interpreter {
    let budget = Budget::unlimited().with_work(u64::MAX);
    let system = Interpreter::new(program.clone().into(), &budget).unwrap();
    let _ = system.share_memory(&Limits { memory, ..Limits::new(&budget) });
    system
}

fn steps(system: &Interpreter, values: &[i64]) -> Vec<(Action, Option<Packed>)> {
    let mut steps = Vec::new();
    system.expand(&system.pack_values(values).unwrap(), &mut Scratch::default(), &mut |action, target| {
        steps.push((action, target));
        ControlFlow::Continue(())
    });
    steps
}

fn is_cached(system: &Interpreter, values: &[i64]) -> bool {
    system.trees[0].get(&system.pack_values(values).unwrap()).is_some()
}

/// Compares the steps and the work with those without a cache, in all states with values up to `bounds`. Returns the
/// interpreter with the cache.
fn compare(program: &Commands, bounds: &[i64]) -> Interpreter {
    let cached = interpreter(program, None);
    let uncached = interpreter(program, Some(0));
    for values in bounds.iter().map(|bound| 0..=*bound).multi_cartesian_product() {
        assert_eq!(steps(&cached, &values), steps(&uncached, &values), "{values:?}");
        assert_eq!(cached.budget.work.left(), uncached.budget.work.left(), "{values:?}");
    }
    assert_eq!(uncached.cached_bytes(), 0);
    cached
}

#[test]
fn an_outcome_serves_the_states_that_agree_on_what_was_read() {
    let system = interpreter(&program(&[3, 3, 3], vec![Command::new(TRUE, vec![set(1, read(0))])]), None);
    steps(&system, &[2, 2, 0]);
    assert!(is_cached(&system, &[2, 1, 3]) && !is_cached(&system, &[1, 2, 0]));
    // The assignment changed nothing when it was learned.
    assert_eq!(steps(&system, &[2, 1, 3]), [(0, system.pack_values(&[2, 2, 3]))]);
}

#[test]
fn a_wide_slot_is_tested_in_all_its_bits() {
    let command = Command::new(TRUE, vec![set(2, read(1))]);
    compare(&program(&[i64::MAX, 600, 600], vec![command]), &[1, 600, 1]);
}

#[test]
fn a_definition_that_two_commands_share_counts_for_both() {
    let mut program = program(&[3, 3, 3], Vec::new());
    let id = program.definitions.push(Definition { name: "d".to_owned(), value: read(0), bounds: (0, 3) });
    for slot in [1, 2] {
        program.commands.push(Command::new(TRUE, vec![set(slot, Expression::Atom(Reference::Defined(id)))]));
    }
    compare(&program, &[3, 3, 3]);
}

#[test]
fn a_join_reads_and_writes_for_its_command() {
    let command = Command { joins: vec![0], ..Command::new(TRUE, vec![set(0, number(1))]) };
    let mut program = program(&[1, 1, 1], vec![command]);
    program.joins.push(conditional(read(1), vec![set(2, read(0))], Vec::new()));
    assert!(is_cached(&compare(&program, &[1, 1, 1]), &[0, 1, 0]));
}

#[test]
fn choosing_or_assigning_a_value_of_a_sort_depends_on_all_its_slots() {
    for kind in [Sort::Opaque, Sort::Ordered] {
        let mut program = program(&[], Vec::new());
        let values = Values::Sort { sort: program.sorts.push(kind), is_optional: false };
        program.slots = std::iter::repeat_n(values.clone(), 3).collect();
        program.commands.push(Command::new(TRUE, vec![set(0, read(1))]));
        program
            .commands
            .push(Command { choices: vec![Choice::of(values)], ..Command::new(TRUE, Vec::new()) });
        compare(&program, &[9, 2, 2]);
    }
}

#[test]
fn a_command_that_charges_the_budget_does_so_in_every_state() {
    let command = Command {
        choices: vec![Choice::of(Values::Range(0, 300))],
        ..Command::new(Expression::same(read(1), number(7)), Vec::new())
    };
    let system = compare(&program(&[99], vec![command]), &[99]);
    assert!(u64::MAX - system.budget.work.left() >= 100);
}

#[test]
fn a_split_condition_has_the_value_of_the_whole_or_lacks_it_too() {
    let bounds = [1 << 10; 3];
    let system = interpreter(&program(&bounds, Vec::new()), None);
    let inverse = Expression::binary(Operator::Divide, number(1), read(1));
    let operands = [read(0), inverse, Expression::all([read(2), read(0)]).negated()];

    for whole in [Expression::any(operands.clone()), Expression::all(operands)] {
        for condition in [whole.clone(), whole.negated()] {
            let cached = system.cached(&condition);
            for values in bounds.iter().map(|_| 0..3).multi_cartesian_product() {
                let state = system.pack_values(&values).unwrap();
                let scratch = &mut Scratch::default();
                let mut visit = Visit::new(&system, &state, scratch);
                let expected = visit.unpack().frame.partial(&system, &condition).map(|value| value != 0);
                assert_eq!(cached.truth(&mut visit), expected, "{condition:?} in {values:?}");
            }
            assert!(system.cached_bytes() > 0);
        }
    }
    assert_eq!(system.cached_bytes(), 0, "a condition returns its memory");
}

fn copying() -> Commands {
    program(&[u16::MAX.into(); 2], vec![Command::new(TRUE, vec![set(1, read(0))])])
}

#[test]
fn a_tree_is_given_up_only_if_it_keeps_missing() {
    for (repeats, is_kept) in [(1, false), (10, true)] {
        let system = interpreter(&copying(), None);
        for (value, other) in (0..MAX_CREDIT.into()).cartesian_product(0..repeats) {
            assert_eq!(steps(&system, &[value, other]), [(0, system.pack_values(&[value, value]))]);
        }
        assert_eq!(is_cached(&system, &[0, 0]), is_kept);
    }
}

#[test]
fn the_cache_takes_its_share_of_the_memory_limit() {
    let share = 10_000;
    let memory = share * MEMORY_FRACTION;
    let system = interpreter(&copying(), Some(memory));
    for value in 0..1_000 {
        assert_eq!(steps(&system, &[value, 0]), [(0, system.pack_values(&[value, value]))]);
    }
    assert!((share..share + share / 4).contains(&system.cached_bytes()));

    let left = |memory| system.share_memory(&Limits { memory, ..Limits::new(&system.budget) }).memory;
    assert_eq!(left(Some(memory)), Some(memory - system.cached_bytes()));
    assert_eq!(left(Some(1 << 30)), Some((1 << 30) - MAX_BYTES));
    assert_eq!(left(None), None);
}
