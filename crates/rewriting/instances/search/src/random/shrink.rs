//! Makes a finite counterexample smaller, whichever search has found it: fewer steps, fewer components and lower bounds.
//!
//! Each change is tried by taking the steps again on the reference semantics, and is kept if the run still violates the property.
//! The work is limited, so the result need not be minimal.
//!
//! A smaller instance keeps the busiest components. If their steps do not violate the property there, the shrinker tries other
//! steps of the same kinds, and then goes on at random.

mod phases;
mod steps;
mod transfer;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::instance::{Instance, Representation};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::net::Net;

use self::steps::Cutter;
use self::transfer::Renaming;
use super::detector::{Detector, Witness};
use super::family::{Family, lay_out, representation};
use super::run::{Extent, explore};
use super::trail::Trail;
use super::walker::{Kind, Walker};
use crate::encoded::{Finder, Run, Violated};
use crate::subject::Subject;
use crate::temporal::{Lasso, Refutation};

/// The work for dropping steps, and for trying smaller instances, in budget checks of the interpreter.
const CUTTING_WORK: u64 = 2_000;
const RESIZING_WORK: u64 = 4_000;

/// One smaller instance gets one of this many parts of that work.
const RESIZING_PARTS: u64 = 8;

/// The number of runs in a smaller instance that only follow the kinds of the steps.
const LOOSE_RUNS: usize = 3;

/// Returns a counterexample to `goal` in the same instance, with as few steps as it finds. A lasso stays as it is.
pub fn with_fewer_steps(subject: Subject<'_>, goal: &Goal, violated: Violated, budget: &Budget) -> Violated {
    let Some(mut shrinker) = Shrinker::new(subject, goal, &violated) else { return violated };
    shrinker.cut(&budget.with_work(CUTTING_WORK));
    shrinker.try_phases(budget);
    shrinker.result(violated, budget)
}

/// Like [`with_fewer_steps`], but also tries fewer components and lower bounds.
pub fn shrunk(subject: Subject<'_>, goal: &Goal, violated: Violated, budget: &Budget) -> Violated {
    let Some(mut shrinker) = Shrinker::new(subject, goal, &violated) else { return violated };

    // A shorter run shows which components matter, and a smaller instance has further steps to drop.
    shrinker.cut(&budget.with_work(CUTTING_WORK));
    if let Some(family) = Family::new(subject) {
        let budget = &budget.with_work(RESIZING_WORK);
        while shrinker.resize(&family, budget) {
            shrinker.cut(budget);
        }
    }
    shrinker.cut(&budget.with_work(CUTTING_WORK));
    shrinker.try_phases(budget);
    shrinker.result(violated, budget)
}

/// A finite run that violates a property, with its instance.
struct Candidate {
    net: Net,
    representation: Representation,
    trail: Trail,
    witness: Witness,
}

/// One number that describes an instance.
#[derive(Clone, Copy)]
enum Dimension {
    /// The number of components of the type at this position.
    Count(usize),
    /// The bound of the infinite type at this position.
    Bound(usize),
}

struct Shrinker<'a> {
    subject: Subject<'a>,
    goal: &'a Goal,
    best: Candidate,
    /// Whether dropping steps has nothing more to gain from `best`.
    is_cut: bool,
    random: Random,
}

impl<'a> Shrinker<'a> {
    /// Returns `None` if the run has a cycle.
    fn new(subject: Subject<'a>, goal: &'a Goal, violated: &Violated) -> Option<Self> {
        let (run, component) = match &violated.run {
            Run::Steps(run) => (run, None),
            Run::Lasso(Refutation { lasso: Lasso { run, loop_from: None }, component, .. }) => {
                (run, *component)
            }
            Run::Lasso(_) => return None,
        };
        let best = Candidate {
            net: violated.net.clone(),
            representation: violated.representation.clone(),
            trail: Trail::of(run),
            witness: Witness { component },
        };
        Some(Shrinker { subject, goal, best, is_cut: false, random: Random::new(0) })
    }

