//! The source text of the rules of a rewriting system. A `System` has no source positions, so the text is
//! parsed again. The rules of a shape are printed, and have the positions of the parts of the shape.

use std::iter::repeat_n;

use itertools::Itertools;
use paramcheck_rewriting_model::lower::expand_shape;
use paramcheck_rewriting_model::rule::{InteractionId, Rule};
use paramcheck_rewriting_syntax::ast::{self, Body, ComponentItem, Interaction, Item, Model, Transition};
use paramcheck_rewriting_syntax::{parse, print};
use paramcheck_text::index::Idx;
use paramcheck_text::line;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

/// The rules in a source text, by label.
pub(in crate::language) struct WrittenRules<'a> {
    text: &'a str,
    rules: FxHashMap<String, WrittenRule>,
    /// The number of interactions of each link.
    link_sizes: FxHashMap<String, usize>,
    /// The internal transitions, by component type and target state.
    internal: FxHashMap<(String, String), Vec<Transition>>,
}

struct WrittenRule {
    head: String,
    body: Body,
    /// The text of the whole rule, if a shape has generated it.
    printed: Option<String>,
}

impl<'a> WrittenRules<'a> {
    pub(in crate::language) fn new(text: &'a str) -> Self {
        let mut counts: FxHashMap<String, usize> = FxHashMap::default();
        let mut rules = FxHashMap::default();
        let mut link_sizes = FxHashMap::default();
        let mut internal: FxHashMap<_, Vec<_>> = FxHashMap::default();
        let written = parse(text).model;
        let items = expand_shape(&written).unwrap_or(written).items;
        let has_shape = items.iter().any(|item| matches!(item, Item::Shape(_)));
        for item in items {
            if let Item::Link(link) = &item {
                link_sizes.insert(link.name.text.clone(), link.interactions.len());
            }
            if let Item::Component(component) = &item {
                for item in &component.items {
                    if let ComponentItem::Transition(transition @ Transition { port: None, to, .. }) = item {
                        let key = (component.name.text.clone(), to.text.clone());
                        internal.entry(key).or_default().push(transition.clone());
                    }
                }
            }
            let Item::Rule(mut rule) = item else { continue };
            let name = rule.head.text.clone();
            let head =
                format!("{name}({})", rule.parameters.iter().map(|parameter| &parameter.text).join(", "));
            let count = counts.entry(name.clone()).or_default();
            for body in std::mem::take(&mut rule.bodies) {
                let printed = has_shape.then(|| {
                    let alone = Item::Rule(ast::Rule { bodies: vec![body.clone()], ..rule.clone() });
                    print::print(&Model { items: vec![alone] }).trim_end_matches([';', '\n']).to_owned()
                });
                *count += 1;
                rules.insert(format!("{name}.{count}"), WrittenRule { head: head.clone(), body, printed });
            }
        }
        WrittenRules { text, rules, link_sizes, internal }
    }

    /// The text of a rule, with its head and its original line breaks.
    pub(in crate::language) fn text(&self, rule: &Rule) -> Option<String> {
        let WrittenRule { head, body, printed } = self.rules.get(&rule.label)?;
        if printed.is_some() {
            return printed.clone();
        }
        let body = self.text.get(body.span.start..body.span.end)?;
        Some(format!("{head} <- {}", line::split(body).map(str::trim).join("\n  ")))
    }

    /// The source position of an internal transition.
    pub(in crate::language) fn internal_span(
        &self,
        component_type: &str,
        from: &str,
        to: &str,
    ) -> Option<Span> {
        let transitions = self.internal.get(&(component_type.to_owned(), to.to_owned()))?;
        Some(transitions.iter().find(|transition| transition.from.contains(from))?.span)
    }

    /// The source position of an interaction, or of the use of the link that inserts it. Falls back to the
    /// position of the rule if nested links or duplicates change the number of interactions.
    pub(in crate::language) fn span(&self, rule: &Rule, interaction: InteractionId) -> Option<Span> {
        let body = &self.rules.get(&rule.label)?.body;
        let count = |written: &Interaction| {
            written.single().and_then(|atom| self.link_sizes.get(&atom.name.text)).copied().unwrap_or(1)
        };
        if body.interactions.iter().map(count).sum::<usize>() != rule.interactions.len() {
            return Some(body.span);
        }
        body.interactions
            .iter()
            .flat_map(|written| repeat_n(written.span, count(written)))
            .nth(interaction.index())
    }
}
