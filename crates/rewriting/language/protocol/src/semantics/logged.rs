//! Finds the steps that fit an entry of a log, which gives only some arguments and some values of the next state.
//!
//! A given value is bound, and all values are tried for the rest. So an entry that gives everything takes one evaluation of a
//! guard and a block. The result also reports whether the model may have further steps that fit, which the instance lacks.

use std::borrow::Cow;
use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_text::value::{Field, Value};

use super::conjuncts::{Conjunct, split};
use super::evaluate::Evaluator;
use super::{Attempt, Interpreter, Known, MAX_STEPS, Need, Origin, Step, UNSET, note};
use crate::instance::{Instance, InteractionId, SlotId, State, reference};
use crate::model::{Action, ActionId, Body, ExprOrigin, NONE, Type};

/// The reason why an argument of a log is none of an action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Misfit {
    /// The action has no parameter with this name.
    Name(String),
    /// The argument has the wrong type or variant, or names a component that the instance lacks.
    Value(Field),
    /// The argument is beyond the bounds of the instance.
    Beyond(Field),
}

/// The steps that fit an entry.
#[derive(Debug, Default)]
pub struct Found {
    /// The steps. Until they are [completed](Interpreter::complete_steps), a slot that gets `any` is [`UNSET`].
    pub steps: Vec<Step>,
    /// Whether a step has been cut, because a value that it computes exceeds the bounds.
    pub is_cut: bool,
    /// Whether only some of infinitely many values were tried for a choice.
    pub is_open: bool,
}

impl Instance<'_> {
    /// Returns the value of each lowered parameter of an action, or [`UNSET`] if it is not `given`.
    ///
    /// # Errors
    /// An argument does not fit the action.
    pub fn arguments_given(&self, id: ActionId, given: &[Field]) -> Result<Vec<i64>, Misfit> {
        let locals = &self.protocol.actions[id].parameters;
        let mut arguments = vec![UNSET; locals.len()];
        for field in given {
            let (first, leaves) = self.leaves_given(id, field)?;
            for (position, leaf) in (first..).zip(leaves) {
                let ty = &locals[position].ty;
                arguments[position] = match leaf {
                    None => self.unused_argument(ty),
                    Some(leaf) => match self.scalar_given(ty, &leaf) {
                        Some(value) => value,
                        None if self.is_beyond(ty, &leaf) => return Err(Misfit::Beyond(field.clone())),
                        None => return Err(Misfit::Value(field.clone())),
                    },
                };
            }
        }
        Ok(arguments)
    }

    /// Returns the position of the first lowered parameter for an argument, and the leaves of its value.
    fn leaves_given(&self, id: ActionId, field: &Field) -> Result<(usize, Vec<Option<Value>>), Misfit> {
        let unknown = || Misfit::Name(field.name.clone());
        let Some(written) = self.protocol.names.notation.parameters.get(&id) else {
            let mut locals = self.protocol.actions[id].parameters.iter();
            let position = locals.position(|local| local.name == field.name).ok_or_else(unknown)?;
            return Ok((position, vec![Some(field.value.clone())]));
        };

        let position =
            written.iter().position(|parameter| parameter.name == field.name).ok_or_else(unknown)?;
        let first = written[..position].iter().map(|parameter| parameter.flat.ty.leaves().len()).sum();
        let leaves =
            written[position].flat.leaves_of(&field.value).ok_or_else(|| Misfit::Value(field.clone()))?;
        Ok((first, leaves))
    }

    /// Returns the argument for a leaf of an absent optional value.
    fn unused_argument(&self, ty: &Type) -> i64 {
        match self.protocol.unused_value(ty) {
            0 if self.protocol.is_unbounded_number(ty) => self.zero(ty),
            NONE if ty.ends().is_none() && !ty.is_optional => UNSET,
            value => value,
        }
    }

    /// Whether `given`, which is no value of `ty` in this instance, is one in an instance with higher bounds.
    pub fn is_beyond(&self, ty: &Type, given: &Value) -> bool {
        let protocol = self.protocol;
        let Some(id) = ty.component().filter(|id| protocol.value_sort(*id).is_some()) else { return false };
        let text = given.as_present().map(Value::to_string).unwrap_or_default();
        if protocol.is_unbounded_number(ty) {
            // The number may exceed 64 bits.
            let digits = if protocol.is_signed(ty) { text.strip_prefix('-').unwrap_or(&text) } else { &text };
            return !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
        }
        let number = text
            .strip_prefix(protocol.architecture.types[id].name.as_str())
            .and_then(|it| it.strip_prefix('#'));
        number.is_some_and(|number| number.parse().is_ok_and(|number: u64| number > 0))
    }
}

