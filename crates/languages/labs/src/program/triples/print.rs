//! Prints the triples of agents. Each kind gets a table of entry conditions, guards, actions, exit conditions
//! and resulting messages. The messages follow, as emulation functions without a program counter.
//!
//! The notation is that of the tables for processes: a list gives the offered ids, and an entry gives the
//! required id. [`table`] writes text, and [`dot`] writes a Graphviz graph.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::dot::{Drawing, Style};
use paramcheck_program::table::{Row, Section, locations, write};
use paramcheck_program::triple::counter_name;
use paramcheck_text::columns;
use paramcheck_text::counts::plural;
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;

use super::{ComponentId, LocationId, Structure, Triple, TripleId};
use crate::semantics::step::{Rules, Schedule, Semantics};
use crate::syntax::model::{GuardId, KindId, System};
use crate::syntax::vocabulary::Labs;

/// The legend that is printed above the triples.
const KEY: &str = "\
a list is the set of ids on offer, before one is chosen; entry condition k requires that k is offered; 0: terminated, -: stuck,
w: waits until its operands are at 0 (the join is not a step)
";

/// The context needed to print triples.
#[derive(Clone, Copy, Debug)]
pub struct Texts<'a> {
    /// The system.
    pub system: &'a System,
    /// The source text of the system.
    pub text: &'a str,
    /// The message semantics and the schedule.
    pub rules: Rules,
}

/// Prints the triples of all kinds as tables.
///
/// # Errors
/// The budget is exhausted.
pub fn table(texts: Texts<'_>, all: &IndexVec<KindId, Structure>, budget: &Budget) -> Result<String, Stop> {
    let mut pace = budget.pace();
    let Texts { system, rules, .. } = texts;
    let count = all.iter().map(|structure| structure.triples.len()).sum::<usize>();
    let held: usize = system.tuples.indices().map(|tuple| system.holders(tuple).count()).sum();
    let triples = plural(count, "triple");
    let kinds = plural(all.len(), "kind");
    let sent = plural(2 * held, "message");
    let agents = plural(system.agents.len(), "agent");
    let mut out = format!("{triples} of {kinds}, {sent} of {agents}\n{KEY}{}\n", enabled(rules));
    for (kind, structure) in all.enumerate() {
        let mut rows = Vec::new();
        for (id, triple) in structure.triples.enumerate() {
            pace()?;
            rows.push(texts.row(kind, structure, id, triple));
        }
        let names = counters(system, kind, structure);
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let _ = writeln!(out, "\n{}", texts.heading(kind));
        out.push_str(&write(&names, &[Section { title: "triples".to_owned(), rows }]));
        let described = structure.components.enumerate().map(|(id, component)| {
            component
                .locations
                .indices()
                .map(|at| [offered(structure, id, at), location_note(structure, id, at)])
                .collect()
        });
        out.push_str(&locations(described, budget)?);
    }
    Ok(out + &messages(texts))
}

