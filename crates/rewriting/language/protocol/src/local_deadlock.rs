//! The built-in property `local_deadlock`: no component is ever stuck.
//!
//! For each component `c`, it is `possible (some enabled step changes c | c may stop)`. It must also be
//! possible without `unfair` steps that such a step changes `c`, or that `c` may stop or is *idle*: in an initial state, or
//! with its initial values if no step changes its `state`.
//! [`LocalDeadlock`] says which variables belong to `c`, and where it may stop. The searches, the provers and the checker all take the meaning from
//! here. `docs/reference/properties.md` has the definition for users.

use std::collections::BTreeSet;
use std::convert::Infallible;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::live::{Liveness, NamedLiveness, Strength};

use crate::model::build::{all, any, constant, equal, forall, is, not, read, truth, value};
use crate::model::{
    Arrow, Condition, Domain, Expr, ExprKind, Initial, Local, LocalId, Place, Protocol, Quantifier, Response,
    Statement, Type, UNBOUNDED, VariableId,
};
use crate::property::Temporal;
use crate::temporal::Continuation;

/// The name of the property.
pub const LOCAL_DEADLOCK: &str = "local_deadlock";

/// The maximum number of [cases](LocalDeadlock::cases) for one type, unless it has more states.
const MAX_CASES: usize = 64;

/// The meaning of `local_deadlock` in one protocol.
#[derive(Clone, Debug)]
pub struct LocalDeadlock {
    /// The ways in which the components of each type can be stuck. There is at least one, and the first of each type allows
    /// all steps.
    pub types: Vec<Watched>,
}

/// A component type with a variable that some step assigns, and the steps that may keep its components from being stuck.
#[derive(Clone, Debug)]
pub struct Watched {
    /// The type.
    pub ty: TypeId,
    /// The name of a component of the type. Its id is 0.
    pub component: Local,
    /// The assigned variables other than statistics: those of the type, and the shared arrays over it.
    pub variables: Vec<VariableId>,
    /// Whether its components are only acted on: none is `self` or the first component parameter of a step.
    pub is_resource: bool,
    /// The condition that `component` may stop. It has no fault.
    pub may_stop: Expr,
    /// The steps that may change the component, or lead to where it may stop.
    pub continuation: Continuation,
    /// The condition that `component` [has its initial values](Watched::has_initial_values). Only a change of the
    /// component affects it.
    pub is_as_initially: Expr,
}

/// A part of `local_deadlock`.
#[derive(Clone, Debug)]
pub struct Case {
    /// A `possible` property about single states.
    pub property: Temporal,
    /// The steps that may lead to its goal.
    pub continuation: Continuation,
}

impl LocalDeadlock {
    /// Returns the property of a lowered protocol, or `None` if no step assigns a variable of any component.
    pub fn new(protocol: &Protocol) -> Option<LocalDeadlock> {
        LocalDeadlock::ignoring(protocol, &protocol.statistics())
    }

    /// Like [`LocalDeadlock::new`], if these variables are the `statistics`.
    pub fn ignoring(protocol: &Protocol, statistics: &[VariableId]) -> Option<LocalDeadlock> {
        let mut assigned = assigned_variables(protocol);
        assigned.retain(|id| !statistics.contains(id));

        let mut types = Vec::new();
        for ty in protocol.architecture.types.indices().filter(|ty| protocol.is_created(*ty)) {
            let is_own = |id: &VariableId| protocol.holder(*id).is_some_and(|holder| holder.ty == ty);
            let variables = assigned.iter().copied().filter(is_own).collect_vec();
            if !variables.is_empty() {
                let watched = Watched::new(protocol, ty, variables);
                let without_unfair = watched.without_unfair(protocol);
                types.push(watched);
                types.extend(without_unfair);
            }
        }
        (!types.is_empty()).then_some(LocalDeadlock { types })
    }

    /// Returns the description of a type that allows all steps, if its components can be stuck.
    pub fn watched(&self, ty: TypeId) -> Option<&Watched> {
        self.types.iter().find(|watched| watched.ty == ty)
    }

