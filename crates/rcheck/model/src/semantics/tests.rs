//! Tests of the communication rules, case by case, and of the property checker against direct evaluation on
//! single runs.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_temporal::system::{End, Run};
use pretty_assertions::assert_eq;

use super::check::{Fairness, ReferenceResult, check};
use super::explore::{Space, explore};
use super::initial::initial_states;
use super::property::value;
use super::step::{NotReady, Reason, Role, offers, steps};
use crate::load;
use crate::model::{Spec, System};
use crate::parser::Options;

fn system(text: &str) -> System {
    let loaded = load(text, Options::default());
    assert!(loaded.system.is_some(), "{:#?}", loaded.diagnostics);
    loaded.system.unwrap()
}

fn explored(system: &System) -> Space {
    explore(system, 10_000, &Budget::unlimited()).unwrap()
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
fn the_send_guard_is_that_of_the_command() {
    // The sender's other command would address the receiver.
    let text = "enum channel {c}\nmessage-structure: M : bool\nproperty-variables: p : bool\n\
                agent S receive-guard: false repeat: ( one: {true} *! (@p)(M := true)[] + two: {false} *! (!@p)()[] )\n\
                agent H local: got : bool init: !got relabel: p <- false repeat: ( {M} *? [got := M] )\n\
                system = S(s, true) || H(h, true)\nSPEC G !h-got";
    let system = system(text);
    let space = explored(&system);
    assert_eq!((space.states.len(), space.transitions()), (1, 1));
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

const TALKERS: &str = "message-structure: N : bool
    agent Talker local: spoke : bool init: !spoke
      repeat: ( say: {true} *! (false)(N := spoke)[spoke := !spoke] + hear: {spoke} *? []; stop: {N} *? [] )
    agent Deaf repeat: ( shout: {true} *! (true)(N := true)[]; mutter: {true} *! (false)()[] )
    system = Talker(a, true) || Talker(b, true) || Deaf(d, true)
    ";

fn formula(random: &mut Random, depth: u64) -> String {
    const ATOMS: [&str; 8] =
        ["a-spoke", "b-spoke", "a-say", "b-hear", "d-shout", "a-automaton-state = 1", "true", "b-stop"];
    const OBSERVATIONS: [&str; 5] =
        ["sender = a", "sender != d & N = true", "!(N = true)", "forall(false)", "chan = * & !N"];
    let kind = if depth == 0 { 0 } else { random.below(12) };
    let mut inner = || formula(random, depth - 1);
    match kind {
        1 => format!("!({})", inner()),
        2 => format!("(({}) & ({}))", inner(), inner()),
        3 => format!("(({}) | ({}))", inner(), inner()),
        4 => format!("(({}) <-> ({}))", inner(), inner()),
        5 => format!("(X ({}))", inner()),
        6 => format!("(F ({}))", inner()),
        7 => format!("(G ({}))", inner()),
        8 => format!("(({}) U ({}))", inner(), inner()),
        9 => format!("(({}) R ({}))", inner(), inner()),
        10 => format!("(({}) W ({}))", inner(), inner()),
        11 => {
            let body = inner();
            let observation = OBSERVATIONS[random.below(OBSERVATIONS.len() as u64) as usize];
            match random.below(2) {
                0 => format!("(<<{observation}>> ({body}))"),
                _ => format!("([[{observation}]] ({body}))"),
            }
        }
        _ => ATOMS[random.below(ATOMS.len() as u64) as usize].to_owned(),
    }
}

/// Generates a random run that continues until it stops or repeats a position.
fn lasso(random: &mut Random, space: &Space) -> Run<usize, usize> {
    let mut positions = Vec::new();
    let mut state = 0;
    loop {
        let count = space.transitions[state].len() as u64;
        if count == 0 {
            positions.push((state, None));
            return Run { positions, end: End::Stops };
        }
        let step = random.below(count) as usize;
        if let Some(first) = positions.iter().position(|known| *known == (state, Some(step))) {
            return Run { positions, end: End::Loop(first) };
        }
        positions.push((state, Some(step)));
        state = space.transitions[state][step].1;
    }
}

fn satisfies(system: &System, space: &Space, spec: &Spec, run: &Run<usize, usize>) -> Option<bool> {
    value(system, spec, &space.follow(run).expect("a run")).unwrap()
}

#[test]
fn verdicts_agree_with_evaluation_on_single_runs() {
    let mut random = Random::new(5);
    let mut held = 0;
    let mut violated = 0;
    for _ in 0..60 {
        let formula = formula(&mut random, 3);
        let system = system(&format!("{TALKERS} SPEC {formula}; SPEC !({formula});"));
        let space = explored(&system);
        let mut results = Vec::new();
        for spec in &system.specs {
            for fairness in [Fairness::None, Fairness::Weak, Fairness::Strong] {
                let result = check(&system, &space, spec, fairness);
                if let ReferenceResult::Violated(lasso) = &result {
                    assert_eq!(satisfies(&system, &space, spec, lasso), Some(false), "{formula}: {lasso:?}");
                }
                results.push(matches!(result, ReferenceResult::Holds));
            }
            if results[results.len() - 3] {
                held += 1;
                for _ in 0..20 {
                    let lasso = lasso(&mut random, &space);
                    assert_eq!(satisfies(&system, &space, spec, &lasso), Some(true), "{formula}: {lasso:?}");
                }
            } else {
                violated += 1;
            }
        }
        // A property of all runs also holds under weak fairness, and then also under strong fairness.
        assert!(results[..3].is_sorted() && results[3..].is_sorted(), "{formula}: {results:?}");
        // A fair run exists, and it violates either the formula or its negation.
        assert!(!(results[2] && results[5]), "{formula}");
    }
    assert!(held > 10 && violated > 10, "{held} {violated}");
}

#[test]
fn strong_fairness_excludes_more_runs_than_weak() {
    // The door is open infinitely often, but not continuously.
    let text = "enum channel {c}\nmessage-structure: M : bool\n\
                agent Door local: open : bool init: open receive-guard: false repeat: ( {true} *! (false)()[open := !open] )\n\
                agent Guest local: in : bool init: !in repeat: ( enter: {!in} *! (false)()[in := true] )\n\
                system = Door(d, true) || Guest(g, true)\nSPEC F g-in";
    let first = system(text);
    let space = explored(&first);
    assert_eq!(check(&first, &space, &first.specs[0], Fairness::Weak), ReferenceResult::Holds);
    let text = "enum item {key, none}\nmessage-structure: ITEM : item\nproperty-variables: has : item\n\
                agent Door local: has_ : item init: has_ = key relabel: has <- has_\n\
                  repeat: ( give: {has_ = key} SUPPLY@(any)(ITEM := key)[] + swap: {has_ = key} *! (false)()[has_ := none]\n\
                  + back: {has_ = none} *! (false)()[has_ := key] )\n\
                agent Guest local: in : bool init: !in repeat: ( enter: {!in} GET@(@has = key)()[in := true] )\n\
                system = Door(d, true) || Guest(g, true)\nSPEC F g-in";
    let other = system(text);
    let space = explored(&other);
    assert!(matches!(check(&other, &space, &other.specs[0], Fairness::Weak), ReferenceResult::Violated(_)));
    assert_eq!(check(&other, &space, &other.specs[0], Fairness::Strong), ReferenceResult::Holds);
}

#[test]
fn an_observation_of_a_missing_field_is_false() {
    let text = "enum channel {c}\nmessage-structure: M : bool, K : bool\n\
                agent S receive-guard: false repeat: ( {true} c! (true)(M := true)[] )\n\
                system = S(s, true)\n\
                SPEC G [[K = true | K = false | K != true]] false;\n\
                SPEC G ((<<!(K = true) & sender = s & producer = s & initiator = s & chan = c>> true));\n\
                SPEC G [[getter = s | supplier = s | p2p | getter != s]] false;\n\
                SPEC G ((<<true>> true)); SPEC PROGRESS & G PROGRESS;";
    let system = system(text);
    let space = explored(&system);
    for spec in &system.specs {
        assert_eq!(check(&system, &space, spec, Fairness::None), ReferenceResult::Holds, "{}", spec.text);
    }
    assert_eq!(system.specs.len(), 5);
}

#[test]
fn a_runtime_error_ends_the_run_and_prevents_proofs() {
    let with = |command: &str| {
        let text = format!(
            "enum channel {{c}}\nmessage-structure: M : 0..1\nagent A local: n : 0..2, k : int init: n = 0 & k = 0\n\
             receive-guard: false repeat: ( {command} )\nsystem = A(one, true)\nSPEC F false; SPEC true"
        );
        let system = system(&text);
        let space = explored(&system);
        let results = system.specs.iter().map(|spec| check(&system, &space, spec, Fairness::None));
        assert_eq!(
            results.collect::<Vec<_>>(),
            [ReferenceResult::Fault, ReferenceResult::Fault],
            "{command}"
        );
        space.fault.unwrap().1.message
    };
    assert_eq!(with("{true} c! (true)()[n := n - 1]"), "`n := -1` is outside the range 0..2");
    assert_eq!(with("{true} c! (true)(M := n)[n := n + 2]"), "`M := 2` is outside the range 0..1");
    assert_eq!(with("{1 / n = 1} c! (true)()[]"), "division by zero");
    assert_eq!(with("{true} c! (true)()[k := 9223372036854775807 + 1]"), "integer overflow");
}
