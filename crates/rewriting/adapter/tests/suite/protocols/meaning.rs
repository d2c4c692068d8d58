//! A model without an initial state has no verdict. `tests/verdicts/rewriting/meaning.rws` has the other rules.

use paramcheck_interface::Failure;

use super::{check, load, source};

#[test]
fn nothing_is_proved_without_an_initial_state() {
    // The search for `wide` ends at a limit, and that for the other properties finishes.
    let text = "
        var n: 0..1 = 0; component P { } system P; init n == 1;
        invariant wide = forall i in 0..2000000000: true;";
    let failure = check(&mut *load(&source(text)), None).unwrap_err();
    assert!(matches!(&failure, Failure::Input(error) if error.code.id == "E1115"), "{failure}");
}
