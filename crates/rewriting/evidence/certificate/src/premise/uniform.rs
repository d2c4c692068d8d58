//! Shows that `init` excludes no instance, by finding a *uniform* state that satisfies it for all sizes.
//!
//! Order the components of each type from left to right, or from right to left. A uniform state gives each variable a [`Pattern`], such as "true for the
//! first component only" or "a different value for each component". A pattern depends only on how its arguments compare
//! with each other and with the first component. So a quantifier has finitely many cases: the first component, those
//! that are bound already, and one more in each gap of the order. A count is then linear in the sizes.
//!
//! Unless `left of` matters, any order will do. So the first component can also be one that an atom such as `Node[leader]`
//! creates in every instance.

#![deny(clippy::wildcard_enum_match_arm)]

#[cfg(test)]
mod tests;

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Domain, Expr, ExprKind, ExprOrigin, Initial, Local, NONE, Override, Place, Protocol,
    Quantifier, Relation, Type, VariableId,
};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::linear::{Inequality, is_infeasible};
use paramcheck_rewriting_rules::rule::PredicateId;
use rustc_hash::FxBuildHasher;

/// The maximum number of subexpressions that are evaluated.
const MAX_WORK: usize = 200_000;

/// The number of subexpressions that a linear entailment counts as.
const ENTAILMENT_WORK: usize = 50;

/// The maximum number of values of a finite type that are enumerated.
const MAX_VALUES: usize = 256;

/// The maximum number of atoms whose component is tried as the first.
const MAX_ATOMS: usize = 4;

/// The position of the first component of a type, and a bound on the positions of the others.
const FIRST: i64 = 0;
const END: i64 = 1 << 32;

/// Whether every instance has an initial state, for all values of the parameters that the assumptions allow. The test is
/// sound but incomplete. It knows nothing about links.
pub fn every_instance_starts(protocol: &Protocol) -> bool {
    let system = &protocol.architecture;
    let only_rule =
        |predicate: PredicateId| system.predicates[predicate].rules.iter().copied().exactly_one().ok();
    let unavoidable = reachable(only_rule(system.root), |rule| {
        system.rules[rule].predicate_atoms().filter_map(|call| only_rule(call.predicate))
    });
    let is_in_every_instance =
        |atom: &&Override| atom.atoms.iter().any(|(rule, _)| unavoidable.contains(rule));

    let mut orders = vec![Order::Document(Comparison::Less), Order::Document(Comparison::Greater)];
    orders.extend(protocol.overrides.iter().filter(is_in_every_instance).take(MAX_ATOMS).map(Order::From));
    orders.into_iter().any(|order| has_uniform_start(protocol, order))
}

/// The order of the components of each type. Natural numbers always ascend from the first.
#[derive(Clone, Copy)]
enum Order<'a> {
    /// `left of` means this comparison of positions.
    Document(Comparison),
    /// A component that this atom creates is the first of its type. Nothing is known about `left of`.
    From(&'a Override),
}

/// Searches for a state that is uniform in this order.
fn has_uniform_start<'a>(protocol: &'a Protocol, order: Order<'a>) -> bool {
    let mut search =
        StartSearch { protocol, order, choices: IndexMap::default(), bound: Vec::new(), work: 0 };
    if !protocol.variables.indices().all(|variable| search.has_value(variable)) {
        return false;
    }

    // The condition on a history variable only defines its value.
    let mut conditions = Vec::from_iter(&protocol.initial[protocol.parameters.conditions..]);
    conditions.retain(|condition| !condition.mentions(|variable| protocol.is_history(variable)));

    // A computed initial value always exists, so it matters only if a further condition reads it.
    let readers = |variable| {
        protocol.initial.iter().filter(|condition| condition.mentions(|id| id == variable)).count()
    };
    conditions.retain(|condition| match condition.origin {
        ExprOrigin::ComputedStart(variable) => readers(variable) > 1,
        ExprOrigin::Model | ExprOrigin::Bound | ExprOrigin::FieldOfVariant => true,
    });

    // Patterns are chosen when they are first needed, and revised in reverse order.
    while search.work < MAX_WORK {
        search.bound.clear();
        if conditions.iter().all(|condition| search.is_valid(condition)) && search.fits_integers() {
            return true;
        } else if !search.backtrack() {
            break;
        }
    }
    false
}

