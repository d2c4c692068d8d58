//! The symbolic engines agree with explicit search.

use paramcheck_test_support::scale::seeds;
use paramcheck_test_support::symbolic::Confirmed;

use crate::suite::support::ALL;
use crate::suite::support::random::Systems;

#[test]
fn the_engines_agree_on_random_rcheck_systems() {
    Confirmed::on_random(ALL, "random.rcp", false, seeds(25, 500), |seed| Systems::new(seed).text(3));
}
