//! The commands of `paramcheck step`, for every language.
//!
//! The interpreter takes a line of input and returns an [`Effect`]: text to show, or a request to exit or to
//! read or write a file. The caller performs all I/O.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_interface::{End, Halt, Inclusion, Mismatch, Property, PropertyId, Simulator, Trace, Truth};
use paramcheck_text::counts::plural;
use paramcheck_text::nearest::nearest;
use paramcheck_text::printable;

use crate::select::find;
use crate::text::{self, DEFAULT_WIDTH, Margins};

/// The maximum number of enabled steps that are listed after each step.
const MAX_LISTED: u64 = 20;
/// The maximum number of enabled steps that a command examines.
const MAX_EXAMINED: u64 = 100_000;
/// The maximum number of steps that one command prints.
const MAX_PRINTED: usize = 100;
/// The maximum number of steps that one command takes.
const MAX_STEPS: usize = 1_000_000;
/// The maximum number of steps that `until` takes.
const MAX_UNTIL: usize = 1_000;

const HELP: &str = "  NUMBER            take the enabled step with this number
  take CONDITION    take a step that satisfies the condition
  random, r [N]     take N random steps (default 1), or stop at a new violation
  until CONDITION   take up to 1000 random steps until one satisfies CONDITION
  back, b [N]       undo the last N steps (default 1)
  next, n [N]       redo N undone steps, or follow a loaded trace (default 1)
  goto, g STEP      go to a step of the recorded run; 0 is the start
  list, l [COND]    list all enabled steps, or those that satisfy COND
  why [PATTERN]     explain why steps are disabled (not in every language)
  state, m          print the current state
  properties, e     evaluate each property on the run so far
  save, s PATH      write the run so far to a trace file
  load PATH         replay a trace file and go to its start
  reset             go back to the start
  help, h, ?        print this list
  quit, q           exit (also at the end of the input)
A condition is a substring of a step's label. In a rewriting system, it can also
be an expression about the state after the step, and in R-CHECK about the step.
";

/// The action that the caller must perform to complete a command.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Show this text.
    Show(String),
    /// Show this text. The command has failed, so a script cannot rely on the position.
    Fail {
        /// The output of the command, with the reason.
        text: String,
        /// The limit that was reached, if that is the reason.
        stop: Option<Stop>,
    },
    /// Write a trace to a file.
    Save {
        /// The file's name.
        path: String,
        /// The trace.
        trace: Box<Trace>,
    },
    /// Read the trace in this file, and pass it to [`CommandInterpreter::load`].
    Load(String),
    /// Exit.
    Quit,
}

/// A command interpreter for a simulator.
pub struct CommandInterpreter<'a> {
    simulator: &'a mut dyn Simulator,
    properties: &'a [Property],
    /// The trace to return to on `reset`.
    loaded: Option<Trace>,
    seed: u64,
    random: Random,
    budget: &'a Budget,
    /// The margins of unindented lines.
    margins: Margins,
}

impl<'a> CommandInterpreter<'a> {
    /// Creates an interpreter for a model with these `properties`. The same `seed` gives the same random
    /// steps.
    pub fn new(
        simulator: &'a mut dyn Simulator,
        properties: &'a [Property],
        seed: u64,
        budget: &'a Budget,
    ) -> Self {
        let margins = Margins { indent: 0, width: DEFAULT_WIDTH };
        CommandInterpreter {
            simulator,
            properties,
            loaded: None,
            seed,
            random: Random::new(seed),
            budget,
            margins,
        }
    }

    /// Sets the width at which steps and states are wrapped, in columns.
    pub fn set_width(&mut self, width: usize) {
        self.margins.width = width;
    }

    /// Replays a trace and moves to its start. Returns a confirmation line; call [`CommandInterpreter::describe`]
    /// to describe the new state.
    ///
    /// # Errors
    /// The trace is not a run of the model, or a limit is reached.
    pub fn load(&mut self, trace: &Trace) -> Result<String, Mismatch> {
        self.simulator.load(trace, self.budget)?;
        self.simulator
            .go_to(0)
            .map_err(|halt| Mismatch::Invalid { replayed: 0, message: halt.to_string() })?;
        self.loaded = Some(trace.clone());
        Ok(format!("loaded a trace ({}); use `next` to follow it\n", text::length(trace)))
    }

