//! The reference semantics of an instance, for replay and simulation, and the traces of counterexamples.
//!
//! The variables of a trace are the [entries](Entry) of the instance.

mod calls;
mod condition;
mod data;
mod invariants;
mod logs;
pub(crate) mod termination;
pub(crate) mod unfair;
pub(crate) mod validation;
pub(crate) mod variables;
pub(crate) mod waits;
pub(crate) mod witnesses;

use std::cell::OnceCell;
use std::hash::{Hash, Hasher};
use std::ops::Range;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_checker::concrete::{fault_position, relevant_scope};
use paramcheck_interface::{
    Bound, Bug, Call, Candidates, Change, CheckResult, Decided, Detail, Enabled, End, Event, FalseConjunct,
    Form, Gaps, Halt, Log, Participant, Property, PropertyId, Run, Scope, Semantics, Start, Stuck, Trace,
    Truth, Usage, Value, Wanted, Witness,
};
use paramcheck_rewriting_protocol::clocks::Abstraction;
use paramcheck_rewriting_protocol::goal;
use paramcheck_rewriting_protocol::instance::{Instance, InteractionId, SlotId, State};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_protocol::semantics;
use paramcheck_rewriting_protocol::semantics::{Entry, Fault, Interpreter, Origin, Selection, Step, UNSET};
use paramcheck_rewriting_rules::rule;
use paramcheck_rewriting_rules::rule::Rule;
use paramcheck_rewriting_search::bounds::is_doubtful;
use paramcheck_rewriting_search::numbers::realize;
use paramcheck_rewriting_search::safety::{Counterexample, Violation, violates};
use paramcheck_rewriting_search::stuck::{Prospects, StuckTest};
use paramcheck_rewriting_search::subject::obligations;
use paramcheck_rewriting_search::temporal::{Lasso, judge};
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;

use self::condition::Condition;
use self::logs::LogIndex;
use self::validation::confirm;
use self::variables::Variables;
use self::waits::Explainer;
use crate::model::instance::{WrittenRules, scope};
use crate::model::{RewritingModel, imported};
use crate::pictures::{self, Pointer};

/// The maximum number of initial values that are offered for one variable.
const MAX_OFFERED: usize = 1_000;

/// A state. It is compared up to a renaming of opaque and ordered values, and without the variables and the times that no
/// step observes, so that a cycle can close. [`judge`] also compares those that the property observes.
#[derive(Clone, Debug)]
pub(crate) struct Concrete {
    pub(crate) values: State,
    canonical: State,
}

impl PartialEq for Concrete {
    fn eq(&self, other: &Self) -> bool {
        self.canonical == other.canonical
    }
}

impl Eq for Concrete {}

impl Hash for Concrete {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.canonical.hash(hasher);
    }
}

/// The reference semantics of one instance.
pub(crate) struct Reference<'a> {
    model: &'a RewritingModel,
    instance: &'a Instance<'a>,
    interpreter: Interpreter<'a>,
    entries: Vec<Entry>,
    /// Facts about the entries, which only a trace needs.
    variables: OnceCell<Variables>,
    /// The tables for the log that is being checked.
    log: LogIndex,
    abstraction: Abstraction,
    /// The source positions of the interactions. They are used if the transitions have no guards or assignments.
    rules: Option<WrittenRules>,
    /// The reason why the last counterexample was not replayed on the text.
    incomplete_replay: Option<Detail>,
    /// The last condition that the user has typed, and its meaning.
    condition: Option<(String, Condition)>,
}

impl<'a> Reference<'a> {
    pub(crate) fn new(model: &'a RewritingModel, interpreter: Interpreter<'a>) -> Self {
        Reference {
            model,
            instance: interpreter.instance,
            entries: interpreter.instance.entries(),
            variables: OnceCell::new(),
            log: LogIndex::default(),
            abstraction: Abstraction {
                clocks: model.protocol.clocks(Vec::new()),
                unobserved: model.protocol.unobserved([]),
            },
            interpreter: interpreter.with_numbers(),
            rules: None,
            incomplete_replay: None,
            condition: None,
        }
    }

