//! Checks the log of an implementation: some run of the model must match it.
//!
//! The module `search` looks for that run in one instance. The numbers of an implementation have no bounds, so [`LogCheck`]
//! repeats the search with higher ones for as long as a bound may be the obstacle.

mod explain;
pub(crate) mod search;

use std::collections::BTreeMap;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{
    Bound, Bounds, Failure, Family, Followed, Log, LogEnding, Model, Selection, Value,
};

use crate::walk::with_simulator;

/// The factor by which a bound grows. Together, the earlier searches of a counter's log take a seventh of the last one.
const GROWTH: usize = 8;
/// A bound that can be selected only for numbers that index no array, and so add nothing to the size of a state.
const HUGE: usize = 1 << 20;

/// A log to be checked.
pub struct LogCheck<'a> {
    /// The log.
    pub log: &'a Log,
    /// The model of all sizes, if the bounds may be raised.
    pub family: Option<&'a dyn Family>,
    /// The number of steps at the end of the run that the result has.
    pub kept: usize,
    /// The limits.
    pub budget: &'a Budget,
}

/// The result of a [`LogCheck`].
pub struct LogOutcome {
    /// The result of the last search.
    pub followed: Followed,
    /// Its bounds.
    pub bounds: Vec<Bound>,
    /// Its instance, as accepted by `--tree`.
    pub instance: Option<String>,
}

impl LogCheck<'_> {
    /// Searches `system`, and then the same components with higher bounds.
    ///
    /// # Errors
    /// The system has no initial state, or is too large.
    pub fn run(&self, system: &dyn Model) -> Result<LogOutcome, Failure> {
        let mut outcome = self.search(system)?;
        let mut earlier = None;
        while let Some(larger) = self.raised(&outcome, earlier) {
            earlier = Some(outcome.followed.matched);
            match self.search(&*larger) {
                Ok(next) => outcome = next,
                // The instance is too large, so the bounds remain the obstacle.
                Err(Failure::Input(_)) => break,
                Err(Failure::Stopped(stop)) => outcome.followed.ending = LogEnding::Stopped(stop),
                Err(failure) => return Err(failure),
            }
        }
        Ok(outcome)
    }

    fn search(&self, system: &dyn Model) -> Result<LogOutcome, Failure> {
        let LogCheck { log, kept, budget, .. } = *self;
        with_simulator(system, budget, |simulator| {
            let followed = simulator.follow(log, kept, budget)?;
            Ok(LogOutcome { followed, bounds: simulator.bounds(), instance: simulator.header().instance })
        })?
    }

    /// Returns the instance with higher bounds, if these may help. The search before has matched `earlier` entries.
    fn raised(&self, outcome: &LogOutcome, earlier: Option<usize>) -> Option<Box<dyn Model>> {
        let has_advanced = earlier.is_none_or(|earlier| earlier < outcome.followed.matched);
        let mut bounds: BTreeMap<_, _> =
            outcome.bounds.iter().filter_map(|bound| Some((bound.name.clone(), bound.max?))).collect();
        let is_free = |bound: &&Bound| self.select(outcome, [(bound.name.clone(), HUGE)].into()).is_some();

        let raised: Vec<&Bound> = match &outcome.followed.ending {
            // Of an open choice, the greatest value may be cut under any bound.
            LogEnding::Stuck { gaps, .. }
                if gaps.exceeds_bounds && (has_advanced || gaps.open_choice.is_none()) =>
            {
                let free: Vec<_> = outcome.bounds.iter().filter(is_free).collect();
                if has_advanced && !free.is_empty() { free } else { outcome.bounds.iter().collect() }
            }
            LogEnding::NoVariable { index: Some(index), .. } => {
                outcome.bounds.iter().filter(|bound| is_beyond(index, bound) && !is_free(bound)).collect()
            }
            _ => return None,
        };

        let mut larger = None;
        for bound in raised {
            let factor = if is_free(&bound) { GROWTH } else { 2 };
            let mut higher = bounds.clone();
            higher.insert(bound.name.clone(), bound.max?.max(1).saturating_mul(factor));
            if let Some(model) = self.select(outcome, higher.clone()) {
                larger = Some(model);
                bounds = higher;
            }
        }
        larger
    }

    /// Returns the instance of an outcome with other `bounds`, if there is one.
    fn select(&self, outcome: &LogOutcome, bounds: BTreeMap<String, usize>) -> Option<Box<dyn Model>> {
        let instances = Some(Box::new(Selection::Tree(outcome.instance.clone()?)));
        let selection = Selection::Bounded { instances, bounds: Bounds::PerType(bounds) };
        self.family?.select(&selection, None, self.budget).ok()
    }
}

/// Whether an index is a value of a bounded type, and exceeds its bound.
fn is_beyond(index: &Value, bound: &Bound) -> bool {
    let text = index.to_string();
    let prefix =
        if bound.is_natural || bound.is_integer { String::new() } else { format!("{}#", bound.name) };
    let number = text.strip_prefix(&prefix).and_then(|number| number.parse::<isize>().ok());
    number.is_some_and(|number| Some(number.unsigned_abs()) > bound.max)
}
