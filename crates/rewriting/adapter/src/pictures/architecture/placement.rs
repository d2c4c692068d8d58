//! Placement of the boxes and junctions of an architecture. Several layouts are tried, and the least
//! cluttered is chosen.

use itertools::Itertools;
use paramcheck_picture::font::Font;
use paramcheck_picture::geometry::{Area, Point, point};
use paramcheck_picture::layout::{self, Edge, Graph, TreeNode};

use super::diagram::{Diagram, Wire};
use super::waits;

/// The minimum visible length of a wire.
const GAP: f64 = 64.0;
/// The width at which a row of a small grid wraps. Such a grid is still legible on a phone.
const GRID_WIDTH: f64 = 500.0;

pub(super) struct Placement {
    /// The areas of the boxes, followed by the areas of the junctions.
    pub areas: Vec<Area>,
    /// For each wire, the index of its junction in `areas`, if it has one.
    pub junctions: Vec<Option<usize>>,
}

fn label_width(wire: &Wire) -> f64 {
    Font::LABEL.max_width(wire.ports.iter().flatten().chain(wire.links.iter().map(|(name, _)| name)))
}

/// The length that the arrow of a wait needs for its label, or 0 if there is none.
fn wait_length(diagram: &Diagram<'_>) -> f64 {
    let arrows = diagram.view.waits.iter().filter(|wait| !wait.awaited.is_empty());
    let width = Font::LABEL.max_width(arrows.map(waits::label));
    if width > 0.0 { width.max(GAP) + GAP / 2.0 } else { 0.0 }
}

impl Placement {
    pub(super) fn new(diagram: &Diagram<'_>, sizes: Vec<Point>) -> Self {
        // In `boxes`, a wire is a clique. In `whole`, it is a star around its junction.
        let mut boxes = Graph { sizes, edges: Vec::new() };
        let mut whole = boxes.clone();
        let mut junctions = Vec::new();
        let wait_length = wait_length(diagram);
        for wire in &diagram.wires {
            let ends = &wire.ends;
            let gap = (GAP + label_width(wire)).max(wait_length);
            boxes.edges.extend(ends.iter().array_combinations().map(|[&to, &from]| Edge { from, to, gap }));
            if let [from, to] = ends[..] {
                whole.edges.push(Edge { from, to, gap });
                junctions.push(None);
            } else {
                let to = whole.sizes.len();
                whole.sizes.push(point(8.0, 8.0));
                whole.edges.extend(ends.iter().map(|&from| Edge { from, to, gap: gap * 0.55 }));
                junctions.push(Some(to));
            }
        }
        Placement { areas: whole.areas(&best_layout(diagram, &boxes, &whole)), junctions }
    }

    /// Places boxes that have no wires in a grid. Each component type starts a new row.
    pub(super) fn grid(diagram: &Diagram<'_>, sizes: &[Point]) -> Self {
        let mut slots = diagram.boxes.iter().flat_map(|item| &item.rows.slots);
        let has_references = diagram.scene.valuation.is_some_and(|valuation| {
            slots.any(|slot| valuation.instance.slot_type(*slot).component().is_some())
        });
        let gap = GAP * if has_references { 0.75 } else { 0.4 };
        let gap = gap.max(wait_length(diagram));
        // A large grid is about twice as wide as it is high.
        let surface: f64 = sizes.iter().map(|size| (size.x + gap) * (size.y + gap)).sum();
        let width = GRID_WIDTH.max((2.0 * surface).sqrt());

        let type_of =
            |index: &usize| diagram.scene.net.components()[diagram.boxes[*index].component].component_type;
        let order = (0..sizes.len()).sorted_by_key(type_of).collect_vec();
        let mut areas = vec![Area::default(); sizes.len()];
        let mut top = 0.0;
        for members in order.chunk_by(|first, second| type_of(first) == type_of(second)) {
            let subgraph =
                Graph { sizes: members.iter().map(|&index| sizes[index]).collect(), edges: Vec::new() };
            let cell = subgraph.max_size() + point(gap, gap);
            let rows = members.len().div_ceil((width / cell.x).max(1.0) as usize);
            let columns = members.len().div_ceil(rows);
            for row in members.chunks(columns) {
                for (column, &index) in row.iter().enumerate() {
                    let x = cell.x * (column as f64 - (columns - 1) as f64 / 2.0);
                    areas[index] = Area::new(point(x, top + sizes[index].y / 2.0), sizes[index]);
                }
                top += cell.y;
            }
        }
        Placement { areas, junctions: Vec::new() }
    }
}

