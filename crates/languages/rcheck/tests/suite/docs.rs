//! Checks that the models in `docs/reference/rcheck.md` load without diagnostics and that their properties
//! hold.

use paramcheck_interface::{Fairness, Verdict};
use paramcheck_rcheck::syntax::load;
use paramcheck_rcheck::syntax::parser::Options;

use crate::suite::support::{counts, explore, verdicts};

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
        let [_, states, _, deadlocks] = counts(&explore(&system, 10_000).unwrap());
        assert!(states > 5 && deadlocks == 0);
        for verdict in verdicts(&system, Fairness::None) {
            assert_eq!(verdict, Verdict::Proved, "{text}");
            checked += 1;
        }
    }
    assert_eq!(checked, 2);
}
