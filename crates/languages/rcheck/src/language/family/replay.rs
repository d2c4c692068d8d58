//! Converts traces of a translation to runs of R-CHECK's reference semantics.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{Bug, CheckResult, End, Event, Failure, PropertyId, Trace, Value, Variable};

use super::Agents;
use super::runs::violation;
use super::sizes::Fixed;
use crate::replication::{Party, Replicated, Translation, UnitId};
use crate::runs::{Run, Violation};
use crate::semantics::initial::{Quota, initial_values};
use crate::semantics::step::{Halt, Message, State, Step, steps};
use crate::syntax::model::System;

/// The values of the variables of a translation, by name.
pub(super) type Valuation = BTreeMap<String, String>;

pub(super) fn valuation(variables: &[Variable], values: &[Value]) -> Valuation {
    variables.iter().map(Variable::to_string).zip(values.iter().map(Value::to_string)).collect()
}

/// A bijection between the instances of a system and the agents in an instance of its translation.
pub(super) struct Correspondence<'a> {
    replicated: &'a Replicated,
    translation: &'a Translation,
    pub(super) system: &'a System,
    parties: Vec<Party>,
}

impl Correspondence<'_> {
    /// Returns the variables of the translation that store `state`, with their values.
    pub(super) fn encode(&self, state: &State) -> Valuation {
        let agents = itertools::izip!(&self.parties, &state.locations, &state.locals);
        agents
            .flat_map(|(party, location, locals)| {
                self.replicated.encode(&self.parties, party, *location, locals)
            })
            .collect()
    }

    /// Returns the initial state that `values` encodes.
    pub(super) fn initial(&self, values: &Valuation) -> Result<State, Failure> {
        let mut locals = Vec::new();
        for (id, party) in self.system.instances.indices().zip(&self.parties) {
            let mut candidates =
                initial_values(self.system, id, Quota::ALL).map_err(|_| Stop::Work)?.into_iter();
            let found = candidates
                .find(|locals| includes(values, self.replicated.encode(&self.parties, party, 0, locals)));
            locals.push(
                found.ok_or_else(|| {
                    Bug::new(format!("only the translation has the initial state {values:?}"))
                })?,
            );
        }
        Ok(State { locations: vec![0; locals.len()], locals })
    }

    /// Whether `step` is the step of the translation that has this event and leads to these values.
    pub(super) fn matches(&self, step: &Step, event: &Event, values: &Valuation) -> bool {
        let message = &step.message;
        let actors = message.commands().take(if message.channel.is_some() { 1 } else { 2 }).collect_vec();
        let action = event.label.split_once('(').map_or(event.label.as_str(), |(name, _)| name);
        let members = actors.iter().filter_map(|(id, _)| self.parties[id.index()].member.as_ref());
        actors
            .iter()
            .map(|(id, command)| (self.parties[id.index()].unit, *command))
            .eq(self.replicated.commands_of(action))
            && members.eq(event.participants.iter().map(|participant| &participant.agent))
            && includes(values, self.encode(&step.target))
            && includes(values, self.labels(message))
    }

    /// Returns the values that the variables for labels have after `message`.
    fn labels(&self, message: &Message) -> Valuation {
        let pairs =
            self.system.instances.indices().zip(&self.parties).cartesian_product(&self.translation.labels);
        pairs
            .filter(|((_, party), label)| party.unit == label.unit)
            .map(|((id, party), label)| {
                (party.place(&label.name), message.executes((id, label.command)).to_string())
            })
            .collect()
    }

    /// Returns the run that corresponds to a trace of the translation, up to its first runtime error.
    pub(super) fn follow(&self, trace: &Trace, budget: &Budget) -> Result<Violation, Failure> {
        let mut values = trace.initial.clone();
        let mut state = self.initial(&valuation(&trace.variables, &values))?;
        let mut run = Run { initial: state.clone(), steps: Vec::new(), end: End::Open };
        loop {
            budget.check()?;
            let enabled = match steps(self.system, &state) {
                Ok(enabled) => enabled,
                Err(Halt::Fault(fault)) => return Ok(Violation { run, fault: Some(fault) }),
                Err(Halt::TooMany) => return Err(Stop::Work.into()),
            };
            let Some(recorded) = trace.steps.get(run.steps.len()) else {
                run.end = match trace.end {
                    _ if enabled.is_empty() => End::Deadlock,
                    End::Open | End::Loop { .. } => trace.end.clone(),
                    _ => return Err(Bug::new("only the run of the translation ends").into()),
                };
                return Ok(Violation { run, fault: None });
            };
            recorded.apply(&mut values);
            let after = valuation(&trace.variables, &values);
            let step = enabled.into_iter().find(|step| self.matches(step, &recorded.event, &after));
            let step = step.ok_or_else(|| {
                Bug::new(format!("only the translation has the step {}", recorded.event.label))
            })?;
            state.clone_from(&step.target);
            run.steps.push(step);
        }
    }
}

