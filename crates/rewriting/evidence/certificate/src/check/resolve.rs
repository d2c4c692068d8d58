//! Resolves the names in a proof to the ids of a model.
//!
//! This module rejects all malformed input, so that the closure check can assume there is none: unknown
//! names, component types that a parameter cannot have, states in the wrong order, and counts outside the
//! saturated range. It does not check the claims. A `refuting` entry whose counts can no longer lead to a
//! refutation is omitted, which is sound because a configuration with fewer claims is only harder to use.
//! Each [extension](super::extension) reads its own fields.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::rule::{PredicateId, Rule, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxHashMap;

use super::base::{
    Interner, LocalSet, Names, Tuple, TypedState, parameter_types, state, unpassed_parameters,
};
use super::kind::Kind;
use super::query::Query;
use super::rejection::Rejection;
use super::unobserved::Unobserved;
use crate::data::{self, ErrorState, Proof};

/// The number of a [`LocalSet`] in [`Resolved::parts`]; equal numbers, equal parts.
pub(super) type PartId = u32;

/// The part of a set of places that is visible at some variables.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Interface {
    /// The kind of invariant.
    pub(super) kind: Kind,
    /// The part of the set at each variable.
    pub(super) parts: Tuple<PartId>,
    /// The saturated number of its places that the components created so far mark initially.
    pub(super) initial: i64,
}

/// A listed set: an interface at the parameters of a predicate.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct ResolvedSet {
    pub(super) predicate: PredicateId,
    pub(super) interface: Interface,
}

/// A position in [`Resolved::sets`].
pub(super) type ResolvedSetId = usize;

/// A claim of a configuration: a set, and how many of its places are marked.
#[derive(Clone, Debug)]
pub(super) struct MarkedCount {
    /// Its position in the configuration's `refuting`.
    pub(super) position: usize,
    /// The set.
    pub(super) set: ResolvedSetId,
    /// The saturated marked count, or the change.
    pub(super) marked: i64,
}

/// A configuration.
#[derive(Clone, Debug)]
pub(super) struct ResolvedConfiguration {
    /// The predicate.
    pub(super) predicate: PredicateId,
    /// The place of each parameter.
    pub(super) places: Tuple<TypedState>,
    /// The error state, without the fields of extensions.
    pub(super) error: ErrorState,
    /// The claims that can still be of use.
    pub(super) refuting: Vec<MarkedCount>,
}

/// A proof with names resolved to ids.
#[derive(Debug)]
pub(super) struct Resolved {
    /// The states that rows do not distinguish.
    pub(super) unobserved: Unobserved,
    /// All parts that are mentioned.
    pub(super) parts: Interner<LocalSet>,
    /// The sets, in the order of the document.
    pub(super) sets: Vec<ResolvedSet>,
    /// The possible parts of a set, with its kind, at each variable of a rule.
    pub(super) choices: FxHashMap<(RuleId, VariableId), Vec<(Kind, PartId)>>,
    /// The configurations, in the order of the document.
    pub(super) configurations: Vec<ResolvedConfiguration>,
}

/// The component types that a [`data::Part`] may give for `variable` of `rule`: the type of its instance
/// atom, or the types of a borrowed parameter that occurs in no atom. Empty for other variables.
fn types_of_part(system: &System, rule: &Rule, variable: VariableId) -> Vec<TypeId> {
    if let Some(instance) = rule.instance_atoms().find(|instance| instance.variable == variable) {
        return vec![instance.component];
    }
    if unpassed_parameters(system, rule).any(|unpassed| unpassed == variable) {
        return parameter_types(system, rule.head, variable.index()).to_vec();
    }
    Vec::new()
}

/// The states of a set with their weights, which are given for weighted kinds and only for them.
pub(super) fn weights(
    kind: Kind,
    states: Vec<StateId>,
    given: Option<&[i64]>,
) -> Result<Vec<(StateId, i64)>, String> {
    let weights = match given {
        None if kind.is_weighted() => return Err("the weights are missing".to_owned()),
        Some(_) if !kind.is_weighted() => return Err("this kind has no weights".to_owned()),
        None => vec![1; states.len()],
        Some(weights) => weights.to_vec(),
    };
    if weights.len() != states.len() {
        return Err(format!("{} weights for {} states", weights.len(), states.len()));
    }
    if let Some(invalid) = weights.iter().find(|weight| !kind.is_weight(**weight)) {
        return Err(format!("{invalid} is not a valid weight for this kind"));
    }
    Ok(states.into_iter().zip(weights).collect())
}

struct Resolver<'a> {
    system: &'a System,
    names: &'a Names<'a>,
    query: &'a Query<'a>,
}

/// Reads `proof`, whose error states are those of `query`.
///
/// # Errors
/// Rejects the first malformed item.
pub(super) fn resolve(query: &Query<'_>, names: &Names<'_>, proof: &Proof) -> Result<Resolved, Rejection> {
    let resolver = Resolver { system: query.system, names, query };
    let section = query.section;
    let mut parts = Interner::default();
    let mut choices: FxHashMap<_, Vec<_>> = FxHashMap::default();
    for (site, kind, part) in section.read_each("parts", &proof.parts, |part| resolver.part(part))? {
        let choice = (kind, parts.intern(part));
        let known = choices.entry(site).or_default();
        if !known.contains(&choice) {
            known.push(choice);
        }
    }
    let sets = section.read_each("sets", &proof.sets, |set| resolver.set(&mut parts, set))?;
    let unobserved = Unobserved::of(query, proof);
    let resolved = Resolved { unobserved, parts, sets, choices, configurations: Vec::new() };
    let configurations = section.read_each("configurations", &proof.configurations, |configuration| {
        resolver.configuration(&resolved, configuration)
    })?;
    Ok(Resolved { configurations, ..resolved })
}

