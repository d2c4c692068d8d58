//! Computes the steps of a parallel composition from the steps of its operands.

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use rustc_hash::FxHashMap;

use crate::syntax::model::{Label, LabelId, Synchronization, System, tau};

/// The number of combined steps between two budget checks.
const STEPS_PER_CHECK: usize = 4096;

/// A step of an operand.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Part {
    /// The position of the operand.
    pub(crate) operand: usize,
    /// The position of the step among those of the operand.
    pub(crate) step: usize,
}

/// The synchronization rules for the labels of a system.
pub(crate) struct Algebra<'a> {
    system: &'a System,
    complements: IndexVec<LabelId, Option<LabelId>>,
    budget: &'a Budget,
}

impl<'a> Algebra<'a> {
    /// Creates the algebra of `system`. `budget` stops compositions that have too many combinations.
    pub(crate) fn new(system: &'a System, budget: &'a Budget) -> Self {
        Algebra { system, complements: system.complements(), budget }
    }

    /// Calls `emit` for every step of a composition, with its label and the operand steps that it combines.
    /// `labels` lists the labels of each operand's steps. The order of the calls is deterministic.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn combine(
        &self,
        synchronization: &Synchronization,
        labels: &[Vec<LabelId>],
        mut emit: impl FnMut(LabelId, &[Part]),
    ) -> Result<(), Stop> {
        let mut count = 0;
        let mut emit = |label, parts: &[Part]| {
            count += 1;
            emit(label, parts);
            if count % STEPS_PER_CHECK == 0 { self.budget.check() } else { Ok(()) }
        };
        let alone = |label: LabelId| match synchronization {
            Synchronization::Ccs => true,
            Synchronization::Hoare(set) => set.binary_search(&label).is_err(),
            Synchronization::Rendezvous => !matches!(self.system.labels[label], Label::Communication { .. }),
        };
        for (operand, steps) in labels.iter().enumerate() {
            for (step, label) in steps.iter().enumerate().filter(|(_, label)| alone(**label)) {
                emit(*label, &[Part { operand, step }])?;
            }
        }
        match synchronization {
            Synchronization::Ccs => self.pairs(labels, emit),
            Synchronization::Hoare(set) if set.is_empty() => Ok(()),
            Synchronization::Hoare(set) => together(set, labels, emit),
            Synchronization::Rendezvous => self.communications(labels, emit),
        }
    }

    /// Emits a `tau` for each pair of `a` and `'a` from different operands.
    fn pairs(
        &self,
        labels: &[Vec<LabelId>],
        mut emit: impl FnMut(LabelId, &[Part]) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        let mut sorted: Vec<(LabelId, Part)> = Vec::new();
        for (operand, steps) in labels.iter().enumerate() {
            let visible = steps.iter().enumerate().filter(|(_, label)| self.complements[**label].is_some());
            sorted.extend(visible.map(|(step, label)| (*label, Part { operand, step })));
        }
        sorted.sort();
        for (label, part) in &sorted {
            let Some(complement) = self.complements[*label].filter(|complement| complement > label) else {
                continue;
            };
            let begin = sorted.partition_point(|(other, _)| *other < complement);
            let partners = sorted[begin..].iter().take_while(|(other, _)| *other == complement);
            for (_, partner) in partners.filter(|(_, partner)| partner.operand != part.operand) {
                let first = part.min(partner);
                let second = part.max(partner);
                emit(tau(), &[*first, *second])?;
            }
        }
        Ok(())
    }

    /// Emits the communications that both of their peers can take.
    fn communications(
        &self,
        labels: &[Vec<LabelId>],
        mut emit: impl FnMut(LabelId, &[Part]) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        for (operand, steps) in labels.iter().enumerate() {
            for (step, label) in steps.iter().enumerate() {
                let Label::Communication { peers: [first, second], .. } = &self.system.labels[*label] else {
                    continue;
                };
                if first.index() != operand {
                    continue;
                }
                let partner = second.index();
                for (other, _) in labels[partner].iter().enumerate().filter(|(_, other)| *other == label) {
                    let own_step = Part { operand, step };
                    let partner_step = Part { operand: partner, step: other };
                    emit(*label, &[own_step.min(partner_step), own_step.max(partner_step)])?;
                }
            }
        }
        Ok(())
    }
}

/// Emits the steps with a label in `set`, in which all operands take part.
fn together(
    set: &[LabelId],
    labels: &[Vec<LabelId>],
    mut emit: impl FnMut(LabelId, &[Part]) -> Result<(), Stop>,
) -> Result<(), Stop> {
    let Some((first, others)) = labels.split_first() else { return Ok(()) };
    let mut wanted: Vec<LabelId> =
        first.iter().copied().filter(|label| set.binary_search(label).is_ok()).collect();
    wanted.sort();
    wanted.dedup();
    let steps_of = |steps: &[LabelId], wanted: &[LabelId]| {
        let mut found: FxHashMap<LabelId, Vec<usize>> = FxHashMap::default();
        for (step, label) in steps.iter().enumerate().filter(|(_, label)| wanted.binary_search(label).is_ok())
        {
            found.entry(*label).or_default().push(step);
        }
        found
    };
    let mut steps = vec![steps_of(first, &wanted)];
    for other in others {
        let found = steps_of(other, &wanted);
        wanted.retain(|label| found.contains_key(label));
        steps.push(found);
    }
    for label in wanted {
        let choices = steps
            .iter()
            .enumerate()
            .map(|(operand, found)| found[&label].iter().map(move |step| Part { operand, step: *step }));
        for parts in choices.multi_cartesian_product() {
            emit(label, &parts)?;
        }
    }
    Ok(())
}
