//! The parts of a model that a lemma may quote: its quantified conditions, and its comparisons with counts.
//!
//! A *definition* names such a condition, with its greatest terms as operands. The guard
//! `2 * count(j in Node: j.vote == m.src) > #Node` defines `elected(x)`, and applies it to `m.src`. It also has the *threshold*
//! `2 * _ > #Node`, with which a lemma may compare another count.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::model::{self as source, Expr, ExprKind, Local, LocalId, build, is_same};

use super::compile::{Compiler, Origin};
use super::evaluate::Evaluator;
use super::fields::{Field, FieldId, Storage};
use super::node::{Defined, Node, Slot, Statement};
use super::types::{TypeRef, Value};
use super::{Model, State, Step, Unsupported};
use crate::tuning::instances::MAX_COMPONENTS;

/// A condition on some operands.
pub(crate) struct Definition {
    /// The condition. The operands are in the first slots.
    pub(crate) body: Node,
    pub(crate) template: Template,
    /// The component type that it counts, if any.
    pub(crate) counted: Option<TypeRef>,
}

/// An expression of the protocol with holes. These are its only free names, and their ids are their positions.
pub(crate) struct Template {
    expression: Expr,
    /// The number of the ids that it uses.
    ids: usize,
}

/// A lower bound on a count of the components of a type.
pub(crate) struct Threshold {
    pub(crate) ty: TypeRef,
    /// The condition that the count in the first slot reaches it.
    test: Node,
    pub(crate) template: Template,
}

/// A count that a step waits for before it assigns a field. An invariant may say that the count is still reached.
pub(crate) struct Provenance {
    pub(crate) field: FieldId,
    /// The parameter that each operand of the assignment is, if any.
    pub(crate) operands: Vec<Option<Slot>>,
    pub(crate) test: Node,
}

/// Whether a number is computed from a sum.
pub(super) fn has_sum(number: &Expr) -> bool {
    match &number.kind {
        ExprKind::Sum(..) => true,
        ExprKind::Arithmetic(_, sides) => sides.iter().any(has_sum),
        ExprKind::Value(inner) => has_sum(inner),
        _ => false,
    }
}

/// Lists the counts that justify the unconditional assignments of a step.
pub(super) fn provenances(step: &Step) -> Vec<Provenance> {
    let mut all = Vec::new();
    for statement in &step.block {
        let Statement::Assign { field, operands, .. } = statement else { continue };
        let slot = |operand: &Node| if let Node::Name(slot) = operand { Some(*slot) } else { None };
        let operands = operands.iter().map(slot).collect_vec();

        for test in &step.guard.conjuncts {
            let is_count =
                matches!(test, Node::Defined(defined) if matches!(defined.condition, Node::Compare(..)));
            let mut parameters = step.guard.names.iter();
            if is_count && parameters.all(|name| operands.contains(&Some(name.slot)) || !test.uses(name.slot))
            {
                all.push(Provenance { field: *field, operands: operands.clone(), test: test.clone() });
            }
        }
    }
    all
}

impl Template {
    /// Fills the holes. The bound names get the ids from `next_id` on, which is advanced.
    pub(crate) fn filled(&self, operands: &[Expr], next_id: &mut usize) -> Expr {
        let mut expression = self.expression.clone();
        expression.shift_names(*next_id);
        fill(&mut expression, *next_id, operands);
        *next_id += self.ids;
        expression
    }
}

fn fill(expression: &mut Expr, first_hole: usize, operands: &[Expr]) {
    match expression.kind {
        ExprKind::Local(id) if id.index() - first_hole < operands.len() => {
            *expression = operands[id.index() - first_hole].clone();
        }
        _ => expression.operands_mut().into_iter().for_each(|part| fill(part, first_hole, operands)),
    }
}

fn hole(position: usize, ty: &source::Type) -> Local {
    Local::new(LocalId::new(position), String::new(), ty.clone())
}

/// The state of turning a condition into a template.
struct Abstraction<'e> {
    /// The terms that become holes.
    operands: Vec<&'e Expr>,
    /// The names that are bound around the current part, each with its new id.
    bound: Vec<(LocalId, LocalId)>,
    next_id: usize,
}

impl<'e> Abstraction<'e> {
    /// The first id of a bound name, which is also the greatest number of operands.
    const FIRST_BOUND: usize = 8;

    fn abstracted(&mut self, part: &'e Expr, model: &Model<'_>) -> Expr {
        if self.is_operand(part, model) {
            let known = self.operands.iter().position(|other| is_same(other, part, &[]));
            self.operands.extend(known.is_none().then_some(part));
            return build::value(&hole(known.unwrap_or(self.operands.len() - 1), &part.ty));
        }

        let outer = self.bound.len();
        let mut result = part.clone();
        match &mut result.kind {
            ExprKind::Local(id) => {
                *id = self.bound.iter().rfind(|(old, _)| old == id).expect("it is bound").1
            }
            ExprKind::Quantified(_, local, _) | ExprKind::Sum(local, _) => {
                let new = LocalId::new(self.next_id);
                self.next_id += 1;
                self.bound.push((std::mem::replace(&mut local.id, new), new));
            }
            _ => {}
        }
        for (new, old) in result.operands_mut().into_iter().zip_eq(part.operands()) {
            *new = self.abstracted(old, model);
        }
        self.bound.truncate(outer);
        result
    }

