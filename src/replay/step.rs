//! One step of a document: which transition of the instance it is, and whether that can fire.

use rustc_hash::FxHashMap;
use thiserror::Error;

use super::instance::state_name;
use crate::report::{Everybody, Participant, Step, names};
use paramcheck_model::collective::Quantifier;
use paramcheck_model::rule::InteractionId;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::collective::{Collective, Menu};
use paramcheck_nets::instance::marking::Marking;
use paramcheck_nets::instance::net::{ComponentId, Move, Net, NetTransition};
use paramcheck_text::index::Idx;

/// Why a step is not possible.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum StepError {
    /// The tree has no such node.
    #[error("the tree has no node {0}")]
    Node(usize),
    /// The node applies another rule.
    #[error("node {node} applies {real}, not {claimed}")]
    Rule {
        /// The node.
        node: usize,
        /// The rule's label in the document.
        claimed: String,
        /// The label of the node's rule.
        real: String,
    },
    /// The rule has no such interaction.
    #[error("{rule} has no interaction {interaction}")]
    Interaction {
        /// The rule's label.
        rule: String,
        /// The interaction's number.
        interaction: usize,
    },
    /// The interaction is written in another way.
    #[error("the interaction is `{real}` in the model, not `{claimed}`")]
    Text {
        /// The text in the document.
        claimed: String,
        /// The text in the model.
        real: String,
    },
    /// There is no such component.
    #[error("the instance has no component `{0}`")]
    Component(String),
    /// No component takes part.
    #[error("no component takes part")]
    NoComponent,
    /// The interaction ties other components together at this node, or in other ways.
    #[error("the instance has no such transition: {0}")]
    NoTransition(String),
    /// Somebody whom an `all` covers is not listed, and has no transition by which it stays where it is.
    #[error("`all {port}` covers {component}, which can't take part and stay in {state}")]
    Covered {
        /// The port.
        port: String,
        /// The component.
        component: String,
        /// Where it is.
        state: String,
    },
    /// An `all` covers others, or they do something else.
    #[error("`all {0}` does not cover these components, or not with these transitions")]
    All(String),
    /// A participant is elsewhere.
    #[error("not enabled: {component} is in {state}, not in {needed}")]
    NotEnabled {
        /// The component.
        component: String,
        /// Where it is.
        state: String,
        /// Where it would have to be.
        needed: String,
    },
}

/// What steps are steps of.
pub(super) struct Instance<'a> {
    /// The system.
    pub system: &'a System,
    /// The rewriting tree.
    pub tree: &'a RewritingTree,
    /// Its net.
    pub net: &'a Net,
    /// The net's components.
    pub by_name: &'a FxHashMap<String, ComponentId>,
}

