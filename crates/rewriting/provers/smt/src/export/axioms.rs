//! The formulas that hold in every state of every instance: variables have values of their types, and the sizes and the
//! parameters satisfy the assumptions. They are only about the state before a step.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_protocol::model::{Domain, NONE, Quantifier, Type, UNBOUNDED, VariableId};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::linear::Inequality;

use super::{Export, Meaning};
use crate::term::{
    Head, Name, SymbolId, Term, all, any, apply, at_most, equal, implies, integer, less, quantified, times,
    total, truth,
};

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
    fn component_types(&self) -> Vec<TypeId> {
        let system = &self.protocol.architecture;
        system.types.indices().filter(|ty| !system.is_bounded(*ty)).collect()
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
            let component = self.names.fresh(&Domain::Component(ty).into());
            let is_position =
                all([at_most(integer(0), component.term()), less(component.term(), self.total_size())]);
            axioms.push(self.forall(&[component], is_position));
        }

        for symbol in Export::symbols_in(formulas) {
            if let Meaning::Variable(variable) | Meaning::Choice(variable) = self.symbols[symbol].meaning {
                axioms.push(self.type_axiom(symbol, variable));
            }
        }
        axioms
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
