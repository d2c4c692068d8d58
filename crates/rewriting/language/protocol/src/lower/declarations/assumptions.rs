//! Lowers the assumptions to linear inequalities, and checks that they are satisfiable and bound the parameters.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::bounds::Estimate;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::linear::{Inequality, is_infeasible, project};
use paramcheck_rewriting_rules::rule::Rule;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_syntax::ast::Model;
use paramcheck_rewriting_syntax::print;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::counters;
use crate::codes;
use crate::lower::items;
use crate::lower::values::expression::{Lowering, Scope, too_large};
use crate::model::{
    Arithmetic, Domain, Expr, ExprKind, Place, Protocol, Type, UNBOUNDED, Variable, VariableId, build,
};

/// The maximum number of parameters and component types together.
const MAX_UNKNOWNS: usize = 32;

/// The maximum number of rounds in which bounds on a size are propagated through the rules.
const MAX_ROUNDS: usize = 32;

/// Completes the parameters of `protocol`, and puts the assumptions before its `init` conditions.
pub(crate) fn lower(model: &Model, protocol: &mut Protocol) -> Lowering<()> {
    let rows = Rows { protocol };
    let mut spans = items!(model, Assumption)
        .map(|item| item.span)
        .chain(items!(model, Parameters).map(|item| item.span));
    if rows.width() > MAX_UNKNOWNS {
        let message = format!("the model has more than {MAX_UNKNOWNS} parameters and component types");
        return spans.next().map_or(Ok(()), |span| Err(too_large(message, span)));
    }

    let mut scope = Scope::new(protocol);
    let mut conditions: Vec<_> =
        items!(model, Assumption).map(|item| scope.condition(&item.condition)).try_collect()?;
    let mut assumptions = rows.background();
    for condition in &conditions {
        rows.add(condition, &mut assumptions)?;
    }

    // Some instance must satisfy the assumptions.
    if let Some(last) = items!(model, Assumption).next_back()
        && is_infeasible(assumptions.clone())
    {
        let error =
            Diagnostic::new(&codes::CONTRADICTORY, "no instance satisfies the assumptions", last.span, "");
        return Err(
            error.help("weaken them; parameters are at least 0, and `many` creates at least 1 component")
        );
    }

    // A value that the user has fixed is a further assumption.
    for &parameter in &protocol.parameters.variables {
        conditions.extend(rows.fix(parameter, &mut assumptions)?);
    }

    // An offset of natural numbers needs no bound, because every value is allowed in the instances with enough numbers.
    let mut limits = Vec::new();
    for (position, &parameter) in protocol.parameters.variables.iter().enumerate() {
        if let Some(ty) = offset_type(protocol, parameter)
            && rows.upper_bounds(position, &assumptions).is_err()
        {
            let value = build::read(protocol, parameter, Vec::new());
            let size = protocol.size_of(ty, value.span);
            let condition = build::compare(value, Comparison::AtMost, size);
            rows.add(&condition, &mut assumptions)?;
            conditions.push(condition);
            let name = &protocol.variables[parameter].name;
            let factor = if protocol.is_signed(&Domain::Component(ty).into()) { "twice " } else { "" };
            limits
                .push(format!("{name} <= 1 + {factor}the bound of {}", protocol.architecture.types[ty].name));
        }
    }

    let positions = 0..protocol.parameters.variables.len();
    protocol.parameters.upper_bounds =
        positions.map(|position| rows.upper_bounds(position, &assumptions)).try_collect()?;

    protocol.value_sorts.has_free_start |= !limits.is_empty();
    protocol.parameters.limits = limits;
    protocol.parameters.assumptions = assumptions;
    protocol.parameters.texts =
        items!(model, Assumption).map(|item| print::one_line(&item.condition)).collect();
    protocol.parameters.conditions = conditions.len();
    protocol.initial.splice(0..0, conditions);
    Ok(())
}

/// Checks that each counter starts within its range, in every instance that the assumptions allow.
pub(crate) fn check_counters(protocol: &Protocol) -> Lowering<()> {
    let rows = Rows { protocol };
    for (counter, initial) in &protocol.counters.initial {
        let value = &initial.value;
        let bound = protocol.counters.bounds[counter];
        let size = protocol.size_of(bound, value.span);
        let limits = [
            (Comparison::Less, build::constant(0, &value.ty), ">= 0".to_owned()),
            (Comparison::Greater, size, format!("<= #{}", protocol.architecture.types[bound].name)),
        ];

        for (comparison, limit, required) in limits {
            let mut outside = protocol.parameters.assumptions.clone();
            outside.push(rows.bound(1, rows.size_position(bound), 0));
            let exceeds = Expr::compare(value.clone(), comparison, limit, value.span);
            rows.add(&exceeds, &mut outside).map_err(|_| counters::bad_initial_value(value.span))?;
            if !is_infeasible(outside) {
                let message = format!("this value may be outside `{}`", protocol.value_type_name(*counter));
                let help = format!("choose another value, or add `assume {} {required};`", initial.text);
                return Err(Diagnostic::new(&codes::BAD_INITIAL_VALUE, message, value.span, "").help(help));
            }
        }
    }
    Ok(())
}

