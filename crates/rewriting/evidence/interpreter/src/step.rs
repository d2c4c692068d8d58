//! Steps: actions, transitions and interactions, with their blocks. A state without steps may be a deadlock.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_syntax::ast::data::{Action, Arithmetic, Block, Expression, Kind, StatementKind};

use crate::architecture::Participant;
use crate::declarations::{Transition, text};
use crate::expression::{Binding, Role, Scope, any, arithmetic, deferred_fault, function};
use crate::state::{Effect, Place, State, SyntaxInterpreter, Variable, Write};
use crate::value::{MARGIN, Type, Value, limited};
use crate::{Halt, Outcome, arguments, undefined, unless_fault};

/// An enabled step with its outcomes.
pub(crate) struct Step<'a> {
    pub(crate) label: Label<'a>,
    /// The possible next states within the bounds; `None` for a runtime error.
    pub(crate) targets: Option<Vec<State<'a>>>,
    /// Whether an argument or some outcome exceeds the bounds. Only then can the list of targets be empty.
    pub(crate) exceeds_bounds: bool,
    /// The next states of a step whose writes beyond the bounds change nothing. An instance may have it, or cut it.
    pub(crate) optional_targets: Vec<State<'a>>,
}

impl Step<'_> {
    pub(crate) fn fails(&self) -> bool {
        self.targets.is_none()
    }
}

/// The identity of a step.
#[derive(Clone, Default)]
pub(crate) struct Label<'a> {
    /// The name of the action; `None` for a transition or an interaction.
    pub(crate) action: Option<&'a str>,
    /// The parameters. The first one of a transition is `self`.
    pub(crate) parameters: Vec<(&'a str, Type<'a>)>,
    pub(crate) arguments: Vec<Value<'a>>,
    pub(crate) participants: Vec<Participant<'a>>,
}

/// The identity of a step, in the form that the text and the lowered model have in common.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Recorded<'a> {
    pub(crate) action: Option<&'a str>,
    /// The arguments, with the fields of a record in its place.
    pub(crate) arguments: Vec<Value<'a>>,
    pub(crate) participants: BTreeSet<Participant<'a>>,
}

/// The enumeration of the steps from one state.
struct Steps<'a, 's> {
    interpreter: &'s SyntaxInterpreter<'a>,
    state: &'s [Value<'a>],
    margin: i64,
    recorded: Option<&'s Recorded<'a>>,
    expected: Option<&'s [Value<'a>]>,
    found: Vec<Step<'a>>,
}

