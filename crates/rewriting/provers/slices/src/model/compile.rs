//! Compiles the expressions and blocks of a protocol, as they are before the encoding of numbers.
//!
//! Constants are folded, negations move inward, and `forall` becomes "not exists". Nested binders of one kind become one.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::model::{
    self as source, Arithmetic, Body, Expr, ExprKind, Local, LocalId, Quantifier,
};
use paramcheck_rewriting_rules::component::{StateId, TypeId};

use super::fields::{FieldId, Storage};
use super::node::{Binder, Choice, Name, Node, Pattern, Slot, Stage, Statement, compare};
use super::types::{Kind, MAX_VALUE, TypeRef, Value};
use super::{Model, Step, Unsupported, definitions};

/// The greatest estimated number of bindings of some nested binders.
const MAX_BINDINGS: usize = 2_000_000;

/// The number of values that the estimate assumes for a type whose size varies, and of members for a set.
const USUAL_VALUES: usize = 5;

/// The source of an expression.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Origin {
    /// A step or a property. It gets definitions, and its counts suggest thresholds.
    Model,
    /// An inferred lemma. It gets definitions. It has no runtime errors, so its tests may move past a membership.
    Lemma,
    /// The same, while it is only tested on samples. It needs no definitions.
    Candidate,
    /// Any other expression, which is only evaluated.
    Plain,
}

/// The compiler of one step or one condition.
pub(crate) struct Compiler<'m, 'a> {
    pub(super) model: &'m mut Model<'a>,
    pub(super) origin: Origin,
    scope: Vec<(LocalId, Slot)>,
    next_slot: usize,
    assigned: BTreeSet<FieldId>,
}

impl<'m, 'a> Compiler<'m, 'a> {
    pub(crate) fn new(model: &'m mut Model<'a>, origin: Origin) -> Self {
        Compiler { model, origin, scope: Vec::new(), next_slot: 0, assigned: BTreeSet::new() }
    }

    /// Compiles an error condition, with all its witnesses in one binder.
    pub(crate) fn error(&mut self, error: &Expr) -> Result<Binder, Unsupported> {
        let mut names = Vec::new();
        let mut conjuncts = self.node(error)?.into_conjuncts();
        while let Some(last) = conjuncts.last() {
            let inner = if let Node::Defined(defined) = last { &defined.condition } else { last };
            let Node::Exists(binder) = inner.clone() else { break };
            conjuncts.pop();
            conjuncts.extend(binder.conjuncts);
            names.extend(binder.names);
        }
        self.binder(names, conjuncts)
    }

    pub(super) fn action(
        &mut self,
        name: &str,
        parameters: &[Local],
        body: &Body,
    ) -> Result<Step, Unsupported> {
        let names = parameters.iter().map(|parameter| self.bind(parameter)).try_collect()?;
        let guard = self.node(&body.guard)?;
        let block = self.block(&body.block)?;
        self.step(name, names, guard.into_conjuncts(), block)
    }

    /// Compiles an interaction, whose participants are the tuples of a `relation`. Each chooses one of its `transitions`.
    pub(super) fn interaction(
        &mut self,
        name: &str,
        relation: FieldId,
        transitions: &[Vec<&Body>],
    ) -> Result<Step, Unsupported> {
        let mut participants = Vec::new();
        for ty in self.model.fields[relation].operands.clone() {
            participants.push(self.fresh(self.model.types[ty].plain)?);
        }

        let mut names = participants.clone();
        let mut conjuncts =
            vec![Node::Read(relation, names.iter().map(|name| Node::Name(name.slot)).collect())];
        let mut block = Vec::new();
        for (participant, own) in participants.iter().zip_eq(transitions) {
            let positions = self.model.type_of(&source::Type::range(0, own.len().max(1) as i64 - 1));
            let choice = self.fresh(positions)?;
            names.push(choice);
            self.scope = vec![(LocalId::new(0), participant.slot)];

            let mut guards = Vec::new();
            for (position, body) in (0..).zip(own) {
                let sides = [Node::Name(choice.slot), Node::Constant(position)];
                let is_chosen = Node::Compare(Comparison::Equal, sides.into());
                guards.push(Node::all(vec![is_chosen.clone(), self.node(&body.guard)?]));
                block.push(Statement::If(is_chosen, self.block(&body.block)?, Vec::new()));
            }
            conjuncts.extend(Node::any(guards).into_conjuncts());
        }
        self.step(name, names, conjuncts, block)
    }

    fn step(
        &mut self,
        name: &str,
        parameters: Vec<Name>,
        conjuncts: Vec<Node>,
        block: Vec<Statement>,
    ) -> Result<Step, Unsupported> {
        let guard = self.binder(parameters, conjuncts)?;
        Ok(Step { name: name.to_owned(), guard, block, assigned: std::mem::take(&mut self.assigned) })
    }

