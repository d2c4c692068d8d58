//! Safe wrappers for MONA's automata. This is the only `unsafe` code in the project.
//!
//! The crate provides deterministic automata on words ([`Word`], one successor) and on binary trees
//! ([`Tree`], two successors), represented by MONA's shared BDDs. [`Automaton`] has the operations that a
//! decision procedure needs. Formulas, their compilation and the child process are in the crate `wsks`.
//!
//! Basic automata are built from a [`Relation`] between numbered tracks, then combined, and inspected by
//! state ([`Automaton::status`]) and by BDD node ([`Node`]). An automaton is freed when dropped. [`Mona`] is
//! the token that permits the use of MONA; one thread holds it for the life of the process.
//!
//! MONA handles failures by terminating the process (see `shim.h`), so use this crate in a child process. Any
//! program that links it is subject to the GPL.
//!
//! ```
//! use mona_sys::{Automaton, Mona, Relation, Word};
//!
//! const AND: u8 = 0b1000;
//! let mona = Mona::take().expect("there is one per process");
//! // Two sets that contain each other are equal.
//! let subset = Word::basic(&mona, Relation::Subset(0, 1)).expect("different tracks");
//! let superset = Word::basic(&mona, Relation::Subset(1, 0)).expect("different tracks");
//! let mut both = subset.product(&superset, AND);
//! let equal = Word::basic(&mona, Relation::SameSet(0, 1)).expect("different tracks");
//! assert_eq!((both.states(), both.nodes()), (equal.states(), equal.nodes()));
//! // Every set equals some set, so the projection accepts any value of track 0.
//! let some = both.project(1);
//! assert_eq!(some.tracks(), [0]);
//! assert!(some.states() < both.states());
//! ```
//!
//! # Safety
//!
//! The `unsafe` blocks rely on four invariants, which their comments cite by number.
//!
//! 1. *One thread.* Only one thread accesses MONA's static variables. A process creates at most one [`Mona`],
//!    automata are built from it or from other automata, and neither can be sent to another thread, because
//!    they hold pointers.
//! 2. *Ownership.* `raw` is an automaton that MONA allocated and nothing else owns. Only `drop` frees it.
//! 3. *Tracks.* An automaton records its tracks (strictly ascending, below [`MAX_TRACKS`]), and no other
//!    track occurs in its BDDs. A renaming therefore covers every track and preserves the variable order.
//! 4. *Nodes.* A [`Node`] is a manager's address and a node number, never a pointer into the node table. The
//!    manager lives as long as its automaton, which the node borrows. No node is renumbered during the
//!    borrow: renaming, projecting and freeing take `&mut self`, and a product writes only to the marks of
//!    its operands.

use std::marker::PhantomData;
use std::ptr::NonNull;
use std::sync::atomic::{AtomicBool, Ordering};

/// The maximum number of tracks. MONA stores track numbers in 16 bits and reserves one value.
pub const MAX_TRACKS: usize = raw::PC_MAX_TRACK as usize + 1;

/// The exit code of a process in which a BDD would have exceeded 2^24 nodes.
pub const EXIT_NODES: i32 = raw::PC_EXIT_NODES as i32;

/// An atomic relation between tracks, for which MONA has a basic automaton.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// The node is the root.
    Root(u16),
    /// Two nodes are equal.
    SameNode(u16, u16),
    /// `child` is child `number` of `parent`, counted from 0 (trees), or lies `number` ≥ 1 steps below
    /// it (words).
    Child {
        /// The lower node.
        child: u16,
        /// The upper node.
        parent: u16,
        /// The index of the child, or the distance.
        number: u32,
    },
    /// A node is in a set.
    Member(u16, u16),
    /// The first set is a subset of the second.
    Subset(u16, u16),
    /// Two sets are equal.
    SameSet(u16, u16),
}

#[allow(non_camel_case_types, missing_docs, unreachable_pub, dead_code, clippy::all)]
mod raw {
    include!(concat!(env!("OUT_DIR"), "/mona_bindings.rs"));
}

/// The token that permits a thread to use MONA.
#[derive(Debug)]
pub struct Mona(PhantomData<*mut ()>);

