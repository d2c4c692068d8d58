//! The symbolic engines on systems with many initial states or large terms.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, check_all};
use paramcheck_interface::{About, Options, Settings, Verdict};
use paramcheck_labs::semantics::initial::initial_values;
use paramcheck_test_support::load;
use paramcheck_test_support::symbolic::{counts, model};
use paramcheck_test_support::verdicts::id;
use paramcheck_text::source::SourceFile;

use crate::suite::support::ALL;

/// Each program would take gigabytes or hours if a term were copied or evaluated at each use, or a range were listed.
#[test]
fn terms_are_shared_and_ranges_are_not_listed() {
    let block = format!(
        "{{ {} y <- x }}; Behavior",
        "x <- if x % 2 = 0 then x / 2 else (3 * x + 1) % 31;".repeat(16)
    );
    let cases = [
        (20, "x: undef; y: 0", "x <- [0..2]; y <- 1", "exists A a, y of a = 0 or x of a >= 0", "ic3"),
        (40, "x: 1..3; y: 0", "Nil", "forall A a, 4 / (x of a - x of a + 1) > 0", "ic3"),
        (1, "x: 1; y: 0", &block, "y of 0 = 0 or y of 0 = x of 0", "bdd"),
        (1, "x: 0..1000000000", "x > 0 -> x <- x - 1; Behavior", "x of 0 >= 0", "ic3"),
    ];
    let settings =
        Settings { options: [("int-bits".to_owned(), "32".to_owned())].into(), ..Settings::default() };
    let budget = &Budget::unlimited();
    for (agents, variables, behavior, invariant, engine) in cases {
        let text = format!(
            "system {{ spawn = A: {agents} }} agent A {{ interface = {variables} Behavior = {behavior} }}
            check {{ P = always {invariant} }}"
        );
        let model = &*load(ALL, "large.labs", &text, &settings);
        let plan = Plan { engines: &[engine], ..Plan::for_truth() };
        let result = check_all(model, &[id(model, "P")], &plan, &Options::default(), budget)
            .unwrap()
            .remove(0)
            .unwrap();
        assert_eq!(result.verdict(), Verdict::Proved, "{text}");
        assert!(model.emit("mcl", &About::default(), budget).unwrap().len() < 200_000, "{text}");
    }
}

/// With 40 agents, no engine can test all 2⁴⁰ valuations.
#[test]
fn initial_states_are_solved_for_a_count() {
    let expected =
        [("COUNT = 1", 40), ("2 > COUNT", 41), ("COUNT >= 39", 41), ("COUNT = 2 and COUNT != 3", 780)];
    for (assumption, states) in expected {
        let text = format!(
            "system {{ spawn = A: 40 }} agent A {{ interface = x: 0..2 Behavior = x = 2 -> Skip }}
             assume {{ Some = {} }}",
            assumption.replace("COUNT", "(count A a, x of a = 1)")
        );
        let system = paramcheck_labs::syntax::load(&text, &Default::default()).system.unwrap();
        let listed = initial_values(&system, &Default::default(), usize::MAX, &Budget::unlimited());
        assert_eq!(listed.unwrap().len(), states, "{assumption}");
        let model =
            model(ALL, &Arc::new(SourceFile::new("count.labs", text)), &Settings::default(), 0).unwrap();
        let [.., initial] = counts(&*model, &Options::default()).unwrap();
        assert_eq!(initial, Some(states.to_string()), "{assumption}");
    }
}
