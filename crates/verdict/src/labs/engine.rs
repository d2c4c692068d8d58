//! The search: from a system and properties to claims, each with the run that shows it. Nothing here is
//! believed before it is rechecked.
//!
//! [`search`] is the only way in; the states are packed, by the crate *emulation*. A system that does not fit
//! there has no answer ([`NoAnswer::TooLarge`]).

use std::time::{Duration, Instant};

use paramcheck_emulation::labs::Unfit;
use paramcheck_emulation::labs::engine::{Engine, Evidence, Options as SearchOptions, Outcome, Reason};
use paramcheck_labs::model::{Expr, Modality, Property, System};
use paramcheck_labs::number::Fault;
use paramcheck_labs::semantics::run::{Ending, NoRun, Run, Violation, replay_all};
use paramcheck_labs::semantics::step::{Label, Rules};
use paramcheck_nets::explore::cluster::Job;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::source::Span;

use super::recheck::proof::is_implied;
use super::recheck::{for_replay, gone_round, recheck};
use super::{NoAnswer, NoStart, Options, is_shared};

/// What was explored.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Explored {
    /// How many states were seen: stores, and what each agent has left to do.
    pub states: usize,
    /// What was counted beside; counting takes time, and questions can be answered without.
    pub counts: Option<Counts>,
    /// Whether these are all.
    pub is_complete: bool,
    /// The limit of the run that ended the counting, if one did.
    pub stopped: Option<Stop>,
}

impl Explored {
    /// Nothing, for this reason.
    fn nothing(reason: NoAnswer) -> Explored {
        let stopped = if let NoAnswer::Stopped(stop) = reason { Some(stop) } else { None };
        Explored { stopped, ..Explored::default() }
    }
}

/// What is counted of states.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// How many are initial.
    pub initial: usize,
    /// How many different stores: values, pending messages, ages.
    pub stores: usize,
    /// How many stores of states in which nothing can happen.
    pub stuck_stores: usize,
    /// How many transitions.
    pub transitions: usize,
}

/// What the search claims of a property.
pub(super) enum Claim {
    /// It holds: all states are known.
    Holds,
    /// It holds, whatever values of those that they may have variables have; that was rechecked.
    Implied,
    /// A run violates it.
    Violated(Violation),
    /// Nothing.
    Unknown(NoAnswer),
    /// At the end of this run a formula of it has no value.
    NoValue(Run, Fault),
    /// Nothing: the search is wrong, and how.
    Bug(String),
}

impl Claim {
    /// Whether there was no time for it.
    fn is_late(&self) -> bool {
        matches!(self, Claim::Unknown(NoAnswer::Stopped(Stop::Time)))
    }
}

/// What the search claims.
pub(super) struct Claims {
    pub(super) explored: Explored,
    /// A run, and the step behind it that leads out of the language.
    pub(super) fault: Option<(Run, Label, Fault)>,
    /// Per property, and how long it took.
    pub(super) answers: Vec<(Claim, Duration)>,
}

/// A search of packed states.
struct Search<'a> {
    /// While processes search together.
    job: Option<Job<'a>>,
    system: &'a System,
    rules: Rules,
    options: &'a Options,
    engine: Engine<'a>,
    explored: Explored,
    fault: Option<(Run, Label, Fault)>,
}

/// Searches all states, as far as the limits allow; without properties they are counted.
///
/// # Errors
/// There is no initial state.
pub(super) fn search(
    job: Option<Job<'_>>,
    system: &System,
    properties: &[Property],
    rules: Rules,
    options: &Options,
) -> Result<Claims, NoStart> {
    let engine = match Engine::new(system, rules, &options.budget) {
        Ok(engine) => engine,
        Err(unfit) => {
            let open = no_answer(unfit)?;
            let answers = properties.iter().map(|_| (Claim::Unknown(open), Duration::ZERO)).collect();
            let explored = if properties.is_empty() { Explored::nothing(open) } else { Explored::default() };
            return Ok(Claims { explored, fault: None, answers });
        }
    };
    let explored = Explored { is_complete: true, ..Explored::default() };
    let job = job.map(|job| job.part(format!("{rules:?}")));
    let mut search = Search { job, system, rules, options, engine, explored, fault: None };
    if properties.is_empty() {
        search.count()?;
        return Ok(Claims { explored: search.explored, fault: search.fault, answers: Vec::new() });
    }
    let answers = search.shared_first(properties)?;
    search.explored.is_complete =
        answers.iter().all(|(claim, _)| matches!(claim, Claim::Holds | Claim::Implied));
    Ok(Claims { explored: search.explored, fault: search.fault, answers })
}

