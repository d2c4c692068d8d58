//! Every engine for a system that is given as guarded commands.
//!
//! [`space`] searches the commands with the interpreter of the crate `explicit`, and [`program`] encodes them as triples. Each
//! counterexample becomes a path of the commands, which the language confirms.

mod claim;
mod prefix;
mod program;
mod sampler;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::interpreter::decide::{self, Decider, Outcome, is_about_prefixes};
use paramcheck_explicit::interpreter::runs::NO_VALUE;
use paramcheck_explicit::interpreter::sliced::Sliced;
use paramcheck_explicit::interpreter::{Fired, Interpreter, NoStart};
use paramcheck_interface::{Detail, Failure, Options, PropertyId, Reason, Unknown};
use paramcheck_program::command::{Path, Symmetry};
use paramcheck_program::goal::{Goal, Modality, Part};
use paramcheck_text::counts::plural;
pub(crate) use program::count;
pub use program::program;

use crate::{
    Declined, Finding, Limits, Proof, Risk, Sampler, Searched, Size, Space, Status, Translation, incomplete,
    needs_all_runs, no_value, within_bound,
};

/// The number of initial states that are listed whatever the limit on states. Symmetry may merge them.
const MIN_INITIAL_STATES: usize = 1 << 20;
/// The maximum number of states in a [probe](crate::Probe).
const MAX_PROBED_STATES: usize = 20_000;

/// The explicit searches of guarded commands.
struct Interpreted<'a, V> {
    translation: Box<dyn Translation<V> + 'a>,
    system: Interpreter,
    /// The interchangeable agents, unless reductions are off.
    symmetry: Symmetry,
    may_slice: bool,
}

/// Prepares the explicit searches of a translation, or its random runs if `options` ask for those.
///
/// # Errors
/// There is no initial state, or a limit is reached.
pub fn space<'a, V: 'a>(
    translation: Box<dyn Translation<V> + 'a>,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Box<dyn Space<V> + 'a>, Declined> {
    let mut system = Interpreter::new(translation.commands().clone(), budget)?;
    if options.simulate.is_none() {
        let limit = options.state_limit().max(MIN_INITIAL_STATES);
        system.initial = system.initial_states(&system.program.initial, limit).map_err(no_start)?;
        if !system.has_initial_state() {
            return Err(Failure::invalid("there is no initial state", "check the initial conditions").into());
        }
    }

    let is_reduced = options.reduction != Some("none");
    let symmetry = if is_reduced { translation.symmetry() } else { Symmetry::new() };
    Ok(Box::new(Interpreted { translation, system, symmetry, may_slice: is_reduced }))
}

impl<V> Space<V> for Interpreted<'_, V> {
    fn risk(&self) -> Risk {
        match self.system.program.may_fail() {
            false => Risk::None,
            true if self.translation.only_overflows_late() => Risk::LateOverflow,
            true => Risk::Any,
        }
    }

    fn is_shared(&self, property: PropertyId) -> bool {
        // If the budget is exhausted, the roll call before a shared search stops the other processes too.
        self.translation.goal(property, &self.system.budget).map_or(true, |goal| is_about_prefixes(&goal))
    }

    fn search(&self, property: PropertyId, limits: &Limits<'_>) -> Result<Searched<V>, Declined> {
        let budget = limits.budget;
        let found = self.goal(property, budget);
        if found.is_err() {
            crate::cluster::withdraw(limits);
        }
        let (goal, parts) = found?;
        if limits.depth.is_some() && !is_about_prefixes(&goal) {
            return Err(needs_all_runs().into());
        }

        let slice =
            self.may_slice.then(|| self.system.program.slice(&goal, &parts, &self.symmetry)).flatten();
        let sliced = slice.map(|slice| Sliced::new(&self.system, slice)).transpose();
        if sliced.is_err() {
            crate::cluster::withdraw(limits);
        }
        let sliced = sliced?;

        let (outcome, decider) = self.decide(sliced.as_ref(), &goal, &parts, limits);
        let Decider { states, by_symmetry, is_alone, .. } = decider;
        let proof = || Finding { states, by_symmetry, ..Finding::new(Ok(Status::Proved(Proof::Explored))) };
        let finding = match outcome {
            Outcome::Holds => proof(),
            Outcome::HoldsWithinDepth => Finding::unknown(within_bound()),
            Outcome::Violated(run) => {
                self.translation.confirm(property, &path(&self.system, run), &budget.for_evidence())?
            }
            Outcome::Fault(NO_VALUE) => Finding::unknown(no_value()),
            Outcome::Fault(_) => Finding::unknown(Unknown::runtime_error()),
            Outcome::Unknown(reason) => Finding::unknown(incomplete(reason, limits.max_states)),
        };

        let covers_all_states = match &goal {
            Goal::NoDeadlock | Goal::NoFault => true,
            Goal::Runs(claim, _) => claim.modality == Modality::Never && parts.is_empty(),
        };
        let fault = (finding.is_proved() && covers_all_states).then(proof);
        let mut finding = Finding { states, is_alone: is_alone && limits.job.is_some(), ..finding };
        finding.details.push(Detail::verbose("states", plural(states, "state")).with_value(states));
        Ok(Searched { finding, fault })
    }

    fn review(&self, property: PropertyId, finding: &mut Finding<V>, budget: &Budget) {
        let limits = Limits { max_states: MAX_PROBED_STATES, ..Limits::new(budget) };
        let is_small = !finding.is_proved() || finding.states <= MAX_PROBED_STATES;
        let mut probe = |goal: &Goal, parts: &[Part]| match is_small
            .then(|| Decider::new(&self.system, &limits).decide(goal, &self.symmetry, parts))?
        {
            Outcome::Holds => Some(true),
            Outcome::Violated(_) => Some(false),
            Outcome::HoldsWithinDepth | Outcome::Fault(_) | Outcome::Unknown(_) => None,
        };
        self.translation.review(property, finding, &mut probe, budget);
    }

    fn count(&self, limits: &Limits<'_>) -> Result<Size, Declined> {
        let commands = 0..self.system.program.commands.len();
        let actions = commands.map(|command| self.translation.action(command)).collect_vec();
        let reached = decide::count(&self.system, &actions, limits);

        let count = self.system.initial.len();
        let initial = Detail::new("initial", plural(count, "state")).with_value(count);
        let text = format!("a runtime error occurs in {}", plural(reached.faulty as usize, "state"));
        let faults = Detail::new("faults", text).with_value(reached.faulty);
        Ok(Size {
            states: reached.states as u64,
            transitions: reached.transitions,
            deadlocks: Some(reached.goals[0].count),
            incomplete: reached.incomplete.map(|reason| incomplete(reason, limits.max_states)),
            details: vec![
                Detail { is_verbose: count == 1, ..initial },
                Detail { is_verbose: reached.faulty == 0, ..faults },
            ],
        })
    }

    fn sampler(
        &self,
        properties: &[PropertyId],
        steps: usize,
        seed: u64,
    ) -> Result<Box<dyn Sampler<V> + '_>, Declined> {
        Ok(Box::new(sampler::Walks::new(&*self.translation, &self.system, properties, steps, seed)?))
    }
}

