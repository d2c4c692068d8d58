//! Embeds a system without variables in the protocols, so that the clause engine applies to it. The embedding is part
//! of the trusted base of these proofs: every run of the system is a run of the protocol.
//!
//! A model without variables often spells them out: it has one component for each variable of a process, or it
//! multiplies their values out. `layout` undoes the first, where it can, and splits a large set of states. `rules`
//! rewrites the rules accordingly, and `errors` the error condition. This file builds the variables and the steps.

mod errors;
mod exact;
mod layout;
mod rules;
mod unused;

use std::sync::Arc;

pub use exact::Exact;
use indexmap::IndexSet;
use itertools::Itertools;
use layout::{Home, Layout};
use paramcheck_rewriting_model::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_model::error::ErrorFormula;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::source::Span;
use rules::{Move, Rewritten};
pub use unused::lower_system;

use crate::theory::MAX_VALUES;
use paramcheck_rewriting_protocol::model::build::{all, any, condition, constant, equal, value};
use paramcheck_rewriting_protocol::model::{
    Action, Arrow, Body, Domain, Expr, ExprKind, Initial, Local, LocalId, Override, Place, PortTransition,
    Protocol, Statement, States, Type, Variable, VariableId,
};
use paramcheck_rewriting_protocol::numbers::Numbers;

/// The maximum number of transitions on a port that combines several.
const MAX_COMBINATIONS: usize = 2_000;

/// The maximum number of variables of a rule. Rewriting it takes cubic time.
const MAX_VARIABLES: usize = 128;

/// A system and some error conditions, as a protocol.
pub struct Embedding {
    /// The protocol.
    pub protocol: Protocol,
    /// The error conditions; `None` for one that has no counterpart. The first has one.
    pub errors: Vec<Option<Expr>>,
    /// Sentences that explain the components and the variables that the system does not have.
    pub notes: Vec<String>,
    /// The variables that hold the state of each type of the system.
    pub(crate) digits: IndexVec<TypeId, Vec<Digit>>,
}

/// Embeds a system. The protocol depends only on it and on the first of `errors`. Returns `None` if it would be too
/// large.
pub fn embed(system: &System, errors: &[&ErrorFormula]) -> Option<Embedding> {
    if system.rules.iter().any(|rule| rule.variables.len() > MAX_VARIABLES) {
        return None;
    }

    let regrouped = Layout::regrouped(system).and_then(|layout| Builder::build(system, &layout, errors));
    regrouped.or_else(|| Builder::build(system, &Layout::unchanged(system), errors))
}

/// Whether the embedding of a system with these rules may merge several component types into one.
pub fn has_groups(system: &System) -> bool {
    Layout::regrouped(system).is_some_and(|layout| layout.groups.len() < system.types.len())
}

/// Whether [`embed`] regroups the components if `error` comes first. Deadlocks and positions then have no counterpart.
pub fn is_regrouped(system: &System, error: &ErrorFormula) -> bool {
    Layout::regrouped(system).is_some_and(|layout| Builder::build(system, &layout, &[error]).is_some())
}

/// A variable that holds a state, or one digit of its number.
pub(crate) struct Digit {
    pub(crate) variable: VariableId,
    /// The value for each state.
    pub(crate) values: IndexVec<StateId, i64>,
}

/// The transitions on one port that lead to one state.
#[derive(Clone)]
struct Edges {
    ty: TypeId,
    from: Vec<StateId>,
    to: StateId,
}

struct Builder<'a> {
    system: &'a System,
    layout: &'a Layout,
    variables: IndexVec<VariableId, Variable>,
    /// The variables that hold the state of each type of the system.
    digits: IndexVec<TypeId, Vec<Digit>>,
}

fn local(number: usize, host: TypeId) -> Local {
    Local { id: LocalId::new(number), name: format!("x{number}"), ty: Domain::Component(host).into() }
}

