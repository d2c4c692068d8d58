//! Translates guarded commands and one goal to a sequential program, and its counterexamples back.
//!
//! Every goal becomes a reachability query. Unless it is about single states, an automaton [reads each step](super::claim).

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::interpreter::decide::{Decider, is_about_prefixes};
use paramcheck_explicit::interpreter::{Fired, Interpreter};
use paramcheck_interface::{Bug, Failure, Options, PropertyId, Reason, Unknown};
use paramcheck_program::Structure;
use paramcheck_program::command::{Commands, Names, Path};
use paramcheck_program::encode::{Decoding, Draft, Encoder, Meaning, NoEncoding, Shape, Step};
use paramcheck_program::expression::bounds::ANY;
use paramcheck_program::expression::logic::{all, any, not};
use paramcheck_program::expression::terms::{FALSE, TRUE, at_most, number, plus, truth, variable, within};
use paramcheck_program::expression::{Expr, Expression, Reference, Variable};
use paramcheck_program::goal::{Assumptions, Atom, Claim, Goal, Modality, Selection, StateCondition};
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::replay::Replayed;
use paramcheck_reference::Schedule;
use paramcheck_temporal::formula::Formula;
use paramcheck_temporal::system::End;

use super::prefix::Evaluator;
use crate::counting::Counted;
use crate::verifiers::{self, Counts};
use crate::{
    Confirmed, Declined, Decoder, Faults, Finding, Integers, Limits, Request, Sequential, Translation,
    needs_all_runs,
};

/// The maximum number of states that are searched for a fair continuation of a bad prefix.
const MAX_CONTINUED_STATES: usize = 1_000_000;

impl From<NoEncoding> for Declined {
    fn from(reason: NoEncoding) -> Self {
        if let NoEncoding::Stopped(stop) = reason { stop.into() } else { Declined::unsupported(reason) }
    }
}

/// Builds the program for a property of a translation.
///
/// # Errors
/// The system or the property cannot be translated, or the budget is exhausted.
pub fn program<'a, V: 'a>(
    translation: Box<dyn Translation<V> + 'a>,
    request: Request<'_>,
    budget: &Budget,
) -> Result<Sequential<'a, V>, Declined> {
    let goal = match request.property {
        Some(property) => translation.goal(property, budget)?,
        None => Goal::never(FALSE),
    };
    let (structure, query, decoding) = encode(translation.commands(), &*translation, &goal, request, budget)?;
    let decoder = Box::new(Origin { translation, property: request.property, goal, decoding });
    Ok(Sequential { structure, query, schedule: Schedule::Any, decoder })
}

