//! Determines what a property can observe of a subsystem.
//!
//! Two states of a subsystem have the same *color* if the same condition remains for the rest of the system once their
//! values are substituted. Each color is represented by the values of one such state.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_program::evolution::State;
use paramcheck_program::query::{Condition, Demand, Moment};
use paramcheck_reference::LabelId;
use paramcheck_reference::bisimulation::Bisimulation;
use paramcheck_reference::graph::Numbering;
use paramcheck_reference::lts::{TAU, Transition};

use super::Slots;

/// The colors of one subsystem.
#[derive(Default)]
pub(super) struct Palette {
    /// The slots of the subsystem that the property reads.
    slots: Vec<usize>,
    /// For each color, a code for the remaining condition, and values of the slots.
    residuals: Numbering<Vec<i64>>,
    values: Vec<Vec<i64>>,
}

pub(super) struct Observer<'a> {
    slots: &'a Slots<'a>,
    condition: Condition,
    /// The atoms about steps, each with whether it occurs under an even number of negations.
    steps: Vec<(Condition, bool)>,
    read: BTreeSet<usize>,
    state: State,
    /// The slots of the subsystem whose palette is the last.
    is_known: Vec<bool>,
    palettes: Vec<Palette>,
}

impl<'a> Observer<'a> {
    pub(super) fn new(slots: &'a Slots<'a>, condition: &Condition) -> Self {
        let (steps, read, palettes) = Default::default();
        let state = slots.scratch();
        let is_known = vec![false; slots.owners.len()];
        let mut observer =
            Observer { slots, condition: Condition::Stuck, steps, read, state, is_known, palettes };
        observer.condition = observer.split(condition, true);
        observer
    }

    /// Returns an equivalent condition with smaller atoms, and records what it observes.
    fn split(&mut self, condition: &Condition, is_positive: bool) -> Condition {
        let slots = self.slots;
        let structure = self.slots.structure;
        let mut all = |parts: &[Condition]| parts.iter().map(|part| self.split(part, is_positive)).collect();

        match condition {
            Condition::And(parts) => return Condition::And(all(parts)),
            Condition::Or(parts) => return Condition::Or(all(parts)),
            Condition::Terminated => {
                let ends = structure
                    .agents
                    .iter()
                    .map(|agent| Condition::At(agent.counter, structure.finals(agent.counter).collect()));
                return Condition::And(all(&ends
                    .chain(structure.termination.clone().map(Condition::Holds))
                    .collect_vec()));
            }
            Condition::Not(inner) => return Condition::Not(Box::new(self.split(inner, !is_positive))),
            Condition::Holds(expression) => {
                self.read.extend(slots.read_by(expression));
                return Condition::And(
                    slots.conjuncts(expression).into_iter().cloned().map(Condition::Holds).collect(),
                );
            }
            Condition::At(_, locations) if locations.is_empty() => return Condition::Constant(false),
            Condition::At(counter, _) => self.read.extend([counter.index()]),
            Condition::Count(terms, ..) => self.read.extend(terms.iter().map(|term| term.counter.index())),
            Condition::Did(_) | Condition::Can(_) | Condition::Stuck => {
                self.steps.push((condition.clone(), is_positive))
            }
            Condition::Constant(_) => {}
        }
        condition.clone()
    }

    /// Returns the labels that the property mentions. All others can be hidden.
    pub(super) fn labels(&self) -> BTreeSet<LabelId> {
        let lists = self.steps.iter().filter_map(|(atom, _)| match atom {
            Condition::Did(labels) | Condition::Can(labels) => Some(labels),
            _ => None,
        });
        lists.flatten().copied().collect()
    }

    pub(super) fn observes_stuck(&self) -> bool {
        self.steps.iter().any(|(atom, _)| *atom == Condition::Stuck)
    }

    /// Returns a kind of bisimulation that preserves the property. An inert step changes the last label and the enabled
    /// ones. That is harmless if the property only waits for a label, or only for a state without steps.
    pub(super) fn bisimulation(&self, demand: &Demand) -> Bisimulation {
        let only = |is_kind: fn(&Condition) -> bool| {
            self.steps.iter().all(|(atom, is_positive)| *is_positive && is_kind(atom))
        };
        let is_waiting =
            only(|atom| matches!(atom, Condition::Did(_))) || only(|atom| *atom == Condition::Stuck);
        let is_preserved =
            self.steps.is_empty() || is_waiting && !matches!(demand, Demand::Recoverable { .. });
        if is_preserved { Bisimulation::Divbranching } else { Bisimulation::Strong }
    }

    fn begin(&mut self, slots: Vec<usize>) {
        self.is_known.fill(false);
        slots.iter().for_each(|slot| self.is_known[*slot] = true);
        self.palettes.push(Palette { slots, ..Palette::default() });
    }

    /// Adds the palette of a component, and returns the colors of its states.
    pub(super) fn of_component(&mut self, component: usize, states: &Numbering<Vec<i64>>) -> Vec<u32> {
        let slots = self.slots;
        let owned = &self.slots.owned[component];
        self.begin(owned.iter().copied().filter(|slot| self.read.contains(slot)).collect());
        let colors = states.iter().map(|values| {
            slots.set(&mut self.state, owned, values);
            self.color()
        });
        colors.collect()
    }

