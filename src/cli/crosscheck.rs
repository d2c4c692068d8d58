//! `paramcheck crosscheck`: verdicts against exhaustive exploration of every instance up to a size.
//!
//! Per file: first the verdicts, as in checking, then exploration, once for all errors, then the comparison.
//! A contradiction is a bug of this program; it goes into a file as other bugs do.

mod shard;

use std::time::Instant;

use paramcheck::report::crosscheck::{self as report, Compared, Crosscheck};
use paramcheck::report::text::{self, Detail, Style};
use paramcheck_model::error::NamedError;
use paramcheck_model::live::NamedLive;
use paramcheck_model::statistics::Statistics;
use paramcheck_model::system::System;
use paramcheck_text::columns;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::crosscheck::{self, Observation, Plan, compare, sweep};
use paramcheck_verdict::live::{LiveReason, LiveVerdict};
use paramcheck_verdict::{EngineChoice, InternalBug, Options, Reason, Status, Verdict};

use super::args::crosscheck::CrosscheckArguments;
use super::console::Console;
use super::exit::Exit;
use super::session::{self, Files, Session};
use super::supervisor::{self, Watch};
use super::{Failure, check};

/// Runs the command.
pub(super) fn run(arguments: &CrosscheckArguments, console: &mut Console) -> Result<Exit, Failure> {
    check::refuse_engine(arguments.engine, arguments.invariants.as_ref())?;
    let plan = Plan {
        max_size: arguments.max_size,
        max_states: arguments.max_states,
        threads: std::thread::available_parallelism().map_or(1, usize::from),
    };
    let engine = check::engine(arguments.engine)?;
    let files = Files {
        files: &arguments.files,
        style: session::Style { command: "crosscheck", is_json: arguments.json, is_quiet: arguments.quiet },
        shard: arguments.shard.map(|shard| (shard, shard::options(arguments))),
    };
    session::each_file(&files, console, |session, watch, source| {
        Call { arguments, engine: &engine, plan: &plan, watch, session }.file(source)
    })
}

/// Per question its verdict, unless the evidence was refused.
type Found<V> = Vec<Result<V, InternalBug>>;

/// A call in progress.
struct Call<'a, 'c> {
    arguments: &'a CrosscheckArguments,
    engine: &'a EngineChoice,
    plan: &'a Plan,
    watch: &'a Watch,
    session: &'a mut Session<'c, Crosscheck, Compared>,
}

impl Call<'_, '_> {
    /// Compares all verdicts about one file.
    fn file(&mut self, source: &SourceFile) -> Result<(), Failure> {
        let Some(system) = self.session.system(source) else { return Ok(()) };
        let (errors, lives) =
            self.session.all_questions(&system, &self.arguments.errors, &self.arguments.live.lives);
        match self.arguments.shard {
            _ if errors.is_empty() && lives.is_empty() => Ok(()),
            Some(_) => self.share(&system, source, &errors, &lives),
            None => self.compare(&system, source, &errors, &lives),
        }
    }

    fn compare(
        &mut self,
        system: &System,
        source: &SourceFile,
        errors: &[NamedError],
        lives: &[NamedLive],
    ) -> Result<(), Failure> {
        let mut report = Crosscheck::default();
        let names = errors.iter().map(|error| &error.name).chain(lives.iter().map(|live| &live.name));
        let style = Style {
            color: self.session.console.output_color(),
            detail: if self.arguments.quiet { Detail::Quiet } else { Detail::Normal },
            name_width: columns::width(names.map(String::as_str), columns::NAMES),
            ..Style::default()
        };
        if !self.arguments.quiet {
            self.session.lines(&text::header(
                &source.name,
                system.name(),
                &Statistics::of(system),
                &style,
            ))?;
        }
        self.session.announce_all(errors, lives);
        let (verdicts, of_lives) = self.verdicts(system, source, errors, lives);
        let title = format!("{}: exploring", source.name);
        let seen = self.watch.run(&title, |budget| sweep(system, errors, self.plan, &budget));
        report.explored(errors, &seen);
        if report.end.is_some() {
            self.session.raise(Exit::Unknown);
        }
        for (position, asked) in errors.iter().zip(&verdicts).enumerate() {
            report.questions.push(self.error(system, source, asked, &seen, position));
        }
        for (live, verdict) in lives.iter().zip(of_lives) {
            report.questions.push(self.live(system, source, live, verdict));
        }
        let prefix = match style.detail {
            Detail::Quiet if self.arguments.files.len() == 1 => String::new(),
            Detail::Quiet => format!("{}: ", source.name),
            _ => "  ".to_owned(),
        };
        let mut lines = match style.detail {
            Detail::Quiet => text::crosscheck::end(&report, &prefix, &style),
            _ => text::crosscheck::sizes(&report, &style),
        };
        lines.extend(
            report.questions.iter().map(|question| text::crosscheck::compared(question, &prefix, &style)),
        );
        self.session.report_all(&lines, report.questions.drain(..))?;
        self.session.found(report);
        Ok(())
    }

