//! The boxes and wires of an architecture, before they are positioned.
//!
//! The middle of a long repetition becomes one box, and the wires to its components are merged.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_picture::font;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::counts::plural;
use rustc_hash::{FxHashMap, FxHashSet};

use super::variables::Rows;
use crate::pictures::{Scene, View, interaction_key, repetitions};

/// An instance with at most this number of components is always drawn in full.
const MAX_UNABRIDGED: usize = 20;
/// The maximum number of wires with the same ports at one box that are labeled individually.
const MAX_REPEATED_LABELS: usize = 9;
/// The lower maximum that applies if several boxes exceed it, because their wires then cross.
const MAX_REPEATED_LABELS_AT_HUBS: usize = 2;

/// All interactions and links among the same components.
#[derive(Default)]
pub(in crate::pictures) struct Link<'a> {
    /// The components, in ascending order.
    pub participants: Vec<ComponentId>,
    /// For each interaction, the port of each participant.
    pub ports: Vec<Vec<&'a str>>,
    relations: Vec<Relation<'a>>,
    /// The interactions of the same links among fewer components.
    parts: Vec<Part<'a>>,
    /// The text of each link and interaction.
    pub descriptions: Vec<String>,
    /// Whether one of the interactions is not part of a link, so that only its ports can label it.
    has_unnamed: bool,
    is_unnamed_enabled: bool,
}

/// The interactions of a named link among certain components.
struct Relation<'a> {
    name: &'a str,
    /// The component that comes last among the arguments.
    last: ComponentId,
    descriptions: Vec<String>,
    is_enabled: bool,
}

struct Part<'a> {
    participants: Vec<ComponentId>,
    relation: Relation<'a>,
}

impl Link<'_> {
    fn all_relations(&self) -> impl Iterator<Item = &Relation<'_>> {
        self.relations.iter().chain(self.parts.iter().map(|part| &part.relation))
    }

    fn is_enabled(&self) -> bool {
        self.is_unnamed_enabled || self.all_relations().any(|relation| relation.is_enabled)
    }

    fn keys(&self) -> String {
        let sets = self.parts.iter().map(|part| &part.participants);
        [&self.participants].into_iter().chain(sets).map(|set| interaction_key(set.iter().copied())).join(" ")
    }

    fn tooltip(&self) -> String {
        let parts = self.parts.iter().flat_map(|part| &part.relation.descriptions);
        self.descriptions.iter().chain(parts).join("\n")
    }
}

