//! States a liveness property of a protocol in the terms that a proof by rankings needs. It is part of the trusted base.
//!
//! A run violates the property only if, from some point on, some *subjects* wait in every state. A [`Monitor`] expresses
//! waiting as a condition on one state, with the help of a history variable (Abadi and Lamport, *The existence of
//! refinement mappings*, 1991). It also has the conditions under which steps fire and fair actions are enabled. A
//! [`Rewriter`] combines these into safety properties. `docs/internals/rankings.md` has the proof rule.

mod faults;
mod precondition;

use std::collections::BTreeSet;
use std::slice;

use itertools::Itertools;
use paramcheck_rewriting_model::live::fairness::Subject;
use paramcheck_rewriting_model::live::{Fairness, Liveness, Strength};
use paramcheck_text::index::Idx;
use paramcheck_text::source::Span;
pub use precondition::{Rewriter, Time};

use self::precondition::{Binding, Bindings, bindings};
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::model::build::{
    all, any, exists, is, not, place, read, truth, value, values,
};
use paramcheck_rewriting_protocol::model::{
    ActionId, Body, Expr, ExprKind, Initial, Local, Protocol, Quantifier, Reads, Statement, Type, Variable,
    VariableId,
};

/// The number of subjects up to which an `exists` on the left of `~>` adds one.
const MAX_SUBJECTS: usize = 3;

/// An expression has no translation.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("a condition is too large, or mentions `deadlock`")]
pub struct Inexpressible;

/// A condition on a state and on some values. It never has a fault.
#[derive(Clone, Debug)]
pub struct Condition {
    /// The names of the values. Their ids are their positions.
    pub names: Vec<Local>,
    /// The condition.
    pub body: Expr,
}

impl Condition {
    /// Returns the condition that `body`, whose free names are among `names`, is true and has no fault.
    ///
    /// # Errors
    /// The condition is too large, or mentions `deadlock`.
    pub fn new(protocol: &Protocol, names: &[Local], body: &Expr) -> Result<Condition, Inexpressible> {
        let mut rewriter = Rewriter::new(protocol);
        let renamed = rewriter.names(names);
        let body = rewriter.copy(body, &mut bindings(names, &values(&renamed)), Time::Now)?;
        Ok(Condition { names: renamed, body: rewriter.holds(&body)? })
    }

    fn negated(self) -> Condition {
        Condition { body: not(self.body), ..self }
    }

    /// Whether the condition depends on one of its first `count` names.
    pub fn mentions_first(&self, count: usize) -> bool {
        self.body.contains(&|part| matches!(part.kind, ExprKind::Local(name) if name.index() < count))
    }

    /// Whether the condition has an operand that only properties may have.
    pub fn is_only_for_properties(&self) -> bool {
        self.body.contains(&|part| match part.kind.reads() {
            Reads::States | Reads::Guards => true,
            Reads::Nothing | Reads::Variable(_) => false,
        })
    }
}

/// The steps of one action, or those of all interactions of the rules.
#[derive(Clone, Debug)]
pub struct StepKind {
    /// The action; `None` for the interactions.
    pub action: Option<ActionId>,
    /// A condition on the parameters that is necessary for a step without a fault. For an action without ports, it is
    /// also sufficient.
    pub fires: Condition,
    /// The variables that the action's block assigns.
    assigned: BTreeSet<VariableId>,
    /// The variables that transitions on ports assign. Their new values count as unknown.
    assigned_by_ports: BTreeSet<VariableId>,
}

fn assigned<'a>(bodies: impl IntoIterator<Item = &'a Body>) -> BTreeSet<VariableId> {
    let mut variables = BTreeSet::new();
    for body in bodies {
        Statement::visit(&body.block, &mut |statement| {
            if let Statement::Assign { place, .. } = statement {
                variables.insert(place.variable);
            }
        });
    }
    variables
}

