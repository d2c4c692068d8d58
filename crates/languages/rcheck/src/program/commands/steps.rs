//! The steps of a system as guarded commands, and the conditions for runtime errors.
//!
//! A receiver with several receives at one location has a choice among those that are ready.

use paramcheck_base::index::Idx;
use paramcheck_program::command::{Choice, Command, Effect, Values, conditional};
use paramcheck_program::expression::logic::{all, any};
use paramcheck_program::expression::terms::{FALSE, TRUE, and, equal, is, not, number, or, truth, within};
use paramcheck_program::expression::{Expression, Reference, VariableId};

use super::fields::Value;
use super::{Builder, Built, Role, Step, too_large};
use crate::program::code::Code;
use crate::program::machine::{self, Commands, Edge, Get, Limit, Partner, Place, Send, Supply};
use crate::syntax::model::{BROADCAST, InstanceId, LocalId};

/// The maximum number of roles in all steps together. It grows with the square of the number of instances.
const MAX_ROLES: usize = 4_000_000;

/// The bindings of the places in an expression.
#[derive(Clone, Copy)]
struct View<'v> {
    myself: InstanceId,
    yourself: InstanceId,
    sent: &'v [Expression],
    channel: &'v Expression,
}

impl View<'_> {
    fn of(myself: InstanceId) -> Self {
        View { myself, yourself: myself, sent: &[], channel: &Expression::Constant(BROADCAST) }
    }
}

/// A command that may take part in a step.
struct Part<'v> {
    view: View<'v>,
    edge: &'v Edge,
    /// The condition that the command can take part.
    is_ready: Expression,
    /// The condition that it does take part.
    is_taken: Expression,
}

impl<'v> Part<'v> {
    fn sure(view: View<'v>, edge: &'v Edge) -> Self {
        Part { view, edge, is_ready: TRUE, is_taken: TRUE }
    }
}

/// A step whose updates have not been translated yet.
struct Draft<'v> {
    label: String,
    guard: Expression,
    choices: Vec<Choice>,
    parts: Vec<Part<'v>>,
    offer_fails: Expression,
}

impl<'e> Builder<'e> {
    /// Adds the steps in which an instance sends or supplies.
    pub(super) fn produce(&mut self, myself: InstanceId) -> Built<()> {
        for (is_there, commands) in self.locations(myself) {
            for send in &commands.sends {
                self.budget.check()?;
                self.send(myself, &is_there, send)?;
            }
            for supply in &commands.supplies {
                self.budget.check()?;
                self.supply(myself, supply, &is_there)?;
            }
        }
        Ok(())
    }

    /// Returns, for each location of an instance, the condition that the instance is there and the commands.
    fn locations(&self, instance: InstanceId) -> Vec<(Expression, &'e Commands)> {
        let machine = self.machine;
        let unit = &machine.units[instance];
        (0..)
            .map(|at| equal(self.fields[unit.base].clone(), number(at)))
            .zip(&machine.kinds[unit.kind].at)
            .collect()
    }

    /// Translates `code` with the bindings of `view`.
    fn seen(&mut self, code: &Code<Place>, view: View<'_>) -> Built<Value> {
        let local = |of: InstanceId, at: LocalId| self.fields[self.machine.units[of].local(at)].clone();
        let bound = code.substituted(&mut |&place| match place {
            Place::Own(at) => local(view.myself, at),
            Place::Other(at) => local(view.yourself, at),
            Place::Sent(at) => view.sent[at.index()].clone(),
            Place::Channel => view.channel.clone(),
            Place::Myself => number(machine::number(view.myself.index())),
            Place::Yourself => number(machine::number(view.yourself.index())),
        });
        self.value(&bound)
    }

    /// The condition that no value is outside its limit.
    fn fits(&mut self, limits: &[Limit], view: View<'_>) -> Built<Expression> {
        let mut conditions = Vec::new();
        for (code, bounds) in limits {
            let Value { value, fails } = self.seen(code, view)?;
            conditions.push(or(fails, within(&value, *bounds)));
        }
        Ok(all(conditions))
    }

    /// Translates code that is evaluated if `when` holds, and records the runtime error that it may cause.
    fn evaluate(&mut self, code: &Code<Place>, view: View<'_>, when: &Expression) -> Built<Expression> {
        let made = self.seen(code, view)?;
        if made.fails != FALSE && *when != FALSE {
            self.only_overflows_late &= code.is_total();
            let fault = self.named("fails", and(when.clone(), made.fails))?;
            self.faults.push(fault);
        }
        Ok(made.value)
    }

    /// Returns the short-circuit conjunction of `when` and `code`.
    fn then(&mut self, when: &Expression, code: &Code<Place>, view: View<'_>) -> Built<Expression> {
        Ok(and(when.clone(), truth(self.evaluate(code, view, when)?)))
    }

