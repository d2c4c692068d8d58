//! Idle messages, which have no effect no matter when they are sent.
//!
//! A *propagation* is idle if no possible receiver has an older copy, so that every receiver keeps its
//! values. It stays idle: copies only get newer, and the sender's copy changes only when it receives a newer
//! one, which it must then propagate whether or not the idle message was sent. So sending the message
//! commutes with every other step, and changes nothing but its pending flag.
//!
//! A *confirmation* is idle if all agents are always linked, no copy is older than the sender's, and every
//! agent with a newer copy is about to propagate it. Agents with equally new copies would reply with idle
//! messages. Agents with newer copies need no request, and their propagation cancels the confirmation anyway.
//! Until then, the confirmation stays idle too.
//!
//! So the states with and without the message have the same store and are branching bisimilar (van Glabbeek,
//! Weijland, *Branching time and abstraction in bisimulation semantics*, 1996), the step between them is
//! confluent (Groote, Sellink, *Confluence for process verification*, 1996), and no run sends idle messages
//! forever.

use paramcheck_base::bits::ones;
use paramcheck_base::index::{Idx, IndexVec};

use crate::program::machine::{CopyId, Held, Machine, Message, Pending, Receivers, Tuple};
use crate::program::step::Scratch;
use crate::semantics::step::Fairness;
use crate::syntax::model::TupleId;

/// The idle message reduction.
pub(crate) struct Messages {
    /// For each tuple, whether all its holders are always linked to each other.
    is_complete: IndexVec<TupleId, bool>,
}

impl Messages {
    /// Returns `None` under fairness, if messages are never pending, or if a tuple has too many copies for a bit mask.
    pub(crate) fn new(machine: &Machine<'_>) -> Option<Messages> {
        if machine.rules.fairness != Fairness::None {
            return None;
        }
        if machine.rules.is_sync || machine.tuples.is_empty() || machine.tuples.iter().any(Tuple::is_wide) {
            return None;
        }
        let is_complete = |tuple: &Tuple| {
            let mut all = tuple.receivers.iter();
            all.all(|receivers| receivers.always.count_ones() as usize == tuple.copies.len() - 1)
        };
        Some(Messages { is_complete: machine.tuples.iter().map(is_complete).collect() })
    }

    /// Removes the idle messages.
    #[inline]
    pub(crate) fn settle(&self, machine: &Machine<'_>, scratch: &mut Scratch) {
        for message in [Message::Propagate, Message::Confirm] {
            for (agent, compiled) in machine.agents.enumerate() {
                let field = compiled.pending(message);
                let mut kept = scratch.get(field);
                if kept == 0 {
                    continue;
                }
                for position in ones(kept as u64) {
                    if self.is_idle(machine, &scratch.fields, Pending { agent, position, message }) {
                        kept &= !(1 << position);
                    }
                }
                scratch.set(field, kept);
            }
        }
    }

    /// An idle message. Propagations come first.
    pub(crate) fn idle(&self, machine: &Machine<'_>, fields: &[i64]) -> Option<Pending> {
        let mut pending = [Message::Propagate, Message::Confirm].into_iter().flat_map(|message| {
            machine.agents.indices().flat_map(move |agent| machine.pending(fields, agent, message))
        });
        pending.find(|pending| self.is_idle(machine, fields, *pending))
    }

    /// Whether a pending message is idle. For a query, the idle propagations must have been removed.
    fn is_idle(&self, machine: &Machine<'_>, fields: &[i64], pending: Pending) -> bool {
        let Pending { agent, position, message } = pending;
        let Held { tuple: id, copy: own_copy } = machine.agents[agent].held[position];
        let tuple = &machine.tuples[id];
        let ranks = tuple.ranks_in(fields);
        let rank = ranks[own_copy.index()];
        if message == Message::Propagate {
            let Receivers { always, sometimes } = tuple.receivers[own_copy.index()];
            let is_heard = |at: usize| (always | sometimes) >> at & 1 == 1;
            return !ranks.iter().enumerate().any(|(at, known)| *known < rank && is_heard(at));
        }
        let is_sending = |at: usize| {
            let copy = &tuple.copies[CopyId::new(at)];
            fields[copy.propagate.index()] & copy.bit != 0
        };
        self.is_complete[id]
            && ranks.iter().enumerate().all(|(at, known)| *known == rank || *known > rank && is_sending(at))
    }
}
