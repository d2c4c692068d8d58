//! Builds the architecture of an embedded system. Each rule keeps only the leaders of the groups that it creates.
//!
//! The members of a group that take part in one interaction become one participant, on a port that combines theirs.
//! A component whose state is shared leaves its move to another participant.

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_rewriting_model::component::{ComponentType, PortId, State, StateId, Transition, TypeId};
use paramcheck_rewriting_model::quantified_interaction::{Quantified, Quantifier, Region};
use paramcheck_rewriting_model::rule::{
    AppliedLink, Atom, InstanceAtom, Interaction, Link, LinkId, PredicateAtom, Rule, RuleId, VariableId,
};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};
use rustc_hash::FxBuildHasher;

use super::layout::Layout;

/// A transition that a type of the system takes on a port.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Move {
    pub(super) ty: TypeId,
    pub(super) port: PortId,
}

/// Types of the system, each with initial states.
type Start = Vec<(TypeId, Vec<StateId>)>;

/// The special initial states, each with the atoms of the architecture that have them.
type Starts = IndexMap<Start, Vec<(RuleId, VariableId)>, FxBuildHasher>;

/// The architecture, and the meaning of its ports.
pub(super) struct Rewritten {
    /// If the layout is regrouped, it has one link for each pattern, in order, which relates the pattern's [`hosts`].
    pub(super) architecture: System,
    /// The ports of each type, with their moves.
    pub(super) ports: Vec<(PortId, TypeId, Vec<Move>)>,
    pub(super) starts: Starts,
}

struct Rewriter<'a> {
    system: &'a System,
    layout: &'a Layout,
    names: IndexVec<PortId, String>,
    combined: IndexMap<(TypeId, Vec<Move>), PortId, FxBuildHasher>,
    starts: Starts,
    links: IndexVec<LinkId, Link>,
    /// The ports of each type of the protocol.
    loops: IndexVec<TypeId, Vec<PortId>>,
}

/// Returns the type of a variable in a regrouped layout, in which it has only one.
pub(super) fn type_of(rule: &Rule, variable: VariableId) -> TypeId {
    rule.variables[variable].types[0]
}

/// Returns the variable of the leader of the component that `variable` is bound to.
pub(super) fn leader(layout: &Layout, rule: &Rule, variable: VariableId) -> VariableId {
    let Some(own) = rule.instance_atoms().find(|atom| atom.variable == variable) else { return variable };
    let leader = layout.leader(own.component);
    let other = rule.instance_atoms().find(|atom| atom.component == leader && leader != own.component);
    other.map_or(variable, |atom| atom.variable)
}

/// Returns the leaders of `variables` that have variables of their own, or else the first.
pub(super) fn hosts(
    layout: &Layout,
    rule: &Rule,
    variables: impl Iterator<Item = VariableId>,
) -> Vec<VariableId> {
    let leaders = variables.map(|variable| leader(layout, rule, variable)).unique();
    let (shared, own): (Vec<_>, Vec<_>) =
        leaders.partition(|own| layout.homes[type_of(rule, *own)].is_shared);
    if own.is_empty() { shared.into_iter().take(1).collect() } else { own }
}

/// Rewrites the rules. Returns `None` if a quantifier would cover only a part of a group.
pub(super) fn rewrite(system: &System, layout: &Layout) -> Option<Rewritten> {
    let mut own = Rewriter {
        system,
        layout,
        names: system.ports.clone(),
        combined: IndexMap::default(),
        starts: IndexMap::default(),
        links: IndexVec::new(),
        loops: layout.groups.iter().map(|_| Vec::new()).collect(),
    };
    let rules: IndexVec<_, _> = system.rules.indices().map(|rule| own.rule(rule)).collect::<Option<_>>()?;
    let interactions = || rules.iter().flat_map(|rule: &Rule| &rule.interactions);
    let named = interactions().flat_map(|own| &own.participants).map(|(port, _)| *port);
    let used = named.chain(interactions().flat_map(|own| &own.quantified).map(|term| term.port));
    let mut ports =
        own.combined.iter().map(|((host, moves), port)| (*port, *host, moves.clone())).collect_vec();
    for port in used.sorted().dedup().filter(|port| port.index() < system.ports.len()) {
        ports.extend(own.holders(port).map(|ty| (port, layout.homes[ty].host, vec![Move { ty, port }])));
    }
    ports.iter().for_each(|(port, host, _)| own.loops[*host].push(*port));
    let mut predicates = system.predicates.clone();
    predicates.iter_mut().flat_map(|it| &mut it.parameters).for_each(|it| own.retype(&mut it.types));
    let architecture = System {
        types: layout.groups.indices().map(|host| own.component_type(host)).collect(),
        ports: own.names,
        links: own.links,
        predicates,
        rules,
        errors: IndexVec::new(),
        definitions: Vec::new(),
        lives: Vec::new(),
        fairness: Default::default(),
        ..system.clone()
    };
    Some(Rewritten { architecture, ports, starts: own.starts })
}

