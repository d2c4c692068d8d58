//! The search for a run that matches a log, in one system.
//!
//! An entry may match several steps. The search is depth first, so it finds a run without following the others, and a
//! deterministic log stores no state. It visits each state at most once for each position in the log.

use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_interface::{
    Change, End, Followed, Gaps, Halt, Log, LogEnding, Run, Semantics, Start, Value, Variable, Wanted,
};
use rustc_hash::FxHashSet;

use super::explain::{first_difference, why_stuck};
use crate::itf::layout::{Layout, Missing};
use crate::replay::{record, unless_faulty};

/// Implements [`Simulator::follow`](paramcheck_interface::Simulator::follow).
pub(crate) fn follow<S: Semantics>(
    semantics: &mut S,
    variables: &[Variable],
    log: &Log,
    kept: usize,
    budget: &Budget,
) -> Result<Followed, Halt> {
    let mut search = Search {
        semantics,
        variables,
        layout: Layout::new(variables),
        log,
        budget,
        pending: Vec::new(),
        links: Vec::new(),
        visited: FxHashSet::default(),
        furthest: None,
        start_problem: String::new(),
        gaps: Gaps::default(),
    };
    budget.progress.enter(Phase::Exploring);
    let ending = match search.run() {
        Err(Halt::Stopped(stop)) => LogEnding::Stopped(stop),
        ending => ending?,
    };

    let matched = search.furthest.as_ref().map_or(0, |furthest| furthest.position);
    let mut run = None;
    // After a limit, there is no time to record the run.
    if !matches!(ending, LogEnding::Stopped(_))
        && let Some(last) = search.last_steps(kept)?
    {
        run = Some(record(search.semantics, &last, None, &Budget::unlimited())?);
    }
    Ok(Followed { matched, run, ending })
}

type RunOf<S> = Run<<S as Semantics>::State, <S as Semantics>::Step>;

/// A state that a run has reached.
#[derive(Clone)]
struct Reached<State> {
    state: State,
    /// The number of entries that the run has matched.
    position: usize,
    /// The last element of the run, among the [links](Search::links).
    link: usize,
}

/// An alternative that remains to be tried.
enum Pending<State> {
    /// The initial states with these values.
    Start(Vec<Option<Value>>),
    Reached(Reached<State>),
}

/// An element of a run. Runs share their prefixes.
enum Link<S: Semantics> {
    Initial(S::State),
    Step { step: S::Step, previous: usize },
}

/// A visit of a state. A semantics may consider states equal that differ in a variable which a later entry gives.
#[derive(PartialEq, Eq, Hash)]
struct Visit<State> {
    position: usize,
    state: State,
    values: Vec<Value>,
}

struct Search<'a, S: Semantics> {
    semantics: &'a mut S,
    variables: &'a [Variable],
    layout: Layout,
    log: &'a Log,
    budget: &'a Budget,
    /// A stack.
    pending: Vec<Pending<S::State>>,
    links: Vec<Link<S>>,
    visited: FxHashSet<Visit<S::State>>,
    /// The end of the first run that has matched the most entries.
    furthest: Option<Reached<S::State>>,
    /// The reason why the latest choice of initial values has failed.
    start_problem: String,
    gaps: Gaps,
}

