//! Prints the tests of the two fields of a large enumeration as one test of the variable.

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::{Cube, position};
use paramcheck_rewriting_logic::formula::{Atom, Formula};
use paramcheck_rewriting_translation::theory::Digit;

use super::{Printer, Text};

/// Writes the claim that `place` has one of the values `inside`, and so none of those `outside`.
fn membership(place: &str, inside: &[String], outside: &[String]) -> String {
    match (inside, outside) {
        ([], _) | (_, []) => outside.is_empty().to_string(),
        ([only], _) => format!("{place} == {only}"),
        (_, [only]) => format!("{place} != {only}"),
        _ if inside.len() <= outside.len() => format!("{place} in {{{}}}", inside.join(", ")),
        _ => format!("!({place} in {{{}}})", outside.join(", ")),
    }
}

impl Printer<'_> {
    /// Whether `atom` is one of the two fields of a large enumeration.
    pub(super) fn is_digit(&self, atom: &Atom) -> bool {
        self.translation.sources.get(&atom.field).is_some_and(|source| source.digit != Digit::Only)
    }

    /// Whether both atoms are digits of the same variable or array element.
    fn are_digits(&self, first: &Atom, second: &Atom) -> bool {
        let place = |atom: &Atom| {
            self.translation.sources.get(&atom.field).map(|source| (source.variable, &source.indices))
        };
        self.is_digit(first) && place(first) == place(second) && first.arguments == second.arguments
    }

    /// Whether `formula` only combines tests of the variable that has the digit `atom`.
    fn is_about(&self, formula: &Formula, atom: &Atom) -> bool {
        formula.subformulas().all(|part| match part {
            Formula::Test(other, _) => self.are_digits(atom, other),
            _ => matches!(part, Formula::And(_) | Formula::Or(_)),
        })
    }

    /// Evaluates such a formula for one value of the variable.
    fn holds_of(&self, formula: &Formula, value: i64) -> bool {
        match formula {
            Formula::Test(atom, values) => {
                values.bits() >> self.translation.sources[&atom.field].bit(value) & 1 == 1
            }
            Formula::And(parts) => parts.iter().all(|part| self.holds_of(part, value)),
            _ => formula.parts().iter().any(|part| self.holds_of(part, value)),
        }
    }

    /// Writes `formula` as one test, if it only tests the digits of one variable.
    pub(super) fn digit_test(&self, formula: &Formula, names: &[String]) -> Option<Text> {
        let atom = formula.atoms().next().filter(|atom| self.is_about(formula, atom))?;
        let protocol = self.translation.protocol;
        let source = &self.translation.sources[&atom.field];
        let named = |truth: bool| {
            let values = source.values.iter().filter(|value| self.holds_of(formula, **value) == truth);
            let ty = &protocol.variables[source.variable].ty;
            values.map(|value| protocol.constant_name(ty, *value)).collect_vec()
        };

        let [inside, outside] = [true, false].map(named);
        let place = self.place(atom, names);
        Some(Text {
            is_premise: atom.arguments.first().is_some_and(|name| position(*name) == 0),
            ..Text::new(membership(&place, &inside, &outside), membership(&place, &outside, &inside))
        })
    }

    /// Writes all literals of `cube` about the variable that has the digit `atom`, unless another of them comes first.
    pub(super) fn digit_literals(&self, cube: &Cube, atom: &Atom, names: &[String]) -> Option<Text> {
        let (first, _) = cube.literals.iter().find(|(other, _)| self.are_digits(atom, other))?;
        if first == atom { self.digit_test(&self.separated(cube, atom).0, names) } else { None }
    }

    /// Returns the condition of `cube` on the variable that has the digit `atom`, and the rest of the cube.
    fn separated(&self, cube: &Cube, atom: &Atom) -> (Formula, Cube) {
        let (own, literals): (Vec<_>, _) =
            cube.literals.iter().cloned().partition(|(other, _)| self.are_digits(atom, other));
        let tests = own.into_iter().map(|(digit, values)| Formula::Test(digit, values));
        (Formula::all(tests), Cube { sorts: cube.sorts.clone(), literals })
    }

    /// Removes the first large enumeration from the cube of a clause, and writes its condition. That includes the values
    /// of all `clauses` that differ only in this variable, since even `x != a` takes two cubes.
    pub(super) fn take_digits<'c>(
        &self,
        cube: &mut Cube,
        clauses: impl Iterator<Item = &'c Cube>,
        names: &[String],
    ) -> Option<Text> {
        let (atom, _) = cube.literals.iter().find(|(atom, _)| self.is_digit(atom))?;
        let (own, rest) = self.separated(cube, atom);
        let others = clauses.map(|clause| self.separated(clause, atom));
        let others = others.filter(|(condition, other)| *other == rest && !condition.is(true));
        let union = Formula::any(others.map(|(condition, _)| condition).chain([own]));
        *cube = rest;
        self.digit_test(&union, names)
    }

    /// Returns the operands of a conjunction (`is_all`) or a disjunction. Those about the digits of one variable become one.
    pub(super) fn with_joined_digits(&self, is_all: bool, parts: &[Formula]) -> Vec<Formula> {
        let mut groups: Vec<Vec<Formula>> = Vec::new();
        for part in parts {
            let digit = part.atoms().next().filter(|atom| self.is_about(part, atom));
            match groups.iter_mut().find(|group| digit.is_some_and(|digit| self.is_about(&group[0], digit))) {
                Some(group) => group.push(part.clone()),
                None => groups.push(vec![part.clone()]),
            }
        }
        let join = |group: Vec<Formula>| match &group[..] {
            [only] => only.clone(),
            _ => Formula::junction(is_all, group),
        };
        groups.into_iter().map(join).collect()
    }
}
