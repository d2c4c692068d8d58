//! The Z3 back end: Spacer searches for an inductive invariant of constrained Horn clauses (see
//! [`writers::chc`](crate::writers::chc)).
//!
//! A refutation contains the states of a counterexample, in no reliable order. A search among these states
//! recovers the steps.

use std::collections::BTreeSet;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::evolution::{Evolution, State};
use paramcheck_program::program::Program;
use paramcheck_program::replay::{Counterexample, Mismatch, replay};
use paramcheck_program::triple::{LocationId, TripleId};
use paramcheck_reference::LabelId;
use paramcheck_text::printable;

use super::dialogue::{About, Backend, BackendResult, Command, Job, Next, Output, Tool, Unknown};
use crate::writers::NotWritable;
use crate::writers::chc::{Encoding, Options, chc, facts};

/// Tunes Spacer and disables its preprocessing, so that a refutation refers to the states of the original
/// clauses.
const SETTINGS: &str = "fp.engine=spacer fp.spacer.push_pob=true fp.xform.slice=false \
                        fp.xform.inline_linear=false fp.xform.inline_eager=false fp.xform.subsumption_checker=false";

const FILE: &str = "program.smt2";
/// The file of all attempts but the first. It also asks why Spacer gives up.
const RETRY_FILE: &str = "retry.smt2";
/// The start of the line with that reason.
const REASON: &str = "(:reason-unknown \"";

/// The maximum number of Spacer runs. Its running time depends heavily on the seed: of 40 hard properties,
/// each seed decides all but two to six within two seconds, and different seeds miss different properties.
const ATTEMPTS: usize = 7;
/// The resource limit of the first attempt, in Z3's `rlimit` units (about nine million per second).
const FIRST_WORK: u64 = 20_000_000;
/// The time limit of the first attempt, in seconds. It is needed because `rlimit` does not count all work.
const FIRST_SECONDS: u64 = 10;

/// The back end.
#[derive(Clone, Copy, Debug)]
pub struct Z3;

impl Backend for Z3 {
    fn has_integers(&self) -> bool {
        true
    }

    fn about(&self) -> About {
        About {
            name: "z3",
            title: "Z3 (Spacer)",
            technique: "invariants of constrained Horn clauses",
            tools: &[Tool { names: &["z3"], package: "Debian package z3" }],
        }
    }

    fn next(&self, program: &Program<'_>, done: &[Output], budget: &Budget) -> Next {
        let encoding = Encoding::fastest(&program.query.demand);
        let clauses = || chc(program, Options { encoding, with_proof: true }, budget);
        let Some(output) = done.last() else { return attempt(0).with_program(FILE, clauses()) };
        Next::Done(match output.whole_lines().next().map(str::trim) {
            Some("sat") if is_clean_sat(output) => BackendResult::Proved,
            Some("unsat") => match counterexample(program, &output.stdout, &budget.for_evidence()) {
                Ok(run) => BackendResult::Violated(run),
                Err(stop) => BackendResult::Unknown(Unknown::Stopped(stop)),
            },
            Some("unknown" | "timeout") if done.len() == 1 => {
                let text = clauses().map(|text| text + "(get-info :reason-unknown)\n");
                return attempt(1).with_program(RETRY_FILE, text);
            }
            Some("unknown" | "timeout") if done.len() < ATTEMPTS && !is_unsupported(output) => {
                return Next::Run(attempt(done.len()));
            }
            Some("unknown") => BackendResult::Unknown(Unknown::Inconclusive(match reason(output) {
                Some(reason) => format!("Spacer gives up: {}", printable::escape(reason)),
                None => "Spacer gives up".to_owned(),
            })),
            _ => output.failure("Z3 gives no verdict"),
        })
    }
}

/// Returns the job that follows `number` inconclusive attempts. Each attempt has a new seed and doubles the
/// limits; the last has no limits.
fn attempt(number: usize) -> Job {
    let limits = format!("rlimit={} -T:{}", FIRST_WORK << number, FIRST_SECONDS << number);
    let limits = if number + 1 < ATTEMPTS { &limits } else { "" };
    let file = if number == 0 { FILE } else { RETRY_FILE };
    Job::new(Command::Tool(0), &format!("{SETTINGS} fp.spacer.random_seed={number} {limits} {file}"))
}

/// Returns the reason why Spacer has given up, without the clause that it quotes.
fn reason(output: &Output) -> Option<&str> {
    let line = output.whole_lines().find_map(|line| line.strip_prefix(REASON))?;
    let reason = line.trim_end_matches("\")").trim_end_matches(" in <null>:");
    (!reason.is_empty()).then_some(reason)
}

/// Whether Spacer lacks an operator of the clauses, such as division by a variable. No other seed helps then.
fn is_unsupported(output: &Output) -> bool {
    reason(output).is_some_and(|reason| reason.starts_with("Uninterpreted"))
}

