//! Decides whether a target can still be reached from one state. That is the goal of `possible`, or a change of a component.
//!
//! Two tests complement each other. [`ValueSets`] need no search and ignore the bounds, but forget how variables are
//! related. The search of all continuations is exact, unless it reaches an open state or a runtime error, either of which
//! may hide a way to the target. It also rechecks the first test on some states, by the reference semantics.

use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_interface::Truth;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::local_deadlock::LocalDeadlock;
use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step, ValueSets};
use paramcheck_rewriting_protocol::temporal::{Continuation, Demand, Target};
use paramcheck_rewriting_unfolding::net::ComponentId;
use rustc_hash::FxHashSet;

use super::continuations::{Order, Successors, Traversal, Unobserved, Visit};
use super::safety::Counterexample;
use super::temporal::{Lasso, Refutation, undecided};

/// The number of values in the states that a search generates, if the verdict does not depend on its end.
const MAX_OPTIONAL_VALUES: usize = 1 << 18;

/// The tests for the stuck components of one instance.
#[derive(Clone, Debug)]
pub struct StuckTest {
    /// The targets of `local_deadlock`. Those of resources come last.
    targets: Vec<Target>,
}

/// The future of the components in one state. It omits those that may stop, and those about which a doubt remains.
#[derive(Clone, Debug, Default)]
pub struct Prospects {
    /// The components that never change again, and may not stop.
    pub stuck: Vec<ComponentId>,
    /// The components that can still change.
    pub moving: Vec<ComponentId>,
}

/// Returns the counterexample for a run in whose last state `component` is stuck. It does not check that.
pub fn refutation(run: Counterexample, component: ComponentId) -> Refutation {
    Refutation { lasso: Lasso { run, loop_from: None }, component: Some(component), stops: false }
}

fn component_of(target: &Target) -> ComponentId {
    target.change.as_ref().expect("the target is about a component").component
}

impl StuckTest {
    /// Prepares the tests.
    pub fn new(instance: &Instance<'_>, local: &LocalDeadlock) -> StuckTest {
        let mut targets = Vec::new();
        for obligation in instance.local_obligations(local) {
            let Demand::Possible(target) = obligation.demand else {
                unreachable!("each component has a target")
            };
            targets.push(target);
        }
        StuckTest { targets }
    }

    /// Returns the components that can be stuck, with the resources last.
    pub fn components(&self) -> impl Iterator<Item = ComponentId> {
        self.targets.iter().map(component_of).unique()
    }

    /// Returns the targets of one component, or of all.
    fn targets_of(&self, component: Option<ComponentId>) -> Vec<&Target> {
        let is_wanted = |target: &&Target| component.is_none_or(|wanted| component_of(target) == wanted);
        self.targets.iter().filter(is_wanted).collect()
    }

    /// Whether a component differs between two states.
    pub fn has_changed(&self, component: ComponentId, before: &State, after: &State) -> bool {
        let target = self.targets.iter().find(|target| component_of(target) == component);
        target.is_some_and(|target| target.slots().iter().any(|slot| before[*slot] != after[*slot]))
    }

    /// Returns a component that sets of values show to be stuck, if there is one.
    ///
    /// # Errors
    /// The interpreter's budget is exhausted.
    pub fn first_stuck(
        &self,
        interpreter: &Interpreter<'_>,
        state: &State,
    ) -> Result<Option<ComponentId>, Stop> {
        let targets = self.targets_of(None);
        Ok(first_excluded(interpreter, state, &targets)?.map(|position| component_of(targets[position])))
    }

    /// Decides by both tests whether `component`, or else some component, is stuck.
    ///
    /// # Errors
    /// The interpreter's budget is exhausted.
    pub fn judge(
        &self,
        interpreter: &Interpreter<'_>,
        state: &State,
        component: Option<ComponentId>,
    ) -> Result<Truth, Stop> {
        judge(interpreter, state, &self.targets_of(component))
    }

    /// Classifies the components in `state` by both tests.
    ///
    /// # Errors
    /// The interpreter's budget is exhausted.
    pub fn prospects(&self, interpreter: &Interpreter<'_>, state: &State) -> Result<Prospects, Stop> {
        let targets = self.targets_of(None);
        let fates = decide(interpreter, state, &targets, Effort::Complete)?;
        let stuck = components_with(Fate::Unreachable, &targets, &fates);

        let mut changes = Vec::new();
        for target in self.targets.iter().unique_by(|target| component_of(target)) {
            if stuck.binary_search(&component_of(target)).is_err() {
                let change = target.change.clone();
                changes.push(Target { condition: truth(false), change, continuation: Continuation::Any });
            }
        }
        let changes = changes.iter().collect_vec();
        let fates = decide(interpreter, state, &changes, Effort::Brief)?;
        Ok(Prospects { stuck, moving: components_with(Fate::Reachable, &changes, &fates) })
    }
}

