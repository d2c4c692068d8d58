//! Replaces the literals of a formula, and its quantifiers over data, by consequences about sets.
//!
//! Invariant: each name in scope has a term that denotes its element. Each method returns a formula that holds if its
//! claim does, so `true` is always a correct result, and no result may be negated.

use std::cmp::Ordering::{self, Equal, Greater, Less};

use itertools::Itertools;
use paramcheck_base::index::Idx;

use super::fact::{Fact, Term};
use super::{Parent, pivot};
use crate::cube::element;
use crate::formula::{Atom, FALSE, Formula, Mask, NONE, Name, TRUE, Values};
use crate::theory::{Field, FieldId, Range, SortId, Theory};

/// The maximum number of subformulas that are translated. The others become `true`.
const MAX_SIZE: usize = 10_000;
/// The maximum number of names in scope. Deeper subformulas become `true`.
const MAX_DEPTH: usize = 32;
/// The maximum number of subterms in the term of a name.
const MAX_TERM: usize = 8;

/// The possible results of a comparison.
type Allowed<'a> = &'a dyn Fn(Ordering) -> bool;

/// The state of a translation.
pub(super) struct Weakener<'a> {
    theory: &'a Theory,
    /// The sorts that have a pivot.
    pivots: &'a [SortId],
    parent: Option<Parent>,
    /// The term of each name. A later entry hides an earlier one.
    scope: Vec<(Name, Term)>,
    /// The number of subformulas so far. A test counts once for each name that it lists.
    size: usize,
    /// The meaning of each set.
    pub(super) facts: Vec<Fact>,
}

/// Returns the bound components among some terms.
fn components(terms: Vec<&Term>) -> Vec<(Name, SortId)> {
    let bound = |term: &Term| if let Term::Bound(name, sort) = *term { Some((name, sort)) } else { None };
    terms.into_iter().filter_map(bound).unique().collect()
}

impl<'a> Weakener<'a> {
    pub(super) fn new(theory: &'a Theory, pivots: &'a [SortId], parent: Option<Parent>) -> Self {
        let scope = pivots.iter().map(|&sort| (pivot::name(sort), Term::Pivot(sort))).collect();
        Weakener { theory, pivots, parent, scope, size: 0, facts: Vec::new() }
    }

