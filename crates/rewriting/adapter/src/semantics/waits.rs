//! Explains what stuck components wait for, and why steps are disabled.
//!
//! The interpreter lists the [disabled steps](Disabled) of a state. Few of them explain anything. For each stuck component,
//! [`Explainer::stuck`] keeps those that it is ready for, and that would change it. Each such step is a [`Way`].

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_interface::{Stuck, Wait};
use paramcheck_rewriting_protocol::instance::{Instance, SlotId, State, reference};
use paramcheck_rewriting_protocol::local_deadlock::LocalDeadlock;
use paramcheck_rewriting_protocol::model::{ActionId, Initial, Protocol, Statement};
use paramcheck_rewriting_protocol::semantics::{
    Cause, Disabled, Entry, Interpreter, Involved, Need, Obstacle, Origin, Readiness,
};
use paramcheck_rewriting_protocol::temporal::Continuation;
use paramcheck_rewriting_rules::component::{PortId, TypeId};
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::counts::grouped;
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;

use super::termination::{is_sink, is_sink_for};
use crate::model::words::{alternatives, listed};

/// The maximum number of steps that [`Explainer::why`] explains.
const MAX_EXPLAINED: usize = 20;

/// A step as one of its components sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Move {
    Action(ActionId),
    Port(PortId),
}

/// A disabled step that could end the wait of a component. The order is that of the lines.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Way {
    /// Whether the step does not test the component, which thus has no part in it but to be assigned.
    is_passive: bool,
    step: Move,
    needs: Vec<Need>,
    /// The cause of the unmet `needs`, without the component itself.
    awaited: Cause,
    /// For a passive way, the component that would take the step.
    holder: Option<ComponentId>,
    /// Whether the action is enabled for the component with other arguments, with which it does not change it.
    is_otherwise_enabled: bool,
}

impl Way {
    /// Returns the way of an action that involves no component, and that has an unmet need of shared variables.
    fn of_shared(&(action, need): &(ActionId, Need)) -> Way {
        let awaited = Cause { is_shared: true, ..Cause::default() };
        Way {
            is_passive: true,
            step: Move::Action(action),
            needs: vec![need],
            awaited,
            holder: None,
            is_otherwise_enabled: false,
        }
    }

    /// Whether the step stays disabled until `component` changes.
    fn requires(&self, component: ComponentId) -> bool {
        let Cause { components, is_choice, .. } = &self.awaited;
        components.contains(&component) && (!is_choice || components.len() == 1)
    }
}

/// A way, with the criteria by which the best ones are selected.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Candidate {
    way: Way,
    /// Whether the step would not change the component, or needs the component to change first.
    is_indirect: bool,
    /// The number of false conjuncts, if the step is an action.
    distance: usize,
    stake: Stake,
}

/// The evidence that a step is the one that a component waits for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stake {
    /// It is an action of another component, for which this one is no more ready than at the start.
    Bystander,
    /// The same, but the action is its own.
    Actor,
    /// It is [prepared](Involved::is_prepared) for the step.
    Prepared,
    /// It is prepared, and the only obstacle is a change of its own variables, as for a closed stage that still has items.
    HeldBack,
}

/// The ways of each stuck component.
type Ways = BTreeMap<ComponentId, Vec<Way>>;

/// A state of an instance, and the text of its model.
pub(crate) struct Explainer<'a> {
    pub(crate) interpreter: &'a Interpreter<'a>,
    pub(crate) text: &'a str,
    pub(crate) state: &'a State,
}

