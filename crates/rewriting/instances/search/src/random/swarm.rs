//! Draws instances from the constants of a model, and takes one random run in each.
//!
//! A pool of 32 matters only with more than 32 components, and a timeout of 1,000 only after as many steps. So the *scales* are
//! 2 and the constants, rounded up to powers of 2. Each scale gets the same work, and determines the sizes and the length of its runs.
//!
//! | choice | range |
//! | --- | --- |
//! | sizes | for each type: 1 to 3 components, or 1 to 2.5 times the scale, or a number next to a constant |
//! | shape | a random rewriting tree with about these sizes |
//! | bounds | usually 1 to 16 times the greatest of the default bound, the constants and the size |
//! | length | 8 × (components + scale), doubled up to six times |

use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::model::{ActionId, Domain, Expr, ExprKind, Initial, Type};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_protocol::semantics::{Interpreter, OPERATIONS_PER_CHECK};
use paramcheck_rewriting_rules::bounds::{BoundedType, MAX_BOUND, Population};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::net::Net;
use rustc_hash::{FxBuildHasher, FxHashSet};

use super::detector::Detector;
use super::family::{Family, lay_out, representation};
use super::run::{Extent, explore};
use super::trail::Trail;
use super::walker::Walker;
use crate::encoded::{Finder, Violated};
use crate::sizes::Counts;
use crate::subject::Subject;

/// The most components of one type.
const MAX_COUNT: usize = 2_500;

/// The greatest constant that is a scale. No run could count that far.
const MAX_SCALE: usize = 1 << 17;

/// The greatest bound whose numbers are worth creating as components. Above [`MAX_BOUND`], none are created.
const MAX_CREATED_BOUND: usize = 256;

/// One in this many runs has the greatest bound. That serves a number that grows by doubling, or by a large constant.
const UNBOUNDED_ODDS: u64 = 4;

/// The number of runs after which a scale leaves its work to the others. Further ones rarely find anything.
const ENOUGH_RUNS: usize = 250;

/// The same for a [brief](Swarm::brief) search, if these runs in a row have reached only known states.
const STALE_RUNS: usize = 6;

/// The least length of a run, for each component and each unit of its scale.
const STEPS_PER_UNIT: usize = 8;

/// The number of times that the length of a run may be doubled.
const MAX_DOUBLINGS: u32 = 6;

/// The maximum number of values in all states of a run, which a counterexample has to store.
const MAX_VALUES: usize = 1 << 25;

/// The constants that round up to the same power of 2.
#[derive(Default)]
struct Scale {
    constants: BTreeSet<usize>,
    /// The work of its runs so far, in budget checks.
    work: u64,
    runs: usize,
    /// The number of its latest runs that have reached no new state.
    stale_runs: usize,
}

impl Scale {
    fn has_enough_runs(&self) -> bool {
        self.runs >= ENOUGH_RUNS || self.stale_runs >= STALE_RUNS
    }
}

/// The extent of some random runs.
#[derive(Clone, Debug, Default)]
pub struct Coverage {
    /// The number of runs.
    pub runs: usize,
    /// For each type of the user's components, the greatest number in any of them.
    pub counts: Counts,
    /// The greatest number of steps.
    pub steps: usize,
}

impl Coverage {
    /// Adds some further runs.
    pub fn extend(&mut self, other: &Coverage) {
        self.runs += other.runs;
        self.steps = self.steps.max(other.steps);
        self.counts.resize(self.counts.len().max(other.counts.len()), 0);
        for (count, other) in self.counts.iter_mut().zip(&other.counts) {
            *count = (*count).max(*other);
        }
    }
}

/// The result of one run.
pub struct Trial {
    /// A counterexample to each property that the run violates. It has not been shrunk.
    pub violated: Vec<Option<Violated>>,
    /// The instance, if the run has reached a runtime error.
    pub faulty: Option<RewritingTree>,
    /// The extent of the run.
    pub coverage: Coverage,
    /// The actions that it has taken.
    pub actions: BTreeSet<ActionId>,
}

/// The state of the random search of one model. The same seed and limits give the same runs on every machine.
pub struct Swarm<'a> {
    family: Family<'a>,
    scales: BTreeMap<usize, Scale>,
    random: Random,
    /// The hashes of the states that the runs have reached, if the search is brief.
    reached: Option<FxHashSet<u64>>,
}

