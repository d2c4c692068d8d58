//! Runs an installed Z3 within limits, and counts its work. One process serves all scripts of a turn.
//!
//! The work counts the queries, their length, and the resources that Z3 reports for each. So it depends on no clock.

use std::cell::{Cell, RefCell};
use std::time::Duration;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::share;
use paramcheck_interface::host::{HostError, Session};
use paramcheck_rewriting_smt::{Solver, SolverFailure};

use crate::Tuning;
use crate::task::SmtGap;

/// The work in Z3's own unit that takes as long as one unit of ours. A byte of a script takes two of its units.
const WORK_PER_UNIT: u64 = 700;
const WORK_PER_BYTE: u64 = 2;

/// Our units for any query, since Z3 sets itself up again for each.
const UNITS_PER_QUERY: u64 = 35;

/// The time after which Z3 is taken to hang. Its own limits on work end a script much sooner.
const MAX_TIME: Duration = Duration::from_secs(120);

/// The command that follows each script, and the start of its reply, which thus ends the output.
const GET_VERSION: &str = "(get-info :version)\n";
const VERSION: &str = "(:version ";

/// The command that decides a query.
const CHECK: &str = "(check-sat)\n";

/// The command that surrounds it, and the start of its reply. That has the work which Z3 has done so far.
const GET_WORK: &str = "(get-info :rlimit)\n";
const WORK: &str = "(:rlimit ";

/// The running program, with its limits.
pub(super) struct Z3 {
    session: RefCell<Box<dyn Session>>,
    /// The limits other than work. Waiting for a process must not make our figures depend on a clock.
    budget: Budget,
    allowance: Cell<u64>,
    /// Its work so far, in its own unit.
    work: Cell<u64>,
    /// Its version, as in `4.8.12`, once it has replied.
    pub(super) version: RefCell<Option<String>>,
}

impl Z3 {
    /// Starts the program. The queries that it leaves open may take this many of our `units`.
    pub(super) fn start(tuning: &Tuning, units: u64, budget: &Budget) -> Result<Self, SmtGap> {
        let host = tuning.host.ok_or(SmtGap::NoHost)?;
        let path = host.find(&["z3"]).ok_or(SmtGap::NotInstalled)?;
        let session = host.start(&path, &["-smt2".to_owned(), "-in".to_owned()], tuning.memory);
        let session = session.map_err(|error| SmtGap::Failed(format!("failed: {}", predicate(error))))?;

        Ok(Z3 {
            session: session.into(),
            budget: budget.meter(u64::MAX),
            allowance: units.saturating_mul(WORK_PER_UNIT).into(),
            work: 0.into(),
            version: None.into(),
        })
    }

    /// Returns its work so far, in our unit.
    pub(super) fn work(&self) -> u64 {
        self.work.get() / WORK_PER_UNIT
    }

    /// Counts the work that an `output` reports, and returns its other lines.
    fn without_work(&self, output: &str) -> String {
        let mut other_lines = String::new();
        let mut readings = Vec::new();
        for line in output.split_inclusive('\n') {
            let reading = line.trim_end().strip_prefix(WORK).and_then(|rest| rest.strip_suffix(')'));
            match reading.and_then(|digits| digits.parse::<u64>().ok()) {
                Some(reading) => readings.push(reading),
                None => other_lines += line,
            }
        }

        for (before, after) in readings.into_iter().tuples() {
            self.work.update(|work| work.saturating_add(after.saturating_sub(before)));
        }
        other_lines
    }
}

impl Solver for Z3 {
    fn allowance(&self) -> &Cell<u64> {
        &self.allowance
    }

    fn run(&self, script: &str) -> Result<String, SolverFailure> {
        let setup = script.matches(CHECK).count() as u64 * UNITS_PER_QUERY * WORK_PER_UNIT;
        self.work.update(|work| work.saturating_add(setup + WORK_PER_BYTE * script.len() as u64));
        let script = script.replace(CHECK, &[GET_WORK, CHECK, GET_WORK].concat()) + GET_VERSION;

        // The other methods keep half of the time that is left.
        let budget = share(&self.budget, 2).within(MAX_TIME);
        let reply = self.session.borrow_mut().ask(&script, VERSION, &budget);
        self.budget.check()?;

        let reply = reply.map_err(|error| SolverFailure::Failed(predicate(error)))?;
        let (output, version) = reply.rsplit_once(VERSION).expect("the reply ends with that line");
        self.version.replace(version.split('"').nth(1).map(str::to_owned));
        Ok(self.without_work(output))
    }
}

fn predicate(error: HostError) -> String {
    match error {
        HostError::Stopped(Stop::Memory) => "reached the memory limit".to_owned(),
        HostError::Stopped(_) => "did not reply in time".to_owned(),
        HostError::Failed(message) => message,
    }
}
