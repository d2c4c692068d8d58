//! Random runs of bounded length, and the number of them in which each property holds.
//!
//! The same seed gives the same runs on every machine and with any number of threads. Nothing is proved. The first run
//! that violates a property is generated again and confirmed.

use std::ops::Range;
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Phase, STACK_BYTES};
use paramcheck_interface::{Detail, Failure, Options, PropertyId, Reason, Unknown};
use paramcheck_text::counts::{grouped, plural};
use serde_json::json;

use crate::{Declined, Finding, Judged, Sampler, Space};

/// The two-sided 95 % quantile of the normal distribution.
const QUANTILE: f64 = 1.959_964;
/// The maximum number of runs that are generated before their counterexamples are confirmed.
const MAX_BATCH: u64 = 1 << 12;

/// The runs so far, for one property.
struct Tally<V> {
    property: PropertyId,
    /// The number of runs without a violation or a runtime error, except for those that are `cut`.
    held: usize,
    /// The number of runs that show nothing, because a bound has cut them.
    cut: usize,
    /// The first counterexample.
    found: Option<Finding<V>>,
    /// The reason why the property could not be evaluated on some run.
    undecided: Option<Unknown>,
}

/// Generates [`Options::simulate`] runs, and returns a finding for each property. `fault` is the one about runtime errors.
///
/// # Errors
/// The runs have no maximum length, or cannot start.
pub fn simulate<V>(
    space: &dyn Space<V>,
    properties: &[PropertyId],
    fault: Option<PropertyId>,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<Finding<V>>, Declined> {
    simulate_with(
        |ordinary, steps| space.sampler(ordinary, steps, options.seed),
        properties,
        fault,
        options,
        budget,
    )
}

/// Like [`simulate`], with the runs of a sampler. `start` creates it, given the properties other than `fault` and the length.
///
/// # Errors
/// As for [`simulate`].
pub fn simulate_with<'s, V>(
    start: impl FnOnce(&[PropertyId], usize) -> Result<Box<dyn Sampler<V> + 's>, Declined>,
    properties: &[PropertyId],
    fault: Option<PropertyId>,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<Finding<V>>, Declined> {
    let steps = options
        .max_steps
        .ok_or_else(|| Failure::invalid("random runs need a maximum length", "add --max-steps N"))?;
    let ordinary = properties.iter().copied().filter(|id| Some(*id) != fault).collect_vec();
    let sampler = &*start(&ordinary, steps)?;
    let mut tallies = properties
        .iter()
        .map(|&property| Tally { property, held: 0, cut: 0, found: None, undecided: None })
        .collect_vec();

    budget.progress.enter(Phase::Exploring);
    let progress = AtomicU64::new(0);
    let count = options.simulate.unwrap_or(1);
    let mut runs = 0;
    let mut stopped = None;
    while runs < count && stopped.is_none() {
        // The first batches are small, so that a limit does not take away an early counterexample.
        let batch = runs.min(MAX_BATCH).max(options.threads as u64).clamp(1, count - runs);
        for judged in judge_all(sampler, runs..runs + batch, options.threads, &progress, budget) {
            match judged {
                Ok(judged) => {
                    for tally in &mut tallies {
                        tally.add(sampler, runs, &judged, fault)?;
                    }
                }
                Err(Declined::Unknown(why)) => {
                    stopped = Some(why);
                    break;
                }
                Err(failed) => return Err(failed),
            }
            runs += 1;
        }
    }

    let open =
        stopped.unwrap_or_else(|| Unknown::new(Reason::Bounded, "no counterexample among the random runs"));
    let mut findings = Vec::new();
    for tally in tallies {
        if Some(tally.property) != fault
            && let Some(why) = sampler.rejection(tally.property)
        {
            findings.push(Finding::unknown(why));
            continue;
        }

        let mut frequency = tally.frequency(runs as usize, options.seed);
        if sampler.has_distribution() {
            add_interval(&mut frequency, tally.held, runs as usize);
        }
        let why = tally.undecided.unwrap_or_else(|| open.clone());
        let mut finding = tally.found.unwrap_or_else(|| Finding::unknown(why));
        finding.details.push(frequency);
        findings.push(finding);
    }
    Ok(findings)
}

impl<V> Tally<V> {
    fn add(
        &mut self,
        sampler: &dyn Sampler<V>,
        number: u64,
        run: &Judged,
        fault: Option<PropertyId>,
    ) -> Result<(), Failure> {
        if let Some((_, why)) = run.undecided.iter().find(|(id, _)| *id == self.property) {
            self.undecided = Some(why.clone());
            return Ok(());
        }

        let mut is_violated =
            if Some(self.property) == fault { run.is_faulty } else { run.violated.contains(&self.property) };
        // At a bound, a step may only seem to be disabled.
        if is_violated && self.found.is_none() {
            let finding = sampler.confirm(number, self.property).or_else(Declined::finding)?;
            is_violated = !run.is_cut || finding.reason().is_none();
            self.found = is_violated.then_some(finding);
        }

        if is_violated {
            return Ok(());
        }
        if run.is_faulty {
            self.undecided.get_or_insert_with(Unknown::runtime_error);
        } else if run.is_cut {
            self.cut += 1;
        } else {
            self.held += 1;
        }
        Ok(())
    }

    /// Reports in how many of the `runs` the property holds.
    fn frequency(&self, runs: usize, seed: u64) -> Detail {
        let Tally { held, cut, .. } = *self;
        let all_runs = format!("{} with seed {seed}", plural(runs, "run"));
        let text = if cut == 0 {
            format!("held in {} of {all_runs}", grouped(held))
        } else {
            // "Held in 0 of 10 runs" would read as ten violations.
            format!(
                "no violation in {} of {all_runs}; a bound (--bound) cut {} of them short",
                grouped(held + cut),
                grouped(cut)
            )
        };
        Detail::new("simulation", text)
            .with_value(json!({ "runs": runs, "held": held, "cut": cut, "seed": seed }))
    }
}

/// Judges runs on several threads, and returns them in order. `progress` counts their steps.
fn judge_all<V>(
    sampler: &dyn Sampler<V>,
    numbers: Range<u64>,
    threads: usize,
    progress: &AtomicU64,
    budget: &Budget,
) -> Vec<Result<Judged, Declined>> {
    let next = AtomicU64::new(numbers.start);
    let work = || {
        let mut runs = Vec::new();
        loop {
            let number = next.fetch_add(1, Ordering::Relaxed);
            if number >= numbers.end {
                return runs;
            }
            let judged = budget.check().map_err(Declined::from).and_then(|()| sampler.judge(number));
            let steps = judged.as_ref().map_or(0, |run| run.steps);
            budget.progress.set(progress.fetch_add(steps, Ordering::Relaxed) + steps);
            runs.push((number, judged));
        }
    };

    let mut runs = thread::scope(|scope| {
        let spawn = |_| thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, work).ok();
        let others = numbers.clone().take(threads).skip(1).filter_map(spawn).collect_vec();
        let mut runs = work();
        for other in others {
            runs.extend(other.join().unwrap_or_else(|panic| resume_unwind(panic)));
        }
        runs
    });
    runs.sort_unstable_by_key(|(number, _)| *number);
    runs.into_iter().map(|(_, judged)| judged).collect()
}

/// Adds the Wilson score interval to a frequency.
fn add_interval(frequency: &mut Detail, held: usize, runs: usize) {
    let (low, high) = if runs == 0 {
        (0.0, 1.0)
    } else {
        let n = runs as f64;
        let share = held as f64 / runs as f64;
        let square = QUANTILE * QUANTILE;
        let middle = share + square / (2.0 * n);
        let half = QUANTILE * (share * (1.0 - share) / n + square / (4.0 * n * n)).sqrt();
        let scale = 1.0 + square / n;
        (((middle - half) / scale).max(0.0), ((middle + half) / scale).min(1.0))
    };

    frequency.text += &format!(" (95 % confidence interval: {:.1} % to {:.1} %)", low * 100.0, high * 100.0);
    frequency.value["low"] = low.into();
    frequency.value["high"] = high.into();
}
