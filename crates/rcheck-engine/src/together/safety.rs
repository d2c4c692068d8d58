//! Safety properties by several processes: a shortest bad prefix, as `temporal` finds it in one.
//!
//! A *pair* is a packed state with more fields: a state of the automaton, and the labels that received in the
//! last step. A state without steps repeats itself. Fairness is no matter, as every finite run goes on to a fair
//! one. What else is met on the way leads to a pair of its own (a [`Sink`]), so that checkpoints keep it too.

use paramcheck_explore::breadth_first::{End, Exploration, SearchOptions, explore_on};
use paramcheck_explore::cluster::Job;
use paramcheck_explore::system::{Goal, State};
use paramcheck_explore::with_width;
use paramcheck_rcheck::model::{Formula, Observation};
use paramcheck_temporal::automaton::Automaton;
use paramcheck_temporal::check::{Answer, Options, Reason, bad_prefixes};
use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::{holds, set, words};
use paramcheck_temporal::replay::is_lost;
use paramcheck_temporal::system::{End as Ending, Kind, Run, System};
use paramcheck_text::limits::{Budget, Stop};

use super::Graph;
use crate::atoms::{Meaning, read_state};
use crate::layout::Layout;
use crate::machine::Machine;
use crate::{Checked, Engine, Halt, Question};
use paramcheck_explore::distinct::distinct;

/// An answer, and how many states of the system the processes met together.
type Found = (Answer<u32, u32, Halt>, usize);

/// Pairs without successors, by what they have for a state of the automaton.
#[derive(Clone, Copy)]
enum Sink {
    Fault = -1,
    TooMany = -2,
    Undefined = -3,
}

/// As [`check`](paramcheck_temporal::check::check), for a question made of `formula`, together with the other
/// processes of `job`; nothing, if it takes a search for cycles. A fault comes without its run:
/// [`Engine::explore_on`] finds one.
pub(crate) fn check_on(
    job: Job<'_>,
    checked: &mut Checked<'_, '_>,
    formula: &Formula,
    options: &Options,
    budget: &Budget,
) -> Option<Found> {
    let question = checked.question;
    let automaton = match bad_prefixes(question.formula(), budget)? {
        Ok(automaton) => automaton,
        Err(reason) => return Some((Answer::Unknown(reason), 0)),
    };
    let asked = format!("{formula:?} {:?}", question.observations);
    let job = job.part((asked, &automaton.states, &checked.engine.classes.members));
    let monitor = Monitor::new(checked, formula, automaton);
    let Options { max_states, memory, .. } = *options;
    let search = SearchOptions { threads: 1, max_states, memory, stops_at_goals: true };
    match with_width!(monitor.layout.words(), S => monitor.search::<S>(job, checked, &search, budget)) {
        // The definition of formulas does not see this prefix to be bad: it takes a whole run, and so a cycle.
        (Answer::Violated(run), _)
            if run.end == Ending::Open && !is_lost(checked, question.formula(), &run) =>
        {
            None
        }
        found => Some(found),
    }
}

/// The automaton of the bad prefixes of a property, and how pairs are packed.
pub(super) struct Monitor<'m, 'a> {
    formula: &'m Formula,
    observations: &'a [Observation],
    meanings: Vec<Meaning>,
    machine: Machine,
    automaton: Automaton,
    reads_all: Vec<bool>,
    layout: Layout,
    /// The field of the automaton's state; one for each of `last_atoms` follows.
    field: usize,
    last_atoms: Vec<Atom>,
    step_atoms: Vec<u64>,
}

impl<'m, 'a> Monitor<'m, 'a> {
    fn new(checked: &Checked<'_, 'a>, formula: &'m Formula, automaton: Automaton) -> Self {
        let kinds = checked.atoms();
        let of_kind =
            |kind| (0..).zip(kinds).filter(move |(_, one)| **one == kind).map(|(atom, _)| Atom(atom));
        let last_atoms: Vec<Atom> = of_kind(Kind::Last).collect();
        let mut step_atoms = vec![0; words(kinds.len())];
        of_kind(Kind::Step).for_each(|atom| set(&mut step_atoms, atom));
        let (own, states) = (&checked.engine.machine.layout, automaton.states.len() as u32);
        let more =
            [(Sink::Undefined as i64, states.into())].into_iter().chain(last_atoms.iter().map(|_| (0, 1)));
        Monitor {
            formula,
            observations: checked.question.observations,
            meanings: checked.question.meanings.clone(),
            machine: checked.engine.machine.clone(),
            reads_all: (0..states).map(|state| automaton.reads_all(state)).collect(),
            automaton,
            layout: own.extended(more),
            field: own.fields(),
            last_atoms,
            step_atoms,
        }
    }

