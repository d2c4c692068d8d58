//! Lowers the binders of quantifiers, counts and loops.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_syntax::ast::data::{self, Binder, Expression, Kind};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::expression::{Binding, Context, Lowering, Origin, Scope, ambiguous};
use super::sequences::POSITION;
use super::sequences::Sequence;
use super::sets::{Form, Set};
use super::value::Value;
use crate::lower::declarations::assumptions::always_occurs;
use crate::lower::declarations::types::{check_finite, resolve, unbounded_range};
use crate::lower::encoding::beyond::may_fault;
use crate::model::notation::{DataType, field_named};
use crate::model::variants::VariantType;
use crate::model::{Expr, ExprKind, FLAG, Local, Quantifier, Type, build};
use crate::{codes, lint};

/// The number of values of a type above which a binder goes through the members of a literal instead.
const MAX_TRIED: i64 = 1_000;

/// The meaning that the local names of a binder need.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Names {
    /// They are the members of a set.
    Members,
    /// They only enumerate the members, in one state.
    Counters,
    /// They are the subjects of a liveness property, which has no cases. So a name may have any variant.
    Subjects,
}

/// The values of a type over which a binder ranges.
enum Range {
    All,
    Members(Box<Set>),
    Elements(Box<Sequence>),
    /// The numbers in a literal, whose type is too large to go through.
    Listed(Vec<Expr>),
    Below(Comparison, Box<Expr>),
}

