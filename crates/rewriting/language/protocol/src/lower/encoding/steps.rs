//! Encodes guards and blocks, and derives the conditions under which an instance lacks a step of the model.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_text::source::Span;

use super::Encoder;
use super::beyond::may_fault;
use super::confinement::{self, free_parameters, holds_beyond};
use super::facts::holds;
use super::lets::{Expansion, too_long};
use super::numbers::has_long_chain;
use crate::lower::values::expression::Lowering;
use crate::model::{
    Body, Domain, Expr, ExprKind, Local, LocalId, Place, Protocol, Statement, Type, VariableId, build,
    is_same,
};

/// Encodes all actions and transitions, and sets the conditions `cut` and `open`. No encoded step
/// assigns a `frozen` variable.
pub(super) fn encode(protocol: &mut Protocol, frozen: &[VariableId]) -> Lowering<()> {
    let ideal = protocol.clone();
    let mut cut = Vec::new();
    let mut uncut = BTreeMap::new();
    let mut enabled = Vec::new();
    let mut open = Vec::new();
    let mut bodies = Vec::new();

    for (id, action) in ideal.actions.indices().zip_eq(protocol.actions.iter_mut()) {
        let (expanded, lacking) = step(&ideal, frozen, &action.parameters, &mut action.body, action.span)?;
        bodies.push(expanded);
        cut.push(lacking.surely);
        uncut.insert(id, lacking.uncut);
        enabled.push(lacking.enabled);
        open.push(lacking.possibly);
    }

    // A transition with a port also depends on its partners, so its own guard does not suffice for `cut`.
    for transition in protocol.port_transitions.iter_mut() {
        let ty = Domain::Component(transition.arrow.owner).into();
        let owner = Local::new(LocalId::new(0), "self".to_owned(), ty);
        let (expanded, lacking) = step(&ideal, frozen, &[owner], &mut transition.body, transition.span)?;
        bodies.push(expanded);
        open.push(lacking.possibly);
    }

    let unless_false = |cases| Some(build::any(cases)).filter(|condition| !build::is(condition, false));
    protocol.value_sorts.cut = unless_false(cut);
    protocol.value_sorts.uncut = uncut;
    protocol.value_sorts.enabled = unless_false(enabled);
    protocol.value_sorts.open = unless_false(open);
    protocol.value_sorts.ideal = Some(bodies.into());
    Ok(())
}

/// Conditions for an instance to lack a step with some guard and block.
struct Lacking {
    surely: Expr,
    possibly: Expr,
    /// A condition under which the instance has the step, or `surely` holds.
    enabled: Expr,
    /// The guard and the faults of the step in the model, whether or not it is cut.
    uncut: Body,
}

