//! The proof obligations of a safety property, in SMT-LIB.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_clauses::{Options, Outcome, smt};
use paramcheck_rewriting_smt::{Export, NoExport, Property};

use super::prover::{ClauseProver, SEARCH_WORK};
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
            // If only a proof can be exported, the search goes on.
            let fallback = self.with_export(&properties, name, budget, |export, position| {
                export.declined(position).cloned().map_or(Ok(()), Err)
            });
            let options = Options { max_work: fallback.is_ok().then_some(EXPORT_WORK), ..Options::default() };
            let mut prover = ClauseProver::new(&view.translation, &view.skeleton, &selection.claims, options);
            let searched = budget.bounded(SEARCH_WORK, |budget| prover.advance(budget))?;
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

        Ok(self.with_export(&properties, name, budget, |export, position| export.script(position)))
    }

    /// Translates some `properties` as they are written, and calls `task` with the position of the one with this `name`.
    fn with_export<T>(
        &self,
        properties: &[Property<'_>],
        name: &str,
        budget: &Budget,
        task: impl FnOnce(&mut Export<'_>, usize) -> Result<T, NoExport>,
    ) -> Result<T, NoExport> {
        let Some(position) = properties.iter().position(|property| property.name == name) else {
            return Err(NoExport::Unsupported("the property is neither an invariant nor `fault`"));
        };
        let Ok(table) = self.architecture(budget) else {
            return Err(budget.check().err().unwrap_or(Stop::Work).into());
        };
        task(&mut Export::new(self.subject.protocol, table, properties, budget)?, position)
    }
}
