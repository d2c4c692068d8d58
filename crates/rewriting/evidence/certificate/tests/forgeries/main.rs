//! Forged proofs by clauses, induction and rankings. Each would be accepted if one inference of a checker were too
//! generous, and `tests/faults` seeds those faults. No prover takes part, except for the direct engine in `links`.
//! `certify` gives valid and damaged certificates to the executable.

#![cfg(test)]

mod arithmetic;
mod certify;
mod clauses;
mod draining;
mod extensions;
mod generalizations;
mod induction;
mod lemmas;
mod links;
mod numbers;
mod planted;
mod rankings;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::check::clauses::check;
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_logic::theory::{ErrorStates, Theory};
use paramcheck_rewriting_protocol::goal;
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_translation::theory::Translation;
use serde_json::{Value, json};

/// The declarations of most models. Every state is initial, unless a test adds an `init`.
const DECLARATIONS: &str = "type T ordered; var x, y, z: bool = any; var r, s: P? = any; var t, u: T = any;
    component P { var a, b: bool = any; } component Q { var c: bool = any; }
    S() <- new q . (Q(q)) | new p . (P(p), S());";

/// Conditions that some state satisfies.
const SATISFIABLE: &[&str] = &[
    "r != none",
    "r == none & (x | r != none & r.a)",
    "(exists q in Q: q.c) & (forall p in P: p.a) & (forall p in P: !p.a)",
    "exists p, q, o in P: p == q & q == o",
    "x & !y",
    "(x | y) & (!x | z) & (!x | !z)",
    "r == none",
    "r != none & r == s",
    "r != none & r.a & (exists p in P: !p.a)",
    "exists p in P: r == p & s != none & s.a & (forall q in P: q == p)",
    "exists p, q in P: p.a & !q.a",
    "exists p, q in P: p == q & !(p left of q) & !(q left of p)",
    "exists p, q in P: q left of p & !(p left of q)",
    "exists p, q, o in P: p left of q & q left of o & p left of o",
    "(forall p in P: p.a) & (forall p in P: !p.a) & (x | exists p, q in P: p.b & q.a)",
    "(x | forall p in P: p.a) & (exists p in P: !p.a)",
];

/// A cube that contains no initial state, and a step that leads into it.
struct Entry {
    init: &'static str,
    action: &'static str,
    /// The number of elements, which have the type `P`.
    elements: usize,
    literals: &'static str,
}

/// An entry for each kind of update.
const ENTRIES: &[Entry] = &[
    Entry { init: "!x", action: "() when y { x := true; }", elements: 0, literals: "x() true" },
    Entry { init: "!x", action: "() { x := any; }", elements: 0, literals: "x() true" },
    Entry { init: "!x", action: "() when y { x := y; }", elements: 0, literals: "x() true" },
    Entry { init: "!x", action: "() when y { if y { x := true; } }", elements: 0, literals: "x() true" },
    Entry {
        init: "!x",
        action: "() { if y { x := false; } else { x := true; } }",
        elements: 0,
        literals: "x() true",
    },
    Entry { init: "!x", action: "() { x := r.a; }", elements: 0, literals: "x() true" },
    Entry { init: "r == none", action: "() { r := s; }", elements: 0, literals: "r() not none" },
    Entry { init: "r == none", action: "(p: P) { r := p; }", elements: 0, literals: "r() not none" },
    Entry { init: "r == none", action: "(p: P) { r := p; }", elements: 1, literals: "r() #0" },
    Entry {
        init: "!x",
        action: "(p: P) { p.a := false; x := true; }",
        elements: 1,
        literals: "P.a(0) true; x() true",
    },
    Entry {
        init: "forall p in P: !p.a",
        action: "(p: P) { p.a := true; }",
        elements: 2,
        literals: "P.a(0) true; P.a(1) true",
    },
];

fn protocol(text: &str) -> Protocol {
    let loaded = lower::load(text);
    loaded.protocol.unwrap_or_else(|| panic!("{:?}\n{text}", loaded.diagnostics))
}

/// Returns a cube over `P`. Semicolons separate its literals, and spaces their words.
fn cube(elements: usize, literals: &str) -> Value {
    let literals: Vec<Vec<_>> =
        literals.split_terminator("; ").map(|literal| literal.split(' ').collect()).collect();
    json!({ "elements": vec!["P"; elements], "literals": literals })
}

/// Returns a certificate that is empty except for these fields.
fn certificate(fields: &Value) -> ClauseCertificate {
    let mut whole = json!({ "error": "e", "witnesses": [], "clauses": [], "start": [] });
    for (key, value) in fields.as_object().unwrap() {
        whole[key] = value.clone();
    }
    serde_json::from_value(whole).unwrap()
}

/// A model with an error condition.
struct Problem {
    theory: Theory,
    goal: ErrorStates,
}

impl Problem {
    /// Translates [`DECLARATIONS`] with further `items`.
    fn new(items: &str, error: &str) -> Problem {
        Problem::of(&format!("{DECLARATIONS} {items} error e = {error};"))
    }

    /// Translates a model and its first property.
    fn of(text: &str) -> Problem {
        let protocol = protocol(text);
        let mut translation = Translation::new(&protocol, &Budget::unlimited()).unwrap();
        let goal = translation.goal(goal::SafetyGoal::Condition(&protocol.properties[0].error)).unwrap();
        Problem { theory: translation.theory, goal }
    }

    /// Checks the [`certificate`] with these fields.
    fn check(&self, fields: &Value) -> Result<(), String> {
        check(&self.theory, "e", &self.goal, &certificate(fields), &Budget::unlimited())
            .map_err(|reason| reason.to_string())
    }
}

#[track_caller]
fn assert_rejected(result: Result<(), String>, reason: &str) {
    let rejection = result.expect_err("the forgery is accepted");
    assert!(rejection.contains(reason), "{rejection}");
}
