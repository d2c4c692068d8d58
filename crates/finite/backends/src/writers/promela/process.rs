//! The Promela process: one option per step, and the phases between steps.

use std::fmt::Write as _;

use paramcheck_base::index::Idx;
use paramcheck_program::expression::Assignment;
use paramcheck_program::notation::Notation;
use paramcheck_program::triple::Triple;
use paramcheck_text::comment::remark;

use super::sequence::{MAX_D_STEP, Sequence};
use super::{STEP, Writer};

impl Writer<'_> {
    pub(super) fn process(&self, text: &mut String) {
        let structure = self.terms.structure();
        let phase = &self.phase;
        let now = self.now();
        let _ = writeln!(text, "\nactive proctype {}() {{\n  do", self.process);

        for (id, triple) in structure.steps() {
            let what = self.terms.plan.words(id, triple);
            let number = id.index();
            let _ = writeln!(text, "  {}", remark(&format!("{number}: {what}")));
            let effect = self.effect(triple);
            let guard = self.takes(id, triple);
            let _ = write!(text, "  :: {} {{ {now}{guard} -> {}", effect.keyword(), effect.text());

            if self.terms.plan.needs.did {
                let _ = write!(text, "{} = {}; ", self.terms.did, self.terms.plan.did_after(triple));
            }
            if self.terms.plan.takes_turns {
                // The turn advances by one, whichever agents took part.
                let agents = structure.agents.len();
                let _ = write!(text, "{} = ({} + 1) % {agents}; ", self.terms.turn, self.terms.turn);
            }
            if self.terms.plan.takes_turns || self.terms.plan.wakes(triple) || !self.stored.is_empty() {
                let _ = write!(text, "{phase} = 1; ");
            }
            let _ = writeln!(text, "printf(\"{STEP}{number}: {}\\n\") }}", printable(&what));
        }

        if let Some(fault) = self.terms.fault() {
            let _ =
                writeln!(text, "  /* runtime error */\n  :: d_step {{ {now}({fault}) -> assert(false) }}");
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
            text.push_str(&self.initialization().in_atomic());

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

        let body = self.settling();
        let _ = writeln!(text, "  /* start and join triples, then the turn */");
        let _ = writeln!(
            text,
            "  :: {} {{ {phase} == 1 ->\n{}       {phase} = 0 }}",
            body.keyword(),
            body.text()
        );
    }

    /// Returns the statements that set the initial values which the declarations cannot give.
    fn initialization(&self) -> Sequence {
        let structure = self.terms.structure();
        let mut sequence = Sequence::default();
        for (id, variable) in structure.variables.enumerate() {
            let name = &self.terms.variables[id.index()];
            let is_element = structure.arrays.iter().any(|array| array.position(id).is_some());
            if is_element && let Some(only) = variable.initial.only() {
                sequence.assign(format!("       {name} = {only};\n"));
            }
            if variable.initial.len() > 1 {
                let mut choice = "       if".to_owned();
                for value in variable.initial.iter() {
                    let _ = write!(choice, " :: {name} = {value}");
                }
                sequence.push(choice + " fi;\n", variable.initial.len(), false);
            }
        }
        if structure.assumption.is_some() {
            self.compute_stored(&mut sequence);
        }
        sequence
    }

    /// Appends the statements that give the stored definitions their values in the current state.
    fn compute_stored(&self, sequence: &mut Sequence) {
        for id in &self.stored {
            let meaning = self.terms.meaning(&self.terms.structure().definitions[*id].value);
            sequence.assign(format!("       {} = {meaning};\n", self.terms.definitions[id.index()]));
        }
    }

    /// Returns the statements that take the start and join triples, and then pass the turn.
    fn settling(&self) -> Sequence {
        let mut sequence = Sequence::default();
        self.compute_stored(&mut sequence);
        for (id, triple) in self.terms.plan.silent() {
            let what = remark(&format!("{}: {}", id.index(), self.terms.plan.words(id, triple)));
            let guard = self.guard(triple);
            let effect = self.effect(triple);
            // Even a short effect ends up directly in an `atomic` if it does not fit into a `d_step` with its `if`.
            let size = effect.size() + IF_SIZE;
            let is_plain = effect.is_d_step() && size <= MAX_D_STEP;
            let body = if is_plain { effect.text() } else { effect.in_atomic() };
            sequence.push(
                format!("       if :: {guard} -> {body}skip :: else fi;  {what}\n"),
                size,
                is_plain,
            );
        }

        if self.terms.plan.takes_turns {
            let agents = self.terms.structure().agents.len();
            let turn = &self.terms.turn;
            // Two rounds of passing suffice. If no agent is enabled, the turn ends at the first agent.
            for agent in (0..agents).chain(0..agents) {
                let next = (agent + 1) % agents;
                let able = &self.terms.able[agent];
                let pass =
                    format!("       if :: {turn} == {agent} && !{able} -> {turn} = {next} :: else fi;\n");
                sequence.push(pass, IF_SIZE, true);
            }
        }
        sequence
    }

    /// Returns the statements that update counters and variables.
    fn effect(&self, triple: &Triple) -> Sequence {
        let mut sequence = Sequence::default();
        let variable = |assignment: &Assignment| &self.terms.variables[assignment.variable.index()];
        match triple.assignments.as_slice() {
            [] => {}
            [one] => sequence.assign(format!("{} = {}; ", variable(one), self.terms.number(&one.value))),
            several => {
                for (number, one) in several.iter().enumerate() {
                    sequence.assign(format!("next_value_{number} = {}; ", self.terms.number(&one.value)));
                }
                for (number, one) in several.iter().enumerate() {
                    sequence.assign(format!("{} = next_value_{number}; ", variable(one)));
                }
                // Reset the temporaries, so that they do not distinguish states.
                for number in 0..several.len() {
                    sequence.assign(format!("next_value_{number} = 0; "));
                }
            }
        }

        for (counter, location) in &triple.exit {
            let location = self.terms.location(*counter, *location);
            sequence.assign(format!("{} = {location}; ", self.terms.counters[*counter]));
        }

        for cases in &triple.cases {
            let name = &self.terms.counters[cases.counter];
            let mut text = "if ".to_owned();
            let mut size = IF_SIZE;
            for (from, targets) in &cases.targets {
                for to in targets {
                    let [from, to] = [from, to].map(|location| self.terms.location(cases.counter, *location));
                    let _ = write!(text, ":: {name} == {from} -> {name} = {to} ");
                    size += 2;
                }
            }
            let is_deterministic = cases.targets.iter().all(|(_, targets)| targets.len() == 1);
            sequence.push(text + ":: else fi; ", size, is_deterministic);
        }
        sequence
    }
}

/// The size of an `if` with one short option and `else`.
const IF_SIZE: usize = 5;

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
