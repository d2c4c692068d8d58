//! Whatever `--why` prints as an invariant is one: pasted into its model, it loads, and no small instance violates it.

mod z3;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, check_all, check_truth, select};
use paramcheck_interface::{Bounds, Options, PropertyId, Selection, Verdict};
use paramcheck_rewriting_test_support::random::protocol::{Fragment, protocol};
use paramcheck_rewriting_test_support::{Context, random};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, count, seeds};

use super::bounds::assert_decoded;
use super::{load, source, try_load};

/// The beginning of the comment that replaces a lemma whose text is not valid in the model.
const REJECTED: &str = "// the language cannot express this lemma: ";

/// The lemmas in the explanations of a model's proofs.
#[derive(Default)]
struct Printed {
    /// The declarations of each proof that has any.
    declarations: Vec<String>,
    /// The formulas that are shown as comments, because they are not valid in the model.
    rejected: Vec<String>,
}

fn printed_declarations(text: &str, engines: &[&str], options: &Options<'_>, budget: &Budget) -> Printed {
    let mut printed = Printed::default();
    let Some(mut model) = try_load(&source(text)).model else { return printed };
    let properties = select(&mut *model, &[]).properties;
    let plan = Plan { engines, ..Plan::for_truth() };
    let results = check_all(&*model, &properties, &plan, options, budget).unwrap_or_default();

    for result in results.iter().flatten().filter(|result| result.verdict() == Verdict::Proved) {
        // Only the explanation of traps and mutexes needs work, and it has no declarations.
        let budget = Budget::unlimited().with_work(1);
        let Ok(why) = model.family().unwrap().explain(result, &Selection::Typical, false, &budget) else {
            continue;
        };
        let lines = why.remarks.iter().flat_map(|remark| remark.lines());
        printed.rejected.extend(lines.clone().filter_map(|line| line.strip_prefix(REJECTED)).map_into());
        printed
            .declarations
            .push(lines.filter(|line| line.starts_with("invariant ") || line.starts_with("def ")).join("\n"));
    }
    printed.declarations.retain(|lines| lines.contains("invariant "));
    printed
}

/// Returns the declarations that the built-in provers print. All of their lemmas must be valid in the model.
fn printed_by_provers(seed: u64, text: &str, work: u64) -> Vec<String> {
    let _context = Context(seed, text);

    // A random model may have no initial state.
    let options = Options { skip: Some("swarm,probe"), ..Options::default() };
    let printed = printed_declarations(text, &[], &options, &Budget::unlimited().with_work(work));
    assert_eq!(printed.rejected, [""; 0]);
    printed.declarations
}

fn prove_and_paste(seed: u64, text: &str, work: u64) -> usize {
    paste(seed, text, &printed_by_provers(seed, text, work))
}

/// Searches small instances for a violation of each `printed` invariant. Returns the number of those that were searched.
fn paste(seed: u64, text: &str, printed: &[String]) -> usize {
    let mut searched = 0;
    for declarations in printed {
        let pasted = format!("{text}\n{declarations}");
        let _context = Context(seed, &pasted);
        let model = load(&source(&pasted));

        let mut selection = Selection::Sizes(1..=5);
        if paramcheck_rewriting_protocol::lower::load(text).protocol.unwrap().has_value_sorts() {
            assert_decoded(declarations);
            selection = Selection::Bounded { instances: Some(Box::new(selection)), bounds: Bounds::All(3) };
        }
        let family = model.family().unwrap();
        let select = |selection| family.select(selection, None, &Budget::unlimited());
        let instances = select(&selection).or_else(|_| select(&Selection::Typical)).unwrap();

        let is_pasted = |name: &str| declarations.contains(&format!("invariant {name} ="));
        let positions = instances.properties().iter().positions(|property| is_pasted(&property.name));
        let invariants = positions.map(PropertyId::new).collect_vec();
        let options = Options { max_states: Some(2_000), ..Options::default() };
        let budget = Budget::unlimited().with_work(2_000);
        for result in check_truth(&*instances, &invariants, &options, &budget).unwrap_or_default() {
            assert_ne!(result.verdict(), Verdict::Violated, "`{}` is not an invariant", result.property.name);
            searched += 1;
        }
    }
    searched
}

#[test]
fn the_printed_invariants_of_the_examples_hold() {
    let mut searched = 0;
    let mut all = Vec::new();
    for folder in
        corpus::folders("examples").into_iter().chain(["tests/cases/rewriting/explanations".to_owned()])
    {
        for name in corpus::models(&folder).into_iter().filter(|name| name.ends_with(".rws")) {
            let text = corpus::read(&format!("{folder}/{name}")).text;
            let printed = printed_by_provers(0, &text, count(4_000, 100_000));
            searched += paste(0, &text, &printed);
            all.extend(printed);
        }
    }
    assert_enough!(searched >= 200, "{searched}");

    // Clauses and the equations of counters each have their own names.
    for stem in ["invariant why", "invariant equation_"] {
        assert!(all.iter().any(|declarations| declarations.contains(stem)), "{stem}");
    }
}

#[test]
fn the_printed_invariants_about_an_order_from_history_hold() {
    let text = corpus::read_case("rewriting/progress/union-find-unaided.rws").text;
    let mut printed = printed_by_provers(0, &text, 100_000);
    printed.retain(|declarations| declarations.contains("invariant older_"));
    assert!(paste(0, &text, &printed) > 0);
}

#[test]
fn the_printed_invariants_about_optional_values_hold() {
    let texts = seeds(60, 500).map(|seed| (seed, random::optional::with_hidden_invariant(seed)));
    let searched: usize = texts.map(|(seed, text)| prove_and_paste(seed, &text, 1_000)).sum();
    assert_enough!(searched >= 20, "{searched}");
}

#[test]
fn the_printed_invariants_of_random_models_hold() {
    let mut searched = 0;
    for seed in seeds(25, 300) {
        searched += prove_and_paste(seed, &protocol(seed, Fragment::Whole).0, 1_000);
        searched += prove_and_paste(seed, &random::unbounded::small_text(seed), 1_000);
        searched += prove_and_paste(seed, &random::links::text(seed), 1_000);
    }
    assert_enough!(searched >= 20, "{searched}");
}
