//! No search with the constants refutes a proof about a generalized model.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Inclusion, Kind, Options, Property, PropertyId};
use paramcheck_rewriting_certificate::generalization::{Generalization, Generalized, RANGES, Source};
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_strategy::Tuning;
use paramcheck_rewriting_strategy::schedule::solve;
use paramcheck_rewriting_strategy::views::{Problem, Storage};
use paramcheck_rewriting_syntax::parse;
use paramcheck_rewriting_test_support::random::capacities::{self, CAP, LIMIT};
use paramcheck_test_support::scale::seeds;

use super::generate;
use super::harness::Minimum::OneIn;
use super::harness::{Case, Finding, Findings, Row};
use super::oracles::{self, Search};

/// The work of the methods on one property.
const WORK: u64 = 400;

/// The properties, of which each model tries one besides `fault`.
const PROPERTIES: [&str; 5] = ["safe", "deadlock", "safe", "served", "local_deadlock"];

/// Replaces both constants and all ranges. The strategy would do so only after the other methods have failed.
fn generalize(case: &Case) -> Option<Generalized> {
    let protocol = case.protocol();
    let is_range =
        |name: &&str| protocol.variables.iter().any(|it| it.name == *name && it.ty.ends().is_some());
    let generalization = Generalization {
        parameters: BTreeMap::from([("CAP".to_owned(), CAP), ("LIMIT".to_owned(), LIMIT)]),
        assumptions: ["CAP >= 1", "CAP < LIMIT", "LIMIT < 7"].map(str::to_owned).to_vec(),
        ranges: ["x", "y"].into_iter().filter(is_range).map(str::to_owned).collect(),
    };
    let source = Source { syntax: &parse(&case.text).model, constants: protocol.constants(), defined: &[] };
    generalization.apply(source).ok()
}

/// Whether the methods prove all these properties.
fn proves(Generalized { protocol, definitions }: &Generalized, names: &[&str]) -> bool {
    let properties =
        definitions.iter().map(|it| Property::new(&it.name, Kind::Error, "", Inclusion::Default));
    let subject = Subject {
        protocol,
        trivial: None,
        properties: &properties.collect_vec(),
        goals: &definitions.iter().map(|definition| definition.goal.clone()).collect_vec(),
        ideal_errors: &BTreeMap::new(),
        fairness: None,
    };
    let positions = definitions.iter().positions(|definition| names.contains(&definition.name.as_str()));
    let ids = positions.map(PropertyId::new).collect_vec();
    assert_eq!(ids.len(), names.iter().unique().count());

    let tuning = Tuning::new(&Options { max_states: Some(50), ..Options::default() }).unwrap();
    let storage = Storage::default();
    let problem = Problem::new(subject, &tuning, &storage);
    let known = solve(&problem, &ids, None, &Budget::unlimited().with_work(WORK), &mut |_, _| {}).unwrap();
    ids.iter().all(|id| known.task(*id).is_proved())
}

fn prover(case: &Case) -> Findings {
    let name = PROPERTIES[case.seed as usize % PROPERTIES.len()];
    let Some(generalized) = generalize(case) else { return Findings::new() };
    let has_ranges = generalized.definitions.iter().any(|definition| definition.name == RANGES);

    let mut findings = Findings::new();
    for (property, obligation) in [("fault", if has_ranges { RANGES } else { "fault" }), (name, name)] {
        let is_proved = proves(&generalized, &[obligation, "fault"]);
        let finding = if is_proved { Finding::Proved(vec![property]) } else { Finding::Open };
        findings.insert(property.to_owned(), finding);
    }
    findings
}

/// Returns the violated properties. A runtime error withdraws every proof of liveness.
fn search(case: &Case, names: &[&str]) -> BTreeSet<String> {
    const SEARCH: Search = Search { sizes: 1..=2, max_states: 1_000, work: 5_000 };
    let mut violated =
        SEARCH.each_property(case, &names.iter().copied().chain(["fault"]).unique().collect_vec());
    if violated.contains("fault") {
        violated.retain(|name| !["served", "local_deadlock"].contains(&name.as_str()));
    }
    violated
}

#[test]
fn no_proof_with_parameters_is_refuted_with_the_constants() {
    let row = Row {
        cases: generate(seeds(40, 960), capacities::text),
        prover,
        oracles: &[("false", search)],
        confirm: oracles::replays,
        minimums: &[("fault", OneIn(5)), ("safe", OneIn(20)), ("deadlock", OneIn(40)), ("false", OneIn(5))],
    };
    row.run();
}
