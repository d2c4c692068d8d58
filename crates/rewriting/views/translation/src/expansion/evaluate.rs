//! Evaluates a step or a condition on a set of global states of all instances at once.
//!
//! A [`Run`] knows some distinct *named* components, and the states that each can be in. For the *rest* of each type
//! it knows the states that all of them are in. Where these sets do not determine a value, the run makes a choice and
//! narrows them. The choices at each point are exhaustive.
//!
//! A component value is an index into [`Run::named`], or [`GENERIC`].

use std::ops::Range;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::error::{Count, ErrorFormula};
use paramcheck_rewriting_rules::live::Places;
use paramcheck_rewriting_rules::quantified_interaction::MAX_PICKED;
use rustc_hash::{FxHashMap, FxHashSet};

use super::NoExpansion;
use super::cases::{Anchor, Premises, Splitter};
use super::layout::{Cell, STARTED, compared_sort};
use super::projection::{Assumed, FRESH};
use super::rules::is_region;
use paramcheck_rewriting_protocol::model::{
    ActionId, Arithmetic, Arrow, Domain, Expr, ExprKind, Initial, Local, LocalId, NONE, Place,
    PortTransition, PortTransitionId, Quantifier, Relation, Statement, Type,
};

/// The hidden component.
pub(super) const SHARED: usize = 0;

/// The component of the rest for which the body of a quantifier or a loop is being evaluated.
const GENERIC: usize = i32::MAX as usize;

/// The kind of program that a run evaluates.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// The start step.
    Start,
    /// Any other step.
    Step,
    /// An error condition, for which a fault counts as true.
    Error,
}

/// The reason why a run ends early.
pub(super) enum Exit {
    /// No state fits the choices, or the guard is false.
    Infeasible,
    /// All states that fit the choices have a fault.
    Fault,
    /// A value depends on a variable that the expansion omits.
    Unknown,
    /// The program is not in the finite fragment. The text is a predicate, such as `has nested quantifiers`.
    Unsupported(&'static str),
    Failed(NoExpansion),
}

/// The outcome of a computation whose results have no bound.
const UNBOUNDED_ARITHMETIC: Exit = Exit::Unsupported("computes with unbounded numbers");

impl From<NoExpansion> for Exit {
    fn from(reason: NoExpansion) -> Self {
        Exit::Failed(reason)
    }
}

pub(super) type Running<T> = Result<T, Exit>;

/// An assignment to a cell.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Write {
    pub(super) cell: usize,
    /// The value; `None` for `any`.
    pub(super) value: Option<i64>,
}

/// A state and a position that a component can have, with the assignments that it then receives.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Row {
    pub(super) from: StateId,
    /// Whether the component is in the anchor's relation to it.
    pub(super) is_related: bool,
    pub(super) writes: Vec<Write>,
}

/// The possibilities for one component, or for each component of the rest.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Group {
    pub(super) ty: TypeId,
    pub(super) rows: Vec<Row>,
}

/// The result of evaluating a body for every value of a type.
#[derive(Default)]
struct Sweep {
    /// Whether the body is true for a finite value or a named component.
    is_found: bool,
    /// The states and positions in which the body is true for a component of the rest.
    witnesses: FxHashSet<(StateId, bool)>,
}

/// One evaluation, which follows a recorded sequence of choices and extends it.
pub(super) struct Run<'r, 'a> {
    pub(super) splitter: &'r mut Splitter<'a>,
    pub(super) named: Vec<Group>,
    pub(super) rest: IndexVec<TypeId, Group>,
    pub(super) premises: Premises,
    purpose: Purpose,
    /// For each choice, the option to take and those that remain.
    choices: &'r mut Vec<Range<usize>>,
    chosen: usize,
    generic: Option<Group>,
    /// The names whose values are known.
    pub(super) locals: FxHashMap<LocalId, i64>,
    /// The current valuation of the omitted variables, while the run only tests whether its case is certain.
    pub(super) assumed: Option<Assumed>,
    /// The shared references that have been read. Their holders are named.
    references: Vec<(Cell, i64)>,
    /// Whether the error condition has required two opaque values to differ.
    has_difference: bool,
}

fn require(condition: bool) -> Running<()> {
    if condition { Ok(()) } else { Err(Exit::Infeasible) }
}

