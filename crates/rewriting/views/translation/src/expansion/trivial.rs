//! The trivial expansion: the system of a protocol without guards or assignments.
//!
//! It has the declared states and ports, no hidden component and no start step. So explanations, pictures and exports
//! can show it, and one expansion serves all the properties that it can express. It is exact.

mod condition;

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_protocol::goal::{LiveGoal, SafetyGoal};
use paramcheck_rewriting_protocol::instance::{Instance, State, reference};
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_protocol::model::{ActionId, Arrow, Initial, PortTransitionId, Protocol, States};
use paramcheck_rewriting_protocol::semantics::{Origin, Step};
use paramcheck_rewriting_rules::component::{PortId, StateId, Transition, TransitionId, Transitions, TypeId};
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_rules::live::fairness::Subject;
use paramcheck_rewriting_rules::live::violation::Violation;
use paramcheck_rewriting_rules::lower::Lowered;
use paramcheck_rewriting_rules::rule::{Atom, MAX_COMBINATIONS, Rule};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{Move, NetTransition};
use rustc_hash::{FxHashMap, FxHashSet};

/// The trivial expansion of a protocol. Its types, states, ports and rules have the ids of the architecture, and the
/// components of an instance have the same ids in both. Its trees also choose the initial states.
#[derive(Clone, Debug)]
pub struct TrivialExpansion {
    /// The system, with the declared fairness and those declared properties that it can express.
    pub system: Arc<System>,
    /// The first statement that defines each transition.
    statements: IndexVec<TypeId, IndexVec<TransitionId, Statement>>,
    /// Whether two statements define the same transition. Fairness distinguishes them, but the system cannot.
    pub has_overlap: bool,
}

/// A transition as it is written.
#[derive(Clone, Copy, Debug)]
enum Statement {
    Internal(ActionId),
    OnPort(PortTransitionId),
}

/// Parses and lowers a text, and returns its trivial expansion. There is no system if the text has errors or no
/// such expansion.
pub fn load(text: &str) -> Lowered {
    let lowered = lower::load(text);
    let expansion = lowered.protocol.as_ref().and_then(TrivialExpansion::new);
    Lowered {
        system: expansion.map(|expansion| Arc::unwrap_or_clone(expansion.system)),
        diagnostics: lowered.diagnostics,
    }
}

impl TrivialExpansion {
    /// Builds the trivial expansion, if the protocol has one. It omits the variables, which no step uses.
    pub fn new(protocol: &Protocol) -> Option<TrivialExpansion> {
        // An instance without a component to refer to has no initial state.
        let needs_component = protocol.variables.iter().any(|variable| {
            !variable.ty.is_optional && variable.ty.component().is_some_and(|ty| variable.owner != Some(ty))
        });
        let has_conditions = !protocol.initial.is_empty() || protocol.termination.is_some();
        let has_parameters = !protocol.parameters.variables.is_empty();
        if needs_component || has_conditions || has_parameters || protocol.has_value_sorts() {
            return None;
        }

        let arrows = arrows(protocol)?;
        let mut system = without_transitions(protocol)?;
        let mut statements: IndexVec<TypeId, _> = system.types.iter().map(|_| IndexVec::new()).collect();
        let mut known = FxHashSet::default();
        let mut has_overlap = false;
        for (statement, port, arrow) in arrows {
            let mut first = None;
            for &from in &arrow.from {
                let to = arrow.to.unwrap_or(from);
                if !known.insert((arrow.owner, from, port, to)) {
                    has_overlap = true;
                    continue;
                }

                let id = system.types[arrow.owner].transitions.push(Transition { from, port, to });
                statements[arrow.owner].push(statement);
                if arrow.from.len() > 1 {
                    system.fairness.statements.insert((arrow.owner, id), *first.get_or_insert(id));
                }
            }
        }
        if system.rules.iter().any(|rule| is_too_large(&system, rule)) {
            return None;
        }

        let mut expansion = TrivialExpansion { system: Arc::new(system), statements, has_overlap };
        Arc::make_mut(&mut expansion.system).fairness = expansion.fairness(&protocol.fairness);
        for property in &protocol.properties {
            if let Some(error) = expansion.error(&property.name, SafetyGoal::Condition(&property.error)) {
                Arc::make_mut(&mut expansion.system).errors.push(error);
            }
        }
        Some(expansion)
    }

    /// Whether every component has only one initial state, so that each instance of the protocol is one marked net.
    pub fn has_one_start(&self) -> bool {
        self.system.rules.iter().flat_map(Rule::instance_atoms).all(|atom| atom.initial.len() == 1)
    }

    /// Returns a safety property as an equivalent error condition of the system, if there is one.
    pub fn error(&self, name: &str, goal: SafetyGoal<'_>) -> Option<NamedError> {
        let formula = match goal {
            SafetyGoal::Condition(error) => condition::formula(error)?,
            // An arrow has no fault.
            SafetyGoal::Fault => ErrorFormula::Or(Vec::new()),
        };
        Some(NamedError { name: name.to_owned(), formula })
    }

    /// Returns the runs that violate a liveness property, if the system can express them and their fairness.
    pub fn violation(&self, goal: LiveGoal<'_>) -> Option<Violation> {
        match goal {
            LiveGoal::States(live) if !self.has_overlap => Some(live.violation(&self.system)),
            LiveGoal::States(_) | LiveGoal::Response(_) | LiveGoal::LocalDeadlock(_) => None,
        }
    }

