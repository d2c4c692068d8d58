//! Liveness and LTL on the instances of protocols: against systems without variables, and the fairness of actions.

use itertools::Itertools;
use paramcheck::{Budget, CheckResult, Options, Verdict};
use paramcheck_driver::{Request, check_with_defaults};
use paramcheck_model::component::ComponentType;
use paramcheck_model::system::System;
use pretty_assertions::assert_eq;

use super::differential::Context;
use super::{load, sized, source};
use crate::suite::conformance::traces::replay;
use crate::suite::support::random::{Random, live};
use crate::suite::support::scale::{assert_enough, seeds};

/// Checks `properties` on the instances with up to `size` components. Returns `None` if there are none.
fn check(text: &str, size: usize, properties: &[String]) -> Option<Vec<CheckResult>> {
    let mut model = sized(&*load(&source(text)), 1..=size).ok()?;
    let requests = properties.iter().map(|text| Request { text: text.clone(), kind: None }).collect_vec();
    let selected = paramcheck::select(&mut *model, &requests);
    assert!(!selected.has_errors(), "{:?}\n{text}", selected.problems);
    Some(
        check_with_defaults(&*model, &selected.properties, &Options::default(), &Budget::unlimited())
            .unwrap(),
    )
}

/// Random fairness declarations, and a property of each form.
fn declarations(system: &System, random: &mut Random) -> (String, Vec<String>) {
    let component = random.pick(system.types.as_slice());
    // A system is fair to each transition, and a protocol to each interaction. They agree if ports have no choice.
    let is_plain = |ty: &ComponentType| ty.transitions.iter().filter_map(|own| own.port).all_unique();
    let choices = if system.types.iter().all(is_plain) { 3 } else { 1 };
    let mut text = (*random.pick(&["", "fair weak *;\n", "fair strong *;\n"][..choices])).to_owned();
    for port in system.ports.iter() {
        if random.chance(30) {
            text += &format!("{} {port};\n", random.pick(&["unfair", "fair weak", "fair strong"][..choices]));
        }
    }
    let [a, b] = ["s0", "s1"].map(|state| format!("{}.{state}", component.name));
    let [a, b] = if random.chance(50) { [a, b] } else { [b, a] };
    let forms = [
        "live p0 = terminates".to_owned(),
        format!("live p1 = {a} ~> {b}"),
        format!("live p2 = always eventually {a}"),
        format!("live p3 = eventually some {a}"),
        format!("live p4 = possible some {a}"),
        format!("live p5 = possible {a}"),
        format!("ltl p6 = G (#{a} >= 1 -> F #{b} >= 2)"),
        format!("ltl p7 = (F G #{a} >= 1) | G F deadlock | X X #{b} == 0"),
    ];
    let port = system.ports.iter().next();
    let steps = port.map(|port| format!("ltl p8 = G (can {port} -> F did {port}) | G [[{port}]] #{a} >= 1"));
    (text, forms.into_iter().chain(steps).collect())
}

#[test]
fn an_unused_variable_changes_no_verdict() {
    let mut verdicts = Vec::new();
    for seed in seeds(40, 1_500) {
        let (text, system) = live::system(seed);
        let (fairness, properties) = declarations(&system, &mut Random::new(!seed));
        let (plain, padded) =
            (format!("{text}\n{fairness}"), format!("{text}\n{fairness}var unused: bool = any;\n"));
        let _context = Context(seed, &padded);
        let Some(expected) = check(&plain, 3, &properties) else { continue };
        for (expected, found) in expected.iter().zip_eq(check(&padded, 3, &properties).unwrap()) {
            assert_eq!(found.verdict(), expected.verdict(), "{}", found.property.formula);
            found.trace().map(|trace| replay(&source(&padded), trace));
            verdicts.push(found.verdict());
        }
    }
    let counts = [Verdict::Proved, Verdict::Violated]
        .map(|wanted| verdicts.iter().filter(|own| **own == wanted).count());
    assert_enough!(counts.iter().all(|count| *count > 50), "{counts:?}");
}

#[test]
fn an_action_is_fair_to_each_choice_of_components_but_not_of_values() {
    let model = "component P { states idle, done; init idle; var coin: bool = false; }\nsystem many P;\n\
        action toss(p: P, side: bool) { p.coin := side; }\n";
    let cases = [
        ("action end(p: P) when p.state == idle { p.state := done; }", Verdict::Violated),
        ("action end(p: P) when p.state == idle { p.state := done; } fair weak end;", Verdict::Proved),
        ("action end(p: P) { p.state := done; } fair weak end;", Verdict::Proved),
        ("action end(p: P, b: bool) { if b { p.state := done; } } fair strong *;", Verdict::Violated),
        ("action end(p: P) when !p.coin { p.state := done; } fair strong *;", Verdict::Violated),
        ("action end(p: P) { p.state := done; } fair strong *; unfair end;", Verdict::Violated),
    ];
    for (more, verdict) in cases {
        let results = check(&format!("{model}{more}"), 2, &["live ends = idle ~> done".to_owned()]).unwrap();
        assert_eq!(results[0].verdict(), verdict, "{more}");
    }
}

#[test]
fn a_cycle_replays_although_its_steps_have_twins() {
    let component = "component P { states idle, done; init idle; idle -p-> idle;";
    let twins = [
        format!("{component} }}\nS() <- new x . <p(x)> (T(x));\nT(x) <- <p(x)> (P(x));"),
        format!(
            "{component} idle -> idle when !b; idle -> idle when b == b; }}\nS() <- new x . <p(x)> (P(x));"
        ),
    ];
    for (model, strength) in twins.iter().cartesian_product(["weak", "strong"]) {
        let text = format!("{model}\nvar b: bool = false;\nfair {strength} *;");
        let results = check(&text, 1, &["live ends = idle ~> done".to_owned()]).unwrap();
        replay(&source(&text), results[0].trace().expect("a counterexample"));
    }
}

#[test]
fn only_strong_fairness_serves_everyone_at_a_lock() {
    let model = "var held: bool = false;\nsystem many P;\ncomponent P { states idle, wait, inside; init idle;\n\
        idle -> wait; wait -> inside when !held { held := true; } inside -> idle { held := false; } }\n";
    for (strength, verdict) in [("weak", Verdict::Violated), ("strong", Verdict::Proved)] {
        let results =
            check(&format!("{model}fair {strength} *;"), 3, &["live served = wait ~> inside".to_owned()]);
        assert_eq!(results.unwrap()[0].verdict(), verdict, "{strength}");
    }
}
