//! Proofs of a protocol's liveness properties for all sizes, which go through its product.

mod result;

pub(super) use result::{proof, to_result};
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Bug, CheckResult, Detail, Explanation, Failure, Options, Property, Selection};
use paramcheck_rewriting_certificate::check::live::Claim;
use paramcheck_rewriting_certificate::data::document::AnyProof;
use paramcheck_rewriting_certificate::data::live::LivenessCertificate;
use paramcheck_rewriting_explanation::live;
use paramcheck_rewriting_explanation::live::Translation;
use paramcheck_rewriting_instance::enumerate::smallest_size;
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_model::live::Fairness;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_protocol::temporal::Assumption;
use paramcheck_rewriting_translation::product::{LiveProduct, NoProduct, Product};
use paramcheck_text::limits::{Budget, Stop};

use super::certificate::Evidence;
use super::explain::{height, liveness_argument};
use super::instance::{Instance, Selected};
use super::model::RewritingModel;
use super::product::size;
use super::search::search_limits;
use super::sizes;
use super::sweep::{Attempt, Sweep, Task};
use super::temporal::Temporal;
use paramcheck_rewriting_strategy::live::{below, granted, level, prove_claim, strongest};
use paramcheck_rewriting_strategy::order::LIFT;
use paramcheck_rewriting_strategy::protocol::temporal::check;
use paramcheck_rewriting_strategy::{Status, Tuning};

/// The work limit of a proof with all its lemmas, in budget checks: under the granted fairness, and under less.
const MAX_WORK: u64 = 100_000;
const MAX_WORK_BELOW: u64 = 30_000;

/// The number of sizes beyond the smallest, and of states, that are searched for a violation under weaker fairness.
const EXAMPLE_SIZES: usize = 4;
const EXAMPLE_STATES: usize = 3_000;

/// A proof on a product, apart from its certificate.
pub(super) struct Proved {
    product: LiveProduct,
    /// The fairness that the proof assumes for the product.
    fairness: Fairness,
    /// An instance of the protocol that violates the property under weaker fairness.
    telling: Option<RewritingTree>,
}

fn claim<'a>(product: &'a LiveProduct, property: &'a Property, granted: &'a Fairness) -> Claim<'a> {
    Claim {
        system: &product.system,
        name: &property.name,
        text: &property.formula,
        violation: &product.violation,
        granted,
    }
}

/// Tries to prove a liveness property with the least fairness, and records the outcome in `task`.
pub(super) fn prove(
    sweep: &Sweep<'_>,
    task: &mut Task<'_>,
    temporal: &Temporal,
    tuning: &Tuning,
    budget: &Budget,
) -> Result<(), Bug> {
    let Some(goal) = temporal.goal() else { return Ok(()) };
    let protocol = &sweep.model.protocol;
    let choice = sweep.model.core.settings.fairness;
    let product = match LiveProduct::new(protocol, goal, budget) {
        Ok(product) => product,
        Err(NoProduct::Stopped(_)) => return Ok(()),
        Err(reason) => {
            // If rankings are tried too, their reason is the one that helps.
            let detail = if tuning.invariants.clauses { Detail::verbose } else { Detail::new };
            task.fail(detail("product", format!("not tried, because {reason}")));
            return Ok(());
        }
    };
    let omitted = product.omitted.iter().map(|id| super::words::variable(protocol, *id)).join(", ");
    let omitted = (!omitted.is_empty()).then(|| format!("the values of {omitted} were ignored"));
    let last = granted(choice, &protocol.fairness);
    let is_fair = !product.violation.is_exhaustive;
    let weaker = if is_fair { below(choice, &protocol.fairness) } else { Vec::new() };
    let mut is_cut = false;
    for assumed in weaker.iter().chain([&last]) {
        let fairness = product.fairness(protocol, assumed);
        let claim = claim(&product, task.property, &fairness);
        let work = if *assumed == last { MAX_WORK } else { MAX_WORK_BELOW };
        let proved = budget.bounded(tuning.work(work), |budget| {
            let proved = prove_claim(&claim, *assumed == last, &tuning.invariants, budget);
            is_cut = budget.check() == Err(Stop::Work);
            proved
        });
        let Some(certificate) = proved? else {
            continue;
        };
        let mut result = sweep.result(task, proof(&certificate).into());
        result.scope.settings.fairness = is_fair.then(|| level(strongest(assumed)));
        let levels = weaker.iter().take_while(|own| *own != assumed);
        let levels = levels
            .map(|own| (strongest(own), smallest_violation(sweep.model, temporal, own, budget)))
            .collect_vec();
        let mut details = vec![result::size(&certificate), size(&product.system)];
        details.extend(result::weaker_levels(&sweep.model.core.system, &levels));
        details.extend(omitted.clone().map(|text| Detail::verbose("projection", text)));
        let telling = levels.into_iter().rev().find_map(|(_, tree)| tree);
        let evidence = Evidence {
            certificate: Some(AnyProof::Liveness(certificate)),
            explanation: Vec::from_iter(omitted),
            liveness: Some(Proved { product, fairness, telling }),
            ..Evidence::default()
        };
        task.attempt = Some(Attempt::Proved(Box::new(CheckResult {
            details,
            evidence: Some(Arc::new(evidence)),
            ..result
        })));
        return Ok(());
    }
    let reason = match product.is_partial {
        true => {
            "the proof rule can use only part of the right side of `~>`; try a condition on one component"
        }
        false if is_cut => &format!("the search for a proof reached its work limit; {LIFT}"),
        false => "no invariant found excludes all runs in which the wait never ends",
    };
    task.fail(Detail::verbose("liveness", reason));
    omitted.into_iter().for_each(|text| task.fail(Detail::verbose("projection", text)));
    task.fail(size(&product.system));
    Ok(())
}

