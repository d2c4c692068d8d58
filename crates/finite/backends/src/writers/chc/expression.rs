//! Guards and assignments in SMT-LIB. Its integers are unbounded, so arithmetic is exact.

use paramcheck_base::index::Idx;
use paramcheck_program::expression::{Expression, Operator, Reference};
use paramcheck_program::notation::{Notation, Syntax};

use super::Writer;
use super::cell::integer;

/// Division that rounds toward zero. SMT-LIB's own division always has a nonnegative remainder.
pub(super) const DIVISION: &str = "\
(define-fun quotient ((a Int) (b Int)) Int
  (ite (= (>= a 0) (>= b 0)) (div (ite (>= a 0) a (- a)) (ite (>= b 0) b (- b)))
    (- (div (ite (>= a 0) a (- a)) (ite (>= b 0) b (- b))))))
(define-fun remains ((a Int) (b Int)) Int (- a (* b (quotient a b))))
";

pub(super) const SYNTAX: Syntax = Syntax {
    constants: ["false", "true"],
    connectives: ["and", "or"],
    is_prefix: true,
    chooses_conditions: true,
    not: |condition| format!("(not {condition})"),
    not_operand: |condition| format!("(not {condition})"),
    minus: |number| format!("(- {number})"),
    binary: |operator, left, right| {
        let function = match operator {
            Operator::Divide => "quotient",
            Operator::Remainder => "remains",
            Operator::Equal => "=",
            _ => operator.symbol(),
        };
        format!("({function} {left} {right})")
    },
    choice: |condition, then, otherwise| format!("(ite {condition} {then} {otherwise})"),
};

impl Notation for Writer<'_> {
    fn syntax(&self) -> &Syntax {
        &SYNTAX
    }

    fn reference(&self, reference: &Reference) -> String {
        match reference {
            Reference::Variable(id) => self.variable(*id).name().to_owned(),
            Reference::Element(array, index) => {
                let index = self.number(index);
                let elements = self.program.structure.arrays[*array].variables();
                let names = elements.map(|id| self.variable(id).name().to_owned());
                SYNTAX.select(names, |position| format!("(= {index} {position})"))
            }
            Reference::At(counter, locations) => self.is_at(*counter, locations.iter().copied()),
            Reference::Defined(id) | Reference::Truth(id) => format!("def{}", id.index()),
        }
    }

    fn literal(&self, number: i64) -> String {
        integer(number)
    }

    fn is_nonzero(&self, number: &Expression) -> String {
        format!("(not (= {} 0))", self.number(number))
    }
}
