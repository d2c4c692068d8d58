//! The least-element principle, which replaces an induction along an order.
//!
//! If a relation is irreflexive and transitive on a set of components that is not empty, then no member precedes some
//! member. Otherwise, there would be an endless descending chain. An instance is finite, so a component would repeat, and by
//! transitivity precede itself.

use crate::cube::{element, position};
use crate::formula::{Atom, Formula, Name, TRUE};
use crate::theory::{SortId, Theory};

/// An instance of the principle. Both formulas are in normal form, and about the state before a step.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Least {
    /// The type of the members.
    pub sort: SortId,
    /// The condition that element 0 is a member.
    pub set: Formula,
    /// The condition that element 0 precedes element 1.
    pub order: Formula,
}

impl Least {
    /// Returns the formula that the set is empty, or has a minimal member, or is not strictly ordered. It holds in every
    /// state, whatever the set and the order are.
    ///
    /// # Panics
    /// The members are not components.
    pub fn principle(&self, theory: &Theory) -> Formula {
        assert!(theory.is_component(self.sort), "only a component type is finite");
        let [x, y, z] = [0, 1, 2].map(Name::Witness);

        let mut cases = vec![self.is_empty(), self.has_minimum()];

        // `left of` and `right of` are known to be strict orders.
        let by_position = [[0, 1], [1, 0]].map(|pair| Atom::new(theory.left, pair.map(element)).within(TRUE));
        if !by_position.contains(&self.order) {
            let has_gap =
                Formula::all([self.precedes(x, y), self.precedes(y, z), self.precedes(x, z).negated()]);
            cases.push(self.some_member(x, self.precedes(x, x)));
            cases.push(self.some_member(x, self.some_member(y, self.some_member(z, has_gap))));
        }
        theory.normalized(&Formula::any(cases), &[])
    }

    /// Returns the formula that the set has no member.
    pub fn is_empty(&self) -> Formula {
        self.some_member(Name::Witness(0), Formula::constant(true)).negated()
    }

    /// Returns the formula that no member precedes some member.
    pub fn has_minimum(&self) -> Formula {
        let [x, y] = [0, 1].map(Name::Witness);
        self.some_member(x, self.some_member(y, self.precedes(y, x)).negated())
    }

    /// Returns the formula that some member, called `name`, satisfies `body`.
    fn some_member(&self, name: Name, body: Formula) -> Formula {
        Formula::exists(name, self.sort, Formula::all([self.set.renamed(&|_| name), body]))
    }

    fn precedes(&self, first: Name, second: Name) -> Formula {
        self.order.renamed(&|name| [first, second][position(name)])
    }
}
