//! Temporal properties of a protocol, and the fairness under which they are checked.
//!
//! Both `live` and LTL properties become [`Obligation`]s of an instance. Fairness applies to
//! actions, like WF and SF in TLA+.

use std::convert::Infallible;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_rules::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_rules::live::fairness::{Grouping, Subject};
use paramcheck_rewriting_rules::live::{Fairness, Liveness, Places, Strength};
use paramcheck_rewriting_rules::property::{Component, Owner};
use paramcheck_rewriting_rules::rule::InteractionId;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_temporal::formula::Formula;
use paramcheck_temporal::system::Kind;

use crate::instance::{Instance, NotBuilt, Participant, SlotId, State, component, reference};
use crate::local_deadlock::LocalDeadlock;
use crate::model::build::{any, constant, equal, read, truth};
use crate::model::{
    ActionId, Domain, Expr, Local, PortTransitionId, Protocol, Quantifier, Response, Type, VariableId,
    is_same,
};
use crate::semantics::{Interpreter, Origin, Step};

/// The maximum number of obligations of one response in one instance.
const MAX_RESPONSES: usize = 1 << 16;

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
    /// A target with a change is reached. Only a [`Demand::Possible`] has this atom.
    Target(Target),
}

/// The goal of a `possible` property in one instance.
#[derive(Clone, Debug)]
pub struct Target {
    /// A state reaches the goal if this condition holds. It has no fault.
    pub condition: Expr,
    /// A state also reaches it if a step from there makes this change.
    pub change: Option<Change>,
    /// The steps that may lead to the goal, and make the change.
    pub continuation: Continuation,
}

/// A change of one component.
#[derive(Clone, Debug)]
pub struct Change {
    /// The component.
    pub component: ComponentId,
    /// The variables that [belong](Protocol::holder) to it, and whose changes count.
    pub variables: Vec<VariableId>,
    /// The slots of its elements of these variables.
    pub slots: Vec<SlotId>,
}

/// The steps by which a run may continue to a [`Target`]. All steps may lead to the state from which it does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Continuation {
    /// All steps.
    Any,
    /// The steps that are not declared `unfair`.
    WithoutUnfair,
}

impl Continuation {
    /// Whether the continuation may take the steps of an action or an interaction.
    pub fn allows(self, instance: &Instance<'_>, origin: Origin) -> bool {
        if self == Continuation::Any {
            return true;
        }

        // The strength depends neither on the arguments nor on the transitions.
        let label = Label::new(instance, origin, &[]);
        !is_unfair(&instance.protocol.fairness, instance, &label)
    }

    /// Whether the continuation may take the steps of an action.
    pub fn allows_action(self, protocol: &Protocol, id: ActionId) -> bool {
        self == Continuation::Any || protocol.fairness.of([Subject::Action(id.index())]) != Strength::Unfair
    }

    /// Returns the [steps](Interpreter::steps) from `state` that the continuation may take.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub fn steps(self, interpreter: &Interpreter<'_>, state: &State) -> Result<Vec<Step>, Stop> {
        let mut steps = interpreter.steps(state, &interpreter.known(state))?;
        steps.retain(|step| self.allows(interpreter.instance, step.origin));
        Ok(steps)
    }
}

impl From<Expr> for Target {
    fn from(condition: Expr) -> Self {
        Target { condition, change: None, continuation: Continuation::Any }
    }
}

impl Target {
    /// Returns the atom that is true in the states that reach the goal.
    pub fn atom(&self) -> Atom {
        if self.change.is_some() {
            Atom::Target(self.clone())
        } else {
            Atom::Condition(self.condition.clone())
        }
    }

    /// Returns the slots whose change reaches the goal.
    pub fn slots(&self) -> &[SlotId] {
        self.change.as_ref().map_or(&[], |change| &change.slots)
    }

    /// Whether one of the `steps` from `state` changes one of the slots.
    pub fn is_changed(&self, state: &State, steps: &[Step]) -> bool {
        let mut targets = steps.iter().flat_map(|step| &step.target);
        targets.any(|target| self.slots().iter().any(|slot| target[*slot] != state[*slot]))
    }
}

