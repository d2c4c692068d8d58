//! Converts a syntax tree from the article's syntax to the current syntax.
//!
//! The printer handles the differences in spelling and parentheses. This module handles the rest:
//!
//! - The channels become an enum.
//! - Guard parameters that shadow a channel are renamed.
//! - If a property mentions a location, sequences are nested explicitly as in the article, because location
//!   numbers depend on the nesting.
//! - `boolean` and `integer` become `bool` and `int`.
//! - Empty sections are dropped.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use crate::ast::{
    Agent, Declaration, Expr, ExprKind, File, Guard, Item, ItemKind, Part, PartKind, Process, ProcessKind,
    TypeName,
};
use crate::vocabulary::Syntax;

/// Returns an equivalent file in the current syntax.
pub fn to_today(file: &File) -> File {
    if file.syntax == Syntax::Today {
        return file.clone();
    }
    let mut names = BTreeSet::new();
    let mut channels = BTreeSet::new();
    for item in &file.items {
        match &item.kind {
            ItemKind::Channels(all) => channels.extend(all.iter().map(|ident| ident.text.clone())),
            ItemKind::Enum(name, cases) => {
                names.extend(cases.iter().chain([name]).map(|ident| ident.text.clone()));
            }
            ItemKind::Messages(all) | ItemKind::Properties(all) => {
                names.extend(all.iter().map(|variable| variable.name.text.clone()));
            }
            ItemKind::Guard(Guard { name, parameters, .. }) => {
                names.insert(name.text.clone());
                names.extend(parameters.iter().map(|parameter| parameter.name.text.clone()));
            }
            ItemKind::Agent(agent) => drop(names.insert(agent.name.text.clone())),
            ItemKind::System(all) => names.extend(all.iter().map(|instance| instance.name.text.clone())),
            ItemKind::Spec(_) => {}
        }
    }
    names.extend(channels.iter().cloned());
    let mentions_location = file.items.iter().any(|item| match &item.kind {
        ItemKind::Spec(formula) => has_location(formula),
        _ => false,
    });
    let enums = file.items.iter().filter_map(|item| match &item.kind {
        ItemKind::Enum(name, _) => Some(name.text.as_str()),
        _ => None,
    });
    let enums: BTreeSet<&str> = enums.collect();
    let items = file.items.iter().filter_map(|item| {
        let mut kind = converted(&item.kind, &names, &channels);
        if let (true, ItemKind::Agent(agent)) = (mentions_location, &mut kind) {
            nest_all(agent);
        }
        match &mut kind {
            ItemKind::Messages(all) | ItemKind::Properties(all) if all.is_empty() => return None,
            ItemKind::Messages(all)
            | ItemKind::Properties(all)
            | ItemKind::Guard(Guard { parameters: all, .. }) => replace_aliases(all, &enums),
            ItemKind::Agent(agent) => agent.parts.retain_mut(|part| match &mut part.kind {
                PartKind::Local(all) => {
                    replace_aliases(all, &enums);
                    !all.is_empty()
                }
                PartKind::Relabel(all) => !all.is_empty(),
                _ => true,
            }),
            _ => {}
        }
        Some(Item { span: item.span, kind })
    });
    File { syntax: Syntax::Today, items: items.collect() }
}

fn converted(kind: &ItemKind, names: &BTreeSet<String>, channels: &BTreeSet<String>) -> ItemKind {
    match kind {
        ItemKind::Channels(all) => {
            let start = all.first().map_or(Span::default(), |first| first.span);
            let name = Ident { text: "channel".to_owned(), span: Span::new(start.start, start.start) };
            ItemKind::Enum(name, all.clone())
        }
        ItemKind::Guard(guard) => ItemKind::Guard(renamed(guard, names, channels)),
        other => other.clone(),
    }
}

fn replace_aliases(all: &mut [Declaration], enums: &BTreeSet<&str>) {
    for Declaration { ty, .. } in all {
        if let TypeName::Named(name) = ty
            && !enums.contains(name.as_str())
            && let Some(alias) = TypeName::alias(name)
        {
            *ty = alias;
        }
    }
}

fn has_location(expr: &Expr) -> bool {
    let mut found = matches!(expr.kind, ExprKind::Location(_));
    expr.children(&mut |child| found |= has_location(child));
    found
}

fn nest_all(agent: &mut Agent) {
    for Part { kind, .. } in &mut agent.parts {
        if let PartKind::Repeat(process) = kind {
            nest(process);
        }
    }
}

/// Returns `guard` with fresh names for the parameters that shadow a channel.
fn renamed(guard: &Guard, names: &BTreeSet<String>, channels: &BTreeSet<String>) -> Guard {
    let mut guard = guard.clone();
    let mut new: BTreeMap<String, String> = BTreeMap::new();
    for parameter in &mut guard.parameters {
        let old = &mut parameter.name.text;
        if channels.contains(old) {
            let mut fresh = format!("{old}_");
            while names.contains(&fresh) || new.values().any(|used| *used == fresh) {
                fresh.push('_');
            }
            new.insert(old.clone(), fresh.clone());
            *old = fresh;
        }
    }
    rename(&mut guard.body, &new);
    guard
}

/// Replaces names according to `new`. The height of the tree bounds the recursion.
fn rename(expr: &mut Expr, new: &BTreeMap<String, String>) {
    match &mut expr.kind {
        ExprKind::Name(name) => {
            if let Some(fresh) = new.get(name) {
                *name = fresh.clone();
            }
        }
        ExprKind::Truth(_)
        | ExprKind::Number(_)
        | ExprKind::Property(_)
        | ExprKind::Word(_)
        | ExprKind::Qualified(..)
        | ExprKind::Location(_) => {}
        ExprKind::Call(_, arguments) => arguments.iter_mut().for_each(|argument| rename(argument, new)),
        ExprKind::Chain(first, rest) => {
            rename(first, new);
            for (_, operand) in rest {
                rename(operand, new);
            }
        }
        ExprKind::Not(inner)
        | ExprKind::Negative(inner)
        | ExprKind::Temporal(_, inner)
        | ExprKind::Quantified { body: inner, .. }
        | ExprKind::Addressed { body: inner, .. }
        | ExprKind::Parenthesized(inner) => rename(inner, new),
        ExprKind::Observed { observation, body, .. } => {
            rename(observation, new);
            rename(body, new);
        }
    }
}

/// Rewrites `a; b; c` as `a; (b; c)`. A very long sequence is left flat, because parentheses have a nesting
/// limit. Its location numbers then change.
fn nest(process: &mut Process) {
    const MAX_NESTED: usize = 50;
    match &mut process.kind {
        ProcessKind::Choice(all) => all.iter_mut().for_each(nest),
        ProcessKind::Rep(inner) | ProcessKind::Parenthesized(inner) => nest(inner),
        ProcessKind::Command(_) => {}
        ProcessKind::Sequence(all) => {
            all.iter_mut().for_each(nest);
            if all.len() > MAX_NESTED {
                return;
            }
            while all.len() > 2 {
                let (Some(last), Some(before)) = (all.pop(), all.pop()) else { return };
                let span = before.span.to(last.span);
                let pair = Process { span, kind: ProcessKind::Sequence(vec![before, last]) };
                all.push(Process { span, kind: ProcessKind::Parenthesized(Box::new(pair)) });
            }
        }
    }
}
