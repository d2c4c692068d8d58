//! Strong and branching bisimilarity, by signature refinement.
//!
//! The *signature* of a state lists its steps with the blocks of their targets (Blom and Orzan, 2003). An inert step
//! refers to the signature of its target instead of copying it, and a round visits only the states whose signature may
//! have changed (the inductive signatures of Martens and Laveaux, as in MERC).

use std::hash::BuildHasher;

use hashbrown::HashTable;
use itertools::Itertools;
use paramcheck_base::graph::Lists;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::Lts;
use paramcheck_reference::bisimulation::{Bisimulation, quotient};
use paramcheck_reference::graph::Numbering;
use paramcheck_reference::lts::{TAU, Transition};
use rustc_hash::FxBuildHasher;

use crate::Error;

/// A minimal system with its relation to the original one.
#[derive(Clone, Debug)]
pub struct Minimized {
    /// The quotient.
    pub lts: Lts,
    /// The state of the quotient for each original state, numbered in the order of their first members.
    pub blocks: Vec<u32>,
}

/// Minimizes a complete system. States with different `colors` stay apart. The partition is checked.
///
/// # Errors
/// The budget is exhausted, or the partition is rejected.
pub fn minimize(lts: &Lts, colors: &[u32], kind: Bisimulation, budget: &Budget) -> Result<Minimized, Error> {
    let blocks = classes(lts, colors, kind, budget)?;
    let mut color_of = vec![None; lts.states()];
    let mut members = blocks.iter().zip(colors);
    let keeps_colors = members.all(|(block, color)| *color_of[*block as usize].get_or_insert(color) == color);
    match quotient(lts, &blocks, kind, budget)? {
        Some(lts) if keeps_colors => Ok(Minimized { lts, blocks }),
        _ => Err(Error::Rejected("a bisimulation")),
    }
}

/// Returns the block of each state in the coarsest bisimulation that respects `colors`.
///
/// # Errors
/// The budget is exhausted.
pub fn classes(lts: &Lts, colors: &[u32], kind: Bisimulation, budget: &Budget) -> Result<Vec<u32>, Stop> {
    let is_branching = kind != Bisimulation::Strong;
    let may_be_inert = |state: u32, step: &Transition| {
        is_branching && step.label == TAU && colors[state as usize] == colors[step.target as usize]
    };

    // A node is a strongly connected component of such steps, so an inert step leads to a smaller number.
    let nodes = lts.components(may_be_inert);
    let count = nodes.iter().max().map_or(0, |last| *last as usize + 1);

    let edges = lts.edges(|_, _| true).filter_map(|(state, step)| {
        let source = nodes[state as usize];
        let target = nodes[step.target as usize];
        let is_cycle = is_branching && step.label == TAU && source == target;
        let label = if is_cycle { DIVERGES } else { step.label.index() as u32 };
        (!is_cycle || kind == Bisimulation::Divbranching).then_some((source, Entry { label, to: target }))
    });
    let reversed = edges.clone().map(|(source, Entry { label, to })| (to, Entry { label, to: source }));

    let mut blocks = vec![0; count];
    let mut sizes = vec![0; colors.iter().max().map_or(0, |last| *last as usize + 1)];
    nodes.iter().zip(colors).for_each(|(node, color)| blocks[*node as usize] = *color);
    blocks.iter().for_each(|block| sizes[*block as usize] += 1);
    let mut refinement = Refinement {
        is_branching,
        successors: Lists::new(count, edges),
        predecessors: Lists::new(count, reversed),
        blocks,
        sizes,
        dirty: (0..count as u32).collect(),
        keys: vec![0; count],
    };

    while !refinement.dirty.is_empty() {
        let signatures = refinement.sign(budget)?;
        refinement.split(&signatures);
    }

    let mut numbers = Numbering::default();
    Ok(nodes.iter().map(|node| numbers.insert_full(refinement.blocks[*node as usize]).0 as u32).collect())
}

/// An edge, or an element of a signature.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Entry {
    label: u32,
    to: u32,
}

impl Entry {
    fn packed(self) -> u64 {
        u64::from(self.label) << 32 | u64::from(self.to)
    }
}

/// Special labels: a cycle of inert steps; an inert step to a signature; and the node's own block, which sorts last.
const DIVERGES: u32 = u32::MAX - 2;
const INERT: u32 = u32::MAX - 1;
const OWN: u32 = u32::MAX;

/// The key of a node whose signature has not changed.
const CLEAN: u32 = u32::MAX;

/// The distinct signatures of one round. A *key* is the position of one of them.
#[derive(Default)]
struct Signatures {
    entries: Vec<u64>,
    ends: Vec<usize>,
    keys: HashTable<(u32, u64)>,
}