/// How many different stores the search has, not going on behind states in which a formula is true; nothing, if not all
/// were seen.
pub(super) fn stores(system: &System, rules: Rules, ends: Option<&Expr>, budget: &Budget) -> Option<usize> {
    let engine = Engine::new(system, rules, budget).ok()?;
    let counts = engine.explore(ends, &SearchOptions::default(), budget).ok()?;
    counts.incomplete.is_none().then_some(usize::try_from(counts.stores).ok()?)
}

/// The part of a budget that the next of so many questions may use: time is divided evenly.
pub(crate) fn share(budget: &Budget, questions: usize) -> Budget {
    let left = budget.deadline.map(|deadline| deadline.saturating_duration_since(Instant::now()));
    match (left, u32::try_from(questions)) {
        (Some(left), Ok(questions @ 2..)) => budget.within(left / questions),
        _ => budget.clone(),
    }
}

/// That all processes of `job`, if there is one, are there and may go on: so they give up a question together.
pub(crate) fn roll_call(job: Option<Job<'_>>, budget: &Budget) -> Result<(), Stop> {
    job.map_or(Ok(()), |job| {
        job.part("roll call").gather(budget.check().map(|()| Vec::new()), budget).map(drop)
    })
}

/// Why there is no answer.
///
/// # Errors
/// There is no initial state.
pub(super) fn no_answer(unfit: Unfit) -> Result<NoAnswer, NoStart> {
    match unfit {
        Unfit::NoInitialState => Err(NoStart::NoInitialState),
        Unfit::Assumption(fault) => Err(NoStart::Assumption(fault)),
        Unfit::NotFound(tries) => Err(NoStart::NotFound(tries)),
        Unfit::Stopped(stop) => Ok(NoAnswer::Stopped(stop)),
        Unfit::Formula => Ok(NoAnswer::Formula),
        Unfit::Automaton => Ok(NoAnswer::Automaton),
        Unfit::TooLarge | Unfit::Foreign | Unfit::Unbounded | Unfit::NoRoom => Ok(NoAnswer::TooLarge),
    }
}