static TAKEN: AtomicBool = AtomicBool::new(false);

impl Mona {
    /// Initializes MONA on the first call in this process. Later calls return `None`.
    pub fn take() -> Option<Mona> {
        if TAKEN.swap(true, Ordering::SeqCst) {
            return None;
        }
        // SAFETY: 1; the swap lets one thread through, once.
        unsafe { raw::pc_start() };
        Some(Mona(PhantomData))
    }
}

/// The acceptance status of a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// Words or trees that end here satisfy the formula.
    Accept,
    /// They do not satisfy the formula.
    Reject,
    /// They assign no node to some first-order track.
    Neither,
}

/// The operations common to word and tree automata.
///
/// [`product`](Automaton::product) and [`project`](Automaton::project) return minimal automata and leave
/// their operands unchanged.
pub trait Automaton: Sized {
    /// Builds the automaton of a relation, assuming that each first-order track denotes a node. Returns
    /// `None` if the tracks are equal or a number is out of range.
    fn basic(mona: &Mona, relation: Relation) -> Option<Self>;
    /// Builds the automaton that accepts if `track` denotes a node.
    fn first_order(mona: &Mona, track: u16) -> Option<Self>;
    /// Builds the product. Bit 2x + y of the truth table `table` is the result if `self` gives x and `other`
    /// gives y.
    fn product(&self, other: &Self, table: u8) -> Self;
    /// Quantifies `track` existentially. Takes `&mut self` because MONA modifies the operand temporarily.
    fn project(&mut self, track: u16) -> Self;
    /// Returns a copy.
    fn duplicate(&self) -> Self;
    /// Exchanges [`Status::Accept`] and [`Status::Reject`].
    fn negate(&mut self);
    /// Turns [`Status::Reject`] into [`Status::Neither`].
    fn restrict(&mut self);
    /// The tracks that may occur, ascending.
    fn tracks(&self) -> &[u16];
    /// Renames the i-th track to `to[i]`. Returns `false` and changes nothing unless `to` has the same length
    /// and is strictly ascending.
    fn rename(&mut self, to: &[u16]) -> bool;
    /// The number of states.
    fn states(&self) -> u32;
    /// The number of BDD nodes.
    fn nodes(&self) -> u32;
    /// The state of the empty word or tree.
    fn start(&self) -> u32;
    /// The status of a state (`Neither` for a state that does not exist).
    fn status(&self, state: u32) -> Status;
}

/// A node in the BDDs of an automaton.
#[derive(Clone, Copy, Debug)]
pub struct Node<'a> {
    manager: NonNull<raw::pc_manager>,
    node: u32,
    automaton: PhantomData<&'a ()>,
}

/// The contents of a BDD node.
#[derive(Clone, Copy, Debug)]
pub enum Shape<'a> {
    /// A leaf, which holds a state.
    Leaf(u32),
    /// A test of one track's bit.
    Test {
        /// The track.
        track: u16,
        /// The successor if the bit is 0.
        low: Node<'a>,
        /// The successor if the bit is 1.
        high: Node<'a>,
    },
}

impl<'a> Node<'a> {
    /// An identifier that is unique within the automaton.
    pub fn id(self) -> u32 {
        self.node
    }

    /// The contents of this node.
    pub fn shape(self) -> Shape<'a> {
        let manager = self.manager.as_ptr();
        let child = |node| Node { node, ..self };
        // SAFETY: 1, 4; `node` is a root of the automaton or was reached from one.
        unsafe {
            if raw::pc_is_leaf(manager, self.node) != 0 {
                return Shape::Leaf(raw::pc_leaf_state(manager, self.node));
            }
            Shape::Test {
                track: raw::pc_track(manager, self.node) as u16,
                low: child(raw::pc_low(manager, self.node)),
                high: child(raw::pc_high(manager, self.node)),
            }
        }
    }
}

