//! Equivalent ways of writing a model or a property have the same verdicts. Unlike differential tests, these can find
//! a fault in lowering, which the engines share with the reference semantics.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::Request;
use paramcheck_interface::{Failure, Options, Verdict};
use paramcheck_rewriting_test_support::Context;
use paramcheck_rewriting_test_support::random::protocol::{Fragment, Spelling, protocol, valid_template};
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::{check_watched, sized, source, try_load};

/// Returns the verdicts for `properties`, or for the default ones, at one size. There are none for an invalid model.
fn verdicts(text: &str, size: usize, properties: &[&str]) -> Option<Vec<Verdict>> {
    let mut model = sized(&*try_load(&source(text)).model?, size..=size).ok()?;
    let requests =
        properties.iter().map(|text| Request { text: (*text).to_owned(), kind: None }).collect_vec();
    let selected = paramcheck_driver::select(&mut *model, &requests);
    assert!(!selected.has_errors(), "{:?}", selected.problems);
    let options = Options { max_states: Some(150), ..Options::default() };
    match check_watched(&*model, &selected.properties, &options, &Budget::unlimited()) {
        Err(Failure::Input(_)) => None,
        results => Some(results.unwrap().iter().map(|result| result.verdict()).collect()),
    }
}

fn are_opposite(one: Verdict, other: Verdict) -> bool {
    one != other && ![one, other].contains(&Verdict::Unknown)
}

#[test]
fn no_spelling_changes_a_verdict() {
    let mut compared = Vec::new();
    for seed in seeds(40, 50) {
        let (template, _) = valid_template(seed, Fragment::Whole);
        let original = Spelling::Original.of(&template);
        let _context = Context(seed, &original);
        let size = 2 + usize::from(seed % 4 == 0);
        let Some(expected) = verdicts(&original, size, &[]) else { continue };
        for spelling in [Spelling::Inlined, Spelling::Permuted, Spelling::Renamed] {
            let text = spelling.of(&template);
            let Some(found) = verdicts(&text, size, &[]) else {
                // An argument can have a narrower type than its parameter.
                assert_eq!(spelling, Spelling::Inlined, "{text}");
                continue;
            };
            let differs = expected.iter().zip_eq(&found).any(|(one, other)| are_opposite(*one, *other));
            assert!(!differs, "{expected:?}, but {found:?} if {spelling:?}:\n{text}");
            compared.extend(found);
        }
    }
    assert_both_verdicts(&compared, 100);
}

#[test]
fn an_invariant_has_the_verdict_of_its_ltl_formula() {
    let properties = ["i0", "ltl a = G always0", "ltl b = G i0", "ltl c = !F !always0", "error d = !i0"];
    let mut compared = Vec::new();
    for seed in seeds(40, 50) {
        let (text, _) = protocol(seed, Fragment::Whole);
        let _context = Context(seed, &text);
        let Some(found) = verdicts(&text, 2, &properties) else { continue };
        assert!(!found.iter().any(|verdict| are_opposite(found[0], *verdict)), "{found:?}");
        compared.push(found[0]);
    }
    assert_both_verdicts(&compared, 3);
}

fn assert_both_verdicts(verdicts: &[Verdict], least: usize) {
    for wanted in [Verdict::Proved, Verdict::Violated] {
        let count = verdicts.iter().filter(|verdict| **verdict == wanted).count();
        assert_enough!(count >= least, "{count} times {wanted:?}");
    }
}

#[test]
fn every_kind_of_property_keeps_its_warnings() {
    let model = "component P { states a, b; init a; var x: bool = false; a -> b when !x { x := true; } } system many P;";
    let condition = "wsks { ex1 u, unused: u in b }";
    for property in [
        format!("error it = {condition}"),
        format!("live it = ({condition}) ~> (#b >= 1)"),
        format!("ltl it = F {condition}"),
    ] {
        let mut loaded = try_load(&source(model)).model.unwrap();
        let defined = loaded.define(&source(&property), None);
        assert!(
            defined.property.is_some() && defined.diagnostics.len() == 1,
            "{property}: {:?}",
            defined.diagnostics
        );
        if !property.starts_with("ltl") {
            let declared = try_load(&source(&format!("{model} {property};"))).diagnostics;
            assert!(declared.iter().any(|warning| warning.code == defined.diagnostics[0].code), "{property}");
        }
    }
}
