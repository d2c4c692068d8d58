//! What is said of a system of agents before anything is decided: its name, its parameters, why it can't start.

use std::num::IntErrorKind;

use paramcheck_labs::ast::{Section, Variable};
use paramcheck_labs::model::System;
use paramcheck_labs::parser;
use paramcheck_text::diagnostic::codes::labs::meaning::{MISPLACED, NO_INITIAL_STATE, OUT_OF_RANGE};
use paramcheck_text::diagnostic::{Diagnostic, Label};
use paramcheck_text::source::{SourceFile, Span};
use paramcheck_verdict::labs::NoStart;

use crate::report::reading::plain;

/// What there are agents of: `2 Node, 3 Phil`.
pub fn spawned(system: &System) -> String {
    let kinds = system.kinds.iter().map(|kind| format!("{} {}", kind.agents.len(), kind.name));
    itertools::join(kinds, ", ")
}

/// The diagnostic that a function of C is called, which can't be carried out here.
pub fn foreign(system: &System) -> Option<Diagnostic> {
    let (name, place) = system.foreign()?;
    Some(foreign_call(name, place))
}

/// The same for a call of `name` at `place`.
pub fn foreign_call(name: &str, place: Option<Span>) -> Diagnostic {
    let message = format!("`${name}(…)` is a function of a C program, which is not here");
    let labels = place.map(|span| Label { span, text: "called here".to_owned() });
    let labels = labels.into_iter().collect();
    let diagnostic = Diagnostic { labels, ..plain(&MISPLACED, message) };
    diagnostic.help("write what it computes as an expression of LAbS")
}

/// The diagnostic that nothing can be decided.
pub fn no_start(source: &SourceFile, system: &System, reason: NoStart) -> Diagnostic {
    let sections = parser::parse(&source.text).file.sections;
    if let NoStart::OutOfRange(cell, value) = reason {
        let (agent, name) = system.cell_name(cell);
        let whose = agent.map(|agent| format!(" of {}", system.agent_name(agent))).unwrap_or_default();
        let message = format!("`{name}`{whose} starts with {value}, which leaves the range of numbers");
        let help =
            "give it another value, or numbers more bits with --int-bits 32; --wrap lets them wrap around";
        let kind = agent.map(|agent| system.kinds[system.agents[agent]].name.as_str());
        return match declared(&sections, kind, name.split('[').next().unwrap_or(&name)) {
            Some(span) => Diagnostic::new(&OUT_OF_RANGE, message, span, "").help(help),
            None => plain(&OUT_OF_RANGE, message).help(help),
        };
    }
    let assumed = sections.iter().find_map(|section| match section {
        Section::Assume(section) => Some(section.span),
        _ => None,
    });
    let word = |span: Span| Span::new(span.start, span.start + "assume".len());
    let help = match reason {
        NoStart::NoInitialState => "weaken the assumptions, or give the variables more initial values",
        NoStart::Assumption(_) => "say in the assumptions only what has a value",
        NoStart::OutOfRange(..) => "give the variables other initial values",
        NoStart::NotFound(_) => "give the variables fewer initial values, or leave out --simulate",
    };
    let message = match reason {
        NoStart::NotFound(_) => format!("no initial state was found: {reason}"),
        _ => format!("there is no initial state: {reason}"),
    };
    match assumed {
        Some(span) => Diagnostic::new(&NO_INITIAL_STATE, message, word(span), "").help(help),
        None => plain(&NO_INITIAL_STATE, message).help(help),
    }
}

/// Where a variable is declared, given by its name and the kind that has it.
fn declared(sections: &[Section], kind: Option<&str>, name: &str) -> Option<Span> {
    sections.iter().find_map(|section| {
        let variables: Vec<&Variable> = match section {
            Section::System(system) if kind.is_none() => {
                system.environment.iter().map(|one| &one.variable).collect()
            }
            Section::Agent(agent) if kind == Some(agent.name.text.as_str()) => {
                agent.interface.iter().map(|one| &one.variable).collect()
            }
            Section::Stigmergy(stigmergy) if kind.is_some() => {
                stigmergy.tuples.iter().flat_map(|tuple| &tuple.variables).collect()
            }
            _ => return None,
        };
        variables.iter().find(|one| one.name.text == name).map(|one| one.name.span)
    })
}

/// The name and value in a text such as `n=3`; `_n=3` is the same.
///
/// # Errors
/// What is wrong with it.
pub fn parse_parameter(text: &str) -> Result<(String, i64), String> {
    let Some((name, value)) = text.split_once('=') else {
        return Err("behind the file come values of parameters, as in n=3".to_owned());
    };
    let name = name.trim();
    let name = name.strip_prefix('_').unwrap_or(name);
    let is_name = name.starts_with(|first: char| first.is_ascii_lowercase())
        && name.chars().all(|one| one.is_ascii_alphanumeric() || one == '_');
    if !is_name {
        return Err("the name of a parameter begins with a small letter, as in n=3".to_owned());
    }
    match value.trim().parse::<i64>() {
        Ok(value) => Ok((name.to_owned(), value)),
        Err(error) if matches!(error.kind(), IntErrorKind::PosOverflow | IntErrorKind::NegOverflow) => {
            Err("the value has too many digits".to_owned())
        }
        Err(_) => Err("the value of a parameter is a whole number, as in n=3".to_owned()),
    }
}
