//! Searches up to symmetry, for systems with many instances that are alike.
//!
//! A property is split into [`parts`]. Each is decided on the *quotient*, in which the instances that it does not
//! name are kept sorted ([`symmetry`](super::symmetry)). A run of the quotient is followed in the system itself,
//! so whoever asks sees states and moves of their own engine only. Where that settles nothing (an error of the
//! model, a run that is not fair), the system itself is searched.

use paramcheck_explore::cluster::Job;
use paramcheck_rcheck::model::{Formula, Observation};
use paramcheck_temporal::check::{Answer, Options, Reason, check};
use paramcheck_temporal::replay::violates;
use paramcheck_temporal::system::{End, Fairness, Run, System};
use paramcheck_text::limits::Budget;
use paramcheck_text::random::Random;
use rustc_hash::FxHashMap;

use super::symmetry::Classes;
use super::together::safety::check_on;
use super::{Checked, Engine, Explored, Halt, Question, Way};

mod parts;

/// From so many instances in a class on, quotients pay: below, properties do better to share one state space.
const LEAST_ALIKE: usize = 4;
/// A part that names more instances is first tried on random runs: its automaton may be exponential in them.
const MAX_NAMED: usize = 3;
/// How many random runs are tried.
const RANDOM_RUNS: u64 = 8;
/// The most steps of a random run.
const MAX_RANDOM_STEPS: usize = 1_000;
/// How often a loop of the quotient is gone round at most, until the instances are in their places again.
const MAX_ROUNDS: usize = 1_000;

/// A run by the numbers of an engine.
type Numbered = Run<u32, u32>;

/// Decides questions about the system of one engine, up to symmetry.
#[derive(Debug)]
pub struct Reducer<'a> {
    classes: Classes,
    /// The last quotient: the next property often names the same instances.
    quotient: Option<Engine<'a>>,
    states: usize,
    job: Option<Job<'a>>,
    is_alone: bool,
}

