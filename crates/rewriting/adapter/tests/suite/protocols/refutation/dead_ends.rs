//! No search with larger bounds refutes what sets of values claim about the future of a state.

use std::collections::{HashSet, VecDeque};

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_interface::Truth;
use paramcheck_rewriting_protocol::instance::{Instance, Representation, State, signature};
use paramcheck_rewriting_protocol::local_deadlock::LocalDeadlock;
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_protocol::semantics::{Interpreter, ValueSets};
use paramcheck_rewriting_protocol::temporal::{Continuation, Demand, Target};
use paramcheck_rewriting_search::stuck::StuckTest;
use paramcheck_rewriting_test_support::edits::Edit;
use paramcheck_rewriting_test_support::random::protocol::{Fragment, protocol};
use paramcheck_rewriting_test_support::{Context, random};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::scale::{assert_enough, seeds};

/// The bound of the instance in which the claims are made, and that of the search.
const BOUNDS: [usize; 2] = [2, 9];

/// The number of steps of the run whose states are tested.
const STEPS: usize = 12;

/// The maximum number of states that are searched from one of them.
const MAX_STATES: usize = 60;

/// The work for one model, in budget checks.
const WORK: u64 = 400;

/// Returns a model with unbounded types, or else with many other constructs. It may be invalid.
fn text(seed: u64) -> String {
    match seed % 8 {
        0 | 1 => random::unbounded::text(seed),
        2 => random::arithmetic::text(seed),
        3 => random::timers::text(seed),
        4 => random::combination::text(seed),
        5 => protocol(seed, Fragment::Whole).0,
        6 => random::capacities::text(seed),
        _ => Edit::Clock.apply(&random::bystanders::with_failures(seed)).unwrap(),
    }
}

/// Returns the instances with both [`BOUNDS`] for one tree with up to `size` components, if the model has any.
fn nets(protocol: &Protocol, size: usize) -> Option<[Net; 2]> {
    let system = &protocol.architecture;
    let tree = (1..=size).rev().find_map(|size| trees(&system.without_bounds(), size).next())?;
    Some(BOUNDS.map(|bound| unfold(system, &system.with_bounds(tree.clone(), &system.bounds_from(bound)))))
}

/// Returns the targets of `local_deadlock` and of the `possible` properties that the model's liveness properties suggest.
fn targets(instance: &Instance<'_>) -> Vec<Target> {
    let protocol = instance.protocol;
    let mut obligations = Vec::new();
    if let Some(local) = LocalDeadlock::new(protocol) {
        obligations = instance.local_obligations(&local);
    }
    for mut response in protocol.responses.clone() {
        if response.locals.iter().all(|local| !protocol.is_value_sort(&local.ty)) {
            response.is_possibility = true;
            obligations.extend(instance.responses(&response).unwrap());
        }
    }

    // No state reaches these targets, so the sets grow to the end.
    let mut targets = Vec::new();
    for continuation in [Continuation::Any, Continuation::WithoutUnfair] {
        targets.push(Target { continuation, ..truth(false).into() });
    }
    for obligation in obligations {
        let Demand::Possible(target) = obligation.demand else { unreachable!("the property is `possible`") };
        targets.push(target);
    }
    targets
}

/// The numbers of things that a test has seen.
#[derive(Debug, Default)]
struct Tally {
    /// The models with at least one tested state.
    models: usize,
    /// The claims that a component is stuck.
    stuck: usize,
    /// The claims that a condition can no longer hold.
    impossible: usize,
    /// The claims from whose state the search has reached a state that the smaller instance lacks.
    beyond_bounds: usize,
}

/// One model in two instances, which differ only in their bounds.
struct Pair<'a> {
    small: Interpreter<'a>,
    large: Interpreter<'a>,
}