impl StepKind {
    fn of_action(protocol: &Protocol, id: ActionId) -> Result<StepKind, Inexpressible> {
        let action = &protocol.actions[id];
        let mut rewriter = Rewriter::new(protocol);
        let names = rewriter.names(&action.parameters);
        let bindings = &mut bindings(&action.parameters, &values(&names));
        let guard = rewriter.copy(&action.body.guard, bindings, Time::Now)?;
        let body = all([rewriter.holds(&guard)?, rewriter.completes(&action.body.block, bindings)?]);
        let on_ports = protocol
            .port_transitions
            .iter()
            .filter(|transition| action.ports.iter().any(|(port, _)| *port == transition.port));
        Ok(StepKind {
            action: Some(id),
            fires: Condition { names, body },
            assigned: assigned([&action.body]),
            assigned_by_ports: assigned(on_ports.map(|transition| &transition.body)),
        })
    }

    /// Returns `None` if the rules have no interactions.
    fn of_interactions(protocol: &Protocol) -> Option<StepKind> {
        let has_steps = protocol.architecture.rules.iter().any(|rule| !rule.interactions.is_empty());
        has_steps.then(|| StepKind {
            action: None,
            fires: Condition { names: Vec::new(), body: truth(true) },
            assigned: BTreeSet::new(),
            assigned_by_ports: assigned(protocol.port_transitions.iter().map(|transition| &transition.body)),
        })
    }

    /// Whether such a step may change the value of `condition`.
    pub fn affects(&self, condition: &Condition) -> bool {
        let is_assigned =
            |variable| self.assigned.contains(&variable) || self.assigned_by_ports.contains(&variable);
        condition.is_only_for_properties() || condition.body.mentions(is_assigned)
    }

    /// Returns the parameters that are components.
    pub fn components(&self) -> impl Iterator<Item = &Local> {
        self.fires.names.iter().filter(|name| name.ty.component().is_some())
    }

    /// Returns a sufficient condition for `fires`, if the first component parameters are `components`. Opaque and
    /// ordered parameters get fresh values, so a guard that asks only for a new or a greater value holds.
    fn can_fire(&self, rewriter: &mut Rewriter<'_>, components: &[Local]) -> Result<Expr, Inexpressible> {
        let mut bindings = Bindings::default();
        let mut components = components.iter();
        let mut chosen = Vec::new();
        for name in &self.fires.names {
            if name.ty.sort().is_some() {
                bindings.insert(name.id, Binding::Fresh(name.id.index()));
            } else if let Some(component) = name.ty.component().and_then(|_| components.next()) {
                bindings.insert(name.id, Binding::Value(value(component)));
            } else {
                chosen.push(rewriter.rename(name, &mut bindings));
            }
        }
        let body = match rewriter.copy(&self.fires.body, &mut bindings, Time::Now) {
            Ok(exact) => exact,
            Err(Inexpressible) => {
                let may_fail = rewriter.weakened(false, &self.fires.body, &mut bindings, Time::Now);
                rewriter.holds(&not(may_fail))?
            }
        };
        Ok(exists(&chosen, body))
    }
}

/// An action, or a union of actions. Fairness applies to it for each choice of its components.
#[derive(Clone, Debug)]
pub struct FairAction {
    /// The actions.
    pub members: Vec<ActionId>,
    /// A sufficient condition for a step without a fault. Its names are the first component parameters of each member.
    pub enabled: Condition,
}

fn fair_actions(protocol: &Protocol, steps: &[StepKind]) -> Result<Vec<FairAction>, Inexpressible> {
    // The members of a union have only their first component parameter in common.
    let union = |id: ActionId| {
        let first = steps[id.index()].components().next()?;
        Some((protocol.fairness.union_of(Subject::Action(id.index()))?, &first.ty))
    };
    let mut actions = Vec::new();
    for id in protocol.actions.indices() {
        let mut components = steps[id.index()].components().cloned().collect_vec();
        let mut members = vec![id];
        if union(id).is_some() {
            components.truncate(1);
            members = protocol.actions.indices().filter(|other| union(*other) == union(id)).collect();
        }
        if members[0] != id || members.iter().any(|member| !protocol.actions[*member].ports.is_empty()) {
            continue;
        }
        let mut rewriter = Rewriter::new(protocol);
        let names = rewriter.names(&components);
        let cases: Vec<_> = members
            .iter()
            .map(|member| steps[member.index()].can_fire(&mut rewriter, &names))
            .try_collect()?;
        actions.push(FairAction { members, enabled: Condition { names, body: any(cases) } });
    }
    Ok(actions)
}

