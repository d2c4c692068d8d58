//! The size of the state space, by explicit search or by decision diagrams.

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Instant};
use paramcheck_checker::counting::Counted;
use paramcheck_checker::{export, verifiers};
use paramcheck_driver::text::decimal;
use paramcheck_interface::{Detail, Failure, Options, StateSpace};
use paramcheck_labs_engine::program::Goal;
use paramcheck_labs_model::model::{Expr, Property};

use super::{LabsModel, trace};
use crate::verdict::{self as verdict, Explored};

impl LabsModel {
    /// Counts the states by explicit search.
    pub(super) fn enumerate(&self, options: &Options<'_>, budget: &Budget) -> Result<StateSpace, Failure> {
        let begin = Instant::now();
        let Explored { counts, incomplete } = verdict::count(&self.system, self.rules, options, budget)
            .map_err(|reason| self.no_start(reason))?;
        let details = counts.iter().flat_map(|counts| {
            let fault = counts.fault.map(|fault| {
                Detail::new(
                    "runtime-error",
                    format!("{}; `check -p fault` shows a trace", trace::fault_name(fault)),
                )
            });
            let stuck = detail("stuck-stores", counts.stuck_stores);
            [detail("initial-states", counts.initial), detail("stores", counts.stores), stuck]
                .into_iter()
                .chain(fault)
        });
        Ok(StateSpace {
            scope: self.scope(None),
            states: counts.map_or(0, |counts| counts.states).to_string(),
            transitions: counts.map(|counts| counts.transitions.to_string()),
            // The engine does not distinguish deadlock from termination.
            deadlocks: None,
            depth: None,
            incomplete,
            details: details.collect(),
            elapsed: begin.elapsed(),
        })
    }

    /// Counts the states by decision diagrams.
    pub(super) fn count(&self, options: &Options<'_>, budget: &Budget) -> Result<Counted, Failure> {
        // `always false` is violated in exactly those states of the program that are states of the system.
        let everywhere = Property { formula: Expr::Number(0), ..verdict::always_true() };
        let translation = self.translation(None);
        let program = translation.program(Goal::Property(&everywhere), budget);
        let program = program.map_err(|unknown| export::not_writable(unknown.text))?;
        let store = program.structure.variables.indices().collect_vec();
        let counts = verifiers::count(&translation.sequential(&program), &store, options, budget)?;
        let details =
            vec![detail("initial-states", counts.initial), detail("stores", counts.matching.observed)];
        Ok(Counted { states: counts.matching.all.to_string(), deadlocks: None, details })
    }
}

/// A count. Its value in JSON is a number if it fits 64 bits, and otherwise a decimal string.
fn detail(key: &'static str, count: impl ToString) -> Detail {
    let digits = count.to_string();
    let detail = Detail::new(key, decimal(&digits));
    match digits.parse::<u64>() {
        Ok(count) => detail.with_value(count),
        Err(_) => detail.with_value(digits),
    }
}
