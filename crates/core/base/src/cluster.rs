//! Communication between the processes of a distributed exploration.
//!
//! Every process runs the same command on the same model. The processes synchronize in rounds: in each round,
//! every worker sends one parcel to every worker. The crate `distributed` implements these traits with
//! sockets and files.

use std::fmt::Debug;

use crate::limits::{Budget, Stop};

/// The data that one worker sends to another in a round.
pub type Parcel = Vec<u64>;

/// The dimensions of a cluster. Worker `w` of process `p` is *peer* number `p * workers + w`.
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
    /// Returns the total number of workers.
    pub fn peers(self) -> usize {
        self.processes * self.workers
    }
}

/// The identifier of a round, on which all processes must agree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp {
    /// A hash that identifies the search.
    pub job: u64,
    /// The breadth-first level being explored; `None` in the rounds before and after the exploration.
    pub level: Option<usize>,
}

/// The processes of a distributed exploration.
pub trait Cluster: Debug + Sync {
    /// Returns the dimensions of the cluster.
    fn shape(&self) -> Shape;

    /// Performs one round. Worker `w` of this process sends `parcels[w][p]` to peer `p`. In the result, entry
    /// `[w][p]` is the parcel that `w` received from `p`. If `budget` is exhausted, the call still waits for
    /// the other processes for a grace period.
    ///
    /// # Errors
    /// [`Stop::Lost`] if a process has disappeared or sent a different stamp; otherwise, the limit that ended
    /// the wait. After an error, all later rounds fail too.
    fn exchange(
        &self,
        stamp: Stamp,
        parcels: Vec<Vec<Parcel>>,
        budget: &Budget,
    ) -> Result<Vec<Vec<Parcel>>, Stop>;

    /// Returns this process's checkpoint store, if it has one.
    fn checkpoints(&self) -> Option<&dyn Checkpoints>;
}

/// A store for the completed search levels of one process, indexed by job, level and local worker.
pub trait Checkpoints: Sync {
    /// Registers a search, and returns the number of earlier searches of this run that had the same `job`.
    fn register(&self, job: u64) -> usize;

    /// Returns the number of consecutive levels, starting at 0, that every worker has saved.
    fn levels(&self, job: u64) -> usize;

    /// Saves `words` atomically.
    ///
    /// # Errors
    /// The checkpoint cannot be written.
    fn save(
        &self,
        job: u64,
        level: usize,
        worker: usize,
        words: &mut dyn Iterator<Item = &[u64]>,
    ) -> Result<(), Stop>;

    /// Returns exactly the words that were saved.
    ///
    /// # Errors
    /// The checkpoint is missing or corrupted.
    fn load(&self, job: u64, level: usize, worker: usize) -> Result<Vec<u64>, Stop>;
}
