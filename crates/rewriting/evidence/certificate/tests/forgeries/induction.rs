//! Forged lemmas and refutations. The forger makes every inference that the checker permits, up to a bound.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::check::clauses::Invariant;
use serde_json::{Value, json};

use crate::{ENTRIES, Entry, Problem, SATISFIABLE, assert_rejected, certificate, cube};

/// The number of quantifiers that the forger opens.
const QUANTIFIERS: usize = 10;
/// The number of constants that it applies them to.
const CONSTANTS: usize = 3;

/// The rejection for each incomplete refutation, with its place in a certificate.
const REFUTATIONS: [(&str, &str); 3] = [
    ("initial state", "/induction/lemmas/0/start"),
    ("may violate", "/induction/lemmas/0/steps/0"),
    ("do not exclude", "/induction/error/0"),
];

/// Returns a certificate with one lemma and empty refutations.
fn with_lemma(formula: &Value) -> Value {
    json!({ "induction": { "lemmas": [{ "formula": formula, "start": [], "steps": [[]] }], "error": [[]] } })
}

fn without_lemma() -> Value {
    json!({ "induction": { "lemmas": [], "error": [[]] } })
}

/// Tries to complete the refutations of `proof`. They may use its lemma, its clause and the further `premises`.
fn forge(problem: &Problem, mut proof: Value, premises: &[Value]) -> Result<(), String> {
    let mut inferences = [premises, &[json!({ "lemma": 0 }), json!({ "clause": 0 })]].concat();
    inferences.extend((0..QUANTIFIERS).map(|quantifier| json!({ "witness": quantifier })));
    for quantifier in 0..QUANTIFIERS {
        inferences.extend((0..CONSTANTS).map(|constant| json!({ "instance": [quantifier, constant] })));
    }

    let mut result = problem.check(&proof);
    for (gap, place) in REFUTATIONS {
        for inference in &inferences {
            if !result.as_ref().is_err_and(|reason| reason.contains(gap)) {
                break;
            }
            let mut longer = proof.clone();
            longer.pointer_mut(place).unwrap().as_array_mut().unwrap().push(inference.clone());
            match problem.check(&longer) {
                Err(reason) if !REFUTATIONS.iter().any(|(gap, _)| reason.contains(gap)) => {}
                permitted => {
                    proof = longer;
                    result = permitted;
                }
            }
        }
    }
    result
}

/// Returns the lemma that excludes the cube of an entry.
fn excluding(entry: &Entry) -> Value {
    let mut cases = Vec::new();
    for literal in entry.literals.split("; ") {
        cases.push(match literal.split_once(' ').unwrap() {
            (atom, "true") => json!({ "test": [atom, "false"] }),
            (atom, "not none") => json!({ "test": [atom, "none"] }),
            (atom, target) => json!({ "test": [atom, "not", target] }),
        });
    }
    if entry.elements == 2 {
        cases.push(json!({ "same": [0, 1, true] }));
    }
    (0..entry.elements).fold(json!({ "or": cases }), |body, _| json!({ "forall": ["P", body] }))
}

/// Asserts that `proof` can be completed given `init`, but not without it, and not with `action`.
#[track_caller]
fn assert_broken_by(init: &str, action: &str, proof: &Value) {
    let attempt = |items: &str| forge(&Problem::new(items, "false"), proof.clone(), &[]);
    attempt(&format!("init {init};")).unwrap();
    assert_rejected(attempt(""), "initial state");
    assert_rejected(attempt(&format!("init {init}; action go{action}")), "may violate");
}

#[test]
fn a_satisfiable_error_is_not_refuted() {
    for error in SATISFIABLE {
        assert_rejected(
            forge(&Problem::new("action go() { x := y; }", error), without_lemma(), &[]),
            "do not exclude",
        );
    }
    forge(&Problem::new("", "(forall p in P: p.a) & (exists p in P: !p.a)"), without_lemma(), &[]).unwrap();
}

#[test]
fn only_copies_of_a_quantifier_share_its_truth_value() {
    let copies = "(forall p in P: p.a) & (exists q in P: !q.a)";
    Problem::new("", copies).check(&without_lemma()).unwrap();

    for similar in [
        // A free name
        "exists p, q in P: (exists o in P: o left of p) & !(exists o in P: o left of q)",
        // A sort
        "(exists p, o in P: p != o) & !(exists q, o in Q: q != o)",
        // A bound name
        "(exists p, q in P: p.a & !q.a & p left of q) & !(exists p, q in P: p.a & !q.a & q left of p)",
        "(exists p in P: exists q in P: p.a & q.b) & !(exists p in P: exists q in P: q.a & q.b & (p.a | q.a))",
        // A bound on a count
        "(exists p in P: count(q in P: q left of p) >= 2) & !(exists p in P: count(q in P: q left of p) >= 3)",
        // A sign
        "(exists p in P: p.a) & !(exists p in P: !p.a)",
        "(exists p in P: p.a) & (exists p in P: !p.a)",
        "(exists p in P: p.a) & (x | exists q in P: q.a) & !x",
    ] {
        assert_rejected(forge(&Problem::new("", similar), without_lemma(), &[]), "do not exclude");
    }
}

