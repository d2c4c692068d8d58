//! Why messages can be sent in a state, or can't: for each command that would begin a step, what the others do.
//!
//! In: a state. Out: the cells of the table of the rules, with codes and in words. The field names are keys of the
//! JSON document of `step` (`docs/json.md`).

use serde::Serialize;

use super::text::assignments;
use super::{Participant, name, sent};
use paramcheck_rcheck::model::{Action, InstanceId, System, Type};
use paramcheck_rcheck::semantics::step::{
    Exchange, Executed, Fault, NotReady, NotServed, Offer, Reason, Role, State, exchanges, offers,
};
use paramcheck_text::columns;

/// A command that sends or gets, at whose location its instance is.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct OfferReport {
    /// Whose command, and which.
    pub initiator: Participant,
    /// What it would send and what comes of it, in a line.
    pub text: String,
    /// Whether it makes a step.
    pub possible: bool,
    /// What the others do.
    pub roles: Vec<RoleReport>,
}

/// What an instance does about a message.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RoleReport {
    /// Its name.
    pub agent: String,
    /// `receives`, `supplies`, `stays` or `blocks`.
    pub role: &'static str,
    /// Why it takes no part: `not-connected`, `not-addressed` or `not-ready`.
    pub cause: Option<&'static str>,
    /// By which commands, or why not, in words.
    pub text: String,
}

impl OfferReport {
    /// All of a state, in the order of instances and commands.
    ///
    /// # Errors
    /// An error of the model.
    pub fn all(system: &System, state: &State) -> Result<Vec<Self>, Fault> {
        let offers = offers(system, state)?;
        let mut pairs = Vec::new();
        for supplier in system.instances.indices() {
            pairs.extend(exchanges(system, state, supplier)?);
        }
        let mut all = Vec::new();
        for (id, location) in system.instances.indices().zip(&state.locations) {
            let commands = system.agent_of(id).commands.iter().enumerate();
            for (position, command) in commands.filter(|(_, one)| one.source == *location) {
                let by = (id, position);
                if command.action.gets() {
                    all.push(Self::of_get(system, by, &pairs));
                } else if matches!(command.action, Action::Send { .. }) {
                    all.push(Self::of_send(system, by, offers.iter().find(|offer| offer.sender == by)));
                }
            }
        }
        Ok(all)
    }

    fn new(system: &System, by: Executed, what: &str, possible: bool, roles: Vec<RoleReport>) -> Self {
        let text = format!("{}: {} {what}", name(system, by.0), called(system, by));
        OfferReport { initiator: Participant::new(system, by), text, possible, roles }
    }

    fn of_send(system: &System, by: Executed, offer: Option<&Offer>) -> Self {
        let Some(offer) = offer else {
            return Self::new(system, by, "waits: its condition does not hold", false, Vec::new());
        };
        let (channel, data) =
            (system.show(Type::Channel, offer.channel), assignments(&sent(system, &offer.data)));
        let outcome = if offer.is_possible() { "can be sent" } else { "is blocked" };
        let roles = offer.roles.iter().map(|(id, role)| of_role(system, *id, role)).collect();
        Self::new(system, by, &format!("{channel}({data}) {outcome}"), offer.is_possible(), roles)
    }

    fn of_get(system: &System, by: Executed, pairs: &[Exchange]) -> Self {
        let own = pairs.iter().filter(|pair| pair.getter == by);
        let roles: Vec<RoleReport> = own.map(|pair| of_supplier(system, pair)).collect();
        let possible = roles.iter().any(|role| role.cause.is_none());
        let what = if possible { "GET can be served" } else { "GET waits: nobody supplies it" };
        Self::new(system, by, what, possible, roles)
    }

    /// Its line, and one for each of the others.
    pub fn lines(&self) -> String {
        let width = columns::width(self.roles.iter().map(|role| role.agent.as_str()), columns::NAMES);
        let roles =
            self.roles.iter().map(|one| format!("    {:width$}  {:8}  {}\n", one.agent, one.role, one.text));
        format!("  {}\n{}", self.text, roles.collect::<String>())
    }
}

fn called(system: &System, (id, command): Executed) -> String {
    system.agent_of(id).command_name(command)
}

fn not_sent(system: &System, variable: usize) -> String {
    format!("{} is needed and not sent", system.messages.get(variable).map_or("", |one| &one.name))
}

fn of_role(system: &System, id: InstanceId, role: &Role) -> RoleReport {
    let agent = name(system, id);
    let (role, reason) = match role {
        Role::Stays(reason) => ("stays", reason),
        Role::Blocks(reason) => ("blocks", reason),
        Role::Receives(commands) => {
            let commands = itertools::join(commands.iter().map(|one| called(system, (id, *one))), " or ");
            return RoleReport { agent, role: "receives", cause: None, text: format!("by {commands}") };
        }
    };
    let not_ready = |(command, why): &(usize, NotReady)| {
        let command = called(system, (id, *command));
        match why {
            NotReady::OtherChannel(other) => {
                format!("{command} listens on {}", system.show(Type::Channel, *other))
            }
            NotReady::Lacks(variable) => format!("for {command}, {}", not_sent(system, *variable)),
            NotReady::Condition => format!("the condition of {command} does not hold"),
            NotReady::OutOfRange => format!("{command} would assign a value that is out of range"),
        }
    };
    let (cause, text) = match reason {
        Reason::NotConnected => ("not-connected", "not connected".to_owned()),
        Reason::NotAddressed => ("not-addressed", "connected, but not addressed".to_owned()),
        Reason::NotReady(all) if all.is_empty() => {
            ("not-ready", "not ready: it has no receive here".to_owned())
        }
        Reason::NotReady(all) => {
            ("not-ready", format!("not ready: {}", itertools::join(all.iter().map(not_ready), "; ")))
        }
    };
    RoleReport { agent, role, cause: Some(cause), text }
}

fn of_supplier(system: &System, pair: &Exchange) -> RoleReport {
    let (agent, command) = (name(system, pair.supplier.0), called(system, pair.supplier));
    let (cause, text) = match pair.step {
        Ok(_) => return RoleReport { agent, role: "supplies", cause: None, text: format!("by {command}") },
        Err(NotServed::NotAddressed) => ("not-addressed", format!("not addressed, at {command}")),
        Err(NotServed::NotNamed) => ("not-addressed", format!("{command} serves only those who name it")),
        Err(NotServed::Lacks(variable)) => {
            ("not-ready", format!("with {command}, {}", not_sent(system, variable)))
        }
        Err(NotServed::Condition(of)) => {
            ("not-ready", format!("with {command}, the condition of {} does not hold", name(system, of)))
        }
        Err(NotServed::OutOfRange(of)) => {
            ("not-ready", format!("with {command}, a value of {} would be out of range", name(system, of)))
        }
    };
    RoleReport { agent, role: "stays", cause: Some(cause), text }
}
