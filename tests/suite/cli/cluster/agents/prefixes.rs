//! LAbS with `--max-steps` or LTL safety properties: a cluster gives the same results as a single process.

use paramcheck_base::cluster::Cluster;
use paramcheck_interface::{End, Kind, Model, Options, Reason, Status};
use paramcheck_test_support::scale::{every, seeds};
use paramcheck_test_support::simulate;
use paramcheck_test_support::symbolic::{counts, method};
use paramcheck_test_support::verdicts::{reason, steps};
use serde_json::Value;

use super::losses::Failing;
use super::{FAULTY_LABS, assert_same, decide, essence, examples, load, together};
use crate::suite::cli::{file, folder, run};

/// All runs end after eight steps.
const COUNTERS: &str = "system { spawn = A: 2 }
agent A { interface = x: 0
    Behavior = x < 4 -> x <- x + 1; Behavior }";

const OPEN_SCOPE: &str = "from (x of 0 = 1) until (false), thereIs x of 1 = 7";
const TRUE_SCOPE: &str = "from (x of 0 = 2) until (false), always x of 0 > 1";

/// A system, a property, the maximum number of steps, and the expected prefix of the [`result`].
const CASES: [(&str, &str, Option<usize>, &str); 16] = [
    (COUNTERS, "always x of 0 + x of 1 < 7", Some(6), "Bounded"),
    (COUNTERS, "always x of 0 + x of 1 < 7", Some(7), "violated in 7"),
    (COUNTERS, "always 9 / (6 - x of 0 - x of 1) > 0", Some(8), "RuntimeError"),
    (COUNTERS, TRUE_SCOPE, Some(8), "Bounded"),
    (COUNTERS, TRUE_SCOPE, Some(9), "proved, 25 states"),
    (COUNTERS, OPEN_SCOPE, Some(7), "Bounded"),
    (COUNTERS, OPEN_SCOPE, Some(8), "violated in 8"),
    (FAULTY_LABS, "always y of 0 < 200", Some(38), "Bounded"),
    (FAULTY_LABS, "always y of 0 < 200", Some(39), "fault in 39"),
    (COUNTERS, "ltl G x of 0 + x of 1 < 9", None, "proved, 25 states"),
    (COUNTERS, "ltl G x of 0 + x of 1 < 7", None, "violated in 7"),
    (COUNTERS, "ltl G (x of 0 = 2 -> X x of 0 > 1)", None, "proved, 25 states"),
    (COUNTERS, "ltl G (x of 0 + x of 1 = 8 -> X X x of 0 = 0)", None, "violated in 8"),
    (COUNTERS, "ltl G !(9 / (6 - x of 0 - x of 1) < 0)", None, "RuntimeError"),
    (FAULTY_LABS, "ltl G y of 0 < 200", None, "fault"),
    (FAULTY_LABS, "ltl G (x of 0 = 2 -> G !(y of 0 = 200))", None, "fault"),
];

/// Replaces the properties of the model `text` with `checks`.
fn with_checks(text: &str, checks: &str) -> String {
    format!("{}\ncheck {{ {checks} }}", text.split("check {").next().unwrap())
}

fn result(cluster: Option<&dyn Cluster>, model: &dyn Model, name: &str, options: &Options<'_>) -> String {
    let found = decide(model, &[name, "fault"], &Options { cluster, ..*options });
    if let Some(trace) = found[0].trace() {
        let stops = if matches!(trace.end, End::Deadlock | End::Terminated) { ", stops" } else { "" };
        return format!("violated in {}{stops}", trace.steps.len());
    }
    match (&found[0].status, steps(&found[1])) {
        (_, Some(steps)) if reason(&found[0]) != Some(Reason::LostProcess) => format!("fault in {steps}"),
        (Status::Unknown { unknown }, _) => format!("{:?}", unknown.reason),
        _ => format!("proved, {}", method(&found[0])),
    }
}

#[test]
fn a_lost_process_never_changes_a_verdict() {
    for (text, property, max_steps, expected) in CASES {
        let system = load(&with_checks(text, &format!("P = {property}")));
        let result = |cluster: Option<&dyn Cluster>| {
            let options = Options { max_steps, reduction: Some("none"), ..Options::default() };
            result(cluster, &*system, "P", &options)
        };
        let plain = result(None);
        assert!(plain.starts_with(expected), "{property}: {plain}");
        assert_eq!(simulate(3, 1, |cluster| result(Some(cluster))), [&*plain; 3], "{property}");
        let all = (0..).map(|rounds: usize| (rounds, result(Some(&Failing(rounds.into())))));
        let (rounds, found) =
            all.take(1_000).find(|(_, one)| *one != format!("{:?}", Reason::LostProcess)).unwrap();
        assert!(found == plain && rounds > 12, "{property} after {rounds} rounds: {found}");
    }
}

