//! The typing rules of operators.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_rules::codes::errors;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::quantified_interaction::Side;
use paramcheck_rewriting_syntax::ast::data::{Expression, Kind, Operator};
use paramcheck_rewriting_syntax::ast::structure::Relation as WrittenRelation;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::counts::{compare_count, count_hint, uncounted_state};
use super::expression::{Lowering, Scope, ambiguous, conjunction};
use super::optional::not_optional;
use super::value::Value;
use crate::codes;
use crate::lower::did_you_mean;
use crate::model::notation::DataType;
use crate::model::{Arithmetic, Domain, Expr, ExprKind, NONE, Relation, Type};

impl Scope<'_> {
    /// Lowers an expression whose outermost operator needs no names.
    pub(crate) fn operation(&mut self, expression: &Expression) -> Lowering<Expr> {
        let span = expression.span;
        let kind = match &expression.kind {
            Kind::Not(inner) => ExprKind::Not(Box::new(self.condition(inner)?)),
            Kind::And(parts) => conjunction(self.each(parts, Self::condition)?),
            Kind::Or(parts) => ExprKind::Or(self.each(parts, Self::condition)?),
            Kind::Negative(inner) => {
                let operands = [Expr::constant(0, Type::range(0, 0), span), self.value(inner)?];
                return self.arithmetic(Arithmetic::Subtract, operands, span);
            }
            Kind::Binary(operator, operands) => match (operator, &**operands) {
                (Operator::Implies, [left, right]) => {
                    let premise = self.condition(left);
                    let (premise, conclusion) =
                        self.independently(premise, |scope| scope.condition(right))?;
                    ExprKind::Or(vec![Expr { span, ..premise.negated() }, conclusion])
                }
                (Operator::Iff, [left, right]) => ExprKind::Compare(
                    Comparison::Equal,
                    Box::new([self.condition(left)?, self.condition(right)?]),
                ),
                (Operator::Compare(comparison @ (Comparison::Equal | Comparison::NotEqual)), operands) => {
                    let mut test = self.equation(*comparison, operands, span)?;
                    test.place_at(span);
                    test.kind
                }
                (Operator::Compare(comparison), operands) => self.comparison(*comparison, operands, span)?,
                (Operator::Related(relation), operands) => {
                    return self.tree_relation(relation, operands, span);
                }
                (Operator::Arithmetic(_), _) => unreachable!("its operands can be sets"),
            },
            _ => unreachable!("the other forms are lowered by `Scope::operand`"),
        };
        Ok(Expr::condition(kind, span))
    }

    /// Lowers `+`, `-`, `*`, `/` or `%`, on numbers or on sets.
    pub(crate) fn computation(
        &mut self,
        operator: Arithmetic,
        [left, right]: &[Expression; 2],
        span: Span,
    ) -> Lowering<Value> {
        match self.operand(left)? {
            Value::Set(set) => self.set_operation(operator, *set, right),
            number => {
                let operands = [self.scalar(number, left.span)?, self.value(right)?];
                self.arithmetic(operator, operands, span).map(Value::from)
            }
        }
    }

    /// Lowers an expression that can be compared with values of type `ty`.
    pub(crate) fn compatible(&mut self, expression: &Expression, ty: &Type) -> Lowering<Expr> {
        // An enumeration may have a value `none`. Next to a reference or a sort, the word keeps its meaning.
        if expression.is_word("none") && self.protocol.has_own_none(ty) {
            return Ok(Expr::constant(NONE, Domain::Empty.into(), expression.span));
        }
        let value = self.value(expression)?;
        self.conforming(value, ty)
    }

    /// Like [`Scope::compatible`], for an expression that has been lowered.
    pub(crate) fn conforming(&self, value: Expr, ty: &Type) -> Lowering<Expr> {
        let value = self.converted(value, ty);
        self.check_compatible(&value, ty).map(|()| value)
    }

    fn check_compatible(&self, value: &Expr, ty: &Type) -> Lowering<()> {
        for (none, other) in [(&value.ty, ty), (ty, &value.ty)] {
            if none.domain == Domain::Empty && !self.protocol.has_own_none(other) {
                return Err(not_optional(self.protocol, &DataType::Scalar(other.clone()), value.span));
            }
        }

        let is_disjoint = matches!(&value.ty.domain, Domain::Enumeration(values) if !values.iter().any(|value| ty.contains(*value)));
        if value.ty.join(ty).is_none() || is_disjoint { Err(self.mismatch(value, ty)) } else { Ok(()) }
    }

    /// Lowers an expression that is stored in a variable of type `ty`, or used as an index of that type.
    pub(crate) fn assignable(&mut self, expression: &Expression, ty: &Type) -> Lowering<Expr> {
        let value = self.compatible(expression, ty)?;
        self.check_storable(&value, ty).map(|()| value)
    }

    /// Rejects a value that is never in `ty`.
    pub(crate) fn check_storable(&self, value: &Expr, ty: &Type) -> Lowering<()> {
        self.check_compatible(value, ty)?;
        let name = self.protocol.type_name(ty);
        match (&value.ty.domain, &ty.domain) {
            (Domain::Empty, _) if !ty.is_optional => {
                Err(not_optional(self.protocol, &DataType::Scalar(ty.clone()), value.span))
            }
            (Domain::Range { low, high }, Domain::Range { low: from, high: to })
                if high < from || to < low =>
            {
                let error = Diagnostic::new(
                    &codes::NEVER_IN_RANGE,
                    format!("this value is never in the range {name}"),
                    value.span,
                    "",
                );
                Err(error.help(format!("use a value from {from} to {to}, or widen the range")))
            }
            _ => Ok(()),
        }
    }

    pub(crate) fn mismatch(&self, found: &Expr, expected: &Type) -> Diagnostic {
        if let Some(error) = self.mixed_numbers(found, expected) {
            return error;
        }

        if let Some(state) = self.state_name(found)
            && expected.domain == Domain::Bool
        {
            if self.protocol.names.errors.contains_key(state) {
                let name = Ident { text: state.to_owned(), span: found.span };
                return ambiguous(&name, "state", "property");
            }

            let help =
                format!("write `#{state} >= 1` for some component, or `p.state == {state}` for a given one");
            return uncounted_state(state, "a condition", found.span).help(help);
        }

        let describe = |ty: &Type| match ty.domain {
            Domain::Bool => "a Boolean".to_owned(),
            Domain::Range { .. } => "a number".to_owned(),
            Domain::Empty => "`none`".to_owned(),
            _ => format!("a value of `{}`", self.protocol.type_name(ty)),
        };
        let name = self.protocol.type_name(expected);

        let (message, help) = match (&found.kind, &found.ty.domain, &expected.domain) {
            (ExprKind::Constant(value), Domain::Enumeration(_), Domain::Enumeration(values)) => {
                let written = self.protocol.symbol(*value);
                let near = did_you_mean(written, values.iter().map(|value| self.protocol.symbol(*value)));
                (
                    format!("`{written}` is not a value of `{name}`"),
                    near.unwrap_or_else(|| "use one of these values".to_owned()),
                )
            }

            (_, domain, _) => {
                let help = match (domain, &expected.domain) {
                    (_, Domain::Bool) if matches!(found.kind, ExprKind::Count(_)) => {
                        "compare the count with a number, as in `#busy >= 2`".to_owned()
                    }
                    (Domain::Range { .. }, Domain::Bool) => {
                        "Booleans are not numbers; use `true`, `false` or a comparison".to_owned()
                    }
                    (Domain::Enumeration(_), Domain::Bool) => {
                        "compare it with a variable, as in `p.state == idle`".to_owned()
                    }
                    (_, Domain::Range { .. }) if let Some(state) = self.state_name(found) => {
                        count_hint(state)
                    }
                    (Domain::Range { .. }, Domain::Enumeration(values)) if values.len() == 1 => {
                        "to count the components in a state, write `#` before it".to_owned()
                    }
                    _ => format!("the expected type is `{name}`"),
                };
                (format!("expected {}, found {}", describe(expected), describe(&found.ty)), help)
            }
        };
        Diagnostic::new(&codes::WRONG_TYPE, message, found.span, "").help(help)
    }

    /// Lowers `<`, `<=`, `>` or `>=`.
    fn comparison(
        &mut self,
        comparison: Comparison,
        [left, right]: &[Expression; 2],
        span: Span,
    ) -> Lowering<ExprKind> {
        // The meaning of `none` depends on the other operand.
        let [left, right] = if left.is_word("none") {
            let right = self.value(right)?;
            [self.compatible(left, &right.ty)?, right]
        } else {
            let left = match self.operand(left)? {
                single if matches!(single.ty().content(), DataType::Scalar(_)) => {
                    self.scalar(single, left.span)?
                }
                compound => {
                    return self
                        .compound_comparison(compound, comparison, right, span)
                        .map(|result| result.kind);
                }
            };
            self.comparable(left, right)?
        };

        self.check_ordered(if left.ty.domain == Domain::Empty { &right.ty } else { &left.ty }, span)?;
        Ok(compare_count(left, comparison, right, span).kind)
    }

    /// Lowers `written`, which must be compatible with `left`. Returns both, since either can be a literal.
    pub(crate) fn comparable(&mut self, left: Expr, written: &Expression) -> Lowering<[Expr; 2]> {
        if let (Some(state), Kind::Number(_)) = (self.state_name(&left), &written.kind) {
            return Err(uncounted_state(state, "a number", left.span));
        } else if written.is_word("none") {
            let right = self.compatible(written, &left.ty)?;
            return Ok([left, right]);
        }

        let right = self.value(written)?;
        self.compared(left, right)
    }

    /// Like [`Scope::comparable`], for two expressions that have been lowered.
    pub(crate) fn compared(&self, left: Expr, right: Expr) -> Lowering<[Expr; 2]> {
        let left = if left.ty.ends().is_some() { self.adapted(left, &right.ty) } else { left };
        let right = self.conforming(right, &left.ty)?;
        Ok([left, right])
    }

    /// Checks that the values of `ty` are numbers or ordered values.
    pub(crate) fn check_ordered(&self, ty: &Type, span: Span) -> Lowering<()> {
        let name = self.protocol.type_name(&Type { is_optional: false, ..ty.clone() });
        let help = match ty.domain {
            _ if self.protocol.is_unbounded_number(ty) => None,
            _ if self.protocol.is_value_sort(ty) => Some(format!("declare it as `type {name}: nat;`")),
            Domain::Range { .. } => None,
            Domain::Sort(sort) => (!self.protocol.sorts[sort].is_ordered)
                .then(|| format!("declare it as `type {name} ordered;`")),
            Domain::Component(_) => Some(
                "compare positions with `left of`, or give each component an ordered identifier".to_owned(),
            ),
            Domain::Bool | Domain::Enumeration(_) | Domain::Subset(_) | Domain::Empty => {
                Some("use `in {a, b}`, or a range with named constants".to_owned())
            }
        };
        match help {
            Some(help) => Err(Diagnostic::new(
                &codes::NO_SUCH_OPERATION,
                format!("the type `{name}` has no order"),
                span,
                "",
            )
            .help(help)),
            None => Ok(()),
        }
    }

    /// Lowers an inclusion of sets, or a test for a prefix.
    fn compound_comparison(
        &mut self,
        left: Value,
        comparison: Comparison,
        right: &Expression,
        span: Span,
    ) -> Lowering<Expr> {
        let [left, right] = self.compound_sides(left, right)?;
        let help = match (&left, comparison, &right) {
            (Value::Set(subset), Comparison::AtMost, Value::Set(superset))
            | (Value::Set(superset), Comparison::AtLeast, Value::Set(subset)) => {
                return Ok(Expr::all(self.inclusion(subset, superset, span)?, span));
            }
            (Value::Sequence(prefix), Comparison::AtMost, Value::Sequence(whole))
            | (Value::Sequence(whole), Comparison::AtLeast, Value::Sequence(prefix)) => {
                return self.agree(prefix, Comparison::AtMost, whole, span);
            }
            (Value::Sequence(_), ..) => {
                "write `a <= b` for a prefix, or compare the lengths, as in `#a < #b`"
            }
            (Value::Set(_), ..) => "write `a <= b` for inclusion, or compare the sizes, as in `#a < #b`",
            _ => "compare the fields",
        };
        let message = format!(
            "`{}` does not apply to `{}`",
            comparison.symbol(),
            self.protocol.data_type_name(&left.ty())
        );
        Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, "").help(help))
    }

    fn tree_relation(
        &mut self,
        written: &WrittenRelation,
        [left, right]: &[Expression; 2],
        span: Span,
    ) -> Lowering<Expr> {
        let system = &self.protocol.architecture;
        let (relation, arguments) = match written {
            WrittenRelation::Side(Side::Left) => (TreeRelation::Left, [left, right]),
            WrittenRelation::Side(Side::Right) => (TreeRelation::Left, [right, left]),
            WrittenRelation::Above => (TreeRelation::Above, [left, right]),
            WrittenRelation::Below => (TreeRelation::Above, [right, left]),
            WrittenRelation::Within(name) => {
                let Some((id, _)) =
                    system.predicates.enumerate().find(|(_, predicate)| predicate.name == name.text)
                else {
                    let help = did_you_mean(
                        &name.text,
                        system.predicates.iter().map(|predicate| predicate.name.as_str()),
                    );

                    let error = Diagnostic::new(
                        &errors::NO_PREDICATE,
                        format!("unknown predicate `{}`", name.text),
                        name.span,
                        "",
                    );
                    return Err(
                        error.help(help.unwrap_or_else(|| "`within` takes the head of a rule".to_owned()))
                    );
                };
                (TreeRelation::Within(id), [left, right])
            }
            WrittenRelation::Meets(..) | WrittenRelation::Closure(_) => {
                unreachable!("only formulas have this relation")
            }
        };

        self.related(Relation::Tree(relation), arguments.into_iter(), span)
    }
}