/// Whether every instance has values of the parameters that satisfy the assumptions. The test is sound but incomplete.
pub(crate) fn allow_all_sizes(protocol: &Protocol) -> bool {
    if protocol.parameters.conditions == 0 {
        return true;
    }

    let mut rows = protocol.parameters.assumptions.clone();
    for parameter in 0..protocol.parameters.variables.len() {
        // An elimination is exact over the integers if all bounds on one side have the factor 1 (Pugh, 1991).
        let is_exact = rows.iter().all(|row| row.coefficients[parameter] <= 1)
            || rows.iter().all(|row| row.coefficients[parameter] >= -1);
        if !is_exact {
            return false;
        }
        let Some(rest) = project(rows, [parameter]) else { return false };
        rows = rest;
    }

    let builder = Rows { protocol };
    let mut background = builder.background();
    let system = &protocol.architecture;
    for ty in system.types.indices().filter(|ty| always_occurs(system, *ty)) {
        background.push(builder.bound(1, builder.size_position(ty), -1));
    }

    rows.iter().all(|row| {
        let negation = builder.bound(0, 0, -1).combined(1, row, -1);
        negation.is_some_and(|negation| is_infeasible([&background[..], &[negation]].concat()))
    })
}

impl Protocol {
    /// Omits the assumptions that have an inequality for which `is_omitted` holds. That only adds initial states.
    pub fn omit_assumptions(&mut self, is_omitted: impl Fn(&Inequality) -> bool) {
        let builder = Rows { protocol: self };
        let mut conditions = Vec::new();
        let mut omitted = Vec::new();
        for conjunct in self.initial[..self.parameters.conditions].iter().flat_map(Expr::conjuncts) {
            let mut rows = Vec::new();
            if builder.add(conjunct, &mut rows).is_ok() && rows.iter().any(&is_omitted) {
                omitted.extend(rows);
            } else {
                conditions.push(conjunct.clone());
            }
        }

        // The same inequality may also hold without any assumption.
        for row in omitted {
            if let Some(position) = self.parameters.assumptions.iter().rposition(|known| *known == row) {
                self.parameters.assumptions.remove(position);
            }
        }
        let replaced = std::mem::replace(&mut self.parameters.conditions, conditions.len());
        self.initial.splice(..replaced, conditions);
    }
}

/// Returns a lower bound on the number of components of type `ty` that the assumptions require, if each other type has
/// `size` components.
pub(crate) fn required_size(protocol: &Protocol, ty: TypeId, size: i64) -> usize {
    least_value(protocol, Rows { protocol }.size_position(ty), size)
}

/// Like [`required_size`], but for the unknown at `position`. The parameters come first.
pub(crate) fn least_value(protocol: &Protocol, position: usize, size: i64) -> usize {
    let others = (0..protocol.parameters.variables.len()).filter(|other| *other != position);
    let Some(rows) = project(protocol.parameters.assumptions.clone(), others) else { return 0 };

    let mut sizes = vec![size; Rows { protocol }.width()];
    sizes[position] = 0;

    let mut required = 0;
    for row in rows.iter().filter(|row| row.coefficients[position] > 0) {
        if let Some(rest) = row.value(&sizes) {
            required = required.max(-rest.div_euclid(row.coefficients[position]));
        }
    }
    usize::try_from(required).unwrap_or(usize::MAX)
}

/// Returns an upper bound on the parameter at `position`, if it has one in terms of the user's components and a constant
/// of at most `max_constant`.
pub(crate) fn greatest_value(protocol: &Protocol, position: usize, max_constant: usize) -> Option<Estimate> {
    let system = &protocol.architecture;
    let mut limits = Vec::new();
    for row in &protocol.parameters.upper_bounds[position] {
        let coefficient = |ty| row.coefficients[Rows { protocol }.size_position(ty)];
        let divided = |term: i128| {
            let quotient = term.max(0).unsigned_abs().div_ceil(row.coefficients[position].unsigned_abs());
            usize::try_from(quotient).unwrap_or(usize::MAX)
        };
        let constant = divided(row.constant);
        if constant > max_constant || system.bounded.iter().any(|bounded| coefficient(bounded.ty) > 0) {
            continue;
        }

        let mut terms = vec![Estimate::Constant(constant)];
        for ty in system.types.indices().filter(|ty| coefficient(*ty) > 0) {
            let factor = Estimate::Constant(divided(coefficient(ty)));
            terms.push(Estimate::Product(vec![factor, Estimate::Size(ty)]));
        }
        limits.push(Estimate::Sum(terms));
    }
    (!limits.is_empty()).then_some(Estimate::Least(limits))
}

