//! Prints the literals about natural numbers, and finds the clauses that hold only for their encoding.

use paramcheck_rewriting_logic::cube::{Cube, position};
use paramcheck_rewriting_logic::formula::{Atom, FALSE, Formula, NONE, Values};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, SortId, Theory};

use super::{Printer, Text};

/// A field that counts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Arithmetic {
    Zero,
    Successor,
    Predecessor,
}

/// Whether the elements of a sort are natural numbers.
pub(super) fn is_natural(theory: &Theory, sort: SortId) -> bool {
    theory
        .architecture
        .bounded
        .iter()
        .any(|bounded| bounded.is_natural && Some(bounded.ty) == theory.component_type(sort))
}

/// Whether an atom of `cube` is the order of two natural numbers of the same type.
pub(super) fn orders_numbers(theory: &Theory, cube: &Cube, atom: &Atom) -> bool {
    let sort = |argument: usize| cube.sorts[position(atom.arguments[argument])];
    theory.fields[atom.field].is_order() && sort(0) == sort(1) && is_natural(theory, sort(0))
}

impl Printer<'_> {
    /// Returns the role of a field in arithmetic, if it has one.
    pub(super) fn arithmetic(&self, field: FieldId) -> Option<Arithmetic> {
        let protocol = self.translation.protocol;
        let variable = self.translation.sources.get(&field)?.variable;
        let natural = protocol.natural(&protocol.variables[variable].ty)?;
        match variable {
            _ if variable == natural.zero => Some(Arithmetic::Zero),
            _ if variable == natural.up => Some(Arithmetic::Successor),
            _ => (variable == natural.down).then_some(Arithmetic::Predecessor),
        }
    }

    /// Like [`Printer::literal`], for a literal of `cube`, whose sorts show whether an order is one of numbers.
    pub(super) fn literal_of(
        &self,
        cube: &Cube,
        (atom, values): &(Atom, Values),
        names: &[String],
        used: usize,
    ) -> Option<Text> {
        if !orders_numbers(self.theory, cube, atom) {
            return self.literal(atom, values, names, used);
        }
        let [left, right] = [0, 1].map(|argument| &names[position(atom.arguments[argument])]);
        Some(
            Text { is_order: true, ..Text::compare(left, ["<", ">"], right) }
                .negated_if(values.bits() == FALSE),
        )
    }

    /// Writes a literal if it says that a number is 0, or that it lacks a successor or a predecessor.
    pub(super) fn end_of_numbers(&self, atom: &Atom, values: &Values, names: &[String]) -> Option<Text> {
        let end = match self.arithmetic(atom.field)? {
            Arithmetic::Zero => {
                let [name] = values.names[..] else { return None };
                return Some(
                    Text::compare(&names[position(name)], ["==", "!="], "0").negated_if(values.is_complement),
                );
            }
            _ if values.mask != NONE => return None,
            Arithmetic::Successor => "the bound",
            Arithmetic::Predecessor => "0",
        };
        let mut text = Text::compare(&names[position(atom.arguments[0])], ["==", "!="], end);
        for name in values.names.iter() {
            let other = Text::compare(&self.place(atom, names), ["==", "!="], &names[position(*name)]);
            text = Text::new(
                format!("({} | {})", text.holds, other.holds),
                format!("{} & {}", text.fails, other.fails),
            );
        }
        Some(text.negated_if(values.is_complement))
    }

    /// Whether a clause may be invalid or false as an invariant of the model. It may mention the bound, read beyond the
    /// end of a sequence, order unrelated values, or have an inner quantifier over an infinite type.
    pub(super) fn depends_on_bounds(&self, cube: &Cube) -> bool {
        self.translation.protocol.has_passive_types()
            && cube.literals.iter().any(|(atom, values)| self.literal_depends_on_bounds(cube, atom, values))
    }

    fn literal_depends_on_bounds(&self, cube: &Cube, atom: &Atom, values: &Values) -> bool {
        let field = &self.theory.fields[atom.field];
        match &field.meaning {
            Meaning::Witness(cubes) => cubes.iter().any(|inner| {
                inner.sorts[atom.arguments.len()..].iter().any(|sort| self.is_passive(*sort))
                    || self.depends_on_bounds(inner)
            }),
            Meaning::Threshold(threshold) => {
                let mut parts = threshold.counts.iter().flat_map(|count| count.condition.subformulas());
                let mut sizes =
                    threshold.coefficients.iter().rev().take(self.theory.architecture.bounded.len());
                self.is_passive(threshold.sort)
                    || sizes.any(|factor| *factor != 0)
                    || parts.any(|part| self.is_encoded(part))
            }
            Meaning::Variable { .. } => {
                self.is_cell(atom.field)
                    || values.mask == NONE && self.arithmetic(atom.field) == Some(Arithmetic::Successor)
            }
            _ => {
                !orders_numbers(self.theory, cube, atom)
                    && atom.arguments.iter().any(|name| self.is_passive(cube.sorts[position(*name)]))
            }
        }
    }

    /// Whether a part of a counted condition may have no counterpart in the model's language.
    fn is_encoded(&self, part: &Formula) -> bool {
        match part {
            Formula::Exists(_, sort, _) | Formula::Forall(_, sort, _) => self.is_passive(*sort),
            Formula::Test(atom, _) | Formula::Target(_, atom, _) => {
                self.is_cell(atom.field)
                    || self.theory.fields[atom.field].is_order()
                    || self.arithmetic(atom.field).is_some_and(|role| role != Arithmetic::Zero)
            }
            Formula::And(_) | Formula::Or(_) | Formula::Same(..) => false,
        }
    }

    fn is_passive(&self, sort: SortId) -> bool {
        self.theory.component_type(sort).is_some_and(|ty| self.theory.architecture.is_bounded(ty))
    }

    fn is_cell(&self, field: FieldId) -> bool {
        let source = self.translation.sources.get(&field);
        source.is_some_and(|source| self.translation.protocol.length_of(source.variable).is_some())
    }
}
