//! The interface between a distributed search and its cluster.
//!
//! Every process runs the same call on the same model. They synchronize in *rounds*, in which every worker
//! sends one parcel to every worker. A [`Cluster`] carries the parcels, and [`Checkpoints`] store finished
//! levels; the crate `distributed` implements both with sockets and files. A [`Job`] is a piece of work that
//! all processes do together, such as a call of [`breadth_first`](super::breadth_first::breadth_first).
//!
//! Invariant: parcels are exchanged only if their [`Stamp`]s are equal. If processes diverge because one of
//! them reached a limit, they get no result instead of data from another job.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

use paramcheck_base::limits::{Budget, Stop};

use super::system::State;

mod simulated;

pub use paramcheck_base::cluster::{Checkpoints, Cluster, Parcel, Shape, Stamp};
pub use simulated::simulate;

/// The approximate number of words that a process distributes per round.
const DEALT_AT_ONCE: usize = 1 << 18;

/// The peer that stores a state.
#[inline]
pub fn owner(shape: Shape, state: &impl State) -> usize {
    // Mixed once more: a partition's tables use the same hash, and need all its bits to vary.
    (((state.hash().wrapping_mul(0xd6e8_feb8_6659_fd93) >> 32) * shape.peers() as u64) >> 32) as usize
}

/// A piece of work that all processes do together. Each calls the same methods in the same order.
#[derive(Clone, Copy, Debug)]
pub struct Job<'a> {
    pub(super) cluster: &'a dyn Cluster,
    pub(super) name: u64,
}

impl<'a> Job<'a> {
    /// The whole run.
    pub fn of(cluster: &'a dyn Cluster) -> Self {
        Job { cluster, name: 0 }
    }

    /// A part of this job. `name` must be the same in every process and every run.
    ///
    /// A resumed run finds its checkpoints by name. Other limits may change its sequence of searches, so the name of
    /// a search must determine the system and the goals.
    #[must_use]
    pub fn part(self, name: impl Hash) -> Self {
        Job { name: BuildHasherDefault::<DefaultHasher>::new().hash_one((self.name, name)), ..self }
    }

    /// The processes and workers of the cluster.
    pub fn shape(self) -> Shape {
        self.cluster.shape()
    }

    /// Sends `contribution`, and returns those of all processes in order.
    ///
    /// # Errors
    /// The first error among the contributions, or an error of [`Cluster::exchange`].
    pub fn gather(
        self,
        contribution: Result<Vec<u64>, Stop>,
        budget: &Budget,
    ) -> Result<Vec<Vec<u64>>, Stop> {
        self.part("gather").scatter(
            None,
            contribution.map(|words| vec![words; self.shape().processes]),
            budget,
        )
    }

    /// Replaces the next search in a process whose budget ran out while preparing it. The other processes
    /// then stop for the same reason, instead of reporting a lost process.
    pub fn withdraw(self, stop: Stop, budget: &Budget) {
        // This process stops regardless of the replies.
        let _ = self.meet(Err(stop), budget);
    }

    /// The first round of a search. It is the same for all jobs, because a withdrawing process may not know
    /// which job is next.
    pub(super) fn meet(
        self,
        contribution: Result<Vec<u64>, Stop>,
        budget: &Budget,
    ) -> Result<Vec<Vec<u64>>, Stop> {
        Job::of(self.cluster).part("meet").gather(contribution, budget)
    }

    /// Sends each of `states`, which must have the same width, to its owner, and calls `take` on those that
    /// this process receives. Only a few are in transit at a time.
    ///
    /// # Errors
    /// The budget is exhausted in some process, or [`Cluster::exchange`] fails.
    pub(crate) fn deal<S: State>(
        self,
        states: impl IntoIterator<Item = S>,
        mut take: impl FnMut(S),
        budget: &Budget,
    ) -> Result<(), Stop> {
        let shape = self.shape();
        let mut states = states.into_iter().peekable();
        loop {
            // Each parcel ends with the width, which is 0 if the sender has no states left.
            let width = states.peek().map_or(0, |state| state.words().len());
            let mut parcels = vec![Parcel::new(); shape.processes];
            for state in states.by_ref().take(DEALT_AT_ONCE.div_ceil(width.max(1))) {
                parcels[owner(shape, &state) / shape.workers].extend_from_slice(state.words());
            }
            parcels.iter_mut().for_each(|parcel| parcel.push(width as u64));
            let mut is_over = true;
            for parcel in self.part("deal").scatter(None, budget.check().map(|()| parcels), budget)? {
                if let [words @ .., width @ 1..=u64::MAX] = &parcel[..] {
                    is_over = false;
                    words.chunks_exact(*width as usize).map(S::from_words).for_each(&mut take);
                }
            }
            if is_over {
                return Ok(());
            }
        }
    }

    /// A round among the first workers of all processes. Sends each process a parcel, or the reason for
    /// stopping.
    pub(super) fn scatter(
        self,
        level: Option<usize>,
        contribution: Result<Vec<Parcel>, Stop>,
        budget: &Budget,
    ) -> Result<Vec<Parcel>, Stop> {
        let shape = self.shape();
        let code = contribution.as_ref().err().map_or(0, |stop| stop.code());
        let mut outgoing = contribution.unwrap_or_default().into_iter();
        let mut parcels = vec![vec![Parcel::new(); shape.peers()]; shape.workers];
        for parcel in parcels[0].iter_mut().step_by(shape.workers) {
            *parcel = outgoing.next().unwrap_or_default();
            parcel.push(code.into());
        }
        let got = self.cluster.exchange(Stamp { job: self.name, level }, parcels, budget)?.swap_remove(0);
        let opened = got.into_iter().step_by(shape.workers).map(|mut parcel| {
            let code = parcel.pop().ok_or(Stop::Lost)?;
            Stop::of_code(code as u8).map_or(Ok(parcel), Err)
        });
        opened.collect()
    }
}
