//! Rejects unguarded and unbounded recursion.
//!
//! The process rules are inductive, so unfolding the unguarded `P = P ++ a` would never end. The unbounded
//! `P = a; P; b` has infinitely many residual processes. Both are cycles in the call graph. In the first, no
//! step precedes any of the calls. In the second, at least one call is not in tail position.

use paramcheck_base::graph::components;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::syntax::ast::{File, Section};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{DefinitionId, Process, ProcessId, System};

/// A call in the body of a definition.
#[derive(Clone, Copy)]
struct Call {
    to: DefinitionId,
    at: Position,
}

/// The position of a subprocess in the body of a definition.
#[derive(Clone, Copy)]
struct Position {
    is_first: bool,
    is_last: bool,
}

/// Reports definitions with unguarded or unbounded recursion.
pub(super) fn check(file: &File, system: &System, diagnostics: &mut Vec<Diagnostic>) {
    let calls: IndexVec<DefinitionId, Vec<Call>> = system
        .definitions
        .iter()
        .map(|definition| {
            let mut calls = Vec::new();
            collect(system, definition.body, Position { is_first: true, is_last: true }, &mut calls);
            calls
        })
        .collect();
    // A call lies on a cycle if caller and callee are in the same strongly connected component.
    let in_front = cycles(&calls, |call| call.at.is_first);
    let any = cycles(&calls, |_| true);
    for (id, all) in calls.enumerate() {
        let returns = |component: &[u32], call: &Call| component[call.to.index()] == component[id.index()];
        if all.iter().any(|call| call.at.is_first && returns(&in_front, call)) {
            let what = "can call itself without taking a step";
            let help = "add a step before the recursive call";
            report(file, system, id, diagnostics, &codes::UNGUARDED_CALL, what, help);
        } else if all.iter().any(|call| !call.at.is_last && returns(&any, call)) {
            let what = "has a recursive call that is not in tail position";
            let help = "a process can call itself only at its end, and not inside `||`";
            report(file, system, id, diagnostics, &codes::UNBOUNDED_RECURSION, what, help);
        }
    }
}

/// Returns the strongly connected component of each definition, in the graph of the calls that satisfy
/// `wanted`.
fn cycles(calls: &IndexVec<DefinitionId, Vec<Call>>, wanted: impl Fn(&Call) -> bool) -> Vec<u32> {
    let targets = |all: &Vec<Call>| {
        let wanted = all.iter().filter(|call| wanted(call));
        wanted.filter_map(|call| u32::try_from(call.to.index()).ok()).collect()
    };
    let graph: Vec<Vec<u32>> = calls.iter().map(targets).collect();
    components(graph.len(), |node| &graph[node])
}

/// Appends the calls in `process`, which is at position `at`, to `calls`.
fn collect(system: &System, process: ProcessId, at: Position, calls: &mut Vec<Call>) {
    let Position { is_first, is_last } = at;
    match &system.processes[process] {
        Process::Call(to) => calls.push(Call { to: *to, at }),
        Process::Act(_) | Process::Nil => {}
        Process::Guarded { body, .. } => collect(system, *body, at, calls),
        Process::Choice(parts) | Process::Parallel(parts) | Process::Sequence(parts) => {
            for (position, part) in parts.iter().enumerate() {
                let at = match system.processes[process] {
                    Process::Choice(_) => at,
                    Process::Parallel(_) => Position { is_first, is_last: is_last && parts.len() == 1 },
                    _ => Position {
                        is_first: is_first && position == 0,
                        is_last: is_last && position + 1 == parts.len(),
                    },
                };
                collect(system, *part, at, calls);
            }
        }
    }
}

fn report(
    file: &File,
    system: &System,
    id: DefinitionId,
    diagnostics: &mut Vec<Diagnostic>,
    code: paramcheck_text::diagnostic::Code,
    what: &str,
    help: &str,
) {
    let definition = &system.definitions[id];
    let kind = &system.kinds[definition.kind].name;
    let of_kind = file.sections.iter().filter_map(|section| match section {
        Section::Agent(section) if section.name.text == *kind => Some(&section.definitions),
        _ => None,
    });
    let common = file.sections.iter().filter_map(|section| match section {
        Section::System(section) => Some(&section.definitions),
        _ => None,
    });
    let named = of_kind.chain(common).flatten().find(|tree| tree.name.text == definition.name);
    let span = named.map_or(Span::default(), |tree| tree.name.span);
    let message = format!("`{}` {what}", definition.name);
    diagnostics.push(Diagnostic::new(code, message, span, "").help(help));
}