    fn search<S: State>(
        &self,
        job: Job<'_>,
        checked: &mut Checked<'_, 'a>,
        options: &SearchOptions,
        budget: &Budget,
    ) -> Found {
        let graph = Graph::<S>::new(checked.engine, Some(self));
        let goal = Goal::new(|pair: &S, _| Some(self.is_lost(pair)));
        let found = explore_on(Some(job), &graph, &[goal], options, budget);
        let own = found.own_states().filter(|pair| self.place(*pair).is_none());
        let own = own.map(|pair| self.layout.get(pair.words(), self.field) as u64).collect();
        let sinks = match job.part("sinks").gather(Ok(own), budget) {
            Ok(all) => all.concat(),
            Err(stop) => return (Answer::Unknown(Reason::Stopped(stop)), found.states()),
        };
        let has = |sink: Sink| sinks.contains(&(sink as i64 as u64));
        if has(Sink::Undefined) {
            checked.question.is_undefined.set(true);
        }
        let halted = |halt| Answer::Fault(halt, Run { positions: Vec::new(), end: Ending::Open });
        let answer = match (found.trace_to_goal(&graph, 0, 1), found.end) {
            (Some(trace), _) => {
                checked.engine.way_along(&self.state(&trace[0].1), &trace).map_or_else(halted, |way| {
                    let repeats = way.steps.len() + 1 < trace.len();
                    Answer::Violated(way.run(if repeats { Ending::Stops } else { Ending::Open }))
                })
            }
            (None, End::Exhausted) if has(Sink::Fault) => halted(Halt::Fault),
            (None, End::Exhausted) if has(Sink::TooMany) => halted(Halt::TooMany),
            (None, End::Exhausted) => Answer::Holds,
            (None, End::Stopped(stop)) => Answer::Unknown(Reason::Stopped(stop)),
            (None, _) => Answer::Unknown(Reason::States),
        };
        let pairs = found.states().saturating_sub(sinks.len());
        (answer, self.states(job, &found, pairs, budget).unwrap_or(pairs))
    }

    /// How many states of the system are in the pairs that were found.
    fn states<S: State>(
        &self,
        job: Job<'_>,
        found: &Exploration<S>,
        pairs: usize,
        budget: &Budget,
    ) -> Result<usize, Stop> {
        // An invariant has one pair for each state, and no second copy of them all is needed.
        let is_invariant =
            self.last_atoms.is_empty() && self.reads_all.iter().filter(|all| !**all).count() <= 1;
        if is_invariant && found.end != End::Reached || matches!(found.end, End::Stopped(_)) {
            return Ok(pairs);
        }
        let own = found.own_states().filter(|pair| self.place(*pair).is_some());
        Ok(distinct(Some(job.part("met")), own.map(|pair| self.state(pair)), budget)?)
    }

    /// The pair of a state, a state of the automaton, and the letter of the step that leads there.
    fn pair<S: State>(&self, state: &[u64], place: i64, step: &[u64]) -> S {
        let mut pair = S::zero(self.layout.words());
        pair.words_mut()[..state.len()].copy_from_slice(state);
        self.layout.set(pair.words_mut(), self.field, place);
        for (field, atom) in (self.field + 1..).zip(&self.last_atoms) {
            self.layout.set(pair.words_mut(), field, holds(step, *atom).into());
        }
        pair
    }

    /// The state of the system in a pair: the other fields get their least values, whose bits are zero.
    fn state<S: State>(&self, pair: &S) -> S {
        self.pair(pair.words(), Sink::Undefined as i64, &[])
    }

    /// The state of the automaton in a pair; a sink has none.
    fn place(&self, pair: &impl State) -> Option<usize> {
        usize::try_from(self.layout.get(pair.words(), self.field)).ok()
    }

    /// The letter of a pair without its step, and whether all its conditions have a value.
    fn letter(&self, pair: &impl State) -> (Vec<u64>, bool) {
        let mut letter = vec![0; self.step_atoms.len()];
        let is_defined = read_state(&self.meanings, &self.machine, pair.words(), &mut letter);
        for (field, atom) in (self.field + 1..).zip(&self.last_atoms) {
            if self.layout.get(pair.words(), field) != 0 {
                set(&mut letter, *atom);
            }
        }
        (letter, is_defined)
    }

    /// Whether every run that has come to this pair violates the property.
    fn is_lost(&self, pair: &impl State) -> bool {
        let Some(place) = self.place(pair) else { return false };
        let (letter, _) = self.letter(pair);
        self.automaton.states[place]
            .iter()
            .any(|one| self.reads_all[one.target as usize] && one.cube.has_without(&letter, &self.step_atoms))
    }

    pub(super) fn initial<S: State>(&self, state: &[u64]) -> Vec<S> {
        self.automaton.initial.iter().map(|place| self.pair(state, (*place).into(), &[])).collect()
    }

    /// The successors of a pair and their number, by the engine and the question of a worker.
    pub(super) fn successors<S: State>(
        &self,
        pair: &S,
        engine: &mut Engine<'a>,
        question: &mut Option<Question<'a>>,
        each: &mut dyn FnMut(u32, S),
    ) -> usize {
        let Some(place) = self.place(pair) else { return 0 };
        let question =
            &*question.get_or_insert_with(|| Question::new(engine, self.formula, self.observations));
        let (base, is_defined) = self.letter(pair);
        let (mut count, mut letter, mut step) = (0, base.clone(), base.clone());
        let mut read = |action, target: &[u64], letter: &[u64], step: &[u64]| {
            for one in self.automaton.states[place].iter().filter(|one| one.cube.has(letter)) {
                count += 1;
                each(action, self.pair(target, one.target.into(), step));
            }
        };
        let made = engine.enter(self.state(pair).words()).and_then(|from| {
            let steps = engine.steps(from)?.to_vec();
            if steps.is_empty() {
                read(0, pair.words(), &base, &[]);
            }
            let checked = Checked { engine, question };
            for (action, (executed, target)) in (0..).zip(steps) {
                step.fill(0);
                checked.step_letter(&from, &executed, &target, &mut step);
                for (at, word) in letter.iter_mut().enumerate() {
                    *word = base[at] | step[at] & self.step_atoms[at];
                }
                read(action, checked.engine.states.get(target), &letter, &step);
            }
            Ok(())
        });
        let halt = made.err().map(|halt| if halt == Halt::Fault { Sink::Fault } else { Sink::TooMany });
        for sink in
            halt.into_iter().chain((question.is_undefined.take() || !is_defined).then_some(Sink::Undefined))
        {
            count += 1;
            each(0, self.pair(&[], sink as i64, &[]));
        }
        count
    }
}
