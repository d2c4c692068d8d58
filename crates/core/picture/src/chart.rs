//! The sequence chart of a trace: one lifeline per agent, and one numbered row per step, from top to bottom.
//!
//! A lifeline has the color of its agent's control state, and new values are written next to it. Global
//! variables share the leftmost lifeline. The chart omits the middle of a long trace and, in a large system,
//! the agents that take no step. This module extracts a [`Chart`] from a trace; [`render`] draws it.

mod deliveries;
mod messages;
mod render;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use itertools::Itertools;
use paramcheck_interface::{Contents, End, Event, Form, Kind, Property, Step, Trace, Update, Value};
use paramcheck_text::counts::plural;
use rustc_hash::FxHashMap;

use self::deliveries::{Delivery, deliveries};
use crate::{Bound, MAX_LIFELINES, MAX_STEPS, TooLarge, font, layout};

const STEPS: Bound =
    Bound { things: "steps", max: MAX_STEPS, help: "without `--full`, the first and last steps are drawn" };
const LIFELINES: Bound = Bound {
    things: "participants",
    max: MAX_LIFELINES,
    help: "`paramcheck replay` prints the trace as text",
};
/// The maximum length of a trace that is drawn in full by default, in steps.
const MAX_UNABRIDGED: usize = 60;
/// The number of steps that are drawn at each end of a longer trace.
const KEPT: usize = 20;
/// The number of agents up to which idle agents are always drawn.
const MAX_SMALL_SYSTEM: usize = 4;
/// The maximum number of lifelines up to which idle agents are added, as witnesses or for an animation.
const MAX_WITH_IDLE: usize = 24;
/// The maximum length of a note or a label, in characters.
const MAX_LINE: usize = 140;
/// The maximum length of a line that lists several values, in characters. It keeps the lifelines close.
const MAX_JOINED: usize = 24;
/// The maximum number of lines for the changes that one step makes to one agent.
const MAX_CHANGES: usize = 8;

/// The options of [`chart`].
#[derive(Clone, Copy, Debug, Default)]
pub struct ChartStyle {
    /// Whether all steps of a long trace are drawn.
    pub is_full: bool,
    /// Whether the web page animates the chart. If so, it includes the agents that have not moved yet.
    pub is_animated: bool,
}

/// Draws a trace as a sequence chart, in SVG.
///
/// # Errors
/// There are more than [`MAX_LIFELINES`] participants, or more than [`MAX_STEPS`] steps to draw.
pub fn chart(trace: &Trace, style: &ChartStyle) -> Result<String, TooLarge> {
    let length = trace.steps.len();
    if style.is_full {
        STEPS.check(length)?;
    }
    let omitted = if style.is_full || length <= MAX_UNABRIDGED { 0..0 } else { KEPT..length - KEPT };
    let mut reader = Reader::new(trace);
    let mut notes = Vec::from_iter(end_note(&trace.end));
    if trace.end != End::Deadlock {
        notes.extend(trace.stuck.iter().map(|stuck| stuck.text.clone()));
    }
    let mut lifelines = (0..reader.agents.len()).map(|agent| reader.lifeline(agent)).collect_vec();
    let mut rows = Vec::new();
    for (number, step) in trace.steps.iter().enumerate() {
        if !omitted.contains(&number) {
            rows.push(reader.row(number..number + 1, Some(&step.event)));
        } else if number == omitted.start {
            rows.push(reader.row(omitted.clone(), None));
        }
    }
    for name in trace.witness_agents() {
        if let Some(&agent) = reader.index.get(name.as_str()) {
            lifelines[agent].witness_state =
                Some(reader.describe(agent, |variable| reader.is_control(variable)));
        }
    }
    let deliveries = deliveries(trace);
    let order = order(&lifelines, &rows, reader.index.get("").copied(), style)?;
    notes.extend(order.iter().filter_map(|&agent| lifelines[agent].note.clone()));
    let idle = reader
        .agents
        .iter()
        .enumerate()
        .filter(|(agent, known)| !known.name.is_empty() && !order.contains(agent));
    if let count @ 1.. = idle.count() {
        notes.push(format!("{} not shown", plural(count, "idle agent")));
    }
    Ok(Chart { trace, style, lifelines, index: reader.index, order, rows, deliveries, notes }.render())
}

