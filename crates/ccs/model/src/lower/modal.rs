//! Lowers a Hennessy-Milner formula to the labels of one process.

use paramcheck_reference::lts::TAU;
use paramcheck_reference::modal::{Formula, Part, PartId};
use paramcheck_text::index::IndexVec;

use super::property::Resolution;
use crate::ast::{Action, Modal};
use crate::model::{LabelId, System};
use crate::print;

/// Returns the formula, and the actions in it that `system` lacks. They are no error, because a formula that
/// distinguishes two processes may name an action of the other one.
pub(super) fn lower(formula: &Modal, system: &System) -> (Formula, Vec<String>) {
    let mut builder =
        Builder { system, resolution: Resolution::new(system), parts: IndexVec::new(), absent: Vec::new() };
    let root = builder.part(formula);
    builder.absent.sort();
    builder.absent.dedup();
    (Formula { parts: builder.parts, root }, builder.absent)
}

struct Builder<'a> {
    system: &'a System,
    resolution: Resolution<'a>,
    parts: IndexVec<PartId, Part>,
    absent: Vec<String>,
}

impl Builder<'_> {
    /// Adds a subformula. The parser's nesting limit bounds the recursion.
    fn part(&mut self, formula: &Modal) -> PartId {
        let part = match formula {
            Modal::Not(inner) => Part::Not(self.part(inner)),
            Modal::And(conjuncts) => {
                Part::And(conjuncts.iter().map(|conjunct| self.part(conjunct)).collect())
            }
            Modal::Diverges(inner) => Part::Diverges(self.part(inner)),
            Modal::Diamond { is_weak, actions, inner } => {
                let inner = self.part(inner);
                let labels = match actions {
                    Some(actions) => actions
                        .iter()
                        .flat_map(|action| {
                            if *is_weak && self.is_epsilon(action) { vec![TAU] } else { self.labels(action) }
                        })
                        .collect(),
                    None => self.system.labels.indices().collect(),
                };
                let modality = if *is_weak { Part::WeakStep } else { Part::Step };
                self.any(labels, |label| modality(label, inner))
            }
            Modal::Until(hold, action, goal) => {
                let hold = self.part(hold);
                let goal = self.part(goal);
                let labels = self.labels(action);
                self.any(labels, |label| Part::Until(hold, label, goal))
            }
        };
        self.parts.push(part)
    }

    /// Returns the disjunction of one part for each label.
    fn any(&mut self, labels: Vec<LabelId>, part: impl Fn(LabelId) -> Part) -> Part {
        let mut negated = Vec::new();
        for label in labels {
            let disjunct = self.parts.push(part(label));
            negated.push(self.parts.push(Part::Not(disjunct)));
        }
        Part::Not(self.parts.push(Part::And(negated)))
    }

    /// Whether `action` is the Workbench's name for the empty observation, and not an action of the system.
    fn is_epsilon(&self, action: &Action) -> bool {
        print::action(action) == "eps" && self.resolution.matching(action).is_empty()
    }

    fn labels(&mut self, action: &Action) -> Vec<LabelId> {
        let labels = self.resolution.matching(action);
        if labels.is_empty() {
            self.absent.push(print::action(action));
        }
        labels
    }
}
