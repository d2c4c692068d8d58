//! The fixpoints of one setting. As long as limits remain, it learns invariants that refute their witnesses.

use itertools::Itertools;
use paramcheck_certificate::data::live::LivenessCertificate;
use paramcheck_nets::instance::marking::Marking;
use paramcheck_text::limits::Stop;

use super::certify;
use super::fixpoint::{Fixpoint, Frame};
use super::junction::{Junctions, with_units};
use super::limit::Failure;
use super::local::Slots;
use super::outline::Outlines;
use super::query::{Query, Setting};
use crate::direct::Direct;
use crate::direct::dead::DeadInteractions;
use crate::direct::refute;
use crate::direct::sets::{Interned, Sets};
use crate::meter::Meter;
use crate::outcome::Halt;

/// Learns until all limits are refuted, or returns some limits whose first one no invariant refutes. The certificate
/// does not yet include the safety proofs.
pub(super) fn settle<'q>(
    query: &'q Query<'q>,
    setting: &Setting,
    effort: &mut Meter<'_>,
) -> Result<Result<LivenessCertificate, Vec<Failure<'q>>>, Halt> {
    let (system, units) = with_units(query, setting);
    let engine = &Direct::within(&system, query.problem.budget)?;
    let mut outlines = Outlines::new(query.system, Slots::new(&query.universe));
    let junctions = Junctions::new((query, setting), (&engine.grammar, &units), &mut outlines, effort)?;
    let mut frame = Frame { query, setting, engine, outlines, junctions };
    let mut sets = Sets::new(&system, &engine.grammar, DeadInteractions::default(), Interned::default());
    loop {
        let mut fixpoint = Fixpoint::new(&mut frame, &sets);
        let failing = fixpoint.run(effort)?;
        if failing.is_empty() {
            return Ok(Ok(certify::certificate(&fixpoint)));
        }
        let failures: Vec<_> =
            failing.into_iter().map(|root| Failure::new(query, &fixpoint, root)).try_collect()?;
        for position in 0..failures.len() {
            effort.spend(failures[position].net.place_count())?;
            let is_new =
                if frame.has_sets() { learn_set(query, &failures[position], &mut sets)? } else { None };
            // The first failure should yield something new. If not, an unknown result is better than an infinite loop.
            debug_assert!(position > 0 || is_new != Some(false));
            if is_new.is_none_or(|is_new| !is_new && position == 0) {
                return Ok(Err(failures.into_iter().skip(position).collect()));
            }
        }
    }
}

/// Learns an invariant that excludes the witness of a limit. Returns whether it is new, or `None` if there is none.
fn learn_set(query: &Query<'_>, failure: &Failure<'_>, sets: &mut Sets<'_>) -> Result<Option<bool>, Stop> {
    let (Failure { derivation, net, .. }, system, budget) = (failure, query.system, query.problem.budget);
    if derivation.is_refuted(system, sets, budget)? {
        return Ok(Some(false));
    }
    let (joins, invariants) = (derivation.joins(net), query.problem.invariants);
    let marking: Marking = failure.witness.iter().map(|place| query.universe.states[*place].1).collect();
    for kind in invariants.kinds().into_iter().chain(invariants.last_resort.iter().copied()) {
        let Some(set) = refute::find(net, &joins, &DeadInteractions::default(), kind, &marking, budget)?
        else {
            continue;
        };
        if let Some(states) = derivation.states(system, sets, kind, net, &set, budget)? {
            return Ok(Some(
                states.into_iter().fold(false, |any, (symbol, state)| sets.learn(symbol, state) | any),
            ));
        }
    }
    Ok(None)
}
