//! The *slice* of a counterexample to induction: the part of its first state that makes the step violate the claim.
//!
//! Suppose that `on_done(m)` breaks "a finished job has its output". The slice then has `m in statuses`, `m.job.state`,
//! `m.job.token` and `m.job.output`, and the test `m.token == m.job.token`. It has nothing about clocks or other jobs. So neither has
//! the lemma, which is built from these places.
//!
//! Two values are in one *class* only if the step needs them to be equal. Other equalities are accidents of a small instance.

mod path;

use indexmap::IndexMap;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::IndexVec;
use rustc_hash::{FxHashMap, FxHashSet};

use self::path::{FactKind, Path, Source, TracedId};
use crate::model::Model;
use crate::model::fields::FieldId;
use crate::model::node::Binder;
use crate::model::types::{Sort, TypeRef, Value};
use crate::symbolic::Counterexample;

/// A set of values that the slice does not distinguish.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Class {
    /// Those that the step needs to be equal to this one.
    Needed(TracedId),
    /// All that happen to have this value.
    Equal(Sort, Value),
    /// The constants, as the other side of a test.
    Constant,
}

/// A test between two values that the step depends on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Test {
    /// This comparison holds.
    Compared(Comparison),
    /// The exact values matter, as in a computation.
    Exact,
    /// A link or an order is tested.
    Related(FieldId),
}

/// A test, with the value of its right side.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Tested {
    pub(crate) test: Test,
    pub(crate) other: Value,
}

/// A value that selects an element, or that a step has chosen.
#[derive(Clone, Copy)]
pub(crate) struct Operand {
    pub(crate) ty: TypeRef,
    pub(crate) value: Value,
    pub(crate) class: Class,
    /// The class of the number from which it was computed, or else its own.
    pub(crate) base: Class,
}

/// An element of a field that the step depends on.
pub(crate) struct Place {
    pub(crate) field: FieldId,
    pub(crate) operands: Vec<Operand>,
    pub(crate) value: Value,
    pub(crate) class: Class,
    /// Whether it is only one of many, under a quantifier or a count.
    pub(crate) is_minor: bool,
}

/// The places and the tests that a counterexample depends on.
pub(crate) struct Slice {
    pub(crate) places: Vec<Place>,
    /// The arguments and the witnesses that are tested, and are not stored in any of the places.
    pub(crate) names: Vec<Operand>,
    tests: FxHashMap<[Class; 2], Vec<Tested>>,
}

/// The classes of the values of a path.
struct Classes<'c> {
    path: &'c Path<'c>,
    /// A union-find structure.
    parents: IndexVec<TracedId, TracedId>,
    /// The roots that a wild value was compared with. They match whatever it matches.
    loose: FxHashSet<TracedId>,
}

impl Slice {
    /// Returns the reasons why a counterexample reaches an `error`, or else why it has a runtime error.
    pub(crate) fn new(model: &Model<'_>, counterexample: &Counterexample, error: Option<&Binder>) -> Slice {
        let path = Path::new(model, counterexample, error);
        let classes = Classes::new(&path);

        let mut places = IndexMap::<(FieldId, Vec<Class>), Place>::new();
        let mut names = Vec::new();
        let mut tests = FxHashMap::<_, Vec<_>>::default();
        for fact in &path.facts {
            let (left, test, right) = match fact.kind {
                FactKind::Read(read) => {
                    let place = classes.place(read, fact.is_minor);
                    let key = place.key();
                    if places.get(&key).is_none_or(|known| known.is_minor) {
                        places.insert(key, place);
                    }
                    continue;
                }
                FactKind::Test(left, test, right) => (left, test, right),
                FactKind::Coincidence(left, right) => (left, Test::Compared(Comparison::Equal), right),
            };

            let is_computed = classes.base(left) != left || classes.base(right) != right;
            let test = if is_computed { Test::Exact } else { test };
            for (own, test, other) in [(left, test, right), (right, test.mirrored(), left)] {
                let known = tests.entry([classes.side(own), classes.side(other)]).or_default();
                let tested = Tested { test, other: path.values[other].value };
                known.extend((!known.contains(&tested)).then_some(tested));

                let base = classes.base(own);
                if let Source::Name(ty) = path.values[base].origin
                    && !fact.is_minor
                    && !path.values[base].is_wild
                {
                    names.push(classes.operand(base, ty));
                }
            }
        }

        let is_stored = |name: &Operand, place: &Place| match model.fields[place.field].is_set() {
            true => place.operands.iter().any(|operand| operand.class == name.class),
            false => place.class == name.class,
        };
        names.retain(|name| !places.values().any(|place| is_stored(name, place)));
        model.effort.count(10 * path.facts.len());
        Slice { places: places.into_values().collect(), names, tests }
    }

