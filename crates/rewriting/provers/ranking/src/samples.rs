//! Reachable states and steps of small instances of a protocol. Rankings, the equations of counters and lemmas for Z3 are fitted to them.
//!
//! One instance has at least two components of each type that can have several, since many false rankings fit a single component.
//! The walks begin in random initial states, and in those in which the components agree.

use std::ops::Range;

use indexmap::IndexSet;
use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::{LinkId, Protocol};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::Division;
use paramcheck_rewriting_rules::bounds::MAX_BOUND;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::structure::Relation;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_translation::validation::initial_state;
use paramcheck_rewriting_unfolding::enumerate::{Grammar, Trees, small_instances};
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::unfold::try_unfold;
use rustc_hash::{FxBuildHasher, FxHashSet};

use crate::invariants;
use crate::tuning::numbers::{BOUND, MAX_CONSTANT};
use crate::tuning::samples::{
    INITIAL_STATES, INSTANCES, MAX_SIZES, MAX_STEPS, MAX_TREES, MAX_WORK, SIZES, WALK,
};

/// The number of values in successors that count as one check of the budget. Each successor counts as `STEP_COST` more.
const VALUES_PER_CHECK: usize = 2_000;
const STEP_COST: usize = 40;

/// A step between two sampled states.
pub(crate) struct Step {
    /// The position of its action. All interactions count as one further action.
    pub(crate) kind: usize,
    /// Its position among the steps of its source.
    pub(crate) number: usize,
    /// The arguments that are the user's components.
    pub(crate) components: Vec<i64>,
    /// These and the arguments of unbounded types.
    pub(crate) references: Vec<i64>,
    pub(crate) source: usize,
    pub(crate) target: usize,
}

/// A part of the state space of an instance.
#[derive(Default)]
pub struct Graph {
    pub(crate) states: IndexSet<State, FxBuildHasher>,
    pub(crate) steps: Vec<Step>,
    /// For each state, the start from which it was first reached.
    origins: Vec<usize>,
    /// The states whose steps have been sampled.
    expanded: FxHashSet<usize>,
    /// Whether a step has a runtime error.
    has_fault: bool,
}

impl Graph {
    /// Returns each state, after the start from which it was first reached.
    pub fn reached(&self) -> impl Iterator<Item = (&State, &State)> {
        self.origins.iter().map(|origin| &self.states[*origin]).zip_eq(&self.states)
    }

    /// Returns up to `count` steps of each action, each as its source and its target. They are spread over all walks.
    pub fn some_steps(&self, count: usize) -> Vec<[&State; 2]> {
        let mut chosen = Vec::new();
        for kind in self.steps.iter().map(|step| step.kind).unique() {
            let steps = self.steps.iter().filter(|step| step.kind == kind).collect_vec();
            let spread = steps.iter().step_by(steps.len().div_ceil(count));
            chosen.extend(spread.map(|step| [&self.states[step.source], &self.states[step.target]]));
        }
        chosen
    }

    /// Whether the steps from a state have been sampled.
    pub(crate) fn is_expanded(&self, state: usize) -> bool {
        self.expanded.contains(&state)
    }

    /// Whether the steps from all its states have been sampled.
    pub(crate) fn is_complete(&self) -> bool {
        self.expanded.len() == self.states.len()
    }

    /// Adds random walks from the known states, beginning with the last.
    fn walk(&mut self, interpreter: &Interpreter<'_>) -> Result<(), Stop> {
        let instance = interpreter.instance;
        let mut random = Random::new(0);
        let starts = self.states.len();
        self.origins.extend(0..starts);
        let mut open = (0..starts).collect_vec();
        while self.steps.len() < MAX_STEPS
            && let Some(source) = open.pop()
        {
            let known = self.states.len();
            let state = &self.states[source];
            for (number, step) in (0..MAX_STEPS).zip(interpreter.steps(state, &interpreter.known(state))?) {
                self.has_fault |= step.target.is_err();
                let Ok(target) = &step.target else { continue };
                self.steps.push(Step {
                    kind: step.origin.action().map_or(instance.protocol.actions.len(), Idx::index),
                    number,
                    components: step.dividing(instance.protocol, Division::Components),
                    references: step.dividing(instance.protocol, Division::Values),
                    source,
                    target: self.states.insert_full(interpreter.spread(target)).0,
                });
            }
            self.expanded.insert(source);
            self.origins.resize(self.states.len(), self.origins[source]);
            open.extend(known..self.states.len());

            // Go on from a new successor. Otherwise, start again from an unused start, or from any open state.
            let new = self.states.len() - known;
            let Some(last) = open.len().checked_sub(1) else { break };
            let next = if new > 0 && random.below(WALK) > 0 {
                last - random.below(new as u64) as usize
            } else {
                let unused = open.iter().take(starts).rposition(|state| *state < starts);
                unused.unwrap_or_else(|| last - random.below(open.len() as u64) as usize)
            };
            open.swap(last, next);
        }
        Ok(())
    }
}

