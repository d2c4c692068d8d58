//! Restates clauses about the encoding of numbers and sequences as clauses about the model.
//!
//! A clause holds for arbitrarily large bounds, so every number in it can be assumed to have a successor.
//! A clause about cells gets the premise that they are in use, so that none holds the filler `none`. A test for that
//! filler becomes a comparison with the length.

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::{Cube, element, position};
use paramcheck_rewriting_logic::formula::{Atom, FALSE, Formula, Name, TRUE, Values};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, Range, SortId, Theory};
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_rules::error::structure::Relation;

use super::numbers::{Arithmetic, is_natural};
use super::{Printer, Text};
use crate::cube::is_value_sort;
use crate::defined::definition;

/// The ways in which some literals involve the infinite types.
#[derive(Default)]
pub(super) struct Survey {
    /// The cells that they read, in terms of the elements of their cube.
    pub(super) cells: Vec<Atom>,
    /// Whether the language may reject their text, as for an inner quantifier over an infinite type.
    pub(super) may_be_rejected: bool,
    has_successor: bool,
    has_encoding: bool,
}

impl Survey {
    /// Whether the literals have no meaning in the model. An inner quantifier also ranges over the last number.
    pub(super) fn depends_on_bounds(&self) -> bool {
        self.has_encoding || self.may_be_rejected && self.has_successor
    }
}

/// A name in the definition of a derived field.
#[derive(Clone, Copy)]
struct Named {
    name: Name,
    sort: SortId,
    /// The element of the cube that it denotes, unless it is bound inside.
    outer: Option<Name>,
}

/// Whether the values of a decoded literal have consisted of the filler alone.
fn is_filler(values: &Values) -> bool {
    values.mask == 0 && values.names.is_empty() && !values.is_complement
}

