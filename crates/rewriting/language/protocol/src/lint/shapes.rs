//! The warning about a component type that is inside the topology of a shape, but has no use for its links.

use itertools::Itertools;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_syntax::ast::Model;
use paramcheck_rewriting_syntax::ast::data::Topology;
use paramcheck_text::diagnostic::Diagnostic;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::codes;
use crate::lower::items;
use crate::model::{Expr, ExprKind, Protocol, Relation};

/// Warns about the types of a line, a ring or a star to which no use of a binary link applies. A tree needs both its parts.
pub(super) fn unlinked_types(model: &Model, protocol: &Protocol) -> Vec<Diagnostic> {
    let Some(shape) = &protocol.names.shape else { return Vec::new() };
    if matches!(shape.topology, Topology::Clique | Topology::Tree) {
        return Vec::new();
    }

    let types = &protocol.architecture.types;
    let mut linked = tested_types(protocol);
    linked.extend(interacting_types(model, protocol));
    let linked: FxHashSet<_> = linked.into_iter().map(|ty| &types[ty].name).collect();

    // A topology whose links have no use at all may serve `above`.
    let (used, unused): (Vec<_>, Vec<_>) =
        shape.inside().iter().partition(|part| linked.contains(&part.name.text));
    if used.is_empty() {
        return Vec::new();
    }

    let mut report = Vec::new();
    let topology = shape.topology.word();
    let links = shape.links.iter().map(|link| &link.text).join(", ");
    for part in unused.into_iter().unique_by(|part| &part.name.text) {
        let name = &part.name.text;
        let many = if part.is_many { "many " } else { "" };
        let message =
            format!("`{name}` is part of the {topology}, but no use of its links applies to this type");
        let help = format!(
            "to place it outside the {topology}, list it after the links: `by {links}, {many}{name}`"
        );
        report.push(Diagnostic::new(&codes::UNLINKED_TYPE, message, part.span, "").help(help));
    }
    report
}

/// Returns the types for which some condition may test a binary link.
fn tested_types(protocol: &Protocol) -> Vec<TypeId> {
    let mut types = Vec::new();
    super::visit_all(protocol, &mut |expression: &Expr| match &expression.kind {
        ExprKind::Related(Relation::Link(_) | Relation::Closure(_), arguments) if arguments.len() == 2 => {
            types.extend(arguments.iter().filter_map(|argument| argument.ty.component()));
        }
        // The names of these formulas have no types.
        ExprKind::Formula(formula) if formula.has_structure() => {
            types.extend(protocol.architecture.types.indices())
        }
        _ => {}
    });
    types
}

/// Returns the types with a port or a state that occurs in a binary link, or in a link that it applies.
fn interacting_types(model: &Model, protocol: &Protocol) -> Vec<TypeId> {
    let links: FxHashMap<_, _> = items!(model, Link).map(|link| (&link.name.text, link)).collect();
    let mut open = items!(model, Link).filter(|link| link.parameters.len() == 2).collect_vec();
    let mut names = FxHashSet::default();
    while let Some(link) = open.pop() {
        let patterns = link.forbids.iter().flat_map(|forbid| &forbid.patterns);
        for interaction in link.interactions.iter().chain(patterns) {
            names.extend(interaction.quantified.iter().map(|clause| &clause.port.text));
            for atom in &interaction.atoms {
                if names.insert(&atom.name.text) {
                    open.extend(links.get(&atom.name.text));
                }
            }
        }
    }

    let system = &protocol.architecture;
    let ports = system.ports.indices().filter(|port| names.contains(&system.ports[*port])).collect_vec();
    let mut types = Vec::new();
    for (id, ty) in system.types.enumerate() {
        let has_port = ports.iter().any(|port| ty.transitions_on(*port).next().is_some());
        if has_port || ty.states.iter().any(|state| names.contains(&state.name)) {
            types.push(id);
        }
    }
    types
}
