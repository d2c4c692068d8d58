//! No small instance refutes a proof by counter equations, orders from history, hinted sets or liveness lemmas.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Request, check_with_defaults, select};
use paramcheck_interface::{Certified, CheckResult, Model, Options, Verdict};
use paramcheck_rewriting_test_support::random::protocol::{Fragment, protocol};
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::{load, sized, source};

/// The searches that would find a counterexample before a wrong proof, and the provers that use none of these rules.
const SKIPPED: &str = "search,probe,sets,limits";

/// The work for the proofs of one model, in budget checks.
const MAX_WORK: u64 = 3_000;

/// The rules, each with a part of the certificates that use it.
const RULES: [(&str, &str); 5] = [
    ("counter", r#""equations""#),
    ("history", r#""definitions":[""#),
    ("least element", r#""least""#),
    ("lemma", r#""lemmas":[{"property""#),
    ("induction", r#""induction":""#),
];

pub(super) fn results(
    model: &mut dyn Model,
    names: &[&str],
    options: &Options<'_>,
    budget: &Budget,
) -> Vec<CheckResult> {
    let requests: Vec<_> =
        names.iter().map(|name| Request { text: (*name).to_owned(), kind: None }).collect();
    let properties = select(model, &requests).properties;
    check_with_defaults(model, &properties, options, budget).unwrap()
}

#[test]
#[expect(clippy::print_stdout, reason = "a long run reports how often each rule was used")]
fn no_proof_with_counters_or_hints_is_refuted() {
    let mut tally: BTreeMap<&str, usize> = BTreeMap::new();
    let unlimited = &Budget::unlimited();

    let models = seeds(60, 150).map(|seed| (seed, protocol(seed, Fragment::Progress)));
    for (seed, (text, protocol)) in models.unique_by(|(_, (text, _))| text.clone()) {
        let mut model = load(&source(&text));

        // These instances have up to three components of each type.
        let mut instances = sized(&*model, 1..=2 + protocol.architecture.types.len()).unwrap();
        let searched = results(&mut *instances, &["it", "fault"], &Options::default(), unlimited);
        assert!(searched.iter().all(|result| result.stop().is_none()));
        let is_violated = searched.iter().any(|result| result.verdict() == Verdict::Violated);

        // A ranking without the lemmas would often come first.
        let has_lemmas = protocol.hints.values().any(|hints| !hints.lemmas.is_empty());
        let skipped = format!("{SKIPPED}{}", if has_lemmas { ",ranking/plain" } else { "" });
        let options = Options { skip: Some(&skipped), max_states: Some(200), ..Options::default() };
        let general = results(&mut *model, &["it", "fault"], &options, &unlimited.with_work(MAX_WORK));
        let result = general.iter().find(|result| result.property.name == "it").unwrap();
        if result.verdict() != Verdict::Proved {
            *tally.entry(if is_violated { "false" } else { "open" }).or_default() += 1;
            continue;
        }
        assert!(!is_violated, "seed {seed}: a false property is proved\n{text}");
        *tally.entry("proved").or_default() += 1;

        let family = model.family().unwrap();
        let certificate = family.certificate(result).unwrap();
        if let Certified::Rejected(reason) = family.certify(&source(&certificate), unlimited).unwrap() {
            panic!("seed {seed}: {reason}\n{text}");
        }
        let compact: String = certificate.split_whitespace().collect();
        for (rule, mark) in RULES {
            *tally.entry(rule).or_default() += usize::from(compact.contains(mark));
        }
    }

    println!("{tally:?}");
    for verdict in ["proved", "false"] {
        assert_enough!(tally.get(verdict) >= Some(&10), "{tally:?}");
    }
    for (rule, _) in RULES {
        assert_enough!(tally.get(rule) >= Some(&2), "{tally:?}");
    }
}
