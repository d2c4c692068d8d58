//! The picture of a rewriting tree. Each node shows its rule and the components that it creates.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_picture::canvas::{Anchor, Canvas, corner_radius};
use paramcheck_picture::font::{self, Font};
use paramcheck_picture::geometry::{Area, Curve, Point, point};
use paramcheck_picture::layout::{self, TreeNode};
use paramcheck_picture::palette::{self, FAINT, INK, WHITE};
use paramcheck_picture::{Bound, TooLarge};
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::counts::plural;

use super::repetitions::{self, ellipsis};
use super::{Scene, architecture, component_key, with_state};

pub(super) const NODES: Bound = Bound { things: "nodes in the tree", max: 500, help: architecture::HELP };
/// A tree with at most this number of nodes is always drawn in full.
const MAX_UNABRIDGED: usize = 12;
const NAME: Font = Font::plain(11.5);
/// The height of the line that names the rule.
const HEAD: f64 = 24.0;
/// The height of a component's row.
const ROW: f64 = 21.0;

/// Paths through a tree, each of which is drawn in its own color.
#[derive(Default)]
pub(super) struct Overlay {
    pub(super) paths: Vec<Vec<Stop>>,
    pub(super) caption: Vec<String>,
}

/// A node on a path, with a line for its box.
pub(super) struct Stop {
    pub(super) node: usize,
    pub(super) text: String,
}

/// The box of one node, or of several omitted ones.
struct NodeBox<'a> {
    /// The nodes. There are several only if they are omitted.
    nodes: Vec<usize>,
    rule: &'a str,
    components: Vec<Row>,
    /// The lines of the paths through the node, with their colors.
    stops: Vec<(&'a str, &'static str)>,
    children: Vec<usize>,
}

/// A component in a box.
struct Row {
    id: ComponentId,
    /// The text with long names shortened.
    shown: String,
    full: String,
}

/// Draws the tree of a scene in its initial state.
pub(super) fn draw(scene: Scene<'_>, is_full: bool, overlay: &Overlay) -> Result<String, TooLarge> {
    assert!(is_full || overlay.paths.is_empty(), "each node of a path needs its own box");
    let mut boxes = boxes(scene, is_full);
    let paths = overlay.paths.iter().zip(palette::FRAMES.into_iter().cycle());
    for (path, color) in paths.clone() {
        for stop in path {
            boxes[stop.node].stops.push((&stop.text, color));
        }
    }
    NODES.check(boxes.len())?;

    let areas = areas(&boxes);
    let mut canvas = Canvas::default();
    for (node, area) in boxes.iter().zip(&areas) {
        for child in node.children.iter().map(|&child| areas[child]) {
            let line =
                Curve::straight(point(area.center.x, area.bottom()), point(child.center.x, child.top()));
            canvas.line(line, 1.2, INK);
        }
    }
    for (number, (path, color)) in paths.enumerate() {
        // Paths run beside the edges, on alternating sides.
        let offset = (number / 2 + 1) as f64 * if number % 2 == 0 { -12.0 } else { 12.0 };
        for (from, to) in path.iter().map(|stop| areas[stop.node]).tuple_windows() {
            let (start, end) =
                if from.top() < to.top() { (from.bottom(), to.top()) } else { (from.top(), to.bottom()) };
            let line =
                Curve::straight(point(from.center.x + offset, start), point(to.center.x + offset, end));
            canvas.dashed(line, 1.8, color);
            canvas.arrowhead(line.at(1.0), line.direction(1.0), color);
        }
    }

    boxes.iter().zip(areas).for_each(|(node, area)| node.draw(scene, area, &mut canvas));
    let components = plural(scene.net.components().len(), "component");
    canvas.note(&format!("{}, {components}", plural(scene.tree.nodes.len(), "node")), 24.0);
    if !overlay.caption.is_empty() {
        canvas.caption(&overlay.caption, false);
    }
    Ok(canvas.finish(&format!("{}: a rewriting tree", scene.system.name())))
}

