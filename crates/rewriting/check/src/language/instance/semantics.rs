//! The reference semantics of an instance: the token game of its Petri net, independent of the explorer's
//! packed states.
//!
//! A quantified interaction can have exponentially many steps, so its steps are counted, numbered and matched
//! without being enumerated.

use std::ops::Range;

use itertools::Itertools;
use paramcheck_interface::{
    Change, Enabled, End, Event, Form, Halt, Participant, PropertyId, Run, Semantics, Start, Step, Trace,
    Truth, Value, Variable,
};
use paramcheck_rewriting_engine::nets::system::fair::{
    Lasso, Rejection, {self},
};
use paramcheck_rewriting_engine::nets::system::trace::Trace as FiringSequence;
use paramcheck_rewriting_instance::marking::{ErrorCheck, Marking, evaluate};
use paramcheck_rewriting_instance::net::{ComponentId, Move, NetTransition};
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_model::component::{ComponentType, StateId};
use paramcheck_rewriting_model::live::{Liveness, Places};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use rustc_hash::FxHashMap;

use super::rules::WrittenRules;
use super::{Instance, Recorder};
use crate::language::loaded::{Core, Goal};
use crate::language::{INFO, pictures};
use crate::verdict::instance::{InstanceRun, judge};
use crate::verdict::live::granted;

/// The maximum number of states that are explored to check a counterexample to a `possible` property.
const MAX_JUDGED_STATES: usize = 2_000_000;

/// The reference semantics of one instance.
pub(super) struct Reference<'a> {
    instance: Recorder<'a>,
    goals: &'a [Goal],
    /// The state in which simulation starts, if it is not the initial state.
    start: Option<&'a Marking>,
    rules: WrittenRules<'a>,
    /// A cache of the error conditions that have been prepared for evaluation on the net.
    checks: FxHashMap<PropertyId, ErrorCheck>,
    by_name: FxHashMap<&'a str, ComponentId>,
}

impl<'a> Reference<'a> {
    pub(super) fn new(core: &'a Core, instance: &'a Instance) -> Self {
        Reference {
            goals: &core.goals,
            start: instance.marking.as_ref(),
            rules: WrittenRules::new(&core.source.text),
            ..Reference::for_recording(instance.recorder(core))
        }
    }

    /// Creates the semantics without properties or source positions, which suffices to record a run.
    pub(super) fn for_recording(instance: Recorder<'a>) -> Self {
        let names =
            instance.net.components().enumerate().map(|(id, component)| (component.name.as_str(), id));
        let rules = WrittenRules::new("");
        let checks = FxHashMap::default();
        Reference { instance, goals: &[], start: None, rules, checks, by_name: names.collect() }
    }

