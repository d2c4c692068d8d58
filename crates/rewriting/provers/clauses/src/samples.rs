//! The samples: states of small instances, which tell the search how far it may generalize.
//!
//! An *abstract sample* is a state that may be unreachable, but that no clause of the present kind can exclude.
//! Only some of its components are present. `instance` stores the samples of one instance and produces new ones,
//! and `matching` finds those in a cube.
//!
//! A finite instance serves as an oracle for candidate lemmas, as in Cubicle (Conchon, Goel, Krstić, Mebsout and Zaïdi,
//! FMCAD 2013).

pub(crate) mod algebra;
mod instance;
mod matching;

use std::cell::RefCell;
use std::ops::ControlFlow;
use std::rc::Rc;

pub(crate) use instance::assignment::{Assignment, Standing};
pub(crate) use instance::walks::Focus;
pub(crate) use instance::{SampleId, Sampled};
use itertools::Itertools;
pub(crate) use matching::Among;
use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use paramcheck_rewriting_logic::cube::MAX_ELEMENTS;
use paramcheck_rewriting_logic::theory::Theory;
use paramcheck_rewriting_protocol::instance::{MAX_CASES, NotBuilt};
use paramcheck_rewriting_rules::error::structure::Relation;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_rewriting_unfolding::enumerate::{smallest_size, trees_within};
use paramcheck_rewriting_unfolding::structure::Signature;

use crate::Refusal;
use crate::cube::{Cube, Elements, Pattern, bits};
use crate::effort::Effort;
use crate::induction::{largest_array, sizes_of};
use crate::tuning::first_instances::{MAX_INSTANCES, MAX_TREES};

/// The maximum number of cells of one array in an instance.
const MAX_CELLS: usize = 5_000;

/// The number of rows that are searched together. Most cubes that contain a sample contain an early one.
const CHUNK: usize = 128;

/// The samples of all open instances.
#[derive(Clone)]
pub(crate) struct Samples<'a> {
    pub(crate) translation: &'a Translation<'a>,
    /// The instances, in the order in which they were opened.
    pub(crate) instances: Vec<Sampled>,
    /// The instances that could not be built. Clones share them, since each failure is expensive.
    pub(crate) refusals: Rc<RefCell<Vec<Refusal>>>,
    pub(crate) random: Random,
    signature: Rc<Signature>,
    /// The largest size whose instances have been tried.
    pub(crate) size: usize,
    /// The number of steps of the first walks in a new instance, per component.
    steps: usize,
}

/// A sample in a cube.
#[derive(Clone, Debug)]
pub(crate) struct Hit {
    /// The position of the instance.
    pub(crate) instance: usize,
    pub(crate) sample: SampleId,
    /// The component or the value that each element of the cube stands for.
    pub(crate) image: Elements,
}

impl<'a> Samples<'a> {
    /// Creates an empty collection. `signature` has the relations that the properties test.
    pub(crate) fn new(translation: &'a Translation<'a>, mut signature: Signature, seed: u64) -> Self {
        signature.relations.extend([Relation::Left, Relation::Above]);
        signature
            .relations
            .extend(translation.theory.architecture.predicates.indices().map(Relation::Within));
        let size = smallest_size(&translation.theory.architecture).min(MAX_ELEMENTS as u64 + 1) as usize - 1;
        let steps = 10 * translation.theory.steps.len();
        Samples {
            translation,
            instances: Vec::new(),
            refusals: Rc::default(),
            random: Random::new(seed.wrapping_add(1)),
            signature: Rc::new(signature),
            size,
            steps,
        }
    }

    /// Opens some instances of the next size that has any. Returns whether there is such a size.
    pub(crate) fn grow(&mut self, effort: &Effort) -> Result<bool, Stop> {
        let system = &*self.translation.theory.architecture;
        let before = self.instances.len();
        while self.size < MAX_ELEMENTS && self.instances.len() == before && before < MAX_INSTANCES {
            self.size += 1;
            let signature = Signature { relations: [Relation::Above].into(), ..Signature::default() };
            let mut trees = trees_within(system, self.size, &effort.budget)?.distinguished_by(&signature);
            let mut all = Vec::new();
            while let Some(tree) = trees.next_within(&effort.budget)?
                && all.len() < 8 * MAX_TREES
            {
                all.push(tree);
            }
            for tree in all.iter().step_by(all.len().div_ceil(MAX_TREES).max(1)) {
                self.open(tree, effort)?;
            }
        }
        Ok(self.instances.len() > before)
    }

    /// Opens the instance of `tree`, unless it is open or too large. Returns whether it is new.
    pub(crate) fn open(&mut self, tree: &RewritingTree, effort: &Effort) -> Result<bool, Stop> {
        if self.is_too_large(tree) || self.instances.iter().any(|known| known.net.tree() == tree) {
            return Ok(false);
        }

        self.build(tree, MAX_CASES, effort)
    }

    /// Builds the instance of `tree` without any sample, unless it is too large. It does not join the open ones.
    pub(crate) fn without_walks(
        &self,
        tree: &RewritingTree,
        effort: &Effort,
    ) -> Result<Option<Sampled>, Stop> {
        if self.is_too_large(tree) {
            return Ok(None);
        }
        match Sampled::new(self.translation, tree, &self.signature, MAX_CASES, effort) {
            Ok(instance) => Ok(Some(instance)),
            Err(NotBuilt::Stopped(stop)) => Err(stop),
            Err(NotBuilt::TooLarge(_) | NotBuilt::TooManyCases(_)) => Ok(None),
        }
    }