impl<'a> Builder<'a> {
    fn build(system: &'a System, layout: &'a Layout, errors: &[&ErrorFormula]) -> Option<Embedding> {
        let mut own = Builder { system, layout, variables: IndexVec::new(), digits: IndexVec::new() };
        let symbols = own.declare_variables();
        let Rewritten { architecture, ports, starts } = rules::rewrite(system, layout)?;
        let mut port_transitions = IndexVec::new();
        for (port, host, moves) in ports {
            let choices = moves.iter().map(|&Move { ty, port }| own.edges(ty, Some(port))).collect_vec();
            if choices.iter().map(Vec::len).fold(1, usize::saturating_mul) > MAX_COMBINATIONS {
                return None;
            }
            for edges in choices.into_iter().multi_cartesian_product() {
                let arrow = own.arrow(host, &edges[0]);
                let body = own.body(host, &edges);
                port_transitions.push(PortTransition { port, arrow, body, span: Span::default() });
            }
        }
        let values = |(ty, states): (TypeId, Vec<StateId>)| own.initial(ty, &states).collect_vec();
        let overrides = starts.into_iter().map(|(members, atoms)| Override {
            atoms,
            values: members.into_iter().flat_map(values).collect(),
        });
        let states = architecture.types.indices().map(|ty| {
            let Digit { variable, values } = own.digits[ty].first().filter(|_| !layout.is_regrouped)?;
            Some(States { variable: *variable, values: values.clone() })
        });
        let edges = system.types.indices().flat_map(|ty| own.edges(ty, None));
        let protocol = Protocol {
            symbols: symbols.into_iter().map(str::to_owned).collect(),
            sorts: IndexVec::new(),
            variables: own.variables.clone(),
            states: states.collect(),
            termination: None,
            passive: Default::default(),
            counters: Default::default(),
            numbers: Numbers::default(),
            parameters: Default::default(),
            overrides: overrides.collect(),
            actions: edges.map(|edges| own.action(edges)).collect(),
            port_transitions,
            initial: Vec::new(),
            properties: Vec::new(),
            fairness: Default::default(),
            responses: Vec::new(),
            hints: Default::default(),
            hinted_sets: Vec::new(),
            histories: Vec::new(),
            names: Default::default(),
            architecture: Arc::new(architecture),
        };
        let errors = errors.iter().map(|error| own.error(error)).collect_vec();
        let notes = system.types.indices().filter_map(|ty| own.note(&protocol.architecture, ty)).collect();
        errors.first()?.is_some().then_some(Embedding { protocol, errors, notes, digits: own.digits })
    }

    /// Says where the state of a type is, unless it is in `state`.
    fn note(&self, architecture: &System, ty: TypeId) -> Option<String> {
        let Home { host, is_shared, is_alone } = self.layout.homes[ty];
        let name = &self.system.types[ty].name;
        let variables = self.digits[ty].iter().map(|digit| &self.variables[digit.variable]);
        Some(match variables.collect_vec()[..] {
            [high, Variable { name: low, ty: Type { domain: Domain::Range { high: last, .. }, .. }, .. }] => {
                format!("state number {} * {} + {low} of {name}, counted from 0", last + 1, high.name)
            }
            _ if is_shared => format!("{name} is the state of the only {name}"),
            _ if is_alone => return None,
            _ => format!(
                "x.{name} is the state of the {name} in the group x of type {}",
                architecture.types[host].name
            ),
        })
    }

