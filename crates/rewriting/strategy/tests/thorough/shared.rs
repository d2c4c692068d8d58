//! Sharing work between the properties of a system changes no verdict and no certificate.

use paramcheck_rewriting_strategy::Tuning;
use paramcheck_rewriting_test_support::{NetModel, case, errors, system};
use paramcheck_rewriting_test_verdicts::{decide, decide_all};
use paramcheck_test_support::scale::every;

/// A lock that can be held in six modes, with an error for each pair of user states. The errors with `idle`
/// are reachable, and those with `lost` are vacuous.
fn lock() -> NetModel {
    let ways = ["a", "b", "c", "d", "e", "f"];
    let moves = ways.map(|way| format!("idle -get_{way}-> {way}; {way} -put_{way}-> idle;")).concat();
    let uses = ways.map(|way| format!("give(l) get_{way}(u) + take(l) put_{way}(u)")).join(" + ");
    let states = [&ways[..], &["idle", "lost"]].concat();
    let mut text = format!(
        "component Lock {{ states free, held; init free; free -give-> held; held -take-> free; }}
         component User {{ states {}; init idle; {moves} }}
         Main() <- new l . (Lock(l), Users(l));
         Users(l) <- new u . <{uses}> (User(u), Users(l)) | new u . <{uses}> User(u);",
        states.join(", ")
    );
    for (at, one) in states.iter().enumerate() {
        for other in &states[..at] {
            text += &format!("error {one}_{other} = #{one} >= 1 & #{other} >= 1;");
        }
    }
    system(&text)
}

#[test]
fn results_are_those_of_one_query_alone_in_any_order() {
    let cases = ["table1/star-ring-generic.rws", "table1/alt-philo-sym.rws", "quantified/szymanski.rws"];
    for system in every(3, 1, cases).map(case).chain([lock()]) {
        let errors = errors(&system);
        // The clauses of several properties share one certificate.
        let mut options = Tuning { max_states: 2_000, ..Tuning::default() };
        options.invariants.clauses = false;
        let alone: Vec<_> = errors.iter().map(|error| decide(&system, error, &options).unwrap()).collect();
        for stride in [1, errors.len() - 1] {
            // Repeat enough times to build everything that is computed on demand.
            let order: Vec<_> = (0..errors.len() + 18).map(|turn| turn * stride % errors.len()).collect();
            let repeated: Vec<_> = order.iter().map(|at| errors[*at].clone()).collect();
            for (at, verdict) in order.into_iter().zip(decide_all(&system, &repeated, &options).unwrap()) {
                let [shared, alone] =
                    [&verdict, &alone[at]].map(|verdict| (&verdict.status, &verdict.vacuous));
                assert_eq!(format!("{shared:?}"), format!("{alone:?}"), "{}", errors[at].name);
            }
        }
    }
}