    /// Returns the best counterexample, or the `original` if that is no larger or the time is up.
    fn result(self, original: Violated, budget: &Budget) -> Violated {
        let Candidate { net, representation, trail, witness } = &self.best;
        if net.tree() == original.net.tree()
            && trail.len() == original.run.length()
            && original.finder.is_exhaustive()
        {
            return original;
        }

        let budget = &budget.for_evidence();
        let Ok(instance) = &self.subject.represented(net, Some(representation.clone()), budget) else {
            return original;
        };
        let Some(detector) = Detector::new(self.subject, instance, self.goal) else { return original };
        let Ok(run) = detector.evidence(&Interpreter::new(instance, budget), trail, *witness) else {
            return original;
        };

        let finder = if original.finder.is_exhaustive() { Finder::Heuristic } else { original.finder };
        Violated { finder, ..Violated::new(instance, run) }
    }

    /// Drops steps, until none is needless or the work runs out.
    fn cut(&mut self, budget: &Budget) {
        let Candidate { net, representation, trail, witness } = &mut self.best;
        if !self.is_cut
            && let Some(instance) = &lay_out(self.subject, net, representation.clone(), budget)
            && let Some(detector) = &Detector::new(self.subject, instance, self.goal)
        {
            self.is_cut = Cutter { instance, detector, trail, witness }.cut(budget).is_ok();
        }
    }

    /// Replaces a long run by a shorter one that repeats a few steps, if it finds one. That search has its own limit.
    fn try_phases(&mut self, budget: &Budget) {
        let budget = &budget.with_work(u64::MAX);
        let Candidate { net, representation, trail, .. } = &mut self.best;
        if let Some(instance) = &lay_out(self.subject, net, representation.clone(), budget)
            && let Some(detector) = &Detector::new(self.subject, instance, self.goal)
            && let Ok(Some(shorter)) = phases::in_phases(Walker::new(instance, 0, budget), detector, trail)
        {
            *trail = shorter;
        }
    }

    /// Lowers each size and each bound. Returns whether any has changed.
    fn resize(&mut self, family: &Family<'_>, budget: &Budget) -> bool {
        let before = self.best.net.tree().clone();

        // The most numerous type comes first, since it makes each further attempt cheaper.
        let counts = family.counts(&before);
        let mut types = family.growing.clone();
        types.sort_by_key(|ty| std::cmp::Reverse(counts[*ty]));

        // Fewer components do not make up for a much longer run.
        let max_steps = self.best.trail.len() * 5 / 4 + 2;
        for ty in types {
            self.minimize(family, Dimension::Count(ty), family.least_counts[ty], max_steps, budget);
        }
        for (position, &least) in family.least_bounds.iter().enumerate() {
            self.minimize(family, Dimension::Bound(position), least, max_steps, budget);
        }
        *self.best.net.tree() != before
    }

    /// Searches for the least value of one dimension, upward from `least` with growing strides, and then by bisection.
    fn minimize(
        &mut self,
        family: &Family<'_>,
        dimension: Dimension,
        mut least: usize,
        max_steps: usize,
        budget: &Budget,
    ) {
        let mut stride = 0usize;
        loop {
            let current = dimension.of(family, self.best.net.tree());
            if least >= current || budget.check().is_err() {
                return;
            }

            let wanted = least.saturating_add(stride).min(least.midpoint(current));
            let tree =
                self.resized(family, dimension, wanted).filter(|tree| dimension.of(family, tree) < current);
            let attempt = |budget: &Budget| self.imitate(family, &tree?, max_steps, budget);
            match budget.bounded(RESIZING_WORK / RESIZING_PARTS, attempt) {
                Some(smaller) => {
                    self.best = smaller;
                    self.is_cut = false;
                }
                None => least = wanted + 1,
            }
            stride = stride.saturating_mul(4).max(1);
        }
    }

    /// Returns an instance like the best so far, but with about the `wanted` value of one dimension.
    fn resized(&mut self, family: &Family<'_>, dimension: Dimension, wanted: usize) -> Option<RewritingTree> {
        let system = self.subject.architecture();
        let tree = self.best.net.tree();
        let mut bounds = system.bounds(tree);
        let mut counts = family.counts(tree);

        let components = match dimension {
            Dimension::Bound(position) => {
                bounds[position] = wanted;
                system.strip_bounds(tree).into_owned()
            }
            Dimension::Count(ty) => {
                // If the rules tie other types to this one, asking for their old numbers would keep it as it is.
                let old = std::mem::replace(&mut counts[ty], wanted);
                let alone = family.components(&counts, &mut self.random);
                if family.counts(&alone)[ty] < old {
                    alone
                } else {
                    for &other in &family.growing {
                        counts[other] = (counts[other] * wanted).div_ceil(old).min(counts[other]);
                    }
                    counts[ty] = wanted;
                    family.components(&counts, &mut self.random)
                }
            }
        };

        let has_grown = components.size() > system.strip_bounds(tree).size();
        if has_grown { None } else { family.with_bounds(components, &bounds) }
    }