/// The values of a variable, as a function of its arguments that are components: its owner and some indices.
#[derive(Clone, Copy, Debug)]
enum Pattern {
    /// The same value for all arguments.
    Constant(i64),
    /// One value if all arguments are first components, and another otherwise.
    Leader { first: i64, others: i64 },
    /// One value if the argument at `position` is the first component, and another otherwise.
    Owned { position: usize, first: i64, others: i64 },
    /// The value that the atom of [`Order::From`] gives the first component. Those of the others are unknown.
    Declared(i64),
    /// A reference to the argument at this position.
    Argument(usize),
    /// An opaque or ordered value that grows with the first argument, and exceeds all constants.
    Distinct(TypeId),
    /// The comparison of the last two arguments.
    Order(Comparison),
    /// True for as many components as the parameter at this position says. Only the count is known.
    Subset(usize),
}

/// A variable with values for its finite indices.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct IndexedVariable {
    variable: VariableId,
    indices: Vec<i64>,
}

/// A value that is the same in all instances, as a linear term in the parameters and sizes; `None` if there is no such
/// term. A reference is the position of its component.
type UniformValue = Option<Inequality>;

/// The evaluation may cause a runtime error, or has reached a limit.
struct Abandoned;

/// The cases of a bound name.
struct NameCases {
    /// Distinct values that exist in every instance.
    certain: Vec<i64>,
    /// Representatives of all other values.
    possible: Vec<i64>,
}

struct StartSearch<'a> {
    protocol: &'a Protocol,
    order: Order<'a>,
    /// The patterns that remain for each cell that has been read. The last one is in use.
    choices: IndexMap<IndexedVariable, Vec<Pattern>, FxBuildHasher>,
    /// The bound names with their values, the innermost last.
    bound: Vec<(&'a Local, i64)>,
    work: usize,
}

impl<'a> StartSearch<'a> {
    /// Moves on to the next combination of patterns. Returns `false` if there is none.
    fn backtrack(&mut self) -> bool {
        while let Some((_, patterns)) = self.choices.last_mut() {
            patterns.pop();
            if !patterns.is_empty() {
                return true;
            }
            self.choices.pop();
        }
        false
    }

    /// Whether integers can realize the ordered values in use. There may be none between two constants of an imported
    /// model.
    fn fits_integers(&self) -> bool {
        let mut constants = Vec::new();
        let mut others = Vec::new();
        for (cell, patterns) in &self.choices {
            let variable = &self.protocol.variables[cell.variable];
            let Some(sort) = variable.ty.sort() else { continue };
            let is_constant = self.protocol.numbers.constants.contains_key(&variable.name);
            let values = if is_constant { &mut constants } else { &mut others };
            match patterns.last() {
                Some(&(Pattern::Constant(value) | Pattern::Declared(value))) => values.push((sort, value)),
                Some(&(Pattern::Leader { first, others } | Pattern::Owned { first, others, .. })) => {
                    values.extend([(sort, first), (sort, others)]);
                }
                Some(
                    Pattern::Argument(_) | Pattern::Distinct(_) | Pattern::Order(_) | Pattern::Subset(_),
                )
                | None => {}
            }
        }

        others.iter().filter(|other| !constants.contains(other)).all(|(sort, value)| {
            let comparable = constants.iter().filter(|(other, _)| other == sort);
            comparable.map(|(_, constant)| constant < value).all_equal()
        })
    }

    /// Returns the types of the arguments of a variable that are components.
    fn argument_types(&self, id: VariableId) -> Vec<TypeId> {
        let variable = &self.protocol.variables[id];
        variable.owner.into_iter().chain(variable.indices.iter().filter_map(Type::component)).collect()
    }

