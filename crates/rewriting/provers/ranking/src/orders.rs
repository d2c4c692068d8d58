//! Proposes orders from history, which show that references form no cycle.
//!
//! A *phase* is a test of one variable of a component. The members of a phase are ordered by the time for which they have
//! been in it. That order is worth a proof attempt if, in all samples, the edges of some relation between the members
//! point the same way: a parent has joined the tree before its child.
//!
//! Such an order is a history variable (Abadi and Lamport, *The existence of refinement mappings*, TCS 1991).
//!
//! The relations are `a.r == b`, `a.r.s == b`, `a.r == b.s`, and Boolean arrays and sets. The orders that explain the most edges get
//! an attempt each, with that fact as a conjectured invariant.

use std::cmp::{Ordering, Reverse};
use std::collections::BTreeSet;

use indexmap::IndexSet;
use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::lower::steps::history::{LONGER, is_unused, with_definitions};
use paramcheck_rewriting_protocol::model::build::{all, compare, equal, fits, not, read};
use paramcheck_rewriting_protocol::model::{Domain, Expr, ExprKind, Protocol, Type};
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer, name};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::live::Liveness;
use paramcheck_rewriting_translation::monitor::Monitor;
use rustc_hash::{FxBuildHasher, FxHashMap};

use crate::candidates::{Template, add_name, elements, value_tests};
use crate::samples::{Graph, Samples};
use crate::tuning::orders::{INSTANCES, MAX_ORDERS, MAX_PHASES, MAX_RELATIONS, STATES};

/// The number of evaluations that count as one check of the budget.
const EVALUATIONS_PER_CHECK: usize = 1_024;

/// An order from history, in the model's language.
#[derive(Clone, Debug)]
pub struct Order {
    /// The name, which the model does not use.
    pub name: String,
    /// The `def`.
    pub definition: String,
    /// Invariants that relate the order to the references, and hold in the samples.
    pub lemmas: Vec<String>,
}

/// An order with the evidence for it.
struct Rated {
    order: Order,
    /// The number of sampled edges that it explains.
    edges: usize,
    /// The number of sampled members of its phase.
    members: usize,
}

/// Returns the most promising orders, the best first. Most models have none.
///
/// # Errors
/// The budget is exhausted.
pub fn propose(protocol: &Protocol, budget: &Budget) -> Result<Vec<Order>, Stop> {
    let actors = protocol.architecture.types.indices().filter(|ty| protocol.value_sort(*ty).is_none());
    let types = actors.filter(|ty| !relations(protocol, *ty).is_empty()).collect_vec();
    let monitors =
        (!types.is_empty()).then(|| Monitor::all(protocol, LiveGoal::States(&Liveness::Terminates)));
    let Some(Ok(monitors)) = monitors else { return Ok(Vec::new()) };
    let mut samples = Samples::new(&monitors[0].protocol, monitors[0].signature());
    samples.complete(budget)?;

    let mut rated = Vec::new();
    for ty in types {
        rated.extend(rate(&samples, ty, budget)?);
    }

    // Phases with the same figures probably have the same members.
    rated.sort_by_key(|candidate| (Reverse(candidate.edges), candidate.members));
    rated.retain(|candidate| {
        with_definitions(protocol, std::slice::from_ref(&candidate.order.definition)).is_ok()
    });
    rated.dedup_by_key(|candidate| (candidate.edges, candidate.members));
    Ok(rated.into_iter().take(MAX_ORDERS).map(|candidate| candidate.order).collect())
}

/// Returns the references of the component `owner`.
fn references(protocol: &Protocol, owner: &Expr) -> Vec<Expr> {
    let mut found = Vec::new();
    for (id, variable) in protocol.variables.enumerate() {
        if variable.owner == owner.ty.component()
            && variable.indices.is_empty()
            && protocol.is_actor(&variable.ty)
        {
            found.push(read(protocol, id, vec![owner.clone()]));
        }
    }
    found
}

/// Returns the elements of the model's own variables that belong to exactly `count` components of one type.
fn elements_of(protocol: &Protocol, ty: TypeId, count: usize) -> impl Iterator<Item = Template> {
    let variables = protocol.variables.indices().filter(|id| !protocol.is_history(*id));
    variables.flat_map(|id| elements(protocol, id)).filter(move |Template { names, .. }| {
        names.len() == count && names.iter().all(|name| name.ty.component() == Some(ty))
    })
}

