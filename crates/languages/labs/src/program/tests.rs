//! Unit tests of the engine.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::pack::{FieldId, Layout};
use paramcheck_explicit::result::{Incomplete, Limits};
use paramcheck_explicit::system::State;
use pretty_assertions::assert_eq;

use super::Unsupported;
use super::analysis::analyze;
use super::code::{Choices, Code, Context};
use super::compile::Compiler;
use super::engine::{Engine, Outcome};
use super::machine::value_set;
use super::reduce::Reductions;
use super::tabulate::Tabulator;
use super::triples::{Texts, encode, table};
use super::values::Values;
use super::word::UNDEFINED;
use crate::semantics::step::Rules;
use crate::syntax::model::System;
use crate::syntax::number::Width;
use crate::syntax::{Parameters, load};

fn system(text: &str) -> System {
    let loaded = load(text, &Parameters::new());
    loaded.system.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics))
}

/// The values of a system's cells, as intervals and whether undefined.
fn values_of(text: &str) -> Vec<(Vec<(i64, i64)>, bool)> {
    let system = system(text);
    let triples = encode(&system, &Budget::unlimited()).expect("it is small");
    let values = analyze(&system, &triples, Width::default(), &Budget::unlimited()).expect("no limit");
    values.iter().map(|set| (set.intervals().to_vec(), set.is_undefined)).collect()
}

#[test]
fn a_tail_call_shares_the_triples_of_its_definition() {
    let text = "system { spawn = A: 1 }
        agent A { interface = x: 0
          Behavior = (x = 0 -> x <- 1; Behavior) ++ (x = 1 -> x <- 0; Behavior) }";
    let system = system(text);
    let all = encode(&system, &Budget::unlimited()).expect("it is small");
    let structure = all.iter().next().expect("a kind");
    assert_eq!(structure.triples.len(), 2);
    // The final location, and the location that offers both triples.
    assert_eq!(structure.components.iter().next().expect("a component").locations.len(), 2);
}

#[test]
fn parallel_operands_do_not_multiply() {
    // Eight operands of two steps each have 3^8 process terms, but only a few more triples than steps.
    let operand = |number: usize| format!("(x{number} <- 1; x{number} <- 2)");
    let operands: Vec<String> = (0..8).map(operand).collect();
    let attributes: Vec<String> = (0..8).map(|number| format!("x{number}: 0")).collect();
    let attributes = attributes.join("; ");
    let operands = operands.join(" || ");
    let text = format!(
        "system {{ spawn = A: 1 }}
         agent A {{ interface = {attributes} Behavior = ({operands}); Behavior }}"
    );
    let system = system(&text);
    let all = encode(&system, &Budget::unlimited()).expect("it is small");
    let structure = all.iter().next().expect("a kind");
    // Two triples for each operand, and a copy of its first triple that starts the other operands.
    assert_eq!((structure.triples.len(), structure.components.len()), (24, 9));
    let engine = Engine::new(&system, Rules::default(), &Budget::unlimited()).expect("it fits");
    let counts = engine.explore(None, &Limits::new(&Budget::unlimited())).expect("it has states");
    // Each round has all combinations of start, middle and end, except that of all operands at the end. The
    // first round differs from later ones only in states where some operand is at its start.
    let round = 3u64.pow(8) - 1;
    assert_eq!((counts.states, counts.stuck_stores), (2 * round - (2u64.pow(8) - 1), 0));
}

