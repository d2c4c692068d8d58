//! Extends a counterexample of a slice to the whole model, and rechecks it there.

use std::ops::Range;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{
    Bug, Change, CheckResult, End, Failure, Halt, PropertyId, Run, Scope, Selection, Semantics, Trace, Truth,
};
use paramcheck_rewriting_protocol::instance::{Instance, InteractionId};
use paramcheck_rewriting_protocol::model::Type;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Origin, Step};
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::safety::Counterexample;
use paramcheck_rewriting_unfolding::term::{WITH, parse_term, print_term};
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::{Sliced, WITHOUT_STATISTICS};
use crate::model::RewritingModel;
use crate::model::words::listed;
use crate::semantics::{Concrete, Reference};

/// The maximum number of times that a cycle is repeated until the omitted variables recur too.
const MAX_REPETITIONS: usize = 1_000;

/// A step in terms that a model and its slice share.
#[derive(PartialEq, Eq)]
enum Choice {
    /// The position of an action in the text, and its arguments.
    Action(Span, Vec<String>),
    /// An interaction, and the positions of its transitions.
    Interaction(InteractionId, Vec<Span>),
}

impl Choice {
    fn of(instance: &Instance<'_>, step: &Step) -> Choice {
        let protocol = instance.protocol;
        match step.origin {
            Origin::Action(id) => {
                let action = &protocol.actions[id];
                let pairs = action.parameters.iter().zip(&step.arguments);
                let arguments = pairs.map(|(parameter, value)| instance.value_name(&parameter.ty, *value));
                Choice::Action(action.span, arguments.collect())
            }
            Origin::Interaction(id) => {
                let spans = step.moves.iter().map(|(_, taken)| protocol.port_transitions[*taken].span);
                Choice::Interaction(id, spans.collect())
            }
        }
    }
}

/// The outcome of following a trace in one instance of the whole model.
enum Followed {
    /// The result for the whole model.
    Violated(Box<CheckResult>),
    /// A step is missing, perhaps because a bound has cut it.
    Cut,
    /// The run is no counterexample, for this reason.
    Rejected(String),
}

/// Turns the slice's result for the property `id` into one for the whole model.
///
/// # Errors
/// The whole model does not have its counterexample, or its cycle only with bounds that are too large.
pub(super) fn extend(model: &Sliced, id: PropertyId, result: &CheckResult) -> Result<CheckResult, Failure> {
    let Some(trace) = result.trace() else { return Ok(result.clone()) };

    // A counterexample must not be lost once it is found.
    let budget = &Budget::unlimited();
    let term = trace.instance.clone().ok_or_else(|| Bug::new("a trace names no instance"))?;
    let sliced = &model.slice.protocol.architecture;
    let tree = parse_term(sliced, &term).map_err(|_| Bug::new("a trace names no instance of the slice"))?;
    let slice = model.slice.restricted(&Selection::Tree(term), None, budget)?;
    let choices = slice.with_instance(budget, |instance| choices(&slice, instance, trace, budget))?;

    let system = &model.whole.protocol.architecture;
    let components = corresponding_term(sliced, &tree, system);
    let mut bounds = first_bounds(sliced, &tree, system);
    loop {
        let mut term = components.clone();
        if !bounds.is_empty() {
            term = term + WITH + &system.bounds_text(&bounds);
        }
        let whole = model.whole.restricted(&Selection::Tree(term), None, budget)?;
        let attempt = |instance: &Instance<'_>| follow(&whole, instance, id, trace, &choices, budget);
        match whole.with_instance(budget, attempt)? {
            Followed::Violated(found) => {
                let CheckResult { status, scope, .. } = *found;
                let mut extended = CheckResult { status, ..result.clone() };
                if !model.has_same_steps() {
                    let Scope { extent, bounds, symbolic, .. } = scope;
                    extended.scope = Scope { extent, bounds, symbolic, ..extended.scope };
                }
                return Ok(extended);
            }
            Followed::Rejected(reason) => return Err(no_counterexample(reason)),
            Followed::Cut if let Some(larger) = raised(model, &bounds) => bounds = larger,
            Followed::Cut if matches!(whole.get(id)?.1, Goal::Safety(_)) && !model.has_same_steps() => {
                return Ok(abridged(model, result, trace));
            }
            Followed::Cut => return Err(no_counterexample("its numbers are too large")),
        }
    }
}

