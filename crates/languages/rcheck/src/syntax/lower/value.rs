//! Lowering of expressions: resolves names, inlines guards and checks types.
//!
//! Expressions in the model, in state conditions and in observations share one grammar but have different
//! atoms, which a [`Scope`] provides. An error is reported once, where it occurs. The enclosing expressions
//! then yield `None` without further diagnostics.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::suggestion;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::context::{Context, MAX_NODES};
use super::names::Names;
use crate::syntax::ast::{Expr, ExprKind, Level, Operator, Word};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{Arithmetic, BROADCAST, Comparison, System, Term, Type};

/// The maximum height of a term.
const MAX_HEIGHT: usize = 250;

/// A term, its type and its height.
#[derive(Clone, Debug)]
pub(super) struct Value<A> {
    pub(super) term: Term<A>,
    pub(super) ty: Type,
    pub(super) height: usize,
}

impl<A> Value<A> {
    pub(super) fn new(term: Term<A>, ty: Type) -> Value<A> {
        Value { term, ty, height: 1 }
    }

    pub(super) fn atom(atom: A, ty: Type) -> Value<A> {
        Value::new(Term::Atom(atom), ty)
    }
}

/// Resolves the names in one kind of expression. Each method reports names that are not valid there.
pub(super) trait Scope {
    /// The atoms of the resulting terms.
    type Atom: Copy;

