//! Other verifiers: queried side by side, and what of their answers is believed.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use paramcheck_emulation::backend::{self, About};
use paramcheck_emulation::program::Program;
use paramcheck_emulation::replay::{Mismatch, Replayed, replay};
use paramcheck_text::limits::{Budget, Phase, Stop};

use super::{Answer, NoAnswer, Options, ProcessProof, Subject};
use crate::Status;

/// The stack size of a thread that replays counterexamples: the same as that of the main thread.
const STACK_BYTES: usize = 8 << 20;

/// Another verifier, run by the caller: this crate starts no process.
pub trait Verifier: Sync {
    /// What it is.
    fn about(&self) -> About;

    /// Queries it about a program; the answer once `budget` ends is that it did.
    fn query(&self, program: &Program<'_>, budget: &Budget) -> VerifierRun;
}

/// What came of a query.
#[derive(Clone, Debug)]
pub struct VerifierRun {
    /// The verifier's answer, not yet believed.
    pub answer: backend::Answer,
    /// How long it took.
    pub elapsed: Duration,
    /// The most memory that its processes had at once, in bytes, where that is known.
    pub memory: Option<u64>,
    /// What was run and what it wrote.
    pub transcript: String,
}

/// What a verifier claims of a check: that it holds, or a run of the triples that replays.
pub(crate) struct Claim {
    pub(crate) run: Result<Option<Replayed>, NoAnswer>,
    pub(crate) elapsed: Duration,
    pub(crate) memory: Option<u64>,
    pub(crate) transcript: String,
}

impl Claim {
    /// What a verifier claims of a program within its `patience`, as far as the triples bear it out.
    pub(crate) fn new(
        verifier: &dyn Verifier,
        program: &Program<'_>,
        patience: Option<Duration>,
        budget: &Budget,
    ) -> Claim {
        if let Err(stop) = budget.check() {
            return Claim::unasked(Err(stop.into()));
        }
        let limited = patience.map_or_else(|| budget.clone(), |patience| budget.within(patience));
        let VerifierRun { answer, elapsed, memory, transcript } = verifier.query(program, &limited);
        let title = verifier.about().title;
        let run = match answer {
            backend::Answer::Proved => Ok(None),
            backend::Answer::Violated(Some(run)) => match replay(program, &run, &budget.for_evidence()) {
                Ok(replayed) => Ok(Some(replayed)),
                Err(Mismatch::Stopped(stop)) => Err(stop.into()),
                Err(mismatch) => Err(NoAnswer::NotReplayed(format!(
                    "{title} claims a violation, but its run is none: {mismatch}"
                ))),
            },
            backend::Answer::Violated(None) => Err(NoAnswer::NoRun(format!(
                "{title} claims a violation, but gives no run that could be replayed"
            ))),
            backend::Answer::Unknown(why) => {
                Err(no_answer(title, why, patience.filter(|_| budget.check().is_ok())))
            }
        };
        Claim { run, elapsed, memory, transcript }
    }

    /// What is known without running the verifier.
    pub(crate) fn unasked(run: Result<Option<Replayed>, NoAnswer>) -> Claim {
        Claim { run, elapsed: Duration::ZERO, memory: None, transcript: String::new() }
    }

