//! Cuts rules into junctions of one or two parts, and computes the possible effects of any context on the
//! slots of a symbol.
//!
//! Only the order of the parts comes from the certificate. In any order, each action belongs to exactly
//! one junction, and a variable is kept as long as it is needed.

use std::collections::{BTreeMap, BTreeSet};

use super::query::{Query, hold, malformed};
use crate::check::base::{Names, unpassed_parameters};
use crate::check::rejection::{Rejection, Section};
use crate::data::live::{Cut, RulePart, Symbol};
use paramcheck_model::component::{PortId, Transition};
use paramcheck_model::live::violation::Exclusion;
use paramcheck_model::rule::{Atom, InstanceAtom, InteractionId, Ownership, RuleId, VariableId};
use paramcheck_text::index::Idx;

/// A position in [`Grammar::contexts`]. Predicates come first, in their order.
pub(super) type SymbolId = usize;

/// The possible effects of contexts on the component in a slot.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Context {
    /// The context may create the component, and so contains its internal transitions.
    is_owner: bool,
    /// The context has the component in another part, which may use any port.
    is_sharing: bool,
    /// The ports with which the context's interactions name the component.
    ports: BTreeSet<PortId>,
}

impl Context {
    fn new(is_owner: bool) -> Context {
        Context { is_owner, is_sharing: is_owner, ports: BTreeSet::new() }
    }

    /// Whether a step of some context may name the component for this transition.
    pub(super) fn may_fire(&self, transition: &Transition) -> bool {
        transition.port.map_or(self.is_owner, |port| self.is_sharing || self.ports.contains(&port))
    }
}

/// A symbol in a rule, with the variable of each slot.
#[derive(Clone)]
pub(super) struct Piece {
    pub(super) symbol: SymbolId,
    pub(super) variables: Vec<VariableId>,
    /// Its position in the rule, if it is a predicate atom.
    pub(super) atom: Option<usize>,
}

/// Actions or an exclusion, which one junction decides.
pub(super) enum Unit<'a> {
    Interactions(Vec<InteractionId>),
    /// An exclusion, with the position and the variable of the atom that creates its first component unless it is local.
    Exclusion(&'a Exclusion, Option<(usize, VariableId)>),
}

/// Returns the units of a rule, each with its variables.
fn units<'a>(query: &'a Query<'a>, id: RuleId) -> Vec<(Unit<'a>, Vec<VariableId>)> {
    let (rule, mut all) = (&query.system.rules[id], Vec::new());
    for group in query.fairness.groups(query.system, id) {
        let variables =
            group.iter().flat_map(|own| rule.interactions[*own].participants.iter().map(|it| it.1)).collect();
        all.push((Unit::Interactions(group), variables));
    }
    for exclusion in query.exclusions() {
        let first = match exclusion {
            Exclusion::Local { rule, conditions } => {
                all.extend((*rule == id).then(|| {
                    (Unit::Exclusion(exclusion, None), conditions.iter().map(|own| own.0).collect())
                }));
                continue;
            }
            Exclusion::Pair { first, .. } => Some(first),
            Exclusion::Alone { own, .. } => own.as_ref(),
        };
        all.extend(rule.atoms.iter().enumerate().filter_map(|(position, atom)| {
            let Atom::Instance(InstanceAtom { component, variable, .. }) = *atom else { return None };
            first?
                .iter()
                .any(|own| own.0 == component)
                .then(|| (Unit::Exclusion(exclusion, Some((position, variable))), vec![variable]))
        }));
    }
    all
}

/// The steps that a junction adds to its parts.
pub(super) enum Adds<'a> {
    /// For a bare component: its internal transitions if the rule creates it, and none if it is borrowed.
    Leaf(Option<&'a InstanceAtom>),
    /// The units whose variables are first all present at this junction.
    Units(Vec<Unit<'a>>),
}

/// A step that combines one or two pieces into one.
pub(super) struct Junction<'a> {
    pub(super) rule: RuleId,
    pub(super) parts: Vec<Piece>,
    /// The junction's slots: the variables of its parts, ascending and without duplicates.
    pub(super) variables: Vec<VariableId>,
    pub(super) adds: Adds<'a>,
    pub(super) result: Piece,
}

