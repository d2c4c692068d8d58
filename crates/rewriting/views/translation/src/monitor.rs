//! States a liveness property of a protocol in the terms that a proof by rankings needs. It is part of the trusted base.
//!
//! A run violates the property only if, from some point on, some *subjects* wait in every state. A [`Monitor`] expresses
//! waiting as a condition on one state, with the help of a history variable (Abadi and Lamport, *The existence of
//! refinement mappings*, 1991). It also has the conditions under which steps fire and fair actions are enabled. A
//! [`Rewriter`] combines these into safety properties. `docs/internals/rankings.md` has the proof rule.

mod lemma;

use std::slice;

use itertools::Itertools;
use paramcheck_base::index::Idx;
pub use paramcheck_rewriting_protocol::condition::{Inexpressible, Rewriter, StepKind, Time};
pub use paramcheck_rewriting_protocol::model::Condition;
use paramcheck_rewriting_rules::live::fairness::{Grouping, Subject};
use paramcheck_rewriting_rules::live::{Fairness, Liveness, Strength};
use paramcheck_text::source::Span;

pub use self::lemma::LivenessLemma;
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::local_deadlock::Watched;
use paramcheck_rewriting_protocol::model::build::{all, any, is, not, place, read, truth, values};
use paramcheck_rewriting_protocol::model::{
    ActionId, Expr, ExprKind, Initial, Local, Protocol, Quantifier, Statement, Type, Variable, VariableId,
};
use paramcheck_rewriting_protocol::temporal::{Continuation, Division};

/// The number of subjects up to which an `exists` on the left of `~>` adds one.
const MAX_SUBJECTS: usize = 3;

/// An action, or a union of actions. Fairness applies to it for each choice of its components.
#[derive(Clone, Debug)]
pub struct FairAction {
    /// The actions.
    pub members: Vec<ActionId>,
    /// The parameters for each of whose choices the action is fair.
    pub division: Division,
    /// A sufficient condition for a step without a fault, which the bound may cut. Its
    /// names are the first dividing parameters of each member.
    pub enabled: Condition,
    /// The liveness property that this entry stands for. Then it has no members, and is enabled where a wait begins.
    pub lemma: Option<LivenessLemma>,
}

/// Returns the actions, as `declared` divides and unites them.
fn fair_actions(
    protocol: &Protocol,
    steps: &[StepKind],
    declared: &Fairness,
) -> Result<Vec<FairAction>, Inexpressible> {
    // The members of a union have only their first component parameter in common.
    let union = |id: ActionId| {
        let first = steps[id.index()].dividing(protocol, Division::Components).next()?;
        Some((declared.union_of(Subject::Action(id.index()))?, &first.ty))
    };
    let mut actions = Vec::new();
    for id in protocol.actions.indices() {
        let division = Division::of(declared, id);
        let mut components = steps[id.index()].dividing(protocol, division).cloned().collect_vec();
        let mut members = vec![id];
        if union(id).is_some() {
            components.truncate(1);
            members = protocol.actions.indices().filter(|other| union(*other) == union(id)).collect();
        }
        if members[0] != id {
            continue;
        }
        let mut rewriter = Rewriter::new(protocol);
        let names = rewriter.names(&components);
        let cases: Vec<_> = members
            .iter()
            .map(|member| steps[member.index()].can_fire(&mut rewriter, division, &names))
            .try_collect()?;
        actions.push(FairAction {
            members,
            division,
            enabled: Condition { names, body: any(cases) },
            lemma: None,
        });
    }
    Ok(actions)
}

/// A property `forall subjects: from ~> to`.
struct Wait {
    subjects: Vec<Local>,
    /// `None` if the only wait begins with the run.
    from: Option<Expr>,
    to: Expr,
    /// For `local_deadlock`, the component whose change also ends the wait.
    watched: Option<Watched>,
}