    /// The verdicts, as in checking. They get half of the time that is left, so that something can be held
    /// against them.
    fn verdicts(
        &self,
        system: &System,
        source: &SourceFile,
        errors: &[NamedError],
        lives: &[NamedLive],
    ) -> (Found<Verdict>, Found<LiveVerdict>) {
        let now = Instant::now();
        let half = supervisor::deadline().map(|deadline| now + deadline.saturating_duration_since(now) / 2);
        let options = |budget| Options {
            engine: self.engine.clone(),
            invariants: self.arguments.invariants.clone().unwrap_or_else(|| Options::default().invariants),
            max_states: self.arguments.max_states,
            budget: Budget { deadline: half, ..budget },
            ..Options::default()
        };
        let title = |name: &str| format!("{}: {name}", source.name);
        let choice = self.arguments.live.fairness.unwrap_or_default();
        let of_error = |error: &NamedError| {
            self.watch.run(&title(&error.name), |budget| {
                let found = paramcheck_verdict::decide(system, error, &options(budget.clone()));
                found.inspect(|verdict| verdict.status.record(&error.name, &budget))
            })
        };
        let of_live = |live: &NamedLive| {
            self.watch.run(&title(&live.name), |budget| {
                let found = paramcheck_verdict::live::decide(system, live, choice, &options(budget.clone()));
                found.inspect(|verdict| verdict.status.record(&live.name, &budget))
            })
        };
        (errors.iter().map(of_error).collect(), lives.iter().map(of_live).collect())
    }

    /// Compares what was found about a live property; a bug is written down.
    fn live(
        &mut self,
        system: &System,
        source: &SourceFile,
        live: &NamedLive,
        verdict: Result<LiveVerdict, InternalBug>,
    ) -> Compared {
        let compared = verdict.and_then(|verdict| self.search(system, source, &verdict));
        let mut compared = compared.unwrap_or_else(|bug| Compared::live_bug(live, &bug));
        if !compared.agrees {
            compared.reproducer = self.session.live_bug(source, live, &compared.text);
        }
        compared
    }

    /// Holds the verdict about a live property against a search of its own.
    fn search(
        &mut self,
        system: &System,
        source: &SourceFile,
        verdict: &LiveVerdict,
    ) -> Result<Compared, InternalBug> {
        let title = format!("{}: {}", source.name, verdict.live.name);
        let seen =
            self.watch.run(&title, |budget| crosscheck::live::sweep(system, verdict, self.plan, &budget))?;
        let is_stopped =
            matches!(&verdict.status, Status::Unknown(one) if matches!(one.reason, LiveReason::Stopped(_)));
        if is_stopped || (seen.smallest.is_none() && seen.holds_up_to < self.plan.max_size) {
            self.session.raise(Exit::Unknown);
        }
        Ok(Compared::of_live(system, verdict, &seen, crosscheck::live::compare(verdict, &seen)))
    }

    /// Holds the verdict about an error against what was seen; a bug is written down.
    fn error(
        &mut self,
        system: &System,
        source: &SourceFile,
        (error, verdict): (&NamedError, &Result<Verdict, InternalBug>),
        seen: &Observation,
        position: usize,
    ) -> Compared {
        let verdict = match verdict {
            Ok(verdict) => verdict,
            Err(found) => {
                let reproducer = self.session.bug((system, source), error, found, "");
                return Compared { reproducer, ..Compared::bug(system, error, seen, position, found) };
            }
        };
        if let Status::Unknown(unknown) = &verdict.status
            && matches!(unknown.reason, Reason::Stopped(_) | Reason::MonaFailed { .. })
        {
            self.session.raise(Exit::Unknown);
        }
        let title = format!("{}: {}", source.name, verdict.error.name);
        let outcome =
            self.watch.run(&title, |budget| compare(system, verdict, seen, position, self.plan, &budget));
        let mut compared = Compared::new(system, verdict, seen, position, &outcome);
        if let Err(contradiction) = &outcome {
            let details = report::details(system, verdict, seen, position);
            compared.reproducer = self.session.bug((system, source), &verdict.error, contradiction, &details);
        }
        compared
    }
}
