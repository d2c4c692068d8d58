//! Follows the elements of queues and sets through a trace, from the step that puts one in to the steps that take it.

use std::collections::VecDeque;

use paramcheck_interface::{Trace, Value};
use paramcheck_text::list::list_items;

/// The passage of an element through a channel.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Message<'a> {
    pub(super) text: &'a str,
    /// The position of the step that inserts it.
    pub(super) sent: usize,
    /// The position of a step that removes it or, for a record in a set, has it as an argument.
    pub(super) taken: usize,
}

/// An element of a channel.
struct Element<'a> {
    text: &'a str,
    /// The step that has inserted it; `None` if it was there from the start, or its origin is unclear.
    sent: Option<usize>,
}

impl<'a> Element<'a> {
    fn taken_by(&self, step: usize) -> Option<Message<'a>> {
        Some(Message { text: self.text, sent: self.sent?, taken: step })
    }
}

/// Returns the messages of all channels.
pub(super) fn messages(trace: &Trace) -> Vec<Message<'_>> {
    let mut messages = Vec::new();
    for (number, (variable, initial)) in trace.variables.iter().zip(&trace.initial).enumerate() {
        if !variable.is_channel {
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
                messages.extend(advance_queue(&mut held, &after, position));
            } else {
                let taken = advance_set(&mut held, &after, position, &step.event.label);
                messages.extend(taken.into_iter().filter(|member| !is_reminder(trace, member)));
            }
        }
    }
    messages
}

/// Whether a member of a set is a component that another has inserted, as in a list of those still to be visited.
fn is_reminder(trace: &Trace, member: &Message<'_>) -> bool {
    let is_component = trace.variables.iter().any(|variable| variable.agent == member.text);
    let sender = trace.steps[member.sent].event.participants.first();
    is_component && sender.is_none_or(|sender| sender.agent != member.text)
}

/// Updates a queue to its contents `after` a step. Returns its head if the step has taken it.
fn advance_queue<'a>(
    held: &mut VecDeque<Element<'a>>,
    after: &[&'a str],
    step: usize,
) -> Option<Message<'a>> {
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
    taken?.taken_by(step)
}

/// Updates a set to its members `after` a step with this `label`. Returns the members that the step has taken.
fn advance_set<'a>(
    held: &mut VecDeque<Element<'a>>,
    after: &[&'a str],
    step: usize,
    label: &str,
) -> Vec<Message<'a>> {
    let mut taken = Vec::new();
    for member in &*held {
        if !after.contains(&member.text) || member.text.starts_with('{') && label.contains(member.text) {
            taken.extend(member.taken_by(step));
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
    use paramcheck_interface::{Change, Event, Settings, Step, Variable};

    use super::*;

    /// Returns the arrows of a channel with these successive values. The last step has the `label`.
    fn arrows(values: &[&str], label: &str) -> Vec<[usize; 2]> {
        let mut trace = Trace::new(
            "",
            Settings::default(),
            vec![Variable { agent: "P#1".to_owned(), is_channel: true, ..Variable::default() }],
        );
        trace.initial.push(Value::Text(values[0].to_owned()));
        for &value in &values[1..] {
            let changes = vec![Change { variable: 0, value: Value::Text(value.to_owned()) }];
            trace.steps.push(Step { event: Event::default(), changes });
        }
        trace.steps.last_mut().unwrap().event.label = label.to_owned();
        messages(&trace).iter().map(|message| [message.sent, message.taken]).collect()
    }

    #[test]
    fn a_queue_delivers_equal_messages_in_order() {
        assert_eq!(arrows(&["[]", "[a]", "[a, a]", "[a]", "[b]", "[]"], ""), [[0, 2], [1, 3], [3, 4]]);
        assert!(arrows(&["[]", "[a]", "[a, b]", "[a]"], "").is_empty());
    }

    #[test]
    fn a_component_that_another_has_inserted_is_no_message() {
        assert!(arrows(&["{}", "{P#1}", "{}"], "skip(P#1)").is_empty());
    }

    #[test]
    fn a_member_is_taken_by_its_removal_or_as_an_argument() {
        assert_eq!(arrows(&["{}", "{2}", "{1, 2}", "{2}"], "drop(2)"), [[1, 2]]);
        assert_eq!(arrows(&["{}", "{{a: 1, b: 2}}", "{{a: 1, b: 2}}"], "read({a: 1, b: 2})"), [[0, 1]]);
    }
}
