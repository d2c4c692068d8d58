//! Tests of the search on systems built by hand.

use paramcheck_base::limits::StopSwitch;
use paramcheck_explicit::system::Wide;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::*;
use crate::nets::system::trace::replay;
use crate::nets::tests::token_ring;

fn ring(size: usize) -> Net {
    let system = token_ring();
    unfold(&system, &trees(&system, size).next().unwrap())
}

/// Independent counters that run from 0 to `last`.
fn counters(count: usize, last: usize) -> Net {
    crate::nets::tests::counters(&vec![last + 1; count])
}

/// Searches the markings of `net` for one that `goal` accepts, as [`explore_net`] does for an error.
fn search(
    net: &Net,
    goal: impl Fn(&Marking) -> Option<bool> + Sync,
    max_states: usize,
    budget: &Budget,
) -> NetExploration {
    let layout = Layout::of_net(net);
    let limits = Limits { max_states, ..Limits::new(budget) };
    let goals: [StateGoal<'_, Wide>; 1] = [StateGoal::new(|state: &Wide, _| goal(&layout.unpack(state)))];
    let Ok(system) = NetSystem::new(net, &layout, budget) else {
        return NetExploration::withdrawn(budget.check().unwrap_err(), 1, &limits);
    };
    run(&system, &goals, 1, &limits)
}

/// The trace to the goal of [`search`].
fn trace(mut found: NetExploration) -> Trace {
    assert_eq!((found.end, found.reach(0)), (End::Reached, Reach::Reached));
    found.errors.remove(0).trace.unwrap()
}

#[test]
fn all_markings_of_a_ring_are_found() {
    let found = search(&ring(5), |_| Some(false), 1000, &Budget::unlimited());
    assert_eq!((found.end, found.states, found.reach(0)), (End::Exhausted, 5, Reach::Unreached));
}

#[test]
fn all_markings_of_counters_are_found_each_once() {
    for (count, last) in [(1, 0), (3, 4), (2, 120), (1, 5_000)] {
        let net = counters(count, last);
        let mut seen = std::collections::HashSet::new();
        let all = reachable(&net, 1_000_000, &Budget::unlimited(), |marking| {
            assert!(seen.insert(marking.clone()));
        });
        assert!(all);
        assert_eq!(seen.len(), (last + 1).pow(count as u32));
    }
}

#[test]
fn the_trace_is_shortest_and_replays() {
    let net = counters(3, 4);
    let goal = |marking: &Marking| marking.iter().map(|state| state.index()).sum::<usize>() == 7;
    let decided = |marking: &Marking| Some(goal(marking));
    let shortest = trace(search(&net, decided, 1_000_000, &Budget::unlimited()));
    assert_eq!(shortest.steps.len(), 7);
    assert!(goal(&replay(&net, &shortest).unwrap()));
    // The initial marking can be a goal.
    let found = search(&net, |_| Some(true), 9, &Budget::unlimited());
    assert_eq!(found.states, 1);
    assert_eq!(replay(&net, &trace(found)), Ok(net.initial()));
}

#[test]
fn limits_end_the_search_as_values() {
    let net = counters(3, 4);
    let unlimited = Budget::unlimited();
    let limited = |max_states| {
        let found = search(&net, |_| Some(false), max_states, &unlimited);
        (found.end, found.states, found.reach(0))
    };
    assert_eq!(limited(125), (End::Exhausted, 125, Reach::Unreached));
    assert_eq!(limited(124), (End::StateLimit, 124, Reach::Undecided));
    assert_eq!(limited(0), (End::StateLimit, 0, Reach::Undecided));
    // An undecided marking ends the search, after its successors have been inserted.
    let found = search(&net, |_| None, 9, &unlimited);
    assert_eq!((found.end, found.states, found.reach(0)), (End::Undecided, 4, Reach::Undecided));
    // A goal marking at the same distance takes precedence, regardless of the order of evaluation.
    let last = |marking: &Marking| marking.iter().position(|state| state.index() == 1);
    let goal = |marking: &Marking| last(marking).map_or(Some(false), |first| (first == 1).then_some(true));
    assert_eq!(trace(search(&net, goal, 9, &unlimited)).steps.len(), 1);
    let switch = StopSwitch::default();
    switch.stop(Stop::Interrupted);
    let stopped = Budget { switch, ..Budget::unlimited() };
    let found = search(&net, |_| Some(false), 1000, &stopped);
    assert_eq!((found.end, found.states), (End::Stopped(Stop::Interrupted), 0));
    assert_eq!(found.reach(0), Reach::Undecided);
}

#[test]
fn an_ended_budget_ends_every_way_of_preparing() {
    let system = token_ring();
    let net = ring(70);
    let budget = Budget::unlimited();
    budget.switch.stop(Stop::Memory);
    for reduction in [Reduction::None, Reduction::Symmetry] {
        let errors = [&ErrorFormula::Deadlock];
        let found = explore_net(&system, &net, &errors, reduction, &Limits::new(&budget), Until::Exhausted);
        assert_eq!((found.end, found.states), (End::Stopped(Stop::Memory), 0));
        // Nothing is known of the error, and nothing else is claimed.
        assert_eq!(found.errors.len(), 1);
        assert!(found.errors[0].trace.is_none());
        let found =
            explore_net(&system, &net, &errors, Reduction::default(), &Limits::new(&budget), Until::Reached);
        assert_eq!(
            (found.end, found.states, found.reach(0)),
            (End::Stopped(Stop::Memory), 0, Reach::Undecided)
        );
    }
    let layout = Layout::of_net(&net);
    assert_eq!(Symmetry::new(&system, &net, &layout, &[], &budget).err(), Some(Stop::Memory));
    assert_eq!(NetSystem::<Wide>::new(&net, &layout, &budget).err(), Some(Stop::Memory));
    assert!(!reachable(&net, 1_000, &budget, |_| panic!("nothing is known")));
}
