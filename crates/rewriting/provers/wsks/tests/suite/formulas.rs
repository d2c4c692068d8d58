//! Compares the formulas for rewriting trees, markings, invariants and errors with the Petri nets of all
//! small rewriting trees.

use std::collections::BTreeSet;
use std::fs;

use itertools::{Itertools, izip};
use paramcheck_base::index::Idx;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_test_support::{NetModel, components, is_small};
use paramcheck_rewriting_translation::expansion::load;
use paramcheck_rewriting_unfolding::enumerate::{smallest_size, trees};
use paramcheck_rewriting_unfolding::marking::{ErrorCheck, Marking};
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::unfold::{check_tree, unfold};
use paramcheck_rewriting_wsks::encoding::Encoder;
use paramcheck_rewriting_wsks::formula::FormulaId;
use paramcheck_rewriting_wsks::normalize::{Normalized, normalize};
use paramcheck_rewriting_wsks::tracks::{NodePath, Places, Witness};
use paramcheck_test_support::random::Random;
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{assert_enough, count, every, is_long, seeds};

use crate::evaluate::{Domain, Valuation, evaluate};
use crate::flow::Flow;

const STEPS: u64 = 20_000_000;
const FEW_STEPS: u64 = 200_000;

/// The models of some folders of cases, in the order of their names.
pub(super) fn models(folders: &[&str]) -> Vec<(String, NetModel)> {
    let mut models = Vec::new();
    for folder in folders.iter().sorted() {
        let files = paramcheck_rewriting_test_support::cases(folder)
            .into_iter()
            .map(|case| case.file)
            .sorted()
            .dedup();
        models.extend(files.map(|file| {
            (file.clone(), paramcheck_rewriting_test_support::case(&format!("{folder}/{file}")))
        }));
    }
    models
}

/// Like [`models`], but in the short mode without those whose formulas are large.
fn affordable(folders: &[&str]) -> impl Iterator<Item = (String, NetModel)> {
    models(folders).into_iter().filter(|(_, system)| is_long() || is_small(system))
}

/// Up to `count` of the smallest trees of a system, at most `components` larger than the smallest.
fn small_trees(system: &System, components: usize, count: usize) -> Vec<RewritingTree> {
    let smallest = usize::try_from(smallest_size(system)).unwrap();
    (smallest..=smallest + components).flat_map(|size| trees(system, size)).take(count).collect()
}

/// The path to each node.
pub(super) fn paths(tree: &RewritingTree) -> Vec<NodePath> {
    let mut paths: Vec<NodePath> = vec![NodePath::new(); tree.nodes.len()];
    for (number, node) in tree.nodes.iter().enumerate() {
        for (position, &child) in node.children.iter().enumerate() {
            paths[child] = [paths[number].as_slice(), &[position as u8 + 1]].concat();
        }
    }
    paths
}

/// A tree of a system with its net, and an encoder for the system.
struct Subject<'a> {
    encoder: Encoder<'a>,
    system: &'a System,
    tree: RewritingTree,
    net: Net,
    domain: Domain,
    paths: Vec<NodePath>,
}

impl<'a> Subject<'a> {
    fn new(normal: &'a Normalized, tree: RewritingTree) -> Self {
        let system = &normal.system;
        let paths = paths(&tree);
        Subject {
            encoder: Encoder::new(normal).unwrap(),
            net: unfold(system, &tree),
            domain: Domain::new(paths.iter().cloned()),
            system,
            tree,
            paths,
        }
    }

