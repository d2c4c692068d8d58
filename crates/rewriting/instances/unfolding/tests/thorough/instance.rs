//! Compares instances of the corpus and of small models with counts made by hand.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_test_support::{case, random, system};
use paramcheck_rewriting_unfolding::enumerate::{
    Counter, Grammar, smallest_size, smallest_tree, trees, trees_with_counts,
};
use paramcheck_rewriting_unfolding::term::{parse_term, print_term};
use paramcheck_rewriting_unfolding::unfold::{check_tree, unfold};
use paramcheck_test_support::scale::{assert_enough, seeds};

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

/// The number of components of each type.
fn counts(system: &System, tree: &RewritingTree) -> Vec<usize> {
    let mut counts = vec![0; system.types.len()];
    for component in unfold(system, tree).components() {
        counts[component.component_type.index()] += 1;
    }
    counts
}

#[test]
fn the_trees_with_given_counts_are_those_of_their_size_that_have_them() {
    let mut compared = 0;
    for (seed, size) in seeds(100, 300).cartesian_product(1..=5) {
        let Some((text, system)) = random::system(seed) else { continue };
        let all = trees(&system, size).take(200).collect_vec();
        if all.len() == 200 {
            continue;
        }

        for (wanted, expected) in all.into_iter().into_group_map_by(|tree| counts(&system, tree)) {
            let listed = trees_with_counts(&system, &wanted, &Budget::unlimited()).unwrap().collect_vec();
            assert_eq!(listed, expected, "seed {seed}:\n{text}");
            compared += 1;
        }
    }
    assert_enough!(compared >= 200, "only {compared} comparisons");
}

#[test]
fn trees_are_counted_and_drawn_as_they_are_listed() {
    let budget = &Budget::unlimited();
    let mut counted = 0;
    let mut varied = 0;
    for (seed, size) in seeds(100, 300).cartesian_product(1..=5) {
        let Some((text, system)) = random::system(seed) else { continue };
        let all = trees(&system, size).take(200).collect_vec();
        if all.len() == 200 {
            continue;
        }

        let random = &mut Random::new(seed);
        let drawn = [(); 4].map(|()| trees(&system, size).draw(random, budget).unwrap());
        for tree in &drawn {
            assert!(tree.as_ref().map_or(all.is_empty(), |tree| all.contains(tree)), "seed {seed}:\n{text}");
        }
        varied += usize::from(!drawn.iter().all_equal());

        let Some(mut counter) = Counter::new(&system, None) else { continue };
        assert_eq!(counter.trees(size, budget), Ok(all.len().into()), "seed {seed}:\n{text}");
        for (wanted, expected) in all.iter().counts_by(|tree| counts(&system, tree)) {
            let count = Counter::new(&system, Some(&wanted)).unwrap().trees(size, budget);
            assert_eq!(count, Ok(expected.into()), "seed {seed}:\n{text}");
            counted += 1;
        }
    }
    assert_enough!(counted >= 100 && varied >= 30, "{counted} counts, {varied} varied draws");
}

#[test]
fn a_drawn_tree_is_a_tree_of_the_system() {
    let mut large = 0;
    for seed in seeds(200, 300) {
        let Some((text, system)) = random::system(seed) else { continue };
        let random = &mut Random::new(seed);
        let wanted = system.types.iter().map(|_| random.below(30) as usize).collect_vec();

        let tree = Grammar::new(System::clone(&system)).unwrap().draw(&wanted, random);
        assert_eq!(check_tree(&system, &tree), Ok(()), "seed {seed}:\n{text}");
        large += usize::from(tree.size() >= 15);
    }
    assert_enough!(large >= 20, "only {large} large trees");
}

#[test]
fn independent_types_get_exactly_the_wanted_counts() {
    let types =
        ["A", "B", "C", "D", "E"].map(|name| format!("component {name} {{ states s; init s; s -> s; }}"));
    let system = system(&format!("{} system many A, many B, many C, many D, many E;", types.join(" ")));
    let grammar = Grammar::new(System::clone(&system)).unwrap();

    for wanted in [[100, 2, 2, 2, 2], [2, 2, 2, 2, 100], [50, 50, 50, 50, 50], [1, 7, 1, 300, 2]] {
        assert_eq!(counts(&system, &grammar.draw(&wanted, &mut Random::new(0))), wanted);

        // The work would not suffice to pass over the other trees of that size.
        let budget = &Budget::unlimited().with_work(20_000);
        let listed = &mut trees_with_counts(&system, &wanted, budget).unwrap();
        assert_eq!(counts(&system, &listed.next_within(budget).unwrap().unwrap()), wanted);
        assert_eq!(listed.next_within(budget), Ok(None));
    }
}
