//! The runs of an instance as a system of the crate `temporal`: markings and transitions, with the atoms of a
//! property.
//!
//! A marking is a state, a transition a step; a component acts in the transitions that move it. A run that has
//! ended keeps its last step. Formulas over components may be too much work to decide in some marking: then
//! [`Runs::is_undecided`], and what was found counts for nothing.

use std::borrow::Cow;
use std::cell::Cell;
use std::convert::Infallible;

use crate::instance::marking::{ErrorCheck, Marking};
use crate::instance::net::{ComponentId, Move, Net, NetTransition};
use paramcheck_model::component::{StateId, TransitionId};
use paramcheck_model::property::{Atom, Component, Owner, Port, Property};
use paramcheck_model::system::System;
use paramcheck_temporal::formula::{Atom as Bit, Formula};
use paramcheck_temporal::letter::set;
use paramcheck_temporal::system as temporal;
use paramcheck_temporal::system::Kind;
use paramcheck_text::index::{Idx, IndexVec};

/// The instance has no component with this number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoComponent {
    /// The component.
    pub component: Component,
    /// How many of its type there are.
    pub count: usize,
}

/// The most choices of collectives that one marking may enable: all its steps are kept at once.
pub const MAX_STEPS: usize = 1 << 16;

/// A marking enables more than [`MAX_STEPS`] choices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TooManySteps;

/// The runs of an instance. See the module's text.
#[derive(Debug)]
pub struct Runs<'a> {
    net: &'a Net,
    kinds: Vec<Kind>,
    atoms: Vec<Prepared>,
    formula: Formula<Bit>,
    is_undecided: Cell<bool>,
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

/// The transitions with one of some moves: per component and transition of its type, whether it is one.
#[derive(Debug)]
struct TransitionSet(IndexVec<ComponentId, IndexVec<TransitionId, bool>>);

impl TransitionSet {
    fn has_move(&self, one: &Move) -> bool {
        self.0[one.component][one.transition]
    }

    fn contains(&self, transition: &NetTransition) -> bool {
        transition.moves.iter().any(|one| self.has_move(one))
    }

    /// Whether one of them is enabled.
    fn is_enabled(&self, net: &Net, marking: &Marking) -> bool {
        let is_ready = |one: &Move| marking[one.component] == one.from;
        net.enabled(marking).any(|id| self.contains(&net.transitions()[id]))
            || net.roles().iter().any(|roles| {
                let moves = roles.members.iter().flat_map(|member| &member.moves).map(|(_, one)| one);
                moves.filter(|one| self.has_move(one) && is_ready(one)).any(|wanted| {
                    let with_it = roles.such_that(|id, one| {
                        if id == wanted.component { one == Some(wanted) } else { one.is_none_or(is_ready) }
                    });
                    with_it.count() > 0
                })
            })
    }
}

impl<'a> Runs<'a> {
    /// The runs of `net`, an instance of `system`, with the atoms of `property`.
    ///
    /// # Errors
    /// The first component that the property names and the instance does not have.
    pub fn new(system: &System, net: &'a Net, property: &Property) -> Result<Self, NoComponent> {
        let mut known: Vec<&Atom> = Vec::new();
        for atom in property.formula.atoms() {
            if !known.contains(&atom) {
                known.push(atom);
            }
        }
        let resolver = Resolver { system, net };
        let atoms = known.iter().map(|atom| resolver.prepare(atom)).collect::<Result<Vec<_>, _>>()?;
        let kind = |atom: &&Atom| match atom {
            Atom::Error(_) | Atom::State(..) | Atom::Can(_) => Kind::State,
            Atom::Did(_) => Kind::Last,
            Atom::Fires(_) | Atom::FiresAny => Kind::Step,
        };
        // All atoms are among them.
        let bit = |atom: &Atom| Bit(known.iter().position(|other| *other == atom).unwrap_or(0) as u32);
        let formula = property
            .formula
            .try_map(&mut |atom| Ok::<_, Infallible>(Formula::Atom(bit(atom))), &mut |atom| Ok(bit(atom)));
        let Ok(formula) = formula;
        let kinds = known.iter().map(kind).collect();
        Ok(Runs { net, kinds, atoms, formula, is_undecided: Cell::new(false) })
    }

    /// The formula of the property, over the bits of letters.
    pub fn formula(&self) -> &Formula<Bit> {
        &self.formula
    }

    /// Whether some atom of some marking was too much work to decide.
    pub fn is_undecided(&self) -> bool {
        self.is_undecided.get()
    }

    /// Sets the bits of the atoms of which `holds` says so.
    fn each(&self, letter: &mut [u64], holds: impl Fn(&Prepared) -> bool) {
        for (bit, atom) in self.atoms.iter().enumerate() {
            if holds(atom) {
                set(letter, Bit(bit as u32));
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
            transitions.map(|one| one.port == Some(port.port) && is_meant(id)).collect()
        });
        Ok(TransitionSet(moves.collect()))
    }
}

impl<'a> temporal::System for Runs<'a> {
    type State = Marking;
    type Step = Cow<'a, NetTransition>;
    type Fault = TooManySteps;

    fn atoms(&self) -> &[Kind] {
        &self.kinds
    }

    fn initial(&mut self) -> Vec<Marking> {
        vec![self.net.initial()]
    }

    fn steps(
        &mut self,
        marking: &Marking,
        each: &mut dyn FnMut(Self::Step, Marking),
    ) -> Result<(), TooManySteps> {
        let choices = self.net.roles().iter().map(|roles| roles.enabled(marking).count());
        if choices.fold(0, usize::saturating_add) > MAX_STEPS {
            return Err(TooManySteps);
        }
        for step in self.net.steps(marking) {
            let next = step.after(marking);
            each(step, next);
        }
        Ok(())
    }

    fn state_letter(&self, marking: &Marking, letter: &mut [u64]) {
        self.each(letter, |atom| match atom {
            Prepared::Error(check) => check.holds(self.net, marking).unwrap_or_else(|| {
                self.is_undecided.set(true);
                false
            }),
            Prepared::State(component, state) => marking[*component] == *state,
            Prepared::Can(wanted) => wanted.is_enabled(self.net, marking),
            Prepared::Fires(_) | Prepared::FiresAny => false,
        });
    }

    fn step_letter(&self, _: &Marking, step: &Self::Step, _: &Marking, letter: &mut [u64]) {
        self.each(letter, |atom| match atom {
            Prepared::Fires(wanted) => wanted.contains(step),
            Prepared::FiresAny => true,
            Prepared::Error(_) | Prepared::State(..) | Prepared::Can(_) => false,
        });
    }

    fn keeps_last(&self) -> bool {
        true
    }

    fn units(&self) -> usize {
        self.net.components().len()
    }

    fn actors(&self, _: &Marking, step: &Self::Step, units: &mut [u64]) {
        for one in &step.moves {
            set(units, Bit(one.component.index() as u32));
        }
    }
}
