//! A toy language of guarded counters, and the whole program for it.
//!
//! The conformance suite runs it to show that a language gets every command by implementing the interface, with no
//! other edit. A model has one declaration per line, and all counters start at 0:
//!
//! ```text
//! rule up x < 3 x 1      if x < 3, add 1 to x
//! error top x = 3        x must never be 3
//! ```

use std::collections::{HashMap, VecDeque};
use std::ops::Range;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Walk, record};
use paramcheck_interface::{
    About, CheckResult, CheckedBy, Checker, Decided, Defined, Enabled, End, Event, Extent, Failure, Halt,
    Info, Kind, Language, Loaded, Model, Options, Participant, Proof, Property, PropertyId, Run, Scope,
    Semantics, Settings, Simulator, Start, StateSpace, Summary, Trace, Truth, Value, Variable,
};
use paramcheck_rewriting_syntax::codes::UNEXPECTED;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::{SourceFile, Span};

fn main() -> ExitCode {
    paramcheck::cli::run(&[&Toy], std::env::args_os().collect()).into()
}

static INFO: Info = Info { name: "toy", title: "counters", extensions: &["toy"], ..Info::EMPTY };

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

    fn format(&self, source: &SourceFile) -> Result<String, Vec<Diagnostic>> {
        Ok(source.text.lines().map(|line| line.split_whitespace().join(" ") + "\n").collect())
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
            "<" => i64::MIN..bound,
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
                self.rules.push(Rule {
                    name: name.to_owned(),
                    guard,
                    counter,
                    increment: increment.parse().ok()?,
                });
            }
            ["error", name, counter, relation, bound] | [name, "=", counter, relation, bound] => {
                let guard = self.guard(counter, relation, bound)?;
                self.errors.push(guard);
                let name = name.to_owned();
                let formula = format!("{counter} {relation} {bound}");
                let group = self.properties.len();
                let inclusion = Default::default();
                self.properties.push(Property { name, kind: Kind::Error, formula, span, group, inclusion });
            }
            _ => return None,
        }
        Some(())
    }

    /// Searches breadth first. Returns the number of states visited, and a shortest run to a goal if there is one.
    fn search(mut self: &Self, is_goal: impl Fn(&State) -> bool, budget: &Budget) -> Result<Found, Halt> {
        let initial = vec![0; self.names.len()];
        let mut parents = HashMap::from([(initial.clone(), None::<(State, usize)>)]);
        let mut queue = VecDeque::from([initial.clone()]);
        while let Some(state) = queue.pop_front() {
            budget.check()?;
            if is_goal(&state) {
                let path =
                    std::iter::successors(parents[&state].as_ref(), |(from, _)| parents[from].as_ref());
                let steps = path.map(|(_, rule)| *rule).collect_vec().into_iter().rev().collect();
                return Ok(Found {
                    states: parents.len(),
                    run: Some(Run { initial, steps, end: End::Open }),
                });
            }
            for rule in self.enabled(&state, 0..u64::MAX)?.steps {
                parents.entry(self.apply(&state, &rule)?).or_insert_with_key(|next| {
                    queue.push_back(next.clone());
                    Some((state.clone(), rule))
                });
            }
        }
        Ok(Found { states: parents.len(), run: None })
    }
}

struct Found {
    states: usize,
    run: Option<Run<State, usize>>,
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
        match self.declare(&text.text, None).filter(|()| self.properties.len() > id.index()) {
            Some(()) => Defined { property: Some(id), diagnostics: Vec::new() },
            None => Defined { property: None, diagnostics: vec![malformed(Span::new(0, text.text.len()))] },
        }
    }

    fn engines(&self) -> Vec<&'static str> {
        vec!["explicit"]
    }

    fn checker<'a>(&'a self, _: &str, _: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        Ok(Box::new(self))
    }

    fn explore(
        &self,
        _: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure> {
        each(StateSpace {
            scope: self.summary().scope,
            states: self.search(|_| false, budget)?.states.to_string(),
            transitions: None,
            deadlocks: None,
            depth: None,
            incomplete: None,
            details: Vec::new(),
            elapsed: Duration::ZERO,
        });
        Ok(())
    }

    fn simulate(
        &self,
        budget: &Budget,
        with: &mut (dyn FnMut(&mut dyn Simulator) + Send),
    ) -> Result<(), Failure> {
        with(&mut Walk::new(self, budget)?);
        Ok(())
    }

    fn emit(&self, format: &str, _: &About<'_>, _: &Budget) -> Result<Vec<u8>, Failure> {
        Err(INFO.no_such_output(format))
    }

    fn draw(&self, picture: &str, _: &About<'_>, _: &Budget) -> Result<String, Failure> {
        Err(INFO.no_such_output(picture))
    }
}

impl Checker for &Counters {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        let mut results = Vec::new();
        for id in properties {
            let property = self.properties[id.index()].clone();
            let found = self.search(|state| self.errors[id.index()].holds(state), budget)?;
            let status = match found.run {
                Some(run) => record(self, &run, Some(&property), budget)?.into(),
                None => Proof::new(format!("{} states", found.states), CheckedBy::None).into(),
            };
            results.push(Ok(CheckResult::new(property, self.summary().scope, status)));
        }
        Ok(results)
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
        next[rule.counter] = next[rule.counter].saturating_add(rule.increment);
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
