//! The steps of one packed state: the instances that send, receive or block a message, and the resulting states.

use std::ops::Range;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::system::{Action, FaultId, Halt};
use paramcheck_rcheck_model::model::{BROADCAST, InstanceId, MessageId};
use paramcheck_rcheck_model::semantics::step::MAX_STEPS;

use crate::code::Code;
use crate::machine::{
    Assign, CommandId, Commands, Edge, Get, Limit, Machine, Partner, Place, Send, Supply, number,
};
use crate::symmetry::Classes;

/// The fault of a state in which a command causes a runtime error.
pub const RUNTIME_ERROR: FaultId = FaultId(0);

/// The work on one state between two checks of the budget, in instances visited.
const WORK_PER_CHECK: usize = 1 << 14;

/// Buffers that are reused from one state to the next.
#[derive(Debug, Default)]
pub struct Scratch {
    values: Vec<i64>,
    message: Message,
    steps: Steps,
    keys: Vec<u128>,
}

/// The message that is being sent.
#[derive(Debug, Default)]
struct Message {
    sent: Vec<i64>,
    /// The data of a getter.
    reply: Vec<i64>,
    receivers: Vec<Receiver>,
    /// The positions of the commands that can receive it, among the receives at their location.
    ready: Vec<usize>,
}

/// An instance that receives a message.
#[derive(Debug)]
struct Receiver {
    instance: InstanceId,
    /// Its part of [`Message::ready`].
    ready: Range<usize>,
    /// The element of `ready` by which it receives in the current step.
    chosen: usize,
}

/// The steps of one state.
#[derive(Debug, Default)]
pub(crate) struct Steps {
    words: usize,
    targets: Vec<u64>,
    commands: Vec<CommandId>,
    /// For each step, its part of `commands`.
    executed: Vec<Range<usize>>,
    order: Vec<Action>,
}

impl Steps {
    pub(crate) fn actions(&self) -> Range<Action> {
        0..self.executed.len() as Action
    }

    #[inline]
    pub(crate) fn target(&self, action: Action) -> &[u64] {
        &self.targets[action as usize * self.words..][..self.words]
    }

    /// The commands that a step executes. The send or supply is the first.
    #[inline]
    pub(crate) fn commands(&self, action: Action) -> &[CommandId] {
        &self.commands[self.executed[action as usize].clone()]
    }

    /// The number of different targets.
    pub(crate) fn distinct_targets(&mut self) -> usize {
        let mut order = std::mem::take(&mut self.order);
        order.clear();
        order.extend(self.actions());
        order.sort_unstable_by_key(|action| self.target(*action));
        order.dedup_by_key(|action| self.target(*action));
        self.order = order;
        self.order.len()
    }
}

impl Scratch {
    fn enter(&mut self, machine: &Machine, words: &[u64]) {
        machine.layout.unpack_values(words, &mut self.values);
        self.message.sent.resize(machine.messages, 0);
        self.message.reply.resize(machine.messages, 0);
    }
}

/// Computes all steps of a state, in the order of the instances that send or supply. Targets are sorted by `classes`.
pub(crate) fn successors<'s>(
    machine: &Machine,
    classes: &Classes,
    from: &[u64],
    scratch: &'s mut Scratch,
    budget: &Budget,
) -> Result<&'s mut Steps, Halt> {
    scratch.enter(machine, from);
    let Scratch { values, message, steps, keys } = scratch;
    steps.words = from.len();
    steps.targets.clear();
    steps.commands.clear();
    steps.executed.clear();
    let state = Unpacked { machine, values };
    let mut successors = Successors { state, classes, from, steps, keys, budget, work: 0 };
    for instance in machine.units.indices() {
        if !classes.repeats(machine, state.values, instance) {
            successors.produce(instance, message)?;
        }
    }
    Ok(steps)
}

/// Whether a send is enabled in a state. A send whose conditions or data cause a runtime error is not enabled.
pub(crate) fn is_enabled(
    machine: &Machine,
    words: &[u64],
    command: CommandId,
    scratch: &mut Scratch,
) -> bool {
    scratch.enter(machine, words);
    let state = Unpacked { machine, values: &scratch.values };
    let (sender, position) = machine.locate(command);
    let send = state.commands(sender).sends.iter().find(|send| send.edge.position == position);
    send.is_some_and(|send| state.offer(sender, send, &mut scratch.message) == Ok(true))
}

/// The values of the places in the expressions of one instance.
#[derive(Clone, Copy)]
struct Environment<'v> {
    own: &'v [i64],
    other: &'v [i64],
    sent: &'v [i64],
    channel: i64,
    myself: InstanceId,
    yourself: InstanceId,
}

