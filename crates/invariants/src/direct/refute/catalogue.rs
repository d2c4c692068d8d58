//! All invariants of one kind in one instance, where they are few: what many questions can look up.
//!
//! [`find`](super::find) returns some minimal set that refutes a marking. If there is no such set, or a least one,
//! its answer is determined. Only then does a catalogue answer, so no proof depends on whether there is one.

use batsat::{SolverInterface, lbool};

use paramcheck_nets::instance::marking::Marking;
use paramcheck_nets::instance::net::Net;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

use super::Encoder;
use crate::direct::dead::DeadInteractions;
use crate::kind::InvariantKind;

/// The most sets that are listed.
const MAX_SETS: usize = 64;

/// The invariants of a kind, the smallest first: per place 1 or 0.
pub(crate) struct Catalogue {
    kind: InvariantKind,
    sets: Vec<Vec<i8>>,
}

/// What a catalogue says about the sets that refute a marking.
pub(crate) enum Refuting<'a> {
    /// There is none.
    None,
    /// This one is part of all.
    Least(&'a [i8]),
    /// Several are minimal.
    Several,
}

impl Catalogue {
    /// `None` if there are too many, or the kind has no condition on the initial marking to keep them few.
    ///
    /// # Errors
    /// `budget` ended.
    pub(crate) fn new(net: &Net, kind: InvariantKind, budget: &Budget) -> Result<Option<Self>, Stop> {
        let (least, most) = match kind {
            InvariantKind::AtLeast(c) => (c, None),
            InvariantKind::Exactly(c) => (c, Some(c)),
            InvariantKind::AtMost(c) => (0, Some(c)),
            InvariantKind::Parity | InvariantKind::Linear(_) | InvariantKind::Modulo(_) => return Ok(None),
        };
        let mut encoder = Encoder::of_transitions(net, &DeadInteractions::default(), kind, budget)?;
        let initial = encoder.marked(net, &net.initial());
        let above = encoder.counter(&initial, usize::from(most.unwrap_or(least)) + 1);
        let bounds = above[..least.into()].iter().copied().chain(most.map(|most| !above[usize::from(most)]));
        for bound in bounds {
            encoder.clause([bound]);
        }
        let members = encoder.members.clone();
        let mut sets: Vec<Vec<i8>> = Vec::new();
        while sets.len() <= MAX_SETS {
            encoder.check()?;
            let result = encoder.solver.solve_limited(&[]);
            if result != lbool::TRUE {
                budget.check()?;
                sets.sort_by_cached_key(|set| set.iter().filter(|&&weight| weight != 0).count());
                return Ok((result == lbool::FALSE).then_some(Catalogue { kind, sets }));
            }
            let set: Vec<i8> =
                members.iter().map(|&one| (encoder.solver.value_lit(one) == lbool::TRUE).into()).collect();
            encoder
                .clause(members.iter().zip(&set).map(|(&one, &weight)| if weight == 0 { one } else { !one }));
            sets.push(set);
        }
        Ok(None)
    }

    /// The sets that refute a marking of the net that the catalogue was made of.
    pub(crate) fn refuting(&self, net: &Net, marking: &Marking) -> Refuting<'_> {
        let weight = |set: &[i8], marking: &Marking| {
            marking.enumerate().map(|(id, &state)| i64::from(set[net.place(id, state).index()])).sum()
        };
        let initial = net.initial();
        let mut all =
            self.sets.iter().filter(|set| self.kind.refutes(weight(set, &initial), weight(set, marking)));
        let Some(first) = all.next() else { return Refuting::None };
        let is_least = all.all(|other| first.iter().zip(other).all(|(one, other)| one <= other));
        if is_least { Refuting::Least(first) } else { Refuting::Several }
    }
}
