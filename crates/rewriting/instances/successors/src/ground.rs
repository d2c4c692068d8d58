//! Grounds an instance: turns its actions and interactions into guarded commands over its slots.
//!
//! Take `action set(p: Proc, v: 0..3) when !p.done { p.x := v; }` in an instance with two processes. It becomes two commands. That
//! of the first process tests the slot of its `done`, and assigns the slot of its `x`. The value `v` remains a choice of the command.
//!
//! There is one command for each choice of component parameters. Everything else that a step can choose becomes a
//! [`Choice`]: its other parameters, the transition of each participant, and the value of each `any`. Variable
//! number `i` of an expression is slot `i`, and the choices of a command follow the slots.
//!
//! Every expression has a value in every state. Runtime errors are separate conditions, which fold to `false` where
//! the types exclude them.

mod arithmetic;
mod lets;
mod numbers;
mod terms;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_program::command::{Choice, Command, Commands, Effect, Sort, Values, conditional};
use paramcheck_program::expression::logic::{all, any, conjuncts, not};
use paramcheck_program::expression::terms::{FALSE, TRUE, is, number, variable};
use paramcheck_program::expression::{Expression, VariableId};
use paramcheck_program::goal::StateCondition;
use paramcheck_rewriting_protocol::instance::{
    Instance, NotBuilt, Participant, SlotId, component, reference,
};
use paramcheck_rewriting_protocol::model::{
    Action, Body, Domain, Expr, ExprKind, Initial, PortTransitionId, Protocol, Relation, Statement, Type,
};
use paramcheck_rewriting_protocol::semantics::Origin;
use paramcheck_rewriting_protocol::temporal::Label;
use paramcheck_rewriting_rules::error::structure::Relation::Left;
use paramcheck_rewriting_unfolding::net::ComponentId;
use terms::{Grounder, Term};

/// The maximum number of commands into which `each` divides one.
const MAX_PARTS: usize = 1 << 12;

/// A step for one choice of component parameters.
#[derive(Clone)]
struct Labeled {
    label: Label,
    command: Command,
}

/// Returns the values of a type in an instance.
fn values_of(instance: &Instance<'_>, ty: &Type) -> Values {
    match ty.domain {
        Domain::Range { low, high } => Values::Range(low, high),
        Domain::Subset(ref member) => Values::Range(0, instance.subsets(member) - 1),
        Domain::Sort(sort) => Values::Sort { sort: Idx::new(sort.index()), is_optional: ty.is_optional },
        _ => Values::Listed(instance.values(ty).collect()),
    }
}

/// Returns the variable of a slot.
pub(crate) fn slot_variable(slot: SlotId) -> VariableId {
    VariableId::new(slot.index())
}

/// Whether `expression` is the order of two natural numbers of the same type.
pub(crate) fn compares_numbers(protocol: &Protocol, expression: &Expr) -> bool {
    let ExprKind::Related(Relation::Tree(Left), both) = &expression.kind else { return false };
    protocol.natural(&both[0].ty).is_some() && both[0].ty.domain == both[1].ty.domain
}

