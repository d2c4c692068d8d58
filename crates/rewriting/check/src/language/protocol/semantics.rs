//! The reference semantics of an instance of a protocol, for replay and simulation, and the traces of counterexamples.
//!
//! The variables of a trace are the slots of the instance.

use std::hash::{Hash, Hasher};
use std::ops::Range;

use itertools::Itertools;
use paramcheck_dispatch::concrete::fault_position;
use paramcheck_interface::{
    Bug, CheckResult, Decided, Enabled, End, Event, Form, Halt, Participant, Property, PropertyId, Run,
    Scope, Semantics, Start, Trace, Truth, Value, Variable,
};
use paramcheck_rewriting_instance::net::ComponentId;
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_model::syntax::vocabulary::Rewriting;
use paramcheck_rewriting_variables::instance::{Instance, SlotId, State, component};
use paramcheck_rewriting_variables::model::Domain;
use paramcheck_rewriting_variables::semantics::{
    Fault, Interpreter, Origin, Step, UNSET, {self},
};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_text::reading::excerpt;

use super::temporal::Temporal;
use super::{Goal, ProtocolModel};
use crate::language::pictures::{
    Pointer, {self},
};
use crate::verdict::protocol::temporal::{Lasso, judge};
use crate::verdict::protocol::{Counterexample, Violation, violates};

/// The maximum number of initial values that are offered for one variable.
const MAX_OFFERED: usize = 1_000;

/// A state. It is compared up to a renaming of opaque and ordered values, so that a cycle can close.
#[derive(Clone, Debug)]
pub(super) struct Concrete {
    pub(super) values: State,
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
pub(super) struct Reference<'a> {
    model: &'a ProtocolModel,
    instance: &'a Instance<'a>,
    interpreter: Interpreter<'a>,
}

impl<'a> Reference<'a> {
    pub(super) fn new(model: &'a ProtocolModel, interpreter: Interpreter<'a>) -> Self {
        Reference { model, instance: interpreter.instance, interpreter }
    }

    fn concrete(&self, values: State) -> Concrete {
        Concrete { canonical: self.interpreter.canonical(&values), values }
    }

    fn steps(&self, state: &State) -> Result<Vec<Step>, Halt> {
        Ok(self.interpreter.steps(state, &self.interpreter.known(state))?)
    }

    fn value(&self, slot: SlotId, value: i64) -> Value {
        match self.instance.slot_type(slot) {
            ty if ty.domain == Domain::Bool => Value::Bool(value != 0),
            ty if matches!(ty.domain, Domain::Range { .. }) => Value::Int(value),
            ty => Value::Text(self.instance.value_name(ty, value)),
        }
    }

    pub(super) fn name(&self, component: ComponentId) -> String {
        self.instance.net.components()[component].name.clone()
    }

