//! Properties as Promela never claims.

use std::fmt::Write as _;

use indoc::formatdoc;
use paramcheck_program::query::Demand;
use paramcheck_text::comment::remark;

use super::Writer;
use crate::writers::NotWritable;

impl Writer<'_> {
    pub(super) fn claims(&self, text: &mut String) -> Result<(), NotWritable> {
        let now = self.now();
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
                Demand::Eventually(_) => self.eventually(&format!("!({now}({holds})){is_run}")),
            };
            let _ = writeln!(text, "\n{}\nnever {claim} {{\n{body}\n}}", remark(&query.name));
        }
        Ok(())
    }

    /// Returns the body of a claim that accepts the runs on which `avoids` always holds.
    fn eventually(&self, avoids: &str) -> String {
        let accept = format!("accept:\n  do\n  :: {avoids}\n  od");
        let Some(fault) = self.terms.fault() else { return accept };

        // Spin abandons a run once the claim blocks, so a second branch follows every run to its runtime errors.
        let now = self.now();
        formatdoc! {"
              if
              :: {avoids} -> goto accept
              :: true -> goto runtime_errors
              fi;
            {accept};
            runtime_errors:
              do
              :: {now}({fault}) -> break
              :: else
              od"}
    }
}