    /// Returns `possible` properties about single states that together imply this one.
    ///
    /// A stuck component keeps its values forever. So it suffices that for each valuation of some of its variables, it
    /// can always get another one, or stop.
    pub fn cases(&self, protocol: &Protocol) -> Vec<Case> {
        let mut cases = Vec::new();
        for watched in &self.types {
            for valuation in watched.valuations(protocol) {
                let state = valuation.iter().find(|(id, _)| protocol.is_state(*id)).map(|(_, value)| *value);
                // If the valuation does not show whether the component is idle, both conditions apply.
                let is_idle = state.is_some_and(|it| initial_states(protocol, watched.ty).contains(&it));
                if !watched.is_idle_by_state(protocol)
                    || self.continuation_for(watched.ty, is_idle) == watched.continuation
                {
                    let property = watched.case(protocol, &valuation);
                    cases.push(Case { property, continuation: watched.continuation });
                }
            }
        }
        cases
    }

    /// Returns the steps that must be able to change a component of a type, which may be [idle](Watched::is_idle). If those
    /// that are not `unfair` suffice, so do all.
    pub fn continuation_for(&self, ty: TypeId, is_idle: bool) -> Continuation {
        let is_strict =
            |watched: &Watched| watched.ty == ty && watched.continuation == Continuation::WithoutUnfair;
        if self.types.iter().any(is_strict) && !is_idle {
            Continuation::WithoutUnfair
        } else {
            Continuation::Any
        }
    }

    /// Returns the weaker property whose violations are certain to be stuck components, unless that is this one.
    ///
    /// A component may be idle although it lacks its initial values, since it can remember something. So it is certain
    /// to be busy only if it has left its initial states or, without `states`, if each of its possible
    /// [program counters](Watched::counters) has left its initial values.
    pub fn without_doubts(&self, protocol: &Protocol) -> Option<LocalDeadlock> {
        let mut certain = self.clone();
        let mut has_doubts = false;
        for watched in &mut certain.types {
            let is_exact = watched.is_idle_by_state(protocol) || watched.sole_counter(protocol).is_some();
            if watched.continuation == Continuation::Any || is_exact {
                continue;
            }

            let mut reasons = vec![watched.may_stop.clone()];
            if let Some(is_initial) = watched.is_in_initial_state(protocol) {
                reasons.push(is_initial);
            } else {
                let counters = watched.counters(protocol);
                reasons.push(truth(counters.is_empty()));
                reasons.extend(counters.into_iter().map(|id| watched.may_be_initial(protocol, id)));
            }
            watched.may_stop = any(reasons);
            has_doubts = true;
        }
        has_doubts.then_some(certain)
    }
}

/// The component to which the elements of a variable belong.
#[derive(Clone, Copy, Debug)]
pub struct Holder {
    /// Its type.
    pub ty: TypeId,
    /// Its position among the [operands](Place::operands) of an element.
    pub operand: usize,
}

impl Protocol {
    /// Returns the owner of a variable, or the index of a shared array that has exactly one component among its indices.
    pub fn holder(&self, id: VariableId) -> Option<Holder> {
        let variable = &self.variables[id];
        if let Some(ty) = variable.owner {
            return Some(Holder { ty, operand: 0 });
        }

        let declared = &variable.indices[..self.dimensions(id)];
        let operand = declared.iter().positions(|index| self.is_actor(index)).exactly_one().ok()?;
        Some(Holder { ty: declared[operand].component()?, operand })
    }

    /// Whether a reachable rule creates components of a type.
    pub fn is_created(&self, ty: TypeId) -> bool {
        !brackets(self, ty).is_empty()
    }
}

/// The initial values that an atom gives in brackets.
type Brackets<'a> = &'a [(VariableId, Initial)];

/// Returns the brackets of each atom that creates a component of a type. They are empty if it has none.
fn brackets(protocol: &Protocol, ty: TypeId) -> Vec<Brackets<'_>> {
    let system = &protocol.architecture;
    let mut found = Vec::new();
    for (id, rule) in system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable) {
        for atom in rule.instance_atoms().filter(|atom| atom.component == ty) {
            let given = protocol.overrides.iter().find(|given| given.atoms.contains(&(id, atom.variable)));
            found.push(given.map_or(&[][..], |given| &given.values));
        }
    }
    found
}

