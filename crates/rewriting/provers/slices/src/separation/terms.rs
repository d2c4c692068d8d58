//! The terms and the literals of candidates. Each is stored once, so that tables can cache its values.
//!
//! A term such as `m.dst.seen[m.shard]` is *undefined* where it would have a runtime error, or read an unused cell. A literal
//! with an undefined term is false. The formula of a candidate gets the tests for that.

use indexmap::IndexMap;
use paramcheck_base::define_index;
use paramcheck_base::index::Idx;
use rustc_hash::FxBuildHasher;
use smallvec::SmallVec;

use crate::model::evaluate::Operands;
use crate::model::fields::{FieldId, Use};
use crate::model::types::{Kind, NONE, TypeRef, UNDEFINED, Value};
use crate::model::{Model, State};
use crate::tuning::costs::{self, Cost};

define_index! {
    /// A term.
    pub(crate) struct TermId;
    /// A literal.
    pub(crate) struct LiteralId;
}

/// The form of a term.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum Form {
    /// The bound name at this position.
    Name(usize),
    Constant(Value),
    Predecessor(TermId),
    Read(FieldId, SmallVec<[TermId; 4]>),
}

/// The static properties of a term, such as its type and its cost.
pub(super) struct Term {
    pub(super) ty: TypeRef,
    pub(super) cost: Cost,
    /// The position of its last name.
    pub(super) level: Option<usize>,
    /// The literals under which it is defined, given that its operands are.
    pub(super) tests: Vec<LiteralId>,
}

/// The form of a literal.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum Condition {
    /// The term has one of these values, which are in ascending order.
    Among(TermId, SmallVec<[Value; 4]>),
    Equal([TermId; 2]),
    Different([TermId; 2]),
    /// The first term is less than the second plus a constant.
    Below([TermId; 2], Value),
}

/// The static properties of a literal, such as its cost.
pub(super) struct Literal {
    pub(super) cost: Cost,
    pub(super) level: Option<usize>,
}

/// All terms and literals so far.
#[derive(Default)]
pub(super) struct Terms {
    terms: IndexMap<(Form, TypeRef), Term, FxBuildHasher>,
    literals: IndexMap<Condition, Literal, FxBuildHasher>,
}

impl Condition {
    pub(super) fn less(left: TermId, right: TermId) -> Condition {
        Condition::Below([left, right], 0)
    }

    pub(super) fn at_most(left: TermId, right: TermId) -> Condition {
        Condition::Below([left, right], 1)
    }

    pub(super) fn is(term: TermId, value: Value) -> Condition {
        Condition::Among(term, [value][..].into())
    }

    pub(super) fn terms(&self) -> &[TermId] {
        match self {
            Condition::Among(term, _) => std::slice::from_ref(term),
            Condition::Equal(sides) | Condition::Different(sides) | Condition::Below(sides, _) => sides,
        }
    }

    /// Whether it holds if its terms have these values. A single term counts as both.
    #[inline]
    pub(super) fn holds(&self, left: Value, right: Value) -> bool {
        let holds = match self {
            Condition::Among(_, values) => values.contains(&left),
            Condition::Equal(_) => left == right,
            Condition::Different(_) => left != right,
            Condition::Below(_, slack) => left < right + slack,
        };
        holds && left != UNDEFINED && right != UNDEFINED
    }
}

impl Terms {
    pub(super) fn form(&self, id: TermId) -> &Form {
        &self.terms.get_index(id.index()).expect("the term was added").0.0
    }

    pub(super) fn term(&self, id: TermId) -> &Term {
        &self.terms[id.index()]
    }

    pub(super) fn condition(&self, id: LiteralId) -> &Condition {
        self.literals.get_index(id.index()).expect("the literal was added").0
    }

    pub(super) fn literal(&self, id: LiteralId) -> &Literal {
        &self.literals[id.index()]
    }

    /// Returns the field that a term reads.
    pub(super) fn field(&self, id: TermId) -> Option<FieldId> {
        if let Form::Read(field, _) = self.form(id) { Some(*field) } else { None }
    }

    pub(super) fn operands(&self, id: TermId) -> &[TermId] {
        match self.form(id) {
            Form::Name(_) | Form::Constant(_) => &[],
            Form::Predecessor(number) => std::slice::from_ref(number),
            Form::Read(_, operands) => operands,
        }
    }

    /// Lists the terms in some literals, with their operands and with repetitions.
    pub(super) fn parts(&self, literals: impl IntoIterator<Item = LiteralId>) -> Vec<TermId> {
        let mut parts: Vec<TermId> =
            literals.into_iter().flat_map(|literal| self.condition(literal).terms()).copied().collect();
        let mut next = 0;
        while let Some(&term) = parts.get(next) {
            parts.extend(self.operands(term));
            next += 1;
        }
        parts
    }

    pub(super) fn may_be_none(&self, model: &Model<'_>, id: TermId) -> bool {
        model.types[self.term(id).ty].declared.is_optional
            && !self.field(id).is_some_and(|field| model.fields[field].is_required)
    }

    fn leaf(&mut self, form: Form, term: Term) -> TermId {
        let entry = self.terms.entry((form, term.ty));
        let id = TermId::new(entry.index());
        entry.or_insert(term);
        id
    }

    pub(super) fn name(&mut self, position: usize, ty: TypeRef) -> TermId {
        self.leaf(Form::Name(position), Term { ty, cost: 0, level: Some(position), tests: Vec::new() })
    }

