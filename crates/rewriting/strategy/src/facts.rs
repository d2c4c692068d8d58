//! What is known about one problem. Methods share nothing else.
//!
//! Suppose that `clauses` fails on `mutex`, because of a state of the ring with four nodes. It reports
//! `Fact::Suspect(mutex, ring)`, and the scheduler [merges](Facts::merge) that into the facts. In its next turn, `swarm`
//! finds the ring among the suspects of `mutex`, and searches it first. If there is no counterexample, it reports
//! `Fact::Cleared(mutex, ring)`, so that `probe` skips that ring.
//!
//! To let two methods cooperate in a new way, add a variant to [`Fact`], and a case to [`Facts::merge`].

mod draft;
mod failing;
mod solved;

use std::collections::BTreeMap;
use std::sync::Arc;

use indexmap::IndexMap;
use paramcheck_base::index::Idx;
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_automata::record::QueryRecord;
use paramcheck_rewriting_certificate::data::document::ProvedLemma;
use paramcheck_rewriting_lemmas::inference::Lemma;
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::random::swarm::Coverage;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_search::sweep::{Observations, Unsearched};

pub(crate) use self::draft::Draft;
use self::failing::Failures;
pub use self::failing::{FailingSteps, Row};
pub(crate) use self::solved::Request;
use self::solved::Solved;
use crate::derivation::Derivation;
use crate::table::MethodId;
use crate::task::{Decision, Exhaustive, Obstacle, Proof, Record, SmtGap, Target, Task};
use crate::{Explored, Reach};

/// Everything that methods tell each other, and the user. A `PropertyId` is the property that the fact is about.
#[derive(Clone)]
pub(crate) enum Fact {
    /// The property has checked evidence, or the check has revealed an internal error.
    Decided(PropertyId, Result<Decision, Bug>),
    /// The property has a proof without a certificate. That decides it, unless a prover finds a better one soon.
    HeldBack(PropertyId, Exhaustive),
    /// The invariant has a proof that other proofs may assume, even if it has no task.
    Lemma(PropertyId, Box<Proof>),

    /// A proof of `property` could use `lemma`, so the methods should work on that too.
    Needs { property: PropertyId, lemma: PropertyId },
    /// The methods should work on these edits of the model, in place of those that this method has reported before.
    Derived(Vec<Arc<Derivation>>, Pace),

    /// The search in order of size has got further. The count of states is that of the last turn.
    Explored(PropertyId, Explored, Option<Unsearched>),
    /// The instance has no counterexample.
    Cleared(PropertyId, RewritingTree),
    /// A prover could not exclude a violation in the instance.
    Suspect(PropertyId, RewritingTree),
    /// A random run has found no counterexample.
    RandomRun(PropertyId, Coverage),
    /// The instance violates the property under a fairness level below the granted one.
    RefutedLevel(PropertyId, Strength, RewritingTree),
    /// The property is violated with other values for some large numbers of the model. The keys are those numbers.
    ViolatingNumbers(PropertyId, BTreeMap<i64, i64>),
    /// A search has seen initial states, enabled actions or a runtime error on its way.
    Observed(Arc<Observations>),

    /// A method has found no proof, for this reason.
    Obstacle(PropertyId, Obstacle),
    /// The liveness lemmas of the property are all proved, so they are no obstacle any more.
    LemmasProved(PropertyId),
    /// A search has headed for the state that no set of states excludes. After the final one, no further search follows.
    PotentialCounterexampleSearched { property: PropertyId, reach: Reach, is_final: bool },
    /// The step of this name does not preserve the invariant as it is written.
    ///
    /// The reference semantics must have confirmed a counterexample to induction whose state satisfies all invariants that
    /// are not known to be violated.
    NotPreserved(PropertyId, String),
    /// This is the table of the open invariants as they are written. It replaces the last one.
    Table(Vec<Row>),
    /// A prover has proved or refuted the property on its way, so its failing steps no longer matter.
    Settled(PropertyId),

    /// The latest result of Z3 for the property, which need not have a task.
    SmtResult(PropertyId, Result<Proof, SmtGap>),
    /// Z3 has proved this inferred lemma.
    SmtLemma(Lemma),
    /// Z3 has tried this request without inferring lemmas.
    SmtChecked(Request),
    /// Z3 has done this much further work, even if that has exceeded its turn.
    SmtWork(u64),
    /// Z3 has this version.
    SmtVersion(String),
    /// Z3 is missing or has failed. It is not started again.
    SmtUnavailable(SmtGap),
    /// MONA has decided these formulas.
    MonaQueries(PropertyId, Vec<QueryRecord>),

