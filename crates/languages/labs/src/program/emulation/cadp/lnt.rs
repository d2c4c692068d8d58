//! Writes a system of agents as an LNT module.
//!
//! A state is a `Sys`. It holds the agents (attributes, copies, pending messages, ages and locations), the
//! environment and the shared variables. Each triple has a function that tests whether it is enabled, and
//! `MAIN` selects among the enabled triples.

use std::fmt::Write as _;

use indoc::{indoc, writedoc};
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_program::Structure;
use paramcheck_program::expression::bounds::{ANY, Bounds, hull};
use paramcheck_program::expression::{Operator, Reference, Variable, VariableId};
use paramcheck_program::notation::{Notation, Syntax, literal};
use paramcheck_program::triple::{CounterId, LocationId, Triple, TripleId};

use super::{cell, heading, undefined};
use crate::program::Unsupported;
use crate::program::emulation::cells::Place;
use crate::program::emulation::{AgentProgram, Goal, program};
use crate::semantics::step::Rules;
use crate::syntax::model::{AgentId, System};

const SYNTAX: Syntax = Syntax {
    not_operand: super::SYNTAX.not,
    binary: |operator, left, right| match operator {
        Operator::Divide => format!("quotient ({left}, {right})"),
        Operator::Remainder => format!("remains ({left}, {right})"),
        _ => (Syntax::INFIX.binary)(operator, left, right),
    },
    choice: |condition, then, otherwise| format!("ite ({condition}, {then}, {otherwise})"),
    ..super::SYNTAX
};

/// The width of `Int` and `Nat` without a pragma. SLiVER's templates rely on it.
const DEFAULT_BITS: u32 = 8;

/// The helper functions of every module: a conditional expression and total division.
const HELPERS: &str = "
function ite (c : Bool, a, b : Int) : Int is
  if c then return a else return b end if
end function

function quotient (a, b : Int) : Int is
  if b == 0 then return 0 else return a div b end if
end function

function remains (a, b : Int) : Int is
  if b == 0 then return 0 else return a rem b end if
end function
";

/// Translates the system to LNT. `text` is its source, which is quoted in comments.
///
/// # Errors
/// The system cannot be translated, or the budget is exhausted.
pub fn lnt(
    system: &System,
    text: &str,
    model: &str,
    rules: Rules,
    budget: &Budget,
) -> Result<String, Unsupported> {
    let emulation = program(system, text, rules, Goal::Fault, None, budget)?;
    let writer = Writer::new(system, &emulation, undefined(rules.width));
    let signals = format!(
        "signals:   ASSIGN !id !\"variable\" !value, DONE, FAULT (undefined is {})",
        writer.undefined
    );
    let mut text = heading(model, &signals, system, &rules, ["-- ", ""]);
    text.push_str("module AGENTS is\n");
    writer.pragmas(&mut text);
    writer.types(&mut text);
    text.push_str(HELPERS);
    writer.put(&mut text);
    writer.functions(&mut text);
    writer.settle(&mut text);
    writer.main(&mut text, budget)?;
    text.push_str("\nend module\n");
    Ok(text)
}

/// Returns the width of the smallest type in two's complement that has these bounds.
fn signed_bits((least, greatest): Bounds) -> u32 {
    1 + i64::BITS - greatest.max(!least).leading_zeros()
}

/// The address of a value in the state.
#[derive(Clone, Copy, Debug)]
enum Slot {
    /// In an agent: its id, the field and the position.
    Agent(usize, &'static str, usize),
    /// In the environment.
    Environment(usize),
    /// Shared: the turn or the fault flag.
    Shared(usize),
}

struct Writer<'a> {
    system: &'a System,
    own: &'a AgentProgram,
    slots: IndexVec<VariableId, Slot>,
    counters: IndexVec<CounterId, Slot>,
    /// For each variable, the cell that it represents.
    cells: Vec<Option<usize>>,
    /// The maximum length of each field.
    extents: [(&'static str, &'static str, usize); 5],
    environment: usize,
    shared: usize,
    undefined: i64,
}