/// The interactions and links of an instance, grouped by their participants.
pub(in crate::pictures) fn links(scene: Scene<'_>) -> Vec<Link<'_>> {
    let Scene { system, net, marking, .. } = scene;
    let mut positions: FxHashMap<Vec<ComponentId>, usize> = FxHashMap::default();
    let mut links: Vec<Link<'_>> = Vec::new();
    let mut position = |links: &mut Vec<_>, participants: Vec<ComponentId>| {
        *positions.entry(participants.clone()).or_insert_with(|| {
            links.push(Link { participants, ..Link::default() });
            links.len() - 1
        })
    };
    let protocol = scene.valuation.map(|valuation| valuation.instance);
    if let Some(instance) = protocol {
        for (name, arguments) in instance.linked() {
            let position = position(&mut links, arguments.iter().copied().sorted().collect());
            links[position].relations.extend(arguments.last().map(|&last| Relation {
                name,
                last,
                descriptions: Vec::new(),
                is_enabled: false,
            }));
            links[position].descriptions.push(instance.link_name(name, arguments));
        }
    }
    for (id, transition) in net.transitions().enumerate() {
        if transition.interaction.is_none() {
            continue;
        }
        let ends = transition.moves.iter().map(|part| {
            let port = scene.type_of(part.component).transitions[part.transition].port;
            (part.component, port.map_or("", |port| system.ports[port].as_str()))
        });
        let (participants, ports): (Vec<_>, Vec<_>) = ends.sorted().unzip();
        let position = position(&mut links, participants);
        let link = &mut links[position];
        let is_enabled = protocol.is_none() && net.is_enabled(id, marking);
        // An interaction has several transitions if one of its ports labels several transitions.
        let description = (!link.ports.contains(&ports)).then(|| {
            link.ports.push(ports);
            format!("{}: {}", system.rules[transition.rule].label, net.transition_name(system, id))
        });
        link.descriptions.extend(description.clone());
        let named = transition
            .interaction
            .and_then(|id| system.rules[transition.rule].interactions[id].link.as_ref());
        match named {
            Some(named) if protocol.is_none() => {
                let name = named.name.as_str();
                let last = transition.moves[named.last].component;
                let known = link.relations.iter().position(|other| (other.name, other.last) == (name, last));
                let index = known.unwrap_or_else(|| {
                    link.relations.push(Relation { name, last, descriptions: Vec::new(), is_enabled });
                    link.relations.len() - 1
                });
                link.relations[index].is_enabled |= is_enabled;
                link.relations[index].descriptions.extend(description);
            }
            _ => {
                link.has_unnamed = true;
                link.is_unnamed_enabled |= is_enabled;
            }
        }
    }
    links
}

/// Makes each use of a link one wire: an interaction among some of its arguments joins the widest one.
fn join_parts(links: &mut Vec<Link<'_>>) {
    let mut wide: FxHashMap<(&str, ComponentId), Vec<usize>> = FxHashMap::default();
    for (index, link) in links.iter().enumerate().filter(|(_, link)| !link.has_unnamed) {
        for (relation, &member) in link.relations.iter().cartesian_product(&link.participants) {
            wide.entry((relation.name, member)).or_default().push(index);
        }
    }
    for index in (0..links.len()).filter(|&index| !links[index].has_unnamed).collect_vec() {
        let participants = links[index].participants.clone();
        for relation in std::mem::take(&mut links[index].relations) {
            let candidates = wide[&(relation.name, relation.last)].iter().copied();
            let supersets = candidates
                .filter(|&other| participants.iter().all(|id| links[other].participants.contains(id)));
            match supersets
                .max_by_key(|&other| links[other].participants.len())
                .filter(|&other| other != index)
            {
                Some(widest) => {
                    links[widest].parts.push(Part { participants: participants.clone(), relation })
                }
                None => links[index].relations.push(relation),
            }
        }
    }
    links.retain(|link| link.has_unnamed || !link.relations.is_empty());
}

/// The box of one component, or of several omitted ones.
pub(super) struct ComponentBox {
    /// The component, or the first of the omitted ones.
    pub component: ComponentId,
    pub omitted: Vec<ComponentId>,
    /// The unary links, and the labels that many wires share, as in `lock ×12`.
    pub shared_labels: Vec<String>,
    pub rows: Rows,
}

#[derive(Default)]
pub(super) struct Wire {
    /// The boxes that the wire connects.
    pub ends: Vec<usize>,
    /// The lines of the label at each end.
    pub ports: Vec<Vec<String>>,
    /// The name of each link, with the box of its last argument.
    pub links: Vec<(String, usize)>,
    /// The keys by which the web page highlights the wire.
    pub keys: String,
    pub tooltip: String,
    pub is_enabled: bool,
    /// Whether the wire summarizes the interactions with omitted components.
    pub is_summary: bool,
}

pub(super) struct Diagram<'a> {
    pub scene: Scene<'a>,
    pub view: &'a View,
    pub boxes: Vec<ComponentBox>,
    /// The box of each component.
    pub box_of: Vec<usize>,
    pub wires: Vec<Wire>,
    /// The shared variables.
    pub shared: Rows,
}

impl<'a> Diagram<'a> {
    pub(super) fn new(scene: Scene<'a>, view: &'a View) -> Self {
        let Scene { tree, net, marking, valuation, .. } = scene;
        let mut groups = vec![None; tree.nodes.len()];
        if !view.is_full && net.components().len() > MAX_UNABRIDGED {
            let targets =
                valuation.iter().flat_map(|valuation| &valuation.pointers).map(|pointer| &pointer.target);
            let annotated: FxHashSet<_> =
                view.chips.iter().map(|chip| &chip.component).chain(&view.marked).chain(targets).collect();
            groups = repetitions::omitted(tree, |node| {
                let created =
                    (0..tree.nodes[node].initial.len()).filter_map(|atom| net.component_at(node, atom));
                // An annotated component differs from all others, so it is never omitted.
                let identity = |id: ComponentId| if annotated.contains(&id) { id.index() + 1 } else { 0 };
                let values = |id| {
                    valuation.map(|valuation| {
                        valuation.slots(Some(id)).iter().map(|slot| &valuation.values[*slot]).collect_vec()
                    })
                };
                created.map(|id| (identity(id), marking[id], values(id))).collect_vec()
            });
        }
        let group_of = |id: ComponentId| groups[net.components()[id].node];
        let (members, box_of) = repetitions::into_boxes(net.components().indices().map(group_of));
        let boxes = members.into_iter().map(|members| {
            let component = ComponentId::new(members[0]);
            let omitted = members.into_iter().map(ComponentId::new).filter(|&id| group_of(id).is_some());
            let shown = if group_of(component).is_none() { valuation } else { None };
            let rows = Rows::new(shown, Some(component), view);
            ComponentBox { component, omitted: omitted.collect(), shared_labels: Vec::new(), rows }
        });
        let shared = Rows::new(valuation, None, view);
        let mut diagram = Diagram { scene, view, boxes: boxes.collect(), box_of, wires: Vec::new(), shared };
        diagram.add_wires();
        diagram.share_labels();
        diagram
    }

