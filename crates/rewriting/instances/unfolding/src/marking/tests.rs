//! Tests of markings and errors on a ring built by hand.

use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::error::Count;
use paramcheck_rewriting_rules::lower::lower_formula;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_syntax::ast::data::{Kind, SafetyKind};
use paramcheck_rewriting_syntax::parser::parse_safety;

use super::*;
use crate::enumerate::trees;
use crate::tests::{RuleParts, component, system, token_ring};
use crate::unfold::unfold;

fn busy(comparison: Comparison, bound: u64) -> ErrorFormula {
    ErrorFormula::Count(Count { weights: vec![(TypeId::new(0), StateId::new(1), 1)], comparison, bound })
}

fn marking(states: &[usize]) -> Marking {
    states.iter().copied().map(StateId::new).collect()
}

#[test]
fn errors_of_a_ring() {
    let system = token_ring();
    let net = unfold(&system, &trees(&system, 3).next().unwrap());
    let holds = |formula: &ErrorFormula, states: &[usize]| {
        evaluate(&system, &net, formula, &marking(states)).expect("nothing that takes work")
    };
    assert!(holds(&busy(Comparison::AtLeast, 2), &[1, 0, 1]));
    assert!(!holds(&busy(Comparison::AtLeast, 2), &[1, 0, 0]));
    assert!(holds(&busy(Comparison::Equal, 0), &[0, 0, 0]));
    // Every transition needs one busy and one idle node.
    assert!(holds(&ErrorFormula::Deadlock, &[0, 0, 0]));
    assert!(holds(&ErrorFormula::Deadlock, &[1, 1, 1]));
    assert!(!holds(&ErrorFormula::Deadlock, &[1, 0, 1]));
    let pattern = ErrorFormula::Pattern(PatternGroupId::new(0));
    assert!(holds(&pattern, &[1, 0, 1]));
    assert!(!holds(&pattern, &[1, 1, 0]));
    let both =
        ErrorFormula::And(vec![pattern.clone(), ErrorFormula::Not(Box::new(busy(Comparison::Equal, 2)))]);
    assert!(!holds(&both, &[1, 0, 1]));
    assert!(holds(&both, &[1, 1, 1]));
    assert!(holds(&ErrorFormula::And(vec![]), &[0, 0, 0]));
    assert!(!holds(&ErrorFormula::Or(vec![]), &[0, 0, 0]));
}

#[test]
fn a_final_marking_is_no_deadlock() {
    // One component that goes from a to the final state B, and there rests.
    let types = vec![component("C", &["a", "B", "c"], &[0], &[(0, None, 1)])];
    let rule =
        RuleParts { head: 0, variables: (0, 1), instances: &[(0, &[0], 0)], calls: &[], interactions: &[] };
    let system = system(types, &[], &[("P", &[])], &[rule]);
    let net = unfold(&system, &trees(&system, 1).next().unwrap());
    let deadlock = |state| evaluate(&system, &net, &ErrorFormula::Deadlock, &marking(&[state]));
    assert_eq!(deadlock(0), Some(false));
    assert_eq!(deadlock(1), Some(false));
    assert_eq!(deadlock(2), Some(true));
}

/// `ex2 X₁, …, Xₙ: ex1 x: x in busy & x in X₁ & … & x in Xₙ`.
fn common_to_sets(system: &System, sets: usize) -> ErrorFormula {
    let names: Vec<String> = (0..sets).map(|number| format!("X{number}")).collect();
    read(
        system,
        &format!(
            "e = wsks {{ ex2 {}: ex1 x: x in busy & x in {} }}",
            names.join(", "),
            names.join(" & x in ")
        ),
    )
}

fn read(system: &System, text: &str) -> ErrorFormula {
    let (definition, _) = parse_safety(text, SafetyKind::Error);
    let Kind::Formula(formula) = definition.unwrap().body.kind else { panic!("{text}") };
    lower_formula(system, &formula).unwrap().0
}

#[test]
fn formulas_over_components_are_evaluated() {
    let system = token_ring();
    let net = unfold(&system, &trees(&system, 4).next().unwrap());
    let formula = common_to_sets(&system, 2);
    let check = ErrorCheck::new(&system, &net, &formula);
    for (states, expected) in [([0, 0, 0, 0], false), ([0, 0, 1, 0], true), ([1, 1, 1, 1], true)] {
        assert_eq!(check.holds(&net, &marking(&states)), Some(expected));
        // Once more, from what is known.
        assert_eq!(check.holds(&net, &marking(&states)), Some(expected));
    }
}

#[test]
fn an_undecided_operand_matters_unless_another_one_is_decisive() {
    let system = token_ring();
    let net = unfold(&system, &trees(&system, 2).next().unwrap());
    let check = ErrorCheck::new(&system, &net, &ErrorFormula::Deadlock);
    let holds = |formula| check.evaluate(&formula, &net, &marking(&[0, 0]));
    let undecided = || Prepared::Structure(Box::new(StructureCheck::undecided()));
    assert_eq!(holds(Prepared::Not(Box::new(undecided()))), None);
    assert_eq!(holds(Prepared::Or(vec![undecided(), Prepared::Constant(true)])), Some(true));
    assert_eq!(holds(Prepared::And(vec![undecided(), Prepared::Constant(false)])), Some(false));
    assert_eq!(holds(Prepared::And(vec![undecided(), Prepared::Constant(true)])), None);
}

#[test]
fn markings_are_read_by_node() {
    let system = token_ring();
    let tree = trees(&system, 3).next().unwrap();
    let net = unfold(&system, &tree);
    let state = StateId::new;
    let by_node = vec![vec![], vec![state(1)], vec![state(0), state(1)]];
    assert_eq!(from_tree(&net, &by_node), Some(marking(&[1, 0, 1])));
    assert_eq!(from_tree(&net, &vec![vec![], vec![state(1)], vec![state(0)]]), None);
    assert_eq!(from_tree(&net, &vec![vec![], vec![state(1)], vec![state(0), state(7)]]), None);
    assert_eq!(from_tree(&net, &vec![vec![state(0)], vec![state(1)], vec![state(0)]]), None);
}