impl Scope<'_> {
    /// Lowers the domain of a binder. Returns it with the type of its values.
    fn range(&mut self, domain: &data::Type) -> Lowering<(Range, DataType)> {
        let span = domain.span();
        let collection = match domain {
            data::Type::Members(collection)
                if let Kind::Field(owner, variant) = &collection.kind
                    && let Kind::Name(name) = &owner.kind
                    && let Some(DataType::Variant(_)) = self.type_named(name) =>
            {
                return Ok((
                    Range::All,
                    resolve(self.protocol, &data::Type::Variant(name.clone(), variant.clone()))?,
                ));
            }
            data::Type::Members(collection) => self.operand(collection)?,
            data::Type::Named(name) if self.is_declared(&name.text) => {
                if self.protocol.names.types.contains_key(&name.text) {
                    return Err(ambiguous(name, "type", "value"));
                }
                self.operand(&Expression { kind: Kind::Name(name.clone()), span })?
            }
            data::Type::Below(comparison, bound) => return self.below(*comparison, bound),
            data::Type::Range(ends) if let Err(error) = resolve(self.protocol, domain) => {
                let is_natural =
                    self.value(&ends[1]).is_ok_and(|last| self.protocol.natural(&last.ty).is_some());
                let help =
                    "write `i < #s` for the positions of a sequence, or `i <= x` for the numbers up to `x`";
                return Err(if is_natural { error.help(help) } else { error });
            }
            _ => return Ok((Range::All, resolve(self.protocol, domain)?)),
        };

        if let Value::Sequence(sequence) = collection {
            let ty = sequence.element_type(span)?.clone();
            return Ok((Range::Elements(sequence), ty));
        }
        let set = self.as_set(collection, span)?;
        let ty = *set.member.clone().ok_or_else(|| {
            Diagnostic::new(&codes::WRONG_TYPE, "this set is always empty", span, "")
                .help("range over a type or a variable")
        })?;
        Ok((Range::Members(set), ty))
    }

    fn below(&mut self, comparison: Comparison, written: &Expression) -> Lowering<(Range, DataType)> {
        let bound = self.value(written)?;
        if self.protocol.natural(&bound.ty).is_none() {
            let error = Diagnostic::new(
                &codes::WRONG_TYPE,
                "this bound is not a stored natural number",
                written.span,
                "",
            );
            return Err(
                error.help("use a `nat` variable or a length; for a constant bound, write `i in 0..N`")
            );
        }
        let ty = DataType::Scalar(bound.ty.clone());
        Ok((Range::Below(comparison, Box::new(bound)), ty))
    }

    /// Binds the names of `binder`. Returns their local names, each with the condition under which `other` and the domain
    /// include its value. The condition for a record belongs to its last field. The local name for an element of a
    /// sequence is its position. A variant is that of the current [case](Scope::by_cases).
    pub(crate) fn binder(
        &mut self,
        binder: &Binder,
        what: &str,
        names: Names,
    ) -> Lowering<Vec<(Local, Option<Expr>)>> {
        let span = binder.domain.span();
        let (mut range, ty) = self.range(&binder.domain)?;
        if names == Names::Counters
            && let Range::Members(set) = &range
            && let Form::Listed(members) = &set.form
            && matches!(&ty, DataType::Scalar(ty) if ty.ends().is_some_and(|[low, high]| high - low > MAX_TRIED))
        {
            range =
                Range::Listed(members.iter().map(|member| self.scalar(member.clone(), span)).try_collect()?);
        }
        if !matches!(range, Range::Elements(_) | Range::Listed(_)) {
            check_finite(self.protocol, &ty, what, span)?;
        }
        if matches!((&range, self.context), (Range::All, Context::Step | Context::Port))
            && let Some(infinite) = ty.scalars().into_iter().find(|field| self.protocol.is_value_sort(field))
        {
            return Err(unbounded_range(self.protocol, infinite, what, span));
        }
        if binder.is_other && matches!(range, Range::Elements(_)) {
            let message =
                "it is unclear whether `other` skips one position of a sequence, or all equal elements";
            let help = "range over the positions, as in `forall i < #s, j < i: s[i] != s[j]`, or test the elements with `!=`";
            return Err(Diagnostic::new(&codes::AMBIGUOUS_OTHER, message, span, "").help(help));
        }
        if binder.is_other {
            self.check_other(binder, &ty)?;
            self.check_other_numbers(binder, &ty)?;
            self.warn(lint::binders::other(binder, &self.skipped(&ty)));
        }

        let mut bound = Vec::new();
        for name in &binder.names {
            // `other` also skips the earlier names of this binder.
            let skipped = if binder.is_other { self.skipped(&ty) } else { Vec::new() };
            let excluded = skipped.iter().map(|outer| outer.value.clone()).collect_vec();

            let mut filters = Vec::new();
            let (value, locals) = if let Range::Elements(sequence) = &range {
                let (local, position) = self.position(&format!("{POSITION} of {}", name.text), span)?;
                filters.push(self.is_used(&sequence.form, &position, span)?);
                let element = self.cell(&sequence.form, &ty, &position, span)?;
                self.bind_value(name, element.clone(), Origin::Binder)?;
                (element, vec![local])
            } else if let Range::Listed(members) = &range {
                let local = self
                    .fresh(format!("{POSITION} of {}", name.text), Type::range(0, members.len() as i64 - 1));
                let member = Value::from(self.listed(members, &Expr::local(&local, span), &mut filters)?);
                self.bind_value(name, member.clone(), Origin::Binder)?;
                (member, vec![local])
            } else if names == Names::Subjects
                && let DataType::Variant(variants) = &ty
                && variants.only_variant().is_none()
            {
                self.check_inhabited(variants, span)?;
                self.bind_general(name, &ty, Origin::Binder)?
            } else {
                self.bind(name, &ty, Origin::Binder)?
            };
            bound.extend(locals.into_iter().map(|local| (local, None)));

            for outer in &excluded {
                filters.push(self.differs(&value, outer, name.span)?);
            }
            match &range {
                Range::Members(set) => filters
                    .push(self.nested(2 * bound.len(), span, |scope| scope.contains(set, &value, span))?),
                Range::Below(comparison, limit) => filters.push(Expr::compare(
                    self.scalar(value, span)?,
                    *comparison,
                    self.copy(limit, span)?,
                    span,
                )),
                Range::All | Range::Elements(_) | Range::Listed(_) => {}
            }
            if let Some((_, filter)) = bound.last_mut()
                && !filters.is_empty()
            {
                *filter = Some(Expr::all(filters, name.span));
            }
        }

        if let Some(next) = &binder.next {
            let inner = self.nested(2 * bound.len(), span, |scope| scope.binder(next, what, names))?;
            bound.extend(inner);
        }
        Ok(bound)
    }

    /// Checks that the fields of all variants have values in every instance. Otherwise a name with all these fields would
    /// have no value there, and the values of the other variants would be missed.
    fn check_inhabited(&self, variants: &VariantType, span: Span) -> Lowering<()> {
        let system = &self.protocol.architecture;
        let fields = variants.fields.iter().flat_map(|(_, field)| field.scalars());
        let actors = fields.filter(|field| self.protocol.is_actor(field));
        let Some(ty) = actors.filter_map(Type::component).find(|ty| !always_occurs(system, *ty)) else {
            return Ok(());
        };

        let message = format!(
            "a liveness property cannot range over several variants, because some instance has no `{}`",
            system.types[ty].name
        );
        let help = format!(
            "write one property for each variant, as in `forall m in {}.{}: …`",
            variants.declared.name, variants.declared.all[0].name
        );
        Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, "").help(help))
    }

    /// Returns the member at `position`, and adds the `filters` that no earlier member equals it.
    fn listed(&mut self, members: &[Expr], position: &Expr, filters: &mut Vec<Expr>) -> Lowering<Expr> {
        let span = position.span;
        let compared =
            |comparison, at: usize| build::compare(position.clone(), comparison, build::integer(at as i64));
        let mut chosen = members[0].clone();
        for (at, member) in members.iter().enumerate().skip(1) {
            let ty = chosen.ty.join(&member.ty).expect("the members are numbers");
            let parts = [compared(Comparison::Equal, at), member.clone(), self.copy(&chosen, span)?];
            chosen = Expr::new(ExprKind::If(Box::new(parts)), ty, span);
        }

        // The test comes first, so that every member is evaluated.
        for (at, member) in members.iter().enumerate() {
            let differs =
                Expr::compare(self.copy(&chosen, span)?, Comparison::NotEqual, member.clone(), span);
            filters.push(Expr::any(vec![differs, compared(Comparison::AtMost, at)], span));
        }
        Ok(chosen)
    }

    /// Returns the names whose values `other` excludes from `ty`.
    fn skipped(&self, ty: &DataType) -> Vec<&Binding> {
        self.outer_names().filter(|outer| is_alike(outer.declared.content(), ty)).collect()
    }

    /// Rejects `other` if an outer name is a record with a field of type `ty`, which it may or may not be meant to skip.
    fn check_other(&self, binder: &Binder, ty: &DataType) -> Lowering<()> {
        let mut fields = Vec::new();
        for outer in self.outer_names() {
            let mut parts = outer.declared.leaves();
            for (position, variant) in outer.declared.variants() {
                parts[position].1 = variant;
            }

            for (path, part) in parts {
                if is_alike(part, ty) && !path.is_empty() && !path.ends_with(FLAG) {
                    fields.push(format!("{}{path}", outer.name.text));
                }
            }
        }
        let Some(field) = fields.first() else { return Ok(()) };

        let name = &binder.names[0].text;
        let mut tests =
            self.skipped(ty).iter().map(|outer| format!("{name} != {}", outer.name.text)).collect_vec();
        let including =
            if tests.is_empty() { "nothing".to_owned() } else { format!("`{}`", tests.join(" & ")) };
        tests.push(format!("{name} != {field}"));
        let message = format!("it is unclear whether `other` skips `{field}`");
        let help = format!(
            "remove `other`; then test `{}` to skip it, or {including} to include it",
            tests.join(" & ")
        );
        Err(Diagnostic::new(&codes::AMBIGUOUS_OTHER, message, binder.domain.span(), "").help(help))
    }

    /// Rejects `other` if it would pass over an outer name only because that has another type of numbers. The type of a
    /// literal such as `{0, N}` follows from its members, so the meaning would change with the value of `N`, or when a proof
    /// replaces `N` by a parameter.
    fn check_other_numbers(&self, binder: &Binder, ty: &DataType) -> Lowering<()> {
        for outer in self.outer_names() {
            let declared = outer.declared.content();
            if is_alike(declared, ty) || !self.differs_at_most_in_numbers(declared, ty) {
                continue;
            }

            let outer = &outer.name.text;
            let message =
                format!("it is unclear whether `other` skips `{outer}`, which has another type of numbers");
            let help = format!("remove `other`; then test `{} != {outer}` to skip it", binder.names[0].text);
            return Err(
                Diagnostic::new(&codes::AMBIGUOUS_OTHER, message, binder.domain.span(), "").help(help)
            );
        }
        Ok(())
    }

    /// Whether two types would be equal if all types of numbers were one.
    fn differs_at_most_in_numbers(&self, left: &DataType, right: &DataType) -> bool {
        let is_number = |ty: &Type| ty.ends().is_some() || self.protocol.is_unbounded_number(ty);

        // An optional range has a flag, but an optional `nat` has none.
        match (left.content(), right.content()) {
            (DataType::Scalar(left), DataType::Scalar(right)) => {
                left == right || is_number(left) && is_number(right)
            }
            (DataType::Record(left), DataType::Record(right)) => {
                let has_namesake = |(name, field): &(String, DataType)| {
                    field_named(right, name)
                        .is_some_and(|other| self.differs_at_most_in_numbers(field, other))
                };
                left.len() == right.len() && left.iter().all(has_namesake)
            }
            (left, right) => left == right,
        }
    }

    fn differs(&mut self, inner: &Value, outer: &Value, span: Span) -> Lowering<Expr> {
        match (inner, outer) {
            (Value::Scalar(inner), Value::Scalar(outer)) => {
                Ok(Expr::compare(Expr::clone(inner), Comparison::NotEqual, self.copy(outer, span)?, span))
            }
            _ => self.equal(inner, outer, span).map(Expr::negated),
        }
    }

    pub(crate) fn quantified(
        &mut self,
        quantifier: Quantifier,
        binder: &Binder,
        written: &Expression,
        span: Span,
    ) -> Lowering<Expr> {
        let mut cases =
            self.by_cases(span, |scope| scope.quantified_case(quantifier, binder, written, span))?;
        if cases.len() == 1 {
            return Ok(cases.remove(0));
        }

        // A quantifier evaluates its body for every value, but `&` and `|` would stop at the first case that decides them.
        let is_universal = quantifier == Quantifier::Forall;
        cases.retain(|case| !build::is(case, is_universal));
        let mut conjuncts = Vec::new();
        for case in cases.iter().skip(1) {
            if may_fault(self.protocol, case, &self.signed) {
                conjuncts.push(Expr::any(vec![self.copy(case, span)?, build::truth(true)], span));
            }
        }

        conjuncts.push(match cases.len() {
            0 => Expr { span, ..build::truth(is_universal) },
            1 => cases.remove(0),
            _ if is_universal => Expr::all(cases, span),
            _ => Expr::any(cases, span),
        });
        Ok(Expr::all(conjuncts, span))
    }

    fn quantified_case(
        &mut self,
        quantifier: Quantifier,
        binder: &Binder,
        written: &Expression,
        span: Span,
    ) -> Lowering<Expr> {
        let count = self.bindings.len();
        let bound = self.binder(binder, "a quantifier", Names::Counters)?;
        self.depth += 2 * bound.len();
        let mut body = self.condition(written)?;
        self.depth -= 2 * bound.len();
        self.bindings.truncate(count);
        self.warn(lint::binders::swallowed(quantifier, binder, written));

        for (local, is_included) in bound.into_iter().rev() {
            let kind = match (is_included, quantifier) {
                (None, _) => body.kind,
                (Some(is_included), Quantifier::Forall) => {
                    ExprKind::Or(vec![Expr { span, ..is_included.negated() }, body])
                }
                (Some(is_included), Quantifier::Exists) => ExprKind::And(vec![is_included, body]),
            };
            body = Expr::quantified(quantifier, local, Expr::condition(kind, written.span), span);
        }
        Ok(self.decided(body))
    }
}

/// Whether `other` skips a value of the type `outer` among those of `ty`. References may differ in `none`, and variants
/// in which of one declaration they allow.
fn is_alike(outer: &DataType, ty: &DataType) -> bool {
    match (outer, ty) {
        (DataType::Variant(outer), DataType::Variant(ty)) => outer.declared == ty.declared,
        _ => outer == ty || ty.component().is_some() && outer.component() == ty.component(),
    }
}