/// Draws the triples for Graphviz, with one cluster for each kind and an edge from each triple to those it
/// may enable.
///
/// # Errors
/// The budget is exhausted.
pub fn dot(
    texts: Texts<'_>,
    all: &IndexVec<KindId, Structure>,
    name: &str,
    budget: &Budget,
) -> Result<String, Stop> {
    let mut pace = budget.pace();

    let heading = format!(
        "Each box is a triple: entry condition, guard, action and exit condition.\n\
         An edge leads from a triple to a triple that it may enable.\nRule: {}.\n",
        enabled(texts.rules)
    );
    let mut drawing = Drawing::new(name, &heading);

    for (kind, structure) in all.enumerate() {
        let node = |id: TripleId| format!("k{}t{}", kind.index(), id.index() + 1);
        let names = counters(texts.system, kind, structure);
        let named = names.iter().enumerate().map(|(number, name)| format!("pc{number} {name}"));
        let title = format!("{}\n{}", texts.heading(kind), itertools::join(named, ", "));
        drawing.begin_cluster(kind.index(), &title, (0..names.len()).collect());

        for (id, triple) in structure.triples.enumerate() {
            pace()?;
            let style = Style { has_guard: true, ..Style::default() };
            drawing.triple(&node(id), &texts.row(kind, structure, id, triple), style);
        }

        for (id, triple) in structure.triples.enumerate() {
            for next in linked(structure, triple) {
                pace()?;
                drawing.graph.edge(node(id), node(next), &[]);
            }
        }
        drawing.graph.end_cluster();
    }

    if !texts.system.tuples.is_empty() {
        let mut lines = vec!["messages (no program counter) for the tuples".to_owned()];
        lines.extend(
            texts.system.tuples.indices().map(|tuple| format!("  {}", texts.system.tuple_names(tuple))),
        );
        lines.extend(message_rules(texts.rules).map(|(message, rule)| format!("{message}: {rule}")));
        drawing.graph.note("messages", &lines, &[("shape", "note")]);
    }

    Ok(drawing.graph.finish())
}

/// The triples that a triple may enable.
fn linked(structure: &Structure, triple: &Triple) -> BTreeSet<TripleId> {
    let components = &structure.components;
    let mut places = triple.exit.clone();
    // An operand that ends may be the last one, and then its composition continues.
    let mut ended = triple.exit.iter().filter(|(_, location)| location.index() == 0);
    if let Some(parent) = ended.find_map(|(component, _)| components[*component].parent) {
        places.extend(
            components[parent].locations.iter().filter_map(|location| Some((parent, location.joined?))),
        );
    }
    places
        .into_iter()
        .flat_map(|(component, at)| &components[component].locations[at].offers)
        .copied()
        .collect()
}

/// Describes the enabling condition that all triples share.
fn enabled(rules: Rules) -> String {
    let turn = match rules.schedule {
        Schedule::Free => "",
        Schedule::RoundRobin => " and has the turn (agents that cannot act are skipped)",
        Schedule::StrictTurns => " and has the turn",
    };
    let at_once = if rules.is_sync { "; all messages are sent within the step that causes them" } else { "" };
    format!("a triple is enabled if its guard is true and its agent has no message to send{turn}{at_once}")
}

/// Returns the names of the counters of a kind: the agent's own, then those of the operands of `||`.
pub fn counters(system: &System, kind: KindId, structure: &Structure) -> Vec<String> {
    let name = &system.kinds[kind].name;
    let of = |component: ComponentId| match component.index() {
        0 => name.clone(),
        number => counter_name(name, number),
    };
    structure.components.indices().map(of).collect()
}

/// Lists the ids that a location offers: 0 if it is final, `w` if it waits for operands, `-` if it is stuck.
fn offered(structure: &Structure, component: ComponentId, location: LocationId) -> String {
    let known = &structure.components[component].locations[location];
    match known.offers.as_slice() {
        _ if known.joined.is_some() => "w".to_owned(),
        [] if location.index() == 0 => "0".to_owned(),
        [] => "-".to_owned(),
        offers => itertools::join(offers.iter().map(|offer| offer.index() + 1), ","),
    }
}

/// Returns the note that is printed next to a location.
fn location_note(structure: &Structure, component: ComponentId, location: LocationId) -> String {
    let known = &structure.components[component].locations[location];
    let is_initial = match component.index() {
        0 => structure.initial == location,
        _ => location.index() == 0,
    };
    match known.joined {
        Some(joined) => format!("waits, then {}", offered(structure, component, joined)),
        None if is_initial => "initial".to_owned(),
        None => String::new(),
    }
}

