//! Names for the nodes of a pattern, each defined in terms of earlier names.
//!
//! A pass-through variant only leads down the tree, and needs no name. The roles that have other variants get
//! letters, ordered so that every node is reached from the root or from a node with an earlier letter. An
//! edge back to an earlier letter is described in the definition of the later one.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_model::system::System;

use crate::fixpoint::reachable;
use crate::pattern::{Pattern, Variant, rules_of};

/// The named roles of a pattern.
pub(super) struct Nodes<'a> {
    pub(super) system: &'a System,
    pub(super) pattern: &'a Pattern,
    /// The named roles, in the order of their letters.
    pub(super) order: Vec<usize>,
}

/// The position of a node relative to the root or to a named node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Reached {
    /// The root itself.
    Root,
    /// A child of the root, which has no places. The fields are the positions, the number of children and
    /// the root's rules, as for `Below`.
    BelowRoot(Vec<usize>, usize, Vec<String>),
    /// A child of a named node. The fields are the parent's role, the positions of the child (empty for any
    /// one), the number of children, and the parent's rules (empty for any).
    Below(usize, Vec<usize>, usize, Vec<String>),
    /// The given node or any of its descendants; without a node, any node of the tree. The text lists the
    /// rules that the path must use, if it is restricted.
    Down(Option<Box<Reached>>, Option<String>),
}

