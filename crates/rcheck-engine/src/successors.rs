//! The steps of one state: who sends, who must receive, who blocks, and the states that come of it.
//!
//! In: the number of a state. Out: steps, whose moves and targets have numbers. What is kept of them is the engine's.

use paramcheck_rcheck::model::BROADCAST;
use paramcheck_rcheck::semantics::step::MAX_STEPS;
use paramcheck_text::limits::Budget;

use crate::code::Code;
use crate::engine::{Halt, Step};
use crate::machine::{Assign, Edge, Get, Limit, Machine, Place, Receive, Send, Supply, Unit, Whom, number};
use crate::pool::Pool;
use crate::symmetry::Classes;

/// The work on one state between two checks of the budget, in instances visited.
const WORK_PER_CHECK: usize = 1 << 14;

/// What is made for one state.
#[derive(Debug, Default)]
pub(super) struct Scratch {
    values: Vec<i64>,
    base: Vec<u64>,
    next: Vec<u64>,
    sent: Vec<i64>,
    reply: Vec<i64>,
    executed: Vec<u64>,
    /// The receivers of a message: the instance, and where its commands that are ready begin and end.
    groups: Vec<(usize, usize, usize)>,
    ready: Vec<usize>,
    chosen: Vec<usize>,
    keys: Vec<u128>,
}

impl Scratch {
    pub(super) fn new(machine: &Machine) -> Scratch {
        Scratch {
            values: vec![0; machine.layout.fields()],
            sent: vec![0; machine.messages],
            reply: vec![0; machine.messages],
            ..Scratch::default()
        }
    }
}

/// What places stand for.
#[derive(Clone, Copy)]
struct Sight<'v> {
    own: &'v [i64],
    other: &'v [i64],
    sent: &'v [i64],
    channel: i64,
    myself: usize,
    yourself: usize,
}

impl Sight<'_> {
    #[inline]
    fn value(&self, code: &Code<Place>) -> Result<i64, Halt> {
        let value = code.value(&mut |place| match place {
            Place::Own(at) => self.own.get(at).copied(),
            Place::Other(at) => self.other.get(at).copied(),
            Place::Sent(at) => self.sent.get(at).copied(),
            Place::Channel => Some(self.channel),
            Place::Myself => Some(number(self.myself)),
            Place::Yourself => Some(number(self.yourself)),
        });
        value.ok_or(Halt::Fault)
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
}

/// Makes the steps of one state.
pub(super) struct Maker<'e> {
    pub(super) classes: &'e Classes,
    pub(super) machine: &'e Machine,
    pub(super) states: &'e mut Pool,
    pub(super) moves: &'e mut Pool,
    pub(super) made: &'e mut Vec<Step>,
    pub(super) budget: &'e Budget,
    /// The work since the last check.
    pub(super) work: usize,
}

/// The values of the locals of an instance.
#[inline]
fn locals<'v>(values: &'v [i64], unit: &Unit) -> &'v [i64] {
    &values[unit.base + 1..unit.base + 1 + unit.locals]
}

fn sight<'v>(values: &'v [i64], unit: &Unit, myself: usize, sent: &'v [i64]) -> Sight<'v> {
    Sight { own: locals(values, unit), other: &[], sent, channel: BROADCAST, myself, yourself: myself }
}

/// Gives message variables their values.
fn give(data: &[Assign], sight: Sight<'_>, sent: &mut [i64]) -> Result<(), Halt> {
    for assign in data {
        sent[assign.to] = sight.value(&assign.value)?;
    }
    Ok(())
}

