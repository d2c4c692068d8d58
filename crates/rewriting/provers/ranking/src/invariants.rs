//! Conjectures invariants that the obligations of an argument often need: the premise of a wait lasts, and the facts about
//! the architecture hold. They hold in the samples, and the clause engine proves those that it uses.
//!
//! Testing templates on sampled states follows Daikon (Ernst, Cockrell, Griswold and Notkin, ICSE 1999).
//!
//! A conjunct of the premise is conjectured to hold throughout a wait, though not necessarily in the state that ends it. The facts
//! about the architecture are conjectured only for an argument with an order. In such an argument, an obligation does not assume the
//! wait if the samples outside of waits satisfy it too.

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_architecture::{Atom, Fact, Literal, Table, is_transitive};
use paramcheck_rewriting_certificate::data::ranking::Argument;
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::model::build::{
    all, any, condition, equal, exists, having, not, read, value, values,
};
use paramcheck_rewriting_protocol::model::{Domain, Expr, ExprKind, Local, Relation, Type};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_translation::monitor::{Monitor, Rewriter};

use crate::candidates::add_name;
use crate::samples::{Graph, Link, Samples};
use crate::search::is_ordered;

const LEFT: Relation = Relation::Tree(TreeRelation::Left);

type Graphs<'a> = [(Instance<'a>, &'a Graph)];

/// Whether the obligations of `argument` are likely to need facts about the architecture.
pub fn needs_architecture(samples: &Samples<'_>, argument: &Argument) -> bool {
    !samples.links.is_empty() && argument.lemmas.iter().any(|lemma| is_ordered(&lemma.claim))
}

/// Returns the error conditions of the invariants for `argument`. Some may be facts of `architecture`.
///
/// # Errors
/// The budget is exhausted.
pub fn conjecture(
    monitor: &Monitor,
    samples: &Samples<'_>,
    argument: &Argument,
    architecture: &Table,
    budget: &Budget,
) -> Result<Vec<Expr>, Stop> {
    let mut candidates = premises(monitor);
    if needs_architecture(samples, argument) {
        candidates.extend(architecture.universal_facts().filter_map(|fact| violation(monitor, fact)));
    }

    let graphs = samples.graphs(budget)?;
    let mut errors = Vec::new();
    for error in candidates {
        if !occurs(&error, &graphs, may_change(monitor, &error), budget)? {
            errors.push(error);
        }
    }
    Ok(errors)
}

/// Whether some step assigns a variable of `condition`.
fn may_change(monitor: &Monitor, condition: &Expr) -> bool {
    condition.mentions(|id| monitor.steps.iter().any(|step| step.assigned.contains(&id)))
}

