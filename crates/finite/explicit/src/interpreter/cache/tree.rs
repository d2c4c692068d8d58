//! A decision tree over packed states that only grows. Threads read and extend it concurrently.
//!
//! The path to a leaf tests every bit of the fields on which its value depends. The order of the tests does not matter.

use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

use itertools::Itertools;

use crate::pack::{Digit, FieldId, Layout};
use crate::system::{Packed, State};

/// The maximum number of tests on a path.
pub(super) const MAX_DEPTH: usize = 64;

/// The number of hits that make up for one miss.
const MISS_COST: u32 = 4;

/// The credit of a new tree, and the most that hits can restore.
pub(super) const MAX_CREDIT: u32 = MISS_COST << 11;

/// The memory that several trees share, in bytes. Each thread can exceed the capacity by one path.
pub(crate) struct Memory {
    capacity: AtomicUsize,
    used: AtomicUsize,
}

impl Memory {
    pub(crate) fn new(capacity: usize) -> Arc<Self> {
        Arc::new(Memory { capacity: capacity.into(), used: 0.into() })
    }

    pub(super) fn set_capacity(&self, capacity: usize) {
        self.capacity.store(capacity, Ordering::Relaxed);
    }

    pub(super) fn used(&self) -> usize {
        self.used.load(Ordering::Relaxed)
    }

    fn is_full(&self) -> bool {
        self.used() >= self.capacity.load(Ordering::Relaxed)
    }
}

/// A partial function from states to values of type `T`.
pub(crate) struct Tree<T> {
    root: OnceLock<Node<T>>,
    /// The balance of hits and misses. At zero, the tree is given up. Threads may lose updates, which only affects speed.
    credit: AtomicU32,
    /// The tree's part of the used memory.
    bytes: AtomicUsize,
    memory: Arc<Memory>,
}

enum Node<T> {
    /// A digit of the state, and a child for each of its values.
    Test(Digit, Box<[OnceLock<Node<T>>]>),
    Leaf(T),
}

impl<T> Tree<T> {
    pub(crate) fn new(memory: &Arc<Memory>) -> Self {
        Tree { root: OnceLock::new(), credit: MAX_CREDIT.into(), bytes: 0.into(), memory: memory.clone() }
    }

    /// Returns the value for a state, unless it is missing or the tree has been given up.
    #[inline]
    pub(super) fn get(&self, state: &Packed) -> Option<&T> {
        let credit = self.credit.load(Ordering::Relaxed);
        if credit == 0 {
            return None;
        }

        let words = state.words();
        let mut place = &self.root;
        while let Some(node) = place.get() {
            match node {
                Node::Test(digit, children) => place = &children[digit.read(words)],
                Node::Leaf(value) => {
                    // A tree that rarely misses is rarely written to, so threads do not contend for it.
                    if credit < MAX_CREDIT {
                        self.credit.store(credit + 1, Ordering::Relaxed);
                    }
                    return Some(value);
                }
            }
        }

        self.credit.store(credit.saturating_sub(MISS_COST), Ordering::Relaxed);
        None
    }

    /// Whether values should still be inserted.
    #[inline]
    pub(super) fn is_learning(&self) -> bool {
        self.credit.load(Ordering::Relaxed) > 0 && !self.memory.is_full()
    }

    /// Stores the value for the states that agree with `state` on the fields that were `read`, unless its path is too
    /// long. The value owns `heap_bytes`.
    pub(super) fn insert(
        &self,
        layout: &Layout,
        state: &Packed,
        read: &[FieldId],
        value: T,
        heap_bytes: usize,
    ) {
        let mut untested = read.iter().flat_map(|field| layout.digits(*field)).collect_vec();
        if untested.len() > MAX_DEPTH {
            return;
        }

        let mut place = &self.root;
        for _ in 0..=MAX_DEPTH {
            let node = match (place.get(), untested.first()) {
                (Some(node), _) => node,
                (None, Some(digit)) => place.get_or_init(|| self.new_test(*digit)),
                (None, None) => {
                    if place.set(Node::Leaf(value)).is_ok() {
                        self.charge(heap_bytes);
                    }
                    return;
                }
            };

            // Another thread may have been faster, with a leaf or with another test.
            let Node::Test(digit, children) = node else { return };
            untested.retain(|other| other != digit);
            place = &children[digit.read(state.words())];
        }
    }

    fn new_test(&self, digit: Digit) -> Node<T> {
        let children: Box<[_]> = std::iter::repeat_with(OnceLock::new).take(digit.values()).collect();
        self.charge(size_of_val(&*children));
        Node::Test(digit, children)
    }

    fn charge(&self, bytes: usize) {
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
        self.memory.used.fetch_add(bytes, Ordering::Relaxed);
    }
}

impl<T> Drop for Tree<T> {
    fn drop(&mut self) {
        self.memory.used.fetch_sub(*self.bytes.get_mut(), Ordering::Relaxed);
    }
}