impl Explainer<'_> {
    /// Describes the `stuck` components, given those that are still `moving`. If the budget is exhausted, only the waits are
    /// lost. For `local_deadlock`, no line lists a step that the property does not count as a way out.
    pub(crate) fn stuck(
        &self,
        stuck: &[ComponentId],
        moving: &[ComponentId],
        local: Option<&LocalDeadlock>,
    ) -> Stuck {
        let agents = self.names(stuck);
        let moving_agents = self.names(moving);
        let mut text = format!("stuck forever: {}", listed(&agents));
        if !moving.is_empty() {
            text += &format!("; {} can still move", listed(&moving_agents));
        }
        Stuck { agents, moving: moving_agents, text, waits: self.waits(stuck, local).unwrap_or_default() }
    }

    /// Returns the steps that count as a way out for a component.
    fn continuation(&self, component: ComponentId, local: Option<&LocalDeadlock>) -> Continuation {
        let instance = self.interpreter.instance;
        let ty = instance.type_of(component);
        let Some((local, watched)) = local.and_then(|local| Some((local, local.watched(ty)?))) else {
            return Continuation::Any;
        };

        let condition = watched.is_idle(instance.protocol);
        let is_idle =
            self.interpreter.holds_for(&condition, &[reference(component)], self.state) == Ok(Ok(true));
        local.continuation_for(ty, is_idle)
    }

    fn waits(&self, stuck: &[ComponentId], local: Option<&LocalDeadlock>) -> Result<Vec<Wait>, Stop> {
        let instance = self.interpreter.instance;
        let continuations: BTreeMap<_, _> =
            stuck.iter().map(|&id| (id, self.continuation(id, local))).collect();
        let mut candidates: BTreeMap<_, _> = stuck.iter().map(|&id| (id, BTreeSet::new())).collect();
        let mut of_shared = BTreeSet::new();
        let statistics = if local.is_some() { instance.protocol.statistics() } else { Vec::new() };
        let enabled = self.enabled_actions();
        let is_complete = self.interpreter.disabled_steps(self.state, &statistics, &mut |step| {
            for &involved in &step.involved {
                if let Some(known) = candidates.get_mut(&involved.component)
                    && continuations[&involved.component].allows(instance, step.origin)
                {
                    let is_enabled =
                        step.origin.action().is_some_and(|id| enabled.contains(&(id, involved.component)));
                    known.extend(candidate(instance, &step, involved, is_enabled));
                }
            }
            if let (Origin::Action(action), []) = (step.origin, &step.involved[..])
                && step.obstacles[0].cause.is_shared
            {
                of_shared.insert((action, step.obstacles[0].need));
            }
        })?;

        let ways: Ways = candidates.into_iter().map(|(id, all)| (id, best(&all))).collect();
        let mut ways = via_holders(&self.without_circular(&ways));
        for (&id, own) in ways.iter_mut().filter(|(_, own)| own.is_empty()) {
            let is_relevant = |action| {
                assigns_by_reference(instance.protocol, action, instance.type_of(id))
                    && continuations[&id].allows_action(instance.protocol, action)
            };
            own.extend(of_shared.iter().filter(|(action, _)| is_relevant(*action)).map(Way::of_shared));
        }

        let mut waiting: BTreeMap<Way, Vec<ComponentId>> = BTreeMap::new();
        for (&id, own) in &ways {
            for way in merged(own) {
                waiting.entry(way).or_default().push(id);
            }
        }

        let lines = waiting.iter().sorted_by_key(|(way, ids)| (way.is_passive, way.step, &way.needs, *ids));
        let mut waits = lines.map(|(way, ids)| self.wait(ids, way)).collect_vec();
        if waits.is_empty()
            && self.interpreter.steps(self.state, &self.interpreter.known(self.state))?.is_empty()
        {
            // The model keeps its state in shared variables.
            waits.extend(of_shared.iter().map(|step| self.wait(&[], &Way::of_shared(step))));
        }
        if is_complete {
            waits.extend(
                self.dead_ends(ways.keys().copied().filter(|id| ways[id].is_empty()), &continuations),
            );
        } else {
            let text = "the instance has too many steps to list every wait".to_owned();
            waits.push(Wait { text, ..Wait::default() });
        }

        // The cases of one action often wait for the same thing.
        Ok(waits.into_iter().unique_by(|wait| wait.text.clone()).collect())
    }

    /// Returns the enabled actions, each with the components among its arguments. If they are too many, it returns none.
    fn enabled_actions(&self) -> BTreeSet<(ActionId, ComponentId)> {
        let instance = self.interpreter.instance;
        let mut enabled = BTreeSet::new();
        for step in
            self.interpreter.steps(self.state, &self.interpreter.known(self.state)).unwrap_or_default()
        {
            let Some(action) = step.origin.action() else { continue };
            for case in instance.protocol.cases(action) {
                enabled.extend(step.components(instance).into_iter().map(|component| (case, component)));
            }
        }
        enabled
    }

    /// Removes the ways that make a resource seem to wait for a component that only wants it.
    ///
    /// That component would release the resource later, but first needs it to change. Two components that do wait for each other
    /// keep their ways, since each has a part in its step, and no better one.
    fn without_circular(&self, ways: &Ways) -> Ways {
        let ways_of = |id: &ComponentId| ways.get(id).map_or(&[][..], Vec::as_slice);
        let mut kept = Ways::new();
        for (&id, own) in ways {
            let only_wants = |other: &ComponentId| {
                let theirs = ways_of(other);
                theirs.iter().any(|way| !way.is_passive) && theirs.iter().all(|way| way.requires(id))
            };
            let is_circular = |way: &Way| {
                way.awaited.components.iter().any(|other| way.requires(*other) && only_wants(other))
            };
            let leads_on = |way: &Way| way.awaited.components.iter().any(|other| !ways_of(other).is_empty());

            let has_better = own.iter().any(|way| !is_circular(way) && leads_on(way));
            let is_misleading =
                |way: &Way| is_circular(way) && (way.is_passive || has_better) && !self.is_release(id, way);
            kept.insert(id, own.iter().filter(|way| !is_misleading(way)).cloned().collect());
        }
        kept
    }

    /// Whether `way` is a step of the holder of `resource`. If some variables of the resource do not have initial values,
    /// the step must assign one of these.
    fn is_release(&self, resource: ComponentId, way: &Way) -> bool {
        if way.holder.is_none() {
            return false;
        }
        let Move::Action(action) = way.step else { unreachable!("only an action has a holder") };
        let instance = self.interpreter.instance;

        let mut assigned = BTreeSet::new();
        Statement::visit(&instance.protocol.actions[action].body.block, &mut |statement| {
            if let Statement::Assign { place, .. } = statement {
                assigned.insert(place.variable);
            }
        });

        let mut changed = BTreeSet::new();
        for (id, slot) in instance.slots.enumerate() {
            if slot.owner == Some(resource) && self.is_changed(id) {
                changed.insert(slot.variable);
            }
        }
        changed.is_empty() || !changed.is_disjoint(&assigned)
    }

    /// Whether the value of a slot is not an initial one.
    fn is_changed(&self, slot: SlotId) -> bool {
        match &self.interpreter.instance.slots[slot].initial {
            Initial::OneOf(values) => !values.contains(&self.state[slot]),
            _ => false,
        }
    }

    /// Words the wait of some components that have the same way.
    fn wait(&self, waiting: &[ComponentId], way: &Way) -> Wait {
        let protocol = self.interpreter.instance.protocol;
        let step = match way.step {
            Move::Action(action) => &protocol.actions[action].name,
            Move::Port(port) => &protocol.architecture.ports[port],
        };
        let needs = way.needs.iter().filter_map(|need| self.need(*need)).collect_vec();
        let agents = self.names(waiting);

        let mut text = subject(&agents);
        if !way.awaited.components.is_empty() {
            text += &format!(" for {}", self.components(&way.awaited));
        }
        let quoted = listed(&needs.iter().map(|need| format!("`{need}`")).collect_vec());
        text = match way.needs[..] {
            [Need::Source] => format!("{text} to take `{step}`"),
            [Need::Bounds] => format!("{text}: `{step}` needs a value beyond the bounds"),
            _ if agents.is_empty() => format!("`{step}` needs {quoted}"),
            _ => format!("{text}: `{step}` needs {quoted}"),
        };
        if way.is_otherwise_enabled {
            text += ", for other arguments than those with which it is enabled";
        }

        let awaited = self.names(&way.awaited.components);
        Wait { agents, awaited, awaits_shared: way.awaited.is_shared, step: Some(step.clone()), needs, text }
    }

    /// Words the waits of the components that have no way. It omits those that have no variable that could change.
    ///
    /// A step may change such a component all the same: by another branch, or through a reference that is not yet set.
    fn dead_ends(
        &self,
        components: impl Iterator<Item = ComponentId>,
        continuations: &BTreeMap<ComponentId, Continuation>,
    ) -> Vec<Wait> {
        let instance = self.interpreter.instance;
        let marking = instance.marking(self.state);
        let owners: BTreeSet<_> = instance.slots.iter().filter_map(|slot| slot.owner).collect();
        let entries = instance.entries();
        let mut groups: BTreeMap<_, Vec<ComponentId>> = BTreeMap::new();
        for id in components.filter(|id| owners.contains(id)) {
            let ty = instance.type_of(id);
            let state = &instance.protocol.architecture.types[ty].states[marking[id]].name;
            let key = if is_sink(instance.protocol, ty, marking[id]) {
                (Some(format!("no transition leaves `{state}`")), Vec::new())
            } else if is_sink_for(continuations[&id], instance.protocol, ty, marking[id]) {
                (Some(format!("only `unfair` steps leave `{state}`")), Vec::new())
            } else {
                (None, self.changed_values(&entries, id))
            };
            let ignores_unfair = key.0.is_none() && continuations[&id] == Continuation::WithoutUnfair;
            groups.entry((key, ignores_unfair)).or_default().push(id);
        }

        let mut waits = Vec::new();
        for (((reason, changed), ignores_unfair), ids) in groups {
            let agents = self.names(&ids);
            let subject = subject(&agents);
            let text = if let Some(reason) = reason {
                format!("{subject} for no component: {reason}")
            } else {
                let pronoun = if ids.len() == 1 { "it" } else { "them" };
                let values = if changed.is_empty() { pronoun.to_owned() } else { listed(&changed) };
                let limit = if ignores_unfair { " and is not `unfair`" } else { "" };
                format!("{subject}, but no step was found that would change {values}{limit}")
            };
            waits.push(Wait { agents, text, ..Wait::default() });
        }
        waits
    }

    /// Quotes the variables of a component whose values are not initial ones, as in `` `busy = true` ``.
    fn changed_values(&self, entries: &[Entry], component: ComponentId) -> Vec<String> {
        let instance = self.interpreter.instance;
        let mut changed = Vec::new();
        for &entry in entries {
            if instance.slots[entry.first].owner == Some(component)
                && instance.entry_slots(entry).any(|slot| self.is_changed(slot))
            {
                let value = instance.entry_value(entry, self.state);
                changed.push(format!("`{} = {value}`", instance.entry_name(entry)));
            }
        }
        changed
    }

    /// Explains, in one line each, the disabled steps whose names contain `pattern`. Without a pattern, it omits the steps
    /// that no component is ready for.
    pub(crate) fn why(&self, pattern: &str) -> Result<String, Stop> {
        let instance = self.interpreter.instance;
        let mut ready = Vec::new();
        let mut unready = Vec::new();
        let is_complete = self.interpreter.disabled_steps(self.state, &[], &mut |step| {
            let is_in_source = step.obstacles[0].need != Need::Source;
            let is_ready = match step.origin {
                Origin::Action(_) => is_in_source,
                Origin::Interaction(_) => step.involved.iter().any(|involved| is_eager(&step, involved)),
            };
            if is_ready || !pattern.is_empty() {
                let state = is_in_source.then_some(self.state);
                let name = instance.origin_name(state, step.origin, &step.arguments);
                let steps = if is_ready { &mut ready } else { &mut unready };
                steps.extend(name.contains(pattern).then_some((name, step)));
            }
        })?;

        let steps = [ready, unready].concat();
        let mut text = String::new();
        for (name, step) in steps.iter().take(MAX_EXPLAINED) {
            let shown = if step.origin.action().is_some() { &step.obstacles[..1] } else { &step.obstacles };
            let reasons = shown.iter().map(|obstacle| self.reason(obstacle)).collect_vec();
            text += &format!("  {name} needs {}\n", listed(&reasons));
        }
        if steps.len() > MAX_EXPLAINED {
            let count = grouped(steps.len() - MAX_EXPLAINED);
            text +=
                &format!("  … and {count} more; `why TEXT` selects the steps whose label contains TEXT\n");
        }

        if !is_complete {
            text += "  the instance has too many steps to examine them all\n";
        } else if steps.is_empty() && pattern.is_empty() {
            text += "  every step that a component is ready for is enabled\n";
        } else if steps.is_empty() {
            text += "  no disabled step has this text in its label\n";
        }
        Ok(text)
    }

    /// Words an obstacle as the object of "needs".
    fn reason(&self, Obstacle { need, cause, .. }: &Obstacle) -> String {
        let components = self.components(cause);
        let quoted = self.need(*need).unwrap_or_default();
        match need {
            Need::Source => format!("{components} to be in its source state"),
            Need::Bounds => "a value beyond the bounds".to_owned(),
            Need::Conjunct(_) if cause.components.is_empty() => format!("`{quoted}`"),
            Need::Conjunct(_) => format!("`{quoted}`, which depends on {components}"),
            Need::Port(_) | Need::GuardedPort(..) => format!("{components} to offer `{quoted}`"),
        }
    }

    /// Returns the model's text for a requirement, if it has one.
    fn need(&self, need: Need) -> Option<String> {
        let ports = &self.interpreter.instance.protocol.architecture.ports;
        match need {
            Need::Source | Need::Bounds => None,
            Need::Conjunct(span) => Some(self.excerpt(span)),
            Need::Port(port) => Some(ports[port].clone()),
            Need::GuardedPort(port, guard) => Some(format!("{} when {}", ports[port], self.excerpt(guard))),
        }
    }

    fn excerpt(&self, span: Span) -> String {
        // A span begins and ends with a token, so the rest of a long text need not be read.
        let text = self.text.get(span.start..span.end).unwrap_or_default();
        excerpt(Rewriting, text, Span::new(0, text.len()))
    }

    fn components(&self, cause: &Cause) -> String {
        let names = self.names(&cause.components);
        if cause.is_choice { alternatives(&names) } else { listed(&names) }
    }

    fn names<'c>(&self, components: impl IntoIterator<Item = &'c ComponentId>) -> Vec<String> {
        let all = self.interpreter.instance.net.components();
        components.into_iter().map(|id| all[*id].name.clone()).collect()
    }
}

