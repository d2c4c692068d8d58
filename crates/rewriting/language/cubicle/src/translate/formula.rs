//! Translates terms, formulas and predicates.
//!
//! A predicate of Cubicle is an untyped macro. It becomes one `def` for each combination of argument types with
//! which it is used.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::numbers::NumberType;
use paramcheck_rewriting_rules::quantified_interaction::Side;
use paramcheck_rewriting_syntax::ast::Item;
use paramcheck_rewriting_syntax::ast::data::{Definition, Expression, Kind, Operator, Parameters};
use paramcheck_rewriting_syntax::ast::structure::Relation;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::arithmetic::{Sums, integer};
use super::{Global, Sort, Translation, Translator, declared_twice, unknown, unreserved};
use crate::build::{self, ident};
use crate::syntax::{Access, Binder, Condition, Formula, FormulaKind, Term};
use crate::{invalid, too_large};

/// The maximum depth of a translated expression. It is low enough for the printed model to be parsed again.
const MAX_DEPTH: usize = 90;

/// The maximum number of names in scope. The condition that parameters are distinct has quadratic size.
const MAX_LOCALS: usize = 32;

/// The maximum number of definitions that the predicates of a file may become.
const MAX_DEFINITIONS: usize = 1_000;

/// The maximum of [`Translator::growth`].
const MAX_GROWTH: usize = 1_000_000;

/// A predicate, and the definitions that it has become.
pub(super) struct Predicate<'a> {
    condition: &'a Condition,
    span: Span,
    instances: Vec<Specialization<'a>>,
}

impl<'a> Predicate<'a> {
    pub(super) fn new(condition: &'a Condition, span: Span) -> Self {
        Predicate { condition, span, instances: Vec::new() }
    }
}

/// A definition that a predicate has become.
#[derive(Clone)]
struct Specialization<'a> {
    name: String,
    sorts: Vec<Sort<'a>>,
    reads: BTreeSet<&'a str>,
    /// The number of further arguments, which `forall_other` excludes. `None` if there is no such quantifier.
    excluded: Option<usize>,
}

/// A name in scope.
pub(super) struct Local<'a> {
    pub(super) written: &'a str,
    pub(super) translated: String,
    pub(super) sort: Sort<'a>,
}

/// The state of the translation within one declaration.
#[derive(Default)]
pub(super) struct Scope<'a> {
    pub(super) locals: Vec<Local<'a>>,
    /// The translated names that `forall_other` excludes: the parameters of the transition or property.
    pub(super) excluded: Vec<Ident>,
    /// The translated names that `let` has bound.
    pub(super) lets: Vec<String>,
    /// The variables that have been read.
    pub(super) reads: BTreeSet<&'a str>,
    /// Whether `forall_other` or `exists_other` has occurred.
    pub(super) uses_other: bool,
    /// The sums so far, if the declaration is a transition.
    pub(super) sums: Option<Sums>,
    is_definition: bool,
}

impl<'a> Scope<'a> {
    pub(super) fn local(&self, name: &Ident) -> Option<&Local<'a>> {
        self.locals.iter().rfind(|local| local.written == name.text)
    }

    /// Whether `name` is a parameter or a quantified name, rather than the value of a variable.
    fn is_bound(&self, name: &Ident) -> bool {
        self.local(name).is_some_and(|local| !self.lets.contains(&local.translated))
    }
}

/// A translated term.
pub(super) struct Typed<'a> {
    pub(super) expression: Expression,
    pub(super) sort: Sort<'a>,
}

impl Typed<'_> {
    /// Returns the expression, which must have the type `expected`.
    pub(super) fn of_sort(self, expected: Sort<'_>) -> Translation<Expression> {
        if self.sort == expected {
            return Ok(self.expression);
        }
        let message =
            format!("expected a value of type `{}`, found one of type `{}`", expected.0, self.sort.0);
        Err(invalid(message, self.expression.span, "check the declarations of the names in this expression"))
    }
}

pub(super) fn constructor(name: &str, span: Span) -> Expression {
    build::name(if matches!(name, "True" | "False") { name.to_lowercase() } else { name.to_owned() }, span)
}

/// Rejects an expression that is too deep for the parser of rewriting systems.
pub(super) fn within_limit(expression: Expression) -> Translation<Expression> {
    fn depth(expression: &Expression) -> usize {
        let names =
            if let Kind::Quantified(_, binder, _) = &expression.kind { binder.names.len() } else { 0 };
        1 + names + expression.nested_operands().into_iter().map(depth).max().unwrap_or(0)
    }
    if depth(&expression) > MAX_DEPTH {
        return Err(too_large("a formula that is nested so deeply", expression.span));
    }
    Ok(expression)
}