    fn type_of(&self, component: ComponentId) -> &'a ComponentType {
        &self.instance.system.types[self.instance.net.components()[component].component_type]
    }

    fn value(&self, component: ComponentId, state: StateId) -> Value {
        Value::Text(self.type_of(component).states[state].name.clone())
    }

    fn goal(&self, property: PropertyId) -> Result<&'a Goal, Halt> {
        let missing = || Halt::Rejected(format!("the model has no property number {}", property.index()));
        self.goals.get(property.index()).ok_or_else(missing)
    }

    /// The name of a move's port. Empty for an internal transition.
    fn port(&self, taken: &Move) -> &'a str {
        let port = self.type_of(taken.component).transitions[taken.transition].port;
        port.map_or("", |port| &self.instance.system.ports[port])
    }

    /// The step's name, with the target state of each component whose port is nondeterministic.
    fn label(&self, step: &NetTransition) -> String {
        let Recorder { system, net, .. } = self.instance;
        let has_choice = |taken: &&Move| {
            let transitions = &self.type_of(taken.component).transitions;
            let port = transitions[taken.transition].port;
            port.is_some()
                && transitions
                    .iter()
                    .any(|other| (other.port, other.from) == (port, taken.from) && other.to != taken.to)
        };
        let target = |taken: &Move| {
            format!("{} to {}", net.components()[taken.component].name, self.value(taken.component, taken.to))
        };
        match (net.step_name(system, step), step.moves.iter().filter(has_choice).map(target).join(", ")) {
            (name, targets) if targets.is_empty() => name,
            (name, targets) => format!("{name} [{targets}]"),
        }
    }

    /// The moves that the participants of `wanted` make from `state`, or `None` if a participant has no such
    /// transition.
    fn moves(&self, state: &Marking, wanted: &Step) -> Option<Vec<Move>> {
        let changes: FxHashMap<_, _> =
            wanted.changes.iter().map(|change| (change.variable, &change.value)).collect();
        let of_participant = |participant: &Participant| {
            let component = *self.by_name.get(participant.agent.as_str())?;
            let component_type = self.type_of(component);
            let from = state[component];
            let to = match changes.get(&component.index()) {
                None => from,
                Some(Value::Text(name)) => component_type.state_named(name)?,
                Some(_) => return None,
            };
            let fitting = component_type
                .transitions
                .enumerate()
                .filter(|(_, known)| (known.from, known.to) == (from, to));
            let mut moves = fitting.map(|(transition, _)| Move { component, transition, from, to });
            moves.find(|taken| self.port(taken) == participant.action)
        };
        wanted.event.participants.iter().map(of_participant).collect()
    }

    /// Whether a state violates a safety property, or `None` if that is too expensive to decide.
    fn is_error(&mut self, property: PropertyId, state: &Marking) -> Result<Option<bool>, Halt> {
        let Recorder { system, net, .. } = self.instance;
        Ok(match self.goal(property)? {
            Goal::Error(error) => {
                let prepare = || ErrorCheck::new(system, net, &error.formula);
                self.checks.entry(property).or_insert_with(prepare).holds(net, state)
            }
            Goal::Marking(target) => Some(target.marking == *state),
            Goal::Liveness(_) | Goal::Ltl(_) => Some(false),
        })
    }

    fn judge_safety(
        &mut self,
        property: PropertyId,
        states: &[Marking],
        budget: &Budget,
    ) -> Result<Truth, Halt> {
        let Recorder { system, net, .. } = self.instance;
        let mut truth = Truth::NotViolated("no state of the run satisfies the error condition".to_owned());
        for (distance, state) in states.iter().rev().enumerate() {
            let is_error = match self.goal(property)? {
                // Evaluate the last state directly from the definition, independently of the explorer's code.
                Goal::Error(error) if distance == 0 => evaluate(system, net, &error.formula, state),
                _ => self.is_error(property, state)?,
            };
            match is_error {
                Some(true) => return Ok(Truth::Violated),
                Some(false) => budget.check()?,
                None => {
                    truth = Truth::Undecided("the error condition is too expensive to evaluate".to_owned())
                }
            }
        }
        Ok(truth)
    }

    /// Computes the states of a run. The result names no starving component.
    fn lasso(&mut self, run: &Run<Marking, NetTransition>, budget: &Budget) -> Result<Lasso, Halt> {
        let mut state = run.initial.clone();
        let mut markings = vec![state.clone()];
        for step in &run.steps {
            budget.check()?;
            state = self.apply(&state, step)?;
            markings.push(state.clone());
        }
        let trace = FiringSequence { steps: run.steps.clone(), markings };
        let loop_from = if let End::Loop { from } = run.end { Some(from) } else { None };
        Ok(Lasso { trace, loop_from, component: None, waits_from: 0 })
    }

    /// Checks a run against a liveness property. A trace does not record when a component starts to starve,
    /// so each component is tried from the earliest possible position. If `lasso` names a component, only that one is
    /// tried.
    fn judge_liveness(&self, live: &Liveness, mut lasso: Lasso, budget: &Budget) -> Result<Truth, Halt> {
        let Recorder { system, net, settings, .. } = self.instance;
        let fairness = granted(settings.fairness, &system.fairness);
        let mut components = match live {
            Liveness::Response { .. } | Liveness::ResponseBySome { .. } | Liveness::PossibleEach(_) => {
                net.components().indices().map(Some).collect()
            }
            _ => vec![None],
        };
        if lasso.component.is_some() {
            components.retain(|component| *component == lasso.component);
        }
        let mut truth =
            Truth::NotViolated("the goal is reached whenever the property requires it".to_owned());
        for component in components {
            budget.check()?;
            let Some(waits_from) = self.waits_from(live, &lasso, component) else { continue };
            (lasso.component, lasso.waits_from) = (component, waits_from);
            match fair::check(system, net, live, &fairness, &lasso, MAX_JUDGED_STATES, budget) {
                Ok(()) => return Ok(Truth::Violated),
                Err(Rejection::Stopped(stop)) => return Err(stop.into()),
                Err(rejection) if rejection.is_undecided() => truth = Truth::Undecided(rejection.to_string()),
                Err(Rejection::Component | Rejection::Served(_)) => {}
                Err(_) if matches!(truth, Truth::Undecided(_)) => {}
                Err(rejection) => truth = Truth::NotViolated(rejection.to_string()),
            }
        }
        Ok(truth)
    }

    /// The first position from which `component` waits for the goal until the end of the run. Without a
    /// component, the goal applies to the whole instance.
    fn waits_from(&self, live: &Liveness, lasso: &Lasso, component: Option<ComponentId>) -> Option<usize> {
        let components = self.instance.net.components();
        let states = &lasso.trace.markings;
        let is_in = |component: Option<ComponentId>, state: &Marking, places: &Places| {
            let is_there = |id: ComponentId| places.contains(&(components[id].component_type, state[id]));
            component.map_or_else(|| components.indices().any(is_there), is_there)
        };
        let after_last =
            |who, goal| states.iter().rposition(|state| is_in(who, state, goal)).map_or(0, |last| last + 1);
        match live {
            Liveness::Terminates | Liveness::Eventually(_) => Some(0),
            Liveness::PossibleSome(_) | Liveness::PossibleEach(_) => Some(lasso.trace.steps.len()),
            Liveness::Recurs(goal) => (after_last(None, goal)..states.len()).next(),
            Liveness::Response { from, to } => {
                (after_last(component, to)..states.len()).find(|&at| is_in(component, &states[at], from))
            }
            Liveness::ResponseBySome { from, to } => {
                (after_last(None, to)..states.len()).find(|&at| is_in(component, &states[at], from))
            }
        }
    }
}

