//! Actions that choose a set, as in TLA+ and Quint.

use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_test_support::random;
use paramcheck_rewriting_test_support::random::Random;
use paramcheck_rewriting_test_support::validation::validate;
use paramcheck_test_support::scale::{assert_enough, seeds};

#[test]
fn the_theory_includes_every_choice_of_a_set() {
    let mut compared = 0;
    for seed in seeds(12, 50) {
        let protocol = lower::load(&random::ranges::chosen_sets(seed)).protocol.unwrap();
        compared +=
            usize::from(validate(&protocol, &mut Random::new(seed), 1).translations.contains("the theory"));
    }
    assert_enough!(compared >= 8, "{compared}");
}
