//! The place invariants of random Petri nets hold in their instances, and so does all that Z3 proves with them.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_lemmas::places::place_invariants;
use paramcheck_rewriting_test_support::random;
use paramcheck_test_support::scale::seeds;

use super::harness::Minimum::OneIn;
use super::harness::{Case, Finding, Findings, Row};
use super::oracles::{self, Search};
use super::z3;

const SEARCH: Search = Search { sizes: 1..=2, max_states: 1_000, work: 2_000 };

/// Returns a random net that states its place invariants, as `--why` prints them.
fn net(seed: u64) -> Case {
    let mut case = Case { seed, text: random::nets::text(seed) };
    let lemmas = place_invariants(&case.protocol(), &Budget::unlimited()).unwrap();
    for (number, lemma) in lemmas.iter().enumerate() {
        case.text += &format!("invariant place{number} = {};\n", lemma.text);
    }
    case
}

/// Claims all stated invariants, without a proof.
fn claim_all(case: &Case) -> Findings {
    let mut findings = Findings::new();
    for property in case.protocol().properties {
        findings.insert(property.name, Finding::Proved(Vec::new()));
    }
    findings
}

/// Returns the results of Z3, but claims the stated invariants even if it has not proved them.
fn prove(case: &Case) -> Findings {
    let mut findings = z3::prove(case);
    findings.extend(claim_all(case));
    findings
}

fn compare_with_z3(seeds: impl Iterator<Item = u64>) {
    let row = Row {
        cases: seeds.map(net).collect(),
        prover: prove,
        oracles: &[("false", |case, names| SEARCH.each_size(case, names))],
        confirm: oracles::replays,
        minimums: &[("free of deadlock", OneIn(10)), ("false", OneIn(10))],
    };
    row.run();
}

#[test]
fn every_place_invariant_holds_in_the_searched_states() {
    let row = Row {
        cases: seeds(40, 1_000).map(net).collect(),
        prover: claim_all,
        oracles: &[("false", |case, names| SEARCH.each_size(case, names))],
        confirm: oracles::replays,
        minimums: &[("proofs", OneIn(2))],
    };
    row.run();
}

#[test]
#[ignore = "runs Z3"]
fn no_proof_with_place_invariants_is_refuted() {
    compare_with_z3(seeds(20, 0));
}

#[test]
#[ignore = "runs Z3 on 1,000 nets"]
fn slow_no_proof_about_a_thousand_nets_is_refuted() {
    compare_with_z3(seeds(1_000, 0));
}
