//! What a marking of a subtree shows of the structural formulas of an error: one term for each.
//!
//! The terms and their order are the model's ([`Terms`]). Here they follow the productions of the grammar, get
//! numbers for the [`frame`](super::frame), and are written for a certificate.
//!
//! Beyond a limit nothing is made any more. A fixpoint then ends early and proves nothing: who runs one must ask
//! [`Structure::failure`].

use std::sync::Arc;

use rustc_hash::FxHashMap;

use paramcheck_certificate::data::terms as document;
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::error::structure::StructuralFormula;
use paramcheck_model::error::structure::terms::literal::Position;
use paramcheck_model::error::structure::terms::steps::{Part, Partial, Step, steps};
use paramcheck_model::error::structure::terms::{NoTerm, Term, TermId, Terms};
use paramcheck_model::rule::VariableId;
use paramcheck_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};

use super::grammar::{Grammar, Production, ProductionId, SymbolKind};
use crate::summary::Site;

/// The most terms that the markings of one question may have.
const MAX_TERMS: usize = 20_000;

/// The number of the terms of a marking, one for each formula. Always 0 for an error without such formulas.
pub(crate) type TermsId = u32;

/// Why no more terms are made.
#[derive(Clone, Copy, Debug, thiserror::Error)]
pub(crate) enum Failure {
    #[error("its formula needs more than {MAX_TERMS} terms")]
    Terms,
    #[error(transparent)]
    Term(#[from] NoTerm),
}

impl Failure {
    /// Why the budget ended, if that is the reason.
    pub(crate) fn stop(self) -> Option<Stop> {
        if let Failure::Term(NoTerm::Stopped(stop)) = self { Some(stop) } else { None }
    }
}

/// The automata of the structural formulas of one question.
pub(crate) struct Structure<'a> {
    system: &'a System,
    automata: Vec<Terms>,
    /// Per production the steps that add its left and its right part; none for a prefix.
    steps: IndexVec<ProductionId, [Option<Step>; 2]>,
    rows: Vec<Vec<Partial>>,
    numbers: FxHashMap<Vec<Partial>, TermsId>,
    failure: Option<Failure>,
}

impl<'a> Structure<'a> {
    /// `None` if there is no formula: other errors pay nothing.
    pub(crate) fn new(
        system: &'a System,
        grammar: &Grammar,
        formulas: &[Arc<StructuralFormula>],
        budget: &Budget,
    ) -> Option<Self> {
        (!formulas.is_empty()).then(|| {
            let rules = grammar.productions.iter().as_slice().chunk_by(|one, next| one.rule == next.rule);
            Structure {
                system,
                automata: formulas.iter().map(|formula| Terms::new(Arc::clone(formula), budget)).collect(),
                steps: rules.flat_map(|productions| steps_of(system, productions)).collect(),
                rows: Vec::new(),
                numbers: FxHashMap::default(),
                failure: None,
            }
        })
    }

    /// Why terms are missing, if some are.
    pub(crate) fn failure(&self) -> Option<Failure> {
        self.failure
    }

    /// The terms of a component that a rule creates, or of a borrowed one. `None` beyond a limit.
    pub(crate) fn leaf(
        &mut self,
        kind: SymbolKind,
        (component, state): (TypeId, StateId),
    ) -> Option<TermsId> {
        self.make(|all, formula| {
            let terms = &mut all.automata[formula];
            let term = match kind {
                SymbolKind::Instance { rule, .. } => {
                    terms.component(all.system.rules[rule].head, component, state)?
                }
                _ => terms.nothing()?,
            };
            Ok(term.into())
        })
    }