impl Pair<'_> {
    /// Whether two states of the instances have the same values.
    fn are_same(&self, small: &State, large: &State) -> bool {
        ValueSets::of(self.small.instance, small).contain(self.large.instance, large)
    }

    /// Tests the states of a random run.
    fn walk(&self, random: &mut Random, tally: &mut Tally) -> Result<(), Stop> {
        let (Ok(Some(mut small)), Ok(Some(mut large))) =
            (self.small.first_initial_state(), self.large.first_initial_state())
        else {
            return Ok(());
        };
        if !self.are_same(&small, &large) {
            return Ok(());
        }

        tally.models += 1;
        let successors = |interpreter: &Interpreter<'_>, state: &State| {
            let steps = Continuation::Any.steps(interpreter, state)?;
            Ok::<_, Stop>(steps.into_iter().flat_map(|step| step.target).collect_vec())
        };
        for step in 0..=STEPS {
            if step % 4 == 0 {
                for continuation in [Continuation::Any, Continuation::WithoutUnfair] {
                    self.test(continuation, &small, &large, tally)?;
                }
            }

            let mut targets = successors(&self.small, &small)?;
            if targets.is_empty() {
                break;
            }
            small = targets.swap_remove(random.below(targets.len() as u64) as usize);
            let same = successors(&self.large, &large)?.into_iter().find(|it| self.are_same(&small, it));
            large = same.expect("the larger instance has every step");
        }
        Ok(())
    }

    /// Asserts that the claims about the state `small` hold for the nearest states after `large`.
    fn test(
        &self,
        continuation: Continuation,
        small: &State,
        large: &State,
        tally: &mut Tally,
    ) -> Result<(), Stop> {
        let own = targets(self.small.instance);
        let mut sets = ValueSets::of(self.small.instance, small);
        let excluded = sets.grow(&self.small, continuation, &own.iter().collect_vec())?;
        assert!(sets.refute(&self.small, small, &excluded.iter().map(|at| &own[*at]).collect_vec())?);

        let targets = targets(self.large.instance);
        let claims = excluded[1..].iter().map(|position| &targets[*position]).collect_vec();
        let mut seen = HashSet::from([self.large.canonical(large)]);
        let mut queue = VecDeque::from([large.clone()]);
        let mut is_beyond = false;
        while let Some(state) = queue.pop_front() {
            assert!(sets.contain(self.large.instance, &state), "{state:?} is outside {sets:?}");
            is_beyond |= self.is_beyond(&state);

            let steps = continuation.steps(&self.large, &state)?;
            for target in &claims {
                assert_eq!(self.large.holds(&target.condition, &state)?, Ok(false), "in {state:?}");
                assert!(!target.is_changed(&state, &steps), "in {state:?}");
            }
            for target in steps.into_iter().flat_map(|step| step.target) {
                if seen.len() < MAX_STATES && seen.insert(self.large.canonical(&target)) {
                    queue.push_back(target);
                }
            }
        }

        let stuck = claims.iter().filter(|target| target.change.is_some()).count();
        tally.stuck += stuck;
        tally.impossible += claims.len() - stuck;
        if is_beyond {
            tally.beyond_bounds += claims.len();
        }
        Ok(())
    }

    /// Whether a state of the larger instance stores a number that the smaller one lacks.
    fn is_beyond(&self, state: &State) -> bool {
        let large = self.large.instance;
        large.slots.enumerate().any(|(id, slot)| {
            let ty = large.slot_type(id);
            large.protocol.is_unbounded_number(ty)
                && !large.has_tables(slot.variable)
                && self.small.instance.reference_to(ty, state[id] - large.zero(ty)).is_none()
        })
    }
}

/// Tests models until there are `count`.
#[expect(clippy::print_stdout, reason = "a long run reports how many claims it has tested")]
fn compare(seeds: impl Iterator<Item = u64>, count: usize) {
    let mut tally = Tally::default();
    for seed in seeds {
        let text = text(seed);
        let _context = Context(seed, &text);
        let Some(protocol) = &lower::load(&text).protocol else { continue };
        let random = &mut Random::new(seed);
        let size = if protocol.architecture.types.len() > 2 { 3 } else { 1 + random.below(2) as usize };
        let Some(nets) = nets(protocol, size) else { continue };

        let budget = &Budget::unlimited().with_work(WORK);
        let signature = &signature(protocol, protocol.responses.iter().map(|response| &response.to));
        let is_flat = random.below(2) == 0;
        let instances = nets.each_ref().map(|net| {
            let representation = if is_flat { Representation::Flat } else { Representation::interned() };
            Instance::represented(protocol, net, signature, representation, budget)
        });
        let [Ok(small), Ok(large)] = &instances else { continue };

        let pair = Pair { small: Interpreter::new(small, budget), large: Interpreter::new(large, budget) };
        assert!(matches!(pair.walk(random, &mut tally), Ok(()) | Err(Stop::Work)));
    }

    println!("{tally:?}");
    assert_enough!(tally.models >= count && tally.stuck >= count / 2, "{tally:?}");
    assert_enough!(tally.impossible >= count / 10 && tally.beyond_bounds >= count / 10, "{tally:?}");
}

#[test]
fn no_larger_bound_refutes_sets_of_values() {
    compare(seeds(200, 800), 100);
}

#[test]
#[ignore = "takes a minute"]
fn slow_no_larger_bound_refutes_sets_of_values_on_many_models() {
    compare(1..=1_600, 1_000);
}

