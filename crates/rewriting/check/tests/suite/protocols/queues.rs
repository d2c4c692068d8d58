//! No proof of liveness with unbounded types is refuted, either by an instance or by a run that exceeds every bound.

use std::collections::BTreeMap;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Certified, Options, Verdict};
use paramcheck_rewriting_test_support::Context;
use paramcheck_rewriting_test_support::random::queues::with_abstraction;
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::progress::results;
use super::{load, sized, source};

/// The work for the proof of one model, in budget checks.
const MAX_WORK: u64 = 5_000;

/// Whether an instance with up to two components has a counterexample.
fn is_violated(text: &str) -> bool {
    let mut instances = sized(&*load(&source(text)), 1..=2).unwrap();
    let result = results(&mut *instances, &["it"], &Options::default(), &Budget::unlimited()).remove(0);
    assert!(result.stop().is_none());
    result.verdict() == Verdict::Violated
}

#[test]
#[expect(clippy::print_stdout, reason = "a long run reports how often the rule was used")]
fn no_ranking_with_unbounded_numbers_is_refuted() {
    let mut tally: BTreeMap<&str, usize> = BTreeMap::new();
    let mut models = 0;
    let unlimited = &Budget::unlimited();

    for seed in seeds(20, 980) {
        let [text, abstraction] = with_abstraction(seed);
        let _context = Context(seed, &text);
        let has_lasso = is_violated(&text);
        let is_false = has_lasso || is_violated(&abstraction);
        models += 1;

        // A search would find a counterexample before a wrong proof.
        let mut model = load(&source(&text));
        let options = Options { skip: Some("search,probe"), max_states: Some(200), ..Options::default() };
        let result = results(&mut *model, &["it"], &options, &unlimited.with_work(MAX_WORK)).remove(0);
        if result.verdict() != Verdict::Proved {
            let kind = if has_lasso {
                "false"
            } else if is_false {
                "false beyond the bounds"
            } else {
                "open"
            };
            *tally.entry(kind).or_default() += 1;
            continue;
        }
        assert!(!is_false, "a false property is proved");
        *tally.entry("proved").or_default() += 1;

        let family = model.family().unwrap();
        let certificate = family.certificate(&result).unwrap();
        match family.certify(&source(&certificate), unlimited).unwrap() {
            Certified::Accepted(claim) => assert_eq!(claim.verdict(), Verdict::Proved),
            Certified::Rejected(reason) => panic!("{reason}"),
        }
        *tally.entry("by a set of numbers").or_default() += usize::from(certificate.contains(" in nat\""));
    }

    println!("{tally:?}");
    for kind in ["by a set of numbers", "false beyond the bounds"] {
        assert_enough!(tally.get(kind) >= Some(&(models / 10)), "{tally:?}");
    }
}
