//! A property in MCL: fixpoints whose parameters are the values that its formula depends on.

use std::collections::BTreeMap;

use indoc::formatdoc;
use paramcheck_base::index::Idx;
use paramcheck_program::Structure;
use paramcheck_program::expression::define::Definitions;
use paramcheck_program::expression::{Array, Expression, Operator, Reference, VariableId};
use paramcheck_program::notation::{Notation, Syntax, literal};

use super::{cell, heading, undefined};
use crate::program::Unsupported;
use crate::program::compile::Compiler;
use crate::program::emulation::act::of_store;
use crate::program::emulation::cells::Cells;
use crate::program::values::Values;
use crate::semantics::step::Rules;
use crate::syntax::model::{Modality, Property, System};

const SYNTAX: Syntax = Syntax {
    not_operand: |condition| format!("(not {condition})"),
    minus: |number| format!("(- {number})"),
    binary: |operator, left, right| {
        let sign = match operator {
            Operator::Equal => "=",
            Operator::Divide => "div",
            // It has the sign of the dividend, as in LNT.
            Operator::Remainder => "rem",
            _ => operator.symbol(),
        };
        format!("({left} {sign} {right})")
    },
    ..super::SYNTAX
};

/// Translates the property to MCL.
///
/// # Errors
/// The property has a scope, is an LTL formula, is too large or calls a C function.
pub fn mcl(system: &System, model: &str, property: &Property, rules: Rules) -> Result<String, Unsupported> {
    let (low, high) = rules.width.bounds();
    // No value analysis is used here, so undefined is the minimum integer minus one.
    let any = Values::between(low, high).or_undefined(true);
    let mut structure = Structure::default();
    let cells = Cells::new(system, &vec![any; system.initial.len()], &mut structure);
    let mut compiler = Compiler::new(system, rules.width);
    let code = compiler.formula(&property.formula);
    compiler.check(Unsupported::Formula)?;
    let formula = of_store(&code, &cells, rules.width, &mut Definitions::inlined())?.is_true();
    let what = format!("property:  {} (undefined is {})", property.name, undefined(rules.width));
    let text = heading(model, &what, system, &rules, ["(* ", " *)"]);
    let predicate = Writer { arrays: &structure.arrays }.condition(&formula);
    let mut variables = Vec::new();
    formula.visit(&mut |part| match part {
        Expression::Atom(Reference::Variable(id)) => variables.push(*id),
        Expression::Atom(Reference::Element(array, _)) => {
            variables.extend(structure.arrays[*array].variables())
        }
        _ => {}
    });
    // The variables are the cells, in their order.
    let used: Used = variables.into_iter().map(|id| (id, cell(system, id.index()))).collect();
    let body = match &property.modality {
        Modality::Scope { .. } => return Err(Unsupported::Scope),
        Modality::Ltl(_) => return Err(Unsupported::Temporal),
        Modality::Always => invariant(&used, |next| format!("({predicate} and {next})")),
        Modality::FairlyInfinite => {
            invariant(&used, |next| format!("({} and {next})", reach(&used, &predicate)))
        }
        Modality::Fairly => {
            invariant(&used, |next| format!("({predicate} or ({} and {next}))", reach(&used, &predicate)))
        }
        Modality::Eventually { .. } => inevitable(&used, &predicate),
    };
    // A run ends at a runtime error, which would otherwise hide all later violations.
    Ok(format!(
        "{text}(* TRUE means that the property holds, and that no step has a runtime error. *)\n[true* . FAULT] false and\n{body}"
    ))
}

/// The values that a formula depends on: the owner and the name of each variable.
type Used = BTreeMap<VariableId, (i64, String)>;

/// The parameter of a fixpoint that holds the value of a variable.
fn parameter(id: VariableId) -> String {
    format!("x{}", id.index())
}

/// `(x0:Int := 0, …)`, with the values of `initial`.
fn bound(used: &Used, initial: impl Fn(&str) -> String) -> String {
    if used.is_empty() {
        return String::new();
    }
    let all = used.keys().map(|id| parameter(*id)).map(|name| format!("{name}:Int := {}", initial(&name)));
    format!(" ({})", itertools::join(all, ", "))
}

/// Returns the call `Name (x0, v, x2)`, with `v` in place of the `changed` variable.
fn call(name: &str, used: &Used, changed: Option<VariableId>) -> String {
    if used.is_empty() {
        return name.to_owned();
    }
    let value = |id: &VariableId| if Some(*id) == changed { "v".to_owned() } else { parameter(*id) };
    format!("{name} ({})", itertools::join(used.keys().map(value), ", "))
}

fn signal(owner: i64, name: &str, value: &str) -> String {
    format!("{{ASSIGN !{} !\"{name}\" {value}}}", literal(owner))
}

