//! Searches instances in order of size. One pass serves several properties, and ends when all are decided.

pub mod clocks;
pub mod kept;
mod unobserved;

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Phase};
use paramcheck_checker::Status;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Bug, Options, Property, PropertyId, Reason, Unknown};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::model::{ActionId, Expr, ExprKind, Protocol};
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_successors::nets::system::search::Reduction;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_text::source::Span;

use self::clocks::ClockSearch;
use self::unobserved::Frozen;
use super::encoded::{reduction, search_limits, withdraw};
use super::system::Searchable;
use crate::bounds::has_all_runs;
use crate::encoded::{Encoded, Prepared, Run, Violated, Wanted};
use crate::enumeration::Enumeration;
use crate::fairness::strongest;
use crate::safety::{Found, Searched};
use crate::sizes::{Counts, counts_of, is_within};
use crate::starts::Starts;
use crate::subject::{Invalid, Subject, obligations};
use crate::temporal::check;

/// The number of states that preparing an instance counts as, in addition to one per command and slot.
const INSTANCE_COST: usize = 100;

/// The same for an instance that the assumptions exclude.
const EXCLUDED_COST: usize = 10;

/// The number of transitions that count as one state.
const TRANSITIONS_PER_STATE: usize = 8;

/// The default state limit for a temporal property, whose search needs more time and memory per state.
const MAX_TEMPORAL_STATES: usize = 5_000_000;

/// The default state limit for a search without a bound on time, which need not end.
const MAX_CLOCK_STATES: usize = 20_000;

/// The result for all sizes of a property that refers to particular components.
pub fn only_on_instances() -> Unknown {
    Unknown::new(Reason::Unsupported, "this property can be checked only on instances; add --size")
}

/// The settings of a search.
#[derive(Clone, Copy)]
pub struct Sweep<'a> {
    /// The model.
    pub subject: Subject<'a>,
    /// The limits and reductions.
    pub options: Options<'a>,
    /// Whether the user has selected the instances.
    pub is_selected: bool,
}

/// The search for a counterexample to one property.
#[derive(Clone)]
pub struct Query<'a> {
    /// The property.
    pub property: &'a Property,
    /// Its meaning.
    pub goal: &'a Goal,
    /// For a temporal property, the assumptions that have no counterexample so far, the weakest first. By default,
    /// only the model's own assumption is tried.
    pub assumptions: Vec<Fairness>,
    /// The fairness levels that have been dropped from `assumptions`, each with the instance that violates it.
    pub refuted_levels: BTreeMap<Strength, RewritingTree>,
    /// The counterexample, or the internal error.
    pub result: Option<Result<Violated, Bug>>,
    /// The limit that stopped the search.
    pub gap: Option<Unsearched>,
    /// The first instance whose search was inconclusive. Larger ones may still have a counterexample.
    inconclusive: Option<Unsearched>,
    /// The size that is being enumerated. An instance with raised bounds has another number of components.
    size: usize,
    /// The states in which the property has been found to hold.
    pub tally: Tally,
    /// Whether a temporal property was checked in an instance whose bounds may exclude runs of the model.
    pub may_lack_runs: bool,
}

/// The first instance that has no verdict.
#[derive(Clone, Debug)]
pub struct Unsearched {
    /// The reason.
    pub why: Unknown,
    /// The size at which it was enumerated. All smaller sizes are finished.
    pub size: usize,
}

impl<'a> Query<'a> {
    /// Creates a query under the model's own fairness.
    pub fn new(property: &'a Property, goal: &'a Goal) -> Self {
        Query {
            property,
            goal,
            assumptions: Vec::new(),
            refuted_levels: BTreeMap::new(),
            result: None,
            gap: None,
            inconclusive: None,
            size: 0,
            tally: Tally::default(),
            may_lack_runs: false,
        }
    }

    /// Creates a query that also finds the weakest fairness that suffices.
    pub fn with_all_levels(subject: Subject<'a>, id: PropertyId) -> Self {
        let mut query = Query::new(&subject.properties[id.index()], &subject.goals[id.index()]);
        if let Goal::Temporal(temporal) = query.goal {
            query.assumptions = subject.assumptions(temporal);
        }
        query
    }

    /// Whether the search goes on. After a pass, this means that the property holds in all its instances.
    pub fn is_open(&self) -> bool {
        self.result.is_none() && self.gap.is_none()
    }