#[test]
fn searches_are_resumed() {
    let folder = folder("cluster-prefixes");
    for (text, property, steps, _) in every(10, 1, CASES) {
        let path = file(&folder, "a.labs", with_checks(text, &format!("P = {property}")));
        let steps = steps.map(|steps| format!("--max-steps={steps}"));
        let call: Vec<&str> = ["check", &path, "--json"].into_iter().chain(steps.as_deref()).collect();
        let kept = tempfile::tempdir().unwrap();
        let keeps = ["--checkpoint", kept.path().to_str().unwrap(), "--resume"];
        let with = |more: &[&str]| together(&[&call[..], &keeps, more].concat(), 2, 1);
        assert!(
            with(&["--max-states", "8"]).iter().all(|one| one.output.contains("state-limit")),
            "{property}"
        );
        let plain = essence(&run(&call));
        let [from_middle, from_end] = [with(&[]), with(&[])].map(|all| {
            for one in &all {
                assert_eq!(essence(one), plain, "{property}");
                assert!(!one.output.contains("not-distributed"), "{}", one.output);
            }
            serde_json::from_str::<Value>(&all[0].output).unwrap()["cluster"]["rounds"].as_u64()
        });
        assert!(from_end < from_middle, "{property}");
    }
}

#[test]
fn examples_have_the_same_results_within_steps() {
    for path in examples("examples/labs", ".labs") {
        assert_same(&["check", &path, "--max-steps", "4"]);
    }
}

#[test]
fn a_violation_takes_precedence_over_an_equally_near_fault() {
    let found = [(0, 1), (1, 0)].map(|(one, other)| {
        let check = format!("P = ltl G (9 / (3 - x of {one}) > 0 and x of {other} < 3)");
        let system = load(&with_checks(COUNTERS, &check));
        let result = |cluster: Option<&dyn Cluster>| result(cluster, &*system, "P", &Options::default());
        let plain = result(None);
        assert_eq!(simulate(2, 1, |cluster| result(Some(cluster))), [&*plain; 2]);
        plain
    });
    assert_eq!(found, ["violated in 3"; 2]);
}

/// A random system with additional LTL safety properties.
fn with_ltl(seed: u64) -> String {
    let text = paramcheck_test_support::models::labs::system(seed);
    let own = text.split_once("check {").unwrap().1.trim_end().trim_end_matches('}');
    let atoms: Vec<&str> = own.lines().filter_map(|line| line.trim().splitn(4, ' ').nth(3)).collect();
    let [p, q, r, ..] = atoms[..] else { panic!("{own}") };
    let more = format!(
        "L0 = ltl G ({p})\nL1 = ltl G !({q})\nL2 = ltl G (({p}) -> ({r}) W ({q}))\nL3 = ltl G (({r}) -> X X ({r}))
        L4 = ltl (G ({q})) | (G !({q}))\nL5 = ltl G (({p}) | !({p}))\nL6 = ltl G (({r}) | X (({p}) & !({p})))"
    );
    with_checks(&text, &format!("{own}{more}"))
}

#[test]
fn random_systems_have_the_same_results() {
    let mut compared = 0;
    for seed in seeds(15, 15) {
        let text = with_ltl(seed);
        let system = load(&text);
        let max_steps = Some(seed as usize % 7);
        let reduction = Some(if seed % 2 == 0 { "all" } else { "none" });
        let options = Options { max_states: Some(500), max_steps, reduction, ..Options::default() };
        let is_small = counts(&*system, &Options { max_steps: None, ..options }).is_some();
        let options = Options { max_states: Some(20_000), ..options };
        for property in system.properties().iter().filter(|one| is_small && one.name != "fault") {
            let plain = result(None, &*system, &property.name, &options);
            let all = simulate(1 + seed as usize % 3, 2, |cluster| {
                result(Some(cluster), &*system, &property.name, &options)
            });
            // The length of a bad prefix includes stuttering in a deadlock, but its trace does not.
            let is_like = |one: &str, other: &str| match one.strip_suffix(", stops") {
                Some(_) if property.kind != Kind::Invariant => other.starts_with("violated"),
                open => one == other || open == Some(other),
            };
            let agree = all.iter().all(|one| is_like(one, &plain) || is_like(&plain, one));
            assert!(agree, "seed {seed}, {}: {all:?}, alone {plain}\n{text}", property.name);
            compared += 1;
        }
    }
    assert!(compared > 0);
}