/// Whether an action assigns a variable of a component of type `ty` to which a shared variable refers.
fn assigns_by_reference(protocol: &Protocol, action: ActionId, ty: TypeId) -> bool {
    let mut is_found = false;
    Statement::visit(&protocol.actions[action].body.block, &mut |statement| {
        if let Statement::Assign { place, .. } = statement
            && let Some(holder) = protocol.holder(place.variable).filter(|holder| holder.ty == ty)
            && let Some(reference) = place.operands().nth(holder.operand)
        {
            is_found |= reference.mentions(|id| protocol.variables[id].owner.is_none());
        }
    });
    is_found
}

/// Begins a line, as in `Row#1 and Row#2 wait`.
fn subject(agents: &[String]) -> String {
    format!("{} {}", listed(agents), if agents.len() == 1 { "waits" } else { "wait" })
}

/// Whether a participant has the port of an interaction, and does not merely allow the others to move.
fn is_eager(step: &Disabled, involved: &Involved) -> bool {
    let is_guarded = step.obstacles.iter().any(|obstacle| obstacle.cause.is_only(involved.component));
    involved.readiness == Readiness::Ready && (involved.is_changed || is_guarded)
}

/// Returns `step` as a candidate for the component that is `involved`, unless that is not ready for it. An action may be
/// enabled for that component with other arguments.
fn candidate(
    instance: &Instance<'_>,
    step: &Disabled,
    involved: Involved,
    is_otherwise_enabled: bool,
) -> Option<Candidate> {
    let Involved { component, readiness, is_changed, .. } = involved;
    let stake = stake(instance, step, involved);
    if readiness == Readiness::NotReady && stake != Stake::HeldBack || is_otherwise_enabled && !is_changed {
        return None;
    }

    let own = step.obstacles.iter().find(|obstacle| obstacle.cause.is_only(component));
    let (seen, obstacles, distance) = match step.origin {
        Origin::Action(action) => (Move::Action(action), &step.obstacles[..1], step.obstacles.len()),
        Origin::Interaction(id) => {
            let participants = &instance.interactions[id].participants;
            let participant = participants.iter().find(|participant| participant.component == component)?;
            (Move::Port(participant.port), own.map_or(&step.obstacles[..], std::slice::from_ref), 0)
        }
    };

    let mut awaited = obstacles[0].cause.clone();
    awaited.components.extend(obstacles.iter().flat_map(|obstacle| &obstacle.cause.components));
    awaited.components.remove(&component);
    let needs = obstacles.iter().map(|obstacle| obstacle.need).sorted().dedup().collect();
    let is_passive = readiness == Readiness::Untested;
    let holder = if is_passive { waiting_actor(step) } else { None };
    let way = Way { is_passive, step: seen, needs, awaited, holder, is_otherwise_enabled };
    Some(Candidate { way, is_indirect: own.is_some() || !is_changed, distance, stake })
}

