//! Finds out which instances have an initial state. A proof needs one that has, and must point out those that have none.

mod warnings;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use paramcheck_driver::text::plural;
use paramcheck_rewriting_certificate::premise::{Start, every_instance_starts};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_protocol::codes::VACUOUS_INSTANCE;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, State};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;

use super::conclusion::Support;
use super::instance::{self, Selected};
use super::model::RewritingModel;
use super::search::Encoded;
use super::sizes;
use paramcheck_rewriting_strategy::protocol::initial::initial_state;

/// The work for finding an initial state of one instance, and of any instance, in budget checks.
const INSTANCE_WORK: u64 = 10_000;
const TOTAL_WORK: u64 = 100_000;

/// The number of instances of each size that are tried, in addition to the most balanced one.
const TRIED_PER_SIZE: usize = 64;

/// The instances of a scope that have been recorded.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Coverage {
    All,
    Some,
}

/// A record of which searched instances have an initial state.
#[derive(Default)]
pub(super) struct Vacuity {
    /// For each size, the components of the first instance without an initial state, as in `3 Node`.
    vacuous: BTreeMap<usize, String>,
    /// Whether the assumptions exclude some instance. Such instances deserve no warning.
    has_excluded: bool,
    /// The size of the smallest instance that has an initial state.
    smallest_nonvacuous: Option<usize>,
    /// The first initial state.
    start: Option<Start>,
}

impl Vacuity {
    /// Records an instance whose initial states have been enumerated. Instances may be repeated.
    pub(super) fn record(&mut self, model: &RewritingModel, encoded: &Encoded<'_>) {
        self.has_excluded |= encoded.is_excluded();
        if !encoded.is_excluded() {
            self.note(model, encoded.net, encoded.has_initial_state());
        }

        let Some(commands) = encoded.commands.as_ref().filter(|_| !self.has_start(model)) else { return };
        let mut state = commands.system.first_initial_state();
        if state.is_some() && model.protocol.numbers.are_approximated() {
            state = initial_state(&commands.instance, &Budget::unlimited().with_work(INSTANCE_WORK))
                .ok()
                .flatten();
        }
        self.start = state.map(|state| checked(&commands.instance, &state));
    }

    /// Records an instance, for which it asks the SAT solver.
    fn probe(
        &mut self,
        model: &RewritingModel,
        unfolded: &instance::Instance,
        budget: &Budget,
    ) -> Result<(), NotBuilt> {
        let instance = model.instance(&unfolded.net, budget)?;
        if instance.parameter_values().is_empty() {
            self.has_excluded = true;
            return Ok(());
        }

        let state = budget.bounded(INSTANCE_WORK, |budget| initial_state(&instance, budget))?;
        self.note(model, &unfolded.net, state.is_some());
        if self.start.is_none() {
            self.start = state.map(|state| checked(&instance, &state));
        }
        Ok(())
    }

    fn note(&mut self, model: &RewritingModel, net: &Net, has_initial_state: bool) {
        let size = net.components().len();
        if has_initial_state {
            self.smallest_nonvacuous = self.smallest_nonvacuous.into_iter().chain([size]).min();
        } else {
            self.vacuous.entry(size).or_insert_with(|| sizes::of_net(&model.core.system, net));
        }
    }

    /// Searches the instances of some sizes until one has an initial state.
    pub(super) fn find_start(
        &mut self,
        model: &RewritingModel,
        sizes: RangeInclusive<usize>,
        budget: &Budget,
    ) {
        let system = &model.core.system;
        let budget = &budget.with_work(TOTAL_WORK);
        for size in sizes {
            let selected = Selected::Sizes(size..=size);
            let mut instances = selected.all(system, model.signature([]));
            for tried in 0..=TRIED_PER_SIZE {
                if self.has_start(model) || budget.check().is_err() {
                    return;
                }

                let next = if tried < TRIED_PER_SIZE {
                    instances.next(budget).ok().flatten()
                } else {
                    selected.one(system, budget).ok()
                };
                if next.is_none_or(|unfolded| self.probe(model, &unfolded, budget).is_err()) {
                    break;
                }
            }
        }
    }

    /// Whether an initial state is known.
    pub(super) fn has_start(&self, model: &RewritingModel) -> bool {
        self.start.is_some() || Start::declared(&model.protocol).is_some()
    }

    /// Returns the facts about initial states that a proof can rely on.
    pub(super) fn support(&self, model: &RewritingModel, coverage: Coverage) -> Support {
        let protocol = &model.protocol;
        // An instance with an initial state may lack one for other values of the parameters, or with exact numbers.
        let has_seen_all = coverage == Coverage::All
            && model.free_parameters().next().is_none()
            && !protocol.numbers.are_approximated();
        let all_start = self.vacuous.is_empty()
            && (has_seen_all || *model.every_instance_starts.get_or_init(|| every_instance_starts(protocol)));
        Support {
            start: self.start.clone().or_else(|| Start::declared(protocol)),
            may_exclude_instances: !all_start,
            excludes_faults: false,
        }
    }

    /// Whether the record shows that no instance with at most `size` components has an initial state.
    pub(super) fn is_vacuous_up_to(&self, size: usize) -> bool {
        (self.has_excluded || self.vacuous.keys().any(|recorded| *recorded <= size))
            && self.smallest_nonvacuous.is_none_or(|smallest| smallest > size)
    }

    /// Returns the warning about the smallest instance without an initial state, if there is one.
    pub(super) fn warning(&self, model: &RewritingModel) -> Option<Diagnostic> {
        let (_, components) = self.vacuous.first_key_value()?;
        let message = format!("an instance with {components} has no initial state");
        let label = match self.vacuous.len() - 1 {
            0 => String::new(),
            more => format!("the search found such instances of {} too", plural(more, "larger size")),
        };
        let help =
            "every property holds there vacuously; `init` only selects among the declared initial values";
        Some(Diagnostic::new(&VACUOUS_INSTANCE, message, model.initial_span(), label).help(help))
    }
}

/// Has the reference semantics confirm an initial state. That takes less work than grounding `init` did.
fn checked(instance: &Instance<'_>, state: &State) -> Start {
    Start::found(instance, state, &Budget::unlimited()).unwrap_or_else(|rejection| panic!("{rejection}"))
}
