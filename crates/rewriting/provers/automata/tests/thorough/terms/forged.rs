//! The checker rejects certificates with incomplete or malformed terms, each for the right reason.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::Outcome;
use paramcheck_rewriting_certificate::check::rejection::Fault;
use paramcheck_rewriting_certificate::check::{Rejection, check};
use paramcheck_rewriting_certificate::data::Proof;
use paramcheck_rewriting_certificate::data::terms::{Position, Term};
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::error::print::print_formula;
use paramcheck_rewriting_test_support as support;

use super::{outcome, proof};

/// A model and an error.
type Case = (&'static str, &'static str);

const LEFT: Case = ("bully-line", "before");
const ABOVE: Case = ("tree-done", "early");
const WITHIN: Case = ("cluster-leaders", "rivals");
const MEETS: Case = ("ring-adjacent", "handed");
const BORROWED: Case = ("two-servers", "same");
const ALL: [Case; 5] = [LEFT, ABOVE, WITHIN, MEETS, BORROWED];

/// The checker's verdict on a genuine proof after `forge` has changed it.
fn verdict_after((model, error): Case, forge: impl FnOnce(&mut Proof)) -> &'static str {
    let system = support::case(&format!("structure/{model}.rws"));
    let honest = proof(&system, error, "trap+mutex").expect("a proof");
    let mut forged = serde_json::from_str(&serde_json::to_string(&honest).unwrap()).unwrap();
    assert_eq!(honest, forged);
    forge(&mut forged.proof);
    assert!(honest != forged, "nothing was forged in {model}");
    match check(&system, &system.error_named(error).unwrap(), &forged, &Budget::unlimited()) {
        Ok(()) => "accepted",
        Err(Rejection::Proof { fault, .. }) => match *fault {
            Fault::Malformed { .. } => "malformed",
            Fault::NotClosed { .. } => "not closed",
            Fault::NotRefuted { .. } => "not refuted",
        },
        Err(other) => panic!("{other}"),
    }
}

/// Applies `forge` to every quantifier term. Its last argument is the index of the term "false".
fn choices(case: Case, forge: impl Fn(&mut Option<usize>, &mut Vec<usize>, usize)) -> &'static str {
    verdict_after(case, |proof| {
        let never = proof.terms.len();
        for term in &mut proof.terms {
            if let Term::Choices { elsewhere, here } = term {
                forge(elsewhere, here, never);
            }
        }
        proof.terms.push(Term::Decided(false));
    })
}

/// Changes every open literal.
fn literals(
    case: Case,
    forge: impl Fn([&mut Option<Position>; 2], &mut Vec<[Option<usize>; 2]>),
) -> &'static str {
    verdict_after(case, |proof| {
        for term in &mut proof.terms {
            if let Term::Open { x, y, ties } = term {
                forge([x, y], ties);
            }
        }
    })
}

#[test]
fn no_choice_may_be_missing() {
    for case in ALL {
        assert_eq!(
            choices(case, |_, here, _| here.truncate(here.len().saturating_sub(1))),
            "not closed",
            "{case:?}"
        );
        assert_eq!(choices(case, |elsewhere, _, never| *elsewhere = Some(never)), "not closed", "{case:?}");
        assert_eq!(choices(case, |elsewhere, _, _| *elsewhere = None), "malformed", "{case:?}");
    }
}

#[test]
fn no_tie_may_be_missing_and_no_parameter_hidden() {
    assert_eq!(literals(BORROWED, |_, ties| ties.clear()), "not closed");
    assert_eq!(literals(MEETS, |[x, _], _| *x = x.and(Some(Position::Hidden))), "not closed");
}