    /// An entry for the list of attempts that `--verbose` shows.
    Logged(PropertyId, Record),
    /// Whether the method has run out of work in its last turn on the property.
    Paused { property: PropertyId, method: MethodId, is_paused: bool },
}

/// The round up to which the methods work on a derived model.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Pace {
    /// The [lag](crate::table::Lag) of the row applies.
    Usual,
    /// Nothing else makes progress, so the model gets all turns up to the current round.
    Urgent,
}

/// The proof of a lemma, with the fairness that it needs.
#[derive(Clone)]
pub(crate) struct Established {
    pub(crate) lemma: ProvedLemma,
    pub(crate) strength: Strength,
}

/// The sum of the facts about one problem. A clone is cheap, since it shares each part until that is changed.
#[derive(Clone)]
pub struct Facts<'s> {
    subject: Subject<'s>,
    /// The round that the schedule has reached, from 0.
    pub round: usize,
    tasks: Arc<IndexMap<PropertyId, Arc<Task<'s>>>>,
    seen: Arc<Observations>,
    established: Arc<BTreeMap<PropertyId, Established>>,
    failures: Arc<Failures>,
    solved: Arc<Solved>,
}

impl<'s> Facts<'s> {
    /// Creates the facts about a model on which no method has worked.
    pub(crate) fn new(subject: Subject<'s>) -> Self {
        Facts {
            subject,
            round: 0,
            tasks: Arc::default(),
            seen: Arc::default(),
            established: Arc::default(),
            failures: Arc::default(),
            solved: Arc::default(),
        }
    }

    /// Gives a property a task, unless it has one. `fault` is proved at once if the types leave no room for it.
    pub(crate) fn add_task(&mut self, id: PropertyId) {
        if self.has_task(id) {
            return;
        }
        let mut task = Task::new(Target::new(self.subject, id));
        if self.subject.is_typed(task.goal) {
            task.decision = Some(Ok(Proof::Types.into()));
        }
        Arc::make_mut(&mut self.tasks).insert(id, Arc::new(task));
    }

    /// Whether the progress on a property is recorded.
    pub(crate) fn has_task(&self, id: PropertyId) -> bool {
        self.tasks.contains_key(&id)
    }

