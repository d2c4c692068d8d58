//! The search on packed states. It makes claims, which the caller rechecks.

use std::time::Duration;

use paramcheck_base::limits::{Budget, Instant, Stop};
use paramcheck_checker::budget::{roll_call, share};
use paramcheck_explicit::cluster::Job;
use paramcheck_explicit::result::{Incomplete, Limits};
use paramcheck_interface::{Bug, Choice, Options, Reason, Unknown};
use paramcheck_labs_engine::Unsupported;
use paramcheck_labs_engine::engine::{Counts, Engine, Evidence, Outcome};
use paramcheck_labs_engine::reduce::Reductions;
use paramcheck_labs_model::model::{Expr, Modality, Property, System};
use paramcheck_labs_model::number::Fault;
use paramcheck_labs_model::semantics::run::{Ending, NoRun, Run, Violation, replay_all};
use paramcheck_labs_model::semantics::step::{Label, Rules};

use super::recheck::proof::{MAX_RECHECKED_STATES, is_implied};
use super::recheck::{confirm, unroll_lasso};
use super::{Goal, NoStart, Proof, ReplayedRun, deadlock, fitted, within_bound};

/// The values of [`Options::reduction`].
pub const REDUCTIONS: [Choice; 2] = [
    Choice { name: "all", help: "Treat messages that have no effect as already sent (the default)" },
    Choice { name: "none", help: "Explore every state" },
];

/// The result of [`count`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explored {
    /// The counts, unless the search could not start.
    pub counts: Option<Counts>,
    /// The limit that ended the search.
    pub incomplete: Option<Unknown>,
}

/// The result of the search for one goal.
pub(super) enum Claim<'a> {
    /// The property holds. Carries the number of states.
    Holds(&'a Property, u64),
    /// This run violates the property.
    Violated(&'a Property, Violation),
    /// A formula of the property causes a runtime error in the last state of this run.
    NoValue(&'a Property, Run, Fault),
    /// A proof that needs no further check, and its number of states.
    Proved(Proof, u64),
    /// A run of the reference semantics to a deadlock.
    Deadlock(ReplayedRun),
    /// There is no verdict.
    Unknown(Unknown),
    /// The search contradicts itself.
    Bug(Bug),
}

impl Claim<'_> {
    fn is_timed_out(&self) -> bool {
        matches!(self, Claim::Unknown(why) if why.reason == Reason::TimeLimit)
    }
}

/// A run, and a step after it that causes a runtime error.
pub(super) type Faulty = (Run, Label, Fault);

/// The claim about each goal, and the time that it took.
pub(super) type Claims<'g> = Vec<(Claim<'g>, Duration)>;

struct Search<'a> {
    /// The work of the cluster, as long as its processes search together.
    job: Option<Job<'a>>,
    system: &'a System,
    rules: Rules,
    options: Options<'a>,
    budget: &'a Budget,
    engine: Engine<'a>,
    fault: Option<Faulty>,
}

fn reductions(options: &Options<'_>) -> Reductions {
    if options.reduction == Some("none") { Reductions::None } else { Reductions::All }
}

fn limits<'a>(options: &Options<'_>, job: Option<Job<'a>>, budget: &'a Budget) -> Limits<'a> {
    // The tables of a single process are bounded by the supervisor, through the budget.
    let memory =
        options.cluster.and(options.memory).map(|bytes| usize::try_from(bytes).unwrap_or(usize::MAX));
    Limits { threads: options.threads, max_states: options.state_limit(), memory, job, ..Limits::new(budget) }
}

/// The name of the job includes everything that can differ between two searches of one call.
fn job<'a>(system: &System, rules: Rules, options: &Options<'a>) -> Option<Job<'a>> {
    options.cluster.map(|cluster| Job::of(cluster).part((&system.parameters, rules)))
}

