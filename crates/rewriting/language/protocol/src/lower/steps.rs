//! Lowers the initial values, actions, transitions and properties of a protocol whose declarations are complete.

pub(crate) mod assignment;
pub(crate) mod each;
pub(crate) mod faults;
pub(crate) mod forwarding;
pub mod hints;
pub mod history;
mod loops;
pub(crate) mod procedures;
mod snapshots;
pub(crate) mod statement;
pub(crate) mod temporal;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::bounds::MAX_BOUND;
use paramcheck_rewriting_rules::codes::errors;
use paramcheck_rewriting_rules::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_rules::error::print::print_formula;
use paramcheck_rewriting_syntax::ast::data::{
    self, Behavior, Definition, Expression, Parameters, Procedure, Variables,
};
use paramcheck_rewriting_syntax::ast::{self, Atom, ComponentItem, Item, Model, StateSet};
use paramcheck_rewriting_syntax::print;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::declarations::{defined_twice, field, unused_initial};
use super::{did_you_mean, items};
use crate::codes;
use crate::lower::declarations::architecture::{LocatedAtom, located_atoms};
use crate::lower::declarations::counters;
use crate::lower::declarations::types::{check_bindable, resolve};
use crate::lower::values::expression::{Context, Lowering, Origin, Scope};
use crate::lower::values::numbers::{initial_number, is_fixed, is_nonnegative, start_with};
use crate::lower::values::optional::unused;
use crate::lower::values::places::{Target, known_field};
use crate::lower::values::sequences;
use crate::lower::values::value::{Value, compatible_field, field_values};
use crate::lower::values::variants::check_choice;
use crate::model::names::Global;
use crate::model::notation::{DataType, Parameter};
use crate::model::{
    Action, Arrow, Body, Domain, Expr, ExprKind, ExprOrigin, Initial, Local, Override, PortTransition,
    Protocol, Safety, SafetyKind, Statement, States, Type, VariableId, build,
};

/// The maximum number of states that a hint lists.
const MAX_LISTED: usize = 8;

/// Checks each `def` by itself, so that its errors are reported once and at their own positions.
pub(crate) fn check_definitions(model: &Model, protocol: &mut Protocol, report: &mut Vec<Diagnostic>) {
    let mut invalid = Vec::new();
    let mut scope = Scope::new(protocol);
    for item in &model.items {
        let (name, checked) = match item {
            Item::Definition(definition) if history::operands(protocol, definition).is_none() => {
                let Definition { name, parameters, body, .. } = definition;
                (name, check_body(&mut scope, name, parameters, body.span, |scope| scope.operand(body)))
            }
            Item::Procedure(Procedure { name, parameters, body, .. }) => {
                (name, check_body(&mut scope, name, parameters, body.span, |scope| scope.block(body)))
            }
            _ => continue,
        };
        if let Err(error) = &checked {
            invalid.push((name.text.clone(), error.clone()));
        }
        report.extend(scope.errors(checked));
    }
    report.extend(scope.warnings);
    protocol.names.invalid.extend(invalid);
}

/// Runs `lower` on the `body` of the `def` with this name, for arbitrary arguments.
fn check_body<'a, T>(
    scope: &mut Scope<'a>,
    name: &Ident,
    parameters: &[Parameters],
    body: Span,
    lower: impl FnOnce(&mut Scope<'a>) -> Lowering<T>,
) -> Lowering<()> {
    scope.enter(Context::Definition);
    for group in parameters {
        let ty = resolve(scope.protocol, &group.domain)?;
        for parameter in &group.names {
            scope.bind_general(parameter, &ty, Origin::Parameter)?;
        }
    }

    let bindings = std::mem::take(&mut scope.bindings);
    scope.within(name, body, bindings, lower)?;
    Ok(())
}