/// Returns the values of `state` that the `init` line of a type and the brackets of its atoms allow.
pub fn initial_states(protocol: &Protocol, ty: TypeId) -> Vec<i64> {
    let Some(states) = &protocol.states[ty] else { return Vec::new() };
    let given = brackets(protocol, ty).into_iter().flatten().filter(|(id, _)| *id == states.variable);
    let starts =
        given.map(|(_, initial)| initial).chain([&protocol.variables[states.variable].initial]).collect_vec();

    let allows = |initial: &Initial, value: &i64| match initial {
        Initial::Any => true,
        Initial::OneOf(values) => values.contains(value),
        Initial::Owner | Initial::Number(_) | Initial::Neighbor(_) => unreachable!("a state is a symbol"),
    };
    states
        .values
        .iter()
        .copied()
        .filter(|value| starts.iter().any(|initial| allows(initial, value)))
        .collect()
}

/// Returns the variable whose initial value stands for that of `id` in a component with these brackets, and that value.
fn start<'a>(protocol: &'a Protocol, id: VariableId, brackets: Brackets<'a>) -> (VariableId, &'a Initial) {
    let initial = |id: VariableId| match brackets.iter().find(|(given, _)| *given == id) {
        Some((_, initial)) => initial,
        None => &protocol.variables[id].initial,
    };

    // An empty sequence has no elements, and an absent value has no content.
    let mut containers = protocol.length_of(id).into_iter().chain(protocol.enclosing_flag(id));
    let id = containers.find(|container| initial(*container).constant() == Some(0)).unwrap_or(id);
    (id, initial(id))
}

/// Returns the declared variables that some step assigns. The arrow of a self-loop is no assignment.
pub fn assigned_variables(protocol: &Protocol) -> BTreeSet<VariableId> {
    let is_loop = |arrow: &Arrow| arrow.from.iter().all(|from| Some(*from) == arrow.to);
    assigned_except(protocol, |arrow, id| is_loop(arrow) && protocol.is_state(id))
}

/// Like [`assigned_variables`], without the assignments of a transition to its own variables that pass `is_ignored`.
pub fn assigned_except(
    protocol: &Protocol,
    is_ignored: impl Fn(&Arrow, VariableId) -> bool,
) -> BTreeSet<VariableId> {
    let of_actions = protocol.actions.iter().map(|action| action.arrow.as_ref());
    let of_ports = protocol.port_transitions.iter().map(|transition| Some(&transition.arrow));

    let mut assigned = BTreeSet::new();
    for (arrow, body) in of_actions.chain(of_ports).zip_eq(protocol.written_bodies()) {
        let is_own =
            |place: &Place| place.owner.as_ref().is_some_and(|owner| owner.is_local(LocalId::new(0)));
        Statement::visit(&body.block, &mut |statement| {
            if let Statement::Assign { place, .. } = statement
                && !(is_own(place) && arrow.is_some_and(|arrow| is_ignored(arrow, place.variable)))
                && !protocol.is_history(place.variable)
            {
                assigned.insert(place.variable);
            }
        });
    }
    assigned
}

/// Whether the components of a type are `self` or the first component parameter of some step.
fn is_active(protocol: &Protocol, ty: TypeId) -> bool {
    let has_port = protocol.port_transitions.iter().any(|transition| transition.arrow.owner == ty);
    let has_action = protocol.actions.iter().any(|action| {
        let first = action.parameters.iter().find(|parameter| protocol.is_actor(&parameter.ty));
        first.is_some_and(|first| first.ty.component() == Some(ty))
    });
    has_port || has_action
}

/// One value for each of some variables of a component.
type Valuation = Vec<(VariableId, i64)>;

impl Watched {
    fn new(protocol: &Protocol, ty: TypeId, variables: Vec<VariableId>) -> Watched {
        let component = Local::new(LocalId::new(0), "x".to_owned(), Domain::Component(ty).into());
        let is_resource = !is_active(protocol, ty);
        let mut watched = Watched {
            ty,
            component,
            variables,
            is_resource,
            may_stop: truth(false),
            continuation: Continuation::Any,
            is_as_initially: truth(false),
        };
        watched.is_as_initially = watched.has_initial_values(protocol);

        let mut reasons = Vec::new();
        if let Some(states) = &protocol.states[ty] {
            for state in watched.final_states(protocol) {
                reasons.push(watched.has_value(protocol, states.variable, states.values[state]));
            }
        }
        if is_resource {
            reasons.push(watched.is_as_initially.clone());
        }
        let mut conditions = protocol.finished_of(ty).cloned().collect_vec();
        if let Some(mut termination) = protocol.termination.clone() {
            termination.shift_names(1);
            conditions.push(termination);
        }
        for condition in conditions {
            let Ok(is_defined) = protocol.is_defined(&condition, &mut Ok::<_, Infallible>);
            reasons.push(all([is_defined, condition]));
        }

        watched.may_stop = any(reasons);
        watched
    }

