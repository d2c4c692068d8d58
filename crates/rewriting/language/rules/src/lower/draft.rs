//! Drafts: rules whose names are resolved, but which may still be invalid.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::component::Components;
use crate::component::{PortId, TypeId};
use crate::quantified_interaction::{Quantified, Quantifier, Region, Side};
use crate::rule::{AppliedLink, LinkId, PatternGroupId, PredicateId, RuleId, VariableId};
use paramcheck_rewriting_syntax::ast;

/// The whole model except its properties, with names resolved.
pub(crate) struct Draft<'a> {
    /// The component types.
    pub(crate) components: Components<'a>,
    /// The pattern groups, including empty ones.
    pub(crate) groups: Groups<'a>,
    /// The predicates that have a rule, in the order of their first rules.
    pub(crate) predicates: IndexVec<PredicateId, PredicateDraft<'a>>,
    /// The predicates by name.
    pub(crate) predicate_named: FxHashMap<&'a str, PredicateId>,
    /// The rules, one per alternative.
    pub(crate) rules: IndexVec<RuleId, RuleDraft<'a>>,
    /// The links that rules use directly.
    pub(crate) used_links: FxHashSet<LinkId>,
    /// The root predicate.
    pub(crate) root: Option<PredicateId>,
}

/// A predicate that has at least one rule.
pub(crate) struct PredicateDraft<'a> {
    /// The name in the head of its first rule.
    pub(crate) head: &'a Ident,
    /// The number of parameters in its first rule.
    pub(crate) arity: usize,
    /// The differing numbers of parameters in its other rules. Each has been reported at its rule.
    pub(crate) other_arities: Vec<usize>,
    /// The rules of the predicate.
    pub(crate) rules: Vec<RuleId>,
}

/// One alternative of a rule.
pub(crate) struct RuleDraft<'a> {
    /// The predicate that the rule rewrites.
    pub(crate) head: PredicateId,
    /// The source rule that contains this alternative.
    pub(crate) syntax: &'a ast::Rule,
    /// The source of this alternative.
    pub(crate) body: &'a ast::Body,
    /// The number of variables that are parameters.
    pub(crate) parameter_count: usize,
    /// The variables: parameters first, then those bound by `new`, then unbound ones.
    pub(crate) variables: IndexVec<VariableId, VariableDraft<'a>>,
    /// The atoms in source order.
    pub(crate) atoms: Vec<AtomDraft<'a>>,
    /// The interactions, with links expanded and duplicates removed.
    pub(crate) interactions: Vec<InteractionDraft>,
    /// The patterns, with links expanded and duplicates removed.
    pub(crate) patterns: Vec<PatternDraft<'a>>,
    /// The applications of links, with duplicates removed.
    pub(crate) links: Vec<AppliedLink>,
}

/// A variable of a rule or a parameter of a link.
#[derive(Clone, Copy)]
pub(crate) struct VariableDraft<'a> {
    /// The name at the binding site, or at the first use of an unbound variable.
    pub(crate) name: &'a Ident,
    /// Whether the variable is a parameter or is bound by `new`.
    pub(crate) is_bound: bool,
}

/// An atom of a rule.
pub(crate) struct AtomDraft<'a> {
    /// The component type or predicate that the atom refers to.
    pub(crate) target: Target,
    /// The arguments.
    pub(crate) arguments: Vec<VariableId>,
    /// Whether the arguments do not fit the target. Later passes then assume nothing about them.
    pub(crate) is_broken: bool,
    /// The atom as written.
    pub(crate) syntax: &'a ast::Atom,
}

/// The definition that an atom refers to.
pub(crate) enum Target {
    /// A component type.
    Instance(TypeId),
    /// A predicate.
    Predicate(PredicateId),
    /// An unknown name.
    Unknown,
}

/// An interaction.
#[derive(Clone)]
pub(crate) struct InteractionDraft {
    /// The named participants.
    pub(crate) participants: Vec<Participant>,
    /// The `all` and `some` participants.
    pub(crate) quantified: Vec<QuantifiedDraft>,
    /// The outermost link use that it was expanded from.
    pub(crate) link: Option<crate::rule::NamedLink>,
    /// The span of the interaction, or of the link use that it was expanded from.
    pub(crate) span: Span,
}

/// A named participant of an interaction: a port applied to a variable.
#[derive(Clone, Copy)]
pub(crate) struct Participant {
    /// The port.
    pub(crate) port: PortId,
    /// The variable.
    pub(crate) variable: VariableId,
    /// The span in the rule, or in the link that is being expanded.
    pub(crate) span: Span,
    /// The span in the link that the participant was expanded from, if any.
    pub(crate) link: Option<Span>,
}

/// A quantified participant.
#[derive(Clone)]
pub(crate) struct QuantifiedDraft {
    /// `all` or `some`.
    pub(crate) quantifier: Quantifier,
    /// The port.
    pub(crate) port: PortId,
    /// The region.
    pub(crate) region: RegionDraft,
    /// The span of the participant, in a rule or in a link.
    pub(crate) span: Span,
    /// The span of the link use that the participant was expanded from, if any.
    pub(crate) link_use: Option<Span>,
}

/// A [`Region`] whose side refers to a variable instead of an atom, because a link has no atoms.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum RegionDraft {
    /// The positions of the atoms, in ascending order.
    In(Vec<usize>),
    /// `left of x within P`
    Around { side: Option<(Side, VariableId)>, within: Option<PredicateId> },
}

