//! Detects assumptions that only the rewriting rules contradict, such as an odd size where the rules create pairs.
//!
//! The sizes of an instance are linear in the number of uses of each rule. Such numbers belong to a derivation if and
//! only if each predicate is rewritten as often as it occurs, and the used rules are connected to the root (Verma, Seidl
//! and Schwentick, *On the complexity of equational Horn clauses*, CADE 2005). The result only ever causes an error, so
//! no proof relies on it.

use itertools::Itertools;
use paramcheck_rewriting_model::linear::{Inequality, is_infeasible};
use paramcheck_rewriting_model::rule::{PredicateId, Rule, RuleId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;

/// The maximum number of rules, and of cases that are examined.
const MAX_RULES: usize = 64;
const MAX_CASES: usize = 256;

/// Whether it can be shown that no instance of `system` satisfies `assumptions`. Their unknowns are the parameters,
/// followed by the sizes of the types.
pub(super) fn contradict(system: &System, assumptions: &[Inequality]) -> bool {
    let Some(first) = assumptions.first().filter(|_| system.rules.len() <= MAX_RULES) else { return false };
    let uses = Uses { system, offset: first.coefficients.len() };
    let mut cases =
        vec![Case { rows: uses.constraints(assumptions), reached: vec![system.root], unused: Vec::new() }];
    for _ in 0..MAX_CASES {
        let Some(mut case) = cases.pop() else { return true };
        if has_no_solution(&case.rows) {
            continue;
        }
        // Each rule that leads to a further predicate is either used or not.
        let Some((id, rule)) = system.rules.enumerate().find(|(id, rule)| case.is_extended_by(*id, rule))
        else {
            case.rows.extend(equation(uses.sum(0, |_, rule| i128::from(!case.reached.contains(&rule.head)))));
            if has_no_solution(&case.rows) {
                continue;
            }
            return false;
        };
        let mut without = case.clone();
        without.rows.extend(equation(uses.at_least(id, 0)));
        without.unused.push(id);
        case.rows.push(uses.at_least(id, 1));
        case.reached.extend(rule.predicate_atoms().map(|call| call.predicate));
        cases.extend([without, case]);
    }
    false
}

/// A set of derivations.
#[derive(Clone)]
struct Case {
    rows: Vec<Inequality>,
    /// The predicates that occur in all of them.
    reached: Vec<PredicateId>,
    /// Rules that none of them uses.
    unused: Vec<RuleId>,
}

impl Case {
    fn is_extended_by(&self, id: RuleId, rule: &Rule) -> bool {
        self.reached.contains(&rule.head)
            && !self.unused.contains(&id)
            && rule.predicate_atoms().any(|call| !self.reached.contains(&call.predicate))
    }
}

/// A builder of rows that have a further unknown for each rule: the number of its uses.
struct Uses<'a> {
    system: &'a System,
    /// The number of unknowns before these.
    offset: usize,
}

impl Uses<'_> {
    /// Returns the row whose left side is `constant` plus the weighted sum of the uses.
    fn sum(&self, constant: i128, weight: impl Fn(RuleId, &Rule) -> i128) -> Inequality {
        let mut coefficients = vec![0; self.offset];
        coefficients.extend(self.system.rules.enumerate().map(|(id, rule)| weight(id, rule)));
        Inequality { coefficients, constant }
    }

    fn at_least(&self, rule: RuleId, count: i128) -> Inequality {
        self.sum(-count, |other, _| i128::from(other == rule))
    }

    /// Returns `assumptions`, and the rows that all derivations satisfy.
    fn constraints(&self, assumptions: &[Inequality]) -> Vec<Inequality> {
        let system = self.system;
        let mut rows = assumptions.to_vec();
        rows.iter_mut().for_each(|row| row.coefficients.resize(self.offset + system.rules.len(), 0));
        rows.extend(system.rules.indices().map(|rule| self.at_least(rule, 0)));
        for predicate in system.predicates.indices() {
            let balance = self.sum(i128::from(predicate == system.root), |_, rule| {
                let calls = rule.predicate_atoms().filter(|call| call.predicate == predicate).count();
                calls as i128 - i128::from(rule.head == predicate)
            });
            rows.extend(equation(balance));
        }
        for ty in system.types.indices() {
            let mut size = self
                .sum(0, |_, rule| rule.instance_atoms().filter(|atom| atom.component == ty).count() as i128);
            size.coefficients[self.offset - system.types.len() + ty.index()] = -1;
            rows.extend(equation(size));
        }
        rows
    }
}

fn opposite(row: &Inequality) -> Option<Inequality> {
    row.combined(-1, row, 0)
}

/// Returns the rows that say that the left side of `row` is 0.
fn equation(row: Inequality) -> impl Iterator<Item = Inequality> {
    opposite(&row).into_iter().chain([row])
}

fn has_no_solution(rows: &[Inequality]) -> bool {
    without_equations(rows.to_vec()).is_some_and(is_infeasible)
}

/// Solves the equations among `rows` over the integers, because Fourier-Motzkin elimination would lose divisibility.
/// The result has a solution if and only if `rows` do. Returns `None` on overflow.
fn without_equations(mut rows: Vec<Inequality>) -> Option<Vec<Inequality>> {
    loop {
        let is_equation =
            |row: &Inequality| !row.is_constant() && opposite(row).is_some_and(|other| rows.contains(&other));
        let Some(position) = rows.iter().position(is_equation) else { return Some(rows) };
        let unknown = isolate(&mut rows, position)?;
        // If the quotient is not exact, one of the two rows becomes false.
        let value =
            rows[position].constant.checked_div(rows[position].coefficients[unknown])?.checked_neg()?;
        for row in &mut rows {
            let factor = std::mem::take(&mut row.coefficients[unknown]);
            row.constant = row.constant.checked_add(factor.checked_mul(value)?)?;
        }
    }
}

/// Changes the unknowns by the steps of Euclid's algorithm, until the row at `position` has only one. Returns that one,
/// or `None` on overflow.
fn isolate(rows: &mut [Inequality], position: usize) -> Option<usize> {
    loop {
        let factors = &rows[position].coefficients;
        let mut unknowns = factors
            .iter()
            .positions(|factor| *factor != 0)
            .sorted_by_key(|unknown| factors[*unknown].unsigned_abs());
        let least = unknowns.next()?;
        let Some(other) = unknowns.next() else { return Some(least) };
        let quotient = factors[other].checked_div(factors[least])?;
        for Inequality { coefficients, .. } in rows.iter_mut() {
            coefficients[other] =
                coefficients[other].checked_sub(quotient.checked_mul(coefficients[least])?)?;
        }
    }
}
