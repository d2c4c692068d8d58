//! The background thread that checks one property at a time, each in a child process.
//!
//! Documents are scheduled round-robin, so a hard document does not starve the others. Editing a document
//! kills the process that is checking it and discards its results. After each result, the editor is asked to
//! refresh its code lenses.

use std::collections::VecDeque;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;

use lsp_server::Request;
use rustc_hash::{FxHashMap, FxHashSet};
use serde_json::{Value, json};

use crate::Configuration;
use crate::document::Document;
use crate::job::{self, JobKind, Process, Report};
use crate::outgoing::Outgoing;

/// The properties of a document that have been scheduled, by name. Each has its result once it is finished.
pub(crate) type Reports = FxHashMap<String, Option<Arc<Report>>>;

/// The remaining work on a document.
struct Task {
    uri: String,
    request: Value,
    /// The properties that have not been started.
    properties: VecDeque<String>,
}

impl Task {
    /// Adds a property, unless it has been scheduled before.
    fn schedule(&mut self, property: &str, reports: &mut Reports) {
        if !reports.contains_key(property) {
            reports.insert(property.to_owned(), None);
            self.properties.push_back(property.to_owned());
        }
    }
}

#[derive(Default)]
struct State {
    tasks: VecDeque<Task>,
    /// The running process, with the URI of its document. Removing it cancels the job.
    current: Option<(String, Process)>,
    /// The results so far, by URI.
    reports: FxHashMap<String, Reports>,
    /// The properties that the user has requested, by URI. They are checked again after each edit.
    requested: FxHashMap<String, FxHashSet<String>>,
    /// Whether the editor supports refreshing its lenses.
    is_refreshing: bool,
    refreshes: usize,
}

struct Shared {
    state: Mutex<State>,
    wake: Condvar,
    outgoing: Arc<Outgoing>,
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Releases the lock, and asks the editor to refresh its lenses.
    fn refresh(&self, mut state: MutexGuard<'_, State>) {
        if state.is_refreshing {
            state.refreshes += 1;
            let id = format!("refresh-{}", state.refreshes);
            drop(state);
            self.outgoing.send(Request::new(id.into(), "workspace/codeLens/refresh".to_owned(), ()));
        }
    }
}

/// The handle of the thread. Dropping it kills the running process.
pub(crate) struct Worker(Arc<Shared>);

impl Worker {
    /// Starts the thread.
    pub(crate) fn start(configuration: Configuration, outgoing: Arc<Outgoing>) -> Self {
        let shared = Arc::new(Shared { state: Mutex::default(), wake: Condvar::new(), outgoing });
        let worker = Arc::clone(&shared);
        // If the thread cannot be started, all other features still work.
        let _ = thread::Builder::new().spawn(move || {
            loop {
                run_next_job(&worker, &configuration);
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

    /// Like [`Worker::cancel`], but also discards the requests of the user.
    pub(crate) fn forget(&self, uri: &str) {
        self.cancel(uri);
        self.0.lock().requested.remove(uri);
    }

    /// Starts checking the default and the requested properties of a document, except those that have been scheduled
    /// since the last cancellation.
    pub(crate) fn check(&self, document: &Document) {
        let analysis = document.analysis();
        if !analysis.parameters.is_empty() {
            return;
        }

        let uri = document.uri.as_str();
        let request = job::request(document.language, &document.source);
        let mut task = Task { uri: uri.to_owned(), request, properties: VecDeque::new() };

        let State { tasks, reports, requested, .. } = &mut *self.0.lock();
        let reports = reports.entry(uri.to_owned()).or_default();
        for anchor in &analysis.properties {
            task.schedule(&anchor.name, reports);
        }
        for anchor in &analysis.on_request {
            if requested.get(uri).is_some_and(|names| names.contains(&anchor.name)) {
                task.schedule(&anchor.name, reports);
            }
        }

        tasks.push_back(task);
        self.0.wake.notify_one();
    }

    /// Checks a further property of a document, now and after each edit.
    pub(crate) fn request(&self, document: &Document, property: &str) {
        let uri = document.uri.as_str().to_owned();
        self.0.lock().requested.entry(uri).or_default().insert(property.to_owned());
        self.check(document);
        self.0.refresh(self.0.lock());
    }

    /// Returns the results so far for a document.
    pub(crate) fn reports(&self, document: &Document) -> Reports {
        self.0.lock().reports.get(document.uri.as_str()).cloned().unwrap_or_default()
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        *self.0.lock() = State::default();
    }
}

/// Waits for a job, runs it, and publishes its result unless it was canceled.
fn run_next_job(shared: &Shared, configuration: &Configuration) {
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
            let Some((_, process)) = state.current.take() else { return };
            let report = reply.and_then(|reports| Report::combine(&property, reports));
            report.map_err(|error| process.explain(error).to_string())
        }
        Err(error) => Err(format!("cannot start a child process: {error}")),
    };
    let Some(reports) = state.reports.get_mut(&task.uri) else { return };
    let report = match reply {
        Ok(report) if (configuration.memory_left)() > 0 => report,
        Ok(report) => report.without_details(),
        Err(reason) => Report::unknown(&property, &reason),
    };
    if let Some(follow_up) = &report.follow_up {
        task.schedule(follow_up, reports);
    }
    reports.insert(property, Some(Arc::new(report)));

    state.tasks.push_back(task);
    shared.refresh(state);
}
