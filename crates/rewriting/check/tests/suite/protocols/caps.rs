//! A number that is capped stays within its cap, whatever the constant, and no lower cap is proved.

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Request, check_with_defaults};
use paramcheck_interface::{Bounds, Model, Options, Selection, Verdict};
use paramcheck_rewriting_test_support::lowering::with_lowering;
use paramcheck_rewriting_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::refutation::{SEARCHES, violations};
use super::{load, source};

/// The units of work for a random model. They suffice for an invariant that is inductive as written.
const MAX_WORK: u64 = 60;

/// Steps that keep `x` at most `CAP`.
const CAPPED: [&str; 9] = [
    "{ if x < CAP { x += 1; } }",
    "when x != CAP { x += 1; }",
    "{ x := min(x + STEP, CAP); }",
    "when x + STEP <= CAP { x += STEP; }",
    "when CAP - STEP >= x { x += STEP; }",
    "{ x := if x == CAP then 0 else x + 1; }",
    "{ x := CAP; }",
    "{ x := STEP; }",
    "when x >= STEP { x -= STEP; }",
];

/// Decides a property. For all sizes, no search can hide a wrong proof or supply a missing one.
fn verdict(model: &mut dyn Model, property: &str, budget: &Budget) -> Verdict {
    let selected = paramcheck_driver::select(model, &[Request { text: property.to_owned(), kind: None }]);
    let options = Options { skip: model.family().map(|_| SEARCHES), ..Options::default() };
    check_with_defaults(model, &selected.properties, &options, budget).unwrap()[0].verdict()
}

/// No sample has such numbers, so only the axioms about the constants prevent the second proof.
#[test]
fn a_cap_that_is_too_low_by_one_is_not_proved() {
    for (cap, expected) in [(1_000, Verdict::Proved), (999, Verdict::Unknown)] {
        let text =
            format!("var x: nat = 0; action go() when x <= 998 {{ x += 2; }} invariant it = x <= {cap};");
        assert_eq!(
            verdict(&mut *load(&source(&text)), "it", &Budget::unlimited().with_work(MAX_WORK)),
            expected
        );
    }
}

/// Returns a model whose constants lie near each other.
fn text(random: &mut Random) -> String {
    let cap = 5 + random.below(12);
    let initial = *random.pick(&[0, 0, 2, cap - 1, cap]);
    let mut text = format!("component P {{ }} system many P; var x: nat = {initial};\n");
    for number in 0..=random.below(2) {
        let action = random.pick(&CAPPED).replace("CAP", &(cap - random.below(2)).to_string());
        text +=
            &format!("action a{number}() {}\n", action.replace("STEP", &(1 + random.below(4)).to_string()));
    }

    let claim = random.pick(&["x <= CAP", "x < CAP", "CAP >= x", "x != CAP", "x + 1 <= CAP", "x > CAP - 3"]);
    text + &format!("invariant it = {};", claim.replace("CAP", &(cap - 1 + random.below(3)).to_string()))
}

#[test]
#[expect(clippy::print_stdout, reason = "a long run reports how often the rule was used")]
fn no_verdict_about_large_constants_is_refuted() {
    let mut models = 0;
    let mut proofs = 0;
    for seed in seeds(60, 1_000) {
        let random = &mut Random::new(seed);
        let text = &text(random);
        let is_violated = |bound| {
            with_lowering(text, text, |lowering| violations(lowering, 1, bound).contains("it")).expect(text)
        };
        let mut model = load(&source(text));

        // The bound may lie on either side of each constant.
        let bound = 4 + random.below(14);
        let selection = Selection::Bounded {
            instances: Some(Box::new(Selection::Sizes(1..=1))),
            bounds: Bounds::All(bound),
        };
        if let Ok(mut instance) = model.family().unwrap().select(&selection, None, &Budget::unlimited()) {
            let found = verdict(&mut *instance, "it", &Budget::unlimited());
            assert_eq!(
                found == Verdict::Violated,
                is_violated(bound),
                "a wrong verdict for the bound {bound}:\n{text}"
            );
        }

        models += 1;
        if verdict(&mut *model, "it", &Budget::unlimited().with_work(MAX_WORK)) == Verdict::Proved {
            assert!(!is_violated(24), "a wrong proof:\n{text}");
            proofs += 1;
        }
    }
    println!("{proofs} proofs in {models} models");
    assert_enough!(5 * proofs >= models, "{proofs} proofs in {models} models");
}