    /// Whether a variable has a value wherever it exists. A reference has none if its type has no component.
    fn has_value(&mut self, id: VariableId) -> bool {
        let ty = &self.protocol.variables[id].ty;
        ty.is_optional || ty.component().is_none_or(|target| self.has_target(id, target))
    }

    /// Whether every instance in which a variable exists has a component of the type `target`.
    fn has_target(&mut self, id: VariableId, target: TypeId) -> bool {
        self.argument_types(id).contains(&target) || self.has_more_than(0, target)
    }

    /// Returns the patterns that the declared initial values allow, the simplest last.
    fn patterns(&mut self, id: VariableId) -> Vec<Pattern> {
        let protocol = self.protocol;
        let variable = &protocol.variables[id];
        let arguments = self.argument_types(id);
        let constants = self.constants(id);

        let mut patterns = constants.iter().copied().map(Pattern::Constant).collect_vec();
        if let Some(target) = variable.ty.component() {
            patterns.extend(arguments.iter().positions(|ty| *ty == target).map(Pattern::Argument));
        }
        if let Some(&ty) = arguments.first() {
            patterns.extend(variable.ty.sort().map(|_| Pattern::Distinct(ty)));
            let pairs = constants.iter().copied().permutations(2).take(MAX_VALUES);
            patterns.extend(pairs.map(|pair| Pattern::Leader { first: pair[0], others: pair[1] }));
        }
        if variable.ty == Type::BOOL && matches!(arguments[..], [.., left, right] if left == right) {
            let comparisons = [
                Comparison::Equal,
                Comparison::NotEqual,
                Comparison::AtMost,
                Comparison::Less,
                Comparison::AtLeast,
                Comparison::Greater,
            ];
            patterns.extend(comparisons.map(Pattern::Order));
        }
        if variable.ty == Type::BOOL
            && let [ty] = arguments[..]
        {
            let parameters = 0..protocol.parameters.variables.len();
            patterns.extend(
                parameters.filter(|position| self.is_cardinality(*position, ty)).map(Pattern::Subset),
            );
        }
        if arguments.len() > 1 {
            for position in 0..arguments.len() {
                for pair in constants.iter().copied().permutations(2).take(MAX_VALUES) {
                    patterns.push(Pattern::Owned { position, first: pair[0], others: pair[1] });
                }
            }
        }

        // A pattern must suit every atom, since any of them may have created the component.
        for initial in protocol.overrides_of(id).chain([&variable.initial]) {
            patterns.retain(|pattern| pattern.is_allowed_by(initial));
        }
        if let Order::From(atom) = self.order
            && let Some((_, Initial::OneOf(values))) =
                atom.values.iter().rfind(|(overridden, _)| *overridden == id)
        {
            assert!(variable.owner.is_some(), "an atom initializes only its component");
            patterns.extend(values.iter().copied().map(Pattern::Declared));
        }

        self.work += patterns.len();
        patterns.reverse();
        patterns
    }

    /// Whether the parameter at `position` always lies between 0 and the number of components of a type.
    fn is_cardinality(&mut self, position: usize, ty: TypeId) -> bool {
        let parameter = self.unknown(position);
        self.compare(Comparison::AtMost, &self.constant(0), &parameter) == Some(true)
            && self.compare(Comparison::AtMost, &parameter, &self.size(ty)) == Some(true)
    }

    /// Returns some values of a variable's type that exist wherever the variable does.
    fn constants(&mut self, id: VariableId) -> Vec<i64> {
        let protocol = self.protocol;
        let variable = &protocol.variables[id];
        if let Initial::OneOf(values) = &variable.initial {
            return values.clone();
        }

        let mut values = Vec::from_iter(variable.ty.is_optional.then_some(NONE));
        match &variable.ty.domain {
            Domain::Bool => values.extend([0, 1]),
            Domain::Enumeration(symbols) => values.extend(symbols.iter()),
            Domain::Component(target) => values.extend(self.has_target(id, *target).then_some(FIRST)),
            Domain::Sort(sort) => {
                let holders = protocol.variables.iter().filter(|other| other.ty.sort() == Some(*sort));
                values.extend(0..=holders.count() as i64);
            }
            Domain::Range { low, high } => {
                values.extend([*low, *high]);
                for condition in &protocol.initial {
                    condition.visit(&mut |part| {
                        self.work += 1;
                        if let ExprKind::Constant(value) = part.kind {
                            values.extend([-1, 0, 1].map(|offset| value.saturating_add(offset)));
                        }
                    });
                }
                values.extend((*low..*high).take(MAX_VALUES.isqrt()));
            }
            Domain::Subset(_) => unreachable!("no variable is a subset"),
            Domain::Empty => {}
        }
        values.into_iter().filter(|value| variable.ty.contains(*value)).unique().collect()
    }