/// Fills in everything that the declarations of `protocol` leave open.
pub(crate) fn lower(model: &Model, protocol: &mut Protocol, report: &mut Vec<Diagnostic>) {
    super::termination::lower(model, protocol, report);
    let declarations = protocol.clone();
    let ports = declarations.architecture.ports.enumerate().map(|(id, name)| (name.as_str(), id)).collect();
    let mut state_ids = FxHashMap::default();
    for (owner, ty) in declarations.architecture.types.enumerate() {
        state_ids.extend(ty.states.enumerate().map(|(id, state)| ((owner, state.name.as_str()), id)));
    }
    let mut lowerer = Lowerer {
        scope: Scope::new(&declarations),
        ports,
        state_ids,
        protocol,
        actions: FxHashMap::default(),
    };

    lowerer.initialize(model, report);

    let mut follow_ups = Vec::new();
    let mut types = declarations.architecture.types.indices();
    for item in &model.items {
        let Item::Component(component) = item else {
            let errors = if names_property(&declarations, item) { &mut follow_ups } else { &mut *report };
            let lowered = lowerer.item(item);
            errors.extend(lowerer.scope.errors(lowered));
            continue;
        };
        let Some(owner) = types.next() else { unreachable!("the architecture has every component type") };
        for item in &component.items {
            let lowered = lowerer.statement(owner, item);
            report.extend(lowerer.scope.errors(lowered));
        }
    }

    // An error in a property recurs in each property that names it.
    let errors = report.iter().filter(|diagnostic| diagnostic.is_error());
    let mut messages: FxHashSet<_> = errors.map(|error| error.message.clone()).collect();
    report.extend(follow_ups.into_iter().filter(|error| messages.insert(error.message.clone())));

    let system = &declarations.architecture;
    for LocatedAtom { written, creations } in located_atoms(model, system) {
        match lowerer.atom(written) {
            Ok(values) if written.has_brackets() => {
                let brackets = Override { atoms: creations, values, span: written.span };
                lowerer.protocol.overrides.push(brackets);
            }
            Ok(_) => {}
            // A missing `init` affects every atom of its type.
            Err(error)
                if *error.code == errors::NO_INITIAL_STATE
                    && report.iter().any(|earlier| earlier.message == error.message) => {}
            Err(error) => report.push(error),
        }
    }

    // The architecture has lowered `critical` and the `forbid` patterns.
    for error in &system.errors {
        let span = if error.name == "critical" {
            items!(model, Critical).next().map(|critical| critical.span)
        } else {
            None
        };
        lowerer.protocol.properties.push(Safety {
            name: error.name.clone(),
            kind: SafetyKind::Error,
            text: print_formula(system, &error.formula),
            error: Expr::condition(ExprKind::Formula(error.formula.clone()), span.unwrap_or_default()),
            ideal: None,
            has_free_witness: false,
            span,
        });
    }
    lowerer.protocol.properties.sort_by_key(|property| property.span);
    lowerer.protocol.names.forwarded = lowerer.scope.forwarded;
    report.extend(lowerer.scope.warnings);
}

/// Whether `item` is a safety property that has the name of one as an operand.
fn names_property(protocol: &Protocol, item: &Item) -> bool {
    let Item::Safety(safety) = item else { return false };
    safety.body.names().iter().any(|name| protocol.names.errors.contains_key(&name.text))
}

/// Lowers an invariant or an error condition.
pub(crate) fn safety(scope: &mut Scope<'_>, safety: &data::Safety) -> Lowering<Safety> {
    scope.enter_property(&safety.name);
    let kind = safety.kind;
    let condition = scope.condition(&safety.body)?;
    let error = if kind.is_invariant() { condition.negated() } else { condition };
    Ok(Safety {
        name: safety.name.text.clone(),
        kind,
        text: print::one_line(&safety.body),
        error,
        ideal: None,
        has_free_witness: false,
        span: Some(safety.span),
    })
}

fn parameters(scope: &mut Scope<'_>, written: &[Parameters]) -> Lowering<Vec<Local>> {
    let mut locals = Vec::new();
    for group in written {
        let ty = resolve(scope.protocol, &group.domain)?;
        if let DataType::Set(Some(member)) = &ty {
            for name in &group.names {
                locals.push(scope.bind_subset(name, member, group.domain.span())?);
            }
            continue;
        }

        check_bindable(scope.protocol, &ty, "a parameter", group.domain.span())?;
        for name in &group.names {
            locals.extend(scope.bind(name, &ty, Origin::Parameter)?.1);
        }
    }
    Ok(locals)
}

