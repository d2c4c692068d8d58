//! Tests of the communication rules, case by case.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use pretty_assertions::assert_eq;

use super::initial::initial_states;
use super::step::{NotReady, Reason, Role, offers, steps};
use crate::syntax::load;
use crate::syntax::model::System;
use crate::syntax::parser::Options;

fn system(text: &str) -> System {
    let loaded = load(text, Options::default());
    assert!(loaded.system.is_some(), "{:#?}", loaded.diagnostics);
    loaded.system.unwrap()
}

/// Returns the receiver's role for the only message that can be sent, and the number of steps.
fn role(channel: &str, to: &str, data: &str, receiver: &str) -> (Role, usize) {
    let text = format!(
        "enum channel {{c, d}}\nmessage-structure: M : 0..2, N : bool\nproperty-variables: p : bool\n\
         agent S local: n : 0..2 init: n = 1 receive-guard: false repeat: ( {{true}} {channel}! ({to})({data})[] )\n\
         agent H local: x : bool, m : 0..2 init: !x & m = 0 relabel: p <- x receive-guard: chan = c repeat: ( {receiver} )\n\
         system = S(s, true) || H(h, true)"
    );
    let system = system(&text);
    let initial: Vec<_> = initial_states(&system, &Budget::unlimited()).unwrap().iter().collect();
    let offers = offers(&system, &initial[0]).unwrap();
    assert_eq!(offers.len(), 1);
    (offers[0].roles[0].1.clone(), steps(&system, &initial[0]).unwrap().len())
}

#[test]
fn roles_follow_the_communication_rules() {
    let receives = "{M = 1} c? [m := M] + {true} c? [] + {N} *? [] + {true} d? []";
    let with = |channel, to| role(channel, to, "M := n", receives);
    // Connected, addressed and ready.
    assert_eq!(with("c", "true"), (Role::Receives(vec![0, 1]), 2));
    // Not addressed.
    assert_eq!(with("c", "@p"), (Role::Blocks(Reason::NotAddressed), 0));
    assert_eq!(with("*", "@p"), (Role::Stays(Reason::NotAddressed), 1));
    // Not connected, so it does not matter whether the receiver is addressed or ready.
    assert_eq!(with("d", "true"), (Role::Stays(Reason::NotConnected), 1));
    // Not ready: the message lacks `N`.
    let not_ready = vec![
        (0, NotReady::OtherChannel(1)),
        (1, NotReady::OtherChannel(1)),
        (2, NotReady::Lacks(Idx::new(1))),
        (3, NotReady::OtherChannel(2)),
    ];
    assert_eq!(with("*", "true"), (Role::Stays(Reason::NotReady(not_ready)), 1));
    let (role, steps) = role("c", "true", "M := 2", "{M = 1} c? []");
    let not_ready = vec![(0, NotReady::Condition)];
    assert_eq!((role, steps), (Role::Blocks(Reason::NotReady(not_ready)), 0));
}

#[test]
fn initial_values_are_found_whatever_the_order() {
    let count = |locals: &str, init: &str| {
        let text = format!(
            "message-structure: M : bool\nagent A local: {locals} init: {init} repeat: ( {{true}} *! (true)()[] )\n\
             system = A(one, true)"
        );
        initial_states(&system(&text), &Budget::unlimited()).unwrap().len()
    };
    assert_eq!(count("n : int, m : int", "n > 0 & n < 4 & m = n + n"), 3);
    assert_eq!(count("n : int, m : 0..9", "m = 3 & n = m | n = 7 & m < 2"), 3);
    assert_eq!(count("n : int", "n = 1 | n = 5 | n = 9"), 3);
    assert_eq!(count("n : 0..1000000000", "n = 77777777"), 1);
    assert_eq!(count("n : int, a : bool", "!(n < 3 | n > 5) & (a -> n = 4)"), 4);
    assert_eq!(count("c : channel, l : location, b : bool", "true"), 2);
    assert_eq!(count("l : location", "l = myself"), 1);
}
