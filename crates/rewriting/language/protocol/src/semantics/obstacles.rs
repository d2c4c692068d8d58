//! Lists the disabled steps of a state, each with its obstacles and with the components that it would change.
//!
//! This only explains states to the user. No verdict depends on it.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_rules::component::PortId;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::source::Span;

use super::conjuncts::{Conjunct, split};
use super::evaluate::{Evaluator, compare};
use super::{Interpreter, Origin, UNSET};
use crate::instance::{InteractionId, Participant, State, component, reference};
use crate::model::{
    ActionId, Expr, ExprKind, ExprOrigin, Initial, Local, Place, Quantifier, Statement, VariableId,
};

/// The maximum number of choices of arguments that are examined for one action, and of interactions.
const MAX_CHOICES: usize = 20_000;

/// The maximum number of values that are examined for a quantified name, unless they are components.
const MAX_VALUES: usize = 64;

/// A step that is disabled in a state, but whose arguments do not exclude it in all states.
#[derive(Clone, Debug)]
pub struct Disabled {
    /// The action or the interaction.
    pub origin: Origin,
    /// The value of each parameter of an action.
    pub arguments: Vec<i64>,
    /// The false conjuncts of the guard, or the participants that are not ready. There is at least one.
    pub obstacles: Vec<Obstacle>,
    /// The components that take the step, or that it would change, given the current references.
    pub involved: Vec<Involved>,
}

/// A requirement of a step that is not met.
#[derive(Clone, Debug)]
pub struct Obstacle {
    /// The requirement.
    pub need: Need,
    /// The part of the state that violates it.
    pub cause: Cause,
    /// Whether it is a conjunct about one component, which would hold if that had its initial values.
    pub is_acquired: bool,
}

/// A requirement of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    /// The component must be in a source state of its transition.
    Source,
    /// This conjunct of the guard must hold.
    Conjunct(Span),
    /// The values that the step computes must be within the bounds.
    Bounds,
    /// A participant must be in a state that has this port.
    Port(PortId),
    /// A participant is in such a state, but this guard must hold too.
    GuardedPort(PortId, Span),
}

/// The part of a state that gives a condition its value.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cause {
    /// The owners of the variables. A path counts for its last variable, so `to.locked` is about `to`.
    pub components: BTreeSet<ComponentId>,
    /// Whether a change to only some of the components could suffice.
    pub is_choice: bool,
    /// Whether a shared variable contributes.
    pub is_shared: bool,
}

impl Cause {
    /// Whether nothing but `component` contributes.
    pub fn is_only(&self, component: ComponentId) -> bool {
        !self.is_shared && self.components.iter().eq([&component])
    }
}

/// A component that is involved in a disabled step.
#[derive(Clone, Copy, Debug)]
pub struct Involved {
    /// The component.
    pub component: ComponentId,
    /// The outcome of the step's first test of the component.
    pub readiness: Readiness,
    /// Whether the step would change the component.
    pub is_changed: bool,
    /// Whether the component passes a test that it would fail with its initial values. So it has something to do in the step.
    pub is_prepared: bool,
}

/// The outcome of the first test of a component in a guard. That is usually the test of its state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Readiness {
    /// The component passes it.
    Ready,
    /// The component fails it.
    NotReady,
    /// The guard does not read the component.
    Untested,
}

/// The state whose disabled steps are listed.
#[derive(Clone, Copy)]
struct Situation<'a> {
    state: &'a State,
    /// The same state [with initial values](Interpreter::with_initial_values).
    reset: &'a State,
    /// The variables whose changes do not count.
    ignored: &'a [VariableId],
}

