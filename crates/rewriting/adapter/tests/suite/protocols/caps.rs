//! A number that is capped stays within its cap, whatever the constant, and no lower cap is proved.

use paramcheck_base::limits::Budget;
use paramcheck_driver::Request;
use paramcheck_interface::{Model, Options, Verdict};

use super::{SEARCHES, check_watched, load, source};

/// The units of work for a random model. They suffice for an invariant that is inductive as written.
pub(super) const MAX_WORK: u64 = 60;

/// Decides a property. For all sizes, no search can hide a wrong proof or supply a missing one.
fn verdict(model: &mut dyn Model, property: &str, budget: &Budget) -> Verdict {
    let selected = paramcheck_driver::select(model, &[Request { text: property.to_owned(), kind: None }]);
    let options = Options { skip: model.family().map(|_| SEARCHES), ..Options::default() };
    check_watched(model, &selected.properties, &options, budget).unwrap()[0].verdict()
}

/// No sample has such numbers, so only the axioms about the constants prevent the second proof.
#[test]
fn a_cap_that_is_too_low_by_one_is_not_proved() {
    for (cap, expected) in [(1_000, Verdict::Proved), (999, Verdict::Unknown)] {
        let text =
            format!("var x: nat = 0; action go() when x <= 998 {{ x += 2; }} invariant it = x <= {cap};");
        assert_eq!(
            verdict(&mut *load(&source(&text)), "it", &Budget::unlimited().with_work(MAX_WORK)),
            expected
        );
    }
}
