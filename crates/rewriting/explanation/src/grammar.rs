//! The sets of places that a proof may use, as a regular tree grammar.
//!
//! The input is one proof of a certificate. A [`Shape`] is the projection of a set onto the parameters of a
//! predicate. A [`Production`] describes how a rule builds a shape, from the weights of the components that
//! it creates and the shapes of its children.
//!
//! Every production has been checked against all transitions of its rule, except for the dead ones in
//! [`Production::needs`]. So a derivation over a rewriting tree yields a set that every transition of the
//! instance preserves. The set is an invariant if it also satisfies the initial condition of its kind, which
//! the shape at the root records.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_certificate::data::{DroppedInteraction, Proof};
use paramcheck_rewriting_direct::firing::{Choice, InteractionFiring};
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_direct::summary::Summary;
use paramcheck_rewriting_model::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_model::rule::{InteractionId, PredicateId, RuleId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;

use self::join::{Join, Steps};
pub(crate) use self::parts::normalized;
use self::parts::{Parts, add_empty_parts, add_parts_of_similar_types, content};
use self::quantified_interaction::QuantifiedInteractions;
pub(crate) use self::symmetric_group::SymmetricGroup;
use crate::NotExplained;
use crate::family::Family;
use crate::fixpoint::iterate;

mod join;
mod parts;
mod quantified_interaction;
mod symmetric_group;

/// The weight of each state of a component type in an invariant. States outside the invariant have weight 0.
pub(crate) type Weights = Vec<i64>;

/// The projection of a set onto one variable: the type and the weights of its component.
pub(crate) type Content = (TypeId, Weights);

/// The projection of a set onto the parameters of a predicate.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Shape {
    /// The kind of invariant.
    pub kind: InvariantKind,
    /// The predicate.
    pub predicate: PredicateId,
    contents: Vec<Content>,
    /// The saturated initial weight of the subtree. It is 0 for kinds that compare with the initial marking.
    pub initial: i64,
    /// Whether the set is empty. This is tracked only for decomposable kinds.
    pub is_empty: bool,
    /// An upper bound on the effects of quantified interactions on the set.
    summary: Summary,
    /// Whether all steps preserve every set that is derived with this shape at the root.
    pub is_whole: bool,
}

impl Shape {
    /// A shape that the certificate does not list, as for a symmetric group. No other family is built from
    /// it.
    pub(crate) fn unlisted(kind: InvariantKind, predicate: PredicateId) -> Shape {
        Shape {
            kind,
            predicate,
            contents: Vec::new(),
            initial: 0,
            is_empty: false,
            summary: Summary::default(),
            is_whole: false,
        }
    }

    /// Whether the set has no places at the parameters.
    pub(crate) fn is_hidden(&self) -> bool {
        self.contents.iter().all(|(_, weights)| is_nothing(weights))
    }

    /// The corresponding shape of the empty set.
    fn emptied(&self) -> Shape {
        let contents = self.contents.iter().map(|(component, weights)| (*component, vec![0; weights.len()]));
        Shape { contents: contents.collect(), initial: 0, is_empty: true, ..self.clone() }
    }

    /// The corresponding shape of a non-empty set without places at the parameters.
    fn hidden(&self) -> Shape {
        let initial = i64::from(!is_relative(self.kind));
        Shape { initial, is_empty: false, ..self.emptied() }
    }
}

/// Whether all weights are 0.
pub(crate) fn is_nothing(weights: &Weights) -> bool {
    weights.iter().all(|weight| *weight == 0)
}

/// The construction of a shape by one rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Production {
    /// The index of the resulting shape.
    pub shape: usize,
    /// The rule.
    pub rule: RuleId,
    /// For each instance atom, the weights of its component.
    pub places: Vec<Weights>,
    /// For each instance atom, the subset of its initial states to which this production applies.
    pub starts: Vec<Vec<StateId>>,
    /// For each predicate atom, the shape of the child.
    pub children: Vec<usize>,
    /// The dead transitions that would violate the invariant, as indices into the certificate's list.
    pub needs: BTreeSet<usize>,
    /// Whether no transition of the rule changes the weight of the set.
    pub is_constant: bool,
}

impl Production {
    /// Whether the production applies to a node whose components have these initial states.
    pub(crate) fn allows(&self, initial: &[StateId]) -> bool {
        self.starts.iter().zip(initial).all(|(starts, state)| starts.contains(state))
    }

    /// Whether the components that the rule creates contribute no places.
    pub(crate) fn is_empty(&self) -> bool {
        self.places.iter().all(is_nothing)
    }
}

/// A regular tree grammar whose derivations are sets of places.
#[derive(Clone, Debug)]
pub(crate) struct Grammar {
    /// The shapes in the order of the proof, which lists cheaper kinds first.
    pub shapes: Vec<Shape>,
    /// The productions.
    pub productions: Vec<Production>,
    /// The indices of the productions of each rule.
    pub of_rule: IndexVec<RuleId, Vec<usize>>,
    /// The families that can be described without reference to rules and nodes.
    pub symmetric_groups: Vec<(SymmetricGroup, Family)>,
}