    /// The valuation of the variables that encode the tree and the marking.
    fn valuation(&self, marking: &Marking) -> Valuation {
        // Group by node. The components of a node are in the order of its atoms.
        let mut by_node: Vec<Vec<StateId>> = vec![Vec::new(); self.tree.nodes.len()];
        let components = self.net.components().iter().zip(marking);
        components.for_each(|(component, &state)| by_node[component.node].push(state));

        let tracks = &self.encoder.tracks;
        let mut witness = Witness::new();
        for (node, path, states) in izip!(&self.tree.nodes, &self.paths, by_node) {
            let mut sets = Vec::from_iter(tracks.label(node.rule));
            sets.extend(states.iter().enumerate().map(|(j, state)| tracks.marking[j][state.index()]));
            let atoms = self.system.rules[node.rule].instance_atoms();
            for (j, (atom, state)) in atoms.zip(&node.initial).enumerate() {
                if atom.initial.len() > 1 {
                    sets.extend(tracks.choices[j][state.index()]);
                }
            }
            witness.insert(path.clone(), sets);
        }
        Valuation::from(&witness)
    }

    fn random_marking(&self, rng: &mut Random) -> Marking {
        let components = self.net.components().iter();
        components.map(|component| StateId::new(rng.below(component.state_count))).collect()
    }

    /// Extends `valuation` so that `tuple` encodes the places in `set`.
    fn with_places(&self, valuation: &Valuation, tuple: &Places, set: &[bool]) -> Valuation {
        let mut valuation = valuation.clone();
        for (id, component) in self.net.components().enumerate() {
            for state in 0..component.state_count {
                if set[self.net.place(id, StateId::new(state)).index()] {
                    let track = tuple[component.atom][state];
                    let nodes: &mut BTreeSet<NodePath> = valuation.sets.entry(track).or_default();
                    nodes.insert(self.paths[component.node].clone());
                }
            }
        }
        valuation
    }

    fn holds(&self, formula: FormulaId, valuation: &Valuation) -> bool {
        evaluate(&self.encoder.store, formula, &self.domain, valuation, STEPS).unwrap()
    }

    /// For each transition, the numbers of its input and output places in `set`.
    fn flow(&self, set: &[bool]) -> Vec<(i64, i64)> {
        let inside = |component: ComponentId, state| i64::from(set[self.net.place(component, state).index()]);
        let transitions = self.net.transitions().iter();
        let counts = transitions.map(|transition| {
            let pre = transition.moves.iter().map(|m| inside(m.component, m.from)).sum();
            let post = transition.moves.iter().map(|m| inside(m.component, m.to)).sum();
            (pre, post)
        });
        counts.collect()
    }

    fn count(&self, set: &[bool], marking: &Marking) -> i64 {
        marking.enumerate().map(|(id, &state)| i64::from(set[self.net.place(id, state).index()])).sum()
    }

    /// A random set of places, repaired transition by transition so that it is often of the given kind.
    fn random_set(&self, kind: InvariantKind, rng: &mut Random) -> Vec<bool> {
        let density = rng.within(10..90);
        let mut set: Vec<bool> = (0..self.net.place_count()).map(|_| rng.chance(density)).collect();
        for _ in 0..rng.below(60) {
            let broken = self.flow(&set).iter().position(|&(pre, post)| !kind.admits_transition(pre, post));
            let Some(broken) = broken else { break };
            let moves = &self.net.transitions().as_slice()[broken].moves;
            let m = moves[rng.below(moves.len())];
            let place = self.net.place(m.component, if rng.one_in(2) { m.from } else { m.to }).index();
            set[place] = !set[place];
        }
        set
    }
}