impl Signatures {
    fn get(&self, key: u32) -> &[u64] {
        &self.entries
            [key.checked_sub(1).map_or(0, |before| self.ends[before as usize])..self.ends[key as usize]]
    }

    fn intern(&mut self, signature: &[u64]) -> u32 {
        let hash = FxBuildHasher.hash_one(signature);
        let new = self.ends.len() as u32;
        if let Some((key, _)) =
            self.keys.find(hash, |(key, stored)| *stored == hash && self.get(*key) == signature)
        {
            return *key;
        }
        self.entries.extend_from_slice(signature);
        self.ends.push(self.entries.len());
        self.keys.insert_unique(hash, (new, hash), |(_, hash)| *hash);
        new
    }
}

struct Refinement {
    is_branching: bool,
    successors: Lists<Entry>,
    predecessors: Lists<Entry>,
    /// The block of each node, and the size of each block.
    blocks: Vec<u32>,
    sizes: Vec<u32>,
    /// The nodes that are visited in this round, in ascending order. The key of any other node is [`CLEAN`].
    dirty: Vec<u32>,
    keys: Vec<u32>,
}

impl Refinement {
    fn is_inert(&self, node: u32, edge: &Entry) -> bool {
        self.is_branching && edge.label == 0 && self.blocks[node as usize] == self.blocks[edge.to as usize]
    }

    /// Computes the keys of the dirty nodes.
    fn sign(&mut self, budget: &Budget) -> Result<Signatures, Stop> {
        let mut signatures = Signatures::default();
        let mut entries = Vec::new();
        let mut pace = budget.pace();
        for &node in &self.dirty {
            pace()?;
            entries.clear();
            let mut latest = None;
            for edge in self.successors.of(node) {
                entries.push(if self.is_inert(node, edge) {
                    let key = self.keys[edge.to as usize];
                    latest = latest.max((key != CLEAN).then_some(key));
                    Entry { label: INERT, to: key }.packed()
                } else {
                    Entry { to: self.blocks[edge.to as usize], ..*edge }.packed()
                });
            }
            entries.sort_unstable();
            entries.dedup();
            entries.push(Entry { label: OWN, to: self.blocks[node as usize] }.packed());
            let covers = |&key: &u32| {
                let step = Entry { label: INERT, to: key }.packed();
                let below = signatures.get(key);
                entries.iter().all(|entry| *entry == step || below.binary_search(entry).is_ok())
            };
            self.keys[node as usize] = latest.filter(covers).unwrap_or_else(|| signatures.intern(&entries));
        }
        Ok(signatures)
    }

    /// Gives each signature a block, and finds the dirty nodes of the next round. The clean nodes of a block keep its
    /// number. If there are none, the largest part does.
    fn split(&mut self, signatures: &Signatures) {
        let mut counts = vec![0; signatures.ends.len()];
        let mut blocks = vec![0; signatures.ends.len()];
        for &node in &self.dirty {
            let key = self.keys[node as usize] as usize;
            (counts[key], blocks[key]) = (counts[key] + 1, self.blocks[node as usize]);
        }

        // The largest part of a block comes last, and so it is the one that may be all that remains.
        for key in (0..counts.len()).sorted_unstable_by_key(|key| counts[*key]) {
            if counts[key] < self.sizes[blocks[key] as usize] {
                self.sizes[blocks[key] as usize] -= counts[key];
                blocks[key] = self.sizes.len() as u32;
                self.sizes.push(counts[key]);
            }
        }

        let mut moved = std::mem::take(&mut self.dirty);
        moved.retain(|&node| {
            let block = blocks[std::mem::replace(&mut self.keys[node as usize], CLEAN) as usize];
            std::mem::replace(&mut self.blocks[node as usize], block) != block
        });

        let mut keys = std::mem::take(&mut self.keys);
        let mut is_new = |node: &u32| std::mem::replace(&mut keys[*node as usize], 0) == CLEAN;
        let sources = moved.iter().flat_map(|node| self.predecessors.of(*node)).map(|edge| edge.to);
        // The inert steps of a node that has moved may no longer be inert.
        let mut dirty = Vec::new();
        if self.is_branching {
            dirty.extend(moved.iter().copied().filter(&mut is_new));
        }
        dirty.extend(sources.filter(&mut is_new));

        // A node inherits the signatures of its inert successors, so changes propagate backward.
        let mut next = 0;
        while self.is_branching
            && let Some(&node) = dirty.get(next)
        {
            let inert = self.predecessors.of(node).iter().filter(|edge| self.is_inert(node, edge));
            dirty.extend(inert.map(|edge| edge.to).filter(&mut is_new));
            next += 1;
        }

        dirty.sort_unstable();
        (self.dirty, self.keys) = (dirty, keys);
    }
}