impl Instance<'_> {
    /// The transition that `step` describes: nothing in `step` differs from it. Whom an `all` covers and
    /// `step` does not list stays where it is in `marking`.
    pub(super) fn resolve(&self, step: &Step, marking: &Marking) -> Result<NetTransition, StepError> {
        let node = self.tree.nodes.get(step.node).ok_or(StepError::Node(step.node))?;
        let rule = &self.system.rules[node.rule];
        if rule.label != step.rule {
            let (claimed, real) = (step.rule.clone(), rule.label.clone());
            return Err(StepError::Rule { node: step.node, claimed, real });
        }
        let (interaction, text) = match step.interaction {
            None => (None, String::new()),
            Some(number) => {
                let unknown = || StepError::Interaction { rule: rule.label.clone(), interaction: number };
                if number >= rule.interactions.len() {
                    return Err(unknown());
                }
                let id = InteractionId::new(number);
                let interaction = rule.interactions.get(id).ok_or_else(unknown)?;
                (Some(id), names::interaction(self.system, rule, interaction))
            }
        };
        if text != step.text {
            return Err(StepError::Text { claimed: step.text.clone(), real: text });
        }
        let mut components = Vec::with_capacity(step.participants.len());
        for Participant { component, .. } in &step.participants {
            let id = self.by_name.get(component).ok_or_else(|| StepError::Component(component.clone()))?;
            components.push(*id);
        }
        if let Some(collective) = self.net.collective_at(step.node, interaction) {
            let moves = self.choice(collective, step, marking)?;
            return Ok(NetTransition { node: step.node, rule: node.rule, interaction, moves });
        }
        let first = components.first().ok_or(StepError::NoComponent)?;
        let mut candidates = self.net.transitions_of(*first).iter().map(|&id| &self.net.transitions()[id]);
        let is_meant = |transition: &&NetTransition| {
            transition.node == step.node
                && transition.interaction == interaction
                && step.all.is_empty()
                && transition.moves.len() == step.participants.len()
                && transition
                    .moves
                    .iter()
                    .zip(&step.participants)
                    .all(|(one, claimed)| self.is_same(one, claimed))
        };
        candidates.find(is_meant).cloned().ok_or_else(|| StepError::NoTransition(shown(step)))
    }

    /// The choice of `collective` that `step` describes.
    fn choice(
        &self,
        collective: &Collective,
        step: &Step,
        marking: &Marking,
    ) -> Result<Vec<Move>, StepError> {
        let no_such = || StepError::NoTransition(shown(step));
        let named = collective.named.iter().map(std::slice::from_ref);
        let menus: Vec<&[Menu]> =
            named.chain(collective.by(Quantifier::Some).map(|some| &some.members[..])).collect();
        let terms = self.system.rules[collective.rule].interactions[collective.interaction].quantified.iter();
        let ports =
            terms.filter(|one| one.quantifier == Quantifier::All).map(|one| &self.system.ports[one.port]);
        if menus.len() != step.participants.len() || !ports.eq(step.all.iter().map(|all| &all.port)) {
            return Err(no_such());
        }
        let own = menus.iter().zip(&step.participants).map(|(menus, claimed)| {
            menus.iter().flat_map(|menu| &menu.moves).find(|one| self.is_same(one, claimed)).copied()
        });
        let own: Vec<Move> = own.collect::<Option<_>>().ok_or_else(no_such)?;
        let mut moves = own.clone();
        for (covered, claimed) in collective.by(Quantifier::All).zip(&step.all) {
            let others =
                covered.members.iter().filter(|menu| own.iter().all(|one| one.component != menu.component));
            moves.extend(self.everybody(others, claimed, marking)?);
        }
        if collective.has_choice(&moves) { Ok(moves) } else { Err(no_such()) }
    }

    /// A move from each of `menus`: the one claimed, or else one by which the component stays.
    fn everybody<'m>(
        &self,
        menus: impl Iterator<Item = &'m Menu>,
        claimed: &Everybody,
        marking: &Marking,
    ) -> Result<Vec<Move>, StepError> {
        let wrong = || StepError::All(claimed.port.clone());
        let mut changed = claimed.changed.iter().peekable();
        let mut moves = Vec::new();
        for menu in menus {
            let (name, state) = (&self.net.components()[menu.component].name, marking[menu.component]);
            let stuck = || StepError::Covered {
                port: claimed.port.clone(),
                component: name.clone(),
                state: state_name(self.system, self.net, menu.component, state).to_owned(),
            };
            let mut offered = menu.moves.iter().copied();
            moves.push(match changed.next_if(|one| one.component == *name) {
                Some(listed) => offered.find(|one| self.is_same(one, listed)).ok_or_else(wrong)?,
                None => offered.find(|one| (one.from, one.to) == (state, state)).ok_or_else(stuck)?,
            });
        }
        if changed.next().is_none() && moves.len() == claimed.count { Ok(moves) } else { Err(wrong()) }
    }

    /// Whether a move is what a participant does in the document.
    fn is_same(&self, one: &Move, claimed: &Participant) -> bool {
        let component = &self.net.components()[one.component];
        let component_type = &self.system.types[component.component_type];
        let port = component_type.transitions[one.transition].port;
        component.name == claimed.component
            && port.map(|port| self.system.ports[port].as_str()) == claimed.port.as_deref()
            && component_type.states[one.from].name == claimed.from
            && component_type.states[one.to].name == claimed.to
    }

    /// The marking after `transition`.
    pub(super) fn fire(&self, transition: &NetTransition, marking: &Marking) -> Result<Marking, StepError> {
        let mut next = marking.clone();
        for one in &transition.moves {
            // What is there, not what the transition's other moves have made of it: none moves twice.
            if marking[one.component] != one.from {
                let name = |state| state_name(self.system, self.net, one.component, state).to_owned();
                return Err(StepError::NotEnabled {
                    component: self.net.components()[one.component].name.clone(),
                    state: name(marking[one.component]),
                    needed: name(one.from),
                });
            }
            next[one.component] = one.to;
        }
        Ok(next)
    }
}

/// `Chain.2: out(Node#1: busy -> idle) in(Node#2: idle -> busy)`
fn shown(step: &Step) -> String {
    let participants = step.participants.iter().map(|Participant { component, port, from, to }| {
        let port = port.as_deref().unwrap_or("alone");
        format!("{port}({component}: {from} -> {to})")
    });
    format!("{} at node {}, {}", step.rule, step.node, itertools::join(participants, " "))
}
