//! The C functions for triples and for scheduling: start and join triples, turns and choices.

use std::fmt::Write as _;

use indoc::{formatdoc, writedoc};
use paramcheck_base::index::Idx;
use paramcheck_program::expression::Assignment;
use paramcheck_program::notation::Notation;
use paramcheck_program::triple::{Cases, CounterId, LocationId, OfferId, Triple, TripleId};
use paramcheck_text::comment::{in_block, remark};

use super::expression::SYNTAX;
use super::state::{any_of, unsigned};
use super::{CHOICE, Mode, Writer, function};
use crate::writers::condition::data_guard;
use crate::writers::{Infix, NotWritable, Ranges};

impl Writer<'_> {
    /// The functions for definitions.
    pub(super) fn meanings(&self, text: &mut String) {
        for (name, definition) in self.definitions.iter().zip(&self.program.structure.definitions) {
            let kind = if definition.value.is_condition() { "int" } else { self.width.name() };
            function(text, kind, name, &format!("    return {};\n", self.meaning(&definition.value)));
        }
    }

    /// The functions for entry conditions that take more than one comparison.
    pub(super) fn offers(&self, text: &mut String) {
        for (&(counter, offer), name) in &self.offers.names {
            let body = format!("    return {};\n", self.offering(counter, offer).text);
            function(text, "int", name, &body);
        }
    }

    fn offering(&self, counter: CounterId, offer: OfferId) -> Infix {
        self.offers.of(counter, offer).infix(&self.counters[counter], &SYNTAX)
    }

    pub(super) fn triples(&self, text: &mut String) -> Result<(), NotWritable> {
        for (id, triple) in self.program.structure.triples.enumerate() {
            self.budget.check()?;
            let [name, may] = &self.triples[id];
            let _ = write!(text, "\n{}", self.explanation(id, triple));
            let mut conditions: Vec<String> = triple
                .entry
                .iter()
                .map(|&(counter, offer)| match self.offers.names.get(&(counter, offer)) {
                    Some(function) => format!("{function}()"),
                    None => self.offering(counter, offer).apart(),
                })
                .collect();
            conditions.extend(data_guard(self, self.program.structure, triple, |value, bounds, variable| {
                let low = (bounds.0 < variable.least)
                    .then(|| format!("{value} >= {}", self.literal(variable.least)));
                let high = bounds.1 > variable.greatest;
                low.into_iter()
                    .chain(high.then(|| format!("{value} <= {}", self.literal(variable.greatest))))
                    .collect()
            }));
            let conditions = if conditions.is_empty() { "1".to_owned() } else { conditions.join(" && ") };
            let _ = writedoc! {text, "
                static int {may}(void)
                {{
                    return {conditions};
                }}
            "};
            function(text, "void", name, &self.body(id, triple));
        }
        Ok(())
    }

    /// Describes a triple in a comment: its action, participants, entry and exit.
    fn explanation(&self, id: TripleId, triple: &Triple) -> String {
        let structure = self.program.structure;
        let entry = triple.entry.iter().map(|(counter, offer)| {
            let first =
                self.offers.of(*counter, *offer).ranges.first().map(|(first, _)| LocationId::new(*first));
            let from = first.and_then(|first| structure.counters[*counter].locations.get(first));
            // One location is enough to orient the reader; the condition lists them all.
            in_block(&format!(
                "{} offers {} (as at {})",
                structure.counters[*counter].name,
                offer.0,
                from.map_or("", |location| &location.name)
            ))
        });

        let exit = triple.exit.iter().map(|(counter, location)| {
            let counter = &structure.counters[*counter];
            let to = &counter.locations[*location].name;
            in_block(&format!("{} at {to}", counter.name))
        });
        let by_cases = triple.cases.iter().map(|cases| &structure.counters[cases.counter].name);
        let exit = exit.chain(by_cases.map(|name| in_block(&format!("{name} depending on its location"))));

        let agents = in_block(&structure.agent_words(triple));
        let text = formatdoc! {"
            {}: {}{}{agents}
             *   entry: {}
             *   exit:  {}", id.index(), in_block(&structure.action_words(triple)), if agents.is_empty() { "" } else { ", by " }, itertools::join(entry, "; "), itertools::join(exit, "; ")};
        format!("/* {} */\n", text)
    }

    /// Returns the statements that execute a triple.
    fn body(&self, id: TripleId, triple: &Triple) -> String {
        let structure = self.program.structure;
        let mut body = String::new();
        if let Some(label) = triple.label() {
            body.push_str(&self.assume(&format!("{}()", self.triples[id][1])));
            if let Some(turn) = self.turn(triple) {
                body.push_str(&self.assume(&turn.text));
            }
            if self.needs.did {
                let what = remark(&structure.labels[label]);
                let _ = writeln!(body, "    did = {}; {what}", label.index() + 1);
            }
        }

        // Assignments are simultaneous, so all values are computed before any is stored.
        let new = |assignment: &Assignment| self.number(&assignment.value);
        match &triple.assignments[..] {
            [] => {}
            [only] => {
                let _ = writeln!(body, "    {} = {};", self.variables[only.variable.index()], new(only));
            }
            several => {
                body.push_str("    {\n");
                for (number, assignment) in several.iter().enumerate() {
                    let kind = self.width.name();
                    let _ = writeln!(body, "        const {kind} new_{number} = {};", new(assignment));
                }
                for (number, assignment) in several.iter().enumerate() {
                    let _ = writeln!(
                        body,
                        "        {} = new_{number};",
                        self.variables[assignment.variable.index()]
                    );
                }
                body.push_str("    }\n");
            }
        }

        for (counter, location) in &triple.exit {
            let _ = writeln!(body, "    {} = {};", self.counters[*counter], location.index());
        }
        for cases in &triple.cases {
            self.cases(cases, &mut body);
        }

        if self.mode == Mode::Lasso && self.program.is_fair() && triple.label().is_some() {
            for agent in &triple.agents {
                let _ = writeln!(body, "    acted_{agent} = 1;");
            }
        }
        if self.has_turn(triple) {
            let agents = structure.agents.len();
            let kind = unsigned(agents - 1);
            let last = agents - 1;
            let _ = match last {
                0 => writeln!(body, "    agent = 0;"),
                _ => writeln!(body, "    agent = ({kind})(agent == {last} ? 0 : agent + 1);"),
            };
        }
        body
    }

    /// Writes the move of a counter that depends on its current location.
    fn cases(&self, cases: &Cases, body: &mut String) {
        let name = &self.counters[cases.counter];
        let _ = writeln!(body, "    switch ({name}) {{");
        for (from, to) in &cases.targets {
            let _ = writeln!(body, "    case {}:\n        {name} = {};", from.index(), to[0].index());
            // In a simulation, this makes all outcomes equally likely.
            for (count, other) in (2..).zip(&to[1..]) {
                let _ = writeln!(body, "        if ({} % {count} == 0) {{", self.any("unsigned"));
                let _ = writeln!(body, "            {name} = {};\n        }}", other.index());
            }
            body.push_str("        break;\n");
        }
        body.push_str("    default:\n        break;\n    }\n");
    }

    /// Whether the turn decides if a triple may be taken.
    pub(super) fn has_turn(&self, triple: &Triple) -> bool {
        self.program.is_round_robin() && triple.label().is_some() && !triple.agents.is_empty()
    }

    /// Start and join triples.
    pub(super) fn settle(&self, text: &mut String) {
        let mut body = String::new();
        for (id, _) in self.program.structure.silent() {
            let [name, may] = &self.triples[id];
            let _ = writeln!(body, "    if ({may}()) {{\n        {name}();\n    }}");
        }
        if !body.is_empty() {
            text.push_str("\n/* start and join triples have priority, and are not steps */");
            function(text, "void", "settle", &body);
        }
    }

    /// Returns the calls that follow each step and the initialization.
    pub(super) fn afterwards(&self) -> String {
        let mut body = String::new();
        if self.program.structure.silent().next().is_some() {
            body.push_str("    settle();\n");
        }
        if self.program.is_round_robin() {
            body.push_str("    pass();\n");
        }
        body
    }

    /// Whether each agent can act, and the passing of turns.
    pub(super) fn turns(&self, text: &mut String) {
        let structure = self.program.structure;
        let is_round_robin = self.program.is_round_robin();
        let needs_fairness = self.program.is_fair() && self.mode == Mode::Lasso;
        if !(is_round_robin || needs_fairness) {
            return;
        }

        for (agent, steps) in structure.steps_by_agent().into_iter().enumerate() {
            let calls: Vec<String> =
                steps.into_iter().map(|id| format!("{}()", self.triples[id][1])).collect();
            let _ =
                write!(text, "\n{}", remark(&format!("whether {} can act", structure.agents[agent].name)));
            function(text, "int", &format!("able_{agent}"), &format!("    return {};\n", any_of(&calls)));
        }

        if !is_round_robin {
            return;
        }

        let mut body = String::new();
        for agent in 0..structure.agents.len() {
            let _ = writeln!(body, "    const int can_{agent} = able_{agent}();");
        }
        let give = |agent: usize| format!("        agent = {agent};\n        return;\n    }}\n");
        for agent in 0..structure.agents.len() {
            let _ = write!(body, "    if (can_{agent} && agent <= {agent}) {{\n{}", give(agent));
        }
        for agent in 0..structure.agents.len() {
            let _ = write!(body, "    if (can_{agent}) {{\n{}", give(agent));
        }

        text.push_str("\n/* disabled agents pass the turn */");
        function(text, "void", "pass", &body);
    }

    /// The condition that an agent of a triple has the turn, unless that always holds.
    fn turn(&self, triple: &Triple) -> Option<Infix> {
        let turn = Ranges::agents(self.program.structure, triple).infix("agent", &SYNTAX);
        (self.has_turn(triple) && turn.text != "1").then_some(turn)
    }

    /// The condition that a step is enabled and the scheduler allows it.
    pub(super) fn may(&self, id: TripleId) -> String {
        let may = format!("{}()", self.triples[id][1]);
        match self.turn(&self.program.structure.triples[id]) {
            Some(turn) => format!("({may} && {})", turn.apart()),
            None => may,
        }
    }

    /// Writes `next`, which chooses a triple.
    pub(super) fn choose(&self, text: &mut String) {
        let structure = self.program.structure;
        match self.mode {
            Mode::Standalone => self.random_choice(text),
            Mode::Never | Mode::Lasso => {
                let body = format!("    {CHOICE} = {};\n", self.any("unsigned"));
                function(text, "void", "next", &body);
            }
            Mode::Termination => {
                let mut may = format!("    switch ({CHOICE}) {{\n");
                let mut first = String::new();
                for (id, _) in structure.steps() {
                    let number = id.index();
                    let _ = writeln!(may, "    case {number}:\n        return {};", self.may(id));
                    let _ = writeln!(first, "    if ({}) {{\n        return {number};\n    }}", self.may(id));
                }
                may.push_str("    default:\n        return 0;\n    }\n");
                first.push_str("    return 0;\n");
                function(text, "int", "may", &may);
                function(text, "unsigned", "first", &first);
                text.push_str("\n/* a disabled choice is replaced by the first enabled step */");
                let body = format!(
                    "    {CHOICE} = {};\n    if (!may()) {{\n        {CHOICE} = first();\n    }}\n",
                    self.any("unsigned")
                );
                function(text, "void", "next", &body);
            }
        }
    }

    /// Writes `step`, which executes the chosen triple.
    pub(super) fn step(&self, text: &mut String) {
        let mut body = format!("    switch ({CHOICE}) {{\n");
        for (id, _) in self.program.structure.steps() {
            let _ = writeln!(
                body,
                "    case {}:\n        {}();\n        break;",
                id.index(),
                self.triples[id][0]
            );
        }
        body.push_str("    default:\n");
        body.push_str(&self.assume("0").replace("    ", "        "));
        body.push_str("        break;\n    }\n");
        body.push_str(&self.afterwards());
        function(text, "void", "step", &body);
    }
}
