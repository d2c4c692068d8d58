//! The variables that store the state of each agent.
//!
//! A `location` is a tag for the instance or group, and one optional reference for each group. A reference is
//! `none` unless the tag is that of its group, so two locations are equal if all their parts are.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::replication::Problem;
use crate::replication::expression::{Assignment, Expr, FALSE, TRUE, all, equal, exists, iff, name, not};
use crate::replication::names::Names;
use crate::replication::term::{Interval, Value};
use crate::semantics::evaluate::{NoValue, evaluate};
use crate::semantics::initial::{NoStart, Quota, initial_values};
use crate::syntax::ast;
use crate::syntax::codes::meaning::NO_START;
use crate::syntax::model::{
    self, Agent, AgentId, Atom, Comparison, EnumId, InstanceId, LocalId, System, Term, Type,
};
use crate::syntax::roster::{groups, mentions};

/// The maximum number of groups and other instances.
const MAX_UNITS: usize = 100;

/// The maximum number of values of a variable that a case distinction lists.
const MAX_LISTED: u64 = 256;

/// The maximum number of values to try when searching for an initial state of an instance.
const MAX_TRIES: usize = 10_000;

paramcheck_base::define_index! {
    /// A group, or an instance that is not replicated.
    pub struct UnitId;
}

/// A group, or an instance that is not replicated.
#[derive(Debug)]
pub struct Unit {
    /// The name of the component type, or the prefix of the instance's variables.
    pub name: String,
    /// The declared instances. There is at least one.
    pub instances: Vec<InstanceId>,
    /// Whether the unit is a group.
    pub is_group: bool,
    /// The position of the first instance.
    pub(crate) span: Span,
    /// The value of the type `Location` that denotes this unit.
    pub(crate) tag: String,
    /// The location in the structure automaton. A group always stores it, so that traces list every member.
    pub(crate) counter: Storage,
    pub(crate) locals: IndexVec<LocalId, Storage>,
}

/// One agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Party {
    /// Its group, or the instance itself.
    pub unit: UnitId,
    /// For a member of a group, the name that denotes its component.
    pub member: Option<String>,
}

impl Party {
    /// Returns the text that denotes one of the agent's variables.
    pub(crate) fn place(&self, variable: &str) -> String {
        self.member.as_ref().map_or_else(|| variable.to_owned(), |member| format!("{member}.{variable}"))
    }

    /// Returns the condition that both are the same agent.
    pub(crate) fn is(&self, other: &Party) -> Expr {
        match (&self.member, &other.member) {
            _ if self.unit != other.unit => FALSE,
            (Some(left), Some(right)) => equal(name(left), name(right)),
            _ => TRUE,
        }
    }
}

/// The representation of a local variable.
#[derive(Debug)]
pub(crate) struct Storage {
    /// The type, which is never `int`.
    pub(crate) ty: Type,
    /// The initial value, if the initial conditions leave no choice.
    pub(crate) initial: Option<Initial>,
    /// The variables for the [parts](Layout::parts) of the value. A constant has none.
    pub(crate) variables: Vec<String>,
}

/// The only initial value of a variable.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Initial {
    Constant(i64),
    Myself,
}

/// An enumeration with the names that it has in the translation.
#[derive(Debug)]
pub(crate) struct Enumeration {
    pub(crate) name: String,
    pub(crate) values: Vec<String>,
}

impl Enumeration {
    fn new(names: &mut Names, name: &str, values: &[String]) -> Self {
        let values =
            values.iter().map(|value| names.take(if value == "*" { "broadcast" } else { value })).collect();
        Enumeration { name: names.take(name), values }
    }
}

/// The types and variables of a translation.
#[derive(Debug)]
pub(crate) struct Layout {
    pub(crate) system: System,
    pub(crate) units: IndexVec<UnitId, Unit>,
    pub(crate) unit_of: IndexVec<InstanceId, UnitId>,
    pub(crate) enums: IndexVec<EnumId, Enumeration>,
    pub(crate) channels: Enumeration,
    pub(crate) names: Names,
}

