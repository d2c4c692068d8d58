//! Instantiation that is directed by the goal: an element is named only if the obligation forces it to exist.
//!
//! Naming the target of every reference makes the structures grow exponentially with the term depth. Here, each
//! reference and each witness is first *confined* to the elements that are known, by an assumption of the solver. If
//! that is contradictory, the shallowest confinements in a minimal core are lifted. So the structures stay small,
//! and one that no inference excludes is a finite model. This combines finite model finding (Reynolds, Tinelli,
//! Goel and Krstić, CAV 2013) with the unfolding by cores of Suter, Köksal and Kuncak (SAS 2011).
//!
//! As a rule, further lemmas are assumed only once there is a model of the formulas so far.

use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::proof::{Inference, Refutation};
use paramcheck_rewriting_logic::theory::SortId;
use paramcheck_rewriting_logic::threshold::{Bound, MAX_BOUNDS};

use super::structure::{Constant, Key, Structure, Value};
use super::{Instantiator, MAX_CONFLICTS, Nesting, Premise};
use crate::preimage::Scope;
use crate::sat::Lit;
use crate::tuning::directed::{CORE_CONFLICTS, MANY_WITNESSES, MAX_TERM_DEPTH};
use crate::tuning::term_depth::AXIOM_EXTRA_DEPTH;

/// An expression that denotes an element.
#[derive(Clone, Copy)]
enum Term {
    Reference(Key),
    Witness(Constant),
}

/// The assumption that a term denotes one of the free constants, if it denotes anything.
struct Confinement {
    term: Term,
    sort: SortId,
    term_depth: usize,
    /// The assumption; `None` if it has not been stated for the present free constants.
    switch: Option<Lit>,
}

/// Goal-directed instantiation: an engine that confines its terms.
pub(crate) struct Directed<'a> {
    instantiator: Instantiator<'a>,
    /// The constants that may denote any element.
    free: Vec<Constant>,
    confinements: Vec<Confinement>,
    /// The number of places that have been considered for a confinement.
    considered: usize,
}

impl<'a> Directed<'a> {
    /// Takes over an instantiation engine that has not run.
    pub(crate) fn new(mut instantiator: Instantiator<'a>) -> Self {
        instantiator.ground.prefers_equality = true;
        let free = (0..instantiator.origins.len()).map(|constant| constant as Constant).collect();
        Directed { instantiator, free, confinements: Vec::new(), considered: 0 }
    }