fn stake(instance: &Instance<'_>, step: &Disabled, involved: Involved) -> Stake {
    let Involved { component, is_changed, is_prepared, .. } = involved;
    let Origin::Action(action) = step.origin else { return Stake::Prepared };
    if !is_prepared {
        let mut arguments = instance.protocol.actions[action].parameters.iter().zip(&step.arguments);
        let actor = arguments.find(|(parameter, _)| instance.protocol.is_actor(&parameter.ty));
        let is_own = actor.is_some_and(|(_, value)| *value == reference(component));
        return if is_own { Stake::Actor } else { Stake::Bystander };
    }

    // A transition from another state is not one that the component waits for.
    match &step.obstacles[..] {
        [only]
            if is_changed
                && only.is_acquired
                && only.cause.is_only(component)
                && only.need != Need::Source =>
        {
            Stake::HeldBack
        }
        _ => Stake::Prepared,
    }
}

/// Returns the only component that is ready for an action and that it would change, if others keep it from taking the action.
fn waiting_actor(step: &Disabled) -> Option<ComponentId> {
    step.origin.action()?;
    let ready = step.involved.iter().filter(|it| it.readiness == Readiness::Ready && it.is_changed);
    let actor = ready.exactly_one().ok()?.component;
    (!step.obstacles[0].cause.components.contains(&actor)).then_some(actor)
}

