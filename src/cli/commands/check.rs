//! `paramcheck FILE...`, also `paramcheck check`: checks the properties of models.

use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::{Args, ValueHint};
use itertools::Itertools;
use paramcheck_base::cluster::Cluster;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_driver::text;
use paramcheck_files::Mode;
use paramcheck_interface::{
    Advice, CheckResult, Explanation, Extent, Failure, Inclusion, Kind, Options, PropertyId, Reason,
    Selection, Status, Verdict,
};
use paramcheck_text::diagnostic::Severity;
use paramcheck_text::{columns, printable};

use crate::cli::annotation::Annotation;
use crate::cli::cluster::ClusterOptions;
use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::heading::Printed;
use crate::cli::lemmas::{Lemmas, Shared};
use crate::cli::model::{Input, Subject};
use crate::cli::options::{
    self, EngineOptions, Full, Limits, ModelOptions, Presentation, PropertyOptions, RandomRuns, ScopeOptions,
    SearchOptions, TraceFile,
};
use crate::cli::outputs::Format;
use crate::cli::results::{Receiver, Task};
use crate::cli::runs::{self, WrittenRuns};
use crate::cli::session::Session;
use crate::cli::{files, trace, watch};
use crate::shell;

pub(in crate::cli) const COMMAND: Command =
    Command::new::<Arguments>("check", "Check the properties of models (the default command)");

#[derive(Args)]
struct Arguments {
    #[command(flatten)]
    models: ModelOptions,
    #[command(flatten)]
    properties: PropertyOptions,
    /// List the properties instead of checking them
    #[arg(long, conflicts_with_all = ["certificate", "trace", "why"], help_heading = options::PROPERTIES)]
    list: bool,
    #[command(flatten)]
    scope: ScopeOptions,
    #[command(flatten)]
    engines: EngineOptions,
    #[command(flatten)]
    random: RandomRuns,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    search: SearchOptions,
    #[command(flatten)]
    presentation: Presentation,
    /// Show the invariants of each proof for all sizes, or the bisimulation of a comparison
    #[arg(long, conflicts_with = "quiet", help_heading = options::OUTPUT)]
    why: bool,
    #[command(flatten)]
    full: Full,
    #[command(flatten)]
    trace: TraceFile,
    /// Write the proof's certificate to this file (requires one model and one property)
    #[arg(long, value_name = "PATH", value_hint = ValueHint::FilePath, help_heading = options::OUTPUT)]
    certificate: Option<PathBuf>,
    /// Check again whenever a file changes, until Ctrl-C
    #[arg(long, help_heading = options::OUTPUT)]
    watch: bool,
    #[command(flatten)]
    cluster: ClusterOptions,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        self.cluster.exclude("--watch", self.watch)?;
        self.cluster.exclude("--list", self.list)?;
        self.cluster.exclude("--simulate", self.random.is_given())?;
        // Only the default engine is distributed, and the message rounds of two engines would interfere.
        self.cluster.exclude("--engine", !self.engines.engine.is_empty())?;
        if !self.watch {
            return self.run_once(session);
        }
        let paths = self.models.inputs(session.languages)?.into_iter().map(|input| input.path).dedup();
        watch::run(&paths.collect_vec(), session, &|session| self.run_once(session))
    }
}

/// A model with its selected instances.
struct Prepared {
    subject: Subject,
    /// The notes on the defaults that random runs use.
    defaults: Vec<String>,
}