impl Layout {
    pub(crate) fn new(
        file: &ast::File,
        system: &System,
        types: &BTreeSet<AgentId>,
    ) -> Result<Self, Diagnostic> {
        let mut named = file.model_expressions().into_iter().flat_map(|expr| mentions(system, expr));
        if let Some((_, span)) = named.find(|(id, _)| types.contains(&system.instances[*id].agent)) {
            return Err(Problem::NamedInstance.at(span));
        }

        let mut names = Names::new();
        let mut layout = Layout {
            system: system.clone(),
            units: IndexVec::new(),
            unit_of: IndexVec::new(),
            enums: system
                .enums
                .iter()
                .map(|declared| Enumeration::new(&mut names, &declared.name, &declared.cases))
                .collect(),
            channels: Enumeration::new(&mut names, "channel", &system.channels),
            names,
        };

        let groups = types.iter().flat_map(|agent| groups(system, *agent)).collect_vec();
        for (id, declaration) in system.instances.indices().zip_eq(file.instances()) {
            let unit = match groups.iter().find(|group| group.contains(&id)) {
                Some(group) if group[0] != id => layout.unit_of[group[0]],
                group => layout.add_unit(id, group.cloned(), declaration.span)?,
            };
            layout.unit_of.push(unit);
        }

        let agents = file.agents().collect_vec();
        for unit in layout.units.indices() {
            let instance = &system.instances[layout.units[unit].instances[0]];
            for (local, declaration) in
                system.agents[instance.agent].locals.indices().zip_eq(agents[instance.agent.index()].locals())
            {
                let storage =
                    layout.storage(unit, local).map_err(|problem| problem.at(declaration.name.span))?;
                layout.units[unit].locals.push(storage);
            }
        }

        Ok(layout)
    }

    /// Adds the unit whose first instance is `id`, without its locals.
    fn add_unit(
        &mut self,
        id: InstanceId,
        group: Option<Vec<InstanceId>>,
        span: Span,
    ) -> Result<UnitId, Diagnostic> {
        if self.units.len() == MAX_UNITS {
            return Err(Problem::TooLarge.at(span));
        }
        let instance = &self.system.instances[id];
        let has_no_start = match initial_values(&self.system, id, Quota { wanted: 1, tries: MAX_TRIES }) {
            Ok(found) => found.is_empty(),
            Err(reason) => matches!(reason, NoStart::NoValue(..)),
        };
        if has_no_start || instance.bounds.iter().any(|(low, high)| low > high) {
            let error =
                Diagnostic::new(&NO_START, format!("`{}` has no initial state", instance.name), span, "");
            return Err(error.help("check the agent's `init` and the instance's condition"));
        }
        let agent = self.system.agent_of(id);
        let is_group = group.is_some();
        let is_whole_type = is_group && groups(&self.system, instance.agent).len() == 1;
        let name = self.names.take(if is_whole_type { &agent.name } else { &instance.name });
        let variables = match agent.locations {
            _ if is_group => vec!["pc".to_owned()],
            1 => Vec::new(),
            _ => vec![self.names.take(&format!("{name}_pc"))],
        };
        let counter = Storage {
            ty: Type::Range(0, agent.locations as i64 - 1),
            initial: Some(Initial::Constant(0)),
            variables,
        };
        let tag = self.names.take(&format!("is_{name}"));
        let instances = group.unwrap_or_else(|| vec![id]);
        Ok(self.units.push(Unit { name, instances, is_group, span, tag, counter, locals: IndexVec::new() }))
    }

    fn storage(&mut self, id: UnitId, local: LocalId) -> Result<Storage, Problem> {
        let unit = &self.units[id];
        let instance = &self.system.instances[unit.instances[0]];
        let agent = self.agent(id);
        let updates = agent.commands.iter().flat_map(|command| &command.update);
        let assigned = updates.filter(|(target, _)| *target == local).map(|(_, value)| value).collect_vec();
        let (low, high) = instance.bounds[local.index()];
        let declared = &agent.locals[local];
        let ty = match declared.ty {
            Type::Int => range_of_constants(Interval::new(low, high)?, &assigned)?,
            Type::Range(low, high) => Interval::new(low, high).map(|_| declared.ty)?,
            other => other,
        };
        let initial = match ty {
            // The bounds of a location hold only for the declared instances.
            Type::Location => {
                required_location(&agent.init, local).or(required_location(&instance.init, local))
            }
            _ => (low == high).then_some(Initial::Constant(low)),
        };
        if initial.is_some() && assigned.is_empty() {
            return Ok(Storage { ty, initial, variables: Vec::new() });
        }
        let stem =
            if unit.is_group { declared.name.clone() } else { format!("{}_{}", unit.name, declared.name) };
        let mut wanted = vec![stem.clone()];
        if ty == Type::Location {
            wanted.extend(self.groups().map(|(_, group)| format!("{stem}_{}", group.name)));
        }
        Ok(Storage { ty, initial, variables: wanted.iter().map(|name| self.names.take(name)).collect() })
    }

