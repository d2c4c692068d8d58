//! Translates commands to actions, following `semantics::step` rule by rule.
//!
//! A send is one action, and so is each pair of a `SUPPLY` and a `GET`. In a group, `s` sends or supplies,
//! `g` gets, and `j` ranges over the other members.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;

use crate::replication::Problem;
use crate::replication::expression::{Expr, FALSE, TRUE, all, any, equal, name, not, simultaneous};
use crate::replication::layout::{Party, UnitId};
use crate::replication::term::{Scope, Translator, Value};
use crate::syntax::model::{
    self, Atom, BROADCAST, Command, Comparison, InstanceId, MessageId, PropertyId, Type,
};

/// The work that one action, or one test for overlapping receives, counts as.
const ACTION_WORK: usize = 100;

/// The fields of a message.
pub(crate) type Data = BTreeMap<MessageId, Value>;

/// The values of some property variables.
pub(crate) type Properties = BTreeMap<PropertyId, Value>;

/// The translation of the initial states and the steps.
#[derive(Debug, Default)]
pub(crate) struct Behavior {
    /// The constraints on the variables without a fixed initial value.
    pub(crate) initial: Vec<Expr>,
    pub(crate) actions: Vec<Action>,
    /// The conditions under which a field or a property variable is out of range. The latter need not be
    /// read.
    pub(crate) out_of_range: Vec<Expr>,
    /// Whether an action may assign a value that is out of range, which violates the built-in property
    /// `fault`.
    pub(crate) may_fault: bool,
}

/// An action of the translation.
#[derive(Debug)]
pub(crate) struct Action {
    pub(crate) name: String,
    pub(crate) event: Event,
    pub(crate) guard: Expr,
    pub(crate) block: String,
}

/// An agent and the position of the command that it executes.
#[derive(Clone, Debug)]
pub(crate) struct Actor {
    pub(crate) party: Party,
    pub(crate) command: usize,
}

/// The communication in an action.
#[derive(Debug)]
pub(crate) struct Event {
    pub(crate) producer: Actor,
    /// The getter of a point-to-point step.
    pub(crate) getter: Option<Actor>,
    /// The channel of any other step.
    pub(crate) channel: Option<Expr>,
    pub(crate) data: Data,
    /// For each instance that may have several ready receives, the parameter that selects one.
    pub(crate) choices: BTreeMap<UnitId, Choice>,
}

/// A parameter whose values are the positions in [`Reaction::ready`].
#[derive(Debug)]
pub(crate) struct Choice {
    pub(crate) name: String,
    pub(crate) count: usize,
}

impl Choice {
    fn is(&self, position: usize) -> Expr {
        equal(name(&self.name), Expr::Number(position as i64))
    }
}

impl Event {
    /// Returns the producer, and then the getter.
    pub(crate) fn actors(&self) -> impl Iterator<Item = &Actor> {
        std::iter::once(&self.producer).chain(&self.getter)
    }
}

/// The role of an agent in a send.
struct Reaction {
    /// The condition under which the agent must receive the message, or else blocks it.
    is_needed: Expr,
    /// The receives, each with the condition under which the agent can execute it.
    ready: Vec<(usize, Expr)>,
}

impl Reaction {
    /// Returns the receives, each with the condition under which the agent does execute it.
    fn taken(&self, choice: Option<&Choice>) -> impl Iterator<Item = (usize, Expr)> {
        self.ready.iter().enumerate().map(move |(position, (command, is_ready))| {
            (*command, all([choice.map_or(TRUE, |choice| choice.is(position)), is_ready.clone()]))
        })
    }

    /// Returns the condition that the agent lets the step happen, and that `choice` is valid.
    fn permits(&self, choice: Option<&Choice>) -> Expr {
        let mut stays = vec![not(self.is_needed.clone())];
        if let Some(choice) = choice {
            stays.push(choice.is(0));
            stays.extend(self.ready.iter().map(|(_, is_ready)| not(is_ready.clone())));
        }
        any([all(stays), any(self.taken(choice).map(|(_, is_taken)| is_taken))])
    }
}

