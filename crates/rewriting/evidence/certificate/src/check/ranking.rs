//! Checks a liveness proof by rankings. It derives the obligations of each lemma, which are safety properties of the
//! monitor, and checks their proofs by clauses. `docs/internals/rankings.md` has the soundness argument.

mod ranks;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::theory::ErrorStates;
use paramcheck_rewriting_protocol::goal;
use paramcheck_rewriting_protocol::lower::lower_safety;
use paramcheck_rewriting_protocol::model::build::{all, any, equal, exists, forall, is, none, truth, values};
use paramcheck_rewriting_protocol::model::{
    Action, Body, Expr, ExprKind, Local, Protocol, Quantifier, SafetyKind,
};
use paramcheck_rewriting_protocol::temporal::Division;
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_syntax::parser::parse_safety;
use paramcheck_rewriting_translation::monitor::{
    Case, Condition, FairAction, Inexpressible, Monitor, Rewriter, Time,
};
use paramcheck_rewriting_translation::theory::{NoTheory, Translation};
use paramcheck_text::source::Span;

use super::clauses::Invariant;
use super::{Rejection, compare};
use crate::data::clauses::ClauseCertificate;
use crate::data::ranking::{
    Argument, Assumed, EventualClaim, Ranking, RankingCertificate, RankingLemma, Set,
};

fn reject<T>(problem: impl Into<String>) -> Result<T, Rejection> {
    Err(Rejection::Ranking(problem.into()))
}

impl From<Inexpressible> for Rejection {
    fn from(reason: Inexpressible) -> Self {
        Rejection::Ranking(reason.to_string())
    }
}

impl From<Assumed> for Strength {
    fn from(assumed: Assumed) -> Self {
        match assumed {
            Assumed::Progress => Strength::Progress,
            Assumed::Weak => Strength::Weak,
            Assumed::Strong => Strength::Strong,
        }
    }
}

/// Checks that `certificate` proves the property that has these `monitors` for all instances, under the `granted`
/// fairness. The caller must have proofs of their liveness lemmas.
///
/// # Errors
/// A [`Rejection`] that names the first failure.
pub fn check_monitors(
    monitors: &[Monitor],
    granted: &Fairness,
    certificate: &RankingCertificate,
    budget: &Budget,
) -> Result<(), Rejection> {
    let check_proofs =
        |obligations: &Obligations, ranking: &Ranking| obligations.check(&ranking.proofs, budget);
    check_arguments(monitors, granted, certificate, &check_proofs, budget)
}

/// Like [`check_monitors`], but leaves the obligations of each argument to `check_proofs`.
pub(crate) fn check_arguments(
    monitors: &[Monitor],
    granted: &Fairness,
    certificate: &RankingCertificate,
    check_proofs: &dyn Fn(&Obligations, &Ranking) -> Result<(), Rejection>,
    budget: &Budget,
) -> Result<(), Rejection> {
    // The certificate says only which monitors are divided. Their cases come from the model.
    let mut required = Vec::new();
    for monitor in monitors {
        let is_divided =
            certificate.rankings.get(required.len()).is_some_and(|ranking| ranking.case.is_some());
        if is_divided && !monitor.cases.is_empty() {
            required.extend(&monitor.cases);
        } else {
            required.push(monitor);
        }
    }

    compare([("number of rankings", certificate.rankings.len().to_string(), required.len().to_string())])?;
    for (monitor, ranking) in required.into_iter().zip(&certificate.rankings) {
        let Ranking { case, dropped, argument, .. } = ranking;
        let [claimed, expected] =
            [case.as_deref(), monitor.case.map(Case::name)].map(|name| name.unwrap_or("none"));
        compare([("case", claimed.to_owned(), expected.to_owned())])?;
        let monitor = &monitor.dropping(dropped).map_err(Rejection::Ranking)?;
        check_proofs(&Obligations::new(monitor, granted, argument, budget)?, ranking)?;
    }
    Ok(())
}

/// The number of members that a set may have in one state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// Finitely many.
    Finite,
    /// Any number.
    Arbitrary,
}

