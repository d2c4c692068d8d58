//! Explanations of liveness proofs, in terms of the model.
//!
//! The input is a system, the runs that violate a liveness property, and its certificate. `general` states the safety properties that the
//! proof relies on. `argument` gives a proof by contradiction for one instance: suppose that some component waits
//! forever; then some steps stop, and so on, until fairness is violated. That argument covers only its instance. This
//! module prints nothing.

mod argument;
mod general;
mod names;
mod suffix;

pub use general::lemmas;
pub use names::Translation;
use paramcheck_rewriting_certificate::data::live::LivenessCertificate;
use paramcheck_rewriting_instance::enumerate::{smallest_size, trees_within};
use paramcheck_rewriting_instance::unfold::unfold_within;
use paramcheck_rewriting_model::live::Fairness;
use paramcheck_rewriting_model::live::violation::Violation;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::{Budget, Stop};
use suffix::Instance;

/// The maximum number of components, and of transitions, of the example instance.
const MAX_NET: usize = 400;
/// The maximum number of choices of its quantified interactions.
const MAX_CHOICES: usize = 2_000;
/// The number of sizes, and of trees per size, that are searched for an instance in which a component can
/// wait.
const MAX_TRIED: usize = 6;

/// The proof of a liveness property, in sentences.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LivenessExplanation {
    /// The reason why no finite run violates the property. It is absent for `terminates`.
    pub ending: Option<String>,
    /// The lemmas: combinations of states that are unreachable.
    pub lemmas: Vec<String>,
    /// The example instance. It is absent if all instances are too large.
    pub instance: Option<RewritingTree>,
    /// Whether a violation has to be refuted in the example instance.
    pub is_representative: bool,
    /// The argument for the example instance.
    pub argument: Vec<Sentence>,
    /// Whether the argument covers all cases.
    pub is_whole: bool,
}

/// A sentence of an argument.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sentence {
    /// The number of enclosing assumptions.
    pub depth: usize,
    /// The text.
    pub text: String,
}

/// A property that has been proved.
#[derive(Clone, Copy, Debug)]
pub struct Proved<'a> {
    /// The system, which may be the product of a protocol.
    pub system: &'a System,
    /// The protocol's names, if the system is a product.
    pub translation: Option<&'a Translation>,
    /// The runs that would violate the property.
    pub violation: &'a Violation,
    /// The fairness that the proof assumes.
    pub fairness: &'a Fairness,
    /// The proof.
    pub certificate: &'a LivenessCertificate,
}

/// Explains a proof. The example is the instance of `wanted`, or else the smallest instance in which a component can
/// wait.
///
/// # Errors
/// The budget is exhausted.
pub fn explain(
    proved: Proved<'_>,
    wanted: Option<&RewritingTree>,
    budget: &Budget,
) -> Result<LivenessExplanation, Stop> {
    let Proved { system, violation, certificate, .. } = proved;
    let everything = Fairness::finest();
    let proved = if violation.is_exhaustive { Proved { fairness: &everything, ..proved } } else { proved };
    let mut explanation = LivenessExplanation {
        ending: general::ending(violation, certificate),
        lemmas: lemmas(certificate),
        instance: None,
        is_representative: false,
        argument: Vec::new(),
        is_whole: false,
    };
    let mut trees = Vec::from_iter(wanted.cloned());
    let smallest = usize::try_from(smallest_size(system)).unwrap_or(MAX_NET);
    for size in (smallest..MAX_NET).take(if wanted.is_some() { 0 } else { MAX_TRIED }) {
        trees.extend(trees_within(system, size, budget)?.take(MAX_TRIED));
    }
    for tree in &trees {
        let Some(net) = unfold_within(system, tree, MAX_NET) else { break };
        let Ok(net) = net.expanded(MAX_CHOICES) else { break };
        let Some(instance) = Instance::new(proved, &net, budget)? else { break };
        let assumptions = instance.violations(violation);
        if assumptions.is_empty() && explanation.instance.is_some() {
            continue;
        }
        explanation.is_representative = !assumptions.is_empty();
        (explanation.argument, explanation.is_whole) = argument::refute(&instance, assumptions, budget)?;
        explanation.instance = Some(tree.clone());
        if explanation.is_representative {
            break;
        }
    }
    Ok(explanation)
}
