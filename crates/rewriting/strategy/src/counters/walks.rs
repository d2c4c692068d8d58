//! Random walks through small instances, on the reference semantics.

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_translation::validation::initial_state;
use paramcheck_rewriting_unfolding::enumerate::{smallest_size, trees_within};
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};

use crate::subject::Subject;

/// The number of sizes that are sampled, and of those that are tried.
const SIZES: usize = 4;
const MAX_SIZES: usize = 16;

/// The number of instances of one size that are sampled, and of those that are tried.
const INSTANCES: usize = 4;
const MAX_TREES: usize = 32;

/// The number of states in all instances together, and the maximum length of a walk.
const STATES: usize = 1_500;
const MAX_LENGTH: usize = 50;

/// The work for one instance, in budget checks.
const MAX_WORK: u64 = 100;

/// Some runs of one instance.
pub(super) struct Walks<'a> {
    pub(super) instance: Instance<'a>,
    /// The runs. Each has at least its initial state.
    pub(super) runs: Vec<Vec<State>>,
}

/// Returns some of the smallest instances that the assumptions allow.
pub(super) fn nets(subject: Subject<'_>, budget: &Budget) -> Result<Vec<Net>, Stop> {
    let system = subject.architecture();
    let mut by_size = Vec::new();
    for size in (smallest_size(system)..).take(MAX_SIZES) {
        let mut nets = Vec::new();
        for tree in trees_within(system, size as usize, budget)?.take(MAX_TREES) {
            let net = try_unfold(system, &tree, MAX_TRANSITIONS, budget).ok();
            nets.extend(net.filter(|net| !subject.excludes(net, budget)));
        }

        if !nets.is_empty() {
            let distance = nets.len().div_ceil(INSTANCES);
            by_size.push(nets.into_iter().step_by(distance));
        }
        if by_size.len() == SIZES {
            break;
        }
    }
    Ok(by_size.into_iter().flatten().collect())
}

/// Returns runs of each instance that is not too large.
pub(super) fn sample<'a>(
    subject: Subject<'a>,
    nets: &'a [Net],
    budget: &Budget,
) -> Result<Vec<Walks<'a>>, Stop> {
    let random = &mut Random::new(0);
    let mut samples = Vec::new();
    for net in nets {
        let Ok(instance) = subject.instance(net, budget) else { continue };
        let interpreter = Interpreter::new(&instance, &budget.with_work(MAX_WORK));

        let mut runs: Vec<Vec<State>> = Vec::new();
        while runs.iter().map(Vec::len).sum::<usize>() < STATES / nets.len() {
            let Some(start) = initial_state(&interpreter, runs.len()) else { break };
            let run = std::iter::successors(Some(start), |state| successor(&interpreter, state, random));
            runs.push(run.take(MAX_LENGTH).collect());
        }
        samples.push(Walks { instance, runs });
    }
    budget.check().map(|()| samples)
}

/// Chooses an action, and then one of its steps, so that actions with many parameters do not dominate.
fn successor(interpreter: &Interpreter<'_>, state: &State, random: &mut Random) -> Option<State> {
    let mut steps = interpreter.steps(state, &interpreter.known(state)).ok()?;
    steps.retain(|step| step.target.as_ref().is_ok_and(|target| target != state));

    let by_origin = steps.chunk_by(|left, right| left.origin == right.origin).collect_vec();
    let alike = *random.choose(&by_origin)?;
    Some(interpreter.spread(random.choose(alike)?.target.as_ref().ok()?))
}