    /// Records the verdict in an instance of the current size.
    fn record(&mut self, found: Found<Violated>) {
        let size = self.size;
        match found {
            Ok(Status::Proved(())) => {}
            Ok(Status::Unknown(why)) if why.reason == Reason::Inconclusive => {
                self.inconclusive.get_or_insert(Unsearched { why, size });
            }
            Ok(Status::Unknown(why)) => self.gap = Some(Unsearched { why, size }),
            Ok(Status::Violated(violated)) => self.result = Some(Ok(violated)),
            Err(bug) => self.result = Some(Err(bug)),
        }
    }
}

/// A number of states, summed over instances.
#[derive(Clone, Copy, Debug, Default)]
pub struct Tally {
    /// The number of instances that satisfy the assumptions.
    pub instances: usize,
    /// The number of states.
    pub states: usize,
    /// Whether symmetric states were counted once in some instance.
    pub is_reduced: bool,
    /// Whether the symmetry reduction was partial in some instance.
    pub is_partially_reduced: bool,
    /// Whether the states of some instance were not counted.
    pub is_incomplete: bool,
    /// The distance of the last level in the last instance.
    pub depth: usize,
}

impl Tally {
    fn add(&mut self, searched: &Searched<Violated>) {
        self.instances += 1;
        self.states += searched.states;
        self.is_reduced |= !searched.families.is_empty();
        self.is_partially_reduced |= searched.is_partially_reduced;
        self.is_incomplete |= searched.incomplete.is_some();
        self.depth = searched.depth;
    }
}

/// The facts about a model that searches collect in passing.
#[derive(Clone, Default)]
pub struct Observations {
    /// The initial states.
    pub starts: Starts,
    /// The actions that were enabled in some reachable state.
    pub enabled: BTreeSet<ActionId>,
    /// For each action, the sizes of the instances in which an explicit search has found it enabled.
    enabling_sizes: BTreeMap<ActionId, BTreeSet<Counts>>,
    /// The first instance in which a runtime error was reached.
    pub faulty: Option<RewritingTree>,
    /// The sizes of the instances that had too many cases to be grounded, each with the message.
    ungrounded: Vec<(Counts, Unknown)>,
}

impl Observations {
    /// Adds the observations of another search, which may repeat some.
    pub fn merge(&mut self, other: Observations) {
        self.starts.merge(other.starts);
        self.enabled.extend(other.enabled);
        for (action, sizes) in other.enabling_sizes {
            self.enabling_sizes.entry(action).or_default().extend(sizes);
        }
        self.faulty = self.faulty.take().or(other.faulty);
        for (counts, why) in other.ungrounded {
            if self.ungrounded.iter().all(|(known, _)| *known != counts) {
                self.ungrounded.push((counts, why));
            }
        }
    }

    /// Returns the reason why grounding has failed for `net`, or for an instance with no more components of any type.
    pub fn grounding_failure(&self, subject: Subject<'_>, net: &Net) -> Option<&Unknown> {
        let counts = counts_of(subject.architecture(), net.tree());
        self.ungrounded.iter().find(|(failed, _)| is_within(failed, &counts)).map(|(_, why)| why)
    }

    /// Records why `net` was not encoded, unless more work or another property could change that.
    pub fn record_failure(&mut self, subject: Subject<'_>, net: &Net, why: &Unknown) {
        if why.reason == Reason::Unsupported && subject.nets().is_none() {
            self.ungrounded.push((counts_of(subject.architecture(), net.tree()), why.clone()));
        }
    }

    /// Returns the sizes of the instances in which `action` was enabled.
    pub fn enabling_sizes(&self, action: ActionId) -> impl Iterator<Item = &Counts> {
        self.enabling_sizes.get(&action).into_iter().flatten()
    }

    fn record_enabled(&mut self, encoded: &Encoded<'_>) {
        let Some((instance, system)) = encoded.system() else { return };
        let counts = counts_of(&instance.protocol.architecture, encoded.net.tree());
        for action in system.enabled_actions() {
            self.enabled.insert(action);
            self.enabling_sizes.entry(action).or_default().insert(counts.clone());
        }
    }
}