    /// Whether `part` is a name or a reference that depends on no bound name. Conditions, lengths and parameters stay inside.
    fn is_operand(&self, part: &Expr, model: &Model<'_>) -> bool {
        let protocol = model.protocol;
        let is_plain = part.ty == source::Type::BOOL || part.ty.ends().is_some();
        let is_term = match &part.kind {
            ExprKind::Local(_) => true,
            ExprKind::Read(place) => {
                !is_plain
                    && protocol.cells(place.variable).is_none()
                    && !protocol.is_arithmetic(place.variable)
            }
            ExprKind::Arithmetic(..) | ExprKind::If(_) => !is_plain,
            _ => false,
        };
        let is_inner = |inner: &Expr| {
            inner.kind.bound_name().is_some() || self.bound.iter().any(|(old, _)| inner.is_local(*old))
        };
        is_term && !part.contains(&is_inner)
    }
}

impl Compiler<'_, '_> {
    /// Adds the definition of `whole` to a `condition` that it was compiled to, or to its negation.
    pub(super) fn defined(&mut self, whole: &Expr, condition: Node) -> Result<Node, Unsupported> {
        if matches!(self.origin, Origin::Plain | Origin::Candidate) {
            return Ok(condition);
        }

        let mut abstraction =
            Abstraction { operands: Vec::new(), bound: Vec::new(), next_id: Abstraction::FIRST_BOUND };
        let expression = abstraction.abstracted(whole, self.model);
        let Abstraction { operands, next_id, .. } = abstraction;
        if operands.len() > Abstraction::FIRST_BOUND {
            return Ok(condition);
        }

        let holes =
            operands.iter().enumerate().map(|(position, operand)| hole(position, &operand.ty)).collect_vec();
        let field = self.model.define(&holes, Template { expression, ids: next_id })?;
        Ok(Node::Defined(Defined { field, operands: self.nodes(operands)?, condition }.into()))
    }
}

impl Model<'_> {
    /// Compiles a template, with its `holes` in the first slots. Also returns their types.
    fn compiled(
        &mut self,
        holes: &[Local],
        template: &Template,
    ) -> Result<(Vec<TypeRef>, Node), Unsupported> {
        let mut compiler = Compiler::new(self, Origin::Plain);
        let mut types = Vec::new();
        for hole in holes {
            types.push(compiler.bind(hole)?.ty);
        }
        Ok((types, compiler.node(&template.expression)?))
    }

    fn define(&mut self, holes: &[Local], template: Template) -> Result<FieldId, Unsupported> {
        let key = self.compiled(holes, &template)?;
        if let Some(known) = self.definitions.get(&key) {
            return Ok(*known);
        }

        let mut counted = None;
        template.expression.visit(&mut |part| {
            if let ExprKind::Sum(local, _) = &part.kind
                && self.protocol.is_actor(&local.ty)
            {
                counted.get_or_insert(source::Type::from(local.ty.domain.clone()));
            }
        });
        let counted = counted.map(|ty| self.type_of(&ty));

        let storage = Storage::Defined(Definition { body: key.1.clone(), template, counted }.into());
        let field = self.fields.push(Field::derived(key.0.clone(), self.truth_type(), storage));
        self.definitions.insert(key, field);
        Ok(field)
    }

    /// Records the threshold of a comparison, if that has one count of components, and no step changes the rest.
    pub(super) fn note_threshold(&mut self, whole: &Expr) -> Result<(), Unsupported> {
        let ExprKind::Compare(comparison, sides) = &whole.kind else { return Ok(()) };
        let is_lower_bound = match comparison {
            Comparison::Greater | Comparison::AtLeast => has_sum(&sides[0]),
            Comparison::Less | Comparison::AtMost => !has_sum(&sides[0]),
            Comparison::Equal | Comparison::NotEqual => return Ok(()),
        };

        let mut test = whole.clone();
        let mut sums = Vec::new();
        take_sums(&mut test, &mut sums);
        let [Expr { kind: ExprKind::Sum(local, body), ty: count_type, .. }] = &sums[..] else {
            return Ok(());
        };
        let has_free_name = whole.operands().iter().any(|side| has_name_outside_sums(side));
        if !self.protocol.is_actor(&local.ty) || body.ty != source::Type::BOOL || has_free_name {
            return Ok(());
        }

        let template = Template { expression: build::having(is_lower_bound, test), ids: 1 };
        let (_, test) = self.compiled(&[hole(0, count_type)], &template)?;
        let ty = self.type_of(&local.ty.domain.clone().into());
        if self.is_rigid(&test) && !self.thresholds.iter().any(|known| known.ty == ty && known.test == test) {
            self.thresholds.push(Threshold { ty, test, template });
        }
        Ok(())
    }

    /// Returns the least count that reaches a threshold in `state`, or one above all possible counts.
    pub(crate) fn quorum(&self, threshold: &Threshold, state: &State) -> u32 {
        let mut evaluator = Evaluator::new(self, state);
        let is_too_small = |count: &Value| {
            evaluator.names[0] = *count;
            !evaluator.holds(&threshold.test)
        };
        (0..=MAX_COMPONENTS as Value).take_while(is_too_small).count() as u32
    }
}

/// Replaces the outermost sums by the first hole.
fn take_sums(part: &mut Expr, sums: &mut Vec<Expr>) {
    if let ExprKind::Sum(..) = part.kind {
        sums.push(std::mem::replace(part, build::value(&hole(0, &part.ty))));
    } else {
        part.operands_mut().into_iter().for_each(|inner| take_sums(inner, sums));
    }
}

fn has_name_outside_sums(part: &Expr) -> bool {
    match part.kind {
        ExprKind::Sum(..) => false,
        ExprKind::Local(_) => true,
        _ => part.operands().into_iter().any(has_name_outside_sums),
    }
}