/// Returns the components that have a target with the `wanted` fate, in ascending order.
fn components_with(wanted: Fate, targets: &[&Target], fates: &[Fate]) -> Vec<ComponentId> {
    let positions = fates.iter().positions(|fate| *fate == wanted);
    positions.map(|position| component_of(targets[position])).sorted().dedup().collect()
}

/// Returns sets of values for each kind of continuation, with the positions of the `targets` that they exclude.
fn value_sets(
    interpreter: &Interpreter<'_>,
    state: &State,
    targets: &[&Target],
) -> Result<Vec<(ValueSets, Vec<usize>)>, Stop> {
    let mut found = Vec::new();
    for continuation in targets.iter().map(|target| target.continuation).unique() {
        let mut sets = ValueSets::of(interpreter.instance, state);
        let excluded = sets.grow(interpreter, continuation, targets)?;
        found.push((sets, excluded));
    }
    Ok(found)
}

/// Returns the position of the first target that sets of values exclude.
pub(super) fn first_excluded(
    interpreter: &Interpreter<'_>,
    state: &State,
    targets: &[&Target],
) -> Result<Option<usize>, Stop> {
    Ok(value_sets(interpreter, state, targets)?.into_iter().flat_map(|(_, excluded)| excluded).min())
}

/// Checks that one of `targets` cannot be reached from `state`.
pub(super) fn judge(
    interpreter: &Interpreter<'_>,
    state: &State,
    targets: &[&Target],
) -> Result<Truth, Stop> {
    let fates = decide(interpreter, state, targets, Effort::Complete)?;
    Ok(if fates.contains(&Fate::Unreachable) {
        Truth::Violated
    } else if fates.contains(&Fate::Faulty) {
        Truth::Undecided("a continuation of the run has a runtime error".to_owned())
    } else if fates.contains(&Fate::Doubtful) {
        undecided()
    } else if fates.is_empty() {
        Truth::NotViolated("the property applies to no component".to_owned())
    } else {
        Truth::NotViolated("the goal is still reachable from the last state".to_owned())
    })
}

/// Whether a brief search finds a runtime error in a continuation from `state`.
///
/// # Errors
/// The interpreter's budget is exhausted.
pub fn leads_to_fault(interpreter: &Interpreter<'_>, state: &State) -> Result<bool, Stop> {
    if !interpreter.instance.protocol.can_fault() {
        return Ok(false);
    }
    let never = Target::from(truth(false));
    Ok(explore(interpreter, state, &[&never], Effort::Brief)? == [Fate::Faulty])
}

/// The answer to the question whether a target can be reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fate {
    Reachable,
    Unreachable,
    /// The search has ended early, or the bounds may hide a step.
    Doubtful,
    /// The search has not reached the target, but a runtime error.
    Faulty,
}

/// The extent of a search.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effort {
    /// All continuations, unless one reaches an open state or a runtime error.
    Complete,
    /// As many states as [`MAX_OPTIONAL_VALUES`] allows.
    Brief,
}

/// Applies both tests. If sets of values exclude a target, the search is brief.
fn decide(
    interpreter: &Interpreter<'_>,
    state: &State,
    targets: &[&Target],
    mut effort: Effort,
) -> Result<Vec<Fate>, Stop> {
    let mut fates = vec![Fate::Doubtful; targets.len()];
    for (sets, excluded) in value_sets(interpreter, state, targets)? {
        if excluded.is_empty() {
            continue;
        }

        let claimed = excluded.iter().map(|position| targets[*position]).collect_vec();
        assert!(sets.refute(interpreter, state, &claimed)?, "the sets of values are valid");
        for position in excluded {
            fates[position] = Fate::Unreachable;
        }
        effort = Effort::Brief;
    }

    // The targets of one type observe the same variables, so they share a search.
    let kind = |position: &usize| {
        let target = targets[*position];
        (target.continuation, target.change.as_ref().map(|change| &change.variables))
    };
    let positions = (0..targets.len()).sorted_by_key(kind).collect_vec();
    for group in positions.chunk_by(|left, right| kind(left) == kind(right)) {
        let members = group.iter().map(|position| targets[*position]).collect_vec();
        for (&position, fate) in group.iter().zip_eq(explore(interpreter, state, &members, effort)?) {
            match fate {
                Fate::Doubtful => {}
                Fate::Reachable => {
                    assert_ne!(
                        fates[position],
                        Fate::Unreachable,
                        "no continuation leaves the sets of values"
                    );
                    fates[position] = fate;
                }
                Fate::Faulty if fates[position] == Fate::Unreachable => {}
                Fate::Unreachable | Fate::Faulty => fates[position] = fate,
            }
        }
    }
    Ok(fates)
}

