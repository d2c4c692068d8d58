//! Reachable states of small instances, from random runs.
//!
//! A false lemma often fails only after twenty particular steps, which a plain random run does not take. So most runs
//! begin at a state that was novel, preferably a recent one. Each draws its own weights for the steps.

mod novelty;

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use rustc_hash::{FxHashMap, FxHashSet};
use xxhash_rust::xxh3::xxh3_64;

use self::novelty::Novelty;
use crate::model::evaluate::{Evaluator, below};
use crate::model::node::Binder;
use crate::model::shapes::ShapeId;
use crate::model::{Model, State, StepId};
use crate::symbolic::Encoding;
use crate::symbolic::query::Query;
use crate::symbolic::state::Coverage;
use crate::tuning::obligations::FIRST_CONFLICTS;
use crate::tuning::runs::{
    FRESH_RUNS, HUNT_THINNING, MAX_BYTES, MAX_SAMPLES, MIN_SEEDS, PHASE, STARTS, THINNING,
};

define_index! {
    /// A sample.
    pub(crate) struct SampleId;
}

/// The weight of each step in a run.
type Weights = IndexVec<StepId, usize>;

/// The samples, and the state of the runs that find them.
pub(crate) struct Samples {
    width: usize,
    states: Vec<i8>,
    hashes: FxHashSet<u64>,
    /// All samples, in a random order.
    pub(crate) shuffled: Vec<SampleId>,
    /// The samples that have refuted a candidate. They are likely to refute others.
    pub(crate) telling: Vec<SampleId>,
    /// The samples that were novel, in the order in which they were found.
    seeds: Vec<SampleId>,

    /// The shapes in which a run may begin. The more often one is listed, the more likely it is.
    shapes: Vec<ShapeId>,
    /// The initial states that were drawn for each shape.
    starts: FxHashMap<ShapeId, Vec<SampleId>>,
    novelty: Novelty,
    /// How often each step was taken.
    taken: Weights,
    pub(crate) random: Random,
    /// The state of the current run, and the room for its next.
    here: Vec<i8>,
    next: Vec<i8>,
}

/// Returns a hash of a state that is the same on all platforms.
fn fingerprint(state: &State) -> u64 {
    xxh3_64(&state.iter().map(|cell| cell.cast_unsigned()).collect::<Vec<_>>())
}

impl Samples {
    pub(crate) fn new(model: &Model<'_>, shapes: Vec<ShapeId>, mut random: Random) -> Samples {
        Samples {
            width: model.width,
            states: Vec::new(),
            hashes: FxHashSet::default(),
            shuffled: Vec::new(),
            telling: Vec::new(),
            seeds: Vec::new(),
            shapes,
            starts: FxHashMap::default(),
            novelty: Novelty::new(model, &mut random),
            taken: model.steps.iter().map(|_| 1).collect(),
            random,
            here: vec![0; model.width],
            next: vec![0; model.width],
        }
    }

    pub(crate) fn count(&self) -> usize {
        self.shuffled.len()
    }

    #[inline]
    pub(crate) fn state(&self, id: SampleId) -> &State {
        &self.states[id.index() * self.width..][..self.width]
    }

    /// Whether only the states that refute a candidate are still kept.
    pub(crate) fn is_full(&self) -> bool {
        self.count() >= MAX_SAMPLES || self.states.len() >= MAX_BYTES
    }

    /// Adds a reachable state, even if it is known.
    pub(crate) fn add(&mut self, state: &State) -> SampleId {
        let id = SampleId::new(self.count());
        self.states.extend_from_slice(state);
        self.shuffled.push(id);
        let other = below(&mut self.random, self.shuffled.len());
        self.shuffled.swap(id.index(), other);
        id
    }

    /// Adds the state of the current run.
    fn keep(&mut self) -> SampleId {
        let here = std::mem::take(&mut self.here);
        let id = self.add(&here);
        self.here = here;
        id
    }

    /// Returns the first of some samples that satisfies an `error` condition.
    pub(crate) fn first_violation(
        &self,
        model: &Model<'_>,
        error: &Binder,
        among: impl IntoIterator<Item = SampleId>,
    ) -> Result<Option<SampleId>, Stop> {
        let mut evaluator = Evaluator::new(model, &[]);
        for id in among {
            evaluator.state = self.state(id);
            if evaluator.finds(error) {
                return Ok(Some(id));
            }
            evaluator.charge()?;
        }
        Ok(None)
    }