    /// Whether a condition is true in all instances. It stops at the first conjunct for which that is not shown, so the
    /// latest choices are the ones to revise.
    fn is_valid(&mut self, condition: &'a Expr) -> bool {
        self.work += 1;
        if let ExprKind::And(conjuncts) = &condition.kind {
            return conjuncts.iter().all(|conjunct| self.is_valid(conjunct));
        }
        let ExprKind::Quantified(Quantifier::Forall, local, body) = &condition.kind else {
            return matches!(self.number(condition), Ok(Some(1)));
        };

        let Ok(NameCases { certain, possible }) = self.cases(&local.ty) else { return false };
        for case in certain.into_iter().chain(possible) {
            self.bound.push((local, case));
            if !self.is_valid(body) {
                return false;
            }
            self.bound.pop();
        }
        true
    }

    /// Evaluates an expression, if its value does not depend on the parameters and sizes.
    fn number(&mut self, expression: &'a Expr) -> Result<Option<i64>, Abandoned> {
        Ok(as_number(&self.value(expression)?))
    }

    fn value(&mut self, expression: &'a Expr) -> Result<UniformValue, Abandoned> {
        self.spend()?;
        let number = match &expression.kind {
            ExprKind::Read(place) => return self.read(place),
            ExprKind::Sum(local, body) => return self.sum(local, body),
            ExprKind::Size(ty) => return Ok(Some(self.size(*ty))),
            ExprKind::If(parts) => return self.conditional(parts),
            ExprKind::Arithmetic(operator, both) => {
                if self.protocol.has_own_fault(expression) && self.number(&both[1])? <= Some(0) {
                    return Err(Abandoned);
                }
                let operands = self.value(&both[0])?.zip(self.value(&both[1])?);
                return Ok(operands.and_then(|(left, right)| compute(*operator, &left, &right)));
            }

            ExprKind::Constant(value) => Some(*value),
            ExprKind::Local(id) => {
                self.bound.iter().rfind(|(local, _)| local.id == *id).map(|(_, case)| *case)
            }
            ExprKind::Not(inner) => self.number(inner)?.map(|truth| 1 - truth),
            ExprKind::Present(flag) => match self.number(flag)? {
                Some(1) => Some(1),
                _ => return Err(Abandoned),
            },
            ExprKind::And(operands) => self.junction(operands, 0)?,
            ExprKind::Or(operands) => self.junction(operands, 1)?,
            ExprKind::Quantified(Quantifier::Forall, local, body) => self.quantified(local, body, 0)?,
            ExprKind::Quantified(Quantifier::Exists, local, body) => self.quantified(local, body, 1)?,
            ExprKind::Compare(comparison, both) => {
                let operands = self.value(&both[0])?.zip(self.value(&both[1])?);
                operands.and_then(|(left, right)| self.compare(*comparison, &left, &right)).map(i64::from)
            }
            ExprKind::Related(Relation::Tree(TreeRelation::Left), both) => {
                self.is_left(&both[0], &both[1])?.map(i64::from)
            }

            // The first natural number is 0. The first integer depends on the bound.
            ExprKind::Value(number) => (self.number(number)? == Some(FIRST)
                && self.protocol.natural(&number.ty).is_some())
            .then_some(0),

            ExprKind::Member(_)
            | ExprKind::Numbered(_)
            | ExprKind::Related(..)
            | ExprKind::Count(_)
            | ExprKind::Formula(_)
            | ExprKind::Deadlock => {
                for operand in expression.operands() {
                    self.value(operand)?;
                }
                None
            }
        };
        Ok(number.map(|number| self.constant(number)))
    }

