//! The proof obligations of a property, in SMT-LIB.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Failure, Needs, Output, PropertyId};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_strategy::Tuning;
use paramcheck_rewriting_strategy::views::{Problem, Storage};
use paramcheck_text::diagnostic::codes::input::NOT_WRITABLE;

use crate::model::RewritingModel;

pub(crate) const SMT: Output = Output {
    name: "smt",
    help: "The proof obligations of a property, in SMT-LIB",
    extensions: &["smt"],
    needs: Needs::Nothing,
};

/// Writes the obligations of the proof of one property, or else those of the invariants as written.
pub(crate) fn emit(model: &RewritingModel, id: PropertyId, budget: &Budget) -> Result<String, Failure> {
    let tuning = Tuning::default();
    let storage = Storage::default();
    let problem = Problem::new(model.subject(), &tuning, &storage);
    let (method, exported) = match model.get(id)?.1 {
        Goal::Safety(_) => ("clauses", problem.obligations(id, budget)?.map_err(|reason| reason.to_string())),
        Goal::Temporal(_) => ("rankings alone", problem.ranking_obligations(id, budget)?),
    };
    let reason = match exported {
        Ok(script) => return Ok(script),
        Err(reason) => reason,
    };

    budget.check()?;
    let message = format!(
        "`{}` has no proof by {method}, and its obligations cannot be exported, because {reason}",
        model.properties[id.index()].name
    );
    Err(Failure::input(&NOT_WRITABLE, message, "check the property to see why"))
}