    /// Whether some step changes the `state` of the type.
    pub fn has_states(&self, protocol: &Protocol) -> bool {
        self.variables.iter().any(|id| protocol.is_state(*id))
    }

    /// Returns the condition that the component is idle, so that it may wait for an `unfair` step such as a request.
    pub fn is_idle(&self, protocol: &Protocol) -> Expr {
        if let Some(is_initial) = self.is_in_initial_state(protocol) {
            let counters = self.counters(protocol).into_iter().map(|id| self.may_be_initial(protocol, id));
            all([is_initial].into_iter().chain(counters))
        } else if let Some(counter) = self.sole_counter(protocol) {
            self.may_be_initial(protocol, counter)
        } else {
            self.is_as_initially.clone()
        }
    }

    /// Whether the `state` alone says if the component is idle.
    fn is_idle_by_state(&self, protocol: &Protocol) -> bool {
        self.has_states(protocol) && self.counters(protocol).is_empty()
    }

    /// Returns the condition that the component is in an initial state, if it [has states](Watched::has_states).
    fn is_in_initial_state(&self, protocol: &Protocol) -> Option<Expr> {
        if !self.has_states(protocol) {
            return None;
        }
        let states = protocol.states[self.ty].as_ref()?;
        let initial = initial_states(protocol, self.ty);
        Some(any(initial.iter().map(|value| self.has_value(protocol, states.variable, *value))))
    }

    /// Returns the variables, other than `state`, that may be a program counter: the enumerations that a guard reads.
    fn counters(&self, protocol: &Protocol) -> Vec<VariableId> {
        let mut counters = self.variables.clone();
        counters.retain(|&id| {
            matches!(protocol.variables[id].ty.domain, Domain::Enumeration(_))
                && !protocol.is_state(id)
                && protocol.operand_names(id).len() == 1
                && protocol.bodies().any(|body| body.guard.mentions(|other| other == id))
        });
        counters
    }

    /// Returns the only variable if it is a program counter with listed initial values. It then stands for `states`.
    fn sole_counter(&self, protocol: &Protocol) -> Option<VariableId> {
        let &[id] = &self.variables[..] else { return None };
        let is_listed = |brackets| matches!(start(protocol, id, brackets).1, Initial::OneOf(_));
        (self.counters(protocol) == [id] && brackets(protocol, self.ty).into_iter().all(is_listed))
            .then_some(id)
    }

    /// Returns the condition that a variable has a value that its declaration or the brackets of some atom allow.
    fn may_be_initial(&self, protocol: &Protocol, id: VariableId) -> Expr {
        let starts = brackets(protocol, self.ty).into_iter().map(|brackets| start(protocol, id, brackets));
        any(starts.dedup().map(|(id, initial)| self.has_initial_value(protocol, id, initial)))
    }

    /// Returns the description of the same type in which no `unfair` step counts, and a component may stop while it is
    /// idle. There is none if this one implies it.
    fn without_unfair(&self, protocol: &Protocol) -> Option<Watched> {
        let can_wait = match &protocol.states[self.ty] {
            Some(states) if self.is_idle_by_state(protocol) => {
                let initial = initial_states(protocol, self.ty);
                self.unfinished_values(protocol, states.variable)?
                    .iter()
                    .any(|value| !initial.contains(value))
            }
            _ => !is(&self.is_idle(protocol), true),
        };
        if !can_wait || !protocol.fairness.strengths().contains(&Strength::Unfair) {
            return None;
        }

        let may_stop = any([self.is_idle(protocol), self.may_stop.clone()]);
        Some(Watched { may_stop, continuation: Continuation::WithoutUnfair, ..self.clone() })
    }

    /// Returns the states that the type declares as final.
    fn final_states(&self, protocol: &Protocol) -> Vec<StateId> {
        let states = &protocol.architecture.types[self.ty].states;
        states.indices().filter(|state| states[*state].is_final).collect()
    }

