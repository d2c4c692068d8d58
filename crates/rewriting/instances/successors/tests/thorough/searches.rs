//! The searches on one instance of a rewriting system.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::lower::lower_ltl;
use paramcheck_rewriting_protocol::temporal::{Demand, numbered_atoms};
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_successors::runs::runs;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_syntax::parser::parse_property;
use paramcheck_rewriting_test_support::system;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::searches::exercise;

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
    let protocol = &system(LOCK).protocol;
    let net = unfold(&protocol.architecture, &trees(&protocol.architecture, 4).next().unwrap());
    let definition = parse_property("served = G F User#1.inside").0.unwrap();
    let budget = &Budget::unlimited();
    let (property, _) = lower_ltl(protocol, &definition).unwrap();
    let instance = Instance::new(protocol, &net, &<_>::default(), budget).unwrap();
    let Demand::Formula(formula) = instance.obligation(&property).unwrap().demand else { panic!() };
    let (_, atoms) = numbered_atoms(&formula);
    let ground = ProtocolSystem::new(&instance, 1, budget).unwrap();
    let is_served = |strength| {
        exercise(
            &runs(&instance, &ground, &atoms, &Fairness::default().throughout(strength), budget).unwrap(),
        )
    };
    assert_eq!([Strength::Weak, Strength::Strong].map(is_served), [false, true]);
}
