//! Eliminates the parameters of an action that are sets of components, since a first-order step cannot choose a set.
//!
//! The conjuncts `forall m in q: P(m)` of the guard bound the set `q` from above by the *candidates* `{m: P(m)}`. These
//! conjuncts are dropped. Where the guard is monotone in `q`, as in `2 * #q > #Node`, the candidates replace it. Any other
//! test `x in q` becomes `P(x) & unknown`, where each evaluation of `unknown` may have either value.
//!
//! So every step and every fault of the action is one of the result, for some values of `unknown`. And if the new guard
//! holds for all such values, the old one holds for the set of all candidates. Without `unknown`, the result is exact.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::model::{
    Action, Arithmetic, Domain, Expr, ExprKind, Local, LocalId, Protocol, Quantifier, Statement, build,
    is_same,
};
use rustc_hash::FxHashMap;

/// The number of copied subexpressions after which further tests of membership are just `unknown`.
const MAX_COPIED: usize = 100_000;

/// Whether a parameter is a set of components.
pub(super) fn is_eliminated(parameter: &Local) -> bool {
    parameter.ty.member().is_some_and(|member| member.component().is_some())
}

/// Returns the name `unknown`, which no model binds.
fn unknown_name() -> LocalId {
    LocalId::new(i32::MAX as usize)
}

fn unknown() -> Expr {
    build::condition(ExprKind::Local(unknown_name()))
}

/// Whether an expression is `unknown`.
pub(super) fn is_unknown(expression: &Expr) -> bool {
    expression.is_local(unknown_name())
}

/// Whether two expressions evidently have the same value. Equal forms do not suffice, since `unknown` may have
/// replaced different tests in them.
pub(super) fn have_same_value([left, right]: &[Expr; 2]) -> bool {
    is_same(left, right, &[]) && !left.contains(&is_unknown)
}

/// Returns an action whose body does not use its [eliminated](is_eliminated) parameters.
/// Returns `None` if there is no such parameter.
pub(super) fn eliminate(protocol: &Protocol, action: &Action) -> Option<Action> {
    let sets = action
        .parameters
        .iter()
        .filter(|parameter| is_eliminated(parameter))
        .map(|parameter| parameter.id)
        .collect_vec();
    if sets.is_empty() {
        return None;
    }
    let mut eliminator =
        Eliminator { protocol, sets, bounds: Vec::new(), locals: unused_id(action), copied: 0 };

    let mut result = action.clone();
    result.body.guard = eliminator.guard(&action.body.guard);
    eliminator.rewrite_block(&mut result.body.block);
    Some(result)
}

/// Like [`eliminate`], for the condition that an action is enabled, which starts with `exists` for a set.
/// `outer` are the names in scope. Returns `None` if the condition has another form.
pub(super) fn eliminate_choice(
    protocol: &Protocol,
    condition: &Expr,
    outer: impl Iterator<Item = LocalId>,
) -> Option<Expr> {
    let mut sets = Vec::new();
    let mut others = Vec::new();
    let mut guard = condition;
    while let ExprKind::Quantified(Quantifier::Exists, name, body) = &guard.kind {
        if is_eliminated(name) {
            sets.push(name.id);
        } else {
            others.push(name.clone());
        }
        guard = body;
    }

    let mut names = outer.collect_vec();
    condition.visit(&mut |part| names.extend(part.kind.bound_name().map(|name| name.id)));
    let locals = names.iter().map(|name| name.index() + 1).fold(0, usize::max);
    let mut eliminator = Eliminator { protocol, sets, bounds: Vec::new(), locals, copied: 0 };
    if eliminator.sets.is_empty() || eliminator.can_fault(guard) {
        return None;
    }
    Some(build::exists(&others, eliminator.guard(guard)))
}

/// Returns a number above the ids of all local names that an action uses.
fn unused_id(action: &Action) -> usize {
    let mut names = action.parameters.iter().collect_vec();
    let mut expressions = vec![&action.body.guard];
    Statement::visit(&action.body.block, &mut |statement| {
        expressions.extend(statement.expressions());
        if let Statement::Let(local, _) | Statement::For(local, _) = statement {
            names.push(local);
        }
    });
    for expression in expressions {
        expression.visit(&mut |part| names.extend(part.kind.bound_name()));
    }
    names.iter().map(|name| name.id.index() + 1).fold(0, usize::max)
}