    /// The condition that `when` holds, the guard of a command holds, and its update is within its limits.
    fn admits(&mut self, when: &Expression, edge: &Edge, view: View<'_>) -> Built<Expression> {
        Ok(and(self.then(when, &edge.guard, view)?, self.fits(&edge.update_limits, view)?))
    }

    /// Returns the value that a command sends in each message variable.
    fn data(&mut self, myself: InstanceId, edge: &Edge, when: &Expression) -> Built<Vec<Expression>> {
        let mut sent = vec![number(0); self.machine.messages];
        for assign in &edge.data {
            let value = self.evaluate(&assign.value, View::of(myself), when)?;
            sent[assign.to.index()] = self.named("sent", value)?;
        }
        Ok(sent)
    }

    fn send(&mut self, myself: InstanceId, is_there: &Expression, send: &Send) -> Built<()> {
        let earlier_faults = self.faults.len();
        let machine = self.machine;
        let sender_view = View::of(myself);
        let sends = and(
            self.admits(is_there, &send.edge, sender_view)?,
            self.fits(&send.edge.data_limits, sender_view)?,
        );
        if sends == FALSE {
            return Ok(());
        }

        let channel = &self.evaluate(&send.channel, sender_view, &sends)?;
        let sent = &self.data(myself, &send.edge, &sends)?;
        let is_broadcast = self.same(channel.clone(), number(BROADCAST));
        let multicasts = and(sends.clone(), not(is_broadcast.clone()));

        let mut choices = Vec::new();
        let mut guard = vec![sends.clone()];
        let mut parts = vec![Part::sure(sender_view, &send.edge)];
        for (yourself, other) in machine.units.enumerate().filter(|(other, _)| *other != myself) {
            let theirs = View { sent, channel, ..View::of(yourself) };
            let listens = self.evaluate(&machine.kinds[other.kind].receive_guard, theirs, &multicasts)?;
            let is_connected = or(is_broadcast.clone(), truth(listens));
            let when = and(sends.clone(), is_connected.clone());
            let is_addressed = self.evaluate(&send.to[other.kind], View { myself, ..theirs }, &when)?;
            let is_meant = and(is_connected.clone(), truth(is_addressed));
            let receives = if is_meant == FALSE {
                Vec::new()
            } else {
                self.receives(theirs, &send.edge, &sends, &is_meant, &mut choices)?
            };
            let is_ready = any(receives.iter().map(|part| part.is_ready.clone()));
            guard.push(any([is_broadcast.clone(), not(is_connected), is_ready]));
            parts.extend(receives);
        }

        let offer_fails = any(self.faults[earlier_faults..].iter().cloned());
        self.add(Draft {
            label: self.title(myself, &send.edge),
            guard: all(guard),
            choices,
            parts,
            offer_fails,
        })
    }

