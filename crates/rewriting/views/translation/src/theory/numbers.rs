//! The initial conditions that make the components of a value sort the natural numbers up to some bound.

use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::formula::{self, Atom, Formula, Name, TRUE};
use paramcheck_rewriting_logic::theory::{FieldId, SortId};
use paramcheck_rewriting_protocol::lower::steps::hints::hinted_set;
use paramcheck_rewriting_protocol::model::value_sorts::{MAX_TESTED, Natural};
use paramcheck_rewriting_protocol::model::{
    Domain, Expr, ExprKind, Local, LocalId, Protocol, Relation, Type, VariableId, build,
};
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;

use super::{Translated, Translation, component_sort};

/// Whether `variable` holds predecessors that the model does not read. It gets no field, which would slow down proofs.
pub(super) fn is_unused(protocol: &Protocol, variable: VariableId) -> bool {
    if protocol.natural(&protocol.variables[variable].ty).is_none_or(|natural| natural.down != variable) {
        return false;
    }

    !contains(protocol, |part| part.kind.variable() == Some(variable))
}

/// Whether an expression counts the numbers of a type that has numerals.
fn is_count(protocol: &Protocol, part: &Expr) -> bool {
    let ExprKind::Sum(local, _) = &part.kind else { return false };
    part.is_count()
        && protocol.value_sorts.numerals.keys().any(|numeral| local.ty.component() == Some(numeral.ty))
}

/// Whether the model has both numerals and counts of numbers, so that the theory must relate them.
pub(super) fn has_counts(protocol: &Protocol) -> bool {
    contains(protocol, |part| is_count(protocol, part))
}

/// Whether only `error`, which the model does not declare, needs that relation.
pub(super) fn needs_counts(protocol: &Protocol, error: &Expr) -> bool {
    error.contains(&|part| is_count(protocol, part)) && !has_counts(protocol)
}

/// Whether a subexpression of the steps, the conditions, the properties or the hints satisfies `test`.
fn contains(protocol: &Protocol, test: impl Fn(&Expr) -> bool) -> bool {
    let mut is_found = false;
    let mut note = |part: &Expr| is_found |= test(part);
    protocol.visit(&mut note);
    protocol.properties.iter().for_each(|property| property.error.visit(&mut note));
    for side in protocol.responses.iter().flat_map(|response| response.from.iter().chain([&response.to])) {
        side.visit(&mut note);
    }

    // The checker has no `hinted_sets`, but must get the same theory as the search.
    let hinted = protocol.hints.values().flat_map(|hints| &hints.sets);
    for set in hinted.filter_map(|name| hinted_set(protocol, name)) {
        set.condition.body.visit(&mut note);
    }
    is_found
}

