//! Excerpts: projections of a rewriting tree to a few chosen components and one chosen interaction.
//!
//! Fix a tree, at most one interaction at one of its nodes, and some components besides the ones that the
//! interaction names. The excerpt of a subtree lists, in document order, the chosen components, the named
//! components and the parameters. It depends only on the rule, the excerpts of the children, and which of the
//! rule's new variables are chosen. Applying the rules up to a fixed point therefore finds all excerpts of
//! all trees. Excerpts contain no states.
//!
//! Invariant: for every excerpt, the search finds either that excerpt or one that differs only by having
//! fewer bystanders.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

use super::view::{Class, Relation, View};
use crate::check::base::Meter;
use crate::check::premises::occurring_rules;
use paramcheck_model::quantified_interaction::{Beyond, Quantifier};
use paramcheck_model::rule::{Atom, Interaction, InteractionId, PredicateId, RuleId, VariableId};
use paramcheck_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Stop;

/// A reference to a component in an excerpt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Name {
    /// A variable: a parameter or, while a rule is applied, any variable of that rule.
    Variable(VariableId),
    /// A position in the list, for a component to which no variable is bound.
    Position(usize),
}

/// The attributes that determine a component's possible moves.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Standing {
    pub(super) class: Class,
    /// The quantified participants of the interaction whose regions contain the component.
    pub(super) regions: Vec<usize>,
}

/// A component in the list.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Listed {
    name: Name,
    pub(super) standing: Standing,
    /// The predicates, among those that views mention, that have a node above the component.
    below: BTreeSet<PredicateId>,
}

/// A relation between two components that a node establishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Link {
    /// The node is the nearest one of this predicate for both components, and the first is left of the
    /// second.
    Cluster(PredicateId),
    /// These variables of its rule are bound to them.
    Variables(RuleId, VariableId, VariableId),
}

/// The projection of a subtree. See the module documentation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Excerpt {
    pub(super) listed: Vec<Listed>,
    pub(super) links: BTreeSet<(Link, Name, Name)>,
    /// The interaction, if its node is in the subtree; it stands for all that are [`alike`].
    pub(super) interaction: Option<(RuleId, InteractionId)>,
    pub(super) named: Vec<Name>,
    /// The quantified participants whose regions extend above the subtree.
    open: Vec<(usize, Beyond)>,
    /// The number of listed components that were chosen.
    pub(super) chosen: usize,
    pub(super) bystanders: Bystanders,
}

/// Components that exist but are not listed, each with the number of listed components to its left.
type Bystanders = BTreeSet<(usize, Standing)>;

/// Whether two interactions of a rule differ in nothing but ports.
pub(super) fn alike(one: &Interaction, other: &Interaction) -> bool {
    let variables =
        [one, other].map(|interaction| interaction.participants.iter().map(|(_, variable)| variable));
    let terms = [one, other]
        .map(|interaction| interaction.quantified.iter().map(|term| (term.quantifier, &term.region)));
    variables[0].clone().eq(variables[1].clone()) && terms[0].clone().eq(terms[1].clone())
}

/// Finds excerpts.
pub(super) struct Finder<'a> {
    system: &'a System,
    /// The length of the longest view.
    pub(super) width: usize,
    /// The maximum number of chosen components while the interaction is unknown.
    most: usize,
    /// The links that views mention.
    links: FxHashSet<Link>,
    has_bystanders: bool,
}

impl<'a> Finder<'a> {
    pub(super) fn new(system: &'a System, views: &[View], has_bystanders: bool) -> Self {
        let link = |view: &View| match (view.relation, view.places.as_slice()) {
            (Relation::Within(predicate), _) => Some(Link::Cluster(predicate)),
            (Relation::Bound, [(one, _), (other, _)]) => Some(Link::Variables(one.0, one.1, other.1)),
            _ => None,
        };
        let width = views.iter().map(|view| view.places.len()).max().unwrap_or(1);
        let interactions = system.rules.iter().flat_map(|rule| rule.interactions.iter());
        let most = interactions.map(|interaction| needed(interaction, width)).max().unwrap_or(0).max(width);
        Finder { system, width, most, links: views.iter().filter_map(link).collect(), has_bystanders }
    }

    fn limit(&self, interaction: Option<(RuleId, InteractionId)>) -> usize {
        interaction
            .map_or(self.most, |(rule, id)| needed(&self.system.rules[rule].interactions[id], self.width))
    }

