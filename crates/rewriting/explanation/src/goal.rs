//! Goals, which are conditions that must be unreachable, and the markings of an instance that satisfy them.
//!
//! A goal is an error condition, or the enabling condition of a dead transition. In a small instance, this
//! module enumerates the markings that satisfy the goal. In a large one, it uses `large` to decide whether
//! there is such a marking.

use paramcheck_rewriting_instance::marking::ErrorCheck;
use paramcheck_rewriting_instance::net::{Marking, Net, NetTransition};
use paramcheck_rewriting_instance::quantified_interaction::QuantifiedInteraction;
use paramcheck_rewriting_model::component::StateId;
use paramcheck_rewriting_model::error::ErrorFormula;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use crate::choose::Case;
use crate::grammar::Dropped;
use crate::{NotExplained, large};

/// The maximum number of markings of an instance that is enumerated.
pub(crate) const MAX_MARKINGS: usize = 1 << 19;
/// Up to this number of markings, enumeration is faster than a SAT search.
const MAX_LISTED: usize = 1 << 10;

/// A condition that must be unreachable.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Goal<'a> {
    /// An error condition of the model.
    Error(&'a ErrorFormula),
    /// Some occurrence of this transition is enabled.
    Fires(&'a Dropped),
    /// Every marking. This goal serves to show a proof's invariants if no error marking was found.
    Anything,
}

/// Whether `transition` is an occurrence of `dropped`.
pub(crate) fn is_dropped(net: &Net, transition: &NetTransition, dropped: &Dropped) -> bool {
    if let Some(firing) = &dropped.quantified_interaction {
        let is_it = |quantified: &&QuantifiedInteraction| {
            (quantified.node, Some(quantified.interaction)) == (transition.node, transition.interaction)
        };
        return net
            .quantified_interactions()
            .iter()
            .find(is_it)
            .is_some_and(|quantified| firing.has(net, quantified, &transition.moves));
    }
    transition.rule == dropped.rule
        && transition.interaction == Some(dropped.interaction)
        && transition.moves.len() == dropped.moves.len()
        && transition.moves.iter().zip(&dropped.moves).all(|(step, (component, from, to))| {
            (net.components()[step.component].component_type, step.from, step.to) == (*component, *from, *to)
        })
}

/// Whether `marking` enables an occurrence of `dropped`.
pub(crate) fn enables(net: &Net, marking: &Marking, dropped: &Dropped) -> bool {
    if let Some(firing) = &dropped.quantified_interaction {
        let own = net.quantified_interactions().iter().filter(|quantified| {
            (quantified.rule, quantified.interaction) == (firing.rule, firing.interaction)
        });
        return own.cloned().any(|mut quantified| {
            let menus = quantified
                .named
                .iter_mut()
                .chain(quantified.quantified.iter_mut().flat_map(|all| &mut all.members));
            menus.for_each(|menu| menu.moves.retain(|step| marking[step.component] == step.from));
            quantified.choices().any(|moves| firing.has(net, &quantified, &moves))
        });
    }
    net.enabled(marking).any(|id| is_dropped(net, &net.transitions()[id], dropped))
}

/// The number of markings of an instance, reachable or not. It saturates at `usize::MAX`.
pub(crate) fn marking_count(net: &Net) -> usize {
    net.components().iter().map(|component| component.state_count).fold(1, usize::saturating_mul)
}

/// The number of markings whose evaluation counts as one work unit of the budget.
pub(crate) const MARKINGS_PER_WORK_UNIT: usize = 1 << 10;

/// Returns all markings of `net` that satisfy the goal, or `None` if the formula is too expensive to
/// evaluate.
///
/// # Errors
/// The budget is exhausted.
fn errors(
    system: &System,
    net: &Net,
    goal: Goal<'_>,
    budget: &Budget,
) -> Result<Option<Vec<Marking>>, NotExplained> {
    let work = marking_count(net) / MARKINGS_PER_WORK_UNIT;
    budget.spend(u64::try_from(work).unwrap_or(u64::MAX))?;
    // A structural formula takes much longer per marking, so check the budget more often.
    let mut pace = matches!(goal, Goal::Error(error) if error.has_structure()).then(|| budget.pace());
    let check = match goal {
        Goal::Error(formula) => Some(ErrorCheck::new(system, net, formula)),
        Goal::Fires(_) | Goal::Anything => None,
    };
    let mut marking: Marking = net.components().iter().map(|_| StateId::new(0)).collect();
    let mut found = Vec::new();
    loop {
        if let Some(step) = &mut pace {
            step()?;
        }
        let is_error = match (&check, goal) {
            (Some(check), _) => check.holds(net, &marking),
            (None, Goal::Fires(dropped)) => Some(enables(net, &marking, dropped)),
            (None, _) => Some(true),
        };
        let Some(is_error) = is_error else { return Ok(budget.check().map(|()| None)?) };
        if is_error {
            found.push(marking.clone());
        }
        let mut components = net.components().enumerate();
        loop {
            let Some((id, component)) = components.next() else { return Ok(Some(found)) };
            let next = marking[id].index() + 1;
            if next < component.state_count {
                marking[id] = StateId::new(next);
                break;
            }
            marking[id] = StateId::new(0);
        }
    }
}

/// Returns whether an instance has an error marking, or `None` if that could not be decided.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn has_error(
    system: &System,
    net: &Net,
    error: &ErrorFormula,
    budget: &Budget,
) -> Result<Option<bool>, NotExplained> {
    let count = marking_count(net);
    if count > MAX_LISTED
        && let Some(found) = large::has_error(system, net, error, budget)?
    {
        return Ok(Some(found));
    }
    if count > MAX_MARKINGS {
        return Ok(None);
    }
    let found = errors(system, net, Goal::Error(error), budget)?;
    Ok(found.map(|markings| !markings.is_empty()))
}

/// Pairs each instance with its markings that satisfy the goal.
pub(crate) fn cases(
    system: &System,
    instances: &[(RewritingTree, Net)],
    goal: Goal<'_>,
    budget: &Budget,
) -> Result<Vec<Case>, NotExplained> {
    let mut cases = Vec::new();
    for (tree, net) in instances {
        let errors = errors(system, net, goal, budget)?.ok_or(NotExplained::TooLarge)?;
        cases.push(Case { tree: tree.clone(), net: net.clone(), errors });
    }
    Ok(cases)
}