    pub(crate) fn agent(&self, unit: UnitId) -> &Agent {
        self.system.agent_of(self.units[unit].instances[0])
    }

    pub(crate) fn groups(&self) -> impl Iterator<Item = (UnitId, &Unit)> {
        self.units.enumerate().filter(|(_, unit)| unit.is_group)
    }

    /// Returns the instance `unit`, or the member of that group that is called `member`.
    pub(crate) fn party(&self, unit: UnitId, member: &str) -> Party {
        Party { unit, member: self.units[unit].is_group.then(|| member.to_owned()) }
    }

    /// Returns an instance that is not replicated.
    pub(crate) fn single(&self, id: InstanceId) -> Party {
        let unit = self.unit_of[id];
        assert!(!self.units[unit].is_group, "only a SPEC names a replicated instance");
        Party { unit, member: None }
    }

    /// Returns a binder such as `j in Client`, if `party` is a member of a group.
    pub(crate) fn binder(&self, party: &Party) -> Option<String> {
        Some(format!("{} in {}", party.member.as_ref()?, self.units[party.unit].name))
    }

    /// Returns the condition that `body` holds for some choice of `party` in its unit.
    pub(crate) fn exists(&self, party: &Party, body: Expr) -> Expr {
        match self.binder(party) {
            Some(binder) => exists(binder, body),
            None => body,
        }
    }

    pub(crate) fn forall(&self, party: &Party, body: Expr) -> Expr {
        not(self.exists(party, not(body)))
    }

    /// Returns the statement that executes `block` for every choice of `party` in its unit.
    pub(crate) fn for_each(&self, party: &Party, block: String) -> String {
        match self.binder(party) {
            Some(binder) if !block.is_empty() => format!("for {binder} {{ {block}}} "),
            _ => block,
        }
    }

    /// Returns a value of a type other than `location`.
    fn literal(&self, ty: Type, value: i64) -> Expr {
        match ty {
            Type::Bool => Expr::Truth(value != 0),
            Type::Int | Type::Range(..) => Expr::Number(value),
            Type::Enum(id) => Expr::Symbol(self.enums[id].values[value as usize].clone()),
            Type::Channel => Expr::Symbol(self.channels.values[value as usize].clone()),
            Type::Location => unreachable!("a location has several parts"),
        }
    }

    /// Returns a value of a type. A location must not be replicated.
    pub(crate) fn constant(&self, ty: Type, value: i64) -> Value {
        match ty {
            Type::Location => Value::Agent(self.single(InstanceId::new(value as usize))),
            Type::Int | Type::Range(..) => Value::Scalar(Type::Range(value, value), Expr::Number(value)),
            _ => Value::Scalar(ty, self.literal(ty, value)),
        }
    }

    pub(crate) fn initial(&self, party: &Party, storage: &Storage) -> Option<Value> {
        storage.initial.map(|initial| match initial {
            Initial::Constant(value) => self.constant(storage.ty, value),
            Initial::Myself => Value::Agent(party.clone()),
        })
    }