    /// The excerpts of whole instances.
    pub(super) fn all(&self, meter: &mut Meter<'_>) -> Result<Vec<Excerpt>, Stop> {
        let mut found: Vec<Vec<Excerpt>> = vec![Vec::new(); self.system.predicates.len()];
        let mut known: FxHashMap<(PredicateId, Excerpt), Vec<Bystanders>> = FxHashMap::default();
        // Per predicate how many excerpts there were a round ago; `None` in the first round.
        let mut old: Option<Vec<usize>> = None;
        let rules = occurring_rules(self.system);
        loop {
            let mut new = Vec::new();
            for rule in &rules {
                let head = self.system.rules[*rule].head;
                for children in self.children(*rule, &found, old.as_deref(), meter)? {
                    for mut excerpt in self.apply(*rule, &children, meter)? {
                        let bystanders = std::mem::take(&mut excerpt.bystanders);
                        let others = known.entry((head, excerpt.clone())).or_default();
                        if !others.iter().any(|other| other.is_subset(&bystanders)) {
                            others.push(bystanders.clone());
                            new.push((head, Excerpt { bystanders, ..excerpt }));
                        }
                    }
                }
            }
            if new.is_empty() {
                return Ok(found.swap_remove(self.system.root.index()));
            }
            old = Some(found.iter().map(Vec::len).collect());
            for (head, excerpt) in new {
                found[head.index()].push(excerpt);
            }
        }
    }

    /// All new combinations of one excerpt per predicate atom, that is, those that the previous round did not
    /// have.
    fn children<'f>(
        &self,
        rule: RuleId,
        found: &'f [Vec<Excerpt>],
        old: Option<&[usize]>,
        meter: &mut Meter<'_>,
    ) -> Result<Vec<Vec<&'f Excerpt>>, Stop> {
        let mut combinations: Vec<(Vec<&Excerpt>, bool)> = vec![(Vec::new(), old.is_none())];
        for predicate in self.system.rules[rule].predicate_atoms().map(|call| call.predicate.index()) {
            let mut longer = Vec::new();
            for (combination, is_new) in &combinations {
                let interaction = combination.iter().find_map(|child| child.interaction);
                let chosen: usize = combination.iter().map(|child| child.chosen).sum();
                for (position, next) in found[predicate].iter().enumerate() {
                    meter.tick()?;
                    let has_two = interaction.is_some() && next.interaction.is_some();
                    if !has_two && chosen + next.chosen <= self.limit(interaction.or(next.interaction)) {
                        let is_new = *is_new || old.is_some_and(|old| position >= old[predicate]);
                        longer.push((combination.iter().copied().chain([next]).collect(), is_new));
                    }
                }
            }
            combinations = longer;
        }
        Ok(combinations
            .into_iter()
            .filter_map(|(combination, is_new)| is_new.then_some(combination))
            .collect())
    }

    /// The excerpts of a node with these children, whatever is chosen at the node itself.
    fn apply(&self, id: RuleId, children: &[&Excerpt], meter: &mut Meter<'_>) -> Result<Vec<Excerpt>, Stop> {
        let rule = &self.system.rules[id];
        let mut bodies = vec![self.body(id, children, None)];
        if bodies[0].interaction.is_none() {
            for (own, interaction) in rule.interactions.enumerate() {
                meter.tick()?;
                let mut earlier = rule.interactions.iter().take(own.index());
                if bodies[0].chosen <= needed(interaction, self.width)
                    && !earlier.any(|previous| alike(previous, interaction))
                {
                    bodies.push(self.body(id, children, Some(own)));
                }
            }
        }
        let mut excerpts = Vec::new();
        for body in &bodies {
            let mut choices: Vec<Vec<Name>> = vec![Vec::new()];
            let new = rule.variables.indices().skip(rule.parameter_count).map(Name::Variable);
            for name in new.filter(|name| !body.named.contains(name)) {
                for position in 0..choices.len() {
                    meter.tick()?;
                    if body.chosen + choices[position].len() < self.limit(body.interaction) {
                        choices.push(choices[position].iter().copied().chain([name]).collect());
                    }
                }
            }
            for choice in &choices {
                meter.tick()?;
                excerpts.push(self.close(id, body, choice));
            }
        }
        Ok(excerpts)
    }

    /// The atoms of a rule in a row, with all its variables listed; `own` is the interaction, if it is here.
    fn body(&self, id: RuleId, children: &[&Excerpt], own: Option<InteractionId>) -> Excerpt {
        let rule = &self.system.rules[id];
        let mut children = children.iter().copied();
        let child_of = |atom: &Atom| if matches!(atom, Atom::Predicate(_)) { children.next() } else { None };
        let children: Vec<Option<&Excerpt>> = rule.atoms.iter().map(child_of).collect();
        let mut body = Excerpt::default();
        let mut regions: Vec<Vec<usize>> = vec![Vec::new(); rule.atoms.len()];
        let mut cover = |term: usize, covers: &dyn Fn(usize) -> bool| {
            for atom in (0..rule.atoms.len()).filter(|atom| covers(*atom)) {
                regions[atom].push(term);
            }
        };
        if let Some(own) = own {
            body.interaction = Some((id, own));
            body.named.extend(rule.interactions[own].participants.iter().map(|(_, it)| Name::Variable(*it)));
            for (term, quantified) in rule.interactions[own].quantified.iter().enumerate() {
                cover(term, &|atom| quantified.region.covers(atom));
                body.open.extend(quantified.region.beyond(rule.head).map(|beyond| (term, beyond)));
            }
        }
        for (from, child) in children.iter().enumerate() {
            for (term, beyond) in child.iter().flat_map(|child| &child.open) {
                cover(*term, &|atom| beyond.covers(atom, from));
                body.open.extend(beyond.above(rule.head).map(|beyond| (*term, beyond)));
            }
        }
        for ((atom, child), regions) in rule.atoms.iter().zip(children).zip(regions) {
            match atom {
                Atom::Instance(atom) => body.listed.push(Listed {
                    name: Name::Variable(atom.variable),
                    standing: Standing { class: (id, atom.variable, atom.component), regions },
                    below: BTreeSet::new(),
                }),
                Atom::Predicate(call) => {
                    if let Some(child) = child {
                        body.insert(child, &call.arguments, &regions);
                    }
                }
            }
        }
        body
    }

    /// The excerpt of a node with this body, of whose new variables `choice` are chosen.
    fn close(&self, id: RuleId, body: &Excerpt, choice: &[Name]) -> Excerpt {
        let rule = &self.system.rules[id];
        let (interaction, open, chosen) = (body.interaction, body.open.clone(), body.chosen + choice.len());
        let mut result = Excerpt { interaction, open, chosen, ..Excerpt::default() };
        // The new names of the components that are kept.
        let parameters = rule.variables.indices().take(rule.parameter_count).map(Name::Variable);
        let mut names: FxHashMap<Name, Name> = parameters.map(|name| (name, name)).collect();
        let mut to_the_left = vec![0];
        for listed in &body.listed {
            let is_new = matches!(listed.name, Name::Variable(it) if it.index() >= rule.parameter_count);
            if !is_new || choice.contains(&listed.name) || body.named.contains(&listed.name) {
                let name = *names.entry(listed.name).or_insert(Name::Position(result.listed.len()));
                result.listed.push(Listed { name, ..listed.clone() });
            } else if self.has_bystanders {
                result.bystanders.insert((result.listed.len(), listed.standing.clone()));
            }
            to_the_left.push(result.listed.len());
        }
        result.bystanders.extend(body.bystanders.iter().map(|(left, one)| (to_the_left[*left], one.clone())));
        // Every new variable has an owner (a premise), so each named component is listed or is a parameter.
        result.named = body.named.iter().map(|name| names[name]).collect();
        let links = body.links.iter();
        result.links =
            links.filter_map(|(link, a, b)| Some((*link, *names.get(a)?, *names.get(b)?))).collect();
        for (one, other) in names.iter().flat_map(|one| names.iter().map(move |other| (one, other))) {
            if let (Name::Variable(v), Name::Variable(w)) = (*one.0, *other.0)
                && self.links.contains(&Link::Variables(id, v, w))
            {
                result.links.insert((Link::Variables(id, v, w), *one.1, *other.1));
            }
        }
        if self.links.contains(&Link::Cluster(rule.head)) {
            result.enclose(rule.head);
        }
        result
    }
}

