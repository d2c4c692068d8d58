//! Advice for unknown results: the commands to try next.

use paramcheck_base::limits::Stop;
use paramcheck_interface::{Advice, CheckResult, Kind, Options, Reason, Verdict};
use paramcheck_rewriting_strategy::{PotentialCounterexample, Reach, Tuning, Unresolved};
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_unfolding::term::print_term;

use crate::evidence::Evidence;
use crate::model::{RewritingModel, words};

/// Adds advice to an unknown result for all sizes. The most useful advice comes first.
pub(crate) fn advise(model: &RewritingModel, result: &mut CheckResult, options: &Options<'_>) {
    if result.verdict() != Verdict::Unknown {
        return;
    }
    let Some(evidence) = Evidence::of(result) else {
        return;
    };
    let advisor = Advisor { model, kind: result.property.kind, request: &model.request(&result.property) };
    let unresolved = evidence.unresolved.as_ref();
    let unexcluded = unresolved.and_then(|unresolved| unresolved.potential_counterexample.as_ref());
    let is_beyond_invariants =
        unexcluded.is_some() && unresolved.is_some_and(Unresolved::is_beyond_invariants);

    // First the way to a verdict, and then a look at the potential counterexample.
    let mut all = Vec::new();
    let lacks_clauses = Tuning::new(options).is_ok_and(|tuning| !tuning.invariants.clauses);
    if evidence.is_by_mona && result.stop() == Some(Stop::Memory) {
        all.push(advisor.with_command(
            "omit `--engine mona`: the default engine needs less memory",
            "check",
            &[],
        ));
    } else if let Some(advice) = result.stop().and_then(after_limit) {
        all.push(advice);
    } else if let Some(advice) =
        unresolved.and_then(|unresolved| advisor.other_engine(unresolved, evidence.is_by_mona))
    {
        all.push(advice);
    } else if lacks_clauses && (is_beyond_invariants || evidence.recurrent_set.is_some()) {
        all.push(advisor.default_invariants());
    } else if evidence.recurrent_set.is_none()
        && unexcluded.is_none_or(|state| state.reach == Reach::Unreached)
    {
        all.extend(evidence.next_sizes.clone());
    }
    all.extend(unexcluded.map(|state| advisor.inspect(state)));
    if evidence.recurrent_set.is_some() {
        all.push(advisor.with_command(
            "draw the potential counterexample",
            "draw",
            &["--what", "recurrent-set", "-o", "recurrent-set.svg"],
        ));
    }

    result.advice.extend(all);
}

fn without_command(text: impl Into<String>) -> Advice {
    Advice { text: text.into(), command: Vec::new() }
}

fn after_limit(stop: Stop) -> Option<Advice> {
    match stop {
        Stop::Time => Some(without_command("raise `--time-limit`")),
        Stop::Memory => Some(without_command("raise `--memory-limit`, or lower `--max-states`")),
        Stop::Interrupted | Stop::Work | Stop::Lost => None,
    }
}

struct Advisor<'a> {
    model: &'a RewritingModel,
    kind: Kind,
    /// The name or the definition of the property.
    request: &'a str,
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

    /// Advice to draw a potential counterexample if it is spurious, and otherwise to check its instance.
    fn inspect(
        &self,
        PotentialCounterexample { tree, net, marking, reach }: &PotentialCounterexample,
    ) -> Advice {
        let tree = print_term(&self.model.core.system, &Expansion::project(&self.model.protocol, tree));
        let marking = words::marking_argument(self.model.shown_system(), net, marking);
        let state = ["--tree", &tree, "--marking", &marking];
        if *reach == Reach::Unreached {
            return self.with_command(
                "draw the potential counterexample",
                "draw",
                &[&state[..], &["-o", "state.svg"]].concat(),
            );
        }
        self.with_command("check the instance of the potential counterexample", "check", &["--tree", &tree])
    }
}
