//! The printer of expressions, for all target languages.
//!
//! A language supplies its operators as a [`Syntax`] and its names as a [`Notation`]. Conditions and numbers are
//! kept apart, as typed languages and strict compilers require. Every text that the printer returns can be used
//! as an operand without further parentheses.

use crate::expression::{Expression, Operator, Reference};

/// A conjunction or a disjunction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Connective {
    /// A conjunction.
    And,
    /// A disjunction.
    Or,
}

/// The operators of a language.
#[derive(Clone, Copy, Debug)]
pub struct Syntax {
    /// False and true.
    pub constants: [&'static str; 2],
    /// Conjunction and disjunction. Infix connectives include their spaces.
    pub connectives: [&'static str; 2],
    /// Whether a connective comes before its operands, as in SMT-LIB.
    pub is_prefix: bool,
    /// Whether `choice` also chooses between conditions.
    pub chooses_conditions: bool,
    /// Negates any condition.
    pub not: fn(&str) -> String,
    /// Negates a condition that needs no parentheses.
    pub not_operand: fn(&str) -> String,
    /// Negates a number.
    pub minus: fn(&str) -> String,
    /// Applies an operator to two numbers.
    pub binary: fn(Operator, &str, &str) -> String,
    /// Chooses between two numbers by a condition.
    pub choice: fn(&str, &str, &str) -> String,
}

impl Syntax {
    /// The operators that most infix languages share.
    pub const INFIX: Syntax = Syntax {
        constants: ["false", "true"],
        connectives: [" && ", " || "],
        is_prefix: false,
        chooses_conditions: false,
        not: |condition| format!("!({condition})"),
        not_operand: |condition| format!("!({condition})"),
        minus: |number| format!("(-{number})"),
        binary: |operator, left, right| format!("({left} {} {right})", operator.symbol()),
        choice: |condition, then, otherwise| format!("({condition} ? {then} : {otherwise})"),
    };

    /// The value of a connective without operands.
    pub fn neutral(&self, connective: Connective) -> &'static str {
        self.constants[usize::from(connective == Connective::And)]
    }

    /// Connects conditions, in parentheses if there are several.
    pub fn junction(&self, connective: Connective, parts: &[String]) -> String {
        let sign = self.connectives[connective as usize];
        match parts {
            [] => self.neutral(connective).to_owned(),
            [only] => only.clone(),
            _ if self.is_prefix => format!("({sign} {})", parts.join(" ")),
            _ => format!("({})", parts.join(sign)),
        }
    }

    /// Chooses between two conditions.
    pub fn by_case(&self, condition: String, then: String, otherwise: String) -> String {
        if self.chooses_conditions {
            return (self.choice)(&condition, &then, &otherwise);
        }
        let otherwise = self.junction(Connective::And, &[(self.not)(&condition), otherwise]);
        self.junction(Connective::Or, &[self.junction(Connective::And, &[condition, then]), otherwise])
    }

    /// The first of `numbers` whose position satisfies `is_selected`, or else the last one.
    pub fn select(
        &self,
        numbers: impl Iterator<Item = String>,
        is_selected: impl Fn(usize) -> String,
    ) -> String {
        let mut numbers: Vec<String> = numbers.collect();
        let Some(last) = numbers.pop() else { unreachable!("arrays are not empty") };
        let cases = numbers.iter().enumerate();
        cases.rfold(last, |rest, (position, number)| (self.choice)(&is_selected(position), number, &rest))
    }

    /// An infix conjunction without parentheses, with constants folded.
    pub fn all(&self, parts: &[impl AsRef<str>]) -> String {
        self.chain(Connective::And, parts)
    }

    /// An infix disjunction without parentheses, with constants folded.
    pub fn any(&self, parts: &[impl AsRef<str>]) -> String {
        self.chain(Connective::Or, parts)
    }

    fn chain(&self, connective: Connective, parts: &[impl AsRef<str>]) -> String {
        let neutral = self.neutral(connective);
        let decisive = self.constants[connective as usize];
        let parts: Vec<&str> = parts.iter().map(AsRef::as_ref).filter(|part| *part != neutral).collect();
        match parts.as_slice() {
            [] => neutral.to_owned(),
            parts if parts.contains(&decisive) => decisive.to_owned(),
            parts => parts.join(self.connectives[connective as usize]),
        }
    }
}

/// A number, in parentheses if it is negative.
pub fn literal(number: i64) -> String {
    if number < 0 { format!("({number})") } else { number.to_string() }
}

/// The spelling of expressions in one program.
pub trait Notation {
    /// The operators.
    fn syntax(&self) -> &Syntax;

