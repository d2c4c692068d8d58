//! The transition relation: the messages that instances can send in a state, and how the others react.
//!
//! A send command offers a message on a channel ([`offers`]), and every other instance gets a [`Role`] (see
//! the table in `docs/reference/rcheck.md`). If any instance blocks, there is no step. Otherwise, each
//! instance that must receive executes one of its ready commands. In a point-to-point step, only a supplier
//! and a getter move.
//!
//! Assigning a value outside the type of a variable is a runtime error ([`Fault`]). With
//! [`System::as_rcheck`], it disables the command instead.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::source::Span;

use super::evaluate::{NoValue, evaluate};
use crate::syntax::model::{
    Action, Agent, Atom, BROADCAST, Command, Expr, InstanceId, MessageId, PropertyId, StateAtom, System,
    Type, Variable,
};

mod exchange;

pub use exchange::{Exchange, NotServed, exchanges};

/// A global state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct State {
    /// The location of each instance's structure automaton.
    pub locations: Vec<usize>,
    /// The values of each instance's locals.
    pub locals: Vec<Vec<i64>>,
}

impl State {
    /// Returns the value of a local or a location. Other atoms depend on steps, and yield `None`.
    pub fn value(&self, atom: StateAtom) -> Option<i64> {
        match atom {
            StateAtom::Local(id, local) => self.locals.get(id.index())?.get(local.index()).copied(),
            StateAtom::Location(id) => i64::try_from(*self.locations.get(id.index())?).ok(),
            StateAtom::Label(..) | StateAtom::Progress => None,
        }
    }
}

/// An instance and the index of one of its commands.
pub type Executed = (InstanceId, usize);

/// The communication in a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// The command that sends or supplies.
    pub producer: Executed,
    /// The commands that receive, or the getter's command in a point-to-point step.
    pub receivers: Vec<Executed>,
    /// The channel, or `None` in a point-to-point step.
    pub channel: Option<i64>,
    /// The data that the producer sends, by message variable.
    pub data: Vec<Option<i64>>,
    /// The data that the getter sends, by message variable.
    pub reply: Vec<Option<i64>>,
}

impl Message {
    /// Returns the executed commands, starting with the producer's.
    pub fn commands(&self) -> impl Iterator<Item = Executed> {
        std::iter::once(self.producer).chain(self.receivers.iter().copied())
    }

    /// Whether the step executes this command.
    pub(crate) fn executes(&self, executed: Executed) -> bool {
        self.producer == executed || self.receivers.contains(&executed)
    }
}

/// A step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The communication.
    pub message: Message,
    /// The state after the step.
    pub target: State,
}

/// A runtime error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The instance whose command, relabeling or guard fails.
    pub instance: InstanceId,
    /// The span of the command.
    pub span: Span,
    /// A description of the error.
    pub message: String,
    /// Whether the command sends or assigns a value outside the range of the variable.
    pub is_out_of_range: bool,
}

/// The reason why the steps from a state could not be listed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The state has a runtime error.
    Fault(Fault),
    /// One message yields more than [`MAX_STEPS`] steps, or all steps together need too much memory.
    TooMany,
}

impl std::fmt::Display for Halt {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Halt::Fault(fault) => write!(out, "runtime error: {}", fault.message),
            Halt::TooMany => write!(out, "this state has too many steps to list"),
        }
    }
}

impl From<Fault> for Halt {
    fn from(fault: Fault) -> Halt {
        Halt::Fault(fault)
    }
}

/// The maximum number of steps for one message. Each receiver with several ready commands multiplies their
/// number.
pub(crate) const MAX_STEPS: usize = 100_000;
/// The maximum number of values in all steps from one state: 256 MiB.
const MAX_VALUES: usize = 1 << 25;
/// Like `MAX_VALUES`, but for a check that may be skipped: 32 MiB.
pub const MAX_FEW_VALUES: usize = 1 << 22;
/// The memory that an instance needs in a step in addition to its locals, counted in values.
const INSTANCE_VALUES: usize = 8;

/// The reaction of an instance to a message on a channel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// The instance does not take part.
    Stays(Reason),
    /// The instance must receive, with any one of these commands.
    Receives(Vec<usize>),
    /// The instance prevents the message from being sent.
    Blocks(Reason),
}

/// The reason why an instance does not receive a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reason {
    /// Its receive guard does not hold for the channel.
    NotConnected,
    /// It does not satisfy the send guard.
    NotAddressed,
    /// None of its commands is ready. The list gives the reason for each receive command at its location.
    NotReady(Vec<(usize, NotReady)>),
}

/// The reason why a command cannot receive a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotReady {
    /// The command receives on this other channel.
    OtherChannel(i64),
    /// The message lacks this message variable.
    Lacks(MessageId),
    /// The precondition does not hold.
    Condition,
    /// The command would assign a value outside the range of the variable. This occurs only with
    /// [`System::as_rcheck`].
    OutOfRange,
}