impl Environment<'_> {
    #[inline]
    fn value(&self, code: &Code<Place>) -> Result<i64, Halt> {
        let value = code.value(&mut |&place| match place {
            Place::Own(at) => self.own.get(at.index()).copied(),
            Place::Other(at) => self.other.get(at.index()).copied(),
            Place::Sent(at) => self.sent.get(at.index()).copied(),
            Place::Channel => Some(self.channel),
            Place::Myself => Some(number(self.myself.index())),
            Place::Yourself => Some(number(self.yourself.index())),
        });
        value.ok_or(Halt::Fault(None, RUNTIME_ERROR))
    }

    /// Whether no value is outside its limit. An expression without a value is a fault once the step is taken.
    #[inline]
    fn fits(&self, limits: &[Limit]) -> bool {
        let leaves =
            |(code, (low, high)): &Limit| self.value(code).is_ok_and(|value| value < *low || value > *high);
        !limits.iter().any(leaves)
    }

    /// Whether the guard of a command holds and its update is within its limits.
    #[inline]
    fn admits(&self, edge: &Edge) -> Result<bool, Halt> {
        Ok(self.value(&edge.guard)? != 0 && self.fits(&edge.update_limits))
    }

    /// Assigns the message variables.
    fn give(&self, data: &[Assign<MessageId>], sent: &mut [i64]) -> Result<(), Halt> {
        for assign in data {
            sent[assign.to.index()] = self.value(&assign.value)?;
        }
        Ok(())
    }
}

/// A state, with the values of all its fields.
#[derive(Clone, Copy)]
struct Unpacked<'v> {
    machine: &'v Machine,
    values: &'v [i64],
}

impl<'v> Unpacked<'v> {
    /// The commands at the location of an instance.
    #[inline]
    fn commands(self, instance: InstanceId) -> &'v Commands {
        let unit = &self.machine.units[instance];
        &self.machine.kinds[unit.kind].at[self.values[unit.base.index()] as usize]
    }

    /// The environment of an instance that receives `sent`.
    #[inline]
    fn environment(self, myself: InstanceId, sent: &'v [i64]) -> Environment<'v> {
        let own = self.machine.units[myself].locals_in(self.values);
        Environment { own, other: &[], sent, channel: BROADCAST, myself, yourself: myself }
    }

    /// Whether a send at its instance's location is enabled. If so, `message` holds its data and its receivers.
    #[inline]
    fn offer(self, sender: InstanceId, send: &Send, message: &mut Message) -> Result<bool, Halt> {
        let own = self.environment(sender, &[]);
        if !own.admits(&send.edge)? || !own.fits(&send.edge.data_limits) {
            return Ok(false);
        }
        let Message { sent, receivers, ready, .. } = message;
        let channel = own.value(&send.channel)?;
        own.give(&send.edge.data, sent)?;
        receivers.clear();
        ready.clear();
        let is_broadcast = channel == BROADCAST;
        let mut is_blocked = false;
        for (instance, other) in self.machine.units.enumerate() {
            if instance == sender {
                continue;
            }
            let theirs = Environment { channel, ..self.environment(instance, sent) };
            if !is_broadcast && theirs.value(&self.machine.kinds[other.kind].receive_guard)? == 0 {
                continue;
            }
            let both = Environment { other: theirs.own, yourself: instance, channel, sent, ..own };
            let begin = ready.len();
            if both.value(&send.to[other.kind])? != 0 {
                for (at, receive) in self.commands(instance).receives.iter().enumerate() {
                    if theirs.value(&receive.channel)? == channel
                        && receive.edge.needs.is_subset(&send.edge.gives)
                        && theirs.admits(&receive.edge)?
                    {
                        ready.push(at);
                    }
                }
            }
            if ready.len() > begin {
                receivers.push(Receiver { instance, ready: begin..ready.len(), chosen: begin });
            } else if !is_broadcast {
                is_blocked = true;
                if self.machine.are_roles_sure {
                    break;
                }
            }
        }
        Ok(!is_blocked)
    }
}

/// The computation of the steps of one state.
struct Successors<'v> {
    state: Unpacked<'v>,
    classes: &'v Classes,
    from: &'v [u64],
    steps: &'v mut Steps,
    keys: &'v mut Vec<u128>,
    budget: &'v Budget,
    /// The work since the last check of the budget.
    work: usize,
}