    fn goal(&self, property: PropertyId) -> Result<&'a Goal, Halt> {
        self.model.get(property).map(|(_, goal)| goal).map_err(|bug| Halt::Rejected(bug.message))
    }

    /// Describes the fault of a step, as in ``Thread#1 wake -> idle: `next.locked`, but Thread#1.next is none``.
    fn describe(&self, state: &State, step: &Step, fault: &Fault) -> String {
        let place = excerpt(Rewriting, &self.model.core.source.text, fault.span);
        format!("{}: `{place}`, but {}", self.instance.step_name(state, step), fault.problem)
    }

    /// The end of a counterexample whose last state is `last`.
    pub(super) fn end(&self, last: &State) -> End {
        // The recheck has evaluated this state within the same limit. If time is up now, only the annotation is lost.
        match self.steps(last) {
            Ok(steps) if steps.is_empty() && self.interpreter.is_final(last) => End::Terminated,
            Ok(steps) if steps.is_empty() => End::Deadlock,
            _ => End::Open,
        }
    }

    /// Evaluates a temporal property on a run, which violates it if it violates one of its obligations.
    /// Evaluates a temporal property on a run. With a `witness`, only the obligations of that component count.
    fn judge_temporal(
        &self,
        temporal: &Temporal,
        run: &Run<Concrete, Step>,
        witness: Option<&str>,
    ) -> Result<Truth, Halt> {
        let obligations = self
            .model
            .obligations(self.instance, temporal)
            .map_err(|failure| Halt::Rejected(failure.to_string()))?;
        let lasso = Lasso {
            run: Counterexample { initial: run.initial.values.clone(), steps: run.steps.clone() },
            loop_from: if let End::Loop { from } = run.end { Some(from) } else { None },
        };
        let assumption = self.model.assumption(temporal);
        let mut truth = Truth::NotViolated("the property applies to no component".to_owned());
        for obligation in &obligations {
            if witness.is_some() && obligation.component.map(|id| self.name(id)).as_deref() != witness {
                continue;
            }
            truth = judge(&self.interpreter, &lasso, obligation, &assumption)?;
            if matches!(truth, Truth::Violated) {
                break;
            }
        }
        Ok(truth)
    }

    /// Converts a counterexample that has been rechecked to the result for `property`.
    pub(super) fn violated(
        &mut self,
        property: &Property,
        violation: &Violation,
        run: Counterexample,
        scope: Scope,
    ) -> Decided {
        let last = run.last().clone();
        let mut remarks = Vec::new();
        let mut end = self.end(&last);
        let mut witnesses = Vec::new();
        match violation {
            Violation::Fault => {
                let steps = self.steps(&last).ok();
                if let Some((step, fault)) =
                    steps.iter().flatten().find_map(|step| Some((step, step.target.as_ref().err()?)))
                {
                    end = End::Fault { message: self.describe(&last, step, fault) };
                    remarks.push(fault_position(&self.model.core.source, fault.span));
                }
            }
            Violation::Condition(error) => match self.interpreter.holds(error, &last) {
                Ok(Err(fault)) => {
                    remarks.push(format!("the property itself causes a runtime error: {}", fault.problem))
                }
                _ => witnesses.extend(self.interpreter.witnesses(error, &last).into_iter().flatten()),
            },
        }
        let trace = self.record(property, run, end)?;
        Ok(CheckResult {
            remarks,
            ..CheckResult::new(property.clone(), scope, Trace { witnesses, ..trace }.into())
        })
    }

    /// Records a run. This takes linear time, so it has no limit: a counterexample must not be lost once it is found.
    pub(super) fn record(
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

    /// Whether some initial state completes `partial`.
    fn has_completion(&self, partial: &State) -> Result<bool, Halt> {
        let mut is_found = false;
        let stop_at_first = &mut |_| {
            is_found = true;
            false
        };
        self.interpreter.initial_states(partial, stop_at_first).map_err(halted)?;
        Ok(is_found)
    }
}

fn halted(halt: semantics::Halt) -> Halt {
    match halt {
        semantics::Halt::Fault(fault) => Halt::Fault(format!("in `init`, {}", fault.problem)),
        semantics::Halt::Stopped(stop) => stop.into(),
        semantics::Halt::Unset => unreachable!("every slot has a value"),
    }
}

