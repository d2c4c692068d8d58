//! Temporal properties of a protocol, and the fairness under which they are checked.
//!
//! Both `live` and LTL properties become [`Obligation`]s of an instance. They differ in fairness: `live` is fair to
//! actions, like WF and SF in TLA+, and LTL to components, as for models without variables.

use itertools::Itertools;
use paramcheck_model::component::{PortId, StateId, TransitionId, TypeId};
use paramcheck_model::live::{Fairness, Liveness, Places, Strength};
use paramcheck_model::property::{Component, Owner};
use paramcheck_model::rule::InteractionId;
use paramcheck_nets::instance::net::ComponentId;
use paramcheck_temporal::formula::Formula;
use paramcheck_temporal::system::Kind;
use paramcheck_text::comparison::Comparison;
use paramcheck_text::index::Idx;
use paramcheck_text::source::Span;

use crate::instance::{Instance, Participant, reference};
use crate::model::{ActionId, Domain, Expr, ExprKind, Place, Protocol, Type};
use crate::semantics::Origin;

/// An LTL property.
#[derive(Clone, Debug)]
pub struct Ltl {
    /// The name.
    pub name: String,
    /// The formula on one line.
    pub text: String,
    /// The formula.
    pub formula: Formula<Atom>,
}

impl Ltl {
    /// Returns the conditions on states among the atoms.
    pub fn conditions(&self) -> Vec<&Expr> {
        let atoms = self.formula.atoms().into_iter();
        atoms
            .filter_map(|atom| if let Atom::Condition(condition) = atom { Some(condition) } else { None })
            .collect()
    }
}

/// An atomic proposition.
#[derive(Clone, Debug)]
pub enum Atom {
    /// A condition holds or has a fault.
    Condition(Expr),
    /// A component is in a state.
    State(Component, StateId),
    /// A selected step is enabled ([`Kind::State`]), is taken now, or was the last to be taken.
    Step(Kind, Selector),
}

/// A set of steps.
#[derive(Clone, Copy, Debug)]
pub enum Selector {
    /// All steps.
    Any,
    /// The steps in which one of these components takes a transition on the port.
    Port(Owner, PortId),
    /// The steps of an action that have one of these components as an argument.
    Action(Owner, ActionId),
}

/// The identity of a step, without the values that it chooses.
#[derive(Clone, Debug)]
pub struct Label {
    /// The action or the interaction.
    pub origin: Origin,
    /// The component parameters of an action.
    pub arguments: Vec<ComponentId>,
    /// The components that take a transition on a port.
    pub participants: Vec<Participant>,
}

/// A part of a temporal property, in one instance.
#[derive(Clone, Debug)]
pub struct Obligation {
    /// The component that the obligation is about, if the property applies to each component.
    pub component: Option<ComponentId>,
    /// The requirement.
    pub demand: Demand,
}

/// A requirement on the runs of an instance.
#[derive(Clone, Debug)]
pub enum Demand {
    /// Every fair run satisfies the formula.
    Formula(Formula<Atom>),
    /// A state that satisfies the condition is reachable from every reachable state.
    Possible(Expr),
}

/// A fairness assumption.
#[derive(Clone, Debug)]
pub enum Assumption {
    /// The fairness of each action and port, with the keys of [`Protocol::action_key`] and [`Protocol::port_key`].
    PerAction(Fairness),
    /// The same fairness for each component.
    PerComponent(Strength),
}

/// The subject of a fairness condition.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Unit {
    /// An action with its component parameters.
    Action(ActionId, Vec<ComponentId>),
    /// An interaction of the rule at a node of the rewriting tree.
    Interaction(usize, InteractionId),
    /// A component.
    Component(ComponentId),
}

impl Protocol {
    /// Returns the key of an action in a [`Fairness`]. Actions count as the transitions of one more component type.
    pub fn action_key(&self, action: ActionId) -> (TypeId, TransitionId) {
        (TypeId::new(self.states.len()), TransitionId::new(action.index()))
    }