    /// Returns the condition that a variable of the component has a value. The component must be its only operand.
    pub fn has_value(&self, protocol: &Protocol, id: VariableId, wanted: i64) -> Expr {
        let current = read(protocol, id, vec![value(&self.component)]);
        equal(current, constant(wanted, &protocol.variables[id].ty))
    }

    /// Whether `place` is among the assigned variables of the component that is named `name`.
    pub fn is_own(&self, protocol: &Protocol, place: &Place, name: LocalId) -> bool {
        let holder = protocol.holder(place.variable).and_then(|holder| place.operands().nth(holder.operand));
        self.variables.contains(&place.variable) && holder.is_some_and(|holder| holder.is_local(name))
    }

    /// Returns a sufficient condition for the component to have values with which it could have started.
    ///
    /// A state does not show which atom has created the component, so the values must be initial for all of them.
    pub fn has_initial_values(&self, protocol: &Protocol) -> Expr {
        let mut starts = Vec::new();
        for (&id, brackets) in self.variables.iter().cartesian_product(brackets(protocol, self.ty)) {
            let start = start(protocol, id, brackets);
            if !starts.contains(&start) {
                starts.push(start);
            }
        }

        let mut conditions = Vec::new();
        let mut chosen = BTreeSet::new();
        for (id, initial) in starts {
            conditions.push(self.has_initial_value(protocol, id, initial));

            let is_computed = protocol.counters.initial.contains_key(&id)
                || protocol.value_sorts.computed_starts.contains_key(&id);
            if !is_computed && *initial != Initial::Owner && initial.constant().is_none() {
                chosen.insert(id);
            }
        }

        // The encoding may simplify a condition, depending on the types of its numbers.
        let is_encoded = protocol.value_sorts.ideal.is_some();
        let constraints = if is_encoded { &protocol.value_sorts.ideal_initial } else { &protocol.initial };
        for constraint in constraints.iter().flat_map(Expr::conjuncts) {
            if constraint.mentions(|id| chosen.contains(&id)) {
                conditions.push(self.satisfies(protocol, constraint).unwrap_or_else(|| truth(false)));
            }
        }
        all(conditions)
    }

    /// Returns what an initial condition requires of the component, if it constrains each component of the type separately.
    fn satisfies(&self, protocol: &Protocol, constraint: &Expr) -> Option<Expr> {
        let ExprKind::Quantified(Quantifier::Forall, name, body) = &constraint.kind else { return None };

        // Any other variable must still have its initial value.
        let assigned = assigned_variables(protocol);
        let is_foreign = |part: &Expr| {
            let ExprKind::Read(place) = &part.kind else { return false };
            let can_change = assigned.contains(&place.variable) || protocol.is_history(place.variable);
            can_change && !self.is_own(protocol, place, name.id)
        };
        if name.ty != self.component.ty || body.contains(&is_foreign) {
            return None;
        }

        // The name gets the id 0, which is that of the component.
        let body = Condition::new(protocol, std::slice::from_ref(name), body).ok()?.body;
        if protocol.value_sorts.ideal.is_some() {
            protocol.encoded(&body, std::slice::from_ref(&self.component))
        } else {
            Some(body)
        }
    }

    /// Returns the condition that all elements of a variable of the component have a value that `initial` allows.
    fn has_initial_value(&self, protocol: &Protocol, id: VariableId, initial: &Initial) -> Expr {
        let holder = protocol.holder(id).expect("the variable belongs to the component");
        let mut names = protocol.operand_names(id);
        for name in &mut names {
            name.id = LocalId::new(name.id.index() + 1);
        }
        names[holder.operand] = self.component.clone();
        let current = read(protocol, id, names.iter().map(value).collect());

        let ty = &protocol.variables[id].ty;
        let is_initial = match initial {
            _ if let Some(count) = protocol.counters.initial.get(&id) => equal(current, count.value.clone()),
            _ if let Some(number) = protocol.value_sorts.computed_starts.get(&id) => {
                let integers = Type::range(-UNBOUNDED, UNBOUNDED);
                let span = current.span;
                let current = Expr::new(ExprKind::Value(current.into()), integers, span);
                equal(current, number.clone())
            }
            Initial::Any => truth(true),
            Initial::Owner => equal(current, value(&self.component)),
            Initial::OneOf(values) => any(values.iter().map(|it| equal(current.clone(), constant(*it, ty)))),
            Initial::Number(number) => {
                let ideal = equal(current, constant(*number, ty));
                protocol.encoded(&ideal, &names).expect("the comparison is small, and binds no name")
            }
            Initial::Neighbor(_) => unreachable!("no step assigns the successor of a number"),
        };

        names.remove(holder.operand);
        forall(&names, is_initial)
    }

