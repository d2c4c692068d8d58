//! Selects tests by tier and by name, and runs them with the command line and the output of Rust's own harness.
//!
//! A test is called `GROUP::NAME`, where the name is usually a path. A test above the tier of the run is reported as
//! ignored, unless a filter names it. A filter such as `corpus::`, which only selects a group, names no test.
//! A test that reads upstream models is ignored if they are not available.

use std::process::ExitCode;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use clap::Parser;
use libtest_mimic::{Arguments, Completion, Trial};
use paramcheck_test_support::scale::{Tier, is_long};
use paramcheck_test_support::upstream;

/// A test, which fails by panicking.
pub(crate) struct Test {
    name: String,
    tier: Tier,
    is_ignored: bool,
    needs_upstream: bool,
    body: Box<dyn FnOnce() + Send>,
}

impl Test {
    pub(super) fn new(name: impl Into<String>, tier: Tier, body: impl FnOnce() + Send + 'static) -> Self {
        Test { name: name.into(), tier, is_ignored: false, needs_upstream: false, body: Box::new(body) }
    }

    /// Creates a test like one with `#[ignore]`: it needs other programs, or its name starts with `slow_`.
    pub(super) fn ignored(name: impl Into<String>, body: impl FnOnce() + Send + 'static) -> Self {
        Test { is_ignored: true, ..Test::new(name, Tier::Quick, body) }
    }

    /// Sets whether the test reads upstream models.
    pub(super) fn with_upstream(self, needs_upstream: bool) -> Self {
        Test { needs_upstream, ..self }
    }
}

/// Turns functions into tests of the quick tier, as `#[test]` would.
macro_rules! functions {
    ($($function:ident),* $(,)?) => {
        vec![$(Test::new(stringify!($function), paramcheck_test_support::scale::Tier::Quick, $function)),*]
    };
}
pub(super) use functions;

/// The options of `libtest_mimic`, and those of Rust's harness that it lacks.
#[derive(Parser)]
struct Options {
    #[command(flatten)]
    arguments: Arguments,
    /// Further filters, of which a test must match one
    filters: Vec<String>,
    /// Print the time of each test that passed
    #[arg(long)]
    report_time: bool,
    /// No effect: output is never captured
    #[arg(long = "no-capture")]
    _no_capture: bool,
}

/// The names and times of the tests that have passed.
static TIMES: Mutex<Vec<(String, Duration)>> = Mutex::new(Vec::new());

fn tier_of_run() -> Tier {
    if is_long() {
        Tier::Nightly
    } else if cfg!(feature = "thorough") {
        Tier::Thorough
    } else {
        Tier::Quick
    }
}

fn trial(name: String, test: Test, is_named: bool) -> Trial {
    let trial = Trial::ignorable_test(name.clone(), move || {
        if test.needs_upstream && !upstream::is_available() {
            return Ok(Completion::ignored_with(format!("needs {}", upstream::VARIABLE)));
        }
        if test.tier > tier_of_run() && !is_named {
            return Ok(Completion::ignored_with(format!("{:?}", test.tier).to_lowercase()));
        }

        let start = Instant::now();
        (test.body)();
        TIMES.lock().unwrap().push((name, start.elapsed()));
        Ok(Completion::Completed)
    });
    trial.with_ignored_flag(test.is_ignored)
}

/// Runs the tests of these groups that the command line selects.
#[allow(clippy::print_stdout, reason = "this is the output of the test program")]
pub(crate) fn run(groups: impl IntoIterator<Item = (&'static str, Vec<Test>)>) -> ExitCode {
    let Options { mut arguments, mut filters, report_time, .. } = Options::parse();
    filters.extend(arguments.filter.take());
    let matches =
        |name: &str, filter: &str| if arguments.exact { name == filter } else { name.contains(filter) };

    let mut trials = Vec::new();
    for (group, tests) in groups {
        let prefix = format!("{group}::");
        for test in tests {
            let name = format!("{prefix}{}", test.name);
            let is_selected = filters.is_empty() || filters.iter().any(|filter| matches(&name, filter));
            let is_named = filters.iter().any(|filter| matches(&name, filter) && !matches(&prefix, filter));
            if is_selected {
                trials.push(trial(name, test, is_named));
            }
        }
    }

    let conclusion = libtest_mimic::run(&arguments, trials);
    if report_time {
        for (name, time) in TIMES.lock().unwrap().iter() {
            println!("test {name} took <{:.3}s>", time.as_secs_f64());
        }
    }
    conclusion.exit_code()
}
