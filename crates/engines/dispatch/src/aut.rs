//! Labeled transition systems in the Aldébaran format of CADP and mCRL2. The format has no termination, so every state
//! without a transition is a deadlock.

pub(crate) mod labels;
mod parser;

use std::io;
use std::io::BufRead;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use paramcheck_driver::text::plural;
use paramcheck_driver::{Walk, record};
use paramcheck_interface::{
    About, Bug, Checker, Decided, Defined, Enabled, End, Event, Extent, Failure, Form, Halt, Inclusion, Info,
    Kind, Language, Loaded, Model, Options, Participant, Property, PropertyId, Run, Scope, Semantics,
    Settings, Start, StateSpace, Summary, Trace, Truth, Unknown, Value, Variable, WithSimulator,
};
use paramcheck_reference::lts::{Lts, Transition};
use paramcheck_reference::relation::Relation;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::syntax::UNEXPECTED;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::{SourceFile, Span};

use self::parser::{Parsed, parse};
use crate::concrete::to_result;
use crate::verifiers::{ENGINES, EXPLICIT};
use crate::{Finding, Proof, Status, comparison, export};

/// The language of `.aut` files.
pub struct Aldebaran;

static INFO: Info = Info {
    name: "aut",
    title: "transition systems",
    extensions: &["aut"],
    engines: ENGINES.split_at(1).0,
    formats: &[export::LTS, export::LTS_DOT, export::LTS_REDUCED, export::LTS_REDUCED_DOT],
    ..Info::EMPTY
};

/// The name of the only agent.
const AGENT: &str = "system";

impl Language for Aldebaran {
    fn info(&self) -> &'static Info {
        &INFO
    }

    fn load(&self, source: Arc<SourceFile>, _: &Settings, budget: &Budget) -> Loaded {
        GraphModel::load(&source, &mut io::empty(), budget)
    }

    fn load_stream(&self, head: &SourceFile, rest: &mut dyn BufRead, budget: &Budget) -> Option<Loaded> {
        Some(GraphModel::load(head, rest, budget))
    }

    fn format(&self, source: &SourceFile, _: &Settings) -> Result<String, Vec<Diagnostic>> {
        let loaded = GraphModel::load(source, &mut io::empty(), &Budget::unlimited());
        loaded.model.map(|_| source.text.clone()).ok_or(loaded.diagnostics)
    }

    fn comparison(
        &self,
        names: &[String; 2],
        sides: &Result<[String; 2], Unknown>,
        modulo: &str,
        hidden: &[String],
    ) -> Option<Result<Box<dyn Model>, Failure>> {
        Some(
            GraphModel::comparing(names, sides, modulo, hidden)
                .map(|model| Box::new(model) as Box<dyn Model>),
        )
    }
}

/// A graph with one property: deadlock freedom, or a relation to another graph.
struct GraphModel {
    graph: Parsed,
    property: Property,
    other: Option<Other>,
}

struct Other {
    lts: Result<Lts, Unknown>,
    relation: Relation,
    names: [String; 2],
}

impl GraphModel {
    fn load(head: &SourceFile, rest: &mut dyn BufRead, budget: &Budget) -> Loaded {
        let property = Property::new("deadlock", Kind::Error, "deadlock", Inclusion::Default);
        match parse(&head.text, rest, budget) {
            Ok(graph) => Loaded {
                model: Some(Box::new(GraphModel { graph, property, other: None })),
                ..Loaded::default()
            },
            Err(Failure::Input(diagnostic)) => Loaded { diagnostics: vec![diagnostic], ..Loaded::default() },
            // The caller finds the budget exhausted.
            Err(Failure::Stopped(_) | Failure::Bug(_)) => Loaded::default(),
        }
    }

    fn comparing(
        names: &[String; 2],
        sides: &Result<[String; 2], Unknown>,
        modulo: &str,
        hidden: &[String],
    ) -> Result<Self, Failure> {
        let relation = comparison::relation(modulo)?;
        let read = |text: &str| {
            parse(text, &mut io::empty(), &Budget::unlimited())
                .map_err(|why| Bug::new(format!("an exported graph is malformed: {why}")))
        };
        let (mut graph, mut lts) = match sides {
            Ok([first, second]) => (read(first)?, Ok(read(second)?.lts)),
            // Only the initial state is known.
            Err(why) => (read("des (0, 0, 1)")?, Err(why.clone())),
        };
        if let Ok(other) = &mut lts
            && !hidden.is_empty()
        {
            [graph.lts, *other] = labels::hide([&graph.lts, other], hidden)?;
        }
        let formula = names.join(&format!(" {relation} "));
        let property = Property::new("comparison", Kind::Equivalence, formula, Inclusion::Default);
        Ok(GraphModel { graph, property, other: Some(Other { lts, relation, names: names.clone() }) })
    }

    fn deadlocks(&self) -> impl Iterator<Item = usize> {
        (0..self.graph.lts.states()).filter(|state| self.graph.lts.transitions(*state as u32).is_empty())
    }

    /// Returns a shortest run to a state.
    fn run_to(&self, mut state: usize, end: End) -> Result<Run<u32, Transition>, Bug> {
        // The states are in breadth-first order, so the first transition into a state lies on a shortest run.
        let mut parents = vec![None; self.graph.lts.states()];
        for (source, step) in self.graph.lts.edges(|_, _| true) {
            parents[step.target as usize].get_or_insert((source, *step));
        }
        let mut steps = Vec::new();
        while state != 0 {
            let (source, step) = parents[state].ok_or_else(|| Bug::new("a state is unreachable"))?;
            steps.push(step);
            state = source as usize;
        }
        steps.reverse();
        Ok(Run { initial: 0, steps, end })
    }
}

