//! The entry point of the selection. It prefers symmetric groups, which are the easiest families to describe.

use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use super::{Case, Choice, Chosen, Excluded, by_rule_and_node};
use crate::NotExplained;
use crate::grammar::Grammar;

/// Selects the symmetric groups that are needed, and applies [`by_rule_and_node`] to the markings that they
/// do not exclude.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn choose(
    system: &System,
    grammar: &Grammar,
    cases: &[Case],
    reasons: &[Excluded],
    budget: &Budget,
) -> Result<Choice, NotExplained> {
    let symmetric_groups: Vec<_> = grammar
        .symmetric_groups
        .iter()
        .map(|(_, family)| Chosen::new(system, grammar, cases, family.clone()))
        .collect();
    let all: Vec<_> = reasons
        .iter()
        .chain(symmetric_groups.iter().map(|symmetric_group| &symmetric_group.excluded))
        .cloned()
        .collect();
    let mut choice = by_rule_and_node(system, grammar, cases, &all, budget)?;
    let needed = choice.reasons.extract_if(.., |at| *at >= reasons.len());
    choice.families.splice(0..0, needed.map(|at| symmetric_groups[at - reasons.len()].clone()));
    Ok(choice)
}