/// Replaces an ideal `body` by its encoding. Returns the ideal one, with its `let` statements expanded.
fn step(
    protocol: &Protocol,
    frozen: &[VariableId],
    parameters: &[Local],
    body: &mut Body,
    span: Span,
) -> Lowering<(Body, Lacking)> {
    let mut encoder = Encoder { frozen, ..Encoder::new(protocol, parameters, &body.guard) };
    encoder.expand_lets(&mut body.block, Expansion::Small)?;
    encoder.has_long_chain = has_long_chain(protocol, &body.block);
    confinement::check(protocol, &body.guard, None)?;
    confinement::check_block(protocol, &body.block, span)?;

    let guard = encoder.expression(&body.guard)?;
    let mut encoded = encoder.assuming(&body.guard, true, |encoder| encoder.block(&body.block))?;

    // The condition for a cut becomes part of the guard, where no `let` is in scope.
    if !encoder.kept.is_empty() && !build::is(&encoded.cut, false) {
        encoder.expand_lets(&mut body.block, Expansion::All).map_err(too_long)?;
        encoded =
            encoder.assuming(&body.guard, true, |encoder| encoder.block(&body.block)).map_err(too_long)?;
    }
    let Encoded { mut block, cut } = encoded;
    let expanded = body.clone();

    // A quantifier cannot range over the opaque and ordered types that are not value sorts.
    let sorted = parameters
        .iter()
        .filter(|parameter| parameter.ty.sort().is_some())
        .map(|parameter| parameter.id)
        .collect_vec();
    let (surely, possibly) = if cut.uses(&sorted) || guard.uses(&sorted) {
        let is_cut = build::all([guard.clone(), cut.clone()]);
        (
            encoder.holds(without(&is_cut, &sorted, false), span)?,
            encoder.may_hold(without(&is_cut, &sorted, true), span)?,
        )
    } else if build::is(&cut, false) {
        (cut.clone(), cut.clone())
    } else {
        let is_cut = build::all([encoder.holds(guard.clone(), span)?, cut.clone()]);
        (is_cut.clone(), is_cut)
    };

    // The model also has the steps that choose a value outside the instance.
    let free = free_parameters(protocol, parameters, &body.guard);
    let mut may_choose = build::truth(false);
    let mut does_choose = build::truth(false);
    let unknown = [&sorted[..], &free].concat();
    let assigns_any = chooses_value(protocol, &body.block);
    if !free.is_empty() || assigns_any {
        let conjuncts = body
            .guard
            .conjuncts()
            .into_iter()
            .take_while(|conjunct| !(conjunct.uses(&unknown) && may_fault(protocol, conjunct, &[])))
            .collect_vec();
        let weakened =
            conjuncts.iter().copied().filter(|conjunct| !conjunct.uses(&unknown)).cloned().collect();
        let weakened = encoder.expression(&Expr::all(weakened, Span::default()))?;

        let mut reasons = vec![build::truth(assigns_any)];
        for parameter in parameters.iter().filter(|parameter| free.contains(&parameter.id)) {
            let below = protocol.is_signed(&parameter.ty).then_some(Ordering::Less);
            for side in [Ordering::Greater].into_iter().chain(below) {
                let mut limits =
                    conjuncts.iter().filter_map(|conjunct| limit(protocol, conjunct, parameter.id, side));
                reasons.push(match limits.find(|limit| !limit.uses(&unknown)) {
                    Some(limit) => encoder.exceeds(limit)?,
                    None => build::truth(true),
                });
            }
        }
        may_choose = encoder.may_hold(build::all([weakened, build::any(reasons)]), span)?;
    }

    // They certainly exist if the guard accepts all such values, as in `t > n.term` or `!(id in used)`.
    let (dependent, others): (Vec<_>, Vec<_>) =
        body.guard.conjuncts().into_iter().cloned().partition(|conjunct| conjunct.uses(&unknown));
    if !dependent.is_empty() && dependent.iter().all(|conjunct| holds_beyond(protocol, conjunct, &free)) {
        let others = encoder.expression(&Expr::all(others, Span::default()))?;
        does_choose = encoder.holds(others, span)?;
    }

    // A prover cannot decide whether a computed number exceeds the bound, but either result excludes a deadlock.
    let is_computed = cut.contains(&|part| matches!(part.kind, ExprKind::Value(_) | ExprKind::Size(_)));
    let enabled = if is_computed && !cut.uses(&sorted) {
        for_some(protocol, parameters, encoder.holds(without(&guard, &sorted, false), span)?)
    } else {
        build::truth(false)
    };

    let faults =
        encoder.assuming(&body.guard, true, |encoder| encoder.without_bounded_writes(&body.block))?;
    let uncut = Body { guard: guard.clone(), block: faults };

    body.guard = if build::is(&cut, false) {
        guard
    } else {
        // A step that would be cut stays enabled if it has a fault, which its block then reports first.
        let tests = encoder.assuming(&body.guard, true, |encoder| encoder.fault_tests(&body.block))?;
        let is_disabled = build::all([cut.clone(), encoder.passes(&tests, span)?]);
        if !tests.is_empty() {
            block.insert(0, Statement::If(cut, tests, Vec::new()));
        }

        let mut bound = build::not(is_disabled);
        bound.mark_as_bound();
        Expr::all(vec![guard, bound], body.guard.span)
    };
    body.block = block;
    let either =
        |both: [Expr; 2]| build::any(both.map(|condition| for_some(protocol, parameters, condition)));
    let lacking = Lacking {
        surely: either([does_choose, surely]),
        possibly: either([may_choose, possibly]),
        enabled,
        uncut,
    };
    Ok((expanded, lacking))
}

