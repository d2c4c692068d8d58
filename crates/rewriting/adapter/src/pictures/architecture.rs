//! The architecture of an instance: components are boxes, and interactions are the wires between them.
//!
//! A wire between two components is a line. Any other wire is a junction with a line to each participant.
//! Interactions among the same components share a wire. A link is labeled with its name, and has an arrowhead at
//! its last argument. Other interactions are labeled with their ports, in the same order at each
//! end. Enabled wires are thick. Internal transitions are not shown, and quantified interactions appear in a
//! [`table`] below the boxes.
//!
//! In a protocol, the boxes show [`variables`]. No wire is thick, because the architecture does not know the guards.
//!
//! [`diagram`] determines the boxes and wires, [`placement`] positions them, [`boxes`] draws the
//! components, [`waits`] draws the arrows of a deadlock, and [`legend`] explains the styles.

mod boxes;
mod diagram;
mod legend;
mod placement;
mod table;
mod variables;
mod waits;

use super::{Scene, View};
use diagram::Diagram;
pub(super) use diagram::links;
use paramcheck_picture::canvas::Canvas;
use paramcheck_picture::geometry::{Curve, Point, centroid};
use paramcheck_picture::labels::Labels;
use paramcheck_picture::palette::{FAINT, INK};
use paramcheck_picture::{Bound, MAX_COMPONENTS, TooLarge};
use paramcheck_text::counts::plural;
use placement::Placement;
use table::Table;
use waits::Arrows;

/// The advice for an instance that is too large to draw.
pub(super) const HELP: &str = "omit `--full`, draw a smaller instance, or write the picture for Graphviz with `--as dot`, which has no limit";
const COMPONENTS: Bound = Bound { things: "components", max: MAX_COMPONENTS, help: HELP };
const LINE_ENDS: Bound = Bound { things: "line endpoints", max: 300, help: HELP };
const VARIABLES: Bound = Bound { things: "variables", max: 2_000, help: HELP };
/// The widths of a wire with an enabled interaction and of any other, in pixels.
const THICK: f64 = 2.4;
const THIN: f64 = 1.1;
/// The distances by which the middle of a line may deviate from the straight line, in order of preference.
const BENDS: [f64; 11] = [0.0, 22.0, -22.0, 45.0, -45.0, 75.0, -75.0, 110.0, -110.0, 160.0, -160.0];

pub(super) fn draw(scene: Scene<'_>, view: &View) -> Result<String, TooLarge> {
    let diagram = Diagram::new(scene, view);
    COMPONENTS.check(diagram.boxes.len())?;
    LINE_ENDS.check(diagram.wires.iter().map(|wire| wire.ends.len()).sum())?;
    VARIABLES.check(
        diagram
            .boxes
            .iter()
            .map(|item| &item.rows)
            .chain([&diagram.shared])
            .map(|rows| rows.slots.len())
            .sum(),
    )?;

    let mut table = Table::new(&diagram)?;
    let sizes: Vec<Point> = diagram.boxes.iter().map(|item| diagram.box_size(item)).collect();
    let placement = match &mut table {
        Some(table) if diagram.wires.is_empty() => {
            Placement { areas: table.replace_headings(&sizes), junctions: Vec::new() }
        }
        None if diagram.wires.is_empty() => Placement::grid(&diagram, &sizes),
        _ => Placement::new(&diagram, sizes),
    };

    let mut canvas = Canvas::default();
    let mut labels = draw_wires(&mut canvas, &diagram, &placement);
    for (item, &area) in diagram.boxes.iter().zip(&placement.areas) {
        diagram.draw_box(&mut canvas, item, area);
    }
    let areas = diagram.draw_shared_and_references(&mut canvas, &placement.areas, &mut labels);
    labels.draw(&mut canvas);
    let arrows = Arrows::new(&diagram);
    arrows.draw(&mut canvas, &areas, labels.next_layer(), view.is_animated);

    if let Some(table) = &table {
        table.draw(&mut canvas);
    }

    legend::draw(&mut canvas, &diagram, table.as_ref(), &arrows);
    if let omitted @ 1.. = diagram.boxes.iter().map(|item| item.omitted.len()).sum() {
        canvas
            .note(&format!("{} that repeat their neighbors are omitted", plural(omitted, "component")), 16.0);
    }
    canvas.caption(&view.caption, !view.marked.is_empty());

    let size = plural(scene.net.components().len(), "component");
    Ok(canvas.finish(&format!("{}: an instance with {size}", scene.system.name())))
}