/// Whether a sampled state satisfies `error`. Unless that `changes`, the starts suffice.
fn occurs(error: &Expr, graphs: &Graphs<'_>, changes: bool, budget: &Budget) -> Result<bool, Stop> {
    for (instance, graph) in graphs {
        let interpreter = Interpreter::new(instance, budget);
        for (_, state) in graph.reached().take_while(|(start, state)| changes || start == state) {
            if interpreter.holds(error, state)? != Ok(false) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// For each conjunct of the premise, returns the error that it is false during a wait. If a step can change it, it need not hold
/// in the state that ends the wait, which no obligation is about.
fn premises(monitor: &Monitor) -> Vec<Expr> {
    let Monitor { has_begun, goes_on, history, .. } = monitor;
    let (ExprKind::Or(cases), Some(_)) = (&has_begun.body.kind, history) else { return Vec::new() };
    let Some((has_waited, begins)) = cases.split_last() else { unreachable!("a disjunction has operands") };

    let mut rewriter = Rewriter::avoiding(&monitor.protocol, &has_begun.names);
    let Ok(goes_on) = rewriter.apply(goes_on, &values(&has_begun.names)) else { return Vec::new() };

    let mut errors = Vec::new();
    for part in any(begins.iter().cloned()).conjuncts() {
        // A constant conjunct is easier to prove without the condition that ends the wait.
        let mut conjuncts = vec![has_waited.clone()];
        if may_change(monitor, part) {
            conjuncts.push(goes_on.clone());
        }
        conjuncts.push(not(part.clone()));
        errors.push(exists(&has_begun.names, all(conjuncts)));
    }
    errors
}

/// Builds conditions on three components of one type, which are given by their positions.
struct Triple(Vec<Local>);

impl Triple {
    fn new(ty: TypeId) -> Self {
        let mut names = Vec::new();
        for _ in 0..3 {
            add_name(&mut names, Domain::Component(ty).into());
        }
        Triple(names)
    }

    fn related(&self, relation: Relation, first: usize, second: usize) -> Expr {
        condition(ExprKind::Related(relation, vec![value(&self.0[first]), value(&self.0[second])]))
    }

    /// Returns the condition that some components satisfy all `conjuncts`.
    fn some(&self, conjuncts: impl IntoIterator<Item = Expr>) -> Expr {
        let body = all(conjuncts);
        exists(&self.0.iter().filter(|name| body.uses(&[name.id])).cloned().collect_vec(), body)
    }
}

/// Returns the links that join two components of one type in some sample.
pub(crate) fn links(samples: &Samples<'_>, budget: &Budget) -> Result<Vec<Link>, Stop> {
    let protocol = samples.protocol;
    let mut links = Vec::new();
    for (id, _) in protocol.architecture.links.enumerate().filter(|(_, link)| link.arity == 2) {
        let graphs = samples.graphs(budget)?;
        for ty in protocol.architecture.types.indices().filter(|ty| protocol.value_sort(*ty).is_none()) {
            let triple = Triple::new(ty);
            let leads = |left, right| {
                let edge = triple
                    .some([triple.related(Relation::Link(id), 0, 1), triple.related(LEFT, left, right)]);
                occurs(&edge, &graphs, false, budget)
            };
            let directions = [leads(0, 1)?, leads(1, 0)?];
            if directions.contains(&true) {
                links.push(Link { id, ty, goes_both_ways: !directions.contains(&false) });
            }
        }
    }
    Ok(links)
}

/// Returns the error condition of a universal fact about links and the order, in which constant variables stand for the marks.
fn violation(monitor: &Monitor, fact: &Fact) -> Option<Expr> {
    let mut names = Vec::new();
    let components =
        fact.types.iter().map(|ty| add_name(&mut names, Domain::Component(*ty).into())).collect_vec();

    let mut conjuncts = Vec::new();
    for literal in &fact.literals {
        let atom = match literal.atom {
            Atom::Related(relation, ..) if is_transitive(relation) => return None,
            Atom::Related(relation, from, to) => {
                condition(ExprKind::Related(relation, vec![components[from].clone(), components[to].clone()]))
            }
            Atom::Marked { mark, component } => flag_of(monitor, mark, &components[component])?,
        };
        conjuncts.push(having(literal.holds, atom));
    }

    // `left of` already says that its operands differ.
    for [first, second] in (0..components.len()).array_combinations() {
        let orders = |literal: &Literal| {
            literal.holds
                && [Atom::Related(LEFT, first, second), Atom::Related(LEFT, second, first)]
                    .contains(&literal.atom)
        };
        if fact.types[first] == fact.types[second] && !fact.literals.iter().any(orders) {
            conjuncts.push(not(equal(components[first].clone(), components[second].clone())));
        }
    }
    Some(exists(&names, all(conjuncts)))
}

/// Returns the test that a component has the value which a mark gives to a Boolean, if no step assigns that.
fn flag_of(monitor: &Monitor, mark: usize, component: &Expr) -> Option<Expr> {
    let protocol = &monitor.protocol;
    for (id, initial) in &protocol.overrides[mark].values {
        let variable = &protocol.variables[*id];
        let is_assigned = monitor
            .steps
            .iter()
            .any(|step| step.assigned.contains(id) || step.assigned_by_ports.contains(id));
        if variable.indices.is_empty()
            && variable.ty == Type::BOOL
            && !is_assigned
            && let Some(value) = initial.constant()
        {
            return Some(having(value != 0, read(protocol, *id, vec![component.clone()])));
        }
    }
    None
}
