//! The reference semantics of R-CHECK. The variables of a trace are each instance's location, followed by its
//! local variables.

use std::iter::once;
use std::ops::Range;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_checker::temporal_fairness;
use paramcheck_driver::recheck::{Claim, Letters, Observable};
use paramcheck_driver::{Guided, RuntimeError, record};
use paramcheck_interface::{
    Bug, Call, Enabled, End, Event, Extent, Failure, Field, Form, Halt, Participant, Property, PropertyId,
    Run, Selector, Semantics, Start, Trace, Truth, Value, Variable, Wanted,
};
use paramcheck_temporal::system::{Fairness, Kind};

use super::model::RcheckModel;
use super::{INFO, disabled, parser_options, pictures};
use crate::runs::{Goal, Violation, no_start, starved, truth};
use crate::semantics::evaluate::NoValue;
use crate::semantics::initial::{NoStart, Quota, initial_states, initial_values, is_initial};
use crate::semantics::property;
use crate::semantics::step::{
    self, Executed, Fault, MAX_FEW_VALUES, State, Step, enabled_instances, step_by, steps, steps_within,
};
use crate::syntax::constraint::Constraint;
use crate::syntax::model::{BROADCAST, InstanceId, System, Type};

/// The reference semantics of one model.
pub(super) struct Rules<'a> {
    model: &'a RcheckModel,
    system: &'a System,
    /// The initial valuations of each instance's local variables. Instances start independently, so their
    /// combinations are never enumerated.
    initial: IndexVec<InstanceId, Vec<Vec<i64>>>,
    /// The most recently expanded state, with its steps.
    expanded: Option<(State, Vec<Step>)>,
    /// The most recently parsed condition.
    condition: Option<(String, Constraint)>,
}

impl<'a> Rules<'a> {
    /// Creates the semantics without initial states, which suffices to record a run.
    pub(super) fn new(model: &'a RcheckModel) -> Self {
        Rules { model, system: &model.system, initial: IndexVec::new(), expanded: None, condition: None }
    }

    pub(super) fn with_initial_values(model: &'a RcheckModel, budget: &Budget) -> Result<Self, Failure> {
        let mut rules = Rules::new(model);
        for id in model.system.instances.indices() {
            budget.check()?;
            let values =
                initial_values(&model.system, id, Quota::ALL).map_err(|reason| no_start(Some(reason)))?;
            if values.is_empty() {
                return Err(no_start(None));
            }
            rules.initial.push(values);
        }
        Ok(rules)
    }

    fn steps(&mut self, state: &State) -> Result<&[Step], Halt> {
        let expanded = match self.expanded.take().filter(|(known, _)| known == state) {
            Some(expanded) => expanded,
            None => (state.clone(), steps(self.system, state).map_err(|halt| self.halt(halt))?),
        };
        Ok(&self.expanded.insert(expanded).1)
    }

    /// The reason why a state's steps are not known.
    fn halt(&self, halt: step::Halt) -> Halt {
        match halt {
            step::Halt::Fault(fault) => Halt::Fault(describe(self.system, &fault)),
            step::Halt::TooMany => Stop::Work.into(),
        }
    }

    fn value(&self, ty: Type, value: i64) -> Value {
        match ty {
            Type::Bool => Value::Bool(value != 0),
            Type::Int | Type::Range(..) => Value::Int(value),
            _ => Value::Text(self.system.show(ty, value)),
        }
    }

    /// Returns the message variables that have a value, as a record.
    fn data(&self, data: &[Option<i64>]) -> Value {
        let sent = self.system.messages.iter().zip(data);
        Value::Record(
            sent.filter_map(|(field, value)| Some(Field::new(&field.name, self.value(field.ty, (*value)?))))
                .collect(),
        )
    }
}

