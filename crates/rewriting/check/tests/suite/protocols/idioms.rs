//! Actions that choose a set, as in TLA+ and Quint.

use paramcheck_interface::Verdict;
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_test_support::random;
use paramcheck_rewriting_test_support::random::Random;
use paramcheck_rewriting_test_support::validation::validate;
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::{check, load, source};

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

#[test]
fn a_chosen_quorum_is_proved_like_a_count() {
    for (quorum, verdict) in [
        ("2 * #q > #Node & forall m in q: m in votes", Verdict::Proved),
        ("q <= votes & #Node - #q < #q", Verdict::Proved),
        ("2 * #q == #Node + 1 & !exists m in q: !(m in votes)", Verdict::Proved),
        ("2 * #q > #Node & exists m in q: m in votes", Verdict::Violated),
    ] {
        let text = format!(
            "var votes: set of Node = {{}}; var won: bool = false; component Node {{}} system many Node;
            action vote(n: Node) {{ votes += n; }} action win(q: set of Node) when {quorum} {{ won := true; }}
            invariant backed = won => 2 * #votes > #Node;"
        );
        let results = check(&mut *load(&source(&text)), None).unwrap();
        assert_eq!(
            results.iter().find(|result| result.property.name == "backed").unwrap().verdict(),
            verdict,
            "{quorum}"
        );
    }
}

#[test]
fn a_step_that_chooses_a_quorum_is_known_to_be_enabled() {
    for (won, liveness) in [("nat", ""), ("0..1", "live ends = eventually won == 1;")] {
        let text = format!(
            "var won: {won} = 0; component Node {{ var voted: bool = false; }} system many Node;
            action vote(n: Node) when !n.voted {{ n.voted := true; }}
            action win(q: set of Node) when won == 0 & 2 * #q > #Node & forall m in q: m.voted {{ won += 1; }}
            final when won > 0; fair weak vote, win; {liveness}"
        );
        for result in check(&mut *load(&source(&text)), None).unwrap() {
            assert_eq!(result.verdict(), Verdict::Proved, "{}", result.property.name);
        }
    }
}
