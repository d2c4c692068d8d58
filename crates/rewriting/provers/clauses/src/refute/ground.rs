//! Ground formulas as propositional clauses, and their models as finite structures.
//!
//! The axioms of equality, orders and functions are added only where a model of the solver violates them.
//!
//! This is the method of lemmas on demand (de Moura and Rueß, SAT 2002).

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_rewriting_logic::formula::{Atom, Values};
use paramcheck_rewriting_logic::theory::{Field, Range, SortId, Theory};
use rustc_hash::{FxBuildHasher, FxHashMap};

use super::structure::{Constant, Key, Structure, Value};
use crate::cube::bits;
use crate::effort::Effort;
use crate::preimage::Scope;
use crate::sat::{Lit, Sat};
use crate::tuning::wide_arrays::WIDE;

type Pairs = IndexMap<[Constant; 2], Lit, FxBuildHasher>;

/// The declaration of a constant.
#[derive(Clone, Copy)]
pub(super) struct Declaration {
    pub(super) sort: SortId,
    /// Whether the constant denotes an element.
    pub(super) is_present: Lit,
    /// The length of the chain of instances and splits that has led to it.
    pub(super) term_depth: usize,
    /// Whether it is assumed to equal another constant, which then represents it.
    pub(super) is_confined: bool,
}

/// A conjunction of ground formulas.
pub(super) struct Ground<'a> {
    theory: &'a Theory,
    pub(super) sat: Sat,
    pub(super) constants: Vec<Declaration>,
    /// Whether the solver first tries to make constants equal, which keeps the structures small.
    pub(super) prefers_equality: bool,
    equalities: Pairs,
    orders: Pairs,
    /// The values that each place has been compared with.
    pub(super) places: IndexMap<Key, Vec<(Value, Lit)>, FxBuildHasher>,
}

impl<'a> Ground<'a> {
    pub(super) fn new(theory: &'a Theory) -> Self {
        Ground {
            theory,
            sat: Sat::new(),
            constants: Vec::new(),
            prefers_equality: false,
            equalities: Pairs::default(),
            orders: Pairs::default(),
            places: IndexMap::default(),
        }
    }

    pub(super) fn constant(&self, constant: Constant) -> Declaration {
        self.constants[usize::from(constant)]
    }

    /// Whether a constant denotes an element in the last model.
    pub(super) fn is_present(&self, constant: Constant) -> bool {
        self.sat.holds(self.constant(constant).is_present)
    }

