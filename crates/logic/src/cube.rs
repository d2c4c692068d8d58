//! Cubes: the sets of states in which some distinct elements satisfy a conjunction of literals.

use itertools::Itertools;
use paramcheck_text::index::Idx;

use crate::formula::{Atom, FALSE, Formula, Name, Values};
use crate::theory::{FieldId, SortId, Theory};

/// The maximum number of elements of a cube.
pub const MAX_ELEMENTS: usize = 15;

/// The first name that the formulas of a theory do not use.
const FIRST_FREE_NAME: usize = 1 << 24;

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
    Name::new(FIRST_FREE_NAME + position)
}

/// Returns the position of the element with this name.
pub fn position(name: Name) -> usize {
    name.index() - FIRST_FREE_NAME
}

impl Cube {
    /// Returns the conjunction of the literals.
    pub fn body(&self) -> Formula {
        Formula::all(self.literals.iter().map(|(atom, values)| Formula::Test(atom.clone(), values.clone())))
    }

    /// Returns the formula that the state is in the cube, with `first` as its first elements. They must be distinct.
    /// The names that it binds differ from those of any cube's elements.
    pub fn formula(&self, first: &[Name]) -> Formula {
        let rest = (first.len()..self.sorts.len()).map(|position| element(MAX_ELEMENTS + position));
        let names = first.iter().copied().chain(rest).collect_vec();
        let body = self.body().renamed(&|name| names[position(name)]);
        (first.len()..names.len()).rfold(body, |body, own| {
            let others = (0..own).filter(|other| self.sorts[*other] == self.sorts[own]);
            let distinct = others.map(|other| Formula::same(names[other], names[own], false));
            Formula::exists(names[own], self.sorts[own], Formula::all(distinct.chain([body])))
        })
    }
}

impl Theory {
    /// Returns the formula that defines a witness variable for these distinct arguments, or `None` for other fields.
    pub fn definition(&self, atom: &Atom) -> Option<Formula> {
        let cubes = self.fields[atom.field].witness()?;
        Some(Formula::any(cubes.iter().map(|cube| cube.formula(&atom.arguments))))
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