/// The maximum number of combinations of initial states that are distinguished at one node.
const MAX_STARTS: usize = 64;

/// A dead transition, which the proof drops: its rule, its interaction and the moves of the participants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Dropped {
    /// The rule.
    pub rule: RuleId,
    /// The interaction.
    pub interaction: InteractionId,
    /// The type, source state and target state of each participant.
    pub moves: Vec<(TypeId, StateId, StateId)>,
    /// The engine's representation, if the interaction is quantified.
    pub quantified_interaction: Option<InteractionFiring>,
}

impl Dropped {
    /// Resolves the names in `dropped`. Returns `None` if `system` lacks one of them.
    pub(crate) fn resolve(system: &System, dropped: &DroppedInteraction) -> Option<Dropped> {
        let choice = dropped.choice.iter().map(|choice| &choice.transition);
        let moves = dropped.combination.iter().chain(&dropped.picked).chain(choice).map(|named| {
            let component = type_named(system, &named.component)?;
            let state = |name: &str| system.types[component].state_named(name);
            Some((component, state(&named.from)?, state(&named.to)?))
        });
        let moves: Vec<(TypeId, StateId, StateId)> = moves.collect::<Option<_>>()?;
        let rule = rule_named(system, &dropped.rule)?;
        let interaction = InteractionId::new(dropped.interaction);
        let all = dropped.choice.as_ref().map(|choice| choice.quantified);
        let movers = movers(system, rule, interaction, all)?;
        let transitions = movers.iter().zip(&moves).map(|((port, _), &(component, from, to))| {
            let found = system.types[component]
                .transitions_on(*port)
                .find(|(_, transition)| (transition.from, transition.to) == (from, to));
            Some((component, found?.0))
        });
        let mut combination: Vec<_> = transitions.collect::<Option<_>>()?;
        let choice = all.and_then(|quantified| {
            combination.pop().map(|(component, transition)| Choice { quantified, component, transition })
        });
        let is_quantified = system.rules[rule].interactions[interaction].is_quantified();
        let quantified_interaction =
            is_quantified.then_some(InteractionFiring { rule, interaction, combination, choice });
        Some(Dropped { rule, interaction, moves, quantified_interaction })
    }
}

/// The port and a name for each component that moves in a dead transition. These are one participant of the
/// quantifier with index `all` if that is given, and otherwise the named and picked participants.
pub(crate) fn movers(
    system: &System,
    rule: RuleId,
    interaction: InteractionId,
    all: Option<usize>,
) -> Option<Vec<(PortId, &str)>> {
    let rule = &system.rules[rule];
    let interaction = rule.interactions.get(interaction)?;
    if let Some(all) = all {
        return Some(vec![(interaction.quantified.get(all)?.port, "any participant")]);
    }
    let named = interaction
        .participants
        .iter()
        .map(|&(port, variable)| (port, rule.variables[variable].name.as_str()));
    Some(named.chain(interaction.picked().map(|picked| (picked.port, "some component"))).collect())
}

/// Whether a kind compares a marking with the initial one.
pub(crate) fn is_relative(kind: InvariantKind) -> bool {
    kind.is_weighted() || kind == InvariantKind::Parity
}

/// Whether sets of this kind are decomposable. Suppose that a set has two parts and no step involves both.
/// For a decomposable kind, any marking that the set excludes is excluded by one part alone.
pub(crate) fn is_decomposable(kind: InvariantKind) -> bool {
    is_relative(kind) || kind == InvariantKind::TRAP
}

/// The rule with this label.
pub(crate) fn rule_named(system: &System, label: &str) -> Option<RuleId> {
    system.rules.enumerate().find(|(_, rule)| rule.label == label).map(|(id, _)| id)
}

fn type_named(system: &System, name: &str) -> Option<TypeId> {
    system.types.enumerate().find(|(_, component)| component.name == name).map(|(id, _)| id)
}

impl Grammar {
    /// The grammar that derives no set.
    pub(crate) fn empty(system: &System) -> Grammar {
        let of_rule = system.rules.iter().map(|_| Vec::new()).collect();
        Grammar { shapes: vec![], productions: vec![], of_rule, symmetric_groups: vec![] }
    }

    /// Adds the sets of `other`, which has no symmetric groups. Its shapes stay separate, because combining
    /// the shapes of several proof cases would give exponentially many productions.
    pub(crate) fn append(&mut self, other: Grammar) {
        let offset = self.shapes.len();
        for mut production in other.productions {
            production.shape += offset;
            production.children.iter_mut().for_each(|child| *child += offset);
            self.of_rule[production.rule].push(self.productions.len());
            self.productions.push(production);
        }
        self.shapes.extend(other.shapes);
    }

