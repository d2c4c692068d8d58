//! The variables of a C program: declarations, initial values, arbitrary values and saved copies.

use std::fmt::Write as _;

use indoc::writedoc;
use paramcheck_base::index::Idx;
use paramcheck_program::expression::VariableId;
use paramcheck_program::notation::Notation;
use paramcheck_reference::Schedule;
use paramcheck_text::comment::{in_block, remark};

use super::{CHOICE, Mode, PICK, SAVES, Shape, Writer, function};

/// A variable that is part of the state.
pub(super) struct Cell {
    pub(super) name: String,
    /// The declarator. It is `None` for array elements after the first, which declares the whole array.
    declared: Option<String>,
    pub(super) kind: &'static str,
    /// The least value, if it differs from the type's minimum.
    least: Option<String>,
    /// The greatest value.
    greatest: String,
}

/// Returns the smallest unsigned type that holds `greatest`.
pub(super) fn unsigned(greatest: usize) -> &'static str {
    match greatest {
        0..=0xff => "unsigned char",
        0x100..=0xffff => "unsigned short",
        _ => "unsigned",
    }
}

impl Writer<'_> {
    fn cell(name: &str, greatest: usize) -> Cell {
        Cell {
            name: name.to_owned(),
            declared: Some(name.to_owned()),
            kind: unsigned(greatest),
            least: None,
            greatest: greatest.to_string(),
        }
    }

    /// The variables that make up the state.
    pub(super) fn places(&self) -> Vec<Cell> {
        let structure = self.program.structure;
        let mut cells: Vec<Cell> = structure
            .counters
            .iter()
            .zip(&self.counters)
            .map(|(counter, name)| Self::cell(name, counter.locations.len().saturating_sub(1)))
            .collect();
        cells.extend(structure.variables.enumerate().map(|(id, variable)| Cell {
            name: self.variables[id.index()].clone(),
            declared: self.declared(id),
            kind: self.width.name(),
            least: Some(self.width.literal(variable.least)),
            greatest: self.width.literal(variable.greatest),
        }));
        if self.program.is_round_robin() {
            cells.push(Self::cell("agent", structure.agents.len().saturating_sub(1)));
        }
        cells
    }

    /// Returns the declarator of a variable, or `None` for array elements after the first.
    fn declared(&self, variable: VariableId) -> Option<String> {
        let arrays = self.arrays.iter().zip(&self.program.structure.arrays);
        let mut found = arrays.filter_map(|(name, array)| Some((name, array, array.position(variable)?)));
        match found.next() {
            None => Some(self.variables[variable.index()].clone()),
            Some((name, array, 0)) => Some(format!("{name}[{}]", array.count)),
            Some(_) => None,
        }
    }

    /// Returns the auxiliary state: the last label, the saved state and the fairness flags.
    pub(super) fn memory(&self) -> Vec<Cell> {
        let mut cells = Vec::new();
        if self.needs.did {
            cells.push(Self::cell("did", self.program.structure.labels.len()));
        }
        if self.mode == Mode::Lasso {
            cells.push(Self::cell("is_saved", 1));
            cells.extend(self.places().into_iter().map(|cell| Cell {
                name: saved(&cell.name),
                declared: cell.declared.as_deref().map(saved),
                ..cell
            }));
            cells.extend(self.flags().map(|name| Self::cell(&name, 1)));
        }
        cells
    }

    /// Returns the fairness flags of all agents, which cover the steps since the state was saved.
    pub(super) fn flags(&self) -> impl Iterator<Item = String> + use<> {
        let kinds: &[&str] = match self.program.schedule {
            _ if self.mode != Mode::Lasso => &[],
            Schedule::WeaklyFair => &["acted", "idle"],
            Schedule::StronglyFair => &["acted", "able_in_loop"],
            Schedule::Any | Schedule::RoundRobin => &[],
        };
        let agents = self.program.structure.agents.len();
        kinds.iter().flat_map(move |kind| (0..agents).map(move |agent| format!("{kind}_{agent}")))
    }

    pub(super) fn state(&self, text: &mut String) {
        let structure = self.program.structure;
        for (agent, name) in structure.agents.iter().map(|agent| &agent.name).enumerate() {
            let _ = writeln!(text, "{}", remark(&format!("agent {agent}: {name}")));
        }

        for (id, counter) in structure.counters.enumerate() {
            let _ = write!(text, "\n/* locations of {}:\n", in_block(&counter.name));
            for (location, what) in counter.locations.enumerate() {
                let is_final = if what.is_final { " (final)" } else { "" };
                let _ = writeln!(text, " *   {} = {}{is_final}", location.index(), in_block(&what.name));
            }
            let kind = unsigned(counter.locations.len().saturating_sub(1));
            let _ = writeln!(text, " */\nstatic {kind} {};", self.counters[id]);
        }

        for (id, variable) in structure.variables.enumerate() {
            let what = format!("{}: from {} to {}", variable.name, variable.least, variable.greatest);
            let _ = writeln!(text, "\n{}", remark(&what));
            if let Some(declared) = self.declared(id) {
                let _ = writeln!(text, "static {} {declared};", self.width.name());
            }
        }

        let _ = writeln!(text, "\n/* the triple that is taken */\nstatic unsigned {CHOICE};");
        if self.needs.did {
            let kind = unsigned(structure.labels.len());
            text.push_str("/* the label number of the last step, plus 1; initially 0 */\n");
            let _ = writeln!(text, "static {kind} did;");
        }
        if self.program.is_round_robin() {
            let kind = unsigned(structure.agents.len().saturating_sub(1));
            let _ = writeln!(text, "/* the agent that has the turn */\nstatic {kind} agent;");
        }

        if self.mode == Mode::Lasso {
            let _ = writeln!(
                text,
                "\n/* 1 saves the state, unless one is already saved */\nstatic unsigned {SAVES};"
            );
            text.push_str("\n/* the saved state */\n");
            for cell in self.memory().iter().filter(|cell| cell.name != "did") {
                if let Some(declared) = &cell.declared {
                    let _ = writeln!(text, "static {} {declared};", cell.kind);
                }
            }
        }

        if let Some(steps) = self.remembered() {
            text.push_str("\n/* the previous states */\n");
            for cell in self.places().iter().chain(&self.memory()) {
                if let Some(declared) = &cell.declared {
                    let _ = writeln!(text, "static {} {}[{steps}];", cell.kind, past(declared));
                }
            }
        }
    }

    /// Returns the number of past states that the inductive step records, if any.
    pub(super) fn remembered(&self) -> Option<u32> {
        match self.options.shape {
            Shape::Step(steps) if steps > 1 && self.mode != Mode::Standalone => Some(steps),
            _ => None,
        }
    }

    /// Writes `init`, which sets the initial state and takes the start triples.
    pub(super) fn init(&self, text: &mut String) {
        let structure = self.program.structure;
        if self.is_step() {
            return self.any_state(text);
        }

        let mut body = String::new();
        for (name, counter) in self.counters.iter().zip(&structure.counters) {
            let what = &counter.locations[counter.initial].name;
            let _ = writeln!(body, "    {name} = {}; {}", counter.initial.index(), remark(what));
        }
        for (name, (id, variable)) in self.variables.iter().zip(structure.variables.enumerate()) {
            if let Some(only) = variable.initial.only() {
                let _ = writeln!(body, "    {name} = {};", self.width.literal(only));
            } else if let Some(first) = variable.initial.get(0) {
                let values = variable.initial.iter().map(|value| self.width.literal(value));
                let _ = write!(body, "{}", self.one_of(id, first, values));
            }
        }

        if self.needs.did {
            body.push_str("    did = 0;\n");
        }
        if self.program.is_round_robin() {
            body.push_str("    agent = 0;\n");
        }

        if let Some(assumption) = &structure.assumption {
            let allowed = format!("    return {};\n", self.condition(assumption));
            text.push_str("\n/* the assumption on initial values */");
            function(text, "int", "allowed", &allowed);
            match self.mode {
                Mode::Standalone => body = format!("    do {{\n{body}    }} while (!allowed());\n"),
                _ => body.push_str(&self.assume("allowed()")),
            }
        }

        body.push_str(&self.afterwards());
        function(text, "void", "init", &body);
    }

    /// Assigns one of `values`, which ascend from `first`. A `switch` makes this independent of the
    /// variable's type.
    fn one_of(&self, id: VariableId, first: i64, values: impl Iterator<Item = String>) -> String {
        let name = &self.variables[id.index()];
        let values: Vec<String> = values.collect();
        let count = values.len();
        let mut body = if self.mode == Mode::Standalone {
            format!("    switch (below({count})) {{\n")
        } else if matches!(self.options.shape, Shape::Base(_)) {
            let pick = format!("{PICK}{}", id.index());
            format!("    unsigned {pick} = {};\n    switch ({pick}) {{\n", self.any("unsigned"))
        } else {
            format!("    switch ({}) {{\n", self.any("unsigned"))
        };
        for (number, value) in values.iter().enumerate().skip(1) {
            let _ = writeln!(body, "    case {number}:\n        {name} = {value};\n        break;");
        }
        let _ = writeln!(
            body,
            "    default:\n        {name} = {};\n        break;\n    }}",
            self.width.literal(first)
        );
        body
    }

    /// Returns the statements that give `cells` any values in their ranges.
    pub(super) fn any_values(&self, cells: &[Cell]) -> String {
        let mut body = String::new();
        for cell in cells {
            let _ = writeln!(body, "    {} = {};", cell.name, self.any(cell.kind));
            if let Some(least) = &cell.least {
                body.push_str(&self.assume(&format!("{} >= {least}", cell.name)));
            }
            body.push_str(&self.assume(&format!("{} <= {}", cell.name, cell.greatest)));
        }
        body
    }

    /// Writes an `init` that picks any in-range state with no enabled start or join triple.
    fn any_state(&self, text: &mut String) {
        let mut body = self.any_values(&self.places()) + &self.any_values(&self.memory());
        for invariant in &self.program.structure.invariants {
            body.push_str(&self.assume(&self.condition(invariant)));
        }
        for (id, _) in self.program.structure.silent() {
            body.push_str(&self.assume(&format!("!{}()", self.triples[id][1])));
        }
        if self.program.is_round_robin() {
            body.push_str("    pass();\n");
        }
        function(text, "void", "init", &body);
    }

    /// Writes `remember` and `differs`, which record past states and compare with them.
    pub(super) fn past(&self, text: &mut String) {
        if self.remembered().is_none() {
            return;
        }
        let cells: Vec<Cell> = self.places().into_iter().chain(self.memory()).collect();
        let kept = cells.iter().map(|cell| format!("    {}[when] = {};\n", past(&cell.name), cell.name));
        let _ = writedoc! {text, "

            static void remember(unsigned when)
            {{
                (void)when;
            {}}}
        ", kept.collect::<String>()};
        let differences = cells.iter().map(|cell| format!("{} != {}[when]", cell.name, past(&cell.name)));
        let differences: Vec<String> = differences.collect();
        let differences = any_of(&differences);
        let _ = writedoc! {text, "

            static int differs(unsigned when)
            {{
                (void)when;
                return {differences};
            }}
        "};
    }
}

/// Returns the name of a variable's saved copy.
pub(super) fn saved(name: &str) -> String {
    format!("saved_{name}")
}

/// Returns the name of the array of a variable's past values.
fn past(name: &str) -> String {
    format!("past_{name}")
}

/// Prints a disjunction with one operand per line.
pub(super) fn any_of(parts: &[String]) -> String {
    if parts.is_empty() { "0".to_owned() } else { parts.join("\n        || ") }
}
