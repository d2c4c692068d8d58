//! The header of a Promela program: the commands that check it, and the meaning of their results.

use std::fmt::Write as _;

use indoc::indoc;
use paramcheck_program::query::Demand;
use paramcheck_text::comment;

use super::{Writer, vector_bytes};
use crate::writers::plan::Runner;

/// Spin also prints `errors: 0` after an incomplete search. `-b` prevents that only at the depth limit.
const MEANING: &str = indoc! {"
    `errors: 0` is a proof for this system, unless Spin also prints `Search not completed`.
    `depth limit reached` is no violation: increase -m.
"};

impl Writer<'_> {
    pub(super) fn heading(&self) -> String {
        let plan = &self.terms.plan;
        let vector = vector_bytes(plan.structure);
        let vector =
            if vector > 1024 { format!("-DVECTORSZ={} ", vector.div_ceil(64) * 64) } else { String::new() };

        let mut text = plan.heading.clone();
        if plan.legend.is_some() {
            self.instance_commands(&vector, &mut text);
        } else {
            self.program_commands(&vector, &mut text);
        }
        if plan.runner == Runner::User {
            text += MEANING;
        }
        text += "To print the counterexample as triple numbers:\n  spin -t FILE\n";
        comment::block(&text) + "\n"
    }

    /// Writes one command for deadlocks, and one for each claim. `vector` is the option for the size of a state.
    fn instance_commands(&self, vector: &str, text: &mut String) {
        let search = format!("spin -search -DNOREDUCE {vector}-m1000000 -b");
        *text += "\nTo explore all reachable states and report deadlocks (as invalid end states):\n";
        let _ = writeln!(text, "  {search} -noclaim FILE");
        for (query, claim) in self.terms.plan.queries.iter().zip(&self.claims) {
            let _ = writeln!(text, "To check whether `{}` is reachable:", query.name);
            let _ = writeln!(text, "  {search} -ltl {claim} FILE");
        }
    }

    /// Writes the command for the only claim.
    fn program_commands(&self, vector: &str, text: &mut String) {
        const AVOIDS: &str = "a run avoids the condition forever";
        let plan = &self.terms.plan;
        for query in plan.queries {
            let (options, question) = match (&query.demand, plan.runner) {
                (Demand::Never(_), Runner::Backend) => {
                    ("-bfs -m1000000 -DSAFETY", "the condition is reachable (finds a shortest path)")
                }
                // Breadth-first search does not compile in every version of Spin.
                (Demand::Never(_), Runner::User) => ("-m1000000 -b -DSAFETY", "the condition is reachable"),
                (_, Runner::Backend) => ("-a -m1000000", AVOIDS),
                (_, Runner::User) => ("-a -m1000000 -b", AVOIDS),
            };
            let _ = writeln!(text, "\nTo check whether {question}:");
            let _ = writeln!(text, "  spin -search {options} -DNOREDUCE {vector}FILE");
        }
    }
}
