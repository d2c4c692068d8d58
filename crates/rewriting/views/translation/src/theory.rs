//! Translates a protocol to a first-order [`Theory`], for the clause engine and its checker. The translation is part
//! of the trusted base of their proofs.
//!
//! This file declares the fields, `source` relates their values to those of the model, and `fields` reads them.
//! `expression` translates expressions, `conditions` the operands that only properties
//! have, `steps` actions and blocks, and `interactions` the interactions of the rules. `tables` keeps the formulas for
//! large automata small. `counts` translates counts, and `intervals` abstracts variables with many values.
//! `arithmetic` approximates the computations that the logic lacks.
//! `subsets` eliminates the sets of components that a step chooses. `counters` adds the bounds of counters.
//!
//! The theory does not depend on the property that is checked, so one certificate can use several properties. A property
//! can only add threshold variables, which a certificate defines again.

mod arithmetic;
mod conditions;
mod counters;
mod counts;
mod expression;
mod fields;
mod hints;
mod interactions;
mod intervals;
mod lets;
mod numbers;
mod source;
mod steps;
mod subsets;
mod tables;
mod tuples;

use std::sync::Arc;

pub use arithmetic::Approximations;
use expression::Cases;
pub use hints::HintedFormula;
use intervals::{Interval, approximated};
use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_logic::formula::{Atom, Formula, Name};
use paramcheck_rewriting_logic::theory::{
    self, Field, FieldId, MAX_ARITY, Meaning, Range, Sort, StepId, Theory,
};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::rule::{self, RuleId};
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};
pub use source::{Digit, Source};

use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::{
    ActionId, Domain, Initial, LocalId, Protocol, Relation, Type, VariableId,
};

/// The maximum number of values of a finite type that a field can have.
pub const MAX_VALUES: usize = 64;

/// The maximum number of states of a type, and of values of an enumeration, which two fields can represent.
pub const MAX_SYMBOLS: usize = MAX_VALUES * MAX_VALUES;

/// The maximum number of fields, and of steps.
const MAX_ITEMS: usize = 2_000;

/// The maximum number of components in a link or an interaction. Facts about it take time exponential in that number.
const MAX_LINK_ARITY: usize = 4;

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
    /// The [hinted sets](Protocol::hinted_sets) that have a translation.
    pub hinted: Vec<HintedFormula>,
    /// The computations whose results are unknown to the theory, including those in the properties so far.
    pub approximated: Approximations,
    /// The first field of each variable and of each element at finite indices.
    variables: FxHashMap<(VariableId, Vec<Option<i64>>), FieldId>,
    /// For each field that is a low [`Digit`], the high one.
    high_digits: FxHashMap<FieldId, FieldId>,
    /// The relations of the interactions, with the port and the possible types of each named participant.
    meetings: Vec<interactions::Meeting>,
    /// The conditions under which some step has a fault.
    faults: Vec<Formula>,
    /// A formula that holds unless a state is [excluded](Protocol::excluded).
    assumed: Formula,
    locals: FxHashMap<LocalId, Cases>,
    /// Those of them that have one case for each constant; see `lets`.
    merged: FxHashSet<LocalId>,
    names: usize,
    /// The part of the model that is being translated, as messages name it.
    part: String,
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
        Domain::Subset(member) => (0..1 << finite_values(member, limit)?.len()).collect(),
        Domain::Component(_) | Domain::Sort(_) | Domain::Empty => return None,
    };
    (values.len() <= limit).then_some(values)
}

impl<'a> Translation<'a> {
    /// Translates the variables, the initial states and the steps of `protocol`.
    ///
    /// # Errors
    /// The protocol has an unsupported construct or is too large, or the budget is exhausted.
    pub fn new(protocol: &'a Protocol, budget: &Budget) -> Translated<Self> {
        let mut translation = Translation::empty(protocol, budget);
        translation.declare_relations()?;

        // Parameters are not fields, and the theory already has the assumptions about them.
        // The numerals come first, since they can be initial values.
        let mut initial = Vec::new();
        for variable in protocol.variables.indices().sorted_by_key(|id| protocol.numeral_value(*id).is_none())
        {
            if !protocol.parameters.variables.contains(&variable) && !numbers::is_unused(protocol, variable) {
                translation.declare_variable(variable, &mut initial)?;
            }
        }
        initial.extend(translation.arithmetic_axioms());
        if numbers::has_counts(protocol) {
            initial.push(translation.counted_numerals()?);
        }
        for condition in &protocol.initial[protocol.parameters.conditions..] {
            let condition = translation.condition(condition)?;
            // An instance with a fault here is an error of the model, which must not be hidden.
            initial.push(Formula::any([condition.fault, condition.holds]));
        }
        translation.theory.initial = approximated(Formula::all(initial), true);

        for (id, action) in protocol.actions.enumerate() {
            translation.enter(format!("the step `{}`", action.name));
            translation.action(id, action)?;
        }
        translation.enter("an interaction".to_owned());
        translation.interactions()?;

        translation.enter("the property".to_owned());
        translation.add_hints()?;
        translation.assume_lemmas();
        Ok(translation)
    }

