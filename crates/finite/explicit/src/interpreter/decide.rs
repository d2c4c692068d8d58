//! Chooses the search for a goal, and applies symmetry reduction.
//!
//! Each part of a property is decided on the quotient under its own symmetry. A run of the quotient is lifted, so callers
//! see only runs of the system. If this is inconclusive (after a fault or an unfair counterexample), the unreduced system
//! is searched.

use std::ops::ControlFlow;

use paramcheck_base::limits::Phase;
use paramcheck_program::command::Symmetry;
use paramcheck_program::goal::{Assumptions, Atom, Claim, Goal, Modality, Part};
use paramcheck_temporal::formula::{Atom as AtomId, Formula};

use super::runs::Runs;
use super::{Fired, Interpreter, Scratch};
use crate::breadth_first::{Reached, breadth_first};
use crate::candidate::{is_fair, satisfies, step_letter};
use crate::fair::fair_cycle;
use crate::lift::lift;
use crate::ltl::{is_safety, ltl};
use crate::monitor::{Avoids, Marks, Monitor};
use crate::product::Product;
use crate::random::random_run;
use crate::result::{Incomplete, Limits, Order, Report, SearchResult};
use crate::safety::bad_prefix;
use crate::stored::Stored;
use crate::system::{Action, Expanded, FaultId, Halt, Hints, Packed, StateGoal, TransitionSystem};
use crate::units::value;

/// The maximum number of steps of one state, beyond one for each command.
const MAX_STEPS: usize = 1 << 18;
/// A part that names more agents than this is first tried on random runs, because its automaton may be
/// exponential in their number.
const MAX_NAMED: usize = 3;
/// The number of random runs that are tried.
const RANDOM_RUNS: u64 = 8;
/// The maximum number of states near the initial ones that are searched for a cycle after a depth-first search has given up.
const MAX_NEAREST: usize = 2_000;

/// The verdict of the searches for a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// There is no counterexample, and the searches met no fault.
    Holds,
    /// The same, among the runs of at most [`Limits::depth`] steps. There may be longer runs.
    HoldsWithinDepth,
    /// A counterexample.
    Violated(Fired),
    /// A search met a fault, and found no counterexample.
    Fault(FaultId),
    /// A limit was reached.
    Unknown(Incomplete),
}

/// The searches for one goal.
pub struct Decider<'a> {
    system: &'a Interpreter,
    limits: Limits<'a>,
    /// The number of states in the largest search.
    pub states: usize,
    /// Whether the verdict comes from quotients.
    pub by_symmetry: bool,
    /// Whether there was a search that a cluster cannot share.
    pub is_alone: bool,
}

/// Whether every violation of a goal shows on a finite prefix of a run.
pub fn is_about_prefixes(goal: &Goal) -> bool {
    let Goal::Runs(claim, _) = goal else { return true };
    match claim.modality {
        Modality::Never => true,
        Modality::Eventually => false,
        Modality::Ltl => is_safety(&claim.formula),
    }
}

impl<'a> Decider<'a> {
    /// Prepares the searches. The name of the job in `limits` must determine the system and the goal.
    pub fn new(system: &'a Interpreter, limits: &Limits<'a>) -> Self {
        let limits = Limits { counts_frontier: true, prefers_faults: true, ..system.share_memory(limits) };
        Decider { system, limits, states: 0, by_symmetry: false, is_alone: false }
    }

    /// Decides a goal. `symmetry` applies to deadlocks and faults, and `parts` to a claim. Both may be empty.
    pub fn decide(&mut self, goal: &Goal, symmetry: &Symmetry, parts: &[Part]) -> Outcome {
        assert!(self.limits.depth.is_none() || is_about_prefixes(goal), "bounded runs have no cycles");
        self.limits.budget.progress.enter(Phase::Exploring);
        let system = self.system;
        self.limits = self.limits.part(&system.program);

        let (claim, assumptions) = match goal {
            Goal::Runs(claim, assumptions) => (claim, assumptions),
            Goal::NoFault => {
                return self.reach(StateGoal::of_halt(|halt| matches!(halt, Halt::Fault(..))), symmetry);
            }
            Goal::NoDeadlock => {
                let is_deadlock = |state: &Packed| !system.holds(&system.program.is_terminated, state);
                return self.reach(StateGoal::of_dead(is_deadlock), symmetry);
            }
        };

        if !parts.is_empty()
            && let Some(outcome) = self.by_parts(parts, assumptions)
        {
            self.by_symmetry = true;
            return outcome;
        }
        let runs = self.runs(&claim.atoms, assumptions);
        let report = self.search(&runs, claim);
        self.outcome(&runs, report)
    }

