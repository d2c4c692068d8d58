//! Conditions in SMT-LIB, over the state and the bindings of a clause.

use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_program::notation::Notation;
use paramcheck_program::query::{Condition, Term};
use paramcheck_program::triple::TripleId;

use super::{Writer, all_of, any_of};
use crate::writers::{NotWritable, Ranges};

impl Writer<'_> {
    /// Prints a condition. Recursion is bounded by the parsers' limit on nesting.
    ///
    /// # Errors
    /// A sum may be too large.
    pub(super) fn holds(&self, condition: &Condition) -> Result<String, NotWritable> {
        let all = |parts: &[Condition]| -> Result<Vec<String>, NotWritable> {
            parts.iter().map(|part| self.holds(part)).collect()
        };
        let structure = self.program.structure;

        Ok(match condition {
            Condition::Constant(value) => value.to_string(),
            Condition::Not(inner) => format!("(not {})", self.holds(inner)?),
            Condition::And(parts) => all_of(&all(parts)?),
            Condition::Or(parts) => any_of(&all(parts)?),
            Condition::Did(labels) => {
                let ranges =
                    Ranges::new(labels.iter().map(|label| label.index() + 1), (0, structure.labels.len()));
                self.did.as_ref().map_or("false".to_owned(), |did| did.is_in(&ranges))
            }
            Condition::Can(labels) => {
                any_of(&structure.steps_of(labels).map(|(id, _)| self.may_now(id)).collect::<Vec<_>>())
            }
            Condition::Stuck => "stuck".to_owned(),
            Condition::Terminated => {
                let agents = structure.agents.iter();
                let ended = agents.map(|agent| self.is_at(agent.counter, structure.finals(agent.counter)));
                let data = structure.termination.iter().map(|condition| self.condition(condition));
                all_of(&ended.chain(data).collect::<Vec<_>>())
            }
            Condition::At(counter, locations) => self.is_at(*counter, locations.iter().copied()),
            Condition::Holds(expression) => self.condition(expression),
            Condition::Count(terms, comparison, bound) => self.count(terms, *comparison, *bound)?,
        })
    }

    /// Returns the condition that a step is enabled and the scheduler allows it.
    pub(super) fn may_now(&self, id: TripleId) -> String {
        let triple = &self.program.structure.triples[id];
        match &self.agent {
            Some(agent) if self.has_turn(triple) => {
                all_of(&[Self::may(id), agent.is_in(&Ranges::agents(self.program.structure, triple))])
            }
            _ => Self::may(id),
        }
    }

    fn count(&self, terms: &[Term], comparison: Comparison, bound: u64) -> Result<String, NotWritable> {
        let most = terms.iter().try_fold(0_u64, |sum, term| sum.checked_add(term.weight));
        most.ok_or(NotWritable::Sum)?;
        let parts = terms.iter().map(|term| {
            let is_at = self.is_at(term.counter, term.locations.iter().copied());
            format!("(ite {is_at} {} 0)", term.weight)
        });
        let parts: Vec<String> = parts.collect();
        let sum = match &parts[..] {
            [] => "0".to_owned(),
            [only] => only.clone(),
            several => format!("(+ {})", several.join(" ")),
        };
        Ok(match comparison {
            Comparison::NotEqual => format!("(not (= {sum} {bound}))"),
            Comparison::Equal => format!("(= {sum} {bound})"),
            other => format!("({} {sum} {bound})", other.symbol()),
        })
    }
}
