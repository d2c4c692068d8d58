//! Graphviz drawings of structures, in the style of Di Stefano et al.'s figures. Triples are three-part boxes,
//! symbolic links are edges, and agents are clusters. A legend makes the drawing self-contained.
//!
//! [`Drawing`] draws the [`Row`]s of any language; [`dot`] supplies those of a [`Structure`].

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_text::dot::Graph;
use quick_xml::escape::escape;
use rustc_hash::FxHashMap;

use super::table::{Row, condition, joint_title, offered, row, section_of};
use super::triple::{CounterId, LocationId, OfferId, Structure, TripleId};

/// The number of edges above which only edges within agents are drawn.
const MAX_EDGES: usize = 400;

/// The maximum number of counters and locations in the legend, which would otherwise dwarf the drawing.
const MAX_LOCATIONS: usize = 100;

/// The length at which cluster titles are truncated. The legend has the full name.
const MAX_TITLE_LENGTH: usize = 12;

/// A graph of triples.
pub struct Drawing {
    /// The graph, for edges, notes and the ends of clusters.
    pub graph: Graph,
    /// The counters whose conditions the current cluster shows.
    counters: Vec<usize>,
}

/// The appearance of a box.
#[derive(Clone, Copy, Debug, Default)]
pub struct Style {
    /// Whether it has a cell for the guard.
    pub has_guard: bool,
    /// Whether it is shaded, as start and join triples are.
    pub is_silent: bool,
    /// Whether it is faded, since it is never enabled.
    pub is_dead: bool,
}

impl Drawing {
    /// Starts a graph. `heading` becomes a comment.
    pub fn new(name: &str, heading: &str) -> Drawing {
        let mut graph = Graph::directed(name, heading);
        let font = ("fontname", "Helvetica");
        graph.defaults("graph", &[font, ("fontsize", "12"), ("nodesep", "0.25"), ("ranksep", "0.45")]);
        graph.defaults("node", &[("shape", "plain"), font, ("fontsize", "10")]);
        graph.defaults("edge", &[("arrowsize", "0.6"), ("color", "gray40")]);
        Drawing { graph, counters: Vec::new() }
    }

    /// Begins a cluster whose boxes show the conditions on `counters`.
    pub fn begin_cluster(&mut self, number: usize, title: &str, counters: Vec<usize>) {
        let style =
            [("label", title), ("style", "rounded,filled"), ("color", "gray60"), ("fillcolor", "gray95")];
        self.graph.begin_cluster(number, &style);
        self.counters = counters;
    }

    /// Draws a row as a box. Its note is the tooltip.
    pub fn triple(&mut self, id: &str, row: &Row, style: Style) {
        let [entry, exit] =
            [&row.entry, &row.exit].map(|side| condition(side, &self.counters, |all| all.join(" ")));
        let parts = [Some(&entry), style.has_guard.then_some(&row.guard), Some(&row.action), Some(&exit)];
        let cells: String =
            parts.into_iter().flatten().map(|part| format!("<td>{}</td>", escape(part))).collect();
        let fill = if style.is_silent { "gray85" } else { "white" };
        let color = if style.is_dead { " color=\"gray75\"" } else { "" };
        let table = format!("border=\"0\" cellborder=\"1\" cellspacing=\"0\" bgcolor=\"{fill}\"{color}");
        let attributes = [("tooltip", row.note.as_str()), ("fontcolor", "gray65")];
        let attributes = if style.is_dead { &attributes } else { &attributes[..1] };
        self.graph.html_node(id, &format!("<table {table}><tr>{cells}</tr></table>"), attributes);
    }
}

/// Writes a structure as a DOT graph called `name`.
///
/// # Errors
/// The budget is exhausted.
pub fn dot(structure: &Structure, name: &str, budget: &Budget) -> Result<String, Stop> {
    let mut pace = budget.pace();
    let mut wanting: Wanting = FxHashMap::default();
    let mut clusters = vec![Vec::new(); structure.agents.len() + 1];
    let cluster_of = |id: TripleId| section_of(structure, &structure.triples[id]);
    for (id, triple) in structure.triples.enumerate() {
        clusters[cluster_of(id)].push(id);
        for (_, offer) in &triple.entry {
            wanting.entry(*offer).or_default().push(id);
        }
    }

    let mut links = links(structure, &wanting, &mut pace)?;
    let is_reached = reached(structure, wanting);
    let is_thinned = links.len() > MAX_EDGES;
    if is_thinned {
        links.retain(|&(from, to)| {
            cluster_of(from) == cluster_of(to) && cluster_of(from) < structure.agents.len()
        });
    }

    let mut heading = "A box is a triple: the required offers, the action, and the new offers.\n\
                       An edge leads to a triple that may be enabled by this one.\n"
        .to_owned()
        + &structure.notes;
    if is_thinned {
        heading.push_str("There are too many edges, so those of joint steps are omitted.\n");
    }
    let mut drawing = Drawing::new(name, &heading);

    let mut counters = structure
        .counters
        .enumerate()
        .map(|(id, counter)| (counter.agent as usize, id.index()))
        .into_group_map();
    for (number, triples) in clusters.iter().enumerate().filter(|(_, triples)| !triples.is_empty()) {
        // The last cluster shows all counters.
        let counters = counters.remove(&number).unwrap_or_else(|| (0..structure.counters.len()).collect());
        let agent = structure.agents.get(number);
        let title = agent.map_or(joint_title(structure).to_owned(), |agent| title(&agent.name, &counters));
        drawing.begin_cluster(number, &title, counters);

        for &id in triples {
            pace()?;
            let triple = &structure.triples[id];
            let targets = triple.exit.iter().map(|&(id, at)| &structure.counters[id].locations[at].name);
            let mut row = row(structure, triple);
            row.note =
                format!("then {}", targets.chain([&row.note]).filter(|part| !part.is_empty()).join(", "));
            let style = Style {
                has_guard: !row.guard.is_empty(),
                is_silent: triple.label().is_none(),
                is_dead: !is_reached[id],
            };
            drawing.triple(&format!("t{}", id.index()), &row, style);
        }
        drawing.graph.end_cluster();
    }

    let mut graph = drawing.graph;
    legend(structure, &mut graph, is_reached.iter().all(|is_reached| *is_reached));
    for (from, to) in links {
        // Edges between clusters must not affect their layout.
        let across = [("constraint", "false"), ("style", "dashed"), ("color", "gray65")];
        let style = if cluster_of(from) == cluster_of(to) { &[][..] } else { &across };
        graph.edge(format_args!("t{}", from.index()), format_args!("t{}", to.index()), style);
    }
    Ok(graph.finish())
}

