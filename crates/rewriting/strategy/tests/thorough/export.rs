//! The triples of an instance agree with the engine, in our interpreter and in other verifiers.

use std::collections::{HashMap, HashSet};
use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_backends::backend::{Backend, cbmc, esbmc, nusmv, spin, z3};
use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::Limits;
use paramcheck_explicit::system::{Packed, TransitionSystem};
use paramcheck_program::evolution::{Evolution, State};
use paramcheck_program::query::{Demand, Moment};
use paramcheck_rewriting_protocol::instance::{Instance, signature};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_search::foreign::{query, run_verifier};
use paramcheck_rewriting_search::safety::{Violation, search};
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_successors::ground::error_condition;
use paramcheck_rewriting_successors::nets::system::search::Reduction;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_successors::triples::Triples;
use paramcheck_rewriting_test_support::counted::{Case, cases, interesting_size};
use paramcheck_rewriting_test_support::nets;
use paramcheck_rewriting_test_support::random::protocol as random;
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_test_support::dialogue::{Function, ask};
use paramcheck_test_support::scale::{assert_enough, count, is_sampled, seeds};

/// The maximum number of initial states of an instance that is compared.
const MAX_INITIAL: usize = 500;

/// An instance with its engine and its safety properties: `deadlock`, `fault`, and the declared ones.
struct Subject<'a> {
    instance: Instance<'a>,
    system: ProtocolSystem,
    violations: Vec<Violation>,
}

impl<'a> Subject<'a> {
    /// Returns `None` if there are too many initial states, or an `init` condition has a fault.
    fn new(protocol: &'a Protocol, net: &'a Net) -> Option<Self> {
        let budget = Budget::unlimited();
        let errors = protocol.properties.iter().map(|it| &it.error);
        let instance = Instance::new(protocol, net, &signature(protocol, errors.clone()), &budget).unwrap();
        let system = ProtocolSystem::new(&instance, MAX_INITIAL, &budget).ok()?;
        let deadlock = Violation::Condition(protocol.deadlock());
        let declared = errors.cloned().map(Violation::Condition);
        let violations = [deadlock, Violation::Fault].into_iter().chain(declared).collect();
        Some(Subject { instance, system, violations })
    }

    /// Compares the initial states, and then the steps and the properties in at most `limit` states. Returns the
    /// number of these states, or `None` if the instance has too many choices.
    fn compare_triples(&self, name: &str, limit: usize) -> Option<usize> {
        let Subject { instance, system, violations } = self;
        let budget = Budget::unlimited();
        let triples = Triples::new(instance, &system.program, &system.commands, &budget).ok()?;
        triples.check_enumerable().ok()?;
        let structure = &triples.structure;
        let interpreter = Interpreter::new(instance, &budget);
        let evolution = Evolution::new(structure);
        let translate = |violation| match query(instance, &triples, "", violation, &budget).unwrap().demand {
            Demand::Never(condition) => match violation {
                Violation::Fault => (condition, None),
                Violation::Condition(error) => {
                    (condition, Some(error_condition(instance, error, &budget).unwrap()))
                }
            },
            other => panic!("{other:?}"),
        };
        let conditions = violations.iter().map(translate).collect_vec();
        // Each state of the engine has one representative. Returns that state, and enqueues new representatives.
        let mut representatives: HashMap<Packed, State> = HashMap::new();
        let mut visit = |state: State, queue: &mut Vec<(Packed, State)>| {
            assert!(structure.invariants.iter().all(|it| structure.value(it, &state) == Some(1)), "{name}");
            let packed =
                system.pack(&interpreter.canonical(&state.values.iter().copied().collect())).unwrap();
            match representatives.insert(packed.clone(), state.clone()) {
                Some(known) => assert_eq!(known, state, "{name}"),
                None => queue.push((packed.clone(), state)),
            }
            packed
        };
        let mut queue = Vec::new();
        let mut visited = 0;
        let initial: HashSet<_> = evolution.initial().into_iter().map(|it| visit(it, &mut queue)).collect();
        assert_eq!(initial, system.initial().into_iter().collect(), "{name}");
        while visited < limit
            && let Some((packed, state)) = queue.get(visited).cloned()
        {
            let steps = evolution.successors(&state).into_iter();
            let found: HashSet<_> =
                steps.map(|(id, next)| (triples.commands[id], visit(next, &mut queue))).collect();
            let mut expected = HashSet::new();
            let expanded = system.successors(&packed, None, &mut Default::default(), &mut |action, next| {
                expected.insert((action as usize, next));
                ControlFlow::Continue(())
            });
            assert_eq!(found, expected, "{state:?} of {name}");
            let moment =
                Moment { state: &state, last: None, can: &|_| false, is_stuck: &|| found.is_empty() };
            let truths =
                conditions.iter().map(|(condition, _)| condition.holds(structure, &moment)).collect_vec();
            let in_engine = conditions.iter().map(|(_, error)| match error {
                Some(error) => system.goal(error).holds(&packed, expanded).unwrap(),
                None => expanded.halt.is_some(),
            });
            assert_eq!(truths, in_engine.collect_vec(), "{state:?} of {name}");
            assert_eq!(
                found.is_empty() && !structure.is_terminated(&state),
                truths[0],
                "{state:?} of {name}"
            );
            visited += 1;
        }
        Some(visited)
    }

