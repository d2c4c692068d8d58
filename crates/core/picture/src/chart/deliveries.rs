//! Places the ends of each message on lifelines.
//!
//! A model does not declare the agent that takes a step, so that follows from the variables that the step uses. A step that
//! takes no message belongs to the participant that it affects most. A step that takes one belongs to a participant other than
//! the sender. If it has none, as `serve(request {client: Client#1})`, the other end is the owner of the shared variables.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_interface::{Access, Contents, Selector, Step, Trace, Value};

use super::messages::{Message, messages};

/// The name of the owner of the shared variables.
const SHARED: &str = "";

/// A message with the names of its agents.
pub(super) struct Delivery<'a> {
    pub(super) message: Message<'a>,
    pub(super) sender: &'a str,
    pub(super) receiver: &'a str,
}

/// The kinds of variables that a step uses, apart from its channels, as one agent sees them.
#[derive(Clone, Copy, Default)]
struct Involvement {
    /// Whether it changes a variable of the agent.
    changes_own: bool,
    /// Whether it reads or assigns one.
    uses_own: bool,
    /// Whether it uses an element of a shared array whose index is the agent.
    uses_element: bool,
    /// Whether it uses any other shared variable.
    uses_shared: bool,
}

impl Involvement {
    /// Whether the step uses variables of the agent, and no shared ones.
    fn is_local(self) -> bool {
        self.uses_own && !self.uses_element && !self.uses_shared
    }
}

/// Returns the messages with their agents.
pub(super) fn deliveries(trace: &Trace) -> Vec<Delivery<'_>> {
    let agents = trace.variables.iter().map(|variable| variable.agent.as_str());
    let participants = trace.steps.iter().flat_map(|step| &step.event.participants);
    let agents = agents.chain(participants.map(|participant| participant.agent.as_str())).collect();
    let mut roles = Roles { trace, agents, actors: BTreeMap::new() };

    let mut deliveries = Vec::new();
    for (step, taken) in &messages(trace).into_iter().chunk_by(|message| message.taken) {
        // A component that another has inserted is no message, but an entry in a list of those still to be visited.
        let taken = taken
            .filter(|it| roles.agent(it.value).is_none_or(|agent| agent == roles.actor(it.sent)))
            .collect_vec();
        if taken.is_empty() {
            continue;
        }

        // The agent that takes a message also sends the reply.
        let receiver = roles.receiver(&taken);
        roles.actors.insert(step, receiver);
        for message in taken {
            let sender = roles.actor(message.sent);
            roles.actors.insert(message.sent, sender);
            let is_own_note = !message.is_removed && sender == receiver && sender == roles.owner(&message);
            if !is_own_note {
                deliveries.push(Delivery { message, sender, receiver });
            }
        }
    }
    deliveries
}

/// The agents that take the steps of a trace.
struct Roles<'a> {
    trace: &'a Trace,
    agents: BTreeSet<&'a str>,
    /// The agent of each step at which an arrow already begins or ends.
    actors: BTreeMap<usize, &'a str>,
}