impl<'a> SyntaxInterpreter<'a> {
    /// Returns the steps that are enabled or have a runtime error. Arguments exceed their bounds by at most `margin`.
    pub(crate) fn steps(&self, state: &[Value<'a>], margin: i64) -> Outcome<Vec<Step<'a>>> {
        self.steps_among(state, margin, None, None)
    }

    /// Like [`SyntaxInterpreter::steps`], but evaluates only the steps with the `recorded` label, if there is one.
    /// If a next state is `expected`, others may be omitted.
    pub(crate) fn steps_among(
        &self,
        state: &[Value<'a>],
        margin: i64,
        recorded: Option<&Recorded<'a>>,
        expected: Option<&[Value<'a>]>,
    ) -> Outcome<Vec<Step<'a>>> {
        let mut steps = Steps { interpreter: self, state, margin, recorded, expected, found: Vec::new() };
        for action in &self.declarations.actions {
            steps.add_action(action)?;
        }
        for (owner, component) in self.architecture.components.iter().enumerate() {
            for transition in component.ty.transitions.iter().filter(|transition| transition.port.is_none()) {
                steps.add_internal(owner, transition)?;
            }
        }
        for participants in &self.architecture.interactions {
            steps.synchronize(&Label { participants: participants.clone(), ..Label::default() })?;
        }
        Ok(steps.found)
    }

    /// Whether some step satisfies `test`. Greater and greater arguments are tried, until they exceed all constants.
    pub(crate) fn has_step(&self, state: &[Value<'a>], test: impl Fn(&Step<'a>) -> bool) -> Outcome<bool> {
        let mut margins = vec![0];
        if !self.architecture.capacities.is_empty() {
            margins.extend([MARGIN, 2 * MARGIN + self.declarations.guard_constants()]);
        }
        any(margins, |margin| Ok(self.steps(state, margin)?.iter().any(&test)))
    }

    pub(crate) fn is_deadlock(&self, state: &[Value<'a>]) -> Outcome<bool> {
        let is_in_final_state = |component: usize| {
            let finals = &self.architecture.components[component].ty.finals;
            self.state_of(component, state)
                .is_some_and(|current| finals.iter().any(|set| set.contains(current)))
        };
        let has_ended =
            self.architecture.all().all(is_in_final_state) && !self.architecture.components.is_empty();
        if has_ended || self.has_step(state, |_| true)? {
            return Ok(false);
        }

        let mut scope = Scope::new(self, state, None);
        if any(&self.declarations.final_when, |condition| scope.holds(condition))? {
            return Ok(false);
        }

        let is_unfinished = |component: usize| {
            let mut scope = Scope::new(self, state, Some(component));
            let conditions = &self.architecture.components[component].ty.final_when;
            Ok(!is_in_final_state(component) && !any(conditions, |condition| scope.holds(condition))?)
        };
        Ok(self.architecture.components.is_empty() || any(self.architecture.all(), is_unfinished)?)
    }
}

impl<'a, 's> Steps<'a, 's> {
    /// Returns the scope in which the parameters of a step are bound.
    fn scope(&self, owner: Option<usize>, label: &Label<'a>) -> Scope<'a, 's> {
        let mut scope = Scope::new(self.interpreter, self.state, owner);
        for ((name, _), value) in label.parameters.iter().zip(&label.arguments) {
            scope.bind(name, value.clone());
        }
        scope
    }

    /// Returns the arguments to try for the parameters of `label`, except for `self`, which is the `owner`.
    fn arguments(
        &self,
        label: &Label<'a>,
        owner: Option<usize>,
        guard: Option<&'a Expression>,
    ) -> Outcome<Vec<Vec<Value<'a>>>> {
        let own = Vec::from_iter(owner.map(Value::Component));
        let parameters = &label.parameters[own.len()..];
        let universe = self.interpreter.architecture.universe(self.margin);
        let Some(recorded) = self.recorded else {
            let scope = Scope::new(self.interpreter, self.state, owner);
            return arguments::accepted(scope, parameters, guard, universe);
        };

        match recorded.arguments.strip_prefix(&own[..]) {
            Some(mut scalars) if recorded.action == label.action => {
                arguments::recorded(parameters, &mut scalars, universe, &[self.state])
            }
            _ => Ok(Vec::new()),
        }
    }

    fn add_action(&mut self, action: &'a Action) -> Outcome<()> {
        let parameters = self.interpreter.declarations.signature(&action.behavior.parameters)?;
        let mut label = Label { action: Some(text(&action.name)), parameters, ..Label::default() };
        for arguments in self.arguments(&label, None, action.behavior.guard.as_ref())? {
            label.arguments = arguments;
            let mut scope = self.scope(None, &label);
            match unless_fault(scope.all_hold(&action.behavior.guard))? {
                Some(true) => self.add(&label, scope.run_step(action.behavior.block.as_ref()))?,
                Some(false) => {}
                None => self.add(&label, Err(Halt::Fault))?,
            }
        }
        Ok(())
    }

    fn add_internal(&mut self, owner: usize, transition: &Transition<'a>) -> Outcome<()> {
        if !self.interpreter.state_of(owner, self.state).is_some_and(|state| transition.from.contains(state))
        {
            return Ok(());
        }

        let mut parameters =
            vec![("self", Type::Component(self.interpreter.architecture.components[owner].ty.name))];
        parameters.extend(self.interpreter.declarations.signature(transition.parameters)?);
        let mut label = Label { parameters, ..Label::default() };
        for arguments in self.arguments(&label, Some(owner), transition.guard)? {
            label.arguments = [vec![Value::Component(owner)], arguments].concat();
            let mut scope = self.scope(Some(owner), &label);
            if scope.is_ready(owner, transition)? {
                self.add(&label, scope.take(owner, transition))?;
            }
        }
        Ok(())
    }

    /// Adds a step for each choice of the participants' transitions.
    fn synchronize(&mut self, label: &Label<'a>) -> Outcome<()> {
        self.interpreter.tick()?;
        let is_recorded =
            |it: &Recorded<'a>| label.participants.iter().all(|one| it.participants.contains(one));
        if !self.recorded.is_none_or(is_recorded) {
            return Ok(());
        }

        let mut options = Vec::new();
        for &Participant { component, port } in &label.participants {
            let mut scope = Scope::new(self.interpreter, self.state, Some(component));
            let mut ready = Vec::new();
            for transition in &self.interpreter.architecture.components[component].ty.transitions {
                if transition.port == Some(port) && scope.is_ready(component, transition)? {
                    ready.push(transition);
                }
            }
            options.push(ready);
        }

        for transitions in limited(options.into_iter().multi_cartesian_product())? {
            self.add(label, self.execution(label, &transitions))?;
        }
        Ok(())
    }

    /// Runs the blocks of the participants.
    fn execution(&self, label: &Label<'a>, transitions: &[&Transition<'a>]) -> Outcome<Vec<Write<'a>>> {
        let mut writes = Vec::new();
        for (&Participant { component, .. }, transition) in label.participants.iter().zip(transitions) {
            writes.extend(
                Scope::new(self.interpreter, self.state, Some(component)).take(component, transition)?,
            );
        }
        Ok(writes)
    }

    fn add(&mut self, label: &Label<'a>, execution: Outcome<Vec<Write<'a>>>) -> Outcome<()> {
        let interpreter = self.interpreter;
        interpreter.tick()?;
        let mut arguments = label.parameters.iter().zip(&label.arguments);
        let has_large_argument = arguments.any(|((_, ty), value)| !interpreter.architecture.fits(ty, value));
        let mut step = Step {
            label: label.clone(),
            targets: None,
            exceeds_bounds: has_large_argument,
            optional_targets: Vec::new(),
        };

        if let Some(writes) = unless_fault(execution)? {
            // A step that chooses from a type without values is not enabled.
            let targets = interpreter.apply(&writes, self.state, &label.arguments, self.expected)?;
            if targets.is_empty() {
                return Ok(());
            }
            let targets =
                targets.into_iter().map(|target| interpreter.with_history(target, false)).try_collect()?;
            let is_cut = has_large_argument || writes.iter().any(|write| interpreter.exceeds_bounds(write));
            step.exceeds_bounds = is_cut || writes.iter().any(|write| interpreter.is_free(write));
            step.targets = Some(if is_cut { Vec::new() } else { targets });

            let (beyond, within): (Vec<_>, Vec<_>) =
                writes.into_iter().partition(|write| interpreter.exceeds_bounds(write));
            let changes_nothing = |Write { place, effect }: &Write<'a>| {
                let Effect::OneOf(values) = effect else { return false };
                values.iter().all(|value| value == interpreter.read(place, self.state))
            };
            if is_cut && !has_large_argument && beyond.iter().all(changes_nothing) {
                step.optional_targets =
                    interpreter.apply(&within, self.state, &label.arguments, self.expected)?;
            }
        }
        self.found.push(step);
        Ok(())
    }
}