/// A link that joins two components of one type in some sample.
pub(crate) struct Link {
    pub(crate) id: LinkId,
    pub(crate) ty: TypeId,
    /// Whether it leads both to the left and to the right, as on a ring.
    pub(crate) goes_both_ways: bool,
}

/// The samples of some instances.
pub struct Samples<'a> {
    pub(crate) protocol: &'a Protocol,
    pub(crate) signature: Signature,
    pub(crate) instances: Vec<(Net, Graph)>,
    /// The links, once the samples are [complete](Samples::complete).
    pub(crate) links: Vec<Link>,
    /// The next size, and the end of the sizes that remain to be tried.
    sizes: Range<usize>,
    /// The number of sizes that have been sampled.
    sampled: usize,
    /// Whether an instance with two components of each type has been tried.
    has_pairs: bool,
}

impl<'a> Samples<'a> {
    /// Creates an empty collection, whose instances have the relations of `signature`.
    pub fn new(protocol: &'a Protocol, signature: Signature) -> Self {
        Samples {
            protocol,
            signature,
            instances: Vec::new(),
            links: Vec::new(),
            sizes: 0..usize::MAX,
            sampled: 0,
            has_pairs: false,
        }
    }

    /// Samples the smallest instances that the assumptions allow, unless that has been done.
    ///
    /// # Errors
    /// The budget is exhausted. Another call goes on with the size that was interrupted.
    pub fn complete(&mut self, budget: &Budget) -> Result<(), Stop> {
        let written = self.protocol.architecture.without_bounds();
        let mut instances = small_instances(&written, self.sizes.start, budget);
        while self.sampled < SIZES && !self.sizes.is_empty() {
            let Some((size, trees)) = instances.next().transpose()? else { break };
            let known = self.instances.len();
            if let Err(stop) = self.add_some(trees, budget) {
                self.instances.truncate(known);
                return Err(stop);
            }
            if self.instances.len() > known {
                self.sampled += 1;
                self.sizes.end = self.sizes.end.min(size + MAX_SIZES);
            }
            self.sizes.start = size + 1;
        }
        self.sizes.end = self.sizes.start;

        if !self.has_pairs {
            self.add_pairs(written.as_ref().clone(), budget)?;
            self.has_pairs = true;
        }
        if self.links.is_empty() && self.signature.relations.contains(&Relation::Left) {
            self.links = invariants::links(self, budget)?;
        }
        Ok(())
    }

    /// Adds an instance with two components of each type that can have several, unless there is one. With a single
    /// component, many a false ranking fits. `written` is the architecture without its value sorts.
    fn add_pairs(&mut self, written: System, budget: &Budget) -> Result<(), Stop> {
        let Some(grammar) = Grammar::new(written) else { return Ok(()) };
        let mut wanted = grammar.least().to_vec();
        for ty in grammar.growing_types() {
            wanted[ty] = wanted[ty].max(2);
        }

        let has_enough = |(net, _): &(Net, Graph)| {
            let counts = net.components().iter().map(|component| component.component_type.index()).counts();
            wanted.iter().enumerate().all(|(ty, least)| counts.get(&ty).unwrap_or(&0) >= least)
        };
        if self.instances.is_empty() || self.instances.iter().any(has_enough) {
            return Ok(());
        }

        let system = &self.protocol.architecture;
        let tree = grammar.draw(&wanted, &mut Random::new(0));
        self.add(&system.with_bounds(tree, &sampled_bounds(system)), budget, initial_states)
    }

