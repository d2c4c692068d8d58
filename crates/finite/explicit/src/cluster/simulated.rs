//! Processes simulated by threads and channels: to test what runs on a cluster without sockets or clocks.

use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Mutex, PoisonError};

use paramcheck_base::limits::{Budget, Stop};

use super::{Checkpoints, Cluster, Parcel, Shape, Stamp};

/// The parcels from one process to another in a round: `[sending worker][receiving worker]`.
type Message = (Stamp, Vec<Vec<Parcel>>);
/// To each process, and from each.
type Channels = (Vec<Sender<Message>>, Vec<Receiver<Message>>);

#[derive(Debug)]
struct Simulated {
    shape: Shape,
    /// `None` once a round has failed.
    channels: Mutex<Option<Channels>>,
}

/// Runs `work` in each simulated process and returns the results. A process that has returned counts as lost
/// to those still waiting for it.
pub fn simulate<T: Send>(
    processes: usize,
    workers: usize,
    work: impl Fn(&dyn Cluster) -> T + Sync,
) -> Vec<T> {
    let mut all: Vec<Channels> = (0..processes).map(|_| Channels::default()).collect();
    for (from, to) in itertools::iproduct!(0..processes, 0..processes) {
        let (sender, receiver) = channel();
        all[from].0.push(sender);
        all[to].1.push(receiver);
    }
    let work = &work;
    std::thread::scope(|scope| {
        let start = |(process, channels)| {
            let shape = Shape { process, processes, workers };
            scope.spawn(move || work(&Simulated { shape, channels: Mutex::new(Some(channels)) }))
        };
        let threads: Vec<_> = all.into_iter().enumerate().map(start).collect();
        threads
            .into_iter()
            .map(|handle| handle.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
            .collect()
    })
}

impl Cluster for Simulated {
    fn shape(&self) -> Shape {
        self.shape
    }

    fn exchange(
        &self,
        stamp: Stamp,
        mut parcels: Vec<Vec<Parcel>>,
        _: &Budget,
    ) -> Result<Vec<Vec<Parcel>>, Stop> {
        let mut channels = self.channels.lock().unwrap_or_else(PoisonError::into_inner);
        let (senders, receivers) = channels.take().ok_or(Stop::Lost)?;
        for sender in &senders {
            let outgoing = parcels.iter_mut().map(|row| row.drain(..self.shape.workers).collect()).collect();
            sender.send((stamp, outgoing)).map_err(|_| Stop::Lost)?;
        }
        for receiver in &receivers {
            let (_, rows) = receiver.recv().ok().filter(|(other, _)| *other == stamp).ok_or(Stop::Lost)?;
            for row in rows {
                parcels.iter_mut().zip(row).for_each(|(got, parcel)| got.push(parcel));
            }
        }
        *channels = Some((senders, receivers));
        Ok(parcels)
    }

    fn checkpoints(&self) -> Option<&dyn Checkpoints> {
        None
    }
}
