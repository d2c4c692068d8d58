//! The engines for all sizes, `direct` and `mona`, as implementations of [`Checker`].

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use paramcheck_interface::{
    Bug, CheckResult, Checker, Decided, Extent, Failure, Options, PropertyId, Reason, Scope, Unknown,
};
use paramcheck_rewriting_wsks::mona::{self, Worker};
use paramcheck_text::diagnostic::codes::calls::MISSING_BACKEND;
use paramcheck_text::limits::Budget;
use rustc_hash::FxHashMap;

use super::{Core, Evidence, Goal, liveness, safety};
use crate::verdict::{Decider, EngineChoice, MonaProgram, MonaSetup, Tuning, Verdict, live, reconcile};

pub(super) const DIRECT: &str = "direct";
pub(super) const MONA: &str = "mona";

/// The time allowed for rechecking a counterexample after the budget is exhausted.
const EVIDENCE_TIME: Duration = Duration::from_millis(500);

/// The latest results of `direct` and `mona` for each error condition. The driver compares only verdicts, but
/// the engines also contradict each other if one finds a proof and the other a potential counterexample.
#[derive(Default)]
pub(super) struct Results(Mutex<FxHashMap<PropertyId, [Option<Arc<Verdict>>; 2]>>);

/// The result for all sizes of a property that refers to particular components.
pub(super) fn only_on_instances() -> Unknown {
    Unknown::new(Reason::Unsupported, "this property can be checked only on instances; add --size")
}

impl Results {
    /// Stores a result, and compares it with the other engine's result.
    fn add(&self, id: PropertyId, engine: &EngineChoice, verdict: &Arc<Verdict>) -> Result<(), Bug> {
        let mut results = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let pair = results.entry(id).or_default();
        pair[usize::from(*engine != EngineChoice::Direct)] = Some(verdict.clone());
        match pair {
            [Some(direct), Some(mona)] => reconcile(direct, mona),
            _ => Ok(()),
        }
    }
}

/// An engine for all sizes, with the invariants that it has learned.
pub(super) struct AllSizesChecker<'a> {
    core: &'a Core,
    results: &'a Results,
    decider: Decider<'a>,
    tuning: Tuning,
}

impl<'a> AllSizesChecker<'a> {
    pub(super) fn new(
        core: &'a Core,
        results: &'a Results,
        engine: &str,
        options: &Options<'_>,
    ) -> Result<Self, Failure> {
        let tuning = tuning(engine, options)?;
        Ok(AllSizesChecker { core, results, decider: Decider::new(&core.system), tuning })
    }

    fn decide_one(&self, id: PropertyId) -> Decided {
        let core = self.core;
        let tuning = &self.tuning;
        let budget = &self.tuning.budget;
        let (property, goal) = core.get(id)?;
        let (result, evidence) = match goal {
            Goal::Error(error) => {
                let verdict = Arc::new(self.decider.decide(error, tuning)?);
                self.results.add(id, &tuning.engine, &verdict)?;
                verdict.status.record(&property.name, budget);
                (safety::to_result(core, property, &verdict)?, Evidence::Safety(verdict))
            }
            Goal::Liveness(goal) => {
                let verdict = Box::new(live::decide(&core.system, goal, core.settings.fairness, tuning)?);
                verdict.status.record(&property.name, budget);
                let mut result = liveness::to_result(core, property, &verdict)?;
                if tuning.engine != EngineChoice::Direct {
                    result
                        .remarks
                        .push("MONA does not check liveness; the direct engine was used".to_owned());
                }
                (result, Evidence::Liveness(verdict))
            }
            Goal::Ltl(_) | Goal::Marking(_) => {
                let unknown = only_on_instances();
                return Ok(CheckResult::new(
                    property.clone(),
                    Scope::new(Extent::AllSizes, &core.settings),
                    unknown.into(),
                ));
            }
        };
        Ok(CheckResult { evidence: Some(Arc::new(evidence)), ..result })
    }
}

impl Checker for AllSizesChecker<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        self.tuning.budget = Budget { max_grace_period: Some(EVIDENCE_TIME), ..budget.clone() };
        Ok(properties.iter().map(|&id| self.decide_one(id)).collect())
    }
}

/// Configures the engine with this name.
pub(super) fn tuning(engine: &str, options: &Options<'_>) -> Result<Tuning, Failure> {
    let engine = match engine {
        DIRECT => EngineChoice::Direct,
        MONA if mona::IS_BUILT => EngineChoice::Mona(linked_mona(options)?),
        MONA => EngineChoice::MonaProgram(installed_mona(options)?),
        _ => {
            let message = format!("the engine `{engine}` does not check all sizes");
            return Err(Failure::unsupported(message, "select an instance, as in `--size 4`"));
        }
    };
    Ok(Tuning { engine, ..Tuning::new(options)? })
}

/// Configures MONA, which runs in a second process of this program. That process's `main` calls
/// `mona_worker`.
fn linked_mona(options: &Options<'_>) -> Result<MonaSetup, Failure> {
    let missing = |message: String| Failure::input(&MISSING_BACKEND, message, "use `--engine direct`");
    let program = std::env::current_exe()
        .map_err(|error| missing(format!("cannot start a process for MONA: {error}")))?;
    Ok(MonaSetup { worker: Worker { program }, memory: options.memory })
}

/// Finds the standalone program `mona`.
fn installed_mona(options: &Options<'_>) -> Result<MonaProgram, Failure> {
    let message = "the program `mona` was not found, and this build does not link MONA";
    let help = "install it (Debian and Ubuntu: `apt install mona`), \
                or link it with `mona/vendor && cargo install --path . --features mona`";
    MonaProgram::find(options).ok_or_else(|| Failure::input(&MISSING_BACKEND, message, help))
}