impl Model for GraphModel {
    fn summary(&self) -> Summary {
        let scope = Scope::new(Extent::System, &Settings::default());
        Summary { title: plural(self.graph.lts.states(), "reachable state"), scope, details: Vec::new() }
    }

    fn properties(&self) -> &[Property] {
        std::slice::from_ref(&self.property)
    }

    fn define(&mut self, text: &SourceFile, _: Option<Kind>) -> Defined {
        let error = Diagnostic::new(
            &UNEXPECTED,
            "a transition system has only the property `deadlock`",
            Span::new(0, text.text.len()),
            "",
        );
        Defined {
            property: None,
            diagnostics: vec![error.help("to compare it with another system, give both files and --modulo")],
        }
    }

    fn engines(&self) -> Vec<&'static str> {
        vec![EXPLICIT]
    }

    fn checker<'a>(&'a self, _: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        Ok(Box::new(Search { model: self, options: *options }))
    }

    fn explore(&self, _: &Options<'_>, _: &Budget, each: &mut dyn FnMut(StateSpace)) -> Result<(), Failure> {
        each(StateSpace {
            scope: self.summary().scope,
            states: self.graph.lts.states().to_string(),
            transitions: Some(self.graph.lts.transition_count().to_string()),
            deadlocks: Some(self.deadlocks().count().to_string()),
            depth: None,
            incomplete: None,
            details: Vec::new(),
            elapsed: Duration::ZERO,
        });
        Ok(())
    }

    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure> {
        with(&mut Walk::new(self, budget)?);
        Ok(())
    }

    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
        export::is_lts(format).then_some(()).ok_or_else(|| INFO.no_such_output(format))?;
        if about.hidden.is_empty() {
            return export::lts(format, &self.graph.lts, about, budget).map(Vec::from);
        }
        let [lts] = labels::hide([&self.graph.lts], about.hidden)?;
        export::lts(format, &lts, &About { hidden: &[], ..*about }, budget).map(Vec::from)
    }

    fn draw(&self, picture: &str, _: &About<'_>, _: &Budget) -> Result<String, Failure> {
        Err(INFO.no_such_output(picture))
    }
}

struct Search<'a> {
    model: &'a GraphModel,
    options: Options<'a>,
}

impl Checker for Search<'_> {
    fn decide(&mut self, _: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        budget.check()?;
        let GraphModel { graph, property, other } = self.model;
        let deadlock = self.model.deadlocks().next().filter(|_| other.is_none());
        let finding = match other {
            Some(Other { lts: Err(why), .. }) => Finding::new(Ok(Status::Unknown(why.clone()))),
            Some(Other { lts: Ok(lts), relation, names }) => {
                comparison::of_graphs([&graph.lts, lts], names, *relation, &self.options, budget)
            }
            None if deadlock.is_some() => Finding::violated(()),
            None => {
                Finding { states: graph.lts.states(), ..Finding::new(Ok(Status::Proved(Proof::Explored))) }
            }
        };
        Ok(vec![to_result(finding, property, self.model.summary().scope, budget, |()| {
            let empty = Run { initial: 0, steps: Vec::new(), end: End::Open };
            let run = deadlock.map_or(Ok(empty), |state| self.model.run_to(state, End::Deadlock))?;
            record(&mut self.model, &run, Some(property), &Budget::unlimited()).map_err(Bug::new)
        })])
    }
}

impl Semantics for &GraphModel {
    type State = u32;
    type Step = Transition;

    fn header(&self) -> Trace {
        Trace::new(
            INFO.name,
            Settings::default(),
            vec![Variable { agent: AGENT.to_owned(), ..Variable::default() }],
        )
    }

    fn values(&self, state: &u32) -> Vec<Value> {
        vec![Value::Text(self.graph.numbers[*state as usize].to_string())]
    }

    fn event(&self, _: &u32, step: &Transition) -> Event {
        let label = self.graph.lts.labels[step.label].clone();
        let participants = vec![Participant { agent: AGENT.to_owned(), action: label.clone() }];
        Event { label, participants, form: Form::Local, ..Event::default() }
    }

    fn initial(&mut self, _: &[Option<Value>]) -> Result<Start<u32>, Halt> {
        Ok(Start::State(0))
    }

    fn enabled(&mut self, state: &u32, range: Range<u64>) -> Result<Enabled<Transition>, Halt> {
        Ok(Enabled::slice(self.graph.lts.transitions(*state).iter().copied(), range))
    }

    fn apply(&mut self, _: &u32, step: &Transition) -> Result<u32, Halt> {
        Ok(step.target)
    }

    fn violates(&mut self, _: PropertyId, state: &u32) -> Result<bool, Halt> {
        Ok(self.graph.lts.transitions(*state).is_empty())
    }

    fn judge(&mut self, property: PropertyId, run: &Run<u32, Transition>, _: &Budget) -> Result<Truth, Halt> {
        Ok(match self.violates(property, &run.steps.last().map_or(run.initial, |step| step.target))? {
            true => Truth::Violated,
            false => Truth::NotViolated("the run does not end in a deadlock".to_owned()),
        })
    }
}
