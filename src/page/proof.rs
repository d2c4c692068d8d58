//! The call `proof`: why a question is proved, in words and in an instance of any size.
//!
//! A proof is explained once, whichever instance is asked for, and then spelled out in that instance ([`sets`]). So its
//! sets have the same order and meaning in every size. What is no set is said in sentences ([`remarks`]).

mod remarks;
mod sets;

use serde::{Deserialize, Serialize};

use paramcheck_explanation::Explained;
use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::Status;
use paramcheck_verdict::live::LiveVerdict;

use super::common::sentence;
use super::decided::Decided;
use super::{Instance, Model, Picture, Refusal, Selection, Subject, Verdict, drawing, question};
use crate::picture::MAX_COMPONENTS;
use crate::report::build;
use crate::report::live::LiveQuestion;
use crate::report::why::{self, Why};

/// The request of [`proof`](fn@proof).
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProofRequest {
    /// The model.
    pub model: Model,
    /// The id of a question that is proved.
    pub question: String,
    /// Of a rewriting system: which instance; by default a smallest that shows the proof.
    #[serde(default)]
    pub instance: Selection,
}

/// Why a question is proved.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Proof {
    /// The instance that it is spelled out in.
    pub instance: Option<String>,
    /// Its number of components.
    pub size: Option<usize>,
    /// The sets of places that it rests on.
    pub sets: Vec<ProofSet>,
    /// What else it rests on, and why this excludes the error: a sentence each.
    pub remarks: Vec<String>,
    /// Where there are no sets: the instance that the remarks speak of.
    pub pictures: Vec<Picture>,
}

/// A family of sets of places.
#[derive(Clone, Debug, Serialize)]
pub struct ProofSet {
    /// Its kind, as in `trap`.
    pub kind: String,
    /// What always holds, and of what.
    pub summary: String,
    /// The same of the first few families like it, whose sets are among the members.
    pub alike: Vec<String>,
    /// Why it always holds.
    pub because: String,
    /// The first of its sets in the instance.
    pub members: Vec<ProofMember>,
}

/// A set of places of an instance.
#[derive(Clone, Debug, Serialize)]
pub struct ProofMember {
    /// The places: `Node#1 busy`.
    pub places: Vec<String>,
    /// The instance with these places coloured in.
    pub picture: Picture,
}

/// Proves a question and shows the proof.
///
/// # Errors
/// The model has errors, or no such question or instance; or the question is not proved.
pub fn proof(request: &ProofRequest, budget: &Budget) -> Result<Proof, Refusal> {
    argued(&request.model, &request.question, budget, |argument| argument.shown(&request.instance, budget))
}

/// The same in several sizes, proved once.
///
/// # Errors
/// As [`proof`](fn@proof).
pub fn proofs(
    model: &Model,
    question: &str,
    sizes: &[usize],
    budget: &Budget,
) -> Result<Vec<Proof>, Refusal> {
    argued(model, question, budget, |argument| {
        sizes
            .iter()
            .map(|&size| argument.shown(&Selection { size: Some(size), tree: None }, budget))
            .collect()
    })
}

