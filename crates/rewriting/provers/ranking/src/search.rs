//! Selects lemmas that hold on all samples, until they leave no state in which a wait can go on forever.
//!
//! A sampled state or step is *late* if no lemma so far excludes it. A new lemma must hold of all late steps. In the
//! end, the search goes backward from the contradiction, and keeps only the lemmas and premises that some sample needs.
//!
//! The argument is a proof by helpful actions (Manna and Pnueli, *Temporal verification of reactive systems: response*,
//! 2010) with relational rankings (McMillan, CAV 2024).
//!
//! If the hints alone complete an argument on the samples, that one is tried first. If no set is monotone, the search tries the size
//! of each hinted set, and then the orders. If there is still no argument, the property becomes its own lemma, for the neighbors of the
//! subject. After an undecided obligation, an argument in which all steps stop gets every fair action as a helpful one, even an action
//! that no sample enables.

pub mod examples;
mod ranks;

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::rc::Rc;

use itertools::Itertools;
use log::info;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_certificate::check::ranking::{Extent, read_set};
use paramcheck_rewriting_certificate::data::ranking::{
    Argument, Assumed, EventualClaim, Measure, Premise, RankingLemma, Set,
};
use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::Division;
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_translation::monitor::{FairAction, Monitor};
use rustc_hash::FxHashMap;

use self::examples::Examples;
use crate::candidates::{ALL, Candidates, Skipped};
use crate::explain;
use crate::samples::Samples;
use crate::waits::{Members, Move, Point, Table, Waits};

/// What the search has to avoid, mostly because earlier arguments were not proved.
#[derive(Default)]
pub struct Hints {
    /// The claims to avoid.
    pub unproved: Vec<EventualClaim>,
    /// Whether to count all actions as helpful that can be, even those that no sample needs.
    pub needs_all_actions: bool,
    /// The candidates to omit.
    pub skipped: Skipped,
}

/// The reason why there is no proof.
#[derive(Clone, Debug)]
pub enum Gap {
    /// These kinds of steps may fire forever during a wait.
    Cycle(Vec<usize>, Examples),
    /// All steps stop, but no fair action is known to be enabled then.
    Blocked(Examples),
    /// An obligation of the lemma at this position was not proved.
    Lemma(Argument, usize),
    /// It was not proved that one of the helpful actions of this argument is enabled.
    Enabledness(Argument),
    /// The clause engine does not apply. The text is a clause that names the construct.
    Unsupported(String),
    /// The budget is exhausted.
    Stopped(Stop),
}

impl From<Stop> for Gap {
    fn from(stop: Stop) -> Self {
        Gap::Stopped(stop)
    }
}

/// Returns an argument whose obligations hold on the samples, under the `granted` fairness.
///
/// # Errors
/// No such argument was found, or the budget is exhausted.
pub fn conjecture(
    monitor: &Monitor,
    samples: &Samples<'_>,
    granted: &Fairness,
    hints: &Hints,
    budget: &Budget,
) -> Result<Argument, Gap> {
    with_search(monitor, samples, granted, hints, budget, |search| {
        // If the user's sets complete an argument, it is the first one.
        let candidates = search.candidates;
        let hinted = candidates.hinted_ranks();
        let is_first = hints.unproved.is_empty() && !hints.needs_all_actions;
        if !(is_first && !hinted.is_empty() && search.saturate(hinted, None)?) {
            search.restart();
            if !search.saturate(candidates.simple_ranks(), Some(candidates.compound_ranks()))? {
                let gap = search.gap()?;
                info!("ranking: no argument fits the samples: {}", explain::gap::summary(monitor, &gap));
                return Err(gap);
            }
        }
        search.prune()?;

        let argument = search.argument();
        info!("ranking: conjectures this argument:\n{}", explain::argument(monitor, &argument).join("\n"));
        Ok(argument)
    })
}