    /// Builds the grammar of `proof`, assuming that the transitions in `dropped` never fire.
    ///
    /// # Errors
    /// The proof does not match the system, it has too many sets, or the budget is exhausted.
    pub(crate) fn new(
        system: &System,
        proof: &Proof,
        dropped: &[Dropped],
        budget: &Budget,
    ) -> Result<Grammar, NotExplained> {
        let mut shapes: Vec<Shape> = Vec::new();
        let mut quantified_interactions = QuantifiedInteractions::new(system, dropped, budget)?;
        for set in &proof.sets {
            let shape = (|| {
                let predicates = &mut system.predicates.enumerate();
                let kind = set.kind.parse().ok()?;
                let predicate = predicates.find(|(_, predicate)| predicate.name == set.predicate)?.0;
                let summary = quantified_interactions.listed(kind, predicate, set);
                Some(Shape {
                    kind,
                    predicate,
                    is_whole: predicate != system.root || quantified_interactions.is_whole(&summary),
                    summary,
                    contents: (set.parameters.iter())
                        .map(|parameter| {
                            content(
                                system,
                                kind,
                                &parameter.component,
                                &parameter.states,
                                parameter.weights.as_deref(),
                            )
                        })
                        .collect::<Option<_>>()?,
                    initial: i64::try_from(set.initial).ok()?,
                    is_empty: false,
                })
            })();
            let shape = shape.ok_or(NotExplained::Foreign)?;
            // Add the empty and the hidden shape, so that a part can be used without the rest of a listed
            // set.
            let alone = (quantified_interactions.is_empty() && is_decomposable(shape.kind))
                .then(|| [shape.emptied(), shape.hidden()]);
            for variant in [shape].into_iter().chain(alone.into_iter().flatten()) {
                if !shapes.contains(&variant) {
                    shapes.push(variant);
                }
            }
        }
        let mut parts: Parts = BTreeMap::new();
        for part in &proof.parts {
            let found = (|| {
                let rule = rule_named(system, &part.rule)?;
                let mut variables = system.rules[rule].variables.enumerate();
                let variable = variables.find(|(_, variable)| variable.name == part.variable)?.0;
                let kind = part.kind.parse().ok()?;
                let weights = part.weights.as_deref();
                let content = content(system, kind, &part.component, &part.states, weights)?;
                Some(((kind, rule, variable), content))
            })();
            let (key, content) = found.ok_or(NotExplained::Foreign)?;
            let known = parts.entry(key).or_default();
            if !known.contains(&content) {
                known.push(content);
            }
        }
        add_parts_of_similar_types(system, &mut parts);
        add_empty_parts(system, &shapes, &mut parts);
        let mut grammar = Grammar { shapes, ..Grammar::empty(system) };
        let kinds: BTreeSet<InvariantKind> = grammar.shapes.iter().map(|shape| shape.kind).collect();
        let mut attempts = 0;
        for kind in kinds {
            for (id, rule) in system.rules.enumerate() {
                if !system.predicates[rule.head].is_reachable {
                    continue;
                }
                let mut join = Join {
                    steps: Steps { system, rule: (id, rule), kind, dropped },
                    quantified_interactions: &mut quantified_interactions,
                    parts: &parts,
                    budget,
                    attempts: &mut attempts,
                    grammar: &mut grammar,
                    bound: vec![None; rule.variables.len()],
                    starts: Vec::new(),
                    initial: 0,
                    children: Vec::new(),
                };
                join.atoms(0)?;
            }
        }
        Ok(grammar)
    }

    /// The combinations of initial states of a rule's components, as far as the productions distinguish them.
    pub(crate) fn starts(&self, system: &System, rule: RuleId) -> Vec<Vec<StateId>> {
        let distinct = system.rules[rule].instance_atoms().enumerate().map(|(position, atom)| {
            // Keep one representative of the states that no production distinguishes.
            let mut representatives: BTreeMap<Vec<bool>, StateId> = BTreeMap::new();
            for state in &atom.initial {
                let of_rule = self.of_rule[rule].iter();
                let key = of_rule.map(|id| self.productions[*id].starts[position].contains(state)).collect();
                representatives.entry(key).or_insert(*state);
            }
            representatives.into_values().collect_vec()
        });
        distinct.multi_cartesian_product().take(MAX_STARTS).collect()
    }

    /// The shapes that can derive the empty set.
    pub(crate) fn nothing(&self) -> BTreeSet<usize> {
        iterate(BTreeSet::new(), |nothing| {
            let empty = self.productions.iter().filter(|production| production.is_empty());
            let ready =
                empty.filter(|production| production.children.iter().all(|child| nothing.contains(child)));
            ready.map(|production| production.shape).collect()
        })
    }

    /// The productions of `shape` for `rule`.
    pub(crate) fn of(&self, shape: usize, rule: RuleId) -> impl Iterator<Item = usize> {
        self.of_rule[rule].iter().copied().filter(move |id| self.productions[*id].shape == shape)
    }
}
