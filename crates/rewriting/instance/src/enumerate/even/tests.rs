//! Compares the most even tree with all trees of small sizes, and with known results.

use std::collections::BTreeMap;

use paramcheck_rewriting_model::lower::load;
use paramcheck_rewriting_model::rule::PredicateId;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::graph;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::super::trees;
use super::{NotEven, most_even};
use crate::term::{parse_term, print_term};

fn system(rules: &str) -> System {
    let text = format!("component N {{ states s; init s; s -p-> s; }}\n{rules}");
    load(&text).system.unwrap_or_else(|| panic!("{text}"))
}

const RING_OF_STARS: &str = "
    Ring() <- new a, b . <p(a) p(b)> (Star(a), Chain(b));
    Chain(x) <- new y . <p(x) p(y)> (Star(x), Chain(y)) | Star(x);
    Star(h) <- (N(h), Leaves(h));
    Leaves(h) <- new l . <p(h) p(l)> (N(l), Leaves(h)) | new l . <p(h) p(l)> N(l);";
const RAYMOND: &str = "
    Main() <- new r . T(r);
    T(x) <- new y, z . <p(x) p(y) + p(x) p(z)> (N(x), T(y), T(z)) | new y . <p(x) p(y)> (N(x), T(y)) | N(x);";
const FULL: &str = "T() <- new x . <p(x)> (N(x), T(), T()) | new x . <p(x)> N(x);";
/// Trees whose root has a rule of its own, so that its subtrees are separate parts.
const ROOTED: &str = "
    Main() <- new x . <p(x)> (N(x), T(), T());
    T() <- new x . <p(x)> (N(x), T(), T()) | new x . <p(x)> N(x);";
const ROOTED_TERNARY: &str = "
    Main() <- new x . <p(x)> (N(x), T(), T(), T());
    T() <- new x . <p(x)> (N(x), T(), T(), T()) | new x . <p(x)> N(x);";
const ROOTED_LEAVES: &str = "Main() <- (T(), T()); T() <- (T(), T()) | new x . <p(x)> N(x);";
/// Cycles and chains of rules that only call another predicate and create no component.
const ROUNDS: &str = "
    A() <- B() | new x . <p(x)> (N(x), B());
    B() <- C() | A();
    C() <- A() | new x . <p(x)> N(x) | (L(), A());
    L() <- new x . <p(x)> (N(x), L()) | new x, y . <p(x) p(y)> (N(x), N(y));";
const THREE: &str = "
    S() <- (L(), L(), D()) | L();
    L() <- new x . <p(x)> (N(x), L()) | new x . <p(x)> N(x);
    D() <- (L(), D(), L()) | new x, y . <p(x) p(y)> (N(x), N(y));";
/// Two mutually recursive predicates, one of which branches. Both have lists as parts.
const MUTUAL: &str = "
    A() <- (B(), L(), B()) | new x . <p(x)> (N(x), B());
    B() <- (L(), A()) | new x . <p(x)> N(x);
    L() <- new x . <p(x)> (N(x), L()) | new x . <p(x)> N(x);";

/// A reference implementation: it enumerates all trees of a predicate and size, drops those with uneven
/// parts, and takes the minimum.
struct Naive<'a> {
    system: &'a System,
    component: Vec<u32>,
    least: BTreeMap<(usize, usize), Key>,
}

/// The criteria to minimize, as defined in the parent module: the tree's extent, the greatest extent of its
/// parts, the sum of squares, and the number of nodes in its first stretch.
type Key = (usize, usize, usize, usize);

impl<'a> Naive<'a> {
    fn new(system: &'a System) -> Self {
        let callees = |predicate: usize| -> Vec<u32> {
            let rules = &system.predicates[PredicateId::new(predicate)].rules;
            let calls = rules.iter().flat_map(|&rule| system.rules[rule].predicate_atoms());
            calls.map(|call| call.predicate.index() as u32).collect()
        };
        let callees: Vec<Vec<u32>> = (0..system.predicates.len()).map(callees).collect();
        let component = graph::components(callees.len(), |node| &callees[node]);
        Naive { system, component, least: BTreeMap::new() }
    }

    fn head(&self, tree: &RewritingTree, node: usize) -> usize {
        self.system.rules[tree.nodes[node].rule].head.index()
    }

    fn size(tree: &RewritingTree, node: usize) -> usize {
        let children = tree.nodes[node].children.iter();
        tree.nodes[node].initial.len() + children.map(|&child| Self::size(tree, child)).sum::<usize>()
    }

    fn branches(&self, component: u32) -> bool {
        self.system.rules.iter().any(|rule| {
            let calls = rule.predicate_atoms();
            let inside = calls.filter(|call| self.component[call.predicate.index()] == component);
            self.component[rule.head.index()] == component && inside.count() > 1
        })
    }