/// Selects the ways of one component: the direct ones, if it has a part in any, and for each action the arguments with which
/// that is closest to being enabled. If it is prepared for no direct way, a step that holds it back says more than the
/// steps of other components.
fn best(candidates: &BTreeSet<Candidate>) -> Vec<Way> {
    let direct = candidates.iter().filter(|it| !it.is_indirect && !it.way.is_passive).collect_vec();
    let is_held_back = candidates.iter().any(|candidate| candidate.stake == Stake::HeldBack)
        && direct.iter().all(|candidate| candidate.stake != Stake::Prepared);
    let is_kept = |candidate: &&Candidate| match candidate.stake {
        Stake::HeldBack => is_held_back,
        Stake::Bystander if is_held_back => false,
        _ => direct.is_empty() || !candidate.is_indirect,
    };
    let kept = candidates.iter().filter(is_kept).collect_vec();

    let least =
        kept.iter().map(|candidate| (candidate.way.step, candidate.distance)).into_grouping_map().min();
    let closest = kept.into_iter().filter(|candidate| candidate.distance == least[&candidate.way.step]);
    closest.map(|candidate| candidate.way.clone()).dedup().collect()
}

/// Lets a resource wait for its holder, if it would otherwise repeat the holder's line.
fn via_holders(ways: &Ways) -> Ways {
    let mut changed = ways.clone();
    for way in changed.values_mut().flatten() {
        let Some(holder) = way.holder.take() else { continue };
        let repeated = Way { is_passive: false, ..way.clone() };
        if ways.get(&holder).is_some_and(|theirs| theirs.contains(&repeated)) {
            way.needs = vec![Need::Source];
            way.awaited = Cause { components: BTreeSet::from([holder]), ..Cause::default() };
        }
    }

    // Some ways may have differed only in their holders.
    for own in changed.values_mut() {
        own.sort();
        own.dedup();
    }
    changed
}

/// Merges the sorted ways that differ only in the component that they wait for.
fn merged(ways: &[Way]) -> Vec<Way> {
    let is_choice = |way: &Way| way.awaited.is_choice || way.awaited.components.len() <= 1;
    let mut merged: Vec<Way> = Vec::new();
    for way in ways {
        let is_alike = |other: &&mut Way| {
            other.step == way.step
                && other.needs == way.needs
                && other.is_otherwise_enabled == way.is_otherwise_enabled
                && is_choice(other)
        };
        match merged.iter_mut().find(is_alike) {
            Some(other) if is_choice(way) => {
                other.awaited.components.extend(&way.awaited.components);
                other.awaited.is_shared |= way.awaited.is_shared;
                other.awaited.is_choice = true;
            }
            _ => merged.push(Way {
                awaited: Cause { is_choice: is_choice(way), ..way.awaited.clone() },
                ..way.clone()
            }),
        }
    }
    merged
}