/// Whether a send at its instance's location is enabled. If so, `scratch` holds its data and its receivers.
#[inline]
fn offer(
    machine: &Machine,
    values: &[i64],
    (myself, send): (usize, &Send),
    scratch: &mut Scratch,
) -> Result<bool, Halt> {
    let unit = &machine.units[myself];
    let own = sight(values, unit, myself, &[]);
    if !own.admits(&send.edge)? || !own.fits(&send.edge.data_limits) {
        return Ok(false);
    }
    let channel = own.value(&send.channel)?;
    give(&send.edge.data, own, &mut scratch.sent)?;
    let is_broadcast = channel == BROADCAST;
    let Scratch { sent, groups, ready, .. } = scratch;
    groups.clear();
    ready.clear();
    let mut is_blocked = false;
    for (yourself, other) in machine.units.iter().enumerate() {
        if yourself == myself {
            continue;
        }
        let kind = &machine.kinds[other.kind];
        let theirs = Sight { channel, ..sight(values, other, yourself, sent) };
        if !is_broadcast && theirs.value(&kind.receive_guard)? == 0 {
            continue;
        }
        let both = Sight { other: theirs.own, yourself, channel, sent, ..own };
        let begin = ready.len();
        if both.value(&send.to[other.kind])? != 0 {
            let receives = &kind.at[values[other.base] as usize].receives;
            for (at, receive) in receives.iter().enumerate() {
                if theirs.value(&receive.channel)? == channel
                    && receive.edge.needs.are_in(&send.edge.gives)
                    && theirs.admits(&receive.edge)?
                {
                    ready.push(at);
                }
            }
        }
        if ready.len() > begin {
            groups.push((yourself, begin, ready.len()));
        } else if !is_broadcast {
            is_blocked = true;
            if machine.are_roles_sure {
                break;
            }
        }
    }
    Ok(!is_blocked)
}

/// Whether a send, by its number among the commands of all instances, is enabled in a packed state. A send whose
/// conditions or data cause a runtime error is not enabled.
pub(crate) fn is_enabled(machine: &Machine, words: &[u64], command: usize) -> bool {
    let myself = machine.unit_of(command);
    let unit = &machine.units[myself];
    let sends = &machine.kinds[unit.kind].at[machine.layout.get(words, unit.base) as usize].sends;
    sends.iter().find(|send| unit.first_command + send.edge.position == command).is_some_and(|send| {
        let mut values = vec![0; machine.layout.fields()];
        machine.layout.unpack(words, &mut values);
        offer(machine, &values, (myself, send), &mut Scratch::new(machine)) == Ok(true)
    })
}

