//! Steps: what an agent offers in a state, and what the others do about it.
//!
//! A message on a channel is offered by a command ([`offers`]); the table of the rules gives each other agent
//! its [`Role`]. If one blocks, there is no step; otherwise all that must receive do, each by any of its
//! commands that are ready. Point to point, a supplier and a getter move alone. An assignment outside the
//! type of its variable is a [`Fault`]: an error of the model. With [`System::as_rcheck`] it disables its
//! command instead.

use itertools::Itertools;
use paramcheck_text::source::Span;

use super::evaluate::{NoValue, evaluate};
use crate::model::{
    Action, Agent, Atom, BROADCAST, Command, Expr, InstanceId, MessageId, PropertyId, StateAtom, System,
    Type, Variable,
};
use paramcheck_text::index::{Idx, IndexVec};

mod exchange;

pub use exchange::{Exchange, NotServed, exchanges};

/// A state of all instances.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct State {
    /// Per instance the location of its structure automaton.
    pub locations: Vec<usize>,
    /// Per instance the values of its locals.
    pub locals: Vec<Vec<i64>>,
}

impl State {
    /// The value of a local or location; other atoms are not about a state alone.
    pub fn value(&self, atom: StateAtom) -> Option<i64> {
        match atom {
            StateAtom::Local(id, local) => self.locals.get(id.index())?.get(local.index()).copied(),
            StateAtom::Location(id) => i64::try_from(*self.locations.get(id.index())?).ok(),
            StateAtom::Label(..) | StateAtom::Progress => None,
        }
    }
}

/// A command of an instance, by its position.
pub type Executed = (InstanceId, usize);

/// What is sent in a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// Who sends or supplies.
    pub producer: Executed,
    /// Who receives; point to point, who gets.
    pub receivers: Vec<Executed>,
    /// The channel; none point to point.
    pub channel: Option<i64>,
    /// What the producer sends, by message variable.
    pub data: Vec<Option<i64>>,
    /// What the getter sends.
    pub reply: Vec<Option<i64>>,
}

impl Message {
    /// The commands that are executed, the producer's first.
    pub fn commands(&self) -> impl Iterator<Item = Executed> {
        std::iter::once(self.producer).chain(self.receivers.iter().copied())
    }

    /// Whether this command is executed.
    pub fn executes(&self, executed: Executed) -> bool {
        self.producer == executed || self.receivers.contains(&executed)
    }
}

/// A step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// What is sent.
    pub message: Message,
    /// The state behind it.
    pub target: State,
}

/// An error of the model that a state shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// Whose command, relabel or guard.
    pub instance: InstanceId,
    /// The command.
    pub span: Span,
    /// What is wrong.
    pub message: String,
    /// Whether the command sends or assigns a value outside the range of the variable.
    pub is_out_of_range: bool,
}

/// Why the steps from a state are not known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The state shows an error of the model.
    Fault(Fault),
    /// A message has more than [`MAX_STEPS`], or all steps together are too large to be kept.
    TooMany,
}

impl std::fmt::Display for Halt {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Halt::Fault(fault) => write!(out, "the model has an error here: {}", fault.message),
            Halt::TooMany => write!(out, "this state has too many steps to list them"),
        }
    }
}

impl From<Fault> for Halt {
    fn from(fault: Fault) -> Halt {
        Halt::Fault(fault)
    }
}

/// The most steps by one message: receivers with several commands multiply them.
pub const MAX_STEPS: usize = 100_000;
/// The maximum number of values in all steps from one state: 256 MiB.
const MAX_VALUES: usize = 1 << 25;
/// The same for a check that may be skipped: 32 MiB.
pub const MAX_FEW_VALUES: usize = 1 << 22;
/// The memory that an instance takes in a step beside its locals, in values.
const INSTANCE_VALUES: usize = 8;

/// What an agent does about a message on a channel: a cell of the table of the rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Role {
    /// It does not take part.
    Stays(Reason),
    /// It must receive, by any of these commands.
    Receives(Vec<usize>),
    /// The message can't be sent.
    Blocks(Reason),
}

/// Why an agent does not receive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reason {
    /// Its receive guard does not hold for the channel.
    NotConnected,
    /// The send guard does not hold of it.
    NotAddressed,
    /// None of its commands can receive: per receiving command at its location, why.
    NotReady(Vec<(usize, NotReady)>),
}

/// Why a command can't receive a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotReady {
    /// It receives on another channel.
    OtherChannel(i64),
    /// The message lacks this message variable.
    Lacks(MessageId),
    /// Its condition does not hold.
    Condition,
    /// It would assign a value outside the range of the variable; only with [`System::as_rcheck`].
    OutOfRange,
}