impl Arguments {
    fn run_once(&self, session: &mut Session) -> Result<(), Error> {
        session.present(self.presentation);
        let inputs = self.models.inputs(session.languages)?;
        for (option, path) in [("--trace", &self.trace.trace), ("--certificate", &self.certificate)] {
            if path.as_deref().is_some_and(files::is_stdin) {
                return Err(Error::usage(format!("{option} writes a file: give its name")));
            }
            Format::JSON.check_option(option, path.as_deref(), session.languages)?;
        }
        let PropertyOptions { properties, errors } = &self.properties;
        if self.certificate.is_some() && (inputs.len() != 1 || properties.len() + errors.len() != 1) {
            return Err(Error::usage(
                "--certificate writes one proof: give one model, and one --property or --error",
            ));
        }
        let mut trace_path = self.trace.trace.as_deref();
        if trace_path.and_then(runs::pattern).is_some() {
            if !self.random.is_given() || inputs.len() != 1 || !self.engines.engine.is_empty() {
                let message =
                    "--trace with `{seq}` writes random runs: give --simulate N, one model, and no --engine";
                return Err(Error::usage(message));
            }
            trace_path = None;
        }
        self.cluster.each_input(session, &inputs, self.limits, &mut |session, input, cluster| {
            self.check(session, input, cluster, &mut trace_path)
        })?;
        // After an error, the properties may not have been checked at all.
        if let Some(path) = trace_path
            && session.exit() < Exit::InputError
        {
            session.note(&format!("no trace written to {}: no violation was found", files::name(path)));
        }
        Ok(())
    }

