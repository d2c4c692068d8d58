//! Comparison of results for all sizes with small instances: their exhaustive exploration and their sequential
//! emulation. The lowering and the translations that the proofs trust are validated first.

mod emulation;
mod firing;
mod smt;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_driver::text::{qualified_verdict, with_bounds};
use paramcheck_interface::{
    CheckResult, Comparison, Crosscheck, Emulated, Extent, Options, Reason, SizeCount, Unknown, Validation,
    Verdict,
};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_search::encoded::search_limits;
use paramcheck_rewriting_search::fairness::granted;
use paramcheck_rewriting_search::subject::Invalid;
use paramcheck_rewriting_search::sweep::{Query, Sweep, Totals, Unsearched};
use paramcheck_rewriting_strategy::task::Proof;
use paramcheck_rewriting_strategy::views::counters::equations;
use paramcheck_rewriting_translation::counters::Reduction;
use paramcheck_rewriting_translation::expansion::LiveExpansion;
use paramcheck_rewriting_translation::validation::{Monitored, Projected, Properties, Safety};
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_text::counts::plural;

use self::firing::Unfired;
use crate::engines::MONA;
use crate::engines::counterexample::{self, Refuted};
use crate::evidence::Evidence;
use crate::model::instance::Selected;
use crate::model::{RewritingModel, sizes};
use crate::semantics::validation::{validate, validate_lowering};

/// The default limit on the total number of states of all instances.
const CROSSCHECK_STATES: usize = 1_000_000;
/// The bound on each infinite type, unless an initial value needs more.
const CROSSCHECK_BOUND: usize = 2;

/// The number of safety properties whose expansions are validated even if no proof uses them. Each costs far more than its
/// proof by clauses.
const EXPANDED_PROPERTIES: usize = 10;

/// The summary of a [`Row`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Seen {
    /// Every instance with up to this number of components has the property.
    holds_up_to: usize,
    /// The number of components and the number of steps of the smallest counterexample.
    smallest: Option<(usize, usize)>,
}

/// The results of exploration and emulation for one property.
struct Row<'a> {
    /// The query from which the exploration of each size starts.
    query: Query<'a>,
    by_size: Vec<Option<Verdict>>,
    emulations: Vec<Emulated>,
    seen: Seen,
    /// The sizes at which a runtime error is reachable.
    faulty: Vec<usize>,
    /// The instance of the smallest counterexample.
    instance: Option<String>,
    /// A description of an internal error, or of a contradiction between engines.
    bug: Option<String>,
}

/// The results for the sizes so far.
struct Table<'a> {
    model: &'a RewritingModel,
    options: Options<'a>,
    /// The bound on each infinite type, for all sizes.
    bounds: Vec<usize>,
    rows: Vec<Row<'a>>,
    sizes: Vec<SizeCount>,
    /// `None` if a limit has left it open what fires.
    unfired: Option<Unfired>,
    /// The number of states that may still be explored.
    states_left: usize,
    /// The first limit that has left a gap in the table.
    incomplete: Option<Unknown>,
}