impl<'a> Scope<'a, '_> {
    /// Whether a component is in a source state of a transition, whose guard holds or has a runtime error.
    fn is_ready(&mut self, owner: usize, transition: &Transition<'a>) -> Outcome<bool> {
        let is_source = self
            .interpreter
            .state_of(owner, self.state)
            .is_some_and(|current| transition.from.contains(current));
        Ok(is_source && unless_fault(self.all_hold(transition.guard))? != Some(false))
    }

    /// Runs a transition that is ready: first its block, and then its arrow.
    fn take(&mut self, owner: usize, transition: &Transition<'a>) -> Outcome<Vec<Write<'a>>> {
        let is_enabled = self.all_hold(transition.guard)?;
        assert!(is_enabled, "the transition is ready");

        let mut writes = self.run_step(transition.block)?;
        if let Some(target) = transition.to {
            let place = self.interpreter.place(Variable { owner: Some(owner), name: "state" }, &[])?;
            store(place, Value::symbol(target), &mut writes)?;
        }
        Ok(writes)
    }

    /// Runs the outermost block of a step.
    fn run_step(&mut self, block: Option<&'a Block>) -> Outcome<Vec<Write<'a>>> {
        let mut writes = Vec::new();
        self.run(block, &mut writes)?;
        Ok(writes)
    }

    /// Runs the statements of a block in order, and appends their writes. Outside the block, these are visible only
    /// after the enclosing statement or iteration.
    pub(crate) fn run(&mut self, block: Option<&'a Block>, writes: &mut Vec<Write<'a>>) -> Outcome<()> {
        let outer_bindings = self.bindings.len();
        let outer_writes = self.progress.time();
        for statement in block.into_iter().flat_map(|block| &block.statements) {
            let earlier = writes.len();
            self.execute(&statement.kind, writes)?;
            self.progress.writes.borrow_mut().extend_from_slice(&writes[earlier..]);
        }

        self.bindings.truncate(outer_bindings);
        self.progress.writes.borrow_mut().truncate(outer_writes);
        Ok(())
    }

    fn execute(&mut self, statement: &'a StatementKind, writes: &mut Vec<Write<'a>>) -> Outcome<()> {
        match statement {
            StatementKind::Assign(sides) if let Some(array) = self.row(&sides[0]).transpose() => {
                match array.and_then(|array| self.copy(&array, &sides[1], writes)) {
                    Err(Halt::Fault) if self.interpreter.has_empty_type() => Err(deferred_fault()),
                    outcome => outcome,
                }
            }
            StatementKind::Assign(sides) => match self.place(&sides[0]) {
                Err(Halt::Fault) if self.interpreter.has_empty_type() && self.may_be_compound(&sides[0]) => {
                    Err(deferred_fault())
                }
                place => self.assign(place?, &sides[1], writes),
            },
            StatementKind::Update(operator, sides) => {
                let operand = self.value(&sides[1])?;
                let inserts = *operator == Arithmetic::Add && operand != Value::Set(BTreeSet::new());
                match self.place(&sides[0]) {
                    Err(Halt::Fault) if !inserts && self.may_be_compound(&sides[0]) => Err(deferred_fault()),
                    place => self.update(place?, *operator, operand, writes),
                }
            }
            StatementKind::Assert(condition) => self.holds(condition)?.then_some(()).ok_or(Halt::Fault),
            StatementKind::Let(name, expression) if let Some(row) = self.row(expression)? => {
                self.bind_snapshot(text(name), row)
            }
            StatementKind::Let(name, expression) => {
                let value = Ok(self.value(expression)?);
                self.bindings.push(Binding { name: text(name), value, role: Role::Let });
                Ok(())
            }
            StatementKind::Call(name, arguments) => self.run_procedure(text(name), arguments, writes),

            StatementKind::If(branches, otherwise) => {
                for (condition, block) in branches {
                    if self.holds(condition)? {
                        return self.run(Some(block), writes);
                    }
                }
                self.run(otherwise.as_ref(), writes)
            }
            StatementKind::For(binder, block) => self.run_loop(binder, block, writes),
        }
    }

    /// Evaluates the arguments in order, and runs the procedure `name` with no other local names.
    fn run_procedure(
        &mut self,
        name: &'a str,
        arguments: &'a [Expression],
        writes: &mut Vec<Write<'a>>,
    ) -> Outcome<()> {
        let declarations = self.interpreter.declarations;
        let procedure = declarations.procedures.get(name).ok_or_else(|| undefined("procedure", name))?;

        let mut callee = self.global();
        for ((name, ty), argument) in
            declarations.signature(&procedure.parameters)?.into_iter().zip(arguments)
        {
            callee.bindings.push(Binding {
                name,
                value: Ok(self.value(argument)?),
                role: Role::Argument(ty),
            });
        }
        callee.nested(|callee| callee.run(Some(&procedure.body), writes))
    }

    fn place(&mut self, target: &'a Expression) -> Outcome<Place<'a>> {
        match &target.kind {
            Kind::Parenthesized(inner) => self.place(inner),
            Kind::Name(name) => {
                let variable = self.variable(text(name)).ok_or_else(|| undefined("variable", text(name)))?;
                self.interpreter.place(variable, &[])
            }
            Kind::Field(base, name) => match self.value(base)? {
                Value::Record(_) => self.place(base)?.field(text(name)),
                owner => self
                    .interpreter
                    .place(Variable { owner: Some(owner.component()?), name: text(name) }, &[]),
            },
            Kind::Index(base, indices) => {
                if let Some(array) = self.array(base, 0)? {
                    return self.interpreter.place(array, &self.values(indices)?);
                }
                let length = self.value(base)?.elements()?.len();
                Ok(self.place(base)?.at(self.value(&indices[0])?.position(length)?))
            }
            _ => Err(Halt::Undefined("an expression that is used as a variable".to_owned())),
        }
    }

    /// Appends the writes of `place := source`, where the source or some of its fields may be `any`.
    pub(crate) fn assign(
        &mut self,
        place: Place<'a>,
        source: &'a Expression,
        writes: &mut Vec<Write<'a>>,
    ) -> Outcome<()> {
        let is_any = source.is_word("any");
        match (&source.kind, &place.ty) {
            (Kind::Parenthesized(inner), _) => self.assign(place, inner, writes)?,
            (Kind::Record(fields), _) => {
                for field in fields {
                    self.assign(place.field(text(&field.name))?, &field.value, writes)?;
                }
            }
            (_, Type::Record(fields)) if is_any => {
                for (name, _) in fields {
                    self.assign(place.field(name)?, source, writes)?;
                }
            }
            _ if is_any => writes.push(Write { place, effect: Effect::Any }),
            _ => store(place, self.value(source)?, writes)?,
        }
        Ok(())
    }

    /// Appends the write of `place += operand` or `place -= operand`.
    fn update(
        &self,
        place: Place<'a>,
        operator: Arithmetic,
        operand: Value<'a>,
        writes: &mut Vec<Write<'a>>,
    ) -> Outcome<()> {
        let Type::Set(member) = &place.ty else {
            let value = match self.current(&place)? {
                sequence @ Value::Sequence(_) => function("append", vec![sequence, operand])?,
                number => arithmetic(operator, number, operand)?,
            };
            return store(place, value, writes);
        };

        let members = if let Value::Set(members) = operand { members } else { BTreeSet::from([operand]) };
        let effect = match operator {
            Arithmetic::Add if members.iter().all(|value| member.contains(value)) => Effect::Insert(members),
            Arithmetic::Add => return Err(Halt::Fault),
            Arithmetic::Subtract => Effect::Remove(members),
            Arithmetic::Multiply | Arithmetic::Divide | Arithmetic::Modulo => {
                unreachable!("only `+=` and `-=` are statements")
            }
        };
        writes.push(Write { place, effect });
        Ok(())
    }
}

/// Appends the writes that store a value. One outside the type of the place is a runtime error.
pub(crate) fn store<'a>(place: Place<'a>, value: Value<'a>, writes: &mut Vec<Write<'a>>) -> Outcome<()> {
    match value {
        _ if !place.ty.contains(&value) => return Err(Halt::Fault),
        Value::Record(fields) => {
            for (name, field) in fields {
                store(place.field(name)?, field, writes)?;
            }
        }
        value => writes.push(Write { place, effect: Effect::OneOf(vec![value]) }),
    }
    Ok(())
}