/// Returns a number that `parameter` cannot pass to this `side` if `condition` holds, as the `2` in `k < 2`.
fn limit<'e>(
    protocol: &Protocol,
    condition: &'e Expr,
    parameter: LocalId,
    side: Ordering,
) -> Option<&'e Expr> {
    let ExprKind::Compare(comparison, sides) = &condition.kind else { return None };
    let [left, right] = &**sides;
    if !protocol.is_unbounded_number(&left.ty) || left.ty != right.ty {
        return None;
    }

    if left.is_local(parameter) && !holds(side as i64, *comparison, 0) {
        Some(right)
    } else if right.is_local(parameter) && !holds(0, *comparison, side as i64) {
        Some(left)
    } else {
        None
    }
}

/// Returns the condition that some values of `parameters` satisfy `condition`.
fn for_some(protocol: &Protocol, parameters: &[Local], condition: Expr) -> Expr {
    // Only a component type can be empty.
    let mut needed = parameters.to_vec();
    needed.retain(|parameter| condition.uses(&[parameter.id]) || protocol.is_actor(&parameter.ty));
    build::exists(&needed, condition)
}

/// Replaces the literals that use one of `names` by `truth`. So `true` weakens the condition, and `false` strengthens it.
fn without(condition: &Expr, names: &[LocalId], truth: bool) -> Expr {
    match &condition.kind {
        _ if !condition.uses(names) => condition.clone(),
        ExprKind::Not(inner) => build::not(without(inner, names, !truth)),
        ExprKind::And(operands) => build::all(operands.iter().map(|operand| without(operand, names, truth))),
        ExprKind::Or(operands) => build::any(operands.iter().map(|operand| without(operand, names, truth))),
        _ => build::truth(truth),
    }
}

/// Whether a block assigns `any` to a variable of a value sort.
fn chooses_value(protocol: &Protocol, block: &[Statement]) -> bool {
    let mut chooses = false;
    Statement::visit(block, &mut |statement| {
        if let Statement::Assign { place, value: None } = statement {
            chooses |= protocol.is_value_sort(&protocol.variables[place.variable].ty);
        }
    });
    chooses
}

/// An encoded block.
struct Encoded {
    /// The statements, which are valid unless `cut` holds.
    block: Vec<Statement>,
    /// The condition that an assignment has an index or a value above the bound. It has no fault.
    cut: Expr,
}