impl<'r, 'a> Run<'r, 'a> {
    pub(super) fn new(
        splitter: &'r mut Splitter<'a>,
        choices: &'r mut Vec<Range<usize>>,
        purpose: Purpose,
        rest: IndexVec<TypeId, Group>,
    ) -> Self {
        Run {
            splitter,
            named: Vec::new(),
            rest,
            premises: Premises::default(),
            purpose,
            choices,
            chosen: 0,
            generic: None,
            locals: FxHashMap::default(),
            assumed: None,
            references: Vec::new(),
            has_difference: false,
        }
    }

    /// Chooses a number below `count`.
    pub(super) fn choose(&mut self, count: usize) -> Running<usize> {
        if count < 2 {
            return require(count == 1).map(|()| 0);
        }
        if self.chosen == self.choices.len() {
            self.choices.push(0..count);
        }
        self.chosen += 1;
        Ok(self.choices[self.chosen - 1].start)
    }

    /// Chooses any value of `ty`.
    fn choose_value(&mut self, ty: &Type) -> Running<i64> {
        let mut values = self.splitter.layout.values(ty)?;
        values.extend(
            self.named.iter().positions(|group| Some(group.ty) == ty.component()).map(|who| who as i64),
        );
        match (values.get(self.choose(values.len() + usize::from(ty.component().is_some()))?), ty.component())
        {
            (None, Some(component)) => Ok(self.name(component)? as i64),
            (value, _) => value.copied().ok_or(Exit::Infeasible),
        }
    }

    /// Names a component of the rest.
    pub(super) fn name(&mut self, ty: TypeId) -> Running<usize> {
        require(!self.rest[ty].rows.is_empty())?;
        if self.named.len() > MAX_PICKED {
            return Err(Exit::Unsupported("involves too many components"));
        }
        self.splitter.spend(self.rest[ty].rows.len())?;
        self.named.push(self.rest[ty].clone());
        Ok(self.named.len() - 1)
    }

    /// Names a component of the rest whose row passes `test`.
    fn name_witness(&mut self, ty: TypeId, test: impl Fn(&Row) -> bool) -> Running<()> {
        let witness = self.name(ty)?;
        self.named[witness].rows.retain(test);
        require(!self.named[witness].rows.is_empty())
    }

    fn group(&mut self, who: usize) -> &mut Group {
        match &mut self.generic {
            Some(generic) if who == GENERIC => generic,
            _ => &mut self.named[who],
        }
    }

