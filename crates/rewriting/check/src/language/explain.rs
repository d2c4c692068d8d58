//! The explanation of a result for all sizes, for `--why` and the web page.

mod invariants;

pub(super) use invariants::{families, representative};

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::{CheckResult, Explanation, Failure, Picture, Selection};
use paramcheck_picture::TooLarge;
use paramcheck_rewriting_direct::direct::live::Limit;
use paramcheck_rewriting_explanation::live::LivenessExplanation;
use paramcheck_rewriting_explanation::{Explained, Links, live};
use paramcheck_rewriting_instance::net::Marking;
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_model::live::NamedLiveness;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_strategy::plain::nearest::nearest;
use paramcheck_rewriting_strategy::task::{LimitProof, Proof};
use paramcheck_rewriting_strategy::{Proved, Status, Unresolved, Verdict};
use paramcheck_rewriting_translation::product::{LiveProduct, Product};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::evidence::Evidence;
use super::instance::Instance;
use super::model::RewritingModel;
use super::pictures::Scene;
use super::{pictures, sizes, words};

use paramcheck_rewriting_explanation as explanation;

/// The maximum number of lines in the explanation of a liveness proof, and of the lemmas among them.
const MAX_LINES: usize = 13;
const MAX_LEMMAS: usize = 2;

/// Implements [`paramcheck_interface::Family::explain`]. A counterexample needs no explanation.
pub(super) fn explain(
    model: &RewritingModel,
    result: &CheckResult,
    shown: &Selection,
    with_pictures: bool,
    budget: &Budget,
) -> Result<Explanation, Failure> {
    let system = model.shown_system();
    let is_chosen = *shown != Selection::Typical;
    let chosen = is_chosen.then(|| Instance::select(system, shown, budget)).transpose()?;
    let explainer = Explainer { system, with_pictures, budget };
    let Some(evidence) = Evidence::of(result) else { return Ok(Explanation::default()) };

    if let Some((live, limit)) = &evidence.limit {
        return Ok(explainer.limit(live, limit));
    }
    if let Some(Proof::Limits(proof)) = &evidence.proof {
        let goal = model.find(&result.property.name).map(|id| &model.goals[id.index()]);
        return match (&proof.product, goal) {
            (Some(product), _) => on_product(model, product, proof, evidence, chosen, budget),
            (None, Some(Goal::Temporal(Temporal::Liveness(live)))) => {
                let telling = evidence.telling.as_ref().map(|tree| Product::lift(system, tree));
                explainer.liveness(live, proof, telling.as_ref(), chosen)
            }
            (None, _) => unreachable!("the trivial product has only properties about states"),
        };
    }

    let lines = Explanation { remarks: evidence.explanation.clone(), ..Explanation::default() };
    let Some(verdict) = &evidence.on_nets else { return Ok(lines) };
    match &verdict.status {
        Status::Proved(Proved { clauses: Some(_), .. }) | Status::Violated(_) => Ok(lines),
        Status::Proved(proved) => match explained(model, verdict, budget) {
            Ok(explained) => explainer.invariants(&explained, &proved.invariants, chosen),
            Err(reason) => Ok(Explanation { remarks: vec![format!("no explanation: {reason}")], ..lines }),
        },
        Status::Unknown(unresolved) => Ok(explainer.potential_counterexample(verdict, unresolved)),
    }
}

/// Explains a liveness proof on the product of the `chosen` instance, or else of one that shows why fairness is needed.
fn on_product(
    model: &RewritingModel,
    product: &LiveProduct,
    LimitProof { fairness, certificate, .. }: &LimitProof,
    Evidence { telling, explanation: preface, .. }: &Evidence,
    chosen: Option<Instance>,
    budget: &Budget,
) -> Result<Explanation, Failure> {
    let architecture = &*model.core.system;
    let system = &product.system;
    let shared = system.rules[system.predicates[system.root].rules[0]].variables.as_slice()[0].types[0];
    let translation = Some(&live::Translation { shared, actions: product.action_names(&model.protocol) });
    let proved = live::Proved { system, translation, violation: &product.violation, fairness, certificate };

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
        remarks: [&preface[..], &argument].concat(),
        ..Explanation::default()
    })
}