fn check_count(name: &Ident, what: &str, expected: usize, given: usize) -> Translation<()> {
    let message =
        || format!("wrong number of {what} for `{}`: expected {expected}, found {given}", name.text);
    if expected == given {
        Ok(())
    } else {
        Err(invalid(message(), name.span, "compare it with its declaration"))
    }
}

impl<'a> Translator<'a> {
    fn grow(&mut self, amount: usize, span: Span) -> Translation<()> {
        self.growth += amount;
        if self.growth > MAX_GROWTH {
            Err(too_large("a file whose translation is this large", span))
        } else {
            Ok(())
        }
    }

    /// Starts a declaration whose parameters are processes, and returns their translated names.
    pub(super) fn enter(&mut self, parameters: &'a [Ident]) -> Translation<(Scope<'a>, Vec<Ident>)> {
        let mut scope = Scope::default();
        let names = self.bind_all(&mut scope, parameters, std::iter::repeat(Sort::PROC))?;
        Ok((Scope { excluded: names.clone(), ..scope }, names))
    }

    /// Binds different names, and returns their translations.
    pub(super) fn bind_all(
        &mut self,
        scope: &mut Scope<'a>,
        names: &'a [Ident],
        sorts: impl Iterator<Item = Sort<'a>>,
    ) -> Translation<Vec<Ident>> {
        if let Some(repeated) = names.iter().duplicates_by(|name| &name.text).next() {
            return Err(declared_twice(repeated));
        }
        names.iter().zip(sorts).map(|(name, sort)| self.bind(scope, &name.text, sort, name.span)).collect()
    }

    /// Binds a name, and returns its translation, which hides no other name.
    pub(super) fn bind(
        &mut self,
        scope: &mut Scope<'a>,
        written: &'a str,
        sort: Sort<'a>,
        span: Span,
    ) -> Translation<Ident> {
        if scope.locals.len() >= MAX_LOCALS {
            return Err(too_large(&format!("a declaration with more than {MAX_LOCALS} local names"), span));
        }
        self.grow(scope.locals.len(), span)?;
        let mut translated =
            unreserved(written) + if self.predicates.contains_key(written) { "'" } else { "" };
        while scope.locals.iter().any(|local| local.translated == translated) {
            translated.push('\'');
        }
        scope.locals.push(Local { written, translated: translated.clone(), sort });
        Ok(ident(translated, span))
    }