    /// Returns the random runs, if each is written to a file.
    fn written_runs(&self) -> Option<WrittenRuns<'_>> {
        let pattern = runs::pattern(self.trace.trace.as_deref()?)?;
        Some(WrittenRuns { pattern, sampling: self.random.sampling(&self.search)? })
    }

    /// Loads a model and selects its instances.
    fn load(&self, session: &mut Session, input: &Input) -> Result<Prepared, Error> {
        let subject = Subject::load(session, input)?;
        let mut defaults = Vec::from_iter(self.random.default_length(&self.search));
        if self.written_runs().is_some() {
            return Ok(Prepared { subject: runs::narrow(subject, &self.scope)?, defaults });
        }
        if !self.random.is_given() || self.scope.has_size() || subject.model.family().is_none() {
            return Ok(Prepared { subject: subject.narrow(&self.scope)?, defaults });
        }

        let subject = subject.narrow_to_typical(&self.scope)?;
        defaults
            .push(format!("no size is given, so the runs are those of {}", subject.model.summary().title));
        Ok(Prepared { subject, defaults })
    }

    /// Checks one model. The first violation consumes `trace_path`.
    fn check(
        &self,
        session: &mut Session,
        input: &Input,
        cluster: Option<&dyn Cluster>,
        trace_path: &mut Option<&Path>,
    ) -> Result<(), Error> {
        let Prepared { mut subject, defaults } = self.load(session, input)?;
        let selected = subject.select_valid(session, &self.properties);
        if selected.has_errors() && selected.properties.is_empty() {
            return Err(Error::Reported);
        }
        let properties = selected.properties;
        let is_comparison =
            |id: &PropertyId| subject.model.properties()[id.index()].kind == Kind::Equivalence;
        let is_concrete = subject.model.enclosing_family().is_none();
        if self.why && is_concrete && !self.scope.is_given() && !properties.iter().any(is_comparison) {
            subject.family("--why")?;
        }
        if self.list {
            return list(session, &subject);
        }
        if self.certificate.is_some() && is_concrete {
            return Err(needs_all_sizes().into());
        }
        if properties.is_empty() && self.written_runs().is_none() {
            let message =
                format!("{} declares no property, so there is nothing to check", subject.source.name);
            return Err(
                Failure::invalid(message, "select one with --property, or try --error deadlock").into()
            );
        }
        session.header(&subject)?;
        self.decide(session, input, &Prepared { subject, defaults }, &properties, cluster, trace_path)
    }

    fn decide(
        &self,
        session: &mut Session,
        input: &Input,
        Prepared { subject, defaults }: &Prepared,
        properties: &[PropertyId],
        cluster: Option<&dyn Cluster>,
        trace_path: &mut Option<&Path>,
    ) -> Result<(), Error> {
        let uses_all_time = self.limits.time_limit.is_some();
        let options = Options {
            cluster,
            uses_all_time,
            has_named_properties: !self.properties.errors.is_empty()
                || !self.properties.properties.is_empty(),
            ..self.random.added_to(self.search.options(Some(&self.engines)))
        };
        // A cluster uses no time slices, because each process would end a slice at a different point of the
        // search.
        let later_inputs = if cluster.is_some() { 0 } else { session.later_inputs() };
        let task = Task {
            subject,
            properties,
            engines: &self.engines.engine,
            options,
            with_advice: !self.presentation.quiet || self.presentation.json,
            // Each remaining model gets the time share of one property.
            share: properties.len() as f64 / (properties.len() + later_inputs).max(1) as f64,
            // `--trace` writes the first counterexample, which must not depend on where the output goes.
            keeps_order: !std::io::stdout().is_terminal() || self.presentation.json || trace_path.is_some(),
        };
        let mut printed = Printed::new(&subject.model.summary());
        let mut defaults = defaults.iter();
        let style = session.style(self.full.full);
        let format =
            |result: &CheckResult| text::result(result, &style, &|command| input.format_command(command));

        // Whoever asks for details, or for a lemma by its name, gets its own result.
        let has_details = session.is_json() || self.why || style.verbose || self.full.full;
        let shares_lines = !has_details && !options.has_named_properties && self.engines.engine.len() <= 1;
        let mut lemmas = Lemmas::default();
        let receive: &mut Receiver<'_> = &mut |session, mut result, budget| {
            // An engine that declines a property has made no runs.
            if !matches!(&result.status, Status::Unknown { unknown } if unknown.reason == Reason::Unsupported)
            {
                defaults.by_ref().for_each(|note| session.note(note));
            }

            session.raise(result.verdict().into());
            let written = self.write_certificate(session, subject, &result);
            session.recover(written)?;
            if result.verdict() == Verdict::Violated
                && let Some(path) = trace_path.take()
            {
                if result.property.kind == Kind::Equivalence {
                    session
                        .note(&format!("no trace written to {}: a comparison has no run", files::name(path)));
                } else {
                    let written = write_trace(path, subject, &mut result);
                    session.recover(written)?;
                }
            }
            if result.verdict() != Verdict::Proved {
                session.annotate(&Annotation {
                    severity: if result.verdict() == Verdict::Violated {
                        Severity::Error
                    } else {
                        Severity::Warning
                    },
                    file: &subject.source.name,
                    line: result.property.span.map(|span| subject.source.line_column(span.start).0),
                    title: result.verdict().name(),
                    message: &text::claim(&result),
                });
            }
            if shares_lines && lemmas.keep(&result) {
                return Ok(());
            }
            let explanation = self.explain(session, subject, &result, budget)?;
            if !session.is_json() && !self.presentation.quiet {
                printed.omit_from(Arc::make_mut(&mut result));
            }
            let mut lines = format(&result);
            lines.extend(explanation.iter().map(|explanation| text::explanation(explanation, &style)));
            session.report(&lines, result, explanation)
        };
        let checked = match self.written_runs() {
            Some(runs) => runs.write(session, subject, properties, receive),
            None => task.run(session, receive),
        };

        for Shared { mut result, names } in lemmas.shared() {
            if !self.presentation.quiet {
                printed.omit_from(&mut result);
            }
            session.report(&format(&result), Arc::new(result), None)?;
            names.iter().for_each(|name| session.withdraw(name));
        }
        checked
    }

    /// Whether a result covers only the instances that the user has selected.
    fn is_about_selection(&self, result: &CheckResult) -> bool {
        self.scope.is_given() && result.scope.extent != Extent::AllSizes
    }

    fn explain(
        &self,
        session: &mut Session,
        subject: &Subject,
        result: &CheckResult,
        budget: &Budget,
    ) -> Result<Option<Explanation>, Error> {
        if !self.why || result.verdict() == Verdict::Violated {
            return Ok(None);
        }
        let explained = match subject.model.enclosing_family() {
            _ if self.is_about_selection(result) => {
                let remark = "no explanation: only a result for all sizes has one. \
                    `paramcheck draw FILE --what proof --size N` shows an invariant in one instance";
                Ok(Explanation { remarks: vec![remark.to_owned()], ..Explanation::default() })
            }
            Some(family) => family.explain(result, &Selection::Typical, false, budget),
            None => subject
                .model
                .explain_comparison(result, &self.search.options(None), budget)
                .map(|remarks| Explanation { remarks, ..Explanation::default() }),
        };
        match explained {
            Ok(explanation) => Ok(Some(explanation)),
            // The verdict is valid even without an explanation.
            Err(Failure::Stopped(stop)) => Ok(Some(Explanation {
                remarks: vec![format!("no explanation: {stop}")],
                ..Explanation::default()
            })),
            Err(failure) => session.recover(Err(failure.into())).map(|()| None),
        }
    }

    fn write_certificate(
        &self,
        session: &Session,
        subject: &Subject,
        result: &CheckResult,
    ) -> Result<(), Error> {
        let Some(path) = &self.certificate else { return Ok(()) };
        let name = files::name(path);
        if result.verdict() == Verdict::Proved && self.is_about_selection(result) {
            return Err(needs_all_sizes().into());
        }

        let family = subject.model.enclosing_family().ok_or_else(needs_all_sizes)?;
        let Some(text) = family.certificate(result) else {
            if result.verdict() == Verdict::Proved {
                let message =
                    format!("no certificate written to {name}: this method does not produce certificates");
                let help = "MONA and Z3 have none, nor does the exhaustive search of a model with finitely many instances; \
                     `--skip z3` searches for a proof without Z3";
                return Err(Failure::unsupported(message, help).into());
            }
            session.note(&format!("no certificate written to {name}: the property is not proved"));
            return Ok(());
        };
        Ok(files::save(path, Mode::Replace, "the certificate to ", &text)?)
    }
}

