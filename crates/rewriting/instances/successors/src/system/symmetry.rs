//! Symmetry reduction: the quotient of an instance under the exchanges of interchangeable components.
//!
//! The crate `successors` finds the [`Family`]s whose exchanges preserve the interactions, the links and the relations that
//! are tested. Steps and properties cannot distinguish components in any other way. An exchange moves the slots of
//! its components and the array elements that they index, renames references, and renumbers opaque values. It need not
//! preserve the initial states.
//!
//! The representative of a state is computed by individualization and refinement (McKay and Piperno, *Practical graph
//! isomorphism, II*, 2014). The *vertices* are the components and the opaque values. Each has a *color*: a hash that
//! does not depend on how vertices are numbered. A round refines the colors, and sorts the groups of each family by
//! them. The search ends if the order among tied groups does not affect the state, which is usual after one round.
//! Otherwise it refines again or, if the colors are stable, singles out each tied component in turn and keeps the
//! least result.
//!
//! Every result is obtained by exchanges, so neither hash collisions nor [`MAX_WORK`] affect soundness. Within that
//! limit, all states of an orbit have the same representative.

use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering};

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Stop;
use paramcheck_explicit::interpreter::Scratch;
use paramcheck_explicit::result::Run;
use paramcheck_explicit::system::{Action, Expanded, Halt, Hints, Packed, State, TransitionSystem};
use paramcheck_rewriting_protocol::instance::{Instance, SlotId, component, reference, signature};
use paramcheck_rewriting_protocol::model::{Domain, Expr, ExprKind, NONE, Protocol, Relation};
use paramcheck_rewriting_rules::error::structure::Relation::Left;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::structure::Signature;

use super::ProtocolSystem;
use crate::ground::compares_numbers;
use crate::nets::system::symmetry::{Family, families};

/// The maximum work for one representative: the number of rounds times the number of slots and vertices.
const MAX_WORK: usize = 1 << 19;

/// The approximate cost of expanding a state, relative to the unreduced system.
const WEIGHT: usize = 16;

/// A bijection between the components.
type Permutation = IndexVec<ComponentId, ComponentId>;

/// A transition system whose states are the representatives of another's. Its runs must be [lifted](Quotient::lift).
pub struct Quotient<'a> {
    system: &'a ProtocolSystem,
    /// The interchangeable groups, inner families first. There is at least one family.
    pub families: Vec<Family>,
    slots: Vec<SlotShape>,
    offsets: IndexVec<ComponentId, Offsets>,
    /// The first color of each vertex. Two components have the same one if exchanges map one to the other.
    orbits: Vec<u64>,
    /// The representative of each initial state of `system`.
    initial: Vec<Packed>,
    /// Whether the search for some representative has reached [`MAX_WORK`].
    is_partial: AtomicBool,
}

/// The dependence of a slot on vertices.
struct SlotShape {
    /// The number of the slot, minus the offsets of its coordinates. No exchange changes it.
    base: usize,
    /// The owner, and the indices that are components.
    coordinates: Vec<Coordinate>,
    content: Content,
}

/// A component that selects a slot.
struct Coordinate {
    component: ComponentId,
    /// For an index, the distance between the elements of consecutive components; `None` for the owner.
    stride: Option<usize>,
}

/// The kind of a slot's values.
#[derive(Clone, Copy)]
enum Content {
    /// Values that no exchange changes. This includes the ranks of ordered values.
    Fixed,
    Reference,
    /// Opaque values. Their vertices are consecutive, and begin with this one.
    Opaque(usize),
}

/// The contribution of a component to the numbers of slots.
struct Offsets {
    /// Its first slot, if it has any.
    first_slot: usize,
    /// The number of earlier components of its type.
    rank: usize,
}

impl Offsets {
    fn of(&self, coordinate: &Coordinate) -> usize {
        coordinate.stride.map_or(self.first_slot, |stride| stride * self.rank)
    }
}

/// A state with its components rearranged.
struct Arranged {
    /// The value of each slot.
    values: Vec<i64>,
    /// For each component, the component of the original state that has taken its place.
    sources: Permutation,
}