    /// Adds the palette for a product of earlier subsystems, and returns the color for each tuple of their colors.
    pub(super) fn of_product(&mut self, operands: &[usize], tuples: &Numbering<Vec<u32>>) -> Vec<u32> {
        let palettes =
            operands.iter().map(|operand| std::mem::take(&mut self.palettes[*operand])).collect_vec();
        self.begin(palettes.iter().flat_map(|palette| &palette.slots).copied().collect());
        let colors = tuples.iter().map(|tuple| {
            for (palette, color) in palettes.iter().zip(tuple) {
                self.slots.set(&mut self.state, &palette.slots, &palette.values[*color as usize]);
            }
            self.color()
        });
        colors.collect()
    }

    fn color(&mut self) -> u32 {
        let mut code = Vec::new();
        let code =
            self.residual(&self.condition, &mut code).map_or(code, |value| vec![i64::MIN + i64::from(value)]);
        let Some(palette) = self.palettes.last_mut() else { unreachable!("a palette has been begun") };
        let (color, is_new) = palette.residuals.insert_full(code);
        palette.values.extend(is_new.then(|| self.slots.get(&self.state, &palette.slots)));
        color as u32
    }

    /// Returns the value of a condition if the known slots determine it. Otherwise, appends a code for what remains.
    fn residual(&self, condition: &Condition, code: &mut Vec<i64>) -> Option<bool> {
        match condition {
            Condition::Constant(value) => Some(*value),
            Condition::Did(_) | Condition::Can(_) | Condition::Stuck | Condition::Terminated => None,
            Condition::Not(inner) => self.residual(inner, code).map(|value| !value),
            Condition::At(counter, locations) => {
                self.is_known[counter.index()].then(|| locations.contains(&self.state.location(*counter)))
            }
            Condition::Holds(expression) => {
                let (known, unknown): (Vec<_>, Vec<_>) =
                    self.slots.read_by(expression).into_iter().partition(|slot| self.is_known[*slot]);
                code.extend(self.slots.get(&self.state, &known));
                unknown.is_empty().then(|| self.slots.holds(expression, &self.state))
            }
            Condition::Count(terms, comparison, bound) => {
                let mut least = 0_u64;
                let mut rest = 0_u64;
                for term in terms {
                    if !self.is_known[term.counter.index()] {
                        rest = rest.saturating_add(term.weight);
                    } else if term.locations.contains(&self.state.location(term.counter)) {
                        least = least.saturating_add(term.weight);
                    }
                }
                code.push(least as i64);

                let greatest = least.saturating_add(rest);
                let critical = [least, greatest, (*bound).clamp(least, greatest)];
                critical.into_iter().map(|sum| comparison.holds(sum, *bound)).all_equal_value().ok()
            }
            Condition::And(parts) | Condition::Or(parts) => {
                let decisive = matches!(condition, Condition::Or(_));
                let start = code.len();
                for (position, part) in (0..).zip(parts) {
                    let before = code.len();
                    code.push(position);
                    match self.residual(part, code) {
                        Some(value) if value == decisive => return Some(decisive),
                        Some(_) => code.truncate(before),
                        None => {}
                    }
                }

                let is_decided = code.len() == start;
                code.push(-1);
                is_decided.then_some(!decisive)
            }
        }
    }

    /// Returns the evaluator for the whole system, whose palette is the last.
    pub(super) fn judge(&self) -> Judge<'_> {
        let colors = self.palettes.last().into_iter().flat_map(|palette| {
            palette.values.iter().zip(&palette.residuals).map(|(values, code)| {
                let mut state = self.state.clone();
                self.slots.set(&mut state, &palette.slots, values);
                ([false, true].into_iter().find(|value| *code == [i64::MIN + i64::from(*value)]), state)
            })
        });
        Judge { observer: self, colors: colors.collect() }
    }
}

/// Evaluates the condition of a property in the whole system.
pub(super) struct Judge<'a> {
    observer: &'a Observer<'a>,
    /// For each color, the value of the condition unless it depends on steps, and a state.
    colors: Vec<(Option<bool>, State)>,
}

impl Judge<'_> {
    /// Whether it holds in a state with this color and these `steps`, after a step with the label `last`.
    pub(super) fn holds(&self, color: u32, last: LabelId, steps: &[Transition]) -> bool {
        let original = |label: LabelId| (label != TAU).then(|| LabelId::new(label.index() - 1));
        let can = |labels: &[LabelId]| {
            steps.iter().filter_map(|step| original(step.label)).any(|label| labels.contains(&label))
        };
        let (value, state) = &self.colors[color as usize];
        let moment = Moment { state, last: original(last), can: &can, is_stuck: &|| steps.is_empty() };
        value.unwrap_or_else(|| self.observer.condition.holds(self.observer.slots.structure, &moment))
    }
}
