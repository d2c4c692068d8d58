//! The engines for all sizes, `direct` and `mona`: their settings, and the comparison of their results.

use std::sync::{Arc, Mutex, PoisonError};

use paramcheck_interface::{Bug, Failure, Options, PropertyId};
use paramcheck_rewriting_strategy::schedule::method_names;
use paramcheck_rewriting_strategy::{EngineChoice, MonaProgram, MonaSetup, Tuning, Verdict, reconcile};
use paramcheck_rewriting_wsks::mona;
use paramcheck_rewriting_wsks::mona::Worker;
use paramcheck_text::diagnostic::codes::calls::MISSING_BACKEND;
use rustc_hash::FxHashMap;

pub(super) const DIRECT: &str = "direct";
pub(super) const MONA: &str = "mona";

/// The latest results of `direct` and `mona` for each error condition. The driver compares only verdicts, but
/// the engines also contradict each other if one finds a proof and the other a potential counterexample.
#[derive(Default)]
pub(super) struct Results(Mutex<FxHashMap<PropertyId, [Option<Arc<Verdict>>; 2]>>);

impl Results {
    /// Stores a result, and compares it with the other engine's result.
    pub(super) fn add(
        &self,
        id: PropertyId,
        engine: &EngineChoice,
        verdict: &Arc<Verdict>,
    ) -> Result<(), Bug> {
        let mut results = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let pair = results.entry(id).or_default();
        pair[usize::from(*engine != EngineChoice::Direct)] = Some(verdict.clone());
        match pair {
            [Some(direct), Some(mona)] => reconcile(direct, mona),
            _ => Ok(()),
        }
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

    let tuning = Tuning { engine, ..Tuning::new(options)? };
    if let Some(name) = tuning.skipped.iter().find(|name| !method_names().contains(name)) {
        let help = format!("possible values: {}", method_names().join(", "));
        return Err(Failure::invalid(format!("there is no method `{name}`"), help));
    }
    Ok(tuning)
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
