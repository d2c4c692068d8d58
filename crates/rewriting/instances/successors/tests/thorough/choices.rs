//! Quantified interactions in instances. Compares regions with a reference implementation, numbered choices
//! and triples with the list of all choices, and numbers of markings with published figures.

use std::collections::{BTreeSet, HashMap};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_program::evolution::{Evolution, State};
use paramcheck_rewriting_rules::quantified_interaction::{Region, Side};
use paramcheck_rewriting_rules::rule::Atom;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_successors::export::instance::encode;
use paramcheck_rewriting_successors::nets::system::search::{NetExploration, Reduction, Until, explore_net};
use paramcheck_rewriting_test_support::{case, plain, system, with_quantified_interactions};
use paramcheck_rewriting_unfolding::enumerate::{smallest_size, trees};
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::{Move, Net};
use paramcheck_rewriting_unfolding::unfold::{unfold, unfold_within};
use paramcheck_test_support::scale::{assert_enough, seeds};

/// Calls `each` with small instances of the cases and of random systems.
fn each_instance(mut each: impl FnMut(&str, &System, &RewritingTree, &Net)) {
    let mut count = 0;
    for (name, system) in with_quantified_interactions(seeds(30, 30)) {
        let smallest = smallest_size(&system) as usize;
        for tree in (smallest..smallest + 4).filter_map(|size| trees(&system, size).take(7).last()) {
            each(&name, &system, &tree, &unfold(&system, &tree));
            count += 1;
        }
    }
    assert_enough!(count > 200, "{count}");
}

fn instance(system: &System, size: usize) -> Net {
    unfold(system, &trees(system, size).next().unwrap())
}

fn explored(system: &System, size: usize, reduction: Reduction) -> NetExploration {
    explore_net(
        system,
        &instance(system, size),
        &[],
        reduction,
        &Limits { max_states: 10_000, ..Limits::new(&Budget::unlimited()) },
        Until::Exhausted,
    )
}

#[test]
fn five_processes_have_the_published_numbers_of_markings() {
    for (model, count) in [("burns", 5_226), ("mesi", 42), ("berkeley", 117)] {
        let system = case(&format!("quantified/{model}.rws"));
        assert_eq!(explored(&system, 5, Reduction::default()).states, count, "{model}");
        let plain = plain::explore(&instance(&system, 5), count, |_| {}).unwrap();
        assert_eq!(plain.distances.len(), count, "{model}");
    }
}

/// Returns the address of each node and component: the positions of the atoms on its path from the root.
fn addresses(system: &System, tree: &RewritingTree, net: &Net) -> [Vec<Vec<usize>>; 2] {
    let mut nodes = vec![vec![]; tree.nodes.len()];
    let mut components = vec![vec![]; net.components().len()];
    for (number, node) in tree.nodes.iter().enumerate() {
        let mut children = node.children.iter();
        let mut created = 0..;
        for (position, atom) in system.rules[node.rule].atoms.iter().enumerate() {
            let address = [&nodes[number][..], &[position]].concat();
            match atom {
                Atom::Predicate(_) => nodes[*children.next().unwrap()] = address,
                Atom::Instance(_) => {
                    components[net.component_at(number, created.next().unwrap()).unwrap().index()] = address
                }
            }
        }
    }
    [nodes, components]
}

#[test]
fn regions_agree_with_addresses() {
    each_instance(|name, system, tree, net| {
        let [nodes, components] = addresses(system, tree, net);
        assert!(net.document_order().is_sorted_by_key(|id| &components[id.index()]), "{name}");
        for quantified_interaction in net.quantified_interactions() {
            let here = &nodes[quantified_interaction.node];
            let atom = |position: usize| [&here[..], &[position]].concat();
            let is_in = |region: &Region, address: &Vec<usize>| match region {
                Region::In(atoms) => atoms.iter().any(|&one| address.starts_with(&atom(one))),
                Region::Around { side, within } => {
                    let mut above = tree.nodes.iter().zip(&nodes).filter(|(_, top)| here.starts_with(top));
                    above.all(|(node, top)| {
                        Some(system.rules[node.rule].head) != *within || address.starts_with(top)
                    }) && match *side {
                        None => true,
                        Some((Side::Left, of)) => *address < atom(of),
                        Some((Side::Right, of)) => *address > atom(of),
                    }
                }
            };
            let terms = &system.rules[quantified_interaction.rule].interactions
                [quantified_interaction.interaction]
                .quantified;
            for (term, covered) in terms.iter().zip_eq(&quantified_interaction.quantified) {
                let expected = net.components().indices().filter(|&id| {
                    let own = &system.types[net.components()[id].component_type];
                    is_in(&term.region, &components[id.index()])
                        && own.transitions_on(term.port).count() > 0
                        && quantified_interaction.named.iter().all(|menu| menu.component != id)
                });
                assert!(expected.eq(covered.members.iter().map(|menu| menu.component)), "{name}");
            }
        }
    });
}

