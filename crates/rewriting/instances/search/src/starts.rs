//! Finds out which instances have an initial state. A proof needs one that has, and must point out those that have none.

pub mod limit;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::premise::{Start, initial_part};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, State};
use paramcheck_rewriting_protocol::model::{Pinned, Protocol, VariableId};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::enumerate::balanced_tree;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};

use self::limit::SizeRecord;
use crate::encoded::Encoded;
use crate::enumeration::Enumeration;
use crate::initial::initial_state;
use crate::sizes::least_instance;
use crate::subject::Subject;

/// The work for finding an initial state of one instance, and of any instance, in budget checks.
const INSTANCE_WORK: u64 = 10_000;
const TOTAL_WORK: u64 = 100_000;

/// The number of instances of each size that are tried, in addition to the most balanced one.
const TRIED_PER_SIZE: usize = 64;

/// A record of which searched instances have an initial state.
#[derive(Clone, Default)]
pub struct Starts {
    /// For each size, the first instance without an initial state, apart from those that the assumptions exclude.
    pub vacuous: BTreeMap<usize, RewritingTree>,
    /// The same instances, and those that have an initial state, by their sizes per type.
    pub by_sizes: SizeRecord,
    /// The size of the smallest instance that has an initial state.
    pub smallest_nonvacuous: Option<usize>,
    /// The free parameters that had only a few of their values in some searched instance. Such an instance does not
    /// count as vacuous, since other values may have an initial state.
    pub pinned: BTreeSet<VariableId>,
    /// Whether the search for an initial state has covered all instances of a finite family.
    pub are_all_searched: bool,
    /// Whether [`Starts::find`] has had its chance.
    pub is_sought: bool,
    /// The first initial state.
    start: Option<Start>,
}

impl Starts {
    /// Adds the record of another search, which may repeat some instances.
    pub(crate) fn merge(&mut self, other: Starts) {
        for (size, tree) in other.vacuous {
            self.vacuous.entry(size).or_insert(tree);
        }
        self.by_sizes.merge(other.by_sizes);
        self.smallest_nonvacuous =
            self.smallest_nonvacuous.into_iter().chain(other.smallest_nonvacuous).min();
        self.pinned.extend(other.pinned);
        self.are_all_searched |= other.are_all_searched;
        self.is_sought |= other.is_sought;
        self.start = self.start.take().or(other.start);
    }

    /// Records an instance whose initial states have been enumerated. Instances may be repeated.
    pub fn record(&mut self, protocol: &Protocol, encoded: &Encoded<'_>) {
        let pinned = encoded.system().map(|(instance, _)| lacking_values(instance)).unwrap_or_default();
        if !encoded.is_excluded() {
            self.note(protocol, encoded.net, encoded.has_initial_state(), pinned);
        }

        let Some((instance, system)) = encoded.system() else { return };
        if self.has_start(protocol) {
            return;
        }
        let mut state = system
            .starts()
            .first()
            .map(|start| system.state(&Interpreter::new(instance, &Budget::unlimited()), start));
        if state.is_some() && protocol.numbers.are_approximated() {
            state = initial_state(instance, &Budget::unlimited().with_work(INSTANCE_WORK)).ok().flatten();
        }
        self.start = state.map(|state| checked(instance, &state));
    }

    /// Records an instance, for which it asks the SAT solver.
    ///
    /// # Errors
    /// The instance is too large, or the solver has no result within the budget.
    pub fn probe(&mut self, subject: Subject<'_>, net: &Net, budget: &Budget) -> Result<(), NotBuilt> {
        let instance = subject.represented(net, None, budget)?;
        if instance.parameter_values().is_empty() {
            return Ok(());
        }

        let state = budget.bounded(INSTANCE_WORK, |budget| initial_state(&instance, budget))?;
        self.note(subject.protocol, net, state.is_some(), lacking_values(&instance));
        if self.start.is_none() {
            self.start = state.map(|state| checked(&instance, &state));
        }
        Ok(())
    }

    fn note(&mut self, protocol: &Protocol, net: &Net, has_initial_state: bool, pinned: Vec<VariableId>) {
        let size = net.components().len();
        if has_initial_state {
            self.smallest_nonvacuous = self.smallest_nonvacuous.into_iter().chain([size]).min();
            self.by_sizes.add_started(&protocol.architecture, net.tree());
        } else if pinned.is_empty() {
            self.vacuous.entry(size).or_insert_with(|| net.tree().clone());
            self.by_sizes.add_vacuous(&protocol.architecture, net.tree());
        }
        self.pinned.extend(pinned);
    }

    /// Searches the least instance that the assumptions allow, and then those of some sizes, until one has an initial state.
    pub fn find(&mut self, subject: Subject<'_>, sizes: RangeInclusive<usize>, budget: &Budget) {
        let protocol = &initial_part(subject.protocol);
        let subject = Subject { protocol, ..subject };

        let system = subject.architecture();
        if subject.protocol.parameters.conditions > 0
            && let Some(tree) = least_instance(subject.protocol)
        {
            let budget = &budget.with_work(TOTAL_WORK);
            if let Ok(net) = try_unfold(system, &tree, MAX_TRANSITIONS, budget) {
                // If this is inconclusive, another instance may be easier.
                let _ = self.probe(subject, &net, budget);
            }
        }

        let budget = &budget.with_work(TOTAL_WORK);
        for size in sizes {
            let mut instances =
                Enumeration::new(system, size..=size, subject.signature([])).with_initial_values();
            for tried in 0..=TRIED_PER_SIZE {
                if self.has_start(subject.protocol) || budget.check().is_err() {
                    return;
                }

                let next = if tried < TRIED_PER_SIZE {
                    instances.next(budget).ok().flatten().map(Cow::into_owned)
                } else {
                    let balanced = balanced_tree(system, size, budget).ok().flatten();
                    balanced.and_then(|tree| try_unfold(system, &tree, MAX_TRANSITIONS, budget).ok())
                };
                if next.is_none_or(|net| self.probe(subject, &net, budget).is_err()) {
                    break;
                }
            }
        }
    }

    /// Whether an initial state is known.
    pub fn has_start(&self, protocol: &Protocol) -> bool {
        self.start.is_some() || Start::declared(protocol).is_some()
    }

    /// Returns an initial state that the reference semantics has confirmed, if one is known.
    pub fn start(&self, protocol: &Protocol) -> Option<Start> {
        self.start.clone().or_else(|| Start::declared(protocol))
    }
}

/// Returns the free parameters whose other values may have further runs.
fn lacking_values(instance: &Instance<'_>) -> Vec<VariableId> {
    match instance.protocol.parameters.pinned {
        Pinned::Unread(_) => Vec::new(),
        _ => instance.pinned_free_parameters(),
    }
}

/// Has the reference semantics confirm an initial state. That takes less work than grounding `init` did.
fn checked(instance: &Instance<'_>, state: &State) -> Start {
    Start::found(instance, state, &Budget::unlimited()).unwrap_or_else(|rejection| panic!("{rejection}"))
}
