//! Lowers `count(…)`, `sum(…)`, and `#` before a state, a component type or a set.

use itertools::Itertools;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::lower::counted_states;
use paramcheck_rewriting_syntax::ast::data::{Aggregate, Binder, Expression, Kind};
use paramcheck_rewriting_syntax::ast::{Comparison, CountTerm};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::binders::Names;
use super::expression::{Context, Lowering, Scope, ambiguous, first_error, too_large};
use super::places::not_local;
use super::value::Value;
use crate::codes;
use crate::lower::declarations::types::value_count;
use crate::model::names::Global;
use crate::model::notation::DataType;
use crate::model::{
    Arithmetic, Domain, Expr, ExprKind, Local, MAX_COUNT, Protocol, Quantifier, Type, UNBOUNDED, build,
};

/// Returns the number of combinations of values of `locals` that satisfy `condition`.
fn count_of(protocol: &Protocol, locals: Vec<Local>, condition: Expr, span: Span) -> Lowering<Expr> {
    let combinations = locals.iter().filter_map(|local| value_count(&local.ty)).fold(1, u64::saturating_mul);
    if combinations > MAX_COUNT as u64 {
        return Err(too_large("this count ranges over too many values", span));
    }

    Ok(locals.into_iter().rfold(condition, |body, local| {
        let ty = match (local.ty.component(), value_count(&local.ty)) {
            _ if body.ty != Type::BOOL => return sum_of(local, body, span),
            (Some(counted), _) => protocol.count_type(counted),
            (None, Some(values)) => Type::range(0, values as i64),
            (None, None) => unreachable!("a count ranges over components or over a finite type"),
        };
        Expr::new(ExprKind::Sum(local, Box::new(body)), ty, span)
    }))
}

/// Returns the sum of a number over all values of `local`.
pub(crate) fn sum_of(local: Local, summand: Expr, span: Span) -> Expr {
    let terms =
        value_count(&local.ty).map_or([0, UNBOUNDED], |count| [count.min(UNBOUNDED as u64) as i64; 2]);
    let ty = match summand.ty.ends() {
        Some(ends) => Type::of_results(Arithmetic::Multiply, terms, ends),
        None => summand.ty.clone(),
    };
    Expr::new(ExprKind::Sum(local, Box::new(summand)), ty, span)
}

/// Returns the condition that a count is positive.
fn is_positive(sum: Expr) -> Expr {
    match sum.kind {
        ExprKind::Sum(local, body) => {
            Expr::quantified(Quantifier::Exists, local, is_positive(*body), sum.span)
        }
        _ => sum,
    }
}

/// Builds a comparison. One that only tests whether a count is zero becomes a quantifier, which all provers support.
pub fn compare_count(left: Expr, comparison: Comparison, right: Expr, span: Span) -> Expr {
    use Comparison::{AtLeast, AtMost, Equal, Greater, Less, NotEqual};
    let bound = match right.kind {
        ExprKind::Constant(bound) if left.is_count() => bound,
        _ => return Expr::compare(left, comparison, right, span),
    };
    match (comparison, bound) {
        (Greater | NotEqual, 0) | (AtLeast, 1) => is_positive(Expr { span, ..left }),
        (Equal | AtMost, 0) | (Less, 1) => is_positive(Expr { span, ..left }).negated(),
        _ => Expr::compare(left, comparison, right, span),
    }
}

/// Returns the help for a state that is used without `#`.
pub(crate) fn count_hint(state: &str) -> String {
    format!("to count the components in this state, write `#{state}`, as in `#{state} >= 1`")
}

/// Returns the diagnostic for a state in the place of something else that is `expected`.
pub(crate) fn uncounted_state(state: &str, expected: &str, span: Span) -> Diagnostic {
    let message = format!("`{state}` is a state, not {expected}");
    Diagnostic::new(&codes::WRONG_TYPE, message, span, "").help(count_hint(state))
}

/// The meaning of the names after `#`.
enum Counted {
    State,
    Type(TypeId),
    Set(Expression),
}

