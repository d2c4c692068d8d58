//! Verdicts in the background: a thread that has one property after another decided by a child process.
//!
//! Documents come in; the results so far go out, with a request to the editor to refresh its lenses. Documents
//! take turns, so a hard one does not starve the others. An edit kills the process that works on that document and
//! discards its results.

use std::collections::VecDeque;
use std::process::Command;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use rustc_hash::FxHashMap;

use crate::answer::Answer;
use crate::document::Document;
use crate::job::{Job, Process};
use crate::transport::Outgoing;

/// What there is to say about a question.
#[derive(Clone, Debug, Default)]
pub(crate) enum Given {
    /// Not decided yet.
    #[default]
    Waiting,
    /// The answer.
    Answer(Arc<Answer>),
    /// There is none, because of a bug.
    Nothing,
}

/// The answers about a version of a document.
struct Answers {
    version: i32,
    given: Vec<Given>,
}

#[derive(Default)]
struct State {
    /// The next job of each waiting document, with the document's URI.
    jobs: VecDeque<(String, Job)>,
    /// The running process, with the URI of its document. Removing it cancels the job.
    current: Option<(String, Process)>,
    answers: FxHashMap<String, Answers>,
    /// Whether the editor wants to be asked to ask again.
    is_refreshing: bool,
    refreshes: usize,
}

struct Shared {
    state: Mutex<State>,
    wake: Condvar,
    outgoing: Arc<Outgoing>,
    time_limit: Duration,
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The thread and what it has found. Dropping it kills the running process.
pub(crate) struct Worker(Arc<Shared>);

impl Worker {
    /// Starts the thread. `command` builds the command of a child, and each child may take `time_limit`.
    pub(crate) fn start(
        command: impl Fn() -> Command + Send + 'static,
        outgoing: Arc<Outgoing>,
        time_limit: Duration,
    ) -> Self {
        let shared = Shared { state: Mutex::default(), wake: Condvar::new(), outgoing, time_limit };
        let shared = Arc::new(shared);
        let worker = Arc::clone(&shared);
        // Without a thread there are no verdicts, and everything else.
        let _ = thread::Builder::new().spawn(move || {
            loop {
                run_next_job(&worker, command());
            }
        });
        Worker(shared)
    }

    /// Whether the editor can be asked to ask again.
    pub(crate) fn set_refreshing(&self, is_refreshing: bool) {
        self.0.lock().is_refreshing = is_refreshing;
    }

    /// Ends what is being decided about a document, and forgets what was.
    pub(crate) fn cancel(&self, uri: &str) {
        let mut state = self.0.lock();
        state.jobs.retain(|(waiting, _)| waiting != uri);
        state.answers.remove(uri);
        state.current.take_if(|(current, _)| current == uri);
    }

    /// Has the `count` properties of a document decided, unless that was asked for this version already.
    pub(crate) fn ask(&self, document: &Document, count: usize) {
        let Document { uri, version, language, text, .. } = document;
        let mut state = self.0.lock();
        if state.answers.get(uri).is_some_and(|answers| answers.version == *version) {
            return;
        }
        state.answers.insert(uri.clone(), Answers { version: *version, given: vec![Given::Waiting; count] });
        if count > 0 {
            let job = Job {
                name: document.name().to_owned(),
                language: *language,
                text: text.to_string(),
                property: Some(0),
            };
            state.jobs.push_back((uri.clone(), job));
            self.0.wake.notify_one();
        }
    }

    /// What was answered about a version of a document.
    pub(crate) fn answers(&self, uri: &str, version: i32) -> Vec<Given> {
        let state = self.0.lock();
        let answers = state.answers.get(uri).filter(|answers| answers.version == version);
        answers.map(|answers| answers.given.clone()).unwrap_or_default()
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        *self.0.lock() = State::default();
    }
}

/// Waits for a job, runs it as `command`, and publishes its result unless it was canceled.
fn run_next_job(shared: &Shared, command: Command) {
    let waited = shared.wake.wait_while(shared.lock(), |state| state.jobs.is_empty());
    let mut state = waited.unwrap_or_else(PoisonError::into_inner);
    let Some((uri, job)) = state.jobs.pop_front() else { return };
    // The lock is held until the process is registered, so that no cancellation can miss it.
    let answer = match Process::start(command) {
        Ok((process, pipes)) => {
            state.current = Some((uri.clone(), process));
            drop(state);
            let answer = pipes.decide(&job, shared.time_limit);
            state = shared.lock();
            if state.current.take().is_none() {
                return;
            }
            answer
        }
        Err(error) => Some(Answer::unknown(&format!("cannot start a process to decide it: {error}"))),
    };
    let Some(Answers { given, .. }) = state.answers.get_mut(&uri) else { return };
    let Some(property) = job.property else { return };
    let Some([result, later @ ..]) = given.get_mut(property..) else { return };
    *result = answer.map_or(Given::Nothing, |answer| Given::Answer(Arc::new(answer)));
    if !later.is_empty() {
        state.jobs.push_back((uri, Job { property: Some(property + 1), ..job }));
    }
    if state.is_refreshing {
        state.refreshes += 1;
        let id = format!("refresh-{}", state.refreshes);
        drop(state);
        shared.outgoing.request(id, "workspace/codeLens/refresh");
    }
}
