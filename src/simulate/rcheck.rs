//! The interpreter of R-CHECK: a [`Walk`] by the rules as they are written, with commands of its own.
//!
//! It adds the choice of an initial state, constraints on steps, why messages block, and runs that are loaded on the
//! way. In: lines. Out: text, and [`Interpreter::situation`], which has everything about where it stands as data.
//! Who keeps no interpreter between calls loads the run so far and goes to its end.

pub(crate) mod start;
mod world;

use std::time::Instant;

use super::command::{self, Command};
use super::{Effect, MAX_LISTED_IN_FULL, Narrated, Reaction, Walk, World};
use crate::replay::rcheck::{NotReplayed, replay, shows};
use crate::report::rcheck::document::RcheckTrace;
use crate::report::rcheck::offers::OfferReport;
use crate::report::rcheck::{RcheckStep, Values, state_values, value_lines};
use crate::report::simulated::{RcheckCommandReport, Situation, WalkEnd};
use crate::report::text::{self, plural};
use paramcheck_rcheck::constraint::Constraint;
use paramcheck_rcheck::model::System;
use paramcheck_rcheck::parser::Options;
use paramcheck_rcheck::semantics::initial::{InitialStates, initial_states};
use paramcheck_rcheck::semantics::step::State;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::rcheck::{NoStart, Run};
use world::{Instances, Move};

/// The most steps of one `until`.
const MAX_UNTIL: usize = 1_000;
/// The most initial states that are listed.
const MAX_STARTS: usize = 50;
/// The commands that other walks have not.
const NAMES: [&str; 7] = ["start", "take", "until", "why", "load", "state", "specs"];

const HELP: &str = "  NUMBER             take the enabled step with this number
  take CONDITION     take a step that satisfies the condition; of several, any
  random, r [N]      a random step, or N
  until CONDITION    random steps until one satisfies the condition; at most 1000
  back, b [N]        take back the last step, or the last N
  next, n [N]        go along the way known (a loaded run, or what was taken back); also forward, f
  goto, g STEP       go to a step of the way known; 0 is the start
  list [CONDITION]   all enabled steps, or those that satisfy the condition
  why [WHICH]        why messages can't be sent; or who receives and who stays, of a step's number or an instance
  state, m           the values of all instances
  specs, e           each SPEC so far: satisfied, violated or open
  start [WHICH]      list the initial states; or begin in one, by its number or a condition
  save, s PATH       write the run up to here to a file, in quotes or not
  load PATH          replay a run, and stand at its start
  reset              back to the start
  help, h, ?         this
  quit, q            the end; so does the end of the input
A condition is about the message (`sender = one & chan = c`) or about the state behind it (`one-x > 2`).
";

/// A system with the text that it was read from: conditions are read in its terms.
#[derive(Clone, Copy, Debug)]
pub struct Model<'a> {
    /// The system.
    pub system: &'a System,
    /// Its file.
    pub source: &'a SourceFile,
    /// How that was read.
    pub options: Options,
}

/// An interpreter.
pub struct Interpreter<'a> {
    model: Model<'a>,
    initial: InitialStates,
    walk: Walk<Instances<'a>>,
}

impl<'a> Interpreter<'a> {
    /// One that stands in the first initial state. `seed` makes its random choices; walks end at `deadline`.
    ///
    /// # Errors
    /// There is no initial state, or they can't be listed.
    pub fn new(model: Model<'a>, seed: u64, deadline: Option<Instant>) -> Result<Self, NoStart> {
        let budget = Budget { deadline, ..Budget::default() };
        let initial = initial_states(model.system, &budget).map_err(NoStart::Unfit)?;
        let first = initial.get(0).ok_or(NoStart::NoInitialState)?;
        let walk = Walk::through(Instances::new(model, first, None), Vec::new(), seed).until(deadline);
        Ok(Interpreter { model, initial, walk })
    }

    /// Whether its time is up.
    pub fn is_over(&self) -> bool {
        self.walk.is_over()
    }

    /// What there is to see at the beginning.
    pub fn greeting(&self) -> String {
        let agents = plural(self.model.system.instances.len(), "agent");
        let choice = match self.initial.len() {
            1 => String::new(),
            count => format!("this is the first of {}: `start` lists them\n", plural(count, "initial state")),
        };
        format!(
            "{}: {agents}; `help` lists the commands\n{choice}{}",
            self.model.source.name,
            self.at_start()
        )
    }

