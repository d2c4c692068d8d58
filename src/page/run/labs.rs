//! Runs of agents of LAbS: cells for the variables of the environment, then for each agent its location, its
//! variables, and the messages that it has yet to send.

use itertools::Itertools;

use super::play::{OPEN, Played, Scene, Script, chart, check_size, no_run, view};
use super::{Cell, Run, Step, StepAnswer, Value};
use crate::page::common::document;
use crate::page::{Picture, Refusal};
use crate::picture::agents::{self as picture, Atlas, Counter};
use crate::replay::labs::{NotReplayed, ReplayedRun, replay_within};
use crate::report::labs::document::{LabsTrace, RulesOfRun, read};
use crate::report::labs::pending;
use crate::simulate::agents::{AgentStep, Agents};
use crate::simulate::{Narrated, World};
use paramcheck_emulation::labs::triples::{Texts, encode};
use paramcheck_labs::model::{AgentId, KindId, System};
use paramcheck_labs::semantics::step::{Label, Rules, State};
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

pub(super) fn answer(
    source: &SourceFile,
    system: &System,
    rules: Rules,
    automata: Picture,
    script: &Script<'_>,
) -> Result<StepAnswer, Refusal> {
    let loaded = script.read(|text| read(text, None))?;
    let length = loaded.as_ref().map_or(0, |trace| trace.run.steps.len());
    check_size(system.initial.len() + system.agents.len(), length)?;
    let replayed = loaded.as_ref().map(|trace| replayed(system, rules, trace, script.budget)).transpose()?;
    let own = replayed.as_ref().map_or(rules, |run| run.rules);
    let mut world = Agents::new(system, source, own, script.budget);
    if !world.has_start() {
        return Err(Refusal::new("there is no initial state: no values satisfy all assumptions"));
    }
    let given = replayed.map(|run| world.steps_of(&run)).transpose().map_err(no_run)?.unwrap_or_default();
    let texts = Texts { system, text: &source.text, rules };
    let structures = automata.svg.as_ref().and_then(|_| encode(system, script.budget).ok());
    let atlases = structures.as_ref().map(|all| picture::atlases(texts, all));
    let mut scene = Variables::new(system, atlases.unwrap_or_default());
    let Played { mut answer, steps, goes_on } = script.play(&mut world, &mut scene, given)?;
    let run = &mut answer.run;
    // By other rules the same numbers mean other steps.
    run.choices.take_if(|_| Rules { fairness: rules.fairness, ..own } != rules);
    run.pictures.push(automata);
    if let Some(why) = world.unsaved() {
        run.pictures.push(chart(Err(why)));
    } else {
        let trace = loaded.filter(|_| !goes_on).unwrap_or_else(|| world.document(&steps));
        add_trace(run, system, &trace, &steps, world.state())?;
    }
    Ok(answer)
}

fn replayed<'a>(
    system: &'a System,
    rules: Rules,
    trace: &LabsTrace,
    budget: &Budget,
) -> Result<ReplayedRun<'a>, Refusal> {
    let parameters = RulesOfRun::new(rules, &system.parameters).parameters;
    if trace.rules.parameters != parameters || trace.rules.width() != rules.width {
        return Err(no_run(format!("it has other parameters or numbers ({})", trace.rules.words())));
    }
    replay_within(system, trace, budget).map_err(|why| match why {
        NotReplayed::Stopped(stop) => stop.into(),
        why => no_run(why),
    })
}

/// Gives a run its trace, its loop and its chart.
fn add_trace(
    run: &mut Run,
    system: &System,
    trace: &LabsTrace,
    steps: &[AgentStep],
    last: Option<&State>,
) -> Result<(), Refusal> {
    let done = steps.iter().filter_map(|step| match step {
        AgentStep::Do { before, label, outcome } if outcome.is_ok() => {
            Some((label.clone(), State::clone(before)))
        }
        _ => None,
    });
    let (labels, mut states): (Vec<Label>, Vec<State>) = done.unzip();
    states.extend(last.cloned());
    let chosen = steps.iter().filter(|step| matches!(step, AgentStep::Choose(..))).count();
    let view = view(steps.len(), chosen, trace.run.loop_start);
    run.pictures.push(chart(picture::run::run(system, trace, (&labels, &states), &view)));
    (run.loop_start, run.trace) = (view.loop_from.map(|from| chosen + from), Some(document(trace)?));
    Ok(())
}

/// What a cell shows.
enum Row {
    Location(AgentId),
    Variable(usize),
    Pending(AgentId),
}

