//! Properties and fairness constraints for NuSMV.

use std::fmt::Write as _;

use paramcheck_program::query::Demand;
use paramcheck_text::comment::one_line;

use super::{SYNTAX, Writer, is_one_of};
use crate::writers::{NotWritable, Ranges};

impl Writer<'_> {
    pub(super) fn queries(&self, text: &mut String) -> Result<(), NotWritable> {
        if self.is_fair {
            self.fairness(text);
        }
        for (query, name) in self.terms.plan.queries.iter().zip(&self.properties) {
            let holds = self.terms.holds(query.demand.condition(), &|id, triple| self.takes(id, triple))?;
            let holds = self.if_settled(holds);
            let (kind, mut formula, always) = match query.demand {
                Demand::Never(_) => ("INVARSPEC", format!("!({holds})"), ""),
                Demand::Eventually(_) => ("LTLSPEC", format!("F ({holds})"), "G "),
                Demand::Recoverable { is_always: true, .. } => ("CTLSPEC", format!("AG EF ({holds})"), "AG "),
                Demand::Recoverable { is_always: false, .. } => {
                    ("CTLSPEC", format!("!E [ !({holds}) U !EF ({holds}) ]"), "AG ")
                }
            };
            if let Some(fault) = self.terms.fault() {
                formula = format!("({formula}) & {always}!({})", self.if_settled(fault));
            }
            let _ = writeln!(text, "\n-- {}\n{kind} NAME {name} := {formula};", one_line(&query.name));
        }
        Ok(())
    }

    /// Restricts a condition to the states between steps.
    fn if_settled(&self, condition: String) -> String {
        match self.settled() {
            Some(settled) => format!("{settled} & ({condition})"),
            None => condition,
        }
    }

    /// Returns the condition that no start or join triple is enabled, or `None` if the program has none.
    pub(super) fn settled(&self) -> Option<String> {
        (!self.terms.plan.silent.is_empty()).then(|| self.settled.clone())
    }

    fn fairness(&self, text: &mut String) {
        let _ = writeln!(text, "\n-- {}", self.terms.plan.schedule.words());
        for (agent, able) in self.terms.able.iter().enumerate() {
            let containing = self.sets.iter().enumerate().filter(|(_, set)| set.contains(&(agent as u32)));
            let ranges = Ranges::new(containing.map(|(position, _)| position + 1), (0, self.sets.len()));
            let acted = is_one_of(&self.actors, &ranges);
            let _ = match self.out.get(agent) {
                Some(out) => writeln!(
                    text,
                    "INVAR {out} -> !{able}\nTRANS {out} -> next({out})\nJUSTICE {out} | {acted}"
                ),
                None => {
                    let parts: Vec<String> = self.settled().into_iter().chain([format!("!{able}")]).collect();
                    writeln!(text, "JUSTICE ({}) | {acted}", SYNTAX.all(&parts))
                }
            };
        }
    }
}
