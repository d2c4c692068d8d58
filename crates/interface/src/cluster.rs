//! The communication between processes that explore together.
//!
//! Every process runs the same call on the same model. They meet in rounds, in each of which every worker sends one
//! parcel to every worker. The crate `distributed` implements these traits with sockets and files.

use std::fmt::Debug;

use paramcheck_text::limits::{Budget, Stop};

/// The data that one worker sends to another in a round.
pub type Parcel = Vec<u64>;

/// The participants. Worker `w` of process `p` is the *peer* `p * workers + w`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shape {
    /// The number of this process, from 0.
    pub process: usize,
    /// The number of processes.
    pub processes: usize,
    /// The number of workers in each process.
    pub workers: usize,
}

impl Shape {
    /// The total number of workers.
    pub fn peers(self) -> usize {
        self.processes * self.workers
    }
}

/// The identity of a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp {
    /// A hash that identifies the work.
    pub job: u64,
    /// The level that a search goes through; `None` in rounds before and after that.
    pub level: Option<usize>,
}

/// The processes of a run.
pub trait Cluster: Debug + Sync {
    /// The participants.
    fn shape(&self) -> Shape;

    /// One round. `parcels[w][p]` goes from this process's worker `w` to the peer `p`; in the result, `[w][p]`
    /// is what `w` got from `p`. Where `budget` has ended, the others are still waited for a while.
    ///
    /// # Errors
    /// [`Stop::Lost`]: a process is gone, or came with another stamp; or why the wait was given up. Every later
    /// round fails too.
    fn exchange(
        &self,
        stamp: Stamp,
        parcels: Vec<Vec<Parcel>>,
        budget: &Budget,
    ) -> Result<Vec<Vec<Parcel>>, Stop>;

    /// This process's store of finished levels, if it has one.
    fn checkpoints(&self) -> Option<&dyn Checkpoints>;
}

/// Finished levels of the searches of one process, by job, level, and worker of this process.
pub trait Checkpoints: Sync {
    /// The number of consecutive levels, from 0, that every worker has saved.
    fn levels(&self, job: u64) -> usize;

    /// Keeps all of `words`, or nothing.
    ///
    /// # Errors
    /// They can't be kept.
    fn save(
        &self,
        job: u64,
        level: usize,
        worker: usize,
        words: &mut dyn Iterator<Item = &[u64]>,
    ) -> Result<(), Stop>;

    /// Exactly what was kept.
    ///
    /// # Errors
    /// It is gone or damaged.
    fn load(&self, job: u64, level: usize, worker: usize) -> Result<Vec<u64>, Stop>;
}
