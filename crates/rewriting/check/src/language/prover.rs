//! The engines for all sizes, `direct` and `mona`: their settings, and their use on a system without variables.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use paramcheck_interface::{Bug, CheckResult, Decided, Failure, Options, PropertyId, Reason, Unknown};
use paramcheck_rewriting_wsks::mona;
use paramcheck_rewriting_wsks::mona::Worker;
use paramcheck_text::diagnostic::codes::calls::MISSING_BACKEND;
use paramcheck_text::limits::Budget;
use rustc_hash::FxHashMap;

use super::certificate::{Evidence, SystemVerdict};
use super::model::RewritingModel;
use super::properties::{Goal, net_error};
use super::temporal::Temporal;
use super::{liveness, safety};
use paramcheck_rewriting_strategy::{
    Decider, EngineChoice, MonaProgram, MonaSetup, Status, Tuning, Verdict, live, reconcile,
};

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

/// The maximum number of states that an engine visits in one instance of the product.
const MAX_STATES: usize = 10_000;

/// An engine for all sizes, with its limits and the invariants that it has learned.
pub(super) struct Prover<'a> {
    model: &'a RewritingModel,
    decider: Decider<'a>,
    /// The settings for the model's system, or else for its products.
    pub(super) tuning: Tuning,
    /// Whether the default limits on work apply. They do not if the user has chosen MONA or the kinds of invariants.
    pub(super) is_bounded: bool,
    /// Whether the clause engine may be used.
    pub(super) uses_clauses: bool,
}

impl<'a> Prover<'a> {
    /// Configures the engine with this name.
    pub(super) fn new(
        model: &'a RewritingModel,
        engine: &str,
        options: &Options<'_>,
    ) -> Result<Self, Failure> {
        let mut tuning = tuning(engine, options)?;
        let is_direct = tuning.engine == EngineChoice::Direct;
        let uses_clauses = is_direct && tuning.invariants.clauses;
        let is_bounded = is_direct && tuning.is_bounded;
        if model.plain.is_none() {
            // Clauses and searches work on the variables, not on a product.
            tuning.invariants.clauses = false;
            tuning.network = false;
            tuning.max_states = MAX_STATES;
            tuning.threads = 1;
        }
        Ok(Prover { model, decider: Decider::new(&model.core.system), tuning, is_bounded, uses_clauses })
    }

    /// Decides a property of a model without variables. The model is its own product, so a counterexample of the
    /// engine is one of the model.
    pub(super) fn decide_on_system(&self, id: PropertyId, budget: &Budget) -> Decided {
        let model = self.model;
        let budget = &Budget { max_grace_period: Some(EVIDENCE_TIME), ..budget.clone() };
        let tuning = Tuning { budget: budget.clone(), ..self.tuning.clone() };
        let (property, goal) = model.get(id)?;
        let (result, verdict) = match goal {
            Goal::Safety(violation) => {
                let verdict = Arc::new(self.decider.decide(&net_error(property, violation), &tuning)?);
                model.results.add(id, &tuning.engine, &verdict)?;
                if let Status::Violated(_) = verdict.status {
                    model.announce_violation(property, budget);
                }
                (safety::to_result(model, property, &verdict)?, SystemVerdict::Safety(verdict))
            }
            Goal::Temporal(Temporal::Liveness(goal)) => {
                let verdict =
                    Box::new(live::decide(&model.core.system, goal, model.core.settings.fairness, &tuning)?);
                if let Status::Violated(_) = verdict.status {
                    model.announce_violation(property, budget);
                }
                let mut result = liveness::to_result(model, property, &verdict, budget)?;
                if tuning.engine != EngineChoice::Direct {
                    result
                        .remarks
                        .push("MONA does not check liveness; the direct engine was used".to_owned());
                }
                (result, SystemVerdict::Liveness(verdict))
            }
            Goal::Temporal(_) | Goal::Marking(_) => {
                return Ok(CheckResult::new(property.clone(), model.scope(), only_on_instances().into()));
            }
        };
        let evidence = Evidence { verdict: Some(verdict), engine: tuning.engine, ..Evidence::default() };
        Ok(CheckResult { evidence: Some(Arc::new(evidence)), ..result })
    }
}

/// Configures the engine with this name.
fn tuning(engine: &str, options: &Options<'_>) -> Result<Tuning, Failure> {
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