/// The shim's code for `relation`, its two tracks and its numeric argument.
fn numbers(relation: Relation) -> (u32, u16, u16, u32) {
    match relation {
        Relation::Root(i) => (raw::PC_ROOT, i, i, 0),
        Relation::SameNode(i, j) => (raw::PC_SAME_NODE, i, j, 0),
        Relation::Child { child, parent, number } => (raw::PC_CHILD, child, parent, number),
        Relation::Member(i, j) => (raw::PC_MEMBER, i, j, 0),
        Relation::Subset(i, j) => (raw::PC_SUBSET, i, j, 0),
        Relation::SameSet(i, j) => (raw::PC_SAME_SET, i, j, 0),
    }
}

/// Whether MONA can build this basic automaton. It computes table sizes from `number` in 32 bits.
fn is_allowed(i: u16, j: u16, unary: bool, number: u32) -> bool {
    usize::from(i.max(j)) < MAX_TRACKS && unary == (i == j) && number <= 1 << 20
}

fn union(left: &[u16], right: &[u16]) -> Vec<u16> {
    let mut tracks = [left, right].concat();
    tracks.sort_unstable();
    tracks.dedup();
    tracks
}

/// MONA's renaming table, with an entry for every track up to the last that occurs. `None` if the renaming is
/// invalid.
fn renaming(from: &[u16], to: &[u16]) -> Option<Vec<u32>> {
    let ascending = to.windows(2).all(|pair| pair[0] < pair[1]);
    let in_range = to.last().is_none_or(|&last| (last as usize) < MAX_TRACKS);
    if from.len() != to.len() || !ascending || !in_range {
        return None;
    }
    let mut map = vec![0; from.last().map_or(0, |&last| last as usize + 1)];
    for (&from, &to) in from.iter().zip(to) {
        map[from as usize] = to.into();
    }
    Some(map)
}

