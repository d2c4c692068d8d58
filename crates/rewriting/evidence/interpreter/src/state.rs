//! The variables of an instance, assignments to them, and its initial states.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_syntax::ast::data::{self, Expression, Kind, Variables};

use crate::architecture::Architecture;
use crate::declarations::{Declarations, text};
use crate::expression::Scope;
use crate::value::{MAX_CHOICES, Type, Value, tuples};
use crate::{Halt, Outcome, TOO_LARGE, undefined};

/// The number of operations between two checks of the budget.
const OPERATIONS_PER_CHECK: u32 = 1_024;

/// The value of each [`Element`] of an instance.
pub(crate) type State<'a> = Vec<Value<'a>>;

/// A variable, shared or of one component.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Variable<'a> {
    pub(crate) owner: Option<usize>,
    pub(crate) name: &'a str,
}

/// An element of an array, or a variable without indices.
pub(crate) struct Element<'a> {
    pub(crate) variable: Variable<'a>,
    pub(crate) indices: Vec<Value<'a>>,
    pub(crate) ty: Type<'a>,
}

/// An element, or a part of the record or the sequence in it.
#[derive(Clone, PartialEq)]
pub(crate) struct Place<'a> {
    pub(crate) element: usize,
    indices: Vec<Value<'a>>,
    /// Whether an index exceeds its bound. Then the place has its initial value, which is that of `element`.
    is_beyond: bool,
    path: Vec<Selector<'a>>,
    pub(crate) ty: Type<'a>,
}

#[derive(Clone, Copy, PartialEq)]
enum Selector<'a> {
    Field(&'a str),
    Position(usize),
}

/// A change to a place. A record is changed field by field.
#[derive(Clone)]
pub(crate) struct Write<'a> {
    pub(crate) place: Place<'a>,
    pub(crate) effect: Effect<'a>,
}