/// The number of components, besides the named ones, that matter to a step that establishes a view: the
/// picked components and those of the view. One component of the view moves, and without `all` it is named or
/// picked.
fn needed(interaction: &Interaction, width: usize) -> usize {
    match interaction.quantified.iter().all(|term| term.quantifier == Quantifier::Some) {
        true => interaction.quantified.len() + width - 1,
        false => interaction.picked().count() + width,
    }
}

impl Excerpt {
    /// Appends a child that lies entirely in `regions`.
    fn insert(&mut self, child: &Excerpt, arguments: &[VariableId], regions: &[usize]) {
        let offset = self.listed.len();
        let name = |name: &Name| match name {
            Name::Variable(parameter) => Name::Variable(arguments[parameter.index()]),
            Name::Position(position) => Name::Position(offset + position),
        };
        let standing = |standing: &Standing| Standing {
            class: standing.class,
            regions: [&standing.regions[..], regions].concat(),
        };
        for listed in &child.listed {
            self.listed.push(Listed {
                name: name(&listed.name),
                standing: standing(&listed.standing),
                below: listed.below.clone(),
            });
        }
        self.bystanders.extend(child.bystanders.iter().map(|(left, one)| (offset + left, standing(one))));
        self.links.extend(child.links.iter().map(|(link, one, other)| (*link, name(one), name(other))));
        self.named.extend(child.named.iter().map(name));
        self.interaction = self.interaction.or(child.interaction);
        self.chosen += child.chosen;
    }

    /// Links the components whose nearest node of `predicate` is this node.
    fn enclose(&mut self, predicate: PredicateId) {
        let mut earlier = Vec::new();
        for listed in &mut self.listed {
            if listed.below.insert(predicate) {
                self.links.extend(earlier.iter().map(|left| (Link::Cluster(predicate), *left, listed.name)));
                earlier.push(listed.name);
            }
        }
    }
}
