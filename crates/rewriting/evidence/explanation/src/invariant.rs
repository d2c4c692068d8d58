//! The three forms of invariants that an explanation states.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::refuting_set;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::net::{Marking, Net};

use crate::grammar::{Production, starts};
use crate::group::SymmetricGroup;
use crate::local::{LocalInvariant, ScopeKind};
use crate::set::{Set, weight};
use crate::{Claim, NotExplained};

/// A description of some sets of places.
#[derive(Clone, Debug)]
pub(crate) enum Form {
    Local(LocalInvariant),
    Group(SymmetricGroup),
    /// One set of one instance.
    Single(RewritingTree, Set),
}

impl Form {
    /// Whether it is known that no step changes the weight.
    pub(crate) fn is_constant(&self) -> bool {
        matches!(self, Form::Local(local) if local.neighborhood.is_constant(&local.weights))
    }
}

/// A claim that holds for each set of a form.
#[derive(Clone, Debug)]
pub(crate) struct Invariant {
    pub claim: Claim,
    pub form: Form,
}

impl Invariant {
    /// Returns the invariant whose sets `grammar` derives, unless it is initially false in some instance. All steps must
    /// preserve it.
    pub(crate) fn general(
        system: &System,
        kind: InvariantKind,
        form: Form,
        grammar: &[Production],
    ) -> Option<Invariant> {
        let starts = starts(system, kind, grammar);
        if !kind.is_weighted() && !starts.as_ref()?.iter().all(|start| kind.admits_initial(*start)) {
            return None;
        }

        let start = starts.and_then(|all| all.into_iter().exactly_one().ok());
        let is_exact = matches!(kind, InvariantKind::Linear(_)) && form.is_constant();
        Some(Invariant { claim: Claim { kind, is_exact, start }, form })
    }

    /// Returns a minimal invariant of one instance that excludes `marking`, of the first kind that has one.
    pub(crate) fn single(
        kinds: &[InvariantKind],
        net: &Net,
        marking: &Marking,
        budget: &Budget,
    ) -> Result<Option<Invariant>, NotExplained> {
        for &kind in kinds {
            if let Some(set) = refuting_set(net, kind, marking, budget)? {
                let claim = Claim { kind, is_exact: false, start: Some(weight(&set, &net.initial())) };
                return Ok(Some(Invariant { claim, form: Form::Single(net.tree().clone(), set) }));
            }
        }
        Ok(None)
    }

    /// Whether it is stated for all instances.
    pub(crate) fn is_general(&self) -> bool {
        !matches!(self.form, Form::Single(..))
    }

    /// Returns its sets in an instance.
    pub(crate) fn sets(&self, system: &System, net: &Net) -> Vec<Set> {
        match &self.form {
            Form::Local(local) => local.sets(system, net),
            Form::Group(group) => group.sets(system, net),
            Form::Single(tree, set) => Vec::from_iter((tree == net.tree()).then(|| set.clone())),
        }
    }

    /// Returns its cost to the reader. A link is easier to look up than a rule, and fewer components are easier to follow.
    pub(crate) fn cost(&self) -> usize {
        match &self.form {
            Form::Group(group) => 20 + group.chosen.len(),
            Form::Local(local) => {
                let mentioned = local.neighborhood.slots.iter().filter(|slot| slot.counts(&local.weights));
                let base = if local.scope().kind >= ScopeKind::Rule { 30 } else { 20 };
                base + mentioned.map(|slot| slot.parameter).dedup().count()
            }
            Form::Single(..) => usize::MAX,
        }
    }
}
