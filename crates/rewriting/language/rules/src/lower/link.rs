//! Expands links, which are named groups of interactions and patterns.
//!
//! Each link is expanded once, after the links that it uses, into interactions and patterns over its
//! parameters.

use std::hash::Hash;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::{Code, Diagnostic};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::component::Components;
use super::draft::{Groups, InteractionDraft, PatternDraft, RegionDraft, predicates_by_name};
use super::names::{Report, defined_twice};
use super::resolve::{Collector, LinkUse, Resolved, Resolver, Scope};
use crate::codes::errors;
use crate::rule::{AppliedLink, LinkId, NamedLink, PredicateId, VariableId};
use paramcheck_rewriting_syntax::ast;

/// The maximum total number of participants that all link uses may expand to.
const MAX_EXPANSION: usize = 2_000_000;

/// The links of a model.
pub(crate) struct Links<'a> {
    /// The links by name.
    pub(crate) named: FxHashMap<&'a str, LinkId>,
    /// The link declarations, excluding those with a duplicate name.
    pub(crate) declarations: IndexVec<LinkId, &'a ast::Link>,
    /// The expansion of each link.
    pub(crate) expanded: IndexVec<LinkId, Expanded<'a>>,
    /// The links that each link uses directly.
    pub(crate) uses: IndexVec<LinkId, Vec<LinkId>>,
}

/// The expansion of a link, in terms of its parameters.
#[derive(Default)]
pub(crate) struct Expanded<'a> {
    interactions: Vec<InteractionDraft>,
    patterns: Vec<PatternDraft<'a>>,
    links: Vec<AppliedLink>,
}

/// The remaining number of participants that links may expand to.
pub(crate) struct Budget {
    left: usize,
}

impl Budget {
    /// Creates the budget for one model.
    pub(crate) fn new() -> Self {
        Budget { left: MAX_EXPANSION }
    }
}

/// Finds and expands all links.
pub(super) fn expand_links<'a>(
    model: &'a ast::Model,
    components: &Components<'a>,
    groups: &Groups<'a>,
    budget: &mut Budget,
    report: &mut Report,
) -> Links<'a> {
    let (named, declarations) = collect(model, components, report);
    let uses: IndexVec<LinkId, Vec<LinkId>> = declarations
        .iter()
        .map(|link| {
            let names = link.interactions.iter().filter_map(|entry| Some(entry.single()?.name.text.as_str()));
            // A name that is also a port has already been reported, so ignore it here.
            let names = names.filter(|name| !components.port_named.contains_key(name));
            names.filter_map(|name| named.get(name).copied()).collect()
        })
        .collect();
    let mut links = Links {
        expanded: declarations.iter().map(|_| Expanded::default()).collect(),
        named,
        declarations,
        uses,
    };

    let on_cycle = |cycle: Vec<LinkId>| {
        let names: Vec<&Ident> = cycle.into_iter().map(|link| &links.declarations[link].name).collect();
        report_cycle("link", &errors::CYCLIC_LINK, &names, report);
    };
    let order = used_first(links.declarations.indices(), |link| links.uses[link].iter().copied(), on_cycle);

    let predicate_named = predicates_by_name(model);
    for id in order {
        links.expand(id, components, groups, &predicate_named, budget, report);
    }
    links
}

/// Collects the links by name, and reports name clashes.
fn collect<'a>(
    model: &'a ast::Model,
    components: &Components<'a>,
    report: &mut Report,
) -> (FxHashMap<&'a str, LinkId>, IndexVec<LinkId, &'a ast::Link>) {
    let mut named: FxHashMap<&str, LinkId> = FxHashMap::default();
    let mut declarations: IndexVec<LinkId, &ast::Link> = IndexVec::new();
    for item in &model.items {
        let ast::Item::Link(link) = item else { continue };
        let name = &link.name;
        if let Some(&first) = named.get(name.text.as_str()) {
            report.add(defined_twice(
                &errors::DUPLICATE_DEFINITION,
                &format!("link `{}`", name.text),
                name.span,
                declarations[first].name.span,
            ));
            continue;
        }

        if let Some(&(_, port)) = components.port_named.get(name.text.as_str()) {
            report.add(
                Diagnostic::new(
                    &errors::PORT_AND_LINK,
                    format!("`{}` is both a port and a link", name.text),
                    name.span,
                    "defined as a link here",
                )
                .label(port, "used as a port here")
                .help("rename the link"),
            );
        }
        named.insert(&name.text, declarations.push(link));
    }
    (named, declarations)
}

