//! One step of one instance as a SAT problem. Its models are concrete counterexamples to induction, with exact counts.

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::formula::{Atom, FALSE, Formula, Mask, NONE, Name, TRUE, Update};
use paramcheck_rewriting_logic::theory::{Meaning, SortId, Step, StepId};
use paramcheck_rewriting_logic::threshold::Time;
use rustc_hash::FxHashMap;

use crate::cube::{ElementSet, Literal, Place, bits, target};
use crate::preimage::Scope;
use crate::samples::algebra::{Algebra, Setting};
use crate::samples::{Assignment, Sampled};
use crate::sat::{Lit, Sat};
use crate::tuning::screening::VALUES;

/// The states before and after a step of one instance.
pub(super) struct Finite {
    pub(super) sat: Sat,
    /// The possible values of each variable, by their bits.
    values: FxHashMap<(Time, Place), Vec<(u8, Lit)>>,
    valuations: Vec<Lit>,
    literals: FxHashMap<(Time, Literal), Lit>,
    formulas: FxHashMap<(Time, Formula), Lit>,
    /// For each place, the claim that it does not change.
    kept: FxHashMap<Place, Lit>,
    /// The claim that each step is taken.
    pub(super) steps: IndexVec<StepId, Lit>,
    /// The claim that some step is taken.
    pub(super) moves: Lit,
}

/// Encodes formulas about one of the two states.
struct Encoder<'a, 'f> {
    finite: &'f mut Finite,
    setting: Setting<'a>,
    time: Time,
}

impl Finite {
    pub(super) fn new(setting: Setting<'_>) -> Result<Finite, Stop> {
        let mut sat = Sat::new();
        let mut finite = Finite {
            valuations: sat.choice(setting.instance.valuations.len(), 0),
            values: FxHashMap::default(),
            literals: FxHashMap::default(),
            formulas: FxHashMap::default(),
            kept: FxHashMap::default(),
            steps: IndexVec::new(),
            moves: sat.constant(false),
            sat,
        };
        let mut encoder = Encoder { finite: &mut finite, setting, time: Time::Before };
        setting.instance.places().for_each(|place| encoder.declare(place));
        encoder.add_steps()?;
        Ok(finite)
    }

    /// Returns a literal that implies that a closed formula holds at this time.
    pub(super) fn encode(
        &mut self,
        setting: Setting<'_>,
        formula: &Formula,
        time: Time,
    ) -> Result<Lit, Stop> {
        let key = (time, formula.clone());
        if let Some(known) = self.formulas.get(&key) {
            return Ok(*known);
        }
        let holds = Encoder { finite: self, setting, time }.formula(formula, &mut Scope::default());
        setting.effort.spend(0)?;
        self.formulas.insert(key, holds);
        Ok(holds)
    }

    fn value(&self, place: Place, time: Time) -> (u8, Lit) {
        let found = self.values[&(time, place)].iter().find(|(_, has)| self.sat.holds(*has));
        *found.expect("a model gives each place a value")
    }

    /// Returns a state of the last model.
    pub(super) fn assignment(&self, instance: &Sampled, time: Time) -> Assignment {
        Assignment {
            bits: instance.places().map(|place| self.value(place, time).0).collect(),
            valuation: self.valuations.iter().take_while(|applies| !self.sat.holds(**applies)).count(),
        }
    }

    /// Returns a literal that implies that the first state differs from that of the last model.
    pub(super) fn another_state(&mut self, instance: &Sampled) -> Lit {
        let differences = instance.places().map(|place| !self.value(place, Time::Before).1).collect();
        self.sat.junction(false, differences)
    }
}

