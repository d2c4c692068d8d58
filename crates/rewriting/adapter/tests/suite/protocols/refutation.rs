//! No small instance refutes a proof about a generated model.
//!
//! Each test fills in a [`Row`] with its models, its prover, its oracles and the minimum number of uses of each rule.

mod clocks;
mod constants;
mod dead_ends;
mod each;
mod harness;
mod models;
mod nets;
mod oracles;
mod provers;
mod stuck;
mod swarm;
mod z3;

use itertools::Itertools;
use paramcheck_interface::Verdict;
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_rules::bounds::DEFAULT_BOUND;
use paramcheck_rewriting_test_support::random::protocol::{Fragment, protocol};
use paramcheck_rewriting_test_support::random::queues::with_abstraction;
use paramcheck_rewriting_test_support::{Context, counted, random};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, every, seeds};

use self::harness::Minimum::{AtLeast, OneIn};
use self::harness::{Case, Minimum, Row};
use self::oracles::{Search, exhaustive, interpreter};
use super::SEARCHES;
use super::clauses::mutations;

fn generate(seeds: impl Iterator<Item = u64>, text: impl Fn(u64) -> String) -> Vec<Case> {
    seeds.map(|seed| Case { seed, text: text(seed) }).collect()
}

fn valid(cases: impl IntoIterator<Item = Case>) -> Vec<Case> {
    cases.into_iter().filter(Case::is_valid).collect()
}