/// Matches any action that neither assigns a relevant variable nor ends a step.
fn other(used: &Used) -> String {
    let mut parts: Vec<String> =
        used.values().map(|(owner, name)| signal(*owner, name, "?any of Int")).collect();
    parts.push("DONE".to_owned());
    format!("not ({})", parts.join(" or "))
}

/// Combines the recursive calls for all actions with a modality and a connective.
fn follow(name: &str, used: &Used, [open, close]: [&str; 2], connective: &str, at_done: &str) -> String {
    let mut parts: Vec<String> = used
        .iter()
        .map(|(id, (owner, variable))| {
            format!("{open}{}{close} {}", signal(*owner, variable, "?v:Int"), call(name, used, Some(*id)))
        })
        .collect();
    parts.push(format!("{open}{}{close} {}", other(used), call(name, used, None)));
    parts.push(format!("{open}DONE{close} {at_done}"));
    parts.join(&format!("\n  {connective} "))
}

/// A greatest fixpoint. `at_done` builds the formula that must hold at every `DONE` from the recursive call.
fn invariant(used: &Used, at_done: impl Fn(&str) -> String) -> String {
    let body = follow("Inv", used, ["[", "]"], "and", &at_done(&call("Inv", used, None)));
    formatdoc! {"
        nu Inv{} . (
          {body}
        )
    ", bound(used, |_| "0".to_owned())}
}

/// The formula stating that the predicate holds now or at some reachable `DONE`.
fn reach(used: &Used, predicate: &str) -> String {
    let at_done = format!("({predicate} or {})", call("R", used, None));
    let body = follow("R", used, ["<", ">"], "or", &at_done);
    formatdoc! {"
        ({predicate} or mu R{} . (
          {body}
        ))", bound(used, str::to_owned)}
}

/// On every run there is a `DONE` at which the predicate holds.
fn inevitable(used: &Used, predicate: &str) -> String {
    let at_done = format!("({predicate} or {})", call("F", used, None));
    let body = follow("F", used, ["[", "]"], "and", &at_done);
    formatdoc! {"
        mu F{} . (
          <true> true
          and {body}
        )
    ", bound(used, |_| "0".to_owned())}
}

/// The printer of predicates. MCL has no conditional numbers, so a comparison is split into cases.
struct Writer<'a> {
    arrays: &'a [Array],
}

impl Writer<'_> {
    /// The condition `test` of a number, with one copy of `test` for each case of the number.
    fn by_cases(&self, number: &Expression, test: &dyn Fn(&str) -> String) -> String {
        match number {
            _ if has_one_case(number) => test(&self.number(number)),
            Expression::Known(.., inner) => self.by_cases(inner, test),
            Expression::Negate(inner) => self.by_cases(inner, &|inner| test(&(SYNTAX.minus)(inner))),
            Expression::If(parts) => SYNTAX.by_case(
                self.condition(&parts[0]),
                self.by_cases(&parts[1], test),
                self.by_cases(&parts[2], test),
            ),
            Expression::Atom(Reference::Element(array, index)) => {
                let elements: Vec<VariableId> = self.arrays[*array].variables().collect();
                elements.iter().enumerate().rfold(test("0"), |rest, (position, id)| {
                    let is_selected = self.by_cases(index, &|index| format!("({index} = {position})"));
                    SYNTAX.by_case(is_selected, test(&parameter(*id)), rest)
                })
            }
            Expression::Binary(operator, both) if !operator.is_condition() => {
                self.applied(*operator, both, test)
            }
            _ => SYNTAX.by_case(self.condition(number), test("1"), test("0")),
        }
    }

    /// Like [`Writer::by_cases`], for the result of an operator.
    fn applied(&self, operator: Operator, both: &[Expression; 2], test: &dyn Fn(&str) -> String) -> String {
        self.by_cases(&both[0], &|left| {
            self.by_cases(&both[1], &|right| test(&(SYNTAX.binary)(operator, left, right)))
        })
    }
}

/// Whether a number involves no condition and no array.
fn has_one_case(number: &Expression) -> bool {
    match number {
        Expression::Constant(_) | Expression::Nothing | Expression::Atom(Reference::Variable(_)) => true,
        Expression::If(_) | Expression::Atom(_) => false,
        _ => !number.is_condition() && number.operands().iter().all(has_one_case),
    }
}

impl Notation for Writer<'_> {
    fn syntax(&self) -> &Syntax {
        &SYNTAX
    }

    fn reference(&self, reference: &Reference) -> String {
        match reference {
            Reference::Variable(id) => parameter(*id),
            _ => unreachable!("elements are split into cases, and there are no definitions or counters"),
        }
    }

    fn comparison(&self, operator: Operator, both: &[Expression; 2]) -> String {
        self.applied(operator, both, &str::to_owned)
    }

    fn is_nonzero(&self, number: &Expression) -> String {
        self.by_cases(number, &|number| format!("({number} <> 0)"))
    }
}
