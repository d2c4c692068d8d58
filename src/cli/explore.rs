//! `paramcheck explore`: all reachable states of instances of given sizes.
//!
//! Instances are explored one after the other and reported as they come. Of an instance only what the final
//! report needs is kept. Every trace is replayed by the plain semantics before it is reported.

use std::time::{Duration, Instant};

use clap::error::ErrorKind;

use paramcheck::replay::StandingCandidate;
use paramcheck::report::explored::{
    self, Explored, ExploredResult, InstanceReport, LiveReport, MarkingReport,
};
use paramcheck::report::text::Style;
use paramcheck_model::error::NamedError;
use paramcheck_model::live::NamedLive;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::explore::Reach;
use paramcheck_nets::explore::cluster::Job;
use paramcheck_nets::explore::engine::{End, SearchOptions};
use paramcheck_nets::explore::fair::Outcome;
use paramcheck_nets::explore::search::{NetExploration, Reduction, find_marking};
use paramcheck_nets::explore::sweep::{ExploredInstance, Sweep};
use paramcheck_nets::instance::marking::Marking;
use paramcheck_nets::instance::net::Net;
use paramcheck_nets::instance::select::{MAX_TRANSITIONS, Selection};
use paramcheck_nets::instance::unfold::unfold_within;
use paramcheck_text::diagnostic::codes::input as codes;
use paramcheck_text::limits::{self, Budget, Phase};
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::live::LiveInstance;
use paramcheck_verdict::recheck;

use super::args::explore::ExploreArguments;
use super::cluster::note_alone;
use super::console::Console;
use super::exit::Exit;
use super::rcheck::is_rcheck;
use super::selected::{self, narrowed, no_instance};
use super::session::{Session, Style as SessionStyle};
use super::supervisor::{self, Watch};
use super::verify::usage;
use super::{Failure, candidate, files, labs, marking, model, process};

mod rcheck;
mod shard;

/// After this time what was found is printed.
const PRINT_EVERY: Duration = Duration::from_millis(100);
/// After this many instances what was found is printed.
const PRINT_AT: usize = 256;
/// Live properties keep each marking with its steps: beyond so many, one counts for [`LIVE_WEIGHT`] states.
const LIVE_STATES: usize = 5_000_000;
const LIVE_WEIGHT: usize = 20;

/// Runs the command.
pub(super) fn run(
    arguments: &ExploreArguments,
    job: Option<Job<'_>>,
    console: &mut Console,
) -> Result<Exit, Failure> {
    super::rcheck::check_option(arguments.as_rcheck, &arguments.file)?;
    if arguments.live.is_given() && (labs::is_labs(&arguments.file) || is_rcheck(&arguments.file)) {
        return Err(usage("--live and --fairness are about rewriting systems"));
    }
    if arguments.shard.is_some() && (labs::is_labs(&arguments.file) || is_rcheck(&arguments.file)) {
        return Err(usage("--shard deals out the sizes of a rewriting system; agents have one size"));
    }
    if labs::is_labs(&arguments.file) {
        return labs::explore::run(arguments, job, console);
    }
    if is_rcheck(&arguments.file) {
        return rcheck::run(arguments, job, console);
    }
    let turns = arguments.schedule.map(|_| "--schedule");
    if let Some(option) = labs::given(&arguments.parameters, arguments.steps, &arguments.rules).or(turns) {
        return Err(usage(&format!("{option} is about agents, in files that end in .labs")));
    }
    // For another kind of file the diagnostic is about that, not about what else the call lacks.
    if process::language_of(&arguments.file).is_none() && arguments.candidate.is_none() {
        arguments.which.refuse_nothing()?;
    }
    if arguments.marking.is_some() && arguments.which.tree.is_none() {
        let message = "--marking is of one instance: give that by --tree TERM";
        return Err(Failure::misuse(ErrorKind::MissingRequiredArgument, message));
    }
    let inputs = std::iter::once(arguments.file.as_path()).chain(arguments.candidate.as_deref());
    files::refuse_stdin_twice(inputs)?;
    let style = SessionStyle { command: "explore", is_json: arguments.json, is_quiet: arguments.quiet };
    let session = Session::about(&arguments.file, style, console);
    let mut call = Call { arguments, job, session };
    if let Some(shard) = arguments.shard {
        call.session.be_shard(shard, 1, shard::options(arguments))?;
    }
    let exit = call.run()?;
    call.session.raise(exit);
    call.session.finish()
}

