//! Symmetry reduction counts unlabeled structures, and keeps counterexamples.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Options, Verdict};
use paramcheck_test_support::traces::replay;

use super::{check_watched, load, sized, source};
use crate::suite::ALL;

fn count_orbits(text: &str, size: usize) -> String {
    let model = sized(&*load(&source(text)), size..=size).unwrap();
    let mut states = String::new();
    let options = Options { reduction: Some("all"), ..Options::default() };
    model.explore(&options, &Budget::unlimited(), &mut |space| states = space.states).unwrap();
    states
}

/// Color refinement alone cannot tell regular graphs or cycles of different lengths apart.
#[test]
fn unlabeled_structures_are_counted_exactly() {
    let model = |variable: &str, action: &str| {
        format!("type Data; component P {{ var {variable}; }} system many P; action step(i, j: P) {action}")
    };
    let graphs = model("edge[P]: bool = false", "when i != j { i.edge[j] := true; j.edge[i] := true; }");
    let functions = model("next: P = self", "{ i.next := j; }");
    let permutations = model("next: P = self", "{ let old = i.next; i.next := j.next; j.next := old; }");
    let multigraphs = model("source, target: Data = any", "{}");
    // The sequences A000088, A001372, A000041 and A052171 of the OEIS.
    assert_eq!(count_orbits(&graphs, 6), "156");
    assert_eq!(count_orbits(&functions, 6), "130");
    assert_eq!(count_orbits(&permutations, 7), "15");
    assert_eq!(count_orbits(&multigraphs, 4), "296");
}

/// Six pairs of components have more orders than the search for a representative tries.
#[test]
fn counterexamples_are_runs_beyond_the_limit_on_ties() {
    let source = source(
        "component P { var peer: P? = none; } system many P;
         action pair(i, j: P) when i != j & i.peer == none & j.peer == none { i.peer := j; j.peer := i; }",
    );
    let mut model = sized(&*load(&source), 12..=12).unwrap();
    let properties = paramcheck_driver::select(&mut *model, &[]).properties;
    let options = Options { reduction: Some("all"), max_states: Some(100), ..Options::default() };
    let results = check_watched(&*model, &properties, &options, &Budget::unlimited()).unwrap();
    assert_eq!(
        results.iter().map(|result| result.verdict()).collect_vec(),
        [Verdict::Violated, Verdict::Proved]
    );
    let trace = results[0].trace().unwrap();
    assert_eq!(trace.steps.len(), 6);
    replay(ALL, &source, trace);
}
