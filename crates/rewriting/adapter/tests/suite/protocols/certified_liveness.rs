//! The certificates of liveness properties under mixed declarations of fairness, from `check` through their text to `certify`.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Request, select};
use paramcheck_interface::{Certified, Options, Verdict};
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, count, seeds};

use super::expansion::certify;
use super::{check_watched, load, source};

const PROPERTIES: &str =
    "live served = A.s1 ~> A.s2; live ends = terminates; live arrives = eventually some B.s2;";

const STRENGTHS: [&str; 5] = ["fair weak", "fair weak", "fair strong", "fair strong", "unfair"];

/// Returns a model in which nearly every transition has a declaration of its own. Both types have the same ports.
fn text(seed: u64) -> String {
    let mut random = Random::new(seed);
    let mut lines = Vec::new();
    for ty in ["A", "B"] {
        let mut internal = vec!["s0 -> s1", "s1 -> s2"];
        internal.extend(random.chance(30).then_some("s2 -> s0"));
        let transitions = internal.iter().map(|arrow| format!("{arrow};")).join(" ");
        let data =
            if random.chance(20) { "var on: bool = false; s0 -> s2 when !on { on := true; }" } else { "" };
        lines.push(format!(
            "component {ty} {{ states s0, s1, s2; init s0; {transitions} {data} s0 -p-> s2; s1 -q-> s2; }}"
        ));

        for subject in internal.into_iter().chain(["p", "q"]) {
            if random.chance(90) {
                lines.push(format!("{} {ty}.{subject};", random.pick(&STRENGTHS)));
            }
        }
    }
    lines.push(random.pick(&["", "fair weak *;", "fair strong *;"]).to_string());
    lines.push("Main() <- Pair() | (Pair(), Main());".to_owned());
    lines.push("Pair() <- new x, y . <p(x) + p(y) + q(x) q(y)> (A(x), B(y));".to_owned());
    lines.push(PROPERTIES.to_owned());
    lines.join("\n")
}

/// A proof may assume less fairness than is declared, and then several declarations are alike.
#[test]
fn certify_accepts_what_check_writes() {
    let mut accepted = 0;
    let mut with_less_fairness = 0;
    for seed in seeds(count(15, 100), 150) {
        let text = text(seed);
        let mut model = load(&source(&text));
        let requests =
            ["served", "ends", "arrives"].map(|name| Request { text: name.to_owned(), kind: None });
        let properties = select(&mut *model, &requests).properties;
        let options = Options { max_states: Some(500), ..Options::default() };

        for result in
            check_watched(&*model, &properties, &options, &Budget::unlimited().with_work(3_000)).unwrap()
        {
            if result.verdict() != Verdict::Proved {
                continue;
            }
            let certificate = model.family().unwrap().certificate(&result).expect(&text);
            if let Certified::Rejected(reason) = certify(&*model, &certificate) {
                panic!("seed {seed}, {}: {reason}\n{text}", result.property.name);
            }
            accepted += 1;
            with_less_fairness +=
                usize::from(text.contains("fair strong") && !certificate.contains("fair strong"));
        }
    }
    assert_enough!(accepted > 10 && with_less_fairness > 5, "{accepted} {with_less_fairness}");
}