/// The questions of one exploration.
#[derive(Clone, Copy)]
struct Asked<'a> {
    errors: &'a [NamedError],
    lives: &'a [NamedLive],
    /// All errors of the call: a shard may be asked only some.
    among: &'a [NamedError],
}

/// A call in progress.
struct Call<'a> {
    arguments: &'a ExploreArguments,
    job: Option<Job<'a>>,
    session: Session<'a, Explored, ExploredResult>,
}

impl Call<'_> {
    fn run(&mut self) -> Result<Exit, Failure> {
        let Some((source, system)) = self.session.read(&self.arguments.file) else {
            return Ok(Exit::InputError);
        };
        let mut wanted = self.arguments.errors.clone();
        let mut candidate = None;
        if let Some(path) = &self.arguments.candidate {
            let Some((document, standing)) = self.session.accept(candidate::read(&system, path)) else {
                return Ok(Exit::InputError);
            };
            if wanted.is_empty() {
                wanted.push(model::evidence(&system, &document.error, &document.formula));
            }
            candidate = Some(standing);
        }
        let (errors, mut lives) = self.session.all_questions(&system, &wanted, &self.arguments.live.lives);
        // Who asks for a reduction does not want all markings, and live properties need them.
        if Reduction::from(self.arguments.reduction) != Reduction::default()
            && !self.arguments.live.is_given()
        {
            lives.clear();
        }
        // Instances are always selected: that was checked at the beginning.
        let selection = match &candidate {
            Some(standing) => Ok(Selection::Tree(standing.tree.clone())),
            None => self.arguments.which.selection(&system, 0),
        };
        if let Err(bad) = &selection {
            self.session.diagnostics(&bad.diagnostics, &bad.source);
        }
        let Ok(selection) = selection else { return Ok(Exit::InputError) };
        if self.session.has_bad_input() {
            return Ok(Exit::InputError);
        }
        self.session.announce_all(&errors, &lives);
        let target = match candidate {
            Some(StandingCandidate { tree, net, marking }) => Some((tree, net, marking)),
            None => match self.target(&system, &selection) {
                Some(found) => found,
                None => return Ok(Exit::InputError),
            },
        };
        let watch = Watch::new(self.session.shows_progress());
        // An answer about no instance means nothing. Where the budget ends first, exploration reports it.
        if let Selection::Sizes(sizes) = &selection
            && watch.run(&source.name, |budget| selection.is_empty(&system, &budget)) == Ok(true)
        {
            let diagnostic = watch.run(&source.name, |budget| no_instance(&system, sizes, &budget));
            self.session.diagnostic(&diagnostic, None);
            return Ok(Exit::InputError);
        }
        let number = self.arguments.which.instance;
        let selection = watch
            .run(&source.name, |budget| narrowed(selection, number, &system, &budget, self.session.console));
        let selection = match selection {
            Ok(selection) => selection,
            Err(reason) => return Ok(reason.exit()),
        };
        let asked = Asked { errors: &errors, lives: &lives, among: &errors };
        if let (Some(shard), Selection::Sizes(sizes)) = (self.arguments.shard, &selection) {
            return self.each_piece(shard, &system, asked, sizes, |call, asked, sizes| {
                call.explore(&source, &system, asked, sizes, None, &watch)
            });
        }
        self.explore(&source, &system, asked, &selection, target, &watch)
    }

    /// The marking that `--marking` gives, if it is given; `None`, with the reason reported, where it is wrong.
    fn target(
        &mut self,
        system: &System,
        selection: &Selection,
    ) -> Option<Option<(RewritingTree, Net, Marking)>> {
        let (Some(text), Selection::Tree(tree)) = (&self.arguments.marking, selection) else {
            return Some(None);
        };
        let Some(net) = unfold_within(system, tree, MAX_TRANSITIONS) else {
            self.session.diagnostic(&selected::too_large(MAX_TRANSITIONS), None);
            return None;
        };
        let marking = self.session.accept(marking::given(system, &net, Some(text), net.initial()))?;
        Some(Some((tree.clone(), net, marking)))
    }

    fn explore(
        &mut self,
        source: &SourceFile,
        system: &System,
        Asked { errors, lives, among }: Asked<'_>,
        selection: &Selection,
        target: Option<(RewritingTree, Net, Marking)>,
        watch: &Watch,
    ) -> Result<Exit, Failure> {
        let reduction = Reduction::from(self.arguments.reduction);
        let mut report = Explored::new(system, errors);
        let choice = self.arguments.live.fairness.unwrap_or_default();
        report.lives = lives.iter().map(|live| LiveReport::new(system, live, choice)).collect();
        let mut cut = None;
        let prints = !self.arguments.quiet && !self.arguments.json;
        if prints {
            self.session.console.print(&format!(
                "{}: exploring instances of {}\n",
                source.name,
                system.name()
            ))?;
            for note in explored::not_reduced(reduction, errors) {
                self.session.console.print(&format!("  {note}\n"))?;
            }
        }
        note_alone(self.job, lives.iter().map(|live| &live.name), self.session.console);
        let formulas = errors.iter().map(|error| &error.formula);
        let mut sweep = Sweep::new(system, selection, formulas, self.options())
            .among(among.iter().map(|error| &error.formula))
            .reduced(reduction)
            .on(self.job);
        while sweep.end().is_none() {
            sweep.options = self.options();
            for instance in watch.run(&source.name, |budget| next_batch(&mut sweep, &budget)) {
                let ExploredInstance { tree, net, found, .. } = &instance;
                if let Some(bug) = wrong(system, errors, net, found) {
                    self.session.diagnostic(&files::plain(&codes::BUG, bug), None);
                    return Ok(Exit::Bug);
                }
                for (error, _) in errors.iter().zip(&found.errors).filter(|(_, reach)| reach.trace.is_some())
                {
                    supervisor::PROGRESS.record(&error.name, limits::Outcome::Violated);
                }
                match self.search((system, source), lives, &instance, &mut report, watch) {
                    Ok(end) => cut = cut.or(end),
                    Err(exit) => return Ok(exit),
                }
                let one = InstanceReport::new(system, errors, &instance);
                if prints && report.instances.len() < self.arguments.limit {
                    self.session.console.print(&one.line())?;
                }
                report.add(one, self.arguments.limit, |number| {
                    let trace = found.errors.get(number)?.trace.as_ref()?;
                    Some(explored::trace_document(system, errors.get(number)?, tree, net, trace))
                });
            }
        }
        report.finish(sweep.sizes(), sweep.end().unwrap_or(End::Exhausted));
        if let (Some(cut), Some(End::Exhausted)) = (cut, sweep.end()) {
            report.end = explored::end_word(cut);
        }
        if let Some((tree, net, marking)) = target {
            let (options, job) = (self.options(), self.job.map(|job| job.part(&tree)));
            let (reach, trace) =
                watch.run(&source.name, |budget| find_marking(job, &net, &marking, &options, &budget));
            report.marking = Some(MarkingReport::new(system, (&tree, &net), reach, trace.as_ref()));
        }
        let style = Style {
            color: self.session.console.output_color(),
            full: self.arguments.full,
            ..Style::default()
        };
        let summary = report.summary(self.arguments.quiet, &style);
        let answers = report.errors.iter().map(|error| exit_of(error.verdict));
        let answers = answers.chain(report.lives.iter().map(|live| exit_of(live.verdict)));
        let of_marking = report.marking.as_ref().map(|marking| exit_of(marking.verdict));
        let mut exit = answers.chain(of_marking).max().unwrap_or(Exit::AllProved);
        if report.end == "interrupted" {
            exit = exit.max(Exit::Interrupted);
        }
        let results = report.errors.drain(..).map(ExploredResult::Error);
        self.session.report_all(&summary, results.chain(report.lives.drain(..).map(ExploredResult::Live)))?;
        self.session.found(report);
        Ok(exit)
    }

    /// Adds to `report` whether an instance has the live properties. Gives the limit that was reached, if one was.
    fn search(
        &mut self,
        (system, source): (&System, &SourceFile),
        lives: &[NamedLive],
        instance: &ExploredInstance,
        report: &mut Explored,
        watch: &Watch,
    ) -> Result<Option<End>, Exit> {
        if lives.is_empty() {
            return Ok(None);
        }
        let fairness = self.arguments.live.fairness.unwrap_or_default().of(&system.fairness);
        let most = self.arguments.max_states;
        let mut asked =
            LiveInstance::new(system, &instance.net, most.min(LIVE_STATES).max(most / LIVE_WEIGHT));
        let outcomes: Vec<_> = watch.run(&source.name, |budget| {
            lives.iter().map(|live| asked.search(live, &fairness, &budget)).collect()
        });
        let mut cut = None;
        for (live, known, outcome) in itertools::izip!(lives, &mut report.lives, outcomes) {
            let Ok(outcome) = outcome.map_err(|bug| self.session.live_bug(source, live, &bug)) else {
                return Err(Exit::Bug);
            };
            known.add(system, live, instance, &outcome);
            match outcome {
                Outcome::StateLimit => cut = Some(End::StateLimit),
                Outcome::Stopped(stop) => cut = Some(End::Stopped(stop)),
                Outcome::Violated(_) => supervisor::PROGRESS.record(&live.name, limits::Outcome::Violated),
                Outcome::Holds => {}
            }
        }
        Ok(cut)
    }

    fn options(&self) -> SearchOptions {
        let threads = self
            .arguments
            .threads
            .unwrap_or_else(|| std::thread::available_parallelism().map_or(1, usize::from));
        let memory = supervisor::memory_left();
        SearchOptions { threads, max_states: self.arguments.max_states, memory, stops_at_goals: false }
    }
}

