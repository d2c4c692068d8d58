//! A system without variables as a protocol with exactly the same instances, steps and fairness.
//!
//! The system itself serves as the architecture, so its rewriting trees and nets are those of the protocol. Lowering
//! its text as a protocol would not give that: a tree of a system also chooses the initial states.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_rewriting_instance::net::{ComponentId, Marking, Move, Net, NetTransition};
use paramcheck_rewriting_instance::structure::Signature;
use paramcheck_rewriting_model::component::{TransitionId, TypeId};
use paramcheck_rewriting_model::live::Fairness;
use paramcheck_rewriting_model::live::fairness::Subject;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_protocol::model::names::Names;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;
use paramcheck_text::source::Span;

use super::{Builder, Edges};
use paramcheck_rewriting_protocol::instance::{
    Instance, Interaction, NotBuilt, Participant, State, reference,
};
use paramcheck_rewriting_protocol::model::{ActionId, Initial, PortTransition, PortTransitionId, Protocol};
use paramcheck_rewriting_protocol::numbers::Numbers;
use paramcheck_rewriting_protocol::semantics::{Origin, Step};

/// The protocol of a system, with the correspondence between their steps.
pub struct Exact {
    protocol: Protocol,
    /// The statement that each action comes from.
    actions: IndexVec<ActionId, Written>,
    /// The statement that each transition with a port comes from.
    port_transitions: IndexVec<PortTransitionId, Written>,
}

/// The transitions of one statement of a component type. They have different sources.
struct Written {
    owner: TypeId,
    transitions: Vec<TransitionId>,
}

impl Exact {
    /// Translates `system`.
    pub fn new(system: &System) -> Self {
        let mut builder = Builder { system, variables: IndexVec::new(), states: IndexVec::new() };
        let symbols = builder.declare_variables();
        let states = builder.states.iter().cloned().map(Some);
        let protocol = Protocol {
            architecture: Arc::new(system.clone()),
            symbols: symbols.into_iter().map(str::to_owned).collect(),
            sorts: IndexVec::new(),
            variables: builder.variables.clone(),
            states: states.collect(),

            overrides: builder.overrides(),
            actions: IndexVec::new(),
            port_transitions: IndexVec::new(),
            initial: Vec::new(),
            properties: Vec::new(),
            responses: Vec::new(),
            hints: Default::default(),
            hinted_sets: Vec::new(),
            histories: Vec::new(),
            termination: None,
            passive: Default::default(),
            counters: Default::default(),
            numbers: Numbers::default(),
            parameters: Default::default(),
            fairness: system.fairness.clone(),
            names: Names::of_system(system),
        };
        let mut exact = Exact { protocol, actions: IndexVec::new(), port_transitions: IndexVec::new() };
        for (owner, ty) in system.types.enumerate() {
            // Fairness treats the transitions of one statement as one.
            let statements =
                ty.transitions.indices().into_group_map_by(|id| system.fairness.written(owner, *id));
            for (first, transitions) in statements.into_iter().sorted() {
                exact.add(&builder, first, Written { owner, transitions });
            }
        }
        exact.protocol.fairness = exact.fairness(&system.fairness);
        exact
    }

    /// Translates a fairness assumption for the system. In the protocol, an internal transition is an action.
    pub fn fairness(&self, fairness: &Fairness) -> Fairness {
        let mut translated = fairness.clone();
        for (id, Written { owner, transitions }) in self.actions.enumerate() {
            let statement = self.protocol.architecture.fairness.written(*owner, transitions[0]);
            if let Some(declared) = translated.named.remove(&Subject::Internal(*owner, statement)) {
                translated.named.insert(Subject::Action(id.index()), declared);
            }
        }
        translated
    }

    /// Adds the statement whose first transition is `first`.
    fn add(&mut self, builder: &Builder<'_>, first: TransitionId, written: Written) {
        let owner = written.owner;
        let all = &builder.system.types[owner].transitions;
        let mut transitions = written.transitions.iter().map(|id| &all[*id]);
        let from = transitions.clone().map(|transition| transition.from).sorted().collect();
        let edges = Edges { ty: owner, from, to: all[first].to };
        let has_one_target = transitions.clone().all(|transition| transition.to == edges.to);
        let Some(port) = all[first].port else {
            assert!(has_one_target, "an internal transition has one target");
            self.protocol.actions.push(builder.action(&edges));
            self.actions.push(written);
            return;
        };
        let mut arrow = edges.arrow();
        let mut body = builder.body(&edges);
        if !has_one_target {
            assert!(
                transitions.all(|transition| transition.from == transition.to),
                "the statement is a `guard`"
            );
            arrow.to = None;
            body.block.clear();
        }
        self.protocol.port_transitions.push(PortTransition { port, arrow, body, span: Span::default() });
        self.port_transitions.push(written);
    }

