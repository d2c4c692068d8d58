//! The lowered system as text: the component types and rules that the checker reads.
//!
//! The parser and the lowering are trusted. Users can validate them by comparing this listing with the model.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::quantified_interaction::{Quantified, Quantifier, Region, Side};
use paramcheck_rewriting_rules::rule::{Atom, Ownership, Rule, VariableId};
use paramcheck_rewriting_rules::system::System;

/// One line for each state, transition, predicate, variable, atom, interaction and pattern.
pub(crate) fn listing(system: &System) -> String {
    let mut lines = vec![format!("system {}", system.name())];
    for component in system.types.iter() {
        lines.push(format!("component {}", component.name));
        for state in component.states.iter() {
            lines.push(format!("  {}state {}", if state.is_final { "final " } else { "" }, state.name));
        }
        for transition in component.transitions.iter() {
            let port = transition.port.map_or(String::new(), |port| format!("-{}", system.ports[port]));
            let [from, to] = [transition.from, transition.to].map(|state| &component.states[state].name);
            lines.push(format!("  {from} {port}-> {to}"));
        }
    }
    for (id, predicate) in system.predicates.enumerate() {
        let parameters = list(&predicate.parameters, ", ", |parameter| {
            let ownership = if parameter.ownership == Ownership::Owned { "owned" } else { "borrowed" };
            format!("{ownership} {}", types(system, &parameter.types))
        });
        lines.push(format!("predicate {}({parameters})", predicate.name));
        for rule in system.rules.iter().filter(|rule| rule.head == id) {
            lines.push(format!("  rule {}", rule.label));
            lines.extend(body(system, rule).iter().map(|line| format!("    {line}")));
        }
    }
    lines.join("\n")
}

/// Atoms and interactions are numbered from 0, as in certificates.
fn body(system: &System, rule: &Rule) -> Vec<String> {
    let name = |variable: &VariableId| rule.variables[*variable].name.clone();
    let mut lines = Vec::new();
    for (id, variable) in rule.variables.enumerate() {
        let role = if id.index() < rule.parameter_count { "parameter" } else { "new" };
        lines.push(format!("{role} {}: {}", variable.name, types(system, &variable.types)));
    }

    for (position, atom) in rule.atoms.iter().enumerate() {
        let head = match atom {
            Atom::Predicate(call) => system.predicates[call.predicate].name.clone(),
            Atom::Instance(instance) => {
                let component = &system.types[instance.component];
                let initial = list(&instance.initial, " | ", |state| component.states[*state].name.clone());
                format!("{}[{initial}]", component.name)
            }
        };
        lines.push(format!("atom {position}: {head}({})", list(atom.variables(), ", ", name)));
    }

    for (position, interaction) in rule.interactions.iter().enumerate() {
        let named =
            interaction.participants.iter().map(|(port, x)| format!("{}({})", system.ports[*port], name(x)));
        let participants: Vec<_> =
            named.chain(interaction.quantified.iter().map(|part| quantified(system, part))).collect();
        lines.push(format!("interaction {position}: {}", participants.join(", ")));
    }

    for pattern in &rule.patterns {
        let place = |&(component, state): &(TypeId, StateId)| system.state_name(component, state);
        let conditions = list(&pattern.conditions, ", ", |(x, places)| {
            format!("{} in {}", name(x), list(places, " | ", place))
        });
        lines.push(format!("pattern {}: {conditions}", system.pattern_groups[pattern.group]));
    }
    lines
}

fn quantified(system: &System, Quantified { quantifier, port, region }: &Quantified) -> String {
    let quantifier = if *quantifier == Quantifier::All { "all" } else { "some" };
    let mut words = vec![format!("{quantifier} {}", system.ports[*port])];
    match region {
        Region::In(atoms) => words.push(format!("in atoms [{}]", list(atoms, ", ", usize::to_string))),
        Region::Around { side, within } => {
            let word = |side| if side == Side::Left { "left" } else { "right" };
            words.extend(side.map(|(side, atom)| format!("{} of atom {atom}", word(side))));
            words.extend(within.map(|predicate| format!("within {}", system.predicates[predicate].name)));
        }
    }
    words.join(" ")
}

fn types(system: &System, types: &[TypeId]) -> String {
    list(types, " | ", |component| system.types[*component].name.clone())
}

fn list<T>(items: &[T], separator: &str, write: impl Fn(&T) -> String) -> String {
    items.iter().map(write).collect::<Vec<_>>().join(separator)
}