fn best_layout(diagram: &Diagram<'_>, boxes: &Graph, whole: &Graph) -> Vec<Point> {
    let widest = diagram.wires.iter().map(label_width).fold(0.0, f64::max);
    let tallest = diagram.wires.iter().flat_map(|wire| &wire.ports).map(Vec::len).max().unwrap_or(0);
    let room = GAP + (widest - 32.0).max(0.0) + 11.0 * tallest.saturating_sub(1) as f64;
    let room = room.max(wait_length(diagram));
    let has_junctions = whole.sizes.len() > boxes.sizes.len();
    if !has_junctions && let Some(positions) = layout::snake(boxes, room) {
        return positions;
    }
    let free = &layout::stress(whole)[..boxes.sizes.len()];
    // Junctions lie between the boxes, and their labels need room.
    let extra = if has_junctions { 22.0 } else { 0.0 };
    let circle = layout::circle(boxes, free, room + extra);
    let hubs = layout::two_hubs(boxes);
    let level = boxes.max_size().y + room.max(34.0 * tallest as f64 + 10.0);
    let is_ring = circle.as_ref().is_some_and(|circle| circle.is_ring);
    let top_down = |level| if is_ring { None } else { hierarchy(diagram, boxes, point(room * 0.7, level)) };
    let by_type = if hubs.is_none() { rows_by_type(diagram, boxes, room) } else { None };
    let has_variables = diagram.scene.valuation.is_some();
    // Each layout has a weight for its clutter. The hierarchy shows the structure best, so its clutter counts
    // less.
    let candidates = [
        (top_down(level), 0.1),
        // Boxes with variables are tall, so the wires to distant children must be steeper to pass their siblings.
        (if has_variables { top_down(level * 2.0) } else { None }, 0.1),
        (if has_variables { top_down(level * 3.0) } else { None }, 0.1),
        (hubs.and_then(|hubs| layout::between_hubs(boxes, hubs, room * 0.7 + extra)), 1.0),
        (circle.map(|circle| circle.positions), 1.0),
        (by_type, 1.0),
        (Some(layout::spread(boxes, free, room * 0.5)), 1.0),
    ];
    let mut least = f64::INFINITY;
    let mut best = Vec::new();
    for (positions, weight) in candidates {
        let Some(mut positions) = positions else { continue };
        layout::place_junctions(whole, &mut positions);
        let cost = layout::clutter(whole, &positions) * weight;
        // Among nearly equal layouts, the first wins.
        if best.is_empty() || cost + 0.05 < least {
            (least, best) = (cost, positions);
        }
    }
    best
}

/// A top-down layout that follows the rewriting tree, or `None` if it would be a chain or nearly a star.
///
/// To find a component's parent, walk up from its tree node to the first node that creates one of its
/// neighbors. The parent is the first such neighbor. The rules of a protocol's `system tree` create neighbors in
/// sibling nodes, so there the parent is the only earlier neighbor.
fn hierarchy(diagram: &Diagram<'_>, boxes: &Graph, gap: Point) -> Option<Vec<Point>> {
    let tree = diagram.scene.tree;
    let count = boxes.sizes.len();
    let mut tree_parents = vec![None; tree.nodes.len()];
    for (index, node) in tree.nodes.iter().enumerate() {
        node.children.iter().for_each(|&child| tree_parents[child] = Some(index));
    }
    let tree_node = |index: usize| diagram.scene.net.components()[diagram.boxes[index].component].node;
    // Node 0 is an invisible root above the boxes that have no parent.
    let mut nodes = vec![TreeNode::default(); count + 1];
    for (index, neighbors) in boxes.neighbors().iter().enumerate() {
        let mut ancestors = std::iter::successors(Some(tree_node(index)), |&node| tree_parents[node]);
        let parent = ancestors
            .find_map(|node| neighbors.iter().find(|&&other| other < index && tree_node(other) == node));
        let only_earlier = neighbors.iter().filter(|&&other| other < index).exactly_one().ok();
        let parent = if diagram.scene.valuation.is_some() { parent.or(only_earlier) } else { parent };
        nodes[index + 1].width = boxes.sizes[index].x;
        nodes[parent.map_or(0, |parent| parent + 1)].children.push(index + 1);
    }
    let degree = nodes[1..].iter().map(|node| node.children.len()).max()?;
    // The links of a protocol have a direction, so only a proper star looks better around its center.
    let max_degree = if diagram.scene.valuation.is_some() { count.saturating_sub(2) } else { count / 2 };
    (2..=max_degree).contains(&degree).then(|| layout::tree(&nodes, gap.x, gap.y).split_off(1))
}

/// A layout with one row per component type. Returns `None` if there is only one type, or if a wire connects
/// two components of the same type.
fn rows_by_type(diagram: &Diagram<'_>, boxes: &Graph, room: f64) -> Option<Vec<Point>> {
    let components = diagram.scene.net.components();
    let type_of = |index: usize| components[diagram.boxes[index].component].component_type;
    let types = components.iter().map(|component| component.component_type).unique().sorted();
    if types.len() < 2 || boxes.edges.iter().any(|edge| type_of(edge.from) == type_of(edge.to)) {
        return None;
    }
    let mut positions = vec![Point::default(); boxes.sizes.len()];
    for (row, component_type) in types.enumerate() {
        let members = (0..positions.len()).filter(|&index| type_of(index) == component_type).collect_vec();
        let step = members.iter().map(|&index| boxes.sizes[index].x).fold(0.0, f64::max) + room;
        let middle = (members.len() as f64 - 1.0) / 2.0;
        let y = (boxes.max_size().y + room * 2.0) * row as f64;
        for (column, index) in members.into_iter().enumerate() {
            positions[index] = point(step * (column as f64 - middle), y);
        }
    }
    Some(positions)
}