/// Counts the reachable states, without reductions.
///
/// # Errors
/// There is no initial state.
pub fn count(
    system: &System,
    rules: Rules,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Explored, NoStart> {
    let system = fitted(system, rules)?;
    let limits = limits(options, job(&system, rules, options), budget);
    let counted = Engine::new(&system, rules, budget).and_then(|engine| engine.explore(None, &limits));
    Ok(match counted {
        Ok(counts) => {
            let incomplete = counts.incomplete.map(|reason| limit(reason, options));
            Explored { counts: Some(counts), incomplete }
        }
        Err(reason) => Explored { counts: None, incomplete: Some(unknown(reason)?) },
    })
}

/// Searches for violations of each goal. Also returns the first runtime error in a step.
///
/// # Errors
/// There is no initial state.
pub(super) fn search<'g>(
    system: &System,
    goals: &[Goal<'g>],
    rules: Rules,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<(Claims<'g>, Option<Faulty>), NoStart> {
    let engine = match Engine::new(system, rules, budget) {
        Ok(engine) => engine,
        Err(reason) => return Ok((all_unknown(goals, &unknown(reason)?), None)),
    };
    let job = job(system, rules, options);
    let mut search = Search { job, system, rules, options: *options, budget, engine, fault: None };
    Ok((search.shared_first(goals)?, search.fault))
}

fn all_unknown<'g>(goals: &[Goal<'g>], why: &Unknown) -> Claims<'g> {
    goals.iter().map(|_| (Claim::Unknown(why.clone()), Duration::ZERO)).collect()
}

/// The number of different stores that are reachable without passing a state that satisfies `ends`, if the search
/// is complete.
pub(super) fn stores(system: &System, rules: Rules, ends: Option<&Expr>, budget: &Budget) -> Option<usize> {
    let engine = Engine::new(system, rules, budget).ok()?;
    let counts = engine.explore(ends, &Limits::new(budget)).ok()?;
    counts.incomplete.is_none().then_some(usize::try_from(counts.stores).ok()?)
}

/// The result for a system or property that the engine rejects.
///
/// # Errors
/// There is no initial state.
pub(super) fn unknown(reason: Unsupported) -> Result<Unknown, NoStart> {
    let text = match reason {
        Unsupported::NoInitialState => return Err(NoStart::NoInitialState),
        Unsupported::Assumption(fault) => return Err(NoStart::Assumption(fault)),
        Unsupported::NotFound(tries) => return Err(NoStart::NotFound(tries)),
        Unsupported::Stopped(stop) => return Ok(stop.into()),
        Unsupported::Formula => {
            "the formula is too large: its quantifiers range over too many combinations of agents"
        }
        _ => "the system is too large to be explored",
    };
    Ok(Unknown::new(Reason::Unsupported, text))
}

fn limit(reason: Incomplete, options: &Options<'_>) -> Unknown {
    match reason {
        Incomplete::States | Incomplete::Steps => Unknown::state_limit(options.state_limit()),
        Incomplete::Stopped(stop) => stop.into(),
        Incomplete::Formula | Incomplete::NoRoom => {
            Unknown::new(Reason::Unsupported, format!("{reason}; check its parts one by one"))
        }
    }
}

