//! Several processes that explore together: what a search needs of them.
//!
//! Every process runs the same call on the same model. They meet in *rounds*, in each of which every worker sends
//! one parcel to every worker. A [`Cluster`] carries the parcels, and [`Checkpoints`] keep finished levels; sockets
//! and files are the crate `distributed`'s. A [`Job`] is one piece of work that all do together, such as the search
//! of [`breadth_first`](super::breadth_first::breadth_first).
//!
//! Invariant: parcels meet only if their [`Stamp`]s are equal. Processes that have gone different ways, because
//! a limit ended something in one of them, get no answer rather than half of another question's.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

use paramcheck_text::limits::{Budget, Stop};

use self::support::{SUPPORTED, Supported};
use super::system::State;

#[cfg(any(test, feature = "cluster"))]
mod simulated;
mod support;

pub use paramcheck_interface::cluster::{Checkpoints, Cluster, Parcel, Shape, Stamp};
#[cfg(any(test, feature = "cluster"))]
pub use simulated::simulate;

/// How many words a process deals out in one round, about.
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
    _supported: Supported,
}

impl<'a> Job<'a> {
    /// The whole run.
    ///
    /// # Panics
    /// This crate was built without the feature `cluster`.
    pub fn of(cluster: &'a dyn Cluster) -> Self {
        let job = SUPPORTED.map(|_supported| Job { cluster, name: 0, _supported });
        job.unwrap_or_else(|| panic!("this build does not support clusters"))
    }

    /// A part of this job. `name` must be the same in every process and every run, and tell the part from all
    /// others: checkpoints are found by it.
    #[must_use]
    pub fn part(self, name: impl Hash) -> Self {
        Job { name: BuildHasherDefault::<DefaultHasher>::new().hash_one((self.name, name)), ..self }
    }

    /// Who takes part.
    pub fn shape(self) -> Shape {
        self.cluster.shape()
    }

    /// What each process found, in their order; `own` is what this one found.
    ///
    /// # Errors
    /// The first error among these, or as [`Cluster::exchange`].
    pub fn gather(self, own: Result<Vec<u64>, Stop>, budget: &Budget) -> Result<Vec<Vec<u64>>, Stop> {
        self.part("gather").scatter(None, own.map(|words| vec![words; self.shape().processes]), budget)
    }

    /// Instead of the next search, for a process whose budget ended while it prepared that. The others' search then
    /// ends for the same reason, and not for the loss of a process.
    pub fn withdraw(self, stop: Stop, budget: &Budget) {
        // Whatever they answer, this process ends.
        let _ = self.meet(Err(stop), budget);
    }

    /// The first round of a search. It is the same for all jobs: who withdraws may not know which comes.
    pub(super) fn meet(self, own: Result<Vec<u64>, Stop>, budget: &Budget) -> Result<Vec<Vec<u64>>, Stop> {
        Job::of(self.cluster).part("meet").gather(own, budget)
    }

    /// Brings each of `states`, which have one width, to the process that would keep it. `take` gets those that
    /// come here. Only a few are under way at a time.
    ///
    /// # Errors
    /// The budget ended in some process, or as [`Cluster::exchange`].
    pub fn deal<S: State>(
        self,
        states: impl IntoIterator<Item = S>,
        mut take: impl FnMut(S),
        budget: &Budget,
    ) -> Result<(), Stop> {
        let (shape, mut states) = (self.shape(), states.into_iter().peekable());
        loop {
            // Each parcel ends with the width, which is 0 from who has nothing left.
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

    /// A round among the first workers: a parcel to each process, or why there is none.
    pub(super) fn scatter(
        self,
        level: Option<usize>,
        own: Result<Vec<Parcel>, Stop>,
        budget: &Budget,
    ) -> Result<Vec<Parcel>, Stop> {
        let shape = self.shape();
        let code = own.as_ref().err().map_or(0, |stop| stop.code());
        let mut own = own.unwrap_or_default().into_iter();
        let mut parcels = vec![vec![Parcel::new(); shape.peers()]; shape.workers];
        for parcel in parcels[0].iter_mut().step_by(shape.workers) {
            *parcel = own.next().unwrap_or_default();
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