impl Semantics for Reference<'_> {
    type State = Concrete;
    type Step = Step;

    fn header(&self) -> Trace {
        let instance = self.instance;
        let core = &self.model.core;
        let colors = core.system.types.indices().map(|id| pictures::colors(&core.system, id)).collect_vec();
        let variables = instance.slots.enumerate().map(|(id, slot)| {
            let is_state = instance.protocol.is_state(slot.variable);
            Variable {
                agent: slot.owner.map(|owner| self.name(owner)).unwrap_or_default(),
                name: (!is_state).then(|| instance.element_name(id)),
                internal: false,
                key: Some(slot.owner.map_or(pictures::SHARED.to_owned(), pictures::component_key)),
                colors: slot
                    .owner
                    .filter(|_| is_state)
                    .map(|owner| colors[instance.type_of(owner).index()].clone())
                    .unwrap_or_default(),
            }
        });
        let tree = Some(print_term(&core.system, instance.net.tree()));
        Trace {
            instance: tree,
            ..Trace::new(self.model.dialect.language, core.settings.clone(), variables.collect())
        }
    }

    fn values(&self, state: &Concrete) -> Vec<Value> {
        state.values.enumerate().map(|(slot, value)| self.value(slot, *value)).collect()
    }

    fn event(&self, from: &Concrete, step: &Step) -> Event {
        let protocol = self.instance.protocol;
        let action =
            if let Origin::Action(action) = step.origin { Some(&protocol.actions[action]) } else { None };
        let ports = step.moves.iter().map(|(participant, _)| participant);
        let components = step
            .components(self.instance)
            .into_iter()
            .chain(ports.clone().map(|own| own.component))
            .unique()
            .collect_vec();
        let participant = |&component: &ComponentId| {
            let port = ports
                .clone()
                .find(|own| own.component == component)
                .map(|own| &protocol.architecture.ports[own.port]);
            Participant { agent: self.name(component), action: port.cloned().unwrap_or_default() }
        };
        let form = match action {
            Some(action) if action.arrow.is_none() => Form::Action,
            _ if components.len() <= 1 => Form::Local,
            _ => Form::Rendezvous,
        };
        let mut event = Event {
            label: self.instance.step_name(&from.values, step),
            participants: components.iter().map(participant).collect(),
            form,
            span: action
                .map(|action| action.span)
                .or(step.moves.first().map(|(_, own)| protocol.port_transitions[*own].span)),
            ..Event::default()
        };
        super::pictures::highlight(self.instance, &from.values, step, &components, &mut event);
        event
    }

    fn locations(&self, state: &Concrete) -> Vec<String> {
        let instance = self.instance;
        let mut keys =
            pictures::locations(&self.model.core.system, instance.net, &instance.marking(&state.values));
        let pointer = |(slot, &value): (SlotId, &i64)| {
            instance.slot_type(slot).component().and_then(|_| Pointer::new(instance, slot, component(value)?))
        };
        keys.extend(state.values.enumerate().filter_map(pointer).map(Pointer::key));
        keys
    }

    fn initial(&mut self, chosen: &[Option<Value>]) -> Result<Start<Concrete>, Halt> {
        let mut state = self.interpreter.partial();
        for (slot, chosen) in state.indices().zip(chosen) {
            if let Some(chosen) = chosen.as_ref().filter(|_| state[slot] == UNSET) {
                let value = self.instance.value_named(self.instance.slot_type(slot), &chosen.to_string());
                state[slot] = value.ok_or_else(|| {
                    Halt::Rejected(format!(
                        "`{chosen}` is not a value of `{}`",
                        self.instance.slot_name(slot)
                    ))
                })?;
            }
        }
        let no_state = || Halt::Rejected("no initial state has these values".to_owned());
        for slot in state.indices() {
            if state[slot] != UNSET {
                continue;
            }
            let mut values = Vec::new();
            for value in self.interpreter.initial_values(slot, &state)? {
                state[slot] = value;
                values.extend((values.len() < MAX_OFFERED && self.has_completion(&state)?).then_some(value));
            }
            state[slot] = match values[..] {
                [] => return Err(no_state()),
                [only] => only,
                _ => {
                    return Ok(Start::Open {
                        variable: slot.index(),
                        values: values.iter().map(|value| self.value(slot, *value)).collect(),
                    });
                }
            };
        }
        self.interpreter
            .is_initial(&state)
            .map_err(halted)?
            .then(|| Start::State(self.concrete(state)))
            .ok_or_else(no_state)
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
        let mut known = self.interpreter.known(&state.values);
        let words = wanted.event.label.split([' ', ',', '(', ')']).map(str::to_owned);
        let words = words.chain(wanted.changes.iter().map(|change| change.value.to_string())).collect_vec();
        for sort in known.indices() {
            known[sort].extend(words.iter().filter_map(|word| self.instance.sort_value_named(sort, word)));
        }
        Ok(self.interpreter.steps(&state.values, &known)?)
    }

    fn is_terminated(&self, state: &Concrete) -> bool {
        self.interpreter.is_final(&state.values)
    }

    fn violates(&mut self, property: PropertyId, state: &Concrete) -> Result<bool, Halt> {
        match self.goal(property)? {
            Goal::Safety(violation) => Ok(violates(&self.interpreter, violation, &state.values)?),
            Goal::Temporal(_) => Ok(false),
        }
    }

    fn has_witnesses(
        &mut self,
        property: PropertyId,
        run: &Run<Concrete, Step>,
        witnesses: &[String],
        _: &Budget,
    ) -> Result<bool, Halt> {
        match (self.goal(property)?, witnesses) {
            (Goal::Safety(violation @ Violation::Condition(error)), _) => {
                let last = run.steps.iter().rev().find_map(|step| step.target.as_ref().ok());
                let last = last.unwrap_or(&run.initial.values);
                Ok(violates(&self.interpreter, violation, last)?
                    && self.interpreter.witnesses(error, last)? == witnesses)
            }
            (Goal::Temporal(temporal), [name]) => {
                Ok(self.judge_temporal(temporal, run, Some(name))? == Truth::Violated)
            }
            (Goal::Safety(Violation::Fault) | Goal::Temporal(_), _) => Ok(false),
        }
    }

    fn judge(
        &mut self,
        property: PropertyId,
        run: &Run<Concrete, Step>,
        budget: &Budget,
    ) -> Result<Truth, Halt> {
        let violation = match self.goal(property)? {
            Goal::Safety(violation) => violation,
            Goal::Temporal(temporal) => return self.judge_temporal(temporal, run, None),
        };
        let targets = run.steps.iter().filter_map(|step| step.target.as_ref().ok());
        for state in [&run.initial.values].into_iter().chain(targets).rev() {
            budget.check()?;
            if violates(&self.interpreter, violation, state)? {
                return Ok(Truth::Violated);
            }
        }
        Ok(Truth::NotViolated("no state of the run violates the property".to_owned()))
    }
}
