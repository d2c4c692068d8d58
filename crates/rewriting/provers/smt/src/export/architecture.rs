//! Gives a query the facts about the architecture that concern it.
//!
//! All facts together would drown the solver: "a path has a first edge" creates new components without end. So a query
//! gets a universal fact only if it mentions the fact's closures, and a fact with a witness only for the components that
//! it names. If it is about `child+(a, d)`, it thus gets one further constant for the child of `a` toward `d`.
//!
//! The table has proved each fact. Only their translation is trusted, and `validation` evaluates that in instances.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_architecture::{Atom, Fact, WITNESS, Witness, is_transitive};
use paramcheck_rewriting_protocol::model::{Domain, Quantifier, Relation, Type};
use paramcheck_rewriting_rules::component::TypeId;

use super::axioms::POSITIONS;
use super::{Export, Meaning};
use crate::term::{Head, Name, Operator, Term, all, any, apply, at_most, equal, implies, not, quantified};

/// The maximum number of constants of a query for which the facts with witnesses are instantiated.
const MAX_CONSTANTS: usize = 5;

/// An instance of a fact of the table.
pub(crate) struct Instance {
    /// The position of the fact.
    pub(crate) fact: usize,
    /// A closed formula. Each `exists` in it is one of the witnesses.
    pub(crate) formula: Term,
    /// Whether it is about a path that the obligation mentions. Its witness is then likely to matter in a sum.
    pub(crate) is_about_violation: bool,
}

/// The constants that stand for the witnesses of one query. Equal formulas share one.
#[derive(Default)]
pub(crate) struct Witnesses(Vec<(Term, Term)>);

fn type_of(ty: TypeId) -> Type {
    Domain::Component(ty).into()
}

impl<'a> Export<'a> {
    /// Returns the formula that a component is created by an atom with the initial values at this position of the overrides.
    pub(super) fn is_marked(&mut self, mark: usize, component: Term) -> Term {
        self.symbol(Meaning::Mark(mark), vec![component])
    }

    /// Returns the facts without components or without witnesses that concern some `formulas`.
    pub(crate) fn general_facts(&mut self, formulas: &[Term]) -> Vec<Instance> {
        let mut instances = Vec::new();
        for (position, fact) in self.concerning(formulas) {
            if fact.witnesses.is_empty() || fact.types.is_empty() {
                let names = fact.types.iter().map(|ty| self.names.fresh(&type_of(*ty))).collect_vec();
                let body = self.fact_about(fact, &names.iter().map(Name::term).collect_vec());
                let formula = self.forall(&names, body);
                instances.push(Instance { fact: position, formula, is_about_violation: false });
            }
        }
        instances
    }

    /// Returns the instances of the other facts that concern some `formulas`, for the constants of the `named` ones.
    /// The first of those is the obligation.
    pub(crate) fn witnessed_facts(&mut self, formulas: &[Term], named: &[Term]) -> Vec<Instance> {
        let mut constants = Vec::new();
        for symbol in Export::symbols_in(named) {
            if let Meaning::Constant(ty) = &self.symbols[symbol].meaning
                && self.protocol.is_actor(ty)
            {
                constants.push((apply(symbol, Vec::new()), ty.component()));
            }
        }
        constants.truncate(MAX_CONSTANTS);

        let mut mentioned = Vec::new();
        named[0].visit(&mut |part| {
            if matches!(self.meaning(part), Some(Meaning::Relation(relation)) if is_transitive(*relation)) {
                mentioned.push(part.clone());
            }
        });

        let mut instances = Vec::new();
        for (position, fact) in self.concerning(formulas) {
            if fact.witnesses.is_empty() || fact.types.is_empty() {
                continue;
            }
            for chosen in constants.iter().permutations(fact.types.len()) {
                if chosen.iter().map(|(_, ty)| *ty).ne(fact.types.iter().copied().map(Some)) {
                    continue;
                }

                // A constant may be `none`, or belong to another case of the obligation.
                let components = chosen.into_iter().map(|(constant, _)| constant.clone()).collect_vec();
                let types = components.iter().zip_eq(&fact.types);
                let are_typed = all(types.map(|(component, ty)| self.is_in(component, &type_of(*ty))));
                let formula = implies(are_typed, self.fact_about(fact, &components));

                let is_about_violation = fact.literals.iter().any(|literal| match literal.atom {
                    Atom::Related(relation, from, to) if literal.holds => mentioned.iter().any(|path| {
                        self.meaning(path) == Some(&Meaning::Relation(relation))
                            && *path.operands == [components[from].clone(), components[to].clone()]
                    }),
                    _ => false,
                });
                instances.push(Instance { fact: position, formula, is_about_violation });
            }
        }
        instances
    }

    /// Returns the facts of the table that may help with some `formulas`, each with its position.
    fn concerning(&self, formulas: &[Term]) -> Vec<(usize, &'a Fact)> {
        let mut relations = BTreeSet::new();
        let mut marks = BTreeSet::new();
        for meaning in self.meanings_in(formulas) {
            match meaning {
                Meaning::Relation(relation @ Relation::Closure(link)) => {
                    relations.extend([relation, Relation::Link(link)])
                }
                Meaning::Relation(relation) => relations.extend([relation]),
                Meaning::Mark(mark) => marks.extend([mark]),
                _ => {}
            }
        }

        // The positions say all about a line or a ring.
        let is_useless = |atom: Atom| match atom {
            Atom::Related(relation, ..) if is_transitive(relation) => !relations.contains(&relation),
            Atom::Related(Relation::Link(link), ..) => self.table.linear(link).is_some(),
            Atom::Related(..) => false,
            Atom::Marked { mark, .. } => !marks.contains(&mark),
        };
        let is_about_links =
            |fact: &Fact| fact.atoms().any(|atom| matches!(atom, Atom::Related(Relation::Link(_), ..)));
        let facts = self.table.facts().iter().enumerate();
        facts
            .filter(|(_, fact)| {
                !fact.atoms().any(is_useless) && (!relations.is_empty() || !is_about_links(fact))
            })
            .collect()
    }

