//! Prints a cube as a part of a state, with numbered elements. The elements of each sort are in ascending order.

use std::slice;

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::{Cube, element, position};
use paramcheck_rewriting_logic::formula::{Atom, Values};

use super::Printer;
use super::numbers::{Arithmetic, is_natural};

/// The names of unknown natural numbers.
const UNKNOWNS: [&str; 5] = ["i", "j", "k", "m", "n"];

/// A natural number, as an offset from an unknown or from 0.
#[derive(Clone)]
struct Number {
    unknown: Option<String>,
    offset: usize,
}

impl Number {
    fn text(&self) -> String {
        match (&self.unknown, self.offset) {
            (None, offset) => offset.to_string(),
            (Some(unknown), 0) => unknown.clone(),
            (Some(unknown), offset) => format!("{unknown} + {offset}"),
        }
    }
}

impl Printer<'_> {
    /// Returns a name for each element, such as `Node#2`, `3` or `i + 1`.
    pub(crate) fn numbered(&self, cube: &Cube) -> Vec<String> {
        let mut names = Vec::new();
        for (position, (sort, number)) in cube.sorts.iter().zip_eq(self.numbers(cube)).enumerate() {
            let count = cube.sorts[..=position].iter().filter(|other| *other == sort).count();
            names.push(match number {
                Some(number) => number.text(),
                None => format!("{}#{count}", self.theory.sorts[*sort].name),
            });
        }
        names
    }

    /// Returns the value of each element that is a natural number.
    fn numbers(&self, cube: &Cube) -> Vec<Option<Number>> {
        let unknowns =
            (0..).map(|at| UNKNOWNS[at % UNKNOWNS.len()].to_owned() + &"'".repeat(at / UNKNOWNS.len()));
        let mut unknowns = unknowns.filter(|name| !self.translation.protocol.declares(name));
        let states = |role, argument: Option<usize>, result| {
            cube.literals.iter().any(|(atom, values)| {
                self.arithmetic(atom.field) == Some(role)
                    && atom.arguments.iter().copied().eq(argument.map(element))
                    && !values.is_complement
                    && values.names[..] == [element(result)]
            })
        };

        let mut numbers: Vec<Option<Number>> = Vec::new();
        for (at, sort) in cube.sorts.iter().enumerate() {
            let previous = (0..at).find(|&other| {
                states(Arithmetic::Successor, Some(other), at)
                    || states(Arithmetic::Predecessor, Some(at), other)
            });
            let constant = cube.literals.iter().find_map(|(atom, _)| match self.arithmetic(atom.field)? {
                role @ Arithmetic::Constant(value) if states(role, None, at) => Some(value as usize),
                _ => None,
            });
            numbers.push(match previous.and_then(|previous| numbers[previous].clone()) {
                _ if !is_natural(self.theory, *sort) => None,
                _ if let Some(offset) = constant => Some(Number { unknown: None, offset }),
                Some(previous) => Some(Number { offset: previous.offset + 1, ..previous }),
                None => Some(Number { unknown: unknowns.next(), offset: 0 }),
            });
        }
        numbers
    }

    /// Returns lines with the elements, and one for each run of literals that have the same first argument.
    pub(crate) fn state(&self, cube: &Cube) -> Vec<String> {
        let names = self.numbered(cube);
        let numbers = self.numbers(cube);
        let others = numbers.iter().positions(Option::is_none).map(|at| &names[at]).join(", ");
        let mut lines = Vec::from_iter((!others.is_empty()).then(|| format!("elements, in order: {others}")));
        for &sort in cube.sorts.iter().unique() {
            let of_sort =
                cube.sorts.iter().positions(|other| *other == sort).flat_map(|at| &numbers[at]).collect_vec();
            if of_sort.iter().any(|number| number.unknown.is_some()) {
                let order = of_sort.iter().map(|number| number.text()).join(" < ");
                lines.push(format!("values of {}: {order}", self.theory.sorts[sort].name));
            }
        }

        let shown = cube.literals.iter().filter(|literal| self.is_shown(cube, literal));
        let shown = shown.map(|literal| self.without_filler(literal)).collect_vec();
        let printer = Printer { theory: &self.decoded_theory(), ..*self };
        for run in
            shown.chunk_by(|(first, _), (second, _)| first.arguments.first() == second.arguments.first())
        {
            let texts = run.iter().filter_map(|literal| printer.literal_of(cube, literal, &names, 0));
            lines.push(texts.map(|text| text.holds).join(", "));
        }
        lines
    }

    /// Whether a literal is about the model, and does not just restate the names of numbers.
    fn is_shown(&self, cube: &Cube, literal @ (atom, values): &(Atom, Values)) -> bool {
        self.arithmetic(atom.field).is_none()
            && !self.tests_filler(atom, values)
            && self.length_and_position(cube, atom).is_none_or(|[length, at]| position(at) < position(length))
            && !self.survey(&cube.sorts, slice::from_ref(literal)).depends_on_bounds()
    }
}