/// Like [`conjecture`], for a monitor of `possible`. It first tries to show that all kept steps stop, inside and outside of
/// waits. Then the goal occurs in only one obligation: that it holds once no kept action is enabled.
///
/// # Errors
/// No argument was found, or the budget is exhausted.
pub fn conjecture_draining(
    monitor: &Monitor,
    samples: &Samples<'_>,
    granted: &Fairness,
    hints: &Hints,
    budget: &Budget,
) -> Result<Argument, Gap> {
    // Such an argument has had all actions already.
    if hints.needs_all_actions {
        return conjecture(monitor, samples, granted, hints, budget);
    }

    let mut terminating = monitor.clone();
    terminating.is_termination = true;
    terminating.has_begun.body = truth(true);
    terminating.goes_on.body = truth(true);
    let mut argument = match conjecture(&terminating, samples, granted, hints, budget) {
        Ok(argument) => argument,
        Err(Gap::Stopped(stop)) => return Err(stop.into()),
        Err(_) => return conjecture(monitor, samples, granted, hints, budget),
    };

    for lemma in &mut argument.lemmas {
        lemma.unconditional = monitor.kept_steps().collect();
    }
    let candidates = Candidates::new(monitor);
    for (action, fair) in monitor.actions.iter().enumerate() {
        let claim =
            EventualClaim::Disabled { action, set: candidates.all_choices(fair), by: Assumed::Progress };
        argument.helpful.push(argument.lemmas.len());
        argument.lemmas.push(RankingLemma { claim, premises: Vec::new(), unconditional: Vec::new() });
    }
    Ok(argument)
}

/// Calls `run` on a search without lemmas.
fn with_search<T, E: From<Stop>>(
    monitor: &Monitor,
    samples: &Samples<'_>,
    granted: &Fairness,
    hints: &Hints,
    budget: &Budget,
    run: impl FnOnce(&mut Search<'_>) -> Result<T, E>,
) -> Result<T, E> {
    let instances = samples.graphs(budget)?;
    let waits = &Waits::new(
        monitor,
        samples,
        instances.iter().map(|(instance, _)| Interpreter::new(instance, budget)).collect(),
        budget,
    );
    let mut search = Search {
        waits,
        granted,
        hints,
        budget,
        candidates: &Candidates::new(monitor).without(hints.skipped),
        enabled: monitor.actions.iter().map(|action| waits.table(action.enabled.clone(), 0)).collect(),
        sets: FxHashMap::default(),
        orders: None,
        lemmas: Vec::new(),
        deferred: Vec::new(),
        points: waits.points.clone(),
        moves: waits.moves.iter().collect(),
    };
    let result = run(&mut search);
    waits.check()?;
    result
}

/// A set with its members in the samples.
struct Sampled {
    set: Set,
    table: Table,
}

type CandidateLemma = EventualClaim<Rc<Sampled>>;

/// The relation between the samples and the claim that an action is disabled on a set.
enum Fit {
    /// The set is invalid, or the action is enabled on it in no late state.
    Useless,
    Implausible,
    Plausible(CandidateLemma),
}

fn written(candidate_lemma: &CandidateLemma) -> EventualClaim {
    let Ok(claim) = candidate_lemma.try_map(|sampled| Ok::<_, Infallible>(sampled.set.clone()));
    claim
}

/// Returns some of `reasons` that together explain all `items`. Earlier reasons are preferred.
fn cover<T, R: Copy>(items: Vec<T>, reasons: &[R], explains: impl Fn(R, &T) -> bool) -> Vec<R> {
    let with_first = |item| Some((reasons.iter().position(|reason| explains(*reason, &item))?, item));
    let mut open = items.into_iter().filter_map(with_first).collect_vec();
    let mut chosen = Vec::new();
    while let Some(last) = open.iter().map(|(first, _)| *first).max() {
        chosen.push(reasons[last]);
        open.retain(|(first, item)| *first < last && !explains(reasons[last], item));
    }
    chosen
}

/// The lemmas that a contradiction depends on, by their positions.
struct Needed {
    premises: BTreeMap<usize, Vec<Premise>>,
    helpful: BTreeSet<usize>,
}

struct Search<'a> {
    waits: &'a Waits<'a>,
    granted: &'a Fairness,
    hints: &'a Hints,
    budget: &'a Budget,
    candidates: &'a Candidates<'a>,
    /// The components for which each fair action is enabled.
    enabled: Vec<Table>,
    /// The sets that have been read; `None` for an invalid one.
    sets: FxHashMap<Set, Option<Rc<Sampled>>>,
    /// The strict orders among the candidates, once they are needed.
    orders: Option<Vec<Rc<Sampled>>>,
    lemmas: Vec<CandidateLemma>,
    /// The kinds of steps that must not be claimed to stop yet.
    deferred: Vec<usize>,
    /// The late states.
    points: Vec<Point>,
    /// The late steps.
    moves: Vec<&'a Move<'a>>,
}

