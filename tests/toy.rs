//! A toy language of guarded counters, and the whole program for it.
//!
//! `data/commands.rs` runs it to show that a language gets every command, engine and export from a parser, a semantics
//! and one translation. A model has one declaration per line. All counters start at 0, and count modulo 16:
//!
//! ```text
//! rule up x < 3 x 1      if x < 3, add 1 to x
//! error top x = 3        x must never be 3
//! ```

use std::ops::Range;
use std::process::ExitCode;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::concrete::ending;
use paramcheck_checker::verifiers::{ENGINES, engine_names};
use paramcheck_checker::{
    Confirmed, Declined, Finding, Finite, Integers, Translation, checker, explore, export,
};
use paramcheck_driver::{Guided, Outline, Walk, confirm};
use paramcheck_interface::{
    About, Checker, Defined, Enabled, Event, Extent, Failure, Halt, Info, Kind, Language, Loaded, Model,
    Options, Participant, Property, PropertyId, Run, Scope, Semantics, Settings, Start, StateSpace, Summary,
    Trace, Truth, Value, Variable, WithSimulator,
};
use paramcheck_program::command::{Command, Commands, Effect, Names, Path, SlotName, Values, steps};
use paramcheck_program::expression::terms::{TRUE, arithmetic, number, plus, variable, within};
use paramcheck_program::expression::{Expression, Operator, VariableId};
use paramcheck_program::goal::Goal;
use paramcheck_rewriting_syntax::codes::UNEXPECTED;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::{SourceFile, Span};

pub(crate) fn main() -> ExitCode {
    paramcheck::cli::run(&[&Toy], std::env::args_os().collect()).into()
}

static INFO: Info = Info {
    name: "toy",
    title: "counters",
    extensions: &["toy"],
    engines: &ENGINES,
    formats: export::FORMATS,
    ..Info::EMPTY
};

const MODULUS: i64 = 16;

struct Toy;

impl Language for Toy {
    fn info(&self) -> &'static Info {
        &INFO
    }

    fn load(&self, source: Arc<SourceFile>, _: &Settings, _: &Budget) -> Loaded {
        let mut model = Counters::default();
        let mut start = 0;
        for line in source.text.split_inclusive('\n') {
            let span = Span::new(start, start + line.trim_end().len());
            start += line.len();
            if model.declare(line, Some(span)).is_none() {
                return Loaded { diagnostics: vec![malformed(span)], ..Loaded::default() };
            }
        }
        Loaded { model: Some(Box::new(model)), ..Loaded::default() }
    }
}

fn malformed(span: Span) -> Diagnostic {
    Diagnostic::new(&UNEXPECTED, "expected a rule or an error condition", span, "")
}

type State = Vec<i64>;

#[derive(Default)]
struct Counters {
    names: Vec<String>,
    rules: Vec<Rule>,
    properties: Vec<Property>,
    errors: Vec<Guard>,
}

struct Rule {
    name: String,
    guard: Guard,
    counter: usize,
    increment: i64,
}

struct Guard {
    counter: usize,
    values: Range<i64>,
}

impl Guard {
    fn condition(&self) -> Expression {
        within(&variable(Idx::new(self.counter)), (self.values.start, self.values.end - 1))
    }

    fn holds(&self, state: &State) -> bool {
        self.values.contains(&state[self.counter])
    }
}

impl Counters {
    fn counter(&mut self, name: &str) -> usize {
        self.names.iter().position(|known| known == name).unwrap_or_else(|| {
            self.names.push(name.to_owned());
            self.names.len() - 1
        })
    }

    fn guard(&mut self, counter: &str, relation: &str, bound: &str) -> Option<Guard> {
        let bound = i64::from(bound.parse::<i32>().ok()?);
        let values = match relation {
            "<" => 0..bound,
            "=" => bound..bound + 1,
            _ => return None,
        };
        Some(Guard { counter: self.counter(counter), values })
    }

    fn declare(&mut self, line: &str, span: Option<Span>) -> Option<()> {
        match line.split_whitespace().collect_vec()[..] {
            [] => {}
            ["rule", name, tested, relation, bound, changed, increment] => {
                let guard = self.guard(tested, relation, bound)?;
                let counter = self.counter(changed);
                let increment = increment.parse().ok()?;
                self.rules.push(Rule { name: name.to_owned(), guard, counter, increment });
            }
            ["error", name, counter, relation, bound] | [name, "=", counter, relation, bound] => {
                let guard = self.guard(counter, relation, bound)?;
                self.errors.push(guard);
                let formula = format!("{counter} {relation} {bound}");
                let property = Property::new(name, Kind::Error, formula, Default::default());
                self.properties.push(Property { span, ..property });
            }
            _ => return None,
        }
        Some(())
    }
}

impl Model for Counters {
    fn summary(&self) -> Summary {
        let scope = Scope::new(Extent::System, &Settings::default());
        Summary { title: format!("{} counters", self.names.len()), scope, details: Vec::new() }
    }

    fn properties(&self) -> &[Property] {
        &self.properties
    }

