//! Translates the inferences of a refutation to propositional clauses.
//!
//! A quantifier is a propositional variable, about which only the inferences say something. Its copies share that variable,
//! and it excludes the variable of its negation. A constant is *present* if
//! the quantifier that introduced it is true. Otherwise, it denotes an extra element that no quantifier ranges over. So
//! every state that satisfies the assumed formulas gives an assignment that satisfies the clauses.

use batsat::Lit;
use indexmap::IndexSet;
use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_logic::formula::{Atom, Formula, Name, Values};
use paramcheck_rewriting_logic::theory::{Field, FieldId, Range, SortId, Theory};
use rustc_hash::{FxBuildHasher, FxHashMap};

use super::read::reject;
use super::sat::Problem;
use crate::check::Rejection;

/// The constants that bound names denote. A later entry hides an earlier one.
type Scope = [(Name, usize)];

/// A possibly primed field at some constants.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Application {
    field: FieldId,
    arguments: Vec<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum GroundValue {
    /// The value of this bit of a mask.
    Bit(usize),
    Constant(usize),
}

const NONE: GroundValue = GroundValue::Bit(0);
const TRUE: GroundValue = GroundValue::Bit(1);

#[derive(PartialEq, Eq, Hash)]
enum Proposition {
    Present(usize),
    /// The constants, of which the first is the smaller, denote the same element.
    Equal(usize, usize),
    /// The place with this number has the value.
    Has(usize, GroundValue),
    /// This [grounded](Theory::grounded) formula is true.
    Holds(Formula),
}

/// A quantifier or a [`Formula::Target`].
#[derive(Clone)]
struct Quantifier {
    holds: Lit,
    formula: Formula,
    scope: Vec<(Name, usize)>,
}

/// The results of the inferences so far.
pub(super) struct Ground<'a> {
    theory: &'a Theory,
    problem: Problem<'a>,
    truth: Lit,
    /// The sort of each constant.
    pub(super) sorts: Vec<SortId>,
    quantifiers: Vec<Quantifier>,
    places: IndexSet<Application, FxBuildHasher>,
    variables: FxHashMap<Proposition, Lit>,
}

fn lookup(scope: &Scope, name: Name) -> usize {
    match (name, scope.iter().rfind(|(bound, _)| *bound == name)) {
        (Name::Constant(number), _) => number as usize,
        (_, Some((_, constant))) => *constant,
        (_, None) => unreachable!("{name:?} is free"),
    }
}

impl<'a> Ground<'a> {
    /// Starts with constants of these sorts, which are present.
    pub(super) fn new(theory: &'a Theory, sorts: Vec<SortId>, budget: &'a Budget) -> Self {
        let mut problem = Problem::new(budget);
        let truth = problem.fresh();
        problem.add([truth]);
        let variables = (0..sorts.len()).map(|constant| (Proposition::Present(constant), truth)).collect();
        Ground {
            theory,
            problem,
            truth,
            sorts,
            quantifiers: Vec::new(),
            places: IndexSet::default(),
            variables,
        }
    }

    /// Assumes that `formula` holds if these constants are present.
    pub(super) fn assume(&mut self, formula: &Formula, constants: &[Name]) -> Result<(), Rejection> {
        let mut clause = vec![self.encode(formula, &[])];
        for name in constants {
            clause.push(!self.variable(Proposition::Present(lookup(&[], *name))));
        }
        self.problem.add(clause);
        Ok(self.problem.check_limits()?)
    }

    fn quantifier(&self, number: usize) -> Result<Quantifier, Rejection> {
        self.problem.check_limits()?;
        self.quantifiers
            .get(number)
            .cloned()
            .map_or_else(|| reject(format!("there is no quantifier {number}")), Ok)
    }

    /// Applies a universal quantifier or a target to a constant.
    pub(super) fn instance(&mut self, number: usize, constant: usize) -> Result<(), Rejection> {
        let quantifier = self.quantifier(number)?;
        let sort = self.theory.bound_sort(&quantifier.formula);
        if matches!(quantifier.formula, Formula::Exists(..)) || self.sorts.get(constant) != Some(&sort) {
            return reject(format!("quantifier {number} does not apply to constant {constant}"));
        }
        let [is_in_range, body] = self.open(&quantifier, constant);
        self.problem.add([!quantifier.holds, !is_in_range, body]);
        Ok(())
    }

    /// Names the element of an existential quantifier or a target.
    pub(super) fn skolemize(&mut self, number: usize) -> Result<(), Rejection> {
        let quantifier = self.quantifier(number)?;
        if matches!(quantifier.formula, Formula::Forall(..)) {
            return reject(format!("quantifier {number} has no witness"));
        }
        self.sorts.push(self.theory.bound_sort(&quantifier.formula));
        for consequence in self.open(&quantifier, self.sorts.len() - 1) {
            self.problem.add([!quantifier.holds, consequence]);
        }
        Ok(())
    }

