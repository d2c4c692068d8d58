//! Evaluates a counterexample to induction, and records the reads and the comparisons that decide the result.
//!
//! Of a false conjunction, only one false conjunct counts, and of a true `exists` only its witness. A read in the second state
//! becomes the assignment that it sees. So the facts are the path through the weakest precondition that the step takes.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};

use super::Test;
use crate::model::evaluate::Operands;
use crate::model::fields::{FieldId, Storage, Use};
use crate::model::node::{Binder, Choice, Defined, Name, Node, Pattern, SLOTS, Statement, compare, compute};
use crate::model::types::{TypeRef, UNDEFINED, Value};
use crate::model::{Model, State, size_position};
use crate::symbolic::Counterexample;

define_index! {
    /// One evaluation of a term.
    pub(crate) struct TracedId;
}

/// The effort of one traced value.
const VALUE_EFFORT: usize = 6;

/// A value with its origin.
pub(super) struct Traced {
    pub(super) value: Value,
    pub(super) origin: Source,
    /// Whether it depends on a name that ranges over all its values. It then stands for any term with the same value.
    pub(super) is_wild: bool,
}

/// The origin of a value.
pub(super) enum Source {
    Constant,
    Name(TypeRef),
    /// A read in the first state.
    Place(FieldId, Vec<TracedId>),
    /// A computation, with the operand that is not constant.
    Offset(TracedId),
    Other,
}

/// Something that the result depends on.
#[derive(Clone, Copy)]
pub(super) struct Fact {
    pub(super) kind: FactKind,
    /// Whether it is one of many, under a quantifier or a count. A lemma rarely binds its operands.
    pub(super) is_minor: bool,
}

#[derive(Clone, Copy)]
pub(super) enum FactKind {
    Read(TracedId),
    Test(TracedId, Test, TracedId),
    /// An equation between an operand of a wild read and that of an assignment. It joins no classes.
    Coincidence(TracedId, TracedId),
}

/// An assignment of the step, also one in a branch that is not taken.
struct Write {
    field: FieldId,
    operands: Vec<TracedId>,
    /// The facts that decide the branch, and those of the operands.
    path: Vec<Fact>,
    address: Vec<Fact>,
    /// The value with its facts, unless the branch is not taken.
    value: Option<(TracedId, Vec<Fact>)>,
    is_in_loop: bool,
}

/// The position of a statement.
#[derive(Clone)]
struct Branch {
    path: Vec<Fact>,
    is_taken: bool,
    is_in_loop: bool,
}

/// The marker of a runtime error. The facts that lead to it have been recorded.
struct Fault;

/// The evaluation of one counterexample.
pub(super) struct Path<'p> {
    pub(super) model: &'p Model<'p>,
    counterexample: &'p Counterexample,
    pub(super) values: IndexVec<TracedId, Traced>,
    pub(super) facts: Vec<Fact>,
    names: Vec<TracedId>,
    writes: Vec<Write>,
    /// The facts that lead to the first runtime error of the block.
    fault: Option<Vec<Fact>>,
    is_after: bool,
}

/// A search for the bindings of a binder.
struct Search<'b> {
    binder: &'b Binder,
    is_wild: bool,
    /// Whether the conjuncts are tested.
    is_filtered: bool,
    /// The facts of the bindings that have been passed.
    passed: Vec<Fact>,
}

type Visitor<'v, P> = dyn FnMut(&mut P) -> Result<bool, Fault> + 'v;

