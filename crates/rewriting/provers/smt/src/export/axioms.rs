//! The formulas that hold in every state of every instance: variables have values of their types, and the sizes and the
//! parameters satisfy the assumptions. They are only about the state before a step.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_architecture::component_types;
use paramcheck_rewriting_protocol::model::{Domain, NONE, Quantifier, Type, UNBOUNDED, VariableId};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::linear::Inequality;

use super::{Export, Meaning, Moment};
use crate::term::{
    Head, Name, Operator, SymbolId, Term, all, any, apply, at_most, equal, implies, integer, less, not,
    quantified, times, total, truth,
};
use crate::unroll::MAX_COMPONENTS;

/// The type of a name for any position. It only tells the validation which values to try.
pub(super) const POSITIONS: Type =
    Type { domain: Domain::Range { low: -1, high: MAX_COMPONENTS as i64 }, is_optional: false };

impl Export<'_> {
    /// Returns the formula that `term` is a value of `ty`.
    pub(crate) fn is_in(&mut self, term: &Term, ty: &Type) -> Term {
        let is = |value: i64| equal(term.clone(), integer(value));
        let is_at_least = |low: i64| at_most(integer(low), term.clone());
        let is_present = match &ty.domain {
            Domain::Bool => truth(true),
            Domain::Range { low, high } => {
                let lower = (*low > -UNBOUNDED).then(|| is_at_least(*low));
                let upper = (*high < UNBOUNDED).then(|| at_most(term.clone(), integer(*high)));
                all(lower.into_iter().chain(upper))
            }
            Domain::Enumeration(values) => any(values.iter().copied().map(is)),
            Domain::Component(_) if self.protocol.is_signed(ty) => truth(true),
            Domain::Component(owner) if self.protocol.is_actor(ty) => {
                self.symbol(Meaning::Member(*owner), vec![term.clone()])
            }
            Domain::Component(_) | Domain::Sort(_) => is_at_least(0),
            Domain::Empty => truth(false),
            Domain::Subset(_) => unreachable!("no step chooses a set"),
        };
        if ty.is_optional { any([is(NONE), is_present]) } else { is_present }
    }

    /// Returns the formula that `body` holds for all values of `names` in their types.
    pub(crate) fn forall(&mut self, names: &[Name], body: Term) -> Term {
        let body = implies(self.are_typed(names), body);
        names.iter().rfold(body, |body, name| quantified(Quantifier::Forall, name, body))
    }

    /// Returns the formula that `body` holds for some values of `names` in their types.
    pub(crate) fn exists(&mut self, names: &[Name], body: Term) -> Term {
        let body = all([self.are_typed(names), body]);
        names.iter().rfold(body, |body, name| quantified(Quantifier::Exists, name, body))
    }

    fn are_typed(&mut self, names: &[Name]) -> Term {
        all(names.iter().map(|name| self.is_in(&name.term(), &name.ty)))
    }

    /// Returns the user's component types.
    pub(super) fn component_types(&self) -> Vec<TypeId> {
        component_types(self.protocol)
    }

    /// Returns the number of all components.
    pub(super) fn total_size(&mut self) -> Term {
        total(self.component_types().into_iter().map(|ty| self.symbol(Meaning::Size(ty), Vec::new())))
    }

    /// Returns the assumptions, and the axioms for the variables that some `formulas` use.
    pub(crate) fn axioms(&mut self, formulas: &[Term]) -> Vec<Term> {
        let mut axioms = Vec::new();
        for row in &self.protocol.parameters.assumptions {
            axioms.extend(self.assumption(row));
        }

        for ty in self.component_types() {
            axioms.extend(self.component_axioms(ty));
        }
        if self.table.has_linear_link() {
            axioms.extend(self.filled_positions(formulas));
        }
        for symbol in Export::symbols_in(formulas) {
            if let Meaning::Variable(variable) | Meaning::Choice(variable) = self.symbols[symbol].meaning {
                axioms.push(self.type_axiom(symbol, variable));
            }
        }
        axioms
    }

    fn is_position(&mut self, term: &Term) -> Term {
        all([at_most(integer(0), term.clone()), less(term.clone(), self.total_size())])
    }

    /// Returns the axioms that relate the components of a type to its size.
    fn component_axioms(&mut self, ty: TypeId) -> [Term; 2] {
        let component = self.names.fresh(&Domain::Component(ty).into());
        let size = self.symbol(Meaning::Size(ty), Vec::new());
        let example = self.symbol(Meaning::Example(ty), Vec::new());
        let is_inhabited = implies(less(integer(0), size), self.is_in(&example, &component.ty));
        let has_position = self.is_position(&component.term());
        [is_inhabited, self.forall(&[component], has_position)]
    }

    /// Returns the axiom that each position has a component of exactly one type. Its instances for the ends, and for the
    /// neighbors of the constants in some `formulas`, give the solver terms for these components.
    fn filled_positions(&mut self, formulas: &[Term]) -> Vec<Term> {
        let mut named = vec![integer(0), total([self.total_size(), integer(-1)])];
        for symbol in Export::symbols_in(formulas) {
            if matches!(&self.symbols[symbol].meaning, Meaning::Constant(ty) if self.protocol.is_actor(ty)) {
                named.extend([-1, 1].map(|offset| total([apply(symbol, Vec::new()), integer(offset)])));
            }
        }

        let position = self.names.fresh(&POSITIONS);
        let mut axioms = vec![quantified(Quantifier::Forall, &position, self.is_filled(&position.term()))];
        axioms.extend(named.iter().map(|position| self.is_filled(position)));
        axioms
    }

    fn is_filled(&mut self, position: &Term) -> Term {
        let types = self
            .component_types()
            .into_iter()
            .map(|ty| self.symbol(Meaning::Member(ty), vec![position.clone()]))
            .collect_vec();
        let are_disjoint =
            all(types.iter().cloned().array_combinations().map(|both: [Term; 2]| not(all(both))));
        implies(self.is_position(position), all([any(types), are_disjoint]))
    }

    /// Returns the axiom that a nonempty set of positions has a member whose neighbor in some `direction`, 1 or -1, is no
    /// member. The extreme one is such a member. The set consists of the values of `name` that satisfy `test`.
    pub(super) fn border(&mut self, name: &Name, test: &Term, direction: i64) -> Term {
        let position = self.names.fresh(&POSITIONS);
        let [is_member, has_neighbor] = [0, direction].map(|offset| {
            let shifted = total([position.term(), integer(offset)]);
            all([
                self.is_position(&shifted),
                test.substituted(&mut vec![(name.clone(), shifted)], &mut self.names),
            ])
        });
        let some = |body| quantified(Quantifier::Exists, &position, body);
        implies(some(is_member.clone()), some(all([is_member, not(has_neighbor)])))
    }

    /// Returns a consequence of the initial condition that reads no variable that an action assigns.
    pub(super) fn unchanged_start(&mut self) -> Term {
        let start = self.steps[&Moment::Start].clone();
        let mut conjuncts = vec![start.fires.clone()];
        for write in &start.writes {
            let current = self.symbol(Meaning::Variable(write.variable), write.operands.clone());
            conjuncts.push(self.forall(&write.path.loops, equal(current, write.value.clone())));
        }
        self.weakened(&all(conjuncts), &self.assigned_variables())
    }

    /// Returns the variables that some action assigns.
    pub(super) fn assigned_variables(&self) -> BTreeSet<VariableId> {
        let actions = self.steps.iter().filter(|(moment, _)| **moment != Moment::Start);
        actions.flat_map(|(_, step)| &step.writes).map(|write| write.variable).collect()
    }

    /// Replaces each literal that reads one of the `variables` by `true`.
    fn weakened(&self, formula: &Term, variables: &BTreeSet<VariableId>) -> Term {
        match &formula.head {
            Head::Operator(Operator::And | Operator::Or) => formula
                .with(formula.operands.iter().map(|operand| self.weakened(operand, variables)).collect()),
            Head::Quantifier(quantifier, name) => {
                quantified(*quantifier, name, self.weakened(&formula.operands[0], variables))
            }
            _ if self.variables_in(formula).is_disjoint(variables) => formula.clone(),
            _ => truth(true),
        }
    }

    /// Returns the variables that a term reads, also within its sums.
    pub(super) fn variables_in(&self, term: &Term) -> BTreeSet<VariableId> {
        let mut variables = BTreeSet::new();
        term.visit(&mut |part| match self.meaning(part) {
            Some(Meaning::Variable(variable)) => {
                variables.insert(*variable);
            }
            Some(Meaning::Sum(sum)) => variables.extend(self.variables_in(&sum.body)),
            _ => {}
        });
        variables
    }

    /// Returns the symbols that some formulas apply.
    pub(crate) fn symbols_in(formulas: &[Term]) -> BTreeSet<SymbolId> {
        let mut symbols = BTreeSet::new();
        for formula in formulas {
            formula.visit(&mut |part| {
                if let Head::Symbol(symbol) = part.head {
                    symbols.insert(symbol);
                }
            });
        }
        symbols
    }

    /// Translates a linear assumption, unless it is about the bounds of an instance, or has a huge number.
    fn assumption(&mut self, row: &Inequality) -> Option<Term> {
        let protocol = self.protocol;
        let parameters = protocol.parameters.variables.iter().copied().map(Meaning::Variable);
        let unknowns = parameters.chain(protocol.architecture.types.indices().map(Meaning::Size));

        let mut summands = vec![integer(row.constant.try_into().ok()?)];
        for (unknown, &factor) in unknowns.zip_eq(&row.coefficients).filter(|(_, factor)| **factor != 0) {
            if matches!(unknown, Meaning::Size(ty) if protocol.architecture.is_bounded(ty)) {
                return None;
            }
            summands.push(times(factor.try_into().ok()?, self.symbol(unknown, Vec::new())));
        }
        Some(at_most(integer(0), total(summands)))
    }

    /// Returns the formula that all values of `symbol` are in the type of `variable`.
    fn type_axiom(&mut self, symbol: SymbolId, variable: VariableId) -> Term {
        let protocol = self.protocol;
        if protocol.is_arithmetic(variable) || protocol.parameters.variables.contains(&variable) {
            return truth(true);
        }

        let names = self.symbols[symbol].arguments.iter().map(|ty| self.names.fresh(ty)).collect_vec();
        let value = apply(symbol, names.iter().map(Name::term).collect());
        let ty = &protocol.variables[variable].ty;
        let is_typed = match protocol.counters.bounds.get(&variable) {
            Some(&bound) => all([
                at_most(integer(0), value.clone()),
                at_most(value, self.symbol(Meaning::Size(bound), Vec::new())),
            ]),
            None => self.is_in(&value, ty),
        };

        // For other arguments, the function may have any value. So it can have one of its type, unless that may be empty.
        if protocol.is_actor(ty) && !ty.is_optional {
            return self.forall(&names, is_typed);
        }
        names.iter().rfold(is_typed, |body, name| quantified(Quantifier::Forall, name, body))
    }
}