    /// Returns the claims that a quantifier ranges over `constant`, and that its body holds of it.
    fn open(&mut self, quantifier: &Quantifier, constant: usize) -> [Lit; 2] {
        let (name, range, body) = match &quantifier.formula {
            Formula::Exists(name, _, body) | Formula::Forall(name, _, body) => {
                (name, Proposition::Present(constant), body)
            }
            Formula::Target(name, atom, body) => (
                name,
                Proposition::Has(self.place(atom, &quantifier.scope), GroundValue::Constant(constant)),
                body,
            ),
            _ => unreachable!("it is a quantifier"),
        };
        [self.variable(range), self.encode(body, &[&quantifier.scope[..], &[(*name, constant)]].concat())]
    }

    fn variable(&mut self, proposition: Proposition) -> Lit {
        *self.variables.entry(proposition).or_insert_with(|| self.problem.fresh())
    }

    fn has(&mut self, place: usize, value: GroundValue) -> Lit {
        self.variable(Proposition::Has(place, value))
    }

    fn equal(&mut self, left: usize, right: usize) -> Lit {
        if left == right {
            self.truth
        } else if self.sorts[left] != self.sorts[right] {
            !self.truth
        } else {
            self.variable(Proposition::Equal(left.min(right), left.max(right)))
        }
    }

    fn place(&mut self, atom: &Atom, scope: &Scope) -> usize {
        let arguments = atom.arguments.iter().map(|name| lookup(scope, *name)).collect();
        self.places.insert_full(Application { field: atom.field, arguments }).0
    }

