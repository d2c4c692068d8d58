//! Warnings about definitions and operators that have no effect.

use std::collections::BTreeSet;

use paramcheck_base::index::Idx;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use super::property;
use super::reach::{self, Reach, Scope};
use super::report::{Report, compared, systems};
use crate::syntax::ast::{Action, ActionKind, Model, ParallelOperator, PostfixKind, Process, ProcessKind};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{Label, System};

/// Warns about constants that are not `used`, and about operators that name an action that
/// does not occur in it.
pub(crate) fn warn(
    model: &Model,
    scope: &Scope<'_>,
    reach: &Reach<'_>,
    used: &[usize],
    system: &System,
    report: &mut Report,
) {
    for unused in (0..scope.definitions.len()).filter(|at| used.binary_search(at).is_err()) {
        let name = &scope.definitions[unused].name;
        let message = format!("the process `{}` is never used", name.text);
        let label = "not reachable from the system";
        report.push(Diagnostic::new(&codes::UNUSED_CONSTANT, message, name.span, label));
    }

    let mut checker = UnusedActions { alphabet: FxHashSet::default(), sets: BTreeSet::new(), report };
    checker.add_actions(system);
    for position in &reach.definitions {
        checker.process(&scope.definitions[*position].body);
    }
    for system in systems(model) {
        checker.process(&system.body);
    }

    // The processes of properties may share definitions and sets, so an action of any of them counts.
    let sides = system.comparisons.iter().flat_map(|comparison| &comparison.sides);
    for side in sides.chain(system.satisfactions.iter().map(|satisfaction| &satisfaction.process)) {
        checker.add_actions(side);
    }
    let mut checked = FxHashSet::from_iter(reach.definitions.iter().copied());
    for process in compared(model) {
        checker.process(process);
        for position in reach::from(scope, process).definitions {
            if checked.insert(position) {
                checker.process(&scope.definitions[position].body);
            }
        }
    }

    for set in std::mem::take(&mut checker.sets) {
        for name in &scope.sets[set.as_str()].members {
            checker.name("restricted", &name.text, name.span);
        }
    }
}

struct UnusedActions<'a, 'r> {
    /// The actions that occur, as pairs of a name and whether it is the co-action.
    alphabet: FxHashSet<(&'a str, bool)>,
    /// The names of the sets that restrictions have used so far.
    sets: BTreeSet<String>,
    report: &'r mut Report,
}

impl<'a> UnusedActions<'a, '_> {
    fn add_actions(&mut self, system: &'a System) {
        let occurs = property::alphabet(system);
        for (id, label) in system.labels.enumerate() {
            if let Label::Action { name, is_co } = label
                && occurs[id.index()]
            {
                self.alphabet.insert((name, *is_co));
            }
        }
    }

    /// Checks the operators in `process`. The parser's nesting limit bounds the recursion.
    fn process(&mut self, process: &Process) {
        match &process.kind {
            ProcessKind::Nil | ProcessKind::Constant(_) | ProcessKind::Action(_) => {}
            ProcessKind::Prefix(_, inside) | ProcessKind::Loop(inside) => self.process(inside),

            ProcessKind::Postfix(inside, operators) => {
                self.process(inside);
                for operator in operators {
                    match &operator.kind {
                        PostfixKind::Restrict(names) => {
                            for name in names {
                                self.name("restricted", &name.text, name.span);
                            }
                        }
                        PostfixKind::Relabel(renamings) => {
                            for renaming in renamings {
                                self.name("relabeled", &renaming.old.text, renaming.old.span);
                            }
                        }
                        PostfixKind::RestrictSet(name) => {
                            self.sets.insert(name.text.clone());
                        }
                        PostfixKind::Power(_) => {}
                    }
                }
            }

            ProcessKind::Sequence(parts) | ProcessKind::Choice(parts) => {
                for part in parts {
                    self.process(part);
                }
            }
            ProcessKind::Parallel(parts, operator) => {
                for part in parts {
                    self.process(part);
                }
                if let ParallelOperator::Hoare(set) = operator {
                    for action in set {
                        self.action(action);
                    }
                }
            }
        }
    }

    fn name(&mut self, what: &str, name: &str, span: Span) {
        if !self.alphabet.contains(&(name, false)) && !self.alphabet.contains(&(name, true)) {
            self.warn(what, name, span);
        }
    }

    fn action(&mut self, action: &Action) {
        if let ActionKind::Visible { name, is_co, .. } = &action.kind
            && !self.alphabet.contains(&(&name.text, *is_co))
        {
            self.warn("synchronized", &crate::syntax::print::action(action), action.span);
        }
    }

    fn warn(&mut self, what: &str, name: &str, span: Span) {
        self.report.push(Diagnostic::new(
            &codes::IDLE_OPERATOR,
            format!("the action `{name}` is {what} but never occurs"),
            span,
            "no process performs this action",
        ));
    }
}