    /// Samples the instance of a `tree` without bounds, unless it has been sampled.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn add_new(&mut self, tree: &RewritingTree, budget: &Budget) -> Result<(), Stop> {
        let system = &self.protocol.architecture;
        if self.instances.iter().any(|(net, _)| *system.strip_bounds(net.tree()) == *tree) {
            return Ok(());
        }
        self.add(&system.with_bounds(tree.clone(), &sampled_bounds(system)), budget, initial_states)
    }

    /// Returns the first instance in which a walk has met a runtime error.
    pub fn faulty(&self) -> Option<&RewritingTree> {
        self.instances.iter().find(|(_, graph)| graph.has_fault).map(|(net, _)| net.tree())
    }

    /// Returns the instances with their samples.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn graphs(&self, budget: &Budget) -> Result<Vec<(Instance<'_>, &Graph)>, Stop> {
        let mut all = Vec::new();
        for (net, graph) in &self.instances {
            // The instance has been built before, so only a limit can prevent it now.
            let instance = Instance::new(self.protocol, net, &self.signature, budget);
            all.push((instance.map_err(|_| budget.check().err().unwrap_or(Stop::Work))?, graph));
        }
        Ok(all)
    }

    fn add_some(&mut self, mut trees: Trees<'_>, budget: &Budget) -> Result<(), Stop> {
        let system = &self.protocol.architecture;
        let bounds = sampled_bounds(system);
        let end = self.instances.len() + INSTANCES;
        for _ in 0..MAX_TREES {
            let Some(tree) = trees.next_within(budget)? else { break };
            if self.instances.len() >= end {
                break;
            }
            let is_first = self.instances.is_empty();
            self.add(&system.with_bounds(tree.clone(), &bounds), budget, initial_states)?;

            // Small bounds end many waits early, so that a step may only seem to stop.
            if is_first && !bounds.is_empty() {
                let wider = system.capped(bounds.iter().map(|bound| bound + BOUND));
                self.add(&system.with_bounds(tree, &wider), budget, initial_states)?;
            }
        }
        Ok(())
    }

    /// Samples an instance from the reachable states that `starts` returns. An instance that is too large adds nothing.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn add(
        &mut self,
        tree: &RewritingTree,
        budget: &Budget,
        starts: impl FnOnce(&Interpreter<'_>) -> Vec<State>,
    ) -> Result<(), Stop> {
        let protocol = self.protocol;
        let sampled = budget.bounded(MAX_WORK, |budget| {
            let net = try_unfold(&protocol.architecture, tree, MAX_STEPS, budget).ok()?;
            let instance = Instance::new(protocol, &net, &self.signature, budget).ok()?;
            let interpreter = Interpreter::new(&instance, budget);
            let mut graph = Graph::default();
            graph.states.extend(starts(&interpreter).iter().map(|state| interpreter.spread(state)));
            // The samples so far are useful even if the work runs out.
            let _ = graph.walk(&interpreter);
            Some((net, graph))
        });

        // A walk that the caller's limit has cut short is not kept.
        let graphs = sampled.iter().map(|(_, graph)| graph);
        let values: usize = graphs
            .flat_map(|graph| graph.states.first().map(|state| graph.steps.len() * (state.len() + STEP_COST)))
            .sum();
        budget.spend((values / VALUES_PER_CHECK) as u64)?;
        self.instances.extend(sampled.filter(|(_, graph)| !graph.states.is_empty()));
        Ok(())
    }
}

/// Returns the bound of each infinite type in the samples. If possible, a wait can pass the constants of the model.
fn sampled_bounds(system: &System) -> Vec<usize> {
    let mut bounds = Vec::new();
    for &bounded in &system.bounded {
        let (initial, greatest) = system.possible_bounds(bounded).into_inner();
        let compared = bounded.greatest_constant.min(MAX_CONSTANT);
        bounds.push((initial + BOUND).max(compared + 2).min(greatest.min(MAX_BOUND)));
    }
    bounds
}

/// Returns random initial states, and variants of them in which the components agree. Many waits begin only in those.
fn initial_states(interpreter: &Interpreter<'_>) -> Vec<State> {
    let Some(first) = initial_state(interpreter, 0) else { return Vec::new() };
    let others = (1..INITIAL_STATES).filter_map(|number| initial_state(interpreter, number));
    let states = [first].into_iter().chain(others).unique();
    states.flat_map(|state| [unanimous(interpreter, &state), state]).collect()
}

/// Gives all elements of each variable the value of its last one, as far as the state remains initial.
fn unanimous(interpreter: &Interpreter<'_>, initial: &State) -> State {
    let slots = &interpreter.instance.slots;
    let mut state = initial.clone();
    for variable in interpreter.instance.protocol.variables.indices() {
        let of_variable = slots.indices().filter(|slot| slots[*slot].variable == variable).collect_vec();
        let mut changed = state.clone();
        of_variable.iter().for_each(|slot| changed[*slot] = state[of_variable[of_variable.len() - 1]]);
        if changed != state && interpreter.is_initial(&changed) == Ok(true) {
            state = changed;
        }
    }
    state
}
