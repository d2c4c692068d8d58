//! Verdicts on structural error conditions.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_strategy::{InvariantChoice, Status, Tuning};
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::{oracle, random};
use paramcheck_rewriting_test_verdicts::decide;
use paramcheck_test_support::scale::{assert_enough, seeds};

#[test]
fn clauses_alone_refute_errors_of_each_relation() {
    let cases = [
        ("queue-order", "overtaken"),
        ("cluster-leaders", "rivals"),
        ("moving-block", "touch"),
        ("airlock", "through"),
    ];
    for (model, error) in cases {
        let system = support::case(&format!("structure/{model}.rws"));
        let options = Tuning {
            invariants: InvariantChoice { clauses: true, ..InvariantChoice::only([]) },
            ..Tuning::default()
        };
        let status = decide(&system, &system.error_named(error).expect("it is defined"), &options)
            .expect("no bug")
            .status;
        assert!(
            matches!(status, Status::Proved(proved) if proved.uses_clauses() && proved.invariants.is_empty()),
            "{model}"
        );
    }
}

/// `decide` itself rechecks certificates, evaluates potential counterexamples and replays traces.
#[test]
fn verdicts_agree_with_exploration() {
    let mut statuses = Vec::new();
    for seed in seeds(15, 15) {
        let (text, system) = random::structure::system(seed);
        for error in &system.errors {
            let options = Tuning {
                max_states: 2_000,
                budget: Budget::unlimited().with_work(5_000),
                ..Tuning::default()
            };
            let case = format!("seed {seed}, {}\n{text}", error.name);
            statuses.push(
                match decide(&system, error, &options).unwrap_or_else(|bug| panic!("{bug:?}: {case}")).status
                {
                    Status::Proved(_) => {
                        let reached = oracle::search(&system, &error.formula, 5, 5_000).reached();
                        assert!(reached.is_none(), "proved, but reached: {case}");
                        "proved"
                    }
                    Status::Violated(_) => "violated",
                    Status::Unknown(_) => "unknown",
                },
            );
        }
    }
    let counts = statuses.into_iter().counts();
    let count = |status| counts.get(status).copied().unwrap_or(0);
    assert_enough!(count("proved").min(count("violated")) > 10 + 2 * count("unknown"), "{counts:?}");
}
