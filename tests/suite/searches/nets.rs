//! The searches on one instance of a rewriting system.

use paramcheck_explicit::labeled::Strength;
use paramcheck_explicit::pack::Layout;
use paramcheck_rewriting_engine::nets::system::atoms::Atoms;
use paramcheck_rewriting_engine::nets::system::petri::{MarkingLayout, NetSystem};
use paramcheck_rewriting_engine::nets::system::runs::Runs;
use paramcheck_rewriting_instance::enumerate::trees;
use paramcheck_rewriting_instance::unfold::unfold;
use paramcheck_rewriting_model::lower::lower_property;
use paramcheck_rewriting_model::syntax::parser::parse_property;
use paramcheck_text::limits::Budget;

use crate::suite::support::system;

/// Users that compete for a lock. The states `inside` and `taken` need the top bits of their fields.
const LOCK: &str = "
    component User { states idle, waiting, inside; init idle;
                     idle -ask-> waiting; waiting -enter-> inside; inside -leave-> idle; }
    component Lock { states free, taken; init free; free -acquire-> taken; taken -release-> free; }
    Main() <- new lock . (Lock(lock), Users(lock));
    Users(lock) <- new x . <ask(x) + enter(x) acquire(lock) + leave(x) release(lock)> (User(x), Users(lock))
                 | new x . <ask(x) + enter(x) acquire(lock) + leave(x) release(lock)> (User(x));";

#[test]
fn an_instance_of_a_rewriting_system_gets_every_search() {
    let system = system(LOCK);
    let net = unfold(&system, &trees(&system, 4).next().unwrap());
    let definition = parse_property("served = G F User#1.inside").0.unwrap();
    let (property, _) = lower_property(&system, &definition).unwrap();
    let atoms = Atoms::new(&system, &net, &property).unwrap();
    let layout = Layout::of_net(&net);
    let packed = NetSystem::new(&net, &layout, &Budget::unlimited()).unwrap();
    let is_served = |strength| super::exercise(&Runs::new(&packed, &atoms, strength));
    assert_eq!([Strength::Weak, Strength::Strong].map(is_served), [false, true]);
}
