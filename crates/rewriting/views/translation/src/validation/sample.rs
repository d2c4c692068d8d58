//! Chooses the instances and the states in which translations are compared with the reference semantics.
//!
//! Half of the states come from random runs. The others are arbitrary: a translation must be right in states that
//! only larger instances reach, and arbitrary states of a small instance represent them.

use std::collections::VecDeque;
use std::hash::Hash;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_rules::rule::RuleId;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::smallest::cheapest;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeNode};
use paramcheck_rewriting_unfolding::enumerate::{MAX_SMALL_SIZE, small_instances};
use rustc_hash::{FxHashMap, FxHashSet};

use super::{Compared, Exit};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::Domain;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step, UNIT, UNSET};

/// The number of sizes that get an instance regardless of their rules.
const SIZES: usize = 3;

/// The number of trees of one size among which one is chosen.
const TREES: usize = 16;

/// The number of initial states of an instance.
pub(super) const INITIAL_STATES: usize = 3;

/// The work for listing the steps of one state, or for finding one initial state, in budget checks.
const MAX_WORK: u64 = 8;

/// Returns an instance of each of the smallest sizes, and more so that every rule occurs. Every link then occurs too.
///
/// # Errors
/// The budget is exhausted.
pub fn trees(system: &System, budget: &Budget) -> Result<Vec<RewritingTree>, Stop> {
    let mut trees = Vec::new();
    for of_size in small_instances(system, 0, budget).take(SIZES) {
        let (size, all) = of_size?;
        trees.extend(Random::new(size as u64).choose(&all.take(TREES).collect_vec()).cloned());
    }

    // A breadth-first search finds a shortest path of rules from the root to each predicate.
    let mut paths = FxHashMap::from_iter([(system.root, Vec::new())]);
    let mut open = VecDeque::from([system.root]);
    while let Some(predicate) = open.pop_front() {
        for &rule in &system.predicates[predicate].rules {
            budget.check()?;
            let path = [&paths[&predicate][..], &[rule]].concat();
            if trees.iter().flat_map(|tree| &tree.nodes).all(|node| node.rule != rule) {
                trees.extend(tree_along(system, &path));
            }
            if path.len() >= MAX_SMALL_SIZE {
                continue;
            }
            for call in system.rules[rule].predicate_atoms() {
                paths.entry(call.predicate).or_insert_with(|| {
                    open.push_back(call.predicate);
                    path.clone()
                });
            }
        }
    }
    Ok(trees)
}

/// Returns the smallest tree that has this path of rules from its root, unless it is too large.
fn tree_along(system: &System, path: &[RuleId]) -> Option<RewritingTree> {
    let cheapest = cheapest(system);
    let mut nodes: Vec<TreeNode> = Vec::new();
    let mut open = vec![(system.root, path, None::<usize>)];
    while let Some((predicate, path, parent)) = open.pop() {
        let position = nodes.len();
        if position == MAX_SMALL_SIZE {
            return None;
        } else if let Some(parent) = parent {
            nodes[parent].children.push(position);
        }
        let (rule, rest) = match path.split_first() {
            Some((rule, rest)) => (*rule, rest),
            None => (cheapest[predicate]?.rule, path),
        };
        nodes.push(first_start(system, rule, Vec::new()));
        let calls = system.rules[rule].predicate_atoms().map(|call| call.predicate).collect_vec();
        let onward =
            rest.first().and_then(|next| calls.iter().position(|call| *call == system.rules[*next].head));
        for (number, call) in calls.into_iter().enumerate().rev() {
            open.push((call, if Some(number) == onward { rest } else { &[] }, Some(position)));
        }
    }
    Some(RewritingTree::new(nodes)).filter(|tree| tree.size() <= MAX_SMALL_SIZE)
}

/// Returns a node whose components start in the first of their initial states.
pub(super) fn first_start(system: &System, rule: RuleId, children: Vec<usize>) -> TreeNode {
    TreeNode {
        rule,
        initial: system.rules[rule].instance_atoms().map(|atom| atom.initial[0]).collect(),
        children,
    }
}

/// The way in which a state was found.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    Initial,
    Reachable,
    Arbitrary,
}

/// Calls `visit`, which returns the successors of a state, on up to `count` distinct states. `vary` returns an arbitrary
/// state, which resembles the given one if there is one.
pub(super) fn explore<S: Clone + Eq + Hash>(
    initial: Vec<S>,
    count: usize,
    vary: impl Fn(Option<&S>, &mut Random) -> Option<S>,
    mut visit: impl FnMut(&S, Source) -> Compared<Vec<S>>,
) -> Compared {
    let random = &mut Random::new(0);
    let mut seen = FxHashSet::default();
    let mut visited = Vec::new();
    let mut open = Vec::new();
    let mut initial = initial.into_iter();
    while visited.len() < count / 2 {
        let next = initial.next().map(|state| (state, Source::Initial));
        let Some((state, source)) = next.or_else(|| Some((open.pop()?, Source::Reachable))) else { break };
        if seen.insert(state.clone()) {
            // Depth first in a random order, to get far from the initial states.
            open.extend(visit(&state, source)?.into_iter().sorted_by_cached_key(|_| random.number()));
            visited.push(state);
        }
    }
    for _ in visited.len()..count {
        if let Some(state) = vary(random.choose(&visited), random)
            && seen.insert(state.clone())
        {
            visit(&state, Source::Arbitrary)?;
            visited.push(state);
        }
    }
    Ok(())
}

