//! Proofs by cases: disjunctive errors scale, their cases cover them, and forged cases are rejected.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::outcome::NoExplorer;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::check::{Rejection, check};
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_rules::error::print::print_formula;
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::{NetModel, reaches};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::marking::{ErrorCheck, Marking};
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale;
use paramcheck_test_support::scale::assert_enough;

const DEPOTS: &str = include_str!("../../../../../../tests/cases/rewriting/invariants/depots.rws");

/// The joins allowed per attempt and case: far too few for the whole error of the depots.
const JOINS: u64 = 20_000;

/// The model `text` with one more error.
fn with_error(text: &str, formula: &str) -> (NetModel, NamedError) {
    let system = support::system(&format!("{text}\nerror tested = {formula};"));
    let error = system.error_named("tested").unwrap();
    (system, error)
}

fn decide(system: &System, error: &NamedError, joins: u64) -> Outcome {
    let engine = Direct::new(system).with_effort(joins);
    engine.decide(error, &InvariantChoice::default(), &mut NoExplorer, &Budget::unlimited())
}

fn verify(system: &System, error: &NamedError, certificate: &Certificate) -> Result<(), Rejection> {
    check(system, error, certificate, &Budget::unlimited())
}

/// The engine's certificate, written as JSON, read again and checked.
fn prove(system: &System, error: &NamedError, joins: u64) -> Certificate {
    let Outcome::Proved { evidence, .. } = decide(system, error, joins) else {
        panic!("not proved: {}", print_formula(system, &error.formula))
    };
    let certificate = serde_json::from_str(&serde_json::to_string(&evidence).unwrap()).unwrap();
    assert_eq!(verify(system, error, &certificate), Ok(()));
    certificate
}

/// Joins one text per depot. In `each`, `I` is the depot's number and `J` that of the one before it.
fn per_depot(each: &str, separator: &str) -> String {
    (0..4)
        .map(|at| each.replace('I', &at.to_string()).replace('J', &((at + 3) % 4).to_string()))
        .join(separator)
}

#[test]
fn every_way_to_write_a_disjunction_is_split() {
    let both = per_depot("(x in outI | x in backJ) & (y in outI | y in backJ)", " | ");
    let formulas = [
        "overloaded".to_owned(),
        "#away0 >= 1 & overloaded".to_owned(),
        format!("!({})", per_depot("#outI + #backJ < 2", " & ")),
        format!("{})))", per_depot("#outI + #backJ >= 2", " | (")),
        format!("wsks {{ ex1 x, y: x != y & ({both}) }}"),
        format!("wsks {{ ex1 x, y: x left y & ({both}) }}"),
        format!("!wsks {{ all1 x, y: ({both}) => x = y }}"),
        per_depot("some outI left of some outI", " | "),
    ];
    for formula in formulas {
        let (system, error) = with_error(DEPOTS, &formula);
        // Two disjuncts that are nested together may remain one case.
        assert!((3..=4).contains(&prove(&system, &error, JOINS).cases.len()), "{formula}");
    }
}

#[test]
fn a_small_disjunction_is_not_split() {
    let (system, error) = with_error(DEPOTS, "#out0 >= 2 | #out1 >= 2");
    assert_eq!(prove(&system, &error, u64::MAX).cases, []);
}

#[test]
fn the_smallest_potential_counterexample_of_all_cases_is_reported() {
    let (system, error) = with_error(DEPOTS, "#away0 >= 4 | overloaded | #away1 >= 2 | #away2 >= 3");
    let Outcome::PotentialCounterexample { tree, .. } = decide(&system, &error, JOINS) else {
        panic!("it is reachable")
    };
    assert_eq!(tree.size(), 9);
}

#[test]
fn forged_cases_are_rejected() {
    let (system, error) = with_error(DEPOTS, "overloaded");
    let honest = prove(&system, &error, JOINS);
    let forgeries: [fn(&mut Certificate, usize); 7] = [
        |it, at| drop(it.cases.remove(at)),
        |it, at| it.cases.truncate(at),
        |it, at| it.cases.push(it.cases[at].clone()),
        |it, at| it.cases[at] = it.cases[(at + 1) % 4].clone(),
        |it, at| it.cases[at].proof = it.cases[(at + 1) % 4].proof.clone(),
        |it, at| it.cases[at].formula = it.cases[at].formula.replace(">= 2", ">= 3"),
        |it, at| it.proof = it.cases[at].proof.clone(),
    ];
    for ((number, forge), at) in forgeries.iter().enumerate().cartesian_product(0..4) {
        let mut forged = honest.clone();
        forge(&mut forged, at);
        assert!(verify(&system, &error, &forged).is_err(), "forgery {number} of case {at}");
    }
}

