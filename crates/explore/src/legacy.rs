//! The former next-state trait. It is deleted when the last language has been ported.

use std::ops::ControlFlow;

use crate::system::{self, Action, Expanded, Halt, Hints, State};

/// A transition system with finitely many actions, explored from its initial states.
///
/// Its functions of a state must depend on nothing but the state: the engine calls them again, on several
/// threads and in any order.
pub trait TransitionSystem: Sync {
    /// Its states.
    type State: State;
    /// Memory that is used again from one state to the next; each thread has its own.
    type Scratch: Default + Send;

    /// The initial states; repetitions do no harm.
    fn initial(&self) -> Vec<Self::State>;

    /// Calls `each` with every enabled action of `state`, ascending, and the state it leads to, and gives
    /// their number. An action with several outcomes comes several times.
    ///
    /// Partial-order reduction, as far as it keeps every state and its distance: `last` may be an action that
    /// leads here from a state that is nearer to the initial ones. If so, an action t may be left out (but
    /// not of the number) if the state it leads to
    ///
    /// - is also reached from a state no further away than this one by an action of a greater number; or
    /// - is no further away than this one.
    ///
    /// The first holds if t < `last` and the two are *independent*: t was enabled there too, and `last` after
    /// t leads where t leads now. Nothing is lost by it: of all actions that lead to a state from the level
    /// before, the one with the greatest number is never left out. Where many components are concurrent, this
    /// leaves one interleaving of many to each state (as sleep sets do in depth-first search).
    fn successors(
        &self,
        state: &Self::State,
        last: Option<u32>,
        scratch: &mut Self::Scratch,
        each: &mut impl FnMut(u32, Self::State),
    ) -> usize;

    /// The same, as long as `each` returns `true`; then the number is no matter. Worth its own code where making
    /// a successor is much work.
    fn successors_while(
        &self,
        state: &Self::State,
        last: Option<u32>,
        scratch: &mut Self::Scratch,
        each: &mut impl FnMut(u32, Self::State) -> bool,
    ) -> usize {
        let mut goes_on = true;
        self.successors(state, last, scratch, &mut |action, next| goes_on = goes_on && each(action, next))
    }

    /// The number that [`TransitionSystem::successors`] returns, for where the successors are not wanted.
    fn successor_count(&self, state: &Self::State, scratch: &mut Self::Scratch) -> usize {
        self.successors(state, None, scratch, &mut |_, _| {})
    }

    /// Whether some state had so many successors that not all were given. A search then ends as at its limit of
    /// states.
    fn is_cut(&self) -> bool {
        false
    }

    /// How many steps its runs have at most, where they are bounded. States at that distance are evaluated, but
    /// their successors do not count as reachable.
    fn max_depth(&self) -> Option<usize> {
        None
    }

    /// Called with the number of states found when the search goes on: what makes large searches quicker may
    /// be prepared.
    fn expect_more(&self, found: usize) {
        let _ = found;
    }

    /// States among which are all that have `state` as a successor, if these are cheap to compute. It makes
    /// traces quick; nothing else uses it.
    fn possible_predecessors(&self, state: &Self::State) -> Option<Vec<Self::State>> {
        let _ = state;
        None
    }

    /// How much work a state is, in some dozens of instructions: limits are checked accordingly.
    fn weight(&self) -> usize {
        1
    }
}

impl<T: TransitionSystem> system::TransitionSystem for T {
    type State = T::State;
    type Scratch = T::Scratch;

    fn initial(&self) -> Vec<T::State> {
        TransitionSystem::initial(self)
    }

    fn successors(
        &self,
        from: &T::State,
        last: Option<Action>,
        scratch: &mut T::Scratch,
        each: &mut impl FnMut(Action, T::State) -> ControlFlow<()>,
    ) -> Expanded {
        let enabled =
            self.successors_while(from, last, scratch, &mut |action, next| each(action, next).is_continue());
        Expanded { enabled, halt: self.is_cut().then_some(Halt::TooManySteps) }
    }

    fn count(&self, from: &T::State, scratch: &mut T::Scratch) -> Expanded {
        Expanded {
            enabled: self.successor_count(from, scratch),
            halt: self.is_cut().then_some(Halt::TooManySteps),
        }
    }

    fn hints(&self) -> Hints {
        Hints { words: 0, spare_bits: 0, weight: self.weight() }
    }

    fn max_depth(&self) -> Option<usize> {
        TransitionSystem::max_depth(self)
    }

    fn expect_more(&self, found: usize) {
        TransitionSystem::expect_more(self, found);
    }

    fn possible_predecessors(&self, state: &T::State) -> Option<Vec<T::State>> {
        TransitionSystem::possible_predecessors(self, state)
    }
}
