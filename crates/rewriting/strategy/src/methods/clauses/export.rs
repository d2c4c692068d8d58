//! The proof obligations of a safety property, in SMT-LIB.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_clauses::{Options, Outcome, smt};
use paramcheck_rewriting_smt::{Export, NoExport};

use super::prover::ClauseProver;
use crate::views::Problem;
use crate::views::smt_properties;

/// The work of the search before an export, which also interrupts a long attempt. Whoever asks for the obligations has
/// often seen that search fail.
const EXPORT_WORK: u64 = 3_000;

impl Problem<'_> {
    /// Searches briefly for a clause invariant that implies a safety property, and returns its proof obligations in SMT-LIB.
    /// If none is found, they are those of the invariants as written. The inner error means that these cannot be exported.
    ///
    /// # Errors
    /// The checker rejects the proof.
    pub fn obligations(&self, id: PropertyId, budget: &Budget) -> Result<Result<String, NoExport>, Bug> {
        let name = &self.subject.properties[id.index()].name;
        let mut properties = smt_properties(self.subject);

        if let Ok(view) = self.theory(budget)
            && let selection = view.select(&[id])
            && let Ok(position) = selection.position(id)
        {
            let options = Options { max_work: Some(EXPORT_WORK), ..Options::default() };
            let mut prover = ClauseProver::new(&view.translation, &view.skeleton, &selection.claims, options);
            let searched = prover.advance(budget)?;
            let found = searched.outcomes;
            if let Outcome::Proved(proof) = &found.outcomes[position]
                && matches!(searched.certificates[position], Some(Ok(_)))
            {
                return Ok(Ok(smt::obligations(
                    &found.theory,
                    &selection.claims[position].property.goal,
                    proof,
                )));
            }

            // A violated invariant is no lemma.
            for (claim, outcome) in selection.claims.iter().zip(&found.outcomes) {
                if claim.name != name && matches!(outcome, Outcome::Violated { .. }) {
                    properties.retain(|property| property.name != claim.name);
                }
            }
        }

        let Some(position) = properties.iter().position(|property| property.name == name) else {
            return Ok(Err(NoExport::Unsupported("the property is neither an invariant nor `fault`")));
        };
        let Ok(table) = self.architecture(budget) else {
            return Ok(Err(budget.check().err().unwrap_or(Stop::Work).into()));
        };
        Ok(Export::new(self.subject.protocol, table, &properties, budget)
            .and_then(|mut export| export.script(position)))
    }
}
