//! The truth of a check on one run. Every check is an LTL formula, which the crate `temporal` evaluates by its
//! definition.

use std::convert::Infallible;

use itertools::Itertools;
use paramcheck_interface::{End, Halt, Run, Semantics, Truth};
use paramcheck_process::model::{self, Atom, Goal, LabelId};
use paramcheck_temporal::formula::{Atom as Bit, Formula};
use paramcheck_temporal::letter::set;
use paramcheck_temporal::replay::{Refusal, violates};
use paramcheck_temporal::system::{self, Kind, System};
use paramcheck_text::limits::Budget;

use super::semantics::{Move, Rules, State};

pub(super) fn judge(
    rules: &mut Rules<'_, '_>,
    goal: &Goal,
    run: &Run<State, Move>,
    budget: &Budget,
) -> Result<Truth, Halt> {
    let (mut state, mut moments) = (run.initial.clone(), Vec::new());
    for taken in run.steps.iter().map(Some).chain([None]) {
        budget.check()?;
        moments.push(Moment {
            enabled: rules.moves(&state)?,
            taken,
            is_terminated: rules.is_terminated(&state),
        });
        state = taken.map_or(Ok(state.clone()), |step| rules.apply(&state, step))?;
    }
    let is_stuck = moments.last().is_some_and(|last| last.enabled.is_empty());
    let formula = match goal {
        Goal::NoDeadlock if is_stuck && !rules.is_terminated(&state) => return Ok(Truth::Violated),
        Goal::NoDeadlock => return Ok(Truth::NotViolated("the run does not end in a deadlock".to_owned())),
        Goal::Always(formula) => temporal(formula).globally(),
        Goal::Eventually(formula) => temporal(formula).finally(),
        Goal::Ltl(formula) => formula.clone(),
    };
    let end = match run.end {
        End::Loop { from } => system::End::Loop(from),
        _ if is_stuck => system::End::Stops,
        _ => system::End::Open,
    };
    moments.truncate(run.steps.len() + usize::from(!matches!(end, system::End::Loop(_))));
    let positions = moments.iter().map(|moment| moment.taken.cloned()).enumerate().collect();
    let atoms = formula.atoms().into_iter().unique().collect_vec();
    let bits = formula.map(|atom| Bit(atoms.iter().take_while(|other| **other != atom).count() as u32));
    let kinds = atoms.iter().map(|atom| match atom {
        Atom::Did(_) => Kind::Last,
        Atom::Can(_) | Atom::Terminated => Kind::State,
        Atom::Takes(_) | Atom::TakesAny => Kind::Step,
    });
    let mut path = Path { kinds: kinds.collect(), atoms, moments, end, agents: rules.model.agents.len() };
    let reason = match violates(
        &mut path,
        &bits,
        &system::Run { positions, end },
        rules.model.schedule.fairness(),
        budget,
    ) {
        Ok(()) => return Ok(Truth::Violated),
        Err(Refusal::Stopped(stop)) => return Err(stop.into()),
        Err(Refusal::NoRun(step)) => return Err(Halt::Rejected(format!("step {} is not enabled", step + 1))),
        Err(Refusal::Unfair) => "the cycle is not fair to some agent",
        Err(Refusal::Satisfies) if end == system::End::Open => "it depends on later steps",
        Err(Refusal::Satisfies) => "the run satisfies it",
    };
    Ok(Truth::NotViolated(reason.to_owned()))
}

/// The parser bounds the depth of the recursion.
fn temporal(formula: &model::Formula) -> Formula<Atom> {
    match formula {
        model::Formula::Did(labels) => Formula::Atom(Atom::Did(labels.clone())),
        model::Formula::Can(labels) => Formula::Atom(Atom::Can(labels.clone())),
        model::Formula::Terminated => Formula::Atom(Atom::Terminated),
        model::Formula::Not(inner) => temporal(inner).negated(),
        model::Formula::And(parts) => Formula::And(parts.iter().map(temporal).collect()),
        model::Formula::Or(parts) => Formula::Or(parts.iter().map(temporal).collect()),
    }
}

/// A position on a run.
struct Moment<'a> {
    enabled: Vec<Move>,
    taken: Option<&'a Move>,
    is_terminated: bool,
}

/// A run as a transition system whose states are its positions. Steps that the run does not take lead off it.
struct Path<'a> {
    moments: Vec<Moment<'a>>,
    end: system::End,
    atoms: Vec<&'a Atom>,
    kinds: Vec<Kind>,
    agents: usize,
}

impl Path<'_> {
    fn set_bits(&self, letter: &mut [u64], holds: impl Fn(&Atom) -> bool) {
        self.atoms.iter().positions(|atom| holds(atom)).for_each(|bit| set(letter, Bit(bit as u32)));
    }
}

impl System for Path<'_> {
    type State = usize;
    type Step = Move;
    type Fault = Infallible;

    fn atoms(&self) -> &[Kind] {
        &self.kinds
    }

    fn initial(&mut self) -> Vec<usize> {
        vec![0]
    }

    fn steps(&mut self, &position: &usize, each: &mut dyn FnMut(Move, usize)) -> Result<(), Infallible> {
        let next = match self.end {
            system::End::Loop(from) if position + 1 == self.moments.len() => from,
            _ => position + 1,
        };
        let Moment { enabled, taken, .. } = &self.moments[position];
        enabled
            .iter()
            .for_each(|step| each(step.clone(), if Some(step) == *taken { next } else { usize::MAX }));
        Ok(())
    }

    fn state_letter(&self, &position: &usize, letter: &mut [u64]) {
        let moment = &self.moments[position];
        let can = |labels: &[LabelId]| moment.enabled.iter().any(|it| labels.contains(&it.step.label));
        self.set_bits(letter, |atom| match atom {
            Atom::Can(labels) => can(labels),
            other => *other == Atom::Terminated && moment.is_terminated,
        });
    }

    fn step_letter(&self, _: &usize, taken: &Move, _: &usize, letter: &mut [u64]) {
        self.set_bits(letter, |atom| match atom {
            Atom::Did(labels) | Atom::Takes(labels) => labels.contains(&taken.step.label),
            other => *other == Atom::TakesAny,
        });
    }

    fn keeps_last(&self) -> bool {
        true
    }

    fn units(&self) -> usize {
        self.agents
    }

    fn actors(&self, _: &usize, step: &Move, units: &mut [u64]) {
        step.agents().for_each(|agent| set(units, Bit(agent)));
    }
}