    fn add_wires(&mut self) {
        // For each set of ends, the summary wire and the number of interactions that it represents.
        let mut summaries: FxHashMap<Vec<usize>, (usize, usize)> = FxHashMap::default();
        let mut all = links(self.scene);
        if self.scene.valuation.is_none() {
            join_parts(&mut all);
        }
        for mut link in all {
            let ends = link.participants.iter().map(|id| self.box_of[id.index()]).collect_vec();
            let keys = link.keys();
            let tooltip = link.tooltip();
            let is_enabled = link.is_enabled();
            if ends.iter().all(|&end| self.boxes[end].omitted.is_empty()) {
                // A wire shows either the names of its links or its ports, except in a protocol, which has both.
                if self.scene.valuation.is_none() {
                    if link.has_unnamed || ends.len() == 1 {
                        link.relations.clear()
                    } else {
                        link.ports.clear()
                    }
                }
                let relation = |relation: &Relation<'_>| {
                    (font::shortened(relation.name), self.box_of[relation.last.index()])
                };
                let mut links = link.relations.iter().map(relation).collect_vec();
                if let [only] = ends[..] {
                    self.boxes[only].shared_labels.extend(links.drain(..).map(|(name, _)| name));
                    if link.ports.is_empty() {
                        continue;
                    }
                }
                let label = |end: usize| {
                    let ports = link.ports.iter().map(|ports| ports[end]);
                    let count = if ports.clone().all_equal() { 1 } else { link.ports.len() };
                    ports.take(count).map(font::shortened).collect()
                };
                let ports = (0..ends.len()).map(label).collect();
                self.wires.push(Wire { ends, ports, links, tooltip, keys, is_enabled, is_summary: false });
                continue;
            }
            let ends = ends.into_iter().sorted().dedup().collect_vec();
            if ends.len() > 1 {
                let (position, count) = summaries.entry(ends.clone()).or_insert_with(|| {
                    self.wires.push(Wire { ends, is_summary: true, ..Wire::default() });
                    (self.wires.len() - 1, 0)
                });
                *count += link.ports.len() + link.parts.len();
                self.wires[*position].is_enabled |= is_enabled;
                self.wires[*position].tooltip =
                    if *count > 0 { plural(*count, "interaction") } else { String::new() };
            }
        }
    }

    /// Moves labels that many wires share at the same box into that box.
    fn share_labels(&mut self) {
        let mut counts: BTreeMap<(usize, Vec<String>), usize> = BTreeMap::new();
        for (&end, ports) in self.wires.iter().flat_map(|wire| wire.ends.iter().zip(&wire.ports)) {
            *counts.entry((end, ports.clone())).or_default() += 1;
        }
        counts.retain(|(_, ports), count| !ports.is_empty() && *count > MAX_REPEATED_LABELS_AT_HUBS);
        if counts.keys().map(|(end, _)| end).all_equal() {
            counts.retain(|_, count| *count > MAX_REPEATED_LABELS);
        }
        for (&end, ports) in self.wires.iter_mut().flat_map(|wire| wire.ends.iter().zip(&mut wire.ports)) {
            if counts.contains_key(&(end, ports.clone())) {
                ports.clear();
            }
        }
        for ((end, ports), count) in counts {
            self.boxes[end].shared_labels.push(format!("{} ×{count}", ports.join(", ")));
        }
    }
}