struct Explainer<'a> {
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

    /// The instance with the states of an invariant highlighted.
    fn invariant_picture(&self, instance: &Instance, title: &str, weights: &[Vec<i64>]) -> Option<Picture> {
        self.picture("proof", title, || {
            let net = &instance.net;
            pictures::invariant(Scene::new(self.system, net, &net.initial()), weights)
        })
    }

    /// The initial state of an instance, for an explanation that has only remarks.
    fn initial_picture(&self, instance: &Instance) -> Option<Picture> {
        self.picture("architecture", "The instance", || {
            let net = &instance.net;
            pictures::framed(Scene::new(self.system, net, &net.initial()), &[])
        })
    }

    fn potential_counterexample(&self, verdict: &Verdict, unresolved: &Unresolved) -> Explanation {
        let Some(potential_counterexample) = &unresolved.potential_counterexample else {
            return Explanation::default();
        };
        let system = self.system;
        let net = &potential_counterexample.net;
        let remark = format!(
            "potential counterexample: the state {} satisfies `{}`, and no invariant found excludes it",
            words::marking(system, net, &potential_counterexample.marking),
            verdict.error.name,
        );
        let nearest = self.with_pictures.then(|| nearest(potential_counterexample, self.budget)).flatten();
        let differing = nearest.as_ref().map_or(&[][..], |nearest| &nearest.differing);
        let picture = |title, marking: &Marking| {
            self.picture("architecture", title, || {
                pictures::framed(Scene::new(system, net, marking), differing)
            })
        };
        let reachable = nearest
            .as_ref()
            .and_then(|nearest| picture("The most similar reachable state", &nearest.marking));
        let pictures = picture("The potential counterexample", &potential_counterexample.marking)
            .into_iter()
            .chain(reachable);
        Explanation { pictures: pictures.collect(), ..self.within(net.tree(), vec![remark]) }
    }

    fn limit(&self, live: &NamedLiveness, limit: &Limit) -> Explanation {
        let remark = "no invariant found excludes the potential counterexample";
        let draw = || pictures::limit(self.system, live, limit, false);
        let pictures = Vec::from_iter(self.picture("limit", "The potential counterexample", draw));
        Explanation { pictures, ..self.within(&limit.tree, vec![remark.to_owned()]) }
    }

    /// Explains a liveness proof in the `chosen` instance, or else in one that is `telling` about the need for fairness.
    fn liveness(
        &self,
        live: &NamedLiveness,
        LimitProof { fairness, certificate, .. }: &LimitProof,
        telling: Option<&RewritingTree>,
        chosen: Option<Instance>,
    ) -> Result<Explanation, Failure> {
        let Explainer { system, budget, .. } = *self;
        let proved = live::Proved {
            system,
            translation: None,
            violation: &live.form.violation(system),
            fairness,
            certificate,
        };
        let explained =
            live::explain(proved, chosen.as_ref().map(|instance| &instance.tree).or(telling), budget)?;
        let remarks = liveness_argument(
            &explained,
            explained.instance.as_ref().map(|tree| sizes::of_tree(system, tree)),
            0,
        );
        let instance = match (chosen, &explained.instance) {
            (Some(instance), _) => instance,
            (None, Some(tree)) => {
                Instance::select(system, &Selection::Tree(print_term(system, tree)), budget)?
            }
            (None, None) => return Ok(Explanation { remarks, ..Explanation::default() }),
        };
        let pictures = Vec::from_iter(self.initial_picture(&instance));
        Ok(Explanation { pictures, ..self.within(&instance.tree, remarks) })
    }
}

/// The invariants of a safety proof. They do not depend on the instance in which they are shown.
pub(super) fn explained(
    model: &RewritingModel,
    verdict: &Verdict,
    budget: &Budget,
) -> Result<Explained, String> {
    if let Status::Proved(Proved { clauses: Some(_), .. }) = &verdict.status {
        return Err("the proof consists of clauses, which `--why` prints".to_owned());
    }
    let Status::Proved(Proved { certificate: Some(certificate), lemmas, .. }) = &verdict.status else {
        return Err("only `--engine direct` reports invariants".to_owned());
    };
    if !lemmas.is_empty() {
        return Err("the invariants exclude the error only together with other properties".to_owned());
    }
    let system = model.shown_system();
    let links = Links::new(system, &model.syntax);
    explanation::explain(system, &links, &verdict.error, certificate, budget)
        .map_err(|reason| reason.to_string())
}

/// A sentence followed by a list, one item on each line.
fn with_list(head: &str, items: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let list: String =
        items.into_iter().flat_map(|item| ["\n- ".to_owned(), item.as_ref().to_owned()]).collect();
    if list.is_empty() { head.to_owned() } else { format!("{}:{list}", head.trim_end_matches(':')) }
}

/// The number of lines that a sentence takes in a report of the default width.
pub(super) fn height(sentence: &str) -> usize {
    sentence.chars().count().div_ceil(96)
}

/// The paragraphs of a liveness proof. `size` is the size of the example instance, unless it was too large to
/// examine. `reserved` lines are left for other remarks.
pub(super) fn liveness_argument(
    explained: &LivenessExplanation,
    size: Option<String>,
    reserved: usize,
) -> Vec<String> {
    let LivenessExplanation { ending, lemmas, argument, is_whole, .. } = explained;
    let mut remarks = Vec::from_iter(ending.as_ref().map(|ending| format!("finite runs: {ending}")));
    let short = lemmas.iter().filter(|lemma| height(lemma) == 1).take(MAX_LEMMAS).cloned().collect_vec();
    let more =
        (short.len() < lemmas.len()).then(|| format!("{} in the certificate", plural(lemmas.len(), "lemma")));
    remarks.extend((!lemmas.is_empty()).then(|| with_list("lemmas", short.iter().chain(&more))));
    let Some(size) = size else {
        remarks.push("note: the instance is too large to show the argument; select a smaller one".to_owned());
        return remarks;
    };
    let room = MAX_LINES
        - reserved
        - remarks.iter().flat_map(|remark| remark.lines()).map(height).sum::<usize>()
        - 2;
    // The first assumption is typical of the others.
    let first = 1 + argument.iter().skip(1).take_while(|sentence| sentence.depth > 0).count();
    let line = |sentence: &live::Sentence| "- ".repeat(sentence.depth.saturating_sub(1)) + &sentence.text;
    let mut sentences = argument.iter().take(first).map(line).collect_vec();
    let is_long = |sentences: &[String], room| {
        sentences.len() > 2 && sentences.iter().map(|own| height(own)).sum::<usize>() > room
    };
    let is_cut = is_long(&sentences, room);
    while is_cut && is_long(&sentences, room - 1) {
        sentences.remove(sentences.len() - 2);
    }
    if is_cut {
        sentences.insert(sentences.len() - 1, "…".to_owned());
    }
    remarks.push(with_list(&format!("infinite runs, for example with {size}"), &sentences));
    if !is_whole || first < argument.len() || is_cut {
        remarks.push("note: some cases are omitted here; the certificate covers them".to_owned());
    }
    remarks
}
