//! Turns a random walk that violates a property into a counterexample: shortens it, and replays it.

use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_explicit::result::Run;
use paramcheck_explicit::system::{Action, Packed};
use paramcheck_interface::Bug;
use paramcheck_rewriting_engine::system::{ProtocolSystem, Scratch};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_temporal::system::End;
use paramcheck_text::limits::Stop;

use super::{Counterexample, Violation, recheck, violates};

/// The maximum number of steps that are cut out at once.
const MAX_CUT: usize = 16;

/// The states of a run, each but the first with the command that leads to it.
pub type Walk = Vec<(Option<Action>, Packed)>;

/// Returns `walk` without the steps in `cut`. A later step is left out too if it is disabled. Of several targets, it
/// takes the one that is most like its old target.
fn without(system: &ProtocolSystem, walk: &Walk, cut: std::ops::Range<usize>) -> Walk {
    let mut shorter = walk[..cut.start].to_vec();
    let mut scratch = Scratch::default();
    for (command, old) in &walk[cut.end..] {
        let mut targets = Vec::new();
        system.expand(&shorter[shorter.len() - 1].1, &mut scratch, &mut |action, target| {
            targets.extend(target.filter(|_| Some(action) == *command));
            ControlFlow::Continue(())
        });
        let distance = |target: &Packed| {
            system.unpack(target).iter().zip(&system.unpack(old)).filter(|(new, old)| new != old).count()
        };
        shorter.extend(targets.into_iter().min_by_key(distance).map(|target| (*command, target)));
    }
    shorter
}

/// Cuts steps out of `walk` while it still ends in a violation, and follows the rest on the reference semantics.
///
/// # Errors
/// The interpreter's budget is exhausted. The inner error reports that the walk is not a counterexample.
pub fn counterexample(
    interpreter: &Interpreter<'_>,
    system: &ProtocolSystem,
    mut walk: Walk,
    violation: &Violation,
) -> Result<Result<Counterexample, Bug>, Stop> {
    let mut length = MAX_CUT;
    while length > 0 {
        let before = walk.len();
        for start in (1..walk.len()).rev() {
            let shorter =
                (start + length <= walk.len()).then(|| without(system, &walk, start..start + length));
            if let Some(shorter) = shorter
                && violates(interpreter, violation, &system.unpack(&shorter[shorter.len() - 1].1))?
            {
                walk = shorter;
            }
        }
        length = if walk.len() == before || length > 1 { length / 2 } else { length };
    }
    let actions = walk.iter().skip(1).map(|(command, _)| *command).chain([None]).collect_vec();
    let positions = walk.into_iter().map(|(_, state)| state).zip(actions).collect();
    recheck(interpreter, system, &Run { positions, end: End::Open }, violation)
}