    /// Returns the meanings of the symbols that some formulas apply, also within their sums.
    pub(crate) fn meanings_in(&self, formulas: &[Term]) -> Vec<Meaning> {
        let mut meanings = Vec::new();
        for symbol in Export::symbols_in(formulas) {
            let meaning = &self.symbols[symbol].meaning;
            if let Meaning::Sum(sum) = meaning {
                meanings.extend(self.meanings_in(std::slice::from_ref(&sum.body)));
            }
            meanings.push(meaning.clone());
        }
        meanings
    }

    /// Returns what a fact says about some components of its types.
    fn fact_about(&mut self, fact: &Fact, components: &[Term]) -> Term {
        let mut premises = Vec::new();
        for [first, second] in (0..components.len()).array_combinations() {
            if fact.types[first] == fact.types[second] {
                premises.push(not(equal(components[first].clone(), components[second].clone())));
            }
        }
        for literal in &fact.literals {
            let holds = self.atom(literal.atom, components, None);
            premises.push(if literal.holds { holds } else { not(holds) });
        }

        let cases = fact.witnesses.iter().map(|witness| self.has_witness(witness, components)).collect_vec();
        implies(all(premises), any(cases))
    }

    fn has_witness(&mut self, witness: &Witness, components: &[Term]) -> Term {
        // With one name for all witnesses, equal claims are equal terms. No other formula binds this name.
        let name = Name { id: 0, ty: type_of(witness.ty) };
        let body =
            all(witness.atoms.iter().map(|atom| self.atom(*atom, components, Some(&name))).collect_vec());
        self.exists(&[name], body)
    }

    fn atom(&mut self, atom: Atom, components: &[Term], witness: Option<&Name>) -> Term {
        let component = |position: usize| match witness {
            Some(name) if position == WITNESS => name.term(),
            _ => components[position].clone(),
        };
        match atom {
            Atom::Related(relation, from, to) => self.related(relation, vec![component(from), component(to)]),
            Atom::Marked { mark, component: position } => self.is_marked(mark, component(position)),
        }
    }

    /// Returns the axioms that each number of a component that some `formulas` read is least at one component, and greatest
    /// at one. That holds because an instance has finitely many.
    pub(crate) fn extremes(&mut self, formulas: &[Term]) -> Vec<Term> {
        let protocol = self.protocol;
        let assigned = self.assigned_variables();
        let mut axioms = Vec::new();
        for variable in self.variables_in(&all(formulas.to_vec())).intersection(&assigned) {
            let declared = &protocol.variables[*variable];
            let Some(owner) = declared.owner.map(type_of).filter(|owner| protocol.is_actor(owner)) else {
                continue;
            };
            if !declared.indices.is_empty() || !protocol.is_unbounded_number(&declared.ty) {
                continue;
            }

            for is_least in [true, false] {
                let extreme = self.names.fresh(&owner);
                let other = self.names.fresh(&owner);
                let [own, others] = [&extreme, &other]
                    .map(|name| self.symbol(Meaning::Variable(*variable), vec![name.term()]));
                let is_beyond = if is_least { at_most(own, others) } else { at_most(others, own) };
                let is_extreme = self.forall(std::slice::from_ref(&other), is_beyond);

                let some = self.names.fresh(&POSITIONS);
                let is_inhabited = quantified(Quantifier::Exists, &some, self.is_in(&some.term(), &owner));
                axioms.push(implies(is_inhabited, self.exists(&[extreme], is_extreme)));
            }
        }
        axioms
    }

    /// Replaces each outermost `exists` of a closed formula by a constant, which can then be named in other axioms. The
    /// result is satisfiable together with any formulas with which the original is.
    pub(crate) fn skolemized(&mut self, formula: &Term, witnesses: &mut Witnesses) -> Term {
        match &formula.head {
            Head::Quantifier(Quantifier::Exists, name) => {
                let known = witnesses.0.iter().find(|(claim, _)| claim == formula);
                let constant = match known {
                    Some((_, constant)) => constant.clone(),
                    None => self.constant("some", &name.ty),
                };
                witnesses.0.push((formula.clone(), constant.clone()));
                formula.operands[0].substituted(&mut vec![(name.clone(), constant)], &mut self.names)
            }
            Head::Operator(Operator::And | Operator::Or) => formula
                .with(formula.operands.iter().map(|operand| self.skolemized(operand, witnesses)).collect()),
            _ => formula.clone(),
        }
    }
}

impl Witnesses {
    /// Returns the constants so far.
    pub(crate) fn constants(&self) -> Vec<Term> {
        let mut constants: Vec<Term> = Vec::new();
        for (_, constant) in &self.0 {
            if !constants.contains(constant) {
                constants.push(constant.clone());
            }
        }
        constants
    }
}
