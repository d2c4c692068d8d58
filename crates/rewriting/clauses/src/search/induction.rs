//! Finds a counterexample to induction for a property that the search has not proved, as Ivy does.
//!
//! It is about the property as written, not about a guess: a pre-image of the error states that neither the property,
//! nor the proved clauses, nor the other properties exclude. An `exists` in a property is a witness variable, and the
//! counterexample names the component that makes it true before the step.

use itertools::Itertools;
use paramcheck_rewriting_model::logic::cube as logic;
use paramcheck_rewriting_model::logic::formula::{FALSE, Formula, TRUE};
use paramcheck_rewriting_model::logic::theory::StepId;
use paramcheck_text::limits::Stop;
use rustc_hash::FxHashMap;

use super::discharge::MAX_SPLITS;
use super::{Attempt, Role, Search};
use crate::cover::ClauseId;
use crate::cube::{Cube, Literal};
use crate::preimage::Region;
use crate::samples::Among;

/// The work of one search for a counterexample.
const WORK: u64 = 20_000_000;

/// The result of checking whether a property is inductive as it is written.
#[derive(Clone, Debug)]
pub enum Induction {
    /// It is not.
    Counterexample(Counterexample),
    /// It is, if the open properties at these positions hold.
    Relative(Vec<usize>),
}

/// A step from a state that satisfies a property to one that does not. The state may be unreachable.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The states before the step.
    pub before: logic::Cube,
    /// The step.
    pub step: StepId,
    /// The element for each of its parameters.
    pub arguments: Vec<usize>,
    /// Whether the step has a universal guard, which only the elements of `before` are known to satisfy.
    pub has_universals: bool,
    /// The violation after the step. Its elements are the first ones of `before`.
    pub after: logic::Cube,
}

/// The result of covering a region: the clauses that cover it, or a part that escapes them.
type Covered = Result<Vec<ClauseId>, Uncovered>;

/// A part of a region that no clause intersects.
struct Uncovered {
    /// The region, with the witnesses that have been named.
    region: Cube,
    part: Cube,
}

impl Search<'_> {
    /// Checks the property at `position`. `open` are the undecided properties. Returns `None` if it is inductive by
    /// itself.
    pub(crate) fn induction(&mut self, position: usize, open: &[usize]) -> Result<Option<Induction>, Stop> {
        self.effort.allow(WORK);
        let mut errors = Vec::new();
        for &own in [position].iter().chain(open).unique() {
            let cubes = self.cubes_with_witnesses(&self.properties[own].goal.condition, &[])?;
            errors.extend(cubes.into_iter().map(|(_, cube)| (own, cube)));
        }
        let fields = errors.iter().flat_map(|(_, cube)| &cube.literals).map(|literal| literal.place.field());
        let witnesses = fields.filter(|field| self.theory.fields[*field].witness().is_some()).collect();
        self.begin(Attempt { witnesses, max_work: WORK, ..Attempt::default() });
        let mut owners = FxHashMap::default();
        for (own, cube) in &errors {
            let id = self.add(Role::Invariant, cube.clone());
            self.live.push(id);
            owners.insert(id, *own);
        }
        let errors = errors.iter().filter(|(own, _)| *own == position).map(|(_, cube)| cube).collect_vec();
        let (found, used) = self.counterexamples(&errors)?;
        let needed = used.iter().filter_map(|id| owners.get(id).copied()).filter(|own| *own != position);
        let needed = needed.sorted().dedup().collect_vec();
        Ok(found
            .map(Induction::Counterexample)
            .or((!needed.is_empty()).then_some(Induction::Relative(needed))))
    }

    /// Returns the smallest step into one of `errors` that the clauses allow, and the clauses that exclude others.
    fn counterexamples(&self, errors: &[&Cube]) -> Result<(Option<Counterexample>, Vec<ClauseId>), Stop> {
        let theory = &self.theory;
        let mut found = Vec::new();
        let mut used = Vec::new();
        let literals = errors.iter().flat_map(|cube| &cube.literals);
        let read = literals.map(|literal| literal.place.field()).unique().collect_vec();
        for (error, (id, step)) in errors.iter().cartesian_product(theory.steps.enumerate().collect_vec()) {
            for (scope, region) in self.expander().preimage(error, step)? {
                let anchors = region.cube.sorts.len();
                let Uncovered { region, part } = match self.cover_by_cases(region, anchors, MAX_SPLITS)? {
                    Ok(own) => {
                        used.extend(own);
                        continue;
                    }
                    Err(uncovered) => uncovered,
                };
                // Show only the places that the step and the property read. A true witness variable has its witness.
                let is_shown = |it: &Literal| match theory.fields[it.place.field()].witness() {
                    Some(_) => region.get(it.place) == FALSE,
                    None => region.get(it.place) != u64::MAX || read.contains(&it.place.field()),
                };
                let counterexample = Counterexample {
                    before: part.filtered(is_shown).export(),
                    step: id,
                    arguments: step.parameters.iter().map(|(name, _)| scope.get(*name).into()).collect(),
                    has_universals: step.guard.subformulas().any(|part| matches!(part, Formula::Forall(..))),
                    after: error.export(),
                };
                let occurs =
                    self.samples.intersect(theory, &region.shape(theory), Among::Shapes, &self.effort);
                found.push((occurs, counterexample));
            }
        }
        // One whose topology occurs in an instance is the most instructive.
        let best = found
            .into_iter()
            .min_by_key(|(occurs, own)| (!occurs, own.before.sorts.len(), own.before.literals.len()));
        Ok((best.map(|(_, own)| own), used))
    }

    /// Covers `region` without a guess, with up to `depth` nested splits on witness variables of the first elements.
    fn cover_by_cases(&self, mut region: Region, anchors: usize, depth: usize) -> Result<Covered, Stop> {
        let mut used = Vec::new();
        'covering: loop {
            let cover = self.cover(&region.cube, self.live.iter());
            let escape = match cover.solve(&self.theory, &self.effort, &region.cube)? {
                Ok(last) => return Ok(Ok([used, last].concat())),
                Err(escape) => escape,
            };
            let (escape, forced) = self.without_witnesses(anchors, &region.cube, &cover, escape)?;
            let mut named = None;
            'splitting: for place in forced.into_iter().filter(|_| depth > 0) {
                let literal = Literal { place, mask: TRUE };
                let mut own = Vec::new();
                for case in self.cases(&region, literal)? {
                    match self.cover_by_cases(case, anchors, depth - 1)? {
                        Ok(clauses) => own.extend(clauses),
                        Err(uncovered) => {
                            named.get_or_insert(uncovered);
                            continue 'splitting;
                        }
                    }
                }
                used.extend(own);
                region.cube.restrict(&self.theory, literal.negated());
                continue 'covering;
            }
            return Ok(Err(named.unwrap_or(Uncovered { region: region.cube, part: escape.cube })));
        }
    }
}