fn boxes(scene: Scene<'_>, is_full: bool) -> Vec<NodeBox<'_>> {
    let Scene { system, tree, net, .. } = scene;
    let groups = if is_full || tree.nodes.len() <= MAX_UNABRIDGED {
        vec![None; tree.nodes.len()]
    } else {
        repetitions::omitted(tree, |node| &tree.nodes[node].initial)
    };
    let (boxes, box_of) = repetitions::into_boxes(groups.into_iter());
    let node_box = |(index, nodes): (usize, Vec<usize>)| {
        let rule = &system.rules[tree.nodes[nodes[0]].rule];
        let children = nodes.iter().flat_map(|&node| &tree.nodes[node].children).map(|&child| box_of[child]);
        let rows = rule.instance_atoms().enumerate().filter_map(|(position, atom)| {
            let id = net.component_at(nodes[0], position)?;
            let component = &net.components()[id];
            let names = [&component.name, &rule.variables[atom.variable].name, scene.state_name(id)];
            let text =
                |[name, variable, state]: [String; 3]| with_state(&format!("{name}({variable})"), &state);
            Some(Row { id, shown: text(names.map(font::shortened)), full: text(names.map(str::to_owned)) })
        });
        NodeBox {
            rule: &rule.label,
            components: if nodes.len() == 1 { rows.collect() } else { Vec::new() },
            stops: Vec::new(),
            children: children.filter(|&child| child != index).collect(),
            nodes,
        }
    };
    boxes.into_iter().enumerate().map(node_box).collect()
}

/// Positions the boxes. The boxes of one level are aligned at their tops.
fn areas(boxes: &[NodeBox<'_>]) -> Vec<Area> {
    let sizes: Vec<Point> = boxes.iter().map(NodeBox::size).collect();
    let nodes = boxes
        .iter()
        .zip(&sizes)
        .map(|(node, size)| TreeNode { width: size.x, children: node.children.clone() });
    let positions = layout::tree(&nodes.collect::<Vec<_>>(), 22.0, 1.0);
    let level = |position: &Point| position.y.round() as usize;
    let mut heights = vec![0.0_f64; boxes.len()];
    for (position, size) in positions.iter().zip(&sizes) {
        heights[level(position)] = size.y.max(heights[level(position)]);
    }
    let top = |position: &Point| heights[..level(position)].iter().map(|height| height + 30.0).sum::<f64>();
    positions
        .iter()
        .zip(sizes)
        .map(|(at, size)| Area::new(point(at.x, top(at) + size.y / 2.0), size))
        .collect()
}

impl NodeBox<'_> {
    fn size(&self) -> Point {
        if self.nodes.len() > 1 {
            let width = Font::HEADING.width(&ellipsis(self.nodes.len())).max(NAME.name_width(self.rule));
            return point(width + 18.0, HEAD + ROW - 4.0);
        }
        let components = NAME.max_width(self.components.iter().map(|row| &row.shown));
        let stops = Font::HEADING.max_width(self.stops.iter().map(|(text, _)| font::shortened(text)));
        let rows = components.max(stops) + 14.0;
        let count = self.components.len() + self.stops.len();
        let height = HEAD + ROW * count as f64 + if count == 0 { 0.0 } else { 5.0 };
        point(rows.max(Font::HEADING.name_width(self.rule) + 18.0), height)
    }

    fn draw(&self, scene: Scene<'_>, area: Area, canvas: &mut Canvas) {
        let mut keys = vec![format!("node-{}", self.nodes[0])];
        keys.extend(self.components.iter().map(|row| component_key(row.id)));
        if self.nodes.len() > 1 {
            canvas.begin_keyed("left-out", &keys.join(" "), self.rule);
            canvas.framed(area, 12.0, WHITE, 1.0, FAINT);
            canvas.text(
                &ellipsis(self.nodes.len()),
                area.center - point(0.0, 3.0),
                Anchor::Middle,
                Font::HEADING,
            );
            canvas.name(self.rule, area.center + point(0.0, 12.5), Anchor::Middle, NAME.colored(FAINT));
        } else {
            canvas.begin_keyed("node", &keys.join(" "), self.rule);
            canvas.rectangle(area, 5.0, WHITE, 1.3);
            canvas.name(self.rule, point(area.center.x, area.top() + 16.5), Anchor::Middle, Font::HEADING);
        }
        for (number, Row { id, shown, full }) in self.components.iter().enumerate() {
            let component = &scene.net.components()[*id];
            let center = point(area.center.x, area.top() + HEAD + ROW * (number as f64 + 0.5));
            let chip = Area::new(center, point(area.half.x * 2.0 - 8.0, ROW - 4.0));
            let radius = corner_radius(component.component_type.index(), chip);
            canvas.rectangle(chip, radius, palette::state(scene.marking[*id].index()), 0.8);
            canvas.abbreviation(shown, full, center + point(0.0, 4.0), Anchor::Middle, NAME);
        }
        for (number, (text, color)) in (self.components.len()..).zip(&self.stops) {
            let baseline = point(area.center.x, area.top() + HEAD + ROW * (number as f64 + 0.5) + 4.0);
            canvas.name(text, baseline, Anchor::Middle, Font::HEADING.colored(color));
        }
        canvas.end();
    }
}