    pub(super) fn field(&self, key: Key) -> &'a Field {
        &self.theory.fields[self.theory.unprimed(key.field).0]
    }

    pub(super) fn equal(&mut self, left: Constant, right: Constant) -> Lit {
        if left == right || self.constant(left).sort != self.constant(right).sort {
            return self.sat.constant(left == right);
        }
        let pair = [left.min(right), left.max(right)];
        *self.equalities.entry(pair).or_insert_with(|| {
            let equal = self.sat.fresh(self.prefers_equality);
            pair.iter()
                .for_each(|side| self.sat.add([!equal, self.constants[usize::from(*side)].is_present]));
            equal
        })
    }

    fn less(&mut self, left: Constant, right: Constant) -> Lit {
        if left == right {
            return self.sat.constant(false);
        } else if !self.orders.contains_key(&[left, right]) {
            let cases = [self.sat.fresh(left < right), self.sat.fresh(right < left), self.equal(left, right)];
            self.sat.add(cases);
            self.sat.at_most_one(&cases);
            self.orders.extend([([left, right], cases[0]), ([right, left], cases[1])]);
        }
        self.orders[&[left, right]]
    }

    /// Returns the values of a new place other than elements.
    fn first_values(&mut self, key: Key) -> Vec<(Value, Lit)> {
        let field = self.field(key);
        let literals = match (&field.range, Value::default_of(field)) {
            (Range::Finite(names), Value::Bit(default)) => self.sat.choice(names.len(), default.into()),
            (Range::Reference { is_optional: true, .. }, _) => vec![self.sat.fresh(true)],
            _ => vec![self.sat.constant(false)],
        };
        if field.is_irreflexive() {
            for [left, right] in key.arguments().array_combinations() {
                let equal = self.equal(left, right);
                self.sat.add([!literals[1], !equal]);
            }
        }
        (0..).map(Value::Bit).zip(literals).collect()
    }

    /// Returns the literal that says that a place has a value.
    pub(super) fn has(&mut self, key: Key, value: Value) -> Lit {
        if self.field(key).is_order() {
            let less = self.less(key.constants[0], key.constants[1]);
            return if value == Value::TRUE { less } else { !less };
        } else if !self.places.contains_key(&key) {
            let values = self.first_values(key);
            self.places.insert(key, values);
        }
        let known = self.places[&key].iter().find(|(other, _)| *other == value);
        match (known, value) {
            (Some((_, has)), _) => *has,
            (None, Value::Target(target))
                if self.field(key).range.sort() == Some(self.constant(target).sort) =>
            {
                let has = self.sat.fresh(self.prefers_equality);
                self.sat.add([!has, self.constant(target).is_present]);
                for (other, has_other) in self.places[&key].clone() {
                    let same = self.same(value, other);
                    self.sat.add([!has, !has_other, same]);
                    self.sat.add([!has, has_other, !same]);
                    self.sat.add([has, !has_other, !same]);
                }
                self.places[&key].push((value, has));
                has
            }
            (None, _) => self.sat.constant(false),
        }
    }

    fn same(&mut self, left: Value, right: Value) -> Lit {
        match (left, right) {
            (Value::Target(left), Value::Target(right)) => self.equal(left, right),
            _ => self.sat.constant(left == right),
        }
    }

    /// Returns a literal that implies a [`Formula::Test`](paramcheck_rewriting_logic::formula::Formula::Test).
    pub(super) fn test(&mut self, atom: &Atom, values: &Values, scope: &Scope) -> Lit {
        let key = Key::new(atom, |name| scope.get(name));
        let targets = values.names.iter().map(|name| Value::Target(scope.get(*name)));
        let listed = bits(values.mask & self.field(key).range.all()).map(Value::Bit).chain(targets);
        let listed = listed.map(|value| self.has(key, value));
        let parts = listed.map(|has| if values.is_complement { !has } else { has }).collect();
        self.sat.junction(values.is_complement, parts)
    }

    /// Converts the last model to a structure. If it violates some axioms, adds them instead.
    pub(super) fn structure(&mut self, effort: &'a Effort) -> Option<Structure<'a>> {
        effort.count(20 * self.places.len() + 4 * (self.equalities.len() + self.orders.len()));
        let representatives = self.representatives()?;
        let ranks = self.ranks(&representatives);
        let values = self.values(&representatives);
        let mut members: IndexVec<SortId, _> = self.theory.sorts.iter().map(|_| Vec::new()).collect();
        for constant in representatives.iter().copied().unique().filter(|constant| self.is_present(*constant))
        {
            members[self.constant(constant).sort].push(constant);
        }
        Some(Structure {
            theory: self.theory,
            effort,
            representatives,
            members,
            ranks: ranks?,
            values: values?,
            frontier: Vec::new(),
            is_closed: false,
            has_wide_field: self.theory.fields.iter().any(|field| field.arguments.len() >= WIDE),
        })
    }

    /// Returns the shallowest constant that equals each constant, if equality is transitive.
    fn representatives(&mut self) -> Option<Vec<Constant>> {
        let mut classes = (0..self.constants.len()).map(|constant| vec![constant as Constant]).collect_vec();
        for (&[left, right], _) in self.equalities.iter().filter(|(_, equal)| self.sat.holds(**equal)) {
            classes[usize::from(left)].push(right);
            classes[usize::from(right)].push(left);
        }
        let mut is_transitive = true;
        for class in &classes {
            for [&left, &right] in class[1..].iter().array_combinations() {
                if !classes[usize::from(left)].contains(&right) {
                    let clause =
                        [!self.equal(left, class[0]), !self.equal(class[0], right), self.equal(left, right)];
                    self.sat.add(clause);
                    is_transitive = false;
                }
            }
        }
        let nesting = |constant: &Constant| {
            (self.constant(*constant).is_confined, self.constant(*constant).term_depth, *constant)
        };
        is_transitive
            .then(|| classes.into_iter().filter_map(|class| class.into_iter().min_by_key(nesting)).collect())
    }

    /// Returns the number of known predecessors of each representative, if the orders are transitive.
    fn ranks(&mut self, representatives: &[Constant]) -> Option<Vec<usize>> {
        let class = |constant: Constant| usize::from(representatives[usize::from(constant)]);
        let has_edge_from =
            |edges: &[[Constant; 2]], low| edges.iter().any(|edge| class(edge[0]) == class(low));
        let mut incoming = vec![Vec::new(); representatives.len()];
        for (&[low, high], &less) in &self.orders {
            let holds = self.sat.holds(less) && self.is_present(low) && self.is_present(high);
            if holds && !has_edge_from(&incoming[class(high)], low) {
                incoming[class(high)].push([low, high]);
            }
        }
        let mut is_transitive = true;
        for &[middle, high] in incoming.iter().flatten() {
            for &[low, alias] in &incoming[class(middle)] {
                if !has_edge_from(&incoming[class(high)], low) {
                    let path = [self.less(low, alias), self.equal(alias, middle), self.less(middle, high)];
                    let less = self.less(low, high);
                    self.sat.add(path.into_iter().map(|edge| !edge).chain([less]));
                    is_transitive = false;
                }
            }
        }
        is_transitive.then(|| incoming.iter().map(Vec::len).collect())
    }

    /// Returns the value of each place at the representatives, if equal arguments give equal values.
    fn values(&mut self, representatives: &[Constant]) -> Option<FxHashMap<Key, Value>> {
        let class = |constant: Constant| representatives[usize::from(constant)];
        let present =
            self.places.iter().filter(|(key, _)| key.arguments().all(|constant| self.is_present(constant)));
        let present = present.collect_vec();
        let mut chosen = FxHashMap::<Key, (Key, Value)>::default();
        for &(key, values) in &present {
            let first = chosen.entry(key.map(class)).or_insert((*key, Value::Unnamed));
            if first.1 == Value::Unnamed
                && let Some((value, _)) = values.iter().find(|(_, has)| self.sat.holds(*has))
            {
                *first = (*key, *value);
            }
        }
        let mut conflicts = Vec::new();
        for (key, values) in present {
            let (first, value) = chosen[&key.map(class)];
            if values
                .iter()
                .any(|(other, has)| self.sat.holds(*has) != (other.map(class) == value.map(class)))
            {
                conflicts.push([first, *key]);
            }
        }
        conflicts.iter().for_each(|&[first, second]| self.add_congruence(first, second));
        conflicts
            .is_empty()
            .then(|| chosen.into_iter().map(|(key, (_, value))| (key, value.map(class))).collect())
    }

    fn add_congruence(&mut self, first: Key, second: Key) {
        let pairs = first.arguments().zip(second.arguments());
        let differences = pairs.map(|(left, right)| !self.equal(left, right)).collect_vec();
        for (value, has_first) in self.places[&first].clone() {
            let has_second = self.has(second, value);
            self.sat.add(differences.iter().copied().chain([!has_first, has_second]));
            self.sat.add(differences.iter().copied().chain([has_first, !has_second]));
        }
    }
}