impl<'a> Nodes<'a> {
    pub(super) fn of(system: &'a System, pattern: &'a Pattern) -> Nodes<'a> {
        let mut nodes = Nodes { system, pattern, order: Vec::new() };
        // In reverse postorder, every role follows its predecessors, except along back edges.
        let mut seen = BTreeSet::new();
        let mut post = Vec::new();
        let mut open: Vec<(usize, Vec<usize>)> = Vec::new();
        let mut roots: Vec<usize> = nodes.targets(0).into_iter().rev().collect();
        loop {
            let next = match open.last_mut() {
                Some((_, below)) => below.pop(),
                None => match roots.pop() {
                    Some(root) => Some(root),
                    None => break,
                },
            };
            match next {
                Some(role) if seen.insert(role) => open.push((role, nodes.next(role))),
                Some(_) => {}
                None => post.extend(open.pop().map(|(role, _)| role)),
            }
        }
        nodes.order = post.into_iter().rev().collect();
        nodes
    }

    /// The variants of a role that are not pass-throughs.
    pub(super) fn named_variants(&self, role: usize) -> impl Iterator<Item = &'a Variant> + Clone + use<'a> {
        self.pattern.roles[role].variants.iter().filter(|variant| !variant.is_pass())
    }

    fn passes(&self, role: usize) -> impl Iterator<Item = &'a Variant> + Clone + use<'a> {
        self.pattern.roles[role].variants.iter().filter(|variant| variant.is_pass())
    }

    /// The named roles among `role` and the roles that it reaches through pass-throughs.
    fn targets(&self, role: usize) -> BTreeSet<usize> {
        let seen = reachable([role], |role| self.passes(role).flat_map(Variant::roles));
        seen.into_iter().filter(|role| self.named_variants(*role).next().is_some()).collect()
    }

    /// The nearest named roles below `role`, in reverse order.
    fn next(&self, role: usize) -> Vec<usize> {
        let below = self.named_variants(role).flat_map(Variant::roles);
        let mut all = below.flat_map(|below| self.targets(below)).unique().collect_vec();
        all.reverse();
        all
    }

    /// The position of a named role in `order`, which has every role that `targets` returns for the root or
    /// below a named role.
    fn position(&self, role: usize) -> usize {
        let position = self.order.iter().position(|named| *named == role);
        position.unwrap_or_else(|| unreachable!("role {role} has no name"))
    }

    /// The name of a node. Letters that are names of component types are skipped, to avoid "A at A".
    pub(super) fn letter(&self, role: usize) -> String {
        let mut free = (0..)
            .map(letter)
            .filter(|name| self.system.types.iter().all(|component| component.name != *name));
        free.nth(self.position(role)).unwrap_or_else(|| unreachable!("there are infinitely many letters"))
    }

    /// The letters of the targets of `role`, as in `B` or `B or C`.
    pub(super) fn letters(&self, role: usize) -> String {
        let mut letters: Vec<String> =
            self.targets(role).into_iter().map(|target| self.letter(target)).collect();
        letters.sort();
        letters.join(" or ")
    }

    /// The positions of `role` relative to `from`, directly or through unnamed nodes.
    fn reached_from(&self, from: usize, role: usize) -> BTreeSet<Reached> {
        let mut rules: BTreeMap<(Vec<usize>, usize, bool, usize), BTreeSet<&str>> = BTreeMap::new();
        for variant in self.named_variants(from) {
            let mut positions: BTreeMap<(bool, usize), Vec<usize>> = BTreeMap::new();
            for (position, below) in variant.below.iter().enumerate() {
                let Some(below) = below.filter(|below| self.targets(*below).contains(&role)) else {
                    continue;
                };
                let is_direct = self.passes(below).next().is_none();
                positions.entry((is_direct, below)).or_default().push(position);
            }
            for ((is_direct, below), positions) in positions {
                let key = (positions, variant.below.len(), is_direct, below);
                rules.entry(key).or_default().insert(&variant.rule);
            }
        }
        let all: BTreeSet<&str> = self.named_variants(from).map(|variant| variant.rule.as_str()).collect();
        let found = rules.into_iter().map(|((positions, count, is_direct, below), rules)| {
            // Rules without children need not be ruled out explicitly.
            let can_lead = |rule: &&&str| {
                let mut known = self.system.rules.iter().filter(|known| known.label == ***rule);
                known.any(|known| known.predicate_atoms().count() > 0)
            };
            let is_all = all.iter().filter(can_lead).all(|rule| rules.contains(rule));
            let rules = if is_all { Vec::new() } else { rules.into_iter().map(str::to_owned).collect() };
            let at = Reached::Below(from, positions, count, rules);
            if is_direct { at } else { Reached::Down(Some(Box::new(at)), self.only_by(below)) }
        });
        one_of(found.collect())
    }

    /// The positions of `role` among the children of the root. Each lists the root's rules, unless it applies
    /// to every rule that has children.
    fn below_root(&self, role: usize) -> Vec<Reached> {
        let mut rules: BTreeMap<(usize, usize), BTreeSet<String>> = BTreeMap::new();
        for variant in self.passes(0) {
            for at in variant.below.iter().positions(|child| *child == Some(role)) {
                rules.entry((at, variant.below.len())).or_default().insert(with_starts(variant));
            }
        }
        let all = rules_of(self.system, &self.pattern.roles[0].predicate);
        let found = rules.into_iter().map(|((at, count), rules)| {
            let is_all =
                all.iter().all(|rule| rule.predicate_atoms().count() == 0 || rules.contains(&rule.label));
            Reached::BelowRoot(vec![at], count, if is_all { Vec::new() } else { Vec::from_iter(rules) })
        });
        found.collect()
    }

    /// The positions of `role` relative to the root and earlier letters, and its positions relative to
    /// itself.
    fn reached(&self, role: usize) -> (BTreeSet<Reached>, BTreeSet<Reached>) {
        let mut forward = BTreeSet::new();
        if self.targets(0).contains(&role) {
            let is_short = self.named_variants(0).next().is_none()
                && self
                    .passes(0)
                    .flat_map(|variant| variant.below.iter().flatten())
                    .all(|child| self.passes(*child).next().is_none());
            match self.passes(0).next() {
                None => {
                    forward.insert(Reached::Root);
                }
                Some(_) if is_short => forward.extend(self.below_root(role)),
                Some(_) => {
                    forward.insert(Reached::Down(None, self.only_by(0)));
                }
            }
        }
        forward = one_of(forward);
        for from in &self.order[..self.position(role)] {
            forward.extend(self.reached_from(*from, role));
        }
        (forward, self.reached_from(role, role))
    }

    /// The earlier roles that recur below `role`, with their positions.
    fn leads_back(&self, role: usize) -> Vec<(usize, BTreeSet<Reached>)> {
        let earlier = self.order.iter().copied().take_while(|earlier| *earlier != role);
        let all = earlier.map(|earlier| (earlier, self.reached_from(role, earlier)));
        all.filter(|(_, reached)| !reached.is_empty()).collect()
    }

    /// Lists the rules that a path down from `role` may use. Returns `None` if the path is unrestricted,
    /// which means that all nodes of one predicate can take the same named roles.
    fn only_by(&self, role: usize) -> Option<String> {
        let start = (self.pattern.roles[role].predicate.as_str(), BTreeSet::from([role]));
        let mut known = vec![start];
        let mut position = 0;
        let mut is_free = true;
        let mut offers: BTreeMap<&str, BTreeSet<(usize, &str)>> = BTreeMap::new();
        let mut used: BTreeSet<(&str, usize, usize)> = BTreeSet::new();
        while let Some((predicate, roles)) = known.get(position).cloned() {
            position += 1;
            let own = roles.iter().flat_map(|from| {
                self.named_variants(*from).map(move |variant| (*from, variant.rule.as_str()))
            });
            let own: BTreeSet<(usize, &str)> = own.collect();
            is_free &= *offers.entry(predicate).or_insert_with(|| own.clone()) == own;
            for rule in rules_of(self.system, predicate) {
                let calls: Vec<_> = rule.predicate_atoms().collect();
                for (at, call) in calls.iter().enumerate() {
                    let passes = roles.iter().flat_map(|from| self.passes(*from));
                    let passes = passes.filter(|variant| variant.rule == rule.label);
                    let free = passes.clone().filter(|variant| variant.starts.is_empty());
                    let next: BTreeSet<usize> =
                        free.filter_map(|variant| variant.below.get(at).copied()?).collect();
                    if passes.filter_map(|variant| variant.below.get(at).copied()?).next().is_some() {
                        used.insert((&rule.label, at, calls.len()));
                    }
                    let next = (self.system.predicates[call.predicate].name.as_str(), next);
                    if !known.contains(&next) {
                        known.push(next);
                    }
                }
            }
        }
        let words = used.into_iter().map(|(rule, at, count)| match count {
            1 => rule.to_owned(),
            _ => format!("{rule} ({} child)", ordinal(at)),
        });
        (!is_free).then(|| words.collect::<Vec<_>>().join(" or "))
    }

    /// The definition of each named node, one per line.
    pub(super) fn lines(&self) -> Vec<String> {
        let mut lines: Vec<String> = (self.order.iter())
            .map(|role| format!("{}: {}", self.letter(*role), self.where_is(*role)))
            .collect();
        if self.is_ambiguous() {
            let together = "(all such nodes are counted together)";
            let note = if self.is_one_set() { together } else { "(each choice of nodes gives an invariant)" };
            lines.push(note.to_owned());
        }
        lines
    }

    fn where_is(&self, role: usize) -> String {
        let (forward, own) = self.reached(role);
        // "Any node" ranges over several predicates, so its rules are always listed.
        let is_far = forward.iter().chain(&own).any(|position| matches!(position, Reached::Down(..)));
        let by = if is_far { Some(self.rules(role)) } else { self.by(role) };
        // If the position is unrestricted, the rules go into the phrase "any node".
        let is_any = matches!(Vec::from_iter(&forward)[..], [Reached::Down(..)]);
        let places = forward.iter().map(|position| self.phrase(position)).join(" or ");
        let mut text = match by {
            Some(by) if is_any => places.replacen("any node", &format!("any node with rule {by}"), 1),
            // If other nodes have conditions, put this node's rules first, so that the two are not confused.
            Some(by) if places.contains(" has rule ") => format!("a node with rule {by}, namely {places}"),
            Some(by) => format!("{places}, with rule {by}"),
            None => places,
        };
        let own: Vec<String> = own.iter().map(|position| self.below_it(position)).collect();
        if !own.is_empty() {
            text = format!("{text}; and recursively {}", own.join(" or "));
        }
        for (earlier, reached) in self.leads_back(role) {
            let reached: Vec<String> = reached.iter().map(|position| self.below_it(position)).collect();
            text = format!("{text}; {} may be {} again", reached.join(" or "), self.letter(earlier));
        }
        text
    }

    /// The rules of a named node, unless it may use any rule of its predicate.
    fn by(&self, role: usize) -> Option<String> {
        let words: BTreeSet<String> = self.named_variants(role).map(with_starts).collect();
        let all = rules_of(self.system, &self.pattern.roles[role].predicate);
        let is_free = all.iter().all(|rule| words.contains(&rule.label));
        (!is_free).then(|| self.rules(role))
    }

    /// The rules of a named node.
    fn rules(&self, role: usize) -> String {
        let words: BTreeSet<String> = self.named_variants(role).map(with_starts).collect();
        Vec::from_iter(words).join(" or ")
    }

    fn phrase(&self, reached: &Reached) -> String {
        match reached {
            Reached::Root => "the root".to_owned(),
            Reached::BelowRoot(positions, count, rules) => {
                format!("{} of the root{}", which(positions, *count), condition("the root", rules))
            }
            Reached::Below(from, positions, count, rules) => {
                let name = self.letter(*from);
                format!("{} of {name}{}", which(positions, *count), condition(&name, rules))
            }
            Reached::Down(at, only) => {
                let at = at.as_ref().map(|at| format!(" at or below {}", self.phrase(at)));
                let only = only.as_ref().map(|only| format!(" (on a path through {only})"));
                format!("any node{}{}", at.unwrap_or_default(), only.unwrap_or_default())
            }
        }
    }

    /// Like [`Nodes::phrase`], relative to the node that is being defined.
    fn below_it(&self, reached: &Reached) -> String {
        match reached {
            Reached::Root | Reached::BelowRoot(..) => "the root".to_owned(),
            Reached::Below(_, positions, count, rules) => {
                format!("{} of such a node{}", which(positions, *count), condition("that node", rules))
            }
            Reached::Down(at, only) => {
                let at = at.as_ref().map(|at| format!(" at or below {}", self.below_it(at)));
                let only = only.as_ref().map(|only| format!(" (on a path through {only})"));
                format!("any node{}{}", at.unwrap_or_default(), only.unwrap_or_default())
            }
        }
    }

    /// Whether a tree has at most one set of the pattern, because no node matches two variants.
    fn is_one_set(&self) -> bool {
        let excludes = |first: &Variant, other: &Variant| {
            let mut starts = first.starts.iter();
            starts.any(|start| {
                let same = other.starts.iter().find(|other| other.variable == start.variable);
                same.is_some_and(|same| !same.states.iter().any(|state| start.states.contains(state)))
            })
        };
        self.pattern.roles.iter().all(|role| {
            let later = |at: usize| role.variants[at + 1..].iter();
            let mut variants = role.variants.iter().enumerate();
            variants
                .all(|(at, first)| later(at).all(|other| first.rule != other.rule || excludes(first, other)))
        })
    }

    /// Whether the definitions leave open if the matching nodes are counted together or one choice at a time.
    fn is_ambiguous(&self) -> bool {
        let reached = self.order.iter().flat_map(|role| {
            let (forward, own) = self.reached(*role);
            forward.into_iter().chain(own)
        });
        let far = reached.filter(|position| matches!(position, Reached::Down(..))).collect_vec();
        let is_all_below = matches!(far[..], [Reached::Down(Some(_), _)]) && self.is_one_set();
        let chooses = |role: &usize| {
            let rules: BTreeSet<_> =
                self.named_variants(*role).map(|variant| (&variant.rule, &variant.starts)).collect();
            rules.len() < self.named_variants(*role).count()
        };
        let near = self.order.iter().flat_map(|role| self.reached(*role).0);
        let near: Vec<_> = near.filter(|position| matches!(position, Reached::BelowRoot(..))).collect();
        let is_one_of = matches!(&near[..], [Reached::BelowRoot(positions, 2.., _)] if positions.is_empty());
        far.len() > 1 || is_all_below || near.len() > 1 || is_one_of || self.order.iter().any(chooses)
    }
}

