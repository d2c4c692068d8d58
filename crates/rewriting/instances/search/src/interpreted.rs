//! Bounded and random runs of one instance, for the shared checker. The reference semantics takes the steps.

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_checker::Status;
use paramcheck_checker::{
    Declined, Finding, Judged, Proof, Risk, Sampler, Searched, Size, Space, needs_all_runs,
};
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Bug, PropertyId, Reason, Unknown};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_protocol::semantics::{Halt, Interpreter};
use paramcheck_rewriting_successors::interpreted::Interpreted;
use paramcheck_rewriting_successors::nets::system::search::Reduction;

use super::encoded::{Finder, Run, Violated};
use super::random::detector::Detector;
use super::random::family::representation;
use super::random::run::{Extent, Outcome, explore};
use super::random::trail::Trail;
use super::random::walker::Walker;
use super::safety::{no_system, search};
use super::temporal::check;
use crate::subject::Subject;

/// The work for testing whether a bound may hide a step, in budget checks. Beyond it, the answer is yes.
const OPEN_WORK: u64 = 10;

/// An instance with some properties. Only random runs can use a flat instance.
pub struct InterpretedSpace<'a> {
    instance: &'a Instance<'a>,
    subject: Subject<'a>,
    detectors: IndexVec<PropertyId, Detector<'a>>,
    /// The limits of random runs.
    budget: &'a Budget,
}

impl<'a> InterpretedSpace<'a> {
    /// Returns the space that knows each of the `goals` by its position.
    ///
    /// # Errors
    /// A property has too many obligations in this instance.
    pub fn new(
        subject: Subject<'a>,
        instance: &'a Instance<'a>,
        goals: &[&'a Goal],
        budget: &'a Budget,
    ) -> Result<Self, Declined> {
        let detectors =
            goals.iter().map(|goal| Detector::new(subject, instance, goal)).collect::<Option<_>>();
        let detectors = detectors
            .ok_or_else(|| Declined::unsupported("a property has too many cases in this instance"))?;
        Ok(InterpretedSpace { instance, subject, detectors, budget })
    }

    fn system(&self, limits: &Limits<'_>) -> Result<Interpreted, Unknown> {
        let system = Interpreted::new(self.instance, limits.max_states, limits.budget);
        system.map_err(|reason| no_system(reason).unwrap_or_else(initial_fault))
    }
}

fn initial_fault() -> Unknown {
    Unknown::new(Reason::RuntimeError, "an `init` condition causes a runtime error")
}

impl Space<Violated> for InterpretedSpace<'_> {
    fn risk(&self) -> Risk {
        if self.instance.protocol.can_fault() { Risk::Any } else { Risk::None }
    }

    fn is_shared(&self, _: PropertyId) -> bool {
        false
    }

    fn search(&self, property: PropertyId, limits: &Limits<'_>) -> Result<Searched<Violated>, Declined> {
        let instance = self.instance;
        let system = &self.system(limits)?;
        let status = match &self.detectors[property] {
            Detector::Safety { violation, .. } => {
                search(instance, system, &[violation], Reduction::None, limits)
                    .found
                    .remove(0)?
                    .try_map(|run| Ok(Run::Steps(run)))?
            }
            detector @ Detector::Temporal(obligations, assumption) if detector.has_bad_prefixes() => {
                check(instance, system, obligations, assumption, limits)
                    .status?
                    .try_map(|run| Ok(Run::Lasso(run)))?
            }
            Detector::Temporal(..) | Detector::Stuck(_) => return Err(needs_all_runs().into()),
        };
        let finding = match status {
            Status::Proved(()) => Finding::new(Ok(Status::Proved(Proof::Explored))),
            Status::Violated(run) => Finding::violated(Violated::new(instance, run)),
            Status::Unknown(why) => Finding::unknown(why),
        };
        Ok(Searched { finding, fault: None })
    }