    /// Returns a fair run from a state that is a lasso or stops, if one is found.
    pub fn continuation(&self, state: &Packed, assumptions: &Assumptions) -> Option<Fired> {
        let mut runs = self.runs(&[], assumptions);
        runs.initial = std::slice::from_ref(state);
        match fair_cycle(&Product::new(&runs, &Avoids(None)), &self.limits).result {
            SearchResult::Violated(run) => Some(runs.fired(&run)),
            _ => None,
        }
    }

    fn runs(&self, atoms: &[Atom], assumptions: &Assumptions) -> Runs<'a> {
        let mut runs = Runs::new(self.system, atoms, assumptions);
        runs.max_steps = MAX_STEPS + self.system.program.commands.len();
        runs
    }

    fn outcome(&self, runs: &Runs<'_>, report: Report) -> Outcome {
        let is_bounded =
            self.limits.depth.is_some_and(|bound| report.depth.is_none_or(|depth| depth >= bound));
        match report.result {
            SearchResult::Holds if is_bounded => Outcome::HoldsWithinDepth,
            SearchResult::Holds => Outcome::Holds,
            SearchResult::Violated(run) => Outcome::Violated(runs.fired(&run)),
            SearchResult::Fault(fault) => Outcome::Fault(fault.id),
            SearchResult::Unknown(incomplete) => Outcome::Unknown(incomplete),
        }
    }

    /// Searches for a nearest state that satisfies `bad`.
    fn reach(&mut self, bad: StateGoal<'_, Packed>, symmetry: &Symmetry) -> Outcome {
        let plain = self.runs(&[], &Assumptions::default());
        let reduced = self.runs(&[], &Assumptions::default()).up_to(symmetry);
        let mut reached = breadth_first(&reduced, &[bad], &self.limits);
        self.states = reached.states;
        self.by_symmetry = !symmetry.is_empty();

        let result = match (reached.goals[0].run.take(), reached.fault, reached.incomplete) {
            (Some(run), ..) if symmetry.is_empty() => SearchResult::Violated(run),
            (Some(run), ..) => {
                match lift(&plain, &run, |state| reduced.representative(state), |_, _, _| true) {
                    Some(run) => SearchResult::Violated(run),
                    None => SearchResult::Unknown(
                        self.limits.budget.check().map_or_else(Into::into, |()| Incomplete::Steps),
                    ),
                }
            }
            (None, Some(fault), _) => SearchResult::Fault(fault),
            (None, None, Some(incomplete)) => SearchResult::Unknown(incomplete),
            (None, None, None) => SearchResult::Holds,
        };
        self.outcome(
            &plain,
            Report { result, states: self.states, pairs: self.states, depth: Some(reached.depth) },
        )
    }

    fn search(&mut self, runs: &Runs<'_>, claim: &Claim) -> Report {
        self.limits = self.limits.part((&claim.formula, &claim.atoms));
        let mut report = search_once(runs, claim, &self.limits);
        self.states = self.states.max(report.states);
        if report.depth.is_some() || report.pairs == 0 {
            return report;
        }

        // A search for cycles may end differently in each process, so later ones are not shared either.
        self.is_alone = true;
        self.limits.job = None;
        if report.result == SearchResult::Unknown(Incomplete::States) {
            let max_states = self.limits.max_states.min(MAX_NEAREST);
            let nearest =
                search_once(runs, claim, &Limits { max_states, order: Order::NearestFirst, ..self.limits });
            if matches!(nearest.result, SearchResult::Violated(_)) {
                report = nearest;
            }
        }
        report
    }

    /// Decides a claim part by part. Returns `None` if the reduced searches are inconclusive.
    fn by_parts(&mut self, parts: &[Part], assumptions: &Assumptions) -> Option<Outcome> {
        let mut outcome = Outcome::Holds;
        for part in parts {
            match self.part(part, assumptions)? {
                Outcome::HoldsWithinDepth if outcome == Outcome::Holds => outcome = Outcome::HoldsWithinDepth,
                Outcome::Holds | Outcome::HoldsWithinDepth => {}
                // Another part may still be violated.
                open @ Outcome::Unknown(Incomplete::States | Incomplete::Formula) => outcome = open,
                Outcome::Fault(_) | Outcome::Unknown(Incomplete::Steps) => return None,
                last => return Some(last),
            }
        }
        Some(outcome)
    }

    /// Decides a part. Returns `None` if its counterexample is not fair.
    fn part(&mut self, Part { claim, symmetry, named }: &Part, assumptions: &Assumptions) -> Option<Outcome> {
        assert!(assumptions.optional.is_empty(), "each step of a lifted run has one outcome");
        let plain = self.runs(&claim.atoms, assumptions);
        if *named > MAX_NAMED && self.limits.depth.is_none() {
            for seed in 1..=RANDOM_RUNS {
                if let Some(run) =
                    random_run(&plain, plain.initial.first()?.clone(), seed, self.limits.budget)
                    && satisfies(&plain, &claim.to_ltl(), &run) == Some(false)
                    && is_fair(&plain, &run)
                {
                    return Some(Outcome::Violated(plain.fired(&run)));
                }
            }
        }

        // A property that holds in all runs also holds in the fair runs.
        let unfair = Assumptions { keeps_last: assumptions.keeps_last, ..Assumptions::default() };
        let reduced = self.runs(&claim.atoms, &unfair).up_to(symmetry);
        let report = self.search(&reduced, claim);
        let SearchResult::Violated(run) = &report.result else { return Some(self.outcome(&reduced, report)) };

        let has_same_letter = |position: usize, from: &Packed, action| {
            let (state, wanted) = &run.positions[position];
            let wanted = wanted.and_then(|wanted| step_letter(&reduced, state, wanted));
            wanted.is_some() && step_letter(&plain, from, action) == wanted
        };
        let lifted = lift(&plain, run, |state| reduced.representative(state), has_same_letter)?;
        is_fair(&plain, &lifted).then(|| Outcome::Violated(plain.fired(&lifted)))
    }
}