    /// Makes every event carry its source position. This may parse the text again.
    pub(crate) fn with_positions(self) -> Self {
        let rules = self.model.trivial.is_some().then(|| WrittenRules::new(&self.model.core.source.text));
        Reference { rules, ..self }
    }

    /// The scope of a counterexample to `property` in this instance. `state` is any of its states.
    pub(crate) fn scope(&self, property: &Property, state: &State) -> Scope {
        let core = &self.model.core;
        let scope = scope(&core.system, self.instance.net.tree(), &core.settings);
        relevant_scope(
            Scope { symbolic: self.model.chosen_parameters(self.instance, state), ..scope },
            property,
        )
    }

    /// Names the components, or the values of quantified names, that make an error condition true.
    fn witnesses(&self, error: &Expr, state: &State) -> Result<Vec<Witness>, Stop> {
        let on_net = self
            .model
            .trivial
            .as_ref()
            .and_then(|expansion| expansion.error("", goal::SafetyGoal::Condition(error)));
        let Some(on_net) = on_net else { return self.interpreter.witnesses(error, state) };

        let system = self.model.shown_system();
        let net = unfold(system, &Expansion::lift(system, self.instance.net.tree()));
        let components = pictures::witnesses(system, &net, &on_net.formula, &self.instance.marking(state));
        Ok(components.into_iter().flatten().map(|component| Witness::agent(self.name(component))).collect())
    }

    fn explainer<'s>(&'s self, state: &'s State) -> Explainer<'s> {
        Explainer { interpreter: &self.interpreter, text: &self.model.core.source.text, state }
    }

    /// Whether `state` alone violates a property.
    fn is_error(&self, goal: &Goal, state: &State) -> Result<bool, Stop> {
        match goal {
            Goal::Safety(violation) => Ok(violates(&self.interpreter, violation, state)?
                && !is_doubtful(&self.interpreter, violation, state)?),
            Goal::Temporal(_) => Ok(false),
        }
    }

    /// The name of a step. Without variables, it ends with the target state of each participant that has a choice.
    fn label(&self, from: &State, step: &Step) -> String {
        let protocol = self.instance.protocol;
        let name = self.instance.step_name(from, step);
        let (Some(expansion), Ok(target)) = (&self.model.trivial, &step.target) else { return name };
        let mut choices = step.moves.iter().filter_map(|(participant, _)| {
            let slot = self.instance.state_slot(participant.component)?;
            let ty = &expansion.system.types[self.instance.type_of(participant.component)];
            let source = ty.state_named(protocol.symbol(from[slot]))?;
            let possible = ty
                .transitions
                .iter()
                .filter(|other| other.port == Some(participant.port) && other.from == source);
            let has_choice = !possible.map(|other| other.to).all_equal();
            has_choice
                .then(|| format!("{} to {}", self.name(participant.component), protocol.symbol(target[slot])))
        });
        let choices = choices.join(", ");
        if choices.is_empty() { name } else { format!("{name} [{choices}]") }
    }

    /// The rule that has an interaction, and the interaction's position in it.
    fn written(&self, id: InteractionId) -> (&'a Rule, rule::InteractionId) {
        let interaction = &self.instance.interactions[id];
        let rule = self.instance.net.tree().nodes[interaction.node].rule;
        (&self.model.core.system.rules[rule], interaction.written)
    }

    /// The source position of a step.
    fn span(&self, step: &Step) -> Option<Span> {
        let protocol = self.instance.protocol;
        match step.origin {
            Origin::Interaction(id) if self.model.trivial.is_some() => {
                let (rule, interaction) = self.written(id);
                self.rules.as_ref()?.span(rule, interaction)
            }
            Origin::Action(id) => Some(protocol.actions[id].span),
            Origin::Interaction(_) => {
                step.moves.first().map(|(_, transition)| protocol.port_transitions[*transition].span)
            }
        }
    }