/// Returns the error for `--certificate` without a proof for all sizes.
fn needs_all_sizes() -> Failure {
    let help = "check a parameterized model, without --size, --max-size or --tree";
    Failure::unsupported("only a proof for all sizes has a certificate", help)
}

/// Writes the counterexample to `path`, and suggests stepping through it as the first piece of advice.
fn write_trace(path: &Path, subject: &Subject, result: &mut Arc<CheckResult>) -> Result<(), Error> {
    result.trace().map(|found| trace::write(path, Mode::Replace, found, &subject.source.name)).transpose()?;
    let mut advice =
        Advice { text: format!("the trace was written to {}", files::name(path)), command: Vec::new() };
    if !trace::is_itf(path) {
        advice.text += "; to step through it:";
        advice.command = vec!["step".into(), "--trace".into(), shell::argument(&path.to_string_lossy())];
    }
    Arc::make_mut(result).advice.insert(0, advice);
    Ok(())
}

fn list(session: &Session, subject: &Subject) -> Result<(), Error> {
    let properties = subject.model.properties();
    session.describe(|file| file.properties = Some(properties.to_vec()));
    session.header(subject)?;
    let width = columns::width(properties.iter().map(|property| property.name.as_str()), columns::NAMES);
    for property in properties {
        let kind = match property.kind {
            _ if property.is_lemma => "lemma",
            Kind::Error => "error",
            Kind::Invariant => "invariant",
            Kind::Liveness => "liveness",
            Kind::Ltl => "ltl",
            Kind::Equivalence => "equivalence",
        };
        let note = match property.inclusion {
            Inclusion::Default => "",
            Inclusion::OnRequest => "  (only on request)",
            Inclusion::IfViolated => "  (reported if violated)",
        };
        let line = format!("{:width$}  {kind:9}  {}{note}", property.name, property.formula);
        session.print_result(&(printable::escape(&line) + "\n"))?;
    }
    Ok(())
}
