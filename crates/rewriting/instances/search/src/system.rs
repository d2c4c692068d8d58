//! The steps of one instance, as the explicit searches need them: ground commands, or the reference semantics.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_explicit::breadth_first::breadth_first;
use paramcheck_explicit::closed::closed_set;
use paramcheck_explicit::labeled::Labeled;
use paramcheck_explicit::ltl::{is_safety, ltl};
use paramcheck_explicit::monitor::{Avoids, Marks, Monitor};
use paramcheck_explicit::product::Product;
use paramcheck_explicit::result::{Limits, Report, SearchResult};
use paramcheck_explicit::stored::Stored;
use paramcheck_explicit::system::{Action, Halt, Packed, StateGoal};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, State};
use paramcheck_rewriting_protocol::model::ActionId;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::{Atom, Continuation, Label};
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_successors::interpreted::{self, Interpreted};
use paramcheck_rewriting_successors::nets::system::search::Reduction;
use paramcheck_rewriting_successors::runs::{runs, without_choices};
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_temporal::formula::{self, Formula};
use paramcheck_temporal::letter::holds;

use super::safety::{self, Searched, Violation};

/// A transition system of an instance. Each method takes that instance, or an interpreter of it.
pub trait Searchable {
    /// Returns the initial states.
    fn starts(&self) -> &[Packed];

    /// Returns a state of the reference semantics for one of the search.
    fn state(&self, interpreter: &Interpreter<'_>, packed: &Packed) -> State;

    /// Returns a key that is the same for the states of the reference semantics that the search identifies.
    fn key(&self, interpreter: &Interpreter<'_>, state: &State) -> State {
        interpreter.canonical(state)
    }

    /// Identifies a step from `source`.
    ///
    /// # Errors
    /// The budget is exhausted.
    fn label(&self, interpreter: &Interpreter<'_>, source: &Packed, action: Action) -> Result<Label, Stop>;

    /// Returns the actions that have been enabled in some state that was expanded.
    fn enabled_actions(&self) -> Vec<ActionId>;

    /// Like [`safety::search`], but a counterexample may end in a state that is a deadlock only because of the bounds.
    fn reach(
        &self,
        instance: &Instance<'_>,
        violations: &[&Violation],
        reduction: Reduction,
        limits: &Limits<'_>,
    ) -> Searched;

    /// Searches for a run that violates a temporal property. The run is not rechecked.
    ///
    /// # Errors
    /// An atom is too large, or the budget is exhausted.
    fn decide(
        &self,
        instance: &Instance<'_>,
        question: &Question<'_>,
        limits: &Limits<'_>,
    ) -> Result<Report, NotBuilt>;
}

/// One obligation of a temporal property, with numbered atoms.
pub struct Question<'a> {
    pub(super) formula: &'a Formula<formula::Atom>,
    pub(super) atoms: &'a [Atom],
    pub(super) assumption: &'a Fairness,
    /// The steps by which the atom [`GOAL`] must remain reachable, unless the formula must hold.
    pub(super) possible_by: Option<Continuation>,
}

/// The atoms of a question about a target: it is reached, and the next step is `unfair`.
const GOAL: formula::Atom = formula::Atom(0);
const UNFAIR: formula::Atom = formula::Atom(1);

/// The monitor that follows every run, and may decide at any time to take no more `unfair` steps.
struct RenouncesUnfair;

impl RenouncesUnfair {
    const BEFORE: u32 = 0;
    const AFTER: u32 = 1;
}

impl Monitor for RenouncesUnfair {
    fn states(&self) -> u32 {
        2
    }

    fn initial(&self) -> &[u32] {
        &[Self::BEFORE, Self::AFTER]
    }

    fn read(&self, at: u32, letter: &[u64], each: &mut dyn FnMut(u32, Marks)) {
        if at == Self::BEFORE {
            each(Self::BEFORE, 0);
        }
        if at == Self::BEFORE || !holds(letter, UNFAIR) {
            each(Self::AFTER, 0);
        }
    }
}

impl Question<'_> {
    fn decide(&self, runs: &impl Labeled<State = Packed, Unit: Sync>, limits: &Limits<'_>) -> Report {
        let stored = &Stored::within(runs, limits);
        let closed = |monitor: &dyn Monitor| closed_set(&Product::new(stored, monitor), GOAL, limits).report;
        match self.possible_by {
            Some(Continuation::Any) => closed(&Avoids(None)),
            Some(Continuation::WithoutUnfair) => closed(&RenouncesUnfair),
            // A cache would make the threads of a safety search take turns.
            None if is_safety(self.formula) => ltl(runs, self.formula, limits),
            None => ltl(stored, self.formula, limits),
        }
    }
}

