//! Checks recursion: every cycle of constants must be guarded, and every reference on a cycle must be in tail
//! position.
//!
//! A reference is guarded if it follows an action, or follows a `;` whose left operand is not initially
//! terminated. Recursion outside tail position would need unboundedly many program counters, and unguarded
//! recursion does not determine a first step. Choreographies allow no recursion at all.

use std::convert::Infallible;
use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::graph::components;
use paramcheck_base::index::Idx;
use paramcheck_reference::tree::Tree;
use paramcheck_text::diagnostic::{Code, Diagnostic};

use super::report::Report;
use super::terms::{Construct, Reference, Terms};
use crate::syntax::Language;
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{ConstantId, terminated};

/// Reports the cycles that are not allowed, at most one per strongly connected component.
pub(crate) fn check(terms: &Terms, language: Language, report: &mut Report) {
    let cycles = Cycles::of(terms, terms.references.iter());
    let within: Vec<&Reference> =
        terms.references.iter().filter(|reference| cycles.contains(reference)).collect();

    let mut is_reported = vec![false; terms.constants.len()];
    let mut once = |reference: &Reference| {
        let component = cycles.component[reference.to.index()] as usize;
        !std::mem::replace(&mut is_reported[component], true)
    };

    if language == Language::Chor {
        for reference in within.iter().filter(|reference| once(reference)) {
            let help = "use a loop, `*(P)`, to repeat part of a choreography";
            report.push(diagnostic(
                terms,
                &cycles,
                reference,
                &codes::RECURSION_IN_CHOREOGRAPHY,
                "recursion",
                help,
            ));
        }
        return;
    }

    for reference in &within {
        let Some((construct, span)) = reference.context.construct else { continue };
        if !once(reference) {
            continue;
        }
        let (code, what, label, help) = named(construct);
        report.push(diagnostic(terms, &cycles, reference, code, what, help).label(span, label));
    }

    let has_terminated = terminated(&terms.arena.terms.iter().cloned().collect(), &terms.constants);
    let mut is_passed = vec![false; terms.guards.len()];
    for (position, guard) in terms.guards.iter().enumerate() {
        is_passed[position] =
            has_terminated[guard.left] && guard.before.is_none_or(|before| is_passed[before]);
    }

    let is_unguarded = |reference: &&Reference| {
        let context = reference.context;
        !context.is_prefixed && context.guard.is_none_or(|guard| is_passed[guard])
    };
    let unguarded: Vec<&Reference> = within.iter().copied().filter(is_unguarded).collect();
    let cycles = Cycles::of(terms, unguarded.iter().copied());
    for reference in &unguarded {
        if cycles.contains(reference) && once(reference) {
            let help = "a process must perform an action before each recursive call";
            let code = &codes::UNGUARDED_RECURSION;
            report.push(diagnostic(terms, &cycles, reference, code, "unguarded recursion", help));
        }
    }
}

fn named(construct: Construct) -> (Code, &'static str, &'static str, &'static str) {
    match construct {
        Construct::Parallel => (
            &codes::RECURSION_THROUGH_PARALLEL,
            "recursion through a parallel composition",
            "inside this parallel composition",
            "move the recursion into a separate definition, and use that as an operand",
        ),
        Construct::Copies => (
            &codes::RECURSION_THROUGH_PARALLEL,
            "recursion through copies",
            "copied here",
            "apply `^` where the process is used, not in its definition",
        ),
        Construct::LeftOfSequence => (
            &codes::RECURSION_LEFT_OF_SEQUENCE,
            "recursion on the left of `;`",
            "this sequence continues after the call",
            "make the recursive call the last part of the sequence",
        ),
        Construct::Restriction => (
            &codes::RECURSION_UNDER_OPERATOR,
            "recursion under a restriction",
            "under this restriction",
            "apply the restriction where the process is used, not in its definition",
        ),
        Construct::Relabeling => (
            &codes::RECURSION_UNDER_OPERATOR,
            "recursion under a relabeling",
            "under this relabeling",
            "apply the relabeling where the process is used, not in its definition",
        ),
    }
}

/// The maximum number of constants shown for a cycle. The middle of a longer cycle is omitted.
const MAX_CYCLE_LENGTH: usize = 8;

fn diagnostic(
    terms: &Terms,
    cycles: &Cycles,
    reference: &Reference,
    code: Code,
    what: &str,
    help: &str,
) -> Diagnostic {
    let name = |constant: ConstantId| terms.constants[constant].name.as_str();
    let from = reference.from.unwrap_or(reference.to);
    let mut cycle = vec![from];
    cycle.extend(cycles.path(reference.to, from));
    let shown = if cycle.len() > MAX_CYCLE_LENGTH {
        let first = &cycle[..MAX_CYCLE_LENGTH / 2];
        let last = &cycle[cycle.len() - MAX_CYCLE_LENGTH / 2..];
        let names = |part: &[ConstantId]| part.iter().map(|constant| name(*constant)).join(" -> ");
        format!("{} -> … -> {}", names(first), names(last))
    } else {
        cycle.iter().map(|constant| name(*constant)).join(" -> ")
    };
    let label = if cycle.len() == 2 {
        format!("`{}` calls itself here", name(from))
    } else {
        format!("this call leads back to `{}`", name(from))
    };
    Diagnostic::new(code, format!("{what}: {shown}"), reference.span, label).help(help)
}

/// The graph of a set of references between constants, and its strongly connected components.
struct Cycles {
    component: Vec<u32>,
    successors: Vec<Vec<u32>>,
}

impl Cycles {
    fn of<'a>(terms: &Terms, references: impl Iterator<Item = &'a Reference>) -> Self {
        let mut successors = vec![Vec::new(); terms.constants.len()];
        for reference in references {
            if let Some(from) = reference.from {
                successors[from.index()].push(reference.to.index() as u32);
            }
        }
        for list in &mut successors {
            list.sort_unstable();
            list.dedup();
        }
        let component = components(successors.len(), |node| successors[node].as_slice());
        Cycles { component, successors }
    }

    /// Whether `reference`, which must be an edge of the graph, lies on a cycle.
    fn contains(&self, reference: &Reference) -> bool {
        reference
            .from
            .is_some_and(|from| self.component[from.index()] == self.component[reference.to.index()])
    }

    /// Returns a shortest path from `start` to `end`, including both. They must lie on a common cycle.
    fn path(&self, start: ConstantId, end: ConstantId) -> Vec<ConstantId> {
        let found = Tree::shortest_run([start], |node, each| {
            for next in &self.successors[node.index()] {
                each((), ConstantId::new(*next as usize));
            }
            Ok::<_, Infallible>(if *node == end { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        });
        let Ok(Some(path)) = found else { unreachable!("a cycle connects them") };
        path.positions.into_iter().map(|(constant, _)| constant).collect()
    }
}