/// Returns the caption for a state or run that violates `property`.
pub fn violation(property: &Property) -> String {
    let Property { name, formula, kind, .. } = property;
    let verb = if *kind == Kind::Error { "error" } else { "violates" };
    if formula.is_empty() || formula == name {
        format!("{verb} {name}")
    } else {
        format!("{verb} {name} ({})", font::truncated(formula, 2 * MAX_LINE))
    }
}

/// Breaks the contents of a channel into lines, preferably between records, so that no message is shortened.
fn wrapped(text: &str) -> Vec<String> {
    let fits = |line: &str| line.trim_end().chars().count() <= font::MAX_NAME;
    let mut lines: Vec<String> = Vec::new();
    for record in text.split_inclusive("}, ").flat_map(|part| part.split_inclusive("= ")) {
        let pieces = if fits(record) { vec![record] } else { record.split_inclusive(", ").collect() };
        for piece in pieces {
            match lines.last_mut().filter(|line| fits(&format!("{line}{piece}"))) {
                Some(line) => line.push_str(piece),
                None => lines.push(piece.to_owned()),
            }
        }
    }

    if lines.len() > MAX_CHANGES {
        lines.splice(MAX_CHANGES / 2..lines.len() - MAX_CHANGES / 2, ["…".to_owned()]);
    }
    lines.iter().map(|line| line.trim_end().to_owned()).collect()
}

fn end_note(end: &End) -> Option<String> {
    match end {
        End::Open | End::Loop { .. } => None,
        End::Deadlock => Some("deadlock: no step is enabled".to_owned()),
        End::Terminated => Some("the system has terminated".to_owned()),
        End::Fault { message } => Some(font::truncated(&format!("runtime error: {message}"), MAX_LINE)),
    }
}

struct Chart<'a> {
    trace: &'a Trace,
    style: &'a ChartStyle,
    /// One lifeline for each agent, including those that are not drawn.
    lifelines: Vec<Lifeline>,
    /// The position of each agent among them.
    index: FxHashMap<&'a str, usize>,
    /// The agents that are drawn, from left to right.
    order: Vec<usize>,
    rows: Vec<Row<'a>>,
    deliveries: Vec<Delivery<'a>>,
    notes: Vec<String>,
}

struct Lifeline {
    name: String,
    /// The number of the agent's type, which determines the shape of its box.
    shape: usize,
    initial: LocalState,
    /// The initial values, if they do not fit next to the lifeline.
    note: Option<String>,
    /// The final control state, if the agent is a witness of the violation.
    witness_state: Option<String>,
}

impl Lifeline {
    /// Splits a name such as `Node#2`.
    fn type_and_number(&self) -> Option<(&str, usize)> {
        let (ty, number) = self.name.rsplit_once('#')?;
        Some((ty, number.parse().ok()?))
    }
}

struct LocalState {
    /// The changed values, as text. There is at least one line.
    lines: Vec<String>,
    color: usize,
}

/// One step, or all omitted steps.
struct Row<'a> {
    steps: Range<usize>,
    /// The event; absent for omitted steps.
    event: Option<&'a Event>,
    /// The participants, the initiator first, then the other agents whose variables change.
    moves: Vec<Move<'a>>,
    /// The number of lines by which the longest text exceeds one line.
    extra_lines: usize,
}

struct Move<'a> {
    agent: usize,
    action: &'a str,
    /// The new state, if it differs from the old one.
    target: Option<LocalState>,
}

/// The owner of some variables. The owner of the global variables has an empty name.
#[derive(Default)]
struct Agent<'a> {
    name: &'a str,
    variables: Vec<usize>,
    /// The control states in the order of their colors: first the declared states, then the others in order
    /// of appearance.
    colors: Vec<String>,
    shape: usize,
}

/// A cursor that moves through a trace and turns its steps into rows.
struct Reader<'a> {
    trace: &'a Trace,
    values: Vec<Value>,
    /// The step that has led to these values, unless several have.
    last: Option<&'a Step>,
    agents: Vec<Agent<'a>>,
    index: FxHashMap<&'a str, usize>,
}

impl<'a> Reader<'a> {
    fn new(trace: &'a Trace) -> Self {
        let owners = trace.variables.iter().map(|variable| variable.agent.as_str());
        let participants = trace.steps.iter().flat_map(|step| &step.event.participants);
        let names = owners.chain(participants.map(|participant| participant.agent.as_str())).unique();
        let mut agents = names.map(|name| Agent { name, ..Agent::default() }).collect_vec();
        let index: FxHashMap<&str, usize> = agents.iter().map(|agent| agent.name).zip(0..).collect();
        let mut types = FxHashMap::default();
        for (number, variable) in trace.variables.iter().enumerate().take(trace.initial.len()) {
            let agent = &mut agents[index[variable.agent.as_str()]];
            agent.variables.push(number);
            if variable.name.is_none() {
                // Agents with the same control states are assumed to have the same type.
                let next = types.len();
                agent.shape = *types.entry(&variable.colors).or_insert(next);
                agent.colors = variable.colors.to_vec();
            }
        }
        Reader { trace, values: trace.initial.clone(), last: None, agents, index }
    }