impl Extent {
    /// Returns the extent that the sets of a claim may have. An action that is enabled for one member stays so until it
    /// fires, unless only strong fairness applies. Then the members become disabled one by one.
    pub fn of<S>(claim: &EventualClaim<S>) -> Extent {
        match claim {
            EventualClaim::Disabled { by: Assumed::Weak | Assumed::Progress, .. } => Extent::Arbitrary,
            EventualClaim::Disabled { by: Assumed::Strong, .. }
            | EventualClaim::Settles { .. }
            | EventualClaim::Stops(_) => Extent::Finite,
        }
    }
}

/// Reads a set. Its first names are the [waiters](Monitor::waiters).
///
/// # Errors
/// The text is not a condition on these components, or the set may exceed its `extent`.
pub fn read_set(monitor: &Monitor, set: &Set, extent: Extent) -> Result<Condition, Rejection> {
    let invalid = || reject(format!("`{}` is not a condition on its components", set.condition));
    let binders = set.names.iter().map(|name| format!("exists {name}: ")).join("");
    let (written, diagnostics) =
        parse_safety(&format!("member = {binders}({})", set.condition), SafetyKind::Error);
    if !diagnostics.is_empty() {
        return invalid();
    }
    let Some(written) = written else { return invalid() };
    let Ok((lowered, _)) = lower_safety(&monitor.protocol, &written) else { return invalid() };

    let mut names = Vec::new();
    let mut body = &lowered.error;
    for _ in &set.names {
        let ExprKind::Quantified(Quantifier::Exists, name, inner) = &body.kind else { return invalid() };
        names.push(name.clone());
        body = inner;
    }

    // Every large instance must have all members of the set, and no others.
    let is_allowed = |ideal: &Expr| match extent {
        Extent::Finite => monitor.protocol.is_finite_set(ideal, set.names.len()),
        Extent::Arbitrary => monitor.protocol.is_exact_set(ideal, set.names.len()),
    };
    if !lowered.ideal.as_ref().is_none_or(is_allowed) {
        return reject(format!("`{}` may depend on infinitely many values", set.condition));
    }

    let condition = Condition::new(&monitor.protocol, &names, body)?;
    let has_waiters =
        names.get(..monitor.waiters().len()).is_some_and(|first| have_same_types(first, monitor.waiters()));
    // An instance has finitely many components and values of each type, but not of an opaque or ordered one.
    let has_references = names.iter().all(|name| name.ty.component().is_some());
    if has_waiters && has_references && !condition.is_only_for_properties() {
        Ok(condition)
    } else {
        invalid()
    }
}

/// Whether a set that only grows must become constant. One of numbers can grow forever, although it is always finite.
pub fn may_grow(monitor: &Monitor, set: &Condition) -> bool {
    set.names.iter().all(|name| monitor.protocol.is_actor(&name.ty))
}

fn have_same_types(left: &[Local], right: &[Local]) -> bool {
    left.iter().map(|name| &name.ty).eq(right.iter().map(|name| &name.ty))
}

/// A safety property on which an argument depends.
pub struct Obligation {
    /// The position of its lemma; `None` for the property that a helpful action is enabled.
    pub lemma: Option<usize>,
    /// The name of the property.
    pub name: String,
    /// The step that it is about, if there is one, as the user knows it.
    pub step: Option<String>,
    /// The error condition.
    pub error: Expr,
}

/// The safety properties on which an argument depends.
pub struct Obligations {
    /// The protocol of the monitor, with one more action for each *probe*. A probe changes nothing, and is enabled
    /// wherever a helpful action is. So the provers of deadlock freedom can show that one of these is enabled.
    protocol: Protocol,
    /// The position of the first probe among the actions.
    first_probe: usize,
    /// The properties. That without a lemma is only about the states in which no probe is enabled.
    pub all: Vec<Obligation>,
}

