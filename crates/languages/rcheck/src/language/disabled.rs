//! The simulator's `why` command for R-CHECK. For each command that could initiate a step, it reports how
//! every other instance reacts.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_text::columns;

use super::semantics::assignments;
use crate::semantics::step::{
    Exchange, Executed, Fault, Message, NotReady, NotServed, Offer, Reason, Role, State, exchanges, offers,
};
use crate::syntax::model::{Action, InstanceId, MessageId, System, Type};

/// A selection of the commands to explain.
#[derive(Clone, Copy)]
pub(super) enum Filter<'a> {
    /// The commands that cannot be executed.
    Blocked,
    /// The commands of one instance.
    Instance(InstanceId),
    /// The commands that take part in a step.
    Step(&'a Message),
}

/// A send or a `GET`, with the reactions of the other instances.
struct Attempt {
    outcome: String,
    is_enabled: bool,
    reactions: Vec<Reaction>,
}

struct Reaction {
    instance: InstanceId,
    verb: &'static str,
    reason: String,
}

pub(super) fn explain(system: &System, state: &State, filter: Filter<'_>) -> Result<String, Fault> {
    let offers = offers(system, state)?;
    let suppliers = system.instances.indices().map(|supplier| exchanges(system, state, supplier));
    let exchanges: Vec<Exchange> = suppliers.flatten_ok().try_collect()?;
    let name = |id: InstanceId| system.instances[id].name.as_str();
    let mut text = String::new();
    for (id, location) in system.instances.indices().zip(&state.locations) {
        for (position, command) in system.agent_of(id).commands.iter().enumerate() {
            let initiator = (id, position);
            let attempt = match command.action {
                _ if command.source != *location => continue,
                Action::Send { .. } => send(system, offers.iter().find(|offer| offer.sender == initiator)),
                Action::GetFrom(_) | Action::GetBy(_) => get(system, initiator, &exchanges),
                Action::Receive { .. } | Action::Supply { .. } => continue,
            };
            let is_wanted = match filter {
                Filter::Blocked => !attempt.is_enabled,
                Filter::Instance(wanted) => id == wanted,
                Filter::Step(message) => message.executes(initiator),
            };
            if is_wanted {
                text += &format!("  {}: {} {}\n", name(id), command_name(system, initiator), attempt.outcome);
                let width = columns::width(
                    attempt.reactions.iter().map(|reaction| name(reaction.instance)),
                    columns::NAMES,
                );
                for Reaction { instance, verb, reason } in attempt.reactions {
                    text += &format!("    {:width$}  {verb:8}  {reason}\n", name(instance));
                }
            }
        }
    }
    Ok(match filter {
        _ if !text.is_empty() => text,
        Filter::Instance(id) => format!("  {} has no send or GET here\n", name(id)),
        _ => "  no send or GET is blocked; `why NUMBER` shows which instances receive a message\n".to_owned(),
    })
}

/// Explains in a phrase why an instance cannot execute the send with this `name`. Returns `None` if it can, or is elsewhere.
pub(super) fn obstacle(
    system: &System,
    state: &State,
    id: InstanceId,
    name: &str,
) -> Result<Option<String>, Fault> {
    let agent = system.agent_of(id);
    let is_wanted = |position: &usize| {
        let command = &agent.commands[*position];
        command.source == state.locations[id.index()]
            && matches!(command.action, Action::Send { .. })
            && agent.command_name(*position) == name
    };
    let Some(position) = (0..agent.commands.len()).find(is_wanted) else { return Ok(None) };

    let attempt = send(system, offers(system, state)?.iter().find(|offer| offer.sender == (id, position)));
    let mut text = format!("`{name}` {}", attempt.outcome);
    for Reaction { instance, reason, .. } in
        attempt.reactions.iter().filter(|reaction| reaction.verb == "blocks")
    {
        text += &format!("; {} is {reason}", system.instances[*instance].name);
    }
    Ok((!attempt.is_enabled).then_some(text))
}

fn send(system: &System, offer: Option<&Offer>) -> Attempt {
    let Some(offer) = offer else {
        let outcome = "waits: its condition does not hold".to_owned();
        return Attempt { outcome, is_enabled: false, reactions: Vec::new() };
    };
    let channel = system.show(Type::Channel, offer.channel);
    let data = assignments(system, &offer.data);
    let is_enabled = offer.is_possible();
    Attempt {
        outcome: format!("{channel}({data}) {}", if is_enabled { "can be sent" } else { "is blocked" }),
        is_enabled,
        reactions: offer.roles.iter().map(|(id, role)| receiver(system, *id, role)).collect(),
    }
}

fn get(system: &System, getter: Executed, exchanges: &[Exchange]) -> Attempt {
    let of_getter = exchanges.iter().filter(|exchange| exchange.getter == getter);
    let is_enabled = of_getter.clone().any(|exchange| exchange.step.is_ok());
    let outcome = if is_enabled { "GET can be served" } else { "GET waits: no instance supplies it" };
    Attempt {
        outcome: outcome.to_owned(),
        is_enabled,
        reactions: of_getter.map(|exchange| supplier(system, exchange)).collect(),
    }
}

fn receiver(system: &System, instance: InstanceId, role: &Role) -> Reaction {
    let not_ready = |&(command, reason): &(usize, NotReady)| {
        let command = command_name(system, (instance, command));
        match reason {
            NotReady::OtherChannel(other) => {
                format!("{command} listens on {}", system.show(Type::Channel, other))
            }
            NotReady::Lacks(field) => format!("for {command}, {}", not_sent(system, field)),
            NotReady::Condition => format!("the condition of {command} does not hold"),
            NotReady::OutOfRange => format!("{command} would assign a value that is out of range"),
        }
    };
    let explained = |reason: &Reason| match reason {
        Reason::NotConnected => "not connected".to_owned(),
        Reason::NotAddressed => "connected, but not addressed".to_owned(),
        Reason::NotReady(commands) if commands.is_empty() => "not ready: it has no receive here".to_owned(),
        Reason::NotReady(commands) => format!("not ready: {}", commands.iter().map(not_ready).join("; ")),
    };
    let (verb, reason) = match role {
        Role::Stays(reason) => ("stays", explained(reason)),
        Role::Blocks(reason) => ("blocks", explained(reason)),
        Role::Receives(commands) => (
            "receives",
            format!(
                "by {}",
                commands.iter().map(|command| command_name(system, (instance, *command))).join(" or ")
            ),
        ),
    };
    Reaction { instance, verb, reason }
}

fn supplier(system: &System, exchange: &Exchange) -> Reaction {
    let command = command_name(system, exchange.supplier);
    let name = |id: InstanceId| &system.instances[id].name;
    let reason = match exchange.step {
        Ok(_) => format!("by {command}"),
        Err(NotServed::NotAddressed) => format!("not addressed, at {command}"),
        Err(NotServed::NotNamed) => format!("{command} serves only getters that name it"),
        Err(NotServed::Lacks(field)) => format!("with {command}, {}", not_sent(system, field)),
        Err(NotServed::Condition(of)) => {
            format!("with {command}, the condition of {} does not hold", name(of))
        }
        Err(NotServed::OutOfRange(of)) => {
            format!("with {command}, a value of {} would be out of range", name(of))
        }
    };
    Reaction {
        instance: exchange.supplier.0,
        verb: if exchange.step.is_ok() { "supplies" } else { "stays" },
        reason,
    }
}

fn command_name(system: &System, (id, command): Executed) -> String {
    system.agent_of(id).command_name(command)
}

fn not_sent(system: &System, field: MessageId) -> String {
    format!("{} is required but not sent", system.messages[field].name)
}