impl<'a> Swarm<'a> {
    /// Returns `None` if even the least instance is too large to be built.
    pub fn new(subject: Subject<'a>, seed: u64) -> Option<Self> {
        let mut scales = BTreeMap::from([(2, Scale::default())]);
        for constant in constants(subject) {
            scales.entry(constant.next_power_of_two()).or_default().constants.insert(constant);
        }

        // Hashing keeps the runs of neighboring seeds apart.
        let random = Random::new(Random::new(seed).number());
        Some(Swarm { family: Family::new(subject)?, scales, random, reached: None })
    }

    /// Like [`Swarm::new`], for a search on which no verdict depends. It has enough runs once they reach no new state.
    pub fn brief(subject: Subject<'a>) -> Option<Self> {
        Some(Swarm { reached: Some(FxHashSet::default()), ..Swarm::new(subject, 0)? })
    }

    /// Returns the sum of the scales, which is a measure of the work that covers them.
    pub fn total_scale(&self) -> usize {
        self.scales.keys().sum()
    }

    /// Whether each scale has had as many runs as a check without a time limit affords.
    pub fn has_enough_runs(&self) -> bool {
        self.scales.values().all(Scale::has_enough_runs)
    }

    /// Takes one run, and tests the `goals` on it. The steps take up to half of the work of `budget`, which must have a limit.
    /// The instance is drawn, unless it is `selected`. Returns `None` if it has no initial state, or is too large.
    pub fn run(&mut self, goals: &[&Goal], selected: Option<&Net>, budget: &Budget) -> Option<Trial> {
        let scale = *self
            .scales
            .iter()
            .min_by_key(|(_, scale)| (scale.stale_runs >= STALE_RUNS, scale.runs / ENOUGH_RUNS, scale.work))
            .expect("2 is a scale")
            .0;
        let granted = budget.work.left();

        let trial = match selected {
            Some(net) => self.run_in(net, scale, goals, budget),
            None => {
                let net = self.draw_instance(scale).and_then(|tree| self.family.unfold(&tree, budget));
                net.and_then(|net| self.run_in(&net, scale, goals, budget))
            }
        };

        // Even an excluded instance costs work, so that the caller's loop ends.
        let _ = budget.check();
        let scale = self.scales.get_mut(&scale).expect("it was just selected");
        scale.work += granted - budget.work.left();
        scale.runs += 1;
        trial
    }

    /// Draws an instance in which some types have about `scale` components, and the others a few.
    fn draw_instance(&mut self, scale: usize) -> Option<RewritingTree> {
        // All large types have the same size, since a model often pairs them.
        let large = self.draw_large_count(scale);
        let odds = self.family.growing.len().max(2) as u64;
        let draw_count = |random: &mut Random, odds: u64| {
            if large <= MAX_COUNT && random.below(odds) == 0 { large } else { 1 + random.below(3) as usize }
        };

        let mut counts = self.family.least_counts.clone();
        for &ty in &self.family.growing {
            let count = draw_count(&mut self.random, odds);
            counts[ty] = if count > counts[ty] + 3 { count } else { counts[ty].saturating_sub(1) + count };
        }
        let total = counts.iter().sum();

        let system = self.family.subject.architecture();
        let mut bounds = system.beyond_constants(system.default_bounds(Population::Size(total)));
        for (bound, bounded) in bounds.iter_mut().zip_eq(&system.bounded) {
            *bound = if bounded.is_numeric() {
                generous(*bounded, (*bound).max(bounded.reach).max(total), &mut self.random)
            } else {
                draw_count(&mut self.random, 2 * odds) + 1
            };
        }
        self.family.with_bounds(self.family.components(&counts, &mut self.random), &bounds)
    }

    /// Draws a number from `scale` to two and a half times that, or one next to a constant, as a wrapping counter needs.
    fn draw_large_count(&mut self, scale: usize) -> usize {
        let constants = self.scales[&scale].constants.iter().copied().collect_vec();
        if self.random.below(3) == 0
            && let Some(constant) = self.random.choose(&constants)
        {
            return constant - 1 + self.random.below(3) as usize;
        }

        let count = scale + self.random.below(3 * scale as u64 / 2) as usize;
        if scale <= MAX_COUNT { count.min(MAX_COUNT) } else { count }
    }

