//! Resolves the names in a certificate, and checks that its cubes are well-formed.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::cube::{Cube, MAX_ELEMENTS, element};
use paramcheck_rewriting_logic::formula::{Atom, FALSE, NONE, Values};
use paramcheck_rewriting_logic::proof::{Cases, Proof, Split};
use paramcheck_rewriting_logic::theory::{Field, FieldId, MAX_ARITY, Meaning, Range, SortId, StepId, Theory};

use crate::check::rejection::Rejection;
use crate::data::clauses::{self as data, ClauseCertificate, NOT};

pub(super) type Read<T> = Result<T, Rejection>;

pub(super) fn reject<T>(problem: impl Into<String>) -> Result<T, Rejection> {
    Err(Rejection::Clauses(problem.into()))
}

fn find<'a>(names: impl IntoIterator<Item = &'a String>, name: &str, what: &str) -> Read<usize> {
    names
        .into_iter()
        .position(|known| known == name)
        .map_or_else(|| reject(format!("unknown {what} `{name}`")), Ok)
}

/// Returns the theory with the certificate's witness variables, and the proof without its splits.
///
/// # Errors
/// They are not well-formed.
pub fn invariant(original: &Theory, certificate: &ClauseCertificate) -> Result<(Theory, Proof), Rejection> {
    let mut theory = original.clone();
    for data::Witness { name, anchors, cubes } in &certificate.witnesses {
        let anchors = sorts(original, anchors)?;
        let cubes = cubes.iter().map(|written| cube(original, written)).collect::<Read<Vec<_>>>()?;
        let is_new = theory.fields.iter().all(|field| field.name != *name);
        if !is_new || anchors.len() > MAX_ARITY || cubes.iter().any(|cube| !cube.sorts.starts_with(&anchors))
        {
            return reject(format!("the witness variable `{name}` is not well-formed"));
        }
        let arguments = anchors.into_iter().map(Some).collect();
        let meaning = Meaning::Witness(cubes);
        theory.fields.push(Field { name: name.clone(), arguments, range: Range::boolean(), meaning });
    }
    let clauses: Vec<Cube> = certificate.clauses.iter().map(|clause| cube(&theory, clause)).try_collect()?;
    let mut literals = clauses.iter().flat_map(|cube| &cube.literals);
    if literals.any(|(atom, values)| theory.fields[atom.field].witness().is_some() && values.bits() != FALSE)
    {
        return reject("a clause can only say that a witness variable is false");
    }
    let starts = certificate.start.iter().map(|start| cube(&theory, &start.cube)).try_collect()?;
    Ok((theory, Proof { clauses, starts, ..Proof::default() }))
}

pub(super) fn sort(theory: &Theory, name: &str) -> Read<SortId> {
    find(theory.sorts.iter().map(|sort| &sort.name), name, "type").map(SortId::new)
}

pub(super) fn sorts(theory: &Theory, names: &[String]) -> Read<Vec<SortId>> {
    names.iter().map(|name| sort(theory, name)).collect()
}

/// Whether the element at `position` exists, and is of this sort or else a component.
fn fits(theory: &Theory, sorts: &[SortId], position: usize, wanted: Option<SortId>) -> bool {
    sorts
        .get(position)
        .is_some_and(|sort| wanted.map_or(theory.is_component(*sort), |wanted| wanted == *sort))
}

/// The fields that a part of a certificate may name: the variables, the relations, and some derived ones.
pub(super) struct Vocabulary<'a> {
    pub(super) theory: &'a Theory,
    pub(super) derived: Vec<(&'a str, FieldId)>,
}

impl<'a> Vocabulary<'a> {
    /// Returns the vocabulary of cubes, which has the witness variables but no threshold variable.
    fn of_cubes(theory: &'a Theory) -> Self {
        let witnesses = theory.fields.enumerate().filter(|(_, field)| field.witness().is_some());
        Vocabulary { theory, derived: witnesses.map(|(id, field)| (field.name.as_str(), id)).collect() }
    }

    pub(super) fn field(&self, name: &str) -> Read<FieldId> {
        let basic = self.theory.fields.enumerate().filter(|(_, field)| !field.is_derived());
        let mut fields =
            basic.map(|(id, field)| (field.name.as_str(), id)).chain(self.derived.iter().copied());
        fields
            .find(|(other, _)| *other == name)
            .map_or_else(|| reject(format!("unknown field `{name}`")), |(_, id)| Ok(id))
    }