    /// Names the `part` of the model that is translated next, in case one of its expressions is too large.
    pub fn enter(&mut self, part: String) {
        self.part = part;
    }

    /// Restricts the steps to the states that are not [excluded](Protocol::excluded), as far as the theory can express that.
    fn assume_lemmas(&mut self) {
        let mut lemmas = Vec::new();
        for error in &self.protocol.excluded {
            lemmas.extend(self.condition(error).map(|error| approximated(error.holds.negated(), true)));
        }
        self.assumed = Formula::all(lemmas);
        if !self.assumed.is(true) {
            for step in self.theory.steps.iter_mut() {
                step.guard = Formula::all([step.guard.clone(), self.assumed.clone()]);
            }
        }
    }

    /// Returns a translation with the component types and the parameters, but without fields and steps.
    fn empty(protocol: &'a Protocol, budget: &Budget) -> Self {
        let left = FieldId::new(0);
        let types = protocol.architecture.types.iter();
        let parameters = protocol.parameters.variables.iter();
        let theory = Theory {
            architecture: Arc::clone(&protocol.architecture),
            sorts: types.map(|ty| Sort { name: ty.name.clone(), order: Some(left) }).collect(),
            fields: IndexVec::new(),
            left,
            initial: Formula::constant(true),
            steps: IndexVec::new(),
            parameters: parameters.map(|id| protocol.variables[*id].name.clone()).collect(),
            assumptions: protocol.parameters.assumptions.clone(),
        };

        Translation {
            protocol,
            theory,
            sources: FxHashMap::default(),
            relations: FxHashMap::default(),
            actions: IndexVec::new(),
            is_strict: FxHashMap::default(),
            hinted: Vec::new(),
            approximated: Approximations::default(),
            variables: FxHashMap::default(),
            high_digits: FxHashMap::default(),
            meetings: Vec::new(),
            faults: Vec::new(),
            assumed: Formula::constant(true),
            locals: FxHashMap::default(),
            merged: FxHashSet::default(),
            names: 0,
            part: "the initial condition".to_owned(),
            budget: budget.clone(),
        }
    }

