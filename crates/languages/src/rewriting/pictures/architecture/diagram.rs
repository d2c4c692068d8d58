//! The boxes and wires of an architecture, before they are positioned.
//!
//! The middle of a long repetition becomes one box, and the wires to its components are merged.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_nets::instance::net::ComponentId;
use paramcheck_picture::font;
use paramcheck_text::index::Idx;
use rustc_hash::{FxHashMap, FxHashSet};

use super::variables::Rows;
use crate::rewriting::pictures::{Scene, View, repetitions};

/// An instance with at most this number of components is always drawn in full.
const MAX_UNABRIDGED: usize = 20;
/// The maximum number of wires with the same ports at one box that are labeled individually.
const MAX_REPEATED_LABELS: usize = 9;
/// The lower maximum that applies if several boxes exceed it, because their wires then cross.
const MAX_REPEATED_LABELS_AT_HUBS: usize = 2;

/// All interactions and links among the same components.
#[derive(Default)]
pub(in crate::rewriting::pictures) struct Link<'a> {
    /// The components, in ascending order.
    pub participants: Vec<ComponentId>,
    /// For each interaction, the port of each participant.
    pub ports: Vec<Vec<&'a str>>,
    /// The name and the last argument of each link.
    relations: Vec<(&'a str, ComponentId)>,
    /// The text of each link and interaction.
    pub descriptions: Vec<String>,
    is_enabled: bool,
    /// Whether one of the interactions is not part of a link, so that only its ports can label it.
    has_unnamed: bool,
}

/// The interactions and links of an instance, grouped by their participants.
pub(in crate::rewriting::pictures) fn links(scene: Scene<'_>) -> Vec<Link<'_>> {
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
            links[position].relations.extend(arguments.last().map(|&last| (name, last)));
            links[position].descriptions.push(instance.link_name(name, arguments));
        }
    }
    for (id, transition) in net.transitions().enumerate() {
        if transition.interaction.is_none() || protocol.is_some_and(|instance| instance.is_marker(transition))
        {
            continue;
        }
        let ends = transition.moves.iter().map(|part| {
            let port = scene.type_of(part.component).transitions[part.transition].port;
            (part.component, port.map_or("", |port| system.ports[port].as_str()))
        });
        let (participants, ports): (Vec<_>, Vec<_>) = ends.sorted().unzip();
        let position = position(&mut links, participants);
        let link = &mut links[position];
        link.is_enabled |= protocol.is_none() && net.is_enabled(id, marking);
        let named = transition
            .interaction
            .and_then(|own| system.rules[transition.rule].interactions[own].link.as_ref());
        match named.filter(|_| protocol.is_none()) {
            Some(named) => {
                let relation = (named.name.as_str(), transition.moves[named.last].component);
                link.relations.extend((!link.relations.contains(&relation)).then_some(relation));
            }
            None => link.has_unnamed = true,
        }
        // An interaction has several transitions if one of its ports labels several transitions.
        if !link.ports.contains(&ports) {
            link.ports.push(ports);
            let rule = &system.rules[transition.rule].label;
            link.descriptions.push(format!("{rule}: {}", net.transition_name(system, id)));
        }
    }
    links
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
                let own = (0..tree.nodes[node].initial.len()).filter_map(|atom| net.component_at(node, atom));
                // An annotated component differs from all others, so it is never omitted.
                let identity = |id: ComponentId| if annotated.contains(&id) { id.index() + 1 } else { 0 };
                let values = |id| {
                    valuation
                        .map(|own| own.slots(Some(id)).iter().map(|slot| &own.values[*slot]).collect_vec())
                };
                own.map(|id| (identity(id), marking[id], values(id))).collect_vec()
            });
        }
        let group_of = |id: ComponentId| groups[net.components()[id].node];
        let (members, box_of) = repetitions::into_boxes(net.components().indices().map(group_of));
        let boxes = members.into_iter().map(|members| {
            let component = ComponentId::new(members[0]);
            let omitted = members.into_iter().map(ComponentId::new).filter(|&id| group_of(id).is_some());
            let rows = Rows::new(valuation.filter(|_| group_of(component).is_none()), Some(component), view);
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
        for mut link in links(self.scene) {
            let ends = link.participants.iter().map(|id| self.box_of[id.index()]).collect_vec();
            if ends.iter().all(|&end| self.boxes[end].omitted.is_empty()) {
                // A wire shows either the names of its links or its ports, except in a protocol, which has both.
                if self.scene.valuation.is_none() {
                    if link.has_unnamed || ends.len() == 1 {
                        link.relations.clear()
                    } else {
                        link.ports.clear()
                    }
                }
                let relation =
                    |&(name, last): &(&str, ComponentId)| (font::shortened(name), self.box_of[last.index()]);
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
                let (ports, tooltip) = ((0..ends.len()).map(label).collect(), link.descriptions.join("\n"));
                self.wires.push(Wire {
                    ends,
                    ports,
                    links,
                    tooltip,
                    is_enabled: link.is_enabled,
                    is_summary: false,
                });
                continue;
            }
            let ends = ends.into_iter().sorted().dedup().collect_vec();
            if ends.len() > 1 {
                let (position, count) = summaries.entry(ends.clone()).or_insert_with(|| {
                    self.wires.push(Wire { ends, is_summary: true, ..Wire::default() });
                    (self.wires.len() - 1, 0)
                });
                *count += link.ports.len();
                self.wires[*position].is_enabled |= link.is_enabled;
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