/// Sorts definitions topologically, so that each comes after those that it `uses`. A use that closes a cycle
/// is ignored, and the cycle is passed to `on_cycle`.
pub fn used_first<D: Copy + Eq + Hash, U: Iterator<Item = D>>(
    definitions: impl Iterator<Item = D>,
    uses: impl Fn(D) -> U,
    mut on_cycle: impl FnMut(Vec<D>),
) -> Vec<D> {
    let mut is_done: FxHashMap<D, bool> = FxHashMap::default();
    let mut order = Vec::new();
    for start in definitions {
        if is_done.contains_key(&start) {
            continue;
        }

        is_done.insert(start, false);
        let mut path = vec![(start, uses(start))];
        while let Some((definition, waiting)) = path.last_mut() {
            let Some(next) = waiting.next() else {
                is_done.insert(*definition, true);
                order.push(*definition);
                path.pop();
                continue;
            };

            match is_done.get(&next) {
                Some(true) => {}
                Some(false) => on_cycle(
                    path.iter().map(|step| step.0).skip_while(|&predicate| predicate != next).collect(),
                ),
                None => {
                    is_done.insert(next, false);
                    path.push((next, uses(next)));
                }
            }
        }
    }
    order
}

/// Reports a cycle of definitions, at most once for each starting name.
pub(super) fn report_cycle(what: &str, code: Code, cycle: &[&Ident], report: &mut Report) {
    let Some((first, rest)) = cycle.split_first() else { return };
    if !report.is_first(code, &first.text) {
        return;
    }
    // Show only the start of a long cycle.
    let mut names: Vec<String> = cycle.iter().take(8).map(|name| format!("`{}`", name.text)).collect();
    if cycle.len() > names.len() {
        names.push("…".to_owned());
    }
    names.push(format!("`{}`", first.text));
    let mut diagnostic = Diagnostic::new(
        code,
        format!("{what} `{}` is defined in terms of itself", first.text),
        first.span,
        format!("cycle: {}", names.join(" → ")),
    );
    for name in rest.iter().take(7) {
        diagnostic = diagnostic.label(name.span, "part of the cycle");
    }
    report.add(diagnostic);
}

impl<'a> Links<'a> {
    /// Expands one link. The links that it uses must already be expanded.
    fn expand(
        &mut self,
        id: LinkId,
        components: &Components<'a>,
        groups: &Groups<'a>,
        predicate_named: &FxHashMap<&'a str, PredicateId>,
        budget: &mut Budget,
        report: &mut Report,
    ) {
        let link = self.declarations[id];
        let mut scope = Scope::new(&link.parameters, " of the link", report);
        let resolver = Resolver {
            components,
            groups,
            link_named: &self.named,
            links: &self.declarations,
            predicate_named,
            atoms: None,
        };
        let (collector, _) =
            self.collect(&link.interactions, &link.forbids, resolver, &mut scope, budget, report);
        self.expanded[id] = Expanded {
            interactions: collector.interactions,
            patterns: collector.patterns,
            links: collector.links,
        };
    }

    /// Resolves interactions and patterns, and expands the links in them. Also returns the links that were
    /// used.
    pub(super) fn collect(
        &self,
        interactions: &'a [ast::Interaction],
        forbids: &'a [ast::Forbid],
        resolver: Resolver<'_, 'a>,
        scope: &mut Scope<'a>,
        budget: &mut Budget,
        report: &mut Report,
    ) -> (Collector<'a>, Vec<LinkId>) {
        let mut collector = Collector::default();
        let mut used_links = Vec::new();
        for interaction in interactions {
            match resolver.interaction(interaction, scope, report) {
                Some(Resolved::Interaction(interaction)) => collector.add_interaction(interaction, report),
                Some(Resolved::Use(link_use)) => {
                    used_links.push(link_use.link);
                    if !link_use.arguments.iter().all_unique() {
                        report.add(self.repeated_argument(&link_use));
                        continue;
                    }
                    self.insert(&link_use, &mut collector, budget, report);
                    self.relate(&link_use, &mut collector, budget, report);
                }
                None => {}
            }
        }

        for forbid in forbids {
            let Some(group) = resolver.groups.of(forbid) else { continue };
            for pattern in &forbid.patterns {
                if let Some(pattern) = resolver.pattern(group, pattern, scope, report) {
                    collector.add_pattern(pattern, report);
                }
            }
        }
        (collector, used_links)
    }

