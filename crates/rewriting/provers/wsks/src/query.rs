//! The query of Bozga and Iosif's Theorem 1 as one formula: some instance has a marking that satisfies every invariant and is
//! in the error set.

use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeMarking};

use crate::encoding::{EncodeError, Encoder};
use crate::formula::{FormulaId, Store, Variable};
use crate::normalize::{Normalized, normalize};
use crate::print::Definition;
use crate::simplify::{Effort, pays, simplify};
use crate::tracks::{DecodeError, Tracks, Witness};

/// A query as a formula. A model of the formula is a potential counterexample.
#[derive(Clone, Debug)]
pub struct Query {
    /// The owner of the formula.
    pub store: Store,
    /// The formula; its free variables are those of [`Query::tracks`] that it needs.
    pub formula: FormulaId,
    /// The branching degree of its trees: 1 (`ws1s`) or 2 (`ws2s`).
    pub kappa: u8,
    /// Subformulas that are printed as named definitions.
    pub definitions: Vec<Definition>,
    /// The free variables.
    pub(crate) tracks: Tracks,
    /// The system that the formula encodes.
    normalized: Normalized,
}

/// The formula that is satisfiable exactly if some instance of `system` has a marking that is in every
/// invariant of `kinds` and satisfies `error`.
///
/// # Errors
/// The system is too large for a formula, or the error can't be encoded.
pub fn query(system: &System, error: &ErrorFormula, kinds: &[InvariantKind]) -> Result<Query, EncodeError> {
    let normalized = normalize(system);
    let mut encoder = Encoder::new(&normalized)?;
    let mut parts = vec![encoder.rtree(), encoder.choices(), encoder.mark()];
    let error = encoder.error(error)?;
    parts.push(encoder.define(error, "error", "X satisfies the error condition."));
    for &kind in kinds {
        parts.push(encoder.in_invariant(kind)?);
    }
    let formula = encoder.store.and(parts);
    let Encoder { store, kappa, definitions, tracks, .. } = encoder;
    Ok(Query { store, formula, kappa, definitions, tracks, normalized })
}

impl Query {
    /// Replaces the formula by an equivalent, cheaper one, if [`pays`] predicts a net gain. Definitions are
    /// updated to match.
    #[must_use]
    pub fn simplified(mut self) -> Query {
        if !pays(&self.store, self.formula, self.kappa) {
            return self;
        }
        let simplified = simplify(&mut self.store, self.formula, &Effort::default());
        self.formula = simplified.formula;
        for definition in &mut self.definitions {
            if let Some(&formula) = simplified.parts.get(&definition.formula) {
                definition.formula = formula;
            }
        }
        self
    }

    /// Decodes a model of the formula as an instance and a marking of the original system.
    ///
    /// # Errors
    /// `witness` is not a model.
    pub fn decode(&self, witness: &Witness) -> Result<(RewritingTree, TreeMarking), DecodeError> {
        let (tree, marking) = self.tracks.decode(&self.normalized.system, witness)?;
        Ok(self.normalized.undo(&tree, &marking))
    }

    /// A short description of a free variable.
    pub(crate) fn describe(&self, variable: Variable) -> String {
        self.tracks.describe(&self.normalized.system, variable)
    }
}
