//! Fairness conditions on the edges of a product.
//!
//! Each edge *enables* some units and *takes* some. A set of edges that are all repeated forever is fair if it takes
//! every weak unit that all of them enable, and every strong unit that one of them enables. So a weak unit is a Büchi
//! condition, and a strong unit is a Streett pair.
//!
//! The first 64 units are bits of a word, which a search can add up on the fly ([`Summary`]). Further ones are listed,
//! and only counted where a component may be accepting ([`Account`]).

use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::letter::holds;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::labeled::{FairUnit, Strength};
use crate::monitor::Marks;

/// The number of units that are bits of a word.
pub(crate) const IN_WORD: u32 = 64;

/// The mark that every edge has, so that a set of edges with all marks is not empty.
pub(crate) const IS_EDGE: Marks = 1 << 63;

/// A fairness assumption of a formula, `G F request -> G F response`. It acts as a unit.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Assumption {
    /// A formula without temporal operators. `None` stands for `true`, which makes it a Büchi condition.
    pub request: Option<Formula<Atom>>,
    /// A formula without temporal operators.
    pub response: Formula<Atom>,
}

/// The value of a formula without temporal operators.
pub(crate) fn value(formula: &Formula<Atom>, letter: &[u64]) -> bool {
    match formula {
        Formula::True => true,
        Formula::False => false,
        Formula::Atom(atom) => holds(letter, *atom),
        Formula::Not(inner) => !value(inner, letter),
        Formula::And(parts) => parts.iter().all(|part| value(part, letter)),
        Formula::Or(parts) => parts.iter().any(|part| value(part, letter)),
        Formula::Implies(left, right) => !value(left, letter) || value(right, letter),
        Formula::Iff(left, right) => value(left, letter) == value(right, letter),
        Formula::Unary(..) | Formula::Binary(..) | Formula::Observation(..) => {
            unreachable!("assumptions have no temporal operators")
        }
    }
}

/// The marks and the first 64 units of a set of edges.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Summary {
    /// The marks that some edge has.
    pub marks: Marks,
    /// The units that some edge takes.
    pub taken: u64,
    /// The weak units that every edge enables.
    pub weak: u64,
    /// The strong units that some edge enables.
    pub strong: u64,
    /// Whether some edge enables a further unit.
    pub has_listed: bool,
}

impl Summary {
    /// The summary of no edges.
    pub(crate) const EMPTY: Summary =
        Summary { marks: 0, taken: 0, weak: u64::MAX, strong: 0, has_listed: false };

    #[inline]
    pub(crate) fn add(&mut self, other: Summary) {
        self.marks |= other.marks;
        self.taken |= other.taken;
        self.weak &= other.weak;
        self.strong |= other.strong;
        self.has_listed |= other.has_listed;
    }

    /// Whether some of the edges may form a fair cycle with all `marks`.
    #[inline]
    pub(crate) fn may_accept(self, marks: Marks) -> bool {
        (marks | IS_EDGE) & !self.marks == 0 && self.weak & !self.taken == 0
    }

    /// Whether a cycle through all the edges is known to be fair, and has all `marks`.
    #[inline]
    pub(crate) fn accepts(self, marks: Marks) -> bool {
        self.may_accept(marks) && self.strong & !self.taken == 0 && !self.has_listed
    }
}

/// The marks and all units of one edge.
#[derive(Clone, Copy)]
pub(crate) struct Label<'a> {
    pub summary: Summary,
    /// The further units that it enables, each once.
    pub enabled: &'a [FairUnit],
    /// The further units that the step takes.
    pub taken: &'a [FairUnit],
}

/// A set of units.
#[derive(Clone, Debug, Default)]
pub(crate) struct Units {
    pub word: u64,
    pub listed: FxHashSet<u32>,
}

impl Units {
    pub(crate) fn is_empty(&self) -> bool {
        self.word == 0 && self.listed.is_empty()
    }

    fn count(&self, units: &[FairUnit]) -> usize {
        units.iter().filter(|unit| !self.listed.is_empty() && self.listed.contains(&unit.number)).count()
    }

    /// Whether an edge enables one of these strong units.
    #[inline]
    pub(crate) fn is_requested(&self, edge: Label<'_>) -> bool {
        self.word & edge.summary.strong != 0 || !self.listed.is_empty() && self.count(edge.enabled) > 0
    }

    /// Whether an edge takes one of these units.
    pub(crate) fn is_taken(&self, edge: Label<'_>) -> bool {
        self.word & edge.summary.taken != 0 || self.count(edge.taken) > 0
    }

    /// Whether an edge does not enable one of these weak units.
    pub(crate) fn is_excused(&self, edge: Label<'_>) -> bool {
        self.word & !edge.summary.weak != 0 || self.count(edge.enabled) < self.listed.len()
    }
}

/// The marks and all units of a set of edges.
pub(crate) struct Account {
    pub summary: Summary,
    /// The number of calls of [`Account::visit`].
    visits: usize,
    /// For each further unit, its strength and the number of visits at which it was enabled.
    enabled: FxHashMap<u32, (Strength, usize)>,
    taken: FxHashSet<u32>,
}

impl Account {
    pub(crate) fn new() -> Self {
        Account {
            summary: Summary::EMPTY,
            visits: 0,
            enabled: FxHashMap::default(),
            taken: FxHashSet::default(),
        }
    }

    /// Adds the further units that a state enables. All its edges enable the same ones.
    pub(crate) fn visit(&mut self, enabled: &[FairUnit]) {
        self.visits += 1;
        for unit in enabled {
            self.enabled.entry(unit.number).or_insert((unit.strength, 0)).1 += 1;
        }
    }

    /// Adds an edge of a state that is visited.
    pub(crate) fn take(&mut self, edge: Label<'_>) {
        self.summary.add(edge.summary);
        self.taken.extend(edge.taken.iter().map(|unit| unit.number));
    }

    /// The units of this strength to which repeating the edges forever is unfair.
    pub(crate) fn starved(&self, strength: Strength) -> Units {
        let is_weak = strength == Strength::Weak;
        let due = self.enabled.iter().filter(|(number, (declared, visits))| {
            *declared == strength && (!is_weak || *visits == self.visits) && !self.taken.contains(number)
        });
        let word = if is_weak { self.summary.weak } else { self.summary.strong };
        Units { word: word & !self.summary.taken, listed: due.map(|(number, _)| *number).collect() }
    }
}