    fn field(&self, field: FieldId) -> &'a Field {
        &self.theory.fields[self.theory.unprimed(field).0]
    }

    fn term(&self, name: Name) -> Term {
        let entry = self.scope.iter().rfind(|(bound, _)| *bound == name);
        entry.unwrap_or_else(|| unreachable!("{name:?} is not in scope")).1.clone()
    }

    /// Returns the sort of a name, if it is in scope.
    fn sort(&self, name: Name) -> Option<SortId> {
        self.scope.iter().any(|(bound, _)| *bound == name).then(|| self.term(name).sort(self.theory))
    }

    fn value(&self, atom: &Atom) -> Term {
        Term::Value(atom.field, atom.arguments.iter().map(|name| self.term(*name)).collect())
    }

    /// Claims `formula`.
    pub(super) fn formula(&mut self, formula: &Formula) -> Formula {
        self.size += if let Formula::Test(_, values) = formula { values.names.len().max(1) } else { 1 };
        if self.size > MAX_SIZE || self.scope.len() > MAX_DEPTH {
            return Formula::constant(true);
        }

        let fresh = element(self.scope.len());
        match *formula {
            Formula::And(ref parts) => Formula::all(parts.iter().map(|part| self.formula(part))),
            Formula::Or(ref parts) => Formula::any(parts.iter().map(|part| self.formula(part))),
            Formula::Test(ref atom, ref values) => self.test(atom, values),
            Formula::Same(left, right, is_equal) => match [left, right].map(|name| self.term(name)) {
                [Term::Bound(left, _), Term::Bound(right, _)] => Formula::same(left, right, is_equal),
                [left, right] => self.compare(&left, &right, &|result| result.is_eq() == is_equal),
            },
            Formula::Target(name, ref atom, ref body) => self.target(name, atom, body),
            Formula::Exists(name, sort, ref body) if self.theory.is_data(sort) => {
                self.some_value(name, sort, body)
            }
            Formula::Forall(name, sort, ref body) if self.theory.is_data(sort) => {
                self.every_value(name, sort, body)
            }
            Formula::Exists(name, sort, ref body) => {
                Formula::exists(fresh, sort, self.with(name, Term::Bound(fresh, sort), body))
            }
            Formula::Forall(name, sort, ref body) => {
                Formula::forall(fresh, sort, self.with(name, Term::Bound(fresh, sort), body))
            }
        }
    }

    /// Claims `body`, where `name` is the element that `term` denotes.
    fn with(&mut self, name: Name, mut term: Term, body: &Formula) -> Formula {
        if term.subterms().len() > MAX_TERM {
            term = Term::Unknown(self.scope.len(), term.sort(self.theory), None);
        }
        self.scope.push((name, term));
        let weaker = self.formula(body);
        self.scope.pop();
        weaker
    }

    /// Claims that a reference has a target, which satisfies `body`.
    fn target(&mut self, name: Name, atom: &Atom, body: &Formula) -> Formula {
        let value = self.value(atom);
        let sort = value.sort(self.theory);
        let is_set = self.is_none(atom, false);
        if self.theory.is_data(sort) {
            return Formula::all([is_set, self.with(name, value, body)]);
        }

        let fresh = element(self.scope.len());
        let is_target = self.compare(&value, &Term::Bound(fresh, sort), &Ordering::is_eq);
        let body = self.with(name, Term::Bound(fresh, sort), body);
        Formula::all([is_set, Formula::exists(fresh, sort, Formula::all([is_target, body]))])
    }

    /// Claims that some value satisfies `body`. It is the pivot, or less, or greater.
    fn some_value(&mut self, name: Name, sort: SortId, body: &Formula) -> Formula {
        let unknown = |rank| Term::Unknown(self.scope.len(), sort, rank);
        let cases = if self.pivots.contains(&sort) {
            vec![Term::Pivot(sort), unknown(Some(Less)), unknown(Some(Greater))]
        } else {
            vec![unknown(None)]
        };
        Formula::any(cases.into_iter().map(|term| self.with(name, term, body)))
    }

    /// Claims that every value satisfies `body`, by choosing one. There may be no value below or above the pivot.
    fn every_value(&mut self, name: Name, sort: SortId, body: &Formula) -> Formula {
        // `forall v: v != t | F` is about `t`. Any other instance would be sound too.
        for part in body.subformulas() {
            match *part {
                Formula::Same(left, other, false) if left == name && self.sort(other) == Some(sort) => {
                    return self.with(name, self.term(other), body);
                }
                Formula::Test(ref atom, Values { ref names, is_complement: true, .. })
                    if names.contains(&name) && self.is_well_sorted(atom, sort) =>
                {
                    return Formula::any([self.is_none(atom, true), self.target(name, atom, body)]);
                }
                _ => {}
            }
        }

        let has_pivot = self.pivots.contains(&sort);
        let term = if has_pivot { Term::Pivot(sort) } else { Term::Unknown(self.scope.len(), sort, None) };
        self.with(name, term, body)
    }

    /// Whether an atom from an inner scope is also a reference to `sort` in the present one.
    fn is_well_sorted(&self, atom: &Atom, sort: SortId) -> bool {
        let field = self.field(atom.field);
        let sorts = atom.arguments.iter().map(|name| self.sort(*name));
        field.range.sort() == Some(sort) && sorts.eq(field.arguments.iter().copied())
    }

    /// Claims that the value of `atom` is one of `values`.
    fn test(&mut self, atom: &Atom, values: &Values) -> Formula {
        let field = self.field(atom.field);
        let value = self.value(atom);
        match &field.range {
            _ if field.is_derived() => Formula::constant(true),
            _ if field.is_topological() || field.is_order() => self.relation(atom, values.bits()),
            Range::Finite(range) => self.among(&value, values.bits(), &(0..range.len()).collect_vec(), 0),
            Range::Reference { .. } => {
                let mut listed = Vec::new();
                for &name in &values.names {
                    let other = self.term(name);
                    listed
                        .push(self.compare(&value, &other, &|result| result.is_ne() == values.is_complement));
                }
                let is_allowed = Formula::junction(values.is_complement, listed);

                let allows_none = values.bits() & NONE != 0;
                Formula::junction(!allows_none, [self.is_none(atom, allows_none), is_allowed])
            }
        }
    }

    /// Claims that the value of an order, or of a relation of the architecture, is in `mask`.
    fn relation(&mut self, atom: &Atom, mask: Mask) -> Formula {
        let terms = atom.arguments.iter().map(|name| self.term(*name)).collect_vec();
        let mut parts = Vec::new();

        let bound = |term: &Term| if let Term::Bound(name, _) = term { Some(*name) } else { None };
        if let Some(names) = terms.iter().map(bound).collect::<Option<Vec<_>>>() {
            parts.push(Atom::new(atom.field, names).within(mask & (FALSE | TRUE)));
        }
        if self.field(atom.field).is_order() {
            let allowed = |result: Ordering| mask & (if result.is_lt() { TRUE } else { FALSE }) != 0;
            parts.push(self.compare(&terms[0], &terms[1], &allowed));
        }
        Formula::all(parts)
    }

    /// Claims that a finite value is in `mask`, given that it is one of `possible`, which agree on the bits below `bit`.
    fn among(&mut self, value: &Term, mask: Mask, possible: &[usize], bit: usize) -> Formula {
        if let Ok(truth) = possible.iter().map(|position| mask >> position & 1 == 1).all_equal_value() {
            return Formula::constant(truth);
        }

        let mut cases = Vec::new();
        for truth in [false, true] {
            let rest = possible.iter().copied().filter(|position| (position >> bit & 1 == 1) == truth);
            let is_among = self.among(value, mask, &rest.collect_vec(), bit + 1);
            cases.push(Formula::all([self.fact(&Fact::Bit(value.clone(), bit), truth), is_among]));
        }
        Formula::any(cases)
    }

    /// Claims that a reference is `none`, or that it is not.
    fn is_none(&mut self, atom: &Atom, truth: bool) -> Formula {
        if self.field(atom.field).range.all() & NONE == 0 {
            return Formula::constant(!truth);
        }
        self.fact(&Fact::IsNone(self.value(atom)), truth)
    }

    /// Claims that the comparison of two elements has an allowed result.
    fn compare(&mut self, left: &Term, right: &Term, allowed: Allowed<'_>) -> Formula {
        let sort = left.sort(self.theory);
        if sort != right.sort(self.theory) {
            return Formula::constant(true);
        } else if left == right {
            return Formula::constant(allowed(Equal));
        }

        let has_pivot = self.pivots.contains(&sort);
        let needs_sets = if self.theory.is_data(sort) {
            !has_pivot && components([left.subterms(), right.subterms()].concat()).len() <= 1
        } else {
            matches!(left, Term::Value(..))
        };

        let mut parts = Vec::new();
        if needs_sets {
            parts.push(self.directly(left, right, allowed));
        }
        if has_pivot {
            parts.push(self.by_pivot(left, right, allowed));
        }
        Formula::all(parts)
    }

    /// Like [`Weakener::compare`], by comparing both elements with the pivot.
    fn by_pivot(&mut self, left: &Term, right: &Term, allowed: Allowed<'_>) -> Formula {
        let pivot = Term::Pivot(left.sort(self.theory));
        let mut cases = Vec::new();
        for first in [Less, Equal, Greater] {
            // Two elements on the same side of the pivot can be in any order.
            let fits = |second: Ordering| first == second && first.is_ne() || allowed(first.cmp(&second));
            let has_rank = self.directly(left, &pivot, &|rank| rank == first);
            cases.push(Formula::all([has_rank, self.directly(right, &pivot, &fits)]));
        }
        Formula::any(cases)
    }

    /// Like [`Weakener::compare`], by facts about the two elements.
    fn directly(&mut self, left: &Term, right: &Term, allowed: Allowed<'_>) -> Formula {
        match (left, right) {
            _ if left == right => return Formula::constant(allowed(Equal)),
            (Term::Unknown(.., Some(rank)), Term::Pivot(_)) => return Formula::constant(allowed(*rank)),
            // A comparison and its converse share their sets.
            _ if left > right => return self.directly(right, left, &|result| allowed(result.reverse())),
            _ => {}
        }

        let by_equality = self.fact(&Fact::Equal(left.clone(), right.clone()), allowed(Equal));
        let by_order = if allowed(Less) == allowed(Greater) {
            Formula::constant(allowed(Less))
        } else {
            self.fact(&Fact::Less(left.clone(), right.clone()), allowed(Less))
        };
        Formula::junction(!allowed(Equal), [by_equality, by_order])
    }

    /// Claims that a fact has this truth value.
    fn fact(&mut self, fact: &Fact, truth: bool) -> Formula {
        let mut parts = vec![self.at_pivot(fact, truth)];
        match components(fact.subterms())[..] {
            _ if fact.subterms().iter().any(|term| matches!(term, Term::Unknown(..))) => {}
            [] => parts.push(self.set(fact, None, truth)),
            [only] => parts.push(self.set(fact, Some(only), truth)),
            [first, second] => parts.push(self.along_link(fact, [first, second], truth)),
            _ => {}
        }
        Formula::all(parts)
    }

    /// Like [`Weakener::fact`], for the case that the index of an array is the pivot.
    fn at_pivot(&mut self, fact: &Fact, truth: bool) -> Formula {
        for term in fact.subterms() {
            let Term::Value(field, arguments) = term else { continue };
            for (position, index) in arguments.iter().enumerate() {
                // The owner of a variable is no index, and neither is the number whose successor is taken.
                let sort = index.sort(self.theory);
                let is_index = position > 0
                    || self.theory.is_data(sort) && self.field(*field).range.sort() != Some(sort);
                let pivot = Term::Pivot(sort);
                if !is_index || !self.pivots.contains(&sort) || *index == pivot {
                    continue;
                }

                let is_elsewhere = self.directly(index, &pivot, &Ordering::is_ne);
                let mut arguments = arguments.clone();
                arguments[position] = pivot;
                let moved = fact.replaced(term, &Term::Value(*field, arguments));
                return Formula::any([is_elsewhere, self.fact(&moved, truth)]);
            }
        }
        Formula::constant(true)
    }

    /// Like [`Weakener::fact`], for the cases that its two components are equal, or that one is the other's parent.
    fn along_link(&mut self, fact: &Fact, [first, second]: [(Name, SortId); 2], truth: bool) -> Formula {
        let Some(end) = self.parent else { return Formula::constant(true) };
        let mut parts = Vec::new();

        if first.1 == second.1 {
            let merged = fact.replaced(&Term::Bound(second.0, second.1), &Term::Bound(first.0, first.1));
            let is_member = self.set(&merged, Some(first), truth);
            parts.push(Formula::any([Formula::same(first.0, second.0, false), is_member]));
        }

        for ((parent, sort), child) in [(first, second), (second, first)] {
            let other = Name::Witness(0);
            let is_rival = Formula::all([Formula::same(other, parent, false), end.links(other, child.0)]);
            let has_rival = Formula::exists(other, sort, is_rival);
            let of_child = fact.replaced(&Term::Bound(parent, sort), &Term::Parent(end, sort));
            let is_member = self.set(&of_child, Some(child), truth);
            parts.push(Formula::any([end.links(parent, child.0).negated(), has_rival, is_member]));
        }
        Formula::all(parts)
    }

    /// Returns the test of the set for a fact whose only bound component, if any, is `member`.
    fn set(&mut self, fact: &Fact, member: Option<(Name, SortId)>, truth: bool) -> Formula {
        let meaning = match member {
            Some((name, sort)) => fact.replaced(&Term::Bound(name, sort), &Term::Member(sort)),
            None => fact.clone(),
        };
        let position = self.facts.iter().take_while(|known| **known != meaning).count();
        if position == self.facts.len() {
            self.facts.push(meaning);
        }

        let field = FieldId::new(self.theory.fields.len() + position);
        Atom::new(field, member.map(|(name, _)| name)).within(if truth { TRUE } else { FALSE })
    }
}
