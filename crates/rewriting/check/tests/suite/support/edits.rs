//! Edits of a model's text that change the truth of none of its properties. A benchmark includes this file too.

use std::cmp::Reverse;

use paramcheck_rewriting_syntax::ast::data::Behavior;
use paramcheck_rewriting_syntax::ast::{ComponentItem, Item, Model};
use paramcheck_rewriting_syntax::{parse, print};

/// A harmless edit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Edit {
    /// A step gets a guard on a Boolean, and assigns it. Only an invariant shows that the guard always holds.
    Guard,
    /// Like `Guard`, but the step flips the Boolean, which multiplies the reachable states.
    Toggle,
    /// Each safety property is stated twice.
    Repeat,
    /// An invariant that is always true is added.
    Trivial,
    /// The declarations come in reverse order.
    Reorder,
    /// Component types, variables and actions get other names, in another alphabetical order.
    Rename,
}

impl Edit {
    pub(crate) const ALL: [Edit; 6] =
        [Edit::Guard, Edit::Toggle, Edit::Repeat, Edit::Trivial, Edit::Reorder, Edit::Rename];

    /// Returns the edited text, or `None` if the model has nothing to edit.
    pub(crate) fn apply(self, text: &str) -> Option<String> {
        let model = parse(text).model;
        match self {
            Edit::Guard => guarded(text, &model, "!zz", "zz := false;"),
            Edit::Toggle => guarded(text, &model, "(zz | !zz)", "zz := !zz;"),
            Edit::Repeat => repeated(model),
            Edit::Trivial => Some(format!("{text}\ninvariant zz_trivial = true;\n")),
            Edit::Reorder => Some(reordered(model)),
            // Some models use keywords as names.
            Edit::Rename => Some(renamed(text, &model)).filter(|edited| parse(edited).diagnostics.is_empty()),
        }
    }
}

/// Adds a Boolean to the first step: a variable of the component for a transition, and a shared one for an action.
fn guarded(text: &str, model: &Model, guard: &str, assignment: &str) -> Option<String> {
    let (Behavior { guard: known, block, .. }, span) = model.items.iter().find_map(|item| match item {
        Item::Action(action) => Some((&action.behavior, action.span)),
        Item::Component(component) => component.items.iter().find_map(|item| match item {
            ComponentItem::Transition(transition) => Some((&transition.behavior, transition.span)),
            _ => None,
        }),
        _ => None,
    })?;

    let step = text[span.start..span.end].trim_end_matches(';');
    let rest = text[span.start + step.len()..].trim_start_matches(';');
    let (head, statements) = match block {
        Some(block) => (&text[span.start..block.span.start], &text[block.span.start + 1..block.span.end - 1]),
        None => (step, ""),
    };
    let head = match known {
        Some(_) => head.replacen("when", &format!("when {guard} & ("), 1) + ")",
        None => format!("{head} when {guard}"),
    };
    Some(format!("{}var zz: bool = false; {head} {{ {assignment} {statements} }}{rest}", &text[..span.start]))
}

fn repeated(mut model: Model) -> Option<String> {
    let before = model.items.len();
    for mut item in model.items.clone() {
        match &mut item {
            Item::Safety(safety) => safety.name.text += "_again",
            _ => continue,
        }
        model.items.push(item);
    }
    (model.items.len() > before).then(|| print::print(&model))
}

fn reordered(mut model: Model) -> String {
    for item in &mut model.items {
        if let Item::Component(component) = item {
            component.items.reverse();
        }
    }

    // The first rule is the root, and `init` conditions are evaluated from first to last.
    let mut numbered: Vec<_> = model.items.into_iter().enumerate().collect();
    numbered.sort_by_key(|(position, item)| match item {
        Item::Rule(_) | Item::Initial(_) | Item::Constant(_) | Item::Type(_) | Item::Fairness(_) => None,
        _ => Some(Reverse(*position)),
    });
    print::print(&Model { items: numbered.into_iter().map(|(_, item)| item).collect() })
}

fn renamed(text: &str, model: &Model) -> String {
    let mut names = Vec::new();
    let mut kept = vec!["left", "in", "of", "above", "init", "all", "some", "count", "state", "set"];
    for item in &model.items {
        match item {
            Item::Action(action) => names.push(&*action.name.text),
            Item::Variables(variables) => {
                names.extend(variables.declared.iter().map(|variable| &*variable.name.text))
            }
            Item::Component(component) => {
                names.push(&component.name.text);
                for item in &component.items {
                    if let ComponentItem::Variables(variables) = item {
                        names.extend(variables.declared.iter().map(|variable| &*variable.name.text));
                    }
                }
            }
            Item::Safety(safety) => kept.push(&safety.name.text),
            Item::Liveness(live) => kept.push(&live.name.text),
            Item::Response(response) => kept.push(&response.name.text),
            _ => {}
        }
    }

    let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '_';
    let mut edited = String::new();
    for piece in text.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        if names.contains(&word) && !kept.contains(&word) {
            edited.push(if word.starts_with(char::is_uppercase) { 'Z' } else { 'z' });
            edited.extend(word.chars().rev().chain(piece[word.len()..].chars()));
        } else {
            edited += piece;
        }
    }
    edited
}
