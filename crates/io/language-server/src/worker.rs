//! The background thread that checks the properties of documents, in one child process at a time.
//!
//! A process checks all properties that share a search, so lemmas that need each other are proved once. Documents are
//! scheduled round-robin, so a hard document does not starve the others. Editing a document kills the process that is
//! checking it and discards its results. After each result, the editor is asked to refresh its code lenses.

use std::collections::VecDeque;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;

use lsp_server::Request;
use paramcheck_interface::Verdict;
use rustc_hash::{FxHashMap, FxHashSet};
use serde_json::{Value, json};

use crate::Configuration;
use crate::document::Document;
use crate::job::{self, JobError, JobKind, Process, Reply, Report};
use crate::outgoing::Outgoing;

/// The maximum time of a process, in multiples of the limit for one property.
const MAX_TIME_FACTOR: usize = 6;

/// The properties of a document that have been scheduled, by name. Each has its result or diagnosis once there is one.
pub(crate) type Reports = FxHashMap<String, Option<Arc<Report>>>;

/// The remaining work on a document.
struct Task {
    uri: String,
    request: Value,
    /// The properties that have not been started.
    batches: VecDeque<Batch>,
}

/// The properties that one process checks.
struct Batch {
    /// Their group, if it is known.
    group: Option<usize>,
    properties: Vec<String>,
}

impl Task {
    /// Adds a property, unless it has been scheduled before.
    fn schedule(&mut self, property: &str, group: Option<usize>, reports: &mut Reports) {
        if reports.contains_key(property) {
            return;
        }
        reports.insert(property.to_owned(), None);

        match self.batches.iter_mut().find(|batch| group.is_some() && batch.group == group) {
            Some(batch) => batch.properties.push(property.to_owned()),
            None => self.batches.push_back(Batch { group, properties: vec![property.to_owned()] }),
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
        let mut task = Task { uri: uri.to_owned(), request, batches: VecDeque::new() };

        let State { tasks, reports, requested, .. } = &mut *self.0.lock();
        let reports = reports.entry(uri.to_owned()).or_default();
        for anchor in &analysis.properties {
            task.schedule(&anchor.name, Some(anchor.group), reports);
        }
        for anchor in &analysis.on_request {
            if requested.get(uri).is_some_and(|names| names.contains(&anchor.name)) {
                task.schedule(&anchor.name, Some(anchor.group), reports);
            }
        }

        tasks.push_back(task);
        self.0.wake.notify_one();
    }

    /// Checks a further property of a document, now and after each edit.
    pub(crate) fn request(&self, document: &Document, property: &str) {
        let uri = document.uri.clone();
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

/// Waits for a job, runs it, and publishes its results unless it was canceled.
fn run_next_job(shared: &Shared, configuration: &Configuration) {
    let waited = shared.wake.wait_while(shared.lock(), |state| state.tasks.is_empty());
    let mut state = waited.unwrap_or_else(PoisonError::into_inner);
    let Some(mut task) = state.tasks.pop_front() else { return };
    let Some(Batch { properties, .. }) = task.batches.pop_front() else { return };

    let mut request = task.request.clone();
    request["properties"] = json!(properties);
    request["evidence"] = json!(false);
    request["steps"] = json!(true);
    let time_limit = configuration.time_limit.saturating_mul(properties.len().min(MAX_TIME_FACTOR) as u32);
    let mut job = Job { configuration, task, open: properties, held: Vec::new(), errors: Vec::new() };

    // The lock is held until the process is registered, so that no cancellation can miss it.
    let failure = match Process::start((configuration.job_command)(JobKind::Check, time_limit)) {
        Ok((process, pipes)) => {
            state.current = Some((job.task.uri.clone(), process));
            drop(state);
            let outcome = pipes.run(&request, time_limit, |reply| {
                let mut state = shared.lock();
                if state.current.is_some() {
                    job.receive(reply, &mut state);
                    shared.refresh(state);
                }
            });

            state = shared.lock();
            let Some((_, process)) = state.current.take() else { return };
            process.explain(outcome.err().unwrap_or(JobError::NoResult(None))).to_string()
        }
        Err(error) => format!("cannot start a child process: {error}"),
    };

    job.finish(&failure, &mut state);
    shared.refresh(state);
}

/// The check of one batch.
struct Job<'a> {
    configuration: &'a Configuration,
    task: Task,
    /// The properties that have no verdict yet.
    open: Vec<String>,
    /// The unknown results. They wait for the end, since a runtime error that explains them comes last.
    held: Vec<Report>,
    /// The runtime errors that the search has found, although they were not asked for.
    errors: Vec<Report>,
}

impl Job<'_> {
    fn receive(&mut self, reply: Reply, state: &mut State) {
        match reply {
            Reply::Verdict(report) => match self.open.iter().position(|name| *name == report.result.property)
            {
                Some(position) => {
                    self.open.remove(position);
                    if report.result.verdict == Verdict::Unknown {
                        self.held.push(report);
                    } else {
                        self.publish(report, state);
                    }
                }
                None => self.errors.push(report),
            },
            Reply::Interim { property, diagnosis } => {
                if let Some(reports) = state.reports.get_mut(&self.task.uri)
                    && self.open.contains(&property)
                {
                    reports.insert(property, diagnosis.map(Arc::new));
                }
            }
        }
    }

    /// Publishes the remaining results, and returns the task to the queue. A property without any is unknown for this `reason`.
    fn finish(mut self, reason: &str, state: &mut State) {
        let mut remaining = std::mem::take(&mut self.held);
        for property in &self.open {
            let mut report = Report::unknown(property, reason);
            if let Some(Some(diagnosis)) =
                state.reports.get(&self.task.uri).and_then(|reports| reports.get(property))
            {
                report.text += diagnosis
                    .text
                    .strip_prefix(&diagnosis.title)
                    .unwrap_or_default()
                    .trim_start_matches('\n');
            }
            remaining.push(report);
        }
        for report in remaining {
            self.publish(report, state);
        }
        state.tasks.push_back(self.task);
    }

    fn publish(&mut self, report: Report, state: &mut State) {
        let Some(reports) = state.reports.get_mut(&self.task.uri) else { return };
        if let Some(follow_up) = &report.follow_up {
            self.task.schedule(follow_up, None, reports);
        }

        let has_memory = (self.configuration.memory_left)() > 0;
        let report = if has_memory { report.with_errors(&self.errors) } else { report.without_details() };
        reports.insert(report.result.property.clone(), Some(Arc::new(report)));
    }
}
