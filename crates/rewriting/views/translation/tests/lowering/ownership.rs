//! Tests of ownership inference.

use super::{NODE, system};
use paramcheck_rewriting_rules::rule::Ownership::{self, Borrowed, Owned};
use paramcheck_rewriting_rules::system::System;

const ROOT: &str = "component Root { states have, gone; init have; have -give-> gone; gone -take-> have; }\n";

fn ownership(system: &System, predicate: &str) -> Vec<Ownership> {
    let found = system.predicates.iter().find(|found| found.name == predicate).unwrap();
    found.parameters.iter().map(|parameter| parameter.ownership).collect()
}

#[test]
fn a_root_known_to_every_node_of_a_tree_is_borrowed() {
    let system = system(&format!(
        "{ROOT}{NODE}Main() <- new r, x . <give(r) in(x)> (Root(r), Tree(x, r));
         Tree(x, r) <- new y, z . <out(x) in(y) + out(x) in(z) + out(x) take(r)> (Node(x), Tree(y, r), Tree(z, r));
         Tree(x, r) <- <out(x) take(r)> (Node(x));"
    ));
    assert_eq!(ownership(&system, "Tree"), [Owned, Borrowed]);
}

#[test]
fn a_center_passed_down_a_list_is_owned() {
    let system = system(&format!(
        "{ROOT}{NODE}Star() <- new m . (List(m));
         List(m) <- new s . <give(m) in(s) + take(m) out(s)> (Node(s), List(m));
         List(m) <- new s . <give(m) in(s) + take(m) out(s)> (Node(s), Root(m));"
    ));
    assert_eq!(ownership(&system, "List"), [Owned]);
}

#[test]
fn owned_and_borrowed_pass_through_other_predicates() {
    let system = system(&format!(
        "{ROOT}{NODE}Main() <- new a, b . <give(a) in(b)> (Outer(a, b), Root(a));
         Outer(a, b) <- Inner(b, a);
         Inner(b, a) <- <out(b) take(a)> (Made(b));
         Made(b) <- Node(b);"
    ));
    assert_eq!(ownership(&system, "Outer"), [Borrowed, Owned]);
    assert_eq!(ownership(&system, "Inner"), [Owned, Borrowed]);
}

#[test]
fn recursion_alone_creates_nothing() {
    // The first rule of `Loop` only passes x to itself, so the second rule decides.
    let system = system(&format!(
        "{NODE}Main() <- new x . <out(x) + in(x)> (Loop(x));
         Loop(x) <- Loop(x);
         Loop(x) <- Node(x);"
    ));
    assert_eq!(ownership(&system, "Loop"), [Owned]);
}
