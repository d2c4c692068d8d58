//! Computes the representative of a state by individualization and refinement (McKay and Piperno, *Practical graph
//! isomorphism, II*, 2014).
//!
//! The *vertices* are the components and the opaque values. Each has a *color*: a hash that
//! does not depend on how vertices are numbered. A round refines the colors, and sorts the groups of each family by
//! them. The search ends if the order among tied groups does not affect the state, which is usual after one round.
//! Otherwise it refines again or, if the colors are stable, singles out each tied component in turn and keeps the
//! least result. It visits only the slots that differ from their blanks, since most sets and queues are nearly empty.
//!
//! Every result is obtained by exchanges, so neither hash collisions nor [`MAX_WORK`] affect soundness. Within that
//! limit, all states of an orbit have the same representative.

use std::sync::atomic::Ordering;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_explicit::pack::FieldId;
use paramcheck_explicit::system::{Packed, State};
use paramcheck_rewriting_protocol::instance::{component, reference};
use paramcheck_rewriting_protocol::model::NONE;
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::{Content, Family, Permutation, Quotient};

/// The maximum work for one representative: the number of rounds times the number of slots and vertices.
pub(super) const MAX_WORK: usize = 1 << 19;

/// The buffers of one thread for computing representatives.
#[derive(Default)]
pub struct Buffers {
    /// The number of slots and vertices visited, as a measure of time.
    pub(super) operations: usize,
    /// The work for the current state; see [`MAX_WORK`].
    work: usize,
    state: Unpacked,
    colors: Vec<u64>,
    /// The colors before the last refinement.
    coarser: Vec<u64>,
    arranged: Arranged,
    /// The inverse of the permutation in `arranged`.
    images: Permutation,
    /// The members of one family, and the order of its groups, while they are sorted.
    members: Vec<ComponentId>,
    order: Vec<usize>,
    /// The slots of `arranged` after a rotation of tied groups.
    rotated: Vec<i64>,
}

/// The state whose representative is sought.
#[derive(Default)]
struct Unpacked {
    values: Vec<i64>,
    /// The slots that differ from their blanks.
    filled: Vec<usize>,
}

/// A state with its components rearranged.
#[derive(Clone, Default)]
struct Arranged {
    /// The value of each slot.
    values: Vec<i64>,
    /// For each component, the component of the original state that has taken its place.
    sources: Permutation,
}