impl Semantics for Rules<'_> {
    type State = State;
    type Step = Step;

    fn header(&self) -> Trace {
        let variables = self.system.instances.enumerate().flat_map(|(id, instance)| {
            let colors = pictures::colors(self.system.agent_of(id));
            let path = move |name: &str| {
                let kind = Selector::Name(self.system.agent_of(id).name.clone());
                vec![
                    kind,
                    Selector::Index(Value::Text(instance.name.clone())),
                    Selector::Name(name.to_owned()),
                ]
            };
            let location = Variable {
                agent: instance.name.clone(),
                colors,
                path: path(Variable::STATE),
                ..Variable::default()
            };
            let locals = self.system.agent_of(id).locals.iter().map(move |local| Variable {
                agent: instance.name.clone(),
                name: Some(local.name.clone()),
                path: path(&local.name),
                ..Variable::default()
            });
            once(location).chain(locals)
        });
        let mut trace = Trace::new(INFO.name, self.model.settings.clone(), variables.collect());
        if let Extent::Instance { instance, .. } = &self.model.extent {
            trace.instance = Some(instance.clone());
        }
        trace
    }

    fn values(&self, state: &State) -> Vec<Value> {
        let values = self.system.instances.indices().flat_map(|id| {
            let locals = self.system.agent_of(id).locals.iter().zip(&state.locals[id.index()]);
            let location = Value::Int(state.locations[id.index()] as i64);
            once(location).chain(locals.map(|(local, value)| self.value(local.ty, *value)))
        });
        values.collect()
    }

    fn event(&self, _: &State, Step { message, .. }: &Step) -> Event {
        let system = self.system;
        let participant = |(id, command): Executed| Participant {
            agent: system.instances[id].name.clone(),
            action: system.agent_of(id).command_name(command),
        };
        let sender = participant(message.producer);
        let data = assignments(system, &message.data);
        let receivers = message.receivers.iter().map(|receiver| participant(*receiver)).collect_vec();
        let sent = match message.channel {
            Some(channel) => format!("{}({data})", system.show(Type::Channel, channel)),
            None => format!("SUPPLY({data}) for GET({})", assignments(system, &message.reply)),
        };
        let mut label = format!("{}: {} {sent}", sender.agent, sender.action);
        if !receivers.is_empty() {
            label += &format!(
                " -> {}",
                receivers.iter().map(|receiver| format!("{} {}", receiver.agent, receiver.action)).join(", ")
            );
        }
        let (id, command) = message.producer;
        let keys = pictures::edges(system, message);
        Event {
            label,
            participants: once(sender).chain(receivers).collect(),
            form: if message.channel == Some(BROADCAST) { Form::Broadcast } else { Form::Message },
            span: Some(system.agent_of(id).commands[command].span),
            handles: keys.clone(),
            keys,
        }
    }

    /// The action is the command that sends or supplies. A point-to-point step has the getter's `reply` instead of a `channel`.
    fn call(&self, _: &State, Step { message, .. }: &Step) -> Call {
        let name = |(id, _): Executed| Value::Text(self.system.instances[id].name.clone());
        let arguments = vec![
            Field::new("sender", name(message.producer)),
            match message.channel {
                Some(channel) => Field::new("channel", self.value(Type::Channel, channel)),
                None => Field::new("reply", self.data(&message.reply)),
            },
            Field::new("data", self.data(&message.data)),
            Field::new("receivers", Value::Set(message.receivers.iter().copied().map(name).collect())),
        ];
        let (id, command) = message.producer;
        Call { action: self.system.agent_of(id).command_name(command), arguments }
    }

    fn obstacle(&mut self, state: &State, wanted: Wanted<'_>) -> Result<Option<String>, Halt> {
        let system = self.system;
        let Some((action, sender)) = wanted.action.zip(Field::find(wanted.arguments, "sender")) else {
            return Ok(None);
        };
        let Some(id) = system.instances.indices().find(|id| sender.prints_as(&system.instances[*id].name))
        else {
            return Ok(None);
        };
        disabled::obstacle(system, state, id, action).map_err(|fault| Halt::Fault(describe(system, &fault)))
    }

    fn locations(&self, state: &State) -> Vec<String> {
        pictures::locations(self.system, &state.locations)
    }

    fn initial(&mut self, chosen: &[Option<Value>]) -> Result<Start<State>, Halt> {
        let mut locals = Vec::new();
        let mut first = 0;
        for (id, all) in self.initial.enumerate() {
            let declared = self.system.agent_of(id).locals.as_slice();
            let chosen = chosen.get(first + 1..).unwrap_or_default();
            let value = |values: &[i64], local: usize| self.value(declared[local].ty, values[local]);
            let fits = |values: &&Vec<i64>| {
                let mut given = chosen.iter().take(declared.len()).enumerate();
                given.all(|(local, given)| given.as_ref().is_none_or(|given| *given == value(values, local)))
            };
            let left = all.iter().filter(fits).collect_vec();
            if let Some(local) =
                (0..declared.len()).find(|&local| !left.iter().map(|values| values[local]).all_equal())
            {
                let values = left.iter().map(|values| values[local]).sorted().dedup();
                let values = values.map(|value| self.value(declared[local].ty, value)).collect();
                return Ok(Start::Open { variable: first + 1 + local, values });
            }
            let name = &self.system.instances[id].name;
            let values = left
                .first()
                .ok_or_else(|| Halt::Rejected(format!("`{name}` does not start with these values")))?;
            locals.push(values.to_vec());
            first += 1 + declared.len();
        }
        Ok(Start::State(State { locations: vec![0; locals.len()], locals }))
    }

    fn enabled(&mut self, state: &State, range: Range<u64>) -> Result<Enabled<Step>, Halt> {
        let Enabled { count, steps } = Enabled::slice(self.steps(state)?, range);
        Ok(Enabled { count, steps: steps.into_iter().cloned().collect() })
    }

    fn apply(&mut self, _: &State, step: &Step) -> Result<State, Halt> {
        Ok(step.target.clone())
    }

    fn violates(&mut self, property: PropertyId, state: &State) -> Result<bool, Halt> {
        Ok(match self.model.goals[property] {
            Goal::Deadlock => enabled_instances(self.system, state).is_ok_and(|enabled| enabled.is_empty()),
            Goal::Fault => enabled_instances(self.system, state).is_err(),
            Goal::Spec(..) | Goal::Skipped => false,
        })
    }

    fn judge(&mut self, property: PropertyId, run: &Run<State, Step>, _: &Budget) -> Result<Truth, Halt> {
        let last = run.steps.last().map_or(&run.initial, |step| &step.target);
        let Goal::Spec(position, fairness) = self.model.goals[property] else {
            let is_violated = self.violates(property, last)?;
            return Ok(if is_violated {
                Truth::Violated
            } else {
                Truth::NotViolated("the run does not end in an error state".into())
            });
        };

        if let Some(id) = starved(self.system, fairness, run).map_err(|fault| self.halt(fault.into()))? {
            let name = &self.system.instances[id].name;
            return Ok(Truth::NotViolated(format!("the cycle is not fair to {name}")));
        }

        Ok(match truth(self.system, &self.system.specs[position], run) {
            Ok(Some(false)) => Truth::Violated,
            Ok(Some(true)) => Truth::NotViolated("the run satisfies the property".to_owned()),
            Ok(None) => Truth::NotViolated("the verdict depends on later steps".to_owned()),
            Err(reason) => Truth::Undecided(reason),
        })
    }

    fn satisfies(&mut self, condition: &str, from: &State, step: &Step) -> Result<bool, Halt> {
        let parsed = match self.condition.take().filter(|(text, _)| text == condition) {
            Some(parsed) => parsed,
            None => {
                let text = &self.model.source.text;
                let options = parser_options(&self.model.settings);
                // The condition is parsed as an additional property of the source text. That text lacks the
                // properties that were defined after loading, so remove them here too.
                let mut system = self.system.clone();
                system.specs.retain(|spec| spec.span.end <= text.len());
                (
                    condition.to_owned(),
                    Constraint::read(&system, text, options, &self.model.roster, condition)
                        .map_err(Halt::Rejected)?,
                )
            }
        };
        Ok(self.condition.insert(parsed).1.holds(self.system, Some((from, &step.message)), &step.target))
    }

    fn why_disabled(&mut self, pattern: &str, state: &State) -> Result<String, Halt> {
        let system = self.system;
        let numbered = pattern.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
        let named = system.instances.indices().find(|id| system.instances[*id].name == pattern);
        let filter = match (self.steps(state)?.get(numbered.unwrap_or(usize::MAX)), named) {
            (Some(step), _) => disabled::Filter::Step(&step.message),
            (None, Some(id)) => disabled::Filter::Instance(id),
            (None, None) if pattern.is_empty() => disabled::Filter::Blocked,
            _ => {
                return Err(Halt::Rejected(
                    "`why` takes the number of an enabled step, an instance, or no argument".into(),
                ));
            }
        };
        disabled::explain(system, state, filter).map_err(|fault| Halt::Fault(describe(system, &fault)))
    }
}