/// Returns the slice's result with its own `trace`. Statistics disable no step, so the model has that run too.
fn abridged(model: &Sliced, result: &CheckResult, trace: &Trace) -> CheckResult {
    let protocol = &model.whole.protocol;
    let declared = protocol.variables.indices().filter(|id| !protocol.is_auxiliary(*id));
    let names = declared.map(|id| &protocol.variables[id].name).filter(|name| model.omitted.occur_in(name));
    let names = names.unique().map(|name| format!("`{name}`")).collect_vec();
    let verb = if names.len() == 1 { "affects" } else { "affect" };
    let names = listed(&names);

    let instance = trace.instance.clone().map(|term| term + WITHOUT_STATISTICS);
    let mut abridged = CheckResult { status: Trace { instance, ..trace.clone() }.into(), ..result.clone() };
    abridged
        .remarks
        .push(format!("the trace omits {names}, which {verb} neither the steps nor this property, since the numbers are too large"));
    abridged
}

fn no_counterexample(reason: impl Into<String>) -> Failure {
    Failure::unsupported(reason.into(), "remove the variables that nothing reads")
}

/// Translates a `tree` of the slice to a term of the whole model, without bounds. Generated predicates may have other names.
fn corresponding_term(slice: &System, tree: &RewritingTree, whole: &System) -> String {
    let mut tree = slice.strip_bounds(tree).into_owned();
    let slice = &*slice.without_bounds();

    // With unbounded types, a recursive root gets an outer rule, which creates their values.
    let whole = &*whole.without_bounds();
    let reachable =
        |system: &System| system.predicates.iter().filter(|predicate| predicate.is_reachable).count();
    let outer = &whole.predicates[whole.root];
    let inner = if reachable(whole) > reachable(slice) {
        whole.rules[outer.rules[0]].predicate_atoms().next()
    } else {
        None
    };

    let mut open = vec![(0, inner.map_or(whole.root, |atom| atom.predicate))];
    while let Some((position, predicate)) = open.pop() {
        let node = &mut tree.nodes[position];
        let alternatives = &slice.predicates[slice.rules[node.rule].head].rules;
        let number = alternatives.iter().take_while(|rule| **rule != node.rule).count();
        node.rule = whole.predicates[predicate].rules[number];

        let predicates = whole.rules[node.rule].predicate_atoms().map(|atom| atom.predicate);
        open.extend(node.children.iter().copied().zip_eq(predicates));
    }

    let term = print_term(whole, &tree);
    if inner.is_some() { format!("{}({term})", outer.name) } else { term }
}

/// Returns the bounds of `tree`, or the default for a type that the slice lacks. They include all initial values.
fn first_bounds(slice: &System, tree: &RewritingTree, whole: &System) -> Vec<usize> {
    let population = Population::Size(slice.strip_bounds(tree).size());
    let names = slice.bounded.iter().map(|bounded| &slice.types[bounded.ty].name);
    let given: FxHashMap<_, _> = names.zip_eq(slice.bounds(tree)).collect();

    let mut bounds = whole.default_bounds(population);
    let starts = whole.start_bounds(population);
    for (bound, &bounded, start) in itertools::izip!(&mut bounds, &whole.bounded, starts) {
        if let Some(&given) = given.get(&whole.types[bounded.ty].name) {
            let (least, greatest) = whole.possible_bounds(bounded).into_inner();
            *bound = given.max(start).clamp(least, greatest);
        }
    }
    bounds
}

/// Doubles the bounds of the types that the omitted variables use. Returns `None` if none of them can grow.
fn raised(model: &Sliced, bounds: &[usize]) -> Option<Vec<usize>> {
    let protocol = &model.whole.protocol;
    let omitted = protocol.variables.iter().filter(|variable| model.omitted.occur_in(&variable.name));
    let types = omitted.flat_map(|variable| variable.indices.iter().chain([&variable.ty]));
    let used = types.filter_map(Type::component).collect_vec();

    let mut raised = bounds.to_vec();
    for (bound, bounded) in raised.iter_mut().zip_eq(&protocol.architecture.bounded) {
        if used.contains(&bounded.ty) {
            *bound = (2 * *bound + 1).min(bounded.max_bound);
        }
    }
    (raised != bounds).then_some(raised)
}

fn choices(
    slice: &RewritingModel,
    instance: &Instance<'_>,
    trace: &Trace,
    budget: &Budget,
) -> Result<Vec<Choice>, Failure> {
    let mut reference = Reference::new(slice, Interpreter::new(instance, budget));
    let run = paramcheck_driver::replay(&mut reference, trace, budget)
        .map_err(|_| Bug::new("a counterexample is not a run of the slice"))?;
    Ok(run.steps.iter().map(|step| Choice::of(instance, step)).collect())
}

