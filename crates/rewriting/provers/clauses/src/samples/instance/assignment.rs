//! Converts between samples and the values of their places.

use std::collections::BTreeMap;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::{Formula, Mask, NONE as NONE_BIT, TRUE};
use paramcheck_rewriting_logic::theory::Theory;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::{Initial, NONE};
use paramcheck_rewriting_protocol::semantics::{Interpreter, UNIT};
use paramcheck_rewriting_translation::theory::Translation;

use super::{Content, Parent, Sample, SampleId, Sampled};
use crate::cube::{Element, ElementSet, Literal, Place, SortedElement, bits, set_of};
use crate::effort::Effort;
use crate::preimage::Scope;
use crate::samples::Among;
use crate::samples::algebra::{Algebra, Columns, Setting};

/// A state of the theory in one instance.
pub(crate) struct Assignment {
    /// For each of [`Sampled::places`], the bit of its value in a mask.
    pub(crate) bits: Vec<u8>,
    /// The position in [`Sampled::valuations`].
    pub(crate) valuation: usize,
}

/// The role of a sample that does not come from a walk.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Standing {
    Initial,
    /// An abstract sample in which all components are present.
    Abstract,
    /// The sample can be inspected, but does not count.
    Unlisted,
}

impl Sampled {
    /// Returns the places of the variables.
    pub(crate) fn places(&self) -> impl Iterator<Item = Place> {
        self.slots.keys().copied()
    }

    /// Returns the value of a place that holds the successor or the predecessor of a number.
    pub(crate) fn neighbor(&self, place: Place) -> Option<Mask> {
        let Content::Constant(reference) = self.slots.get(&place)?.content else { return None };
        place.arguments().next().map(|_| 1 << (reference - NONE))
    }

    /// Returns a state of `instance` that the assignment represents. An interval stands for its least value.
    pub(crate) fn concrete(&self, instance: &Instance<'_>, assignment: &Assignment) -> State {
        let values = instance.slots.enumerate().map(|(id, slot)| match &slot.initial {
            Initial::OneOf(values) => values.first().copied(),
            _ => instance.values(instance.slot_type(id)).next(),
        });
        // The slots that have no such value have a place.
        let mut state: State = values.map(|value| value.unwrap_or(NONE)).collect();
        let mut positions = vec![0; instance.slots.len()];
        for (slot, &bit) in self.slots.values().zip(&assignment.bits) {
            let Content::Stored(id) = slot.content else { continue };
            state[id] = match slot.sort {
                _ if !slot.source.values.is_empty() => {
                    positions[id.index()] += usize::from(bit) * slot.source.weight();
                    slot.source.value(positions[id.index()])
                }
                Some(_) if bit > 0 => i64::from(bit) * UNIT,
                _ => i64::from(bit) + NONE,
            };
        }
        for (slot, value) in self.parameters.iter().zip(&self.valuations[assignment.valuation]) {
            state[*slot] = *value;
        }
        state
    }

    /// Adds a sample, unless it is claimed to be initial and is not.
    pub(crate) fn adopt(
        &mut self,
        translation: &Translation<'_>,
        assignment: &Assignment,
        standing: Standing,
        effort: &Effort,
    ) -> Result<Option<SampleId>, Stop> {
        let instance = self.instance(translation, effort)?;
        let interpreter = Interpreter::new(&instance, &effort.budget);
        let state = self.concrete(&instance, assignment);

        let mut altered = BTreeMap::new();
        for (slot, &bit) in self.slots.values().zip(&assignment.bits) {
            let assigned = i64::from(bit) + NONE;
            if matches!(slot.content, Content::Constant(reference) if reference != assigned) {
                altered.insert(slot.columns.start, assigned);
            }
        }

        if standing == Standing::Initial
            && (!altered.is_empty() || interpreter.is_initial(&state) != Ok(true))
        {
            return Ok(None);
        }
        let Some(state) = self.system.pack(&interpreter.canonical(&state)) else { return Ok(None) };
        let everything = set_of(0..self.sorts.len() as u8);
        let sample =
            Sample { state, abstracted_to: (standing != Standing::Initial).then_some(everything), altered };
        self.add_if(sample.clone(), Parent::default(), &|_, _| standing != Standing::Unlisted);
        Ok(self.samples.get_index_of(&sample).map(SampleId::new))
    }

