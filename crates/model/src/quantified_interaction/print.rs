//! Interactions of a system and their quantified participants, written as in a model.

use super::{Quantified, Region};
use crate::rule::{Atom, Interaction, PredicateId, Rule, VariableId};
use crate::syntax::ast;
use crate::system::System;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

/// An interaction of `rule`, the named participants first: `go(x) all free`.
pub fn print_interaction(system: &System, rule: &Rule, interaction: &Interaction) -> String {
    let named = interaction.participants.iter();
    let named =
        named.map(|&(port, variable)| format!("{}({})", system.ports[port], rule.variables[variable].name));
    let quantified = interaction.quantified.iter().map(|one| print_quantified(system, rule, one));
    itertools::join(named.chain(quantified), " ")
}

/// A quantified participant of an interaction of `rule`: `all free left of x`. Behind `in`, arguments are
/// written only where they tell atoms apart.
pub fn print_quantified(system: &System, rule: &Rule, quantified: &Quantified) -> String {
    let ident = |text: &str| Ident { text: text.to_owned(), span: Span::default() };
    let variable = |id: VariableId| ident(&rule.variables[id].name);
    let predicate = |id: PredicateId| ident(&system.predicates[id].name);
    let region = match &quantified.region {
        Region::In(atoms) => {
            let Atom::Predicate(call) = &rule.atoms[atoms[0]] else {
                unreachable!("the atoms of `in` are predicate atoms")
            };
            let alike = rule.predicate_atoms().filter(|other| other.predicate == call.predicate).count();
            let arguments =
                (alike > atoms.len()).then(|| call.arguments.iter().copied().map(variable).collect());
            ast::Region::In { predicate: predicate(call.predicate), arguments }
        }
        Region::Around { side, within } => {
            let side = side.map(|(side, atom)| match &rule.atoms[atom] {
                Atom::Instance(instance) => (side, variable(instance.variable)),
                Atom::Predicate(_) => unreachable!("a side is that of an instance atom"),
            });
            ast::Region::Around { side, within: within.map(predicate) }
        }
    };
    let port = ident(&system.ports[quantified.port]);
    ast::Quantified { quantifier: quantified.quantifier, port, region, span: Span::default() }.to_string()
}
