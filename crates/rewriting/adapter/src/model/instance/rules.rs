//! The source positions of the rules of a rewriting system. A `System` has none, so the text is
//! parsed again. The rules of a shape have the positions of the parts of the shape.

use std::iter::repeat_n;

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::lower::expand_shape;
use paramcheck_rewriting_rules::rule::{InteractionId, Rule};
use paramcheck_rewriting_syntax::ast::{Body, Interaction, Item};
use paramcheck_rewriting_syntax::parse;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

/// The rules in a source text, by label.
pub(crate) struct WrittenRules {
    rules: FxHashMap<String, Body>,
    /// The number of interactions of each link.
    link_sizes: FxHashMap<String, usize>,
}

impl WrittenRules {
    pub(crate) fn new(text: &str) -> Self {
        let mut counts: FxHashMap<String, usize> = FxHashMap::default();
        let mut rules = FxHashMap::default();
        let mut link_sizes = FxHashMap::default();
        let written = parse(text).model;
        let items = expand_shape(&written).unwrap_or(written).items;
        for item in items {
            if let Item::Link(link) = &item {
                link_sizes.insert(link.name.text.clone(), link.interactions.len());
            }
            let Item::Rule(rule) = item else { continue };
            let name = rule.head.text;
            let count = counts.entry(name.clone()).or_default();
            for body in rule.bodies {
                *count += 1;
                rules.insert(format!("{name}.{count}"), body);
            }
        }
        WrittenRules { rules, link_sizes }
    }

    /// The source position of an interaction, or of the use of the link that inserts it. Falls back to the
    /// position of the rule if nested links or duplicates change the number of interactions.
    pub(crate) fn span(&self, rule: &Rule, interaction: InteractionId) -> Option<Span> {
        let body = self.rules.get(&rule.label)?;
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
