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
use crate::lower::steps::stale;
use crate::model::notation::DataType;
use crate::model::{Expr, Place, Protocol, Statement, VariableId};

/// A declared number, or an array of numbers, that is a statistic unless something reads it.
pub(super) struct Candidate<'a> {
    pub(super) name: &'a str,
    id: VariableId,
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
            found.insert(id, Candidate { name: &variable.name, id, owner, assignments: Vec::new() });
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

/// Keeps the `candidates` whose steps test for the same stale reads when all their assignments are removed. `whole` is the
/// meaning of `model`.
///
/// A removed read may have had a test. It may also have been the reason why the other reads in its block get the assigned
/// value, and need none.
pub(super) fn retain_with_same_tests(
    candidates: &mut Vec<Candidate<'_>>,
    model: &Model,
    whole: &Protocol,
    constants: &Constants,
) {
    // The declarations stay, so that the ids of both protocols agree.
    let pruned = without_assignments(model, candidates);
    let Some(pruned) = lower(&pruned, constants).protocol else { return candidates.clear() };
    let has_same_ids = have_same_ids(whole, &pruned);

    for (before, after) in ideal_blocks(whole).into_iter().zip_eq(ideal_blocks(&pruned)) {
        let is_comparable = has_same_ids || !stale::has_tests(before);
        if is_comparable && stale::have_same_tests(before, after) {
            // A removed `if` may fail for a variant in whose case it has no assignment.
            if failing_tests(whole, before) != failing_tests(&pruned, after) {
                return candidates.clear();
            }
            continue;
        }
        Statement::visit(before, &mut |statement| {
            if let Statement::Assign { place, .. } = statement {
                candidates.retain(|candidate| candidate.id != place.variable);
            }
        });
    }
}

/// Whether two protocols number their variables, types and symbols alike. A loop can introduce a type or a symbol.
fn have_same_ids(left: &Protocol, right: &Protocol) -> bool {
    let variables = |protocol: &Protocol| {
        // The numerals come last, and no ideal block reads them.
        let count = protocol.variables.len() - protocol.value_sorts.numerals.len();
        protocol.variables.iter().take(count).map(|it| it.name.clone()).collect_vec()
    };
    let types =
        |protocol: &Protocol| protocol.architecture.types.iter().map(|it| it.name.clone()).collect_vec();
    variables(left) == variables(right) && types(left) == types(right) && left.symbols == right.symbols
}

/// Returns the blocks of all steps, without the effects of bounds.
pub(super) fn ideal_blocks(protocol: &Protocol) -> Vec<&[Statement]> {
    protocol.written_bodies().into_iter().map(|body| &body.block[..]).collect()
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
