//! Finds ranks that settle although some steps raise them: the size of a set, and lists of ranks along an order.
//!
//! Ranks along an order combine two of the implicit rankings of Lotan and Shoham (TACAS 2025).
//!
//! The orders are the hinted sets of pairs and, for linked components, `left of` and `right of`. If a link leads in both directions,
//! its closure is an order too, and so is the ring cut at a subject. Single ranks come first. A list is a greatest fixpoint, from which
//! ranks are dropped while some remain.

use std::rc::Rc;
use std::slice;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_certificate::data::ranking::{EventualClaim, Measure, Rank, Set};

use super::{Sampled, Search};
use crate::tuning::lists::FIRST_WITNESSES;
use crate::waits::{Effect, Members, Move, Point, row};

type SampledRank = Rank<Rc<Sampled>>;

/// The search for ranks along one order.
struct Along<'a> {
    order: Rc<Sampled>,
    /// The ranks whose owners it relates, and that some late step lowers.
    ranks: Vec<SampledRank>,
    /// Some random late steps, and those that have refuted a list. A few of them refute most lists.
    witnesses: Vec<&'a Move<'a>>,
}

impl<'a> Search<'a> {
    /// Returns the effect of a step on each rank, or `None` if tuples are ignored that could excuse the step.
    fn effects(
        &self,
        ranks: &[SampledRank],
        order: Option<&Sampled>,
        step: &Move<'_>,
    ) -> Option<Vec<Effect>> {
        let instance = step.source.instance;
        let mut sets = ranks.iter().map(|rank| &*rank.set).chain(order);
        if order.is_some() && !sets.all(|set| set.table.is_complete(instance)) {
            return None;
        }

        let owners = order.map_or(1, |order| order.table.owners(instance));
        Some(
            ranks.iter().map(|rank| self.waits.effect(&rank.set.table, rank.measure, owners, step)).collect(),
        )
    }

    /// Returns the components that one of `earlier` precedes.
    fn successors(&self, order: &Sampled, earlier: Members, point: Point) -> Members {
        let owners = order.table.owners(point.instance);
        let mut later = 0;
        for owner in (0..owners).filter(|owner| earlier >> owner & 1 == 1) {
            later |= row(self.waits.members(&order.table, point), owner, owners);
        }
        later
    }

    /// Returns the owners whose ranks a step may raise, because it lowers a rank of an earlier one.
    fn excused(&self, order: &Sampled, effects: &[Effect], step: &Move<'_>) -> Members {
        let lowered = effects.iter().fold(0, |lowered, effect| lowered | effect.lowered);
        self.successors(order, lowered, step.source)
    }

    /// Whether a step raises a rank and lowers no earlier one, or adds a pair to the order.
    pub(super) fn unsettles(&self, ranks: &[SampledRank], order: Option<&Sampled>, step: &Move<'_>) -> bool {
        let Some(effects) = self.effects(ranks, order, step) else { return false };
        let mut excused = order.map_or(0, |order| self.excused(order, &effects, step));
        for Effect { raised, lowered } in effects {
            if raised & !excused != 0 {
                return true;
            }
            excused |= lowered;
        }
        order.is_some_and(|order| self.waits.changes(&order.table, false, step))
    }

    /// Whether a step lowers one of the ranks. If tuples are ignored, any step that may change a rank counts.
    pub(super) fn lowers(&self, ranks: &[SampledRank], order: Option<&Sampled>, step: &Move<'_>) -> bool {
        match self.effects(ranks, order, step) {
            Some(effects) => effects.iter().any(|effect| effect.lowered != 0),
            None => ranks.iter().any(|rank| rank.set.table.is_affected[step.kind]),
        }
    }

    /// Adds the lemma that some ranks settle, if it is plausible and excludes a late step. Returns whether it did.
    fn add_settling(&mut self, ranks: Vec<SampledRank>, order: Option<&Rc<Sampled>>) -> bool {
        let candidate_lemma = EventualClaim::Settles { ranks, order: order.cloned() };
        self.is_plausible(&candidate_lemma)
            && self.moves.iter().any(|step| self.excludes(&candidate_lemma, true, step))
            && self.add_all(vec![candidate_lemma])
    }

