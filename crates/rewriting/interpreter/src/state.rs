//! The variables of an instance, assignments to them, and its initial states.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_syntax::ast::data::Variables;
use paramcheck_text::limits::Budget;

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

/// An element, or a field of the record in it.
#[derive(Clone, PartialEq)]
pub(crate) struct Place<'a> {
    element: usize,
    fields: Vec<&'a str>,
    pub(crate) ty: Type<'a>,
}

/// A change to a place. A record is changed field by field.
pub(crate) struct Write<'a> {
    pub(crate) place: Place<'a>,
    pub(crate) effect: Effect<'a>,
}

pub(crate) enum Effect<'a> {
    OneOf(Vec<Value<'a>>),
    Any,
    Insert(BTreeSet<Value<'a>>),
    Remove(BTreeSet<Value<'a>>),
}

/// One instance of a model.
pub(crate) struct Interpreter<'a> {
    pub(crate) declarations: &'a Declarations<'a>,
    pub(crate) architecture: Architecture<'a>,
    pub(crate) elements: Vec<Element<'a>>,
    /// The elements of each variable, by their indices.
    variables: BTreeMap<Variable<'a>, BTreeMap<Vec<Value<'a>>, usize>>,
    /// The initial values, with one write to each place that is not a record.
    initial: Vec<Write<'a>>,
    pub(crate) budget: Budget,
    operations: Cell<u32>,
}

impl<'a> Place<'a> {
    pub(crate) fn field(&self, name: &'a str) -> Outcome<Place<'a>> {
        if let Type::Record(fields) = &self.ty
            && let Some((_, ty)) = fields.iter().find(|(own, _)| *own == name)
        {
            return Ok(Place {
                element: self.element,
                fields: [&self.fields[..], &[name]].concat(),
                ty: ty.clone(),
            });
        }
        Err(undefined("field", name))
    }

    pub(crate) fn read<'s>(&self, state: &'s [Value<'a>]) -> &'s Value<'a> {
        let mut value = &state[self.element];
        for name in &self.fields {
            let Value::Record(fields) = value else { unreachable!("only a record has fields") };
            value = &fields[name];
        }
        value
    }

    /// Stores a value. While an initial state is built, this creates the records around it.
    fn store(&self, state: &mut State<'a>, new: Value<'a>) {
        let mut value = &mut state[self.element];
        for name in &self.fields {
            if *value == Value::None {
                *value = Value::Record(BTreeMap::new());
            }
            let Value::Record(fields) = value else { unreachable!("only a record has fields") };
            value = fields.entry(name).or_insert(Value::None);
        }
        *value = new;
    }
}

impl<'a> Interpreter<'a> {
    /// Creates the variables of an instance. The symbolic parameters range up to `max_parameter`.
    pub(crate) fn new(
        declarations: &'a Declarations<'a>,
        architecture: Architecture<'a>,
        max_parameter: i64,
        budget: &Budget,
    ) -> Outcome<Self> {
        let mut interpreter = Interpreter {
            declarations,
            architecture,
            elements: Vec::new(),
            variables: BTreeMap::new(),
            initial: Vec::new(),
            budget: budget.clone(),
            operations: Cell::new(0),
        };

        for (name, fixed) in &declarations.parameters {
            let place =
                interpreter.add(Variable { owner: None, name }, Vec::new(), Type::Range(0, max_parameter));
            let effect = fixed.map_or(Effect::Any, |value| Effect::OneOf(vec![Value::Integer(value)]));
            interpreter.initial.push(Write { place, effect });
        }
        for variables in &declarations.shared {
            interpreter.declare(None, variables)?;
        }
        for owner in interpreter.architecture.all() {
            interpreter.declare_state(owner);
            for variables in &interpreter.architecture.components[owner].ty.variables {
                interpreter.declare(Some(owner), variables)?;
            }
        }
        Ok(interpreter)
    }

    fn add(&mut self, variable: Variable<'a>, indices: Vec<Value<'a>>, ty: Type<'a>) -> Place<'a> {
        let element = self.elements.len();
        self.variables.entry(variable).or_default().insert(indices.clone(), element);
        self.elements.push(Element { variable, indices, ty: ty.clone() });
        Place { element, fields: Vec::new(), ty }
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
        self.initial.push(Write { place, effect: Effect::OneOf(initial.map(Value::Symbol).collect()) });
    }

    fn declare(&mut self, owner: Option<usize>, variables: &'a Variables) -> Outcome<()> {
        let ty = self.declarations.optional_type(&variables.domain, variables.is_optional)?;
        let overrides = owner.map_or(&[][..], |owner| self.architecture.components[owner].values);
        for declared in &variables.declared {
            let name = text(&declared.name);
            let given = overrides.iter().find(|given| given.name.text == name).map(|given| &given.value);
            let initial =
                given.or(variables.initial.as_ref()).ok_or_else(|| undefined("initial value of", name))?;

            // An array over a type without components has no elements.
            self.variables.entry(Variable { owner, name }).or_default();
            let types: Vec<_> = declared.indices.iter().map(|ty| self.declarations.ty(ty)).try_collect()?;
            for indices in tuples(&types, &self.architecture, &[])? {
                let place = self.add(Variable { owner, name }, indices, ty.clone());
                let mut writes = Vec::new();
                Scope::new(self, &[], owner).assign(place, initial, &mut writes)?;
                self.initial.extend(writes);
            }
        }
        Ok(())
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

    pub(crate) fn place(&self, element: usize) -> Place<'a> {
        Place { element, fields: Vec::new(), ty: self.elements[element].ty.clone() }
    }

    /// Returns the state of a component, if its type has states.
    pub(crate) fn state_of(&self, component: usize, state: &[Value<'a>]) -> Option<&'a str> {
        if self.architecture.components[component].ty.states.is_empty() {
            return None;
        }
        match self.element(Variable { owner: Some(component), name: "state" }, &[]).map(|at| &state[at]) {
            Ok(Value::Symbol(name)) => Some(name),
            _ => unreachable!("a component with states is in one of them"),
        }
    }

    /// Returns the states that can result from applying `writes` in order, in a step with these arguments.
    pub(crate) fn apply(
        &self,
        writes: &[Write<'a>],
        source: &[Value<'a>],
        arguments: &[Value<'a>],
    ) -> Outcome<Vec<State<'a>>> {
        let mut targets = vec![source.to_vec()];
        for (position, Write { place, effect }) in writes.iter().enumerate() {
            let mut later = writes[position + 1..].iter().filter(|later| later.place == *place);
            if later.any(|later| matches!(later.effect, Effect::OneOf(_) | Effect::Any)) {
                continue;
            }

            for target in std::mem::take(&mut targets) {
                let values = match effect {
                    Effect::OneOf(values) => values.clone(),
                    Effect::Any => place.ty.values(&self.architecture, &[source, arguments, &target])?,
                    Effect::Insert(members) => {
                        vec![Value::Set(&place.read(&target).clone().members()? | members)]
                    }
                    Effect::Remove(members) => {
                        vec![Value::Set(&place.read(&target).clone().members()? - members)]
                    }
                };
                if targets.len() + values.len() > MAX_CHOICES {
                    return Err(TOO_LARGE);
                }
                for (mut target, value) in std::iter::repeat_n(target, values.len()).zip(values) {
                    self.tick()?;
                    place.store(&mut target, value);
                    targets.push(target);
                }
            }
        }
        Ok(targets)
    }

    /// Returns all initial states. Equivalent ones may be repeated.
    pub(crate) fn initial_states(&self) -> Outcome<Vec<State<'a>>> {
        let mut states = Vec::new();
        for state in self.apply(&self.initial, &vec![Value::None; self.elements.len()], &[])? {
            if self.is_initial(&state)? {
                states.push(state);
            }
        }
        Ok(states)
    }

    pub(crate) fn is_initial(&self, state: &[Value<'a>]) -> Outcome<bool> {
        for Write { place, effect } in &self.initial {
            if matches!(effect, Effect::OneOf(values) if !values.contains(place.read(state))) {
                return Ok(false);
            }
        }

        let conditions = self.declarations.assumptions.iter().chain(&self.declarations.initial);
        Scope::new(self, state, None).all_hold(conditions.copied())
    }
}
