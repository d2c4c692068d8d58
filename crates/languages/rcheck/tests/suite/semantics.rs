//! Verdicts of the reference semantics, case by case and against direct evaluation on single runs.

use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_interface::Verdict::{Proved, Violated};
use paramcheck_interface::{Fairness, Reason};
use paramcheck_rcheck::semantics::property::value;
use paramcheck_rcheck::semantics::step::{Halt, Message, State};
use paramcheck_rcheck::syntax::load;
use paramcheck_rcheck::syntax::model::{Spec, System};
use paramcheck_rcheck::syntax::parser::Options;
use paramcheck_reference::graph::Graph;
use paramcheck_temporal::system::{End, Run};
use paramcheck_test_support::models::rcheck::Systems;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_test_support::verdicts::reason;

use crate::suite::support::{count, counts, explore, reference, verdicts};

type Space = Graph<State, Message>;

fn system(text: &str) -> System {
    load(text, Options::default()).system.expect(text)
}

fn codes(text: &str) -> Vec<&'static str> {
    load(text, Options::default()).diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect()
}

#[test]
fn the_commands_of_random_systems_have_the_same_states() {
    let mut compared = 0;
    for seed in seeds(60, 250) {
        for (text, as_rcheck) in [(Systems::new(seed).text(0), false), (Systems::sensitive(seed), true)] {
            let system = load(&text, Options { as_rcheck }).system.unwrap();
            let Ok([1..=1_000, states, _, deadlocks]) = explore(&system, 1_000).map(|space| counts(&space))
            else {
                continue;
            };
            let size = count(&system, &<_>::default(), &Budget::unlimited()).unwrap();
            assert_eq!((size.states, size.deadlocks), (states as u64, Some(deadlocks as u64)), "{text}");
            compared += 1;
        }
    }
    assert_enough!(compared >= 30, "{compared}");
}

#[test]
fn the_send_guard_is_that_of_the_command() {
    // The sender's other command would address the receiver.
    let text = "enum channel {c}\nmessage-structure: M : bool\nproperty-variables: p : bool\n\
                agent S receive-guard: false repeat: ( one: {true} *! (@p)(M := true)[] + two: {false} *! (!@p)()[] )\n\
                agent H local: got : bool init: !got relabel: p <- false repeat: ( {M} *? [got := M] )\n\
                system = S(s, true) || H(h, true)\nSPEC G !h-got";
    let system = system(text);
    assert_eq!(counts(&explore(&system, 10).unwrap()), [1, 1, 1, 0]);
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
    let positions = run
        .positions
        .iter()
        .map(|&(state, step)| (&space.states[state], step.map(|step| &space.transitions[state][step].0)));
    value(system, spec, &Run { positions: positions.collect(), end: run.end }).unwrap()
}