#[test]
fn triples_are_written_as_a_table() {
    let text = "system { spawn = A: 1 }
agent A { interface = x: 0  Behavior = x = 0 => (x <- 1 || Skip); x <- 2 }";
    let system = system(text);
    let all = encode(&system, &Budget::unlimited()).expect("it is small");
    let texts = Texts { system: &system, text, rules: Rules::default() };
    let lines = table(texts, &all, &Budget::unlimited()).expect("there is no limit");
    let (_, lines) = lines.split_once("\ntriples\n").expect("there are some");
    assert_eq!(
        lines,
        "  ⟨1 · ·⟩  x = 0        x <- 1  ⟨w 0 6⟩
  ⟨2 · ·⟩  x = 0        Skip    ⟨w 5 0⟩
  ⟨3 · ·⟩  not (x = 0)  Skip    ⟨0 · ·⟩
  ⟨4 · ·⟩               x <- 2  ⟨0 · ·⟩
  ⟨· 5 ·⟩               x <- 1  ⟨· 0 ·⟩
  ⟨· · 6⟩               Skip    ⟨· · 0⟩

locations
  pc0 =     0
  pc0 = 1,2,3  initial
  pc0 =     4
  pc0 =     w  waits, then 4
  pc1 = 0  initial
  pc1 = 5
  pc2 = 0  initial
  pc2 = 6
"
    );
}

#[test]
fn values_are_found_under_guards() {
    let counter = "system { spawn = A: 1 }
        agent A { interface = x: 0; y: undef  Behavior = x < 100 -> { x <- x + 1; y <- x % 7 - 20 }; Behavior }";
    // The set is widened, and then narrowed by the guard.
    assert_eq!(values_of(counter), [(vec![(0, 100)], false), (vec![(-20, -14)], true)]);
    let signs = "system { spawn = A: 2 }
        stigmergy S { link = true  d: [-1, 1] }
        agent A { interface = n: 0..3; m: id  stigmergies = S  Behavior = n <- (n + d) % 3; Behavior }";
    let sign = (vec![(-1, -1), (1, 1)], false);
    let [n, m0, m1] = [(0, 2), (0, 0), (1, 1)].map(|item| (vec![item], false));
    assert_eq!(values_of(signs), [n.clone(), m0, sign.clone(), n, m1, sign]);
    let endless = "system { environment = e: 0  spawn = A: 1 }
        agent A { interface = x: 0  Behavior = e <-- e + 1; Behavior }";
    assert_eq!(values_of(endless), [(vec![(0, 32767)], false), (vec![(0, 0)], false)]);
}

#[test]
fn assumptions_narrow_the_environment() {
    let text = "system { environment = e: 0..100  spawn = A: 1 }
        agent A { interface = x: 0  Behavior = x <- e }
        assume { E = e > 3 and e <= 6 }";
    assert_eq!(values_of(text), [(vec![(4, 6)], false), (vec![(0, 0), (4, 6)], false)]);
}

#[test]
fn sets_of_values_have_few_intervals() {
    let mut values = Values::none();
    for number in 0..20 {
        values.add(number * number, number * number);
    }
    assert_eq!(values.intervals().len(), super::values::MAX_INTERVALS);
    assert_eq!(values.bounds(), Some((0, 361)));
    values.add(2, 400);
    assert_eq!(values.intervals(), [(0, 400)]);
    let values = Values::between(0, 5);
    assert_eq!(values.without(3).intervals(), [(0, 2), (4, 5)]);
    assert_eq!(values.meet(&Values::between(4, 9)).intervals(), [(4, 5)]);
    assert!(values.meet(&Values::undefined()).has_no_number());
}

#[test]
fn packing_is_injective_and_never_truncates() {
    let mut gaps = Values::one(-5);
    gaps.add(3, 4);
    gaps.add(1_000, 1_000);
    let fields = [gaps.clone().or_undefined(true), Values::between(-3, 60_000), Values::one(9), gaps];
    let layout = Layout::new(fields.iter().map(value_set));
    assert_eq!((layout.bits(), layout.words()), (3 + 16 + 2, 1));
    for all in [[UNDEFINED, -3, 9, 4], [3, 60_000, 9, -5], [1_000, 77, 9, 1_000], [-5, 0, 9, 3]] {
        let mut state = layout.pack_values(&all).expect("there is room");
        let mut unpacked = Vec::new();
        layout.unpack_values(state.words(), &mut unpacked);
        assert_eq!(unpacked, all);
        for (field, word) in [(0, 5), (0, 999), (1, -4), (1, 60_001), (2, 10), (3, UNDEFINED)] {
            assert!(!layout.set_value(state.words_mut(), FieldId::new(field), word), "{field} {word}");
        }
        assert_eq!(layout.pack_values(&all), Some(state));
    }
}

