//! The executable: the command line with all built-in languages. In WebAssembly, it is the checker of the playground.

#[cfg(all(feature = "mimalloc", not(target_family = "wasm")))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[cfg(not(target_family = "wasm"))]
fn main() -> std::process::ExitCode {
    // MONA runs in a child process of this same program.
    if let Some(exit) = paramcheck::mona_worker() {
        return exit;
    }

    let filter = env_logger::Env::new().filter_or("PARAMCHECK_LOG", "off");
    env_logger::Builder::from_env(filter).format_target(false).init();

    let arguments: Vec<_> = std::env::args_os().collect();
    #[cfg(target_os = "linux")]
    paramcheck::cli::limit_reservations(&arguments);
    paramcheck::cli::run(paramcheck::languages::ALL, arguments).into()
}

#[cfg(target_family = "wasm")]
use playground::main;

/// The functions that `web/src/worker.ts` calls.
#[cfg(target_family = "wasm")]
mod playground {
    use paramcheck::page::{Rejection, api};
    use paramcheck::{Budget, Bug};
    use paramcheck_interface::Failure;
    use wasm_bindgen::prelude::wasm_bindgen;

    #[wasm_bindgen]
    extern "C" {
        #[wasm_bindgen(js_name = postMessage)]
        fn post(line: &str);
    }

    fn reject(failure: Failure) {
        post(&api::line(&Rejection::from(failure)));
    }

    pub(super) fn main() {
        std::panic::set_hook(Box::new(|panic| reject(Bug::new(panic).into())));
    }

    /// Handles one call of the API, and posts each line of its response to the page.
    #[wasm_bindgen]
    #[allow(unreachable_pub, reason = "JavaScript reaches it")]
    pub fn respond(call: &str, request: &str) {
        let budget = &Budget::for_duration(api::TIME_LIMIT);
        let respond = |call| api::respond(paramcheck::languages::ALL, call, request, budget, &post);
        api::parse(&api::line(&call)).and_then(respond).unwrap_or_else(reject);
    }
}
