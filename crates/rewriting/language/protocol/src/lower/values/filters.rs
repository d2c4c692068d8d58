//! Lowers the sets that a condition defines: `{j in T: c}`, a type as a set, and a set that a step chooses.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_syntax::ast::data::{Binder, Expression};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::binders::Names;
use super::expression::{Lowering, Origin, Scope};
use super::sequences::POSITION;
use super::sets::{Form, Set};
use super::value::{Measure, Value};
use crate::codes;
use crate::lower::declarations::types::value_count;
use crate::lower::encoding::beyond::may_fault;
use crate::model::notation::DataType;
use crate::model::{Domain, Expr, ExprKind, Local, LocalId, MAX_SUBSET, Quantifier, build};

/// The values of a type that satisfy a condition.
#[derive(Clone, Debug)]
pub(crate) struct Filter {
    ty: DataType,
    /// The name of each field of a value in `condition`.
    fields: Vec<Local>,
    pub(crate) condition: Expr,
}

impl From<Filter> for Set {
    fn from(filter: Filter) -> Self {
        Set { member: Some(Box::new(filter.ty.clone())), form: Form::Filter(Box::new(filter)) }
    }
}

/// The values that a filter has in one [case](Scope::by_cases).
struct FilterCase {
    /// The value of its name.
    member: Value,
    /// The local names in that value.
    fields: Vec<Local>,
    condition: Expr,
}

/// Returns the set that consists of these cases, of which there is at least one.
fn united(cases: Vec<FilterCase>) -> Set {
    let member = cases[0].member.ty();
    let mut parts = Vec::new();
    for FilterCase { member: value, fields, condition } in cases {
        let Value::Variant(value) = value else { return Filter { ty: member, fields, condition }.into() };
        let variant = value.cases().next().expect("a case has one variant");
        parts.push((variant.tag, Filter { ty: value.flat(variant).ty(), fields, condition }.into()));
    }
    Set { member: Some(Box::new(member)), form: Form::Variants(parts) }
}

impl Set {
    /// Whether the set evidently consists of all values of `ty`.
    pub(crate) fn is_whole(&self, ty: &DataType) -> bool {
        matches!(&self.form, Form::Filter(filter) if filter.ty == *ty && build::is(&filter.condition, true))
    }
}

