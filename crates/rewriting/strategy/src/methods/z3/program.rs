//! Runs an installed Z3 within limits.

use std::cell::Cell;
use std::path::PathBuf;
use std::time::Duration;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::share;
use paramcheck_interface::host::{Finished, Host, HostError};
use paramcheck_rewriting_smt::{Solver, SolverFailure};

use crate::Tuning;
use crate::task::SmtGap;

const FILE: &str = "queries.smt2";

/// The work that Z3 may waste without `--time-limit`, in its own unit. That takes about 15 seconds.
const ALLOWANCE: u64 = 40_000_000;

/// The time after which a run of Z3 is taken to hang. Its own limits on work end it much sooner.
const MAX_TIME: Duration = Duration::from_secs(120);

/// The installed program, with its limits.
pub(super) struct Z3<'a> {
    allowance: Cell<u64>,
    host: &'a dyn Host,
    path: PathBuf,
    memory: Option<u64>,
    budget: &'a Budget,
}

impl<'a> Z3<'a> {
    /// Looks for the program.
    pub(super) fn find(tuning: &Tuning, budget: &'a Budget) -> Result<Self, SmtGap> {
        let host = tuning.host.ok_or(SmtGap::NoHost)?;
        let path = host.find(&["z3"]).ok_or(SmtGap::NotInstalled)?;
        let allowance = Cell::new(if tuning.uses_all_time { 20 * ALLOWANCE } else { ALLOWANCE });
        Ok(Z3 { allowance, host, path, memory: tuning.memory, budget })
    }

    fn finish(&self, script: &str) -> Result<Finished, HostError> {
        let scratch = self.host.scratch()?;
        scratch.write(FILE, script)?;

        // The other methods keep half of the time that is left.
        let budget = share(self.budget, 2).within(MAX_TIME);
        scratch.run(&self.path, &["-smt2".to_owned(), FILE.to_owned()], self.memory, &budget)
    }
}

impl Solver for Z3<'_> {
    fn allowance(&self) -> &Cell<u64> {
        &self.allowance
    }

    fn run(&self, script: &str) -> Result<String, SolverFailure> {
        let finished = self.finish(script);
        self.budget.check()?;
        let problem = match finished {
            Ok(Finished { code: Some(0), stdout, .. }) => return Ok(stdout),
            Ok(Finished { code: Some(code), .. }) => format!("ended with exit code {code}"),
            Ok(Finished { code: None, .. }) => "crashed".to_owned(),
            Err(HostError::Stopped(Stop::Memory)) => "reached the memory limit".to_owned(),
            Err(HostError::Stopped(_)) => "did not reply in time".to_owned(),
            Err(HostError::Failed(message)) => format!("failed: {message}"),
        };
        Err(SolverFailure::Failed(problem))
    }
}