impl Obligations {
    /// Derives the obligations of an argument.
    ///
    /// # Errors
    /// The argument is malformed or assumes more fairness than is granted, or the budget is exhausted.
    pub fn new(
        monitor: &Monitor,
        granted: &Fairness,
        argument: &Argument,
        budget: &Budget,
    ) -> Result<Self, Rejection> {
        // Each lemma may rely only on earlier ones, and must hold for every step that is not known to stop.
        let mut known = Established { monitor, claims: Vec::new() };
        let mut obligations = Vec::new();
        for (position, lemma) in argument.lemmas.iter().enumerate() {
            let mut claim = lemma.claim.try_map(|set| read_set(monitor, set, Extent::of(&lemma.claim)))?;
            known.check_side_conditions(&claim, granted)?;
            if let EventualClaim::Disabled { action, set, .. } = &mut claim {
                *set = monitor.restricted(&monitor.actions[*action], set.clone())?;
            }

            for step in known.remaining_steps() {
                budget.check()?;
                for error in known.counterexamples(&claim, step, lemma)? {
                    let name = format!("lemma {position} for {}", monitor.step_name(step));
                    let step = Some(monitor.step_name(step));
                    obligations.push(Obligation { lemma: Some(position), name, step, error });
                }
            }
            if let EventualClaim::Settles { order: Some(order), .. } = &claim {
                let name = format!("the order of lemma {position} is strict");
                let error = Wait::new(monitor).is_not_strict(order)?;
                obligations.push(Obligation { lemma: Some(position), name, step: None, error });
            }
            known.claims.push(claim);
        }

        // The lemmas must contradict an infinite run, or an endless wait.
        let mut protocol = monitor.protocol.clone();
        if monitor.is_termination {
            known.check_that_all_steps_stop()?;
        } else {
            let error = known.blocked(&argument.helpful, &mut protocol)?;
            obligations.push(Obligation {
                lemma: None,
                name: "a helpful action is enabled".to_owned(),
                step: None,
                error,
            });
        }
        Ok(Obligations { protocol, first_probe: monitor.protocol.actions.len(), all: obligations })
    }

    /// Returns the theory, and the goal of each obligation.
    ///
    /// # Errors
    /// There is no translation, or the budget is exhausted.
    pub fn translate(&self, budget: &Budget) -> Result<(Translation<'_>, Vec<ErrorStates>), NoTheory> {
        let mut translation = Translation::new(&self.protocol, budget)?;
        // Only the probes prevent a deadlock.
        for (step, action) in translation.theory.steps.iter_mut().zip_eq(&translation.actions) {
            if action.is_none_or(|id| id.index() < self.first_probe) {
                step.enabled = Formula::constant(false);
            }
        }
        let mut goals = Vec::new();
        for obligation in &self.all {
            translation.enter(match &obligation.step {
                Some(step) => format!("the obligation that {step} makes progress"),
                None => "an obligation".to_owned(),
            });
            let mut goal = translation.goal(goal::SafetyGoal::Condition(&obligation.error))?;
            goal.is_deadlock = obligation.lemma.is_none() && self.protocol.actions.len() > self.first_probe;
            goals.push(goal);
        }
        Ok((translation, goals))
    }

    pub(crate) fn check(&self, proofs: &[ClauseCertificate], budget: &Budget) -> Result<(), Rejection> {
        compare([("number of proofs", proofs.len().to_string(), self.all.len().to_string())])?;
        let Some(first) = proofs.first() else { return Ok(()) };
        let (translation, goals) = match self.translate(budget) {
            Ok(translated) => translated,
            Err(NoTheory::Stopped(stop)) => return Err(stop.into()),
            Err(reason) => return reject(reason.to_string()),
        };
        let mut invariant = Invariant::check(&translation.theory, first, budget)?;
        for ((Obligation { name, .. }, goal), proof) in self.all.iter().zip(&goals).zip(proofs) {
            let ClauseCertificate { witnesses, clauses, start, .. } = first.clone();
            let proof = ClauseCertificate { error: name.clone(), witnesses, clauses, start, ..proof.clone() };
            match invariant.excludes(name, goal, &proof, budget) {
                Ok(()) => {}
                Err(Rejection::Stopped(stop)) => return Err(stop.into()),
                Err(reason) => return reject(format!("{name}: {reason}")),
            }
        }
        Ok(())
    }
}

/// The lemmas that are established so far.
struct Established<'a> {
    monitor: &'a Monitor,
    claims: Vec<EventualClaim<Condition>>,
}

