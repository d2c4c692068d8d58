//! Lowers fairness declarations and temporal properties. They can name an action wherever they can name a port.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::codes::errors;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_rules::live::fairness::Subject;
use paramcheck_rewriting_rules::lower::fairness::{Declarations, Resolved};
use paramcheck_rewriting_rules::property::{Component, Owner};
use paramcheck_rewriting_syntax::ast::Model;
use paramcheck_rewriting_syntax::ast::data::{self, Expression};
use paramcheck_rewriting_syntax::ast::live::{ResponseDefinition, States, Transitions};
use paramcheck_rewriting_syntax::ast::property as written;
use paramcheck_rewriting_syntax::ast::property::{PropertyAtom, PropertyDefinition};
use paramcheck_rewriting_syntax::codes::MALFORMED_LIVE;
use paramcheck_rewriting_syntax::print;
use paramcheck_temporal::formula::{Formula, Unary};
use paramcheck_temporal::system::Kind;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use std::cell::RefCell;

use super::each;
use crate::codes::{HIDDEN_NAME, MISPLACED};
use crate::lower::declarations::types::unbounded_range;
use crate::lower::values::binders::Names;
use crate::lower::values::expression::{Context, Lowering, Scope};
use crate::lower::values::sequences::POSITION;
use crate::lower::{did_you_mean, encoding, relocated};
use crate::model::names::Global;
use crate::model::notation::DataType;
use crate::model::{ActionId, Arrow, Expr, Local, Protocol, Reads, Response, build};
use crate::temporal::{Atom, Ltl, Selector};

/// Combines the fairness declarations of a model whose actions have been lowered.
pub(crate) fn fairness(model: &Model, protocol: &Protocol, report: &mut Vec<Diagnostic>) -> Fairness {
    let mut unresolved = Vec::new();
    let resolve = |item: &Transitions| subjects(protocol, item).map_err(|error| unresolved.push(error)).ok();
    let declarations = Declarations::new(model, resolve, report);
    report.extend(unresolved.into_iter().chain(declarations.check(&protocol.architecture)));

    for id in protocol.actions.indices() {
        if let Some(item) = declarations.entry(Subject::Action(id.index()))
            && item.each.is_some()
        {
            report.extend(each::check(protocol, id, item.span()).err());
        }
    }
    declarations.fairness
}

/// Returns an action as a subject, with the type of its first component.
fn action_subject(protocol: &Protocol, id: ActionId) -> (Subject, Option<TypeId>) {
    let types = protocol.actions[id].parameters.iter().map(|parameter| &parameter.ty);
    let first = types.filter(|ty| !protocol.is_value_sort(ty)).find_map(|ty| ty.component());
    (Subject::Action(id.index()), first)
}

/// Returns the subjects of an item other than `*`.
fn subjects(protocol: &Protocol, item: &Transitions) -> Lowering<Resolved> {
    let action = |id| action_subject(protocol, id);
    let port_of = |owner: TypeId, port| {
        protocol.transitions_on(owner, port).next().map(|_| (Subject::Port(owner, port), Some(owner)))
    };
    let system = &protocol.architecture;
    let arrows = |owner: Option<TypeId>, test: &dyn Fn(&Arrow) -> bool| {
        let is_named = |arrow: &Arrow| owner.is_none_or(|owner| owner == arrow.owner) && test(arrow);
        let actions =
            protocol.actions.enumerate().filter(|(_, action)| action.arrow.as_ref().is_some_and(is_named));
        actions.map(|(id, _)| action(id)).collect_vec()
    };
    let owner = |name: &Option<Ident>| name.as_ref().map(|name| component_type(protocol, name)).transpose();

    let keys = match item {
        Transitions::Others(_) => return Ok(Vec::new()),
        Transitions::AllInternal(name) => arrows(Some(component_type(protocol, name)?), &|_| true),
        Transitions::Internal(name, from, to) => arrows(owner(name)?, &|arrow| {
            let state = |name: &Ident| system.types[arrow.owner].state_named(&name.text);
            state(from).is_some_and(|from| arrow.from.contains(&from)) && state(to) == arrow.to
        }),
        Transitions::Port(name, port) => {
            match selector(protocol, owner(name)?.map_or(Owner::Any, Owner::Type), port)? {
                Selector::Port(Owner::Type(owner), port) => Vec::from_iter(port_of(owner, port)),
                Selector::Port(_, port) => {
                    // An action may have the name of a port.
                    let ports = system.types.indices().filter_map(|owner| port_of(owner, port));
                    let namesakes = action_named(protocol, &system.ports[port]).into_iter();
                    ports.chain(namesakes.flat_map(|id| protocol.cases(id)).map(action)).collect()
                }
                Selector::Action(_, id) => protocol.cases(id).map(action).collect(),
                Selector::Any | Selector::Unfair => unreachable!("a name selects a port or an action"),
            }
        }
    };

    if keys.is_empty() {
        let error = Diagnostic::new(
            &errors::NO_INTERNAL_TRANSITION,
            format!("`{item}` matches no transition"),
            item.span(),
            "",
        );
        return Err(error.help("name a transition without a port by its arrow, and any other by its port"));
    }
    Ok(keys)
}