/// A message that an agent could send as far as it is concerned.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Offer {
    /// The command.
    pub sender: Executed,
    /// The channel.
    pub channel: i64,
    /// What is sent, by message variable.
    pub data: Vec<Option<i64>>,
    /// What all others do.
    pub roles: Vec<(InstanceId, Role)>,
}

impl Offer {
    /// Whether no agent blocks it.
    pub fn is_possible(&self) -> bool {
        !self.roles.iter().any(|(_, role)| matches!(role, Role::Blocks(_)))
    }
}

/// What atoms of the model are about, from the point of view of an instance.
struct View<'a> {
    system: &'a System,
    id: InstanceId,
    locals: &'a [i64],
    data: &'a [Option<i64>],
    channel: Option<i64>,
    /// Whose property variables the condition is about.
    addressed: Option<(InstanceId, &'a [i64])>,
}

impl View<'_> {
    fn value(&self, expr: &Expr) -> Result<i64, NoValue> {
        evaluate(expr, &mut |atom| match atom {
            Atom::Local(local) => self.locals.get(local.index()).copied().ok_or(NoValue::Missing),
            Atom::Message(id) => self.data.get(id.index()).copied().flatten().ok_or(NoValue::Missing),
            Atom::Channel => self.channel.ok_or(NoValue::Missing),
            Atom::Myself => Ok(i64::from(self.id.number())),
            Atom::Property(id) => {
                let (of, locals) = self.addressed.ok_or(NoValue::Missing)?;
                property(self.system, of, locals, id)
            }
        })
    }

    fn data_disables(&self, command: &Command) -> bool {
        self.disables(&command.data, &self.system.messages)
    }

    fn update_disables(&self, command: &Command) -> bool {
        self.disables(&command.update, &self.system.agent_of(self.id).locals)
    }

    /// Whether one of the assignments leaves its range and thereby disables its command. An expression without a
    /// value does not: it remains a fault if the step is taken.
    fn disables<I: Idx>(&self, assignments: &[(I, Expr)], variables: &IndexVec<I, Variable>) -> bool {
        let leaves = |(to, expr): &(I, Expr)| match (variables.get(*to), self.value(expr)) {
            (Some(variable), Ok(value)) => !is_within(self.system, variable.ty, value),
            _ => false,
        };
        self.system.as_rcheck && assignments.iter().any(leaves)
    }
}

/// The value of a property variable of an instance.
///
/// # Errors
/// That it has none, or one outside of its type.
pub fn property(system: &System, of: InstanceId, locals: &[i64], id: PropertyId) -> Result<i64, NoValue> {
    let relabel = system.agent_of(of).relabels.get(id).and_then(Option::as_ref).ok_or(NoValue::Missing)?;
    let view = View { system, id: of, locals, data: &[], channel: None, addressed: None };
    let value = view.value(relabel)?;
    let ty = system.properties.get(id).ok_or(NoValue::Missing)?.ty;
    if is_within(system, ty, value) { Ok(value) } else { Err(NoValue::OutOfRange) }
}

fn is_within(system: &System, ty: Type, value: i64) -> bool {
    system.bounds(ty).is_none_or(|(low, high)| low <= value && value <= high)
}

/// What the rules need to know at once: the system and a state.
#[derive(Clone, Copy)]
struct Now<'a> {
    system: &'a System,
    state: &'a State,
}

