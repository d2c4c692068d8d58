//! Derives a hard row from other rows, in one state and without any step.
//!
//! The main property often follows from a few lemmas, as `agreement` does from "a committed entry has a quorum" and "a leader
//! inherits it". Each of its cells would have to repeat that argument beside a step. The rows that it needs are guessed from
//! an unsatisfiable core in small instances. The others remain available, at a higher price.

use itertools::Itertools;
use log::debug;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::proof::Inference;

use super::attempts::{Attempts, Ended};
use super::instances::Opened;
use crate::induction::finite::Finite;
use crate::induction::{Claims, Failure};
use crate::journal::AS_WRITTEN;
use crate::refute::{Directed, Instantiator};
use crate::samples::algebra::Setting;
use crate::tuning::as_written::{CONFLICTS, PRICE_OUTSIDE_CORE};

impl Attempts<'_, '_> {
    /// Tries to derive the row of the cell. That is done once for each row.
    pub(super) fn derive_row(&mut self) -> Result<Ended, Stop> {
        let row = self.task.claim;
        let Some(task) = self.claims.derivation(self.task) else { return Ok(Ended::Undecided) };
        if self.claims.underivable.contains(&row) {
            return Ok(Ended::Undecided);
        }
        self.claims.underivable.push(row);

        let lemmas = self.claims.lemmas().map(|(position, _)| position);
        let independent = lemmas.filter(|lemma| self.claims.is_independent(*lemma, row)).collect_vec();
        let Some(core) = self.core(&independent)? else { return Ok(Ended::Undecided) };

        let search = &*self.search;
        let mut names =
            core.iter().filter_map(|lemma| self.claims.all[*lemma].property()).map(|it| search.names[it]);
        debug!("{AS_WRITTEN}: {} by {}", self.claims.statement(search, task), names.join(", "));
        let obligation = self.claims.obligation(search, task);
        let mut premises = self.claims.premises(search, self.task, &obligation.formula);
        premises.retain(
            |premise| !matches!(premise.inference, Inference::Lemma(lemma) if !independent.contains(&lemma)),
        );
        for premise in &mut premises {
            if let Inference::Lemma(lemma) = premise.inference {
                premise.price = if core.contains(&lemma) { 0 } else { PRICE_OUTSIDE_CORE };
            }
        }
        premises.sort_by_key(|premise| premise.price);

        let instantiator =
            Instantiator::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;
        let Ok(refutation) = Directed::new(instantiator).run()? else { return Ok(Ended::Undecided) };
        self.claims.record(task, refutation);
        Ok(Ended::Settled)
    }

    /// Returns some of the `lemmas` that imply the row in all open instances, unless all of them together do not.
    fn core(&mut self, lemmas: &[usize]) -> Result<Option<Vec<usize>>, Stop> {
        let search = &*self.search;
        let mut instances = Vec::new();
        for (position, finite) in self.instances.encoded.iter_mut().enumerate() {
            let setting = search.setting(position);
            instances.extend(finite.as_mut().map(|finite| (setting, finite)));
        }
        for Opened { sampled, finite } in &mut self.instances.opened {
            instances.push((
                Setting { theory: &search.theory, instance: sampled, effort: &search.effort },
                finite,
            ));
        }

        let row = self.task.claim;
        let mut is_violated = |lemmas: &[usize]| -> Result<Option<bool>, Stop> {
            let mut result = Some(false);
            for (setting, finite) in &mut instances {
                match violation(self.claims, finite, *setting, row, lemmas)? {
                    Some(true) => return Ok(Some(true)),
                    Some(false) => {}
                    None => result = None,
                }
            }
            Ok(result)
        };
        if is_violated(lemmas)? == Some(true) {
            return Ok(None);
        }

        let mut core = lemmas.to_vec();
        for lemma in lemmas.iter().rev() {
            let fewer = core.iter().copied().filter(|other| other != lemma).collect_vec();
            if is_violated(&fewer)? == Some(false) {
                core = fewer;
            }
        }
        Ok(Some(core))
    }
}

/// Whether some state satisfies the `lemmas` and violates a `row`, unless the solver gives up.
fn violation(
    claims: &Claims,
    finite: &mut Finite,
    setting: Setting<'_>,
    row: usize,
    lemmas: &[usize],
) -> Result<Option<bool>, Stop> {
    let assumptions = claims.assumptions(finite, setting, row, Failure::Allowed, lemmas)?;
    finite.sat.solve(&assumptions, CONFLICTS, setting.effort)
}