    /// Searches the instance of `tree` for a counterexample that resembles the best so far.
    fn imitate(
        &mut self,
        family: &Family<'_>,
        tree: &RewritingTree,
        max_steps: usize,
        budget: &Budget,
    ) -> Option<Candidate> {
        let subject = self.subject;
        let old = &lay_out(subject, &self.best.net, self.best.representation.clone(), budget)?;
        let net = family.unfold(tree, budget)?;
        let instance = &lay_out(subject, &net, representation(subject), budget)?;
        let detector = Detector::new(subject, instance, self.goal)?;
        let walker = Walker::new(instance, self.random.number(), budget);

        let mut imitation = Imitation { original: &self.best, old, walker, detector, max_steps };
        let (trail, witness) = imitation.find().ok()??;
        let representation = instance.representation.clone();
        Some(Candidate { net: net.clone(), representation, trail, witness })
    }
}

impl Dimension {
    fn of(self, family: &Family<'_>, tree: &RewritingTree) -> usize {
        match self {
            Dimension::Count(ty) => family.counts(tree)[ty],
            Dimension::Bound(position) => family.subject.architecture().bounds(tree)[position],
        }
    }
}

/// The attempts to repeat a counterexample in another instance.
struct Imitation<'a> {
    original: &'a Candidate,
    /// The instance of the original.
    old: &'a Instance<'a>,
    walker: Walker<'a>,
    detector: Detector<'a>,
    max_steps: usize,
}

impl Imitation<'_> {
    /// Tries the very steps of the original, and then others of the same kinds.
    fn find(&mut self) -> Result<Option<(Trail, Witness)>, Stop> {
        let renaming = Renaming::new(self.old, self.walker.interpreter.instance, &self.original.trail);
        let Some(initial) =
            renaming.initial_state(&self.walker.interpreter, self.original.trail.initial())?
        else {
            return Ok(None);
        };

        let mut trail = Trail::new(initial.clone());
        for taken in self.original.trail.moves() {
            if let Some(renamed) = renaming.renamed(taken) {
                self.walker.repeat(&renamed, &mut trail)?;
            }
        }
        let suspect = self.original.witness.component.and_then(|component| renaming.component(component));
        if let Some(witness) = self.detector.examine(&mut self.walker, &trail, suspect)? {
            return Ok(Some((trail, witness)));
        }

        for _ in 0..LOOSE_RUNS {
            if let Some(found) = self.loose_run(Trail::new(initial.clone()))? {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }

    /// Continues `trail` with some step of the kind of each original one, and then at random.
    fn loose_run(&mut self, mut trail: Trail) -> Result<Option<(Trail, Witness)>, Stop> {
        for taken in self.original.trail.moves() {
            if let Some(step) = self.walker.draw_of(Kind::of(self.old, taken.origin), trail.last())?
                && step.target.is_ok()
            {
                self.walker.take(step, &mut trail)?;
            }
        }

        let extent = Extent { steps: 2 * self.max_steps, operations: None };
        let outcome = explore(&mut self.walker, &mut trail, &[&self.detector], extent);
        let Some(finding) = outcome.findings[0] else { return outcome.stop.map_or(Ok(None), Err) };

        let mut trail = trail.prefix(finding.length);
        let mut witness = finding.witness;
        if trail.len() > self.max_steps {
            let instance = self.walker.interpreter.instance;
            let mut cutter =
                Cutter { instance, detector: &self.detector, trail: &mut trail, witness: &mut witness };

            // If the work runs out, the run may still have become short enough.
            let _ = cutter.cut(self.walker.budget);
        }
        Ok((trail.len() <= self.max_steps).then_some((trail, witness)))
    }
}
