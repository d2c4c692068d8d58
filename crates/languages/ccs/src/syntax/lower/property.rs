//! Lowering of properties: checks their names and resolves their actions to labels.

use paramcheck_base::index::Idx;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::report::{Report, end, systems};
use crate::syntax::ast::{self, Action, ActionKind, CheckItem, Item, Model, Place};
use crate::syntax::codes::meaning as codes;
use crate::syntax::codes::syntax::RESERVED_WORD;
use crate::syntax::model::{Atom, Check, Formula, Goal, Label, LabelId, System, Term, tau};
use crate::syntax::show;

/// Returns the `check` items, in source order.
pub(crate) fn checks(model: &Model) -> impl Iterator<Item = &CheckItem> {
    model.items.iter().filter_map(|item| match item {
        Item::Check(check) => Some(check),
        _ => None,
    })
}

/// Returns the name of a property and the span of that name.
pub(crate) fn name_of(check: &CheckItem) -> (&str, Span) {
    check.name.as_ref().map_or(("deadlock", check.span), |name| (&name.text, name.span))
}

/// Reports duplicate property names.
pub(crate) fn names(model: &Model, report: &mut Report) {
    let mut known: FxHashMap<&str, Span> = FxHashMap::default();
    for check in checks(model) {
        let (name, span) = name_of(check);
        if let Some(first) = known.insert(name, span) {
            report.push(
                Diagnostic::new(
                    &codes::DUPLICATE_DEFINITION,
                    format!("the property `{name}` is defined twice"),
                    span,
                    "redefined here",
                )
                .label(first, "first defined here"),
            );
        }
    }
}

/// Adds the properties to `system`, and reports unknown actions. A file without properties is checked for
/// deadlock, so that it cannot pass vacuously.
pub(crate) fn with_checks(mut system: System, model: &Model, report: &mut Report) -> System {
    let resolution = Resolution::new(&system);
    let mut resolved = Vec::new();
    for check in checks(model) {
        let (name, span) = name_of(check);
        let goal = match &check.goal {
            ast::Goal::Deadlock => Goal::NoDeadlock,
            ast::Goal::Always(formula) => Goal::Always(resolution.formula(formula, report)),
            ast::Goal::Eventually(formula) => Goal::Eventually(resolution.formula(formula, report)),
            ast::Goal::Ltl(formula) => Goal::Ltl(resolution.formula(formula, report)),
            ast::Goal::Comparison(..) | ast::Goal::Satisfaction { .. } => continue,
        };
        resolved.push(Check { name: name.to_owned(), goal, span });
    }
    if resolved.is_empty() && system.comparisons.is_empty() && system.satisfactions.is_empty() {
        let span = systems(model).next().map_or(end(model), |system| system.span);
        resolved.push(Check { name: "deadlock".to_owned(), goal: Goal::NoDeadlock, span });
    }
    system.checks = resolved;
    system
}

/// Returns, for each label, whether it can occur in some part of the system: the labels of prefixes and their
/// images under relabelings. Restrictions are ignored, because a property about a restricted action is valid
/// and only draws a warning from `vacuous`.
pub(crate) fn alphabet(system: &System) -> Vec<bool> {
    let mut occurs = vec![false; system.labels.len()];
    let mut images: Vec<Vec<LabelId>> = vec![Vec::new(); system.labels.len()];
    for (old, new) in system.relabelings.iter().flatten() {
        images[old.index()].push(*new);
    }
    // A synchronization yields `tau` even if the source contains no `tau`.
    let mut found: Vec<LabelId> = vec![tau()];
    found.extend(system.terms.iter().filter_map(|term| match term {
        Term::Prefix(label, _) => Some(*label),
        _ => None,
    }));
    while let Some(label) = found.pop() {
        if !std::mem::replace(&mut occurs[label.index()], true) {
            found.append(&mut images[label.index()]);
        }
    }
    occurs
}

fn name_of_label(label: &Label) -> Option<&str> {
    match label {
        Label::Tau => None,
        Label::Action { name, .. } | Label::Local { name, .. } | Label::Communication { name, .. } => {
            Some(name)
        }
    }
}

/// The lookup of the actions of a system.
pub(super) struct Resolution<'a> {
    system: &'a System,
    /// The labels that occur, indexed by action name.
    by_name: FxHashMap<&'a str, Vec<LabelId>>,
}

