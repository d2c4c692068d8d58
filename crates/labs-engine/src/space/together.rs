//! Breadth-first searches of a space, by all processes of its job where it has one.
//!
//! What one process notes in its space, all note after each call here; so does the loss of a process.
//! [`Space::check`] then fails everywhere.

use std::sync::OnceLock;
use std::sync::atomic::Ordering;

use paramcheck_explore::breadth_first::{End, Exploration, SearchOptions, explore_on};
use paramcheck_explore::legacy::TransitionSystem;
use paramcheck_explore::system::{Goal, State};
use paramcheck_labs::number::Fault;
use paramcheck_text::limits::Stop;

use super::Space;
use crate::Unfit;
use crate::step::Scratch;
use paramcheck_explore::distinct::distinct;

impl<S: State> Space<'_, S> {
    /// Searches for a goal, which `name` tells from the others of this space.
    pub(crate) fn search(&self, name: &str, goal: Goal<'_, S>, options: &SearchOptions) -> Exploration<S> {
        self.search_in(self, name, goal, options)
    }

    /// The same in a system whose successors are made from those of this space.
    pub(crate) fn search_in(
        &self,
        system: &impl TransitionSystem<State = S, Scratch = Scratch>,
        name: &str,
        goal: Goal<'_, S>,
        options: &SearchOptions,
    ) -> Exploration<S> {
        let found = explore_on(self.job.map(|job| job.part(name)), system, &[goal], options, &self.budget);
        self.gathered(name, Vec::new());
        found
    }

    /// Whether any process has found such a state.
    ///
    /// # Errors
    /// As [`Space::check`].
    pub(crate) fn has_found(
        &self,
        name: &str,
        found: &Exploration<S>,
        is_such: impl Fn(&S) -> bool,
    ) -> Result<bool, Unfit> {
        let mut pace = self.budget.pace();
        let own =
            found.own_states().any(|state| pace().map_err(|stop| self.stop(stop)).is_err() || is_such(state));
        let all = self.gathered(name, vec![own.into()]);
        self.check().map(|()| all.contains(&1))
    }

    /// The faults among the states that any process has found, each once.
    pub(crate) fn faults(&self, found: &Exploration<S>) -> Vec<Fault> {
        let layout = &self.machine.layout;
        let own = found.own_states().filter(|state| layout.fault(*state).is_some());
        let all = self
            .gathered("faults", own.flat_map(|state| &state.words()[..layout.words()]).copied().collect());
        all.chunks_exact(layout.words()).filter_map(|words| layout.fault(&S::from_words(words))).collect()
    }

    /// A fault one step behind the states of a shared search that ended at the limit of states. One machine keeps
    /// another part of the last level, and may have it there.
    pub(crate) fn fault_beyond(&self, found: &Exploration<S>) -> Option<Fault> {
        let workers = self.job.filter(|_| found.end == End::StateLimit)?.shape().workers;
        let (layout, met) = (&self.machine.layout, OnceLock::new());
        let look = &|worker: usize| {
            let (mut scratch, mut pace) = (Default::default(), self.budget.pace());
            let states = found.own_states().skip(worker).step_by(workers);
            for state in states.take_while(|_| met.get().is_none() && pace().is_ok()) {
                self.successors(state, None, &mut scratch, &mut |_, next| {
                    if layout.fault(&next).is_some() {
                        met.get_or_init(|| next.words()[..layout.words()].to_vec());
                    }
                });
            }
        };
        std::thread::scope(|scope| (0..workers).for_each(|worker| drop(scope.spawn(move || look(worker)))));
        let all = self.gathered("fault beyond", met.into_inner().unwrap_or_default());
        layout.fault(&S::from_words(all.get(..layout.words())?))
    }

    /// How many different states all processes have; a lower bound if [`Space::check`] fails afterwards.
    pub(crate) fn distinct(&self, name: &str, mut own: Vec<S>) -> u64 {
        own.sort_unstable();
        own.dedup();
        let count = own.len() as u64;
        let Some(job) = self.job else { return count };
        distinct(Some(job.part(name)), own, &self.budget).map(|count| count as u64).unwrap_or_else(|stop| {
            self.stop(stop);
            self.gathered(name, vec![count]).into_iter().max().unwrap_or(count)
        })
    }

    /// The words of all processes, one after the other; after a loss only `own`.
    pub(crate) fn gathered(&self, name: &str, own: Vec<u64>) -> Vec<u64> {
        let Some(job) = self.job else { return own };
        let notes = [
            self.unfit.load(Ordering::Relaxed).into(),
            self.stopped.get().map_or(0, |stop| stop.code().into()),
        ];
        let all = match job.part(name).gather(Ok([&notes[..], &own].concat()), &self.budget) {
            Ok(all) => all,
            Err(stop) => {
                self.stop(stop);
                return own;
            }
        };
        let mut words = Vec::new();
        for (&[unfit, stop], more) in all.iter().filter_map(|one| one.split_first_chunk()) {
            self.unfit.fetch_or(unfit != 0, Ordering::Relaxed);
            if let Some(stop) = Stop::of_code(stop as u8) {
                self.stop(stop);
            }
            words.extend_from_slice(more);
        }
        words
    }

    /// Notes that something is missing, and why.
    pub(crate) fn stop(&self, stop: Stop) {
        self.stopped.get_or_init(|| stop);
    }
}