    /// Replays a run and stands at its start; returns the lines to show.
    ///
    /// # Errors
    /// Where it leaves the rules, or that it does not show what it claims. Nothing has changed then.
    pub fn load(&mut self, document: &RcheckTrace) -> Result<String, NotReplayed> {
        let run = replay(self.model.system, &document.run)?;
        let shown = shows(self.model.system, document, &run)?;
        let length = text::length(run.steps.len(), document.run.loop_start);
        let start = run.steps.first().map_or(&run.last, |first| &first.state).clone();
        Ok(format!("loaded: {length}; it {shown}\n`next` goes along\n{}", self.begin(start, Some(run))))
    }

    /// Obeys one line.
    pub fn react(&mut self, line: &str) -> Reaction<RcheckTrace> {
        let answer = match command::split(line) {
            ("start", "") => Ok(self.starts()),
            ("start", which) => self.start(which),
            ("take", typed) => self.take(typed),
            ("until", typed) => self.until(typed),
            ("list" | "l", typed) if !typed.is_empty() => self.list(typed),
            ("why", which) => self.why(which),
            ("state", "") => Ok(self.walk.world.standing()),
            ("specs", "") => Ok(self.walk.world.answers()),
            (word @ ("state" | "specs"), _) => Err(format!("nothing can stand behind `{word}`")),
            ("load", name) => match command::path("load", name) {
                Ok(path) => return Reaction { text: String::new(), effect: Effect::Load { path } },
                Err(problem) => Err(problem),
            },
            _ => match command::parse_beside(line, &NAMES) {
                // Properties are about the whole run: to judge them after each step would take quadratic time.
                Ok(Command::Random(count)) => Ok(self.walk.walk_until(count, |_| false)),
                Ok(_) => return self.walk.react(line),
                Err(problem) => Err(problem),
            },
        };
        Reaction { text: answer.unwrap_or_else(|problem| problem + "\n"), effect: Effect::None }
    }

    /// Everything about where it stands.
    pub fn situation(&self) -> Situation {
        let (system, world) = (self.model.system, &self.walk.world);
        Situation {
            state: state_values(system, &world.run.last),
            choices: world.steps(MAX_LISTED_IN_FULL).iter().map(|step| world.shown(step)).collect(),
            offers: OfferReport::all(system, &world.run.last).unwrap_or_default(),
            specs: world.specs(),
            loop_start: world.loop_start(),
            fault: world.fault(),
        }
    }

    /// The initial states, in the order of their numbers.
    pub fn initial(&self) -> impl ExactSizeIterator<Item = Values> {
        self.initial.iter().map(|state| state_values(self.model.system, &state))
    }

    /// What came of `input`, which was answered with `text`.
    pub fn report(&self, input: String, text: String) -> RcheckCommandReport {
        RcheckCommandReport { command: self.walk.report(input, text), situation: self.situation() }
    }

    /// The way here, and the steps that lead on.
    pub fn end(&self) -> WalkEnd<RcheckTrace, RcheckStep> {
        self.walk.end()
    }

    fn begin(&mut self, start: State, loaded: Option<Run>) -> String {
        let moves =
            loaded.iter().flat_map(|run| run.steps.iter().cloned().zip(run.states().skip(1).cloned()));
        let moves = moves.collect();
        let world = Instances::new(self.model, start, loaded);
        self.walk = Walk::through(world, moves, self.walk.seed).until(self.walk.deadline);
        self.at_start()
    }

    fn at_start(&self) -> String {
        self.walk.world.greeting() + &self.walk.position() + &self.walk.situation()
    }

    /// The first initial states, by the values in which they differ.
    fn starts(&self) -> String {
        let listed: Vec<Values> = self.initial().take(MAX_STARTS).collect();
        let mut lines = String::new();
        for (number, mut state) in (1..).zip(listed.iter().cloned()) {
            state.retain(|agent, values| {
                values.retain(|name, value| {
                    listed.len() == 1 || listed.iter().any(|other| other[agent][name] != *value)
                });
                !values.is_empty()
            });
            lines += &format!("  {number}. {}\n", value_lines(&state, 0).trim_end().replace('\n', "; "));
        }
        match self.initial.len() - listed.len() {
            0 => lines,
            more => format!("{lines}  … and {more} more; `start CONDITION` finds one\n"),
        }
    }