impl<'a> Roles<'a> {
    /// Returns the agent of a step that has added a message.
    fn actor(&self, step: usize) -> &'a str {
        self.actors.get(&step).copied().or_else(|| self.candidates(step).first().copied()).unwrap_or(SHARED)
    }

    /// Returns the agent of the step that takes these messages.
    fn receiver(&mut self, taken: &[Message<'a>]) -> &'a str {
        let step = taken[0].taken;
        let mailbox = taken.iter().find(|it| ![SHARED, self.actor(it.sent)].contains(&self.owner(it)));
        if let Some(message) = mailbox.or(taken.iter().find(|message| self.is_dropped(message))) {
            return self.owner(message);
        }

        let senders = taken.iter().map(|message| self.actor(message.sent)).collect_vec();
        let is_addressed = |agent: &&str| {
            let Involvement { uses_own, uses_element, uses_shared, .. } = self.involvement(step, agent);
            senders.iter().any(|sender| sender != agent)
                && (uses_own || uses_element || !uses_shared || senders.contains(&SHARED))
        };
        let candidates = self.candidates(step);
        match candidates.iter().copied().find(is_addressed) {
            Some(agent) => agent,
            None if candidates.contains(&senders[0]) => self.other_end(&taken[0], senders[0]),
            None => SHARED,
        }
    }

    /// Returns the receiver of a message if both of its steps seem to belong to the same `agent`.
    fn other_end(&mut self, message: &Message<'a>, agent: &'a str) -> &'a str {
        let sending = self.involvement(message.sent, agent);
        let taking = self.involvement(message.taken, agent);
        if self.owner(message) == agent {
            return if taking.uses_shared && !taking.changes_own { SHARED } else { agent };
        }

        // The agent is the source and the destination, as in `{src: Node#1, dst: Node#1}` or `send(Node#1, Node#1)`.
        let arguments =
            |step: usize| self.trace.steps[step].call.arguments.iter().map(|argument| &argument.value);
        if mentions(message.value, agent) > 1
            || arguments(message.sent).map(|it| mentions(it, agent)).sum::<usize>() > 1
        {
            return agent;
        }

        // The shared variables grant something to the agent. Either it then acts alone, or only the second step affects it.
        let is_grant = (sending.uses_shared || sending.uses_element) && taking.is_local()
            || sending.uses_shared && !sending.uses_own && !sending.uses_element && taking.changes_own;
        if is_grant && !self.actors.contains_key(&message.sent) {
            self.actors.insert(message.sent, SHARED);
            return agent;
        }
        let is_parameter = arguments(message.taken).any(|argument| self.agent(argument) == Some(agent));
        if is_parameter && taking.is_local() { agent } else { SHARED }
    }

    /// Returns the participants of a step and the agents that it changes, the most affected first.
    fn candidates(&self, step: usize) -> Vec<&'a str> {
        let Step { event, changes, .. } = &self.trace.steps[step];
        let participants = event.participants.iter().map(|participant| participant.agent.as_str());
        let changed = changes.iter().map(|change| &self.trace.variables[change.variable]);
        let owners = changed.filter(|it| it.contents != Contents::Messages).map(|it| it.agent.as_str());

        let agents = participants.chain(owners).filter(|agent| *agent != SHARED).unique();
        let distance = |agent: &&str| {
            let involvement = self.involvement(step, agent);
            [involvement.changes_own, involvement.uses_own, involvement.uses_element].map(|is_near| !is_near)
        };
        agents.sorted_by_key(distance).collect()
    }

    fn involvement(&self, step: usize, agent: &str) -> Involvement {
        let Step { usage, changes, .. } = &self.trace.steps[step];
        let is_channel =
            |index| usage.transfers.iter().any(|it| it.variable == index && self.agent(&it.member).is_none());
        let is_agent = |selector: &Selector| matches!(selector, Selector::Index(index) if self.agent(index) == Some(agent));

        let mut involvement = Involvement::default();
        for &index in usage.variables.iter().filter(|index| !is_channel(**index)) {
            let variable = &self.trace.variables[index];
            if variable.agent == agent {
                involvement.uses_own = true;
                involvement.changes_own |= changes.iter().any(|change| change.variable == index);
            } else if variable.agent == SHARED && variable.path.iter().any(is_agent) {
                involvement.uses_element = true;
            } else if variable.agent == SHARED {
                involvement.uses_shared = true;
            }
        }
        involvement
    }

    /// Whether the step that removes a message adds none, and uses no variable of a component.
    fn is_dropped(&self, message: &Message<'_>) -> bool {
        let Step { usage, .. } = &self.trace.steps[message.taken];
        let is_of_component = |index: &usize| {
            let variable = &self.trace.variables[*index];
            let is_element = variable
                .path
                .iter()
                .any(|it| matches!(it, Selector::Index(index) if self.agent(index).is_some()));
            *index != message.channel && (variable.agent != SHARED || is_element)
        };
        message.is_removed
            && usage.transfers.iter().all(|transfer| transfer.access != Access::Added)
            && !usage.variables.iter().any(is_of_component)
    }

    fn owner(&self, message: &Message<'_>) -> &'a str {
        &self.trace.variables[message.channel].agent
    }

    /// Returns the agent that a value refers to, if it is a reference.
    fn agent(&self, value: &Value) -> Option<&'a str> {
        let Value::Text(name) = value.unwrapped() else { return None };
        self.agents.get(name.as_str()).copied()
    }
}

/// Counts the references to an agent in a value.
fn mentions(value: &Value, agent: &str) -> usize {
    match value.unwrapped() {
        Value::Text(name) => usize::from(name == agent),
        Value::Record(fields) | Value::Variant(_, fields) => {
            fields.iter().map(|it| mentions(&it.value, agent)).sum()
        }
        _ => 0,
    }
}