/// Returns the relations `x.r == y`, `x.r.s == y`, `x.r == y.s` and `m[x, y]` on a type. None has a fault.
fn relations(protocol: &Protocol, ty: TypeId) -> Vec<Template> {
    let mut names = Vec::new();
    let [source, target] = [(); 2].map(|()| add_name(&mut names, Domain::Component(ty).into()));

    let mut bodies = Vec::new();
    for (position, first) in references(protocol, &source).into_iter().enumerate() {
        let is_set = fits(&first, &first.ty.domain.clone().into());
        if first.ty.domain == target.ty.domain {
            bodies.push(equal(first.clone(), target.clone()));
            continue;
        }

        // The edge passes through a component of another type.
        let onward = references(protocol, &first).into_iter().map(|second| (second, target.clone()));
        let shared =
            references(protocol, &target).into_iter().skip(position + 1).map(|other| (first.clone(), other));
        for (left, right) in onward.chain(shared).filter(|(left, right)| left.ty.domain == right.ty.domain) {
            bodies.push(all([is_set.clone(), equal(left, right)]));
        }
    }

    let by_references = bodies.into_iter().map(|body| Template { names: names.clone(), body });
    let matrices = elements_of(protocol, ty, 2).filter(|element| element.body.ty == Type::BOOL);
    by_references.chain(matrices).take(MAX_RELATIONS).collect()
}

/// Returns the tests of one variable of a component, and their negations. Simple ones come first.
fn phases(protocol: &Protocol, ty: TypeId) -> Vec<Template> {
    let elements = elements_of(protocol, ty, 1)
        .filter(|element| !protocol.is_value_sort(&element.body.ty))
        .collect_vec();
    let tests = elements.iter().flat_map(value_tests);

    let mut phases = Vec::new();
    for Template { names, body } in tests.filter(|test| test.names.len() == 1).take(MAX_PHASES / 2) {
        let negation = match &body.kind {
            ExprKind::Compare(Comparison::Equal, sides) => {
                compare(sides[0].clone(), Comparison::NotEqual, sides[1].clone())
            }
            _ => not(body.clone()),
        };
        phases.extend([body, negation].map(|body| Template { names: names.clone(), body }));
    }
    phases
}

/// The edges of one relation between the members of one phase, in all samples.
#[derive(Clone, Default)]
struct Tally {
    edges: usize,
    /// The results of comparing the age of a source with that of its target.
    directions: BTreeSet<Ordering>,
    /// Whether some edge begins where another one ends.
    has_chain: bool,
}

impl Tally {
    fn add(&mut self, edges: &[[usize; 2]], ages: &[usize]) {
        let inside = edges.iter().filter(|edge| edge.iter().all(|end| ages[*end] > 0));
        for [source, target] in inside.clone() {
            self.edges += 1;
            self.directions.insert(ages[*source].cmp(&ages[*target]));
            self.has_chain |= inside.clone().any(|[next, _]| next == target);
        }
    }
}

/// Returns the orders on one type that agree with some relation.
fn rate(samples: &Samples<'_>, ty: TypeId, budget: &Budget) -> Result<Vec<Rated>, Stop> {
    let protocol = samples.protocol;
    let relations = relations(protocol, ty);
    let phases = phases(protocol, ty);

    // The instances with the most components of the type have the longest chains.
    let mut instances = Vec::new();
    for (net, graph) in &samples.instances {
        let instance = Instance::new(protocol, net, &samples.signature, budget).map_err(|_| Stop::Work)?;
        let components = instance.values(&Domain::Component(ty).into()).collect_vec();
        instances.push((components, instance, graph));
    }
    instances.sort_by_key(|(components, ..)| Reverse(components.len()));

    let mut tallies = vec![vec![Tally::default(); relations.len()]; phases.len()];
    let mut members = vec![0; phases.len()];
    for (components, instance, graph) in instances.iter().take(INSTANCES) {
        let runs = Runs::new(Interpreter::new(instance, budget), components, graph);
        let evaluations = components.len() * (phases.len() + components.len() * relations.len());
        budget.spend((runs.states.len() * evaluations / EVALUATIONS_PER_CHECK) as u64)?;

        let edges: Vec<_> = relations.iter().map(|relation| runs.edges(&relation.body)).try_collect()?;
        for (position, phase) in phases.iter().enumerate() {
            let ages = runs.ages(&phase.body)?;
            members[position] += ages.iter().flatten().filter(|age| **age > 0).count();
            for (tally, edges) in tallies[position].iter_mut().zip(&edges) {
                edges.iter().zip(&ages).for_each(|(edges, ages)| tally.add(edges, ages));
            }
        }
    }

    // A relation without chains needs no induction.
    let can_have_chain = instances.iter().any(|(components, ..)| components.len() >= 3);
    let mut rated = Vec::new();
    for ((phase, tallies), members) in phases.iter().zip(tallies).zip(members) {
        let mut oriented = Vec::new();
        let mut edges = 0;
        for (relation, tally) in relations.iter().zip(tallies) {
            if let Ok(direction) = tally.directions.into_iter().exactly_one()
                && direction.is_ne()
                && (tally.has_chain || !can_have_chain)
            {
                oriented.push((relation, direction));
                edges += tally.edges;
            }
        }
        if edges > 0 {
            rated.extend(written(protocol, phase, &oriented).map(|order| Rated { order, edges, members }));
        }
    }
    Ok(rated)
}

