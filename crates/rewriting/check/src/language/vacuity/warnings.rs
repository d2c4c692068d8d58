//! Warnings that a proof says less than it seems to. They get little work, and never change a verdict.

use paramcheck_interface::{CheckResult, Inclusion, Kind, Options, Property, PropertyId, Selection};
use paramcheck_rewriting_model::codes::warnings::VACUOUS_LEADS_TO;
use paramcheck_rewriting_model::error::{Count, ErrorFormula};
use paramcheck_rewriting_model::live::Liveness;
use paramcheck_rewriting_protocol::codes::VACUOUS_INSTANCE;
use paramcheck_rewriting_protocol::instance::NotBuilt;
use paramcheck_rewriting_protocol::model::plain;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Quantifier};
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_text::comparison::Comparison;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Progress, Stop};

use super::Vacuity;
use crate::language::certificate::SystemVerdict;
use crate::language::conclusion::Engine;
use crate::language::instance::Instance;
use crate::language::model::RewritingModel;
use crate::language::prover::{DIRECT, Prover};
use crate::language::sizes;
use crate::language::sweep::Sweep;
use paramcheck_rewriting_strategy::Status;

/// The work for the proof that no wait begins, in budget checks.
const MAX_WORK: u64 = 20_000;

/// The sizes at which an instance is tested for an initial state, and the work for each. They just exceed the usual
/// numbers of values of a range.
const PROBED_SIZES: [usize; 4] = [5, 9, 17, 33];
const PROBE_WORK: u64 = 2_000;

impl RewritingModel {
    /// Returns the warnings that the proof of the property `id` is vacuous, wholly or in part.
    pub(in crate::language) fn vacuity_warnings(
        &self,
        id: PropertyId,
        proved: &CheckResult,
        budget: &Budget,
    ) -> Vec<Diagnostic> {
        if self.dialect.is_imported {
            return Vec::new();
        }

        // The verdicts of these searches are not the user's.
        let budget = &Budget { progress: Progress::default(), ..budget.clone() };
        let mut warnings = Vec::from_iter(self.never_waits(id, proved, budget));
        let is_reported = proved.warnings.iter().any(|warning| warning.code == &VACUOUS_INSTANCE);
        if self.selected.is_none() && proved.scope.assumption.is_some() && !is_reported {
            warnings.extend(self.excluded_sizes(budget));
        }
        warnings
    }

    /// Warns if the left side of `~>` is proved unreachable.
    fn never_waits(&self, id: PropertyId, proved: &CheckResult, budget: &Budget) -> Option<Diagnostic> {
        let Goal::Temporal(temporal) = &self.goals[id.index()] else { return None };
        let is_vacuous = match SystemVerdict::of(proved) {
            Some(SystemVerdict::Liveness(verdict)) => {
                matches!(&verdict.status, Status::Proved(proof) if proof.is_vacuous)
            }
            _ => self.is_unreachable(start_of_wait(temporal)?, &budget.with_work(MAX_WORK)),
        };
        if !is_vacuous {
            return None;
        }

        let Property { name, span, .. } = &proved.property;
        let scope = if self.selected.is_some() { " in the selected instances" } else { "" };
        let message = format!("`{name}` holds vacuously: the left side of `~>` is never true{scope}");
        let mut warning = Diagnostic::new(&VACUOUS_LEADS_TO, message, span.unwrap_or_default(), "");
        warning.labels.retain(|_| span.is_some());
        Some(warning.help("check the condition, and the steps that should make it true"))
    }

    /// Whether the default engine proves that no reachable state satisfies `condition`.
    fn is_unreachable(&self, condition: Expr, budget: &Budget) -> bool {
        let mut model = self.clone();
        let property = Property::new("the left side", Kind::Error, "", Inclusion::OnRequest);
        let id = model.add(property, Goal::Safety(Violation::Condition(condition)));

        let options = Options { threads: 1, ..Options::default() };
        let prover = Prover::new(&model, DIRECT, &options).ok().filter(|_| model.selected.is_none());
        let sweep = Sweep { model: &model, options, prover };
        sweep.decide_premise(id, budget).is_ok_and(|result| result.has_proof())
    }

    /// Warns about an `init` that seems to bound the size, beyond the instances that the search has seen.
    fn excluded_sizes(&self, budget: &Budget) -> Option<Diagnostic> {
        let system = &self.core.system;
        let conditions = &self.protocol.initial[self.protocol.parameters.conditions..];
        let is_count =
            |part: &Expr| matches!(part.kind, ExprKind::Size(_) | ExprKind::Sum(..) | ExprKind::Count(_));
        let counting = conditions.iter().find(|condition| condition.contains(&is_count));
        let mut doubt = counting.map(|condition| (condition.span, "this depends on the size".to_owned()));

        let mut vacuity = Vacuity::default();
        for size in PROBED_SIZES {
            let Ok(unfolded) = Instance::select(system, &Selection::Sizes(1..=size), budget) else {
                continue;
            };
            let probed = vacuity.probe(self, &unfolded, &budget.with_work(PROBE_WORK));
            if let Some(warning) = vacuity.warning(self) {
                return Some(warning);
            } else if probed == Err(NotBuilt::Stopped(Stop::Work)) {
                let label =
                    format!("a brief search found none with {}", sizes::of_net(system, &unfolded.net));
                doubt.get_or_insert((self.initial_span(), label));
                break;
            }
        }

        let (span, label) = doubt?;
        let warning =
            Diagnostic::new(&VACUOUS_INSTANCE, "some instances may have no initial state", span, label);
        Some(
            warning
                .help("every property would hold there vacuously; state a bound on the size with `assume`"),
        )
    }
}

/// Returns the condition that a wait begins, if the property has the form `a ~> b`.
fn start_of_wait(temporal: &Temporal) -> Option<Expr> {
    match temporal {
        Temporal::Response(response) => {
            let mut condition = response.from.clone()?;
            for local in response.locals.iter().rev() {
                let span = condition.span;
                let kind = ExprKind::Quantified(Quantifier::Exists, local.clone(), Box::new(condition));
                condition = Expr::condition(kind, span);
            }
            Some(condition)
        }
        Temporal::Liveness(live) => {
            let (Liveness::Response { from, .. } | Liveness::ResponseBySome { from, .. }) = &live.form else {
                return None;
            };
            let weights = from.iter().map(|&(ty, state)| (ty, state, 1)).collect();
            Some(plain::expression(&ErrorFormula::Count(Count {
                weights,
                comparison: Comparison::AtLeast,
                bound: 1,
            })))
        }
        Temporal::Ltl(_) => None,
    }
}