/// Returns the first [case](Protocol::cases) of the action with this name.
fn action_named(protocol: &Protocol, name: &str) -> Option<ActionId> {
    protocol.actions.enumerate().find(|(_, action)| action.name == name).map(|(id, _)| id)
}

fn component_type(protocol: &Protocol, name: &Ident) -> Lowering<TypeId> {
    let ty = protocol.names.types.get(&name.text).and_then(DataType::component);
    ty.filter(|ty| protocol.value_sort(*ty).is_none()).ok_or_else(|| {
        let help = did_you_mean(&name.text, protocol.architecture.types.iter().map(|ty| ty.name.as_str()));
        Diagnostic::new(
            &errors::UNKNOWN_ATOM,
            format!("unknown component type `{}`", name.text),
            name.span,
            "",
        )
        .help(help.unwrap_or_else(|| "declare it with `component`".to_owned()))
    })
}

/// Rejects a port or an action in which no component of the owner's type takes part. An atom would never hold.
fn check_owner(protocol: &Protocol, selector: Selector, name: &Ident) -> Lowering<()> {
    let (Selector::Port(owner, _) | Selector::Action(owner, _)) = selector else { return Ok(()) };
    let (Owner::Type(ty) | Owner::Component(Component { component_type: ty, .. })) = owner else {
        return Ok(());
    };
    let type_name = &protocol.architecture.types[ty].name;
    let is_owner = |parameter: &Local| parameter.ty.component() == Some(ty);

    match selector {
        Selector::Port(_, port) if protocol.transitions_on(ty, port).next().is_none() => {
            let message = format!("`{type_name}` has no port `{}`", name.text);
            let label = "no transition of the type has this port";
            let error = Diagnostic::new(&errors::UNKNOWN_PORT, message, name.span, label);
            Err(error.help("omit the type to select the port of any component"))
        }
        Selector::Action(_, id)
            if !protocol.cases(id).flat_map(|case| &protocol.actions[case].parameters).any(is_owner) =>
        {
            let message = format!("the action `{}` has no parameter of type `{type_name}`", name.text);
            let error = Diagnostic::new(&errors::UNKNOWN_PORT, message, name.span, "");
            Err(error.help("omit the type to select every step of the action"))
        }
        _ => Ok(()),
    }
}

/// Resolves the name of a port, or else of an action.
fn selector(protocol: &Protocol, owner: Owner, name: &Ident) -> Lowering<Selector> {
    let system = &protocol.architecture;
    if let Some((port, _)) = system.ports.enumerate().find(|(_, known)| **known == name.text) {
        return Ok(Selector::Port(owner, port));
    }
    if let Some(action) = action_named(protocol, &name.text) {
        return Ok(Selector::Action(owner, action));
    }

    let actions = protocol.actions.iter().filter(|action| action.arrow.is_none()).map(|action| &action.name);
    let names = system.ports.iter().chain(actions).map(String::as_str).dedup().collect_vec();
    let help = if system.types.iter().any(|ty| ty.state_named(&name.text).is_some()) {
        format!("`{}` is a state, but a step is identified by its action or its port", name.text)
    } else if let Some(near) = did_you_mean(&name.text, names.iter().copied()) {
        near
    } else if names.is_empty() {
        "the model has no `action` and no port".to_owned()
    } else {
        format!("use the name of an `action` or of a port, such as `{}`", names.iter().take(4).join("`, `"))
    };

    let message = format!("unknown action or port `{}`", name.text);
    Err(Diagnostic::new(&errors::UNKNOWN_PORT, message, name.span, "").help(help))
}