    fn is_control(&self, variable: usize) -> bool {
        self.trace.variables[variable].name.is_none()
    }

    /// Formats the current values of an agent's visible variables that pass `filter`, as in
    /// `busy: x = 1, y = 2`.
    fn describe(&self, agent: usize, filter: impl Fn(usize) -> bool) -> String {
        let mut control = Vec::new();
        let mut data = Vec::new();
        for &number in self.agents[agent].variables.iter().filter(|&&number| filter(number)) {
            let variable = &self.trace.variables[number];
            let value = &self.values[number];
            match &variable.name {
                _ if variable.internal => {}
                Some(name) => {
                    data.extend(
                        self.updates(number).iter().map(|it| format!("{name} {} {}", it.operator, it.value)),
                    );
                }
                None => control.push(value.to_string()),
            }
        }
        [control, data].iter().filter(|part| !part.is_empty()).map(|part| part.join(", ")).join(": ")
    }

    /// Describes the change of a variable in the last step, or else its value.
    fn updates(&self, variable: usize) -> Vec<Update> {
        let changed =
            self.last.and_then(|step| Some((step, step.changes.iter().find(|it| it.variable == variable)?)));
        match changed {
            Some((step, change)) => step.updates(change),
            None => vec![Update { operator: "=", value: self.values[variable].clone() }],
        }
    }

    /// Like [`Reader::describe`], but gives each variable its own line if one line would be too long.
    fn lines(&self, agent: usize, filter: impl Fn(usize) -> bool) -> Vec<String> {
        let text = self.describe(agent, &filter);
        if text.chars().count() <= MAX_JOINED {
            return vec![text];
        }
        let visible = |&variable: &usize| filter(variable) && !self.trace.variables[variable].internal;
        let variables = self.agents[agent].variables.iter().copied().filter(visible).collect_vec();
        let (first, rest) = variables.split_at(variables.len().min(MAX_CHANGES) - 1);
        let line = |group: &[usize]| self.describe(agent, |variable| group.binary_search(&variable).is_ok());
        let mut lines = Vec::new();
        for group in first.chunks(1).chain([rest]) {
            if self.trace.variables[group[0]].contents != Contents::Other {
                lines.extend(wrapped(&line(group)));
            } else {
                lines.push(line(group));
            }
        }
        lines
    }

    /// Returns the palette index of an agent's current control state.
    fn color(&mut self, agent: usize) -> usize {
        let control = self.agents[agent].variables.iter().find(|&&variable| self.is_control(variable));
        let Some(state) = control.map(|&variable| self.values[variable].to_string()) else { return 0 };
        let colors = &mut self.agents[agent].colors;
        colors.iter().position(|known| *known == state).unwrap_or_else(|| {
            colors.push(state);
            colors.len() - 1
        })
    }

    /// Creates an agent's lifeline, starting in the current state.
    fn lifeline(&mut self, agent: usize) -> Lifeline {
        let Agent { name, shape, .. } = self.agents[agent];
        let global = if self.trace.instance.is_some() { "shared" } else { "environment" };
        let name = if name.is_empty() { global } else { name }.to_owned();
        let mut text = self.describe(agent, |_| true);
        let mut note = None;
        let data = self.describe(agent, |variable| !self.is_control(variable));
        if text.chars().count() > MAX_JOINED && !data.is_empty() {
            note = Some(font::truncated(&format!("{name} starts with {data}"), MAX_LINE));
            text = self.describe(agent, |variable| self.is_control(variable));
        }
        Lifeline {
            name,
            shape,
            initial: LocalState { lines: vec![text], color: self.color(agent) },
            note,
            witness_state: None,
        }
    }