#[test]
fn an_accepted_lemma_is_reused_only_with_its_premises() {
    let Problem { theory, goal } = Problem::new("init !x; action go() { x := y; }", "x");
    let budget = &Budget::unlimited();
    let mut invariant = Invariant::check(&theory, &certificate(&json!({})), budget).unwrap();
    let mut check_with = |premise: Value| {
        let lemmas = [
            json!({ "formula": { "test": ["x()", "false"] }, "start": [], "steps": [[{ "lemma": 1 }]] }),
            json!({ "formula": premise, "start": [], "steps": [] }),
        ];
        let proof = certificate(&json!({ "induction": { "lemmas": lemmas, "error": [[{ "lemma": 0 }]] } }));
        invariant.excludes("e", &goal, &proof, budget).map_err(|reason| reason.to_string())
    };

    // The first lemma follows from a false premise, which is rejected each time.
    for _ in 0..2 {
        assert_rejected(check_with(json!({ "test": ["y()", "false"] })), "lemma 1 may be false");
    }
    assert_rejected(check_with(json!({ "and": [] })), "may violate lemma 0");
}

#[test]
fn a_derived_lemma_follows_from_the_earlier_ones_in_every_state() {
    let is_false = |name: &str| json!({ "test": [name, "false"] });
    let derived =
        |by: Value| json!({ "formula": is_false("x()"), "start": [], "steps": [], "derivation": by });
    let from = |lemma: usize| derived(json!([{ "lemma": lemma }]));
    let check = |init: &str, lemmas: Value| {
        let problem = Problem::new(&format!("init {init}; action go() {{ x := y; }}"), "x");
        problem.check(&json!({ "induction": { "lemmas": lemmas, "error": [[{ "lemma": 1 }]] } }))
    };

    // A step may assume a later lemma, even one that is derived from its own.
    let both = json!({ "and": [is_false("x()"), is_false("y()")] });
    let inductive = json!({ "formula": both, "start": [], "steps": [[{ "lemma": 0 }, { "lemma": 1 }]] });
    check("!x & !y", json!([inductive, from(0)])).unwrap();

    assert_rejected(check("!x", json!([inductive, from(0)])), "initial state");
    assert_rejected(check("!x", json!([derived(json!([])), from(0)])), "does not follow");
    assert_rejected(check("!x", json!([from(0), from(0)])), "cannot be assumed");
    assert_rejected(check("!x", json!([from(1), from(0)])), "cannot be assumed");
}

#[test]
fn every_case_of_the_error_needs_a_refutation() {
    let problem = Problem::new("", "x | exists p in P: p left of p");
    let proof = json!({ "induction": { "lemmas": [], "error": [[{ "witness": 0 }]] } });
    assert_rejected(problem.check(&proof), "do not exclude");
}

#[test]
fn a_lemma_holds_initially_and_after_each_kind_of_update() {
    for entry in ENTRIES {
        assert_broken_by(entry.init, entry.action, &with_lemma(&excluding(entry)));
    }

    let target = with_lemma(&json!({ "target": ["r()", { "test": ["P.a(0)", "true"] }] }));
    for action in
        ["(p: P) when r != p { r := p; }", "() when s != none { r := s; }", "(p: P) { p.a := false; }"]
    {
        assert_broken_by("r != none & r.a", action, &target);
    }

    let some = with_lemma(&json!({ "exists": ["P", { "test": ["P.a(0)", "true"] }] }));
    assert_broken_by("exists p in P: p.a", "(p: P) { p.a := false; }", &some);
}

#[test]
fn the_axiom_omits_what_a_step_changes() {
    let attempt = |error| {
        forge(
            &Problem::new("init !x & !y; action go() { x := true; }", error),
            without_lemma(),
            &[json!("axiom")],
        )
    };
    attempt("y").unwrap();
    assert_rejected(attempt("x"), "do not exclude");
}

#[test]
fn an_overridden_initial_value_is_no_axiom() {
    let items = "component O { var d: bool = false; } S() <- new o, k . (O[d = true](o), O(k));";
    for error in ["exists o in O: o.d", "exists o in O: !o.d"] {
        assert_rejected(
            forge(&Problem::new(items, error), without_lemma(), &[json!("axiom")]),
            "do not exclude",
        );
    }
}

#[test]
fn a_clause_is_about_distinct_elements() {
    let mut proof = without_lemma();
    proof["clauses"] = json!([cube(2, "P.a(0) true; P.a(1) true")]);
    let attempt = |error| forge(&Problem::new("init forall p in P: !p.a;", error), proof.clone(), &[]);
    attempt("exists p, q in P: p != q & p.a & q.a").unwrap();
    assert_rejected(attempt("exists p in P: p.a"), "do not exclude");
}

#[test]
fn no_axiom_excludes_an_instance_without_some_type() {
    let items =
        "assume #Q >= 1; action go(p: P) when p.a & (forall q in P: q left of p => !q.b) { x := true; }";
    let problem = Problem::new(items, "r == none & (forall p in P: p.a) & (forall p in P: !p.a)");
    let background_axioms = problem.theory.background_axioms().len();
    for axiom in 0..background_axioms {
        assert_rejected(forge(&problem, without_lemma(), &[json!({ "law": axiom })]), "do not exclude");
    }
    assert_eq!(background_axioms, 6);
}