impl Search<'_> {
    /// Like [`Search::claims`], but the goals that a cluster shares come first. They get no time slices, because the
    /// clocks of the processes would end a slice at different points.
    fn shared_first<'g>(&mut self, goals: &[Goal<'g>]) -> Result<Claims<'g>, NoStart> {
        let mut shared = Vec::new();
        let mut rest = Vec::new();
        for (position, &goal) in goals.iter().enumerate() {
            if self.job.is_none() || !goal.is_shared(self.options.max_steps) {
                rest.push(goal);
                continue;
            }
            let begin = Instant::now();
            let claim = match roll_call(self.job, self.budget) {
                Ok(()) => self.claim(goal, self.budget)?,
                Err(stop) => Claim::Unknown(stop.into()),
            };
            shared.push((position, (claim, begin.elapsed())));
        }
        let mut claims = match roll_call(self.job.take(), self.budget) {
            Ok(()) => self.claims(&rest)?,
            Err(stop) => all_unknown(&rest, &stop.into()),
        };
        for (position, claim) in shared {
            claims.insert(position, claim);
        }
        Ok(claims)
    }

    /// Gives each goal a slice of the time, and retries those that exceed it with the time that is left.
    fn claims<'g>(&mut self, goals: &[Goal<'g>]) -> Result<Claims<'g>, NoStart> {
        let mut claims = all_unknown(goals, &Stop::Time.into());
        let mut open = goals.len();
        while open > 0 {
            for (&goal, (claim, elapsed)) in goals.iter().zip(&mut claims) {
                if claim.is_timed_out() {
                    let begin = Instant::now();
                    *claim = self.claim(goal, &share(self.budget, open))?;
                    *elapsed += begin.elapsed();
                    open -= 1;
                }
            }
            if self.budget.check().is_ok() {
                open = claims.iter().filter(|(claim, _)| claim.is_timed_out()).count();
            }
        }
        Ok(claims)
    }

    fn claim<'g>(&mut self, goal: Goal<'g>, budget: &Budget) -> Result<Claim<'g>, NoStart> {
        let Goal::Property(property) = goal else { return self.deadlock(budget) };
        if property.modality == Modality::Always
            && is_implied(self.system, self.rules, self.engine.values(), &property.formula, budget)
        {
            return Ok(Claim::Proved(Proof::Values, 0));
        }
        let steps = self.options.max_steps.filter(|_| !property.modality.is_unbounded());
        let job = self.job.map(|job| job.part(format!("{property:?}")));
        let limits = Limits { depth: steps, ..limits(&self.options, job, budget) };
        Ok(match self.engine.decide(property, reductions(&self.options), &limits) {
            Err(Unsupported::NoRoom) => Claim::Bug(Bug::new(Unsupported::NoRoom)),
            Err(reason) => Claim::Unknown(unknown(reason)?),
            Ok(Outcome::Holds(states)) => Claim::Holds(property, states),
            Ok(Outcome::Within(..)) => {
                Claim::Unknown(within_bound(steps.unwrap_or_else(|| unreachable!("the search was bounded"))))
            }
            Ok(Outcome::Unknown(reason)) => Claim::Unknown(limit(reason, &self.options)),
            Ok(Outcome::Violated(evidence)) => Claim::Violated(property, self.violation(property, evidence)),
            Ok(Outcome::Fault(fault, evidence)) => match evidence.fault.clone() {
                Some((label, fault)) => {
                    self.fault.get_or_insert((run(evidence), label, fault));
                    Claim::Unknown(Unknown::runtime_error())
                }
                None => Claim::NoValue(property, run(evidence), fault),
            },
        })
    }

    /// Searches for a deadlock on the reference semantics. The engine cannot find the path to one, but it can show
    /// much faster that every state of a large system has a successor.
    fn deadlock<'g>(&mut self, budget: &Budget) -> Result<Claim<'g>, NoStart> {
        let limit = self.options.state_limit();
        let max_steps = self.options.max_steps;
        let mut search =
            |limit| deadlock::search(self.system, self.rules, limit, max_steps, budget, &mut self.fault);
        let claim = search(limit.min(MAX_RECHECKED_STATES))?;
        if limit <= MAX_RECHECKED_STATES
            || !matches!(&claim, Claim::Unknown(why) if why.reason == Reason::StateLimit)
        {
            return Ok(claim);
        }
        if max_steps.is_none()
            && let Ok(Counts { states, stuck_stores: 0, incomplete: None, fault: None, .. }) =
                self.engine.explore(None, &limits(&self.options, None, budget))
        {
            return Ok(Claim::Proved(Proof::Explored, states));
        }
        search(limit)
    }

    fn violation(&self, property: &Property, evidence: Evidence) -> Violation {
        let Search { system, rules, budget, .. } = *self;
        let searched = evidence.searched.and_then(|states| usize::try_from(states).ok());
        let cycle = evidence.cycle;
        let run = run(evidence);
        if let Some(step) = cycle {
            let (run, ending) = unroll_lasso(system, rules, run, step, budget);
            return Violation { run, ending, searched };
        }
        // A run is reported as stuck only if the violation depends on its being stuck.
        let open = Violation { run, ending: Ending::Open, searched };
        if searched.is_some()
            || confirm(system, rules, property, &open, self.options.max_steps, budget, budget).is_ok()
        {
            return open;
        }
        match replay_all(system, rules, &open.run, &Ending::Stuck, &budget.for_evidence()) {
            // The final recheck is stopped too. With an open ending it would report a bug instead.
            Ok(_) | Err(NoRun::Stopped(_)) => Violation { ending: Ending::Stuck, ..open },
            Err(_) => open,
        }
    }
}

/// The steps of `evidence`, as an open run.
pub(super) fn run(evidence: Evidence) -> Run {
    let mut steps = evidence.steps.into_iter();
    let initial = steps.next().map_or_else(Vec::new, |first| first.store.cells);
    Run { initial, steps: steps.filter_map(|step| Some((step.label?, step.store))).collect() }
}
