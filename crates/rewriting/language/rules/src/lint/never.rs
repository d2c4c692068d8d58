//! Warns about dead code that is provably dead in every instance: states that no component enters, and ports
//! that never fire because a partner is never ready.
//!
//! The input is a draft without errors, and the output is warnings. The analysis is a least fixpoint over
//! component types and ports. It does not distinguish components of the same type, so it overapproximates the
//! behavior of every instance.
//!
//! Each cause gets one warning. W0215 reports a state that is unreachable even if all transitions can fire.
//! W0216 reports a port for which a component can become ready while a partner never does. A port that no
//! interaction uses is reported by `unused`.

use std::collections::BTreeSet;

use paramcheck_base::index::IndexVec;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::arrows::Graphs;
use crate::codes::warnings;
use crate::component::{ComponentType, PortId, StateId, TypeId};
use crate::lower::component::states_of;
use crate::lower::draft::{Draft, QuantifiedDraft};
use crate::lower::productive::Derivable;
use crate::lower::types::Types;
use crate::quantified_interaction::Quantifier;
use crate::rule::RuleId;

/// The maximum numbers of labels and of state names in one warning.
const SHOWN_LABELS: usize = 4;
const SHOWN_STATES: usize = 3;

/// For each type and state, whether the state is entered.
type Entered = IndexVec<TypeId, IndexVec<StateId, bool>>;

/// Warns about states that are never entered, and ports that never fire because of a partner.
pub(super) fn warn(
    draft: &Draft,
    graphs: &Graphs,
    derivable: &Derivable,
    types: &Types,
    report: &mut Vec<Diagnostic>,
) {
    states_never_entered(draft, graphs, report);
    ports_never_firing(draft, derivable, types, graphs, report);
}

/// Warns about states that are unreachable even if all transitions of their type can fire.
fn states_never_entered(draft: &Draft, graphs: &Graphs, report: &mut Vec<Diagnostic>) {
    let components = &draft.components;
    // Types that are never instantiated have already been reported.
    for (id, _) in graphs.starts.enumerate().filter(|(_, starts)| !starts.is_empty()) {
        let component = &graphs.types[id];
        let entered = &graphs.entered[id];
        let mut spans: Vec<(Span, StateId)> = Vec::new();
        for name in components.declarations[id].items.iter().flat_map(states_of) {
            match components.state_in.get(&(id, name.text.as_str())) {
                Some(&state) if !entered.contains(&state) => spans.push((name.span, state)),
                _ => {}
            }
        }
        let mut labels = spans.iter().take(SHOWN_LABELS).map(|&(span, state)| {
            let has_incoming = component
                .transitions
                .iter()
                .any(|transition| transition.to == state && transition.from != state);
            let text = match has_incoming {
                true => "entered only from unreachable states",
                false => "not an initial state, and no transition enters it",
            };
            (span, text)
        });
        let Some((span, label)) = labels.next() else { continue };
        let names = state_names(component, spans.iter().map(|&(_, state)| state));
        let name = &component.name;
        let message = format!("`{name}` never enters {names}");
        let diagnostic = Diagnostic::new(&warnings::NEVER_ENTERED, message, span, label);
        let diagnostic = labels.fold(diagnostic, |diagnostic, (span, label)| diagnostic.label(span, label));
        let example = spans.first().map_or("…", |&(_, state)| component.states[state].name.as_str());
        report.push(diagnostic.help(format!(
            "add a transition into the state, or start a component in it: `{name}[{example}](x)`"
        )));
    }
}

/// Formats a list of states, as in `` `a`, `b` and 3 others ``.
fn state_names(component: &ComponentType, states: impl ExactSizeIterator<Item = StateId>) -> String {
    let left_out = states.len().saturating_sub(SHOWN_STATES);
    let shown = states.take(SHOWN_STATES).map(|state| format!("`{}`", component.states[state].name));
    let mut names: Vec<String> = shown.collect();
    match left_out {
        0 => {}
        1 => names.push("1 other".to_owned()),
        more => names.push(format!("{more} others")),
    }
    match names.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => names.concat(),
    }
}

/// Ports that never fire, and the partner port that blocks them.
struct Blocked {
    ports: Vec<(TypeId, PortId)>,
    /// The span of an interaction in which the first port takes part.
    interaction: Span,
    cause: (TypeId, PortId),
}