#[test]
fn positions_may_not_be_mixed_up() {
    let other = |position| if position == Position::Parameter(0) { 1 } else { 0 };
    assert_eq!(literals(MEETS, |[x, _], _| *x = x.map(other).map(Position::Parameter)), "not closed");
    assert_eq!(literals(LEFT, |[x, y], _| std::mem::swap(x, y)), "not closed");
    assert_eq!(literals(ABOVE, |[_, y], _| *y = None), "not closed");
    assert_eq!(literals(WITHIN, |[_, y], _| *y = None), "not closed");
    // x can be above a component that is yet to come only while x is at the current node.
    assert_eq!(literals(ABOVE, |[x, y], _| std::mem::swap(x, y)), "malformed");
    assert_eq!(literals(LEFT, |[x, y], _| *x = x.or(*y)), "malformed");
    assert_eq!(literals(LEFT, |[x, _], _| *x = x.and(Some(Position::Parameter(0)))), "malformed");
    assert_eq!(literals(MEETS, |[x, _], _| *x = x.and(Some(Position::Below))), "malformed");
    assert_eq!(literals(MEETS, |[x, _], _| *x = x.and(Some(Position::Parameter(9)))), "malformed");
    assert_eq!(literals(BORROWED, |_, ties| ties.iter_mut().for_each(|tie| tie.reverse())), "malformed");
    assert_eq!(literals(BORROWED, |_, ties| ties.iter_mut().for_each(|tie| tie[1] = Some(9))), "malformed");
}

#[test]
fn terms_have_the_shape_of_the_formula() {
    assert_eq!(verdict_after(LEFT, |proof| proof.terms.clear()), "malformed");
    assert_eq!(verdict_after(LEFT, |proof| proof.configurations[0].error.terms.clear()), "malformed");
    assert_eq!(verdict_after(LEFT, |proof| proof.configurations[0].error.terms.push(0)), "malformed");
    let cycle = Term::Choices { elsewhere: Some(0), here: vec![0] };
    assert_eq!(verdict_after(LEFT, |proof| proof.terms.fill(cycle)), "malformed");
    let shorten = |term: &mut Term| {
        if let Term::Parts(parts) = term {
            parts.pop();
        }
    };
    assert_eq!(verdict_after(LEFT, |proof| proof.terms.iter_mut().for_each(shorten)), "malformed");
}

#[test]
fn of_greater_terms_the_root_decides() {
    for case in ALL {
        assert_eq!(verdict_after(case, |proof| proof.terms.fill(Term::Decided(false))), "not closed");
        assert_ne!(verdict_after(case, |proof| proof.terms.fill(Term::Decided(true))), "accepted");
    }
    // At the root, no component is elsewhere.
    let root = support::case("structure/bully-line.rws").name().to_owned();
    let raise = |whole: bool, proof: &mut Proof| {
        let always = proof.terms.len();
        proof.terms.push(Term::Decided(true));
        for listed in proof.configurations.iter_mut().filter(|one| one.predicate == root) {
            if let Term::Choices { here, .. } = proof.terms[listed.error.terms[0]].clone() {
                listed.error.terms[0] = if whole { always } else { proof.terms.len() };
                proof.terms.push(Term::Choices { elsewhere: Some(always), here });
            }
        }
    };
    assert_eq!(verdict_after(LEFT, |proof| raise(false, proof)), "accepted");
    assert_eq!(verdict_after(LEFT, |proof| raise(true, proof)), "not refuted");
}

/// Lowering never produces such an error. Under a negation, a greater term would be further from the error.
#[test]
fn a_formula_under_a_negation_is_rejected() {
    let system = support::case("structure/bully-line.rws");
    let mut certificate = proof(&system, "before", "trap").expect("a proof");
    let mut error = system.error_named("before").unwrap();
    error.formula = ErrorFormula::Not(Box::new(error.formula));
    certificate.formula = print_formula(&system, &error.formula);
    certificate.proof.terms.fill(Term::Decided(true));
    assert!(matches!(
        check(&system, &error, &certificate, &Budget::unlimited()),
        Err(Rejection::Unsupported { .. })
    ));
    assert!(matches!(outcome(&system, &error, "trap"), Outcome::Unsupported(_)));
}
