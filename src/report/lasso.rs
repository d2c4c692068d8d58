//! A lasso as a trace document: its steps as of any trace, and a head that says what it violates and how.

use serde::{Deserialize, Serialize};

use crate::report::explored;
use crate::report::trace::TraceDocument;
use paramcheck_model::live::NamedLive;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::explore::fair::Lasso;
use paramcheck_nets::instance::net::{ComponentId, Net};

/// The live property that a trace violates, and what belongs to a lasso beyond its steps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(expecting = "an object")]
pub struct LiveHead {
    /// Its name.
    pub name: String,
    /// Its definition.
    pub formula: String,
    /// Which runs of the model count, as behind `--fairness`; `None` for `possible`.
    pub fairness: Option<String>,
    /// How many steps come before those that repeat for ever; `None` for a run that ends, and for `possible`.
    pub loop_from: Option<usize>,
    /// Who waits in vain, if the property speaks of each component by itself.
    pub component: Option<String>,
    /// After how many steps the waiting begins.
    pub waits_from: usize,
}

impl LiveHead {
    /// The component that waits, if one is named and `net` has it.
    pub fn component_in(&self, net: &Net) -> Option<ComponentId> {
        net.components().indices().find(|&id| Some(&net.components()[id].name) == self.component.as_ref())
    }

    /// What goes wrong, in words.
    pub fn story(&self) -> String {
        let since = match self.waits_from {
            0 => "from the start".to_owned(),
            step => format!("from step {step} on"),
        };
        let end = if self.loop_from.is_some() { "" } else { ", and the run can end here" };
        match (&self.fairness, &self.component) {
            (None, Some(who)) => format!("{since}, {who} can't get there any more"),
            (None, None) => format!("{since}, nobody can get there any more"),
            (_, Some(who)) => format!("{who} waits in vain {since}{end}"),
            _ if self.formula == "terminates" => "the run never ends".to_owned(),
            _ => format!("nobody is there {since}{end}"),
        }
    }
}

/// The document of `lasso`, a run of the instance `net` of `tree` that violates `live`. `fairness` is the word
/// behind `--fairness` under which it does.
pub fn document(
    system: &System,
    live: &NamedLive,
    fairness: &str,
    (tree, net): (&RewritingTree, &Net),
    lasso: &Lasso,
) -> TraceDocument {
    let head = LiveHead {
        name: live.name.clone(),
        formula: live.text.clone(),
        fairness: (!live.form.is_possibility()).then(|| fairness.to_owned()),
        loop_from: lasso.loop_from,
        component: lasso.component.map(|id| net.components()[id].name.clone()),
        waits_from: lasso.waits_from,
    };
    TraceDocument { live: Some(head), ..explored::document(system, None, tree, net, &lasso.trace) }
}