    /// What a production makes of the terms of its parts. `type_at` gives the component type of a side and a
    /// slot. `None` beyond a limit.
    pub(crate) fn join(
        &mut self,
        production: ProductionId,
        parts: [TermsId; 2],
        type_at: impl Fn(usize, usize) -> TypeId,
    ) -> Option<TermsId> {
        self.make(|all, formula| {
            let (terms, steps) = (&mut all.automata[formula], &all.steps[production]);
            let part = |side: usize| &all.rows[parts[side] as usize][formula];
            let mut joined = if steps[0].is_some() { terms.nothing()?.into() } else { part(0).clone() };
            for (side, step) in steps.iter().enumerate() {
                if let Some(step) = step {
                    joined =
                        terms.add(all.system, joined, (step, part(side).term), |slot| type_at(side, slot))?;
                }
            }
            Ok(joined)
        })
    }

    fn make(&mut self, of_formula: impl Fn(&mut Self, usize) -> Result<Partial, NoTerm>) -> Option<TermsId> {
        if self.failure.is_some() {
            return None;
        }
        let row: Result<_, _> = (0..self.automata.len()).map(|formula| of_formula(self, formula)).collect();
        let number = row.map_err(Failure::from).and_then(|row| self.number(row));
        self.failure = number.err();
        number.ok()
    }

    fn number(&mut self, row: Vec<Partial>) -> Result<TermsId, Failure> {
        let number = *self.numbers.entry(row).or_insert_with_key(|row| {
            self.rows.push(row.clone());
            (self.rows.len() - 1) as TermsId
        });
        if self.rows.len() > MAX_TERMS { Err(Failure::Terms) } else { Ok(number) }
    }

    /// Whether a formula may still come true.
    pub(crate) fn is_possible(&self, terms: TermsId, formula: usize) -> bool {
        self.rows[terms as usize][formula].term != TermId::FALSE
    }

    /// Whether a formula holds in a whole instance.
    pub(crate) fn holds(&self, terms: TermsId, formula: usize) -> bool {
        self.automata[formula].holds(self.rows[terms as usize][formula].term)
    }

    /// Whether every context that makes a formula true of `other` makes it true of `one`.
    pub(crate) fn is_nearer(&self, one: TermsId, other: TermsId) -> bool {
        itertools::izip!(&self.automata, &self.rows[one as usize], &self.rows[other as usize])
            .all(|(terms, one, other)| one.vanished == other.vanished && terms.is_below(other.term, one.term))
    }

    /// The positions in `table` of the terms of a predicate's subtree.
    pub(crate) fn write(&self, terms: TermsId, table: &mut TermTable) -> Vec<usize> {
        let row = self.automata.iter().enumerate().zip(&self.rows[terms as usize]);
        row.map(|(automaton, partial)| table.position(automaton, partial.term)).collect()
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
        .map(|production| production.sites.map(|site| site.and_then(|_| steps.next())))
        .collect()
}

/// The terms of a certificate, parts before wholes.
#[derive(Default)]
pub(crate) struct TermTable {
    pub(crate) terms: Vec<document::Term>,
    written: FxHashMap<(usize, TermId), usize>,
    positions: FxHashMap<document::Term, usize>,
}

impl TermTable {
    fn position(&mut self, (formula, terms): (usize, &Terms), term: TermId) -> usize {
        if let Some(&known) = self.written.get(&(formula, term)) {
            return known;
        }
        let mut position = |&part: &TermId| self.position((formula, terms), part);
        let written = match terms.get(term) {
            Term::Decided(value) => document::Term::Decided(*value),
            Term::Literal(_, open) => {
                let [x, y] = open.positions.map(|one| one.map(named));
                let ties = open.ties.iter().map(|tie| tie.map(|end| end.map(Idx::index))).collect();
                document::Term::Open { x, y, ties }
            }
            Term::Parts { parts, .. } => document::Term::Parts(parts.iter().map(position).collect()),
            Term::Choices { elsewhere, here, .. } => document::Term::Choices {
                elsewhere: elsewhere.as_ref().map(&mut position),
                here: here.iter().map(position).collect(),
            },
        };
        let position = *self.positions.entry(written).or_insert_with_key(|written| {
            self.terms.push(written.clone());
            self.terms.len() - 1
        });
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
