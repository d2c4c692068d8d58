//! Translates a protocol to a first-order [`Theory`], for the clause engine and its checker. The translation is part
//! of the trusted base of their proofs.
//!
//! This file declares the fields. `expression` translates expressions, `conditions` the operands that only properties
//! have, `steps` actions and blocks, and `interactions` the interactions of the rules. `tables` keeps the formulas for
//! large automata small. `counts` translates counts, and `intervals` abstracts variables with many values.
//!
//! The theory does not depend on the property that is checked, so one certificate can use several properties. A property
//! can only add threshold variables, which a certificate defines again.

mod conditions;
mod counts;
mod expression;
mod interactions;
mod intervals;
mod steps;
mod tables;

use std::sync::Arc;

use expression::Cases;
use intervals::{Interval, approximated};
use itertools::Itertools;
use paramcheck_rewriting_model::component::{PortId, TypeId};
use paramcheck_rewriting_model::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_model::logic::formula::{self, Atom, Formula, Mask, Name};
use paramcheck_rewriting_model::logic::theory::{
    self, Field, FieldId, MAX_ARITY, Meaning, Range, Sort, StepId, Theory,
};
use paramcheck_rewriting_model::rule::{self, RuleId};
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use crate::model::{ActionId, Domain, Initial, LocalId, NONE, Protocol, Relation, Type, VariableId};
use crate::product::Goal;

/// The maximum number of values of a finite type that a field can have.
pub(crate) const MAX_VALUES: usize = 64;

/// The maximum number of fields, and of steps.
const MAX_ITEMS: usize = 2_000;

/// The reason why a protocol or a property has no translation.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoTheory {
    /// A construct is not supported. The text is a clause that names it.
    #[error("{0}")]
    Unsupported(String),
    /// The use of a count, a size or a parameter is not supported.
    #[error("a count {problem}")]
    Count {
        /// Its position, if known.
        span: Option<Span>,
        /// The use, as a predicate.
        problem: &'static str,
    },
    /// The budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
}

impl From<Stop> for NoTheory {
    fn from(stop: Stop) -> Self {
        NoTheory::Stopped(stop)
    }
}

type Translated<T> = Result<T, NoTheory>;

/// The applications of a relation: rules, each with some of its variables.
type Uses = Vec<(RuleId, Vec<rule::VariableId>)>;

fn unsupported<T>(reason: impl Into<String>) -> Translated<T> {
    Err(NoTheory::Unsupported(reason.into()))
}

/// The part of a variable that a field represents.
#[derive(Clone, Debug)]
pub struct Source {
    /// The variable.
    pub variable: VariableId,
    /// The indices. Those that are components are `None`; they follow the owner among the field's arguments.
    pub indices: Vec<Option<i64>>,
    /// The values of a finite type, in ascending order.
    pub values: Vec<i64>,
    /// The greatest value of the type, if each of `values` stands for an interval that ends before the next one.
    pub last: Option<i64>,
}

impl Source {
    /// Returns the greatest value that the value at `position` stands for.
    pub fn high(&self, position: usize) -> i64 {
        self.last
            .map_or(self.values[position], |last| self.values.get(position + 1).map_or(last, |next| next - 1))
    }

    fn interval(&self, position: usize) -> Interval {
        Interval { low: self.values[position], high: self.high(position) }
    }

    /// Returns the values of the field that stand for some integer of `interval`.
    fn mask(&self, interval: Interval) -> Mask {
        (0..self.values.len()).filter(|bit| self.interval(*bit).overlaps(interval)).map(|bit| 1 << bit).sum()
    }
}