    /// Chooses the value of a cell of a component or, without a cell, its position.
    fn read(&mut self, who: usize, cell: Option<&Cell>) -> Running<i64> {
        let ty = self.group(who).ty;
        let mut rows = std::mem::take(&mut self.group(who).rows);
        self.splitter.spend(rows.len())?;
        let cell = cell.map(|cell| self.splitter.layout.position(ty, cell));
        let value = |splitter: &Splitter<'_>, row: &Row| {
            cell.map_or(i64::from(row.is_related), |cell| splitter.valuation(ty, row.from)[cell])
        };
        let values = rows.iter().map(|row| value(self.splitter, row)).dedup().sorted().dedup().collect_vec();
        let chosen = values[self.choose(values.len())?];
        rows.retain(|row| value(self.splitter, row) == chosen);
        self.group(who).rows = rows;
        Ok(chosen)
    }

    fn write(&mut self, who: usize, cell: &Cell, value: Option<i64>) -> Running<()> {
        let Group { ty, rows } = self.group(who);
        let ty = *ty;
        let count = rows.len();
        self.splitter.spend(count)?;
        let write = Write { cell: self.splitter.layout.position(ty, cell), value };
        self.group(who).rows.iter_mut().for_each(|row| row.writes.push(write.clone()));
        Ok(())
    }

    /// Reads a shared reference to a component of type `ty`, and names its holder.
    fn read_reference(&mut self, cell: &Cell, ty: TypeId) -> Running<i64> {
        if let Some((_, holder)) = self.references.iter().find(|(known, _)| known == cell) {
            return Ok(*holder);
        }
        let is_none = self.read(SHARED, Some(cell))? == 0;
        let holder = if is_none { NONE } else { self.choose_value(&Domain::Component(ty).into())? };
        for who in self.named.iter().positions(|group| group.ty == ty).collect_vec() {
            require(self.read(who, Some(cell))? == i64::from(who as i64 == holder))?;
        }
        self.references.push((cell.clone(), holder));
        Ok(holder)
    }

    /// Assigns a shared reference to a component of type `ty`. The old holder must be named.
    fn write_reference(&mut self, cell: &Cell, ty: TypeId, holder: i64) -> Running<()> {
        for who in self.named.iter().positions(|group| group.ty == ty).collect_vec() {
            self.write(who, cell, Some(i64::from(who as i64 == holder)))?;
        }
        self.write(SHARED, cell, Some(i64::from(holder != NONE)))
    }

    /// Returns the component that stores `place`, and the cell. `value` evaluates the owner and the indices.
    fn locate(
        &mut self,
        place: &Place,
        value: fn(&mut Self, &Expr) -> Running<i64>,
    ) -> Running<(usize, Cell)> {
        let component = |value| usize::try_from(value).map_err(|_| Exit::Fault);
        let mut who = SHARED;
        let mut indices = Vec::new();
        if let Some(owner) = &place.owner {
            who = component(value(self, owner)?)?;
        }
        for (index, ty) in
            place.indices.iter().zip(&self.splitter.layout.protocol.variables[place.variable].indices)
        {
            match value(self, index)? {
                value if !ty.contains(value) => return Err(Exit::Fault),
                value if ty.component().is_some() => who = component(value)?,
                value => indices.push(value),
            }
        }
        Ok((who, Cell::Element(place.variable, indices)))
    }

    /// Like [`Run::value`], but chooses a value if it is unknown, unless the run is testing certainty.
    fn any_value(&mut self, expression: &Expr) -> Running<i64> {
        match self.value(expression) {
            Err(Exit::Unknown) if self.assumed.is_none() => match self.generic {
                // Components in the same state could choose differently.
                Some(_) => Err(Exit::Unsupported("has a loop that depends on an omitted variable")),
                None => self.choose_value(&expression.ty),
            },
            known => known,
        }
    }

    pub(super) fn holds(&mut self, condition: &Expr) -> Running<bool> {
        Ok(self.value(condition)? != 0)
    }

    fn value(&mut self, expression: &Expr) -> Running<i64> {
        self.splitter.spend(1)?;

        Ok(match &expression.kind {
            ExprKind::Constant(value) => *value,
            ExprKind::Local(local) => *self.locals.get(local).ok_or(Exit::Unknown)?,
            ExprKind::Read(place) => {
                let (who, cell) = self.locate(place, Self::value)?;
                let layout = self.splitter.layout;
                let ty = &layout.protocol.variables[place.variable].ty;
                match ty.component() {
                    _ if !layout.kept.contains(&place.variable) => {
                        // A cell with two components, or of a component of the rest, has no key of its own.
                        let components =
                            place.operands().filter(|operand| operand.ty.component().is_some()).count();
                        if who == GENERIC || components >= 2 {
                            return Err(Exit::Unknown);
                        }
                        self.assumed_value((who, cell), ty)?
                    }
                    Some(ty) => self.read_reference(&cell, ty)?,
                    None => self.read(who, Some(&cell))?,
                }
            }

            ExprKind::Not(inner) => i64::from(!self.holds(inner)?),
            ExprKind::Present(flag) => self.holds(flag)?.then_some(1).ok_or(Exit::Fault)?,
            ExprKind::And(operands) | ExprKind::Or(operands) => {
                let decisive = matches!(expression.kind, ExprKind::Or(_));
                for operand in operands {
                    if self.holds(operand)? == decisive {
                        return Ok(i64::from(decisive));
                    }
                }
                i64::from(!decisive)
            }

            ExprKind::Value(_) | ExprKind::Numbered(_) => return Err(UNBOUNDED_ARITHMETIC),
            ExprKind::Arithmetic(..) if expression.ty.is_unbounded_range() => {
                return Err(UNBOUNDED_ARITHMETIC);
            }
            ExprKind::Arithmetic(operator, both) => {
                let left = self.value(&both[0])?;
                let right = self.value(&both[1])?;
                if operator.divides() && right <= 0 {
                    return Err(Exit::Fault);
                }
                operator.apply(left, right).expect("the type excludes an overflow")
            }
            ExprKind::Compare(comparison, both) => i64::from(self.compare(*comparison, both)?),
            ExprKind::If(parts) => {
                let branch = if self.holds(&parts[0])? { &parts[1] } else { &parts[2] };
                self.value(branch)?
            }

            ExprKind::Quantified(quantifier, local, body) => {
                let decisive = *quantifier == Quantifier::Exists;
                i64::from(self.exists(local, body, decisive)? == decisive)
            }
            ExprKind::Related(relation, arguments) => match self.components(arguments)? {
                Some(arguments) => i64::from(self.related(*relation, &arguments)?),
                None => 0,
            },

            ExprKind::Member(_) => unreachable!("a protocol that chooses sets has no layout"),
            ExprKind::Count(_) | ExprKind::Sum(..) | ExprKind::Size(_) => {
                return Err(Exit::Unsupported("computes with counts"));
            }
            ExprKind::Formula(formula) => i64::from(self.assume(formula)?),
            ExprKind::Deadlock => i64::from(self.assume(&ErrorFormula::Deadlock)?),
        })
    }

    /// Chooses the truth value of a formula about the architecture's states.
    fn assume(&mut self, formula: &ErrorFormula) -> Running<bool> {
        if let Some((_, truth)) = self.premises.formulas.iter().find(|(known, _)| known == formula) {
            return Ok(*truth);
        }
        let truth = self.choose(2)? == 0;
        self.premises.formulas.push((formula.clone(), truth));
        Ok(truth)
    }

    /// Evaluates a sum, except for its counts, whose states it appends to `counted`.
    fn sum(&mut self, expression: &Expr, counted: &mut Places) -> Running<i64> {
        match &expression.kind {
            _ if expression.ty.is_unbounded_range() => return Err(UNBOUNDED_ARITHMETIC),
            ExprKind::Count(places) => counted.extend(places),
            ExprKind::Arithmetic(Arithmetic::Add, both) => {
                return Ok(self.sum(&both[0], counted)? + self.sum(&both[1], counted)?);
            }
            ExprKind::Arithmetic(Arithmetic::Multiply, both) => match (&both[0].kind, &both[1].kind) {
                (&ExprKind::Constant(factor @ 0..), _) => return self.multiple(factor, &both[1], counted),
                (_, &ExprKind::Constant(factor @ 0..)) => return self.multiple(factor, &both[0], counted),
                _ => return self.value(expression),
            },
            _ => return self.value(expression),
        }
        Ok(0)
    }

    /// Like [`Self::sum`], for a sum with a nonnegative factor.
    fn multiple(&mut self, factor: i64, expression: &Expr, counted: &mut Places) -> Running<i64> {
        let mut once = Vec::new();
        let rest = self.sum(expression, &mut once)?;
        for place in once {
            for _ in 0..factor {
                self.splitter.spend(1)?;
                counted.push(place);
            }
        }
        Ok(factor * rest)
    }

    fn compare(&mut self, comparison: Comparison, both: &[Expr; 2]) -> Running<bool> {
        let mut on_left = Vec::new();
        let mut on_right = Vec::new();
        let left = self.sum(&both[0], &mut on_left)?;
        let right = self.sum(&both[1], &mut on_right)?;
        if both[0].ty.sort().is_some() && left != NONE && right != NONE && left.max(right) < FRESH {
            return Err(Exit::Unsupported("compares opaque or ordered values"));
        }
        let (counted, comparison, bound) = match (on_left.is_empty(), on_right.is_empty()) {
            (_, true) => (on_left, comparison, right - left),
            (true, false) => (on_right, mirrored(comparison), left - right),
            (false, false) => return Err(Exit::Unsupported("compares two counts")),
        };
        let Ok(bound) = u64::try_from(bound) else { return Ok(comparison.holds(1, 0)) };
        if counted.is_empty() {
            return Ok(comparison.holds(0, bound));
        }
        let weights = counted.into_iter().map(|(ty, state)| (ty, state, 1)).collect();
        self.assume(&ErrorFormula::Count(Count { weights, comparison, bound }))
    }

    /// Evaluates the arguments of a relation. Returns `None` if one of them is `none`.
    fn components(&mut self, arguments: &[Expr]) -> Running<Option<Vec<usize>>> {
        let values: Vec<i64> = arguments.iter().map(|argument| self.value(argument)).try_collect()?;
        Ok(values.into_iter().map(|value| usize::try_from(value).ok()).collect())
    }

    fn related(&mut self, relation: Relation, arguments: &[usize]) -> Running<bool> {
        let (relation, x, y) = match (relation, arguments) {
            (Relation::Link(_), _) if !arguments.iter().all_unique() => return Ok(false),
            (Relation::Link(link), _) if self.premises.link == Some((link, arguments.to_vec())) => {
                return Ok(true);
            }
            (Relation::Link(_), _) => {
                return Err(Exit::Unsupported(
                    "looks at more neighbors than those of one link that must hold",
                ));
            }
            (Relation::Tree(TreeRelation::Left), &[x, y]) if x == y => return Ok(false),
            (Relation::Tree(relation @ (TreeRelation::Left | TreeRelation::Within(_))), &[x, y]) => {
                (relation, x, y)
            }
            _ => return Err(Exit::Unsupported("uses `above`, `below` or the closure of a link")),
        };

        let anchor = self.premises.anchor.unwrap_or(Anchor { participant: x.min(y), relation });
        if anchor.relation != relation
            || ![x, y].contains(&anchor.participant)
            || anchor.participant == GENERIC
        {
            return Err(Exit::Unsupported(
                "mixes `within` with another relation, or compares positions with several components",
            ));
        }
        let system = &self.splitter.layout.protocol.architecture;
        if self.premises.anchor.is_none() && !is_region(system, self.named[anchor.participant].ty, relation) {
            return Err(Exit::Unsupported("uses `within` with a predicate that is nested or optional"));
        }

        self.premises.anchor = Some(anchor);
        let other = if x == anchor.participant { y } else { x };
        let is_reversed = relation == TreeRelation::Left && other == y;
        Ok(x == y || (self.read(other, None)? != 0) != is_reversed)
    }

    /// Evaluates `body` for every value of `local`, and chooses whether a component of the rest has a fault in it.
    fn sweep(&mut self, local: &Local, body: &dyn Fn(&mut Self) -> Running<bool>) -> Running<Sweep> {
        let mut sweep = Sweep::default();
        let evaluate = |run: &mut Self, value| {
            run.splitter.spend(1)?;
            run.locals.insert(local.id, value);
            body(run)
        };
        for value in self.splitter.layout.values(&local.ty)? {
            sweep.is_found |= evaluate(self, value)?;
        }

        let Some(ty) = local.ty.component() else { return Ok(sweep) };
        if self.generic.is_some() {
            return Err(Exit::Unsupported("has nested quantifiers or loops"));
        }

        // One generic component stands for each row of the rest in turn.
        let mut rows = Vec::new();
        let mut faulty = FxHashSet::default();
        for row in self.rest[ty].rows.clone() {
            let key = (row.from, row.is_related);
            self.generic = Some(Group { ty, rows: vec![row] });
            let result = evaluate(self, GENERIC as i64);
            let generic = self.generic.take();
            if matches!(result, Err(Exit::Fault)) {
                faulty.insert(key);
                continue;
            }
            sweep.witnesses.extend(result?.then_some(key));
            rows.extend(generic.into_iter().flat_map(|generic| generic.rows));
        }

        if !faulty.is_empty() && self.choose(2)? == 0 {
            self.name_witness(ty, |row| faulty.contains(&(row.from, row.is_related)))?;
            return Err(Exit::Fault);
        }
        self.rest[ty].rows = rows;

        // The body may name further components. For them it repeats the assignments that they had as part of the rest.
        let mut who = 0;
        while who < self.named.len() {
            sweep.is_found |= self.named[who].ty == ty && evaluate(self, who as i64)?;
            who += 1;
        }
        Ok(sweep)
    }

    /// Chooses whether `body` has the value `truth` for some value of `local`.
    fn exists(&mut self, local: &Local, body: &Expr, truth: bool) -> Running<bool> {
        let Sweep { is_found, witnesses } = self.sweep(local, &|run| Ok(run.holds(body)? == truth))?;
        if is_found || witnesses.is_empty() {
            return Ok(is_found);
        }
        let Some(ty) = local.ty.component() else {
            return Ok(is_found);
        };
        let is_witness = |row: &Row| witnesses.contains(&(row.from, row.is_related));
        if self.choose(2)? == 0 {
            return self.name_witness(ty, is_witness).map(|()| true);
        }
        self.rest[ty].rows.retain(|row| !is_witness(row));
        Ok(false)
    }

    /// Requires `condition` to have the value `truth`. Unlike [`Run::holds`], it need not describe the states with the
    /// other value, so it can treat an existential quantifier as a parameter, and require a link.
    ///
    /// The choices that succeed cover exactly the states with that value, and those that fail with [`Exit::Fault`]
    /// the states with a fault. In an error condition, the former may include states with a fault.
    ///
    /// A part whose value is unknown counts as satisfied.
    pub(super) fn satisfy(&mut self, condition: &Expr, truth: bool) -> Running<()> {
        self.satisfy_known(condition, truth)
            .or_else(|exit| if matches!(exit, Exit::Unknown) { Ok(()) } else { Err(exit) })
    }

    fn satisfy_known(&mut self, condition: &Expr, truth: bool) -> Running<()> {
        let mut size = 0;
        let mut is_plain = true;
        let mut can_fault = false;
        condition.visit(&mut |part| {
            size += 1;
            can_fault |= self.splitter.layout.protocol.has_own_fault(part);
            is_plain &= !matches!(part.kind, ExprKind::Quantified(..) | ExprKind::Related(..));
            is_plain &= compared_sort(part).is_none();
            is_plain &= part.kind.variable().is_none_or(|id| self.splitter.layout.kept.contains(&id));
        });
        self.splitter.spend(size)?;

        let is_error = self.purpose == Purpose::Error;
        match &condition.kind {
            _ if is_plain => require(self.holds(condition)? == truth),
            ExprKind::Not(inner) => self.satisfy(inner, !truth),

            ExprKind::And(operands) | ExprKind::Or(operands) => {
                if truth == matches!(condition.kind, ExprKind::And(_)) {
                    return operands.iter().try_for_each(|operand| self.satisfy(operand, truth));
                }
                let decisive = self.choose(operands.len())?;
                // Without faults, the earlier operands do not matter.
                let earlier = &operands[..if can_fault { decisive } else { 0 }];
                earlier.iter().try_for_each(|operand| self.satisfy(operand, !truth))?;
                self.satisfy(&operands[decisive], truth)
            }

            ExprKind::Quantified(quantifier, local, body)
                if truth == (*quantifier == Quantifier::Exists) && (is_error || !can_fault) =>
            {
                let value = self.choose_value(&local.ty)?;
                self.locals.insert(local.id, value);
                self.satisfy(body, truth)
            }

            ExprKind::Related(relation, arguments) => {
                let Some(arguments) = self.components(arguments)? else { return require(!truth) };
                if let (Relation::Link(link), true, None) = (relation, truth, &self.premises.link) {
                    self.premises.link = Some((*link, arguments.clone()));
                }
                match self.related(*relation, &arguments) {
                    Err(Exit::Unsupported(_)) if is_error => self.premises.is_weakened = true,
                    holds => require(holds? == truth)?,
                }
                Ok(())
            }

            ExprKind::Compare(comparison @ (Comparison::Equal | Comparison::NotEqual), both)
                if compared_sort(condition).is_some()
                    && (is_error
                        || (self.purpose == Purpose::Start
                            && truth == (*comparison == Comparison::Equal))) =>
            {
                // Data independence: map one of the two values that differ to 1, and all other values to 0.
                let left = self.value(&both[0])?;
                let right = self.value(&both[1])?;
                let is_equal = truth == (*comparison == Comparison::Equal);
                let is_difference = !is_equal && left != NONE && right != NONE;
                let is_second = is_difference && std::mem::replace(&mut self.has_difference, true);
                self.premises.is_weakened |= is_second;
                require(is_second || (left == right) == is_equal)
            }
            _ => require(self.holds(condition)? == truth),
        }
    }

    pub(super) fn execute(&mut self, block: &[Statement]) -> Running<()> {
        for statement in block {
            match statement {
                Statement::Assign { place, value } => self.assign(place, value.as_ref())?,
                Statement::Let(local, value) => {
                    match self.value(value) {
                        Err(Exit::Unknown) if self.assumed.is_none() => self.locals.remove(&local.id),
                        value => self.locals.insert(local.id, value?),
                    };
                }
                Statement::If(condition, then, otherwise) => {
                    let branch = if self.any_value(condition)? != 0 { then } else { otherwise };
                    self.execute(branch)?;
                }
                Statement::Fail(..) => return Err(Exit::Fault),
                Statement::For(local, body) => {
                    self.sweep(local, &|run| run.execute(body).map(|()| false))?;
                }
            }
        }
        Ok(())
    }

    fn assign(&mut self, place: &Place, value: Option<&Expr>) -> Running<()> {
        let layout = self.splitter.layout;
        let ty = &layout.protocol.variables[place.variable].ty;
        let is_kept = layout.kept.contains(&place.variable);
        let is_test = self.assumed.is_some();
        let (who, cell) = match self.locate(place, if is_kept { Self::any_value } else { Self::value }) {
            Err(Exit::Unknown) if !is_test => return Ok(()),
            located => located?,
        };
        let value = match value.map(|value| self.value(value)).transpose() {
            Err(Exit::Unknown) if !is_test => None,
            value => value?,
        };
        match (value, ty.component()) {
            (Some(value), _) if !ty.contains(value) => Err(Exit::Fault),
            _ if is_test || !is_kept => Ok(()),
            (value, None) => self.write(who, &cell, value),
            (value, Some(component)) => {
                self.read_reference(&cell, component)?;
                let holder = value.map_or_else(|| self.choose_value(ty), Ok)?;
                self.write_reference(&cell, component, holder)
            }
        }
    }

    /// Requires a component to be in a source of `arrow`. The guard begins with that test, but would try each state in turn.
    fn require_source(&mut self, who: usize, arrow: &Arrow) -> Running<()> {
        let splitter = &*self.splitter;
        let Group { ty, rows } = &mut self.named[who];
        rows.retain(|row| {
            arrow.from.contains(&splitter.layout.control_state(*ty, splitter.valuation(*ty, row.from)))
        });
        require(!rows.is_empty())
    }

    /// Takes one of these transitions of one component.
    pub(super) fn port(&mut self, ty: TypeId, transitions: &[PortTransitionId]) -> Running<()> {
        let protocol = self.splitter.layout.protocol;
        let who = self.name(ty)?;
        let PortTransition { arrow, body, .. } =
            &protocol.port_transitions[transitions[self.choose(transitions.len())?]];

        self.require_source(who, arrow)?;
        self.locals.insert(LocalId::new(0), who as i64);
        self.require_guard(&body.guard)?;
        self.execute(&body.block)?;
        self.test_certainty(|run| run.can_take(who, transitions))
    }

    /// Chooses a value for each parameter.
    pub(super) fn choose_arguments(&mut self, parameters: &[Local]) -> Running<()> {
        for parameter in parameters {
            let value = self.choose_value(&parameter.ty)?;
            self.locals.insert(parameter.id, value);
            if self.splitter.keeps_arguments && parameter.ty.component().is_some() {
                self.premises.arguments.push(
                    usize::try_from(value).map_err(|_| Exit::Unsupported("has an optional parameter"))?,
                );
            }
        }
        Ok(())
    }

    /// Takes a step of an action.
    pub(super) fn action(&mut self, id: ActionId) -> Running<()> {
        let protocol = self.splitter.layout.protocol;
        let action = &protocol.actions[id];
        self.choose_arguments(&action.parameters)?;
        if let Some(arrow) = &action.arrow {
            self.require_source(self.locals[&LocalId::new(0)] as usize, arrow)?;
        }
        self.require_guard(&action.body.guard)?;
        self.test_certainty(|run| run.can_act(id))?;
        self.execute(&action.body.block)
    }

    /// Takes the start step, which chooses the references that start as `any`, and tests the `init` conditions.
    pub(super) fn start(&mut self) -> Running<()> {
        let layout = self.splitter.layout;
        for cell in &layout.cells[layout.shared] {
            let Cell::Element(id, _) = cell else { continue };
            let variable = &layout.protocol.variables[*id];
            if let (Some(ty), Initial::Any) = (variable.ty.component(), &variable.initial) {
                let holder = self.choose_value(&variable.ty)?;
                self.write_reference(cell, ty, holder)?;
                self.references.push((cell.clone(), holder));
            }
        }
        layout.protocol.initial.iter().try_for_each(|condition| self.satisfy(condition, true))?;
        self.write(SHARED, &layout.cells[layout.shared][STARTED], Some(1))
    }
}

/// Returns the operator that gives the same result on swapped operands.
pub(super) fn mirrored(comparison: Comparison) -> Comparison {
    match comparison {
        Comparison::AtLeast => Comparison::AtMost,
        Comparison::AtMost => Comparison::AtLeast,
        Comparison::Greater => Comparison::Less,
        Comparison::Less => Comparison::Greater,
        Comparison::Equal | Comparison::NotEqual => comparison,
    }
}
