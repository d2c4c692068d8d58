//! Lowers liveness properties by resolving their states.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::component::Components;
use super::draft::Draft;
use super::error::{check_external_name, check_name, is_reserved};
use super::names::Report;
use super::resolve::{find_places, find_type};
use crate::codes::errors;
use crate::component::TypeId;
use crate::lint;
use crate::live::{Liveness, NamedLiveness, Places};
use crate::system::System;
use paramcheck_rewriting_syntax::ast::live::{Form, LivenessDefinition, States};
use paramcheck_rewriting_syntax::ast::{Item, Model};
use paramcheck_rewriting_syntax::print;

/// Lowers a liveness property that is given separately from the model, such as on the command line. Returns
/// it with its warnings, whose spans refer to the text of the *definition*.
///
/// # Errors
/// The definition is invalid, for example because it uses unknown names, or because its own name is reserved
/// or already defined. These spans also refer to the text of the definition.
pub fn lower_live(
    system: &System,
    definition: &LivenessDefinition,
) -> Result<(NamedLiveness, Vec<Diagnostic>), Vec<Diagnostic>> {
    let mut report = Report::default();
    check_external_name(system, &definition.name, &mut report);
    match named(&Components::of_system(system), definition, &mut report) {
        Some(live) if !report.has_errors() => {
            let mut warnings = report.into_diagnostics();
            warnings.extend(lint::live::served_at_once(definition, &live.form));
            Ok((live, warnings))
        }
        _ => Err(report.into_diagnostics()),
    }
}

pub(crate) fn definitions(model: &Model) -> impl Iterator<Item = &LivenessDefinition> {
    model.items.iter().filter_map(|item| if let Item::Liveness(live) = item { Some(live) } else { None })
}

/// Lowers the liveness properties of a model, in source order. A property is omitted only if an error is
/// reported.
pub(super) fn lower_lives(model: &Model, draft: &Draft, report: &mut Report) -> Vec<NamedLiveness> {
    let mut taken: FxHashMap<&str, Span> = draft.groups.groups.iter().copied().collect();
    for LivenessDefinition { name, .. } in definitions(model) {
        check_name(name, report);
        if let Some(other) = taken.insert(&name.text, name.span)
            && !is_reserved(&name.text)
        {
            let message = format!("`{}` is defined twice", name.text);
            report.add(
                Diagnostic::new(&errors::DUPLICATE_DEFINITION, message, name.span, "defined here")
                    .label(other, "also defined here")
                    .help("error conditions and liveness properties share one namespace"),
            );
        }
    }
    definitions(model).filter_map(|definition| named(&draft.components, definition, report)).collect()
}

fn named(
    components: &Components,
    definition: &LivenessDefinition,
    report: &mut Report,
) -> Option<NamedLiveness> {
    if let [States::Named(None, word)] = definition.from.as_slice()
        && word.text == "true"
        && !components.states_named.contains_key("true")
    {
        let message = "`true ~>` must be followed by `some`";
        report.add(
            Diagnostic::new(&errors::UNKNOWN_STATE, message, word.span, "no state has this name").help(
                "write `true ~> some t` if some component must be in `t` infinitely often, or \
                 `always eventually t` if each component must",
            ),
        );
        return None;
    }

    let [from, to] = [&definition.from, &definition.to].map(|side| places(components, side, report));
    let from = from?;
    let to = to?;
    let types: BTreeSet<TypeId> = to.iter().map(|&(component, _)| component).collect();
    if let Some(&(unserved, _)) = from.iter().find(|(component, _)| !types.contains(component))
        && definition.form == Form::Response
    {
        report.add(never_served(&components.types[unserved].name, definition));
        return None;
    }

    let form = match definition.form {
        Form::Terminates => Liveness::Terminates,
        Form::Response => Liveness::Response { from, to },
        Form::ResponseBySome => Liveness::ResponseBySome { from, to },
        Form::AlwaysEach => {
            Liveness::Response { from: types.into_iter().flat_map(|id| all_of(components, id)).collect(), to }
        }
        Form::AlwaysSome | Form::LeadsToSome => Liveness::Recurs(to),
        Form::EventuallySome => Liveness::Eventually(to),
        Form::PossibleEach => Liveness::PossibleEach(to),
        Form::PossibleSome => Liveness::PossibleSome(to),
    };
    Some(NamedLiveness { name: definition.name.text.clone(), text: print::live(definition), form })
}

fn never_served(component: &str, definition: &LivenessDefinition) -> Diagnostic {
    let message = format!("`{component}` has a state on the left of `~>` but none on the right");
    Diagnostic::new(
        &errors::NEVER_SERVED,
        message,
        span_of(&definition.from),
        format!("includes a state of `{component}`"),
    )
    .label(span_of(&definition.to), format!("includes no state of `{component}`"))
    .help(
        "both sides refer to the same component, and an unqualified state applies \
         to every type that has it",
    )
}

pub(crate) fn span_of(side: &[States]) -> Span {
    Span::covering(side.iter().map(States::span))
}

fn all_of(components: &Components, component: TypeId) -> Places {
    components.types[component].states.indices().map(|state| (component, state)).collect()
}

/// Resolves a list of states. Returns `None` after reporting every unknown name.
fn places(components: &Components, side: &[States], report: &mut Report) -> Option<Places> {
    let each = side.iter().unique_by(ToString::to_string).map(|states| match states {
        States::Named(component, state) => find_places(components, component.as_ref(), state, report),
        States::All(component) => Some(all_of(components, find_type(components, component, report)?)),
    });
    let each: Option<Vec<Places>> = each.collect_vec().into_iter().collect();
    Some(each?.into_iter().flatten().sorted().dedup().collect())
}