#[test]
fn the_axioms_about_sizes_are_exact() {
    let at_most_one = "forall p, q in P: p == q";
    let at_least_two = "exists p, q in P: p != q";
    for (assumption, error, is_excluded) in [
        ("#P >= 2", at_most_one, true),
        ("#P >= 1", at_most_one, false),
        ("#P <= 1", at_least_two, true),
        ("#P <= 2", at_least_two, false),
    ] {
        let problem = Problem::new(&format!("assume {assumption};"), error);
        let all = problem.theory.background_axioms();
        let mut background_axioms = (0..all.len()).filter(|axiom| all[*axiom].atoms().next().is_none());
        assert_eq!(
            background_axioms
                .any(|axiom| forge(&problem, without_lemma(), &[json!({ "law": axiom })]).is_ok()),
            is_excluded,
            "{assumption}"
        );
    }
}

/// Tries to exclude `error` by a least one of the components that have `a`.
fn by_least(error: &str, over: &str, order: &Value) -> Result<(), String> {
    let least = json!({ "least": { "over": over, "set": { "test": ["P.a(0)", "true"] }, "order": order } });
    forge(&Problem::new("", error), json!({ "induction": { "lemmas": [], "error": [[least]] } }), &[])
}

#[test]
fn a_least_element_needs_a_strict_order_on_a_finite_set_that_is_not_empty() {
    let never = json!({ "or": [] });
    let some = "exists p in P: p.a";
    assert_rejected(by_least(some, "T", &never), "not a component type");
    assert_rejected(by_least(some, "P", &json!({ "same": [0, 2, true] })), "free name");
    assert_rejected(by_least("forall p in P: !p.a", "P", &never), "do not exclude");

    // The full relation is transitive but reflexive, and inequality is irreflexive but not transitive.
    let two = "exists p, q in P: p != q & p.a & q.a";
    assert_rejected(by_least(some, "P", &json!({ "and": [] })), "do not exclude");
    assert_rejected(by_least(two, "P", &json!({ "same": [0, 1, false] })), "do not exclude");
}

#[test]
fn a_least_element_is_least_only_in_its_set() {
    let attempt = |member: &str| {
        let error =
            format!("(exists p in P: p.a) & forall p in P: p.a => exists q in P: q left of p & {member}");
        let left = json!({ "test": ["left of(0, 1)", "true"] });
        let least = json!({ "least": { "over": "P", "set": { "test": ["P.a(0)", "true"] }, "order": left } });
        let steps = [
            least,
            json!({ "witness": 0 }),
            json!({ "witness": 3 }),
            json!({ "instance": [1, 1] }),
            json!({ "witness": 5 }),
        ];
        forge(&Problem::new("", &error), without_lemma(), &steps)
    };
    attempt("q.a").unwrap();
    assert_rejected(attempt("q.b"), "do not exclude");
}

/// Returns the threshold variable `w`, which says `scale * count(p in P: p.a) >= 1`.
fn threshold(scale: i64) -> Value {
    let counts = json!([[1, { "test": ["P.a(0)", "true"] }]]);
    json!([{ "name": "w", "anchors": [], "over": "P", "counts": counts, "scale": scale, "coefficients": [0, 0], "constant": -1 }])
}

fn split(over: &str, bounds: &Value) -> Value {
    json!({ "split": { "over": over, "bounds": bounds, "above": 0 } })
}

#[test]
fn a_threshold_variable_changes_with_its_counts() {
    let mut proof = with_lemma(&json!({ "test": ["w()", "false"] }));
    proof["induction"]["thresholds"] = threshold(1);
    let attempt = |value| {
        let items = format!(
            "init forall p in P: !p.a; action go(p: P) when forall q in P: !q.a {{ p.a := {value}; }}"
        );
        forge(
            &Problem::new(&items, "false"),
            proof.clone(),
            &[split("P", &json!([{ "after": ["w()", true] }]))],
        )
    };
    attempt(false).unwrap();
    assert_rejected(attempt(true), "may violate");
}

#[test]
fn a_split_has_side_conditions() {
    let problem = Problem::new("", "(forall p in P: p.a) & (forall p in P: !p.a) & (x | exists p in P: p.b)");
    let member = json!([{ "singleton": [0, true] }]);
    for (scale, split, reason) in [
        (1, split("P", &json!([])), "side condition"),
        (1, split("T", &json!([])), "not a component type"),
        (1, split("Q", &member), "does not have the type"),
        (1, split("Q", &json!([{ "before": ["w()", true] }])), "does not count"),
        (0, split("P", &member), "not well-formed"),
        // The constant exists only if `x` is false.
        (1, split("P", &member), "do not exclude"),
    ] {
        let proof = json!({ "induction": { "thresholds": threshold(scale), "lemmas": [], "error": [[{ "witness": 2 }, split]] } });
        assert_rejected(forge(&problem, proof, &[]), reason);
    }
}