impl<'a> Now<'a> {
    fn agent(self, id: InstanceId) -> &'a Agent {
        self.system.agent_of(id)
    }

    fn locals(self, id: InstanceId) -> &'a [i64] {
        &self.state.locals[id.index()]
    }

    /// The commands at the location of an instance.
    fn commands(self, id: InstanceId) -> impl Iterator<Item = (usize, &'a Command)> {
        let location = self.state.locations[id.index()];
        self.agent(id).commands.iter().enumerate().filter(move |(_, one)| one.source == location)
    }

    fn view(self, id: InstanceId, data: &'a [Option<i64>]) -> View<'a> {
        View { system: self.system, id, locals: self.locals(id), data, channel: None, addressed: None }
    }

    fn fault(self, instance: InstanceId, command: &Command, why: NoValue) -> Fault {
        let message = why.message().to_owned();
        Fault { instance, span: command.span, message, is_out_of_range: false }
    }

    /// What a command sends.
    fn data(self, id: InstanceId, command: &Command) -> Result<Vec<Option<i64>>, Fault> {
        let mut data = vec![None; self.system.messages.len()];
        let view = self.view(id, &[]);
        for (variable, expr) in &command.data {
            let value = view.value(expr).map_err(|why| self.fault(id, command, why))?;
            let declared = &self.system.messages[*variable];
            self.check_range(id, command, &declared.name, declared.ty, value)?;
            data[variable.index()] = Some(value);
        }
        Ok(data)
    }

    fn check_range(
        self,
        instance: InstanceId,
        command: &Command,
        name: &str,
        ty: Type,
        value: i64,
    ) -> Result<(), Fault> {
        let Some((low, high)) = self.system.bounds(ty).filter(|(low, high)| value < *low || value > *high)
        else {
            return Ok(());
        };
        let message = format!("`{name} := {value}` leaves the range {low}..{high}");
        Err(Fault { instance, span: command.span, message, is_out_of_range: true })
    }

    /// Executes a command of an instance, in the state that is to be.
    fn execute(
        self,
        target: &mut State,
        (id, position): Executed,
        data: &[Option<i64>],
    ) -> Result<(), Fault> {
        let agent = self.agent(id);
        let command = &agent.commands[position];
        let view = self.view(id, data);
        for (local, expr) in &command.update {
            let value = view.value(expr).map_err(|why| self.fault(id, command, why))?;
            let declared = &agent.locals[*local];
            self.check_range(id, command, &declared.name, declared.ty, value)?;
            target.locals[id.index()][local.index()] = value;
        }
        target.locations[id.index()] = command.target;
        Ok(())
    }

    /// What an instance does about a message.
    fn role(self, id: InstanceId, offer: &Offer, sender: &Command, to: &Expr) -> Result<Role, Fault> {
        let is_broadcast = offer.channel == BROADCAST;
        if !is_broadcast {
            let view = View { channel: Some(offer.channel), ..self.view(id, &[]) };
            let is_connected = view.value(&self.agent(id).receive_guard);
            if is_connected.map_err(|why| self.fault(id, sender, why))? == 0 {
                return Ok(Role::Stays(Reason::NotConnected));
            }
        }
        let rejects = if is_broadcast { Role::Stays } else { Role::Blocks };
        let view = View {
            channel: Some(offer.channel),
            addressed: Some((id, self.locals(id))),
            ..self.view(offer.sender.0, &offer.data)
        };
        if view.value(to).map_err(|why| self.fault(offer.sender.0, sender, why))? == 0 {
            return Ok(rejects(Reason::NotAddressed));
        }
        let mut ready = Vec::new();
        let mut others = Vec::new();
        for (position, command) in self.commands(id) {
            let Action::Receive { channel } = &command.action else { continue };
            match self.readiness(id, command, channel, offer)? {
                None => ready.push(position),
                Some(why) => others.push((position, why)),
            }
        }
        Ok(if ready.is_empty() { rejects(Reason::NotReady(others)) } else { Role::Receives(ready) })
    }

    /// Why a command can't receive a message; nothing if it can.
    fn readiness(
        self,
        id: InstanceId,
        command: &Command,
        channel: &Expr,
        offer: &Offer,
    ) -> Result<Option<NotReady>, Fault> {
        let view = self.view(id, &offer.data);
        let channel = view.value(channel).map_err(|why| self.fault(id, command, why))?;
        if channel != offer.channel {
            return Ok(Some(NotReady::OtherChannel(channel)));
        }
        if let Some(lacking) = lacks(command, &offer.data) {
            return Ok(Some(NotReady::Lacks(lacking)));
        }
        let holds = view.value(&command.guard).map_err(|why| self.fault(id, command, why))?;
        if holds == 0 {
            return Ok(Some(NotReady::Condition));
        }
        Ok(view.update_disables(command).then_some(NotReady::OutOfRange))
    }

    /// What an instance can send on channels.
    fn offers_of(self, id: InstanceId) -> Result<Vec<Offer>, Fault> {
        let offer = |(position, command)| self.offer((id, position), command).transpose();
        self.commands(id).filter_map(offer).collect()
    }

    /// The message of a command at its instance's location, if the command can send one.
    fn offer(self, sender @ (id, _): Executed, command: &Command) -> Result<Option<Offer>, Fault> {
        let Action::Send { channel, to } = &command.action else { return Ok(None) };
        let view = self.view(id, &[]);
        let value = |expr| view.value(expr).map_err(|why| self.fault(id, command, why));
        if value(&command.guard)? == 0 || view.data_disables(command) || view.update_disables(command) {
            return Ok(None);
        }
        let channel = value(channel)?;
        let data = self.data(id, command)?;
        let mut offer = Offer { sender, channel, data, roles: Vec::new() };
        for other in self.system.instances.indices().filter(|other| *other != id) {
            let role = self.role(other, &offer, command, to)?;
            offer.roles.push((other, role));
        }
        Ok(Some(offer))
    }

    /// The steps that an offer makes possible: all choices of the receivers.
    fn steps_of(self, offer: &Offer, steps: &mut Vec<Step>, most: usize) -> Result<(), Halt> {
        if !offer.is_possible() {
            return Ok(());
        }
        let choices = offer.roles.iter().filter_map(|(id, role)| match role {
            Role::Receives(commands) => Some(commands.iter().map(move |command| (*id, *command))),
            Role::Stays(_) | Role::Blocks(_) => None,
        });
        let count = choices.clone().map(|commands| commands.len()).fold(1, usize::saturating_mul);
        if count > MAX_STEPS.min(most.saturating_sub(steps.len())) {
            return Err(Halt::TooMany);
        }
        for receivers in choices.multi_cartesian_product() {
            let mut target = self.state.clone();
            self.execute(&mut target, offer.sender, &[])?;
            for receiver in &receivers {
                self.execute(&mut target, *receiver, &offer.data)?;
            }
            let message = Message {
                producer: offer.sender,
                receivers,
                channel: Some(offer.channel),
                data: offer.data.clone(),
                reply: Vec::new(),
            };
            steps.push(Step { message, target });
        }
        Ok(())
    }
}