impl<'a> Reducer<'a> {
    /// For a system; it reduces nothing unless [`LEAST_ALIKE`] instances can change places.
    pub fn new(engine: &Engine<'a>) -> Reducer<'a> {
        let classes = engine.alike.clone();
        let pays = classes.members.iter().any(|class| class.len() >= LEAST_ALIKE);
        Reducer {
            classes: if pays { classes } else { Classes::default() },
            quotient: None,
            states: 0,
            job: None,
            is_alone: false,
        }
    }

    /// From now on all states, and safety properties, are searched together with the other processes of `job`. Its
    /// name must determine the system.
    pub fn work_on(&mut self, job: Option<Job<'a>>) {
        self.job = job;
    }

    /// The most states that were met in a quotient, or together with others; 0 if there was no such search.
    pub fn states(&self) -> usize {
        self.states
    }

    /// Whether the latest [`check`](Reducer::check) took a search that was not shared with other processes.
    pub fn is_alone(&self) -> bool {
        self.is_alone
    }

    /// The answer to a question that was made of `formula`; a run is one of the engine that is asked.
    pub fn check(
        &mut self,
        checked: &mut Checked<'_, 'a>,
        formula: &Formula,
        options: &Options,
        budget: &Budget,
    ) -> Answer<u32, u32, Halt> {
        let question = checked.question;
        self.is_alone = false;
        let reduced = self.by_parts(checked.engine, (formula, question.observations), options, budget);
        reduced.unwrap_or_else(|| self.search(checked, formula, options, budget))
    }

    fn search(
        &mut self,
        checked: &mut Checked<'_, 'a>,
        formula: &Formula,
        options: &Options,
        budget: &Budget,
    ) -> Answer<u32, u32, Halt> {
        // A search of one's own may end otherwise in each process, so the rest of the question is not shared either.
        let job = self.job.filter(|_| !self.is_alone);
        let Some((answer, states)) = job.and_then(|job| check_on(job, checked, formula, options, budget))
        else {
            self.is_alone = true;
            let question = checked.question;
            return check(checked, question.formula(), options, budget).answer;
        };
        self.states = self.states.max(states);
        answer
    }

    /// `None` if symmetry does not settle it.
    fn by_parts(
        &mut self,
        engine: &mut Engine<'a>,
        (formula, observations): (&Formula, &'a [Observation]),
        options: &Options,
        budget: &Budget,
    ) -> Option<Answer<u32, u32, Halt>> {
        if self.classes.members.is_empty() {
            return None;
        }
        let mut open = None;
        for part in parts::parts(formula, observations, &self.classes) {
            let question = Question::new(engine, &part.formula, observations);
            let answer = self.part(&mut Checked { engine, question: &question }, &part, options, budget);
            match answer.filter(|_| !question.is_undefined()) {
                Some(Answer::Holds) => {}
                // Another part may be violated all the same.
                Some(Answer::Unknown(reason @ (Reason::States | Reason::Formula))) => open = Some(reason),
                Some(answer @ (Answer::Violated(_) | Answer::Unknown(_))) => return Some(answer),
                Some(Answer::Fault(..)) | None => {
                    self.quotient = None;
                    return None;
                }
            }
        }
        Some(open.map_or(Answer::Holds, Answer::Unknown))
    }

    fn part(
        &mut self,
        checked: &mut Checked<'_, 'a>,
        parts::Part { formula, named }: &parts::Part,
        options: &Options,
        budget: &Budget,
    ) -> Option<Answer<u32, u32, Halt>> {
        let question = checked.question;
        let counts = |checked: &mut Checked<'_, 'a>, run: &Numbered| {
            violates(checked, question.formula(), run, options.fairness, budget).is_ok()
        };
        for seed in (1..=RANDOM_RUNS).take_while(|_| named.len() > MAX_NAMED) {
            let first = *checked.engine.initial().first()?;
            if let Some(run) = checked.engine.random_run(Vec::new(), first, seed, budget)
                && counts(checked, &run)
            {
                return Some(Answer::Violated(run));
            }
        }
        let mut quotient = self.quotient(checked.engine, named)?;
        let mut reduced = Checked { engine: &mut quotient, question };
        // Instances change places in a quotient, so it can't tell who is left out. What all runs have, fair ones have.
        let unfair = Options { fairness: Fairness::None, ..options.clone() };
        let answer = match self.search(&mut reduced, formula, &unfair, budget) {
            Answer::Violated(run) => {
                followed(checked, &reduced, &run).filter(|run| counts(checked, run)).map(Answer::Violated)
            }
            other => Some(other),
        };
        self.keep(quotient);
        answer
    }

    /// As [`Engine::explore`], with ways that are those of `engine`; what is counted may be the quotient.
    pub fn explore(
        &mut self,
        engine: &mut Engine<'a>,
        max_states: usize,
        memory: Option<usize>,
        budget: &Budget,
    ) -> Explored {
        let mut reduced = || {
            self.classes.members.first()?;
            let mut quotient = self.quotient(engine, &[])?;
            let mut explored = quotient.explore_on(self.job, max_states, memory, budget);
            let question = &Question::new(engine, &Formula::All(Vec::new()), &[]);
            for way in explored.deadlock.iter_mut().chain(&mut explored.fault) {
                let reduced = Checked { engine: &mut quotient, question };
                let run = followed(&mut Checked { engine, question }, &reduced, &way.run(End::Open))?;
                let steps = run.positions.iter().filter_map(|(state, by)| Some((*state, (*by)?))).collect();
                *way = Way { steps, last: run.positions.last()?.0 };
            }
            self.keep(quotient);
            Some(explored)
        };
        let explored = reduced().unwrap_or_else(|| engine.explore_on(self.job, max_states, memory, budget));
        if self.job.is_some() {
            self.states = self.states.max(explored.counts.states);
        }
        explored
    }

    /// The quotient in which these instances keep their places.
    fn quotient(&mut self, engine: &Engine<'a>, named: &[usize]) -> Option<Engine<'a>> {
        let classes = self.classes.without(named);
        self.quotient.take().filter(|kept| kept.classes == classes).or_else(|| engine.quotient(classes))
    }

    fn keep(&mut self, quotient: Engine<'a>) {
        self.states = self.states.max(quotient.len());
        self.quotient = Some(quotient);
    }
}

/// A run of the system that has the letters of a run of its quotient.
fn followed(own: &mut Checked<'_, '_>, reduced: &Checked<'_, '_>, run: &Numbered) -> Option<Numbered> {
    let is_like = |engine: &Engine<'_>, state: u32, sorted: u32| {
        let mut words = engine.states.get(state).to_vec();
        reduced.engine.classes.sort(&engine.machine, &mut words, &mut Vec::new());
        words == reduced.engine.states.get(sorted)
    };
    let letter = |checked: &Checked<'_, '_>, from: u32, by: u32, to: u32| {
        let mut letter = vec![0; checked.atoms().len().div_ceil(64)];
        checked.step_letter(&from, &by, &to, &mut letter);
        letter
    };
    let first = run.positions.first()?.0;
    let mut state = *own.engine.initial().iter().find(|state| is_like(own.engine, **state, first))?;
    let (mut positions, mut rounds, mut at) = (Vec::new(), FxHashMap::default(), 0);
    while rounds.len() < MAX_ROUNDS {
        if run.end == End::Loop(at)
            && let Some(begin) = rounds.insert(state, positions.len())
        {
            return Some(Run { positions, end: End::Loop(begin) });
        }
        let (from, Some(by)) = *run.positions.get(at)? else {
            positions.push((state, None));
            return Some(Run { positions, end: run.end });
        };
        at = match run.end {
            End::Loop(begin) if at + 1 == run.positions.len() => begin,
            _ => at + 1,
        };
        let to = run.positions.get(at)?.0;
        let wanted = letter(reduced, from, by, to);
        let steps = own.engine.steps(state).ok()?.to_vec();
        let (by, next) = steps
            .into_iter()
            .find(|(by, next)| letter(own, state, *by, *next) == wanted && is_like(own.engine, *next, to))?;
        positions.push((state, Some(by)));
        state = next;
    }
    None
}

impl Engine<'_> {
    /// A run that has come to `state` by `positions`, continued at random until it stops or repeats a state.
    /// `None` if that takes too long, or meets an error of the model.
    pub fn random_run(
        &mut self,
        mut positions: Vec<(u32, Option<u32>)>,
        mut state: u32,
        seed: u64,
        budget: &Budget,
    ) -> Option<Run<u32, u32>> {
        let mut random = Random::new(seed);
        let mut seen = FxHashMap::default();
        for _ in 0..MAX_RANDOM_STEPS {
            budget.check().ok()?;
            if let Some(begin) = seen.insert(state, positions.len()) {
                return Some(Run { positions, end: End::Loop(begin) });
            }
            let steps = self.steps(state).ok()?;
            if steps.is_empty() {
                positions.push((state, None));
                return Some(Run { positions, end: End::Stops });
            }
            let (by, next) = steps[random.below(steps.len() as u64) as usize];
            positions.push((state, Some(by)));
            state = next;
        }
        None
    }
}