    /// Resolves a name that is not a guard parameter. `is_inlined` is true in the body of a guard.
    fn name(
        &self,
        context: &mut Context<'_>,
        name: &str,
        span: Span,
        is_inlined: bool,
    ) -> Option<Value<Self::Atom>>;
    /// Resolves `@name`.
    fn property(&self, context: &mut Context<'_>, name: &str, span: Span) -> Option<Value<Self::Atom>>;
    /// Resolves a built-in value.
    fn word(&self, context: &mut Context<'_>, word: Word, span: Span) -> Option<Value<Self::Atom>>;
    /// Resolves `of-field`.
    fn qualified(&self, context: &mut Context<'_>, of: &Ident, field: &Ident) -> Option<Value<Self::Atom>>;
    /// Resolves `of-automaton-state`.
    fn location(&self, context: &mut Context<'_>, of: &Ident) -> Option<Value<Self::Atom>>;
    /// Reports a construct that has no value, such as a temporal operator.
    fn other(&self, context: &mut Context<'_>, expr: &Expr);
}

/// The arguments of the guard being inlined, keyed by parameter name.
type Arguments<'f, A> = FxHashMap<&'f str, Value<A>>;

/// Lowers expressions in a scope.
pub(super) struct Lowering<'a, 'f, S: Scope> {
    pub(super) names: &'a Names<'f>,
    pub(super) system: &'a System,
    pub(super) scope: &'a S,
}

impl<'f, S: Scope> Lowering<'_, 'f, S> {
    /// Lowers an expression of any type.
    pub(super) fn any(&self, context: &mut Context<'_>, expr: &Expr) -> Option<Value<S::Atom>> {
        self.value(context, expr, None)
    }

    /// Lowers an expression that must have type `ty`.
    pub(super) fn of(&self, context: &mut Context<'_>, expr: &Expr, ty: Type) -> Option<Term<S::Atom>> {
        let value = self.value(context, expr, None)?;
        self.check(context, value, ty, expr.span).map(|value| value.term)
    }

    /// Lowers a Boolean expression.
    pub(super) fn condition(&self, context: &mut Context<'_>, expr: &Expr) -> Option<Term<S::Atom>> {
        self.of(context, expr, Type::Bool)
    }

    /// Type-checks the body of a guard.
    pub(super) fn body(&self, context: &mut Context<'_>, body: &Expr, arguments: &Arguments<'_, S::Atom>) {
        if let Some(value) = self.value(context, body, Some(arguments)) {
            self.check(context, value, Type::Bool, body.span);
        }
    }

    fn check(
        &self,
        context: &mut Context<'_>,
        value: Value<S::Atom>,
        ty: Type,
        span: Span,
    ) -> Option<Value<S::Atom>> {
        if value.ty.fits(ty) {
            return Some(value);
        }
        let wanted = type_name(self.system, ty);
        let is = type_name(self.system, value.ty);
        let message = format!("expected {wanted}, found {is}");
        context.report(Diagnostic::new(&codes::WRONG_TYPE, message, span, format!("this is {is}")));
        None
    }

    fn value(
        &self,
        context: &mut Context<'_>,
        expr: &Expr,
        arguments: Option<&Arguments<'_, S::Atom>>,
    ) -> Option<Value<S::Atom>> {
        context.nodes += 1;
        if context.nodes > MAX_NODES {
            return too_large(context, expr.span);
        }
        let value = match &expr.kind {
            ExprKind::Truth(truth) => Value::new(Term::Constant(i64::from(*truth)), Type::Bool),
            ExprKind::Number(number) => Value::new(Term::Constant(*number), Type::Range(*number, *number)),
            ExprKind::Name(name) => match arguments.and_then(|arguments| arguments.get(name.as_str())) {
                Some(argument) => {
                    // Every use copies the argument, so each level of nested guards can double its size.
                    let mut copy = argument.clone();
                    context.nodes += size(&mut copy.term);
                    copy
                }
                None => self.scope.name(context, name, expr.span, arguments.is_some())?,
            },
            ExprKind::Property(name) => self.scope.property(context, name, expr.span)?,
            ExprKind::Word(Word::Star) => Value::new(Term::Constant(BROADCAST), Type::Channel),
            ExprKind::Word(word) => {
                context.has_channel_keyword |= *word == Word::Chan;
                self.scope.word(context, *word, expr.span)?
            }
            ExprKind::Qualified(of, field) => self.scope.qualified(context, of, field)?,
            ExprKind::Location(of) => self.scope.location(context, of)?,
            ExprKind::Call(guard, actual) => self.call(context, guard, actual, expr.span, arguments)?,
            ExprKind::Not(inner) => self.unary(context, Term::Not, Type::Bool, inner, arguments)?,
            ExprKind::Negative(inner) => self.unary(context, Term::Negative, Type::Int, inner, arguments)?,
            ExprKind::Chain(first, rest) => self.chain(context, expr, first, rest, arguments)?,
            ExprKind::Parenthesized(inner) => self.value(context, inner, arguments)?,
            ExprKind::Temporal(..)
            | ExprKind::Observed { .. }
            | ExprKind::Quantified { .. }
            | ExprKind::Addressed { .. } => {
                self.scope.other(context, expr);
                return None;
            }
        };
        if value.height > MAX_HEIGHT {
            return too_large(context, expr.span);
        }
        Some(value)
    }

    /// Lowers a unary operation whose operand and result have type `ty`.
    fn unary(
        &self,
        context: &mut Context<'_>,
        operator: impl Fn(Box<Term<S::Atom>>) -> Term<S::Atom>,
        ty: Type,
        inner: &Expr,
        arguments: Option<&Arguments<'_, S::Atom>>,
    ) -> Option<Value<S::Atom>> {
        let value = self.value(context, inner, arguments)?;
        let Value { term, height, .. } = self.check(context, value, ty, inner.span)?;
        Some(Value { term: operator(Box::new(term)), ty, height: height + 1 })
    }

    fn chain(
        &self,
        context: &mut Context<'_>,
        expr: &Expr,
        first: &Expr,
        rest: &[(Operator, Expr)],
        arguments: Option<&Arguments<'_, S::Atom>>,
    ) -> Option<Value<S::Atom>> {
        let (operator, second) = rest.first()?;
        match operator.level() {
            Level::Until => {
                self.scope.other(context, expr);
                None
            }
            Level::Comparison => self.comparison(context, *operator, first, second, arguments),
            level => {
                let ty = if matches!(level, Level::Sum | Level::Product) { Type::Int } else { Type::Bool };
                let mut values = Vec::with_capacity(rest.len() + 1);
                let operands = std::iter::once(first).chain(rest.iter().map(|(_, operand)| operand));
                for operand in operands {
                    let value = self.value(context, operand, arguments);
                    values.push(value.and_then(|value| self.check(context, value, ty, operand.span)));
                }
                let values: Option<Vec<Value<S::Atom>>> = values.into_iter().collect();
                Some(folded(level, values?, rest, ty))
            }
        }
    }

    fn comparison(
        &self,
        context: &mut Context<'_>,
        operator: Operator,
        left: &Expr,
        right: &Expr,
        arguments: Option<&Arguments<'_, S::Atom>>,
    ) -> Option<Value<S::Atom>> {
        let values = [left, right].map(|side| self.value(context, side, arguments));
        let [Some(left_value), Some(other)] = values else { return None };
        let comparison = comparison(operator)?;
        let span = left.span.to(right.span);
        let is_ordered = !matches!(comparison, Comparison::Equal | Comparison::NotEqual);
        if !left_value.ty.fits(other.ty) || is_ordered && !left_value.ty.is_number() {
            let names = [left_value.ty, other.ty].map(|ty| type_name(self.system, ty));
            let (message, help) = match left_value.ty.fits(other.ty) {
                true => {
                    let message = format!("`{}` compares numbers, not {}", operator.spelling(), names[0]);
                    (message, "use `=` or `!=` to compare values of other types")
                }
                false => (
                    format!("cannot compare {} with {}", names[0], names[1]),
                    "values of different types are never equal",
                ),
            };
            let [left_label, right_label] = names.map(|name| format!("this is {name}"));
            context.report(
                Diagnostic::new(&codes::WRONG_TYPE, message, span, "")
                    .label(left.span, left_label)
                    .label(right.span, right_label)
                    .help(help),
            );
            return None;
        }
        let height = left_value.height.max(other.height) + 1;
        let term = Term::Compare(comparison, Box::new(left_value.term), Box::new(other.term));
        Some(Value { term, ty: Type::Bool, height })
    }

    /// Inlines a guard.
    fn call(
        &self,
        context: &mut Context<'_>,
        name: &Ident,
        actual: &[Expr],
        span: Span,
        arguments: Option<&Arguments<'_, S::Atom>>,
    ) -> Option<Value<S::Atom>> {
        let Some(super::names::Global::Guard(id)) = self.names.global(&name.text) else {
            unknown_guard(context, self.names, name);
            return None;
        };
        let guard = self.names.guards.get(id)?;
        let parameters = &guard.tree.parameters;

        if context.guards.contains(&id) {
            let message = format!("guard `{}` is defined recursively", name.text);
            context.report(Diagnostic::new(&codes::CYCLIC_GUARD, message, name.span, "recursive use here"));
            return None;
        }

        if parameters.len() != actual.len() {
            let message = format!(
                "wrong number of arguments for `{}`: expected {}, found {}",
                name.text,
                parameters.len(),
                actual.len()
            );
            context.report(
                Diagnostic::new(&codes::WRONG_NUMBER, message, span, "")
                    .label(guard.tree.name.span, "defined here"),
            );
            return None;
        }

        let mut inner = Arguments::default();
        let mut is_error_free = true;
        for ((parameter, ty), expr) in parameters.iter().zip(&guard.types).zip(actual) {
            let value = self.value(context, expr, arguments);
            match value.and_then(|value| self.check(context, value, *ty, expr.span)) {
                Some(value) => {
                    inner.insert(parameter.name.text.as_str(), value);
                }
                None => is_error_free = false,
            }
        }
        if !is_error_free {
            return None;
        }

        context.guards.push(id);
        let value = self.value(context, &guard.tree.body, Some(&inner));
        context.guards.pop();
        let mut value = value?;
        value.height += 1;
        Some(value)
    }
}

/// Combines the operands of a chain into one term.
fn folded<A>(level: Level, values: Vec<Value<A>>, rest: &[(Operator, Expr)], ty: Type) -> Value<A> {
    let highest = values.iter().map(|value| value.height).max().unwrap_or(0);
    let count = values.len();
    let mut terms = values.into_iter().map(|value| value.term);
    let nested = highest + count;
    let (term, height) = match level {
        Level::And => (Term::All(terms.collect()), highest + 1),
        Level::Or => (Term::Any(terms.collect()), highest + 1),
        Level::Iff => (fold_left(terms, rest, |_, left, right| Term::Iff(left, right)), nested),
        Level::Implies => {
            let last = terms.next_back().unwrap_or(Term::Constant(1));
            let join = |right, left| Term::Implies(Box::new(left), Box::new(right));
            (terms.rfold(last, join), nested)
        }
        _ => {
            let join = |operator, left, right| Term::Compute(arithmetic(operator), left, right);
            (fold_left(terms, rest, join), nested)
        }
    };
    Value { term, ty, height }
}

/// Joins `terms` left-associatively.
fn fold_left<A>(
    mut terms: impl Iterator<Item = Term<A>>,
    rest: &[(Operator, Expr)],
    join: impl Fn(Operator, Box<Term<A>>, Box<Term<A>>) -> Term<A>,
) -> Term<A> {
    let first = terms.next().unwrap_or(Term::Constant(0));
    rest.iter()
        .zip(terms)
        .fold(first, |left, ((operator, _), right)| join(*operator, Box::new(left), Box::new(right)))
}

fn arithmetic(operator: Operator) -> Arithmetic {
    match operator {
        Operator::Subtract => Arithmetic::Subtract,
        Operator::Multiply => Arithmetic::Multiply,
        Operator::Divide => Arithmetic::Divide,
        _ => Arithmetic::Add,
    }
}

fn comparison(operator: Operator) -> Option<Comparison> {
    Some(match operator {
        Operator::Equal => Comparison::Equal,
        Operator::NotEqual => Comparison::NotEqual,
        Operator::Less => Comparison::Less,
        Operator::AtMost => Comparison::AtMost,
        Operator::Greater => Comparison::Greater,
        Operator::AtLeast => Comparison::AtLeast,
        _ => return None,
    })
}

/// Returns the number of nodes in `term`.
fn size<A>(term: &mut Term<A>) -> usize {
    1 + term.operands_mut().into_iter().map(size).sum::<usize>()
}

fn too_large<T>(context: &mut Context<'_>, span: Span) -> Option<T> {
    let message = "the expression is too large after inlining guards and expanding quantifiers";
    if !context.diagnostics.iter().any(|diagnostic| diagnostic.code == &codes::TOO_LARGE) {
        let help = format!("the limits are {MAX_NODES} nodes and {MAX_HEIGHT} levels of nesting");
        context.report(Diagnostic::new(&codes::TOO_LARGE, message, span, "").help(help));
    }
    None
}

fn unknown_guard(context: &mut Context<'_>, names: &Names<'_>, name: &Ident) {
    let message = format!("unknown guard `{}`", name.text);
    let diagnostic = Diagnostic::new(&codes::UNKNOWN_GUARD, message, name.span, "not declared");
    let guards = names.guards.iter().map(|guard| guard.tree.name.text.as_str());
    let near = paramcheck_text::nearest::nearest(&name.text, guards);
    context.report(match (near, names.global(&name.text)) {
        (Some(near), _) => diagnostic.help(suggestion(near)),
        (None, Some(global)) => diagnostic.help(format!("`{}` is {}", name.text, global.what())),
        (None, None) => diagnostic,
    });
}

/// Describes a type for a diagnostic.
pub(super) fn type_name(system: &System, ty: Type) -> String {
    match ty {
        Type::Bool => "a condition".to_owned(),
        Type::Int | Type::Range(..) => "a number".to_owned(),
        Type::Enum(id) => format!("a value of `{}`", system.enums[id].name),
        Type::Channel => "a channel".to_owned(),
        Type::Location => "a location".to_owned(),
    }
}
