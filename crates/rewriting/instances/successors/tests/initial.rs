//! The engine and the reference semantics prune partial initial states, lose none, and charge the rest as work.
#![cfg(test)]

use itertools::{Itertools, iproduct};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::system::TransitionSystem;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, signature};
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_protocol::semantics::{Halt, Interpreter};
use paramcheck_rewriting_successors::system::{NoSystem, ProtocolSystem};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::unfold::unfold;

fn with_instance(items: &str, size: usize, test: impl FnOnce(&Instance<'_>)) {
    let loaded = load(&format!("system many P; {items}"));
    let protocol = loaded.protocol.unwrap_or_else(|| panic!("{items}: {:?}", loaded.diagnostics));
    let net = unfold(&protocol.architecture, &trees(&protocol.architecture, size).next().unwrap());
    test(&Instance::new(&protocol, &net, &signature(&protocol, []), &Budget::unlimited()).unwrap());
}

/// Counts the initial states with the engine and with the reference semantics. `None` means that the work ran out.
fn counts(instance: &Instance<'_>, work: u64) -> [Option<usize>; 2] {
    let by_engine = match ProtocolSystem::new(instance, usize::MAX, &Budget::unlimited().with_work(work)) {
        Err(NoSystem::NotBuilt(NotBuilt::Stopped(Stop::Work))) => None,
        system => Some(system.unwrap().initial().len()),
    };

    let interpreter = Interpreter::new(instance, &Budget::unlimited().with_work(work));
    let mut count = 0;
    let listed = interpreter.initial_states(&interpreter.partial(), &mut |_| {
        count += 1;
        true
    });
    assert!(matches!(listed, Ok(()) | Err(Halt::Stopped(Stop::Work))));
    [by_engine, listed.is_ok().then_some(count)]
}

#[test]
fn pruning_keeps_every_initial_state() {
    let terms = [
        "1",
        "count(j in P: j.on)",
        "2 - count(j in P: j.on | j.n < 0)",
        "count(j in P: j.n * -2 + k > 0) - k",
        "(k + count(j in P: !j.on)) % 2",
        "(if exists j in P: j.on & j.n != k then k else 1)",
    ];
    for (left, comparison, right) in iproduct!(terms, ["==", "!=", "<", "<=", ">", ">="], &terms[1..]) {
        let items = format!(
            "component P {{ var on: bool = any; var n: -1..1 = any; }} var k: -1..1 = any;
             init {left} {comparison} {right};"
        );
        with_instance(&items, 2, |instance| {
            let interpreter = Interpreter::new(instance, &Budget::unlimited());
            let values =
                instance.slots.indices().map(|slot| instance.values(instance.slot_type(slot)).collect_vec());
            let states = values.multi_cartesian_product().map(|state| state.into_iter().collect());
            let expected = states.filter(|state| interpreter.is_initial(state).unwrap()).count();
            assert_eq!(counts(instance, u64::MAX), [Some(expected); 2], "{items}");
        });
    }
}

#[test]
fn a_count_needs_polynomial_work() {
    for (condition, expected) in [
        ("init count(j in P: j.on) == 1;", 30),
        ("init count(j in P: j.on) + 1 >= #P;", 31),
        ("var k: 0..1 = any; init 2 * count(j in P: j.on) <= k + 1;", 32),
        ("init (forall j in P: j.on) | !(count(j in P: j.on) > 1);", 32),
        ("var s: set of P = any; init #s + count(j in P: j.on) < 2;", 61),
    ] {
        with_instance(&format!("component P {{ var on: bool = any; }} {condition}"), 30, |instance| {
            assert_eq!(counts(instance, 5_000), [Some(expected); 2], "{condition}");
        });
    }
}

#[test]
fn rejected_initial_states_are_work() {
    let items = "component P { var on: bool = any; } init 2 * count(j in P: j.on) == #P;";
    with_instance(items, 15, |instance| assert_eq!(counts(instance, 50), [None; 2]));
}

#[test]
fn the_state_limit_is_exact() {
    let types = ["bool", "-1..1", "P", "P?", "Data", "Data?", "Stamp"];
    for (first, second, condition) in iproduct!(types, types, ["true", "a == c", "a != c", "a != a"]) {
        let items = format!(
            "type Data; type Stamp ordered; component P {{ var x: {second} = any; }}
             var a: {first} = any; var b: {second} = any; var c: {first} = any; init {condition};"
        );
        with_instance(&items, 2, |instance| {
            let within = |limit| {
                ProtocolSystem::new(instance, limit, &Budget::unlimited())
                    .map(|system| system.initial().len())
            };
            let count = within(usize::MAX).unwrap();
            assert_eq!(within(count), Ok(count), "{items}");
            assert!(count == 0 || within(count - 1) == Err(NoSystem::StateLimit), "{items}");
        });
    }
}

#[test]
fn too_many_free_values_are_not_enumerated() {
    for ty in ["bool", "Data"] {
        with_instance(&format!("type Data; component P {{ var x: {ty} = any; }}"), 30, |instance| {
            let system = ProtocolSystem::new(instance, 1_000_000, &Budget::unlimited().with_work(50));
            assert_eq!(system.err(), Some(NoSystem::StateLimit));
        });
    }
}

#[test]
fn free_values_hide_no_early_runtime_error() {
    let items = "var free: 0..999 = any; var next: 0..1 = any; var r: P? = none;
                 component P { var on: bool = true; } init next == 0 | r.on;";
    with_instance(items, 1, |instance| {
        let system = ProtocolSystem::new(instance, 10, &Budget::unlimited());
        assert_eq!(system.err(), Some(NoSystem::InitialFault));
    });
}
