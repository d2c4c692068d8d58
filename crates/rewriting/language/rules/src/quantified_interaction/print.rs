//! Prints interactions and quantified participants in the syntax of the language.

use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::{Quantified, Region};
use crate::rule::{Atom, Interaction, PredicateId, Rule, VariableId};
use crate::system::System;
use paramcheck_rewriting_syntax::ast;

/// Prints an interaction of `rule` with its named participants first, such as `go(x) all free`.
pub fn print_interaction(system: &System, rule: &Rule, interaction: &Interaction) -> String {
    let named = interaction.participants.iter();
    let named =
        named.map(|&(port, variable)| format!("{}({})", system.ports[port], rule.variables[variable].name));
    let quantified = interaction.quantified.iter().map(|part| print_quantified(system, rule, part));
    itertools::join(named.chain(quantified), " ")
}

/// Prints a quantified participant of an interaction of `rule`, such as `all free left of x`. Arguments after
/// `in` are printed only if they are needed to distinguish atoms.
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
                Atom::Predicate(_) => unreachable!("`left of` and `right of` refer to an instance atom"),
            });
            ast::Region::Around { side, within: within.map(predicate) }
        }
    };
    let port = ident(&system.ports[quantified.port]);
    ast::Quantified { quantifier: quantified.quantifier, port, region, span: Span::default() }.to_string()
}