    fn run_in(&mut self, net: &Net, scale: usize, goals: &[&Goal], budget: &Budget) -> Option<Trial> {
        let subject = self.family.subject;
        let counts = self.family.counts(net.tree());
        let instance = &lay_out(subject, net, representation(subject), budget)?;
        let walker = &mut Walker::new(instance, self.random.number(), budget);
        let trail = &mut Trail::new(walker.draw_start().ok()??);

        // Each length is half as likely as the next shorter one, so all get the same work.
        let doublings = self.random.number().trailing_zeros().min(MAX_DOUBLINGS);
        let length = (STEPS_PER_UNIT * (counts.iter().sum::<usize>() + scale)) << doublings;
        let extent = Extent {
            steps: length.min(MAX_VALUES / instance.slots.len().max(1)),
            operations: Some((budget.work.left() / 2).saturating_mul(OPERATIONS_PER_CHECK)),
        };

        let mut positions = Vec::new();
        let mut detectors = Vec::new();
        for (position, goal) in goals.iter().enumerate() {
            if let Some(detector) = Detector::new(subject, instance, goal) {
                positions.push(position);
                detectors.push(detector);
            }
        }
        let outcome = explore(walker, trail, &detectors.iter().collect_vec(), extent);

        let interpreter = &Interpreter::new(instance, &budget.for_evidence());
        let mut violated = vec![None; goals.len()];
        for (position, detector, finding) in itertools::izip!(positions, &detectors, outcome.findings) {
            if let Some(finding) = finding
                && let Ok(run) =
                    detector.evidence(interpreter, &trail.prefix(finding.length), finding.witness)
            {
                violated[position] =
                    Some(Violated { finder: Finder::RandomWalk, ..Violated::new(instance, run) });
            }
        }

        if let Some(reached) = &mut self.reached {
            let known = reached.len();
            let instance_hash = FxBuildHasher.hash_one(net.tree());
            reached.extend(trail.state_hashes().into_iter().map(|hash| hash ^ instance_hash));
            let scale = self.scales.get_mut(&scale).expect("the run has this scale");
            scale.stale_runs = if reached.len() > known { 0 } else { scale.stale_runs + 1 };
        }

        let actions = trail.moves().iter().filter_map(|taken| taken.origin.action()).collect();
        let faulty = outcome.is_faulty.then(|| net.tree().clone());
        Some(Trial { violated, faulty, actions, coverage: Coverage { runs: 1, counts, steps: trail.len() } })
    }
}

/// Draws a bound of 1 to 16 times the `least`. A number costs nothing unless it is an index, so it may also get the greatest bound.
fn generous(bounded: BoundedType, least: usize, random: &mut Random) -> usize {
    let wanted = least.saturating_mul(1 << random.below(5));
    if bounded.max_bound <= MAX_BOUND {
        wanted.min(bounded.max_searched)
    } else if random.below(UNBOUNDED_ODDS) == 0 {
        bounded.max_bound
    } else if wanted <= MAX_CREATED_BOUND {
        wanted
    } else {
        wanted.clamp(MAX_BOUND + 1, bounded.max_bound)
    }
}

/// Returns the magnitudes of the numbers in the steps, the properties, the types and the initial values, from 2 to [`MAX_SCALE`].
fn constants(subject: Subject<'_>) -> BTreeSet<usize> {
    let protocol = subject.protocol;
    let is_number = |ty: &Type| matches!(ty.domain, Domain::Range { .. }) || protocol.is_unbounded_number(ty);

    let mut numbers = Vec::new();
    let mut note = |part: &Expr| {
        if let ExprKind::Constant(value) = part.kind
            && is_number(&part.ty)
        {
            numbers.push(value);
        }
    };
    protocol.visit(&mut note);
    for condition in subject.goals.iter().flat_map(Goal::conditions) {
        condition.visit(&mut note);
    }

    for variable in protocol.variables.iter().filter(|variable| is_number(&variable.ty)) {
        match &variable.initial {
            Initial::Number(value) => numbers.push(*value),
            Initial::OneOf(values) => numbers.extend(values),
            _ => {}
        }
        numbers.extend(variable.ty.ends().into_iter().flatten());
    }

    let magnitudes = numbers.into_iter().filter_map(|number| usize::try_from(number.unsigned_abs()).ok());
    let scales = protocol.architecture.bounded.iter().map(|bounded| bounded.scale);
    magnitudes.chain(scales).filter(|constant| (2..=MAX_SCALE).contains(constant)).collect()
}