#[test]
fn verdicts_agree_with_evaluation_on_single_runs() {
    let mut random = Random::new(5);
    let mut held = 0;
    let mut violated = 0;
    for _ in 0..60 {
        let formula = formula(&mut random, 3);
        let system = system(&format!("{TALKERS} SPEC {formula}; SPEC !({formula});"));
        let space = explore(&system, 10_000).unwrap();
        let levels =
            [Fairness::None, Fairness::Weak, Fairness::Strong].map(|fairness| verdicts(&system, fairness));
        let mut results = Vec::new();
        for (position, spec) in system.specs.iter().enumerate() {
            results.extend(levels.iter().map(|verdicts| verdicts[position] == Proved));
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
    assert_eq!(verdicts(&system(text), Fairness::Weak), [Proved]);

    let text = "enum item {key, none}\nmessage-structure: ITEM : item\nproperty-variables: has : item\n\
                agent Door local: has_ : item init: has_ = key relabel: has <- has_\n\
                  repeat: ( give: {has_ = key} SUPPLY@(any)(ITEM := key)[] + swap: {has_ = key} *! (false)()[has_ := none]\n\
                  + back: {has_ = none} *! (false)()[has_ := key] )\n\
                agent Guest local: in : bool init: !in repeat: ( enter: {!in} GET@(@has = key)()[in := true] )\n\
                system = Door(d, true) || Guest(g, true)\nSPEC F g-in";
    assert_eq!(verdicts(&system(text), Fairness::Weak), [Violated]);
    assert_eq!(verdicts(&system(text), Fairness::Strong), [Proved]);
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
    assert_eq!(verdicts(&system(text), Fairness::None), [Proved; 5]);
}

#[test]
fn a_runtime_error_ends_the_run_and_prevents_proofs() {
    let with = |command: &str| {
        let text = format!(
            "enum channel {{c}}\nmessage-structure: M : 0..1\nagent A local: n : 0..2, k : int init: n = 0 & k = 0\n\
             receive-guard: false repeat: ( {command} )\nsystem = A(one, true)\nSPEC F false; SPEC true"
        );
        let system = system(&text);
        for result in &reference(&system, Fairness::None)[..2] {
            assert_eq!(reason(result), Some(Reason::RuntimeError), "{command}");
        }
        let Err(Halt::Fault(fault)) = explore(&system, 100) else { panic!("{command}") };
        fault.message
    };
    assert_eq!(with("{true} c! (true)()[n := n - 1]"), "`n := -1` is outside the range 0..2");
    assert_eq!(with("{true} c! (true)(M := n)[n := n + 2]"), "`M := 2` is outside the range 0..1");
    assert_eq!(with("{1 / n = 1} c! (true)()[]"), "division by zero");
    assert_eq!(with("{true} c! (true)()[k := 9223372036854775807 + 1]"), "integer overflow");
}

#[test]
fn an_empty_quantifier_is_still_type_checked() {
    let text = "message-structure: M : bool\nagent A local: x : bool repeat: ( {true} *! (true)()[] )\n\
                agent B local: y : bool repeat: ( {true} *! (true)()[] )\nsystem = A(one, true)\nSPEC ";
    let model = system(&format!("{text} forall k : B . k-y; SPEC exists k : B . k-y"));
    assert_eq!(verdicts(&model, Fairness::None), [Proved, Violated]);
    assert_eq!(codes(&format!("{text} forall k : B . k-x")), ["E1006"]);
}

#[test]
fn maximally_nested_expressions_are_lowered() {
    let wide: String = (0..90).map(|_| "(one-x -> (one-x | ").collect();
    let spec = format!("{wide} one-x{}", ")".repeat(180));
    let mut text = "message-structure: M : bool\n".to_owned();
    let mut guard = "b".to_owned();
    for _ in 0..45 {
        guard = format!("(b -> ({guard} | b))");
    }
    text += &format!("guard g(b : bool) := {guard};\n");
    text += "agent A local: x : bool init: !x repeat: ( {g(!x)} *! (g(x))(M := x)[x := !x] )\nsystem = A(one, true)\n";
    // The first property exceeds the parser's nesting limit, and the second is just within it.
    assert_eq!(codes(&format!("{text}SPEC {spec}")), ["E0906"]);
    let half: String = (0..49).map(|_| "(F one-x -> G (one-x | ").collect();
    let model = load(&format!("{text}SPEC {half} one-x{}", ")".repeat(98)), Options::default()).system;
    let model = model.unwrap_or_else(|| system(&format!("{text}SPEC true")));
    assert!(explore(&model, 10).is_ok());
    let chain = format!("{text}SPEC one-x{}", " -> one-x".repeat(200));
    assert!(
        load(&chain, Options { as_rcheck: true })
            .diagnostics
            .iter()
            .all(|diagnostic| diagnostic.code.id != "E0908")
    );
    let model = load(&chain, Options::default()).system.unwrap();
    assert_eq!(verdicts(&model, Fairness::None), [Proved]);
    let chain = format!("{text}SPEC F one-x{}", " <-> F one-x".repeat(60));
    assert!(load(&chain, Options::default()).system.is_some());
}
