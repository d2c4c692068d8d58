//! The call `draw`: the pictures of a model at its start. What can't be drawn is a picture that says why.

use serde::{Deserialize, Serialize};

use paramcheck_emulation::labs::triples::{NotEncoded, Texts, encode};
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::marking::Marking;
use paramcheck_nets::instance::net::Net;
use paramcheck_text::limits::Budget;

use super::{Instance, Model, Picture, PictureKind, Refusal, Selection, Subject};
use crate::picture::{self, TooLarge, View};
use crate::report::text::plural;

/// The request of [`draw`].
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DrawRequest {
    /// The model.
    pub model: Model,
    /// Of a rewriting system: which instance.
    #[serde(default)]
    pub instance: Selection,
}

/// The pictures of a model.
#[derive(Clone, Debug, Serialize)]
pub struct DrawAnswer {
    /// The rewriting tree, for a rewriting system.
    pub instance: Option<String>,
    /// Its number of components.
    pub size: Option<usize>,
    /// The most telling first.
    pub pictures: Vec<Picture>,
}

/// Draws a model; a rewriting system in one of its instances.
///
/// # Errors
/// The model has errors, or no such instance.
pub fn draw(request: &DrawRequest, budget: &Budget) -> Result<DrawAnswer, Refusal> {
    drawn(&Subject::read(&request.model)?, &request.instance, budget)
}

/// The pictures of a subject when no instance is asked for.
pub(super) fn overview(subject: &Subject, budget: &Budget) -> Vec<Picture> {
    match drawn(subject, &Selection::default(), budget) {
        Ok(answer) => answer.pictures,
        Err(why) => {
            vec![automata(subject, budget), Picture::new(PictureKind::Architecture, "Architecture", Err(why))]
        }
    }
}

fn drawn(subject: &Subject, selection: &Selection, budget: &Budget) -> Result<DrawAnswer, Refusal> {
    let Subject::Rewriting { system, .. } = subject else {
        return Ok(DrawAnswer { instance: None, size: None, pictures: vec![automata(subject, budget)] });
    };
    let instance = Instance::select(system, selection, budget)?;
    let tree = picture::rewriting(system, &instance.tree, &instance.net, false);
    let pictures = vec![
        at_start(system, &instance),
        automata(subject, budget),
        Picture::new(PictureKind::Tree, "Rewriting tree", tree),
    ];
    Ok(DrawAnswer { size: Some(instance.tree.size()), instance: Some(instance.term), pictures })
}

/// An instance in its initial marking.
pub(super) fn at_start(system: &System, Instance { tree, net, .. }: &Instance) -> Picture {
    let title = format!("Architecture with {}", plural(tree.size(), "component"));
    Picture::new(
        PictureKind::Architecture,
        title,
        architecture(system, (tree, net), &net.initial(), View::default()),
    )
}

/// An architecture with every component, as long as that is legible: on the page one wants to see it grow.
pub(super) fn architecture(
    system: &System,
    (tree, net): (&RewritingTree, &Net),
    marking: &Marking,
    view: View,
) -> Result<String, TooLarge> {
    let draw = |view| picture::architecture(system, tree, net, marking, &view);
    draw(View { all: true, ..view.clone() }).or_else(|_| draw(view))
}

/// What component types or agents do.
pub(super) fn automata(subject: &Subject, budget: &Budget) -> Picture {
    let kind = PictureKind::Automata;
    match subject {
        Subject::Rewriting { system, .. } => Picture::new(kind, "Component types", picture::automata(system)),
        Subject::Process { system, .. } => {
            Picture::new(kind, "Agents", picture::process::agents(system, budget))
        }
        Subject::Labs { source, system, rules } => {
            let texts = Texts { system, text: &source.text, rules: *rules };
            let drawn = match encode(system, budget) {
                Ok(all) => {
                    picture::agents::agents(texts, &all, &subject.name()).map_err(|why| why.to_string())
                }
                Err(NotEncoded::TooMany) => Err("the agents have too many steps to be drawn".to_owned()),
                Err(NotEncoded::Stopped(stop)) => Err(stop.to_string()),
            };
            Picture::new(kind, "Agents", drawn)
        }
        Subject::Rcheck { source, system } => {
            Picture::new(kind, "Structure automata", picture::rcheck::automata(system, &source.text))
        }
    }
}