#[test]
fn tables_have_the_words_of_their_expressions() {
    let text = "system { spawn = A: 2 }
        agent A { interface = x: [-2, 0, 3]; y: undef  Behavior = y <- x }
        check { P = always forall A a, exists A b, x of a / y of b >= 1 or y of a = 3 }";
    let system = system(text);
    let triples = encode(&system, &Budget::unlimited()).expect("it is small");
    let values = analyze(&system, &triples, Width::default(), &Budget::unlimited()).expect("no limit");
    let code = Compiler::new(&system, Width::default()).formula(&system.properties[0].formula);
    let tabulated = Tabulator::new(&values, Width::default()).tabulated(code.clone());
    assert!(matches!(tabulated, Code::Table(..)));
    // Values inside and outside the table.
    let all = [-3, -2, 0, 1, 3, 4, UNDEFINED];
    for number in 0..all.len().pow(4) {
        let cell = |at: u32| all[number / all.len().pow(at) % all.len()];
        let cells: Vec<i64> = (0..4).map(cell).collect();
        let word = |code: &Code| {
            let mut choices = Choices::default();
            let cells = cells.as_slice();
            code.word(&mut Context { cells, locals: &[], choices: &mut choices, width: Width::default() })
        };
        assert_eq!(word(&tabulated), word(&code), "{cells:?}");
    }
}

#[test]
fn reaching_a_limit_gives_unknown() {
    let text = "system { environment = e: 0  spawn = A: 2 }
        agent A { interface = x: 0  Behavior = e <-- (e + 1) % 20000; Behavior }
        check {
          Small = always e < 20000
          Ends = eventually e = 19999
          Comes = fairly_inf e = 19999
          Scope = from (e = 1) until (e = 2), always e = 1
        }";
    let system = system(text);
    let engine = Engine::new(&system, Rules::default(), &Budget::unlimited()).expect("it fits");
    let unlimited = Budget::unlimited();
    let few = Limits { max_states: 1_000, ..Limits::new(&unlimited) };
    let stopped = Budget::unlimited();
    stopped.switch.stop(Stop::Time);
    for property in &system.properties {
        let outcome = engine.decide(property, Reductions::default(), &Limits::new(&Budget::unlimited()));
        assert!(matches!(outcome, Ok(Outcome::Holds(states)) if states >= 20_000), "{}", property.name);
        let outcome = engine.decide(property, Reductions::default(), &few);
        assert_eq!(outcome, Ok(Outcome::Unknown(Incomplete::States)), "{}", property.name);
        let outcome = engine.decide(property, Reductions::default(), &Limits::new(&stopped));
        let is_stopped = matches!(
            outcome,
            Ok(Outcome::Unknown(Incomplete::Stopped(Stop::Time)))
                | Err(super::Unsupported::Stopped(Stop::Time))
        );
        assert!(is_stopped, "{}: {outcome:?}", property.name);
    }
}

#[test]
fn liveness_counterexamples_are_shortest_lassos() {
    let text = "system { environment = e: 0  spawn = A: 1 }
        agent A { interface = x: 0  Behavior = e <-- if e < 5 then e + 1 else e - 2; Behavior }
        check { Nine = eventually e = 9  Zero = fairly_inf e = 0 }";
    let system = system(text);
    let engine = Engine::new(&system, Rules::default(), &Budget::unlimited()).expect("it fits");
    let violated = |at: usize| match engine.decide(
        &system.properties[at],
        Reductions::default(),
        &Limits::new(&Budget::unlimited()),
    ) {
        Ok(Outcome::Violated(evidence)) => evidence,
        other => panic!("{other:?}"),
    };
    let lasso = violated(0);
    let values = |position: usize| lasso.steps[position].store.cells[0];
    // The prefix is 0 1 2 3, and the cycle is 3 4 5 3.
    assert_eq!((lasso.len(), lasso.cycle, values(3), values(6)), (6, Some(3), Some(3), Some(3)));
    let never = violated(1);
    // From 1, five values are reachable, and 0 is not among them.
    assert_eq!((never.len(), never.searched), (1, Some(5)));
    assert_eq!(never.steps[0].label, None);
    assert_eq!(system.agents.indices().map(Idx::index).collect::<Vec<_>>(), [0]);
}