    fn field(&self, place: usize) -> &'a Field {
        &self.theory.fields[self.theory.unprimed(self.places[place].field).0]
    }

    /// Returns the values of a place that have a name.
    fn values(&self, place: usize) -> Vec<GroundValue> {
        match &self.field(place).range {
            Range::Finite(names) => (0..names.len()).map(GroundValue::Bit).collect(),
            Range::Reference { sort, .. } => self
                .sorts
                .iter()
                .positions(|other| other == sort)
                .map(GroundValue::Constant)
                .chain([NONE])
                .collect(),
        }
    }

    /// Returns a literal that is equivalent to the disjunction of `parts`.
    fn any(&mut self, parts: Vec<Lit>) -> Lit {
        if let [only] = parts[..] {
            return only;
        }
        let whole = self.problem.fresh();
        parts.iter().for_each(|part| self.problem.add([!*part, whole]));
        self.problem.add(parts.into_iter().chain([!whole]));
        whole
    }

    /// Returns a literal that stands for `formula`, and numbers its outermost quantifiers.
    fn encode(&mut self, formula: &Formula, scope: &Scope) -> Lit {
        match formula {
            Formula::And(parts) => {
                let failures = parts.iter().map(|part| !self.encode(part, scope)).collect();
                !self.any(failures)
            }
            Formula::Or(parts) => {
                let parts = parts.iter().map(|part| self.encode(part, scope)).collect();
                self.any(parts)
            }
            Formula::Same(left, right, true) => self.equal(lookup(scope, *left), lookup(scope, *right)),
            Formula::Same(left, right, false) => !self.equal(lookup(scope, *left), lookup(scope, *right)),
            Formula::Test(atom, values) => self.encode_test(atom, values, scope),
            Formula::Target(..) | Formula::Exists(..) | Formula::Forall(..) => {
                let holds = self.encode_binder(formula, scope);
                self.quantifiers.push(Quantifier { holds, formula: formula.clone(), scope: scope.to_vec() });
                holds
            }
        }
    }

    /// Returns the variable for a quantifier or a target, and adds what is known until an inference opens it.
    fn encode_binder(&mut self, formula: &Formula, scope: &Scope) -> Lit {
        if let Formula::Target(_, atom, _) = formula {
            let holds = self.problem.fresh();
            let place = self.place(atom, scope);
            let is_none = self.has(place, NONE);
            self.problem.add([!holds, !is_none]);
            return holds;
        }

        // Grounding must not fold a test that only a present constant satisfies, as in `f(c) == none | f(c) != none`.
        let claim = self.theory.grounded(formula, &|name| lookup(scope, name));
        let negation = self.theory.grounded(&claim.negated(), &|name| lookup(&[], name));
        let holds = self.variable(Proposition::Holds(claim));
        let fails = self.variable(Proposition::Holds(negation));
        self.problem.add([!holds, !fails]);
        holds
    }

    /// Returns a literal that is true if the value of `atom` is among `values`.
    fn encode_test(&mut self, atom: &Atom, values: &Values, scope: &Scope) -> Lit {
        let place = self.place(atom, scope);
        let mut listed = Vec::new();
        for value in self.values(place) {
            let is_listed = match value {
                GroundValue::Bit(bit) => values.mask >> bit & 1 == 1,
                GroundValue::Constant(constant) => {
                    values.names.iter().any(|name| lookup(scope, *name) == constant)
                }
            };
            if is_listed {
                listed.push(self.has(place, value));
            }
        }

        let is_among = self.any(listed);
        if values.is_complement { !is_among } else { is_among }
    }

    /// Whether the results contradict the axioms of equality, orders and functions.
    pub(super) fn refute(mut self) -> Result<bool, Stop> {
        self.add_equality()?;
        for order in self.theory.sorts.iter().filter_map(|sort| sort.order).unique() {
            self.add_order(order)?;
        }
        for place in 0..self.places.len() {
            self.problem.check_limits()?;
            self.add_range(place);
            // For an order, congruence follows from its other axioms.
            if !self.field(place).is_order() {
                (0..place).for_each(|other| self.add_congruence(place, other));
            }
        }
        self.problem.refute()
    }

    fn add_equality(&mut self) -> Result<(), Stop> {
        for x in 0..self.sorts.len() {
            let others =
                self.sorts.iter().positions(|sort| *sort == self.sorts[x]).filter(|y| *y != x).collect_vec();
            for &y in &others {
                self.problem.check_limits()?;
                let clause = [!self.equal(x, y), self.variable(Proposition::Present(x))];
                self.problem.add(clause);
                for &z in others.iter().filter(|z| **z < y) {
                    let clause = [!self.equal(x, y), !self.equal(x, z), self.equal(y, z)];
                    self.problem.add(clause);
                }
            }
        }
        Ok(())
    }

    /// Says that an order is total and transitive. [`Ground::add_range`] says that it is irreflexive.
    fn add_order(&mut self, order: FieldId) -> Result<(), Stop> {
        let places = self.places.iter().filter(|place| place.field == order);
        let constants = places.flat_map(|place| place.arguments.clone()).unique().collect_vec();
        for (&x, &y) in constants.iter().cartesian_product(&constants).filter(|(x, y)| x != y) {
            self.problem.check_limits()?;
            let clause = [self.less(order, x, y), self.less(order, y, x), self.equal(x, y)];
            self.problem.add(clause);
            for &z in &constants {
                let clause = [!self.less(order, x, y), !self.less(order, y, z), self.less(order, x, z)];
                self.problem.add(clause);
            }
        }
        Ok(())
    }

    fn less(&mut self, order: FieldId, left: usize, right: usize) -> Lit {
        let place = self.places.insert_full(Application { field: order, arguments: vec![left, right] }).0;
        self.has(place, TRUE)
    }

    /// Says that a place has one value, which its field allows.
    fn add_range(&mut self, place: usize) {
        let field = self.field(place);
        let values =
            self.values(place).into_iter().map(|value| (value, self.has(place, value))).collect_vec();

        // A finite field has one of these values. A reference may have a target that no constant names.
        match field.range {
            Range::Finite(_) => self.problem.add(values.iter().map(|(_, has)| *has)),
            Range::Reference { is_optional: true, .. } => {}
            Range::Reference { is_optional: false, .. } => {
                let is_none = self.has(place, NONE);
                self.problem.add([!is_none]);
            }
        }

        // It has at most one value, although several constants may name it.
        for [&(first, has_first), &(second, has_second)] in values.iter().array_combinations() {
            if let (GroundValue::Constant(x), GroundValue::Constant(y)) = (first, second) {
                let equal = self.equal(x, y);
                self.problem.add([!has_first, !has_second, equal]);
                self.problem.add([!has_first, has_second, !equal]);
                self.problem.add([has_first, !has_second, !equal]);
            } else {
                self.problem.add([!has_first, !has_second]);
            }
        }

        // A target is an element of the state.
        for (value, has) in values {
            if let GroundValue::Constant(target) = value {
                let is_present = self.variable(Proposition::Present(target));
                self.problem.add([!has, is_present]);
            }
        }

        if field.is_irreflexive() {
            for [x, y] in self.places[place].arguments.clone().into_iter().array_combinations() {
                let clause = [!self.has(place, TRUE), !self.equal(x, y)];
                self.problem.add(clause);
            }
        }
    }

    /// Says that two places of one field have the same value if their arguments are equal.
    fn add_congruence(&mut self, first: usize, second: usize) {
        if self.places[first].field != self.places[second].field {
            return;
        }
        let pairs =
            self.places[first].arguments.clone().into_iter().zip(self.places[second].arguments.clone());
        let differences = pairs.map(|(x, y)| !self.equal(x, y)).collect();
        let differ = self.any(differences);
        for value in self.values(first) {
            let has_first = self.has(first, value);
            let has_second = self.has(second, value);
            self.problem.add([differ, !has_first, has_second]);
            self.problem.add([differ, has_first, !has_second]);
        }
    }
}
