//! The terms and the literals that describe a slice under one binding of a scope.
//!
//! If `w` is bound to the worker of the step, and the slice has read its job and that job's fence, the terms are `w`, `w.job` and
//! `w.job.fence`. A literal is cheap if the step has tested it, and expensive if it is only true by accident.

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use rustc_hash::{FxBuildHasher, FxHashMap};
use smallvec::SmallVec;

use super::terms::{Condition, LiteralId, TermId, Terms};
use crate::model::fields::FieldId;
use crate::model::node::compare;
use crate::model::types::{Kind, NONE, Sort, Type, UNDEFINED, Value};
use crate::model::{Model, State};
use crate::slice::{Class, Operand, Place, Slice, Test};
use crate::tuning::costs::{ACCIDENT, COMPOUND_READ, Cost, READ};
use crate::tuning::vocabulary::{MAX_DEPTH, MAX_READS, MAX_TERMS, OPERANDS, TUPLES};

/// A name of a scope, with its value in the counterexample.
#[derive(Clone, Copy)]
pub(super) struct Bound {
    pub(super) name: TermId,
    pub(super) value: Value,
    pub(super) class: Class,
}

/// Some literals, each with its cost.
pub(super) type Prices = IndexMap<LiteralId, Cost, FxBuildHasher>;

/// The value of a term in the counterexample, and the classes of the slice that it denotes.
struct Meaning {
    value: Value,
    classes: SmallVec<[Class; 4]>,
}

/// The terms for one binding.
pub(super) struct Vocabulary<'v> {
    model: &'v Model<'v>,
    pub(super) terms: &'v mut Terms,
    slice: &'v Slice,
    state: &'v State,
    binding: Vec<Value>,
    /// The name that a count binds, if the terms are for its condition.
    counted: Option<Bound>,
    found: IndexMap<TermId, Meaning, FxBuildHasher>,
    /// The terms for each class.
    named: FxHashMap<Class, SmallVec<[TermId; 4]>>,
    prices: Prices,
}

impl<'v> Vocabulary<'v> {
    /// Finds the terms for the places of a slice, over the `names` of a scope and the `counted` one.
    pub(super) fn new(
        model: &'v Model<'v>,
        terms: &'v mut Terms,
        slice: &'v Slice,
        state: &'v State,
        names: &[Bound],
        counted: Option<Bound>,
    ) -> Self {
        let binding = names.iter().chain(&counted).map(|name| name.value).collect();
        let (found, named, prices) = Default::default();
        let mut vocabulary =
            Vocabulary { model, terms, slice, state, binding, counted, found, named, prices };
        for bound in names.iter().chain(&counted) {
            vocabulary.note(bound.name, bound.value, bound.class);
        }
        for _ in 0..MAX_DEPTH {
            if !vocabulary.add_reads() {
                break;
            }
        }
        vocabulary
    }