#[test]
fn numbered_choices_are_those_of_the_definition() {
    let mut rejected = 0;
    each_instance(|name, _, _, net| {
        for quantified_interaction in net.quantified_interactions() {
            let all: HashMap<Vec<Move>, usize> = quantified_interaction.choices().take(200).counts();
            if all.len() == 200 {
                continue;
            }
            let own = net.roles().iter().filter(|one| {
                (one.node, one.interaction)
                    == (quantified_interaction.node, quantified_interaction.interaction)
            });
            let numbered = own.flat_map(|roles| roles.transitions(roles.all()));
            assert_eq!(numbered.map(|step| step.moves).counts(), all, "{name}");
            // A prefix of one choice followed by a suffix of another is a choice only if it is listed.
            for (one, other) in quantified_interaction.choices().take(6).tuple_windows() {
                for (end, start) in (0..=one.len()).cartesian_product(0..=other.len()) {
                    let mixed = [&one[..end], &other[start..]].concat();
                    assert_eq!(quantified_interaction.has_choice(&mixed), all.contains_key(&mixed), "{name}");
                    rejected += usize::from(!all.contains_key(&mixed));
                }
            }
        }
    });
    assert_enough!(rejected > 1_000, "{rejected}");
}

#[test]
fn triples_agree_with_the_net() {
    each_instance(|name, system, _, net| {
        let structure = encode(system, net).unwrap();
        let evolution = Evolution::new(&structure);
        let marking = |state: &State| -> Marking {
            structure.counters.indices().map(|id| Idx::new(state.location(id).index())).collect()
        };
        let mut open = evolution.initial();
        let mut seen = BTreeSet::new();
        while let Some(state) = open.pop()
            && seen.len() < 20
        {
            let here = marking(&state);
            if net.step_count(&here) > 500 || !seen.insert(state.clone()) {
                continue;
            }
            let steps: Vec<_> = (0..).map_while(|position| net.step(&here, position)).collect();
            assert!(net.steps(&here).map(|step| step.into_owned()).eq(steps.iter().cloned()), "{name}");
            let expected =
                steps.iter().map(|step| (net.step_name(system, step), plain::numbers(&step.after(&here))));
            let successors = evolution.successors(&state);
            let found = successors.iter().map(|(id, next)| {
                (
                    structure.labels[structure.triples[*id].label().unwrap()].clone(),
                    plain::numbers(&marking(next)),
                )
            });
            assert_eq!(found.collect::<BTreeSet<_>>(), expected.collect(), "{name}");
            open.extend(successors.into_iter().map(|(_, next)| next));
        }
    });
}

#[test]
fn choices_beyond_counting_end_at_the_limit() {
    let coins = case("quantified/coin-toss.rws");
    let net = instance(&coins, 70);
    assert_eq!(net.step_count(&net.initial()), usize::MAX);
    assert!(net.has(&net.step(&net.initial(), usize::MAX - 1).unwrap()));
    assert_eq!(encode(&coins, &net).unwrap().triples.len(), 2);
    for reduction in [Reduction::None, Reduction::Symmetry] {
        assert_eq!(explored(&coins, 30, reduction).end, End::StateLimit);
    }
    let mesi = case("quantified/mesi.rws");
    assert!(unfold_within(&mesi, &trees(&mesi, 100).next().unwrap(), 10_000).is_none());
}

#[test]
fn symmetry_reduces() {
    let symmetry = Reduction::Symmetry;
    // Any number of sharers, or one owner in one of two states.
    assert_eq!(explored(&case("quantified/mesi.rws"), 20, symmetry).states, 23);
    assert!(explored(&case("quantified/burns.rws"), 3, symmetry).families.is_empty());
}

#[test]
fn a_round_through_the_predicate_of_a_within_is_not_idle() {
    let system = system(
        "component A { states a, b; init a; a -go-> b; guard free: a; }
         S() <- Fence();
         T() <- Fence() | new y . <go(y) all free within Fence> A(y);
         Fence() <- T() | new x . (A(x), T());",
    );
    let covered = trees(&system, 2)
        .map(|tree| unfold(&system, &tree).quantified_interactions()[0].quantified[0].members.len());
    assert_eq!(covered.sorted().dedup().collect_vec(), [0, 1]);
}
