//! The steps of a system as guards and assignments, and the conditions for runtime errors.
//!
//! This mirrors the engine (`successors`), with conditions in place of branches. A receiver takes its first
//! ready receive, unless a preceding triple has set a preference for another. This avoids one triple for each
//! combination of the receivers' choices.

use paramcheck_base::index::Idx;
use paramcheck_program::expression::terms::{
    FALSE, TRUE, and, choose, equal, is, not, number, or, truth, variable, within,
};
use paramcheck_program::expression::{Expression, Reference};
use paramcheck_rcheck_model::model::{BROADCAST, InstanceId, LocalId};

use super::fields::{Value, all, any};
use super::{Builder, Built, Draft, MAX_TRIPLES, Meaning, NotProgrammed, Phase};
use crate::code::Code;
use crate::machine::{self, Commands, Edge, Get, Limit, Partner, Place, Send, Supply};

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

impl<'e> Builder<'e, '_> {
    /// Returns all steps, and adds the triples that choose among receives.
    pub(super) fn steps(&mut self) -> Built<Vec<Draft>> {
        let mut drafts = Vec::new();
        for myself in self.engine.machine.units.indices() {
            for (is_there, commands) in self.locations(myself) {
                for send in &commands.sends {
                    drafts.push(self.send(myself, &is_there, send)?);
                }
                for supply in &commands.supplies {
                    self.supply(myself, supply, &is_there, &mut drafts)?;
                }
                if drafts.len() > MAX_TRIPLES {
                    return Err(NotProgrammed::TooLarge);
                }
            }
        }
        drafts.retain(|draft| draft.guard != FALSE);
        for choice in self.choices.clone().iter().flatten().copied() {
            for draft in &mut drafts {
                draft.assignments.push((choice, number(0)));
            }
            let variable = self.definitions.structure.variables[choice].clone();
            for value in 1..=variable.greatest {
                let label = format!("{} {value}", variable.name);
                let assignments = vec![(choice, number(value))];
                self.add(
                    Draft { label, guard: is(choice, 0), assignments, meaning: Meaning::Nothing },
                    Phase::Step,
                    Phase::Step,
                )?;
            }
        }
        Ok(drafts)
    }

    /// Returns, for each location of an instance, the condition that the instance is there and the commands.
    fn locations(&self, instance: InstanceId) -> Vec<(Expression, &'e Commands)> {
        let machine = &self.engine.machine;
        let unit = &machine.units[instance];
        (0..)
            .map(|at| equal(self.fields[unit.base].clone(), number(at)))
            .zip(&machine.kinds[unit.kind].at)
            .collect()
    }

    /// Translates `code` with the bindings of `view`.
    fn seen(&self, code: &Code<Place>, view: View<'_>) -> Built<Value> {
        let local =
            |of: InstanceId, at: LocalId| self.fields[self.engine.machine.units[of].local(at)].clone();
        self.value(code, &|place| {
            Ok(match place {
                Place::Own(at) => local(view.myself, at),
                Place::Other(at) => local(view.yourself, at),
                Place::Sent(at) => view.sent[at.index()].clone(),
                Place::Channel => view.channel.clone(),
                Place::Myself => number(machine::number(view.myself.index())),
                Place::Yourself => number(machine::number(view.yourself.index())),
            })
        })
    }

    /// The condition that no value is outside its limit.
    fn fits(&self, limits: &[Limit], view: View<'_>) -> Built<Expression> {
        let fits = |(code, bounds): &Limit| {
            self.seen(code, view).map(|made| or(made.fails, within(&made.value, *bounds)))
        };
        Ok(all(limits.iter().map(fits).collect::<Built<Vec<_>>>()?))
    }

    /// Translates code that is evaluated if `when` holds, and records the runtime error that it may cause.
    fn evaluate(&mut self, code: &Code<Place>, view: View<'_>, when: &Expression) -> Built<Expression> {
        let made = self.seen(code, view)?;
        if made.fails != FALSE {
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
        let mut sent = vec![number(0); self.engine.machine.messages];
        for assign in &edge.data {
            sent[assign.to.index()] = self.evaluate(&assign.value, View::of(myself), when)?;
        }
        Ok(sent)
    }

    fn send(&mut self, myself: InstanceId, is_there: &Expression, send: &Send) -> Built<Draft> {
        let machine = &self.engine.machine;
        let own = View::of(myself);
        let sends = and(self.admits(is_there, &send.edge, own)?, self.fits(&send.edge.data_limits, own)?);
        let channel = &self.evaluate(&send.channel, own, &sends)?;
        let sent = &self.data(myself, &send.edge, &sends)?;
        let is_broadcast = self.same(channel.clone(), number(BROADCAST));
        let multicasts = and(sends.clone(), not(is_broadcast.clone()));
        let mut guard = vec![sends.clone()];
        let mut parts = vec![Part::sure(own, &send.edge)];
        for (yourself, other) in machine.units.enumerate().filter(|(other, _)| *other != myself) {
            let theirs = View { sent, channel, ..View::of(yourself) };
            let listens = self.evaluate(&machine.kinds[other.kind].receive_guard, theirs, &multicasts)?;
            let is_connected = or(is_broadcast.clone(), truth(listens));
            let when = and(sends.clone(), is_connected.clone());
            let is_addressed = self.evaluate(&send.to[other.kind], View { myself, ..theirs }, &when)?;
            let is_meant = and(is_connected.clone(), truth(is_addressed));
            let receives = self.receives(theirs, &send.edge, &sends, &is_meant)?;
            let is_ready = any(receives.iter().map(|part| part.is_ready.clone()));
            guard.push(any([is_broadcast.clone(), not(is_connected), is_ready]));
            parts.extend(receives);
        }
        self.joined(self.title(myself, &send.edge), all(guard), parts)
    }

    /// Returns the receives that can accept the message. `is_meant` states that the instance is connected and
    /// addressed.
    fn receives<'v>(
        &mut self,
        view: View<'v>,
        sent: &Edge,
        sends: &Expression,
        is_meant: &Expression,
    ) -> Built<Vec<Part<'v>>>
    where
        'e: 'v,
    {
        let mut parts = Vec::new();
        for (is_there, commands) in self.locations(view.myself) {
            let begin = parts.len();
            let is_addressed = and(is_there, is_meant.clone());
            for receive in &commands.receives {
                let channel =
                    self.evaluate(&receive.channel, view, &and(sends.clone(), is_addressed.clone()))?;
                if !receive.edge.needs.is_subset(&sent.gives) {
                    continue;
                }
                let hears = and(is_addressed.clone(), self.same(channel, view.channel.clone()));
                let guard = self.evaluate(&receive.edge.guard, view, &and(sends.clone(), hears.clone()))?;
                let fits = self.fits(&receive.edge.update_limits, view)?;
                let is_ready = self.named("ready", and(and(hears, truth(guard)), fits))?;
                if is_ready != FALSE {
                    parts.push(Part { view, edge: &receive.edge, is_taken: is_ready.clone(), is_ready });
                }
            }
            if parts.len() > begin + 1 {
                self.choose_among(view.myself, &mut parts[begin..])?;
            }
        }
        Ok(parts)
    }

    /// Ensures that exactly one of the receives at a location is taken, if any is ready.
    fn choose_among(&mut self, instance: InstanceId, parts: &mut [Part<'_>]) -> Built<()> {
        let name = &self.engine.system.instances[instance].name;
        let choice = self.choices[instance].unwrap_or_else(|| self.flag(format!("{name} prefers")));
        self.choices[instance] = Some(choice);
        let greatest = &mut self.definitions.structure.variables[choice].greatest;
        *greatest = machine::number(parts.len() - 1).max(*greatest);
        let preferred = (0..).zip(parts.iter()).map(|(at, part)| and(is(choice, at), part.is_ready.clone()));
        let mut others = vec![self.any("preferred", preferred.collect())?];
        for (at, part) in (0..).zip(parts) {
            let is_chosen = or(is(choice, at), not(any(others.clone())));
            part.is_taken = self.named("taken", and(part.is_ready.clone(), is_chosen))?;
            others.push(part.is_ready.clone());
        }
        Ok(())
    }

    fn supply(
        &mut self,
        supplier: InstanceId,
        supply: &Supply,
        is_there: &Expression,
        drafts: &mut Vec<Draft>,
    ) -> Built<()> {
        for getter in self.engine.machine.units.indices().filter(|other| *other != supplier) {
            for (is_also_there, commands) in self.locations(getter) {
                let are_there = and(is_there.clone(), is_also_there);
                for get in &commands.gets {
                    drafts.extend(self.exchange(supplier, supply, getter, get, &are_there)?);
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
    ) -> Built<Option<Draft>> {
        let theirs = View { yourself: supplier, ..View::of(getter) };
        let meet = match &get.partner {
            Partner::Named(partner) => {
                let is_named = Code::same(partner.clone(), Code::Constant(machine::number(supplier.index())));
                self.then(are_there, &is_named, theirs)?
            }
            Partner::Such(_) if supply.is_myself => return Ok(None),
            Partner::Such(kinds) => {
                self.then(are_there, &kinds[self.engine.machine.units[supplier].kind], theirs)?
            }
        };
        let meet = and(meet, self.fits(&supply.edge.data_limits, View::of(supplier))?);
        let meet = and(meet, self.fits(&get.edge.data_limits, theirs)?);
        let sent = self.data(supplier, &supply.edge, &meet)?;
        let reply = self.data(getter, &get.edge, &meet)?;
        if !supply.edge.needs.is_subset(&get.edge.gives) || !get.edge.needs.is_subset(&supply.edge.gives) {
            return Ok(None);
        }
        let own = View { sent: &reply, ..View::of(supplier) };
        let theirs = View { sent: &sent, ..theirs };
        let supplies = self.admits(&meet, &supply.edge, own)?;
        let guard = self.admits(&supplies, &get.edge, theirs)?;
        let label = format!("{} to {}", self.title(supplier, &supply.edge), self.title(getter, &get.edge));
        self.joined(label, guard, vec![Part::sure(own, &supply.edge), Part::sure(theirs, &get.edge)])
            .map(Some)
    }

    /// The step in which these commands are executed together.
    fn joined(&mut self, label: String, guard: Expression, parts: Vec<Part<'_>>) -> Built<Draft> {
        let guard = self.named("possible", guard)?;
        let mut assigned = std::collections::BTreeMap::new();
        let mut commands = Vec::new();
        for Part { view, edge, is_ready, is_taken } in parts {
            let unit = self.engine.machine.units[view.myself];
            let when = and(guard.clone(), is_ready);
            let mut values = vec![(unit.base, number(edge.target))];
            for assign in &edge.update {
                values.push((unit.local(assign.to), self.evaluate(&assign.value, view, &when)?));
            }
            for (field, value) in values {
                let Expression::Atom(Reference::Variable(id)) = self.fields[field] else { continue };
                let otherwise = assigned.remove(&id).unwrap_or(variable(id));
                assigned.insert(id, choose(is_taken.clone(), value, otherwise));
            }
            commands.push((unit.command(edge.position), is_taken));
        }
        Ok(Draft {
            label,
            guard,
            assignments: assigned.into_iter().collect(),
            meaning: Meaning::Step(commands),
        })
    }

    /// Names a command by its instance and its label, or by its position if it has no label.
    fn title(&self, instance: InstanceId, edge: &Edge) -> String {
        let system = self.engine.system;
        let label = system.agent_of(instance).commands[edge.position].label.clone();
        format!(
            "{} {}",
            system.instances[instance].name,
            label.unwrap_or_else(|| format!("command {}", edge.position))
        )
    }
}
