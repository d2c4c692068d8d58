//! Verdicts on LAbS systems through the library: evidence, and limits.

use std::time::Duration;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::{CheckEvent, Plan, check, defaults};
use paramcheck_interface::{CheckResult, End, Options, Reason, Verdict};
use paramcheck_labs::semantics::step::{Fairness, Rules};
use paramcheck_labs::syntax::number::Width;
use paramcheck_test_support::symbolic::{counts, method};
use paramcheck_test_support::verdicts::{is_rechecked, reason, steps};

use crate::suite::support::{Specimen, closed_set, decide, decide_within};

mod deadlock;
mod engine;
mod forged;
pub(super) mod known;
mod programs;
mod reference;
mod rules;

/// The length of a run to a runtime error, and the description of that error.
fn fault(result: &CheckResult) -> (usize, &str) {
    let trace = result.trace().unwrap();
    let End::Fault { message } = &trace.end else { panic!("{trace:?}") };
    (trace.steps.len(), message)
}

#[test]
fn a_runtime_error_prevents_proofs() {
    let text = "system { spawn = A: 1 }
        agent A { interface = x: 0; y: 1  Behavior = x <- 1; y <- 0; x <- x / y; Nil }
        check { Fine = always forall A a, y of a < 2  Wrong = always forall A a, x of a = 0
                Other = always forall A a, x of a / y of a < 9 }";
    let system = Specimen::new(text);
    let decision = decide(&system, Rules::default(), &Options::default()).unwrap();
    assert_eq!(fault(&decision.fault.unwrap()), (2, "division by zero in the step of A 0: x <- x / y"));
    let [fine, wrong, other] = decision.results.as_slice() else { panic!() };
    assert_eq!(reason(fine), Some(Reason::RuntimeError));
    assert_eq!(steps(wrong), Some(1));
    assert_eq!(reason(other), Some(Reason::RuntimeError));
    // A formula that cannot be evaluated affects only its own property.
    let system = Specimen::new(&text.replace("x <- x / y; ", ""));
    let decision = decide(&system, Rules::default(), &Options::default()).unwrap();
    assert!(decision.fault.is_none());
    assert_eq!(decision.results[0].verdict(), Verdict::Proved);
    assert_eq!(reason(&decision.results[2]), Some(Reason::RuntimeError));
    assert_eq!(decision.results[2].remarks, ["division by zero after 2 steps"]);
}

#[test]
fn initial_values_are_numbers_of_the_run() {
    let text = "system { environment = e: 40000  spawn = A: 1 } agent A { interface = x: 32766..32770  Behavior = Skip }
        check { Positive = always e > 0  Large = always forall A a, x of a > 0
                Smallest = always forall A a, x of a >= -32768 }";
    let system = Specimen::new(text);
    let results = |width| decide(&system, Rules { width, ..Rules::default() }, &Options::default());
    let width = |bits| Width::new(bits).unwrap();
    assert_eq!(results(width(16)).unwrap_err().to_string(), "the initial value 40000 of `e` is out of range");
    let proved = |width| -> Vec<bool> {
        let results = results(width).unwrap().results;
        results.iter().map(|one| one.verdict() == Verdict::Proved).collect()
    };
    assert_eq!(proved(width(32)), [true; 3]);
    // 40000 wraps around to -25536, 32768 to -32768.
    assert_eq!(proved(width(16).wrapping()), [false, false, true]);
    // The range is larger than the integer type, so each representable number is one initial value.
    let system = Specimen::new(
        "system { spawn = A: 1 } agent A { interface = x: 0..1000  Behavior = Skip }
        check { All = always forall A a, x of a >= 0 }",
    );
    let rules = Rules { width: width(8).wrapping(), ..Rules::default() };
    let [.., initial] = counts(&system.model(rules), &Options::default()).unwrap();
    assert_eq!(initial.unwrap(), "256");
}