impl Resolver<'_> {
    /// A kind.
    fn kind(&self, text: &str) -> Result<Kind, String> {
        Kind::parse(text).ok_or_else(|| format!("no kind of invariant is called `{text}`"))
    }

    /// States of a component type that must be given in ascending order, each once.
    fn states(&self, component: TypeId, names: &[String]) -> Result<Vec<StateId>, String> {
        let mut states: Vec<StateId> = Vec::with_capacity(names.len());
        for name in names {
            let next = state(self.system, component, name)?;
            if states.last().is_some_and(|last| *last >= next) {
                return Err(format!("the state `{name}` is not in the order of the component type"));
            }
            states.push(next);
        }
        Ok(states)
    }

    /// A component type that must be among `allowed`.
    fn component(&self, name: &str, allowed: &[TypeId]) -> Result<TypeId, String> {
        let component = self.names.component(name)?;
        if !allowed.contains(&component) {
            return Err(format!("a component of type `{name}` cannot be here"));
        }
        Ok(component)
    }

    fn part(&self, part: &data::Part) -> Result<((RuleId, VariableId), Kind, LocalSet), String> {
        let rule_id = self.names.rule(&part.rule)?;
        let rule = &self.system.rules[rule_id];
        let position = rule.variables.iter().position(|variable| variable.name == part.variable);
        let variable = position
            .map(VariableId::new)
            .ok_or_else(|| format!("rule {} has no variable `{}`", part.rule, part.variable))?;
        let kind = self.kind(&part.kind)?;
        let allowed = types_of_part(self.system, rule, variable);
        if allowed.is_empty() {
            return Err(format!("rule {} chooses nothing for `{}`", part.rule, part.variable));
        }
        let component = self.component(&part.component, &allowed)?;
        let states = self.states(component, &part.states)?;
        let weights = weights(kind, states, part.weights.as_deref())?;
        Ok(((rule_id, variable), kind, LocalSet { component, weights }))
    }

    fn set(&self, parts: &mut Interner<LocalSet>, set: &data::PredicateSet) -> Result<ResolvedSet, String> {
        let predicate = self.names.predicate(&set.predicate)?;
        let kind = self.kind(&set.kind)?;
        self.arity(predicate, set.parameters.len())?;
        let mut ids = Vec::with_capacity(set.parameters.len());
        for (position, parameter) in set.parameters.iter().enumerate() {
            let allowed = parameter_types(self.system, predicate, position);
            let component = self.component(&parameter.component, allowed)?;
            let states = self.states(component, &parameter.states)?;
            let weights = weights(kind, states, parameter.weights.as_deref())?;
            ids.push(parts.intern(LocalSet { component, weights }));
        }
        let initial = i64::try_from(set.initial).ok().filter(|count| kind.is_initial(*count));
        let initial = initial
            .ok_or_else(|| format!("{} is not a valid initial count for `{}`", set.initial, set.kind))?;
        Ok(ResolvedSet { predicate, interface: Interface { kind, parts: Tuple::from_slice(&ids), initial } })
    }

    fn configuration(
        &self,
        resolved: &Resolved,
        configuration: &data::Configuration,
    ) -> Result<ResolvedConfiguration, String> {
        let predicate = self.names.predicate(&configuration.predicate)?;
        self.arity(predicate, configuration.places.len())?;

        // Each parameter has a type that the predicate allows, and a state of that type.
        let mut places = Tuple::with_capacity(configuration.places.len());
        for (position, place) in configuration.places.iter().enumerate() {
            let allowed = parameter_types(self.system, predicate, position);
            let component = self.component(&place.component, allowed)?;
            let state = match resolved.unobserved.first(component) {
                Some(any) if place.state == data::UNOBSERVED => any,
                _ => state(self.system, component, &place.state)?,
            };
            places.push(resolved.unobserved.shown(component, state));
        }
        if let Some(fault) = self.query.formula.fault_in(&configuration.error) {
            return Err(fault);
        }

        // Each claim is about a set of the same predicate and types. One that can refute nothing is omitted.
        let mut refuting = Vec::with_capacity(configuration.refuting.len());
        for (position, entry) in configuration.refuting.iter().enumerate() {
            let ResolvedSet { predicate: owner, interface } =
                resolved.sets.get(entry.set).ok_or_else(|| format!("there is no set {}", entry.set))?;
            if *owner != predicate {
                return Err(format!("set {} does not belong to `{}`", entry.set, configuration.predicate));
            }
            let types = interface.parts.iter().map(|part| resolved.parts.get(*part).component);
            if !types.eq(places.iter().map(|(component, _)| *component)) {
                return Err(format!("set {} has different component types", entry.set));
            }
            if !interface.kind.is_marked(entry.marked) {
                return Err(format!("{} is not a valid marked count for set {}", entry.marked, entry.set));
            }
            if interface.kind.is_useful(interface.initial, entry.marked) {
                refuting.push(MarkedCount { position, set: entry.set, marked: entry.marked });
            }
        }

        // The extensions read their own fields.
        let error = ErrorState {
            terms: Vec::new(),
            interior: Vec::new(),
            pending: Vec::new(),
            ..configuration.error.clone()
        };
        Ok(ResolvedConfiguration { predicate, places, error, refuting })
    }

    fn arity(&self, predicate: PredicateId, found: usize) -> Result<(), String> {
        let predicate = &self.system.predicates[predicate];
        let expected = predicate.parameters.len();
        if found == expected {
            return Ok(());
        }
        Err(format!("`{}` has {expected} parameters, not {found}", predicate.name))
    }
}