    /// Translates a safety property.
    ///
    /// # Errors
    /// The property has an unsupported construct, or the budget is exhausted.
    pub fn goal(&mut self, goal: SafetyGoal<'_>) -> Translated<theory::ErrorStates> {
        let goal = match goal {
            SafetyGoal::Fault => {
                theory::ErrorStates { condition: Formula::any(self.faults.clone()), is_deadlock: false }
            }
            SafetyGoal::Condition(error) => {
                let mut goal =
                    if self.is_declared(error) { self.error(error)? } else { self.undeclared_error(error)? };
                if numbers::needs_counts(self.protocol, error) {
                    goal.condition = Formula::all([goal.condition, self.counted_numerals()?]);
                }
                goal
            }
        };
        let mut goal = theory::ErrorStates { condition: approximated(goal.condition, true), ..goal };
        if !self.assumed.is(true) {
            goal.condition =
                Formula::any(goal.cases().into_iter().map(|case| Formula::all([case, self.assumed.clone()])));
        }
        Ok(goal)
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

    /// Returns the variables that the theory omits because their enumerations have more than [`MAX_SYMBOLS`] values.
    pub fn omitted(&self) -> impl Iterator<Item = VariableId> {
        let variables = &self.protocol.variables;
        variables.indices().filter(
            |id| matches!(&variables[*id].ty.domain, Domain::Enumeration(values) if values.len() > MAX_SYMBOLS),
        )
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
        let max_arity = if matches!(field.meaning, Meaning::Bound(_)) { MAX_LINK_ARITY } else { MAX_ARITY };
        if self.theory.fields.len() == MAX_ITEMS {
            return unsupported("the model has too many variables and relations");
        } else if field.arguments.len() > max_arity {
            return unsupported(format!("`{}` relates more than {max_arity} components", field.name));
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
            field.arguments.len() == arity
                && matches!(&field.meaning, Meaning::Bound(known) if *known == uses)
        };
        match self.theory.fields.iter().position(is_same) {
            Some(known) => Ok(FieldId::new(known)),
            None => self.add_relation(name, arity, Meaning::Bound(uses)),
        }
    }

    fn declare_relations(&mut self) -> Translated<()> {
        let protocol = self.protocol;
        let system = &*self.protocol.architecture;

        // The relations of the rewriting tree.
        let within = system
            .predicates
            .enumerate()
            .map(|(id, predicate)| (format!("within {}", predicate.name), TreeRelation::Within(id)));
        let fixed = [("left of".to_owned(), TreeRelation::Left), ("above".to_owned(), TreeRelation::Above)];
        for (name, relation) in fixed.into_iter().chain(within) {
            let field = self.add_relation(name, 2, Meaning::Tree(relation))?;
            self.relations.insert(Relation::Tree(relation), field);
        }
        assert_eq!(self.relations[&Relation::Tree(TreeRelation::Left)], self.theory.left);
        for (id, predicate) in system.predicates.enumerate() {
            self.add_relation(format!("created by {}", predicate.name), 1, Meaning::CreatedBy(id))?;
        }

        // The opaque and ordered types follow the component types.
        for sort in &protocol.sorts {
            let name = format!("{} <", sort.name);
            let arguments = vec![Some(theory::SortId::new(self.theory.sorts.len())); 2];
            let less = Field { name, arguments, range: Range::boolean(), meaning: Meaning::Less };
            let order = sort.is_ordered.then(|| self.add_field(less)).transpose()?;
            self.theory.sorts.push(Sort { name: sort.name.clone(), order });
        }

        // A wider link has no field, so `literal` declines the conditions that depend on it.
        for (id, link) in
            system.links.enumerate().filter(|(_, link)| (1..=MAX_LINK_ARITY).contains(&link.arity))
        {
            let mut uses = Uses::new();
            for (rule, definition) in system.rules.enumerate() {
                uses.extend(definition.applications(id).map(|arguments| (rule, arguments.to_vec())));
            }
            let field = self.bound(link.name.clone(), link.arity, uses)?;
            self.relations.insert(Relation::Link(id), field);
            if link.arity == 2 {
                let closure = self.add_relation(format!("{}+", link.name), 2, Meaning::Closure(field))?;
                self.relations.insert(Relation::Closure(id), closure);
            }
        }

        // The patterns are declared now, so that the theory does not depend on the property.
        for (id, rule) in system.rules.enumerate() {
            for pattern in &rule.patterns {
                self.pattern_relation(id, pattern)?;
            }
        }
        Ok(())
    }

    /// Declares the fields for each combination of finite indices, unless the variable has no abstraction. Appends the
    /// constraints on their initial values to `initial`.
    fn declare_variable(&mut self, id: VariableId, initial: &mut Vec<Formula>) -> Translated<()> {
        let protocol = self.protocol;
        let variable = &protocol.variables[id];
        let representation = self.representation(id)?;
        if representation.is_empty() {
            return Ok(());
        }

        // An initial value in brackets applies to the components of a unary relation.
        let mut options = vec![&variable.initial];
        let mut overrides = Vec::new();
        for (number, brackets) in protocol.overrides.iter().enumerate() {
            for (_, value) in brackets.values.iter().filter(|(variable, _)| *variable == id) {
                let uses = brackets.atoms.iter().map(|&(rule, created)| (rule, vec![created])).collect();
                overrides.push((self.bound(format!("start {}", number + 1), 1, uses)?, value));
                options.push(value);
            }
        }

        // The owner and the indices that are components become arguments. The other indices select the field.
        let components =
            variable.owner.into_iter().chain(variable.indices.iter().filter_map(Type::component));
        let sorts = components.map(component_sort).collect_vec();
        let indices = variable.indices.iter().map(|ty| match finite_values(ty, usize::MAX - 1) {
            Some(values) => values.into_iter().map(Some).collect(),
            None => vec![None],
        });
        for indices in indices.multi_cartesian_product() {
            let mut fields = Vec::new();
            for (range, source) in &representation {
                let mask = |value| source.initial_mask(range, value);
                let overrides = overrides.iter().map(|&(relation, value)| (relation, mask(value))).collect();
                let source = Source { indices: indices.clone(), ..source.clone() };
                let field = self.add_field(Field {
                    name: self.field_name(&source),
                    arguments: sorts.iter().copied().map(Some).collect(),
                    range: range.clone(),
                    meaning: Meaning::Variable { initial: mask(&variable.initial), overrides },
                })?;
                self.sources.insert(field, source);
                fields.push(field);
            }
            self.variables.insert((id, indices), fields[0]);
            self.high_digits.extend(fields.get(1).map(|high| (fields[0], *high)));
            initial.push(self.starts_among(fields[0], &sorts, &options));
        }
        Ok(())
    }

    /// Returns the range and the source, without indices, of each field that represents a value of the variable. There
    /// is none if it has no abstraction.
    fn representation(&self, id: VariableId) -> Translated<Vec<(Range, Source)>> {
        let ty = &self.protocol.variables[id].ty;
        let mut source =
            Source { variable: id, indices: Vec::new(), values: Vec::new(), last: None, digit: Digit::Only };
        if let Some(sort) = self.sort(ty) {
            return Ok(vec![(Range::Reference { sort, is_optional: ty.is_optional }, source)]);
        }

        let limit = if matches!(ty.domain, Domain::Enumeration(_)) { MAX_SYMBOLS } else { MAX_VALUES };
        if let Some(values) = finite_values(ty, limit) {
            source.values = values;
        } else if let Some(cuts) = intervals::cuts(self.protocol, id) {
            source.values = cuts;
            source.last = Some(Interval::of(ty).high);
        } else if self.protocol.is_state(id) {
            return unsupported(format!("a type has more than {MAX_SYMBOLS} states"));
        } else {
            return Ok(Vec::new());
        }

        let digits =
            if source.values.len() > MAX_VALUES { &[Digit::Low, Digit::High][..] } else { &[Digit::Only] };
        let sources = digits.iter().map(|&digit| Source { digit, ..source.clone() });
        Ok(sources
            .map(|source| (source.range(|value| self.protocol.constant_name(ty, value)), source))
            .collect())
    }

    /// Returns the name of the field with this source, as in `Node.seen[2]` or `Node.state mod 50`.
    fn field_name(&self, source: &Source) -> String {
        let variable = &self.protocol.variables[source.variable];
        let mut name = match variable.owner {
            Some(owner) => format!("{}.{}", self.protocol.architecture.types[owner].name, variable.name),
            None => variable.name.clone(),
        };
        for (ty, index) in variable.indices.iter().zip_eq(&source.indices) {
            if let Some(index) = index {
                name += &format!("[{}]", self.protocol.constant_name(ty, *index));
            }
        }
        match source.digit {
            Digit::Only => name,
            Digit::Low => format!("{name} mod {}", source.radix()),
            Digit::High => format!("{name} div {}", source.radix()),
        }
    }

    /// Returns the formula that the variable whose first field is `field` has one of these initial values, for all
    /// arguments of these sorts.
    fn starts_among(&mut self, field: FieldId, sorts: &[theory::SortId], options: &[&Initial]) -> Formula {
        let atom = Atom::new(field, sorts.iter().map(|_| self.fresh()));
        let range = &self.theory.fields[field].range.clone();
        let mut cases = Vec::new();
        for option in options {
            let mask = self.sources[&field].initial_mask(range, option);
            cases.push(match option {
                _ if self.high_digits.contains_key(&field) => self.digits_start_with(&atom, option),
                Initial::Owner => atom.points_to(atom.arguments[0]),
                Initial::Number(number) => self.is_number(&atom, *number),
                _ if mask == range.all() => Formula::constant(true),
                _ => atom.within(mask),
            });
        }

        let quantified = atom.arguments.iter().zip(sorts);
        quantified.rfold(Formula::any(cases), |body, (name, sort)| Formula::forall(*name, *sort, body))
    }
}
