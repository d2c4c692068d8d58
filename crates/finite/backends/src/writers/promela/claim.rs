//! Properties as Promela never claims.

use std::fmt::Write as _;

use indoc::formatdoc;
use paramcheck_program::query::Demand;
use paramcheck_text::comment::remark;

use super::Writer;
use crate::writers::NotWritable;

impl Writer<'_> {
    pub(super) fn claims(&self, text: &mut String) -> Result<(), NotWritable> {
        let now = if self.has_phase { format!("{} == 0 && ", self.phase) } else { String::new() };
        // Exclude the initial values that violate the assumption.
        let is_run = match self.terms.structure().assumption {
            Some(_) if self.terms.plan.has_choice => format!(" && {} != 3", self.phase),
            _ => String::new(),
        };
        for (query, claim) in self.terms.plan.queries.iter().zip(&self.claims) {
            let holds = self.terms.holds(query.demand.condition(), &|id, triple| self.takes(id, triple))?;
            let body = match query.demand {
                Demand::Recoverable { .. } => return Err(NotWritable::Branching),
                Demand::Never(_) => format!("  do\n  :: {now}({holds}) -> break\n  :: else\n  od"),
                Demand::Eventually(_) => formatdoc! {"
                    accept:
                      do
                      :: !({now}({holds})){is_run}
                      od"},
            };
            let _ = writeln!(text, "\n{}\nnever {claim} {{\n{body}\n}}", remark(&query.name));
        }
        Ok(())
    }
}
