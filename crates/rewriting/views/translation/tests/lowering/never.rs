//! The warnings about states that are never entered, and ports that never fire.

use super::load;

/// Returns the code and the primary source fragment of each W0215 and W0216 warning.
fn warned(text: &str) -> Vec<String> {
    let lowered = load(text);
    assert!(lowered.system.is_some(), "{text}: {:?}", lowered.diagnostics);
    let found =
        lowered.diagnostics.iter().filter(|diagnostic| ["W0215", "W0216"].contains(&diagnostic.code.id));
    let place = found.map(|diagnostic| (diagnostic.code.id, diagnostic.labels.first().unwrap().span));
    place.map(|(id, span)| format!("{id} {}", &text[span.start..span.end])).collect()
}

/// Returns a model of a lock and its user, with `lock` as the body of the lock's type.
fn locked(lock: &str) -> String {
    format!(
        "component Lock {{ {lock} }}
         component User {{ states idle, busy; init idle; idle -enter-> busy; busy -leave-> idle; }}
         Sys() <- new l, u . <enter(u) take(l) + leave(u) give(l)> (Lock(l), User(u));"
    )
}

#[test]
fn unreachable_states_get_a_warning() {
    let lock = "states free, taken, lost; init free; free -take-> taken; taken -give-> free;";
    assert_eq!(warned(&locked(lock)), ["W0215 lost"]);
    // Self-loops and outgoing transitions do not make a state reachable.
    assert_eq!(warned(&locked(&format!("{lock} lost -> lost; lost -take-> free;"))), ["W0215 lost"]);
    assert_eq!(warned(&locked(&format!("{lock} taken -> lost;"))), [""; 0]);
    // Nor does a cycle of unreachable states.
    let pair = format!("{} lost -> gone; gone -> lost;", lock.replace("lost", "lost, gone"));
    assert_eq!(warned(&locked(&pair)), ["W0215 lost"]);
}

#[test]
fn initial_states_come_from_reachable_rules() {
    let types = "component Node { states a, b; init a; a -tick-> a; b -tick-> b; }\n";
    assert_eq!(warned(&format!("{types} Sys() <- new x . <tick(x)> (Node(x));")), ["W0215 b"]);
    assert_eq!(warned(&format!("{types} Sys() <- new x . <tick(x)> (Node[b](x));")), ["W0215 a"]);
    assert_eq!(warned(&format!("{types} Sys() <- new x . <tick(x)> (Node[*](x));")), [""; 0]);
    let spare = "Sys() <- new x . <tick(x)> (Node(x)); Spare() <- new x . <tick(x)> (Node[b](x));";
    assert_eq!(warned(&format!("{types} {spare}")), ["W0215 b"]);
    // A type that is never instantiated gets no warning.
    let other = "component Other { states c, d; init c; } Sys() <- new x . <tick(x)> (Node[a, b](x));";
    assert_eq!(warned(&format!("{types} {other}")), [""; 0]);
}

#[test]
fn ports_that_block_each_other_get_a_warning() {
    let turned = "states free, taken; init taken; free -take-> taken; taken -give-> free;";
    assert_eq!(warned(&locked(turned)), ["W0216 give", "W0216 enter"]);
    assert_eq!(warned(&locked(&turned.replace("init taken", "init free"))), [""; 0]);
    assert_eq!(warned(&locked(&format!("{turned} taken -> free;"))), [""; 0]);
    // The cause may be an unreachable state or an unused port.
    let lost = "states free, taken, lost; init free; lost -take-> taken; taken -give-> free;";
    assert_eq!(
        warned(&locked(&format!("{lost} free -> taken;"))),
        ["W0215 lost", "W0216 give", "W0216 enter"]
    );
    assert_eq!(warned(&locked(&format!("{lost} free -steal-> lost;"))), ["W0216 enter"]);
}

#[test]
fn ports_with_the_same_cause_share_a_warning() {
    let text = "component Door { states shut, open; init shut; open -pass-> open; shut -> shut; }
        component Man { states out, in1; init out; out -go-> in1; in1 -> out; }
        component Dog { states far, near; init far; far -run-> near; near -> far; }
        Sys() <- new d, m, h . <pass(d) go(m) run(h)> (Door(d), Man(m), Dog(h));";
    let lowered = load(text);
    let found: Vec<_> =
        lowered.diagnostics.iter().map(|diagnostic| (diagnostic.code.id, diagnostic.labels.len())).collect();
    // The labels are the man's port, the dog's port, the interaction and the door's port.
    assert_eq!(found, [("W0215", 1), ("W0216", 4)]);
}

#[test]
fn a_partner_that_can_be_of_several_types_is_ready_if_one_of_them_is() {
    let text = |start: &str| {
        format!(
            "component A {{ states a, b; init {start}; b -serve-> b; }}
             component B {{ states c; init c; c -serve-> c; }}
             component User {{ states idle; init idle; idle -call-> idle; }}
             Sys() <- new x, y . <call(x) serve(y)> (User(x), Server(y));
             Server(y) <- A(y) | B(y);"
        )
    };
    assert_eq!(warned(&text("b")), ["W0215 a"]);
    assert_eq!(warned(&text("a")), ["W0215 b"]);
}
