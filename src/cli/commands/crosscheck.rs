//! `paramcheck crosscheck`: compares the verdicts for all sizes with exhaustive exploration and sequential
//! emulation of small instances.

use std::sync::Arc;

use clap::Args;
use itertools::Itertools;
use paramcheck_checker::verifiers::{EXPLICIT, Verifier, engine_names};
use paramcheck_driver::ALL_ENGINES;
use paramcheck_interface::{
    Bug, CheckResult, Crosscheck, Failure, Family, Kind, Model, Options, Reason, SizeCount, Status, Unknown,
    Verdict,
};
use paramcheck_picture::MAX_COMPONENTS;
use paramcheck_text::counts::decimal;
use paramcheck_text::printable;

use super::instances::table;
use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::model::{Input, Subject};
use crate::cli::options::{
    EngineOptions, Limits, MaxSize, ModelOptions, Presentation, PropertyOptions, SearchOptions,
};
use crate::cli::results::Task;
use crate::cli::session::Session;
use crate::cli::supervisor;

pub(super) const COMMAND: Command = Command::new::<Arguments>(
    "crosscheck",
    "Compare the verdicts for all sizes with a search of fixed sizes",
)
.only_for_all_sizes();

/// The number of sizes that are searched by default.
const DEFAULT_SIZES: usize = 3;

#[derive(Args)]
#[command(after_help = "\
Each instance is searched directly (`explicit`), and its sequential emulation runs on the
built-in engine (`emulation`). --engine takes provers and engines for fixed sizes together.
The latter replace `emulation`, and each engine has a column.
Lowering and the translations that proofs trust are also validated, in instances that
together use every rule. These may be larger than --max-size.
Without --max-size, the three smallest sizes are searched.
At most half of --time-limit is spent on the verdicts for all sizes.

Exit codes:
    0  no contradiction up to --max-size
    3  no contradiction, but a limit stopped the comparison early
  101  a contradiction or a wrong translation, which is a bug in paramcheck

Examples:
  paramcheck crosscheck ring.rs --max-size 8
  paramcheck crosscheck ring.rs --max-size 4 --engine mona,spin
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
        supervisor::enforce(self.limits);
        session.present(self.presentation);
        let inputs = self.models.inputs(session.languages)?;
        session.each_input(&inputs, &mut |session, input| self.compare(session, input))
    }
}

impl Arguments {
    /// Returns the value of `--max-size`. A default is printed.
    fn max_size(&self, session: &mut Session, family: &dyn Family) -> Result<usize, Error> {
        if let Some(given) = self.up_to.max_size {
            return Ok(given);
        }

        let sizes = session.search(|_, budget| family.sizes(MAX_COMPONENTS, budget))?;
        let size = sizes.into_iter().take(DEFAULT_SIZES).next_back();
        let size = size.ok_or(Error::usage("the model has no small instance; give --max-size"))?;
        session.print_result(&line("default", &format!("--max-size {size}")))?;
        Ok(size)
    }