    fn start(&mut self, which: &str) -> Result<String, String> {
        let found = if let Ok(number) = which.parse::<usize>() {
            let found = number.checked_sub(1).and_then(|at| self.initial.get(at));
            found.ok_or_else(|| format!("there is no initial state {number}: `start` lists them"))?
        } else {
            let wanted = self.constraint(which)?;
            let found = self.initial.iter().find(|state| wanted.holds(self.model.system, None, state));
            found.ok_or("no initial state satisfies this")?
        };
        Ok(self.begin(found, None))
    }

    fn constraint(&self, typed: &str) -> Result<Constraint, String> {
        if typed.is_empty() {
            return Err("give a condition on a message or a state; `help` has examples".to_owned());
        }
        Constraint::read(self.model.system, &self.model.source.text, self.model.options, typed)
    }

    /// The enabled steps that satisfy a condition, with their numbers; at least one.
    fn satisfying(&self, typed: &str) -> Result<Vec<(usize, Move)>, String> {
        let wanted = self.constraint(typed)?;
        let mut found: Vec<(usize, Move)> = (1..).zip(self.walk.world.steps(usize::MAX)).collect();
        found.retain(|(_, (step, target))| {
            wanted.holds(self.model.system, Some((&step.state, &step.message)), target)
        });
        match found.is_empty() {
            true => Err("no enabled step satisfies this; `why` says what can't be sent".to_owned()),
            false => Ok(found),
        }
    }

    fn list(&self, typed: &str) -> Result<String, String> {
        let line = |(number, step)| format!("  {number}. {}\n", self.walk.world.line(&step));
        Ok(self.satisfying(typed)?.into_iter().map(line).collect())
    }

    fn take(&mut self, typed: &str) -> Result<String, String> {
        let found = self.satisfying(typed)?;
        let chosen = self.walk.chosen(found.len());
        Ok(self.walk.choose(found[chosen].0))
    }

    fn until(&mut self, typed: &str) -> Result<String, String> {
        let (wanted, before) = (self.constraint(typed)?, self.walk.now);
        let mut is_met = false;
        let lines = self.walk.walk_until(MAX_UNTIL, |Instances { model, run, .. }| {
            let step = run.steps.last().map(|step| (&step.state, &step.message));
            is_met = wanted.holds(model.system, step, &run.last);
            is_met
        });
        let taken = plural(self.walk.now - before, "step");
        Ok(if is_met { lines } else { format!("{lines}the condition did not hold in {taken}\n") })
    }

    fn why(&self, which: &str) -> Result<String, String> {
        let (system, world) = (self.model.system, &self.walk.world);
        if let Some(fault) = world.fault() {
            return Err(format!("error of the model: {}", fault.words()));
        }
        let mut offers = OfferReport::all(system, &world.run.last).map_err(|fault| fault.message)?;
        let step = which.parse::<usize>().ok().and_then(|number| world.step(number.checked_sub(1)?));
        if let Some(step) = step.map(|step| world.shown(&step)) {
            offers
                .retain(|offer| offer.initiator == step.sender || step.receivers.contains(&offer.initiator));
        } else if system.instances.iter().any(|instance| instance.name == which) {
            offers.retain(|offer| offer.initiator.agent == which);
        } else if !which.is_empty() {
            return Err("give the number of an enabled step, the name of an instance, or nothing".to_owned());
        } else if !offers.is_empty() && offers.iter().all(|offer| offer.possible) {
            return Ok("  nothing is blocked; `why NUMBER` says who receives and who stays\n".to_owned());
        } else {
            offers.retain(|offer| !offer.possible);
        }
        Ok(match which {
            _ if !offers.is_empty() => offers.iter().map(OfferReport::lines).collect(),
            "" => "  nobody has a command here that sends or gets\n".to_owned(),
            _ => format!("  {which} has no command here that sends or gets\n"),
        })
    }
}
