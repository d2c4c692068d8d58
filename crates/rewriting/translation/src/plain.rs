//! The variables and the steps of the [`Exact`] protocol of a system without variables.

mod exact;
mod unused;

pub use exact::Exact;
use indexmap::IndexSet;
use itertools::Itertools;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_protocol::model::build::{any, condition, constant, equal, value};
use paramcheck_rewriting_protocol::model::{
    Action, Arrow, Body, Domain, Expr, ExprKind, Initial, Local, LocalId, Override, Place, Statement, States,
    Variable, VariableId,
};
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::source::Span;
pub use unused::lower_system;

/// The transitions on one port that lead to one state.
struct Edges {
    ty: TypeId,
    from: Vec<StateId>,
    to: StateId,
}

impl Edges {
    fn arrow(&self) -> Arrow {
        Arrow { owner: self.ty, from: self.from.clone(), to: Some(self.to), guard: None, block: None }
    }

    fn owner(&self) -> Local {
        Local { id: LocalId::new(0), name: "x0".to_owned(), ty: Domain::Component(self.ty).into() }
    }
}

struct Builder<'a> {
    system: &'a System,
    variables: IndexVec<VariableId, Variable>,
    states: IndexVec<TypeId, States>,
}

impl<'a> Builder<'a> {
    /// Declares one variable for each type, and returns the names of their values.
    fn declare_variables(&mut self) -> IndexSet<&'a str, rustc_hash::FxBuildHasher> {
        let mut symbols = IndexSet::default();
        for (id, ty) in self.system.types.enumerate() {
            let values: IndexVec<_, _> =
                ty.states.iter().map(|state| symbols.insert_full(state.name.as_str()).0 as i64).collect();
            let atoms = self.system.rules.iter().flat_map(|rule| rule.instance_atoms());
            let starts = atoms.filter(|atom| atom.component == id).map(|atom| &atom.initial);
            let most_common = starts.sorted().dedup_with_count().max();

            let variable = self.variables.push(Variable {
                name: "state".to_owned(),
                owner: Some(id),
                indices: Vec::new(),
                ty: Domain::Enumeration(values.iter().copied().sorted().collect()).into(),
                initial: one_of(&values, most_common.map_or(&[StateId::new(0)][..], |(_, states)| states)),
                span: Span::default(),
            });
            self.states.push(States { variable, values });
        }
        symbols
    }

    /// Returns the initial states of the atoms that differ from those of their type.
    fn overrides(&self) -> Vec<Override> {
        let mut overrides = Vec::new();
        for (id, rule) in self.system.rules.enumerate() {
            for atom in rule.instance_atoms() {
                let States { variable, values } = &self.states[atom.component];
                let initial = one_of(values, &atom.initial);
                if initial != self.variables[*variable].initial {
                    overrides.push(Override {
                        atoms: vec![(id, atom.variable)],
                        values: vec![(*variable, initial)],
                    });
                }
            }
        }
        overrides
    }

    fn body(&self, edges: &Edges) -> Body {
        let States { variable, values } = &self.states[edges.ty];
        let ty = &self.variables[*variable].ty;
        let owner = Some(Box::new(value(&edges.owner())));
        let place = Place { variable: *variable, owner, indices: Vec::new(), span: Span::default() };

        let current = Expr::read(place.clone(), ty.clone());
        let test = any(edges.from.iter().map(|state| equal(current.clone(), constant(values[*state], ty))));
        let mut block = Vec::new();
        if edges.from != [edges.to] {
            block.push(Statement::Assign { place, value: Some(constant(values[edges.to], ty)) });
        }
        Body { guard: condition(ExprKind::And(vec![test])), block }
    }

    /// Returns the action for some internal transitions.
    fn action(&self, edges: &Edges) -> Action {
        let ty = &self.system.types[edges.ty];
        let from = edges.from.iter().map(|state| &ty.states[*state].name).join(", ");
        Action {
            name: format!("{from} -> {}", ty.states[edges.to].name),
            arrow: Some(edges.arrow()),
            parameters: vec![edges.owner()],
            body: self.body(edges),
            span: Span::default(),
        }
    }
}

fn one_of(values: &IndexVec<StateId, i64>, states: &[StateId]) -> Initial {
    Initial::OneOf(states.iter().map(|state| values[*state]).sorted().dedup().collect())
}
