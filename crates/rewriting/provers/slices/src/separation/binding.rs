//! The ways to bind a few names to the things in a slice, and the cheapest candidate for one of these ways.
//!
//! A slice with a message and two workers has eight bindings: one for each subset of these three.

use indexmap::IndexMap;
use itertools::Itertools;
use rustc_hash::FxHashMap;

use super::candidate::{self, Candidate, Range, Scope, Shortage};
use super::counts::Counted;
use super::hitting_set::{Distances, Problem};
use super::table::{intersect, is_empty, positions};
use super::terms::{Condition, LiteralId};
use super::vocabulary::{Bound, Vocabulary};
use super::{Separator, Situation};
use crate::model::Model;
use crate::model::types::{Kind, TypeRef};
use crate::slice::{Class, Operand};
use crate::tuning::costs::{BINDER, Cost, EARLIER_BINDER, INDEX_BINDER};
use crate::tuning::counts::MAX_COUNTING_BINDERS;
use crate::tuning::tables::{MAX_LOOKALIKES, MAX_ROWS};
use crate::tuning::vocabulary::{MAX_BINDERS, MAX_BINDINGS, MAX_LITERALS};

/// A component, an index or a member of a set that a binder may stand for.
#[derive(Clone)]
struct Object {
    range: Range,
    operands: Vec<Operand>,
    /// Whether it is only one of those that a count ranges over.
    is_wild: bool,
}

/// A scope whose names have values in the counterexample.
#[derive(Default)]
pub(super) struct Binding {
    pub(super) scope: Scope,
    objects: Vec<Object>,
    /// The cost of its binders.
    pub(super) cost: Cost,

    /// The names. Like all that follows, they are filled in when the binding is first tried.
    pub(super) names: Vec<Bound>,
    /// The literals that hold in the counterexample, the cheapest first, and their costs.
    pub(super) literals: Vec<LiteralId>,
    costs: Vec<Cost>,
    /// The literals for the counts over each type.
    pub(super) counted: FxHashMap<TypeRef, Vec<Counted>>,
    /// The number of the rows that the following fields are about.
    rows: Option<usize>,
    distances: Distances,
    /// Some rows in which all literals hold. Only a count can distinguish them from the counterexample.
    pub(super) lookalikes: Vec<usize>,
}

/// A candidate with its cost.
pub(super) struct Priced {
    pub(super) candidate: Candidate,
    pub(super) cost: Cost,
}

/// Lists the things that a slice depends on.
fn objects(model: &Model<'_>, Situation { slice, state }: Situation<'_>) -> Vec<Object> {
    let mut objects = IndexMap::<(Range, Vec<Class>), Object>::new();
    let mut add = |range: Range, operands: &[Operand], is_wild: bool| {
        let key = (range, operands.iter().map(|operand| operand.class).collect());
        objects.entry(key).or_insert(Object { range, operands: operands.to_vec(), is_wild });
    };

    let (members, others): (Vec<_>, Vec<_>) =
        slice.places.iter().partition(|place| model.fields[place.field].is_set() && place.value == 1);
    let operands = others.iter().filter(|place| !place.is_minor).flat_map(|place| &place.operands);
    for operand in operands.chain(&slice.names) {
        if operand.value >= 0 && model.types[operand.ty].can_be_bound() {
            add(Range::Values(model.types[operand.ty].plain), &[*operand], false);
        }
    }

    // A count may be wrong because of any one component or message.
    let counted =
        slice.places.iter().filter_map(|place| model.fields[place.field].counted()).unique().collect_vec();
    for place in members.iter().filter(|place| !place.is_minor || !counted.is_empty()) {
        add(Range::Members(place.field), &place.operands, place.is_minor);
    }
    for ty in counted {
        for value in model.values(ty, state).iter() {
            let class = Class::Equal(model.types[ty].sort, value);
            add(Range::Values(ty), &[Operand { ty, value, class, base: class }], true);
        }
    }

    // So may a condition on all neighbors.
    if model.fields.iter().any(|field| field.is_comparison()) {
        for operand in others.iter().filter(|place| place.is_minor).flat_map(|place| &place.operands) {
            if operand.value >= 0 && matches!(model.types[operand.ty].kind, Kind::Component(_)) {
                add(Range::Values(model.types[operand.ty].plain), &[*operand], true);
            }
        }
    }
    objects.into_values().sorted_by_key(|object| object.range).collect()
}

/// Lists the bindings for a slice, the cheapest first.
pub(super) fn bindings(model: &Model<'_>, situation: Situation<'_>) -> Vec<Binding> {
    let mut all = vec![Binding::default()];
    for object in objects(model, situation) {
        let is_index =
            matches!(object.range, Range::Values(ty) if !matches!(model.types[ty].kind, Kind::Component(_)));
        let is_like = |other: &Object| object.is_wild && other.is_wild && other.range == object.range;

        for position in 0..all.len() {
            let Binding { objects, cost, .. } = &all[position];
            if objects.len() < MAX_BINDERS && !objects.iter().any(is_like) {
                let cost = cost
                    + if is_index { INDEX_BINDER } else { BINDER }
                    + EARLIER_BINDER * objects.len() as Cost;
                let objects = objects.iter().chain([&object]).cloned().collect_vec();
                all.push(Binding {
                    scope: objects.iter().map(|object| object.range).collect(),
                    objects,
                    cost,
                    ..Binding::default()
                });
            }
        }
        all.sort_by_key(|binding| binding.cost);
        all.truncate(MAX_BINDINGS);
        model.effort.count(10 * all.len());
    }
    all
}