    fn count(&self, limits: &Limits<'_>) -> Result<Size, Declined> {
        let all = search(self.instance, &self.system(limits)?, &[], Reduction::None, limits);
        Ok(Size {
            states: all.states as u64,
            transitions: all.transitions,
            deadlocks: Some(all.deadlocks),
            incomplete: all.incomplete,
            details: Vec::new(),
        })
    }

    fn sampler(
        &self,
        properties: &[PropertyId],
        steps: usize,
        seed: u64,
    ) -> Result<Box<dyn Sampler<Violated> + '_>, Declined> {
        Ok(Box::new(Runs { space: self, properties: properties.to_vec(), steps, seed }))
    }
}

/// The random runs of one call.
struct Runs<'a> {
    space: &'a InterpretedSpace<'a>,
    /// The properties, apart from `fault`.
    properties: Vec<PropertyId>,
    steps: usize,
    seed: u64,
}

/// A random run, with a finding for each property of the space.
struct Sample<'a> {
    /// The instance, with tables for this run alone.
    instance: Instance<'a>,
    trail: Trail,
    outcome: Outcome,
}

impl<'a> Runs<'a> {
    fn sample(&self, number: u64) -> Result<Sample<'a>, Declined> {
        let InterpretedSpace { subject, detectors, budget, .. } = self.space;
        let mut instance = self.space.instance.clone();
        instance.representation = representation(*subject);
        assert_eq!(instance.is_interned(), self.space.instance.is_interned());

        // Hashing keeps the runs of neighboring seeds apart.
        let walker = &mut Walker::new(&instance, Random::new(self.seed).number() ^ number, budget);
        let mut trail = match walker.draw_start() {
            Ok(Some(state)) => Trail::new(state),
            Ok(None) => return Err(Declined::unsupported("random choices have found no initial state")),
            Err(Halt::Stopped(stop)) => return Err(stop.into()),
            Err(_) => return Err(initial_fault().into()),
        };

        let detectors = detectors.iter().collect_vec();
        let outcome = explore(walker, &mut trail, &detectors, Extent { steps: self.steps, operations: None });
        match outcome.stop {
            Some(stop) => Err(stop.into()),
            None => Ok(Sample { instance, trail, outcome }),
        }
    }

    /// Whether a bound may have hidden a step from a run.
    fn is_cut(&self, sample: &Sample<'_>) -> bool {
        let is_open = |state: &_| {
            Interpreter::new(&sample.instance, &self.space.budget.with_work(OPEN_WORK)).is_open(state)
                != Ok(false)
        };

        let mut state = sample.trail.initial().clone();
        for taken in sample.trail.moves() {
            if is_open(&state) {
                return true;
            }
            taken.apply(&mut state);
        }
        sample.trail.len() < self.steps && is_open(&state)
    }
}

impl Sampler<Violated> for Runs<'_> {
    fn rejection(&self, property: PropertyId) -> Option<Unknown> {
        (!self.space.detectors[property].has_bad_prefixes()).then(needs_all_runs)
    }

    fn judge(&self, number: u64) -> Result<Judged, Declined> {
        let sample = self.sample(number)?;
        let mut violated = self.properties.clone();
        violated.retain(|id| sample.outcome.findings[id.index()].is_some() && self.rejection(*id).is_none());

        Ok(Judged {
            steps: sample.trail.len() as u64,
            violated,
            undecided: Vec::new(),
            is_faulty: sample.outcome.is_faulty,
            is_cut: self.is_cut(&sample),
        })
    }

    fn confirm(&self, number: u64, property: PropertyId) -> Result<Finding<Violated>, Declined> {
        let Sample { instance, trail, outcome } = &self.sample(number)?;
        let finding = outcome.findings[property.index()]
            .ok_or_else(|| Bug::new("a random run could not be repeated"))?;

        let interpreter = &Interpreter::new(instance, self.space.budget);
        let run = self.space.detectors[property].evidence(
            interpreter,
            &trail.prefix(finding.length),
            finding.witness,
        )?;
        Ok(Finding::violated(Violated { finder: Finder::RandomWalk, ..Violated::new(instance, run) }))
    }
}