/// For each offer, the triples whose entry condition requires it.
type Wanting = FxHashMap<OfferId, Vec<TripleId>>;

/// The pairs of triples that are symbolically linked.
fn links(
    structure: &Structure,
    wanting: &Wanting,
    pace: &mut impl FnMut() -> Result<(), Stop>,
) -> Result<Vec<(TripleId, TripleId)>, Stop> {
    let mut links = Vec::new();
    for (id, triple) in structure.triples.enumerate() {
        let offers =
            triple.targets().flat_map(|(counter, at)| &structure.counters[counter].locations[at].offers);
        let mut targets = BTreeSet::new();
        for target in offers.filter_map(|offer| wanting.get(offer)).flatten() {
            pace()?;
            if triple.may_enable(structure, &structure.triples[*target]) {
                targets.insert((id, *target));
            }
        }
        links.extend(targets);
    }
    Ok(links)
}

/// Overapproximates the triples that can become enabled: all their required ids are offered initially or by
/// other such triples.
fn reached(structure: &Structure, mut wanting: Wanting) -> IndexVec<TripleId, bool> {
    let mut missing: IndexVec<TripleId, usize> =
        structure.triples.iter().map(|triple| triple.entry.len()).collect();
    let mut is_reached: IndexVec<TripleId, bool> = missing.iter().map(|missing| *missing == 0).collect();
    let mut places: Vec<(CounterId, LocationId)> =
        structure.counters.enumerate().map(|(id, counter)| (id, counter.initial)).collect();
    for (id, triple) in structure.triples.enumerate() {
        if is_reached[id] {
            places.extend(triple.targets());
        }
    }
    while let Some((counter, location)) = places.pop() {
        for offer in &structure.counters[counter].locations[location].offers {
            // Removing the entry counts each id only once.
            for id in wanting.remove(offer).into_iter().flatten() {
                missing[id] -= 1;
                if missing[id] == 0 {
                    is_reached[id] = true;
                    places.extend(structure.triples[id].targets());
                }
            }
        }
    }
    is_reached
}

/// Adds a node that explains the numbers in the boxes.
fn legend(structure: &Structure, graph: &mut Graph, is_all_reached: bool) {
    let mut lines = vec![
        "box: required offers | action | new offers".to_owned(),
        "a list is a set, all offered; 0: terminated; -: stuck; ·: not constrained".to_owned(),
        "edge: may enable; λ has priority and is not a step".to_owned(),
    ];
    if !is_all_reached {
        lines.push("gray text: never enabled".to_owned());
    }
    let total: usize = structure.counters.iter().map(|counter| counter.locations.len() + 1).sum();
    if total > MAX_LOCATIONS {
        lines.push("to list counters and ids, use `--as triples`".to_owned());
    } else {
        lines.push(
            "vectors list the agent's counters (all counters in “together”); more than 8 are shown by name: pcK=…".to_owned(),
        );
        for (id, counter) in structure.counters.enumerate() {
            lines.push(format!("pc{}: {}", id.index(), counter.name));
            for (location, about) in counter.locations.enumerate() {
                lines.push(format!("    {} = {}", offered(structure, id, location), about.name));
            }
        }
    }
    graph.note("legend", &lines, &[("shape", "note"), ("fontsize", "9"), ("color", "gray60")]);
}

/// Returns the title of an agent's cluster: its name or, if the name is a long term, its counter and a prefix
/// of the term.
fn title(name: &str, counters: &[usize]) -> String {
    let is_word = name.chars().all(|letter| letter.is_alphanumeric() || matches!(letter, '_' | '#'));
    match counters.first() {
        Some(first) if !is_word && name.chars().count() > MAX_TITLE_LENGTH => {
            format!("pc{first}: {}…", name.chars().take(MAX_TITLE_LENGTH - 1).collect::<String>())
        }
        _ => name.to_owned(),
    }
}
