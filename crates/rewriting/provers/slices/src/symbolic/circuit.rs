//! An and-inverter graph, and values that depend on its inputs.
//!
//! Equal gates are shared. So an instance is encoded once, and each [query](super::query) loads only the gates that it needs.

use std::ops::Not;

use rustc_hash::FxHashMap;
use smallvec::{SmallVec, smallvec};

use crate::model::types::Value;

/// The output of a gate or an input, or its negation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Wire(u32);

pub(crate) const FALSE: Wire = Wire(0);
pub(crate) const TRUE: Wire = Wire(1);

/// A value that is not known yet: the possible ones, each with the condition under which it applies.
pub(super) type Cases = SmallVec<[(Value, Wire); 6]>;

impl Not for Wire {
    type Output = Wire;

    fn not(self) -> Wire {
        Wire(self.0 ^ 1)
    }
}

impl Wire {
    pub(super) fn gate(self) -> usize {
        (self.0 >> 1) as usize
    }

    pub(super) fn is_negated(self) -> bool {
        self.0 & 1 == 1
    }
}

/// Returns a known value.
pub(super) fn fixed(value: Value) -> Cases {
    smallvec![(value, TRUE)]
}

/// Returns the value of a condition, as 0 or 1.
pub(super) fn lifted(condition: Wire) -> Cases {
    [(1, condition), (0, !condition)].into_iter().filter(|(_, applies)| *applies != FALSE).collect()
}

/// Returns the condition under which `cases` has a value.
pub(super) fn has(cases: &Cases, value: Value) -> Wire {
    cases.iter().find(|(own, _)| *own == value).map_or(FALSE, |(_, applies)| *applies)
}

/// A graph of conjunctions.
pub(super) struct Circuit {
    /// The operands of each gate. An input has none, and neither has the first, which is the constant.
    pub(super) gates: Vec<Option<[Wire; 2]>>,
    known: FxHashMap<[Wire; 2], Wire>,
    /// The number of gates that were looked up, until the caller resets it.
    pub(super) lookups: usize,
}

impl Circuit {
    pub(super) fn new() -> Circuit {
        Circuit { gates: vec![None], known: FxHashMap::default(), lookups: 0 }
    }

    pub(super) fn input(&mut self) -> Wire {
        self.gates.push(None);
        Wire(2 * (self.gates.len() as u32 - 1))
    }

    pub(super) fn and(&mut self, left: Wire, right: Wire) -> Wire {
        let [low, high] = [left.min(right), left.max(right)];
        if low == FALSE || !low == high {
            return FALSE;
        } else if low == TRUE || low == high {
            return high;
        }

        self.lookups += 1;
        *self.known.entry([low, high]).or_insert_with(|| {
            self.gates.push(Some([low, high]));
            Wire(2 * (self.gates.len() as u32 - 1))
        })
    }

    pub(super) fn or(&mut self, left: Wire, right: Wire) -> Wire {
        !self.and(!left, !right)
    }

    /// Returns a new unknown among some `values`. It has the first if all new inputs are false.
    pub(super) fn unknown(&mut self, values: &[Value]) -> Cases {
        let mut cases = Cases::new();
        let mut rest = TRUE;
        for &value in values.iter().skip(1) {
            let is_chosen = self.input();
            cases.push((value, self.and(rest, is_chosen)));
            rest = self.and(rest, !is_chosen);
        }
        cases.extend(values.first().map(|first| (*first, rest)));
        cases
    }

    /// Adds a further condition under which `cases` has a value.
    pub(super) fn include(&mut self, cases: &mut Cases, value: Value, applies: Wire) {
        match cases.iter_mut().find(|(own, _)| *own == value) {
            Some((_, known)) => *known = self.or(*known, applies),
            None if applies == FALSE => {}
            None => cases.push((value, applies)),
        }
    }

    /// Returns the condition that a value passes a `test`.
    pub(super) fn passes(&mut self, cases: &Cases, test: impl Fn(Value) -> bool) -> Wire {
        if !cases.is_empty() && cases.iter().all(|(value, _)| test(*value)) {
            return TRUE;
        }
        let mut passes = FALSE;
        for &(_, applies) in cases.iter().filter(|(value, _)| test(*value)) {
            passes = self.or(passes, applies);
        }
        passes
    }

    /// Returns the condition that two values pass a `test`.
    pub(super) fn related(
        &mut self,
        left: &Cases,
        right: &Cases,
        test: impl Fn(Value, Value) -> bool,
    ) -> Wire {
        let mut holds = FALSE;
        for &(value, applies) in left {
            let fits = self.passes(right, |other| test(value, other));
            let both = self.and(applies, fits);
            holds = self.or(holds, both);
        }
        holds
    }

    pub(super) fn equal(&mut self, left: &Cases, right: &Cases) -> Wire {
        if left == right { TRUE } else { self.related(left, right, |left, right| left == right) }
    }

    /// Returns the condition that `given` holds, and that two tuples are equal.
    pub(super) fn same(&mut self, mut given: Wire, left: &[Cases], right: &[Cases]) -> Wire {
        for (left, right) in left.iter().zip(right) {
            if given != FALSE {
                let equal = self.equal(left, right);
                given = self.and(given, equal);
            }
        }
        given
    }

    /// Returns `then` if `test` holds, and else `otherwise`.
    pub(super) fn either(&mut self, test: Wire, then: &Cases, otherwise: &Cases) -> Cases {
        if then == otherwise {
            return then.clone();
        }
        let mut cases = Cases::new();
        for (branch, condition) in [(then, test), (otherwise, !test)] {
            for &(value, applies) in branch {
                let both = self.and(condition, applies);
                self.include(&mut cases, value, both);
            }
        }
        cases
    }

    /// Applies an `operation` to two values.
    pub(super) fn combined(
        &mut self,
        left: &Cases,
        right: &Cases,
        operation: impl Fn(Value, Value) -> Value,
    ) -> Cases {
        let mut cases = Cases::new();
        for &(first, applies) in left {
            for &(second, other) in right {
                let both = self.and(applies, other);
                self.include(&mut cases, operation(first, second), both);
            }
        }
        cases
    }
}
