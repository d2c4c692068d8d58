//! The symbolic engines agree with explicit search, and decide systems that are too large for it.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Options, Settings};
use paramcheck_labs_model::semantics::explore::initial_values;
use paramcheck_test_support::scale::seeds;
use paramcheck_test_support::symbolic::{Confirmed, counts, model};
use paramcheck_text::source::SourceFile;

use crate::suite::support::ALL;

#[test]
fn the_engines_agree_on_random_labs_systems() {
    Confirmed::on_random(ALL, "random.labs", true, seeds(25, 500), crate::suite::support::random::system);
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
        let system = paramcheck_labs_model::load(&text, &Default::default()).system.unwrap();
        let listed = initial_values(&system, &Default::default(), usize::MAX, &Budget::unlimited());
        assert_eq!(listed.unwrap().len(), states, "{assumption}");
        let model =
            model(ALL, &Arc::new(SourceFile::new("count.labs", text)), &Settings::default(), 0).unwrap();
        let [.., initial] = counts(&*model, &Options::default()).unwrap();
        assert_eq!(initial, Some(states.to_string()), "{assumption}");
    }
}
