//! `paramcheck crosscheck`: compares the verdicts for all sizes with exhaustive exploration of small
//! instances.

use std::sync::Arc;

use clap::Args;
use itertools::Itertools;
use paramcheck_driver::text;
use paramcheck_interface::{Bug, CheckResult, Crosscheck, Kind, Reason, SizeCount, Status, Verdict};
use paramcheck_text::printable;

use super::command::{Command, Run};
use super::error::Error;
use super::exit::Exit;
use super::instances::table;
use super::model::{Input, Subject};
use super::options::{
    EngineOptions, Limits, MaxSize, ModelOptions, Presentation, PropertyOptions, SearchOptions,
};
use super::results::Task;
use super::session::Session;
use super::supervisor;

pub(super) const COMMAND: Command = Command::new::<Arguments>(
    "crosscheck",
    "Compare the verdicts for all sizes with a search of fixed sizes",
);

#[derive(Args)]
#[command(mut_arg("max_size", |argument| argument.required(true)), after_help = "\
The translations that proofs trust are also compared with the reference semantics, in
instances that together use every rule. These may be larger than --max-size.
At most half of --time-limit is spent on the verdicts for all sizes.

Exit codes:
    0  no contradiction up to --max-size
    3  no contradiction, but a limit stopped the comparison early
  101  a contradiction or a wrong translation, which is a bug in paramcheck

Examples:
  paramcheck crosscheck ring.rs --max-size 8
  paramcheck crosscheck *.rws --max-size 5 --engine all --time-limit 600")]
struct Arguments {
    #[command(flatten)]
    models: ModelOptions,
    #[command(flatten)]
    properties: PropertyOptions,
    #[command(flatten)]
    up_to: MaxSize,
    #[command(flatten)]
    engines: EngineOptions,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    search: SearchOptions,
    #[command(flatten)]
    presentation: Presentation,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::enforce(self.limits)?;
        session.present(self.presentation);
        let inputs = self.models.inputs(session.languages)?;
        session.each_input(&inputs, &mut |session, input| self.compare(session, input))
    }
}

impl Arguments {
    fn compare(&self, session: &mut Session, input: &Input) -> Result<(), Error> {
        let max_size = self.up_to.max_size.ok_or(Error::usage("give --max-size"))?;
        let mut subject = Subject::load(session, input)?;
        let properties = subject.select(session, &self.properties)?;
        let family = subject.family("`crosscheck`")?;
        session.header(&subject)?;
        let options = self.search.options(Some(&self.engines));
        let engines = &self.engines.engine;
        let task = Task {
            subject: &subject,
            properties: &properties,
            engines,
            options,
            with_advice: false,
            share: 0.5,
            keeps_order: true,
        };
        let mut results = Vec::new();
        task.run(session, &mut |_, result, _| {
            results.push(CheckResult::clone(&result));
            Ok(())
        })?;
        let found = session.search(|_, budget| family.crosscheck(&results, max_size, &options, budget));
        let kinds = results.iter().map(|result| result.property.kind).collect_vec();
        if found.incomplete.is_some() || results.iter().any(is_cut_short) {
            session.raise(Exit::Unknown);
        }
        if !self.presentation.quiet {
            session.print(&sizes(&found, &kinds))?;
        }
        if let Some(unknown) = &found.incomplete {
            session.print_result(&format!("incomplete  {}\n", printable::escape(&unknown.text)))?;
        }
        let is_empty = |size: &SizeCount| size.states.as_deref() == Some("0");
        if let Some(size) = found.sizes.iter().find(|size| is_empty(size) && size.instances != "0") {
            session.print_result(&format!(
                "vacuous     no instance of size {} has an initial state\n",
                size.size
            ))?;
        }
        if found.incomplete.is_none() && found.sizes.iter().all(is_empty) {
            session.raise(Exit::Unknown);
            session.print_result("incomplete  no state was explored; raise --max-size\n")?;
        }
        if results.len() != found.comparisons.len() {
            return Err(Bug::new("crosscheck did not compare every result").into());
        }
        for (result, comparison) in results.into_iter().zip(&found.comparisons) {
            let word = if comparison.agrees { "agrees    " } else { "DISAGREES " };
            let line = format!("{word}  {}: {}", comparison.property, comparison.text);
            session.report(&(printable::escape(&line) + "\n"), Arc::new(result), None)?;
            if !comparison.agrees {
                let message = format!(
                    "the results for `{}` contradict each other: {}",
                    comparison.property, comparison.text
                );
                session.recover(Err(Bug { message, transcript: sizes(&found, &kinds) }.into()))?;
            }
        }
        if let Some(validation) = &found.validation {
            let word = if validation.agrees { "validated " } else { "MISMATCH  " };
            session.print_result(&format!("{word}  {}\n", printable::escape(&validation.text)))?;
            if !validation.agrees {
                session
                    .recover(Err(Bug::new(format!("a translation is wrong: {}", validation.text)).into()))?;
            }
        }
        session.add(|document| &mut document.crosschecks, found);
        Ok(())
    }
}

/// Whether a limit or an engine failure left no verdict to compare.
fn is_cut_short(result: &CheckResult) -> bool {
    result.stop().is_some()
        || matches!(&result.status, Status::Unknown { unknown } if unknown.reason == Reason::EngineFailed)
}

/// Formats the explored sizes as a table with one column per property. `kinds` has the kind of each.
fn sizes(found: &Crosscheck, kinds: &[Kind]) -> String {
    let names = found.comparisons.iter().map(|comparison| comparison.property.as_str());
    let mut rows =
        vec![["size", "instances", "states"].into_iter().chain(names).map(str::to_owned).collect_vec()];
    for (position, count) in found.sizes.iter().enumerate() {
        let states = count.states.as_deref().map(text::decimal).unwrap_or_default();
        let verdicts = found.comparisons.iter().zip(kinds).map(|(comparison, kind)| {
            match comparison.by_size.get(position) {
                Some(Some(Verdict::Proved)) if *kind == Kind::Error => "unreachable".to_owned(),
                Some(Some(Verdict::Proved)) => "holds".to_owned(),
                Some(Some(verdict)) => verdict.name().to_owned(),
                _ => String::new(),
            }
        });
        rows.push(
            [count.size.to_string(), text::decimal(&count.instances), states]
                .into_iter()
                .chain(verdicts)
                .collect(),
        );
    }
    table(&rows, 3)
}
