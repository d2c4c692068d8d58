//! The engine agrees with the reference interpreter on random protocols.

use std::collections::HashSet;
use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::Limits;
use paramcheck_explicit::system::{Halt, Packed, TransitionSystem};
use paramcheck_program::goal::StateCondition;
use paramcheck_rewriting_protocol::instance::{Instance, State, signature};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Protocol};
use paramcheck_rewriting_protocol::semantics::{Interpreter, Origin, Step};
use paramcheck_rewriting_search::safety::{Violation, search};
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_successors::ground::error_condition;
use paramcheck_rewriting_successors::nets::system::search::Reduction;
use paramcheck_rewriting_successors::system::{NoSystem, ProtocolSystem};
use paramcheck_rewriting_test_support::random::protocol as random;
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_test_support::{Context, nets};
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_test_support::scale::{assert_enough, is_fresh, seeds};

/// The number of states of one instance after which the reference interpreter stops.
const MAX_STATES: usize = 120;

/// The number of steps from one state after which the comparison stops.
const MAX_STEPS: usize = 300;

/// The maximum number of combinations of initial values of an instance that is compared.
const MAX_INITIAL: usize = 60;

/// The numbers of instances with some feature, and of states.
#[derive(Debug, Default)]
struct Counts {
    instances: usize,
    /// The instances with at least ten states.
    nontrivial: usize,
    /// The instances whose whole state space was compared.
    complete: usize,
    with_faults: usize,
    with_deadlocks: usize,
    with_sorts: usize,
    /// The properties that hold, and those whose shortest counterexample has at least two steps.
    proved: usize,
    violated_late: usize,
    states: usize,
}

/// A step, as both sides can name it.
type Successor = (Origin, Vec<ComponentId>, State);

/// The engine and the interpreter of one instance.
struct Pair<'a> {
    interpreter: Interpreter<'a>,
    system: ProtocolSystem,
    /// The error conditions, `deadlock` first.
    errors: Vec<(&'a Expr, StateCondition)>,
}