impl Scope<'_> {
    /// Lowers `{j in T: c}`.
    pub(crate) fn filter(&mut self, binder: &Binder, written: &Expression) -> Lowering<Value> {
        let cases = self.by_cases(written.span, |scope| scope.filter_case(binder, written))?;
        Ok(united(cases).into())
    }

    fn filter_case(&mut self, binder: &Binder, written: &Expression) -> Lowering<FilterCase> {
        let (fields, tests): (Vec<_>, Vec<_>) =
            self.binder(binder, "a filter", Names::Members)?.into_iter().unzip();
        let condition = self.condition(written)?;
        let Some(bound) = self.bindings.pop() else { unreachable!("a filter binds one name") };

        // The local name for an element of a sequence is its position, not its value.
        if fields[0].name.starts_with(POSITION) {
            let error = Diagnostic::new(
                &codes::NO_SUCH_OPERATION,
                "a sequence cannot be filtered",
                binder.domain.span(),
                "",
            );
            return Err(
                error.help("collect its elements in a set, as in `for x in s { if … { chosen += x; } }`")
            );
        }

        let condition = Expr::all(tests.into_iter().flatten().chain([condition]).collect(), written.span);
        Ok(FilterCase { member: bound.value, fields, condition: self.decided(condition) })
    }

    /// Returns the type that `name` denotes in an expression, where values and properties take precedence.
    pub(crate) fn type_named(&self, name: &Ident) -> Option<DataType> {
        let names = &self.protocol.names;
        let is_taken = self.is_declared(&name.text) || names.errors.contains_key(&name.text);
        if is_taken { None } else { names.types.get(&name.text).cloned() }
    }

    /// Returns the set of all values of a type.
    pub(crate) fn whole_type(&mut self, ty: &DataType, span: Span) -> Lowering<Set> {
        let cases = self.by_cases(span, |scope| {
            let (member, fields) = scope.candidate(ty, span)?;
            Ok(FilterCase { member, fields, condition: Expr { span, ..build::truth(true) } })
        })?;
        Ok(united(cases))
    }

    /// Declares a parameter of a step that is a set of `member`, which is written at `span`.
    pub(crate) fn bind_subset(&mut self, name: &Ident, member: &DataType, span: Span) -> Lowering<Local> {
        let ty = match member {
            DataType::Scalar(ty)
                if !self.protocol.is_value_sort(ty) && value_count(ty) <= Some(MAX_SUBSET as u64) =>
            {
                ty
            }
            _ => {
                let message = format!(
                    "a parameter cannot range over the sets of `{}`",
                    self.protocol.data_type_name(member)
                );
                let help = format!(
                    "use one step for each member, or a set of components or of at most {MAX_SUBSET} single values"
                );
                return Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, "").help(help));
            }
        };

        // The ids of parameters are their positions, so the member cannot have the next one. Each use replaces it.
        let parameter = self.fresh(name.text.clone(), Domain::Subset(Arc::new(ty.clone())).into());
        let placeholder = Local::new(LocalId::new(parameter.id.index() + 1), "member".to_owned(), ty.clone());
        let operands = [&parameter, &placeholder].map(|local| Expr::local(local, name.span));
        let condition = Expr::condition(ExprKind::Member(Box::new(operands)), name.span);
        let filter = Filter { ty: member.clone(), fields: vec![placeholder], condition };
        self.bind_value(name, Set::from(filter).into(), Origin::Parameter)?;
        Ok(parameter)
    }

    /// Returns the condition that `subject` is in the type of `filter`, and satisfies its condition.
    pub(crate) fn passes(&mut self, filter: &Filter, subject: &Value, span: Span) -> Lowering<Expr> {
        let protocol = self.protocol;
        let subject = self.aligned(subject.clone(), &filter.ty, span)?;
        let mut values = FxHashMap::default();
        let mut witnesses = Vec::new();
        let mut conjuncts = Vec::new();
        for (field, leaf) in filter.fields.iter().zip_eq(subject.leaves(&filter.ty)) {
            let mut value = self.scalar(leaf, span)?;
            if protocol.natural(&field.ty).is_some() {
                let zero = Expr::constant(0, field.ty.clone(), span);
                conjuncts.push(Expr::compare(self.copy(&value, span)?, Comparison::AtLeast, zero, span));
            } else if !field.ty.includes(&value.ty) || may_fault(protocol, &value, &self.signed) {
                // The condition is typed for values of the field, and need not evaluate them.
                let witness = self.fresh(field.name.clone(), field.ty.clone());
                conjuncts.push(Expr::compare(Expr::local(&witness, span), Comparison::Equal, value, span));
                value = Expr::local(&witness, span);
                witnesses.push(witness);
            }
            values.insert(field.id, value);
        }

        let mut condition = self.copy(&filter.condition, span)?;
        self.substitute(&mut condition, &mut values, span)?;
        conjuncts.push(condition);
        let mut result = Expr::all(conjuncts, span);
        for witness in witnesses {
            result = Expr::quantified(Quantifier::Exists, witness, result, span);
        }
        self.charge_copy(Measure::of(&result), span)?;
        Ok(result)
    }

    /// Replaces local names by their `values`. It renames every binder, so no name is captured.
    pub(crate) fn substitute(
        &mut self,
        expression: &mut Expr,
        values: &mut FxHashMap<LocalId, Expr>,
        span: Span,
    ) -> Lowering<()> {
        match &mut expression.kind {
            ExprKind::Local(id) if let Some(value) = values.get(id) => {
                expression.kind = self.copy(value, span)?.kind
            }
            ExprKind::Quantified(_, name, body) | ExprKind::Sum(name, body) => {
                let renamed =
                    Local { whole: name.whole.clone(), ..self.fresh(name.name.clone(), name.ty.clone()) };
                let outer = values.insert(name.id, Expr::local(&renamed, span));
                self.substitute(body, values, span)?;
                values.remove(&name.id);
                values.extend(outer.map(|value| (name.id, value)));
                *name = renamed;
            }
            _ => {
                assert!(expression.kind.bound_name().is_none(), "every binder is renamed");
                for operand in expression.operands_mut() {
                    self.substitute(operand, values, span)?;
                }
            }
        }
        Ok(())
    }
}
