//! The table has the textbook facts about common architectures, and no fact that only the samples suggest.

#![cfg(test)]

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_architecture::{Linear, Table};
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_protocol::model::LinkId;
use paramcheck_rewriting_unfolding::structure::Signature;

/// The table of an architecture, with the text of its facts.
struct Found {
    table: Table,
    facts: Vec<String>,
}

fn table(architecture: &str) -> Found {
    let loaded = load(&format!("component N {{ var top: bool = false; }} link to(x, y); {architecture}"));
    let protocol = loaded.protocol.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));
    let table = Table::new(&protocol, &Signature::default(), &Budget::unlimited()).unwrap();
    Found { facts: table.facts().iter().map(|fact| fact.text(&protocol)).collect(), table }
}

#[test]
fn a_tree_has_its_axioms() {
    let Found { facts, .. } = table("system tree N[top = true], many N by to;");
    for axiom in [
        "(exists w in N: w is created as N[top = true])",
        "forall x in N: !to+(x, x)",
        "forall x in N: x is created as N[top = true] | (exists w in N: to(w, x))",
        "forall x in N, y in N: to(x, y) => to+(x, y)",
        "forall x in N, y in N, z in N: to(x, y) & to(z, y) => x == z",
    ] {
        assert!(facts.iter().any(|fact| fact == axiom), "{axiom}: {facts:#?}");
    }
    assert!(facts.iter().any(|fact| fact.contains("(exists w in N: to(x, w) & to+(w, y))")), "{facts:#?}");
    assert!(facts.len() <= 20, "{facts:#?}");
}

#[test]
fn only_a_link_between_all_neighbors_is_linear() {
    let chain = "Rest(x, first) <- new y . <to(x, y)> (N(x), Rest(y, first))";
    let start = "S() <- new a, b . <to(a, b)> (N(a), Rest(b, a));";
    for (architecture, expected) in [
        ("system line many N by to;".to_owned(), Some(Linear::Line)),
        ("system ring many N by to;".to_owned(), Some(Linear::Ring)),
        (format!("{start} {chain} | (N(x));"), Some(Linear::Line)),
        (format!("{start} {chain} | <to(x, first)> (N(x));"), Some(Linear::Ring)),
        // Some instances are lines, and others are rings.
        (format!("{start} {chain} | (N(x)) | <to(x, first)> (N(x));"), None),
        // One edge may be missing.
        (format!("{start} {chain} | (N(x)) | new y . (N(x), Rest(y, first));"), None),
        ("system tree many N by to;".to_owned(), None),
        ("component M { } system line many N by to, M;".to_owned(), None),
    ] {
        assert_eq!(table(&architecture).table.linear(LinkId::new(0)), expected, "{architecture}");
    }
}

/// No sample is large enough to have the component with two predecessors.
#[test]
fn a_fact_that_fails_only_in_a_large_instance_is_not_in_the_table() {
    let mut rules = "S() <- new a, b . <to(a, b)> (N(a), P0(b));".to_owned();
    for depth in 0..12 {
        let next = depth + 1;
        rules += &format!("P{depth}(x) <- (N(x)) | new y . <to(x, y)> (N(x), P{next}(y));");
    }
    let unique = "forall x in N, y in N, z in N: to(x, y) & to(z, y) => x == z".to_owned();

    let forking = table(&format!("{rules} P12(x) <- new y, z . <to(x, y) + to(x, z)> (N(x), N(y), N(z));"));
    assert!(forking.facts.contains(&unique), "{:#?}", forking.facts);

    let joining = table(&format!("{rules} P12(x) <- new y . <to(y, x)> (N(x), N(y));"));
    assert_eq!(joining.table.linear(LinkId::new(0)), None);
    assert!(!joining.facts.contains(&unique), "{:#?}", joining.facts);
}

#[test]
fn two_atoms_with_the_same_brackets_have_different_names() {
    let Found { facts, .. } = table("system line N[top = true], many N, N[top = true] by to;");
    let both = "forall x in N: !(x is created as N[top = true] (occurrence 1) & x is created as N[top = true] (occurrence 2))";
    assert!(facts.iter().any(|fact| fact == both), "{facts:#?}");
}

#[test]
fn the_last_part_of_a_line_exists_and_is_last() {
    let Found { facts, .. } = table("component M { } system line many N, M by to;");
    for fact in ["(exists w in M: true)", "forall x in N, y in M: !(y left of x)"] {
        assert!(facts.iter().any(|known| known == fact), "{fact}: {facts:#?}");
    }
}