impl Established<'_> {
    /// Returns the kinds of steps that are not known to stop.
    fn remaining_steps(&self) -> Vec<usize> {
        let stops = |step| {
            self.claims.iter().any(|claim| matches!(claim, EventualClaim::Stops(stopped) if *stopped == step))
        };
        self.monitor.kept_steps().filter(|step| !stops(*step)).collect()
    }

    fn check_that_all_steps_stop(&self) -> Result<(), Rejection> {
        match self.remaining_steps().first() {
            Some(step) => reject(format!("{} may fire forever", self.monitor.step_name(*step))),
            None => Ok(()),
        }
    }

    fn check_side_conditions(
        &self,
        claim: &EventualClaim<Condition>,
        granted: &Fairness,
    ) -> Result<(), Rejection> {
        let monitor = self.monitor;
        if let EventualClaim::Settles { ranks, order } = claim {
            return ranks::check_types(monitor, ranks, order.as_ref());
        }

        let EventualClaim::Disabled { action, set, by } = claim else { return Ok(()) };
        let Some(action) = monitor.actions.get(*action) else {
            return reject(format!("there is no action {action}"));
        };
        let name = monitor.fair_name(action);
        if !have_same_types(&set.names[monitor.waiters().len()..], &action.enabled.names) {
            reject(format!("a set does not have the components of {name}"))
        } else if monitor.strength(action, granted) < Strength::from(*by) {
            reject(format!("the certificate assumes more fairness than is granted, for {name}"))
        } else if *by == Assumed::Progress {
            self.check_that_all_steps_stop()
        } else {
            Ok(())
        }
    }

    /// Returns the members of `set` for which an action is enabled.
    fn enabled(&self, action: usize, set: &Condition) -> Result<Condition, Inexpressible> {
        let mut rewriter = Rewriter::new(&self.monitor.protocol);
        let names = rewriter.names(&set.names);
        let components = values(&names[self.monitor.waiters().len()..]);
        let is_enabled = rewriter.apply(&self.monitor.actions[action].enabled, &components)?;
        let body = all([rewriter.apply(set, &values(&names))?, is_enabled]);
        Ok(Condition { names, body })
    }

    /// Returns conditions of which one holds if a step of one kind, in the middle of a wait, satisfies the premises of
    /// `lemma` and refutes its `claim`.
    fn counterexamples(
        &self,
        claim: &EventualClaim<Condition>,
        step: usize,
        lemma: &RankingLemma,
    ) -> Result<Vec<Expr>, Rejection> {
        let monitor = self.monitor;
        let kind = &monitor.steps[step];
        let mut wait = Wait::new(monitor);
        let parameters = wait.rewriter.names(&kind.fires.names);
        let arguments = &values(&parameters);
        let after = Time::After(kind, arguments);

        // The step does what the claim excludes.
        let violations = match claim {
            EventualClaim::Stops(stopped) => vec![truth(*stopped == step)],
            EventualClaim::Settles { ranks, order } => wait.unsettles(ranks, order.as_ref(), after),
            EventualClaim::Disabled { action, set, by } => {
                let FairAction { members, division, .. } = &monitor.actions[*action];
                let is_member = kind.action.is_some_and(|id| members.contains(&id));
                let fires = if is_member { wait.contains(set, *division, arguments) } else { truth(false) };
                let lasting = if *by == Assumed::Strong { set } else { &self.enabled(*action, set)? };
                let mut violations = vec![fires, wait.changes(lasting, &[], true, after)];

                // Strong fairness disables the members one by one, so the whole run must have finitely many.
                if *by == Assumed::Strong && !may_grow(monitor, set) {
                    violations.push(wait.changes(set, &[], false, after));
                }
                vec![any(violations)]
            }
        };

        // It fires while the subjects wait, and does not end their wait.
        let fires = wait.rewriter.apply(&kind.fires, arguments)?;
        let mut conjuncts = Vec::new();
        if !lemma.unconditional.contains(&step) {
            conjuncts.push(wait.is_on()?);
            if kind.affects(&monitor.goes_on) {
                conjuncts.push(wait.rewriter.may_be(true, &monitor.goes_on, &values(&wait.subjects), after));
            }
        }

        // It respects the earlier lemmas. A rank that has settled does not fall either.
        for premise in lemma.premises.iter().filter(|premise| premise.step == step) {
            conjuncts.push(match self.claims.get(premise.lemma) {
                Some(EventualClaim::Settles { ranks, order }) => {
                    let owner = wait.owner(order.as_ref());
                    forall(&owner, wait.lowers_none(ranks, &owner, after))
                }
                Some(EventualClaim::Disabled { action, set, .. }) => {
                    let time = if premise.is_after { after } else { Time::Now };
                    wait.is_empty(&self.enabled(*action, set)?, time)
                }
                Some(EventualClaim::Stops(_)) | None => {
                    return reject(format!(
                        "lemma {} cannot be a premise of lemma {}",
                        premise.lemma,
                        self.claims.len()
                    ));
                }
            });
        }

        let mut errors = Vec::new();
        for violation in violations {
            let error = all([fires.clone(), violation, all(conjuncts.clone())]);
            if !is(&error, false) {
                errors.push(exists(&wait.subjects, exists(&parameters, error)));
            }
        }
        Ok(errors)
    }

    /// Returns the condition that some subjects wait, and no helpful action is enabled. Those that do not depend on the
    /// subjects are added to `protocol` as probes instead.
    fn blocked(&self, helpful: &[usize], protocol: &mut Protocol) -> Result<Expr, Rejection> {
        let monitor = self.monitor;
        let waiters = monitor.waiters().len();
        let mut wait = Wait::new(monitor);
        let mut conjuncts = vec![wait.is_on()?];
        for lemma in helpful.iter().unique() {
            let Some(EventualClaim::Disabled { action, set, .. }) = self.claims.get(*lemma) else {
                return reject(format!("lemma {lemma} is not about a fair action"));
            };
            let enabled = self.enabled(*action, set)?;
            if enabled.mentions_first(waiters) {
                conjuncts.push(wait.is_empty(&enabled, Time::Now));
                continue;
            }
            let mut rewriter = Rewriter::new(&monitor.protocol);
            let parameters = rewriter.names(&enabled.names[waiters..]);
            let guard = rewriter.apply(&enabled, &[vec![none(); waiters], values(&parameters)].concat())?;
            protocol.actions.push(Action {
                name: format!("probe {lemma}"),
                arrow: None,
                parameters,
                body: Body { guard, block: Vec::new() },
                span: Span::default(),
            });
        }
        Ok(exists(&wait.subjects, all(conjuncts)))
    }
}