impl Junction<'_> {
    /// The slot of one of its variables.
    pub(super) fn slot(&self, variable: VariableId) -> usize {
        self.variables.partition_point(|other| *other < variable)
    }

    /// Maps the slots of a part, or of the result, to the junction's slots.
    pub(super) fn slots(&self, piece: &Piece) -> Vec<usize> {
        piece.variables.iter().map(|variable| self.slot(*variable)).collect()
    }

    /// The slots of the first and of the second part that hold the same component.
    pub(super) fn shared(&self) -> Vec<[usize; 2]> {
        let [left, right] = &self.parts[..] else { return Vec::new() };
        let both =
            |(at, variable)| Some([left.variables.iter().position(|candidate| candidate == variable)?, at]);
        right.variables.iter().enumerate().filter_map(both).collect()
    }

    pub(super) fn units(&self) -> &[Unit<'_>] {
        if let Adds::Units(all) = &self.adds { all } else { &[] }
    }
}

/// All rules that occur, cut.
#[derive(Default)]
pub(super) struct Grammar<'a> {
    /// The context of each slot of each symbol.
    pub(super) contexts: Vec<Vec<Context>>,
    /// The symbols that the document may name. Its leaves are the bare components.
    pub(super) named: BTreeMap<Symbol, SymbolId>,
    /// The junctions. Every part is a predicate, a bare component or the result of an earlier junction.
    pub(super) junctions: Vec<Junction<'a>>,
}

impl<'a> Grammar<'a> {
    pub(super) fn of(query: &'a Query<'a>, names: &Names<'_>, cuts: &[Cut]) -> Result<Self, Rejection> {
        let mut grammar = Grammar::default();
        for predicate in query.system.predicates.iter() {
            let slots =
                predicate.parameters.iter().map(|parameter| parameter.ownership == Ownership::Borrowed);
            grammar.symbol(Some(Symbol::Predicate(predicate.name.clone())), slots);
        }
        let mut cuts =
            Section::Main.read_each("cuts", cuts, |cut| Ok((names.rule(&cut.rule)?, &cut.order)))?;
        cuts.sort_unstable();
        if !cuts.iter().map(|(rule, _)| rule).eq(&query.rules) {
            return Err(malformed("cuts", "each rule that occurs in an instance needs exactly one"));
        }
        for (rule, order) in cuts {
            let parts = grammar.parts(query, rule, order)?;
            grammar.join(query, rule, &parts)?;
        }
        while grammar.propagate_contexts(query)? {}
        Ok(grammar)
    }

    /// A new symbol, given for each slot whether it is borrowed.
    fn symbol(&mut self, name: Option<Symbol>, slots: impl IntoIterator<Item = bool>) -> SymbolId {
        let id = self.contexts.len();
        self.contexts.push(slots.into_iter().map(Context::new).collect());
        self.named.extend(name.map(|name| (name, id)));
        id
    }