/// Returns the commands of all actions, then those of all interactions. Commands that are never enabled may be left
/// out. Each has a label. There is no initial state until the caller supplies the [`initial`] command.
///
/// # Errors
/// The commands are too large, or the budget is exhausted.
pub fn commands(instance: &Instance<'_>, budget: &Budget) -> Result<(Commands, Vec<Label>), NotBuilt> {
    let mut grounder = Grounder::new(instance, "its steps", budget);
    let mut commands = Vec::new();
    for (id, action) in instance.protocol.actions.enumerate() {
        grounder.enter(format!("the step `{}`", action.name));
        let references = action.parameters.iter().filter(|parameter| parameter.ty.component().is_some());
        let references = references.map(|parameter| instance.values(&parameter.ty).filter_map(component));
        for arguments in references.multi_cartesian_product() {
            grounder.action(Origin::Action(id), action, arguments, &mut commands)?;
        }
    }

    grounder.enter("its interactions".to_owned());
    for (id, interaction) in instance.interactions.enumerate() {
        grounder.start(0)?;
        let mut step = Labeled::new(Label::new(instance, Origin::Interaction(id), &[]));
        let chosen = grounder.participants(&interaction.participants, &mut step)?;
        grounder.finish(step, &chosen, &mut commands)?;
    }

    let (labels, commands) = commands.into_iter().map(|step| (step.label, step.command)).unzip();
    let slots = instance.slots.indices().map(|slot| values_of(instance, instance.slot_type(slot))).collect();
    let sorts =
        instance.protocol.sorts.iter().map(|sort| if sort.is_ordered { Sort::Ordered } else { Sort::Opaque });
    let system = Commands {
        sorts: sorts.collect(),
        definitions: grounder.definitions,
        is_terminated: is_terminated(instance, budget)?,
        ..Commands::new(slots, Command::new(FALSE, Vec::new()), commands)
    };
    Ok((system, labels))
}

/// Returns the command whose outcomes are the initial states. It reads no slot, and assigns all of them. Its fault is
/// that of the `init` conditions.
///
/// # Errors
/// The command is too large, or the budget is exhausted.
pub fn initial(instance: &Instance<'_>, budget: &Budget) -> Result<Command, NotBuilt> {
    let mut grounder = Grounder::new(instance, "`init`", budget);
    let mut command = Command::new(TRUE, Vec::new());
    for (id, slot) in instance.slots.enumerate() {
        let value = match &slot.initial {
            Initial::OneOf(values) if values.len() == 1 => number(values[0]),
            Initial::OneOf(values) => grounder.choose(Values::Listed(values.clone()), TRUE),
            _ => grounder.choose(values_of(instance, instance.slot_type(id)), TRUE),
        };
        // There is no state before this command, so the `init` conditions must read the chosen value.
        grounder.slots[id] = value.clone();
        command.effects.push(Effect::Set(slot_variable(id), value));
    }

    let Term { value, fault } = grounder.junction(&instance.protocol.initial, false)?;
    // A choice with a fault must pass the guard, or the fault would go unnoticed.
    let guard = conjuncts(any([fault.clone(), value]));
    Ok(Command { guard, fault, choices: grounder.choices, ..command })
}

/// Grounds an error condition, which also holds where it has a fault.
///
/// # Errors
/// The condition is too large, or the budget is exhausted.
pub fn error_condition(
    instance: &Instance<'_>,
    error: &Expr,
    budget: &Budget,
) -> Result<StateCondition, NotBuilt> {
    let mut grounder = Grounder::new(instance, "the property", budget);
    let mut ground = |deadlock| {
        grounder.deadlock = deadlock;
        grounder.term(error).map(|Term { value, fault }| any([fault, value]))
    };
    Ok(StateCondition { if_live: ground(FALSE)?, if_dead: ground(not(is_final(instance)))? })
}

/// Returns the condition under which a state without steps does not count as a deadlock: every component is in a final
/// state, `final when` holds, or the bounds may hide a step.
///
/// # Errors
/// The condition is too large, or the budget is exhausted.
pub fn is_terminated(instance: &Instance<'_>, budget: &Budget) -> Result<Expression, NotBuilt> {
    let mut reasons = vec![is_final(instance)];
    for condition in instance.protocol.termination.iter().chain(&instance.protocol.value_sorts.open) {
        let Term { value, fault } =
            Grounder::new(instance, "the condition for termination", budget).term(condition)?;
        reasons.push(all([value, not(fault)]));
    }
    Ok(any(reasons))
}

/// Returns the condition that the bounds may hide a step.
///
/// # Errors
/// The condition is too large, or the budget is exhausted.
pub fn is_at_bound(instance: &Instance<'_>, budget: &Budget) -> Result<Expression, NotBuilt> {
    let Some(open) = &instance.protocol.value_sorts.open else { return Ok(FALSE) };
    Ok(Grounder::new(instance, "the test of its bounds", budget).term(open)?.value)
}

