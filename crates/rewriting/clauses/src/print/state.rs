//! Prints a cube as a part of a state, with numbered elements.

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::Cube;

use super::Printer;
use super::numbers::is_natural;

impl Printer<'_> {
    /// Returns a name such as `Node#2` for each element. A natural number is an unknown, such as `term_2`.
    pub(crate) fn numbered(&self, cube: &Cube) -> Vec<String> {
        let mut names = Vec::new();
        for (position, sort) in cube.sorts.iter().enumerate() {
            let number = cube.sorts[..=position].iter().filter(|other| *other == sort).count();
            let ty = &self.theory.sorts[*sort].name;
            names.push(if is_natural(self.theory, *sort) {
                format!("{}_{number}", ty.to_lowercase())
            } else {
                format!("{ty}#{number}")
            });
        }
        names
    }

    /// Returns a line with the elements, and one for each run of literals that have the same first argument.
    pub(crate) fn state(&self, cube: &Cube) -> Vec<String> {
        let names = self.numbered(cube);
        let mut lines =
            Vec::from_iter((!names.is_empty()).then(|| format!("elements, in order: {}", names.join(", "))));
        for run in cube
            .literals
            .chunk_by(|(first, _), (second, _)| first.arguments.first() == second.arguments.first())
        {
            let texts = run.iter().filter_map(|literal| self.literal_of(cube, literal, &names, 0));
            lines.push(texts.map(|text| text.holds).join(", "));
        }
        lines
    }
}