impl Scope<'_> {
    /// Whether some component type has the state `name`.
    pub(crate) fn is_state(&self, name: &str) -> bool {
        self.protocol.architecture.types.iter().any(|ty| ty.state_named(name).is_some())
    }

    /// Returns the name of the state that `value` is, if it is one.
    pub(crate) fn state_name(&self, value: &Expr) -> Option<&str> {
        let (ExprKind::Constant(symbol), Domain::Enumeration(_)) = (&value.kind, &value.ty.domain) else {
            return None;
        };
        Some(self.protocol.symbol(*symbol)).filter(|name| self.is_state(name))
    }

    /// Lowers `count(j in T: F)` or `sum(j in T: e)`.
    pub(crate) fn aggregate(
        &mut self,
        function: Aggregate,
        binder: &Binder,
        written: &Expression,
        span: Span,
    ) -> Lowering<Expr> {
        let terms = self.by_cases(span, |scope| match function {
            Aggregate::Count => scope.cardinality(binder, written, span),
            Aggregate::Sum => scope.summation(binder, written, span),
        })?;
        self.total(terms, span)
    }

    /// Lowers one case of `count(j in T: F)`.
    fn cardinality(&mut self, binder: &Binder, written: &Expression, span: Span) -> Lowering<Expr> {
        let count = self.bindings.len();
        let (locals, filters): (Vec<_>, Vec<_>) =
            self.binder(binder, "a count", Names::Counters)?.into_iter().unzip();
        let condition = self.nested(locals.len() + 1, span, |scope| scope.condition(written))?;
        self.bindings.truncate(count);
        let condition = Expr::all(filters.into_iter().flatten().chain([condition]).collect(), written.span);
        self.count_case(locals, condition, span)
    }

    /// Like [`count_of`], but omits a case that its variant excludes.
    fn count_case(&self, locals: Vec<Local>, condition: Expr, span: Span) -> Lowering<Expr> {
        let condition = self.decided(condition);
        if self.case.has_variant() && build::is(&condition, false) {
            return Ok(Expr { span, ..build::integer(0) });
        }
        count_of(self.protocol, locals, condition, span)
    }

    /// Lowers one case of `sum(j in T: e)`.
    fn summation(&mut self, binder: &Binder, written: &Expression, span: Span) -> Lowering<Expr> {
        let count = self.bindings.len();
        let (locals, filters): (Vec<_>, Vec<_>) =
            self.binder(binder, "a sum", Names::Counters)?.into_iter().unzip();
        let mut summand = self.nested(locals.len() + 1, span, |scope| scope.value(written))?;
        self.bindings.truncate(count);
        self.check_number(&summand, written.span)?;

        // A value that the binder skips contributes 0.
        let filters = filters.into_iter().flatten().collect_vec();
        if !filters.is_empty() {
            let zero = self.adapted(build::integer(0), &summand.ty);
            let Some(ty) = summand.ty.join(&zero.ty) else { unreachable!("0 fits every type of numbers") };
            let kind = ExprKind::If(Box::new([Expr::all(filters, span), summand, zero]));
            summand = Expr::new(kind, ty, written.span);
        }
        Ok(locals.into_iter().rfold(self.decided(summand), |summand, local| sum_of(local, summand, span)))
    }

    /// Lowers the size of a set, or the length of a sequence.
    pub(crate) fn set_size(&mut self, written: &Expression, span: Span) -> Lowering<Expr> {
        // This size is 1, but reads like the number of components in the state.
        if let Kind::Set(members) = &written.kind
            && let [Expression { kind: Kind::Name(name), .. }] = &members[..]
            && self.is_state(&name.text)
            && self.own_variable(&name.text).is_none()
        {
            return Err(uncounted_state(&name.text, "a set of components", written.span));
        }

        let set = match self.operand(written)? {
            Value::Sequence(sequence) => return self.length(&sequence.form, span),
            Value::Scalar(value) if let Some(state) = self.state_name(&value) => {
                return Err(uncounted_state(state, "a set", value.span));
            }
            value => self.as_set(value, written.span)?,
        };
        let Some(member) = &set.member else { return Ok(Expr::constant(0, Type::range(0, 0), span)) };
        let terms = self.by_cases(span, |scope| {
            let (candidate, locals) = scope.candidate(member, span)?;
            let is_member =
                scope.nested(locals.len(), span, |scope| scope.contains(&set, &candidate, span))?;
            scope.count_case(locals, is_member, span)
        })?;
        self.total(terms, span)
    }

    fn classify(&self, term: &CountTerm) -> Lowering<Counted> {
        let names = &self.protocol.names;
        let first = term.component.as_ref().unwrap_or(&term.state);
        let ty = names.types.get(&first.text).and_then(DataType::component);
        let ty = ty.filter(|ty| self.protocol.value_sort(*ty).is_none());
        let is_symbol = matches!(names.globals.get(&first.text), Some((Global::Symbol(_), _)));
        let is_value =
            self.is_declared(&first.text) && !is_symbol || self.own_variable(&first.text).is_some();
        let is_state = self.is_state(&first.text);

        let operand = Expression { kind: Kind::Name(first.clone()), span: first.span };
        Ok(match (&term.component, ty) {
            (_, Some(_)) if is_value => return Err(ambiguous(first, "type", "value")),
            (None, Some(ty)) => Counted::Type(ty),
            (None, None) if is_value => Counted::Set(operand),
            (Some(_), None) if is_value => Counted::Set(Expression {
                kind: Kind::Field(Box::new(operand), term.state.clone()),
                span: first.span.to(term.span),
            }),

            // Two mistakes get a better message than that for an unknown state.
            (None, None) if !is_state && names.types.contains_key(&first.text) => {
                let error = Diagnostic::new(
                    &codes::WRONG_TYPE,
                    format!("`{}` is not a component type", first.text),
                    term.span,
                    "",
                );
                return Err(error.help("`#` applies to a component type, a state or a set"));
            }
            (None, None) if !is_state && names.fields.contains_key(&first.text) => {
                return Err(self.unknown(first));
            }
            _ if !is_state && let Err(error) = names.check_valid(&first.text) => return Err(error),
            _ => Counted::State,
        })
    }

    /// Lowers `#a` or `#a.b`.
    pub(crate) fn count(&mut self, term: &CountTerm) -> Lowering<Expr> {
        match self.classify(term)? {
            Counted::Type(ty) => Ok(self.protocol.size_of(ty, term.span)),
            Counted::Set(set) => self.set_size(&set, term.span),
            Counted::State => self.state_count(term),
        }
    }

    /// Adds up at least one number.
    fn total(&self, mut terms: Vec<Expr>, span: Span) -> Lowering<Expr> {
        if terms.iter().any(Expr::is_count) {
            terms.retain(|term| !matches!(term.kind, ExprKind::Constant(0)));
        }
        let total = terms
            .into_iter()
            .map(Ok)
            .tree_reduce(|left, right| self.arithmetic(Arithmetic::Add, [left?, right?], span));
        total.expect("there is a term")
    }

    fn state_count(&mut self, term: &CountTerm) -> Lowering<Expr> {
        let span = term.span;
        let places = counted_states(&self.protocol.architecture, term).map_err(first_error)?;
        match self.context {
            Context::Property | Context::Definition => {
                // Each of several types may have the state.
                let ty = Type::range(0, MAX_COUNT * places.len() as i64);
                Ok(Expr::new(ExprKind::Count(places), ty, span))
            }
            Context::Port => Err(not_local(span)),
            Context::Step => {
                let terms = places
                    .into_iter()
                    .map(|(owner, state)| self.occupants(owner, state, span))
                    .try_collect()?;
                self.total(terms, span)
            }
        }
    }

    /// Returns `count(j in owner: j.state == state)`.
    fn occupants(&mut self, owner: TypeId, state: StateId, span: Span) -> Lowering<Expr> {
        let protocol = self.protocol;
        let Some(states) = &protocol.states[owner] else { unreachable!("the state has a name") };
        let local = self.fresh("component".to_owned(), Domain::Component(owner).into());
        let ty = &protocol.variables[states.variable].ty;
        let place = self.place(states.variable, Some(Box::new(Expr::local(&local, span))), span);
        let current = Expr::read(place, ty.clone());
        count_of(
            protocol,
            vec![local],
            Expr::compare(
                current,
                Comparison::Equal,
                Expr::constant(states.values[state], ty.clone(), span),
                span,
            ),
            span,
        )
    }
}