    /// Declares the variables, and returns the names of their values.
    fn declare_variables(&mut self) -> IndexSet<&'a str, rustc_hash::FxBuildHasher> {
        let system = self.system;
        let mut symbols = IndexSet::default();
        for (id, ty) in system.types.enumerate() {
            let Home { host, is_shared, is_alone } = self.layout.homes[id];
            let name = if is_alone && !is_shared { "state" } else { &ty.name };
            let numbers = 0..ty.states.len() as i64;
            let digits: Vec<(String, Type, IndexVec<StateId, i64>)> =
                match ty.states.len().div_ceil(MAX_VALUES) {
                    blocks if blocks > 1 && self.layout.is_regrouped => {
                        let length = ty.states.len().div_ceil(blocks) as i64;
                        let high = numbers.clone().map(|number| number / length).collect();
                        let low = numbers.map(|number| number % length).collect();
                        vec![
                            (format!("{name}_block"), Type::range(0, blocks as i64 - 1), high),
                            (format!("{name}_offset"), Type::range(0, length - 1), low),
                        ]
                    }
                    _ => {
                        let values: IndexVec<_, _> = ty
                            .states
                            .iter()
                            .map(|state| symbols.insert_full(state.name.as_str()).0 as i64)
                            .collect();
                        let domain = Domain::Enumeration(values.iter().copied().sorted().collect());
                        vec![(name.to_owned(), domain.into(), values)]
                    }
                };
            let declare = |(name, ty, values): (String, Type, IndexVec<StateId, i64>)| {
                let initial = one_of(&values, &self.layout.initial[id]);
                let owner = (!is_shared).then_some(host);
                let span = Span::default();
                let variable = Variable { name, owner, indices: Vec::new(), ty, initial, span };
                Digit { variable: self.variables.push(variable), values }
            };
            let digits = digits.into_iter().map(declare).collect();
            self.digits.push(digits);
        }
        symbols
    }

    /// Returns initial values that allow these states. With two digits, they may allow others too.
    fn initial(&self, ty: TypeId, states: &[StateId]) -> impl Iterator<Item = (VariableId, Initial)> {
        self.digits[ty].iter().map(|digit| (digit.variable, one_of(&digit.values, states)))
    }

    fn edges(&self, ty: TypeId, port: Option<PortId>) -> Vec<Edges> {
        let own = self.system.types[ty].transitions.iter().filter(|transition| transition.port == port);
        let pairs = own.map(|transition| (transition.to, transition.from)).sorted().collect_vec();
        let groups = pairs.chunk_by(|first, second| first.0 == second.0);
        groups
            .map(|group| Edges { ty, from: group.iter().map(|pair| pair.1).collect(), to: group[0].0 })
            .collect()
    }

    fn place(&self, digit: &Digit, host: &Local) -> Place {
        let owner = self.variables[digit.variable].owner.map(|_| Box::new(value(host)));
        Place { variable: digit.variable, owner, indices: Vec::new(), span: Span::default() }
    }

    /// Returns the condition that the component of type `ty` in `host` is in one of `states`, which are ascending.
    fn test(&self, ty: TypeId, host: &Local, states: &[StateId]) -> Expr {
        let is = |digit: &Digit, state: StateId| {
            let ty = &self.variables[digit.variable].ty;
            equal(Expr::read(self.place(digit, host), ty.clone()), constant(digit.values[state], ty))
        };
        let (last, others) =
            self.digits[ty].split_last().unwrap_or_else(|| unreachable!("a type has a variable"));
        let is_alike =
            |x: &StateId, y: &StateId| others.iter().all(|digit| digit.values[*x] == digit.values[*y]);
        let block = |block: &[StateId]| {
            let inside = any(block.iter().map(|state| is(last, *state)));
            all(others.iter().map(|digit| is(digit, block[0])).chain([inside]))
        };
        any(states.chunk_by(is_alike).map(block))
    }

    /// Returns the guard and the block with which `host` takes all of `edges`.
    fn body(&self, host: TypeId, edges: &[Edges]) -> Body {
        let host = &local(0, host);
        let tests = edges.iter().map(|Edges { ty, from, .. }| self.test(*ty, host, from));
        let changes = edges.iter().filter(|edges| edges.from != [edges.to]);
        let block = changes.flat_map(|Edges { ty, to, .. }| {
            self.digits[*ty].iter().map(|digit| Statement::Assign {
                place: self.place(digit, host),
                value: Some(constant(digit.values[*to], &self.variables[digit.variable].ty)),
            })
        });
        Body { guard: condition(ExprKind::And(tests.collect())), block: block.collect() }
    }

    /// Returns an arrow in terms of the protocol's states. A regrouped type has only one.
    fn arrow(&self, owner: TypeId, edges: &Edges) -> Arrow {
        let (from, to) = match self.layout.is_regrouped {
            true => (vec![StateId::new(0)], None),
            false => (edges.from.clone(), Some(edges.to)),
        };
        Arrow { owner, from, to, guard: None, block: None }
    }

    /// Returns the action for some internal transitions.
    fn action(&self, edges: Edges) -> Action {
        let Home { host, is_shared, .. } = self.layout.homes[edges.ty];
        let ty = &self.system.types[edges.ty];
        let from = edges.from.iter().map(|state| &ty.states[*state].name).join(", ");
        Action {
            name: format!("{from} -> {}", ty.states[edges.to].name),
            arrow: (!self.layout.is_regrouped).then(|| self.arrow(host, &edges)),
            parameters: (!is_shared).then(|| local(0, host)).into_iter().collect(),
            body: self.body(host, &[edges]),
            span: Span::default(),
        }
    }
}

fn one_of(values: &IndexVec<StateId, i64>, states: &[StateId]) -> Initial {
    Initial::OneOf(states.iter().map(|state| values[*state]).sorted().dedup().collect())
}
