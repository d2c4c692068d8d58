//! Warns about the relations in error conditions that never hold, and the sets that are always empty.

use paramcheck_base::index::IndexVec;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use crate::codes::warnings;
use crate::component::PortId;
use crate::error::structure::{Atom, Relation, Set, StructuralFormula, Subformula};
use crate::rule::Interaction;
use crate::rule::PredicateId;
use crate::system::System;

/// A structural feature that an error condition uses.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Mention {
    Relation(Relation),
    /// A predicate used as a set of components.
    CreatedBy(PredicateId),
}

/// Returns a warning for each of `mentions` that is empty in every instance.
pub(crate) fn empty(system: &System, mentions: &[(Mention, Span)]) -> Vec<Diagnostic> {
    let mut reasons = FxHashMap::default();
    let mut report = Vec::new();
    for &(mention, span) in mentions {
        let reason = reasons.entry(mention).or_insert_with(|| explain_empty(system, mention));
        let Some((message, help)) = reason.clone() else { continue };
        let label = if matches!(mention, Mention::CreatedBy(_)) { "always empty" } else { "always false" };
        report.push(Diagnostic::new(&warnings::EMPTY_RELATION, message, span, label).help(help));
    }
    report
}

/// Whether a formula is false in all states of all instances, because a relation in it never holds or a set is empty.
pub fn is_never_true(system: &System, formula: &StructuralFormula) -> bool {
    let is_empty = |mention| explain_empty(system, mention).is_some();

    // Operands come before the formulas that contain them.
    let mut is_false = IndexVec::new();
    for subformula in &formula.subformulas {
        is_false.push(match subformula {
            Subformula::Literal(Atom::Related(_, relation, _), true) => {
                is_empty(Mention::Relation(*relation))
            }
            Subformula::Literal(Atom::In(_, Set::CreatedBy(id)), true) => is_empty(Mention::CreatedBy(*id)),
            Subformula::Literal(..) => false,
            Subformula::And(parts) => parts.iter().any(|part| is_false[*part]),
            Subformula::Or(parts) => !parts.is_empty() && parts.iter().all(|part| is_false[*part]),
            Subformula::Quantified(_, _, body) => is_false[*body],
        });
    }
    is_false[formula.whole]
}

/// Returns a message and a help text if the relation never holds or the set is always empty.
fn explain_empty(system: &System, mention: Mention) -> Option<(String, String)> {
    let mut rules = system.rules.iter().filter(|rule| system.predicates[rule.head].is_reachable);
    match mention {
        Mention::Relation(Relation::Within(id)) | Mention::CreatedBy(id)
            if !system.predicates[id].is_reachable =>
        {
            let message = format!(
                "`{}` does not occur in any instance, so it contains no components",
                system.predicates[id].name
            );
            Some((message, format!("use a predicate that is reachable from `{}`", system.name())))
        }

        Mention::CreatedBy(id) => {
            let name = &system.predicates[id].name;
            let help = format!("to include components created anywhere below it, write `x within {name} x`");
            let creates = rules.any(|rule| rule.head == id && rule.instance_atoms().next().is_some());
            (!creates).then(|| (format!("no rule of `{name}` creates a component directly"), help))
        }

        Mention::Relation(Relation::Meets(p, q)) => {
            let by = match (p, q) {
                (Some(p), Some(q)) => {
                    format!(" through ports `{}` and `{}`", system.ports[p], system.ports[q])
                }
                (Some(port), None) | (None, Some(port)) => {
                    format!(" through port `{}`", system.ports[port])
                }
                (None, None) => String::new(),
            };
            let help = "`x.p meets y.q` needs an interaction with `p(x) q(y)`; `all` and `some` do not count";
            let is_tied =
                rules.flat_map(|rule| &rule.interactions).any(|interaction| ties(interaction, p, q));
            (!is_tied).then(|| (format!("no interaction connects two components{by}"), help.to_owned()))
        }

        Mention::Relation(Relation::Link(link)) => {
            let is_applied = rules.any(|rule| rule.applications(link).next().is_some());
            let message = format!("no rule applies the link `{}`", system.links[link].name);
            (!is_applied).then(|| (message, "use it in a rule or in the shape".to_owned()))
        }
        Mention::Relation(Relation::Left | Relation::Above | Relation::Within(_)) => None,
    }
}

/// Whether the interaction names one component with `p` and another with `q`.
fn ties(interaction: &Interaction, p: Option<PortId>, q: Option<PortId>) -> bool {
    let named = |wanted: Option<PortId>| {
        interaction.participants.iter().filter(move |part| wanted.is_none_or(|port| port == part.0)).take(2)
    };
    named(p).any(|first| named(q).any(|other| first != other))
}
