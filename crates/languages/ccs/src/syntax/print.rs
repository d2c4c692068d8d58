//! Prints processes and actions as canonical text, which parses to the same tree.

use itertools::Itertools;

use super::ast::{
    Action, ActionKind, Atom, ParallelOperator, Place, Postfix, PostfixKind, Process, ProcessKind,
};
use super::show::Level;

impl std::fmt::Display for Atom {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Atom::Did(action) => write!(f, "did {}", self::action(action)),
            Atom::Can(action) => write!(f, "can {}", self::action(action)),
            Atom::Terminated(_) => f.write_str("terminated"),
            Atom::Takes(action) => f.write_str(&self::action(action)),
            Atom::TakesAny(_) => f.write_str("true"),
        }
    }
}

/// Returns the text of a process, on one line. The parser's nesting limit bounds the recursion.
pub(crate) fn process(process: &Process) -> String {
    match &process.kind {
        ProcessKind::Nil => "0".to_owned(),
        ProcessKind::Constant(name) => name.to_string(),
        ProcessKind::Prefix(actions, inside) => {
            actions.iter().map(action).chain([operand(inside, Level::Atom)]).join(".")
        }
        ProcessKind::Action(only) => action(only),
        ProcessKind::Loop(inside) => format!("*({})", self::process(inside)),
        ProcessKind::Postfix(inside, operators) => {
            // The notations for CCS disagree on `a.P \ {a}`.
            let is_power = matches!(operators[0].kind, PostfixKind::Power(_));
            let least = if is_power { Level::Prefix } else { Level::Atom };
            operand(inside, least) + &operators.iter().map(postfix).join("")
        }
        ProcessKind::Sequence(parts) => joined(parts, "; ", Level::Postfix),
        ProcessKind::Choice(parts) => joined(parts, " + ", Level::Sequence),
        ProcessKind::Parallel(parts, ParallelOperator::Interleave) => joined(parts, " || ", Level::Choice),
        // They also disagree on `P + Q | R`.
        ProcessKind::Parallel(parts, ParallelOperator::Synchronize) => joined(parts, " | ", Level::Sequence),
        ProcessKind::Parallel(parts, ParallelOperator::Hoare(set)) => {
            joined(parts, &format!(" |[{}]| ", set.iter().map(action).join(", ")), Level::Sequence)
        }
    }
}

/// Returns the text of a process that a property names.
pub(crate) fn side(side: Option<&Process>) -> String {
    side.map_or("system".to_owned(), process)
}

/// Returns the text of an action.
pub(crate) fn action(action: &Action) -> String {
    match &action.kind {
        ActionKind::Tau => "tau".to_owned(),
        ActionKind::Visible { name, is_co, place } => {
            let quote = if *is_co { "'" } else { "" };
            let place = match place {
                Place::Anywhere => String::new(),
                Place::At(peer) => format!("@{}", peer.text),
                Place::Between(first, second) => format!("@[{},{}]", first.text, second.text),
            };
            format!("{quote}{}{place}", name.text)
        }
    }
}

fn level(process: &Process) -> Level {
    match &process.kind {
        ProcessKind::Nil | ProcessKind::Constant(_) | ProcessKind::Action(_) | ProcessKind::Loop(_) => {
            Level::Atom
        }
        ProcessKind::Prefix(..) => Level::Prefix,
        ProcessKind::Postfix(..) => Level::Postfix,
        ProcessKind::Sequence(_) => Level::Sequence,
        ProcessKind::Choice(_) => Level::Choice,
        ProcessKind::Parallel(..) => Level::Parallel,
    }
}

/// Returns the text of `part`, in parentheses if it binds more loosely than `least`.
fn operand(part: &Process, least: Level) -> String {
    if level(part) < least { format!("({})", process(part)) } else { process(part) }
}

fn joined(parts: &[Process], separator: &str, least: Level) -> String {
    parts.iter().map(|part| operand(part, least)).join(separator)
}

fn postfix(operator: &Postfix) -> String {
    match &operator.kind {
        PostfixKind::Restrict(names) => format!(" \\ {{{}}}", names.iter().map(|name| &name.text).join(", ")),
        PostfixKind::RestrictSet(name) => format!(" \\ {}", name.text),
        PostfixKind::Relabel(renamings) => {
            let pairs =
                renamings.iter().map(|renaming| format!("{}/{}", renaming.new.text, renaming.old.text));
            format!("[{}]", pairs.format(", "))
        }
        PostfixKind::Power(count) => format!(" ^ {count}"),
    }
}