/// Whether the output and exit code are exactly those of satisfiable clauses. Z3 then has no refutation to
/// print, reports that as an error, and exits with 1. Any other error may have preceded the verdict, so it
/// invalidates the first line.
fn is_clean_sat(output: &Output) -> bool {
    let is_no_proof = |line: &str| {
        let place = line.strip_prefix("(error \"line ");
        place.is_some_and(|rest| rest.ends_with(": proof is not available\")"))
    };
    let lines: Vec<&str> = output.whole_lines().filter(|line| !line.starts_with(REASON)).collect();
    let is_expected = matches!(lines.as_slice(), [_, error] if is_no_proof(error));
    is_expected && output.stdout.ends_with('\n') && output.code == Some(1)
}

/// A search node: the state, the turn, and the label of the last step.
type Moment = (State, u32, Option<LabelId>);

/// Searches for a counterexample among the states of the refutation.
fn counterexample(
    program: &Program<'_>,
    refutation: &str,
    budget: &Budget,
) -> Result<Option<Counterexample>, Stop> {
    let facts = match facts(program, Encoding::fastest(&program.query.demand), refutation, budget) {
        Ok(facts) => facts,
        Err(NotWritable::Stopped(stop)) => return Err(stop),
        // The clauses cannot be written, so Z3 was never run.
        Err(_) => return Ok(None),
    };
    let known: BTreeSet<(Vec<LocationId>, Vec<i64>)> =
        facts.into_iter().map(|fact| (fact.counters, fact.values)).collect();
    let evolution = Evolution::new(program.structure);
    let is_known = |state: &State| known.contains(&(state.counters.clone(), state.values.clone()));

    // The refutation includes the state before the start triples.
    let valuations: BTreeSet<&Vec<i64>> = known.iter().map(|(_, values)| values).collect();
    for values in valuations {
        let Some(initial) = evolution.start(values.clone()).filter(is_known) else { continue };
        let mut seen: BTreeSet<Moment> = BTreeSet::new();

        // Depth-first search: the nodes on the current path, and the untried successors of each.
        let mut path: Vec<Moment> = Vec::new();
        let mut steps: Vec<TripleId> = Vec::new();
        let mut open: Vec<Vec<(TripleId, Moment)>> = Vec::new();
        let mut next = Some((initial, 0, None));
        loop {
            if let Some(moment) = next.take() {
                let claimed = Counterexample::finite(values.clone(), steps.clone());
                match replay(program, &claimed, budget) {
                    Ok(_) => return Ok(Some(claimed)),
                    Err(Mismatch::Stopped(stop)) => return Err(stop),
                    Err(Mismatch::NotReached | Mismatch::Open) => {
                        let (state, turn, _) = &moment;
                        open.push(successors(program, &evolution, state, *turn));
                        path.push(moment);
                    }
                    // The step is not allowed, or the liveness goal is reached.
                    Err(_) => {
                        steps.pop();
                    }
                }
            }
            let Some(left) = open.last_mut() else { break };
            let Some((id, moment)) = left.pop() else {
                open.pop();
                path.pop();
                steps.pop();
                continue;
            };
            if !is_known(&moment.0) {
                continue;
            }
            if let Some(start) = path.iter().position(|before| (&before.0, before.1) == (&moment.0, moment.1))
            {
                let mut steps = steps.clone();
                steps.push(id);
                let claimed =
                    Counterexample { initial: Some(values.clone()), steps, loop_start: Some(start) };
                match replay(program, &claimed, budget) {
                    Ok(_) => return Ok(Some(claimed)),
                    Err(Mismatch::Stopped(stop)) => return Err(stop),
                    Err(_) => {}
                }
            }
            if seen.insert(moment.clone()) {
                steps.push(id);
                next = Some(moment);
            }
        }
    }
    Ok(None)
}

/// Returns the enabled steps, each with the search node that it leads to.
fn successors(
    program: &Program<'_>,
    evolution: &Evolution<'_>,
    state: &State,
    turn: u32,
) -> Vec<(TripleId, Moment)> {
    let structure = program.structure;
    let found = evolution.successors(state);
    let agents = structure.agents.len().max(1) as u32;
    let wait = |id: &TripleId| {
        let actors = structure.triples[*id].agents.iter();
        actors.map(|agent| (agent + agents - turn) % agents).min()
    };
    let least = found.iter().filter_map(|(id, _)| wait(id)).min();
    let after = |id: &TripleId| match least {
        Some(least) if program.is_round_robin() && wait(id).is_some() => (turn + least + 1) % agents,
        _ => turn,
    };
    found.into_iter().map(|(id, state)| (id, (state, after(&id), structure.triples[id].label()))).collect()
}

#[cfg(test)]
mod tests;
