//! The engines that a user can select, and their settings. Each calls the crate `strategy` or `search`, has its
//! findings examined by [`analysis`](crate::analysis) and worded by [`report`](crate::report), and sends them as
//! [events](crate::verdict::engine). A proof in them is still provisional.

pub(crate) mod all_sizes;
pub(crate) mod bounded;
pub(crate) mod counterexample;
pub(crate) mod fixed_sizes;
pub(crate) mod foreign;

use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};

use paramcheck_checker::verifiers::NO_HOST;
use paramcheck_interface::{Failure, Options};
use paramcheck_rewriting_strategy::table::{MethodId, method_names};
use paramcheck_rewriting_strategy::{EngineChoice, MonaProgram, MonaSetup, Tuning};
use paramcheck_rewriting_wsks::mona;
use paramcheck_rewriting_wsks::mona::Worker;
use paramcheck_text::diagnostic::codes::calls::MISSING_BACKEND;

pub(crate) const DIRECT: &str = "direct";
pub(crate) const INDUCTION: &str = "induction";
pub(crate) const MONA: &str = "mona";
pub(crate) const Z3: &str = "z3";

/// The advice for a machine without Z3, with the commands of its system.
pub(crate) const INSTALL_Z3: &str = if cfg!(windows) {
    "install it with `pip install z3-solver`"
} else if cfg!(target_os = "macos") {
    "install it with `brew install z3` or `pip install z3-solver`"
} else {
    "install it with `apt install z3` or `pip install z3-solver`"
};

/// Whether [`mona_worker`] has been called, which shows that this executable can be MONA's worker.
static HAS_MONA_WORKER: AtomicBool = AtomicBool::new(false);

/// Runs MONA and returns its exit code, if this process was started for that. Otherwise returns `None`.
///
/// With the feature `mona`, the engine `mona` starts the current executable as its worker process. So `main` must call this
/// function first, and exit if it returns a code. Without that call, selecting the engine is an error.
#[must_use = "a worker must exit with this code"]
pub fn mona_worker() -> Option<ExitCode> {
    #[cfg(feature = "mona")]
    if std::env::args_os().nth(1).is_some_and(|first| first == mona::WORKER_ARGUMENT) {
        return Some(mona::worker::serve(std::io::stdin(), std::io::stdout(), || std::process::exit(0)));
    }

    HAS_MONA_WORKER.store(cfg!(feature = "mona"), Ordering::Relaxed);
    None
}

/// Configures the engine with this name.
pub(crate) fn tuning(engine: &str, options: &Options<'_>) -> Result<Tuning, Failure> {
    let is_only_induction = engine == INDUCTION;
    let is_left_out = |method: &&MethodId| match method {
        MethodId::Clauses | MethodId::Equations => engine == Z3,
        MethodId::Sets => engine == Z3 || is_only_induction,
        _ => is_only_induction,
    };
    let others = MethodId::ALL.iter().filter(is_left_out).collect::<Vec<_>>();
    let engine = match engine {
        Z3 if options.host.and_then(|host| host.find(&[Z3])).is_none() => {
            return Err(Failure::input(&MISSING_BACKEND, "the program `z3` was not found", INSTALL_Z3));
        }
        DIRECT | INDUCTION | Z3 => EngineChoice::Direct,
        MONA if mona::IS_BUILT => EngineChoice::Mona(linked_mona(options)?),
        MONA if options.host.is_none() => {
            return Err(Failure::input(&MISSING_BACKEND, "the engine mona cannot be started here", NO_HOST));
        }
        MONA => EngineChoice::MonaProgram(installed_mona(options)?),
        _ => {
            let message = format!("the engine `{engine}` does not check all sizes");
            return Err(Failure::unsupported(message, "select an instance, as in `--size 4`"));
        }
    };

    let mut tuning = Tuning { engine, is_only_induction, ..Tuning::new(options)? };
    tuning.skipped.extend(others.iter().map(|method| method.name().to_owned()));
    if let Some(name) = tuning.skipped.iter().find(|name| !method_names().contains(name)) {
        let help = format!("possible values: {}", method_names().join(", "));
        return Err(Failure::invalid(format!("there is no method `{name}`"), help));
    }
    Ok(tuning)
}

/// Configures MONA, which runs in a second process of this program.
fn linked_mona(options: &Options<'_>) -> Result<MonaSetup, Failure> {
    if !HAS_MONA_WORKER.load(Ordering::Relaxed) {
        let help = "call `paramcheck::mona_worker` at the start of `main`";
        return Err(Failure::input(&MISSING_BACKEND, "this program cannot run MONA", help));
    }

    let missing = |message: String| Failure::input(&MISSING_BACKEND, message, "use `--engine direct`");
    let program = std::env::current_exe()
        .map_err(|error| missing(format!("cannot start a process for MONA: {error}")))?;
    Ok(MonaSetup { worker: Worker { program }, memory: options.memory })
}

/// Finds the standalone program `mona`.
fn installed_mona(options: &Options<'_>) -> Result<MonaProgram, Failure> {
    let message = "the program `mona` was not found, and this build does not link MONA";
    let help = "it cannot check liveness or `local_deadlock`; for other properties, \
                install it (Debian and Ubuntu: `apt install mona`), \
                or link it with `mona/vendor && cargo install --locked --path . --features mona`";
    MonaProgram::find(options).ok_or_else(|| Failure::input(&MISSING_BACKEND, message, help))
}
