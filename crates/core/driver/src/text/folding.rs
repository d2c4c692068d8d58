//! Chooses the steps that the text of a long trace omits: those that repeat a pattern, and then its middle.

use std::collections::BTreeSet;
use std::ops::Range;

use itertools::Itertools;
use paramcheck_interface::{End, Step, Trace};
use paramcheck_text::counts::plural;

/// The number of steps that are shown at each end of a trace that is long even without its repetitions.
const SHOWN_STEPS: usize = 30;

/// The maximum number of steps of a pattern.
const MAX_PERIOD: usize = 16;

/// The least number of steps that are worth folding.
const LEAST_FOLDED: usize = 6;

/// Some consecutive steps that are not shown.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Omission {
    /// Their positions.
    pub(super) steps: Range<usize>,
    /// The pattern that they repeat, if there is one. Its first round comes right before them.
    pattern: Option<Pattern>,
}

#[derive(Debug, PartialEq, Eq)]
struct Pattern {
    /// The number of its steps.
    period: usize,
    /// Whether its rounds differ in the numbers of agents or in numeric arguments.
    varies: bool,
}

impl Omission {
    /// Describes the steps, as in `52 more steps, which repeat steps 1 to 4`.
    pub(super) fn text(&self) -> String {
        let count = plural(self.steps.len(), "more step");
        let Some(Pattern { period, varies }) = self.pattern else { return count };

        let last = self.steps.start;
        let first = last + 1 - period;
        let round = if period == 1 { format!("step {last}") } else { format!("steps {first} to {last}") };
        let exception = if varies { " with other numbers" } else { "" };
        format!("{count}, which repeat {round}{exception}")
    }
}

/// Returns the omissions for `trace`, in ascending order.
pub(super) fn omissions(trace: &Trace) -> Vec<Omission> {
    let labels = trace.steps.iter().map(|step| step.event.label.as_str()).collect_vec();
    let cycle = if let End::Loop { from } = trace.end { from.min(labels.len()) } else { 0 };
    let shapes = trace.steps.iter().map(|step| shape(trace, step)).collect_vec();
    omitted(&labels, &shapes, cycle)
}

/// Returns what a step shares with its repetitions: its label and the variables that it changes, without their numbers.
/// The label alone would hide the one step that takes another branch.
fn shape(trace: &Trace, step: &Step) -> String {
    let mut changed = BTreeSet::new();
    for variable in step.changes.iter().filter_map(|change| trace.variables.get(change.variable)) {
        changed.insert(without_numbers(&format!(
            "{}.{}",
            variable.agent,
            variable.name.as_deref().unwrap_or_default()
        )));
    }
    format!("{}: {}", without_numbers(&step.event.label), changed.iter().join(", "))
}

/// Like [`omissions`], for the steps with these `labels` and `shapes`. No pattern extends across the position `cycle`.
fn omitted(labels: &[&str], shapes: &[String], cycle: usize) -> Vec<Omission> {
    if labels.len() <= 2 * SHOWN_STEPS + 1 {
        return Vec::new();
    }

    let mut folds = Vec::new();
    let mut position = 0;
    while position < labels.len() {
        let end = if position < cycle { cycle } else { labels.len() };
        let Some((period, rounds)) = longest_repetition(&shapes[position..end]) else {
            position += 1;
            continue;
        };

        // The last round shows what the repetition has led to.
        let steps = position + period..position + period * (rounds - 1);
        let varies = steps.clone().any(|step| labels[step] != labels[step - period]);
        position = steps.end + period;
        folds.push(Omission { steps, pattern: Some(Pattern { period, varies }) });
    }

    let mut shown = (0..labels.len()).collect_vec();
    shown.retain(|position| !folds.iter().any(|fold| fold.steps.contains(position)));
    if shown.len() > 2 * SHOWN_STEPS + 1 {
        let middle = shown[SHOWN_STEPS - 1] + 1..shown[shown.len() - SHOWN_STEPS];

        // A fold that refers to an omitted step, or that follows the middle at once, becomes part of it.
        let mut steps = middle.clone();
        for Omission { steps: folded, pattern } in &folds {
            let period = pattern.as_ref().map_or(0, |pattern| pattern.period);
            if folded.end > middle.start && folded.start - period < middle.end {
                steps.end = steps.end.max(folded.end);
            }
        }
        folds.retain(|fold| !steps.contains(&fold.steps.start));
        folds.push(Omission { steps, pattern: None });
        folds.sort_by_key(|omission| omission.steps.start);
    }
    folds
}

