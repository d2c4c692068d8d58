//! Parses sections and their parts. The parser recovers after each part, so one error does not hide the next.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::declaration::{declarations, spawned, tuples};
use super::expression::{Context, Scope, condition};
use super::input::{
    Form, Input, LabsInput, PARTS, ParseResult, SECTIONS, defining, extra_separator, name, wrong_name,
    wrong_separator,
};
use super::process::{process, process_name};
use super::property::{assumption, property};
use crate::syntax::ast::{
    AgentSection, AssumeSection, CheckSection, Definition, Section, StigmergySection, SystemSection,
};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Symbol, TokenKind};

/// Parses one section. Returns `None` if it reported and skipped a stray token.
pub(crate) fn section(input: Input<'_>) -> ParseResult<'_, Option<Section>> {
    let start = input.peek().span;
    if let TokenKind::Symbol(Symbol::RightParen | Symbol::RightBrace | Symbol::RightBracket) = input.kind() {
        input.report(unmatched(input));
        return Ok((input.advance(), None));
    }
    if let TokenKind::Symbol(Symbol::Semicolon | Symbol::Comma) = input.kind() {
        input.report(extra_separator(input));
        return Ok((input.advance(), None));
    }
    let (input, word) = section_word(input)?;
    let (input, section) = match word {
        "system" => system(input, start)?,
        "stigmergy" => stigmergy(input, start)?,
        "agent" => agent(input, start)?,
        "assume" => {
            let (input, assumptions) = items(input, assumption)?;
            (input, Section::Assume(AssumeSection { span: input.span_from(start), assumptions }))
        }
        _ => {
            let (input, properties) = items(input, property)?;
            (input, Section::Check(CheckSection { span: input.span_from(start), properties }))
        }
    };
    Ok((input, Some(section)))
}

/// Parses the braces of a section that contains only one kind of item.
fn items<'a, T>(input: Input<'a>, item: fn(Input<'a>) -> ParseResult<'a, T>) -> ParseResult<'a, Vec<T>> {
    let mut items = Vec::new();
    let (input, ()) =
        parts(input, |input| added(&mut items, item(input).map(|(rest, item)| (rest, [item]))))?;
    Ok((input, items))
}

/// Appends the result of a parser to a list.
fn added<'a, T>(
    list: &mut Vec<T>,
    parsed: ParseResult<'a, impl IntoIterator<Item = T>>,
) -> ParseResult<'a, ()> {
    parsed.map(|(rest, items)| (rest, list.extend(items)))
}

/// Builds the diagnostic for an unmatched closing bracket.
fn unmatched(input: Input<'_>) -> Diagnostic {
    let message = format!("unmatched {}", input.found());
    input.diagnose(&codes::UNMATCHED_BRACKET, message, "no bracket is open here")
}

/// Parses the word that starts a section. A near miss is reported and then accepted.
fn section_word(input: Input<'_>) -> ParseResult<'_, &'static str> {
    let word = if input.kind() == TokenKind::Name { input.word() } else { "" };
    if let Some(exact) = SECTIONS.iter().find(|section| **section == word) {
        return Ok((input.advance(), exact));
    }
    let message =
        format!("expected `system`, `stigmergy`, `agent`, `assume` or `check`, found {}", input.found());
    let diagnostic = input.diagnose(&codes::UNKNOWN_PART, message, "expected a section");
    let near = nearest(word, SECTIONS).and_then(|near| SECTIONS.iter().find(|section| **section == near));
    match near {
        Some(near) => {
            input.report(diagnostic.help(suggestion(near)));
            Ok((input.advance(), near))
        }
        None if input.begins_part() => input.fail(
            diagnostic
                .help("either an earlier `}` closes the section too soon, or the section header is missing"),
        ),
        None => input.fail(diagnostic),
    }
}

/// Consumes the `{` of a section, or reports that it is missing.
fn opening(input: Input<'_>) -> ParseResult<'_, Span> {
    let span = input.peek().span;
    if input.at(Symbol::LeftBrace) {
        return Ok((input.advance(), span));
    }
    let diagnostic =
        input.missing(&codes::UNCLOSED_BRACKET, "{").help("enclose the contents of a section in braces");
    if input.kind() == TokenKind::Name {
        input.report(diagnostic);
        return Ok((input, input.gap()));
    }
    input.fail(diagnostic)
}

/// Parses the parts of a section, including the braces. After an error, it resumes at the next part.
fn parts<'a>(
    input: Input<'a>,
    mut part: impl FnMut(Input<'a>) -> ParseResult<'a, ()>,
) -> ParseResult<'a, ()> {
    let (mut input, open) = opening(input)?;
    while !input.is_at_end() && !input.at(Symbol::RightBrace) && !input.begins_section() {
        if let TokenKind::Symbol(Symbol::Semicolon | Symbol::Comma) = input.kind() {
            input.report(extra_separator(input));
            input = input.advance();
            continue;
        }
        let start = input;
        let result = match input.kind() {
            TokenKind::Symbol(Symbol::RightParen | Symbol::RightBracket) => input.fail(unmatched(input)),
            _ => part(input),
        };
        match result {
            Ok((rest, ())) => input = rest,
            Err(error) => input = next_part(start, start.recover(error)),
        }
    }
    input.close(open, Symbol::RightBrace)
}