    /// Evaluates `left of`, for two components of one type.
    fn is_left(&mut self, left: &'a Expr, right: &'a Expr) -> Result<Option<bool>, Abandoned> {
        let [Some(first), Some(second)] = [self.number(left)?, self.number(right)?] else { return Ok(None) };
        if left.ty.domain != right.ty.domain || first == NONE || second == NONE {
            return Ok(None);
        }

        let order = match self.order {
            _ if self.protocol.natural(&left.ty).is_some() => Comparison::Less,
            Order::Document(comparison) => comparison,
            Order::From(_) => return Ok(None),
        };
        Ok(Some(order.holds(first as u64, second as u64)))
    }

    fn conditional(
        &mut self,
        [condition, then, otherwise]: &'a [Expr; 3],
    ) -> Result<UniformValue, Abandoned> {
        match self.number(condition)? {
            Some(0) => self.value(otherwise),
            Some(_) => self.value(then),
            None => {
                let then = self.value(then)?;
                Ok(if then == self.value(otherwise)? { then } else { None })
            }
        }
    }

    /// Evaluates a conjunction, which the value 0 decides, or a disjunction, which 1 decides.
    fn junction(&mut self, operands: &'a [Expr], decisive: i64) -> Result<Option<i64>, Abandoned> {
        let mut result = Some(1 - decisive);
        for operand in operands {
            match self.number(operand)? {
                Some(truth) if truth == decisive => return Ok(Some(decisive)),
                Some(_) => {}
                None => result = None,
            }
        }
        Ok(result)
    }

    /// Evaluates `forall`, which the value 0 decides, or `exists`, which 1 decides.
    fn quantified(
        &mut self,
        local: &'a Local,
        body: &'a Expr,
        decisive: i64,
    ) -> Result<Option<i64>, Abandoned> {
        let cases = self.cases(&local.ty)?;
        let certain = self.instantiate(local, body, &cases.certain)?;
        let possible = self.instantiate(local, body, &cases.possible)?;

        if certain.iter().chain(&possible).all(|value| as_number(value) == Some(1 - decisive)) {
            return Ok(Some(1 - decisive));
        }

        // The other components decide it if they agree, and if there is at least one.
        let decides = |value: &UniformValue| as_number(value) == Some(decisive);
        let is_decided = certain.iter().any(decides)
            || possible.iter().all(decides)
                && local.ty.component().is_some_and(|ty| self.has_more_than(certain.len(), ty));
        Ok(is_decided.then_some(decisive))
    }

    fn sum(&mut self, local: &'a Local, body: &'a Expr) -> Result<UniformValue, Abandoned> {
        let cases = self.cases(&local.ty)?;
        let mut terms = self.instantiate(local, body, &cases.certain)?;

        // The number of the other components is known, but not how many are in each gap.
        if let Some(ty) = local.ty.component() {
            let others = Inequality { constant: -(terms.len() as i128), ..self.size(ty) };
            let each = self.instantiate(local, body, &cases.possible)?.into_iter().all_equal_value();
            terms.push(each.ok().flatten().and_then(|each| compute(Arithmetic::Multiply, &each, &others)));
        }
        let total = terms.into_iter().try_fold(self.constant(0), |sum, term| sum.combined(1, &term?, 1));
        Ok(total.or_else(|| self.cardinality(local, body)))
    }

    /// Returns the number of values of `local` that satisfy `body`, if that only reads a [`Pattern::Subset`].
    fn cardinality(&self, local: &Local, body: &Expr) -> UniformValue {
        let ExprKind::Read(place) = &body.kind else { return None };
        let operand = place.operands().exactly_one().ok()?;
        let patterns =
            self.choices.get(&IndexedVariable { variable: place.variable, indices: Vec::new() })?;
        let Pattern::Subset(position) = *patterns.last()? else { return None };
        operand.is_local(local.id).then(|| self.unknown(position))
    }

