//! Follows the elements of queues and sets through a trace, from the step that puts one in to the steps that take it.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use itertools::Itertools;
use paramcheck_interface::{Contents, Step, Trace, Value};
use paramcheck_text::list::list_items;

/// The passage of an element through a channel.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Message<'a> {
    pub(super) text: &'a str,
    /// The position of the step that inserts it.
    pub(super) sent: usize,
    /// The position of a step that removes it or, for a record or a variant in a set that it reads, has it as an argument.
    pub(super) taken: usize,
    /// The position of the channel among the variables.
    channel: usize,
}

impl<'a> Message<'a> {
    /// Returns the name of its variant, if it has one.
    pub(super) fn variant(&self) -> Option<&'a str> {
        variant(self.text)
    }
}

/// Returns the variant of a value such as `reply {id: 2}` or `stop`. A value of an enumeration counts as one.
fn variant(value: &str) -> Option<&str> {
    let name = value.split_once(" {").map_or(value, |(name, _)| name);
    let is_name = name.chars().all(|letter| letter.is_alphanumeric() || matches!(letter, '_' | '\''));
    let is_literal =
        name.starts_with(|letter: char| letter.is_ascii_digit()) || matches!(name, "true" | "false");
    (is_name && !is_literal).then_some(name)
}

/// A message with the names of its agents. The owner of the shared variables has an empty name.
pub(super) struct Delivery<'a> {
    pub(super) message: Message<'a>,
    pub(super) sender: &'a str,
    pub(super) receiver: &'a str,
}

/// An element of a channel.
#[derive(Clone, Copy)]
struct Element<'a> {
    text: &'a str,
    /// The step that has inserted it; `None` if it was there from the start, or its origin is unclear.
    sent: Option<usize>,
}

impl<'a> Element<'a> {
    fn taken_by(&self, step: usize, channel: usize) -> Option<Message<'a>> {
        Some(Message { text: self.text, sent: self.sent?, taken: step, channel })
    }
}

/// Returns the messages with their agents. A model does not declare these, so they are inferred from what the steps change.
pub(super) fn deliveries(trace: &Trace) -> Vec<Delivery<'_>> {
    let roles = Roles::new(trace);

    // The agent that has received a message in a step also sends the reply.
    let mut actors = BTreeMap::new();
    let mut deliveries = Vec::new();
    for message in messages(trace).into_iter().sorted_by_key(|message| (message.taken, message.sent)) {
        let Message { text, sent, taken, channel } = message;
        let owner = trace.variables[channel].agent.as_str();
        let likeliest = agents(trace, sent).min_by_key(|agent| !roles.acts(agent, sent));
        let mut sender = actors.get(&sent).copied().or(likeliest).unwrap_or(owner);

        // A component that another has inserted is no message, but an entry in a list of those still to be visited.
        if sender != text && trace.variables.iter().any(|variable| variable.agent == text) {
            continue;
        }

        let likeliest =
            agents(trace, taken).min_by_key(|&agent| (!roles.acts(agent, taken), agent == sender));
        let is_mailbox = !owner.is_empty() && owner != sender;
        let likeliest = if is_mailbox || is_dropped(trace, &message) { None } else { likeliest };
        let mut receiver = actors.get(&taken).copied().or(likeliest).unwrap_or(owner);

        // If only one end is a component, both steps may name it, but just one changes it.
        if sender == receiver && text.matches(sender).count() < 2 {
            match [sent, taken].map(|step| roles.acts(sender, step)) {
                [false, true] => sender = owner,
                [_, false] => receiver = owner,
                [true, true] => {}
            }
        }

        actors.entry(sent).or_insert(sender);
        actors.entry(taken).or_insert(receiver);
        deliveries.push(Delivery { message, sender, receiver });
    }
    deliveries
}

/// The participants that each kind of step may change. A handler that ignores a duplicate changes nothing, but belongs to
/// the same agent as when it handles the original.
struct Roles<'a> {
    trace: &'a Trace,
    /// Each kind with the position of such a participant.
    changed: BTreeSet<(Vec<&'a str>, usize)>,
}

impl<'a> Roles<'a> {
    fn new(trace: &'a Trace) -> Self {
        let mut changed = BTreeSet::new();
        for (number, step) in trace.steps.iter().enumerate() {
            for (position, participant) in step.event.participants.iter().enumerate() {
                if is_changed(trace, &participant.agent, number) {
                    changed.insert((kind(step), position));
                }
            }
        }
        Roles { trace, changed }
    }