    /// Describes the current position, the violated properties and the enabled steps.
    pub fn describe(&mut self) -> String {
        self.position()
            + &self.continuations().unwrap_or_else(|halt| match halt {
                Halt::Stopped(Stop::Work) => {
                    format!("{halt} while listing the steps; try a smaller instance\n")
                }
                _ => format!("{halt}\n"),
            })
    }

    /// Executes one line of input.
    pub fn execute_line(&mut self, line: &str) -> Effect {
        let line = line.trim();
        let (word, rest) =
            line.split_once(char::is_whitespace).map_or((line, ""), |(word, rest)| (word, rest.trim()));
        let effect = match word {
            "q" | "quit" | "exit" => Ok(Effect::Quit),
            "load" => path(rest).map(Effect::Load),
            "s" | "save" => self.save(rest),
            "take" | "until" if rest.is_empty() => reject("expected a condition; see `help`"),
            "r" | "random" => count(rest).and_then(|steps| self.walk(steps, None)),
            "until" => self.walk(MAX_UNTIL, Some(rest)),
            _ => self.execute(word, rest).map(Effect::Show),
        };
        effect.unwrap_or_else(|halt| failure(printable::escape(&halt.to_string()) + "\n", &halt))
    }

    fn execute(&mut self, word: &str, rest: &str) -> Result<String, Halt> {
        let position = self.simulator.position();
        let length = self.simulator.length();
        match word {
            "" => Ok(String::new()),
            "h" | "help" | "?" => Ok(HELP.to_owned()),
            "b" | "back" if position == 0 => reject("already at the start"),
            "b" | "back" => self.go_to(position.saturating_sub(count(rest)?)),
            "n" | "next" if position == length => {
                reject("the recorded run ends here; choose a step or use `random`")
            }
            "n" | "next" => self.go_to((position + count(rest)?).min(length)),
            "g" | "goto" => {
                self.go_to(rest.parse().or_else(|_| reject("expected a step number, as in `goto 3`"))?)
            }
            "take" => {
                let numbers = self.satisfying(rest)?;
                let chosen = self.random.below(numbers.len() as u64) as usize;
                self.take(numbers[chosen])
            }
            "l" | "list" if rest.is_empty() => self.enabled(MAX_EXAMINED),
            "l" | "list" => self.list(rest),
            "why" => self.simulator.why_disabled(rest),
            "m" | "state" => Ok(self.state(true)),
            "e" | "properties" => self.judge_all(),
            "reset" => self.reset(),
            _ => match word.parse::<u64>() {
                Ok(number @ 1..) if rest.is_empty() => self.take(number - 1),
                _ => unknown_command(word),
            },
        }
    }

    fn save(&mut self, name: &str) -> Result<Effect, Halt> {
        let path = path(name)?;
        let claimed = self.loaded.as_ref().and_then(|trace| trace.property.as_ref());
        let claimed = claimed.and_then(|property| find(self.properties, &property.name));
        let violated = match claimed {
            Some(id) if self.simulator.judge(id, self.budget)? == Truth::Violated => Some(id),
            _ => self.violated()?.first().copied(),
        };
        let property = violated.map(|id| &self.properties[id.index()]);
        Ok(Effect::Save { path, trace: Box::new(self.simulator.save(property, self.budget)?) })
    }

    fn reset(&mut self) -> Result<String, Halt> {
        self.random = Random::new(self.seed);
        if let Some(trace) = self.loaded.clone() {
            self.load(&trace).or_else(|_| reject("the trace could not be reloaded"))?;
        }
        self.go_to(0)
    }

    fn take(&mut self, number: u64) -> Result<String, Halt> {
        self.simulator.take(number)?;
        Ok(self.describe())
    }

    /// Moves along the recorded run. When moving forward, the output includes the intermediate steps.
    fn go_to(&mut self, target: usize) -> Result<String, Halt> {
        let first = self.simulator.position();
        let mut text = String::new();
        if target <= self.simulator.length() {
            for position in (first + 1..target).take(MAX_PRINTED) {
                self.simulator.go_to(position)?;
                text += &self.position();
            }
        }
        self.simulator.go_to(target)?;
        let gap = if target > first + 1 + MAX_PRINTED { "…\n" } else { "" };
        Ok(text + gap + &self.describe())
    }