/// Implements [`paramcheck_interface::Family::crosscheck`].
pub(crate) fn crosscheck(
    model: &RewritingModel,
    results: &[CheckResult],
    max_size: usize,
    engines: &[&str],
    options: &Options<'_>,
    budget: &Budget,
) -> Crosscheck {
    let queries = results.iter().map(|result| query(model, result)).collect_vec();
    let lowering = validate_lowering(model, &queries, budget);
    let validation = validation(model, results, budget);

    let max_states = options.max_states.unwrap_or(CROSSCHECK_STATES);
    let mut table = Table {
        model,
        options: Options { reduction: Some("none"), ..*options },
        bounds: explored_bounds(&model.core.system, max_size),
        rows: queries.into_iter().map(|query| Row::new(query, engines)).collect(),
        sizes: Vec::new(),
        unfired: Some(Unfired::new(&model.protocol)),
        states_left: max_states,
        incomplete: None,
    };
    let stop = (1..=max_size).try_for_each(|size| table.add_size(size, budget)).err();

    // Each search gets only the states that are left, but the user has limited their total.
    let incomplete = stop.or(table.incomplete).map(|limit| match limit.reason {
        Reason::StateLimit if limit.cites_max_states() => Unknown::state_limit(max_states),
        _ => limit,
    });
    let unfired = if table.states_left < max_states { table.unfired } else { None };
    Crosscheck {
        sizes: table.sizes,
        comparisons: results
            .iter()
            .zip(table.rows)
            .map(|(result, row)| compare(model, result, row, &table.bounds))
            .collect(),
        never_fired: unfired.map_or_else(Vec::new, |unfired| unfired.names(&model.protocol)),
        lowering,
        validation,
        incomplete,
    }
}

impl Table<'_> {
    /// Explores and emulates the instances of one size. The error is the limit that ends the table.
    fn add_size(&mut self, size: usize, budget: &Budget) -> Result<(), Unknown> {
        let model = self.model;
        let selected = Selected::of_size(&model.core.system, size, self.bounds.clone());
        let sweep = Sweep { subject: model.subject(), options: self.options, is_selected: false };
        let mut queries = self.rows.iter().map(|row| row.query.clone()).collect_vec();
        let instances = selected
            .all(&model.core.system, model.subject().signature(queries.iter().map(|query| query.goal)));
        let totals = sweep
            .count(instances, self.states_left, &mut queries, budget)
            .map_err(|invalid| runtime_error(model, invalid))?;
        if let Some(limit) = totals.incomplete {
            return Err(limit);
        }

        self.states_left = self.states_left.saturating_sub(totals.states);
        let instances = totals.instances.to_string();
        self.sizes.push(SizeCount { size, instances, states: Some(totals.states.to_string()) });
        for (row, query) in self.rows.iter_mut().zip(queries) {
            let limit = row.add_size(model, size, query, &totals, budget);
            self.incomplete = self.incomplete.take().or(limit);
        }

        let Err(limit) = self.visit_instances(&selected, budget) else { return Ok(()) };
        self.rows.iter_mut().for_each(|row| row.give_up(&limit));
        self.unfired = None;
        self.incomplete.get_or_insert(limit.clone());

        // An instance that cannot be grounded has no emulation, but larger ones can still be explored.
        if limit.reason.stop().is_some() { Err(limit) } else { Ok(()) }
    }

    /// Emulates each instance, and records what fires in it.
    fn visit_instances(&mut self, selected: &Selected, budget: &Budget) -> Result<(), Unknown> {
        let model = self.model;
        let goals = self.rows.iter().map(|row| row.query.goal).collect_vec();
        let mut instances =
            selected.all(&model.core.system, model.subject().signature(goals.iter().copied()));
        while let Some(unfolded) = instances.next(budget)? {
            let limits = &search_limits(&self.options, &unfolded, budget);
            let encoded = model
                .subject()
                .encode(&unfolded, &goals, limits)
                .map_err(|invalid| runtime_error(model, invalid))??;
            if !encoded.has_initial_state() {
                continue;
            }

            let tree = print_term(&model.core.system, unfolded.tree());
            for row in self.rows.iter_mut().filter(|row| !row.emulations.is_empty()) {
                row.emulate(model, &encoded, &tree, &self.options, limits);
            }

            if let Some(unfired) = self.unfired.as_mut().filter(|unfired| !unfired.is_empty()) {
                let prepared = model
                    .subject()
                    .prepare(&unfolded, limits)
                    .map_err(|invalid| runtime_error(model, invalid))?;
                if let Err(limit) = prepared.and_then(|prepared| unfired.explore(&prepared, limits)) {
                    self.incomplete.get_or_insert(limit);
                    self.unfired = None;
                }
            }
        }
        Ok(())
    }
}