    fn type_of(&self, term: TermId) -> &'v Type {
        &self.model.types[self.terms.term(term).ty]
    }

    /// Records that a term denotes a class, and returns whether that is new.
    fn note(&mut self, term: TermId, value: Value, class: Class) -> bool {
        let sort = self.type_of(term).sort;
        let classes =
            &mut self.found.entry(term).or_insert(Meaning { value, classes: SmallVec::new() }).classes;
        let is_new = !classes.contains(&class);
        for class in [class, Class::Equal(sort, value)] {
            if !classes.contains(&class) {
                classes.push(class);
                self.named.entry(class).or_default().push(term);
            }
        }
        is_new
    }

    /// Adds the reads whose operands have terms by now. Returns whether there are new ones.
    fn add_reads(&mut self) -> bool {
        let mut reads = Vec::new();
        for place in &self.slice.places {
            let field = &self.model.fields[place.field];
            // A binder is the way to say that a set has a member.
            if field.is_set() && place.value == 1 && self.counted.is_none() {
                continue;
            }

            let options =
                place.operands.iter().map(|operand| self.operand_terms(place, operand)).collect_vec();
            self.model.effort.count(2 + 3 * options.len());
            if options.iter().any(Vec::is_empty) {
                continue;
            }
            let is_compound = field.is_set() || field.definition().is_some();
            let limit = MAX_READS * READ + if is_compound { COMPOUND_READ - READ } else { 0 };
            for operands in options.into_iter().multi_cartesian_product().take(TUPLES) {
                self.model.effort.count(10);
                let term = self.terms.read(self.model, place.field, &operands);
                reads.extend((self.terms.term(term).cost <= limit).then_some((term, place.class)));
            }
        }

        reads.sort_by_key(|(term, _)| self.terms.term(*term).cost);
        let mut is_changed = false;
        for (term, class) in reads {
            let known = self.found.get(&term).map(|meaning| meaning.value);
            let value =
                known.unwrap_or_else(|| self.terms.value(self.model, self.state, &self.binding, term));
            if value != UNDEFINED && self.found.len() < MAX_TERMS {
                is_changed |= self.note(term, value, class);
            }
        }
        is_changed
    }

    fn terms_of(&self, class: Class) -> impl Iterator<Item = TermId> {
        self.named.get(&class).into_iter().flatten().copied()
    }

    /// Returns some ways to write an operand of a place.
    fn operand_terms(&mut self, place: &Place, operand: &Operand) -> Vec<TermId> {
        let field = &self.model.fields[place.field];
        let ty = &self.model.types[operand.ty];
        let is_fitting = |term: &TermId| {
            let own = self.type_of(*term);
            own.sort == ty.sort
                && (ty.sort != Sort::Range || own.is_finite() || ty.declared.includes(&own.declared))
        };
        let mut options = self.terms_of(operand.class).filter(is_fitting).take(OPERANDS).collect_vec();

        let is_natural = matches!(ty.kind, Kind::Natural(_));
        let is_first_cell = is_natural && operand.class == Class::Equal(ty.sort, 0) && !field.uses.is_empty();
        if ty.is_finite() || is_first_cell {
            options.push(self.terms.constant(operand.value, operand.ty));
        }
        if is_natural && field.is_shifted && operand.base != operand.class {
            let greater =
                self.terms_of(operand.base).filter(|term| self.found[term].value == operand.value + 1);
            for term in greater.take(2).collect_vec() {
                options.push(self.terms.predecessor(self.model, term));
            }
        }

        // A count ranges over all components, so its name may stand for any that has its value.
        if let Some(Bound { name, value, .. }) = self.counted
            && value == operand.value
            && self.type_of(name).sort == ty.sort
            && !options.contains(&name)
        {
            options.insert(0, name);
        }
        options
    }

    fn offer(&mut self, condition: Condition, further: Cost) {
        self.model.effort.count(4);
        let literal = self.terms.add(self.model, condition);
        let cost = self.terms.literal(literal).cost + further;
        self.prices.entry(literal).and_modify(|known| *known = cost.min(*known)).or_insert(cost);
    }

    /// Lists the pairs of terms whose values can be compared, each with the later one first.
    fn pairs(&self) -> Vec<[TermId; 2]> {
        let mut pairs = Vec::new();
        for (position, &left) in self.found.keys().enumerate() {
            let ty = self.type_of(left);
            for &right in self.found.keys().take(position) {
                let other = self.type_of(right);
                let is_same =
                    ty.sort == other.sort && (ty.sort != Sort::Enumeration || ty.listed == other.listed);
                pairs.extend(
                    (is_same && !matches!(ty.sort, Sort::Bool | Sort::Other)).then_some([left, right]),
                );
            }
        }
        pairs
    }

    /// Lists the links and orders that apply to two different terms, each with its operands.
    fn relations(&self) -> Vec<(FieldId, [TermId; 2])> {
        let mut all = Vec::new();
        for (id, field) in self.model.fields.enumerate().filter(|(_, field)| field.is_comparison()) {
            let fitting = |position: usize| {
                let sort = self.model.types[field.operands[position]].sort;
                self.found.keys().copied().filter(move |term| self.type_of(*term).sort == sort)
            };
            let pairs = fitting(0).cartesian_product(fitting(1).collect_vec());
            all.extend(pairs.filter(|(left, right)| left != right).map(|(left, right)| (id, [left, right])));
        }
        all
    }

    /// Returns the literals that hold in the counterexample.
    pub(super) fn true_literals(&mut self) -> Prices {
        for term in self.found.keys().copied().collect_vec() {
            self.offer_tests(term);
        }
        for sides in self.pairs() {
            self.offer_comparisons(sides);
        }

        for (relation, sides) in self.relations() {
            let [left, right] = sides.map(|side| &self.found[&side]);
            let value = self.model.read(relation, &[left.value, right.value], self.state);
            let is_tested = self
                .slice
                .tests(&left.classes, &right.classes)
                .any(|tested| tested.test == Test::Related(relation));
            if is_tested || value == 1 {
                let term = self.terms.read(self.model, relation, &sides);
                self.offer(Condition::is(term, value), if is_tested { 0 } else { ACCIDENT });
            }
        }
        std::mem::take(&mut self.prices)
    }

    /// Offers the true literals that compare one term with constants.
    fn offer_tests(&mut self, term: TermId) {
        let ty = self.type_of(term);
        let Meaning { value, ref classes } = self.found[&term];
        let tests = self.slice.tests(classes, &[Class::Constant]).collect_vec();
        let further = if tests.is_empty() { ACCIDENT } else { 0 };

        if ty.kind == Kind::Bool {
            self.offer(Condition::is(term, value), 0);
        } else if ty.is_finite() {
            let passes = |own: &Value| {
                tests.iter().all(|tested| match tested.test {
                    Test::Compared(comparison) => compare(*own, comparison, tested.other),
                    Test::Exact | Test::Related(_) => *own == value,
                })
            };
            let allowed: SmallVec<_> = ty.listed.iter().copied().filter(passes).collect();
            if allowed.contains(&value) && allowed.len() < ty.listed.len() {
                self.offer(Condition::Among(term, allowed), 0);
            }
            self.offer(Condition::is(term, value), further.max(ACCIDENT / 2));
        } else if ty.is_unbounded() {
            let zero = self.terms.constant_like(0, term);
            match value {
                ..0 => self.offer(Condition::less(term, zero), further),
                // Most numbers of a small counterexample are 0.
                0 => self.offer(Condition::Equal([term, zero]), 2 * further),
                1.. => self.offer(Condition::less(zero, term), further),
            }
        }

        if self.terms.may_be_none(self.model, term) {
            let sides = [term, self.terms.constant_like(NONE, term)];
            if value == NONE {
                self.offer(Condition::Equal(sides), further)
            } else {
                self.offer(Condition::Different(sides), 0)
            }
        }
    }

    /// Offers the true literals that compare two terms.
    fn offer_comparisons(&mut self, sides: [TermId; 2]) {
        use Comparison::{AtLeast, AtMost, Equal, Greater, Less, NotEqual};
        let ty = self.type_of(sides[0]);
        let [left, right] = sides.map(|side| &self.found[&side]);
        let values = [left.value, right.value];
        self.model.effort.count(5);

        let is_needed = left
            .classes
            .iter()
            .any(|class| matches!(class, Class::Needed(_)) && right.classes.contains(class));
        let mut tests: SmallVec<[Test; 4]> = SmallVec::new();
        if is_needed {
            tests.push(Test::Compared(Equal));
        } else {
            tests.extend(self.slice.tests(&left.classes, &right.classes).map(|tested| tested.test));
        }
        let is_exact = tests.contains(&Test::Exact);
        let has = |comparison: Comparison| tests.contains(&Test::Compared(comparison));
        let further = |is_tested: bool| match is_tested {
            true => 0,
            false if tests.is_empty() => ACCIDENT,
            false => ACCIDENT / 2,
        };

        if values[0] == values[1] {
            self.offer(Condition::Equal(sides), further(has(Equal) || is_exact));
        } else if !ty.is_ordered() || has(NotEqual) {
            self.offer(Condition::Different(sides), further(has(NotEqual)));
        }
        if !ty.is_ordered() || sides.iter().any(|side| self.type_of(*side).declared.is_optional) {
            return;
        }

        for (low, high, strict, weak) in [(0, 1, Less, AtMost), (1, 0, Greater, AtLeast)] {
            let ordered = [sides[low], sides[high]];
            let gap = values[high] - values[low];
            if gap > 0 {
                self.offer(Condition::Below(ordered, 0), further(has(strict) || is_exact));
            }
            if gap >= 0 && has(weak) {
                self.offer(Condition::Below(ordered, 1), 0);
            }
            if gap > 0 && is_exact && matches!(ty.kind, Kind::Natural(_)) {
                self.offer(
                    if gap > 1 {
                        Condition::Below(ordered, -1)
                    } else {
                        Condition::Below([sides[high], sides[low]], 2)
                    },
                    0,
                );
            }
        }
    }

    /// Returns all literals over the terms, whether or not they hold in the counterexample, at the cost of an accident.
    pub(super) fn all_literals(&mut self) -> Prices {
        let mut conditions = Vec::new();
        for term in self.found.keys().copied().collect_vec() {
            let ty = self.type_of(term);
            if ty.is_finite() {
                conditions.extend(ty.listed.iter().map(|value| Condition::is(term, *value)));
            } else if ty.is_unbounded() {
                let zero = self.terms.constant_like(0, term);
                conditions.extend([Condition::Equal([term, zero]), Condition::less(zero, term)]);
            } else if self.terms.may_be_none(self.model, term) {
                let sides = [term, self.terms.constant_like(NONE, term)];
                conditions.extend([Condition::Equal(sides), Condition::Different(sides)]);
            }
        }
        for [left, right] in self.pairs() {
            conditions.extend([Condition::Equal([left, right]), Condition::Different([left, right])]);
            if [left, right]
                .iter()
                .all(|side| self.type_of(*side).is_ordered() && !self.type_of(*side).declared.is_optional)
            {
                for sides in [[left, right], [right, left]] {
                    conditions.extend([Condition::Below(sides, 0), Condition::Below(sides, 1)]);
                }
            }
        }
        for (relation, sides) in self.relations() {
            let term = self.terms.read(self.model, relation, &sides);
            conditions.extend([Condition::is(term, 0), Condition::is(term, 1)]);
        }

        conditions.into_iter().for_each(|condition| self.offer(condition, ACCIDENT));
        std::mem::take(&mut self.prices)
    }
}
