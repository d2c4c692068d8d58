//! A candidate lemma, and its formula.
//!
//! A candidate says that no binding of its *scope* satisfies its *cube*. With the scope "a member `m` of `assigns`" and the cube
//! `m.job.token < m.token`, its formula is `forall m in assigns: m.job.token >= m.token`.

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::model::{
    self as source, Arithmetic, Expr, ExprKind, Local, LocalId, build,
};

use super::terms::{Condition, Form, LiteralId, TermId, Terms};
use crate::model::Model;
use crate::model::fields::{FieldId, Storage};
use crate::model::types::{Kind, NONE, TypeRef, Value};

/// The values of one binder of a scope. Sets come first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Range {
    /// The members of a set. The binder has a name for each field.
    Members(FieldId),
    Values(TypeRef),
}

/// The binders of a candidate, in ascending order.
pub(super) type Scope = Vec<Range>;

/// The claim that too few components satisfy some literals. These have one more name than the scope.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Shortage {
    /// The position of a threshold of the model.
    pub(super) threshold: usize,
    pub(super) conjunction: Vec<LiteralId>,
}

/// A set of states that a lemma would exclude.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Candidate {
    pub(super) scope: Scope,
    pub(super) cube: Vec<LiteralId>,
    /// A further conjunct of the cube.
    pub(super) shortage: Option<Shortage>,
}

impl Range {
    /// Returns the types of its names.
    pub(super) fn types<'t>(&'t self, model: &'t Model<'_>) -> &'t [TypeRef] {
        match self {
            Range::Members(set) => &model.fields[*set].operands,
            Range::Values(ty) => std::slice::from_ref(ty),
        }
    }
}

/// Returns the names of each binder of a scope.
pub(super) fn names(model: &Model<'_>, terms: &mut Terms, scope: &[Range]) -> Vec<Vec<TermId>> {
    let mut positions = 0..;
    let mut all = Vec::new();
    for range in scope {
        all.push(
            range
                .types(model)
                .iter()
                .zip(&mut positions)
                .map(|(ty, position)| terms.name(position, *ty))
                .collect(),
        );
    }
    all
}

impl Candidate {
    /// Lists its literals, with those that it counts.
    pub(super) fn literals(&self) -> impl Iterator<Item = LiteralId> {
        self.cube.iter().chain(self.shortage.iter().flat_map(|shortage| &shortage.conjunction)).copied()
    }

    /// Returns the same candidate with its literals in a fixed order.
    pub(super) fn normalized(&self) -> Candidate {
        let mut normal = self.clone();
        normal.cube.sort();
        normal.shortage.iter_mut().for_each(|shortage| shortage.conjunction.sort());
        normal
    }

    /// Returns the fields that it reads, in ascending order.
    pub(super) fn fields(&self, terms: &Terms) -> Vec<FieldId> {
        let sets = self
            .scope
            .iter()
            .filter_map(|range| if let Range::Members(set) = range { Some(*set) } else { None });
        let read = terms.parts(self.literals()).into_iter().filter_map(|term| terms.field(term));
        sets.chain(read).sorted().dedup().collect()
    }

    /// Returns the invariant that excludes it.
    pub(super) fn invariant(&self, model: &Model<'_>, terms: &Terms) -> Expr {
        let mut types = self.scope.iter().flat_map(|range| range.types(model)).copied().collect_vec();
        types.extend(self.shortage.iter().map(|shortage| model.thresholds[shortage.threshold].ty));
        let local = |(position, ty): (usize, &TypeRef)| {
            Local::new(LocalId::new(position), String::new(), model.types[*ty].declared.clone())
        };
        let locals = types.iter().enumerate().map(local).collect_vec();
        let mut writer =
            Writer { model, terms, locals: &locals, tests: IndexMap::new(), next_id: locals.len() };

        // The cheap tests come first, and each comes as soon as its names are bound.
        let rank = |literal: &&LiteralId| match terms.condition(**literal) {
            Condition::Among(..) => 0,
            Condition::Equal(_) => 1,
            Condition::Different(_) | Condition::Below(..) => 2,
        };
        self.cube.iter().sorted_by_key(rank).for_each(|literal| writer.add(*literal));
        writer
            .tests
            .sort_by(|left, _, right, _| terms.literal(*left).level.cmp(&terms.literal(*right).level));

        let mut premises = writer.tests.values().cloned().collect_vec();
        let conclusion = match &self.shortage {
            Some(shortage) => writer.quorum(shortage),
            None => build::not(premises.pop().unwrap_or(build::truth(true))),
        };
        let mut formula = build::any([build::not(build::all(premises)), conclusion]);

        let mut end = locals.len() - usize::from(self.shortage.is_some());
        for range in self.scope.iter().rev() {
            let own = &locals[end - range.types(model).len()..end];
            if let Range::Members(set) = range {
                formula = build::any([
                    build::not(build::read(model.protocol, set.variable(), build::values(own))),
                    formula,
                ]);
            }
            formula = build::forall(own, formula);
            end -= own.len();
        }
        formula
    }
}