    /// Takes up to `steps` random steps. Stops at the first step that satisfies `condition` or, if there is
    /// no condition, at the first new violation. It fails if a condition stays unsatisfied, or at a limit.
    fn walk(&mut self, steps: usize, condition: Option<&str>) -> Result<Effect, Halt> {
        let mut text = String::new();
        let mut violated = self.violated()?;
        let mut stop_reason =
            condition.map(|_| format!("no step satisfied the condition in {}", plural(steps, "step")));
        let mut limit = None;
        let first = self.simulator.position();
        for _ in 0..steps {
            let is_done = self.random_step(condition).and_then(|is_met| {
                let before = std::mem::replace(&mut violated, self.violated()?);
                Ok(is_met || condition.is_none() && violated.iter().any(|id| !before.contains(id)))
            });
            if is_done.is_ok() && self.simulator.position() - first <= MAX_PRINTED {
                text += &self.position();
            }
            if is_done != Ok(false) {
                if let Err(Halt::Stopped(stop)) = is_done {
                    limit = Some(stop);
                }
                stop_reason = is_done.err().map(|halt| format!("stopped: {halt}"));
                break;
            }
        }
        if self.simulator.position() - first > MAX_PRINTED {
            text += &format!("…\n{}", self.position());
        }
        let has_failed = limit.is_some() || condition.is_some() && stop_reason.is_some();
        text.extend(stop_reason.map(|stop_reason| printable::escape(&stop_reason) + "\n"));
        text += &self.continuations().unwrap_or_else(|halt| format!("{halt}\n"));
        Ok(if has_failed { Effect::Fail { text, stop: limit } } else { Effect::Show(text) })
    }

    /// Takes a random step, and returns whether it satisfies `condition`.
    fn random_step(&mut self, condition: Option<&str>) -> Result<bool, Halt> {
        self.budget.check()?;
        let enabled = self.simulator.enabled(0..0)?.count;
        if enabled == 0 {
            return reject("no step is enabled");
        }
        let number = self.random.below(enabled);
        let is_met = condition.map_or(Ok(false), |condition| self.simulator.satisfies(condition, number))?;
        self.simulator.take(number).map(|()| is_met)
    }

    /// Returns the numbers of the enabled steps that satisfy `condition`. Fails if there are none.
    fn satisfying(&mut self, condition: &str) -> Result<Vec<u64>, Halt> {
        let mut numbers = Vec::new();
        for number in 0..self.simulator.enabled(0..0)?.count.min(MAX_EXAMINED) {
            self.budget.check()?;
            if self.simulator.satisfies(condition, number)? {
                numbers.push(number);
            }
        }
        if numbers.is_empty() { reject("no enabled step satisfies the condition") } else { Ok(numbers) }
    }

    fn list(&mut self, condition: &str) -> Result<String, Halt> {
        let numbers = self.satisfying(condition)?;
        let all = self.simulator.enabled(0..MAX_EXAMINED)?.steps;
        let steps = numbers.into_iter().filter_map(|number| Some((number + 1, all.get(number as usize)?)));
        Ok(steps
            .map(|(number, step)| self.margins.indented(2).wrap(&format!("{number}. {}", step.label)))
            .join(""))
    }

    fn enabled(&mut self, limit: u64) -> Result<String, Halt> {
        let enabled = self.simulator.enabled(0..limit)?;
        let digits = enabled.steps.len().to_string().len();
        let mut text = String::new();
        for (index, step) in enabled.steps.iter().enumerate() {
            let number = (index + 1).to_string();
            text +=
                &self.margins.indented(2 + digits - number.len()).wrap(&format!("{number}. {}", step.label));
        }
        if enabled.count > limit {
            text += &format!("  … and {} more\n", enabled.count - limit);
        }
        if let Some(note) = self.simulator.note_on_choice() {
            text += &self.margins.indented(2).wrap(&format!("note: {note}"));
        }
        Ok(text)
    }

    /// Returns the properties that the current state violates.
    fn violated(&mut self) -> Result<Vec<PropertyId>, Halt> {
        Ok(crate::violated(self.simulator, self.properties, self.budget)?)
    }