    /// Adds the lemma that the size of a hinted set settles, and returns whether there was one.
    pub(super) fn add_size(&mut self) -> Result<bool, Stop> {
        for set in self.candidates.hinted_ranks() {
            if let Some(set) = self.sampled(&set)?
                && set.table.types().len() == 1
                && self.add_settling(vec![Rank { set, measure: Measure::Size }], None)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Adds the lemma that some of `sets` settle along an order, and returns whether there was one.
    pub(super) fn add_ordered(&mut self, sets: &[Set]) -> Result<bool, Stop> {
        let mut searches = Vec::new();
        for order in self.orders()? {
            let witnesses = self.moves.iter().copied().take(FIRST_WITNESSES).collect();
            searches.push(Along { ranks: self.ranks_along(&order, sets)?, order, witnesses });
        }

        for set in sets {
            for along in &searches {
                for rank in along.ranks.iter().filter(|rank| rank.set.set == *set) {
                    if self.add_settling(vec![rank.clone()], Some(&along.order)) {
                        return Ok(true);
                    }
                }
            }
        }

        for along in &mut searches {
            let list = self.minimal_list(along)?;
            if list.len() > 1 && self.add_settling(list, Some(&along.order)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the different candidates that are strict orders during the waits, and that no late step extends.
    pub(super) fn orders(&mut self) -> Result<Vec<Rc<Sampled>>, Stop> {
        if self.orders.is_none() {
            self.orders = Some(self.strict_orders()?);
        }

        let mut orders = self.orders.iter().flatten().cloned().collect_vec();
        orders.retain(|order| !self.moves.iter().any(|step| self.waits.changes(&order.table, false, step)));
        Ok(orders)
    }

    fn strict_orders(&mut self) -> Result<Vec<Rc<Sampled>>, Stop> {
        let waits = self.waits;
        let mut orders: Vec<Rc<Sampled>> = Vec::new();
        for set in self.candidates.orders(waits.samples) {
            let Some(order) = self.sampled(&set)? else { continue };
            let [first, second] = order.table.types()[..] else { continue };
            if first != second || !waits.monitor.protocol.is_actor(first) {
                continue;
            }

            let points = || waits.points.iter().rev().copied();
            let is_alike = |other: &Rc<Sampled>| {
                other.table.types() == order.table.types()
                    && points()
                        .all(|point| waits.members(&other.table, point) == waits.members(&order.table, point))
            };
            if points().all(|point| self.is_strict(&order, point)) && !orders.iter().any(is_alike) {
                orders.push(order);
            }
        }
        Ok(orders)
    }

    fn is_strict(&self, order: &Sampled, point: Point) -> bool {
        if !order.table.is_complete(point.instance) {
            return true;
        }

        let owners = order.table.owners(point.instance);
        let pairs = self.waits.members(&order.table, point);
        for owner in 0..owners {
            let later = row(pairs, owner, owners);
            let mut middles = (0..owners).filter(|middle| later >> middle & 1 == 1);
            if middles.any(|middle| middle == owner || row(pairs, middle, owners) & !later != 0) {
                return false;
            }
        }
        true
    }

    /// Returns the ranks of `sets` that belong to the components of `order`, and that some late step lowers.
    fn ranks_along(&mut self, order: &Sampled, sets: &[Set]) -> Result<Vec<SampledRank>, Stop> {
        let hinted = self.candidates.hinted_ranks();
        let mut ranks = Vec::new();
        for written in sets.iter().unique() {
            let Some(set) = self.sets.get(written).cloned().flatten() else { continue };
            let types = set.table.types();
            if types.first() != order.table.types().first() {
                continue;
            }

            let mut measures = vec![Measure::Members];
            measures.extend(set.table.may_grow.then_some(Measure::Complement));
            measures.extend((types.len() == 2 && hinted.contains(written)).then_some(Measure::Size));
            for measure in measures {
                let rank = Rank { set: Rc::clone(&set), measure };
                let mut effects = self
                    .moves
                    .iter()
                    .filter_map(|step| self.effects(slice::from_ref(&rank), Some(order), step));
                if effects.any(|effects| effects[0].lowered != 0) {
                    ranks.push(rank);
                }
            }
        }
        self.waits.check()?;
        Ok(ranks)
    }

    /// Returns a list that no late step unsettles, and that needs all its ranks. It is empty if there is none.
    fn minimal_list(&self, along: &mut Along<'a>) -> Result<Vec<SampledRank>, Stop> {
        loop {
            self.waits.check()?;
            let mut list = self.longest_list(along.ranks.clone(), along);
            along.ranks.retain(|rank| list.iter().any(|other| is_same(rank, other)));
            if list.is_empty() {
                return Ok(list);
            }

            for dropped in along.ranks.iter().rev() {
                let others = list.iter().filter(|rank| !is_same(rank, dropped)).cloned().collect_vec();
                let shorter = self.longest_list(others, along);
                if !shorter.is_empty() {
                    list = shorter;
                }
            }

            match self.moves.iter().find(|step| self.unsettles(&list, Some(&along.order), step)) {
                Some(offender) => along.witnesses.push(offender),
                None => return Ok(list),
            }
        }
    }

    /// Returns the longest list of some of `ranks` that no witness unsettles. It is a greatest fixpoint.
    fn longest_list(&self, mut ranks: Vec<SampledRank>, along: &Along<'_>) -> Vec<SampledRank> {
        loop {
            let count = ranks.len();
            ranks = self.arranged(&ranks, along);
            if ranks.len() == count {
                return ranks;
            }
        }
    }

    /// Lists as many of `ranks` as the witnesses allow, if each of them can excuse a step at a later owner.
    fn arranged(&self, ranks: &[SampledRank], along: &Along<'_>) -> Vec<SampledRank> {
        let mut effects = Vec::new();
        let mut excused = Vec::new();
        for step in &along.witnesses {
            if let Some(of_step) = self.effects(ranks, Some(&along.order), step) {
                excused.push(self.excused(&along.order, &of_step, step));
                effects.push(of_step);
            }
        }

        let mut open = (0..ranks.len()).collect_vec();
        let mut list = Vec::new();
        loop {
            let fits = |rank: &usize| {
                effects.iter().zip(&excused).all(|(of_step, excused)| of_step[*rank].raised & !excused == 0)
            };
            let Some(position) = open.iter().position(fits) else { return list };
            let rank = open.remove(position);
            for (of_step, excused) in effects.iter().zip(&mut excused) {
                *excused |= of_step[rank].lowered;
            }
            list.push(ranks[rank].clone());
        }
    }
}

fn is_same(left: &SampledRank, right: &SampledRank) -> bool {
    Rc::ptr_eq(&left.set, &right.set) && left.measure == right.measure
}
