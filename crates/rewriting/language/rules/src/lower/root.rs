//! Finds and checks the root predicate, which generates the system.

use paramcheck_base::index::Idx;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::draft::Draft;
use super::names::{Report, with_help};
use crate::codes::errors;
use crate::rule::PredicateId;
use crate::system::System;
use crate::tree::smallest::{MAX_SMALLEST_TREE, cheapest};
use paramcheck_rewriting_syntax::ast;

/// Whether the smallest instance is small enough to build. Reports an error if it is not.
pub(super) fn check_smallest_size(draft: &Draft, system: &System, report: &mut Report) -> bool {
    let is_too_large = cheapest(system)[system.root].is_some_and(|tree| tree.is_too_large());
    if is_too_large {
        let message = format!(
            "even the smallest instance has more than {MAX_SMALLEST_TREE} \
             components or rule applications"
        );
        let span = draft.predicates[system.root].head.span;
        let help = "use a recursive rule to describe all sizes; a proof then covers this size too";
        report.add(Diagnostic::new(&errors::TOO_LARGE, message, span, "this is the system").help(help));
    }
    !is_too_large
}

/// Finds the root predicate: the one declared with `system P;`, or else the head of the first rule.
pub(super) fn find_root(model: &ast::Model, draft: &mut Draft, report: &mut Report) {
    let mut declarations = model.items.iter().filter_map(|item| match item {
        ast::Item::System(declaration) => Some(declaration),
        _ => None,
    });
    let declaration = declarations.next();
    if let Some(first) = declaration {
        for again in declarations {
            report.add(
                Diagnostic::new(
                    &errors::SYSTEM_TWICE,
                    "the system is declared twice",
                    again.span,
                    "declared again here",
                )
                .label(first.span, "first declared here")
                .help("a file describes a single system, so remove one of the declarations"),
            );
        }
    }

    if draft.predicates.is_empty() {
        report.add(
            Diagnostic::new(
                &errors::NOTHING_TO_VERIFY,
                "the model has no rules, so there is nothing to verify",
                Span::default(),
                "",
            )
            .help(
                "add a rule such as `System() <- new x . (Node(x));`, or a shape such as `system many Node;`",
            ),
        );
        return;
    }

    let Some(declaration) = declaration else {
        let root = PredicateId::new(0);
        check_parameters(draft, root, None, report);
        draft.root = Some(root);
        return;
    };

    let name = &declaration.predicate;
    let Some(&root) = draft.predicate_named.get(name.text.as_str()) else {
        let (message, help) = if draft.components.type_named.contains_key(name.text.as_str()) {
            let help = format!(
                "add a rule that creates such a component: `System() <- new x . ({}(x));`",
                name.text
            );
            (format!("`{}` is a component type, not a predicate", name.text), Some(help))
        } else {
            let help = report.did_you_mean(&name.text, draft.predicate_named.keys().copied());
            (
                format!("no rule rewrites predicate `{}`", name.text),
                help.or_else(|| candidates(draft, &name.text)),
            )
        };
        let diagnostic = Diagnostic::new(&errors::UNKNOWN_SYSTEM, message, name.span, "unknown predicate");
        report.add(with_help(diagnostic, help));
        return;
    };

    check_parameters(draft, root, Some(name.span), report);
    draft.root = Some(root);
}

/// Returns a hint that lists the predicates that could be the root. If there are none, it suggests a rule for
/// `name`.
fn candidates(draft: &Draft, name: &str) -> Option<String> {
    /// The maximum number of predicates listed.
    const MAX_NAMED: usize = 5;
    let mut names = draft.predicates.iter().filter(|predicate| predicate.arity == 0);
    let named: Vec<_> =
        names.by_ref().take(MAX_NAMED).map(|predicate| format!("`{}`", predicate.head.text)).collect();
    let more = if names.next().is_some() { ", …" } else { "" };
    Some(match named.is_empty() {
        true => format!("add a rule for it: `{name}() <- …;`"),
        false => format!("choose a predicate without parameters: {}{more}", named.join(", ")),
    })
}

/// Rejects a root predicate with parameters. `declaration` is the span of the name in `system NAME;`, if
/// there is one.
fn check_parameters(draft: &Draft, root: PredicateId, declaration: Option<Span>, report: &mut Report) {
    let predicate = &draft.predicates[root];
    if predicate.arity == 0 {
        return;
    }
    let name = &predicate.head.text;
    let mut diagnostic = Diagnostic::new(
        &errors::SYSTEM_WITH_PARAMETERS,
        format!("the system `{name}` must not have parameters"),
        declaration.unwrap_or(predicate.head.span),
        if declaration.is_some() {
            "this predicate has parameters"
        } else {
            "the first rule defines the system by default"
        },
    );
    if declaration.is_some() {
        diagnostic = diagnostic.label(predicate.head.span, "parameters declared here");
    }
    let candidate = draft.predicates.iter().find(|other| other.arity == 0);
    report.add(diagnostic.help(match candidate {
        Some(other) => format!("declare which predicate is the system: `system {};`", other.head.text),
        None => format!("add a rule without parameters that uses `{name}`"),
    }));
}
