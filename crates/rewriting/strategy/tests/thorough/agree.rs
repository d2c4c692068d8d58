//! Compares the verdicts on random systems with exhaustive exploration.

use paramcheck_explicit::breadth_first::End;
use paramcheck_rewriting_strategy::{InvariantChoice, Status};
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::{oracle, random};
use paramcheck_rewriting_test_verdicts::decide_briefly;
use paramcheck_test_support::scale::{assert_enough, seeds};

/// No small instance reaches an error that was proved unreachable. `decide` itself rechecks certificates and
/// replays traces, and reports a failure as an internal bug.
#[test]
fn verdicts_survive_exploration() {
    let mut proved = 0;
    let mut violated = 0;
    for seed in seeds(50, 50) {
        let Some((text, system)) = random::system(seed) else { continue };
        for error in support::errors(&system) {
            let case = format!("seed {seed}, {}\n{text}", error.name);
            let Some(status) = decide_briefly(&system, &error, &InvariantChoice::default(), &case) else {
                continue;
            };
            let sweep = oracle::search(&system, &error.formula, 5, 5_000);
            let found = sweep.reached();
            match status {
                Status::Proved(_) => {
                    proved += 1;
                    assert_ne!(
                        sweep.end,
                        End::Reached,
                        "seed {seed}, {}: proved, but reached\n{text}",
                        error.name
                    );
                }
                Status::Violated(reached) => {
                    violated += 1;
                    if let Some(other) = found {
                        assert_eq!(
                            reached.tree.size(),
                            other.tree.size(),
                            "seed {seed}, {}: not the smallest\n{text}",
                            error.name
                        );
                    }
                }
                Status::Unknown(_) => {}
            }
        }
    }
    assert_enough!(proved > 50 && violated > 50, "{proved} proved and {violated} violated");
}
