//! The analysis shared by the Spin and NuSMV writers: which parts the program needs, and when they are
//! evaluated.

use paramcheck_base::index::IndexVec;
use paramcheck_program::evolution::Evolution;
use paramcheck_program::expression::bounds::is_within;
use paramcheck_program::program::Program;
use paramcheck_program::query::{Demand, Query, Term};
use paramcheck_program::triple::{CounterId, LocationId, OfferId, Structure, Triple, TripleId};
use paramcheck_reference::{LabelId, Schedule};
use rustc_hash::FxHashMap;

use super::{Legend, Needs, NotWritable, extent};

/// The largest integer magnitude in Spin and NuSMV. The minimum is excluded because it has no literal.
const MAX_NUMBER: i64 = i32::MAX as i64;

/// The party that runs the verifier on a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Runner {
    /// A back end, which checks that the search was complete.
    Backend,
    /// A user, who relies on the header.
    User,
}

/// The input of a writer, with precomputed facts about it.
pub(crate) struct Plan<'a> {
    pub(super) structure: &'a Structure,
    /// One property for a back end, or any number for an instance.
    pub(super) queries: &'a [Query],
    pub(super) schedule: Schedule,
    /// The header, without comment delimiters.
    pub(super) heading: String,
    pub(super) runner: Runner,
    /// The annotations of an instance, or `None` in programs for back ends.
    pub(super) legend: Option<&'a Legend>,
    /// The combined needs of all properties.
    pub(super) needs: Needs,
    /// Whether several agents are scheduled round-robin.
    pub(super) takes_turns: bool,
    /// The start and join triples that the program must contain. Empty if none can be enabled after the
    /// initial state.
    pub(super) silent: Vec<TripleId>,
    /// The locations that may enable start and join triples.
    wakers: Wakers,
    /// Whether the variables are initialized at run time, because there are arrays or several initial values.
    pub(super) has_choice: bool,
    /// The initial locations: after the start triples, unless `has_choice` is set.
    pub(super) initial: Vec<LocationId>,
    /// The numbers of the labels that `did` distinguishes: all others are 0.
    pub(super) did: FxHashMap<LabelId, usize>,
}

impl<'a> Plan<'a> {
    /// Plans a program for a back end.
    ///
    /// # Errors
    /// A number may exceed 32 bits.
    pub(super) fn of_program(program: &Program<'a>) -> Result<Self, NotWritable> {
        let Program { structure, query, schedule, .. } = *program;
        let plan = Plan::new(structure, std::slice::from_ref(query), schedule, program.heading(), None)?;
        Ok(Plan { runner: Runner::Backend, ..plan })
    }

    /// Plans the same program for a user.
    ///
    /// # Errors
    /// A number may exceed 32 bits.
    pub(super) fn of_export(program: &Program<'a>) -> Result<Self, NotWritable> {
        Ok(Plan { runner: Runner::User, ..Plan::of_program(program)? })
    }

    /// Plans an annotated instance with the safety properties `queries`.
    ///
    /// # Errors
    /// A number may exceed 32 bits.
    pub(crate) fn of_instance(
        structure: &'a Structure,
        queries: &'a [Query],
        legend: &'a Legend,
    ) -> Result<Self, NotWritable> {
        let heading = legend.heading.clone() + structure.fault_note();
        Plan::new(structure, queries, Schedule::Any, heading, Some(legend))
    }

    fn new(
        structure: &'a Structure,
        queries: &'a [Query],
        schedule: Schedule,
        heading: String,
        legend: Option<&'a Legend>,
    ) -> Result<Self, NotWritable> {
        if !is_within(extent(structure, queries)?, (-MAX_NUMBER, MAX_NUMBER)) {
            return Err(NotWritable::Narrow);
        }
        super::check_initial_values(structure)?;

        // Arrays are initialized in the same phase as nondeterministic values.
        let has_choice = !structure.arrays.is_empty() || structure.has_choice();
        // Without an initial state, the text's assumption excludes every run, wherever the counters are.
        let started = if has_choice { None } else { Evolution::new(structure).each_initial().next() };
        let declared = || structure.counters.iter().map(|counter| counter.initial).collect();
        let initial = started.map_or_else(declared, |state| state.counters);

        let mut labels: Vec<LabelId> = Vec::new();
        for query in queries {
            query.demand.condition().each_did(&mut |more| labels.extend(more));
        }
        labels.sort_unstable();
        labels.dedup();
        let did = labels.into_iter().enumerate().map(|(position, label)| (label, position + 1)).collect();

        let wakers = Wakers::new(structure);
        let is_needed = has_choice || structure.steps().any(|(_, triple)| wakers.wakes(triple));
        let silent = if is_needed { structure.silent().map(|(id, _)| id).collect() } else { Vec::new() };

        Ok(Plan {
            structure,
            queries,
            schedule,
            heading,
            runner: Runner::User,
            legend,
            needs: Needs::of(queries.iter().map(|query| query.demand.condition())),
            takes_turns: schedule == Schedule::RoundRobin && structure.agents.len() > 1,
            silent,
            wakers,
            has_choice,
            initial,
            did,
        })
    }

