//! Budget checks inside the library, on inputs that once overran their limits.
//!
//! Budgets count work here, not seconds. `cli/limits.rs` tests the options.

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, check_all, select};
use paramcheck_interface::{Options, Settings};
use paramcheck_test_support::{corpus, load};

use crate::suite::ALL;

#[test]
fn an_unknown_result_does_not_describe_a_huge_instance() {
    let mut model = load(
        ALL,
        "a.rs",
        &text("doubling.rws").replace("M() <- P0();", "M() <- P2();"),
        &Settings::default(),
    );
    let properties = select(&mut *model, &[]).properties;
    for result in check_all(
        &*model,
        &properties,
        &Plan::default(),
        &Options::default(),
        &Budget::unlimited().with_work(0),
    )
    .unwrap()
    {
        assert!(serde_json::to_string(&result.unwrap()).unwrap().len() < 10_000);
    }
}

fn text(name: &str) -> String {
    corpus::read(&format!("tests/cases/rewriting/limits/{name}")).text
}