fn includes(values: &Valuation, part: impl IntoIterator<Item = (String, String)>) -> bool {
    part.into_iter().all(|(name, value)| values.get(&name) == Some(&value))
}

impl Agents {
    /// Returns the components of each group, in an instance of the translation that has these variables.
    fn components(&self, variables: &[Variable]) -> BTreeMap<UnitId, Vec<String>> {
        let of_type = |name: &str| {
            let owners = variables.iter().map(|variable| &variable.agent).unique();
            owners.filter(|owner| owner.split('#').next() == Some(name)).cloned().collect()
        };
        self.groups().map(|(id, group)| (id, of_type(&group.name))).collect()
    }

    /// Returns one correspondence for each choice of components for the instances that a property names.
    pub(super) fn correspondences<'a>(
        &'a self,
        id: PropertyId,
        fixed: &'a Fixed,
        translation: &'a Translation,
        variables: &[Variable],
    ) -> impl Iterator<Item = Correspondence<'a>> + use<'a> {
        let system = &fixed.model.system;
        let named = self.named_in(id, fixed);
        let components = self.components(variables);
        let choices = components.iter().map(|(group, members)| {
            members
                .clone()
                .into_iter()
                .permutations(named.iter().filter(|id| fixed.units[id.index()] == *group).count())
        });
        choices.collect_vec().into_iter().multi_cartesian_product().map(move |chosen| {
            let mut parties = fixed.units.iter().map(|&unit| Party { unit, member: None }).collect_vec();
            for ((group, members), chosen) in components.iter().zip(chosen) {
                let instances = self.by_role(id, fixed).filter(|id| fixed.units[id.index()] == *group);
                for (id, member) in instances.zip_eq(chosen.iter().chain(members).unique()) {
                    parties[id.index()].member = Some(member.clone());
                }
            }
            Correspondence { replicated: &self.replicated, translation, system, parties }
        })
    }

    /// Converts the counterexample to an obligation to one of the property. Returns `None` if the run does
    /// not violate the property, which is possible because some obligations are only sufficient.
    pub(super) fn counterexample(
        &self,
        id: PropertyId,
        translation: &Translation,
        trace: &Trace,
        budget: &Budget,
    ) -> Result<Option<CheckResult>, Failure> {
        let sizes = self.components(&trace.variables).values().map(Vec::len).collect_vec();
        if sizes.iter().zip(self.smallest(id)).any(|(size, least)| *size < least) {
            return Ok(None);
        }
        let fixed = self.with_sizes(&sizes, &self.named(id))?;
        let goal = fixed.goal(self.property(id))?;
        let runs = self
            .correspondences(id, &fixed, translation, &trace.variables)
            .map(|correspondence| correspondence.follow(trace, budget));
        let found =
            runs.filter_map_ok(|run| violation(&fixed.model.system, goal, run, budget)).next().transpose()?;
        found.map(|found| self.violated(id, fixed, found, budget)).transpose()
    }
}