/// Returns the condition that every component is in a final state.
pub fn is_final(instance: &Instance<'_>) -> Expression {
    all(instance.net.components().indices().map(|component| {
        let states = &instance.protocol.architecture.types[instance.type_of(component)].states;
        let Some(slot) = instance.state_slot(component).map(slot_variable) else {
            // A type without states has one in the architecture.
            return if states.iter().all(|state| state.is_final) { TRUE } else { FALSE };
        };
        any(instance
            .state_values(component, |state| states[state].is_final)
            .into_iter()
            .map(|value| is(slot, value)))
    }))
}

impl Labeled {
    fn new(label: Label) -> Self {
        Labeled { label, command: Command::new(TRUE, Vec::new()) }
    }

    fn require(&mut self, condition: Expression) {
        self.command.guard.extend(conjuncts(condition));
    }

    fn add_fault(&mut self, fault: Expression) {
        self.command.fault = any([std::mem::replace(&mut self.command.fault, FALSE), fault]);
    }
}

impl Grounder<'_> {
    /// Adds the commands of `action` for these component parameters.
    fn action(
        &mut self,
        origin: Origin,
        action: &Action,
        arguments: Vec<ComponentId>,
        commands: &mut Vec<Labeled>,
    ) -> Result<(), NotBuilt> {
        self.start(arguments.len())?;
        let mut references = arguments.iter().copied();
        for parameter in &action.parameters {
            let component = if parameter.ty.component().is_some() { references.next() } else { None };
            let value = match component {
                Some(component) => number(reference(component)),
                None => self.choose(values_of(self.instance, &parameter.ty), TRUE),
            };
            self.bind(parameter.id, value);
        }

        let references = arguments.into_iter().map(reference).collect_vec();
        let mut step = Labeled::new(Label::new(self.instance, origin, &references));
        let guard = self.term(&action.body.guard)?;

        // A fault in the guard is a step of its own.
        if guard.fault != FALSE {
            let command = Command {
                fault: TRUE,
                choices: self.choices.clone(),
                ..Command::new(guard.fault.clone(), Vec::new())
            };
            commands.push(Labeled { label: step.label.clone(), command });
        }

        step.require(all([guard.value, not(guard.fault)]));
        if step.command.guard.contains(&FALSE) {
            return Ok(());
        }

        let (effects, fault) = self.block(&action.body.block, &TRUE)?;
        step.command.effects.extend(effects);
        step.add_fault(fault);
        self.finish(step, &[], commands)
    }

    /// Adds `step`, once for each choice of the transitions that `each` distinguishes.
    fn finish(
        &mut self,
        mut step: Labeled,
        chosen: &[Expression],
        commands: &mut Vec<Labeled>,
    ) -> Result<(), NotBuilt> {
        let instance = self.instance;
        step.command.choices = std::mem::take(&mut self.choices);
        let participants = step.label.participants.clone();
        step.label.transitions = vec![None; participants.len()];

        let mut parts = vec![step];
        for (at, (Participant { component, port }, chosen)) in
            participants.into_iter().zip(chosen).enumerate()
        {
            let ty = instance.type_of(component);
            if !instance.protocol.is_divided(ty, port) {
                continue;
            }

            let transitions = (0..).zip(instance.protocol.transitions_on(ty, port)).collect_vec();
            if parts.len() * transitions.len() > MAX_PARTS {
                return Err(NotBuilt::TooLarge("actions"));
            }
            let divide = |(mut part, (position, (id, _))): (Labeled, (i64, (PortTransitionId, _)))| {
                part.require(Expression::same(chosen.clone(), number(position)));
                part.label.transitions[at] = Some(id);
                part
            };
            parts = parts.into_iter().cartesian_product(transitions).map(divide).collect();
        }

        commands.extend(parts.into_iter().filter(|part| !part.command.guard.contains(&FALSE)));
        Ok(())
    }

    /// Adds the transitions of the participants to `step`. Returns the position of the one that each takes.
    fn participants(
        &mut self,
        participants: &[Participant],
        step: &mut Labeled,
    ) -> Result<Vec<Expression>, NotBuilt> {
        let mut positions = Vec::new();
        let instance = self.instance;
        step.label.participants = participants.to_vec();

        for &Participant { component, port } in participants {
            let transitions =
                instance.protocol.transitions_on(instance.type_of(component), port).collect_vec();
            let chosen = match transitions.len() {
                1 => number(0),
                count => self.choose(Values::Range(0, count as i64 - 1), TRUE),
            };

            let mut ready = Vec::new();
            for (position, (_, transition)) in transitions.into_iter().enumerate() {
                let Body { guard, block } = &transition.body;
                let is_chosen = Expression::same(chosen.clone(), number(position as i64));
                self.locals = vec![number(reference(component))];
                let guard = self.term(guard)?;
                let (effects, fault) = self.block(block, &is_chosen)?;
                // A guard with a fault must not block the step, or the fault would go unnoticed.
                ready.push(all([is_chosen.clone(), any([guard.fault.clone(), guard.value])]));
                step.add_fault(all([is_chosen.clone(), any([guard.fault, fault])]));
                step.command.effects.extend(conditional(is_chosen, effects, Vec::new()));
            }

            step.require(any(ready));
            positions.push(chosen);
        }
        Ok(positions)
    }

    /// Returns the effects and the fault of a block, which is executed if `path` holds.
    fn block(
        &mut self,
        block: &[Statement],
        path: &Expression,
    ) -> Result<(Vec<Effect>, Expression), NotBuilt> {
        let instance = self.instance;
        let mut effects = Vec::new();
        let mut faults = Vec::new();

        // The type of a counter in an instance already has its bounds.
        for statement in block.iter().filter(|statement| !statement.is_counter_check()) {
            match statement {
                Statement::Assign { place, value } => {
                    let ty = instance.variable_type(place.variable);
                    let value = match value {
                        Some(value) => self.checked(value, ty)?,
                        // No state has a slot of a type without values, so the place has a fault.
                        None if ty.sort().is_none() && instance.values(ty).next().is_none() => {
                            Term::total(FALSE)
                        }
                        None => {
                            let path = self.copy(path)?;
                            Term::total(self.choose(values_of(instance, ty), path))
                        }
                    };

                    let (address, fault) = self.address(place)?;
                    faults.extend([fault, value.fault]);
                    let set = &mut |grounder: &mut Self, slot| {
                        Ok(vec![Effect::Set(slot_variable(slot), grounder.copy(&value.value)?)])
                    };
                    effects.extend(self.select(place, &address, set, conditional)?.into_iter().flatten());
                }

                Statement::Fail(..) => faults.push(TRUE),
                Statement::Let(local, value) => faults.push(self.let_statement(local, value)?),

                Statement::If(condition, then, otherwise) => {
                    let Term { value, fault } = self.term(condition)?;
                    faults.push(fault);
                    let mut branch = |block, condition: Expression| {
                        if condition == FALSE {
                            return Ok::<_, NotBuilt>(Vec::new());
                        }
                        let path = all([self.copy(path)?, self.copy(&condition)?]);
                        let (effects, fault) = self.block(block, &path)?;
                        faults.push(all([condition, fault]));
                        Ok(effects)
                    };

                    let then = branch(then, value.clone())?;
                    let otherwise = branch(otherwise, not(value.clone()))?;
                    effects.extend(conditional(value, then, otherwise));
                }

                Statement::For(local, body) => {
                    for value in instance.values(&local.ty) {
                        self.charge(1)?;
                        self.bind(local.id, number(value));
                        let (round, fault) = self.block(body, path)?;
                        effects.extend(round);
                        faults.push(fault);
                    }
                }
            }
        }
        Ok((effects, any(faults)))
    }

    /// Adds a choice to the current command, and returns its value.
    fn choose(&mut self, values: Values, is_needed: Expression) -> Expression {
        self.choices.push(Choice { values, is_needed });
        variable(VariableId::new(self.slots.len() + self.choices.len() - 1))
    }
}