    /// Returns the key of a port in a [`Fairness`], if the type has the port.
    pub fn port_key(&self, owner: TypeId, port: PortId) -> Option<(TypeId, TransitionId)> {
        self.architecture.types[owner].transitions_on(port).next().map(|(transition, _)| (owner, transition))
    }
}

impl Assumption {
    /// Returns the units that take part in a step, each with its fairness.
    pub fn units(&self, instance: &Instance<'_>, label: &Label) -> Vec<(Unit, Strength)> {
        let protocol = instance.protocol;
        let key = |component, port| protocol.port_key(instance.type_of(component), port);
        match (self, label.origin) {
            (Assumption::PerComponent(strength), _) => {
                let components =
                    label.arguments.iter().copied().chain(label.participants.iter().map(|own| own.component));
                components.unique().map(|component| (Unit::Component(component), *strength)).collect()
            }
            (Assumption::PerAction(fairness), Origin::Action(id)) => {
                let action = &protocol.actions[id];
                let ports = action.ports.iter().filter_map(|(port, own)| {
                    protocol.port_key(action.parameters[own.index()].ty.component()?, *port)
                });
                vec![(
                    Unit::Action(id, label.arguments.clone()),
                    fairness.of(ports.chain([protocol.action_key(id)])),
                )]
            }
            (Assumption::PerAction(fairness), Origin::Interaction(id)) => {
                let (system, interaction) = (&protocol.architecture, &instance.interactions[id]);
                let written = &system.rules[instance.net.tree().nodes[interaction.node].rule].interactions
                    [interaction.written];
                let named = interaction.participants[..written.participants.len()]
                    .iter()
                    .filter_map(|own| key(own.component, own.port));
                let quantified = written.quantified.iter().cartesian_product(0..system.types.len());
                let quantified =
                    quantified.filter_map(|(term, owner)| protocol.port_key(TypeId::new(owner), term.port));
                vec![(
                    Unit::Interaction(interaction.node, interaction.written),
                    fairness.of(named.chain(quantified)),
                )]
            }
        }
    }

    /// Whether a run may end although this step is enabled.
    pub fn is_unfair(&self, instance: &Instance<'_>, label: &Label) -> bool {
        self.units(instance, label).iter().any(|(_, strength)| *strength == Strength::Unfair)
    }
}