impl<'a> Quotient<'a> {
    /// Creates the quotient of `system` that preserves `conditions`. Returns `None` if no symmetry is found.
    ///
    /// # Errors
    /// The system's budget is exhausted.
    pub fn new(
        instance: &Instance<'_>,
        system: &'a ProtocolSystem,
        conditions: &[&Expr],
    ) -> Result<Option<Self>, Stop> {
        let families = families_of(instance, system, conditions)?;
        if families.is_empty() {
            return Ok(None);
        }
        let mut counts: IndexVec<_, usize> = instance.protocol.states.iter().map(|_| 0).collect();
        let offsets = instance.net.components().enumerate().map(|(id, component)| {
            counts[component.component_type] += 1;
            let first_slot = instance.slots.as_slice().partition_point(|slot| slot.owner < Some(id));
            Offsets { first_slot, rank: counts[component.component_type] - 1 }
        });
        let offsets: IndexVec<ComponentId, _> = offsets.collect();
        let mut orbits = (0..offsets.len() as u64).collect_vec();
        for Family { groups } in &families {
            for (first, other) in groups.iter().flat_map(|group| groups[0].iter().zip(group)) {
                orbits[other.index()] = orbits[first.index()];
            }
        }
        let sorts = system.sorts.iter().map(|sort| {
            let first = orbits.len();
            if sort.is_ordered {
                return Content::Fixed;
            }
            orbits.extend(sort.slots.iter().map(|_| first as u64));
            Content::Opaque(first)
        });
        let sorts: IndexVec<_, _> = sorts.collect();
        let slots = instance.slots.indices().map(|slot| {
            let coordinates = coordinates(instance, slot);
            let offset: usize =
                coordinates.iter().map(|coordinate| offsets[coordinate.component].of(coordinate)).sum();
            let content = match instance.slot_type(slot).domain {
                Domain::Component(_) => Content::Reference,
                Domain::Sort(sort) => sorts[sort],
                _ => Content::Fixed,
            };
            SlotShape { base: slot.index() - offset, coordinates, content }
        });
        let slots = slots.collect();
        let quotient = Quotient {
            system,
            families,
            slots,
            offsets,
            orbits,
            initial: Vec::new(),
            is_partial: AtomicBool::new(false),
        };
        let representative = |state| system.budget.check().map(|()| quotient.representative(state, &mut 0));
        let initial = system.initial.iter().map(representative).try_collect()?;
        Ok(Some(Quotient { initial, ..quotient }))
    }

    /// Whether one of the orbits that have been reached so far may have several representatives.
    pub fn is_partial(&self) -> bool {
        self.is_partial.load(Ordering::Relaxed)
    }

    /// Converts a finite run of the quotient to a run of the system, of the same length and through equivalent states.
    /// Returns `None` if the budget is exhausted.
    ///
    /// Unlike [`paramcheck_explicit::lift`], it follows the permutations, so representatives need not be unique.
    pub fn lift(&self, run: &Run) -> Option<Run> {
        let states = || run.positions.iter().map(|(state, _)| state);
        let first = self.initial.iter().position(|state| Some(state) == states().next())?;
        let mut state = self.system.initial[first].clone();
        let mut positions = Vec::new();
        // For each component of the representative, the corresponding component of `state`.
        let mut names = self.least(&state, &mut 0).sources;
        for (from, to) in states().tuple_windows() {
            let (_, target) = self.step(from, |target| self.representative(target, &mut 0) == *to)?;
            let Arranged { values, sources } = self.least(&target, &mut 0);
            names = sources.iter().map(|source| names[*source]).collect();
            let next = self.pack(&self.renamed(&values, &names));
            let (action, next) = self.step(&state, |target| *target == next)?;
            positions.push((std::mem::replace(&mut state, next), Some(action)));
        }
        positions.push((state, None));
        Some(Run { positions, end: run.end })
    }

