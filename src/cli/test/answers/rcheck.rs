//! The answers about a system in R-CHECK, as in `verify`.

use std::path::Path;

use paramcheck::report::rcheck::RcheckResult;
use paramcheck_process::semantics::check::Schedule;
use paramcheck_rcheck::parser::Options as Reading;
use paramcheck_text::diagnostic::codes::input::BUG;
use paramcheck_verdict::rcheck::{Fairness, Options, decide};

use super::{Answered, Decider, FileExpectations, TestSession};
use crate::cli::exit::Exit;
use crate::cli::{files, rcheck};

/// The schedules that R-CHECK has.
const SCHEDULES: [(Schedule, Fairness); 3] = [
    (Schedule::Any, Fairness::None),
    (Schedule::WeaklyFair, Fairness::Weak),
    (Schedule::StronglyFair, Fairness::Strong),
];

impl Decider<'_> {
    /// The answers to all properties and to `deadlock`; under fairness to those that are expected.
    pub(super) fn of_rcheck(
        &self,
        path: &Path,
        expected: Option<&FileExpectations>,
        session: &mut TestSession<'_>,
    ) -> Option<Vec<Answered>> {
        let (source, whole) = rcheck::read(path, Reading::default(), session)?;
        let mut answers = Vec::new();
        for (schedule, fairness) in SCHEDULES {
            let is_wanted = |name: &str| super::is_wanted(expected, schedule, name);
            let (mut system, deadlock) = (whole.clone(), is_wanted("deadlock"));
            system.specs.retain(|spec| is_wanted(&spec.name()));
            if system.specs.is_empty() && !deadlock {
                continue;
            }
            let decision = self.watch.run(&source.name, |budget| {
                let default = Options::default();
                let (max_states, budget) = (self.max_states(default.max_states), self.budget(budget));
                decide(&system, &Options { fairness, max_states, deadlock, budget, ..default })
            });
            let decision = decision.map_err(|why| session.diagnostic(&rcheck::no_start(why), None)).ok()?;
            for (result, bug) in RcheckResult::all(&system, &source, &decision) {
                if let Some(bug) = bug {
                    let message = format!("bug in paramcheck, no answer about `{}`: {bug}", result.check);
                    session.diagnostic(&files::plain(&BUG, message), None);
                    session.raise(Exit::Bug);
                    return None;
                }
                answers.extend(is_wanted(&result.check).then(|| answered(schedule, result)));
            }
        }
        Some(answers)
    }
}

fn answered(schedule: Schedule, result: RcheckResult) -> Answered {
    Answered {
        schedule: Some(schedule),
        name: result.check,
        verdict: result.verdict,
        size: None,
        steps: result.run.map(|run| run.steps.len()),
        kinds: Vec::new(),
        is_live: false,
        fairness: None,
        is_cut_off: result
            .reason
            .is_some_and(|why| matches!(why.code, "time-limit" | "memory-limit" | "interrupted")),
        elapsed: std::time::Duration::from_secs_f64(result.time_ms / 1000.0),
    }
}
