//! Tests whether `init` leaves the large instances without an initial state, although `assume` allows them.
//!
//! A proof says nothing about such an instance. The search for counterexamples has seen some instances; this module adds a few
//! larger ones, since a proof may end that search early.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{Selection, Vacuity};
use paramcheck_rewriting_certificate::premise::initial_part;
use paramcheck_rewriting_protocol::codes::VACUOUS_INSTANCE;
use paramcheck_rewriting_protocol::instance::NotBuilt;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Protocol};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::sizes::{largest_size, may_exceed, tree_with_at_least};
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_rewriting_search::starts::limit::SizeRecord;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_text::diagnostic::Diagnostic;

use super::Findings;
use super::pigeonhole::{Limit, limits};
use crate::model::initial::vacuous_instance;
use crate::model::instance::SelectedInstance;
use crate::model::{RewritingModel, sizes};

/// The sizes at which an instance is tested for an initial state, and the work for each. They just exceed the usual
/// numbers of values of a range.
const PROBED_SIZES: [usize; 4] = [5, 9, 17, 33];
const PROBE_WORK: u64 = 2_000;

/// The further sizes for an `init` that counts components, and so may compare their number with a large constant.
const COUNTED_SIZES: [usize; 3] = [129, 257, 1_000];

/// A type counts as able to exceed any limit if the rules are recursive, and create this many of its components.
const MANY: u64 = 64;

/// The knowledge about the initial states of one model, which all its proofs share.
#[derive(Default)]
pub(crate) struct SizeTest {
    record: SizeRecord,
    /// The findings of the tests that need no search, once they have run.
    probed: Option<Findings>,
    /// An instance from which on no initial state has been found.
    limit: Option<RewritingTree>,
}

impl SizeTest {
    /// Tests the scope of a proof, of which some instances may lack an initial state. `searched` are those that its engine
    /// has seen.
    pub(crate) fn run(&mut self, model: &RewritingModel, searched: SizeRecord, budget: &Budget) -> Findings {
        let protocol = &independent_of_bounds(&model.protocol);
        let subject = Subject { protocol, ..model.subject() };
        let probed =
            self.probed.get_or_insert_with(|| probe(model, subject, &mut self.record, budget)).clone();
        if probed.vacuity.is_some() {
            return probed;
        }

        if self.limit.is_none() {
            // A search may have missed an initial state because of its bounds.
            if !model.protocol.may_start_beyond_bounds() {
                self.record.merge(searched);
            }
            self.limit = self.record.find_limit(subject, budget);
        }

        let vacuity = self.limit.as_ref().map(|tree| {
            let size = sizes::of_tree(&model.core.system, tree);
            Vacuity::new(
                format!("an instance with {size} has no initial state, and no larger one was found that has"),
                "if that is not intended, weaken `init` or use a type with more values; otherwise state the limit with `assume`",
            )
        });
        Findings { vacuity, ..probed }
    }
}

/// Returns the [part](initial_part) of a protocol that decides about initial states, without the conditions that the bounds
/// could make false. With `init x > 5`, it may be only the bound on `x` that leaves an instance without an initial state.
fn independent_of_bounds(protocol: &Protocol) -> Protocol {
    let mut part = initial_part(protocol);
    if protocol.may_start_beyond_bounds() {
        let mut conditions = part.initial.split_off(protocol.parameters.conditions);
        conditions.retain(|condition| {
            !condition.contains(&|inner| protocol.is_value_sort(&inner.ty))
                && !protocol.reads_free_parameter(condition)
        });
        part.initial.extend(conditions);
    }
    part
}

/// Examines the instances beyond those that a search has seen, unless instances are selected.
fn probe(model: &RewritingModel, subject: Subject<'_>, record: &mut SizeRecord, budget: &Budget) -> Findings {
    if model.selected.is_some() || model.dialect.is_imported {
        return Findings::default();
    }
    if let Some(limit) = limits(&model.protocol).into_iter().find(|limit| is_exceeded(model, limit)) {
        return too_few_values(model, &limit);
    }

    let conditions = &subject.protocol.initial[subject.protocol.parameters.conditions..];
    if conditions.is_empty() && model.protocol.may_start_beyond_bounds() {
        return Findings::default();
    }
    let is_count =
        |part: &Expr| matches!(part.kind, ExprKind::Size(_) | ExprKind::Sum(..) | ExprKind::Count(_));
    let counting = conditions.iter().find(|condition| condition.contains(&is_count));
    let further = if counting.is_some() { &COUNTED_SIZES[..] } else { &[] };

    let mut starts = Starts::default();
    for &size in PROBED_SIZES.iter().chain(further) {
        let budget = &budget.with_work(PROBE_WORK);
        let Ok(instance) = SelectedInstance::select(&model.core.system, &Selection::Sizes(1..=size), budget)
        else {
            continue;
        };

        // Running out of work shows nothing, and larger instances are harder still.
        if starts.probe(subject, &instance.net, budget) == Err(NotBuilt::Stopped(Stop::Work)) {
            break;
        }
    }

    let warning = vacuous_instance(model, &starts).or_else(|| {
        let message = "some instances may have no initial state";
        let warning = Diagnostic::new(&VACUOUS_INSTANCE, message, counting?.span, "this depends on the size");
        Some(
            warning
                .help("every property would hold there vacuously; state a bound on the size with `assume`"),
        )
    });
    record.merge(starts.by_sizes);
    Findings { vacuity: None, warning }
}

/// Whether the rules and the assumptions allow more components than a limit does.
fn is_exceeded(model: &RewritingModel, limit: &Limit) -> bool {
    let system = &model.core.system;
    let mut required = vec![0; system.types.len()];
    let most = largest_size(&system.without_bounds()).map_or(MANY, |largest| largest as u64);
    required[limit.ty.index()] = limit.count.min(most) as usize + 1;
    may_exceed(&model.protocol, limit.ty, limit.count) && tree_with_at_least(system, &required).is_some()
}

fn too_few_values(model: &RewritingModel, Limit { ty, count, span }: &Limit) -> Findings {
    let name = &model.core.system.types[*ty].name;
    let reason = format!("no instance with more than {count} {name} has an initial state");
    let hint = format!(
        "use a type with more values, such as an opaque `type Id;`, or state the limit with `assume #{name} <= {count};`"
    );
    let warning =
        Diagnostic::new(&VACUOUS_INSTANCE, reason.clone(), *span, "this needs more distinct values");
    Findings { vacuity: Some(Vacuity::new(reason, hint)), warning: Some(warning) }
}