    /// Adds the expansion of a link use to `collector`.
    fn insert(
        &self,
        link_use: &LinkUse,
        collector: &mut Collector<'a>,
        budget: &mut Budget,
        report: &mut Report,
    ) {
        let expanded = &self.expanded[link_use.link];
        let substitute = |variable: &mut VariableId, span: &mut Span, link: &mut Option<Span>| {
            let Some(&argument) = link_use.arguments.get(variable.index()) else { return };
            *variable = argument;
            link.get_or_insert(*span);
            *span = link_use.span;
        };

        for interaction in &expanded.interactions {
            let size = interaction.participants.len() + interaction.quantified.len();
            if budget.left < size {
                return self.too_large(link_use, budget, report);
            }
            budget.left -= size;

            let last = interaction.participants.iter().position_max_by_key(|part| part.variable);
            let link =
                last.map(|last| NamedLink { name: self.declarations[link_use.link].name.text.clone(), last });
            let mut interaction = InteractionDraft { link, span: link_use.span, ..interaction.clone() };
            for quantified in &mut interaction.quantified {
                quantified.link_use = Some(link_use.span);
                if let RegionDraft::Around { side: Some((_, variable)), .. } = &mut quantified.region {
                    *variable = link_use.arguments[variable.index()];
                }
            }
            for part in &mut interaction.participants {
                substitute(&mut part.variable, &mut part.span, &mut part.link);
            }
            collector.add_interaction(interaction, report);
        }

        for pattern in &expanded.patterns {
            if budget.left < pattern.conditions.len() {
                return self.too_large(link_use, budget, report);
            }
            budget.left -= pattern.conditions.len();
            let mut pattern = PatternDraft { span: link_use.span, ..pattern.clone() };
            for part in &mut pattern.conditions {
                substitute(&mut part.variable, &mut part.span, &mut part.link);
            }
            collector.add_pattern(pattern, report);
        }
    }

    fn repeated_argument(&self, LinkUse { link, span, .. }: &LinkUse) -> Diagnostic {
        let message = format!("link `{}` relates a component to itself", self.declarations[*link].name.text);
        Diagnostic::new(&errors::REPEATED_VARIABLE, message, *span, "the same variable is passed twice")
            .help("the arguments of a link must be distinct")
    }

    /// Records that a link, and the links inside it, hold for the arguments of a use.
    fn relate(
        &self,
        link_use: &LinkUse,
        collector: &mut Collector<'a>,
        budget: &mut Budget,
        report: &mut Report,
    ) {
        let LinkUse { link, arguments, span } = link_use;

        if !arguments.is_empty() {
            collector.add_link(AppliedLink { link: *link, arguments: arguments.clone() }, *span, report);
        }
        // A link contains itself only on a cycle, which has been reported.
        for inner in self.expanded[*link].links.iter().filter(|inner| inner.link != *link) {
            if budget.left < inner.arguments.len() {
                return self.too_large(link_use, budget, report);
            }
            budget.left -= inner.arguments.len();
            let arguments = inner.arguments.iter().map(|parameter| arguments[parameter.index()]).collect();
            collector.add_link(AppliedLink { link: inner.link, arguments }, *span, report);
        }
    }

    /// Reports that the expansion limit is exceeded, at most once per model.
    fn too_large(&self, link_use: &LinkUse, budget: &mut Budget, report: &mut Report) {
        budget.left = 0;
        if report.is_first(&errors::TOO_LARGE, "") {
            report.add(Diagnostic::new(
                &errors::TOO_LARGE,
                format!("links expand to more than {MAX_EXPANSION} participants in total"),
                link_use.span,
                "limit exceeded here",
            ));
        }
    }
}
