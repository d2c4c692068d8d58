//! The generic searches on an R-CHECK system.

use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::Limits;
use paramcheck_rcheck_engine::{Checked, Engine, Property};
use paramcheck_rcheck_model::load;
use paramcheck_rcheck_model::parser::Options;
use paramcheck_temporal::system::Fairness;
use paramcheck_test_support::searches::exercise;

/// Three users compete for a lock. The critical phase needs the top bit of its field.
const LOCK: &str = "
    message-structure: ENTER : bool
    agent User local: phase : 0..2 init: phase = 0
        repeat: ( {phase = 0} *! (false)()[phase := 1]
                + {phase = 1} GET@(lock)(ENTER := true)[phase := 2]
                + {phase = 2} GET@(lock)(ENTER := false)[phase := 0] )
    agent Lock local: busy : bool init: !busy
        repeat: ( {ENTER != busy} SUPPLY@(any)()[busy := ENTER] )
    system = User(one, true) || User(two, true) || User(three, true) || Lock(lock, true)
    SPEC G F one-phase = 2;";

#[test]
fn rcheck_gets_every_search() {
    let system = load(LOCK, Options::default()).system.unwrap();
    let budget = Budget::unlimited();
    let engine = Engine::new(&system, None, &budget).unwrap();
    let space = engine.space(&budget);
    let spec = &system.specs[0];
    assert_eq!(space.explore(&Limits::new(&budget)).counts.states, 20);
    let property = &Property::new(&engine, &spec.formula, &spec.observations);
    let is_served = |fairness| exercise(&Checked { space, property, fairness });
    assert_eq!([Fairness::None, Fairness::Weak, Fairness::Strong].map(is_served), [false, false, true]);
}