/// Whether every instance has a component of type `ty`.
pub(crate) fn always_occurs(system: &System, ty: TypeId) -> bool {
    let mut can_avoid: IndexVec<_, bool> = system.predicates.iter().map(|_| false).collect();
    let mut has_changed = true;
    while std::mem::take(&mut has_changed) {
        for rule in &system.rules {
            if !can_avoid[rule.head]
                && rule.instance_atoms().all(|atom| atom.component != ty)
                && rule.predicate_atoms().all(|call| can_avoid[call.predicate])
            {
                can_avoid[rule.head] = true;
                has_changed = true;
            }
        }
    }
    !can_avoid[system.root]
}

/// Returns a type of natural numbers to which the model adds `parameter`, or with which it compares it.
fn offset_type(protocol: &Protocol, parameter: VariableId) -> Option<TypeId> {
    let mut found = None;
    let mut note = |part: &Expr| {
        if matches!(part.kind, ExprKind::Arithmetic(..)) && part.mentions(|variable| variable == parameter) {
            found = found.or(part.ty.component());
        }
    };
    protocol.visit(&mut note);
    protocol.properties.iter().for_each(|property| property.error.visit(&mut note));
    found
}

/// Returns a lower bound on the number of components of type `ty` in any instance and, if one is found, an upper bound.
fn size_bounds(system: &System, ty: TypeId) -> (u32, Option<u32>) {
    let created = |rule: &Rule, below: &IndexVec<_, u32>| {
        let created = rule.instance_atoms().filter(|atom| atom.component == ty).count() as u32;
        rule.predicate_atoms().map(|call| below[call.predicate]).fold(created, u32::saturating_add)
    };
    // Both iterations ascend from 0. Every iterate of the minimum is a lower bound, but only a fixpoint of the maximum
    // is an upper bound.
    let mut least: IndexVec<_, u32> = system.predicates.iter().map(|_| 0).collect();
    let mut greatest = least.clone();
    let mut is_stable = false;
    for _ in 0..MAX_ROUNDS {
        let before = greatest.clone();
        for (id, predicate) in system.predicates.enumerate() {
            let rules = predicate.rules.iter().map(|rule| &system.rules[*rule]);
            least[id] = rules.clone().map(|rule| created(rule, &least)).min().unwrap_or(0);
            greatest[id] = rules.map(|rule| created(rule, &greatest)).max().unwrap_or(0);
        }
        is_stable = before == greatest;
    }
    (least[system.root], Some(greatest[system.root]).filter(|bound| is_stable && *bound < u32::MAX))
}

/// A builder of rows over the parameters and sizes of a protocol.
struct Rows<'a> {
    protocol: &'a Protocol,
}