    fn compare(&self, session: &mut Session, input: &Input) -> Result<(), Error> {
        let mut subject = Subject::load(session, input)?;
        let properties = subject.select(session, &self.properties)?;
        let family = subject.family("`crosscheck`")?;
        let mut options = self.search.options(Some(&self.engines));
        options.uses_all_time = self.limits.time_limit.is_some();
        let engines = Engines::new(&self.engines.engine, &*subject.model, &options)?;
        session.header(&subject)?;
        let max_size = self.max_size(session, family)?;

        let task = Task {
            subject: &subject,
            properties: &properties,
            engines: &engines.provers,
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

        let found = session
            .search(|_, budget| family.crosscheck(&results, max_size, &engines.fixed, &options, budget));
        if results.len() != found.comparisons.len() {
            return Err(Bug::new("crosscheck did not compare every result").into());
        }
        let table = verdict_table(&found, &results, &self.engines.engine);
        if !self.presentation.quiet {
            session.print(&table)?;
        }
        print_gaps(session, &found, &results)?;
        print_outcomes(session, &found, results, &table)?;
        session.add(|document| &mut document.crosschecks, found);
        Ok(())
    }
}

/// The values of `--engine`, by their role.
struct Engines {
    /// The engines for all sizes.
    provers: Vec<String>,
    /// The engines for fixed sizes, all of which are installed.
    fixed: Vec<&'static str>,
}

impl Engines {
    fn new(requested: &[String], model: &dyn Model, options: &Options<'_>) -> Result<Self, Failure> {
        let possible = [model.engines(), engine_names(), vec![ALL_ENGINES]].concat();
        if let Some(name) = requested.iter().find(|name| !possible.contains(&name.as_str())) {
            let help = format!("possible values: {}", possible.iter().unique().join(", "));
            return Err(Failure::invalid(format!("this model has no engine `{name}`"), help));
        }

        let is_requested = |name: &str| requested.iter().any(|other| other == name);
        let mut fixed = Vec::new();
        for name in engine_names().into_iter().filter(|name| is_requested(name) || is_requested(ALL_ENGINES))
        {
            match (name != EXPLICIT).then(|| Verifier::new(name, options)).transpose() {
                Ok(_) => fixed.push(name),
                Err(missing) if is_requested(name) => return Err(missing),
                Err(_) => {}
            }
        }
        let provers = requested.iter().filter(|name| !fixed.contains(&name.as_str())).cloned().collect();
        Ok(Engines { provers, fixed })
    }
}

fn line(word: &str, text: &str) -> String {
    format!("{word:10}  {}\n", printable::escape(text))
}

/// Whether a limit or an engine failure left no verdict to compare.
fn is_cut_short(unknown: &Unknown) -> bool {
    unknown.reason.stop().is_some() || unknown.reason == Reason::EngineFailed
}

/// Prints what the comparison does not cover, and raises the exit code if a limit is the reason.
fn print_gaps(session: &mut Session, found: &Crosscheck, results: &[CheckResult]) -> Result<(), Error> {
    if results
        .iter()
        .any(|result| matches!(&result.status, Status::Unknown { unknown } if is_cut_short(unknown)))
    {
        session.raise(Exit::Unknown);
    }

    let is_empty = |size: &SizeCount| size.states.as_deref() == Some("0");
    let nothing = found.sizes.iter().all(is_empty).then_some("no state was explored; raise --max-size");
    if let Some(text) = found.incomplete.as_ref().map(|limit| limit.text.as_str()).or(nothing) {
        session.raise(Exit::Unknown);
        session.print_result(&line("incomplete", text))?;
    }
    let vacuous = found.sizes.iter().filter(|size| is_empty(size) && size.instances != "0");
    let vacuous = vacuous.map(|size| size.size).join(" or ");
    if !vacuous.is_empty() {
        session
            .print_result(&line("vacuous", &format!("no instance of size {vacuous} has an initial state")))?;
    }

    // The properties for which an engine gives the same reason share a line.
    let gaps = found.comparisons.iter().flat_map(|comparison| comparison.gaps());
    for gap @ (engine, unknown) in gaps.unique_by(|(engine, unknown)| (*engine, &unknown.text)) {
        let affected = found.comparisons.iter().filter(|comparison| comparison.gaps().contains(&gap));
        let names = affected.map(|comparison| &comparison.property).join(", ");
        let is_limit = is_cut_short(unknown) || unknown.reason == Reason::StateLimit;
        if is_limit {
            session.raise(Exit::Unknown);
        }
        let word = if is_limit { "incomplete" } else { "undecided" };
        session.print_result(&line(word, &format!("{names}, by {engine}: {}", unknown.text)))?;
    }

    if !found.never_fired.is_empty() {
        let names = found.never_fired.iter().map(|name| format!("`{name}`")).join(", ");
        session.print_result(&line("untested", &format!("{names} never fired")))?;
    }
    Ok(())
}

/// Prints the outcome for each property and each validation, and reports contradictions as bugs.
fn print_outcomes(
    session: &mut Session,
    found: &Crosscheck,
    results: Vec<CheckResult>,
    table: &str,
) -> Result<(), Error> {
    for (result, comparison) in results.into_iter().zip(&found.comparisons) {
        let name = &comparison.property;
        let word = comparison.agrees.map_or("untested", |agrees| if agrees { "agrees" } else { "DISAGREES" });
        session.report(&line(word, &format!("{name}: {}", comparison.text)), Arc::new(result), None)?;
        if comparison.agrees == Some(false) {
            let message = format!("the results for `{name}` contradict each other: {}", comparison.text);
            session.recover(Err(Bug { message, transcript: table.to_owned() }.into()))?;
        }
    }

    for validation in found.lowering.iter().chain(&found.validation) {
        let word =
            validation.agrees.map_or("untested", |agrees| if agrees { "validated" } else { "MISMATCH" });
        session.print_result(&line(word, &validation.text))?;
        if validation.agrees == Some(false) {
            session.recover(Err(Bug::new(format!("a translation is wrong: {}", validation.text)).into()))?;
        }
    }
    Ok(())
}

/// Formats the verdicts with one column per engine. Each property has a row for all sizes, and one for each size.
fn verdict_table(found: &Crosscheck, results: &[CheckResult], selected: &[String]) -> String {
    let Some(first) = found.comparisons.first() else { return String::new() };
    let provers = found.comparisons.iter().flat_map(|comparison| &comparison.provers);
    let provers = provers.map(|prover| prover.engine.as_str()).unique().collect_vec();

    // The default engine has several methods, and shares its name with only one of them.
    let is_default = matches!(provers[..], [only] if !selected.iter().any(|name| name == only));
    let titles = if is_default { &["prover"] } else { &provers[..] };
    let mut header = [&["size", "instances", "states", "property"], titles, &[EXPLICIT]].concat();
    header.extend(first.emulations.iter().map(|column| column.engine.as_str()));
    let mut rows = vec![header.into_iter().map(str::to_owned).collect_vec()];

    for (comparison, result) in found.comparisons.iter().zip(results) {
        let mut row = vec!["all", "", "", &comparison.property];
        for engine in &provers {
            let prover = comparison.provers.iter().find(|prover| prover.engine == *engine);
            row.push(prover.map_or("", |prover| prover.verdict.name()));
        }
        rows.push(row.into_iter().map(str::to_owned).collect());

        for (position, count) in found.sizes.iter().enumerate().filter(|(_, count)| count.instances != "0") {
            let states = count.states.as_deref().map(decimal).unwrap_or_default();
            let mut row = vec![count.size.to_string(), decimal(&count.instances), states];
            row.extend(vec![String::new(); 1 + provers.len()]);
            let columns = [&comparison.by_size]
                .into_iter()
                .chain(comparison.emulations.iter().map(|emulation| &emulation.by_size));
            row.extend(columns.map(|column| cell(column[position], result.property.kind).to_owned()));
            rows.push(row);
        }
    }
    table(&rows, 3)
}

/// Names the verdict for one size. "Proved" is reserved for all sizes.
fn cell(verdict: Option<Verdict>, kind: Kind) -> &'static str {
    match verdict {
        Some(Verdict::Proved) if kind == Kind::Error => "unreachable",
        Some(Verdict::Proved) => "holds",
        Some(verdict) => verdict.name(),
        None => "",
    }
}