fn safety(cases: Vec<Case>, minimums: &[(&'static str, Minimum)]) {
    const SEARCH: Search = Search { sizes: 1..=4, max_states: 3_000, work: 16_000 };
    let row = Row {
        cases,
        prover: provers::safety,
        oracles: &[("false", |case, names| SEARCH.each_size(case, names))],
        confirm: oracles::replays,
        minimums,
    };
    row.run();
}

fn random_safety(fragment: Fragment, seeds: impl Iterator<Item = u64>) {
    let cases = valid(generate(seeds, |seed| models::safety(seed, fragment)));
    safety(cases, &[("clauses", AtLeast(30)), ("counterexamples", AtLeast(30))]);
}

#[test]
fn no_proof_in_the_finite_fragment_has_a_counterexample() {
    random_safety(Fragment::Finite, seeds(60, 350));
}

#[test]
fn no_proof_in_the_relational_fragment_has_a_counterexample() {
    random_safety(Fragment::Relational, seeds(100, 150));
}

#[test]
fn no_proof_in_the_whole_language_has_a_counterexample() {
    random_safety(Fragment::Whole, seeds(90, 100));
}

#[test]
#[ignore = "few of these models have a proof, so it needs many"]
fn slow_no_proof_with_sets_and_counts_has_a_counterexample() {
    random_safety(Fragment::Notation, seeds(130, 130));
}

#[test]
fn no_proof_of_a_past_failure_has_a_counterexample() {
    for model in corpus::regressions("clauses") {
        safety(vec![Case { seed: 0, text: model.text }], &[("clauses", AtLeast(1))]);
    }
}

#[test]
fn no_proof_for_a_mutated_case_has_a_counterexample() {
    let mut correct = counted::cases();
    correct.retain(|case| case.properties.values().any(|outcome| outcome.verdict == Verdict::Proved));
    let texts = every(47, 1, correct.iter().flat_map(|case| mutations(&case.source.text)));
    safety(valid(texts.map(|text| Case { seed: 0, text })), &[("clauses", AtLeast(10))]);
}

#[test]
fn no_proof_for_a_random_protocol_has_a_counterexample() {
    let row = Row {
        cases: generate(seeds(12, 12), |seed| protocol(seed, Fragment::Finite).0),
        prover: provers::expansions,
        oracles: &[("false", |case, _| oracles::reference(case))],
        confirm: oracles::replays,
        minimums: &[("certificate", AtLeast(4))],
    };
    row.run();
}

#[test]
fn no_proof_with_counts_has_a_counterexample_with_seven_nodes() {
    let row = Row {
        cases: generate(seeds(25, 150), |seed| protocol(seed, Fragment::Thresholds).0),
        prover: provers::voting,
        oracles: &[("false", oracles::seven_nodes)],
        confirm: oracles::replays,
        minimums: &[("split", AtLeast(8))],
    };
    row.run();
}

/// Samples would drop a false invariant before an unsound rule could prove it. Here the prover has none, and gets its
/// candidate lemmas from the guards.
#[test]
fn no_proof_without_samples_has_a_counterexample_with_seven_nodes() {
    let row = Row {
        cases: generate(seeds(25, 150), |seed| {
            models::with_candidate_lemmas(&protocol(seed, Fragment::Thresholds).0)
        }),
        prover: provers::without_samples,
        oracles: &[("false", oracles::seven_nodes)],
        confirm: oracles::replays,
        minimums: &[("split", AtLeast(8))],
    };
    row.run();
}

#[test]
fn no_proof_of_deadlock_freedom_is_refuted() {
    const SEARCH: Search = Search { sizes: 2..=5, max_states: 5_000, work: 5_000 };
    let row = Row {
        cases: generate(seeds(20, 980), random::locks::text),
        prover: |case| provers::certified(case, &["deadlock"], SEARCHES, 3_000),
        oracles: &[("false", |case, names| SEARCH.each_size(case, names))],
        confirm: oracles::replays,
        minimums: &[("proofs", OneIn(4)), ("least element", OneIn(20)), ("false", OneIn(10))],
    };
    row.run();
}

#[test]
fn no_proof_of_a_possible_condition_is_refuted() {
    const SEARCH: Search = Search { sizes: 2..=4, max_states: 2_000, work: 5_000 };
    let row = Row {
        cases: generate(seeds(15, 200), random::locks::text),
        prover: |case| provers::certified(case, &["free"], SEARCHES, 500),
        oracles: &[("false", |case, _| {
            let violated = SEARCH.each_property(case, &["free", "back", "returns"]);
            assert_eq!(violated.contains("back"), violated.contains("returns"));
            violated
        })],
        confirm: oracles::replays,
        minimums: &[("false", OneIn(10))],
    };
    row.run();
}

/// Compares `local_deadlock` with its definition, in single instances and for all sizes. Each prover runs alone, so that
/// no counterexample of the other hides a wrong proof.
#[expect(clippy::print_stdout, reason = "a long run reports how many instances it has compared")]
fn local_deadlocks(text: fn(u64) -> String, seeds: impl Iterator<Item = u64>) {
    let cases = generate(seeds, text);

    let mut verdicts = Vec::new();
    for case in &cases {
        let _context = Context(case.seed, &case.text);
        verdicts.extend(stuck::compare_instances(case));
    }
    for verdict in [Verdict::Proved, Verdict::Violated] {
        let count = verdicts.iter().filter(|found| **found == verdict).count();
        println!("{verdict:?}: {count} instances");
        assert_enough!(count >= cases.len(), "{count} instances are {verdict:?}");
    }

    let rankings = Row {
        cases,
        prover: |case| provers::certified(case, &[stuck::NAME], &format!("{SEARCHES},recurrent-sets"), 600),
        oracles: &[("false", |case, _| stuck::by_definition(case))],
        confirm: oracles::replays,
        minimums: &[("dropped actions", OneIn(10)), ("false", OneIn(5))],
    };
    rankings.run();

    let recurrent_sets = Row {
        prover: |case| provers::certified(case, &[stuck::NAME], &format!("{SEARCHES},ranking"), 200),
        minimums: &[("cases", OneIn(20))],
        ..rankings
    };
    recurrent_sets.run();

    let dropping = Row { prover: stuck::by_dropping, minimums: &[("proofs", OneIn(20))], ..recurrent_sets };
    dropping.run();
}

#[test]
fn local_deadlock_agrees_with_its_definition() {
    local_deadlocks(random::bystanders::text, seeds(60, 100));
}

#[test]
#[ignore = "takes minutes"]
fn slow_local_deadlock_agrees_with_its_definition_on_many_models() {
    local_deadlocks(random::bystanders::text, 1..=1_000);
}

#[test]
fn local_deadlock_with_failures_agrees_with_its_definition() {
    local_deadlocks(random::bystanders::with_failures, seeds(60, 100));
}

#[test]
#[ignore = "takes minutes"]
fn slow_local_deadlock_with_failures_agrees_with_its_definition_on_many_models() {
    local_deadlocks(random::bystanders::with_failures, 1..=1_000);
}

#[test]
fn no_proof_along_links_has_a_counterexample() {
    const SEARCH: Search = Search { sizes: 2..=4, max_states: 1_000, work: 1_000 };
    let row = Row {
        cases: generate(seeds(30, 970), random::links::text),
        prover: provers::along_links,
        oracles: &[("false", |case, names| SEARCH.each_size(case, names))],
        confirm: oracles::replays,
        minimums: &[("links", OneIn(10))],
    };
    row.run();
}

/// Compares the verdicts for all sizes and for one instance. Each kind of verdict must occur `minimum` times.
fn numbers(text: fn(u64) -> String, seeds: impl Iterator<Item = u64>, minimum: usize) {
    let mut cases = generate(seeds, text);
    cases.retain(|case| lower::load(&case.text).protocol.is_some());

    // Each of the two rows supplies half of them.
    let counterexamples = ("counterexamples", AtLeast(minimum.div_ceil(2)));

    let all_sizes = Row {
        cases,
        prover: provers::numbers,
        oracles: &[
            ("false", |case, _| interpreter(case, 1, DEFAULT_BOUND)),
            ("false with a larger bound", |case, _| interpreter(case, 1, 6)),
            ("false with two components", |case, _| interpreter(case, 2, DEFAULT_BOUND)),
        ],
        confirm: oracles::is_interpreted,
        minimums: &[("models", AtLeast(minimum)), ("proofs", AtLeast(minimum)), counterexamples],
    };
    all_sizes.run();

    let one_instance = Row {
        prover: provers::bounded_numbers,
        oracles: &[("false within the bound", |case, _| {
            let mut violated = interpreter(case, 1, DEFAULT_BOUND);
            // The witness of this violation may exceed the bound.
            violated.remove("everywhere");
            violated
        })],
        minimums: &[("proofs", AtLeast(minimum)), counterexamples],
        ..all_sizes
    };
    one_instance.run();
}

#[test]
fn no_verdict_about_numbers_and_sequences_is_refuted() {
    numbers(random::unbounded::small_text, seeds(30, 200), 10);
}

#[test]
fn no_verdict_about_larger_models_with_numbers_is_refuted() {
    numbers(random::unbounded::text, seeds(8, 10), 4);
}

#[test]
fn no_verdict_about_optional_values_is_refuted() {
    numbers(random::optional::small_text, seeds(30, 200), 6);
}

#[test]
fn no_verdict_about_variants_and_procedures_is_refuted() {
    numbers(random::messages::small_text, seeds(30, 1_250), 6);
}

#[test]
fn fairness_to_each_value_agrees_with_its_definition() {
    let cases = generate(seeds(60, 1_000), random::messages::with_fairness);

    let mut decided_by_each = 0;
    for case in &cases {
        let _context = Context(case.seed, &case.text);
        let plain = Case { seed: case.seed, text: case.text.replace(" each ", " ") };
        decided_by_each += usize::from(each::compare_instances(case) != each::compare_instances(&plain));
    }
    assert_enough!(decided_by_each >= cases.len() / 10, "{decided_by_each}");

    let rankings = Row {
        cases,
        prover: |case| provers::certified(case, &[each::NAME], &format!("{SEARCHES},recurrent-sets"), 1_000),
        oracles: &[("false", |case, _| each::by_definition(case))],
        confirm: oracles::replays,
        minimums: &[("proofs", OneIn(10)), ("false", OneIn(10))],
    };
    rankings.run();

    let recurrent_sets = Row {
        prover: |case| provers::certified(case, &[each::NAME], &format!("{SEARCHES},ranking"), 200),
        minimums: &[("proofs", OneIn(30))],
        ..rankings
    };
    recurrent_sets.run();
}

#[test]
fn no_proof_about_arithmetic_is_refuted() {
    let row = Row {
        cases: valid(generate(seeds(30, 1_100), random::arithmetic::text)),
        prover: provers::arithmetic,
        oracles: &[
            ("false with a larger bound", |case, _| interpreter(case, 1, 7)),
            ("false with two components", |case, _| interpreter(case, 2, DEFAULT_BOUND)),
        ],
        confirm: oracles::is_interpreted,
        minimums: &[("clauses", OneIn(10))],
    };
    row.run();
}

#[test]
fn the_engines_agree_with_the_interpreter_on_arithmetic() {
    let row = Row {
        cases: valid(generate(seeds(40, 1_100), random::arithmetic::text)),
        prover: provers::each_engine,
        oracles: &[("false within the bound", |case, _| interpreter(case, 1, DEFAULT_BOUND))],
        confirm: oracles::is_interpreted,
        minimums: &[("proofs", OneIn(2)), ("counterexamples", OneIn(2))],
    };
    row.run();
}

#[test]
#[ignore = "runs Z3"]
fn no_proof_by_z3_is_refuted() {
    let row = Row {
        cases: valid(generate(seeds(40, 1_100), random::arithmetic::text)),
        prover: z3::prove,
        oracles: &[
            ("false with a larger bound", |case, _| interpreter(case, 1, 7)),
            ("false with two components", |case, _| interpreter(case, 2, DEFAULT_BOUND)),
        ],
        confirm: oracles::is_interpreted,
        minimums: &[("models with a proved invariant", OneIn(10))],
    };
    row.run();
}

#[test]
#[ignore = "runs Z3"]
fn no_proof_of_deadlock_freedom_by_z3_is_refuted() {
    const SEARCH: Search = Search { sizes: 1..=4, max_states: 2_000, work: 2_000 };
    let row = Row {
        cases: generate(seeds(25, 975), random::credits::text),
        prover: z3::prove,
        oracles: &[("false", |case, names| SEARCH.each_size(case, names))],
        confirm: oracles::replays,
        minimums: &[("free of deadlock", OneIn(10)), ("false", OneIn(10))],
    };
    row.run();
}

#[test]
#[ignore = "runs Z3"]
fn no_proof_about_neighbors_by_z3_is_refuted() {
    const SEARCH: Search = Search { sizes: 1..=4, max_states: 2_000, work: 2_000 };
    let row = Row {
        cases: generate(seeds(30, 1_000), random::neighbors::text),
        prover: z3::prove,
        oracles: &[("false", |case, names| SEARCH.each_size(case, names))],
        confirm: oracles::replays,
        minimums: &[("models with a proved invariant", OneIn(10)), ("false", OneIn(10))],
    };
    row.run();
}

#[test]
fn no_verdict_about_idioms_is_refuted() {
    numbers(random::idioms::text, seeds(25, 70), 10);
}

#[test]
fn no_verdict_about_large_constants_is_refuted() {
    let one_instance = Row {
        cases: generate(seeds(60, 1_000), |seed| models::capped(seed).0),
        prover: provers::bounded_cap,
        oracles: &[("false within the bound", |case, _| interpreter(case, 1, models::capped(case.seed).1))],
        confirm: |case, name, _| {
            assert!(interpreter(case, 1, models::capped(case.seed).1).contains(name));
            true
        },
        minimums: &[("proofs", OneIn(5)), ("counterexamples", OneIn(10))],
    };
    one_instance.run();

    let all_sizes = Row {
        prover: provers::cap,
        oracles: &[("false", |case, _| interpreter(case, 1, 24))],
        confirm: oracles::replays,
        minimums: &[("proofs", OneIn(5))],
        ..one_instance
    };
    all_sizes.run();
}

#[test]
fn proofs_for_all_sizes_hold_on_instances() {
    const SEARCH: Search = Search { sizes: 1..=3, max_states: 2_000, work: 11_000 };
    let row = Row {
        cases: valid(generate(seeds(30, 30), |seed| models::liveness(seed).0)),
        prover: provers::live_expansions,
        oracles: &[("false", |case, names| SEARCH.each_property(case, names))],
        confirm: oracles::replays,
        minimums: &[("whole", AtLeast(11)), ("projected", AtLeast(11)), ("open", AtLeast(21))],
    };
    row.run();
}

#[test]
#[ignore = "few random liveness properties hold"]
fn slow_no_ranking_of_a_random_protocol_has_a_counterexample() {
    const SEARCH: Search = Search { sizes: 1..=3, max_states: 10_000, work: u64::MAX };
    let row = Row {
        cases: generate(seeds(100, 100), |seed| protocol(seed, Fragment::Whole).0),
        prover: provers::ranking,
        oracles: &[("false", |case, names| SEARCH.each_property(case, names))],
        confirm: oracles::replays,
        minimums: &[("proofs", AtLeast(10))],
    };
    row.run();
}

#[test]
fn no_proof_with_counters_or_hints_is_refuted() {
    let cases = generate(seeds(60, 150), |seed| protocol(seed, Fragment::Progress).0);
    let row = Row {
        cases: cases.into_iter().unique_by(|case| case.text.clone()).collect(),
        prover: provers::progress,
        oracles: &[("false", |case, _| {
            // These instances have up to three components of each type.
            let size = 2 + case.protocol().architecture.types.len();
            exhaustive(&case.text, size, &["it", "fault"])
        })],
        confirm: oracles::replays,
        minimums: &[
            ("proofs", AtLeast(10)),
            ("false", AtLeast(10)),
            ("counter", AtLeast(2)),
            ("history", AtLeast(2)),
            ("least element", AtLeast(2)),
            ("lemma", AtLeast(2)),
            ("induction", AtLeast(2)),
        ],
    };
    row.run();
}

/// The model without its counters then still has a value sort. Only Z3 could prove `even`, so that model gets a diagnosis.
#[test]
fn no_proof_with_a_counter_and_another_number_is_refuted() {
    let shop = "var made, sold, stock: nat = 0; action make() { made += 1; stock += 1; }
        action sell() when stock > 0 { sold += 1; stock -= 1; } invariant even = stock == 0 => made == sold;";
    let mut cases =
        generate(seeds(30, 60), |seed| format!("{} {shop}", protocol(seed, Fragment::Progress).0));
    cases.retain(|case| case.text.contains("0..#T"));

    let row = Row {
        cases,
        prover: |case| provers::certified(case, &["it", "even", "fault"], SEARCHES, 3_000),
        oracles: &[("false", |case, _| exhaustive(&case.text, 3, &["it", "fault"]))],
        confirm: oracles::replays,
        minimums: &[("counter", AtLeast(2)), ("false", AtLeast(2))],
    };
    row.run();
}

#[test]
fn no_proof_with_a_natural_or_a_copied_counter_is_refuted() {
    let mut cases = generate(seeds(40, 150), |seed| {
        let text = protocol(seed, Fragment::Progress).0;
        if seed % 2 == 0 {
            return text.replace("0..#T = 0", "nat = 0");
        }

        // The guard of `close` also tests a copy, which may be stale.
        let copying = "var seen: 0..#T = 0; action look(p: P) { seen := max(seen - 1, p.pins); }";
        let test = if seed % 4 == 1 { "seen == p.pins &" } else { "seen > p.pins |" };
        text.replace("action close(p: P) when", &format!("{copying} action close(p: P) when {test}"))
    });
    cases.retain(|case| case.text.contains("nat = 0") || case.text.contains("var seen"));

    let row = Row {
        cases,
        prover: provers::progress,
        oracles: &[("false", |case, _| exhaustive(&case.text, 4, &["it", "fault"]))],
        confirm: oracles::replays,
        minimums: &[("counter", AtLeast(2)), ("false", AtLeast(2))],
    };
    row.run();
}

#[test]
fn no_ranking_with_unbounded_numbers_is_refuted() {
    let row = Row {
        cases: generate(seeds(20, 980), |seed| with_abstraction(seed)[0].clone()),
        prover: |case| provers::certified(case, &["it"], SEARCHES, 5_000),
        oracles: &[
            ("false", |case, names| exhaustive(&case.text, 2, names)),
            ("false beyond the bounds", |case, names| exhaustive(&with_abstraction(case.seed)[1], 2, names)),
        ],
        confirm: oracles::replays,
        minimums: &[("set of numbers", OneIn(10)), ("false beyond the bounds", OneIn(10))],
    };
    row.run();
}

#[test]
fn no_ranking_along_an_order_is_refuted() {
    const SEARCH: Search = Search { sizes: 2..=5, max_states: 5_000, work: 5_000 };
    let row = Row {
        cases: generate(seeds(30, 970), random::tokens::text),
        prover: |case| provers::certified(case, &["it"], &format!("{SEARCHES},recurrent-sets"), 1_500),
        oracles: &[("false", |case, names| SEARCH.each_property(case, names))],
        confirm: oracles::replays,
        minimums: &[("order", OneIn(10)), ("false", OneIn(10))],
    };
    row.run();
}
