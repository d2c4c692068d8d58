//! The progress on one property for all sizes: its proof or counterexample, or what the methods have found instead.
//!
//! An unknown result such as "not proved; no counterexample up to size 7; `enter` does not preserve `mutex`" comes from a
//! task with no `decision`, with `explored.up_to_size == 7`, and with one [`Obstacle::Clauses`]. A task is a part of the
//! [facts](crate::facts), and changes only when a fact is merged.

mod evidence;
mod obstacle;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, Property, PropertyId, Reason, Unknown};
use paramcheck_rewriting_automata::record::QueryRecord;
use paramcheck_rewriting_clauses::Outcome;
use paramcheck_rewriting_clauses::induction::{Counterexample, Diagnosis};
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::encoded::Violated;
use paramcheck_rewriting_search::random::swarm::Coverage;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_search::sweep::{Unsearched, only_on_instances};

pub use self::evidence::{Decision, Exhaustive, Proof, RecurrenceProof};
pub use self::obstacle::{ClauseGap, CounterGap, Obstacle, SmtGap};
use crate::table::{MethodId, Role};
use crate::verdict::not_proved;
use crate::{Explored, Proved, Unresolved};

/// A property that a method works on.
#[derive(Clone, Copy)]
pub(crate) struct Target<'a> {
    pub(crate) id: PropertyId,
    pub(crate) property: &'a Property,
    pub(crate) goal: &'a Goal,
}

impl<'a> Target<'a> {
    pub(crate) fn new(subject: Subject<'a>, id: PropertyId) -> Self {
        Target { id, property: &subject.properties[id.index()], goal: &subject.goals[id.index()] }
    }

    /// Returns the states that violate the property, which must be a safety property.
    pub(crate) fn violation(&self) -> &'a Violation {
        let Goal::Safety(violation) = self.goal else { unreachable!("the method is for safety properties") };
        violation
    }

    /// Returns the property, which must be a liveness property.
    pub(crate) fn live_goal(&self) -> LiveGoal<'a> {
        let goal = if let Goal::Temporal(temporal) = self.goal { temporal.goal() } else { None };
        goal.expect("the method is for liveness properties")
    }
}

/// The progress on one property.
#[derive(Clone)]
pub struct Task<'a> {
    /// The position of the property in the model.
    pub id: PropertyId,
    /// The property.
    pub property: &'a Property,
    /// Its meaning.
    pub goal: &'a Goal,
    /// The checked evidence, or the internal error; `None` while the property is open.
    pub decision: Option<Result<Decision, Bug>>,
    /// A proof without a certificate. It decides the property unless a prover finds a better one soon.
    pub(crate) held_back: Option<Exhaustive>,
    /// The latest obstacle of each kind.
    pub obstacles: Vec<Obstacle>,
    /// The methods whose last turn has run out of work.
    pub(crate) paused: BTreeSet<MethodId>,
    /// Whether Z3 might have helped to decide the property, but is not installed or has failed.
    pub lacks_solver: bool,
    /// The sizes at which no instance has a counterexample.
    pub explored: Explored,
    /// The limit that has ended the search in order of size.
    pub gap: Option<Unsearched>,
    /// Further instances that have no counterexample.
    pub cleared: Vec<RewritingTree>,
    /// The random runs that have found no counterexample.
    pub random_runs: Coverage,
    /// The instances in which a prover could not exclude a violation.
    pub suspects: Vec<RewritingTree>,
    /// The levels below the granted fairness that do not suffice, each with an instance that shows it.
    pub refuted_levels: BTreeMap<Strength, RewritingTree>,
    /// Other values for some large numbers of the model, by number, with which the property is violated.
    pub violating_numbers: BTreeMap<i64, i64>,
    /// The formulas that MONA has decided.
    pub queries: Vec<QueryRecord>,
    /// The turns so far.
    pub log: Vec<Record>,
}

/// One turn of a method, or one attempt within it.
#[derive(Clone, Debug)]
pub struct Record {
    /// The name of the method, as in `sets` or `clauses/induction`.
    pub method: String,
    /// The work, in the unit of all methods.
    pub work: u64,
    /// The outcome, in a few words.
    pub outcome: String,
    /// The time, if this is a whole turn.
    pub time: Option<Duration>,
}

impl Record {
    /// Creates the entry for a whole turn.
    pub(crate) fn of_turn(method: MethodId, outcome: &str, work: u64, time: Duration) -> Record {
        Record { method: method.name().to_owned(), work, outcome: outcome.to_owned(), time: Some(time) }
    }
}

impl<'a> Task<'a> {
    pub(crate) fn new(Target { id, property, goal }: Target<'a>) -> Self {
        Task {
            id,
            property,
            goal,
            decision: None,
            held_back: None,
            obstacles: Vec::new(),
            paused: BTreeSet::new(),
            lacks_solver: false,
            explored: Explored::default(),
            gap: None,
            cleared: Vec::new(),
            random_runs: Coverage::default(),
            suspects: Vec::new(),
            refuted_levels: BTreeMap::new(),
            violating_numbers: BTreeMap::new(),
            queries: Vec::new(),
            log: Vec::new(),
        }
    }

    /// Returns the work of its turns so far.
    pub(crate) fn work(&self) -> u64 {
        self.log.iter().filter(|record| record.time.is_some()).map(|record| record.work).sum()
    }

