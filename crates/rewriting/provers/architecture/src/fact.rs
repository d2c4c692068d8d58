//! The form of a fact about the architecture.
//!
//! "A path has a first edge" is a fact with two components 0 and 1, the literals `child+(0, 1)` and `!child(0, 1)`, and one
//! witness w with the atoms `child(0, w)` and `child+(w, 1)`. "A node has one parent" has three components, the literals
//! `child(1, 0)` and `child(2, 0)`, and no witness. So it says that there are no such components.

use paramcheck_rewriting_protocol::model::{Protocol, Relation};
use paramcheck_rewriting_rules::component::TypeId;

/// The position that stands for the component of a [`Witness`]. It is beyond those of any fact.
pub const WITNESS: usize = usize::MAX;

/// A condition on one or two components, which are given by their positions in a [`Fact`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Atom {
    /// The two are in a binary relation.
    Related(Relation, usize, usize),
    /// The component is created by an atom that has the initial values at this position of the protocol's overrides.
    Marked {
        /// The position among the overrides.
        mark: usize,
        /// The component.
        component: usize,
    },
}

/// An atom or its negation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Literal {
    /// The atom.
    pub atom: Atom,
    /// Whether it holds.
    pub holds: bool,
}

/// The claim that some component of a type satisfies some atoms, in which it has the position [`WITNESS`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Witness {
    /// The type.
    pub ty: TypeId,
    /// The atoms.
    pub atoms: Vec<Atom>,
}

/// If some distinct components of these types satisfy all literals, then one of the witnesses exists.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fact {
    /// The type of each component.
    pub types: Vec<TypeId>,
    /// The premises.
    pub literals: Vec<Literal>,
    /// The alternatives. A universal fact has none.
    pub witnesses: Vec<Witness>,
}

impl Atom {
    /// Returns the literal that it holds, or that it does not.
    pub(crate) fn is(self, holds: bool) -> Literal {
        Literal { atom: self, holds }
    }

    /// Returns the positions of its components.
    pub fn components(self) -> Vec<usize> {
        match self {
            Atom::Related(_, from, to) => vec![from, to],
            Atom::Marked { component, .. } => vec![component],
        }
    }

    /// Returns the same condition on other positions.
    pub(crate) fn renamed(self, rename: impl Fn(usize) -> usize) -> Atom {
        match self {
            Atom::Related(relation, from, to) => Atom::Related(relation, rename(from), rename(to)),
            Atom::Marked { mark, component } => Atom::Marked { mark, component: rename(component) },
        }
    }
}

impl Witness {
    /// Returns the other components that its atoms mention. The witness differs from each of them.
    pub(crate) fn anchors(&self) -> Vec<usize> {
        let mut anchors: Vec<usize> = self.atoms.iter().flat_map(|atom| atom.components()).collect();
        anchors.retain(|position| *position != WITNESS);
        anchors.sort_unstable();
        anchors.dedup();
        anchors
    }
}

impl Fact {
    /// Lists the atoms of the literals and of the witnesses.
    pub fn atoms(&self) -> impl Iterator<Item = Atom> {
        let witnessed = self.witnesses.iter().flat_map(|witness| &witness.atoms);
        self.literals.iter().map(|literal| literal.atom).chain(witnessed.copied())
    }
}

/// Returns the user's component types. Facts are only about these.
pub fn component_types(protocol: &Protocol) -> Vec<TypeId> {
    let system = &protocol.architecture;
    system.types.indices().filter(|ty| !system.is_bounded(*ty)).collect()
}