/// Returns an initial value of `ty` for a hint, if it has one other than `any`.
fn example(protocol: &Protocol, ty: &DataType) -> Option<String> {
    match ty {
        DataType::Set(_) => Some("{}".to_owned()),
        DataType::Sequence(_) => Some("[]".to_owned()),
        DataType::Scalar(ty) if protocol.is_unbounded_number(ty) => Some("0".to_owned()),
        DataType::Optional(_) => Some("none".to_owned()),
        DataType::Variant(ty) => {
            let variant = ty.variants().min_by_key(|variant| variant.fields.len())?;
            let fields = variant.fields.iter().map(|(name, _)| format!("{name}: …")).join(", ");
            Some(if fields.is_empty() {
                variant.name.clone()
            } else {
                format!("{} {{{fields}}}", variant.name)
            })
        }
        DataType::Record(fields) => {
            let value = |ty| example(protocol, ty).unwrap_or("any".to_owned());
            Some(format!(
                "{{{}}}",
                fields.iter().map(|(name, ty)| format!("{name}: {}", value(ty))).join(", ")
            ))
        }
        DataType::Scalar(ty) => match &ty.domain {
            Domain::Bool => Some("false".to_owned()),
            Domain::Range { low, .. } => Some(low.to_string()),
            Domain::Enumeration(values) => Some(protocol.symbol(values[0]).to_owned()),
            _ => ty.is_optional.then(|| "none".to_owned()),
        },
    }
}

struct Lowerer<'a> {
    scope: Scope<'a>,
    ports: FxHashMap<&'a str, PortId>,
    state_ids: FxHashMap<(TypeId, &'a str), StateId>,
    /// The protocol that is being completed.
    protocol: &'a mut Protocol,
    /// The position of each action's name.
    actions: FxHashMap<String, Span>,
}

/// A transition or a `guard` statement, as written.
struct WrittenTransition<'a> {
    from: &'a StateSet,
    port: Option<&'a Ident>,
    to: Option<&'a Ident>,
    behavior: &'a Behavior,
    span: Span,
}

impl<'a> Lowerer<'a> {
    /// Sets the initial values of all variables. Steps need them to tell which sets are finite.
    fn initialize(&mut self, model: &Model, report: &mut Vec<Diagnostic>) {
        for variables in items!(model, Variables) {
            self.scope.enter(Context::Step);
            report.extend(self.variables(None, variables).err());
        }

        for (owner, component) in
            self.scope.protocol.architecture.types.indices().zip(items!(model, Component))
        {
            self.states(owner, component, report);
            for item in &component.items {
                if let ComponentItem::Variables(variables) = item {
                    report.extend(self.variables(Some(owner), variables).err());
                }
            }
        }
    }

    fn item(&mut self, item: &Item) -> Lowering<()> {
        self.scope.enter(Context::Step);
        match item {
            Item::Action(action) => self.action(action)?,
            Item::Initial(initial) => self.initial_condition(&initial.condition)?,
            Item::Safety(written) => self.protocol.properties.push(safety(&mut self.scope, written)?),
            _ => {}
        }
        Ok(())
    }

    fn initial_condition(&mut self, condition: &data::Expression) -> Lowering<()> {
        let mut lowered = self.scope.condition(condition);
        if let data::Kind::Name(name) = &condition.kind
            && self.scope.is_state(&name.text)
        {
            let help = format!("to start in this state, move `init {};` into the component", name.text);
            lowered = lowered.map_err(|error| error.help(help));
        }
        self.protocol.initial.push(lowered?);
        Ok(())
    }

    /// Sets the initial values of a type's `state`.
    fn states(&mut self, owner: TypeId, component: &ast::Component, report: &mut Vec<Diagnostic>) {
        let mut sets = component
            .items
            .iter()
            .filter_map(|item| if let ComponentItem::Init(set) = item { Some(set) } else { None });
        let initial = sets
            .next()
            .map(|set| self.state_values(owner, set))
            .transpose()
            .map_err(|error| report.push(error));
        if let (Some(states), Ok(initial)) = (&self.scope.protocol.states[owner], initial) {
            self.protocol.variables[states.variable].initial = initial.unwrap_or(Initial::OneOf(Vec::new()));
        }
        report.extend(sets.next().map(|_| {
            let message = format!("`{}` has more than one `init` statement", component.name.text);
            let error = Diagnostic::new(&errors::DUPLICATE_DEFINITION, message, component.name.span, "");
            error.help("list all the states in a single `init` statement")
        }));
    }