impl Printer<'_> {
    /// Returns the theory in which successors, numerals and used cells cannot be `none`.
    pub(super) fn decoded_theory(&self) -> Theory {
        let mut theory = self.theory.clone();
        for field in self.theory.fields.indices().filter(|field| self.has_filler(*field)) {
            if let Range::Reference { is_optional, .. } = &mut theory.fields[field].range {
                *is_optional = false;
            }
        }
        theory
    }

    /// Whether a field is `none` only beyond the bound, or beyond the end of a sequence.
    fn has_filler(&self, field: FieldId) -> bool {
        if self.length_of(field).is_none() {
            return matches!(self.arithmetic(field), Some(Arithmetic::Successor | Arithmetic::Constant(1..)));
        }

        // A field of a variant is also `none` in a used cell that has another variant.
        let protocol = self.translation.protocol;
        let cell = self.translation.sources[&field].variable;
        protocol.enclosing_value(cell).is_none()
            && protocol.type_lemmas.iter().any(|lemma| lemma.mentions(|read| read == cell))
    }

    /// Whether a literal only says whether a cell is used, or whether a number has a successor.
    pub(super) fn tests_filler(&self, atom: &Atom, values: &Values) -> bool {
        values.names.is_empty() && self.has_filler(atom.field)
    }

    /// Returns the length of the sequence, if `field` has its cells.
    fn length_of(&self, field: FieldId) -> Option<VariableId> {
        self.translation.protocol.length_of(self.translation.sources.get(&field)?.variable)
    }

    pub(super) fn is_value_sort(&self, sort: SortId) -> bool {
        is_value_sort(self.theory, sort)
    }

    /// Whether an atom says that a component is above an element of a value sort. All values are below the root of
    /// the rewriting tree, in branches of their own, so this means that the root creates the component.
    pub(super) fn tests_root(&self, sorts: &[SortId], atom: &Atom) -> bool {
        let are_values = atom.arguments.iter().map(|name| self.is_value_sort(sorts[position(*name)]));
        matches!(self.theory.fields[atom.field].meaning, Meaning::Tree(Relation::Above))
            && are_values.eq([false, true])
    }

    /// Restates a cube for the [decoded theory](Printer::decoded_theory). Returns `None` if it is evidently empty then.
    pub(super) fn decoded(&self, cube: &Cube) -> Option<Cube> {
        let literals = cube.literals.iter().map(|literal| self.without_filler(literal)).collect_vec();
        let is_empty = literals.iter().any(|(atom, values)| match self.length_and_position(cube, atom) {
            Some([length, at]) if is_filler(values) => self.precedes(cube, at, length),
            Some([length, at]) => length == at || self.precedes(cube, length, at),
            None => is_filler(values) && self.arithmetic(atom.field).is_some(),
        });
        (!is_empty).then(|| Cube { sorts: cube.sorts.clone(), literals })
    }

    /// Removes the filler from the values that a literal lists.
    pub(super) fn without_filler(&self, (atom, values): &(Atom, Values)) -> (Atom, Values) {
        let mask = if self.has_filler(atom.field) { 0 } else { values.mask };
        (atom.clone(), Values { mask, ..values.clone() })
    }

    /// Whether a literal of `cube` says that one number is less than another.
    fn precedes(&self, cube: &Cube, low: Name, high: Name) -> bool {
        cube.literals.iter().any(|(atom, values)| match atom.arguments[..] {
            [x, y] if atom.field == self.theory.left => {
                [(low, high, TRUE), (high, low, FALSE)].contains(&(x, y, values.bits()))
            }
            [x] if self.arithmetic(atom.field) == Some(Arithmetic::Successor) => {
                x == low && !values.is_complement && values.names[..] == [high]
            }
            _ => false,
        })
    }

    /// Writes the claim that a cell is used, if `cell` is one.
    pub(super) fn is_used(&self, cell: &Atom, names: &[String]) -> Option<Text> {
        let (length, at) = self.length_atom(cell)?;
        Some(Text::compare(&names[position(at)], ["<", ">="], &self.place(&length, names)))
    }

    /// Returns the length of the sequence of a cell and its position, if `cell` is one and `cube` has that length.
    pub(super) fn length_and_position(&self, cube: &Cube, cell: &Atom) -> Option<[Name; 2]> {
        let (length, at) = self.length_atom(cell)?;
        let (_, values) =
            cube.literals.iter().find(|(atom, values)| *atom == length && !values.is_complement)?;
        Some([*values.names.iter().exactly_one().ok()?, at])
    }

    /// Returns the atom for the length of the sequence, and the position, if `cell` is a cell.
    fn length_atom(&self, cell: &Atom) -> Option<(Atom, Name)> {
        let length = self.length_of(cell.field)?;
        let sources = &self.translation.sources;
        let indices = &sources[&cell.field].indices;
        let (&field, _) = sources
            .iter()
            .find(|(_, source)| source.variable == length && indices.starts_with(&source.indices))?;
        let (&at, outer) = cell.arguments.split_last()?;
        Some((Atom::new(field, outer.iter().copied()), at))
    }

    /// Returns the length of a sequence, if `formula` says that some cell of it has a certain element, or that none has.
    /// The unused cells make no difference then.
    pub(super) fn searched_length(&self, formula: &Formula) -> Option<Atom> {
        let (Formula::Exists(bound, _, body) | Formula::Forall(bound, _, body)) = formula else {
            return None;
        };
        let Formula::Test(cell, values) = &**body else { return None };
        let (length, at) = self.length_atom(cell)?;
        let is_search = values.mask == 0 && values.is_complement == matches!(formula, Formula::Forall(..));
        let is_position = at == *bound && !length.arguments.contains(bound);
        (is_search && is_position && self.has_filler(cell.field)).then_some(length)
    }

    /// Returns the premises that the cells in `cube` and among `places` are used.
    pub(super) fn cells_are_used(&self, cube: &Cube, places: &[Atom], names: &[String]) -> Vec<Text> {
        let cells = self.survey(&cube.sorts, &cube.literals).cells;
        let premises = cells.iter().chain(places).filter_map(|cell| self.is_used(cell, names));
        premises.unique_by(|text| text.holds.clone()).collect()
    }

    /// Surveys some literals about elements of these sorts.
    pub(super) fn survey(&self, sorts: &[SortId], literals: &[(Atom, Values)]) -> Survey {
        let mut survey = Survey::default();
        if self.translation.protocol.has_value_sorts() {
            let scope =
                (0..).map(element).zip(sorts).map(|(name, &sort)| Named { name, sort, outer: Some(name) });
            let scope = scope.collect_vec();
            for (atom, values) in literals {
                if !self.tests_filler(atom, values) && !self.tests_root(sorts, atom) {
                    self.survey_atom(atom, &scope, &mut survey);
                }
            }
        }
        survey
    }

    fn survey_atom(&self, atom: &Atom, scope: &[Named], survey: &mut Survey) {
        let mut arguments = Vec::new();
        for (at, name) in atom.arguments.iter().enumerate() {
            let Some(named) = scope.iter().rfind(|bound| bound.name == *name) else {
                unreachable!("every name is bound")
            };
            arguments.push(Named { name: element(at), ..*named });
        }

        let field = &self.theory.fields[atom.field];
        match &field.meaning {
            _ if let Some(definition) = definition(self.theory, atom.field) => {
                self.survey_formula(&definition, &arguments, survey);
            }
            Meaning::Witness(cubes) => {
                for cube in cubes.iter() {
                    let mut inner = arguments.clone();
                    for &sort in &cube.sorts[arguments.len()..] {
                        survey.may_be_rejected |= self.is_value_sort(sort);
                        inner.push(Named { name: element(inner.len()), sort, outer: None });
                    }
                    cube.literals.iter().for_each(|(atom, _)| self.survey_atom(atom, &inner, survey));
                }
            }
            Meaning::Threshold(threshold) => {
                let mut sizes =
                    threshold.coefficients.iter().rev().take(self.theory.architecture.bounded.len());
                survey.has_encoding |= sizes.any(|factor| *factor != 0);
                arguments.push(Named { name: element(arguments.len()), sort: threshold.sort, outer: None });
                for count in &threshold.counts {
                    survey.has_encoding |= self.is_value_sort(threshold.sort);
                    self.survey_formula(&count.condition, &arguments, survey);
                }
            }
            _ if self.length_of(atom.field).is_some() => {
                match arguments.iter().map(|argument| argument.outer).collect::<Option<Vec<_>>>() {
                    Some(elements) => survey.cells.push(Atom::new(atom.field, elements)),
                    None => survey.has_encoding = true,
                }
            }
            Meaning::Variable { .. } => {
                survey.has_successor |= self.arithmetic(atom.field) == Some(Arithmetic::Successor)
            }

            // Of the relations of the architecture, values only have the order among the numbers of one type.
            _ => {
                let sorts = arguments.iter().map(|argument| argument.sort).dedup().collect_vec();
                let orders_numbers =
                    field.is_order() && matches!(sorts[..], [sort] if is_natural(self.theory, sort));
                survey.has_encoding |= !orders_numbers && sorts.iter().any(|sort| self.is_value_sort(*sort));
            }
        }
    }

    fn survey_formula(&self, formula: &Formula, scope: &[Named], survey: &mut Survey) {
        let binding = |name, sort| [scope, &[Named { name, sort, outer: None }]].concat();
        match formula {
            Formula::And(parts) | Formula::Or(parts) => {
                parts.iter().for_each(|part| self.survey_formula(part, scope, survey));
            }
            Formula::Same(..) => {}
            _ if self.searched_length(formula).is_some() => {}
            Formula::Test(atom, _) => {
                // A formula prints every order as `<`, which components lack.
                let first = scope.iter().rfind(|bound| Some(&bound.name) == atom.arguments.first());
                survey.may_be_rejected |= atom.field == self.theory.left
                    && first.is_some_and(|bound| !self.is_value_sort(bound.sort));
                self.survey_atom(atom, scope, survey);
            }
            Formula::Target(name, atom, body) => {
                let Some(sort) = self.theory.fields[atom.field].range.sort() else {
                    unreachable!("it is a reference")
                };
                survey.has_encoding |= self.arithmetic(atom.field) == Some(Arithmetic::Predecessor);
                self.survey_atom(atom, scope, survey);
                self.survey_formula(body, &binding(*name, sort), survey);
            }
            Formula::Exists(name, sort, body) | Formula::Forall(name, sort, body) => {
                survey.may_be_rejected |= self.is_value_sort(*sort);
                self.survey_formula(body, &binding(*name, *sort), survey);
            }
        }
    }
}