/// Counts the states and the deadlocks by decision diagrams.
pub(crate) fn count(
    translation: &dyn Translation,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Counted, Failure> {
    let request = Request {
        property: None,
        name: "deadlock",
        integers: Integers::Bounded,
        max_steps: None,
        faults: Faults::Separate,
    };
    let (structure, query, decoding) =
        &encode(translation.commands(), translation, &Goal::NoDeadlock, request, budget)?;
    let program = Program { model: "", structure, query, schedule: Schedule::Any };
    let Counts { states, matching, .. } =
        verifiers::count(&program, decoding.variables.as_slice(), options, budget)?;
    Ok(Counted {
        states: states.observed.to_string(),
        deadlocks: Some(matching.observed.to_string()),
        details: Vec::new(),
    })
}

fn encode(
    system: &Commands,
    names: &dyn Names,
    goal: &Goal,
    request: Request<'_>,
    budget: &Budget,
) -> Result<(Structure, Query, Decoding), Declined> {
    let shape = if is_about_prefixes(goal) { Shape::Prefix } else { Shape::Lasso };
    if shape == Shape::Lasso && request.max_steps.is_some() {
        return Err(needs_all_runs().into());
    }

    let encoder = Encoder::new(system, names, shape, budget)?;
    // With infinitely many states, a violation of liveness need not be a lasso.
    if (request.integers != Integers::Unbounded || shape == Shape::Lasso)
        && let Some(unbounded) =
            encoder.definitions.structure.variables.iter().find(|declared| declared.is_unbounded())
    {
        return Err(Declined::unbounded(&unbounded.name));
    }

    let mut builder = Builder::new(system, encoder)?;
    if request.faults == Faults::Included && builder.fault != FALSE {
        builder.encoder.definitions.structure.fault = Some(builder.fault.clone());
    }
    let mut bad = match goal {
        Goal::NoFault => builder.in_state(builder.fault.clone(), request.max_steps),
        Goal::NoDeadlock => {
            let is_terminated = builder.encoder.translate(&system.is_terminated, &[])?;
            builder.in_state(all([builder.is_dead.clone(), not(is_terminated)]), request.max_steps)
        }
        Goal::Runs(Claim { modality: Modality::Never, formula: Formula::Atom(id), atoms }, _)
            if let Atom::State(condition) = &atoms[id.0 as usize] =>
        {
            let holds = builder.state_condition(condition)?;
            builder.in_state(holds, request.max_steps)
        }
        Goal::Runs(claim, assumptions) => {
            builder.claim(claim, assumptions, shape, request.max_steps, budget)?
        }
    };

    let (mut structure, decoding) = builder.encoder.finish(vec![&mut bad])?;
    for (id, declared) in structure.variables.enumerate().filter(|(_, declared)| !declared.is_unbounded()) {
        structure.invariants.push(within(&variable(id), declared.bounds()));
    }
    Ok((
        structure,
        Query { name: request.name.to_owned(), demand: Demand::Never(Condition::Holds(bad)) },
        decoding,
    ))
}

/// A program under construction.
pub(super) struct Builder<'a> {
    system: &'a Commands,
    pub(super) encoder: Encoder<'a>,
    /// The steps of the commands. They have not been added yet.
    pub(super) steps: Vec<Step>,
    /// The condition that the state or one of its steps has a fault.
    pub(super) fault: Expression,
    /// The condition that there is neither a step nor a fault.
    pub(super) is_dead: Expression,
}

impl<'a> Builder<'a> {
    fn new(system: &'a Commands, mut encoder: Encoder<'a>) -> Result<Self, NoEncoding> {
        let mut steps = encoder.steps()?;
        let mut faults = vec![encoder.translate(&system.fault, &[])?];
        for step in &mut steps {
            step.draft.guard = encoder.named("possible", std::mem::replace(&mut step.draft.guard, FALSE))?;
            faults.push(step.fault.clone());
        }

        let fault = encoder.named("fault", any(faults))?;
        let progress = encoder.named("progress", any(steps.iter().map(|step| step.draft.guard.clone())))?;
        let is_dead = all([not(fault.clone()), not(progress)]);
        Ok(Builder { system, encoder, steps, fault, is_dead })
    }

    /// Adds the steps, for a property that is violated in the states that are `bad`. Returns that condition.
    fn in_state(&mut self, bad: Expression, max_steps: Option<usize>) -> Expression {
        self.bound(max_steps);
        for draft in self.encoder.preferences() {
            self.encoder.add(draft);
        }
        for step in self.steps.drain(..) {
            self.encoder.add(step.draft);
        }
        bad
    }

    /// Counts the steps, and disables them at the bound. The conditions that were built earlier do not notice that.
    /// Returns the condition that the bound has not been reached.
    pub(super) fn bound(&mut self, max_steps: Option<usize>) -> Expression {
        let Some(max_steps) = max_steps else { return TRUE };
        let bound = i64::try_from(max_steps).unwrap_or(i64::MAX).min(i64::MAX / 2);
        let taken = self.encoder.state_variable(Variable::shared(
            "steps taken".to_owned(),
            (0, bound.max(1)),
            vec![0],
        ));
        let is_below = at_most(variable(taken), number(bound - 1));
        for Step { draft, .. } in &mut self.steps {
            draft.guard = all([draft.guard.clone(), is_below.clone()]);
            if matches!(draft.meaning, Meaning::Step(..)) {
                draft.assignments.push((taken, plus(variable(taken), number(1))));
            }
        }
        is_below
    }

    pub(super) fn state_condition(
        &mut self,
        StateCondition { if_dead, if_live }: &StateCondition,
    ) -> Result<Expression, Declined> {
        let live = self.condition(if_live, &[])?;
        if if_dead == if_live {
            return Ok(live);
        }
        let dead = self.condition(if_dead, &[])?;
        Ok(any([all([self.is_dead.clone(), dead]), all([not(self.is_dead.clone()), live])]))
    }