/// A property `forall subjects: from ~> to`.
struct Wait {
    subjects: Vec<Local>,
    /// `None` if the only wait begins with the run.
    from: Option<Expr>,
    to: Expr,
}

/// Returns the waits of which one never ends in a violating run.
fn waits(protocol: &Protocol, goal: LiveGoal<'_>) -> Vec<Wait> {
    let violation = match goal {
        LiveGoal::States(live) => live.violation(&protocol.architecture),
        LiveGoal::Response(response) => {
            let mut subjects = response.locals.clone();
            let mut from = response.from.as_ref();
            // `(exists y: A) ~> B` means `forall y: A ~> B`, whose invariants need no `exists`.
            while let Some(Expr { kind: ExprKind::Quantified(Quantifier::Exists, name, body), .. }) = from
                && subjects.len() < MAX_SUBJECTS
            {
                subjects.push(name.clone());
                from = Some(body);
            }
            subjects.sort_by_key(|subject| subject.ty.component().is_none());
            return vec![Wait { subjects, from: from.cloned(), to: response.to.clone() }];
        }
    };

    // A property of states has one wait for each type that can wait, or else one without subjects.
    let mut rewriter = Rewriter::new(protocol);
    let by_some = rewriter.some_in(&violation.avoided);
    let Some(waiting) = &violation.waiting else {
        let from = if violation.is_from_start { None } else { Some(truth(true)) };
        return vec![Wait { subjects: Vec::new(), from, to: by_some }];
    };
    let subjects = rewriter.owners(waiting);
    subjects
        .into_iter()
        .map(|subject| Wait {
            from: Some(rewriter.is_in(&subject, waiting)),
            to: any([rewriter.is_in(&subject, &violation.serving), by_some.clone()]),
            subjects: vec![subject],
        })
        .collect()
}

/// A protocol that records which subjects wait.
#[derive(Clone, Debug)]
pub struct Monitor {
    /// The protocol with the history variable, which changes none of its steps.
    pub protocol: Protocol,
    /// The history variable, if there is one. It is true of the subjects that waited in the previous state.
    pub history: Option<VariableId>,
    /// The condition that a wait has begun. Its names are the subjects, and those that are components come first.
    pub has_begun: Condition,
    /// The condition that the wait of these subjects does not end in this state.
    pub goes_on: Condition,
    /// The kinds of steps: the actions in their order, and then the interactions, if there are any.
    pub steps: Vec<StepKind>,
    /// The fair actions without ports.
    pub actions: Vec<FairAction>,
    /// Whether only infinite runs violate the property.
    pub is_termination: bool,
    is_possibility: bool,
}

impl Monitor {
    /// Returns the monitors of a property: one for each type whose components can wait.
    ///
    /// # Errors
    /// A condition of the protocol or the property has no translation.
    pub fn all(protocol: &Protocol, goal: LiveGoal<'_>) -> Result<Vec<Monitor>, Inexpressible> {
        // A ranking needs finite instances, and would take a bound for the end of a run.
        if protocol.has_passive_types() {
            return Err(Inexpressible);
        }
        waits(protocol, goal).iter().map(|wait| Monitor::new(protocol, goal, wait)).collect()
    }