impl Texts<'_> {
    /// A kind, with its agents.
    pub fn heading(&self, kind: KindId) -> String {
        let kind = &self.system.kinds[kind];
        match kind.agents.len() {
            0 => format!("{}, no agent", kind.name),
            1 => format!("{}, agent {}", kind.name, kind.agents.start),
            _ => format!("{}, agents {} to {}", kind.name, kind.agents.start, kind.agents.end - 1),
        }
    }

    fn row(&self, kind: KindId, structure: &Structure, id: TripleId, triple: &Triple) -> Row {
        let entry = vec![(triple.component.index(), (id.index() + 1).to_string())];
        let exit = triple
            .exit
            .iter()
            .map(|(component, location)| (component.index(), offered(structure, *component, *location)));
        Row {
            entry,
            guard: self.guard(triple),
            action: self.action(triple),
            exit: exit.collect(),
            note: self.caused(kind, triple),
        }
    }

    /// The guards of a triple, outermost first.
    pub(crate) fn guard(&self, triple: &Triple) -> String {
        let one = |&(guard, is_positive): &(GuardId, bool)| {
            let text = self.written(self.system.guards[guard].span);
            match (is_positive, triple.guards.len()) {
                (true, 1) => text,
                (true, _) => format!("({text})"),
                (false, _) => format!("not ({text})"),
            }
        };
        itertools::join(triple.guards.iter().map(one), " and ")
    }

    /// The action of a triple, as written.
    pub fn action(&self, triple: &Triple) -> String {
        triple.action.map_or("Skip".to_owned(), |action| self.written(self.system.actions[action].span))
    }

    /// The messages that a triple causes.
    fn caused(&self, kind: KindId, triple: &Triple) -> String {
        let [confirmed, propagated] = triple.messages(self.system, kind, self.rules.semantics);
        let confirmed =
            confirmed.into_iter().map(|tuple| format!("confirm {}", self.system.tuple_names(tuple)));
        let propagated =
            propagated.into_iter().map(|tuple| format!("propagate {}", self.system.tuple_names(tuple)));
        match itertools::join(confirmed.chain(propagated), "; ") {
            caused if caused.is_empty() => caused,
            caused => format!("to send: {caused}"),
        }
    }

    /// Returns the source text of `span` on one line, without comments.
    fn written(&self, span: Span) -> String {
        excerpt(Labs, self.text, span)
    }
}

/// Returns the name and the description of each kind of message.
fn message_rules(rules: Rules) -> [(&'static str, &'static str); 2] {
    let confirm = match rules.semantics {
        Semantics::Paper => {
            "like propagate; also, each linked agent whose values are at least as new must propagate them"
        }
        Semantics::Sliver => {
            "like propagate; also, each linked agent whose values are newer must propagate them"
        }
    };
    [
        (
            "propagate",
            "each linked agent with older values adopts the sent values and their age, must propagate them, and need not \
             confirm its own",
        ),
        ("confirm", confirm),
    ]
}

/// The emulation functions of messages.
fn messages(texts: Texts<'_>) -> String {
    let system = texts.system;
    let mut out = String::new();
    if system.tuples.is_empty() {
        return out;
    }
    out.push_str("\nmessages (no program counter): enabled while the agent has the message pending\n");
    let tuples: Vec<String> = system.tuples.indices().map(|tuple| texts.system.tuple_names(tuple)).collect();
    let width = columns::width(tuples.iter().map(String::as_str), columns::NAMES);
    for (tuple, variables) in system.tuples.indices().zip(&tuples) {
        let stigmergy = &system.stigmergies[system.tuples[tuple].stigmergy].name;
        let kinds =
            system.kinds.iter().filter(|kind| kind.stigmergies.contains(&system.tuples[tuple].stigmergy));
        let kinds = itertools::join(kinds.map(|kind| &kind.name), ", ");
        for (message, _) in message_rules(texts.rules) {
            let _ = writeln!(out, "  {message:<9}  {variables:<width$}  of {stigmergy}: {kinds}");
        }
    }
    for (message, rule) in message_rules(texts.rules) {
        let _ = writeln!(out, "{message}: {rule}");
    }
    out
}