/// The result for the only property of a model. A violation has the kind of end, the length of the trace, and
/// the number of states searched beyond it.
#[derive(Debug, PartialEq, Eq)]
enum Found {
    Holds,
    Open(Reason),
    Violated(End, usize, Option<usize>),
}

fn found(text: &str, max_states: usize, max_steps: Option<usize>) -> Found {
    let system = Specimen::new(text);
    let options = Options { max_states: Some(max_states), max_steps, ..Options::default() };
    let decision = decide(&system, Rules::default(), &options).unwrap();
    let [result] = decision.results.as_slice() else { panic!("one property") };
    match result.trace() {
        Some(trace) => Found::Violated(
            trace.end.clone(),
            trace.steps.len(),
            closed_set(result).map(|(states, _)| states),
        ),
        None => reason(result).map_or(Found::Holds, Found::Open),
    }
}

/// A model with one agent that counts, and then stops or loops.
fn counting(behavior: &str, property: &str) -> String {
    format!(
        "system {{ spawn = A: 1 }} agent A {{ interface = x: 0  Behavior = {behavior} }}
        check {{ P = {property} }}"
    )
}

const STOPS: &str = "x <- 1; x <- 2; Nil";
const TURNS: &str = "x <- 1; (x <- 2; x <- 3; Turn)\nTurn = x <- 2; x <- 3; Turn";

#[test]
fn violations_come_with_runs() {
    let of = |behavior, property: &str| found(&counting(behavior, property), 1_000, None);
    assert_eq!(of(STOPS, "always forall A a, x of a < 2"), Found::Violated(End::Deadlock, 2, None));
    assert_eq!(of(STOPS, "finally forall A a, x of a = 5"), Found::Violated(End::Deadlock, 2, None));
    let endless = of(TURNS, "finally forall A a, x of a = 5");
    assert!(matches!(endless, Found::Violated(End::Loop { .. }, 5, None)), "{endless:?}");
    assert_eq!(of(TURNS, "finally forall A a, x of a = 3"), Found::Holds);
    let never = of(TURNS, "fairly forall A a, x of a = 5");
    assert!(matches!(never, Found::Violated(End::Open, 0..=3, Some(2..))), "{never:?}");
    let again = of(TURNS, "fairly_inf forall A a, x of a = 1");
    assert!(matches!(again, Found::Violated(End::Open, 2, Some(2..=3))), "{again:?}");
    assert_eq!(of(TURNS, "fairly_inf forall A a, x of a = 2"), Found::Holds);
}

/// An agent that repeatedly counts `x` up to 400, and increments `y` after each round.
const LONG: &str = "(x < 400 -> x <- x + 1; Behavior) ++ (x = 400 -> (x, y <- 0, (y + 1) % 300; Behavior))";

fn status(behavior: &str, property: &str) -> CheckResult {
    let text = counting(behavior, property).replace("x: 0", "x: 0; y: 0");
    let system = Specimen::new(&text);
    let decision = decide(&system, Rules::default(), &Options::default()).unwrap();
    decision.results[0].clone()
}

