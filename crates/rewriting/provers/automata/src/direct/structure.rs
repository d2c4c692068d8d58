//! Tracks the structural formulas of an error: the marking of a subtree has one term for each formula.
//!
//! The model defines the terms and their order ([`Terms`]). This module computes them along the productions
//! of the grammar, interns them for the [`frame`](super::frame), and writes them to certificates.
//!
//! Once a limit is reached, no more terms are created. A fixpoint then ends early without proving anything,
//! so the caller must check [`Structure::failure`].

use std::sync::Arc;

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_certificate::data::terms as document;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::error::structure::StructuralFormula;
use paramcheck_rewriting_rules::error::structure::terms::literal::Position;
use paramcheck_rewriting_rules::error::structure::terms::steps::{Part, Partial, Step, steps};
use paramcheck_rewriting_rules::error::structure::terms::{NoTerm, Term, TermId, Terms};
use paramcheck_rewriting_rules::rule::VariableId;
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxHashMap;

use super::engine::Direct;
use super::extension::{ErrorSoFar, Extension, Join};
use super::grammar::{Production, ProductionId, SymbolKind};
use super::place::Places;
use crate::intern::Numbered;
use crate::summary::Site;

/// The maximum number of terms in one query.
const MAX_TERMS: usize = 20_000;

/// The number of the terms of a marking, one for each formula. Always 0 for an error without such formulas.
pub(crate) type TermsId = u32;

/// The reason why no more terms are created.
#[derive(Clone, Copy, Debug, thiserror::Error)]
pub(crate) enum Failure {
    #[error("its formula needs more than {MAX_TERMS} terms")]
    Terms,
    #[error(transparent)]
    Term(#[from] NoTerm),
}

impl Failure {
    /// Returns the stop reason if the budget is exhausted.
    pub(crate) fn stop(self) -> Option<Stop> {
        if let Failure::Term(NoTerm::Stopped(stop)) = self { Some(stop) } else { None }
    }
}

/// The automata of the structural formulas of one query.
pub(crate) struct Structure<'a> {
    system: &'a System,
    places: &'a Places,
    automata: Vec<Terms>,
    /// For each production, the steps that add its left and right parts. A prefix has no step.
    steps: IndexVec<ProductionId, [Option<Step>; 2]>,
    rows: Numbered<Vec<Partial>>,
    /// The reason why terms are missing, if some are.
    pub(crate) failure: Option<Failure>,
}

impl<'a> Structure<'a> {
    /// Returns `None` if there is no formula, so that other errors have no overhead.
    pub(crate) fn new(
        Direct { system, places, grammar, .. }: &'a Direct<'a>,
        formulas: &[Arc<StructuralFormula>],
        budget: &Budget,
    ) -> Option<Self> {
        (!formulas.is_empty()).then(|| {
            let rules = grammar.productions.iter().as_slice().chunk_by(|one, next| one.rule == next.rule);
            Structure {
                system,
                places,
                automata: formulas.iter().map(|formula| Terms::new(Arc::clone(formula), budget)).collect(),
                steps: rules.flat_map(|productions| steps_of(system, productions)).collect(),
                rows: Numbered::default(),
                failure: None,
            }
        })
    }

    fn make(&mut self, of_formula: impl Fn(&mut Self, usize) -> Result<Partial, NoTerm>) -> Option<TermsId> {
        if self.failure.is_some() {
            return None;
        }
        let row: Result<_, _> = (0..self.automata.len()).map(|formula| of_formula(self, formula)).collect();
        let number = row.map(|row| self.rows.number(row)).map_err(Failure::from);
        let number = number
            .and_then(|number| if (number as usize) < MAX_TERMS { Ok(number) } else { Err(Failure::Terms) });
        self.failure = number.err();
        number.ok()
    }

    /// The positions in `table` of the terms of a predicate's subtree.
    pub(crate) fn write(&self, terms: TermsId, table: &mut TermTable) -> Vec<usize> {
        let row = self.automata.iter().enumerate().zip(self.rows.get(terms));
        row.map(|((formula, terms), partial)| table.position(formula, terms, partial.term)).collect()
    }
}

