//! Forged inductions along links. The forger tries every pivot and parent, and asks the direct engine for the certificate
//! of the abstraction. So it succeeds whenever an abstraction is too strong.

use itertools::iproduct;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::Direct;
use paramcheck_rewriting_automata::outcome::{NoExplorer, Outcome};
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::links::pivot::Pivot;
use paramcheck_rewriting_logic::links::{Abstraction, Focus, Parent};
use paramcheck_rewriting_logic::obligation::Obligation;
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_logic::theory::{FieldId, Theory};
use serde_json::{Value, json};

use crate::{Problem, assert_rejected};

const LINE: &str = "system line P[first = true], many P by next;";
/// Two components that are linked to a third.
const JOIN: &str = "S() <- new x, y, z . <next(x, z) + next(y, z)> (P(x), P(y), P(z));";

/// The error that some component differs from another, although no neighbors do.
const DIFFER: &str = "(exists p, q in P: p.v != q.v) & forall p, q in P: next(p, q) => p.v == q.v";

fn problem(items: &str, error: &str) -> Problem {
    Problem::of(&format!(
        "type T ordered; var on: bool = any; var r: P? = any; link next(x, y);
         component P {{
             var first: bool = false; var e: 0..2 = any; var v, w: T = any; var o: T? = any; var has[P]: bool = any;
         }}
         {items} error e = {error};"
    ))
}

/// Returns the inference for the abstraction of `formula`, if the direct engine refutes it.
fn inference(theory: &Theory, formula: &Formula, focus: &Focus) -> Option<Value> {
    let skeleton = Skeleton::new(theory);
    let error = skeleton.satisfiable(theory, &Abstraction::new(theory, formula, &theory.axiom(), focus)?);
    let outcome = Direct::new(&skeleton.system).decide(
        &error,
        &InvariantChoice::only([]),
        &mut NoExplorer,
        &Budget::unlimited(),
    );
    let Outcome::Proved { evidence, .. } = outcome else { return None };

    let name = |field: FieldId| &theory.fields[field].name;
    let pivots = focus.pivots.iter().map(|pivot| match *pivot {
        Pivot::Witness(sort, number) => json!({ "witness": [theory.sorts[sort].name, number] }),
        Pivot::First(field) => json!({ "first": name(field) }),
        Pivot::Least(field) => json!({ "least": name(field) }),
        Pivot::Greatest(field) => json!({ "greatest": name(field) }),
    });
    let parent = focus.parent.map(|parent| (name(parent.link), parent.is_first));
    Some(json!({ "links": { "pivots": Vec::from_iter(pivots), "parent": parent, "certificate": evidence } }))
}

/// Returns an inference that refutes the error, if any focus yields one.
fn forge(Problem { theory, goal }: &Problem) -> Option<Value> {
    let formula = Obligation::error(theory, goal, &goal.condition).given([]);
    let mut focuses = vec![Focus::default()];
    for (link, is_first) in
        iproduct!(theory.fields.indices().filter(|field| theory.is_binary_link(*field)), [true, false])
    {
        focuses.push(Focus { pivots: Vec::new(), parent: Some(Parent { link, is_first }) });
    }
    for pivot in theory.sorts.indices().flat_map(|sort| Pivot::all(theory, sort, &formula)) {
        focuses.push(Focus { pivots: vec![pivot], parent: None });
    }
    focuses.iter().find_map(|focus| inference(theory, &formula, focus))
}

fn check(problem: &Problem, refutation: &[Value]) -> Result<(), String> {
    problem.check(&json!({ "induction": { "lemmas": [], "error": [refutation] } }))
}

/// Asserts that the first error is refuted, and that the second, which some state satisfies, is not, even with that proof.
#[track_caller]
fn assert_separated(impossible: &Problem, possible: &Problem) {
    let proof = [forge(impossible).expect("the first error has a refutation")];
    check(impossible, &proof).unwrap();
    assert!(forge(possible).is_none(), "the abstraction is too strong");
    assert_rejected(check(possible, &proof), "links: ");
}

/// Like [`assert_separated`] on a line, for two texts in place of the `@` in `error`.
#[track_caller]
fn assert_depends_on(error: &str, impossible: &str, possible: &str) {
    assert_separated(
        &problem(LINE, &error.replace('@', impossible)),
        &problem(LINE, &error.replace('@', possible)),
    );
}

#[test]
fn a_variable_that_a_step_assigns_has_no_initial_value() {
    let error = "exists p, q in P: next(p, q) & q.first";
    let assigning = format!("{LINE} action go(p: P) {{ p.first := true; }}");
    assert_separated(&problem(LINE, error), &problem(&assigning, error));
}