    fn statement(&mut self, owner: TypeId, item: &ComponentItem) -> Lowering<()> {
        match item {
            ComponentItem::Transition(ast::Transition { from, port, to, behavior, span }) => self.transition(
                owner,
                &WrittenTransition { from, port: port.as_ref(), to: Some(to), behavior, span: *span },
            ),
            ComponentItem::Guard(ast::Guard { port, states, condition, span }) => {
                let behavior = &Behavior { guard: condition.clone(), ..Behavior::default() };
                self.transition(
                    owner,
                    &WrittenTransition { from: states, port: Some(port), to: None, behavior, span: *span },
                )
            }
            ComponentItem::Final(set) => self.state_set(owner, set).map(drop),
            ComponentItem::States(_)
            | ComponentItem::Init(_)
            | ComponentItem::Variables(_)
            | ComponentItem::FinalWhen(_) => Ok(()),
        }
    }

    fn variables(&mut self, owner: Option<TypeId>, variables: &Variables) -> Lowering<()> {
        let declarations = self.scope.protocol;
        for data::Declared { name, .. } in &variables.declared {
            declarations.names.check_valid(&name.text)?;
            let id = match (owner, declarations.names.globals.get(&name.text)) {
                (Some(owner), _) => known_field(declarations, owner, name)?,
                (None, Some((Global::Variable(id), _))) => *id,
                (None, _) => unreachable!("every shared variable has been declared"),
            };

            let Some(value) = &variables.initial else {
                let ty = &declarations.names.declared[&id];
                let mut options =
                    Vec::from_iter(example(declarations, ty).map(|value| format!("`= {value}`")));
                if check_choice(ty, name.span).is_ok() {
                    options.push("`= any` for every value of the type".to_owned());
                }
                let error = Diagnostic::new(
                    &codes::BAD_INITIAL_VALUE,
                    format!("`{}` has no initial value", name.text),
                    variables.span,
                    "",
                );
                return Err(error.help(format!("add {}", options.join(", or "))));
            };

            if declarations.counters.bounds.contains_key(&id) {
                counters::initialize(self.protocol, &mut self.scope, id, value)?;
                continue;
            }
            if let Some(number) = self.computed_number(id, value)? {
                start_with(self.protocol, id, number.clone(), ExprOrigin::ComputedStart(id), value.span);
                self.protocol.value_sorts.computed_starts.insert(id, Expr { span: value.span, ..number });
                continue;
            }
            for (leaf, initial) in self.initial_values(id, value)? {
                self.protocol.variables[leaf].initial = initial;
            }
        }
        Ok(())
    }

    fn enter_declaration(&mut self, variable: VariableId, span: Span) {
        match self.scope.protocol.variables[variable].owner {
            Some(owner) => {
                self.scope.enter_component(Context::Step, owner, span);
            }
            None => self.scope.enter(Context::Step),
        }
    }

    /// Returns the initial value of a declared variable, if it is an unbounded number that depends on sizes or parameters,
    /// or that no tree creates.
    fn computed_number(&mut self, variable: VariableId, written: &Expression) -> Lowering<Option<Expr>> {
        let declarations = self.scope.protocol;
        let declared @ DataType::Scalar(ty) = &declarations.names.declared[&variable] else {
            return Ok(None);
        };
        if !declarations.is_unbounded_number(ty) || written.is_word("any") {
            return Ok(None);
        }

        self.enter_declaration(variable, written.span);
        let Value::Scalar(number) = self.scope.typed(written, declared)? else { return Ok(None) };
        let is_small =
            matches!(number.kind, ExprKind::Constant(value) if value.unsigned_abs() <= MAX_BOUND as u64);
        if is_small || !is_fixed(declarations, &number) {
            return Ok(None);
        }

        // A negative value would leave an instance without an initial state.
        if !declarations.is_signed(ty) && !is_nonnegative(declarations, &number, &[]) {
            let error =
                Diagnostic::new(&codes::BAD_INITIAL_VALUE, "this value may be negative", written.span, "");
            return Err(error.help("use `int`, or write `= any` and constrain the variable with `init`"));
        }
        Ok(Some(*number))
    }