impl Search<'_> {
    /// Forgets all lemmas.
    fn restart(&mut self) {
        self.lemmas.clear();
        self.points.clone_from(&self.waits.points);
        self.moves = self.waits.moves.iter().collect();
    }

    fn is_contradictory(&self) -> bool {
        if self.waits.monitor.is_termination { self.all_steps_stop() } else { self.points.is_empty() }
    }

    /// Adds lemmas until they are contradictory, and returns whether they are. The `simple` sets come first, since their
    /// obligations are easier. Without `compound` ones, the helpful actions are simple too.
    fn saturate(&mut self, mut simple: Vec<Set>, compound: Option<Vec<Set>>) -> Result<bool, Stop> {
        let is_simple = compound.is_none();
        let mut compound = compound.unwrap_or_default();
        let candidates = self.candidates;

        // If all steps stop, all fair actions are helpful. A step that no sampled wait has may still need a rank.
        if self.hints.needs_all_actions {
            self.deferred = self.waits.monitor.kept_steps().filter(|kind| !self.is_sampled(*kind)).collect();
            while self.add_ranks(&mut simple, usize::MAX)? {}
            self.deferred.clear();
        }
        self.add_stops();

        while !self.is_contradictory() {
            let helpful = self.helpful(|action| candidates.simple_choices(action))?;
            let suffices = self.points.iter().all(|point| {
                helpful.iter().any(|candidate_lemma| self.excludes_point(candidate_lemma, *point))
            });
            let has_progress = !suffices && self.add_ranks(&mut simple, usize::MAX)?
                || self.add_all(helpful)
                || self.add_size()?
                || self.add_ordered(&simple)?
                || self.add_ranks(&mut compound, 1)?
                || self.add_ordered(&[&simple[..], &compound].concat())?;
            if !has_progress && is_simple {
                return Ok(false);
            } else if !has_progress {
                let helpful = self.helpful(|action| candidates.compound_choices(action))?;
                if !self.add_all(helpful) {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Drops the ranks that a rank with an order has made unnecessary, the last one first. They may hold only in small
    /// instances.
    fn prune(&mut self) -> Result<(), Stop> {
        if !self.lemmas.iter().any(is_ordered) {
            return Ok(());
        }

        let mut kept =
            self.needed().premises.keys().map(|position| self.lemmas[*position].clone()).collect_vec();
        kept.retain(|lemma| !matches!(lemma, EventualClaim::Stops(_)));
        let all = self.lemmas.clone();
        let mut shortest = None;
        for position in (0..kept.iter().rposition(is_ordered).unwrap_or(0)).rev() {
            self.budget.check()?;
            let dropped = kept.remove(position);
            if matches!(dropped, EventualClaim::Settles { .. }) && self.replay(&kept) {
                shortest = Some(self.lemmas.clone());
            } else {
                kept.insert(position, dropped);
            }
        }
        self.lemmas = shortest.unwrap_or(all);
        Ok(())
    }

    /// Starts again with these lemmas, and returns whether they are all plausible, and contradictory.
    fn replay(&mut self, lemmas: &[CandidateLemma]) -> bool {
        self.restart();
        self.add_stops();
        for lemma in lemmas {
            let needs_end = matches!(lemma, EventualClaim::Disabled { by: Assumed::Progress, .. });
            if !self.is_plausible(lemma) || needs_end && !self.all_steps_stop() {
                return false;
            }
            self.add_all(vec![lemma.clone()]);
        }
        self.is_contradictory()
    }

    fn sampled(&mut self, set: &Set) -> Result<Option<Rc<Sampled>>, Stop> {
        self.budget.check()?;
        let waits = self.waits;
        let read = || {
            let table = waits
                .table(read_set(waits.monitor, set, Extent::Finite).ok()?, waits.monitor.waiters().len());
            // That all steps stop does not depend on which component waits.
            let is_useful = !(waits.monitor.is_termination && table.depends_on_subjects);
            is_useful.then(|| Rc::new(Sampled { set: set.clone(), table }))
        };
        Ok(self.sets.entry(set.clone()).or_insert_with(read).clone())
    }

    /// Like [`Search::sampled`], for the choices of components for `action`.
    fn sampled_choices(&mut self, action: &FairAction, set: &Set) -> Result<Option<Rc<Sampled>>, Stop> {
        if action.lemma.is_none() && action.division == Division::Components {
            return self.sampled(set);
        }

        self.budget.check()?;
        let monitor = self.waits.monitor;
        let Ok(Ok(condition)) =
            read_set(monitor, set, Extent::Arbitrary).map(|whole| monitor.restricted(action, whole))
        else {
            return Ok(None);
        };
        Ok(Some(Rc::new(Sampled {
            set: set.clone(),
            table: self.waits.table(condition, monitor.waiters().len()),
        })))
    }

    /// Returns the position of the lemma that a kind of steps stops.
    fn stop_of(&self, kind: usize) -> Option<usize> {
        self.lemmas
            .iter()
            .position(|lemma| matches!(lemma, EventualClaim::Stops(stopped) if *stopped == kind))
    }

    /// Whether some sampled wait has a step of this kind.
    fn is_sampled(&self, kind: usize) -> bool {
        self.waits.moves.iter().any(|step| step.kind == kind)
    }

    fn all_steps_stop(&self) -> bool {
        self.waits.monitor.kept_steps().all(|kind| self.stop_of(kind).is_some())
    }

    /// Returns the members of `set` for which an action is enabled.
    fn enabled(&self, action: usize, set: &Sampled, point: Point) -> Members {
        match self.waits.members(&self.enabled[action], point) {
            0 => 0,
            enabled => enabled & self.waits.members(&set.table, point),
        }
    }

    /// Whether a step violates an obligation of `candidate_lemma`, apart from its premises.
    fn refutes(&self, step: &Move<'_>, candidate_lemma: &CandidateLemma) -> bool {
        let waits = self.waits;
        match candidate_lemma {
            EventualClaim::Stops(kind) => step.kind == *kind,
            EventualClaim::Settles { ranks, order } => self.unsettles(ranks, order.as_deref(), step),
            EventualClaim::Disabled { action, set, by } => {
                let FairAction { members, division, .. } = &waits.monitor.actions[*action];
                let is_member = members.iter().any(|id| id.index() == step.kind);
                let fires = is_member
                    && waits.members(&set.table, step.source) & set.table.tuple_of(step, *division) != 0;
                fires
                    || match by {
                        Assumed::Progress => true,
                        Assumed::Weak => {
                            self.enabled(*action, set, step.source) & !self.enabled(*action, set, step.target)
                                != 0
                        }
                        Assumed::Strong => {
                            waits.changes(&set.table, true, step)
                                || !set.table.may_grow && waits.changes(&set.table, false, step)
                        }
                    }
            }
        }
    }

    fn is_plausible(&self, candidate_lemma: &CandidateLemma) -> bool {
        !self.moves.iter().any(|step| self.refutes(step, candidate_lemma))
            && !self.hints.unproved.contains(&written(candidate_lemma))
    }

    fn excludes_point(&self, lemma: &CandidateLemma, point: Point) -> bool {
        matches!(lemma, EventualClaim::Disabled { action, set, .. } if self.enabled(*action, set, point) != 0)
    }

    /// Whether a step contradicts `lemma` as a [`Premise`].
    fn excludes(&self, lemma: &CandidateLemma, is_after: bool, step: &Move<'_>) -> bool {
        match lemma {
            EventualClaim::Stops(_) => false,
            EventualClaim::Settles { ranks, order } => is_after && self.lowers(ranks, order.as_deref(), step),
            EventualClaim::Disabled { .. } => {
                self.excludes_point(lemma, if is_after { step.target } else { step.source })
            }
        }
    }

    /// Adds lemmas, and returns whether there were any.
    fn add_all(&mut self, lemmas: Vec<CandidateLemma>) -> bool {
        let known = self.lemmas.len();
        for lemma in lemmas {
            let is_late =
                |step: &&Move<'_>| !self.excludes(&lemma, false, step) && !self.excludes(&lemma, true, step);
            self.moves = self.moves.iter().copied().filter(is_late).collect();
            self.points =
                self.points.iter().copied().filter(|point| !self.excludes_point(&lemma, *point)).collect();
            self.lemmas.push(lemma);
        }
        self.add_stops();
        self.lemmas.len() > known
    }

    fn add_stops(&mut self) {
        for kind in self.waits.monitor.kept_steps() {
            if self.stop_of(kind).is_none()
                && !self.deferred.contains(&kind)
                && self.is_plausible(&EventualClaim::Stops(kind))
            {
                self.lemmas.push(EventualClaim::Stops(kind));
            }
        }
    }

    /// Adds up to `most` sets that late steps change in exactly one direction, and returns whether there were any. Only
    /// the sets that may be useful later remain in `sets`.
    fn add_ranks(&mut self, sets: &mut Vec<Set>, most: usize) -> Result<bool, Stop> {
        let mut added = 0;
        let mut candidates = std::mem::take(sets).into_iter();
        while added < most
            && let Some(candidate) = candidates.next()
        {
            let Some(set) = self.sampled(&candidate)? else { continue };
            let directions = self.moves.iter().cartesian_product([false, true]);
            let first =
                directions.into_iter().find(|(step, from)| self.waits.changes(&set.table, *from, step));
            let Some((_, from)) = first else {
                self.sets.remove(&candidate);
                continue;
            };
            let is_allowed = from || set.table.may_grow;
            let candidate_lemma =
                EventualClaim::monotone(set, if from { Measure::Members } else { Measure::Complement });
            if is_allowed && self.is_plausible(&candidate_lemma) {
                self.add_all(vec![candidate_lemma]);
                added += 1;
            } else {
                sets.push(candidate);
            }
        }
        sets.extend(candidates);
        Ok(added > 0)
    }

    /// Returns the plausible lemmas that an action is disabled for one of its `choices`, and that exclude a late state.
    fn helpful(&mut self, choices: impl Fn(&FairAction) -> Vec<Set>) -> Result<Vec<CandidateLemma>, Stop> {
        let monitor = self.waits.monitor;
        let levels: &[Assumed] =
            if self.all_steps_stop() { &[Assumed::Progress] } else { &[Assumed::Strong, Assumed::Weak] };
        let mut found = Vec::new();
        for (position, action) in monitor.actions.iter().enumerate() {
            let levels = levels
                .iter()
                .copied()
                .filter(|level| Strength::from(*level) <= monitor.strength(action, self.granted))
                .collect_vec();
            if levels.is_empty() {
                continue;
            }

            // A larger instance may need an action that no sample enables.
            let is_its_own = |lemma: &&CandidateLemma| matches!(lemma, EventualClaim::Disabled { action, .. } if *action == position);
            let is_missing = !self.lemmas.iter().filter(is_its_own).any(is_general);
            if self.hints.needs_all_actions && levels[0] == Assumed::Progress && is_missing {
                let set = self.sampled_choices(action, &self.candidates.all_choices(action))?;
                found.extend(set.map(|set| EventualClaim::Disabled {
                    action: position,
                    set,
                    by: Assumed::Progress,
                }));
                continue;
            }

            let is_enabled = |point: &Point| self.waits.members(&self.enabled[position], *point) != 0;
            let points = self.points.iter().copied().filter(is_enabled).collect_vec();
            if !points.is_empty() {
                found.extend(self.helpful_among(position, &choices(action), &levels, &points)?);
            }
        }
        // If the actions of the waiters suffice, the proof that one is enabled needs no other component.
        found.sort_by_key(is_general);
        Ok(found)
    }

    /// Returns the plausible lemmas that the action at `position` is disabled on one of `sets`, by the first of the `levels`
    /// that fits, and that exclude one of the `points`.
    fn helpful_among(
        &mut self,
        position: usize,
        sets: &[Set],
        levels: &[Assumed],
        points: &[Point],
    ) -> Result<Vec<CandidateLemma>, Stop> {
        let action = &self.waits.monitor.actions[position];
        let mut found = Vec::new();
        let mut implausible = Vec::new();
        for set in sets {
            match self.helpful_on(position, set, levels, points)? {
                Fit::Useless => {}
                Fit::Implausible => implausible.push(set),
                Fit::Plausible(lemma) => {
                    found.push(lemma);
                    if set.condition == ALL {
                        return Ok(found);
                    }
                }
            }
        }

        // The action may fire forever for old messages. Then only the awaited ones are helpful.
        if action.division == Division::Values && found.is_empty() {
            for comparison in [Comparison::Equal, Comparison::AtLeast, Comparison::Greater] {
                for set in self.candidates.with_values(action, &implausible, comparison) {
                    if let Fit::Plausible(lemma) = self.helpful_on(position, &set, levels, points)? {
                        found.push(lemma);
                    }
                }
                if !found.is_empty() {
                    break;
                }
            }
        }
        Ok(found)
    }

    /// Like [`Search::helpful_among`], for one set.
    fn helpful_on(
        &mut self,
        position: usize,
        set: &Set,
        levels: &[Assumed],
        points: &[Point],
    ) -> Result<Fit, Stop> {
        let monitor = self.waits.monitor;
        let Some(sampled) = self.sampled_choices(&monitor.actions[position], set)? else {
            return Ok(Fit::Useless);
        };
        if points.iter().all(|point| self.enabled(position, &sampled, *point) == 0) {
            return Ok(Fit::Useless);
        }

        for &by in levels {
            let lemma = EventualClaim::Disabled { action: position, set: Rc::clone(&sampled), by };
            if self.is_plausible(&lemma)
                && (sampled.table.may_grow || read_set(monitor, set, Extent::of(&lemma)).is_ok())
            {
                return Ok(Fit::Plausible(lemma));
            }
        }
        Ok(Fit::Implausible)
    }

    /// Returns the premises that the samples need for a lemma, and adds the lemmas that it relies on to `needed`.
    fn premises(&self, position: usize, needed: &mut BTreeSet<usize>) -> Vec<Premise> {
        let lemma = &self.lemmas[position];
        let mut premises = Vec::new();
        for step in self.waits.monitor.kept_steps() {
            let mut offenders =
                self.waits.moves.iter().filter(|edge| edge.kind == step && self.refutes(edge, lemma));
            if let Some(stop) = self.stop_of(step).filter(|stop| *stop < position) {
                if matches!(lemma, EventualClaim::Disabled { by: Assumed::Progress, .. })
                    || offenders.next().is_some()
                {
                    needed.insert(stop);
                }
                continue;
            }
            let earlier = (0..position).cartesian_product([false, true]).map(|(lemma, is_after)| Premise {
                step,
                lemma,
                is_after,
            });
            premises.extend(cover(offenders.collect(), &earlier.collect_vec(), |premise, offender| {
                self.excludes(&self.lemmas[premise.lemma], premise.is_after, offender)
            }));
        }

        // Without samples, any set that the step can change may be the reason why it stops.
        if let EventualClaim::Stops(step) = *lemma
            && !self.is_sampled(step)
        {
            let is_changed = |candidate_lemma: &CandidateLemma| match candidate_lemma {
                EventualClaim::Settles { ranks, .. } => {
                    ranks.iter().any(|rank| rank.set.table.is_affected[step])
                }
                EventualClaim::Stops(_) | EventualClaim::Disabled { .. } => false,
            };
            let ranks = self.lemmas[..position].iter().positions(is_changed);
            premises.extend(ranks.map(|lemma| Premise { step, lemma, is_after: true }));
        }
        needed.extend(premises.iter().map(|premise| premise.lemma));
        premises
    }

    /// Returns lemmas that together exclude all states of the waits.
    fn contradicted(&self) -> BTreeSet<usize> {
        let covering = |lemmas: Vec<usize>| {
            cover(self.waits.points.clone(), &lemmas, |lemma, point| {
                self.excludes_point(&self.lemmas[lemma], *point)
            })
        };
        let (general, special): (Vec<_>, Vec<_>) =
            (0..self.lemmas.len()).partition(|lemma| is_general(&self.lemmas[*lemma]));
        let mut chosen = covering((0..self.lemmas.len()).collect());
        // Once other components matter, the proof is easier if it does not single out the waiters.
        if self.hints.needs_all_actions || chosen.iter().any(|lemma| general.contains(lemma)) {
            chosen = covering([&general[..], &special].concat());
        }
        if self.hints.needs_all_actions {
            chosen.extend(general);
        }
        chosen.into_iter().collect()
    }

    /// Returns the lemmas that the contradiction depends on.
    fn needed(&self) -> Needed {
        let monitor = self.waits.monitor;

        let mut helpful = BTreeSet::new();
        let mut needed = BTreeSet::new();
        if monitor.is_termination {
            needed.extend(monitor.kept_steps().filter_map(|kind| self.stop_of(kind)));
        } else {
            helpful = self.contradicted();
            needed.clone_from(&helpful);
        }
        let mut kept = BTreeMap::new();
        while let Some(position) = needed.pop_last() {
            kept.insert(position, self.premises(position, &mut needed));
        }
        Needed { premises: kept, helpful }
    }

    /// Returns the kinds of steps that respect the lemma at `position` outside of waits too, given its premises.
    fn unconditional(&self, position: usize, premises: &[Premise]) -> Vec<usize> {
        let lemma = &self.lemmas[position];
        let mut kinds = self.waits.monitor.kept_steps().collect_vec();
        kinds.retain(|kind| self.is_sampled(*kind));
        for step in self.waits.outside.iter().rev() {
            if kinds.contains(&step.kind) && self.refutes(step, lemma) && self.respects(premises, step) {
                kinds.retain(|kind| *kind != step.kind);
            }
        }
        kinds
    }

    fn respects(&self, premises: &[Premise], step: &Move<'_>) -> bool {
        let mut premises = premises.iter().filter(|premise| premise.step == step.kind);
        !premises.any(|premise| self.excludes(&self.lemmas[premise.lemma], premise.is_after, step))
    }

    fn argument(&self) -> Argument {
        let Needed { premises: kept, helpful } = self.needed();
        // Smaller obligations are worth another pass over the samples only if an order has made them large.
        let omits_waits = kept.keys().any(|position| is_ordered(&self.lemmas[*position]));
        let renumbered = |position: usize| kept.range(..position).count();
        let lemmas = kept.iter().map(|(position, premises)| RankingLemma {
            claim: written(&self.lemmas[*position]),
            premises: premises
                .iter()
                .map(|premise| Premise { lemma: renumbered(premise.lemma), ..*premise })
                .collect(),
            unconditional: if omits_waits { self.unconditional(*position, premises) } else { Vec::new() },
        });
        Argument { lemmas: lemmas.collect(), helpful: helpful.into_iter().map(renumbered).collect() }
    }
}

/// Whether a lemma says that an action is disabled, regardless of the subjects.
fn is_general(lemma: &CandidateLemma) -> bool {
    matches!(lemma, EventualClaim::Disabled { set, .. } if !set.table.depends_on_subjects)
}

/// Whether a lemma has an order.
pub(crate) fn is_ordered<S>(lemma: &EventualClaim<S>) -> bool {
    matches!(lemma, EventualClaim::Settles { order: Some(_), .. })
}