/// Returns the smallest instance that violates a property under `fairness`, if a brief search finds one.
fn smallest_violation(
    model: &RewritingModel,
    temporal: &Temporal,
    fairness: &Fairness,
    budget: &Budget,
) -> Option<RewritingTree> {
    let system = &model.core.system;
    let assumption = Assumption::PerAction(fairness.clone());
    let smallest = usize::try_from(smallest_size(system)).ok()?;
    let selected = Selected::Sizes(smallest..=smallest + EXAMPLE_SIZES);
    let mut instances = selected.all(system, model.signature(&model.goals));
    let mut left = EXAMPLE_STATES;
    loop {
        let unfolded = instances.next(budget).ok()??;
        let limits = Limits { max_states: left, ..search_limits(&Options::default(), &unfolded, budget) };
        let prepared = model.prepare(&unfolded, &limits).ok()?.ok()?;
        let obligations = model.obligations(&prepared.instance, temporal).ok()?;
        let checked = check(&prepared.instance, &prepared.system, &obligations, &assumption, &limits);
        if let Status::Violated(_) = checked.status.ok()? {
            return Some(unfolded.tree.clone());
        }
        left = left.checked_sub(checked.states + 1)?;
    }
}

/// Explains a proof on the product of the instance `shown`, or else of one that shows why fairness is needed.
pub(super) fn explain(
    model: &RewritingModel,
    Proved { product, fairness, telling }: &Proved,
    certificate: &LivenessCertificate,
    preface: &[String],
    shown: &Selection,
    budget: &Budget,
) -> Result<Explanation, Failure> {
    let architecture = &*model.core.system;
    let system = &product.system;
    let shared = system.rules[system.predicates[system.root].rules[0]].variables.as_slice()[0].types[0];
    let translation = Some(&Translation { shared, actions: product.action_names(&model.protocol) });
    let proved = live::Proved { system, translation, violation: &product.violation, fairness, certificate };
    let chosen =
        (*shown != Selection::Typical).then(|| Instance::select(architecture, shown, budget)).transpose()?;
    let wanted = chosen.as_ref().map(|instance| &instance.tree).or(telling.as_ref());
    let mut explained =
        live::explain(proved, wanted.map(|tree| Product::lift(system, tree)).as_ref(), budget)?;
    // The lifted instance has only one of the initial states, from which no component may have to wait.
    if !explained.is_representative && chosen.is_none() && telling.is_some() {
        explained = live::explain(proved, None, budget)?;
    }
    let tree = explained.instance.as_ref().map(|tree| Product::project(&model.protocol, tree));
    let size = tree.as_ref().map(|tree| sizes::of_tree(architecture, tree));
    let argument = liveness_argument(&explained, size, preface.iter().map(|line| height(line)).sum());
    Ok(Explanation {
        instance: tree.as_ref().map(|tree| print_term(architecture, tree)),
        size: tree.as_ref().map(RewritingTree::size),
        remarks: [preface, &argument].concat(),
        ..Explanation::default()
    })
}