/// The context in which an agent evaluates an expression of the model.
#[derive(Clone, Copy)]
pub(crate) struct View<'a> {
    translator: &'a Translator<'a>,
    party: &'a Party,
    data: &'a Data,
    channel: Option<&'a Expr>,
    properties: &'a Properties,
    situation: Situation,
}

/// The knowledge that a [`View`] can use.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Situation {
    /// The variables have their initial values.
    Initial,
    /// Different names denote different agents, as the participants of a step do.
    Step,
    /// Different names may denote the same agent.
    Observation,
}

impl Scope for View<'_> {
    type Atom = Atom;

    fn atom(&self, atom: Atom) -> Result<Value, Problem> {
        let layout = self.translator.layout;
        Ok(match atom {
            Atom::Local(local) => {
                let storage = &layout.units[self.party.unit].locals[local];
                let known = if self.situation == Situation::Initial {
                    layout.initial(self.party, storage)
                } else {
                    None
                };
                known.unwrap_or_else(|| layout.read(self.party, storage))
            }
            Atom::Message(field) => self.data[&field].clone(),
            Atom::Property(id) => self.properties.get(&id).ok_or(Problem::MissingRelabel)?.clone(),
            Atom::Channel => {
                let Some(channel) = self.channel else { unreachable!("lowering checks the uses of `chan`") };
                Value::Scalar(Type::Channel, channel.clone())
            }
            Atom::Myself => Value::Agent(self.party.clone()),
        })
    }

    fn instance(&self, id: InstanceId) -> Party {
        self.translator.layout.single(id)
    }

    fn is_same(&self, left: &Party, right: &Party) -> Expr {
        if self.situation == Situation::Step { Expr::Truth(left == right) } else { left.is(right) }
    }
}