/// A set of steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selector {
    /// All steps.
    Any,
    /// The steps in which one of these components takes a transition on the port.
    Port(Owner, PortId),
    /// The steps of all [cases](Protocol::cases) of an action that have one of these components as an argument.
    Action(Owner, ActionId),
    /// The steps that are declared `unfair`. No formula of the user has this selector.
    Unfair,
}

/// The identity of a step, without the values that it chooses.
#[derive(Clone, Debug)]
pub struct Label {
    /// The action or the interaction.
    pub origin: Origin,
    /// The component parameters of an action.
    pub arguments: Vec<ComponentId>,
    /// The arguments of unbounded types, if `each` [divides](Division::Values) the action by them.
    pub values: Vec<i64>,
    /// The components that take a transition on a port.
    pub participants: Vec<Participant>,
    /// The transition of each participant. It may be absent unless `each` [divides](Protocol::is_divided) its port.
    pub transitions: Vec<Option<PortTransitionId>>,
}

impl Label {
    /// Creates the label of a step without participants. `references` are its arguments of component types and value sorts.
    pub fn new(instance: &Instance<'_>, origin: Origin, references: &[i64]) -> Self {
        let protocol = instance.protocol;
        let mut label = Label {
            origin,
            arguments: Vec::new(),
            values: Vec::new(),
            participants: Vec::new(),
            transitions: Vec::new(),
        };
        let Origin::Action(id) = origin else { return label };

        let is_divided = Division::of(&protocol.fairness, id) == Division::Values;
        let types = protocol.actions[id].parameters.iter().map(|parameter| &parameter.ty);
        for (ty, &value) in types.filter(|ty| ty.component().is_some()).zip(references) {
            label.arguments.extend(instance.referent(ty, value));
            if is_divided && protocol.is_value_sort(ty) {
                label.values.push(value);
            }
        }
        label
    }

    /// Returns the arguments that are the user's components.
    pub fn actors(&self, instance: &Instance<'_>) -> Vec<ComponentId> {
        self.arguments.iter().copied().filter(|argument| !instance.is_value_sort(*argument)).collect()
    }
}

/// A part of a temporal property, in one instance.
#[derive(Clone, Debug)]
pub struct Obligation {
    /// The component that the obligation is about, if the property applies to each component.
    pub component: Option<ComponentId>,
    /// The requirement.
    pub demand: Demand,
    /// For a formula, the conditions on variables other than `state` that it consists of. They are ideal where that form
    /// is known, and decide which [clocks](Protocol::clocks) a cycle may advance.
    pub conditions: Vec<Expr>,
}

/// A requirement on the runs of an instance.
#[derive(Clone, Debug)]
pub enum Demand {
    /// Every fair run satisfies the formula.
    Formula(Formula<Atom>),
    /// The target can be reached from every reachable state.
    Possible(Target),
}

/// The subject of a fairness condition.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Unit {
    /// An action with its component parameters, and the values that `each` distinguishes.
    Action(ActionId, Vec<ComponentId>, Vec<i64>),
    /// An interaction of the rule at a node of the rewriting tree, and the transitions that `each` distinguishes.
    Interaction(usize, InteractionId, Divided),
    /// The members of a union in which one component takes part, at a node or else as actions.
    Union(usize, ComponentId, Option<usize>),
}

/// The participants that divide an interaction, each with its transition.
pub type Divided = Vec<Option<(ComponentId, PortTransitionId)>>;

/// The parameters of an action for each of whose choices fairness holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Division {
    /// Those that are the user's components. They have finitely many choices in a run.
    Components,
    /// Also those of unbounded types, as declared by `each`. Such an action has no other parameter with a choice.
    Values,
}

impl Division {
    /// Returns the division of an action under `fairness`.
    pub fn of(fairness: &Fairness, id: ActionId) -> Division {
        let declared = fairness.named.get(&Subject::Action(id.index()));
        if declared.is_some_and(|declared| declared.grouping == Grouping::Each) {
            Division::Values
        } else {
            Division::Components
        }
    }

    /// Whether a parameter of this type is among them.
    pub fn includes(self, protocol: &Protocol, ty: &Type) -> bool {
        protocol.is_actor(ty) || self == Division::Values && protocol.is_value_sort(ty)
    }
}

impl Protocol {
    /// Whether `each` may apply to a port of a type.
    pub fn is_divided(&self, owner: TypeId, port: PortId) -> bool {
        let declared = self.fairness.named.get(&Subject::Port(owner, port));
        declared.unwrap_or(&self.fairness.otherwise).grouping == Grouping::Each
    }
}