/// Warns about ports that a component waits on but that never fire, because a partner is never ready.
fn ports_never_firing(
    draft: &Draft,
    derivable: &Derivable,
    types: &Types,
    graphs: &Graphs,
    report: &mut Vec<Diagnostic>,
) {
    let approximation = Approximation::compute(draft, derivable, types, graphs);
    // Ports that are blocked by the same cause share one warning.
    let mut found: Vec<Blocked> = Vec::new();
    let mut position_of: FxHashMap<(TypeId, PortId), usize> = FxHashMap::default();
    let mut seen: FxHashSet<(TypeId, PortId)> = FxHashSet::default();
    for wait in approximation.waits.iter().filter(|wait| wait.open > 0) {
        let requirements = || {
            wait.requirements.iter().filter_map(|&requirement| approximation.requirements.get(requirement))
        };
        let Some(blocker) = requirements().find(|requirement| !requirement.is_met) else { continue };
        let Some(&cause) = blocker.types.first() else { continue };
        let cause = (cause, blocker.port);
        for requirement in requirements().filter(|requirement| requirement.is_met) {
            for &component in &requirement.types {
                let port = (component, requirement.port);
                if !approximation.offered.contains(&port)
                    || approximation.fires.contains(&port)
                    || !seen.insert(port)
                {
                    continue;
                }
                let position = *position_of.entry(cause).or_insert_with(|| {
                    found.push(Blocked { ports: Vec::new(), interaction: wait.span, cause });
                    found.len() - 1
                });
                found[position].ports.push(port);
            }
        }
    }
    for blocked in found.iter() {
        blocked.warn(draft, graphs, report);
    }
}

impl Blocked {
    fn warn(&self, draft: &Draft, graphs: &Graphs, report: &mut Vec<Diagnostic>) {
        let components = &draft.components;
        let place = |port: &(TypeId, PortId)| components.offers.get(port).copied();
        let mut spans = self.ports.iter().take(SHOWN_LABELS).filter_map(place);
        let (Some(&(component, port)), Some(first)) = (self.ports.first(), spans.next()) else { return };
        let type_name = |component: TypeId| &components.types[component].name;
        let owner = type_name(component);
        let partner = &graphs.types[self.cause.0];
        let port = &components.ports[port];
        let partner_port = &components.ports[self.cause.1];
        let message = format!("port `{port}` of `{owner}` never fires because its partner is never ready");
        let mut diagnostic = Diagnostic::new(&warnings::NEVER_FIRES, message, first, "never fires");
        for span in spans {
            diagnostic = diagnostic.label(span, "also never fires");
        }
        diagnostic = diagnostic.label(self.interaction, format!("must synchronize with `{partner_port}`"));
        let from: BTreeSet<StateId> =
            partner.transitions_on(self.cause.1).map(|(_, transition)| transition.from).collect();
        let states = state_names(partner, from.iter().copied());
        if let Some(span) = place(&self.cause) {
            diagnostic = diagnostic.label(span, format!("no `{}` ever reaches {states}", partner.name));
        }
        let help =
            format!("start a `{}` in such a state, or add a transition into it that can fire", partner.name);
        report.push(diagnostic.help(help));
    }
}

/// The requirement that an interaction places on one participant: a component of a suitable type is ready on
/// a port.
struct Requirement {
    port: PortId,
    /// The possible types of the participant that have the port.
    types: Vec<TypeId>,
    is_met: bool,
    /// The indexes of the interactions that have this requirement.
    waiting: Vec<usize>,
}

impl Requirement {
    fn ports(&self) -> impl Iterator<Item = (TypeId, PortId)> {
        self.types.iter().map(|&component| (component, self.port))
    }
}

/// An interaction, which can fire once all its requirements are met.
struct Wait {
    span: Span,
    /// The indexes of its requirements.
    requirements: Vec<usize>,
    /// The number of requirements that are not yet met.
    open: usize,
}

/// An outgoing transition: its port and its target state.
type Edge = (Option<PortId>, StateId);

/// An overapproximation of the behavior of all instances.
#[derive(Default)]
struct Approximation {
    requirements: Vec<Requirement>,
    waits: Vec<Wait>,
    /// The ports on which a component may be ready.
    offered: FxHashSet<(TypeId, PortId)>,
    /// The ports that may fire.
    fires: FxHashSet<(TypeId, PortId)>,
}