/// Lowers a liveness property whose sides are conditions. Returns it with its warnings.
///
/// # Errors
/// The property is invalid.
pub fn lower_response(
    protocol: &Protocol,
    definition: &ResponseDefinition,
) -> Result<(Response, Vec<Diagnostic>), Diagnostic> {
    let (mut response, warnings) = ideal_response(protocol, definition)?;
    encoding::response(protocol, &mut response).map_err(|error| relocated(error, definition.span))?;
    Ok((response, warnings))
}

/// Like [`lower_response`], but does not encode the conditions.
pub(crate) fn ideal_response(
    protocol: &Protocol,
    definition: &ResponseDefinition,
) -> Lowering<(Response, Vec<Diagnostic>)> {
    let mut scope = Scope::new(protocol);
    scope.enter(Context::Property);
    let bound = definition
        .binder
        .iter()
        .map(|binder| scope.binder(binder, "a quantifier", Names::Subjects))
        .collect::<Lowering<Vec<_>>>()?;
    let (locals, guards): (Vec<_>, Vec<_>) = bound.into_iter().flatten().unzip();
    if let Some(binder) = &definition.binder
        && let Some(local) = locals.iter().find(|local| local.name.starts_with(POSITION))
    {
        let error = unbounded_range(protocol, &local.ty, "a liveness property", binder.domain.span());
        return Err(error.help("quantify over the positions, as in `forall i in nat: i < #s ~> …`"));
    }

    for side in definition.from.iter().chain([&definition.to]) {
        check_alternatives(&scope, side)?;
    }
    let mut from = definition.from.as_ref().map(|from| scope.condition(from)).transpose()?;
    if from.is_none() {
        check_eventuality(protocol, definition, &guards)?;
    }
    let mut to = scope.condition(&definition.to)?;
    for guard in guards.into_iter().flatten().rev() {
        match from {
            Some(waits) => from = Some(Expr::all(vec![guard, waits], definition.span)),
            None => to = Expr::any(vec![guard.negated(), to], definition.span),
        }
    }
    let is_possibility = definition.is_possibility;
    if is_possibility {
        from = Some(build::truth(true));
    }

    let name = definition.name.text.clone();
    let text = print::response(definition);
    Ok((
        Response { name, text, locals, from, to, ideal: Vec::new(), is_possibility, span: None },
        scope.warnings,
    ))
}

/// Rejects a side of a liveness property that joins states with `|`.
fn check_alternatives(scope: &Scope<'_>, side: &Expression) -> Lowering<()> {
    let data::Kind::Or(operands) = &side.kind else { return Ok(()) };
    let is_state = |operand: &Expression| match States::written_as(operand) {
        Some(States::Named(None, state)) => {
            scope.is_state(&state.text) && !scope.protocol.names.errors.contains_key(&state.text)
        }
        Some(States::Named(Some(owner), _)) => scope.type_named(&owner).is_some(),
        Some(States::All(_)) | None => false,
    };
    if !operands.iter().all(is_state) {
        return Ok(());
    }

    let error = Diagnostic::new(&MALFORMED_LIVE, "`|` does not apply to states", side.span, "");
    Err(error.help("separate alternative states with commas: `s ~> t, u`"))
}

/// Rejects `eventually` or `possible` before a state, or for the members of a set that can change. `guards` test the membership.
fn check_eventuality(
    protocol: &Protocol,
    definition: &ResponseDefinition,
    guards: &[Option<Expr>],
) -> Lowering<()> {
    let word = if definition.is_possibility { "possible" } else { "eventually" };
    let mut states = protocol.architecture.types.iter().flat_map(|ty| ty.states.iter());
    if let Some(state) = states.find(|state| definition.to.is_word(&state.name)) {
        let error = Diagnostic::new(
            &MISPLACED,
            format!("`{}` is a state, not a condition", state.name),
            definition.to.span,
            "",
        );
        return Err(error.help(format!(
            "write `{word} some {0}`, or `forall c in T: {word} c.state == {0}`",
            state.name
        )));
    }

    if let Some(binder) = &definition.binder
        && guards.iter().flatten().any(|guard| guard.contains(&|part| part.kind.reads() != Reads::Nothing))
    {
        let error = Diagnostic::new(
            &MISPLACED,
            format!("the quantifier before `{word}` cannot range over a set"),
            binder.domain.span(),
            "",
        );
        let body =
            if definition.is_possibility { "possible x in s => CONDITION" } else { "x in s ~> CONDITION" };
        return Err(error.help(format!("write `forall x in T: {body}`")));
    }
    Ok(())
}

