//! Verdicts are recorded in the budget, so that the supervisor can print them.

use paramcheck_base::limits::{Budget, Outcome};
use paramcheck_checker::Status;

#[test]
fn a_proof_does_not_replace_a_recorded_counterexample() {
    let budget = Budget::unlimited();
    for status in [Status::<(), (), ()>::Violated(()), Status::Proved(())] {
        status.record("p", &budget);
    }
    assert_eq!(budget.progress.outcome("p"), Some(Outcome::Violated));
}
