//! Behavioral equivalences: textbook results, and agreement between the engines.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, check_all, select};
use paramcheck_interface::{CheckResult, Options, Settings, Status, Verdict};
use paramcheck_test_support::models::scalable;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_test_support::symbolic::{method, model};
use paramcheck_text::source::SourceFile;

use crate::suite::support::ALL;

fn results(name: &str, text: &str, engines: &[&str], options: &Options<'_>) -> Vec<CheckResult> {
    let mut model = model(ALL, &Arc::new(SourceFile::new(name, text)), &Settings::default(), 0).expect(text);
    let ids = select(&mut *model, &[]).properties;
    let plan = Plan { engines, ..Plan::for_truth() };
    let results = check_all(&*model, &ids, &plan, options, &Budget::unlimited()).unwrap();
    results.into_iter().map(|result| result.expect(text)).collect()
}

const RELATIONS: [&str; 6] = ["~", "~[divbranching]", "~[branching]", "~~", "~[trace]", "~[weak_trace]"];

/// Returns `+` or `-` for each of [`RELATIONS`]. Both engines must agree.
fn related(definitions: &str, left: &str, right: &str) -> String {
    let checks =
        (0..).zip(RELATIONS).map(|(at, relation)| format!("check c{at} = {left} {relation} {right};"));
    let text = definitions.to_owned() + &checks.collect::<String>();
    let sign = |result: &CheckResult| {
        assert!(result.engines.iter().all(|run| run.unknown.is_none()), "{result:?}");
        // The printed formula must distinguish the processes when it is read back.
        for detail in result.details.iter().filter(|detail| detail.key == "distinguishing-formula") {
            let formula = detail.value.as_str().unwrap();
            let text = format!(
                "{definitions} check first = {left} |= {formula}; check second = {right} |= {formula};"
            );
            let found = results("formula.ccs", &text, &[], &Options::default());
            assert_eq!(
                [found[0].verdict(), found[1].verdict()],
                [Verdict::Proved, Verdict::Violated],
                "{text}"
            );
        }
        if result.verdict() == Verdict::Proved { '+' } else { '-' }
    };
    results("pair.ccs", &text, &["explicit", "compositional"], &Options::default()).iter().map(sign).collect()
}

#[test]
fn textbook_pairs_are_related_as_in_the_textbooks() {
    let pairs = [
        ("a.(b.0 + c.0)", "a.b.0 + a.c.0", "----++"),
        ("a.0 | b.0", "a.b.0 + b.a.0", "++++++"),
        ("(a.0) \\ {a}", "0", "++++++"),
        // Milner's three tau laws. The last two fail for branching bisimilarity when they follow an action.
        ("a.tau.b.0", "a.b.0", "-+++-+"),
        ("b.0 + tau.b.0", "tau.b.0", "-+++-+"),
        ("a.(b.0 + tau.c.0) + a.c.0", "a.(b.0 + tau.c.0)", "---+-+"),
        ("tau.a.0 + b.0", "a.0 + b.0", "-----+"),
        ("Busy", "a.0", "--++-+"),
    ];
    for (left, right, expected) in pairs {
        assert_eq!(related("Busy = tau.Busy + a.0;", left, right), expected, "{left}, {right}");
    }
}

#[test]
fn a_chain_of_buffers_is_weakly_and_not_strongly_bisimilar_to_one() {
    for count in 2..6 {
        assert_eq!(related(&scalable::buffers(count), "Chain", "Buffer0"), "-+++-+");
    }
    let text = scalable::buffers(100) + "check same = Chain ~~ Buffer0; check fuller = Chain ~~ Buffer1;";
    let found = results("buffers.ccs", &text, &[], &Options::default());
    assert_eq!(
        (method(&found[0]), &*found[0].engines[0].engine),
        ("bisimulation of 101 classes", "compositional")
    );
    assert_eq!(found[1].verdict(), Verdict::Violated);
}

#[test]
fn a_trace_replaces_a_formula_that_is_too_deep() {
    let text = format!("check deep = {0}0 ~ {0}a.0;", "a.".repeat(600));
    let found = results("deep.ccs", &text, &[], &Options::default());
    assert_eq!(
        (found[0].details[0].key, &found[0].details[0].value["side"]),
        ("distinguishing-trace", &1.into())
    );
}

#[test]
fn a_graph_that_is_too_large_is_reported_with_its_size() {
    let options = Options { max_states: Some(50), ..Options::default() };
    for engine in ["explicit", "compositional"] {
        let found = results(
            "large.ccs",
            &(scalable::buffers(8) + "check same = Chain ~ Buffer0;"),
            &[engine],
            &options,
        );
        let Status::Unknown { unknown } = &found[0].status else { panic!("{found:?}") };
        assert!(unknown.text.contains("the largest graph had 5"), "{unknown:?}");
    }
}

#[test]
fn the_engines_agree_on_random_comparisons() {
    let mut proofs = 0;
    let options = Options { max_states: Some(2_000), ..Options::default() };
    for seed in seeds(60, 75) {
        let relation = RELATIONS[seed as usize / 4 % 6];
        let is_ccs = seed % 4 != 3;
        let text = super::processes::triples::random(seed).1.replacen("system", "Whole =", 1);
        let (name, other) = if is_ccs { ("random.ccs", "tau.Whole") } else { ("random.chor", "Whole") };
        let text = format!("{text} system Whole; check same = system {relation} {other};");
        // The driver rejects verdicts that contradict each other.
        let found = results(name, &text, &["explicit", "compositional"], &options);
        proofs +=
            usize::from(found.iter().flat_map(|it| &it.engines).all(|run| run.verdict == Verdict::Proved));
    }
    assert_enough!(proofs >= 10, "{proofs}");
}
