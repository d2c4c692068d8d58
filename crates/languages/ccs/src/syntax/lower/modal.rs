//! Lowers a Hennessy-Milner formula to the labels of one process.

use std::collections::BTreeSet;

use paramcheck_base::index::IndexVec;
use paramcheck_reference::lts::TAU;
use paramcheck_reference::modal::{Formula, Part, PartId};
use paramcheck_text::diagnostic::Diagnostic;

use super::property::Resolution;
use super::reach::{self, Scope};
use super::report::Report;
use super::vacuous::{restricted, warn_if_restricted};
use crate::syntax::ast::{Action, ActionKind, Modal, Process};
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

/// Returns the actions in the parts of the file that `process` does not use. `roots` are the processes outside definitions.
pub(super) fn actions_of_others(
    scope: &Scope<'_>,
    roots: &[&Process],
    process: &Process,
) -> BTreeSet<String> {
    let own = reach::from(scope, process).definitions;
    let definitions = scope.definitions.iter().enumerate().filter(|(position, _)| !own.contains(position));

    let written = print::process(process);
    let roots = roots.iter().copied().filter(|root| print::process(root) != written);
    definitions.map(|(_, definition)| &definition.body).chain(roots).flat_map(Process::actions).collect()
}

/// Whether `formula` is true only because of actions that `system` cannot perform. Those of `others` do not count, since
/// a formula that distinguishes two processes may name them.
pub(super) fn is_vacuous(formula: &Modal, system: &System, others: &BTreeSet<String>) -> bool {
    let resolution = Resolution::new(system);
    let restricted = restricted(system);
    let is_impossible = |action: &Action| {
        let name = print::action(action);
        let is_hidden = resolution.matching(action).iter().all(|label| restricted.contains(label));
        is_hidden && name != "eps" && !others.contains(&name)
    };
    constant_value(formula, &is_impossible) == Some(true) && constant_value(formula, &|_| false).is_none()
}

/// Returns the value that a formula has in every state, if that follows from the actions that pass `is_impossible`.
fn constant_value(formula: &Modal, is_impossible: &dyn Fn(&Action) -> bool) -> Option<bool> {
    match formula {
        Modal::Not(inner) => constant_value(inner, is_impossible).map(|value| !value),
        Modal::And(conjuncts) => {
            let values: Vec<_> = conjuncts.iter().map(|part| constant_value(part, is_impossible)).collect();
            if values.contains(&Some(false)) {
                Some(false)
            } else {
                (!values.contains(&None)).then_some(true)
            }
        }
        Modal::Diamond { actions: Some(actions), .. } if actions.iter().all(is_impossible) => Some(false),
        Modal::Until(_, action, _) if is_impossible(action) => Some(false),
        Modal::Diamond { inner, .. } | Modal::Until(_, _, inner) | Modal::Diverges(inner) => {
            constant_value(inner, is_impossible).filter(|value| !value)
        }
    }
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