    fn define(&mut self, text: &SourceFile, _: Option<Kind>) -> Defined {
        let id = PropertyId::new(self.properties.len());
        if self.declare(&text.text, None).is_some() && self.properties.len() > id.index() {
            return Defined { property: Some(id), diagnostics: Vec::new() };
        }
        Defined { property: None, diagnostics: vec![malformed(Span::new(0, text.text.len()))] }
    }

    fn engines(&self) -> Vec<&'static str> {
        engine_names()
    }

    fn checker<'a>(&'a self, name: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        checker(self, name, options)
    }

    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure> {
        explore(self, options, budget).map(each)
    }

    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure> {
        with(&mut Walk::new(self, budget)?);
        Ok(())
    }

    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
        export::emit(self, format, about, budget)
    }

    fn draw(&self, picture: &str, _: &About<'_>, _: &Budget) -> Result<String, Failure> {
        Err(INFO.no_such_output(picture))
    }
}

impl Finite for Counters {
    fn name(&self) -> &str {
        INFO.name
    }

    fn translate(&self, _: Integers, _: &Budget) -> Result<Box<dyn Translation + '_>, Declined> {
        let mut commands = Vec::new();
        for Rule { guard, counter, increment, .. } in &self.rules {
            let slot = Idx::new(*counter);
            let sum = plus(variable(slot), number(increment.rem_euclid(MODULUS)));
            let value = arithmetic(Operator::Remainder, sum, number(MODULUS));
            commands.push(Command::new(guard.condition(), vec![Effect::Set(slot, value)]));
        }
        let slots = self.names.iter().map(|_| Values::Range(0, MODULUS - 1)).collect();
        let initial = Command::initial(vec![Values::Listed(vec![0]); self.names.len()], &TRUE);
        Ok(Box::new(Translated(self, Commands::new(slots, initial, commands).into())))
    }
}

struct Translated<'a>(&'a Counters, Arc<Commands>);

impl Names for Translated<'_> {
    fn slot(&self, slot: VariableId) -> SlotName {
        SlotName::shared(&self.0.names[slot.index()])
    }

    fn step(&self, command: usize, _: &[i64]) -> String {
        self.0.rules[command].name.clone()
    }
}

impl Translation for Translated<'_> {
    fn commands(&self) -> &Arc<Commands> {
        &self.1
    }

    fn goal(&self, property: PropertyId, _: &Budget) -> Result<Goal, Declined> {
        Ok(Goal::never(self.0.errors[property.index()].condition()))
    }

    fn confirm(&self, id: PropertyId, path: &Path, budget: &Budget) -> Confirmed {
        let steps = steps(path).map(|(_, step, _)| step.command).collect();
        let outline =
            Outline { initial: path.positions[0].0.clone(), steps, ending: ending(path), max_steps: None };
        let property = &self.0.properties[id.index()];
        Ok(Finding::violated(confirm(&mut &*self.0, &outline, id, property, budget)?.trace))
    }
}

impl Guided for &Counters {
    type Clue = usize;

    fn follow(&mut self, state: &State, rule: &usize) -> Result<Vec<usize>, Halt> {
        Ok(Vec::from_iter(self.rules[*rule].guard.holds(state).then_some(*rule)))
    }
}

impl Semantics for &Counters {
    type State = State;
    type Step = usize;

    fn header(&self) -> Trace {
        let variable = |name: &String| Variable { agent: name.clone(), ..Variable::default() };
        Trace::new(INFO.name, Settings::default(), self.names.iter().map(variable).collect())
    }

    fn values(&self, state: &State) -> Vec<Value> {
        state.iter().copied().map(Value::Int).collect()
    }

    fn event(&self, _: &State, step: &usize) -> Event {
        let Rule { name, counter, .. } = &self.rules[*step];
        let participant = Participant { agent: self.names[*counter].clone(), action: name.clone() };
        Event { label: name.clone(), participants: vec![participant], ..Event::default() }
    }

    fn initial(&mut self, _: &[Option<Value>]) -> Result<Start<State>, Halt> {
        Ok(Start::State(vec![0; self.names.len()]))
    }

    fn enabled(&mut self, state: &State, range: Range<u64>) -> Result<Enabled<usize>, Halt> {
        Ok(Enabled::slice(self.rules.iter().positions(|rule| rule.guard.holds(state)), range))
    }

    fn apply(&mut self, state: &State, step: &usize) -> Result<State, Halt> {
        let rule = &self.rules[*step];
        let mut next = state.clone();
        next[rule.counter] = (next[rule.counter] + rule.increment.rem_euclid(MODULUS)) % MODULUS;
        Ok(next)
    }

    fn violates(&mut self, property: PropertyId, state: &State) -> Result<bool, Halt> {
        Ok(self.errors[property.index()].holds(state))
    }

    fn judge(&mut self, property: PropertyId, run: &Run<State, usize>, _: &Budget) -> Result<Truth, Halt> {
        let last = run.steps.iter().try_fold(run.initial.clone(), |state, step| self.apply(&state, step))?;
        Ok(match self.violates(property, &last)? {
            true => Truth::Violated,
            false => Truth::NotViolated("the last state is no error".to_owned()),
        })
    }
}
