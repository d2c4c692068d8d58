//! The comparison of results for all sizes with the exhaustive exploration of small instances.

use paramcheck_driver::text::plural;
use paramcheck_interface::{Answer, Comparison, Crosscheck, Options, Reason, SizeCount, Unknown, Verdict};
use paramcheck_nets::explore::Reach;
use paramcheck_nets::explore::sweep::SizeTotal;
use paramcheck_text::limits::{Budget, Phase};
use paramcheck_verdict::crosscheck::{Agreement, Plan, compare, live, sweep};

use super::explore::limit;
use crate::rewriting::Evidence;
use crate::rewriting::loaded::Core;

/// The default limit on the states of all instances together.
const DEFAULT_MAX_STATES: usize = 1_000_000;

/// Implements [`paramcheck_interface::Family::crosscheck`].
pub(in crate::rewriting) fn crosscheck(
    core: &Core,
    answers: &[Answer],
    max_size: usize,
    options: &Options<'_>,
    budget: &Budget,
) -> Crosscheck {
    let system = &core.system;
    let max_states = options.max_states.unwrap_or(DEFAULT_MAX_STATES);
    let plan = Plan { max_size, max_states, threads: options.threads };
    let errors = answers.iter().filter_map(|answer| match Evidence::of(answer)? {
        Evidence::Safety(verdict) => Some(verdict.error.clone()),
        Evidence::Liveness(_) => None,
    });
    budget.progress.enter(Phase::Exploring);
    let seen = sweep(system, &errors.collect::<Vec<_>>(), &plan, budget);
    let complete: Vec<&SizeTotal> = seen.sizes.iter().filter(|total| total.is_complete).collect();
    let by_size = |verdict: &dyn Fn(&SizeTotal) -> Verdict| {
        complete.iter().map(|total| (total.instances > 0).then(|| verdict(total))).collect()
    };
    let mut incomplete = limit(seen.end, max_states);
    let mut comparisons = Vec::new();
    let mut position = 0;
    for answer in answers {
        let (outcome, by_size) = match Evidence::of(answer) {
            Some(Evidence::Safety(verdict)) => {
                let outcome = compare(system, verdict, &seen, position, &plan, budget);
                let by_size = by_size(&|total| match total.reached.get(position) {
                    Some(Reach::Unreached) => Verdict::Proved,
                    Some(Reach::Reached) => Verdict::Violated,
                    Some(Reach::Undecided) | None => Verdict::Unknown,
                });
                position += 1;
                (outcome.map(describe).map_err(|contradiction| contradiction.to_string()), by_size)
            }
            Some(Evidence::Liveness(verdict)) => match live::sweep(system, verdict, &plan, budget) {
                Ok(seen) => {
                    let smallest = seen.smallest.as_ref().map(|violation| violation.tree.size());
                    if smallest.is_none() && seen.holds_up_to < max_size {
                        let limit =
                            budget.check().map_or_else(Unknown::from, |()| Unknown::state_limit(max_states));
                        incomplete.get_or_insert(limit);
                    }
                    let by_size = by_size(&|total| match total.size {
                        size if size <= seen.holds_up_to => Verdict::Proved,
                        size if Some(size) == smallest => Verdict::Violated,
                        _ => Verdict::Unknown,
                    });
                    let outcome = live::compare(verdict, &seen);
                    (outcome.map(describe).map_err(|contradiction| contradiction.to_string()), by_size)
                }
                Err(bug) => (Err(bug.to_string()), by_size(&|_| Verdict::Unknown)),
            },
            None => {
                let text = format!("`{}` has no result for all sizes to compare", answer.property.name);
                incomplete.get_or_insert(Unknown::new(Reason::Unsupported, text));
                (Ok("not compared".to_owned()), by_size(&|_| Verdict::Unknown))
            }
        };
        comparisons.push(Comparison {
            property: answer.property.name.clone(),
            verdict: answer.verdict(),
            by_size,
            agrees: outcome.is_ok(),
            text: outcome.unwrap_or_else(|contradiction| contradiction),
        });
    }
    let count = |total: &&SizeTotal| SizeCount {
        size: total.size,
        instances: total.instances.to_string(),
        states: Some(total.states.to_string()),
        nets: None,
    };
    Crosscheck { sizes: complete.iter().map(count).collect(), comparisons, incomplete }
}

fn describe(agreement: Agreement) -> String {
    let components = |size: usize| plural(size, "component");
    let none = |up_to: usize| match up_to {
        0 => "no size was explored completely".to_owned(),
        up_to => format!("exploration finds no counterexample with up to {}", components(up_to)),
    };
    match agreement {
        Agreement::ProvedAndUnreached { up_to } => format!("proved, and {}", none(up_to)),
        Agreement::ViolatedAndReached { size, steps } => {
            format!(
                "violated with {} in {}, as exploration confirms",
                components(size),
                plural(steps, "step")
            )
        }
        Agreement::ViolatedButSmaller { size, smallest } => {
            format!(
                "violated with {}, and exploration finds a counterexample with {smallest}",
                components(size)
            )
        }
        Agreement::ViolatedBeyond { size, up_to } => {
            format!("violated with {}, and {}", components(size), none(up_to))
        }
        Agreement::UnknownAndUnreached { up_to } => format!("unknown, and {}", none(up_to)),
        Agreement::UnknownButReached { size, steps } => {
            let (size, steps) = (components(size), plural(steps, "step"));
            format!("unknown, but exploration finds a counterexample with {size} in {steps}")
        }
    }
}
