//! Lowers fairness declarations and LTL properties. Both can name an action wherever they can name a port.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_model::component::{TransitionId, TypeId};
use paramcheck_model::live::Fairness;
use paramcheck_model::live::print::declaration;
use paramcheck_model::property::{Component, Owner};
use paramcheck_model::syntax::ast::Model;
use paramcheck_model::syntax::ast::live::Transitions;
use paramcheck_model::syntax::ast::property::{self as written, PropertyAtom, PropertyDefinition};
use paramcheck_temporal::formula::Formula;
use paramcheck_temporal::system::Kind;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::model::{errors, warnings};
use paramcheck_text::reading::Ident;

use super::expression::{Context, Lowering, Scope};
use super::{did_you_mean, items};
use crate::model::{ActionId, Arrow, Protocol, Type};
use crate::temporal::{Atom, Ltl, Selector};

/// Combines the fairness declarations of a model whose actions have been lowered.
pub(super) fn fairness(model: &Model, protocol: &Protocol, report: &mut Vec<Diagnostic>) -> Fairness {
    // The key `None` represents `*`.
    let mut declared = BTreeMap::new();
    for (strength, item) in
        items!(model, Fairness).flat_map(|own| own.items.iter().map(|item| (own.strength, item)))
    {
        let keys = match keys(protocol, item) {
            Ok(keys) if keys.is_empty() => vec![None],
            Ok(keys) => keys.into_iter().map(Some).collect(),
            Err(error) => {
                report.push(error);
                continue;
            }
        };
        if let Some(other) = keys
            .into_iter()
            .map(|key| *declared.entry(key).or_insert(strength))
            .find(|other| *other != strength)
        {
            let message =
                format!("`{item}` is declared both `{}` and `{}`", declaration(other), declaration(strength));
            let error = Diagnostic::new(&errors::FAIRNESS_TWICE, message, item.span(), "");
            report.push(error.help("an action has only one kind of fairness; only `*` can be overridden"));
        }
    }
    if let (Some(first), []) = (items!(model, Fairness).next(), &protocol.architecture.lives[..]) {
        let warning = Diagnostic::new(
            &warnings::FAIRNESS_UNUSED,
            "fairness is declared, but the model has no liveness property",
            first.span,
            "",
        );
        report.push(warning.help("add a liveness property, such as `live served = waits ~> holds;`"));
    }
    let otherwise = declared.remove(&None).unwrap_or_default();
    Fairness {
        named: declared.into_iter().filter_map(|(key, strength)| Some((key?, strength))).collect(),
        otherwise,
    }
}

/// Returns the keys that an item denotes. There are none only for `*`.
fn keys(protocol: &Protocol, item: &Transitions) -> Lowering<Vec<(TypeId, TransitionId)>> {
    let system = &protocol.architecture;
    let arrows = |owner: Option<TypeId>, test: &dyn Fn(&Arrow) -> bool| {
        let is_named = |arrow: &Arrow| owner.is_none_or(|owner| owner == arrow.owner) && test(arrow);
        let actions =
            protocol.actions.enumerate().filter(|(_, action)| action.arrow.as_ref().is_some_and(is_named));
        actions.map(|(id, _)| protocol.action_key(id)).collect_vec()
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
                Selector::Port(Owner::Type(owner), port) => Vec::from_iter(protocol.port_key(owner, port)),
                Selector::Port(_, port) => {
                    // An action may have the name of a port.
                    let ports = system.types.indices().filter_map(|owner| protocol.port_key(owner, port));
                    ports
                        .chain(action_named(protocol, &system.ports[port]).map(|id| protocol.action_key(id)))
                        .collect()
                }
                Selector::Action(_, action) => vec![protocol.action_key(action)],
                Selector::Any => unreachable!("a name selects a port or an action"),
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

fn action_named(protocol: &Protocol, name: &str) -> Option<ActionId> {
    protocol.actions.enumerate().find(|(_, action)| action.name == name).map(|(id, _)| id)
}

fn component_type(protocol: &Protocol, name: &Ident) -> Lowering<TypeId> {
    protocol.names.types.get(&name.text).and_then(Type::component).ok_or_else(|| {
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

/// Resolves the name of a port, or else of an action.
fn selector(protocol: &Protocol, owner: Owner, name: &Ident) -> Lowering<Selector> {
    let ports = || protocol.architecture.ports.enumerate().filter(|(port, _)| !protocol.is_marker(*port));
    let port = ports().find(|(_, own)| **own == name.text).map(|(port, _)| Selector::Port(owner, port));
    port.or_else(|| Some(Selector::Action(owner, action_named(protocol, &name.text)?))).ok_or_else(|| {
        let actions =
            protocol.actions.iter().filter(|action| action.arrow.is_none()).map(|action| &action.name);
        let help = did_you_mean(&name.text, ports().map(|(_, own)| own).chain(actions).map(String::as_str));
        Diagnostic::new(
            &errors::UNKNOWN_PORT,
            format!("unknown action or port `{}`", name.text),
            name.span,
            "",
        )
        .help(help.unwrap_or_else(|| "use the name of an `action` or of a port".to_owned()))
    })
}

/// Lowers an LTL property. Its atoms can be the names of definitions, Boolean variables and properties.
///
/// # Errors
/// The property is invalid. The spans refer to its own text.
pub fn lower_ltl(protocol: &Protocol, definition: &PropertyDefinition) -> Result<Ltl, Diagnostic> {
    let component = |own: &written::Component| {
        Ok::<_, Diagnostic>(Component {
            component_type: component_type(protocol, &own.component_type)?,
            number: own.number,
            span: own.span,
        })
    };
    let step = |kind, port: &written::Port| {
        let owner = match &port.owner {
            written::Owner::Any => Owner::Any,
            written::Owner::Type(name) => Owner::Type(component_type(protocol, name)?),
            written::Owner::Component(own) => Owner::Component(component(own)?),
        };
        Ok(Atom::Step(kind, selector(protocol, owner, &port.name)?))
    };
    let atom = |atom: &PropertyAtom| match atom {
        PropertyAtom::Error(formula) => {
            let mut scope = Scope::new(protocol);
            scope.enter(Context::Property);
            scope.error_formula(formula, definition.name.span).map(Atom::Condition)
        }
        PropertyAtom::State(own, name) => {
            let own = component(own)?;
            let ty = &protocol.architecture.types[own.component_type];
            ty.state_named(&name.text).map(|state| Atom::State(own, state)).ok_or_else(|| {
                Diagnostic::new(
                    &errors::UNKNOWN_STATE,
                    format!("`{}` has no state `{}`", ty.name, name.text),
                    name.span,
                    "",
                )
                .help("to test variables, name a condition with `def` in the model, and use that name")
            })
        }
        PropertyAtom::Did(port) => step(Kind::Last, port),
        PropertyAtom::Can(port) => step(Kind::State, port),
        PropertyAtom::Fires(port) => step(Kind::Step, port),
        PropertyAtom::FiresAny => Ok(Atom::Step(Kind::Step, Selector::Any)),
    };
    let formula =
        definition.formula.try_map(&mut |own| atom(own).map(Formula::Atom), &mut |own| atom(own))?;
    Ok(Ltl { name: definition.name.text.clone(), text: definition.text.clone(), formula })
}