/// A state with all its steps.
pub(super) struct Sample {
    pub(super) source: Source,
    pub(super) state: State,
    pub(super) steps: Vec<Step>,
}

impl Sample {
    /// Returns the steps without a fault, each with its target.
    pub(super) fn successors(&self) -> impl Iterator<Item = (&Step, &State)> {
        self.steps.iter().filter_map(|step| Some((step, step.target.as_ref().ok()?)))
    }
}

/// Some states of one instance of a protocol.
pub(super) struct Samples<'a> {
    pub(super) interpreter: Interpreter<'a>,
    pub(super) all: Vec<Sample>,
}

impl<'a> Samples<'a> {
    pub(super) fn new(instance: &'a Instance<'a>, count: usize, budget: &Budget) -> Compared<Self> {
        let interpreter = Interpreter::new(instance, budget);
        let brief = || Interpreter::new(instance, &budget.with_work(MAX_WORK));
        let initial = (0..INITIAL_STATES).filter_map(|number| initial_state(&brief(), number));
        let initial = initial.map(|state| interpreter.spread(&state)).collect();
        let vary = |model: Option<&State>, random: &mut Random| {
            let values = instance.slots.indices().map(|slot| match model {
                Some(model) if random.below(3) > 0 => Some(model[slot]),
                _ => {
                    let ty = instance.slot_type(slot);
                    let count = if let Domain::Enumeration(all) = &ty.domain {
                        all.len()
                    } else {
                        2 * MAX_SMALL_SIZE
                    };
                    let mut values = instance.values(ty).take(count).collect_vec();
                    if ty.sort().is_some() {
                        values.extend([UNIT, 2 * UNIT, 3 * UNIT]);
                    }
                    random.choose(&values).copied()
                }
            });
            Some(interpreter.spread(&values.collect::<Option<_>>()?))
        };
        let mut all = Vec::new();
        explore(initial, count, vary, |state, source| {
            let steps = brief().steps(state, &interpreter.known(state))?;
            let sample = Sample { source, state: state.clone(), steps };
            let targets = sample.successors().step_by(1 + sample.steps.len() / count);
            let targets = targets.map(|(_, target)| interpreter.spread(target)).collect();
            all.push(sample);
            Ok(targets)
        })?;
        Ok(Samples { interpreter, all })
    }

    /// Whether a state violates a safety property.
    pub(super) fn violates(&self, sample: &Sample, goal: SafetyGoal<'_>) -> Result<bool, Stop> {
        Ok(match goal {
            SafetyGoal::Fault => sample.steps.iter().any(|step| step.target.is_err()),
            SafetyGoal::Condition(error) => self.interpreter.holds(error, &sample.state)? != Ok(false),
        })
    }

    /// Reports a mismatch in a state.
    pub(super) fn mismatch<T>(&self, sample: &Sample, problem: impl Into<String>) -> Compared<T> {
        let instance = self.interpreter.instance;
        let mut values = sample.state.enumerate().map(|(slot, value)| {
            format!(
                "{} = {}",
                instance.slot_name(slot),
                instance.value_name(instance.slot_type(slot), *value)
            )
        });
        Err(Exit::Mismatch { problem: problem.into(), state: values.join(", ") })
    }

    /// Reports that a step has no image.
    pub(super) fn missing_step<T>(&self, sample: &Sample, step: &Step) -> Compared<T> {
        self.mismatch(
            sample,
            format!("lacks the step `{}`", self.interpreter.instance.step_name(&sample.state, step)),
        )
    }
}

/// Searches for an initial state: the first one if `number` is 0, and otherwise a random one.
pub fn initial_state(interpreter: &Interpreter<'_>, number: usize) -> Option<State> {
    let mut random = Random::new(number as u64);
    let mut partial = interpreter.partial();
    if number > 0 {
        for slot in interpreter.instance.slots.indices() {
            if partial[slot] == UNSET {
                partial[slot] = *random.choose(&interpreter.initial_values(slot, &partial).ok()?)?;
                if !interpreter.may_be_initial(&partial).ok()? {
                    partial[slot] = UNSET;
                }
            }
        }
    }
    let mut found = None;
    let keep_first = &mut |state| {
        found = Some(state);
        false
    };
    interpreter.initial_states(&partial, keep_first).ok()?;
    found
}