    /// Returns the bit of the value of a place in a sample. For a relation, it is 1 if `literal` holds.
    pub(crate) fn bit(&self, theory: &Theory, literal: Literal, sample: SampleId, effort: &Effort) -> u8 {
        let is_set = |column: &Vec<u64>| column[sample.index() / 64] >> (sample.index() % 64) & 1 == 1;
        match (self.relation(theory, literal), self.slots.get(&literal.place)) {
            (Some(truth), _) => truth.into(),
            (None, None) => is_set(&self.derived_column(theory, literal.place, effort)).into(),
            (None, Some(slot)) => {
                self.columns[slot.columns.clone()].iter().take_while(|column| !is_set(column)).count() as u8
            }
        }
    }

    /// Returns the components of a sample, its opaque and ordered values, and one more value of each such type.
    pub(crate) fn elements(&self, theory: &Theory, sample: SampleId, effort: &Effort) -> Vec<SortedElement> {
        let mut all = Vec::new();
        for (sort, &members) in self.members.enumerate() {
            let holders = self.slots.iter().filter(|(_, slot)| slot.sort == Some(sort));
            let held = holders
                .map(|(&place, _)| 1 << self.bit(theory, Literal { place, mask: TRUE }, sample, effort));
            // The bit of a value is its rank plus one, and the ranks have no gaps.
            let ranks = held.fold(NONE_BIT, |all: Mask, bit: Mask| all | bit) as ElementSet;
            let chosen = if theory.is_component(sort) { members } else { members & ranks };
            all.extend(bits(chosen.into()).map(|element| SortedElement { sort, element }));
        }
        all
    }

    /// Returns the reachable samples in which some `components` satisfy a formula in normal form, with one bit for each.
    pub(crate) fn column(
        &self,
        theory: &Theory,
        formula: &Formula,
        components: &[Element],
        effort: &Effort,
    ) -> Vec<u64> {
        let mut scope = Scope::default();
        for (position, &component) in components.iter().enumerate() {
            scope = scope.with(element(position), component);
        }

        let mut columns = Columns { setting: Setting { theory, instance: self, effort }, first: 0 };
        let words = columns.formula(formula, &mut scope);
        self.rows(Among::Reachable).iter().map(|row| row.bits & words[row.word]).collect()
    }

    /// Returns the reachable samples that satisfy a closed formula.
    pub(crate) fn satisfying(&self, theory: &Theory, formula: &Formula, effort: &Effort) -> Vec<SampleId> {
        let mut columns = Columns { setting: Setting { theory, instance: self, effort }, first: 0 };
        let words = columns.formula(formula, &mut Scope::default());
        let rows = self.rows(Among::Reachable).into_iter();
        rows.flat_map(|row| bits(row.bits & words[row.word]).map(move |bit| SampleId::at(row.word, bit)))
            .collect()
    }

    /// Returns a sample that satisfies as many of `literals` as possible, the first ones first.
    pub(crate) fn closest(
        &self,
        theory: &Theory,
        literals: impl Iterator<Item = Literal>,
        effort: &Effort,
    ) -> SampleId {
        let mut rows = self.rows(Among::All);
        for literal in literals.filter(|literal| self.relation(theory, *literal).is_none()) {
            let narrowed = self.filter(theory, literal, &rows, effort);
            if !narrowed.is_empty() {
                rows = narrowed;
            }
        }
        SampleId::at(rows[0].word, rows[0].bits.trailing_zeros() as u8)
    }
}
