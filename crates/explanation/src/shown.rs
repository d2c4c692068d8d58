//! What an explanation consists of: plain data with names.
//!
//! Made by [`explain`](crate::explain); put into words for a terminal by who prints it. Nothing is found out here.

use std::collections::BTreeSet;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_invariants::pairs::view::View;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::net::Net;

use crate::choose::Chosen;
use crate::family::{Set, weight};
use crate::grammar::{Grammar, is_nothing};
use crate::pattern::Pattern;

/// The maximum number of ways in which a pattern is matched with a tree.
const MAX_MATCHES: u64 = 20_000;

/// See the crate's text.
#[derive(Clone, Debug)]
pub struct Explanation {
    /// The rules by which no node of any of these instances is.
    pub missing_rules: Vec<String>,
    /// If there are such rules: the term of the smallest instance that has all rules, where it was found.
    pub smallest_with_all: Option<String>,
    /// Where no marking in the error was found, of whatever instance: up to how many components it was searched for.
    /// Then the sets are only what the proof says of the instance.
    pub no_error_up_to: Option<usize>,
    /// Why the error is not reached.
    pub reason: Reason,
    /// The interactions that never fire and are needed for that, each with its own reason.
    pub never_fires: Vec<NeverFires>,
    /// Of a proof by pairs: all that is proved together, in sentences.
    pub facts: Vec<String>,
    /// Where this is not the proof that was found first, but one that is easier to follow: by which kinds of sets.
    pub instead: Option<String>,
}

/// Why some markings are not reached.
#[derive(Clone, Debug)]
pub struct Reason {
    /// The sets.
    pub sets: Vec<ShownSet>,
    /// Pairs of states that exclude each other.
    pub exclusive: Vec<ShownPair>,
    /// The dead interactions that would have to be enabled, by their position in the certificate.
    pub enabled: Vec<usize>,
    /// Where the instance has too many markings to look at each: whether what is said here excludes all that are
    /// errors, if a search found that out.
    pub is_enough: Option<bool>,
    /// How many of them nothing that is here excludes: 0, unless something was too large to be looked at.
    pub open: usize,
    /// Why they are not, in a sentence.
    pub contradiction: Vec<String>,
}

/// A set of places, in every instance.
#[derive(Clone, Debug)]
pub struct ShownSet {
    /// Its kind.
    pub kind: InvariantKind,
    /// What always holds, and of what, in a sentence that one can say to someone who knows the model.
    pub summary: String,
    /// Whether it is a sum that never changes: then less than at the start is excluded too.
    pub is_exact: bool,
    /// What always holds, in a sentence that ends before the places.
    pub says: String,
    /// Why it always holds.
    pub because: String,
    /// Of a sum: which steps change it, and how, a line each.
    pub steps: Vec<String>,
    /// The places by rule and variable, a line each.
    pub places: Vec<String>,
    /// How nodes that differ are called in `places`, a line each; empty where no node differs.
    pub nodes: Vec<String>,
    /// The places by rule and variable, as data.
    pub pattern: Pattern,
    /// The term of an instance that needs the set, if the instance of the explanation does not.
    pub elsewhere: Option<String>,
    /// Further sets of the same kind and the same states, but at other nodes.
    pub alike: Vec<ShownSet>,
    /// The dead interactions that would break it, by their position in the certificate.
    pub(crate) needs: BTreeSet<usize>,
    pub(crate) grammar: Rc<Grammar>,
    pub(crate) chosen: Chosen,
}

/// An exclusive view: mostly two states that exclude each other, sometimes three, or one that is never reached.
#[derive(Clone, Debug)]
pub struct ShownPair {
    /// The states, and the relation between their components.
    pub view: View,
    /// In a sentence.
    pub says: String,
    /// Why it is so.
    pub because: String,
}

/// An interaction that never fires, in one combination of transitions.
#[derive(Clone, Debug)]
pub struct NeverFires {
    /// The rule.
    pub rule: String,
    /// Who would do what: `out(x) busy -> idle, in(y) idle -> busy`.
    pub text: String,
    /// Why it never fires; its error markings are those in which it is enabled.
    pub reason: Reason,
}

impl ShownSet {
    /// This set, then those of [`ShownSet::alike`].
    pub fn with_alike(&self) -> impl Iterator<Item = &ShownSet> {
        std::iter::once(self).chain(&self.alike)
    }

    /// The non-empty members of [`ShownSet::with_alike`] in an instance, those about the first components first.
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
    /// The dropped interactions that it rests on, by their position in the certificate.
    pub(crate) fn needs(&self) -> BTreeSet<usize> {
        let sets = self.sets.iter().flat_map(ShownSet::with_alike);
        sets.flat_map(|set| &set.needs).chain(&self.enabled).copied().collect()
    }
}
