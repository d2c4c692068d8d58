//! A language that implements the two traits of `explore` gets every search. Each is compared with `reference`.

mod toy;

use paramcheck_explicit::labeled::Strength;
use paramcheck_test_support::searches::exercise;

#[test]
fn a_toy_language_gets_every_search() {
    let is_served = |strength| exercise(&toy::Lock::new(5, strength));
    assert_eq!([Strength::Unfair, Strength::Weak, Strength::Strong].map(is_served), [false, false, true]);
}
