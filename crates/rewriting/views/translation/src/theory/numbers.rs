//! The initial conditions that make the components of a passive type the natural numbers up to some bound.

use paramcheck_rewriting_logic::formula::{self, Atom, Formula, Name, TRUE};
use paramcheck_rewriting_logic::theory::{FieldId, SortId};
use paramcheck_rewriting_protocol::lower::hints::hinted_set;
use paramcheck_rewriting_protocol::model::passive::Natural;
use paramcheck_rewriting_protocol::model::{Expr, Protocol, VariableId};

use super::{Translation, component_sort};

/// Whether `variable` holds predecessors that the model does not read. It gets no field, which would slow down proofs.
pub(super) fn is_unused(protocol: &Protocol, variable: VariableId) -> bool {
    if protocol.natural(&protocol.variables[variable].ty).is_none_or(|natural| natural.down != variable) {
        return false;
    }

    let mut is_read = false;
    let mut note = |part: &Expr| is_read |= part.kind.variable() == Some(variable);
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
    !is_read
}

impl Translation<'_> {
    fn scalar_field(&self, variable: VariableId) -> Option<FieldId> {
        self.variables.get(&(variable, Vec::new())).copied()
    }

    /// Returns the formulas that define zero, the successors and the predecessors of each type.
    pub(super) fn arithmetic_axioms(&mut self) -> Vec<Formula> {
        let mut axioms = Vec::new();
        for passive in &self.protocol.passive.types {
            let Some(Natural { zero, up, down }) = passive.natural else { continue };
            let sort = component_sort(passive.ty);

            let [x, least] = [self.fresh(), self.fresh()];
            let zero = self.scalar_field(zero).unwrap_or_else(|| unreachable!("a reference has a field"));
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
        }
        axioms
    }

    /// Returns the formulas that `field` refers to the nearest number in one direction, if there is one.
    ///
    /// They do not name the target of `field`, because the refuter would then create a neighbor for every number.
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

    /// Returns the formula that `atom`, whose values are natural numbers, is `number`.
    pub(super) fn is_number(&mut self, atom: &Atom, number: usize) -> Formula {
        let variable = self.sources[&atom.field].variable;
        let Some(natural) = self.protocol.natural(&self.protocol.variables[variable].ty) else {
            unreachable!("the variable holds natural numbers")
        };
        if variable == natural.zero {
            return Formula::constant(true);
        }

        let [zero, up] = [natural.zero, natural.up].map(|own| {
            self.scalar_field(own).unwrap_or_else(|| unreachable!("the arithmetic is declared first"))
        });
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