/// Checks the smallest trees of a sample of the cases.
fn for_subjects(
    folders: &[&str],
    components: usize,
    trees: usize,
    mut check: impl FnMut(&str, Subject<'_>, Random),
) {
    for (name, system) in every(6, 3, affordable(folders)) {
        let normal = normalize(&system);
        for (number, tree) in small_trees(&normal.system, components, trees).into_iter().enumerate() {
            let rng = Random::new(number as u64);
            check(&name, Subject::new(&normal, tree), rng);
        }
    }
}

#[test]
fn the_formulas_define_the_traps_and_mutexes_of_the_ring() {
    let ring = load(&fs::read_to_string(root().join("examples/ring.rs")).unwrap()).system.unwrap();
    let normal = normalize(&ring);
    let mut subject = Subject::new(&normal, trees(&normal.system, 3).next().unwrap());
    let valuation = subject.valuation(&subject.net.initial());
    let theta = subject.encoder.theta.clone();
    assert_eq!(subject.net.place_count(), 6);

    for kind in [InvariantKind::TRAP, InvariantKind::MUTEX] {
        let formula = subject.encoder.is_set_of(kind, &theta).unwrap();
        for set in std::iter::repeat_n([false, true], 6).multi_cartesian_product() {
            let expected = subject.flow(&set).iter().all(|&(pre, post)| kind.admits_transition(pre, post));
            let found = subject.holds(formula, &subject.with_places(&valuation, &theta, &set));
            assert_eq!(found, expected, "{kind}: {set:?}");
        }
    }
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough tier")]
fn rtree_holds_of_rewriting_trees_only() {
    let mut wrong = 0;
    for_subjects(&["table1", "topologies"], 4, 8, |name, mut subject, mut rng| {
        let formula = subject.encoder.rtree();
        let right = subject.valuation(&subject.net.initial());
        assert!(subject.holds(formula, &right), "{name}: {:?}", subject.tree);
        // Give a node a different rule, no rule, or two rules.
        let labels = subject.encoder.tracks.labels.clone();
        for _ in 0..20 {
            let node = rng.below(subject.tree.nodes.len());
            let (rule, set) = labels[rng.below(labels.len())];
            let mut changed = right.clone();
            let is_inside = changed.sets.entry(set).or_default().contains(&subject.paths[node]);
            if is_inside {
                changed.sets.entry(set).or_default().remove(&subject.paths[node]);
            } else {
                changed.sets.entry(set).or_default().insert(subject.paths[node].clone());
            }
            assert!(!subject.holds(formula, &changed), "{name}");
            // Replace only the rule, and keep the children.
            let mut tree = subject.tree.clone();
            tree.nodes[node].rule = rule;
            let old = subject.encoder.tracks.label(subject.tree.nodes[node].rule).unwrap();
            let mut changed = right.clone();
            changed.sets.entry(old).or_default().remove(&subject.paths[node]);
            changed.sets.entry(set).or_default().insert(subject.paths[node].clone());
            let atoms = subject.system.rules[rule].instance_atoms();
            tree.nodes[node].initial = atoms.map(|atom| atom.initial[0]).collect();
            let is_tree = check_tree(subject.system, &tree).is_ok();
            wrong += usize::from(!is_tree);
            assert_eq!(subject.holds(formula, &changed), is_tree, "{name}: {tree:?}");
        }
    });
    assert_enough!(wrong > 100, "{wrong}");
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough tier")]
fn mark_holds_of_markings_only() {
    for_subjects(&["table1", "topologies", "classic"], 3, 4, |name, mut subject, mut rng| {
        let mark = subject.encoder.mark();
        let choices = subject.encoder.choices();
        for _ in 0..5 {
            let marking = subject.random_marking(&mut rng);
            let valuation = subject.valuation(&marking);
            assert!(subject.holds(mark, &valuation), "{name}");
            assert!(subject.holds(choices, &valuation), "{name}");
            // Flipping one membership gives a valuation that encodes no marking.
            let tracks: Vec<_> = subject.encoder.tracks.marking.iter().flatten().copied().collect();
            let track = tracks[rng.below(tracks.len())];
            let path = subject.paths[rng.below(subject.paths.len())].clone();
            let mut changed = valuation.clone();
            let nodes = changed.sets.entry(track).or_default();
            if !nodes.remove(&path) {
                nodes.insert(path);
            }
            assert!(!subject.holds(mark, &changed), "{name}");
        }
    });
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough tier")]
fn sets_are_those_of_the_net() {
    let mut counts = [[0, 0]; 8];
    for_subjects(
        &["table1", "topologies", "classic"],
        3,
        count(1, 2) as usize,
        |name, mut subject, mut rng| {
            let valuation = subject.valuation(&subject.net.initial());
            let theta = subject.encoder.theta.clone();
            for (number, kind) in InvariantKind::all_up_to(2).into_iter().enumerate() {
                let formula = subject.encoder.is_set_of(kind, &theta).unwrap();
                for _ in 0..count(2, 4) {
                    let set = subject.random_set(kind, &mut rng);
                    let expected =
                        subject.flow(&set).iter().all(|&(pre, post)| kind.admits_transition(pre, post));
                    let found = subject.holds(formula, &subject.with_places(&valuation, &theta, &set));
                    assert_eq!(found, expected, "{name}, {kind}: {set:?} of {:?}", subject.tree);
                    counts[number][usize::from(expected)] += 1;
                }
            }
        },
    );
    let kinds_with_both = counts.iter().filter(|counts| !counts.contains(&0)).count() as u64;
    assert_enough!(kinds_with_both >= count(2, 6), "{counts:?}");
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough tier")]
fn invariants_are_those_of_the_net() {
    let mut counts = [[0, 0]; 8];
    // Few models have an instance that the evaluator can handle, so start with the smallest.
    let mut all = Vec::from_iter(models(&["table1", "topologies", "classic"]));
    all.sort_by_key(|(_, system)| {
        system.rules.len() + system.types.iter().map(|ty| ty.states.len()).sum::<usize>()
    });
    for (name, system) in all.into_iter().take(count(3, 10) as usize) {
        let normal = normalize(&system);
        for tree in small_trees(&normal.system, 2, 3) {
            let mut subject = Subject::new(&normal, tree);
            let places = subject.net.place_count();
            if places > 8 {
                continue;
            }
            let mut rng = Random::new(places as u64);
            let sets: Vec<Vec<bool>> = (0..1_u32 << places)
                .map(|bits| (0..places).map(|place| bits >> place & 1 == 1).collect())
                .collect();
            let initial = subject.net.initial();
            for (number, kind) in InvariantKind::all_up_to(2).into_iter().enumerate() {
                let formula = subject.encoder.in_invariant(kind).unwrap();
                for _ in 0..count(1, 2) {
                    let marking = subject.random_marking(&mut rng);
                    let is_refuted = sets.iter().any(|set| {
                        let first = subject.count(set, &initial);
                        kind.admits_initial(first)
                            && subject.flow(set).iter().all(|&(pre, post)| kind.admits_transition(pre, post))
                            && kind.refutes(first, subject.count(set, &marking))
                    });
                    // The evaluator tries all sets of nodes for every track. Cases that are too large are
                    // left to MONA.
                    let valuation = subject.valuation(&marking);
                    let found =
                        evaluate(&subject.encoder.store, formula, &subject.domain, &valuation, FEW_STEPS);
                    let Ok(found) = found else { continue };
                    assert_eq!(found, !is_refuted, "{name}, {kind}: {marking:?} of {:?}", subject.tree);
                    counts[number][usize::from(is_refuted)] += 1;
                }
            }
        }
    }
    assert_enough!(counts.iter().flatten().sum::<u64>() > 4, "{counts:?}");
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough tier")]
fn errors_are_those_of_the_net() {
    let mut counts = [0, 0];
    for_subjects(&["table1", "topologies", "classic"], 3, 4, |name, mut subject, mut rng| {
        let mut errors: Vec<_> = subject.system.errors.iter().cloned().collect();
        errors.push(System::deadlock());
        for error in errors {
            let formula = subject.encoder.error(&error.formula).unwrap();
            let check = ErrorCheck::new(subject.system, &subject.net, &error.formula);
            for _ in 0..12 {
                let marking = subject.random_marking(&mut rng);
                let expected = check.holds(&subject.net, &marking).unwrap();
                let found = subject.holds(formula, &subject.valuation(&marking));
                assert_eq!(found, expected, "{name}, {}: {marking:?} of {:?}", error.name, subject.tree);
                counts[usize::from(expected)] += 1;
            }
        }
    });
    assert_enough!(counts.iter().all(|&count| count > 50), "{counts:?}");
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough tier")]
fn formulas_over_components_are_what_is_evaluated() {
    let system = components::system();
    let normal = normalize(&system);
    let trees = small_trees(&normal.system, 4, 3);
    let mut counts = [0, 0];
    let mut open = 0;
    for seed in seeds(15, 15) {
        let mut rng = Random::new(4_000_000 + seed);
        let (text, _) = components::random::formula(&mut rng);
        let (_, error) = components::read(&system, &text);
        for tree in &trees {
            let mut subject = Subject::new(&normal, tree.clone());
            let formula = subject.encoder.error(&error.formula).unwrap();
            let check = ErrorCheck::new(subject.system, &subject.net, &error.formula);
            for _ in 0..4 {
                let marking = subject.random_marking(&mut rng);
                let valuation = subject.valuation(&marking);
                let found = evaluate(&subject.encoder.store, formula, &subject.domain, &valuation, FEW_STEPS);
                let (Ok(found), Some(expected)) = (found, check.holds(&subject.net, &marking)) else {
                    // Formulas that quantify sets over many nodes are left to MONA.
                    open += 1;
                    continue;
                };
                assert_eq!(found, expected, "{text}: {marking:?} of {:?}", subject.tree);
                counts[usize::from(expected)] += 1;
            }
        }
    }
    assert_enough!(counts.iter().all(|&count| count > 30), "{counts:?} {open}");
    assert_enough!(open < counts.iter().sum(), "{counts:?} {open}");
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough tier")]
fn the_papers_flow_formula_defines_the_transitions() {
    let mut counts = [0, 0];
    for name in ["token-ring.rws", "star.rws", "tree-back-root.rws"] {
        let path = root().join("tests/cases/rewriting/table1").join(name);
        let system = NetModel::load(&fs::read_to_string(path).unwrap()).unwrap();
        let normal = normalize(&system);
        for tree in small_trees(&system, 2, count(1, 3) as usize) {
            let mut subject = Subject::new(&normal, tree);
            let mut rng = Random::new(7);

            let mut flow = Flow::new(&mut subject.encoder);
            let pre = flow.new_places("P");
            let post = flow.new_places("Q");
            let formula = flow.flow(&pre, &post).unwrap();

            let base = subject.valuation(&subject.net.initial());
            let places = subject.net.place_count();
            let sides = |subject: &Subject<'_>, number: usize| {
                let mut taken = vec![false; places];
                let mut given = vec![false; places];
                for m in &subject.net.transitions().as_slice()[number].moves {
                    taken[subject.net.place(m.component, m.from).index()] = true;
                    given[subject.net.place(m.component, m.to).index()] = true;
                }
                (taken, given)
            };
            let all: Vec<_> = (0..subject.net.transitions().len()).map(|t| sides(&subject, t)).collect();

            for (taken, given) in &all {
                let mut candidate = (taken.clone(), given.clone());
                for change in 0..4 {
                    let is_transition = all.contains(&candidate);
                    let valuation = subject.with_places(&base, &pre, &candidate.0);
                    let valuation = subject.with_places(&valuation, &post, &candidate.1);
                    assert_eq!(subject.holds(formula, &valuation), is_transition, "{name}: {candidate:?}");
                    counts[usize::from(is_transition)] += 1;
                    let side = if change % 2 == 0 { &mut candidate.0 } else { &mut candidate.1 };
                    let place = rng.below(places);
                    side[place] = !side[place];
                }
            }
        }
    }

    assert_enough!(counts.iter().all(|&found| found > count(2, 20)), "{counts:?}");
}