impl<'a> Resolution<'a> {
    pub(super) fn new(system: &'a System) -> Self {
        let alphabet = alphabet(system);
        let mut by_name: FxHashMap<&str, Vec<LabelId>> = FxHashMap::default();
        for (id, label) in system.labels.enumerate().filter(|(id, _)| alphabet[id.index()]) {
            if let Some(name) = name_of_label(label) {
                by_name.entry(name).or_default().push(id);
            }
        }
        Resolution { system, by_name }
    }

    fn formula(&self, formula: &ast::Formula, report: &mut Report) -> Formula {
        formula.map(|atom| match atom {
            ast::Atom::Did(action) => Atom::Did(self.labels(action, report)),
            ast::Atom::Can(action) => Atom::Can(self.labels(action, report)),
            ast::Atom::Terminated(_) => Atom::Terminated,
            ast::Atom::Takes(action) => Atom::Takes(self.labels(action, report)),
            ast::Atom::TakesAny(span) => {
                if self.by_name.contains_key("true") {
                    let message = "`true` could mean any step, or the action with this name";
                    let help =
                        "write `did true` for the action, or rename the action and keep `true` for any step";
                    report.push(Diagnostic::new(&RESERVED_WORD, message, *span, "").help(help));
                }
                Atom::TakesAny
            }
        })
    }

    /// Returns the labels that an action in a property matches, in ascending order.
    pub(super) fn matching(&self, action: &Action) -> Vec<LabelId> {
        let ActionKind::Visible { name, is_co, place } = &action.kind else { return vec![tau()] };
        let known = self.by_name.get(name.text.as_str()).map_or(&[][..], Vec::as_slice);
        known.iter().copied().filter(|id| self.is_match(&self.system.labels[*id], *is_co, place)).collect()
    }

    /// Like [`Resolution::matching`], but reports an action that matches nothing.
    fn labels(&self, action: &Action, report: &mut Report) -> Vec<LabelId> {
        let labels = self.matching(action);
        if let ActionKind::Visible { name, .. } = &action.kind
            && labels.is_empty()
            && !report.is_full()
        {
            report.push(self.unknown(action, name));
        }
        labels
    }

    /// Whether `label`, whose name is known to match, also has the requested polarity and peers.
    fn is_match(&self, label: &Label, wanted_co: bool, place: &Place) -> bool {
        let is_peer =
            |peer, name: &Ident| self.system.peers.get(peer).is_some_and(|peer| peer.name == name.text);
        match label {
            Label::Tau => false,
            Label::Action { is_co, .. } => *is_co == wanted_co,
            Label::Local { peer, .. } => match place {
                Place::Anywhere => true,
                Place::At(wanted) => is_peer(*peer, wanted),
                Place::Between(..) => false,
            },
            Label::Communication { peers: [first, second], .. } => match place {
                Place::Anywhere => true,
                Place::At(_) => false,
                Place::Between(left, right) => {
                    is_peer(*first, left) && is_peer(*second, right)
                        || is_peer(*first, right) && is_peer(*second, left)
                }
            },
        }
    }

    /// Returns the error for an action that matches no label.
    pub(super) fn unknown(&self, action: &Action, name: &Ident) -> Diagnostic {
        let shown = crate::syntax::print::action(action);
        let diagnostic = Diagnostic::new(
            &codes::UNKNOWN_ACTION,
            format!("the action `{shown}` does not occur in the system"),
            action.span,
            "no step has this label",
        );
        let near = nearest(&name.text, self.by_name.keys().copied());
        let near = near.and_then(|known| self.by_name[known].first());
        match near {
            _ if name.text == "tau" => {
                diagnostic.help("the invisible action belongs to no peer: write `tau` without `@`")
            }
            Some(id) => diagnostic.help(suggestion(show::label(self.system, *id))),
            None => diagnostic.help(self.known()),
        }
    }

    /// Returns a hint that lists the first few actions of the system.
    fn known(&self) -> String {
        /// The maximum number of actions listed.
        const MAX_NAMED: usize = 8;
        let mut ids: Vec<LabelId> = self.by_name.values().flatten().copied().collect();
        ids.sort_unstable();
        let named = ids.iter().take(MAX_NAMED).map(|id| format!("`{}`", show::label(self.system, *id)));
        let more = if ids.len() > MAX_NAMED { ", …" } else { "" };
        match ids.is_empty() {
            true => "the system has no visible actions, only `tau`".to_owned(),
            false => format!("the system has these actions: {}{more}", itertools::join(named, ", ")),
        }
    }
}
