//! Runs the stand-alone `mona` on the formulas of quantified interactions. Tests the cases with known
//! results, and compares random systems with their expanded nets, for every set of places and every marking
//! of small instances.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::random;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::{Move, Net};
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_rewriting_wsks::encoding::Encoder;
use paramcheck_rewriting_wsks::formula::{FormulaId, Store};
use paramcheck_rewriting_wsks::normalize::{Normalized, normalize};
use paramcheck_rewriting_wsks::print;
use paramcheck_rewriting_wsks::tracks::Places;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{count, is_sampled, seeds};
use paramcheck_test_support::tools::Limits;

use super::{decide, expectations, kinds};
use crate::formulas::paths;
use crate::standalone::{is_satisfiable, run_within};

/// The maximum number of places for which all subsets are tried.
const MAX_PLACES: usize = 12;

#[test]
#[ignore = "runs the program mona"]
fn traps_and_mutexes_prove_what_they_should() {
    let mut decided = 0;
    for (file, system, error, expected) in expectations("quantified") {
        if !support::is_small(&system) || !is_sampled(&file, 6) {
            continue;
        }
        // Rotate through the kinds of invariants.
        let names = ["trap", "mutex", "trap+mutex"][decided % 3];
        let suffices =
            expected.notes["alone"][names].as_bool().or(expected.outcome.size.is_some().then_some(false));
        let Some(suffices) = suffices else { continue };
        assert_eq!(!decide(&file, &system, &error, &kinds(names)), suffices, "{file}: {error} by {names}");
        decided += 1;
    }
    assert!(decided > count(3, 60) as usize, "{decided}");
}

/// A net transition: its pre-set and post-set as bit sets.
struct Transition {
    pre: u32,
    post: u32,
}

/// All transitions of a net.
fn expanded(net: &Net) -> Vec<Transition> {
    let transition = |moves: Vec<Move>| Transition {
        pre: moves.iter().map(|m| 1 << net.place(m.component, m.from).index()).sum(),
        post: moves.iter().map(|m| 1 << net.place(m.component, m.to).index()).sum(),
    };
    let choices = net.quantified_interactions().iter().flat_map(|one| one.choices());
    net.transitions().iter().map(|one| one.moves.clone()).chain(choices).map(transition).collect()
}

/// The formula over `bits` with the truth table `table`. `higher` holds the more significant bits.
fn tabulated(store: &mut Store, bits: &[FormulaId], higher: u32, table: &dyn Fn(u32) -> bool) -> FormulaId {
    let Some((&bit, lower)) = bits.split_last() else {
        return if table(higher) { store.truth() } else { store.falsity() };
    };
    let [without, with] = [0, 1].map(|value| tabulated(store, lower, higher << 1 | value, table));
    if with == without {
        return with;
    }
    let cases = [store.implies(bit, with), store.or([bit, without])];
    store.and(cases)
}

/// A tree of the normalized system, with the corresponding net of the original system.
pub(super) struct Instance<'a> {
    system: &'a System,
    tree: RewritingTree,
    pub(super) net: Net,
}

impl<'a> Instance<'a> {
    /// Picks one of the largest instances within the limit. It has a quantified interaction if the system has
    /// any.
    pub(super) fn of(system: &'a System, normal: &Normalized, random: &mut Random) -> Option<Self> {
        (1..=6).rev().find_map(|size| {
            let all = trees(&normal.system, size).take(30).map(|tree| {
                let net = unfold(system, &normal.undo(&tree, &vec![Default::default(); tree.nodes.len()]).0);
                Instance { system, tree, net }
            });
            let fits = |net: &Net| {
                net.place_count() <= MAX_PLACES
                    && net.quantified_interactions().is_empty() != system.has_quantified_interactions()
            };
            let mut all = all.filter(|one| fits(&one.net)).collect_vec();
            (!all.is_empty()).then(|| all.swap_remove(random.below(all.len())))
        })
    }