impl Encoder<'_, '_> {
    fn declare(&mut self, place: Place) {
        let field = &self.setting.theory.fields[place.field()];
        let Meaning::Variable { initial, .. } = field.meaning else {
            unreachable!("only variables are stored")
        };
        let existing =
            field.range.sort().map_or(Mask::MAX, |sort| Mask::from(self.members(sort)) << 1 | NONE);
        let possible = bits(field.range.all() & existing).collect_vec();
        // A state that is close to an initial one is easy to read, and violates few irrelevant invariants.
        let preferred = possible.iter().take_while(|bit| initial >> **bit & 1 == 0).count();
        let Finite { sat, values, kept, .. } = self.finite;
        let before = sat.choice(possible.len(), preferred);
        let after = sat.choice(possible.len(), preferred);
        let is_kept = sat.fresh(true);
        for (old, new) in before.iter().zip(&after) {
            sat.add([!is_kept, !*old, *new]);
            sat.add([!is_kept, *old, !*new]);
        }
        kept.insert(place, is_kept);
        values.insert((Time::Before, place), possible.iter().copied().zip(before).collect());
        values.insert((Time::After, place), possible.into_iter().zip(after).collect());
    }

    fn add_steps(&mut self) -> Result<(), Stop> {
        let mut writers = FxHashMap::default();
        let mut all = Vec::new();
        for step in &self.setting.theory.steps {
            let choices =
                step.parameters.iter().map(|(_, sort)| bits(self.members(*sort).into())).collect_vec();
            let mut commands = Vec::new();
            for arguments in choices.into_iter().multi_cartesian_product() {
                let bindings = step.parameters.iter().zip(arguments);
                let scope =
                    bindings.fold(Scope::default(), |scope, ((name, _), value)| scope.with(*name, value));
                commands.extend(self.command(step, scope, &mut writers));
                self.setting.effort.spend(self.finite.kept.len())?;
            }
            all.extend_from_slice(&commands);
            let is_taken = self.junction(false, commands);
            self.finite.steps.push(is_taken);
        }
        self.finite.sat.at_most_one(&all);
        self.finite.moves = self.junction(false, all);
        for place in self.setting.instance.places() {
            self.finite
                .sat
                .add(writers.remove(&place).into_iter().flatten().chain([self.finite.kept[&place]]));
        }
        Ok(())
    }

    /// Returns the claim that `step` is taken with these arguments, and adds it to the writers of its places.
    fn command(
        &mut self,
        step: &Step,
        mut scope: Scope,
        writers: &mut FxHashMap<Place, Vec<Lit>>,
    ) -> Option<Lit> {
        let guard = self.formula(&step.guard, &mut scope);
        if self.is(&guard, false) {
            return None;
        }
        let is_taken = self.finite.sat.fresh(false);
        self.finite.sat.add([!is_taken, guard]);
        for place in self.setting.instance.places() {
            let Some(update) = step.updates.get(&place.field()) else { continue };
            let arguments = place.arguments().enumerate();
            let mut scope =
                arguments.fold(scope.clone(), |scope, (at, value)| scope.with(Name::argument(at), value));
            let is_updated = self.update(update, place, &mut scope);
            if is_updated != self.finite.kept[&place] {
                self.finite.sat.add([!is_taken, is_updated]);
                writers.entry(place).or_default().push(is_taken);
            }
        }
        Some(is_taken)
    }

    fn becomes(&mut self, place: Place, mask: Mask) -> Lit {
        Encoder { finite: self.finite, setting: self.setting, time: Time::After }
            .literal(Literal { place, mask })
    }

