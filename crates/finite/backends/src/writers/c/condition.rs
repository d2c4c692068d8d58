//! The property in C: `holds`, its helpers, and `check`.

use std::fmt::Write as _;

use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_program::notation::Notation;
use paramcheck_program::query::{Condition, Term};
use paramcheck_reference::Schedule;
use paramcheck_text::comment::remark;

use super::expression::SYNTAX;
use super::state::{any_of, saved};
use super::{Mode, SAVES, Writer, function};
use crate::writers::condition::infix;
use crate::writers::{NotWritable, Ranges};

impl Writer<'_> {
    /// Writes `holds`, `check` and their helpers.
    pub(super) fn query(&self, text: &mut String) -> Result<(), NotWritable> {
        let structure = self.program.structure;
        if self.needs.stuck {
            let may: Vec<String> =
                structure.steps().map(|(id, _)| format!("{}()", self.triples[id][1])).collect();
            let body = format!("    return !(\n        {});\n", any_of(&may));
            function(text, "int", "stuck", &body);
        }

        if self.needs.terminated {
            let parts = structure
                .agents
                .iter()
                .map(|agent| self.is_at(agent.counter, structure.finals(agent.counter)).apart());
            let data = structure.termination.iter().map(|condition| self.condition(condition));
            let parts: Vec<String> = parts.chain(data).collect();
            let parts = if parts.is_empty() { "1".to_owned() } else { parts.join("\n        && ") };
            function(text, "int", "terminated", &format!("    return {parts};\n"));
        }

        let holds = self.holds(self.program.query.demand.condition())?;
        let what = format!("the condition of {}", self.program.query.name);
        let _ = write!(text, "\n{}", remark(&what));
        function(text, "int", "holds", &format!("    return {holds};\n"));

        if let Some(fault) = &structure.fault {
            text.push_str("\n/* the model has a runtime error */");
            function(text, "int", "runtime_error", &format!("    return {};\n", self.condition(fault)));
        }

        match self.mode {
            Mode::Standalone | Mode::Termination => {}
            Mode::Never => function(text, "int", "violated", "    return holds();\n"),
            Mode::Lasso => self.lasso(text),
        }
        if matches!(self.mode, Mode::Never | Mode::Lasso) && !self.is_step() {
            self.check(text);
        }
        Ok(())
    }

    /// Writes `check`, which runs in every state.
    fn check(&self, text: &mut String) {
        let mut body = String::new();
        let is_error = match (self.mode, &self.program.structure.fault) {
            (Mode::Lasso, None) => {
                body.push_str(&self.assume("!holds()"));
                "violated()"
            }
            (Mode::Lasso, Some(_)) => {
                text.push_str(
                    "\n/* whether the condition has held; only runtime errors count after that */\n",
                );
                text.push_str("static int has_held;\n");
                body.push_str("    has_held = has_held || holds();\n");
                "runtime_error() || (!has_held && violated())"
            }
            (_, None) => "violated()",
            (_, Some(_)) => "runtime_error() || violated()",
        };
        let _ = writeln!(body, "    if ({is_error}) {{\n        reach_error();\n    }}");
        function(text, "void", "check", &body);
    }

    /// Writes `save` and `violated`, which detect a lasso.
    fn lasso(&self, text: &mut String) {
        let places = self.places();
        let mut same: Vec<String> = vec!["is_saved == 1".to_owned()];
        same.extend(places.iter().map(|cell| format!("{} == {}", cell.name, saved(&cell.name))));
        let agents = self.program.structure.agents.len();
        let (second, begin) = match self.program.schedule {
            Schedule::WeaklyFair => ("idle", "!"),
            Schedule::StronglyFair => ("able_in_loop", ""),
            Schedule::Any | Schedule::RoundRobin => ("", ""),
        };
        if self.program.is_fair() {
            let wanted = usize::from(self.program.schedule == Schedule::WeaklyFair);
            same.extend(
                (0..agents).map(|agent| format!("(acted_{agent} == 1 || {second}_{agent} == {wanted})")),
            );
        }
        let body = format!("    return stuck()\n        || ({});\n", same.join("\n        && "));
        text.push_str("\n/* no step is enabled, or the saved state recurs */");
        function(text, "int", "violated", &body);

        let mut body = format!(
            "    {SAVES} = {};\n    if (is_saved == 0 && {SAVES} == 1) {{\n        is_saved = 1;\n",
            self.any("unsigned")
        );
        for cell in &places {
            let _ = writeln!(body, "        {} = {};", saved(&cell.name), cell.name);
        }
        if self.program.is_fair() {
            for agent in 0..agents {
                let _ = writeln!(body, "        acted_{agent} = 0;\n        {second}_{agent} = 0;");
            }
        }
        body.push_str("    }\n");

        if self.program.is_fair() {
            for agent in 0..agents {
                let _ = writeln!(
                    body,
                    "    if ({begin}able_{agent}()) {{\n        {second}_{agent} = 1;\n    }}"
                );
            }
        }

        text.push_str("\n/* before each step; a state may be saved at any moment */");
        function(text, "void", "save", &body);
    }

    fn holds(&self, condition: &Condition) -> Result<String, NotWritable> {
        let structure = self.program.structure;
        Ok(match condition {
            Condition::Did(labels) => {
                let numbers = labels.iter().map(|label| label.index() + 1);
                Ranges::new(numbers, (0, structure.labels.len())).infix("did", &SYNTAX).apart()
            }
            Condition::Can(labels) => {
                let steps: Vec<String> = structure.steps_of(labels).map(|(id, _)| self.may(id)).collect();
                format!("({})", any_of(&steps))
            }
            Condition::Stuck => "stuck()".to_owned(),
            Condition::Terminated => "terminated()".to_owned(),
            Condition::At(counter, locations) => self.is_at(*counter, locations.iter().copied()).apart(),
            Condition::Holds(expression) => self.condition(expression),
            Condition::Count(terms, comparison, bound) => self.count(terms, *comparison, *bound)?,
            Condition::Constant(_) | Condition::Not(_) | Condition::And(_) | Condition::Or(_) => {
                infix(condition, &SYNTAX, None, &|atom| self.holds(atom))?
            }
        })
    }

    fn count(&self, terms: &[Term], comparison: Comparison, bound: u64) -> Result<String, NotWritable> {
        // All weights above the bound are equivalent.
        let cap = bound.saturating_add(1);
        let most = terms.iter().try_fold(0_u64, |sum, term| sum.checked_add(term.weight.min(cap)));
        let most = most.filter(|most| *most < u64::MAX).ok_or(NotWritable::Sum)?;
        // All bounds above the largest sum are equivalent.
        let bound = bound.min(most + 1);
        let suffix = if most < i32::MAX as u64 { "" } else { "ULL" };
        let parts = terms.iter().map(|term| {
            let is_at = self.is_at(term.counter, term.locations.iter().copied()).apart();
            format!("({is_at} ? {}{suffix} : 0{suffix})", term.weight.min(cap))
        });
        let parts: Vec<String> = parts.collect();
        let sum = if parts.is_empty() { format!("0{suffix}") } else { parts.join("\n        + ") };
        Ok(format!("({sum} {} {bound}{suffix})", comparison.symbol()))
    }
}