    /// Returns a refutation, or a finite structure that no inference excludes.
    ///
    /// # Errors
    /// The allowance is used up. [`Stop::Work`] also means that the elements keep growing.
    pub(crate) fn run(&mut self) -> Result<Result<Refutation, Structure<'a>>, Stop> {
        loop {
            self.confine();
            let all = (0..self.confinements.len()).collect_vec();

            if self.solve(&all, MAX_CONFLICTS)?.ok_or(Stop::Work)? {
                let Some(mut structure) = self.instantiator.ground.structure(self.instantiator.effort) else {
                    continue;
                };
                structure.is_closed = true;
                if !self.refine(&structure)? {
                    self.instantiator.effort.spend(0)?;
                    return Ok(Err(structure));
                }
            } else if let core @ [shallowest, ..] = &self.minimal_core(all)?[..] {
                let term_depth = self.confinements[*shallowest].term_depth;
                for &confinement in core.iter().rev() {
                    if self.confinements[confinement].term_depth == term_depth {
                        self.lift(confinement)?;
                    }
                }
            } else {
                let instantiator = &mut self.instantiator;
                let core = instantiator
                    .facts
                    .iter()
                    .positions(|fact| instantiator.ground.sat.has_used(fact.switch))
                    .collect();
                let core = instantiator.reduced(core)?;
                return Ok(Ok(instantiator.refutation(core)));
            }
        }
    }

    /// Confines the new references, and states the assumptions that are missing.
    fn confine(&mut self) {
        let ground = &mut self.instantiator.ground;
        for &key in ground.places.keys().skip(self.considered) {
            if let Some(sort) = ground.field(key).range.sort() {
                let term_depth = 1 + key
                    .arguments()
                    .map(|argument| ground.constant(argument).term_depth)
                    .fold(0, usize::max);
                self.confinements.push(Confinement {
                    term: Term::Reference(key),
                    sort,
                    term_depth,
                    switch: None,
                });
            }
        }
        self.considered = ground.places.len();
        self.confinements.sort_by_key(|confinement| confinement.term_depth);

        for Confinement { term, sort, switch, .. } in
            self.confinements.iter_mut().filter(|confinement| confinement.switch.is_none())
        {
            let free =
                self.free.iter().copied().filter(|free| ground.constant(*free).sort == *sort).collect_vec();
            let mut cases = vec![!*switch.insert(ground.sat.fresh(false))];
            match *term {
                Term::Reference(key) => {
                    cases.extend(key.arguments().map(|argument| !ground.constant(argument).is_present));
                    cases.push(ground.has(key, Value::NONE));
                    cases.extend(free.into_iter().map(|free| ground.has(key, Value::Target(free))));
                }
                Term::Witness(witness) => {
                    cases.push(!ground.constant(witness).is_present);
                    cases.extend(free.into_iter().map(|free| ground.equal(witness, free)));
                }
            }
            ground.sat.add(cases);
        }
    }

    /// Returns whether the facts and some confinements are satisfiable, or `None` after this many conflicts.
    fn solve(&mut self, confinements: &[usize], conflicts: usize) -> Result<Option<bool>, Stop> {
        let mut switches = self.instantiator.facts.iter().map(|fact| fact.switch).collect_vec();
        switches.extend(confinements.iter().filter_map(|at| self.confinements[*at].switch));
        self.instantiator.ground.sat.solve(&switches, conflicts, self.instantiator.effort)
    }

    /// Reduces the confinements that the solver has just refuted. It tries to do without the deepest first.
    fn minimal_core(&mut self, mut core: Vec<usize>) -> Result<Vec<usize>, Stop> {
        self.retain_used(&mut core);
        for dropped in core.clone().into_iter().rev() {
            let others = core.iter().copied().filter(|other| *other != dropped).collect_vec();
            if others.len() < core.len() && self.solve(&others, CORE_CONFLICTS)? == Some(false) {
                core = others;
                self.retain_used(&mut core);
            }
        }
        Ok(core)
    }

    fn retain_used(&self, core: &mut Vec<usize>) {
        core.retain(|at| {
            self.confinements[*at].switch.is_some_and(|switch| self.instantiator.ground.sat.has_used(switch))
        });
    }

    /// Lets a term denote a new element.
    fn lift(&mut self, confinement: usize) -> Result<(), Stop> {
        let Confinement { term, term_depth, switch, .. } = self.confinements.remove(confinement);
        if term_depth > MAX_TERM_DEPTH {
            return Err(Stop::Work);
        }
        self.retire(switch);
        match term {
            Term::Witness(witness) => self.set_free(witness),
            Term::Reference(key) => self.name_target(key, term_depth)?,
        }
        Ok(())
    }

    /// Names the target of a reference by its background axiom. A primed reference has none, and waits for a
    /// formula that follows it.
    fn name_target(&mut self, key: Key, term_depth: usize) -> Result<(), Stop> {
        let instantiator = &mut self.instantiator;
        let is_its_axiom = |premise: &&Premise| {
            matches!(premise.inference, Inference::Background(_))
                && premise.formula.atoms().any(|atom| atom.field == key.field)
        };
        let Some(axiom) = instantiator.premises.iter().find(is_its_axiom) else { return Ok(()) };

        // Each level of the background axiom has one quantifier, and the last is the target.
        let nesting = Nesting { term_depth, extra_depth: 1 };
        let mut number = instantiator
            .add_fact(axiom.inference.clone(), &[], &axiom.formula, &Scope::default(), nesting)
            .start;
        for argument in key.arguments() {
            number = instantiator.add_instance(number, argument).start;
        }
        let target = instantiator.origins.len() as Constant;
        instantiator.add_witness(number)?;
        self.set_free(target);
        Ok(())
    }

    fn set_free(&mut self, constant: Constant) {
        self.free.push(constant);
        self.instantiator.ground.constants[usize::from(constant)].is_confined = false;
        for at in 0..self.confinements.len() {
            if self.confinements[at].sort == self.instantiator.ground.constant(constant).sort {
                let stale = self.confinements[at].switch.take();
                self.retire(stale);
            }
        }
    }

    fn retire(&mut self, switch: Option<Lit>) {
        if let Some(switch) = switch {
            self.instantiator.ground.sat.add([!switch]);
        }
    }

    /// Makes the cheapest inferences that exclude `structure`. Returns whether there are any.
    fn refine(&mut self, structure: &Structure<'_>) -> Result<bool, Stop> {
        let before = self.instantiator.facts.len();
        let active = self.instantiator.active();
        active.iter().for_each(|number| self.instantiator.instantiate(structure, *number));
        if self.instantiator.facts.len() > before {
            return Ok(true);
        }

        // A premise that asks for many witnesses must not keep the others waiting.
        if self.instantiator.origins.len() > self.free.len() + MANY_WITNESSES
            && self.instantiator.assume(structure, 1)
        {
            return Ok(true);
        }
        let lacking = active.into_iter().filter(|number| self.instantiator.lacks_witness(structure, *number));
        if let Some(number) =
            lacking.min_by_key(|number| self.instantiator.quantifiers[*number].nesting.term_depth)
        {
            return self.add_witness(number).map(|()| true);
        }

        // Most splits have two bounds, and need no further lemma. The search for larger ones is slow.
        let bounds = self.instantiator.needed_bounds(structure);
        Ok(self.split(structure, &bounds, 1..=2)?
            || self.instantiator.assume(structure, 1)
            || self.instantiator.assume(structure, AXIOM_EXTRA_DEPTH)
            || self.split(structure, &bounds, 3..=MAX_BOUNDS)?)
    }

    /// Adds a split that `structure` violates, with the least of these numbers of bounds. Returns whether there is one.
    fn split(
        &mut self,
        structure: &Structure<'_>,
        needed: &[Vec<Bound>],
        sizes: RangeInclusive<usize>,
    ) -> Result<bool, Stop> {
        for size in sizes {
            if let Some(split) =
                self.instantiator.violated_split(structure, needed, usize::MAX, size..=size)?
            {
                let term_depth =
                    split.bounds.iter().map(|bound| self.instantiator.term_depth(bound)).fold(0, usize::max);
                self.instantiator.add_split(split, term_depth);
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Names a witness. It is confined, unless the obligation itself asks for it or it is the target of a lifted reference.
    fn add_witness(&mut self, number: usize) -> Result<(), Stop> {
        let witness = self.instantiator.origins.len() as Constant;
        self.instantiator.add_witness(number)?;

        let declared = &mut self.instantiator.ground.constants[usize::from(witness)];
        if declared.term_depth == 0
            || matches!(self.instantiator.quantifiers[number].formula, Formula::Target(..))
        {
            self.set_free(witness);
        } else {
            declared.is_confined = true;
            let term = Term::Witness(witness);
            self.confinements.push(Confinement {
                term,
                sort: declared.sort,
                term_depth: declared.term_depth,
                switch: None,
            });
        }
        Ok(())
    }
}
