//! The built-in functions. A definition or a link of the same name takes precedence.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_syntax::ast::data::Expression;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope, check_arity};
use super::numbers::plus;
use super::sequences::{Form, Sequence};
use super::value::Value;
use crate::lower::declarations::types::nat;
use crate::model::{Arithmetic, Expr, Type};

/// A built-in function.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Function {
    /// The absolute value of a number.
    Abs,
    /// A sequence, followed by one element.
    Append,
    /// The first element of a sequence.
    Head,
    /// The last element of a sequence.
    Last,
    /// The greater of two values.
    Max,
    /// The smaller of two values.
    Min,
    /// A sequence without its first element.
    Tail,
    /// The prefix of a sequence with at most a given length.
    Take,
}

impl Function {
    /// Returns the function with this name.
    pub fn named(name: &str) -> Option<Function> {
        Some(match name {
            "abs" => Function::Abs,
            "append" => Function::Append,
            "head" => Function::Head,
            "last" => Function::Last,
            "max" => Function::Max,
            "min" => Function::Min,
            "tail" => Function::Tail,
            "take" => Function::Take,
            _ => return None,
        })
    }

    fn arity(self) -> usize {
        match self {
            Function::Abs | Function::Head | Function::Last | Function::Tail => 1,
            Function::Append | Function::Max | Function::Min | Function::Take => 2,
        }
    }
}

impl Scope<'_> {
    /// Lowers a call of a function, which is written as `name`.
    pub(crate) fn function(
        &mut self,
        function: Function,
        name: &Ident,
        arguments: &[Expression],
        span: Span,
    ) -> Lowering<Value> {
        check_arity(name, function.arity(), arguments.len(), span)?;
        match function {
            Function::Abs => self.absolute(&arguments[0], span).map(Value::from),
            Function::Min => self.extremum(Comparison::Less, arguments, span).map(Value::from),
            Function::Max => self.extremum(Comparison::Greater, arguments, span).map(Value::from),
            Function::Head => {
                let sequence = self.sequence(&arguments[0])?;
                self.element_at(&sequence, Expr::constant(0, nat(self.protocol, span)?, span), span)
            }
            Function::Last => {
                let sequence = self.sequence(&arguments[0])?;
                let length = self.length(&sequence.form, span)?;
                self.element_at(&sequence, plus(length, -1), span)
            }
            Function::Tail => {
                let sequence = self.sequence(&arguments[0])?;
                Ok(Sequence { form: Form::Tail(Box::new(sequence.form)), ..sequence }.into())
            }
            Function::Take => {
                let sequence = self.sequence(&arguments[0])?;
                let count = self.compatible(&arguments[1], &nat(self.protocol, span)?)?;
                Ok(Sequence { form: Form::Take(Box::new(sequence.form), count), ..sequence }.into())
            }
            Function::Append => {
                let sequence = self.sequence(&arguments[0])?;
                self.appended(sequence, &arguments[1..]).map(Value::from)
            }
        }
    }

    /// Lowers `abs(x)` as `max(x, -x)`.
    fn absolute(&mut self, written: &Expression, span: Span) -> Lowering<Expr> {
        let number = self.value(written)?;
        let operands = [Expr::constant(0, Type::range(0, 0), span), self.copy(&number, span)?];
        let negated = self.arithmetic(Arithmetic::Subtract, operands, span)?;
        let mut absolute = self.first_by(Comparison::Greater, number, negated, span)?;
        if let Some([low, high]) = absolute.ty.ends() {
            absolute.ty = Type::range(low.max(0), high);
        }
        Ok(absolute)
    }
}
