//! LAbS: agents that interact through a shared environment and virtual stigmergies.
//!
//! A model is one concrete system, with values for all its parameters. Besides the declared properties, there
//! are two built-in ones: `deadlock`, and `fault` for runtime errors.

mod editor;
mod emit;
mod finite;
mod load;
mod overflow;
mod pictures;
mod semantics;
mod trace;
mod undefined;
mod vacuity;

use std::sync::{Arc, OnceLock};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::verifiers::{ENGINES, engine_names};
use paramcheck_checker::{export, option};
use paramcheck_driver::Walk;
use paramcheck_interface::editor::{Completion, Index};
use paramcheck_interface::{
    About, Bug, Checker, Choice, Defined, Extent, Failure, Info, Kind, Language, Loaded, Model, Options,
    Property, PropertyId, Schedule, Scope, Settings, StateSpace, Summary, WithSimulator,
};
use paramcheck_text::source::SourceFile;
use semantics::Reference;

use crate::program::triples::Texts;
use crate::semantics::step::Rules;
use crate::semantics::undefined::BlockedStep;
use crate::syntax::model::{self, System};

/// The LAbS language.
pub struct Labs;

static INFO: Info = Info {
    name: "labs",
    title: "LAbS",
    extensions: &["labs"],
    has_parameters: true,
    schedules: &Schedule::ALL,
    options: &[
        option(
            "semantics",
            &["paper", "sliver"],
            "The semantics of messages: as in the papers, or as in SLiVER",
        ),
        option("sync", &[], "Deliver all messages within the step that causes them"),
        option("int-bits", &["16", "8", "32"], "The width of integers"),
        option("wrap", &[], "Let integers wrap around instead of overflowing"),
    ],
    engines: &ENGINES,
    reductions: &finite::REDUCTIONS,
    formats: emit::FORMATS,
    pictures: pictures::PICTURES,
    graphs: &[export::TRIPLES_GRAPH, export::LTS_GRAPH],
    templates: &[paramcheck_checker::template!(
        "agents",
        "agents.labs",
        "Workers that take tasks and share their progress"
    )],
    examples: &[Choice {
        name: "leader.labs n=2..4",
        help: "Check a LAbS model for three values of a parameter",
    }],
    ..Info::EMPTY
};

impl Language for Labs {
    fn info(&self) -> &'static Info {
        &INFO
    }

    fn load(&self, source: Arc<SourceFile>, settings: &Settings, _: &Budget) -> Loaded {
        load::load(source, settings)
    }

    fn index(&self, source: &SourceFile) -> Index {
        editor::index(source)
    }

    fn complete(&self, source: &SourceFile, offset: usize) -> Vec<Completion> {
        editor::complete(source, offset)
    }
}

/// The meaning of a [`Property`].
#[derive(Clone, Debug)]
enum Meaning {
    /// A runtime error is reachable.
    Fault,
    /// A deadlock is reachable.
    Deadlock,
    /// A property written in LAbS.
    Written(Box<model::Property>),
}

/// A loaded system. Its initial values fit the integer width, and it calls no C function.
pub struct LabsModel {
    source: Arc<SourceFile>,
    system: System,
    rules: Rules,
    settings: Settings,
    properties: Vec<Property>,
    /// The meaning of each entry of `properties`.
    meanings: Vec<Meaning>,
    /// A step that an undefined value disables, once a proof has asked for it.
    blocked: OnceLock<Option<BlockedStep>>,
}

impl LabsModel {
    fn get(&self, id: PropertyId) -> Result<(&Property, &Meaning), Bug> {
        let found = self.properties.get(id.index()).zip(self.meanings.get(id.index()));
        found.ok_or_else(|| Bug::new(format!("the model has no {id:?}")))
    }

    /// Returns the definition of a property, unless it is built in.
    fn written(&self, id: PropertyId) -> Option<&model::Property> {
        if let Meaning::Written(written) = &self.meanings[id.index()] { Some(written) } else { None }
    }

    fn texts(&self) -> Texts<'_> {
        Texts { system: &self.system, text: &self.source.text, rules: self.rules }
    }
}

impl Model for LabsModel {
    fn summary(&self) -> Summary {
        let mut kinds = self.system.kinds.iter().map(|kind| format!("{} {}", kind.agents.len(), kind.name));
        Summary {
            title: kinds.join(", "),
            scope: Scope::new(Extent::System, &self.settings),
            details: Vec::new(),
        }
    }

    fn properties(&self) -> &[Property] {
        &self.properties
    }

    fn define(&mut self, text: &SourceFile, _: Option<Kind>) -> Defined {
        self.define_property(&text.text)
    }

    fn takes_no_step(&self, budget: &Budget) -> bool {
        // A model without actions can only be meant to say something about its initial states.
        !self.system.actions.is_empty() && paramcheck_driver::has_no_initial_step(self, budget)
    }

    fn agents(&self) -> usize {
        self.system.agents.len()
    }

    fn engines(&self) -> Vec<&'static str> {
        engine_names()
    }

    fn checker<'a>(&'a self, engine: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        paramcheck_checker::checker(self, engine, options)
    }

    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure> {
        if options.max_steps.is_some() || options.simulate.is_some() {
            let message = "`explore` counts the states of all runs";
            return Err(Failure::invalid(message, "omit --max-steps and --simulate"));
        }
        each(paramcheck_checker::explore(self, options, budget)?);
        Ok(())
    }

    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure> {
        let reference = Reference::new(self, budget);
        if !reference.may_start() {
            return Err(self.no_start(load::NoStart::NoInitialState).into());
        }
        with(&mut Walk::new(reference, budget)?);
        Ok(())
    }

    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
        emit::emit(self, format, about, budget)
    }

    fn draw(&self, picture: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
        pictures::draw(picture, self.texts(), about, budget)
    }
}