impl<S: Semantics> Search<'_, S> {
    fn run(&mut self) -> Result<LogEnding, Halt> {
        let initial = match self.layout.resolve(&self.log.initial) {
            Ok(initial) => initial,
            Err(missing) => return Ok(no_variable(0, *missing)),
        };
        let mut chosen = vec![None; self.variables.len()];
        for Change { variable, value } in &initial {
            chosen[*variable] = Some(value.clone());
        }
        self.gaps = self.semantics.begin_log(self.log, &chosen);
        self.pending.push(Pending::Start(chosen));

        while let Some(pending) = self.pending.pop() {
            self.budget.check()?;
            let reached = match pending {
                Pending::Start(chosen) => {
                    self.start(chosen, &initial)?;
                    continue;
                }
                Pending::Reached(reached) => reached,
            };
            if !self.visit(&reached) {
                continue;
            }

            let Some(entry) = self.log.entries.get(reached.position) else { return Ok(LogEnding::Complete) };
            let values = match self.layout.resolve(&entry.state) {
                Ok(values) => values,
                Err(missing) => return Ok(no_variable(reached.position + 1, *missing)),
            };
            self.expand(
                &reached,
                Wanted { action: entry.action.as_deref(), arguments: &entry.arguments, values: &values },
            )?;
        }
        Ok(LogEnding::Stuck { reason: self.reason()?, gaps: self.gaps.clone() })
    }

    /// Adds the initial state with the `chosen` values, or the alternatives for the next open one.
    fn start(&mut self, mut chosen: Vec<Option<Value>>, given: &[Change]) -> Result<(), Halt> {
        match self.semantics.initial(&chosen) {
            Ok(Start::Open { variable, values }) => {
                for value in values.into_iter().rev() {
                    chosen[variable] = Some(value);
                    self.pending.push(Pending::Start(chosen.clone()));
                }
            }
            Ok(Start::State(state)) => {
                match first_difference(self.semantics, self.variables, &state, given) {
                    Some(difference) => self.start_problem = difference,
                    None => self.add(Link::Initial(state.clone()), state, 0),
                }
            }
            Err(halt @ (Halt::Rejected(_) | Halt::Fault(_))) => self.start_problem = halt.to_string(),
            Err(halt) => return Err(halt),
        }
        Ok(())
    }

    fn add(&mut self, link: Link<S>, state: S::State, position: usize) {
        self.pending.push(Pending::Reached(Reached { state, position, link: self.links.len() }));
        self.links.push(link);
    }

    /// Records a visit. Returns `false` if it is not the first.
    fn visit(&mut self, reached: &Reached<S::State>) -> bool {
        let Reached { state, position, .. } = reached;
        if self.furthest.as_ref().is_none_or(|furthest| furthest.position < *position) {
            self.furthest = Some(reached.clone());
            self.budget.progress.set(*position as u64);

            // No other run has come this far, and none is left that could.
            if self.pending.is_empty() {
                self.visited = FxHashSet::default();
                return true;
            }
        }
        self.visited.insert(Visit {
            position: *position,
            state: state.clone(),
            values: self.semantics.values(state),
        })
    }

    /// Adds the successors of a state that match the next entry.
    fn expand(&mut self, from: &Reached<S::State>, wanted: Wanted<'_>) -> Result<(), Halt> {
        let candidates = match unless_faulty(self.semantics.candidates(&from.state, wanted)) {
            Err(Halt::Stopped(Stop::Work)) => {
                let open_choice =
                    Some(format!("entry {}, which has too many steps to list", from.position + 1));
                self.gaps.add(Gaps { open_choice, ..Gaps::default() });
                return Ok(());
            }
            candidates => candidates?,
        };
        let Some(candidates) = candidates else { return Ok(()) };
        self.gaps.add(candidates.gaps);

        for step in candidates.steps.into_iter().rev() {
            self.budget.check()?;
            if wanted.admits(&self.semantics.call(&from.state, &step))
                && let Some(target) = unless_faulty(self.semantics.apply(&from.state, &step))?
                && first_difference(self.semantics, self.variables, &target, wanted.values).is_none()
            {
                self.add(Link::Step { step, previous: from.link }, target, from.position + 1);
            }
        }
        Ok(())
    }

    /// Explains why the furthest run cannot take the next entry.
    fn reason(&mut self) -> Result<String, Halt> {
        let Some(Reached { state, position, .. }) = &self.furthest else {
            return Ok(self.start_problem.clone());
        };
        let entry = &self.log.entries[*position];
        let values = &self.layout.resolve(&entry.state).unwrap_or_default();
        let wanted = Wanted { action: entry.action.as_deref(), arguments: &entry.arguments, values };
        why_stuck(self.semantics, self.variables, state, wanted)
    }

    /// Returns the last steps of the furthest run, of which there are at most `kept`.
    fn last_steps(&mut self, kept: usize) -> Result<Option<RunOf<S>>, Halt> {
        let Some(Reached { mut link, .. }) = self.furthest else { return Ok(None) };
        let mut reversed = Vec::new();
        let mut initial = loop {
            match &self.links[link] {
                Link::Initial(state) => break state.clone(),
                Link::Step { step, previous } => {
                    reversed.push(step);
                    link = *previous;
                }
            }
        };

        let (last, earlier) = reversed.split_at(kept.min(reversed.len()));
        for step in earlier.iter().rev() {
            initial = self.semantics.apply(&initial, step)?;
        }
        Ok(Some(Run { initial, steps: last.iter().rev().copied().cloned().collect(), end: End::Open }))
    }
}

fn no_variable(position: usize, Missing { name, index, known }: Missing) -> LogEnding {
    LogEnding::NoVariable { position, name, index, known }
}