/// Beyond a limit, all markings are ruled out.
impl Extension for Structure<'_> {
    type Note = TermsId;

    fn enter(&mut self, leaf: SymbolKind, component: TypeId, state: StateId) -> Option<TermsId> {
        self.make(|all, formula| {
            let terms = &mut all.automata[formula];
            let term = match leaf {
                SymbolKind::Instance { rule, .. } => {
                    terms.component(all.system.rules[rule].head, component, state)?
                }
                _ => terms.nothing()?,
            };
            Ok(term.into())
        })
    }

    fn join(&mut self, join: &Join<'_>, parts: [TermsId; 2], error: &mut ErrorSoFar<'_>) -> Option<TermsId> {
        if error.automaton.is_hopeless(error.state) {
            return None;
        }
        let row = self.make(|all, formula| {
            let terms = &mut all.automata[formula];
            let steps = &all.steps[join.production];
            let part = |side: usize| &all.rows.get(parts[side])[formula];
            let mut joined = if steps[0].is_some() { terms.nothing()?.into() } else { part(0).clone() };
            for (side, step) in steps.iter().enumerate() {
                if let Some(step) = step {
                    let type_at = |slot: usize| all.places.get(join.places[side].1[slot]).0;
                    joined = terms.add(all.system, joined, step, part(side).term, type_at)?;
                }
            }
            Ok(joined)
        })?;
        let is_open = |formula: usize| self.rows.get(row)[formula].term != TermId::FALSE;
        (!error.automaton.is_hopeless_with(error.state, &is_open)).then_some(row)
    }

    fn end(&self, row: TermsId, error: &mut ErrorSoFar<'_>) -> bool {
        error
            .automaton
            .is_error(error.state, &|formula| self.automata[formula].holds(self.rows.get(row)[formula].term))
    }

    fn covers(&self, one: TermsId, other: TermsId) -> bool {
        one == other
            || itertools::izip!(&self.automata, self.rows.get(one), self.rows.get(other)).all(
                |(terms, one, other)| one.vanished == other.vanished && terms.is_below(other.term, one.term),
            )
    }
}

/// The steps of all productions of one rule.
fn steps_of(system: &System, productions: &[Production]) -> Vec<[Option<Step>; 2]> {
    let order = productions.iter().flat_map(|production| production.sites).flatten().map(|site| match site {
        Site::Atom(atom) => Part::Atom(atom),
        Site::Parameter(position) => Part::Parameter(VariableId::new(position)),
    });
    let mut steps = steps(system, productions[0].rule, &order.collect::<Vec<_>>()).into_iter();
    productions
        .iter()
        .map(|production| production.sites.map(|site| if site.is_some() { steps.next() } else { None }))
        .collect()
}

/// The terms of a certificate, parts before wholes.
#[derive(Default)]
pub(crate) struct TermTable {
    pub(crate) terms: Numbered<document::Term>,
    written: FxHashMap<(usize, TermId), usize>,
}

impl TermTable {
    fn position(&mut self, formula: usize, terms: &Terms, term: TermId) -> usize {
        if let Some(&known) = self.written.get(&(formula, term)) {
            return known;
        }
        let mut position = |&part: &TermId| self.position(formula, terms, part);
        let written = match terms.get(term) {
            Term::Decided(value) => document::Term::Decided(*value),
            Term::Literal(_, open) => {
                let [x, y] = open.positions.map(|position| position.map(named));
                let ties = open.ties.iter().map(|tie| tie.map(|end| end.map(Idx::index))).collect();
                document::Term::Open { x, y, ties }
            }
            Term::Parts { parts, .. } => document::Term::Parts(parts.iter().map(position).collect()),
            Term::Choices { elsewhere, here, .. } => document::Term::Choices {
                elsewhere: elsewhere.as_ref().map(&mut position),
                here: here.iter().map(position).collect(),
            },
        };
        let position = self.terms.number(written) as usize;
        self.written.insert((formula, term), position);
        position
    }
}

fn named(position: Position) -> document::Position {
    match position {
        Position::Below | Position::Node | Position::Atom(_) => document::Position::Below,
        Position::Bound(parameter) => document::Position::Parameter(parameter.index()),
        Position::Hidden => document::Position::Hidden,
    }
}
