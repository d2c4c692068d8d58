//! Proofs for structural error conditions: known results, brute force, limits, and forged
//! certificates. [`paramcheck_test_support::scale`] sets the number of random systems.

mod forged;
mod reference;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::outcome::NoExplorer;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::check::check;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support as support;

/// The outcome of the direct engine with these invariant kinds. Asserts that the checker accepts any proof.
fn outcome(system: &System, error: &NamedError, kinds: &str) -> Outcome {
    let choice =
        InvariantChoice::only(kinds.split('+').map(|kind| kind.parse::<InvariantKind>().expect("a kind")));
    let outcome = Direct::new(system).decide(error, &choice, &mut NoExplorer, &Budget::unlimited());
    if let Outcome::Proved { evidence, .. } = &outcome {
        assert_eq!(check(system, error, evidence, &Budget::unlimited()), Ok(()), "{}", evidence.formula);
    }
    outcome
}

fn proof(system: &System, error: &str, kinds: &str) -> Option<Certificate> {
    let found = outcome(system, &system.error_named(error).expect("it is defined"), kinds);
    if let Outcome::Proved { evidence, .. } = found { Some(*evidence) } else { None }
}

#[test]
fn traps_and_mutexes_prove_what_they_do_with_mona() {
    let mut compared = 0;
    for (model, error, entry) in support::expected("structure") {
        let system = support::case(&model);
        for (kinds, suffices) in entry.notes["alone"].as_object().into_iter().flatten() {
            assert_eq!(proof(&system, &error, kinds).is_some(), *suffices, "{model} {error} by {kinds}");
            compared += 1;
        }
    }
    assert!(compared > 130, "{compared}");
}

#[test]
fn other_errors_have_no_terms() {
    let system = support::case("structure/airlock.rws");
    for (error, has_terms) in [("deadlock", false), ("through", true)] {
        let written = serde_json::to_string(&proof(&system, error, "trap").expect("a proof")).expect("JSON");
        assert_eq!(written.contains("terms"), has_terms);
    }
}

/// Distinguishing all components of a rule until its end would take 2⁴⁰ terms.
#[test]
fn a_long_rule_costs_the_width_of_its_cut() {
    let system = support::system(&format!(
        "component N {{ states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }}
         S() <- new {} . <{}> (N[busy](x0), {});
         error order = some busy left of some busy; error tie = some busy meets some busy;
         error next = wsks {{ ex1 x, y: x in busy & y in busy & x next y }};",
        (0..40).map(|at| format!("x{at}")).join(", "),
        (1..40).map(|at| format!("out(x{}) in(x{at})", at - 1)).join(" + "),
        (1..40).map(|at| format!("N(x{at})")).join(", "),
    ));
    for error in ["order", "tie", "next"] {
        assert!(proof(&system, error, "mutex").is_some(), "{error}");
    }
}

/// An incomplete fixpoint finds no failing marking, but must not count as a proof.
#[test]
fn too_many_terms_end_with_the_reason() {
    // Each of the 2¹⁵ markings of `P` has a term of its own, and `deadlock` keeps them apart.
    let each = |text: &str, between| (0..15).map(|at| text.replace('$', &at.to_string())).join(between);
    let system = support::system(&format!(
        "{} S() <- new {all} . P({all}); P({all}) <- ({}); error e = deadlock & wsks {{ {} & (ex1 x: x in P) }};",
        each("component N$ { states off, on; init on; }", " "),
        each("N$(x$)", ", "),
        each("(ex1 x: x in N$.on)", " & "),
        all = each("x$", ", "),
    ));
    let found = outcome(&system, &system.errors.as_slice()[0], "trap");
    assert!(matches!(&found, Outcome::Unsupported(why) if why.contains("20000 terms")), "{found:?}");
}
