//! The refinement loop for liveness. The *limit* of a run consists of the states and transitions that occur
//! infinitely often. The loop computes a fixpoint, then refutes each remaining limit in a concrete instance.

use itertools::Itertools;

use paramcheck_certificate::data::live::{LivenessCertificate, Precision};
use paramcheck_nets::instance::marking;
use paramcheck_nets::instance::net::Net;
use paramcheck_text::limits::Stop;

use super::cells::Cells;
use super::certify;
use super::fixpoint::Fixpoint;
use super::query::{Limit, MAX_INSTANCE, Query, Setting};
use super::ranks::Ranks;
use crate::direct::dead::DeadInteractions;
use crate::direct::derivation::{Derivation, component};
use crate::direct::fixpoint::Origin;
use crate::direct::refute::{self, rank::ranking};
use crate::direct::sets::{Interned, Part, Sets};
use crate::meter::Meter;
use crate::outcome::Halt;

/// The number of joins between two budget checks.
const JOINS_PER_CHECK: u64 = 1_024;

/// A limit that a fixpoint did not refute.
struct Failure {
    derivation: Derivation,
    net: Net,
    limit: Limit,
}

/// Learns until all limits are refuted or one cannot be refuted. The certificate does not yet include the
/// safety proofs.
pub(super) fn settle(
    query: &Query<'_>,
    setting: &Setting,
    joins: u64,
) -> Result<Result<LivenessCertificate, Limit>, Halt> {
    let engine = query.engine;
    let effort = &mut Meter::new(joins.min(engine.max_effort), JOINS_PER_CHECK, query.budget);
    let mut cells = Cells::new(query, setting, effort)?;
    let mut sets =
        Sets::new(engine.system, &engine.grammar, DeadInteractions::default(), Interned::default());
    let mut ranks = Ranks::new(query);
    loop {
        let mut fixpoint = Fixpoint::new(&mut cells, &sets, &ranks);
        let failing = fixpoint.run(effort)?;
        if failing.is_empty() {
            return Ok(Ok(certify::certificate(setting, &fixpoint)));
        }
        let failures: Vec<_> = failing.into_iter().map(|root| Failure::new(&fixpoint, root)).try_collect()?;
        for (position, failure) in failures.into_iter().enumerate() {
            effort.spend(failure.net.place_count())?;
            let mut is_new = failure.learn_ranking(query, &mut ranks)?;
            if is_new.is_none() && setting.precision > Precision::Moves {
                is_new = failure.learn_set(query, &mut sets)?;
            }
            // The first failure should yield something new. If not, an unknown result is better than an
            // infinite loop.
            debug_assert!(position > 0 || is_new != Some(false));
            if is_new.is_none_or(|is_new| !is_new && position == 0) {
                return Ok(Err(failure.limit));
            }
        }
    }
}

impl Failure {
    fn new(fixpoint: &Fixpoint<'_, '_>, root: u32) -> Result<Self, Halt> {
        let (cells, query) = (&fixpoint.cells, fixpoint.cells.query);
        if fixpoint.get(root).size as usize > MAX_INSTANCE {
            return Err(Halt::Effort);
        }
        let derivation = Derivation::new(query.engine, |_, id| fixpoint.get(id).origin, root, query.budget)?;
        let net = query.unfold(query.engine.system, &derivation.tree)?;
        let marking = marking::from_tree(&net, &derivation.marking).ok_or(Halt::Effort)?;
        let mut limit =
            Limit { tree: derivation.tree.clone(), marking, recurring: Vec::new(), waiting: None };
        for (symbol, id, bound) in derivation.bindings() {
            let configuration = fixpoint.get(id);
            let junction = match configuration.origin {
                Origin::Joined { production, .. } => &cells.productions[production],
                _ if cells.outlines.get(configuration.choice.cell).waits => {
                    limit.waiting = limit.waiting.or(Some(component(&net, bound[0])));
                    &cells.at_leaves[&symbol]
                }
                _ => &cells.at_leaves[&symbol],
            };
            for &step in cells.steps.get(configuration.choice.fired) {
                let moves = junction.steps[step as usize].moves.iter();
                let moves = moves.map(|local_move| {
                    (component(&net, bound[local_move.slot]), local_move.from, local_move.to)
                });
                let moves = moves.sorted().collect_vec();
                let near = moves.iter().take(1).flat_map(|local_move| net.transitions_of(local_move.0));
                limit.recurring.extend(near.filter(|&&id| {
                    let own = net.transitions()[id].moves.iter();
                    own.map(|local_move| (local_move.component, local_move.from, local_move.to))
                        .sorted()
                        .eq(moves.iter().copied())
                }));
            }
        }
        limit.recurring = limit.recurring.into_iter().sorted().dedup().collect();
        // If markings are not tracked, use any visited state.
        for (id, visited) in limit.visited(&net).enumerate() {
            if !visited.contains(&limit.marking[id]) {
                limit.marking[id] = visited[0];
            }
        }
        Ok(Failure { derivation, net, limit })
    }

    /// Learns a ranking that refutes the limit. Returns whether it is new, or `None` if there is no such
    /// ranking.
    fn learn_ranking(&self, query: &Query<'_>, ranks: &mut Ranks) -> Result<Option<bool>, Stop> {
        let Failure { derivation, net, limit } = self;
        let Some(weights) = ranking(net, &limit.recurring, query.budget)? else { return Ok(None) };
        let mut is_new = false;
        for (symbol, slots) in derivation.slots() {
            let parts = slots.iter().map(|&owner| Part::of(net, &weights, component(net, owner)));
            is_new |= ranks.learn(query, symbol, parts.collect());
        }
        Ok(Some(is_new))
    }

    /// Like `learn_ranking`, but learns an invariant that excludes the limit's marking.
    fn learn_set(&self, query: &Query<'_>, sets: &mut Sets<'_>) -> Result<Option<bool>, Stop> {
        let (Failure { derivation, net, limit }, system, budget) = (self, query.engine.system, query.budget);
        if derivation.is_refuted(system, sets, budget)? {
            return Ok(Some(false));
        }
        let joins = derivation.joins(net);
        for kind in query.invariants.kinds().into_iter().chain(query.invariants.last_resort.iter().copied()) {
            let Some(set) =
                refute::find(net, &joins, &DeadInteractions::default(), kind, &limit.marking, budget)?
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
}
