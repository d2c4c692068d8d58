//! Finds the optional values that are present in all states of a cube, and the known variants, so that their contents can be written plainly.

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::Cube;
use paramcheck_rewriting_logic::formula::{Atom, NONE, TRUE, Values};
use paramcheck_rewriting_logic::theory::Range;

use super::{Printer, Text, selected};

/// A cube as the conjunction of some tests for `none` or for a variant, and of its other literals.
pub(super) struct Presence {
    /// The tests. Each may rely on the earlier ones.
    pub(super) tests: Vec<String>,
    pub(super) rest: Cube,
}

impl Printer<'_> {
    /// Separates the tests that `cube` implies, and that its literals or the `places` need.
    pub(super) fn presence(&self, cube: &Cube, places: &[Atom]) -> Presence {
        let names = self.names(cube, &[], 0);
        let stored = |atom: &Atom| {
            self.translation.sources.contains_key(&atom.field).then(|| self.stored(atom, &names))
        };
        let atoms = cube.literals.iter().map(|(atom, _)| atom).chain(places);
        let needed = atoms.filter_map(stored).flat_map(|text| text.tests).collect_vec();

        let mut tests = Vec::new();
        let mut rest = Cube { sorts: cube.sorts.clone(), literals: Vec::new() };
        for (atom, values) in &cube.literals {
            if let Some(text) = stored(atom)
                && self.excludes_placeholder(atom, values)
            {
                tests.extend(text.tests);
                if needed.contains(&text.place) && values.bits() == TRUE {
                    tests.push(text.place);
                    continue;
                }
            }
            if let Some(test) = self.variant_test(atom, values, &names, &tests)
                && needed.contains(&test)
            {
                tests.push(test);
                continue;
            }
            rest.literals.push((atom.clone(), values.clone()));
        }
        Presence { tests: tests.into_iter().unique().collect(), rest }
    }

    /// Writes a literal about a tag, where the `known` tests hold.
    fn variant_test(
        &self,
        atom: &Atom,
        values: &Values,
        names: &[String],
        known: &[String],
    ) -> Option<String> {
        let source = self.translation.sources.get(&atom.field)?;
        let Range::Finite(all) = &self.theory.fields[atom.field].range else { return None };
        if !self.translation.protocol.is_tag(source.variable) {
            return None;
        }
        Some(self.stored(atom, names).is_among(&selected(all, values.bits()), known))
    }

    /// Whether `cube` says that a variant lacks one of its references. The declared types exclude that, so its clause says
    /// nothing about the model.
    pub(super) fn lacks_reference(&self, cube: &Cube) -> bool {
        let protocol = self.translation.protocol;
        let sources = &self.translation.sources;
        for (atom, values) in &cube.literals {
            if !self.tests_field_for_none(atom, values) || values.is_complement {
                continue;
            }

            let field = &sources[&atom.field];
            let is_tag = |other: &Atom| {
                sources.get(&other.field).is_some_and(|source| {
                    Some(source.variable) == protocol.enclosing_tag(field.variable)
                        && source.indices == field.indices
                })
            };
            for (tag, variants) in &cube.literals {
                if is_tag(tag)
                    && tag.arguments == atom.arguments
                    && let Range::Finite(all) = &self.theory.fields[tag.field].range
                    && selected(all, variants.bits())
                        .iter()
                        .all(|name| protocol.variant_has(name, field.variable))
                {
                    return true;
                }
            }
        }
        false
    }

    /// Whether a literal only says whether a reference in a variant is `none`.
    pub(super) fn tests_field_for_none(&self, atom: &Atom, values: &Values) -> bool {
        let Some(source) = self.translation.sources.get(&atom.field) else { return false };
        self.translation.protocol.enclosing_tag(source.variable).is_some()
            && matches!(self.theory.fields[atom.field].range, Range::Reference { is_optional: true, .. })
            && self.translation.protocol.variables[source.variable].ty.is_optional
            && values.mask == NONE
            && values.names.is_empty()
    }

    /// Writes the claim that such a reference is not `none`, as the test that the variant has this field.
    pub(super) fn has_field(&self, atom: &Atom, names: &[String]) -> Text {
        let mut tests = self.stored(atom, names).tests;
        tests.retain(|test| !self.present.contains(test));
        if tests.is_empty() {
            return Text::new("true".to_owned(), "false".to_owned());
        }
        let holds = tests.join(" & ");
        let fails = format!("!({holds})");
        Text::new(holds, fails)
    }

    /// Whether a reference is a required field of a record that is known to be present.
    pub(super) fn is_present_field(&self, atom: &Atom, names: &[String]) -> bool {
        self.translation.protocol.is_required_field(self.translation.sources[&atom.field].variable)
            && self.stored(atom, names).tests.iter().all(|test| self.present.contains(test))
    }

    /// Whether a literal about a variable is false of the value that it would store in an absent optional value.
    fn excludes_placeholder(&self, atom: &Atom, values: &Values) -> bool {
        let protocol = self.translation.protocol;
        let ty = &protocol.variables[self.translation.sources[&atom.field].variable].ty;
        if self.theory.fields[atom.field].range.sort().is_none() {
            // The placeholder is the least value.
            return values.bits() & 1 == 0;
        }
        !protocol.is_unbounded_number(ty) && !self.tests_filler(atom, values) && values.bits() & NONE == 0
    }
}