    /// A reference: a condition if [`Expression::is_condition`] holds of it, and a number otherwise.
    fn reference(&self, reference: &Reference) -> String;

    /// A constant.
    fn literal(&self, number: i64) -> String {
        literal(number)
    }

    /// A comparison of two numbers.
    fn comparison(&self, operator: Operator, [left, right]: &[Expression; 2]) -> String {
        (self.syntax().binary)(operator, &self.number(left), &self.number(right))
    }

    /// The condition that a number is not 0.
    fn is_nonzero(&self, number: &Expression) -> String {
        format!("({} != 0)", self.number(number))
    }

    /// The value as a number. It is meaningful only where the expression is [defined](Self::defined).
    fn number(&self, expression: &Expression) -> String {
        let Syntax { choice, minus, binary, .. } = self.syntax();
        match expression {
            Expression::Constant(number) => self.literal(*number),
            Expression::Nothing => self.literal(0),
            Expression::Known(.., inner) | Expression::Within(.., inner) => self.number(inner),
            Expression::Negate(inner) => minus(&self.number(inner)),
            Expression::If(parts) => {
                choice(&self.condition(&parts[0]), &self.number(&parts[1]), &self.number(&parts[2]))
            }
            Expression::Atom(reference) if !expression.is_condition() => self.reference(reference),
            Expression::Binary(operator, both) if !operator.is_condition() => {
                binary(*operator, &self.number(&both[0]), &self.number(&both[1]))
            }
            _ => choice(&self.condition(expression), &self.literal(1), &self.literal(0)),
        }
    }

    /// The condition that the value is not 0.
    fn condition(&self, expression: &Expression) -> String {
        let syntax = self.syntax();
        match expression {
            Expression::Constant(number) => syntax.constants[usize::from(*number != 0)].to_owned(),
            Expression::Known(.., inner) | Expression::Within(.., inner) => self.condition(inner),
            Expression::Not(inner) => (syntax.not_operand)(&self.condition(inner)),
            Expression::All(operands) => syntax.junction(Connective::And, &self.conditions(operands)),
            Expression::Any(operands) => syntax.junction(Connective::Or, &self.conditions(operands)),
            Expression::If(parts) if expression.is_condition() => syntax.by_case(
                self.condition(&parts[0]),
                self.condition(&parts[1]),
                self.condition(&parts[2]),
            ),
            Expression::Atom(reference) if expression.is_condition() => self.reference(reference),
            Expression::Binary(operator, both) if operator.is_condition() => self.comparison(*operator, both),
            _ => self.is_nonzero(expression),
        }
    }

    /// Each of several expressions as a condition.
    fn conditions(&self, expressions: &[Expression]) -> Vec<String> {
        expressions.iter().map(|expression| self.condition(expression)).collect()
    }

    /// The body of a definition: a condition or a number, depending on its form.
    fn meaning(&self, value: &Expression) -> String {
        if value.is_condition() { self.condition(value) } else { self.number(value) }
    }

    /// Conjuncts that state that no divisor in the expression is 0.
    ///
    /// Writers reject what may overflow or fail a range check. Builders of programs ensure that indices are in
    /// range and that definitions have values.
    fn defined(&self, expression: &Expression) -> Vec<String> {
        let syntax = self.syntax();
        let both = |left: Vec<String>, right: Vec<String>| match [left, right].concat() {
            parts if syntax.is_prefix || parts.len() < 2 => parts,
            parts => vec![syntax.junction(Connective::And, &parts)],
        };

        // The conjuncts `needed`, wherever `test` has the value `reached`.
        let guarded = |test: &Expression, reached: bool, needed: Vec<String>| {
            if needed.is_empty() {
                return needed;
            }
            let skipped = if reached { (syntax.not)(&self.condition(test)) } else { self.condition(test) };
            vec![syntax.junction(Connective::Or, &[skipped, syntax.junction(Connective::And, &needed)])]
        };

        let mut needed = Vec::new();
        match expression {
            Expression::If(parts) => {
                let [test, then, otherwise] = &**parts;
                let then = guarded(test, true, self.defined(then));
                return both(self.defined(test), both(then, guarded(test, false, self.defined(otherwise))));
            }
            Expression::Binary(operator, both) if operator.divides() => needed.push(self.condition(&both[1])),
            _ => {}
        }

        for operand in expression.operands().iter().rev() {
            if let Expression::All(_) | Expression::Any(_) = expression {
                needed = guarded(operand, matches!(expression, Expression::All(_)), needed);
            }
            needed = both(self.defined(operand), needed);
        }
        needed
    }
}
