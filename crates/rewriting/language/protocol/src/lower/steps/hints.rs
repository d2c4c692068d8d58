//! Resolves the names after `by`. They change no meaning, so nothing here is trusted.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_rewriting_rules::lower::used_first;
use paramcheck_rewriting_syntax::ast::data::{Definition, Expression, Kind};
use paramcheck_rewriting_syntax::ast::live::Form;
use paramcheck_rewriting_syntax::ast::{Item, Model};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;

use crate::codes::{BAD_HINT, UNKNOWN_NAME};
use crate::lower::values::expression::{Context, Lowering, Scope, ambiguous};
use crate::lower::{did_you_mean, encoding, items};
use crate::model::hints::{HintedSet, Hints};
use crate::model::names::Global;
use crate::model::{Condition, Expr, Local, Protocol};

const USAGE: &str = "name a set or an order, such as `def ahead(a, b: Node) = …;`, or a liveness property";

/// The declared properties, by name.
type Properties<'a> = BTreeMap<&'a str, &'a Item>;

fn bad_hint(name: &Ident, problem: &str, help: &str) -> Diagnostic {
    Diagnostic::new(&BAD_HINT, format!("`{}` {problem}", name.text), name.span, "").help(help)
}

/// Returns the hints of the properties that have any.
pub(crate) fn lower(
    model: &Model,
    protocol: &Protocol,
    report: &mut Vec<Diagnostic>,
) -> BTreeMap<String, Hints> {
    let mut properties = Properties::new();
    for item in &model.items {
        let name = match item {
            Item::Safety(safety) => &safety.name,
            Item::Liveness(live) => &live.name,
            Item::Response(response) => &response.name,
            _ => continue,
        };
        properties.insert(&name.text, item);
    }

    let mut by_property = BTreeMap::new();
    for (name, item) in properties.iter().filter(|(_, item)| !item.hints().is_empty()) {
        match resolve(model, protocol, &properties, item) {
            Ok(hints) => {
                by_property.insert((*name).to_owned(), hints);
            }
            Err(error) => report.push(error),
        }
    }
    report.extend(cycle(&properties, &by_property));
    by_property
}

fn resolve(model: &Model, protocol: &Protocol, properties: &Properties<'_>, user: &Item) -> Lowering<Hints> {
    let mut hints = Hints::default();
    for name in user.hints().iter().unique_by(|name| &name.text) {
        let global = protocol.names.globals.get(&name.text).map(|(global, _)| global);
        match (global, properties.get(name.text.as_str())) {
            (Some(Global::Definition(_)), Some(Item::Liveness(_) | Item::Response(_))) => {
                return Err(ambiguous(name, "property", "definition"));
            }
            (Some(Global::Definition(definition)), _) => {
                applied(protocol, definition, Context::Definition).map_err(|_| {
                    bad_hint(
                        name,
                        "is not a Boolean `def` whose parameters are components or natural numbers",
                        USAGE,
                    )
                })?;
                hints.sets.push(name.text.clone());
            }
            (_, Some(lemma)) => {
                check_lemma(name, lemma, user)?;
                hints.lemmas.push(name.text.clone());
            }
            (Some(_), None) => {
                return Err(bad_hint(name, "is neither a `def` nor a liveness property", USAGE));
            }
            (None, None) => {
                let definitions = items!(model, Definition).map(|definition| definition.name.text.as_str());

                let near = did_you_mean(&name.text, definitions.chain(properties.keys().copied()));
                let message = format!("unknown definition or property `{}`", name.text);
                let error = Diagnostic::new(&UNKNOWN_NAME, message, name.span, "not declared");
                return Err(error.help(near.as_deref().unwrap_or(USAGE)));
            }
        }
    }
    Ok(hints)
}

/// Checks that the proof of `user` can assume `lemma`.
fn check_lemma(name: &Ident, lemma: &Item, user: &Item) -> Lowering<()> {
    let is_response = match lemma {
        Item::Response(response) => response.from.is_some(),
        Item::Liveness(live) => !matches!(
            live.form,
            Form::Terminates | Form::EventuallySome | Form::PossibleEach | Form::PossibleSome
        ),
        _ => {
            return Err(bad_hint(
                name,
                "is a safety property",
                "remove it; every proof can use all invariants",
            ));
        }
    };
    let is_about_fair_runs = match user {
        Item::Liveness(live) => !matches!(live.form, Form::PossibleEach | Form::PossibleSome),
        _ => matches!(user, Item::Response(response) if !response.is_possibility),
    };

    if !is_about_fair_runs {
        let help = "remove it; a safety property or `possible` also depends on the unfair runs";
        Err(bad_hint(name, "is a liveness property, which this proof cannot use", help))
    } else if is_response {
        Ok(())
    } else {
        let help = "a lemma must apply at every point of a run; write it with `~>` or `always eventually`";
        Err(bad_hint(name, "cannot be a lemma", help))
    }
}

/// Returns the error for two or more properties that rely on each other, if there are any.
fn cycle(properties: &Properties<'_>, by_property: &BTreeMap<String, Hints>) -> Option<Diagnostic> {
    let mut found = None;
    used_first(
        by_property.keys(),
        |user| {
            by_property
                .get(user)
                .into_iter()
                .flat_map(|hints| &hints.lemmas)
                .filter(move |lemma| *lemma != user)
        },
        |cycle| {
            found.get_or_insert(cycle);
        },
    );

    let cycle = found?;
    let mut hints = properties[cycle[0].as_str()].hints().iter();
    let Some(name) = hints.find(|name| name.text != *cycle[0] && cycle.contains(&&name.text)) else {
        unreachable!("each property of a cycle names another")
    };
    let problem = format!("cannot be a lemma of `{}`, since it relies on that property", cycle[0]);
    Some(bad_hint(name, &problem, "remove one of the hints"))
}

/// Applies a Boolean definition to its parameters, which must be components or elements of value sorts.
fn applied(protocol: &Protocol, definition: &Definition, context: Context) -> Lowering<(Vec<Local>, Expr)> {
    let mut scope = Scope::new(protocol);
    scope.enter(context);
    let parameters = scope.bind_components(definition)?;

    let span = definition.span;
    let names = definition.parameters.iter().flat_map(|group| &group.names);
    let arguments = names.map(|name| Expression { kind: Kind::Name(name.clone()), span }).collect();
    let body = scope.condition(&Expression { kind: Kind::Call(definition.name.clone(), arguments), span })?;
    Ok((parameters, body))
}

/// Lowers the definition `name` as a set. Returns `None` if it is none, or is too large, or needs a history variable
/// that `protocol` lacks, or quantifies over infinitely many values.
pub fn hinted_set(protocol: &Protocol, name: &str) -> Option<HintedSet> {
    let (Global::Definition(definition), _) = protocol.names.globals.get(name)? else { return None };
    let (parameters, body) = applied(protocol, definition, Context::Property).ok()?;
    let body = encoding::condition(protocol, &body, &parameters).ok()?;
    Some(HintedSet { name: name.to_owned(), condition: Condition::new(protocol, &parameters, &body).ok()? })
}

/// Rejects the hints of a property that is given separately from the model.
pub(crate) fn check_absent(hints: &[Ident]) -> Lowering<()> {
    let Some(name) = hints.first() else { return Ok(()) };
    Err(bad_hint(name, "cannot guide a property outside the model", "declare the property in the file"))
}