/// Simplifies a condition without faults, given the `truth` of `member in set`.
fn assuming(condition: &Expr, set: LocalId, member: LocalId, truth: bool) -> Expr {
    let simplified = |operand| assuming(operand, set, member, truth);
    match &condition.kind {
        ExprKind::Member(both) if both[0].is_local(set) && both[1].is_local(member) => build::truth(truth),
        ExprKind::Not(inner) => build::not(simplified(inner)),
        ExprKind::And(operands) => build::all(operands.iter().map(simplified)),
        ExprKind::Or(operands) => build::any(operands.iter().map(simplified)),
        _ => condition.clone(),
    }
}

/// Returns whether a form grows (`true`) or shrinks (`false`) with its operand at `position`, if it does either.
fn monotonicity(form: &ExprKind, position: usize) -> Option<bool> {
    match form {
        ExprKind::And(_)
        | ExprKind::Or(_)
        | ExprKind::Quantified(..)
        | ExprKind::Sum(..)
        | ExprKind::Arithmetic(Arithmetic::Add, _) => Some(true),
        ExprKind::Not(_) => Some(false),
        ExprKind::Arithmetic(Arithmetic::Subtract, _)
        | ExprKind::Compare(Comparison::Greater | Comparison::AtLeast, _) => Some(position == 0),
        ExprKind::Compare(Comparison::Less | Comparison::AtMost, _) => Some(position == 1),
        ExprKind::Arithmetic(Arithmetic::Multiply, both)
            if let ExprKind::Constant(factor) = both[1 - position].kind =>
        {
            Some(factor >= 0)
        }
        _ => None,
    }
}

/// The conjunct `forall member in set: condition`. The condition has no fault, and uses no eliminated parameter.
#[derive(Clone)]
struct Bound {
    set: LocalId,
    member: LocalId,
    condition: Expr,
}

/// The state of rewriting one action.
struct Eliminator<'a> {
    protocol: &'a Protocol,
    sets: Vec<LocalId>,
    bounds: Vec<Bound>,
    /// A number above the ids of all local names.
    locals: usize,
    copied: usize,
}

