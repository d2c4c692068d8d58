//! A counterexample to induction, as text, as JSON and as a picture, and its counterpart for a deadlock.

use itertools::Itertools;
use paramcheck_interface::Detail;
use paramcheck_picture::canvas::{Anchor, Canvas};
use paramcheck_picture::font::Font;
use paramcheck_picture::geometry::{Area, Curve, point};
use paramcheck_picture::palette::{CHANGED, FAINT, INK, WHITE};
use paramcheck_rewriting_clauses::induction::Counterexample;
use paramcheck_rewriting_clauses::print::{Facts, Printer};
use paramcheck_rewriting_clauses::{Disabled, Obstacle};
use paramcheck_rewriting_model::logic::cube::Cube;
use paramcheck_rewriting_model::logic::theory::StepId;
use paramcheck_text::index::Idx;
use serde_json::json;

/// The title of the picture.
pub(super) const TITLE: &str = "The counterexample to induction";

const TEXT: Font = Font::plain(11.0);
const ROW: f64 = 15.0;
/// The space inside a box, and between two boxes.
const PADDING: f64 = 12.0;
/// The length of the arrow between the two states.
const ARROW: f64 = 44.0;

/// The number of disabled steps that the text lists.
const MAX_LISTED: usize = 12;

/// Writes a step whose arguments are elements of `cube`.
fn call(printer: Printer<'_>, cube: &Cube, step: StepId, arguments: &[usize]) -> String {
    let names = printer.names(cube, &[], 0);
    format!("{}({})", printer.theory.steps[step].name, arguments.iter().map(|own| &names[*own]).format(", "))
}

fn step(printer: Printer<'_>, counterexample: &Counterexample) -> String {
    call(printer, &counterexample.before, counterexample.step, &counterexample.arguments)
}

/// Describes a potential deadlock: its state, and the conjunct that fails for each step.
pub(super) fn disabled_steps(printer: Printer<'_>, obstacle: &Obstacle) -> Option<Detail> {
    let Obstacle::Deadlock { state, steps } = obstacle else { return None };
    let describe = |(step, reason): &(StepId, Option<Disabled>)| match reason {
        Some(Disabled { arguments, conjunct }) => {
            (call(printer, state, *step, arguments), Some(printer.literals_in(conjunct, state)))
        }
        None => (printer.theory.steps[*step].name.clone(), None),
    };
    let steps = steps.iter().map(describe).unique().collect_vec();
    let parts =
        [("components", printer.components(state)), ("state", printer.literals(state, state.sorts.len()))];
    let mut lines =
        vec!["no step is enabled for these components, but the state may be unreachable".to_owned()];
    lines.extend(parts.iter().map(|(key, text)| format!("{key}: {text}")));
    lines.extend(steps.iter().take(MAX_LISTED).map(|(step, conjunct)| match conjunct {
        Some(conjunct) => format!("{step} needs {conjunct}"),
        None => format!("{step} needs another component"),
    }));
    lines.extend(
        (steps.len() > MAX_LISTED)
            .then(|| format!("and {} more, which --json lists", steps.len() - MAX_LISTED)),
    );
    let mut value = serde_json::Value::from_iter(parts);
    value["steps"] =
        steps.iter().map(|(step, conjunct)| json!({ "step": step, "needs": conjunct })).collect();
    Some(Detail::new("potential-deadlock", lines.join("\n")).with_value(value))
}

/// Describes the counterexample.
pub(super) fn detail(printer: Printer<'_>, counterexample: &Counterexample) -> Detail {
    let Counterexample { before, after, has_universals, .. } = counterexample;
    let parts = [
        ("components", printer.components(before)),
        ("before", printer.literals(before, before.sorts.len())),
        ("step", step(printer, counterexample)),
        ("after", printer.literals(after, before.sorts.len())),
    ];
    let mut lines =
        vec!["this step violates the property, but its first state may be unreachable".to_owned()];
    lines.extend(
        parts.iter().filter(|(_, text)| !text.is_empty()).map(|(key, text)| format!("{key}: {text}")),
    );
    lines.extend(
        has_universals.then(|| "the universal guard was required of these components only".to_owned()),
    );
    lines.push("if no run reaches `before`, say why in another invariant".to_owned());
    Detail::new("counterexample-to-induction", lines.join("\n"))
        .with_value(serde_json::Value::from_iter(parts))
}

/// Draws the state before the step, and below it the violation, with one box per component. Returns SVG.
pub(super) fn picture(printer: Printer<'_>, counterexample: &Counterexample) -> String {
    let [before, after] = [&counterexample.before, &counterexample.after]
        .map(|own| printer.facts(own, counterexample.before.sorts.len()));
    let mut canvas = Canvas::default();
    draw_state(&mut canvas, "Before: a state that may be unreachable", &before, &before, 0.0);
    let from = point(PADDING, canvas.below(PADDING / 2.0).y);
    let down = point(0.0, 1.0);
    canvas.line(Curve::straight(from, from + down * (ARROW - 4.0)), 1.5, INK);
    canvas.arrowhead(from + down * ARROW, down, INK);
    canvas.text(
        &step(printer, counterexample),
        from + point(PADDING, ARROW / 2.0 + 4.0),
        Anchor::Start,
        Font::HEADING,
    );
    draw_state(&mut canvas, "After: the property is violated", &after, &before, from.y + ARROW + ROW + 4.0);
    canvas.note("There may be other components and variables. New facts are highlighted.", PADDING);
    canvas.finish(TITLE)
}

/// Draws a row of boxes below a caption whose baseline is `top`. Facts that are not in `known` are highlighted.
fn draw_state(canvas: &mut Canvas, caption: &str, boxes: &[Facts], known: &[Facts], top: f64) {
    canvas.text(caption, point(0.0, top), Anchor::Start, TEXT.colored(FAINT));
    let mut left = 0.0;
    let top = top + PADDING / 2.0;
    for Facts { subject, literals } in boxes {
        let width = TEXT.max_width(literals).max(Font::HEADING.width(subject)) + 2.0 * PADDING;
        let height = ROW * (literals.len() + 1) as f64 + PADDING;
        let center = left + width / 2.0;
        canvas.rectangle(Area::new(point(center, top + height / 2.0), point(width, height)), 4.0, WHITE, 1.3);
        canvas.text(subject, point(center, top + ROW + 1.0), Anchor::Middle, Font::HEADING);
        for (literal, row) in literals.iter().zip(2..) {
            let baseline = top + ROW * f64::from(row) + 3.0;
            if !known.iter().any(|own| own.literals.contains(literal)) {
                let area = Area::new(point(center, baseline - 4.0), point(width - 4.0, ROW));
                canvas.framed(area, 0.0, CHANGED, 0.0, "none");
            }
            canvas.text(literal, point(left + PADDING, baseline), Anchor::Start, TEXT);
        }
        left += width + PADDING;
    }
}