impl Interpreter<'_> {
    /// Calls `each` with the disabled steps of `state`. Returns `false` if they are too many, and some were skipped.
    /// A change of an `ignored` variable is no change of its component.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn disabled_steps(
        &self,
        state: &State,
        ignored: &[VariableId],
        each: &mut dyn FnMut(Disabled),
    ) -> Result<bool, Stop> {
        let instance = self.instance;
        let reset = self.with_initial_values(state);
        let situation = Situation { state, reset: &reset, ignored };
        let known = self.known(state);
        let mut is_complete = instance.interactions.len() <= MAX_CHOICES;
        for (id, action) in instance.protocol.actions.enumerate() {
            let mut conjuncts = Vec::new();
            split(&action.body.guard, action.span, &mut conjuncts);

            let types = action.parameters.iter().map(|parameter| &parameter.ty).collect_vec();
            let mut choices = 0;
            let listed = self.choose(&types, &known, &mut |arguments, _| {
                if let Some(step) = self.disabled_action(id, &conjuncts, arguments, situation)? {
                    each(step);
                }
                choices += 1;
                if choices > MAX_CHOICES { Err(Stop::Work) } else { Ok(()) }
            });
            match listed {
                Err(Stop::Work) => is_complete = false,
                other => other?,
            }
            self.budget.check()?;
        }

        for id in instance.interactions.indices().take(MAX_CHOICES) {
            if let Some(step) = self.disabled_interaction(id, situation)? {
                each(step);
            }
        }
        Ok(is_complete)
    }

    /// Returns `state` with an initial value in each slot for which these are listed.
    fn with_initial_values(&self, state: &State) -> State {
        let mut reset = state.clone();
        for (id, slot) in self.instance.slots.enumerate() {
            if let Initial::OneOf(values) = &slot.initial
                && !values.contains(&state[id])
                && let Some(first) = values.first()
            {
                reset[id] = *first;
            }
        }
        reset
    }

    fn disabled_action(
        &self,
        id: ActionId,
        conjuncts: &[Conjunct<'_>],
        arguments: &[i64],
        Situation { state, reset, ignored }: Situation<'_>,
    ) -> Result<Option<Disabled>, Stop> {
        let protocol = self.instance.protocol;
        let action = &protocol.actions[id];
        let mut evaluator = Evaluator::new(self, state, arguments);

        let mut obstacles = Vec::new();
        let mut tested = BTreeMap::new();
        let mut prepared = BTreeSet::new();
        for (position, &Conjunct { condition, span }) in conjuncts.iter().enumerate() {
            // A runtime error is usually excluded by an earlier conjunct.
            let Some(value) = evaluator.closed(condition)? else { continue };
            let need = match action.arrow {
                Some(_) if position == 0 => Need::Source,
                _ if condition.origin == ExprOrigin::Bound => Need::Bounds,
                _ => Need::Conjunct(span),
            };
            if value == 0 && need != Need::Bounds && evaluator.is_fixed(condition) {
                return Ok(None);
            }

            let mut cause = Cause::default();
            evaluator.add_cause(condition, &mut cause)?;
            for &component in &cause.components {
                let fails = value == 0 && cause.is_only(component);
                tested.entry(component).or_insert(if fails { Readiness::NotReady } else { Readiness::Ready });
            }

            let is_acquired = !cause.is_shared
                && cause.components.len() == 1
                && Evaluator::new(self, reset, arguments).closed(condition)? != Some(value);
            if value == 0 {
                obstacles.push(Obstacle { need, cause, is_acquired });
            } else if is_acquired {
                prepared.extend(cause.components);
            }
        }
        if obstacles.is_empty() {
            return Ok(None);
        }

        let mut changed = BTreeSet::new();
        evaluator.add_changed(&action.body.block, ignored, &mut changed)?;
        let owner = if action.arrow.is_some() { component(arguments[0]) } else { None };
        let mut involved = Vec::new();
        for component in owner.into_iter().chain(changed.iter().copied()).unique() {
            let readiness = tested.get(&component).copied().unwrap_or(Readiness::Untested);
            involved.push(Involved {
                component,
                readiness,
                is_changed: changed.contains(&component),
                is_prepared: prepared.contains(&component),
            });
        }
        Ok(Some(Disabled { origin: Origin::Action(id), arguments: arguments.to_vec(), obstacles, involved }))
    }

    fn disabled_interaction(
        &self,
        id: InteractionId,
        Situation { state, ignored, .. }: Situation<'_>,
    ) -> Result<Option<Disabled>, Stop> {
        let instance = self.instance;
        let mut obstacles = Vec::new();
        let mut involved = Vec::new();
        for &Participant { component, port } in &instance.interactions[id].participants {
            let mut evaluator = Evaluator::new(self, state, &[reference(component)]);
            let mut need = Some(Need::Port(port));
            let mut changed = BTreeSet::new();
            for (_, transition) in instance.protocol.transitions_on(instance.type_of(component), port) {
                if evaluator.closed(&transition.body.guard)? != Some(0) {
                    need = None;
                    evaluator.add_changed(&transition.body.block, ignored, &mut changed)?;
                } else if need.is_some()
                    && let Some(guard) = transition.arrow.guard
                    && evaluator.closed(transition.body.guard.conjuncts()[0])? == Some(1)
                {
                    need = Some(Need::GuardedPort(port, guard));
                }
            }

            let has_port = need != Some(Need::Port(port));
            let readiness = if has_port { Readiness::Ready } else { Readiness::NotReady };
            involved.push(Involved {
                component,
                readiness,
                is_changed: !changed.is_empty(),
                is_prepared: has_port,
            });
            let cause = Cause { components: [component].into(), ..Cause::default() };
            obstacles.extend(need.map(|need| Obstacle { need, cause, is_acquired: false }));
        }

        let step = Disabled { origin: Origin::Interaction(id), arguments: Vec::new(), obstacles, involved };
        Ok(Some(step).filter(|step| !step.obstacles.is_empty()))
    }
}

