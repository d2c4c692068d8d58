//! The program that checks a candidate invariant, which is given as a list of states.
//!
//! It reaches an error unless the list contains the initial states, is closed under steps, and has no violation. So the list
//! is not trusted. It leaves the turn of a round-robin scheduler open, and the label of the last step.
//!
//! The list is written as a decision diagram, which is much smaller if components move independently.

use std::collections::HashMap;
use std::fmt::Write as _;

use indoc::writedoc;
use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_program::evolution::State;

use super::{Writer, function};

impl Writer<'_> {
    /// Writes `listed`, which tests whether the current state is one of `states`, and `main`.
    pub(super) fn invariant_main(&self, states: &[State], text: &mut String) {
        text.push_str("\n/* the candidate invariant, as a decision diagram */");
        function(text, "int", "listed", &self.diagram(states));

        let mut any_listed = self.any_values(&self.places());
        if self.program.is_round_robin() {
            any_listed.push_str("    pass();\n");
        }
        any_listed.push_str(&self.assume("listed()"));
        // A condition on the last step has a meaning only after one.
        if !self.needs.did {
            any_listed.push_str("    check();\n");
        }
        function(text, "void", "any_listed", &any_listed);

        let _ = writedoc! {text, "

            int main(void)
            {{
                if ({} == 0) {{
                    init();
                }} else {{
                    any_listed();
                    next();
                    step();
                }}
                check();
                if (!listed()) {{
                    reach_error();
                }}
                return 0;
            }}
        ", self.any("unsigned")};
    }

    /// Returns the body of `listed`. Each node tests one counter or variable, and equal nodes are shared.
    fn diagram(&self, states: &[State]) -> String {
        let rows = states.iter().map(values).sorted().collect_vec();
        let names = self.counters.iter().chain(&self.variables).collect_vec();

        let mut body = String::from("    const _Bool node_0 = 1;\n");
        let mut nodes = HashMap::new();
        // The distinct prefixes of the rows, each with the node that accepts its continuations.
        let mut prefixes = rows.iter().map(|row| (row.as_slice(), 0)).collect_vec();
        for (level, name) in names.into_iter().enumerate().rev() {
            let mut shorter = Vec::new();
            for group in prefixes.chunk_by(|(left, _), (right, _)| left[..level] == right[..level]) {
                let edge = |(row, child): &(&[i64], usize)| {
                    format!("({name} == {} && node_{child})", self.width.literal(row[level]))
                };
                let fresh = nodes.len() + 1;
                let node = *nodes.entry(group.iter().map(edge).join(" || ")).or_insert_with_key(|test| {
                    let _ = writeln!(body, "    const _Bool node_{fresh} = {test};");
                    fresh
                });
                shorter.push((&group[0].0[..level], node));
            }
            prefixes = shorter;
        }

        match prefixes.first() {
            Some((_, root)) => format!("{body}    return node_{root};\n"),
            None => "    return 0;\n".to_owned(),
        }
    }
}

/// Returns the values of the counters, and then those of the variables.
fn values(state: &State) -> Vec<i64> {
    let locations = state.counters.iter().map(|location| location.index() as i64);
    locations.chain(state.values.iter().copied()).collect()
}
