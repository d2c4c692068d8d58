//! Runs the sequential emulation of an instance, and compares its verdicts with those of the direct search.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_checker::Finding;
use paramcheck_checker::verifiers::{EXPLICIT, Verifier, within_crosscheck};
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Bug, CheckResult, Emulated, Options, Reason, Unknown, Verdict};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::encoded::{Encoded, Wanted};
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_successors::nets::system::search::Reduction;

use super::Row;
use crate::engines::counterexample;
use crate::model::RewritingModel;

/// The name of the column that the built-in emulator fills by default.
const DEFAULT: &str = "emulation";

/// Returns an empty column for each engine. The direct search always runs, so it has none of these.
pub(super) fn columns(engines: &[&str]) -> Vec<Emulated> {
    let engines = if engines.is_empty() { &[DEFAULT] } else { engines };
    engines.iter().copied().filter(|engine| *engine != EXPLICIT).map(Emulated::new).collect_vec()
}

impl Row<'_> {
    /// Adds an instance of the last explored size to each column. `tree` names the instance.
    pub(super) fn emulate(
        &mut self,
        model: &RewritingModel,
        encoded: &Encoded<'_>,
        tree: &str,
        options: &Options<'_>,
        limits: &Limits<'_>,
    ) {
        let Goal::Safety(violation) = self.query.goal else {
            return self.give_up(&Unknown::new(Reason::Unsupported, "only safety properties are emulated"));
        };
        let wanted = Wanted { property: self.query.property, violation };

        let goal = self.query.goal;
        let word =
            |found| Ok(counterexample::result(model, wanted.property, goal, found, limits.budget)?.result);

        // The exploration of a size stops at its first counterexample, so other instances need their own search.
        let explored = if self.by_size.last() == Some(&Some(Verdict::Proved)) {
            Verdict::Proved
        } else {
            match encoded
                .search(&[wanted], Reduction::default(), limits)
                .map(|_, found| word(found))
                .found
                .remove(0)
            {
                Ok(status) => verdict(status).unwrap_or(Verdict::Unknown),
                Err(bug) => return self.bug = Some(format!("in the instance {tree}, {}", bug.message)),
            }
        };

        for column in &mut self.emulations {
            let engine = column.engine.clone();
            let emulate = |budget: &Budget| {
                let name = &model.core.source.name;
                let run =
                    |verifier: &Verifier<'_>| encoded.run_verifier(verifier, name, wanted, budget).map(word);
                decide(&engine, options, run).unwrap_or_else(|bug| {
                    self.bug.get_or_insert(format!(
                        "in the instance {tree}, the result of {engine} is invalid: {}",
                        bug.message
                    ));
                    Err(Unknown::new(Reason::EngineFailed, bug.message))
                })
            };
            let contradiction =
                column.compare(explored, || within_crosscheck(&engine, limits.budget, emulate));
            if let Some(emulated) = contradiction {
                let [emulated, explored] = [emulated, explored].map(Verdict::name);
                self.bug.get_or_insert(format!(
                    "in the instance {tree}, {emulated} by {engine} but {explored} by exploration"
                ));
            }
        }
    }

    /// Records that no column has a verdict for the last explored size.
    pub(super) fn give_up(&mut self, why: &Unknown) {
        for column in &mut self.emulations {
            column.compare(Verdict::Unknown, || Err(why.clone()));
        }
    }
}

/// Decides a property on the emulation program. The outer error means that its evidence was rejected.
fn decide(
    engine: &str,
    options: &Options<'_>,
    run: impl FnOnce(&Verifier<'_>) -> Finding<CheckResult>,
) -> Result<Result<Verdict, Unknown>, Bug> {
    let verifier =
        if engine == DEFAULT { Ok(Verifier::emulator(options)) } else { Verifier::new(engine, options) };
    match verifier {
        Ok(verifier) => run(&verifier).status.map(verdict),
        Err(failure) => Ok(Err(Unknown::new(Reason::EngineFailed, failure.to_string()))),
    }
}

fn verdict<P>(status: Status<P, CheckResult, Unknown>) -> Result<Verdict, Unknown> {
    match status {
        Status::Proved(_) => Ok(Verdict::Proved),
        // A counterexample with approximated numbers may be spurious.
        Status::Violated(CheckResult {
            status: paramcheck_interface::Status::Unknown { unknown }, ..
        })
        | Status::Unknown(unknown) => Err(unknown),
        Status::Violated(_) => Ok(Verdict::Violated),
    }
}
