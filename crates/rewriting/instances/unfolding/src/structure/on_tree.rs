//! Evaluates structural formulas by running their automaton on the tree of one instance.
//!
//! Each node caches its term from the previous marking. Terms are recomputed only on the paths from changed
//! components to the root, and only as long as they change. Quantifiers over sets therefore need no
//! enumeration of sets.

use std::sync::Arc;

use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::error::structure::StructuralFormula;
use paramcheck_rewriting_rules::error::structure::terms::{TermId, Terms};
use paramcheck_rewriting_rules::rule::{Atom, VariableId};
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxHashMap;

use crate::net::{ComponentId, Marking, Net};
use crate::unfold::Bindings;

/// The work limit for new terms over all markings of a net, in budget checks.
const MAX_WORK: u64 = 5_000;
/// The maximum number of cached node terms.
const MAX_REMEMBERED: usize = 1 << 18;

/// A formula, prepared for the markings of one net.
#[derive(Debug)]
pub(super) struct OnTree {
    pub(super) system: System,
    terms: Terms,
    nodes: Vec<Node>,
    /// The previous marking; initially empty.
    last: Marking,
    remembered: usize,
    has_failed: bool,
}

#[derive(Debug)]
struct Node {
    parent: Option<usize>,
    variables: IndexVec<VariableId, ComponentId>,
    term: TermId,
    is_stale: bool,
    /// The node's term, by the terms of its atoms.
    known: FxHashMap<Vec<TermId>, TermId>,
}

impl OnTree {
    pub(super) fn new(system: &System, net: &Net, formula: &Arc<StructuralFormula>) -> OnTree {
        let nodes =
            super::ancestors(net, |_| true).into_iter().zip(Bindings::new(system, net.tree()).variables);
        let nodes = nodes.map(|(parent, variables)| Node {
            parent,
            variables,
            term: TermId::FALSE,
            is_stale: true,
            known: FxHashMap::default(),
        });
        OnTree {
            system: system.clone(),
            terms: Terms::new(Arc::clone(formula), &Budget::unlimited().with_work(MAX_WORK)),
            nodes: nodes.collect(),
            last: Marking::new(),
            remembered: 0,
            has_failed: false,
        }
    }

    /// Whether it holds in `marking`; `None` once the terms have reached a limit.
    pub(super) fn holds(&mut self, net: &Net, marking: &Marking) -> Option<bool> {
        self.has_failed = self.has_failed || self.update(net, marking).is_none();
        (!self.has_failed).then(|| self.terms.holds(self.nodes[0].term))
    }

    fn update(&mut self, net: &Net, marking: &Marking) -> Option<()> {
        for (id, state) in self.last.enumerate() {
            self.nodes[net.components()[id].node].is_stale |= marking[id] != *state;
        }
        self.last.clone_from(marking);
        let mut atoms = Vec::new();
        // Children come after their parents.
        for position in (0..self.nodes.len()).rev() {
            if !std::mem::take(&mut self.nodes[position].is_stale) {
                continue;
            }
            let term = self.term(net, position, &mut atoms)?;
            let is_changed = std::mem::replace(&mut self.nodes[position].term, term) != term;
            if let Some(parent) = self.nodes[position].parent {
                self.nodes[parent].is_stale |= is_changed;
            }
        }
        Some(())
    }

    /// The term of a node whose children have theirs. `atoms` is a buffer.
    fn term(&mut self, net: &Net, position: usize, atoms: &mut Vec<TermId>) -> Option<TermId> {
        let applied = &net.tree().nodes[position];
        let node = &self.nodes[position];
        let rule = &self.system.rules[applied.rule];
        let mut children = applied.children.iter();
        atoms.clear();
        for atom in &rule.atoms {
            atoms.push(match atom {
                Atom::Instance(atom) => self
                    .terms
                    .component(rule.head, atom.component, self.last[node.variables[atom.variable]])
                    .ok()?,
                Atom::Predicate(_) => self.nodes[*children.next()?].term,
            });
        }
        if let Some(&term) = node.known.get(atoms) {
            return Some(term);
        }
        let type_of = |variable| net.components()[node.variables[variable]].component_type;
        let term = self.terms.node(&self.system, applied.rule, atoms, type_of).ok()?;
        if self.remembered < MAX_REMEMBERED {
            self.remembered += 1;
            self.nodes[position].known.insert(atoms.clone(), term);
        }
        Some(term)
    }
}
