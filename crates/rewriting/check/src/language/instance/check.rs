//! The engine `explicit`: an exhaustive search of each selected instance, in order of size.
//!
//! One pass checks all properties, and stops when all are decided. Error conditions share one search per
//! instance, which can be reduced and distributed. Liveness properties share the instance's state space.
//! Every counterexample is rechecked, but proofs are not.

use paramcheck_dispatch::verifiers::Verifier;
use paramcheck_driver::text::plural;
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Incomplete;
use paramcheck_interface::{
    Bug, CheckResult, CheckedBy, Checker, Decided, Detail, Failure, Options, Proof, Property, PropertyId,
    Reason, Scope, Status, Trace, Unknown,
};
use paramcheck_rewriting_engine::nets::system::Reach;
use paramcheck_rewriting_engine::nets::system::fair::{Outcome, StateSpace};
use paramcheck_rewriting_engine::nets::system::search::symmetry_pays;
use paramcheck_rewriting_engine::nets::system::search::{Until, explore_net, find_marking};
use paramcheck_rewriting_engine::nets::system::trace::replay;
use paramcheck_rewriting_instance::structure::Signature;
use paramcheck_rewriting_model::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_model::live::{Fairness, NamedLiveness};
use paramcheck_rewriting_model::property::{Atom, Property as LtlProperty};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::{
    Budget, Phase, {self},
};

use super::explore::unreduced_limits;
use super::explore::{limit, reduction, search_limits, stop_or_state_limit, undecided, withdraw};
use super::select::Selected;
use super::{Instance, InstanceModel, Target, missing_component, starvation};
use crate::language::loaded::Goal;
use crate::language::sizes;
use crate::verdict::instance::check_ltl;
use crate::verdict::live::{MAY_END, below, level, ltl_level, search_instance, strongest};
use crate::verdict::{Status as Found, recheck};

/// The default state limit for liveness and LTL properties, whose searches need more time and memory per
/// state.
const DEFAULT_GRAPH_STATES: usize = 5_000_000;

/// The progress on one property.
struct Task<'a> {
    property: &'a Property,
    goal: &'a Goal,
    /// The weaker fairness levels under which a liveness property has held so far. The weakest comes first.
    weaker: Vec<Fairness>,
    /// The number of instances in which the property holds, and their total number of states.
    instances: usize,
    states: usize,
    /// Whether symmetric states were counted once in some instance.
    is_reduced: bool,
    /// The reason for the first inconclusive result in an instance.
    inconclusive: Option<Unknown>,
    remarks: Vec<String>,
    /// The final result, set once larger instances cannot change it.
    result: Option<Decided>,
}

/// The result for one property in one instance. A proof carries the number of states.
type Finding = Found<usize, Box<Trace>, Unknown>;

/// An engine, applied to a model.
struct Engine<'a> {
    model: &'a InstanceModel,
    options: Options<'a>,
    /// The engine for programs, or `None` for explicit search.
    verifier: Option<Verifier<'a>>,
}

/// Implements [`paramcheck_interface::Model::checker`].
pub(super) fn checker<'a>(
    model: &'a InstanceModel,
    engine: &str,
    options: &Options<'a>,
) -> Result<Box<dyn Checker + 'a>, Failure> {
    let verifier = paramcheck_dispatch::concrete::verifier(engine, options)?;
    Ok(Box::new(Engine { model, options: *options, verifier }))
}

impl Checker for Engine<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        if let Some(verifier) = &self.verifier {
            return Ok(properties.iter().map(|&id| self.model.run_verifier(verifier, id, budget)).collect());
        }
        let mut tasks = properties.iter().map(|&id| self.task(id)).collect::<Result<Vec<_>, _>>()?;
        let signature = Signature::of(tasks.iter().flat_map(|task| conditions(task.goal)));
        let mut instances = self.model.selected.all(&self.model.core.system, signature);
        while tasks.iter().any(Task::is_open) {
            match instances.next(budget) {
                Ok(Some(instance)) => self.check_instance(&mut tasks, &instance, budget)?,
                Ok(None) => break,
                Err(limit) => {
                    if tasks.iter().any(|task| task.is_open() && matches!(task.goal, Goal::Error(_))) {
                        withdraw(&self.options, &limit, budget);
                    }
                    for task in tasks.iter_mut().filter(|task| task.is_open()) {
                        self.stop_at_limit(task, limit.clone(), instances.size);
                    }
                }
            }
        }
        Ok(tasks.into_iter().map(|task| self.conclude(task, budget)).collect())
    }
}

