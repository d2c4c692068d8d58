//! Warns about unused definitions and types without final states. This pass runs only on models without
//! errors.

use paramcheck_base::graph;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use crate::codes::warnings;
use crate::component::{PortId, TypeId};
use crate::lower::draft::{Draft, Target};
use crate::lower::link::Links;
use crate::lower::productive::Derivable;
use crate::lower::types::Types;
use crate::rule::PredicateId;

/// The maximum number of labels for one port.
const SHOWN_LABELS: usize = 4;

/// Warns about unused predicates, component types, ports, links and parameters, and about component types
/// without final states.
pub(super) fn warn(
    draft: &Draft,
    links: &Links,
    derivable: &Derivable,
    types: &Types,
    report: &mut Vec<Diagnostic>,
) {
    unreachable_predicates(draft, derivable, report);
    types_never_created(draft, report);
    ports_never_used(draft, derivable, types, report);
    links_never_used(draft, links, report);
}

fn unreachable_predicates(draft: &Draft, derivable: &Derivable, report: &mut Vec<Diagnostic>) {
    let Some(root) = draft.root else { return };
    let system = &draft.predicates[root].head.text;
    for (id, predicate) in draft.predicates.enumerate() {
        if derivable.is_reachable[id] {
            continue;
        }
        let name = &predicate.head.text;
        let help = if predicate.arity == 0 {
            format!("use it in a rule, or make it the system: `system {name};`")
        } else {
            "use it in a rule, or remove its rules".to_owned()
        };
        let message = format!("predicate `{name}` is unreachable");
        let label = format!("does not occur in any instance of `{system}`");
        let diagnostic =
            Diagnostic::new(&warnings::UNREACHABLE_PREDICATE, message, predicate.head.span, label);
        report.push(diagnostic.help(help));
    }
}

/// Returns the component types instantiated by the rules of the selected predicates.
fn created_types(draft: &Draft, is_considered: impl Fn(PredicateId) -> bool) -> FxHashSet<TypeId> {
    let rules = draft.rules.iter().filter(|rule| is_considered(rule.head));
    let created = rules.flat_map(|rule| &rule.atoms).filter_map(|atom| match atom.target {
        Target::Instance(component) => Some(component),
        _ => None,
    });
    created.collect()
}

fn types_never_created(draft: &Draft, report: &mut Vec<Diagnostic>) {
    let created = created_types(draft, |_| true);
    for (id, declaration) in draft.components.declarations.enumerate() {
        if !created.contains(&id) {
            let name = &declaration.name;
            report.push(Diagnostic::new(
                &warnings::TYPE_NEVER_CREATED,
                format!("component type `{}` is never instantiated", name.text),
                name.span,
                format!("no rule has an atom `{}(x)`", name.text),
            ));
        }
    }
}

/// Warns about ports that no interaction uses. Types that do not occur in the system are skipped, because
/// they have already been reported.
fn ports_never_used(draft: &Draft, derivable: &Derivable, types: &Types, report: &mut Vec<Diagnostic>) {
    let is_reachable = |head: PredicateId| derivable.is_reachable[head];
    let mut used: FxHashSet<(TypeId, PortId)> = FxHashSet::default();
    for (id, rule) in draft.rules.enumerate().filter(|(_, rule)| is_reachable(rule.head)) {
        let parts = rule.interactions.iter().flat_map(|interaction| &interaction.participants);
        let pairs: FxHashSet<_> = parts.map(|part| (part.port, part.variable)).collect();
        for (port, variable) in pairs {
            used.extend(types.of_variable(id, variable).into_iter().map(|component| (component, port)));
        }
    }

    let rules = draft.rules.iter().filter(|rule| is_reachable(rule.head));
    let quantified: FxHashSet<PortId> =
        rules.flat_map(|rule| rule.quantified()).map(|part| part.port).collect();
    used.extend(draft.components.offers.keys().filter(|(_, port)| quantified.contains(port)));

    let created = created_types(draft, is_reachable);
    let used_by_any: FxHashSet<PortId> = used
        .iter()
        .filter(|&&(component, port)| draft.components.offers(component, port))
        .map(|&(_, port)| port)
        .collect();

    let mut unused: IndexVec<PortId, Vec<(Span, TypeId)>> =
        draft.components.ports.iter().map(|_| Vec::new()).collect();
    for (&(component, port), &span) in &draft.components.offers {
        if created.contains(&component) && !used.contains(&(component, port)) {
            unused[port].push((span, component));
        }
    }

    for (port, spans) in unused.enumerate() {
        let mut spans = spans.clone();
        spans.sort_unstable();
        let name = &draft.components.ports[port];
        if used_by_any.contains(&port) {
            for (span, component) in spans {
                let component = &draft.components.types[component].name;
                let message = format!("no interaction uses port `{name}` of `{component}`");
                report.push(never_fires(message, span));
            }
        } else if let Some((&(first, _), others)) = spans.split_first() {
            let mut diagnostic = never_fires(format!("no interaction uses port `{name}`"), first);
            for &(span, _) in others.iter().take(SHOWN_LABELS - 1) {
                diagnostic = diagnostic.label(span, "this transition never fires either");
            }
            report.push(diagnostic);
        }
    }
}