impl Separator<'_> {
    /// Returns the cheapest candidate for a binding that no row of its table refutes, if it costs at most `bound`.
    pub(super) fn cheapest(
        &mut self,
        binding: &mut Binding,
        situation: Situation<'_>,
        bound: Cost,
    ) -> Option<Priced> {
        if binding.rows.is_none() {
            self.add_literals(binding, situation);
        }
        if self.table(&binding.scope).1.len() >= MAX_ROWS {
            return None;
        }
        self.compare_with_rows(binding);

        let mut bound = bound - binding.cost;
        let mut best =
            if binding.lookalikes.is_empty() { self.cheapest_cube(binding, None, bound) } else { None };
        if binding.scope.len() <= MAX_COUNTING_BINDERS && !binding.objects.iter().any(|object| object.is_wild)
        {
            bound = best.as_ref().map_or(bound, |best| best.cost - 1);
            for (shortage, cost) in self.shortages(binding, situation, bound) {
                if cost <= bound
                    && let Some(mut found) = self.cheapest_cube(binding, Some(shortage), bound - cost)
                {
                    found.cost += cost;
                    bound = found.cost - 1;
                    best = Some(found);
                }
            }
        }
        best.map(|best| Priced { cost: best.cost + binding.cost, ..best })
    }

    fn add_literals(&mut self, binding: &mut Binding, Situation { slice, state }: Situation<'_>) {
        let names = candidate::names(&self.model, &mut self.terms, &binding.scope).concat();
        let operands = binding.objects.iter().flat_map(|object| &object.operands);
        let bound =
            |(name, operand): (_, &Operand)| Bound { name, value: operand.value, class: operand.class };
        binding.names = names.into_iter().zip_eq(operands).map(bound).collect();

        let prices =
            Vocabulary::new(&self.model, &mut self.terms, slice, state, &binding.names, None).true_literals();
        (binding.literals, binding.costs) =
            prices.into_iter().sorted_by_key(|(_, cost)| *cost).take(MAX_LITERALS).unzip();
    }

    /// Brings the lookalikes and the distances of a binding up to date.
    fn compare_with_rows(&mut self, binding: &mut Binding) {
        let (source, table) = self.table(&binding.scope);
        if binding.rows != Some(table.len()) {
            let lookalikes = table.matching(source, &binding.literals, None);
            let columns = binding.literals.iter().map(|literal| table.rows(*literal)).collect_vec();
            source.model.effort.count(columns.len() * lookalikes.len() / 4);

            binding.rows = Some(table.len());
            binding.lookalikes = positions(&lookalikes).take(MAX_LOOKALIKES).collect();
            binding.distances = Distances::new(&columns, lookalikes.len());
        }
    }

    /// Returns the cheapest cube that excludes the rows with a `shortage`, or else all rows. Its cost is that of its literals.
    fn cheapest_cube(
        &mut self,
        binding: &Binding,
        shortage: Option<Shortage>,
        bound: Cost,
    ) -> Option<Priced> {
        let (source, table) = self.table(&binding.scope);
        let rows = table.matching(source, &[], shortage.as_ref());
        let table = &self.tables[&binding.scope];
        let columns = binding.literals.iter().map(|literal| table.rows(*literal)).collect_vec();
        self.model.effort.count(5 + columns.len());

        if shortage.is_some() {
            let mut lookalikes = rows.clone();
            columns.iter().for_each(|column| intersect(&mut lookalikes, column));
            if !is_empty(&lookalikes) {
                return None;
            }
        }

        let candidate = |chosen: &[usize]| Candidate {
            scope: binding.scope.clone(),
            cube: chosen.iter().map(|position| binding.literals[*position]).collect(),
            shortage: shortage.clone(),
        };
        let is_allowed = &|chosen: &[usize]| self.is_allowed(binding, &candidate(chosen));
        let problem =
            Problem { columns: &columns, costs: &binding.costs, distances: &binding.distances, is_allowed };
        let solution = problem.solve(&rows, bound, &self.model.effort)?;
        Some(Priced { candidate: candidate(&solution.chosen), cost: solution.cost })
    }

    /// Whether a candidate is new, uses all its names, and has at most one count. With more, counts displace all else.
    fn is_allowed(&self, binding: &Binding, candidate: &Candidate) -> bool {
        let counts = candidate.cube.iter().filter(|literal| self.is_count(**literal)).count();
        let parts = self.terms.parts(candidate.literals());

        let mut names = binding.names.iter();
        let uses_names = binding.objects.iter().all(|object| {
            let own = names.by_ref().take(object.operands.len()).last();
            matches!(object.range, Range::Members(_)) || own.is_some_and(|own| parts.contains(&own.name))
        });
        uses_names
            && counts + usize::from(candidate.shortage.is_some()) <= 1
            && !self.banned.contains(&candidate.normalized())
    }

    /// Whether a literal compares a count of components with a threshold.
    pub(super) fn is_count(&self, literal: LiteralId) -> bool {
        let Condition::Among(term, _) = self.terms.condition(literal) else { return false };
        self.terms.field(*term).is_some_and(|field| self.model.fields[field].counted().is_some())
    }
}
