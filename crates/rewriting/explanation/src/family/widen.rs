//! Generalization of a family from one derivation over one tree to as many trees and positions as possible.
//!
//! Every production of the grammar is sound, so any of them may be added. This module adds those that move a
//! set to other positions or continue it through other subtrees, and avoids those that add unnecessary
//! places.

use std::collections::BTreeSet;

use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_model::component::StateId;
use paramcheck_rewriting_model::rule::RuleId;
use paramcheck_rewriting_model::system::System;

use super::Family;
use crate::fixpoint::{iterate, reachable};
use crate::grammar::{Grammar, Production};
use crate::pattern::{Weighted, weighted_states};

impl Family {
    /// Returns a test of whether a production relies only on dead transitions that the family already relies
    /// on.
    fn needs_no_more<'g>(&self, grammar: &'g Grammar) -> impl Fn(usize) -> bool + use<'g> {
        let own = self.productions.iter().flat_map(|id| &grammar.productions[*id].needs);
        let own: BTreeSet<usize> = own.copied().collect();
        move |id| grammar.productions[id].needs.is_subset(&own)
    }

    /// The shapes that can derive the empty set, and below which no production of the family has a place.
    fn idle(&self, grammar: &Grammar) -> BTreeSet<usize> {
        let known: Vec<&Production> = self.productions.iter().map(|id| &grammar.productions[*id]).collect();
        iterate(grammar.nothing(), |idle| {
            let is_idle = |shape: &usize| {
                let mut own = known.iter().filter(|production| production.shape == *shape);
                own.all(|production| {
                    production.is_empty() && production.children.iter().all(|child| idle.contains(child))
                })
            };
            idle.iter().copied().filter(is_idle).collect()
        })
    }

    /// Adds productions that differ from one of the family in a single child, to cover further trees. For
    /// example, a set that continues at a leaf may also continue at an inner node.
    pub(crate) fn vary(&mut self, grammar: &Grammar, system: &System) {
        let nothing = grammar.nothing();
        let needs_no_more = self.needs_no_more(grammar);
        let mut open: Vec<usize> = self.productions.iter().copied().collect();
        while let Some(id) = open.pop() {
            let production = &grammar.productions[id];
            // Productions that only lead down to a set are handled by `add_paths`.
            if production.is_empty() {
                continue;
            }
            for position in 0..production.children.len() {
                let differs_there = |other: &Production| {
                    let mut children = production.children.iter().zip(&other.children).enumerate();
                    (other.shape, &other.places, &other.starts)
                        == (production.shape, &production.places, &production.starts)
                        && children.all(|(at, (mine, theirs))| at == position || mine == theirs)
                };
                let like: Vec<usize> = (grammar.of_rule[production.rule].iter().copied())
                    .filter(|other| needs_no_more(*other) && differs_there(&grammar.productions[*other]))
                    .collect();
                let predicate = grammar.shapes[production.children[position]].predicate;
                let child = |id: usize| grammar.productions[id].children[position];
                let own = self.states(grammar, system, production.children[position]);
                for &rule in &system.predicates[predicate].rules {
                    let rank = |id: usize| {
                        // Prefer productions below which the set has no further places.
                        let continues = |id: usize| {
                            grammar.productions[id].children.iter().any(|child| !nothing.contains(child))
                        };
                        let rank = |id: usize| {
                            let states = named_states(grammar, system, id);
                            let count = grammar.productions[id].places.iter().flatten();
                            let count = count.filter(|weight| **weight != 0).count();
                            let differing = own.symmetric_difference(&states).count();
                            // Fewer places make a stronger invariant, except that omitting terms may weaken a
                            // sum.
                            let is_sum = matches!(grammar.shapes[self.root].kind, InvariantKind::Linear(_));
                            let order = if is_sum { [differing, count] } else { [count, differing] };
                            (continues(id), order)
                        };
                        grammar.of(child(id), rule).map(rank).min()
                    };
                    let leads = |id: &&usize| self.productions.contains(id) && rank(**id).is_some();
                    if !like.iter().any(|id| leads(&id)) {
                        let new = like.iter().filter_map(|id| Some((rank(*id)?, *id)));
                        if let Some((_, id)) = new.min() {
                            self.productions.insert(id);
                            open.push(id);
                        }
                    }
                }
            }
        }
    }

    /// The weighted states that the family's productions of `shape` contribute.
    fn states(&self, grammar: &Grammar, system: &System, shape: usize) -> BTreeSet<Weighted> {
        let own = self.productions.iter().filter(|id| grammar.productions[**id].shape == shape);
        own.flat_map(|id| named_states(grammar, system, *id)).collect()
    }

    /// Adds two classes of productions, up to a fixed point:
    ///
    /// - those that contribute no places and lead only to idle shapes or shapes of the family, so that a set
    ///   may occur at any position in a tree;
    /// - those that differ from a production of the family only in idle shapes, so that these subtrees are
    ///   unconstrained.
    pub(crate) fn generalize(&mut self, grammar: &Grammar) {
        loop {
            let idle = self.idle(grammar);
            let free = |child: &usize| if idle.contains(child) { None } else { Some(*child) };
            let likeness = |production: &Production| {
                let below: Vec<Option<usize>> = production.children.iter().map(free).collect();
                (
                    production.shape,
                    production.rule,
                    production.places.clone(),
                    production.starts.clone(),
                    below,
                )
            };
            let own: BTreeSet<_> =
                self.productions.iter().map(|id| likeness(&grammar.productions[*id])).collect();
            let known: BTreeSet<usize> = (self.productions.iter())
                .flat_map(|id| grammar.productions[*id].children.iter().copied())
                .chain([self.root])
                .collect();
            let needs_no_more = self.needs_no_more(grammar);
            let new = (0..grammar.productions.len()).filter(|id| {
                let production = &grammar.productions[*id];
                let on: Vec<usize> = production.children.iter().filter_map(free).collect();
                // The union of two sets is an invariant too, but a weaker one.
                let most = if idle.contains(&production.shape) { 0 } else { 1 };
                let continues = on.len() <= most && on.iter().all(|child| known.contains(child));
                let leads = production.is_empty() && known.contains(&production.shape) && continues;
                needs_no_more(*id) && (leads || own.contains(&likeness(production)))
            });
            let new: Vec<usize> = new.collect();
            let before = self.productions.len();
            self.productions.extend(new);
            if self.productions.len() == before {
                return;
            }
        }
    }

    /// Adds all paths of empty productions from the root to the family's first places, so that the set may
    /// start at any node.
    pub(crate) fn add_paths(&mut self, grammar: &Grammar) {
        let nothing = grammar.nothing();
        let idle = self.idle(grammar);
        let own: BTreeSet<usize> = self.productions.iter().map(|id| grammar.productions[*id].shape).collect();
        let needs_no_more = self.needs_no_more(grammar);
        // For an empty production that leads to a single child: its shape and the shape of that child.
        let leads = |id: usize| {
            let production = &grammar.productions[id];
            let mut on = production.children.iter().copied().filter(|child| !idle.contains(child));
            // Skip new shapes that can also derive the empty set, because their description would be
            // ambiguous.
            let is_path = production.is_empty() && !idle.contains(&production.shape);
            let is_path =
                is_path && (own.contains(&production.shape) || !nothing.contains(&production.shape));
            match (is_path, on.next(), on.next()) {
                (true, Some(child), None) => Some((production.shape, child)),
                _ => None,
            }
        };
        let below = reachable([self.root], |shape| {
            let steps = self.productions.iter().filter_map(|id| leads(*id));
            steps.filter(move |(from, _)| *from == shape).map(|(_, child)| child)
        });
        let all: Vec<(usize, (usize, usize))> = (0..grammar.productions.len())
            .filter(|id| needs_no_more(*id))
            .filter_map(|id| Some((id, leads(id)?)))
            .collect();
        let reached = reachable(below, |shape| {
            all.iter().filter(move |(_, (_, child))| *child == shape).map(|(_, (above, _))| *above)
        });
        let between = all.iter().filter(|(_, (_, child))| reached.contains(child));
        if self
            .productions
            .iter()
            .any(|id| grammar.productions[*id].shape == self.root && leads(*id).is_some())
        {
            self.productions.extend(between.map(|(id, _)| *id));
        }
    }

    /// Adds a production, if the grammar has one, for each rule at which the family cannot continue yet.
    pub(crate) fn complete(&mut self, grammar: &Grammar, system: &System) {
        let mut open = vec![self.root];
        let mut seen = BTreeSet::from([self.root]);
        while let Some(shape) = open.pop() {
            for &rule in &system.predicates[grammar.shapes[shape].predicate].rules {
                let mut own: Vec<usize> =
                    grammar.of(shape, rule).filter(|id| self.productions.contains(id)).collect();
                for initial in grammar.starts(system, rule) {
                    if !own.iter().any(|id| grammar.productions[*id].allows(&initial)) {
                        own.extend(self.best(grammar, shape, (rule, &initial), &seen));
                    }
                }
                self.productions.extend(own.iter().copied());
                for child in own.into_iter().flat_map(|id| &grammar.productions[id].children) {
                    if seen.insert(*child) {
                        open.push(*child);
                    }
                }
            }
        }
    }

    /// Returns the production that most resembles those of the family.
    fn best(
        &self,
        grammar: &Grammar,
        shape: usize,
        (rule, initial): (RuleId, &[StateId]),
        seen: &BTreeSet<usize>,
    ) -> Option<usize> {
        let known = || self.productions.iter().map(|id| &grammar.productions[*id]);
        // An idle shape should stay idle. For a new shape, an empty production is only a tie-breaker.
        let idle = self.idle(grammar);
        let is_idle = idle.contains(&shape);
        let is_known = known().any(|production| production.shape == shape);
        let alike = |id: &usize| {
            let production = &grammar.productions[*id];
            let new = production.children.iter().filter(|child| !seen.contains(child)).count();
            let differs = known().filter(|known| known.rule == rule && known.places != production.places);
            let is_something = is_idle
                && !(production.is_empty() && production.children.iter().all(|child| idle.contains(child)));
            (is_known && is_something, differs.count(), is_something, new, production.needs.len(), *id)
        };
        grammar.of(shape, rule).filter(|id| grammar.productions[*id].allows(initial)).min_by_key(alike)
    }

    /// Removes the productions that are unreachable from the root.
    pub(crate) fn trim(&mut self, grammar: &Grammar) {
        let shapes = reachable([self.root], |shape| {
            let productions = self.productions.iter().map(|id| &grammar.productions[*id]);
            productions
                .filter(move |production| production.shape == shape)
                .flat_map(|production| &production.children)
                .copied()
        });
        self.productions.retain(|id| shapes.contains(&grammar.productions[*id].shape));
    }
}

/// The weighted states that a production contributes.
fn named_states(grammar: &Grammar, system: &System, production: usize) -> BTreeSet<Weighted> {
    let production = &grammar.productions[production];
    let atoms = system.rules[production.rule].instance_atoms().zip(&production.places);
    atoms.flat_map(|(atom, weights)| weighted_states(system, atom.component, weights)).collect()
}
