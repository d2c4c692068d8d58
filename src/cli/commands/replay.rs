//! `paramcheck replay`: checks that a trace is a run of a model and violates the property recorded in the
//! trace.

use std::path::PathBuf;

use clap::{Args, ValueHint};
use paramcheck_driver::{self as driver, ReplayError, Replayed, text};
use paramcheck_interface::{End, Truth};
use paramcheck_text::counts::plural;

use crate::cli::command::{Command, Run};
use crate::cli::document::{Acceptance, Judgment};
use crate::cli::error::Error;
use crate::cli::options::{Full, Limits, Presentation, PropertyOptions, SettingOptions};
use crate::cli::session::Session;
use crate::cli::trace::Traced;
use crate::cli::{files, supervisor};

pub(super) const COMMAND: Command = Command::new::<Arguments>("replay", "Check a trace against a model");

#[derive(Args)]
#[command(
    override_usage = "paramcheck replay [OPTIONS] MODEL [k=v]... TRACE",
    after_help = "\
The settings, the instance and the property are taken from the trace.

Exit codes:
  0  the trace is a run of the model and violates its property
  1  the trace is not a run of the model, or does not violate its property
  3  the property could not be evaluated

Examples:
  paramcheck ring.rs --error deadlock --trace ring.json; paramcheck replay ring.rs ring.json
  paramcheck ring.rs --json | paramcheck replay ring.rs - --error deadlock"
)]
struct Arguments {
    /// The model, followed by a trace file or the output of --json; `-` is standard input
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::FilePath)]
    words: Vec<PathBuf>,
    #[command(flatten)]
    settings: SettingOptions,
    #[command(flatten)]
    properties: PropertyOptions,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    presentation: Presentation,
    #[command(flatten)]
    full: Full,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::enforce(self.limits);
        session.present(self.presentation);
        let Some((path, model @ [_, ..])) = self.words.split_last() else {
            return Err(Error::usage("name the model, followed by the trace"));
        };
        let input = self.settings.single(model, session)?;
        let Traced { subject, mut trace, .. } = Traced::open(session, &input, path, &self.properties)?;
        let (outcome, description) = match driver::replay_on(&*subject.model, &trace, &supervisor::budget()) {
            Ok(replayed) => {
                trace.false_conjunct.clone_from(&replayed.trace.false_conjunct);
                trace.stuck.clone_from(&replayed.trace.stuck);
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
