//! Verdicts on random systems with quantified interactions.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_strategy::{Status, Tuning};
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::{oracle, random};
use paramcheck_rewriting_test_verdicts::decide;
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, seeds};

/// `decide` itself rechecks certificates and replays traces.
#[test]
fn verdicts_agree_with_exploration() {
    let mut proved = 0;
    let mut violated = 0;
    let mut unknown = 0;
    let texts =
        seeds(20, 20).map(|seed| (format!("seed {seed}"), random::quantified_interaction::system(seed).0));
    let past = corpus::regressions("summaries").into_iter().map(|model| (model.name, model.text));
    for (label, text) in texts.chain(past) {
        let system = support::system(&text);
        for error in support::errors(&system) {
            let budget = Budget::unlimited().with_work(10_000);
            let verdict = decide(&system, &error, &Tuning { max_states: 2_000, budget, ..Tuning::default() });
            match verdict.unwrap_or_else(|bug| panic!("{label}, {}: {bug:?}\n{text}", error.name)).status {
                Status::Proved(_) => {
                    assert!(
                        oracle::search(&system, &error.formula, 5, 5_000).reached().is_none(),
                        "{label}, {}: proved, but reached\n{text}",
                        error.name
                    );
                    proved += 1;
                }
                Status::Violated(_) => violated += 1,
                Status::Unknown(_) => unknown += 1,
            }
        }
    }
    assert_enough!(
        proved.min(violated) > 10 + 2 * unknown,
        "{proved} proved, {violated} violated, {unknown} unknown"
    );
}
