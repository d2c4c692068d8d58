//! Finds the unbounded numbers whose assignments cannot fail, and removes these from a syntax tree.
//!
//! Such an assignment neither disables its step nor changes another variable. So if nothing else mentions the number, it
//! is a *statistic*, and the model has the same runs without it.

use std::collections::BTreeSet;

use paramcheck_rewriting_syntax::ast::data::{Behavior, Block, StatementKind, Variables};
use paramcheck_rewriting_syntax::ast::{ComponentItem, Item, Model};
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use crate::lower::encoding::beyond::may_fault;
use crate::lower::steps::stale;
use crate::model::notation::DataType;
use crate::model::{Expr, Place, Protocol, Statement};

/// A declared number, or an array of numbers, that is a statistic unless something reads it.
pub(super) struct Candidate<'a> {
    pub(super) name: &'a str,
    /// The positions of its name in the declaration, and of the targets of its assignments.
    spans: Vec<Span>,
}

/// Returns the variables of an unbounded type of numbers whose assignments can be removed.
pub(super) fn candidates(protocol: &Protocol) -> Vec<Candidate<'_>> {
    let mut found = FxHashMap::default();
    for (&id, declared) in &protocol.names.declared {
        let variable = &protocol.variables[id];

        // Without such an index, an opaque type would have no bound, and a cycle could rename its values.
        let is_opaque = |index| protocol.is_value_sort(index) && !protocol.is_unbounded_number(index);
        if matches!(declared, DataType::Scalar(ty) if protocol.is_unbounded_number(ty) && !ty.is_optional)
            && !variable.indices.iter().any(is_opaque)
        {
            found.insert(id, Candidate { name: &variable.name, spans: vec![variable.span] });
        }
    }

    for body in protocol.value_sorts.ideal.iter().flat_map(|bodies| bodies.iter()) {
        // The test for a stale read precedes its statement, and would disappear with that.
        let has_stale_tests = stale::has_tests(&body.block);
        for outermost in body.block.chunks(1) {
            let is_removable = !has_stale_tests && !has_failing_test(protocol, outermost);
            Statement::visit(outermost, &mut |statement| {
                let Statement::Assign { place, value } = statement else { return };
                if !is_removable || value.as_ref().is_none_or(|value| !is_safe(protocol, place, value)) {
                    found.remove(&place.variable);
                } else if let Some(candidate) = found.get_mut(&place.variable) {
                    candidate.spans.push(place.span);
                }
            });
        }
    }
    found.into_values().collect()
}

/// Whether a block may fail outside its assignments. That matters because an `if` or a loop is removed with its last
/// assignment, and because lowering wraps some assignments in a test.
fn has_failing_test(protocol: &Protocol, block: &[Statement]) -> bool {
    let mut may_fail = false;
    Statement::visit(block, &mut |statement| {
        may_fail |= match statement {
            Statement::If(operand, ..) | Statement::Let(_, operand) => may_fault(protocol, operand),
            Statement::Fail(..) => true,
            Statement::Assign { .. } | Statement::For(..) => false,
        };
    });
    may_fail
}

/// Whether an ideal assignment has no runtime error in any state.
fn is_safe(protocol: &Protocol, place: &Place, value: &Expr) -> bool {
    let ty = &protocol.variables[place.variable].ty;
    let target = Expr::read(place.clone(), ty.clone());
    !may_fault(protocol, &target) && !may_fault(protocol, value) && !protocol.may_be_outside(value, ty)
}

/// Returns `model` without the declarations and the assignments of `candidates`.
pub(super) fn without(model: &Model, candidates: &[Candidate<'_>]) -> Model {
    let removed = Removed(candidates.iter().flat_map(|candidate| &candidate.spans).copied().collect());
    let mut model = model.clone();
    model.items.retain_mut(|item| {
        match item {
            Item::Variables(variables) => return removed.prune_declaration(variables),
            Item::Action(action) => removed.prune_step(&mut action.behavior),
            Item::Component(component) => component.items.retain_mut(|part| removed.prune_part(part)),
            _ => {}
        }
        true
    });
    model
}

/// The positions of the declarations and the assignments to remove. A function that returns a Boolean reports whether
/// its argument remains.
struct Removed(BTreeSet<Span>);

impl Removed {
    fn is_within(&self, outer: Span) -> bool {
        let next = self.0.range(Span::new(outer.start, outer.start)..).next();
        next.is_some_and(|span| span.end <= outer.end)
    }

    fn prune_part(&self, part: &mut ComponentItem) -> bool {
        match part {
            ComponentItem::Variables(variables) => return self.prune_declaration(variables),
            ComponentItem::Transition(transition) => self.prune_step(&mut transition.behavior),
            _ => {}
        }
        true
    }

    fn prune_declaration(&self, variables: &mut Variables) -> bool {
        variables.declared.retain(|variable| !self.0.contains(&variable.name.span));
        !variables.declared.is_empty()
    }

    fn prune_step(&self, behavior: &mut Behavior) {
        behavior.block.take_if(|block| !self.prune_block(block));
    }

    fn prune_block(&self, block: &mut Block) -> bool {
        block.statements.retain_mut(|statement| {
            !self.is_within(statement.span) || self.prune_statement(&mut statement.kind)
        });
        !block.statements.is_empty()
    }

    /// Prunes a statement that is or contains one of the assignments.
    fn prune_statement(&self, statement: &mut StatementKind) -> bool {
        match statement {
            StatementKind::Assign(_) | StatementKind::Update(..) => false,
            StatementKind::Assert(_) | StatementKind::Let(..) => true,
            StatementKind::For(_, body) => self.prune_block(body),
            StatementKind::If(branches, otherwise) => {
                let mut remains = false;
                for block in branches.iter_mut().map(|(_, block)| block).chain(otherwise) {
                    remains |= self.prune_block(block);
                }
                remains
            }
        }
    }
}
