//! Induction along links on random models: no instance refutes a proof, and the abstraction agrees with sampled states.

use paramcheck_base::limits::Budget;
use paramcheck_driver::check_with_defaults;
use paramcheck_interface::{Options, Verdict};
use paramcheck_rewriting_clauses::{Depth, Outcome, Property};
use paramcheck_rewriting_logic::proof::{Inference, Proof};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_strategy::protocol::clauses::{Claim, search};
use paramcheck_rewriting_test_support::Context;
use paramcheck_rewriting_test_support::random::links as random;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_rewriting_translation::validation::{Properties, Safety, Validator};
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::clauses::named;
use super::{load, sized, source};

fn protocol(text: &str) -> Protocol {
    let loaded = lower::load(text);
    loaded.protocol.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics))
}

/// Returns the checked proof of `claim` from the invariants as written, if there is one.
fn prove(protocol: &Protocol) -> Option<Proof> {
    let budget = &Budget::unlimited();
    let mut translation = Translation::new(protocol, budget).unwrap();
    let mut claims = Vec::new();
    for declared in &protocol.properties {
        let source = SafetyGoal::Condition(&declared.error);
        let goal = translation.goal(source).unwrap();
        let property = Property { source, goal, is_wanted: declared.name == "claim", is_obligation: false };
        claims.push(Claim { property, name: &declared.name });
    }

    // The first pass over the invariants is never interrupted.
    let one_pass = budget.with_work(2);
    let position = claims.iter().position(|claim| claim.property.is_wanted).unwrap();
    let mut outcomes = search(&translation, &claims, Depth::Broad, &one_pass).unwrap().outcomes.outcomes;
    if let Outcome::Proved(proof) = outcomes.swap_remove(position) { Some(proof) } else { None }
}

#[test]
#[expect(clippy::print_stdout, reason = "a long run reports how often the rule was used")]
fn no_proof_along_links_has_a_counterexample() {
    let mut models = 0;
    let mut uses = 0;
    for seed in seeds(30, 970) {
        let text = random::text(seed);
        let _context = Context(seed, &text);
        models += 1;

        let Some(proof) = prove(&protocol(&text)) else { continue };
        let mut inferences = proof.induction.iter().flat_map(|induction| induction.inferences());
        uses += usize::from(inferences.any(|inference| matches!(inference, Inference::Links(_))));

        // An instance without an initial state is an error of the model.
        let model = load(&source(&text));
        for instances in (2..=4).filter_map(|size| sized(&*model, size..=size).ok()) {
            let options = Options { max_states: Some(1_000), ..Options::default() };
            let budget = Budget::unlimited().with_work(1_000);
            let results = check_with_defaults(&*instances, &named(&*instances, "claim"), &options, &budget);
            assert!(results.iter().flatten().all(|result| result.verdict() != Verdict::Violated));
        }
    }
    println!("{uses} of {models} models use the rule");
    assert_enough!(10 * uses >= models, "{uses} of {models} models use the rule");
}

/// The prover never asks about a formula that a small instance satisfies, but a forger could.
#[test]
fn the_abstractions_of_random_models_hold_in_sampled_states() {
    for seed in seeds(30, 970) {
        let text = random::text(seed);
        let _context = Context(seed, &text);
        let protocol = protocol(&text);

        let declared = protocol.properties.iter();
        let safety = declared
            .map(|own| Safety::without_products(&own.name, SafetyGoal::Condition(&own.error)))
            .collect();
        let properties =
            Properties { safety, liveness: Vec::new(), monitored: Vec::new(), fairness: &protocol.fairness };
        Validator::new(20, &Budget::unlimited()).protocol(&protocol, &properties).unwrap();
    }
}
