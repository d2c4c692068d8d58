//! The sets of places that a proof may use, as a regular tree grammar.
//!
//! A proof of a certificate goes in. Its [`Shape`]s are what a set shows at the parameters of a predicate; a
//! [`Production`] says how a rule puts one together: what the set contains of each component that the rule
//! creates, and the shapes below. Every production has been held against all transitions of its rule. So a
//! derivation over a rewriting tree is a set of places of that instance which every transition keeps (but
//! those that never fire, [`Production::needs`]); it is an invariant where it also starts as its kind
//! demands, which the shape at the root says.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_certificate::data::{DroppedInteraction, Proof};
use paramcheck_invariants::firing::{Choice, InteractionFiring};
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_invariants::summary::Summary;
use paramcheck_model::component::{PortId, StateId, TypeId};
use paramcheck_model::rule::{InteractionId, PredicateId, RuleId};
use paramcheck_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;

use self::join::{Join, Steps};
use self::parts::{Parts, also_nothing, also_of_like_types, content};
use self::quantified_interaction::QuantifiedInteractions;
pub(crate) use self::symmetric_group::SymmetricGroup;
use crate::NotExplained;
use crate::family::Family;
use crate::fixpoint::iterate;

mod join;
mod parts;
mod quantified_interaction;
mod symmetric_group;

/// Per state of a component type its weight in a set; 0: outside.
pub(crate) type Weights = Vec<i64>;

/// What a set shows at one variable.
pub(crate) type Content = (TypeId, Weights);

/// What a set shows at the parameters of a predicate.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Shape {
    /// Its kind.
    pub kind: InvariantKind,
    /// The predicate.
    pub predicate: PredicateId,
    contents: Vec<Content>,
    /// How much of the set is marked at the start below, saturated; 0 for kinds that compare with the start.
    pub initial: i64,
    /// Of kinds whose sets fall into parts, whether there is nothing of the set at all.
    pub is_empty: bool,
    /// At most what collectives do to it.
    summary: Summary,
    /// Whether every derivation of it from the root is a set that all steps keep.
    pub is_whole: bool,
}

impl Shape {
    /// A shape of a crowd. It stands for itself, and no other family is made of it.
    fn unlisted(kind: InvariantKind, predicate: PredicateId) -> Shape {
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

    /// Whether nothing of the set can be seen from above.
    pub(crate) fn is_hidden(&self) -> bool {
        self.contents.iter().all(|(_, weights)| is_nothing(weights))
    }

    /// The same with nothing of the set.
    fn emptied(&self) -> Shape {
        let contents = self.contents.iter().map(|(component, weights)| (*component, vec![0; weights.len()]));
        Shape { contents: contents.collect(), initial: 0, is_empty: true, ..self.clone() }
    }

    /// The same with a set below of which nothing can be seen.
    fn hidden(&self) -> Shape {
        let initial = i64::from(!is_relative(self.kind));
        Shape { initial, is_empty: false, ..self.emptied() }
    }
}

/// Whether no state is in the set.
pub(crate) fn is_nothing(weights: &Weights) -> bool {
    weights.iter().all(|weight| *weight == 0)
}

/// How a rule makes a set of a shape.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Production {
    /// What it shows.
    pub shape: usize,
    /// The rule.
    pub rule: RuleId,
    /// Per instance atom what the set contains of its component.
    pub places: Vec<Weights>,
    /// Per instance atom where the component may start for this production, of all states where it may.
    pub starts: Vec<Vec<StateId>>,
    /// Per predicate atom the shape below.
    pub children: Vec<usize>,
    /// The dropped interactions that would break it, by their position in the certificate.
    pub needs: BTreeSet<usize>,
    /// Whether every transition of the rule leaves the weight of the set as it is.
    pub is_constant: bool,
}

impl Production {
    /// Whether a node whose components start so may have this production.
    pub(crate) fn allows(&self, initial: &[StateId]) -> bool {
        self.starts.iter().zip(initial).all(|(starts, state)| starts.contains(state))
    }

