//! Runs of processes and choreographies: a cell for each agent, with what it has left to do.
//!
//! They have no file format of their own. A trace is a document of `verify` with one run, or that result alone.

use itertools::Itertools;
use serde_json::json;

use super::play::{Played, Scene, Script, chart, check_size, no_run, view};
use super::{Cell, Step, StepAnswer, Value};
use crate::page::common::document;
use crate::page::{Picture, PictureKind, Refusal};
use crate::picture::process::{self as picture, Atlas};
use crate::report::run::{self, RunDocument};
use crate::simulate::World;
use crate::simulate::process::Processes;
use paramcheck_process::model::System;
use paramcheck_process::semantics::check::Schedule;
use paramcheck_process::semantics::explore::with_interpreter;
use paramcheck_process::semantics::network::{self, Interpreter};
use paramcheck_process::show;

pub(super) fn answer(
    system: &System,
    schedule: Schedule,
    script: &Script<'_>,
) -> Result<StepAnswer, Refusal> {
    let whole =
        script.trace.filter(|trace| trace.get("run").is_some()).map(|one| json!({ "results": [one] }));
    let script = Script { trace: whole.as_ref().or(script.trace), ..*script };
    with_interpreter(system, script.budget, |interpreter| play(system, interpreter, schedule, &script))
        .map_err(Refusal::new)?
}

fn play(
    system: &System,
    interpreter: &mut Interpreter<'_>,
    schedule: Schedule,
    script: &Script<'_>,
) -> Result<StepAnswer, Refusal> {
    let loaded = script.read(|text| run::read(text, None))?;
    check_size(interpreter.agents(), loaded.as_ref().map_or(0, |trace| trace.run.steps.len()))?;
    let (automata, atlases) = match picture::with_atlases(system, interpreter) {
        Ok((automata, atlases)) => (Ok(automata), atlases),
        Err(why) => (Err(why), Vec::new()),
    };
    let mut world = Processes::new(system, interpreter, schedule);
    let atlas = |first: &_| atlases.iter().find(|atlas| atlas.begins_with(*first));
    let mut scene = Behaviours { system, atlases: world.behaviours().iter().map(atlas).collect() };
    let given = loaded.as_ref().map(|trace| world.steps_of(&trace.run)).transpose().map_err(no_run)?;
    let Played { mut answer, steps, goes_on } =
        script.play(&mut world, &mut scene, given.unwrap_or_default())?;
    let walked = || RunDocument { check: String::new(), formula: String::new(), run: world.document(&steps) };
    let trace = loaded.filter(|_| !goes_on).unwrap_or_else(walked);
    let run = &mut answer.run;
    (run.loop_start, run.trace) = (trace.run.loop_start, Some(json!({ "results": [document(&trace)?] })));
    run.pictures = vec![
        Picture::new(PictureKind::Automata, "Agents", automata),
        chart(picture::chart(system, &world.names, &trace, &view(steps.len(), 0, run.loop_start))),
    ];
    Ok(answer)
}

struct Behaviours<'a> {
    system: &'a System,
    /// Per agent, if it is drawn.
    atlases: Vec<Option<&'a Atlas>>,
}

impl Scene<Processes<'_, '_>> for Behaviours<'_> {
    fn cells(&self, world: &Processes<'_, '_>) -> Vec<Cell> {
        world.names.iter().map(|name| Cell { owner: name.clone(), variable: None, key: None }).collect()
    }

    fn values(&self, world: &Processes<'_, '_>) -> Vec<Value> {
        let values = world.behaviours().iter().zip(&self.atlases).map(|(&behaviour, atlas)| {
            let states = atlas.map(|atlas| atlas.states(&mut world.interpreter.borrow_mut(), behaviour));
            Value { locations: states.unwrap_or_default(), ..Value::plain(world.show(behaviour)) }
        });
        values.collect()
    }

    fn step(&self, world: &Processes<'_, '_>, step: &network::Step) -> Step {
        let action = show::label(self.system, step.via.unwrap_or(step.label));
        let edges = step.changes.iter().filter_map(|&(agent, after)| {
            let (atlas, before) = (self.atlases[agent as usize]?, world.behaviours()[agent as usize]);
            Some(atlas.edges(&mut world.interpreter.borrow_mut(), [before, after], &action))
        });
        Step::along(edges.flatten().unique().collect(), world.line(step).replacen(": ", " — ", 1), None)
    }
}
