//! Finds the unbounded numbers whose assignments cannot fail, and removes these from a syntax tree.
//!
//! Such an assignment neither disables its step nor changes another variable. So if nothing else mentions the number, it
//! is a *statistic*, and the model has the same runs without it.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_syntax::ast::data::{Behavior, Block, StatementKind, Variables};
use paramcheck_rewriting_syntax::ast::{ComponentItem, Item, Model};
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use crate::lower::encoding::beyond::may_fault;
use crate::lower::lower;
use crate::model::notation::DataType;
use crate::model::{Expr, Place, Protocol, Statement};

/// A declared number, or an array of numbers, that is a statistic unless something reads it.
pub(super) struct Candidate<'a> {
    pub(super) name: &'a str,
    /// The name of the component type that declares it; `None` if it is shared.
    owner: Option<&'a str>,
    /// The positions of the targets of its assignments. The name would not do: it also selects an assignment that lowering
    /// has reduced to its runtime error, which must stay.
    assignments: Vec<Span>,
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
            let owner = variable.owner.map(|ty| protocol.architecture.types[ty].name.as_str());
            found.insert(id, Candidate { name: &variable.name, owner, assignments: Vec::new() });
        }
    }

    for body in protocol.value_sorts.ideal.iter().flat_map(|bodies| bodies.iter()) {
        for outermost in body.block.chunks(1) {
            let is_removable = failing_tests(protocol, outermost) == 0;
            Statement::visit(outermost, &mut |statement| {
                let Statement::Assign { place, value } = statement else { return };
                if !is_removable || value.as_ref().is_none_or(|value| !is_safe(protocol, place, value)) {
                    found.remove(&place.variable);
                } else if let Some(candidate) = found.get_mut(&place.variable) {
                    candidate.assignments.push(place.span);
                }
            });
        }
    }
    found.into_values().collect()
}

/// Returns the number of statements other than assignments that may fail. They matter because an `if` or a loop is
/// removed with its last assignment, and because lowering wraps some assignments in a test.
fn failing_tests(protocol: &Protocol, block: &[Statement]) -> usize {
    let mut count = 0;
    Statement::visit(block, &mut |statement| {
        let may_fail = match statement {
            Statement::If(operand, ..) | Statement::Let(_, operand) => may_fault(protocol, operand, &[]),
            Statement::Fail(..) => true,
            Statement::Assign { .. } | Statement::For(..) => false,
        };
        count += usize::from(may_fail);
    });
    count
}

/// Whether an ideal assignment has no runtime error in any state.
fn is_safe(protocol: &Protocol, place: &Place, value: &Expr) -> bool {
    let ty = &protocol.variables[place.variable].ty;
    let target = Expr::read(place.clone(), ty.clone());
    !may_fault(protocol, &target, &[])
        && !may_fault(protocol, value, &[])
        && !protocol.may_be_outside(value, ty, &[])
}

/// Whether each step of `model` keeps its runtime errors if the assignments of `candidates` are removed. `whole` is its meaning.
///
/// A removed `if` may fail for a variant in whose case it has no assignment.
pub(super) fn keeps_failing_tests(
    candidates: &[Candidate<'_>],
    model: &Model,
    whole: &Protocol,
    constants: &Constants,
) -> bool {
    let Some(pruned) = lower(&without_assignments(model, candidates), constants).protocol else {
        return false;
    };
    let mut bodies = whole.written_bodies().into_iter().zip_eq(pruned.written_bodies());
    bodies.all(|(before, after)| failing_tests(whole, &before.block) == failing_tests(&pruned, &after.block))
}

/// Returns `model` without the declarations and the assignments of `candidates`.
pub(super) fn without(model: &Model, candidates: &[Candidate<'_>]) -> Model {
    let mut model = without_assignments(model, candidates);
    model.items.retain_mut(|item| match item {
        Item::Variables(variables) => prune_declaration(variables, None, candidates),
        Item::Component(component) => {
            let owner = Some(component.name.text.as_str());
            component.items.retain_mut(|part| match part {
                ComponentItem::Variables(variables) => prune_declaration(variables, owner, candidates),
                _ => true,
            });
            true
        }
        _ => true,
    });
    model
}

/// Removes the `candidates` from a declaration in the type `owner`. Returns whether any variable remains.
fn prune_declaration(variables: &mut Variables, owner: Option<&str>, candidates: &[Candidate<'_>]) -> bool {
    let is_candidate = |name: &str| candidates.iter().any(|it| it.owner == owner && it.name == name);
    variables.declared.retain(|variable| !is_candidate(&variable.name.text));
    !variables.declared.is_empty()
}

fn without_assignments(model: &Model, candidates: &[Candidate<'_>]) -> Model {
    let assignments = candidates.iter().flat_map(|candidate| &candidate.assignments);
    let removed = Removed(assignments.copied().collect());

    let mut model = model.clone();
    for item in &mut model.items {
        match item {
            Item::Action(action) => removed.prune_step(&mut action.behavior),
            Item::Procedure(procedure) => {
                removed.prune_block(&mut procedure.body);
            }
            Item::Component(component) => {
                for part in &mut component.items {
                    if let ComponentItem::Transition(transition) = part {
                        removed.prune_step(&mut transition.behavior);
                    }
                }
            }
            _ => {}
        }
    }
    model
}

/// The positions of the assignments to remove. A function that returns a Boolean reports whether its argument remains.
struct Removed(BTreeSet<Span>);

impl Removed {
    fn is_within(&self, outer: Span) -> bool {
        let next = self.0.range(Span::new(outer.start, outer.start)..).next();
        next.is_some_and(|span| span.end <= outer.end)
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
            StatementKind::Assert(_) | StatementKind::Let(..) | StatementKind::Call(..) => true,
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