    /// Returns the progress on a property.
    ///
    /// # Panics
    /// The property was neither selected nor needed.
    pub fn task(&self, id: PropertyId) -> &Task<'s> {
        &self.tasks[&id]
    }

    /// Lists the tasks in the order in which they were added.
    pub fn tasks(&self) -> impl Iterator<Item = &Task<'s>> {
        self.tasks.values().map(Arc::as_ref)
    }

    /// Returns what the searches have seen on their way.
    pub fn seen(&self) -> &Observations {
        &self.seen
    }

    /// Whether the search for an initial state has succeeded.
    pub(crate) fn has_found_start(&self) -> bool {
        self.seen.starts.is_sought && !self.lacks_start()
    }

    /// Whether the search for an initial state has failed, so that a proof does not count yet.
    pub fn lacks_start(&self) -> bool {
        self.seen.starts.is_sought && !self.seen.starts.has_start(self.subject.protocol)
    }

    /// Returns the proof of a property, if another proof may assume it.
    pub(crate) fn established(&self, id: PropertyId) -> Option<&Established> {
        self.established.get(&id)
    }

    /// Returns a safety property with its certificate, if it has one by now.
    pub(crate) fn proved_lemma(&self, id: PropertyId) -> Option<(&'s Violation, &ProvedLemma)> {
        let Goal::Safety(violation) = &self.subject.goals[id.index()] else { return None };
        Some((violation, &self.established(id)?.lemma))
    }

    /// Returns the results of Z3.
    pub(crate) fn solved(&self) -> &Solved {
        &self.solved
    }

    /// Adds one fact.
    pub(crate) fn merge(&mut self, fact: Fact) {
        match fact {
            Fact::Decided(id, decision) => {
                self.failures_mut().settle(id);
                if let Ok(Decision::Proved(proof)) = &decision {
                    self.establish(id, proof);
                }
                self.task_mut(id).decision = Some(decision);
            }
            Fact::HeldBack(id, proof) => self.task_mut(id).held_back = Some(proof),
            Fact::Lemma(id, proof) => {
                self.failures_mut().settle(id);
                self.establish(id, &proof);
            }

            // These two change the schedule, and no method reads them.
            Fact::Needs { .. } | Fact::Derived(..) => {}

            Fact::Explored(id, explored, gap) => {
                let task = self.task_mut(id);
                task.explored.up_to_size = task.explored.up_to_size.max(explored.up_to_size);
                task.explored.states += explored.states;
                task.gap = gap;
            }
            Fact::Cleared(id, tree) => self.task_mut(id).cleared.push(tree),
            Fact::Suspect(id, tree) => self.task_mut(id).suspects.push(tree),
            Fact::RandomRun(id, coverage) => self.task_mut(id).random_runs.extend(&coverage),
            Fact::RefutedLevel(id, strength, tree) => {
                self.task_mut(id).refuted_levels.insert(strength, tree);
            }
            Fact::ViolatingNumbers(id, numbers) => {
                if self.task(id).violating_numbers.is_empty() {
                    self.task_mut(id).violating_numbers = numbers;
                }
            }
            Fact::Observed(seen) => Arc::make_mut(&mut self.seen).merge(Arc::unwrap_or_clone(seen)),

            Fact::Obstacle(id, obstacle) => self.task_mut(id).note(obstacle),
            Fact::LemmasProved(id) => self.task_mut(id).forget_open_lemma(),
            Fact::PotentialCounterexampleSearched { property, reach, is_final } => {
                if let Some(unresolved) = self.task_mut(property).failure_of_sets_mut() {
                    unresolved.record_search(reach, is_final);
                }
            }
            Fact::NotPreserved(id, step) => self.failures_mut().add_step(id, step),
            Fact::Table(rows) => self.failures_mut().replace_table(rows),
            Fact::Settled(id) => self.failures_mut().settle(id),

            Fact::SmtResult(id, result) => {
                self.solved_mut().results.insert(id, result);
            }
            Fact::SmtLemma(lemma) => self.solved_mut().lemmas.push(lemma),
            Fact::SmtChecked(request) => {
                let solved = self.solved_mut();
                solved.checked.insert(request, solved.lemmas.len());
            }
            Fact::SmtWork(work) => {
                let solved = self.solved_mut();
                solved.work = solved.work.saturating_add(work);
            }
            Fact::SmtVersion(version) => self.solved_mut().version = Some(version),
            Fact::SmtUnavailable(gap) => {
                self.solved_mut().unavailable = Some(gap);

                // The proof of any other property may need the invariants that Z3 would have proved.
                for task in Arc::make_mut(&mut self.tasks).values_mut() {
                    Arc::make_mut(task).lacks_solver = !matches!(task.goal, Goal::Temporal(Temporal::Ltl(_)));
                }
            }
            Fact::MonaQueries(id, queries) => self.task_mut(id).queries = queries,

            Fact::Logged(id, record) => self.task_mut(id).log.push(record),
            Fact::Paused { property, method, is_paused } => {
                let paused = &mut self.task_mut(property).paused;
                if is_paused {
                    paused.insert(method);
                } else {
                    paused.remove(&method);
                }
            }
        }
    }

    /// Makes a proof available as a lemma, if another property may ask for it.
    fn establish(&mut self, id: PropertyId, proof: &Proof) {
        let Target { property, goal, .. } = Target::new(self.subject, id);
        let is_named =
            self.subject.protocol.hints.values().any(|hints| hints.lemmas.contains(&property.name));
        if (is_named || matches!(goal, Goal::Safety(_)))
            && !matches!(proof, Proof::Generalized { .. })
            && let Some(certificate) = proof.certificate()
        {
            let strength = proof.strength().unwrap_or(Strength::Progress);
            let lemma = ProvedLemma { property: property.name.clone(), proof: certificate };
            Arc::make_mut(&mut self.established).insert(id, Established { lemma, strength });
        }
    }

    fn task_mut(&mut self, id: PropertyId) -> &mut Task<'s> {
        Arc::make_mut(&mut Arc::make_mut(&mut self.tasks)[&id])
    }

    fn failures_mut(&mut self) -> &mut Failures {
        Arc::make_mut(&mut self.failures)
    }

    fn solved_mut(&mut self) -> &mut Solved {
        Arc::make_mut(&mut self.solved)
    }
}