    pub(crate) fn target(&self) -> Target<'a> {
        Target { id: self.id, property: self.property, goal: self.goal }
    }

    /// Whether a prover still had work to do when its last allowance ended.
    pub fn is_cut_short(&self) -> bool {
        self.paused.iter().any(|method| method.row().role != Role::Search)
    }

    /// Whether one of these provers has certificates.
    pub(crate) fn has_paused_prover(&self) -> bool {
        self.paused.iter().any(|method| matches!(method.row().role, Role::Prover | Role::SetProver))
    }

    /// Whether the property has no decision yet.
    pub fn is_open(&self) -> bool {
        self.decision.is_none()
    }

    /// Whether the property has a proof.
    pub fn is_proved(&self) -> bool {
        matches!(self.decision, Some(Ok(Decision::Proved(_))))
    }

    /// Returns the counterexample, if the property is violated.
    pub(crate) fn counterexample(&self) -> Option<&Violated> {
        if let Some(Ok(Decision::Violated(found))) = &self.decision { Some(found) } else { None }
    }

    /// Returns the proof, if it is an inductive invariant.
    pub fn invariant(&self) -> Option<&Proved> {
        let Some(Ok(Decision::Proved(proof))) = &self.decision else { return None };
        if let Proof::Invariant(proved, _) = &**proof { Some(proved) } else { None }
    }

    /// Returns the failure of the sets of states on the trivial expansion, if the property is still open.
    pub fn unresolved(&self) -> Option<&Unresolved> {
        self.obstacles.iter().find_map(|obstacle| match obstacle {
            Obstacle::Sets(unresolved, None) if self.decision.is_none() => Some(&**unresolved),
            _ => None,
        })
    }

    /// Returns the counterexample to induction that the clause engine has found, if the property is still open.
    pub fn counterexample_to_induction(&self) -> Option<&Counterexample> {
        if self.decision.is_some() {
            return None;
        }
        for obstacle in &self.obstacles {
            if let Obstacle::Clauses(gap) = obstacle
                && let Outcome::Unknown(_, Some(Diagnosis::NotInductive(found))) = gap.outcome()
            {
                return Some(found);
            }
        }
        None
    }

    /// Returns the reason why Z3 has not proved the property, if it has had its turn and the property is still open.
    pub fn smt_gap(&self) -> Option<&SmtGap> {
        if self.decision.is_some() {
            return None;
        }
        self.obstacles
            .iter()
            .find_map(|obstacle| if let Obstacle::Smt(gap) = obstacle { Some(gap) } else { None })
    }

    /// Whether the property is open, and some method has found a counterexample to induction.
    pub fn is_diagnosed(&self) -> bool {
        self.counterexample_to_induction().is_some()
            || matches!(self.smt_gap(), Some(SmtGap::Open(_, gap)) if gap.counterexample.is_some())
    }

    /// Records an obstacle, in place of an earlier one of its kind.
    pub(crate) fn note(&mut self, obstacle: Obstacle) {
        // The result mentions an open lemma after the failures of the attempts without it.
        if let Obstacle::OpenLemma(_) = obstacle {
            self.forget_open_lemma();
        }
        let kind = std::mem::discriminant(&obstacle);
        match self.obstacles.iter_mut().find(|known| std::mem::discriminant(*known) == kind) {
            Some(known) => *known = obstacle,
            None => self.obstacles.push(obstacle),
        }
    }

    pub(crate) fn forget_open_lemma(&mut self) {
        self.obstacles.retain(|obstacle| !matches!(obstacle, Obstacle::OpenLemma(_)));
    }

    /// Returns the failure of the sets of states, on any expansion.
    pub(crate) fn failure_of_sets(&self) -> Option<&Unresolved> {
        self.obstacles.iter().find_map(|obstacle| match obstacle {
            Obstacle::Sets(unresolved, _) => Some(&**unresolved),
            _ => None,
        })
    }

    pub(crate) fn failure_of_sets_mut(&mut self) -> Option<&mut Unresolved> {
        self.obstacles.iter_mut().find_map(|obstacle| match obstacle {
            Obstacle::Sets(unresolved, _) => Some(&mut **unresolved),
            _ => None,
        })
    }

    /// Whether the instance of `tree` is known to have no counterexample.
    pub fn is_cleared(&self, tree: &RewritingTree) -> bool {
        tree.size() <= self.explored.up_to_size || self.cleared.contains(tree)
    }

    /// Returns the reason why the property is undecided after a run under `budget`.
    pub fn why(&self, budget: &Budget) -> Unknown {
        if matches!(self.goal, Goal::Temporal(Temporal::Ltl(_))) {
            return only_on_instances();
        } else if let Err(stop) = budget.check() {
            return stop.into();
        }

        let has_lacked_work = self.gap.as_ref().is_some_and(|gap| gap.why.reason == Reason::WorkLimit);
        if self.is_cut_short() || has_lacked_work && self.explored.up_to_size == 0 {
            return Unknown::new(
                Reason::WorkLimit,
                "not proved within the default work limit (--time-limit raises it)",
            );
        }

        for obstacle in &self.obstacles {
            if let Obstacle::Sets(unresolved, expansion) = obstacle
                && (expansion.is_none()
                    || matches!(unresolved.why.reason, Reason::TimeLimit | Reason::MemoryLimit))
            {
                return unresolved.why.clone();
            }
        }

        // If not even the smallest instances were searched, their limit is what the user needs to know.
        match &self.gap {
            Some(_) if has_lacked_work => not_proved(),
            Some(gap)
                if self.explored.up_to_size == 0
                    || !matches!(gap.why.reason, Reason::StateLimit | Reason::Unsupported) =>
            {
                gap.why.clone()
            }
            _ => not_proved(),
        }
    }
}