impl<'a> Writer<'a> {
    fn new(system: &'a System, program: &'a AgentProgram, undefined: i64) -> Self {
        let structure = &program.structure;
        let mut cells = vec![None; structure.variables.len()];
        for (number, place) in program.cells.places.iter().enumerate() {
            if let Place::Variable { id, .. } = place {
                cells[id.index()] = Some(number);
            }
        }
        let mut extents = [
            ("iface", "Iface", 0),
            ("lstig", "Lstig", 0),
            ("pending", "Pending", 0),
            ("ages", "Ages", 0),
            ("places", "Places", 0),
        ];
        let agents = system.agents.len();
        let mut next = vec![[0usize; 5]; agents];
        let mut environment = 0;
        let mut shared = 0;
        let mut take = |agent: usize, field: usize| {
            let at = next[agent][field];
            next[agent][field] += 1;
            extents[field].2 = extents[field].2.max(at + 1);
            Slot::Agent(agent, extents[field].0, at)
        };
        let slot = |(id, variable): (VariableId, &Variable)| match (cells[id.index()], variable.agent) {
            (Some(number), Some(agent)) => {
                let name = system.cell_name(number).1;
                take(agent as usize, usize::from(system.is_stigmergic(&name)))
            }
            (Some(_), None) => {
                environment += 1;
                Slot::Environment(environment - 1)
            }
            // A rank can have only two values too, so ranks are distinguished from bits by name.
            (None, Some(agent)) => {
                take(agent as usize, if variable.name.contains("_rank_of_") { 3 } else { 2 })
            }
            (None, None) => {
                shared += 1;
                Slot::Shared(shared - 1)
            }
        };
        let slots = structure.variables.enumerate().map(slot).collect();
        let counters = structure.counters.iter().map(|counter| take(counter.agent as usize, 4)).collect();
        Writer { system, own: program, slots, counters, cells, extents, environment, shared, undefined }
    }