    /// Applies `steps` and returns their row.
    fn row(&mut self, steps: Range<usize>, event: Option<&'a Event>) -> Row<'a> {
        let trace = self.trace;
        self.last = event.and(trace.steps.get(steps.start));
        let mut old_values = BTreeMap::new();
        for change in trace.steps[steps.clone()].iter().flat_map(|step| &step.changes) {
            if let Some(value) = self.values.get_mut(change.variable) {
                old_values.entry(change.variable).or_insert(std::mem::replace(value, change.value.clone()));
            }
        }
        old_values.retain(|&variable, old| *old != self.values[variable]);
        let participants = event.iter().flat_map(|event| &event.participants);
        let participants = participants.map(|participant| (&participant.agent, participant.action.as_str()));
        let changed = old_values.keys().filter_map(|&variable| trace.variables.get(variable));
        let owners = changed.filter(|variable| !variable.internal).map(|variable| (&variable.agent, ""));
        let mut moves = Vec::new();
        for (name, action) in participants.chain(owners).unique_by(|&(name, _)| name) {
            let agent = self.index[name.as_str()];
            let has_changed = |variable: usize| old_values.contains_key(&variable);
            let target = self.agents[agent]
                .variables
                .iter()
                .copied()
                .any(has_changed)
                .then(|| LocalState { lines: self.lines(agent, has_changed), color: self.color(agent) });
            moves.push(Move { agent, action, target });
        }
        let extra_lines = moves.iter().flat_map(|step| &step.target).map(|state| state.lines.len() - 1).max();
        Row { steps, event, moves, extra_lines: extra_lines.unwrap_or(0) }
    }
}

/// Returns the agents to draw, from left to right. The owner of the `global` variables comes first.
fn order(
    lifelines: &[Lifeline],
    rows: &[Row<'_>],
    global: Option<usize>,
    style: &ChartStyle,
) -> Result<Vec<usize>, TooLarge> {
    let steps = || rows.iter().filter(|row| row.event.is_some());
    let mut shown: BTreeSet<usize> = steps().flat_map(|row| &row.moves).map(|step| step.agent).collect();
    LIFELINES.check(shown.len())?;
    let shows_all = lifelines.len() <= if style.is_animated { MAX_WITH_IDLE } else { MAX_SMALL_SYSTEM };
    let is_wanted = |agent: &usize| {
        let Lifeline { witness_state, initial, note, .. } = &lifelines[*agent];
        witness_state.is_some() || (shows_all && (!initial.lines[0].is_empty() || note.is_some()))
    };
    let idle = (0..lifelines.len()).filter(|agent| !shown.contains(agent)).filter(is_wanted).collect_vec();
    if shown.len() + idle.len() <= MAX_WITH_IDLE {
        shown.extend(idle);
    }
    let first = global.and_then(|global| shown.take(&global));
    let mut order = Vec::from_iter(shown);

    // In a message-passing system, agents keep their declared order.
    let is_message = |event: &Event| matches!(event.form, Form::Message | Form::Broadcast);
    if lifelines.iter().any(|lifeline| lifeline.type_and_number().is_some()) {
        sort_each_type(&mut order, lifelines);
    } else if !rows.iter().filter_map(|row| row.event).any(is_message) {
        // Rendezvous partners are placed next to each other.
        let groups = steps()
            .map(|row| {
                row.moves
                    .iter()
                    .map(|step| step.agent)
                    .filter(|&agent| Some(agent) != global)
                    .sorted()
                    .collect_vec()
            })
            .counts();
        layout::sift(&mut order, 4, |order| {
            let mut column = vec![0; lifelines.len()];
            order.iter().enumerate().for_each(|(position, &agent)| column[agent] = position);
            let span = |group: &[usize]| group.iter().map(|&agent| column[agent]).minmax().into_option();
            groups
                .iter()
                .filter_map(|(group, count)| span(group).map(|(left, right)| (right - left) * count))
                .sum()
        });
    }
    Ok(first.into_iter().chain(order).collect())
}

/// Sorts the components of each type by their numbers, within the columns that the type occupies.
fn sort_each_type(order: &mut [usize], lifelines: &[Lifeline]) {
    let mut columns_by_type = BTreeMap::<&str, Vec<usize>>::new();
    for (column, &agent) in order.iter().enumerate() {
        if let Some((ty, _)) = lifelines[agent].type_and_number() {
            columns_by_type.entry(ty).or_default().push(column);
        }
    }

    for columns in columns_by_type.into_values() {
        let mut agents = columns.iter().map(|&column| order[column]).collect_vec();
        agents.sort_by_key(|&agent| lifelines[agent].type_and_number());
        for (column, agent) in columns.into_iter().zip(agents) {
            order[column] = agent;
        }
    }
}