    pub(super) fn term(&mut self, scope: &mut Scope<'a>, term: &'a Term) -> Translation<Typed<'a>> {
        match term {
            Term::Access(Access { name, indices, span }) => self.access(scope, name, indices, *span),
            Term::Sum(sum) => self.sum(scope, sum),
            Term::Real(number, span) => self.constant(NumberType::Real, *number, *span),
            Term::Number(number, span) if self.approximated.contains_key(&NumberType::Integer) => {
                self.constant(NumberType::Integer, integer(*number, *span)?, *span)
            }
            Term::Number(number, span) => {
                self.integers.constants.insert(*number);
                Ok(Typed { expression: build::number(*number, *span), sort: Sort::INT })
            }
        }
    }

    /// Translates `X`, `A[i]` or `M[i, j]` to `X`, `i.A` or `i.M[j]`.
    pub(super) fn access(
        &mut self,
        scope: &mut Scope<'a>,
        name: &'a Ident,
        indices: &'a [Ident],
        span: Span,
    ) -> Translation<Typed<'a>> {
        let (base, sort, dimensions) = match (scope.local(name), self.globals.get(name.text.as_str())) {
            (Some(local), _) => (build::name(&local.translated, span), local.sort, 0),
            (_, Some(Global::Constructor(sort))) => (constructor(&name.text, span), *sort, 0),
            (_, Some(Global::Variable(variable))) => {
                scope.reads.insert(&name.text);
                (build::name(&name.text, span), Sort(&variable.sort.text), variable.dimensions)
            }
            (None, None) => {
                let locals = scope.locals.iter().map(|local| local.written);
                return Err(unknown("name", name, locals.chain(self.globals.keys().copied())));
            }
        };
        check_count(name, "indices", dimensions, indices.len())?;
        if let Some(index) = indices.iter().find(|index| !scope.is_bound(index)) {
            self.variable_index = Some(index.span);
        }
        let mut indices =
            indices.iter().map(|index| self.access(scope, index, &[], index.span)?.of_sort(Sort::PROC));
        let Some(owner) = indices.next().transpose()? else { return Ok(Typed { expression: base, sort }) };
        let field = Expression { kind: Kind::Field(Box::new(owner), name.clone()), span };
        let rest: Vec<_> = indices.try_collect()?;
        let expression = if rest.is_empty() {
            field
        } else {
            Expression { kind: Kind::Index(Box::new(field), rest), span }
        };
        Ok(Typed { expression, sort })
    }

    pub(super) fn formula(&mut self, scope: &mut Scope<'a>, formula: &'a Formula) -> Translation<Expression> {
        let span = formula.span;
        if self.depth > MAX_DEPTH {
            return Err(too_large("a formula that is nested so deeply", span));
        }
        self.depth += 1;
        let mut part = |part| self.formula(scope, part);
        let expression = match &formula.kind {
            FormulaKind::Constant(value) => build::name(value.to_string(), span),
            FormulaKind::Not(inner) => build::not(part(inner)?, span),
            FormulaKind::And(parts) => {
                let parts: Vec<_> = parts.iter().map(part).try_collect()?;
                build::and(parts).expect("a conjunction has operands")
            }
            FormulaKind::Or(parts) => build::or(parts.iter().map(part).try_collect()?, span),
            FormulaKind::Arrow(arrow, sides) => {
                build::binary(arrow.clone(), [part(&sides[0])?, part(&sides[1])?], span)
            }
            FormulaKind::If(parts) => {
                build::conditional([part(&parts[0])?, part(&parts[1])?, part(&parts[2])?], span)
            }
            FormulaKind::Compare(comparison, sides) => self.comparison(scope, *comparison, sides, span)?,
            FormulaKind::Quantified(binder, body) => self.quantified(scope, binder, body)?,
            FormulaKind::Call(name, arguments) => self.call(scope, name, arguments, span)?,
        };
        self.depth -= 1;
        Ok(expression)
    }

    fn comparison(
        &mut self,
        scope: &mut Scope<'a>,
        comparison: Comparison,
        sides: &'a [Term; 2],
        span: Span,
    ) -> Translation<Expression> {
        let Typed { expression: left, sort } = self.term(scope, &sides[0])?;
        let right = self.term(scope, &sides[1])?.of_sort(sort)?;
        if sort == Sort::INT && !sides.iter().any(|side| matches!(side, Term::Number(..))) {
            self.integers.are_compared = true;
        }
        let is_order = !matches!(comparison, Comparison::Equal | Comparison::NotEqual);
        if is_order && sort == Sort::PROC {
            self.order = Some(span);
            let is_left = matches!(comparison, Comparison::Less | Comparison::AtLeast);
            let side = Relation::Side(if is_left { Side::Left } else { Side::Right });
            let strict = build::binary(Operator::Related(side), [left, right], span);
            let is_strict = matches!(comparison, Comparison::Less | Comparison::Greater);
            return Ok(if is_strict { strict } else { build::not(strict, span) });
        } else if is_order && sort != Sort::INT && sort != Sort::REAL {
            return Err(invalid(
                format!("the type `{}` has no order", sort.0),
                span,
                "compare with `=` or `<>`",
            ));
        }
        Ok(match (right.is_word("true"), right.is_word("false"), comparison == Comparison::Equal) {
            (true, _, true) | (_, true, false) => left,
            (true, _, false) | (_, true, true) => build::not(left, span),
            (false, false, _) => build::binary(Operator::Compare(comparison), [left, right], span),
        })
    }

    fn quantified(
        &mut self,
        scope: &mut Scope<'a>,
        written: &'a Binder,
        body: &'a Formula,
    ) -> Translation<Expression> {
        let outer = scope.locals.len();
        let mut binder =
            build::processes(self.bind_all(scope, &written.names, std::iter::repeat(Sort::PROC))?);
        let mut restrictions = build::distinct(&binder.names);
        scope.uses_other |= written.is_other;
        if written.is_other && !scope.excluded.is_empty() {
            // `other` excludes every process in scope, but `forall_other` only the parameters.
            binder.is_other = outer == scope.excluded.len() && !scope.is_definition;
            if !binder.is_other {
                let bound = &binder.names[0];
                restrictions.extend(
                    scope.excluded.iter().map(|parameter| build::differs(bound, parameter, bound.span)),
                );
            }
        }
        let body = self.formula(scope, body)?;
        scope.locals.truncate(outer);
        Ok(build::quantified(written.quantifier, binder, restrictions, body))
    }

    fn call(
        &mut self,
        scope: &mut Scope<'a>,
        name: &'a Ident,
        arguments: &'a [Term],
        span: Span,
    ) -> Translation<Expression> {
        let typed: Vec<_> = arguments.iter().map(|argument| self.term(scope, argument)).try_collect()?;
        let instance =
            self.instance(name, typed.iter().map(|argument| argument.sort).collect(), scope.excluded.len())?;
        // A predicate that reads an array may use any of its parameters as an index.
        let is_array =
            |name: &&str| matches!(self.globals[name], Global::Variable(variable) if variable.dimensions > 0);
        if instance.reads.iter().any(is_array) {
            for (written, argument) in arguments.iter().zip(&typed) {
                if argument.sort == Sort::PROC && !written.name().is_some_and(|name| scope.is_bound(name)) {
                    self.variable_index = Some(argument.expression.span);
                }
            }
        }
        let mut arguments = typed.into_iter().map(|argument| argument.expression).collect_vec();
        if instance.excluded.is_some() {
            scope.uses_other = true;
            arguments.extend(scope.excluded.iter().map(|parameter| build::name(&parameter.text, span)));
        }
        self.grow(instance.reads.len() + scope.excluded.len(), span)?;
        scope.reads.extend(instance.reads);
        let name = ident(instance.name, name.span);
        Ok(Expression {
            kind: if arguments.is_empty() { Kind::Name(name) } else { Kind::Call(name, arguments) },
            span,
        })
    }

    /// Returns the definition for a use of a predicate with arguments of these `sorts`, in a declaration with
    /// `excluded` parameters. Creates it at the first such use.
    fn instance(
        &mut self,
        name: &'a Ident,
        sorts: Vec<Sort<'a>>,
        excluded: usize,
    ) -> Translation<Specialization<'a>> {
        let is_earlier = |predicate: &Predicate<'_>| predicate.span.end <= name.span.start;
        let Some(predicate) =
            self.predicates.get(name.text.as_str()).filter(|predicate| is_earlier(predicate))
        else {
            let earlier = self.predicates.iter().filter(|(_, predicate)| is_earlier(predicate));
            return Err(unknown("predicate", name, earlier.map(|(name, _)| *name)));
        };
        let Condition { parameters, body } = predicate.condition;
        let span = predicate.span;
        check_count(name, "arguments", parameters.len(), sorts.len())?;
        let fits = |instance: &&Specialization<'_>| {
            instance.sorts == sorts && instance.excluded.is_none_or(|other| other == excluded)
        };
        if let Some(instance) = predicate.instances.iter().find(fits) {
            return Ok(instance.clone());
        }
        let number = predicate.instances.len() + 1;
        // In Cubicle, a predicate may have the name of a type.
        let is_free = number == 1 && !self.sorts.iter().any(|sort| sort.0 == name.text);
        let translated = if is_free { unreserved(&name.text) } else { format!("{}'{number}", name.text) };
        self.definitions += 1;
        if self.definitions > MAX_DEFINITIONS {
            return Err(too_large(&format!("more than {MAX_DEFINITIONS} predicates"), name.span));
        }
        let mut scope = Scope { is_definition: true, ..Scope::default() };
        let mut names = self.bind_all(&mut scope, parameters, sorts.iter().copied())?;
        let start = Span::new(body.span.start, body.span.start);
        // No name in Cubicle starts with `_`, so the body cannot refer to these parameters.
        scope.excluded =
            (0..excluded).map(|_| self.bind(&mut scope, "_p", Sort::PROC, start)).try_collect()?;
        let body = within_limit(self.formula(&mut scope, body)?)?;
        if scope.uses_other {
            names.extend(scope.excluded);
        }
        let parameters = (names.into_iter().zip(&scope.locals))
            .map(|(name, local)| Parameters { domain: local.sort.translated(name.span), names: vec![name] });
        let definition =
            Definition { name: ident(&translated, span), parameters: parameters.collect(), body, span };
        self.items.push((span.start, Item::Definition(definition)));
        let instance = Specialization {
            name: translated,
            sorts,
            reads: scope.reads,
            excluded: scope.uses_other.then_some(excluded),
        };
        if let Some(predicate) = self.predicates.get_mut(name.text.as_str()) {
            predicate.instances.push(instance.clone());
        }
        Ok(instance)
    }
}