    /// Returns the current value of one of the variables of `party`.
    pub(crate) fn read(&self, party: &Party, storage: &Storage) -> Value {
        let Some((first, references)) = storage.variables.split_first() else {
            return self.initial(party, storage).expect("a constant has a value");
        };
        if storage.ty == Type::Location {
            let tags = self.units.iter().map(|unit| Expr::Symbol(unit.tag.clone())).collect();
            let mut parts = vec![Expr::Name(party.place(first), Some(tags))];
            parts.extend(references.iter().map(|reference| name(party.place(reference))));
            return Value::Stored(parts);
        }
        let bounds = self.system.bounds(storage.ty).filter(|(low, high)| low.abs_diff(*high) < MAX_LISTED);
        let values =
            bounds.map(|(low, high)| (low..=high).map(|value| self.literal(storage.ty, value)).collect());
        Value::Scalar(storage.ty, Expr::Name(party.place(first), values))
    }

    /// Splits a value into one expression for each variable that stores it.
    pub(crate) fn parts(&self, value: Value) -> Vec<Expr> {
        match value {
            Value::Scalar(_, expr) => vec![expr],
            Value::Stored(parts) => parts,
            Value::Agent(Party { unit, member }) => {
                let mut parts = vec![Expr::Symbol(self.units[unit].tag.clone())];
                parts.extend(self.groups().map(|(id, _)| match member.as_deref() {
                    Some(member) if id == unit => name(member),
                    _ => name("none"),
                }));
                parts
            }
        }
    }

    /// Returns the condition that a stored location is `party`. One part determines all others.
    pub(crate) fn denotes(&self, parts: &[Expr], party: &Party) -> Expr {
        let position = self.groups().position(|(id, _)| id == party.unit).map_or(0, |position| 1 + position);
        equal(parts[position].clone(), self.parts(Value::Agent(party.clone())).swap_remove(position))
    }

    /// Returns the condition that `parts` are those of a location.
    pub(crate) fn is_location(&self, parts: &[Expr]) -> Expr {
        all(self.groups().zip_eq(&parts[1..]).map(|((_, group), reference)| {
            let is_member = equal(parts[0].clone(), Expr::Symbol(group.tag.clone()));
            iff(is_member, not(equal(reference.clone(), name("none"))))
        }))
    }

    /// Returns the assignments that store a value. A constant needs none.
    pub(crate) fn store(&self, party: &Party, storage: &Storage, value: Value) -> Vec<Assignment> {
        let pairs = storage.variables.iter().zip(self.parts(value));
        pairs.map(|(variable, value)| Assignment { place: party.place(variable), value }).collect()
    }

    /// Returns the assignments that move `party` to a location of its structure automaton.
    pub(crate) fn jump(&self, party: &Party, location: usize) -> Vec<Assignment> {
        self.store(party, &self.units[party.unit].counter, self.constant(Type::Int, location as i64))
    }

    /// See [`crate::replication::Replicated::encode`].
    pub(crate) fn encode(
        &self,
        parties: &[Party],
        party: &Party,
        location: usize,
        locals: &[i64],
    ) -> Vec<Assignment> {
        let mut assignments = self.jump(party, location);
        for (storage, &value) in self.units[party.unit].locals.iter().zip_eq(locals) {
            let value = match storage.ty {
                Type::Location => Value::Agent(parties[value as usize].clone()),
                ty => self.constant(ty, value),
            };
            assignments.extend(self.store(party, storage, value));
        }
        assignments
    }
}

/// Returns the range of an `int` to which only constants are assigned.
fn range_of_constants(mut range: Interval, assigned: &[&model::Expr]) -> Result<Type, Problem> {
    for term in assigned {
        let value = evaluate(term, &mut |_| Err(NoValue::Missing)).map_err(|_| Problem::UnboundedInteger)?;
        range = Interval::new(range.low.min(value), range.high.max(value))?;
    }
    Ok(Type::Range(range.low, range.high))
}

/// Returns the value that a conjunct of `condition` requires of a local of type `location`.
fn required_location(condition: &model::Expr, local: LocalId) -> Option<Initial> {
    match condition {
        Term::All(conjuncts) => conjuncts.iter().find_map(|conjunct| required_location(conjunct, local)),
        Term::Compare(Comparison::Equal, left, right) if **left == Term::Atom(Atom::Local(local)) => {
            match **right {
                Term::Constant(value) => Some(Initial::Constant(value)),
                Term::Atom(Atom::Myself) => Some(Initial::Myself),
                _ => None,
            }
        }
        _ => None,
    }
}
