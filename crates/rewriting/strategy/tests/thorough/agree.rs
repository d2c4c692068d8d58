//! Compares the verdicts on random systems with exhaustive exploration.

use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::End;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_strategy::{Status, Tuning};
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::{Context, NetModel, oracle, random};
use paramcheck_rewriting_test_verdicts::decide;
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, seeds};

/// The numbers of verdicts of each kind.
#[derive(Debug, Default)]
struct Tally {
    proved: usize,
    violated: usize,
    unknown: usize,
}

impl Tally {
    /// Decides an error within `work`, and asserts that no small instance refutes a proof. `decide` itself rechecks
    /// certificates, evaluates potential counterexamples and replays traces.
    fn compare(&mut self, system: &NetModel, error: &NamedError, work: u64) -> Status {
        let name = &error.name;
        let tuning =
            Tuning { max_states: 2_000, budget: Budget::unlimited().with_work(work), ..Tuning::default() };
        let status = decide(system, error, &tuning).expect(name).status;

        match status {
            Status::Proved(_) => {
                let found = oracle::search(system, &error.formula, 5, 5_000);
                assert!(
                    found.end != End::Reached && found.reached().is_none(),
                    "{name}: proved, but reached"
                );
                self.proved += 1;
            }
            Status::Violated(_) => self.violated += 1,
            Status::Unknown(_) => self.unknown += 1,
        }
        status
    }

    fn is_mostly_decided(&self) -> bool {
        self.proved.min(self.violated) > 10 + 2 * self.unknown
    }
}

#[test]
fn verdicts_survive_exploration() {
    let mut tally = Tally::default();
    for seed in seeds(50, 50) {
        let Some((text, system)) = random::system(seed) else { continue };
        let _context = Context(seed, &text);
        for error in support::errors(&system) {
            if let Status::Violated(reached) = tally.compare(&system, &error, 2_000)
                && let Some(smallest) = oracle::search(&system, &error.formula, 5, 5_000).reached()
            {
                assert_eq!(reached.tree.size(), smallest.tree.size(), "{}: not the smallest", error.name);
            }
        }
    }
    assert_enough!(tally.proved > 50 && tally.violated > 50, "{tally:?}");
}

#[test]
fn structural_verdicts_agree_with_exploration() {
    let mut tally = Tally::default();
    for seed in seeds(15, 15) {
        let (text, system) = random::structure::system(seed);
        let _context = Context(seed, &text);
        for error in &system.errors {
            tally.compare(&system, error, 5_000);
        }
    }
    assert_enough!(tally.is_mostly_decided(), "{tally:?}");
}

#[test]
fn quantified_verdicts_agree_with_exploration() {
    let texts = seeds(20, 20).map(|seed| (seed, random::quantified_interaction::system(seed).0));
    let past = corpus::regressions("summaries").into_iter().map(|model| (0, model.text));

    let mut tally = Tally::default();
    for (seed, text) in texts.chain(past) {
        let _context = Context(seed, &text);
        let system = support::system(&text);
        for error in support::errors(&system) {
            tally.compare(&system, &error, 10_000);
        }
    }
    assert_enough!(tally.is_mostly_decided(), "{tally:?}");
}
