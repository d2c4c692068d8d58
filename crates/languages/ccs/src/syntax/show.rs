//! Prints the labels and terms of a resolved system.
//!
//! Terms may be deep and may share subterms, so their text can be very long. Printing therefore avoids
//! recursion and stops at a length limit.

use std::convert::Infallible;

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Stop};
use rustc_hash::FxHashMap;

use super::model::{
    Atom, Formula, Goal, Label, LabelId, RelabelingId, RestrictionId, Synchronization, System, Term, TermId,
};

/// Returns a label in source syntax: `a`, `'a`, `tau`, `a@x` or `a@[x,y]`.
pub fn label(system: &System, id: LabelId) -> String {
    let peer = |peer| system.peers.get(peer).map_or("?", |peer| peer.name.as_str());
    match &system.labels[id] {
        Label::Tau => "tau".to_owned(),
        Label::Action { name, is_co: false } => name.clone(),
        Label::Action { name, is_co: true } => format!("'{name}"),
        Label::Local { name, peer: id } => format!("{name}@{}", peer(*id)),
        Label::Communication { name, peers: [first, second] } => {
            format!("{name}@[{},{}]", peer(*first), peer(*second))
        }
    }
}

/// Returns all labels in source syntax.
pub fn labels(system: &System) -> IndexVec<LabelId, String> {
    system.labels.indices().map(|id| label(system, id)).collect()
}

/// Returns names for the agents with these initial terms. The agents of a choreography are named after their
/// peers. CCS agents are named after their terms, with a number to distinguish duplicates.
pub fn agents(system: &System, agents: &[TermId]) -> Vec<String> {
    const MAX_SHOWN: usize = 24;
    if system.language == super::Language::Chor {
        return system.peers.iter().map(|peer| peer.name.clone()).collect();
    }
    let names: Vec<String> = agents.iter().map(|id| term(system, *id, MAX_SHOWN)).collect();
    let mut numbers: FxHashMap<&str, usize> =
        names.iter().duplicates().map(|name| (name.as_str(), 0)).collect();
    let numbered = |name: &String| match numbers.get_mut(name.as_str()) {
        Some(number) => {
            *number += 1;
            format!("{name}#{number}")
        }
        None => name.clone(),
    };
    names.iter().map(numbered).collect()
}

/// The precedence of a construct, in both syntax trees and resolved terms. An operand with a lower level than
/// its position requires is parenthesized.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Parallel operators.
    Parallel,
    /// `+`
    Choice,
    /// `;`
    Sequence,
    /// Restriction and relabeling.
    Postfix,
    /// `a.`
    Prefix,
    /// Constructs that never need parentheses.
    Atom,
}

/// A pending piece of output.
pub enum Todo<T> {
    /// Literal text.
    Text(String),
    /// A term, and the lowest level at which it needs no parentheses.
    Term(T, Level),
}

/// Prints a term or a similar tree. `expand` returns the level and the pieces of a node. The output is
/// truncated with `…` after about `limit` bytes.
pub fn write<T>(first: T, limit: usize, expand: impl FnMut(T) -> (Level, Vec<Todo<T>>)) -> String {
    let Ok(text) = try_write(first, limit, expand, &mut || Ok::<_, Infallible>(()));
    text
}

/// Like [`write`](fn@write), but calls `step` for every piece and stops at its first error.
fn try_write<T, E>(
    first: T,
    limit: usize,
    mut expand: impl FnMut(T) -> (Level, Vec<Todo<T>>),
    step: &mut impl FnMut() -> Result<(), E>,
) -> Result<String, E> {
    let mut output = String::new();
    let mut todo = vec![Todo::Term(first, Level::Parallel)];
    while let Some(next) = todo.pop() {
        step()?;
        match next {
            Todo::Text(text) => output.push_str(&text),
            Todo::Term(..) if output.len() > limit => {
                output.push('…');
                break;
            }
            Todo::Term(term, least) => {
                let (level, parts) = expand(term);
                let is_enclosed = level < least;
                if is_enclosed {
                    todo.push(Todo::Text(")".to_owned()));
                }
                todo.extend(parts.into_iter().rev());
                if is_enclosed {
                    todo.push(Todo::Text("(".to_owned()));
                }
            }
        }
    }
    Ok(output)
}

/// Like [`term`], but returns `None` instead of truncating a text of more than `limit` bytes.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn whole_term(
    system: &System,
    id: TermId,
    limit: usize,
    budget: &Budget,
) -> Result<Option<String>, Stop> {
    let text = try_write(id, limit, |id| expand(system, id, |part| part), &mut budget.pace())?;
    Ok(Some(text).filter(|text| text.len() <= limit))
}

/// Returns a term in source syntax, truncated after about `limit` bytes.
pub fn term(system: &System, id: TermId, limit: usize) -> String {
    write(id, limit, |id| expand(system, id, |part| part))
}