/// Returns the action of a step, with its fairness.
pub fn action_of(fairness: &Fairness, instance: &Instance<'_>, label: &Label) -> (Unit, Strength) {
    let system = &instance.protocol.architecture;
    match label.origin {
        Origin::Action(id) => {
            let actors = label.actors(instance);
            let unit = match fairness.union_of(Subject::Action(id.index())).zip(actors.first()) {
                Some((union, first)) => Unit::Union(union, *first, None),
                None if Division::of(fairness, id) == Division::Values => {
                    Unit::Action(id, actors, label.values.clone())
                }
                None => Unit::Action(id, actors, Vec::new()),
            };
            (unit, fairness.of([Subject::Action(id.index())]))
        }

        Origin::Interaction(id) => {
            let interaction = &instance.interactions[id];
            let rule = instance.net.tree().nodes[interaction.node].rule;
            let written = &system.rules[rule].interactions[interaction.written];
            let named = |variable| interaction.participants[written.position_of(variable)].component;
            let class = fairness
                .class(system, (rule, interaction.written), |variable| instance.type_of(named(variable)));

            let count = written.participants.len() + written.picked().count();
            let unit = match class.union {
                Some((union, variable)) => Unit::Union(union, named(variable), Some(interaction.node)),
                None => {
                    let mut divided = Divided::new();
                    for (participant, transition) in
                        label.participants.iter().zip(&label.transitions).take(count)
                    {
                        let divides = fairness.divides(
                            class,
                            instance.type_of(participant.component),
                            participant.port,
                        );
                        divided.push(divides.then_some(participant.component).zip(*transition));
                    }
                    Unit::Interaction(interaction.node, interaction.written, divided)
                }
            };
            (unit, class.strength)
        }
    }
}

/// Whether a run may end although this step is enabled.
pub fn is_unfair(fairness: &Fairness, instance: &Instance<'_>, label: &Label) -> bool {
    action_of(fairness, instance, label).1 == Strength::Unfair
}