#[test]
fn the_cases_of_one_error_do_not_prove_a_larger_one() {
    let (system, error) = with_error(DEPOTS, "overloaded");
    let honest = prove(&system, &error, JOINS);
    let disjuncts = per_depot("#outI + #backJ >= 2", " | ");
    let larger = [
        format!("{disjuncts} | #away0 >= 1"),
        format!("#away0 >= 1 | {disjuncts}"),
        disjuncts.replacen(">= 2", ">= 1", 1),
        format!("!({})", disjuncts.replace('|', "&")),
        // The checker must reject this without listing its 2^40 cases.
        (1..=40).map(|bound| format!("(#away0 != {bound} | #away1 != {bound})")).join(" & "),
    ];
    for formula in larger {
        let (system, error) = with_error(DEPOTS, &formula);
        let forged = Certificate { formula: print_formula(&system, &error.formula), ..honest.clone() };
        assert!(matches!(verify(&system, &error, &forged), Err(Rejection::Case { .. })), "{formula}");
    }
}

/// A ring with one token. Each node is in `a`, `b` or `c` while it has the token.
const RING: &str = "
    component Node { states idle, a, b, c; init idle; idle -get-> a; a -> b; b -> c; c -put-> idle; }
    Ring() <- new x, y . <put(y) get(x)> (Chain(x, y));
    Chain(x, y) <- <put(x) get(y)> (Node(x), Node[a](y));
    Chain(x, y) <- new z . <put(x) get(z)> (Node(x), Chain(z, y));";

/// A random formula over components whose free variables are among the first `bound` of `v0`, `v1`, ….
fn quantified(random: &mut Random, depth: usize, bound: usize, relation: &str) -> String {
    if bound == 0 {
        let body = quantified(random, depth - 1, 1, relation);
        return format!("{} v0: {body}", random.pick(&["ex1", "ex1", "all1"]));
    }
    if depth == 0 {
        let x = random.below(bound);
        let y = random.below(bound);
        let state = random.pick(&["idle", "a", "b", "c"]);
        return if random.chance(25) { format!("v{x} {relation} v{y}") } else { format!("v{x} in {state}") };
    }
    let form = *random.pick(&["|", "|", "&", "&", "=>", "<=>", "!", "ex1", "all1"]);
    let mut part = |bound| quantified(random, depth - 1, bound, relation);
    match form {
        "!" => format!("!({})", part(bound)),
        "ex1" | "all1" => format!("({form} v{bound}: {})", part(bound + 1)),
        _ => format!("({} {form} {})", part(bound), part(bound)),
    }
}

/// The engine and the checker both rely on this splitting, so it is compared with evaluation in every marking.
#[test]
fn the_disjuncts_of_a_quantified_formula_are_equivalent_to_it() {
    let mut split = 0;
    for (seed, relation) in scale::seeds(150, 150).cartesian_product(["=", "left"]) {
        let text = format!("wsks {{ {} }}", quantified(&mut Random::new(seed), 4, 0, relation));
        let (system, error) = with_error(RING, &text);
        let net = unfold(&system, &trees(&system, 3).next().unwrap());
        let markings = (0..3).map(|_| (0..4).map(Idx::new)).multi_cartesian_product();
        let markings: Vec<Marking> = markings.map(|states| states.into_iter().collect()).collect();
        let values = |formula: &ErrorFormula| {
            let check = ErrorCheck::new(&system, &net, formula);
            markings.iter().map(|marking| check.holds(&net, marking).unwrap()).collect_vec()
        };
        for whole in [error.formula.clone(), error.formula.negated()] {
            let ErrorFormula::Structure(formula) = &whole else { panic!("{text}") };
            let Some(parts) = formula.disjuncts() else { continue };
            let joined = ErrorFormula::Or(parts.map(|part| ErrorFormula::Structure(part.into())).collect());
            assert_eq!(values(&joined), values(&whole), "{}", formula.text);
            split += 1;
        }
    }
    assert_enough!(split >= 40, "{split}");
}

/// A random Boolean combination of counts. Most of its literals are unreachable where they count as `truth`.
fn boolean(random: &mut Random, depth: usize, truth: bool) -> String {
    if depth == 0 {
        let sum = random.pick(&["#a", "#b", "#c", "#a + #b", "#b + #c", "#a + #c"]);
        return format!("{sum} {} {}", if truth { ">=" } else { "<" }, if random.chance(75) { 2 } else { 1 });
    }
    match *random.pick(&["|", "|", "&", "&", "!"]) {
        "!" => format!("!({})", boolean(random, depth - 1, !truth)),
        sign => {
            format!("({} {sign} {})", boolean(random, depth - 1, truth), boolean(random, depth - 1, truth))
        }
    }
}

#[test]
fn random_errors_are_proved_if_and_only_if_exploration_agrees() {
    let mut by_cases = 0;
    let mut reached = 0;
    for seed in scale::seeds(40, 40) {
        let text = boolean(&mut Random::new(seed), 3, true);
        let (system, error) = with_error(RING, &text);
        let net = unfold(&system, &trees(&system, 3).next().unwrap());
        let check = ErrorCheck::new(&system, &net, &error.formula);
        if reaches(&net, 100, |marking| check.holds(&net, marking) == Some(true)) {
            assert!(
                matches!(decide(&system, &error, u64::MAX), Outcome::PotentialCounterexample { .. }),
                "{text}"
            );
            reached += 1;
        } else {
            by_cases += usize::from(!prove(&system, &error, u64::MAX).cases.is_empty());
        }
    }
    assert_enough!(by_cases >= 10 && reached >= 5, "{by_cases}, {reached}");
}