/// Returns the level and the pieces of a term, for [`write`](fn@write). `wrap` converts its operands.
pub(crate) fn expand<T>(system: &System, id: TermId, wrap: fn(TermId) -> T) -> (Level, Vec<Todo<T>>) {
    let text = |text: &str| Todo::Text(text.to_owned());
    let part = |part: &TermId, level| Todo::Term(wrap(*part), level);
    match &system.terms[id] {
        Term::Nil => (Level::Atom, vec![text("0")]),
        Term::Constant(constant) => (Level::Atom, vec![text(&system.constants[*constant].name)]),
        Term::Prefix(action, rest) => {
            let action = label(system, *action);
            match system.language {
                super::Language::Chor => (Level::Atom, vec![Todo::Text(action)]),
                super::Language::Ccs | super::Language::Workbench => {
                    (Level::Prefix, vec![Todo::Text(action + "."), part(rest, Level::Prefix)])
                }
            }
        }
        Term::Sequence(first, second) => {
            (Level::Sequence, vec![part(first, Level::Postfix), text("; "), part(second, Level::Sequence)])
        }
        Term::Choice(parts) | Term::InternalChoice(parts) => {
            (Level::Choice, joined(parts.iter().copied().map(wrap), " + ", Level::Sequence))
        }
        Term::Loop(inside) => (Level::Atom, vec![text("*("), part(inside, Level::Parallel), text(")")]),
        Term::Parallel(synchronization, parts) => {
            let operator = operator(system, &system.synchronizations[*synchronization]);
            (Level::Parallel, joined(parts.iter().copied().map(wrap), &operator, Level::Choice))
        }
        Term::Restrict(inside, set) => {
            (Level::Postfix, vec![part(inside, Level::Postfix), Todo::Text(restriction(system, *set))])
        }
        Term::Relabel(inside, map) => {
            (Level::Postfix, vec![part(inside, Level::Postfix), Todo::Text(relabeling(system, *map))])
        }
    }
}

/// Returns the pieces for `parts` joined by `operator`.
pub fn joined<T>(parts: impl Iterator<Item = T>, operator: &str, least: Level) -> Vec<Todo<T>> {
    let mut todo = Vec::new();
    for part in parts {
        if !todo.is_empty() {
            todo.push(Todo::Text(operator.to_owned()));
        }
        todo.push(Todo::Term(part, least));
    }
    todo
}

/// Returns a parallel operator with a space on each side.
pub(crate) fn operator(system: &System, synchronization: &Synchronization) -> String {
    match synchronization {
        Synchronization::Ccs => " | ".to_owned(),
        Synchronization::Rendezvous => " || ".to_owned(),
        Synchronization::Hoare(_) if system.language == super::Language::Chor => " || ".to_owned(),
        Synchronization::Hoare(set) => {
            let names: Vec<String> = set.iter().map(|id| label(system, *id)).collect();
            format!(" |[{}]| ", names.join(", "))
        }
    }
}

/// Returns a restriction, such as ` \ {a, b}`.
pub(crate) fn restriction(system: &System, id: RestrictionId) -> String {
    let names: Vec<&str> = system.restrictions[id].iter().filter_map(|id| plain(system, *id)).collect();
    format!(" \\ {{{}}}", names.join(", "))
}

/// Returns a relabeling, such as `[b/a]`.
pub(crate) fn relabeling(system: &System, id: RelabelingId) -> String {
    let pairs: Vec<String> = system.relabelings[id]
        .iter()
        .filter_map(|(old, new)| Some(format!("{}/{}", plain(system, *new)?, plain(system, *old)?)))
        .collect();
    format!("[{}]", pairs.join(", "))
}

/// Returns the name of a label if it is a CCS action rather than a co-action.
fn plain(system: &System, id: LabelId) -> Option<&str> {
    match &system.labels[id] {
        Label::Action { name, is_co: false } => Some(name),
        _ => None,
    }
}

/// Returns a property in source syntax, such as `always !did nok`.
pub fn goal(system: &System, goal: &Goal) -> String {
    let formula = |formula: &Formula| formula.map(|leaf| atom(system, leaf));
    match goal {
        Goal::NoDeadlock => "deadlock".to_owned(),
        Goal::Always(inner) => format!("always {}", formula(inner)),
        Goal::Eventually(inner) => format!("eventually {}", formula(inner)),
        Goal::Ltl(inner) => format!("ltl {}", formula(inner)),
    }
}

/// Returns an atom of a temporal formula in source syntax.
fn atom(system: &System, atom: &Atom) -> String {
    match atom {
        Atom::Did(labels) => format!("did {}", action(system, labels)),
        Atom::Can(labels) => format!("can {}", action(system, labels)),
        Atom::Terminated => "terminated".to_owned(),
        Atom::Takes(labels) => action(system, labels),
        Atom::TakesAny => "true".to_owned(),
    }
}

/// Returns the action of a property that resolved to `labels`. Several labels stem from an action that was
/// written without peers.
pub fn action(system: &System, labels: &[LabelId]) -> String {
    match labels {
        [only] => label(system, *only),
        [first, ..] => {
            let text = label(system, *first);
            text.split_once('@').map_or(text.clone(), |(name, _)| name.to_owned())
        }
        [] => String::new(),
    }
}
