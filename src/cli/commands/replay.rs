//! `paramcheck replay`: checks that a trace is a run of a model and violates the property recorded in the
//! trace, or that some run matches a log.

use std::path::PathBuf;

use clap::{Args, ValueHint};
use paramcheck_driver::{self as driver, ReplayError, Replayed, itf, text};
use paramcheck_files::Mode;
use paramcheck_interface::{End, Trace, Truth};
use paramcheck_text::counts::plural;

use crate::cli::command::{Command, Run};
use crate::cli::document::{Acceptance, Judgment};
use crate::cli::error::Error;
use crate::cli::options::{
    Full, Limits, Presentation, PropertyOptions, ScopeOptions, SettingOptions, TraceFile,
};
use crate::cli::outputs::Format;
use crate::cli::session::Session;
use crate::cli::trace::{self, Traced};
use crate::cli::{files, log, supervisor};

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("replay", "Check a trace or a log against a model");

#[derive(Args)]
#[command(
    override_usage = "paramcheck replay [OPTIONS] MODEL [k=v]... TRACE|LOG",
    after_help = "\
The settings, the instance and the property are taken from the trace.

A log has one JSON object for each step of an implementation, or is in the Informal Trace Format.
It may omit arguments and variables. --size selects its instance.

Exit codes:
  0  the trace is a run of the model and violates its property; some run matches the log
  1  the trace is not a run of the model, or does not violate its property; no run matches the log
  3  the property could not be evaluated; the search for a run was incomplete

Examples:
  paramcheck ring.rs --error deadlock --trace ring.json; paramcheck replay ring.rs ring.json
  paramcheck ring.rs --json | paramcheck replay ring.rs - --error deadlock
  paramcheck replay network.rws --size 2 log.jsonl"
)]
struct Arguments {
    /// The model, followed by a trace file, the output of --json or a log; `-` is standard input
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::FilePath)]
    words: Vec<PathBuf>,
    #[command(flatten)]
    settings: SettingOptions,
    #[command(flatten)]
    properties: PropertyOptions,
    #[command(flatten)]
    scope: ScopeOptions,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    presentation: Presentation,
    #[command(flatten)]
    full: Full,
    #[command(flatten)]
    output: TraceFile,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::enforce(self.limits);
        session.present(self.presentation);
        let Some((path, model @ [_, ..])) = self.words.split_last() else {
            return Err(Error::usage("name the model, followed by the trace"));
        };
        let input = self.settings.single(model, session)?;
        let source = trace::read_beside(&input, path)?;
        if self.output.trace.as_deref().is_some_and(files::is_stdin) {
            return Err(Error::usage("--trace writes a file: give its name"));
        }
        Format::JSON.check_option("--trace", self.output.trace.as_deref(), session.languages)?;

        // Only a log needs an instance, so with one, a damaged file gets the errors of a log.
        if itf::is_log(&source.text) || self.scope.is_given() && !trace::is_trace(&source.text) {
            if self.properties.is_given() {
                return Err(Error::usage(
                    "a log has no property: write its run with --trace, and replay that",
                ));
            }
            let output = self.output.trace.as_deref();
            let request = log::Request {
                input: &input,
                source: &source,
                scope: &self.scope,
                output,
                is_full: self.full.full,
            };
            return request.run(session);
        }
        if self.scope.is_given() {
            return Err(Error::usage("a trace determines its instance: omit --size, --tree and --bound"));
        }

        let Traced { subject, mut trace, .. } = Traced::open(session, &input, source, &self.properties)?;
        let (outcome, description) = match driver::replay_on(&*subject.model, &trace, &supervisor::budget()) {
            Ok(replayed) => {
                trace.steps.clone_from(&replayed.trace.steps);
                trace.false_conjunct.clone_from(&replayed.trace.false_conjunct);
                trace.stuck.clone_from(&replayed.trace.stuck);
                if let Some(output) = &self.output.trace {
                    let is_violated = replayed.truth == Some(Truth::Violated);
                    let property = if is_violated { replayed.trace.property.clone() } else { None };
                    let run = Trace { property, ..replayed.trace.clone() };
                    session.recover(
                        trace::write(output, Mode::Replace, &run, &subject.source.name).map_err(Error::from),
                    )?;
                }
                judge(&replayed)
            }
            Err(ReplayError::Failed(failure)) => return Err(failure.into()),
            Err(ReplayError::Invalid { replayed, message }) => {
                trace.steps.truncate(replayed);
                trace.end = End::Open;
                trace.witnesses.clear();
                trace.false_conjunct = None;
                trace.stuck = None;
                (Acceptance::Rejected, format!("after {}: {message}", plural(replayed, "step")))
            }
        };
        // If even the first step is invalid, the initial state may be invalid too, so print nothing.
        if !self.presentation.quiet && (outcome != Acceptance::Rejected || !trace.steps.is_empty()) {
            session.print(&text::trace(&trace, &session.style(self.full.full), 2))?;
        }
        session.judge(Judgment {
            evidence: files::name(path),
            outcome,
            text: description,
            steps: Some(trace.steps.len()),
        })
    }
}

fn judge(Replayed { trace, truth, caveat }: &Replayed) -> (Acceptance, String) {
    let run = format!("the trace is a run of {}", plural(trace.steps.len(), "step"));
    let (Some(property), Some(truth)) = (&trace.property, truth) else { return (Acceptance::Accepted, run) };
    let name = match property.formula == property.name {
        true => format!("`{}`", property.name),
        false => format!("`{}` ({})", property.name, property.formula),
    };
    let bound = trace.max_steps.map(|steps| format!(" on runs of at most {}", plural(steps, "step")));
    // The trace overrides the fairness that the model declares.
    let fairness = trace.settings.fairness.map(|fairness| format!(" with --fairness {}", fairness.name()));
    let name = name + &bound.unwrap_or_default() + &fairness.unwrap_or_default();
    match truth {
        Truth::Violated => {
            let caveat = caveat.as_ref().map(|text| format!("; {text}")).unwrap_or_default();
            (Acceptance::Accepted, format!("{run}, and a counterexample to {name}{caveat}"))
        }
        Truth::NotViolated(reason) => {
            (Acceptance::Rejected, format!("{run}, but not a counterexample to {name}: {reason}"))
        }
        Truth::Undecided(reason) => {
            (Acceptance::Undecided, format!("{run}, but {name} was not evaluated: {reason}"))
        }
    }
}
