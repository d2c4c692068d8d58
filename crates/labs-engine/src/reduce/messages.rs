//! Messages that change nothing, whenever they are sent.
//!
//! What an agent *propagates* is idle if nobody who may ever hear it has an older copy: whoever hears it keeps what
//! it has. It stays idle, for copies become newer only, and the agent's own changes only by hearing a newer one,
//! which is then to be propagated whether the idle one was sent or not. So sending it commutes with every other
//! step, and leads to a state that differs by nothing but the message.
//!
//! A *question* (what is to be confirmed) is idle if everybody always hears everybody, nobody's copy is older, and
//! whoever has a newer one is about to propagate it: those that are as old answer with idle messages, the
//! newer ones need not be asked, and when they propagate the question is settled anyway. That, too, stays so until
//! then.
//!
//! So the state without the message and the one with it are branching bisimilar with the same store (van Glabbeek,
//! Weijland, *Branching time and abstraction in bisimulation semantics*, 1996), the step between them is confluent
//! (Groote, Sellink, *Confluence for process verification*, 1996), and no run sends idle messages forever.

use paramcheck_labs::model::TupleId;
use paramcheck_text::bits::ones;
use paramcheck_text::index::{Idx, IndexVec};

use crate::machine::{CopyId, Hearers, Held, Machine, Message, Pending, Tuple};
use crate::step::Scratch;

/// Where messages may be idle.
pub(crate) struct Messages {
    /// Per tuple whether everybody always hears everybody.
    is_complete: IndexVec<TupleId, bool>,
}

impl Messages {
    /// None, if messages are never pending, or hearers are not known as bits.
    pub(crate) fn new(machine: &Machine<'_>) -> Option<Messages> {
        if machine.rules.is_sync || machine.tuples.is_empty() || machine.tuples.iter().any(Tuple::is_wide) {
            return None;
        }
        let is_complete = |tuple: &Tuple| {
            let mut all = tuple.hearers.iter();
            all.all(|hearers| hearers.always.count_ones() as usize == tuple.copies.len() - 1)
        };
        Some(Messages { is_complete: machine.tuples.iter().map(is_complete).collect() })
    }

    /// Removes the idle messages.
    #[inline]
    pub(crate) fn settle(&self, machine: &Machine<'_>, scratch: &mut Scratch) {
        for message in [Message::Propagate, Message::Confirm] {
            for (agent, own) in machine.agents.enumerate() {
                let field = own.pending(message);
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
        let Held { tuple: id, copy: own } = machine.agents[agent].held[position];
        let tuple = &machine.tuples[id];
        let ranks = tuple.ranks_in(fields);
        let rank = ranks[own.index()];
        if message == Message::Propagate {
            let Hearers { always, sometimes } = tuple.hearers[own.index()];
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