/// Follows a trace of the slice in an instance of the `whole` model, and records that run.
fn follow(
    whole: &RewritingModel,
    instance: &Instance<'_>,
    id: PropertyId,
    trace: &Trace,
    choices: &[Choice],
    budget: &Budget,
) -> Result<Followed, Failure> {
    let mut reference = Reference::new(whole, Interpreter::new(instance, budget));
    let run = match Follower::new(&mut reference, instance, trace, choices).run() {
        Err(Halt::Rejected(_) | Halt::Stopped(Stop::Work)) => return Ok(Followed::Cut),
        run => run?,
    };
    match reference.judge(id, &run, budget)? {
        Truth::Violated => {}
        Truth::NotViolated(reason) => return Ok(Followed::Rejected(reason)),
        Truth::Undecided(_) => return Ok(Followed::Cut),
    }

    let found = Counterexample { initial: run.initial.values, steps: run.steps };
    Ok(Followed::Violated(Box::new(match whole.get(id)? {
        (property, Goal::Safety(violation)) => reference.violated(property, violation, found)?,
        (property, Goal::Temporal(_)) => {
            let scope = reference.scope(property, &found.initial);
            let recorded = reference.record(property, found, run.end)?;
            let trace = Trace { witnesses: trace.witnesses.clone(), ..recorded };
            CheckResult::new(property.clone(), scope, trace.into())
        }
    })))
}

/// Takes the steps of a trace of the slice in the whole model.
struct Follower<'f, 'a> {
    reference: &'f mut Reference<'a>,
    instance: &'f Instance<'a>,
    trace: &'f Trace,
    choices: &'f [Choice],
    /// For each variable of the whole model, its position in the trace.
    in_trace: Vec<Option<usize>>,
    /// For each variable of the trace, its position in the whole model.
    in_whole: Vec<usize>,
}

impl<'f, 'a> Follower<'f, 'a> {
    fn new(
        reference: &'f mut Reference<'a>,
        instance: &'f Instance<'a>,
        trace: &'f Trace,
        choices: &'f [Choice],
    ) -> Self {
        let positions: FxHashMap<_, _> = trace.variables.iter().map(ToString::to_string).zip(0..).collect();
        let variables = reference.header().variables;
        let in_trace =
            variables.iter().map(|variable| positions.get(&variable.to_string()).copied()).collect_vec();
        let shared = in_trace.iter().positions(Option::is_some);
        let in_whole = shared.sorted_by_key(|variable| in_trace[*variable]).collect_vec();
        assert_eq!(in_whole.len(), trace.variables.len(), "a slice only omits variables");
        Follower { reference, instance, trace, choices, in_trace, in_whole }
    }

    /// Returns the run. Its cycle may consist of several rounds of the trace's, and is left open if they are too many.
    fn run(&mut self) -> Result<Run<Concrete, Step>, Halt> {
        let given =
            self.in_trace.iter().map(|position| Some(&self.trace.initial[(*position)?])).collect_vec();
        let initial = self.reference.first_initial(&given)?;
        let mut run = Run { initial: initial.clone(), steps: Vec::new(), end: self.trace.end.clone() };

        let length = self.choices.len();
        let End::Loop { from } = run.end else {
            self.take(initial, 0..length, &mut run.steps)?;
            return Ok(run);
        };

        let mut start = self.take(initial, 0..from, &mut run.steps)?;
        let mut rounds = FxHashMap::default();
        for _ in 0..MAX_REPETITIONS {
            rounds.insert(start.clone(), run.steps.len());
            start = self.take(start, from..length, &mut run.steps)?;
            if let Some(&from) = rounds.get(&start) {
                return Ok(Run { end: End::Loop { from }, ..run });
            }
        }
        Ok(run)
    }

    /// Takes the steps at these `positions` of the trace, appends them to `taken`, and returns the last state.
    fn take(
        &mut self,
        mut state: Concrete,
        positions: Range<usize>,
        taken: &mut Vec<Step>,
    ) -> Result<Concrete, Halt> {
        for position in positions {
            let step = self.step(&state, position)?;
            state = self.reference.apply(&state, &step)?;
            taken.push(step);
        }
        Ok(state)
    }

    /// Returns the step from `state` that has the choice and the effect of the one at `position`.
    fn step(&mut self, state: &Concrete, position: usize) -> Result<Step, Halt> {
        let mut wanted = self.trace.steps[position].clone();
        for Change { variable, .. } in &mut wanted.changes {
            *variable = self.in_whole[*variable];
        }
        wanted.changes.sort_by_key(|change| change.variable);

        for step in self.reference.matching(state, &wanted)? {
            if step.target.is_err() || Choice::of(self.instance, &step) != self.choices[position] {
                continue;
            }
            let target = self.reference.apply(state, &step)?;
            let mut changes = self.reference.changes(state, &target);
            changes.retain(|change| self.in_trace[change.variable].is_some());
            if changes == wanted.changes {
                return Ok(step);
            }
        }
        Err(Halt::Rejected(format!("`{}` is not enabled", wanted.event.label)))
    }
}
