//! Runs an installed Z3 within limits, and counts its work. One process serves all scripts of a turn.

use std::cell::{Cell, RefCell};
use std::time::Duration;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::share;
use paramcheck_interface::host::{HostError, Session};
use paramcheck_rewriting_smt::{Solver, SolverFailure};

use crate::Tuning;
use crate::task::SmtGap;

/// The work that Z3 may waste in one turn without `--time-limit`, in its own unit. That takes about 15 seconds.
const ALLOWANCE: u64 = 40_000_000;

/// The amount of that work that counts as one unit of ours, and the units for any query.
const WASTE_PER_UNIT: u64 = 700;
const UNITS_PER_QUERY: u64 = 30;

/// The time after which Z3 is taken to hang. Its own limits on work end a script much sooner.
const MAX_TIME: Duration = Duration::from_secs(120);

/// The command that follows each script, and the start of its reply, which thus ends the output.
const GET_VERSION: &str = "(get-info :version)\n";
const VERSION: &str = "(:version ";

/// The running program, with its limits.
pub(super) struct Z3 {
    session: RefCell<Box<dyn Session>>,
    /// The limits other than work. Waiting for a process must not make our figures depend on a clock.
    budget: Budget,
    granted: u64,
    allowance: Cell<u64>,
    queries: Cell<u64>,
    /// Its version, as in `4.8.12`, once it has replied.
    pub(super) version: RefCell<Option<String>>,
}

impl Z3 {
    /// Starts the program.
    pub(super) fn start(tuning: &Tuning, budget: &Budget) -> Result<Self, SmtGap> {
        let host = tuning.host.ok_or(SmtGap::NoHost)?;
        let path = host.find(&["z3"]).ok_or(SmtGap::NotInstalled)?;
        let session = host.start(&path, &["-smt2".to_owned(), "-in".to_owned()], tuning.memory);
        let session = session.map_err(|error| SmtGap::Failed(format!("failed: {}", predicate(error))))?;

        let granted = if tuning.uses_all_time { 20 * ALLOWANCE } else { ALLOWANCE };
        Ok(Z3 {
            session: session.into(),
            budget: budget.with_work(u64::MAX),
            granted,
            allowance: granted.into(),
            queries: 0.into(),
            version: None.into(),
        })
    }

    /// Returns its work so far, in our unit.
    pub(super) fn work(&self) -> u64 {
        self.queries.get() * UNITS_PER_QUERY + (self.granted - self.allowance.get()) / WASTE_PER_UNIT
    }
}

impl Solver for Z3 {
    fn allowance(&self) -> &Cell<u64> {
        &self.allowance
    }

    fn run(&self, script: &str) -> Result<String, SolverFailure> {
        self.queries.update(|count| count + script.matches("(check-sat").count() as u64);

        // The other methods keep half of the time that is left.
        let budget = share(&self.budget, 2).within(MAX_TIME);
        let reply = self.session.borrow_mut().ask(&[script, GET_VERSION].concat(), VERSION, &budget);
        self.budget.check()?;

        let reply = reply.map_err(|error| SolverFailure::Failed(predicate(error)))?;
        let (output, version) = reply.rsplit_once(VERSION).expect("the reply ends with that line");
        self.version.replace(version.split('"').nth(1).map(str::to_owned));
        Ok(output.to_owned())
    }
}

fn predicate(error: HostError) -> String {
    match error {
        HostError::Stopped(Stop::Memory) => "reached the memory limit".to_owned(),
        HostError::Stopped(_) => "did not reply in time".to_owned(),
        HostError::Failed(message) => message,
    }
}