#[test]
fn limits_hold_before_anything_is_explored() {
    let alternatives: Vec<String> = (0..2_000).map(|number| format!("x <- {number}")).collect();
    let text = format!(
        "system {{ spawn = A: 1 }} agent A {{ interface = x: 0  Behavior = ({}); Behavior }}",
        alternatives.join(" ++ ")
    );
    let system = system(&text);
    let mut reasons = Vec::new();
    let mut checks = 0;
    let budget = |checks| Budget::unlimited().with_work(checks);
    while let Err(reason) = Engine::new(&system, Rules::default(), &budget(checks)) {
        reasons.push(reason);
        checks += 1;
    }
    // Computing triples, locations and values each checks the budget periodically.
    assert!(reasons.iter().all(|reason| *reason == Unsupported::Stopped(Stop::Work)), "{reasons:?}");
    assert!(reasons.len() > 10, "{}", reasons.len());
}

#[test]
fn a_counterexample_is_kept_when_shortening_hits_a_limit() {
    let text = "system { spawn = A: 3 }
        stigmergy S { link = true  s: 0 }
        agent A { stigmergies = S  Behavior = s < 3 -> s <~ s + 1; Behavior }
        check {
          Low = always forall A a, s of a < 2
          End = eventually forall A a, s of a = 9
          Back = fairly_inf forall A a, s of a = 0
        }";
    let system = system(text);
    let engine = Engine::new(&system, Rules::default(), &Budget::unlimited()).expect("it fits");
    for property in &system.properties {
        let mut is_found = false;
        let mut has_begun = false;
        let mut were_open = 0;
        for checks in 0..60 {
            let budget = Budget::unlimited().with_work(checks);
            let outcome = engine.decide(property, Reductions::default(), &Limits::new(&budget));
            let is_violated = matches!(outcome, Ok(Outcome::Violated(_)));
            let is_lost = is_found && !is_violated || has_begun && outcome.is_err();
            assert!(!is_lost, "{}, {checks} looks: {outcome:?}", property.name);
            has_begun |= outcome.is_ok();
            is_found = is_violated;
            were_open += usize::from(!is_found);
        }
        assert!(is_found && were_open > 0, "{}: {is_found} {were_open}", property.name);
    }
}

/// The outcomes of the properties of a system with one agent, a variable `e` of the environment, and an attribute `x`.
fn outcomes(
    e: i64,
    behavior: &str,
    properties: &str,
    depth: Option<usize>,
    max_states: usize,
) -> Vec<Outcome> {
    let system = system(&format!(
        "system {{ environment = e: {e}  spawn = A: 1 }}
        agent A {{ interface = x: 0  Behavior = {behavior} }}
        check {{ {properties} }}"
    ));
    let budget = Budget::unlimited();
    let engine = Engine::new(&system, Rules::default(), &budget).expect("it fits");
    let limits = Limits { depth, max_states, ..Limits::new(&budget) };
    let decide = |property| engine.decide(property, Reductions::default(), &limits).expect("it has states");
    system.properties.iter().map(decide).collect()
}

