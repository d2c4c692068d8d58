//! Translates transitions to actions.
//!
//! The updates of a transition are simultaneous, but a block must not read a variable after assigning it. The updates
//! are therefore sorted, and `let` breaks the cycles. Arrays that depend on each other are assigned in one loop.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_syntax::ast::data::{
    Behavior, Block, Expression, Parameters, Statement, StatementKind,
};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::arithmetic::Sums;
use super::formula::{Local, Scope, Typed, within_limit};
use super::{Global, Sort, Translation, Translator, declared_twice};
use crate::build::{self, ident};
use crate::syntax::{Access, Arm, Term, Transition, Update, Value};
use crate::{invalid, too_large};

/// The maximum number of updates in a transition. Sorting them takes quadratic time.
const MAX_UPDATES: usize = 500;

/// An assignment whose position in the block is still open.
struct Assignment<'a> {
    variable: &'a str,
    target: Expression,
    value: Expression,
    /// The condition under which the value is assigned. If it is false, the target gets any value.
    condition: Option<Expression>,
    /// The names that a loop around the assignment binds. Empty if there is no loop.
    rounds: Vec<Ident>,
    /// The variables that it reads.
    reads: BTreeSet<&'a str>,
    span: Span,
}

impl<'a> Translator<'a> {
    /// Translates the parameters, which are distinct processes, the guard and the updates.
    pub(super) fn behavior(&mut self, action: &str, transition: &'a Transition) -> Translation<Behavior> {
        let Transition { updates, block: span, .. } = transition;
        if updates.len() > MAX_UPDATES {
            return Err(too_large(
                &format!("a transition with more than {MAX_UPDATES} updates"),
                transition.name.span,
            ));
        } else if let Some(Update { target, .. }) =
            updates.iter().duplicates_by(|update| &update.target.name.text).next()
        {
            let message = format!("`{}` is updated twice", target.name.text);
            return Err(invalid(message, target.span, "combine the updates with `case`"));
        }

        let (mut scope, names) = self.enter(&transition.parameters)?;
        scope.sums = Some(Sums::default());
        let guard = transition.guard.as_ref().map(|guard| self.formula(&mut scope, guard)).transpose()?;

        let mut statements = Vec::new();
        let mut assignments = Vec::new();
        for (name, value) in &transition.lets {
            let Typed { expression, sort } = self.term(&mut scope, value)?;
            let name = self.bind(&mut scope, &name.text, sort, name.span)?;
            scope.lets.push(name.text.clone());
            statements.push(Statement {
                span: name.span.to(expression.span),
                kind: StatementKind::Let(name, expression),
            });
        }

        let mut loop_names = Vec::new();
        for update in updates {
            assignments.extend(self.update(&mut scope, update, &mut loop_names)?);
        }
        statements.extend(sorted(assignments));

        let Some(sums) = scope.sums else { unreachable!("a transition collects its sums") };
        self.numbers.sums.insert(action.to_owned(), sums.exact);
        let conjuncts = build::distinct(&names).into_iter().chain(guard).chain(sums.facts);
        let guard = build::and(conjuncts).map(within_limit).transpose()?;
        let domain = names.last().map(|last| Sort::PROC.translated(last.span));
        let parameters =
            domain.map(|domain| Parameters { names, domain }).into_iter().chain(sums.parameters).collect();

        let block = (!statements.is_empty()).then_some(Block { statements, span: *span });
        Ok(Behavior { parameters, guard, block })
    }

    /// Translates an update. All loops of a transition take their names from `loop_names`, so that they can be merged.
    fn update(
        &mut self,
        scope: &mut Scope<'a>,
        update: &'a Update,
        loop_names: &mut Vec<String>,
    ) -> Translation<Vec<Assignment<'a>>> {
        let Access { name, indices, .. } = &update.target;
        let (arms, default) = match &update.value {
            Value::Any => return Ok(vec![self.assignment(scope, update, &[], None)?]),
            Value::Term(term) => return Ok(vec![self.assignment(scope, update, &[], Some(term))?]),
            Value::Case(arms, default) => (arms, default.as_ref()),
        };

