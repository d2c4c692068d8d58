//! A report: the answers that the page would ask for, asked beforehand, so that it needs no server.

use std::sync::mpsc;

use serde::Serialize;

use paramcheck_text::limits::Budget;

use super::{
    Answer, AskEvent, AskRequest, CrosscheckAnswer, CrosscheckRequest, Evidence, Example, ModelAnswer,
    ModelRequest, Picture, Proof, Refusal,
};
use crate::report::Answer as Verdict;

/// Proofs are drawn in every size up to this one, and in [`MIN_SIZES`] sizes at least.
const MAX_SIZE: usize = 12;
const MIN_SIZES: usize = 3;

/// What one file of HTML shows.
#[derive(Clone, Debug, Serialize)]
pub struct Report {
    /// What it is called.
    pub title: String,
    /// Of the program that wrote it.
    pub version: &'static str,
    /// The models that it shows in full.
    pub models: Vec<Reported>,
    /// On the first page of a site: the models that have pages of their own.
    pub cards: Vec<Card>,
    /// In a site: the way back to the first page.
    pub home: Option<String>,
}

/// One model with its answers.
#[derive(Clone, Debug, Serialize)]
pub struct Reported {
    /// The model.
    pub example: Example,
    /// Its diagnostics, questions and pictures.
    pub about: ModelAnswer,
    /// In the order of the questions.
    pub answers: Vec<Answered>,
    /// The verdicts against exploration.
    pub crosscheck: Option<CrosscheckAnswer>,
}

/// An answer with all that there is to see of it.
#[derive(Clone, Debug, Serialize)]
pub struct Answered {
    /// The verdict.
    pub answer: Answer,
    /// What it rests on.
    pub evidence: Evidence,
    /// The proof again in larger instances, ascending.
    pub sizes: Vec<Proof>,
}

/// A model on the first page of a site.
#[derive(Clone, Debug, Serialize)]
pub struct Card {
    /// Where the model is below its folder.
    pub path: String,
    topic: String,
    description: String,
    /// Its page.
    pub href: String,
    picture: Option<Picture>,
    verdicts: Vec<NamedVerdict>,
}

#[derive(Clone, Debug, Serialize)]
struct NamedVerdict {
    name: String,
    verdict: Verdict,
}

impl Report {
    /// A report that stands alone.
    pub fn new(title: String, models: Vec<Reported>) -> Self {
        Report { title, version: env!("CARGO_PKG_VERSION"), models, cards: Vec::new(), home: None }
    }
}

impl Reported {
    /// Answers every question, each within a `budget` of its own. A model with errors has its diagnostics alone.
    /// `observe` sees each event as it happens.
    ///
    /// # Errors
    /// As [`ask`](super::ask()).
    pub fn of(
        example: Example,
        budget: &dyn Fn() -> Budget,
        observe: &(dyn Fn(&AskEvent) + Sync),
    ) -> Result<Self, Refusal> {
        let model = example.model.clone();
        let about = super::model(&ModelRequest { model: model.clone() }, &budget())?;
        let (sender, events) = mpsc::channel();
        let request = AskRequest { model, questions: None, evidence: None, time_limit: None };
        super::ask(&request, budget, &|event| {
            observe(&event);
            drop(sender.send(event));
        })?;
        let (mut verdicts, mut answers) = (Vec::new(), Vec::new());
        for event in events.try_iter() {
            match event {
                AskEvent::Verdict { answer } => verdicts.push(answer),
                AskEvent::Evidence { id, evidence } => {
                    let answer = verdicts.iter().rfind(|answer| answer.id == id).cloned();
                    answers.extend(answer.map(|answer| Answered { answer, evidence, sizes: Vec::new() }));
                }
                _ => {}
            }
        }
        answers.sort_by_cached_key(|one| {
            about.questions.iter().position(|question| question.id == one.answer.id)
        });
        Ok(Reported { example, about, answers, crosscheck: None })
    }

    /// Adds what a reader could ask a server for: proofs in larger instances, and the cross-check. What is not
    /// found within its budget is left out.
    #[must_use]
    pub fn illustrated(mut self, budget: &dyn Fn() -> Budget) -> Self {
        let model = &self.example.model;
        for answered in &mut self.answers {
            if let Evidence::Proved { proof: Some(proof), .. } = &answered.evidence
                && !proof.sets.is_empty()
            {
                let larger =
                    self.about.sizes.iter().copied().filter(|size| Some(*size) > proof.size).enumerate();
                let wanted = larger.take_while(|&(before, size)| before + 1 < MIN_SIZES || size <= MAX_SIZE);
                let sizes: Vec<usize> = wanted.map(|(_, size)| size).collect();
                answered.sizes =
                    super::proofs(model, &answered.answer.id, &sizes, &budget()).unwrap_or_default();
            }
        }
        let request = CrosscheckRequest { model: model.clone(), max_size: None };
        self.crosscheck = super::crosscheck(&request, &budget()).ok();
        self
    }

    /// The answers, each with the name of its question.
    pub fn named(&self) -> impl Iterator<Item = (&str, &Answered)> {
        self.answers.iter().map(|answered| {
            let question = self.about.questions.iter().find(|question| question.id == answered.answer.id);
            (question.map_or(&*answered.answer.id, |question| &question.name), answered)
        })
    }

    /// Its card, which leads to `href`.
    pub fn card(&self, href: String) -> Card {
        let Example { path, topic, description, .. } = self.example.clone();
        let picture = self.about.pictures.iter().find(|picture| picture.svg.is_some()).cloned();
        let verdicts = self
            .named()
            .map(|(name, one)| NamedVerdict { name: name.to_owned(), verdict: one.answer.verdict });
        Card { path, topic, description, href, picture, verdicts: verdicts.collect() }
    }
}