/// The worker's only step is too far away for a search, and always has a runtime error.
#[test]
fn a_runtime_error_blocks_no_step_in_sets_of_values() {
    let steps = [
        "{ w.n += 1; }",
        "{ assert false; w.n := 0; }",
        "{ w.n := w.n / k; }",
        "{ w.n := to.n; }",
        "{ if seen[k + 2] { w.n := 0; } }",
        "& to.n == 0 { w.n := 0; }",
        "& (k == 1 | now % 2 == 0 & seen[k + 2]) { w.n := 0; }",
    ];
    for step in steps {
        let text = format!(
            "var now: nat = 0; var k: -2..1 = 0; var seen[0..1]: bool = false; var to: Worker? = none;
             component Worker {{ var n: 0..2 = 2; }} system Worker;
             action tick() {{ now += 1; }}
             action work(w: Worker) when now > 1000000 {step}"
        );
        let protocol = &lower::load(&text).protocol.unwrap();
        let budget = &Budget::unlimited();
        let [net, _] = &nets(protocol, 1).unwrap();
        let instance = &Instance::new(protocol, net, &signature(protocol, []), budget).unwrap();
        let interpreter = &Interpreter::new(instance, budget);

        let start = interpreter.first_initial_state().unwrap().unwrap();
        let worker = &targets(instance)[2];
        let excluded = ValueSets::of(instance, &start).grow(interpreter, Continuation::Any, &[worker]);
        assert_eq!(excluded, Ok(Vec::new()), "{step}");
    }
}

/// The worker waits for a relation, so only a search of a thousand states shows that it is stuck.
#[test]
fn the_work_of_a_search_for_a_dead_end_grows_with_the_size_of_a_state() {
    for (slots, expected) in [(2, Ok(Truth::Violated)), (2_000, Err(Stop::Work))] {
        let text = format!(
            "var x, y: 0..999 = 0; var unused[1..{slots}]: bool = false; system Worker;
             component Worker {{ states waiting, done; init waiting; waiting -> done when x != y; }}
             action tick() {{ x := (x + 1) % 1000; y := (y + 1) % 1000; }}"
        );
        let protocol = &lower::load(&text).protocol.unwrap();
        let [net, _] = &nets(protocol, 1).unwrap();
        let instance = &Instance::new(protocol, net, &signature(protocol, []), &Budget::unlimited()).unwrap();

        let budget = &Budget::unlimited().with_work(100);
        let interpreter = &Interpreter::new(instance, budget);
        let start = &interpreter.first_initial_state().unwrap().unwrap();
        let test = StuckTest::new(instance, &LocalDeadlock::new(protocol).unwrap());
        assert_eq!(test.judge(interpreter, start, None), expected, "{slots}");
    }
}

/// The worker can move only when `now` is beyond both bounds, so only forged sets show that it is stuck.
#[test]
fn forged_sets_of_values_are_rejected() {
    let text = "var now: nat = 0; var is_open: bool = false; system Worker;
        component Worker { states waiting, done; init waiting; final done; waiting -> done when is_open; }
        action open() when now == 20 { is_open := true; }
        action tick() when now != 30 { now += 1; }";
    let protocol = &lower::load(text).protocol.unwrap();
    let budget = &Budget::unlimited();
    let [net, _] = &nets(protocol, 1).unwrap();
    let instance = &Instance::new(protocol, net, &signature(protocol, []), budget).unwrap();
    let interpreter = &Interpreter::new(instance, budget);

    let targets = targets(instance);
    let (never, worker) = (&targets[0], &targets[2]);
    let closed = |state: &State| {
        let mut sets = ValueSets::of(instance, state);
        sets.grow(interpreter, Continuation::Any, &[never]).unwrap();
        assert_eq!(sets.refute(interpreter, state, &[never]), Ok(true));
        sets
    };

    // The instance has no step from the last state, but the model has.
    let mut last = interpreter.first_initial_state().unwrap().unwrap();
    while let Some(step) = Continuation::Any.steps(interpreter, &last).unwrap().pop() {
        last = step.target.unwrap();
    }
    assert_eq!(ValueSets::of(instance, &last).refute(interpreter, &last, &[worker]), Ok(false));
    assert_eq!(closed(&last).refute(interpreter, &last, &[worker]), Ok(false));

    // These sets are valid, but for a state in which the clock has passed its chance.
    let larger = unfold(&protocol.architecture, &protocol.architecture.rebounded(net.tree(), &[40]));
    let larger = &Instance::new(protocol, &larger, &signature(protocol, []), budget).unwrap();
    let later = &Interpreter::new(larger, budget);
    let mut late = later.first_initial_state().unwrap().unwrap();
    for _ in 0..21 {
        late = Continuation::Any.steps(later, &late).unwrap().pop().unwrap().target.unwrap();
    }
    let mut sets = ValueSets::of(larger, &late);
    assert_eq!(sets.grow(later, Continuation::Any, &[worker]), Ok(vec![0]));
    assert_eq!(sets.refute(later, &late, &[worker]), Ok(true));
    assert_eq!(sets.refute(interpreter, &last, &[worker]), Ok(false));
}