    /// Returns the system's first step from `from` whose target satisfies `test`.
    fn step(&self, from: &Packed, test: impl Fn(&Packed) -> bool) -> Option<(Action, Packed)> {
        let mut found = None;
        self.system.successors(from, None, &mut Scratch::default(), &mut |action, target| {
            found = test(&target).then_some((action, target));
            if found.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        found
    }

    /// Returns the representative of `state`, and adds the cost to `work`.
    fn representative(&self, state: &Packed, work: &mut usize) -> Packed {
        self.pack(&self.least(state, work).values)
    }

    fn pack(&self, values: &[i64]) -> Packed {
        self.system.layout.pack_values(values).unwrap_or_else(|| unreachable!("exchanges preserve types"))
    }

    /// Like [`Quotient::representative`], but returns the slots and the permutation.
    fn least(&self, state: &Packed, work: &mut usize) -> Arranged {
        let mut values = Vec::new();
        let mut spent = 0;
        self.system.layout.unpack_values(state.words(), &mut values);
        let least = self.search(&values, self.orbits.clone(), &mut spent);
        *work += spent;
        if spent >= MAX_WORK {
            self.is_partial.store(true, Ordering::Relaxed);
        }
        least
    }

    /// Returns the least arrangement of a state among those that refining `colors` leads to.
    fn search(&self, state: &[i64], mut colors: Vec<u64>, work: &mut usize) -> Arranged {
        let count = |colors: &[u64]| colors.iter().sorted_unstable().dedup().count();
        let (mut least, tied) = loop {
            *work += self.slots.len() + colors.len();
            let refined = self.refined(state, &colors);
            let before = std::mem::replace(&mut colors, refined);
            let arranged = self.arranged(state, &colors);
            match self.significant_tie(&arranged, &colors).filter(|_| *work < MAX_WORK) {
                None => return arranged,
                Some(tied) if count(&colors) <= count(&before) => break (arranged, tied),
                Some(_) => {}
            }
        };
        for (number, vertex) in
            colors[..self.offsets.len()].iter().positions(|color| *color == tied).enumerate()
        {
            let mut colors = colors.clone();
            colors[vertex] = [tied].hash();
            let found = self.search(state, colors, work);
            if number == 0 || found.values < least.values {
                least = found;
            }
            if *work >= MAX_WORK {
                break;
            }
        }
        least
    }

    /// Combines the color of each vertex with the slots in which it occurs, and the colors of their other vertices.
    fn refined(&self, state: &[i64], colors: &[u64]) -> Vec<u64> {
        let mut refined = colors.iter().map(|color| [*color].hash()).collect_vec();
        for (slot, &value) in self.slots.iter().zip(state) {
            let held = match slot.content {
                Content::Reference if value != NONE => Some(value as usize),
                Content::Opaque(first) if value != NONE => Some(first + value as usize),
                _ => None,
            };
            let vertices = slot.coordinates.iter().map(|coordinate| coordinate.component.index()).chain(held);
            let Some(first) = vertices.clone().next() else { continue };
            let label = [slot.base as u64, if held.is_some() { 0 } else { value as u64 }].hash();
            let hash = vertices.clone().fold(label, |hash, vertex| {
                [hash ^ colors[vertex] ^ u64::from(vertex == first) << 63].hash()
            });
            for (position, vertex) in vertices.enumerate() {
                // A sum does not depend on the order of the slots.
                refined[vertex] = refined[vertex].wrapping_add([hash.wrapping_add(position as u64)].hash());
            }
        }
        refined
    }

    /// Sorts the groups of each family by their colors.
    fn arranged(&self, state: &[i64], colors: &[u64]) -> Arranged {
        let mut sources: Permutation = self.offsets.indices().collect();
        for Family { groups } in &self.families {
            let members = groups.iter().flatten().map(|id| sources[*id]).collect_vec();
            let color = |id: &ComponentId| colors[id.index()];
            let sorted = members
                .chunks(groups[0].len())
                .sorted_by(|left, right| left.iter().map(color).cmp(right.iter().map(color)));
            groups.iter().flatten().zip(sorted.flatten()).for_each(|(id, source)| sources[*id] = *source);
        }
        let mut images = sources.clone();
        sources.enumerate().for_each(|(id, source)| images[*source] = id);
        Arranged { values: self.renamed(state, &images), sources }
    }

    /// Returns the color of a component whose group is tied with others in a way that affects the state. The choice
    /// does not depend on how ties were broken, because it prefers inner families.
    fn significant_tie(&self, Arranged { values, sources }: &Arranged, colors: &[u64]) -> Option<u64> {
        let color = |id: &ComponentId| colors[sources[*id].index()];
        let survives_rotation = |groups: &[Vec<ComponentId>]| {
            let mut images: Permutation = self.offsets.indices().collect();
            let shifted = groups[1..].iter().chain(&groups[..1]).flatten();
            groups.iter().flatten().zip(shifted).for_each(|(id, image)| images[*id] = *image);
            self.renamed(values, &images) == *values
        };
        let is_tied = |left: &Vec<_>, right: &Vec<_>| left.iter().map(color).eq(right.iter().map(color));
        let ties = self.families.iter().flat_map(|family| family.groups.chunk_by(is_tied));
        // One exchange and one rotation generate all permutations.
        let significant = ties.filter(|tie| {
            tie.len() > 1 && !survives_rotation(&tie[..2]) || tie.len() > 2 && !survives_rotation(tie)
        });
        significant.map(|tie| (tie[0].len(), color(&tie[0][0]))).min().map(|(_, color)| color)
    }

    /// Returns the state in which the image of each component takes over its role.
    fn renamed(&self, state: &[i64], images: &Permutation) -> Vec<i64> {
        let mut renamed = state.to_vec();
        for (slot, &value) in self.slots.iter().zip(state) {
            let offset: usize = slot
                .coordinates
                .iter()
                .map(|coordinate| self.offsets[images[coordinate.component]].of(coordinate))
                .sum();
            renamed[slot.base + offset] = match slot.content {
                Content::Reference => component(value).map_or(NONE, |target| reference(images[target])),
                _ => value,
            };
        }
        let opaque = self.system.sorts.iter().filter(|sort| !sort.is_ordered);
        opaque.for_each(|sort| sort.renumber(&mut renamed, &mut Vec::new()));
        renamed
    }
}

impl TransitionSystem for Quotient<'_> {
    type State = Packed;
    type Scratch = Scratch;

    fn initial(&self) -> Vec<Packed> {
        self.initial.clone()
    }

    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        let mut work = 0;
        let mut stop = None;
        let expanded = self.system.successors(from, None, scratch, &mut |action, target| {
            stop = (work > MAX_WORK).then(|| self.system.budget.check().err()).flatten();
            if stop.is_some() {
                ControlFlow::Break(())
            } else {
                each(action, self.representative(&target, &mut work))
            }
        });
        Expanded { halt: stop.map(Halt::Stopped).or(expanded.halt), ..expanded }
    }

