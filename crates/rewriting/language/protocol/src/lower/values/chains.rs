//! Lowers chains of `else if`, in expressions and in statements.
//!
//! A short chain becomes one conditional inside another. A long one would be too deep for the later passes, which are
//! recursive. It becomes a balanced tree, whose root tests whether any condition in the first half holds. A disjunction
//! stops at its first true operand, so the tree evaluates no condition that the chain does not.

use paramcheck_rewriting_syntax::ast::data::Expression;
use paramcheck_text::source::Span;

use super::expression::{Lowering, MAX_DEPTH, Scope};
use super::value::Value;
use crate::model::{Expr, Statement};

/// The maximum number of conditions of a chain that is not balanced.
const MAX_UNBALANCED: usize = 100;

/// Whether a chain with this number of conditions must be balanced, if it is combined with `depth` other levels.
fn is_long(conditions: usize, depth: usize) -> bool {
    conditions > MAX_UNBALANCED || conditions + depth > MAX_DEPTH
}

/// Returns the number of conditionals and loops that enclose the innermost statement of `block`.
fn depth(block: &[Statement]) -> usize {
    let depths = block.iter().map(|statement| match statement {
        Statement::If(_, then, otherwise) => 1 + depth(then).max(depth(otherwise)),
        Statement::For(_, body) => 1 + depth(body),
        _ => 0,
    });
    depths.max().unwrap_or(0)
}

impl Scope<'_> {
    /// Returns the tree that selects the first of `branches` whose condition holds. `choose` builds one conditional.
    fn balanced<T>(
        &mut self,
        mut branches: Vec<(Expr, T)>,
        otherwise: T,
        choose: &impl Fn(&mut Self, Expr, [T; 2]) -> Lowering<T>,
    ) -> Lowering<T> {
        let second_half = branches.split_off(branches.len().div_ceil(2));
        let Some((mut test, last)) = branches.pop() else { return Ok(otherwise) };

        // If the test holds, but no earlier condition does, the last one need not be evaluated again.
        if let Some((first, _)) = branches.first() {
            let span = first.span.to(test.span);
            let mut conditions = self.each(&branches, |scope, (condition, _)| scope.copy(condition, span))?;
            conditions.push(test);
            test = Expr::any(conditions, span);
        }
        let halves = [self.balanced(branches, last, choose)?, self.balanced(second_half, otherwise, choose)?];
        choose(self, test, halves)
    }

    /// Lowers `if … then … else …`, which is `whole`, and has these `parts`.
    pub(super) fn choice(&mut self, whole: &Expression, parts: &[Expression; 3]) -> Lowering<Value> {
        let (branches, otherwise) = whole.branches();
        if !is_long(branches.len(), self.depth) {
            let condition = self.condition(&parts[0])?;
            let values = [self.operand(&parts[1])?, self.operand(&parts[2])?];
            return self.choose(&condition, values, parts[2].span, whole.span);
        }

        self.nested(branches.len().ilog2() as usize + 1, whole.span, |scope| {
            let branches = scope.each(&branches, |scope, [condition, then]| {
                Ok((scope.condition(condition)?, (scope.operand(then)?, then.span)))
            })?;
            let otherwise = (scope.operand(otherwise)?, otherwise.span);
            let choose = |scope: &mut Self, test: Expr, [then, otherwise]: [(Value, Span); 2]| {
                let span = test.span.to(otherwise.1);
                Ok((scope.choose(&test, [then.0, otherwise.0], otherwise.1, span)?, span))
            };
            Ok(scope.balanced(branches, otherwise, &choose)?.0)
        })
    }

    /// Returns the statement that runs the first of `branches` whose condition holds. There is at least one.
    pub(crate) fn chain(
        &mut self,
        branches: Vec<(Expr, Vec<Statement>)>,
        otherwise: Vec<Statement>,
    ) -> Lowering<Statement> {
        let choose = |test, [then, otherwise]: [_; 2]| vec![Statement::If(test, then, otherwise)];
        let inner = branches.iter().map(|(_, then)| depth(then)).fold(depth(&otherwise), usize::max);
        let mut block = if is_long(branches.len(), inner) {
            self.balanced(branches, otherwise, &|_, test, blocks| Ok(choose(test, blocks)))?
        } else {
            branches.into_iter().rfold(otherwise, |otherwise, (test, then)| choose(test, [then, otherwise]))
        };
        Ok(block.pop().expect("an `if` has a condition"))
    }
}
