//! The default strategy for a concrete system: its built-in engines take turns, with growing limits.
//!
//! The limits count work and not time, so the same input always gives the same result. Explicit search comes first, so a
//! small model gets a shortest counterexample.

use itertools::Itertools;
use paramcheck_interface::{
    Decided, EngineRun, Failure, Inclusion, Kind, Model, Options, PropertyId, Reason, Status, states_per_turn,
};
use paramcheck_text::limits::Instant;

use crate::select::property;

/// One turn of an engine.
#[derive(Clone, Copy)]
enum Turn {
    /// Explicit search with this limit on states, or else with the default limit.
    Explicit(Option<usize>),
    /// Another engine with this limit on work.
    Limited(&'static str, u64),
}

const EXPLICIT: &str = "explicit";

/// The least work that diagrams get for each agent. Even a diagram of linear size needs this much.
const WORK_PER_AGENT: u64 = 4_000;

const TURNS: [Turn; 13] = [
    Turn::Explicit(Some(200_000)),
    Turn::Limited("random", 100_000),
    Turn::Limited("bdd", 1 << 19),
    Turn::Limited("ic3", 1 << 21),
    Turn::Explicit(Some(1_000_000)),
    Turn::Limited("bdd", 1 << 22),
    Turn::Limited("ic3", 1 << 24),
    Turn::Limited("random", 1_000_000),
    Turn::Limited("bdd", 1 << 25),
    Turn::Limited("ic3", 1 << 26),
    Turn::Explicit(None),
    Turn::Limited("bdd", 1 << 27),
    Turn::Limited("ic3", 1 << 28),
];

/// The turns for a comparison of two systems, which the symbolic engines do not support.
const COMPARISON_TURNS: [Turn; 5] = [
    Turn::Explicit(Some(10_000)),
    Turn::Limited("compositional", 1 << 22),
    Turn::Explicit(Some(1_000_000)),
    Turn::Limited("compositional", 1 << 26),
    Turn::Explicit(None),
];

/// Whether the strategy applies. An option of explicit search selects that engine.
pub(super) fn applies(model: &dyn Model, options: &Options<'_>) -> bool {
    let Options { max_states, simulate, reduction, cluster, .. } = options;
    model.engines().first() == Some(&EXPLICIT)
        && (max_states.is_none() && simulate.is_none() && reduction.is_none() && cluster.is_none())
}

fn reason(decided: &Decided) -> Option<Reason> {
    match &decided.as_ref().ok()?.status {
        Status::Unknown { unknown } => Some(unknown.reason),
        _ => None,
    }
}

/// Returns one result for each property of `group`. `run` runs one engine on some of them. If a limit is reached, the
/// result lists how far each engine came.
pub(super) fn decide(
    model: &dyn Model,
    group: &[PropertyId],
    options: &Options<'_>,
    run: impl Fn(&'static str, &Options<'_>, &[PropertyId]) -> Result<Vec<Decided>, Failure>,
) -> Result<Vec<Decided>, Failure> {
    let is_about_faults = |id| property(model, id).is_ok_and(|own| own.inclusion == Inclusion::IfViolated);
    let mut results: Vec<Option<Decided>> = group.iter().map(|_| None).collect();
    // Whether a symbolic engine supports one of the open properties, or has not been tried yet.
    let mut is_supported = true;
    // For each property, the latest turn of each engine.
    let mut attempts: Vec<Vec<EngineRun>> = vec![Vec::new(); group.len()];
    let begin = Instant::now();
    let is_comparison =
        group.iter().any(|id| property(model, *id).is_ok_and(|own| own.kind == Kind::Equivalence));
    for &turn in if is_comparison { &COMPARISON_TURNS[..] } else { &TURNS } {
        let is_open = |at: usize| {
            (results[at].as_ref())
                .is_none_or(|own| matches!(reason(own), Some(Reason::StateLimit | Reason::MemoryLimit)))
        };
        if !(0..group.len()).any(is_open) {
            break;
        }
        // Every engine must get the chance to report a runtime error.
        let positions =
            (0..group.len()).filter(|at| is_open(*at) || is_about_faults(group[*at])).collect_vec();
        let (engine, options) = match turn {
            Turn::Explicit(Some(_)) | Turn::Limited(..) if !is_supported => continue,
            Turn::Explicit(states) => {
                let max_states = states.map(|states| states_per_turn(states, model.agents()));
                (EXPLICIT, Options { max_states, ..*options })
            }
            Turn::Limited(engine, work) => {
                let least = if engine == "bdd" { WORK_PER_AGENT * model.agents() as u64 } else { 0 };
                (engine, Options { max_work: Some(work.max(least)), ..*options })
            }
        };
        let earlier = begin.elapsed();
        let found = run(engine, &options, &positions.iter().map(|at| group[*at]).collect_vec())?;
        let found = positions.into_iter().map(|at| (at, is_open(at))).zip(found).collect_vec();
        if engine == "bdd" {
            let mut open =
                found.iter().filter(|((_, is_open), _)| *is_open).filter_map(|(_, new)| reason(new));
            is_supported = open.any(|reason| reason != Reason::Unsupported);
        }
        for ((at, is_open), mut new) in found {
            for run in new.iter().flat_map(|result| &result.engines) {
                let is_late = matches!(reason(&new), Some(Reason::TimeLimit | Reason::Interrupted));
                if !is_late && reason(&new) != Some(Reason::Unsupported) {
                    attempts[at].retain(|earlier| earlier.engine != run.engine);
                    attempts[at].push(run.clone());
                }
            }
            let is_final = match reason(&new) {
                None => is_open || results[at].as_ref().and_then(reason).is_some(),
                Some(Reason::RuntimeError) => is_open,
                Some(Reason::Bounded) => is_open && engine != "random",
                Some(_) => is_open && engine == EXPLICIT,
            };
            if is_final {
                new.iter_mut().for_each(|result| result.elapsed += earlier);
                results[at] = Some(new);
            }
        }
    }
    let finish = |(mut decided, attempts): (Decided, Vec<EngineRun>)| {
        let is_limited =
            matches!(reason(&decided), Some(Reason::StateLimit | Reason::MemoryLimit | Reason::TimeLimit));
        if let Ok(result) = &mut decided
            && is_limited
            && attempts.len() > 1
        {
            result.engines = attempts;
        }
        decided
    };
    Ok(results.into_iter().flatten().zip_eq(attempts).map(finish).collect())
}