/// Writes the order of a phase, with a lemma for each relation. The direction compares a source's age with its target's.
fn written(protocol: &Protocol, phase: &Template, oriented: &[(&Template, Ordering)]) -> Option<Order> {
    let text = |template: &Template, first: usize| {
        let numbers = template.names.iter().map(|name| name.id).zip(first..);
        Printer::numbered(protocol, numbers, 2).text(&template.body, Precedence::And)
    };
    let [x, y] = [0, 1].map(|number| name(protocol, number));
    let [first, second] = [text(phase, 0)?, text(phase, 1)?];
    let ty = protocol.type_name(&phase.names[0].ty);

    let mut name = "older".to_owned();
    while !is_unused(protocol, &name) {
        name.push('_');
    }

    let mut lemmas = Vec::new();
    for (relation, direction) in oriented {
        let [older, younger] = if direction.is_gt() { [&x, &y] } else { [&y, &x] };
        let edge = text(relation, 0)?;
        lemmas.push(format!(
            "forall {x}, {y} in {ty}: {x} != {y} & {first} & {second} & {edge} => {name}({older}, {younger})"
        ));
    }
    let definition = format!("def {name}({x}, {y}: {ty}) = {LONGER}({first}, {second});");
    Some(Order { name, definition, lemmas })
}

/// A forest of runs in one instance.
struct Runs<'a> {
    interpreter: Interpreter<'a>,
    /// The components of the examined type.
    components: &'a [i64],
    /// The states. Each has the position of its predecessor, which is an earlier one, unless it is initial.
    states: Vec<(&'a State, Option<usize>)>,
}

impl<'a> Runs<'a> {
    fn new(interpreter: Interpreter<'a>, components: &'a [i64], graph: &'a Graph) -> Self {
        let mut sources = IndexSet::with_hasher(FxBuildHasher);
        let mut predecessors = FxHashMap::default();
        let mut states = Vec::new();
        for step in &graph.steps {
            let (position, is_new) = sources.insert_full(step.source);
            if is_new {
                states.push((&graph.states[step.source], predecessors.get(&step.source).copied()));
            }
            predecessors.entry(step.target).or_insert(position);
        }
        states.truncate(STATES);
        Runs { interpreter, components, states }
    }

    /// Returns the edges of a relation in each state, as the positions of two distinct components.
    fn edges(&self, relation: &Expr) -> Result<Vec<Vec<[usize; 2]>>, Stop> {
        let mut all = Vec::new();
        for (state, _) in &self.states {
            let mut edges = Vec::new();
            for [low, high] in (0..self.components.len()).array_combinations() {
                for edge in [[low, high], [high, low]] {
                    if self.interpreter.holds_for(relation, &edge.map(|end| self.components[end]), state)?
                        == Ok(true)
                    {
                        edges.push(edge);
                    }
                }
            }
            all.push(edges);
        }
        Ok(all)
    }

    /// Returns, for each state and component, the number of states for which it has been in a phase.
    fn ages(&self, phase: &Expr) -> Result<Vec<Vec<usize>>, Stop> {
        let mut all: Vec<Vec<usize>> = Vec::new();
        for (state, predecessor) in &self.states {
            let mut ages =
                predecessor.map_or_else(|| vec![0; self.components.len()], |known| all[known].clone());
            for (age, component) in ages.iter_mut().zip(self.components) {
                let is_member = self.interpreter.holds_for(phase, &[*component], state)? == Ok(true);
                *age = if is_member { *age + 1 } else { 0 };
            }
            all.push(ages);
        }
        Ok(all)
    }
}
