//! Correct exit conditions, which show where the paper's Table 6 loses a continuation.

use std::collections::BTreeSet;

use paramcheck_ccs_model::model::{System, Term, TermId, tau, terminated};
use paramcheck_emulation::triple::{CounterId, OfferId};
use paramcheck_text::index::{Idx, IndexVec};

use super::{Encoder, Exit, LOST, NotPrinted, Occurrence, OccurrenceId, Printed, TERMINATED, Work, ended};

impl Encoder<'_> {
    /// Returns the exit condition that enters `whole`, whose continuation offers `next`. It has a remark if
    /// the continuation is lost.
    pub(crate) fn going_to(
        &mut self,
        whole: OccurrenceId,
        counter: CounterId,
        next: &Exit,
        work: &mut Work<'_>,
    ) -> Result<Printed, NotPrinted> {
        let exit = self.enabler(whole, counter, work)?;
        let (required, is_elsewhere) = self.required(whole, counter, next, work)?;
        let is_in_it = |(counter, ids): (&CounterId, &BTreeSet<OfferId>)| {
            exit.get(counter).is_some_and(|printed| ids.is_subset(printed))
        };
        let is_lost = is_elsewhere || !required.iter().all(is_in_it);
        let remarks = if is_lost { BTreeSet::from([LOST]) } else { BTreeSet::new() };
        Ok(Printed { exit, required, remarks })
    }

    /// Returns the correct offers on entering `whole`, and whether it reaches a constant that was translated
    /// with a different continuation. Unlike [`Self::enabler`], it skips terminated terms.
    fn required(
        &mut self,
        whole: OccurrenceId,
        counter: CounterId,
        next: &Exit,
        work: &mut Work<'_>,
    ) -> Result<(Exit, bool), NotPrinted> {
        let mut required = Exit::new();
        let mut is_elsewhere = false;
        // The occurrences to visit, each with its continuation, which is not needed inside a constant.
        let mut todo: Vec<(OccurrenceId, CounterId, Option<Exit>)> =
            vec![(whole, counter, Some(next.clone()))];
        if self.is_nothing[whole] {
            return Ok((next.clone(), false));
        }
        while let Some((at, counter, next)) = todo.pop() {
            work.step()?;
            let offered = match &self.occurrences[at] {
                Occurrence::Nil => TERMINATED,
                _ if self.is_nothing[at] => TERMINATED,
                Occurrence::Act(_, id) => *id,
                Occurrence::Parallel(_, id, operands) => {
                    todo.extend(
                        operands.iter().map(|(operand, own)| (*operand, *own, Some(ended(*own).required))),
                    );
                    *id
                }
                Occurrence::Constant(constant) => {
                    let constant = *constant;
                    let known = self.encoded.get(&(constant, counter));
                    is_elsewhere |= known.zip(next.as_ref()).is_some_and(|(known, next)| known != next);
                    todo.push((self.body(constant, counter, work)?, counter, None));
                    continue;
                }
                Occurrence::Sequence(first, second) => {
                    let first = *first;
                    let second = *second;
                    if self.is_nothing[first] {
                        todo.push((second, counter, next));
                        continue;
                    }
                    let is_constant = matches!(self.occurrences[first], Occurrence::Constant(_));
                    let between = match next.filter(|_| is_constant) {
                        Some(next) => Some(self.required(second, counter, &next, work)?.0),
                        None => None,
                    };
                    todo.push((first, counter, between));
                    continue;
                }
                Occurrence::Restrict(inside, _) | Occurrence::Relabel(inside, _) => {
                    todo.push((*inside, counter, next));
                    continue;
                }
                Occurrence::Choice(parts) => {
                    let alternatives = parts.iter().filter(|part| !self.is_nothing[**part]);
                    todo.extend(alternatives.map(|part| (*part, counter, next.clone())));
                    continue;
                }
            };
            required.entry(counter).or_default().insert(offered);
        }
        Ok((required, is_elsewhere))
    }
}

/// Returns the terms that have terminated without a join. Parallel compositions are excluded, because their
/// join enables the continuation.
pub(crate) fn nothing(system: &System) -> IndexVec<TermId, bool> {
    let terms = system.terms.iter().map(|term| match term {
        Term::Parallel(..) => Term::Prefix(tau(), TermId::new(0)),
        other => other.clone(),
    });
    terminated(&terms.collect(), &system.constants)
}
