//! A differential test of the equivalences against MERC. It is here because only the benchmarks build MERC.

use merc_lts::LTS;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_equivalence::Meter;
use paramcheck_equivalence::compare::reduce;
use paramcheck_reference::lts::Lts;
use paramcheck_reference::relation::{Equivalence, Relation};
use paramcheck_test_support::models::graphs::{are_related, pair, relations};

#[test]
fn merc_agrees_on_larger_graphs() {
    use merc_reduction::Equivalence as Peer;
    use merc_refinement::{ExplorationStrategy, RefinementType, refines};
    let budget = &Budget::unlimited();
    let timing = &mut merc_utilities::Timing::new();
    let read = |lts: &Lts| merc_lts::read_mcrl2_aut(lts.to_aut(budget).unwrap().as_bytes()).unwrap();
    let first: u64 = std::env::var("PARAMCHECK_SEED").map_or(1, |seed| seed.parse().unwrap());
    for seed in first..first + 1_000 {
        let [one, other] = &pair(&mut Random::new(seed), 40);
        for relation @ Relation { equivalence, is_inclusion } in relations() {
            let mut included = |kind| {
                refines(read(one), read(other), kind, ExplorationStrategy::BFS, false, false, timing).0
            };
            let peer = match equivalence {
                Equivalence::Strong => Err(Peer::StrongBisim),
                Equivalence::Divbranching => Err(Peer::BranchingBisimDivergencePreserving),
                Equivalence::Branching => Err(Peer::BranchingBisim),
                Equivalence::Weak => Err(Peer::WeakBisim),
                _ if !is_inclusion => continue,
                Equivalence::Trace => Ok(included(RefinementType::Trace)),
                Equivalence::WeakTrace => Ok(included(RefinementType::Weaktrace)),
            };
            let expected = peer.unwrap_or_else(|peer| {
                let reduced = reduce(one, equivalence, &Meter::new(usize::MAX, budget)).unwrap();
                assert!(are_related([one, &reduced], relation), "seed {seed}, {relation}");
                let states = merc_reduction::reduce_lts(read(one), peer, false, timing).num_of_states();
                assert_eq!(reduced.states(), states, "seed {seed}, {relation}");
                merc_reduction::compare_lts(peer, read(one), read(other), false, timing)
            });
            assert_eq!(are_related([one, other], relation), expected, "seed {seed}, {relation}");
        }
    }
}
