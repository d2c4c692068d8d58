//! Why a live property holds, in terms of the model.
//!
//! A system, a property and its certificate come in. What goes out has two halves. What the certificate says of
//! every size is told by rule and variable (`general`). And the argument is spelled out in one instance
//! (`argument`): suppose that somebody waits forever; then these weights can only fall, so these steps stop, …
//! Nothing is proved here for more than that instance, and nothing is printed.

mod argument;
mod general;
mod late;

use paramcheck_certificate::data::live::LivenessCertificate;
use paramcheck_model::live::{Fairness, Liveness, Strength};
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::enumerate::{smallest_size, trees_within};
use paramcheck_nets::instance::term::print_term;
use paramcheck_nets::instance::unfold::unfold_within;
use paramcheck_text::limits::{Budget, Stop};

use late::Instance;

/// The most components and transitions of an instance that an argument is spelled out in.
const MAX_NET: usize = 400;
/// So many sizes, and so many trees of each, are looked through for an instance in which somebody can wait.
const MAX_TRIED: usize = 6;

/// A proof of a live property, in sentences.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LivenessExplanation {
    /// Why no run ends in violation; none for `terminates`.
    pub ending: Option<String>,
    /// Places that are never marked together, by rule and variable.
    pub never: Vec<String>,
    /// The weights that rankings over several components give, by rule and variable.
    pub rankings: Vec<String>,
    /// What the subtrees of each predicate can do forever in a run that violates the property.
    pub subtrees: Vec<String>,
    /// The term of the instance that the argument is spelled out in; none if all are too large.
    pub instance: Option<String>,
    /// The argument there.
    pub argument: Vec<Sentence>,
    /// Whether it has all its cases.
    pub is_whole: bool,
}

/// A sentence of an argument.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sentence {
    /// Within how many suppositions it stands.
    pub depth: usize,
    /// What it says.
    pub text: String,
}

/// Explains the proof of `form` under `fairness`, in the instance of `wanted` or else in the smallest one in which
/// somebody can wait.
///
/// # Errors
/// `budget` ended.
pub fn explain(
    system: &System,
    (form, fairness): (&Liveness, &Fairness),
    certificate: &LivenessCertificate,
    wanted: Option<&RewritingTree>,
    budget: &Budget,
) -> Result<LivenessExplanation, Stop> {
    let everything = Fairness::default().throughout(Strength::Strong);
    let fairness = if form.is_possibility() { &everything } else { fairness };
    let mut explanation = general::explanation(system, form, certificate);
    let mut trees = Vec::from_iter(wanted.cloned());
    let smallest = usize::try_from(smallest_size(system)).unwrap_or(MAX_NET);
    for size in (smallest..MAX_NET).take(if wanted.is_some() { 0 } else { MAX_TRIED }) {
        trees.extend(trees_within(system, size, budget)?.take(MAX_TRIED));
    }
    for tree in &trees {
        let Some(net) = unfold_within(system, tree, MAX_NET) else { break };
        let Some(instance) = Instance::new(system, (tree, &net), fairness, budget)? else { break };
        let suppositions = instance.violations(form);
        if suppositions.is_empty() && explanation.instance.is_some() {
            continue;
        }
        let is_telling = !suppositions.is_empty();
        (explanation.argument, explanation.is_whole) = argument::refute(&instance, suppositions, budget)?;
        explanation.instance = Some(print_term(system, tree));
        if is_telling {
            break;
        }
    }
    Ok(explanation)
}