/// The theory of a protocol, and its correspondence with the protocol.
pub struct Translation<'a> {
    /// The protocol.
    pub protocol: &'a Protocol,
    /// The theory.
    pub theory: Theory,
    /// The origin of each field that is a variable.
    pub sources: FxHashMap<FieldId, Source>,
    /// The fields of the relations that expressions can test.
    pub relations: FxHashMap<Relation, FieldId>,
    /// The action that each step belongs to; `None` for an interaction of a rule.
    pub actions: IndexVec<StepId, Option<ActionId>>,
    /// For each threshold variable, whether the model writes it with `>` rather than with `>=`.
    pub is_strict: FxHashMap<FieldId, bool>,
    variables: FxHashMap<(VariableId, Vec<Option<i64>>), FieldId>,
    /// The relations of the links and the interactions, with the port and the possible types of each named participant.
    meetings: Vec<interactions::Meeting>,
    /// The conditions under which some step has a fault.
    faults: Vec<Formula>,
    locals: FxHashMap<LocalId, Cases>,
    names: usize,
    budget: Budget,
}

/// Returns the name that an update uses for an argument of its field.
pub(crate) fn argument(position: usize) -> Name {
    Name::argument(position)
}

fn component_sort(ty: TypeId) -> theory::SortId {
    theory::SortId::new(ty.index())
}

/// Returns the values of a finite type, or `None` if there are more than `limit`.
fn finite_values(ty: &Type, limit: usize) -> Option<Vec<i64>> {
    let values = match &ty.domain {
        Domain::Bool => vec![0, 1],
        Domain::Range { low, high } => (*low..=*high).take(limit + 1).collect(),
        Domain::Enumeration(values) => values.to_vec(),
        Domain::Component(_) | Domain::Sort(_) | Domain::Empty => return None,
    };
    (values.len() <= limit).then_some(values)
}

/// Returns the bit of `value` among `values`, or 0.
fn bit(values: &[i64], value: i64) -> Mask {
    values.binary_search(&value).map_or(0, |position| 1 << position)
}

impl<'a> Translation<'a> {
    /// Translates the variables, the initial states and the steps of `protocol`.
    ///
    /// # Errors
    /// The protocol has an unsupported construct or is too large, or the budget is exhausted.
    pub fn new(protocol: &'a Protocol, budget: &Budget) -> Translated<Self> {
        let architecture = Arc::clone(&protocol.architecture);
        let left = FieldId::new(0);
        let sorts =
            architecture.types.iter().map(|ty| Sort { name: ty.name.clone(), order: Some(left) }).collect();
        let fields = IndexVec::new();
        let steps = IndexVec::new();
        let parameters = protocol.parameters.variables.iter().map(|id| protocol.variables[*id].name.clone());
        let mut own = Translation {
            protocol,
            theory: Theory {
                architecture,
                sorts,
                fields,
                left,
                initial: Formula::constant(true),
                steps,
                parameters: parameters.collect(),
                assumptions: protocol.parameters.assumptions.clone(),
            },
            sources: FxHashMap::default(),
            relations: FxHashMap::default(),
            actions: IndexVec::new(),
            is_strict: FxHashMap::default(),
            variables: FxHashMap::default(),
            meetings: Vec::new(),
            faults: Vec::new(),
            locals: FxHashMap::default(),
            names: 0,
            budget: budget.clone(),
        };
        own.declare_relations()?;
        let mut initial = Vec::new();
        for variable in protocol.variables.indices().filter(|id| !protocol.parameters.variables.contains(id))
        {
            own.declare_variable(variable, &mut initial)?;
        }
        for condition in &protocol.initial[protocol.parameters.conditions..] {
            let condition = own.condition(condition)?;
            // An instance with a fault here is an error of the model, which must not be hidden.
            initial.push(Formula::any([condition.fault, condition.holds]));
        }
        own.theory.initial = approximated(Formula::all(initial), true);
        for (id, action) in protocol.actions.enumerate() {
            own.action(id, action)?;
        }
        own.interactions()?;
        Ok(own)
    }

    /// Translates a safety property.
    ///
    /// # Errors
    /// The property has an unsupported construct, or the budget is exhausted.
    pub fn goal(&mut self, goal: Goal<'_>) -> Translated<theory::Goal> {
        let goal = match goal {
            Goal::Fault => theory::Goal { condition: Formula::any(self.faults.clone()), is_deadlock: false },
            Goal::Condition(error) => self.error(error)?,
        };
        Ok(theory::Goal { condition: approximated(goal.condition, true), ..goal })
    }

