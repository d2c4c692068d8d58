//! Lowers error conditions: `error` items, `critical` items and pattern groups. References to other error
//! conditions are inlined.

use std::collections::BTreeMap;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::component::Components;
use super::draft::{Draft, FORBIDDEN, forbids, group_name};
use super::names::{Report, listed, with_help};
use super::resolve::find_places;
use super::wsks::{lower_arrangement, lower_wsks};
use crate::codes::errors;
use crate::component::{StateId, TypeId};
use crate::error::{Comparison, Count, ErrorFormula, NamedError};
use crate::lint::exclusion;
use crate::system::System;
use paramcheck_rewriting_syntax::ast::{self, CountTerm, ErrorExpression};

/// The maximum nesting depth of a formula after inlining. It bounds the only recursion in lowering.
pub(super) const MAX_FORMULA_DEPTH: usize = 200;

/// The maximum number of subformulas in a formula after inlining.
pub(super) const MAX_FORMULA_SIZE: usize = 100_000;

/// The maximum number of error conditions for which a hint lists the known names.
const MAX_SORTED: usize = 100;

const DEADLOCK: &str = "deadlock";
const CRITICAL: &str = "critical";

/// Lowers a formula about the states of an architecture. Returns it with its warnings.
///
/// # Errors
/// The formula is invalid.
pub fn lower_formula(
    system: &System,
    formula: &ErrorExpression,
) -> Result<(ErrorFormula, Vec<Diagnostic>), Vec<Diagnostic>> {
    let mut report = Report::default();
    let components = Components::of_system(system);
    let formula = Lowerer::of_system(system, &components).formula(formula, &mut report);
    report.extend(crate::lint::relations::empty(system, &report.mentions));
    match formula {
        Some(formula) if !report.has_errors() => Ok((formula, report.into_diagnostics())),
        _ => Err(report.into_diagnostics()),
    }
}

/// Lowers the error conditions of a model, in source order. Patterns refer to the groups of `draft`.
pub(super) fn lower_errors<'a>(
    model: &'a ast::Model,
    draft: &Draft<'a>,
    report: &mut Report,
) -> Vec<NamedError> {
    for name in model.items.iter().flat_map(forbids).filter_map(|forbid| forbid.name.as_ref()) {
        check_name(name, report);
    }

    let mut lowerer = Lowerer { components: &draft.components, known: FxHashMap::default() };
    let critical = lowerer.critical(model, report);
    if let Some(critical) = critical {
        lowerer.known.insert(CRITICAL, Some(Measured::leaf(critical)));
    }
    for group in draft.groups.groups.indices() {
        let lowered = Measured::leaf(ErrorFormula::Pattern(group));
        lowerer.known.insert(draft.groups.groups[group].0, Some(lowered));
    }
    in_source_order(model, &lowerer.known)
}

/// Whether `name` is the name of a built-in error condition.
pub(super) fn is_reserved(name: &str) -> bool {
    [DEADLOCK, CRITICAL, FORBIDDEN, "true", "false"].contains(&name)
}

/// Reports an error if the name of a separately given property is reserved or already defined in `system`.
pub(super) fn check_external_name(system: &System, name: &Ident, report: &mut Report) {
    check_name(name, report);
    let is_error = system.errors.iter().any(|error| error.name == name.text) && !is_reserved(&name.text);
    if is_error || system.live_named(&name.text).is_some() {
        let what = if is_error { "an error condition" } else { "a liveness property" };
        let message = format!("the model already has {what} named `{}`", name.text);
        report.add(
            Diagnostic::new(&errors::DUPLICATE_DEFINITION, message, name.span, "name already in use")
                .help("to check the existing property, pass only its name; otherwise choose another name"),
        );
    }
}

/// Reports an error if `name` is reserved.
pub(super) fn check_name(name: &Ident, report: &mut Report) {
    if !is_reserved(&name.text) {
        return;
    }
    let help = match name.text.as_str() {
        DEADLOCK => "`deadlock` is built in and needs no definition",
        CRITICAL => "write `critical s, t;`, or choose another name",
        FORBIDDEN => "`forbidden` refers to all unnamed `forbid` patterns; choose another name",
        _ => "choose another name",
    };
    report.add(
        Diagnostic::new(
            &errors::RESERVED_NAME,
            format!("the name `{}` is reserved", name.text),
            name.span,
            "name of a built-in error condition",
        )
        .help(help),
    );
}

/// Returns the error conditions in the order of their first occurrence in the source.
fn in_source_order(model: &ast::Model, known: &FxHashMap<&str, Option<Measured>>) -> Vec<NamedError> {
    let mut found = Vec::new();
    let mut seen = rustc_hash::FxHashSet::default();
    for item in &model.items {
        let names: Vec<&str> = match item {
            ast::Item::Critical(_) => vec![CRITICAL],
            other => forbids(other).into_iter().map(|forbid| group_name(forbid).0).collect(),
        };
        for name in names {
            if let Some(Some(lowered)) = known.get(name)
                && seen.insert(name)
            {
                found.push(NamedError { name: name.to_owned(), formula: lowered.formula.clone() });
            }
        }
    }
    found
}