    /// Translates fairness assumptions for the protocol. The result is equivalent unless statements overlap.
    pub fn fairness(&self, granted: &Fairness) -> Fairness {
        let mut fairness =
            Fairness { statements: self.system.fairness.statements.clone(), ..granted.clone() };
        fairness.named.retain(|subject, _| matches!(subject, Subject::Port(..)));

        for (owner, statements) in self.statements.enumerate() {
            for (id, statement) in statements.enumerate() {
                if let Statement::Internal(action) = statement
                    && let Some(declared) = granted.named.get(&Subject::Action(action.index()))
                {
                    fairness.named.insert(Subject::Internal(owner, fairness.written(owner, id)), *declared);
                }
            }
        }
        fairness
    }

    /// Returns the step from `source` that corresponds to a transition of the net, if `instance` has it.
    pub fn step(&self, instance: &Instance<'_>, source: &State, transition: &NetTransition) -> Option<Step> {
        let marking = transition.after(&instance.marking(source));
        let target = Ok(instance.with_marking(source.clone(), &marking));
        let statement = |taken: &Move| self.statements[instance.type_of(taken.component)][taken.transition];

        let first = transition.moves.first()?;
        if let Statement::Internal(action) = statement(first) {
            let arguments = vec![reference(first.component)];
            return Some(Step { origin: Origin::Action(action), arguments, moves: Vec::new(), target });
        }

        let (id, interaction) = instance.interactions.enumerate().find(|(_, interaction)| {
            let components = interaction.participants.iter().map(|participant| participant.component);
            interaction.node == transition.node
                && Some(interaction.written) == transition.interaction
                && components.eq(transition.moves.iter().map(|taken| taken.component))
        })?;
        let mut moves = Vec::new();
        for (participant, taken) in interaction.participants.iter().zip_eq(&transition.moves) {
            let Statement::OnPort(written) = statement(taken) else { return None };
            moves.push((*participant, written));
        }
        Some(Step { origin: Origin::Interaction(id), arguments: Vec::new(), moves, target })
    }
}

/// Returns the steps in source order, each with its port, provided that their arrows describe them completely.
fn arrows(protocol: &Protocol) -> Option<Vec<(Statement, Option<PortId>, &Arrow)>> {
    if !protocol.has_only_plain_transitions() {
        return None;
    }

    let mut arrows = Vec::new();
    for (id, action) in protocol.actions.enumerate() {
        let arrow = action.arrow.as_ref()?;
        arrows.push((action.span, (Statement::Internal(id), None, arrow)));
    }
    for (id, transition) in protocol.port_transitions.enumerate() {
        arrows.push((transition.span, (Statement::OnPort(id), Some(transition.port), &transition.arrow)));
    }

    arrows.sort_by_key(|(span, _)| *span);
    Some(arrows.into_iter().map(|(_, arrow)| arrow).collect())
}

/// Returns the rules with the initial states of the protocol, provided that every type declares states.
fn without_transitions(protocol: &Protocol) -> Option<System> {
    let mut system =
        System { links: IndexVec::new(), errors: IndexVec::new(), ..System::clone(&protocol.architecture) };
    for (ty, states) in system.types.iter_mut().zip_eq(&protocol.states) {
        let states = states.as_ref()?;
        ty.initial = initial_states(states, &protocol.variables[states.variable].initial);
        ty.transitions = Transitions::default();
    }

    let mut brackets = FxHashMap::default();
    for given in &protocol.overrides {
        if let Some((_, initial)) = given.values.iter().find(|(variable, _)| protocol.is_state(*variable)) {
            brackets.extend(given.atoms.iter().map(|atom| (*atom, initial)));
        }
    }

    for (id, rule) in protocol.architecture.rules.indices().zip(system.rules.iter_mut()) {
        rule.links.clear();
        for atom in &mut rule.atoms {
            let Atom::Instance(atom) = atom else { continue };
            atom.initial = match brackets.get(&(id, atom.variable)) {
                Some(initial) => initial_states(protocol.states[atom.component].as_ref()?, initial),
                None => system.types[atom.component].initial.clone(),
            };
            assert!(!atom.initial.is_empty(), "lowering gives every component an initial state");
        }
    }
    Some(system)
}

fn initial_states(states: &States, initial: &Initial) -> Vec<StateId> {
    let ids = states.values.indices();
    match initial {
        Initial::Any => ids.collect(),
        Initial::OneOf(values) => ids.filter(|state| values.contains(&states.values[*state])).collect(),
        Initial::Owner | Initial::Number(_) | Initial::Neighbor(_) => unreachable!("a state is a symbol"),
    }
}

/// Whether an interaction of `rule` has too many combinations of transitions for a net.
fn is_too_large(system: &System, rule: &Rule) -> bool {
    rule.interactions.iter().any(|interaction| {
        let mut counts = Vec::new();
        for &(port, variable) in &interaction.participants {
            let types = rule.variables[variable].types.iter();
            counts.push(types.flat_map(|ty| system.types[*ty].transitions_on(port)).count());
        }
        for picked in interaction.picked() {
            counts.push(system.types.iter().flat_map(|ty| ty.transitions_on(picked.port)).count());
        }
        counts.into_iter().fold(1, usize::saturating_mul) > MAX_COMBINATIONS
    })
}
