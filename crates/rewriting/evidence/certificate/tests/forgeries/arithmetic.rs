//! Linear arithmetic and pigeonhole splits, compared with enumeration.

use itertools::{Itertools, iproduct};
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::{Atom, FALSE, Formula, TRUE};
use paramcheck_rewriting_logic::obligation::{Obligation, constant};
use paramcheck_rewriting_logic::theory::{SortId, Theory};
use paramcheck_rewriting_logic::threshold::{Bound, Count, Pigeonhole, Subject, Threshold, Time};
use paramcheck_rewriting_rules::linear::{Inequality, is_infeasible};

use crate::Problem;

#[test]
fn inequalities_with_a_solution_are_not_refuted() {
    let rows = iproduct!(-2..=2, -1..=2, -2..=2)
        .map(|(x, y, constant)| Inequality { coefficients: vec![x, y], constant });
    let mut refuted = 0;
    for system in rows.combinations(2).filter(|system| is_infeasible(system.clone())) {
        for (x, y) in iproduct!(-3..=3, -3..=3) {
            assert!(system.iter().any(|row| row.value(&[x, y]).unwrap() < 0), "{system:?} at {x}, {y}");
        }
        refuted += 1;
    }
    assert!(refuted >= 250, "{refuted}");
}

/// Evaluates the claim of a split. `state` has the value of `a` for each `P`, of which the first is the only constant.
fn holds(theory: &Theory, claim: &Formula, state: &[bool], weighed: usize) -> bool {
    match claim {
        Formula::And(parts) => parts.iter().all(|part| holds(theory, part, state, weighed)),
        Formula::Or(parts) => parts.iter().any(|part| holds(theory, part, state, weighed)),
        Formula::Exists(_, _, body) => (0..state.len()).any(|weighed| holds(theory, body, state, weighed)),
        Formula::Same(_, _, is_equal) => (weighed == 0) == *is_equal,
        Formula::Test(atom, values) => {
            let value = if atom.arguments.is_empty() {
                is_reached(theory.threshold(atom.field), state)
            } else {
                state[weighed]
            };
            values.bits() & if value { TRUE } else { FALSE } != 0
        }
        Formula::Forall(..) | Formula::Target(..) => unreachable!("the counts have no quantifiers"),
    }
}

fn is_reached(threshold: &Threshold, state: &[bool]) -> bool {
    let total = threshold.counts[0].weight * state.iter().filter(|value| **value).count() as i64;
    threshold.scale * total + threshold.coefficients[0] * state.len() as i64 + threshold.constant >= 0
}

#[test]
fn a_justified_split_holds_in_every_small_state() {
    let mut theory = Problem::new("", "false").theory;
    let sort = SortId::new(0);
    let counted = theory.fields.indices().find(|field| theory.fields[*field].name == "P.a").unwrap();
    let mut subjects = vec![Subject::Singleton(constant(0))];
    for (weight, scale, size, constant) in [(1, 1, 0, -1), (1, 2, -1, -1), (-1, 1, 0, 1), (2, 1, -1, 0)] {
        let counts = vec![Count { weight, condition: Atom::new(counted, [element(0)]).within(TRUE) }];
        let field = theory
            .define_threshold(&[], Threshold { sort, counts, scale, coefficients: vec![size, 0], constant });
        subjects.push(Subject::Threshold(Atom::new(field, []), Time::Before));
    }

    let bounds =
        iproduct!(subjects, [false, true]).map(|(subject, is_positive)| Bound { subject, is_positive });
    let lists = (1..=2).flat_map(|length| bounds.clone().combinations_with_replacement(length));
    let splits = iproduct!(lists, -2..=2).map(|(bounds, above)| Pigeonhole { sort, bounds, above });

    let obligation = Obligation { theory: &theory, step: None, formula: Formula::constant(true) };
    let mut justified = 0;
    for split in splits.filter(|split| theory.justifies(split)) {
        let claim = obligation.split(&split);
        for state in
            (1..=4).flat_map(|size| std::iter::repeat_n([false, true], size).multi_cartesian_product())
        {
            assert!(holds(&theory, &claim, &state, 0), "{split:?} in {state:?}");
        }
        justified += 1;
    }
    assert!(justified >= 50, "{justified}");
}