        let is_taken =
            |index: &&Ident| scope.local(index).is_some() || !index.text.starts_with(char::is_lowercase);
        if let Some(index) = indices.iter().find(is_taken) {
            let message = format!("a `case` needs a new lowercase name as its index, not `{}`", index.text);
            return Err(invalid(
                message,
                index.span,
                format!("write `{}[j] := case | j = {} : …`", name.text, index.text),
            ));
        }

        let outer = scope.locals.len();
        let mut assignments = Vec::new();
        if let Some(owners) =
            default.and_then(|default| selected_parameters(scope, &update.target, arms, default))
        {
            for (translated, arm) in owners.into_iter().zip(arms) {
                scope.locals.push(Local { written: &indices[0].text, translated, sort: Sort::PROC });
                assignments.push(self.assignment(scope, update, &[], Some(&arm.value))?);
            }
        } else {
            if let Some(repeated) = indices.iter().duplicates_by(|index| &index.text).next() {
                return Err(declared_twice(repeated));
            }

            let mut rounds = Vec::new();
            for (position, index) in indices.iter().enumerate() {
                match loop_names.get(position).cloned() {
                    Some(translated) => {
                        scope.locals.push(Local { written: &index.text, translated, sort: Sort::PROC })
                    }
                    None => loop_names.push(self.bind(scope, &index.text, Sort::PROC, index.span)?.text),
                }
                rounds.push(ident(loop_names[position].clone(), index.span));
            }
            assignments.push(Assignment { rounds, ..self.assignment(scope, update, arms, default)? });
        }

        scope.locals.truncate(outer);
        Ok(assignments)
    }

    /// Assigns the value of the first of `arms` that applies, or else `default`. Without a default, Cubicle's
    /// backward search leaves the target unconstrained, so it gets any value.
    fn assignment(
        &mut self,
        scope: &mut Scope<'a>,
        update: &'a Update,
        arms: &'a [Arm],
        default: Option<&'a Term>,
    ) -> Translation<Assignment<'a>> {
        let Access { name, indices, span } = &update.target;
        let Typed { expression: target, sort } = self.access(scope, name, indices, *span)?;
        if !matches!(self.globals.get(name.text.as_str()), Some(Global::Variable(variable)) if !variable.is_constant)
        {
            let help = "only a `var` or an `array` can be updated";
            return Err(invalid(format!("`{}` is not a variable", name.text), name.span, help));
        } else if let Some(index) = indices.iter().find(|index| scope.local(index).is_none()) {
            return Err(invalid(
                "this index is not a parameter",
                index.span,
                "select the element with `case`",
            ));
        }
        scope.reads.clear();
        let mut value = match default {
            Some(term) => self.term(scope, term)?.of_sort(sort)?,
            None => self.any(sort, update.span),
        };
        let mut conditions = Vec::new();
        for arm in arms.iter().rev() {
            let condition = self.formula(scope, &arm.condition)?;
            let then = self.term(scope, &arm.value)?.of_sort(sort)?;
            let span = condition.span.to(value.span);
            conditions.extend(default.is_none().then(|| condition.clone()));
            // `any` cannot be an operand, so the last arm takes its place.
            value =
                if value.is_word("any") { then } else { build::conditional([condition, then, value], span) };
        }
        conditions.reverse();
        let condition =
            (!conditions.is_empty()).then(|| within_limit(build::or(conditions, update.span))).transpose()?;
        let value = within_limit(value)?;
        let reads = std::mem::take(&mut scope.reads);
        Ok(Assignment {
            variable: &name.text,
            target,
            value,
            condition,
            rounds: Vec::new(),
            reads,
            span: update.span,
        })
    }
}

/// Recognizes `A[j] := case | j = x : … | j = y : … | _ : A[j]`, where `x` and `y` are different parameters, and
/// returns their translated names. Such an update needs no loop.
fn selected_parameters(
    scope: &Scope<'_>,
    target: &Access,
    arms: &[Arm],
    default: &Term,
) -> Option<Vec<String>> {
    let ([index], Term::Access(default)) = (&target.indices[..], default) else { return None };
    let is_index = |name: &Ident| name.text == index.text;
    let parameter = |[left, right]: [&Term; 2]| {
        let local = scope.local(right.name()?)?;
        if !left.name().is_some_and(is_index) {
            return None;
        }
        scope
            .excluded
            .iter()
            .any(|parameter| parameter.text == local.translated)
            .then(|| local.translated.clone())
    };
    let owners: Vec<_> = arms
        .iter()
        .map(|arm| arm.condition.sides(Comparison::Equal).find_map(parameter))
        .collect::<Option<_>>()?;
    let keeps_others =
        default.name.text == target.name.text && matches!(&default.indices[..], [only] if is_index(only));
    (keeps_others && !owners.is_empty() && owners.iter().all_unique()).then_some(owners)
}