/// Describes a runtime error in an `init` condition.
fn runtime_error(model: &RewritingModel, invalid: Invalid) -> Unknown {
    Unknown::new(Reason::RuntimeError, model.failure(invalid).to_string())
}

impl<'a> Row<'a> {
    fn new(query: Query<'a>, engines: &[&str]) -> Self {
        let emulations = emulation::columns(engines);
        Row {
            query,
            by_size: Vec::new(),
            emulations,
            seen: Seen::default(),
            faulty: Vec::new(),
            instance: None,
            bug: None,
        }
    }

    /// Records the exploration of one size. Returns the limit that has left it without a verdict, if any.
    fn add_size(
        &mut self,
        model: &RewritingModel,
        size: usize,
        query: Query<'_>,
        totals: &Totals,
        budget: &Budget,
    ) -> Option<Unknown> {
        let limit = match query.gap {
            _ if query.result.is_some() => None,
            Some(Unsearched { why, .. }) if why.reason == Reason::Unsupported => {
                let text = format!("`{}` has no result for all sizes to compare", query.property.name);
                Some(Unknown::new(why.reason, text))
            }
            gap => gap.map(|gap| gap.why),
        };

        let worded = query
            .result
            .map(|found| counterexample::result(model, query.property, query.goal, found?, budget));
        let verdict = match worded {
            Some(Ok(Refuted { result, .. })) => {
                if let (Some(trace), Extent::Instance { instance, .. }) =
                    (result.trace(), &result.scope.extent)
                {
                    self.seen.smallest.get_or_insert((size, trace.steps.len()));
                    self.instance.get_or_insert(instance.clone());
                }
                result.verdict()
            }
            Some(Err(bug)) => {
                self.bug = Some(bug.message);
                Verdict::Unknown
            }
            None if limit.is_some() => Verdict::Unknown,
            None if (totals.has_fault || query.may_lack_runs) && matches!(query.goal, Goal::Temporal(_)) => {
                Verdict::Unknown
            }
            None => Verdict::Proved,
        };

        self.faulty.extend(totals.has_fault.then_some(size));
        self.seen.holds_up_to += usize::from(verdict == Verdict::Proved && self.seen.holds_up_to + 1 == size);
        self.by_size.push(totals.has_initial_state.then_some(verdict));
        self.emulations.iter_mut().for_each(|column| column.by_size.push(None));
        limit
    }
}

/// Returns the query that tests a result. A proof is tested under the fairness that it claims to suffice.
fn query<'a>(model: &'a RewritingModel, result: &CheckResult) -> Query<'a> {
    let Some(Ok((property, goal))) = model.find(&result.property.name).map(|id| model.get(id)) else {
        unreachable!("the result is one of this model")
    };
    let mut query = Query::new(property, goal);
    if result.verdict() == Verdict::Proved
        && let Goal::Temporal(temporal) = goal
    {
        let is_claimed =
            |assumption: &_| model.level_of(temporal, assumption) == result.scope.settings.fairness;
        query.assumptions.extend(model.subject().assumptions(temporal).into_iter().find(is_claimed));
    }
    query
}

/// Whether a result may have a proof about an expansion other than the trivial one. It keeps only its first engine's proof.
fn may_rest_on_expansion(result: &CheckResult) -> bool {
    let proof = Evidence::of(result).and_then(|evidence| evidence.proof.as_ref());
    result.engines.len() > 1 || matches!(proof.map(Proof::innermost), Some(Proof::Invariant(_, Some(_))))
}

/// The violations of a property that the lemmas of its proof by sets do not exclude. They have an expansion of their own.
struct BeyondLemmas {
    name: String,
    violation: Violation,
}

