//! k-induction with a bounded model checker for C.
//!
//! For increasing bounds, the tool checks two bounded programs in turn (see
//! [`writers::c`](crate::writers::c)). The base case starts in an initial state, and the inductive step in
//! any state. If neither reaches an error, the property holds. "Eventually" is reduced to the reachability of
//! a lasso.

use std::collections::BTreeMap;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_program::program::Program;
use paramcheck_program::replay::{Counterexample, replay};
use paramcheck_program::triple::TripleId;

use super::dialogue::{BackendResult, Next, Output, Unknown};
use crate::writers::NotWritable;
use crate::writers::c::{CHOICE, Liveness, Options, PICK, SAVES, Shape, Target, Verifier, c};

/// The bounds to try, in steps.
pub(super) const STEPS: [u32; 6] = [2, 4, 8, 16, 32, 64];

/// Returns the next move, given the outputs `done` of the tool `title`.
///
/// `is_safe` parses the verdict, and `trace` parses a counterexample. `job` builds the next job from a shape
/// and a file name.
pub(super) fn next(
    title: &str,
    done: &[Output],
    is_safe: fn(&Output) -> Option<bool>,
    trace: impl FnOnce(&Output) -> Option<Counterexample>,
    job: impl FnOnce(Shape, &str) -> Next,
) -> Next {
    let was_base = done.len() % 2 == 1;
    if let Some(last) = done.last() {
        match (is_safe(last), was_base) {
            (Some(true), true) | (Some(false), false) => {}
            (Some(true), false) => return Next::Done(BackendResult::Proved),
            (Some(false), true) => return Next::Done(BackendResult::Violated(trace(last))),
            (None, _) => return Next::Done(last.failure(&format!("{title} gives no verdict"))),
        }
    }
    match STEPS.get(done.len() / 2) {
        Some(&steps) if was_base => job(Shape::Step(steps), &format!("step{steps}.c")),
        Some(&steps) => job(Shape::Base(steps), &format!("base{steps}.c")),
        None => {
            let most = STEPS[STEPS.len() - 1];
            let reason =
                format!("no error within {most} steps, and k-induction up to that bound found no proof");
            Next::Done(BackendResult::Unknown(Unknown::Inconclusive(reason)))
        }
    }
}

/// Writes the program in C, as a reachability problem.
pub(super) fn text(
    program: &Program<'_>,
    verifier: Verifier,
    shape: Shape,
    budget: &Budget,
) -> Result<String, NotWritable> {
    c(program, Options { target: Target::Verifier(verifier), shape, liveness: Liveness::Safety }, budget)
}

/// Whether the error is unreachable, or `None` unless the tool's `lines` agree with its exit code. The exit
/// code for a violation is `failure`.
pub(super) fn verdict<'a>(
    lines: impl Iterator<Item = &'a str>,
    code: Option<i32>,
    failure: i32,
) -> Option<bool> {
    let lines: Vec<&str> = lines.map(str::trim).collect();
    match (lines.contains(&"VERIFICATION SUCCESSFUL"), lines.contains(&"VERIFICATION FAILED"), code?) {
        (true, false, 0) => Some(true),
        (false, true, code) if code == failure => Some(false),
        _ => None,
    }
}

/// Reads a trace from the assignments to [`PICK`], [`CHOICE`] and [`SAVES`]. All are nondeterministic, which
/// matters because the trace omits values computed from constants.
pub(super) fn counterexample(
    program: &Program<'_>,
    trace: &Output,
    budget: &Budget,
) -> Option<Counterexample> {
    let mut picks: BTreeMap<usize, usize> = BTreeMap::new();
    let mut steps = Vec::new();
    let mut saved = None;
    // ESBMC prints `choice = 3 (…)` to either stream, and CBMC prints `choice=3u (…)`.
    for line in trace.stdout.lines().chain(trace.stderr.lines()) {
        let Some((name, value)) = line.split_once('=') else { continue };
        let name = name.trim();
        let value = value.split_whitespace().next().unwrap_or_default().trim_end_matches('u');
        if name == CHOICE {
            steps.push(TripleId::new(value.parse::<u32>().ok()? as usize));
        } else if name == SAVES && value == "1" && saved.is_none() {
            saved = Some(steps.len());
        } else if let Some(Ok(variable)) = name.strip_prefix(PICK).map(str::parse) {
            picks.insert(variable, value.parse().ok()?);
        }
    }

    // The trace may omit a variable whose value does not matter.
    let mut initial = Vec::new();
    for (id, variable) in program.structure.variables.enumerate() {
        let picked = picks.get(&id.index()).and_then(|position| variable.initial.get(*position));
        initial.push(picked.or(variable.initial.get(0))?);
    }

    let finite = Counterexample::finite(initial, steps);
    let is_violation = replay(program, &finite, &budget.for_evidence()).is_ok();
    // A lasso that does not replay either is returned too, so that the caller can report the mismatch.
    Some(Counterexample { loop_start: saved.filter(|_| !is_violation), ..finite })
}
