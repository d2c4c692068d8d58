//! Prints the literals about natural numbers.

use paramcheck_rewriting_logic::cube::{Cube, position};
use paramcheck_rewriting_logic::formula::{Atom, FALSE, NONE, Values};
use paramcheck_rewriting_logic::theory::{FieldId, SortId, Theory};

use super::{Printer, Text};

/// A field that counts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Arithmetic {
    Constant(i64),
    Successor,
    Predecessor,
}

/// Whether the elements of a sort are natural numbers.
pub(super) fn is_natural(theory: &Theory, sort: SortId) -> bool {
    theory
        .architecture
        .bounded
        .iter()
        .any(|bounded| bounded.is_natural() && Some(bounded.ty) == theory.component_type(sort))
}

/// Whether an atom of `cube` is the order of two natural numbers of the same type.
pub(super) fn orders_numbers(theory: &Theory, cube: &Cube, atom: &Atom) -> bool {
    let sort = |argument: usize| cube.sorts[position(atom.arguments[argument])];
    theory.fields[atom.field].is_order() && sort(0) == sort(1) && is_natural(theory, sort(0))
}

impl Printer<'_> {
    /// Returns the role of a field in arithmetic, if it has one.
    pub(crate) fn arithmetic(&self, field: FieldId) -> Option<Arithmetic> {
        let protocol = self.translation.protocol;
        let variable = self.translation.sources.get(&field)?.variable;
        let natural = protocol.natural(&protocol.variables[variable].ty)?;
        match variable {
            _ if variable == natural.zero => Some(Arithmetic::Constant(0)),
            _ if let Some(value) = protocol.numeral_value(variable) => Some(Arithmetic::Constant(value)),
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
        if self.tests_root(&cube.sorts, atom) {
            let component = &names[position(atom.arguments[0])];
            let text = Text::compare(component, ["is", "is not"], "created by the root rule");
            return Some(text.negated_if(values.bits() == FALSE));
        }
        if self.is_digit(atom) {
            return self.digit_literals(cube, atom, names);
        }
        if !orders_numbers(self.theory, cube, atom) {
            return self.literal(atom, values, names, used);
        }
        let [left, right] = [0, 1].map(|argument| &names[position(atom.arguments[argument])]);
        Some(
            Text { is_order: true, ..Text::compare(left, ["<", ">"], right) }
                .negated_if(values.bits() == FALSE),
        )
    }

    /// Writes a literal if it says that a number is a constant, or that it lacks a predecessor.
    pub(super) fn end_of_numbers(&self, atom: &Atom, values: &Values, names: &[String]) -> Option<Text> {
        match self.arithmetic(atom.field)? {
            Arithmetic::Constant(value) => {
                let [name] = values.names[..] else { return None };
                return Some(
                    Text::compare(&names[position(name)], ["==", "!="], &value.to_string())
                        .negated_if(values.is_complement),
                );
            }
            Arithmetic::Predecessor if values.mask == NONE => {}
            Arithmetic::Predecessor | Arithmetic::Successor => return None,
        }

        let mut text = Text::compare(&names[position(atom.arguments[0])], ["==", "!="], "0");
        for name in values.names.iter() {
            let other = Text::compare(&self.place(atom, names), ["==", "!="], &names[position(*name)]);
            text = Text::new(
                format!("({} | {})", text.holds, other.holds),
                format!("{} & {}", text.fails, other.fails),
            );
        }
        Some(text.negated_if(values.is_complement))
    }
}