#[test]
fn closed_sets_are_near_and_rechecked() {
    let closed = |behavior: &str, property: &str| {
        let result = status(behavior, property);
        (steps(&result).unwrap(), closed_set(&result).unwrap())
    };
    // Two paths lead to the same values, and only one of them can continue.
    let ways = "(x <- 1; x <- 2) ++ (x <- 1; Nil)";
    assert_eq!(closed(ways, "fairly_inf forall A a, x of a = 2"), (1, (1, true)));
    assert_eq!(closed(ways, "fairly forall A a, x of a = 2"), (1, (1, true)));
    // A long path leads into one closed set and a short path into another. Their order in the text must not
    // matter.
    let far = "(x <- 1; x <- 2; x <- 3; x <- 4; Nil)";
    let near = "(y <- 1; y <- 2; y <- 3; y <- 4; y <- 5; Nil)";
    let back = "(x <- 9; x <- 0; Behavior)";
    let wanted = "fairly_inf forall A a, x of a = 9";
    for behavior in [format!("{far} ++ {near} ++ {back}"), format!("{near} ++ {back} ++ {far}")] {
        let (steps, set) = closed(&behavior, wanted);
        assert!(steps == 1 && matches!(set, (4 | 5, true)), "{steps} {set:?}");
    }
    let deep = format!("{back} ++ (x <- 1; x <- 2; ((x <- 9; {far}) ++ {near}))");
    assert_eq!(closed(&deep, wanted), (3, (5, true)));
    // The set is too large to recheck, and the result records that.
    let (_, much) = closed(LONG, "fairly_inf forall A a, x of a = 401 and y of a = 7");
    assert!(matches!(much, (100_001.., false)), "{much:?}");
    // The search omits irrelevant variables, but the reference semantics does not.
    assert_eq!(closed(LONG, "fairly_inf forall A a, x of a = 401").1, (401, false));
}

/// The kind of the proof of a property.
fn proof(behavior: &str, property: &str) -> &'static str {
    let result = status(behavior, property);
    match method(&result) {
        "value analysis" => "values",
        _ if is_rechecked(&result) => "rechecked",
        _ => "explored",
    }
}

#[test]
fn proofs_are_rechecked_where_states_are_few() {
    let few = "x < 3 -> x <- x + 1; Behavior";
    for property in ["finally x of 0 = 2", "fairly x of 0 = 3", "fairly_inf x of 0 = 3"] {
        assert_eq!(proof(few, property), "rechecked", "{property}");
    }
    assert_eq!(proof(LONG, "fairly_inf x of 0 = 3"), "explored");
    assert_eq!(proof(LONG, "finally x of 0 = 3"), "rechecked");
    let values = "always x of 0 <= 400 and y of 0 < 300";
    let related = "always x of 0 != 401 or y of 0 = 7";
    assert_eq!(proof(LONG, values), "values");
    assert_eq!(proof(LONG, related), "values");
    let together = "x, y <- 1 - x, 1 - y; Behavior";
    assert_eq!(proof(together, "always x of 0 = y of 0"), "rechecked");
}

#[test]
fn value_analysis_proves_no_system_with_possible_runtime_errors() {
    // Judging by the possible values alone, the step might divide by 0.
    let safe = "(x = 0 -> (x, y <- 1, 1; Behavior)) ++ (x = 1 -> (x <- x / y; y <- 1; Behavior))";
    assert_eq!(proof(safe, "always x of 0 < 2"), "rechecked");
    let faulty = "x <- 1; x <- x / y";
    assert_eq!(reason(&status(faulty, "always x of 0 < 2")), Some(Reason::RuntimeError));
    // A system without an initial state yields no proof.
    let text = counting("Nil", "always x of 0 = 0") + " assume { Q = x of 0 = 1 }";
    let system = Specimen::new(&text);
    let decision = decide(&system, Rules::default(), &Options::default());
    assert_eq!(
        decision.unwrap_err().to_string(),
        "there is no initial state: no values satisfy all assumptions"
    );
}

#[test]
fn scopes_are_violated_with_runs() {
    let scope = |behavior, opens: &str, inside: &str| {
        found(&counting(behavior, &format!("{opens} (forall A a, x of a = 3), {inside}")), 1_000, None)
    };
    let one = "always forall A a, x of a = 1";
    let closed = scope(TURNS, "between (forall A a, x of a = 1) and", one);
    assert_eq!(closed, Found::Violated(End::Open, 3, None));
    let open = scope(TURNS, "from (forall A a, x of a = 1) until", one);
    assert_eq!(open, Found::Violated(End::Open, 2, None));
    let owing =
        "from (forall A a, x of a = 1) until (forall A a, x of a = 7), thereIs forall A a, x of a = 9";
    let endless = found(&counting(TURNS, owing), 1_000, None);
    assert!(matches!(endless, Found::Violated(End::Loop { .. }, _, None)), "{endless:?}");
    assert!(matches!(found(&counting(STOPS, owing), 1_000, None), Found::Violated(End::Deadlock, _, None)));
}