impl<'p> Path<'p> {
    /// Traces why the step leads to an `error`, or else why it has a runtime error.
    pub(super) fn new(
        model: &'p Model<'p>,
        counterexample: &'p Counterexample,
        error: Option<&Binder>,
    ) -> Self {
        let mut path = Path {
            model,
            counterexample,
            values: IndexVec::new(),
            facts: Vec::new(),
            names: vec![TracedId::new(0); SLOTS],
            writes: Vec::new(),
            fault: None,
            is_after: false,
        };
        path.number(0);

        let step = &model.steps[counterexample.step];
        for (name, value) in step.guard.names.iter().zip_eq(&counterexample.arguments) {
            path.bind(*name, *value, false);
        }
        if path.until(false, &step.guard.conjuncts).is_ok() {
            path.block(&step.block, &Branch { path: Vec::new(), is_taken: true, is_in_loop: false });
        }

        match error {
            Some(error) => {
                path.is_after = true;
                // A runtime error violates the claim too.
                let _ = path.exists(error);
                path.is_after = false;
            }
            None => path.facts.extend(path.fault.take().unwrap_or_default()),
        }
        path.add_provenance();
        model.effort.count(VALUE_EFFORT * path.values.len());
        path
    }

    fn state(&self) -> &'p State {
        if self.is_after { &self.counterexample.after } else { &self.counterexample.before }
    }

    fn number(&mut self, value: Value) -> TracedId {
        self.values.push(Traced { value, origin: Source::Other, is_wild: false })
    }

    fn constant(&mut self, value: Value) -> TracedId {
        self.values.push(Traced { value, origin: Source::Constant, is_wild: false })
    }

    fn bind(&mut self, name: Name, value: Value, is_wild: bool) {
        self.names[usize::from(name.slot)] =
            self.values.push(Traced { value, origin: Source::Name(name.ty), is_wild });
    }

    fn note(&mut self, kind: FactKind) {
        self.facts.push(Fact { kind, is_minor: false });
    }

    fn numbers(&self, operands: &[TracedId]) -> Operands {
        operands.iter().map(|operand| self.values[*operand].value).collect()
    }

    fn holds(&mut self, condition: &Node) -> Result<bool, Fault> {
        let value = self.trace(condition)?;
        Ok(self.values[value].value != 0)
    }

    fn trace(&mut self, node: &Node) -> Result<TracedId, Fault> {
        let value: Value = match node {
            Node::Constant(value) => return Ok(self.constant(*value)),
            Node::Name(slot) => return Ok(self.names[usize::from(*slot)]),
            Node::Fault => return Err(Fault),
            Node::Read(field, operands) => {
                let operands = self.operands(*field, operands)?;
                return Ok(if self.is_after {
                    self.assigned(*field, operands)
                } else {
                    self.place(*field, operands)
                });
            }
            Node::If(parts) => {
                return if self.holds(&parts[0])? { self.trace(&parts[1]) } else { self.trace(&parts[2]) };
            }
            Node::Arithmetic(operator, sides) => {
                let sides = [self.trace(&sides[0])?, self.trace(&sides[1])?];
                let [left, right] = sides.map(|side| &self.values[side]);
                let value = compute(left.value, *operator, right.value).ok_or(Fault)?;
                let origin = Source::Offset(sides[usize::from(matches!(left.origin, Source::Constant))]);
                let is_wild = left.is_wild || right.is_wild;
                return Ok(self.values.push(Traced { value, origin, is_wild }));
            }

            Node::Size(ty) => self.state()[size_position(*ty)].into(),
            Node::Not(inner) => (!self.holds(inner)?).into(),
            Node::All(parts) => self.until(false, parts)?.into(),
            Node::Any(parts) => self.until(true, parts)?.into(),
            Node::Compare(comparison, sides) => {
                let [left, right] = [self.trace(&sides[0])?, self.trace(&sides[1])?];
                let holds = compare(self.values[left].value, *comparison, self.values[right].value);
                self.note(FactKind::Test(
                    left,
                    Test::Compared(if holds { *comparison } else { comparison.negated() }),
                    right,
                ));
                holds.into()
            }
            Node::Member(ty, sides) => {
                let sides = [self.trace(&sides[0])?, self.trace(&sides[1])?];
                let [mask, value] = sides.map(|side| self.values[side].value);
                self.model.is_member(*ty, self.state(), mask, value).into()
            }
            Node::Exists(binder) => self.exists(binder)?.into(),
            Node::Sum(binder, summand) => self.sum(binder, summand)?,
            Node::Defined(defined) => self.defined(defined)?.into(),
        };
        Ok(self.number(value))
    }

    /// Evaluates a conjunction or a disjunction. If a part has the `decisive` value, only its facts are kept.
    fn until<'n>(
        &mut self,
        decisive: bool,
        parts: impl IntoIterator<Item = &'n Node>,
    ) -> Result<bool, Fault> {
        let first = self.facts.len();
        for part in parts {
            let own = self.facts.len();
            if self.holds(part)? == decisive {
                self.facts.drain(first..own);
                return Ok(decisive);
            }
        }
        Ok(!decisive)
    }

    /// Evaluates a named condition. Unless a witness explains it, its definition counts as a place too.
    fn defined(&mut self, defined: &Defined) -> Result<bool, Fault> {
        let holds = self.holds(&defined.condition)?;
        if !(holds && matches!(defined.condition, Node::Exists(_)))
            && let Ok(operands) = self.operands(defined.field, &defined.operands)
        {
            self.place(defined.field, operands);
        }
        Ok(holds)
    }

    fn checked(&mut self, node: &Node, ty: TypeRef) -> Result<TracedId, Fault> {
        let value = self.trace(node)?;
        if self.model.types[ty].contains(self.values[value].value) {
            return Ok(value);
        }
        let bound = self.constant(0);
        self.note(FactKind::Test(value, Test::Exact, bound));
        Err(Fault)
    }

    fn operands(&mut self, field: FieldId, operands: &[Node]) -> Result<Vec<TracedId>, Fault> {
        let types = &self.model.fields[field].operands;
        operands.iter().zip_eq(types).map(|(operand, ty)| self.checked(operand, *ty)).collect()
    }

    /// Reads a field in the first state.
    fn place(&mut self, id: FieldId, operands: Vec<TracedId>) -> TracedId {
        let field = &self.model.fields[id];
        let value = self.model.read(id, &self.numbers(&operands), &self.counterexample.before);
        if field.is_comparison() {
            self.note(FactKind::Test(operands[0], Test::Related(id), operands[1]));
            return self.number(value);
        } else if value == UNDEFINED || matches!(field.storage, Storage::Tuples { relation: None, .. }) {
            return self.number(value);
        }

        for condition in &field.uses {
            let (Use::Below(other) | Use::Among(other, _)) = *condition;
            self.place(other, operands[..self.model.fields[other].operands.len()].to_vec());
        }
        let is_wild = operands.iter().any(|operand| self.values[*operand].is_wild);
        let place = self.values.push(Traced { value, origin: Source::Place(id, operands), is_wild });
        self.note(FactKind::Read(place));
        place
    }

    /// Reads a field in the second state.
    fn assigned(&mut self, field: FieldId, operands: Vec<TracedId>) -> TracedId {
        let is_wild = operands.iter().any(|operand| self.values[*operand].is_wild);
        let fact = |kind| Fact { kind, is_minor: false };
        let mut seen = None;
        for write in self.writes.iter().rev().filter(|write| write.field == field) {
            let mut pairs = operands.iter().copied().zip_eq(write.operands.iter().copied());
            if let Some((own, other)) =
                pairs.clone().find(|(own, other)| self.values[*own].value != self.values[*other].value)
            {
                if write.value.is_some() && !write.is_in_loop {
                    self.facts.extend(&write.address);
                    self.facts.push(fact(FactKind::Test(own, Test::Compared(Comparison::NotEqual), other)));
                }
                continue;
            }

            self.facts.extend(write.path.iter().chain(&write.address));
            self.facts.extend(pairs.by_ref().map(|(own, other)| match is_wild {
                true => fact(FactKind::Coincidence(own, other)),
                false => fact(FactKind::Test(own, Test::Compared(Comparison::Equal), other)),
            }));
            if let Some((value, facts)) = &write.value {
                self.facts.extend(facts);
                seen = Some(*value);
                break;
            }
        }

        let Some(value) = seen else { return self.place(field, operands) };
        if self.values[value].value == UNDEFINED {
            self.values[value].value =
                self.model.read(field, &self.numbers(&operands), &self.counterexample.after);
        }
        // The lemma often says how the old value relates to the new one.
        if !self.model.fields[field].is_set() {
            self.place(field, operands);
        }
        value
    }

    fn exists(&mut self, binder: &Binder) -> Result<bool, Fault> {
        let mut search = Search { binder, is_wild: false, is_filtered: true, passed: Vec::new() };
        if self.search(&mut search, 0, &mut |_| Ok(true))? {
            return Ok(true);
        }
        self.sum(binder, &Node::Constant(0))?;
        Ok(false)
    }

    fn sum(&mut self, binder: &Binder, summand: &Node) -> Result<Value, Fault> {
        let mut total: Value = 0;
        let mut search = Search { binder, is_wild: true, is_filtered: true, passed: Vec::new() };
        self.search(&mut search, 0, &mut |path| {
            let summand = path.trace(summand)?;
            total = total.saturating_add(path.values[summand].value);
            Ok(false)
        })?;
        self.facts.extend(search.passed.into_iter().map(|fact| Fact { is_minor: true, ..fact }));
        Ok(total)
    }

    /// Calls `each` for the bindings from a `stage` on, until it returns `true`. The facts of that binding are then kept.
    fn search(
        &mut self,
        search: &mut Search<'_>,
        stage: usize,
        each: &mut Visitor<'_, Self>,
    ) -> Result<bool, Fault> {
        let binder = search.binder;
        let first = self.facts.len();
        let Some(current) = binder.stages.get(stage) else {
            let is_found = each(self)?;
            search.passed.extend(&self.facts[first..]);
            return Ok(is_found);
        };

        let model = self.model;
        let options: Vec<Operands> = match &current.choice {
            Choice::Nothing => vec![Operands::new()],
            Choice::Value(name) => {
                model.values(name.ty, self.state()).iter().map(|value| [value][..].into()).collect()
            }
            Choice::Member { set, .. } => model
                .members(*set, self.state())
                .map(|member| member.iter().map(|value| Value::from(*value)).collect())
                .collect(),
        };
        for values in options {
            if !self.choose(&current.choice, &values, search.is_wild) {
                continue;
            }
            let membership =
                if let Choice::Member { conjunct, .. } = current.choice { Some(conjunct) } else { None };
            let tests = membership.iter().chain(&current.tests).map(|test| &binder.conjuncts[*test]);

            let passes = !search.is_filtered || self.until(false, tests)?;
            let own = self.facts.len();
            if passes && self.search(search, stage + 1, each)? {
                return Ok(true);
            }
            self.facts.truncate(own);
            search.passed.extend(self.facts.drain(first..));
        }
        Ok(false)
    }

    /// Gives the names of a choice their `values`, and returns whether these match.
    fn choose(&mut self, choice: &Choice, values: &[Value], is_wild: bool) -> bool {
        match choice {
            Choice::Nothing => {}
            Choice::Value(name) => self.bind(*name, values[0], is_wild),
            Choice::Member { pattern, .. } => {
                for (part, &value) in pattern.iter().zip_eq(values) {
                    match *part {
                        Pattern::Binds(name) => self.bind(name, value, is_wild),
                        Pattern::SameAs(slot)
                            if self.values[self.names[usize::from(slot)]].value == value => {}
                        Pattern::Constant(constant) if constant == value => {}
                        Pattern::SameAs(_) | Pattern::Constant(_) => return false,
                    }
                }
            }
        }
        true
    }

    /// Runs `evaluate`, and returns its facts instead of recording them. In a branch that is taken, a runtime error is noted.
    fn apart<T>(
        &mut self,
        branch: &Branch,
        evaluate: impl FnOnce(&mut Self) -> Result<T, Fault>,
    ) -> Option<(T, Vec<Fact>)> {
        let first = self.facts.len();
        let result = evaluate(self);
        let facts = self.facts.split_off(first);
        if result.is_err() && branch.is_taken && self.fault.is_none() {
            self.fault = Some([&branch.path[..], &facts].concat());
        }
        Some((result.ok()?, facts))
    }

    fn block(&mut self, block: &[Statement], branch: &Branch) {
        let mut branch = branch.clone();
        for statement in block {
            match statement {
                Statement::Assign { field, operands, value } => {
                    self.assign(*field, operands, value.as_ref(), &branch)
                }
                Statement::Let(slot, value) => {
                    let Some((value, facts)) = self.apart(&branch, |path| path.trace(value)) else { return };
                    self.names[usize::from(*slot)] = value;
                    branch.path.extend(facts);
                }
                Statement::If(test, then, otherwise) => {
                    self.branches(std::slice::from_ref(test), then, otherwise, &branch)
                }
                Statement::For(binder, body) => {
                    let round = Branch { is_in_loop: true, ..branch.clone() };
                    let mut search =
                        Search { binder, is_wild: false, is_filtered: false, passed: Vec::new() };
                    let _ = self.search(&mut search, 0, &mut |path| {
                        path.branches(&binder.conjuncts, body, &[], &round);
                        Ok(false)
                    });
                }
                Statement::Fail => drop(self.apart(&branch, |_| Err::<(), _>(Fault))),
            }
        }
    }

    fn branches(&mut self, conjuncts: &[Node], then: &[Statement], otherwise: &[Statement], outer: &Branch) {
        let evaluate =
            |path: &mut Self| if outer.is_taken { path.until(false, conjuncts) } else { Ok(false) };
        let Some((holds, facts)) = self.apart(outer, evaluate) else { return };
        let path = [&outer.path[..], &facts].concat();
        self.block(then, &Branch { path: path.clone(), is_taken: outer.is_taken && holds, ..*outer });
        self.block(otherwise, &Branch { path, is_taken: outer.is_taken && !holds, ..*outer });
    }

    fn assign(&mut self, field: FieldId, operands: &[Node], value: Option<&Node>, branch: &Branch) {
        let Some((operands, address)) = self.apart(branch, |path| path.operands(field, operands)) else {
            return;
        };
        let ty = self.model.fields[field].ty;
        let value = match value {
            _ if !branch.is_taken => None,
            Some(value) => self.apart(branch, |path| path.checked(value, ty)),
            // The value of `any` is looked up when it is read.
            None => Some((
                self.values.push(Traced { value: UNDEFINED, origin: Source::Name(ty), is_wild: false }),
                Vec::new(),
            )),
        };
        self.writes.push(Write {
            field,
            operands,
            path: branch.path.clone(),
            address,
            value,
            is_in_loop: branch.is_in_loop,
        });
    }

    /// Adds the counts that the steps wait for which assign the places so far.
    fn add_provenance(&mut self) {
        let first = self.facts.len();
        for position in 0..first {
            let Fact { kind: FactKind::Read(place), is_minor: false } = self.facts[position] else {
                continue;
            };
            let Source::Place(field, operands) = &self.values[place].origin else {
                unreachable!("it was read")
            };
            let field = *field;
            let operands = operands.clone();

            for provenance in self.model.provenances.iter().filter(|provenance| provenance.field == field) {
                for (slot, operand) in provenance.operands.iter().zip_eq(&operands) {
                    if let Some(slot) = slot {
                        self.names[usize::from(*slot)] = *operand;
                    }
                }
                let _ = self.trace(&provenance.test);
            }
        }
        self.facts[first..].iter_mut().for_each(|fact| fact.is_minor = true);
    }
}
