//! Runs of systems in R-CHECK: for each instance a cell with its location, and one for each local variable.

use std::iter::once;

use itertools::Itertools;

use super::play::{OPEN, Played, Scene, Script, chart, check_size, no_run, view};
use super::{Cell, Step, StepAnswer, Value};
use crate::page::common::document;
use crate::page::{Picture, Refusal};
use crate::picture::{key, palette, rcheck as picture};
use crate::replay::rcheck::{replay, shows};
use crate::report::rcheck::document::read;
use crate::simulate::World;
use crate::simulate::rcheck::Model;
use crate::simulate::rcheck::start::{Choice, FromStart};
use paramcheck_rcheck::model::{InstanceId, System};
use paramcheck_rcheck::parser::Options;
use paramcheck_text::index::Idx;
use paramcheck_text::source::SourceFile;

pub(super) fn answer(
    source: &SourceFile,
    system: &System,
    automata: Picture,
    script: &Script<'_>,
) -> Result<StepAnswer, Refusal> {
    let model = Model { system, source, options: Options::default() };
    let mut world = FromStart::new(model, script.budget).map_err(Refusal::new)?;
    let (mut loaded, mut given) = (None, Vec::new());
    if let Some(trace) = script.read(|text| read(text, None))? {
        check_size(system.instances.len(), trace.run.steps.len())?;
        let run = replay(system, &trace.run).map_err(no_run)?;
        given = world.steps_of(&run);
        loaded = Some((trace, run));
    }
    let mut scene = Locals { system, source, has_automata: automata.svg.is_some() };
    let Played { mut answer, steps, goes_on } = script.play(&mut world, &mut scene, given)?;
    let whole = loaded.filter(|_| !goes_on).or_else(|| world.document(&steps).zip(world.run().cloned()));
    let run = &mut answer.run;
    run.pictures.push(automata);
    let Some((trace, taken)) = whole else {
        run.pictures.push(chart(Err("the initial values are to be chosen first")));
        return Ok(answer);
    };
    let view = view(steps.len(), steps.len() - taken.steps.len(), trace.run.loop_start);
    let caption = shows(system, &trace, &taken).unwrap_or_default();
    run.pictures.push(chart(picture::chart(system, &trace, &taken, &caption, &view)));
    (run.loop_start, run.trace) = (view.loop_from.map(|from| view.chosen + from), Some(document(&trace)?));
    Ok(answer)
}

struct Locals<'a> {
    system: &'a System,
    source: &'a SourceFile,
    has_automata: bool,
}

impl Locals<'_> {
    fn automaton(&self, id: InstanceId) -> Option<usize> {
        self.has_automata.then(|| self.system.instances[id].agent.index())
    }
}

impl Scene<FromStart<'_>> for Locals<'_> {
    fn cells(&self, _: &FromStart<'_>) -> Vec<Cell> {
        let cells = self.system.instances.enumerate().flat_map(|(id, instance)| {
            let locals = self.system.agent_of(id).locals.iter().map(|local| Some(local.name.clone()));
            once(None).chain(locals).map(|variable| Cell {
                owner: instance.name.clone(),
                variable,
                key: None,
            })
        });
        cells.collect()
    }

    fn values(&self, world: &FromStart<'_>) -> Vec<Value> {
        let mut values = Vec::new();
        for id in self.system.instances.indices() {
            let location = world.run().map_or(0, |run| run.last.locations[id.index()]);
            values.push(Value {
                text: location.to_string(),
                fill: Some(palette::of_state(location).to_owned()),
                locations: Vec::from_iter(self.automaton(id).map(|at| key::state(at, location))),
            });
            for (position, local) in self.system.agent_of(id).locals.iter().enumerate() {
                let shown = world.value(id, position).map(|value| self.system.show(local.ty, value));
                values.push(Value::plain(shown.as_deref().unwrap_or(OPEN)));
            }
        }
        values
    }

    fn step(&self, world: &FromStart<'_>, step: &Choice) -> Step {
        let text = world.line(step);
        let Choice::Message(sent) = step else { return Step { text, ..Step::default() } };
        let message = &sent.0.message;
        let command = |(id, at): (InstanceId, usize)| &self.system.agent_of(id).commands[at];
        let edges = once(&message.producer).chain(&message.receivers).filter_map(|&one| {
            Some(key::edge(self.automaton(one.0)?, command(one).source, command(one).target))
        });
        let line = self.source.line_column(command(message.producer).span.start).0;
        Step::along(edges.unique().collect(), text, Some(line))
    }
}
