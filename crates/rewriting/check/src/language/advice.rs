//! Advice for unknown results: the commands to try next.

use itertools::Itertools;
use paramcheck_interface::{Advice, CheckResult, Detail, Kind, Options, Reason};
use paramcheck_rewriting_instance::enumerate::nearest_sizes;
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::{Budget, Stop};

use super::certificate::{Evidence, SystemVerdict};
use super::model::RewritingModel;
use super::{sizes, words};
use paramcheck_rewriting_strategy::live::LivenessUnknown;
use paramcheck_rewriting_strategy::nearest::{Nearest, nearest};
use paramcheck_rewriting_strategy::{
    EngineChoice, PotentialCounterexample, Reach, Status, Tuning, Unresolved,
};

/// The maximum distance between the explored sizes and a suggested larger size.
const MAX_GAP: usize = 64;

/// Adds advice to an unknown result for all sizes. The most useful advice comes first.
pub(super) fn advise(
    model: &RewritingModel,
    result: &mut CheckResult,
    options: &Options<'_>,
    budget: &Budget,
) {
    let core = &model.core;
    let request = model.request(&result.property);
    if let Some(size) = Evidence::of(result).and_then(|evidence| evidence.explored_up_to) {
        let text = format!("check all instances with {}", sizes::up_to(&core.system, size + 1));
        let command = ["check", "--size", &format!("1..{}", size + 1), "--property", &request];
        result.advice.push(Advice { text, command: command.map(str::to_owned).to_vec() });
    }
    let (Some(evidence), Ok(tuning)) = (SystemVerdict::of(result), Tuning::new(options)) else { return };
    let advisor = Advisor { system: &core.system, kind: result.property.kind, request: &request, budget };
    let mut all = Vec::from_iter(result.stop().and_then(after_limit));
    let mut details = Vec::new();
    match evidence {
        SystemVerdict::Safety(verdict) => {
            let Status::Unknown(unresolved) = &verdict.status else { return };
            if all.is_empty() {
                let is_by_mona =
                    Evidence::of(result).is_some_and(|evidence| evidence.engine != EngineChoice::Direct);
                all.extend(advisor.other_engine(unresolved, is_by_mona));
            }
            if let Some(potential_counterexample) = &unresolved.potential_counterexample {
                if unresolved.is_beyond_invariants() {
                    if let Some(nearest) = nearest(potential_counterexample, budget) {
                        details.push(nearest_state(&core.system, potential_counterexample, &nearest));
                    }
                    if options.invariants.is_some() && !tuning.invariants.clauses {
                        all.push(advisor.default_invariants());
                    } else if potential_counterexample.reach == Reach::Unreached {
                        all.extend(advisor.larger_instances(unresolved.explored.up_to_size));
                    }
                }
                all.push(advisor.inspect(potential_counterexample));
            }
        }
        SystemVerdict::Liveness(verdict) => match &verdict.status {
            Status::Unknown(unresolved) if all.is_empty() => all = advisor.liveness(unresolved, options),
            _ => {}
        },
    }
    // The nearest reachable state is printed directly below the potential counterexample.
    let position = result.details.len().min(1);
    result.details.splice(position..position, details);
    result.advice.extend(all);
}

fn without_command(text: impl Into<String>) -> Advice {
    Advice { text: text.into(), command: Vec::new() }
}

fn after_limit(stop: Stop) -> Option<Advice> {
    let fewer = "fewer kinds of invariants (`--invariants trap,mutex`)";
    match stop {
        Stop::Time => Some(without_command(format!("raise `--time-limit`, or try {fewer}"))),
        Stop::Memory => {
            Some(without_command(format!("raise `--memory-limit`, lower `--max-states`, or try {fewer}")))
        }
        Stop::Interrupted | Stop::Work | Stop::Lost => None,
    }
}

/// The differences between a potential counterexample and the most similar reachable state.
fn nearest_state(
    system: &System,
    PotentialCounterexample { net, marking, .. }: &PotentialCounterexample,
    nearest: &Nearest,
) -> Detail {
    let differences = nearest.differing.iter().map(|&id| {
        let [reached, potential] =
            [&nearest.marking, marking].map(|state| words::state(system, net, state, id));
        format!("{} in `{reached}` instead of `{potential}`", net.components()[id].name)
    });
    let which = if nearest.is_of_all { "" } else { " that was found" };
    let text =
        format!("the most similar reachable state{which} has {}", words::listed(&differences.collect_vec()));
    Detail::new("nearest", text).with_value(words::marking_argument(system, net, &nearest.marking))
}

struct Advisor<'a> {
    system: &'a System,
    kind: Kind,
    /// The name or the definition of the property.
    request: &'a str,
    budget: &'a Budget,
}

impl Advisor<'_> {
    /// Advice with a command for the property. The command includes the property's definition if the model
    /// lacks it.
    fn with_command(&self, text: impl Into<String>, command: &str, options: &[&str]) -> Advice {
        let option = if self.kind == Kind::Error { "--error" } else { "-p" };
        let start = [command, option, self.request];
        Advice {
            text: text.into(),
            command: start.iter().chain(options).map(|&word| word.to_owned()).collect(),
        }
    }

    fn default_invariants(&self) -> Advice {
        self.with_command("omit `--invariants`: the default tries more kinds", "check", &[])
    }

    /// Advice to check the smallest instances with more than `explored` components, if there are any.
    fn larger_instances(&self, explored: usize) -> Option<Advice> {
        let (_, larger) = nearest_sizes(self.system, explored, MAX_GAP, self.budget).ok()?;
        let size = larger?;
        let text = format!("check all instances with {}", sizes::up_to(self.system, size));
        Some(self.with_command(text, "check", &["--max-size", &size.to_string()]))
    }

    fn liveness(&self, unresolved: &LivenessUnknown, options: &Options<'_>) -> Vec<Advice> {
        if unresolved.limit.is_some() && options.invariants.is_some() {
            return vec![self.default_invariants()];
        }
        let larger = self.larger_instances(unresolved.explored.up_to_size);
        let draw = || {
            self.with_command(
                "draw the potential counterexample",
                "draw",
                &["--what", "limit", "-o", "limit.svg"],
            )
        };
        larger.into_iter().chain(unresolved.limit.is_some().then(draw)).collect()
    }

    fn other_engine(&self, unresolved: &Unresolved, is_by_mona: bool) -> Option<Advice> {
        matches!(unresolved.why.reason, Reason::Unsupported | Reason::EngineFailed).then(
            || match is_by_mona {
                true => self.with_command("try the direct engine", "check", &["--engine", "direct"]),
                false => without_command(
                    "try `--engine mona`, or express the property with counts, local patterns or `deadlock`",
                ),
            },
        )
    }

    /// Advice to draw a potential counterexample if it is spurious, and otherwise to check whether it is
    /// reachable.
    fn inspect(
        &self,
        PotentialCounterexample { tree, net, marking, reach }: &PotentialCounterexample,
    ) -> Advice {
        let tree = print_term(self.system, tree);
        let marking = words::marking_argument(self.system, net, marking);
        let state = ["--tree", &tree, "--marking", &marking];
        if *reach == Reach::Unreached {
            return self.with_command(
                "draw the potential counterexample",
                "draw",
                &[&state[..], &["-o", "state.svg"]].concat(),
            );
        }
        let command = ["check"].iter().chain(&state).chain(&["-p", "marking"]).map(|&word| word.to_owned());
        Advice {
            command: command.collect(),
            ..without_command("check whether the potential counterexample is reachable")
        }
    }
}