impl<'a> Rewriter<'a> {
    /// Returns the types of the system that have a port.
    fn holders(&self, port: PortId) -> impl Iterator<Item = TypeId> + use<'a> {
        let types = &self.system.types;
        types.indices().filter(move |ty| types[*ty].transitions.iter().any(|own| own.port == Some(port)))
    }

    fn retype(&self, types: &mut Vec<TypeId>) {
        *types = types.iter().map(|ty| self.layout.homes[*ty].host).sorted().dedup().collect();
    }

    /// Returns a type with one self-loop for each port. A group is named after a predicate that creates it.
    fn component_type(&self, host: TypeId) -> ComponentType {
        let system = self.system;
        let group = &self.layout.groups[host];
        let first = StateId::new(0);
        let creates =
            |rule: &&Rule| group.len() > 1 && rule.instance_atoms().any(|own| own.component == group[0]);
        let creator = system.rules.iter().rfind(creates).map(|rule| &system.predicates[rule.head].name);
        let is_free = |name: &&String| {
            self.layout.groups.iter().filter(|other| other.len() > 1).count() == 1
                && system.types.iter().all(|ty| ty.name != **name)
        };
        let states = match self.layout.is_regrouped {
            true => [State { name: String::new(), is_final: true }].into_iter().collect(),
            false => system.types[group[0]].states.clone(),
        };
        let ports = self.loops[host].iter().sorted().dedup();
        ComponentType {
            name: creator.filter(is_free).unwrap_or(&system.types[group[0]].name).clone(),
            states,
            initial: vec![first],
            transitions: ports.map(|port| Transition { from: first, port: Some(*port), to: first }).collect(),
        }
    }

    fn rule(&mut self, id: RuleId) -> Option<Rule> {
        let rule = &self.system.rules[id];
        let layout = self.layout;
        let mut interactions = match layout.is_regrouped {
            true => {
                rule.interactions.iter().map(|own| self.interaction(rule, own)).collect::<Option<Vec<_>>>()?
            }
            false => rule.interactions.iter().cloned().collect(),
        };

        // Only the leaders remain, so variables and atoms get new numbers.
        let is_leader = |variable: &VariableId| leader(layout, rule, *variable) == *variable;
        let kept = rule.variables.indices().filter(is_leader).collect_vec();
        let variable = |old: VariableId| VariableId::new(kept.partition_point(|own| *own < old));
        let is_kept = |atom: &&Atom| atom.variables().iter().all(is_leader);
        let position = |old: usize| rule.atoms[..old].iter().filter(is_kept).count();
        for Interaction { participants, quantified, .. } in &mut interactions {
            participants.iter_mut().for_each(|(_, own)| *own = variable(*own));
            for term in quantified {
                match &mut term.region {
                    Region::In(atoms) => atoms.iter_mut().for_each(|atom| *atom = position(*atom)),
                    Region::Around { side: Some((_, atom)), .. } => {
                        let anchor = [leader(layout, rule, rule.atoms[*atom].variables()[0])];
                        let creates =
                            |own: &Atom| matches!(own, Atom::Instance(_)) && own.variables() == anchor;
                        *atom = position(rule.atoms.iter().position(creates)?);
                    }
                    Region::Around { side: None, .. } => {}
                }
            }
        }

        // Initial states become initial values, and patterns become links.
        for atom in rule.instance_atoms().filter(|atom| is_leader(&atom.variable)) {
            let start = self.start(rule, atom);
            if !start.is_empty() {
                self.starts.entry(start).or_default().push((id, variable(atom.variable)));
            }
        }
        let mut links = Vec::new();
        for pattern in rule.patterns.iter().filter(|_| layout.is_regrouped) {
            let hosts = hosts(layout, rule, pattern.conditions.iter().map(|(tested, _)| *tested));
            let name = format!("{}_{}", self.system.pattern_groups[pattern.group], self.links.len());
            let link = self.links.push(Link { name, arity: hosts.len() });
            links.push(AppliedLink { link, arguments: hosts.into_iter().map(variable).collect() });
        }

        let atom = |atom: &Atom| match atom {
            Atom::Instance(own) => Atom::Instance(InstanceAtom {
                component: layout.homes[own.component].host,
                initial: vec![StateId::new(0)],
                variable: variable(own.variable),
            }),
            Atom::Predicate(call) => Atom::Predicate(PredicateAtom {
                arguments: call.arguments.iter().copied().map(variable).collect(),
                ..*call
            }),
        };
        let mut variables: IndexVec<_, _> = kept.iter().map(|own| rule.variables[*own].clone()).collect();
        variables.iter_mut().for_each(|own| self.retype(&mut own.types));
        Some(Rule {
            variables,
            atoms: rule.atoms.iter().filter(is_kept).map(atom).collect(),
            interactions: interactions.into_iter().collect(),
            patterns: rule.patterns.iter().filter(|_| !layout.is_regrouped).cloned().collect(),
            links,
            ..rule.clone()
        })
    }

    /// Returns the special initial states that the group of a leader has in this rule.
    fn start(&self, rule: &Rule, atom: &InstanceAtom) -> Start {
        let layout = self.layout;
        let members = rule.instance_atoms().filter(|own| leader(layout, rule, own.variable) == atom.variable);
        let special = members.filter(|own| own.initial != layout.initial[own.component]);
        special.map(|own| (own.component, own.initial.clone())).collect()
    }

    /// Regroups the participants of an interaction. Its variables and atoms keep their numbers.
    fn interaction(&mut self, rule: &Rule, interaction: &Interaction) -> Option<Interaction> {
        let layout = self.layout;
        let Interaction { participants, quantified, .. } = interaction;
        let host = |ty: TypeId| layout.homes[ty].host;
        let covered = quantified.iter().flat_map(|term| self.holders(term.port).map(move |ty| (ty, term)));
        let covered = covered.collect_vec();
        let is_anchored = |&(ty, term): &(TypeId, &Quantified)| match term.region {
            Region::Around { side: Some((_, atom)), .. } => {
                let anchor = type_of(rule, rule.atoms[atom].variables()[0]);
                host(anchor) != host(ty) || anchor == ty
            }
            _ => true,
        };
        if !covered.iter().map(|(ty, _)| *ty).unique().map(host).all_unique()
            || !covered.iter().all(is_anchored)
        {
            return None;
        }
        let hosts = hosts(layout, rule, participants.iter().map(|(_, variable)| *variable));
        let mut moves = vec![Vec::new(); hosts.len()];
        for &(port, variable) in participants {
            let position = hosts.iter().position(|own| *own == leader(layout, rule, variable));
            moves[position.unwrap_or(0)].push(Move { ty: type_of(rule, variable), port });
        }
        let mut participants = Vec::new();
        for (variable, mut moves) in hosts.into_iter().zip(moves) {
            // A quantifier skips the participant, so its members that are not named need a move of their own.
            let own = host(type_of(rule, variable));
            let is_skipped = |ty: TypeId| host(ty) == own && moves.iter().all(|named| named.ty != ty);
            for &(ty, term) in covered.iter().filter(|(ty, _)| is_skipped(*ty)).collect_vec() {
                let is_total = term.quantifier == Quantifier::All
                    && term.region == Region::Around { side: None, within: None };
                moves.push(is_total.then_some(Move { ty, port: term.port })?);
            }
            let name = moves.iter().map(|own| &self.system.ports[own.port]).join("_");
            participants.push((
                *self.combined.entry((own, moves)).or_insert_with(|| self.names.push(name)),
                variable,
            ));
        }
        Some(Interaction { participants, quantified: quantified.clone(), link: None })
    }
}
