//! Every search on a LAbS model.

use paramcheck_base::limits::Budget;
use paramcheck_labs_engine::Engine;
use paramcheck_labs_model::semantics::step::{Fairness, Rules};
use paramcheck_labs_model::{Parameters, load};
use paramcheck_test_support::searches::exercise;

/// The worker is enabled only in every fourth tick. Both variables use the top bit of their fields.
const MODEL: &str = "
system { environment = tick: 0  spawn = Clock: 1, Worker: 1 }
agent Clock { Behavior = tick <-- (tick + 1) % 4; Behavior }
agent Worker { interface = busy: 0  Behavior = tick = 3 -> busy <- 1; busy <- 0; Behavior }
check { Served = ltl G F busy of 1 = 1 }";

#[test]
fn labs_gets_every_search() {
    let system = load(MODEL, &Parameters::new()).system.unwrap();
    let is_served = |fairness| {
        let engine =
            Engine::new(&system, Rules { fairness, ..Rules::default() }, &Budget::unlimited()).unwrap();
        exercise(&engine.labeled(&system.properties[0]).unwrap())
    };
    assert_eq!([Fairness::None, Fairness::Weak, Fairness::Strong].map(is_served), [false, false, true]);
}