impl Rows<'_> {
    fn width(&self) -> usize {
        self.protocol.parameters.variables.len() + self.protocol.architecture.types.len()
    }

    fn size_position(&self, ty: TypeId) -> usize {
        self.protocol.parameters.variables.len() + ty.index()
    }

    /// Returns `factor * unknown + constant >= 0`.
    fn bound(&self, factor: i128, unknown: usize, constant: i128) -> Inequality {
        let coefficients = (0..self.width()).map(|position| if position == unknown { factor } else { 0 });
        Inequality { coefficients: coefficients.collect(), constant }
    }

    /// Returns the bounds that hold without any assumption.
    fn background(&self) -> Vec<Inequality> {
        let system = &self.protocol.architecture;
        let mut rows = (0..self.protocol.parameters.variables.len())
            .map(|position| self.bound(1, position, 0))
            .collect_vec();
        for ty in system.types.indices() {
            let (least, greatest) = size_bounds(system, ty);
            rows.push(self.bound(1, self.size_position(ty), -i128::from(least)));
            rows.extend(greatest.map(|greatest| self.bound(-1, self.size_position(ty), greatest.into())));
        }
        rows
    }

    /// Appends the inequalities whose conjunction is `condition`.
    fn add(&self, condition: &Expr, rows: &mut Vec<Inequality>) -> Lowering<()> {
        let (comparison, both) = match &condition.kind {
            ExprKind::And(conjuncts) => {
                return conjuncts.iter().try_for_each(|conjunct| self.add(conjunct, rows));
            }
            ExprKind::Compare(comparison, both) => (comparison, both),
            _ => return Err(self.not_linear(condition)),
        };
        let left = self.term(&both[0])?;
        let right = self.term(&both[1])?;
        let exceeds = |greater: &Inequality, smaller, margin: i128| {
            let difference = greater.combined(1, smaller, -1).ok_or_else(|| self.not_linear(condition));
            difference.map(|row| Inequality { constant: row.constant - margin, ..row })
        };
        match comparison {
            Comparison::AtLeast => rows.push(exceeds(&left, &right, 0)?),
            Comparison::Greater => rows.push(exceeds(&left, &right, 1)?),
            Comparison::AtMost => rows.push(exceeds(&right, &left, 0)?),
            Comparison::Less => rows.push(exceeds(&right, &left, 1)?),
            Comparison::Equal => rows.extend([exceeds(&left, &right, 0)?, exceeds(&right, &left, 0)?]),
            Comparison::NotEqual => return Err(self.not_linear(condition)),
        }
        Ok(())
    }

    /// Returns the row whose left side is `term`.
    fn term(&self, term: &Expr) -> Lowering<Inequality> {
        let row = match &term.kind {
            ExprKind::Constant(value) => {
                Some(Inequality { coefficients: vec![0; self.width()], constant: (*value).into() })
            }
            ExprKind::Size(ty) => Some(self.bound(1, self.size_position(*ty), 0)),
            ExprKind::Read(place) => {
                let position = self.protocol.parameters.variables.iter().position(|id| *id == place.variable);
                position.map(|position| self.bound(1, position, 0))
            }
            ExprKind::Arithmetic(operator, both) => {
                let left = self.term(&both[0])?;
                let right = self.term(&both[1])?;
                match operator {
                    Arithmetic::Add => left.combined(1, &right, 1),
                    Arithmetic::Subtract => left.combined(1, &right, -1),
                    Arithmetic::Multiply if left.is_constant() => left.combined(0, &right, left.constant),
                    Arithmetic::Multiply if right.is_constant() => left.combined(right.constant, &right, 0),
                    Arithmetic::Multiply | Arithmetic::Divide | Arithmetic::Modulo => None,
                }
            }
            _ => None,
        };
        row.ok_or_else(|| self.not_linear(term))
    }

    fn not_linear(&self, part: &Expr) -> Diagnostic {
        let is_variable = |id| !self.protocol.parameters.variables.contains(&id);
        let message = match part.mentions(is_variable) {
            true => "an assumption cannot read a variable",
            false => "an assumption must be a conjunction of linear comparisons",
        };
        let help = "`assume` takes bounds such as `#Node > 3 * T`; state any other condition with `init`";
        Diagnostic::new(&codes::NOT_LINEAR, message, part.span, "").help(help)
    }

    /// If the user has fixed a parameter, appends its equation to `rows` and returns it as a condition.
    fn fix(&self, variable: VariableId, rows: &mut Vec<Inequality>) -> Lowering<Option<Expr>> {
        let Variable { name, ty, span, .. } = self.protocol.variables[variable].clone();
        let Some(value) = self.protocol.names.constants.fixed_parameter(&name) else { return Ok(None) };
        let read = Expr::read(Place { variable, owner: None, indices: Vec::new(), time: 0, span }, ty);
        let condition = Expr::compare(
            read,
            Comparison::Equal,
            Expr::constant(value, Type::range(value, value), span),
            span,
        );
        self.add(&condition, rows)?;
        if !(0..UNBOUNDED).contains(&value) || is_infeasible(rows.clone()) {
            let error =
                Diagnostic::new(&codes::CONTRADICTORY, format!("no instance has {name} = {value}"), span, "");
            return Err(error.help("give a natural number that the assumptions allow"));
        }
        Ok(Some(condition))
    }

    /// Returns the upper bounds on the parameter at `position` that mention no other parameter. There is at least one.
    fn upper_bounds(&self, position: usize, assumptions: &[Inequality]) -> Lowering<Vec<Inequality>> {
        let parameters = &self.protocol.parameters.variables;
        let Variable { name, span, .. } = &self.protocol.variables[parameters[position]];
        let others = (0..parameters.len()).filter(|other| *other != position);
        let mut rows = project(assumptions.to_vec(), others)
            .ok_or_else(|| too_large("the assumptions are too complex", *span))?;
        rows.retain(|row| row.coefficients[position] < 0);
        if rows.is_empty() { Err(self.unbounded(name, *span)) } else { Ok(rows) }
    }

    fn unbounded(&self, name: &str, span: Span) -> Diagnostic {
        let system = self.protocol.architecture.without_bounds();
        let limit = system.types.as_slice().last().map_or("100".to_owned(), |ty| format!("#{}", ty.name));
        let message = format!("the assumptions do not bound the parameter `{name}`");
        Diagnostic::new(&codes::UNBOUNDED_PARAMETER, message, span, "")
            .help(format!("add a bound such as `assume {name} <= {limit};`"))
    }
}
