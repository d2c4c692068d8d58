//! Compares the argument for all sizes with the enumeration of initial states.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::instance::{Instance, signature};
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::every_instance_starts;

fn protocol(text: &str) -> Protocol {
    let lowered = load(text);
    lowered.protocol.unwrap_or_else(|| panic!("{text}\n{:?}", lowered.diagnostics))
}

fn starts(declarations: &str) -> bool {
    every_instance_starts(&protocol(&format!(
        "type Id ordered; var n: 0..1000 = any; var s: set of 0..3 = any;
         component P {{ var b, le[P]: bool = any; var id: Id = any; var k: 0..99 = any; var to: P? = any; }}
         system many P; {declarations}"
    )))
}

#[test]
fn the_usual_idioms_exclude_no_instance() {
    for declarations in [
        "init forall p, q in P: p != q => p.id != q.id;",
        "init count(p in P: p.b) == 1;",
        "init exists p in P: p.b; init forall p, q in P: p.b & q.b => p == q;",
        "param T; assume #P > 3 * T; init count(p in P: p.b) >= #P - T;",
        "param T; assume #P > 3 * T; init count(p in P: p.b) == T;",
        "init 2 * count(p in P: p.b) < #P;",
        "init s == {1, 3} & n == 500;",
        "init forall p, q in P: exists r in P: p.le[r] & q.le[r];",
        "init forall p, q, r in P: (p.le[q] | q.le[p]) & (p.le[q] & q.le[p] => p == q) & (p.le[q] & q.le[r] => p.le[r]);",
        "assume #P >= 2; init exists p, q in P: p.b & !q.b;",
        "init forall p in P: p.to != none & p.to.b;",
        "init forall p, q in P: p.le[q] <=> q.to == p;",
        "var first: P = any; init forall p in P: !(p left of first);",
        "var top: P = any; init forall p in P: !(top left of p);",
        "var top: P = any; init forall p, q in P: p.le[top] & (p.le[q] | q.le[p]) & (p.le[q] & q.le[p] => p == q);",
    ] {
        assert!(starts(declarations), "{declarations}");
    }
}

#[test]
fn bounds_on_the_size_are_never_missed() {
    for declarations in [
        "init n == #P;",
        "init forall p, q in P: (p.le[q] <=> q.to == p) & q.to != none & !q.le[q];",
        "init #P != 500;",
        "var only: P = any; init forall p in P: !(p left of only) & !(only left of p);",
        "var x: nat = any; init x > 0;",
        "param T; assume T <= #P + 1; init count(p in P: p.b) == T;",
        "param T; assume T <= #P; init count(p in P: p.b) == T & exists p in P: p.b;",
        "param T; assume T <= #P; init forall q in P: count(p in P: q.b) == T;",
        "init #P % 700 != 0;",
        "init count(p in P: p.b) <= 300 & count(p in P: !p.b) <= 300;",
        "init forall p, q in P: p != q => p.k != q.k;",
        "init forall p in P: p.k == count(q in P: q.id <= p.id);",
        "param T; assume #P > T; init T <= n;",
        "init exists p, q in P: p.b & !q.b;",
        "init forall p in P: p.to == none & (p.to.b | true);",
    ] {
        assert!(!starts(declarations), "{declarations}");
    }
    let orphan = "component A { var b: B = any; } component B { }
        S() <- new a . (A(a)); S() <- new a, b . (A(a), B(b));";
    assert!(!every_instance_starts(&protocol(orphan)));
}

#[test]
fn an_atom_is_a_witness_only_if_every_instance_has_it() {
    let optional = "S() <- new x . (P[on](x)); S() <- new x . (P(x));";
    for (system, condition, expected) in [
        ("system P[on], many P;", "chosen.state == on", true),
        ("system many P, P[on], P;", "exists p in P: p.state == on", true),
        ("system P[on], many P;", "forall p in P: p.state == on", false),
        ("system P[on], many P[on], P;", "count(p in P: p.state == on) == 1", false),
        ("system P, P[on], P;", "chosen.state == on & forall p in P: !(p left of chosen)", false),
        (optional, "chosen.state == on", false),
    ] {
        let text = format!(
            "component P {{ states off, on; init off; }} var chosen: P = any; {system} init {condition};"
        );
        assert_eq!(every_instance_starts(&protocol(&text)), expected, "{text}");
    }
}

#[test]
fn small_instances_confirm_every_claim() {
    let atoms = ["p == q", "p != q", "p.b", "!q.b", "p.b != q.b", "p.to == q", "!p.to.b", "p left of q"];
    let binders = ["forall NAME in P: BODY", "exists NAME in P: BODY", "count(NAME in P: BODY) == 1"];
    let mut claims = 0;
    for (pair, operator, outer, inner) in
        itertools::iproduct!(atoms.iter().combinations(2), ["&", "|"], binders, binders)
    {
        let body = format!("({} {operator} {})", pair[0], pair[1]);
        let body = inner.replace("NAME", "q").replace("BODY", &body);
        let condition = outer.replace("NAME", "p").replace("BODY", &body);
        let text =
            format!("component P {{ var b: bool = any; var to: P = any; }} system many P; init {condition};");
        let protocol = protocol(&text);
        if every_instance_starts(&protocol) {
            claims += 1;
            assert!((1..=3).all(|size| has_initial_state(&protocol, size)), "{text}");
        }
    }
    assert!(claims > 150, "{claims}");
}

#[test]
fn small_instances_confirm_the_claims_about_relations() {
    let atoms = ["p == q", "p.le[q]", "!q.le[p]", "p.le[p]", "q.to == p", "p.to != q"];
    let mut claims = 0;
    for (pair, operator, outer, inner) in itertools::iproduct!(
        atoms.iter().combinations(2),
        ["&", "<=>"],
        ["forall", "exists"],
        ["forall", "exists"]
    ) {
        let text = format!(
            "component P {{ var le[P]: bool = any; var to: P = any; }} system many P;
             init {outer} p in P: {inner} q in P: ({}) {operator} ({});",
            pair[0], pair[1]
        );
        let protocol = protocol(&text);
        if every_instance_starts(&protocol) {
            claims += 1;
            assert!((1..=3).all(|size| has_initial_state(&protocol, size)), "{text}");
        }
    }
    assert!(claims > 60, "{claims}");
}

fn has_initial_state(protocol: &Protocol, size: usize) -> bool {
    let budget = Budget::unlimited();
    let net = unfold(&protocol.architecture, &trees(&protocol.architecture, size).next().unwrap());
    let instance = Instance::new(protocol, &net, &signature(protocol, []), &budget).unwrap();
    let interpreter = Interpreter::new(&instance, &budget);
    let mut is_found = false;
    let mut stop = |_| {
        is_found = true;
        false
    };
    interpreter.initial_states(&interpreter.partial(), &mut stop).unwrap();
    is_found
}
