//! The atoms of an LTL property in one instance.
//!
//! Everything here works on plain markings, so that it can check the counterexamples of a search. A run that has
//! ended keeps its last step.

use std::convert::Infallible;

use indexmap::IndexSet;
use paramcheck_rewriting_instance::marking::{ErrorCheck, Marking};
use paramcheck_rewriting_instance::net::{ComponentId, Move, Net, NetTransition};
use paramcheck_rewriting_model::component::{StateId, TransitionId};
use paramcheck_rewriting_model::property::{Atom, Component, Owner, Port, Property};
use paramcheck_rewriting_model::system::System;
use paramcheck_temporal::formula::{Atom as Bit, Formula};
use paramcheck_temporal::letter::set;
use paramcheck_temporal::system::Kind;
use paramcheck_text::index::IndexVec;

/// The instance has no component with this number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoComponent {
    /// The component.
    pub component: Component,
    /// The number of components of that type in the instance.
    pub count: usize,
}

/// An LTL property, prepared for one instance.
#[derive(Debug)]
pub struct Atoms<'a> {
    net: &'a Net,
    kinds: Vec<Kind>,
    atoms: Vec<Prepared>,
    formula: Formula<Bit>,
}

/// An atom, prepared for the net.
#[derive(Debug)]
enum Prepared {
    Error(Box<ErrorCheck>),
    State(ComponentId, StateId),
    /// One of these transitions is enabled.
    Can(TransitionSet),
    /// The last transition, or the one that fires now, is one of these.
    Fires(TransitionSet),
    FiresAny,
}

/// The transitions that contain one of a set of moves. The set is a table by component and local transition.
#[derive(Debug)]
struct TransitionSet(IndexVec<ComponentId, IndexVec<TransitionId, bool>>);

impl TransitionSet {
    fn has_move(&self, one: &Move) -> bool {
        self.0[one.component][one.transition]
    }
}

impl<'a> Atoms<'a> {
    /// The atoms of `property` in `net`, an instance of `system`.
    ///
    /// # Errors
    /// The first component that the property names and the instance does not have.
    pub fn new(system: &System, net: &'a Net, property: &Property) -> Result<Self, NoComponent> {
        let known: IndexSet<&Atom> = property.formula.atoms().into_iter().collect();
        let resolver = Resolver { system, net };
        let atoms = known.iter().map(|atom| resolver.prepare(atom)).collect::<Result<Vec<_>, _>>()?;
        let kind = |atom: &&Atom| match atom {
            Atom::Error(_) | Atom::State(..) | Atom::Can(_) => Kind::State,
            Atom::Did(_) => Kind::Last,
            Atom::Fires(_) | Atom::FiresAny => Kind::Step,
        };
        let bit = |atom: &Atom| {
            Bit(known.get_index_of(&atom).unwrap_or_else(|| unreachable!("all atoms are known")) as u32)
        };
        let Ok(formula) = property
            .formula
            .try_map(&mut |atom| Ok::<_, Infallible>(Formula::Atom(bit(atom))), &mut |atom| Ok(bit(atom)));
        Ok(Atoms { net, kinds: known.iter().map(kind).collect(), atoms, formula })
    }

    pub(super) fn net(&self) -> &'a Net {
        self.net
    }

    /// The kind of each atom.
    pub fn kinds(&self) -> &[Kind] {
        &self.kinds
    }

    /// The property's formula, over the bits of letters.
    pub fn formula(&self) -> &Formula<Bit> {
        &self.formula
    }

    /// Sets the atoms that hold in `marking`. Returns `None` if one is too expensive to evaluate.
    pub fn of_marking(&self, marking: &Marking, letter: &mut [u64]) -> Option<()> {
        for (bit, atom) in (0..).map(Bit).zip(&self.atoms) {
            let is_true = match atom {
                Prepared::Error(check) => check.holds(self.net, marking)?,
                Prepared::State(component, state) => marking[*component] == *state,
                Prepared::Can(wanted) => {
                    self.net.enables_move(marking, |local_move| wanted.has_move(local_move))
                }
                Prepared::Fires(_) | Prepared::FiresAny => false,
            };
            if is_true {
                set(letter, bit);
            }
        }
        Some(())
    }

    /// Sets the atoms that `step` makes true, as the next step or as the last one.
    pub fn of_step(&self, step: &NetTransition, letter: &mut [u64]) {
        for (bit, atom) in (0..).map(Bit).zip(&self.atoms) {
            let is_true = match atom {
                Prepared::Fires(wanted) => step.moves.iter().any(|local_move| wanted.has_move(local_move)),
                Prepared::FiresAny => true,
                Prepared::Error(_) | Prepared::State(..) | Prepared::Can(_) => false,
            };
            if is_true {
                set(letter, bit);
            }
        }
    }
}

struct Resolver<'a> {
    system: &'a System,
    net: &'a Net,
}

impl Resolver<'_> {
    fn prepare(&self, atom: &Atom) -> Result<Prepared, NoComponent> {
        Ok(match atom {
            Atom::Error(formula) => {
                Prepared::Error(Box::new(ErrorCheck::new(self.system, self.net, formula)))
            }
            Atom::State(component, state) => Prepared::State(self.component(*component)?, *state),
            Atom::Can(port) => Prepared::Can(self.transitions(port)?),
            Atom::Did(port) | Atom::Fires(port) => Prepared::Fires(self.transitions(port)?),
            Atom::FiresAny => Prepared::FiresAny,
        })
    }

    /// The components of a type are numbered from 1, in preorder of the tree.
    fn component(&self, component: Component) -> Result<ComponentId, NoComponent> {
        let all = self.net.components().enumerate();
        let of_type: Vec<ComponentId> =
            all.filter(|(_, one)| one.component_type == component.component_type).map(|(id, _)| id).collect();
        let number = usize::try_from(component.number).ok().and_then(|number| number.checked_sub(1));
        let found = number.and_then(|number| of_type.get(number));
        found.copied().ok_or(NoComponent { component, count: of_type.len() })
    }

    /// The transitions that move a component by a port.
    fn transitions(&self, port: &Port) -> Result<TransitionSet, NoComponent> {
        let owner = match port.owner {
            Owner::Component(component) => Some(self.component(component)?),
            Owner::Any | Owner::Type(_) => None,
        };
        let components = self.net.components();
        let types = &self.system.types;
        let is_meant = |id: ComponentId| match port.owner {
            Owner::Any => true,
            Owner::Type(wanted) => components[id].component_type == wanted,
            Owner::Component(_) => owner == Some(id),
        };
        let moves = components.enumerate().map(|(id, component)| {
            let transitions = types[component.component_type].transitions.iter();
            transitions.map(|transition| transition.port == Some(port.port) && is_meant(id)).collect()
        });
        Ok(TransitionSet(moves.collect()))
    }
}