    /// Returns the initial values of the leaves of a declared variable.
    fn initial_values(
        &mut self,
        variable: VariableId,
        value: &Expression,
    ) -> Lowering<Vec<(VariableId, Initial)>> {
        let declarations = self.scope.protocol;
        self.enter_declaration(variable, value.span);
        let ty = &declarations.names.declared[&variable];
        let leaves = self.initial_leaves(ty, value)?;
        let is_chosen = |&(flag, optional): &(usize, &DataType)| {
            leaves[flag..][..optional.leaves().len()].contains(&Initial::Any)
        };
        if ty.optionals().iter().any(is_chosen) {
            self.require_canonical(variable, value.span)?;
        }

        let mut values = Vec::new();
        for (leaf, initial) in (variable.index()..).map(VariableId::new).zip(leaves) {
            values.extend(declarations.set_parts(leaf).into_iter().map(|part| (part, initial.clone())));
        }
        Ok(values)
    }

    /// Adds the initial condition that the freely chosen leaves of a declared variable represent a value of its type.
    fn require_canonical(&mut self, variable: VariableId, span: Span) -> Lowering<()> {
        let declarations = self.scope.protocol;
        let ty = &declarations.names.declared[&variable];
        let operands =
            usize::from(declarations.variables[variable].owner.is_some()) + declarations.dimensions(variable);

        self.scope.enter(Context::Step);
        let names = declarations.operand_names(variable).into_iter().take(operands);
        let names = names.map(|name| self.scope.fresh(name.name, name.ty)).collect_vec();
        let place = build::place(declarations, variable, build::values(&names));
        let chosen = self.scope.representation(&Target::new(place, ty))?;

        for condition in self.scope.canonical(&chosen, ty, span)? {
            self.protocol.initial.push(Expr { span, ..build::forall(&names, condition) });
        }
        Ok(())
    }

    fn initial_leaves(&mut self, ty: &DataType, written: &Expression) -> Lowering<Vec<Initial>> {
        if written.is_word("any") {
            check_choice(ty, written.span)?;
            return Ok(vec![Initial::Any; ty.leaves().len()]);
        }
        if let (DataType::Record(types), data::Kind::Record(fields)) = (ty.content(), &written.kind) {
            let mut leaves =
                Vec::from_iter(matches!(ty, DataType::Optional(_)).then(|| Initial::OneOf(vec![1])));
            for ((_, ty), value) in types.iter().zip(field_values(types, fields, written.span)?) {
                leaves.extend(self.initial_leaves(ty, value)?);
            }
            return Ok(leaves);
        }

        let value = self.scope.typed(written, ty)?;
        let value = self.scope.aligned(value, ty, written.span)?;
        self.constant_leaves(&value, ty, written.span)
    }

    /// Returns the leaves of an initial value, which has the flags of `ty`.
    fn constant_leaves(&self, value: &Value, ty: &DataType, span: Span) -> Lowering<Vec<Initial>> {
        let mut leaves = Vec::new();
        match (value, ty) {
            (Value::Optional(optional), _) if build::is(&optional.flag, false) => {
                for (_, leaf) in ty.leaves() {
                    leaves.push(match leaf {
                        DataType::Scalar(ty) => unused_initial(self.protocol, ty),
                        _ => self.initial_leaf(&unused(self.protocol, leaf, span), leaf, span)?,
                    });
                }
            }
            (Value::Optional(optional), _) => {
                leaves.push(self.initial_leaf(
                    &optional.flag.clone().into(),
                    &DataType::Scalar(Type::BOOL),
                    span,
                )?);
                leaves.extend(self.constant_leaves(&optional.content, ty.content(), span)?);
            }
            (Value::Record(fields), DataType::Record(types)) => {
                for (name, ty) in types {
                    leaves.extend(self.constant_leaves(compatible_field(fields, name), ty, span)?);
                }
            }
            (Value::Variant(variant), DataType::Variant(ty)) => {
                leaves.push(self.initial_leaf(&variant.tag.clone().into(), &ty.tag, span)?);
                for (name, ty) in &ty.fields {
                    if variant.cases().all(|variant| variant.has(name)) {
                        leaves.extend(self.constant_leaves(
                            compatible_field(&variant.fields, name),
                            ty,
                            span,
                        )?);
                    } else {
                        leaves.extend(ty.scalars().into_iter().map(|ty| unused_initial(self.protocol, ty)));
                    }
                }
            }
            _ => leaves.push(self.initial_leaf(value, ty, span)?),
        }
        Ok(leaves)
    }