impl<V> Interpreted<'_, V> {
    /// Decides a goal, on its slice if there is one. A counterexample is a run of the whole system.
    fn decide<'s>(
        &'s self,
        sliced: Option<&'s Sliced<'_>>,
        goal: &Goal,
        parts: &[Part],
        limits: &Limits<'s>,
    ) -> (Outcome, Decider<'s>) {
        let mut decider = Decider::new(sliced.map_or(&self.system, |sliced| &sliced.system), limits);
        match (decider.decide(goal, &self.symmetry, parts), sliced) {
            (Outcome::Violated(run), Some(sliced)) => match sliced.lift(run) {
                Some(run) => (Outcome::Violated(run), decider),
                // A cluster shares no search for a cycle.
                None => self.decide(None, goal, parts, &Limits { job: None, ..*limits }),
            },
            (outcome, _) => (outcome, decider),
        }
    }

    fn goal(&self, property: PropertyId, budget: &Budget) -> Result<(Goal, Vec<Part>), Declined> {
        let goal = self.translation.goal(property, budget)?;
        let parts =
            if self.symmetry.is_empty() { Vec::new() } else { self.translation.parts(property, budget)? };
        Ok((goal, parts))
    }
}

/// Unpacks the states of a run.
fn path(system: &Interpreter, run: Fired) -> Path {
    let positions = run.positions.into_iter().map(|(state, step)| (system.values(&state), step));
    Path { positions: positions.collect(), end: run.end }
}

fn no_start(reason: NoStart) -> Declined {
    match reason {
        NoStart::StateLimit => Unknown::new(Reason::StateLimit, "there are too many initial states").into(),
        NoStart::TooManyTries => Unknown::new(
            Reason::StateLimit,
            "too many combinations of initial values violate the initial conditions",
        )
        .into(),
        NoStart::Fault => {
            Failure::invalid("an initial condition causes a runtime error", "check the initial conditions")
                .into()
        }
        NoStart::Stopped(stop) => stop.into(),
    }
}