impl Pair<'_> {
    fn canonical(&self, state: &Packed) -> State {
        self.interpreter.canonical(&self.system.unpack(state))
    }

    fn is_too_wide(&self, canonical: &State) -> bool {
        let mut steps = 0;
        self.system.expand(&self.system.pack(canonical).unwrap(), &mut Default::default(), &mut |_, _| {
            steps += 1;
            if steps > MAX_STEPS { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        steps > MAX_STEPS
    }

    /// Compares the steps and the error conditions in one canonical state. Returns the steps, and the truth of
    /// `fault` followed by that of each error condition.
    fn compare_state(&self, canonical: &State) -> (Vec<Step>, Vec<bool>) {
        let Pair { interpreter, system, errors } = self;
        let packed = system.pack(canonical).unwrap();
        assert_eq!(self.canonical(&packed), *canonical);
        let state = system.unpack(&packed);
        let steps = interpreter.steps(&state, &interpreter.known(&state)).unwrap();
        let successor = |step: &Step| {
            let target = interpreter.canonical(step.target.as_ref().ok()?);
            Some((step.origin, step.components(interpreter.instance), target))
        };
        let expected: HashSet<Successor> = steps.iter().filter_map(successor).collect();
        let mut found = HashSet::new();
        let expanded = system.successors(&packed, None, &mut Default::default(), &mut |action, target| {
            let command = &system.commands[action as usize];
            let state = self.canonical(&target);
            assert_eq!(system.pack(&state), Some(target), "the successor is not canonical");
            found.insert((command.origin, command.arguments.clone(), state));
            ControlFlow::Continue(())
        });
        assert!(found == expected, "in {state:?}: {:?}", found.symmetric_difference(&expected));
        let has_fault = steps.iter().any(|step| step.target.is_err());
        assert_eq!(expanded.halt.map(|halt| matches!(halt, Halt::Fault(..))), has_fault.then_some(true));
        assert_eq!(expanded.is_dead(), steps.is_empty(), "in {state:?}");
        assert!(!has_fault || interpreter.instance.protocol.can_fault(), "the types exclude a fault");
        let truths = errors.iter().map(|(error, ground)| {
            let holds = match error.kind {
                ExprKind::Deadlock => steps.is_empty() && !interpreter.is_final(&state),
                _ => interpreter.holds(error, &state).unwrap() != Ok(false),
            };
            assert_eq!(system.goal(ground).holds(&packed, expanded), Some(holds), "in {state:?}: {error:?}");
            holds
        });
        let truths = [has_fault].into_iter().chain(truths).collect();
        (steps, truths)
    }

    /// Compares the states in breadth-first order and, if there are few, also the results of the engine's search.
    fn compare_space(&self, initial: Vec<State>, counts: &mut Counts) {
        let mut seen: HashSet<State> = initial.iter().cloned().collect();
        let mut queue = initial.into_iter().map(|state| (state, 0)).collect_vec();
        // For each violation, the distance of each state that has it.
        let mut distances = vec![Vec::new(); 1 + self.errors.len()];
        let mut visited = 0;
        while visited < MAX_STATES
            && let Some((state, distance)) = queue.get(visited).cloned()
        {
            if self.is_too_wide(&state) {
                break;
            }
            let (steps, truths) = self.compare_state(&state);
            truths.iter().positions(|holds| *holds).for_each(|position| distances[position].push(distance));
            let targets = steps.iter().flat_map(|step| &step.target).map(|it| self.interpreter.canonical(it));
            queue.extend(targets.filter(|target| seen.insert(target.clone())).map(|it| (it, distance + 1)));
            visited += 1;
        }
        let instance = self.interpreter.instance;
        counts.instances += 1;
        counts.states += visited;
        counts.nontrivial += usize::from(visited >= 10);
        counts.with_faults += usize::from(!distances[0].is_empty());
        counts.with_deadlocks += usize::from(!distances[1].is_empty());
        counts.with_sorts +=
            usize::from(instance.slots.indices().any(|it| instance.slot_type(it).sort().is_some()));
        if visited < queue.len() {
            return;
        }
        counts.complete += 1;
        let budget = Budget::unlimited();
        let all = search(instance, &self.system, &[], Reduction::default(), &Limits::new(&budget));
        assert_eq!((all.states, all.depth), (visited, queue.last().map_or(0, |(_, distance)| *distance)));
        assert_eq!([all.faulty, all.deadlocks], [0, 1].map(|position| distances[position].len() as u64));
        let conditions = self.errors.iter().map(|(error, _)| Violation::Condition((*error).clone()));
        let violations = [Violation::Fault].into_iter().chain(conditions).collect_vec();
        let searched = search(
            instance,
            &self.system,
            &violations.iter().collect_vec(),
            Reduction::default(),
            &Limits::new(&budget),
        );
        for (found, distances) in searched.found.into_iter().zip_eq(distances) {
            let length = match found.unwrap() {
                Status::Proved(()) => None,
                Status::Violated(run) => Some(run.steps.len()),
                Status::Unknown(unknown) => panic!("{unknown:?}"),
            };
            assert_eq!(length, distances.first().copied());
            counts.proved += usize::from(length.is_none());
            counts.violated_late += usize::from(length >= Some(2));
        }
    }
}

/// The initial states of an instance, or `None` if there are more than [`MAX_INITIAL`].
fn initial_states(interpreter: &Interpreter<'_>) -> Option<Vec<State>> {
    let mut states = Vec::new();
    let add = &mut |state| {
        states.push(state);
        states.len() <= MAX_INITIAL
    };
    interpreter.initial_states(&interpreter.partial(), add).unwrap();
    (states.len() <= MAX_INITIAL).then_some(states)
}

fn compare_instance(protocol: &Protocol, net: &Net, counts: &mut Counts) {
    let budget = Budget::unlimited();
    let deadlock = protocol.deadlock();
    let errors = [&deadlock].into_iter().chain(protocol.properties.iter().map(|it| &it.error)).collect_vec();
    let signature = signature(protocol, errors.iter().copied());
    let instance = Instance::new(protocol, net, &signature, &budget).unwrap();
    let interpreter = Interpreter::new(&instance, &budget);

    // Both sides prune while they choose initial values. Here the `init` conditions see complete states only.
    let mut unconstrained = protocol.clone();
    unconstrained.initial.clear();
    let unconstrained = Instance::new(&unconstrained, net, &signature, &budget).unwrap();
    let Some(candidates) = initial_states(&Interpreter::new(&unconstrained, &budget)) else { return };
    let filtered = candidates.into_iter().map(|it| Ok(interpreter.is_initial(&it)?.then_some(it)));
    let filtered: Result<Vec<State>, paramcheck_rewriting_protocol::semantics::Halt> =
        filtered.flatten_ok().collect();
    let system = ProtocolSystem::new(&instance, usize::MAX, &budget);
    let Ok(initial) = filtered else { return assert_eq!(system.err(), Some(NoSystem::InitialFault)) };

    // The conditions determine the order in which the slots get their values.
    let sorted = |states: &[State]| {
        states.iter().map(|state| interpreter.canonical(state).as_slice().to_vec()).sorted().collect_vec()
    };
    assert_eq!(initial_states(&interpreter).as_deref().map(sorted), Some(sorted(&initial)));

    let ground = |error| (error, error_condition(&instance, error, &budget).unwrap());
    let pair =
        Pair { interpreter, system: system.unwrap(), errors: errors.into_iter().map(ground).collect() };
    let initial = initial.iter().map(|state| pair.interpreter.canonical(state)).unique().collect_vec();
    let found: HashSet<State> = pair.system.initial().iter().map(|state| pair.canonical(state)).collect();
    assert_eq!(found, initial.iter().cloned().collect());
    pair.compare_space(initial, counts);
}

/// Compares one instance with at most two components, and one with three or four, of each random protocol.
fn engine_agrees_with_interpreter(fragment: Fragment, seeds: impl Iterator<Item = u64>) {
    let mut counts = Counts::default();
    for seed in seeds {
        // Only the fixed seeds count, since fresh ones can lack a rare feature by chance.
        let counts = if is_fresh(seed) { &mut Counts::default() } else { &mut counts };

        let (text, protocol) = random::protocol(seed, fragment);
        let _context = Context(seed, &text);
        for size in [if seed % 8 == 0 { 1 } else { 2 }, if seed % 8 == 1 { 4 } else { 3 }] {
            let all = nets(&protocol.architecture, size).collect_vec();
            if !all.is_empty() {
                compare_instance(&protocol, &all[(seed / 8) as usize % all.len()], counts);
            }
        }
    }

    let Counts { instances, nontrivial, complete, with_faults, with_deadlocks, with_sorts, .. } = counts;
    let is_rare = |count: usize| count * 25 < instances;
    let has_sorts = fragment != Fragment::Relational || !is_rare(with_sorts);
    assert_enough!(nontrivial * 2 > instances && complete * 2 > instances && has_sorts, "{counts:?}");
    let features = [with_faults, with_deadlocks, counts.proved, counts.violated_late];
    assert_enough!(!features.into_iter().any(is_rare) && counts.states > 20 * instances, "{counts:?}");
}

#[test]
fn the_engine_agrees_with_the_interpreter_in_the_finite_fragment() {
    engine_agrees_with_interpreter(Fragment::Finite, seeds(100, 150));
}

#[test]
fn the_engine_agrees_with_the_interpreter_in_the_relational_fragment() {
    engine_agrees_with_interpreter(Fragment::Relational, seeds(200, 350));
}

#[test]
fn the_engine_agrees_with_the_interpreter_on_counts_and_sets() {
    engine_agrees_with_interpreter(Fragment::Notation, seeds(100, 150));
}

#[test]
fn nearly_all_random_texts_are_valid() {
    for fragment in [Fragment::Finite, Fragment::Relational, Fragment::Notation, Fragment::Thresholds] {
        let loaded =
            (1..=200).map(|seed| paramcheck_rewriting_protocol::lower::load(&random::text(seed, fragment)));
        let errors =
            loaded.filter_map(|it| it.diagnostics.into_iter().find(|it| it.is_error())).collect_vec();

        // The generator does not avoid a read of what `any` has chosen, nor of what another iteration assigns.
        assert!(errors.len() <= 30, "{:#?}", errors.iter().map(|error| &error.message).collect_vec());
    }
}