impl Instance<'_> {
    /// Returns the component with this type and number, if the instance has it.
    pub(crate) fn numbered(&self, component: Component) -> Option<ComponentId> {
        let mut of_type =
            self.net.components().indices().filter(|id| self.type_of(*id) == component.component_type);
        of_type.nth(usize::try_from(component.number.checked_sub(1)?).ok()?)
    }

    /// Whether `selector` includes a step.
    pub fn selects(&self, selector: Selector, label: &Label) -> bool {
        let is_owned = |owner, component| match owner {
            Owner::Any => true,
            Owner::Type(ty) => self.type_of(component) == ty,
            Owner::Component(numbered) => self.numbered(numbered) == Some(component),
        };
        match selector {
            Selector::Any => true,
            Selector::Unfair => !Continuation::WithoutUnfair.allows(self, label.origin),
            Selector::Port(owner, port) => label
                .participants
                .iter()
                .any(|participant| participant.port == port && is_owned(owner, participant.component)),
            Selector::Action(owner, action) => {
                label.origin.action().is_some_and(|id| self.protocol.are_cases_of_one(id, action))
                    && (owner == Owner::Any
                        || label.arguments.iter().any(|argument| is_owned(owner, *argument)))
            }
        }
    }

    /// Returns the condition that `component`, or else some component, is in one of these states.
    pub(crate) fn is_in(&self, component: Option<ComponentId>, places: &Places) -> Expr {
        let components =
            self.net.components().indices().filter(|id| component.is_none_or(|wanted| wanted == *id));
        let mut tests = Vec::new();
        for (id, &(ty, state)) in components.cartesian_product(places) {
            if self.type_of(id) != ty {
                continue;
            }

            // A type that declares no states has only one.
            let Some(states) = &self.protocol.states[ty] else { return truth(true) };
            let owner = constant(reference(id), &Domain::Component(ty).into());
            let current = read(self.protocol, states.variable, vec![owner]);
            let wanted = constant(states.values[state], &current.ty);
            tests.push(equal(current, wanted));
        }
        any(tests)
    }

    /// Returns the obligations that a liveness property consists of.
    pub fn obligations(&self, live: &Liveness) -> Vec<Obligation> {
        let is_in = |component, places| Formula::Atom(Atom::Condition(self.is_in(component, places)));
        let whole = |demand| vec![Obligation { component: None, demand, conditions: Vec::new() }];
        let each = |places: &Places, demand: &dyn Fn(Option<ComponentId>) -> Demand| {
            let concerned = self
                .net
                .components()
                .indices()
                .filter(|component| places.iter().any(|(ty, _)| *ty == self.type_of(*component)));
            concerned
                .map(|component| Obligation {
                    component: Some(component),
                    demand: demand(Some(component)),
                    conditions: Vec::new(),
                })
                .collect()
        };

        match live {
            Liveness::Terminates => whole(Demand::Formula(
                Formula::Atom(Atom::Step(Kind::Step, Selector::Any)).negated().globally().finally(),
            )),
            Liveness::Eventually(goal) => whole(Demand::Formula(is_in(None, goal).finally())),
            Liveness::Recurs(goal) => whole(Demand::Formula(is_in(None, goal).finally().globally())),
            Liveness::Response { from, to } => {
                each(from, &|component| leads_to(is_in(component, from), is_in(component, to)))
            }
            Liveness::ResponseBySome { from, to } => {
                each(from, &|component| leads_to(is_in(component, from), is_in(None, to)))
            }
            Liveness::PossibleSome(goal) => whole(Demand::Possible(self.is_in(None, goal).into())),
            Liveness::PossibleEach(goal) => {
                each(goal, &|component| Demand::Possible(self.is_in(component, goal).into()))
            }
        }
    }

    /// Returns the choices of values for the quantified names of a response.
    ///
    /// # Errors
    /// There are too many choices.
    pub fn choices_of(&self, response: &Response) -> Result<Vec<Vec<i64>>, NotBuilt> {
        let values = response.locals.iter().map(|local| self.values(&local.ty));
        let choices = values.multi_cartesian_product().take(MAX_RESPONSES + 1).collect_vec();
        if choices.len() > MAX_RESPONSES {
            return Err(NotBuilt::TooLarge("values for the quantified names of the property"));
        }
        Ok(choices)
    }

    /// Returns the obligations of a response: one for each of its [choices](Instance::choices_of), in their order.
    ///
    /// # Errors
    /// There are too many choices.
    pub fn responses(&self, response: &Response) -> Result<Vec<Obligation>, NotBuilt> {
        let obligation = |values: Vec<i64>| {
            let bound = |body| with_values(&response.locals, &values, body);
            let atom = |condition| Formula::Atom(Atom::Condition(bound(condition)));
            let to = atom(response.to.clone().negated()).negated();
            let has_actor = response.locals.first().is_some_and(|local| self.protocol.is_actor(&local.ty));
            Obligation {
                component: if has_actor { component(values[0]) } else { None },
                conditions: response.ideal_sides().into_iter().cloned().collect(),
                demand: match &response.from {
                    _ if response.is_possibility => {
                        // A state in which the goal has a fault does not reach it.
                        let Ok(is_defined) = self.protocol.is_defined(&response.to, &mut Ok::<_, Infallible>);
                        let goal = Expr::all(vec![is_defined, response.to.clone()], response.to.span);
                        Demand::Possible(bound(goal).into())
                    }
                    Some(from) => leads_to(atom(from.clone()), to),
                    None => Demand::Formula(to.finally()),
                },
            }
        };
        Ok(self.choices_of(response)?.into_iter().map(obligation).collect())
    }

    /// Returns the obligations of `local_deadlock`: one for each component and each [`Watched`](crate::local_deadlock::Watched) of its type. It omits the types that
    /// have a [frozen](crate::model::value_sorts::ValueSorts::frozen) variable.
    pub fn local_obligations(&self, local: &LocalDeadlock) -> Vec<Obligation> {
        let protocol = self.protocol;
        let mut obligations = Vec::new();
        for watched in &local.types {
            if watched.variables.iter().any(|id| protocol.value_sorts.frozen.contains(id)) {
                continue;
            }

            let own =
                self.slots.indices().filter(|slot| watched.variables.contains(&self.slots[*slot].variable));
            let mut by_holder = own.into_group_map_by(|slot| self.holder(*slot));
            for holder in self.values(&watched.component.ty) {
                let names = std::slice::from_ref(&watched.component);
                let condition = with_values(names, &[holder], watched.may_stop.clone());

                // An array may have no elements in this instance. Then the component never changes.
                let slots = by_holder.remove(&component(holder)).unwrap_or_default();
                let id = component(holder).expect("the type is not optional");
                let change = Some(Change { component: id, variables: watched.variables.clone(), slots });
                let demand =
                    Demand::Possible(Target { condition, change, continuation: watched.continuation });
                obligations.push(Obligation { component: Some(id), demand, conditions: Vec::new() });
            }
        }

        // A component that acts is the better witness.
        obligations.sort_by_key(|obligation| {
            let watched = obligation.component.and_then(|id| local.watched(self.type_of(id)));
            watched.is_some_and(|watched| watched.is_resource)
        });
        obligations
    }

    /// Returns the component to which a slot [belongs](Protocol::holder), if there is one.
    fn holder(&self, id: SlotId) -> Option<ComponentId> {
        let slot = &self.slots[id];
        slot.owner.or_else(|| component(slot.indices[self.protocol.holder(slot.variable)?.operand]))
    }

    /// Returns the obligation of an LTL property, which has no [`Atom::State`].
    ///
    /// # Errors
    /// The instance lacks this component of the property.
    pub fn obligation(&self, ltl: &Ltl) -> Result<Obligation, Component> {
        let resolve = |atom: &Atom| match atom {
            Atom::State(component, state) => {
                let id = self.numbered(*component).ok_or(*component)?;
                Ok(Atom::Condition(self.is_in(Some(id), &vec![(component.component_type, *state)])))
            }
            Atom::Step(
                _,
                Selector::Port(Owner::Component(component), _)
                | Selector::Action(Owner::Component(component), _),
            ) if self.numbered(*component).is_none() => Err(*component),
            other => Ok(other.clone()),
        };
        let formula =
            ltl.formula.try_map(&mut |atom| resolve(atom).map(Formula::Atom), &mut |atom| resolve(atom))?;
        let conditions = ltl.conditions().into_iter().cloned().collect();
        Ok(Obligation { component: None, demand: Demand::Formula(formula), conditions })
    }
}