impl Task<'_> {
    fn is_open(&self) -> bool {
        self.result.is_none()
    }
}

impl<'a> Engine<'a> {
    fn task(&self, id: PropertyId) -> Result<Task<'a>, Bug> {
        let core = &self.model.core;
        let (property, goal) = core.get(id)?;
        let weaker = match goal {
            Goal::Liveness(live) if !live.form.is_possibility() => {
                below(core.settings.fairness, &core.system.fairness)
            }
            _ => Vec::new(),
        };
        let remarks = Vec::new();
        Ok(Task {
            property,
            goal,
            weaker,
            instances: 0,
            states: 0,
            is_reduced: false,
            inconclusive: None,
            remarks,
            result: None,
        })
    }

    fn check_instance(
        &self,
        tasks: &mut [Task<'_>],
        instance: &Instance,
        budget: &Budget,
    ) -> Result<(), Failure> {
        budget.progress.enter(Phase::Exploring);
        self.check_errors(tasks, instance, budget);
        // Distributed searches come first, so that no process waits while another runs a local search.
        for task in tasks.iter_mut().filter(|task| task.is_open()) {
            if let Goal::Marking(target) = task.goal {
                let finding = self.check_marking(task.property, target, instance, budget);
                self.record(task, instance, finding, budget);
            }
        }
        let system = &self.model.core.system;
        let mut space = None;
        for task in tasks.iter_mut().filter(|task| task.is_open()) {
            let finding = match task.goal {
                Goal::Error(_) | Goal::Marking(_) => continue,
                Goal::Liveness(live) => {
                    let space = space.get_or_insert_with(|| {
                        StateSpace::new(&self.model.core.system, &instance.net, self.graph_limit())
                    });
                    self.check_liveness(task, live, instance, space, budget)
                }
                Goal::Ltl(ltl) => match missing_component(system, &instance.net, ltl) {
                    Some(missing) => return Err(Diagnostic { labels: Vec::new(), ..missing }.into()),
                    None => self.check_ltl(task, ltl, instance, budget),
                },
            };
            self.record(task, instance, finding, budget);
        }
        Ok(())
    }

    fn check_errors<'t>(&self, tasks: &mut [Task<'t>], instance: &Instance, budget: &Budget) {
        let core = &self.model.core;
        let net = &instance.net;
        let error_of = |task: &Task<'t>| -> Option<&'t NamedError> {
            if let (Goal::Error(error), true) = (task.goal, task.is_open()) { Some(error) } else { None }
        };
        let open: Vec<_> = tasks.iter_mut().filter_map(|task| Some((error_of(task)?, task))).collect();
        if open.is_empty() {
            return;
        }
        let formulas: Vec<_> = open.iter().map(|(error, _)| &error.formula).collect();
        let limits = search_limits(&self.options, instance, budget);
        let wanted = reduction(&self.options);
        let search = |reduction, limits| {
            let found = explore_net(&core.system, net, &formulas, reduction, limits, Until::Reached);
            if found.end != End::Undecided {
                return found;
            }
            // The shared search stopped at a state in which one condition could not be evaluated. Repeat it for
            // the others.
            explore_net(&core.system, net, &formulas, reduction, limits, Until::Exhausted)
        };
        let brief = unreduced_limits(&self.options, &limits);
        let mut found = search(wanted, brief.as_ref().unwrap_or(&limits));
        if brief.is_some() && found.end == End::StateLimit {
            let mut reduction = wanted;
            reduction.symmetry = symmetry_pays(&core.system, net, &formulas, budget);
            let first = std::mem::replace(&mut found, search(reduction, &limits));
            // The second search may be stopped before it finds these counterexamples again.
            for (first, second) in first.errors.into_iter().zip(&mut found.errors) {
                if first.trace.is_some() {
                    *second = first;
                }
            }
        }
        for (position, ((error, task), reach)) in open.into_iter().zip(&found.errors).enumerate() {
            task.is_reduced |= found.reduction.symmetry;
            if wanted.stubborn && !wanted.sound_for(&[&error.formula]).stubborn {
                remark(task, "stubborn sets were not used: they preserve only deadlocks");
            }
            if wanted.symmetry && Signature::of([&error.formula]).has_order() {
                remark(task, "symmetry was not used: the error condition depends on the order of components");
            }
            let finding = match (&reach.trace, found.reach(position)) {
                (Some(sequence), _) => {
                    if found.reduction.stubborn {
                        remark(task, "with stubborn sets, the counterexample may not be a shortest one");
                    }
                    recheck(&core.system, net, error, sequence)
                        .and_then(|()| instance.recorder(core).error(task.property, &error.formula, sequence))
                        .map(violated)
                }
                (None, _) if reach.count > 0 && !matches!(found.end, End::Stopped(_)) => {
                    Err(Bug::new(format!("`{}` is reached without a trace", error.name)))
                }
                (None, Reach::Unreached) => Ok(Finding::Proved(found.states)),
                (None, _) => Ok(Finding::Unknown(
                    limit(found.end, self.options.state_limit()).unwrap_or_else(undecided),
                )),
            };
            self.record(task, instance, finding, budget);
        }
    }

    fn check_marking(
        &self,
        property: &Property,
        target: &Target,
        instance: &Instance,
        budget: &Budget,
    ) -> Result<Finding, Bug> {
        let limits = search_limits(&self.options, instance, budget);
        match find_marking(&instance.net, &target.marking, &limits) {
            (_, Some(sequence)) if replay(&instance.net, &sequence).as_ref() == Ok(&target.marking) => {
                instance.recorder(&self.model.core).run(property, &sequence, None).map(violated)
            }
            (_, Some(_)) => Err(Bug::new(format!("the trace to `{}` does not reach it", target.name))),
            (Reach::Unreached, None) => Ok(Finding::Proved(0)),
            (_, None) => Ok(Finding::Unknown(stop_or_state_limit(budget, limits.max_states))),
        }
    }

    /// Searches under the weakest fairness level that has sufficed so far. A property that holds under weaker
    /// fairness also holds under stronger fairness.
    fn check_liveness(
        &self,
        task: &mut Task<'_>,
        live: &NamedLiveness,
        instance: &Instance,
        space: &mut StateSpace<'_>,
        budget: &Budget,
    ) -> Result<Finding, Bug> {
        let core = &self.model.core;
        let granted = self.model.core.fairness();
        loop {
            let fairness = task.weaker.first().unwrap_or(&granted);
            match search_instance(&core.system, &instance.net, space, live, fairness, budget)? {
                Outcome::Violated(lasso) if task.weaker.is_empty() => {
                    task.remarks.push(starvation(live, &instance.net, &lasso));
                    task.remarks.extend(instance.recorder(core).unfair_cause(live, &lasso));
                    task.remarks.extend(instance.recorder(core).explain_cycle(live, &lasso).remarks);
                    return instance.recorder(core).lasso(task.property, &lasso).map(violated);
                }
                Outcome::Violated(_) => drop(task.weaker.remove(0)),
                Outcome::Holds => return Ok(Finding::Proved(space.states())),
                Outcome::Unknown(Incomplete::Stopped(stop)) => return Ok(Finding::Unknown(stop.into())),
                Outcome::Unknown(_) => return Ok(Finding::Unknown(Unknown::state_limit(self.graph_limit()))),
            }
        }
    }

    fn check_ltl(
        &self,
        task: &mut Task<'_>,
        ltl: &LtlProperty,
        instance: &Instance,
        budget: &Budget,
    ) -> Result<Finding, Bug> {
        let core = &self.model.core;
        let options = Options { max_states: Some(self.graph_limit()), ..self.options };
        let fairness = core.settings.fairness;
        match check_ltl(&core.system, &instance.net, ltl, fairness, &options, budget)? {
            Found::Proved(states) => Ok(Finding::Proved(states)),
            Found::Violated(run) => {
                if run.ends_early {
                    remark(task, MAY_END);
                }
                instance.recorder(core).run(task.property, &run.trace, run.loop_start).map(violated)
            }
            Found::Unknown(unknown) => Ok(Finding::Unknown(unknown)),
        }
    }

    fn graph_limit(&self) -> usize {
        self.options.max_states.unwrap_or(DEFAULT_GRAPH_STATES)
    }

    /// Adds the result for one instance to a task.
    fn record(
        &self,
        task: &mut Task<'_>,
        instance: &Instance,
        finding: Result<Finding, Bug>,
        budget: &Budget,
    ) {
        match finding {
            Ok(Finding::Proved(states)) => {
                task.instances += 1;
                task.states += states;
            }
            Ok(Finding::Violated(trace)) => {
                budget.progress.record(&task.property.name, limits::Outcome::Violated);
                let scope = instance.scope(&self.model.core);
                task.result = Some(Ok(self.build_result(task, scope, Status::Violated { trace })));
            }
            // Another instance may still have a counterexample.
            Ok(Finding::Unknown(unknown)) if unknown.reason == Reason::Inconclusive => {
                task.inconclusive.get_or_insert(unknown);
            }
            Ok(Finding::Unknown(limit)) => self.stop_at_limit(task, limit, instance.tree.size()),
            Err(bug) => task.result = Some(Err(bug)),
        }
    }

    /// Ends a task because a limit was reached in an instance with `size` components.
    fn stop_at_limit(&self, task: &mut Task<'_>, mut limit: Unknown, size: usize) {
        let has_smaller = matches!(&self.model.selected, Selected::Sizes(sizes) if *sizes.start() < size);
        let covered = (has_smaller && task.inconclusive.is_none()).then(|| size - 1);
        if let Some(covered) = covered {
            limit.text +=
                &format!("; no counterexample with {}", sizes::up_to(&self.model.core.system, covered));
        }
        let mut result = self.build_result(task, self.model.scope(), limit.into());
        result.details.extend(
            covered.map(|size| Detail::verbose("explored-up-to", format!("size {size}")).with_value(size)),
        );
        task.result = Some(Ok(result));
    }

    /// The result of a task after all instances have been checked.
    fn conclude(&self, mut task: Task<'_>, budget: &Budget) -> Decided {
        if let Some(result) = task.result.take() {
            return result;
        }
        if let Some(inconclusive) = task.inconclusive.take() {
            return Ok(self.build_result(&task, self.model.scope(), inconclusive.into()));
        }
        let mut method = match (task.instances, task.states) {
            (0, _) => return Err(Bug::new("no instance of the selected sizes was enumerated")),
            (_, 0) => "exhaustive search".to_owned(),
            (1, states) => plural(states, "state"),
            (instances, states) => format!("{}, {}", plural(instances, "instance"), plural(states, "state")),
        };
        if task.is_reduced {
            method += " up to symmetry";
        }
        budget.progress.record(&task.property.name, limits::Outcome::Proved);
        Ok(self.build_result(&task, self.model.scope(), Proof::new(method, CheckedBy::None).into()))
    }

    /// Builds a result whose scope states the fairness that applies to the task's property.
    fn build_result(&self, task: &Task<'_>, mut scope: Scope, status: Status) -> CheckResult {
        let core = &self.model.core;
        scope.settings.fairness = match task.goal {
            Goal::Liveness(live) if !live.form.is_possibility() => {
                let needed = task.weaker.first().filter(|_| matches!(status, Status::Proved { .. }));
                Some(level(strongest(needed.unwrap_or(&core.fairness()))))
            }
            Goal::Ltl(_) => ltl_level(core.settings.fairness, &core.system.fairness),
            Goal::Error(_) | Goal::Marking(_) | Goal::Liveness(_) => None,
        };
        let mut result = CheckResult {
            remarks: task.remarks.clone(),
            ..CheckResult::new(task.property.clone(), scope, status)
        };
        if self.options.cluster.is_some() && matches!(task.goal, Goal::Liveness(_) | Goal::Ltl(_)) {
            result.details.push(Detail::not_distributed());
        }
        result
    }
}

fn violated(trace: Trace) -> Finding {
    Finding::Violated(Box::new(trace))
}

fn remark(task: &mut Task<'_>, text: &str) {
    if task.remarks.iter().all(|known| known != text) {
        task.remarks.push(text.to_owned());
    }
}

/// The error conditions in a property. They can distinguish rewriting trees that have the same net.
fn conditions(goal: &Goal) -> Vec<&ErrorFormula> {
    match goal {
        Goal::Error(error) => vec![&error.formula],
        Goal::Ltl(ltl) => {
            let atoms = ltl.formula.atoms().into_iter();
            atoms
                .filter_map(|atom| if let Atom::Error(formula) = atom { Some(formula) } else { None })
                .collect()
        }
        Goal::Liveness(_) | Goal::Marking(_) => Vec::new(),
    }
}
