//! A net as a hypergraph. Vertices are components, and there is an edge for each transition, quantified
//! interaction, local pattern and tuple.

use std::collections::BTreeMap;

use paramcheck_text::define_index;
use paramcheck_text::index::{Idx, IndexVec};
use rustc_hash::FxHashMap;

use crate::net::{ComponentId, Net};
use crate::structure::{SymbolId, Tuple};

define_index! {
    /// An edge of a [`Graph`].
    pub(super) struct EdgeId;
    /// The label of an end of an edge. Isomorphic nets number their labels alike.
    pub(super) struct LabelId;
}

/// Mixes all bits of a word (the finalizer of splitmix64).
pub(super) fn mix(word: u64) -> u64 {
    let mut z = word.wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

/// A net as a hypergraph with labeled ends.
pub(super) struct Graph {
    /// The initial color of each vertex, determined by its type, its initial state and its ordinal among
    /// vertices with the same neighborhood (see [`Graph::new`]).
    pub(crate) colors: Vec<u32>,
    /// For each vertex, its type and initial state, as written in a form.
    kinds: IndexVec<ComponentId, [u32; 2]>,
    /// The edges.
    pub(crate) edges: IndexVec<EdgeId, Edge>,
    /// For each vertex, its edges, and its label in each.
    pub(crate) incident: IndexVec<ComponentId, Vec<(EdgeId, LabelId)>>,
    /// The content of each label, as written in a form.
    labels: IndexVec<LabelId, Vec<u32>>,
}

/// An edge.
pub(super) struct Edge {
    /// 0 for a transition, 1 plus the group for a pattern, `u32::MAX` for a quantified interaction, and
    /// values just below that for tuples of relations.
    pub(crate) kind: u32,
    /// The vertices, each once, with their labels.
    pub(crate) ends: Vec<(ComponentId, LabelId)>,
}

/// A vertex of an edge, with its label in full.
type RawEnd = (ComponentId, Vec<u32>);

impl Graph {
    /// The hypergraph of `net` with the given tuples of its relations.
    ///
    /// Vertices with the same neighborhood, such as the leaves of a star, are numbered within their class,
    /// and the number becomes part of their color. They can always be swapped, so any numbering will do, and
    /// the search need not try the others.
    pub(crate) fn new(net: &Net, tuples: &[(SymbolId, Tuple)]) -> Graph {
        let kinds: IndexVec<ComponentId, [u32; 2]> = net
            .components()
            .iter()
            .map(|component| [component.component_type.index() as u32, component.initial.index() as u32])
            .collect();
        // (kind, label) → number, by content: the same in isomorphic nets.
        let mut known: BTreeMap<(u32, Vec<u32>), LabelId> = BTreeMap::new();
        let transitions = net.transitions().iter().map(|transition| {
            let ends = transition.moves.iter();
            (0, ends.map(|m| (m.component, vec![m.transition.index() as u32])).collect::<Vec<_>>())
        });
        let patterns = net.patterns().iter().map(|pattern| {
            let states = |states: &[_]| {
                states
                    .iter()
                    .map(|state: &paramcheck_rewriting_model::component::StateId| state.index() as u32)
                    .collect()
            };
            let ends = pattern.conditions.iter().map(|(component, matching)| (*component, states(matching)));
            (1 + pattern.group.index() as u32, ends.collect())
        });
        let quantified_interactions = net.roles().iter().map(|roles| {
            let ends = roles.members.iter().map(|member| {
                let moves = member.moves.iter();
                let label = moves.flat_map(|(role, m)| [role.picks() as u32, m.transition.index() as u32]);
                (member.component, label.collect())
            });
            (u32::MAX, ends.collect())
        });
        let tuples = tuples.iter().map(|(relation, tuple)| {
            let ends = tuple.iter().map(|member| (member.component, vec![member.position as u32]));
            (u32::MAX - 1 - relation.index() as u32, ends.collect())
        });
        let raw: Vec<(u32, Vec<RawEnd>)> =
            transitions.chain(patterns).chain(quantified_interactions).chain(tuples).collect();
        for (kind, ends) in &raw {
            for (_, label) in ends {
                known.entry((*kind, label.clone())).or_insert(LabelId::new(0));
            }
        }
        for (number, label) in known.values_mut().enumerate() {
            *label = LabelId::new(number);
        }
        let mut graph = Graph {
            colors: Vec::new(),
            incident: kinds.iter().map(|_| Vec::new()).collect(),
            edges: IndexVec::new(),
            labels: known.keys().map(|(_, label)| label.clone()).collect(),
            kinds,
        };
        for (kind, ends) in raw {
            let edge = EdgeId::new(graph.edges.len());
            let number = |label: Vec<u32>| known[&(kind, label)];
            let ends: Vec<_> = ends.into_iter().map(|(vertex, label)| (vertex, number(label))).collect();
            for &(vertex, label) in &ends {
                graph.incident[vertex].push((edge, label));
            }
            graph.edges.push(Edge { kind, ends });
        }
        graph.colors = graph.initial_colors();
        graph
    }

    /// Colors by type, initial state and ordinal among vertices with the same neighborhood.
    fn initial_colors(&self) -> Vec<u32> {
        let mut ordinals: FxHashMap<Vec<u32>, u32> = FxHashMap::default();
        let keys: Vec<([u32; 2], u32)> = self
            .kinds
            .enumerate()
            .map(|(vertex, &kind)| {
                let ordinal = ordinals.entry(self.surroundings(vertex, kind)).or_insert(0);
                *ordinal += 1;
                (kind, *ordinal)
            })
            .collect();
        let mut sorted = keys.clone();
        sorted.sort_unstable();
        // A color is the number of vertices with smaller ones.
        let color = |key| sorted.partition_point(|other| other < key) as u32;
        keys.iter().map(color).collect()
    }

    /// The kind of `vertex` and its edges, without its own name. Vertices with equal surroundings can be
    /// swapped. They never share an edge, because each would name the other.
    fn surroundings(&self, vertex: ComponentId, kind: [u32; 2]) -> Vec<u32> {
        let mut edges: Vec<Vec<u32>> = self.incident[vertex]
            .iter()
            .map(|&(edge, label)| {
                let edge = &self.edges[edge];
                let others = edge.ends.iter().filter(|(other, _)| *other != vertex);
                let mut others: Vec<_> = others.copied().collect();
                others.sort_unstable();
                let words = [edge.kind, label.index() as u32, others.len() as u32];
                words
                    .into_iter()
                    .chain(
                        others
                            .into_iter()
                            .flat_map(|(other, label)| [other.index() as u32, label.index() as u32]),
                    )
                    .collect()
            })
            .collect();
        edges.sort_unstable();
        kind.into_iter().chain(edges.into_iter().flatten()).collect()
    }

    /// The number of vertices.
    pub(crate) fn len(&self) -> usize {
        self.kinds.len()
    }

    /// The size of the graph: vertices plus edge ends.
    pub(crate) fn weight(&self) -> u64 {
        self.len() as u64 + self.edges.iter().map(|edge| edge.ends.len() as u64).sum::<u64>()
    }

    /// The whole net in numbers, its vertices in the order of `positions` (a permutation). Two nets with
    /// a common form are isomorphic.
    pub(crate) fn form(&self, positions: &[u32]) -> Vec<u32> {
        let mut vertices: Vec<(u32, [u32; 2])> =
            positions.iter().copied().zip(self.kinds.iter().copied()).collect();
        vertices.sort_unstable();
        let mut edges: Vec<Vec<u32>> = self
            .edges
            .iter()
            .map(|edge| {
                let position = |vertex: ComponentId| positions[vertex.index()];
                let mut ends: Vec<(u32, LabelId)> =
                    edge.ends.iter().map(|&(vertex, label)| (position(vertex), label)).collect();
                ends.sort_unstable();
                let mut words = vec![edge.kind, ends.len() as u32];
                for (position, label) in ends {
                    let label = &self.labels[label];
                    words.extend([position, label.len() as u32]);
                    words.extend(label);
                }
                words
            })
            .collect();
        edges.sort_unstable();
        let mut form = vec![vertices.len() as u32];
        form.extend(vertices.into_iter().flat_map(|(_, kind)| kind));
        form.extend(edges.into_iter().flatten());
        form
    }

    /// The hash of an edge by the colors of its ends, whatever their order.
    pub(crate) fn edge_hash(&self, edge: &Edge, colors: &[u32]) -> u64 {
        let ends = edge
            .ends
            .iter()
            .map(|&(vertex, label)| mix((label.index() as u64) << 32 | u64::from(colors[vertex.index()])));
        mix(ends.fold(u64::from(edge.kind), u64::wrapping_add))
    }
}