/// Builds the parts of an error condition about the wait of some subjects. Each is a necessary condition for what its
/// method describes.
struct Wait<'a> {
    monitor: &'a Monitor,
    rewriter: Rewriter<'a>,
    subjects: Vec<Local>,
}

impl<'a> Wait<'a> {
    fn new(monitor: &'a Monitor) -> Self {
        let mut rewriter = Rewriter::new(&monitor.protocol);
        let subjects = rewriter.names(monitor.subjects());
        Wait { monitor, rewriter, subjects }
    }

    /// The subjects wait.
    fn is_on(&mut self) -> Result<Expr, Inexpressible> {
        let subjects = &values(&self.subjects);
        Ok(all([
            self.rewriter.apply(&self.monitor.goes_on, subjects)?,
            self.rewriter.apply(&self.monitor.has_begun, subjects)?,
        ]))
    }

    fn tuple(&mut self, set: &Condition) -> Vec<Local> {
        self.rewriter.names(&set.names[self.monitor.waiters().len()..])
    }

    /// The membership of `tuple` in `set` has this value.
    fn has(&mut self, value: bool, set: &Condition, tuple: &[Local], time: Time<'_>) -> Expr {
        let names = [&self.subjects[..self.monitor.waiters().len()], tuple].concat();
        self.rewriter.may_be(value, set, &values(&names), time)
    }

    /// The first `arguments` that a `division` includes are in `set`.
    fn contains(&mut self, set: &Condition, division: Division, arguments: &[Expr]) -> Expr {
        let tuple = self.tuple(set);
        let components =
            arguments.iter().filter(|argument| division.includes(&self.monitor.protocol, &argument.ty));
        let is_chosen = all(values(&tuple)
            .into_iter()
            .zip(components)
            .map(|(name, component)| equal(name, component.clone())));
        exists(&tuple, all([is_chosen, self.has(true, set, &tuple, Time::Now)]))
    }

    /// The set has no members.
    fn is_empty(&mut self, set: &Condition, time: Time<'_>) -> Expr {
        let tuple = self.tuple(set);
        forall(&tuple, self.has(false, set, &tuple, time))
    }
}