impl Maker<'_> {
    pub(super) fn make(&mut self, state: u32, scratch: &mut Scratch) -> Result<(), Halt> {
        let machine = self.machine;
        scratch.base.clear();
        scratch.base.extend_from_slice(self.states.get(state));
        let mut values = std::mem::take(&mut scratch.values);
        machine.layout.unpack(&scratch.base, &mut values);
        let mut outcome = Ok(());
        for myself in 0..machine.units.len() {
            if self.classes.repeats(machine, &values, myself) {
                continue;
            }
            outcome = self.sends(&values, myself, scratch);
            if outcome.is_ok() {
                outcome = self.supplies(&values, myself, scratch);
            }
            if outcome.is_err() {
                break;
            }
        }
        scratch.values = values;
        outcome
    }

    /// Accounts for this many passes over all instances.
    #[inline]
    fn spend(&mut self, passes: usize) -> Result<(), Halt> {
        self.work += passes * self.machine.units.len();
        if self.work >= WORK_PER_CHECK {
            self.work = 0;
            self.budget.check().map_err(Halt::Stopped)?;
        }
        Ok(())
    }

    fn sends(&mut self, values: &[i64], myself: usize, scratch: &mut Scratch) -> Result<(), Halt> {
        let machine = self.machine;
        let unit = &machine.units[myself];
        let commands = &machine.kinds[unit.kind].at[values[unit.base] as usize];
        self.spend(commands.sends.len() + commands.supplies.len())?;
        for send in &commands.sends {
            if offer(machine, values, (myself, send), scratch)? {
                self.all_choices(values, (myself, &send.edge), scratch)?;
            }
        }
        Ok(())
    }

    /// The steps of a message: all choices of the receivers, of the last one first.
    fn all_choices(
        &mut self,
        values: &[i64],
        (myself, edge): (usize, &Edge),
        scratch: &mut Scratch,
    ) -> Result<(), Halt> {
        let machine = self.machine;
        let Scratch { base, next, sent, executed, groups, ready, chosen, keys, .. } = scratch;
        let mut count: usize = 1;
        for (_, begin, end) in groups.iter() {
            count = count.saturating_mul(end - begin);
            if count > MAX_STEPS {
                return Err(Halt::TooMany);
            }
        }
        chosen.clear();
        chosen.extend(groups.iter().map(|(_, begin, _)| *begin));
        let unit = &machine.units[myself];
        let own = sight(values, unit, myself, &[]);
        for _ in 0..count {
            next.clear();
            next.extend_from_slice(base);
            executed.clear();
            self.execute(next, executed, unit, edge, own)?;
            for ((yourself, ..), chosen) in groups.iter().zip(chosen.iter()) {
                let other = &machine.units[*yourself];
                let receives: &[Receive] =
                    &machine.kinds[other.kind].at[values[other.base] as usize].receives;
                let receive = &receives[ready[*chosen]];
                let theirs = sight(values, other, *yourself, sent);
                self.execute(next, executed, other, &receive.edge, theirs)?;
            }
            self.add(next, executed, keys)?;
            for ((_, begin, end), chosen) in groups.iter().zip(chosen.iter_mut()).rev() {
                *chosen += 1;
                if *chosen < *end {
                    break;
                }
                *chosen = *begin;
            }
        }
        Ok(())
    }

    #[inline]
    fn execute(
        &self,
        next: &mut [u64],
        executed: &mut Vec<u64>,
        unit: &Unit,
        edge: &Edge,
        sight: Sight<'_>,
    ) -> Result<(), Halt> {
        let layout = &self.machine.layout;
        for assign in &edge.update {
            layout.set(next, unit.base + 1 + assign.to, sight.value(&assign.value)?);
        }
        layout.set(next, unit.base, edge.target);
        executed.push((unit.first_command + edge.position) as u64);
        Ok(())
    }

    #[inline]
    fn add(&mut self, next: &mut [u64], executed: &[u64], keys: &mut Vec<u128>) -> Result<(), Halt> {
        self.spend(1)?;
        self.classes.sort(self.machine, next, keys);
        let executed = self.moves.number(executed).ok_or(Halt::Full)?;
        let target = self.states.number(next).ok_or(Halt::Full)?;
        self.made.push((executed, target));
        Ok(())
    }

    fn supplies(&mut self, values: &[i64], myself: usize, scratch: &mut Scratch) -> Result<(), Halt> {
        let machine = self.machine;
        let unit = &machine.units[myself];
        for supply in &machine.kinds[unit.kind].at[values[unit.base] as usize].supplies {
            for (yourself, other) in machine.units.iter().enumerate() {
                if yourself == myself {
                    continue;
                }
                for get in &machine.kinds[other.kind].at[values[other.base] as usize].gets {
                    self.exchange(values, (myself, supply), (yourself, get), scratch)?;
                }
            }
        }
        Ok(())
    }

    /// The step in which a supplier and a getter exchange their data, if they can.
    fn exchange(
        &mut self,
        values: &[i64],
        (supplier, supply): (usize, &Supply),
        (getter, get): (usize, &Get),
        scratch: &mut Scratch,
    ) -> Result<(), Halt> {
        let machine = self.machine;
        let (unit, other) = (&machine.units[supplier], &machine.units[getter]);
        let theirs = sight(values, other, getter, &[]);
        let meets = match &get.whom {
            Whom::Named(whom) => theirs.value(whom)? == number(supplier),
            Whom::Such(kinds) if !supply.is_myself => {
                let both = Sight { other: locals(values, unit), yourself: supplier, ..theirs };
                both.value(&kinds[unit.kind])? != 0
            }
            Whom::Such(_) => false,
        };
        let own = sight(values, unit, supplier, &[]);
        if !meets || !own.fits(&supply.edge.data_limits) || !theirs.fits(&get.edge.data_limits) {
            return Ok(());
        }
        give(&supply.edge.data, own, &mut scratch.sent)?;
        give(&get.edge.data, theirs, &mut scratch.reply)?;
        if !supply.edge.needs.are_in(&get.edge.gives) || !get.edge.needs.are_in(&supply.edge.gives) {
            return Ok(());
        }
        let Scratch { base, next, sent, reply, executed, keys, .. } = scratch;
        let own = sight(values, unit, supplier, reply);
        let theirs = sight(values, other, getter, sent);
        if !own.admits(&supply.edge)? || !theirs.admits(&get.edge)? {
            return Ok(());
        }
        next.clear();
        next.extend_from_slice(base);
        executed.clear();
        self.execute(next, executed, unit, &supply.edge, own)?;
        self.execute(next, executed, other, &get.edge, theirs)?;
        self.add(next, executed, keys)
    }
}