/// The condition that `node` has one of `rules`. It is empty if no rules are listed.
fn condition(node: &str, rules: &[String]) -> String {
    match rules.is_empty() {
        true => String::new(),
        false => format!(" (if {node} has rule {})", rules.join(" or ")),
    }
}

/// Replaces a complete list of alternative child positions by "one of the children".
fn one_of(reached: BTreeSet<Reached>) -> BTreeSet<Reached> {
    let any = |position: &Reached| match position {
        Reached::BelowRoot(positions, count, rules) if positions.len() == 1 => {
            Some(Reached::BelowRoot(Vec::new(), *count, rules.clone()))
        }
        Reached::Below(from, positions, count, rules) if positions.len() == 1 => {
            Some(Reached::Below(*from, Vec::new(), *count, rules.clone()))
        }
        _ => None,
    };
    let merged = reached.iter().map(|position| match (any(position), position) {
        (Some(any_of), Reached::BelowRoot(_, count, _) | Reached::Below(_, _, count, _)) => {
            let like = reached.iter().filter(|other| any(other).as_ref() == Some(&any_of)).count();
            if *count > 1 && like == *count { any_of } else { position.clone() }
        }
        _ => position.clone(),
    });
    merged.collect()
}

/// The rule of a variant, followed by its conditions on initial states.
pub(super) fn with_starts(variant: &Variant) -> String {
    let starts = variant
        .starts
        .iter()
        .map(|start| format!("{} starts in {}", start.variable, start.states.join(" or ")));
    let starts: Vec<String> = starts.collect();
    match starts.is_empty() {
        true => variant.rule.clone(),
        false => format!("{} where {}", variant.rule, starts.join(" and ")),
    }
}

/// Describes child positions, as in `the first child` or `both children`.
pub(super) fn which(positions: &[usize], count: usize) -> String {
    match (positions, count) {
        (_, 1) => "the child".to_owned(),
        ([], _) => "any one child".to_owned(),
        ([position], _) => format!("the {} child", ordinal(*position)),
        (all, 2) if all.len() == 2 => "both children".to_owned(),
        (all, count) if all.len() == count => "all children".to_owned(),
        (all, _) => {
            let words: Vec<String> = all.iter().map(|position| ordinal(*position)).collect();
            format!("the {} child", words.join(" and the "))
        }
    }
}

fn ordinal(position: usize) -> String {
    match ["first", "second", "third", "fourth"].get(position) {
        Some(word) => (*word).to_owned(),
        None => format!("{}th", position + 1),
    }
}

/// The name of the node with this number: `A`, `B` and so on.
fn letter(number: usize) -> String {
    match u8::try_from(number) {
        Ok(number @ 0..26) => char::from(b'A' + number).to_string(),
        _ => format!("N{number}"),
    }
}