impl Wait {
    /// Replaces each subject of a value sort by a new variable of `protocol`, which starts with any value and never changes.
    fn fix_values(&mut self, protocol: &mut Protocol) {
        for subject in std::mem::take(&mut self.subjects) {
            if !protocol.is_value_sort(&subject.ty) {
                self.subjects.push(subject);
                continue;
            }

            let variable = protocol.add_arbitrary(&subject);
            let value = read(protocol, variable, Vec::new());
            for side in self.from.iter_mut().chain([&mut self.to]) {
                replace(side, &subject, &value);
            }
        }
    }
}

/// Replaces the free occurrences of `name` by a `value` without names.
fn replace(expression: &mut Expr, name: &Local, value: &Expr) {
    if expression.is_local(name.id) {
        expression.clone_from(value);
    } else if expression.kind.bound_name().is_none_or(|bound| bound.id != name.id) {
        for operand in expression.operands_mut() {
            replace(operand, name, value);
        }
    }
}

/// Returns the waits of which one never ends in a violating run.
fn waits(protocol: &Protocol, goal: LiveGoal<'_>) -> Vec<Wait> {
    let violation = match goal {
        LiveGoal::States(live) => live.violation(&protocol.architecture),
        LiveGoal::Response(response) => {
            let mut subjects = response.locals.clone();
            let mut from = response.from.as_ref();
            // `(exists y: A) ~> B` means `forall y: A ~> B`, whose invariants need no `exists`. But an induction
            // needs finitely many subjects.
            while let Some(Expr { kind: ExprKind::Quantified(Quantifier::Exists, name, body), .. }) = from
                && subjects.len() < MAX_SUBJECTS
                && !protocol.is_value_sort(&name.ty)
            {
                subjects.push(name.clone());
                from = Some(body);
            }
            subjects.sort_by_key(|subject| subject.ty.component().is_none());
            return vec![Wait { subjects, from: from.cloned(), to: response.to.clone(), watched: None }];
        }
        LiveGoal::LocalDeadlock(local) => {
            // The monitor adds the other end of such a wait: that a step can change the component.
            let wait = |watched: &Watched| Wait {
                subjects: vec![watched.component.clone()],
                from: Some(truth(true)),
                to: watched.may_stop.clone(),
                watched: Some(watched.clone()),
            };
            return local.types.iter().map(wait).collect();
        }
    };

    // A property of states has one wait for each type that can wait, or else one without subjects.
    let mut rewriter = Rewriter::new(protocol);
    let by_some = rewriter.some_in(&violation.avoided);
    let Some(waiting) = &violation.waiting else {
        let from = if violation.is_from_start { None } else { Some(truth(true)) };
        return vec![Wait { subjects: Vec::new(), from, to: by_some, watched: None }];
    };
    let subjects = rewriter.owners(waiting);
    subjects
        .into_iter()
        .map(|subject| Wait {
            from: Some(rewriter.is_in(&subject, waiting)),
            to: any([rewriter.is_in(&subject, &violation.serving), by_some.clone()]),
            subjects: vec![subject],
            watched: None,
        })
        .collect()
}

/// A protocol that records which subjects wait.
#[derive(Clone, Debug)]
pub struct Monitor {
    /// The protocol with the history variable, and a constant variable for each quantified number. They change no step.
    pub protocol: Protocol,
    /// The history variable, if there is one. It is true of the subjects that waited in the previous state.
    pub history: Option<VariableId>,
    /// The condition that a wait has begun. Its names are the subjects, and those that are components come first.
    pub has_begun: Condition,
    /// The condition that the wait of these subjects does not end in this state.
    pub goes_on: Condition,
    /// The kinds of steps: the actions in their order, and then the interactions, if there are any.
    pub steps: Vec<StepKind>,
    /// The fair actions, and then the liveness lemmas.
    pub actions: Vec<FairAction>,
    /// The positions of the kinds of steps that never fire during a wait. See [`Monitor::dropping`].
    pub dropped: Vec<usize>,
    /// Whether only infinite runs violate the property.
    pub is_termination: bool,
    /// Whether the property is of the form `possible`.
    pub is_possibility: bool,
    /// The steps that the property allows on the way to its goal. The actions that it excludes are always dropped.
    pub continuation: Continuation,
    /// The values that the component has during the wait, if this monitor is one of the `cases` of another.
    pub case: Option<Case>,
    /// For `local_deadlock`, the monitors of both cases, unless one of them is empty. Together they can replace this one.
    pub cases: Vec<Monitor>,
}