/// The kind of each outcome, and the length of its trace.
fn traces(outcomes: &[Outcome]) -> Vec<(&'static str, usize)> {
    let trace = |outcome: &Outcome| match outcome {
        Outcome::Violated(evidence) => ("violated", evidence.len()),
        Outcome::Fault(_, evidence) => ("fault", evidence.len()),
        other => panic!("{other:?}"),
    };
    outcomes.iter().map(trace).collect()
}

#[test]
fn a_scope_counts_each_state_once_per_phase() {
    // The state with e = 0 occurs inside and outside of a scope.
    let properties =
        "P = between (e = 1) and (e = 2), always e < 2  Q = from (e = 1) until (e = 2), thereIs e = 1";
    for max_states in [4, usize::MAX] {
        assert_eq!(
            outcomes(0, "e <-- [0..3]; Behavior", properties, None, max_states),
            [4, 4].map(Outcome::Holds)
        );
    }
}

#[test]
fn a_bounded_scope_holds_one_step_beyond_its_depth() {
    let property = "P = between (e = 1) and (e = 2), always e = 1";
    let within = |steps| outcomes(0, "e <-- [1..3]; Behavior", property, Some(steps), usize::MAX);
    assert_eq!([within(1), within(2)], [[Outcome::Within(3)], [Outcome::Holds(3)]]);
}

#[test]
fn a_bounded_proof_holds_without_the_bound() {
    let scopes = ["from (e = 1) until (e = 2)", "between (e = 1) and (e = 2)"];
    let scoped = ["always e < 2", "thereIs e = 3", "thereIs e = 1"];
    let scoped = scopes.iter().flat_map(|scope| scoped.map(|within| format!("{scope}, {within}")));
    let mut proved = 0;
    let mut only_within = 0;
    for property in scoped.chain(["always e < 4", "eventually e = 3", "finally e = 3"].map(String::from)) {
        for behavior in ["e <-- 1; Behavior", "e <-- 1; e <-- 3", "e <-- [0..4]; Behavior"] {
            let outcome =
                |depth| outcomes(0, behavior, &format!("P = {property}"), depth, usize::MAX).remove(0);
            let holds = matches!(outcome(None), Outcome::Holds(_));
            match outcome(Some(20)) {
                Outcome::Holds(_) if holds => proved += 1,
                Outcome::Holds(_) => panic!("{property} is proved of {behavior}"),
                Outcome::Within(_) if !holds => only_within += 1,
                _ => {}
            }
        }
    }
    assert!(proved > 5 && only_within > 0, "{proved} {only_within}");
}

#[test]
fn the_state_limit_does_not_hide_a_runtime_error() {
    let behavior = "(e <-- 1 / e; Behavior) ++ (x <- (x + 1) % 50; Behavior)";
    let properties = "P = from (e = 1) until (e = 2), always x of 0 < 55
        Q = ltl G x of 0 < 55
        R = ltl G F x of 0 < 55
        S = always x of 0 < 55";
    assert_eq!(traces(&outcomes(0, behavior, properties, None, 5)), [("fault", 1); 4]);
    assert_eq!(traces(&outcomes(0, behavior, "S = always x of 0 < 55", Some(20), 5)), [("fault", 1)]);
}

#[test]
fn a_nearer_error_in_a_condition_hides_no_violation() {
    let behavior = "(e <-- 0; Behavior) ++ (x <- (x + 1) % 50; Behavior)";
    let traces = |properties, depth| traces(&outcomes(1, behavior, properties, depth, usize::MAX));
    let properties = "P = from (e = 1) until (e = 2), always x of 0 / e < 3  Q = always x of 0 / e < 3";
    assert_eq!(traces(properties, None), [("violated", 3); 2]);
    assert_eq!(traces(properties, Some(5)), [("violated", 3); 2]);
    assert_eq!(traces("P = ltl G x of 0 / e < 3  Q = ltl G !(x of 0 / e >= 3)", None), [("violated", 3); 2]);
    let property = "P = from (e = 1) until (e = 2), always x of 0 + 0 / (3 - x of 0) < 1";
    assert_eq!(traces(property, None), [("violated", 1)]);
}