fn never_fires(message: String, span: Span) -> Diagnostic {
    Diagnostic::new(&warnings::PORT_NEVER_USED, message, span, "this transition never fires")
        .help("to let a transition fire on its own, omit the port: `a -> b;`")
}

fn links_never_used(draft: &Draft, links: &Links, report: &mut Vec<Diagnostic>) {
    let used = graph::reachable(draft.used_links.iter().copied(), |link| links.uses[link].iter().copied());
    for (id, link) in links.declarations.enumerate() {
        if !used.contains(&id) {
            let name = &link.name;
            report.push(Diagnostic::new(
                &warnings::LINK_NEVER_USED,
                format!("link `{}` is never used", name.text),
                name.span,
                "no rule uses this link",
            ));
        }
    }
}

/// Warns about unused parameters. A parameter is used if it occurs in an instance atom, an interaction, a link
/// or a pattern, or is passed to a parameter that is used.
pub(super) fn unused_parameters(draft: &Draft, derivable: &Derivable, report: &mut Vec<Diagnostic>) {
    let mut passed: IndexVec<PredicateId, Vec<Vec<(PredicateId, usize)>>> =
        draft.predicates.iter().map(|predicate| vec![Vec::new(); predicate.arity]).collect();
    let mut starts = Vec::new();
    for rule in &draft.rules {
        let participants = rule.interactions.iter().flat_map(|interaction| &interaction.participants);
        let conditions = rule.patterns.iter().flat_map(|pattern| &pattern.conditions);
        let variables = participants.map(|part| part.variable).chain(conditions.map(|part| part.variable));
        let linked = rule.links.iter().flat_map(|applied| applied.arguments.iter().copied());
        starts.extend(variables.chain(linked).map(|variable| (rule.head, variable.index())));
        for atom in &rule.atoms {
            for (position, argument) in atom.arguments.iter().enumerate() {
                let place = (rule.head, argument.index());
                match atom.target {
                    Target::Predicate(callee) => passed[callee][position].push(place),
                    _ => starts.push(place),
                }
            }
        }
    }
    // Variables bound by `new` have no entry in `passed`.
    let used =
        graph::reachable(starts, |(id, position)| passed[id].get(position).into_iter().flatten().copied());
    for (id, predicate) in draft.predicates.enumerate().filter(|(id, _)| derivable.is_reachable[*id]) {
        let Some(rule) = predicate.rules.first().map(|&rule| &draft.rules[rule]) else { continue };
        for (variable, syntax) in rule.variables.enumerate().take(rule.parameter_count) {
            if !used.contains(&(id, variable.index())) {
                unused_parameter(&syntax.name.text, &predicate.head.text, syntax.name.span, report);
            }
        }
    }
}

fn unused_parameter(name: &str, owner: &str, span: Span, report: &mut Vec<Diagnostic>) {
    report.push(Diagnostic::new(
        &warnings::UNUSED_PARAMETER,
        format!("parameter `{name}` of `{owner}` is never used"),
        span,
        "unused parameter",
    ));
}