/// A lowered formula with its size and depth.
#[derive(Clone)]
struct Measured {
    formula: ErrorFormula,
    size: usize,
    depth: usize,
}

impl Measured {
    /// Measures a formula, which must be within the nesting limit.
    fn of(formula: ErrorFormula) -> Self {
        fn measure(formula: &ErrorFormula) -> (usize, usize) {
            let parts = match formula {
                ErrorFormula::Not(inner) => std::slice::from_ref(&**inner),
                ErrorFormula::And(parts) | ErrorFormula::Or(parts) => parts.as_slice(),
                _ => &[],
            };
            let measures = parts.iter().map(measure);
            let (size, depth) =
                measures.fold((0, 0), |all, part| (all.0 + part.0, usize::max(all.1, part.1)));
            (size + own_size(formula), depth + 1)
        }
        let (size, depth) = measure(&formula);
        Measured { formula, size, depth }
    }

    /// Measures a formula that has no operands.
    fn leaf(formula: ErrorFormula) -> Self {
        Measured { size: own_size(&formula), formula, depth: 1 }
    }
}

/// Returns the size of a formula, excluding its operands.
fn own_size(formula: &ErrorFormula) -> usize {
    match formula {
        ErrorFormula::Count(count) => 1 + count.weights.len(),
        ErrorFormula::Structure(formula) => formula.subformulas.len(),
        _ => 1,
    }
}

/// The context for lowering formulas. `known` maps each name to its formula, or to `None` if its definition
/// is invalid.
pub(super) struct Lowerer<'c, 'n, 'a> {
    components: &'c Components<'a>,
    known: FxHashMap<&'n str, Option<Measured>>,
}

impl<'c, 'n, 'a> Lowerer<'c, 'n, 'a> {
    /// Creates the context for a separately given formula, in which the error conditions of `system` are in
    /// scope.
    pub(super) fn of_system(system: &'n System, components: &'c Components<'a>) -> Self {
        let known = system
            .errors
            .iter()
            .map(|error| (error.name.as_str(), Some(Measured::of(error.formula.clone()))));
        Lowerer { components, known: known.collect() }
    }
}