    fn initial_leaf(&self, value: &Value, ty: &DataType, span: Span) -> Lowering<Initial> {
        let error = |message: &str, example: &str| {
            let help = format!(
                "write `= any`, and constrain the variable with a condition such as `init {example};`"
            );
            Err(Diagnostic::new(&codes::BAD_INITIAL_VALUE, message, span, "").help(help))
        };

        match (value, ty) {
            (Value::Scalar(value), DataType::Scalar(ty)) => {
                self.scope.check_storable(value, ty)?;
                match value.kind {
                    ExprKind::Constant(number) if self.scope.protocol.is_unbounded_number(ty) => {
                        initial_number(self.scope.protocol, number, ty, span)
                    }
                    ExprKind::Constant(value) if ty.contains(value) => Ok(Initial::OneOf(vec![value])),
                    ExprKind::Local(_) => Ok(Initial::Owner),
                    _ => error(
                        "an initial value must be a constant of its type, `self`, `none` or `any`",
                        "x == y",
                    ),
                }
            }

            (Value::Sequence(sequence), _) if matches!(sequence.form, sequences::Form::Empty) => {
                Ok(Initial::Number(0))
            }
            (Value::Sequence(_), _) => {
                let error = Diagnostic::new(
                    &codes::BAD_INITIAL_VALUE,
                    "the initial value of a sequence must be `[]`",
                    span,
                    "",
                );
                Err(error.help("add an action that appends the first elements"))
            }

            (Value::Set(set), _) if set.member.is_none() => Ok(Initial::OneOf(vec![0])),
            (Value::Set(set), DataType::Set(Some(member)))
                if set.is_whole(member)
                    && !member.scalars().iter().any(|field| self.protocol.is_value_sort(field)) =>
            {
                Ok(Initial::OneOf(vec![1]))
            }
            _ if ty.variant_members().is_some() => {
                let message = "the initial value of a set of variants must be `{}`";
                let error = Diagnostic::new(&codes::BAD_INITIAL_VALUE, message, span, "");
                Err(error.help("add an action that inserts the first members"))
            }
            _ => {
                error("the initial value of a set must be `{}`, a whole finite type or `any`", "s == {a, b}")
            }
        }
    }

    /// Adds the cases of the action or transition at `span`, one for each choice of the variants of its parameters. `lower`
    /// lowers one, and leaves its parameters in scope.
    fn add_action(&mut self, span: Span, lower: impl Fn(&mut Scope<'a>) -> Lowering<Action>) -> Lowering<()> {
        let mut cases = self.scope.by_cases(span, |scope| {
            let action = lower(scope)?;
            Ok((action, signature(scope)))
        })?;

        // One case remains, so that the action keeps its name.
        let is_dead = |(action, _): &(Action, _)| build::is(&action.body.guard, false);
        if cases.iter().all(is_dead) {
            cases.truncate(1);
        } else {
            cases.retain(|case| !is_dead(case));
        }

        for (action, signature) in cases {
            let id = self.protocol.actions.push(action);
            self.protocol.names.notation.parameters.insert(id, signature);
        }
        Ok(())
    }

    /// Lowers the brackets of an atom, and checks that its component has an initial state.
    fn atom(&mut self, atom: &Atom) -> Lowering<Vec<(VariableId, Initial)>> {
        let declarations = self.scope.protocol;
        let Some(owner) = declarations.names.types.get(&atom.name.text).and_then(DataType::component) else {
            let message = format!("`{}` is a predicate, so it cannot have initial values", atom.name.text);
            let error = Diagnostic::new(&errors::INITIAL_OF_PREDICATE, message, atom.span, "");
            return if atom.values.is_empty() {
                Ok(Vec::new())
            } else {
                Err(error.help("give them where the component is created"))
            };
        };

        let mut values: Vec<(VariableId, Initial)> = Vec::new();
        if let Some(set) = &atom.initial {
            values.push((self.states_of(owner, atom.span)?.variable, self.state_values(owner, set)?));
        }
        for data::NamedValue { name, value } in &atom.values {
            let variable = known_field(declarations, owner, name)?;
            if declarations.counters.bounds.contains_key(&variable) {
                return Err(counters::bad_initial_value(value.span));
            }
            if self.protocol.value_sorts.computed_starts.contains_key(&variable) {
                let message = "an initial value that depends on a size or a `param` cannot be overridden";
                let error = Diagnostic::new(&codes::BAD_INITIAL_VALUE, message, value.span, "");
                return Err(error.help("declare the variable with `= any`, and constrain it with `init`"));
            }
            if values.iter().any(|(earlier, _)| *earlier == variable) {
                return Err(defined_twice("the initial value of", name, atom.name.span));
            }
            values.extend(self.initial_values(variable, value)?);
        }

        if let Some(state) = field(declarations, owner, "state")
            .filter(|state| values.iter().all(|(variable, _)| variable != state))
            && self.protocol.variables[state].initial == Initial::OneOf(Vec::new())
        {
            let error = Diagnostic::new(
                &errors::NO_INITIAL_STATE,
                format!("this `{}` has no initial state", atom.name.text),
                atom.span,
                "",
            );
            return Err(error
                .help(format!("add `init …;` to `{}`, or give the state here in brackets", atom.name.text)));
        }
        Ok(values)
    }

    fn states_of(&self, owner: TypeId, span: Span) -> Lowering<&'a States> {
        let declarations = self.scope.protocol;
        declarations.states[owner].as_ref().ok_or_else(|| {
            let message =
                format!("component type `{}` has no states", declarations.architecture.types[owner].name);
            Diagnostic::new(&errors::NO_STATES, message, span, "")
                .help("add `states …;` to the component type")
        })
    }

