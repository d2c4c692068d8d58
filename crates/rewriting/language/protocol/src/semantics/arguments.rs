//! Takes the arguments of a step in an interned instance from its guard, and draws them for random runs.

use std::cell::RefCell;
use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;

use super::evaluate::Evaluator;
use super::intervals::Intervals;
use super::{Attempt, Interpreter, Known, MAX_STEPS, Origin, Step, UNSET, note};
use crate::instance::State;
use crate::model::{Action, Local, Type};

/// The number of values above which a parameter waits for the others, which may confine it.
pub(super) const MANY: u64 = 64;

/// The number of values that a random choice tries before it gives up.
const DRAWS: u64 = 16;

/// The values that the choices of an interned instance try.
pub enum Selection {
    /// All of them.
    All,
    /// Only these for a parameter that is a number. That suffices to find a step whose name is known.
    Numbers(Vec<i64>),
    /// A few random ones. So the lack of a step or of an initial state shows nothing.
    Random(RefCell<Random>),
}

/// A function that receives arguments, with the opaque and ordered values that are known then.
pub(super) type OnArguments<'f> = &'f mut dyn FnMut(&[i64], &Known) -> Result<ControlFlow<()>, Stop>;

impl Interpreter<'_> {
    /// Returns an interpreter of the same interned instance, whose choices try these values.
    #[must_use]
    pub fn selecting(&self, selection: Selection) -> Self {
        Interpreter {
            selection,
            has_numbers: self.has_numbers,
            ..Interpreter::new(self.instance, &self.budget)
        }
    }

    /// Reorders `items` if the selection is random.
    pub(super) fn shuffle<T>(&self, items: &mut [T]) {
        if let Selection::Random(random) = &self.selection {
            items.sort_by_cached_key(|_| random.borrow_mut().number());
        }
    }

    /// Returns `values`, or some of them in random order. Of many, those near an end or the middle are more likely.
    pub(super) fn selected(&self, values: Intervals) -> Result<Vec<i64>, Stop> {
        let size = values.size();
        let Selection::Random(random) = &self.selection else {
            return if size > MAX_STEPS as u64 { Err(Stop::Work) } else { Ok(values.collect()) };
        };
        let random = &mut *random.borrow_mut();
        if size <= MANY {
            return Ok(values.sorted_by_cached_key(|_| random.number()).collect());
        }

        let mut drawn = Vec::new();
        for _ in 0..DRAWS {
            let scale = 1 << random.below(size.ilog2().into());
            let distance = random.below(scale);
            let ranks = [distance, distance, size - 1 - distance, size / 2 + distance, random.below(size)];
            drawn.push(values.ranked(ranks[random.below(ranks.len() as u64) as usize]));
        }
        Ok(drawn)
    }

    /// Calls `each` with the arguments for which the guard of `action` may hold or fail, until it breaks. The first ones are
    /// `given`.
    pub(super) fn arguments(
        &self,
        action: &Action,
        given: &[i64],
        state: &State,
        known: &Known,
        each: OnArguments<'_>,
    ) -> Result<(), Stop> {
        let mut evaluator = Evaluator::new(self, state, given);
        evaluator.locals.resize(action.parameters.len(), UNSET);
        self.complete(action, &mut evaluator, known, each).map(drop)
    }

    /// Binds the remaining parameters in all ways.
    fn complete(
        &self,
        action: &Action,
        evaluator: &mut Evaluator<'_>,
        known: &Known,
        each: OnArguments<'_>,
    ) -> Result<ControlFlow<()>, Stop> {
        let mut next: Option<(&Local, Intervals)> = None;
        for (position, parameter) in action.parameters.iter().enumerate() {
            let fewest = next.as_ref().map_or(u64::MAX, |(_, values)| values.size());
            if evaluator.locals[position] == UNSET && fewest > MANY {
                let values = evaluator.relevant(parameter, &action.body.guard, 0)?;
                if values.is_empty() {
                    return Ok(ControlFlow::Continue(()));
                }
                let values = values.intersection(&self.offered(&parameter.ty, known)?);
                if values.size() < fewest {
                    next = Some((parameter, values));
                }
            }
        }
        let Some((parameter, values)) = next else {
            return each(&evaluator.locals[..action.parameters.len()], known);
        };

        let name = || format!("`{}` of `{}`", parameter.name, action.name);
        let selected = self.selected(values);
        if selected.is_err() {
            self.instance.unconfined.get_or_init(name);
        }
        for value in selected? {
            let mut known = known.clone();
            note(&mut known, &parameter.ty, value);
            evaluator.bind(parameter, value);
            if self.complete(action, evaluator, &known, each)?.is_break() {
                return Ok(ControlFlow::Break(()));
            }
        }
        evaluator.bind(parameter, UNSET);
        Ok(ControlFlow::Continue(()))
    }

    /// Returns the values for a parameter, regardless of the guard.
    fn offered(&self, ty: &Type, known: &Known) -> Result<Intervals, Stop> {
        let instance = self.instance;
        let (numbers, zero) = match &self.selection {
            _ if ty.sort().is_some() => return Ok(self.choices(ty, known)?.into_iter().collect()),
            Selection::Numbers(numbers) if instance.protocol.is_unbounded_number(ty) => {
                (numbers, instance.zero(ty))
            }
            Selection::Numbers(numbers) if ty.ends().is_some() => (numbers, 0),
            _ => return Ok(instance.intervals(ty)),
        };

        // The content of an absent argument is not in the name.
        let unused = instance.protocol.unused_value(ty);
        let named: Intervals =
            numbers.iter().chain([&unused]).map(|number| number.saturating_add(zero)).collect();
        Ok(named.intersection(&instance.intervals(ty)))
    }

    /// Returns an enabled step of one `origin` whose first arguments are `given`, without listing the others. These must be
    /// values of their types. Of several outcomes, it returns the one that is most like `guide`, or else a selected one.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub fn step_of(
        &self,
        origin: Origin,
        given: &[i64],
        state: &State,
        known: &Known,
        guide: Option<&State>,
    ) -> Result<Option<Step>, Stop> {
        let mut steps = Vec::new();
        let attempt = Attempt { origin, arguments: given, body: None, state, known, guide };
        match origin {
            Origin::Interaction(id) => {
                self.attempt(&attempt, &self.instance.interactions[id].participants, &mut steps)?
            }
            Origin::Action(id) => {
                let action = &self.instance.protocol.actions[id];
                let mut known = known.clone();
                for (parameter, value) in action.parameters.iter().zip(given) {
                    note(&mut known, &parameter.ty, *value);
                }

                let each = &mut |arguments: &[i64], known: &Known| {
                    self.attempt(
                        &Attempt { arguments, known, body: Some(&action.body), ..attempt },
                        &[],
                        &mut steps,
                    )?;
                    Ok(if steps.is_empty() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
                };
                self.arguments(action, given, state, &known, each)?;
            }
        }
        if steps.len() <= 1 {
            return Ok(steps.pop());
        }

        self.shuffle(&mut steps);
        let distance = |step: &Step| match (&step.target, guide) {
            (Ok(target), Some(guide)) => target.iter().zip(guide).filter(|(new, old)| new != old).count(),
            (Err(_), Some(_)) => usize::MAX,
            (_, None) => 0,
        };
        Ok(steps.into_iter().min_by_key(distance))
    }

    /// Returns an enabled step that satisfies `is_wanted`, with one of its outcomes. An interned instance lists no later steps.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub fn first_step(&self, state: &State, is_wanted: &dyn Fn(&Step) -> bool) -> Result<Option<Step>, Stop> {
        let instance = self.instance;
        if !instance.is_interned() {
            return Ok(self.enabled_steps(state)?.into_iter().find(is_wanted));
        }

        let known = &self.known(state);
        let is_random = matches!(self.selection, Selection::Random(_));
        let guide = if is_random { None } else { Some(state) };
        let actions = instance.protocol.actions.indices().map(Origin::Action);
        let mut origins =
            actions.chain(instance.interactions.indices().map(Origin::Interaction)).collect_vec();
        self.shuffle(&mut origins);

        let mut steps = Vec::new();
        let mut tries = 0;
        for origin in origins {
            let attempt = Attempt { origin, arguments: &[], body: None, state, known, guide };
            match origin {
                Origin::Interaction(id) => {
                    self.attempt(&attempt, &instance.interactions[id].participants, &mut steps)?
                }
                Origin::Action(id) => {
                    let action = &instance.protocol.actions[id];
                    self.arguments(action, &[], state, known, &mut |arguments, known| {
                        self.attempt(
                            &Attempt { arguments, known, body: Some(&action.body), ..attempt },
                            &[],
                            &mut steps,
                        )?;
                        steps.retain(is_wanted);
                        tries += 1;
                        // A search relies on this function to succeed wherever `steps` does.
                        if tries > MAX_STEPS && matches!(self.selection, Selection::Random(_)) {
                            return Err(Stop::Work);
                        }
                        Ok(if steps.is_empty() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
                    })?;
                }
            }

            steps.retain(is_wanted);
            if !steps.is_empty() {
                break;
            }
        }
        self.shuffle(&mut steps);
        Ok(steps.into_iter().next())
    }
}