    /// Asserts that `backend` agrees with the engine on the properties whose verdict `is_wanted`. A violation counts
    /// only if the reference semantics follows its counterexample. Returns the number of properties.
    fn compare_backend(&self, name: &str, backend: &dyn Backend, is_wanted: fn(bool) -> bool) -> usize {
        let Subject { instance, system, violations } = self;
        let budget = Budget::unlimited();
        let searched = search(
            instance,
            system,
            &violations.iter().collect_vec(),
            Reduction::default(),
            &Limits::new(&budget),
        );
        let verdicts = searched.found.into_iter().map(|found| matches!(found.unwrap(), Status::Proved(())));
        let wanted = violations.iter().zip(verdicts).filter(|(_, holds)| is_wanted(*holds)).collect_vec();
        let recorded = Function(&|program, _| ask(backend, program));
        for (violation, holds) in &wanted {
            let found = run_verifier(&recorded.verifier(), instance, system, "checked", violation, &budget);
            assert_eq!(
                (found.is_proved(), found.violation().is_some()),
                (*holds, !holds),
                "{name}: {:?}",
                found.status
            );
        }
        wanted.len()
    }
}

/// Calls `each` with the instances of a case that have the [`interesting_size`].
fn each_subject(case: &Case, mut each: impl FnMut(&Subject<'_>)) {
    let protocol = paramcheck_rewriting_protocol::lower::load(&case.source.text).protocol.unwrap();
    for net in nets(&protocol.architecture, interesting_size(case)) {
        each(&Subject::new(&protocol, &net).unwrap());
    }
}

#[test]
fn the_triples_agree_with_the_engine_on_the_cases() {
    let mut states = 0;
    for case in cases() {
        let limit = count(300, 20_000) as usize;
        each_subject(&case, |subject| states += subject.compare_triples(&case.source.name, limit).unwrap());
    }
    assert!(states > 4_000, "{states}");
}

#[test]
fn the_triples_agree_with_the_engine_on_random_protocols() {
    let mut compared = 0;
    let mut with_sorts = 0;
    let mut states = 0;
    let seeds = seeds(50, 50);
    for seed in seeds.clone() {
        let (text, protocol) = random::protocol(seed, Fragment::Relational);
        let Some(net) = nets(&protocol.architecture, 2 + seed as usize % 2).last() else { continue };
        let Some(subject) = Subject::new(&protocol, &net) else { continue };
        let Some(count) = subject.compare_triples(&format!("seed {seed}:\n{text}"), 60) else { continue };
        let has_sort = protocol.variables.iter().any(|variable| variable.ty.sort().is_some());
        (compared, with_sorts, states) = (compared + 1, with_sorts + usize::from(has_sort), states + count);
    }
    let is_enough = compared * 2 > seeds.count() && with_sorts * 10 > compared && states > 10 * compared;
    assert_enough!(is_enough, "{compared} instances, {with_sorts} with sorts, {states} states");
}

/// A numbering with too few values would lose the steps that choose two values between adjacent ones.
#[test]
fn a_step_can_choose_several_new_values() {
    let text = "type Key ordered; type Data; component P { var low, high: Key = any; var data: Data = any; }
        action split(p: P, a, b: Key) when p.low < a & a < b & b < p.high { p.low := a; p.high := b; }
        action below(p: P, a, b: Key) when a < b & b < p.low { p.low := a; p.high := b; }
        action above(p: P, a, b: Key) when p.high < a & a < b { p.low := a; p.high := b; }
        action draw(p: P, c, d: Data) when c != d & (forall q in P: q.data != c & q.data != d) { p.data := d; }
        system many P;";
    let protocol = paramcheck_rewriting_protocol::lower::load(text).protocol.unwrap();
    let net = nets(&protocol.architecture, 2).next().unwrap();
    // There are 75 weak orders of four keys, and two partitions of the data.
    assert_eq!(Subject::new(&protocol, &net).unwrap().compare_triples(text, usize::MAX), Some(150));
}

#[test]
#[ignore = "runs Spin"]
fn the_counterexamples_of_spin_are_runs_of_the_cases() {
    let mut count = 0;
    for case in cases().into_iter().filter(|case| is_sampled(&case.source.name, 3)) {
        each_subject(&case, |it| count += it.compare_backend(&case.source.name, &spin::Spin, |holds| !holds));
    }
    assert!(count >= 4, "{count}");
}

/// The model has a fault, a deadlock, several initial states and an ordered type.
#[test]
#[ignore = "runs Spin, NuSMV, Z3, ESBMC and CBMC"]
fn all_back_ends_agree() {
    let text = "type Key ordered; var key, top: Key = any; var steps: 0..2 = 0; init key < top;
        component P { states on, off; init on; on -> off when steps == 1; }
        action raise(p: P, k: Key) when p.state == on & key < k & k < top { key := k; steps := steps + 1; }
        invariant below = key < top; error twice = steps == 2; error stuck = deadlock & steps == 2;
        system many P;";
    let protocol = paramcheck_rewriting_protocol::lower::load(text).protocol.unwrap();
    let net = nets(&protocol.architecture, 1).next().unwrap();
    let subject = Subject::new(&protocol, &net).unwrap();
    for backend in [&spin::Spin as &dyn Backend, &nusmv::NuSmv, &z3::Z3, &esbmc::Esbmc, &cbmc::Cbmc] {
        assert_eq!(subject.compare_backend(backend.about().name, backend, |_| true), 5);
    }
}
