//! Collects the definitions of a file and finds those that are reachable from the system.

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::report::{Report, compared, end, systems};
use crate::syntax::ast::{ActionKind, ActionSet, Definition, Item, Model, Place, Process, ProcessKind};
use crate::syntax::codes::meaning as codes;

/// The definitions of a file. If a name is defined twice, the first definition is used.
pub(crate) struct Scope<'a> {
    /// The definitions, in source order.
    pub(crate) definitions: Vec<&'a Definition>,
    /// The position of each name in `definitions`.
    by_name: FxHashMap<&'a str, usize>,
    /// The sets of actions, by name.
    pub(crate) sets: FxHashMap<&'a str, &'a ActionSet>,
    /// The body of the first `system` item, or else the first process that a property compares.
    pub(crate) system: Option<&'a Process>,
    /// The span at which a missing system is reported.
    end: Span,
}

/// The definitions and peers that are reachable from the system.
pub(crate) struct Reach<'a> {
    /// The positions of the definitions, in ascending order.
    pub(crate) definitions: Vec<usize>,
    /// The first occurrence of each peer, in the order in which the peers first act.
    pub(crate) peers: Vec<&'a Ident>,
    /// The span of the system.
    pub(crate) system: Span,
}

impl<'a> Scope<'a> {
    /// Collects the definitions and the system, and reports duplicates.
    pub(crate) fn new(model: &'a Model, report: &mut Report) -> Self {
        let mut scope = Scope {
            definitions: Vec::new(),
            by_name: FxHashMap::default(),
            sets: FxHashMap::default(),
            system: systems(model).map(|system| &system.body).chain(compared(model)).next(),
            end: end(model),
        };

        for item in &model.items {
            if let Item::Set(set) = item
                && let Some(first) = scope.sets.insert(&set.name.text, set)
            {
                let message = format!("the set `{}` is defined twice", set.name.text);
                let error =
                    Diagnostic::new(&codes::DUPLICATE_DEFINITION, message, set.name.span, "redefined here");
                report.push(error.label(first.name.span, "first defined here"));
            }

            let Item::Definition(definition) = item else { continue };
            let name = &definition.name;
            if let Some(first) = scope.find(&name.text) {
                let first = scope.definitions[first];
                report.push(
                    Diagnostic::new(
                        &codes::DUPLICATE_DEFINITION,
                        format!("`{}` is defined twice", name.text),
                        name.span,
                        "redefined here",
                    )
                    .label(first.name.span, "first defined here")
                    .help("alternatives are written with `+`"),
                );
                continue;
            }
            scope.by_name.insert(&name.text, scope.definitions.len());
            scope.definitions.push(definition);
        }

        for second in systems(model).skip(1) {
            let first = systems(model).next().map_or(second.span, |first| first.span);
            report.push(
                Diagnostic::new(&codes::SECOND_SYSTEM, "more than one system", second.span, "second system")
                    .label(first, "first defined here")
                    .help("compose them in parallel in a single `system`, or move each to its own file"),
            );
        }

        scope
    }

    /// Returns the position of the definition of `name`.
    pub(crate) fn find(&self, name: &str) -> Option<usize> {
        self.by_name.get(name).copied()
    }

    /// Returns the positions of all definitions.
    pub(crate) fn all_positions(&self) -> Vec<usize> {
        (0..self.definitions.len()).collect()
    }
}

/// Finds everything that is reachable from the system. Reports an error and returns `None` if there is no
/// system.
pub(crate) fn from_system<'a>(scope: &Scope<'a>, report: &mut Report) -> Option<Reach<'a>> {
    let Some(system) = scope.system else {
        let diagnostic =
            Diagnostic::new(&codes::NO_SYSTEM, "there is no system", scope.end, "expected `system …;`");
        let help = match scope.definitions.last() {
            Some(last) => format!("to verify the last definition, add `system {};`", last.name.text),
            None => "add `system P;` to name the process to verify".to_owned(),
        };
        report.push(diagnostic.help(help));
        return None;
    };
    Some(from(scope, system))
}

/// Finds everything that is reachable from a process.
pub(crate) fn from<'a>(scope: &Scope<'a>, system: &'a Process) -> Reach<'a> {
    let mut is_reached = vec![false; scope.definitions.len()];
    let mut peers: Vec<&Ident> = Vec::new();
    let mut stack = vec![system];
    while let Some(process) = stack.pop() {
        match &process.kind {
            ProcessKind::Nil => {}
            ProcessKind::Constant(name) => {
                if let Some(position) = scope.find(name)
                    && !std::mem::replace(&mut is_reached[position], true)
                {
                    stack.push(&scope.definitions[position].body);
                }
            }
            ProcessKind::Action(action) => {
                let ActionKind::Visible { place, .. } = &action.kind else { continue };
                match place {
                    Place::Anywhere => {}
                    Place::At(peer) => peers.push(peer),
                    Place::Between(first, second) => peers.extend([first, second]),
                }
            }
            ProcessKind::Prefix(_, inside) | ProcessKind::Loop(inside) | ProcessKind::Postfix(inside, _) => {
                stack.push(inside);
            }
            ProcessKind::Sequence(parts) | ProcessKind::Choice(parts) | ProcessKind::Parallel(parts, _) => {
                stack.extend(parts.iter().rev());
            }
        }
    }
    let definitions = (0..is_reached.len()).filter(|position| is_reached[*position]).collect();
    let peers = peers.into_iter().unique_by(|peer| peer.text.clone()).collect();
    Reach { definitions, peers, system: system.span }
}