/// Returns the condition that `body` holds for these values of its free names.
fn with_values(names: &[Local], values: &[i64], mut body: Expr) -> Expr {
    let span = body.span;
    for (local, value) in names.iter().zip(values).rev() {
        let is_chosen = equal(Expr::local(local, span), constant(*value, &local.ty));
        let both = Expr::all(vec![is_chosen, body], span);
        body = Expr::quantified(Quantifier::Exists, local.clone(), both, span);
    }
    body
}

fn leads_to(from: Formula<Atom>, to: Formula<Atom>) -> Demand {
    Demand::Formula(Formula::Implies(Box::new(from), Box::new(to.finally())).globally())
}

/// Numbers the atoms of a formula.
pub fn numbered_atoms(formula: &Formula<Atom>) -> (Formula<paramcheck_temporal::formula::Atom>, Vec<Atom>) {
    let mut atoms: Vec<Atom> = Vec::new();
    let numbered = formula.map(|atom| {
        // Repeated atoms share a number, which keeps the automaton small.
        let number = atoms.iter().position(|known| known.is_same(atom)).unwrap_or_else(|| {
            atoms.push(atom.clone());
            atoms.len() - 1
        });
        paramcheck_temporal::formula::Atom(number as u32)
    });
    (numbered, atoms)
}

impl Atom {
    /// Whether two atoms are evidently equivalent.
    fn is_same(&self, other: &Atom) -> bool {
        match (self, other) {
            (Atom::Condition(left), Atom::Condition(right)) => is_same(left, right, &[]),
            (Atom::Step(kind, selector), Atom::Step(other_kind, other_selector)) => {
                kind == other_kind && selector == other_selector
            }
            _ => false,
        }
    }

    /// Whether the atom depends on which steps are enabled.
    pub fn reads_guards(&self) -> bool {
        match self {
            Atom::Condition(condition) => condition.reads_guards(),
            Atom::Step(kind, _) => *kind == Kind::State,
            Atom::Target(_) => true,
            Atom::State(..) => false,
        }
    }

    /// Returns the part of a run that the atom refers to.
    pub fn kind(&self) -> Kind {
        if let Atom::Step(kind, _) = self { *kind } else { Kind::State }
    }
}
