//! A sequential program: a triple structure, one property and one scheduler.

use paramcheck_reference::Schedule;
use paramcheck_text::counts::plural;

use super::query::{Condition, Demand, Query};
use super::triple::Structure;

/// The input of the writers and back ends.
#[derive(Clone, Copy, Debug)]
pub struct Program<'a> {
    /// The model's name in comments, such as its file name.
    pub model: &'a str,
    /// The behavior.
    pub structure: &'a Structure,
    /// The property to check.
    pub query: &'a Query,
    /// The scheduling assumption.
    pub schedule: Schedule,
}

impl Structure {
    /// Returns the line of a header that announces [`Structure::fault`], or nothing.
    pub fn fault_note(&self) -> &'static str {
        match self.fault {
            Some(_) => "fault:     a reachable runtime error also counts as a violation\n",
            None => "",
        }
    }
}

impl Program<'_> {
    /// Returns the header, without comment delimiters: the model, the property and the scheduler.
    pub fn heading(&self) -> String {
        let structure = self.structure;
        let name = &self.query.name;
        let query = match &self.query.demand {
            Demand::Never(Condition::Constant(false)) => "none".to_owned(),
            Demand::Never(_) => format!("{name}: a condition that must never hold"),
            Demand::Eventually(_) => format!("{name}: a condition that every run must reach"),
            Demand::Recoverable { is_always: true, .. } => {
                format!("{name}: a condition that must remain reachable from every state")
            }
            Demand::Recoverable { is_always: false, .. } => {
                format!("{name}: a condition that must remain reachable until it holds")
            }
        };
        format!(
            "model:     {}\nprogram:   {}, {}, {}, {}\nproperty:  {query}\nschedule:  {}\n{}{}",
            self.model,
            plural(structure.agents.len(), "agent"),
            plural(structure.counters.len(), "program counter"),
            plural(structure.variables.len(), "variable"),
            plural(structure.triples.len(), "triple"),
            structure.order.as_deref().unwrap_or(self.schedule.words()),
            structure.notes,
            structure.fault_note(),
        )
    }

    /// Whether only fair runs count.
    pub fn is_fair(&self) -> bool {
        matches!(self.schedule, Schedule::WeaklyFair | Schedule::StronglyFair)
    }

    /// Whether agents take turns.
    pub fn is_round_robin(&self) -> bool {
        self.schedule == Schedule::RoundRobin
    }
}