/// A message variable that a command needs and a message lacks.
fn lacks(command: &Command, data: &[Option<i64>]) -> Option<MessageId> {
    command.needs().filter(|id| data.get(id.index()).copied().flatten().is_none()).last()
}

/// What all agents can send on channels, whether or not somebody blocks it.
///
/// # Errors
/// An error of the model.
pub fn offers(system: &System, state: &State) -> Result<Vec<Offer>, Fault> {
    let now = Now { system, state };
    let mut offers = Vec::new();
    for id in system.instances.indices() {
        offers.extend(now.offers_of(id)?);
    }
    Ok(offers)
}

/// Whether a send is enabled: its instance offers the message and no other instance blocks it. A send whose
/// conditions or data cause a runtime error is not enabled.
pub fn is_enabled(system: &System, state: &State, sender: Executed) -> bool {
    let now = Now { system, state };
    let command = now.commands(sender.0).find(|(position, _)| *position == sender.1);
    let offer = command.and_then(|(_, command)| now.offer(sender, command).ok()?);
    offer.is_some_and(|offer| offer.is_possible())
}

/// All steps from a state, in the order of the instances that send or supply.
///
/// # Errors
/// An error of the model, or too many steps.
pub fn steps(system: &System, state: &State) -> Result<Vec<Step>, Halt> {
    steps_within(system, state, MAX_VALUES)
}

/// Like [`steps`], but all steps together may have at most `max_values` values of 8 bytes.
///
/// # Errors
/// An error of the model, or too many steps.
pub fn steps_within(system: &System, state: &State, max_values: usize) -> Result<Vec<Step>, Halt> {
    let now = Now { system, state };
    let size: usize = state.locals.iter().map(|locals| locals.len() + INSTANCE_VALUES).sum();
    let (mut steps, most) = (Vec::new(), max_values / size.max(1));
    for id in system.instances.indices() {
        for offer in now.offers_of(id)? {
            now.steps_of(&offer, &mut steps, most)?;
        }
        steps.extend(exchanges(system, state, id)?.into_iter().filter_map(|pair| pair.step.ok()));
        if steps.len() > most {
            return Err(Halt::TooMany);
        }
    }
    Ok(steps)
}

/// Returns the step that executes exactly these commands, that of the producer first, if there is one. Other steps
/// are not listed, so this works where [`steps`] has too many.
///
/// # Errors
/// An error of the model.
pub fn step_by(system: &System, state: &State, executed: &[Executed]) -> Result<Option<Step>, Halt> {
    let now = Now { system, state };
    let Some((producer, receivers)) = executed.split_first() else { return Ok(None) };
    let mut steps = Vec::new();
    for mut offer in now.offers_of(producer.0)?.into_iter().filter(|offer| offer.sender == *producer) {
        for (id, role) in &mut offer.roles {
            if let Role::Receives(commands) = role {
                commands.retain(|command| receivers.contains(&(*id, *command)));
            }
        }
        now.steps_of(&offer, &mut steps, usize::MAX)?;
    }
    steps.extend(exchanges(system, state, producer.0)?.into_iter().filter_map(|pair| pair.step.ok()));
    Ok(steps
        .into_iter()
        .find(|step| step.message.producer == *producer && step.message.receivers == receivers))
}