/// Returns `None` unless `result` has a proof by sets that assumes lemmas.
fn beyond_lemmas(model: &RewritingModel, result: &CheckResult) -> Option<BeyondLemmas> {
    let proof = Evidence::of(result)?.proof.as_ref()?;
    let Proof::Invariant(proved, Some(_)) = proof.innermost() else { return None };
    if proved.lemmas.is_empty() {
        return None;
    }

    let violation_of = |name: &str| match &model.goals[model.find(name)?.index()] {
        Goal::Safety(violation) => Some(violation),
        Goal::Temporal(_) => None,
    };
    let mut remaining = violation_of(&result.property.name)?.clone();
    for lemma in &proved.lemmas {
        remaining = remaining.assuming(violation_of(&lemma.property)?, &model.protocol)?;
    }
    Some(BeyondLemmas { name: format!("{} with its lemmas", result.property.name), violation: remaining })
}

/// Validates the translations on which the properties of `results` can be proved.
fn validation(model: &RewritingModel, results: &[CheckResult], budget: &Budget) -> Option<Validation> {
    let fairness = &granted(model.core.settings.fairness, &model.protocol.fairness);
    let with_lemmas = results.iter().filter_map(|result| beyond_lemmas(model, result)).collect_vec();
    let mut properties =
        Properties { safety: Vec::new(), liveness: Vec::new(), monitored: Vec::new(), fairness };
    let mut on_trivial = Vec::new();
    for (property, goal) in model.properties.iter().zip(&model.goals) {
        let name = property.name.as_str();
        let Some(result) = results.iter().find(|result| result.property.name == name) else { continue };
        match goal {
            Goal::Safety(violation) if model.subject().net_error(property, violation).is_some() => {
                on_trivial.push((name, violation.goal()));
                properties.safety.push(Safety::without_expansions(name, violation.goal()));
            }
            Goal::Safety(violation)
                if properties.safety.len() >= EXPANDED_PROPERTIES && !may_rest_on_expansion(result) =>
            {
                properties.safety.push(Safety::without_expansions(name, violation.goal()));
            }
            Goal::Safety(violation) => {
                properties.safety.push(Safety::new(&model.protocol, name, violation.goal(), budget))
            }
            Goal::Temporal(temporal) => {
                let Some(goal) = temporal.goal() else { continue };
                properties.monitored.extend(Monitored::new(&model.protocol, name, goal));
                if model.trivial.as_ref().is_some_and(|expansion| expansion.violation(goal).is_some()) {
                    continue;
                }
                let expansions = [LiveExpansion::new, LiveExpansion::control]
                    .map(|build| build(&model.protocol, goal, budget));
                for expansion in expansions.into_iter().flatten() {
                    properties.liveness.push(Projected { name, goal, expansion });
                }
            }
        }
    }
    for BeyondLemmas { name, violation } in &with_lemmas {
        properties.safety.push(Safety::new(&model.protocol, name, violation.goal(), budget));
    }

    let has_export = match smt::validate(model, results, budget) {
        Ok(is_validated) => is_validated,
        Err(text) => return Some(Validation { agrees: Some(false), text }),
    };
    validate(&model.core.system, budget, |validator| {
        validator.coverage.translations.extend(has_export.then(|| "the export for Z3".to_owned()));
        if let Some(expansion) = &model.trivial {
            validator.trivial(&model.protocol, expansion, &on_trivial)?;
        }
        validator.protocol(&model.protocol, &properties)?;
        if let Ok(found) = equations(model.subject(), budget)
            && !found.invariants.is_empty()
            && let Ok(reduction) = Reduction::new(&model.protocol, &found.invariants)
        {
            validator.reduction(&model.protocol, &reduction, &model.goals)?;
        }
        Ok(())
    })
}