    fn count(&self, from: &Packed, scratch: &mut Scratch) -> Expanded {
        self.system.count(from, scratch)
    }

    fn hints(&self) -> Hints {
        let hints = self.system.hints();
        Hints { weight: hints.weight * WEIGHT, ..hints }
    }
}

/// Finds the families whose exchanges preserve the steps of an instance, and `conditions`.
///
/// # Errors
/// The system's budget is exhausted.
pub fn families_of(
    instance: &Instance<'_>,
    system: &ProtocolSystem,
    conditions: &[&Expr],
) -> Result<Vec<Family>, Stop> {
    let protocol = instance.protocol;
    let mut formulas = Vec::new();
    for condition in conditions {
        condition.visit(&mut |part| {
            if let ExprKind::Formula(formula) = &part.kind {
                formulas.push(formula);
            }
        });
    }
    let interactions = instance.interactions.iter().map(|interaction| {
        interaction.participants.iter().map(|participant| (participant.component, participant.port)).collect()
    });
    let links = instance
        .links
        .enumerate()
        .flat_map(|(link, tuples)| tuples.iter().map(move |tuple| (link, tuple.as_slice())));
    let signature = preserved_relations(protocol, conditions);
    let mut found = families(
        &protocol.architecture,
        instance.net,
        interactions,
        links,
        &signature,
        &formulas,
        &system.budget,
    )?;
    found.retain(|family| !family.groups[0].iter().any(|component| instance.is_number(*component)));
    Ok(found)
}

/// Returns the relations that an exchange must preserve. Natural numbers are never exchanged, so their order is omitted.
pub fn preserved_relations(protocol: &Protocol, conditions: &[&Expr]) -> Signature {
    let mut orders_components = false;
    let mut note = |part: &Expr| {
        orders_components |= match &part.kind {
            ExprKind::Related(Relation::Tree(Left), _) => !compares_numbers(protocol, part),
            ExprKind::Formula(formula) => Signature::of([formula]).has_order(),
            _ => false,
        };
    };
    protocol.visit(&mut note);
    conditions.iter().for_each(|condition| condition.visit(&mut note));

    let mut signature = signature(protocol, conditions.iter().copied());
    if protocol.has_passive_types() && !orders_components {
        signature.relations.remove(&Left);
    }
    signature
}

/// Returns the components that select a slot.
fn coordinates(instance: &Instance<'_>, slot: SlotId) -> Vec<Coordinate> {
    let slot = &instance.slots[slot];
    let mut coordinates = Vec::from_iter(slot.owner.map(|component| Coordinate { component, stride: None }));
    let mut stride = 1;
    for (ty, &index) in instance.protocol.variables[slot.variable].indices.iter().zip(&slot.indices).rev() {
        let indexing = ty.component().and_then(|_| component(index));
        coordinates.extend(indexing.map(|component| Coordinate { component, stride: Some(stride) }));
        stride *= instance.values(ty).count();
    }
    coordinates
}