impl Search<'_> {
    fn options(&self) -> SearchOptions {
        let Options { threads, max_states, memory, reductions, .. } = *self.options;
        SearchOptions { threads, max_states, memory, reductions }
    }

    /// Counts the states; where a run leaves the language, it is looked for.
    fn count(&mut self) -> Result<(), NoStart> {
        self.engine.work_on(self.job);
        let counted = match self.engine.explore(None, &self.options(), &self.options.budget) {
            Ok(counted) => counted,
            Err(unfit) => {
                self.explored = Explored::nothing(no_answer(unfit)?);
                return Ok(());
            }
        };
        let number = |count: u64| usize::try_from(count).unwrap_or(usize::MAX);
        self.explored = Explored {
            states: number(counted.states),
            counts: Some(Counts {
                initial: number(counted.initial),
                stores: number(counted.stores),
                stuck_stores: number(counted.stuck_stores),
                transitions: number(counted.transitions),
            }),
            is_complete: counted.incomplete.is_none(),
            stopped: match counted.incomplete {
                Some(Reason::Stopped(stop)) => Some(stop),
                Some(Reason::States) | None => None,
            },
        };
        if counted.fault.is_some() {
            let anything = Property {
                name: String::new(),
                modality: Modality::Always,
                formula: Expr::Number(1),
                span: Span::default(),
                demand: Span::default(),
            };
            let explored = self.explored;
            self.claim(&anything, &self.options.budget)?;
            self.explored = explored;
        }
        Ok(())
    }

    /// As [`Search::claims`]. What processes search together comes first, and gets no share of the time: their
    /// clocks would end it at different points.
    fn shared_first(&mut self, properties: &[Property]) -> Result<Vec<(Claim, Duration)>, NoStart> {
        let Options { max_steps, budget, .. } = self.options;
        let stopped = |stop| Claim::Unknown(NoAnswer::Stopped(stop));
        let (mut shared, mut rest) = (Vec::new(), Vec::new());
        for (at, property) in properties.iter().enumerate() {
            if self.job.is_none() || !is_shared(property, *max_steps) {
                rest.push(property);
                continue;
            }
            let begin = Instant::now();
            let claim = match roll_call(self.job, budget) {
                Ok(()) => self.claim(property, budget)?,
                Err(stop) => stopped(stop),
            };
            shared.push((at, (claim, begin.elapsed())));
        }
        let mut claims = match roll_call(self.job.take(), budget) {
            Ok(()) => self.claims(&rest)?,
            Err(stop) => rest.iter().map(|_| (stopped(stop), Duration::ZERO)).collect(),
        };
        shared.into_iter().for_each(|(at, claim)| claims.insert(at, claim));
        Ok(claims)
    }

    /// What is claimed of each property, and how long that took. A hard question leaves time to the others; it is
    /// asked again with what is left at the end.
    fn claims(&mut self, properties: &[&Property]) -> Result<Vec<(Claim, Duration)>, NoStart> {
        let budget = &self.options.budget;
        let mut claims: Vec<(Claim, Duration)> = Vec::new();
        for (at, property) in properties.iter().enumerate() {
            let begin = Instant::now();
            let claim = self.claim(property, &share(budget, properties.len() - at))?;
            claims.push((claim, begin.elapsed()));
        }
        let late = Claim::is_late;
        while budget.check().is_ok() && claims.iter().any(|(claim, _)| late(claim)) {
            let mut open = claims.iter().filter(|(claim, _)| late(claim)).count();
            for (property, (claim, elapsed)) in properties.iter().zip(&mut claims) {
                if late(claim) {
                    let begin = Instant::now();
                    *claim = self.claim(property, &share(budget, open))?;
                    *elapsed += begin.elapsed();
                    open -= 1;
                }
            }
        }
        Ok(claims)
    }

    fn claim(&mut self, property: &Property, budget: &Budget) -> Result<Claim, NoStart> {
        let options = self.options();
        if property.modality == Modality::Always
            && is_implied(self.system, self.rules, self.engine.values(), &property.formula, budget)
        {
            return Ok(Claim::Implied);
        }
        let steps = self.options.max_steps.filter(|_| !property.modality.is_unbounded());
        self.engine.work_on(self.job.map(|job| job.part(format!("{property:?}"))));
        let outcome = match steps {
            None => self.engine.decide(property, &options, budget),
            Some(steps) => self.engine.decide_within(property, steps as u64, &options, budget),
        };
        let outcome = match outcome {
            Ok(outcome) => outcome,
            Err(Unfit::NoRoom) => return Ok(Claim::Bug(Unfit::NoRoom.to_string())),
            Err(unfit) => return no_answer(unfit).map(Claim::Unknown),
        };
        if let Outcome::Holds(states) | Outcome::Within(_, states) = &outcome {
            let states = usize::try_from(*states).unwrap_or(usize::MAX);
            self.explored.states = self.explored.states.max(states);
        }
        Ok(match outcome {
            Outcome::Holds(_) => Claim::Holds,
            Outcome::Within(..) => Claim::Unknown(NoAnswer::Steps(steps.unwrap_or_default())),
            Outcome::Unknown(reason) => Claim::Unknown(match reason {
                Reason::States => NoAnswer::States(self.options.max_states),
                Reason::Stopped(stop) => NoAnswer::Stopped(stop),
            }),
            Outcome::Violated(evidence) => Claim::Violated(self.violation(property, evidence)),
            Outcome::Fault(fault, evidence) => match evidence.leaves.clone() {
                Some((label, fault)) => {
                    let run = run(evidence);
                    self.fault.get_or_insert((run, label, fault));
                    Claim::Unknown(NoAnswer::Fault)
                }
                None => Claim::NoValue(run(evidence), fault),
            },
        })
    }

    fn violation(&self, property: &Property, evidence: Evidence) -> Violation {
        let searched = evidence.searched.and_then(|states| usize::try_from(states).ok());
        let cycle = evidence.cycle;
        let run = run(evidence);
        if let Some(step) = cycle {
            let (run, ending) = gone_round(self.system, self.rules, run, step, &self.options.budget);
            return Violation { run, ending, searched };
        }
        // That nothing can happen at the end is claimed where it matters.
        let open = Violation { run, ending: Ending::Open, searched };
        if searched.is_some() {
            return open;
        }
        let (system, rules, Options { max_steps, budget, .. }) = (self.system, self.rules, self.options);
        if recheck(system, rules, property, &open, *max_steps, budget, budget).is_ok() {
            return open;
        }
        match replay_all(system, rules, &open.run, &Ending::Stuck, &for_replay(budget)) {
            // The final recheck is stopped too. With an open ending it would report a bug instead.
            Ok(_) | Err(NoRun::Stopped(_)) => Violation { ending: Ending::Stuck, ..open },
            Err(_) => open,
        }
    }
}

/// The run without what comes after it.
pub(super) fn run(evidence: Evidence) -> Run {
    let mut steps = evidence.steps.into_iter();
    let initial = steps.next().map_or_else(Vec::new, |first| first.store.cells);
    Run { initial, steps: steps.filter_map(|step| Some((step.label?, step.store))).collect() }
}
