//! The reasons why the methods have found no proof. An unknown result is worded from these.

use std::sync::Arc;

use paramcheck_interface::PropertyId;
use paramcheck_rewriting_automata::direct::live::RecurrentSet;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_clauses::{Outcome, Outcomes};
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_ranking::Gap;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_smt as smt;
use paramcheck_rewriting_translation::counters::NoReduction;
use paramcheck_rewriting_translation::expansion::{Expansion, LiveExpansion, NoExpansion};
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_rewriting_translation::theory::NoTheory;

use crate::Unresolved;

/// The reason why a method has found no proof.
#[derive(Clone)]
pub enum Obstacle {
    /// The model has no expansion.
    NoExpansion(NoExpansion),
    /// The model or the property has no theory.
    NoTheory(NoTheory),
    /// Sets of states of this expansion, or else of the trivial one, do not imply the property.
    Sets(Box<Unresolved>, Option<Arc<Expansion>>),
    /// The clause engine has found no invariant.
    Clauses(ClauseGap),
    /// No invariant of this expansion, or else of the trivial one, excludes a recurrent set of fair runs. That set is
    /// missing if there are too many kinds of infinite runs.
    RecurrentSet(Option<Box<RecurrentSet>>, Option<Arc<LiveExpansion>>),
    /// Recurrent sets have not proved the case of `local_deadlock` that has this text.
    OpenCase(String),
    /// Replacing the counters by counts has not led to a proof.
    Counters(CounterGap),
    /// Z3 has not proved the property.
    Smt(SmtGap),
    /// No ranking can be stated, for this reason.
    NoMonitor(String),
    /// These liveness lemmas had no proof at its last turn.
    OpenLemma(Vec<PropertyId>),
    /// A part of the argument for this monitor is missing.
    Ranking(Box<Monitor>, Box<Gap>),
}

/// The results of the clause engine on [`Problem::translated`](crate::views::Problem::translated), for one open property.
#[derive(Clone)]
pub struct ClauseGap {
    /// The properties that the engine was to prove. They [select its claims](crate::views::TheoryView::select).
    pub wanted: Arc<[PropertyId]>,
    /// The results for those claims.
    pub outcomes: Arc<Outcomes>,
    /// The position of the property among them.
    pub position: usize,
}

impl ClauseGap {
    /// Returns the result for the property.
    pub fn outcome(&self) -> &Outcome {
        &self.outcomes.outcomes[self.position]
    }

    /// Returns the best explanation so far of why it is open.
    pub fn diagnosis(&self) -> Option<&Diagnosis> {
        self.outcomes.best_diagnosis(self.position)
    }
}

/// The reason why there is no proof by Z3.
#[derive(Clone)]
pub enum SmtGap {
    /// The program is not installed.
    NotInstalled,
    /// No other program can be started, as in a browser.
    NoHost,
    /// The model or the property cannot be exported.
    NoExport(smt::NoExport),
    /// The program has misbehaved. The text is a predicate.
    Failed(String),
    /// The property with this name has an open obligation.
    Open(String, Box<smt::Gap>),
}

/// The missing part of a proof about [`Problem::reduced`](crate::views::Problem::reduced).
#[derive(Clone)]
pub enum CounterGap {
    /// No equation is known for this variable of a type `0..#C`.
    NoEquation(VariableId),
    /// The translation declines.
    NoReduction(NoReduction),
    /// The obligation at this position is violated in this instance.
    Refuted(usize, RewritingTree),
    /// The obligation at this position is open, for these reasons.
    Obligation(usize, Vec<Obstacle>),
    /// The property is open in the reduced model, for these reasons.
    Property(Vec<Obstacle>),
}