#[test]
fn fair_runs_leave_no_agent_out() {
    let result = |worker: &str, property: &str, fairness| {
        let text = format!(
            "system {{ environment = door: 1; done: 0  spawn = Clock: 1, Worker: 1 }}
            agent Clock {{ Behavior = door <-- 1 - door; Behavior }}
            agent Worker {{ Behavior = {worker} -> done <-- 1 }} check {{ P = {property} }}"
        );
        let system = Specimen::new(&text);
        let rules = Rules { fairness, ..Rules::default() };
        let decision = decide(&system, rules, &Options::default()).unwrap();
        let result = &decision.results[0];
        assert_eq!(reason(result), None, "{text}");
        assert!(result.trace().is_none_or(|trace| matches!(trace.end, End::Loop { .. })), "{text}");
        result.verdict() == Verdict::Proved
    };
    let scope = "from (done = 0) until (done = 2), thereIs done = 1";
    for property in ["finally done = 1", "eventually done = 1", scope] {
        // The clock may run alone. The worker is enabled always, infinitely often, or never.
        let of = |worker| {
            [Fairness::None, Fairness::Weak, Fairness::Strong].map(|fair| result(worker, property, fair))
        };
        assert_eq!(of("door >= 0"), [false, true, true], "{property}");
        assert_eq!(of("door = 1"), [false, false, true], "{property}");
        assert_eq!(of("door = 2"), [false, false, false], "{property}");
    }
    assert!(result("door = 1", "fairly done = 1", Fairness::None));
}

#[test]
fn a_lasso_closes_on_an_identical_process() {
    // The remaining process is equivalent at the first and second location, but syntactically different.
    for behavior in
        ["Skip; (Behavior ++ Nil)", "Skip; (Nil ++ Behavior ++ Nil)", "(Skip; Skip; Behavior) ++ Nil"]
    {
        let text = counting(behavior, "finally x of 0 = 1");
        let endless = found(&text, 1_000, None);
        assert!(matches!(endless, Found::Violated(End::Loop { .. }, 1.., None)), "{behavior}: {endless:?}");
    }
}

#[test]
fn a_step_with_very_many_choices_ends_at_the_limit_of_time() {
    let step = format!("x <- 0 * ({}); Nil", ["[0..30000]"; 8].join(" - "));
    for property in ["always forall A a, x of a = 0", "finally forall A a, x of a = 1"]
        .into_iter()
        .chain(["fairly forall A a, x of a = 1", "fairly_inf forall A a, x of a = 1"])
        .chain([
            "from (forall A a, x of a = 0) until (forall A a, x of a = 1), thereIs forall A a, x of a = 1",
        ])
    {
        let system = Specimen::new(&counting(&step, property));
        for max_steps in [None, Some(3)] {
            let budget = Budget::for_duration(Duration::from_millis(50));
            let options = Options { max_steps, ..Options::default() };
            let decision = decide_within(&system, Rules::default(), &options, &budget).unwrap();
            let is_rejected = max_steps.is_some() && property.starts_with("fairly");
            let expected = if is_rejected { Reason::Unsupported } else { Reason::TimeLimit };
            assert_eq!(reason(&decision.results[0]), Some(expected), "{property}, {max_steps:?}");
        }
    }
}