fn compare(model: &RewritingModel, result: &CheckResult, mut row: Row<'_>, bounds: &[usize]) -> Comparison {
    let system = &model.core.system;
    // The sizes without instances have not tested anything.
    if row.by_size[..row.seen.holds_up_to].iter().all(Option::is_none) {
        row.seen.holds_up_to = 0;
    }
    let mut comparison =
        Comparison::new(result, row.by_size, row.emulations, describe(system, bounds, result, row.seen));

    let given = sizes::bounds(system, Some(bounds));
    let mut pairs = result.scope.bounds.iter().cartesian_product(&given);
    let is_beyond = pairs.any(|(needed, explored)| needed.name == explored.name && needed.max > explored.max);
    if comparison.agrees == Some(false) && is_beyond {
        // The counterexample is beyond the explored bounds.
        comparison.agrees = None;
    }
    if comparison.agrees == Some(false) {
        let instance = match &result.scope.extent {
            Extent::Instance { instance, .. } => Some(instance),
            _ => row.instance.as_ref(),
        };
        comparison.text.extend(instance.map(|instance| format!("; see the instance {instance}")));
    }

    // A property holds only where no runtime error is reachable, and every proof includes one of `fault`.
    let emulated = comparison.emulations.iter_mut().map(|column| &mut column.by_size);
    for column in emulated.chain([&mut comparison.by_size]) {
        for size in &row.faulty {
            if column[size - 1] == Some(Verdict::Proved) {
                column[size - 1] = Some(Verdict::Unknown);
            }
        }
    }
    if let Some(&size) = row.faulty.first()
        && row.seen.smallest.is_none()
    {
        comparison.text += &format!(
            "; runs end at a runtime error with {}",
            explored(system, bounds, sizes::of_total, size)
        );
        if result.verdict() == Verdict::Proved {
            comparison.agrees = Some(false);
        }
    }

    // The engine `mona` passes these properties on to the direct one.
    if matches!(row.query.goal, Goal::Temporal(_)) {
        for prover in comparison.provers.iter_mut().filter(|prover| prover.engine == MONA) {
            prover.verdict = Verdict::Unknown;
            prover.unknown = Some(Unknown::new(Reason::Unsupported, "MONA does not check liveness"));
        }
    }
    comparison.unless(row.bug)
}

/// Returns the bounds with which all sizes up to `max_size` are explored.
fn explored_bounds(system: &System, max_size: usize) -> Vec<usize> {
    system.including_starts(system.bounds_from(CROSSCHECK_BOUND), Population::Size(max_size))
}

/// Words a number of components with `phrase`, and adds the bounds of the exploration.
fn explored(system: &System, bounds: &[usize], phrase: fn(&System, usize) -> String, size: usize) -> String {
    let bounds = sizes::bounds(system, Some(bounds));
    with_bounds(&phrase(&system.without_bounds(), size), &bounds)
}

/// Describes a result that is consistent with exploration.
fn describe(system: &System, bounds: &[usize], result: &CheckResult, seen: Seen) -> String {
    let (verdict, violation) = match (&result.scope.extent, result.trace()) {
        (Extent::Instance { size, components, .. }, Some(trace)) => (
            format!("violated with {}", with_bounds(components, &result.scope.bounds)),
            Some((*size, trace.steps.len())),
        ),
        _ => (qualified_verdict(result), None),
    };
    let steps = |count: usize| plural(count, "step");
    match (violation, seen.smallest) {
        (Some((size, length)), Some((smallest, _))) if smallest == size => {
            format!("{verdict} in {}, as exploration confirms", steps(length))
        }
        (Some((size, _)), Some((smallest, _))) if smallest < size => {
            format!(
                "{verdict}, and exploration finds a counterexample with {}",
                explored(system, bounds, sizes::of_total, smallest)
            )
        }
        (None, Some((size, length))) => format!(
            "{verdict}, but exploration finds a counterexample with {} in {}",
            explored(system, bounds, sizes::of_total, size),
            steps(length)
        ),
        _ if seen.holds_up_to == 0 => format!("{verdict}, and no size was decided by exploration"),
        _ => format!(
            "{verdict}, and exploration finds no counterexample with {}",
            explored(system, bounds, sizes::up_to, seen.holds_up_to)
        ),
    }
}
