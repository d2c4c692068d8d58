//! Follows the members of sets and the elements of queues through a trace, from the step that adds one to the steps that
//! read or remove it. The semantics reports these accesses as the [transfers](paramcheck_interface::Transfer) of each step.

use std::collections::{BTreeMap, VecDeque};

use itertools::Itertools;
use paramcheck_interface::{Access, Change, Trace, Transfer, Value};

/// The passage of a value through a channel, which is a set or a queue.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Message<'a> {
    pub(super) value: &'a Value,
    /// The position of the step that adds it.
    pub(super) sent: usize,
    /// The position of a step that reads or removes it.
    pub(super) taken: usize,
    /// The position of the channel among the variables.
    pub(super) channel: usize,
    /// Whether that step removes it.
    pub(super) is_removed: bool,
}

impl<'a> Message<'a> {
    /// Returns the name of its variant, if it has one. A value of an enumeration counts as one.
    pub(super) fn variant(&self) -> Option<&'a str> {
        match self.value.unwrapped() {
            Value::Variant(name, _) | Value::Symbol(name) => Some(name),
            _ => None,
        }
    }
}

/// A value in a channel.
struct Held<'a> {
    value: &'a Value,
    /// The step that has added it; `None` if it was there from the start, or has overwritten another.
    sent: Option<usize>,
}

/// Returns the messages, in the order of the steps that take them. Of those that one step takes, the oldest comes first.
pub(super) fn messages(trace: &Trace) -> Vec<Message<'_>> {
    let mut channels: BTreeMap<usize, VecDeque<Held<'_>>> = BTreeMap::new();
    let mut messages = Vec::new();
    for (position, step) in trace.steps.iter().enumerate() {
        let mut taken = Vec::new();
        for Transfer { variable, access, member } in &step.usage.transfers {
            let held = channels.entry(*variable).or_insert_with(|| initially(&trace.initial[*variable]));
            if *access == Access::Added {
                held.push_back(Held { value: member, sent: Some(position) });
                continue;
            }

            let Some(index) = held.iter().position(|held| held.value == member) else { continue };
            let is_removed = *access == Access::Removed;
            // A number or a component that a step only looks up is rarely a message.
            let is_structured = matches!(member, Value::Record(_) | Value::Variant(..) | Value::Symbol(_));
            if let Some(sent) = held[index].sent
                && (is_removed || is_structured)
            {
                taken.push(Message { value: member, sent, taken: position, channel: *variable, is_removed });
            }
            if is_removed {
                held.remove(index);
            }
        }

        // A step may also read a copy of its message, such as that among the handled ones.
        taken.sort_by_key(|message| (!message.is_removed, message.sent));
        let distinct = taken.into_iter().unique_by(|it| (it.value, it.is_removed.then_some(it.channel)));
        let (removed, mut kept): (Vec<_>, Vec<_>) = distinct.partition(|message| message.is_removed);
        kept.retain(|message| removed.iter().all(|other| other.value != message.value));
        messages.extend(removed.into_iter().chain(kept).sorted_by_key(|message| message.sent));

        for Change { variable, value } in &step.changes {
            if let Value::Sequence(elements) = value {
                overwrite(channels.entry(*variable).or_default(), elements);
            }
        }
    }
    messages
}

fn initially(channel: &Value) -> VecDeque<Held<'_>> {
    let (Value::Set(values) | Value::Sequence(values)) = channel else { return VecDeque::new() };
    values.iter().map(|value| Held { value, sent: None }).collect()
}

/// Updates a queue to its `elements` after a step, which may have truncated or overwritten it, as a log.
fn overwrite<'a>(held: &mut VecDeque<Held<'a>>, elements: &'a [Value]) {
    let kept = held.iter().zip(elements).take_while(|(held, element)| held.value == *element).count();
    held.truncate(kept);
    held.extend(elements[kept..].iter().map(|value| Held { value, sent: None }));
}

#[cfg(test)]
mod tests {
    use paramcheck_interface::{Settings, Step, Usage, Variable};

    use super::*;

    /// Returns the arrows of a channel to which each step has one access.
    fn arrows(accesses: &[(Access, Value)]) -> Vec<[usize; 2]> {
        let mut trace = Trace::new("", Settings::default(), vec![Variable::default()]);
        trace.initial = vec![Value::Set([].into())];
        for (access, member) in accesses.iter().cloned() {
            let usage =
                Usage { variables: vec![0], transfers: vec![Transfer { variable: 0, access, member }] };
            trace.steps.push(Step { usage, ..Step::default() });
        }
        messages(&trace).iter().map(|message| [message.sent, message.taken]).collect()
    }

    #[test]
    fn equal_messages_are_delivered_in_order() {
        let accesses = [Access::Added, Access::Added, Access::Removed, Access::Removed, Access::Removed];
        assert_eq!(arrows(&accesses.map(|access| (access, Value::Int(1)))), [[0, 2], [1, 3]]);
    }

    #[test]
    fn only_a_structured_member_is_taken_by_reading_it() {
        let accesses = [Access::Added, Access::Read, Access::Removed];
        assert_eq!(arrows(&accesses.map(|access| (access, Value::Symbol("stop".into())))), [[0, 1], [0, 2]]);
        assert_eq!(arrows(&accesses.map(|access| (access, Value::Int(2)))), [[0, 2]]);
    }
}