#[derive(Clone)]
pub(crate) enum Effect<'a> {
    OneOf(Vec<Value<'a>>),
    Any,
    Insert(BTreeSet<Value<'a>>),
    Remove(BTreeSet<Value<'a>>),
}

/// One instance of a model.
pub(crate) struct SyntaxInterpreter<'a> {
    pub(crate) declarations: &'a Declarations<'a>,
    pub(crate) architecture: Architecture<'a>,
    pub(crate) elements: Vec<Element<'a>>,
    /// The elements of each variable, by their indices.
    variables: BTreeMap<Variable<'a>, BTreeMap<Vec<Value<'a>>, usize>>,
    /// The index types of each array.
    pub(crate) arrays: BTreeMap<Variable<'a>, Vec<Type<'a>>>,
    /// The initial value of each element that has only one.
    untouched: State<'a>,
    /// The initial values, with one write to each place that is not a record.
    initial: Vec<Write<'a>>,
    /// The numbers with their initial values, if these may depend on the parameters.
    computed: Vec<(Place<'a>, &'a Expression)>,
    pub(crate) budget: Budget,
    operations: Cell<u32>,
}

impl<'a> Place<'a> {
    pub(crate) fn field(&self, name: &'a str) -> Outcome<Place<'a>> {
        if let Type::Record(fields) = self.ty.content()
            && let Some((_, ty)) = fields.iter().find(|(field, _)| *field == name)
        {
            return Ok(self.part(Selector::Field(name), ty));
        }
        Err(undefined("field", name))
    }

    /// Returns the place of an element of this sequence.
    pub(crate) fn at(&self, position: usize) -> Place<'a> {
        let Type::Sequence(ty) = &self.ty else { unreachable!("only a sequence has positions") };
        self.part(Selector::Position(position), ty)
    }

    /// Whether one of the two places is the other, or a part of it.
    pub(crate) fn overlaps(&self, other: &Place<'a>) -> bool {
        self.element == other.element
            && self.indices == other.indices
            && self.path.iter().zip(&other.path).all(|(left, right)| left == right)
    }

    fn part(&self, selector: Selector<'a>, ty: &Type<'a>) -> Place<'a> {
        Place { path: [&self.path[..], &[selector]].concat(), ty: ty.clone(), ..self.clone() }
    }

    /// Returns the value of the place in `state`, if it is a whole element, and a number of its type.
    fn number_in(&self, state: &[Value<'a>]) -> Option<Value<'a>> {
        let value = &state[self.element];
        let is_number = self.path.is_empty() && matches!(value, Value::Integer(_));
        (is_number && self.ty.contains(value)).then(|| value.clone())
    }

    /// Returns the value of the place, given that of its element. It is `none` in a record that has not been created.
    pub(crate) fn select<'s>(&self, element: &'s Value<'a>) -> &'s Value<'a> {
        let mut value = element;
        for selector in &self.path {
            value = match (value, selector) {
                (Value::Record(fields), Selector::Field(name)) => fields.get(name).unwrap_or(&Value::None),
                (Value::None, _) => value,
                (Value::Sequence(elements), Selector::Position(position)) => &elements[*position],
                _ => unreachable!("a place has the type of its value"),
            };
        }
        value
    }

    /// Stores a value in that of the place's element. This creates the missing records around it.
    pub(crate) fn store(&self, element: &mut Value<'a>, new: Value<'a>) -> Outcome<()> {
        let mut value = element;
        for selector in &self.path {
            if *value == Value::None {
                *value = Value::Record(BTreeMap::new());
            }
            value = match (value, *selector) {
                (Value::Record(fields), Selector::Field(name)) => fields.entry(name).or_insert(Value::None),
                (Value::Sequence(elements), Selector::Position(position)) => {
                    let removed = || Halt::Undefined("an assignment to a removed element".to_owned());
                    elements.get_mut(position).ok_or_else(removed)?
                }
                _ => unreachable!("a place has the type of its value"),
            };
        }
        *value = new;
        Ok(())
    }
}

impl<'a> SyntaxInterpreter<'a> {
    /// Creates the variables of an instance. Each symbolic parameter ranges up to `max_parameter` of its name.
    pub(crate) fn new(
        declarations: &'a Declarations<'a>,
        architecture: Architecture<'a>,
        max_parameter: impl Fn(&str) -> i64,
        budget: &Budget,
    ) -> Outcome<Self> {
        let mut interpreter = SyntaxInterpreter {
            declarations,
            architecture,
            elements: Vec::new(),
            variables: BTreeMap::new(),
            arrays: BTreeMap::new(),
            untouched: Vec::new(),
            initial: Vec::new(),
            computed: Vec::new(),
            budget: budget.clone(),
            operations: Cell::new(0),
        };

        for (name, fixed) in &declarations.parameters {
            let place = interpreter.add(
                Variable { owner: None, name },
                Vec::new(),
                Type::Range(0, max_parameter(name)),
            );
            let effect = fixed.map_or(Effect::Any, |value| Effect::OneOf(vec![Value::Integer(value)]));
            interpreter.initial.push(Write { place, effect });
        }
        for variables in &declarations.shared {
            interpreter.declare(None, variables)?;
        }
        for name in &declarations.recorded {
            let parameters = declarations.signature(&declarations.definitions[name].parameters)?;
            interpreter.variables.entry(Variable { owner: None, name }).or_default();
            for indices in
                tuples(parameters.iter().map(|(_, ty)| ty), interpreter.architecture.universe(0), &[])?
            {
                interpreter.add(Variable { owner: None, name }, indices, Type::Bool);
            }
        }
        for owner in interpreter.architecture.all() {
            interpreter.declare_state(owner);
            for variables in &interpreter.architecture.components[owner].ty.variables {
                interpreter.declare(Some(owner), variables)?;
            }
        }

        interpreter.untouched = vec![Value::None; interpreter.elements.len()];
        for Write { place, effect } in &interpreter.initial {
            if let Effect::OneOf(values) = effect
                && let [only] = &values[..]
            {
                place.store(&mut interpreter.untouched[place.element], only.clone())?;
            }
        }
        Ok(interpreter)
    }

    fn add(&mut self, variable: Variable<'a>, indices: Vec<Value<'a>>, ty: Type<'a>) -> Place<'a> {
        let element = self.elements.len();
        self.variables.entry(variable).or_default().insert(indices.clone(), element);
        self.elements.push(Element { variable, indices: indices.clone(), ty: ty.clone() });
        Place { element, indices, is_beyond: false, path: Vec::new(), ty }
    }

    fn declare_state(&mut self, owner: usize) {
        let component = &self.architecture.components[owner];
        let ty = component.ty;
        if ty.states.is_empty() {
            return;
        }

        let sets = component.initial.map_or(ty.initial.clone(), |states| vec![states]);
        let initial = ty.states.iter().copied().filter(|state| sets.iter().any(|set| set.contains(state)));
        let variable = Variable { owner: Some(owner), name: "state" };
        let place = self.add(variable, Vec::new(), Type::Enumeration(ty.states.clone()));
        self.initial.push(Write { place, effect: Effect::OneOf(initial.map(Value::symbol).collect()) });
    }

    fn declare(&mut self, owner: Option<usize>, variables: &'a Variables) -> Outcome<()> {
        let bound = self.counter_bound(&variables.domain);
        let ty = match bound {
            Some(bound) => Type::Range(0, bound),
            None => self.declarations.ty(&variables.domain)?,
        };

        let overrides = owner.map_or(&[][..], |owner| self.architecture.components[owner].values);
        for declared in &variables.declared {
            let name = text(&declared.name);
            let given = overrides.iter().find(|given| given.name.text == name).map(|given| &given.value);
            let initial =
                given.or(variables.initial.as_ref()).ok_or_else(|| undefined("initial value of", name))?;

            // An array over a type without components has no elements.
            self.variables.entry(Variable { owner, name }).or_default();
            let types: Vec<_> = declared.indices.iter().map(|ty| self.declarations.ty(ty)).try_collect()?;
            if !types.is_empty() {
                self.arrays.insert(Variable { owner, name }, types.clone());
            }

            // An infinite array starts with a constant, which its elements beyond the bounds keep.
            let is_constant = matches!(initial.kind, Kind::Number(0))
                || types.iter().any(|ty| matches!(ty, Type::Natural(_) | Type::Integer(_) | Type::Data(_)));
            let is_unbounded = matches!(ty, Type::Natural(_) | Type::Integer(_));
            let is_computed = bound.is_some() || is_unbounded && self.depends_on_instance(initial);
            for indices in tuples(&types, self.architecture.universe(0), &[])? {
                let place = self.add(Variable { owner, name }, indices, ty.clone());
                if is_computed && !is_constant {
                    self.computed.push((place.clone(), initial));
                    self.initial.push(Write { place, effect: Effect::Any });
                    continue;
                }

                let mut writes = Vec::new();
                Scope::new(self, &[], owner).assign(place, initial, &mut writes)?;
                self.initial.extend(writes);
            }
        }
        Ok(())
    }

    /// Whether an expression names a size, a `param`, or a definition that could use them.
    fn depends_on_instance(&self, expression: &Expression) -> bool {
        let is_direct = match &expression.kind {
            Kind::Count(_) => true,
            Kind::Name(name) | Kind::Call(name, _) => {
                self.declarations.parameters.contains_key(text(name))
                    || self.declarations.definitions.contains_key(text(name))
            }
            _ => false,
        };
        is_direct || expression.operands().into_iter().any(|operand| self.depends_on_instance(operand))
    }

    /// Returns the number of components of type `C`, if the type is `0..#C`.
    fn counter_bound(&self, written: &'a data::Type) -> Option<i64> {
        let data::Type::Range(bounds) = written else { return None };
        let Kind::Count(term) = &bounds[1].kind else { return None };
        Some(self.architecture.of_type(text(&term.state)).count() as i64)
    }

    /// Counts one operation against the budget.
    pub(crate) fn tick(&self) -> Outcome<()> {
        self.operations.set((self.operations.get() + 1) % OPERATIONS_PER_CHECK);
        if self.operations.get() == 0 {
            self.budget.check()?;
        }
        Ok(())
    }

    /// Whether some component type has no component, so that a set may have no possible member.
    pub(crate) fn has_empty_type(&self) -> bool {
        self.declarations.components.keys().any(|ty| self.architecture.of_type(ty).next().is_none())
    }

    pub(crate) fn has(&self, variable: Variable<'a>) -> bool {
        self.variables.contains_key(&variable)
    }

    /// Returns the position of an element. An index outside its type is a runtime error.
    pub(crate) fn element(&self, variable: Variable<'a>, indices: &[Value<'a>]) -> Outcome<usize> {
        let elements = self.variables.get(&variable).ok_or_else(|| undefined("variable", variable.name))?;
        elements.get(indices).copied().ok_or(Halt::Fault)
    }

    /// Like [`SyntaxInterpreter::element`], but the indices may exceed their bounds.
    pub(crate) fn place(&self, variable: Variable<'a>, indices: &[Value<'a>]) -> Outcome<Place<'a>> {
        let mut within = indices.to_vec();
        for (ty, index) in self.arrays.get(&variable).into_iter().flatten().zip(&mut within) {
            if !self.architecture.fits(ty, index)
                && let Value::Integer(number) | Value::Opaque(_, number) = index
            {
                *number = 0;
            }
        }

        let element = self.element(variable, &within)?;
        Ok(Place {
            element,
            indices: indices.to_vec(),
            is_beyond: within != indices,
            path: Vec::new(),
            ty: self.elements[element].ty.clone(),
        })
    }

    pub(crate) fn read<'s>(&'s self, place: &Place<'a>, state: &'s [Value<'a>]) -> &'s Value<'a> {
        place.select(self.element_of(place, state))
    }

    /// Returns the value of the element that `place` is, or is a part of.
    pub(crate) fn element_of<'s>(&'s self, place: &Place<'a>, state: &'s [Value<'a>]) -> &'s Value<'a> {
        if place.is_beyond { &self.untouched[place.element] } else { &state[place.element] }
    }

    /// Whether a write stores a value, or uses an index, that exceeds the bounds.
    pub(crate) fn exceeds_bounds(&self, Write { place, effect }: &Write<'a>) -> bool {
        let fits = |value: &Value<'a>| self.architecture.fits(&place.ty, value);
        let singleton = |member: &Value<'a>| Value::Set([member.clone()].into());
        match effect {
            Effect::Any => place.is_beyond,
            Effect::OneOf(values) => place.is_beyond || !values.iter().all(fits),
            Effect::Insert(members) => {
                members.iter().any(|member| place.is_beyond || !fits(&singleton(member)))
            }
            Effect::Remove(members) => {
                place.is_beyond
                    && members.iter().map(singleton).any(|set| place.ty.contains(&set) && fits(&set))
            }
        }
    }

    /// Whether a write chooses among more values than the instance has.
    pub(crate) fn is_free(&self, Write { place, effect }: &Write<'a>) -> bool {
        matches!(effect, Effect::Any) && self.is_unbounded(&place.ty)
    }

    fn is_unbounded(&self, ty: &Type<'a>) -> bool {
        match ty.content() {
            Type::Record(fields) => fields.iter().any(|(_, ty)| self.is_unbounded(ty)),
            Type::Natural(_) | Type::Integer(_) => true,
            Type::Data(sort) => self.architecture.capacities.contains_key(sort.name),
            _ => false,
        }
    }

    /// Returns the state of a component, if its type has states.
    pub(crate) fn state_of(&self, component: usize, state: &[Value<'a>]) -> Option<&'a str> {
        if self.architecture.components[component].ty.states.is_empty() {
            return None;
        }
        match self.element(Variable { owner: Some(component), name: "state" }, &[]).map(|at| &state[at]) {
            Ok(Value::Symbol(name)) => Some(name),
            Ok(Value::None) => Some("none"),
            _ => unreachable!("a component with states is in one of them"),
        }
    }

    /// Returns the states that can result from applying `writes` in order, in a step with these arguments. If a state
    /// is `expected`, others may be omitted.
    pub(crate) fn apply(
        &self,
        writes: &[Write<'a>],
        source: &[Value<'a>],
        arguments: &[Value<'a>],
        expected: Option<&[Value<'a>]>,
    ) -> Outcome<Vec<State<'a>>> {
        let mut targets = vec![source.to_vec()];
        for (position, Write { place, effect }) in writes.iter().enumerate() {
            let mut later = writes[position + 1..].iter().filter(|later| later.place == *place);
            let is_overridden = later.any(|later| matches!(later.effect, Effect::OneOf(_) | Effect::Any));
            // A write in between may need the positions of a sequence.
            if place.is_beyond || is_overridden && !matches!(place.ty, Type::Sequence(_)) {
                continue;
            }

            for target in std::mem::take(&mut targets) {
                let values = match effect {
                    Effect::OneOf(values) => values.clone(),
                    Effect::Any if let Some(value) = expected.and_then(|state| place.number_in(state)) => {
                        vec![value]
                    }
                    Effect::Any => {
                        place.ty.values(self.architecture.universe(0), &[source, arguments, &target])?
                    }
                    Effect::Insert(members) => {
                        vec![Value::Set(&self.read(place, &target).clone().members()? | members)]
                    }
                    Effect::Remove(members) => {
                        vec![Value::Set(&self.read(place, &target).clone().members()? - members)]
                    }
                };
                if targets.len() + values.len() > MAX_CHOICES {
                    return Err(TOO_LARGE);
                }
                for (mut target, value) in std::iter::repeat_n(target, values.len()).zip(values) {
                    // Each target has its own copy of a set.
                    let members = if let Value::Set(members) = &value { members.len() } else { 0 };
                    (0..=members).try_for_each(|_| self.tick())?;
                    place.store(&mut target[place.element], value)?;
                    targets.push(target);
                }
            }
        }
        Ok(targets)
    }

    /// Returns all initial states that fit the bounds. Equivalent ones may be repeated.
    pub(crate) fn initial_states(&self) -> Outcome<Vec<State<'a>>> {
        let mut states = Vec::new();
        for state in self.apply(&self.initial, &vec![Value::None; self.elements.len()], &[], None)? {
            let state = self.with_history(state, true)?;
            let mut values = self.elements.iter().zip_eq(&state);
            let fits = values.all(|(element, value)| self.architecture.fits(&element.ty, value));
            if fits && self.is_initial(&state)? {
                states.push(state);
            }
        }
        Ok(states)
    }

    pub(crate) fn is_initial(&self, state: &[Value<'a>]) -> Outcome<bool> {
        for Write { place, effect } in &self.initial {
            if matches!(effect, Effect::OneOf(values) if !values.contains(self.read(place, state))) {
                return Ok(false);
            }
        }

        for (place, initial) in &self.computed {
            if Scope::new(self, state, None).value(initial)? != *self.read(place, state) {
                return Ok(false);
            }
        }

        let conditions = self.declarations.assumptions.iter().chain(&self.declarations.initial);
        Ok(Scope::new(self, state, None).all_hold(conditions.copied())?
            && self.with_history(state.to_vec(), true)? == state)
    }
}