impl RuleDraft<'_> {
    /// Returns the quantified participants of all interactions of the rule.
    pub(crate) fn quantified(&self) -> impl Iterator<Item = &QuantifiedDraft> {
        self.interactions.iter().flat_map(|interaction| &interaction.quantified)
    }

    /// Resolves a quantified participant against the atoms of this rule. Returns `None` if no instance atom
    /// creates the variable after `left of` or `right of`.
    pub(crate) fn place(&self, draft: &QuantifiedDraft) -> Option<Quantified> {
        let region = match draft.region {
            RegionDraft::In(ref atoms) => Region::In(atoms.clone()),
            RegionDraft::Around { side: None, within } => Region::Around { side: None, within },
            RegionDraft::Around { side: Some((side, variable)), within } => {
                let creates = |atom: &AtomDraft| {
                    matches!(atom.target, Target::Instance(..)) && atom.arguments == [variable]
                };
                Region::Around { side: Some((side, self.atoms.iter().position(creates)?)), within }
            }
        };
        Some(Quantified { quantifier: draft.quantifier, port: draft.port, region })
    }
}

/// Numbers the predicates in the order of their first rules. Links need this table before any rule is
/// drafted.
pub(super) fn predicates_by_name(model: &ast::Model) -> FxHashMap<&str, PredicateId> {
    let mut named = FxHashMap::default();
    for item in &model.items {
        if let ast::Item::Rule(rule) = item {
            let next = PredicateId::new(named.len());
            named.entry(rule.head.text.as_str()).or_insert(next);
        }
    }
    named
}

/// A pattern.
#[derive(Clone)]
pub(crate) struct PatternDraft<'a> {
    /// The group that the pattern belongs to.
    pub(crate) group: PatternGroupId,
    /// The conditions, which must all hold at once.
    pub(crate) conditions: Vec<Condition<'a>>,
    /// The span of the pattern, or of the link use that it was expanded from.
    pub(crate) span: Span,
}

/// A condition of a pattern: a state applied to a variable.
#[derive(Clone, Copy)]
pub(crate) struct Condition<'a> {
    /// The component type before the dot, if any.
    pub(crate) component: Option<TypeId>,
    /// The name of a state of that type, or of any type if there is no qualifier.
    pub(crate) state: &'a str,
    /// The variable.
    pub(crate) variable: VariableId,
    /// The span in the rule, or in the link that is being expanded.
    pub(crate) span: Span,
    /// The span in the link that the condition was expanded from, if any.
    pub(crate) link: Option<Span>,
}

/// The pattern groups that occur in the model, in source order.
pub(crate) struct Groups<'a> {
    /// The name of each group and the span of its first occurrence.
    pub(crate) groups: IndexVec<PatternGroupId, (&'a str, Span)>,
    /// The groups by name.
    pub(crate) named: FxHashMap<&'a str, PatternGroupId>,
}

/// The name of the group that collects all unnamed patterns.
pub(super) const FORBIDDEN: &str = "forbidden";

impl<'a> Groups<'a> {
    /// Collects the groups of all `forbid` clauses.
    pub(crate) fn collect(model: &'a ast::Model) -> Self {
        let mut groups = Groups { groups: IndexVec::new(), named: FxHashMap::default() };
        for forbid in model.items.iter().flat_map(forbids) {
            let (name, span) = group_name(forbid);
            let list = &mut groups.groups;
            groups.named.entry(name).or_insert_with(|| list.push((name, span)));
        }
        groups
    }

    /// Returns the group of a `forbid` clause.
    pub(crate) fn of(&self, forbid: &ast::Forbid) -> Option<PatternGroupId> {
        self.named.get(group_name(forbid).0).copied()
    }
}

/// Returns all `forbid` clauses of an item.
pub(super) fn forbids(item: &ast::Item) -> Vec<&ast::Forbid> {
    match item {
        ast::Item::Rule(rule) => rule.bodies.iter().flat_map(|body| &body.forbids).collect(),
        ast::Item::Link(link) => link.forbids.iter().collect(),
        _ => Vec::new(),
    }
}

/// Returns the name of a clause's group, and the span to show in diagnostics.
pub(super) fn group_name(forbid: &ast::Forbid) -> (&str, Span) {
    forbid.name.as_ref().map_or((FORBIDDEN, forbid.span), |name| (&name.text, name.span))
}

impl Draft<'_> {
    /// Removes the groups that have no pattern in any rule, because their patterns occur only in unused
    /// links.
    pub(crate) fn prune_groups(&mut self) {
        let mut is_used: IndexVec<PatternGroupId, bool> = self.groups.groups.iter().map(|_| false).collect();
        for pattern in self.rules.iter().flat_map(|rule| &rule.patterns) {
            is_used[pattern.group] = true;
        }
        let mut pruned = Groups { groups: IndexVec::new(), named: FxHashMap::default() };
        let mut renamed = IndexVec::new();
        for (id, &(name, span)) in self.groups.groups.enumerate() {
            let new = is_used[id].then(|| pruned.groups.push((name, span)));
            if let Some(new) = new {
                pruned.named.insert(name, new);
            }
            renamed.push(new);
        }
        for pattern in self.rules.iter_mut().flat_map(|rule| &mut rule.patterns) {
            let new: &Option<PatternGroupId> = &renamed[pattern.group];
            pattern.group = new.unwrap_or(pattern.group);
        }
        self.groups = pruned;
    }
}