/// Finds where to resume after an error at `at` in the part that begins at `start`: at the next part, the
/// next section, or the section's `}`.
fn next_part<'a>(start: Input<'a>, at: Input<'a>) -> Input<'a> {
    let mut input = start;
    let mut depth = 0_usize;
    loop {
        let is_past_error = input.position() >= at.position() && input.position() > start.position();
        if input.is_at_end() || is_past_error && (input.begins_part() || input.begins_section()) {
            return input;
        }
        if input.at(Symbol::LeftBrace) {
            depth += 1;
        } else if input.at(Symbol::RightBrace) {
            if depth == 0 && is_past_error {
                return input;
            }
            depth = depth.saturating_sub(1);
        }
        input = input.advance();
    }
}

/// Parses `system { … }` after its keyword.
fn system(input: Input<'_>, start: Span) -> ParseResult<'_, Section> {
    let mut section = SystemSection::default();
    let mut given = Given::default();
    let (input, ()) = parts(input, |input| {
        let (rest, word) = part_word(input, &["extern", "environment", "spawn"], &mut given)?;
        match word {
            "extern" => added(&mut section.externs, externs(rest)),
            "environment" => added(&mut section.environment, declarations(rest)),
            "spawn" => added(&mut section.spawn, spawned(rest)),
            _ => added(&mut section.definitions, definition(input)),
        }
    })?;
    Ok((input, Section::System(SystemSection { span: input.span_from(start), ..section })))
}

/// Parses `agent NAME { … }` after its keyword.
fn agent(input: Input<'_>, start: Span) -> ParseResult<'_, Section> {
    let (input, name) = name(input, Form::Uppercase, "an agent type")?;
    let mut section = AgentSection {
        span: start,
        name,
        interface: Vec::new(),
        stigmergies: Vec::new(),
        definitions: Vec::new(),
    };
    let mut given = Given::default();
    let (input, ()) = parts(input, |input| {
        let (rest, word) = part_word(input, &["interface", "stigmergies"], &mut given)?;
        match word {
            "interface" => added(&mut section.interface, declarations(rest)),
            "stigmergies" => added(&mut section.stigmergies, stigmergies(rest)),
            _ => added(&mut section.definitions, definition(input)),
        }
    })?;
    Ok((input, Section::Agent(AgentSection { span: input.span_from(start), ..section })))
}

/// Parses `stigmergy NAME { … }` after its keyword.
fn stigmergy(input: Input<'_>, start: Span) -> ParseResult<'_, Section> {
    let (input, name) = name(input, Form::Uppercase, "a stigmergy")?;
    let mut section = StigmergySection { span: start, name, link: None, tuples: Vec::new() };
    let mut given = Given::default();
    let (input, ()) = parts(input, |input| {
        let is_first = section.link.is_none() && input.is_ahead(1, Symbol::Colon);
        let is_link = input.at_word("link") && (input.is_ahead(1, Symbol::Equal) || is_first);
        if is_link || input.is_ahead(1, Symbol::Equal) && !input.at_form(Form::Lowercase) {
            let (rest, word) = part_word(input, &["link"], &mut given)?;
            if word.is_empty() {
                return input.fail(unknown_part(input, &["link"]));
            }
            let (rest, link) = condition(rest, Scope::new(Context::Pair))?;
            section.link = Some(link);
            return Ok((rest, ()));
        }
        added(&mut section.tuples, tuples(input))
    })?;
    Ok((input, Section::Stigmergy(StigmergySection { span: input.span_from(start), ..section })))
}

/// The parts of a section seen so far, with their spans.
#[derive(Default)]
struct Given(Vec<(&'static str, Span)>);

/// Parses the word that starts a part of a section, and the `=` after it. A near miss is reported and then
/// accepted. At a process definition, returns an empty word and consumes nothing.
fn part_word<'a>(
    input: Input<'a>,
    words: &[&'static str],
    given: &mut Given,
) -> ParseResult<'a, &'static str> {
    if !input.at_form(Form::Lowercase) {
        return Ok((input, ""));
    }
    let known = input.word();
    let span = input.peek().span;
    let word = match words.iter().find(|word| **word == known) {
        Some(word) => *word,
        None if !input.is_ahead(1, Symbol::Equal) && !input.is_ahead(1, Symbol::Colon) => {
            return input.fail(unknown_part(input, words));
        }
        None => match nearest(known, words.iter().copied()) {
            Some(near) => {
                input.report(unknown_part(input, words).help(suggestion(near)));
                words.iter().find(|word| **word == near).copied().unwrap_or("")
            }
            None if PARTS.contains(&known) || is_foreign(known) => {
                return input.fail(unknown_part(input, words));
            }
            // A definition whose name starts with a lowercase letter.
            None => return Ok((input, "")),
        },
    };
    if let Some((_, first)) = given.0.iter().find(|(earlier, _)| *earlier == word) {
        let message = format!("`{word}` is given twice");
        input.report(
            Diagnostic::new(&codes::PART_TWICE, message, span, "repeated here")
                .label(*first, "first occurrence here")
                .help("merge the two"),
        );
    }
    given.0.push((word, span));
    let help = format!("write `{word} = …`");
    let (rest, ()) = defining(input.advance(), Symbol::Equal, &[Symbol::Colon, Symbol::ToLocal], &help)?;
    Ok((rest, word))
}

/// Whether other languages use `word` for a part of a section.
fn is_foreign(word: &str) -> bool {
    ["attributes", "variables", "init", "state", "behavior_of", "agents"].contains(&word)
}

fn unknown_part(input: Input<'_>, words: &[&str]) -> Diagnostic {
    let listed: Vec<String> = words.iter().map(|word| format!("`{word} = …`")).collect();
    let listed = listed.join(", ");
    let message = format!("expected {listed} or a definition, found {}", input.found());
    let message = match words {
        ["link"] => format!("expected `link = …` or a variable, found {}", input.found()),
        _ => message,
    };
    let diagnostic = input.diagnose(&codes::UNKNOWN_PART, message, "");
    match input.word() {
        "attributes" | "variables" => diagnostic.help("declare attributes with `interface = …`"),
        word if PARTS.contains(&word) && !words.contains(&word) => {
            diagnostic.help(format!("`{word}` belongs to another section"))
        }
        _ => diagnostic,
    }
}

/// Parses `_n, _m`.
fn externs(mut input: Input<'_>) -> ParseResult<'_, Vec<Ident>> {
    let mut names = Vec::new();
    loop {
        let (rest, extern_name) = name(input, Form::Extern, "a parameter")?;
        names.push(extern_name);
        let next = rest.advance();
        let continues = next.kind() == TokenKind::Name && !next.begins_part();
        if rest.at(Symbol::Comma) {
            if !continues {
                rest.report(extra_separator(rest));
                return Ok((next, names));
            }
            input = next;
        } else if rest.at(Symbol::Semicolon) && continues {
            rest.report(wrong_separator(rest, ',', "parameters are separated by commas"));
            input = next;
        } else if rest.at_form(Form::Extern) {
            rest.report_missing_comma("parameters are separated by commas");
            input = rest;
        } else {
            return Ok((rest, names));
        }
    }
}

/// Parses `Left; Right`.
fn stigmergies(mut input: Input<'_>) -> ParseResult<'_, Vec<Ident>> {
    let mut names = Vec::new();
    loop {
        let (rest, stigmergy) = name(input, Form::Uppercase, "a stigmergy")?;
        names.push(stigmergy);
        let next = rest.advance();
        let continues = next.kind() == TokenKind::Name && !next.begins_part();
        if rest.at(Symbol::Semicolon) {
            if !continues {
                rest.report(extra_separator(rest));
                return Ok((next, names));
            }
            input = next;
        } else if rest.at(Symbol::Comma) && continues {
            rest.report(wrong_separator(rest, ';', "stigmergies are separated by semicolons: `Left; Right`"));
            input = next;
        } else {
            return Ok((rest, names));
        }
    }
}

/// Parses `NAME = process`.
fn definition(input: Input<'_>) -> ParseResult<'_, [Definition; 1]> {
    const HELP: &str = "a definition is written `NAME = …`";
    if input.kind() != TokenKind::Name {
        return input.expected("a definition `NAME = …`");
    }
    if !input.at_form(Form::Uppercase) {
        input.report(wrong_name(input, Form::Uppercase, "a process"));
    }
    let rest = input.advance();
    let name = process_name(input);
    let (rest, ()) = defining(rest, Symbol::Equal, &[Symbol::Colon, Symbol::ToLocal], HELP)?;
    let (rest, body) = process(rest, Scope::new(Context::Process))?;
    Ok((rest, [Definition { name, body }]))
}
