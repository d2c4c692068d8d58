//! Reads the terms of a configuration, and checks them against the formulas and its predicate.
//!
//! Reading follows the structure of the formula, so a cyclic table cannot cause a loop. A term is rejected if
//! its shape differs from that of its subformula, or if it has a position or tie that no subtree of the
//! predicate can produce.

use std::collections::BTreeSet;
use std::sync::Arc;

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::error::structure::{Atom, Order, Relation, Subformula, SubformulaId};
use paramcheck_rewriting_rules::rule::{Ownership, Predicate, PredicateId, VariableId};
use paramcheck_rewriting_rules::system::System;

use super::literal::{At, Known, Open};
use super::{Automaton, ResolvedTerm, Terms};
use crate::data::terms::{self as data, Position};

/// A position in the table, as the term of a subformula at a predicate.
pub(super) type ListedTerm = (usize, SubformulaId, PredicateId);

impl Terms {
    /// The row of the terms at these positions of `table`, which must be the same in every call.
    pub(super) fn read(
        &mut self,
        system: &System,
        table: &[data::Term],
        predicate: PredicateId,
        positions: &[usize],
    ) -> Result<u32, String> {
        if positions.len() != self.automata.len() {
            return Err(format!("{} terms instead of {}", positions.len(), self.automata.len()));
        }
        let listed = self.automata.iter_mut().zip(positions);
        let row = listed.map(|(automaton, position)| {
            automaton.read(system, table, (*position, automaton.formula.whole, predicate))
        });
        Ok(self.rows.intern(row.collect::<Result<_, _>>()?))
    }
}

impl Automaton {
    fn read(
        &mut self,
        system: &System,
        table: &[data::Term],
        listed: ListedTerm,
    ) -> Result<ResolvedTerm, String> {
        if let Some(known) = self.listed.get(&listed) {
            return Ok(*known);
        }

        let (position, of, predicate) = listed;
        let formula = Arc::clone(&self.formula);
        let given = table.get(position).ok_or_else(|| format!("there is no term {position}"))?;
        let mut read =
            |(part, of): (&usize, &SubformulaId)| self.read(system, table, (*part, *of, predicate));

        // Unless it is decided, a term has the shape of its subformula. That also bounds the recursion.
        let term = match (given, &formula.subformulas[of]) {
            (data::Term::Decided(value), _) => ResolvedTerm::Decided(*value),
            (data::Term::Open { x, y, ties }, Subformula::Literal(atom, _)) => {
                let predicate = &system.predicates[predicate];
                let open = open(atom, predicate, [*x, *y], ties).ok_or_else(|| {
                    format!("term {position} is not a possible term of its literal in `{}`", predicate.name)
                })?;
                self.literal(of, Known::Open(open))
            }
            (data::Term::Parts(terms), Subformula::And(parts) | Subformula::Or(parts))
                if terms.len() == parts.len() =>
            {
                let parts = terms.iter().zip(parts).map(read).collect::<Result<_, _>>()?;
                self.compound(of, parts, BTreeSet::new())
            }
            (data::Term::Choices { elsewhere, here }, Subformula::Quantified(quantifier, _, scope))
                if elsewhere.is_some() == (quantifier.order == Order::First) =>
            {
                let parts = elsewhere.iter().map(|term| read((term, scope))).collect::<Result<_, _>>()?;
                let here = here.iter().map(|term| read((term, scope))).collect::<Result<_, _>>()?;
                self.compound(of, parts, here)
            }
            _ => return Err(format!("term {position} does not match the shape of the formula")),
        };

        self.listed.insert(listed, term);
        Ok(term)
    }
}

/// `None` if no subtree of `predicate` leaves `atom` open like this.
fn open(
    atom: &Atom,
    predicate: &Predicate,
    positions: [Option<Position>; 2],
    ties: &[[Option<usize>; 2]],
) -> Option<Open> {
    let parameter = |position: usize, ownership| {
        (predicate.parameters.get(position)?.ownership == ownership).then(|| VariableId::new(position))
    };
    let relation = if let Atom::Related(_, relation, _) = atom { Some(relation) } else { None };
    let is_meets = matches!(relation, Some(Relation::Meets(..)));

    // Only `meets` distinguishes the owned parameters from the other components of the subtree.
    let [x, y] = positions.map(|position| match position {
        None => Some(At::Elsewhere),
        Some(Position::Below) => (!is_meets).then_some(At::Below),
        Some(Position::Hidden) => is_meets.then_some(At::Hidden),
        Some(Position::Parameter(at)) => {
            if is_meets {
                parameter(at, Ownership::Owned).map(At::Variable)
            } else {
                None
            }
        }
    });

    // An end of a tie is either a variable that is placed in the subtree, or a borrowed parameter.
    let end = |end: Option<usize>, position: Option<Position>| match (end, position) {
        (None, Some(_)) => Some(None),
        (Some(at), None) => parameter(at, Ownership::Borrowed).map(Some),
        _ => None,
    };
    let tie = |[x, y]: &[Option<usize>; 2]| {
        (is_meets && x != y).then_some([end(*x, positions[0])?, end(*y, positions[1])?])
    };

    // With any other positions, the subtree would have decided the literal.
    let is_open = match relation {
        None => positions == [None, None],
        Some(Relation::Left) => positions.contains(&None),
        Some(Relation::Above) => positions[0].is_none(),
        Some(Relation::Within(_) | Relation::Meets(..)) => true,
        Some(Relation::Link(_)) => false,
    };
    is_open.then_some(Open { x: x?, y: y?, ties: ties.iter().map(tie).collect::<Option<_>>()? })
}