/// Searches the continuations from `start` for some `targets`, which differ only in their component.
fn explore(
    interpreter: &Interpreter<'_>,
    start: &State,
    targets: &[&Target],
    mut effort: Effort,
) -> Result<Vec<Fate>, Stop> {
    let Target { condition, change, continuation } = targets[0];
    let watched = change.as_ref().map_or(&[][..], |change| &change.variables);
    let unobserved = Unobserved::Frozen(interpreter.instance.protocol.unobserved_besides(condition, watched));

    let mut fates = vec![Fate::Reachable; targets.len()];
    let mut pending = (0..targets.len()).collect_vec();
    let mut is_exact = true;
    let mut has_fault = false;
    let mut generated = 0;

    let mut traversal = Traversal::new(interpreter, start, *continuation, unobserved, Order::DepthFirst);
    while let Some(Visit { state, .. }) = traversal.next_state() {
        if effort == Effort::Brief && generated > MAX_OPTIONAL_VALUES {
            is_exact = false;
            break;
        }

        for position in std::mem::take(&mut pending) {
            if interpreter.holds(&targets[position].condition, &state)? == Ok(false) {
                pending.push(position);
            }
        }
        if pending.is_empty() {
            break;
        }
        if interpreter.is_open(&state)? {
            is_exact = false;
            effort = Effort::Brief;
        }

        let Successors { source, steps } = traversal.successors(&state)?;
        generated += steps.len() * source.len();
        pending.retain(|position| !targets[*position].is_changed(&source, &steps));
        if pending.is_empty() {
            break;
        }
        if steps.iter().any(|step| step.target.is_err()) {
            has_fault = true;
            effort = Effort::Brief;
        }

        for target in steps.into_iter().flat_map(|step| step.target) {
            if traversal.reach(target, &source).is_new {
                // A step may be cheap to evaluate in a huge state. This charge makes the work limit the memory too.
                interpreter.spend(source.len())?;
            }
        }
    }

    let unreached = if has_fault {
        Fate::Faulty
    } else if is_exact {
        Fate::Unreachable
    } else {
        Fate::Doubtful
    };
    for position in pending {
        fates[position] = unreached;
    }
    Ok(fates)
}

/// A run after which sets of values exclude a target.
pub(super) struct DeadEnd {
    pub(super) run: Counterexample,
    /// The position of the target.
    pub(super) target: usize,
}

/// Returns a shortest run to a state in which sets of values exclude one of `targets`, if it is among the `max_states`
/// nearest to the `initial` ones.
pub(super) fn nearest_dead_end(
    interpreter: &Interpreter<'_>,
    initial: impl Iterator<Item = State>,
    targets: &[&Target],
    max_states: usize,
) -> Result<Option<DeadEnd>, Stop> {
    /// A state, with the position of its predecessor and the step from there.
    struct Node {
        state: State,
        arrival: Option<(usize, Step)>,
    }

    let mut nodes = initial.take(max_states).map(|state| Node { state, arrival: None }).collect_vec();
    let mut seen: FxHashSet<_> = nodes.iter().map(|node| interpreter.canonical(&node.state)).collect();
    let mut position = 0;
    while let Some(Node { state, .. }) = nodes.get(position) {
        if let Some(target) = first_excluded(interpreter, state, targets)? {
            let mut steps = VecDeque::new();
            while let Some((earlier, step)) = nodes[position].arrival.take() {
                steps.push_front(step);
                position = earlier;
            }
            let run = Counterexample { initial: nodes.swap_remove(position).state, steps: steps.into() };
            return Ok(Some(DeadEnd { run, target }));
        }

        if nodes.len() < max_states {
            for step in interpreter.steps(state, &interpreter.known(state))? {
                if let Ok(target) = &step.target
                    && seen.insert(interpreter.canonical(target))
                {
                    nodes.push(Node { state: target.clone(), arrival: Some((position, step)) });
                }
            }
        }
        position += 1;
    }
    Ok(None)
}
