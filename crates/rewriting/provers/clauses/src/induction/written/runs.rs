//! The run of the instantiation engine with which a level begins. It takes nearly all the work, and changes nothing. So the
//! runs for different cells can share the threads, and their results do not depend on the number of those.

use paramcheck_base::limits::Stop;
use paramcheck_base::parallel;
use paramcheck_rewriting_logic::obligation::Obligation;
use paramcheck_rewriting_logic::proof::Refutation;

use super::cell::Level;
use crate::effort::Effort;
use crate::induction::{Claims, Task};
use crate::refute::{Arithmetic, Directed, Instantiator, Premise, Sketch};
use crate::search::Search;
use crate::tuning::as_written::{BRIEF_WORK, LONG_WORK, MODERATE_WORK, SHORT_WORK};
use crate::tuning::term_depth::USUAL_TERM_DEPTH;

/// The result of a run.
#[derive(Default)]
pub(super) struct Run {
    pub(super) refutation: Option<Refutation>,
    /// The structures that it could not exclude.
    pub(super) sketches: Vec<Sketch>,
    /// Whether more work would not exclude the last of these.
    pub(super) is_saturated: bool,
}

/// All that a run reads.
struct Input<'a> {
    obligation: Obligation<'a>,
    premises: Vec<Premise>,
}

/// Returns the budget of the run at a level, if that has one.
fn work_at(level: Level) -> Option<u64> {
    match level {
        Level::Brief => Some(BRIEF_WORK),
        Level::Short => Some(SHORT_WORK),
        Level::Moderate => Some(MODERATE_WORK),
        Level::Long => Some(LONG_WORK),
        Level::Varied | Level::Derived => None,
    }
}

impl<'a> Input<'a> {
    fn new(search: &'a Search<'_>, claims: &Claims, task: Task) -> Self {
        let obligation = claims.obligation(search, task);
        Input { premises: claims.premises(search, task, &obligation.formula), obligation }
    }

    /// Makes the run of a level. If its work ends, the structures so far remain.
    fn run(&self, level: Level, arithmetic: &Arithmetic, effort: &Effort) -> Result<Run, Stop> {
        let mut run = Run::default();
        if let Some(work) = work_at(level) {
            effort.allow(work);
            effort.unless_spent(self.fill(&mut run, level, arithmetic, effort))?;
        }
        Ok(run)
    }

    fn fill(
        &self,
        run: &mut Run,
        level: Level,
        arithmetic: &Arithmetic,
        effort: &Effort,
    ) -> Result<(), Stop> {
        let mut instantiator = Instantiator::new(&self.obligation, &self.premises, arithmetic, effort)?;
        let parameters = self.obligation.constants().count();
        if level > Level::Brief {
            match Directed::new(instantiator).run()? {
                Ok(refutation) => run.refutation = Some(refutation),
                Err(structure) => run.sketches.push(structure.sketch(parameters)),
            }
            run.is_saturated = true;
            return Ok(());
        }

        for term_depth in [0, USUAL_TERM_DEPTH] {
            match instantiator.run(term_depth)? {
                Ok(refutation) => {
                    run.refutation = Some(refutation);
                    return Ok(());
                }
                Err(structure) => run.sketches.push(structure.sketch(parameters)),
            }
        }
        run.is_saturated = instantiator.is_saturated(USUAL_TERM_DEPTH);
        Ok(())
    }
}

/// Makes the run for one cell.
pub(super) fn single(search: &Search<'_>, claims: &Claims, task: Task, level: Level) -> Result<Run, Stop> {
    if work_at(level).is_none() {
        return Ok(Run::default());
    }
    Input::new(search, claims, task).run(level, &claims.arithmetic, &search.effort)
}

/// Makes the runs for several cells, on up to this many `threads`. A run is missing if the budget has interrupted it.
pub(super) fn in_parallel(
    search: &Search<'_>,
    claims: &Claims,
    tasks: &[Task],
    level: Level,
    threads: usize,
) -> Vec<Option<Run>> {
    struct Job<'a> {
        input: Input<'a>,
        run: Option<Run>,
        work: u64,
    }

    let mut jobs = Vec::new();
    for &task in tasks {
        jobs.push(Job { input: Input::new(search, claims, task), run: None, work: 0 });
    }

    // A shared cache would make the work of a run depend on those that have happened to come first.
    let budget = &search.effort.budget;
    parallel::each(threads, &mut jobs, |job| {
        let effort = Effort::new(budget);
        job.run = job.input.run(level, &Arithmetic::default(), &effort).ok();
        job.work = effort.spent();
    });

    search.effort.count(jobs.iter().map(|job| job.work as usize).sum());
    jobs.into_iter().map(|job| job.run).collect()
}
