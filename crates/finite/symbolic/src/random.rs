//! Random runs. They find shallow counterexamples in systems of any size, and prove nothing.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_program::evolution::Evolution;
use paramcheck_program::program::Program;
use paramcheck_program::replay::{Counterexample, Walk};

use crate::{Meter, Run};

/// The maximum number of steps of one run.
const MAX_LENGTH: usize = 2_000;

/// The number of operations of the interpreter that count as one unit of work.
const OPERATIONS_PER_UNIT: usize = 16;

/// Looks for a run to a state in which the condition of the program's property holds.
///
/// # Errors
/// The budget is exhausted, or `work` is ([`Stop::Work`]).
pub fn search(program: &Program<'_>, seed: u64, work: u64, budget: &Budget) -> Result<Run, Stop> {
    let evolution = &Evolution::new(program.structure);
    let random = &mut Random::new(seed);
    let mut meter = Meter { left: work, budget };
    let cost = 2 + (Walk::cost(program) / OPERATIONS_PER_UNIT) as u64;
    loop {
        meter.spend(cost)?;
        let mut walk = Walk::new(program, evolution, random).ok_or(Stop::Work)?;
        while !walk.holds() && walk.steps.len() < MAX_LENGTH {
            meter.spend(cost)?;
            if random.choose(&walk.enabled()).and_then(|step| walk.take(*step, random)).is_none() {
                break;
            }
        }
        if walk.holds() {
            let is_shortest = walk.steps.is_empty();
            return Ok(Run { path: Counterexample::finite(walk.initial, walk.steps), is_shortest });
        }
    }
}