/// A message that an instance is ready to send, although others may block it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Offer {
    /// The send command.
    pub sender: Executed,
    /// The channel.
    pub channel: i64,
    /// The data, by message variable.
    pub data: Vec<Option<i64>>,
    /// The role of every other instance.
    pub roles: Vec<(InstanceId, Role)>,
}

impl Offer {
    /// Whether no instance blocks the message.
    pub(crate) fn is_possible(&self) -> bool {
        !self.roles.iter().any(|(_, role)| matches!(role, Role::Blocks(_)))
    }
}

/// The context in which an instance evaluates an expression of the model.
struct View<'a> {
    system: &'a System,
    id: InstanceId,
    locals: &'a [i64],
    data: &'a [Option<i64>],
    channel: Option<i64>,
    /// The instance that property variables refer to, and its locals.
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

    /// Whether one of `assignments` is out of range and thereby disables its command. An expression without a
    /// value does not disable it, and remains a runtime error if the step is taken.
    fn disables<I: Idx>(&self, assignments: &[(I, Expr)], variables: &IndexVec<I, Variable>) -> bool {
        let leaves = |(to, expr): &(I, Expr)| match (variables.get(*to), self.value(expr)) {
            (Some(variable), Ok(value)) => !is_within(self.system, variable.ty, value),
            _ => false,
        };
        self.system.as_rcheck && assignments.iter().any(leaves)
    }
}

/// Returns the value of a property variable of the instance `of`.
///
/// # Errors
/// The agent does not relabel the variable, evaluation fails, or the value is outside the variable's type.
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

