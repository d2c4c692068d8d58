//! What several processes search without tables, against one machine, on random systems.

use paramcheck_emulation::packed::{Interpreted, Packed, PackedSystem, Violation};
use paramcheck_emulation::question::Demand;
use paramcheck_explore::breadth_first::{self, SearchOptions};
use paramcheck_explore::cluster::{Cluster, simulate};
use paramcheck_explore::system::Wide;
use paramcheck_process_engine::question::demand_of;

use super::*;

#[test]
fn several_processes_take_turns_as_one_does() {
    let (mut kinds, mut counted) = ([0; 2], 0);
    each_random(200, safety_checks, |seed, system, lts| {
        let process = ProcessChecks { name: "random", system, checks: &system.checks };
        // With 0, no answer is read off a labelled transition system that a process has made alone.
        for max_lts_states in [0, 6] {
            let decide = |cluster: Option<&dyn Cluster>| {
                let (options, budget) = (Options { cluster, ..Options::default() }, &Budget::unlimited());
                let checker = ProcessChecker {
                    process,
                    schedule: Schedule::RoundRobin,
                    options,
                    max_lts_states,
                    budget,
                };
                let found = checker.decide();
                let answers =
                    found.checks.into_iter().zip(found.never_offered).map(|(checked, never_offered)| {
                        assert!(cluster.is_none() || !checked.is_alone);
                        match checked.status.unwrap() {
                            Status::Violated(run) => (false, Some(run.steps.len()), never_offered),
                            status => (matches!(status, Status::Proved(_)), None, never_offered),
                        }
                    });
                (answers.collect::<Vec<_>>(), (found.explored.states, found.explored.transitions))
            };
            let (right, counts) = decide(None);
            let triples = StateSpace::new(&structure(system), usize::MAX, &Budget::unlimited()).lts.states();
            for found in simulate(1 + seed as usize % 3, 2, |cluster| decide(Some(cluster))) {
                assert_eq!(found.0, right, "{seed}");
                // One machine counts by the rules, which may tell more states apart.
                assert!(found.1 == counts || triples != lts.states(), "{seed}: {:?} {counts:?}", found.1);
            }
            counted += usize::from(triples == lts.states());
            right.iter().for_each(|answer| kinds[usize::from(answer.0)] += 1);
        }
    });
    assert!(counted > 100 && kinds.iter().all(|count| *count > 100), "{counted} {kinds:?}");
}

#[test]
fn interpreted_triples_do_what_tables_do() {
    let (budget, options, mut reached) = (Budget::unlimited(), SearchOptions::default(), 0);
    each_random(100, safety_checks, |seed, system, _| {
        let structure = structure(system);
        let packed = Packed::new(&structure, &budget).unwrap().unwrap();
        let triples = Interpreted::new(&structure, false).unwrap();
        for check in &system.checks {
            let Some(Demand::Never(never)) = demand_of(&check.goal) else { continue };
            let violation = Violation::new(&packed, &never, &budget).unwrap().unwrap();
            let [one, other] = [
                breadth_first::explore(
                    &PackedSystem::<Wide>::new(&packed),
                    &[violation.goal()],
                    &options,
                    &budget,
                ),
                breadth_first::explore(
                    &triples.system(),
                    &[triples.goal(&never, &budget)],
                    &options,
                    &budget,
                ),
            ]
            .map(|found| (found.states(), found.transitions, found.goals));
            assert_eq!(one, other, "{seed}: {}", check.name);
            reached += usize::from(one.2[0].count > 0);
        }
    });
    assert!(reached > 50, "{reached}");
}