    /// Lays out `net`, an instance of the system.
    ///
    /// # Errors
    /// The instance is too large, or the budget is exhausted.
    pub fn instance<'a>(&'a self, net: &'a Net, budget: &Budget) -> Result<Instance<'a>, NotBuilt> {
        let instance = Instance::new(&self.protocol, net, &Signature::default(), budget)?;
        Ok(self.with_initial_marking(instance))
    }

    /// Like [`Exact::instance`], but with only those choices of quantified interactions that occur in `run`. That
    /// suffices to describe the run, and takes linear time.
    ///
    /// # Errors
    /// The instance has too many components.
    pub fn instance_of_run<'a>(
        &'a self,
        net: &'a Net,
        run: &[NetTransition],
    ) -> Result<Instance<'a>, NotBuilt> {
        let mut instance =
            Instance::unquantified(&self.protocol, net, &Signature::default(), &Budget::unlimited())?;
        for transition in run {
            if let Some(written) = transition.interaction
                && self.protocol.architecture.rules[transition.rule].interactions[written].is_quantified()
            {
                let participants = transition
                    .moves
                    .iter()
                    .map(|taken| Participant::of(&self.protocol, net, taken))
                    .collect();
                instance.interactions.push(Interaction { node: transition.node, written, participants });
            }
        }
        Ok(self.with_initial_marking(instance))
    }

    fn with_initial_marking<'a>(&self, mut instance: Instance<'a>) -> Instance<'a> {
        let initial = self.state(instance.net, &instance.net.initial());
        for (slot, value) in instance.slots.iter_mut().zip_eq(&initial) {
            slot.initial = Initial::OneOf(vec![*value]);
        }
        instance
    }

    /// Returns the protocol. Its architecture is the system.
    pub fn protocol(&self) -> &Protocol {
        &self.protocol
    }

    /// Translates a marking of `net`. Each component has one slot.
    pub fn state(&self, net: &Net, marking: &Marking) -> State {
        let values = net.components().iter().zip(marking).map(|(component, state)| {
            match &self.protocol.states[component.component_type] {
                Some(states) => states.values[*state],
                None => unreachable!("every type has states"),
            }
        });
        values.collect()
    }

    /// Translates a transition that leads to `target`. Returns `None` if the instance does not have it.
    pub fn step(
        &self,
        instance: &Instance<'_>,
        transition: &NetTransition,
        target: &Marking,
    ) -> Option<Step> {
        let target = Ok(self.state(instance.net, target));
        let Some(written) = transition.interaction else {
            let taken = transition.moves.first()?;
            let origin = Origin::Action(statement_of(&self.actions, instance, taken)?);
            return Some(Step {
                origin,
                arguments: vec![reference(taken.component)],
                moves: Vec::new(),
                target,
            });
        };
        let (id, interaction) = instance.interactions.enumerate().find(|(_, interaction)| {
            let components = interaction.participants.iter().map(|participant| participant.component);
            interaction.node == transition.node
                && interaction.written == written
                && components.eq(transition.moves.iter().map(|taken| taken.component))
        })?;
        let mut moves = Vec::new();
        for (participant, taken) in interaction.participants.iter().zip(&transition.moves) {
            moves.push((*participant, statement_of(&self.port_transitions, instance, taken)?));
        }
        Some(Step { origin: Origin::Interaction(id), arguments: Vec::new(), moves, target })
    }

    /// The inverse of [`Exact::step`]. Returns `None` if the step is not enabled in `source`.
    pub fn transition(
        &self,
        instance: &Instance<'_>,
        source: &Marking,
        step: &Step,
    ) -> Option<NetTransition> {
        let net = instance.net;
        let local_move = |component: ComponentId, written: &Written| {
            let all = &self.protocol.architecture.types[written.owner].transitions;
            let from = source[component];
            let transition = *written.transitions.iter().find(|id| all[**id].from == from)?;
            Some(Move { component, transition, from, to: all[transition].to })
        };
        match step.origin {
            Origin::Action(id) => {
                let taken = local_move(*step.components(instance).first()?, &self.actions[id])?;
                let mut candidates =
                    net.transitions_of(taken.component).iter().map(|id| &net.transitions()[*id]);
                candidates.find(|transition| transition.moves == [taken]).cloned()
            }
            Origin::Interaction(id) => {
                let interaction = &instance.interactions[id];
                let moves = step.moves.iter();
                let moves = moves
                    .map(|(participant, id)| local_move(participant.component, &self.port_transitions[*id]));
                Some(NetTransition {
                    node: interaction.node,
                    rule: net.tree().nodes[interaction.node].rule,
                    interaction: Some(interaction.written),
                    moves: moves.collect::<Option<_>>()?,
                })
            }
        }
    }
}

/// Finds the statement that defines the transition of a move.
fn statement_of<I: Idx>(
    statements: &IndexVec<I, Written>,
    instance: &Instance<'_>,
    taken: &Move,
) -> Option<I> {
    let owner = instance.type_of(taken.component);
    let defines =
        |written: &Written| written.owner == owner && written.transitions.contains(&taken.transition);
    statements.iter().position(defines).map(I::new)
}