    /// Whether fairness is assumed and matters. It does not affect reachability.
    pub(super) fn is_fair(&self) -> bool {
        let is_about_runs = |query: &Query| matches!(query.demand, Demand::Eventually(_));
        matches!(self.schedule, Schedule::WeaklyFair | Schedule::StronglyFair)
            && self.queries.iter().any(is_about_runs)
    }

    /// Describes a triple.
    pub(super) fn words(&self, id: TripleId, triple: &Triple) -> String {
        let what = self.structure.action_words(triple);
        match self.legend {
            Some(legend) => format!("{what} ({})", legend.triples[id]),
            None if triple.label().is_some() => format!("{what}, {}", self.structure.agent_words(triple)),
            None => what,
        }
    }

    /// The number that `did` has after a step.
    pub(super) fn did_after(&self, triple: &Triple) -> usize {
        triple.label().and_then(|label| self.did.get(&label)).copied().unwrap_or(0)
    }

    /// Whether start or join triples may have to be taken after a triple.
    pub(super) fn wakes(&self, triple: &Triple) -> bool {
        self.wakers.wakes(triple)
    }

    /// The start and join triples that may have to be taken.
    pub(super) fn silent(&self) -> impl Iterator<Item = (TripleId, &'a Triple)> {
        let triples = &self.structure.triples;
        self.silent.iter().map(|id| (*id, &triples[*id]))
    }
}

/// The changes that may enable start and join triples.
struct Wakers {
    /// The locations that offer an id that a start or join triple requires.
    places: IndexVec<CounterId, IndexVec<LocationId, bool>>,
    /// Whether a start or join triple has a guard, so that assignments may enable it too.
    is_guarded: bool,
}

impl Wakers {
    fn new(structure: &Structure) -> Wakers {
        let mut wanted: FxHashMap<CounterId, Vec<OfferId>> = FxHashMap::default();
        for (_, triple) in structure.silent() {
            triple.entry.iter().for_each(|(counter, offer)| wanted.entry(*counter).or_default().push(*offer));
        }
        let places = structure.counters.enumerate().map(|(id, counter)| {
            let mut wanted = wanted.remove(&id).unwrap_or_default();
            wanted.sort_unstable();
            let is_wanted = |offer: &OfferId| wanted.binary_search(offer).is_ok();
            counter.locations.iter().map(|location| location.offers.iter().any(is_wanted)).collect()
        });
        let places = places.collect();
        Wakers { places, is_guarded: structure.silent().any(|(_, triple)| !triple.guard.is_true()) }
    }

    fn wakes(&self, triple: &Triple) -> bool {
        !triple.assignments.is_empty() && self.is_guarded
            || triple.targets().any(|(counter, location)| self.places[counter][location])
    }
}

/// Caps the weights and the bound of a count to fit in 32 bits. All weights above the bound are equivalent.
///
/// # Errors
/// The sum may still be too large.
pub(super) fn counted(terms: &[Term], bound: u64) -> Result<(Vec<u64>, u64), NotWritable> {
    let cap = bound.saturating_add(1);
    let weights: Vec<u64> = terms.iter().map(|term| term.weight.min(cap)).collect();
    // A counter is at one location at a time.
    let mut most: FxHashMap<CounterId, FxHashMap<LocationId, u64>> = FxHashMap::default();
    for (term, weight) in terms.iter().zip(&weights) {
        let by_location = most.entry(term.counter).or_default();
        for location in &term.locations {
            let sum = by_location.entry(*location).or_default();
            *sum = sum.saturating_add(*weight);
        }
    }
    let most = most
        .values()
        .filter_map(|by_location| by_location.values().max())
        .fold(0, |sum: u64, weight| sum.saturating_add(*weight));
    // All bounds above the largest sum are equivalent.
    let bound = bound.min(most.saturating_add(1));
    if most.max(bound) > MAX_NUMBER as u64 { Err(NotWritable::Sum) } else { Ok((weights, bound)) }
}