impl Encoder<'_> {
    /// Returns the condition that an encoded condition of the step at `span` is true and has no fault.
    fn holds(&mut self, condition: Expr, span: Span) -> Lowering<Expr> {
        let mut parts = Vec::new();
        for conjunct in condition.conjuncts() {
            parts.extend([self.is_defined(conjunct, span)?, conjunct.clone()]);
        }
        Ok(build::all(parts))
    }

    /// Returns the condition that an encoded condition of the step at `span` is true or has a fault.
    fn may_hold(&mut self, condition: Expr, span: Span) -> Lowering<Expr> {
        self.holds(build::not(condition), span).map(build::not)
    }

    fn block(&mut self, ideal: &[Statement]) -> Lowering<Encoded> {
        let mut block = Vec::new();
        let mut cuts = Vec::new();
        for statement in ideal {
            match statement {
                Statement::Assign { place, .. } if self.frozen.contains(&place.variable) => {
                    block.extend(self.fault_tests(std::slice::from_ref(statement))?)
                }
                Statement::Assign { place, value } => {
                    block.push(self.assignment(place, value.as_ref(), &mut cuts)?)
                }
                Statement::Let(name, value) if self.kept.contains(&name.id) => {
                    block.push(Statement::Let(name.clone(), self.expression(value)?))
                }
                Statement::Let(_, value) => block.extend(self.evaluating(value)?),

                Statement::If(test, then, otherwise) => {
                    let encoded = self.expression(test)?;
                    let then = self.assuming(test, true, |encoder| encoder.block(then))?;
                    let otherwise = self.assuming(test, false, |encoder| encoder.block(otherwise))?;

                    for (truth, cut) in [(true, then.cut), (false, otherwise.cut)] {
                        if !build::is(&cut, false) {
                            cuts.push(build::all([
                                self.holds(build::having(truth, encoded.clone()), test.span)?,
                                cut,
                            ]));
                        }
                    }
                    match encoded.kind {
                        ExprKind::Constant(truth) => {
                            block.extend(if truth == 1 { then.block } else { otherwise.block })
                        }
                        _ => block.push(Statement::If(encoded, then.block, otherwise.block)),
                    }
                }

                Statement::For(local, body) => {
                    let body = self.block(body)?;
                    cuts.push(build::exists(std::slice::from_ref(local), body.cut));
                    block.push(Statement::For(local.clone(), body.block));
                }
                Statement::Fail(..) => block.push(statement.clone()),
            }
        }

        let mut distinct: Vec<Expr> = Vec::new();
        for cut in cuts {
            if !distinct.iter().any(|other| is_same(other, &cut, &[])) {
                distinct.push(cut);
            }
        }
        Ok(Encoded { block, cut: build::any(distinct) })
    }

    /// Encodes a block, but keeps only the faults of each statement that stores or indexes by an element of a value sort.
    fn without_bounded_writes(&mut self, ideal: &[Statement]) -> Lowering<Vec<Statement>> {
        let protocol = self.protocol;
        let mut block = Vec::new();
        for statement in ideal.chunks(1) {
            let mut is_bounded = false;
            Statement::visit(statement, &mut |inner| {
                if let Statement::Assign { place, .. } = inner {
                    let variable = &protocol.variables[place.variable];
                    is_bounded |=
                        variable.indices.iter().chain([&variable.ty]).any(|ty| protocol.is_value_sort(ty));
                }
            });
            block.extend(if is_bounded {
                self.fault_tests(statement)?
            } else {
                self.block(statement)?.block
            });
        }
        Ok(block)
    }

    /// Returns a statement that has only the faults of `ideal`, unless there are none.
    pub(super) fn evaluating(&mut self, ideal: &Expr) -> Lowering<Option<Statement>> {
        let evaluation = self.evaluation(ideal)?;
        Ok(self.can_fault(&evaluation).then(|| Statement::Let(self.fresh(Type::BOOL), evaluation)))
    }

    /// Encodes an assignment, and appends the conditions under which it is cut to `cuts`.
    fn assignment(
        &mut self,
        target: &Place,
        value: Option<&Expr>,
        cuts: &mut Vec<Expr>,
    ) -> Lowering<Statement> {
        let (place, _) = self.place(target)?;
        let assignment =
            Statement::Assign { place, value: value.map(|value| self.expression(value)).transpose()? };

        // No set has a member beyond the bound, so removing one has no effect. But in an array of sets, a set beyond the
        // bound can have members.
        let is_removal =
            self.protocol.is_set(target.variable) && value.is_some_and(|value| build::is(value, false));
        let kept = if is_removal { self.protocol.dimensions(target.variable) } else { target.indices.len() };
        let (indices, removed) = target.indices.split_at(kept);
        let excesses: Vec<_> = removed.iter().map(|field| self.exceeds(field)).try_collect()?;
        let is_ignored = build::any(excesses);

        for number in indices.iter().chain(value) {
            let exceeds = self.exceeds(number)?;
            if !build::is(&exceeds, false) {
                let conditions = build::all([build::not(is_ignored.clone()), self.evaluation(number)?]);
                cuts.push(build::all([self.holds(conditions, target.span)?, exceeds]));
            }
        }

        if build::is(&is_ignored, false) {
            return Ok(assignment);
        }
        let faults = self.evaluating(&Expr::read(target.clone(), Type::BOOL))?;
        Ok(Statement::If(is_ignored, Vec::from_iter(faults), vec![assignment]))
    }
}
