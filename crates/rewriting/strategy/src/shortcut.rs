//! Decides error conditions of a trivial product, for tests and benchmarks that need the evidence in terms of nets.

use std::ops::Deref;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, Inclusion, Kind, Property, PropertyId};
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_protocol::model::build::condition;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Protocol};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_successors::nets::system::trace::{ReachedError, Trace};
use paramcheck_rewriting_translation::product::Product;
use paramcheck_rewriting_translation::product::TrivialProduct;
use paramcheck_rewriting_unfolding::unfold::unfold;

use crate::instances::encoded::{Finder, Run, Violated};
use crate::problem::{Problem, Storage};
use crate::schedule::solve;
use crate::subject::Subject;
use crate::task::Decision;
use crate::verdict::Status;
use crate::{Tuning, Verdict};

/// A protocol with its trivial product. It dereferences to the system of the product.
#[derive(Clone, Debug)]
pub struct NetModel {
    /// The lowered model.
    pub protocol: Protocol,
    /// The product.
    pub product: TrivialProduct,
}

impl NetModel {
    /// Parses and lowers a text. Returns `None` if it has errors, or no trivial product.
    pub fn load(text: &str) -> Option<NetModel> {
        let protocol = load(text).protocol?;
        Some(NetModel { product: TrivialProduct::new(&protocol)?, protocol })
    }
}

impl Deref for NetModel {
    type Target = System;

    fn deref(&self) -> &System {
        &self.product.system
    }
}

/// Decides whether any instance of `system` reaches `error`, within the budget of `tuning`.
///
/// # Errors
/// The evidence for a verdict fails its recheck.
pub fn decide(system: &NetModel, error: &NamedError, tuning: &Tuning) -> Result<Verdict, Bug> {
    Ok(decide_all(system, std::slice::from_ref(error), tuning)?.remove(0))
}

/// Like [`decide`], for several error conditions at once. The system's own serve as lemmas.
///
/// # Errors
/// See [`decide`].
pub fn decide_all(system: &NetModel, errors: &[NamedError], tuning: &Tuning) -> Result<Vec<Verdict>, Bug> {
    let mut properties = Vec::new();
    let mut goals = Vec::new();
    for error in errors.iter().chain(system.errors.iter().filter(|error| !errors.contains(error))) {
        properties.push(Property::new(&error.name, Kind::Error, "", Inclusion::Default));
        goals.push(Goal::Safety(Violation::Condition(expression(&error.formula))));
    }
    let subject = Subject {
        protocol: &system.protocol,
        trivial: Some(&system.product),
        properties: &properties,
        goals: &goals,
        fairness: None,
    };

    // The result of an exhaustive search is not an invariant.
    let mut tuning = tuning.clone();
    tuning.skipped.push("exhaustive".to_owned());

    let storage = Storage::default();
    let problem = Problem::new(subject, &tuning, &storage);
    let ids = (0..errors.len()).map(PropertyId::new).collect_vec();
    let tasks = solve(&problem, &ids, &tuning.budget, &mut |_, _| {});

    let mut verdicts = Vec::new();
    for task in tasks.map_err(|_| Bug::new("a system without variables has a fault"))? {
        if let Some(Ok(Decision::Violated(violated))) = &task.decision {
            let reached =
                firings(subject, system, violated).ok_or_else(|| Bug::new("the net lacks a run"))?;
            verdicts.push(Verdict {
                error: errors[task.id.index()].clone(),
                status: Status::Violated(reached),
                allowed: tuning.invariants.clone(),
                queries: task.queries,
            });
            continue;
        }

        let verdict = problem.verdict_on_nets(&task, &tuning.budget)?;
        verdicts.push(verdict.ok_or_else(|| Bug::new("the verdict is not about nets"))?);
    }
    Ok(verdicts)
}

/// Returns the condition of the protocol for an error condition of its trivial product.
fn expression(formula: &ErrorFormula) -> Expr {
    condition(match formula {
        ErrorFormula::Deadlock => ExprKind::Deadlock,
        ErrorFormula::Not(inner) => ExprKind::Not(expression(inner).into()),
        ErrorFormula::And(parts) => ExprKind::And(parts.iter().map(expression).collect()),
        ErrorFormula::Or(parts) => ExprKind::Or(parts.iter().map(expression).collect()),
        atom => ExprKind::Formula(atom.clone()),
    })
}

/// Returns a firing sequence of `system` through the states of a counterexample.
fn firings(subject: Subject<'_>, system: &System, violated: &Violated) -> Option<ReachedError> {
    let Run::Steps(run) = &violated.run else { return None };
    let instance = subject.instance(&violated.net, &Budget::unlimited()).ok()?;
    let markings = run.states().map(|state| instance.marking(state)).collect_vec();

    let mut tree = Product::lift(system, violated.net.tree());
    for (component, state) in violated.net.components().iter().zip(&markings[0]) {
        tree.nodes[component.node].initial[component.atom] = *state;
    }
    let net = unfold(system, &tree);

    let mut steps = Vec::new();
    for (from, to) in markings.iter().tuple_windows() {
        steps.push(net.steps(from).find(|step| step.after(from) == *to)?.into_owned());
    }
    let is_shortest = violated.finder == Finder::BreadthFirst;
    Some(ReachedError { tree, net, trace: Trace { steps, markings }, is_shortest })
}
