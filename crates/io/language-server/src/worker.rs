//! The background thread that checks one property at a time, each in a child process.
//!
//! Documents are scheduled round-robin, so a hard document does not starve the others. Editing a document
//! kills the process that is checking it and discards its results. After each result, the editor is asked to
//! refresh its code lenses.

use std::collections::VecDeque;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;

use lsp_server::Request;
use rustc_hash::FxHashMap;
use serde_json::{Value, json};

use crate::Configuration;
use crate::document::Document;
use crate::job::{self, JobKind, Process, Report};
use crate::outgoing::Outgoing;

/// The remaining work on a document.
struct Task {
    uri: String,
    request: Value,
    /// The properties that have not been started.
    properties: VecDeque<String>,
}

#[derive(Default)]
struct State {
    tasks: VecDeque<Task>,
    /// The running process, with the URI of its document. Removing it cancels the job.
    current: Option<(String, Process)>,
    /// The results so far by URI, in the order of the document's properties.
    reports: FxHashMap<String, Vec<Arc<Report>>>,
    /// Whether the editor supports refreshing its lenses.
    is_refreshing: bool,
    refreshes: usize,
}

struct Shared {
    state: Mutex<State>,
    wake: Condvar,
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The handle of the thread. Dropping it kills the running process.
pub(crate) struct Worker(Arc<Shared>);

impl Worker {
    /// Starts the thread.
    pub(crate) fn start(configuration: Configuration, outgoing: Arc<Outgoing>) -> Self {
        let shared = Arc::new(Shared { state: Mutex::default(), wake: Condvar::new() });
        let worker = Arc::clone(&shared);
        // If the thread cannot be started, all other features still work.
        let _ = thread::Builder::new().spawn(move || {
            loop {
                run_next_job(&worker, &configuration, &outgoing);
            }
        });
        Worker(shared)
    }

    /// Sets whether the editor supports refreshing its lenses.
    pub(crate) fn set_refreshing(&self, is_refreshing: bool) {
        self.0.lock().is_refreshing = is_refreshing;
    }

    /// Stops checking a document, and discards its results.
    pub(crate) fn cancel(&self, uri: &str) {
        let mut state = self.0.lock();
        state.tasks.retain(|task| task.uri != uri);
        state.reports.remove(uri);
        state.current.take_if(|(current, _)| current == uri);
    }

    /// Starts checking the properties of a document, unless a check has already started since the last
    /// cancellation.
    pub(crate) fn check(&self, document: &Document) {
        let analysis = document.analysis();
        let uri = document.uri.as_str().to_owned();
        let mut state = self.0.lock();
        if analysis.parameters.is_empty() && !state.reports.contains_key(&uri) {
            state.reports.insert(uri.clone(), Vec::new());
            let properties = analysis.properties.iter().map(|anchor| anchor.name.clone()).collect();
            state.tasks.push_back(Task {
                uri,
                request: job::request(document.language, &document.source),
                properties,
            });
            self.0.wake.notify_one();
        }
    }

    /// Returns the results so far for a document, in the order of its properties.
    pub(crate) fn reports(&self, document: &Document) -> Vec<Arc<Report>> {
        self.0.lock().reports.get(document.uri.as_str()).cloned().unwrap_or_default()
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        *self.0.lock() = State::default();
    }
}

/// Waits for a job, runs it, and publishes its result unless it was canceled.
fn run_next_job(shared: &Shared, configuration: &Configuration, outgoing: &Outgoing) {
    let waited = shared.wake.wait_while(shared.lock(), |state| state.tasks.is_empty());
    let mut state = waited.unwrap_or_else(PoisonError::into_inner);
    let Some(mut task) = state.tasks.pop_front() else { return };
    let Some(property) = task.properties.pop_front() else { return };
    task.request["properties"] = json!([property]);
    task.request["evidence"] = json!(false);
    task.request["steps"] = json!(true);
    // The lock is held until the process is registered, so that no cancellation can miss it.
    let reply = match Process::start((configuration.job_command)(JobKind::Check, configuration.time_limit)) {
        Ok((process, pipes)) => {
            state.current = Some((task.uri.clone(), process));
            drop(state);
            let reply = pipes.run(&task.request, configuration.time_limit);
            state = shared.lock();
            if state.current.take().is_none() {
                return;
            }
            reply.and_then(|reports| Report::combine(&property, reports))
        }
        Err(error) => Err(format!("cannot start a child process: {error}")),
    };
    let Some(reports) = state.reports.get_mut(&task.uri) else { return };
    task.properties.extend(reply.as_ref().ok().and_then(|report| report.follow_up.clone()));
    reports.push(Arc::new(match reply {
        Ok(report) if (configuration.memory_left)() > 0 => report,
        Ok(report) => report.without_details(),
        Err(reason) => Report::unknown(&property, &reason),
    }));
    state.tasks.push_back(task);
    if state.is_refreshing {
        state.refreshes += 1;
        let id = format!("refresh-{}", state.refreshes);
        drop(state);
        outgoing.send(Request::new(id.into(), "workspace/codeLens/refresh".to_owned(), ()));
    }
}
