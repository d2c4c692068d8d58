//! Instances with too many markings to enumerate, represented by a sample of their error markings.
//!
//! A [`Search`] finds an error marking, the sets of a family that excludes it are added as constraints, and
//! this repeats until no error marking remains. Families that exclude the sample need not exclude every error
//! marking. So another search checks the selected families against the whole instance, and extends the sample
//! if it finds more markings ([`left_open`]).

use paramcheck_rewriting_instance::net::{Marking, Net};
use paramcheck_rewriting_model::error::ErrorFormula;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::Budget;

use crate::NotExplained;
use crate::choose::{Chosen, one_family};
use crate::family::{Family, Set, weight};
use crate::goal::{Goal, is_dropped};
use crate::grammar::{Dropped, Grammar};
use crate::search::{Conjunction, Search};

/// The maximum number of error markings that one search enumerates.
const MAX_FOUND: usize = 300;
/// The maximum number of unexcluded markings that are added to the sample in one round.
const MAX_OPEN: usize = 24;
/// The maximum number of sets of one family that are added as constraints at once.
const MAX_SETS: usize = 64;

/// A large instance. For each reason other than a family, `others` has the combinations of places that the
/// reason excludes.
pub(crate) struct LargeInstance<'a> {
    pub(crate) system: &'a System,
    pub(crate) grammar: &'a Grammar,
    pub(crate) tree: &'a RewritingTree,
    pub(crate) net: &'a Net,
    pub(crate) others: &'a [Vec<Conjunction>],
    pub(crate) budget: &'a Budget,
}

/// The input places of each occurrence of `dropped`.
pub(crate) fn enabling(net: &Net, dropped: &Dropped) -> Vec<Conjunction> {
    let own = net.transitions().iter().filter(|transition| is_dropped(net, transition, dropped));
    own.map(|transition| transition.moves.iter().map(|step| (step.component, step.from)).collect()).collect()
}

/// Whether `marking` has all places of one of these combinations.
fn is_any_marked(combinations: &[Conjunction], marking: &Marking) -> bool {
    combinations.iter().any(|places| places.iter().all(|(id, state)| marking[*id] == *state))
}

/// Returns whether the instance has an error marking, or `None` if that could not be decided.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn has_error(
    system: &System,
    net: &Net,
    error: &ErrorFormula,
    budget: &Budget,
) -> Result<Option<bool>, NotExplained> {
    let Some(mut search) = Search::new(system, net, Goal::Error(error), budget) else { return Ok(None) };
    match search.next() {
        Ok(found) => Ok(Some(found.is_some())),
        Err(NotExplained::Stopped(stop)) => Err(NotExplained::Stopped(stop)),
        Err(_) => Ok(None),
    }
}

impl LargeInstance<'_> {
    fn kept(&self, search: &mut Search<'_>, sets: &[Set], grammar: &Grammar, family: &Family) -> bool {
        let kind = grammar.shapes[family.root].kind;
        let is_exact = family.is_exact(grammar);
        let initial = self.net.initial();
        let mut sets = sets.iter();
        sets.all(|set| search.keep(set, kind, weight(set, &initial), is_exact))
    }

    /// The first of the other reasons that excludes `marking`.
    fn other_reason(&self, marking: &Marking) -> Option<&[Conjunction]> {
        self.others.iter().map(Vec::as_slice).find(|all| is_any_marked(all, marking))
    }

    /// Returns a sample of the markings that satisfy the goal. Families that exclude the sample usually
    /// exclude all such markings. Returns `None` if the goal has no SAT encoding.
    ///
    /// # Errors
    /// The budget is exhausted, or the encoding grows too large.
    pub(crate) fn markings(&self, goal: Goal<'_>) -> Result<Option<Vec<Marking>>, NotExplained> {
        let Some(mut search) = Search::new(self.system, self.net, goal, self.budget) else { return Ok(None) };
        let mut found = Vec::new();
        while found.len() < MAX_FOUND {
            let Some(marking) = search.next()? else { break };
            self.exclude(&mut search, &marking)?;
            found.push(marking);
        }
        Ok(Some(found))
    }

    /// Adds constraints to the search that exclude `marking`.
    fn exclude(&self, search: &mut Search<'_>, marking: &Marking) -> Result<(), NotExplained> {
        // Block the marking itself, in case no reason or family excludes it.
        search.forbid(&marking.enumerate().map(|(id, state)| (id, *state)).collect());
        if let Some(reason) = self.other_reason(marking) {
            reason.iter().for_each(|together| search.forbid(together));
            return Ok(());
        }
        if let Some(family) = one_family(self.system, self.grammar, (self.tree, self.net, marking), |_| true)
        {
            let mut sets = family.sets(self.grammar, self.tree, self.net).0;
            sets.truncate(MAX_SETS);
            if !self.kept(search, &sets, self.grammar, &family) {
                return Err(NotExplained::TooLarge);
            }
        }
        Ok(())
    }

    /// Returns some markings that satisfy the goal and are excluded neither by `families` nor by the other
    /// reasons with the given indices. The result is empty only if there is no such marking.
    ///
    /// # Errors
    /// The budget is exhausted, or the search is too large to finish.
    pub(crate) fn left_open(
        &self,
        goal: Goal<'_>,
        families: &[Chosen],
        reasons: &[usize],
    ) -> Result<Vec<Marking>, NotExplained> {
        let search = Search::new(self.system, self.net, goal, self.budget);
        let mut search = search.ok_or(NotExplained::TooLarge)?;
        for reason in reasons {
            self.others[*reason].iter().for_each(|together| search.forbid(together));
        }
        let mut are_more = Vec::new();
        for chosen in families {
            let family = &chosen.family;
            let grammar = chosen.grammar(self.grammar);
            // This instance is the first of the cases.
            let (sets, is_all) = match chosen.is_part {
                true => (chosen.sets.first().cloned().unwrap_or_default(), true),
                false => family.sets(grammar, self.tree, self.net),
            };
            if !self.kept(&mut search, &sets, grammar, family) {
                return Err(NotExplained::TooLarge);
            }
            are_more.extend((!is_all && chosen.local.is_none()).then_some(family));
        }
        let mut open = Vec::new();
        for _ in 0..MAX_FOUND {
            let Some(marking) = search.next()? else { return Ok(open) };
            // If a family has too many sets to list, an unlisted set may exclude the marking.
            let refutes = |family: &&Family| family.refutes(self.grammar, (self.tree, self.net), &marking);
            if are_more.iter().any(refutes) {
                search.forbid(&marking.enumerate().map(|(id, state)| (id, *state)).collect());
                continue;
            }
            self.exclude(&mut search, &marking)?;
            open.push(marking);
            if open.len() >= MAX_OPEN {
                return Ok(open);
            }
        }
        if open.is_empty() { Err(NotExplained::TooLarge) } else { Ok(open) }
    }
}
