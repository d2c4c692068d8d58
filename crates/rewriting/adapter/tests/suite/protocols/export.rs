//! The export formats of protocols, and the results of other verifiers on them.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, Options, Selection, Verdict};
use paramcheck_rewriting_test_support::counted::{cases, interesting_size};
use paramcheck_rewriting_test_support::formats;
use paramcheck_test_support::scale::is_sampled;
use paramcheck_test_support::{corpus, root, upstream};

use super::{check, count_states, emit, load, sized, source};

#[test]
fn a_transition_system_has_all_initial_states() {
    let model =
        sized(&*load(&corpus::read("tests/cases/rewriting/variables/sorting-line.rws").into()), 2..=2)
            .unwrap();
    let expected = "des (0, 4, 4)\n(0, \"tau\", 1)\n(0, \"tau\", 2)\n(0, \"tau\", 3)\n(3, \"swap(Cell#1, Cell#2)\", 2)\n";
    assert_eq!(emit(&*model, "lts"), expected);
}

#[test]
fn exports_that_would_be_wrong_or_huge_are_rejected() {
    let wide = "var a: 0..100000 = 0; action up(p: P) { a := 100000; } error e = a * a > 1;";
    let cases = [
        ("promela", wide, "32 bits"),
        ("smv", "var a: bool = true; init !a; action f(p: P) { a := !a; }", "has an initial state"),
        ("chc", "var a: 0..999 = 0; action f(x, y, z: 0..999) { a := x; }", "too many choices"),
        ("pnml", "var a: 0..999999 = any; action f(p: P) { a := 1; }", "cannot be exported"),
        ("lts", "var a[0..29]: bool = any; action f(p: P) { a[0] := true; }", "too many combinations"),
    ];
    for (format, items, expected) in cases {
        let model = load(&source(&format!("component P {{ }} {items} system many P;")));
        let failure = model.emit(format, &About::default(), &Budget::unlimited()).unwrap_err();
        assert!(failure.to_string().contains(expected), "{items}: {failure}");
    }
}

#[test]
fn the_rules_of_a_shape_have_the_same_states() {
    for case in cases() {
        let name = &case.source.name;
        let text = emit(&*load(&case.source), "rws");
        // `system Name;` is not a shape: it selects the root of a model's own rules.
        let has_shape = text.lines().any(|line| line.starts_with("system ") && line.matches(' ').count() > 1);
        assert_eq!(has_shape, name.ends_with("shapes-star.rws"), "{text}");
        assert!(text.starts_with(case.source.text.lines().next().unwrap()), "{text}");
        let (size, states) = case.states.iter().take(3).rfind(|(_, states)| **states < 2_000).unwrap();
        assert_eq!(count_states(&*load(&source(&text)), *size), *states, "{text}");
    }
}

#[test]
#[ignore = "loads the whole corpus three times"]
fn slow_every_export_as_rws_loads() {
    let mut exported = 0;
    for folder in corpus::all_folders() {
        for name in corpus::models(&folder) {
            let path = upstream::resolve(&format!("{folder}/{name}"));
            if [".rws", ".rs", ".cub"].iter().any(|extension| name.ends_with(extension))
                // Some cases are deliberately not UTF-8.
                && let Ok(text) = std::fs::read_to_string(root().join(&path))
                && let Some(model) = super::try_load(&paramcheck_text::source::SourceFile::new(&name, text).into()).model
            {
                load(&source(&emit(&*model, "rws")));
                exported += 1;
            }
        }
    }
    assert!(exported > 100, "{exported}");
}

/// Runs the exported programs of each case, with all its safety properties.
#[test]
#[ignore = "runs Spin and NuSMV"]
fn spin_and_nusmv_agree_on_the_cases() {
    let mut checked = 0;
    let mut counted = 0;
    for case in cases().into_iter().filter(|case| is_sampled(&case.source.name, 3)) {
        let name = &case.source.name;
        let budget = Budget::unlimited();
        let selection = Selection::Numbered { size: interesting_size(&case), number: 1 };
        let mut model = load(&case.source).family().unwrap().select(&selection, None, &budget).unwrap();
        let results = check(&mut *model, None).unwrap();
        // A runtime error makes an export fail for every property.
        let is_violated = |property: &str| {
            let mut violated = results.iter().filter(|it| it.verdict() == Verdict::Violated);
            violated.any(|it| it.property.name == property || it.property.name == "fault")
        };
        let assert_verdicts = |found: &[(String, bool)]| {
            let expected = found.iter().map(|(name, _)| (name.clone(), is_violated(name))).collect_vec();
            assert_eq!(found, expected, "{name}");
            let is_found = |listed: &String| found.iter().any(|(name, _)| name == listed);
            assert!(case.properties.keys().all(|listed| listed == "deadlock" || is_found(listed)), "{name}");
        };
        let mut states = 0;
        let options = Options { reduction: Some("none"), ..Options::default() };
        model.explore(&options, &budget, &mut |space| states = space.states.parse().unwrap()).unwrap();

        let text = emit(&*model, "promela");
        let found = formats::spin::run(&text);
        assert_verdicts(&found.violated);
        assert_eq!(found.deadlocks > 0, is_violated("deadlock"), "{name}");
        // There are intermediate states while initial values are chosen, and before a renumbering.
        if !text.contains("byte phase") {
            assert_eq!(found.states, states, "{name}");
            counted += 1;
        }
        let (found, violated) = formats::nusmv::run(&emit(&*model, "smv"));
        assert_verdicts(&violated);
        assert!(
            if text.contains("renumbering") { found > states } else { found == states },
            "{name}: {found}"
        );
        checked += 1;
    }
    assert!(checked >= 10 && counted >= 4, "{checked}, {counted}");
}
