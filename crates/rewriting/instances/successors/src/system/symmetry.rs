//! Symmetry reduction: the quotient of an instance under the exchanges of interchangeable components.
//!
//! The crate `successors` finds the [`Family`]s whose exchanges preserve the interactions, the links and the relations that
//! are tested. Steps and properties cannot distinguish components in any other way. An exchange moves the slots of
//! its components and the array elements that they index, renames references, and renumbers opaque values. It need not
//! preserve the initial states.
//!
//! The module [`canonical`] computes the representative of a state. A search is charged for that work, once for each successor.

mod canonical;

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering};

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Stop;
use paramcheck_explicit::interpreter::Scratch;
use paramcheck_explicit::novelty::Feature;
use paramcheck_explicit::pack::FieldId;
use paramcheck_explicit::result::Run;
use paramcheck_explicit::system::{Action, Expanded, Halt, Hints, Packed, State, TransitionSystem};
use paramcheck_rewriting_protocol::instance::{Instance, SlotId, component, signature};
use paramcheck_rewriting_protocol::model::{Domain, Expr, ExprKind, NONE, Protocol, Relation};
use paramcheck_rewriting_rules::error::structure::Relation::Left;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::structure::Signature;

pub use self::canonical::Buffers;
use self::canonical::MAX_WORK;
use super::ProtocolSystem;
use crate::ground::compares_numbers;
use crate::nets::system::symmetry::{Family, families};

/// The number of [operations](Buffers::operations) that count as one unit of [`Hints::weight`].
const OPERATIONS_PER_WEIGHT: usize = 4;

/// A bijection between the components.
type Permutation = IndexVec<ComponentId, ComponentId>;

/// A transition system whose states are the representatives of another's. Its runs must be [lifted](Quotient::lift).
pub struct Quotient<'a> {
    system: &'a ProtocolSystem,
    /// The interchangeable groups, inner families first. There is at least one family.
    pub families: Vec<Family>,
    slots: Vec<SlotShape>,
    /// For each slot, a frequent value that no exchange changes. Exchanges move a slot only to one with the same blank.
    blanks: Vec<i64>,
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
    /// A hash of the base and the variable, which identifies the slot up to its coordinates.
    label: u64,
    /// The owner and the indices, if they are components that some exchange moves.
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

        // Numbers are never exchanged. Those that come last need no vertices, so a large bound costs nothing.
        let components = instance.net.components();
        let last = components.indices().filter(|id| !instance.is_number(*id)).max();
        let vertices = components.enumerate().take_while(|(id, _)| Some(*id) <= last);

        let mut counts: IndexVec<_, usize> = instance.protocol.states.iter().map(|_| 0).collect();
        let offsets = vertices.map(|(id, component)| {
            counts[component.component_type] += 1;
            let first_slot = instance.slots.as_slice().partition_point(|slot| slot.owner < Some(id));
            Offsets { first_slot, rank: counts[component.component_type] - 1 }
        });
        let offsets: IndexVec<ComponentId, _> = offsets.collect();
        let mut orbits = (0..offsets.len() as u64).collect_vec();
        let mut is_moved = vec![false; components.len()];
        let mut moved_types = BTreeSet::new();
        for Family { groups } in &families {
            for (first, other) in groups.iter().flat_map(|group| groups[0].iter().zip(group)) {
                orbits[other.index()] = orbits[first.index()];
                is_moved[other.index()] = true;
                moved_types.insert(instance.type_of(*other));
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
            let mut coordinates = coordinates(instance, slot);
            coordinates.retain(|coordinate| is_moved[coordinate.component.index()]);
            let offset: usize =
                coordinates.iter().map(|coordinate| offsets[coordinate.component].of(coordinate)).sum();
            let content = match instance.slot_type(slot).domain {
                Domain::Component(ty) if moved_types.contains(&ty) => Content::Reference,
                Domain::Sort(sort) => sorts[sort],
                _ => Content::Fixed,
            };
            let base = slot.index() - offset;
            let label = [base as u64, instance.slots[slot].variable.index() as u64].hash();
            SlotShape { base, label, coordinates, content }
        });
        let slots = slots.collect_vec();

        let blanks = slots.iter().enumerate().map(|(slot, shape)| match shape.content {
            Content::Fixed => system.layout.bounds(FieldId::new(slot)).0,
            Content::Reference | Content::Opaque(_) => NONE,
        });
        let blanks = blanks.collect();

        let quotient = Quotient {
            system,
            families,
            slots,
            blanks,
            offsets,
            orbits,
            initial: Vec::new(),
            is_partial: AtomicBool::new(false),
        };
        let buffers = &mut Buffers::default();
        let representative = |state| system.budget.check().map(|()| quotient.representative(state, buffers));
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
        let buffers = &mut Buffers::default();
        // For each component of the representative, the corresponding component of `state`.
        let mut names = self.sources(&state, buffers);
        for (from, to) in states().tuple_windows() {
            let (_, target) = self.step(from, |target| self.representative(target, buffers) == *to)?;
            names = self.sources(&target, buffers).iter().map(|source| names[*source]).collect();
            let next = self.permuted(to, &names, buffers);
            let (action, next) = self.step(&state, |target| *target == next)?;
            positions.push((std::mem::replace(&mut state, next), Some(action)));
        }
        positions.push((state, None));
        Some(Run { positions, end: run.end })
    }

    /// Returns the system's first step from `from` whose target satisfies `test`.
    fn step(&self, from: &Packed, mut test: impl FnMut(&Packed) -> bool) -> Option<(Action, Packed)> {
        let mut found = None;
        self.system.successors(from, None, &mut Scratch::default(), &mut |action, target| {
            found = test(&target).then_some((action, target));
            if found.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        found
    }
}

impl TransitionSystem for Quotient<'_> {
    type State = Packed;
    type Scratch = (Scratch, Buffers);

    fn initial(&self) -> Vec<Packed> {
        self.initial.clone()
    }

    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        (scratch, buffers): &mut Self::Scratch,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        buffers.operations = 0;
        let mut stop = None;
        let expanded = self.system.successors(from, None, scratch, &mut |action, target| {
            stop = (buffers.operations > MAX_WORK).then(|| self.system.budget.check().err()).flatten();
            if stop.is_some() {
                ControlFlow::Break(())
            } else {
                each(action, self.representative(&target, buffers))
            }
        });
        Expanded {
            halt: stop.map(Halt::Stopped).or(expanded.halt),
            extra_work: expanded.extra_work + buffers.operations / OPERATIONS_PER_WEIGHT,
            ..expanded
        }
    }

    fn count(&self, from: &Packed, (scratch, _): &mut Self::Scratch) -> Expanded {
        self.system.count(from, scratch)
    }

    fn features(&self, words: &[u64], features: &mut Vec<Feature>) {
        self.system.features(words, features);
    }

    fn hints(&self) -> Hints {
        self.system.hints()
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
    if protocol.has_value_sorts() && !orders_components {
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
        let indexing = if ty.component().is_some() { component(index) } else { None };
        coordinates.extend(indexing.map(|component| Coordinate { component, stride: Some(stride) }));
        stride *= instance.values(ty).count();
    }
    coordinates
}