    /// Whether `formula` agrees with `table` on the places in `tuple`, for this tree and given `context`.
    /// Returns `None` if `mona` exceeds its limits.
    pub(super) fn agrees(
        &self,
        encoder: &mut Encoder<'_>,
        (tuple, context): (&Places, FormulaId),
        formula: FormulaId,
        table: &dyn Fn(u32) -> bool,
    ) -> Option<bool> {
        let mut parts = vec![encoder.rtree(), context];
        let store = &mut encoder.store;
        let mut nodes = Vec::new();
        for (node, path) in self.tree.nodes.iter().zip(paths(&self.tree)) {
            let term = path.into_iter().fold(store.root(), |term, child| store.child(term, child));
            parts.push(store.member(term, encoder.tracks.label(node.rule).unwrap()));
            nodes.extend(self.system.rules.get(node.rule).map(|_| term));
        }
        let places = self
            .net
            .components()
            .iter()
            .flat_map(|one| tuple[one.atom][..one.state_count].iter().map(|&track| (one.node, track)));
        let bits = places.map(|(node, track)| store.member(nodes[node], track)).collect_vec();
        let expected = tabulated(store, &bits, 0, table);
        let given = store.and(parts);
        let [found, expected] = [formula, expected].map(|one| store.and([given, one]));
        let same = store.iff(found, expected);
        let different = store.not(same);
        let program = print::mona(store, different, &encoder.definitions, encoder.kappa, |_| String::new());
        let limits = Limits { memory: 100 << 20, ..Limits::default() };
        run_within(&program.unwrap(), limits).ok().map(|output| !is_satisfiable(&output))
    }

    /// The places that are not final.
    fn unfinished(&self) -> u32 {
        let states =
            self.net.components().iter().flat_map(|one| &self.system.types[one.component_type].states);
        states.positions(|state| !state.is_final).map(|place| 1 << place).sum()
    }
}

/// Compares invariants of one kind and deadlock on one instance. Returns the number of
/// comparisons that `mona` finished.
fn compare(text: &str, system: &System, seed: u64) -> usize {
    let normal = normalize(system);
    let mut random = Random::new(seed);
    let Some(instance) = Instance::of(system, &normal, &mut random) else { return 0 };
    let transitions = expanded(&instance.net);
    let kind = *random.pick(&InvariantKind::all_up_to(2));
    let count = |places: u32| i64::from(places.count_ones());
    let admits = |set: u32| {
        transitions.iter().all(|one| kind.admits_transition(count(set & one.pre), count(set & one.post)))
    };
    let disables = |marked: u32| transitions.iter().all(|one| one.pre & !marked != 0);
    let unfinished = instance.unfinished();

    let encoder = &mut Encoder::new(&normal).unwrap();
    let theta = encoder.theta.clone();
    let marking = encoder.tracks.marking.clone();
    let sets = (&theta, encoder.inst(&theta));
    let markings = (&marking, encoder.mark());
    let set = encoder.is_set_of(kind, &theta).unwrap();
    let deadlock = encoder.deadlock();
    let results = [
        instance.agrees(encoder, sets, set, &admits),
        instance.agrees(encoder, markings, deadlock, &|marked| marked & unfinished != 0 && disables(marked)),
    ];
    assert!(!results.contains(&Some(false)), "seed {seed}, {kind}: {results:?}\n{text}");
    results.iter().flatten().count()
}

#[test]
#[ignore = "runs the program mona"]
fn formulas_agree_with_expanded_nets() {
    let mut compared = 0;
    for seed in seeds(3, 3) {
        let (text, system) = random::quantified_interaction::system(seed);
        compared += compare(&text, &system, seed);
    }
    assert!(compared > 2, "{compared}");
}

#[test]
#[ignore = "runs the program mona"]
fn regions_stay_what_they_were_where_rules_are_split() {
    let interactions = [
        ("go(x) all free left of x", ""),
        ("go(x) some free right of x", ""),
        ("all go in Leaf(b) all free in Leaf(d)", ""),
        ("", "go(y) all free right of y"),
        ("", "go(y) some free left of y within Main"),
    ];
    for (seed, (above, below)) in (0..).zip(interactions) {
        let text = format!(
            "component Node {{ states idle, busy; init idle; idle -go-> busy; guard free: busy; }}
             Main() <- new x, a, b, c, d . <{above}> (Leaf(a), Leaf(b), Node(x), Leaf(c), Leaf(d));
             Leaf(y) <- <{below}> Node(y);"
        );
        assert_eq!(compare(&text, &support::system(&text), seed), 2, "{text}");
    }
}
