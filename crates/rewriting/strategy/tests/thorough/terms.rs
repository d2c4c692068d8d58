//! Verdicts on structural error conditions.

use paramcheck_rewriting_strategy::{InvariantChoice, Status, Tuning};
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_verdicts::decide;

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