macro_rules! automaton {
    (
        $(#[$doc:meta])* $name:ident: $raw:ident,
        $basic:ident $free:ident $copy:ident $product:ident $project:ident $negate:ident
        $restrict:ident $rename:ident $states:ident $nodes:ident $start:ident $status:ident
    ) => {
        $(#[$doc])*
        #[derive(Debug)]
        pub struct $name {
            raw: NonNull<raw::$raw>,
            tracks: Vec<u16>,
        }

        impl $name {
            /// Takes ownership of an automaton. MONA never returns null: it exits if it runs out of memory.
            fn own(raw: *mut raw::$raw, tracks: Vec<u16>) -> Self {
                match NonNull::new(raw) {
                    Some(raw) => $name { raw, tracks },
                    None => std::process::abort(),
                }
            }
        }

        impl Automaton for $name {
            fn basic(_: &Mona, relation: Relation) -> Option<Self> {
                let (kind, i, j, number) = numbers(relation);
                if !is_allowed(i, j, matches!(relation, Relation::Root(_)), number) {
                    return None;
                }
                // SAFETY: 1, by the argument `Mona`; the tracks and the number are in range.
                let raw = NonNull::new(unsafe { raw::$basic(kind, i.into(), j.into(), number) })?;
                Some($name { raw, tracks: union(&[i], &[j]) })
            }

            fn first_order(_: &Mona, track: u16) -> Option<Self> {
                if !is_allowed(track, track, true, 0) {
                    return None;
                }
                let kind = raw::PC_FIRST_ORDER;
                let track = u32::from(track);
                // SAFETY: 1, by the argument `Mona`; the track is in range.
                let raw = NonNull::new(unsafe { raw::$basic(kind, track, track, 0) })?;
                Some($name { raw, tracks: vec![track as u16] })
            }

            fn product(&self, other: &Self, table: u8) -> Self {
                // SAFETY: 1, 2, for both operands; `table` is masked to four bits.
                let raw = unsafe { raw::$product(self.raw.as_ptr(), other.raw.as_ptr(), u32::from(table & 15)) };
                Self::own(raw, union(&self.tracks, &other.tracks))
            }

            fn project(&mut self, track: u16) -> Self {
                // SAFETY: 1, 2. The shim restores the statuses that MONA changes; MONA ignores a track that
                // does not occur.
                let raw = unsafe { raw::$project(self.raw.as_ptr(), track.into()) };
                Self::own(raw, self.tracks.iter().copied().filter(|&other| other != track).collect())
            }

            fn duplicate(&self) -> Self {
                // SAFETY: 1, 2.
                let raw = unsafe { raw::$copy(self.raw.as_ptr()) };
                Self::own(raw, self.tracks.clone())
            }

            fn negate(&mut self) {
                // SAFETY: 1, 2; only statuses change.
                unsafe { raw::$negate(self.raw.as_ptr()) };
            }

            fn restrict(&mut self) {
                // SAFETY: 1, 2; only statuses change.
                unsafe { raw::$restrict(self.raw.as_ptr()) };
            }

            fn tracks(&self) -> &[u16] {
                &self.tracks
            }

            fn rename(&mut self, to: &[u16]) -> bool {
                if self.tracks == to {
                    return true;
                }
                let Some(mut map) = renaming(&self.tracks, to) else { return false };
                // SAFETY: 1, 2, 3; `map` has an entry for every track that occurs.
                unsafe { raw::$rename(self.raw.as_ptr(), map.as_mut_ptr()) };
                self.tracks = to.to_vec();
                true
            }

            fn states(&self) -> u32 {
                // SAFETY: 1, 2.
                unsafe { raw::$states(self.raw.as_ptr()) }
            }

            fn nodes(&self) -> u32 {
                // SAFETY: 1, 2.
                unsafe { raw::$nodes(self.raw.as_ptr()) }
            }

            fn start(&self) -> u32 {
                // SAFETY: 1, 2.
                unsafe { raw::$start(self.raw.as_ptr()) }
            }

            fn status(&self, state: u32) -> Status {
                if state >= self.states() {
                    return Status::Neither;
                }
                // SAFETY: 1, 2; `state` is in range.
                match unsafe { raw::$status(self.raw.as_ptr(), state) } {
                    1 => Status::Accept,
                    -1 => Status::Reject,
                    _ => Status::Neither,
                }
            }
        }

        impl Drop for $name {
            fn drop(&mut self) {
                // SAFETY: 1, 2; after `drop` nothing uses it.
                unsafe { raw::$free(self.raw.as_ptr()) };
            }
        }
    };
}

automaton! {
    /// An automaton on words. The first letter corresponds to no position: position p is letter p + 1. A
    /// first-order track denotes the first position at which its bit is set.
    Word: pc_dfa,
    pc_dfa_basic pc_dfa_free pc_dfa_copy pc_dfa_product pc_dfa_project pc_dfa_negate
    pc_dfa_restrict pc_dfa_rename pc_dfa_states pc_dfa_nodes pc_dfa_start pc_dfa_status
}

automaton! {
    /// A bottom-up automaton on binary trees. A first-order track denotes the only node at which its bit is
    /// set.
    Tree: pc_gta,
    pc_gta_basic pc_gta_free pc_gta_copy pc_gta_product pc_gta_project pc_gta_negate
    pc_gta_restrict pc_gta_rename pc_gta_states pc_gta_nodes pc_gta_start pc_gta_status
}

impl Word {
    /// The BDD of the successors of `state`, or `None` if there is no such state.
    pub fn successors(&self, state: u32) -> Option<Node<'_>> {
        if state >= self.states() {
            return None;
        }
        // SAFETY: 1, 2; `state` is in range.
        let (node, manager) = unsafe {
            (raw::pc_dfa_diagram(self.raw.as_ptr(), state), raw::pc_dfa_manager(self.raw.as_ptr()))
        };
        Some(Node { manager: NonNull::new(manager)?, node, automaton: PhantomData })
    }
}

impl Tree {
    /// The BDD of the states of a node whose children are in the states `left` and `right`.
    pub fn parents(&self, left: u32, right: u32) -> Option<Node<'_>> {
        if left.max(right) >= self.states() {
            return None;
        }
        // SAFETY: 1, 2; `left` and `right` are states.
        let (node, manager) = unsafe {
            (raw::pc_gta_diagram(self.raw.as_ptr(), left, right), raw::pc_gta_manager(self.raw.as_ptr()))
        };
        Some(Node { manager: NonNull::new(manager)?, node, automaton: PhantomData })
    }
}