impl Semantics for Reference<'_> {
    type State = Marking;
    type Step = NetTransition;

    fn header(&self) -> Trace {
        let Recorder { system, settings, tree, net } = self.instance;
        let colors = system.types.indices().map(|id| pictures::colors(system, id)).collect_vec();
        let variables = net.components().enumerate().map(|(id, component)| Variable {
            agent: component.name.clone(),
            key: Some(pictures::component_key(id)),
            colors: colors[component.component_type.index()].clone(),
            ..Variable::default()
        });
        let instance = Some(print_term(system, tree));
        Trace { instance, ..Trace::new(INFO.name, settings.clone(), variables.collect()) }
    }

    fn values(&self, state: &Marking) -> Vec<Value> {
        state.enumerate().map(|(component, &local)| self.value(component, local)).collect()
    }

    fn changes(&self, from: &Marking, to: &Marking) -> Vec<Change> {
        let changed = to.enumerate().filter(|&(component, &local)| from[component] != local);
        changed.map(|(id, &local)| Change { variable: id.index(), value: self.value(id, local) }).collect()
    }

    fn event(&self, _: &Marking, step: &NetTransition) -> Event {
        let Recorder { system, net, .. } = self.instance;
        let participants = step.moves.iter().map(|taken| Participant {
            agent: net.components()[taken.component].name.clone(),
            action: self.port(taken).to_owned(),
        });
        let form = match step.split(system) {
            _ if step.interaction.is_none() => Form::Local,
            ([_], [_, ..]) => Form::Broadcast,
            _ => Form::Rendezvous,
        };
        let span = match step.interaction {
            Some(id) => self.rules.span(&system.rules[step.rule], id),
            None => step.moves.first().and_then(|taken| {
                let ComponentType { name, states, .. } = self.type_of(taken.component);
                self.rules.internal_span(name, &states[taken.from].name, &states[taken.to].name)
            }),
        };
        let label = self.label(step);
        let participants = participants.collect();
        let mut event = Event { label, participants, form, span, ..Event::default() };
        pictures::highlight(system, net, step, &mut event);
        event
    }

    fn locations(&self, state: &Marking) -> Vec<String> {
        pictures::locations(self.instance.system, self.instance.net, state)
    }

    fn initial(&mut self, chosen: &[Option<Value>]) -> Result<Start<Marking>, Halt> {
        let is_chosen = |start: &&Marking| {
            let mut values = self.values(start).into_iter().zip(chosen);
            values.all(|(value, chosen)| chosen.as_ref().is_none_or(|chosen| *chosen == value))
        };
        Ok(Start::State(self.start.filter(is_chosen).cloned().unwrap_or_else(|| self.instance.net.initial())))
    }

    fn enabled(&mut self, state: &Marking, range: Range<u64>) -> Result<Enabled<NetTransition>, Halt> {
        let net = self.instance.net;
        let count = self.instance.net.step_count(state);
        let position = |number: u64| usize::try_from(number).map_or(count, |number| number.min(count));
        let steps = match (position(range.start), position(range.end)) {
            (0, end) => net.steps(state).take(end).map(|step| step.into_owned()).collect(),
            (start, end) => (start..end).filter_map(|number| net.step(state, number)).collect(),
        };
        Ok(Enabled { count: count as u64, steps })
    }

    fn apply(&mut self, state: &Marking, step: &NetTransition) -> Result<Marking, Halt> {
        if step.moves.iter().any(|taken| state.get(taken.component) != Some(&taken.from)) {
            return Err(Halt::Rejected(format!("`{}` is not enabled", self.label(step))));
        }
        Ok(step.after(state))
    }

    fn matching(&mut self, state: &Marking, wanted: &Step) -> Result<Vec<NetTransition>, Halt> {
        let net = self.instance.net;
        let moves = self.moves(state, wanted).unwrap_or_default();
        let Some(first) = moves.first() else { return Ok(Vec::new()) };
        let listed = net.transitions_of(first.component).iter().map(|&id| &net.transitions()[id]);
        let quantified = net
            .quantified_interactions()
            .iter()
            .filter(|quantified_interaction| quantified_interaction.has_choice(&moves));
        let quantified = quantified.map(|quantified_interaction| NetTransition {
            node: quantified_interaction.node,
            rule: quantified_interaction.rule,
            interaction: Some(quantified_interaction.interaction),
            moves: moves.clone(),
        });
        Ok(listed.filter(|transition| transition.moves == moves).cloned().chain(quantified).collect())
    }

    fn is_terminated(&self, state: &Marking) -> bool {
        self.instance.is_final(state)
    }

    fn has_fault(&mut self, _: &Marking, _: &str) -> Result<bool, Halt> {
        Ok(false)
    }

    fn violates(&mut self, property: PropertyId, state: &Marking) -> Result<bool, Halt> {
        Ok(self.is_error(property, state)? == Some(true))
    }

    fn has_witnesses(
        &mut self,
        property: PropertyId,
        run: &Run<Marking, NetTransition>,
        witnesses: &[String],
        budget: &Budget,
    ) -> Result<bool, Halt> {
        let Recorder { system, net, .. } = self.instance;
        let lasso = self.lasso(run, budget)?;
        match (self.goal(property)?, witnesses) {
            (Goal::Error(error), _) => {
                let last = lasso.trace.markings.last();
                let found = last.and_then(|last| pictures::witnesses(system, net, &error.formula, last));
                Ok(found.is_some_and(|found| self.instance.names(found) == witnesses))
            }
            (Goal::Liveness(live), [name]) => {
                let Some(&component) = self.by_name.get(name.as_str()) else { return Ok(false) };
                let lasso = Lasso { component: Some(component), ..lasso };
                Ok(self.judge_liveness(&live.form, lasso, budget)? == Truth::Violated)
            }
            (Goal::Liveness(_) | Goal::Marking(_) | Goal::Ltl(_), _) => Ok(false),
        }
    }

    fn judge(
        &mut self,
        property: PropertyId,
        run: &Run<Marking, NetTransition>,
        budget: &Budget,
    ) -> Result<Truth, Halt> {
        let Recorder { system, net, settings, .. } = self.instance;
        if run.initial != net.initial() {
            return Ok(Truth::NotViolated("the run does not start in the initial state".to_owned()));
        }
        let lasso = self.lasso(run, budget)?;
        match self.goal(property)? {
            Goal::Error(_) | Goal::Marking(_) => self.judge_safety(property, &lasso.trace.markings, budget),
            Goal::Liveness(live) => self.judge_liveness(&live.form, lasso, budget),
            Goal::Ltl(ltl) => {
                let run = InstanceRun { trace: lasso.trace, loop_start: lasso.loop_from, ends_early: false };
                Ok(judge(system, net, ltl, &run, settings.fairness, budget))
            }
        }
    }
}