    fn new(
        protocol: &Protocol,
        goal: LiveGoal<'_>,
        Wait { subjects, from, to }: &Wait,
    ) -> Result<Monitor, Inexpressible> {
        let mut steps: Vec<_> =
            protocol.actions.indices().map(|id| StepKind::of_action(protocol, id)).try_collect()?;
        steps.extend(StepKind::of_interactions(protocol));

        let mut monitor = Monitor {
            protocol: protocol.clone(),
            history: None,
            has_begun: Condition::new(protocol, subjects, &truth(true))?,
            goes_on: Condition::new(protocol, subjects, to)?.negated(),
            actions: fair_actions(protocol, &steps)?,
            steps,
            is_termination: matches!(goal, LiveGoal::States(Liveness::Terminates)),
            is_possibility: goal.is_possibility(),
        };

        // A fault on the left of `~>` counts as true.
        let begins = Condition::new(protocol, subjects, &from.clone().map_or(truth(true), not))?.negated();
        // An interaction has no block that could update the history. Without one, a wait may have begun at any time.
        let can_record = monitor.steps.iter().all(|step| step.action.is_some())
            && !begins.is_only_for_properties()
            && !monitor.goes_on.is_only_for_properties();
        if can_record && !is(&begins.body, true) {
            monitor.record_history(begins, from.is_none())?;
        }
        Ok(monitor)
    }

    /// Adds the history variable, and appends its update to every action.
    fn record_history(&mut self, begins: Condition, initial: bool) -> Result<(), Inexpressible> {
        let history = self.protocol.variables.push(Variable {
            name: "has waited".to_owned(),
            owner: None,
            indices: begins.names.iter().map(|subject| subject.ty.clone()).collect(),
            ty: Type::BOOL,
            initial: Initial::OneOf(vec![initial.into()]),
            span: Span::default(),
        });
        self.history = Some(history);

        let has_waited = read(&self.protocol, history, values(&begins.names));
        self.has_begun = Condition { body: any([begins.body, has_waited]), ..begins };

        for id in self.protocol.actions.indices().collect_vec() {
            // The update comes last, so it may reuse all names but the parameters.
            let mut rewriter = Rewriter::new(&self.protocol);
            rewriter.names(&self.protocol.actions[id].parameters);
            let subjects = rewriter.names(self.subjects());
            let arguments = values(&subjects);
            let waits = all([
                rewriter.apply(&self.has_begun, &arguments)?,
                rewriter.apply(&self.goes_on, &arguments)?,
            ]);
            let update =
                Statement::Assign { place: place(&self.protocol, history, arguments), value: Some(waits) };
            let update =
                subjects.into_iter().rfold(update, |body, subject| Statement::For(subject, vec![body]));
            self.protocol.actions[id].body.block.push(update);
            self.steps[id.index()].assigned.insert(history);
        }
        Ok(())
    }

    /// Returns the subjects.
    pub fn subjects(&self) -> &[Local] {
        &self.goes_on.names
    }

    /// Returns the first subjects, which are components.
    pub fn waiters(&self) -> &[Local] {
        let count = self.subjects().iter().filter(|subject| subject.ty.component().is_some()).count();
        &self.subjects()[..count]
    }

    /// Returns the fairness that a proof may assume for an action.
    pub fn strength(&self, action: &FairAction, granted: &Fairness) -> Strength {
        // From a state in which a goal is unreachable, some run that is strongly fair to every action avoids it.
        if self.is_possibility {
            return Strength::Strong;
        }
        action
            .members
            .iter()
            .map(|id| granted.of(self.protocol.subjects(*id)))
            .fold(Strength::Strong, Strength::min)
    }

    /// Returns the name of a kind of steps, for messages.
    pub fn step_name(&self, step: usize) -> String {
        match &self.steps[step].action {
            Some(action) => self.action_name(slice::from_ref(action)),
            None => "an interaction".to_owned(),
        }
    }

    /// Returns the name of a union of actions, for messages.
    pub fn action_name(&self, members: &[ActionId]) -> String {
        format!("`{}`", members.iter().map(|id| &self.protocol.actions[*id].name).join(" | "))
    }
}