    fn fresh(&mut self, ty: TypeRef) -> Result<Name, Unsupported> {
        let slot = self.next_slot.try_into().map_err(|_| Unsupported("that number of names"))?;
        self.next_slot += 1;
        Ok(Name { slot, ty })
    }

    pub(super) fn bind(&mut self, local: &Local) -> Result<Name, Unsupported> {
        let ty = self.model.type_of(&local.ty);
        let name = self.fresh(ty)?;
        self.scope.push((local.id, name.slot));
        Ok(name)
    }

    fn block(&mut self, block: &[source::Statement]) -> Result<Vec<Statement>, Unsupported> {
        let outer = self.scope.len();
        let mut compiled = Vec::new();
        for statement in block {
            match statement {
                source::Statement::Assign { place, value } => {
                    let field = FieldId::of(place.variable);
                    let operands = self.nodes(place.operands())?;
                    let value = value.as_ref().map(|value| self.node(value)).transpose()?;
                    self.assigned.insert(field);
                    compiled.push(Statement::Assign { field, operands, value });
                }
                source::Statement::Let(local, value) => {
                    let value = self.node(value)?;
                    compiled.push(Statement::Let(self.bind(local)?.slot, value));
                }
                source::Statement::If(test, then, otherwise) => match self.node(test)? {
                    Node::Constant(0) => compiled.extend(self.block(otherwise)?),
                    Node::Constant(_) => compiled.extend(self.block(then)?),
                    test => compiled.push(Statement::If(test, self.block(then)?, self.block(otherwise)?)),
                },
                source::Statement::For(..) => compiled.push(self.nested_loops(statement)?),
                source::Statement::Fail(..) => compiled.push(Statement::Fail),
            }
        }
        self.scope.truncate(outer);
        Ok(compiled)
    }

    /// Compiles some nested loops as one. If their body is only an `if`, its condition selects the rounds.
    fn nested_loops(&mut self, outermost: &source::Statement) -> Result<Statement, Unsupported> {
        let outer = self.scope.len();
        let mut names = Vec::new();
        let mut body = std::slice::from_ref(outermost);
        while let [source::Statement::For(local, inner)] = body {
            names.push(self.bind(local)?);
            body = inner;
        }

        let mut conjuncts = Vec::new();
        if let [source::Statement::If(test, then, otherwise)] = body
            && otherwise.is_empty()
        {
            conjuncts = self.node(test)?.into_conjuncts();
            body = then;
        }
        let body = self.block(body)?;
        self.scope.truncate(outer);
        Ok(Statement::For(self.binder(names, conjuncts)?, body))
    }