/// A class of the values of a component. A stuck component stays in its class forever.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Case {
    /// Its initial values.
    Idle,
    /// All other values.
    Busy,
}

impl Case {
    /// Returns the name of the case in a certificate.
    pub fn name(self) -> &'static str {
        match self {
            Case::Idle => "idle",
            Case::Busy => "busy",
        }
    }
}

impl Monitor {
    /// Returns the monitors of a property: one for each type whose components can wait, and for `local_deadlock`, for each of its continuations.
    ///
    /// # Errors
    /// A condition of the protocol or the property has no translation.
    pub fn all(protocol: &Protocol, goal: LiveGoal<'_>) -> Result<Vec<Monitor>, Inexpressible> {
        let mut monitors = Vec::new();
        for mut wait in waits(protocol, goal) {
            let mut protocol = protocol.clone();
            if matches!(goal, LiveGoal::Response(_)) {
                wait.fix_values(&mut protocol);
            }
            monitors.push(Monitor::new(&protocol, goal, &wait)?);
        }
        Ok(monitors)
    }

    fn new(
        protocol: &Protocol,
        goal: LiveGoal<'_>,
        Wait { subjects, from, to, watched }: &Wait,
    ) -> Result<Monitor, Inexpressible> {
        // Of infinitely many subjects, as in `nat.*`, none need be the rightmost that starves.
        if subjects.iter().any(|subject| protocol.is_value_sort(&subject.ty)) {
            return Err(Inexpressible);
        }

        let mut steps: Vec<_> =
            protocol.actions.indices().map(|id| StepKind::of_action(protocol, id)).try_collect()?;
        steps.extend(StepKind::of_interactions(protocol));

        // `possible` may assume any fairness, and fewer actions need fewer lemmas.
        let mut declared = protocol.fairness.clone();
        if goal.is_possibility() {
            declared.named.retain(|_, declared| declared.grouping != Grouping::Each);
        }

        let mut monitor = Monitor {
            protocol: protocol.clone(),
            history: None,
            has_begun: Condition::new(protocol, subjects, &truth(true))?,
            goes_on: Condition::new(protocol, subjects, to)?.negated(),
            actions: fair_actions(protocol, &steps, &declared)?,
            steps,
            dropped: Vec::new(),
            is_termination: matches!(goal, LiveGoal::States(Liveness::Terminates)),
            is_possibility: goal.is_possibility(),
            continuation: Continuation::Any,
            case: None,
            cases: Vec::new(),
        };
        if let Some(watched) = watched {
            monitor.exclude_steps(watched.continuation)?;
            monitor.end_waits_at_changes(watched);
            monitor.cases = monitor.by_cases(watched);
        }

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

    /// Drops the actions that a `continuation` may not take. The interactions may still fire, but no proof relies on them.
    fn exclude_steps(&mut self, continuation: Continuation) -> Result<(), Inexpressible> {
        self.continuation = continuation;
        let excluded =
            self.protocol.actions.indices().filter(|id| !continuation.allows_action(&self.protocol, *id));
        self.drop_steps(&excluded.map(Idx::index).collect_vec())
    }

    /// Lets the wait of a component also end where a kept step can change it.
    fn end_waits_at_changes(&mut self, watched: &Watched) {
        let component = &self.subjects()[0];
        let mut rewriter = Rewriter::avoiding(&self.protocol, self.subjects());
        let steps = self.kept_steps().map(|step| &self.steps[step]);
        let can_change = any(steps.map(|step| step.can_change(&mut rewriter, watched, component)));
        self.goes_on.body = all([self.goes_on.body.clone(), not(can_change)]);
    }

    /// Returns the monitors whose waits also end where the component leaves a case, if both cases have values.
    fn by_cases(&self, watched: &Watched) -> Vec<Monitor> {
        let component = slice::from_ref(&watched.component);
        let Ok(is_idle) = Condition::new(&self.protocol, component, &watched.is_as_initially) else {
            return Vec::new();
        };
        if is(&is_idle.body, true) || is(&is_idle.body, false) {
            return Vec::new();
        }

        let mut cases = Vec::new();
        for (case, condition) in [(Case::Idle, is_idle.clone()), (Case::Busy, is_idle.negated())] {
            let mut monitor = Monitor { case: Some(case), ..self.clone() };
            monitor.goes_on.body = all([condition.body, self.goes_on.body.clone()]);
            cases.push(monitor);
        }
        cases
    }

    /// Returns the monitor in which further kinds of steps neither fire during a wait nor get fairness.
    ///
    /// That suffices for `possible`, which asks for only one path: every reachable state has a maximal run of the other
    /// steps that is strongly fair to each of them. The protocol keeps all steps, so its invariants cover them.
    ///
    /// # Errors
    /// The rule does not apply. The text is a clause that gives the reason.
    pub fn dropping(&self, dropped: &[usize]) -> Result<Monitor, String> {
        if dropped.is_empty() {
            return Ok(self.clone());
        } else if !self.is_possibility {
            return Err("only a proof of `possible` may drop actions".to_owned());
        } else if let Some(step) = dropped.iter().find(|step| **step >= self.steps.len()) {
            return Err(format!("there is no step {step} to drop"));
        }

        let mut monitor = self.clone();
        monitor.drop_steps(dropped).map_err(|reason| reason.to_string())?;
        Ok(monitor)
    }

    /// Adds to the dropped steps. Nothing removes one, so no proof can rely on a step that the property excludes.
    fn drop_steps(&mut self, steps: &[usize]) -> Result<(), Inexpressible> {
        if steps.is_empty() {
            return Ok(());
        }
        self.dropped = self.dropped.iter().chain(steps).copied().sorted().dedup().collect();

        // Without unions, no fair action has a dropped member.
        let mut actions = fair_actions(&self.protocol, &self.steps, &Fairness::default())?;
        actions.retain(|action| action.members.iter().all(|id| !self.dropped.contains(&id.index())));
        self.actions = actions;
        Ok(())
    }

    /// Returns the positions of the kinds of steps that are not dropped.
    pub fn kept_steps(&self) -> impl Iterator<Item = usize> + Clone {
        (0..self.steps.len()).filter(|step| !self.dropped.contains(step))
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

        let mut weakest = Strength::Strong;
        for &id in &action.members {
            weakest = weakest.min(granted.of([Subject::Action(id.index())]));
            // Neither division of an action implies the fairness of the other.
            if Division::of(granted, id) != action.division {
                weakest = weakest.min(Strength::Progress);
            }
        }
        weakest
    }

    /// Returns the name of a kind of steps, for messages.
    pub fn step_name(&self, step: usize) -> String {
        match &self.steps[step].action {
            Some(action) => self.action_name(slice::from_ref(action)),
            None => "an interaction".to_owned(),
        }
    }

    /// Returns the name of a fair action or a liveness lemma, for messages.
    pub fn fair_name(&self, action: &FairAction) -> String {
        match &action.lemma {
            Some(lemma) => format!("`{}`", lemma.name),
            None => self.action_name(&action.members),
        }
    }

    /// Returns the name of a union of actions, for messages.
    pub fn action_name(&self, members: &[ActionId]) -> String {
        format!("`{}`", members.iter().map(|id| self.protocol.case_name(*id)).join(" | "))
    }
}