impl Evaluator<'_> {
    /// Whether an expression has the same value in all states.
    fn is_fixed(&self, expression: &Expr) -> bool {
        !expression.mentions(|variable| !self.interpreter.instance.protocol.is_arithmetic(variable))
    }

    /// Adds the part of the state that gives `expression` its value.
    fn add_cause(&mut self, expression: &Expr, cause: &mut Cause) -> Result<(), Stop> {
        let protocol = self.interpreter.instance.protocol;
        match &expression.kind {
            ExprKind::Read(place) if !protocol.is_arithmetic(place.variable) => {
                let owner = self.actor_of(place)?;
                cause.components.extend(owner);
                if owner.is_none() {
                    // A shared reference, such as the owner of a lock, names the component to wait for.
                    cause.is_shared = true;
                    cause.components.extend(self.actor(expression)?);
                }
            }

            ExprKind::And(operands) | ExprKind::Or(operands) => {
                let decisive = i64::from(matches!(expression.kind, ExprKind::Or(_)));
                let mut deciding = Vec::new();
                for operand in operands {
                    if self.closed(operand)? == Some(decisive) {
                        deciding.push(operand);
                    }
                }
                match deciding.iter().find(|operand| self.is_fixed(operand)).or(deciding.first()) {
                    Some(operand) => self.add_cause(operand, cause)?,
                    None => {
                        let mut contributions = 0;
                        for operand in operands {
                            let before = cause.components.len();
                            self.add_cause(operand, cause)?;
                            contributions += usize::from(cause.components.len() > before);
                        }
                        cause.is_choice |= contributions > 1;
                    }
                }
            }

            ExprKind::Quantified(quantifier, name, body) => {
                let Some(value) = self.closed(expression)? else { return Ok(()) };
                let neutral = i64::from(*quantifier != Quantifier::Exists);
                cause.is_choice |= value == neutral && protocol.is_actor(&name.ty);
                self.add_instances(name, body, Some(value), neutral, cause)?;
            }
            ExprKind::Sum(name, body) => self.add_instances(name, body, None, 0, cause)?,
            ExprKind::Compare(comparison, sides) => self.add_comparison(*comparison, sides, cause)?,

            ExprKind::If(parts) => {
                self.add_cause(&parts[0], cause)?;
                let branch = if self.closed(&parts[0])? == Some(0) { &parts[2] } else { &parts[1] };
                self.add_cause(branch, cause)?;
            }
            _ => {
                for operand in expression.operands() {
                    self.add_cause(operand, cause)?;
                }
            }
        }
        Ok(())
    }

    /// Adds the cause of a comparison. A count that is too small is due to the components that it omits.
    fn add_comparison(
        &mut self,
        comparison: Comparison,
        sides: &[Expr; 2],
        cause: &mut Cause,
    ) -> Result<(), Stop> {
        let protocol = self.interpreter.instance.protocol;
        for (position, side) in sides.iter().enumerate() {
            if let ExprKind::Sum(name, body) = &side.kind
                && side.is_count()
                && protocol.is_actor(&name.ty)
                && let Some(left) = self.closed(&sides[0])?
                && let Some(right) = self.closed(&sides[1])?
            {
                let mut values = [left, right];
                let is_less = values[position] < values[1 - position];
                values[position] += 1;
                let flips = compare(comparison, values[0], values[1]) != compare(comparison, left, right);

                cause.is_choice = true;
                self.add_instances(name, body, Some(i64::from(!is_less && !flips)), 0, cause)?;
            } else {
                self.add_cause(side, cause)?;
            }
        }
        Ok(())
    }

    /// Adds the cause of `body` for each value of `name` for which it has the `wanted` value, or else for all.
    fn add_instances(
        &mut self,
        name: &Local,
        body: &Expr,
        wanted: Option<i64>,
        neutral: i64,
        cause: &mut Cause,
    ) -> Result<(), Stop> {
        let instance = self.interpreter.instance;
        let values = if instance.protocol.is_actor(&name.ty) {
            instance.values(&name.ty).collect_vec()
        } else {
            // An empty set has no relevant value, but any value reveals its owner.
            let relevant = self.range(name, body, neutral)?.take(MAX_VALUES);
            instance.values(&name.ty).take(1).chain(relevant).collect_vec()
        };

        for value in values {
            self.bind(name, value);
            if wanted.is_none() || self.closed(body)? == wanted {
                self.add_cause(body, cause)?;
            }
        }
        Ok(())
    }

    /// Adds the components that `block` would change. It skips each statement that has a runtime error.
    fn add_changed(
        &mut self,
        block: &[Statement],
        ignored: &[VariableId],
        changed: &mut BTreeSet<ComponentId>,
    ) -> Result<(), Stop> {
        for statement in block {
            match statement {
                Statement::Assign { place, .. } if ignored.contains(&place.variable) => {}
                Statement::Assign { place, value } => {
                    // Any value but a constant may differ by the time that the step is enabled.
                    let constant = value.as_ref().and_then(|value| match value.kind {
                        ExprKind::Constant(constant) => Some(constant),
                        _ => None,
                    });
                    if constant.is_none() || self.read(place).ok() != constant {
                        changed.extend(self.actor_of(place)?);
                    }
                }
                Statement::Let(name, expression) => {
                    let value = self.closed(expression)?;
                    self.bind(name, value.unwrap_or(UNSET));
                }
                Statement::If(condition, then, otherwise) => {
                    if let Some(value) = self.closed(condition)? {
                        self.add_changed(if value == 0 { otherwise } else { then }, ignored, changed)?;
                    }
                }
                Statement::For(name, body) => {
                    for value in self.rounds(name, body, &[])? {
                        self.bind(name, value);
                        self.add_changed(body, ignored, changed)?;
                    }
                }
                Statement::Fail(..) => {}
            }
        }
        Ok(())
    }

    /// Returns the component to which a place [belongs](crate::model::Protocol::holder), if there is one.
    fn actor_of(&mut self, place: &Place) -> Result<Option<ComponentId>, Stop> {
        let holder = self.interpreter.instance.protocol.holder(place.variable);
        match holder.and_then(|holder| place.operands().nth(holder.operand)) {
            Some(owner) => self.actor(owner),
            None => Ok(None),
        }
    }

    /// Returns the component of the user's that an expression refers to, if there is one.
    fn actor(&mut self, expression: &Expr) -> Result<Option<ComponentId>, Stop> {
        if !self.interpreter.instance.protocol.is_actor(&expression.ty) {
            return Ok(None);
        }
        Ok(self.closed(expression)?.and_then(component))
    }
}