impl Successors<'_> {
    /// Accounts for this many passes over all instances.
    #[inline]
    fn spend(&mut self, passes: usize) -> Result<(), Halt> {
        self.work += passes * self.state.machine.units.len();
        if self.work >= WORK_PER_CHECK {
            self.work = 0;
            self.budget.check().map_err(Halt::Stopped)?;
        }
        Ok(())
    }

    /// Adds the steps in which an instance sends or supplies.
    fn produce(&mut self, producer: InstanceId, message: &mut Message) -> Result<(), Halt> {
        let state = self.state;
        let Commands { sends, supplies, .. } = state.commands(producer);
        self.spend(sends.len() + supplies.len())?;
        for send in sends {
            if state.offer(producer, send, message)? {
                self.deliver(producer, &send.edge, message)?;
            }
        }
        for supply in supplies {
            for getter in state.machine.units.indices().filter(|getter| *getter != producer) {
                for get in &state.commands(getter).gets {
                    self.exchange(producer, supply, getter, get, message)?;
                }
            }
        }
        Ok(())
    }

    /// Adds a step for each choice of the receivers' commands. The last receiver varies fastest.
    fn deliver(&mut self, sender: InstanceId, edge: &Edge, message: &mut Message) -> Result<(), Halt> {
        let state = self.state;
        let Message { sent, receivers, ready, .. } = message;
        let count = receivers.iter().map(|receiver| receiver.ready.len()).fold(1, usize::saturating_mul);
        if count > MAX_STEPS {
            return Err(Halt::TooManySteps);
        }
        for _ in 0..count {
            let received = receivers.iter().map(|Receiver { instance, chosen, .. }| {
                (&state.commands(*instance).receives[ready[*chosen]].edge, state.environment(*instance, sent))
            });
            self.add(std::iter::once((edge, state.environment(sender, &[]))).chain(received))?;
            for receiver in receivers.iter_mut().rev() {
                receiver.chosen += 1;
                if receiver.chosen < receiver.ready.end {
                    break;
                }
                receiver.chosen = receiver.ready.start;
            }
        }
        Ok(())
    }

    /// Adds the step in which a supplier and a getter exchange their data, if it is enabled.
    fn exchange(
        &mut self,
        supplier: InstanceId,
        supply: &Supply,
        getter: InstanceId,
        get: &Get,
        Message { sent, reply, .. }: &mut Message,
    ) -> Result<(), Halt> {
        let state = self.state;
        let own = state.environment(supplier, &[]);
        let theirs = state.environment(getter, &[]);
        let meets = match &get.partner {
            Partner::Named(partner) => theirs.value(partner)? == number(supplier.index()),
            Partner::Such(kinds) if !supply.is_myself => {
                let both = Environment { other: own.own, yourself: supplier, ..theirs };
                both.value(&kinds[state.machine.units[supplier].kind])? != 0
            }
            Partner::Such(_) => false,
        };
        if !meets || !own.fits(&supply.edge.data_limits) || !theirs.fits(&get.edge.data_limits) {
            return Ok(());
        }
        own.give(&supply.edge.data, sent)?;
        theirs.give(&get.edge.data, reply)?;
        if !supply.edge.needs.is_subset(&get.edge.gives) || !get.edge.needs.is_subset(&supply.edge.gives) {
            return Ok(());
        }
        let own = Environment { sent: reply, ..own };
        let theirs = Environment { sent, ..theirs };
        if own.admits(&supply.edge)? && theirs.admits(&get.edge)? {
            self.add([(&supply.edge, own), (&get.edge, theirs)])?;
        }
        Ok(())
    }

    /// Adds the step that executes these commands, each in the environment of its instance.
    #[inline]
    fn add<'c>(&mut self, parts: impl IntoIterator<Item = (&'c Edge, Environment<'c>)>) -> Result<(), Halt> {
        let machine = self.state.machine;
        let Steps { targets, commands, executed, .. } = &mut *self.steps;
        let first_word = targets.len();
        let first_command = commands.len();
        targets.extend_from_slice(self.from);
        let target = &mut targets[first_word..];
        let mut set =
            |field, value| machine.layout.set_value(target, field, value).then_some(()).ok_or(Halt::NoRoom);
        for (edge, environment) in parts {
            let unit = &machine.units[environment.myself];
            for assign in &edge.update {
                set(unit.local(assign.to), environment.value(&assign.value)?)?;
            }
            set(unit.base, edge.target)?;
            commands.push(unit.command(edge.position));
        }
        executed.push(first_command..commands.len());
        self.classes.sort(machine, target, self.keys);
        self.spend(1)
    }
}
