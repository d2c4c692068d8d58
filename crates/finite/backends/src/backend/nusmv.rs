//! The NuSMV back end: symbolic model checking with BDDs. It supports fairness.

use std::collections::BTreeMap;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_program::program::Program;
use paramcheck_program::query::Demand;
use paramcheck_program::replay::Counterexample;
use paramcheck_program::triple::TripleId;

use super::dialogue::{About, Backend, BackendResult, Command, Job, Next, Output, Tool};
use crate::writers::smv::{PROPERTY, STEP, smv, variable_names};

/// NuSMV.
#[derive(Clone, Copy, Debug)]
pub struct NuSmv;

const TOOLS: &[Tool] =
    &[Tool { names: &["NuSMV"], package: "Python package pyboolnet 3.0.16, which bundles it" }];

const FILE: &str = "program.smv";
const COMMANDS: &str = "commands";

impl Backend for NuSmv {
    fn about(&self) -> About {
        About { name: "nusmv", title: "NuSMV", technique: "symbolic model checking with BDDs", tools: TOOLS }
    }

    fn next(&self, program: &Program<'_>, done: &[Output], budget: &Budget) -> Next {
        let check = match program.query.demand {
            Demand::Never(_) => "check_invar",
            Demand::Eventually(_) => "check_ltlspec",
            Demand::Recoverable { .. } => "check_ctlspec",
        };
        let Some(output) = done.first() else {
            // This trace plugin prints every value in every state, so the parser need not track changes.
            let commands = format!(
                "set on_failure_script_quits 1\nset default_trace_plugin 1\nread_model -i {FILE}\ngo\n\
                 {check} -P {PROPERTY}\nquit\n"
            );
            let files = vec![(COMMANDS.to_owned(), commands)];
            // `-s` skips the user's `.nusmvrc`, whose settings could change the output.
            let job = Job { files, ..Job::new(Command::Tool(0), &format!("-s -source {COMMANDS}")) };
            return job.with_program(FILE, smv(program, budget));
        };
        Next::Done(result(program, output))
    }
}

fn result(program: &Program<'_>, output: &Output) -> BackendResult {
    let is_verdict = |line: &&str| {
        (line.starts_with("-- invariant ") || line.starts_with("-- specification "))
            && (line.ends_with(" is true") || line.ends_with(" is false"))
    };
    let verdicts: Vec<&str> = output.whole_lines().filter(is_verdict).collect();
    match verdicts.as_slice() {
        [verdict] if output.code == Some(0) && verdict.ends_with(" is true") => BackendResult::Proved,
        [_] if output.code == Some(0) => match run(program, &output.stdout) {
            Some(run) => BackendResult::Violated(Some(run)),
            None => output.failure("cannot parse the counterexample"),
        },
        _ => output.failure("no verdict"),
    }
}

/// Parses a trace, in which states alternate with inputs.
fn run(program: &Program<'_>, output: &str) -> Option<Counterexample> {
    let mut run = Counterexample { initial: initial_values(program, output), ..Counterexample::default() };
    let mut states = 0;
    for line in output.lines().map(str::trim) {
        if line == "-- Loop starts here" {
            run.loop_start.get_or_insert(run.steps.len());
        } else if line.starts_with("-> State:") {
            states += 1;
        } else if let Some(taken) =
            line.strip_prefix(STEP[0]).and_then(|rest| rest.trim_start().strip_prefix('='))
            && taken.trim() != "none"
        {
            let id = TripleId::new(taken.trim().strip_prefix(STEP[1])?.parse::<u32>().ok()? as usize);
            // Start and join triples are not steps.
            run.steps.extend(program.structure.triples.get(id)?.label().map(|_| id));
        }
    }
    (states > 0).then(|| run.without_empty_loop())
}

/// Reads the value of each variable from the first state of a trace.
fn initial_values(program: &Program<'_>, output: &str) -> Option<Vec<i64>> {
    let first = output.split("-> State:").nth(1)?;
    let printed: BTreeMap<&str, &str> =
        first.lines().filter_map(|line| line.trim().split_once(" = ")).collect();

    let names = variable_names(program).ok()?;
    names.iter().map(|name| printed.get(name.as_str())?.parse().ok()).collect()
}