impl Instance<'_> {
    /// Returns the component with this type and number, if the instance has it.
    pub fn numbered(&self, component: Component) -> Option<ComponentId> {
        let mut own =
            self.net.components().indices().filter(|id| self.type_of(*id) == component.component_type);
        own.nth(usize::try_from(component.number.checked_sub(1)?).ok()?)
    }

    /// Whether `selector` includes a step.
    pub fn selects(&self, selector: Selector, label: &Label) -> bool {
        let is_owned = |owner, component| match owner {
            Owner::Any => true,
            Owner::Type(ty) => self.type_of(component) == ty,
            Owner::Component(own) => self.numbered(own) == Some(component),
        };
        match selector {
            Selector::Any => true,
            Selector::Port(owner, port) => {
                label.participants.iter().any(|own| own.port == port && is_owned(owner, own.component))
            }
            Selector::Action(owner, action) => {
                label.origin == Origin::Action(action)
                    && (owner == Owner::Any || label.arguments.iter().any(|own| is_owned(owner, *own)))
            }
        }
    }

    /// Returns the condition that `component`, or else some component, is in one of these states.
    pub fn is_in(&self, component: Option<ComponentId>, places: &Places) -> Expr {
        let span = Span::default();
        let constant = |value, ty: &Type| Expr { kind: ExprKind::Constant(value), ty: ty.clone(), span };
        let components =
            self.net.components().indices().filter(|own| component.is_none_or(|wanted| wanted == *own));
        let test = |(own, (ty, state)): (ComponentId, &(TypeId, StateId))| {
            let Some(states) = self.protocol.states[*ty].as_ref() else { return constant(1, &Type::BOOL) };
            let (owner, values) = (
                constant(reference(own), &Domain::Component(*ty).into()),
                &self.protocol.variables[states.variable].ty,
            );
            let place =
                Place { variable: states.variable, owner: Some(Box::new(owner)), indices: Vec::new(), span };
            let operands = [
                Expr { kind: ExprKind::Read(place), ty: values.clone(), span },
                constant(states.values[*state], values),
            ];
            Expr::condition(ExprKind::Compare(Comparison::Equal, Box::new(operands)), span)
        };
        let pairs = components.cartesian_product(places).filter(|(own, (ty, _))| self.type_of(*own) == *ty);
        Expr::condition(ExprKind::Or(pairs.map(test).collect()), span)
    }

    /// Returns the obligations that a liveness property consists of.
    pub fn obligations(&self, live: &Liveness) -> Vec<Obligation> {
        let is_in = |component, places| Formula::Atom(Atom::Condition(self.is_in(component, places)));
        let whole = |demand| vec![Obligation { component: None, demand }];
        let each = |places: &Places, demand: &dyn Fn(Option<ComponentId>) -> Demand| {
            let concerned = self
                .net
                .components()
                .indices()
                .filter(|own| places.iter().any(|(ty, _)| *ty == self.type_of(*own)));
            concerned.map(|own| Obligation { component: Some(own), demand: demand(Some(own)) }).collect()
        };
        match live {
            Liveness::Terminates => whole(Demand::Formula(
                Formula::Atom(Atom::Step(Kind::Step, Selector::Any)).negated().globally().finally(),
            )),
            Liveness::Eventually(goal) => whole(Demand::Formula(is_in(None, goal).finally())),
            Liveness::Recurs(goal) => whole(Demand::Formula(is_in(None, goal).finally().globally())),
            Liveness::Response { from, to } => each(from, &|own| {
                Demand::Formula(
                    Formula::Implies(Box::new(is_in(own, from)), Box::new(is_in(own, to).finally()))
                        .globally(),
                )
            }),
            Liveness::PossibleSome(goal) => whole(Demand::Possible(self.is_in(None, goal))),
            Liveness::PossibleEach(goal) => each(goal, &|own| Demand::Possible(self.is_in(own, goal))),
        }
    }

    /// Returns the obligation of an LTL property, which has no [`Atom::State`].
    ///
    /// # Errors
    /// The instance lacks this component of the property.
    pub fn obligation(&self, ltl: &Ltl) -> Result<Obligation, Component> {
        let resolve = |atom: &Atom| match atom {
            Atom::State(component, state) => {
                let own = self.numbered(*component).ok_or(*component)?;
                Ok(Atom::Condition(self.is_in(Some(own), &vec![(component.component_type, *state)])))
            }
            Atom::Step(
                _,
                Selector::Port(Owner::Component(own), _) | Selector::Action(Owner::Component(own), _),
            ) if self.numbered(*own).is_none() => Err(*own),
            other => Ok(other.clone()),
        };
        let formula =
            ltl.formula.try_map(&mut |atom| resolve(atom).map(Formula::Atom), &mut |atom| resolve(atom))?;
        Ok(Obligation { component: None, demand: Demand::Formula(formula) })
    }
}

/// Numbers the atoms of a formula.
pub fn numbered_atoms(formula: &Formula<Atom>) -> (Formula<paramcheck_temporal::formula::Atom>, Vec<Atom>) {
    let mut atoms = Vec::new();
    let numbered = formula.map(|atom| {
        atoms.push(atom.clone());
        paramcheck_temporal::formula::Atom(atoms.len() as u32 - 1)
    });
    (numbered, atoms)
}

impl Atom {
    /// Returns the part of a run that the atom refers to.
    pub fn kind(&self) -> Kind {
        if let Atom::Step(kind, _) = self { *kind } else { Kind::State }
    }
}
