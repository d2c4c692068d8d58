//! Differential tests on random systems: a cluster against one machine, and tables against the interpreter.

use paramcheck_ccs_engine::query::demand_of;
use paramcheck_explicit::breadth_first::breadth_first;
use paramcheck_explicit::cluster::{Cluster, simulate};
use paramcheck_explicit::result::Limits;
use paramcheck_program::query::Demand;

use super::*;

#[test]
fn several_processes_take_turns_as_one_does() {
    let mut kinds = [0; 2];
    each_random(200, safety_checks, |seed, system, _| {
        let process = ProcessChecks { name: "random", system, checks: &system.checks };
        // With 0, the counts are those of the states with their turns.
        for max_lts_states in [0, 6] {
            let decide = |cluster: Option<&dyn Cluster>| {
                let options = Options { cluster, ..Options::default() };
                let budget = &Budget::unlimited();
                let checker = ProcessChecker {
                    process,
                    schedule: Schedule::RoundRobin,
                    options,
                    max_lts_states,
                    budget,
                };
                let found = checker.decide();
                let results =
                    found.checks.into_iter().zip(found.never_offered).map(|(checked, never_offered)| {
                        assert!(cluster.is_none() || !checked.is_alone);
                        match checked.status.unwrap() {
                            Status::Violated(run) => (false, Some(run.steps.len()), never_offered),
                            status => (matches!(status, Status::Proved(_)), None, never_offered),
                        }
                    });
                (results.collect::<Vec<_>>(), (found.explored.states, found.explored.transitions))
            };
            let (right, counts) = decide(None);
            for found in simulate(1 + seed as usize % 3, 2, |cluster| decide(Some(cluster))) {
                assert_eq!(found.0, right, "{seed}");
                assert_eq!(found.1, counts, "{seed}");
            }
            right.iter().for_each(|result| kinds[usize::from(result.0)] += 1);
        }
    });
    assert!(kinds.iter().all(|count| *count > 100), "{kinds:?}");
}

#[test]
fn interpreted_triples_do_what_tables_do() {
    let budget = Budget::unlimited();
    let mut reached = 0;
    each_random(100, safety_checks, |seed, system, _| {
        let structure = structure(system);
        let schedule = if seed % 3 == 0 { Schedule::RoundRobin } else { Schedule::Any };
        let packed = || PackedTriples::new(&structure, schedule, &budget).unwrap();
        let systems = [packed(), packed().without_tables()];
        for check in &system.checks {
            let Some(Demand::Never(never)) = demand_of(&check.goal) else { continue };
            let [one, other] = systems.each_ref().map(|system| {
                let found =
                    breadth_first(system, &[system.goal(&never, &budget).optional()], &Limits::new(&budget));
                (found.states, found.transitions, found.goals)
            });
            assert_eq!(one, other, "{seed}: {}", check.name);
            reached += usize::from(one.2[0].count > 0);
        }
    });
    assert!(reached > 50, "{reached}");
}
