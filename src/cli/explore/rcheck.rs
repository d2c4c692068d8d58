//! `explore` about systems in R-CHECK: how many states there are.

use crate::cli::args::explore::{ExploreArguments, ReductionArgument};
use crate::cli::console::Console;
use crate::cli::exit::Exit;
use crate::cli::session::{Session, Style as SessionStyle};
use crate::cli::supervisor::{self, Watch};
use crate::cli::verify::usage;
use crate::cli::{Failure, labs, rcheck};
use paramcheck::report::rcheck::RcheckCounts;
use paramcheck::report::text::Style;
use paramcheck_nets::explore::cluster::Job;
use paramcheck_rcheck::parser::Options as Reading;
use paramcheck_verdict::rcheck::{Options, count_on};

/// Why a call can't have what it has.
fn misfit(arguments: &ExploreArguments) -> Option<String> {
    let is_of_systems = arguments.which.is_given()
        || arguments.which.instance.is_some()
        || arguments.candidate.is_some()
        || arguments.marking.is_some()
        || !arguments.errors.is_empty();
    if is_of_systems {
        let options = "--size, --max-size, --tree, --instance, --candidate, --marking and --error";
        return Some(format!("{options} are about rewriting systems, and the file ends in .rcp"));
    }
    if arguments.reduction != ReductionArgument::default() {
        return Some(
            "--reduction is about rewriting systems: of a file that ends in .rcp all states are counted"
                .to_owned(),
        );
    }
    let turns = arguments.schedule.map(|_| "--schedule");
    let option = labs::given(&arguments.parameters, arguments.steps, &arguments.rules).or(turns)?;
    Some(format!("{option} is about agents, in files that end in .labs"))
}

/// Runs the command.
pub(super) fn run(
    arguments: &ExploreArguments,
    job: Option<Job<'_>>,
    console: &mut Console,
) -> Result<Exit, Failure> {
    if let Some(message) = misfit(arguments) {
        return Err(usage(&message));
    }
    let style = SessionStyle { command: "explore", is_json: arguments.json, is_quiet: arguments.quiet };
    let mut session: Session<'_, RcheckCounts, ()> = Session::about(&arguments.file, style, console);
    explore(arguments, job, &mut session)?;
    session.finish()
}

fn explore(
    arguments: &ExploreArguments,
    job: Option<Job<'_>>,
    session: &mut Session<'_, RcheckCounts, ()>,
) -> Result<(), Failure> {
    let found = rcheck::read(&arguments.file, Reading { as_rcheck: arguments.as_rcheck }, session);
    let Some((source, system)) = found else { return Ok(()) };
    let watch = Watch::new(session.shows_progress());
    let counted = watch.run(&source.name, |budget| {
        let memory = supervisor::memory_left();
        count_on(
            job,
            &system,
            &Options { memory, max_states: arguments.max_states, budget, ..Options::default() },
        )
    });
    let counted = match counted {
        Ok(counted) => counted,
        Err(reason) => {
            session.diagnostic(&rcheck::no_start(reason), None);
            return Ok(());
        }
    };
    session.raise(if counted.incomplete.is_some() { Exit::Unknown } else { Exit::AllProved });
    let report = RcheckCounts::new(&system, &counted, supervisor::elapsed());
    let style = Style { color: session.console.output_color(), ..Style::default() };
    let text = report.lines(&source.name, &style);
    session.lines(&text)?;
    session.found(report);
    Ok(())
}