    /// Whether a step changes `agent`, or another step of its kind changes the participant in the same position.
    fn acts(&self, agent: &str, number: usize) -> bool {
        let step = &self.trace.steps[number];
        let position = step.event.participants.iter().position(|participant| participant.agent == agent);
        is_changed(self.trace, agent, number)
            || position.is_some_and(|position| self.changed.contains(&(kind(step), position)))
    }
}

/// Returns the name of a step's action, and the variants among its arguments.
fn kind(step: &Step) -> Vec<&str> {
    let label = &step.event.label;
    let name = label.split_once('(').map_or(label.as_str(), |(name, _)| name);
    [name].into_iter().chain(arguments(label).into_iter().filter_map(variant)).collect()
}

/// Returns the arguments in the label of an action.
fn arguments(label: &str) -> Vec<&str> {
    let listed = label.split_once('(').and_then(|(_, rest)| rest.strip_suffix(')'));
    listed.map_or(Vec::new(), list_items)
}

/// Whether a step changes a variable of `agent` other than its channels.
fn is_changed(trace: &Trace, agent: &str, step: usize) -> bool {
    let mut changed = trace.steps[step].changes.iter().map(|change| &trace.variables[change.variable]);
    changed.any(|variable| variable.agent == agent && variable.contents != Contents::Messages)
}

/// Whether the step that takes a message shrinks its channel, and changes no other channel and no component.
fn is_dropped(trace: &Trace, message: &Message<'_>) -> bool {
    let changes = trace.steps[message.taken].changes.iter().filter(|change| {
        let variable = &trace.variables[change.variable];
        !variable.agent.is_empty() || variable.contents == Contents::Messages
    });
    let Ok(after) = changes.exactly_one() else { return false };

    let mut earlier = trace.steps[..message.taken].iter().flat_map(|step| &step.changes);
    let before = earlier.rfind(|change| change.variable == message.channel).expect("the message was sent");
    after.variable == message.channel && elements(&after.value).len() < elements(&before.value).len()
}

/// Returns the participants of a step, and then the components that it changes.
fn agents(trace: &Trace, step: usize) -> impl Iterator<Item = &str> {
    let Step { event, changes } = &trace.steps[step];
    let participants = event.participants.iter().map(|participant| participant.agent.as_str());
    let owners = changes.iter().map(|change| trace.variables[change.variable].agent.as_str());
    participants.chain(owners).filter(|agent| !agent.is_empty())
}

/// Returns the messages of all channels.
fn messages(trace: &Trace) -> Vec<Message<'_>> {
    let mut messages = Vec::new();
    for (number, (variable, initial)) in trace.variables.iter().zip(&trace.initial).enumerate() {
        if variable.contents != Contents::Messages {
            continue;
        }
        let is_queue = matches!(initial, Value::Text(text) if text.starts_with('['));
        let mut held: VecDeque<_> =
            elements(initial).into_iter().map(|text| Element { text, sent: None }).collect();

        for (position, step) in trace.steps.iter().enumerate() {
            let after = match step.changes.iter().find(|change| change.variable == number) {
                Some(change) => elements(&change.value),
                None => held.iter().map(|element| element.text).collect(),
            };
            if is_queue {
                let head = advance_queue(&mut held, &after, position);
                messages.extend(head.and_then(|head| head.taken_by(position, number)));
            } else {
                let label = step.event.read_sets.contains(&number).then_some(step.event.label.as_str());
                let taken = advance_set(&mut held, &after, position, label);
                messages.extend(taken.iter().filter_map(|member| member.taken_by(position, number)));
            }
        }
    }

    // A record that is an argument may also be in other sets, such as that of the handled messages.
    let is_kept = |message: &Message<'_>| {
        trace.steps[message.taken].changes.iter().all(|change| change.variable != message.channel)
    };
    let (kept, mut messages): (Vec<_>, Vec<_>) = messages.into_iter().partition(is_kept);
    let mut known: BTreeSet<_> = messages.iter().map(|message| (message.text, message.taken)).collect();
    let oldest_first = kept.into_iter().sorted_by_key(|message| message.sent);
    messages.extend(oldest_first.filter(|message| known.insert((message.text, message.taken))));
    messages
}