/// A system and its current state.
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

    /// Returns the commands at the current location of an instance.
    fn commands(self, id: InstanceId) -> impl Iterator<Item = (usize, &'a Command)> {
        let location = self.state.locations[id.index()];
        self.agent(id).commands.iter().enumerate().filter(move |(_, command)| command.source == location)
    }

    fn view(self, id: InstanceId, data: &'a [Option<i64>]) -> View<'a> {
        View { system: self.system, id, locals: self.locals(id), data, channel: None, addressed: None }
    }

    fn fault(self, instance: InstanceId, command: &Command, reason: NoValue) -> Fault {
        let message = reason.message().to_owned();
        Fault { instance, span: command.span, message, is_out_of_range: false }
    }

    /// Evaluates the data that a command sends.
    fn data(self, id: InstanceId, command: &Command) -> Result<Vec<Option<i64>>, Fault> {
        let mut data = vec![None; self.system.messages.len()];
        let view = self.view(id, &[]);
        for (variable, expr) in &command.data {
            let value = view.value(expr).map_err(|reason| self.fault(id, command, reason))?;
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
        let message = format!("`{name} := {value}` is outside the range {low}..{high}");
        Err(Fault { instance, span: command.span, message, is_out_of_range: true })
    }

    /// Applies the update of a command to the successor state `target`.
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
            let value = view.value(expr).map_err(|reason| self.fault(id, command, reason))?;
            let declared = &agent.locals[*local];
            self.check_range(id, command, &declared.name, declared.ty, value)?;
            target.locals[id.index()][local.index()] = value;
        }
        target.locations[id.index()] = command.target;
        Ok(())
    }

    /// Computes the reaction of instance `id` to `offer`.
    fn role(self, id: InstanceId, offer: &Offer, sender: &Command, to: &Expr) -> Result<Role, Fault> {
        let is_broadcast = offer.channel == BROADCAST;
        if !is_broadcast {
            let view = View { channel: Some(offer.channel), ..self.view(id, &[]) };
            let is_connected = view.value(&self.agent(id).receive_guard);
            if is_connected.map_err(|reason| self.fault(id, sender, reason))? == 0 {
                return Ok(Role::Stays(Reason::NotConnected));
            }
        }
        let rejects = if is_broadcast { Role::Stays } else { Role::Blocks };
        let view = View {
            channel: Some(offer.channel),
            addressed: Some((id, self.locals(id))),
            ..self.view(offer.sender.0, &offer.data)
        };
        if view.value(to).map_err(|reason| self.fault(offer.sender.0, sender, reason))? == 0 {
            return Ok(rejects(Reason::NotAddressed));
        }
        let mut ready = Vec::new();
        let mut others = Vec::new();
        for (position, command) in self.commands(id) {
            let Action::Receive { channel } = &command.action else { continue };
            match self.readiness(id, command, channel, offer)? {
                None => ready.push(position),
                Some(reason) => others.push((position, reason)),
            }
        }
        Ok(if ready.is_empty() { rejects(Reason::NotReady(others)) } else { Role::Receives(ready) })
    }

    /// Returns the reason why `command` cannot receive `offer`, or `None` if it can.
    fn readiness(
        self,
        id: InstanceId,
        command: &Command,
        channel: &Expr,
        offer: &Offer,
    ) -> Result<Option<NotReady>, Fault> {
        let view = self.view(id, &offer.data);
        let channel = view.value(channel).map_err(|reason| self.fault(id, command, reason))?;
        if channel != offer.channel {
            return Ok(Some(NotReady::OtherChannel(channel)));
        }
        if let Some(lacking) = lacks(command, &offer.data) {
            return Ok(Some(NotReady::Lacks(lacking)));
        }
        let holds = view.value(&command.guard).map_err(|reason| self.fault(id, command, reason))?;
        if holds == 0 {
            return Ok(Some(NotReady::Condition));
        }
        Ok(view.update_disables(command).then_some(NotReady::OutOfRange))
    }

    /// Returns the messages that an instance is ready to send on channels.
    fn offers_of(self, id: InstanceId) -> Result<Vec<Offer>, Fault> {
        let offer = |(position, command)| self.offer((id, position), command).transpose();
        self.commands(id).filter_map(offer).collect()
    }

    /// Returns the message of `command`, which is at its instance's location, if the command is ready to
    /// send.
    fn offer(self, sender @ (id, _): Executed, command: &Command) -> Result<Option<Offer>, Fault> {
        let Action::Send { channel, to } = &command.action else { return Ok(None) };
        let view = self.view(id, &[]);
        let value = |expr| view.value(expr).map_err(|reason| self.fault(id, command, reason));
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

    /// Appends the steps for `offer`, one for each combination of the receivers' commands.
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

/// Returns a message variable that `command` reads and `data` lacks.
fn lacks(command: &Command, data: &[Option<i64>]) -> Option<MessageId> {
    command.needs().filter(|id| data.get(id.index()).copied().flatten().is_none()).last()
}

/// Returns all messages that instances are ready to send on channels, including blocked ones.
///
/// # Errors
/// A runtime error occurs.
pub(crate) fn offers(system: &System, state: &State) -> Result<Vec<Offer>, Fault> {
    let now = Now { system, state };
    let mut offers = Vec::new();
    for id in system.instances.indices() {
        offers.extend(now.offers_of(id)?);
    }
    Ok(offers)
}

/// Whether a send is enabled: its instance offers the message and no other instance blocks it. A send whose
/// conditions or data cause a runtime error is not enabled.
pub(crate) fn is_enabled(system: &System, state: &State, sender: Executed) -> bool {
    let now = Now { system, state };
    let command = now.commands(sender.0).find(|(position, _)| *position == sender.1);
    let offer = command.and_then(|(_, command)| now.offer(sender, command).ok()?);
    offer.is_some_and(|offer| offer.is_possible())
}

/// Returns the instances that take part in some step from `state`. This works even if [`steps`] finds too many.
///
/// # Errors
/// A runtime error occurs.
pub fn enabled_instances(system: &System, state: &State) -> Result<BTreeSet<InstanceId>, Fault> {
    let now = Now { system, state };
    let mut enabled = BTreeSet::new();

    // The updates are executed only to find their runtime errors.
    let mut target = state.clone();
    for offer in offers(system, state)?.into_iter().filter(Offer::is_possible) {
        now.execute(&mut target, offer.sender, &[])?;
        enabled.insert(offer.sender.0);
        for (id, role) in &offer.roles {
            let Role::Receives(commands) = role else { continue };
            for command in commands {
                now.execute(&mut target, (*id, *command), &offer.data)?;
            }
            enabled.insert(*id);
        }
    }

    for id in system.instances.indices() {
        for step in exchanges(system, state, id)?.into_iter().filter_map(|pair| pair.step.ok()) {
            enabled.extend(step.message.commands().map(|(instance, _)| instance));
        }
    }
    Ok(enabled)
}

/// Returns all steps from `state`, ordered by the instance that sends or supplies.
///
/// # Errors
/// A runtime error occurs, or there are too many steps.
pub fn steps(system: &System, state: &State) -> Result<Vec<Step>, Halt> {
    steps_within(system, state, MAX_VALUES)
}

/// Like [`steps`], but all steps together may have at most `max_values` values of 8 bytes.
///
/// # Errors
/// A runtime error occurs, or else there are too many steps.
pub fn steps_within(system: &System, state: &State, max_values: usize) -> Result<Vec<Step>, Halt> {
    let listed = list_steps(system, state, max_values);
    if listed == Err(Halt::TooMany) {
        // One of the remaining steps may have a runtime error.
        enabled_instances(system, state)?;
    }
    listed
}

fn list_steps(system: &System, state: &State, max_values: usize) -> Result<Vec<Step>, Halt> {
    let now = Now { system, state };
    let size: usize = state.locals.iter().map(|locals| locals.len() + INSTANCE_VALUES).sum();
    let mut steps = Vec::new();
    let most = max_values / size.max(1);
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

/// Returns the step that executes exactly the commands `executed`, if there is one. The producer's command
/// must come first. Other steps are not listed, so this works even if [`steps`] finds too many.
///
/// # Errors
/// A runtime error occurs.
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
