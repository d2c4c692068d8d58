//! Lowers a construct once for each variant of the names that it binds, so that each such name has a known variant.
//!
//! The results are the *cases* of a step, a quantifier, a count or a filter. Tests with `is` are constants in a case, and
//! [`Scope::decided`] removes what they switch off.

use std::mem;

use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope, too_large};
use super::value::Value;
use super::variants::Variant;
use crate::lower::encoding::beyond::may_fault;
use crate::model::notation::{DataType, note_whole};
use crate::model::{Expr, ExprKind, Local, Quantifier, Statement, build};

/// The maximum number of cases of one construct.
pub(crate) const MAX_CASES: usize = 256;

/// The choices of variants that make up the current case.
#[derive(Default)]
pub(crate) struct Case {
    /// One choice for each name, in the order in which the names are bound.
    choices: Vec<Choice>,
    /// The number of names that have been bound.
    bound: usize,
}

struct Choice {
    position: usize,
    count: usize,
}

impl Case {
    /// Returns the position of the next name's variant, among `count`.
    fn choose(&mut self, count: usize) -> usize {
        if self.bound == self.choices.len() {
            self.choices.push(Choice { position: 0, count });
        }
        self.bound += 1;
        self.choices[self.bound - 1].position
    }

    /// Goes on to the next case. Returns `false` after the last.
    fn advance(&mut self) -> bool {
        self.bound = 0;
        while let Some(Choice { position, count }) = self.choices.pop() {
            if position + 1 < count {
                self.choices.push(Choice { position: position + 1, count });
                return true;
            }
        }
        false
    }

    /// Whether some name so far is a variant.
    pub(crate) fn has_variant(&self) -> bool {
        !self.choices.is_empty()
    }

    /// Whether some name so far has several variants.
    pub(crate) fn has_others(&self) -> bool {
        self.choices.iter().any(|choice| choice.count > 1)
    }
}

impl Scope<'_> {
    /// Runs `lower` once for each case of the construct at `span`. Without variants, that is once.
    pub(crate) fn by_cases<T>(
        &mut self,
        span: Span,
        mut lower: impl FnMut(&mut Self) -> Lowering<T>,
    ) -> Lowering<Vec<T>> {
        let outer = mem::take(&mut self.case);
        let was_repeated = self.is_repeated;

        let mut cases = Vec::new();
        let result = loop {
            match lower(self) {
                Ok(case) => cases.push(case),
                Err(error) => break Err(error),
            }
            if !self.case.advance() {
                break Ok(cases);
            }
            if cases.len() == MAX_CASES {
                break Err(too_large(
                    format!("there are more than {MAX_CASES} combinations of variants"),
                    span,
                ));
            }
            self.is_repeated = true;
        };

        self.case = outer;
        self.is_repeated = was_repeated;
        result
    }

    /// Like [`Scope::symbolic`], but a variant is that of the current case. The local names are its fields.
    pub(crate) fn symbolic_case(&mut self, name: &str, ty: &DataType, span: Span) -> (Value, Vec<Local>) {
        let DataType::Variant(ty) = ty else { return self.symbolic(name, ty, span) };
        let position = self.case.choose(ty.variants().count());
        let variant = ty.variants().nth(position).expect("every case has the same types");

        let flat = ty.flat(variant);
        let (fields, mut locals) = self.symbolic(name, &flat.ty, span);
        note_whole(&mut locals, name, flat);
        let known = Variant::new(ty, variant, fields, span);
        (known.widened(self.protocol, ty).into(), locals)
    }

    /// Removes the parts of an expression that constants switch off, if the current case has a variant. This keeps its
    /// value and its faults.
    pub(crate) fn decided(&self, mut expression: Expr) -> Expr {
        if self.case.has_variant() {
            self.simplify(&mut expression);
        }
        expression
    }

    /// Like [`Scope::decided`], for a block.
    pub(crate) fn decided_block(&self, block: Vec<Statement>) -> Vec<Statement> {
        if !self.case.has_variant() {
            return block;
        }

        let mut kept = Vec::new();
        for statement in block {
            match statement {
                Statement::If(test, then, otherwise) => {
                    let test = self.decided(test);
                    if build::is(&test, true) {
                        kept.extend(self.decided_block(then));
                    } else if build::is(&test, false) {
                        kept.extend(self.decided_block(otherwise));
                    } else {
                        kept.push(Statement::If(
                            test,
                            self.decided_block(then),
                            self.decided_block(otherwise),
                        ));
                    }
                }
                Statement::Assign { mut place, mut value } => {
                    for operand in place.operands_mut().chain(&mut value) {
                        self.simplify(operand);
                    }
                    kept.push(Statement::Assign { place, value });
                }
                Statement::Let(name, value) => kept.push(Statement::Let(name, self.decided(value))),
                Statement::For(name, body) => kept.push(Statement::For(name, self.decided_block(body))),
                Statement::Fail(..) => kept.push(statement),
            }
        }
        kept
    }

    fn simplify(&self, expression: &mut Expr) {
        for operand in expression.operands_mut() {
            self.simplify(operand);
        }

        let decisive = matches!(expression.kind, ExprKind::Or(_));
        let simpler = match &mut expression.kind {
            ExprKind::Not(inner) if matches!(inner.kind, ExprKind::Constant(_)) => {
                build::truth(build::is(inner, false))
            }
            ExprKind::If(parts) if build::is(&parts[0], true) => parts[1].clone(),
            ExprKind::If(parts) if build::is(&parts[0], false) => parts[2].clone(),
            ExprKind::Quantified(quantifier, _, body)
                if build::is(body, *quantifier == Quantifier::Forall) =>
            {
                Expr::clone(body)
            }
            ExprKind::And(operands) | ExprKind::Or(operands) => {
                self.simplify_junction(operands, decisive);
                match &operands[..] {
                    [] => build::truth(!decisive),
                    [only] => only.clone(),
                    _ => return,
                }
            }
            _ => return,
        };
        expression.kind = simpler.kind;
    }

    /// Removes the operands of `&` or `|` that matter neither for its value nor for its faults. `decisive` is the value
    /// that ends its evaluation.
    fn simplify_junction(&self, operands: &mut Vec<Expr>, decisive: bool) {
        operands.retain(|operand| !build::is(operand, !decisive));

        let Some(last) = operands.iter().position(|operand| build::is(operand, decisive)) else { return };
        operands.truncate(last + 1);
        if !operands.iter().any(|operand| may_fault(self.protocol, operand, &self.signed)) {
            operands.drain(..last);
        }
    }
}