/// An engine's description of a step.
#[derive(Clone, Debug)]
pub(super) struct Clue {
    /// The commands, beginning with the producer's.
    pub(super) executed: Vec<Executed>,
    pub(super) target: State,
}

impl Guided for Rules<'_> {
    type Clue = Clue;

    fn follow(&mut self, state: &State, clue: &Clue) -> Result<Vec<Step>, Halt> {
        let step = step_by(self.system, state, &clue.executed).map_err(|halt| self.halt(halt))?;
        Ok(step.into_iter().filter(|step| step.target == clue.target).collect())
    }

    fn is_initial(&mut self, state: &State) -> bool {
        is_initial(self.system, state)
    }

    fn runtime_error(&mut self, state: &State) -> Result<Option<RuntimeError>, Halt> {
        match steps(self.system, state) {
            Ok(_) => Ok(None),
            Err(step::Halt::Fault(fault)) => {
                Ok(Some(RuntimeError { message: describe(self.system, &fault), span: Some(fault.span) }))
            }
            Err(halt) => Err(self.halt(halt)),
        }
    }
}

impl Observable for Rules<'_> {
    fn initial_states(&mut self, max: usize, budget: &Budget) -> Result<Vec<State>, Halt> {
        match initial_states(self.system, budget) {
            Ok(states) if states.len() <= max => Ok(states.iter().collect()),
            Ok(_) | Err(NoStart::TooManyInitial) => Err(Stop::Work.into()),
            Err(NoStart::Stopped(stop)) => Err(stop.into()),
            Err(NoStart::NoValue(_, reason)) => Err(no_value(reason)),
        }
    }

    fn all_steps(&mut self, state: &State, _: usize) -> Result<Vec<Step>, Halt> {
        steps_within(self.system, state, MAX_FEW_VALUES).map_err(|halt| self.halt(halt))
    }

    fn fairness(&self) -> Vec<Fairness> {
        vec![temporal_fairness(self.model.settings.fairness.unwrap_or_default()); self.system.instances.len()]
    }

    fn units(&self, step: &Step) -> Vec<usize> {
        step.message.commands().map(|(instance, _)| instance.index()).sorted().collect()
    }

    fn claim(&self, property: PropertyId) -> Claim {
        match self.model.goals[property] {
            Goal::Fault => Claim::NoFault,
            Goal::Deadlock => Claim::NoDeadlock,
            Goal::Skipped => unreachable!("a skipped SPEC has no proof to recheck"),
            Goal::Spec(position, _) => {
                let atoms = property::Property::new(self.system, &self.system.specs[position]);
                let alphabet = atoms.alphabet(Kind::State);
                Claim::Ltl(atoms.formula, alphabet)
            }
        }
    }

    fn letters(&mut self, property: PropertyId, state: &State, steps: &[&Step]) -> Result<Letters, Halt> {
        let Goal::Spec(position, _) = self.model.goals[property] else {
            unreachable!("only a SPEC has atoms")
        };
        if steps.is_empty() {
            // No run passes through a state with a runtime error.
            self.steps(state)?;
        }

        let atoms = property::Property::new(self.system, &self.system.specs[position]);
        Ok(Letters {
            state: atoms.state_letter(state, !steps.is_empty()).map_err(no_value)?,
            steps: steps
                .iter()
                .map(|step| atoms.step_letter(state, &step.message))
                .try_collect()
                .map_err(no_value)?,
        })
    }
}

fn no_value(reason: NoValue) -> Halt {
    Halt::Fault(reason.message().to_owned())
}

/// The data of a message, as in `x = 1, y = 2`.
pub(super) fn assignments(system: &System, data: &[Option<i64>]) -> String {
    let sent = system.messages.iter().zip(data);
    sent.filter_map(|(field, value)| Some(format!("{} = {}", field.name, system.show(field.ty, (*value)?))))
        .join(", ")
}

fn describe(system: &System, fault: &Fault) -> String {
    format!("{}, in {}", fault.message, system.instances[fault.instance].name)
}

/// The trace of a counterexample that is a run of the reference semantics.
pub(super) fn trace(model: &RcheckModel, property: &Property, mut found: Violation) -> Result<Trace, Bug> {
    if let Some(fault) = &found.fault {
        found.run.end = End::Fault { message: describe(&model.system, fault) };
    }
    // Recording takes linear time, so it runs without limits: a counterexample must not be lost once it is
    // found.
    record(&mut Rules::new(model), &found.run, Some(property), &Budget::unlimited()).map_err(Bug::new)
}