    pub(super) fn constant(&mut self, value: Value, ty: TypeRef) -> TermId {
        self.leaf(Form::Constant(value), Term { ty, cost: costs::CONSTANT, level: None, tests: Vec::new() })
    }

    /// Returns the constant with the type of another term.
    pub(super) fn constant_like(&mut self, value: Value, other: TermId) -> TermId {
        self.constant(value, self.term(other).ty)
    }

    pub(super) fn predecessor(&mut self, model: &Model<'_>, number: TermId) -> TermId {
        let zero = self.constant_like(0, number);
        let tests = vec![self.add(model, Condition::less(zero, number))];
        let Term { ty, cost, level, .. } = *self.term(number);
        self.leaf(Form::Predecessor(number), Term { ty, cost: cost + 2 * costs::READ, level, tests })
    }

    pub(super) fn read(&mut self, model: &Model<'_>, id: FieldId, operands: &[TermId]) -> TermId {
        let field = &model.fields[id];
        let key = (Form::Read(id, operands.into()), field.ty);
        if let Some(known) = self.terms.get_index_of(&key) {
            return TermId::new(known);
        }

        let mut tests = Vec::new();
        for (&operand, ty) in operands.iter().zip(&field.operands) {
            let [given, wanted] = [self.term(operand).ty, *ty].map(|ty| &model.types[ty]);
            if self.may_be_none(model, operand) && !wanted.declared.is_optional {
                let none = self.constant_like(NONE, operand);
                tests.push(self.add(model, Condition::Different([operand, none])));
            } else if given.is_finite() && !wanted.declared.includes(&given.declared) {
                let fitting = given.listed.iter().copied().filter(|value| wanted.contains(*value));
                tests.push(self.add(model, Condition::Among(operand, fitting.collect())));
            }
        }
        for condition in &field.uses {
            let (Use::Below(other) | Use::Among(other, _)) = *condition;
            let other = self.read(model, other, &operands[..model.fields[other].operands.len()]);
            let test = match condition {
                Use::Below(_) => Condition::less(operands[operands.len() - 1], other),
                Use::Among(_, values) => Condition::Among(other, values[..].into()),
            };
            tests.push(self.add(model, test));
        }

        let own = match field {
            _ if field.is_comparison() => 0,
            _ if field.is_set() || field.definition().is_some() => costs::COMPOUND_READ,
            _ => costs::READ,
        };
        let operands = operands.iter().map(|operand| self.term(*operand));
        let cost = own + operands.clone().map(|operand| operand.cost).sum::<Cost>();
        let level = operands.filter_map(|operand| operand.level).max();
        self.leaf(key.0, Term { ty: field.ty, cost, level, tests })
    }

    /// Returns the literal with this form.
    pub(super) fn add(&mut self, model: &Model<'_>, condition: Condition) -> LiteralId {
        if let Some(known) = self.literals.get_index_of(&condition) {
            return LiteralId::new(known);
        }

        let further = match condition {
            Condition::Among(term, _) if model.types[self.term(term).ty].kind == Kind::SmallRange => {
                costs::LISTED_NUMBERS
            }
            Condition::Among(term, _)
                if self.field(term).is_some_and(|field| model.fields[field].definition().is_some()) =>
            {
                costs::LITERAL
            }
            Condition::Different(_) => costs::DIFFERENCE,
            Condition::Below(_, slack) if !matches!(slack, 0 | 1) => costs::OFFSET,
            _ => 0,
        };
        let terms = condition.terms().iter().map(|term| self.term(*term));
        let cost = costs::LITERAL + further + terms.clone().map(|term| term.cost).sum::<Cost>();
        let level = terms.filter_map(|term| term.level).max();
        LiteralId::new(self.literals.insert_full(condition, Literal { cost, level }).0)
    }

    /// Returns the literal that holds wherever the terms of another are defined, and that one is false.
    pub(super) fn opposite(&mut self, model: &Model<'_>, literal: LiteralId) -> LiteralId {
        let opposite = match self.condition(literal) {
            Condition::Among(term, values) => {
                let all = model.types[self.term(*term).ty].listed.iter();
                Condition::Among(*term, all.copied().filter(|value| !values.contains(value)).collect())
            }
            Condition::Equal(sides) => Condition::Different(*sides),
            Condition::Different(sides) => Condition::Equal(*sides),
            Condition::Below([left, right], slack) => Condition::Below([*right, *left], 1 - slack),
        };
        self.add(model, opposite)
    }

    /// Returns the value of a term in one state, under a `binding` of the names.
    pub(super) fn value(&self, model: &Model<'_>, state: &State, binding: &[Value], id: TermId) -> Value {
        if !self.term(id).tests.iter().all(|test| self.holds(model, state, binding, *test)) {
            return UNDEFINED;
        }
        match self.form(id) {
            Form::Name(position) => binding[*position],
            Form::Constant(value) => *value,
            Form::Predecessor(number) => self.value(model, state, binding, *number) - 1,
            Form::Read(field, operands) => {
                let operands: Operands =
                    operands.iter().map(|operand| self.value(model, state, binding, *operand)).collect();
                if operands.contains(&UNDEFINED) { UNDEFINED } else { model.read(*field, &operands, state) }
            }
        }
    }

    pub(super) fn holds(&self, model: &Model<'_>, state: &State, binding: &[Value], id: LiteralId) -> bool {
        let condition = self.condition(id);
        let values: Operands =
            condition.terms().iter().map(|term| self.value(model, state, binding, *term)).collect();
        condition.holds(values[0], values[values.len() - 1])
    }
}
