//! Summaries: the contribution of a subtree to quantified interactions, computed without enumerating their
//! choices.
//!
//! A choice of a quantified interaction has a *value*, the sum of its participants' contributions
//! ([`values`]). Participants choose independently, except that each `some` picks exactly one component. The
//! values of all choices are therefore a product over disjoint parts of the instance. Besides its parameters,
//! the interface of a subtree has a [`Summary`], with one set of values per [`Key`]:
//!
//! - *interior*: the contribution of its components to a quantified interaction outside the subtree;
//! - *pending*: the partial values of its own quantified interactions whose regions extend outside the
//!   subtree.
//!
//! The products that a rule computes depend only on the system ([`plan`]), and each has one factor per atom.
//! Atoms are [lifted](Plan::lift) one by one and [joined](Algebra::join) in any order, and finally the rule
//! is [closed](Plan::close). Sets of places and markings use the same plan; only the [`Measure`] differs.
//!
//! Module `direct` interprets the completed values. `docs/internals/engine.md` gives the correctness
//! argument.

mod document;
mod plan;
pub(crate) mod values;

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::rule::RuleId;
use paramcheck_rewriting_rules::system::System;
pub use plan::Plan;
use plan::{Key, Role};
use values::Value;
pub use values::{Algebra, Measure, ValuesId};

/// Sets of values: one per key for a predicate, or one per product for some atoms of a rule. Empty if there
/// are no quantified interactions.
pub type Summary = Box<[ValuesId]>;

/// The source of a factor in a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Site {
    /// An atom, by its position in the rule.
    Atom(usize),
    /// A borrowed parameter, by its position, that the rule passes to no atom.
    Parameter(usize),
}

/// The data about one component that a measure needs.
#[derive(Clone, Copy, Debug)]
pub enum Member<'a> {
    /// The component's type, and the weight that an invariant gives to each of its states.
    Weighted(TypeId, &'a [i8]),
    /// Its type and its current state.
    At(TypeId, StateId),
}

impl Member<'_> {
    /// Returns the component's possible contributions in a role.
    fn values(self, system: &System, measure: Measure, role: &Role) -> Vec<Value> {
        let (Member::Weighted(component, _) | Member::At(component, _)) = self;
        let definition = &system.types[component];
        let mut values = Vec::new();
        let mut choose = |picked, port| {
            values.extend(definition.transitions_on(port).filter_map(|(_, transition)| match self {
                Member::Weighted(_, weights) => {
                    measure.of_move(picked, weights[transition.from.index()], weights[transition.to.index()])
                }
                Member::At(_, state) if transition.from == state => measure.of_move(picked, 1, 0),
                Member::At(..) => None,
            }));
        };
        match role {
            Role::Named(port) => choose(0, *port),
            Role::Covered(terms) => {
                for term in terms {
                    choose(term.pick, term.port);
                }
                let mut all = terms.iter().filter(|term| term.pick == 0);
                if all.all(|term| definition.transitions_on(term.port).next().is_none()) {
                    values.push(Value::default());
                }
            }
        }
        values
    }
}

impl Plan<'_> {
    /// The factors of one site of `rule`. `below` is the summary of a predicate atom; `members` are the components at
    /// the site's variables.
    pub fn lift(
        &self,
        algebra: &mut Algebra,
        measure: Measure,
        rule: RuleId,
        site: Site,
        below: &[ValuesId],
        members: &[Member<'_>],
    ) -> Summary {
        let site = match site {
            Site::Atom(atom) => atom,
            Site::Parameter(position) => self.system.rules[rule].atoms.len() + position,
        };
        let empty_sum = algebra.intern(measure, vec![Value::default()]);
        let factors = self.products[rule].iter().map(|product| {
            let factor = &product.factors[site];
            let below = factor.below.map_or(empty_sum, |key| below[key]);
            factor.roles.iter().fold(below, |values, (slot, role)| {
                let factor = algebra.intern(measure, members[*slot].values(self.system, measure, role));
                algebra.product(values, factor)
            })
        });
        factors.collect()
    }

    /// Returns the summary of the head of `rule`, given the join of all its sites. Calls `found` for each
    /// quantified interaction that is completed at this rule, if one of its choices is enabled or violates
    /// the invariant.
    pub fn close(
        &self,
        algebra: &mut Algebra,
        measure: Measure,
        rule: RuleId,
        joined: &[ValuesId],
        mut found: impl FnMut(),
    ) -> Summary {
        let none = algebra.intern(measure, Vec::new());
        let mut summary = vec![none; self.keys[self.system.rules[rule].head].values().len()];
        for (product, &values) in self.products[rule].iter().zip(joined) {
            match product.key {
                Some(key) => summary[key] = algebra.unite(summary[key], values, product.ends),
                None if algebra.has_witness(values, product.ends) => found(),
                None => {}
            }
        }
        summary.into()
    }

    /// Whether [`Plan::close`] would report one of the quantified interactions still pending in a complete instance.
    pub fn is_found_at_root(&self, algebra: &Algebra, summary: &[ValuesId]) -> bool {
        self.keys[self.system.root].values().iter().zip(summary).any(|(key, &values)| {
            let Key::Pending { terms, .. } = key else { return false };
            let picks = terms.iter().fold(0, |picks, (term, _)| picks | term.pick);
            algebra.has_witness(values, picks)
        })
    }
}