impl Eliminator<'_> {
    fn can_fault(&self, expression: &Expr) -> bool {
        expression.contains(&|part| self.protocol.has_own_fault(part))
    }

    /// Collects the bounds of a guard, and returns its other conjuncts, rewritten.
    fn guard(&mut self, guard: &Expr) -> Expr {
        // A bound must hold wherever a fault depends on a set. So no fault may separate it from the first use of a set.
        let mut conjuncts = Vec::new();
        let mut is_used = false;
        let mut accepts_bounds = true;
        for conjunct in guard.conjuncts() {
            is_used |= conjunct.uses(&self.sets);
            accepts_bounds &= !(is_used && self.can_fault(conjunct));
            match self.bound(conjunct) {
                Some(bound) if accepts_bounds => self.bounds.push(bound),
                _ => conjuncts.extend(self.inequalities(conjunct)),
            }
        }

        // Weakening a part of a conjunct could skip a fault in another part.
        for conjunct in &mut conjuncts {
            let polarity = (!self.can_fault(conjunct)).then_some(true);
            self.rewrite(conjunct, polarity);
        }
        Expr::all(conjuncts, guard.span)
    }

    /// Returns the bound that a conjunct without faults is equivalent to, if any.
    fn bound(&self, conjunct: &Expr) -> Option<Bound> {
        let (member, body) = match &conjunct.kind {
            ExprKind::Quantified(Quantifier::Forall, member, body) => (member.id, Expr::clone(body)),
            ExprKind::Not(inner)
                if let ExprKind::Quantified(Quantifier::Exists, member, body) = &inner.kind =>
            {
                (member.id, Expr::clone(body).negated())
            }
            _ => return None,
        };

        let &set = self.sets.iter().find(|set| body.uses(&[**set]))?;
        let condition = assuming(&body, set, member, true);
        let is_bound = build::is(&assuming(&body, set, member, false), true) && !condition.uses(&self.sets);
        is_bound.then_some(Bound { set, member, condition })
    }

    /// Splits an equation such as `#q == K` into two inequalities, one of which is monotone.
    fn inequalities(&self, conjunct: &Expr) -> Vec<Expr> {
        match &conjunct.kind {
            ExprKind::Compare(Comparison::Equal, sides)
                if conjunct.uses(&self.sets) && matches!(sides[0].ty.domain, Domain::Range { .. }) =>
            {
                let kinds = [Comparison::AtLeast, Comparison::AtMost]
                    .map(|comparison| ExprKind::Compare(comparison, sides.clone()));
                kinds.map(|kind| Expr::condition(kind, conjunct.span)).into()
            }
            _ => vec![conjunct.clone()],
        }
    }

    /// Rewrites an expression. If `polarity` is true, its value may grow; if it is false, its value may shrink.
    fn rewrite(&mut self, expression: &mut Expr, polarity: Option<bool>) {
        let count = expression.operands().len();
        let signs = (0..count).map(|position| monotonicity(&expression.kind, position)).collect_vec();
        for (operand, sign) in expression.operands_mut().into_iter().zip_eq(signs) {
            self.rewrite(operand, polarity.zip(sign).map(|(outer, inner)| outer == inner));
        }

        let is_unknown_count =
            |part: &Expr| matches!(part.kind, ExprKind::Sum(..)) && part.contains(&is_unknown);
        match &expression.kind {
            ExprKind::Member(both) if both[0].uses(&self.sets) => {
                expression.kind = self.membership(both, polarity == Some(true)).kind;
            }
            // No threshold variable can count an unknown condition.
            ExprKind::Compare(..)
                if expression.contains(&is_unknown_count) && !self.can_fault(expression) =>
            {
                expression.kind = unknown().kind;
            }
            _ => {}
        }
    }

    /// Returns the replacement of `subject in set`.
    fn membership(&mut self, [set, subject]: &[Expr; 2], may_grow: bool) -> Expr {
        assert!(matches!(set.kind, ExprKind::Local(_)), "only a parameter is a subset");
        if subject.ty.is_optional
            || self.can_fault(subject)
            || subject.contains(&is_unknown)
            || self.copied > MAX_COPIED
        {
            let evaluation =
                Expr::compare(subject.clone(), Comparison::NotEqual, build::none(), subject.span);
            return Expr::all(vec![evaluation, unknown()], subject.span);
        }

        let bounds = self.bounds.iter().filter(|bound| set.is_local(bound.set)).cloned().collect_vec();
        let mut conjuncts = Vec::new();
        for Bound { member, mut condition, .. } in bounds {
            self.substitute(&mut condition, &FxHashMap::from_iter([(member, subject.clone())]));
            condition.visit(&mut |_| self.copied += 1);
            conjuncts.push(condition);
        }
        conjuncts.extend((!may_grow).then(unknown));
        build::all(conjuncts)
    }

    /// Replaces local names by their `values`. It renames every binder, so no name is captured.
    fn substitute(&mut self, expression: &mut Expr, values: &FxHashMap<LocalId, Expr>) {
        match &mut expression.kind {
            ExprKind::Local(id) if let Some(value) = values.get(id) => expression.kind = value.kind.clone(),
            ExprKind::Quantified(_, name, body) | ExprKind::Sum(name, body) => {
                let old = std::mem::replace(&mut name.id, LocalId::new(self.locals));
                self.locals += 1;
                let mut values = values.clone();
                values.insert(old, build::value(name));
                self.substitute(body, &values);
            }
            _ => {
                assert!(expression.kind.bound_name().is_none(), "every binder is renamed");
                expression.operands_mut().into_iter().for_each(|operand| self.substitute(operand, values));
            }
        }
    }

    fn rewrite_block(&mut self, block: &mut [Statement]) {
        for statement in block {
            match statement {
                Statement::Assign { place, value } => {
                    place.operands_mut().chain(value).for_each(|operand| self.rewrite(operand, None));
                }
                Statement::Let(_, value) => self.rewrite(value, None),
                Statement::If(test, then, otherwise) => {
                    self.rewrite(test, None);
                    self.rewrite_block(then);
                    self.rewrite_block(otherwise);
                }
                Statement::For(_, body) => self.rewrite_block(body),
                Statement::Fail(..) => {}
            }
        }
    }
}