    fn state(&self, owner: TypeId, name: &Ident) -> Lowering<StateId> {
        self.states_of(owner, name.span)?;
        if let Some(&state) = self.state_ids.get(&(owner, name.text.as_str())) {
            return Ok(state);
        }

        let ty = &self.scope.protocol.architecture.types[owner];
        let states = ty.states.iter().map(|state| state.name.as_str()).collect_vec();
        let help = match did_you_mean(&name.text, states.iter().copied()) {
            Some(near) => near,
            None if states.len() <= MAX_LISTED => {
                format!("the states of `{}` are `{}`", ty.name, states.join("`, `"))
            }
            None => "add it to the `states` statement".to_owned(),
        };
        let message = format!("`{}` has no state `{}`", ty.name, name.text);
        Err(Diagnostic::new(&errors::UNKNOWN_STATE, message, name.span, "unknown state").help(help))
    }

    fn state_set(&self, owner: TypeId, set: &StateSet) -> Lowering<Vec<StateId>> {
        match set {
            StateSet::All(span) => Ok(self.states_of(owner, *span)?.values.indices().collect()),
            StateSet::Names(names) => {
                let states: Vec<_> = names.iter().map(|name| self.state(owner, name)).try_collect()?;
                Ok(states.into_iter().sorted().dedup().collect())
            }
        }
    }

    fn state_values(&self, owner: TypeId, set: &StateSet) -> Lowering<Initial> {
        let states = self.state_set(owner, set)?;
        let values: &IndexVec<_, _> = &self.states_of(owner, Span::default())?.values;
        Ok(Initial::OneOf(states.into_iter().map(|state| values[state]).sorted().collect()))
    }

    fn transition(&mut self, owner: TypeId, written: &WrittenTransition<'_>) -> Lowering<()> {
        let WrittenTransition { port, behavior, span, .. } = *written;
        let arrow = Arrow {
            owner,
            from: self.state_set(owner, written.from)?,
            to: written.to.map(|to| self.state(owner, to)).transpose()?,
            guard: behavior.guard.as_ref().map(|guard| guard.span),
            block: behavior.block.as_ref().map(|block| block.span),
        };
        let states = self.states_of(owner, span)?;

        let Some(port) = port else {
            let sources = match written.from {
                StateSet::All(_) => "*".to_owned(),
                StateSet::Names(names) => names.iter().map(|name| &name.text).join(", "),
            };
            let name = format!("{sources} -> {}", written.to.iter().map(|to| &to.text).format(""));
            return self.add_action(span, |scope| {
                let mut locals = vec![scope.enter_component(Context::Step, owner, span)];
                locals.extend(parameters(scope, &behavior.parameters)?);
                let body = body(scope, behavior, &mut locals, span)?;
                let body = with_arrow(scope, body, &arrow, states, &locals[0], span);
                Ok(Action { name: name.clone(), arrow: Some(arrow.clone()), parameters: locals, body, span })
            });
        };

        if let Some(first) = behavior.parameters.first() {
            let message = "a transition with a port cannot have parameters";
            let error = Diagnostic::new(&codes::PORT_NOT_LOCAL, message, first.names[0].span, "");
            return Err(error.help("remove the port, or declare an action with these parameters"));
        }
        let mut locals = vec![self.scope.enter_component(Context::Port, owner, span)];
        let body = body(&mut self.scope, behavior, &mut locals, span)?;
        let body = with_arrow(&self.scope, body, &arrow, states, &locals[0], span);
        let port = self.ports[port.text.as_str()];
        self.protocol.port_transitions.push(PortTransition { port, arrow, body, span });
        Ok(())
    }