impl Approximation {
    /// Computes the least fixpoint, in time linear in the interactions and the possible types of their
    /// participants.
    fn compute(draft: &Draft, derivable: &Derivable, types: &Types, graphs: &Graphs) -> Approximation {
        let mut approximation = Approximation::default();
        for (id, rule) in draft.rules.enumerate().filter(|(_, rule)| derivable.is_reachable[rule.head]) {
            approximation.add_rule(draft, types, id, rule.interactions.len());
        }

        let mut required_by: FxHashMap<(TypeId, PortId), Vec<usize>> = FxHashMap::default();
        for (position, requirement) in approximation.requirements.iter().enumerate() {
            for &component in &requirement.types {
                required_by.entry((component, requirement.port)).or_default().push(position);
            }
        }

        let mut on_port: FxHashMap<(TypeId, PortId), Vec<(StateId, StateId)>> = FxHashMap::default();
        let mut leaving: FxHashMap<(TypeId, StateId), Vec<Edge>> = FxHashMap::default();
        for (id, component) in graphs.types.enumerate() {
            for transition in component.transitions.iter() {
                leaving.entry((id, transition.from)).or_default().push((transition.port, transition.to));
                if let Some(port) = transition.port {
                    on_port.entry((id, port)).or_default().push((transition.from, transition.to));
                }
            }
        }

        let all_states = |component: &ComponentType| component.states.iter().map(|_| false).collect();
        let mut entered: Entered = graphs.types.iter().map(all_states).collect();
        let mut waiting: Vec<(TypeId, StateId)> = Vec::new();
        for (id, starts) in graphs.starts.enumerate() {
            waiting.extend(starts.iter().map(|&state| (id, state)));
        }

        while let Some((component, state)) = waiting.pop() {
            if std::mem::replace(&mut entered[component][state], true) {
                continue;
            }
            for &(port, to) in leaving.get(&(component, state)).into_iter().flatten() {
                let Some(port) = port else {
                    waiting.push((component, to));
                    continue;
                };
                if approximation.fires.contains(&(component, port)) {
                    waiting.push((component, to));
                }

                if !approximation.offered.insert((component, port)) {
                    continue;
                }
                for &requirement in required_by.get(&(component, port)).into_iter().flatten() {
                    for fired in approximation.meet(requirement) {
                        for &(from, to) in on_port.get(&fired).into_iter().flatten() {
                            if entered[fired.0][from] {
                                waiting.push((fired.0, to));
                            }
                        }
                    }
                }
            }
        }

        approximation
    }

    /// Adds the requirements of a rule's interactions.
    fn add_rule(&mut self, draft: &Draft, types: &Types, id: RuleId, interactions: usize) {
        let rule = &draft.rules[id];
        let mut requirement_of = FxHashMap::default();
        self.waits.reserve(interactions);
        for interaction in &rule.interactions {
            let number = self.waits.len();
            let mut positions = Vec::new();
            for part in &interaction.participants {
                let position = *requirement_of.entry((part.port, part.variable)).or_insert_with(|| {
                    let mut types = types.of_variable(id, part.variable);
                    types.retain(|&component| draft.components.offers(component, part.port));
                    self.requirements.push(Requirement {
                        port: part.port,
                        types,
                        is_met: false,
                        waiting: Vec::new(),
                    });
                    self.requirements.len() - 1
                });
                positions.push(position);
                if let Some(requirement) = self.requirements.get_mut(position) {
                    requirement.waiting.push(number);
                }
            }
            positions
                .extend(interaction.quantified.iter().map(|part| self.add_quantified(draft, part, number)));
            let requirements = || positions.iter().map(|&requirement| &self.requirements[requirement]);
            let open = requirements().filter(|requirement| !requirement.is_met).count();
            if open == 0 {
                self.fires.extend(requirements().flat_map(Requirement::ports));
            }
            self.waits.push(Wait { span: interaction.span, open, requirements: positions });
        }
    }

    /// Adds the requirement of a quantified participant of the interaction `wait`, and returns its index. The
    /// requirement of an `all` is met from the start, because its region may be empty.
    fn add_quantified(&mut self, draft: &Draft, quantified: &QuantifiedDraft, wait: usize) -> usize {
        let components = &draft.components;
        let port = quantified.port;
        let types = components.types.indices().filter(|&id| components.offers(id, port)).collect();
        let is_met = quantified.quantifier == Quantifier::All;
        self.requirements.push(Requirement { port, types, is_met, waiting: vec![wait] });
        self.requirements.len() - 1
    }

    /// Marks a requirement as met, and returns the ports that can now fire for the first time.
    fn meet(&mut self, requirement: usize) -> Vec<(TypeId, PortId)> {
        let mut fired = Vec::new();
        let Some(requirement) = self.requirements.get_mut(requirement) else { return fired };
        if std::mem::replace(&mut requirement.is_met, true) {
            return fired;
        }
        for wait in std::mem::take(&mut requirement.waiting) {
            let Some(wait) = self.waits.get_mut(wait) else { continue };
            wait.open -= 1;
            if wait.open > 0 {
                continue;
            }
            for requirement in
                wait.requirements.iter().filter_map(|&requirement| self.requirements.get(requirement))
            {
                fired.extend(requirement.ports().filter(|port| self.fires.insert(*port)));
            }
        }
        fired
    }
}