    /// Returns the claim that `place` gets a value that `update` allows.
    fn update(&mut self, update: &Update, place: Place, scope: &mut Scope) -> Lit {
        match update {
            Update::Keep => self.finite.kept[&place],
            Update::Any => self.constant(true),
            Update::Constant(value) => self.becomes(place, *value),
            Update::Element(name) => self.becomes(place, target(scope.get(*name))),
            Update::Copy(source) => {
                self.by_value(source, scope, |encoder, bit| encoder.becomes(place, 1 << bit))
            }
            Update::Table(source, table) => {
                self.by_value(source, scope, |encoder, bit| encoder.becomes(place, table[usize::from(bit)]))
            }
            Update::Choice(all) => {
                self.lazy_junction(false, all, |encoder, inner| encoder.update(inner, place, scope))
            }
            Update::If(condition, inner) => {
                let applies = self.formula(condition, scope);
                if self.is(&applies, false) {
                    return applies;
                }
                let is_updated = self.update(inner, place, scope);
                self.junction(true, vec![applies, is_updated])
            }
            Update::Target(name, source, inner) => self.by_value(source, scope, |encoder, bit| match bit {
                0 => encoder.constant(false),
                _ => encoder.update(inner, place, &mut scope.with(*name, bit - 1)),
            }),
        }
    }

    /// Returns the claim that `case` holds for the bit of the value of `source`. It is arbitrary if the work runs out.
    fn by_value(&mut self, source: &Atom, scope: &Scope, case: impl Fn(&mut Self, u8) -> Lit) -> Lit {
        let Setting { theory, instance, effort } = self.setting;
        if effort.spend(10).is_err() {
            return self.constant(false);
        }

        let place = Place::new(theory, source.field, source.arguments.iter().map(|name| scope.get(*name)));
        let values = match &theory.fields[source.field].range {
            // The axiom allows no other value. With a case for each, `x + k` would be exponential in k.
            _ if let Some(neighbor) = instance.neighbor(place) => neighbor,
            range => match range.sort() {
                Some(sort) => NONE | Mask::from(self.members(sort)) << 1,
                None => range.all(),
            },
        };
        self.lazy_junction(false, bits(values), |encoder, bit| {
            let both = vec![encoder.test(source, 1 << bit, scope), case(encoder, bit)];
            encoder.junction(true, both)
        })
    }
}

impl<'a> Algebra<'a> for Encoder<'a, '_> {
    type Set = Lit;

    fn setting(&self) -> Setting<'a> {
        self.setting
    }

    fn members(&self, sort: SortId) -> ElementSet {
        if self.setting.theory.is_component(sort) {
            self.setting.instance.members[sort]
        } else {
            (1 << VALUES) - 1
        }
    }

    fn is(&self, set: &Lit, truth: bool) -> bool {
        *set == self.finite.sat.constant(truth)
    }

    fn junction(&mut self, is_all: bool, parts: Vec<Lit>) -> Lit {
        self.finite.sat.junction(is_all, parts)
    }

    fn literal(&mut self, literal @ Literal { place, mask }: Literal) -> Lit {
        if let Some(known) = self.finite.literals.get(&(self.time, literal)) {
            return *known;
        }

        let holds = match (self.finite.values.get(&(self.time, place)), mask & (TRUE | FALSE)) {
            (Some(values), _) => {
                let (inside, outside): (Vec<_>, Vec<_>) =
                    values.iter().partition(|(bit, _)| mask >> bit & 1 == 1);
                let parts = if inside.len() <= 1 {
                    vec![inside.first().map_or(self.finite.sat.constant(false), |&(_, has)| has)]
                } else {
                    outside.into_iter().map(|(_, has): (u8, Lit)| !has).collect()
                };
                self.junction(true, parts)
            }
            (None, TRUE) if mask == TRUE => {
                let holds = self.finite.sat.fresh(false);
                for (claim, mask) in [(holds, TRUE), (!holds, FALSE)] {
                    let definition = self.threshold(Literal { place, mask });
                    self.finite.sat.add([!claim, definition]);
                }
                holds
            }
            (None, TRUE) => self.literal(Literal { place, mask: TRUE }),
            (None, FALSE) => !self.literal(Literal { place, mask: TRUE }),
            (None, both) => self.constant(both != 0),
        };

        self.finite.literals.insert((self.time, literal), holds);
        holds
    }

    fn valuation(&mut self, position: usize) -> Lit {
        self.finite.valuations[position]
    }
}