    fn action(&mut self, action: &data::Action) -> Lowering<()> {
        let data::Action { name, behavior, span, .. } = action;
        if let Some(first) = self.actions.insert(name.text.clone(), name.span) {
            return Err(defined_twice("action", name, first));
        }

        self.add_action(*span, |scope| {
            scope.enter(Context::Step);
            let mut parameters = parameters(scope, &behavior.parameters)?;
            let body = body(scope, behavior, &mut parameters, *span)?;
            Ok(Action { name: name.text.clone(), arrow: None, parameters, body, span: *span })
        })
    }
}

/// Returns the parameters in scope.
fn signature(scope: &Scope<'_>) -> Vec<Parameter> {
    let mut parameters = Vec::new();
    for binding in &scope.bindings {
        let flat = match &binding.value {
            Value::Variant(known) => known.ty().flat(known.cases().next().expect("a case has one variant")),
            other => other.ty().into(),
        };
        parameters.push(Parameter {
            name: binding.name.text.clone(),
            declared: binding.declared.clone(),
            flat,
        });
    }
    parameters
}

/// Lowers the guard and the block of a step, and adds the parameters that the block needs.
fn body(
    scope: &mut Scope<'_>,
    behavior: &Behavior,
    parameters: &mut Vec<Local>,
    span: Span,
) -> Lowering<Body> {
    // The ids of parameters are their positions, so the first attempt can only count the missing ones.
    let mut body = written_body(scope, behavior, span)?;
    if scope.choices > 0 {
        parameters.extend(scope.reserve_choices(parameters.len()));
        body = written_body(scope, behavior, span)?;
    }

    let mut conjuncts = Vec::new();
    for argument in scope.bindings.iter().map(|binding| binding.value.clone()).collect_vec() {
        conjuncts.extend(scope.canonical(&argument, &argument.ty(), Span::default())?);
    }

    let span = body.guard.span;
    conjuncts.push(body.guard);
    Ok(Body { guard: scope.decided(Expr::all(conjuncts, span)), ..body })
}

fn written_body(scope: &mut Scope<'_>, behavior: &Behavior, span: Span) -> Lowering<Body> {
    let guard = match &behavior.guard {
        Some(guard) => scope.condition(guard).map(|guard| scope.decided(guard)),
        None => Ok(Expr::constant(1, Type::BOOL, span)),
    };
    let Some(written) = &behavior.block else { return Ok(Body { guard: guard?, block: Vec::new() }) };

    let (guard, block) = scope.independently(guard, |scope| scope.block(written))?;
    let block = scope.decided_block(block);
    Ok(Body { block: forwarding::in_order(scope, &guard, block)?, guard })
}

/// Adds the test of the source states and the assignment of the target state to the body of a transition at `span`.
fn with_arrow(
    scope: &Scope<'_>,
    body: Body,
    arrow: &Arrow,
    states: &States,
    owner: &Local,
    span: Span,
) -> Body {
    let place = scope.place(states.variable, Some(Box::new(Expr::local(owner, span))), span);
    let value = |state: StateId| {
        let symbol = states.values[state];
        Expr::constant(symbol, Domain::Enumeration([symbol].into()).into(), span)
    };
    let current = Expr::read(place.clone(), scope.protocol.variables[states.variable].ty.clone());
    let is_in = |state: &StateId| Expr::compare(current.clone(), Comparison::Equal, value(*state), span);
    let is_source = Expr::any(arrow.from.iter().map(is_in).collect(), span);

    let Body { guard, mut block } = body;
    block.extend(arrow.to.map(|to| Statement::Assign { place, value: Some(value(to)) }));
    Body { guard: scope.decided(Expr::all(vec![is_source, guard], span)), block }
}
