//! LAbS with `--max-steps` or LTL safety properties: a cluster gives the same results as a single process.

use paramcheck_base::cluster::Cluster;
use paramcheck_base::limits::Budget;
use paramcheck_checker::{Proof, Status};
use paramcheck_interface::{Options, Reason};
use paramcheck_labs_check::verdict::{Goal, count, decide};
use paramcheck_labs_model::model::{Property, System};
use paramcheck_labs_model::semantics::run::Ending;
use paramcheck_labs_model::semantics::step::Rules;
use paramcheck_test_support::scale::{every, seeds};
use paramcheck_test_support::simulate;
use serde_json::Value;

use super::random::Failing;
use super::{FAULTY_LABS, assert_same, essence, examples, together};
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
    (COUNTERS, "always 9 / (6 - x of 0 - x of 1) > 0", Some(8), "fault in 6"),
    (COUNTERS, TRUE_SCOPE, Some(8), "Bounded"),
    (COUNTERS, TRUE_SCOPE, Some(9), "proved, 25 states"),
    (COUNTERS, OPEN_SCOPE, Some(7), "Bounded"),
    (COUNTERS, OPEN_SCOPE, Some(8), "violated in 8"),
    (FAULTY_LABS, "always y of 0 < 200", Some(39), "Bounded"),
    (FAULTY_LABS, "always y of 0 < 200", Some(40), "fault"),
    (COUNTERS, "ltl G x of 0 + x of 1 < 9", None, "proved, 25 states"),
    (COUNTERS, "ltl G x of 0 + x of 1 < 7", None, "violated in 7"),
    (COUNTERS, "ltl G (x of 0 = 2 -> X x of 0 > 1)", None, "proved, 25 states"),
    (COUNTERS, "ltl G (x of 0 + x of 1 = 8 -> X X x of 0 = 0)", None, "violated in 8"),
    (COUNTERS, "ltl G !(9 / (6 - x of 0 - x of 1) < 0)", None, "fault in 6"),
    (FAULTY_LABS, "ltl G y of 0 < 200", None, "fault"),
    (FAULTY_LABS, "ltl G (x of 0 = 2 -> G !(y of 0 = 200))", None, "fault"),
];

/// Replaces the properties of the model `text` with `checks`.
fn with_checks(text: &str, checks: &str) -> String {
    format!("{}\ncheck {{ {checks} }}", text.split("check {").next().unwrap())
}

fn load(text: &str) -> System {
    paramcheck_labs_model::load(text, &paramcheck_labs_model::Parameters::new()).system.expect(text)
}

fn result(
    cluster: Option<&dyn Cluster>,
    system: &System,
    property: &Property,
    options: &Options<'_>,
) -> Option<String> {
    let options = Options { cluster, ..*options };
    let found = decide(system, &[property.into()], Rules::default(), &options, &Budget::unlimited()).ok()?;
    Some(match (found.results[0].status.as_ref().expect(&property.name), &found.fault) {
        (_, Some(fault)) => {
            format!("fault in {}", fault.run.labels.len() + usize::from(fault.property.is_none()))
        }
        (Status::Proved(Proof::Values), _) => "proved".to_owned(),
        (Status::Proved(_), _) => format!("proved, {} states", found.results[0].states),
        (Status::Violated(found), _) => {
            let stops = if found.run.ending == Ending::Stuck { ", stops" } else { "" };
            format!("violated in {}{stops}", found.run.labels.len())
        }
        (Status::Unknown(reason), _) => format!("{:?}", reason.reason),
    })
}

#[test]
fn a_lost_process_never_changes_a_verdict() {
    for (text, property, max_steps, expected) in CASES {
        let system = load(&with_checks(text, &format!("P = {property}")));
        let result = |cluster: Option<&dyn Cluster>| {
            let options = Options { max_steps, reduction: Some("none"), ..Options::default() };
            result(cluster, &system, &system.properties[0], &options).unwrap()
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
        let result = |cluster: Option<&dyn Cluster>| {
            result(cluster, &system, &system.properties[0], &Options::default()).unwrap()
        };
        let plain = result(None);
        assert_eq!(simulate(2, 1, |cluster| result(Some(cluster))), [&*plain; 2]);
        plain
    });
    assert_eq!(found, ["violated in 3"; 2]);
}

/// A random system with additional LTL safety properties.
fn with_ltl(seed: u64) -> String {
    let text = crate::suite::support::random_labs::system(seed);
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
        let counted = count(&system, Rules::default(), &options, &Budget::unlimited());
        let is_small = counted.is_ok_and(|counted| counted.incomplete.is_none());
        let options = Options { max_states: Some(20_000), ..options };
        for property in
            system.properties.iter().filter(|one| is_small && Goal::Property(one).is_shared(max_steps))
        {
            let plain = result(None, &system, property, &options).unwrap();
            let all = simulate(1 + seed as usize % 3, 2, |cluster| {
                result(Some(cluster), &system, property, &options).unwrap()
            });
            // The length of a bad prefix includes stuttering in a deadlock, but its trace does not.
            let is_like = |one: &str, other: &str| match one.strip_suffix(", stops") {
                Some(_) if property.modality.is_unbounded() => other.starts_with("violated"),
                open => one == other || open == Some(other),
            };
            let agree = all.iter().all(|one| is_like(one, &plain) || is_like(&plain, one));
            assert!(agree, "seed {seed}, {}: {all:?}, alone {plain}\n{text}", property.name);
            compared += 1;
        }
    }
    assert!(compared > 0);
}