/// The statistics of a pass.
#[derive(Default)]
pub struct Totals {
    /// The number of instances that satisfy the assumptions.
    pub instances: usize,
    /// The number of states visited.
    pub states: usize,
    /// The limit that kept [`Sweep::count`] from counting all states.
    pub incomplete: Option<Unknown>,
    /// The states, and the cost of their transitions and of preparing the instances.
    cost: usize,
    /// The cost of the transitions of one state, on average in the last instance.
    branching: usize,
    /// Whether some instance has an initial state.
    pub has_initial_state: bool,
    /// Whether a runtime error was reached.
    pub has_fault: bool,
}

impl Totals {
    /// Adds the search of one instance.
    fn add(&mut self, searched: &Searched<Violated>, encoded: &Encoded<'_>) {
        self.states += searched.states;
        self.has_fault |= searched.faulty > 0;

        let transitions = searched.transitions as usize / TRANSITIONS_PER_STATE;
        let preparation = match encoded.commands() {
            Some(Prepared { instance, system }) => system.commands.len() + instance.slots.len(),
            None => encoded.net.member_count(),
        };
        self.branching = transitions / searched.states.max(1);
        self.cost += searched.states + transitions + preparation + INSTANCE_COST;
    }
}

impl Sweep<'_> {
    /// Searches `instances` until every query is decided. `allowance` limits the cost of all of them together, in
    /// states.
    ///
    /// # Errors
    /// See [`Invalid`].
    pub fn pass(
        &self,
        instances: Enumeration<'_>,
        allowance: Option<usize>,
        queries: &mut [Query<'_>],
        seen: &mut Observations,
        budget: &Budget,
    ) -> Result<Totals, Invalid> {
        let states_left =
            |totals: &Totals| Some(allowance?.saturating_sub(totals.cost) / (1 + totals.branching));
        self.run(instances, &states_left, queries, seen, budget)
    }

    /// Searches `instances` while there are `states_left`. Without that limit, each instance has the one of the options.
    fn run(
        &self,
        mut instances: Enumeration<'_>,
        states_left: &dyn Fn(&Totals) -> Option<usize>,
        queries: &mut [Query<'_>],
        seen: &mut Observations,
        budget: &Budget,
    ) -> Result<Totals, Invalid> {
        let mut totals = Totals::default();
        while queries.iter().any(Query::is_open) {
            let left = states_left(&totals);
            let limit = match instances.next(budget) {
                Ok(None) => break,
                Ok(Some(_)) if left == Some(0) => Some(Unknown::state_limit(totals.cost)),
                Ok(Some(net)) => {
                    let limits = search_limits(&self.options, &net, budget);
                    let limits = Limits { max_states: left.unwrap_or(limits.max_states), ..limits };
                    for query in queries.iter_mut() {
                        query.size = instances.size;
                    }
                    self.visit(&net, queries, &limits, &mut totals, seen)?
                }
                Err(limit) => Some(limit),
            };

            if let Some(why) = limit {
                withdraw(&self.options, &why, budget);
                for query in queries.iter_mut().filter(|query| query.is_open()) {
                    query.gap = Some(Unsearched { why: why.clone(), size: instances.size });
                }
            }
        }

        for query in queries {
            if let Some(Unsearched { why, size }) = query.inconclusive.take() {
                // More states would not remove a doubt about the bounds.
                let why = match query.gap.take() {
                    Some(later) if self.is_selected || !self.subject.protocol.has_value_sorts() => later.why,
                    _ => why,
                };
                query.gap = Some(Unsearched { why, size });
            }
        }
        Ok(totals)
    }

    /// Like [`Sweep::pass`], but also counts all reachable states, of which there may be `allowance`.
    ///
    /// # Errors
    /// See [`Invalid`].
    pub fn count(
        &self,
        instances: Enumeration<'_>,
        allowance: usize,
        queries: &mut [Query<'_>],
        budget: &Budget,
    ) -> Result<Totals, Invalid> {
        // A condition that never holds keeps the search going.
        let never =
            Goal::Safety(Violation::Condition(Expr::condition(ExprKind::Or(Vec::new()), Span::default())));
        let counter = Query::new(&self.subject.properties[0], &never);
        let mut all = queries.iter().cloned().chain([counter]).collect_vec();
        let states_left = |totals: &Totals| Some(allowance.saturating_sub(totals.states));

        // Symmetric states count separately, unless the user has chosen a reduction.
        let options = Options { reduction: self.options.reduction.or(Some("none")), ..self.options };
        let sweep = Sweep { options, ..*self };
        let totals = sweep.run(instances, &states_left, &mut all, &mut Observations::default(), budget)?;

        let incomplete = all.pop().and_then(|counter| counter.gap).map(|gap| gap.why);
        for (query, done) in queries.iter_mut().zip(all) {
            query.result = done.result;
            query.gap = done.gap;
            query.may_lack_runs = done.may_lack_runs;
        }
        Ok(Totals { incomplete, ..totals })
    }

    /// Checks the open queries in one instance. Returns the limit that prevented it, if any.
    fn visit(
        &self,
        net: &Net,
        queries: &mut [Query<'_>],
        limits: &Limits<'_>,
        totals: &mut Totals,
        seen: &mut Observations,
    ) -> Result<Option<Unknown>, Invalid> {
        if self.subject.excludes(net, limits.budget) {
            totals.cost += EXCLUDED_COST;
            return Ok(None);
        }

        let goals = queries.iter().filter(|query| query.is_open()).map(|query| query.goal).collect_vec();
        let encoded = &match self.subject.encode_for_search(net, &goals, &self.options, seen, limits)? {
            Ok(encoded) => encoded,
            Err(limit) => return Ok(Some(limit)),
        };
        totals.instances += 1;
        totals.has_initial_state |= encoded.has_initial_state();
        seen.starts.record(self.subject.protocol, encoded);

        // Distributed searches come first, so that no process waits while another runs a local one.
        limits.budget.progress.enter(Phase::Exploring);
        let mut searched = self.check_safety(encoded, queries, limits);

        let max_states = limits.max_states.min(self.options.max_states.unwrap_or(MAX_TEMPORAL_STATES));
        let limits = &Limits { max_states, job: None, ..*limits };

        // With a huge bound, the search of all times takes far longer.
        if self.is_selected && encoded.is_interned() {
            self.check_with_clocks(net, queries, limits)?;
        }

        let mut temporal = Vec::new();
        for query in
            queries.iter_mut().filter(|query| query.is_open() && matches!(query.goal, Goal::Temporal(_)))
        {
            let searches = Frozen::searches(*self, query.goal);
            let instances = query.tally.instances;
            for frozen in searches.iter().flatten() {
                if query.is_open() {
                    query.tally.instances = instances;
                    frozen.check(net, query, limits, totals, seen)?;
                }
            }
            if query.is_open() && searches.iter().any(Option::is_none) {
                query.tally.instances = instances;
                temporal.push(query);
            }
        }
        let reachable = self.check_temporal(encoded, searched.as_ref(), temporal, limits, totals)?;
        if self.is_selected && !encoded.is_interned() {
            self.check_with_clocks(net, queries, limits)?;
        }

        // For all sizes, the states measure the cost of the instance. Counting them must not delay a counterexample.
        if searched.is_none() && !self.is_selected && queries.iter().any(|query| query.result.is_none()) {
            searched = reachable.or_else(|| Some(encoded.search(&[], reduction(&self.options), limits)));
        }
        if let Some(searched) = &searched {
            totals.add(searched, encoded);
            if searched.faulty > 0 {
                seen.faulty.get_or_insert_with(|| net.tree().clone());
            }
        }

        seen.record_enabled(encoded);
        for query in queries.iter().filter(|query| self.is_selected && matches!(query.result, Some(Ok(_)))) {
            self.subject.announce_violation(query.property, limits.budget);
        }
        Ok(None)
    }

    /// Searches a selected instance for lassos that repeat at later times. For all sizes, that is a method of its own.
    fn check_with_clocks(
        &self,
        net: &Net,
        queries: &mut [Query<'_>],
        limits: &Limits<'_>,
    ) -> Result<(), Invalid> {
        let max_states = limits.max_states.min(self.options.max_states.unwrap_or(MAX_CLOCK_STATES));
        for query in queries {
            let has_stopped = query.gap.as_ref().is_some_and(|gap| gap.why.reason != Reason::StateLimit);
            if query.result.is_some() || has_stopped {
                continue;
            }

            let Some(search) = ClockSearch::new(self.subject, query.goal) else { continue };
            match search.run(net.tree(), &Limits { max_states, ..*limits })? {
                Ok(Status::Proved(()) | Status::Unknown(_)) => {}
                decided => {
                    query.gap = None;
                    query.record(decided);
                }
            }
        }
        Ok(())
    }

    /// Checks the open safety properties in one search, if there are any.
    fn check_safety(
        &self,
        encoded: &Encoded<'_>,
        queries: &mut [Query<'_>],
        limits: &Limits<'_>,
    ) -> Option<Searched<Violated>> {
        let mut open = Vec::new();
        let mut wanted = Vec::new();
        for query in queries.iter_mut().filter(|query| query.is_open()) {
            if let Goal::Safety(violation) = query.goal {
                wanted.push(Wanted { property: query.property, violation });
                open.push(query);
            }
        }

        if wanted.is_empty() {
            return None;
        }

        let searched = encoded.search_reduced(&wanted, &self.options, limits);
        for (query, found) in open.into_iter().zip_eq(&searched.found) {
            query.record(found.clone());
            query.tally.add(&searched);
        }
        Some(searched)
    }

    /// Checks some `open` temporal properties. `searched` is the result of [`Sweep::check_safety`]. Returns the
    /// search of the reachable states, if another was needed.
    fn check_temporal(
        &self,
        encoded: &Encoded<'_>,
        searched: Option<&Searched<Violated>>,
        mut open: Vec<&mut Query<'_>>,
        limits: &Limits<'_>,
        totals: &mut Totals,
    ) -> Result<Option<Searched<Violated>>, Invalid> {
        let grounded;
        let commands = match encoded.system() {
            _ if open.is_empty() => return Ok(None),
            Some(commands) => Ok(commands),
            None => {
                grounded = self.subject.prepare(encoded.net, limits)?;
                grounded.as_ref().map(|Prepared { instance, system }| (instance, system as &dyn Searchable))
            }
        };

        for query in &mut open {
            let found = match (query.goal, commands) {
                (Goal::Temporal(Temporal::Ltl(_)), _) if !self.is_selected => {
                    Ok(Status::Unknown(only_on_instances()))
                }
                (_, Err(limit)) => Ok(Status::Unknown(limit.clone())),
                (Goal::Temporal(temporal), Ok(commands)) => {
                    self.find_lasso(query, temporal, commands, limits, totals)?
                }
                (Goal::Safety(_), _) => unreachable!("the properties are temporal"),
            };
            query.record(found);
        }

        // A temporal search counts pairs of states, and may not reach every runtime error.
        open.retain(|query| query.is_open());
        let mut further = None;
        if !open.is_empty() {
            let reachable = match searched {
                Some(searched) if searched.is_exhaustive() => searched,
                _ => further.insert(encoded.search(&[], Reduction::default(), limits)),
            };
            totals.has_fault |= reachable.faulty > 0;
            let is_complete = open.iter().any(|query| !query.may_lack_runs)
                && commands.is_ok_and(|(instance, system)| has_all_runs(instance, system, limits));
            for query in open {
                query.may_lack_runs |=
                    !is_complete || ranges_beyond_bounds(self.subject.protocol, query.goal);
                query.tally.add(reachable);
            }
        }
        Ok(further)
    }

    /// Checks a temporal property under the weakest assumption that has sufficed so far.
    fn find_lasso(
        &self,
        query: &mut Query<'_>,
        temporal: &Temporal,
        (instance, system): (&Instance<'_>, &dyn Searchable),
        limits: &Limits<'_>,
        totals: &mut Totals,
    ) -> Result<Found<Violated>, Invalid> {
        let obligations = match obligations(instance, temporal)? {
            Ok(obligations) => obligations,
            Err(reason) => return Ok(Ok(Status::Unknown(crate::safety::not_built(reason)))),
        };
        if query.assumptions.is_empty() {
            query.assumptions.push(self.subject.assumption());
        }

        loop {
            let checked = check(instance, system, &obligations, &query.assumptions[0], limits);
            totals.has_fault |= checked.has_fault;
            if query.assumptions.len() == 1 || !matches!(checked.status, Ok(Status::Violated(_))) {
                totals.cost += checked.states;
                let violated = |lasso| Ok(Violated::new(instance, Run::Lasso(lasso)));
                return Ok(checked.status.and_then(|status| status.try_map(violated)));
            }

            let refuted = query.assumptions.remove(0);
            query.refuted_levels.insert(strongest(&refuted), instance.net.tree().clone());
        }
    }
}

/// Whether a liveness property is about each value of a type of which an instance has only some.
pub fn ranges_beyond_bounds(protocol: &Protocol, goal: &Goal) -> bool {
    let Goal::Temporal(Temporal::Response(response)) = goal else { return false };
    response.locals.iter().any(|local| protocol.is_value_sort(&local.ty))
}
