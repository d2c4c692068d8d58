//! Reachable states and steps of small instances of a monitor.

use indexmap::IndexSet;
use itertools::Itertools;
use paramcheck_rewriting_instance::enumerate::{smallest_size, trees_within};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_instance::structure::Signature;
use paramcheck_rewriting_instance::unfold::try_unfold;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_protocol::instance::{Instance, State, reference, signature};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_rewriting_translation::validation::initial_state;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::random::Random;
use rustc_hash::FxBuildHasher;

/// The number of sizes with initial states that are sampled, and the number of sizes that are tried.
const SIZES: usize = 4;
const MAX_SIZES: usize = 8;

/// The number of instances of one size.
const INSTANCES: usize = 4;

/// The number of initial states of an instance.
const INITIAL_STATES: usize = 12;

/// The maximum number of steps that are sampled in one instance, and of its transitions.
const MAX_STEPS: usize = 3_000;

/// The work for sampling one instance, in budget checks.
const MAX_WORK: u64 = 500;

/// The average length of a random walk.
const WALK: u64 = 25;

/// A step between two sampled states.
pub(crate) struct Step {
    /// Its position in [`Monitor::steps`].
    pub(crate) kind: usize,
    /// The arguments that are components.
    pub(crate) components: Vec<i64>,
    pub(crate) source: usize,
    pub(crate) target: usize,
}

/// A part of the state space of an instance.
#[derive(Default)]
pub(crate) struct Graph {
    pub(crate) states: IndexSet<State, FxBuildHasher>,
    pub(crate) steps: Vec<Step>,
}

impl Graph {
    /// Adds random walks from the known states, beginning with the last.
    fn walk(&mut self, interpreter: &Interpreter<'_>) -> Result<(), Stop> {
        let instance = interpreter.instance;
        let mut random = Random::new(0);
        let mut open = (0..self.states.len()).collect_vec();
        while self.steps.len() < MAX_STEPS
            && let Some(source) = open.pop()
        {
            let known = self.states.len();
            let state = &self.states[source];
            for step in interpreter.steps(state, &interpreter.known(state))?.into_iter().take(MAX_STEPS) {
                let Ok(target) = &step.target else { continue };
                self.steps.push(Step {
                    kind: step.origin.action().map_or(instance.protocol.actions.len(), Idx::index),
                    components: step.components(instance).into_iter().map(reference).collect(),
                    source,
                    target: self.states.insert_full(interpreter.spread(target)).0,
                });
            }
            open.extend(known..self.states.len());
            // Go on from a new successor, or start again from any open state.
            let new = self.states.len() - known;
            let choices = if new == 0 || random.below(WALK) == 0 { open.len() } else { new };
            if let Some(last) = open.len().checked_sub(1) {
                open.swap(last, last - random.below(choices as u64) as usize);
            }
        }
        Ok(())
    }
}

/// The samples of some instances.
pub struct Samples<'a> {
    pub(crate) monitor: &'a Monitor,
    pub(crate) signature: Signature,
    pub(crate) instances: Vec<(Net, Graph)>,
}

impl<'a> Samples<'a> {
    /// Samples the smallest instances.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn new(monitor: &'a Monitor, budget: &Budget) -> Result<Self, Stop> {
        let system = &*monitor.protocol.architecture;
        let signature = signature(&monitor.protocol, [&monitor.goes_on.body]);
        let mut samples = Samples { monitor, signature, instances: Vec::new() };
        let mut sizes = 0;
        for size in (smallest_size(system)..u64::from(u8::MAX)).take(MAX_SIZES) {
            let known = samples.instances.len();
            for tree in trees_within(system, size as usize, budget)?.take(INSTANCES) {
                samples.add(&tree, budget, |interpreter| {
                    (0..INITIAL_STATES).filter_map(|number| initial_state(interpreter, number)).collect()
                })?;
            }
            sizes += usize::from(samples.instances.len() > known);
            if sizes == SIZES {
                break;
            }
        }
        Ok(samples)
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
        let protocol = &self.monitor.protocol;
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
        self.instances.extend(sampled.filter(|(_, graph)| !graph.states.is_empty()));
        budget.check()
    }
}
