//! Cubes: the sets of states in which some distinct elements satisfy a conjunction of literals.
//!
//! These are the cubes of Cubicle (Conchon, Goel, Krstić, Mebsout and Zaïdi, CAV 2012).

use itertools::Itertools;

use crate::formula::{Atom, FALSE, Formula, NONE, Name, Values};
use crate::theory::{FieldId, SortId, Theory};

/// The maximum number of elements of a cube.
pub const MAX_ELEMENTS: usize = 15;

/// A cube. A state is in it if some distinct elements of these sorts satisfy all literals. Element `i` has the name
/// [`element`]`(i)`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Cube {
    /// The sort of each element.
    pub sorts: Vec<SortId>,
    /// The literals. Each says that the value of an atom is in a set.
    pub literals: Vec<(Atom, Values)>,
}

/// Returns the name of a cube's element.
pub fn element(position: usize) -> Name {
    Name::numbered(Name::Element, position)
}

/// Returns the position of the element with this name.
pub fn position(name: Name) -> usize {
    let Name::Element(position) = name else { unreachable!("{name:?} is free, but is not an element") };
    position as usize
}

impl Cube {
    /// Returns the conjunction of the literals.
    pub fn body(&self) -> Formula {
        Formula::all(self.literals.iter().map(|(atom, values)| Formula::Test(atom.clone(), values.clone())))
    }

    /// Returns a variable whose value must be the element at position `target`, and whose arguments come before that.
    fn holder(&self, target: usize) -> Option<&Atom> {
        let holds = |(atom, values): &&(Atom, Values)| {
            !values.is_complement
                && values.mask == 0
                && values.names[..] == [element(target)]
                && atom.arguments.iter().all(|name| position(*name) < target)
        };
        self.literals.iter().find(holds).map(|(atom, _)| atom)
    }

    /// Returns the formula that the state is in the cube or, if not `truth`, that it is not. `first` are the first
    /// elements, which must be distinct. The names that it binds differ from those of any cube's elements.
    fn formula(&self, theory: &Theory, first: &[Name], truth: bool) -> Formula {
        assert!(!first.iter().any(|name| matches!(name, Name::Witness(_))), "definitions are never nested");
        let rest = (first.len()..self.sorts.len()).map(|position| Name::numbered(Name::Witness, position));
        let names = first.iter().copied().chain(rest).collect_vec();
        let rename = |name| names[position(name)];
        (first.len()..names.len()).rfold(self.body().renamed(&rename).negated_if(!truth), |body, at| {
            let name = names[at];
            let sort = self.sorts[at];
            let others = (0..at).filter(|other| self.sorts[*other] == sort);
            let body = Formula::junction(
                truth,
                others.map(|other| Formula::same(names[other], name, !truth)).chain([body]),
            );
            let holder = if theory.is_component(sort) { None } else { self.holder(at) };
            match holder.map(|atom| atom.renamed(&rename)) {
                _ if truth => Formula::exists(name, sort, body),
                // Only one value can be the element. A universal quantifier would apply to it only if it had a name.
                Some(atom) => Formula::any([
                    atom.within(NONE),
                    Formula::exists(name, sort, Formula::all([atom.points_to(name), body])),
                ]),
                None => Formula::forall(name, sort, body),
            }
        })
    }
}

impl Theory {
    /// Returns the formula that defines a witness variable for these distinct arguments, or `None` for other fields.
    pub fn definition(&self, atom: &Atom) -> Option<Formula> {
        let cubes = self.fields[atom.field].witness()?;
        Some(Formula::any(cubes.iter().map(|cube| cube.formula(self, &atom.arguments, true))))
    }

    /// Returns a formula without targets that is equivalent to the negation of [`Theory::definition`].
    pub fn denial(&self, atom: &Atom) -> Option<Formula> {
        let cubes = self.fields[atom.field].witness()?;
        Some(Formula::all(cubes.iter().map(|cube| cube.formula(self, &atom.arguments, false))))
    }

    /// Returns the cubes that are empty by the definition of a witness variable: it is false, yet there is a witness.
    pub fn axioms(&self, witness: FieldId) -> impl Iterator<Item = Cube> {
        let field = &self.fields[witness];
        let atom = Atom::new(witness, (0..field.arguments.len()).map(element));
        field.witness().into_iter().flatten().cloned().map(move |mut cube| {
            cube.literals.push((
                atom.clone(),
                Values { mask: FALSE, names: Default::default(), is_complement: false },
            ));
            cube
        })
    }
}