    fn form(&self, step: &Step, participants: usize) -> Form {
        match step.origin {
            Origin::Action(id) if self.instance.protocol.actions[id].arrow.is_none() => Form::Action,
            Origin::Action(_) if participants <= 1 => Form::Local,
            Origin::Action(_) => Form::Rendezvous,
            Origin::Interaction(id) => {
                let (rule, interaction) = self.written(id);
                let written = &rule.interactions[interaction];
                let named = written.participants.len() + written.picked().count();
                if named == 1 && participants > 1 { Form::Broadcast } else { Form::Rendezvous }
            }
        }
    }

    pub(crate) fn concrete(&self, values: State) -> Concrete {
        Concrete { canonical: self.abstraction.key(&self.interpreter, &values), values }
    }

    pub(crate) fn steps(&self, state: &State) -> Result<Vec<Step>, Halt> {
        Ok(self.interpreter.steps(state, &self.interpreter.known(state))?)
    }

    pub(crate) fn name(&self, component: ComponentId) -> String {
        self.instance.net.components()[component].name.clone()
    }

    fn goal(&self, property: PropertyId) -> Result<&'a Goal, Halt> {
        self.model.get(property).map(|(_, goal)| goal).map_err(|bug| Halt::Rejected(bug.message))
    }

    /// Describes the fault of a step, as in ``Thread#1 wake -> idle: `next.locked`, but Thread#1.next is none``.
    fn describe(&self, state: &State, step: &Step, fault: &Fault) -> String {
        let place = excerpt(Rewriting, &self.model.core.source.text, fault.span);
        let call = self.span(step).and_then(|step| calls::leading_to(self.model, step, fault.span));
        let call = call.map(|call| format!(" in {call}")).unwrap_or_default();
        format!("{}: at `{place}`{call}, {}", self.instance.step_name(state, step), fault.problem)
    }

    /// The end of a counterexample whose last state is `last`.
    pub(crate) fn end(&self, last: &State) -> End {
        // The recheck has evaluated this state within the same limit. If time is up now, only the annotation is lost.
        match self.interpreter.first_step(last, &|_| true) {
            Ok(None) if self.interpreter.is_open(last) != Ok(false) => End::Open,
            Ok(None) if self.interpreter.is_terminated(last) => End::Terminated,
            Ok(None) => End::Deadlock,
            _ => End::Open,
        }
    }

    /// Evaluates a temporal property on a run. With a `witness`, only the obligations of that component count.
    fn judge_temporal(
        &self,
        temporal: &Temporal,
        run: &Run<Concrete, Step>,
        given: &[Witness],
    ) -> Result<Truth, Halt> {
        if let (Temporal::LocalDeadlock(local), []) = (temporal, given) {
            let last = run.steps.iter().rev().find_map(|step| step.target.as_ref().ok());
            let last = last.unwrap_or(&run.initial.values);
            return Ok(StuckTest::new(self.instance, local).judge(&self.interpreter, last, None)?);
        }

        let obligations = obligations(self.instance, temporal)
            .map_err(|invalid| Halt::Rejected(self.model.failure(invalid).to_string()))?
            .map_err(|reason| Halt::Rejected(reason.to_string()))?;
        let lasso = Lasso {
            run: Counterexample { initial: run.initial.values.clone(), steps: run.steps.clone() },
            loop_from: if let End::Loop { from } = run.end { Some(from) } else { None },
        };
        let assumption = self.model.subject().assumption();
        let mut truth = Truth::NotViolated("the property applies to no component".to_owned());
        let bound = witnesses::obligations_with(self.instance, temporal, given);
        for (position, obligation) in obligations.iter().enumerate() {
            let is_named = obligation.component.is_some_and(|id| given == [Witness::agent(self.name(id))]);
            if !given.is_empty() && !is_named && !bound.contains(&position) {
                continue;
            }
            match judge(&self.interpreter, &lasso, obligation, &assumption)? {
                Truth::Violated => return Ok(Truth::Violated),
                _ if matches!(truth, Truth::Undecided(_)) => {}
                other => truth = other,
            }
        }
        Ok(truth)
    }

    /// Converts a counterexample that has been rechecked to the result for `property`. That result is unknown if the
    /// protocol over-approximates numbers, and no numbers realize the run.
    pub(crate) fn violated(
        &mut self,
        property: &Property,
        violation: &Violation,
        mut run: Counterexample,
    ) -> Decided {
        if self.model.protocol.numbers.are_approximated() {
            match realize(&self.interpreter, violation, &run) {
                Some(exact) => run = exact,
                None => return Ok(imported::spurious(self.model, self.instance, property, &run)),
            }
        }
        let last = run.last().clone();
        if is_doubtful(&self.interpreter, violation, &last) == Ok(true) {
            return Err(Bug::new(format!("the counterexample to `{}` depends on the bounds", property.name)));
        }
        let mut remarks = imported::broken_invariants(self.model, &self.interpreter, &run);
        let mut end = self.end(&last);
        let mut witnesses = Vec::new();
        match violation {
            Violation::Fault => {
                if let Ok(Some(step @ Step { target: Err(fault), .. })) =
                    &self.interpreter.first_step(&last, &|step| step.target.is_err())
                {
                    end = End::Fault { message: self.describe(&last, step, fault) };
                    remarks.push(fault_position(&self.model.core.source, fault.span));
                }
            }
            Violation::Condition(error) => match self.interpreter.holds(error, &last) {
                Ok(Err(fault)) => {
                    remarks.push(format!("the property itself causes a runtime error: {}", fault.problem))
                }
                _ => witnesses.extend(self.witnesses(error, &last).into_iter().flatten()),
            },
        }

        let is_deadlock = |part: &Expr| matches!(part.kind, ExprKind::Deadlock);
        if end == End::Deadlock && violation.condition().is_some_and(|error| error.contains(&is_deadlock)) {
            let stuck = termination::not_final(self.instance, &last);
            remarks.extend(termination::suggestion(&self.interpreter, &last, &stuck));
        }

        let details = self.confirm(property, &run)?;
        let trace = self.record(property, run, end)?;
        Ok(CheckResult {
            remarks,
            details,
            ..CheckResult::new(
                property.clone(),
                self.scope(property, &last),
                Trace { witnesses, ..trace }.into(),
            )
        })
    }

    /// Replays a counterexample on the interpreter of the text, and returns the details for its result.
    pub(crate) fn confirm(&self, property: &Property, run: &Counterexample) -> Result<Vec<Detail>, Bug> {
        confirm(self.model, property, self.instance, &run.initial, &run.steps)
            .map(Vec::from_iter)
            .map_err(Bug::new)
    }

    /// Records a run. This takes linear time, so it has no limit: a counterexample must not be lost once it is found.
    pub(crate) fn record(
        &mut self,
        property: &Property,
        run: Counterexample,
        end: End,
    ) -> Result<Trace, Bug> {
        let run = Run { initial: self.concrete(run.initial), steps: run.steps, end };
        paramcheck_driver::record(self, &run, Some(property), &Budget::unlimited()).map_err(|halt| {
            Bug::new(format!("the counterexample to `{}` is not a run: {halt}", property.name))
        })
    }

    /// Returns the first initial state with the `given` values, which has an item for each variable of a trace.
    pub(crate) fn first_initial(&self, given: &[Option<&Value>]) -> Result<Concrete, Halt> {
        let mut partial = self.interpreter.partial();
        for (&entry, value) in self.entries.iter().zip_eq(given) {
            if let Some(value) = value {
                self.fill(&mut partial, entry, &self.slot_values(entry, value)?);
            }
        }
        let state = self.first_completion(&partial)?.ok_or_else(no_initial_state)?;
        Ok(self.concrete(state))
    }

    /// Returns the values of an entry's slots that stand for `value`.
    fn slot_values(&self, entry: Entry, value: &Value) -> Result<Vec<i64>, Halt> {
        self.instance.entry_given(entry, value).ok_or_else(|| {
            let owner = self.instance.slots[entry.first].owner.map(|owner| self.name(owner) + ".");
            let variable = owner.unwrap_or_default() + &self.instance.entry_name(entry);
            Halt::Rejected(format!("`{value}` is not a value of `{variable}`"))
        })
    }

    /// Returns the first values of an entry's slots with which `partial` can be completed to an initial state.
    fn initial_offers(&self, entry: Entry, partial: &State) -> Result<Vec<Vec<i64>>, Halt> {
        let mut offers = Vec::new();
        let mut prefixes = vec![Vec::new()];
        while offers.len() < MAX_OFFERED
            && let Some(prefix) = prefixes.pop()
        {
            let mut state = partial.clone();
            self.fill(&mut state, entry, &prefix);
            if !prefix.is_empty() && self.first_completion(&state)?.is_none() {
                continue;
            }
            match self.instance.entry_slots(entry).nth(prefix.len()) {
                None => offers.push(prefix),
                Some(slot) => {
                    let values = self.interpreter.initial_values(slot, &state)?.into_iter();
                    prefixes.extend(values.rev().map(|value| [&prefix[..], &[value]].concat()));
                }
            }
        }
        Ok(offers)
    }

    /// Whether a partial state leaves some slot of an entry open.
    fn is_unset(&self, entry: Entry, partial: &State) -> bool {
        self.instance.entry_slots(entry).any(|slot| partial[slot] == UNSET)
    }

    /// Sets the first slots of an entry.
    fn fill(&self, state: &mut State, entry: Entry, values: &[i64]) {
        self.instance.entry_slots(entry).zip(values).for_each(|(slot, value)| state[slot] = *value);
    }

    /// Returns the first initial state that completes `partial`.
    fn first_completion(&self, partial: &State) -> Result<Option<State>, Halt> {
        self.interpreter.first_completion(partial).map_err(halted)
    }
}

