//! Fits linear equations to the small numbers and the flags at both ends of a link.
//!
//! Flow control conserves something on each edge, as in "the sender's credits and the receiver's flits add up to 2". As
//! clauses, such an equation is too wide for inference to find it soon.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::local_deadlock::assigned_variables;
use paramcheck_rewriting_protocol::model::build::{
    all, choice, compare, condition, exists, integer, read, value, values,
};
use paramcheck_rewriting_protocol::model::{
    Domain, Expr, ExprKind, LinkId, Local, LocalId, Protocol, Relation, Type, VariableId,
};
use paramcheck_rewriting_ranking::Samples;
use paramcheck_rewriting_rules::component::TypeId;

use crate::span::{Row, Span, dependencies};
use crate::terms::{multiple, total};

/// The maximum number of values of a variable in an equation, and the maximum factor.
const MAX_VALUES: u64 = 9;
const MAX_FACTOR: i64 = 2;

/// The number of sampled edges that count as one check of the budget.
const EDGES_PER_CHECK: usize = 2_000;

/// The edges of one link between the components of two types.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Edges {
    link: LinkId,
    types: [TypeId; 2],
}

/// A variable at one end of an edge.
#[derive(Clone, Copy)]
struct Term {
    end: usize,
    variable: VariableId,
}

/// Returns the error conditions of the equations that relate both ends of a link, and hold in all `samples` of `protocol`.
///
/// # Errors
/// The budget is exhausted.
pub fn conserved(protocol: &Protocol, samples: &Samples<'_>, budget: &Budget) -> Result<Vec<Expr>, Stop> {
    let assigned = assigned_variables(protocol);

    // Each row has a 1, and then the values of the terms.
    let mut rows: BTreeMap<Edges, BTreeSet<Row>> = BTreeMap::new();
    for (instance, graph) in samples.graphs(budget)? {
        for (link, tuples) in instance.links.enumerate() {
            for tuple in tuples.iter().filter(|tuple| tuple.len() == 2) {
                let edges = Edges { link, types: [0, 1].map(|end| instance.type_of(tuple[end])) };
                let slot = |term: Term| instance.slot(term.variable, Some(tuple[term.end]), &[]);
                let slots = edges
                    .terms(protocol, &assigned)
                    .into_iter()
                    .map(|term| slot(term).expect("it is a scalar"));
                let slots = slots.collect_vec();

                let known = rows.entry(edges).or_default();
                for (_, state) in graph.reached() {
                    known.insert([1].into_iter().chain(slots.iter().map(|slot| state[*slot])).collect());
                }
            }
            budget.spend((tuples.len() * graph.reached().count() / EDGES_PER_CHECK) as u64)?;
        }
    }

    let mut errors = Vec::new();
    for (edges, rows) in rows {
        let mut span = Span::default();
        for row in &rows {
            span.insert(row);
        }

        let terms = edges.terms(protocol, &assigned);
        let columns = (0..=terms.len()).map(|column| span.basis.iter().map(|row| row[column]).collect());
        for factors in dependencies(&columns.collect_vec()) {
            let used = terms.iter().zip_eq(&factors[1..]).filter(|(_, factor)| **factor != 0);
            let is_small = factors[1..].iter().all(|factor| factor.abs() <= MAX_FACTOR);
            if is_small && !used.map(|(term, _)| term.end).all_equal() {
                errors.push(edges.error(protocol, &terms, &factors));
            }
        }
    }
    Ok(errors)
}

impl Edges {
    /// Returns the `assigned` flags and small numbers of both ends.
    fn terms(self, protocol: &Protocol, assigned: &BTreeSet<VariableId>) -> Vec<Term> {
        let mut terms = Vec::new();
        for (end, &variable) in (0..2).cartesian_product(assigned) {
            let declared = &protocol.variables[variable];
            let is_small = declared.ty.ends().is_some_and(|[low, high]| high.abs_diff(low) < MAX_VALUES);
            if declared.owner == Some(self.types[end])
                && declared.indices.is_empty()
                && (is_small || declared.ty == Type::BOOL)
            {
                terms.push(Term { end, variable });
            }
        }
        terms
    }

    /// Returns the condition that on some edge, the sum of 1 and the `terms` with these `factors` is not 0.
    fn error(self, protocol: &Protocol, terms: &[Term], factors: &[i64]) -> Expr {
        let names = [(0, "x"), (1, "y")].map(|(end, name)| {
            Local::new(LocalId::new(end), name.to_owned(), Domain::Component(self.types[end]).into())
        });

        let mut summands = Vec::new();
        for (term, &factor) in terms.iter().zip_eq(&factors[1..]).filter(|(_, factor)| **factor != 0) {
            let mut number = read(protocol, term.variable, vec![value(&names[term.end])]);
            if number.ty == Type::BOOL {
                number = choice(number, integer(1), integer(0), &Type::range(0, 1));
            }
            summands.push(multiple(factor, number));
        }

        let is_edge = condition(ExprKind::Related(Relation::Link(self.link), values(&names)));
        exists(&names, all([is_edge, compare(total(summands), Comparison::NotEqual, integer(-factors[0]))]))
    }
}
