//! The data types of an explanation.
//!
//! [`explain`](crate::explain) builds them, and the caller lays them out for a terminal or a web page.

use std::collections::BTreeSet;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;

use crate::choose::Chosen;
use crate::family::{Set, weight};
use crate::grammar::{Grammar, is_nothing};
use crate::pattern::Pattern;
use crate::sentence::Term;

/// The maximum number of matches of a pattern with a tree.
const MAX_MATCHES: u64 = 20_000;

/// The explanation of a safety proof for all sizes.
#[derive(Clone, Debug)]
pub struct Explanation {
    /// The labels of the rules that no examined instance uses.
    pub missing_rules: Vec<String>,
    /// If some rules are missing, the term of the smallest instance that uses all rules, provided that it was
    /// found.
    pub smallest_with_all: Option<String>,
    /// If no error marking was found in any instance, the size limit of the search, in components. The
    /// invariants then only illustrate the proof.
    pub no_error_up_to: Option<usize>,
    /// The reason why the error is unreachable.
    pub reason: Reason,
    /// The dead transitions that `reason` relies on, each with its own reason.
    pub never_fires: Vec<NeverFires>,
    /// Whether no marking of any instance satisfies the error condition, so that the proof needs no
    /// invariant.
    pub is_trivial: bool,
}

/// The invariants and dead transitions that make a goal unreachable.
#[derive(Clone, Debug)]
pub struct Reason {
    /// The families of invariants.
    pub sets: Vec<ShownSet>,
    /// The dead transitions that some markings of the goal would enable, as indices into the certificate's
    /// list.
    pub enabled: Vec<usize>,
    /// For an instance with too many markings to enumerate, whether this reason excludes all markings of the
    /// goal. It is absent for a small instance, and if the search was inconclusive.
    pub is_sufficient: Option<bool>,
    /// The number of examined markings of the goal that remain unexcluded. It is 0 unless a size limit was
    /// reached.
    pub open: usize,
    /// The number of markings of the example instance that satisfy the goal, unless it is too large to
    /// enumerate.
    pub error_count: Option<usize>,
}

/// A family of invariants, with its description.
#[derive(Clone, Debug)]
pub struct ShownSet {
    /// The kind of invariant.
    pub kind: InvariantKind,
    /// Whether the invariant is a linear sum that never changes. If so, a sum below the initial one is
    /// excluded too.
    pub is_exact: bool,
    /// The invariant as one sentence or formula. It may refer to `nodes`.
    pub statement: String,
    /// The reason why the invariant is inductive.
    pub because: String,
    /// For a weighted sum, the steps that change its terms, one per line.
    pub steps: Vec<String>,
    /// The terms of the invariant's sum.
    pub terms: Vec<Term>,
    /// The definitions of the nodes and symbols that `statement` refers to, one per line.
    pub nodes: Vec<String>,
    /// The places of the invariant, by rule and variable.
    pub pattern: Pattern,
    /// The term of an instance that needs the family, if the example instance does not.
    pub elsewhere: Option<String>,
    /// Further families of the same kind and with the same states, but at other nodes.
    pub alike: Vec<ShownSet>,
    /// The dead transitions that would violate the invariant, as indices into the certificate's list.
    pub(crate) needs: BTreeSet<usize>,
    pub(crate) grammar: Rc<Grammar>,
    pub(crate) chosen: Chosen,
}

/// A dead transition: an interaction that never fires with one combination of moves.
#[derive(Clone, Debug)]
pub struct NeverFires {
    /// The label of the rule.
    pub rule: String,
    /// The moves, as in `out(x) Node busy -> idle, in(y) Node idle -> busy`.
    pub text: String,
    /// The reason why no marking that enables the transition is reachable.
    pub reason: Reason,
}

impl ShownSet {
    /// Returns the statement and its definitions on one line.
    pub fn summary(&self) -> String {
        match &self.nodes[..] {
            [] => self.statement.clone(),
            nodes => format!("{}. {}", self.statement, nodes.join(". ")),
        }
    }

    /// This family, followed by those of [`ShownSet::alike`].
    pub fn with_alike(&self) -> impl Iterator<Item = &ShownSet> {
        std::iter::once(self).chain(&self.alike)
    }

    /// The non-empty members of [`ShownSet::with_alike`] in an instance, ordered by their first components.
    /// Returns `None` if there are too many.
    pub fn members(&self, system: &System, tree: &RewritingTree, net: &Net) -> Option<Vec<Set>> {
        let mut all = BTreeSet::new();
        for ShownSet { pattern, grammar, chosen, .. } in self.with_alike() {
            match chosen.is_part {
                false => all.extend(chosen.family.sets(grammar, tree, net).0),
                // Unlike a family, a pattern lists its members without a bound.
                true if pattern.matches(system, tree) > MAX_MATCHES => return None,
                true => all.extend(pattern.sets_in(system, tree, net)),
            }
        }
        let initial = net.initial();
        all.retain(|set| self.kind.admits_initial(weight(set, &initial)) && !set.iter().all(is_nothing));
        Some(all.into_iter().rev().collect())
    }

    /// The members of [`ShownSet::with_alike`] in the instance of the explanation.
    pub(crate) fn shown_members(&self) -> Vec<&Set> {
        self.with_alike().flat_map(|set| set.chosen.sets.first()).flatten().unique().collect()
    }
}

impl Reason {
    /// The dead transitions that this reason relies on, as indices into the certificate's list.
    pub(crate) fn needs(&self) -> BTreeSet<usize> {
        let sets = self.sets.iter().flat_map(ShownSet::with_alike);
        sets.flat_map(|set| &set.needs).chain(&self.enabled).copied().collect()
    }
}