fn search_once(runs: &Runs<'_>, Claim { modality, formula, .. }: &Claim, limits: &Limits<'_>) -> Report {
    match modality {
        Modality::Never => bad_prefix(&Product::new(runs, &Awaits(formula)), limits),
        Modality::Eventually => fair_cycle(&Product::new(runs, &Awaits(formula)), limits),
        // A cache would make the threads of a safety search take turns.
        Modality::Ltl if is_safety(formula) => ltl(runs, formula, limits),
        Modality::Ltl => ltl(&Stored::within(runs, limits), formula, limits),
    }
}

/// The monitor that reads a run until a condition holds. It accepts such a prefix, and any run that it reads forever. Unlike
/// an automaton, it is small whatever the Boolean structure of the condition.
struct Awaits<'a>(&'a Formula<AtomId>);

impl Monitor for Awaits<'_> {
    fn states(&self) -> u32 {
        1
    }

    fn read(&self, at: u32, letter: &[u64], each: &mut dyn FnMut(u32, Marks)) {
        if !value(self.0, letter) {
            each(at, 0);
        }
    }

    fn is_violated(&self, _: u32, letter: &[u64]) -> bool {
        value(self.0, letter)
    }
}

/// Explores all states, without reductions. The only goal of the result counts the deadlocks. Steps of one state count as one
/// transition if they have the same target and their commands have the same entry in `actions`.
pub fn count(system: &Interpreter, actions: &[usize], limits: &Limits<'_>) -> Reached {
    limits.budget.progress.enter(Phase::Exploring);
    let deadlock = StateGoal::of_dead(|state| !system.holds(&system.program.is_terminated, state));
    breadth_first(&Transitions { system, actions }, &[deadlock.counted()], &system.share_memory(limits))
}

/// The system that [`count`] explores.
struct Transitions<'a> {
    system: &'a Interpreter,
    actions: &'a [usize],
}

impl TransitionSystem for Transitions<'_> {
    type State = Packed;
    type Scratch = (Scratch, Vec<(usize, Packed)>);

    fn initial(&self) -> Vec<Packed> {
        self.system.initial.clone()
    }

    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        (scratch, steps): &mut Self::Scratch,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        let max_steps = MAX_STEPS + self.actions.len();
        steps.clear();
        let expanded = self.system.successors(from, None, scratch, &mut |command, target| {
            steps.push((self.actions[command as usize], target.clone()));
            if steps.len() > max_steps { ControlFlow::Break(()) } else { each(command, target) }
        });
        if steps.len() > max_steps {
            return Expanded::halted(Halt::TooManySteps);
        }
        Expanded { enabled: distinct(steps), ..expanded }
    }

    fn hints(&self) -> Hints {
        self.system.hints()
    }
}

/// Returns the number of different steps.
#[inline]
fn distinct(steps: &mut Vec<(usize, Packed)>) -> usize {
    const FEW: usize = 24;
    if steps.len() > FEW {
        steps.sort_unstable();
        steps.dedup();
        return steps.len();
    }
    (0..steps.len()).filter(|position| !steps[..*position].contains(&steps[*position])).count()
}
