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
            let mut holds =
                self.terms.holds(query.demand.condition(), &|id, triple| self.takes(id, triple))?;
            if let Some(settled) = self.settled() {
                holds = format!("{settled} & ({holds})");
            }
            let _ = writeln!(text, "\n-- {}", one_line(&query.name));
            let _ = match query.demand {
                Demand::Never(_) => writeln!(text, "INVARSPEC NAME {name} := !({holds});"),
                Demand::Eventually(_) => writeln!(text, "LTLSPEC NAME {name} := F ({holds});"),
                Demand::Recoverable { is_always: true, .. } => {
                    writeln!(text, "CTLSPEC NAME {name} := AG EF ({holds});")
                }
                Demand::Recoverable { is_always: false, .. } => {
                    writeln!(text, "CTLSPEC NAME {name} := !E [ !({holds}) U !EF ({holds}) ];")
                }
            };
        }
        Ok(())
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
