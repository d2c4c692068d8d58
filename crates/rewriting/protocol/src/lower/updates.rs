//! Makes a lost update a runtime error.
//!
//! An *update*, such as `q.n += 1`, computes the new value of a place from its old one. If the step has already assigned
//! that place under another name, as in `p.n -= 1`, the update would discard that assignment. So it is followed by one
//! test for each earlier assignment to the same variable, inside a copy of that assignment's conditions and loops.

use std::rc::Rc;

use itertools::Itertools;
use paramcheck_rewriting_syntax::ast::data::Block;
use paramcheck_text::comparison::Comparison;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope};
use super::places::Target;
use super::statement::is_same;
use super::value::Measure;
use crate::model::{Expr, ExprKind, Local, Place, Statement, build};

/// The runtime error of an update.
const LOST_UPDATE: &str =
    "the step has already assigned this variable, and the update would discard that value";

/// An earlier assignment of the block that is being lowered.
#[derive(Clone)]
pub(super) struct Written {
    place: Place,
    /// The constructs around the assignment that have ended since, innermost first.
    enclosures: Vec<Rc<Enclosure>>,
}

/// A construct on which an assignment depends.
pub(super) enum Enclosure {
    If(Expr),
    For(Local),
    /// A block with these `let` statements.
    Lets(Vec<Statement>),
}

impl From<Place> for Written {
    fn from(place: Place) -> Self {
        Written { place, enclosures: Vec::new() }
    }
}

/// Returns the operands of those conjuncts of `condition` that have the form `a != b`.
fn inequalities(condition: &Expr) -> impl Iterator<Item = &[Expr; 2]> {
    condition.conjuncts().into_iter().filter_map(|conjunct| match &conjunct.kind {
        ExprKind::Compare(Comparison::NotEqual, sides) => Some(&**sides),
        _ => None,
    })
}

impl Scope<'_> {
    /// Returns the places that the block has assigned so far.
    pub(super) fn written_places(&self) -> impl Iterator<Item = &Place> {
        self.written.iter().map(|written| &written.place)
    }

    /// Lowers a block that runs only if all `conditions` hold.
    pub(super) fn block_under(&mut self, conditions: &[&Expr], block: &Block) -> Lowering<Vec<Statement>> {
        let known = self.distinct.len();
        self.distinct.extend(conditions.iter().copied().flat_map(inequalities).cloned());
        let statements = self.block(block);
        self.distinct.truncate(known);
        statements
    }

    /// Records the end of a construct that contains all assignments but the first `earlier` ones.
    pub(super) fn enclose(&mut self, earlier: usize, enclosure: Enclosure) {
        let enclosure = Rc::new(enclosure);
        for written in &mut self.written[earlier..] {
            written.enclosures.push(Rc::clone(&enclosure));
        }
    }

    /// Returns the statements that fail if the step has already assigned a part of `target`.
    pub(super) fn lost_update_tests(&mut self, target: &Target<'_>) -> Lowering<Vec<Statement>> {
        let mut tests = Vec::new();
        for Target { first: place, .. } in target.leaves() {
            let candidates = self.written.iter().filter(|earlier| self.may_overlap(earlier, &place));
            for earlier in candidates.cloned().collect_vec() {
                let mut equations = Vec::new();
                for (left, right) in earlier.place.operands().zip(place.operands()) {
                    equations.push(Expr::compare(left.clone(), Comparison::Equal, right.clone(), place.span));
                }

                let overlaps = self.copy(&Expr::all(equations, place.span), place.span)?;
                let test =
                    Statement::If(overlaps, vec![Statement::Fail(place.span, LOST_UPDATE)], Vec::new());
                tests.extend(self.enclosed(test, &earlier, place.span)?);
            }
        }
        Ok(tests)
    }

    /// Whether `earlier` assigns the variable of `place`, and not evidently with another owner or index.
    fn may_overlap(&self, earlier: &Written, place: &Place) -> bool {
        let variable = earlier.place.variable;
        if variable != place.variable && self.protocol.length_of(variable) != Some(place.variable) {
            return false;
        }

        let mut distinct = self.distinct.iter().collect_vec();
        for enclosure in &earlier.enclosures {
            if let Enclosure::If(condition) = &**enclosure {
                distinct.extend(inequalities(condition));
            }
        }
        let is_listed = |left: &Expr, right: &Expr| {
            distinct.iter().any(|[first, second]| is_same(first, left, &[]) && is_same(second, right, &[]))
        };
        !earlier.place.operands().zip(place.operands()).any(|(left, right)| {
            build::is(&build::equal(left.clone(), right.clone()), false)
                || is_listed(left, right)
                || is_listed(right, left)
        })
    }

    /// Returns the statements that run `test` wherever `earlier` has run.
    fn enclosed(&mut self, test: Statement, earlier: &Written, span: Span) -> Lowering<Vec<Statement>> {
        let mut block = vec![test];
        for enclosure in &earlier.enclosures {
            block = match &**enclosure {
                Enclosure::If(condition) => {
                    vec![Statement::If(self.copy(condition, span)?, block, Vec::new())]
                }
                Enclosure::For(local) => vec![Statement::For(local.clone(), block)],
                Enclosure::Lets(lets) => {
                    self.charge_copy(
                        Measure::above(lets.iter().flat_map(Statement::expressions).map(Measure::of)),
                        span,
                    )?;
                    [lets.clone(), block].concat()
                }
            };
        }
        Ok(block)
    }
}
