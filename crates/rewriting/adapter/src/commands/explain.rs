//! The explanation of a result for all sizes, for `--why` and the web page.

mod invariants;
mod proof;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{CheckResult, Explanation, Failure, Picture, Selection};
use paramcheck_picture::TooLarge;
use paramcheck_rewriting_automata::direct::live::RecurrentSet;
use paramcheck_rewriting_certificate::data::live::LivenessCertificate;
use paramcheck_rewriting_explanation::live;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::live::NamedLiveness;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_strategy::Unresolved;
use paramcheck_rewriting_strategy::task::Proof;
use paramcheck_rewriting_unfolding::term::print_term;

pub(crate) use self::proof::SetProof;
use crate::evidence::Evidence;
use crate::model::instance::SelectedInstance;
use crate::model::{RewritingModel, words};
use crate::pictures::{self, Scene};

/// Implements [`paramcheck_interface::Family::explain`]. A counterexample needs no explanation.
pub(crate) fn explain(
    model: &RewritingModel,
    result: &CheckResult,
    shown: &Selection,
    with_pictures: bool,
    budget: &Budget,
) -> Result<Explanation, Failure> {
    let system = model.shown_system();
    let is_chosen = *shown != Selection::Typical;
    let chosen = is_chosen.then(|| SelectedInstance::select(system, shown, budget)).transpose()?;
    let explainer = Explainer { protocol: &model.protocol, system, with_pictures, budget };
    let Some(evidence) = Evidence::of(result) else { return Ok(Explanation::default()) };

    if let Some(unresolved) = &evidence.unresolved {
        return Ok(explainer.potential_counterexample(&result.property.name, unresolved));
    }
    if let Some((live, recurrent_set)) = &evidence.recurrent_set {
        return Ok(explainer.recurrent_set(live, recurrent_set));
    }
    if let Some(Proof::Recurrence(proof)) = evidence.proof.as_ref().map(Proof::innermost) {
        let remarks = [evidence.explanation.clone(), liveness_argument(&proof.certificate)].concat();
        return Ok(Explanation { remarks, ..Explanation::default() });
    }

    let mut explanation = match SetProof::of(model, result) {
        Some(proof) => {
            let mut explanation = explainer.sets(&proof, chosen)?;
            let implicit = proof.subject().implicit_invariants();
            explanation.remarks.splice(0..0, implicit.iter().map(|fact| format!("local states: {fact}")));
            explanation
        }
        None => Explanation::default(),
    };
    explanation.remarks.extend_from_slice(&evidence.explanation);
    Ok(explanation)
}

struct Explainer<'a> {
    protocol: &'a Protocol,
    system: &'a System,
    with_pictures: bool,
    budget: &'a Budget,
}

impl Explainer<'_> {
    /// An explanation in the instance of `tree`, without invariants or pictures.
    fn within(&self, tree: &RewritingTree, remarks: Vec<String>) -> Explanation {
        let instance = Some(print_term(self.system, tree));
        let size = Some(tree.size());
        Explanation { instance, size, remarks, ..Explanation::default() }
    }

    fn picture(
        &self,
        kind: &str,
        title: &str,
        draw: impl FnOnce() -> Result<String, TooLarge>,
    ) -> Option<Picture> {
        self.with_pictures.then(|| Picture::new(kind, title, draw()))
    }

    fn potential_counterexample(&self, name: &str, unresolved: &Unresolved) -> Explanation {
        let Some(potential_counterexample) = &unresolved.potential_counterexample else {
            return Explanation::default();
        };
        let system = self.system;
        let net = &potential_counterexample.net;
        let remark = format!(
            "potential counterexample: the state {} satisfies `{name}`, and no invariant found excludes it",
            words::marking(system, net, &potential_counterexample.marking),
        );
        let draw = || pictures::state(Scene::new(system, net, &potential_counterexample.marking));
        let pictures = Vec::from_iter(self.picture("architecture", "The potential counterexample", draw));
        Explanation { pictures, ..self.within(net.tree(), vec![remark]) }
    }

    fn recurrent_set(&self, live: &NamedLiveness, recurrent_set: &RecurrentSet) -> Explanation {
        let remark = "no invariant found excludes the potential counterexample";
        let draw = || pictures::recurrent_set(self.system, live, recurrent_set, false);
        let pictures = Vec::from_iter(self.picture("recurrent-set", "The potential counterexample", draw));
        Explanation { pictures, ..self.within(&recurrent_set.tree, vec![remark.to_owned()]) }
    }
}

/// A sentence followed by a list, one item on each line.
fn with_list(head: &str, items: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let list: String =
        items.into_iter().flat_map(|item| ["\n- ".to_owned(), item.as_ref().to_owned()]).collect();
    if list.is_empty() { head.to_owned() } else { format!("{}:{list}", head.trim_end_matches(':')) }
}

/// The paragraphs of a liveness proof.
fn liveness_argument(certificate: &LivenessCertificate) -> Vec<String> {
    let mut remarks =
        Vec::from_iter(live::ending(certificate).map(|ending| format!("finite runs: {ending}")));
    if !certificate.lemmas.is_empty() {
        remarks.push(with_list("lemmas", live::lemmas(certificate)));
    }
    remarks.push(
        "infinite runs: the certificate shows that no set of steps can repeat forever in a violation"
            .to_owned(),
    );
    remarks
}