    /// Lists the tests between a value of one of the classes on the `left`, and one on the `right`.
    pub(crate) fn tests<'s>(
        &'s self,
        left: &'s [Class],
        right: &'s [Class],
    ) -> impl Iterator<Item = Tested> + 's {
        let pairs = left.iter().flat_map(move |left| right.iter().map(move |right| [*left, *right]));
        pairs.filter_map(|pair| self.tests.get(&pair)).flatten().copied()
    }
}

impl Place {
    fn key(&self) -> (FieldId, Vec<Class>) {
        (self.field, self.operands.iter().map(|operand| operand.class).collect())
    }
}

impl Test {
    /// Returns the test with its sides exchanged. A relation counts as tested in both directions.
    fn mirrored(self) -> Test {
        match self {
            Test::Compared(Comparison::Less) => Test::Compared(Comparison::Greater),
            Test::Compared(Comparison::Greater) => Test::Compared(Comparison::Less),
            Test::Compared(Comparison::AtMost) => Test::Compared(Comparison::AtLeast),
            Test::Compared(Comparison::AtLeast) => Test::Compared(Comparison::AtMost),
            other => other,
        }
    }
}

impl<'c> Classes<'c> {
    /// Joins the values that the path has found equal, and closes the classes under congruence.
    fn new(path: &'c Path<'c>) -> Self {
        let mut classes =
            Classes { path, parents: path.values.indices().collect(), loose: FxHashSet::default() };
        let mut loose = Vec::new();
        for fact in &path.facts {
            let (FactKind::Test(left, Test::Compared(Comparison::Equal), right)
            | FactKind::Coincidence(left, right)) = fact.kind
            else {
                continue;
            };
            if matches!(fact.kind, FactKind::Test(..)) && !classes.is_fixed(left) && !classes.is_fixed(right)
            {
                classes.join(left, right);
            } else if path.values[left].is_wild && !matches!(path.values[right].origin, Source::Place(..)) {
                loose.push(right);
            }
        }
        classes.loose = loose.into_iter().map(|value| classes.root(value)).collect();

        let mut is_changed = true;
        while is_changed {
            is_changed = false;
            let mut known = FxHashMap::default();
            for fact in &path.facts {
                if let FactKind::Read(read) = fact.kind {
                    let first = *known.entry(classes.place(read, false).key()).or_insert(read);
                    is_changed |= classes.join(read, first);
                }
            }
            path.model.effort.count(8 * path.facts.len());
        }
        classes
    }

    fn root(&self, mut value: TracedId) -> TracedId {
        while self.parents[value] != value {
            value = self.parents[value];
        }
        value
    }

    /// Returns whether the classes were different.
    fn join(&mut self, left: TracedId, right: TracedId) -> bool {
        let [left, right] = [left, right].map(|value| self.root(value));
        self.parents[left] = right;
        left != right
    }

    /// Whether a value matches any other that is equal to it.
    fn is_fixed(&self, value: TracedId) -> bool {
        let traced = &self.path.values[value];
        traced.is_wild || matches!(traced.origin, Source::Constant)
    }

    /// Returns the number from which a value was computed, or else the value itself.
    fn base(&self, value: TracedId) -> TracedId {
        if let Source::Offset(operand) = self.path.values[value].origin { self.base(operand) } else { value }
    }

    fn class(&self, value: TracedId, ty: TypeRef) -> Class {
        if self.is_fixed(value) || self.loose.contains(&self.root(value)) {
            Class::Equal(self.path.model.types[ty].sort, self.path.values[value].value)
        } else {
            Class::Needed(self.root(value))
        }
    }

    /// Returns the class by which the tests of a value are found.
    fn side(&self, value: TracedId) -> Class {
        let base = self.base(value);
        match self.path.values[base].origin {
            Source::Constant => Class::Constant,
            Source::Name(ty) => self.class(base, ty),
            _ => Class::Needed(self.root(base)),
        }
    }

    fn operand(&self, value: TracedId, ty: TypeRef) -> Operand {
        Operand {
            ty,
            value: self.path.values[value].value,
            class: self.class(value, ty),
            base: self.class(self.base(value), ty),
        }
    }

    fn place(&self, read: TracedId, is_minor: bool) -> Place {
        let traced = &self.path.values[read];
        let Source::Place(field, operands) = &traced.origin else { unreachable!("it was read") };
        let types = &self.path.model.fields[*field].operands;
        let operands = operands.iter().zip(types).map(|(operand, ty)| self.operand(*operand, *ty)).collect();
        Place {
            field: *field,
            operands,
            value: traced.value,
            class: Class::Needed(self.root(read)),
            is_minor,
        }
    }
}