    /// Returns the variables whose values are abstracted by intervals.
    pub fn abstracted(&self) -> impl Iterator<Item = VariableId> {
        self.sources
            .values()
            .filter(|source| source.last.is_some())
            .map(|source| source.variable)
            .sorted()
            .dedup()
    }

    fn fresh(&mut self) -> Name {
        self.names += 1;
        Name::numbered(Name::Local, self.names - 1)
    }

    /// Returns the sort of a reference, or of an opaque or ordered value.
    fn sort(&self, ty: &Type) -> Option<theory::SortId> {
        let first = self.protocol.architecture.types.len();
        ty.component().map(component_sort).or(ty.sort().map(|sort| theory::SortId::new(first + sort.index())))
    }

    fn add_field(&mut self, mut field: Field) -> Translated<FieldId> {
        if self.theory.fields.len() == MAX_ITEMS {
            return unsupported("the model has too many variables and relations");
        } else if field.arguments.len() > MAX_ARITY {
            return unsupported(format!("`{}` relates more than {MAX_ARITY} components", field.name));
        }
        while self.theory.fields.iter().any(|other| other.name == field.name) {
            field.name.push('\'');
        }
        Ok(self.theory.fields.push(field))
    }

    fn add_relation(&mut self, name: String, arity: usize, meaning: Meaning) -> Translated<FieldId> {
        self.add_field(Field { name, arguments: vec![None; arity], range: Range::boolean(), meaning })
    }

    /// Returns the relation with these uses, and declares it if it is new.
    fn bound(&mut self, name: String, arity: usize, uses: Uses) -> Translated<FieldId> {
        let uses = uses.into_iter().sorted().dedup().collect_vec();
        let is_same = |field: &Field| {
            field.arguments.len() == arity && matches!(&field.meaning, Meaning::Bound(own) if *own == uses)
        };
        match self.theory.fields.iter().position(is_same) {
            Some(known) => Ok(FieldId::new(known)),
            None => self.add_relation(name, arity, Meaning::Bound(uses)),
        }
    }

    /// Returns the uses of the interaction whose first participant has the marker port `first`.
    fn marked(&self, first: PortId) -> Uses {
        let all = self.protocol.architecture.rules.enumerate();
        let all = all.flat_map(|(id, rule)| rule.interactions.iter().map(move |own| (id, &own.participants)));
        let own = all.filter(|(_, named)| named.first().is_some_and(|(port, _)| *port == first));
        own.map(|(id, named)| (id, named.iter().map(|(_, variable)| *variable).collect())).collect()
    }

    fn declare_relations(&mut self) -> Translated<()> {
        let protocol = self.protocol;
        let system = &*self.protocol.architecture;
        let within = system
            .predicates
            .enumerate()
            .map(|(id, it)| (format!("within {}", it.name), TreeRelation::Within(id)));
        let fixed = [("left of".to_owned(), TreeRelation::Left), ("above".to_owned(), TreeRelation::Above)];
        for (name, relation) in fixed.into_iter().chain(within) {
            let field = self.add_relation(name, 2, Meaning::Tree(relation))?;
            self.relations.insert(Relation::Tree(relation), field);
        }
        for (id, predicate) in system.predicates.enumerate() {
            self.add_relation(format!("created by {}", predicate.name), 1, Meaning::CreatedBy(id))?;
        }
        for sort in &protocol.sorts {
            let name = format!("{} <", sort.name);
            let arguments = vec![Some(theory::SortId::new(self.theory.sorts.len())); 2];
            let less = Field { name, arguments, range: Range::boolean(), meaning: Meaning::Less };
            let order = sort.is_ordered.then(|| self.add_field(less)).transpose()?;
            self.theory.sorts.push(Sort { name: sort.name.clone(), order });
        }
        // A wider link has no field, so `literal` and `meets` decline the conditions that depend on it.
        for (id, link) in
            protocol.links.enumerate().filter(|(_, link)| (1..=MAX_ARITY).contains(&link.ports.len()))
        {
            let field = self.bound(link.name.clone(), link.ports.len(), self.marked(link.ports[0]))?;
            self.relations.insert(Relation::Link(id), field);
            let types = vec![system.types.indices().collect(); link.ports.len()];
            self.meetings.push(interactions::Meeting { field, ports: link.ports.clone(), types });
            if link.ports.len() == 2 {
                let closure = self.add_relation(format!("{}+", link.name), 2, Meaning::Closure(field))?;
                self.relations.insert(Relation::Closure(id), closure);
            }
        }
        for (id, rule) in system.rules.enumerate() {
            rule.patterns.iter().try_for_each(|pattern| self.pattern_relation(id, pattern).map(drop))?;
        }
        Ok(())
    }