/// Writes literals as expressions of the protocol.
struct Writer<'w> {
    model: &'w Model<'w>,
    terms: &'w Terms,
    locals: &'w [Local],
    /// The literals so far. Each comes after those under which its terms are defined.
    tests: IndexMap<LiteralId, Expr>,
    next_id: usize,
}

impl Writer<'_> {
    /// Returns the claim that enough components satisfy the literals of a shortage.
    fn quorum(&mut self, shortage: &Shortage) -> Expr {
        let outer = self.tests.len();
        shortage.conjunction.iter().for_each(|literal| self.add(*literal));
        let condition = build::all(self.tests.split_off(outer).into_values());

        let counted = self.locals[self.locals.len() - 1].clone();
        let ty = self.model.protocol.count_type(counted.ty.component().expect("components are counted"));
        let count = Expr { ty, ..build::condition(ExprKind::Sum(counted, condition.into())) };
        self.model.thresholds[shortage.threshold].template.filled(&[count], &mut self.next_id)
    }

    fn add(&mut self, literal: LiteralId) {
        if self.tests.contains_key(&literal) {
            return;
        }
        let condition = self.terms.condition(literal);
        let sides = condition.terms().iter().map(|term| self.term(*term)).collect_vec();
        let [left, right] = [sides[0].clone(), sides[sides.len() - 1].clone()];

        let test = match condition {
            Condition::Among(term, values) => self.among(left, self.terms.term(*term).ty, values),
            Condition::Equal(_) => build::equal(left, right),
            Condition::Different(_) => build::compare(left, Comparison::NotEqual, right),
            Condition::Below(_, 0)
                if self.model.protocol.natural(&left.ty).is_some() && build::is(&left, false) =>
            {
                build::compare(right, Comparison::NotEqual, left)
            }
            Condition::Below(_, ..0) => {
                build::compare(shifted(left, Arithmetic::Add), Comparison::Less, right)
            }
            Condition::Below(_, 0) => build::compare(left, Comparison::Less, right),
            Condition::Below(_, 1) => build::compare(left, Comparison::AtMost, right),
            Condition::Below(_, 2..) => {
                build::compare(left, Comparison::AtMost, shifted(right, Arithmetic::Add))
            }
        };
        self.tests.insert(literal, test);
    }

    fn among(&self, term: Expr, ty: TypeRef, values: &[Value]) -> Expr {
        let ty = &self.model.types[ty];
        if ty.kind == Kind::Bool {
            return build::having(values[0] == 1, term);
        }
        let is = |value: &Value| build::equal(term.clone(), build::constant((*value).into(), &ty.declared));
        let others = ty.listed.iter().filter(|value| !values.contains(value)).collect_vec();
        if others.len() < values.len() {
            build::not(build::any(others.into_iter().map(is)))
        } else {
            build::any(values.iter().map(is))
        }
    }

    fn term(&mut self, id: TermId) -> Expr {
        let terms = self.terms;
        let operands = terms.operands(id).iter().map(|operand| self.term(*operand)).collect_vec();
        terms.term(id).tests.iter().for_each(|test| self.add(*test));

        let ty = &self.model.types[terms.term(id).ty].declared;
        match terms.form(id) {
            Form::Name(position) => build::value(&self.locals[*position]),
            Form::Constant(NONE) if ty.is_optional => build::none(),
            Form::Constant(value) => build::constant((*value).into(), &ty.domain.clone().into()),
            Form::Predecessor(_) => shifted(operands[0].clone(), Arithmetic::Subtract),
            Form::Read(field, _) => match &self.model.fields[*field].storage {
                Storage::Defined(definition) => definition.template.filled(&operands, &mut self.next_id),
                Storage::Tuples { relation, .. } => build::condition(ExprKind::Related(
                    relation.expect("no slice has an interaction"),
                    operands,
                )),
                _ => build::read(self.model.protocol, field.variable(), operands),
            },
        }
    }
}

/// Adds 1 to a natural number, or subtracts it.
fn shifted(number: Expr, operator: Arithmetic) -> Expr {
    let ty: source::Type = number.ty.clone();
    Expr { ty, ..build::condition(ExprKind::Arithmetic(operator, [number, build::integer(1)].into())) }
}