struct Variables<'a> {
    system: &'a System,
    /// With their owners; `None` is the environment.
    rows: Vec<(Option<AgentId>, Row)>,
    /// Both are empty where the automata are not drawn: locations have no other names than they have there.
    atlases: IndexVec<KindId, Atlas<'a>>,
    counters: IndexVec<AgentId, Counter>,
}

impl<'a> Variables<'a> {
    fn new(system: &'a System, atlases: IndexVec<KindId, Atlas<'a>>) -> Self {
        let counters: IndexVec<AgentId, Counter> =
            system.agents.iter().filter_map(|&kind| Some(atlases.get(kind)?.start())).collect();
        let locations = counters.indices().map(|agent| (Some(agent), Row::Location(agent)));
        let variables = (0..system.initial.len()).map(|at| (system.cell_name(at).0, Row::Variable(at)));
        let senders = system.tuples.indices().flat_map(|tuple| system.holders(tuple)).unique();
        let rows = locations.chain(variables).chain(senders.map(|agent| (Some(agent), Row::Pending(agent))));
        Variables { system, rows: rows.sorted_by_key(|row| row.0).collect(), atlases, counters }
    }

    /// Who acts in a step, by which arrow, and where that leads. A message moves nobody.
    fn arrow(&self, world: &Agents<'_>, step: &AgentStep) -> Option<(AgentId, String, Counter)> {
        let &AgentStep::Do { ref before, label: Label::Act(agent), ref outcome } = step else { return None };
        let atlas = self.atlases.get(self.system.agents[agent])?;
        let [term, next] = [before, (**outcome).as_ref().ok()?].map(|state| state.terms[agent.index()]);
        let mut stepper = world.stepper.borrow_mut();
        let place = stepper.place_of(before, agent, outcome);
        let edges = stepper.control().edges(term).ok()?.into_iter().filter(|edge| edge.next == next);
        let edge = edges.min_by_key(|edge| {
            let guard = edge.guards.last().map(|guard| self.system.guards[guard.0].span);
            edge.action.map(|action| self.system.actions[action].span).or(guard) != place
        })?;
        let (key, counter) = atlas.follow(&self.counters[agent], stepper.control(), term, &edge)?;
        Some((agent, key, counter))
    }
}

impl Scene<Agents<'_>> for Variables<'_> {
    fn cells(&self, _: &Agents<'_>) -> Vec<Cell> {
        let cells = self.rows.iter().map(|(owner, row)| Cell {
            owner: owner.map_or_else(|| "environment".to_owned(), |agent| self.system.agent_name(agent)),
            variable: match row {
                Row::Location(_) => None,
                Row::Variable(at) => Some(self.system.cell_name(*at).1),
                Row::Pending(_) => Some("to send".to_owned()),
            },
            key: None,
        });
        cells.collect()
    }

    fn values(&self, world: &Agents<'_>) -> Vec<Value> {
        let system = self.system;
        let unsent = world.state().into_iter().flat_map(|state| pending(system, &state.store));
        let unsent = unsent
            .map(|one| (one.agent, format!("{} {}", one.action, one.tuple.join(", "))))
            .into_group_map();
        let values = self.rows.iter().map(|(_, row)| match *row {
            Row::Location(agent) => {
                let (text, locations) = self.atlases[system.agents[agent]].locate(&self.counters[agent]);
                Value { text, fill: None, locations }
            }
            Row::Variable(at) => {
                let only = (system.initial[at].count() == 1).then(|| system.initial[at].value(0));
                match world.cells().get(at).copied().or(only) {
                    Some(Some(number)) => Value::plain(number.to_string()),
                    Some(None) => Value::plain("undef"),
                    None => Value::plain(OPEN),
                }
            }
            Row::Pending(agent) => match unsent.get(&system.agent_name(agent)) {
                Some(messages) => Value::plain(messages.join("; ")),
                None => Value::plain("nothing"),
            },
        });
        values.collect()
    }

    fn step(&self, world: &Agents<'_>, step: &AgentStep) -> Step {
        let edges = Vec::from_iter(self.arrow(world, step).map(|(_, key, _)| key));
        // A browser would close the gap between who acts and what comes of it.
        Step::along(edges, world.line(step).replacen("  ", " — ", 1), world.shown(step).line)
    }

    fn follow(&mut self, world: &Agents<'_>, step: &AgentStep) {
        if let Some((agent, _, counter)) = self.arrow(world, step) {
            self.counters[agent] = counter;
        }
    }
}
