//! Checks the assumptions that the closure check makes about a model.
//!
//! Lowering establishes these assumptions. The checker still verifies them, because a model that violated one
//! would let combinations go unchecked:
//!
//! - The root has no parameters.
//! - Every variable of a rule has exactly one owner, except that a borrowed parameter has none.
//! - The arguments of an atom are distinct, and so are the participants of an interaction.
//! - Every component type that can reach a variable is allowed by the other atoms and by the head.
//!
//! Hence distinct variables denote distinct components, and each component is created and counted once. Rules
//! that occur in no rewriting tree are ignored.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::quantified_interaction::MAX_PICKED;
use paramcheck_rewriting_rules::rule::{Atom, Ownership, PredicateId, Rule, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxHashSet;

use super::base::parameter_types;
use super::rejection::Rejection;

/// The rules that can occur in a rewriting tree, that is, those reachable from the root predicate. The
/// checker computes them itself, because an omitted rule would go unchecked.
pub(super) fn occurring_rules(system: &System) -> Vec<RuleId> {
    let mut rules = Vec::new();
    let mut seen: FxHashSet<PredicateId> = FxHashSet::from_iter([system.root]);
    let mut open = vec![system.root];
    while let Some(predicate) = open.pop() {
        for (id, rule) in system.rules.enumerate().filter(|(_, rule)| rule.head == predicate) {
            rules.push(id);
            open.extend(rule.predicate_atoms().map(|atom| atom.predicate).filter(|next| seen.insert(*next)));
        }
    }
    rules.sort_unstable();
    rules
}

/// Checks every rule that occurs in some rewriting tree.
///
/// # Errors
/// [`Rejection::Model`] for the first rule that breaks a promise.
pub(super) fn check(system: &System) -> Result<(), Rejection> {
    if !system.predicates[system.root].parameters.is_empty() {
        let problem = "the system has parameters".to_owned();
        return Err(Rejection::Model { rule: system.name().to_owned(), problem });
    }
    for id in occurring_rules(system) {
        let rule = &system.rules[id];
        if let Some(problem) = fault_in(system, rule) {
            return Err(Rejection::Model { rule: rule.label.clone(), problem });
        }
    }
    Ok(())
}

fn fault_in(system: &System, rule: &Rule) -> Option<String> {
    let arity = system.predicates[rule.head].parameters.len();
    if arity != rule.parameter_count || rule.variables.len() < arity {
        return Some(format!("{} parameters instead of {arity}", rule.parameter_count));
    }

    let ownership = |predicate: PredicateId, position: usize| {
        system.predicates[predicate].parameters.get(position).map(|parameter| parameter.ownership)
    };
    for (id, variable) in rule.variables.enumerate() {
        let is_borrowed = id.index() < arity && ownership(rule.head, id.index()) == Some(Ownership::Borrowed);
        let mut owners = 0;

        // The types that can reach the variable, and the type lists that must allow them.
        let mut arriving: Vec<TypeId> = Vec::new();
        let mut allowed_types: Vec<&[TypeId]> = vec![&variable.types];
        if id.index() < arity {
            let types = parameter_types(system, rule.head, id.index());
            if is_borrowed {
                arriving.extend(types);
            } else {
                allowed_types.push(types);
            }
        }

        for atom in &rule.atoms {
            match atom {
                Atom::Instance(instance) if instance.variable == id => {
                    owners += 1;
                    arriving.push(instance.component);
                }
                Atom::Instance(_) => {}
                Atom::Predicate(call) => {
                    for position in positions(&call.arguments, id) {
                        let types = parameter_types(system, call.predicate, position);
                        if ownership(call.predicate, position) == Some(Ownership::Owned) {
                            owners += 1;
                            arriving.extend(types);
                        } else {
                            allowed_types.push(types);
                        }
                    }
                }
            }
        }

        // Exactly one atom creates the component, unless the rule borrows it.
        if owners != usize::from(!is_borrowed) {
            return Some(format!("the variable `{}` has {owners} owners", variable.name));
        }
        let unexpected = arriving.iter().find(|t| !allowed_types.iter().all(|types| has_type(types, **t)));
        if let Some(unexpected) = unexpected {
            let name = &system.types[*unexpected].name;
            return Some(format!("the proof does not allow for `{}` being a `{name}`", variable.name));
        }
    }

    let is_distinct =
        |variables: &[VariableId]| variables.iter().all(|v| positions(variables, *v).count() == 1);
    for call in rule.predicate_atoms() {
        let callee = &system.predicates[call.predicate];
        if !is_distinct(&call.arguments) || call.arguments.len() != callee.parameters.len() {
            return Some(format!("the arguments of `{}` do not fit", callee.name));
        }
    }

    for (id, interaction) in rule.interactions.enumerate() {
        let variables: Vec<VariableId> = interaction.participants.iter().map(|(_, v)| *v).collect();
        if interaction.picked().count() > MAX_PICKED {
            return Some(format!("interaction {} has too many `some`", id.index()));
        }
        if !is_distinct(&variables) {
            return Some(format!("a component takes part twice in interaction {}", id.index()));
        }
    }
    None
}

/// Whether `types` contains `wanted`. The list is sorted, which makes this fast, but correctness does not
/// depend on that.
pub(super) fn has_type(types: &[TypeId], wanted: TypeId) -> bool {
    types.binary_search(&wanted).is_ok() || types.contains(&wanted)
}

fn positions(variables: &[VariableId], wanted: VariableId) -> impl Iterator<Item = usize> {
    variables.iter().enumerate().filter(move |(_, variable)| **variable == wanted).map(|(at, _)| at)
}

#[cfg(test)]
mod tests;