fn exit_of(answer: Reach) -> Exit {
    match answer {
        Reach::Unreached => Exit::AllProved,
        Reach::Undecided => Exit::Unknown,
        Reach::Reached => Exit::Violated,
    }
}

/// Explores the next instances, until it is time to print.
fn next_batch(sweep: &mut Sweep<'_>, budget: &Budget) -> Vec<ExploredInstance> {
    budget.progress.enter(Phase::Exploring);
    let begin = Instant::now();
    let mut batch = Vec::new();
    while begin.elapsed() < PRINT_EVERY
        && batch.len() < PRINT_AT
        && let Some(instance) = sweep.next_within(budget)
    {
        batch.push(instance);
    }
    batch
}

/// What is wrong with the traces found, if anything is: that would be a bug.
fn wrong(system: &System, errors: &[NamedError], net: &Net, found: &NetExploration) -> Option<String> {
    errors.iter().zip(&found.errors).find_map(|(error, reach)| {
        let name = &error.name;
        let Some(trace) = &reach.trace else {
            let is_missing = reach.count > 0;
            return is_missing.then(|| format!("bug in paramcheck: `{name}` is reached without a trace"));
        };
        let refused = recheck(system, net, error, trace).err();
        refused.map(|reason| format!("bug in paramcheck: the trace to `{name}` {reason}"))
    })
}