    fn instantiate(
        &mut self,
        local: &'a Local,
        body: &'a Expr,
        cases: &[i64],
    ) -> Result<Vec<UniformValue>, Abandoned> {
        let mut values = Vec::new();
        for &case in cases {
            self.bound.push((local, case));
            values.push(self.value(body)?);
            self.bound.pop();
        }
        Ok(values)
    }

    fn cases(&mut self, ty: &Type) -> Result<NameCases, Abandoned> {
        self.spend()?;
        let certain = match &ty.domain {
            Domain::Bool => vec![0, 1],
            Domain::Enumeration(symbols) => symbols.to_vec(),
            Domain::Range { low, high } if high.abs_diff(*low) < MAX_VALUES as u64 => {
                (*low..=*high).collect()
            }
            Domain::Component(component) if !ty.is_optional => return self.components(*component),
            Domain::Range { .. }
            | Domain::Component(_)
            | Domain::Sort(_)
            | Domain::Subset(_)
            | Domain::Empty => {
                return Err(Abandoned);
            }
        };
        Ok(NameCases { certain, possible: Vec::new() })
    }

    fn components(&mut self, ty: TypeId) -> Result<NameCases, Abandoned> {
        let bound = self.bound.iter().filter(|(local, _)| local.ty.component() == Some(ty));
        let bound = bound.map(|(_, position)| *position).collect_vec();
        if bound.is_empty() && !self.has_more_than(0, ty) {
            return Ok(NameCases { certain: Vec::new(), possible: vec![FIRST, FIRST.midpoint(END)] });
        }

        let certain = bound.into_iter().chain([FIRST]).sorted().dedup().collect_vec();
        let mut possible = Vec::new();
        for (&below, &above) in certain.iter().chain([&END]).tuple_windows() {
            if above - below < 2 {
                return Err(Abandoned);
            }
            possible.push(below.midpoint(above));
        }
        Ok(NameCases { certain, possible })
    }

    fn read(&mut self, place: &'a Place) -> Result<UniformValue, Abandoned> {
        let protocol = self.protocol;
        if let Some(position) = protocol.parameters.variables.iter().position(|id| *id == place.variable) {
            return Ok(Some(self.unknown(position)));
        }

        // The owner and the indices must be known to be valid.
        let variable = &protocol.variables[place.variable];
        let owner = variable.owner.map(|ty| Type::from(Domain::Component(ty)));
        let mut cell = IndexedVariable { variable: place.variable, indices: Vec::new() };
        let mut arguments = Vec::new();
        for (operand, ty) in place.operands().zip_eq(owner.iter().chain(&variable.indices)) {
            let value = self.number(operand)?.filter(|value| ty.contains(*value)).ok_or(Abandoned)?;
            if ty.component().is_some() { arguments.push(value) } else { cell.indices.push(value) }
        }

        if let Some(initial) = protocol.counters.initial.get(&place.variable) {
            return self.value(&initial.value);
        }
        if !self.choices.contains_key(&cell) {
            let patterns = self.patterns(place.variable);
            self.choices.insert(cell.clone(), patterns);
        }
        let value = self.choices[&cell].last().and_then(|pattern| pattern.apply(&arguments));
        Ok(value.map(|value| self.constant(value)))
    }

    /// Decides a comparison, if the assumptions leave only one outcome.
    fn compare(&mut self, comparison: Comparison, left: &Inequality, right: &Inequality) -> Option<bool> {
        let at_least = left.combined(1, right, -1)?;
        let at_most = right.combined(1, left, -1)?;
        let greater = at_least.combined(1, &self.constant(1), -1)?;
        let less = at_most.combined(1, &self.constant(1), -1)?;

        let mut outcomes = Vec::new();
        for (rows, value) in [(vec![less], 0), (vec![at_least, at_most], 1), (vec![greater], 2)] {
            if !self.is_impossible(rows) {
                outcomes.push(comparison.holds(value, 1));
            }
        }
        outcomes.into_iter().all_equal_value().ok()
    }

