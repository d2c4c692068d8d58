//! Instantiates commands: replaces their choices by values, and their effects by one assignment for each slot.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use rustc_hash::FxHashMap;

use super::{Draft, Encoder, MAX_DEPTH, Meaning, NoEncoding, TRIPLE_SIZE};
use crate::command::{Command, Effect, NONE, Values};
use crate::expression::logic::{all, any, branch, not};
use crate::expression::terms::{FALSE, TRUE, choose, is, known, minus, number, variable};
use crate::expression::{DefinitionId, Expression, Reference, VariableId};

/// A command with one combination of its choices.
#[derive(Clone, Debug)]
pub struct Step {
    /// The triple in which it fires.
    pub draft: Draft,
    /// The condition under which it has a fault instead.
    pub fault: Expression,
}

/// The choices of a step, and the definitions that have been translated for them.
#[derive(Default)]
pub(super) struct Chosen {
    pub(super) values: Vec<Expression>,
    defined: FxHashMap<DefinitionId, Expression>,
}

/// For each assigned variable, its assignments in order, each as a condition and a value.
type Writes = BTreeMap<VariableId, Vec<(Expression, Expression)>>;

impl Encoder<'_> {
    /// Returns the steps of all commands.
    pub fn steps(&mut self) -> Result<Vec<Step>, NoEncoding> {
        let is_sound = not(self.translate(&self.system.fault, &[])?);
        let mut steps = Vec::new();
        for (position, command) in self.system.commands.iter().enumerate() {
            let choices: Vec<_> =
                command.choices.iter().map(|choice| self.values(&choice.values)).try_collect()?;
            for values in choices.into_iter().multi_cartesian_product() {
                self.charge(TRIPLE_SIZE + values.len())?;
                let mut chosen = self.chosen(command, &values)?;
                let is_enabled = all([is_sound.clone(), all(self.each(&command.guard, &mut chosen)?)]);
                if is_enabled == FALSE {
                    continue;
                }

                let fault = self.instantiate(&command.fault, &mut chosen)?;
                let guard = all([is_enabled.clone(), not(fault.clone())]);
                let effects = if guard == FALSE { &[][..] } else { &command.effects };
                let assignments = self.assignments(effects, &mut chosen)?;
                let label = self.names.step(position, &values);
                let draft =
                    Draft { label, guard, assignments, meaning: Meaning::Step(position, chosen.values) };
                steps.push(Step { draft, fault: all([fault, is_enabled]) });
            }
        }

        for step in &mut steps {
            step.draft.assignments.extend(self.preferences.iter().map(|preference| (*preference, number(0))));
        }
        Ok(steps)
    }

    /// Returns the triples that set the preferences for the next of the [steps](Encoder::steps).
    pub fn preferences(&self) -> Vec<Draft> {
        let mut drafts = Vec::new();
        for &id in &self.preferences {
            let declared = &self.definitions.structure.variables[id];
            for value in 1..=declared.greatest {
                let label = format!("{} {value}", declared.name);
                drafts.push(Draft {
                    label,
                    guard: is(id, 0),
                    assignments: vec![(id, number(value))],
                    meaning: Meaning::Nothing,
                });
            }
        }
        drafts
    }

    /// Translates an expression that always has a value, given the values of the choices that it reads.
    pub fn translate(
        &mut self,
        expression: &Expression,
        choices: &[Expression],
    ) -> Result<Expression, NoEncoding> {
        self.instantiate(expression, &mut Chosen { values: choices.to_vec(), ..Chosen::default() })
    }

    /// Returns the choices of a command. Those that are not among conditions have these `values`.
    fn chosen(&mut self, command: &Command, values: &[i64]) -> Result<Chosen, NoEncoding> {
        let mut chosen = Chosen::default();
        let mut rank = 0;
        for (choice, value) in command.choices.iter().zip(values) {
            if let Values::Among(conditions) = &choice.values {
                let conditions = self.each(conditions, &mut chosen)?;
                chosen.values.push(self.preferred(rank, &conditions)?);
                rank += 1;
            } else {
                chosen.values.push(number(*value));
            }
        }
        Ok(chosen)
    }

    /// Returns the value of a choice among `conditions`, which follows `rank` other such choices.
    fn preferred(&mut self, rank: usize, conditions: &[Expression]) -> Result<Expression, NoEncoding> {
        if conditions.len() > MAX_DEPTH {
            return Err(NoEncoding::TooLarge("alternatives in one choice"));
        }
        if rank == self.preferences.len() {
            let preference = self.flag(format!("choice {rank} prefers"));
            self.preferences.push(preference);
        }
        let preference = self.preferences[rank];
        let greatest = &mut self.definitions.structure.variables[preference].greatest;
        *greatest = (conditions.len() as i64 - 1).max(*greatest);

        let mut value = number(NONE);
        for (position, condition) in conditions.iter().enumerate().rev() {
            value = branch(condition.clone(), number(position as i64), value);
        }
        for (position, condition) in (0..).zip(conditions).skip(1) {
            value = branch(all([is(preference, position), condition.clone()]), number(position), value);
        }
        self.named("chosen", value)
    }

    /// Replaces the slots, choices and definitions in an expression, and folds the constants.
    pub(super) fn instantiate(
        &mut self,
        expression: &Expression,
        chosen: &mut Chosen,
    ) -> Result<Expression, NoEncoding> {
        self.charge(1)?;
        let mut operand = |position: usize| self.instantiate(&expression.operands()[position], chosen);
        Ok(match expression {
            Expression::Constant(_) => expression.clone(),
            Expression::Not(_) => not(operand(0)?),
            Expression::Negate(_) => minus(number(0), operand(0)?),
            Expression::Within(..) => operand(0)?,
            Expression::Known(low, high, _) => known(operand(0)?, *low, *high),
            Expression::Binary(operator, _) => Expression::binary(*operator, operand(0)?, operand(1)?),
            Expression::If(_) => choose(operand(0)?, operand(1)?, operand(2)?),
            Expression::All(operands) => all(self.each(operands, chosen)?),
            Expression::Any(operands) => any(self.each(operands, chosen)?),
            Expression::Atom(Reference::Variable(id)) => match self.variables.get(*id) {
                Some(encoded) => variable(*encoded),
                None => chosen.values[id.index() - self.variables.len()].clone(),
            },
            Expression::Atom(Reference::Defined(id) | Reference::Truth(id)) => {
                match self.defined[*id].as_ref().or(chosen.defined.get(id)) {
                    Some(translated) => translated.clone(),
                    None => self.definition(*id, chosen)?,
                }
            }
            Expression::Atom(_) | Expression::Nothing => unreachable!("commands have no such expressions"),
        })
    }

    /// Translates a definition. It keeps its name, apart from the number at the end.
    pub(super) fn definition(
        &mut self,
        id: DefinitionId,
        chosen: &mut Chosen,
    ) -> Result<Expression, NoEncoding> {
        let definition = &self.system.definitions[id];
        let value = self.instantiate(&definition.value, chosen)?;
        let stem = definition.name.trim_end_matches(|letter: char| letter.is_ascii_digit() || letter == '_');
        let translated = self.named(stem, value)?;
        chosen.defined.insert(id, translated.clone());
        Ok(translated)
    }

    fn each(
        &mut self,
        expressions: &[Expression],
        chosen: &mut Chosen,
    ) -> Result<Vec<Expression>, NoEncoding> {
        expressions.iter().map(|expression| self.instantiate(expression, chosen)).collect()
    }

    /// Returns one assignment for each slot that `effects` may change.
    pub(super) fn assignments(
        &mut self,
        effects: &[Effect],
        chosen: &mut Chosen,
    ) -> Result<Vec<(VariableId, Expression)>, NoEncoding> {
        let mut writes = Writes::new();
        self.collect(effects, &TRUE, chosen, &mut writes)?;

        let mut assignments = Vec::new();
        for (id, cases) in writes {
            if cases.len() > MAX_DEPTH {
                return Err(NoEncoding::TooLarge("assignments to one variable in a step"));
            }
            let value =
                cases.into_iter().fold(variable(id), |earlier, (path, value)| choose(path, value, earlier));
            assignments.push((id, value));
        }
        Ok(assignments)
    }

    /// Adds the assignments of `effects`, which are executed if `path` holds.
    fn collect(
        &mut self,
        effects: &[Effect],
        path: &Expression,
        chosen: &mut Chosen,
        writes: &mut Writes,
    ) -> Result<(), NoEncoding> {
        if *path == FALSE {
            return Ok(());
        }
        for effect in effects {
            self.charge(path.size())?;
            match effect {
                Effect::Set(slot, value) => {
                    writes
                        .entry(self.variables[*slot])
                        .or_default()
                        .push((path.clone(), self.instantiate(value, chosen)?));
                }
                Effect::If(condition, then, otherwise) => {
                    let condition = self.instantiate(condition, chosen)?;
                    self.collect(then, &all([path.clone(), condition.clone()]), chosen, writes)?;
                    self.collect(otherwise, &all([path.clone(), not(condition)]), chosen, writes)?;
                }
            }
        }
        Ok(())
    }
}