#[test]
fn values_on_one_side_of_the_pivot_are_in_any_order() {
    let error =
        "(exists p, q, s in P: next(p, q) & next(q, s) & @) & forall p, q in P: next(p, q) => p.v < q.v";
    assert_depends_on(error, "s.v <= p.v", "p.v < s.v");
}

#[test]
fn a_comparison_differs_from_its_converse() {
    assert_depends_on("exists p in P: p.v < p.w & @", "p.w <= p.v", "p.v <= p.w");
}

#[test]
fn one_witness_is_the_pivot() {
    assert_depends_on("exists p, q in P: p.v < q.v & @", "q.v < p.v", "q.w < p.w");
    assert_depends_on(
        "(forall p, q in P: next(p, q) => p.v @ q.v) & exists p, q in P: p.v != q.v",
        "==",
        "<",
    );
}

#[test]
fn a_variable_may_be_none_everywhere() {
    assert_depends_on("(forall p in P: p.o == none) & exists p in P: p.o @ p.v", "==", "!=");
}

#[test]
fn each_finite_value_is_possible() {
    for others in ["p.e != 0 & q.e != 1", "p.e != 0 & q.e != 2", "p.e != 1 & q.e != 2"] {
        assert_depends_on("exists p, q in P: p == q & @", "p.e == 0 & q.e != 0", others);
    }
}

#[test]
fn a_shared_variable_has_one_value() {
    assert_depends_on("on & exists p, q in P: next(p, q) & (!on | @.first)", "q", "p");
    assert_depends_on("exists p, q in P: next(p, q) & r == p & r @ q", "==", "!=");
}

#[test]
fn only_the_element_at_the_pivot_has_a_set() {
    let error = "exists p, q in P: p.has[q] & exists s in P: !p.has[s] & q @ s";
    assert_depends_on(error, "==", "!=");
}

#[test]
fn a_parent_is_unique() {
    let error = "(exists p, c in P: next(p, c)) & forall p, c in P: next(p, c) =>
        (exists q in P: next(q, c) & c.has[q]) & (exists q in P: next(q, c) & !c.has[q])";
    assert_separated(&problem(LINE, error), &problem(JOIN, error));
}

#[test]
fn a_number_may_be_on_either_side_of_the_pivot_or_on_neither() {
    let numbers = |error: &str| {
        Problem::of(&format!(
            "component P {{ var first: bool = false; var n: nat = any; }} link next(x, y); {LINE} error e = exists p in P: {error};"
        ))
    };
    let impossible = numbers("exists k in nat: k < p.n & p.n < k");
    for error in ["exists k in nat: k < p.n", "exists k in nat: k > p.n", "p.n == 0"] {
        assert_separated(&impossible, &numbers(error));
    }
}

#[test]
fn the_inference_is_well_formed() {
    let problem = problem(LINE, DIFFER);
    let proof = forge(&problem).unwrap();
    for (key, value) in [
        ("pivots", json!([{ "witness": ["T", 0] }, { "first": "P.w" }])),
        ("pivots", json!([{ "first": "P.e" }])),
        ("pivots", json!([{ "least": "r" }])),
        ("parent", json!(["P.has", true])),
    ] {
        let mut forged = proof.clone();
        forged["links"][key] = value;
        assert_rejected(check(&problem, &[forged]), "not well-formed");
    }

    assert_rejected(check(&problem, &[proof.clone(), json!("axiom")]), "must end");
    assert_rejected(check(&problem, &[json!({ "witness": 0 }), proof.clone()]), "only clauses and lemmas");

    // A lemma cannot prove that it holds initially.
    let lemma = json!({ "formula": { "or": [] }, "start": [{ "lemma": 0 }, proof], "steps": [] });
    let circular = json!({ "induction": { "lemmas": [lemma], "error": [[{ "lemma": 0 }]] } });
    assert_rejected(problem.check(&circular), "cannot be assumed");
}

#[test]
fn components_that_meet_pairwise_need_not_share_a_link() {
    let with = |links: &str| {
        let rules = format!(
            "link tri(x, y, z); S() <- new a, b, c, d . <{links}> (P[first = true](a), P[first = true](b), P[first = true](c), P(d));"
        );
        problem(&rules, "forall p, q, o in P: p.first & q.first & o.first => !tri(p, q, o)")
    };
    assert_separated(&with("tri(a, b, c)"), &with("tri(a, b, d) + tri(a, d, c) + tri(d, b, c)"));
}
