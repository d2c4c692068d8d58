//! Compares a circuit with the reference semantics of its program, along random runs.

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_program::evolution::Evolution;
use paramcheck_program::program::Program;
use paramcheck_program::replay::Walk;
use rustc_hash::FxHashSet;

use super::{Rejection, require};
use crate::Circuit;
use crate::circuit::Step;

/// The maximum number of runs, and of steps in each.
const RUNS: u64 = 100;
const LENGTH: usize = 50;

/// The limit on the work of a search that pays for one run. Only tests set a limit that pays for fewer than [`RUNS`].
const WORK_PER_RUN: u64 = 5_000;

/// The number of operations that the comparison may take, unless that gives fewer than [`MIN_STATES`] states.
const MAX_OPERATIONS: usize = 10_000_000;
const MIN_STATES: usize = 10;

/// Checks that each state visited is in the invariant, and that the circuit has the same enabled steps and the same truth
/// of the condition there. The step that is taken must have the same effect.
pub(super) fn compare(
    program: &Program<'_>,
    circuit: &Circuit,
    is_invariant: &dyn Fn(&[bool]) -> bool,
    work: u64,
    budget: &Budget,
) -> Result<(), Rejection> {
    let evolution = &Evolution::new(program.structure);
    let random = &mut Random::new(0);
    let mut left = (MAX_OPERATIONS / Walk::cost(program).saturating_add(circuit.size())).max(MIN_STATES);
    let mut uses: IndexVec<_, usize> = circuit.steps.iter().map(|_| 0).collect();
    let bits = |walk: &Walk<'_>| circuit.encode(walk.state(), walk.turn(), walk.last());
    let mut compared = FxHashSet::default();
    let mut taken = FxHashSet::default();

    for _ in 0..work.div_ceil(WORK_PER_RUN).min(RUNS) {
        let Some(mut walk) = (left > 0).then(|| Walk::new(program, evolution, random)).flatten() else {
            break;
        };
        for _ in 0..LENGTH.min(left) {
            budget.check()?;
            left -= 1;
            let state = bits(&walk);
            let enabled = walk.enabled();

            if compared.insert(state.clone()) {
                let gates = circuit.graph.evaluate(&state, |_| false);
                require(is_invariant(&state), "a reachable state is missing")?;
                require(
                    circuit.condition.value(&gates) == walk.holds(),
                    "the circuit has another condition",
                )?;
                let in_circuit =
                    circuit.steps.enumerate().filter(|(_, step)| step.guard.value(&gates)).map(|(id, _)| id);
                require(in_circuit.eq(enabled.iter().copied()), "the circuit enables other steps")?;
            }

            // Steps that have been tested less often are preferred.
            let Some(&&id) = random.choose(&enabled.iter().min_set_by_key(|id| uses[**id])) else { break };
            uses[id] += 1;
            require(walk.take(id, random).is_some(), "an enabled step cannot be taken")?;
            let step = &circuit.steps[id];
            let target = bits(&walk);
            if taken.insert((state.clone(), id, target.clone())) {
                require(
                    after(circuit, step, state, &target) == Some(target),
                    "a step of the circuit has another effect",
                )?;
            }
        }
    }
    Ok(())
}

/// Returns the next settled state after a step, if these `inputs` are one of its choices.
fn after<'c>(
    circuit: &'c Circuit,
    mut step: &'c Step,
    mut state: Vec<bool>,
    inputs: &[bool],
) -> Option<Vec<bool>> {
    let mut gates = circuit.graph.evaluate(&state, |bit| inputs[bit]);
    step.choice.value(&gates).then_some(())?;
    // A start or join triple enables no earlier one.
    for _ in 0..=circuit.steps.len() {
        step.writes.iter().for_each(|(bit, value)| state[*bit] = value.value(&gates));
        if circuit.settled == crate::graph::Literal::TRUE {
            return Some(state);
        }
        gates = circuit.graph.evaluate(&state, |_| false);
        let Some(next) = circuit.steps.iter().find(|step| !step.is_visible && step.guard.value(&gates))
        else {
            return Some(state);
        };
        step = next;
    }
    None
}
