//! The generic searches on the triples of a CCS process.

use paramcheck_backends::packed::{Observed, PackedTriples};
use paramcheck_base::limits::Budget;
use paramcheck_ccs_engine::encode;
use paramcheck_ccs_engine::query::TemporalProperties;
use paramcheck_ccs_model::{Language, load};
use paramcheck_explicit::breadth_first::breadth_first;
use paramcheck_explicit::result::Limits;
use paramcheck_reference::Schedule;
use paramcheck_test_support::searches::exercise;

/// Three agents compete for a lock. Each has a start location and four others, so the last needs the top bit.
const LOCK: &str = r"
    First = ask.'lock.work.'unlock.First;
    Other = tau.'lock.tau.'unlock.Other;
    Lock = lock.unlock.Lock;
    system (First | Other | Other | Lock) \ {lock, unlock};
    check served = ltl G F can work;";

#[test]
fn ccs_gets_every_search() {
    let system = load(LOCK, Language::Ccs).system.unwrap();
    let budget = &Budget::unlimited();
    let structure = encode(&system, budget).unwrap();
    let TemporalProperties { kinds, conditions, .. } =
        &TemporalProperties::new(&[system.checks[0].goal.clone()]);
    let is_served = |schedule| {
        let system = &PackedTriples::new(&structure, schedule, budget).unwrap();
        let observed = Observed { system, kinds, conditions, within: None, budget };
        assert_eq!(breadth_first(&observed, &[], &Limits::new(budget)).states, 32);
        exercise(&observed)
    };
    let schedules = [Schedule::Any, Schedule::WeaklyFair, Schedule::StronglyFair];
    assert_eq!(schedules.map(is_served), [false, false, true]);
}