/// Removes the numbers of agents and the numeric arguments from a label. A digit in a name stays.
fn without_numbers(label: &str) -> String {
    let mut shape = String::new();
    for character in label.chars() {
        let is_in_name = shape.ends_with(|last: char| last.is_alphanumeric() || last == '_');
        if is_in_name || !character.is_ascii_digit() {
            shape.push(character);
        }
    }
    shape
}

/// Returns the period and the number of rounds of the pattern at the start of `shapes` that lets the most steps be folded.
fn longest_repetition(shapes: &[String]) -> Option<(usize, usize)> {
    let mut best = None;
    let mut most = LEAST_FOLDED - 1;
    for period in 1..=MAX_PERIOD.min(shapes.len() / 3) {
        let repeated = shapes.iter().zip(&shapes[period..]).take_while(|(early, late)| early == late).count();
        let rounds = 1 + repeated / period;
        let folded = period * rounds.saturating_sub(2);
        if folded > most {
            most = folded;
            best = Some((period, rounds));
        }
    }
    best
}

#[cfg(test)]
mod tests {
    use paramcheck_base::random::Random;

    use super::*;

    fn texts(labels: &[String], cycle: usize) -> Vec<String> {
        by_labels(&labels.iter().map(String::as_str).collect_vec(), cycle)
            .iter()
            .map(Omission::text)
            .collect()
    }

    fn by_labels(labels: &[&str], cycle: usize) -> Vec<Omission> {
        omitted(labels, &labels.iter().map(|label| without_numbers(label)).collect_vec(), cycle)
    }

    #[test]
    fn a_pattern_is_folded_between_its_first_and_last_round() {
        let mut labels = vec!["start".to_owned()];
        for number in 1..=40 {
            labels.extend([format!("P#{number} idle -> s1"), format!("P#{number} s1 -> s2")]);
        }
        labels.extend(vec!["tick".to_owned(); 10]);

        let expected = [
            "76 more steps, which repeat steps 2 to 3 with other numbers",
            "8 more steps, which repeat step 82",
        ];
        assert_eq!(texts(&labels, 0), expected);
        assert_eq!(texts(&labels[..61], 0), [""; 0]);
    }

    #[test]
    fn no_pattern_extends_into_the_cycle() {
        let expected = ["48 more steps, which repeat step 1", "48 more steps, which repeat step 51"];
        assert_eq!(texts(&vec!["tick".to_owned(); 100], 50), expected);
    }

    #[test]
    fn every_fold_is_true_and_refers_to_shown_steps() {
        let random = &mut Random::new(1);
        for _ in 0..300 {
            let mut labels = Vec::new();
            for _ in 0..random.below(40) {
                let pattern =
                    (0..=random.below(4)).map(|_| ["a1", "a2", "b"][random.below(3) as usize]).collect_vec();
                labels.extend(pattern.repeat(random.below(9) as usize));
            }

            let omissions = by_labels(&labels, 0);
            let is_shown = |step: usize| !omissions.iter().any(|omission| omission.steps.contains(&step));
            assert!((0..labels.len()).filter(|step| is_shown(*step)).count() <= 2 * SHOWN_STEPS + 1);
            assert!(
                omissions.iter().tuple_windows().all(|(left, right)| left.steps.end <= right.steps.start)
            );
            for Omission { steps, pattern } in &omissions {
                let Some(Pattern { period, .. }) = pattern else { continue };
                assert!(steps.clone().all(|step| labels[step] == labels[step - period]));
                assert!((steps.start - period..steps.start).all(is_shown));
            }
        }
    }
}