/// Orders the assignments so that each comes after the others that read its variable. Otherwise they keep their
/// order.
fn sorted(mut assignments: Vec<Assignment<'_>>) -> Vec<Statement> {
    let mut readers: FxHashMap<_, usize> =
        assignments.iter().map(|assignment| (assignment.variable, 0)).collect();
    for assignment in &mut assignments {
        assignment.reads.retain(|variable| readers.contains_key(variable));
        assignment.reads.iter().for_each(|variable| *readers.entry(variable).or_default() += 1);
    }

    let mut lets = Vec::new();
    let mut statements = Vec::new();
    let mut names = FxHashSet::default();
    loop {
        let is_ready = |assignment: &Assignment<'_>| {
            readers[assignment.variable] == usize::from(assignment.reads.contains(assignment.variable))
        };
        let ready = assignments.iter().position(is_ready);
        let single = assignments
            .iter()
            .position(|assignment| assignment.rounds.is_empty() && !assignment.reads.is_empty());
        let Some(at) = ready.or(single) else { break };

        for variable in std::mem::take(&mut assignments[at].reads) {
            *readers.entry(variable).or_default() -= 1;
        }
        if ready.is_some() {
            statements.push(assignments.remove(at).into_statement());
        } else {
            lets.extend(assignments[at].name_operands(&mut names));
        }
    }

    lets.extend(statements);
    lets.extend(merged(assignments, &mut names));
    lets
}

/// Returns one nest of loops for all `assignments`. Each iteration reads before it assigns, and does not see the others.
fn merged(assignments: Vec<Assignment<'_>>, names: &mut FxHashSet<String>) -> Vec<Statement> {
    let (mut here, mut inner): (Vec<_>, Vec<_>) =
        assignments.into_iter().partition(|assignment| assignment.rounds.is_empty());

    let mut statements = Vec::new();
    for assignment in here.iter_mut().filter(|assignment| !assignment.reads.is_empty()) {
        statements.extend(assignment.name_operands(names));
    }

    if let Some(first) = inner.first() {
        let span = first.span;
        let binder = build::processes(vec![first.rounds[0].clone()]);
        for assignment in &mut inner {
            assignment.rounds.remove(0);
        }
        let body = Block { statements: merged(inner, names), span };
        statements.push(Statement { kind: StatementKind::For(binder, body), span });
    }

    statements.extend(here.into_iter().map(Assignment::into_statement));
    statements
}

impl Assignment<'_> {
    /// Replaces the value and the condition by new `names`, and returns the statements that bind these.
    fn name_operands(&mut self, names: &mut FxHashSet<String>) -> Vec<Statement> {
        let span = self.span;
        let mut lets = Vec::new();
        for operand in std::iter::once(&mut self.value).chain(&mut self.condition) {
            let mut name = format!("{}'", self.variable);
            while !names.insert(name.clone()) {
                name.push('\'');
            }
            let value = std::mem::replace(operand, build::name(&name, span));
            lets.push(Statement { kind: StatementKind::Let(ident(name, span), value), span });
        }
        lets
    }

    fn into_statement(self) -> Statement {
        let Assignment { target, value, condition, rounds, span, .. } = self;
        let block = |kind| Block { statements: vec![Statement { kind, span }], span };
        let assign = |value| StatementKind::Assign(Box::new([target.clone(), value]));
        let mut kind = assign(value);
        if let Some(condition) = condition {
            kind = StatementKind::If(
                vec![(condition, block(kind))],
                Some(block(assign(build::name("any", span)))),
            );
        }
        if !rounds.is_empty() {
            kind = StatementKind::For(build::processes(rounds), block(kind));
        }
        Statement { kind, span }
    }
}
