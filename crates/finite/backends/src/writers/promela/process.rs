//! The Promela process: one option per step, and the phases between steps.

use std::fmt::Write as _;

use paramcheck_base::index::Idx;
use paramcheck_program::notation::Notation;
use paramcheck_program::triple::Triple;
use paramcheck_text::comment::remark;

use super::{STEP, Writer};

impl Writer<'_> {
    pub(super) fn process(&self, text: &mut String) {
        let structure = self.terms.structure();
        let phase = &self.phase;
        let _ = writeln!(text, "\nactive proctype {}() {{\n  do", self.process);

        for (id, triple) in structure.steps() {
            let what = self.terms.plan.words(id, triple);
            let number = id.index();
            let _ = writeln!(text, "  {}", remark(&format!("{number}: {what}")));
            let now = if self.has_phase { format!("{phase} == 0 && ") } else { String::new() };
            // A `d_step` would always take the first outcome.
            let kind = if triple.branches() { "atomic" } else { "d_step" };
            let _ = write!(text, "  :: {kind} {{ {now}{} -> {}", self.takes(id, triple), self.effect(triple));

            if self.terms.plan.needs.did {
                let _ = write!(text, "{} = {}; ", self.terms.did, self.terms.plan.did_after(triple));
            }
            if self.terms.plan.takes_turns {
                // The turn advances by one, whichever agents took part.
                let agents = structure.agents.len();
                let _ = write!(text, "{} = ({} + 1) % {agents}; ", self.terms.turn, self.terms.turn);
            }
            if self.terms.plan.takes_turns || self.terms.plan.wakes(triple) {
                let _ = write!(text, "{phase} = 1; ");
            }
            let _ = writeln!(text, "printf(\"{STEP}{number}: {}\\n\") }}", printable(&what));
        }

        if self.has_phase {
            self.between(text);
        }
        if self.terms.plan.legend.is_some() {
            let _ =
                writeln!(text, "  /* termination */\n  :: d_step {{ {} -> skip }}", self.terms.terminated);
        } else {
            text.push_str("  /* no step is enabled */\n  :: else -> skip\n");
        }
        text.push_str("  od\n}\n");
    }

    /// Writes the phases between steps.
    fn between(&self, text: &mut String) {
        let structure = self.terms.structure();
        let phase = &self.phase;

        if self.terms.plan.has_choice {
            let _ = writeln!(text, "  /* initial values */\n  :: atomic {{ {phase} == 2 ->");
            for (id, variable) in structure.variables.enumerate() {
                let name = &self.terms.variables[id.index()];
                let is_element = structure.arrays.iter().any(|array| array.position(id).is_some());
                if is_element && let Some(only) = variable.initial.only() {
                    let _ = writeln!(text, "       {name} = {only};");
                }
                if variable.initial.len() > 1 {
                    text.push_str("       if");
                    for value in variable.initial.iter() {
                        let _ = write!(text, " :: {name} = {value}");
                    }
                    text.push_str(" fi;\n");
                }
            }

            let mut next = format!("{phase} = 1");
            let mut end = String::new();
            if let Some(assumption) = &structure.assumption {
                // Values that violate the assumption lead to phase 3, which claims ignore.
                let allowed = self.terms.condition(assumption);
                next = format!("if :: {allowed} -> {phase} = 1 :: else -> {phase} = 3 fi");
                end = format!("  /* not allowed */\n  :: {phase} == 3 -> break\n");
            }
            let _ = writeln!(text, "       {next} }}\n{end}");
        }

        let _ =
            writeln!(text, "  /* start and join triples, then the turn */\n  :: d_step {{ {phase} == 1 ->");
        for (id, triple) in self.terms.plan.silent() {
            let what = self.terms.plan.words(id, triple);
            let guard = self.guard(triple);
            let _ = writeln!(
                text,
                "       if :: {guard} -> {}skip :: else fi;  {}",
                self.effect(triple),
                remark(&format!("{}: {what}", id.index())),
            );
        }

        if self.terms.plan.takes_turns {
            let agents = structure.agents.len();
            // Two rounds of passing suffice. If no agent is enabled, the turn ends at the first agent.
            for agent in (0..agents).chain(0..agents) {
                let next = (agent + 1) % agents;
                let _ = writeln!(
                    text,
                    "       if :: {turn} == {agent} && !{} -> {turn} = {next} :: else fi;",
                    self.terms.able[agent],
                    turn = self.terms.turn,
                );
            }
        }
        let _ = writeln!(text, "       {phase} = 0 }}");
    }

    /// Returns the statements that update counters and variables.
    fn effect(&self, triple: &Triple) -> String {
        let mut text = String::new();
        match triple.assignments.as_slice() {
            [] => {}
            [one] => {
                let _ = write!(
                    text,
                    "{} = {}; ",
                    self.terms.variables[one.variable.index()],
                    self.terms.number(&one.value)
                );
            }
            several => {
                for (number, one) in several.iter().enumerate() {
                    let _ = write!(text, "next_value_{number} = {}; ", self.terms.number(&one.value));
                }
                for (number, one) in several.iter().enumerate() {
                    let _ = write!(
                        text,
                        "{} = next_value_{number}; ",
                        self.terms.variables[one.variable.index()]
                    );
                }
                // Reset the temporaries, so that they do not distinguish states.
                for number in 0..several.len() {
                    let _ = write!(text, "next_value_{number} = 0; ");
                }
            }
        }

        for (counter, location) in &triple.exit {
            let _ = write!(
                text,
                "{} = {}; ",
                self.terms.counters[*counter],
                self.terms.location(*counter, *location)
            );
        }

        for cases in &triple.cases {
            let name = &self.terms.counters[cases.counter];
            text.push_str("if ");
            for (from, targets) in &cases.targets {
                for to in targets {
                    let [from, to] = [from, to].map(|location| self.terms.location(cases.counter, *location));
                    let _ = write!(text, ":: {name} == {from} -> {name} = {to} ");
                }
            }
            text.push_str(":: else fi; ");
        }
        text
    }
}

/// The maximum number of characters printed for a step. Spin overflows a buffer on strings of 2,048 bytes.
const MAX_PRINTED_LETTERS: usize = 400;

/// Sanitizes and truncates text for a `printf` format string.
fn printable(text: &str) -> String {
    let harmless = |letter: char| {
        if matches!(letter, '"' | '\\' | '%') || paramcheck_text::printable::is_control(letter) {
            '_'
        } else {
            letter
        }
    };
    let mut letters = text.chars().map(harmless);
    let mut printed: String = letters.by_ref().take(MAX_PRINTED_LETTERS).collect();
    if letters.next().is_some() {
        printed.push('…');
    }
    printed
}
