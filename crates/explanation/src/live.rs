//! Explanations of liveness proofs, in terms of the model.
//!
//! The input is a system, a liveness property and its certificate. `general` states the safety properties that the
//! proof relies on. `argument` gives a proof by contradiction for one instance: suppose that some component waits
//! forever; then some steps stop, and so on, until fairness is violated. That argument covers only its instance. This
//! module prints nothing.

mod argument;
mod general;
mod suffix;

use paramcheck_certificate::data::live::LivenessCertificate;
use paramcheck_model::live::{Fairness, Liveness};
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::enumerate::{smallest_size, trees_within};
use paramcheck_nets::instance::term::print_term;
use paramcheck_nets::instance::unfold::unfold_within;
use paramcheck_text::limits::{Budget, Stop};

pub use general::lemmas;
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
    /// The rewriting tree of the example instance, as a term. It is absent if all instances are too large.
    pub instance: Option<String>,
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

/// Explains the proof of `form` under `fairness`. The example is the instance of `wanted`, or else the
/// smallest instance in which a component can wait.
///
/// # Errors
/// The budget is exhausted.
pub fn explain(
    system: &System,
    (form, fairness): (&Liveness, &Fairness),
    certificate: &LivenessCertificate,
    wanted: Option<&RewritingTree>,
    budget: &Budget,
) -> Result<LivenessExplanation, Stop> {
    let everything = Fairness::finest();
    let fairness = if form.is_possibility() { &everything } else { fairness };
    let mut explanation = LivenessExplanation {
        ending: general::ending(form, certificate),
        lemmas: lemmas(certificate),
        instance: None,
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
        let Some(instance) = Instance::new(system, &net, fairness, budget)? else { break };
        let assumptions = instance.violations(form);
        if assumptions.is_empty() && explanation.instance.is_some() {
            continue;
        }
        let is_representative = !assumptions.is_empty();
        (explanation.argument, explanation.is_whole) = argument::refute(&instance, assumptions, budget)?;
        explanation.instance = Some(print_term(system, tree));
        if is_representative {
            break;
        }
    }
    Ok(explanation)
}