    /// Opens the smallest instance that had too many cases, with a limit that is higher by `factor`.
    pub(crate) fn open_refused(&mut self, factor: usize, effort: &Effort) -> Result<(), Stop> {
        let mut refused = self.refusals.borrow().clone();
        refused.retain(|refusal| matches!(refusal.reason, NotBuilt::TooManyCases(_)));
        if let Some(smallest) = refused.iter().min_by_key(|refusal| refusal.tree.size()) {
            self.build(&smallest.tree, factor * MAX_CASES, effort)?;
        }
        Ok(())
    }

    fn build(&mut self, tree: &RewritingTree, max_cases: usize, effort: &Effort) -> Result<bool, Stop> {
        let mut instance = match Sampled::new(self.translation, tree, &self.signature, max_cases, effort) {
            Ok(instance) => instance,
            Err(NotBuilt::Stopped(stop)) => return Err(stop),
            Err(reason) => {
                self.refusals.borrow_mut().push(Refusal { tree: tree.clone(), reason });
                return Ok(false);
            }
        };

        let steps = 300 + self.steps * tree.size();
        instance.explore(self.translation, steps, Focus::RareActions, &mut self.random, effort)?;
        self.instances.push(instance);
        Ok(true)
    }

    /// Whether an instance exceeds a limit, or has at least the components of one that could not be built.
    fn is_too_large(&self, tree: &RewritingTree) -> bool {
        let theory = &self.translation.theory;
        let sizes = sizes_of(theory, tree);
        let is_contained = |refusal: &Refusal| {
            sizes_of(theory, &refusal.tree).iter().zip(&sizes).all(|(refused, size)| refused <= size)
        };
        tree.size() > MAX_ELEMENTS
            || largest_array(theory, tree) > MAX_CELLS
            || self.refusals.borrow().iter().any(is_contained)
    }

    /// Returns the largest size that has been opened, without the components that are values.
    pub(crate) fn user_size(&self) -> usize {
        let system = &self.translation.theory.architecture;
        self.instances
            .iter()
            .map(|sampled| system.strip_bounds(sampled.net.tree()).size())
            .fold(0, usize::max)
    }

    pub(crate) fn forget_abstract_samples(&mut self) {
        self.instances.iter_mut().for_each(Sampled::forget_abstract_samples);
    }

    /// Walks on in every instance, for the number of steps that `steps` computes from those that it has had.
    pub(crate) fn explore(&mut self, steps: impl Fn(usize) -> usize, effort: &Effort) -> Result<(), Stop> {
        self.instances.iter_mut().try_for_each(|sampled| {
            sampled.explore(
                self.translation,
                steps(sampled.steps),
                Focus::RareActions,
                &mut self.random,
                effort,
            )
        })
    }

    /// Returns up to `limit` samples in the cube of `pattern`.
    pub(crate) fn hits(
        &self,
        theory: &Theory,
        pattern: &Pattern,
        among: Among,
        limit: usize,
        effort: &Effort,
    ) -> Vec<Hit> {
        let mut hits = Vec::new();
        let _ = self.instances.iter().enumerate().try_for_each(|(instance, sampled)| {
            sampled.matches(theory, pattern, &[], &sampled.rows(among), effort, &mut |image, rows| {
                let samples =
                    rows.iter().flat_map(|row| bits(row.bits).map(|bit| SampleId::at(row.word, bit)));
                // Different images are more likely to differ in what blocks a step.
                let samples = samples.take((limit - hits.len()).min(1 + limit / 4));
                hits.extend(samples.map(|sample| Hit { instance, sample, image: image.into() }));
                if hits.len() == limit { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            })
        });
        hits
    }

    /// Whether some sample is in `cube`, whose values must be held by references.
    pub(crate) fn intersect(&self, theory: &Theory, cube: &Cube, among: Among, effort: &Effort) -> bool {
        let pattern = Pattern::new(theory, cube);
        self.instances.iter().any(|sampled| {
            sampled.rows(among).chunks(CHUNK).any(|rows| sampled.contains(theory, &pattern, rows, effort))
        })
    }

    /// Tries to add a sample in `cube`, whose components must come first: an initial state, or else an abstract
    /// sample that has only these components.
    pub(crate) fn construct(
        &mut self,
        theory: &Theory,
        cube: &Cube,
        is_initial: bool,
        effort: &Effort,
    ) -> Result<Option<Hit>, Stop> {
        let shape = Pattern::new(theory, &cube.shape(theory));
        let pattern = Pattern::new(theory, &cube.without(theory, 0));
        let places = self.hits(theory, &shape, Among::Shapes, 200, effort);
        for (instance, places) in &places.into_iter().chunk_by(|hit| hit.instance) {
            let sampled = &mut self.instances[instance];
            let images = places.map(|hit| hit.image).collect_vec();
            let is_wanted = |sampled: &Sampled, sample| {
                sampled.contains(theory, &pattern, &sampled.rows(Among::One(sample)), effort)
            };
            let found = sampled.construct(
                self.translation,
                cube,
                &images,
                is_initial,
                &is_wanted,
                &mut self.random,
                effort,
            )?;
            if let Some((sample, image)) = found {
                return Ok(Some(Hit { instance, sample, image }));
            }
        }
        Ok(None)
    }
}
