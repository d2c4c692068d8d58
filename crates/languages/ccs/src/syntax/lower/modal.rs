//! Lowers a Hennessy-Milner formula to the labels of one process.

use std::collections::BTreeSet;

use paramcheck_base::index::IndexVec;
use paramcheck_reference::lts::TAU;
use paramcheck_reference::modal::{Formula, Part, PartId};
use paramcheck_text::diagnostic::Diagnostic;

use super::property::Resolution;
use super::report::Report;
use super::vacuous::{restricted, warn_if_restricted};
use crate::syntax::ast::{Action, ActionKind, Modal};
use crate::syntax::codes::meaning::ABSENT_ACTION;
use crate::syntax::model::{LabelId, System};
use crate::syntax::print;

/// Returns the formula, and warns about the actions in it that `system` cannot perform. They are no error, because a
/// formula that distinguishes two processes may name an action of the other one.
pub(super) fn lower(formula: &Modal, system: &System, warnings: &mut Report) -> Formula {
    let resolution = Resolution::new(system);
    let mut builder =
        Builder { system, resolution, restricted: restricted(system), parts: IndexVec::new(), warnings };
    let root = builder.part(formula);
    Formula { parts: builder.parts, root }
}

struct Builder<'a> {
    system: &'a System,
    resolution: Resolution<'a>,
    parts: IndexVec<PartId, Part>,
    restricted: BTreeSet<LabelId>,
    warnings: &'a mut Report,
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
        if let ActionKind::Visible { name, .. } = &action.kind
            && labels.is_empty()
            && !self.warnings.is_full()
        {
            let message = format!("the action `{}` does not occur in the process", print::action(action));
            self.warnings.push(Diagnostic {
                code: &ABSENT_ACTION,
                message,
                ..self.resolution.unknown(action, name)
            });
        }
        warn_if_restricted(action, &labels, &self.restricted, self.warnings);
        labels
    }
}