    /// Declares one field for each combination of finite indices, unless the variable has no abstraction. Appends the
    /// constraints on their initial values to `initial`.
    fn declare_variable(&mut self, id: VariableId, initial: &mut Vec<Formula>) -> Translated<()> {
        let protocol = self.protocol;
        let variable = &self.protocol.variables[id];
        let mut values = finite_values(&variable.ty, MAX_VALUES);
        let mut last = None;
        if let (None, &Domain::Range { high, .. }) = (&values, &variable.ty.domain) {
            values = intervals::cuts(protocol, id);
            last = Some(high);
        }
        let (range, values) = match (self.sort(&variable.ty), values) {
            (Some(sort), _) => (Range::Reference { sort, is_optional: variable.ty.is_optional }, Vec::new()),
            (None, None) if protocol.is_state(id) => {
                return unsupported(format!("a type has more than {MAX_VALUES} states"));
            }
            (None, None) => return Ok(()),
            (None, Some(values)) => (
                Range::Finite(
                    values.iter().map(|value| protocol.constant_name(&variable.ty, *value)).collect(),
                ),
                values,
            ),
        };
        let source = Source { variable: id, indices: Vec::new(), values, last };
        let mask = |initial: &Initial| match initial {
            Initial::OneOf(all) if !source.values.is_empty() => {
                all.iter().fold(0, |mask, own| mask | source.mask(Interval::point(*own)))
            }
            Initial::OneOf(all) if all[..] == [NONE] => formula::NONE,
            _ => range.all(),
        };
        let mut options = vec![&variable.initial];
        let mut overrides = Vec::new();
        for (number, own) in protocol.overrides.iter().enumerate() {
            for (_, value) in own.values.iter().filter(|(variable, _)| *variable == id) {
                overrides.push((
                    self.bound(format!("start {}", number + 1), 1, self.marked(own.port))?,
                    mask(value),
                ));
                options.push(value);
            }
        }
        let components =
            variable.owner.into_iter().chain(variable.indices.iter().filter_map(Type::component));
        let sorts = components.map(component_sort).collect_vec();
        let indices = variable.indices.iter().map(|ty| match finite_values(ty, usize::MAX - 1) {
            Some(values) => values.into_iter().map(Some).collect(),
            None => vec![None],
        });
        for indices in indices.multi_cartesian_product() {
            let owner = variable.owner.map(|owner| format!("{}.", protocol.architecture.types[owner].name));
            let fixed = variable.indices.iter().zip(&indices);
            let fixed =
                fixed.filter_map(|(ty, index)| Some(format!("[{}]", protocol.constant_name(ty, (*index)?))));
            let field = self.add_field(Field {
                name: owner.into_iter().chain([variable.name.clone()]).chain(fixed).collect(),
                arguments: sorts.iter().copied().map(Some).collect(),
                range: range.clone(),
                meaning: Meaning::Variable { initial: mask(&variable.initial), overrides: overrides.clone() },
            })?;
            let atom = Atom::new(field, sorts.iter().map(|_| self.fresh()));
            let body = Formula::any(options.iter().map(|option| match option {
                Initial::Owner => atom.points_to(atom.arguments[0]),
                _ if mask(option) == range.all() => Formula::constant(true),
                _ => atom.within(mask(option)),
            }));
            let quantified = atom.arguments.iter().zip(&sorts);
            initial.push(quantified.rfold(body, |body, (name, sort)| Formula::forall(*name, *sort, body)));
            self.variables.insert((id, indices.clone()), field);
            self.sources.insert(field, Source { indices, ..source.clone() });
        }
        Ok(())
    }
}
