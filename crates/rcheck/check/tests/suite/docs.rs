//! Checks that the models in `docs/reference/rcheck.md` load without diagnostics and that their properties
//! hold.

use paramcheck_base::limits::Budget;
use paramcheck_rcheck_model::load;
use paramcheck_rcheck_model::parser::Options;
use paramcheck_rcheck_model::semantics::check::{Fairness, ReferenceResult, check};
use paramcheck_rcheck_model::semantics::explore::explore;

#[test]
fn the_documented_models_satisfy_their_properties() {
    let page = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/rcheck.md");
    let page = std::fs::read_to_string(page).unwrap();
    let blocks = page.split("```rcheck\n").skip(1).map(|rest| rest.split("```").next().unwrap());
    let mut checked = 0;
    for text in blocks {
        let loaded = load(text, Options::default());
        assert_eq!(loaded.diagnostics, [], "{text}");
        let system = loaded.system.unwrap();
        let space = explore(&system, 10_000, &Budget::unlimited()).unwrap();
        assert!(space.states.len() > 5 && space.deadlocks().is_empty());
        for spec in &system.specs {
            assert_eq!(check(&system, &space, spec, Fairness::None), ReferenceResult::Holds, "{}", spec.text);
            checked += 1;
        }
    }
    assert_eq!(checked, 2);
}