    /// Returns the receives that can accept the message. `is_meant` states that the instance is connected and
    /// addressed.
    fn receives<'v>(
        &mut self,
        view: View<'v>,
        sent: &Edge,
        sends: &Expression,
        is_meant: &Expression,
        choices: &mut Vec<Choice>,
    ) -> Built<Vec<Part<'v>>>
    where
        'e: 'v,
    {
        let earlier_faults = self.faults.len();
        let mut parts = Vec::new();
        // For each rank, the positions in `parts` of the receives that have this rank at their location.
        let mut ranks = Vec::<Vec<usize>>::new();
        for (is_there, commands) in self.locations(view.myself) {
            let begin = parts.len();
            let is_addressed = and(is_there, is_meant.clone());
            for receive in &commands.receives {
                let channel = self.evaluate(&receive.channel, view, &is_addressed)?;
                let is_same = self.same(channel, view.channel.clone());
                if is_same == FALSE || !receive.edge.needs.is_subset(&sent.gives) {
                    continue;
                }
                let is_ready = self.admits(&and(is_addressed.clone(), is_same), &receive.edge, view)?;
                let is_ready = self.named("ready", is_ready)?;
                if is_ready != FALSE {
                    let rank = parts.len() - begin;
                    ranks.resize(ranks.len().max(rank + 1), Vec::new());
                    ranks[rank].push(parts.len());
                    parts.push(Part { view, edge: &receive.edge, is_taken: is_ready.clone(), is_ready });
                }
            }
        }
        for fault in &mut self.faults[earlier_faults..] {
            *fault = and(sends.clone(), fault.clone());
        }

        if ranks.len() > 1 {
            let choice = VariableId::new(self.slots.len() + choices.len());
            let conditions = ranks
                .iter()
                .map(|positions| any(positions.iter().map(|position| parts[*position].is_ready.clone())));
            choices.push(Choice::of(Values::Among(conditions.collect())));
            for (rank, positions) in (0..).zip(ranks) {
                for position in positions {
                    parts[position].is_taken = and(is(choice, rank), parts[position].is_ready.clone());
                }
            }
        }
        Ok(parts)
    }

    fn supply(&mut self, supplier: InstanceId, supply: &Supply, is_there: &Expression) -> Built<()> {
        for getter in self.machine.units.indices().filter(|other| *other != supplier) {
            for (is_also_there, commands) in self.locations(getter) {
                let are_there = and(is_there.clone(), is_also_there);
                for get in &commands.gets {
                    self.exchange(supplier, supply, getter, get, &are_there)?;
                }
            }
        }
        Ok(())
    }

    fn exchange(
        &mut self,
        supplier: InstanceId,
        supply: &Supply,
        getter: InstanceId,
        get: &Get,
        are_there: &Expression,
    ) -> Built<()> {
        let theirs = View { yourself: supplier, ..View::of(getter) };
        let meet = match &get.partner {
            Partner::Named(partner) => {
                let is_named = Code::same(partner.clone(), Code::Constant(machine::number(supplier.index())));
                self.then(are_there, &is_named, theirs)?
            }
            Partner::Such(_) if supply.is_myself => return Ok(()),
            Partner::Such(kinds) => {
                self.then(are_there, &kinds[self.machine.units[supplier].kind], theirs)?
            }
        };
        let meet = and(meet, self.fits(&supply.edge.data_limits, View::of(supplier))?);
        let meet = and(meet, self.fits(&get.edge.data_limits, theirs)?);
        let sent = self.data(supplier, &supply.edge, &meet)?;
        let reply = self.data(getter, &get.edge, &meet)?;
        if !supply.edge.needs.is_subset(&get.edge.gives) || !get.edge.needs.is_subset(&supply.edge.gives) {
            return Ok(());
        }
        let supplier_view = View { sent: &reply, ..View::of(supplier) };
        let theirs = View { sent: &sent, ..theirs };
        let supplies = self.admits(&meet, &supply.edge, supplier_view)?;
        let guard = self.admits(&supplies, &get.edge, theirs)?;
        let label = format!("{} to {}", self.title(supplier, &supply.edge), self.title(getter, &get.edge));
        let parts = vec![Part::sure(supplier_view, &supply.edge), Part::sure(theirs, &get.edge)];
        self.add(Draft { label, guard, choices: Vec::new(), parts, offer_fails: FALSE })
    }

    /// Adds the step in which the parts of `draft` are executed together.
    fn add(&mut self, Draft { label, guard, choices, parts, offer_fails }: Draft<'_>) -> Built<()> {
        if guard == FALSE {
            return Ok(());
        }
        self.size += parts.len();
        if self.size > MAX_ROLES {
            return Err(too_large());
        }

        let mut effects = Vec::new();
        let mut roles = Vec::new();
        let earlier_faults = self.faults.len();
        for Part { view, edge, is_ready, is_taken } in parts {
            effects.extend(conditional(is_taken.clone(), self.update(edge, view, &is_ready)?, Vec::new()));
            roles.push(Role {
                command: self.machine.units[view.myself].command(edge.position),
                is_ready,
                is_taken,
            });
        }

        let update_fails = any(self.faults.drain(earlier_faults..));
        if update_fails != FALSE {
            let is_possible = self.named("possible", guard.clone())?;
            self.faults.push(and(is_possible, update_fails));
        }
        self.commands.push(Command { choices, ..Command::new(guard, effects) });
        self.steps.push(Step { label, roles, offer_fails });
        Ok(())
    }

    /// Returns the effects of a command of the model, which is executed if `when` holds.
    fn update(&mut self, edge: &Edge, view: View<'_>, when: &Expression) -> Built<Vec<Effect>> {
        let unit = self.machine.units[view.myself];
        let mut values = vec![(unit.base, number(edge.target))];
        for assign in &edge.update {
            values.push((unit.local(assign.to), self.evaluate(&assign.value, view, when)?));
        }

        let mut effects = Vec::with_capacity(values.len());
        for (field, value) in values {
            if let Expression::Atom(Reference::Variable(slot)) = self.fields[field] {
                effects.push(Effect::Set(slot, value));
            }
        }
        Ok(effects)
    }

    /// Names a command by its instance and its label, or by its position if it has no label.
    fn title(&self, instance: InstanceId, edge: &Edge) -> String {
        let system = self.system;
        let label = system.agent_of(instance).commands[edge.position].label.clone();
        format!(
            "{} {}",
            system.instances[instance].name,
            label.unwrap_or_else(|| format!("command {}", edge.position))
        )
    }
}