fn argued<T>(
    model: &Model,
    id: &str,
    budget: &Budget,
    show: impl FnOnce(&Argument<'_>) -> Result<T, Refusal>,
) -> Result<T, Refusal> {
    let subject = Subject::read(model)?;
    let decided = Decided::new(&subject, question::position(&question::all(&subject), id)?, budget)?;
    let argument = Argument::new(&decided, budget);
    // With more time other sets might have been chosen.
    budget.check()?;
    show(&argument.ok_or_else(|| Refusal::new(format!("`{id}` is not proved: there is no proof to show")))?)
}

/// A proof, before an instance is chosen.
pub(super) enum Argument<'a> {
    /// That an error is not reached, with the remarks of its verdict.
    Sets(&'a System, Box<Explained>, Vec<String>),
    /// That a live property holds.
    Live(&'a System, &'a LiveVerdict),
    /// Sentences alone, and how it was checked.
    Words(Vec<String>, &'static str),
}

impl<'a> Argument<'a> {
    /// `None` unless the question is proved.
    pub(super) fn new(decided: &'a Decided<'_>, budget: &Budget) -> Option<Self> {
        match decided {
            Decided::Error(system, verdict) => {
                let explained = why::of(system, verdict, None, true, budget)?;
                let own = build::question(system, verdict).remarks.into_iter().map(|remark| remark.text);
                Some(match explained {
                    Ok(explained) => Argument::Sets(system, explained.into(), own.collect()),
                    Err(why) => {
                        Argument::Words(own.chain([remarks::unexplained(&why)]).collect(), remarks::CERTIFIED)
                    }
                })
            }
            Decided::Live(system, verdict) => {
                matches!(verdict.status, Status::Proved(_)).then(|| Argument::Live(system, verdict))
            }
            Decided::Process(one) => {
                (one.result.verdict == Verdict::Proved).then(|| remarks::of_process(one))
            }
            Decided::Labs(one) => (one.result.verdict == Verdict::Proved).then(|| remarks::of_labs(one)),
            Decided::Rcheck(one) => (one.result.verdict == Verdict::Proved).then(|| remarks::of_rcheck(one)),
        }
    }

    /// Whether and how the proof was checked again.
    pub(super) fn checked(&self) -> &'static str {
        match self {
            Argument::Sets(..) | Argument::Live(..) => remarks::CERTIFIED,
            Argument::Words(_, checked) => checked,
        }
    }

    /// The proof in an instance.
    pub(super) fn shown(&self, selection: &Selection, budget: &Budget) -> Result<Proof, Refusal> {
        let proof = match self {
            Argument::Sets(system, explained, own) => {
                let instance = chosen(system, selection, budget)?
                    .unwrap_or_else(|| sets::telling(system, explained, budget));
                let sets = sets::shown(system, explained, &instance, budget)?;
                let remarks = [own.clone(), remarks::of_sets(&explained.explanation, &sets)].concat();
                Proof { sets, remarks, ..Proof::default() }.within(system, instance)
            }
            Argument::Live(system, verdict) => {
                live(system, verdict, chosen(system, selection, budget)?, budget)
            }
            Argument::Words(remarks, _) => Proof { remarks: remarks.clone(), ..Proof::default() },
        };
        Ok(Proof { remarks: proof.remarks.iter().map(|remark| sentence(remark)).collect(), ..proof })
    }
}

impl Proof {
    fn within(self, system: &System, instance: Instance) -> Proof {
        let pictures = Vec::from_iter(self.sets.is_empty().then(|| drawing::at_start(system, &instance)));
        Proof { size: Some(instance.tree.size()), instance: Some(instance.term), pictures, ..self }
    }
}

/// The instance that is asked for, if one is.
fn chosen(system: &System, selection: &Selection, budget: &Budget) -> Result<Option<Instance>, Refusal> {
    if *selection == Selection::default() {
        return Ok(None);
    }
    let instance = Instance::select(system, selection, budget)?;
    if instance.tree.size() > MAX_COMPONENTS {
        return Err(Refusal::new(format!(
            "a proof is shown in instances of up to {MAX_COMPONENTS} components"
        )));
    }
    Ok(Some(instance))
}

fn live(system: &System, verdict: &LiveVerdict, mut instance: Option<Instance>, budget: &Budget) -> Proof {
    let why = why::of_live(system, verdict, instance.as_ref().map(|one| &one.tree), budget);
    if let (None, Some(Why::Explained(explanation))) = (&instance, &why) {
        instance = chosen(system, &Selection { size: None, tree: explanation.instance.clone() }, budget)
            .ok()
            .flatten();
    }
    let remarks = remarks::of_live(&LiveQuestion { why, ..LiveQuestion::new(system, verdict) });
    let proof = Proof { remarks, ..Proof::default() };
    match instance {
        Some(instance) => proof.within(system, instance),
        None => proof,
    }
}
