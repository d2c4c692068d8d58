//! Tests that every verdict on random LAbS systems passes its recheck against the reference semantics.

use paramcheck_interface::{Failure, Options, Verdict};
use paramcheck_labs::semantics::step::{Fairness, Rules, Schedule, Semantics};
use paramcheck_labs::syntax::model::{Modality, Property, System};
use paramcheck_labs::syntax::number::Width;
use paramcheck_test_support::corpus;
use paramcheck_test_support::models::labs as random;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, count, seeds};
use paramcheck_test_support::symbolic::method;
use paramcheck_test_support::verdicts::is_rechecked;

use crate::suite::support::{Specimen, closed_set, decide};

fn rules(seed: u64) -> Rules {
    let mut chance = random::choices(seed ^ 0xaaaa);
    let schedule = [Schedule::Free, Schedule::RoundRobin, Schedule::StrictTurns][chance.below(3)];
    let fairness = match schedule {
        Schedule::Free => [Fairness::None, Fairness::Weak, Fairness::Strong][chance.below(3)],
        Schedule::RoundRobin | Schedule::StrictTurns => Fairness::None,
    };
    let semantics = if chance.below(3) == 0 { Semantics::Sliver } else { Semantics::Paper };
    let width = Width::new(8).expect("a width");
    let width = if chance.below(3) == 0 { width.wrapping() } else { width };
    Rules { semantics, schedule, fairness, is_sync: chance.below(4) == 0, width }
}

/// The properties of a system, and each formula with every other modality.
fn properties(system: &System) -> Vec<Property> {
    let others = [
        Modality::Always,
        Modality::Eventually { is_finally: false },
        Modality::Fairly,
        Modality::FairlyInfinite,
    ];
    let with = |property: &Property| {
        let property = property.clone();
        others.clone().map(|modality| Property { modality, ..property.clone() })
    };
    system.properties.iter().cloned().chain(system.properties.iter().flat_map(with)).collect()
}

#[test]
fn no_result_is_at_odds_with_its_recheck() {
    let mut proved = 0;
    let mut values = 0;
    let mut closed = 0;
    for seed in seeds(10, 10) {
        let text = random::system(seed);
        let what = format!("seed {seed}, {:?}\n{text}", rules(seed));
        let mut system = Specimen::new(&text);
        let options = Options { max_states: Some(count(500, 2_000) as usize), ..Options::default() };
        system.system.properties = properties(&system);
        let decision = match decide(&system, rules(seed), &options) {
            Ok(decision) => decision,
            Err(Failure::Input(_)) => continue,
            Err(reason) => panic!("{what}{reason}"),
        };
        for result in &decision.results {
            if is_rechecked(result) {
                *if method(result) == "value analysis" { &mut values } else { &mut proved } += 1;
            }
            closed += usize::from(matches!(closed_set(result), Some((_, true))));
        }
    }
    assert_enough!(proved > 10 && values > 0 && closed > 1, "{proved} {values} {closed}");
}

/// A temporal formula over these conditions.
fn temporal(chance: &mut Random, atoms: &[&str], depth: usize) -> String {
    if depth == 0 {
        return format!("({})", atoms[chance.below(atoms.len())]);
    }
    let operators = ["!", "X", "F", "G", "G F", "F G", "U", "R", "W", "&", "|", "->", "<->"];
    let chosen = chance.below(operators.len());
    let left = if chosen < 6 { String::new() } else { temporal(chance, atoms, depth - 1) };
    format!("({left} {} {})", operators[chosen], temporal(chance, atoms, depth - 1))
}

/// A random system with pairs of equivalent properties, the second of each written in `ltl`.
fn with_pairs(seed: u64) -> String {
    let text = random::system(seed);
    let (system, checks) = text.split_once("check {").expect("it has properties");
    let atoms: Vec<&str> =
        checks.lines().filter_map(|line| line.trim().splitn(4, ' ').nth(3)).take(3).collect();
    let [p, q, r] = atoms[..] else { panic!("{checks}") };
    let any = temporal(&mut random::choices(seed), &atoms, 2 + seed as usize % 2);
    let pairs = [
        (format!("always {p}"), format!("G ({p})")),
        (format!("eventually {q}"), format!("F ({q})")),
        (format!("from ({p}) until (false), thereIs {r}"), format!("!({p}) W (({p}) & F ({r}))")),
        (format!("from ({p}) until ({q}), always {r}"), format!("G (({p}) -> ({r}) W ({q}))")),
        // `X` disables the reductions that skip states.
        (format!("ltl {any}"), format!("{any} & X true")),
    ];
    let lines =
        pairs.iter().enumerate().map(|(at, (one, other))| format!("A{at} = {one}\nB{at} = ltl {other}\n"));
    format!("{system}check {{\n{}}}\n", lines.collect::<String>())
}

/// Compares the verdicts of each pair of properties. `agreed` counts the pairs that are false, and those that are true.
fn compare_pairs(label: &str, text: &str, rules: Rules, agreed: &mut [usize; 2]) {
    let what = format!("{label}, {rules:?}\n{text}");

    let system = Specimen::new(text);
    for property in &system.properties {
        if let Modality::Ltl(temporal) = &property.modality {
            let printed = Specimen::new(&format!("{text} check {{ Printed = ltl {} }}", temporal.text));
            assert_eq!(printed.properties.last().unwrap().modality, property.modality, "{what}");
        }
    }

    let options = Options { max_states: Some(5_000), ..Options::default() };
    let decision = match decide(&system, rules, &options) {
        Err(Failure::Input(_)) => return,
        decided => decided.expect(&what),
    };
    for (number, pair) in decision.results.chunks(2).enumerate() {
        let holds = [&pair[0], &pair[1]].map(|result| match result.verdict() {
            Verdict::Proved => Some(true),
            Verdict::Violated => Some(false),
            Verdict::Unknown => None,
        });
        if let [Some(one), Some(other)] = holds {
            assert_eq!(one, other, "{what}pair {number}");
            agreed[usize::from(one)] += 1;
        }
    }
}

#[test]
fn temporal_formulas_agree_with_other_modalities_and_the_rules() {
    let mut agreed = [0, 0];
    for seed in seeds(15, 15) {
        compare_pairs(&format!("seed {seed}"), &with_pairs(seed), rules(seed), &mut agreed);
    }
    assert_enough!(agreed.iter().all(|count| *count > 10), "{agreed:?}");
}

#[test]
fn temporal_formulas_of_past_failures_agree_with_other_modalities() {
    let width = Width::new(8).expect("a width");
    for model in corpus::regressions("labs-temporal") {
        let mut agreed = [0, 0];
        for schedule in [Schedule::Free, Schedule::RoundRobin, Schedule::StrictTurns] {
            for semantics in [Semantics::Paper, Semantics::Sliver] {
                let rules = Rules { semantics, schedule, width, ..Rules::default() };
                compare_pairs(&model.name, &model.text, rules, &mut agreed);
            }
        }
        assert_ne!(agreed, [0, 0], "{}", model.name);
    }
}