#[test]
fn a_hard_query_leaves_time_to_the_others() {
    let step = format!("x <- 0 * ({}); Nil", ["[0..30000]"; 8].join(" - "));
    let system = Specimen::new(&format!(
        "system {{ spawn = A: 1 }} agent A {{ interface = x: 0  Behavior = {step} }}
        check {{ Hard = fairly x of 0 = 1  Easy = always x of 0 = 1 }}"
    ));
    let budget = Budget::for_duration(Duration::from_millis(500));
    let decision = decide_within(&system, Rules::default(), &Options::default(), &budget).unwrap();
    let [hard, easy] = decision.results.as_slice() else { panic!() };
    assert_eq!((reason(hard), steps(easy)), (Some(Reason::TimeLimit), Some(0)));
    // The hard property gets the remaining time, and each property has its own timing.
    assert!(hard.elapsed > easy.elapsed);
}

#[test]
fn a_system_that_does_not_fit_has_no_result() {
    let sum = "x of 0 + ".repeat(5);
    let all = (0..12).fold(format!("{sum}1 > 0"), |inner, agent| format!("forall A a{agent}, {inner}"));
    let text = format!(
        "system {{ spawn = A: 30 }} agent A {{ interface = x: 0  Behavior = x <- 1 }} check {{ P = always {all} }}"
    );
    assert_eq!(found(&text, 1_000, None), Found::Open(Reason::Unsupported));
}

#[test]
fn the_seed_determines_a_simulation() {
    let system = Specimen::new(
        "system { spawn = A: 2 } agent A { interface = x: 0  Behavior = (x <- 1; Nil) ++ (x <- 2; Nil) }
        check { Ones = finally forall A a, x of a = 1  Small = always forall A a, x of a < 3 }",
    );
    let runs = |seed, threads| {
        let options =
            Options { simulate: Some(200), max_steps: Some(5), seed, threads, ..Options::default() };
        decide(&system, Rules::default(), &options).unwrap().results
    };
    let one = runs(1, 1);
    let again = runs(1, 3);
    let other = runs(2, 1);
    let held = |results: &[CheckResult]| results[0].details[0].value["held"].as_u64().unwrap();
    assert_eq!((held(&one), one[0].trace()), (held(&again), again[0].trace()));
    assert_ne!((held(&one), one[0].trace()), (held(&other), other[0].trace()));
    // The property holds in one of four runs on average.
    assert!((20..=80).contains(&held(&one)), "{one:?}");
    assert_eq!([one[0].verdict(), one[1].verdict()], [Verdict::Violated, Verdict::Unknown]);
}

#[test]
fn a_search_for_runtime_errors_that_gives_up_proves_nothing() {
    for (step, max_states) in
        [("y = 0 -> y <- 1 / (1 - y)", 40_000), ("y <- 1 / (2000 - x)", 40_000), ("y <- 0", 500)]
    {
        let system = Specimen::new(&format!(
            "system {{ spawn = A: 2 }}
            agent A {{ interface = x: 0; y: 0  Behavior = (x <- x + 1; Behavior) ++ ({step}; Behavior) }}
            check {{ P = fairly exists A a, x of a = 1 }}"
        ));
        let options = Options { max_states: Some(max_states), ..Options::default() };
        let result = decide(&system, Rules::default(), &options).unwrap().results.remove(0);
        assert_eq!(reason(&result), Some(Reason::StateLimit), "{step}");
        assert!(result.holds_unless_faulty, "{step}");
    }
}

#[test]
fn a_property_that_holds_is_announced_before_the_search_for_runtime_errors() {
    let system = Specimen::new(&counting("x <- 2 * x + 1; Behavior", "finally x of 0 = 1"));
    let model = system.model(Rules::default());
    let budget = Budget::unlimited();

    let mut verdicts = Vec::new();
    let mut receive = |event: CheckEvent<'_>| match event {
        CheckEvent::Interim(_) => budget.switch.stop(Stop::Interrupted),
        CheckEvent::Verdict(_, result) => verdicts.push((reason(result), result.holds_unless_faulty)),
        _ => {}
    };
    check(&model, &defaults(&model), &Plan::default(), &Options::default(), &budget, &mut receive).unwrap();
    assert_eq!(verdicts, [(Some(Reason::Interrupted), true)]);
}