    fn judge_all(&mut self) -> Result<String, Halt> {
        let mut text = String::new();
        for (index, property) in self.properties.iter().enumerate() {
            let truth = match self.simulator.judge(PropertyId::new(index), self.budget) {
                Ok(Truth::Violated) => "violated".to_owned(),
                Ok(_) if property.inclusion == Inclusion::IfViolated => continue,
                Ok(Truth::NotViolated(reason)) => format!("not violated: {reason}"),
                Ok(Truth::Undecided(reason)) => format!("undecided: {reason}"),
                Err(halt @ Halt::Fault(_)) => halt.to_string(),
                Err(halt) => return Err(halt),
            };
            text += &format!("  {}\n", printable::escape(&format!("{}: {truth}", property.name)));
        }
        Ok(text)
    }

    fn state(&self, is_full: bool) -> String {
        let values = self.simulator.values();
        values.map_or_else(String::new, |values| {
            text::state(self.simulator.variables(), &values, is_full, self.margins.indented(4))
        })
    }

    /// Describes the last step and its effect.
    fn position(&self) -> String {
        let position = self.simulator.position();
        let Some(step) = self.simulator.last() else {
            return format!("initial state\n{}", self.state(false));
        };
        let effect = match self.simulator.values() {
            Some(values) if position > self.simulator.choices() => {
                text::changes(self.simulator.variables(), &values, &step, self.margins.indented(4))
            }
            _ => self.state(false),
        };
        self.margins.wrap(&format!("step {position}  {}", step.event.label)) + &effect
    }

    /// Lists the violated properties and the enabled steps, or reports that the run has ended.
    fn continuations(&mut self) -> Result<String, Halt> {
        let violated =
            self.violated()?.into_iter().map(|id| printable::escape(&self.properties[id.index()].name));
        let mut text = violated.map(|name| format!("  violated: {name}\n")).join("");
        match self.simulator.end()? {
            End::Open if self.simulator.enabled(0..0)?.count == 0 => {
                return Ok(text + "  no step is enabled within the bounds; --bound raises them\n");
            }
            End::Open => {}
            End::Loop { from } => text += &format!("  the cycle closes here; `goto {from}` repeats it\n"),
            end => {
                let waits = self.simulator.stuck()?.map(|stuck| stuck.waits).unwrap_or_default();
                let waits = text::waits(&waits, false, self.margins.indented(4));
                return Ok(format!("{text}  {}\n{waits}", text::end(&end)));
            }
        }
        Ok(text + &self.enabled(MAX_LISTED)?)
    }
}

fn failure(text: String, halt: &Halt) -> Effect {
    let stop = if let Halt::Stopped(stop) = halt { Some(*stop) } else { None };
    Effect::Fail { text, stop }
}

fn reject<T>(message: &str) -> Result<T, Halt> {
    Err(Halt::Rejected(message.to_owned()))
}

fn unknown_command(word: &str) -> Result<String, Halt> {
    let names = HELP.lines().filter_map(|line| line.strip_prefix("  ")?.split([',', ' ']).next());
    let hint = nearest(word, names).map_or_else(String::new, |near| format!("did you mean `{near}`? "));
    reject(&format!(
        "unknown command `{}`; {hint}`help` lists the commands",
        word.chars().take(40).collect::<String>()
    ))
}

/// Parses a number of steps. The default is 1.
fn count(text: &str) -> Result<usize, Halt> {
    match text.parse() {
        _ if text.is_empty() => Ok(1),
        Ok(number @ 1..=MAX_STEPS) => Ok(number),
        _ => reject(&format!("expected a number of steps from 1 to {MAX_STEPS}")),
    }
}

/// Parses a file name, which may be quoted.
fn path(text: &str) -> Result<String, Halt> {
    let unquoted = ['"', '\''].into_iter().find_map(|quote| text.strip_prefix(quote)?.strip_suffix(quote));
    match unquoted.unwrap_or(text) {
        "" => reject("expected a file name, as in `save trace.json`"),
        name if unquoted.is_none() && name.starts_with(['"', '\'']) => reject("the closing quote is missing"),
        name => Ok(name.to_owned()),
    }
}