/// A segment of a wire, from a box to another box or to the wire's junction.
struct Line {
    wire: usize,
    /// Indices into [`Placement::areas`].
    ends: [usize; 2],
    curve: Curve,
}

/// Routes the lines of all wires. Each line is straight, or bent to avoid boxes and earlier lines.
fn route(diagram: &Diagram<'_>, Placement { areas, junctions }: &Placement) -> Vec<Line> {
    let mut lines: Vec<Line> = Vec::new();
    for (number, (wire, junction)) in diagram.wires.iter().zip(junctions).enumerate() {
        let pairs: Vec<[usize; 2]> = match *junction {
            Some(junction) => wire.ends.iter().map(|&end| [end, junction]).collect(),
            None => wire.ends.first_chunk().into_iter().copied().collect(),
        };
        for ends in pairs {
            let [from, to] = ends.map(|end| areas[end]);
            let mut least = f64::INFINITY;
            let mut best = Curve::straight(from.center, to.center);
            for bend in BENDS {
                if bend.abs() / 50.0 >= least {
                    break;
                }
                let curve = Curve::between(from, to, bend);
                let others = (0..areas.len()).filter(|other| !ends.contains(other));
                let covered = others.filter(|&other| curve.meets(areas[other].grown(5.0)));
                let unrelated = lines.iter().filter(|line| !line.ends.iter().any(|end| ends.contains(end)));
                let crossed = unrelated.filter(|line| curve.crosses(line.curve));
                let cost = covered.count() as f64 * 10.0 + crossed.count() as f64 * 1.5 + bend.abs() / 50.0;
                if cost < least {
                    (least, best) = (cost, curve);
                }
            }
            lines.push(Line { wire: number, ends, curve: best });
        }
    }
    lines
}

/// Draws the wires, and returns the labels of their ports.
fn draw_wires(canvas: &mut Canvas, diagram: &Diagram<'_>, placement: &Placement) -> Labels {
    let Placement { areas, junctions } = placement;
    let mut labels = Labels::default();
    for (index, area) in areas.iter().enumerate() {
        let is_marked =
            diagram.boxes.get(index).is_some_and(|item| diagram.view.marked.contains(&item.component));
        labels.avoid(area.grown(if is_marked { 6.0 } else { 1.0 }));
    }
    let lines = route(diagram, placement);
    // The sum of the directions in which lines leave each box.
    let mut fans = vec![Point::default(); areas.len()];
    for &Line { ends: [from, to], curve, .. } in &lines {
        labels.avoid_line(curve);
        fans[from] = fans[from] + curve.direction(0.0);
        fans[to] = fans[to] - curve.direction(1.0);
    }
    let center = centroid(areas.iter().map(|area| area.center));
    for (number, (wire, junction)) in diagram.wires.iter().zip(junctions).enumerate() {
        canvas.begin_keyed("interaction", &wire.keys, &wire.tooltip);
        let width = if wire.is_enabled && !diagram.view.is_animated { THICK } else { THIN };
        for &Line { ends: [from, to], curve, .. } in lines.iter().filter(|line| line.wire == number) {
            if wire.is_summary {
                canvas.dashed(curve, width, FAINT);
                continue;
            }
            canvas.line(curve, width, INK);
            for (end, curve) in [(from, curve), (to, curve.reversed())] {
                let names = wire.links.iter().filter(|(_, last)| *last == end).map(|(name, _)| name.clone());
                let names = names.collect::<Vec<_>>();
                let middle = curve.at(0.5) - center;
                if !names.is_empty() {
                    canvas.arrowhead(curve.from, curve.direction(0.0) * -1.0, INK);
                    match wire.links.len() - names.len() {
                        0 => labels.at_middle(curve, &names, middle.unit() * -1.0),
                        _ => labels.at_start(curve, &names, middle.unit() * -1.0),
                    }
                }
                let ports = wire
                    .ends
                    .iter()
                    .zip(&wire.ports)
                    .find(|(other, ports)| **other == end && !ports.is_empty());
                let Some((_, ports)) = ports else { continue };
                if wire.ends.len() == 1 {
                    labels.beyond(areas[to].center, curve.direction(1.0), ports);
                } else {
                    // A label prefers the side that faces away from the other lines and from the center.
                    let outward = middle.unit() * 0.4 - (fans[end] - curve.direction(0.0));
                    labels.at_start(curve, ports, outward);
                }
            }
        }
        if let Some(junction) = *junction {
            canvas.disc(areas[junction].center, 4.0, if wire.is_summary { FAINT } else { INK });
        }
        canvas.end();
    }
    labels
}
