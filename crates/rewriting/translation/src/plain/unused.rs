//! Decides whether a model is a system without variables. Declarations that nothing uses do not count.

use paramcheck_rewriting_model::lower::{Constants, Lowered, is_protocol, lower_with};
use paramcheck_rewriting_syntax::ast::{ComponentItem, Item, Model};
use paramcheck_text::diagnostic::Diagnostic;

use paramcheck_rewriting_protocol::codes::NEVER_READ;
use paramcheck_rewriting_protocol::lower::lower;
use paramcheck_rewriting_protocol::model::{Initial, Variable};

/// Lowers `model` as a system without variables. Returns `None` if it must be lowered as a protocol.
///
/// The system omits the model's types, variables and definitions with parameters, provided that they are valid and
/// that no step or property mentions them.
pub fn lower_system(model: &Model, constants: &Constants) -> Option<Lowered> {
    // Only the lowering of protocols checks hints.
    if !model.items.iter().any(|item| declares_data(item) || !item.hints().is_empty()) {
        return (!is_protocol(model, constants)).then(|| lower_with(model, constants));
    }
    // What remains has no guard, block or action, so only a bare name in a condition could refer to a variable.
    let control = without_data(model);
    if is_protocol(&control, constants) {
        return None;
    }
    let mut lowered = lower_with(&control, constants);
    let system = lowered.system.as_ref()?;
    let whole = lower(model, constants);
    let protocol = whole.protocol?;
    let matters = |variable: &Variable| {
        let mut conditions = system.errors.iter().chain(&system.definitions);
        // An instance without a component to refer to has no initial state.
        let needs_component = variable.initial == Initial::Any && variable.ty.component().is_some();
        needs_component || conditions.any(|condition| condition.name == variable.name)
    };
    if protocol.variables.iter().any(matters) {
        return None;
    }
    let unused = whole.diagnostics.into_iter().filter(|warning| warning.code == &NEVER_READ);
    lowered
        .diagnostics
        .extend(unused.map(|warning| warning.help("it is not part of the state until the model uses it")));
    lowered.diagnostics.sort_by_key(Diagnostic::span);
    Some(lowered)
}

fn declares_data(item: &Item) -> bool {
    match item {
        Item::Type(_) | Item::Variables(_) => true,
        Item::Definition(definition) => !definition.parameters.is_empty(),
        Item::Component(component) => component.items.iter().any(is_variable),
        _ => false,
    }
}

fn is_variable(item: &ComponentItem) -> bool {
    matches!(item, ComponentItem::Variables(_))
}

fn without_data(model: &Model) -> Model {
    let mut items = model.items.clone();
    for item in &mut items {
        if let Item::Component(component) = item {
            component.items.retain(|item| !is_variable(item));
        }
    }
    items.retain(|item| !declares_data(item));
    Model { items }
}
