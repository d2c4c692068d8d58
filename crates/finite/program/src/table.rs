//! Structures as tables, in the style of Di Stefano et al.'s figures: entry condition, action, exit condition.
//!
//! [`write()`] and [`locations`] print the [`Row`]s of any language; [`table`] supplies those of a
//! [`Structure`]. A condition is a vector with one element per counter, and `·` for unconstrained counters.
//! With many counters, it is a conjunction instead.

use std::fmt::Write as _;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_text::columns::width;
use paramcheck_text::counts::plural;

use super::expression::{Assignment, Reference};
use super::notation::{Notation, Syntax};
use super::triple::{Action, Cases, CounterId, Location, LocationId, OfferId, Structure, Triple};

/// The maximum number of counters that are printed as a vector.
const MAX_VECTOR_LENGTH: usize = 8;

/// The offered or required ids, by counter number. Unconstrained counters are omitted.
pub type Entries = Vec<(usize, String)>;

/// A line of a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The entry condition.
    pub entry: Entries,
    /// The guard on variables; may be empty.
    pub guard: String,
    /// The action.
    pub action: String,
    /// The exit condition.
    pub exit: Entries,
    /// A remark; may be empty.
    pub note: String,
}

/// Lines with a title.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Section {
    /// The title.
    pub title: String,
    /// The lines.
    pub rows: Vec<Row>,
}

/// Prints a structure as tables: one per agent, one for the joint steps, and a list of locations.
///
/// # Errors
/// The budget is exhausted.
pub fn table(structure: &Structure, budget: &Budget) -> Result<String, Stop> {
    let mut pace = budget.pace();
    let titles = structure.agents.iter().map(|agent| agent.name.as_str()).chain([joint_title(structure)]);
    let mut sections =
        titles.map(|title| Section { title: title.to_owned(), rows: Vec::new() }).collect_vec();
    for triple in &structure.triples {
        pace()?;
        sections[section_of(structure, triple)].rows.push(row(structure, triple));
    }
    let names: Vec<&str> = structure.counters.iter().map(|counter| counter.name.as_str()).collect();
    let described = structure.counters.enumerate().map(|(id, counter)| {
        counter
            .locations
            .enumerate()
            .map(|(at, location)| [offered(structure, id, at), location.name.clone()])
            .collect()
    });
    let locations = if names.is_empty() { String::new() } else { locations(described, budget)? };
    Ok(counted(structure) + &structure.notes + &write(&names, &sections) + &locations)
}

/// The title of the triples that do not belong to a single agent.
pub(crate) fn joint_title(structure: &Structure) -> &'static str {
    if structure.agents.is_empty() { "steps" } else { "together" }
}

/// The section or cluster of a triple: that of its only agent, or else the one after those of all agents.
pub(crate) fn section_of(structure: &Structure, triple: &Triple) -> usize {
    match triple.agents[..] {
        [only] => only as usize,
        _ => structure.agents.len(),
    }
}

/// Lists the locations of each counter, given as the ids that they offer and a description.
///
/// # Errors
/// The budget is exhausted.
pub fn locations(counters: impl Iterator<Item = Vec<[String; 2]>>, budget: &Budget) -> Result<String, Stop> {
    let mut text = "\nlocations\n".to_owned();
    for (counter, locations) in counters.enumerate() {
        budget.check()?;
        let width = column(locations.iter().map(|[offers, _]| offers));
        for [offers, description] in locations {
            let _ =
                writeln!(text, "{}", format!("  pc{counter} = {offers:>width$}  {description}").trim_end());
        }
    }
    Ok(text)
}

/// Summarizes the number of triples of each kind.
fn counted(structure: &Structure) -> String {
    let count = |is: &dyn Fn(&Triple) -> bool| structure.triples.iter().filter(|triple| is(triple)).count();
    let all = structure.triples.len();
    let starts = count(&|triple| triple.action == Action::Start);
    let joins = count(&|triple| triple.action == Action::Join);
    let together = count(&|triple| triple.label().is_some() && triple.entry.len() > 1);
    format!(
        "{}: {starts} start, {} of one action, {together} of several together, {joins} join\n",
        plural(all, "triple"),
        all - starts - joins - together,
    ) + &key(starts + joins > 0, joins > 0)
}

/// Explains the notation, which differs from Di Stefano et al.'s.
fn key(has_silent: bool, has_joins: bool) -> String {
    let mut text = String::from(
        "a list is a set of ids, all offered, none chosen yet; an entry k requires that k is offered; \
         0: terminated, -: stuck\n",
    );
    if has_silent {
        text.push_str("λ has priority, is not a step and takes no turn");
        if has_joins {
            text.push_str("; a join requires the parallel composition's id, with all operands at 0");
        }
        text.push('\n');
    }
    text
}

/// The row of a triple.
pub(crate) fn row(structure: &Structure, triple: &Triple) -> Row {
    let entry = triple.entry.iter().map(|&(id, offer)| (id.index(), wanted(structure, id, offer))).collect();
    let exit = triple.exit.iter().map(|&(id, location)| (id.index(), offered(structure, id, location)));
    let cases = triple.cases.iter().map(|cases| (cases.counter.index(), by_cases(structure, cases)));
    let action =
        if triple.label().is_some() { "" } else { "λ " }.to_owned() + &structure.action_words(triple);
    let guard = if triple.guard.is_true() { String::new() } else { structure.condition(&triple.guard) };
    let assignment = |Assignment { variable, value }: &Assignment| {
        format!("{} := {}", structure.variables[*variable].name, structure.number(value))
    };
    let note = triple.assignments.iter().map(assignment).join(", ");
    Row { entry, guard, action, exit: exit.merge(cases).collect(), note }
}