    pub(super) fn nodes<'e>(
        &mut self,
        all: impl IntoIterator<Item = &'e Expr>,
    ) -> Result<Vec<Node>, Unsupported> {
        all.into_iter().map(|expression| self.node(expression)).collect()
    }

    fn pair(&mut self, [left, right]: &[Expr; 2]) -> Result<[Node; 2], Unsupported> {
        Ok([self.node(left)?, self.node(right)?])
    }

    pub(crate) fn node(&mut self, expression: &Expr) -> Result<Node, Unsupported> {
        self.model.effort.count(10);
        Ok(match &expression.kind {
            // No state stores a number beyond this one, so it compares in the same way.
            ExprKind::Constant(value) => {
                Node::Constant((*value).clamp((-MAX_VALUE).into(), 1 << 20) as Value)
            }
            ExprKind::Local(id) => {
                let bound = self.scope.iter().rfind(|(known, _)| known == id);
                Node::Name(bound.ok_or(Unsupported("a free name"))?.1)
            }
            ExprKind::Size(ty) => Node::Size(*ty),
            ExprKind::Read(place) => self.read(place)?,
            ExprKind::Value(number) | ExprKind::Numbered(number) => self.node(number)?,

            ExprKind::Not(inner) => self.node(inner)?.negated(),
            ExprKind::Present(flag) => Node::any(vec![self.node(flag)?, Node::Fault]),
            ExprKind::And(parts) => Node::all(self.nodes(parts)?),
            ExprKind::Or(parts) => Node::any(self.nodes(parts)?),
            ExprKind::If(parts) => match self.node(&parts[0])? {
                Node::Constant(0) => self.node(&parts[2])?,
                Node::Constant(_) => self.node(&parts[1])?,
                test => Node::If([test, self.node(&parts[1])?, self.node(&parts[2])?].into()),
            },

            ExprKind::Arithmetic(operator, sides) => match (operator, self.pair(sides)?) {
                (Arithmetic::Add, [Node::Constant(0), only] | [only, Node::Constant(0)]) => only,
                (_, sides) => Node::Arithmetic(*operator, sides.into()),
            },
            ExprKind::Compare(comparison, sides) => self.comparison(expression, *comparison, sides)?,
            ExprKind::Member(sides) => {
                let member = sides[0].ty.member().expect("the first operand is a set");
                Node::Member(self.model.type_of(member), self.pair(sides)?.into())
            }
            ExprKind::Related(relation, arguments) => {
                let types: Option<Vec<_>> =
                    arguments.iter().map(|argument| argument.ty.component()).collect();
                match types {
                    Some(types) => {
                        Node::Read(self.model.relation(Some(*relation), &types), self.nodes(arguments)?)
                    }
                    None => Node::Constant(0),
                }
            }

            ExprKind::Quantified(quantifier, ..) => self.quantified(expression, *quantifier)?,
            ExprKind::Sum(..) => self.sum(expression)?,
            ExprKind::Count(places) => {
                let mut total = Node::Constant(0);
                for &(ty, state) in places {
                    total = Node::Arithmetic(Arithmetic::Add, [total, self.count(ty, state)?].into());
                }
                total
            }
            ExprKind::Formula(_) | ExprKind::Deadlock => return Err(Unsupported("a pattern or a deadlock")),
        })
    }

    fn read(&mut self, place: &source::Place) -> Result<Node, Unsupported> {
        let field = FieldId::of(place.variable);
        if let Storage::Absent = self.model.fields[field].storage {
            // Lowering reads the successor of `none` to cause a runtime error.
            let number = self.model.protocol.variables[place.variable].initial.constant();
            return Ok(number.map_or(Node::Fault, |number| Node::Constant(number as Value)));
        }

        let operands = self.nodes(place.operands())?;
        let is_difference = |part: &Node| matches!(part, Node::Arithmetic(Arithmetic::Subtract, _));
        self.model.fields[field].is_shifted |=
            operands.iter().any(|operand| operand.contains(&is_difference));
        Ok(Node::Read(field, operands))
    }

    fn comparison(
        &mut self,
        whole: &Expr,
        comparison: Comparison,
        sides: &[Expr; 2],
    ) -> Result<Node, Unsupported> {
        let is_natural = self.model.protocol.natural(&sides[0].ty).is_some();
        match self.pair(sides)? {
            [Node::Constant(left), Node::Constant(right)] => {
                Ok(Node::Constant(compare(left, comparison, right).into()))
            }
            [Node::Name(_), Node::Constant(0)] if is_natural && comparison == Comparison::AtLeast => {
                Ok(Node::Constant(1))
            }
            both if sides.iter().any(definitions::has_sum) => {
                if self.origin == Origin::Model {
                    self.model.note_threshold(whole)?;
                }
                self.defined(whole, Node::Compare(comparison, both.into()))
            }
            both => Ok(Node::Compare(comparison, both.into())),
        }
    }

    fn quantified(&mut self, whole: &Expr, quantifier: Quantifier) -> Result<Node, Unsupported> {
        let outer = self.scope.len();
        let mut names = Vec::new();
        let mut body = whole;
        while let ExprKind::Quantified(own, local, inner) = &body.kind
            && *own == quantifier
        {
            names.push(self.bind(local)?);
            body = inner;
        }
        let body = self.node(body)?;
        self.scope.truncate(outer);

        let is_universal = quantifier == Quantifier::Forall;
        let conjuncts = if is_universal { body.negated() } else { body }.into_conjuncts();
        let witness = Node::Exists(self.binder(names, conjuncts)?.into());
        let witness = self.defined(whole, witness)?;
        Ok(if is_universal { witness.negated() } else { witness })
    }

    fn sum(&mut self, whole: &Expr) -> Result<Node, Unsupported> {
        let outer = self.scope.len();
        let mut names = Vec::new();
        let mut body = whole;
        while let ExprKind::Sum(local, inner) = &body.kind {
            names.push(self.bind(local)?);
            body = inner;
        }

        let [condition, summand] = match self.node(body)? {
            condition if body.ty == source::Type::BOOL => [condition, Node::Constant(1)],
            Node::If(parts) if parts[2] == Node::Constant(0) => [parts[0].clone(), parts[1].clone()],
            summand => [Node::Constant(1), summand],
        };
        self.scope.truncate(outer);

        if let Kind::Component(counted) = self.model.types[names[0].ty].kind
            && self.origin == Origin::Model
            && whole.is_count()
        {
            self.model.counted.insert(counted);
        }
        Ok(Node::Sum(self.binder(names, condition.into_conjuncts())?.into(), summand.into()))
    }

    /// Returns the number of the components of a type that are in a state.
    fn count(&mut self, ty: TypeId, state: StateId) -> Result<Node, Unsupported> {
        let Some(states) = &self.model.protocol.states[ty] else { return Ok(Node::Size(ty)) };
        let field = FieldId::of(states.variable);
        let name = self.fresh(self.model.fields[field].operands[0])?;
        let sides =
            [Node::Read(field, vec![Node::Name(name.slot)]), Node::Constant(states.values[state] as Value)];
        let binder = self.binder(vec![name], vec![Node::Compare(Comparison::Equal, sides.into())])?;
        Ok(Node::Sum(binder.into(), Node::Constant(1).into()))
    }

    /// Plans the search for values of the `names` that satisfy all `conjuncts`.
    fn binder(&self, names: Vec<Name>, conjuncts: Vec<Node>) -> Result<Binder, Unsupported> {
        let mut open = names.clone();
        let mut choices = vec![Choice::Nothing];
        for (position, conjunct) in conjuncts.iter().enumerate() {
            choices.extend(self.members(conjunct, position, &mut open));
        }
        choices.extend(open.into_iter().map(Choice::Value));
        let mut stages = choices.into_iter().map(|choice| Stage { choice, tests: Vec::new() }).collect_vec();

        // The order of the conjuncts is kept, since one may exclude the runtime error of the next.
        let is_total = matches!(self.origin, Origin::Lemma | Origin::Candidate);
        let mut due = 0;
        for (position, conjunct) in conjuncts.iter().enumerate() {
            let is_own = |stage: &Stage| matches!(stage.choice, Choice::Member { conjunct, .. } if conjunct == position);
            let is_needed = |stage: &Stage| stage.choice.names().iter().any(|name| conjunct.uses(name.slot));
            match stages.iter().position(is_own) {
                Some(_) if is_total => {}
                Some(own) => due = due.max(own),
                None => {
                    due = due.max(stages.iter().rposition(is_needed).unwrap_or(0));
                    stages[due].tests.push(position);
                }
            }
        }

        let binder = Binder { names, conjuncts, stages };
        if self.bindings(&binder) > MAX_BINDINGS {
            Err(Unsupported("that number of nested names"))
        } else {
            Ok(binder)
        }
    }

    /// Returns the choice of a member, if `conjunct` says that some `open` names form one. These are then no longer open.
    fn members(&self, conjunct: &Node, position: usize, open: &mut Vec<Name>) -> Option<Choice> {
        let Node::Read(set, operands) = conjunct else { return None };
        let field = &self.model.fields[*set];
        if !matches!(field.storage, Storage::Members { .. } | Storage::Tuples { .. }) {
            return None;
        }

        let mut rest = open.clone();
        let mut pattern = Vec::new();
        for (operand, ty) in operands.iter().zip_eq(&field.operands) {
            pattern.push(match *operand {
                Node::Constant(value) => Pattern::Constant(value),
                Node::Name(slot) => match rest.iter().position(|name| name.slot == slot) {
                    Some(at) if self.includes(rest[at].ty, *ty) => Pattern::Binds(rest.remove(at)),
                    Some(_) => return None,
                    None => Pattern::SameAs(slot),
                },
                _ => return None,
            });
        }
        (rest.len() < std::mem::replace(open, rest.clone()).len()).then_some(Choice::Member {
            set: *set,
            pattern,
            conjunct: position,
        })
    }

    /// Whether a name of one type can have every value that a member has in a field of another.
    fn includes(&self, name: TypeRef, field: TypeRef) -> bool {
        let types = &self.model.types;
        types[name].declared.includes(&types[types[field].plain].declared)
    }

    /// Estimates how often the innermost conjunct of a binder is evaluated.
    fn bindings(&self, binder: &Binder) -> usize {
        let mut total = 1_usize;
        for stage in &binder.stages[1..] {
            let listed = if let Choice::Value(name) = stage.choice {
                self.model.types[name.ty].listed.len()
            } else {
                0
            };
            total = total.saturating_mul(if listed == 0 { USUAL_VALUES } else { listed });
        }

        let inner = binder.conjuncts.iter().map(|conjunct| self.inner_bindings(conjunct));
        total.saturating_mul(inner.fold(1, usize::max))
    }

    fn inner_bindings(&self, node: &Node) -> usize {
        match node {
            Node::Exists(binder) | Node::Sum(binder, _) => self.bindings(binder),
            _ => node.parts().map(|part| self.inner_bindings(part)).fold(1, usize::max),
        }
    }
}