impl Searchable for ProtocolSystem {
    fn starts(&self) -> &[Packed] {
        &self.interpreter.initial
    }

    fn state(&self, _: &Interpreter<'_>, packed: &Packed) -> State {
        self.unpack(packed)
    }

    fn label(&self, _: &Interpreter<'_>, _: &Packed, action: Action) -> Result<Label, Stop> {
        Ok(self.commands[action as usize].clone())
    }

    fn enabled_actions(&self) -> Vec<ActionId> {
        self.enabled_so_far().filter_map(|command| command.origin.action()).dedup().collect()
    }

    fn reach(
        &self,
        instance: &Instance<'_>,
        violations: &[&Violation],
        reduction: Reduction,
        limits: &Limits<'_>,
    ) -> Searched {
        safety::reach(instance, self, violations, reduction, limits)
    }

    fn decide(
        &self,
        instance: &Instance<'_>,
        question: &Question<'_>,
        limits: &Limits<'_>,
    ) -> Result<Report, NotBuilt> {
        let runs = runs(instance, self, question.atoms, question.assumption, limits.budget)?;
        let mut report = question.decide(&runs, &self.share_memory(limits));
        if let SearchResult::Violated(run) = &mut report.result {
            *run = without_choices(runs.fired(run));
        }
        Ok(report)
    }
}

/// Handles depend on the order in which tables are created, so one thread searches alone.
fn alone<'a>(limits: &Limits<'a>) -> Limits<'a> {
    Limits { threads: 1, job: None, memory: limits.memory.map(|bytes| bytes / 2), ..*limits }
}

impl Searchable for Interpreted {
    fn starts(&self) -> &[Packed] {
        &self.initial
    }

    fn state(&self, interpreter: &Interpreter<'_>, packed: &Packed) -> State {
        interpreted::unpack(interpreter, packed)
    }

    fn key(&self, interpreter: &Interpreter<'_>, state: &State) -> State {
        self.abstraction.key(interpreter, state)
    }

    fn label(&self, interpreter: &Interpreter<'_>, source: &Packed, action: Action) -> Result<Label, Stop> {
        Ok(interpreted::steps(interpreter, source)?[action as usize].label(interpreter.instance))
    }

    fn enabled_actions(&self) -> Vec<ActionId> {
        self.enabled_so_far().collect()
    }

    fn reach(
        &self,
        instance: &Instance<'_>,
        violations: &[&Violation],
        _: Reduction,
        limits: &Limits<'_>,
    ) -> Searched {
        let no_fairness = Fairness::default();
        let runs = &self.runs(instance, &[], &no_fairness, limits);
        let is_terminated = |packed: &Packed, is_dead: bool| {
            if !is_dead {
                return Some(false);
            }
            // The deadlocks cannot be counted unless `final when` has a value.
            if let Some(condition) = &instance.protocol.termination {
                runs.satisfies(condition, packed).ok()?;
            }

            let interpreter = &Interpreter::new(instance, limits.budget);
            let state = &self.state(interpreter, packed);
            Some(interpreter.is_terminated(state) || interpreter.is_open(state) != Ok(false))
        };

        let mut goals = vec![StateGoal::new(is_terminated).counted()];
        for violation in violations {
            goals.push(match violation {
                Violation::Fault => StateGoal::of_halt(|halt| matches!(halt, Halt::Fault(..))),
                Violation::Condition(error) => {
                    StateGoal::new(move |state, _| runs.satisfies(error, state).ok())
                }
            });
        }
        safety::concluded(instance, self, violations, &breadth_first(runs, &goals, &alone(limits)), limits)
    }

    fn decide(
        &self,
        instance: &Instance<'_>,
        question: &Question<'_>,
        limits: &Limits<'_>,
    ) -> Result<Report, NotBuilt> {
        Ok(question.decide(&self.runs(instance, question.atoms, question.assumption, limits), &alone(limits)))
    }
}