    fn structure(&self) -> &'a Structure {
        &self.own.structure
    }

    /// Widens `Int` and `Nat` to the numbers of the module. They get no more bits than necessary, because CADP enumerates
    /// `any Int`.
    fn pragmas(&self, text: &mut String) {
        let int_bits = signed_bits(self.integers());
        if int_bits > DEFAULT_BITS {
            let _ = writeln!(text, "!int_bits {int_bits}");
        }

        let lengths = self.extents.iter().map(|(_, _, length)| *length);
        let longest =
            lengths.fold(self.system.agents.len().max(self.environment).max(self.shared), usize::max);
        let nat_bits = usize::BITS - longest.leading_zeros();
        if nat_bits > DEFAULT_BITS {
            let _ = writeln!(text, "!nat_bits {nat_bits}");
        }
    }

    /// Returns bounds on every `Int` that the module stores, computes or signals.
    fn integers(&self) -> Bounds {
        let structure = self.structure();
        let mut all = (-1, self.system.agents.len() as i64);
        for counter in &structure.counters {
            all = hull(all, (0, counter.locations.len() as i64));
        }
        for variable in &structure.variables {
            all = hull(all, variable.bounds());
        }
        for array in &structure.arrays {
            all = hull(all, (0, array.count as i64));
        }

        for place in &self.own.cells.places {
            let signaled = match place {
                Place::Fixed(value) => value.unwrap_or(self.undefined),
                Place::Variable { undefined: Some(_), .. } => self.undefined,
                Place::Variable { undefined: None, .. } => continue,
            };
            all = hull(all, (signaled, signaled));
        }

        let mut expressions = Vec::from_iter(&structure.assumption);
        expressions.extend(structure.definitions.iter().map(|definition| &definition.value));
        for triple in &structure.triples {
            expressions.push(&triple.guard);
            expressions.extend(triple.assignments.iter().map(|assignment| &assignment.value));
        }
        for expression in expressions {
            all = hull(all, structure.estimate(expression).map_or(ANY, |estimate| estimate.extent));
        }
        all
    }

    fn types(&self, text: &mut String) {
        let agents = self.system.agents.len();
        let _ = writedoc! {text, "

            type ID is
              range 0 .. {} of Nat
              with ==, !=
            end type
        ", agents.max(1) - 1};
        let array = |text: &mut String, name: &str, count: usize, of: &str| {
            let _ = writedoc! {text, "

                type {name} is
                  array [0 .. {}] of {of}
                  with get, set
                end type
            ", count.max(1) - 1};
        };
        for (_, name, count) in self.extents {
            array(text, name, count, "Int");
        }
        let fields =
            itertools::join(self.extents.iter().map(|(field, name, _)| format!("{field} : {name}")), ", ");
        let _ = writedoc! {text, "

                type Agent is
                  agent (id : ID, {fields})
                  with get, set
                end type
            "};
        array(text, "Agents", agents, "Agent");
        array(text, "Env", self.environment, "Int");
        array(text, "Shared", self.shared, "Int");
        text.push_str(indoc! {"

                type Sys is
                  sys (agents : Agents, env : Env, shared : Shared)
                  with get, set
                end type
            "});
    }

    /// The functions that change one number of a state.
    fn put(&self, text: &mut String) {
        for (field, name, _) in self.extents {
            let _ = writedoc! {text, "

                function put_{field} (in out s : Sys, a, k : Nat, v : Int) is
                  var all : Agents, one : Agent, own : {name} in
                    all := s.agents;
                    one := all[a];
                    own := one.{field};
                    own[k] := v;
                    one := one.{{{field} -> own}};
                    all[a] := one;
                    s := s.{{agents -> all}}
                  end var
                end function
            "};
        }
        for (field, name) in [("env", "Env"), ("shared", "Shared")] {
            let _ = writedoc! {text, "

                function put_{field} (in out s : Sys, k : Nat, v : Int) is
                  var own : {name} in
                    own := s.{field};
                    own[k] := v;
                    s := s.{{{field} -> own}}
                  end var
                end function
            "};
        }
    }

    fn read(slot: Slot) -> String {
        match slot {
            Slot::Agent(agent, field, at) => format!("s.agents[{agent}].{field}[{at}]"),
            Slot::Environment(at) => format!("s.env[{at}]"),
            Slot::Shared(at) => format!("s.shared[{at}]"),
        }
    }

    fn write(slot: Slot, value: &str) -> String {
        match slot {
            Slot::Agent(agent, field, at) => format!("eval put_{field} (!?s, {agent}, {at}, {value})"),
            Slot::Environment(at) => format!("eval put_env (!?s, {at}, {value})"),
            Slot::Shared(at) => format!("eval put_shared (!?s, {at}, {value})"),
        }
    }

    /// The statement that moves a counter.
    fn goto(&self, counter: CounterId, location: LocationId) -> String {
        Self::write(self.counters[counter], &location.index().to_string())
    }

    /// Writes the definitions and the enabling condition of each triple.
    fn functions(&self, text: &mut String) {
        for (id, definition) in self.structure().definitions.enumerate() {
            let kind = if definition.value.is_condition() { "Bool" } else { "Int" };
            let value = self.meaning(&definition.value);
            let name = id.index();
            let _ = writedoc! {text, "

                    function def_{name} (s : Sys) : {kind} is
                      return {value}
                    end function
                "};
        }
        for (id, triple) in self.structure().triples.enumerate() {
            let _ = writedoc! {text, "

                function may_{} (s : Sys) : Bool is
                  return {}
                end function
            ", id.index(), self.may(triple)};
        }
    }

    fn may(&self, triple: &Triple) -> String {
        let mut parts: Vec<String> = triple
            .entry
            .iter()
            .map(|(counter, offer)| {
                let locations = self.structure().counters[*counter].locations.enumerate();
                let offering = locations.filter(|(_, location)| location.offers.contains(offer));
                let offering = offering.map(|(id, _)| id).collect();
                self.reference(&Reference::At(*counter, offering))
            })
            .collect();
        if !triple.guard.is_true() {
            parts.push(self.condition(&triple.guard));
        }
        if parts.is_empty() { "true".to_owned() } else { parts.join(" and ") }
    }

    /// Writes the function that joins terminated operands.
    fn settle(&self, text: &mut String) {
        text.push_str("\nfunction settle (in out s : Sys) is\n");
        let mut lines: Vec<String> = Vec::new();
        for (id, triple) in self.structure().silent() {
            let exit = triple.exit.iter().map(|(counter, location)| self.goto(*counter, *location));
            let exit = itertools::join(exit, "; ");
            lines.push(format!("  if may_{} (s) then {exit} end if", id.index()));
        }
        if lines.is_empty() {
            lines.push("  null".to_owned());
        }
        let _ = writeln!(text, "{}\nend function", lines.join(";\n"));
    }

    /// Returns the value of a variable as it is signaled: all variables use the same number for undefined.
    fn shown(&self, id: VariableId, value: &str) -> String {
        let place = self.cells[id.index()].map(|number| &self.own.cells.places[number]);
        match place {
            Some(Place::Variable { undefined: Some(marker), .. }) => {
                format!("ite ({value} == {}, {}, {value})", literal(*marker), literal(self.undefined))
            }
            _ => value.to_owned(),
        }
    }

    fn signal(&self, number: usize, value: &str) -> String {
        let (owner, name) = cell(self.system, number);
        format!("ASSIGN (!{}, !\"{name}\", !{value})", literal(owner))
    }

    fn main(&self, text: &mut String, budget: &Budget) -> Result<(), Unsupported> {
        let structure = self.structure();
        text.push_str(indoc! {"

                channel ASSIGNMENT is
                  (Int, String, Int)
                end channel

                process MAIN [ASSIGN : ASSIGNMENT, DONE, FAULT : none] is
                  var s : Sys, v : Int in
            "});
        let agent = |agent: AgentId| {
            let fields = self.extents.map(|(_, name, _)| format!("{name} (0)"));
            format!("agent (ID ({}), {})", agent.index(), fields.join(", "))
        };
        let agents = itertools::join(self.system.agents.indices().map(agent), ", ");
        let _ = writeln!(text, "    s := sys (Agents ({agents}), Env (0), Shared (0));");
        for (id, counter) in structure.counters.enumerate() {
            let _ = writeln!(text, "    {};", self.goto(id, counter.initial));
        }
        for (id, variable) in structure.variables.enumerate() {
            let value = if let Some(only) = variable.initial.only() {
                literal(only)
            } else {
                let any = itertools::join(
                    variable.initial.intervals().iter().map(|&(low, high)| {
                        format!("((v >= {}) and (v <= {}))", literal(low), literal(high))
                    }),
                    " or ",
                );
                let _ =
                    writeln!(text, "    v := any Int where {};", if any.is_empty() { "false" } else { &any });
                "v".to_owned()
            };
            let _ = writeln!(text, "    {};", Self::write(self.slots[id], &value));
        }
        let assumption =
            structure.assumption.as_ref().map_or("true".to_owned(), |assumption| self.condition(assumption));
        let _ = writeln!(text, "    only if {assumption} then");
        for (number, place) in self.own.cells.places.iter().enumerate() {
            let value = match place {
                Place::Fixed(value) => literal(value.unwrap_or(self.undefined)),
                Place::Variable { id, .. } => self.shown(*id, &Self::read(self.slots[*id])),
            };
            let _ = writeln!(text, "      {};", self.signal(number, &value));
        }
        text.push_str("      DONE;\n      loop\n        select\n");
        for (number, (id, triple)) in structure.steps().enumerate() {
            budget.check()?;
            if number > 0 {
                text.push_str("        []\n");
            }
            self.branch(id, triple, text);
        }
        if structure.steps().next().is_none() {
            text.push_str("          stop\n");
        }
        text.push_str(indoc! {"
                    end select
                  end loop
                end if
              end var
            end process
        "});
        Ok(())
    }

    /// Returns the statement that ends a step. With synchronous messages, it signals only when none is
    /// pending.
    fn done(&self) -> String {
        let mut none = Vec::new();
        if self.own.is_sync {
            let copies = self.own.shared.copies.iter().flatten();
            let bits = copies.flat_map(|copy| copy.confirm.into_iter().chain(copy.propagate));
            none.extend(bits.map(|bit| format!("({} == 0)", Self::read(self.slots[bit]))));
        }
        if none.is_empty() {
            "DONE".to_owned()
        } else {
            format!("if {} then DONE end if", none.join(" and "))
        }
    }

    /// Writes the branch of a triple: the assignments, then their signals, then `DONE`.
    fn branch(&self, id: TripleId, triple: &Triple, text: &mut String) {
        let structure = self.structure();
        let what = format!("{}, {}", structure.action_words(triple), structure.agent_words(triple));
        let _ = writeln!(text, "          -- {}", paramcheck_text::comment::one_line(&what));
        let _ = writeln!(text, "          only if may_{} (s) then", id.index());
        if matches!(self.own.meaning(id), Some((_, true))) {
            text.push_str("            FAULT;\n            stop\n          end if\n");
            return;
        }
        let assignments: Vec<_> = triple.assignments.iter().enumerate().collect();
        if !assignments.is_empty() {
            let names =
                itertools::join(assignments.iter().map(|(number, _)| format!("n{number}, o{number}")), ", ");
            let _ = writeln!(text, "            var {names} : Int in");
        }
        let mut lines: Vec<String> = Vec::new();
        for (number, one) in &assignments {
            lines.push(format!("n{number} := {}", self.number(&one.value)));
            lines.push(format!("o{number} := {}", Self::read(self.slots[one.variable])));
        }
        for (number, one) in &assignments {
            lines.push(Self::write(self.slots[one.variable], &format!("n{number}")));
        }
        lines.extend(triple.exit.iter().map(|(counter, location)| self.goto(*counter, *location)));
        lines.push("eval settle (!?s)".to_owned());
        for (number, one) in &assignments {
            if let Some(cell) = self.cells[one.variable.index()] {
                let value = self.shown(one.variable, &format!("n{number}"));
                lines.push(format!("if n{number} != o{number} then {} end if", self.signal(cell, &value)));
            }
        }
        lines.push(self.done());
        let indent = if assignments.is_empty() { "            " } else { "              " };
        let _ = writeln!(text, "{indent}{}", lines.join(&format!(";\n{indent}")));
        if !assignments.is_empty() {
            text.push_str("            end var\n");
        }
        text.push_str("          end if\n");
    }
}

impl Notation for Writer<'_> {
    fn syntax(&self) -> &Syntax {
        &SYNTAX
    }

    fn reference(&self, reference: &Reference) -> String {
        match reference {
            Reference::Variable(id) => Self::read(self.slots[*id]),
            Reference::Element(array, index) => {
                let index = self.number(index);
                let elements =
                    self.structure().arrays[*array].variables().map(|id| Self::read(self.slots[id]));
                SYNTAX.select(elements.chain([literal(0)]), |position| format!("{index} == {position}"))
            }
            Reference::At(_, locations) if locations.is_empty() => "false".to_owned(),
            Reference::At(counter, locations) => {
                let place = Self::read(self.counters[*counter]);
                let parts = locations.iter().map(|location| format!("({place} == {})", location.index()));
                format!("({})", itertools::join(parts, " or "))
            }
            Reference::Defined(id) | Reference::Truth(id) => format!("def_{} (s)", id.index()),
        }
    }
}