    /// What of it is believed: a run counts once the rules of the language have accepted it.
    pub(crate) fn believed<V>(
        self,
        about: About,
        confirm: impl FnOnce(&Replayed) -> Result<V, NoAnswer>,
    ) -> Answer<V> {
        let Claim { run, elapsed, memory, transcript } = self;
        let (status, steps) = match run {
            Ok(None) => (Status::Proved(ProcessProof::Claimed), None),
            Ok(Some(run)) => match confirm(&run) {
                Ok(violation) => (Status::Violated(violation), Some(run.steps.len())),
                Err(why) => (Status::Unknown(why), None),
            },
            Err(why) => (Status::Unknown(why), None),
        };
        Answer { verifier: about.name.to_owned(), status, steps, elapsed, memory, transcript }
    }
}

/// Why a verifier has no answer; `patience` is given if the call itself has time left.
fn no_answer(title: &str, why: backend::Unknown, patience: Option<Duration>) -> NoAnswer {
    match why {
        backend::Unknown::Refused(why) => NoAnswer::Refused(format!("{title} can't decide this: {why}")),
        backend::Unknown::Inconclusive(text) => NoAnswer::Inconclusive(text),
        backend::Unknown::Failed(text) => NoAnswer::Failed(text),
        backend::Unknown::Stopped(stop) => {
            patience.filter(|_| stop == Stop::Time).map_or(stop.into(), NoAnswer::Patience)
        }
    }
}

/// What `query` gives for each verifier, in their order, as many at a time as there are processors; and what
/// `native` gives, which is done meanwhile.
pub(crate) fn side_by_side<A: Send, T>(
    verifiers: &[&dyn Verifier],
    query: impl Fn(&dyn Verifier) -> A + Sync,
    native: impl FnOnce() -> T,
) -> (T, Vec<A>) {
    if verifiers.is_empty() {
        return (native(), Vec::new());
    }
    let next = AtomicUsize::new(0);
    let answers = Mutex::new(BTreeMap::new());
    let work = || {
        loop {
            let position = next.fetch_add(1, Ordering::Relaxed);
            let Some(verifier) = verifiers.get(position) else { return };
            let answer = query(*verifier);
            answers.lock().unwrap_or_else(PoisonError::into_inner).insert(position, answer);
        }
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from).min(verifiers.len());
    let native = std::thread::scope(|scope| {
        for _ in 0..threads {
            if std::thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, work).is_err() {
                work();
            }
        }
        native()
    });
    (native, answers.into_inner().unwrap_or_else(PoisonError::into_inner).into_values().collect())
}

/// The answers of all verifiers, by verifier and check. Each is given its questions one after the other, as
/// many verifiers at a time as there are processors; `native` is done meanwhile.
pub(super) fn query_all<S: Subject, T>(
    subject: &S,
    verifiers: &[&dyn Verifier],
    options: &Options,
    native: impl FnOnce() -> T,
) -> (T, Vec<Vec<Answer<S::Violation>>>) {
    if verifiers.is_empty() {
        return (native(), Vec::new());
    }
    let questions = subject.questions();
    let structure = match subject.structure(&options.budget) {
        Ok(structure) => structure,
        Err(why) => {
            let none = |verifier: &&dyn Verifier| {
                let answer =
                    || Claim::unasked(Err(why.into())).believed(verifier.about(), |_| Err(why.into()));
                questions.iter().map(|_| answer()).collect()
            };
            return (native(), verifiers.iter().map(none).collect());
        }
    };
    options.budget.progress.enter(Phase::Asking);
    let (model, structure, answered) = (subject.name(), &structure, AtomicU64::new(0));
    let names = subject.checks();
    let query = |verifier: &dyn Verifier| {
        let mut answers = Vec::new();
        for (check, question) in questions.iter().enumerate() {
            let claim = match question {
                Ok(question) => {
                    let program = Program { model, structure, question, schedule: options.schedule };
                    Claim::new(verifier, &program, options.patience, &options.budget)
                }
                Err(why) => Claim::unasked(Err(NoAnswer::Refused(why.clone()))),
            };
            let answer =
                claim.believed(verifier.about(), |run| subject.confirm(structure, check, run, options));
            answer.status.record(&names[check], &options.budget);
            answers.push(answer);
            options.budget.progress.set(answered.fetch_add(1, Ordering::Relaxed) + 1);
        }
        answers
    };
    side_by_side(verifiers, query, native)
}

impl From<paramcheck_emulation::process::NotEncoded> for NoAnswer {
    fn from(why: paramcheck_emulation::process::NotEncoded) -> Self {
        NoAnswer::NotEncoded(why)
    }
}