/// Expressions with the structure's own names.
impl Notation for Structure {
    fn syntax(&self) -> &Syntax {
        &Syntax::INFIX
    }

    fn reference(&self, reference: &Reference) -> String {
        match reference {
            Reference::Variable(id) => self.variables[*id].name.clone(),
            Reference::Element(array, index) => {
                format!("{}[{}]", self.arrays[*array].name, self.number(index))
            }
            Reference::At(counter, at) => {
                let names = at.iter().map(|at| &self.counters[*counter].locations[*at].name);
                format!("(pc{} in {{{}}})", counter.index(), names.format(", "))
            }
            Reference::Defined(id) | Reference::Truth(id) => self.definitions[*id].name.clone(),
        }
    }
}

/// Prints the moves of a counter by location name, as in `hand→heads|tails`.
fn by_cases(structure: &Structure, cases: &Cases) -> String {
    let name = |id: &LocationId| &structure.counters[cases.counter].locations[*id].name;
    cases
        .targets
        .iter()
        .map(|(from, to)| format!("{}→{}", name(from), to.iter().map(name).join("|")))
        .join(";")
}

/// An id in an entry condition; 0 for "has terminated".
fn wanted(structure: &Structure, counter: CounterId, offer: OfferId) -> String {
    if structure.is_done(counter, offer) { "0".to_owned() } else { offer.0.to_string() }
}

/// Prints the ids that a location offers: 0 if it has terminated, and `-` if it is stuck.
pub(crate) fn offered(structure: &Structure, counter: CounterId, location: LocationId) -> String {
    let Location { offers, is_final, .. } = &structure.counters[counter].locations[location];
    match offers.as_slice() {
        [] if *is_final => "0".to_owned(),
        [] => "-".to_owned(),
        _ => offers.iter().map(|offer| wanted(structure, counter, *offer)).join(","),
    }
}

/// A condition on `counters`, as a conjunction if they are many. Otherwise `vector` joins its elements.
pub fn condition(entries: &Entries, counters: &[usize], vector: impl Fn(Vec<&str>) -> String) -> String {
    if counters.len() > MAX_VECTOR_LENGTH {
        return entries.iter().map(|(counter, text)| format!("pc{counter}={text}")).join(" ");
    }
    vector(counters.iter().map(|counter| element(entries, *counter)).collect())
}

/// The element of a condition for one counter.
fn element(entries: &Entries, counter: usize) -> &str {
    entries.iter().find(|(other, _)| *other == counter).map_or("·", |(_, text)| text)
}

/// Prints the names of the counters, and then the sections that have rows, in columns.
pub fn write(names: &[&str], sections: &[Section]) -> String {
    let mut text = if names.is_empty() { "" } else { "\nprogram counter\n" }.to_owned();
    for (number, name) in names.iter().enumerate() {
        let _ = writeln!(text, "  pc{number}  {name}");
    }
    let rows = || sections.iter().flat_map(|section| &section.rows);
    let entries = aligned(&rows().map(|row| &row.entry).collect_vec(), names.len());
    let exits = aligned(&rows().map(|row| &row.exit).collect_vec(), names.len());
    let mut conditions = entries.iter().zip(&exits);
    for section in sections.iter().filter(|section| !section.rows.is_empty()) {
        let _ = writeln!(text, "\n{}", section.title);
        let lines = section.rows.iter().zip(&mut conditions);
        let lines =
            lines.map(|(row, (entry, exit))| [entry, &row.guard, &row.action, exit, &row.note]).collect_vec();
        let [entries, guards, actions, exits] =
            [0, 1, 2, 3].map(|at| column(lines.iter().map(|line| line[at])));
        for [entry, guard, action, exit, note] in lines {
            let guard =
                if guards == 0 && guard.is_empty() { String::new() } else { format!("  {guard:<guards$}") };
            let line = format!("  {entry:<entries$}{guard}  {action:<actions$}  {exit:<exits$}  {note}");
            let _ = writeln!(text, "{}", line.trim_end());
        }
    }
    text
}

/// Conditions on `count` counters, with the elements of vectors aligned.
fn aligned(conditions: &[&Entries], count: usize) -> Vec<String> {
    let counters = (0..count).collect_vec();
    let of_counter = |counter| column(conditions.iter().map(|entries| element(entries, counter)));
    let widths = (0..count.min(MAX_VECTOR_LENGTH)).map(of_counter).collect_vec();
    let vector = |elements: Vec<&str>| {
        format!("⟨{}⟩", elements.iter().zip(&widths).map(|(text, width)| format!("{text:>width$}")).join(" "))
    };
    conditions.iter().map(|entries| condition(entries, &counters, vector)).collect()
}

/// Returns the width of a column. Longer texts overflow it.
fn column<'a, T: AsRef<str> + ?Sized + 'a>(texts: impl Iterator<Item = &'a T>) -> usize {
    const MAX_WIDTH: usize = 40;
    width(texts.map(AsRef::as_ref), MAX_WIDTH)
}
