//! The Spin back end: explicit-state model checking with the C verifier that Spin generates.
//!
//! *Never* uses breadth-first search, which finds a shortest counterexample. Some versions of Spin generate a verifier
//! that does not compile for it, and depth-first search then takes its place.
//! *Eventually* uses depth-first search for an acceptance cycle. Both retry with a larger depth if
//! necessary. Spin then prints the counterexample from its trail. Fairness is rejected, because Spin's
//! fairness applies to processes and the program has only one.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::program::Program;
use paramcheck_program::query::Demand;
use paramcheck_program::replay::Counterexample;
use paramcheck_program::triple::TripleId;

use super::dialogue::{About, Backend, BackendResult, Command, Job, Next, Output, Tool, Unknown};
use crate::writers::promela::{STEP, promela, vector_bytes};

/// Spin.
#[derive(Clone, Copy, Debug)]
pub struct Spin;

const TOOLS: &[Tool] = &[
    Tool { names: &["spin"], package: "Debian package spin" },
    // tcc compiles a verifier 20 times faster than gcc, and most searches are short.
    Tool { names: &["tcc", "cc", "gcc", "clang"], package: "Debian package tcc or gcc" },
    // Spin runs this preprocessor by name.
    Tool { names: &["gcc"], package: "Debian package gcc" },
];

const FILE: &str = "program.pml";
const VERIFIER: &str = "verifier";

/// The depth bounds to try, in steps.
const DEPTHS: [u32; 2] = [100_000, 10_000_000];

impl Backend for Spin {
    fn about(&self) -> About {
        About { name: "spin", title: "Spin", technique: "explicit-state model checking", tools: TOOLS }
    }

    fn next(&self, program: &Program<'_>, done: &[Output], budget: &Budget) -> Next {
        let is_live = matches!(program.query.demand, Demand::Eventually(_));
        let Some(written) = done.first() else {
            // Spin omits the variables that are never read, unless it gets `-o2`. A cycle must restore them too.
            let options = if is_live { "-o2 -a" } else { "-a" };
            let job =
                Job { makes: Some("pan.c"), ..Job::new(Command::Tool(0), &format!("{options} {FILE}")) };
            return job.with_program(FILE, promela(program, budget));
        };
        if written.code != Some(0) {
            return Next::Done(written.failure("Spin rejects the program"));
        }

        let is_fallback = lacks_breadth_first(program, done);
        let is_breadth_first = !is_live && !is_fallback;
        let [compiled, searches @ ..] = &done[1 + usize::from(is_fallback)..] else {
            let vector = vector_bytes(program.structure).div_ceil(64) * 64;
            let safety = if is_live { "" } else { "-DSAFETY " };
            let order = if is_breadth_first { "-DBFS " } else { "" };
            let line = format!(
                "-w -O1 -DNOREDUCE {safety}{order}-DVECTORSZ={} -o {VERIFIER} pan.c",
                vector.max(1024)
            );
            return Next::Run(Job { makes: Some(VERIFIER), ..Job::new(Command::Tool(1), &line) });
        };
        if compiled.code != Some(0) {
            return Next::Done(compiled.failure("the verifier does not compile"));
        }

        // The remaining outputs are the searches, followed by the trail.
        for (position, output) in searches.iter().enumerate() {
            match read(output) {
                Search::Clean => return Next::Done(BackendResult::Proved),
                Search::Violated => {
                    return match searches.get(position + 1) {
                        None => Next::Run(Job::new(Command::Tool(0), &format!("-t {FILE}"))),
                        Some(trail) => Next::Done(run(trail)),
                    };
                }
                Search::TooDeep if position + 1 < DEPTHS.len() => {}
                Search::TooDeep => {
                    let reason = format!("some runs are longer than {} steps", DEPTHS[DEPTHS.len() - 1]);
                    return Next::Done(BackendResult::Unknown(Unknown::Inconclusive(reason)));
                }
                Search::OutOfMemory => {
                    return Next::Done(BackendResult::Unknown(Unknown::Stopped(Stop::Memory)));
                }
                Search::Failed => {
                    return Next::Done(output.failure("the search failed"));
                }
            }
        }

        let kind = match searches.len() {
            attempt if is_live => format!("-a -m{}", DEPTHS[attempt]),
            // Shortest paths rarely exceed Spin's default depth of 10,000.
            0 if is_breadth_first => String::new(),
            attempt => format!("-m{}", DEPTHS[attempt]),
        };
        Next::Run(Job::new(Command::Made(VERIFIER), &format!("-n -w18 {kind}")))
    }

    fn remark(&self, program: &Program<'_>, done: &[Output]) -> Option<&'static str> {
        lacks_breadth_first(program, done).then_some(
            "a shorter counterexample may exist, because Spin's breadth-first search does not compile",
        )
    }
}

/// Whether the verifier for breadth-first search has failed to compile.
fn lacks_breadth_first(program: &Program<'_>, done: &[Output]) -> bool {
    matches!(program.query.demand, Demand::Never(_))
        && done.get(1).is_some_and(|compiled| compiled.code != Some(0))
}

/// The outcome of a search.
enum Search {
    /// The search was exhaustive and found no error.
    Clean,
    Violated,
    TooDeep,
    OutOfMemory,
    Failed,
}

/// Parses the report of a search. A truncated report proves nothing.
fn read(output: &Output) -> Search {
    let text = &output.stdout;
    let errors = text.lines().find_map(|line| line.split("errors: ").nth(1)?.trim().parse::<u64>().ok());
    let is_searched = text.contains("Full statespace search for:");
    let ends = || output.whole_lines().any(|line| line.starts_with("pan: elapsed time "));
    let is_whole = is_searched && text.ends_with('\n') && ends() && text.contains(" states, stored");
    match errors {
        Some(1..) if is_searched && text.contains("pan: wrote ") => Search::Violated,
        Some(0) if is_whole && text.contains("max search depth too small") => Search::TooDeep,
        Some(0) if is_whole && output.code == Some(0) && !text.contains("Search not completed") => {
            Search::Clean
        }
        // The verifier then exits with 0, and prints its statistics after the reason.
        _ if text.contains("pan: out of memory") || text.contains("pan: reached -DMEMLIM bound") => {
            Search::OutOfMemory
        }
        _ => Search::Failed,
    }
}

/// Parses the counterexample that Spin prints from a trail.
fn run(trail: &Output) -> BackendResult {
    let mut run = Counterexample::default();
    let mut has_ended = false;
    for line in trail.stdout.lines().map(str::trim) {
        if line.starts_with("<<<<<START OF CYCLE>>>>>") {
            run.loop_start = Some(run.steps.len());
        } else if let Some(step) = line.strip_prefix(STEP) {
            let number = step.split(':').next().and_then(|number| number.parse::<u32>().ok());
            let Some(number) = number else { return trail.failure("cannot parse the counterexample") };
            run.steps.push(TripleId::new(number as usize));
        } else if line.starts_with("spin: trail ends after ") {
            has_ended = true;
        }
    }
    if !has_ended {
        return trail.failure("cannot parse the counterexample");
    }
    BackendResult::Violated(Some(run.without_empty_loop()))
}