impl Translator<'_> {
    /// Translates the initial conditions and all commands.
    pub(crate) fn behavior(&self) -> Result<Behavior, Diagnostic> {
        let mut behavior = Behavior::default();
        for (id, unit) in self.layout.units.enumerate() {
            self.add_state_conditions(&mut behavior, id).map_err(|problem| problem.at(unit.span))?;
        }
        let getters = self.actors("g").filter(|actor| self.command(actor).action.gets()).collect_vec();
        for producer in self.actors("s") {
            let command = self.command(&producer);
            match &command.action {
                model::Action::Send { channel, .. } => self.add_send(&mut behavior, producer, channel)?,
                model::Action::Supply { .. } => {
                    for getter in getters.iter().filter(|getter| getter.party != producer.party) {
                        self.add_exchange(&mut behavior, &producer, getter).map_err(|problem| {
                            problem
                                .at(command.span)
                                .label(self.command(getter).span, "in an exchange with this command")
                        })?;
                    }
                }
                model::Action::Receive { .. } | model::Action::GetFrom(_) | model::Action::GetBy(_) => {}
            }
        }
        Ok(behavior)
    }

    /// Returns every command of every unit. `member` is the name for a member of a group.
    fn actors(&self, member: &'static str) -> impl Iterator<Item = Actor> {
        self.layout.units.indices().flat_map(move |unit| {
            let commands = 0..self.layout.agent(unit).commands.len();
            commands.map(move |command| Actor { party: self.layout.party(unit, member), command })
        })
    }

    pub(crate) fn command(&self, actor: &Actor) -> &Command {
        &self.layout.agent(actor.party.unit).commands[actor.command]
    }

    fn view<'a>(&'a self, party: &'a Party) -> View<'a> {
        static NO_DATA: Data = Data::new();
        static NO_PROPERTIES: Properties = Properties::new();
        View {
            translator: self,
            party,
            data: &NO_DATA,
            channel: None,
            properties: &NO_PROPERTIES,
            situation: Situation::Step,
        }
    }

    /// Adds the initial condition of a unit, and the range checks of its property variables.
    fn add_state_conditions(&self, behavior: &mut Behavior, id: UnitId) -> Result<(), Problem> {
        let layout = self.layout;
        let unit = &layout.units[id];
        let party = &layout.party(id, "j");
        let view = View { situation: Situation::Initial, ..self.view(party) };
        let mut conditions = vec![
            self.condition(&view, &layout.agent(id).init)?,
            self.condition(&view, &layout.system.instances[unit.instances[0]].init)?,
        ];
        for local in unit.locals.indices() {
            if let Value::Stored(parts) = view.atom(Atom::Local(local))? {
                conditions.push(layout.is_location(&parts));
            }
        }
        behavior.initial.push(layout.forall(party, all(conditions)));
        for (property, value) in self.properties(party)? {
            behavior
                .out_of_range
                .push(layout.exists(party, value.exceeds(layout.system.properties[property].ty)));
        }
        Ok(())
    }

    /// Returns the property variables that an agent relabels.
    pub(crate) fn properties(&self, party: &Party) -> Result<Properties, Problem> {
        let mut properties = Properties::new();
        for (id, relabel) in self.layout.agent(party.unit).relabels.enumerate() {
            if let Some(term) = relabel {
                properties
                    .insert(id, self.value(&self.view(party), term, self.layout.system.properties[id].ty)?);
            }
        }
        Ok(properties)
    }

    /// Returns the fields that a command sends.
    fn data(&self, actor: &Actor) -> Result<Data, Problem> {
        let view = self.view(&actor.party);
        let fields = self.command(actor).data.iter();
        fields
            .map(|(id, term)| Ok((*id, self.value(&view, term, self.layout.system.messages[*id].ty)?)))
            .collect()
    }

    fn has_invalid_field(&self, data: &Data) -> Expr {
        any(data.iter().map(|(id, value)| value.exceeds(self.layout.system.messages[*id].ty)))
    }

    /// Returns the condition that an agent is at the source of its command.
    fn is_at(&self, actor: &Actor) -> Expr {
        let location = self.layout.read(&actor.party, &self.layout.units[actor.party.unit].counter);
        location.compare_with(Comparison::Equal, self.command(actor).source as i64)
    }

    /// Returns the condition that a command has all the fields that it needs, and that its precondition
    /// holds.
    fn accepts(&self, actor: &Actor, data: &Data) -> Result<Expr, Problem> {
        let command = self.command(actor);
        if command.needs().any(|field| !data.contains_key(&field)) {
            return Ok(FALSE);
        }
        self.condition(&View { data, ..self.view(&actor.party) }, &command.guard)
    }

    /// Returns the statements that execute some commands at once, each with the data that it receives.
    fn updates(&self, behavior: &mut Behavior, actors: &[(&Actor, &Data)]) -> Result<String, Problem> {
        let mut assignments = Vec::new();
        for &(actor, data) in actors {
            let command = self.command(actor);
            for (local, term) in &command.update {
                let storage = &self.layout.units[actor.party.unit].locals[*local];
                let value = self.value(&View { data, ..self.view(&actor.party) }, term, storage.ty)?;
                let exceeds = value.exceeds(storage.ty);
                behavior.may_fault |= exceeds != FALSE;
                if exceeds == TRUE {
                    // The assignment would be a type error.
                    return Ok("assert false; ".to_owned());
                }
                assignments.extend(self.layout.store(&actor.party, storage, value));
            }
            if command.target != command.source {
                assignments.extend(self.layout.jump(&actor.party, command.target));
            }
        }
        Ok(simultaneous(&assignments))
    }

    /// Returns the condition that these property variables satisfy the send guard of `event`.
    pub(crate) fn addresses(
        &self,
        event: &Event,
        properties: &Properties,
        situation: Situation,
    ) -> Result<Expr, Problem> {
        let view = View {
            data: &event.data,
            channel: event.channel.as_ref(),
            properties,
            situation,
            ..self.view(&event.producer.party)
        };
        self.condition(&view, self.send_guard(event))
    }

    pub(crate) fn send_guard(&self, event: &Event) -> &model::Expr {
        let model::Action::Send { to, .. } = &self.command(&event.producer).action else {
            unreachable!("the event is a send")
        };
        to
    }

    /// Returns the role of `party` in `event`. It has none in its own sends, nor in a point-to-point step.
    fn reaction(&self, event: &Event, party: &Party) -> Result<Reaction, Problem> {
        let is_other = not(party.is(&event.producer.party));
        let channel = match event.channel.as_ref() {
            Some(channel) if is_other != FALSE => channel,
            _ => return Ok(Reaction { is_needed: FALSE, ready: Vec::new() }),
        };
        let agent = self.layout.agent(party.unit);
        let is_broadcast = equal(channel.clone(), self.layout.constant(Type::Channel, BROADCAST).scalar());
        let is_connected =
            self.condition(&View { channel: Some(channel), ..self.view(party) }, &agent.receive_guard)?;
        let is_needed = all([is_other.clone(), not(is_broadcast.clone()), is_connected.clone()]);
        let is_addressed = self.addresses(event, &self.properties(party)?, Situation::Step)?;
        let is_reached = all([is_other, any([is_broadcast, is_connected]), is_addressed]);
        let mut ready = Vec::new();
        for (position, command) in agent.commands.iter().enumerate() {
            let model::Action::Receive { channel: listened } = &command.action else { continue };
            self.spend(is_reached.size())?;
            let actor = Actor { party: party.clone(), command: position };
            let listens =
                equal(self.value(&self.view(party), listened, Type::Channel)?.scalar(), channel.clone());
            let is_ready =
                all([self.is_at(&actor), listens, is_reached.clone(), self.accepts(&actor, &event.data)?]);
            if is_ready != FALSE {
                ready.push((position, is_ready));
            }
        }
        Ok(Reaction { is_needed, ready })
    }

    /// Returns the condition that `event` executes the command of `actor`.
    pub(crate) fn executes(&self, event: &Event, actor: &Actor) -> Result<Expr, Problem> {
        if let model::Action::Receive { .. } = self.command(actor).action {
            let reaction = self.reaction(event, &actor.party)?;
            let mut taken = reaction.taken(event.choices.get(&actor.party.unit));
            return Ok(taken
                .find(|(command, _)| *command == actor.command)
                .map_or(FALSE, |(_, is_taken)| is_taken));
        }
        let candidates = event.actors().filter(|candidate| candidate.command == actor.command);
        Ok(any(candidates.map(|candidate| actor.party.is(&candidate.party))))
    }

    /// Returns two receives of a unit that may both be ready when the sender `is_offering`.
    fn overlap(
        &self,
        unit: UnitId,
        reaction: &Reaction,
        is_offering: &Expr,
    ) -> Result<Option<[&Command; 2]>, Problem> {
        let commands = &self.layout.agent(unit).commands;
        for [(first, is_first), (second, is_second)] in reaction.ready.iter().array_combinations() {
            if commands[*first].source == commands[*second].source {
                self.spend(ACTION_WORK)?;
                if all([is_first.clone(), is_second.clone(), is_offering.clone()]).may_hold() {
                    return Ok(Some([&commands[*first], &commands[*second]]));
                }
            }
        }
        Ok(None)
    }

    fn add_send(
        &self,
        behavior: &mut Behavior,
        sender: Actor,
        channel: &model::Expr,
    ) -> Result<(), Diagnostic> {
        let layout = self.layout;
        let span = self.command(&sender).span;
        let here = |problem: Problem| problem.at(span);
        let is_offering = all([self.is_at(&sender), self.accepts(&sender, &Data::new()).map_err(here)?]);
        let channel = self.value(&self.view(&sender.party), channel, Type::Channel).map_err(here)?.scalar();
        let data = self.data(&sender).map_err(here)?;
        behavior
            .out_of_range
            .push(layout.exists(&sender.party, all([is_offering.clone(), self.has_invalid_field(&data)])));
        let mut event =
            Event { producer: sender, getter: None, channel: Some(channel), data, choices: BTreeMap::new() };
        let mut guard = is_offering.clone();
        let mut reactions = Vec::new();
        for (id, unit) in layout.units.enumerate() {
            let party = layout.party(id, "j");
            let reaction =
                self.reaction(&event, &party).map_err(|problem| self.in_reaction(problem, &event, id))?;
            match self.overlap(id, &reaction, &is_offering).map_err(here)? {
                Some([first, second]) if unit.is_group => {
                    let error = Problem::OverlappingReceives
                        .at(second.span)
                        .label(first.span, "this receive may be ready too");
                    return Err(error.label(span, "for this message"));
                }
                Some(_) => {
                    let name = self.fresh(&format!("{}_choice", unit.name));
                    event.choices.insert(id, Choice { name, count: reaction.ready.len() });
                }
                None => {}
            }
            guard = all([guard, layout.forall(&party, reaction.permits(event.choices.get(&id)))]);
            reactions.push((party, reaction));
        }
        if guard == FALSE {
            return Ok(());
        }
        // Receivers read the variables of the sender, so its assignments come last.
        let mut block = String::new();
        for (party, reaction) in &reactions {
            block += &self.receipt(behavior, &event, party, reaction)?;
        }
        block += &self.updates(behavior, &[(&event.producer, &Data::new())]).map_err(here)?;
        self.add_action(behavior, event, guard, block).map_err(here)
    }

    fn in_reaction(&self, problem: Problem, event: &Event, unit: UnitId) -> Diagnostic {
        let label = format!("when a `{}` reacts to that message", self.layout.agent(unit).name);
        problem.at(self.command(&event.producer).span).label(self.layout.units[unit].span, label)
    }

    /// Returns the statement in which the agents of a unit receive a message. At most one of its branches
    /// applies.
    fn receipt(
        &self,
        behavior: &mut Behavior,
        event: &Event,
        party: &Party,
        reaction: &Reaction,
    ) -> Result<String, Diagnostic> {
        let mut branches = Vec::new();
        for (command, is_taken) in reaction.taken(event.choices.get(&party.unit)) {
            let actor = Actor { party: party.clone(), command };
            let block = self
                .updates(behavior, &[(&actor, &event.data)])
                .map_err(|problem| problem.at(self.command(&actor).span))?;
            if !block.is_empty() {
                branches.push(format!("if {is_taken} {{ {block}}} "));
            }
        }
        Ok(self.layout.for_each(party, branches.join("else ")))
    }

    fn add_exchange(&self, behavior: &mut Behavior, supplier: &Actor, getter: &Actor) -> Result<(), Problem> {
        let view = self.view(&getter.party);
        let is_addressed = match (&self.command(supplier).action, &self.command(getter).action) {
            (_, model::Action::GetFrom(provider)) => self.equality(
                &view,
                self.value(&view, provider, Type::Location)?,
                Value::Agent(supplier.party.clone()),
            ),
            (model::Action::Supply { is_myself: false }, model::Action::GetBy(condition)) => {
                self.condition(&View { properties: &self.properties(&supplier.party)?, ..view }, condition)?
            }
            _ => return Ok(()),
        };
        let meets = all([
            not(supplier.party.is(&getter.party)),
            self.is_at(supplier),
            self.is_at(getter),
            is_addressed,
        ]);
        let data = self.data(supplier)?;
        let reply = self.data(getter)?;
        // The fields are evaluated before the preconditions.
        let is_invalid =
            all([meets.clone(), any([self.has_invalid_field(&data), self.has_invalid_field(&reply)])]);
        behavior
            .out_of_range
            .push(self.layout.exists(&supplier.party, self.layout.exists(&getter.party, is_invalid)));
        let guard = all([meets, self.accepts(supplier, &reply)?, self.accepts(getter, &data)?]);
        if guard == FALSE {
            return Ok(());
        }
        let block = self.updates(behavior, &[(supplier, &reply), (getter, &data)])?;
        let event = Event {
            producer: supplier.clone(),
            getter: Some(getter.clone()),
            channel: None,
            data,
            choices: BTreeMap::new(),
        };
        self.add_action(behavior, event, guard, block)
    }

    /// Returns a name for a command, such as `Client_request`.
    pub(crate) fn command_name(&self, actor: &Actor) -> String {
        let unit = actor.party.unit;
        format!(
            "{}_{}",
            self.layout.units[unit].name,
            self.layout.agent(unit).command_name(actor.command).trim_start_matches('#')
        )
    }

    fn add_action(
        &self,
        behavior: &mut Behavior,
        event: Event,
        guard: Expr,
        block: String,
    ) -> Result<(), Problem> {
        let name = self.fresh(&event.actors().map(|actor| self.command_name(actor)).join("_"));
        behavior.actions.push(Action { name, event, guard, block });
        self.spend(ACTION_WORK)
    }
}