fn no_initial_state() -> Halt {
    Halt::Rejected("no initial state has these values".to_owned())
}

fn halted(halt: semantics::Halt) -> Halt {
    match halt {
        semantics::Halt::Fault(fault) => Halt::Fault(format!("in `init`, {}", fault.problem)),
        semantics::Halt::Stopped(stop) => stop.into(),
        semantics::Halt::Unset | semantics::Halt::Unbound => unreachable!("every slot has a value"),
    }
}

impl Semantics for Reference<'_> {
    type State = Concrete;
    type Step = Step;

    fn header(&self) -> Trace {
        let core = &self.model.core;
        let tree = Some(print_term(&core.system, self.instance.net.tree()));
        Trace {
            instance: tree,
            ..Trace::new(self.model.dialect.language, core.settings.clone(), self.declared())
        }
    }

    fn bounds(&self) -> Vec<Bound> {
        let core = &self.model.core;
        scope(&core.system, self.instance.net.tree(), &core.settings).bounds
    }

    fn values(&self, state: &Concrete) -> Vec<Value> {
        (0..self.entries.len()).map(|variable| self.value(variable, &state.values)).collect()
    }

    fn changes(&self, from: &Concrete, to: &Concrete) -> Vec<Change> {
        let slots = self.variables().slots.iter();
        let changed =
            slots.positions(|slots| slots.iter().any(|slot| from.values[*slot] != to.values[*slot]));
        changed.map(|variable| Change { variable, value: self.value(variable, &to.values) }).collect()
    }

    fn call(&self, _: &Concrete, step: &Step) -> Call {
        self.call_of(step.origin, &step.arguments)
    }

    fn usage(&self, from: &Concrete, step: &Step, changes: &[Change]) -> Usage {
        self.usage_of(&from.values, step, changes)
    }

    fn event(&self, from: &Concrete, step: &Step) -> Event {
        let protocol = self.instance.protocol;
        let ports = step.moves.iter().map(|(participant, _)| participant);
        let components = step
            .components(self.instance)
            .into_iter()
            .filter(|argument| !self.instance.is_value_sort(*argument))
            .chain(ports.clone().map(|participant| participant.component))
            .unique()
            .collect_vec();
        let participant = |&component: &ComponentId| {
            let port = ports
                .clone()
                .find(|participant| participant.component == component)
                .map(|participant| &protocol.architecture.ports[participant.port]);
            Participant { agent: self.name(component), action: port.cloned().unwrap_or_default() }
        };
        let mut event = Event {
            label: self.label(&from.values, step),
            participants: components.iter().map(participant).collect(),
            form: self.form(step, components.len()),
            span: self.span(step),
            ..Event::default()
        };
        pictures::highlight(self.instance, &from.values, step, &components, &mut event);
        event
    }

    fn locations(&self, state: &Concrete) -> Vec<String> {
        let instance = self.instance;
        let mut keys =
            pictures::locations(&self.model.core.system, instance.net, &instance.marking(&state.values));
        let pointer = |(slot, &value): (SlotId, &i64)| {
            if instance.has_tables(instance.slots[slot].variable) {
                return None;
            }
            Pointer::new(instance, slot, instance.referent(instance.slot_type(slot), value)?)
        };
        keys.extend(state.values.enumerate().filter_map(pointer).map(Pointer::key));
        keys
    }

    fn initial(&mut self, chosen: &[Option<Value>]) -> Result<Start<Concrete>, Halt> {
        if let Some(marking) = self.model.selected_marking() {
            let partial = self.instance.with_marking(self.interpreter.partial(), marking);
            let start = self.concrete(self.first_completion(&partial)?.unwrap_or(partial));
            let mut values = self.values(&start).into_iter().zip(chosen);
            if values.all(|(value, chosen)| chosen.as_ref().is_none_or(|chosen| *chosen == value)) {
                return Ok(Start::State(start));
            }
        }
        let mut state = self.interpreter.partial();
        for (&entry, chosen) in self.entries.iter().zip(chosen) {
            if let Some(chosen) = chosen.as_ref()
                && self.is_unset(entry, &state)
            {
                self.fill(&mut state, entry, &self.slot_values(entry, chosen)?);
            }
        }
        for (variable, &entry) in self.entries.iter().enumerate() {
            if !self.is_unset(entry, &state) {
                continue;
            }
            let mut values = Vec::new();
            for offer in self.initial_offers(entry, &state)? {
                self.fill(&mut state, entry, &offer);
                values.push(self.value(variable, &state));
            }
            match values.len() {
                0 => return Err(no_initial_state()),
                1 => {}
                _ => return Ok(Start::Open { variable, values }),
            }
        }
        self.interpreter
            .is_initial(&state)
            .map_err(halted)?
            .then(|| Start::State(self.concrete(state)))
            .ok_or_else(no_initial_state)
    }

    fn enabled(&mut self, state: &Concrete, range: Range<u64>) -> Result<Enabled<Step>, Halt> {
        Ok(Enabled::slice(self.steps(&state.values)?, range))
    }

    fn apply(&mut self, state: &Concrete, step: &Step) -> Result<Concrete, Halt> {
        match &step.target {
            Ok(target) => Ok(self.concrete(target.clone())),
            Err(fault) => Err(Halt::Fault(self.describe(&state.values, step, fault))),
        }
    }

    /// A step can choose any opaque or ordered value, so the choices also try those that `wanted` names.
    fn matching(&mut self, state: &Concrete, wanted: &paramcheck_interface::Step) -> Result<Vec<Step>, Halt> {
        let arguments = wanted.argument_scalars();
        let changed = wanted.changes.iter().flat_map(|change| change.value.scalars());
        let names = changed.chain(arguments.iter().cloned()).map(|scalar| scalar.to_string()).collect_vec();
        let mut known = self.interpreter.known(&state.values);
        for sort in known.indices() {
            known[sort].extend(names.iter().filter_map(|name| self.instance.sort_value_named(sort, name)));
        }

        // Of the outcomes of `any`, only the one with the wanted changes is needed.
        let mut guide = state.values.clone();
        for change in &wanted.changes {
            if let Some(&entry) = self.entries.get(change.variable)
                && let Some(values) = self.instance.entry_given(entry, &change.value)
            {
                self.fill(&mut guide, entry, &values);
            }
        }
        let mut numbers = Vec::new();
        for argument in arguments {
            if let Value::Int(number) = argument {
                numbers.push(number);
            }
        }
        Ok(self.interpreter.selecting(Selection::Numbers(numbers)).steps_toward(
            &state.values,
            &known,
            &guide,
        )?)
    }

    fn draw(&mut self, state: &Concrete, random: &mut Random) -> Result<Option<Step>, Halt> {
        // Only the full list of steps has the exact sums of an imported model.
        if self.instance.protocol.numbers.are_approximated() {
            return Ok(None);
        }
        let drawing = self.interpreter.selecting(Selection::Random(Random::new(random.number()).into()));
        let known = &self.interpreter.known(&state.values);
        let mut origins = self.origins().collect_vec();
        while !origins.is_empty() {
            let origin = origins.swap_remove(random.below(origins.len() as u64) as usize);
            if let Some(step) = drawing.step_of(origin, &[], &state.values, known, None)? {
                return Ok(Some(step));
            }
        }
        Ok(None)
    }

    fn begin_log(&mut self, log: &Log, chosen: &[Option<Value>]) -> Gaps {
        self.log = LogIndex::new(self, log);
        self.initial_gaps(chosen)
    }

    fn candidates(&mut self, state: &Concrete, wanted: Wanted<'_>) -> Result<Candidates<Step>, Halt> {
        Ok(self.logged_steps(&state.values, wanted)?)
    }

    fn obstacle(&mut self, state: &Concrete, wanted: Wanted<'_>) -> Result<Option<String>, Halt> {
        Ok(self.logged_obstacle(&state.values, wanted)?)
    }

    fn is_terminated(&self, state: &Concrete) -> bool {
        self.interpreter.is_terminated(&state.values)
    }

    fn may_lack_steps(&self, state: &Concrete) -> Result<bool, Halt> {
        Ok(self.interpreter.is_open(&state.values)?)
    }

    fn violates(&mut self, property: PropertyId, state: &Concrete) -> Result<bool, Halt> {
        Ok(self.is_error(self.goal(property)?, &state.values)?)
    }

    fn has_witnesses(
        &mut self,
        property: PropertyId,
        run: &Run<Concrete, Step>,
        given: &[Witness],
        _: &Budget,
    ) -> Result<bool, Halt> {
        match self.goal(property)? {
            Goal::Safety(violation @ Violation::Condition(error)) => {
                let last = run.steps.iter().rev().find_map(|step| step.target.as_ref().ok());
                let last = last.unwrap_or(&run.initial.values);
                Ok(violates(&self.interpreter, violation, last)?
                    && witnesses::describe(given, &self.witnesses(error, last)?))
            }
            Goal::Temporal(temporal) => Ok(self.judge_temporal(temporal, run, given)? == Truth::Violated),
            Goal::Safety(Violation::Fault) => Ok(false),
        }
    }

    fn false_conjunct(&self, last: &Concrete, property: &Property) -> Option<FalseConjunct> {
        invariants::false_conjunct(
            self.model,
            &self.interpreter,
            self.model.find(&property.name)?,
            &last.values,
        )
    }

    fn stuck(&self, last: &Concrete, end: &End, property: Option<&Property>) -> Option<Stuck> {
        let id = property.and_then(|property| self.model.find(&property.name));
        let is_relevant = match id.map(|id| &self.model.goals[id.index()]) {
            Some(Goal::Safety(violation)) => violation.condition().is_some_and(Expr::reads_guards),
            Some(Goal::Temporal(Temporal::LocalDeadlock(local))) => {
                let Prospects { stuck, moving } =
                    StuckTest::new(self.instance, local).prospects(&self.interpreter, &last.values).ok()?;
                return (!stuck.is_empty())
                    .then(|| self.explainer(&last.values).stuck(&stuck, &moving, Some(local)));
            }
            Some(Goal::Temporal(_)) | None => true,
        };
        if !is_relevant || *end != End::Deadlock {
            return None;
        }

        let stuck = termination::not_final(self.instance, &last.values);
        Some(self.explainer(&last.values).stuck(&stuck, &[], None))
    }

    fn satisfies(&mut self, condition: &str, from: &Concrete, step: &Step) -> Result<bool, Halt> {
        let known = match self.condition.take().filter(|(text, _)| text == condition) {
            Some(known) => known,
            None => (condition.to_owned(), Condition::read(self.model, self.instance, condition)?),
        };
        let is_met = match (&known.1, &step.target) {
            (Condition::Label, _) => self.label(&from.values, step).contains(condition),
            (Condition::Target(test), Ok(target)) => self.interpreter.holds(test, target)? == Ok(true),
            (Condition::Stuck(local), Ok(target)) => {
                StuckTest::new(self.instance, local).judge(&self.interpreter, target, None)?
                    == Truth::Violated
            }
            (Condition::Target(_) | Condition::Stuck(_), Err(_)) => false,
        };
        self.condition = Some(known);
        Ok(is_met)
    }

    fn why_disabled(&mut self, pattern: &str, state: &Concrete) -> Result<String, Halt> {
        Ok(self.explainer(&state.values).why(pattern)?)
    }

    fn note_on_choice(&self, variable: usize) -> Option<String> {
        let slot = self.instance.entry_slots(self.entries[variable]).next()?;
        let id = self.instance.slots[slot].variable;
        let name = &self.instance.protocol.variables[id].name;
        let note = format!(
            "`{name}` has too many values to list; `{name}=VALUE` on the command line selects another"
        );
        self.instance.pinned.contains_key(&id).then_some(note)
    }

    fn caveat(&self) -> Option<String> {
        self.incomplete_replay.as_ref().map(|detail| format!("replayed {}", detail.text))
    }

    fn judge(
        &mut self,
        property: PropertyId,
        run: &Run<Concrete, Step>,
        budget: &Budget,
    ) -> Result<Truth, Halt> {
        if self.model.selected_marking().is_some()
            && !self.interpreter.is_initial(&run.initial.values).map_err(halted)?
        {
            return Ok(Truth::NotViolated("the run does not start in the initial state".to_owned()));
        }
        let goal = self.goal(property)?;
        let property = &self.model.properties[property.index()];
        let initial = &run.initial.values;
        if let Goal::Temporal(temporal) = goal {
            let truth = self.judge_temporal(temporal, run, &[])?;
            if truth == Truth::Violated {
                self.incomplete_replay = confirm(self.model, property, self.instance, initial, &run.steps)?;
            }
            return Ok(truth);
        }

        let targets = run.steps.iter().filter_map(|step| step.target.as_ref().ok());
        let states = [initial].into_iter().chain(targets).collect_vec();
        for (length, state) in states.into_iter().enumerate().rev() {
            budget.check()?;
            if self.is_error(goal, state)? {
                self.incomplete_replay =
                    confirm(self.model, property, self.instance, initial, &run.steps[..length])?;
                return Ok(Truth::Violated);
            }
        }
        Ok(Truth::NotViolated("no state of the run violates the property".to_owned()))
    }
}