    /// Whether every instance has more than `count` components of a type.
    fn has_more_than(&mut self, count: usize, ty: TypeId) -> bool {
        let at_most = self.constant(count as i64).combined(1, &self.size(ty), -1);
        at_most.is_some_and(|row| self.is_impossible(vec![row]))
    }

    /// Whether some inequalities contradict the assumptions.
    fn is_impossible(&mut self, mut rows: Vec<Inequality>) -> bool {
        if rows.iter().all(Inequality::is_constant) {
            return rows.iter().any(|row| row.constant < 0);
        }
        self.work += ENTAILMENT_WORK;
        rows.extend_from_slice(&self.protocol.parameters.assumptions);
        is_infeasible(rows)
    }

    fn spend(&mut self) -> Result<(), Abandoned> {
        self.work += 1;
        if self.work < MAX_WORK { Ok(()) } else { Err(Abandoned) }
    }

    fn constant(&self, value: i64) -> Inequality {
        let width = self.protocol.parameters.variables.len() + self.protocol.architecture.types.len();
        Inequality { coefficients: vec![0; width], constant: value.into() }
    }

    fn unknown(&self, position: usize) -> Inequality {
        let mut term = self.constant(0);
        term.coefficients[position] = 1;
        term
    }

    fn size(&self, ty: TypeId) -> Inequality {
        self.unknown(self.protocol.parameters.variables.len() + ty.index())
    }
}

impl Pattern {
    fn is_allowed_by(self, initial: &Initial) -> bool {
        match initial {
            Initial::Any => true,
            Initial::Number(number) => *number == 0 && matches!(self, Pattern::Constant(FIRST)),
            Initial::Neighbor(_) => false,
            Initial::Owner => matches!(self, Pattern::Argument(0)),
            Initial::OneOf(values) => match self {
                Pattern::Constant(value) => values.contains(&value),
                Pattern::Leader { first, others } | Pattern::Owned { first, others, .. } => {
                    values.contains(&first) && values.contains(&others)
                }
                Pattern::Argument(_)
                | Pattern::Distinct(_)
                | Pattern::Order(_)
                | Pattern::Subset(_)
                | Pattern::Declared(_) => false,
            },
        }
    }

    fn apply(self, arguments: &[i64]) -> Option<i64> {
        Some(match self {
            Pattern::Constant(value) => value,
            Pattern::Leader { first, .. } if arguments.iter().all(|argument| *argument == FIRST) => first,
            Pattern::Owned { position, first, .. } if arguments[position] == FIRST => first,
            Pattern::Leader { others, .. } | Pattern::Owned { others, .. } => others,
            Pattern::Argument(position) => arguments[position],
            // The positions of different types are unrelated, so their values must not interleave.
            Pattern::Distinct(ty) => (ty.index() as i64 + 1) * END + arguments[0],
            Pattern::Order(comparison) => {
                let [.., left, right] = *arguments else { unreachable!("an order has two arguments") };
                comparison.holds(left as u64, right as u64).into()
            }
            Pattern::Declared(value) if arguments[0] == FIRST => value,
            Pattern::Declared(_) | Pattern::Subset(_) => return None,
        })
    }
}

fn as_number(value: &UniformValue) -> Option<i64> {
    value.as_ref().filter(|term| term.is_constant())?.constant.try_into().ok()
}

/// Applies an operator to two linear terms, if the result is linear.
fn compute(operator: Arithmetic, left: &Inequality, right: &Inequality) -> UniformValue {
    match operator {
        Arithmetic::Add => left.combined(1, right, 1),
        Arithmetic::Subtract => left.combined(1, right, -1),
        Arithmetic::Multiply if left.is_constant() => left.combined(0, right, left.constant),
        Arithmetic::Multiply if right.is_constant() => left.combined(right.constant, right, 0),
        Arithmetic::Modulo if left.is_constant() && right.is_constant() => {
            Some(Inequality { constant: left.constant.checked_rem_euclid(right.constant)?, ..left.clone() })
        }
        Arithmetic::Multiply | Arithmetic::Divide | Arithmetic::Modulo => None,
    }
}