impl Lowerer<'_, '_, '_> {
    /// Lowers a formula.
    pub(super) fn formula(&self, expression: &ErrorExpression, report: &mut Report) -> Option<ErrorFormula> {
        self.expression(expression, 1, report).map(|lowered| lowered.formula)
    }

    /// Lowers a formula at the given nesting depth.
    fn expression(
        &self,
        expression: &ErrorExpression,
        depth: usize,
        report: &mut Report,
    ) -> Option<Measured> {
        if depth > MAX_FORMULA_DEPTH {
            too_large(span_of(expression), report);
            return None;
        }
        match expression {
            ErrorExpression::Deadlock(_) => Some(Measured::leaf(ErrorFormula::Deadlock)),
            ErrorExpression::Count(count) => self.count(count, report).map(Measured::leaf),
            ErrorExpression::Wsks(wsks) => lower_wsks(self.components, wsks, report).map(Measured::leaf),
            ErrorExpression::Arrangement(arrangement) => {
                lower_arrangement(self.components, arrangement, report).map(Measured::leaf)
            }
            ErrorExpression::Name(name) => {
                let lowered = self.name(name, report)?;
                if depth + lowered.depth > MAX_FORMULA_DEPTH {
                    too_large(Some(name.span), report);
                    return None;
                }
                Some(lowered.clone())
            }
            ErrorExpression::Not(inner, _) => {
                let inner = self.expression(inner, depth + 1, report)?;
                Some(Measured::of(inner.formula.negated()))
            }
            ErrorExpression::And(parts) => {
                let lowered = self.parts(parts, depth, ErrorFormula::And, report)?;
                if let ErrorFormula::And(formulas) = &lowered.formula {
                    report.extend(exclusion::contradiction(parts, formulas));
                }
                Some(lowered)
            }
            ErrorExpression::Or(parts) => self.parts(parts, depth, ErrorFormula::Or, report),
        }
    }

    /// Lowers the operands of a conjunction or disjunction.
    fn parts(
        &self,
        parts: &[ErrorExpression],
        depth: usize,
        join: fn(Vec<ErrorFormula>) -> ErrorFormula,
        report: &mut Report,
    ) -> Option<Measured> {
        let mut formulas = Vec::new();
        let mut size = 1;
        let mut deepest = 0;
        let mut is_broken = false;
        for part in parts {
            let Some(lowered_part) = self.expression(part, depth + 1, report) else {
                is_broken = true;
                continue;
            };
            size += lowered_part.size;
            deepest = deepest.max(lowered_part.depth);
            if size > MAX_FORMULA_SIZE {
                too_large(span_of(part), report);
                return None;
            }
            formulas.push(lowered_part.formula);
        }
        (!is_broken).then(|| Measured { formula: join(formulas), size, depth: deepest + 1 })
    }

    /// Looks up an error condition by name. Returns `None` if its definition is invalid, or after reporting
    /// an unknown name.
    fn name(&self, name: &Ident, report: &mut Report) -> Option<&Measured> {
        if let Some(lowered) = self.known.get(name.text.as_str()) {
            return lowered.as_ref();
        }
        if !report.is_first(&errors::UNKNOWN_ERROR, &name.text) {
            return None;
        }
        let help = match name.text.as_str() {
            CRITICAL => Some("declare the critical states: `critical s, t;`".to_owned()),
            FORBIDDEN => Some("no rule has an unnamed `forbid`".to_owned()),
            _ if self.components.states_named.contains_key(name.text.as_str()) => Some(format!(
                "`{}` is a state; to count the components in it, write `#{} >= 1`",
                name.text, name.text
            )),
            text => {
                let near = report.did_you_mean(text, self.known.keys().copied().chain([DEADLOCK]));
                near.or_else(|| {
                    if self.known.len() > MAX_SORTED {
                        return None;
                    }
                    let mut names: Vec<&str> = self.known.keys().copied().collect();
                    names.sort_unstable();
                    listed("error condition", "error conditions", std::iter::once(DEADLOCK).chain(names))
                })
            }
        };
        let diagnostic = Diagnostic::new(
            &errors::UNKNOWN_ERROR,
            format!("unknown error condition `{}`", name.text),
            name.span,
            "not defined by `error` or `forbid`",
        );
        report.add(with_help(diagnostic, help));
        None
    }

    /// Lowers a comparison.
    fn count(&self, count: &ast::Count, report: &mut Report) -> Option<ErrorFormula> {
        let weights = self.sum(&count.terms, report)?;
        report.extend(exclusion::constant_comparison(count, weights.values().copied()));
        let weights = weights.into_iter().map(|((component, state), weight)| (component, state, weight));
        Some(ErrorFormula::Count(Count {
            weights: weights.collect(),
            comparison: count.comparison,
            bound: count.bound,
        }))
    }

    /// Returns the weight of every state in a sum, or `None` after reporting an invalid term.
    fn sum(&self, terms: &[CountTerm], report: &mut Report) -> Option<BTreeMap<(TypeId, StateId), u64>> {
        let mut weights = BTreeMap::new();
        let mut is_broken = false;
        for term in terms {
            let Some(states) = self.states(term, report) else {
                is_broken = true;
                continue;
            };
            for state in states {
                let weight: &mut u64 = weights.entry(state).or_default();
                *weight = weight.saturating_add(1);
            }
        }
        (!is_broken).then_some(weights)
    }

    /// Returns the states that a term denotes, or `None` after reporting that there are none.
    fn states(&self, term: &CountTerm, report: &mut Report) -> Option<Vec<(TypeId, StateId)>> {
        find_places(self.components, term.component.as_ref(), &term.state, report)
    }

    /// Builds the error condition `critical`: at least two components are in states listed in `critical`
    /// items.
    fn critical(&self, model: &ast::Model, report: &mut Report) -> Option<ErrorFormula> {
        let mut weights = BTreeMap::new();
        for item in &model.items {
            let ast::Item::Critical(critical) = item else { continue };
            for states in critical.states.iter().filter_map(|term| self.states(term, report)) {
                weights.extend(states.into_iter().map(|state| (state, 1)));
            }
        }
        let weights: Vec<_> =
            weights.into_iter().map(|((component, state), weight)| (component, state, weight)).collect();
        (!weights.is_empty()).then_some(ErrorFormula::Count(Count {
            weights,
            comparison: Comparison::AtLeast,
            bound: 2,
        }))
    }
}

/// Returns a representative span of a formula.
pub(crate) fn span_of(expression: &ErrorExpression) -> Option<Span> {
    let mut expression = expression;
    loop {
        match expression {
            ErrorExpression::Deadlock(span) | ErrorExpression::Not(_, span) => return Some(*span),
            ErrorExpression::Name(name) => return Some(name.span),
            ErrorExpression::Count(count) => return Some(count.span),
            ErrorExpression::Wsks(wsks) => return Some(wsks.span),
            ErrorExpression::Arrangement(arrangement) => return Some(arrangement.span),
            ErrorExpression::And(parts) | ErrorExpression::Or(parts) => expression = parts.first()?,
        }
    }
}

/// Reports that a formula is too large, at most once per model.
pub(super) fn too_large(span: Option<Span>, report: &mut Report) {
    if report.is_first(&errors::TOO_LARGE, "formula") {
        report.add(
            Diagnostic::new(
                &errors::TOO_LARGE,
                "this formula is too large after its names are expanded",
                span.unwrap_or_default(),
                format!("more than {MAX_FORMULA_DEPTH} levels or {MAX_FORMULA_SIZE} subformulas"),
            )
            .help("split it into smaller properties and check them separately"),
        );
    }
}
