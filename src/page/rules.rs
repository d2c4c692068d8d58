//! The rules of a rewriting system as they are written. A system keeps no places, so the text is parsed again.

use itertools::Itertools;
use rustc_hash::FxHashMap;

use paramcheck_model::rule::{InteractionId, Rule};
use paramcheck_model::syntax::ast::{Body, Item};
use paramcheck_model::syntax::parse;
use paramcheck_text::index::Idx;
use paramcheck_text::line;
use paramcheck_text::source::SourceFile;

/// The rules of a text.
pub(super) struct WrittenRules<'a> {
    source: &'a SourceFile,
    /// By its label, the head and the body of each.
    rules: FxHashMap<String, (String, Body)>,
}

impl<'a> WrittenRules<'a> {
    pub(super) fn new(source: &'a SourceFile) -> Self {
        let mut counts: FxHashMap<String, usize> = FxHashMap::default();
        let mut rules = FxHashMap::default();
        for item in parse(&source.text).model.items {
            let Item::Rule(rule) = item else { continue };
            let name = rule.head.text;
            let head = format!("{name}({})", rule.parameters.iter().map(|one| &one.text).join(", "));
            let count = counts.entry(name.clone()).or_default();
            for body in rule.bodies {
                *count += 1;
                rules.insert(format!("{name}.{count}"), (head.clone(), body));
            }
        }
        WrittenRules { source, rules }
    }

    /// A rule with its head, in the lines in which it is written.
    pub(super) fn text(&self, rule: &Rule) -> Option<String> {
        let (head, body) = self.rules.get(&rule.label)?;
        let body = self.source.text.get(body.span.start..body.span.end)?;
        Some(format!("{head} <- {}", line::split(body).map(str::trim).join("\n  ")))
    }

    /// The line of an interaction; that of its rule, where links stand for several.
    pub(super) fn line(&self, rule: &Rule, interaction: InteractionId) -> Option<usize> {
        let (_, body) = self.rules.get(&rule.label)?;
        let is_plain = body.interactions.len() == rule.interactions.len();
        let span = if is_plain { body.interactions[interaction.index()].span } else { body.span };
        Some(self.source.line_column(span.start).0)
    }
}
