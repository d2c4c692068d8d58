//! The dataflow that each timely worker runs: an input, an exchange by peer, and an operator that delivers a
//! round once the frontier has passed its timestamp.

use std::collections::BTreeMap;
use std::io::Write;
use std::sync::mpsc::{Receiver, Sender, TryRecvError};

use paramcheck_base::cluster::Parcel;
use paramcheck_base::limits::Stop;
use timely::Accountable;
use timely::bytes::arc::Bytes;
use timely::communication::Push;
use timely::container::CapacityContainerBuilder;
use timely::dataflow::InputHandle;
use timely::dataflow::channels::pact::DistributorPact;
use timely::dataflow::channels::pushers::exchange::Distributor;
use timely::dataflow::channels::{ContainerBytes, Message, Stamp};
use timely::dataflow::operators::generic::operator::Operator;
use timely::worker::Worker;

use crate::link::Farewell;
use crate::words::{self, BLOCK, WORD};

/// An event for a process that is waiting for a round.
#[derive(Debug)]
pub(crate) enum Event {
    /// All parcels that one worker receives for one timestamp.
    Round(Vec<Envelope>),
    /// Another process has left.
    Left(Farewell),
}

/// The identity of a round: its position in the run, and its job.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Round {
    /// The number of times that the level count has restarted.
    pub(crate) search: u64,
    pub(crate) level: u64,
    /// Counted from 1 through the whole run.
    pub(crate) number: u64,
    pub(crate) job: u64,
    pub(crate) is_in_level: bool,
}

impl Round {
    /// The timestamp, which orders rounds lexicographically by search, level and number.
    fn time(self) -> u128 {
        (u128::from(self.search) << 88) + (u128::from(self.level) << 48) + u128::from(self.number)
    }
}

/// A parcel between two peers. It is a container of its own, so timely moves it within a process, and copies it in
/// blocks between processes. The default is the empty container.
#[derive(Clone, Debug, Default)]
pub(crate) struct Envelope {
    pub(crate) round: Round,
    pub(crate) from: usize,
    pub(crate) to: usize,
    /// The limit that the sender has reached, if any. It explains why the sender may be in a different round.
    pub(crate) limit: Option<Stop>,
    pub(crate) parcel: Parcel,
}

impl Envelope {
    fn head(&self) -> [u64; 8] {
        let Round { search, level, number, job, is_in_level } = self.round;
        let limit = self.limit.map_or(0, Stop::code).into();
        [search, level, number, job, is_in_level.into(), self.from as u64, self.to as u64, limit]
    }
}

impl Accountable for Envelope {
    fn record_count(&self) -> i64 {
        (self.round.number > 0).into()
    }
}

impl ContainerBytes for Envelope {
    fn from_bytes(bytes: Bytes) -> Self {
        let mut words = words::of(&bytes);
        let [search, level, number, job, is_in_level, from, to, limit] =
            std::array::from_fn(|_| words.next().unwrap_or(0));
        let round = Round { search, level, number, job, is_in_level: is_in_level != 0 };
        let limit = Stop::of_code(limit as u8);
        Envelope { round, from: from as usize, to: to as usize, limit, parcel: words.collect() }
    }

    fn length_in_bytes(&self) -> usize {
        (self.head().len() + self.parcel.len()) * WORD
    }

    fn into_bytes<W: Write>(&self, writer: &mut W) {
        let mut block = Vec::new();
        for some in [&self.head()[..]].into_iter().chain(self.parcel.chunks(BLOCK / WORD)) {
            block.clear();
            words::append(&mut block, some);
            let written = writer.write_all(&block);
            assert!(written.is_ok(), "timely has reserved `length_in_bytes`");
        }
    }
}

struct ByPeer;

impl Distributor<Envelope> for ByPeer {
    fn partition<T: Clone, P: Push<Message<T, Envelope>>>(
        &mut self,
        envelope: &mut Envelope,
        stamp: &Stamp<T>,
        pushers: &mut [P],
    ) {
        pushers[envelope.to].send(Message::new(stamp.clone(), std::mem::take(envelope)));
    }

    fn flush<T: Clone, P: Push<Message<T, Envelope>>>(&mut self, _: &Stamp<T>, _: &mut [P]) {}
}

/// The data for a worker to send: the round, the limit that its process has reached, and a parcel for each
/// peer.
pub(crate) type Order = (Round, Option<Stop>, Vec<Parcel>);

/// Runs until `orders` is closed. The thread parks between orders, so the sender must unpark it after sending
/// or closing.
pub(crate) fn serve(worker: &mut Worker, orders: &Receiver<Order>, events: Sender<Event>) {
    let mut input = InputHandle::<u128, CapacityContainerBuilder<Envelope>>::new();
    let from = worker.index();
    let dataflow = worker.next_dataflow_index();

    worker.dataflow(|scope| {
        let mut open = BTreeMap::<u128, Vec<Envelope>>::new();
        input.to_stream(scope).sink(DistributorPact(|_| ByPeer), "rounds", move |(arrived, frontier)| {
            arrived.for_each(|_, envelope| {
                open.entry(envelope.round.time()).or_default().push(std::mem::take(envelope))
            });
            while let Some(round) = open.first_entry().filter(|round| !frontier.less_equal(round.key())) {
                let _ = events.send(Event::Round(round.remove()));
            }
        });
    });

    loop {
        match orders.try_recv() {
            Ok((round, limit, parcels)) => {
                input.advance_to(round.time());
                for (to, parcel) in parcels.into_iter().enumerate() {
                    input.send_batch(&mut Envelope { round, from, to, limit, parcel });
                }
                input.advance_to(round.time() + 1);
            }
            Err(TryRecvError::Empty) => {
                worker.step_or_park(None);
            }
            Err(TryRecvError::Disconnected) => break,
        }
    }

    // Otherwise timely would wait for the inputs of all processes to close, including lost processes.
    drop(input);
    worker.drop_dataflow(dataflow);
}
