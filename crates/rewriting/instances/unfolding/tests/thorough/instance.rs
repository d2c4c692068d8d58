//! Compares instances of the corpus and of small models with counts made by hand.

use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support::{case, random, system};
use paramcheck_rewriting_unfolding::enumerate::{smallest_size, smallest_tree, trees};
use paramcheck_rewriting_unfolding::term::{parse_term, print_term};
use paramcheck_rewriting_unfolding::unfold::{check_tree, unfold};
use paramcheck_test_support::scale::seeds;

/// The numbers of components and transitions for each tree of the given size.
fn shapes(system: &System, size: usize) -> Vec<(usize, usize)> {
    let shape = |tree| {
        assert_eq!(check_tree(system, &tree), Ok(()));
        let net = unfold(system, &tree);
        (net.components().len(), net.transitions().len())
    };
    trees(system, size).map(shape).collect()
}

#[test]
fn token_rings() {
    let ring = case("table1/token-ring.rws");
    assert_eq!(shapes(&ring, 1), []);
    for size in 2..8 {
        // One transition per pair of neighbors.
        assert_eq!(shapes(&ring, size), [(size, size)]);
    }
}

#[test]
fn rings_with_any_number_of_tokens() {
    // Every node except the last two may or may not hold a token.
    let ring = case("table1/token-ring-generic.rws");
    for size in 2..8 {
        assert_eq!(shapes(&ring, size), vec![(size, size); 1 << (size - 2)]);
    }
    // All nodes but one start with or without a token. Each node has three transitions: keep, give-get and
    // give-merge.
    let herman = case("classic/herman-ring.rws");
    for size in 2..6 {
        assert_eq!(shapes(&herman, size), vec![(size, 3 * size); 1 << (size - 1)]);
    }
}

#[test]
fn stars() {
    let star = case("table1/star.rws");
    for size in 2..8 {
        // One request and one response per slave.
        assert_eq!(shapes(&star, size), [(size, 2 * (size - 1))]);
    }
}

#[test]
fn trees_that_know_their_root() {
    // The root has one interaction, the k inner nodes have three each, and the k + 1 leaves have one each.
    let tree = case("table1/tree-back-root.rws");
    for (inner, catalan) in [1, 1, 2, 5, 14].into_iter().enumerate() {
        let size = 2 * inner + 2;
        assert_eq!(shapes(&tree, size), vec![(size, 4 * inner + 2); catalan]);
        assert_eq!(shapes(&tree, size + 1), []);
    }
}

#[test]
fn trees_walked_depth_first() {
    // The top node is never a leaf, and a subtree is a Sub above a Node or a Leaf.
    let tree = case("table1/tree-dfs.rws");
    for (inner, catalan) in [(1, 1), (2, 2), (3, 5)] {
        let size = 2 * inner + 2;
        assert_eq!(shapes(&tree, size), vec![(size, 2 + 4 * inner); catalan]);
    }
    assert_eq!(smallest_size(&tree), 4);
}

#[test]
fn an_interaction_stands_for_a_transition_per_combination_or_none() {
    let model = system(
        "component A { states a, b; init a; a -p-> b; b -p-> a; }
         component B { states b; init b; b -q-> b; b -> b; }
         component C { states c; init c; c -q-> c; }
         P() <- new x, y . <p(x) q(y)> (X(x), Y(y));
         X(x) <- A(x); X(x) <- B(x);
         Y(y) <- B(y); Y(y) <- C(y);",
    );
    // A has two transitions on p. B has none, so the interaction vanishes, but it has an internal transition.
    assert_eq!(shapes(&model, 2), [(2, 3), (2, 2), (2, 2), (2, 1)]);
}

#[test]
fn initial_states_are_chosen_per_instance() {
    let model = system(
        "component A { states a, b, c; init a, b; a -p-> b; b -p-> c; c -p-> a; }
         P() <- new x, y, z . <p(x) p(y) p(z)> (A(x), A[*](y), A[c](z));",
    );
    let initial: Vec<Vec<String>> = trees(&model, 3)
        .map(|tree| {
            let net = unfold(&model, &tree);
            let states = net.components().iter();
            states.map(|c| model.types[c.component_type].states[c.initial].name.clone()).collect()
        })
        .collect();
    let expected: Vec<Vec<&str>> = ["a a c", "a b c", "a c c", "b a c", "b b c", "b c c"]
        .iter()
        .map(|line| line.split(' ').collect())
        .collect();
    assert_eq!(initial, expected);
}

#[test]
fn trees_of_random_systems_are_valid_and_unique() {
    for seed in seeds(300, 300) {
        let Some((text, system)) = random::system(seed) else { continue };
        let mut smallest = None;
        for size in 1..=5 {
            let mut seen = std::collections::HashSet::new();
            for tree in trees(&system, size).take(200) {
                assert_eq!(check_tree(&system, &tree), Ok(()), "seed {seed}:\n{text}");
                assert_eq!(unfold(&system, &tree).components().len(), size, "seed {seed}:\n{text}");
                let term = print_term(&system, &tree);
                assert_eq!(parse_term(&system, &term).as_ref(), Ok(&tree), "seed {seed}, {term}:\n{text}");
                assert!(seen.insert(tree), "a tree comes twice, seed {seed}:\n{text}");
                smallest = smallest.or(Some(size));
            }
        }
        let tree = smallest_tree(&system).expect("random systems are small");
        assert_eq!(check_tree(&system, &tree), Ok(()), "seed {seed}:\n{text}");
        assert_eq!(tree.size() as u64, smallest_size(&system), "seed {seed}:\n{text}");
        assert!(smallest.is_none_or(|size| size == tree.size()), "seed {seed}:\n{text}");
    }
}
