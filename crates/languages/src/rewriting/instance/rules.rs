//! The rules of a rewriting system as they are written. A `System` has no positions, so the text is parsed again.

use std::iter::repeat_n;

use itertools::Itertools;
use paramcheck_model::rule::{InteractionId, Rule};
use paramcheck_model::syntax::ast::{Body, ComponentItem, Interaction, Item, Transition};
use paramcheck_model::syntax::parse;
use paramcheck_text::index::Idx;
use paramcheck_text::line;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

/// The maximum depth of nested links that are followed.
const MAX_LINK_DEPTH: usize = 4;

/// The rules of a text, by label.
pub(super) struct WrittenRules<'a> {
    text: &'a str,
    rules: FxHashMap<String, WrittenRule>,
    /// The interactions of each link.
    links: FxHashMap<String, Vec<Interaction>>,
    /// The internal transitions, by component type and target state.
    internal: FxHashMap<(String, String), Vec<Transition>>,
}

struct WrittenRule {
    head: String,
    body: Body,
}

impl<'a> WrittenRules<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        let mut counts: FxHashMap<String, usize> = FxHashMap::default();
        let mut rules = FxHashMap::default();
        let mut links = FxHashMap::default();
        let mut internal: FxHashMap<_, Vec<_>> = FxHashMap::default();
        for item in parse(text).model.items {
            if let Item::Link(link) = &item {
                links.insert(link.name.text.clone(), link.interactions.clone());
            }
            if let Item::Component(component) = &item {
                for item in &component.items {
                    if let ComponentItem::Transition(transition @ Transition { port: None, to, .. }) = item {
                        let key = (component.name.text.clone(), to.text.clone());
                        internal.entry(key).or_default().push(transition.clone());
                    }
                }
            }
            let Item::Rule(rule) = item else { continue };
            let name = rule.head.text;
            let head =
                format!("{name}({})", rule.parameters.iter().map(|parameter| &parameter.text).join(", "));
            let count = counts.entry(name.clone()).or_default();
            for body in rule.bodies {
                *count += 1;
                rules.insert(format!("{name}.{count}"), WrittenRule { head: head.clone(), body });
            }
        }
        WrittenRules { text, rules, links, internal }
    }

    /// A rule with its head, and with the line breaks of the source.
    pub(super) fn text(&self, rule: &Rule) -> Option<String> {
        let WrittenRule { head, body } = self.rules.get(&rule.label)?;
        let body = self.text.get(body.span.start..body.span.end)?;
        Some(format!("{head} <- {}", line::split(body).map(str::trim).join("\n  ")))
    }

    /// The position of an internal transition.
    pub(super) fn internal_span(&self, component_type: &str, from: &str, to: &str) -> Option<Span> {
        let transitions = self.internal.get(&(component_type.to_owned(), to.to_owned()))?;
        Some(transitions.iter().find(|transition| transition.from.contains(from))?.span)
    }

    /// The position of an interaction, or of the use of the link that inserts it. If the rule has lost a duplicate
    /// interaction, it is that of the rule.
    pub(super) fn span(&self, rule: &Rule, interaction: InteractionId) -> Option<Span> {
        let body = &self.rules.get(&rule.label)?.body;
        let expand = |written: &Interaction| repeat_n(written.span, self.count(written, MAX_LINK_DEPTH));
        let spans = body.interactions.iter().flat_map(expand).collect_vec();
        if spans.len() == rule.interactions.len() {
            spans.get(interaction.index()).copied()
        } else {
            Some(body.span)
        }
    }

    /// The number of interactions that `written` expands to, following at most `depth` nested links.
    fn count(&self, written: &Interaction, depth: usize) -> usize {
        match written.single().and_then(|atom| self.links.get(&atom.name.text)).filter(|_| depth > 0) {
            Some(link) => link.iter().map(|inner| self.count(inner, depth - 1)).sum(),
            None => 1,
        }
    }
}