    /// The parts of a rule in this order, with a junction for each leaf.
    fn parts(
        &mut self,
        query: &'a Query<'a>,
        id: RuleId,
        order: &[RulePart],
    ) -> Result<Vec<Piece>, Rejection> {
        let rule = &query.system.rules[id];
        let unpassed =
            unpassed_parameters(query.system, rule).map(|parameter| RulePart::Parameter(parameter.index()));
        let mut given = order.to_vec();
        given.sort_unstable();
        if given.is_empty() || !(0..rule.atoms.len()).map(RulePart::Atom).chain(unpassed).eq(given) {
            return Err(malformed(
                "cuts",
                format!("each part of rule {} must be listed exactly once", rule.label),
            ));
        }
        let mut leaf = |variable: VariableId, atom: Option<&'a InstanceAtom>| {
            let name =
                Symbol::Leaf { rule: rule.label.clone(), variable: rule.variables[variable].name.clone() };
            let variables = vec![variable];
            let [bare, result] = [Some(name), None].map(|name| Piece {
                symbol: self.symbol(name, [atom.is_none()]),
                variables: variables.clone(),
                atom: None,
            });
            let (parts, adds) = (vec![bare], Adds::Leaf(atom));
            self.junctions.push(Junction { rule: id, parts, variables, adds, result: result.clone() });
            result
        };
        let parts = order.iter().map(|part| match *part {
            RulePart::Parameter(position) => leaf(VariableId::new(position), None),
            RulePart::Atom(position) => match &rule.atoms[position] {
                Atom::Instance(atom) => leaf(atom.variable, Some(atom)),
                Atom::Predicate(call) => Piece {
                    symbol: call.predicate.index(),
                    variables: call.arguments.clone(),
                    atom: Some(position),
                },
            },
        });
        Ok(parts.collect())
    }

    /// Adds the junctions that build a rule's head from its parts.
    fn join(&mut self, query: &'a Query<'a>, id: RuleId, all: &[Piece]) -> Result<(), Rejection> {
        let rule = &query.system.rules[id];
        let mut waiting = units(query, id);
        let mut result = all[0].clone();
        for count in 2..=all.len().max(2) {
            let parts: Vec<Piece> = [result].into_iter().chain(all.get(count - 1).cloned()).collect();
            let mut is_borrowed = BTreeMap::new();
            for (variable, context) in
                parts.iter().flat_map(|part| part.variables.iter().zip(&self.contexts[part.symbol]))
            {
                *is_borrowed.entry(*variable).or_insert(true) &= context.is_owner;
            }
            query.spend(all.len() + waiting.len())?;
            hold(count, is_borrowed.len())?;
            let here = waiting
                .extract_if(.., |(_, variables)| variables.iter().all(|own| is_borrowed.contains_key(own)));
            let adds = Adds::Units(here.map(|(unit, _)| unit).collect());
            let parameters = (0..rule.parameter_count).map(VariableId::new);
            result = if count >= all.len() {
                Piece { symbol: rule.head.index(), variables: parameters.collect(), atom: None }
            } else {
                let later = all[count..].iter().flat_map(|part| part.variables.iter().copied());
                let named = waiting.iter().flat_map(|(_, variables)| variables).copied();
                let needed = parameters.chain(later).chain(named);
                let kept: BTreeMap<_, _> =
                    needed.filter_map(|variable| Some((variable, *is_borrowed.get(&variable)?))).collect();
                let name = Symbol::Prefix { rule: rule.label.clone(), parts: count };
                Piece {
                    symbol: self.symbol(Some(name), kept.values().copied()),
                    variables: kept.into_keys().collect(),
                    atom: None,
                }
            };
            let variables = is_borrowed.into_keys().collect();
            self.junctions.push(Junction { rule: id, parts, variables, adds, result: result.clone() });
        }
        Ok(())
    }

    /// Propagates contexts downward: the context of a part consists of the result's context, the interactions
    /// and the other part. Returns whether anything changed.
    fn propagate_contexts(&mut self, query: &Query<'_>) -> Result<bool, Rejection> {
        let mut has_changed = false;
        for junction in self.junctions.iter().rev() {
            query.spend(junction.variables.len())?;
            let mut around = vec![Context::default(); junction.variables.len()];
            for (slot, above) in
                junction.slots(&junction.result).into_iter().zip(&self.contexts[junction.result.symbol])
            {
                around[slot] = above.clone();
            }
            let groups = junction
                .units()
                .iter()
                .filter_map(|unit| if let Unit::Interactions(group) = unit { Some(group) } else { None });
            for (port, variable) in groups
                .flatten()
                .flat_map(|own| &query.system.rules[junction.rule].interactions[*own].participants)
            {
                around[junction.slot(*variable)].ports.insert(*port);
            }
            for [left, _] in junction.shared() {
                around[junction.slot(junction.parts[0].variables[left])].is_sharing = true;
            }
            for part in &junction.parts {
                for (slot, context) in junction.slots(part).into_iter().zip(&mut self.contexts[part.symbol]) {
                    let before = (context.is_sharing, context.ports.len());
                    context.is_sharing |= around[slot].is_sharing;
                    context.ports.extend(&around[slot].ports);
                    has_changed |= before != (context.is_sharing, context.ports.len());
                }
            }
        }
        Ok(has_changed)
    }
}
