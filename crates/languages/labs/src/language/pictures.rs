//! Pictures of LAbS agents as automata: one for each agent type, and one for each operand of `||` in its
//! behavior.
//!
//! A state is a program location, and a transition is a triple with its guard and action. While operands run,
//! their parent stays in one state, which it leaves by `λ join`. Long guards and actions move to a legend,
//! numbered as in `emit --as triples`.

mod atlas;

pub(super) use atlas::Atlas;
use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, Failure, Output};
use paramcheck_picture::automata::{self, Automaton, JOIN, LegendEntry, State, Transition, parallel_name};
use paramcheck_picture::{Bound, undrawable};

use crate::program::Unsupported;
use crate::program::triples::{
    ComponentId, LocationId, MAX_TRIPLES, Structure, Texts, Triple, TripleId, counters, encode,
};
use crate::syntax::model::KindId;

/// The pictures that [`draw`] supports.
pub(super) const PICTURES: &[Output] = &[automata::OUTPUT];

const AUTOMATA: Bound = Bound { things: "agent types and operands", max: 60, help: automata::HELP };
/// The maximum length of an arrow's label. If any label is longer, all labels of its automaton move to the
/// legend.
const MAX_LABEL: usize = 30;

/// Draws the automata of a system.
pub(super) fn draw(
    picture: &str,
    texts: Texts<'_>,
    about: &About<'_>,
    budget: &Budget,
) -> Result<String, Failure> {
    automata::check_name(picture)?;
    let structures = encode(texts.system, budget).map_err(|reason| match reason {
        Unsupported::Stopped(stop) => Failure::Stopped(stop),
        _ => undrawable(
            format!("the agents have more than {MAX_TRIPLES} transitions"),
            "use fewer parallel processes within an agent",
        ),
    })?;
    if !about.as_dot {
        AUTOMATA.check(structures.iter().map(|structure| structure.components.len()).sum())?;
    }
    let mut all = Vec::new();
    for (kind, structure) in structures.enumerate() {
        let names = &counters(texts.system, kind, structure);
        all.extend(
            structure
                .components
                .indices()
                .map(|id| Part::new(structure, id).to_automaton(texts, kind, names)),
        );
    }
    let kinds = texts.system.kinds.iter().map(|kind| &kind.name).join(", ");
    Ok(automata::draw(&format!("{kinds}: agents"), &all, about.as_dot)?)
}

/// The reachable locations of an agent type or of one of its parallel operands.
struct Part<'a> {
    structure: &'a Structure,
    component: ComponentId,
    /// The location of each state. Initial states come first.
    locations: Vec<LocationId>,
    initial_count: usize,
    arrows: Vec<Arrow>,
}

struct Arrow {
    from: usize,
    to: usize,
    /// The triple, or `None` for a join.
    triple: Option<TripleId>,
}

/// The location of `component` after `triple`, if the triple moves that component.
fn target(triple: &Triple, component: ComponentId) -> Option<LocationId> {
    triple.exit.iter().find(|exit| exit.0 == component).map(|exit| exit.1)
}

impl<'a> Part<'a> {
    fn new(structure: &'a Structure, component: ComponentId) -> Self {
        let automaton = &structure.components[component];
        // The initial locations of an operand are the targets that its siblings' steps assign to it.
        let starts = structure
            .triples
            .iter()
            .filter(|triple| Some(triple.component) == automaton.parent && triple.acting != component);
        let mut locations = match automaton.parent {
            None => vec![structure.initial],
            Some(_) => starts.filter_map(|triple| target(triple, component)).sorted().dedup().collect(),
        };
        let initial_count = locations.len();
        let mut arrows = Vec::new();
        let mut from = 0;
        while let Some(location) = locations.get(from).map(|&id| &automaton.locations[id]) {
            let steps = location
                .offers
                .iter()
                .filter_map(|&id| Some((target(&structure.triples[id], component)?, Some(id))));
            for (next, triple) in steps.chain(location.joined.map(|joined| (joined, None))) {
                let to = locations.iter().position(|&known| known == next).unwrap_or_else(|| {
                    locations.push(next);
                    locations.len() - 1
                });
                arrows.push(Arrow { from, to, triple });
            }
            from += 1;
        }
        Part { structure, component, locations, initial_count, arrows }
    }

    /// Builds the automaton. `names` has the name of each component of the agent type.
    fn to_automaton(&self, texts: Texts<'_>, kind: KindId, names: &[String]) -> Automaton {
        let automaton = &self.structure.components[self.component];

        let describe = |id: TripleId| {
            let triple = &self.structure.triples[id];
            let guard = texts.guard(triple);
            let action = texts.action(triple);
            let text = if guard.is_empty() { action } else { format!("{guard} → {action}") };
            if triple.acting == triple.component {
                text
            } else {
                format!("{}: {text}", names[triple.acting.index()])
            }
        };

        let number = |id: TripleId| (id.index() + 1).to_string();
        let triples = self.arrows.iter().filter_map(|arrow| arrow.triple).sorted().dedup();
        let mut legend =
            triples.map(|id| LegendEntry { label: number(id), meaning: describe(id) }).collect_vec();
        if legend.iter().all(|entry| entry.meaning.chars().count() <= MAX_LABEL) {
            legend.clear();
        }

        let label = |id: TripleId| if legend.is_empty() { describe(id) } else { number(id) };
        let transitions = self.arrows.iter().map(|&Arrow { from, to, triple }| Transition {
            from,
            to,
            label: triple.map_or_else(|| JOIN.to_owned(), label),
        });

        let states = self.locations.iter().enumerate().map(|(index, &id)| {
            let location = &automaton.locations[id];
            let is_final = id.index() == 0;
            let (name, tooltip) = if location.joined.is_some() {
                let operands =
                    automaton.children.iter().map(|child| names[child.index()].clone()).collect_vec();
                (parallel_name(&operands), operands.join(" | "))
            } else if is_final {
                ("end".to_owned(), "terminated".to_owned())
            } else {
                (format!("s{}", index + 1), location.offers.iter().copied().map(describe).join("\n"))
            };
            State { name, tooltip, is_final }
        });

        Automaton {
            name: automaton
                .parent
                .map_or_else(|| texts.heading(kind), |_| names[self.component.index()].clone()),
            states: states.collect(),
            initial: (0..self.initial_count).collect(),
            transitions: transitions.collect(),
            legend,
            ..Automaton::default()
        }
    }
}
