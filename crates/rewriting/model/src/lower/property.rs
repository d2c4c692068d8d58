//! Lowers LTL properties by resolving the names of components, states, ports and error conditions.

use std::cell::RefCell;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;

use super::component::Components;
use super::error::Lowerer;
use super::names::{Report, listed, with_help};
use super::resolve::find_type;
use crate::codes::errors;
use crate::component::{PortId, TypeId};
use crate::property::{Atom, Component, Owner, Port, Property};
use crate::syntax::ast::property as ast;
use crate::system::System;

/// Lowers an LTL property of an instance of `system`, and returns it with its warnings.
///
/// # Errors
/// The property is invalid, for example because it uses unknown names.
pub fn lower_property(
    system: &System,
    definition: &ast::PropertyDefinition,
) -> Result<(Property, Vec<Diagnostic>), Vec<Diagnostic>> {
    let components = Components::of_system(system);
    let resolution = Resolution {
        components: &components,
        errors: Lowerer::of_system(system, &components),
        report: RefCell::default(),
    };
    let formula = definition.formula.map(|atom| resolution.atom(atom));
    let mut report = resolution.report.into_inner();
    super::structure::check(system, &mut report);
    if report.has_errors() {
        return Err(report.into_diagnostics());
    }
    // Since no error was reported, every atom is resolved.
    let formula = formula.try_map(
        &mut |atom| atom.clone().map(paramcheck_temporal::formula::Formula::Atom).ok_or(()),
        &mut |atom| atom.clone().ok_or(()),
    );
    let name = definition.name.text.clone();
    match formula {
        Ok(formula) => {
            Ok((Property { name, text: definition.text.clone(), formula }, report.into_diagnostics()))
        }
        Err(()) => Err(report.into_diagnostics()),
    }
}

/// The context for resolving names.
struct Resolution<'a> {
    components: &'a Components<'a>,
    errors: Lowerer<'a, 'a, 'a>,
    report: RefCell<Report>,
}

impl Resolution<'_> {
    /// Resolves an atom, or returns `None` after reporting an error.
    fn atom(&self, atom: &ast::PropertyAtom) -> Option<Atom> {
        Some(match atom {
            ast::PropertyAtom::Error(expression) => {
                Atom::Error(self.errors.formula(expression, &mut self.report.borrow_mut())?)
            }
            ast::PropertyAtom::State(component, state) => {
                let component = self.component(component)?;
                let report = &mut self.report.borrow_mut();
                Atom::State(component, self.components.state_of(component.component_type, state, report)?)
            }
            ast::PropertyAtom::Did(port) => Atom::Did(self.port(port)?),
            ast::PropertyAtom::Can(port) => Atom::Can(self.port(port)?),
            ast::PropertyAtom::Fires(port) => Atom::Fires(self.port(port)?),
            ast::PropertyAtom::FiresAny => Atom::FiresAny,
        })
    }

    fn component(&self, component: &ast::Component) -> Option<Component> {
        let id = find_type(self.components, &component.component_type, &mut self.report.borrow_mut())?;
        Some(Component { component_type: id, number: component.number, span: component.span })
    }

    fn port(&self, port: &ast::Port) -> Option<Port> {
        let owner = match &port.owner {
            ast::Owner::Any => Owner::Any,
            ast::Owner::Type(name) => {
                Owner::Type(find_type(self.components, name, &mut self.report.borrow_mut())?)
            }
            ast::Owner::Component(component) => Owner::Component(self.component(component)?),
        };
        Some(Port { owner, port: self.named(owner, &port.name)? })
    }

    /// Looks up a port of `owner` by name.
    fn named(&self, owner: Owner, name: &Ident) -> Option<PortId> {
        let types = match owner {
            Owner::Any => None,
            Owner::Type(id) | Owner::Component(Component { component_type: id, .. }) => Some(id),
        };
        find_port(self.components, types, name, &mut self.report.borrow_mut())
    }
}

/// Looks up a port by name, in the given type or in all types. Returns `None` after reporting an unknown
/// port.
pub(super) fn find_port(
    components: &Components,
    types: Option<TypeId>,
    name: &Ident,
    report: &mut Report,
) -> Option<PortId> {
    let has =
        |port: PortId| types.is_none_or(|id| components.types[id].transitions_on(port).next().is_some());
    let known = || components.ports.enumerate().filter(|(port, _)| has(*port));
    if let Some((port, _)) = known().find(|(_, other)| **other == name.text) {
        return Some(port);
    }
    if !report.is_first(&errors::UNKNOWN_PORT, &name.text) {
        return None;
    }
    let names = || known().map(|(_, name)| name.as_str());
    let help = report.did_you_mean(&name.text, names()).or_else(|| {
        if components.states_named.contains_key(name.text.as_str()) {
            return Some(format!(
                "`{}` is a state, but a step is identified by the port of its transition",
                name.text
            ));
        }
        listed("port", "ports", names())
    });
    let (message, label) = match types {
        None => (format!("unknown port `{}`", name.text), "no transition has this port"),
        Some(id) => {
            let owner = &components.types[id].name;
            (format!("`{owner}` has no port `{}`", name.text), "no transition of the type has this port")
        }
    };
    let diagnostic = Diagnostic::new(&errors::UNKNOWN_PORT, message, name.span, label);
    report.add(with_help(diagnostic, help));
    None
}