/// Lowers an LTL property. Returns it with its warnings.
///
/// # Errors
/// The property is invalid. The spans refer to its own text.
pub fn lower_ltl(
    protocol: &Protocol,
    definition: &PropertyDefinition,
) -> Result<(Ltl, Vec<Diagnostic>), Diagnostic> {
    check_operators(protocol, definition)?;
    let scope = RefCell::new(Scope::new(protocol));
    let atom = |written: &PropertyAtom| ltl_atom(&mut scope.borrow_mut(), written);
    let formula = definition
        .formula
        .try_map(&mut |written| atom(written).map(Formula::Atom), &mut |observation| atom(observation))?;
    let formula = super::faults::without_faults(protocol, formula, definition.name.span)?;
    let ltl = Ltl { name: definition.name.text.clone(), text: definition.text.clone(), formula };
    Ok((ltl, scope.into_inner().warnings))
}

/// Rejects a temporal operator that has the name of a definition with parameters, since `F(x)` could be either.
fn check_operators(protocol: &Protocol, property: &PropertyDefinition) -> Lowering<()> {
    for operator in [Unary::Next, Unary::Finally, Unary::Globally] {
        let name = operator.spelling();
        if let Some((Global::Definition(definition), _)) = protocol.names.globals.get(name)
            && !definition.parameters.is_empty()
            && property.formula.contains(&|part| matches!(part, Formula::Unary(used, _) if *used == operator))
        {
            let message = format!("`{name}` is both a temporal operator and a definition");
            let error = Diagnostic::new(&HIDDEN_NAME, message, property.name.span, "in this property");
            return Err(error.help("rename the definition"));
        }
    }
    Ok(())
}

fn ltl_atom(scope: &mut Scope<'_>, atom: &PropertyAtom) -> Lowering<Atom> {
    let protocol = scope.protocol;
    match atom {
        PropertyAtom::Condition(condition) => {
            scope.enter(Context::Property);
            let ideal = scope.condition(condition)?;
            encoding::condition(protocol, &ideal, &[])
                .map(Atom::Condition)
                .map_err(|error| relocated(error, condition.span))
        }
        PropertyAtom::State(component, name) => state_atom(protocol, component, name),
        PropertyAtom::Did(port) => step_atom(protocol, Kind::Last, port),
        PropertyAtom::Can(port) => step_atom(protocol, Kind::State, port),
        PropertyAtom::Fires(port) => step_atom(protocol, Kind::Step, port),
        PropertyAtom::FiresAny => Ok(Atom::Step(Kind::Step, Selector::Any)),
    }
}

/// Lowers an atom such as `Node#1.busy`.
fn state_atom(protocol: &Protocol, component: &written::Component, name: &Ident) -> Lowering<Atom> {
    let component = numbered_component(protocol, component)?;
    let ty = &protocol.architecture.types[component.component_type];
    if let Some(state) = ty.state_named(&name.text) {
        return Ok(Atom::State(component, state));
    }

    let message = format!("`{}` has no state `{}`", ty.name, name.text);
    let near = did_you_mean(&name.text, ty.states.iter().map(|state| state.name.as_str()));
    let help = near.as_deref().unwrap_or("to test variables, quantify, as in `(exists p in Node: p.flag)`");
    Err(Diagnostic::new(&errors::UNKNOWN_STATE, message, name.span, "").help(help))
}

/// Lowers an atom about the steps of a port or an action.
fn step_atom(protocol: &Protocol, kind: Kind, port: &written::Port) -> Lowering<Atom> {
    let owner = match &port.owner {
        written::Owner::Any => Owner::Any,
        written::Owner::Type(name) => Owner::Type(component_type(protocol, name)?),
        written::Owner::Component(component) => Owner::Component(numbered_component(protocol, component)?),
    };

    let selector = selector(protocol, owner, &port.name)?;
    if matches!(selector, Selector::Port(..)) && action_named(protocol, &port.name.text).is_some() {
        let message = format!("`{}` is both a port and an action", port.name.text);
        return Err(
            Diagnostic::new(&HIDDEN_NAME, message, port.name.span, "ambiguous").help("rename one of them")
        );
    }
    check_owner(protocol, selector, &port.name)?;
    Ok(Atom::Step(kind, selector))
}

/// Resolves a name such as `Node#1`.
fn numbered_component(protocol: &Protocol, written: &written::Component) -> Lowering<Component> {
    let component_type = component_type(protocol, &written.component_type)?;
    Ok(Component { component_type, number: written.number, span: written.span })
}
