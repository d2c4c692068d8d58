//! Selection of a few invariants that exclude every error marking of some instances.
//!
//! This is an implicit hitting set algorithm. Each round finds an error marking that the selection does not exclude, adds
//! general invariants that do, and selects the cheapest ones for all markings so far. A marking that no general invariant
//! excludes gets an invariant of its own instance.

mod case;
mod cover;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{Marking, Net};

use self::case::Case;
use crate::group::GroupSearch;
use crate::invariant::{Form, Invariant};
use crate::local::{LocalSearch, Scope, ScopeKind};
use crate::search::Search;
use crate::{Links, NotExplained};

/// The maximum number of invariants of one instance alone.
const MAX_SINGLES: usize = 32;
/// The number of invariants from which a marking that one of them excludes yields no more.
const ENOUGH_CANDIDATES: usize = 48;
/// The cost of a round beside its searches, in work units of the budget.
const ROUND_WORK: u64 = 2_000;

/// The selected invariants.
pub(crate) struct Choice<'a> {
    /// The general invariants, followed by those of the example alone.
    pub invariants: Vec<Invariant>,
    pub example: &'a Net,
    /// Whether they exclude every error marking of the example.
    pub is_sufficient: bool,
}

/// Selects invariants of these `kinds` against the error markings of `nets`, of which there must be one.
///
/// # Errors
/// An instance is too large, or the budget is exhausted.
pub(crate) fn choose<'a>(
    system: &'a System,
    links: &Links,
    error: &ErrorFormula,
    kinds: &'a [InvariantKind],
    nets: &'a [Net],
    budget: &'a Budget,
) -> Result<Choice<'a>, NotExplained> {
    let mut cases = Vec::new();
    for net in nets {
        cases.push(Case::new(net, Search::new(system, net, error, budget).ok_or(NotExplained::TooLarge)?));
    }
    let scopes = Scope::all(system, links);
    let mut locals = Vec::new();
    for scope in &scopes {
        budget.check()?;
        locals.extend(LocalSearch::new(system, scope, nets));
    }

    let groups = GroupSearch::new(system, budget)?;
    let mut chooser = Chooser {
        system,
        kinds,
        budget,
        cases,
        locals,
        groups,
        invariants: Vec::new(),
        samples: Vec::new(),
        needs: Vec::new(),
    };
    let mut selected = Vec::new();
    while let Some((case, marking)) = chooser.unexcluded(&selected)? {
        budget.spend(ROUND_WORK)?;
        chooser.exclude(case, marking)?;
        selected =
            cover::cheapest(&chooser.needs, &chooser.invariants.iter().map(Invariant::cost).collect_vec());
    }

    selected.sort_by_key(|at| {
        let Form::Local(local) = &chooser.invariants[*at].form else { return None };
        scopes.iter().position(|scope| scope.kind == local.scope().kind && scope.name == local.scope().name)
    });
    chooser.finish(&selected)
}

struct Chooser<'a> {
    system: &'a System,
    kinds: &'a [InvariantKind],
    budget: &'a Budget,
    cases: Vec<Case<'a>>,
    locals: Vec<LocalSearch>,
    groups: Option<GroupSearch<'a>>,
    /// All invariants that have been found.
    invariants: Vec<Invariant>,
    /// Error markings, each after the index of its case.
    samples: Vec<(usize, Marking)>,
    /// For each sample, the general invariants that exclude it.
    needs: Vec<Vec<usize>>,
}

impl<'a> Chooser<'a> {
    /// Returns the first case in which the `selected` invariants leave an error marking, and that marking.
    fn unexcluded(&mut self, selected: &[usize]) -> Result<Option<(usize, Marking)>, NotExplained> {
        for (at, case) in self.cases.iter_mut().enumerate().filter(|(_, case)| !case.is_open) {
            if let Some(marking) = case.unexcluded(selected)? {
                return Ok(Some((at, marking)));
            }
        }
        Ok(None)
    }

    /// Makes sure that no later round finds `marking` again.
    fn exclude(&mut self, case: usize, marking: Marking) -> Result<(), NotExplained> {
        self.add_general(case, &marking)?;
        let need = self.excluding(case, &marking).collect_vec();
        if !need.is_empty() {
            self.samples.push((case, marking));
            self.needs.push(need);
            return Ok(());
        }

        let case = &mut self.cases[case];
        match Invariant::single(self.kinds, case.net, &marking, self.budget)? {
            Some(single) if case.singles.len() < MAX_SINGLES => {
                case.singles.push(self.invariants.len());
                self.add(single);
            }
            _ => case.is_open = true,
        }
        Ok(())
    }

    fn excluding(&self, case: usize, marking: &Marking) -> impl Iterator<Item = usize> {
        (0..self.invariants.len()).filter(move |at| self.cases[case].excludes(*at, marking))
    }

    /// Searches for general invariants that exclude `marking`. Those of rules and components are the last resort.
    fn add_general(&mut self, case: usize, marking: &Marking) -> Result<(), NotExplained> {
        let net = self.cases[case].net;
        for &kind in self.kinds {
            if let Some(groups) = &mut self.groups
                && let Some(invariant) = groups.generalize(kind, net, marking, self.budget)?
            {
                self.add(invariant);
            }
        }

        for at in 0..self.locals.len() {
            let is_optional = self.locals[at].neighborhood.scope.kind >= ScopeKind::Rule
                || self.invariants.len() >= ENOUGH_CANDIDATES;
            if is_optional && self.excluding(case, marking).next().is_some() {
                break;
            }
            for &kind in self.kinds {
                self.budget.check()?;
                for invariant in self.locals[at].excluding(self.system, kind, net, marking) {
                    self.add(invariant);
                }
            }
        }
        Ok(())
    }

    fn add(&mut self, invariant: Invariant) {
        for case in &mut self.cases {
            case.add(self.system, &invariant);
        }

        let index = self.invariants.len();
        for ((case, marking), need) in self.samples.iter().zip(&mut self.needs) {
            if invariant.is_general() && self.cases[*case].excludes(index, marking) {
                need.push(index);
            }
        }
        self.invariants.push(invariant);
    }

    /// Picks the example. It shows where the `selected` invariants are insufficient, and otherwise as many of them as
    /// possible. Preferably, some component in it can have neighbors of its type on both sides.
    fn finish(mut self, selected: &[usize]) -> Result<Choice<'a>, NotExplained> {
        for case in self.cases.iter_mut().filter(|case| !case.is_open) {
            case.prune(selected)?;
        }

        let best = self.cases.iter().min_by_key(|case| {
            let is_covered = case.singles.is_empty() && !case.is_open;
            let missing = selected.iter().filter(|at| !case.has_members(**at)).count();
            let counts = case.net.components().iter().counts_by(|component| component.component_type);
            (is_covered, case.is_open, missing, counts.values().all(|count| *count < 3))
        });
        let Some(example) = best else { unreachable!("there is an instance") };

        let invariants =
            selected.iter().chain(&example.singles).map(|at| self.invariants[*at].clone()).collect();
        Ok(Choice { invariants, example: example.net, is_sufficient: !example.is_open })
    }
}