    pub(super) fn atom(&self, sorts: &[SortId], text: &str) -> Read<Atom> {
        let theory = self.theory;
        let malformed = || reject(format!("`{text}` is not a field with fitting arguments"));
        let Some((name, arguments)) = text.strip_suffix(')').and_then(|text| text.rsplit_once('(')) else {
            return malformed();
        };
        let id = self.field(name)?;
        let Ok(positions) =
            arguments.split_terminator(", ").map(str::parse).collect::<Result<Vec<usize>, _>>()
        else {
            return malformed();
        };
        let field = &theory.fields[id];
        let is_fitting = positions.len() == field.arguments.len()
            && positions
                .iter()
                .zip(&field.arguments)
                .all(|(position, sort)| fits(theory, sorts, *position, *sort));
        if is_fitting { Ok(Atom::new(id, positions.into_iter().map(element))) } else { malformed() }
    }

    pub(super) fn literal(&self, sorts: &[SortId], words: &[String]) -> Read<(Atom, Values)> {
        let theory = self.theory;
        let Some((first, words)) = words.split_first() else { return reject("a literal is empty") };
        let atom = self.atom(sorts, first)?;
        let mut values = Values { mask: 0, names: Default::default(), is_complement: false };
        for (position, word) in words.iter().enumerate() {
            match &theory.fields[atom.field].range {
                Range::Finite(names) => values.mask |= 1 << find(names, word, "value")?,
                Range::Reference { .. } if word == NOT && position == 0 => values.is_complement = true,
                Range::Reference { .. } if word == "none" => values.mask = NONE,
                Range::Reference { sort, .. } => {
                    match word.strip_prefix('#').and_then(|number| number.parse().ok()) {
                        Some(target) if fits(theory, sorts, target, Some(*sort)) => {
                            values.names.push(element(target))
                        }
                        _ => return reject(format!("`{word}` is not a value of `{first}`")),
                    }
                }
            }
        }
        Ok((atom, values))
    }
}

/// Checks that an atom of a cube or a split does not repeat an argument of an irreflexive field.
fn check_distinct(theory: &Theory, atom: &Atom) -> Read<()> {
    let field = &theory.fields[atom.field];
    if field.is_irreflexive() && !atom.arguments.iter().all_unique() {
        return reject(format!("`{}` does not have fitting arguments", field.name));
    }
    Ok(())
}

fn cube(theory: &Theory, cube: &data::Cube) -> Read<Cube> {
    if cube.elements.len() > MAX_ELEMENTS {
        return reject(format!("a cube has more than {MAX_ELEMENTS} elements"));
    }
    let sorts = sorts(theory, &cube.elements)?;
    let vocabulary = Vocabulary::of_cubes(theory);
    let literals: Vec<_> =
        cube.literals.iter().map(|words| vocabulary.literal(&sorts, words)).try_collect()?;
    literals.iter().try_for_each(|(atom, _)| check_distinct(theory, atom))?;
    Ok(Cube { sorts, literals })
}

pub(super) fn split(theory: &Theory, split: &data::Split) -> Read<Split> {
    let cube = cube(theory, &split.cube)?;
    let by = match &split.by {
        data::Cases::Disabled { step, arguments } => {
            let parameters =
                theory.steps.as_slice().get(*step).map(|step| step.parameters.iter().map(|(_, sort)| *sort));
            let wanted =
                parameters.map(|all| all.filter(|sort| theory.is_component(*sort)).map(Some).collect_vec());
            if wanted != Some(arguments.iter().map(|position| cube.sorts.get(*position).copied()).collect()) {
                return reject(format!("step {step} does not exist, or has other parameters"));
            }
            Cases::Disabled(StepId::new(*step), arguments.iter().copied().map(element).collect())
        }
        data::Cases::Values(text) => {
            let atom = Vocabulary::of_cubes(theory).atom(&cube.sorts, text)?;
            check_distinct(theory, &atom)?;
            let field = &theory.fields[atom.field];
            if field.witness().is_none() && field.range.sort().is_none() {
                return reject(format!("`{text}` is neither a witness variable nor a reference"));
            }
            Cases::Values(atom)
        }
    };
    Ok(Split { cube, by })
}
