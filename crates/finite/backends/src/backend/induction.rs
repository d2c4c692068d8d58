//! k-induction with a bounded model checker for C.
//!
//! For increasing bounds, the tool checks two bounded programs in turn (see
//! [`writers::c`](crate::writers::c)). The base case starts in an initial state, and the inductive step in
//! any state. If neither reaches an error, the property holds. "Eventually" is reduced to the reachability of
//! a lasso.
//!
//! The inductive step knows only the ranges of the variables, so even a tiny system can need a large bound. If the first
//! bound fails on a safety property of a small system, the tool therefore gets the reachable states as a candidate
//! invariant. It checks them in one step, so they are not trusted. If it rejects them, k-induction goes on.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::evolution::{Evolution, State};
use paramcheck_program::program::Program;
use paramcheck_program::query::Demand;
use paramcheck_program::replay::{Counterexample, replay};
use paramcheck_program::triple::TripleId;
use rustc_hash::FxHashSet;

use super::dialogue::{BackendResult, Command, Job, Next, Output, Unknown};
use crate::writers::c::{
    CHOICE, Liveness, Options, PICK, SAVES, Shape, Target, Verifier, c, c_with_invariant,
};

/// The bounds to try, in steps.
pub(super) const STEPS: [u32; 6] = [2, 4, 8, 16, 32, 64];

/// The number of jobs before the one that checks a candidate invariant.
const INVARIANT_JOB: usize = 2;

/// The maximum number of values in all states of a candidate invariant together.
const MAX_LISTED_VALUES: usize = 1 << 20;

/// A bounded model checker for C.
pub(super) struct Prover {
    /// Its name in messages.
    pub(super) title: &'static str,
    /// Its conventions.
    pub(super) verifier: Verifier,
    /// Its arguments after the name of the file.
    pub(super) settings: &'static str,
    /// Parses whether the error is unreachable, if the output has a verdict.
    pub(super) is_safe: fn(&Output) -> Option<bool>,
}

/// The program of one job.
enum Stage {
    Base(u32),
    Step(u32),
    Invariant(Vec<State>),
}

impl Prover {
    /// Implements [`Backend::next`](super::Backend::next).
    pub(super) fn next(&self, program: &Program<'_>, done: &[Output], budget: &Budget) -> Next {
        let mut stages: Vec<Stage> =
            STEPS.iter().flat_map(|&steps| [Stage::Base(steps), Stage::Step(steps)]).collect();
        if done.len() >= INVARIANT_JOB {
            match candidate_invariant(program, budget) {
                Ok(Some(states)) => stages.insert(INVARIANT_JOB, Stage::Invariant(states)),
                Ok(None) => {}
                Err(stop) => return Next::Done(BackendResult::Unknown(Unknown::Stopped(stop))),
            }
        }

        for (output, stage) in done.iter().zip(&stages) {
            match ((self.is_safe)(output), stage) {
                (Some(true), Stage::Base(_)) | (Some(false), Stage::Step(_) | Stage::Invariant(_)) => {}
                (Some(true), Stage::Step(_) | Stage::Invariant(_)) => {
                    return Next::Done(BackendResult::Proved);
                }
                (Some(false), Stage::Base(_)) => {
                    return Next::Done(BackendResult::Violated(counterexample(program, output, budget)));
                }
                (None, _) => return Next::Done(output.failure(&format!("{} gives no verdict", self.title))),
            }
        }

        let text = |shape| {
            c(
                program,
                Options { target: Target::Verifier(self.verifier), shape, liveness: Liveness::Safety },
                budget,
            )
        };
        let (file, text) = match stages.get(done.len()) {
            Some(Stage::Base(steps)) => (format!("base{steps}.c"), text(Shape::Base(*steps))),
            Some(Stage::Step(steps)) => (format!("step{steps}.c"), text(Shape::Step(*steps))),
            Some(Stage::Invariant(states)) => {
                ("invariant.c".to_owned(), c_with_invariant(program, self.verifier, states, budget))
            }
            None => {
                let most = STEPS[STEPS.len() - 1];
                let reason =
                    format!("no error within {most} steps, and k-induction up to that bound found no proof");
                return Next::Done(BackendResult::Unknown(Unknown::Inconclusive(reason)));
            }
        };
        Job::new(Command::Tool(0), &format!("{file} {}", self.settings)).with_program(&file, text)
    }
}

/// Lists the states that are reachable under any schedule, in no particular order, if they are few and the property is one of safety.
///
/// # Errors
/// The budget is exhausted.
pub fn candidate_invariant(program: &Program<'_>, budget: &Budget) -> Result<Option<Vec<State>>, Stop> {
    let structure = program.structure;
    let max_states = MAX_LISTED_VALUES / (1 + structure.counters.len() + structure.variables.len());
    let choices = structure.variables.iter().map(|variable| variable.initial.len());
    if !matches!(program.query.demand, Demand::Never(_))
        || choices.fold(1, usize::saturating_mul) > max_states
    {
        return Ok(None);
    }

    let evolution = Evolution::new(structure);
    let mut states: FxHashSet<State> = evolution.each_initial().collect();
    let mut open = Vec::from_iter(states.clone());
    while let Some(state) = open.pop() {
        budget.check()?;
        let flow = evolution.each_successor(&state, |_, next| {
            if states.insert(next.clone()) {
                open.push(next);
            }
            if states.len() > max_states { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        if flow.is_break() {
            return Ok(None);
        }
    }
    Ok(Some(Vec::from_iter(states)))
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
fn counterexample(program: &Program<'_>, trace: &Output, budget: &Budget) -> Option<Counterexample> {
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
    let loop_start = if is_violation { None } else { saved };
    Some(Counterexample { loop_start, ..finite })
}