/// Updates a queue to its contents `after` a step. Returns its head if the step has taken it.
fn advance_queue<'a>(
    held: &mut VecDeque<Element<'a>>,
    after: &[&'a str],
    step: usize,
) -> Option<Element<'a>> {
    let before: Vec<_> = held.iter().map(|element| element.text).collect();
    let mut taken = None;
    let mut sent = Some(step);
    if !after.starts_with(&before) {
        if after.starts_with(&before[1..]) {
            taken = held.pop_front();
        } else {
            // The sequence is truncated or overwritten, as a log is.
            held.truncate(before.iter().zip(after).take_while(|(old, new)| old == new).count());
            sent = None;
        }
    }

    held.extend(after[held.len()..].iter().map(|text| Element { text, sent }));
    taken
}

/// Updates a set to its members `after` a step, whose `label` is given if it reads the set. Returns the members that the
/// step has taken.
fn advance_set<'a>(
    held: &mut VecDeque<Element<'a>>,
    after: &[&'a str],
    step: usize,
    label: Option<&str>,
) -> Vec<Element<'a>> {
    let arguments = label.map_or(Vec::new(), arguments);
    let mut taken = Vec::new();
    for member in &*held {
        // A number or a component among the arguments is rarely a message.
        let is_structured = member.text.starts_with('{') || variant(member.text).is_some();
        if is_structured && arguments.contains(&member.text) || !after.contains(&member.text) {
            taken.push(*member);
        }
    }

    held.retain(|member| after.contains(&member.text));
    for &text in after {
        if held.iter().all(|member| member.text != text) {
            held.push_back(Element { text, sent: Some(step) });
        }
    }
    taken
}

/// Splits `[a, b]` or `{a, b}` at the commas that are outside of records.
fn elements(value: &Value) -> Vec<&str> {
    let Value::Text(text) = value else { return Vec::new() };
    let Some(inner) = text.strip_prefix(['[', '{']).and_then(|rest| rest.strip_suffix([']', '}'])) else {
        return Vec::new();
    };
    list_items(inner)
}

#[cfg(test)]
mod tests {
    use paramcheck_interface::{Change, Event, Settings, Variable};

    use super::*;

    /// Returns the arrows of a channel with these successive values. The last step has the `label`.
    fn arrows(values: &[&str], label: &str) -> Vec<[usize; 2]> {
        let channel =
            Variable { agent: "P#1".to_owned(), contents: Contents::Messages, ..Variable::default() };
        let other = Variable { agent: "P#2".to_owned(), ..Variable::default() };
        let mut trace = Trace::new("", Settings::default(), vec![channel, other]);
        trace.initial = vec![Value::Text(values[0].to_owned()), Value::Text("idle".to_owned())];
        for &value in &values[1..] {
            let changes = vec![Change { variable: 0, value: Value::Text(value.to_owned()) }];
            trace.steps.push(Step { event: Event { read_sets: vec![0], ..Event::default() }, changes });
        }
        trace.steps.last_mut().unwrap().event.label = label.to_owned();
        deliveries(&trace).iter().map(|Delivery { message, .. }| [message.sent, message.taken]).collect()
    }

    #[test]
    fn a_queue_delivers_equal_messages_in_order() {
        assert_eq!(arrows(&["[]", "[a]", "[a, a]", "[a]", "[b]", "[]"], ""), [[0, 2], [1, 3], [3, 4]]);
        assert!(arrows(&["[]", "[a]", "[a, b]", "[a]"], "").is_empty());
    }

    #[test]
    fn a_component_that_another_has_inserted_is_no_message() {
        assert!(arrows(&["{}", "{P#2}", "{}"], "skip(P#2)").is_empty());
    }

    #[test]
    fn a_member_is_taken_by_its_removal_or_as_an_argument() {
        assert_eq!(arrows(&["{}", "{2}", "{1, 2}", "{2}"], "drop(2)"), [[1, 2]]);
        assert_eq!(arrows(&["{}", "{{a: 1, b: 2}}", "{{a: 1, b: 2}}"], "read({a: 1, b: 2})"), [[0, 1]]);
        assert_eq!(arrows(&["{}", "{ack {a: 1}}", "{ack {a: 1}}"], "read(2, ack {a: 1})"), [[0, 1]]);
        assert_eq!(arrows(&["{}", "{stop}", "{stop}"], "read(stop)"), [[0, 1]]);
        assert!(arrows(&["{}", "{ack {a: 1}}", "{ack {a: 1}}"], "read(nack {a: 1})").is_empty());
    }
}