    /// Takes one run. Returns whether there is an initial state.
    pub(crate) fn run(&mut self, model: &Model<'_>) -> Result<bool, Stop> {
        let random = &mut self.random;
        let (start, mut left) = if self.seeds.len() >= MIN_SEEDS && below(random, FRESH_RUNS) > 0 {
            let age = (0..3).fold(self.seeds.len() - 1, |age, _| below(random, age + 1));
            (self.seeds[self.seeds.len() - 1 - age], 4 << below(random, 4))
        } else {
            let length = (10 + 2 * model.steps.len()) << below(random, 3);
            let Some(start) = self.start(model)? else { return Ok(false) };
            (start, length)
        };

        self.go_to(start);
        let mut weights = self.weights();
        while left > 0
            && let Some(step) = self.step(model, &weights)?
        {
            let is_kept = below(&mut self.random, THINNING) == 0;
            // A run does not end right after it has found something.
            left = if self.observe(model, step, is_kept) { left.max(4) } else { left } - 1;
            if below(&mut self.random, PHASE) == 0 {
                weights = self.weights();
            }
        }
        Ok(true)
    }

    /// Takes about this many `steps` in short runs from some `starts`. Returns a new sample that satisfies an `error` condition.
    pub(crate) fn hunt(
        &mut self,
        model: &Model<'_>,
        starts: &[SampleId],
        error: &Binder,
        mut steps: usize,
    ) -> Result<Option<SampleId>, Stop> {
        while steps > 0
            && let Some(&start) = self.random.choose(starts)
        {
            self.go_to(start);
            let weights = self.weights();
            for _ in 0..2 << below(&mut self.random, 4) {
                steps = steps.saturating_sub(1);
                let Some(step) = self.step(model, &weights)? else { break };
                if Evaluator::new(model, &self.here).finds(error) {
                    let found = self.keep();
                    self.seeds.push(found);
                    return Ok(Some(found));
                } else if below(&mut self.random, HUNT_THINNING) == 0 {
                    self.observe(model, step, false);
                }
            }
        }
        Ok(None)
    }

    fn go_to(&mut self, id: SampleId) {
        self.here.copy_from_slice(&self.states[id.index() * self.width..][..self.width]);
    }

    /// Draws an initial state, unless no shape has one.
    fn start(&mut self, model: &Model<'_>) -> Result<Option<SampleId>, Stop> {
        while let Some(&shape) = self.random.choose(&self.shapes) {
            let known = self.starts.entry(shape).or_default();
            if known.len() == STARTS {
                return Ok(self.random.choose(known).copied());
            }

            let encoding = Encoding::new(model, shape, Coverage::Initial(&mut self.random))?;
            let mut query = Query::default();
            query.require(&encoding, encoding.axiom, None);
            if query.solve(&[], FIRST_CONFLICTS, &model.effort)? == Some(true)
                && let Ok(state) = encoding.state(model, &mut query)
            {
                let start = self.add(&state);
                self.starts.entry(shape).or_default().push(start);
                return Ok(Some(start));
            }
            self.shapes.retain(|other| *other != shape);
        }
        Ok(None)
    }

    /// Draws equal weights, or those that neglect some steps, or very different ones, or those that favor the rare steps.
    fn weights(&mut self) -> Weights {
        let random = &mut self.random;
        let style = below(random, 4);
        let most = self.taken.iter().copied().fold(1, usize::max);
        let weight = |taken: &usize| match style {
            0 => 1,
            1 => [1, 16, 16][below(random, 3)],
            2 => 1 << below(random, 6),
            _ => (1 + below(random, 4)) * (most / taken).min(64),
        };
        self.taken.iter().map(weight).collect()
    }

    /// Takes a step that changes the state of the current run, if it finds one.
    fn step(&mut self, model: &Model<'_>, weights: &Weights) -> Result<Option<StepId>, Stop> {
        let mut left = weights.clone();
        let mut total: usize = left.iter().sum();
        let mut evaluator = Evaluator::new(model, &self.here);
        model.effort.spend(5 + self.width / 200)?;

        while total > 0 {
            let mut drawn = below(&mut self.random, total);
            let mut id = StepId::new(0);
            while drawn >= left[id] {
                drawn -= left[id];
                id = StepId::new(id.index() + 1);
            }
            total -= std::mem::take(&mut left[id]);

            if evaluator.take(&model.steps[id], &mut self.next, &mut self.random) && self.next != self.here {
                drop(evaluator);
                std::mem::swap(&mut self.here, &mut self.next);
                self.taken[id] += 1;
                return Ok(Some(id));
            }
        }
        Ok(None)
    }

    /// Keeps the state of the current run if it is novel, or if it `is_kept` anyway. Returns whether it is novel.
    fn observe(&mut self, model: &Model<'_>, step: StepId, is_kept: bool) -> bool {
        if self.is_full() {
            return false;
        }
        let is_novel = self.novelty.record(model, step, &self.here, &mut self.random);
        if (is_novel || is_kept) && self.hashes.insert(fingerprint(&self.here)) {
            let id = self.keep();
            self.seeds.extend(is_novel.then_some(id));
        }
        is_novel
    }
}