impl Translation<'_> {
    fn arithmetic_field(&self, variable: VariableId) -> FieldId {
        self.scalar_field(variable).expect("the arithmetic is declared first")
    }

    fn scalar_field(&self, variable: VariableId) -> Option<FieldId> {
        self.variables.get(&(variable, Vec::new())).copied()
    }

    /// Returns the formulas that define zero, the numerals, the successors and the predecessors of each type.
    pub(super) fn arithmetic_axioms(&mut self) -> Vec<Formula> {
        let mut axioms = Vec::new();
        for value_sort in &self.protocol.value_sorts.types {
            let Some(Natural { zero, up, down }) = value_sort.natural else { continue };
            let sort = component_sort(value_sort.ty);

            let [x, least] = [self.fresh(), self.fresh()];
            let zero = self.arithmetic_field(zero);
            let is_less = Formula::target(
                least,
                Atom::new(zero, []),
                Atom::new(self.theory.left, [x, least]).within(TRUE),
            );
            axioms.push(Formula::forall(x, sort, is_less.negated()));

            for (variable, is_up) in [(up, true), (down, false)] {
                if let Some(field) = self.scalar_field(variable) {
                    axioms.extend(self.neighbor_axioms(field, sort, is_up));
                }
            }

            let mut low = zero;
            let mut low_value = 0;
            for (numeral, variable) in
                self.protocol.value_sorts.numerals.iter().filter(|(numeral, _)| numeral.ty == value_sort.ty)
            {
                let high = self.arithmetic_field(*variable);
                axioms.extend(self.gap_axioms(
                    [low, high],
                    numeral.value - low_value,
                    self.arithmetic_field(up),
                    sort,
                ));
                low = high;
                low_value = numeral.value;
            }
        }
        axioms
    }

    /// Returns consequences of the fact that the constant `high` exceeds `low` by `gap`: the first successors of `low` lie
    /// below `high`, until one is equal to it.
    fn gap_axioms(&mut self, constants: [FieldId; 2], gap: i64, up: FieldId, sort: SortId) -> [Formula; 2] {
        let [low, high] = constants.map(|field| Atom::new(field, []));
        let chain = Vec::from_iter((0..=gap.min(MAX_TESTED)).map(|_| self.fresh()));

        let mut rest = Formula::constant(true);
        for (distance, &name) in chain.iter().enumerate().rev() {
            let claim =
                if distance as i64 == gap { high.points_to(name) } else { self.is_below(name, &high) };
            let source = if distance == 0 { low.clone() } else { Atom::new(up, [chain[distance - 1]]) };
            let body = Formula::any([source.points_to(name).negated(), Formula::all([claim, rest])]);
            rest = Formula::forall(name, sort, body);
        }

        let has_low = Formula::Target(self.fresh(), low, Formula::constant(true).into());
        [rest, Formula::any([high.within(formula::NONE), has_low])]
    }

    /// Returns the formula that a number is less than a numeral.
    fn is_below(&mut self, number: Name, numeral: &Atom) -> Formula {
        let target = self.fresh();
        let is_less = Atom::new(self.theory.left, [number, target]).within(TRUE);
        Formula::any([numeral.within(formula::NONE), Formula::target(target, numeral.clone(), is_less)])
    }

    /// Returns the formula that each numeral has as many numbers below it as its value says. If it is `none`, there are
    /// at most that many numbers.
    pub(super) fn counted_numerals(&mut self) -> Translated<Formula> {
        let mut definitions = Vec::new();
        for (numeral, &variable) in &self.protocol.value_sorts.numerals {
            let read = build::read(self.protocol, variable, Vec::new());
            let value = build::constant(numeral.value, &Type::range(numeral.value, numeral.value));
            let local =
                Local::new(LocalId::new(0), "number".to_owned(), Domain::Component(numeral.ty).into());
            let is_less = build::condition(ExprKind::Related(
                Relation::Tree(TreeRelation::Left),
                vec![build::value(&local), read.clone()],
            ));
            let count = |kind| Expr::new(kind, Type::NATURAL, read.span);

            let is_beyond =
                build::compare(count(ExprKind::Size(numeral.ty)), Comparison::AtMost, value.clone());
            let is_exact = build::equal(count(ExprKind::Sum(local, Box::new(is_less))), value);
            let definition = build::by_cases(&build::equal(read, build::none()), is_beyond, is_exact);
            definitions.push(self.condition(&definition)?.holds);
        }
        Ok(Formula::all(definitions))
    }

    /// Returns the formulas that `field` refers to the nearest number in one direction, if there is one.
    ///
    /// They do not name the target of `field`, because the instantiation engine would then create a neighbor for
    /// every number.
    fn neighbor_axioms(&mut self, field: FieldId, sort: SortId, is_up: bool) -> [Formula; 2] {
        let left = self.theory.left;
        let before = |x: Name, y: Name| Atom::new(left, if is_up { [x, y] } else { [y, x] }).within(TRUE);

        let [x, y] = [self.fresh(), self.fresh()];
        let exists =
            Formula::any([before(x, y).negated(), Atom::new(field, [x]).within(formula::NONE).negated()]);
        let exists = Formula::forall(x, sort, Formula::forall(y, sort, exists));

        let [x, z, y] = [self.fresh(), self.fresh(), self.fresh()];
        let is_between = Formula::all([before(x, y), before(y, z)]);
        let is_next = Formula::all([before(x, z), Formula::forall(y, sort, is_between.negated())]);
        let is_nearest = Formula::any([Atom::new(field, [x]).points_to(z).negated(), is_next]);
        [exists, Formula::forall(x, sort, Formula::forall(z, sort, is_nearest))]
    }

    /// Returns the formula that `atom`, whose values are numbers, is `number`. For an integer, it is just true.
    pub(super) fn is_number(&mut self, atom: &Atom, number: i64) -> Formula {
        let variable = self.sources[&atom.field].variable;
        let Some(natural) = self.protocol.natural(&self.protocol.variables[variable].ty) else {
            return Formula::constant(true);
        };
        if self.protocol.is_arithmetic(variable) {
            return Formula::constant(true);
        }
        if let Some(numeral) = self.protocol.numeral(&self.protocol.variables[variable].ty, number) {
            let name = self.fresh();
            return Formula::target(
                name,
                Atom::new(self.arithmetic_field(numeral), []),
                atom.points_to(name),
            );
        }

        let [zero, up] = [natural.zero, natural.up].map(|variable| self.arithmetic_field(variable));
        let mut name = self.fresh();
        let mut formula = atom.points_to(name);
        for _ in 0..number {
            let previous = self.fresh();
            formula = Formula::target(name, Atom::new(up, [previous]), formula);
            name = previous;
        }
        Formula::target(name, Atom::new(zero, []), formula)
    }
}