    /// Whether the set contains nothing of what the rule creates.
    pub(crate) fn is_empty(&self) -> bool {
        self.places.iter().all(is_nothing)
    }
}

/// See the module's text.
#[derive(Clone, Debug)]
pub(crate) struct Grammar {
    /// The shapes, by kind from cheap to dear, as the proof lists them.
    pub shapes: Vec<Shape>,
    /// The productions.
    pub productions: Vec<Production>,
    /// Per rule its productions.
    pub of_rule: IndexVec<RuleId, Vec<usize>>,
    /// Families that can be said without rules and nodes.
    pub symmetric_groups: Vec<(SymmetricGroup, Family)>,
}

/// No more ways to start are told apart at one node.
const MAX_STARTS: usize = 64;

/// A net transition that never fires: its rule, interaction and the participants' moves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Dropped {
    /// The rule.
    pub rule: RuleId,
    /// The interaction.
    pub interaction: InteractionId,
    /// Per participant its type, the state left and the state entered.
    pub moves: Vec<(TypeId, StateId, StateId)>,
    /// The same as the engine has it, if it is of a collective.
    pub quantified_interaction: Option<InteractionFiring>,
}

impl Dropped {
    /// What `dropped` names in `system`.
    pub(crate) fn resolve(system: &System, dropped: &DroppedInteraction) -> Option<Dropped> {
        let choice = dropped.choice.iter().map(|choice| &choice.transition);
        let moves = dropped.combination.iter().chain(&dropped.picked).chain(choice).map(|one| {
            let component = type_named(system, &one.component)?;
            let state = |name: &str| system.types[component].state_named(name);
            Some((component, state(&one.from)?, state(&one.to)?))
        });
        let moves: Vec<(TypeId, StateId, StateId)> = moves.collect::<Option<_>>()?;
        let (rule, interaction) =
            (rule_named(system, &dropped.rule)?, InteractionId::new(dropped.interaction));
        let all = dropped.choice.as_ref().map(|choice| choice.quantified);
        let movers = movers(system, rule, interaction, all)?;
        let transitions = movers.iter().zip(&moves).map(|((port, _), &(component, from, to))| {
            let found = system.types[component]
                .transitions_on(*port)
                .find(|(_, one)| (one.from, one.to) == (from, to));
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

/// The port and the name of those who move in a dropped interaction: somebody of `all`, or else the named and picked.
pub(crate) fn movers(
    system: &System,
    rule: RuleId,
    interaction: InteractionId,
    all: Option<usize>,
) -> Option<Vec<(PortId, &str)>> {
    let rule = &system.rules[rule];
    let interaction = rule.interactions.get(interaction)?;
    if let Some(all) = all {
        return Some(vec![(interaction.quantified.get(all)?.port, "one of all")]);
    }
    let named = interaction
        .participants
        .iter()
        .map(|&(port, variable)| (port, rule.variables[variable].name.as_str()));
    Some(named.chain(interaction.picked().map(|picked| (picked.port, "somebody"))).collect())
}

/// Whether a kind compares a marking with the initial one.
fn is_relative(kind: InvariantKind) -> bool {
    kind.is_weighted() || kind == InvariantKind::Parity
}

/// Whether of a set that consists of two, with no step in which both take part, one alone is as good: what excludes a
/// marking by both excludes it by one of them.
pub(crate) fn falls_into_parts(kind: InvariantKind) -> bool {
    is_relative(kind) || kind == InvariantKind::TRAP
}

/// The rule with this label.
pub(crate) fn rule_named(system: &System, label: &str) -> Option<RuleId> {
    system.rules.enumerate().find(|(_, rule)| rule.label == label).map(|(id, _)| id)
}

fn type_named(system: &System, name: &str) -> Option<TypeId> {
    system.types.enumerate().find(|(_, one)| one.name == name).map(|(id, _)| id)
}

impl Grammar {
    /// The grammar that derives no set.
    pub(crate) fn empty(system: &System) -> Grammar {
        let of_rule = system.rules.iter().map(|_| Vec::new()).collect();
        Grammar { shapes: vec![], productions: vec![], of_rule, symmetric_groups: vec![] }
    }

    /// Adds the sets of `other`, which has no crowds. Its shapes stay separate: combining the shapes of several
    /// cases would give exponentially many productions.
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

    /// The grammar of `proof`, in which the interactions of `dropped` never fire.
    ///
    /// # Errors
    /// The proof does not fit the system, has too many sets, or the budget ended.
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
                let predicate = predicates.find(|(_, one)| one.name == set.predicate)?.0;
                let summary = quantified_interactions.listed(kind, predicate, set);
                Some(Shape {
                    kind,
                    predicate,
                    is_whole: predicate != system.root || quantified_interactions.is_whole(&summary),
                    summary,
                    contents: (set.parameters.iter())
                        .map(|one| content(system, kind, &one.component, &one.states, one.weights.as_deref()))
                        .collect::<Option<_>>()?,
                    initial: i64::try_from(set.initial).ok()?,
                    is_empty: false,
                })
            })();
            let shape = shape.ok_or(NotExplained::Foreign)?;
            // What can't be seen from above, and may stand alone where the certificate has more beside it.
            let alone = (quantified_interactions.is_empty() && falls_into_parts(shape.kind))
                .then(|| [shape.emptied(), shape.hidden()]);
            for one in [shape].into_iter().chain(alone.into_iter().flatten()) {
                if !shapes.contains(&one) {
                    shapes.push(one);
                }
            }
        }
        let mut parts: Parts = BTreeMap::new();
        for part in &proof.parts {
            let found = (|| {
                let rule = rule_named(system, &part.rule)?;
                let mut variables = system.rules[rule].variables.enumerate();
                let variable = variables.find(|(_, one)| one.name == part.variable)?.0;
                let (kind, weights) = (part.kind.parse().ok()?, part.weights.as_deref());
                let content = content(system, kind, &part.component, &part.states, weights)?;
                Some(((kind, rule, variable), content))
            })();
            let (key, content) = found.ok_or(NotExplained::Foreign)?;
            let known = parts.entry(key).or_default();
            if !known.contains(&content) {
                known.push(content);
            }
        }
        also_of_like_types(system, &mut parts);
        also_nothing(system, &shapes, &mut parts);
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

    /// The ways in which the components that a rule creates may start, as far as productions tell them apart.
    pub(crate) fn starts(&self, system: &System, rule: RuleId) -> Vec<Vec<StateId>> {
        let distinct = system.rules[rule].instance_atoms().enumerate().map(|(position, atom)| {
            // One state of those that no production distinguishes.
            let mut told_apart: BTreeMap<Vec<bool>, StateId> = BTreeMap::new();
            for state in &atom.initial {
                let of_rule = self.of_rule[rule].iter();
                let key = of_rule.map(|id| self.productions[*id].starts[position].contains(state)).collect();
                told_apart.entry(key).or_insert(*state);
            }
            told_apart.into_values().collect_vec()
        });
        distinct.multi_cartesian_product().take(MAX_STARTS).collect()
    }

    /// The shapes with a derivation that has no place at all.
    pub(crate) fn nothing(&self) -> BTreeSet<usize> {
        iterate(BTreeSet::new(), |nothing| {
            let empty = self.productions.iter().filter(|one| one.is_empty());
            let ready = empty.filter(|one| one.children.iter().all(|child| nothing.contains(child)));
            ready.map(|one| one.shape).collect()
        })
    }

    /// The productions of `shape` for `rule`.
    pub(crate) fn of(&self, shape: usize, rule: RuleId) -> impl Iterator<Item = usize> {
        self.of_rule[rule].iter().copied().filter(move |one| self.productions[*one].shape == shape)
    }
}