    /// Returns the height of the stretch at `node`, the greatest extent of its parts, its sum of squares and
    /// its number of nodes. Returns `None` if some part is not as even as possible.
    fn stretch(&mut self, tree: &RewritingTree, node: usize) -> Option<Key> {
        let own = self.component[self.head(tree, node)];
        let mut height = 0;
        let mut parts = 0;
        let mut squares = 0;
        let mut nodes = 1;
        for &child in &tree.nodes[node].children {
            let head = self.head(tree, child);
            let size = Self::size(tree, child);
            let below = self.stretch(tree, child)?;
            if self.component[head] == own {
                height = height.max(below.0);
                parts = parts.max(below.1);
                squares += below.2 + if self.branches(own) { size * size } else { 0 };
                nodes += below.3;
            } else {
                let key = self.whole(self.component[head], size, below);
                if key != self.least(head, size)? {
                    return None;
                }
                parts = parts.max(key.0);
                squares += key.2;
            }
        }
        Some((height + 1, parts, squares, nodes))
    }

    fn key(&mut self, tree: &RewritingTree) -> Option<Key> {
        let stretch = self.stretch(tree, 0)?;
        Some(self.whole(self.component[self.head(tree, 0)], tree.size(), stretch))
    }

    /// The key to minimize for a tree that begins with the given stretch.
    fn whole(&self, component: u32, size: usize, (height, parts, squares, nodes): Key) -> Key {
        let own = if self.branches(component) { size * size } else { height * height };
        (height + parts, parts, squares + own, nodes)
    }

    fn least(&mut self, predicate: usize, size: usize) -> Option<Key> {
        if let Some(&key) = self.least.get(&(predicate, size)) {
            return Some(key);
        }
        let rooted = System { root: PredicateId::new(predicate), ..self.system.clone() };
        let key = trees(&rooted, size).filter_map(|tree| self.key(&tree)).min()?;
        self.least.insert((predicate, size), key);
        Some(key)
    }
}

#[test]
fn it_is_the_most_even_of_all() {
    let mut found = 0;
    let rooted = [(ROOTED, 13), (ROOTED_TERNARY, 13), (ROOTED_LEAVES, 7)];
    let others = [(RING_OF_STARS, 11), (RAYMOND, 8), (FULL, 11), (ROUNDS, 7), (THREE, 8), (MUTUAL, 9)];
    for (rules, most) in others.into_iter().chain(rooted) {
        let system = system(rules);
        let mut naive = Naive::new(&system);
        for size in 0..=most {
            let least = naive.least(system.root.index(), size);
            let even = most_even(&system, size, &Budget::unlimited()).unwrap();
            assert_eq!(even.as_ref().and_then(|tree| naive.key(tree)), least, "{rules} {size}");
            let Some(even) = even else { continue };
            found += 1;
            assert!(trees(&system, size).any(|tree| tree == even), "{}", print_term(&system, &even));
        }
    }
    assert!(found > 40, "{found}");
}

#[track_caller]
fn assert_even(rules: &str, size: usize, term: &str) {
    let system = system(rules);
    let tree = most_even(&system, size, &Budget::unlimited()).unwrap().unwrap();
    assert_eq!(tree.size(), size);
    assert_eq!(print_term(&system, &tree), term);
    assert_eq!(parse_term(&system, term).ok(), Some(tree));
}

#[test]
fn trees_are_balanced_and_leaves_spread() {
    assert_even(FULL, 7, "T.1(T.1(T.2, T.2), T.1(T.2, T.2))");
    assert_even(RAYMOND, 6, "Main.1(T.1(T.1(T.3, T.3), T.2(T.3)))");
    assert_even(
        RING_OF_STARS,
        12,
        "Ring.1(Star.1(Leaves.1(Leaves.2)), Chain.1(Star.1(Leaves.1(Leaves.2)), \
         Chain.1(Star.1(Leaves.1(Leaves.2)), Chain.2(Star.1(Leaves.1(Leaves.2))))))",
    );
}

#[test]
fn siblings_differ_in_size_as_little_as_possible() {
    let mut compared = 0;
    // Each grammar is paired with the difference between consecutive sizes of its subtrees.
    for (rules, step) in [(FULL, 2), (RAYMOND, 1), (ROOTED, 2), (ROOTED_TERNARY, 3), (ROOTED_LEAVES, 1)] {
        let system = system(rules);
        for size in (1..=70).chain([499]) {
            let Some(tree) = most_even(&system, size, &Budget::unlimited()).unwrap() else { continue };
            for node in &tree.nodes {
                let sizes: Vec<usize> =
                    node.children.iter().map(|&child| Naive::size(&tree, child)).collect();
                let is_even = sizes.iter().all(|one| sizes.iter().all(|other| one.abs_diff(*other) <= step));
                assert!(is_even, "{rules}: {sizes:?} in a tree of {size}");
                compared += usize::from(sizes.len() > 1);
            }
        }
    }
    assert!(compared > 1_000, "{compared}");
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn large_sizes_take_no_longer_than_they_may() {
    for rules in [RING_OF_STARS, RAYMOND, ROUNDS, THREE, MUTUAL] {
        let system = system(rules);
        let tree = most_even(&system, 300, &Budget::unlimited()).unwrap().unwrap();
        assert_eq!(tree.size(), 300, "{rules}");
    }
    let rows: String = (0..5_000).map(|row| format!("P{row}() <- P{}() | L();\n", row + 1)).collect();
    let list = "P5000() <- L();\nL() <- new x . <p(x)> (N(x), L()) | new x . <p(x)> N(x);";
    let rows = system(&(rows + list));
    assert_eq!(most_even(&rows, 1_000, &Budget::unlimited()), Err(NotEven::TooExpensive));
}