impl Quotient<'_> {
    /// Returns the representative of `state`.
    pub(super) fn representative(&self, state: &Packed, buffers: &mut Buffers) -> Packed {
        self.unpack(state, buffers);
        buffers.work = 0;
        buffers.colors.clone_from(&self.orbits);

        self.search(buffers);
        if buffers.work >= MAX_WORK {
            self.is_partial.store(true, Ordering::Relaxed);
        }
        self.pack(state, buffers)
    }

    /// Returns, for each component of the representative of `state`, the corresponding component of `state`.
    pub(super) fn sources(&self, state: &Packed, buffers: &mut Buffers) -> Permutation {
        self.representative(state, buffers);
        buffers.arranged.sources.clone()
    }

    /// Returns the state in which the image of each component takes over its role.
    pub(super) fn permuted(&self, state: &Packed, images: &Permutation, buffers: &mut Buffers) -> Packed {
        self.unpack(state, buffers);
        self.rename(&buffers.state, images, &mut buffers.arranged.values);
        self.pack(state, buffers)
    }

    fn unpack(&self, state: &Packed, buffers: &mut Buffers) {
        let Unpacked { values, filled } = &mut buffers.state;
        self.system.layout.unpack_values(state.words(), values);
        buffers.operations += values.len() / 2;

        // This loop has no branch on the values, which would often be mispredicted.
        filled.resize(values.len(), 0);
        let mut count = 0;
        for (slot, (value, blank)) in values.iter().zip(&self.blanks).enumerate() {
            filled[count] = slot;
            count += usize::from(value != blank);
        }
        filled.truncate(count);

        if buffers.images.is_empty() {
            buffers.images = self.offsets.indices().collect();
            buffers.arranged.sources = buffers.images.clone();
        }
    }

    /// Packs the arrangement of the state that was unpacked last, which is `original`.
    fn pack(&self, original: &Packed, buffers: &Buffers) -> Packed {
        let mut packed = original.clone();
        let words = packed.words_mut();
        for (slot, (new, old)) in buffers.arranged.values.iter().zip(&buffers.state.values).enumerate() {
            if new != old {
                let fits = self.system.layout.set_value(words, FieldId::new(slot), *new);
                assert!(fits, "exchanges preserve types");
            }
        }
        packed
    }

    /// Finds the least arrangement of the state among those that refining its colors leads to.
    fn search(&self, buffers: &mut Buffers) {
        let count = |colors: &[u64]| colors.iter().sorted_unstable().dedup().count();
        let tied = loop {
            buffers.work += self.slots.len() + self.orbits.len();
            buffers.operations += 2 * (buffers.state.filled.len() + self.orbits.len());
            self.refine(buffers);
            self.arrange(buffers);
            match self.significant_tie(buffers) {
                None => return,
                Some(_) if buffers.work >= MAX_WORK => return,
                Some(tied) if count(&buffers.colors) <= count(&buffers.coarser) => break tied,
                Some(_) => {}
            }
        };

        let colors = buffers.colors.clone();
        let mut least: Option<Arranged> = None;
        for vertex in colors[..self.offsets.len()].iter().positions(|color| *color == tied) {
            buffers.colors.clone_from(&colors);
            buffers.colors[vertex] = [tied].hash();
            self.search(buffers);

            if least.as_ref().is_none_or(|least| buffers.arranged.values < least.values) {
                least = Some(buffers.arranged.clone());
            }
            if buffers.work >= MAX_WORK {
                break;
            }
        }
        buffers.arranged = least.expect("some component has the tied color");
    }

    /// Combines the color of each vertex with the slots in which it occurs, and the colors of their other vertices.
    fn refine(&self, Buffers { state, colors, coarser, .. }: &mut Buffers) {
        std::mem::swap(colors, coarser);
        colors.clear();
        colors.extend(coarser.iter().map(|color| [*color].hash()));

        for &number in &state.filled {
            let slot = &self.slots[number];
            let value = state.values[number];
            let (held, fixed) = match slot.content {
                Content::Reference => (Some(value as usize), 0),
                Content::Opaque(first) => (Some(first + value as usize), 0),
                Content::Fixed => (None, value as u64),
            };
            let mut hash = [slot.label ^ fixed].hash();

            // Colors are sums, which do not depend on the order of the slots. Most slots have only one vertex.
            if let ([only], None) = (&slot.coordinates[..], held) {
                let color = &mut colors[only.component.index()];
                *color = color.wrapping_add(hash);
                continue;
            }

            let vertices = slot.coordinates.iter().map(|coordinate| coordinate.component.index()).chain(held);
            let Some(first) = vertices.clone().next() else { continue };
            for vertex in vertices.clone() {
                hash = [hash ^ coarser[vertex] ^ u64::from(vertex == first) << 63].hash();
            }
            for (position, vertex) in (1..).zip(vertices) {
                colors[vertex] = colors[vertex].wrapping_add(hash.rotate_left(11 * position));
            }
        }
    }

    /// Sorts the groups of each family by their colors.
    fn arrange(&self, Buffers { state, colors, arranged, images, members, order, .. }: &mut Buffers) {
        let Arranged { values, sources } = arranged;
        for id in sources.indices() {
            sources[id] = id;
        }

        for Family { groups } in &self.families {
            members.clear();
            for group in groups {
                members.extend(group.iter().map(|id| sources[*id]));
            }

            let width = groups[0].len();
            let members_of = |group: usize| &members[group * width..][..width];
            let colors_of = |group: usize| members_of(group).iter().map(|id| colors[id.index()]);
            order.clear();
            order.extend(0..groups.len());
            order.sort_by(|left, right| colors_of(*left).cmp(colors_of(*right)));

            for (group, earlier) in groups.iter().zip(&*order) {
                for (id, source) in group.iter().zip(members_of(*earlier)) {
                    sources[*id] = *source;
                }
            }
        }

        for (id, source) in sources.enumerate() {
            images[*source] = id;
        }
        self.rename(state, images, values);
    }

    /// Returns the color of a component whose group is tied with others in a way that affects the state. The choice
    /// does not depend on how ties were broken, because it prefers inner families.
    fn significant_tie(&self, buffers: &mut Buffers) -> Option<u64> {
        let Buffers { operations, state, colors, arranged, images, rotated, .. } = buffers;
        let Arranged { values, sources } = &*arranged;
        let mut survives_rotation = |groups: &[Vec<ComponentId>]| {
            let shifted = groups[1..].iter().chain(&groups[..1]).flatten();
            for (id, image) in groups.iter().flatten().zip(shifted) {
                images[sources[*id]] = *image;
            }
            self.rename(state, images, rotated);
            *operations += state.filled.len() + groups.len();

            for id in groups.iter().flatten() {
                images[sources[*id]] = *id;
            }
            *rotated == *values
        };

        let color = |id: &ComponentId| colors[sources[*id].index()];
        let is_tied = |left: &Vec<_>, right: &Vec<_>| left.iter().map(color).eq(right.iter().map(color));
        let ties = self.families.iter().flat_map(|family| family.groups.chunk_by(is_tied));
        // One exchange and one rotation generate all permutations.
        let significant = ties.filter(|tie| {
            tie.len() > 1 && !survives_rotation(&tie[..2]) || tie.len() > 2 && !survives_rotation(tie)
        });
        significant.map(|tie| (tie[0].len(), color(&tie[0][0]))).min().map(|(_, color)| color)
    }

    /// Computes the slots of the state in which the image of each component takes over its role.
    fn rename(&self, state: &Unpacked, images: &Permutation, renamed: &mut Vec<i64>) {
        renamed.clone_from(&self.blanks);
        for &number in &state.filled {
            let slot = &self.slots[number];
            let mut target = slot.base;
            for coordinate in &slot.coordinates {
                target += self.offsets[images[coordinate.component]].of(coordinate);
            }

            let value = state.values[number];
            renamed[target] = match slot.content {
                Content::Reference => component(value).map_or(NONE, |held| reference(images[held])),
                Content::Fixed | Content::Opaque(_) => value,
            };
        }

        for sort in self.system.sorts.iter().filter(|sort| !sort.is_ordered) {
            sort.renumber(renamed, &mut Vec::new());
        }
    }
}