    /// Returns the valuations of as many finite variables as possible, except for those with a final state.
    fn valuations(&self, protocol: &Protocol) -> Vec<Valuation> {
        let mut valuations = vec![Vec::new()];
        for &id in self.variables.iter().sorted_by_key(|id| !protocol.is_state(**id)) {
            let Some(values) = self.unfinished_values(protocol, id) else { continue };
            if protocol.is_state(id) || valuations.len() * values.len() <= MAX_CASES {
                let pairs = valuations.iter().cartesian_product(values);
                valuations = pairs.map(|(earlier, value)| [&earlier[..], &[(id, value)]].concat()).collect();
            }
        }
        valuations
    }

    /// Returns all values of a variable with few values, or the states that are not final.
    fn unfinished_values(&self, protocol: &Protocol, id: VariableId) -> Option<Vec<i64>> {
        if let Some(states) = protocol.states[self.ty].as_ref().filter(|states| states.variable == id) {
            let finals = self.final_states(protocol);
            let others = states.values.enumerate().filter(|(state, _)| !finals.contains(state));
            return Some(others.map(|(_, value)| *value).collect());
        }

        let ty = &protocol.variables[id].ty;
        match &ty.domain {
            _ if ty.is_optional || protocol.operand_names(id).len() > 1 => None,
            Domain::Bool => Some(vec![0, 1]),
            Domain::Enumeration(symbols) => Some(symbols.to_vec()),
            Domain::Range { low, high } if high.abs_diff(*low) < MAX_CASES as u64 => {
                Some((*low..=*high).collect())
            }
            Domain::Range { .. }
            | Domain::Component(_)
            | Domain::Sort(_)
            | Domain::Subset(_)
            | Domain::Empty => None,
        }
    }

    /// Returns the property that each component can always leave a valuation, or stop.
    fn case(&self, protocol: &Protocol, valuation: &Valuation) -> Temporal {
        let name = LOCAL_DEADLOCK.to_owned();
        let mut equations = valuation.iter().map(|&(id, value)| {
            let variable = &protocol.variables[id];
            let value = match variable.ty.domain {
                Domain::Bool => (value != 0).to_string(),
                Domain::Enumeration(_) => protocol.symbol(value).to_owned(),
                _ => value.to_string(),
            };
            if protocol.is_state(id) { value } else { format!("{} == {value}", variable.name) }
        });
        let type_name = &protocol.architecture.types[self.ty].name;
        let may_be_idle =
            self.continuation == Continuation::WithoutUnfair && !self.is_idle_by_state(protocol);
        let may_stop_there = self.is_resource || protocol.termination.is_some() || may_be_idle;
        let mut text = match equations.join(" & ") {
            equations if equations.is_empty() => {
                format!("every {type_name} can always get to where it may stop")
            }
            equations if may_stop_there => {
                format!("every {type_name} can leave `{equations}`, or may stop there")
            }
            equations => format!("every {type_name} can leave `{equations}`"),
        };

        if self.continuation == Continuation::WithoutUnfair {
            text += ", without `unfair` steps";
        }

        // A property about states needs no expansion.
        if let ([(id, left)], Some(states)) = (&valuation[..], &protocol.states[self.ty])
            && *id == states.variable
            && states.values.len() > 1
            && !may_stop_there
        {
            let others = states.values.enumerate().filter(|(_, value)| *value != left);
            let form = Liveness::PossibleEach(others.map(|(state, _)| (self.ty, state)).collect());
            return Temporal::Liveness(NamedLiveness { name, text, form });
        }

        let is_there = all(valuation.iter().map(|&(id, value)| self.has_value(protocol, id, value)));
        Temporal::Response(Box::new(Response {
            name,
            text,
            locals: vec![self.component.clone()],
            from: Some(truth(true)),
            to: any([not(is_there), self.may_stop.clone()]),
            ideal: Vec::new(),
            is_possibility: true,
            span: None,
        }))
    }
}