impl Interpreter<'_> {
    /// Adds the steps of an action whose arguments agree with those that are `given`. `mentioned` has the opaque and
    /// ordered values that a choice must try, besides those in the state.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub fn add_given_steps(
        &self,
        id: ActionId,
        given: &[i64],
        state: &State,
        mentioned: &Known,
        found: &mut Found,
    ) -> Result<(), Stop> {
        let protocol = self.instance.protocol;
        let action = &protocol.actions[id];
        let sums = if self.has_numbers { protocol.numbers.sums_of(&action.name) } else { &[] };
        let given = &given[..given.len() - sums.len()];
        let open = given.iter().positions(|value| *value == UNSET).collect_vec();
        let types = open.iter().map(|position| &action.parameters[*position].ty).collect_vec();
        let known = &self.known_for(&types, state, mentioned, action, given);
        found.is_open |= self.is_infinite_choice(&types, state)?;

        let uncut = if can_be_cut(&action.body) { protocol.value_sorts.uncut.get(&id) } else { None };
        let blank: State = state.iter().map(|_| UNSET).collect();
        let mut try_arguments = |arguments: &[i64], known: &Known| -> Result<(), Stop> {
            let origin = Origin::Action(id);
            let body = Some(&action.body);
            let count = found.steps.len();
            self.attempt(
                &Attempt { origin, arguments, body, state, known, guide: Some(&blank) },
                &[],
                &mut found.steps,
            )?;
            if let Some(uncut) = uncut
                && found.steps.len() == count
            {
                found.is_cut |= self.holds_for(&uncut.guard, arguments, state)? != Ok(false);
            }
            Ok(())
        };

        if self.instance.is_interned() && !open.is_empty() {
            // The guard confines the open arguments, and must not exclude those whose steps are cut.
            let action = uncut.map_or(Cow::Borrowed(action), |body| {
                Cow::Owned(Action { body: body.clone(), ..action.clone() })
            });
            return self.arguments(&action, given, state, known, &mut |arguments, known| {
                try_arguments(arguments, known).map(ControlFlow::Continue)
            });
        }
        self.choose(&types, known, &mut |chosen, known| {
            let mut arguments = given.to_vec();
            open.iter().zip(chosen).for_each(|(position, value)| arguments[*position] = *value);
            for sum in sums {
                arguments.push(self.sum(sum, &arguments, state)?);
            }
            try_arguments(&arguments, known)
        })
    }

    /// Adds the steps of an interaction.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub fn add_interaction_steps(
        &self,
        id: InteractionId,
        state: &State,
        found: &mut Found,
    ) -> Result<(), Stop> {
        let instance = self.instance;
        let participants = &instance.interactions[id].participants;
        let blank: State = state.iter().map(|_| UNSET).collect();
        let known = &self.known(state);
        let attempt = Attempt {
            origin: Origin::Interaction(id),
            arguments: &[],
            body: None,
            state,
            known,
            guide: Some(&blank),
        };
        self.attempt(&attempt, participants, &mut found.steps)?;

        for participant in participants {
            let owner = &[reference(participant.component)];
            for (_, transition) in
                instance.protocol.transitions_on(instance.type_of(participant.component), participant.port)
            {
                // The conjuncts for the bounds come last.
                for conjunct in transition.body.guard.conjuncts() {
                    if self.holds_for(conjunct, owner, state)? != Ok(true) {
                        found.is_cut |= conjunct.origin == ExprOrigin::Bound;
                        break;
                    }
                }
            }
        }
        Ok(())
    }

    /// Replaces each step by its outcomes. A slot that gets `any` has the value that is `given` for it, or else each value.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub fn complete_steps(
        &self,
        state: &State,
        mentioned: &Known,
        given: &mut dyn FnMut(SlotId) -> Option<i64>,
        found: &mut Found,
    ) -> Result<(), Stop> {
        let instance = self.instance;
        for mut step in std::mem::take(&mut found.steps) {
            let mut open = Vec::new();
            if let Ok(target) = &mut step.target {
                for slot in target.indices().filter(|slot| target[*slot] == UNSET).collect_vec() {
                    match given(slot).filter(|value| instance.slot_type(slot).contains(*value)) {
                        Some(value) => target[slot] = value,
                        None => open.push(slot),
                    }
                }
            }
            let (Ok(target), [_, ..]) = (&step.target, &open[..]) else {
                found.steps.push(step);
                continue;
            };

            let types = open.iter().map(|slot| instance.slot_type(*slot)).collect_vec();
            let mut known = self.known(target);
            for (sort, values) in self.known(state).enumerate() {
                known[sort].extend(values.iter().chain(&mentioned[sort]));
            }
            if let Origin::Action(id) = step.origin {
                note_arguments(&mut known, &instance.protocol.actions[id], &step.arguments);
            }
            found.is_open |= self.is_infinite_choice(&types, state)?;

            let mut target = target.clone();
            self.choose(&types, &known, &mut |values, _| {
                open.iter().zip(values).for_each(|(slot, value)| target[*slot] = *value);
                found.steps.push(Step { target: Ok(target.clone()), ..step.clone() });
                if found.steps.len().saturating_mul(target.len()) > 64 * MAX_STEPS {
                    Err(Stop::Work)
                } else {
                    Ok(())
                }
            })?;
        }
        Ok(())
    }

    /// Returns the first requirement of an action that is false whatever the arguments that are not `given`.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn false_need(&self, id: ActionId, given: &[i64], state: &State) -> Result<Option<Need>, Stop> {
        let action = &self.instance.protocol.actions[id];
        let mut conjuncts = Vec::new();
        split(&action.body.guard, action.span, &mut conjuncts);

        let mut evaluator = Evaluator::new(self, state, given);
        for (position, Conjunct { condition, span }) in conjuncts.into_iter().enumerate() {
            if evaluator.closed(condition)? == Some(0) {
                return Ok(Some(match action.arrow {
                    _ if condition.origin == ExprOrigin::Bound => Need::Bounds,
                    Some(_) if position == 0 => Need::Source,
                    _ => Need::Conjunct(span),
                }));
            }
        }
        Ok(None)
    }

    /// Returns the opaque and ordered values that the choice of the open arguments, of these `types`, must know.
    fn known_for(
        &self,
        types: &[&Type],
        state: &State,
        mentioned: &Known,
        action: &Action,
        given: &[i64],
    ) -> Known {
        let mut known = self.known(state);
        note_arguments(&mut known, action, given);
        for sort in types.iter().filter_map(|ty| ty.sort()).unique() {
            known[sort].extend(&mentioned[sort]);
        }
        known
    }

    /// Whether a choice of values of these `types` may have outcomes that the instance lacks.
    fn is_infinite_choice(&self, types: &[&Type], state: &State) -> Result<bool, Stop> {
        let instance = self.instance;
        if types.iter().filter_map(|ty| ty.sort()).any(|sort| instance.number_type(sort).is_some()) {
            return Ok(true);
        }
        Ok(types.iter().any(|ty| instance.protocol.is_value_sort(ty.member().unwrap_or(ty)))
            && self.is_open(state)?)
    }
}

fn can_be_cut(body: &Body) -> bool {
    body.guard.conjuncts().into_iter().any(|conjunct| conjunct.origin == ExprOrigin::Bound)
}

fn note_arguments(known: &mut Known, action: &Action, arguments: &[i64]) {
    for (parameter, value) in action.parameters.iter().zip(arguments) {
        note(known, &parameter.ty, *value);
    }
}