    /// Returns, for each step, the condition under which it belongs to `selection`.
    pub(super) fn selected(&mut self, selection: &Selection) -> Result<Vec<Expression>, Declined> {
        let mut conditions = Vec::new();
        for position in 0..self.steps.len() {
            if let Draft { meaning: Meaning::Step(command, chosen), .. } = &self.steps[position].draft
                && let Ok(found) = selection.binary_search_by_key(command, |(selected, _)| *selected)
            {
                conditions.push(self.condition(&selection[found].1, &chosen.clone())?);
            } else {
                conditions.push(FALSE);
            }
        }
        Ok(conditions)
    }

    /// Translates a condition of the property, unless it may have no value.
    fn condition(&mut self, condition: &Expression, chosen: &[Expression]) -> Result<Expression, Declined> {
        if *condition != TRUE && !self.has_value(condition) {
            return Err(Declined::unsupported(
                "a condition or an observation of the property may cause a runtime error",
            ));
        }
        let translated = truth(self.encoder.translate(condition, chosen)?);
        Ok(self.encoder.named("holds", translated)?)
    }

    fn has_value(&self, condition: &Expression) -> bool {
        let intervals = condition.substituted(&mut |atom| {
            Expr::Atom(match atom {
                Reference::Variable(id) if id.index() < self.system.slots.len() => {
                    self.encoder.bounds(&self.system.slots[*id])
                }
                Reference::Defined(id) | Reference::Truth(id) => self.system.definitions[*id].bounds,
                _ => ANY,
            })
        });
        intervals.bounds(&|bounds| bounds).is_some()
            || self.encoder.definitions.structure.is_unbounded() && condition.is_total()
    }
}

/// The commands and the goal that a program encodes.
struct Origin<'a, V> {
    translation: Box<dyn Translation<V> + 'a>,
    property: Option<PropertyId>,
    goal: Goal,
    decoding: Decoding,
}

impl<V> Decoder<V> for Origin<'_, V> {
    fn confirm(&self, structure: &Structure, run: &Replayed, budget: &Budget) -> Confirmed<V> {
        let property = self.property.ok_or_else(|| Bug::new("the program checks nothing"))?;
        let mut path = self.decoding.path(structure, run);
        if let (Goal::Runs(claim, assumptions), End::Open | End::Stops) = (&self.goal, path.end) {
            let system = Interpreter::new(self.translation.commands().clone(), budget)?;
            path = match evident(&system, claim, assumptions, path) {
                Ok(path) => path,
                Err(declined) => return declined.finding(),
            };
        }
        self.translation.confirm(property, &path, budget)
    }

    fn review(&self, finding: &mut Finding<V>, budget: &Budget) {
        if let Some(property) = self.property {
            self.translation.review(property, finding, &mut |_, _| None, budget);
        }
    }
}

/// Cuts or extends a finite path that the automaton accepts, so that the definition of the claim shows the violation.
///
/// The automaton lags one step behind. But it can also see that parts of a formula contradict each other, and then only a
/// whole run is evidence.
fn evident(
    system: &Interpreter,
    claim: &Claim,
    assumptions: &Assumptions,
    path: Path,
) -> Result<Path, Declined> {
    let pack = |(values, step): (Vec<i64>, _)| {
        system
            .pack_values(&values)
            .map(|state| (state, step))
            .ok_or_else(|| Bug::new("a value is out of range"))
    };
    let mut run = Fired { positions: path.positions.into_iter().map(pack).try_collect()?, end: path.end };
    if let Some(prefix) = Evaluator::new(system, claim, assumptions).bad_prefix(&run)? {
        return Ok(super::path(system, prefix));
    }

    let Some((last, _)) = run.positions.pop() else { unreachable!("a path has a state") };
    let limits = Limits { max_states: MAX_CONTINUED_STATES, ..Limits::new(&system.budget) };
    let Some(rest) = Decider::new(system, &limits).continuation(&last, assumptions) else {
        return Err(Unknown::new(
            Reason::Inconclusive,
            "a violation was found, but no fair run that continues it",
        )
        .into());
    };
    run.end = if let End::Loop(begin) = rest.end { End::Loop(run.positions.len() + begin) } else { rest.end };
    run.positions.extend(rest.positions);
    Ok(super::path(system, run))
}
